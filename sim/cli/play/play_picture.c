/* play_picture.c - checks the flags of a picture, writes its script, and draws its files. */
#include "sim/cli/play/play_picture.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "sim/cli/on_flags.h"
#include "sim/cli/style_flags.h"
#include "sim/diagrams/diagram.h"
#include "sim/schedules/player/player.h"
#include "sim/system/outfile.h"

/* ---- The flags ---- */

void play_picture_check_flags(struct play_request *request) {
    struct picture_style *style = &request->style;
    const struct cli_conflict picture_flags[] = {
        {"-o", request->output != NULL},
        {"--format", style->formats != 0},
        {"--size", style->size != NULL},
        {"--title", request->title != NULL},
        {"--no-title", style->no_title},
        {"--no-caption", style->no_caption},
        {0},
    };
    const char *flag = cli_first_given(picture_flags);
    if (flag == NULL) {
        return;
    }

    const struct cli_conflict conflicts[] = {
        {"--json", request->show.json},
        {"--dot", request->show.dot},
        {"--step", request->show.step},
        {"--html", request->html != NULL},
        {"--expect", request->expect},
        {"--show-input", request->show_input},
        {"--export", request->exports},
        {"--isolationtester", request->as_tester},
        {"--on", on_flags_has_target(&request->on)},
        {"several arguments", request->arguments.count > 1},
        {0},
    };
    const char *conflict = cli_first_given(conflicts);
    if (conflict != NULL) {
        cli_bad_usage(request->command, "%s asks for a picture, but none can be drawn with %s", flag, conflict);
    }

    if (request->output != NULL) {
        style_flags_take_output(style, request->command, request->output);
    }
    style->formats = picture_figure_formats(style);
    if (style->size == NULL) {
        style->size = "slide";
    }
}

/* ---- The script ---- */

static void add_settings(const struct play_request *request, struct text *premises) {
    for (size_t i = 0; i < request->settings.count; i++) {
        if (premises->length > 0) {
            text_add(premises, ". ");
        }
        if (request->settings.items[i] == request->level_setting.bytes) {
            text_add(premises, "Level: %s", request->level);
        } else {
            text_add(premises, "%s", request->settings.items[i]);
        }
    }
}

/* A script holds the steps, so its name has a digest of its content and of the picture's path. Then neither an edited
 * script nor a parallel play can put other steps into the picture. */
static void add_script_name(const char *stem, const struct canvas *canvas, const struct text *body, struct text *out) {
    enum { NAME_BYTES_MAX = 60 };
    const char *slash = strrchr(stem, '/');
    for (const char *at = slash != NULL ? slash + 1 : stem; *at != '\0' && out->length < NAME_BYTES_MAX; at++) {
        text_add(out, "%c", isalnum((unsigned char)*at) ? *at : '_');
    }

    SCOPED_TEXT(head);
    picture_head(canvas, stem, /*source=*/NULL, &head);
    uint64_t digest = text_digest(text_digest(0, text_string(&head)), text_string(body));
    text_add(out, "-%016" PRIx64, digest);
}

struct picture_script {
    struct text folder, name; /* the file is FOLDER/NAME.gp */
    bool is_temporary;
};

/* The script stays in PLAY_PICTURE_FOLDER, where the user can edit it. But a picture that -o puts elsewhere does not
 * depend on that folder. Returns false after a message. */
static bool make_script_folder(const struct play_request *request, struct picture_script *script) {
    bool is_new;
    if (outfile_make_folder(PLAY_PICTURE_FOLDER, &is_new) && access(PLAY_PICTURE_FOLDER, W_OK) == 0) {
        text_add(&script->folder, PLAY_PICTURE_FOLDER);
        return true;
    }
    if (request->output == NULL) {
        fprintf(stderr, "ccsim: " PLAY_PICTURE_FOLDER ": %s. With -o, the picture can go to another folder\n",
                strerror(errno));
        return false;
    }

    SCOPED_TEXT(error);
    script->is_temporary = outfile_make_temporary_folder(&script->folder, &error);
    if (!script->is_temporary) {
        fprintf(stderr, "ccsim: %s\n", text_string(&error));
    }
    return script->is_temporary;
}

