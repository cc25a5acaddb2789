#include "sim/capacity/calibration/pgbench/script_use.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

enum { CLIENTS_MAX = 1000 }; /* the number of clients to assume if :client_id selects the rows */

struct use_finder {
    struct script_uses *uses;
    const struct sql_schema *schema;
    struct sql_script *sql;
    struct script_value *variables;
    const struct pgbench_script *script;
    struct pgbench_command *command;
    size_t checked; /* the table whose CHECK is walked, if `command` is NULL */
};

struct use_scope {
    const struct sql_query *query;
    const struct use_scope *outer;
};

static void visit_query(struct use_finder *finder, const struct sql_query *query, const struct use_scope *outer);

/* ---- Tables and columns ---- */

/* Finds or adds the table. The result is valid until the next call. */
static struct table_use *table_named(struct use_finder *finder, const char *schema, const char *name) {
    for (size_t i = 0; i < finder->uses->tables.count; i++) {
        struct table_use *table = &finder->uses->tables.items[i];
        bool schema_matches = schema == NULL || table->schema == NULL || sql_same_name(table->schema, schema);
        if (schema_matches && sql_same_name(table->name, name)) {
            return table;
        }
    }

    struct table_use table = {
        .schema = schema, .name = name, .script = finder->script, .line = finder->command->line, .rows = -1};
    table.relation = finder->schema != NULL ? sql_relation_find(finder->schema, schema, name) : NULL;
    vector_push(&finder->uses->tables, table);
    return &finder->uses->tables.items[finder->uses->tables.count - 1];
}

