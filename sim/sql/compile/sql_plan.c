/* sql_plan.c - the choice of indexes (sql_plan.h). sql_interval.c emits the code that computes their bounds.
 *
 * The plan decides which rows and gaps a statement locks. It ignores the sizes of the tables, so a file with three
 * rows gets the plan of a large table.
 *
 * The order of the loops is fixed first. Each condition then goes to the first loop in which all of its tables have
 * a row. Only then is each loop's index chosen, because a join condition can bound only the inner table. ORDER BY
 * comes last. It never replaces an index with one that answers fewer conditions. */
#include "sim/sql/compile/sql_plan.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/key/sql_key.h"

/* ---- Bounds ---- */

/* Whether a cast leaves the values and their order as they are. */
static bool is_neutral(struct sql_type to, struct sql_type from) {
    return to.kind == from.kind && to.labels == from.labels &&
           (to.length == 0 || (from.length > 0 && to.length >= from.length)) &&
           (!to.has_scale || (from.has_scale && to.scale >= from.scale)) && (!to.keeps_case || from.keeps_case);
}

/* The column of the source that an expression is, or -1. An indexed expression has an internal column. */
static int column_of(const struct sql_expr *expr, const struct sql_source *source) {
    while (expr->op == SQL_CAST && is_neutral(expr->type, expr->args.items[0]->type)) {
        expr = expr->args.items[0];
    }
    if (expr->op == SQL_REGISTER) {
        return expr->source == source ? expr->column : -1;
    }
    for (size_t i = 0; source->relation != NULL && i < source->relation->columns.count; i++) {
        const struct sql_column *column = &source->relation->columns.items[i];
        if (expr->uses == source->bit && expr->op != SQL_CAST && column->is_internal && column->generated != NULL &&
            sql_expr_equal(column->generated, expr)) {
            return (int)i;
        }
    }
    return -1;
}

/* Whether the value may differ from row to row. */
static bool is_volatile(const struct sql_expr *expr, enum sql_dialect dialect) {
    const char *clock = sql_is_innodb(dialect) ? "sysdate" : "clock_timestamp";
    bool found = expr->op == SQL_ASK || (expr->op == SQL_FUNCTION && sql_same_name(expr->name, clock));
    for (size_t i = 0; i < expr->args.count && !found; i++) {
        found = is_volatile(expr->args.items[i], dialect);
    }
    return found;
}

/* A text that is compared with a number is converted, so the order of its index is of no use. */
static bool converts(const struct sql_expr *column, const struct sql_expr *value) {
    return column->type.kind == SQL_TEXT && sql_kind_is_number(value->type.kind);
}

static bool can_bound(const struct sql_unit *unit, const struct sql_expr *column, const struct sql_expr *value,
                      const struct sql_source *source) {
    return (value->uses & source->bit) == 0 && !converts(column, value) && !is_volatile(value, unit->dialect);
}

/* MySQL cannot turn a subquery with aggregates or a UNION into a join, so it tests each row against the result.
 * MariaDB does the same in a change. */
static bool gives_keys(const struct sql_unit *unit, const struct sql_expr *column, const struct sql_query *query) {
    bool joins = query->aggregates.count == 0 && query->having == NULL && query->verb != SQL_UNION;
    bool is_strict = unit->dialect == SQL_MYSQL ||
                     (unit->dialect == SQL_MARIADB && unit->top != NULL && sql_query_changes(unit->top));
    return query->outer == 0 && !converts(column, query->items.items[0].expr) && (joins || !is_strict);
}

/* The text before the % of a pattern such as 'abc%', or NULL. */
static struct sql_expr *prefix_of(struct sql_unit *unit, const struct sql_expr *pattern) {
    if (pattern->op != SQL_VALUE || sql_kind_of(unit->values, pattern->value) != SQL_TEXT) {
        return NULL;
    }
    const char *text = sql_text_of(unit->values, pattern->value);
    size_t length = strcspn(text, "%_\\");
    return length > 0 && strcmp(text + length, "%") == 0 ? sql_constant(unit, sql_text(unit->values, text, length))
                                                         : NULL;
}

