/* picture.c - writes scripts and runs gnuplot or dot on them. */
#include "sim/system/picture/picture.h"

#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/system/outfile.h"
#include "sim/system/ownership.h"
#include "sim/system/picture/font.h"
#include "sim/system/seal.h"

const char *const picture_formats[PICTURE_FORMATS] = {"svg", "png", "pdf"};

struct canvas picture_canvas(const struct picture_style *style) {
    struct canvas canvas = canvas_default;
    struct text error = {0};
    bool is_valid = style->size == NULL || canvas_parse(style->size, &canvas, &error);
    CHECK(is_valid);
    canvas.has_title = !style->no_title;
    canvas.has_caption = !style->no_caption;
    return canvas;
}

void picture_add_flags(const struct picture_style *style, struct text *out) {
    const char *before = " --format ";
    for (unsigned i = 0; i < PICTURE_FORMATS; i++) {
        if ((style->formats >> i & 1) != 0) {
            text_add(out, "%s%s", before, picture_formats[i]);
            before = ",";
        }
    }
    if (style->size != NULL) {
        text_add(out, " --size ");
        text_add_shell_word(out, style->size);
    }
    text_add(out, style->no_title ? " --no-title" : "");
    text_add(out, style->no_caption ? " --no-caption" : "");
}

/* gnuplot cannot scale an SVG picture as a whole, so svg_resize adds the size afterwards. */
static const char svg_size_note[] = "# ccsim sets the width and height of the SVG file to: ";

/* Starts the line of a script that names its CSV file. */
static const char data_note[] = "if (!exists('data')) data = '";

/* The factors cancel the differences between gnuplot's terminals. Cairo draws text a third larger than SVG does, and
 * PDF lines half as wide. Its dashes are shorter, and its points do not grow with the font. */
static void add_terminals(const struct canvas *canvas, struct text *out) {
    double svg = canvas->svg_pixels, png = canvas->png_pixels, pdf = 72 * canvas->pdf_inches;
    if (!canvas->is_elastic) {
        text_add(out, "%s%.0f %.0f\n", svg_size_note, canvas->width * svg, canvas->height * svg);
    }
    text_add(out,
             "if (strstrt(picture, '.svg') > 0) set terminal svg size %.0f,%.0f dynamic font 'Helvetica,%g' "
             "noenhanced dashlength 0.7 background rgb 'white'\n",
             canvas->width, canvas->height, canvas->font);
    text_add(out,
             "if (strstrt(picture, '.png') > 0) set terminal pngcairo size %.0f,%.0f font 'Sans,%g' "
             "noenhanced fontscale %g linewidth %g dashlength 1.3 pointscale %g background rgb 'white'\n",
             canvas->width * png, canvas->height * png, canvas->font, 0.75 * png, png, png * canvas->font / 9);
    text_add(out,
             "if (strstrt(picture, '.pdf') > 0) set terminal pdfcairo size %.3fin,%.3fin font 'Sans,%g' "
             "noenhanced fontscale %g linewidth %g dashlength 1.3 pointscale %g\n",
             canvas->width * canvas->pdf_inches + 0.001,
             canvas->height * canvas->pdf_inches + 0.001, /* gnuplot rounds down */
             canvas->font, 0.75 * pdf, 2 * pdf, pdf * canvas->font / 9);
}

void picture_head(const struct canvas *canvas, const char *name, const char *source, struct text *out) {
    text_add(out, "# Draws %s.svg from %s.csv; edit it and run: gnuplot -d ./%s.gp\nset encoding utf8\n", name, source,
             name);
    text_add(out, "if (!exists('picture')) picture = '%s.svg'\n", name);
    text_add(out, "%s%s.csv'\n", data_note, source);
    add_terminals(canvas, out);
    text_add(out, "bold = strstrt(picture, '.svg') > 0 ? 'Helvetica Bold' : 'Sans Bold'\n");
    text_add(out, "set output picture\nset datafile separator comma\nset datafile missing NaN\n");
}

static const struct {
    const char *name, *ending, *package;
} programs[] = {[PICTURE_GNUPLOT] = {"gnuplot", "gp", "gnuplot-nox"}, [PICTURE_DOT] = {"dot", "dot", "graphviz"}};

bool picture_write(const char *folder, const char *file_name, const struct text *content) {
    struct outfile file;
    bool good = outfile_open(&file, folder, file_name) && outfile_write(&file, content->bytes, content->length) &&
                outfile_finish(&file) && outfile_commit(&file);
    if (!good) {
        fprintf(stderr, "ccsim: %s: %s\n", file.path, strerror(file.error));
    }
    outfile_close(&file);
    return good;
}

static char *file_load(const char *folder, const char *name) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, name);
    char *content = outfile_load(text_string(&path));
    return content;
}

