/* occ-forward - optimistic concurrency control that validates against the transactions that are still running.
 *
 * Transactions read the newest committed versions without locks and write privately. A transaction is active until
 * it is validated or doomed. Validation looks for active transactions that have read or scanned a row that the
 * committer wrote. The option `resolve` decides such a conflict:
 *   kill   the readers abort
 *   die    the committer aborts
 * The log force lies between the validation and the installation of the writes. During that time, transactions that
 * access the written rows wait, because the validation would have missed them. A committer that wrote the same rows
 * waits too. A transaction without writes commits without validation.
 *
 * For speed, each record counts the active transactions that have accessed it, and the active scanners are counted
 * as well. If these counts are zero, a validation need not visit the active transactions.
 *
 * Invariants: the serial order is the validation order. No active transaction has read a row that a sealed
 * transaction will replace. All waits are for sealed transactions, which never wait, so there is no deadlock.
 * Paper: Haerder, "Observations on optimistic concurrency control schemes" (1984), forward-oriented validation.
 * Differs from the paper: several transactions may be between validation and write phase at once. A blind write
 * depends only on the existence of its row. */
#include "sim/base/check.h"
#include "sim/cc/cc.h"
#include "sim/kit/cause.h"

enum resolve { RESOLVE_KILL, RESOLVE_DIE };
struct forward_options {
    int resolve;
};

static const char *const resolve_choices[] = {"kill", "die", NULL};
static const struct option options[] = {
    {.name = "resolve",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct forward_options, resolve),
     .fallback = "kill",
     .choices = resolve_choices,
     .help = "which transaction aborts if a committing transaction wrote a row that a running transaction has "
             "read. kill: the reader. die: the committing transaction"},
};
static const struct option_table table = OPTION_TABLE(options, struct forward_options);

/* Bits of row->note. DEPENDS_ON_PRESENCE: a write depends on whether the row exists. IS_COUNTED: the record's
 * `dependents` includes this attempt. */
enum { DEPENDS_ON_PRESENCE = 1, IS_COUNTED = 2 };

/* All live transactions in order of begin, and the numbers of active transactions, active scanners and sealed
 * transactions among them. */
struct forward_state {
    struct txn *first, *last;
    uint32_t active, scanners, sealed;
};
struct forward_txn {
    struct txn *next, *previous;
    struct txn *awaited; /* the sealed transaction that this one waits for, or NULL */
    bool scans;          /* counted in forward_state.scanners */
    bool withdrawn;      /* no longer counted as active */
};
/* Stored in the tail of each record: the sealed transaction that will install a version, and the number of active
 * transactions that have accessed the record. */
struct forward_head {
    struct txn *installer;
    uint32_t dependents;
};

static struct forward_txn *tail_of(const struct txn *txn) { return txn->tail; }
static struct forward_head *head_of(struct record *record) { return record_tail(record); }

static enum cc_status forward_begin(struct cc *cc, struct txn *txn) {
    struct forward_state *state = cc->state;
    tail_of(txn)->previous = state->last;
    if (state->last != NULL) {
        tail_of(state->last)->next = txn;
    } else {
        state->first = txn;
    }
    state->last = txn;
    state->active++;
    return CC_OK;
}

/* ---- Counting the active readers ---- */

static void count_dependent(struct row *row) {
    if ((row->note & IS_COUNTED) == 0) {
        row->note |= IS_COUNTED;
        head_of(row->record)->dependents++;
    }
}

/* Counts the transaction as a scanner after its first scan. The walker calls range or read in the instant in which
 * it records a scan, so no validation misses one. */
static void count_scanner(struct forward_state *state, struct txn *txn) {
    if (txn->scans.count > 0 && !tail_of(txn)->scans) {
        tail_of(txn)->scans = true;
        state->scanners++;
    }
}

/* Stops counting a validated, doomed or aborted transaction as active. Later validations ignore its reads. */
static void withdraw(struct forward_state *state, struct txn *txn) {
    if (tail_of(txn)->withdrawn) {
        return;
    }
    tail_of(txn)->withdrawn = true;
    state->active--;
    state->scanners -= tail_of(txn)->scans;
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if ((row->note & IS_COUNTED) != 0) {
            CHECK(head_of(row->record)->dependents > 0);
            head_of(row->record)->dependents--;
        }
    }
}

