#include "sim/schedules/driver/driver.h"

#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/services.h"
#include "sim/core/exec/walker/walker.h"

/* ---- Woken transactions ---- */

bool driver_is_woken(const struct txn *txn) {
    return txn->state == TXN_WAITING && !txn->doomed && actor_seen(txn)->wait_event == EVENT_WAKE;
}

static void note_woken(struct driver *driver, struct actor *actor) {
    driver->search_from = NULL;
    driver->search_back_from = NULL;

    uint32_t slot = actor->txn.slot;
    while (driver->is_listed.count <= slot) {
        vector_push(&driver->is_listed, false);
        vector_push(&driver->woken_at, 0);
    }

    driver->woken_at.items[slot] = ++driver->wakes;
    if (!driver->is_listed.items[slot]) {
        driver->is_listed.items[slot] = true;
        vector_push(&driver->woken, actor);
    }
}

/* Counts the woken transactions up to `max`, and drops the outdated entries on the way. */
static uint32_t count_woken(struct driver *driver, uint32_t max) {
    uint32_t count = 0;
    for (size_t i = driver->woken.count; i-- > 0 && count < max;) {
        if (driver_is_woken(&driver->woken.items[i]->txn)) {
            count++;
        } else {
            driver->is_listed.items[driver->woken.items[i]->txn.slot] = false;
            driver->woken.items[i] = driver->woken.items[--driver->woken.count];
        }
    }
    return count;
}

/* A woken transaction that must wait again keeps its place, so the next search can continue where the last one ended.
 * With several sites it cannot, because a message can reorder the waits. */
static bool can_search_from(const struct driver *driver, const struct txn *txn) {
    return txn != NULL && txn->state == TXN_WAITING && driver->world.sites == NULL;
}

/* The first woken transaction in the order of the waits. There must be one. */
static struct txn *first_woken_waiter(struct driver *driver) {
    struct txn *txn = driver->search_from;
    if (!can_search_from(driver, txn)) {
        txn = driver->world.cc.waiting_first;
    }

    driver->search_from = NULL;
    while (!driver_is_woken(txn)) {
        driver->search_from = txn;
        txn = txn->wait_next;
    }
    return txn;
}

static struct txn *last_woken_waiter(struct driver *driver) {
    struct txn *txn = driver->search_back_from;
    if (!can_search_from(driver, txn)) {
        txn = driver->world.cc.waiting_last;
    }

    driver->search_back_from = NULL;
    while (!driver_is_woken(txn)) {
        driver->search_back_from = txn;
        txn = txn->wait_previous;
    }
    return txn;
}

/* `place` counts the woken transactions from 0, in the order of the waits. */
static struct txn *woken_waiter_at(struct driver *driver, uint32_t place) {
    struct txn *txn = first_woken_waiter(driver);
    for (uint32_t i = 0; i < place; i++) {
        do {
            txn = txn->wait_next;
        } while (!driver_is_woken(txn));
    }
    return txn;
}

static struct actor *first_woken(const struct driver *driver) {
    const uint64_t *woken_at = driver->woken_at.items;
    struct actor *first = NULL;
    for (size_t i = 0; i < driver->woken.count; i++) {
        struct actor *actor = driver->woken.items[i];
        if (!driver_is_woken(&actor->txn)) {
            continue;
        }
        if (first == NULL || woken_at[actor->txn.slot] < woken_at[first->txn.slot]) {
            first = actor;
        }
    }
    return first;
}

/* Returns the woken transaction that runs next, or NULL. */
static struct actor *next_woken(struct driver *driver) {
    uint32_t count = count_woken(driver, DRIVER_PLACES_MAX);
    if (count == 0) {
        return NULL;
    }
    if (count == 1) {
        return driver->woken.items[0];
    }

    /* In the engine of a product, woken transactions race, and the assumption names the place of the winner in the
     * order of the waits. Under other algorithms, the first one runs. */
    const struct driver_assumption *assumption = &driver->assumption;
    bool is_race = driver->world.ops->engine != NULL;
    bool applies_to_all_races = assumption->only_race == 0;
    uint32_t race_number = driver->races + 1;
    bool place_applies = applies_to_all_races || assumption->only_race == race_number;
    uint32_t place = is_race && place_applies ? assumption->place : 0;
    bool last_waiter_wins = place >= DRIVER_PLACES_MAX;
    if (last_waiter_wins) {
        return actor_of(last_woken_waiter(driver));
    }

