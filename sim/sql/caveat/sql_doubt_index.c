/* sql_doubt_index.c - where a server may search a table through another index, or through none (sql_doubt.h). */
#include <string.h>

#include "sim/sql/caveat/sql_doubt.h"
#include "sim/sql/compile/sql_row.h"

static bool innodb_locks_path(const struct sql_doubt *doubt) {
    return sql_is_innodb(doubt->dialect) && sql_doubt_locks_path(doubt);
}

/* Whether the search reads a range of an index that neither a hint nor ORDER BY asks for. */
static bool is_free_range(const struct sql_doubt *doubt) {
    return doubt->loop->way == SQL_BY_RANGE && doubt->source->index_hint == NULL && doubt->query->order.count == 0;
}

static bool has_needed_columns(const struct sql_index *index, const struct sql_source *source) {
    return sql_holds_rows(index) || sql_plan_covers(index, source);
}

static void add_unused_index(const struct sql_doubt *doubt, struct text *out) {
    if (sql_loop_is_doubtful(doubt->loop, doubt->dialect) && !sql_doubt_is_narrow(doubt)) {
        text_add(out,
                 "ccsim uses no index for an OR, NOT or <>. The server may use one, and lock less or in another order");
    }
}

/* An index that the server may prefer to the chosen one, or NULL. A SELECT in InnoDB prefers an index with the same
 * first column if that index has all needed columns. */
static const struct sql_index *rival_of(const struct sql_doubt *doubt) {
    const struct sql_loop *loop = doubt->loop;
    if (loop->rival != NULL) {
        return loop->rival;
    }
    bool is_innodb_select = sql_is_innodb(doubt->dialect) && doubt->query->verb == SQL_SELECT;
    if (!is_innodb_select || !is_free_range(doubt) || has_needed_columns(loop->index, doubt->source)) {
        return NULL;
    }

    const struct sql_relation *relation = doubt->source->relation;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        bool begins_alike = index->columns.items[0] == loop->index->columns.items[0];
        if (!index->is_pending && begins_alike && has_needed_columns(index, doubt->source)) {
            return index;
        }
    }
    return NULL;
}

/* InnoDB can intersect two indexes whose columns are all fixed, because their entries then have the same order.
 * A merge locks entries and rows in turns, so even statements that match different rows can deadlock. */
static void add_index_merge(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *chosen = doubt->loop->index;
    bool is_unhinted_range = doubt->loop->way == SQL_BY_RANGE && doubt->source->index_hint == NULL;
    if (!innodb_locks_path(doubt) || !is_unhinted_range || !sql_doubt_fixes_index(doubt->loop, chosen)) {
        return;
    }

    if (doubt->query->verb == SQL_SELECT && sql_doubt_is_narrow(doubt)) {
        return; /* unlike a change, a SELECT can take the cheaper lookup in one index */
    }

    const struct sql_relation *relation = chosen->relation;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *other = relation->indexes.items[i];
        /* Collect the columns that only the other index has. `declared` counts the columns that its definition
         * names. */
        SCOPED_TEXT(extra_columns);
        for (size_t k = 0; k < other->declared; k++) {
            if (!sql_numbers_have(&chosen->columns, chosen->declared, other->columns.items[k])) {
                text_add(&extra_columns, ", %s", relation->columns.items[other->columns.items[k]].name);
            }
        }

        if (extra_columns.length > 0 && sql_doubt_fixes_index(doubt->loop, other)) {
            text_add(out,
                     "ccsim uses the index %s. The server may prefer %s, as with FORCE INDEX (%s), or merge both "
                     "indexes, which can deadlock. To avoid that, add an index on (",
                     chosen->name, other->name, other->name);
            for (size_t k = 0; k < chosen->declared; k++) {
                text_add(out, "%s%s", text_separator(k, chosen->declared, ", "),
                         relation->columns.items[chosen->columns.items[k]].name);
            }
            text_add(out, "%s)", extra_columns.bytes);
            return;
        }
    }
}

static void add_rival(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *rival = rival_of(doubt);
    if (rival != NULL && sql_doubt_locks_path(doubt) && !sql_doubt_is_narrow(doubt)) {
        sql_doubt_add_rival(doubt, rival, out);
    }
}

/* Whether `rows` is at least a quarter of the table's size. */
static bool is_much(const struct sql_doubt *doubt, size_t rows) { return 4 * rows >= sql_doubt_table_rows(doubt); }

