/* sql_doubt_optimizer.c - further ways in which MySQL and MariaDB may search one table (sql_doubt.h).
 *
 * Source: the locks of single statements, measured on MySQL 8.4 and MariaDB 10.11. */
#include <string.h>

#include "sim/sql/caveat/sql_doubt.h"

static bool is_indexed(const struct sql_doubt *doubt, const struct sql_expr *expr) {
    if (expr->source != doubt->source) {
        return false;
    }

    const struct sql_relation *relation = doubt->source->relation;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (!index->is_pending && sql_numbers_have(&index->columns, index->declared, expr->column)) {
            return true;
        }
    }
    return false;
}

static void add_extremes(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_query *query = doubt->query;
    if (doubt->loop->filters.count > 0 || query->group.count > 0) {
        return;
    }

    for (size_t i = 0; i < query->aggregates.count; i++) {
        const struct sql_expr *call = query->aggregates.items[i];
        bool is_extreme = strcmp(call->name, "min") == 0 || strcmp(call->name, "max") == 0;
        if (!is_extreme || !is_indexed(doubt, call->args.items[0])) {
            continue;
        }
        bool is_fixed_by_search = sql_doubt_uses_key(doubt->loop, call->args.items[0]);
        if (query->aggregates.count > 1 || is_fixed_by_search) {
            text_add(
                out,
                "the server may take MIN and MAX from the ends of an index, and lock other rows than ccsim's plan");
            return;
        }
    }
}

static void add_groups(const struct sql_doubt *doubt, struct text *out) {
    if (doubt->loop->way == SQL_BY_KEY) {
        return;
    }

    const struct sql_query *query = doubt->query;
    bool groups = query->group.count > 0 && is_indexed(doubt, query->group.items[0]);
    bool is_distinct = query->distinct && is_indexed(doubt, query->items.items[0].expr);
    for (size_t i = 0; i < query->aggregates.count; i++) {
        const struct sql_expr *call = query->aggregates.items[i];
        is_distinct |= call->distinct && is_indexed(doubt, call->args.items[0]);
    }

    if (groups || is_distinct) {
        text_add(out,
                 "ccsim's plan uses no index for GROUP BY or DISTINCT. The server may use one, and lock fewer rows");
    }
}

/* MySQL can search the later columns of a covering index once for each value of the earlier ones. */
static void add_skip_scan(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *index = sql_plan_covering(doubt->source);
    if (index == NULL || index->declared < 2 || doubt->loop->way == SQL_BY_KEY) {
        return;
    }

    if (doubt->dialect == SQL_MYSQL && doubt->loop->filters.count > 0 && doubt->loop->range.count == 0) {
        text_add(out, "the server may skip parts of the index %s, and lock fewer rows than ccsim's plan", index->name);
    }
}

/* Whether a scan of the table may be cheaper than the search of the secondary index. */
static bool may_read_much(const struct sql_doubt *doubt) {
    /* A scan wins at about an eighth of the rows. Against an index that only gives the order, it wins much earlier. */
    enum { RANGE_COST_FACTOR = 8, ORDER_COST_FACTOR = 200, FEW_ROWS = 4, TINY_TABLE_ROWS = 20 };
    const struct sql_loop *loop = doubt->loop;
    const struct sql_query *query = doubt->query;
    size_t rows = doubt->sample->rows;
    size_t table_rows = sql_doubt_table_rows(doubt);
    if (loop->way == SQL_BY_ORDER) {
        return (rows + 1) * ORDER_COST_FACTOR > table_rows;
    }

    if (loop->way != SQL_BY_RANGE) {
        return false;
    }

    /* MySQL keeps to an index for equalities. MariaDB does so in a tiny table. */
    bool keeps_to_index = doubt->dialect == SQL_MYSQL || table_rows <= TINY_TABLE_ROWS;
    bool has_only_equalities = loop->range.count == 0;
    if (has_only_equalities && keeps_to_index) {
        return false;
    }

    bool sorts = sql_doubt_plan(doubt) != NULL && sql_doubt_plan(doubt)->sorts;
    bool limits_after_sort = query->limit != NULL && sorts;
    if (limits_after_sort || query->aggregates.count > 0) {
        return true; /* the result does not show how many rows the search has read */
    }
    return rows >= FEW_ROWS && rows * RANGE_COST_FACTOR > table_rows;
}

static void add_table_scan(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *index = doubt->loop->index;
    bool is_secondary = index != NULL && !sql_holds_rows(index);
    if (!is_secondary || doubt->source->index_hint != NULL || doubt->loop->extreme) {
        return;
    }

    bool fetches_rows = doubt->query->target == doubt->source || !sql_plan_covers(index, doubt->source);
    if (fetches_rows && may_read_much(doubt)) {
        sql_doubt_add_scan(doubt, out);
    }
}

static void add_missing_minimum(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    bool is_lenient = doubt->sample->level < LEVEL_RR && sql_doubt_locks_rows(doubt);
    bool seeks_minimum = loop->extreme && loop->way == SQL_BY_RANGE && !loop->backwards;
    if (is_lenient && seeks_minimum) {
        text_add(out, "if MIN finds no row, the server's plan keeps a lock on the next row");
    }
}

/* MariaDB extends a secondary index with the primary key, and may prefer it to the primary key itself. */
static void add_extended_key(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    bool changes_by_key = doubt->query->target == doubt->source && loop->index != NULL && sql_holds_rows(loop->index);
    bool may_use_other_index = doubt->source->index_hint == NULL && loop->filters.count > 0;
    if (doubt->dialect != SQL_MARIADB || !changes_by_key || !may_use_other_index) {
        return;
    }

    const struct sql_relation *relation = doubt->source->relation;
    for (size_t i = 1; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (!index->unique && sql_doubt_fixes_index(loop, index)) {
            sql_doubt_add_rival(doubt, index, out);
            return;
        }
    }
}

static void add_sorted_rows(const struct sql_doubt *doubt, struct text *out) {
    bool scans_index = doubt->loop->way == SQL_BY_ALL && sql_plan_covering(doubt->source) != NULL;
    if (doubt->dialect == SQL_MARIADB && scans_index && doubt->query->order.count > 0) {
        text_add(out, "ccsim scans an index of %s. To sort, the server may scan the rows. To see that plan, write ",
                 doubt->source->relation->name);
        sql_doubt_add_hint(doubt, NULL, out);
    }
}

sql_doubt_rule *const sql_doubt_optimizer_rules[] = {
    add_extremes,   add_missing_minimum, add_groups,      add_skip_scan,
    add_table_scan, add_extended_key,    add_sorted_rows, NULL};