static void leave(struct cc *cc, struct txn *txn) {
    struct forward_state *state = cc->state;
    struct forward_txn *tail = tail_of(txn);
    if (tail->previous != NULL) {
        tail_of(tail->previous)->next = tail->next;
    } else {
        state->first = tail->next;
    }
    if (tail->next != NULL) {
        tail_of(tail->next)->previous = tail->previous;
    } else {
        state->last = tail->previous;
    }
    CHECK(state->first != NULL || (state->active == 0 && state->scanners == 0 && state->sealed == 0));
}

/* ---- Waiting for a write phase ---- */

static enum cc_status await(struct txn *txn, struct txn *installer, enum patience patience) {
    tail_of(txn)->awaited = NULL;
    if (installer == NULL) {
        return CC_OK;
    }
    if (patience == NOWAIT) {
        return txn_fail(txn, REASON_NOWAIT);
    }
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }
    tail_of(txn)->awaited = installer;
    return CC_WAIT;
}

static bool writes_into(const struct txn *txn, const struct table *written, int64_t first, int64_t last) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        const struct row *row = &txn->rows.items[txn->writes.items[i].row];
        if (row->table == written && row->key >= first && row->key <= last) {
            return true;
        }
    }
    return false;
}

/* A scan cannot see a row that is about to be inserted, so it waits for every sealed writer in its range. */
static enum cc_status forward_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                                    enum patience patience) {
    (void)intent;
    (void)patience;
    struct forward_state *state = cc->state;
    count_scanner(state, txn);
    struct txn *other = state->sealed > 0 ? state->first : NULL;
    while (other != NULL &&
           (other->state != TXN_SEALED || !writes_into(other, range->table, range->first, range->last))) {
        other = tail_of(other)->next;
    }
    return await(txn, other, BLOCK);
}

static enum cc_status forward_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                   enum patience patience, struct version **seen) {
    (void)intent;
    count_scanner(cc->state, txn);
    enum cc_status status = await(txn, head_of(row->record)->installer, patience);
    if (status == CC_OK) {
        count_dependent(row);
        *seen = row->own != NULL ? row->own : store_newest(cc->store, row->table, row->key, row->record);
    }
    return status;
}

static enum cc_status forward_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                    enum patience patience, struct version **base) {
    (void)change;
    enum cc_status status = await(txn, head_of(row->record)->installer, patience);
    if (status == CC_OK) {
        count_dependent(row);
        *base = row->own != NULL ? row->own : store_newest(cc->store, row->table, row->key, row->record);
        row->note |= row->own == NULL ? DEPENDS_ON_PRESENCE : 0;
    }
    return status;
}

/* ---- Validation ---- */

static bool scanned(const struct txn *txn, const struct row *written) {
    for (size_t i = 0; i < txn->scans.count; i++) {
        const struct scan *scan = &txn->scans.items[i];
        if (scan->table == written->table && written->key >= scan->first && written->key <= scan->last) {
            return true;
        }
    }
    return false;
}

/* Whether installing `written` would invalidate a read, a scan or a blind write of `reader`. */
static bool relies_on(struct cc *cc, struct txn *reader, const struct row *written) {
    const struct row *row = txn_find_row(reader, written->table, written->key);
    if (row != NULL && row->read_statement != 0) {
        return true;
    }
    if (row != NULL && (row->note & DEPENDS_ON_PRESENCE) != 0) {
        bool absent = store_newest(cc->store, row->table, row->key, row->record)->absent;
        if (absent != written->own->absent) {
            return true;
        }
    }
    return scanned(reader, written);
}

static bool has_dependents(const struct txn *txn, size_t write) {
    return head_of(txn->rows.items[txn->writes.items[write].row].record)->dependents > 0;
}

/* Returns a bit filter, in the format of txn->row_filter, of the rows that `txn` wrote and that an active
 * transaction has also accessed. */
static uint64_t filter_of_contested(const struct txn *txn) {
    uint64_t bits = 0;
    for (size_t i = 0; i < txn->writes.count; i++) {
        const struct row *row = &txn->rows.items[txn->writes.items[i].row];
        bits |= has_dependents(txn, i) ? UINT64_C(1) << txn_filter_place(row->table, row->key) : 0;
    }
    return bits;
}

static void blame(struct cc *cc, const struct txn *txn, struct txn *reader, const struct row *written) {
    bool dies = ((const struct forward_options *)cc->options)->resolve == RESOLVE_DIE;
    CAUSE_REPORT(cc, .kind = dies ? CAUSE_ACTIVE_READER : CAUSE_COMMITTER, .txn = dies ? txn->id : reader->id,
                 .other = dies ? reader->id : txn->id, .row = written,
                 .scope = scanned(reader, written) ? SCOPE_RANGE : SCOPE_ROW);
}

