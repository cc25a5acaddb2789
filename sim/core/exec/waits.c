#include "sim/core/exec/waits.h"

#include <inttypes.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/world.h"
#include "sim/core/kit/lock/lock.h"

/* The sample checks one waiter in SPACING_MAX attempts. It starts denser, so that short runs are checked too. */
enum { SPACING_MAX = 64, ATTEMPTS_PER_SPACING = 128, JITTER = 3 };

/* ---- Messages ---- */

static void add_awaited(const struct actor *actor, struct text *out) {
    const struct row *row = actor_awaited_row(actor);
    if (row != NULL) {
        text_add(out, "row %" PRId64 " of %s", row->key, row->table->name);
    } else if (actor->phase == PHASE_LOCATE) {
        text_add(out, "the next row or gap in its scan of %s", actor->step.table->name);
    } else if (actor->phase == PHASE_LOCK_TABLE) {
        text_add(out, "a lock on the table %s", actor->step.table->name);
    } else if (actor->phase == PHASE_BEGIN) {
        text_add(out, "permission to begin");
    } else if (actor->phase == PHASE_PREPARE) {
        text_add(out, "permission to commit");
    } else {
        text_add(out, "permission to start statement %" PRIu32, actor->txn.statement);
    }
}

/* "T17 (client 3) has waited for row 5 of accounts since 1200 ns". Histories and witnesses use the same number. */
static void add_wait(const struct actor *actor, struct text *out) {
    text_add(out, "T%" PRIu64, attempt_serial(actor->txn.id));
    if (actor->terminal > 0) {
        text_add(out, " (client %" PRIu64 ")", actor->terminal);
    }
    text_add(out, " has waited for ");
    add_awaited(actor, out);
    text_add(out, " since %" PRId64 " ns", actor->wait_since_ns);
}

static void report_lost(struct world *world, const struct actor *actor) {
    if (world->waits.on_lost_wake != NULL) {
        world->waits.on_lost_wake(world, actor);
        return;
    }
    struct text wait = {0};
    add_wait(actor, &wait);
    assertion_failed("a waiting transaction has a live blocker or a timer", __FILE__, __LINE__,
                     "lost wake-up: %s, but no transaction blocks it.\n"
                     "This is a bug in %s. Release the locks at each commit and each abort.\n"
                     "Call txn_wake when a wait ends, and list every blocker in cc_ops.blockers.",
                     text_string(&wait), world->ops->name);
}

[[noreturn]] static void report_deadlock(const struct world *world, const struct txn *txn) {
    struct text wait = {0};
    add_wait(actor_seen(txn), &wait);
    assertion_failed("every wait can end", __FILE__, __LINE__,
                     "unresolved deadlock: %s, and its blockers cannot continue either.\n"
                     "This is a bug in %s. Prevent deadlocks, or detect them and abort a victim.",
                     text_string(&wait), world->ops->name);
}

/* ---- Lost wake-ups ---- */

/* Whether the transaction waits, and no event of its own will end the wait. */
static bool is_asleep(const struct txn *txn) {
    return txn->state == TXN_WAITING && !txn->doomed && actor_seen(txn)->wait_event == EVENT_NONE;
}

static struct txn *live_blocker_among(struct world *world, const struct txn *txn, size_t blockers_max) {
    struct txn_list *list = &world->waits.blockers;
    list->count = 0;
    cc_blockers(world->ops, &world->cc, txn, list, blockers_max);

    for (size_t i = 0; i < list->count; i++) {
        struct txn *blocker = list->items[i];
        if (blocker != NULL && blocker->state != TXN_IDLE) {
            return blocker;
        }
    }
    return NULL;
}

static bool is_blocked(struct world *world, const struct txn *txn) {
    return live_blocker_among(world, txn, 1) != NULL || live_blocker_among(world, txn, SIZE_MAX) != NULL;
}

/* An algorithm may wake only the first waiter, which then wakes or blocks the next one in the same instant. */
static bool is_any_resuming(const struct world *world) {
    for (const struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        if (txn->doomed || actor_seen(txn)->wait_event == EVENT_WAKE) {
            return true;
        }
    }
    return false;
}

void waits_check_one(struct world *world, const struct actor *actor) {
    if (!is_blocked(world, &actor->txn)) {
        report_lost(world, actor);
    }
}

/* With other reasons, a blocker that ends may abort its waiters instead of waking them. */
void waits_check_victim(struct world *world, const struct txn *victim, enum reason reason) {
    bool may_hide_bug = reason == REASON_TIMEOUT || reason == REASON_WOUNDED || reason == REASON_DEPTH;
    if (!may_hide_bug || !is_asleep(victim) || lock_is_held_off(victim)) {
        return;
    }
    if (!is_blocked(world, victim) && !is_any_resuming(world)) {
        report_lost(world, actor_seen(victim));
    }
}

