/* driver.h - takes the place of the event loop in a play. Both players use it.
 *
 * Steps cost nothing, so the walker pauses only at a wait or at STEP_HOLD. Wake-ups and aborts are no events: the driver
 * collects them, and the player resumes these transactions directly after each step. The agenda holds only timers. The
 * player decides when they fire. */
#ifndef CCSIM_SCHEDULES_DRIVER_DRIVER_H
#define CCSIM_SCHEDULES_DRIVER_DRIVER_H

#include "sim/core/exec/spec/spec.h"
#include "sim/core/exec/world.h"

/* An engine may repeat a timer forever, as SQLite does without a timeout. A player gives up after an hour. */
#define DRIVER_PATIENCE_NS INT64_C(3600000000000)

/* When several waiters wake at once, driver_assumption.place chooses the waiter that runs first. It counts from 0.
 * A place of DRIVER_PLACES_MAX or more chooses the last waiter. */
enum { DRIVER_PLACES_MAX = 4 };

/* How a play decides what its steps do not fix. */
struct driver_assumption {
    enum { PURGE_AFTER_STEP, PURGE_LATE, PURGE_AT_ONCE } purge;
    /* A race begins when several woken transactions of an engine can run. The transaction at `place` in the order of
     * waiting runs first, or else the last one. */
    uint32_t place;
    uint32_t only_race; /* the race to which `place` applies, from 1; 0: all races */
    bool follows_wakes; /* with place 0, the transaction that was woken first runs first */
};

/* The player's callbacks. Their argument `player` is harness.world. */
struct driver_ops {
    /* Runs each actor that driver_next returns. Returns whether that added anything to the record of the play. */
    bool (*resume)(void *player);
    /* Runs the first postponed step that can run. Returns false if there is none. May be NULL. */
    bool (*run_postponed)(void *player);
};

/* The first member of a player: harness.world points to the world, the driver and the player. */
struct driver {
    struct world world;
    struct run_result result;
    const struct driver_ops *ops;
    struct driver_assumption assumption;
    uint32_t races, width;         /* the number of races so far, and the most transactions in one */
    int64_t timer_work;            /* the number of waiters, summed over all timers that the algorithm has fired */
    bool holds_woken;              /* the player chooses the woken transaction that runs, and when waiters poll */
    VECTOR(struct actor *) doomed; /* the transactions that must be aborted or rolled back next */
    size_t next_doomed;            /* the index of the first entry of `doomed` that has not been handled */
    /* The remaining fields are private to the driver. */
    VECTOR(struct actor *) woken; /* the woken transactions; an entry may be outdated, and is tested when it is used */
    VECTOR(uint64_t) woken_at;    /* for each slot: the value of `wakes` at its latest wake-up */
    uint64_t wakes;
    VECTOR(bool) is_listed;       /* for each slot: whether its actor is in `woken` */
    struct txn *search_from;      /* no waiter before this one is woken; NULL: not known */
    struct txn *search_back_from; /* no waiter behind this one is woken; NULL: not known */
    int64_t check_credit;         /* the number of waiters that the next check for lost wake-ups may visit */
};

/* Opens a certified spec without costs. The caller then sets its algorithm and its workload. */
void driver_open_spec(struct spec *spec, const struct cc_ops *algorithm);
void driver_open(struct driver *driver, struct spec *spec, const struct driver_ops *ops);
void driver_close(struct driver *driver); /* the caller then closes the spec */

/* Returns an actor that begins a transaction when it is walked. */
struct actor *driver_new_actor(struct driver *driver);
/* Returns the actor that runs next, or NULL. Doomed transactions come first. Woken ones follow in the order in which
 * they began to wait. */
struct actor *driver_next(struct driver *driver);
struct actor *driver_next_doomed(struct driver *driver);
bool driver_is_woken(const struct txn *txn);
/* If the engine polls, wakes all waiters. */
void driver_wake_pollers(struct driver *driver);
bool driver_has_next(struct driver *driver);
/* Resumes transactions and runs postponed steps until nothing can run. No time passes. */
void driver_settle(struct driver *driver);
/* Lets time pass until the next timer. Returns false if there is none that could change anything. */
bool driver_fire_timer(struct driver *driver, int64_t until_ns);
/* Checks for lost wake-ups. That visits every waiter, so with many waiters it skips steps, but never the last one. */
void driver_check_wakes(struct driver *driver, bool is_last);

/* Adds what runs: "postgres: PostgreSQL at READ COMMITTED". */
void driver_add_heading(const struct cc_ops *algorithm, const void *options, struct text *out);

#endif
