#include "sim/servers/guard/server_consent.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "sim/servers/guard/server_change.h"
#include "sim/servers/guard/server_doubt.h"
#include "sim/servers/guard/server_dump.h"
#include "sim/servers/guard/server_fence.h"
#include "sim/sql/read/sql_mention.h"
#include "sim/sql/read/sql_survey.h"

enum { SHOWN_BYTES = 70 };

/* ---- Output and input ---- */

static const struct server_file *file_at(const struct server_consent *consent, struct sql_place place) {
    size_t i = consent->file_count - 1;
    while (i > 0 && place.line <= consent->files[i].lines_before) {
        i--;
    }
    return &consent->files[i];
}

static uint32_t line_in_file(const struct server_consent *consent, struct sql_place place) {
    const struct server_file *file = file_at(consent, place);
    return place.line - file->lines_before + file->lines_above;
}

/* Prints the start of the SQL on one line. Control characters could hide a part of the list, so they become blanks. */
static void print_sql(const struct server_words *words) {
    const struct sql_token *last = &words->items[words->count - 1];
    const char *end = last->start + last->length;
    size_t shown = 0;
    bool follows_blank = false;

    for (const char *at = words->items[0].start; at < end; at++) {
        bool begins_character = ((unsigned char)*at & 0xc0) != 0x80; /* no continuation byte of UTF-8 */
        if (shown >= SHOWN_BYTES && begins_character) {
            fputs("...", stderr);
            break;
        }

        bool is_blank = (unsigned char)*at <= ' ';
        bool repeats_blank = is_blank && follows_blank;
        if (!repeats_blank) {
            fputc(is_blank ? ' ' : *at, stderr);
            shown++;
        }
        follows_blank = is_blank;
    }
    fputc('\n', stderr);
}

static void print_place(const struct server_consent *consent, struct sql_place place) {
    fprintf(stderr, "  %s:%u: ", file_at(consent, place)->path, line_in_file(consent, place));
}

static bool user_agrees(const struct server_target *target) {
    if (target->order.yes) {
        return true;
    }
    if (!isatty(STDIN_FILENO)) {
        return false;
    }

    char reply[64] = "";
    fprintf(stderr, "Continue? [y/N] ");
    if (!server_wait(STDIN_FILENO, POLLIN, (struct server_deadline){0}) ||
        read(STDIN_FILENO, reply, sizeof reply - 1) <= 0) {
        return false;
    }
    const char *word = text_trim(reply);
    return strcasecmp(word, "y") == 0 || strcasecmp(word, "yes") == 0;
}

static struct server_words words_of(const struct server_consent *consent, const struct sql_statement *statement,
                                    struct sql_arena *arena) {
    return server_words_split(arena, statement->text, statement->place, consent->target->driver->dialect);
}

/* ---- In a scratch ---- */

/* Prints one doubt for each statement that has any. Returns the place of the first one, whose line is 0 if there is
 * none. */
static struct sql_place list_doubts(const struct server_consent *consent, const struct server_catalog *catalog) {
    struct sql_statements sent = server_fence_sent(consent->target, consent->script);
    struct sql_place first = {0};
    for (size_t i = 0; i < sent.count; i++) {
        struct sql_arena arena = {0};
        struct server_words words = words_of(consent, sent.items[i], &arena);
        struct server_doubt doubt = server_doubt_find(consent->target, catalog, &words);

        bool is_first_doubt = doubt.reason != NULL && first.line == 0;
        if (is_first_doubt) {
            fprintf(stderr, "ccsim: this SQL may change your own data on the server:\n");
            first = doubt.place;
        }
        if (doubt.reason != NULL) {
            print_place(consent, doubt.place);
            fprintf(stderr, "%s: ", doubt.reason);
            print_sql(&doubt.words);
        }
        sql_arena_free(&arena);
    }
    return first;
}