/* Whether NAME.gp is edited and reads the copy. */
static bool is_named(const char *folder, const char *name, const struct text *copy) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s.gp", folder, name);
    char *script = outfile_load(text_string(&path));
    bool found = script != NULL && strstr(script, text_string(copy)) != NULL && picture_is_edited(text_string(&path));
    mem_free(script);
    return found;
}

bool picture_write_data(const char *folder, const char *name, const char *source, const struct text *content) {
    SCOPED_TEXT(file_name);
    SCOPED_TEXT(path);
    text_add(&file_name, "%s.csv", source);
    char *original = file_load(folder, text_string(&file_name));
    text_clear(&file_name);
    text_add(&file_name, PICTURE_DATA_NAME, name);
    text_add(&path, "%s/%s", folder, text_string(&file_name));
    bool good = true;
    if (original == NULL || (strcmp(original, text_string(content)) == 0 && !is_named(folder, name, &file_name))) {
        unlink(text_string(&path));
    } else {
        good = picture_write(folder, text_string(&file_name), content);
    }
    mem_free(original);
    return good;
}

bool picture_is_unsealed(const char *path) {
    struct stat facts;
    return stat(path, &facts) == 0 && facts.st_size > 0 && !seal_is_intact(path);
}

static bool folder_holds(const char *folder, const char *name, enum ownership_kind kind) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, name);
    bool found = ownership_holds(text_string(&path), kind);
    return found;
}

/* Whether ccsim may have drawn the picture: the folder holds results, a trace, or ccsim's script of the figure. */
static bool has_origin(const char *folder, const char *file_name) {
    SCOPED_TEXT(script);
    text_add(&script, "%s/%.*s.gp", folder, (int)(strrchr(file_name, '.') - file_name), file_name);
    bool found = folder_holds(folder, "manifest.json", OWNERSHIP_MANIFEST) ||
                 folder_holds(folder, "trace.csv", OWNERSHIP_TRACE_TABLE) ||
                 (access(text_string(&script), F_OK) == 0 && !picture_is_edited(text_string(&script)));
    return found;
}

bool picture_allows(const char *folder, const char *file_name, struct text *error) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, file_name);
    bool good =
        seal_is_intact(path.bytes) ||
        (ownership_allows(path.bytes, OWNERSHIP_PICTURE, error) &&
         (!picture_is_unsealed(path.bytes) || has_origin(folder, file_name) || ownership_refuse(path.bytes, error)));
    return good;
}

bool picture_may_draw(const char *folder, const char *name, unsigned formats) {
    SCOPED_TEXT(file_name);
    SCOPED_TEXT(error);
    bool good = true;
    for (unsigned i = 0; good && i < PICTURE_FORMATS; i++) {
        text_clear(&file_name);
        text_add(&file_name, "%s.%s", name, picture_formats[i]);
        good = (formats >> i & 1) == 0 || picture_allows(folder, text_string(&file_name), &error);
    }
    if (!good) {
        fprintf(stderr, "ccsim: %s\n", text_string(&error));
    }
    return good;
}

/* A script of ccsim writes to the file that `picture` names, also after a user has edited it. */
static bool is_foreign_script(const char *path) {
    char *script = outfile_load(path);
    bool is_foreign = script != NULL && strstr(script, "set output picture") == NULL;
    mem_free(script);
    return is_foreign;
}

bool picture_name_is_free(const char *folder, const char *name, unsigned formats) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s.gp", folder, name);
    bool is_taken = is_foreign_script(path.bytes);
    for (unsigned i = 0; !is_taken && i < PICTURE_FORMATS; i++) {
        text_clear(&path);
        text_add(&path, "%s/%s.%s", folder, name, picture_formats[i]);
        is_taken = (formats >> i & 1) != 0 && picture_is_unsealed(path.bytes);
    }

    if (is_taken) {
        fprintf(stderr, "ccsim: note: %s is your own file, and stays as it is. Rename it to get the figure `%s`.\n",
                path.bytes, name);
    }
    return !is_taken;
}

/* Appends the digest line. Its wording must not change, or existing scripts would count as edited. */
static void sign(struct text *script) {
    uint64_t digest = text_digest(0, text_string(script));
    text_add(script, "# %016" PRIx64 ": as ccsim wrote it; who edits it keeps it\n", digest);
}

bool picture_is_edited(const char *path) {
    char *content = outfile_load(path);
    if (content == NULL) {
        return errno == EACCES;
    }
    char *last = strrchr(content, '#');
    SCOPED_TEXT(rest);
    if (last != NULL) {
        text_add_bytes(&rest, content, (size_t)(last - content));
        sign(&rest);
    }
    bool edited = strcmp(text_string(&rest), content) != 0;
    mem_free(content);
    return edited;
}

