/* cockroachdb_sites.c - the coordinator of an attempt at several sites, and the timestamps that its messages carry.
 *
 * The coordinator looks at its branches only between statements. It then reads only what their replies have told it:
 * whether they have read, written or locked a row, and their read timestamps. */
#include <sys/param.h>

#include "sim/core/cc/distributed/cockroachdb.h"

/* ---- Messages ---- */

static void tell(struct cc *cc, struct txn *sender) {
    struct cockroachdb_txn *tail = sender->tail;
    tail->sent_ts = cockroachdb_later(cockroachdb_clock(cc, sender->site), tail->write_ts);
}

/* Called when a branch learns of a new snapshot. Versions that its site writes from now on are certainly later than
 * the snapshot. */
static void observe_clock(struct cc *cc, struct txn *branch, int64_t snapshot_ts) {
    struct cockroachdb_txn *tail = branch->tail;
    tail->snapshot_ts = snapshot_ts;
    if (branch->site != branch->family->gateway && branch->declared.staleness_ns == 0) {
        int64_t limit_ts = snapshot_ts + cockroachdb_options(cc)->max_offset_ns;
        int64_t observed_ts = cockroachdb_clock(cc, branch->site);
        tail->uncertain_ts = MIN(observed_ts, limit_ts);
    }
}

/* Takes over the timestamps that a message carries. */
static void hear(struct cc *cc, struct txn *receiver, const void *message, enum route route) {
    const struct cockroachdb_txn *sender = message;
    struct cockroachdb_txn *tail = receiver->tail;
    if (route == ROUTE_LEADER) {
        cockroachdb_raise_clock(cc, receiver->site, sender->sent_ts);
    }

    if (sender->target_ts > tail->target_ts) {
        tail->target_ts = sender->target_ts;
        tail->is_too_old = sender->is_too_old;
    }
    cockroachdb_push(cc, receiver, sender->write_ts);

    bool is_coordinator = !txn_is_branch(receiver);
    if (is_coordinator) {
        int64_t *record_ts = &receiver->family->record[COCKROACHDB_RECORD_TS];
        *record_ts = cockroachdb_later(*record_ts, tail->write_ts);
    } else if (sender->snapshot_ts > tail->snapshot_ts) {
        observe_clock(cc, receiver, sender->snapshot_ts);
    }
}

/* A follower serves reads at or below the last closed timestamp that it has received. */
static enum route route(struct cc *cc, const struct txn *coordinator, const struct row *known, bool blind) {
    (void)known;
    (void)blind;
    if (coordinator->declared.staleness_ns == 0 || coordinator->intent != SEE) {
        return ROUTE_LEADER;
    }

    const struct cockroachdb_options *options = cc->options;
    int64_t since_sent_ns = cc->harness->now(cc->harness->world) % options->closed_every_ns;
    int64_t closed_ts = cockroachdb_clock(cc, coordinator->site) - since_sent_ns - options->closed_after_ns;
    return cockroachdb_txn(coordinator)->target_ts <= closed_ts ? ROUTE_FOLLOWER : ROUTE_LEADER;
}

/* ---- Refreshes ---- */

static bool needs_refresh(struct cc *cc, const struct txn *branch) {
    (void)cc;
    const struct txn *coordinator = branch->family->coordinator;
    if (coordinator == NULL || branch->state == TXN_IDLE) {
        return false;
    }
    return cockroachdb_has_reads(branch) && cockroachdb_txn(branch)->read_ts < cockroachdb_txn(coordinator)->target_ts;
}

/* A site moves the read timestamp by itself if no other site has reads to refresh. */
static bool retries_here(struct cc *cc, const struct txn *branch) {
    (void)cc;
    for (const struct txn *other = branch->family->branches; other != NULL; other = other->sibling) {
        if (other != branch && cockroachdb_has_reads(other)) {
            return false;
        }
    }
    return true;
}

static int64_t refresh_branches(struct cc *cc, struct txn *coordinator) {
    struct cockroachdb_txn *tail = coordinator->tail;
    if (tail->read_ts == tail->target_ts) {
        return 0;
    }

    tail->read_ts = tail->target_ts;
    for (const struct txn *branch = coordinator->family->branches; branch != NULL; branch = branch->sibling) {
        if (needs_refresh(cc, branch)) {
            return COORDINATE_REFRESH;
        }
    }
    return 0;
}

/* ---- The commit ---- */

/* Whether the attempt has one branch, which has written every row that it accessed. Its refresh cannot fail. */
static bool has_only_intents(const struct family *family) {
    const struct txn *branch = family->branches;
    if (branch == NULL || branch->sibling != NULL || branch->scans.count > 0) {
        return false;
    }

    for (size_t i = 0; i < branch->rows.count; i++) {
        if (branch->rows.items[i].own == NULL) {
            return false;
        }
    }
    return true;
}

static bool has_writes(const struct family *family) {
    const struct txn *branch = family->branches;
    while (branch != NULL && branch->writes.count == 0) {
        branch = branch->sibling;
    }
    return branch != NULL;
}

static int64_t coordinate(struct cc *cc, struct txn *txn, enum moment moment) {
    if (moment == MOMENT_STATEMENT) {
        cockroachdb_renew_snapshot(cc, txn);
        return refresh_branches(cc, txn);
    }
    if (moment == MOMENT_COMMIT) {
        cockroachdb_stage(cc, txn, has_writes(txn->family));
        if (!has_only_intents(txn->family)) {
            return refresh_branches(cc, txn);
        }
    }
    return 0;
}

static bool votes(struct cc *cc, const struct txn *branch) {
    (void)cc;
    return txn_lock_count(branch) > 0;
}

static enum protocol protocol(struct cc *cc, struct txn *coordinator, bool one_phase) {
    (void)coordinator;
    if (!cockroachdb_options(cc)->parallel_commits) {
        return PROTOCOL_RECORDER_FORCES;
    }
    return one_phase ? PROTOCOL_RECORDER_COUNTS : PROTOCOL_EARLY_ANSWER;
}

static enum real_time real_time(struct cc *cc) {
    bool is_within = cc->clocks == NULL || clock_spread_max(cc->clocks) < cockroachdb_options(cc)->max_offset_ns;
    return is_within ? REAL_TIME_FRESH : REAL_TIME_NONE;
}

const struct distributed cockroachdb_distributed = {.product = "CockroachDB",
                                                    .recorder_resolves = true,
                                                    .commits_with_statement = true,
                                                    .tell = tell,
                                                    .hear = hear,
                                                    .coordinate = coordinate,
                                                    .route = route,
                                                    .retries_here = retries_here,
                                                    .needs_refresh = needs_refresh,
                                                    .refresh = cockroachdb_refresh,
                                                    .votes = votes,
                                                    .protocol = protocol,
                                                    .real_time = real_time};
