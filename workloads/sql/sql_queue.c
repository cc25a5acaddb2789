#include "workloads/sql/sql_queue.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_write.h"

/* The tokens from `from` up to, but without, `to`. */
struct token_range {
    const struct sql_token *from, *to;
};

struct sql_claim {
    size_t step;
    const char *table; /* NULL: there is no claim */
    struct token_range source, where;
};

static enum sql_dialect written_in(const struct sql_script *script) {
    return script->shown != SQL_STANDARD ? script->shown : script->values.dialect;
}

static const struct sql_token *tokens_of(struct sql_script *script, size_t step) {
    const struct sql_statement *statement = script->steps.items[step];
    const char *text = statement->is_meta ? "" : statement->text;
    return sql_tokens_read(&script->arena, text, statement->place, written_in(script)).items;
}

static const char *name_of(struct sql_script *script, const struct sql_token *token) {
    return sql_token_text(&script->arena, token, written_in(script));
}

/* Whether the phrase stands in this query itself, and not in one of its subqueries. */
static bool has_clause(const struct sql_token *query, const char *phrase) {
    return sql_tokens_begin(sql_tokens_find(query, phrase), phrase);
}

static bool mentions(struct sql_script *script, struct token_range range, const char *column) {
    for (const struct sql_token *token = range.from; token < range.to; token++) {
        bool is_name = token->kind == SQL_TOKEN_WORD || token->kind == SQL_TOKEN_NAME;
        if (is_name && strcasecmp(name_of(script, token), column) == 0) {
            return true;
        }
    }
    return false;
}

/* A variable may also stand inside a text, as in 'lane :n'. */
static bool has_variable(struct token_range range) {
    for (const struct sql_token *token = range.from; token < range.to; token++) {
        if (token->kind == SQL_TOKEN_VARIABLE) {
            return true;
        }
        for (size_t i = 0; token->kind == SQL_TOKEN_STRING && i + 1 < token->length; i++) {
            if (token->start[i] == ':' && isalpha((unsigned char)token->start[i + 1])) {
                return true;
            }
        }
    }
    return false;
}

/* ---- The write that takes the jobs ---- */

/* A counter, as in stock = stock - 1, usually leaves its row in the WHERE. */
static bool sets_tested_column(struct sql_script *script, const struct sql_token *verb, struct token_range where) {
    const struct sql_token *end = sql_tokens_find(verb, "from|where|order by|limit|returning");
    const struct sql_token *joint = sql_tokens_find(verb, "set");
    while (joint < end) {
        const struct sql_token *column = sql_tokens_skip_qualifiers(joint + 1);
        joint = sql_tokens_find(column, ",|from|where|order by|limit|returning");

        const char *name = name_of(script, column);
        if (mentions(script, where, name) && !mentions(script, (struct token_range){column + 1, joint}, name)) {
            return true;
        }
    }
    return false;
}

/* Returns the verb of the write with which this step takes rows away from the claim, or NULL. */
static const struct sql_token *find_taking_write(struct sql_script *script, const struct sql_claim *claim,
                                                 const struct sql_token *first) {
    /* A parse adds notes and variables, so it must not use those of the script. */
    struct sql_values values;
    struct sql_names variables = {0};
    sql_values_init(&values, script->values.dialect);
    struct sql_parse parse = {.arena = &script->arena, .values = &values, .variables = &variables};

    struct sql_write write = sql_write_read(&parse, first, first, written_in(script));
    for (; write.verb != NULL; write = sql_write_read(&parse, first, write.verb + 1, written_in(script))) {
        bool deletes = sql_token_is(write.verb, "delete");
        bool marks = sql_token_is(write.verb, "update") && sets_tested_column(script, write.verb, claim->where);
        if ((deletes || marks) && strcasecmp(write.table, claim->table) == 0) {
            break;
        }
    }
    sql_values_free(&values);
    return write.verb;
}