/* `WHERE active` is `active = true`. MySQL's flags are integers, so it has a value only for `NOT active`. */
static bool bound_of_flag(struct sql_unit *unit, const struct sql_source *source, struct sql_bound *bound) {
    bool is_negated = bound->condition->op == SQL_NOT;
    const struct sql_expr *flag = is_negated ? bound->condition->args.items[0] : bound->condition;
    bound->op = SQL_EQ;
    bound->column = column_of(flag, source);
    sql_push(unit->arena, &bound->args, sql_constant(unit, !is_negated));
    bool is_zero = is_negated && sql_is_innodb(unit->dialect) && flag->type.kind == SQL_INTEGER;
    return bound->column >= 0 && (flag->type.kind == SQL_BOOLEAN || is_zero);
}

/* In `name = BINARY 'a'`, an index that ignores case finds too many rows. */
static bool mixes_cases(const struct sql_unit *unit, const struct sql_expr *condition) {
    bool mixes = false;
    for (size_t i = 1; i < condition->args.count; i++) {
        const struct sql_expr *a = condition->args.items[0], *b = condition->args.items[i];
        mixes |= a->type.kind == SQL_TEXT && b->type.kind == SQL_TEXT && a->type.keeps_case != b->type.keeps_case;
    }
    return mixes && sql_is_innodb(unit->dialect);
}

bool sql_bound_of(struct sql_unit *unit, struct sql_expr *condition, const struct sql_source *source,
                  struct sql_bound *bound) {
    enum sql_operator op = condition->op;
    *bound = (struct sql_bound){.op = op, .condition = condition};
    bool compares = op == SQL_EQ || sql_operator_is_range(op);
    if (!compares && op != SQL_IS_NULL && op != SQL_IN && op != SQL_LIKE && op != SQL_IN_QUERY) {
        return bound_of_flag(unit, source, bound);
    }
    size_t side = compares && column_of(condition->args.items[0], source) < 0;
    const struct sql_expr *column = condition->args.items[side];
    bound->op = side == 1 ? sql_mirrored(op) : op;
    bound->column = column_of(column, source);
    bool fits = bound->column >= 0 && (op != SQL_IN_QUERY || gives_keys(unit, column, condition->query)) &&
                (op != SQL_LIKE || (column->type.kind == SQL_TEXT && column->type.labels == 0)) &&
                (!sql_operator_is_range(op) || column->type.keeps_case || !mixes_cases(unit, condition));
    for (size_t i = 0; i < condition->args.count && fits; i++) {
        if (i != side) {
            struct sql_expr *value =
                op == SQL_LIKE ? prefix_of(unit, condition->args.items[i]) : condition->args.items[i];
            fits = value != NULL && can_bound(unit, column, value, source);
            sql_push(unit->arena, &bound->args, value);
        }
    }
    return fits;
}

/* Whether a part of the condition between the ANDs sets the column equal to a constant. */
static bool fixes(struct sql_unit *unit, struct sql_expr *condition, const struct sql_source *source, int column,
                  struct sql_bound *bound) {
    if (condition->op != SQL_AND) {
        return sql_bound_of(unit, condition, source, bound) && bound->op == SQL_EQ && bound->column == column &&
               condition->uses == source->bit && !condition->waits;
    }
    bool found = false;
    for (size_t i = 0; i < condition->args.count && !found; i++) {
        found = fixes(unit, condition->args.items[i], source, column, bound);
    }
    return found;
}

/* The value that each choice of an OR gives to the column, as a bound of SQL_IN. Returns false if a choice gives none. */
static bool bound_of_choices(struct sql_unit *unit, struct sql_expr *choices, const struct sql_source *source,
                             int column, struct sql_bound *list) {
    *list = (struct sql_bound){.column = column, .op = SQL_IN, .condition = choices};
    struct sql_bound bound;
    for (size_t i = 0; i < choices->args.count && fixes(unit, choices->args.items[i], source, column, &bound); i++) {
        sql_push(unit->arena, &list->args, bound.args.items[0]);
    }
    return list->args.count == choices->args.count;
}

