/* sql_bind.c - binds a query: copies the parser's tree, and resolves its names (sql_bind.h). The parser's tree stays
 * unchanged, because a statement is compiled again for another level or after DDL.
 *
 * The order of binding gives SQL's rules of scope. WITH comes first. The sources follow from left to right, so an ON
 * condition sees only its own table and the earlier ones. WHERE is bound before the result's columns, so it sees
 * neither their aliases nor aggregates. GROUP BY, HAVING and ORDER BY come after them, and may use the aliases. */
#include "sim/sql/compile/sql_bind.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/compile/sql_row.h"
#include "sim/sql/compile/sql_scope.h"
#include "sim/sql/compile/sql_select.h"
#include "sim/sql/compile/sql_typing.h"

/* ---- Sources ---- */

/* Gives the source its bit and its registers. Without a relation or a query, it has no columns. */
static void open_source(struct sql_unit *unit, struct sql_source *source) {
    if (unit->source_count == SQL_SOURCES_MAX) {
        sql_refuse_unmodelled(unit->mistake, source->place, "a statement may use at most %d tables and subqueries",
                              SQL_SOURCES_MAX);
    } else {
        source->bit = UINT64_C(1) << unit->source_count++;
    }
    source->width = source->relation != NULL ? sql_row_width(source->relation)
                    : source->query != NULL  ? (int)source->query->items.count
                                             : 0;
    source->row = sql_registers(unit, source->width);
    source->is_read = sql_arena_new(unit->arena, (size_t)source->width, sizeof(bool));
}

struct sql_source *sql_source_new(struct sql_unit *unit, struct sql_query *query, struct sql_query *home) {
    struct sql_source *source = sql_arena_new(unit->arena, 1, sizeof *source);
    *source = (struct sql_source){.place = query->place, .alias = "subquery", .query = query, .home = home};
    open_source(unit, source);
    return source;
}

static void find_relation(struct sql_unit *unit, struct sql_source *source) {
    const struct sql_schema *schema = unit->context->schema;
    source->relation =
        sql_relation_find(schema, source->schema != NULL ? source->schema : unit->context->database, source->name);
    if (source->relation == NULL) {
        struct sql_names names = {0};
        for (size_t i = 0; i < schema->relations.count; i++) {
            sql_push(unit->arena, &names, schema->relations.items[i]->name);
        }
        char hint[160];
        sql_refuse(unit->mistake, source->place, "the file creates no table %s%s", source->name,
                   text_suggestion(hint, sizeof hint, source->name, names.items, names.count));
    }
}

/* SQL Server runs a query of WITH once for each use, so each use gets a copy there. */
static struct sql_query *use_named(const struct sql_scope *scope, const struct sql_source *source) {
    struct sql_unit *unit = scope->unit;
    struct sql_named *named = scope->named;
    int count = unit->source_count;
    if (named->query == NULL || (unit->dialect == SQL_SQLSERVER && !sql_query_changes(named->query))) {
        struct sql_scope around = {.unit = unit, .outer = scope->outer, .is_of_in = scope->with->is_of_in};
        named->query = sql_bind_within(&around, scope->with->query);
        named->source_count = unit->source_count - count;
    } else if (named->query->outer != 0) {
        sql_refuse_unmodelled(unit->mistake, source->place,
                              "ccsim does not model a second use of %s, because it depends on an outer query",
                              source->name);
    } else {
        count += named->source_count;
        unit->source_count = count < SQL_SOURCES_MAX ? count : SQL_SOURCES_MAX;
    }
    return named->query;
}

/* Binds the query of WITH that the source names. Returns false if there is none. */
static bool find_named(const struct sql_scope *user, struct sql_source *source) {
    const struct sql_scope *scope = user;
    while (scope != NULL && (scope->with == NULL || !sql_same_name(scope->with->name, source->name))) {
        scope = scope->outer;
    }
    if (scope == NULL || source->schema != NULL) {
        return false;
    }
    source->query = use_named(scope, source);
    source->query->emitted->readers++;
    for (; user != NULL; user = user->outer) {
        if (user->query != NULL) {
            sql_push(scope->unit->arena, &source->query->emitted->around, user->query);
        }
    }
    source->columns = source->columns.count > 0 ? source->columns : scope->with->columns;
    if (source->query->items.count == 0) {
        sql_refuse(scope->unit->mistake, source->place, "%s has no RETURNING, so it cannot be read", source->name);
    }
    return true;
}

