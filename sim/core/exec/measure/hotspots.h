/* hotspots.h - the stations and rows at which transactions lose time. This refines the time by cause (tally_account.h).
 * `ccsim plan` uses this to name the bottleneck. It is counted only if run_spec.asks_hotspots is set.
 *
 * The memory must not grow with the database, so rows are counted with the space-saving sketch (Metwally, Agrawal,
 * El Abbadi 2005). A sketch has HOTSPOTS_ROWS counters. A row without a counter takes over the smallest, whose weight
 * becomes its error bound. A row with more than 1/HOTSPOTS_ROWS of the weight of all rows always has a counter.
 *
 * Invariant: the sketch `locks` adds up exactly to TIME_LOCK_WAIT. This includes waits that are unfinished at the end of
 * the run. With several sites the sum may be larger, because the wait of each branch counts. */
#ifndef CCSIM_CORE_EXEC_MEASURE_HOTSPOTS_H
#define CCSIM_CORE_EXEC_MEASURE_HOTSPOTS_H

#include <stdint.h>

#include "sim/core/store/awaited.h"

enum { HOTSPOTS_ROWS = 32, HOTSPOTS_NAME_SIZE = 32 };

struct hot_row {
    char table[HOTSPOTS_NAME_SIZE];
    int64_t key;
    uint64_t events; /* the number of waits or aborts since the row got this counter */
    int64_t weight;  /* the true weight lies between weight - error and weight */
    int64_t error;
};

/* A sketch. A wait weighs its nanoseconds, and an abort weighs 1. */
struct hot_rows {
    struct hot_row items[HOTSPOTS_ROWS]; /* in no order */
    int count;
    int64_t elsewhere; /* the weight of the events without a row, such as a wait for a snapshot */
};

enum hotspots_station { HOTSPOTS_CPU, HOTSPOTS_DISK, HOTSPOTS_LOG, HOTSPOTS_LATCH, HOTSPOTS_STATIONS };

struct hotspots_queue {
    bool limited;                           /* false: unlimited servers, and only busy_ns is counted */
    double busy_ns, queued_ns, capacity_ns; /* number x time of busy servers, queued jobs and all servers */
    /* With several sites, busy_ns and capacity_ns are those of the busiest site, and queued_ns is the sum of all. */
    char site[HOTSPOTS_NAME_SIZE]; /* its name; empty with one site */
    bool site_varies;              /* merged runs had different busiest sites */
};

struct hotspots {
    struct hotspots_queue
        stations[HOTSPOTS_STATIONS];    /* all disks count as one; a log with group commit is not counted */
    struct hot_rows locks, validations; /* the waits that count as TIME_LOCK_WAIT, and as TIME_VALIDATION */
    struct hot_rows aborts;
    double waited_ns[AWAITS_KINDS]; /* the same waits, by their kind */
    /* The waiters at the ends of all slices (slices.h), and those of them that were in or behind a deadlock. */
    uint64_t waiters, deadlocked;
};

extern const char *const hotspots_station_names[HOTSPOTS_STATIONS];

/* Adds an event to a row's counter. `table` is NULL if the event has no row. */
void hot_rows_add(struct hot_rows *rows, const char *table, int64_t key, int64_t weight);
/* The weight of all rows, without `elsewhere`. */
double hot_rows_weight(const struct hot_rows *rows);
/* Returns the row with the most weight (the first in a tie), or NULL if there is no row. */
const struct hot_row *hot_rows_worst(const struct hot_rows *rows);

/* Adds the counts of another run, including the error bounds. */
void hotspots_merge(struct hotspots *hotspots, const struct hotspots *other);
/* The time of all waits. */
double hotspots_waited_ns(const struct hotspots *hotspots);

#endif
