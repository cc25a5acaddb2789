#include "sim/cli/explore/explore_examples.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "sim/cli/play/play_sessions.h"
#include "sim/cli/schedule_input.h"
#include "sim/core/cc/cc.h"
#include "sim/system/outfile.h"
#include "sim/system/ownership.h"
#include "sim/system/release.h"
#include "sim/system/seal.h"

/* The flags with which `play` runs an example of the result. */
static struct play_request request_for(const struct explore_arguments *arguments, const struct explore_result *result) {
    const struct play_request *own = &arguments->play;
    struct play_request request = {.command = own->command,
                                   .argument = "example",
                                   .source = "example",
                                   .level = explore_show_level(&result->input)};
    vector_push(&request.algorithms, result->input.algorithm);
    for (size_t i = 0; i < own->settings.count; i++) {
        const char *setting = own->settings.items[i];
        if (setting != own->level_setting.bytes && play_request_applies(own, result->input.algorithm, setting)) {
            vector_push(&request.settings, setting);
        }
    }
    return request;
}

/* ---- Explaining ---- */

static int print_example(const struct explore_arguments *arguments, const struct explore_result *result, size_t index) {
    const struct explore_finding *finding = explore_show_at(&result->answer, index);
    printf("\nThe simplest example of finding %zu%s:\n\n", index + 1, result->answer.is_complete ? "" : " so far");
    struct play_request request = request_for(arguments, result);
    int status =
        arguments->is_sql ? play_sessions(&request, &finding->example) : play_schedules(&request, &finding->example);
    play_request_free(&request);
    return status;
}

int explore_examples_print(const struct explore_arguments *arguments, const struct explore_result *result) {
    size_t count = explore_show_count(&result->answer), chosen = arguments->example;
    if (chosen == 0) {
        return explore_is_unsafe(&result->answer) && !arguments->fixes && !arguments->is_sql
                   ? print_example(arguments, result, 0)
                   : EXIT_CODE_DONE;
    }
    if (chosen != EXPLORE_ALL_EXAMPLES && chosen > count) {
        fflush(stdout);
        fprintf(stderr, "%s: --example: there is no finding %zu\n", arguments->play.command, chosen);
        return EXIT_CODE_USAGE;
    }
    int status = EXIT_CODE_DONE;
    for (size_t i = 0; i < count; i++) {
        int end =
            chosen == EXPLORE_ALL_EXAMPLES || chosen == i + 1 ? print_example(arguments, result, i) : EXIT_CODE_DONE;
        status = end > status ? end : status;
    }
    return status;
}

/* ---- Saving ---- */

static const char *format_of(const struct explore_arguments *arguments) { return arguments->is_sql ? "sql" : "txt"; }

struct explore_saved {
    struct text path;
    const struct text *content;
    const char *verb;      /* the command of ccsim that takes the file */
    const char *level;     /* replaces the result's level, or NULL */
    struct text *commands; /* gets the whole command */
};
struct explore_saves {
    struct explore_saved *items;
    size_t count, capacity;
};

/* Sets `path` to a name such as FOLDER/doctors-1-broken.sql. */
static void name_file(const struct explore_arguments *arguments, size_t index, const char *word, struct text *path) {
    const char *source = arguments->play.source, *folder = arguments->folder, *slash = strrchr(source, '/');
    bool is_file = strcmp(source, "-") != 0 && !schedule_input_is_written(source);
    const char *stem = !is_file ? "example" : slash != NULL ? slash + 1 : source, *dot = strrchr(stem, '.');
    text_clear(path);
    text_add(path, "%s%s%s%.*s-%zu-%s.%s", folder[0] == '-' ? "./" : "", folder,
             folder[strlen(folder) - 1] == '/' ? "" : "/", (int)(dot != NULL ? (size_t)(dot - stem) : strlen(stem)),
             stem, index + 1, word, format_of(arguments));
}