/* A query in FROM cannot use the other sources. Outside InnoDB, the locking clause applies to its tables too. */
static void bind_derived(const struct sql_scope *scope, struct sql_source *source) {
    struct sql_scope beside = {.unit = scope->unit, .outer = scope->outer, .query = scope->query};
    struct sql_query written = *source->query;
    if (sql_locking_covers(&scope->query->locking, source) && written.locking.strength == SQL_UNLOCKED &&
        !sql_is_innodb(scope->unit->dialect)) {
        written.locking = (struct sql_locking){scope->query->locking.strength, scope->query->locking.patience, {0}};
    }
    source->query = sql_bind_within(&beside, &written);
    if (written.verb == SQL_SERIES && source->query->items.count == 1) {
        source->query->items.items[0].name = source->alias;
    }
}

static struct sql_source *add_source(struct sql_scope *scope, const struct sql_source *written, bool is_target) {
    struct sql_unit *unit = scope->unit;
    struct sql_source *source = sql_arena_copy(unit->arena, written, sizeof *written);
    source->home = scope->query;
    if (unit->mistake->found) {
        source->query = NULL;
    } else if (source->query != NULL) {
        bind_derived(scope, source);
    } else if (source->relation == NULL && (is_target || !find_named(scope, source))) {
        find_relation(unit, source);
    }
    if (source->relation != NULL && sql_locking_covers(&scope->query->locking, source)) {
        source->strength = scope->query->locking.strength;
        source->patience = scope->query->locking.patience;
    }
    scope->query->outer |= source->query != NULL ? source->query->outer : 0;
    open_source(unit, source);
    sql_push(unit->arena, &scope->sources, source);
    return source;
}

static struct sql_expr *named(struct sql_unit *unit, const char *table, const char *name, struct sql_place place) {
    struct sql_expr *column = sql_expr_new(unit->arena, SQL_COLUMN, place);
    column->table = table;
    column->name = name;
    return column;
}

static void bind_sources(struct sql_scope *scope, const struct sql_query *written) {
    struct sql_unit *unit = scope->unit;
    for (size_t i = 0; i < written->sources.count; i++) {
        bool is_target = written->sources.items[i] == written->target;
        struct sql_source *source = add_source(scope, written->sources.items[i], is_target);
        scope->query->target = is_target ? source : scope->query->target;
        for (size_t k = 0; k < source->shared.count; k++) {
            const char *name = source->shared.items[k];
            source->on = sql_both(unit, source->on,
                                  sql_expr_of(unit->arena, SQL_EQ, named(unit, source->alias, name, source->place),
                                              named(unit, NULL, name, source->place)));
        }
        source->on = sql_scope_bind(scope, source->on);
    }
    scope->query->sources = scope->sources;
    const struct sql_names *of = &written->locking.of;
    for (size_t i = 0; i < of->count; i++) {
        bool found = false;
        for (size_t k = 0; k < scope->sources.count; k++) {
            found |= sql_same_name(of->items[i], scope->sources.items[k]->alias);
        }
        if (!found) {
            sql_refuse(unit->mistake, written->place, "the locking clause names %s, which is not in FROM",
                       of->items[i]);
        }
    }
}

/* ---- Items ---- */

static void add_item(struct sql_unit *unit, struct sql_query *query, struct sql_expr *expr, const char *name) {
    sql_push(unit->arena, &query->items, ((struct sql_item){expr, name}));
}

