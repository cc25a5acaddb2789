/* wait_order.h - estimates from the waits of a run how often it can deadlock, before the first deadlock occurs.
 *
 * If every transaction accesses its rows in rising order, no cycle of waits can form. The same holds for a falling order.
 * So a deadlock of rows needs a wait of each kind, and its chance is about the product of their chances or less. Deadlocks
 * of upgrades and of other locks count only once they have occurred. */
#ifndef CCSIM_CORE_EXEC_MEASURE_WAIT_ORDER_H
#define CCSIM_CORE_EXEC_MEASURE_WAIT_ORDER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct actor;

#define WAIT_ORDER_TABLES 16
#define WAIT_ORDER_TYPES  32

/* Covers the warm-up too. */
struct wait_order {
    uint64_t rising;  /* waits for a row, by a transaction that had accessed a lower row */
    uint64_t falling; /* waits for a row, by a transaction that had accessed a higher row */
    uint64_t deadlocks;
    uint64_t second_waits; /* waits by a transaction that holds a lock, counted for each of its locks */
    /* The same waits by the table of the held row and the table of the awaited row. Within one table, `pairs` has only the
     * rising waits. Tables get their positions at their first wait, and all further tables share the last position. */
    uint32_t pairs[WAIT_ORDER_TABLES][WAIT_ORDER_TABLES];
    uint32_t falling_within[WAIT_ORDER_TABLES];
    int table_indexes[WAIT_ORDER_TABLES];
    size_t table_count;
    bool has_second_wait[WAIT_ORDER_TYPES];        /* by type */
    uint64_t waiting_statements[WAIT_ORDER_TYPES]; /* by type: a bit for each statement number that has waited */
    uint32_t first_unordered
        [WAIT_ORDER_TYPES]; /* by type: the first statement that has waited for a lock without an order */
    uint64_t unordered;     /* such waits of later statements */
};

/* The lowest and the highest of an attempt's first `seen` rows. A starving scan waits at each of thousands of rows, so
 * each wait examines only the rows that are new since the last one. */
struct wait_order_span {
    uint64_t attempt; /* its txn.id */
    uint32_t seen;
    uint32_t lowest, highest; /* positions in txn.rows */
    bool has_rows;
};

/* Call when the actor begins to wait. */
void wait_order_note(struct wait_order *order, struct actor *actor, size_t type);
/* A high estimate of the number of deadlocks that this many attempts have on average. */
double wait_order_deadlocks(const struct wait_order *order, uint64_t attempts);
/* The number of waits that could form a cycle with other waits, within one table or through several. */
double wait_order_crossings(const struct wait_order *order);

#endif