static void add_command(const struct explore_arguments *arguments, const struct explore_result *result,
                        const struct explore_saved *file) {
    struct play_request request = request_for(arguments, result);
    if (file->level != NULL) {
        request.level = file->level;
    }

    struct text *out = file->commands;
    text_add(out, "ccsim %s ", file->verb);
    text_add_shell_word(out, file->path.bytes);
    text_add(out, " -a %s", result->input.algorithm->name);
    if (request.level != NULL) {
        text_add(out, " --level ");
        text_add_shell_word(out, request.level);
    }
    for (size_t i = 0; i < request.settings.count; i++) {
        text_add(out, " --set ");
        text_add_shell_word(out, request.settings.items[i]);
    }
    const char *target = arguments->play.on.word;
    if (target != NULL && strstr(text_string(file->content), "\n-- pace: ") == NULL) {
        text_add(out, " --on ");
        text_add_shell_word(out, strstr(target, "://") != NULL ? "URL" : target); /* never print a URL */
    }
    text_add(out, "\n");
    play_request_free(&request);
}

static int write_file(const char *path, const struct text *example, const char *format) {
    SCOPED_TEXT(content);
    text_add_bytes(&content, text_string(example), example->length);
    if (content.length > 0 && content.bytes[content.length - 1] != '\n') {
        text_add(&content, "\n");
    }
    seal_add(&content, format);
    int status = (int)ownership_save(path, OWNERSHIP_EXAMPLE, &content);
    return status;
}

static int write_files(const struct explore_arguments *arguments, const struct explore_result *result,
                       const struct explore_saves *files) {
    fflush(stdout);
    for (size_t i = 0; i < files->count; i++) {
        struct text error = {0};
        if (!ownership_allows(files->items[i].path.bytes, OWNERSHIP_EXAMPLE, &error)) {
            fprintf(stderr, "ccsim: %s\n", text_string(&error));
            text_free(&error);
            return EXIT_CODE_USAGE;
        }
    }

    bool is_new;
    if (files->count > 0 && !outfile_make_folder(arguments->folder, &is_new)) {
        fprintf(stderr, "ccsim: cannot create the folder %s: %s\n", arguments->folder, strerror(errno));
        return EXIT_CODE_INCOMPLETE;
    }

    for (size_t i = 0; i < files->count; i++) {
        const struct explore_saved *file = &files->items[i];
        int status = write_file(file->path.bytes, file->content, format_of(arguments));
        if (status != EXIT_CODE_DONE) {
            return status;
        }
        add_command(arguments, result, file);
    }
    return EXIT_CODE_DONE;
}

static void list_examples(const struct explore_arguments *arguments, const struct explore_result *result,
                          bool lists_queues, struct text *commands, struct explore_saves *files) {
    for (size_t i = 0; i < explore_show_count(&result->answer); i++) {
        const struct explore_finding *finding = explore_show_at(&result->answer, i);
        if ((finding->kind == EXPLORE_QUEUE) != lists_queues) {
            continue;
        }

        struct explore_saved file = {
            .content = &finding->example, .verb = finding->round > 0 ? "explore" : "play", .commands = commands};
        name_file(arguments, i, explore_show_kind(finding->kind), &file.path);
        vector_push(files, file);
    }
}

int explore_examples_save(const struct explore_arguments *arguments, const struct explore_result *result,
                          const struct explore_cures *cures, struct text *example_commands,
                          struct text *cure_commands) {
    struct explore_saves files = {0};

    /* Scripts pair the commands with `findings` and `warnings` of the JSON, so the queues come last. */
    list_examples(arguments, result, false, example_commands, &files);
    list_examples(arguments, result, true, example_commands, &files);
    for (size_t i = 0; i < cures->list.count && explore_is_cured(&cures->list.items[i].answer); i++) {
        const struct explore_cure *cure = &cures->list.items[i];
        struct explore_saved file = {
            .content = &cure->source, .verb = "explore", .level = cure->level, .commands = cure_commands};
        name_file(arguments, i, "cured", &file.path);
        vector_push(&files, file);
    }

    int status = write_files(arguments, result, &files);
    for (size_t i = 0; i < files.count; i++) {
        text_free(&files.items[i].path);
    }
    vector_free(&files);
    return status;
}