/* ---- The index of one loop ---- */

/* A partial index serves only if the query implies each of its conditions. */
static bool is_implied(struct sql_unit *unit, const struct sql_index *index, const struct sql_loop *loop) {
    struct sql_exprs needed = {0};
    sql_expr_split(unit->arena, index->where, &needed);
    for (size_t i = 0; i < needed.count; i++) {
        bool found = false;
        for (size_t k = 0; k < loop->conditions.count && !found; k++) {
            found = sql_simplify_implies(loop->conditions.items[k], needed.items[i], loop->source, unit->dialect);
        }
        if (!found) {
            return false;
        }
    }
    return true;
}

static bool is_named(const struct sql_index *index, const char *hint) {
    return sql_same_name(index->name, hint) || (index->primary && sql_same_name("primary", hint));
}

static bool can_use(struct sql_unit *unit, const struct sql_index *index, const struct sql_loop *loop) {
    const char *hint = loop->source->index_hint;
    return !index->is_internal && !index->is_pending && (hint == NULL || is_named(index, hint)) &&
           is_implied(unit, index, loop);
}

static bool is_equality(enum sql_operator op) { return op == SQL_EQ || op == SQL_IS_NULL || op == SQL_IN_QUERY; }

/* Tries to search the index for each choice of an OR, as in (a = 1 AND b = 2) OR (a = 3 AND b = 4). This replaces
 * the path's range if it fixes more columns. An equality outside the OR may supply a column that the choices lack. */
static void try_choices(struct sql_unit *unit, const struct sql_index *index, struct sql_expr *choices,
                        struct sql_loop *path) {
    struct sql_bounds keys = {0};
    for (size_t i = path->equal.count; i < index->declared; i++) {
        struct sql_bound bound;
        bool found = bound_of_choices(unit, choices, path->source, index->columns.items[i], &bound);
        for (size_t k = 0; k < path->conditions.count && keys.count > 0 && !found; k++) {
            found = fixes(unit, path->conditions.items[k], path->source, index->columns.items[i], &bound);
        }
        if (!found) {
            break;
        }
        sql_push(unit->arena, &keys, bound);
    }
    if (keys.count > (path->range.count > 0) + path->listed.count) {
        path->range = (struct sql_bounds){keys.items, 1, 1};
        path->listed = (struct sql_bounds){keys.items + 1, keys.count - 1, keys.count - 1};
    }
}

/* Whether the loop searches a list of whole keys of a unique index. */
static bool lists_keys(const struct sql_loop *loop) {
    bool found = loop->index != NULL && loop->range.count > 0 && loop->range.items[0].op == SQL_IN &&
                 loop->index->unique && loop->equal.count + 1 + loop->listed.count == loop->index->declared;
    for (size_t i = 0; i < loop->equal.count; i++) {
        found &= loop->equal.items[i].op != SQL_IS_NULL;
    }
    return found;
}

