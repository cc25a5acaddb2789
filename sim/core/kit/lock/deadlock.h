/* deadlock.h - deadlock detection and the choice of victims.
 *
 * The wait-for graph is not stored: cc_ops.blockers supplies its edges. A breadth-first search starts at the
 * transaction whose wait may have closed a cycle, and finds a shortest cycle. One member of this cycle becomes the
 * victim. The search repeats until no cycle through the new wait is left.
 *
 * With rollback = partial, the victim rolls back only to the statement that took the lock for which the next member
 * of the cycle waits. It repeats its work from there and queues behind that waiter. It aborts instead if it would
 * keep no statement, or after ten partial rollbacks, because two transactions could otherwise roll each other back
 * forever.
 *
 * Fussell, Kedem, Silberschatz, "Deadlock removal using partial rollback in database systems" (1981).
 * Agrawal, Carey, McVoy, "The performance of alternative strategies for dealing with deadlocks" (1987). */
#ifndef CCSIM_CORE_KIT_LOCK_DEADLOCK_H
#define CCSIM_CORE_KIT_LOCK_DEADLOCK_H

#include "sim/core/base/option/option.h"
#include "sim/core/kit/txn/instance.h"

enum detect { DETECT_WAIT, DETECT_PERIOD, DETECT_AFTER };
enum victim {
    VICTIM_YOUNGEST,
    VICTIM_OLDEST,
    VICTIM_REQUESTER,
    VICTIM_FEWEST_LOCKS,
    VICTIM_FEWEST_WRITES,
    VICTIM_LEAST_WORK,
    VICTIM_LEAST_REMAINING,
    VICTIM_RANDOM
};

#define DEADLOCK_VICTIM_HELP                                                                                          \
    "youngest, oldest: the transaction whose first attempt began last, or first. requester: the transaction whose "   \
    "wait started the search. fewest_locks, fewest_writes: the one that holds the fewest locks, or wrote the fewest " \
    "rows. least_work: the one that visited the fewest rows. least_remaining: the one with the fewest accesses "      \
    "left. random: any of them"

enum victim_rollback { ROLLBACK_WHOLE, ROLLBACK_PARTIAL };

struct deadlock_options {
    struct option_call detect;
    int victim;
    int rollback;        /* ROLLBACK_WHOLE if the algorithm does not offer this option */
    int64_t spare_after; /* OPTION_UNLIMITED: never */
    /* The algorithm may set the next two fields. They are not options for the user. */
    bool ties_to_requester; /* of equally good victims, choose the requester instead of the youngest */
    /* The transaction with the lowest priority is the victim, whatever the option `victim` says. */
    int (*priority)(const struct cc *cc, const struct txn *txn);
};

extern const char *const deadlock_detect_choices[];
extern const char *const deadlock_victim_choices[];
extern const char *const deadlock_rollback_choices[];

/* Rows for an option table. `member` is the struct deadlock_options in `struct_type`. */
#define DEADLOCK_OPTIONS(struct_type, member, default_victim)                                                \
    {.name = "detect",                                                                                       \
     .type = OPTION_CALL,                                                                                    \
     .offset = offsetof(struct_type, member.detect),                                                         \
     .fallback = "wait",                                                                                     \
     .min = 1e-6,                                                                                            \
     .choices = deadlock_detect_choices,                                                                     \
     .flags = OPTION_HAS_LABELS,                                                                             \
     .help = "when to search for deadlocks. wait: at every wait. period: periodically. after: when a "       \
             "transaction has waited for this duration"},                                                    \
        {.name = "victim",                                                                                   \
         .type = OPTION_CHOICE,                                                                              \
         .offset = offsetof(struct_type, member.victim),                                                     \
         .fallback = default_victim,                                                                         \
         .choices = deadlock_victim_choices,                                                                 \
         .flags = OPTION_HAS_LABELS,                                                                         \
         .help = "which transaction of a deadlock cycle is aborted. " DEADLOCK_VICTIM_HELP},                 \
        {.name = "spare_after",                                                                              \
         .type = OPTION_COUNT,                                                                               \
         .offset = offsetof(struct_type, member.spare_after),                                                \
         .fallback = "never",                                                                                \
         .min = 1,                                                                                           \
         .max = 1e6,                                                                                         \
         .flags = OPTION_MAY_BE_NEVER,                                                                       \
         .help = "a transaction that was a deadlock victim this many times is not chosen again, unless all " \
                 "transactions of the cycle have reached this number"}

/* An additional option for algorithms that implement cc_ops.back. With `partial`, start() must set
 * cc->keeps_programs. */
#define DEADLOCK_OPTION_ROLLBACK(struct_type, member)                                                         \
    {.name = "rollback",                                                                                      \
     .type = OPTION_CHOICE,                                                                                   \
     .offset = offsetof(struct_type, member.rollback),                                                        \
     .fallback = "whole",                                                                                     \
     .choices = deadlock_rollback_choices,                                                                    \
     .flags = OPTION_HAS_LABELS,                                                                              \
     .help = "how far a deadlock victim is rolled back. whole: it aborts. partial: it goes back only to the " \
             "statement that took the contested lock, and continues from there"}

/* Call when `txn` is about to wait, or must keep waiting after a wake-up. Searches for deadlocks at once or sets a
 * timer. Returns CC_WAIT, or CC_ABORT if `txn` is the victim. */
enum cc_status deadlock_on_wait(struct cc *cc, const struct deadlock_options *options, struct txn *txn);

/* Call after a rollback to a savepoint. The attempt then aborts if it is a victim: it cannot resume at a statement
 * whose predecessors have been undone. */
void deadlock_forbid_partial(struct txn *txn);

/* To be called by cc_ops.timer. */
void deadlock_on_timer(struct cc *cc, const struct deadlock_options *options, struct txn *txn);

/* For an algorithm that decides itself when to search: breaks the cycles through `txn`, which is about to wait. Returns
 * true if the caller must abort `txn`. Afterwards, cc->condemned is empty if there was no cycle. */
bool deadlock_search_now(struct cc *cc, const struct deadlock_options *options, struct txn *txn);
/* Breaks all cycles, and returns whether there was one. */
bool deadlock_search_all(struct cc *cc, const struct deadlock_options *options);

/* The earliest statement of `holder` whose lock blocks `waiter`, or `latest` if no earlier statement took such a lock. */
uint32_t deadlock_blocking_statement(const struct txn *holder, const struct txn *waiter, uint32_t latest);

/* Finds a shortest cycle through `txn` and stores it in cc->search from index *begin. Returns its length, or 0 if
 * there is none. */
size_t deadlock_find_cycle(struct cc *cc, struct txn *txn, size_t *begin);

#endif