static void print_safer_way(const struct server_target *target, const struct server_catalog *catalog) {
    if (target->is_schema) {
        fprintf(stderr, "With the right CREATEDB, ccsim works in a database of its own, and asks only about SQL that "
                        "can affect the whole server.\n");
    } else if (catalog->has_neighbours) {
        fprintf(stderr, "A user with only GRANT ALL ON `ccsim\\_scratch\\_%%`.* cannot reach your databases, and is "
                        "asked only about SQL that can affect the whole server.\n");
    } else {
        fprintf(stderr, "On a temporary server (--on %s), ccsim does not ask.\n", server_algorithm(target));
    }
}

static void ask_for_scratch(const struct server_consent *consent, const struct server_catalog *catalog) {
    const struct server_target *target = consent->target;
    if (target->is_schema && catalog->has_neighbours && !target->is_admitted && !target->has_proxy) {
        fprintf(stderr,
                "ccsim: you lack the right CREATEDB, so ccsim works in a scratch schema inside the database %s, "
                "which holds your own objects\n",
                text_string(&catalog->database));
    }

    struct sql_place first = list_doubts(consent, catalog);
    if (first.line == 0) {
        return;
    }

    print_safer_way(target, catalog);
    if (!user_agrees(target)) {
        sql_refuse(consent->mistake, first, "nothing was run. To run this SQL without a question, add --yes");
    }
}

/* ---- On existing tables ---- */

/* What --existing-tables leaves out of one file. */
struct server_skipped {
    size_t count;
    struct sql_place first, last;
    bool defines, loads, draws; /* it has DDL; it has INSERT or COPY; it has a \set with a random number */
};

/* Sums up the statements of the file that --existing-tables skips. Only `draws` is about the others: whether a
 * command such as \set draws a random number. */
static struct server_skipped find_skipped(const struct server_consent *consent, const struct server_file *file) {
    struct server_skipped skipped = {0};
    for (size_t i = 0; i < consent->script->setup.count; i++) {
        const struct sql_statement *statement = consent->script->setup.items[i];
        if (file_at(consent, statement->place) != file) {
            continue;
        }
        if (!server_fence_skips(consent->target, statement)) {
            skipped.draws |= statement->is_meta && sql_mentions_random(statement->text);
            continue;
        }

        if (skipped.count == 0) {
            skipped.first = statement->place;
        }
        skipped.last = statement->place;
        skipped.count++;

        struct sql_arena arena = {0};
        struct server_words words = words_of(consent, statement, &arena);
        skipped.defines |= SERVER_HAS(&words, 0, "create", "alter", "drop", "truncate");
        skipped.loads |= SERVER_HAS(&words, 0, "insert", "replace", "copy", "load", "do");
        sql_arena_free(&arena);
    }
    return skipped;
}

static bool has_steps(const struct server_consent *consent, const struct server_file *file) {
    for (size_t i = 0; i < consent->script->steps.count; i++) {
        if (file_at(consent, consent->script->steps.items[i]->place) == file) {
            return true;
        }
    }
    return false;
}

/* Prints what --existing-tables skips in the file. Refuses a file that seems meant as a script: a user of pgbench may
 * not expect that the first file is the set-up. */
static void list_skipped(const struct server_consent *consent, const struct server_file *file) {
    struct server_skipped skipped = find_skipped(consent, file);
    if (skipped.count == 0) {
        return;
    }

    const char *plural = text_plural(skipped.count);
    if (has_steps(consent, file)) {
        fprintf(stderr, "It skips the set-up in %s: %zu statement%s up to line %u.\n", file->path, skipped.count,
                plural, line_in_file(consent, skipped.last));
        return;
    }

    bool loads_fixed_rows = skipped.loads && !skipped.draws;
    bool looks_like_setup = skipped.defines || loads_fixed_rows;
    if (!looks_like_setup && !file->has_clear_role) {
        sql_refuse(
            consent->mistake, skipped.first,
            "this looks like a script, but the first file is the set-up, which --existing-tables skips. To run it, "
            "give it a weight: %s@1",
            file->path);
        return;
    }
    fprintf(stderr, "It skips %s, which is the set-up: %zu statement%s.\n", file->path, skipped.count, plural);
}