    uint32_t candidates = 1;
    if (is_race) {
        candidates = count;
        driver->races++;
    }
    driver->width = MAX(driver->width, candidates); /* the size of the largest race */

    if (assumption->follows_wakes && place == 0) {
        return first_woken(driver);
    }
    return actor_of(woken_waiter_at(driver, MIN(place, candidates - 1)));
}

struct actor *driver_next_doomed(struct driver *driver) {
    while (driver->next_doomed < driver->doomed.count) {
        struct actor *actor = driver->doomed.items[driver->next_doomed++];
        if (actor->txn.doomed) { /* otherwise a message has already aborted it */
            return actor;
        }
    }

    driver->doomed.count = 0;
    driver->next_doomed = 0;
    return NULL;
}

struct actor *driver_next(struct driver *driver) {
    struct actor *doomed = driver_next_doomed(driver);
    if (doomed != NULL || driver->holds_woken) {
        return doomed;
    }
    return next_woken(driver);
}

bool driver_has_next(struct driver *driver) { return driver->doomed.count > 0 || count_woken(driver, 1) > 0; }

/* ---- The harness ---- */

static void harness_wake(void *context, struct txn *txn) {
    struct driver *driver = context;
    struct actor *actor = actor_of(txn);
    if (txn->state != TXN_WAITING || txn->doomed || actor->wait_event == EVENT_WAKE) {
        return;
    }
    actor->wait_event = EVENT_WAKE;
    note_woken(driver, actor);
    agenda_cancel(&driver->world.agenda, txn->slot); /* cancels the timer; it is set again if the wait continues */
}

static void mark_doomed(struct driver *driver, struct txn *txn, enum phase phase) {
    txn->doomed = true;
    actor_of(txn)->phase = (uint8_t)phase;
    agenda_cancel(&driver->world.agenda, txn->slot);
    vector_push(&driver->doomed, actor_of(txn));
}

static bool harness_doom(void *context, struct txn *txn, int reason) {
    struct driver *driver = context;
    if (txn->state == TXN_IDLE || txn->state == TXN_SEALED) {
        return false;
    }

    if (!txn->doomed) {
        waits_check_victim(&driver->world, txn, (enum reason)reason);
        if (txn->family != NULL) {
            txn->family->doomed = true;
        }
        txn->reason = (uint8_t)reason;
        mark_doomed(driver, txn, PHASE_ABORT);
    }
    return true;
}

static void harness_back(void *context, struct txn *txn, uint32_t mark) {
    txn->back_to = mark;
    mark_doomed(context, txn, PHASE_BACK);
}

/* ---- Settling and timers ---- */

void driver_wake_pollers(struct driver *driver) {
    if (!driver->world.engine.polls) {
        return;
    }
    for (struct txn *txn = driver->world.cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        txn_wake(&driver->world.cc, txn);
    }
}

/* If the engine polls, retries each waiting call once. Returns whether any call finished. */
static bool poll_waiters(struct driver *driver) {
    if (!driver->world.engine.polls || driver->holds_woken) {
        return false;
    }
    driver_wake_pollers(driver);
    return driver->ops->resume(driver);
}

/* Lets the engine do its background work. Returns whether that work woke or doomed a transaction. */
static bool run_background_work(struct driver *driver) {
    if (driver->world.engine.idle != NULL && driver->assumption.purge != PURGE_LATE) {
        driver->world.engine.idle(&driver->world.cc);
    }
    if (driver->holds_woken) {
        return driver->doomed.count > 0;
    }
    return driver_has_next(driver);
}

