/* explore_unit.h - finds the reads of a play on which the same session's later writes depend.
 *
 * A read and such a write are one *unit*, even without BEGIN. A write depends on a read in three ways:
 *   1. It uses a variable that comes from the read.
 *   2. It stands in an \if on such a variable, and does not test the column again.
 *   3. It puts a constant into a column that the read tested or returned. The log of an ORM shows no more than that.
 *
 * These patterns are usually correct, and form no unit:
 *   - The write matches no row, and no other write depends on the read. Optimistic locking detects a conflict in this way.
 *   - The write tests the condition again, or is an upsert on the key that was read.
 *   - The session reads the row again with a lock before it writes.
 *   - The write stores a constant in a timestamp column, which the read returned but did not test.
 *
 * Two writes are one unit only if the second runs because the first matched no row, or if it overwrites a value that the
 * first has returned with RETURNING.
 *
 * A request as a whole is no unit, because most correct requests would then be accused. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_UNIT_H
#define CCSIM_EXPLORE_SQL_EXPLORE_UNIT_H

#include "sim/sql/play/sql_play.h"

/* What is known about one statement of a play. Each set has a bit for each column of the statement's result. */
struct explore_dependency {
    /* These fields describe a read. */
    uint32_t write;      /* the last write that depends on this read, or 0 */
    uint64_t needed;     /* the columns of the result that the dependent writes need */
    uint64_t retested;   /* a write tests these columns again, so they may be stale */
    bool is_contested;   /* another session changes a value of this read that a write needs */
    bool is_overwritten; /* a write replaces a column that the read has returned */
    uint64_t claimed;    /* the table's columns that the read tested, and that its session has then changed */
    uint32_t miss;       /* the latest dependent write that has found no row, or 0 */
    /* These fields describe a write. A write also counts as a read if its result reaches a later write. */
    bool is_result_used; /* the result of this write reaches a later write */
    bool is_ignored;     /* the write has found no row, but its unit has gone on writing */
    bool depends;        /* the write depends on a read */
};

/* Columns from the 64th on share bits, which can only add dependencies. */
static inline uint64_t explore_unit_bit(size_t column) { return UINT64_C(1) << column % 64; }

/* Returns an entry for each statement. Free the array with mem_free. */
struct explore_dependency *explore_unit_dependencies(const struct sql_play *play);
/* Whether the statement is a write that has found a row. A write that finds none has lost under optimistic locking. */
bool explore_unit_has_written(const struct sql_play_statement *record);
/* Whether the statement has changed what the read has tested, or what it has returned in the `needed` columns. */
bool explore_unit_outdates(const struct sql_play_statement *write, const struct sql_play_statement *read,
                           uint64_t needed);

#endif
