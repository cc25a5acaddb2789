/* cockroachdb_wait.c - waits for locks and intents, pushes, and deadlocks.
 *
 * Writers and locking reads wait in the FIFO queue of the row. A plain read takes no lock and waits for the holder.
 *
 * A wait has up to three timers, one after another:
 *   ASK      after push_after: a reader asks for the holder's transaction record. An RC reader asks at once.
 *   ANSWER   one round trip later: the reader continues if the record is above its timestamp.
 *   BREAK    if the waiter is in a cycle, one round trip for each edge later: a victim aborts.
 * In a schedule no time passes, so all three steps happen before the wait. */
#include "sim/core/cc/distributed/cockroachdb.h"
#include "sim/core/kernel/net.h"
#include "sim/core/kit/lock/deadlock.h"

enum { TAG_ASK, TAG_ANSWER, TAG_BREAK };
enum { NO_CYCLE = -1 };

/* ---- The transaction record ---- */

static uint32_t record_site(const struct txn *txn) {
    const struct family *family = txn->family;
    if (family == NULL) {
        return txn->site;
    }
    return family->recorder != NULL ? family->recorder->site : family->branches->site;
}

static int64_t round_trip(struct cc *cc, uint32_t from, uint32_t to) {
    if (from == to || cc->timeless) {
        return 0;
    }
    int64_t there_ns = net_delay(cc->net, from, to);
    return there_ns + net_delay(cc->net, to, from);
}

static bool pushes_at_once(const struct txn *reader, const struct txn *holder) {
    return reader->level == LEVEL_RC || holder->level == LEVEL_RC;
}

/* Looks at the lock holder's transaction record, and raises its timestamp if the reader may do so. The holder's
 * uncommitted writes at this site get that timestamp. */
static void consult_record(struct cc *cc, const struct txn *reader, struct txn *holder) {
    if (holder->state == TXN_SEALED) {
        return;
    }

    int64_t ts = pushes_at_once(reader, holder) ? cockroachdb_txn(reader)->read_ts + 1 : 0;
    if (holder->family != NULL) {
        int64_t *record = holder->family->record;
        if (!record[COCKROACHDB_RECORD_STAGING]) {
            record[COCKROACHDB_RECORD_TS] = cockroachdb_later(record[COCKROACHDB_RECORD_TS], ts);
        }
        ts = record[COCKROACHDB_RECORD_TS];
    }
    cockroachdb_push(cc, holder, ts);
}

/* ---- Timers and deadlocks ---- */

static struct deadlock_options deadlock_of(const struct cc *cc) {
    return (struct deadlock_options){.victim = cockroachdb_options(cc)->victim, .spare_after = OPTION_UNLIMITED};
}

static void set_timer(struct cc *cc, struct txn *txn, int64_t delay_ns, int tag) {
    cockroachdb_txn(txn)->has_timer = true;
    txn_timer(cc, txn, delay_ns, tag);
}

/* Returns the time that the messages of the deadlock detection need to travel around a cycle through `txn`, or
 * NO_CYCLE. */
static int64_t time_around_cycle(struct cc *cc, struct txn *txn) {
    size_t begin;
    uint32_t searched = txn->work.searched;
    size_t length = deadlock_find_cycle(cc, txn, &begin);
    if (length == 0) {
        return NO_CYCLE;
    }
    txn->work.searched = searched; /* the search that breaks the cycle pays for these steps */

    struct txn *const *cycle = cc->search.items + begin;
    int64_t sum_ns = 0;
    for (size_t i = 0; i < length; i++) {
        sum_ns += round_trip(cc, record_site(cycle[i]), record_site(cycle[(i + 1) % length]));
    }
    return sum_ns;
}

/* A new wait cannot close a cycle if the attempt holds no lock and waits nowhere else, because no transaction waits
 * for it. This test saves the search on a hot row. */
static bool may_close_cycle(const struct txn *txn) {
    for (const struct txn *branch = family_first(txn); branch != NULL; branch = branch->sibling) {
        bool waits_elsewhere = branch != txn && branch->state == TXN_WAITING;
        if (txn_lock_count(branch) > 0 || waits_elsewhere) {
            return true;
        }
    }
    return false;
}

/* The tag names the step that is due. TAG_ASK: a blocked read asks for the holder's transaction record. TAG_ANSWER: the
 * answer arrives from another site. TAG_BREAK: a deadlock that was found earlier is broken. */
void cockroachdb_timer(struct cc *cc, struct txn *txn, int tag) {
    struct cockroachdb_txn *tail = txn->tail;
    struct txn *holder = tail->waits.waits_for; /* NULL unless a plain read waits */
    tail->has_timer = false;

    if (holder != NULL && tag == TAG_ASK && record_site(holder) != txn->site) {
        set_timer(cc, txn, round_trip(cc, txn->site, record_site(holder)), TAG_ANSWER);
        return;
    }
    if (holder != NULL && tag != TAG_BREAK) {
        consult_record(cc, txn, holder);
    }

    if (!may_close_cycle(txn)) {
        return;
    }

    /* With several sites, a deadlock is broken only after messages have travelled around its cycle. */
    if (tag != TAG_BREAK && txn->family != NULL) {
        int64_t delay_ns = time_around_cycle(cc, txn);
        if (delay_ns == NO_CYCLE) {
            return;
        }
        if (delay_ns > 0) {
            set_timer(cc, txn, delay_ns, TAG_BREAK);
            return;
        }
    }

    struct deadlock_options deadlock = deadlock_of(cc);
    deadlock_on_timer(cc, &deadlock, txn);
}

/* An upgrade at another site passes that row's queue, so it can close a cycle after this branch's last timer. The wake-up
 * starts the timers again. */
