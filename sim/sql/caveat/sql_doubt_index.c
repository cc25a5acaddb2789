/* sql_doubt_index.c - where a server may search a table through another index, or through none (sql_doubt.h). */
#include <string.h>

#include "sim/sql/caveat/sql_doubt.h"
#include "sim/sql/compile/sql_row.h"

static bool is_list(const struct sql_loop *loop) { return loop->range.count > 0 && loop->range.items[0].op == SQL_IN; }

static void add_unused_index(const struct sql_doubt *doubt, struct text *out) {
    if (sql_loop_is_doubtful(doubt->loop, doubt->dialect)) {
        text_add(out,
                 "ccsim uses no index for an OR, NOT or <>. The server may use one, and lock less or in another order");
    }
}

/* An index that the server may prefer to the chosen one, or NULL. A SELECT in InnoDB prefers an index with the same
 * first column if that index has all needed columns. */
static const struct sql_index *rival_of(const struct sql_doubt *doubt) {
    const struct sql_loop *loop = doubt->loop;
    const struct sql_relation *relation = doubt->source->relation;
    bool fetches = sql_is_innodb(doubt->dialect) && doubt->query->verb == SQL_SELECT && loop->way == SQL_BY_RANGE &&
                   doubt->source->index_hint == NULL && doubt->query->order.count == 0 &&
                   !sql_holds_rows(loop->index) && !sql_plan_covers(loop->index, doubt->source);
    for (size_t i = 0; fetches && loop->rival == NULL && i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (!index->is_pending && index->columns.items[0] == loop->index->columns.items[0] &&
            (sql_holds_rows(index) || sql_plan_covers(index, doubt->source))) {
            return index;
        }
    }
    return loop->rival;
}

/* InnoDB can intersect two indexes whose columns are all fixed, because their entries then have the same order.
 * A merge locks entries and rows in turns, so even statements that match different rows can deadlock. */
static void add_index_merge(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *own = doubt->loop->index;
    if (!sql_is_innodb(doubt->dialect) || !sql_doubt_locks_path(doubt) || doubt->loop->way != SQL_BY_RANGE ||
        doubt->source->index_hint != NULL || !sql_doubt_fixes_index(doubt->loop, own)) {
        return;
    }

    const struct sql_relation *relation = own->relation;
    for (size_t i = 0; i < relation->indexes.count && out->length == 0; i++) {
        const struct sql_index *other = relation->indexes.items[i];
        SCOPED_TEXT(further);
        for (size_t k = 0; k < other->declared; k++) {
            if (!sql_numbers_have(&own->columns, own->declared, other->columns.items[k])) {
                text_add(&further, ", %s", relation->columns.items[other->columns.items[k]].name);
            }
        }

        if (further.length > 0 && sql_doubt_fixes_index(doubt->loop, other)) {
            text_add(out,
                     "ccsim uses the index %s. The server may prefer %s, as with FORCE INDEX (%s), or merge both "
                     "indexes, which can deadlock. To avoid that, add an index on (",
                     own->name, other->name, other->name);
            for (size_t k = 0; k < own->declared; k++) {
                text_add(out, "%s%s", k > 0 ? ", " : "", relation->columns.items[own->columns.items[k]].name);
            }
            text_add(out, "%s)", further.bytes);
        }
    }
}

static void add_rival(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *rival = rival_of(doubt);
    if (rival != NULL && sql_doubt_locks_path(doubt)) {
        sql_doubt_add_rival(doubt, rival, out);
    }
}

/* Whether `rows` is at least a quarter of the table's size. */
static bool is_much(const struct sql_doubt *doubt, size_t rows) { return 4 * rows >= sql_doubt_table_rows(doubt); }

static void add_wide_range(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    if (!sql_is_innodb(doubt->dialect) || !sql_doubt_locks_path(doubt) || loop->index == NULL ||
        sql_holds_rows(loop->index) || doubt->source->index_hint != NULL) {
        return;
    }
    bool has_limit = doubt->query->limit != NULL;
    bool is_open = loop->equal.count == 0 && loop->range.count == 1 && sql_operator_is_range(loop->range.items[0].op);
    enum { MANY_ROWS = 8 };
    size_t rows = doubt->sample->rows;
    bool may_sort = loop->way == SQL_BY_ORDER && !loop->extreme && !sql_plan_covers(loop->index, doubt->source) &&
                    (!has_limit || (rows > 1 && is_much(doubt, rows)));
    if (may_sort ||
        (loop->way == SQL_BY_RANGE && !has_limit && (is_open || (rows >= MANY_ROWS && is_much(doubt, rows))))) {
        sql_doubt_add_scan(doubt, out);
    }
}

/* InnoDB prefers all of a small index that covers the query to a large part of the primary key. */
static void add_covering_scan(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    if (!sql_is_innodb(doubt->dialect) || !sql_doubt_locks_path(doubt) || loop->way != SQL_BY_RANGE ||
        loop->range.count == 0 || !sql_holds_rows(loop->index) || doubt->query->order.count > 0) {
        return;
    }
    const struct sql_index *index = sql_plan_covering(doubt->source);
    size_t rows = is_list(loop) ? loop->range.items[0].args.count : doubt->sample->rows;
    if (index != NULL && rows > 1 && is_much(doubt, rows)) {
        text_add(
            out,
            "ccsim uses the primary key. In so small a table, the server may scan the index %s, and lock all rows. To see that plan, write ",
            index->name);
        sql_doubt_add_hint(doubt, index, out);
    }
}

