#include "workloads/sql/likeness/sql_witness.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/encoding.h"
#include "sim/sql/read/sql_mention.h"

enum { LISTED_CALLS_MAX = 3, LISTED_STATEMENTS_MAX = 16, STATEMENT_BYTES_MAX = 300, BRIEF_BYTES_MAX = 32 };

void sql_witness_add_briefly(const char *list, struct text *out) {
    size_t length = strcspn(list, "\n");
    if (length > BRIEF_BYTES_MAX) {
        length = encoding_prefix_length(list, length, BRIEF_BYTES_MAX - strlen("..."));
        for (size_t end = length; end > 2; end--) {
            if (strncmp(list + end - 2, ", ", 2) == 0) {
                length = end;
                break;
            }
        }
    }
    text_add(out, "%.*s%s", (int)length, list, list[length] != '\0' ? "..." : "");
}

/* ---- The calls ---- */

/* Whether the list has the argument with which `wanted` begins. */
static bool has_argument(const char *list, const char *wanted) {
    SCOPED_TEXT(all);
    SCOPED_TEXT(one);
    text_add(&all, " %s,", list);
    text_add(&one, " %.*s,", (int)strcspn(wanted, ","), wanted);
    return strstr(all.bytes, one.bytes) != NULL;
}

void sql_witness_shorten(struct sql_edition *version, size_t call, bool (*shows_fault)(void *context), void *context) {
    bool before[REWRITE_CALLS_MAX];

    /* The calls that matter often share an argument with this one. */
    SCOPED_TEXT(arguments);
    text_add(&arguments, " %s", text_string(&version->arguments[call]));
    version->work = 0;
    for (const char *at = arguments.bytes; at != NULL && version->work < version->work_max; at = strchr(at + 1, ' ')) {
        memcpy(before, version->omits, sizeof before);
        for (size_t i = 0; i < call; i++) {
            version->omits[i] |= !has_argument(text_string(&version->arguments[i]), at + 1);
        }
        if (!shows_fault(context)) {
            memcpy(version->omits, before, sizeof before);
        }
    }

    for (size_t size = call; size > 0; size /= 2) {
        for (size_t first = 0; first < call && version->work < version->work_max; first += size) {
            memcpy(before, version->omits, sizeof before);
            memset(version->omits + first, true, MIN(size, call - first));
            if (memcmp(before, version->omits, sizeof before) != 0 && !shows_fault(context)) {
                memcpy(version->omits, before, sizeof before);
            }
        }
    }
}

void sql_witness_add_call(const struct sql_edition *version, size_t call, struct text *out) {
    text_add(out, "%s(%s)", sql_call_type(version, call)->source->name, text_string(&version->arguments[call]));
}

void sql_witness_add_earlier(const struct sql_edition *version, size_t call, struct text *out) {
    size_t needed[REWRITE_CALLS_MAX], count = 0;
    for (size_t i = 0; i < call; i++) {
        if (!version->omits[i]) {
            needed[count++] = i;
        }
    }
    if (count == 0) {
        return;
    }

    size_t listed = MIN(count, LISTED_CALLS_MAX);
    text_add(out, " This follows %zu earlier call%s%s ", count, text_plural(count),
             listed < count ? ", ending with" : ":");
    for (size_t i = 0; i < listed; i++) {
        text_add(out, "%s", text_separator(i, listed, " and "));
        sql_witness_add_call(version, needed[count - listed + i], out);
    }
    text_add(out, ".");
}

/* Adds words such as "job = 4", if the statement is a query that has stored a row in variables. */
static void add_read(const struct sql_edition *version, const struct sql_play_statement *record, struct text *out) {
    const struct sql_statement *statement = record->statement;
    if (statement->command != SQL_QUERY || record->outcome != SQL_PLAY_OK || record->rows.count != 1) {
        return;
    }
    for (size_t i = 0; i < statement->stores.count && i < record->rows.columns.count; i++) {
        text_add(out, "%s%s = ", i > 0 ? ", " : "", version->script.variables.items[statement->stores.items[i]]);
        sql_literal_add(&version->script.values, record->rows.values[i], record->rows.columns.items[i].type.kind, out);
    }
}

