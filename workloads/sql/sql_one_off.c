/* sql_one_off.c - which DDL works through a whole table, and how long the one-offs take.
 *
 * Sources: PostgreSQL's manual, "ALTER TABLE", Notes; MySQL Reference Manual, "Online DDL Operations". The parser drops
 * clauses such as ALGORITHM and LOCK, so they are found among the tokens. */
#include "workloads/sql/sql_one_off.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/sql/data/sql_definition.h"
#include "sim/sql/read/sql_mention.h"
#include "sim/sql/read/sql_tokens.h"

struct type_rules sql_one_off_rules(const struct sql_script_session *type) {
    if (!type->has_start) {
        return (struct type_rules){0};
    }
    return (struct type_rules){.has_start = true,
                               .is_one_off = true,
                               .has_one_attempt = !type->retries,
                               .start_ns = type->start_ns,
                               .mpl = OPTION_UNLIMITED};
}

/* ---- DDL that works through a whole table ---- */

static bool mentions(const struct sql_script *script, const struct sql_statement *statement, const char *phrase) {
    return sql_mentions(statement->text, script->values.dialect, phrase);
}

/* Whether a new column needs a value of its own in each row. */
static bool fills_rows(const struct sql_script *script, const struct sql_statement *statement,
                       const struct sql_column_definition *column) {
    if (column->is_serial || column->sequence != NULL) {
        return true;
    }
    if (column->generated != NULL) {
        return mentions(script, statement, "stored|persistent");
    }
    if (column->fallback == NULL) {
        return false;
    }

    bool has_expression = script->values.dialect == SQL_MYSQL && mentions(script, statement, "default (");
    return has_expression ||
           mentions(script, statement, SQL_MENTION_DRAWS "|clock_timestamp (|timeofday (|nextval (|sysdate (");
}

static bool takes_postgres_long(const struct sql_script *script, const struct sql_statement *statement,
                                const struct sql_alteration *alteration) {
    const struct sql_constraint *constraint = &alteration->constraint;
    switch (alteration->kind) {
    case SQL_ADD_COLUMN: return fills_rows(script, statement, &alteration->column);
    case SQL_VALIDATE_CONSTRAINT: return true;
    case SQL_ADD_CONSTRAINT:
        /* A new column without a default has only NULLs, so its foreign key needs no test. */
        if (constraint->kind == SQL_FOREIGN_KEY && constraint->is_inline) {
            return mentions(script, statement, "default");
        }
        return !constraint->skips_rows;
    default: return false;
    }
}

static enum sql_build build_of_alteration(const struct sql_script *script, const struct sql_statement *statement,
                                          const struct sql_alteration *alteration) {
    const struct sql_column_definition *column = &alteration->column;
    bool is_mysql = script->values.dialect == SQL_MYSQL;
    switch (alteration->kind) {
    case SQL_ADD_COLUMN:
        if (fills_rows(script, statement, column)) {
            return column->is_serial ? SQL_BUILD_SHARED : SQL_BUILD_COPY;
        }
        return is_mysql && mentions(script, statement, "inplace") ? SQL_BUILD_ONLINE : SQL_BUILD_NONE;
    case SQL_MODIFY_COLUMN:
        return is_mysql && (column->first || column->after != NULL) ? SQL_BUILD_ONLINE : SQL_BUILD_NONE;
    case SQL_ADD_CONSTRAINT: return alteration->constraint.kind == SQL_CHECK ? SQL_BUILD_COPY : SQL_BUILD_ONLINE;
    default: return SQL_BUILD_NONE;
    }
}

static enum sql_build stronger(enum sql_build a, enum sql_build b) { return a > b ? a : b; }

enum sql_build sql_one_off_build(const struct sql_script *script, const struct sql_statement *statement) {
    const struct sql_definition *definition = statement->definition;
    if (definition->kind != SQL_ALTER_TABLE && definition->kind != SQL_CREATE_INDEX) {
        return SQL_BUILD_NONE;
    }

    bool sets_options = definition->alterations.count == 0 && !mentions(script, statement, "comment");
    bool rebuilds =
        sets_options || mentions(script, statement, "force|engine =|engine innodb|row_format|key_block_size");
    enum sql_build build = rebuilds ? SQL_BUILD_ONLINE : SQL_BUILD_NONE;
    if (definition->has_unused_index) { /* FULLTEXT or SPATIAL */
        build = SQL_BUILD_SHARED;
    }
    for (size_t i = 0; i < definition->alterations.count; i++) {
        build = stronger(build, build_of_alteration(script, statement, &definition->alterations.items[i]));
    }
    if (mentions(script, statement, "algorithm = copy|algorithm copy|convert to")) {
        build = SQL_BUILD_COPY;
    }

    if (build != SQL_BUILD_NONE && mentions(script, statement, "lock = exclusive|lock exclusive")) {
        return SQL_BUILD_EXCLUSIVE;
    }
    if (build != SQL_BUILD_NONE && mentions(script, statement, "lock = shared|lock shared")) {
        return stronger(build, SQL_BUILD_SHARED);
    }
    return build;
}

