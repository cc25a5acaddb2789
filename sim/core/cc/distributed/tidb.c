#include "sim/core/cc/distributed/tidb.h"

#include <sys/param.h>

#include "sim/core/kernel/net.h"
#include "sim/core/kit/txn/cause.h"

/* The commit timestamp as stored at the primary, which is the first row written. It can rise until the commit point. */
static int64_t *primary_ts(const struct txn *member) { return &member->family->record[0]; }

static void raise_to(int64_t *ts, int64_t min_ts) { *ts = MAX(*ts, min_ts); }

void tidb_start(struct cc *cc) {
    const struct tidb_options *options = cc->options;
    struct tidb_state *state = cc->state;
    ts_oracle_start(cc, &state->oracle, options->oracle_tick_ns, options->timestamps_per_tick);
    state->max_read_ts = mem_new(cc->sites, sizeof *state->max_read_ts);
}

void tidb_stop(struct cc *cc) {
    struct tidb_state *state = cc->state;
    ts_oracle_stop(&state->oracle);
    timestamped_stop(&state->history);
    mem_free(state->max_read_ts);
}

enum real_time tidb_real_time(struct cc *cc) {
    (void)cc;
    return REAL_TIME_FRESH;
}

/* ---- Timestamps and messages ---- */

int64_t tidb_delay(struct cc *cc, uint32_t from, uint32_t to) {
    if (from == to || cc->timeless) {
        return 0;
    }
    return net_delay(cc->net, from, to);
}

int64_t tidb_fetch(struct cc *cc, struct txn *txn, int64_t *ts) {
    struct tidb_state *state = cc->state;
    return ts_oracle_fetch(cc, &state->oracle, txn->site, &tidb_txn_of(txn)->request, ts);
}

enum cc_status tidb_begin(struct cc *cc, struct txn *txn) {
    struct tidb_state *state = cc->state;
    struct tidb_txn *tail = tidb_txn_of(txn);
    if (txn_is_branch(txn)) {
        return CC_OK;
    }

    timestamped_open(cc, &state->history, txn);
    if (txn->declared.staleness_ns > 0) {
        tail->start_ts = cc->harness->now(cc->harness->world) - txn->declared.staleness_ns;
    } else if (txn->family == NULL) {
        tail->start_ts = ts_oracle_issue(cc, &state->oracle);
    }
    tail->read_ts = tail->start_ts;
    return CC_OK;
}

void tidb_hear(struct cc *cc, struct txn *receiver, const void *tail, enum route route) {
    (void)route;
    struct tidb_state *state = cc->state;
    const struct tidb_txn *sender = tail;
    struct tidb_txn *own = tidb_txn_of(receiver);
    raise_to(&own->min_commit_ts, sender->min_commit_ts);
    if (!txn_is_branch(receiver)) {
        return;
    }

    /* A primary's answer holds for one read timestamp only. */
    if (own->read_ts != sender->read_ts) {
        own->asked_about = 0;
    }
    own->start_ts = sender->start_ts;
    own->read_ts = sender->read_ts;
    own->two_phases = sender->two_phases;
    raise_to(&state->max_read_ts[receiver->site], own->read_ts);
}

/* ---- Reads that meet a prewrite ---- */

/* Whether `holder` has prewritten a new version of the row that may belong to the reader's snapshot. */
static bool may_precede(struct txn *holder, const struct txn *reader, const struct row *row) {
    const struct tidb_txn *writer = tidb_txn_of(holder);
    return writer->prewritten && writer->min_commit_ts <= tidb_txn_of(reader)->read_ts &&
           txn_find_row(holder, row->table, row->key)->own != NULL;
}

/* Answers a reader's question at the site of the writer's primary row. If the writer is undecided, its commit
 * timestamp is raised above the reader's timestamp. */
static void answer_reader(struct cc *cc, struct tidb_txn *reader) {
    const struct txn *holder = txn_find(cc, reader->asked_about);
    if (holder != NULL && !holder->family->committed) {
        raise_to(primary_ts(holder), reader->read_ts + 1);
    }
    reader->may_ignore = holder != NULL && *primary_ts(holder) > reader->read_ts;
}

static void ask_primary(struct cc *cc, struct txn *txn, const struct txn *holder) {
    struct tidb_txn *tail = tidb_txn_of(txn);
    uint32_t primary = holder->family->recorder->site;
    int64_t way_out_ns = tidb_delay(cc, txn->site, primary);
    tail->way_back_ns = tidb_delay(cc, primary, txn->site);
    tail->asked_about = holder->id;

    tail->is_asking = way_out_ns + tail->way_back_ns > 0;
    if (tail->is_asking) {
        txn_timer(cc, txn, way_out_ns, TIDB_AT_PRIMARY);
    } else {
        answer_reader(cc, tail);
    }
}

void tidb_timer(struct cc *cc, struct txn *txn, int tag) {
    struct tidb_txn *tail = tidb_txn_of(txn);
    if (tag == TIDB_AT_PRIMARY) {
        answer_reader(cc, tail);
        txn_timer(cc, txn, tail->way_back_ns, TIDB_FROM_PRIMARY);
    } else {
        tail->is_asking = false;
        txn_wake(cc, txn);
    }
}