static void expand_star(const struct sql_scope *scope, const struct sql_expr *star) {
    bool found = false;
    size_t count = scope->query->verb == SQL_INSERT && scope->sources.count > 1 ? 1 : scope->sources.count;
    for (size_t i = 0; i < count; i++) {
        struct sql_source *source = scope->sources.items[i];
        const struct sql_relation *relation = source->relation;
        if (star->table != NULL && !sql_same_name(star->table, source->alias)) {
            continue;
        }
        found = true;
        for (int k = 0; k < (relation != NULL ? (int)relation->shown.count : source->width); k++) {
            struct sql_expr *column =
                sql_column_of(scope->unit, source, relation != NULL ? relation->shown.items[k] : k);
            if (star->table != NULL || !sql_names_have(&source->shared, column->name)) {
                add_item(scope->unit, scope->query, column, column->name);
            }
        }
    }
    if (!found) {
        sql_refuse(scope->unit->mistake, star->place, "FROM has no table for this *");
    }
}

/* PostgreSQL's name for a result column without an alias. */
static const char *name_of(const struct sql_expr *written, const struct sql_expr *bound) {
    switch (written->op) {
    case SQL_COLUMN: return bound->op == SQL_REGISTER && bound->name != NULL ? bound->name : written->name;
    case SQL_FUNCTION: return written->name;
    case SQL_CASE: return "case";
    case SQL_COALESCE: return "coalesce";
    case SQL_EXISTS: return "exists";
    case SQL_CAST: return bound->op == SQL_CAST ? name_of(written->args.items[0], bound->args.items[0]) : "?column?";
    case SQL_SCALAR:
        return bound->query != NULL && bound->query->items.count > 0 ? bound->query->items.items[0].name : "?column?";
    default: return "?column?";
    }
}

static void bind_items(const struct sql_scope *scope, const struct sql_query *written) {
    for (size_t i = 0; i < written->items.count; i++) {
        struct sql_item item = written->items.items[i];
        if (item.expr->op == SQL_STAR) {
            expand_star(scope, item.expr);
        } else {
            struct sql_expr *expr = sql_scope_bind(scope, item.expr);
            add_item(scope->unit, scope->query, expr, item.name != NULL ? item.name : name_of(item.expr, expr));
        }
    }
}

/* A key of ORDER BY or GROUP BY may be the number or the name of an item. */
static struct sql_expr *bind_key(const struct sql_scope *scope, const struct sql_expr *key, bool prefers_item) {
    const struct sql_query *query = scope->query;
    if (query->verb == SQL_SELECT && key->op == SQL_VALUE && sql_is_integer(key->value)) {
        if (key->value >= 1 && (uint64_t)key->value <= query->items.count) {
            return query->items.items[key->value - 1].expr;
        }
        sql_refuse(scope->unit->mistake, key->place, "the query has no column with this number");
    }
    bool is_name = prefers_item && query->verb == SQL_SELECT && key->op == SQL_COLUMN && key->table == NULL;
    struct sql_expr *item = is_name ? sql_scope_item(query, key->name) : NULL;
    if (item != NULL) {
        return item;
    }

    struct sql_scope of_key = *scope;
    of_key.is_bare_key = key->op == SQL_COLUMN;
    return sql_scope_bind(&of_key, key);
}

static struct sql_expr *bind_count(const struct sql_scope *scope, const struct sql_expr *written) {
    if (written == NULL) {
        return NULL;
    }
    if (written->op == SQL_VALUE && sql_is_integer(written->value) && written->value < 0 &&
        scope->unit->dialect != SQL_SQLITE) {
        sql_refuse(scope->unit->mistake, written->place, "LIMIT and OFFSET must not be negative");
    }
    struct sql_scope bare = {.unit = scope->unit, .outer = scope->outer, .query = scope->query};
    return sql_cast(scope->unit, sql_scope_bind(&bare, written), (struct sql_type){.kind = SQL_INTEGER});
}

/* The rows are sorted by the keys of DISTINCT ON, so the keys that ORDER BY lacks are appended to it. */
static void bind_distinct_on(const struct sql_scope *scope, const struct sql_exprs *keys) {
    struct sql_unit *unit = scope->unit;
    struct sql_query *query = scope->query;
    for (size_t i = 0; i < keys->count; i++) {
        struct sql_expr *key = bind_key(scope, keys->items[i], true);
        size_t at = 0;
        while (at < query->order.count && !sql_strict_alike(query->order.items[at].expr, key)) {
            at++;
        }
        if (key->waits || !sql_has_postgres_values(unit->dialect)) {
            sql_refuse_unmodelled(
                unit->mistake, keys->items[i]->place,
                "DISTINCT ON is modelled only for PostgreSQL, and for keys without subqueries or effects");
        } else if (at >= keys->count) {
            sql_refuse(unit->mistake, keys->items[i]->place, "ORDER BY must begin with the keys of DISTINCT ON");
        } else if (at == query->order.count) {
            sql_push(unit->arena, &query->order, (struct sql_order){.expr = key});
        }
        sql_push(unit->arena, &query->distinct_on, key);
    }
}