/* Fills the way, the index and the bounds of `path`, and returns its score. 0: the index is of no use. */
static size_t try_index(struct sql_unit *unit, struct sql_index *index, const struct sql_bounds *bounds,
                        struct sql_loop *path) {
    bool has_null = false;
    for (size_t i = 0; i < sql_searched_width(index, unit->dialect) && path->equal.count == i; i++) {
        path->range = (struct sql_bounds){0};
        for (size_t k = 0; k < bounds->count && path->equal.count == i; k++) {
            struct sql_bound bound = bounds->items[k];
            if (bound.column == index->columns.items[i] && is_equality(bound.op)) {
                sql_push(unit->arena, &path->equal, bound);
                path->range.count = 0;
                has_null |= bound.op == SQL_IS_NULL;
            } else if (bound.column == index->columns.items[i]) {
                sql_push(unit->arena, &path->range, bound);
            }
        }
    }
    path->index = index;
    if (index->unique && path->equal.count == index->declared && !has_null) {
        path->way = SQL_BY_KEY;
        return SIZE_MAX - !index->primary;
    }
    for (size_t i = 0; i < path->conditions.count; i++) {
        if (path->conditions.items[i]->op == SQL_OR) {
            try_choices(unit, index, path->conditions.items[i], path);
        }
    }
    size_t score = (path->equal.count + path->listed.count) * 4 + (path->range.count > 0 ? 2 : 0);
    path->way = score > 0 ? SQL_BY_RANGE : SQL_BY_ORDER;
    if (lists_keys(path) && (unit->dialect == SQL_POSTGRES || sql_is_innodb(unit->dialect))) {
        return SIZE_MAX / 2 + score + index->primary;
    }
    return score + (score == 0 && (index->where != NULL || path->source->index_hint != NULL));
}

static bool answers(const struct sql_bounds *bounds, const struct sql_expr *condition) {
    for (size_t i = 0; i < bounds->count; i++) {
        if (bounds->items[i].condition == condition) {
            return true;
        }
    }
    return false;
}

/* Sets loop->rival to another index that a real server might prefer, depending on its data. An index is a rival if
 * its first column has a bound that the chosen index does not use. The index of the rows is also a rival for a range
 * that both can use, because it is cheap to scan. */
static void find_rival(struct sql_loop *loop, const struct sql_bounds *bounds) {
    const struct sql_relation *relation = loop->source->relation;
    if (relation == NULL || loop->way != SQL_BY_RANGE || lists_keys(loop) || loop->source->index_hint != NULL) {
        return;
    }
    for (size_t i = 0; i < relation->indexes.count * bounds->count && loop->rival == NULL; i++) {
        struct sql_index *index = relation->indexes.items[i / bounds->count];
        const struct sql_bound *bound = &bounds->items[i % bounds->count];
        bool is_answered = answers(&loop->equal, bound->condition) ||
                           (answers(&loop->range, bound->condition) && !sql_holds_rows(index));
        if (index != loop->index && !index->is_pending && index->where == NULL &&
            index->columns.items[0] == bound->column && !is_answered) {
            loop->rival = index;
        }
    }
}

static void choose_index(struct sql_unit *unit, struct sql_loop *loop) {
    const struct sql_source *source = loop->source;
    const struct sql_loop plain = *loop;
    struct sql_bounds bounds = {0};
    for (size_t i = 0; i < loop->conditions.count && source->relation != NULL; i++) {
        struct sql_bound bound;
        if (sql_bound_of(unit, loop->conditions.items[i], source, &bound)) {
            sql_push(unit->arena, &bounds, bound);
        }
    }
    size_t best = 0;
    for (size_t i = 0; source->relation != NULL && i < source->relation->indexes.count; i++) {
        struct sql_index *index = source->relation->indexes.items[i];
        struct sql_loop path = plain;
        size_t score = can_use(unit, index, loop) ? try_index(unit, index, &bounds, &path) : 0;
        if (score > best) {
            best = score;
            *loop = path;
        }
    }
    CHECK((loop->index == NULL) == (loop->way == SQL_BY_ALL));
    CHECK(loop->way != SQL_BY_KEY || (loop->index->unique && loop->range.count == 0));
    find_rival(loop, &bounds);
    if (best == 0 && source->index_hint != NULL && source->index_hint[0] != 0) {
        sql_refuse(unit->mistake, source->place, "%s has no index %s that this statement can use", source->alias,
                   source->index_hint);
    }
    for (size_t i = 0; i < loop->conditions.count; i++) {
        struct sql_expr *condition = loop->conditions.items[i];
        /* The range of LIKE 'a %' also holds 'a', if the collation ignores blanks at the end. */
        bool is_wider = condition->op == SQL_LIKE && sql_ignores_case(unit->dialect);
        if (condition->op == SQL_OR || is_wider || mixes_cases(unit, condition) ||
            (!answers(&loop->equal, condition) && !answers(&loop->range, condition))) {
            sql_push(unit->arena, &loop->filters, condition);
        }
    }
}