static bool is_with_query(const struct use_scope *scope, const char *name) {
    for (; scope != NULL; scope = scope->outer) {
        for (size_t i = 0; i < scope->query->with.count; i++) {
            if (sql_same_name(scope->query->with.items[i].name, name)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns NULL without a source, for a subquery, and for a query of WITH. */
static struct table_use *table_of(struct use_finder *finder, const struct sql_source *source,
                                  const struct use_scope *scope) {
    if (source == NULL || source->query != NULL) {
        return NULL;
    }
    if (source->schema == NULL && is_with_query(scope, source->name)) {
        return NULL;
    }
    return table_named(finder, source->schema, source->name);
}

/* A table without a definition has the columns that were used so far. */
static bool has_column(const struct table_use *table, const char *name) {
    if (table->relation != NULL) {
        for (size_t i = 0; i < table->relation->columns.count; i++) {
            if (sql_same_name(table->relation->columns.items[i].name, name)) {
                return true;
            }
        }
        return false;
    }

    for (size_t i = 0; i < table->uses.count; i++) {
        if (sql_same_name(table->uses.items[i].column, name)) {
            return true;
        }
    }
    return false;
}

static bool belongs_to(const struct sql_expr *column, const struct sql_source *source, const struct table_use *table) {
    if (column->table != NULL) {
        return sql_same_name(column->table, source->alias);
    }
    return table != NULL && has_column(table, column->name);
}

/* Finds the table of the query to which a column belongs. Without a schema, an unknown column is assigned to the
 * query's first table. */
static const struct sql_source *source_of(struct use_finder *finder, const struct sql_expr *column,
                                          const struct use_scope *scope) {
    for (; scope != NULL; scope = scope->outer) {
        const struct sql_sources *sources = &scope->query->sources;
        for (size_t i = 0; i < sources->count; i++) {
            const struct table_use *table = table_of(finder, sources->items[i], scope);
            if (belongs_to(column, sources->items[i], table)) {
                return sources->items[i];
            }
        }

        bool is_excluded_row = sql_same_name(column->table, "excluded"); /* of ON CONFLICT */
        bool must_guess = column->table == NULL && finder->schema == NULL;
        bool takes_first = is_excluded_row || must_guess;
        if (takes_first && sources->count > 0) {
            return sources->items[0];
        }
    }
    return NULL;
}

static void add_use(struct use_finder *finder, const struct use_scope *scope, struct column_use use) {
    struct table_use *table;
    if (finder->command == NULL) {
        table = &finder->uses->tables.items[finder->checked];
    } else {
        table = table_of(finder, use.source, scope);
    }

    if (table != NULL) {
        use.command = finder->command;
        vector_push(&table->uses, use);
    }
}

static void use_column(struct use_finder *finder, const struct use_scope *scope, const struct sql_expr *column,
                       struct column_use use) {
    while (column->op == SQL_CAST) {
        column = column->args.items[0];
    }
    if (column->op == SQL_COLUMN) {
        use.column = column->name;
        use.source = source_of(finder, column, scope);
        add_use(finder, scope, use);
    }
}

/* ---- Expressions ---- */

static struct script_value value_of(struct use_finder *finder, const struct sql_expr *expr) {
    return script_value_of(finder->sql, finder->variables, expr);
}

/* Records the columns that the expression mentions, and its time in pg_sleep (NaN if unknown). The parser stores a
 * slice such as a[1:2] as a call of the function "[:]". */
static void visit_expr(struct use_finder *finder, const struct sql_expr *expr, const struct use_scope *scope) {
    if (expr == NULL) {
        return;
    }

    if (expr->op == SQL_COLUMN) {
        use_column(finder, scope, expr, (struct column_use){.kind = USE_MENTION});
    } else if (expr->op == SQL_FUNCTION && strcmp(expr->name, "[:]") == 0) { /* only an array has slices */
        use_column(finder, scope, expr->args.items[0],
                   (struct column_use){.kind = USE_MENTION, .value.kind = SQL_OPAQUE});
    } else if (expr->op == SQL_FUNCTION && strcmp(expr->name, "pg_sleep") == 0 && expr->args.count == 1) {
        struct script_value seconds = value_of(finder, expr->args.items[0]);
        finder->command->sleep_ms += seconds.is_bounded ? 1e3 * seconds.mean : NAN;
    }

    for (size_t i = 0; i < expr->args.count; i++) {
        visit_expr(finder, expr->args.items[i], scope);
    }
    if (expr->query != NULL) {
        visit_query(finder, expr->query, scope);
    }
}

static void record_test(struct use_finder *finder, const struct use_scope *scope, const struct sql_expr *column,
                        enum sql_operator op, struct script_value value) {
    use_column(finder, scope, column, (struct column_use){.kind = USE_TEST, .op = op, .value = value});
}

/* Records each part of a condition that has the form `column op value`, or can be read in this form. For example,
 * `WHERE done` is read as `done = true`, and `a IN (1, 2)` as `a = 1` and `a = 2`. */
static void visit_tests(struct use_finder *finder, const struct sql_expr *expr, const struct use_scope *scope) {
    /* `a < b` is also a test of b: `b > a`. */
    static const enum sql_operator mirrored[] = {[SQL_EQ] = SQL_EQ, [SQL_NE] = SQL_NE, [SQL_LT] = SQL_GT,
                                                 [SQL_LE] = SQL_GE, [SQL_GT] = SQL_LT, [SQL_GE] = SQL_LE};
    if (expr == NULL) {
        return;
    }

    struct sql_expr *const *args = expr->args.items;
    enum sql_operator op = expr->op;
    if (op == SQL_AND || op == SQL_OR) {
        for (size_t i = 0; i < expr->args.count; i++) {
            visit_tests(finder, args[i], scope);
        }
    } else if (sql_operator_compares(op) && op != SQL_SAME) { /* SQL_SAME is IS NOT DISTINCT FROM */
        record_test(finder, scope, args[0], op, value_of(finder, args[1]));
        record_test(finder, scope, args[1], mirrored[op], value_of(finder, args[0]));
    } else if (op == SQL_IN) {
        for (size_t i = 1; i < expr->args.count; i++) {
            record_test(finder, scope, args[0], SQL_EQ, value_of(finder, args[i]));
        }
    } else if (op == SQL_IN_QUERY) {
        record_test(finder, scope, args[0], SQL_EQ, (struct script_value){.kind = SQL_UNKNOWN});
    } else if (op == SQL_IS_NULL) {
        record_test(finder, scope, args[0], SQL_EQ, (struct script_value){.literal = "NULL"});
    } else if (op == SQL_COLUMN) {
        record_test(finder, scope, expr, SQL_EQ, (struct script_value){.kind = SQL_BOOLEAN, .literal = "true"});
    } else if (op == SQL_NOT) {
        record_test(finder, scope, args[0], SQL_EQ, (struct script_value){.kind = SQL_BOOLEAN, .literal = "false"});
    }
}

/* ---- Statements ---- */

/* If the used column is part of the foreign key, records a test for the same value in the parent table. */
static void look_up_parent(struct use_finder *finder, const struct sql_relation *child,
                           const struct sql_reference *reference, struct column_use use) {
    for (size_t i = 0; i < reference->columns.count; i++) {
        if (!sql_same_name(child->columns.items[reference->columns.items[i]].name, use.column)) {
            continue;
        }

        struct column_use lookup = use;
        lookup.kind = USE_TEST;
        lookup.op = SQL_EQ;
        lookup.column = reference->parent->columns.items[reference->parent_columns.items[i]].name;
        lookup.command = finder->command;
        struct table_use *parent = table_named(finder, reference->parent->schema, reference->parent->name);
        vector_push(&parent->uses, lookup);
    }
}

/* Records a value that an INSERT or UPDATE stores. It must exist in the parent of a foreign key. */
static void record_store(struct use_finder *finder, const struct use_scope *scope, struct column_use use) {
    const struct table_use *table = table_of(finder, use.source, scope);
    if (table == NULL || table->relation == NULL) {
        add_use(finder, scope, use);
        return;
    }

    const struct sql_relation *relation = table->relation;
    if (use.column == NULL && use.position < relation->columns.count) {
        use.column = relation->columns.items[use.position].name;
    }
    add_use(finder, scope, use);
    for (size_t i = 0; i < relation->parents.count; i++) {
        look_up_parent(finder, relation, relation->parents.items[i], use);
    }
}

/* Visits a part of the scope's query that sees the queries of its WITH, but not its tables. */
static void visit_without_tables(struct use_finder *finder, const struct sql_query *part,
                                 const struct use_scope *scope) {
    struct sql_query only_with = {.with = scope->query->with};
    struct use_scope narrowed = {.query = &only_with, .outer = scope->outer};
    visit_query(finder, part, &narrowed);
}

static bool is_arbiter(const struct sql_query *insert, const char *column) {
    for (size_t i = 0; i < insert->arbiter.count; i++) {
        if (sql_same_name(insert->arbiter.items[i]->name, column)) {
            return true;
        }
    }
    return false;
}

/* The values are those of the first row of VALUES, or else the items of the SELECT. */
static void visit_insert(struct use_finder *finder, const struct sql_query *query, const struct use_scope *scope) {
    const struct sql_query *input = query->input;
    bool has_rows = input->verb == SQL_ROWS && input->rows.count > 0;
    size_t values = has_rows ? input->rows.items[0].count : input->items.count;

    for (size_t i = 0; i < MAX(values, query->columns.count); i++) {
        struct column_use use = {.position = i, .op = SQL_EQ, .source = query->target};
        if (i < query->columns.count) {
            use.column = query->columns.items[i];
        }
        if (i < values) {
            const struct sql_expr *expr = has_rows ? input->rows.items[0].items[i] : input->items.items[i].expr;
            use.value = value_of(finder, expr);
        }
        /* An arbiter is a column that ON CONFLICT names. */
        use.kind = is_arbiter(query, use.column) ? USE_ARBITER : USE_INSERT;
        record_store(finder, scope, use);
    }

    visit_without_tables(finder, input, scope);
}

static void visit_source(struct use_finder *finder, const struct sql_source *source, const struct use_scope *scope) {
    const struct sql_query *query = scope->query;
    struct table_use *table = table_of(finder, source, scope);
    if (table != NULL) {
        finder->command->has_table = true;
        if (query->verb == SQL_DELETE && source == query->target) {
            table->deletes = true;
        }
    } else if (source->query != NULL) {
        visit_query(finder, source->query, scope);
    }
    if (query->verb != SQL_INSERT) {
        add_use(finder, scope, (struct column_use){.kind = USE_SEARCH, .source = source});
    }

    /* A column of JOIN ... USING is looked up in this table, and is assumed to come from the first one. */
    for (size_t i = 0; i < source->shared.count; i++) {
        const char *column = source->shared.items[i];
        struct column_use lookup = {.kind = USE_TEST, .column = column, .op = SQL_EQ, .source = source};
        struct column_use mention = {.kind = USE_MENTION, .column = column, .source = query->sources.items[0]};
        add_use(finder, scope, lookup);
        add_use(finder, scope, mention);
    }
    visit_tests(finder, source->on, scope);
    visit_expr(finder, source->on, scope);
}

/* Records whether the query writes, works on a queue, or has NOWAIT. */
static void note_effects(struct use_finder *finder, const struct sql_query *query) {
    if (query->verb == SQL_UPDATE || query->verb == SQL_DELETE || query->verb == SQL_INSERT) {
        finder->command->changes_rows = true;
    }

    bool locks_first_rows = query->limit != NULL && query->locking.strength != SQL_UNLOCKED;
    if (query->verb == SQL_DELETE || locks_first_rows) {
        finder->uses->has_queue = true;
    }

    if (query->locking.patience == SQL_NOWAIT && finder->uses->nowait_script == NULL) {
        finder->uses->nowait_script = finder->script;
        finder->uses->nowait_line = finder->command->line;
    }
}

static void visit_query(struct use_finder *finder, const struct sql_query *query, const struct use_scope *outer) {
    struct use_scope scope = {query, outer};
    for (size_t i = 0; i < query->with.count; i++) {
        visit_without_tables(finder, query->with.items[i].query, &scope);
    }
    for (size_t i = 0; i < query->sources.count; i++) {
        visit_source(finder, query->sources.items[i], &scope);
    }
    if (query->verb == SQL_INSERT) {
        visit_insert(finder, query, &scope);
    }

    visit_tests(finder, query->where, &scope);
    visit_expr(finder, query->where, &scope);
    visit_expr(finder, query->having, &scope);
    for (size_t i = 0; i < query->order.count; i++) {
        use_column(finder, &scope, query->order.items[i].expr,
                   (struct column_use){.kind = i == 0 ? USE_ORDER : USE_MENTION});
        visit_expr(finder, query->order.items[i].expr, &scope);
    }

    for (size_t i = 0; i < query->assignments.count; i++) {
        const struct sql_assignment *assignment = &query->assignments.items[i];
        record_store(finder, &scope,
                     (struct column_use){.kind = USE_UPDATE,
                                         .column = assignment->name,
                                         .value = value_of(finder, assignment->expr),
                                         .source = query->target});
        visit_expr(finder, assignment->expr, &scope);
    }

    for (size_t i = 0; i < query->items.count; i++) {
        visit_expr(finder, query->items.items[i].expr, &scope);
    }
    for (size_t i = 0; i < query->group.count; i++) {
        visit_expr(finder, query->group.items[i], &scope);
    }
    for (size_t i = 0; i < query->rows.count; i++) {
        for (size_t k = 0; k < query->rows.items[i].count; k++) {
            visit_expr(finder, query->rows.items[i].items[k], &scope);
        }
    }
    /* The arms are the operands of a set operation such as UNION. */
    for (size_t i = 0; i < query->arms.count; i++) {
        visit_query(finder, query->arms.items[i], &scope);
    }

    note_effects(finder, query);
}

/* ---- Scripts ---- */

const char *script_use_define(const struct sql_names *defines, const char *name) {
    size_t length = strlen(name);
    for (size_t i = defines->count; i-- > 0;) {
        const char *define = defines->items[i];
        if (strncmp(define, name, length) == 0 && define[length] == '=') {
            return define + length + 1;
        }
    }
    return NULL;
}

static struct script_value first_value(const struct sql_names *defines, const char *name) {
    const char *text = script_use_define(defines, name);
    double number;
    if (text == NULL || !text_parse_number(text, &number)) {
        if (strcmp(name, "client_id") == 0) {
            return script_value_between(0, CLIENTS_MAX - 1);
        }
        return (struct script_value){.kind = text != NULL ? SQL_TEXT : SQL_UNKNOWN};
    }

    struct script_value value = script_value_between(number, number);
    value.kind = number == trunc(number) ? SQL_INTEGER : SQL_DECIMAL;
    value.scales = strcmp(name, "scale") == 0;
    return value;
}

/* A variable keeps its value until the next run of the script, so its first value counts only if nothing changes it. */
static void start_variables(struct use_finder *finder, const struct sql_names *defines) {
    for (size_t i = 0; i < finder->sql->variables.count; i++) {
        finder->variables[i] = first_value(defines, finder->sql->variables.items[i]);
    }
    for (size_t i = 0; i < finder->sql->steps.count; i++) {
        const struct sql_statement *statement = finder->sql->steps.items[i];
        for (size_t k = 0; k < statement->stores.count; k++) {
            finder->variables[statement->stores.items[k]] = (struct script_value){0};
        }
    }
}

static void visit_command(struct use_finder *finder, struct pgbench_command *command, bool may_be_skipped) {
    const struct sql_statement *statement = command->statement;
    struct script_value value = {0};
    finder->command = command;
    command->sleep_ms = 0;

    /* The parser stores the expression of \set or \sleep as the only item of a query. */
    if (statement->command == SQL_QUERY) {
        visit_query(finder, statement->query, NULL);
    } else if (statement->command == SQL_ASSIGN || statement->command == SQL_SLEEP) {
        value = value_of(finder, statement->query->items.items[0].expr);
    }
    if (statement->command == SQL_SLEEP) {
        command->sleep_ms = value.is_bounded ? value.mean / 1e3 : NAN; /* the value is in microseconds */
    }

    /* `stores` lists the variables that the command assigns. After an assignment inside \if, a variable may have its
     * old or its new value. */
    for (size_t i = 0; i < statement->stores.count; i++) {
        struct script_value *variable = &finder->variables[statement->stores.items[i]];
        if (may_be_skipped && variable->is_bounded) {
            script_value_include(variable, &value);
        } else {
            *variable = value;
        }
    }
}

static void visit_script(struct script_uses *uses, struct pgbench_script *script, const struct sql_names *defines,
                         const struct sql_schema *schema) {
    struct use_finder finder = {.uses = uses, .schema = schema, .sql = script->sql, .script = script};
    finder.variables = mem_new(script->sql->variables.count + 1, sizeof *finder.variables);
    start_variables(&finder, defines);

    int open_ifs = 0;
    for (size_t i = 0; i < script->commands.count; i++) {
        enum sql_command kind = script->commands.items[i].statement->command;
        if (kind == SQL_IF) {
            open_ifs++;
        } else if (kind == SQL_ENDIF) {
            open_ifs--;
        }
        bool may_be_skipped = open_ifs > 0;
        visit_command(&finder, &script->commands.items[i], may_be_skipped);
    }
    mem_free(finder.variables);
}

void script_use_find(struct script_uses *uses, struct pgbench_scripts *scripts, const struct sql_names *defines,
                     struct sql_script *definition, const struct sql_schema *schema) {
    script_use_free(uses);
    for (size_t i = 0; i < scripts->count; i++) {
        visit_script(uses, &scripts->items[i], defines, schema);
    }

    /* The generated rows must also pass the tables' CHECK constraints. */
    for (size_t t = 0; t < uses->tables.count; t++) {
        const struct sql_relation *relation = uses->tables.items[t].relation;
        if (relation == NULL) {
            continue;
        }
        struct use_finder finder = {.uses = uses, .schema = schema, .sql = definition, .checked = t};
        for (size_t i = 0; i < relation->checks.count; i++) {
            visit_tests(&finder, relation->checks.items[i].expr, NULL);
        }
    }
}

void script_use_find_without_schema(struct script_uses *uses, struct pgbench_scripts *scripts,
                                    const struct sql_names *defines) {
    script_use_find(uses, scripts, defines, NULL, NULL);
}

void script_use_free(struct script_uses *uses) {
    for (size_t i = 0; i < uses->tables.count; i++) {
        vector_free(&uses->tables.items[i].uses);
        text_free(&uses->tables.items[i].size);
    }
    vector_free(&uses->tables);
    *uses = (struct script_uses){0};
}
