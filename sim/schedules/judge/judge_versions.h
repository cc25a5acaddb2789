/* judge_versions.h - judges a multiversion history. Each read names the version that it saw, and each version names
 * its predecessor.
 *
 * The serialization graph has edges from a version's writer to its readers and to the next writer, and from its
 * readers to the next writer (Bernstein, Goodman 1983; with predicates: Adya 2000).
 *
 * Strict, rigorous and P0 to P3 are defined only for single-version histories, so they are not judged. */
#ifndef CCSIM_SCHEDULES_JUDGE_JUDGE_VERSIONS_H
#define CCSIM_SCHEDULES_JUDGE_JUDGE_VERSIONS_H

#include "sim/schedules/judge/judge.h"

#define VERSIONS_NONE UINT32_MAX /* no operation, no predicate, or no life (the writer of an initial row) */

/* An attempt of a transaction. */
struct versions_life {
    uint32_t txn;     /* index into schedule->txns */
    unsigned attempt; /* counts the attempts of the transaction, from 1 */
    bool committed, ended;
    uint32_t begin;      /* the number of operations before it began. A private write precedes its first operation */
    uint32_t first, end; /* indices of operations; `end` is VERSIONS_NONE while unfinished */
};

/* A read of a row, or the install of a version. An operation's index serves as its time. */
struct versions_op {
    uint32_t life, row;
    bool write;
    uint32_t other;     /* the life that wrote the version that was read or overwritten */
    uint32_t predicate; /* set for a read by a scan, otherwise VERSIONS_NONE */
    bool matched;       /* for a read by a scan: the version matches the predicate */
    bool narrowed;      /* for a read by a scan: the if= of its step is a part of the predicate */
    bool is_in_write;   /* for a read: a write has read its own row, and the client has not seen the value */
    bool absent;        /* for a write: the version deletes the row */
    bool builds;        /* for a write: the value was computed from the version that it follows */
    int64_t value;      /* for a write: the new value */
    uint32_t statement; /* the statement that wrote the version; 0 for a read of a committed version */
    uint32_t step;      /* index into schedule->steps, for the witness */
};

struct versions_history {
    const struct schedule *schedule; /* names rows, predicates and steps */
    const struct versions_life *lives;
    size_t life_count;
    const struct versions_op *ops;
    size_t op_count;
    bool without_skews;                /* do not search for A5A and A5B */
    struct judge_conflicts *conflicts; /* receives the edges; may be NULL */
};

void judge_versions(struct verdict *verdict, const struct versions_history *input);

#endif