static void check_drop(const struct server_consent *consent, const struct sql_statement *statement,
                       enum server_change change) {
    if (change < SERVER_MAY_DROP || consent->target->order.allows_drop) {
        return;
    }

    SCOPED_TEXT(role);
    if (statement->session >= 0 && consent->script->sessions.items[statement->session].is_type) {
        text_add(&role, " It is no part of the set-up, but of the transaction type `%s'.",
                 consent->script->sessions.items[statement->session].name);
    }
    sql_refuse(consent->mistake, statement->place,
               "this statement %s an existing object, so nothing was run.%s To run it, add --allow-drop",
               change == SERVER_DROPS ? "drops, empties or replaces" : "has code that ccsim cannot read. It may drop",
               text_string(&role));
}

static void list_writes(const struct server_consent *consent, struct server_catalog *catalog) {
    struct sql_arena arena = {0};
    struct sql_statements sent = server_fence_sent(consent->target, consent->script);

    /* Learn all new names first, because one session may drop an object that a later session of the file renames. */
    for (size_t i = 0; i < sent.count; i++) {
        struct server_words words = words_of(consent, sent.items[i], &arena);
        server_change_follow_renames(catalog, &words);
    }

    bool has_writes = false;
    for (size_t i = 0; i < sent.count; i++) {
        struct server_words words = words_of(consent, sent.items[i], &arena);
        enum server_change change = server_change_of(catalog, &words);
        bool is_harmless = change == SERVER_READS && server_doubt_find(consent->target, catalog, &words).reason == NULL;
        if (is_harmless) {
            continue;
        }

        if (!has_writes) {
            fprintf(stderr, "These statements may write:\n");
            has_writes = true;
        }
        print_place(consent, sent.items[i]->place);
        print_sql(&words);
        check_drop(consent, sent.items[i], change);
    }

    if (!has_writes) {
        fprintf(stderr, "ccsim found no statement that writes.\n");
    }
    sql_arena_free(&arena);
}

/* Returns a statement of the transaction type that resets a table as a seed or a clean-up does, or NULL. A variable marks
 * real load: the statements before it, and the rest of its transaction. */
static const struct sql_statement *find_reset(const struct server_consent *consent,
                                              const struct server_catalog *catalog, int type) {
    const struct sql_statement *reset = NULL;
    bool is_in_transaction = false;
    bool is_load = false;
    struct sql_arena arena = {0};
    for (size_t i = 0; i < consent->script->steps.count; i++) {
        const struct sql_statement *step = consent->script->steps.items[i];
        if (step->session != type || sql_command_is_client(step->command)) {
            continue;
        }

        struct server_words words = words_of(consent, step, &arena);
        if (step->splices.count > 0) {
            reset = NULL;
            is_load = is_in_transaction;
        } else if (!is_load && server_change_resets_table(catalog, &words)) {
            reset = step;
        } else if (SERVER_HAS(&words, 0, "begin", "start transaction")) {
            is_in_transaction = true;
        } else if (SERVER_HAS(&words, 0, "commit", "end", "rollback")) {
            is_in_transaction = false;
            is_load = false;
        }
    }
    sql_arena_free(&arena);
    return reset;
}

/* A written weight says that the user means the statement as load. */
static void check_reset(const struct server_consent *consent, const struct server_catalog *catalog, int type) {
    const struct sql_script_session *session = &consent->script->sessions.items[type];
    const struct sql_statement *reset = find_reset(consent, catalog, type);
    if (reset == NULL || !session->is_type) {
        return;
    }

    const struct server_file *file = file_at(consent, reset->place);
    SCOPED_TEXT(example);
    if (file->lacks_weight) {
        text_add(&example, "%s@1", file->path);
    } else if (!session->has_weight) {
        text_add(&example, "-- transaction %s, weight 1", session->name);
    } else {
        return;
    }
    sql_refuse(
        consent->mistake, reset->place,
        "this statement overwrites all rows of an existing table, as a seed or a clean-up does, so nothing was run. "
        "To run it as load, write a weight: %s",
        example.bytes);
}

