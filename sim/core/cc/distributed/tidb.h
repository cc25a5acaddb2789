/* tidb.h - what tidb-optimistic and tidb-pessimistic share: timestamps, snapshot reads and the commit.
 *
 * Writes are private until the commit. The commit first prewrites them at their sites: it locks each row, so that
 * readers notice the coming version. The commit timestamp is chosen in one of two ways:
 *   two phases           The oracle issues it after the prewrites. The site of the primary, the first row written, then
 *                        records the decision. Until then, a reader may push the timestamp above its snapshot.
 *   async, one phase     Each prewrite proposes a timestamp above all reads at its site, and above a timestamp that the
 *                        oracle issued before. The highest proposal wins. Readers cannot push it, so they wait.
 *
 * Invariants
 *  1. A read ignores a write only if that write will get a commit timestamp above the timestamp of the read.
 *  2. A timestamp that the oracle issues after a commit point exceeds the timestamp of that commit.
 * Paper: Peng and Dabek, "Large-scale incremental processing using distributed transactions and notifications" (2010).
 * Differs from the product: see docs/lookup/tidb.md. With one site, timestamps take no time. The commit point then
 * takes the commit timestamp, so readers ignore prewrites. */
#ifndef CCSIM_CORE_CC_DISTRIBUTED_TIDB_H
#define CCSIM_CORE_CC_DISTRIBUTED_TIDB_H

#include "sim/core/cc/cc.h"
#include "sim/core/kit/validate/writelock.h"
#include "sim/core/kit/version/timestamped.h"
#include "sim/core/kit/version/ts_oracle.h"

/* The options of both modes begin with this struct. */
struct tidb_options {
    bool async_commit;
    int64_t async_commit_keys, oracle_tick_ns, timestamps_per_tick;
};

/* clang-format off */
#define TIDB_OPTIONS                                                                                                \
    {.name = "async_commit", .type = OPTION_BOOL, .offset = offsetof(struct tidb_options, async_commit),            \
     .fallback = "yes", .flags = OPTION_ADDED,                                                                      \
     .help = "whether the client gets its answer after the first phase of the commit (prewrite), without waiting for the second phase. No effect with one site"},          \
    {.name = "async_commit_keys", .type = OPTION_COUNT, .offset = offsetof(struct tidb_options, async_commit_keys), \
     .fallback = "256", .min = 1, .max = 1e9, .flags = OPTION_ADDED,                                                \
     .help = "a transaction that writes or locks more rows than this does not use async commit. No effect with async_commit = no. No effect with one site"},                   \
    {.name = "oracle_tick", .type = OPTION_DURATION, .offset = offsetof(struct tidb_options, oracle_tick_ns),       \
     .fallback = "50ms", .min = 1e-6, .flags = OPTION_ADDED,                                                        \
     .help = "how often the timestamp oracle advances the clock part of its timestamps"},                           \
    {.name = "timestamps_per_tick", .type = OPTION_COUNT,                                                           \
     .offset = offsetof(struct tidb_options, timestamps_per_tick),                                                  \
     .fallback = "262144", .min = 1, .max = 1e12, .flags = OPTION_ADDED,                                            \
     .help = "the timestamp oracle issues at most this many timestamps in each oracle_tick. No effect with one site"}
/* clang-format on */

struct tidb_state {
    struct ts_oracle oracle;
    struct timestamped history;
    int64_t *max_read_ts; /* for each site: the highest timestamp at which it was read */
};

/* The tails of both modes begin with this struct. */
struct tidb_txn {
    struct writelock_txn waits; /* used to wait until another transaction's prewrite ends */
    int64_t start_ts;
    int64_t read_ts;       /* the timestamp at which the current statement reads */
    int64_t min_commit_ts; /* the commit timestamp, as far as this member knows it */
    struct ts_request request;
    uint64_t asked_about; /* id of the last branch whose primary this reader asked, at the current read_ts */
    int64_t way_back_ns;  /* the time that the answer to its current question takes */
    bool may_ignore;      /* the primary's answer: that branch commits above read_ts */
    bool is_asking;
    bool two_phases;
    bool prewritten;
};

