/* run_queue.h - the processes that share one CPU. The process that has had the least CPU time runs next.
 *
 * A process that sleeps or moves keeps its lag, which is the time by which it was behind the mean of its queue. So
 * sleeping earns no credit. A process that has run for long must wait when it wakes, even if it holds a lock.
 *
 * Invariants
 *  1. `waiting` is a binary heap of all entries except the running one, ordered by time and then by arrival.
 *  2. sum_ns is the sum of the times of all entries, including the running one.
 *  3. The time of the running entry is counted up to counted_ns.
 *  4. The list from `oldest` to `newest` has all entries, in the order of their arrival. */
#ifndef CCSIM_CORE_KERNEL_RUN_QUEUE_H
#define CCSIM_CORE_KERNEL_RUN_QUEUE_H

#include <stdint.h>

#include "sim/core/base/memory.h"

struct run_queue_entry {
    int64_t time_ns;  /* in a queue: its CPU time. Only the distance from the other entries' times matters */
    int64_t lag_ns;   /* outside a queue: its lag */
    uint64_t arrival; /* orders entries with equal times */
    size_t place;     /* its index in the heap, while it waits */
    struct run_queue_entry *older, *newer;
};

struct run_queue {
    VECTOR(struct run_queue_entry *) waiting;
    struct run_queue_entry *running; /* or NULL */
    struct run_queue_entry *oldest, *newest;
    int64_t length; /* the waiting entries and the running one */
    int64_t sum_ns, counted_ns;
    uint64_t arrivals;
};

void run_queue_free(struct run_queue *queue);

/* Adds a waiting entry, which keeps its lag. */
void run_queue_add(struct run_queue *queue, struct run_queue_entry *entry, int64_t now_ns);
/* Removes a waiting or running entry. Its lag is limited to `lag_max_ns` in both directions. */
void run_queue_remove(struct run_queue *queue, struct run_queue_entry *entry, int64_t now_ns, int64_t lag_max_ns);
/* Lets the entry with the least time run, which may be the running one. An empty queue runs no entry. */
void run_queue_choose(struct run_queue *queue, int64_t now_ns);

/* The waiting entry with the least time, or NULL. */
struct run_queue_entry *run_queue_first(const struct run_queue *queue);
/* The waiting entry that has been in the queue longest. At least one entry must wait. */
struct run_queue_entry *run_queue_oldest(const struct run_queue *queue);
/* Whether the running entry has had more time than the mean. */
bool run_queue_running_is_ahead(struct run_queue *queue, int64_t now_ns);

#endif