/* Adds the name of the copy that NAME.gp needs. Returns false if it needs none. */
static bool find_copy(const char *folder, const char *script_name, struct text *out) {
    SCOPED_TEXT(name);
    SCOPED_TEXT(path);
    text_add(&name, "%.*s", (int)(strrchr(script_name, '.') - script_name), script_name);
    text_add(out, PICTURE_DATA_NAME, text_string(&name));
    text_add(&path, "%s/%s", folder, text_string(out));
    bool exists = access(text_string(&path), F_OK) == 0;
    return exists;
}

/* Makes the script read the copy also when the user runs it. */
static void name_copy(const char *folder, const char *file_name, struct text *script) {
    const char *note = strstr(text_string(script), data_note);
    SCOPED_TEXT(copy);
    struct text changed = {0};
    if (note != NULL && find_copy(folder, file_name, &copy)) {
        text_add_bytes(&changed, script->bytes, (size_t)(note - script->bytes));
        text_add(&changed, "%s%s'%s", data_note, text_string(&copy), strchr(note, '\n'));
        text_free(script);
        *script = changed;
    }
}

bool picture_write_script(const char *folder, const char *file_name, struct text *script) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/%s", folder, file_name);
    bool edited = picture_is_edited(text_string(&path)), good = true;
    if (edited) {
        fprintf(stderr, "ccsim: %s was edited and is used unchanged. Delete it to get a new script.\n",
                text_string(&path));
    } else {
        name_copy(folder, file_name, script);
        sign(script);
        good = picture_write(folder, file_name, script);
    }
    return good;
}

enum { STATUS_NOT_FOUND = 127 };

/* `./` keeps a name that starts with a dash from being read as an option. -d makes gnuplot skip ~/.gnuplot. */
static void execute(enum picture_program program, const char *script, const char *format, const char *temporary) {
    struct text argument = {0}, path = {0};
    text_add(&path, "./%s", script);
    if (program == PICTURE_GNUPLOT) {
        text_add(&argument, "picture = '%s'", temporary);
        struct text copy = {0};
        if (find_copy(".", script, &copy)) { /* an edited script may be older than the copy */
            text_add(&argument, "; data = '%s'", text_string(&copy));
        }
        setenv("LC_ALL", "C.UTF-8", 1); /* in an ASCII locale, `set encoding utf8` prints a warning */
        execlp("gnuplot", "gnuplot", "-d", "-e", text_string(&argument), text_string(&path), (char *)NULL);
    } else {
        text_add(&argument, "-T%s", format);
        execlp("dot", "dot", text_string(&argument), "-o", temporary, text_string(&path), (char *)NULL);
    }
}