/* Decides whether a read may ignore the lock of `holder`, or must wait for its commit. */
enum cc_status tidb_resolve(struct cc *cc, struct txn *txn, const struct row *row, struct txn *holder,
                            enum patience patience) {
    const struct tidb_txn *tail = tidb_txn_of(txn);
    if (holder == NULL || row->own != NULL || !may_precede(holder, txn, row)) {
        return CC_OK;
    }

    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }
    if (patience == NOWAIT) {
        txn_explain(cc, txn, holder->id, CAUSE_LOCKED, row);
        return txn_fail(txn, REASON_NOWAIT);
    }

    if (!tidb_txn_of(holder)->two_phases) {
        return writelock_wait_for(txn, holder);
    }

    /* In a commit with two phases, the primary can still raise the commit timestamp above the reader's. */
    if (tail->asked_about != holder->id) {
        ask_primary(cc, txn, holder);
    }
    if (tail->is_asking) {
        return CC_WAIT;
    }
    if (tail->may_ignore) {
        return CC_OK;
    }
    return writelock_wait_for(txn, holder);
}

/* ---- Commit ---- */

static int64_t count_keys(const struct txn *branch) {
    int64_t keys = 0;
    for (size_t i = 0; i < branch->rows.count; i++) {
        if (tidb_is_key(&branch->rows.items[i])) {
            keys++;
        }
    }
    return keys;
}

bool tidb_votes(struct cc *cc, const struct txn *branch) {
    (void)cc;
    return branch->writes.count > 0 || count_keys(branch) > 0;
}

/* The gateway buffers the keys, so it can count them without a message. */
static int64_t start_commit(struct cc *cc, struct txn *coordinator) {
    const struct tidb_options *options = cc->options;
    struct tidb_txn *tail = tidb_txn_of(coordinator);
    int64_t keys = 0;
    for (const struct txn *branch = coordinator->family->branches; branch != NULL; branch = branch->sibling) {
        keys += count_keys(branch);
    }
    if (keys == 0) {
        return 0;
    }

    bool is_async = options->async_commit && keys <= options->async_commit_keys;
    tail->two_phases = !is_async && !coordinator->family->one_phase;
    if (tail->two_phases) {
        return 0;
    }
    return tidb_fetch(cc, coordinator, &tail->min_commit_ts);
}

int64_t tidb_coordinate(struct cc *cc, struct txn *txn, enum moment moment) {
    struct tidb_txn *tail = tidb_txn_of(txn);
    int64_t delay_ns = 0;
    if (moment == MOMENT_BEGIN && txn->declared.staleness_ns == 0) {
        delay_ns = tidb_fetch(cc, txn, &tail->start_ts);
        tail->read_ts = tail->start_ts;
    } else if (moment == MOMENT_COMMIT) {
        delay_ns = start_commit(cc, txn);
    } else if (moment == MOMENT_DECIDE) {
        if (tail->two_phases) {
            delay_ns = tidb_fetch(cc, txn, &tail->min_commit_ts);
        }
        raise_to(primary_ts(txn), tail->min_commit_ts); /* readers use it only after the commit point */
    }
    return delay_ns;
}

enum protocol tidb_protocol(struct cc *cc, struct txn *coordinator, bool one_phase) {
    (void)cc;
    if (one_phase) {
        return PROTOCOL_RECORDER_COUNTS;
    }
    return tidb_txn_of(coordinator)->two_phases ? PROTOCOL_RECORDER_FORCES : PROTOCOL_EARLY_ANSWER;
}

/* Each key costs three operations: read its lock, write the lock, and replace the lock by a commit record. */
void tidb_prewrite(struct cc *cc, struct txn *txn, uint32_t keys) {
    const struct tidb_state *state = cc->state;
    struct tidb_txn *tail = tidb_txn_of(txn);
    txn->work.validated += keys;
    txn->work.locks += 2 * keys;
    tail->prewritten = keys > 0;

    int64_t used_ts = tail->two_phases ? tail->start_ts : state->max_read_ts[txn->site];
    raise_to(&tail->min_commit_ts, used_ts + 1);
}

void tidb_commit(struct cc *cc, struct txn *txn) {
    struct tidb_state *state = cc->state;
    struct tidb_txn *tail = tidb_txn_of(txn);
    if (txn->family != NULL) {
        tail->min_commit_ts = *primary_ts(txn);
    } else if (tail->prewritten) {
        tail->min_commit_ts = ts_oracle_issue(cc, &state->oracle);
    }

    bool private_writes = true;
    timestamped_publish(cc, &state->history, txn, tail->min_commit_ts, private_writes);
    tidb_end(cc, txn);
}

void tidb_end(struct cc *cc, struct txn *txn) {
    struct tidb_state *state = cc->state;
    tidb_txn_of(txn)->prewritten = false;
    writelock_stop_waiting(txn);
    writelock_wake_all(cc, txn);

    int64_t floor_ts = state->oracle.last_ts + 1;
    if (cc->staleness_max_ns > 0) {
        floor_ts = cc->harness->now(cc->harness->world) - cc->staleness_max_ns;
    }
    timestamped_close(cc, &state->history, txn, floor_ts);
}