static void bind_clauses(struct sql_scope *scope, const struct sql_query *written) {
    struct sql_arena *arena = scope->unit->arena;
    struct sql_query *query = scope->query;
    query->where = sql_scope_bind(scope, written->where);
    sql_expr_split(arena, query->where, &query->conditions);
    if (query->verb == SQL_INSERT && scope->unit->dialect == SQL_POSTGRES) {
        scope->sources.count = 1; /* RETURNING does not see the row `excluded` */
    }

    scope->has_aggregates = query->verb == SQL_SELECT;
    bind_items(scope, written);
    scope->has_aliases = query->verb == SQL_SELECT;
    for (size_t i = 0; i < written->group.count; i++) {
        struct sql_expr *key = bind_key(scope, written->group.items[i], false);
        sql_push(arena, &query->group, key);
    }
    scope->prefers_aliases = sql_is_innodb(scope->unit->dialect);
    query->having = sql_scope_bind(scope, written->having);
    scope->prefers_aliases = false;
    for (size_t i = 0; i < written->order.count; i++) {
        struct sql_order order = written->order.items[i];
        order.expr = bind_key(scope, order.expr, true);
        sql_push(arena, &query->order, order);
    }
    sql_typing_check_keys(scope->unit, query);
    bind_distinct_on(scope, &written->distinct_on);
    query->limit = bind_count(scope, written->limit);
    query->offset = bind_count(scope, written->offset);
    if (scope->unit->dialect == SQL_POSTGRES) {
        sql_strict_check(scope->unit, query);
    }
    sql_inexact_check_query(scope->unit, query);
}

/* ---- Changes ---- */

/* DEFAULT stays in the tree. Its value is the empty tuple, which no column can have. */
static struct sql_expr *bind_value(const struct sql_scope *scope, const struct sql_expr *written) {
    if (written->op != SQL_DEFAULT) {
        return sql_scope_bind(scope, written);
    }
    struct sql_expr *mark = sql_expr_new(scope->unit->arena, SQL_DEFAULT, written->place);
    mark->value = sql_tuple(scope->unit->values, &mark->value, 0);
    return mark;
}

/* Call it for each column that gets another value than DEFAULT. */
static void note_given(struct sql_unit *unit, const struct sql_query *change, int number) {
    const struct sql_column *column = &change->target->relation->columns.items[number];
    bool is_always = unit->dialect == SQL_POSTGRES && column->sequence != NULL && column->sequence->is_always;
    if (column->generated != NULL || (is_always && !change->overrides)) {
        unit->program->computed = column;
    }
}

static bool is_assigned(const struct sql_source *source, const struct sql_assignment *assignment) {
    return source->relation != NULL && sql_scope_column(source, assignment->name) >= 0 &&
           (assignment->table == NULL || sql_same_name(assignment->table, source->alias));
}

