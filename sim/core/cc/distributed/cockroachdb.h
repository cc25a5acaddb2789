/* cockroachdb.h - what the files of cockroachdb and cockroachdb-rc share. cockroachdb.c explains the algorithm.
 *
 *   cockroachdb.c          options, snapshots, statements, reads, writes and the commit
 *   cockroachdb_cache.c    the timestamp cache and the refresh
 *   cockroachdb_wait.c     waits, pushes and deadlocks
 *   cockroachdb_sites.c    the coordinator and its messages */
#ifndef CCSIM_CORE_CC_DISTRIBUTED_COCKROACHDB_H
#define CCSIM_CORE_CC_DISTRIBUTED_COCKROACHDB_H

#include "sim/core/base/attempt_id.h"
#include "sim/core/cc/cc.h"
#include "sim/core/kernel/clock.h"
#include "sim/core/kit/lock/lock.h"
#include "sim/core/kit/version/timestamp.h"
#include "sim/core/kit/version/timestamped.h"

/* The timestamp of time 0. It keeps all timestamps positive, so that zeroed memory means "none". */
#define COCKROACHDB_ORIGIN (INT64_C(1) << 61)

struct cockroachdb_options {
    int64_t max_offset_ns, closed_after_ns, closed_every_ns, push_after_ns;
    int64_t statement_retries, refresh_attempts;
    int victim;
    bool parallel_commits;
};

/* An absent row whose entries in the timestamp cache were at most `ts` when it was queued. */
struct cockroachdb_expiry {
    struct table *table;
    int64_t key, ts;
};

struct cockroachdb_state {
    int64_t *clocks; /* for each site: the highest timestamp that it has issued or received */
    int64_t ticks;   /* schedules only: one nanosecond passes for each timestamp issued */
    struct timestamped history;
    VECTOR(struct cockroachdb_expiry) expiries; /* a queue, from `first_expiry` on */
    size_t first_expiry;
};

enum cockroachdb_span { SPAN_ROW, SPAN_GAP, SPAN_COUNT };

/* A record's tail: its lock, and the timestamp cache of the row and of the gap before it. */
struct cockroachdb_record {
    struct lock_head lock;
    int64_t read_ts[SPAN_COUNT];
    uint32_t reader[SPAN_COUNT]; /* the serial number of the only attempt that read at read_ts, or 0 */
    bool expires;                /* the record is in state->expiries */
};

/* Bits of row->note. */
enum {
    COCKROACHDB_LOCK_USED = 1, /* the owner of the X lock has resumed since the grant */
    COCKROACHDB_MISSED = 2     /* a blind write found no row, which counts as a read */
};

/* The fields of the transaction record (family.record). */
enum { COCKROACHDB_RECORD_TS, COCKROACHDB_RECORD_STAGING };

struct cockroachdb_txn {
    struct timestamp_txn waits; /* readers wait here, and writers in the lock table */
    int64_t snapshot_ts;        /* the gateway's clock at the begin; under RC, at the start of the statement */
    int64_t read_ts;            /* this member's reads are valid at this timestamp */
    int64_t target_ts;          /* the read timestamp of the next statement; above read_ts, it needs a refresh */
    int64_t write_ts;           /* the timestamp of this member's intents; at least target_ts */
    int64_t uncertain_ts;       /* versions above read_ts and up to this timestamp are uncertain at this site */
    int64_t floor_ts;           /* this attempt and all later ones have larger timestamps */
    int64_t sent_ts;            /* in a message: the sender's clock */
    uint64_t awaited;           /* the id of the writer for which the timer was set; 0: a lock request */
    uint32_t first_read;        /* the first statement whose reads a refresh must check, or 0 */
    uint32_t opened_scan;       /* the last statement whose scan has been opened at this site, or 0 */
    uint32_t first_try;         /* the number that the current statement had before it was repeated */
    uint32_t repeats;           /* how often the current statement has been repeated */
    bool is_repeating;          /* the statement is undone, and will start again */
    bool is_too_old;            /* a write raised target_ts, because its row has a newer version */
    bool has_timer;
};

static inline const struct cockroachdb_options *cockroachdb_options(const struct cc *cc) { return cc->options; }
static inline struct cockroachdb_state *cockroachdb_state(const struct cc *cc) { return cc->state; }
static inline struct cockroachdb_txn *cockroachdb_txn(const struct txn *txn) { return txn->tail; }
static inline int64_t cockroachdb_later(int64_t a, int64_t b) { return a > b ? a : b; }

/* ---- Hybrid logical clocks ---- */

static inline void cockroachdb_raise_clock(const struct cc *cc, uint32_t site, int64_t ts) {
    int64_t *clock = &cockroachdb_state(cc)->clocks[site];
    *clock = cockroachdb_later(*clock, ts);
}