bool sql_plan_covers(const struct sql_index *index, const struct sql_source *source) {
    for (size_t i = 0; i < source->relation->columns.count; i++) {
        if (source->is_read[i] && !sql_numbers_have(&index->columns, index->columns.count, (int)i)) {
            return false;
        }
    }
    return true;
}

struct sql_index *sql_plan_covering(const struct sql_source *source) {
    const struct sql_relation *relation = source->relation;
    for (size_t i = 1; source->home->verb == SQL_SELECT && source->index_hint == NULL && i < relation->indexes.count;
         i++) {
        if (!relation->indexes.items[i]->is_pending && sql_plan_covers(relation->indexes.items[i], source)) {
            return relation->indexes.items[i];
        }
    }
    return NULL;
}

/* ---- Conditions for which only a server has a plan ---- */

/* Whether a bound on the column would narrow the search, or offer an index to a search without equalities. */
static bool is_open(const struct sql_loop *loop, int column) {
    bool is_list = loop->range.count > 0 && loop->range.items[0].op == SQL_IN, found = false;
    size_t fixed = loop->equal.count + is_list + loop->listed.count;
    for (size_t i = 0; i < loop->source->relation->indexes.count; i++) {
        const struct sql_index *index = loop->source->relation->indexes.items[i];
        size_t next = index == loop->index ? fixed : 0;
        found |= !index->is_pending && next == fixed && next < index->declared && index->columns.items[next] == column;
    }
    return found;
}

static bool may_bound(const struct sql_loop *loop, const struct sql_expr *test, enum sql_dialect dialect) {
    bool is_logical = sql_operator_is_logical(test->op);
    if (test->op == SQL_REGISTER) { /* MySQL reads `WHERE flag` as `flag <> 0` */
        return is_open(loop, column_of(test, loop->source));
    }
    bool is_negative = test->op == SQL_NE || (test->op == SQL_NOT && test->args.items[0]->op == SQL_IN);
    if ((is_negative && dialect == SQL_POSTGRES) ||
        (!is_logical && (!sql_operator_is_predicate(test->op) || test->op == SQL_ILIKE))) {
        return false;
    }
    bool all = test->op == SQL_OR && !answers(&loop->range, test), found = all;
    for (size_t i = 0; i < test->args.count && found == all; i++) {
        const struct sql_expr *conjunct = test->args.items[i];
        bool is_parameter = all && conjunct->uses == 0 && !conjunct->waits; /* as in `:id IS NULL OR id = :id` */
        found = is_logical ? is_parameter || may_bound(loop, conjunct, dialect)
                           : is_open(loop, column_of(conjunct, loop->source));
    }
    return found;
}

bool sql_loop_is_doubtful(const struct sql_loop *loop, enum sql_dialect dialect) {
    bool found = false;
    for (size_t i = 0; i < loop->conditions.count && loop->source->relation != NULL && loop->way != SQL_BY_KEY; i++) {
        const struct sql_expr *test = loop->conditions.items[i];
        bool is_flag = test->op == SQL_REGISTER && dialect == SQL_MYSQL;
        found |= (test->op == SQL_OR || test->op == SQL_NOT || test->op == SQL_NE || is_flag) && test->uses != 0 &&
                 !answers(&loop->equal, test) && may_bound(loop, test, dialect);
    }
    return found;
}

/* ---- The order ---- */

static bool is_fixed(const struct sql_loop *loop, int column) {
    for (size_t i = 0; i < loop->equal.count; i++) {
        if (loop->equal.items[i].column == column && loop->equal.items[i].op != SQL_IN_QUERY) {
            return true;
        }
    }
    return false;
}

