/* awaited.h - the name of a wait: its kind, and its row if it has one. The code that makes a transaction wait gives the name
 * (txn_name_wait), as with PostgreSQL's wait events. A name never changes an outcome. */
#ifndef CCSIM_CORE_STORE_AWAITED_H
#define CCSIM_CORE_STORE_AWAITED_H

#include <stdint.h>

struct table;

enum awaited_kind {
    AWAITS_UNNAMED, /* the algorithm has not named its wait */

    /* Locks. AWAITS_ROW includes the wait for another transaction's uncommitted write. */
    AWAITS_ROW,
    AWAITS_GAP,
    AWAITS_TABLE, /* a lock on a table, or on another set of rows */
    AWAITS_PARTITION,
    AWAITS_DATABASE,
    AWAITS_ADVISORY,

    /* Delays that are no conflicts. */
    AWAITS_BATCH,    /* the start of the next batch or epoch */
    AWAITS_SNAPSHOT, /* a snapshot that is safe to read */

    /* Waits of a commit. They count as validation. */
    AWAITS_COMMIT,  /* a transaction that must end first. The row is the one that both have used */
    AWAITS_TURN,    /* all earlier commits, including their log flushes */
    AWAITS_BARRIER, /* the other transactions of its batch */

    AWAITS_KINDS
};

struct awaited {
    enum awaited_kind kind;
    const struct table *table; /* NULL unless the wait is for a table, a row or a gap */
    int64_t key;               /* the row, the row behind the gap, or the name of the advisory lock */
};

static inline bool awaited_is_validation(enum awaited_kind kind) {
    return kind == AWAITS_COMMIT || kind == AWAITS_TURN || kind == AWAITS_BARRIER;
}

/* What waits.csv calls a wait that has no table. The entry is NULL if the kind always has a name of its own. */
extern const char *const awaited_names[AWAITS_KINDS];

#endif
