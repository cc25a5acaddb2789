/* sql_buffer.c - the instructions on buffers of rows (sql_unit.h). */
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/sort.h"
#include "sim/sql/compile/sql_unit.h"

int sql_buffer_new(struct sql_unit *unit) { return unit->program->buffers++; }

void sql_buffer_clear(struct sql_unit *unit, int buffer) {
    sql_emit(unit, (struct sql_op){.code = SQL_OP_CLEAR, .a = buffer});
}

int sql_buffer_fresh(struct sql_unit *unit) {
    int buffer = sql_buffer_new(unit);
    sql_buffer_clear(unit, buffer);
    return buffer;
}

void sql_append(struct sql_unit *unit, int buffer, int row, int width) {
    sql_emit(unit, (struct sql_op){.code = SQL_OP_APPEND, .a = buffer, .b = row, .c = width});
}

int sql_each(struct sql_unit *unit, int buffer, int row, int width, int done) {
    int position = sql_fresh(unit, sql_constant(unit, 0)), next = sql_place(unit, sql_label(unit));
    sql_emit(unit,
             (struct sql_op){.code = SQL_OP_NEXT, .a = buffer, .b = position, .c = width, .d = row, .target = done});
    return next;
}

/* ---- Sorting ---- */

struct sql_sorted_row {
    const int64_t *row;
    struct sql_values *values;
    const struct sql_orders *order;
};

static int compare_rows(const void *left, const void *right) {
    const struct sql_sorted_row *a = left, *b = right;
    for (size_t i = 0; i < a->order->count; i++) {
        const struct sql_order *order = &a->order->items[i];
        int nulls = (a->row[i] == SQL_NULL) - (b->row[i] == SQL_NULL);
        if (nulls != 0 && (order->nulls_first || order->nulls_last)) {
            return order->nulls_last ? nulls : -nulls;
        }
        int sign = sql_compare(a->values, a->row[i], b->row[i]);
        if (sign != 0) {
            return (sign < 0) == order->descending ? 1 : -1;
        }
    }
    return 0;
}

static bool run_sort(struct sql_frame *frame, const struct sql_op *op) {
    struct sql_buffer *buffer = &frame->buffers[op->a], sorted = {0};
    size_t width = (size_t)op->c, count = buffer->count / width;
    if (count < 2) {
        return true;
    }
    struct sql_sorted_row *rows = mem_new(count, sizeof *rows);
    for (size_t i = 0; i < count; i++) {
        rows[i] = (struct sql_sorted_row){buffer->items + i * width, frame->values, op->subject};
    }
    sort_stable(rows, count, sizeof *rows, compare_rows);
    for (size_t i = 0; i < count; i++) {
        sql_buffer_add(&sorted, rows[i].row, width);
    }
    mem_free(rows);
    mem_free(buffer->items);
    *buffer = sorted;
    return true;
}

void sql_sort(struct sql_unit *unit, int buffer, int width, const struct sql_orders *order) {
    struct sql_orders *kept = sql_arena_new(unit->arena, 1, sizeof *kept);
    sql_push_all(unit->arena, kept, order);
    sql_emit(unit, (struct sql_op){.code = SQL_OP_FUNCTION, .run = run_sort, .a = buffer, .c = width, .subject = kept});
}

/* ---- Sets ---- */

bool sql_set_add(struct sql_values *values, struct sql_buffer *set, const int64_t *row, size_t width) {
    size_t low = 0, high = set->count / width;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int sign = 0;
        for (size_t i = 0; i < width && sign == 0; i++) {
            sign = sql_compare(values, row[i], set->items[middle * width + i]);
        }
        if (sign == 0) {
            return false;
        }
        low = sign > 0 ? middle + 1 : low;
        high = sign > 0 ? high : middle;
    }
    sql_buffer_add(set, row, width);
    int64_t *at = set->items + low * width;
    memmove(at + width, at, (set->count - (low + 1) * width) * sizeof *at);
    memcpy(at, row, width * sizeof *at);
    return true;
}

static bool run_add(struct sql_frame *frame, const struct sql_op *op) {
    return sql_set_add(frame->values, &frame->buffers[op->a], frame->registers + op->b, (size_t)op->c);
}

void sql_remember(struct sql_unit *unit, int buffer, int row, int width, int known) {
    sql_emit(unit, (struct sql_op){
                       .code = SQL_OP_FUNCTION, .run = run_add, .a = buffer, .b = row, .c = width, .target = known});
}
