/* safe_time.h - makes a read as of a timestamp wait for the prepared writers that may still commit at or below it.
 *
 * Each site lists its prepared writers in order of their prepare timestamps. A reader waits for the last writer at or
 * below its own timestamp, and tries again when that writer ends.
 *
 * txn->tail must begin with struct safe_time_txn.
 * Corbett et al., "Spanner: Google's globally-distributed database" (2012), section 4.1.3. */
#ifndef CCSIM_CORE_KIT_VERSION_SAFE_TIME_H
#define CCSIM_CORE_KIT_VERSION_SAFE_TIME_H

#include "sim/core/kit/txn/instance.h"

struct safe_time_list {
    struct txn *first, *last;
};

struct safe_time_txn {
    struct safe_time_list *list; /* the list that contains the transaction, or NULL */
    struct txn *next, *previous;
    struct txn *awaited;           /* for a reader: the writer that it waits for */
    struct safe_time_list readers; /* for a writer: the readers that wait for it */
    int64_t prepare_ts;            /* for a writer: its prepare timestamp */
};

/* Adds a writer. `ts` must be above all timestamps at which the site has prepared or read. */
void safe_time_prepare(struct safe_time_list *prepared, struct txn *writer, int64_t ts);
/* Returns CC_OK if the site's versions up to `ts` are final, and otherwise CC_WAIT. */
enum cc_status safe_time_await(const struct safe_time_list *prepared, struct txn *reader, int64_t ts);
/* Call it when any transaction commits or aborts. */
void safe_time_end(struct cc *cc, struct txn *txn);
void safe_time_blockers(const struct txn *reader, struct txn_list *out, size_t max_count);

#endif