static void bind_assignments(const struct sql_scope *scope, const struct sql_query *written) {
    struct sql_query *query = scope->query;
    for (size_t i = 0; i < written->assignments.count; i++) {
        struct sql_assignment assignment = written->assignments.items[i];
        struct sql_source *owner =
            query->target != NULL && is_assigned(query->target, &assignment) ? query->target : NULL;
        for (size_t k = 0; k < query->sources.count && owner == NULL; k++) {
            owner = is_assigned(query->sources.items[k], &assignment) ? query->sources.items[k] : NULL;
        }
        query->target = query->target != NULL ? query->target : owner;
        if (owner == NULL) {
            sql_scope_bind(scope, named(scope->unit, assignment.table, assignment.name, assignment.place));
        }
        if (owner == NULL || owner != query->target) {
            sql_refuse_unmodelled(scope->unit->mistake, assignment.place,
                                  "an UPDATE of several tables at once is not modelled");
            return;
        }
        assignment.column = sql_scope_column(owner, assignment.name);
        if (scope->unit->dialect == SQL_POSTGRES && sql_query_assigns(query, assignment.column)) {
            sql_refuse(scope->unit->mistake, assignment.place,
                       "PostgreSQL allows only one assignment to %s (error 42601)", assignment.name);
        }
        assignment.expr = bind_value(scope, assignment.expr);
        if (assignment.expr->op != SQL_DEFAULT) {
            note_given(scope->unit, query, assignment.column);
        }
        sql_push(scope->unit->arena, &query->assignments, assignment);
    }
}

static void map_columns(struct sql_unit *unit, struct sql_query *insert, size_t given) {
    const struct sql_relation *relation = insert->target->relation;
    size_t named_count = insert->columns.count;
    size_t wanted = named_count > 0 ? named_count : relation->shown.count;
    bool may_lack = named_count == 0 && (given == 0 || sql_has_postgres_values(unit->dialect));
    insert->inserted = sql_arena_new(unit->arena, relation->columns.count, sizeof(int));
    memset(insert->inserted, -1, relation->columns.count * sizeof(int));
    if (given > wanted || (given < wanted && !may_lack)) {
        sql_refuse(unit->mistake, insert->place, "the INSERT has %zu value%s for %zu column%s of %s", given,
                   given == 1 ? "" : "s", wanted, wanted == 1 ? "" : "s", relation->name);
        return;
    }
    for (size_t i = 0; i < given; i++) {
        int column = named_count > 0 ? sql_column_find(relation, insert->columns.items[i]) : relation->shown.items[i];
        if (column < 0 || insert->inserted[column] >= 0) {
            sql_refuse(unit->mistake, insert->place,
                       column < 0 ? "%s has no column %s" : "the INSERT into %s names %s twice", relation->name,
                       insert->columns.items[i]);
            return;
        }
        insert->inserted[column] = (int)i;
        bool is_default = insert->input->verb == SQL_ROWS;
        for (size_t k = 0; is_default && k < insert->input->rows.count && !unit->mistake->found; k++) {
            is_default = insert->input->rows.items[k].items[i]->op == SQL_DEFAULT;
        }
        if (!is_default) {
            note_given(unit, insert, column);
        }
    }
}

/* Appends the columns of the expression that the target of the INSERT lacks. */
static void add_foreign_columns(const struct sql_scope *scope, struct sql_expr *expr, struct sql_query *input) {
    const struct sql_source *target = scope->query->target;
    if (expr->op == SQL_COLUMN &&
        (expr->table != NULL ? !sql_same_name(expr->table, target->alias) && !sql_same_name(expr->table, "excluded")
                             : sql_scope_column(target, expr->name) < 0)) {
        add_item(scope->unit, input, expr, expr->name);
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        add_foreign_columns(scope, expr->args.items[i], input);
    }
}

/* MySQL's ON DUPLICATE KEY UPDATE may use the columns of the SELECT's tables. Each becomes a further item of the
 * SELECT, and a source in a scope around the INSERT. Returns the number of the items as written. */
