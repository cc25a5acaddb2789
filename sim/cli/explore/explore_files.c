#include "sim/cli/explore/explore_files.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "sim/cli/play/play_sessions.h"

/* Adds one of several arguments to the project. Exits unless it is a file of SQL. */
static void add_argument(struct play_request *request, size_t number, struct sql_project *project) {
    const char *word = request->arguments.items[number];
    size_t length = sql_project_path_length(word);
    const char *path = cli_keep("%.*s", (int)length, word);
    bool is_sql = sql_project_is_file(word);

    /* The file may be a shipped example or standard input, so the project gets a copy of its bytes. */
    struct text content = {0};
    if (is_sql || access(path, F_OK) == 0 || play_request_names_sql(path) || strcmp(path, "-") == 0) {
        is_sql |= play_request_read(request, path, &content);
    }
    if (!is_sql) {
        size_t unexpected = MAX(number, 1); /* the first argument alone would be accepted */
        cli_bad_usage(request->command, "unexpected argument `%s'. Give one schedule in quotes, or files of SQL",
                      request->arguments.items[unexpected]);
    }
    if (sql_script_is_spec(text_string(&content), content.length)) {
        cli_bad_usage(request->command, "%s is a spec, so it must be the only file", word);
    }

    SCOPED_TEXT(error);
    struct sql_copies copies = {0};
    const char *resolved = cli_keep("%s%s", play_request_source(request), word + length);
    *sql_copies_find(&copies, resolved) = content;
    if (!sql_project_add(project, resolved, &copies, &error)) {
        cli_bad_usage(request->command, "%s", error.bytes);
    }
    sql_copies_free(&copies);
}

/* Two complete examples would share their sessions T1 and T2. */
static void check_sessions(const struct play_request *request, const struct sql_project *project) {
    const char *earlier = NULL;
    for (size_t i = 0; i < project->count; i++) {
        const struct sql_project_file *file = &project->items[i];
        if (!file->has_sessions) {
            continue;
        }
        if (earlier != NULL && file->setup.count > 0) {
            cli_bad_usage(request->command, "%s has a set-up, but follows the sessions of %s. Give the set-up first",
                          file->path, earlier);
        }
        earlier = file->path;
    }
}

bool explore_files_read(struct play_request *request, struct text *input) {
    if (request->arguments.count == 1) {
        return play_request_open(request, 0, input);
    }

    struct sql_project project = {.allows_sessions = true};
    for (size_t i = 0; i < request->arguments.count; i++) {
        add_argument(request, i, &project);
    }
    struct text message = {0};
    if (!sql_project_divide(&project, &message)) {
        cli_bad_usage(request->command, "%s", message.bytes);
    }
    check_sessions(request, &project);

    sql_project_describe(&project, &message);
    if (message.length > 0) {
        play_sessions_flush_line(stderr, &message, "ccsim: note: ");
    }
    for (size_t i = 0; i < project.count; i++) {
        sql_sections_blank_settings(&project.items[i]);
    }
    sql_pieces_join(&request->files, &project, input);
    sql_project_free(&project);
    play_request_write_variables(request, input);
    return true;
}

void explore_files_add_arguments(const struct play_request *request, struct text *out) {
    for (size_t i = 0; i < request->arguments.count; i++) {
        text_add(out, "%s", i > 0 ? " " : "");
        text_add_shell_word(out, request->arguments.items[i]);
    }
}

void explore_files_add_starts(const struct sql_pieces *files, struct text *out) {
    const char *separator = "The lines are numbered through all files: ";
    for (size_t i = 1; i < files->count; i++) {
        const struct sql_piece *piece = &files->items[i];
        if (!piece->is_load && i + 1 < files->count) {
            continue;
        }

        if (piece->lines_above == 0) {
            text_add(out, "%s%s begins at line %" PRIu32, separator, piece->path, piece->lines_before + 1);
        } else {
            text_add(out, "%s%s:%" PRIu32 " is line %" PRIu32, separator, piece->path, piece->lines_above + 1,
                     piece->lines_before + 1);
        }
        separator = ", ";
    }
}
