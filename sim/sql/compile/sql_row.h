/* sql_row.h - the work on one row that all executors share. A row is a run of registers (sql_code.h). */
#ifndef CCSIM_SQL_COMPILE_SQL_ROW_H
#define CCSIM_SQL_COMPILE_SQL_ROW_H

#include "sim/sql/compile/sql_unit.h"

int sql_row_new(struct sql_unit *unit, const struct sql_relation *relation);
/* Returns a new register with the row's key in an index. It serves as the cursor of a step by key. */
int sql_row_key_in(struct sql_unit *unit, struct sql_index *index, int row);
/* Whether the row has an entry in an index. NULL if every row has one. */
struct sql_expr *sql_row_is_in(struct sql_unit *unit, struct sql_index *index, int row);
/* Whether two rows differ in one of the first `count` of these columns. */
struct sql_expr *sql_rows_differ(struct sql_unit *unit, const int *columns, size_t count, int a, int b);
/* Whether none of the first `count` of these columns is NULL. */
struct sql_expr *sql_row_has_all(struct sql_unit *unit, const int *columns, size_t count, int row);

/* Sets a register to the next number of a sequence. */
void sql_row_draw(struct sql_unit *unit, struct sql_sequence *sequence, int into);
/* Refuses the file if the number from a sequence does not fit its column. */
void sql_row_check_drawn(struct sql_unit *unit, struct sql_type type, int number);
/* Raises a sequence above the value in a register. */
void sql_row_raise(struct sql_unit *unit, struct sql_sequence *sequence, int value);
/* A loop over the rows that an INSERT proposes, converted and with their defaults. If it `draws`, sequences fill the
 * columns that have no value. Otherwise these are NULL. The row id is NULL in either case. If it `buffers`, the
 * INSERT's query runs to its end first. */
int sql_each_proposal(struct sql_unit *unit, struct sql_query *insert, int row, bool draws, bool buffers,
                      int done_label);
/* Returns a new row: the target's row after the query's assignments. If they run `in_sequence`, each sees the
 * earlier ones. */
int sql_row_assign(struct sql_unit *unit, struct sql_query *query, bool in_sequence);
bool sql_query_assigns(const struct sql_query *query, int column);
/* Whether an UPDATE can change a column of its target. With NULL for the query, every column can change. */
bool sql_query_may_change(const struct sql_query *query, int column);
/* Computes the generated columns, and tests NOT NULL and CHECK. A column with a sequence may be NULL if
 * `spares_serial`. */
void sql_row_validate(struct sql_unit *unit, struct sql_relation *relation, int row, const struct sql_query *update,
                      bool spares_serial);
/* Whether an index is one that ON CONFLICT watches. */
bool sql_is_arbiter(const struct sql_query *insert, const struct sql_index *index);

/* Whether the expression is a call such as now(), or the text 'now'. */
bool sql_expr_is_clock(const struct sql_values *values, const struct sql_expr *expr);

#endif