/* Whether `reader` relies on a row that `txn` wrote. Counts the work of comparing the rows one by one, even if the
 * filter gives the answer at once. */
static bool conflicts_with(struct cc *cc, struct txn *txn, uint64_t contested, struct txn *reader) {
    size_t compared = (reader->row_filter & contested) != 0 || reader->scans.count > 0 ? 0 : txn->writes.count;
    bool relies = false;
    CHECK(reader->scans.count == 0 || tail_of(reader)->scans);
    for (; compared < txn->writes.count && !relies; compared++) {
        bool may_rely = has_dependents(txn, compared) || reader->scans.count > 0;
        relies = may_rely && relies_on(cc, reader, &txn->rows.items[txn->writes.items[compared].row]);
    }
    txn->work.validated += (uint32_t)compared;
    if (relies && cause_is_wanted(cc)) {
        blame(cc, txn, reader, &txn->rows.items[txn->writes.items[compared - 1].row]);
    }
    return relies;
}

/* Dooms the conflicting readers. With resolve = die, returns false instead: `txn` must abort. */
static bool validate(struct cc *cc, struct txn *txn) {
    const struct forward_options *chosen = cc->options;
    struct forward_state *state = cc->state;
    uint64_t contested = filter_of_contested(txn);
    if (contested == 0 && state->scanners == 0) {
        txn->work.validated += (uint32_t)txn->writes.count * state->active;
        return true;
    }
    for (struct txn *reader = state->first; reader != NULL; reader = tail_of(reader)->next) {
        if (tail_of(reader)->withdrawn || !conflicts_with(cc, txn, contested, reader)) {
            continue;
        }
        if (chosen->resolve == RESOLVE_DIE) {
            return false;
        }
        txn_doom(cc, reader, REASON_VALIDATION);
        withdraw(state, reader);
    }
    return true;
}

static struct txn *other_installer(const struct txn *txn) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        struct txn *installer = head_of(txn->rows.items[txn->writes.items[i].row].record)->installer;
        if (installer != NULL) {
            return installer;
        }
    }
    return NULL;
}

static void set_installer(const struct txn *txn, struct txn *installer) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        head_of(txn->rows.items[txn->writes.items[i].row].record)->installer = installer;
    }
}

static enum cc_status forward_prepare(struct cc *cc, struct txn *txn) {
    struct forward_state *state = cc->state;
    if (await(txn, other_installer(txn), BLOCK) == CC_WAIT) {
        return CC_WAIT;
    }
    withdraw(state, txn);
    if (txn->writes.count > 0 && !validate(cc, txn)) {
        return txn_refuse(txn, REASON_VALIDATION);
    }
    set_installer(txn, txn);
    state->sealed++;
    return CC_OK;
}

static void forward_commit(struct cc *cc, struct txn *txn) {
    ((struct forward_state *)cc->state)->sealed--;
    set_installer(txn, NULL);
    txn_publish(txn, cc->store, true);
    leave(cc, txn);
    for (struct txn *waiter = cc->waiting_first; waiter != NULL; waiter = waiter->wait_next) {
        if (tail_of(waiter)->awaited == txn) {
            txn_wake(cc, waiter);
        }
    }
}

static void forward_abort(struct cc *cc, struct txn *txn) {
    withdraw(cc->state, txn);
    leave(cc, txn);
}

static void forward_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t most) {
    (void)cc;
    if (tail_of(waiting)->awaited != NULL && most > 0) {
        vector_push(out, tail_of(waiting)->awaited);
    }
}

const struct cc_ops cc_occ_forward = {
    .name = "occ-forward",
    .summary = "optimistic: validates the writes against the reads of running transactions",
    .paper = "Haerder 1984",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_PRIVATE_WRITES | CC_RESTART_ADAPTIVE,
    .options = &table,
    .state_size = sizeof(struct forward_state),
    .txn_size = sizeof(struct forward_txn),
    .record_size = sizeof(struct forward_head),
    .begin = forward_begin,
    .range = forward_range,
    .read = forward_read,
    .claim = forward_claim,
    .prepare = forward_prepare,
    .commit = forward_commit,
    .abort = forward_abort,
    .blockers = forward_blockers,
};
