#include "workloads/sql/sql_givens.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/core/base/memory.h"
#include "sim/core/store/level.h"

bool sql_givens_have(const struct sql_givens *variables, const char *name) {
    for (size_t i = 0; i < variables->count; i++) {
        if (sql_same_name(name, variables->items[i].name)) {
            return true;
        }
    }
    return false;
}

void sql_givens_free(struct sql_givens *givens) {
    for (size_t i = 0; i < givens->count; i++) {
        mem_free(givens->items[i].name);
        mem_free(givens->items[i].value);
    }
    vector_free(givens);
}

/* Builds the query `SELECT value`. The value is a number if it looks like one. A value such as 007 stays a text. */
static struct sql_query *query_of(struct sql_script *script, const char *value) {
    struct sql_expr *expr = sql_expr_new(&script->arena, SQL_VALUE, (struct sql_place){0});
    int64_t number = sql_number(&script->values, value, strlen(value));
    script->values.failure = (struct sql_failure){0};
    bool is_code = value[0] == '0' && isdigit((unsigned char)value[1]);
    if (number != SQL_NULL && !is_code) {
        expr->value = number;
    } else {
        expr->value = sql_text(&script->values, value, strlen(value));
    }

    struct sql_query query = {.verb = SQL_SELECT};
    sql_push(&script->arena, &query.items, ((struct sql_item){.expr = expr}));
    return sql_arena_copy(&script->arena, &query, sizeof query);
}

static bool is_assignment(const struct sql_statement *statement, size_t variable) {
    /* for a real server, SET @x is no SQL_ASSIGN */
    bool assigns = statement->command == SQL_ASSIGN || strncasecmp(statement->text, "set", 3) == 0;
    return assigns && statement->stores.count == 1 && statement->stores.items[0] == variable;
}

static bool starts_with_name(const char *text, const char *name) {
    size_t length = strlen(name);
    if (strncasecmp(text, name, length) != 0) {
        return false;
    }
    return !isalnum((unsigned char)text[length]) && text[length] != '_';
}

/* Counts how often the name stands behind a colon or an @, also inside quotes. */
static size_t count_mentions(const char *text, const char *name) {
    size_t count = 0;
    const char *sign = strpbrk(text, ":@");
    while (sign != NULL) {
        const char *word = sign + 1;
        if (*word == '\'') {
            word++;
        }
        if (starts_with_name(word, name)) {
            count++;
        }

        /* The second sign of :: or @@ begins no variable. */
        const char *behind_signs = sign + strspn(sign, ":@");
        sign = strpbrk(behind_signs, ":@");
    }
    return count;
}

static bool reads(const struct sql_script *script, const struct sql_statement *statement, size_t variable) {
    size_t mentions = count_mentions(statement->text, script->variables.items[variable]);
    if (is_assignment(statement, variable) && !statement->is_meta) {
        return mentions > 1; /* in SET @x, one mention is the target */
    }
    return mentions > 0;
}

/* Replaces the value in each assignment that precedes the first read of the variable. Later assignments stay, so a
 * counter starts at the given value and then changes. */
static void replace_assignments(struct sql_script *script, const struct sql_statements *statements, size_t variable,
                                const char *value) {
    bool was_read[SQL_SESSIONS_MAX + 1] = {0};
    for (size_t i = 0; i < statements->count; i++) {
        struct sql_statement *statement = statements->items[i];
        int slot = statement->session + 1; /* the set-up has the session -1 */
        if (reads(script, statement, variable)) {
            was_read[slot] = true;
        }
        if (is_assignment(statement, variable) && !was_read[slot]) {
            statement->command = SQL_ASSIGN;
            statement->query = query_of(script, value);
        }
    }
}

int64_t sql_givens_apply_to_steps(struct sql_script *script, const struct sql_given *given) {
    enum sql_liveness use = script->values.use;
    script->values.use = SQL_PERMANENT;
    replace_assignments(script, &script->steps, sql_script_variable(script, given->name), given->value);
    int64_t value = query_of(script, given->value)->items.items[0].expr->value;
    script->values.use = use;
    return value;
}

bool sql_givens_set_up_names(const struct sql_script *script, size_t variable) {
    for (size_t i = 0; i < script->setup.count; i++) {
        const struct sql_statement *statement = script->setup.items[i];
        if (reads(script, statement, variable)) {
            return true;
        }
        if (is_assignment(statement, variable)) {
            continue; /* a default, which the given value replaces */
        }
        for (size_t k = 0; k < statement->stores.count; k++) {
            if (statement->stores.items[k] == variable) {
                return true;
            }
        }
    }
    return false;
}

/* Makes the assignment the first statement of the set-up. */
static void assign_first(struct sql_script *script, size_t variable, const char *value) {
    struct sql_statement statement = {
        .command = SQL_ASSIGN, .text = "", .session = -1, .query = query_of(script, value), .traits.level = LEVEL_OWN};
    sql_push(&script->arena, &statement.stores, variable);

    sql_push(&script->arena, &script->setup, NULL);
    for (size_t i = script->setup.count - 1; i > 0; i--) {
        script->setup.items[i] = script->setup.items[i - 1];
    }
    script->setup.items[0] = sql_arena_copy(&script->arena, &statement, sizeof statement);
}

/* pgbench's own variables. The workload sets client_id. */
static const struct {
    const char *name, *value;
} defaults[] = {{"scale", "1"}, {"default_seed", "0"}, {"random_seed", "0"}};

bool sql_givens_has_default(const char *name) {
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++) {
        if (strcmp(name, defaults[i].name) == 0) {
            return true;
        }
    }
    return false;
}

bool sql_givens_mentions_default(const char *sql) {
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++) {
        if (count_mentions(sql, defaults[i].name) > 0) {
            return true;
        }
    }
    return false;
}

/* The defaults become the first statements of the set-up, so any other assignment overrides them. */
static void assign_defaults(struct sql_script *script) {
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++) {
        size_t variable = sql_script_variable(script, defaults[i].name);
        if (variable != SIZE_MAX) {
            assign_first(script, variable, defaults[i].value);
        }
    }
}

bool sql_givens_apply(const struct sql_givens *variables, struct sql_script *script, struct sql_mistake *mistake) {
    for (size_t i = 0; i < variables->count; i++) {
        const struct sql_given *given = &variables->items[i];
        size_t variable = sql_script_variable(script, given->name);
        if (variable == SIZE_MAX) {
            sql_refuse(mistake, (struct sql_place){0}, "variables.%s: the SQL has no such variable", given->name);
            return false;
        }
        /* The config's value overrides the defaults that the SQL assigns. */
        replace_assignments(script, &script->setup, variable, given->value);
        replace_assignments(script, &script->steps, variable, given->value);
        assign_first(script, variable, given->value);
    }
    assign_defaults(script);
    return true;
}