/* The only script is load whatever it holds, so it may be a seed or a migration. */
static void check_script(const struct server_consent *consent, const struct server_file *file) {
    SCOPED_TEXT(sql);
    for (size_t i = 0; i < consent->script->steps.count; i++) {
        const struct sql_statement *step = consent->script->steps.items[i];
        if (file_at(consent, step->place) == file) {
            text_add(&sql, "%s\n%s", step->text, step->is_meta ? "" : ";\n");
        }
    }

    struct sql_survey survey = sql_survey_make(&sql);
    bool is_seed = survey.purpose == SQL_PURPOSE_CONSTANTS && survey.lists_rows;
    bool is_migration = survey.purpose >= SQL_PURPOSE_OBJECTS && sql_purpose_prepares(survey.purpose);
    sql_survey_free(&survey);
    if (is_seed || is_migration) {
        sql_refuse(consent->mistake, (struct sql_place){.line = file->lines_before + 1, .column = 1},
                   "this file looks like a %s, so nothing was run. To run it as load, write a weight: %s@1",
                   is_seed ? "seed" : "migration", file->path);
    }
}

static void ask_for_existing_tables(const struct server_consent *consent, struct server_catalog *catalog) {
    fprintf(stderr, "ccsim: the SQL runs on the existing tables of the database %s. The changes stay.\n",
            text_string(&catalog->database));
    for (size_t i = 0; i < consent->file_count; i++) {
        list_skipped(consent, &consent->files[i]);
    }
    if (consent->mistake->found) {
        return;
    }

    list_writes(consent, catalog);
    for (size_t i = 0; i < consent->script->sessions.count; i++) {
        check_reset(consent, catalog, (int)i);
    }
    for (size_t i = 0; i < consent->file_count; i++) {
        if (consent->files[i].lacks_weight) {
            check_script(consent, &consent->files[i]);
        }
    }
    if (!consent->mistake->found && !user_agrees(consent->target)) {
        sql_refuse(consent->mistake, (struct sql_place){0}, "nothing was run");
    }
}

/* ---- All targets ---- */

static void ask(struct server_consent *consent) {
    struct server_catalog catalog;
    if (!server_catalog_read(&catalog, consent->target, &consent->mistake->message)) {
        consent->mistake->found = true;
        consent->is_lost = true;
    } else if (consent->target->order.existing_tables) {
        ask_for_existing_tables(consent, &catalog);
    } else {
        ask_for_scratch(consent, &catalog);
    }
    server_catalog_free(&catalog);
}

bool server_consent_obtain(struct server_consent *consent) {
    struct server_target *target = consent->target;

    /* The first two calls blank out parts of a dump, which the fence would otherwise refuse. */
    bool skips_database = server_dump_skip_database(target, consent->script);
    size_t skipped_rights = server_dump_adapt(target, consent->script, consent->mistake);
    server_fence_check(target, consent->script, consent->mistake);

    bool is_temporary = target->folder.path.length > 0;
    if (!consent->mistake->found && !is_temporary) {
        ask(consent);
    }
    if (consent->mistake->found) {
        return false;
    }

    if (skips_database) {
        fputs(
            "ccsim: skipped the statements that create and use the file's database. The tables go into the scratch database, which has the server's default encoding and collation\n",
            stderr);
    }
    if (skipped_rights > 0) {
        fprintf(stderr,
                "ccsim: skipped %zu statement%s of the set-up about rights and owners (GRANT, REVOKE, "
                "ALTER DEFAULT PRIVILEGES, OWNER TO)\n",
                skipped_rights, text_plural(skipped_rights));
    }
    target->is_admitted = true;
    return true;
}