/* Whether the index descends in one of the columns from `first` up to `end` - 1. */
static bool has_descending(const struct sql_index *index, size_t first, size_t end) {
    return (index->descending & ((UINT64_C(1) << end) - 1)) >> first != 0;
}

/* If the index gives the order, the loop takes it. In InnoDB, each index ends with the key of the rows. */
static bool take_order(const struct sql_unit *unit, struct sql_loop *loop, struct sql_index *index,
                       const struct sql_orders *order) {
    size_t at = loop->equal.count, width = sql_is_innodb(unit->dialect) ? index->columns.count : index->declared;
    if (unit->dialect == SQL_POSTGRES && sql_loop_has_keys(loop)) { /* a bitmap scan */
        return false;
    }
    for (size_t i = 0; i < loop->equal.count; i++) { /* the values of a subquery come in their own order */
        if (loop->equal.items[i].op == SQL_IN_QUERY) {
            return false;
        }
    }
    bool backwards = false, may_mix = sql_is_innodb(unit->dialect) || index->descending != 0;
    for (size_t i = 0; i < order->count; i++) {
        const struct sql_order *key = &order->items[i];
        int column = column_of(key->expr, loop->source);
        bool moves_nulls = sql_nulls_last(unit->dialect) != key->descending ? key->nulls_first : key->nulls_last;
        if (moves_nulls || (!may_mix && key->descending != order->items[0].descending)) {
            return false;
        }
        if (is_fixed(loop, column)) {
            continue;
        }
        if (at == width || index->columns.items[at] != column ||
            (at > loop->equal.count && backwards != (key->descending != sql_descends(index, at)))) {
            return false;
        }
        backwards = key->descending != sql_descends(index, at++);
    }
    /* MySQL cannot read a range of descending columns backwards. In a change, an equality is a range too. */
    bool is_range = loop->range.count > 0 || (loop->equal.count > 0 && loop->source == loop->source->home->target);
    if (unit->dialect == SQL_MYSQL && backwards && is_range && has_descending(index, loop->equal.count, at)) {
        return false;
    }
    loop->way = loop->index != NULL ? loop->way : SQL_BY_ORDER;
    loop->index = index;
    loop->backwards = backwards;
    return true;
}

/* Whether the loop could search the index with the same equalities. */
static bool has_same_start(const struct sql_loop *loop, const struct sql_index *index) {
    bool is_same = loop->way == SQL_BY_RANGE && loop->range.count == 0 && loop->equal.count <= index->declared;
    for (size_t i = 0; is_same && i < loop->equal.count; i++) {
        is_same = index->columns.items[i] == loop->equal.items[i].column;
    }
    return is_same;
}

/* MySQL and MariaDB read min or max from the end of an index only if constants bound the search, and no other
 * condition remains. Otherwise they read, and lock, all matching rows. */
static bool can_take_end(const struct sql_unit *unit, const struct sql_query *query, const struct sql_loop *loop) {
    if (!sql_is_innodb(unit->dialect)) {
        return true;
    }
    for (size_t i = 0; i < loop->range.count; i++) {
        if (!sql_operator_is_range(loop->range.items[i].op)) {
            return false;
        }
    }
    return query->outer == 0 && loop->filters.count == 0;
}

