#include "workloads/sql/sql_proposal.h"

#include <string.h>
#include <strings.h>

/* ---- Text ---- */

/* Returns the tokens as one line without comments. The table's name replaces its alias. */
static const char *line_of(struct sql_clauses *clauses, const struct sql_claim *claim, struct sql_token_range range) {
    SCOPED_TEXT(line);
    for (const struct sql_token *token = range.from; token < range.to; token++) {
        bool follows_gap = token > range.from && token[-1].start + token[-1].length != token->start;
        bool is_alias = sql_token_is(token + 1, ".") && token->length == claim->alias->length &&
                        strncasecmp(token->start, claim->alias->start, token->length) == 0;
        const struct sql_token *shown = is_alias ? claim->name.to - 1 : token;
        text_add(&line, "%s%.*s", follows_gap ? " " : "", (int)shown->length, shown->start);
    }
    return sql_arena_string(clauses->parse.arena, text_string(&line), line.length);
}

static const char *join(struct sql_clauses *clauses, const struct sql_names *parts, const char *joint) {
    SCOPED_TEXT(line);
    for (size_t i = 0; i < parts->count; i++) {
        bool needs_brackets =
            parts->count > 1 && strcasestr(parts->items[i], strcmp(joint, " OR ") == 0 ? " and " : " or ") != NULL;
        text_add(&line, needs_brackets ? "%s(%s)" : "%s%s", i > 0 ? joint : "", parts->items[i]);
    }
    return parts->count > 0 ? sql_arena_string(clauses->parse.arena, line.bytes, line.length) : "true";
}

static void add_part(struct sql_clauses *clauses, struct sql_names *parts, const char *part) {
    for (size_t i = 0; i < parts->count; i++) {
        if (strcmp(parts->items[i], part) == 0) {
            return;
        }
    }
    sql_push(clauses->parse.arena, parts, part);
}

/* ---- The line ---- */

static bool is_set(struct sql_clauses *clauses, const struct sql_changes *changes, const char *table,
                   struct sql_token_range test) {
    for (const struct sql_change *change = changes->items; change < changes->items + changes->count; change++) {
        for (size_t i = 0; i < change->set.count && strcasecmp(change->write.table, table) == 0; i++) {
            if (sql_clauses_mention(clauses, test, change->set.items[i].column)) {
                return true;
            }
        }
    }
    return false;
}

/* In a join, a test may concern another table. It stays only if the load sets its column in this one. */
static const char *condition_of(struct sql_clauses *clauses, const struct sql_changes *changes,
                                const struct sql_claim *claim) {
    struct sql_names tests = {0};
    for (const struct sql_claim_test *test = claim->tests.items; test < claim->tests.items + claim->tests.count;
         test++) {
        if (test->runs_alone && (!claim->is_joined || is_set(clauses, changes, claim->table, test->range))) {
            add_part(clauses, &tests, line_of(clauses, claim, test->range));
        }
    }
    return join(clauses, &tests, " AND ");
}

struct sql_queue sql_proposal_make(struct sql_clauses *clauses, const struct sql_changes *changes,
                                   const struct sql_claims *claims) {
    const struct sql_claim *first = &claims->items[0];
    struct sql_names conditions = {0};
    for (size_t i = 0; i < claims->count; i++) {
        add_part(clauses, &conditions, condition_of(clauses, changes, &claims->items[i]));
    }
    return (struct sql_queue){.table = first->table,
                              .written = line_of(clauses, first, first->name),
                              .condition =
                                  sql_names_have(&conditions, "true") ? "true" : join(clauses, &conditions, " OR "),
                              .place = first->place};
}

void sql_proposal_add_line(const struct sql_queue *queue, struct text *out) {
    text_add(out, "-- queue %s", queue->written);
    if (queue->worker != NULL) {
        text_add(out, " for %s", queue->worker);
    }
    if (queue->source != NULL) {
        text_add(out, " after %s", queue->source);
    }
    text_add(out, ": %s", queue->condition != NULL ? queue->condition : "none");
}
