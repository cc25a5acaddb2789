/* sql_group.c - GROUP BY and aggregates (sql_select.h).
 *
 * Each joined row is stored as its group's keys, the registers of its sources, and an argument for each aggregate. After
 * a sort, the rows of a group collapse into the first, and the arguments become the results. */
#include <stdckdint.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/sql/compile/sql_clause.h"
#include "sim/sql/compile/sql_select.h"
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/data/sql_pure.h"
#include "sim/sql/data/sql_uncomputed.h"

enum aggregate {
    AGGREGATE_COUNT,
    AGGREGATE_SUM,
    AGGREGATE_AVERAGE,
    AGGREGATE_MIN,
    AGGREGATE_MAX,
    AGGREGATE_UNCOMPUTED
};

static struct sql_type type_of(enum sql_dialect dialect, const struct sql_expr *call) {
    enum aggregate kind = (enum aggregate)call->value;
    /* 0 bits means that the type declares no width. */
    struct sql_type bigint = {.kind = SQL_INTEGER, .bits = dialect == SQL_POSTGRES ? 64 : 0};
    if (kind == AGGREGATE_COUNT) {
        return bigint;
    }

    struct sql_type argument = call->args.items[0]->type;
    if (kind == AGGREGATE_MIN || kind == AGGREGATE_MAX) {
        return (struct sql_type){.kind = argument.kind,
                                 .bits = argument.bits,
                                 .is_unsigned = argument.is_unsigned,
                                 .scale = argument.scale,
                                 .form = argument.form};
    }
    if (kind == AGGREGATE_AVERAGE) {
        return (struct sql_type){.kind = dialect == SQL_SQLSERVER ? argument.kind : SQL_DECIMAL};
    }

    /* sum() */
    if (argument.kind != SQL_INTEGER && argument.kind != SQL_BOOLEAN) {
        return (struct sql_type){.kind = argument.kind, .scale = argument.scale};
    }
    bool is_postgres_bigint = dialect == SQL_POSTGRES && argument.bits == 64;
    if (sql_is_innodb(dialect) || is_postgres_bigint) {
        return (struct sql_type){.kind = SQL_DECIMAL};
    }
    return bigint;
}

bool sql_group_knows(enum sql_dialect dialect, struct sql_expr *call) {
    static const struct {
        const char *name;
        enum aggregate kind;
    } known[] = {{"count", AGGREGATE_COUNT}, {"sum", AGGREGATE_SUM},    {"avg", AGGREGATE_AVERAGE},
                 {"min", AGGREGATE_MIN},     {"max", AGGREGATE_MAX},    {"bool_and", AGGREGATE_MIN},
                 {"every", AGGREGATE_MIN},   {"bool_or", AGGREGATE_MAX}};

    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        enum aggregate kind = known[i].kind;
        bool count_fits = kind == AGGREGATE_COUNT ? call->args.count <= 1 : call->args.count == 1;
        if (count_fits && strcmp(known[i].name, call->name) == 0) {
            call->value = kind;
            call->type = type_of(dialect, call);
            return true;
        }
    }

    if (call->args.count == 1 && sql_pure_is_aggregate(call->name, &call->type.kind)) {
        call->value = AGGREGATE_UNCOMPUTED;
        return true;
    }
    return false;
}

/* A total beyond 64 bits becomes a decimal, except in SQL Server and in SQLite's sum(). */
static int64_t add_up(struct sql_values *values, enum aggregate kind, int64_t total, int64_t value) {
    int64_t sum;
    bool overflows = sql_is_integer(total) && sql_is_integer(value) && ckd_add(&sum, total, value);
    if (overflows && values->dialect == SQL_SQLITE && kind == AGGREGATE_SUM) {
        values->failure = (struct sql_failure){.kind = SQL_FAILS_OVERFLOW};
        return SQL_NULL;
    }
    if (overflows && values->dialect != SQL_SQLSERVER) {
        total = sql_convert(values, total, (struct sql_type){.kind = SQL_DECIMAL});
    }
    return sql_apply(values, SQL_ADD, total, value);
}

