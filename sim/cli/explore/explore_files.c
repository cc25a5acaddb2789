#include "sim/cli/explore/explore_files.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

struct explore_piece {
    struct text text;
    bool has_sessions;
    bool has_sessionless_sql; /* it has statements that belong to no session */
};

/* Reads one of several arguments. Exits unless it is a file of SQL. */
static void read_piece(struct play_request *request, size_t number, struct explore_piece *piece) {
    const char *argument = request->arguments.items[number];
    bool is_file = access(argument, F_OK) == 0 || play_request_names_sql(argument) || strcmp(argument, "-") == 0;
    bool is_sql = false;
    if (is_file) {
        is_sql = play_request_open(request, number, &piece->text);
    }
    if (!is_sql) {
        size_t unexpected = MAX(number, 1); /* the first argument alone would be accepted */
        cli_bad_usage(request->command, "unexpected argument `%s'. Give one schedule in quotes, or files of SQL",
                      request->arguments.items[unexpected]);
    }

    /* A mistake is reported when the joined text is read. */
    struct sql_script script;
    struct sql_mistake mistake = {0};
    const char *bytes = text_string(&piece->text);
    (void)sql_script_read_verbatim(&script, bytes, piece->text.length, sql_script_dialect(bytes, piece->text.length),
                                   NULL, &mistake);
    if (script.is_spec) {
        cli_bad_usage(request->command, "%s is a spec, so it must be the only file", argument);
    }
    piece->has_sessions = script.sessions.count > 0;
    piece->has_sessionless_sql = script.setup.count > 0;
    sql_script_free(&script);
    text_free(&mistake.message);
}

/* As in `run`, a script is a transaction type with the name of its file. */
static void add_heading(const char *path, struct text *input) {
    const char *slash = strrchr(path, '/');
    const char *stem = slash != NULL ? slash + 1 : path;
    SCOPED_TEXT(heading);
    text_add(&heading, "-- transaction ");
    if (!isalpha((unsigned char)stem[0])) {
        text_add(&heading, "script_");
    }
    for (const char *at = stem; *at != '\0' && *at != '.'; at++) {
        text_add(&heading, "%c", isalnum((unsigned char)*at) ? *at : '_');
    }

    text_add(&heading, "\n");
    while (strcasestr(text_string(input), heading.bytes) != NULL) { /* two types must not share a name */
        heading.length--;
        text_add(&heading, "_\n");
    }
    text_add(input, "%s", heading.bytes);
}

static void add_piece(const struct text *text, struct server_file *file, struct text *input) {
    for (size_t i = 0; i < input->length; i++) {
        if (input->bytes[i] == '\n') {
            file->lines_before++;
        }
    }

    size_t start = 0;
    if (strncmp(text_string(text), BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) == 0) {
        start = strlen(BYTE_ORDER_MARK);
    }
    text_add_bytes(input, text_string(text) + start, text->length - start);
    if (input->length > 0 && input->bytes[input->length - 1] != '\n') {
        text_add(input, "\n");
    }
}

static void add_opened_file(struct explore_files *files, const struct play_request *request) {
    vector_push(files, (struct server_file){.path = mem_string(play_request_source(request))});
    text_add(&files->arguments, "%s", files->count > 1 ? " " : "");
    text_add_shell_word(&files->arguments, request->argument);
}

/* Joins all arguments into `input`. Returns whether that is SQL, and not a schedule. */
bool explore_files_read(struct explore_files *files, struct play_request *request, struct text *input) {
    size_t count = request->arguments.count;
    if (count == 1) {
        bool is_sql = play_request_open(request, 0, input);
        add_opened_file(files, request);
        return is_sql;
    }

    struct explore_piece *pieces = mem_new(count, sizeof *pieces);
    for (size_t i = 0; i < count; i++) {
        read_piece(request, i, &pieces[i]);
        add_opened_file(files, request);
    }

    /* The set-up ends in the first file with sessions. If no file has any, it is the first file. */
    size_t last_of_setup = 0;
    for (size_t i = 0; i < count; i++) {
        if (pieces[i].has_sessions) {
            last_of_setup = i;
            break;
        }
    }

    for (size_t i = 0; i < count; i++) {
        struct server_file *file = &files->items[i];
        if (i > last_of_setup && pieces[i].has_sessionless_sql) {
            if (pieces[i].has_sessions) {
                cli_bad_usage(request->command,
                              "%s has a set-up, but follows the sessions of %s. Give the set-up first", file->path,
                              files->items[last_of_setup].path);
            }
            /* A file without sessions becomes one transaction type. */
            add_heading(file->path, input);
        }
        add_piece(&pieces[i].text, file, input);
        text_free(&pieces[i].text);
    }
    mem_free(pieces);
    return true;
}

const char *explore_files_locate(const struct explore_files *files, uint32_t *line) {
    const struct server_file *file = &files->items[files->count - 1];
    while (file > files->items && *line <= file->lines_before) {
        file--;
    }
    *line -= file->lines_before;
    return file->path;
}

void explore_files_add_starts(const struct explore_files *files, struct text *out) {
    for (size_t i = 1; i < files->count; i++) {
        text_add(out, "%s%s begins at line %" PRIu32, i == 1 ? "The lines are numbered through all files: " : ", ",
                 files->items[i].path, files->items[i].lines_before + 1);
    }
}

void explore_files_free(struct explore_files *files) {
    for (size_t i = 0; i < files->count; i++) {
        mem_free((char *)files->items[i].path);
    }
    text_free(&files->arguments);
    vector_free(files);
}