static void add_common_reads(const struct sql_edition *version, struct text *out) {
    const struct sql_play_statement *records = version->play.statements.items;
    for (size_t i = version->callers[0].first_record; i < version->play.statements.count; i++) {
        SCOPED_TEXT(first);
        add_read(version, &records[i], &first);
        for (size_t k = i + 1; first.length > 0 && k < version->play.statements.count; k++) {
            SCOPED_TEXT(second);
            add_read(version, &records[k], &second);
            if (records[i].statement->session != records[k].statement->session &&
                strcmp(first.bytes, text_string(&second)) == 0) {
                text_add(out, "%s%s", out->length > 0 ? ", " : "", first.bytes);
                break;
            }
        }
    }
}

void sql_witness_add_pair(const struct sql_edition *version, size_t call, struct text *out) {
    for (size_t i = call; i < call + 2; i++) {
        text_add(out, "%s%s(", i > call ? " and " : "", sql_call_type(version, i)->source->name);
        sql_witness_add_briefly(text_string(&version->arguments[i]), out);
        text_add(out, ")");
    }

    SCOPED_TEXT(reads);
    add_common_reads(version, &reads);
    if (reads.length > 0 && version->shortage == NULL) { /* with a shortage, the warning would exceed five lines */
        text_add(out, " both read ");
        sql_witness_add_briefly(reads.bytes, out);
    } else {
        text_add(out, " conflict");
    }
    text_add(out, "%s", out->bytes[out->length - 1] == '.' ? "" : ".");
}

void sql_witness_add_shortage(const struct sql_edition *version, struct text *out) {
    if (version->shortage != NULL) {
        text_add(out, " To get there sooner, ccsim first ran %s.", version->shortage);
    }
}

bool sql_witness_add_missing_calls(const struct sql_edition *version, const char *owner, struct text *out) {
    if (version->is_stuck) {
        text_add(out, "the call ");
        sql_witness_add_call(version, version->calls, out);
        text_add(out, "%s does not end when it runs alone", owner);
        return true;
    }

    if (version->calls < version->types.count) {
        text_add(out, "the test reached its limit on rows read before it ran the transaction %s",
                 version->types.items[version->calls].source->name);
        return true;
    }
    return false;
}

/* ---- The statements ---- */

void sql_witness_add_place(const struct sql_edition *version, const struct sql_statement *statement, struct text *out) {
    uint32_t line = statement->place.line;
    const char *file = sql_bundle_locate(&version->bundle, &line);
    text_add(out, "%s:%u", file, line);
}

/* Adds the first words, on one line. */
static void add_sql(const char *sql, struct text *out) {
    size_t end = out->length + STATEMENT_BYTES_MAX;
    while (*sql != '\0' && out->length < end) {
        size_t length = strcspn(sql, " \t\r\n");
        text_add(out, " %.*s", (int)length, sql);
        sql += length + strspn(sql + length, " \t\r\n");
    }
    text_add(out, "%s", *sql != '\0' ? " ..." : "");
}

static void add_outcome(const struct sql_edition *version, const struct sql_play_statement *record, struct text *out) {
    if (record->waited) {
        text_add(out, " (waits)");
    }
    if (record->outcome == SQL_PLAY_FAILED) {
        text_add(out, " (fails: %s)",
                 record->message != NULL && record->message[0] != '\0' ? record->message : record->code);
    } else if (record->outcome == SQL_PLAY_SKIPPED) {
        text_add(out, " (skipped)");
    } else if (record->has_count && record->count == 0) {
        text_add(out, "%s", record->matched > 0 ? " (writes the same values)" : " (changes no row)");
    } else if (record->has_count && record->count > 1) {
        text_add(out, " (changes %lld rows)", (long long)record->count);
    } else if (record->rows.columns.count > 0 && record->rows.count == 0) {
        text_add(out, " (finds no row)");
    } else if (record->rows.count == 1 && record->statement->stores.count > 0) {
        for (size_t i = 0; i < record->rows.columns.count; i++) {
            text_add(out, "%s", i == 0 ? " (gives " : ", ");
            sql_literal_add(&version->script.values, record->rows.values[i], record->rows.columns.items[i].type.kind,
                            out);
        }
        text_add(out, ")");
    }
}

