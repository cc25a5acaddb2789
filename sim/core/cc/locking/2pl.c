/* 2pl - rigorous two-phase locking with deadlock detection.
 *
 * A transaction holds its S, U and X locks until it ends. Queues are FIFO, but upgrades go first by default. Waits have
 * no time limit, so deadlocks can form. The option `detect` chooses when to search for them: at every wait,
 * periodically, or after a long wait. The option `victim` chooses which transaction of a cycle aborts.
 *
 * With read_only = snapshot, a transaction that is declared read-only takes no locks, and reads the state at its begin.
 * That state is a prefix of the commit order, so the result is serializable (multiversion mixed method: Bernstein,
 * Hadzilacos, Goodman 1987, section 5.5). Sites install a commit at different times, so this needs a single site.
 *
 * Invariants: see sim/core/kit/lock/lock.h. With detect = wait, each cycle is broken in the instant in which it forms.
 * Paper: Eswaran, Gray, Lorie, Traiger, "The notions of consistency and predicate locks in a database system"
 * (1976). The U mode and upgrades follow Gray and Reuter (1993).
 * Differs from the paper: next-key locks protect ranges by default. With phantoms = predicate, a predicate is tested
 * against the values of a changed row, not against other predicates (sim/core/kit/lock/predicate_lock.h). */
#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/core/kit/lock/deadlock.h"
#include "sim/core/kit/locking/locking.h"
#include "sim/core/kit/version/snapshot.h"

enum { UPGRADE_FIRST, UPGRADE_FIFO };
enum { READ_ONLY_LOCKS, READ_ONLY_SNAPSHOT };
static const char *const upgrade_choices[] = {OPTION_LABEL("first", "upgrades that queue first"),
                                              OPTION_LABEL("fifo", "upgrades that queue last"), NULL};
static const char *const read_only_choices[] = {OPTION_LABEL("locks", "readers that lock"),
                                                OPTION_LABEL("snapshot", "snapshot readers"), NULL};

struct two_phase_options {
    struct deadlock_options deadlock;
    int phantoms, upgrade, read_only;
};

static const struct option options[] = {
    DEADLOCK_OPTIONS(struct two_phase_options, deadlock, "youngest"),
    DEADLOCK_OPTION_ROLLBACK(struct two_phase_options, deadlock),
    LOCKING_OPTION_PHANTOMS(struct two_phase_options, phantoms),
    {.name = "upgrade",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct two_phase_options, upgrade),
     .fallback = "first",
     .choices = upgrade_choices,
     .flags = OPTION_ADDED | OPTION_HAS_LABELS,
     .help = "where a lock upgrade queues. first: before new requests. fifo: behind all waiting requests"},
    {.name = "read_only",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct two_phase_options, read_only),
     .fallback = "locks",
     .choices = read_only_choices,
     .flags = OPTION_ADDED | OPTION_HAS_LABELS,
     .help = "how a transaction that is declared read-only reads. locks: like any other transaction. snapshot: "
             "without locks, from a snapshot taken at its begin"},
};
static const struct option_table table = OPTION_TABLE(options, struct two_phase_options);

static const struct deadlock_options *deadlock_of(const struct cc *cc) {
    return &((const struct two_phase_options *)cc->options)->deadlock;
}

static enum cc_status conflict(struct cc *cc, struct txn *txn) { return deadlock_on_wait(cc, deadlock_of(cc), txn); }

static void timer(struct cc *cc, struct txn *txn, int tag) {
    (void)tag;
    deadlock_on_timer(cc, deadlock_of(cc), txn);
}

static void start(struct cc *cc) {
    const struct two_phase_options *chosen = cc->options;
    cc->keeps_programs = chosen->deadlock.rollback == ROLLBACK_PARTIAL;
    cc->upgrades_in_line = chosen->upgrade == UPGRADE_FIFO;
    locking_start(cc, (struct locking){.phantoms = chosen->phantoms, .waits = true, .conflict = conflict});
}

/* ---- read_only = snapshot ---- */

static enum cc_status mixed_begin(struct cc *cc, struct txn *txn) {
    if (txn->declared.read_only) {
        snapshot_open(cc, txn);
    }
    return locking_begin(cc, txn);
}

static enum cc_status mixed_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                                  enum patience patience) {
    if (txn->declared.read_only) {
        return CC_OK;
    }
    return locking_range(cc, txn, range, intent, patience);
}

static enum cc_status mixed_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                 enum patience patience, struct version **seen) {
    if (!txn->declared.read_only) {
        return locking_read(cc, txn, row, intent, patience, seen);
    }
    *seen = snapshot_version(cc, txn, row);
    return CC_OK;
}

/* In a read-only transaction, FOR SHARE and FOR UPDATE read the snapshot too. */
static enum cc_status mixed_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                  enum patience patience, struct version **base) {
    if (!txn->declared.read_only) {
        return locking_claim(cc, txn, row, change, patience, base);
    }
    CHECK(!txn_change_writes(change));
    *base = snapshot_version(cc, txn, row);
    return CC_OK;
}

static void mixed_commit(struct cc *cc, struct txn *txn) {
    locking_commit(cc, txn);
    snapshot_close(cc, txn);
}

static void mixed_abort(struct cc *cc, struct txn *txn) {
    locking_abort(cc, txn);
    snapshot_close(cc, txn);
}

#define TWO_PHASE_OPS                                                                                                \
    .name = "2pl", .family = CC_FAMILY_LOCKING, .summary = "rigorous two-phase locking, deadlocks detected",         \
    .paper = "Eswaran, Gray, Lorie, Traiger 1976", .levels = LOCKING_LEVELS, .level = LEVEL_SER, .mixed = LEVEL_SER, \
    .options = &table, .state_size = sizeof(struct locking), .start = start, .timer = timer

static const struct cc_ops with_snapshots = {
    TWO_PHASE_OPS,
    .flags = CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES,
    .record_size = sizeof(struct lock_head),
    .stop = locking_stop,
    .begin = mixed_begin,
    .range = mixed_range,
    .read = mixed_read,
    .claim = mixed_claim,
    .statement_end = locking_statement_end,
    .silent_levels = 1u << LEVEL_SER,
    .rollback = locking_rollback,
    .back = locking_back,
    .commit = mixed_commit,
    .release = locking_release,
    .abort = mixed_abort,
    .blockers = locking_blockers,
    .vanished = lock_forget_row,
};

static const struct cc_ops *variant(const void *chosen) {
    return ((const struct two_phase_options *)chosen)->read_only == READ_ONLY_SNAPSHOT ? &with_snapshots : NULL;
}

const struct cc_ops cc_2pl = {
    TWO_PHASE_OPS, .flags = CC_SITES | CC_LOCK_STEPS, .variant = variant, .ignores_versions = true, LOCKING_OPS,
};