/* Whether the search reads so much of its secondary index that the server may prefer a scan. */
static bool is_wide(const struct sql_doubt *doubt) {
    enum { MANY_ROWS = 8 };
    const struct sql_loop *loop = doubt->loop;
    bool has_limit = doubt->query->limit != NULL;
    size_t rows = doubt->sample->rows;

    if (loop->way == SQL_BY_ORDER) {
        bool is_min_or_max = loop->extreme;
        if (is_min_or_max || sql_plan_covers(loop->index, doubt->source)) {
            return false;
        }
        bool finds_large_share = rows > 1 && is_much(doubt, rows);
        return !has_limit || finds_large_share;
    }

    if (loop->way != SQL_BY_RANGE || has_limit) {
        return false;
    }
    bool has_one_bound_only =
        loop->equal.count == 0 && loop->range.count == 1 && sql_operator_is_range(loop->range.items[0].op);
    bool finds_large_share = rows >= MANY_ROWS && is_much(doubt, rows);
    return has_one_bound_only || finds_large_share;
}

static void add_wide_range(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *index = doubt->loop->index;
    if (index == NULL || sql_holds_rows(index) || doubt->source->index_hint != NULL) {
        return;
    }
    if (innodb_locks_path(doubt) && is_wide(doubt) && !sql_doubt_is_narrow(doubt)) {
        sql_doubt_add_scan(doubt, out);
    }
}

/* InnoDB prefers all of a small index that covers the query to a large part of the primary key. */
static void add_covering_scan(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    bool is_primary_range = loop->way == SQL_BY_RANGE && loop->range.count > 0 && sql_holds_rows(loop->index);
    if (!innodb_locks_path(doubt) || !is_primary_range || doubt->query->order.count > 0) {
        return;
    }

    const struct sql_index *index = sql_plan_covering(doubt->source);
    size_t rows = sql_loop_searches_list(loop) ? loop->range.items[0].args.count : doubt->sample->rows;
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
static bool follows_stored_order(const struct sql_loop *loop) {
    const struct sql_index *index = loop->index;
    if (loop->equal.count == index->declared) {
        return true;
    }
    if (!index->primary) {
        return false;
    }
    int first_free_column = index->columns.items[loop->equal.count];
    return loop->source->relation->columns.items[first_free_column].type.kind == SQL_INTEGER;
}

static bool may_differ_from_heap_order(const struct sql_doubt *doubt) {
    const struct sql_loop *loop = doubt->loop;
    bool has_limit = doubt->query->limit != NULL;
    if (follows_stored_order(loop)) {
        return has_limit && follows_move(doubt);
    }
    if (sql_loop_searches_list(loop)) {
        return loop->range.items[0].args.count > 1;
    }
    return has_limit || doubt->sample->rows > 1;
}

static void add_heap_order(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    if (doubt->dialect != SQL_POSTGRES || !sql_doubt_locks_rows(doubt)) {
        return;
    }

    if (is_free_range(doubt) && !sql_loop_has_keys(loop) && may_differ_from_heap_order(doubt)) {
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
    if (loop->way == SQL_BY_KEY) {
        return;
    }

    const struct sql_relation *relation = doubt->source->relation;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (!index->moves_nulls) {
            continue;
        }

        bool returns_in_index_order =
            index == loop->index && loop->equal.count < index->declared && doubt->query->order.count == 0;
        bool may_stop_early = doubt->query->limit != NULL && sorts_by(doubt, index) && sql_doubt_locks_path(doubt);
        if (returns_in_index_order || may_stop_early) {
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

    for (size_t i = 0; i < expr->args.count; i++) {
        if (has_long_text(values, expr->args.items[i], length)) {
            return true;
        }
    }
    bool is_text = expr->op == SQL_VALUE && sql_kind_of(values, expr->value) == SQL_TEXT;
    return is_text && (int64_t)strlen(sql_text_of(values, expr->value)) >= length;
}

/* Warns about an index such as KEY (path(3)), whose `prefix` is 3. The model indexes the whole column. */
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
        if (has_long_text(&doubt->evidence->server->script->values, doubt->loop->conditions.items[i], index->prefix)) {
            text_add(out, "ccsim ignores that the index %s has only a prefix of its column. ", index->name);
            text_add(out, "The server locks all rows that share the prefix");
            return;
        }
    }
}

sql_doubt_rule *const sql_doubt_index_rules[] = {add_prefix,        add_unused_index, add_moved_nulls,
                                                 add_index_merge,   add_rival,        add_wide_range,
                                                 add_covering_scan, add_heap_order,   NULL};
