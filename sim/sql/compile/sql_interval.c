/* sql_interval.c - emits the code that turns the bounds of a loop into cursors (sql_plan.h).
 *
 * A plan knows only the expressions of its bounds. Their values may come from variables or from an outer row, so the
 * keys are computed when the program runs. The equalities give a range of keys, and each further bound narrows it.
 * An IN list gives one such *interval* for each distinct value. The values are searched in the order of the index,
 * not as written, which decides the order of the locks. */
#include "sim/core/base/assertion.h"
#include "sim/sql/compile/sql_clause.h"
#include "sim/sql/compile/sql_select.h"
#include "sim/sql/key/sql_key.h"

/* In these instructions, a is the cursor, and the c values begin at register b. */
static bool run_prefix(struct sql_frame *frame, const struct sql_op *op) {
    const int64_t *prefix = frame->registers + op->b;
    bool has_integer_keys = op->d != 0;
    struct sql_range range;
    if (has_integer_keys && sql_is_integer(*prefix) && *prefix != INT64_MAX) {
        range = (struct sql_range){.first = *prefix, .last = *prefix, .on_first = true, .on_last = true};
    } else {
        range = sql_key_prefix(frame->values, op->subject, prefix, (size_t)op->c);
    }

    int64_t *cursor = frame->registers + op->a;
    cursor[SQL_FIRST] = range.first;
    cursor[SQL_LAST] = range.last;
    cursor[SQL_ON_FIRST] = range.on_first;
    cursor[SQL_ON_LAST] = range.on_last;
    cursor[SQL_CONTINUES] = 0;
    return true;
}

/* Narrows the cursor in the registers from op->a on by one bound on the index op->subject. The bound has the
 * operator op->d, and op->c values from register op->b on. Returns true, so the instruction never jumps. */
static bool run_narrow(struct sql_frame *frame, const struct sql_op *op) {
    struct sql_range range =
        sql_key_bound(frame->values, op->subject, frame->registers + op->b, (size_t)op->c, (enum sql_operator)op->d);
    int64_t *cursor = frame->registers + op->a;

    /* The tighter bound wins at each end. on_first and on_last say that the bound names exactly that key. */
    if (range.first > cursor[SQL_FIRST]) {
        cursor[SQL_FIRST] = range.first;
        cursor[SQL_ON_FIRST] = range.on_first;
    } else if (range.first == cursor[SQL_FIRST] && range.on_first) {
        cursor[SQL_ON_FIRST] = 1;
    }

    if (range.last < cursor[SQL_LAST]) {
        cursor[SQL_LAST] = range.last;
        cursor[SQL_ON_LAST] = range.on_last;
    } else if (range.last == cursor[SQL_LAST] && range.on_last) {
        cursor[SQL_ON_LAST] = 1;
    }
    return true;
}

/* Emits run_narrow. The value of the bound must be in the register that follows the interval's prefix. */
static void narrow(struct sql_unit *unit, struct sql_index *index, const struct sql_interval *interval,
                   enum sql_operator op) {
    sql_emit(unit, (struct sql_op){.code = SQL_OP_FUNCTION,
                                   .run = run_narrow,
                                   .a = interval->cursor,
                                   .b = interval->prefix,
                                   .c = interval->width + 1,
                                   .d = (int)op,
                                   .subject = index,
                                   .clause = sql_clause_of_index(unit, "search", index)});
}

int sql_cursor_new(struct sql_unit *unit, struct sql_index *index, int prefix, int width, bool skips_null) {
    int cursor = sql_registers(unit, SQL_CURSOR_WIDTH);
    sql_emit(unit, (struct sql_op){.code = SQL_OP_FUNCTION,
                                   .run = run_prefix,
                                   .a = cursor,
                                   .b = prefix,
                                   .c = width,
                                   .d = width > 0 && sql_key_is_integer(unit->values, index),
                                   .subject = index,
                                   .clause = sql_clause_of_index(unit, "search", index)});

    if (skips_null) {
        struct sql_interval interval = {.cursor = cursor, .prefix = sql_registers(unit, width + 1), .width = width};
        sql_copy(unit, interval.prefix, prefix, width);
        narrow(unit, index, &interval, SQL_NOT);
    }
    return cursor;
}

/* Whether the search meets the values of the index's column in descending order. */
static bool meets_descending(const struct sql_loop *loop, int position) {
    bool descends = loop->index != NULL && sql_descends(loop->index, (size_t)position);
    return loop->backwards ? !descends : descends;
}

static void skip_if_null(struct sql_unit *unit, int value, int next_label) {
    sql_unless(unit, sql_present(unit, sql_register(unit, value)), next_label);
}

static void append_once(struct sql_unit *unit, int list, int set, int row, int width) {
    int known_label = sql_label(unit);
    sql_remember(unit, set, row, width, known_label);
    sql_append(unit, list, row, width);
    sql_place(unit, known_label);
}

/* A loop over the distinct values of IN that are not NULL, in the register `value`. */
static int each_choice(struct sql_unit *unit, const struct sql_bound *bound, bool as_found, bool descends, int value,
                       int done_label) {
    int seen = sql_buffer_fresh(unit), list = sql_buffer_fresh(unit);

    /* With `as_found`, the subquery's values are used in their own order. Otherwise they are collected and sorted. */
    if (bound->op == SQL_IN_QUERY) {
        int ended_label = done_label;
        if (!as_found) {
            ended_label = sql_label(unit);
        }
        int results = sql_materialize(unit, bound->condition->query, /*max_rows=*/0);
        int next_label = sql_each(unit, results, value, /*width=*/1, ended_label);
        skip_if_null(unit, value, next_label);
        sql_remember(unit, seen, value, /*width=*/1, next_label);
        if (as_found) {
            return next_label;
        }
        sql_append(unit, list, value, /*width=*/1);
        sql_jump(unit, next_label);
        sql_place(unit, ended_label);
    }

    /* Collect the values of a written list, as in IN (1, 2). */
    for (size_t i = 0; i < bound->args.count; i++) {
        sql_set(unit, value, bound->args.items[i]);
        append_once(unit, list, seen, value, /*width=*/1);
    }

    struct sql_order by_value = {.descending = descends};
    sql_sort(unit, list, /*width=*/1, &(struct sql_orders){.items = &by_value, .count = 1});
    int next_label = sql_each(unit, list, value, /*width=*/1, done_label);
    skip_if_null(unit, value, next_label);
    return next_label;
}

