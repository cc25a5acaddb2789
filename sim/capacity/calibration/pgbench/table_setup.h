/* table_setup.h - writes the set-up for scripts: a schema if the user has none, and rows that the scripts find.
 *
 * A large table is *folded* if the scripts reach its rows only by key. It then gets :rows_most rows, and each key is
 * taken modulo this number. Two of 64 clients still meet at one row very rarely, and a run loads its tables quickly. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_TABLE_SETUP_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_TABLE_SETUP_H

#include "sim/capacity/calibration/pgbench/script_use.h"

enum { TABLE_FOLDED_ROWS = 100000, TABLE_ROWS_MAX = 10000000 };

/* Adds a name, in quotes if it needs them. */
void table_add_identifier(const char *name, struct text *out);
/* Adds SCHEMA.NAME in the same way. `schema` may be NULL. */
void table_add_name(const char *schema, const char *name, struct text *out);
/* Adds CREATE TABLE and CREATE INDEX for a table whose definition is unknown. */
void table_assume(const struct table_use *table, struct text *out);
/* Decides how many rows a table with a known definition gets, and whether to fold it. Without `rows`, the highest
 * key gives the size. Returns false if the size is unknown or too large. */
bool table_size(struct table_use *table, int64_t scale);
/* Adds the INSERT. All tables must have their sizes. */
void table_fill(const struct script_uses *uses, const struct table_use *table, struct text *out);
/* Whether the variable of this use must be taken modulo the size of the folded table. */
bool table_folds(const struct table_use *table, const struct column_use *use);

#endif