static void close_script(struct picture_script *script) {
    if (script->is_temporary) {
        unlink(cli_keep("%s/%s.gp", text_string(&script->folder), text_string(&script->name)));
        rmdir(text_string(&script->folder));
    }
    text_free(&script->folder);
    text_free(&script->name);
}

/* Writes the script of the picture STEM.FORMAT. Returns false after a message. Call close_script in either case. */
static bool write_script(const struct play_request *request, const struct diagram *diagram, const char *stem,
                         struct picture_script *script) {
    SCOPED_TEXT(finding);
    diagram_add_finding(diagram, &finding);
    const char *title = request->title != NULL ? request->title : text_string(&finding);
    struct canvas canvas = picture_canvas(&request->style);
    SCOPED_TEXT(body);
    if (!diagram_script(diagram, &canvas, title, &body)) {
        fprintf(
            stderr,
            "%s: the play is too large for a picture of the size `%s'. Draw fewer steps, transactions or algorithms%s\n",
            request->command, request->style.size,
            diagram->is_too_large ? "" : ", or give a larger --size, such as 40x50cm");
        return false;
    }

    if (!make_script_folder(request, script)) {
        return false;
    }

    add_script_name(stem, &canvas, &body, &script->name);
    const char *name = text_string(&script->name);
    SCOPED_TEXT(content);
    picture_head(&canvas, name, /*source=*/NULL, &content);
    text_add(&content, "%s", text_string(&body));
    return picture_write_script(text_string(&script->folder), cli_keep("%s.gp", name), &content);
}

/* ---- The files ---- */

/* Returns the picture's path without its ending. The second schedule of a file gets NAME_2. */
static const char *stem_of(const struct play_request *request, size_t number) {
    const char *stem = PLAY_PICTURE_FOLDER "/schedule";
    if (request->output != NULL) {
        stem = cli_keep("%.*s", (int)(strrchr(request->output, '.') - request->output), request->output);
    }
    return number == 0 ? stem : cli_keep("%s_%zu", stem, number + 1);
}

static bool draw_file(const struct play_request *request, const struct picture_script *script, const char *stem,
                      const char *format) {
    const char *ending = request->output != NULL ? strrchr(request->output, '.') + 1 : format; /* it may be PNG */
    const char *path = cli_keep("%s.%s", stem, ending);
    if (picture_is_unsealed(path)) {
        fprintf(stderr, "%s: %s: " STYLE_FOREIGN_FILE "\n", request->command, path);
        return false;
    }
    return picture_draw(&(struct picture_job){.program = PICTURE_GNUPLOT,
                                              .folder = text_string(&script->folder),
                                              .name = text_string(&script->name),
                                              .format = format,
                                              .output = path,
                                              .again = "repeat the command",
                                              .list = stdout,
                                              .has_no_data = true});
}

static bool draw_and_free(const struct play_request *request, struct diagram *diagram, size_t number) {
    fflush(stdout); /* messages follow the steps */
    add_settings(request, &diagram->premises);
    const char *stem = stem_of(request, number);
    struct picture_script script = {0};
    bool is_drawn = write_script(request, diagram, stem, &script);
    diagram_free(diagram);

    for (unsigned i = 0; is_drawn && i < PICTURE_FORMATS; i++) {
        if ((request->style.formats & 1U << i) != 0) {
            is_drawn = draw_file(request, &script, stem, picture_formats[i]);
        }
    }
    close_script(&script);
    return is_drawn;
}

bool play_picture_of_schedule(const struct play_request *request, const struct play *plays, size_t count,
                              size_t number) {
    if (count == 0) {
        return false; /* the command has said that no algorithm can play the schedule */
    }

    struct diagram diagram = {0};
    for (size_t i = 0; i < count; i++) {
        diagram_add_play(&diagram, &plays[i]);
    }
    return draw_and_free(request, &diagram, number);
}

bool play_picture_of_sql(const struct play_request *request, const struct sql_play *const *plays, size_t count) {
    struct diagram diagram = {0};
    for (size_t i = 0; i < count; i++) {
        diagram_add_sql_play(&diagram, plays[i]);
    }
    return draw_and_free(request, &diagram, /*number=*/0);
}