static bool is_taken(struct sql_script *script, const struct sql_claim *claim) {
    const struct sql_statement *statement = script->steps.items[claim->step];
    const struct sql_token *tokens = tokens_of(script, claim->step);
    if (find_taking_write(script, claim, tokens) != NULL) {
        return true;
    }

    /* A query that neither stores nor locks its rows only shows a list. */
    if (statement->gset == NULL && !sql_tokens_have(tokens, "into|for update|key update")) {
        return false;
    }
    for (size_t step = claim->step + 1; step < script->steps.count; step++) {
        bool is_of_type = script->steps.items[step]->session == statement->session;
        if (is_of_type && find_taking_write(script, claim, tokens_of(script, step)) != NULL) {
            return true;
        }
    }
    return false;
}

/* ---- The claim ---- */

/* Reads the SELECT, UPDATE or DELETE that begins at `verb`. */
static struct sql_claim read_claim(struct sql_script *script, size_t step, const struct sql_token *verb) {
    static const char behind_where[] = "order by|group by|limit|offset|fetch|for|lock in|returning|into|union";
    struct sql_claim claim = {.step = step};
    bool is_update = sql_token_is(verb, "update");
    const struct sql_token *before_table = is_update ? verb : sql_tokens_find(verb, "from");
    if (!sql_tokens_begin(before_table, "update|from")) {
        return claim;
    }

    const struct sql_token *minimum = sql_tokens_search(verb + 1, "min (|select");
    bool picks_minimum = minimum < before_table && sql_token_is(minimum, "min");
    if (!picks_minimum && !has_clause(verb, "limit|fetch first|fetch next|skip locked")) {
        return claim;
    }

    const struct sql_token *end = sql_tokens_find(before_table, behind_where);
    const struct sql_token *where = sql_tokens_find(before_table, "where");
    claim.where = (struct token_range){where < end ? where : end, end};
    claim.source = (struct token_range){before_table + 1, is_update ? sql_tokens_find(verb, "set") : claim.where.from};

    /* WHERE customer = :id LIMIT 1 usually looks a row up. */
    bool is_lookup = has_variable(claim.where) && !has_clause(verb, "skip locked");
    if (!is_lookup && claim.source.from < claim.source.to) {
        claim.table = name_of(script, sql_tokens_skip_qualifiers(claim.source.from));
    }
    return claim;
}

const struct sql_claim *sql_queue_find_claim(struct sql_script *script, size_t type) {
    for (size_t step = 0; step < script->steps.count; step++) {
        if (script->steps.items[step]->session != (int)type) {
            continue;
        }

        const struct sql_token *first = tokens_of(script, step);
        for (const struct sql_token *token = first; token->kind != SQL_TOKEN_END; token++) {
            bool begins_query = token == first || sql_tokens_begin(token - 1, "(|)");
            if (!begins_query || !sql_tokens_begin(token, "select|update|delete")) {
                continue;
            }

            struct sql_claim claim = read_claim(script, step, token);
            if (claim.table != NULL && is_taken(script, &claim)) {
                struct sql_claim *found = sql_arena_new(&script->arena, 1, sizeof *found);
                *found = claim;
                return found;
            }
        }
    }
    return NULL;
}

enum sql_take sql_queue_take(struct sql_script *script, const struct sql_claim *claim, size_t step) {
    if (claim == NULL || step < claim->step ||
        script->steps.items[step]->session != script->steps.items[claim->step]->session) {
        return TAKE_NONE;
    }

    const struct sql_token *first = tokens_of(script, step);
    const struct sql_token *verb = find_taking_write(script, claim, first);
    if (verb == NULL) {
        return TAKE_NONE;
    }
    if (verb == first || !sql_token_is(verb - 1, "(")) {
        return TAKE_ROWS;
    }

    /* The write stands in WITH, and a server reports only the outer statement. */
    const struct sql_token *outer = sql_tokens_find(first, "select|insert|update|delete");
    if (sql_tokens_begin(outer, "select count (")) {
        return TAKE_FIRST_CELL;
    }
    bool aggregates =
        sql_tokens_have(outer, "count (|min (|max (|sum (|array_agg (|string_agg (|json_agg (|jsonb_agg (");
    return sql_tokens_have(outer, "from") && !aggregates ? TAKE_ROWS : TAKE_NONE;
}

/* ---- The watch ---- */

