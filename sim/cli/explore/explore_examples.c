#include "sim/cli/explore/explore_examples.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/cli/play/play_sessions.h"
#include "sim/cli/schedule_input.h"
#include "sim/core/cc/cc.h"
#include "sim/experiments/config/own_file.h"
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

    if (own->server_setting != NULL && play_request_applies(own, result->input.algorithm, own->server_setting)) {
        vector_push(&request.settings, own->server_setting);
    }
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
    printf("\nThe simplest example of finding %zu", index + 1);
    if (!result->answer.is_complete) {
        printf(" so far");
    }
    printf(":\n\n");

    struct play_request request = request_for(arguments, result);
    int status;
    if (arguments->is_sql) {
        status = play_sessions(&request, &finding->example);
    } else {
        status = play_schedules(&request, &finding->example);
    }
    play_request_free(&request);
    return status;
}

int explore_examples_print(const struct explore_arguments *arguments, const struct explore_result *result) {
    size_t chosen = arguments->example; /* counts from 1 */
    bool is_default = chosen == 0;
    if (is_default) {
        /* Without --example, only an unsafe schedule shows its first finding. */
        if (explore_is_unsafe(&result->answer) && !arguments->fixes && !arguments->is_sql) {
            return print_example(arguments, result, 0);
        }
        return EXIT_CODE_DONE;
    }

    size_t count = explore_show_count(&result->answer);
    if (chosen != EXPLORE_ALL_EXAMPLES && chosen > count) {
        fflush(stdout);
        fprintf(stderr, "%s: --example: there is no finding %zu\n", arguments->play.command, chosen);
        return EXIT_CODE_USAGE;
    }

    int status = EXIT_CODE_DONE;
    for (size_t i = 0; i < count; i++) {
        if (chosen == EXPLORE_ALL_EXAMPLES || chosen == i + 1) {
            int end = print_example(arguments, result, i);
            status = MAX(status, end);
        }
    }
    return status;
}

/* ---- Saving ---- */

static const char *format_of(const struct explore_arguments *arguments) { return arguments->is_sql ? "sql" : "txt"; }

struct explore_saved {
    struct text path;
    const struct text *content;
    const char *verb;                 /* the command of ccsim that takes the file */
    struct explore_level_flags flags; /* they replace the result's algorithm and level */
    struct text *commands;            /* gets the whole command */
};
struct explore_saves {
    struct explore_saved *items;
    size_t count, capacity;
};

/* Adds the name of the source's file without its folder and extension, or "example" if the source is no file. */
static void add_stem(const char *source, struct text *out) {
    if (strcmp(source, "-") == 0 || schedule_input_is_written(source)) {
        text_add(out, "example");
        return;
    }

    const char *slash = strrchr(source, '/');
    const char *name = slash != NULL ? slash + 1 : source;
    const char *dot = strrchr(name, '.');
    size_t length = dot != NULL ? (size_t)(dot - name) : strlen(name);
    text_add_bytes(out, name, length);
}

/* Sets `path` to a name such as FOLDER/doctors-1-broken.sql. */
static void name_file(const struct explore_arguments *arguments, size_t index, const char *word, struct text *path) {
    const char *folder = arguments->folder;
    text_clear(path);
    if (folder[0] == '-') {
        text_add(path, "./"); /* a printed command would read the path as a flag */
    }
    text_add(path, "%s", folder);
    if (folder[strlen(folder) - 1] != '/') {
        text_add(path, "/");
    }

    add_stem(arguments->play.source, path);
    text_add(path, "-%zu-%s.%s", index + 1, word, format_of(arguments));
}

static void add_command(const struct explore_arguments *arguments, const struct explore_result *result,
                        const struct explore_saved *file) {
    struct explore_result saved = *result;
    void *options = explore_level_apply(&saved.input, file->flags);
    struct play_request request = request_for(arguments, &saved);
    if (file->flags.level != NULL) {
        request.level = file->flags.level;
    }

    struct text *out = file->commands;
    text_add(out, "ccsim %s ", file->verb);
    text_add_shell_word(out, file->path.bytes);
    const struct cc_ops *algorithm = saved.input.algorithm;
    text_add(out, " -a ");
    text_add_shell_path(out, algorithm->file != NULL ? algorithm->file->path : algorithm->name);
    if (request.level != NULL) {
        text_add(out, " --level ");
        text_add_shell_word(out, request.level);
    }
    for (size_t i = 0; i < request.settings.count; i++) {
        text_add(out, " --set ");
        text_add_shell_word(out, request.settings.items[i]);
    }

    /* A `-- pace:` comment pauses a session inside a statement. A server cannot do that, so such a file gets no
     * --on. */
    bool has_pace = strstr(text_string(file->content), "\n-- pace: ") != NULL;
    const char *target = arguments->play.on.word;
    if (target != NULL && !has_pace) {
        text_add(out, " --on ");
        text_add_shell_word(out, strstr(target, "://") != NULL ? "URL" : target); /* never print a URL */
        if (arguments->play.on.existing_tables) {
            text_add(out, " --existing-tables");
        }
    }
    text_add(out, "\n");
    play_request_free(&request);
    mem_free(options);
}

static int write_file(const char *path, const struct text *example, const char *format) {
    SCOPED_TEXT(content);
    text_add_bytes(&content, text_string(example), example->length);
    if (content.length > 0 && content.bytes[content.length - 1] != '\n') {
        text_add(&content, "\n");
    }
    seal_add(&content, format);
    return (int)ownership_save(path, OWNERSHIP_EXAMPLE, &content);
}

/* Writes no file unless all may be written. */
static int write_files(const struct explore_arguments *arguments, const struct explore_result *result,
                       const struct explore_saves *files) {
    fflush(stdout);
    for (size_t i = 0; i < files->count; i++) {
        SCOPED_TEXT(error);
        if (!ownership_allows(files->items[i].path.bytes, OWNERSHIP_EXAMPLE, &error)) {
            fprintf(stderr, "ccsim: %s\n", text_string(&error));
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

enum example_group { EXAMPLES_OF_FAULTS, EXAMPLES_OF_QUEUES };

static void list_examples(const struct explore_arguments *arguments, const struct explore_result *result,
                          enum example_group wanted, struct text *commands, struct explore_saves *files) {
    for (size_t i = 0; i < explore_show_count(&result->answer); i++) {
        const struct explore_finding *finding = explore_show_at(&result->answer, i);
        enum example_group group = finding->kind == EXPLORE_QUEUE ? EXAMPLES_OF_QUEUES : EXAMPLES_OF_FAULTS;
        if (group != wanted) {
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

    /* Users' scripts match the commands by position with `findings` and `warnings` of the JSON. The examples of
     * queues come last, so that they do not shift these positions. */
    list_examples(arguments, result, EXAMPLES_OF_FAULTS, example_commands, &files);
    list_examples(arguments, result, EXAMPLES_OF_QUEUES, example_commands, &files);
    /* Only the safe cures are saved. They come first in the list. */
    for (size_t i = 0; i < cures->list.count && explore_is_cured(&cures->list.items[i].answer); i++) {
        const struct explore_cure *cure = &cures->list.items[i];
        struct explore_saved file = {
            .content = &cure->source, .verb = "explore", .flags = cure->flags, .commands = cure_commands};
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
