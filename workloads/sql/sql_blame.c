#include "workloads/sql/sql_blame.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/base/text/encoding.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/key/sql_key_name.h"
#include "workloads/sql/sql_kept.h"

enum { WORDS_BYTES_MAX = 400 };

static struct sql_blame *blame_of(void *state) { return *(struct sql_blame **)state; }

/* The running statement, or NULL. A client that is aborted in its sleep gets the error with its next statement. */
static const struct sql_statement *statement_of(const struct sql_terminal *terminal) {
    if (terminal->position == 0) {
        return NULL;
    }
    size_t at = terminal->position - 1;
    while (!terminal->session.has_retried && at + 1 < terminal->statements->count &&
           terminal->statements->items[at]->is_meta) {
        at++;
    }
    return terminal->statements->items[at];
}

/* ---- Names ---- */

static uint64_t id_of(const struct sql_statement *statement) {
    return statement != NULL ? (uint64_t)statement->place.line << 32 | statement->place.column : 0;
}

static char *short_copy(const char *words) {
    struct text copy = {0};
    encoding_add_short(words, WORDS_BYTES_MAX, &copy);
    return copy.bytes;
}

/* A file name such as =a.sql gets ./ in front, because a spreadsheet would read it as a formula. */
void sql_blame_name(const struct sql_bundle *bundle, const struct sql_statement *statement, char **words) {
    if (statement != NULL && words[BLAME_PLACE] == NULL) {
        uint32_t line = statement->place.line;
        const char *name = sql_bundle_locate(bundle, &line);
        SCOPED_TEXT(place);
        text_add(&place, "%s%s:%u", strchr("=+-@", name[0]) != NULL ? "./" : "", name, line);
        words[BLAME_PLACE] = short_copy(text_string(&place));
        words[BLAME_TEXT] = short_copy(statement->text);
    }
}

/* Adds the table of a secondary index, because in MySQL the indexes of two tables may have the same name. */
static void add_owner(const struct sql_index *index, struct text *out) {
    if (!sql_holds_rows(index) && !index->primary) {
        text_add(out, " on %s", index->relation->name);
    }
}

static void add_table(const struct sql_index *index, struct text *out) {
    bool has_rows = sql_holds_rows(index) || index->primary;
    text_add(out, "the %s %s", has_rows ? "table" : "index", has_rows ? index->relation->name : index->name);
    add_owner(index, out);
}

static void name_awaited(struct sql_blame *blame, struct sql_terminal *terminal, struct awaited awaited) {
    const struct sql_server *server = terminal->session.server;
    struct text *out = &terminal->waiter.awaited;
    if (terminal->is_blocked) { /* the run does not know MySQL's GET_LOCK */
        awaited = (struct awaited){AWAITS_ADVISORY, NULL, terminal->session.mysql_locks.wanted.items[0].name};
    }
    const struct sql_index *index = terminal->waiter.index = sql_index_of(server->schema, awaited.table);
    terminal->waiter.is_advisory = awaited.kind == AWAITS_ADVISORY;
    text_clear(out);
    if (awaited.kind == AWAITS_ADVISORY) {
        text_add(out, "the advisory lock ");
        sql_literal_add(server->schema->values, awaited.key, SQL_UNKNOWN, out);
    } else if (index == NULL) {
        text_add(out, "%s",
                 awaited.table != NULL             ? "a lock that covers many rows"
                 : awaited.kind == AWAITS_DATABASE ? "the database"
                 : awaited.kind == AWAITS_COMMIT   ? "the turn to commit"
                                                   : "the turn to run");
    } else if (awaited.kind == AWAITS_TABLE) {
        add_table(index, out);
    } else {
        while (blame->row.count < index->relation->columns.count) {
            vector_push(&blame->row, 0);
        }
        sql_key_name_add_stored(server->store, server->schema->values, index, awaited.key, awaited.kind == AWAITS_GAP,
                                blame->row.items, out);
        add_owner(index, out);
    }
}

/* ---- Events ---- */

static void on_start(void *state) {
    blames_free(blame_of(state)->run->blames);
    blame_of(state)->start_ns = *blame_of(state)->run->now_ns;
    blame_of(state)->is_measuring = true;
}

static void on_wait(void *state, const void *arguments, struct awaited awaited) {
    struct sql_blame *blame = blame_of(state);
    struct sql_waiter *waiter = &sql_terminal_of(arguments)->waiter;
    waiter->statement = statement_of(sql_terminal_of(arguments));
    waiter->since_ns = *blame->run->now_ns;
    waiter->is_counted = blame->is_measuring;
    const struct sql_access *access =
        waiter->statement != NULL ? sql_machine_access(&sql_terminal_of(arguments)->session.machine, NULL) : NULL;
    bool scans = access != NULL && access->loop != NULL && access->loop->way == SQL_BY_ALL;
    waiter->scanned = scans ? access->index->relation : NULL;
    name_awaited(blame, sql_terminal_of(arguments), awaited);
}