/* Resumes transactions and runs postponed steps until nothing can run. No time passes. */
void driver_settle(struct driver *driver) {
    const struct driver_ops *ops = driver->ops;
    for (;;) {
        if (driver->assumption.purge == PURGE_AT_ONCE) {
            (void)run_background_work(driver);
        }
        (void)ops->resume(driver);
        bool poll_succeeded = poll_waiters(driver);

        /* A deadlock search that is due runs before the next step. */
        if (driver->world.engine.waiters_race && driver_fire_timer(driver, driver->world.agenda.now_ns)) {
            continue;
        }
        if (ops->run_postponed != NULL && ops->run_postponed(driver)) {
            continue;
        }
        if (poll_succeeded) {
            continue;
        }

        if (!run_background_work(driver)) {
            return;
        }
    }
}

static bool has_waiter_with_timer(const struct world *world) {
    for (struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        if (actor_of(txn)->wait_event == EVENT_TIMER) {
            return true;
        }
    }
    return false;
}

bool driver_fire_timer(struct driver *driver, int64_t until_ns) {
    struct world *world = &driver->world;
    if (world->cc.waiting_first == NULL) {
        return false;
    }
    uint32_t slot = agenda_next(&world->agenda, until_ns);
    if (slot == AGENDA_NONE) {
        return false;
    }

    bool is_timer_of_actor = slot != SLOT_ALGORITHM;
    if (is_timer_of_actor) {
        struct actor *actor = world->actors.items[slot - SLOT_ACTORS];
        walker_event(world, actor);
        note_woken(driver, actor); /* the event may have begun a poll */
        return true;
    }

    agenda_take_out(&world->agenda, slot);
    services_run_timer(world);
    driver->timer_work += world->tally.blocked; /* one unit for each waiting transaction */

    /* Return true only if a transaction can run or still has its own timer. Otherwise the caller would forever repeat
     * a periodic deadlock search that finds nothing. */
    return driver_has_next(driver) || has_waiter_with_timer(world);
}

void driver_check_wakes(struct driver *driver, bool is_last) {
    enum { WAITERS_PER_STEP = 16 };
    driver->check_credit += WAITERS_PER_STEP;
    if (driver->check_credit >= driver->world.tally.blocked || is_last) {
        waits_check_all(&driver->world);
        driver->check_credit = 0;
    }
}

/* ---- The world ---- */

void driver_open_spec(struct spec *spec, const struct cc_ops *algorithm) {
    struct text error = {0};
    bool is_open = spec_open(spec, algorithm->name, "idle");
    CHECK(is_open);
    bool is_set = spec_set(spec, "cost.cpu_access=0 restart.delay=1s", &error);
    CHECK(is_set);

    spec->run.certify = true;
    spec->run.timeless = true;
}

void driver_open(struct driver *driver, struct spec *spec, const struct driver_ops *ops) {
    struct world *world = &driver->world;
    driver->ops = ops;
    world_init(world, &spec->run, &driver->result);
    spec->run.workload_options = spec->workload_options;
    world->cc.vacuum_period_ns = 0;         /* a play has no periodic vacuum */
    world->traffic.follows_at_once = false; /* only the player starts transactions */
    world->harness.wake = harness_wake;
    world->harness.doom = harness_doom;
    world->harness.back = harness_back;
}

void driver_close(struct driver *driver) {
    vector_free(&driver->doomed);
    vector_free(&driver->woken);
    vector_free(&driver->is_listed);
    vector_free(&driver->woken_at);
    world_free(&driver->world);
    run_result_free(&driver->result);
}

struct actor *driver_new_actor(struct driver *driver) {
    struct actor *actor = actor_acquire(&driver->world);
    CHECK(actor != NULL);
    actor->terminal = 0;
    actor->phase = PHASE_SUBMIT;
    return actor;
}

void driver_add_heading(const struct cc_ops *algorithm, const void *options, struct text *out) {
    if (algorithm->product != NULL) {
        text_add(out, "%s: ", algorithm->name);
        product_describe(algorithm, options, out);
    } else if (algorithm->engine != NULL && algorithm->engine->flavour != NULL) {
        text_add(out, "%s (%s): %s", algorithm->name, product_name(algorithm, options), algorithm->summary);
    } else {
        text_add(out, "%s: %s", algorithm->name, algorithm->summary);
    }
}