static int64_t combine(struct sql_values *values, enum aggregate kind, int64_t total, int64_t value) {
    if (total == SQL_NULL || kind == AGGREGATE_COUNT) {
        return value;
    }
    if (kind == AGGREGATE_SUM || kind == AGGREGATE_AVERAGE) {
        return add_up(values, kind, total, value);
    }

    bool is_lower = sql_compare(values, value, total) < 0;
    if (kind == AGGREGATE_MIN) {
        return is_lower ? value : total;
    }
    return is_lower ? total : value;
}

/* The arguments are every `stride`-th value of the buffer, from the position `from` up to `to`. */
static int64_t aggregate(struct sql_values *values, const struct sql_expr *call, const struct sql_buffer *rows,
                         size_t from, size_t to, size_t stride) {
    enum aggregate kind = (enum aggregate)call->value;
    struct sql_buffer seen = {0};
    int64_t total = SQL_NULL;
    int64_t count = 0;
    for (size_t at = from; at < to; at += stride) {
        const int64_t *value = &rows->items[at];
        if (*value == SQL_NULL) {
            continue;
        }
        if (call->distinct && !sql_set_add(values, &seen, value, /*width=*/1)) {
            continue;
        }
        total = combine(values, kind, total, *value);
        count++;
    }
    mem_free(seen.items);

    if (kind == AGGREGATE_AVERAGE && count > 0) {
        return sql_apply(values, SQL_DIVIDE, sql_convert(values, total, call->type), count);
    }
    return kind == AGGREGATE_COUNT ? count : total;
}

/* As `aggregate`, but the result is uncomputed if the call or one of its arguments is. */
static int64_t aggregate_any(struct sql_values *values, const struct sql_expr *call, const struct sql_buffer *rows,
                             size_t from, size_t to, size_t stride) {
    bool has_uncomputed = false;
    for (size_t at = from; at < to && values->may_be_uncomputed; at += stride) {
        has_uncomputed |= sql_is_uncomputed(values, rows->items[at]);
    }
    if (!has_uncomputed) { /* the parser makes each argument of AGGREGATE_UNCOMPUTED uncomputed or NULL */
        return aggregate(values, call, rows, from, to, stride);
    }

    struct sql_derivation derivation = sql_derivation_of_operator(SQL_FUNCTION, text_digest(0, call->name));
    if (call->value == AGGREGATE_UNCOMPUTED) {
        derivation = sql_derivation_of_call(call->name, call->place);
    }
    sql_derivation_add(values, &derivation, call->distinct);
    for (size_t at = from; at < to; at += stride) {
        sql_derivation_add(values, &derivation, rows->items[at]);
    }
    return sql_derivation_end(values, &derivation, /*may_be_null=*/call->value != AGGREGATE_COUNT);
}

static bool is_same_group(struct sql_values *values, const int64_t *a, const int64_t *b, size_t keys) {
    for (size_t i = 0; i < keys; i++) {
        if (sql_compare(values, a[i], b[i]) != 0) {
            return false;
        }
    }
    return true;
}

/* Appends one row to `groups` for the rows of buffer a from the position `from` up to `to`. There may be none. */
static void add_group(struct sql_frame *frame, const struct sql_op *op, size_t from, size_t to,
                      struct sql_buffer *groups) {
    const struct sql_query *query = op->subject;
    const struct sql_buffer *rows = &frame->buffers[op->a];
    size_t width = (size_t)op->c;
    size_t first_result = width - query->aggregates.count;
    CHECK(query->group.count < first_result); /* the keys and the results of a group do not overlap */

    int64_t *group = sql_buffer_extend(groups, width);
    for (size_t i = 0; i < first_result; i++) {
        group[i] = to > from ? rows->items[from + i] : SQL_NULL;
    }
    for (size_t i = first_result; i < width; i++) {
        group[i] = aggregate_any(frame->values, query->aggregates.items[i - first_result], rows, from + i, to, width);
    }
}