static struct blame_entry *charge(struct sql_blame *blame, const struct sql_waiter *waiter, enum blame_kind kind,
                                  uint64_t id) {
    CHECK(blame->is_measuring && (waiter->is_counted || waiter->since_ns <= blame->start_ns));
    struct blame_entry *entry = blames_at(blame->run->blames, kind, id);
    entry->count += waiter->is_counted;
    entry->wait_ns += (double)(*blame->run->now_ns - (waiter->is_counted ? waiter->since_ns : blame->start_ns));
    return entry;
}

static void take_cause(struct blame_entry *entry, struct text *cause) {
    entry->words[BLAME_CAUSE] = short_copy(text_string(cause));
    text_free(cause);
}

static void on_wait_end(void *state, const void *arguments) {
    struct sql_blame *blame = blame_of(state);
    const struct sql_waiter *waiter = &sql_terminal_of(arguments)->waiter;
    struct text cause = {0};
    if (!blame->is_measuring) {
        return;
    }
    uint64_t id = text_digest(id_of(waiter->statement), waiter->scanned != NULL ? waiter->scanned->name : "");
    struct blame_entry *entry = charge(blame, waiter, BLAME_STATEMENT, id);
    sql_blame_name(blame->bundle, waiter->statement, entry->words);
    if (waiter->scanned != NULL && entry->words[BLAME_CAUSE] == NULL) {
        text_add(&cause, "it scans %s without an index", waiter->scanned->name);
        take_cause(entry, &cause);
    }
    id = text_digest(0, text_string(&waiter->awaited));
    entry = charge(blame, waiter, BLAME_ROW, id);
    if (entry->words[BLAME_CAUSE] == NULL) {
        entry->words[BLAME_CAUSE] = short_copy(text_string(&waiter->awaited));
    }
    const struct sql_index *index = waiter->index;
    index = index != NULL && index->primary ? index->relation->indexes.items[0] : index;
    const char *group = waiter->is_advisory ? "advisory locks" : text_string(&waiter->awaited);
    id = index != NULL ? (uint64_t)index->table->index : text_digest(0, group);
    entry = charge(blame, waiter, BLAME_TABLE, id);
    if (entry->words[BLAME_CAUSE] == NULL) {
        index != NULL ? add_table(index, &cause) : text_add(&cause, "%s", group);
        take_cause(entry, &cause);
    }
}

/* The victim is known only when it aborts, so each member of the deadlock notes its partner. */
static void on_deadlock(const void *arguments, const void *blocker, const int64_t *advisory) {
    sql_terminal_of(arguments)->waiter.partner = statement_of(sql_terminal_of(blocker));
    if (advisory != NULL) {
        sql_kept_check_deadlock(&sql_terminal_of(arguments)->session, *advisory);
    }
}

static void on_abort(void *state, const void *arguments, int reason) {
    struct sql_blame *blame = blame_of(state);
    struct blames *blames = blame->run->blames;
    const struct sql_statement *own = statement_of(sql_terminal_of(arguments));
    struct blame_entry *entry = blames_at(blames, BLAME_FAILURE, digest_add(id_of(own), (uint64_t)reason));
    if (entry->count++ == 0) {
        sql_blame_name(blame->bundle, own, entry->words);
        entry->words[BLAME_CAUSE] = mem_string(reason_texts[reason].name);
    }
    if (reason == REASON_DEADLOCK) {
        const struct sql_statement *other = sql_terminal_of(arguments)->waiter.partner;
        bool swaps = other != NULL && id_of(other) < id_of(own);
        const struct sql_statement *first = swaps ? other : own, *second = swaps ? own : other;
        entry = blames_at(blames, BLAME_DEADLOCK, digest_add(digest_add(0, id_of(first)), id_of(second)));
        entry->count++;
        sql_blame_name(blame->bundle, first, entry->words);
        sql_blame_name(blame->bundle, second, entry->words + BLAME_OTHER_PLACE);
    }
}

void sql_blame_rollback(struct sql_blame *blame, const struct sql_terminal *terminal) {
    const struct sql_statement *own = terminal->statements->items[terminal->position - 1];
    const struct sql_failure *failure = &terminal->session.result.failure;
    const char *name = failure->reference != NULL ? failure->reference->name
                       : failure->index != NULL   ? failure->index->name
                       : failure->name != NULL    ? failure->name
                                                  : "";
    struct blame_entry *entry = blames_at(blame->run->blames, BLAME_ROLLBACK, text_digest(id_of(own), name));
    if (entry->count++ == 0) {
        bool is_null = failure->kind == SQL_FAILS_NOT_NULL || failure->kind == SQL_FAILS_NO_DEFAULT;
        struct text cause = {0};
        text_add(&cause, "%s%s", is_null ? "NOT NULL of " : "the constraint ", name);
        sql_blame_name(blame->bundle, own, entry->words);
        take_cause(entry, &cause);
    }
}

static const char *awaited(const void *arguments) { return text_string(&sql_terminal_of(arguments)->waiter.awaited); }

const struct workload_watch sql_blame_watch = {on_start, on_wait, on_wait_end, on_deadlock, on_abort, awaited};