static bool may_explain(const struct sql_edition *version, size_t index, const char *table) {
    const struct sql_play_statement *record = &version->play.statements.items[index];
    const struct sql_statement *statement = record->statement;
    if (statement->command == SQL_QUERY && sql_edition_query_writes(statement->query, table, "")) {
        return true;
    }
    bool is_from_file = statement->place.line > 0;
    if (!is_from_file || record->outcome == SQL_PLAY_SKIPPED) {
        return false;
    }
    if (record->outcome == SQL_PLAY_FAILED || record->waited) {
        return true;
    }

    const struct sql_call_type *type = sql_call_type(version, version->callers[statement->session].call);
    switch (statement->command) {
    case SQL_QUERY: return true;
    case SQL_BEGIN: return statement->traits.level != LEVEL_OWN;
    case SQL_ASSIGN: return !sql_mentions_random(statement->text);
    case SQL_COMMIT: return statement != &type->items[type->count - 1].sent[statement->session];
    case SQL_SET_TRANSACTION:
    case SQL_ELIF:
    case SQL_IF:
    case SQL_ROLLBACK:
    case SQL_ROLLBACK_TO: return true;
    default: return false;
    }
}

struct listed_statement {
    const struct sql_statement *statement;
    const char *words; /* the SQL and its result */
    bool is_common;    /* the other version has the same words */
};
struct witness_listing {
    SQL_LIST(struct listed_statement);
};

static struct witness_listing list_statements(const struct sql_edition *version, size_t call, const char *table,
                                              struct sql_arena *arena) {
    struct witness_listing listing = {0};
    for (size_t i = version->callers[call % 2].first_record; i < version->play.statements.count; i++) {
        const struct sql_play_statement *record = &version->play.statements.items[i];
        if (may_explain(version, i, table)) {
            SCOPED_TEXT(words);
            add_sql(record->statement->text, &words);
            add_outcome(version, record, &words);
            struct listed_statement listed = {.statement = record->statement,
                                              .words = sql_arena_string(arena, text_string(&words), words.length)};
            sql_push(arena, &listing, listed);
        }
    }
    return listing;
}

/* `names` has one name for each client. */
static void add_listing(const struct sql_edition *version, struct witness_listing listing, const char *const *names,
                        struct text *out) {
    size_t count = 0;
    for (size_t i = 0; i < listing.count; i++) {
        const struct listed_statement *listed = &listing.items[i];
        if (listed->is_common) {
            continue;
        }
        if (++count > LISTED_STATEMENTS_MAX) {
            text_add(out, "\n  ...");
            return;
        }
        text_add(out, "\n  %s, ", names[listed->statement->session]);
        sql_witness_add_place(version, listed->statement, out);
        text_add(out, ":%s", listed->words);
    }
}

void sql_witness_add_statements(const struct sql_edition *version, size_t call, const char *table, struct text *out) {
    struct sql_arena arena = {0};
    add_listing(version, list_statements(version, call, table, &arena), (const char *[]){"B", "A"}, out);
    sql_arena_free(&arena);
}

void sql_witness_add_other_statements(const struct sql_edition *old, const struct sql_edition *new, size_t call,
                                      const char *table, struct text *out) {
    struct sql_arena arena = {0};
    struct witness_listing olds = list_statements(old, call, table, &arena),
                           news = list_statements(new, call, table, &arena);

    /* Common statements keep their order, so a statement that has moved is listed. */
    size_t next = 0;
    for (size_t i = 0; i < olds.count; i++) {
        for (size_t k = next; k < news.count && !olds.items[i].is_common; k++) {
            if (strcmp(olds.items[i].words, news.items[k].words) == 0) {
                olds.items[i].is_common = true;
                news.items[k].is_common = true;
                next = k + 1;
            }
        }
    }

    add_listing(old, olds, (const char *[]){"old", "old"}, out);
    add_listing(new, news, (const char *[]){"new", "new"}, out);
    sql_arena_free(&arena);
}
