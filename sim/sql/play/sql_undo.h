/* sql_undo.h - lends the rows of the set-up to one store after another, and undoes what each play does to them.
 *
 * The undo log owns the records and the first versions. It notes each record before a play first uses it. A play creates
 * its own versions in its own store, so they vanish with that store. Undoing a play takes time in proportion to the
 * records that it has used. */
#ifndef CCSIM_SQL_PLAY_SQL_UNDO_H
#define CCSIM_SQL_PLAY_SQL_UNDO_H

#include "sim/core/store/store.h"
#include "sim/sql/data/sql_schema.h"

/* The records of one index. */
struct sql_saved_table {
    struct sql_index *index;
    struct table table;      /* the table as the set-up left it */
    struct key_order *notes; /* the original state of each key that the play has used */
};

struct sql_undo {
    struct sql_saved_table *tables; /* in the order of the store's tables */
    size_t count;
    struct pool versions;
};

/* A row whose committed state differs from the set-up. */
struct sql_difference {
    int64_t key, value;
    bool is_new;     /* false: the set-up had this row. A changed row has a difference of each kind */
    uint64_t digest; /* starts as 0. The caller may use it */
};
struct sql_differences {
    struct sql_difference *items;
    size_t count, capacity;
};

/* Takes over the tables of the schema from a store in which only the set-up has run. The store still uses them. */
void sql_undo_open(struct sql_undo *undo, const struct sql_schema *schema, struct store *store);
/* Undoes the latest play, whose store must be freed, and adds the tables to a new store of the same algorithm. */
void sql_undo_lend(struct sql_undo *undo, struct store *store);
void sql_undo_free(struct sql_undo *undo);

/* The saved table with the rows of a relation, or NULL. */
const struct sql_saved_table *sql_undo_find(const struct sql_undo *undo, const struct sql_relation *relation);
/* Fills `out` with the committed rows of the saved table that differ from the set-up. */
void sql_undo_compare(const struct sql_saved_table *saved, struct store *store, struct sql_differences *out);

#endif
