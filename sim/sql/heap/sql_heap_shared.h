/* sql_heap_shared.h - what the files of the heap executor share.
 *
 * A search reads an entry, and then its row. A change computes the new row, and writes it only if the old row is
 * unchanged. Otherwise it locks the newest version, tests the conditions again (the *recheck*), and repeats.
 *
 * Invariant: a statement changes the entries of a row only after it has written that row. */
#ifndef CCSIM_SQL_HEAP_SQL_HEAP_SHARED_H
#define CCSIM_SQL_HEAP_SQL_HEAP_SHARED_H

#include "sim/sql/compile/sql_row.h"
#include "sim/sql/heap/sql_heap.h"

enum { SQL_HEAP_UNDO_TO_MARK = 1 }; /* the operand with which STEP_UNDO returns to the latest STEP_MARK */

static inline bool sql_heap_has_row_id(const struct sql_relation *relation) { return relation->row_id >= 0; }
static inline bool sql_heap_has_place_column(const struct sql_relation *relation) { return relation->place != 0; }

struct sql_heap_facts {
    bool joins_subqueries; /* IN and correlated EXISTS become joins, and cheap conditions are tested first */
    /* A search reads a snapshot without the statement's own writes, and its rows are locked afterwards. Otherwise it
     * locks as it goes, and a change finds all its rows before it writes the first. */
    bool locks_late;
    bool scans_by_place;       /* a scan of a table has the physical order */
    bool locks_tables;         /* the queries of foreign keys lock their tables */
    bool acts_at_once;         /* the actions of foreign keys run after each row. NO ACTION still waits for the end */
    bool checks_unique_at_end; /* an UPDATE removes all old keys before it adds the first new key */
};

/* ---- sql_heap.c ---- */

const struct sql_heap_facts *sql_heap_facts_of(const struct sql_unit *unit);
/* Whether a search can meet the rows that its statement has written. */
bool sql_heap_sees_own_writes(const struct sql_unit *unit);

/* The foreign key for which a routine runs its query. It is unit->own. */
struct sql_heap_cause {
    const struct sql_reference *reference;
    enum sql_purpose purpose; /* of its searches and locks */
    bool recent;              /* as in struct part */
};

/* sql_access_new, with the routine's cause. */
struct sql_access *sql_heap_access(struct sql_unit *unit, enum step_kind kind, struct sql_index *index, int cursor,
                                   int row, enum sql_purpose purpose);
/* A step on the row whose key is in the row's registers. */
struct sql_access *sql_heap_row_access(struct sql_unit *unit, enum step_kind kind, const struct sql_relation *relation,
                                       int row, enum sql_purpose purpose);
/* A step that locks and reads the newest version of a row. */
struct sql_access *sql_heap_latest_lock(struct sql_unit *unit, const struct sql_relation *relation, int row,
                                        enum sql_strength strength);
void sql_heap_set_strength(struct sql_access *access, enum sql_strength strength);
/* Whether the engine's answer in a register has a bit, such as PART_IS_OWN. */
struct sql_expr *sql_heap_answer_has(struct sql_unit *unit, int answer, int bit);

/* ---- sql_heap_plan.c and sql_heap_search.c ---- */

struct sql_plan *sql_heap_plan(struct sql_unit *unit, struct sql_query *query);
/* Whether the loop reads an IN subquery to its end first, and then takes each value once, in order. */
static inline bool sql_heap_is_distinct(const struct sql_loop *loop) { return loop->own != NULL; }
int sql_heap_read(struct sql_unit *unit, struct sql_plan *plan, size_t depth, int done_label);
void sql_heap_lock(struct sql_unit *unit, struct sql_plan *plan, int skip_label);
/* Tests a joined row again after the row of one of its tables has got a newer version. It searches no table. */
void sql_heap_recheck(struct sql_unit *unit, const struct sql_plan *plan, int skip_label);
/* The test part.displaces for the rows of a source, or NULL. */
const struct row_test *sql_heap_displacement(struct sql_unit *unit, const struct sql_plan *plan,
                                             const struct sql_source *source);

/* ---- sql_heap_write.c ---- */

/* The change of one row. Its numbers are registers. */
struct sql_heap_write {
    struct sql_relation *relation;
    int before, after;                /* the rows. An insert has no `before`, and a delete has no `after` */
    int answer;                       /* the engine's answer about `before`, or 0 */
    const struct sql_query *update;   /* the UPDATE that has computed `after` from `before`, or NULL */
    const struct row_test *displaces; /* as in struct part */
};

static inline bool sql_heap_has_old_row(const struct sql_heap_write *write) { return write->before != 0; }
static inline bool sql_heap_has_new_row(const struct sql_heap_write *write) { return write->after != 0; }

/* The condition that the update changes one of the columns. It tests only those that the statement can change. */
struct sql_expr *sql_heap_write_changes(struct sql_unit *unit, const struct sql_heap_write *write,
                                        const struct sql_numbers *columns);
/* Whether a change of the column is a change of the key, which conflicts with FOR KEY SHARE. */
bool sql_heap_is_key(const struct sql_relation *relation, int column);
/* The first half of an update or a delete: writes the row and removes its old entries. Jumps to `missed_label` if
 * the row is no longer as in `before`. `insist_register` is true in an attempt after a miss. It is 0 if the
 * statement has locked the newest version already. */
void sql_heap_write_begin(struct sql_unit *unit, struct sql_heap_write *write, int insist_register, int missed_label);
/* The second half: adds the new entries, and schedules the work of the foreign keys. */
void sql_heap_write_end(struct sql_unit *unit, const struct sql_heap_write *write);
/* Stores the row that an INSERT proposes. If an arbiter has its key, it withdraws the row and jumps to
 * `withdrawn_label`. */
void sql_heap_write_new(struct sql_unit *unit, const struct sql_query *insert, int row, int withdrawn_label);

/* ---- sql_heap_change.c, sql_heap_insert.c and sql_heap_reference.c ---- */

int sql_heap_change(struct sql_unit *unit, struct sql_query *query, int done_label);
int sql_heap_insert(struct sql_unit *unit, struct sql_query *query, int done_label);
/* Schedules the checks and actions that a change makes due: first those of the row as a parent, then as a child. */
void sql_heap_reference_schedule(struct sql_unit *unit, const struct sql_heap_write *write);

#endif