/* The tags of timers. A question reaches the primary or the deadlock detector, and then its answer returns. */
enum tidb_timer { TIDB_AT_PRIMARY, TIDB_FROM_PRIMARY, TIDB_AT_DETECTOR, TIDB_FROM_DETECTOR, TIDB_LOCK_TIMEOUT };

/* row->note: the row was read as of start_ts, so the gateway has it in its cache. */
enum { TIDB_CACHED = 1 };

static inline struct tidb_txn *tidb_txn_of(const struct txn *txn) { return txn->tail; }

/* Whether the commit prewrites the row: it was written, locked, or marked by an optimistic FOR UPDATE. */
static inline bool tidb_is_key(const struct row *row) {
    return row->own != NULL || row->lock != NULL || row->mark != 0;
}

/* Draws the time of one message. It is 0 within a site, and in a schedule. */
int64_t tidb_delay(struct cc *cc, uint32_t from, uint32_t to);

/* Fetches a timestamp for a coordinator. The result is that of distributed.coordinate. */
int64_t tidb_fetch(struct cc *cc, struct txn *txn, int64_t *ts);

/* Returns CC_OK once a branch may read the row as of read_ts. `holder` has locked the row, or is NULL. */
enum cc_status tidb_resolve(struct cc *cc, struct txn *txn, const struct row *row, struct txn *holder,
                            enum patience patience);

/* Reads the row as of read_ts. */
static inline enum cc_status tidb_read(struct cc *cc, struct txn *txn, struct row *row, struct txn *holder,
                                       enum patience patience, struct version **seen) {
    const struct tidb_txn *tail = tidb_txn_of(txn);
    if (txn->family != NULL && row->note != TIDB_CACHED) {
        enum cc_status status = tidb_resolve(cc, txn, row, holder, patience);
        if (status != CC_OK) {
            return status;
        }
        row->note = tail->read_ts == tail->start_ts ? TIDB_CACHED : 0;
    }

    *seen = timestamped_version(cc, txn, row, tail->read_ts);
    return CC_OK;
}

/* Completes the prewrite of `keys` rows, which the caller has locked. */
void tidb_prewrite(struct cc *cc, struct txn *txn, uint32_t keys);

/* The route of a statement that the gateway cannot serve itself. */
static inline enum route tidb_remote_route(const struct txn *coordinator) {
    return coordinator->declared.staleness_ns > 0 ? ROUTE_FOLLOWER : ROUTE_LEADER;
}

/* For cc_ops. After tidb_commit, min_commit_ts is the commit timestamp. */
void tidb_start(struct cc *cc);
void tidb_stop(struct cc *cc);
enum cc_status tidb_begin(struct cc *cc, struct txn *txn);
void tidb_commit(struct cc *cc, struct txn *txn);
void tidb_end(struct cc *cc, struct txn *txn);
void tidb_timer(struct cc *cc, struct txn *txn, int tag);

/* For struct distributed. */
void tidb_hear(struct cc *cc, struct txn *receiver, const void *tail, enum route route);
int64_t tidb_coordinate(struct cc *cc, struct txn *txn, enum moment moment);
bool tidb_votes(struct cc *cc, const struct txn *branch);
enum protocol tidb_protocol(struct cc *cc, struct txn *coordinator, bool one_phase);
enum real_time tidb_real_time(struct cc *cc);

#define TIDB_DISTRIBUTED .hear = tidb_hear, .votes = tidb_votes, .protocol = tidb_protocol, .real_time = tidb_real_time
#define TIDB_OPS                                                                                                     \
    .paper = "Peng and Dabek 2010", .flags = CC_PRIVATE_WRITES | CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES | CC_SITES, \
    .state_size = sizeof(struct tidb_state), .begin = tidb_begin

#endif