/* Whether an earlier UPDATE has moved a row of the table, but not its entry in the loop's index. */
static bool follows_move(const struct sql_doubt *doubt) {
    for (const struct sql_sample *other = doubt->evidence->samples.items; other < doubt->sample; other++) {
        if (other->program == NULL || other->rows == 0) {
            continue;
        }
        const struct sql_query *query = other->program->query;
        if (query->verb == SQL_UPDATE && query->target->relation == doubt->source->relation &&
            !sql_query_may_change(query, doubt->loop->index->columns.items[0])) {
            return true;
        }
    }
    return false;
}

/* Rows are usually stored in the order of an integer primary key. Entries with equal values are in the stored order. */
static void add_heap_order(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    if (doubt->dialect != SQL_POSTGRES || !sql_doubt_locks_rows(doubt) || loop->way != SQL_BY_RANGE ||
        sql_loop_has_keys(loop) || doubt->source->index_hint != NULL || doubt->query->order.count > 0) {
        return;
    }
    bool has_limit = doubt->query->limit != NULL;
    bool has_several = is_list(loop) ? loop->range.items[0].args.count > 1 : has_limit || doubt->sample->rows > 1;
    bool is_stored_order =
        loop->equal.count == loop->index->declared ||
        (loop->index->primary &&
         doubt->source->relation->columns.items[loop->index->columns.items[loop->equal.count]].type.kind ==
             SQL_INTEGER);
    if (is_stored_order ? has_limit && follows_move(doubt) : has_several) {
        text_add(out, "ccsim locks the rows in the order of ");
        sql_doubt_add_index(loop->index, out);
        text_add(
            out,
            ". With a bitmap or sequential scan, the server locks them in their stored order. To see that plan, write ");
        sql_doubt_add_hint(doubt, NULL, out);
    }
}

static bool sorts_by(const struct sql_doubt *doubt, const struct sql_index *index) {
    const struct sql_orders *order = &doubt->query->order;
    for (size_t i = 0; i < order->count; i++) {
        const struct sql_expr *key = order->items[i].expr;
        if (key->source != doubt->source || !sql_numbers_have(&index->columns, index->declared, key->column)) {
            return false;
        }
    }
    return order->count > 0;
}

/* The model's indexes have their NULLs in the default place. Without ORDER BY, that changes which rows come first.
 * With ORDER BY, it changes whether the search can stop early, which only SIREAD locks show. */
static void add_moved_nulls(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    const struct sql_relation *relation = doubt->source->relation;
    for (size_t i = 0; i < relation->indexes.count && loop->way != SQL_BY_KEY; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        bool follows_index =
            index == loop->index && loop->equal.count < index->declared && doubt->query->order.count == 0;
        bool may_stop = doubt->query->limit != NULL && sorts_by(doubt, index) && sql_doubt_locks_path(doubt);
        if (index->moves_nulls && (follows_index || may_stop)) {
            text_add(out,
                     "ccsim ignores NULLS FIRST and NULLS LAST in the index %s. The server may read other rows, "
                     "and have other conflicts",
                     index->name);
            return;
        }
    }
}

/* Whether the expression has a text of at least this many bytes, or a variable that may hold one. */
static bool has_long_text(const struct sql_values *values, const struct sql_expr *expr, int64_t length) {
    if (expr->op == SQL_REGISTER && expr->source == NULL) {
        return true;
    }

    bool found = expr->op == SQL_VALUE && sql_kind_of(values, expr->value) == SQL_TEXT &&
                 (int64_t)strlen(sql_text_of(values, expr->value)) >= length;
    for (size_t i = 0; i < expr->args.count && !found; i++) {
        found = has_long_text(values, expr->args.items[i], length);
    }
    return found;
}

static void add_prefix(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *index = doubt->loop->index;
    if (index == NULL || index->prefix == 0 || !sql_doubt_locks_path(doubt)) {
        return;
    }
    if (doubt->loop->way == SQL_BY_ORDER) {
        text_add(out,
                 "ccsim takes the order from the index %s, which has only a prefix of its column. The server "
                 "locks and sorts all rows",
                 index->name);
        return;
    }

    for (size_t i = 0; i < doubt->loop->conditions.count; i++) {
        if (out->length == 0 &&
            has_long_text(&doubt->evidence->server->script->values, doubt->loop->conditions.items[i], index->prefix)) {
            text_add(out, "ccsim ignores that the index %s has only a prefix of its column. ", index->name);
            text_add(out, "The server locks all rows that share the prefix");
        }
    }
}

sql_doubt_rule *const sql_doubt_index_rules[] = {add_prefix,        add_unused_index, add_moved_nulls,
                                                 add_index_merge,   add_rival,        add_wide_range,
                                                 add_covering_scan, add_heap_order,   NULL};