static size_t bind_input(struct sql_scope *scope, const struct sql_query *written) {
    struct sql_unit *unit = scope->unit;
    struct sql_query input = *written->input;
    if (sql_is_innodb(unit->dialect) && input.verb == SQL_SELECT && input.group.count == 0 && !input.distinct) {
        input.items.capacity = input.items.count; /* so the written list stays as it is */
        for (size_t i = 0; i < written->assignments.count; i++) {
            add_foreign_columns(scope, written->assignments.items[i].expr, &input);
        }
    }
    struct sql_query *bound = scope->query->input =
        sql_bind_within(&(struct sql_scope){.unit = unit, .outer = scope->outer, .query = scope->query}, &input);
    size_t added = unit->mistake->found ? 0 : input.items.count - written->input->items.count;
    for (size_t i = 1; i <= added; i++) {
        const char *table = input.items.items[input.items.count - i].expr->table;
        struct sql_source *source = sql_arena_new(unit->arena, 1, sizeof *source);
        *source = (struct sql_source){.alias = table != NULL ? table : "",
                                      .query = sql_arena_new(unit->arena, 1, sizeof *bound),
                                      .row = bound->row + (int)(bound->items.count - i),
                                      .width = 1,
                                      .is_read = sql_arena_new(unit->arena, 1, sizeof(bool))};
        sql_push(unit->arena, &source->query->items, bound->items.items[bound->items.count - i]);
        struct sql_scope around = {.unit = unit, .outer = scope->outer, .query = scope->query};
        sql_push(unit->arena, &around.sources, source);
        scope->outer = sql_arena_copy(unit->arena, &around, sizeof around);
    }
    return bound->items.count - added;
}

static void bind_insert(struct sql_scope *scope, const struct sql_query *written) {
    struct sql_unit *unit = scope->unit;
    struct sql_query *query = scope->query;
    CHECK(query->target != NULL);
    struct sql_relation *relation = query->target->relation;
    map_columns(unit, query, bind_input(scope, written));
    if (query->conflict == SQL_CONFLICT_UPDATES) {
        add_source(scope, &(struct sql_source){.place = query->place, .alias = "excluded", .relation = relation}, true);
        query->sources = scope->sources;
    }
    bool has_arbiter = query->arbiter.count == 0 && query->arbiter_constraint == NULL;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        has_arbiter |= sql_is_arbiter(query, relation->indexes.items[i]);
    }
    if (!has_arbiter) {
        sql_refuse(unit->mistake, query->place,
                   "%s has no unique index that matches ON CONFLICT; for a partial index, repeat its WHERE before DO",
                   relation->name);
    }
}

/* ---- Queries without sources ---- */

/* The items of VALUES or of a UNION only give names and types. */
static void add_column(struct sql_unit *unit, struct sql_query *query, struct sql_type type, const char *name) {
    struct sql_expr *expr = sql_constant(unit, SQL_NULL);
    expr->type = type;
    add_item(unit, query, expr, name);
}

static void bind_rows(const struct sql_scope *scope, const struct sql_query *written) {
    struct sql_unit *unit = scope->unit;
    struct sql_query *query = scope->query;
    const struct sql_query *around = scope->outer->query;
    bool is_inserted = around != NULL && around->verb == SQL_INSERT && around->input == NULL;
    for (size_t i = 0; i < written->rows.count; i++) {
        const struct sql_exprs *values = &written->rows.items[i];
        struct sql_exprs row = {0};
        for (size_t k = 0; k < values->count; k++) {
            struct sql_expr *value = (is_inserted ? bind_value : sql_scope_bind)(scope, values->items[k]);
            sql_push(unit->arena, &row, value);
        }
        sql_push(unit->arena, &query->rows, row);
        if (row.count != query->rows.items[0].count) {
            sql_refuse(unit->mistake, row.count > 0 ? values->items[0]->place : written->place,
                       "the rows of VALUES differ in length");
        } else if (row.count == 0 && !is_inserted) {
            sql_refuse(unit->mistake, written->place, "a row of VALUES needs a value, except in an INSERT");
        }
    }
    if (query->verb == SQL_SERIES) {
        add_column(unit, query, (struct sql_type){.kind = SQL_INTEGER}, "generate_series");
    }
    for (size_t k = 0; query->verb == SQL_ROWS && query->rows.count > 0 && k < query->rows.items[0].count; k++) {
        char name[32];
        snprintf(name, sizeof name, "column%zu", k + 1);
        add_column(unit, query, query->rows.items[0].items[k]->type, sql_arena_string(unit->arena, name, strlen(name)));
    }
}