/* Whether an earlier statement of the same type creates the table, and none puts rows into a table meanwhile. */
static bool is_on_new_table(const struct sql_script *script, size_t position) {
    const struct sql_statement *statement = script->steps.items[position];
    for (size_t i = position; i-- > 0;) {
        const struct sql_statement *earlier = script->steps.items[i];
        if (earlier->session != statement->session) {
            continue;
        }
        if (earlier->command == SQL_QUERY && sql_query_changes(earlier->query)) {
            return false;
        }

        const struct sql_definition *creation = earlier->definition;
        if (creation != NULL && creation->kind == SQL_CREATE_TABLE && !creation->is_optional &&
            sql_same_name(creation->name, statement->definition->name)) {
            return true;
        }
    }
    return false;
}

static bool works_through_table(const struct sql_script *script, const struct sql_statement *statement) {
    const struct sql_definition *definition = statement->definition;
    if (sql_is_innodb(script->values.dialect)) {
        return sql_one_off_build(script, statement) != SQL_BUILD_NONE;
    }
    if (definition->kind == SQL_CREATE_TABLE || definition->concurrently) { /* the session refuses CONCURRENTLY */
        return false;
    }

    for (size_t i = 0; i < definition->alterations.count; i++) {
        if (takes_postgres_long(script, statement, &definition->alterations.items[i])) {
            return true;
        }
    }
    return definition->has_unused_index || definition->sets_logging ||
           mentions(script, statement, "set tablespace|set access method");
}

static const struct sql_cost *cost_of(const struct sql_cost *costs, const struct sql_statement *statement) {
    const struct sql_cost *cost = costs != NULL ? &costs[statement->place.line] : NULL;
    return cost != NULL && cost->statement == statement ? cost : NULL;
}

void sql_one_off_check_costs(const struct sql_script *script, const struct sql_cost *costs,
                             struct sql_mistake *mistake) {
    for (size_t i = 0; i < script->steps.count && !mistake->found; i++) {
        const struct sql_statement *statement = script->steps.items[i];
        if (statement->command != SQL_DEFINE || statement->definition == NULL || cost_of(costs, statement) != NULL) {
            continue;
        }
        if (works_through_table(script, statement) && !is_on_new_table(script, i)) {
            sql_refuse_unmodelled(mistake, statement->place,
                                  "this statement scans, indexes or rewrites all of %s, and ccsim does not model how "
                                  "long that takes. Write its time behind it, as in `-- cost: 2s`",
                                  statement->definition->name);
            sql_mistake_set_aside(mistake);
        }
    }
}

/* ---- The length ---- */

/* The time of `\sleep 5 s`, or 0 if it has no constant. */
static double client_sleep_s(const char *text) {
    char *unit;
    double amount = strtod(text + strcspn(text, " \t"), &unit);
    unit += strspn(unit, " \t");
    if (strncasecmp(unit, "us", 2) == 0) {
        return amount / 1e6;
    }
    return strncasecmp(unit, "ms", 2) == 0 ? amount / 1e3 : amount;
}

/* The time of the statement's first call such as pg_sleep(5), or 0. */
static double server_sleep_s(const char *text, enum sql_dialect dialect) {
    struct sql_arena arena = {0};
    struct sql_tokens tokens = sql_tokens_read(&arena, text, (struct sql_place){0}, dialect);
    const struct sql_token *call = sql_tokens_search(tokens.items, "pg_sleep (|sleep (");
    double seconds = 0;
    if (call->kind != SQL_TOKEN_END && call[2].kind != SQL_TOKEN_END) {
        seconds = strtod(call[2].start, NULL);
    }
    sql_arena_free(&arena);
    return seconds;
}

double sql_one_off_pauses_s(const struct sql_script *script, const struct sql_cost *costs, int type) {
    double sum_s = 0;
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *statement = script->steps.items[i];
        if (statement->session != type) {
            continue;
        }

        double sleep_s = 0;
        if (statement->command == SQL_SLEEP && statement->is_meta) {
            sleep_s = client_sleep_s(statement->text);
        } else if (strcasestr(statement->text, "sleep") != NULL) {
            sleep_s = server_sleep_s(statement->text, script->values.dialect);
        }
        sum_s += isfinite(sleep_s) ? fmax(sleep_s, 0) : 0;

        const struct sql_cost *cost = cost_of(costs, statement);
        if (cost != NULL) {
            sum_s += (double)cost->time.mean_ns / 1e9;
        }
    }
    return sum_s;
}

/* At worst, a one-off waits for the slowest type of the traffic, and for all one-offs that do not start later. */
double sql_one_off_end_s(const struct source_types *types) {
    double traffic_s = 0, end_s = 0;
    bool has_one_off = false;
    for (size_t i = 0; i < types->count; i++) {
        const struct source_type *type = &types->items[i];
        if (!type->rules.is_one_off) {
            bool runs = type->weight > 0 || type->load.clients > 0 || type->load.per_second > 0;
            traffic_s = fmax(traffic_s, runs ? type->pauses_s : 0);
            continue;
        }

        double queue_end_s = (double)type->rules.start_ns / 1e9;
        for (size_t k = 0; k < types->count; k++) {
            const struct source_type *later = &types->items[k];
            if (later->rules.is_one_off && later->rules.start_ns >= type->rules.start_ns) {
                queue_end_s += later->pauses_s;
            }
        }
        end_s = fmax(end_s, queue_end_s);
        has_one_off = true;
    }
    return has_one_off ? end_s + traffic_s : 0;
}