/* Replaces the sorted rows of the buffer op->a with one row for each group. A row has op->c values. Without GROUP BY
 * there is always one group. Returns true, so the instruction never jumps. */
static bool run_collapse(struct sql_frame *frame, const struct sql_op *op) {
    const struct sql_query *query = op->subject;
    size_t keys = query->group.count;
    struct sql_buffer *rows = &frame->buffers[op->a];
    struct sql_buffer groups = {0};
    if (rows->count == 0 && keys == 0) {
        add_group(frame, op, /*from=*/0, /*to=*/0, &groups);
    }

    size_t from = 0;
    while (from < rows->count) {
        size_t to = from;
        while (to < rows->count && is_same_group(frame->values, rows->items + from, rows->items + to, keys)) {
            to += (size_t)op->c;
        }
        add_group(frame, op, from, to, &groups);
        from = to;
    }

    mem_free(rows->items);
    *rows = groups;
    return true;
}

/* If an index gives min() or max(), the loop ends at the first value that is not NULL. InnoDB's search returns NULL
 * only if there is no other value, so there the first row always ends it. */
static void stop_at_extreme(struct sql_unit *unit, int value, int done_label) {
    if (sql_is_innodb(unit->dialect)) {
        sql_jump(unit, done_label);
    } else {
        sql_if(unit, sql_present(unit, sql_register(unit, value)), done_label);
    }
}

int sql_each_group(struct sql_unit *unit, struct sql_plan *plan, int done_label) {
    struct sql_query *query = plan->query;
    int keys = (int)query->group.count;
    /* A stored row has the keys, the sources, a spare value that keeps it from being empty, and the aggregates. */
    int results_offset = keys + sql_sources_width(plan) + 1;
    int width = results_offset + (int)query->aggregates.count;
    int row = sql_registers(unit, width);

    /* Store the joined rows. */
    int buffer = sql_buffer_fresh(unit);
    int joined_label = sql_label(unit);
    struct sql_orders order = {0};
    int next_label = sql_join(unit, plan, /*depth=*/0, joined_label);
    for (int i = 0; i < keys; i++) {
        sql_set(unit, row + i, query->group.items[i]);
        sql_push(unit->arena, &order, (struct sql_order){0}); /* ascending */
    }
    sql_sources_save(unit, plan, row + keys);
    for (size_t i = 0; i < query->aggregates.count; i++) {
        const struct sql_exprs *args = &query->aggregates.items[i]->args;
        /* count(*) has no argument, so it counts a constant. */
        sql_set(unit, row + results_offset + (int)i, args->count > 0 ? args->items[0] : sql_constant(unit, 1));
    }
    sql_append(unit, buffer, row, width);
    /* If an index gives the order for min() or max(), the first value that is not NULL is enough. */
    if (plan->loops.count > 0 && plan->loops.items[0]->extreme) {
        stop_at_extreme(unit, row + results_offset, joined_label);
    }
    sql_jump(unit, next_label);
    sql_place(unit, joined_label);

    /* Turn them into one row for each group. */
    size_t first_op = unit->program->code.count;
    if (keys > 0) {
        sql_sort(unit, buffer, width, &order);
    }
    sql_emit(unit,
             (struct sql_op){.code = SQL_OP_FUNCTION, .run = run_collapse, .a = buffer, .c = width, .subject = query});
    sql_clause_name_code(unit, first_op, "GROUP BY");

    /* Loop over the groups. */
    next_label = sql_each(unit, buffer, row, width, done_label);
    sql_sources_restore(unit, plan, row + keys);
    for (int i = 0; i < keys; i++) {
        sql_share_key(unit, query, query->group.items[i], sql_register(unit, row + i));
    }
    for (size_t i = 0; i < query->aggregates.count; i++) {
        /* The `column` of an aggregate is the register of its result. */
        sql_copy(unit, query->aggregates.items[i]->column, row + results_offset + (int)i, 1);
    }
    sql_unless(unit, query->having, next_label);
    return next_label;
}
