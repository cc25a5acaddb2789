/* hotspots.h - the stations and rows at which transactions lose time. This refines the time by cause (tally_account.h).
 * `ccsim plan` uses this to name the bottleneck. It is counted only if run_spec.asks_hotspots is set.
 *
 * The memory must not grow with the database, so rows are counted with the space-saving sketch (Metwally, Agrawal,
 * El Abbadi 2005), weighted by waiting time. There are HOTSPOTS_ROWS counters. A row without a counter takes over the
 * smallest, whose count becomes its error bound. A row that causes more than 1/HOTSPOTS_ROWS of all waiting always has a
 * counter.
 *
 * Invariant: the counters and `elsewhere_ns` add up exactly to TIME_LOCK_WAIT. This
 * includes waits that are unfinished at the end of the run. With several sites the sum may be larger, because the wait
 * of each branch counts. */
#ifndef CCSIM_CORE_EXEC_MEASURE_HOTSPOTS_H
#define CCSIM_CORE_EXEC_MEASURE_HOTSPOTS_H

#include <stdint.h>

enum { HOTSPOTS_ROWS = 32, HOTSPOTS_NAME_SIZE = 32 };

struct hotspots_row {
    char table[HOTSPOTS_NAME_SIZE];
    int64_t key;
    uint64_t waits;    /* number of waits since the row got this counter */
    int64_t waited_ns; /* the true time lies between waited_ns - error_ns and waited_ns */
    int64_t error_ns;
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
        stations[HOTSPOTS_STATIONS];         /* all disks count as one; a log with group commit is not counted */
    struct hotspots_row rows[HOTSPOTS_ROWS]; /* in no order */
    int row_count;
    uint64_t elsewhere; /* waits for anything but a row: a snapshot, a lock on the database */
    int64_t elsewhere_ns;
    /* The waiters at the ends of all slices (slices.h), and those of them that were in or behind a deadlock. */
    uint64_t waiters, deadlocked;
};

extern const char *const hotspots_station_names[HOTSPOTS_STATIONS];

/* Adds a wait to a row's counter. `table` is NULL if the wait was not for a row. */
void hotspots_add(struct hotspots *hotspots, const char *table, int64_t key, int64_t waited_ns);

/* Adds the counts of another run, including the error bounds. */
void hotspots_merge(struct hotspots *hotspots, const struct hotspots *other);

/* Returns the row with the most waiting time (the first in a tie), or NULL if no row was waited for. */
const struct hotspots_row *hotspots_worst_row(const struct hotspots *hotspots);

#endif