/* A watch must not lock, as pg_try_advisory_lock would. So it may call only the functions of this list. */
static bool is_harmless(struct token_range range) {
    static const char before_bracket[] =
        "where|and|or|not|in|exists|any|all|on|using|join|from|select|between|cast|coalesce|ifnull|lower|mod|interval|"
        "now|clock_timestamp|statement_timestamp|current_timestamp|utc_timestamp|unix_timestamp|unixepoch|datetime|"
        "date_add|date_sub|extract|timezone|make_interval|index|key";
    for (const struct sql_token *token = range.from; token < range.to; token++) {
        bool is_call = token->kind != SQL_TOKEN_SYMBOL && sql_token_is(token + 1, "(");
        if ((is_call && !sql_tokens_begin(token, before_bracket)) || sql_tokens_begin(token, "for|lock in")) {
            return false;
        }
    }
    return !has_variable(range);
}

static void add_range(struct token_range range, struct text *out) {
    if (range.from < range.to) {
        const struct sql_token *last = range.to - 1;
        text_add(out, " %.*s", (int)(last->start + last->length - range.from->start), range.from->start);
    }
}

/* Adds the query that counts the rows of the claim. Returns false if it has `...` for a condition that cannot run alone. */
static bool add_count(const struct sql_claim *claim, struct text *out) {
    text_add(out, "SELECT count(*) FROM");
    if (!is_harmless(claim->source)) {
        text_add(out, " %s WHERE ...", claim->table);
        return false;
    }

    add_range(claim->source, out);
    if (!is_harmless(claim->where)) {
        text_add(out, " WHERE ...");
        return false;
    }
    add_range(claim->where, out);
    return true;
}

static void derive_watch(struct sql_script *script, size_t type, const char *name, bool is_verbatim) {
    const struct sql_claim *claim = sql_queue_find_claim(script, type);
    SCOPED_TEXT(query);
    if (claim == NULL || !add_count(claim, &query) || strlen(name) > SQL_WATCH_NAME_MAX) {
        return;
    }

    struct sql_invariant watch = {
        .name = sql_arena_string(&script->arena, name, strlen(name)),
        .statement = sql_script_parse(script, query.bytes, script->steps.items[claim->step]->place, is_verbatim),
        .worker = 1 + type,
        .is_derived = true};
    if (watch.statement != NULL) {
        sql_push(&script->arena, &script->watches, watch);
    }
}

static struct sql_invariant *find_watch(struct sql_script *script, const char *name) {
    for (size_t i = 0; i < script->watches.count; i++) {
        if (strcasecmp(script->watches.items[i].name, name) == 0) {
            return &script->watches.items[i];
        }
    }
    return NULL;
}

void sql_queue_add_watches(struct sql_script *script, bool is_verbatim) {
    /* A single type has no producer. */
    for (size_t type = 0; script->sessions.count > 1 && type < script->sessions.count; type++) {
        SCOPED_TEXT(name);
        text_add(&name, "%s_backlog", script->sessions.items[type].name);
        struct sql_invariant *written = find_watch(script, name.bytes);
        if (written != NULL) {
            written->worker = 1 + type;
        } else {
            derive_watch(script, type, name.bytes, is_verbatim);
        }
    }
}

struct source_worker sql_queue_describe(struct sql_script *script, size_t type) {
    struct source_worker worker = {0};
    bool has_watch = false;
    for (size_t i = 0; i < script->watches.count; i++) {
        if (script->watches.items[i].worker == 1 + type) {
            has_watch = true;
            worker.is_watched = script->watches.items[i].statement != NULL;
        }
    }

    const struct sql_claim *claim = sql_queue_find_claim(script, type);
    for (size_t step = 0; step < script->steps.count; step++) {
        if (sql_queue_take(script, claim, step) != TAKE_NONE) {
            worker.finishes_later = worker.counts_jobs;
            worker.counts_jobs = true;
        }
    }

    SCOPED_TEXT(query);
    if (claim != NULL) {
        add_count(claim, &query);
        worker.backlog = mem_string(query.bytes);
    } else if (has_watch) {
        worker.backlog = mem_string("SELECT ...");
    }
    return worker;
}