/* A loop over the distinct keys of an OR that have no NULL, in the registers from `key` on. */
static int each_key(struct sql_unit *unit, const struct sql_loop *loop, int key, int done_label) {
    int seen = sql_buffer_fresh(unit);
    int list = sql_buffer_fresh(unit);
    /* `range` has the values of the keys' first column, and `listed` has those of the further columns. */
    int width = 1 + (int)loop->listed.count;
    for (size_t i = 0; i < loop->range.items[0].args.count; i++) {
        for (int k = 0; k < width; k++) {
            const struct sql_bound *bound = k == 0 ? &loop->range.items[0] : &loop->listed.items[k - 1];
            size_t choice = bound->op == SQL_IN ? i : 0; /* an equality has one value for all keys */
            sql_set(unit, key + k, bound->args.items[choice]);
        }
        append_once(unit, list, seen, key, width);
    }

    struct sql_orders order = {0};
    for (int k = 0; k < width; k++) {
        sql_push(unit->arena, &order,
                 (struct sql_order){.descending = meets_descending(loop, (int)loop->equal.count + k)});
    }
    sql_sort(unit, list, width, &order);

    int next_label = sql_each(unit, list, key, width, done_label);
    for (int k = 0; k < width; k++) {
        skip_if_null(unit, key + k, next_label);
    }
    return next_label;
}

/* The bound as a condition on a register. */
static struct sql_expr *test_of(struct sql_unit *unit, const struct sql_bound *bound, int value) {
    struct sql_expr *test = sql_expr_of(unit->arena, bound->op, sql_register(unit, value), NULL);
    for (size_t i = 0; i < bound->args.count; i++) {
        sql_expr_add(unit->arena, test, bound->op == SQL_LIKE ? bound->condition->args.items[1] : bound->args.items[i]);
    }
    return test;
}

static const struct sql_bound *list_of(const struct sql_bounds *range) {
    for (size_t i = 0; i < range->count; i++) {
        if (range->items[i].op == SQL_IN) {
            return &range->items[i];
        }
    }
    return NULL;
}

/* A loop over the values of the loop's equalities, in the registers from `prefix` on. */
static int each_prefix(struct sql_unit *unit, const struct sql_loop *loop, bool as_found, int prefix, int done_label) {
    int next_label = done_label;
    for (int i = 0; i < (int)loop->equal.count; i++) {
        const struct sql_bound *bound = &loop->equal.items[i];
        if (bound->op == SQL_IN_QUERY || bound->op == SQL_IN) {
            next_label = each_choice(unit, bound, as_found, meets_descending(loop, i), prefix + i, next_label);
        } else if (bound->op == SQL_IS_NULL) {
            sql_fill(unit, prefix + i, 1, SQL_NULL);
        } else {
            sql_set(unit, prefix + i, bound->args.items[0]);
            skip_if_null(unit, prefix + i, next_label);
        }
    }
    return next_label;
}

int sql_each_interval(struct sql_unit *unit, const struct sql_loop *loop, bool as_found, struct sql_interval *interval,
                      int done_label) {
    struct sql_index *index = loop->index != NULL ? loop->index : sql_rows_of(loop->source->relation);
    const struct sql_bound *list = list_of(&loop->range);
    int equal_count = (int)loop->equal.count;
    int listed_count = (int)loop->listed.count;
    /* These registers hold the key: the equalities, one column with a range or list, and further listed columns. */
    int prefix = sql_registers(unit, equal_count + 1 + listed_count);
    int range_value = prefix + equal_count; /* the register for the column behind the equalities */

    int next_label = each_prefix(unit, loop, as_found, prefix, done_label);
    if (sql_loop_has_keys(loop)) {
        next_label = each_key(unit, loop, range_value, next_label);
    } else if (list != NULL) {
        const bool keeps_order = false;
        next_label = each_choice(unit, list, keeps_order, meets_descending(loop, equal_count), range_value, next_label);
    }

    /* Each value of a list acts as one more equality. */
    int width = equal_count + listed_count;
    if (list != NULL) {
        width++;
    }
    CHECK((size_t)width <= index->columns.count);
    bool has_range = list == NULL && loop->range.count > 0;
    const bool skips_null = false;
    *interval = (struct sql_interval){.prefix = prefix, .width = width, .is_exact = width > 0 && !has_range};
    interval->cursor = sql_cursor_new(unit, index, prefix, width, skips_null);

    /* The other bounds narrow the cursor, or filter the values of the list. */
    for (size_t i = 0; i < loop->range.count; i++) {
        const struct sql_bound *bound = &loop->range.items[i];
        if (list == NULL) {
            sql_set(unit, range_value, bound->args.items[0]);
            skip_if_null(unit, range_value, next_label);
            narrow(unit, index, interval, bound->op);
        } else if (bound != list) {
            sql_unless(unit, test_of(unit, bound, range_value), next_label);
        }
    }
    return next_label;
}
