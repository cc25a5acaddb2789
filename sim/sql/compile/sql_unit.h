/* sql_unit.h - emits the instructions of one program.
 *
 * A *loop* is code that falls through once for each row. The function that emits it takes `done_label`, to which
 * the loop jumps after its last row, and returns the label of its next round:
 *
 *     int done_label = sql_label(unit);
 *     int next_label = sql_each(unit, buffer, row, width, done_label);
 *     ... the body ...
 *     sql_jump(unit, next_label);
 *     sql_place(unit, done_label);
 *
 * A body may also jump to `done_label`, or to any label outside the loop. */
#ifndef CCSIM_SQL_COMPILE_SQL_UNIT_H
#define CCSIM_SQL_COMPILE_SQL_UNIT_H

#include "sim/sql/compile/sql_compile.h"

struct sql_unit {
    struct sql_arena *arena;
    const struct sql_context *context;
    struct sql_values *values;
    enum sql_dialect dialect;
    struct sql_mistake *mistake;
    struct sql_program *program;
    struct sql_query *top; /* the bound statement. NULL in a routine */
    int ignore;            /* if not 0, sql_fail jumps to this label instead, as INSERT IGNORE does */
    void *own;             /* for the executor's own use */
    /* Private. */
    struct sql_numbers labels;
    int source_count;
    int draws; /* the calls of MySQL's random functions that have been bound */
    struct sql_routines *routines;
};

/* ---- Registers and expressions ---- */

int sql_registers(struct sql_unit *unit, int count);
struct sql_expr *sql_register(struct sql_unit *unit, int number);
struct sql_expr *sql_constant(struct sql_unit *unit, int64_t value);
struct sql_expr *sql_cast(struct sql_unit *unit, struct sql_expr *expr, struct sql_type type);
struct sql_expr *sql_not(struct sql_unit *unit, struct sql_expr *expr);
struct sql_expr *sql_present(struct sql_unit *unit, struct sql_expr *expr); /* IS NOT NULL */
/* AND. Each of the two may be NULL, which counts as true. */
struct sql_expr *sql_both(struct sql_unit *unit, struct sql_expr *a, struct sql_expr *b);
/* Whether two registers hold different values. Texts in different case differ here. */
struct sql_expr *sql_differ(struct sql_unit *unit, int a, int b);

/* ---- Instructions. Their expressions may wait: the subqueries are emitted first. ---- */

void sql_emit(struct sql_unit *unit, struct sql_op op);
int sql_label(struct sql_unit *unit);
int sql_place(struct sql_unit *unit, int label); /* returns the label */
void sql_jump(struct sql_unit *unit, int label);
void sql_unless(struct sql_unit *unit, struct sql_expr *condition, int label); /* NULL counts as true */
void sql_if(struct sql_unit *unit, struct sql_expr *condition, int label);
/* Tests the conditions in their order, and jumps at the first that is not true. */
void sql_unless_all(struct sql_unit *unit, const struct sql_exprs *conditions, int label);
void sql_set(struct sql_unit *unit, int number, struct sql_expr *expr);
int sql_fresh(struct sql_unit *unit, struct sql_expr *expr); /* returns a new register with the value */
void sql_copy(struct sql_unit *unit, int to, int from, int count);
void sql_fill(struct sql_unit *unit, int first, int count, int64_t value);
/* Adds to the number of changed rows, if the query is the statement itself. */
void sql_count(struct sql_unit *unit, const struct sql_query *query, int amount);
int sql_count_bit(const struct sql_unit *unit, const struct sql_query *query); /* the sql_write_bit of this write */
void sql_control(struct sql_unit *unit, enum step_kind kind, int operand, struct sql_index *index);
/* `row` is the register of the row of failure.relation, or 0. */
void sql_fail(struct sql_unit *unit, struct sql_failure failure, int row);
void sql_fail_if(struct sql_unit *unit, struct sql_expr *condition, struct sql_failure failure, int row);

/* ---- Buffers: sql_buffer.c ---- */

int sql_buffer_new(struct sql_unit *unit);   /* the buffer is not emptied when the code runs again */
int sql_buffer_fresh(struct sql_unit *unit); /* a new buffer, which the code empties here */
void sql_buffer_clear(struct sql_unit *unit, int buffer);
void sql_append(struct sql_unit *unit, int buffer, int row, int width);
/* A loop over a buffer, also over rows that its body appends. */
int sql_each(struct sql_unit *unit, int buffer, int row, int width, int done_label);
/* A stable sort. The first columns of a row are the keys, one for each entry of `order`. It ignores their `expr`. */
void sql_sort(struct sql_unit *unit, int buffer, int width, const struct sql_orders *order);
bool sql_order_puts_null_first(struct sql_values *values, const struct sql_order *order);
/* A loop over the rows in that order. It sorts only as far as the loop runs. Sets *row to the registers of the row. */
int sql_each_sorted(struct sql_unit *unit, int buffer, int *row, int width, const struct sql_orders *order,
                    int done_label);
/* Treats the buffer as a set of rows, which no loop can read. Adds a row, or jumps if the set has it already. */
void sql_remember(struct sql_unit *unit, int buffer, int row, int width, int known);
/* The same at run time. Returns false if the set has the row already. */
bool sql_set_add(struct sql_values *values, struct sql_buffer *set, const int64_t *row, size_t width);

/* ---- Steps: sql_row.c ---- */

/* A part on an index. The caller may change it before sql_step. */
struct sql_access *sql_access_new(struct sql_unit *unit, enum step_kind kind, struct sql_index *index, int cursor,
                                  int row, enum sql_purpose purpose);
void sql_step(struct sql_unit *unit, struct sql_access *access, int none_label);
/* Makes a filter from the leading conditions, up to the first one that can wait. Returns NULL if there are none. The
 * caller must still test the row that the step returns, because an error in a condition must fail the statement. */
struct sql_filter *sql_filter_new(struct sql_unit *unit, const struct sql_exprs *conditions,
                                  const struct sql_relation *relation, int row);

/* ---- Routines ---- */

/* Calls the routine that `emit` compiles for `subject` and `variant`. It has registers of its own, so it may call
 * itself. Its first registers, from 1 on, get the `count` registers from `arguments` on. */
typedef void sql_routine(struct sql_unit *unit, const void *subject, int variant);
void sql_call(struct sql_unit *unit, enum sql_moment moment, sql_routine *emit, const void *subject, int variant,
              int arguments, int count);

#endif