static const struct txn *find_unblocked_sleeper(struct world *world) {
    for (const struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        if (is_asleep(txn) && !is_blocked(world, txn)) {
            return txn;
        }
    }
    return NULL;
}

__attribute__((noinline)) void waits_check_all(struct world *world) {
    const struct txn *txn = find_unblocked_sleeper(world);
    if (txn != NULL && !is_any_resuming(world)) {
        report_lost(world, actor_seen(txn));
    }

    /* The jitter keeps the sample from meeting the same client every time. */
    int64_t jitter = (int64_t)(world->digest % JITTER);
    int64_t spacing = (int64_t)(world->serial / ATTEMPTS_PER_SPACING);
    world->waits.countdown = (world->tally.blocked + 1) * MIN(spacing, SPACING_MAX) + jitter;
}

void waits_sample(struct world *world) {
    if (--world->waits.countdown < 0) {
        waits_check_all(world);
    }
}

/* ---- Deadlocks ---- */

/* A blocker may wait at another site. A sealed one is not followed, because an appeal may be under way. */
static struct txn *sleeper_of(struct txn *blocker) {
    if (blocker == NULL || blocker->family == NULL) {
        return blocker;
    }
    bool is_between_requests = blocker->state == TXN_ACTIVE && actor_seen(blocker)->phase == PHASE_NEXT;
    if (!is_between_requests) {
        return blocker;
    }

    struct txn *branch = blocker->family->branches;
    while (branch != NULL && !is_asleep(branch)) {
        branch = branch->sibling;
    }
    return branch;
}

/* The next transaction on the chain of waits, or NULL if the chain ends at `txn`. */
typedef struct txn *chain_step(struct world *world, const struct txn *txn);

static struct txn *blocker_of_waiter(struct world *world, const struct txn *txn) {
    if (txn->state != TXN_WAITING || txn->doomed || family_is_doomed(txn)) {
        return NULL;
    }
    return sleeper_of(live_blocker_among(world, txn, 1));
}

static struct txn *blocker_of_sleeper(struct world *world, const struct txn *txn) {
    return is_asleep(txn) ? blocker_of_waiter(world, txn) : NULL;
}

/* Marks a chain of waits with a new number, up to a transaction whose mark is above `last_old_mark`. Returns that
 * transaction, or NULL if the chain ends. If its mark is the new number, the walk has gone around a cycle. */
static struct txn *walk_chain(struct world *world, struct txn *txn, chain_step *next, uint64_t last_old_mark) {
    uint64_t mark = ++world->cc.search_count;
    while (txn != NULL && txn->search.mark <= last_old_mark) {
        txn->search.mark = mark;
        txn = next(world, txn);
    }
    return txn;
}

uint64_t waits_count_deadlocked(struct world *world) {
    uint64_t last_old_mark = world->cc.search_count;
    VECTOR(bool) leads_to_cycle = {0}; /* one item for each walk */
    uint64_t count = 0;

    for (struct txn *from = world->cc.waiting_first; from != NULL; from = from->wait_next) {
        const struct txn *met = walk_chain(world, from, blocker_of_waiter, last_old_mark);
        bool is_deadlocked = false;
        if (met != NULL) {
            uint64_t walk = met->search.mark - last_old_mark - 1;
            is_deadlocked = walk >= leads_to_cycle.count || leads_to_cycle.items[walk];
        }
        vector_push(&leads_to_cycle, is_deadlocked);
        count += is_deadlocked;
    }

    vector_free(&leads_to_cycle);
    return count;
}

/* A transaction that queues for a further connection may block others for ever. The algorithm cannot see that wait. */
static bool is_any_connecting(const struct world *world) {
    for (size_t i = 0; i < world->actors.count; i++) {
        if (world->actors.items[i]->is_queued && world->actors.items[i]->phase == PHASE_CONNECT) {
            return true;
        }
    }
    return false;
}

/* Follows only the first blocker of each waiter, which is cheap. A cycle over other edges is found when the agenda is
 * empty. */
void waits_check_cycles(struct world *world) {
    bool search_is_scheduled = world->timer_due_ns[TIMER_DEADLOCK] != INT64_MAX;
    if (search_is_scheduled) {
        return; /* the algorithm may still break a cycle */
    }

    uint64_t last_old_mark = world->cc.search_count;
    for (struct txn *from = world->cc.waiting_first; from != NULL; from = from->wait_next) {
        const struct txn *met = walk_chain(world, from, blocker_of_sleeper, last_old_mark);
        if (met != NULL && met->search.mark == world->cc.search_count) {
            report_deadlock(world, met);
        }
    }

    /* Without a pending event, nothing can end a wait. */
    if (world->cc.waiting_first != NULL && !agenda_any(&world->agenda) && !is_any_connecting(world)) {
        report_deadlock(world, world->cc.waiting_first);
    }
}