/* Runs the script in its folder. Returns the program's exit status, or -1 on failure. */
static int run(enum picture_program program, const char *folder, const char *script, const char *format,
               const char *temporary) {
    fflush(NULL);
    pid_t child = fork();
    if (child == 0) {
        if (chdir(folder) == 0) {
            execute(program, script, format, temporary);
            /* A missing program gives EACCES if PATH has a folder that the user may not search. */
            _exit(errno == ENOENT || errno == EACCES ? STATUS_NOT_FOUND : EXIT_FAILURE);
        }
        _exit(EXIT_FAILURE);
    }
    int status = -1;
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {}
    return child > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* Checks that the picture has the end marker of its format. Not every drawing program reports a full disk. */
static bool is_whole(const char *path, const char *format) {
    const char *ending = strcmp(format, "svg") == 0 ? "</svg>" : strcmp(format, "png") == 0 ? "IEND" : "%%EOF";
    enum { TAIL = 64 };
    char tail[TAIL + 1] = "";
    FILE *file = fopen(path, "rb");
    bool good = file != NULL && fseek(file, -(long)TAIL, SEEK_END) == 0 && fread(tail, 1, TAIL, file) == TAIL;
    if (file != NULL) {
        fclose(file);
    }
    return good && memmem(tail, TAIL, ending, strlen(ending)) != NULL;
}

/* Gives a drawn SVG file the size that its script names, if any. */
static void svg_resize(const char *folder, const char *script_name, struct text *svg) {
    char *script = file_load(folder, script_name), *note = script != NULL ? strstr(script, svg_size_note) : NULL;
    const char *start = text_string(svg), *box = note != NULL ? strstr(start, "viewBox") : NULL;
    if (box != NULL && memmem(start, (size_t)(box - start), "width=", strlen("width=")) == NULL) {
        struct text sized = {0};
        long width = strtol(note + strlen(svg_size_note), &note, 10), height = strtol(note, NULL, 10);
        text_add(&sized, "%.*swidth=\"%ld\" height=\"%ld\" %s", (int)(box - start), start, width, height, box);
        text_free(svg);
        *svg = sized;
    }
    mem_free(script);
}

/* Rewrites the drawn file with its size and its seal. */
static bool complete(const char *folder, const char *script_name, const char *format, struct outfile *file) {
    SCOPED_TEXT(content);
    if (!outfile_load_bytes(file->temporary, &content) || ftruncate(file->descriptor, 0) != 0) {
        file->error = errno;
    } else {
        if (strcmp(format, "svg") == 0) {
            svg_resize(folder, script_name, &content);
        }
        seal_add(&content, format);
        outfile_write(file, content.bytes, content.length);
    }
    return outfile_finish(file);
}

/* Sets an existing picture aside if it has no intact seal, because the user may have edited it. It is no error if
 * another ccsim has just moved the file. */
static bool make_room(struct outfile *file) {
    SCOPED_TEXT(place);
    if (picture_is_unsealed(file->path)) {
        if (outfile_set_aside(file->path, &place)) {
            fprintf(stderr, "ccsim: %s may have been edited, and was moved to %s\n", file->path, text_string(&place));
        } else if (errno != ENOENT) {
            file->error = errno;
        }
    }
    return file->error == 0;
}

/* Checks that the installed fonts cover the picture's text. SVG always passes, because the viewer draws its text. */
static bool has_fonts(enum picture_program program, const char *folder, const char *name, const char *format,
                      const char *again) {
    if (strcmp(format, "svg") == 0) {
        return true;
    }
    SCOPED_TEXT(path);
    SCOPED_TEXT(error);
    text_add(&path, "%s/%s.%s", folder, name, programs[program].ending);
    char *script = outfile_load(text_string(&path));
    enum font_coverage coverage = font_check(script != NULL ? script : "", &error);
    if (coverage == FONT_MISSING) {
        fprintf(stderr, "ccsim: %s/%s.%s was not drawn: %s; then: %s\n", folder, name, format, text_string(&error),
                again);
    } else if (coverage == FONT_UNKNOWN) {
        fprintf(stderr,
                "ccsim: warning: the fonts for %s/%s.%s were not checked, because fc-list could not be run "
                "(Debian: apt-get install fontconfig).\n",
                folder, name, format);
    }
    mem_free(script);
    return coverage != FONT_MISSING;
}

/* Replaces `file` by a copy under the path `output`, which may be on another file system. */
static bool move_to(struct outfile *file, const char *output) {
    struct text content = {0};
    if (!outfile_load_bytes(file->temporary, &content)) {
        file->error = errno;
        text_free(&content);
        return false;
    }
    outfile_close(file);

    /* If the folder cannot be made, opening the file reports that. */
    char *folder = mem_string(output);
    bool is_new;
    outfile_make_folder(dirname(folder), &is_new);
    mem_free(folder);

    bool good =
        outfile_open_path(file, output) && outfile_write(file, content.bytes, content.length) && outfile_finish(file);
    text_free(&content);
    return good;
}

bool picture_draw(const struct picture_job *job) {
    if (!has_fonts(job->program, job->folder, job->name, job->format, job->again)) {
        return false;
    }
    SCOPED_TEXT(script);
    SCOPED_TEXT(file_name);
    struct outfile file;
    text_add(&script, "%s.%s", job->name, programs[job->program].ending);
    text_add(&file_name, "%s.%s", job->name, job->format);
    int status =
        outfile_open(&file, job->folder, text_string(&file_name))
            ? run(job->program, job->folder, text_string(&script), job->format, strrchr(file.temporary, '/') + 1)
            : -1;
    bool good = status == 0 && is_whole(file.temporary, job->format) &&
                complete(job->folder, text_string(&script), job->format, &file);
    if (good && job->output != NULL) {
        good = move_to(&file, job->output);
    }
    good = good && make_room(&file) && outfile_commit(&file);

    if (good && job->list != NULL) {
        fprintf(job->list, "%s\n", job->output != NULL ? job->output : file.path);
    } else if (status == STATUS_NOT_FOUND) {
        fprintf(stderr,
                "ccsim: %s is not installed, so %s was not drawn. The CSV files are not affected. run, merge and "
                "trace accept --no-plot. Install the program (Debian: apt-get install %s); then: %s\n",
                programs[job->program].name, file.path, programs[job->program].package, job->again);
    } else if (file.error != 0) {
        fprintf(stderr, "ccsim: %s: %s; then: %s\n", file.path, strerror(file.error), job->again);
    } else if (!good) {
        fprintf(stderr, "ccsim: %s could not draw %s/%s; then: %s\n", programs[job->program].name, job->folder,
                text_string(&script), job->again);
    }
    outfile_close(&file);
    return good;
}