static void choose_order(struct sql_unit *unit, struct sql_plan *plan) {
    const struct sql_query *query = plan->query;
    struct sql_loop *loop = plan->loops.items[0];
    const struct sql_relation *relation = loop->source->relation;
    const struct sql_expr *call = query->aggregates.count == 1 ? query->aggregates.items[0] : NULL;
    bool is_extreme = call != NULL && query->group.count == 0 && plan->loops.count == 1 &&
                      can_take_end(unit, query, loop) &&
                      (strcmp(call->name, "min") == 0 || strcmp(call->name, "max") == 0);
    struct sql_orders order = query->order;
    if (is_extreme) {
        order = (struct sql_orders){0};
        struct sql_order key = {.expr = call->args.items[0], .descending = strcmp(call->name, "max") == 0};
        sql_push(unit->arena, &order, key);
    }
    bool is_given = false, can_be_given = relation != NULL && order.count > 0 && query->group.count == 0;
    bool may_switch = unit->dialect == SQL_POSTGRES || (sql_is_innodb(unit->dialect) && query->verb == SQL_SELECT);
    struct sql_index *first = loop->index;
    for (size_t i = 0; can_be_given && !is_given && i <= relation->indexes.count; i++) {
        struct sql_index *index = i == 0 ? loop->index : relation->indexes.items[i - 1];
        bool is_free = index != NULL && (loop->index == NULL || (may_switch && has_same_start(loop, index)));
        is_given = (i == 0 ? index != NULL : is_free && can_use(unit, index, loop)) &&
                   !(is_extreme && sql_is_innodb(unit->dialect) && has_descending(index, 0, loop->equal.count + 1)) &&
                   take_order(unit, loop, index, &order);
    }
    if (first != NULL && first != loop->index) { /* InnoDB may keep the first index, and sort */
        loop->rival = sql_is_innodb(unit->dialect) ? first : NULL;
    }
    loop->extreme = is_extreme && is_given;
    plan->sorts = !is_extreme && !is_given && order.count > 0;
    bool may_stop =
        can_be_given && plan->sorts && query->limit != NULL && loop->way == SQL_BY_RANGE && !lists_keys(loop);
    for (size_t i = 0; may_stop && loop->rival == NULL && i < relation->indexes.count; i++) {
        struct sql_index *index = relation->indexes.items[i];
        struct sql_loop ordered = {.source = loop->source};
        if (index != loop->index && can_use(unit, index, loop) && take_order(unit, &ordered, index, &order)) {
            loop->rival = index;
        }
    }
}

/* ---- The whole plan ---- */

/* Moves the conditions that need none of the `later` sources to `ready`. */
static void take_ready(struct sql_unit *unit, struct sql_exprs *pending, uint64_t later, struct sql_exprs *ready) {
    size_t kept = 0;
    for (size_t i = 0; i < pending->count; i++) {
        struct sql_expr *condition = pending->items[i];
        if ((condition->uses & later) == 0) {
            sql_push(unit->arena, ready, condition);
        } else {
            pending->items[kept++] = condition;
        }
    }
    pending->count = kept;
}

struct sql_plan *sql_plan_new(struct sql_unit *unit, struct sql_query *query, const struct sql_sources *sources,
                              const struct sql_exprs *conditions) {
    struct sql_plan *plan = sql_arena_new(unit->arena, 1, sizeof *plan);
    *plan = (struct sql_plan){.query = query, .order = query->order};
    struct sql_exprs pending = {0};
    uint64_t later = 0;
    for (size_t i = 0; i < 2 * sources->count; i++) {
        struct sql_source *source = sources->items[i < sources->count ? i : i - sources->count];
        if ((source->query != NULL && !source->left) == (i < sources->count)) {
            struct sql_loop *loop = sql_arena_new(unit->arena, 1, sizeof *loop);
            *loop = (struct sql_loop){.source = source, .join = source->left ? SQL_LEFT : SQL_INNER};
            sql_expr_split(unit->arena, source->on, source->left ? &loop->conditions : &pending);
            sql_push(unit->arena, &plan->loops, loop);
            later |= source->bit;
        }
    }
    for (size_t i = 0; i < conditions->count; i++) {
        sql_simplify_fold(unit, conditions->items[i], &pending);
    }
    for (size_t i = 0; i < plan->loops.count; i++) {
        struct sql_loop *loop = plan->loops.items[i];
        later &= ~loop->source->bit;
        take_ready(unit, &pending, later, loop->source->left ? &loop->after : &loop->conditions);
        sql_simplify_push_down(unit, loop);
        choose_index(unit, loop);
    }
    if (plan->loops.count > 0) {
        CHECK(pending.count == 0); /* each condition belongs to a loop */
        choose_order(unit, plan);
    }
    plan->before = pending;
    return plan;
}