void cockroachdb_reconsider(struct cc *cc, struct txn *waiting) {
    if (cockroachdb_txn(waiting)->has_timer) {
        return;
    }

    size_t begin;
    uint32_t searched = waiting->work.searched;
    bool is_in_cycle = deadlock_find_cycle(cc, waiting, &begin) > 0;
    waiting->work.searched = searched; /* only the searches of the timers have a cost */

    if (is_in_cycle) {
        txn_wake(cc, waiting);
    }
}

/* Starts a wait and its timer. A waiter that was woken but is still blocked keeps its running timer. */
static enum cc_status start_wait(struct cc *cc, struct txn *txn, uint64_t awaited, int64_t ask_after_ns) {
    struct cockroachdb_txn *tail = txn->tail;
    if (cc->timeless) {
        struct deadlock_options deadlock = deadlock_of(cc);
        /* Always search in full: the shortcut would miss readers, which wait outside the lock table. */
        cc->charges_searches = true;
        if (deadlock_search_now(cc, &deadlock, txn)) {
            return txn_refuse(txn, REASON_DEADLOCK);
        }
        return CC_WAIT;
    }

    cc->deadlock_delay_ns = cockroachdb_options(cc)->push_after_ns;
    bool keeps_timer = txn->state == TXN_WAITING && tail->has_timer && tail->awaited == awaited;
    if (!keeps_timer) {
        tail->awaited = awaited;
        set_timer(cc, txn, ask_after_ns, TAG_ASK);
    }
    return CC_WAIT;
}

void cockroachdb_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    if (waiting->locks.queued != NULL) {
        bool line_only = false;
        lock_blockers(waiting, out, max_count, line_only);
    } else {
        timestamp_blockers(cc, waiting, out, max_count);
    }
}

/* ---- Readers ---- */

/* If the lock holder has passed prepare, its client may already know of the commit. So its uncommitted writes can be
 * uncertain for a reader, like committed versions. */
static bool blocks_read(const struct lock *lock, const struct txn *reader) {
    const struct txn *holder = lock->owner;
    const struct cockroachdb_txn *tail = reader->tail;
    int64_t ts = cockroachdb_txn(holder)->write_ts;
    bool has_intent = lock_row(lock)->own != NULL;
    if (has_intent) {
        bool is_uncertain = holder->state == TXN_SEALED && ts <= tail->uncertain_ts;
        return ts <= tail->read_ts || is_uncertain;
    }

    if (pushes_at_once(reader, holder) || reader->declared.staleness_ns != 0) {
        return false;
    }
    return ts <= tail->read_ts && (lock_row(lock)->note & COCKROACHDB_LOCK_USED) != 0;
}

/* Decides whether a read without a lock may pass another transaction's lock on the row. */
enum cc_status cockroachdb_pass_lock(struct cc *cc, struct txn *txn, const struct row *row, enum patience patience) {
    const struct lock *lock = lock_granted(lock_head_of(row->record));
    bool is_foreign_x = lock != NULL && lock->owner != txn && lock->mode == MODE_X;
    if (!is_foreign_x || !blocks_read(lock, txn)) {
        return CC_OK;
    }

    struct txn *holder = lock->owner;
    bool asks_now = pushes_at_once(txn, holder);
    bool is_answered_at_once = cc->timeless || (asks_now && record_site(holder) == txn->site);
    if (is_answered_at_once) {
        consult_record(cc, txn, holder);

        /* That may have pushed the holder's timestamp above the reader's. */
        if (!blocks_read(lock, txn)) {
            return CC_OK;
        }
    }

    if (patience == SKIP_LOCKED) {
        return cockroachdb_skip(txn);
    }
    if (patience == NOWAIT) {
        txn_explain(cc, txn, holder->id, CAUSE_LOCKED, row);
        return txn_fail(txn, REASON_NOWAIT);
    }

    txn_explain(cc, txn, holder->id, CAUSE_AWAITED, row);
    txn_name_wait(txn, AWAITS_ROW, row);
    (void)timestamp_wait_for(txn, holder);
    int64_t ask_after_ns = asks_now ? 0 : cockroachdb_options(cc)->push_after_ns;
    return start_wait(cc, txn, holder->id, ask_after_ns);
}

/* ---- Writers ---- */

static __attribute__((noinline)) enum cc_status lock_slowly(struct cc *cc, struct txn *txn, struct row *row,
                                                            enum lock_mode mode, enum patience patience) {
    bool is_new_request = txn->locks.queued == NULL;
    if (is_new_request) {
        if (lock_acquire(cc, txn, row, mode)) {
            return CC_OK;
        }
        if (patience == SKIP_LOCKED) {
            return cockroachdb_skip(txn);
        }
        if (patience == NOWAIT) {
            txn_explain_lock(cc, txn, row, mode);
            return txn_fail(txn, REASON_NOWAIT);
        }

        /* After its grant, the lock blocks no plain read until this transaction has resumed (blocks_read). */
        row->note &= (uint8_t)~COCKROACHDB_LOCK_USED;
        lock_enqueue(cc, txn, row, mode);
    }

    uint64_t no_awaited_writer = 0;
    return start_wait(cc, txn, no_awaited_writer, cockroachdb_options(cc)->push_after_ns);
}

enum cc_status cockroachdb_lock(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode,
                                enum patience patience) {
    if (row->lock == NULL || row->lock->mode < mode) {
        txn->work.locks++;
        if (!lock_acquire_free(cc, txn, row, mode)) {
            enum cc_status status = lock_slowly(cc, txn, row, mode, patience);
            if (status != CC_OK) {
                return status;
            }
        }
    }

    row->note |= COCKROACHDB_LOCK_USED;
    return CC_OK;
}