static void bind_union(const struct sql_scope *scope, const struct sql_query *written) {
    struct sql_query *query = scope->query;
    for (size_t i = 0; i < written->arms.count; i++) {
        struct sql_query *arm = sql_bind_within(scope, written->arms.items[i]);
        sql_push(scope->unit->arena, &query->arms, arm);
        for (size_t k = 0; i == 0 && k < arm->items.count; k++) {
            add_column(scope->unit, query, arm->items.items[k].expr->type, arm->items.items[k].name);
        }
        if (arm->items.count != query->items.count) {
            sql_refuse(scope->unit->mistake, arm->place, "the parts of the UNION differ in their number of columns");
            return;
        }
        for (size_t k = 0; k < arm->items.count; k++) {
            struct sql_type *type = &query->items.items[k].expr->type;
            struct sql_type own = arm->items.items[k].expr->type;
            sql_inexact_check_pair(scope->unit, *type, own);
            if (type->kind == SQL_INTEGER && own.kind == SQL_DECIMAL) {
                *type = (struct sql_type){.kind = SQL_DECIMAL};
            } else if (type->kind == SQL_TEXT && own.kind == SQL_TEXT && type->keeps_case != own.keeps_case &&
                       sql_ignores_case(scope->unit->dialect)) {
                sql_refuse_unmodelled(
                    scope->unit->mistake, arm->place,
                    "ccsim does not model a UNION of texts of which only some ignore case; write COLLATE");
            }
        }
    }
}

/* ---- Queries ---- */

/* Returns the scope in which all queries of WITH are declared. */
static const struct sql_scope *declare_with(const struct sql_scope *outer, const struct sql_query *written,
                                            struct sql_query *query) {
    struct sql_unit *unit = outer->unit;
    bool is_top = outer->outer == NULL && outer->query == NULL;
    for (size_t i = 0; i < written->with.count; i++) {
        struct sql_scope scope = {.unit = unit, .outer = outer, .with = &written->with.items[i]};
        scope.named = sql_arena_new(unit->arena, 1, sizeof *scope.named);
        if (sql_query_changes(scope.with->query) && !is_top) {
            sql_refuse(unit->mistake, scope.with->query->place,
                       "a change in WITH must stand at the top of its statement");
        } else if (sql_query_changes(scope.with->query)) {
            scope.named->query = sql_bind_within(outer, scope.with->query);
            sql_push(unit->arena, &query->changes, scope.named->query);
        }
        outer = sql_arena_copy(unit->arena, &scope, sizeof scope);
    }
    return outer;
}

struct sql_query *sql_bind_within(const struct sql_scope *outer, const struct sql_query *written) {
    CHECK(written->emitted == NULL); /* only the parser's form of a query can be bound */
    struct sql_unit *unit = outer->unit;
    struct sql_query *query = sql_arena_new(unit->arena, 1, sizeof *query);
    *query = (struct sql_query){.verb = written->verb,
                                .place = written->place,
                                .distinct = written->distinct,
                                .is_of_command = written->is_of_command,
                                .overrides = written->overrides,
                                .locking = written->locking,
                                .columns = written->columns,
                                .conflict = written->conflict,
                                .is_lenient = written->is_lenient,
                                .arbiter = written->arbiter,
                                .arbiter_where = written->arbiter_where,
                                .arbiter_constraint = written->arbiter_constraint,
                                .emitted = sql_arena_new(unit->arena, 1, sizeof(struct sql_emitted))};
    query->emitted->has_run = sql_registers(unit, 1);
    struct sql_scope scope = {.unit = unit, .outer = declare_with(outer, written, query), .query = query};
    bind_sources(&scope, written);
    if (query->target != NULL && query->target->relation == NULL) {
        sql_refuse(unit->mistake, query->target->place, "only a table can be changed");
    }
    if (unit->mistake->found) {
        return query;
    }
    if (query->verb == SQL_ROWS || query->verb == SQL_SERIES) {
        bind_rows(&scope, written);
    } else if (query->verb == SQL_UNION) {
        bind_union(&scope, written);
    } else {
        if (query->verb == SQL_INSERT) {
            bind_insert(&scope, written);
        }
        bind_assignments(&scope, written);
        bind_clauses(&scope, written);
    }
    query->row = sql_registers(unit, (int)query->items.count + 1);
    return query;
}

struct sql_query *sql_bind(struct sql_unit *unit, const struct sql_query *query) {
    return sql_bind_within(&(struct sql_scope){.unit = unit}, query);
}
