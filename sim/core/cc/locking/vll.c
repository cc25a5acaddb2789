/* vll - very lightweight locking: a row counts its shared and exclusive requests, and one queue orders all transactions.
 *
 * Rules
 *  1. At its begin, a transaction requests its whole footprint and enters the queue. It starts if no transaction in the
 *     queue has a conflicting request. Otherwise it is blocked.
 *  2. The counters do not say which transaction is next for a row. So a blocked transaction starts when it reaches the
 *     front of the queue.
 *  3. Selective contention analysis walks the queue when a transaction ends. It starts each blocked transaction that
 *     conflicts with no earlier one. If any transaction is blocked, the walk costs cost.cpu_detect for each one passed.
 *  4. While `blocked_limit` transactions are blocked, new ones wait in order of arrival and request nothing.
 *  5. Reads, writes and the commit are always granted. The locks are released after the log flush.
 *
 * Invariant: a transaction waits only for earlier ones, so there is no deadlock and no abort.
 * The simulation gets these decisions from the queues of sim/core/kit/locking/request.h, which need no walk. tests/cc/locking/test_requests.c
 * compares them with the counters and the walk. To model the cheaper locks of the paper, lower cost.cpu_lock.
 * Paper: Ren, Thomson, Abadi, "Lightweight locking for main memory database systems" (2012; journal version 2015).
 * Differs from the paper: the analysis runs at each end of a transaction, not only when a CPU is idle. It compares keys
 * instead of hashes. A range covers exactly its keys, not a common prefix of them. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/request.h"

struct vll_options {
    bool analysis;
    int64_t blocked_limit;
};

static const struct option options[] = {
    {.name = "selective_contention_analysis",
     .type = OPTION_BOOL,
     .offset = offsetof(struct vll_options, analysis),
     .fallback = "yes",
     .flags = OPTION_ADDED,
     .help = "whether a blocked transaction starts as soon as it conflicts with no earlier one. no: it starts when "
             "all earlier transactions have ended"},
    {.name = "blocked_limit",
     .type = OPTION_COUNT,
     .offset = offsetof(struct vll_options, blocked_limit),
     .fallback = "unlimited",
     .min = 1,
     .max = 1e9,
     .flags = OPTION_ADDED | OPTION_MAY_BE_UNLIMITED,
     .help = "limit on blocked transactions. While it is reached, new transactions wait before they request their "
             "locks"},
};
static const struct option_table table = OPTION_TABLE(options, struct vll_options);

static const struct vll_options *options_of(const struct cc *cc) { return cc->options; }

static void vll_start(struct cc *cc) {
    request_start(cc);
    ((struct request_table *)cc->state)->stays_blocked = !options_of(cc)->analysis;
}

static void admit(struct cc *cc) {
    const struct request_table *queue = cc->state;
    while (queue->joined != NULL && queue->blocked < options_of(cc)->blocked_limit) {
        request_footprint(cc, queue->joined->txn);
    }
}

static enum cc_status vll_begin(struct cc *cc, struct txn *txn) {
    if (request_join(cc, txn)) {
        admit(cc);
    }
    return request_status(txn);
}

static void count_analysis(const struct cc *cc, struct txn *txn) {
    const struct request_table *queue = cc->state;
    if (options_of(cc)->analysis && queue->blocked > 0) {
        txn->work.searched += (uint32_t)(queue->blocked + queue->started - 1);
    }
}

/* The work of the contention analysis (rule 3) is counted here, in advance. The analysis runs at the release, when
 * the transaction can no longer be charged. */
static enum cc_status vll_prepare(struct cc *cc, struct txn *txn) {
    count_analysis(cc, txn);
    return CC_OK;
}

static void vll_commit(struct cc *cc, struct txn *txn) { txn_publish(txn, cc->store, /* private_writes */ false); }

static void vll_release(struct cc *cc, struct txn *txn) {
    request_leave(cc, txn);
    const struct requester *front = ((const struct request_table *)cc->state)->all.first;
    if (front != NULL && front->stage == REQUEST_BLOCKED) {
        request_run(cc, front->txn);
    }
    admit(cc);
}

static void vll_abort(struct cc *cc, struct txn *txn) {
    count_analysis(cc, txn);
    vll_release(cc, txn);
}

/* Under rules 2 and 4, a transaction also waits for earlier ones with which it has no conflict. */
static void vll_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    const struct requester *member = requester_of(waiting);
    bool waits_only_for_conflicts = member->stage == REQUEST_BLOCKED && options_of(cc)->analysis;
    if (member->stage == REQUEST_STARTED || waits_only_for_conflicts) {
        request_blockers(cc, waiting, out, max_count);
        return;
    }

    const struct request_table *queue = cc->state;
    const struct requester *other = queue->all.first;
    for (size_t count = 0; count < max_count; count++) {
        if (other == member || other->stage == REQUEST_JOINED) {
            return;
        }
        vector_push(out, other->txn);
        other = other->later[REQUEST_ALL];
    }
}

const struct cc_ops cc_vll = {
    .name = "vll",
    .family = CC_FAMILY_LOCKING,
    .summary = "very lightweight locking: requests all locks at the begin, with one queue for all transactions",
    .paper = "Ren, Thomson, Abadi 2012",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_NEEDS_FOOTPRINT,
    .ignores_versions = true,
    .options = &table,
    .state_size = sizeof(struct request_table),
    .txn_size = sizeof(struct requester),
    .record_size = sizeof(struct request_queue),
    .start = vll_start,
    .stop = request_stop,
    .begin = vll_begin,
    .read = request_read,
    .claim = request_claim,
    .prepare = vll_prepare,
    .commit = vll_commit,
    .release = vll_release,
    .abort = vll_abort,
    .blockers = vll_blockers,
};
