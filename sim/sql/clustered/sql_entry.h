/* sql_entry.h - how InnoDB changes a row: one index after another, each with its foreign keys. Private to this folder. */
#ifndef CCSIM_SQL_CLUSTERED_SQL_ENTRY_H
#define CCSIM_SQL_CLUSTERED_SQL_ENTRY_H

#include "sim/sql/clustered/sql_search.h"

/* Checks the parents of the foreign keys that use this index, except `cause`, which may be NULL. */
void sql_entry_check_parents(struct sql_unit *unit, struct sql_index *index, int row,
                             const struct sql_reference *cause);
/* The part that inserts a row into an index. It returns no row for a duplicate. The rows' index must come first. */
struct sql_access *sql_entry_insertion(struct sql_unit *unit, struct sql_index *index, int row);
void sql_entry_fail_duplicate(struct sql_unit *unit, struct sql_index *index, int row);

/* Deletes a locked row. */
void sql_entry_delete_row(struct sql_unit *unit, struct sql_relation *relation, int row);
/* Validates `after`, and replaces the locked row `before` with it. Jumps to `same_label` if they do not differ.
 * `query` has the assignments, or is NULL if any column may differ. */
void sql_entry_update_row(struct sql_unit *unit, struct sql_relation *relation, int before, int after,
                          const struct sql_query *query, int same_label);

/* sql_clustered_insert.c */
int sql_clustered_insert(struct sql_unit *unit, struct sql_query *query, int done_label);

#endif
