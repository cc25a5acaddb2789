#include "sim/servers/script/server_copy.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/servers/guard/server_doubt.h"
#include "sim/servers/guard/server_dump.h"
#include "sim/servers/guard/server_fence.h"
#include "sim/servers/target/server_scratch.h"
#include "sim/servers/target/server_source.h"
#include "sim/servers/target/server_statistics.h"
#include "sim/servers/target/server_template.h"
#include "sim/system/progress.h"

enum { BATCH_BYTES = 1 << 22, TEMPLATE_KEY = 1 };

/* One part of the dump on its way into the scratch. */
struct server_loading {
    const struct server_target *target;
    struct server_link *link;
    FILE *file;
    char *line;
    size_t capacity;
    struct progress progress;
    struct text *error;
};

static bool starts(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

static bool send(struct server_loading *loading, const char *sql) {
    const struct server_answer *answer = &loading->link->answer;
    if (server_run(loading->link, sql)) {
        return true;
    }
    text_add(loading->error, "the server says: %s %s", answer->code, text_string(&answer->message));
    return false;
}

/* Returns the length, or 0 at the end of the file. */
static size_t read_line(struct server_loading *loading) {
    ssize_t length = getline(&loading->line, &loading->capacity, loading->file);
    return length > 0 ? (size_t)length : 0;
}

/* ---- Rows. They may exceed the memory, so they are read line by line ---- */

static void show_progress(struct server_loading *loading) {
    struct stat facts;
    if (fstat(fileno(loading->file), &facts) == 0 && progress_begin_line(&loading->progress)) {
        fprintf(stderr, "loading the copy: %.0f%%", 100.0 * (double)ftello(loading->file) / (double)facts.st_size);
    }
}

/* Sends the lines up to `\.` with several statements of COPY. */
static bool send_copy(struct server_loading *loading, const char *sql) {
    SCOPED_TEXT(batch);
    bool good = true;
    bool is_last = false;
    while (good && !is_last) {
        size_t length = read_line(loading);
        is_last = length == 0 || strcmp(loading->line, "\\.\n") == 0;
        if (!is_last) {
            text_add_bytes(&batch, loading->line, length);
        }
        if (is_last || batch.length >= BATCH_BYTES) {
            loading->link->copy_data = text_string(&batch);
            good = send(loading, sql);
            text_clear(&batch);
            show_progress(loading);
        }
    }
    loading->link->copy_data = NULL;
    return good;
}

/* A newer pg_dump sets transaction_timeout, which an older server does not know. */
static bool is_for_server(const char *line) {
    return !starts(line, "\n") && !starts(line, "--") && !starts(line, "\\") &&
           !starts(line, "SET transaction_timeout");
}

/* The dump programs escape each line break in a value. So a statement ends where a line ends with a semicolon. */
static bool send_rows(struct server_loading *loading) {
    SCOPED_TEXT(sql);
    bool good = true;
    for (size_t length = read_line(loading); length > 0 && good; length = read_line(loading)) {
        if (sql.length == 0 && !is_for_server(loading->line)) {
            continue;
        }

        text_add_bytes(&sql, loading->line, length);
        if (length >= 2 && loading->line[length - 2] == ';') {
            good = starts(sql.bytes, "COPY ") ? send_copy(loading, sql.bytes) : send(loading, sql.bytes);
            text_clear(&sql);
            show_progress(loading);
        }
    }
    return good;
}

/* ---- Definitions ---- */

/* Adds such words as "VIEW totals". */
static void name_object(const struct server_words *words, struct text *out) {
    size_t kind = server_words_object_kind(words);
    size_t name = server_words_skip_qualifiers(words, SERVER_SKIP(words, kind + 1, "if not exists", "only"));
    text_add(out, "%s %s", server_words_text(words, kind), server_words_text(words, name));
}

static void note_left_out(const struct server_loading *loading, const struct server_words *words, const char *effect) {
    SCOPED_TEXT(object);
    name_object(words, &object);
    if (!loading->target->source->is_copied) {
        fprintf(stderr, "ccsim: note: the copy lacks %s, %s\n", object.bytes, effect);
    }
}

/* Only a superuser may create an extension such as pg_stat_statements. If the tables need it, they fail later. */
static bool create(struct server_loading *loading, const char *sql, const struct server_words *words) {
    if (send(loading, sql)) {
        return true;
    }
    if (SERVER_HAS(words, 0, "create extension") && strcmp(loading->link->answer.code, "42501") == 0) {
        text_clear(loading->error);
        note_left_out(loading, words, "which your user may not create");
        return true;
    }

    text_add(loading->error, ", for ");
    name_object(words, loading->error);
    return false;
}

/* In MySQL, a name is enough to reach the source. So the guard must know that the definition stays in the scratch. */
static bool may_leave_scratch(const struct server_target *target, const struct sql_statement *statement,
                              const struct server_words *words) {
    if (!sql_is_innodb(words->dialect)) {
        return false;
    }

    struct sql_mistake mistake = {0};
    server_fence_check_statement(target, statement, &mistake);
    text_free(&mistake.message);
    return mistake.found ||
           server_doubt_find(target, &(struct server_catalog){.has_neighbours = true}, words).reason != NULL;
}

/* A missing view or routine causes an error when it is used. A missing trigger would silently falsify the measurement. */
static bool leave_out(struct server_loading *loading, const struct server_words *words) {
    size_t kind = server_words_object_kind(words);
    if (SERVER_HAS(words, 0, "create") && SERVER_HAS(words, kind, "view", "procedure", "function")) {
        note_left_out(loading, words, "which may reach another database");
        return true;
    }

    name_object(words, loading->error);
    text_add(loading->error, " may reach another database, whose rows would change for good");
    return false;
}

/* Without a user mapping, PostgreSQL itself refuses each use of a foreign table. */
static bool send_definition(struct server_loading *loading, const struct sql_statement *statement) {
    struct sql_arena arena = {0};
    struct server_words words =
        server_words_split(&arena, statement->text, statement->place, loading->target->driver->dialect);
    bool good = true;
    if (SERVER_HAS(&words, 0, "create user mapping")) {
        note_left_out(loading, &words, "so its foreign tables cannot be used");
    } else if (may_leave_scratch(loading->target, statement, &words)) {
        good = leave_out(loading, &words);
    } else if (words.count > 0 && !sql_command_is_client(statement->command)) {
        good = create(loading, statement->text, &words);
    }
    sql_arena_free(&arena);
    return good;
}

static bool send_definitions(struct server_loading *loading) {
    SCOPED_TEXT(sql);
    for (size_t length = read_line(loading); length > 0; length = read_line(loading)) {
        text_add_bytes(&sql, loading->line, length);
    }

    struct sql_script script;
    struct sql_mistake mistake = {0};
    if (sql_script_read_verbatim(&script, text_string(&sql), sql.length, loading->target->driver->dialect, NULL,
                                 &mistake)) {
        script.dumped_database =
            loading->target->driver != &server_postgres ? loading->target->source->name.bytes : NULL;
        server_dump_adapt(loading->target, &script, &mistake);
    }
    if (script.steps.count > 0) {
        sql_refuse(&mistake, script.steps.items[0]->place, "a comment reads like the mark of a session");
    }
    if (mistake.found) {
        text_add(loading->error, "ccsim cannot read line %u of the dump: %s", mistake.place.line,
                 text_string(&mistake.message));
    }

    bool good = !mistake.found;
    for (size_t i = 0; i < script.setup.count && good; i++) {
        good = send_definition(loading, script.setup.items[i]);
    }
    sql_script_free(&script);
    text_free(&mistake.message);
    return good;
}

/* ---- The whole copy ---- */

/* Each part changes the settings of its connection, so it gets a new one. */
static bool connect_for_loading(struct server_loading *loading) {
    server_disconnect(loading->link);
    loading->link = server_connect(loading->target, /* in_scratch */ true, loading->error);
    if (loading->link != NULL) {
        server_lift_timeouts(loading->target, loading->link);
    }
    return loading->link != NULL;
}

/* A dump leaves full pages. Each update then moves its row, and at SERIALIZABLE such moves cause aborts that the source
 * does not have. So each table is written again with as much free space as it has in the source. */
static bool leave_room(struct server_loading *loading) {
    static const char query[] =
        "SELECT format(command, key, greatest(10, own * share)::int, own) FROM json_each_text($sizes$@$sizes$) "
        "JOIN pg_class c ON c.oid = to_regclass(key), "
        "LATERAL (SELECT pg_relation_size(c.oid) / nullif(value::float8, 0) AS share, coalesce((SELECT option_value::int "
        "FROM pg_options_to_table(reloptions) WHERE option_name = 'fillfactor'), 100) AS own) t, "
        "unnest(ARRAY['ALTER TABLE %s SET (fillfactor = %s)', 'VACUUM FULL %s', 'ALTER TABLE %s SET (fillfactor = %3$s)']) "
        "WITH ORDINALITY u (command, place) WHERE share > 0 AND share < 0.99 AND pg_has_role(relowner, 'USAGE') "
        "ORDER BY key, place";

    /* COPY extends a table in advance, and VACUUM gives those pages back. */
    struct server_names commands = {0};
    if (server_statistics_update(loading->target, loading->link)) {
        commands = server_names_ask(loading->link, query, loading->target->source->sizes.bytes);
    }
    bool good = !server_answer_is_error(&loading->link->answer);
    if (!good) {
        text_add(loading->error, "cannot compare the tables: %s", text_string(&loading->link->answer.message));
    }
    for (size_t i = 0; i < commands.count && good; i++) {
        good = send(loading, commands.items[i]);
    }
    server_names_free(&commands);
    return good;
}

static bool load_part(struct server_loading *loading, enum server_source_part part) {
    loading->file = loading->target->source->parts[part];
    rewind(loading->file);
    bool is_postgres = loading->target->driver == &server_postgres;
    if (!connect_for_loading(loading) || (is_postgres && !send(loading, "SET synchronous_commit = off"))) {
        return false;
    }

    bool good = part == SERVER_SOURCE_ROWS ? send_rows(loading) : send_definitions(loading);
    if (good && ferror(loading->file)) {
        text_add(loading->error, "cannot read the dump from its temporary file");
        return false;
    }
    return good && (!is_postgres || part != SERVER_SOURCE_ROWS || leave_room(loading));
}

/* dblink needs no user mapping, and its connection string may lead back to the source. */
static bool finish(struct server_loading *loading) {
    bool is_postgres = loading->target->driver == &server_postgres;
    if (!connect_for_loading(loading) || (is_postgres && !send(loading, "DROP EXTENSION IF EXISTS dblink CASCADE"))) {
        return false;
    }
    if (!server_statistics_update(loading->target, loading->link)) {
        text_add(loading->error, "cannot analyze the tables: %s", text_string(&loading->link->answer.message));
        return false;
    }
    return true;
}

static bool load(const struct server_target *target, struct text *error) {
    struct server_loading loading = {.target = target, .error = error};
    progress_start(&loading.progress, 0, /* quiet */ target->source->is_copied);
    bool good = true;
    for (enum server_source_part part = 0; part < SERVER_SOURCE_PARTS && good; part++) {
        good = target->driver == &server_sqlite || load_part(&loading, part);
    }
    good = good && finish(&loading);
    progress_clear(&loading.progress);
    server_disconnect(loading.link);
    free(loading.line);
    return good;
}

/* A template does not pass its settings on, so each scratch gets them anew. */
static bool apply_settings(const struct server_target *target, struct text *error) {
    if (target->source->settings.length == 0) {
        return true;
    }

    struct server_loading loading = {.error = error};
    loading.link = server_connect_aside(target, /* cleans_up */ false, error);
    bool good = loading.link != NULL && send(&loading, target->source->settings.bytes);
    server_disconnect(loading.link);
    return good;
}

/* The source itself cannot be the template: that needs its ownership, and keeps its users from connecting. */
static bool keep_template(const struct server_target *target, struct text *error) {
    struct server_source *source = target->source;
    bool uses_dump = target->driver != &server_postgres || target->order.has_one_run || target->order.reloads;
    if (uses_dump && target->driver != &server_sqlite) {
        return true;
    }

    source->has_template = true;
    server_source_discard_dump(source);
    return server_template_keep(target, TEMPLATE_KEY, error);
}

bool server_copy_take(const struct server_target *target, struct text *error) {
    struct server_source *source = target->source;
    if (source->is_copied) {
        return true;
    }

    int64_t start_ns = server_now_ns();
    fprintf(stderr, "ccsim: copying the database %s (%ld MB). ccsim only reads it.\n", source->name.bytes,
            source->size_mb);
    SCOPED_TEXT(reason);
    source->is_copied = server_source_dump(target, &reason) && load(target, &reason) &&
                        keep_template(target, &reason) && apply_settings(target, &reason);
    source->is_unused = true;
    if (!source->is_copied) {
        text_add(error, "cannot copy the database %s: %s", source->name.bytes,
                 server_interrupted() ? "interrupted" : text_string(&reason));
        return false;
    }

    fprintf(stderr, "ccsim: the copy took %.1f s. Each run starts from its rows.\n",
            (double)(server_now_ns() - start_ns) / 1e9);
    return true;
}

bool server_copy_restore(const struct server_target *target, struct text *error) {
    struct server_source *source = target->source;
    if (source->is_unused) {
        source->is_unused = false;
        return true;
    }

    if (!source->has_template) {
        return server_scratch_reset(target, error) && load(target, error) && apply_settings(target, error);
    }

    SCOPED_TEXT(memo);
    if (!server_template_restore(target, TEMPLATE_KEY, &memo)) {
        text_add(error, "cannot give the scratch database the rows of the copy again");
        return false;
    }
    return apply_settings(target, error);
}