/* Reads the site's clock without issuing a timestamp. */
static inline int64_t cockroachdb_clock(const struct cc *cc, uint32_t site) {
    const struct cockroachdb_state *state = cc->state;
    int64_t now_ns = cc->harness->now(cc->harness->world);
    int64_t physical_ns = (cc->clocks != NULL ? clock_read(cc->clocks, site, now_ns) : now_ns) + state->ticks;
    return cockroachdb_later(state->clocks[site], COCKROACHDB_ORIGIN + physical_ns);
}

/* Issues a timestamp above all that the site has issued or received. */
static inline int64_t cockroachdb_tick(const struct cc *cc, uint32_t site) {
    struct cockroachdb_state *state = cc->state;
    if (cc->timeless) {
        state->ticks++;
    }
    state->clocks[site]++;
    state->clocks[site] = cockroachdb_clock(cc, site);
    return state->clocks[site];
}

/* ---- cockroachdb.c ---- */

/* At the gateway, before a statement: READ COMMITTED takes a new snapshot. */
void cockroachdb_renew_snapshot(struct cc *cc, struct txn *txn);
/* Fixes the commit timestamp. Later pushes fail. `writes`: the attempt has written at some site. */
void cockroachdb_stage(struct cc *cc, struct txn *txn, bool writes);

/* ---- cockroachdb_cache.c ---- */

/* Records a read at `ts`. For an absent row, cockroachdb_cache_expire_later must follow. */
static inline void cockroachdb_cache_add(struct record *record, enum cockroachdb_span span, int64_t ts,
                                         uint32_t reader) {
    struct cockroachdb_record *cache = record_tail(record);
    if (ts > cache->read_ts[span]) {
        cache->read_ts[span] = ts;
        cache->reader[span] = reader;
    } else if (ts == cache->read_ts[span] && cache->reader[span] != reader) {
        cache->reader[span] = 0; /* several attempts have read at this timestamp */
    }
}

static inline uint32_t cockroachdb_reader(const struct txn *txn) { return (uint32_t)attempt_serial(txn->id); }

/* The timestamp above which `txn` must write the row, because other attempts have read it. */
static inline int64_t cockroachdb_cache_get(const struct txn *txn, const struct row *row) {
    const struct cockroachdb_record *cache = record_tail(row->record);
    bool is_own = cache->reader[SPAN_ROW] != 0 && cache->reader[SPAN_ROW] == cockroachdb_reader(txn);
    return is_own ? 0 : cache->read_ts[SPAN_ROW];
}

/* Before an insert: the row and the gap before it inherit the entry of the gap that contains the key. */
void cockroachdb_cache_split_gap(struct cc *cc, const struct txn *txn, const struct row *row);
/* If the row is absent, queues it for cockroachdb_cache_expire. */
void cockroachdb_cache_expire_later(struct cc *cc, const struct row *row);
/* Clears the entries of absent rows up to `floor_ts`, so that the store can free their records. */
void cockroachdb_cache_expire(struct cc *cc, int64_t floor_ts);
bool cockroachdb_bounds_gap(const struct record *record);
enum cc_status cockroachdb_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                                 enum patience patience);
/* After SKIP LOCKED has skipped a row, a refresh checks only the rows that the scan has read. Returns CC_SKIP. */
enum cc_status cockroachdb_skip(struct txn *txn);

static inline bool cockroachdb_has_reads(const struct txn *txn) {
    return txn->level == LEVEL_SER && cockroachdb_txn(txn)->first_read != 0;
}
/* Raises read_ts to target_ts, or refuses the attempt if this would change what it has read at its site. */
enum cc_status cockroachdb_refresh(struct cc *cc, struct txn *txn);

/* ---- cockroachdb_wait.c ---- */

/* Raises the timestamp of the member's intents. The readers that wait for them look again. */
static inline void cockroachdb_push(struct cc *cc, struct txn *writer, int64_t ts) {
    struct cockroachdb_txn *tail = writer->tail;
    if (ts > tail->write_ts) {
        tail->write_ts = ts;
        if (tail->waits.first_waiter != NULL) {
            timestamp_wake(cc, writer);
        }
    }
}

/* For a read of a locked row: returns CC_OK if `txn` may read beneath the lock and its intent. */
enum cc_status cockroachdb_pass_lock(struct cc *cc, struct txn *txn, const struct row *row, enum patience patience);
enum cc_status cockroachdb_lock(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode,
                                enum patience patience);
void cockroachdb_reconsider(struct cc *cc, struct txn *waiting);
void cockroachdb_timer(struct cc *cc, struct txn *txn, int tag);
void cockroachdb_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

/* ---- cockroachdb_sites.c ---- */

extern const struct distributed cockroachdb_distributed;

#endif
