/* tally.h - the statistics of a run. They cover the measured window, from the end of the warm-up to the end of the run. */
#ifndef CCSIM_CORE_EXEC_MEASURE_TALLY_H
#define CCSIM_CORE_EXEC_MEASURE_TALLY_H

#include <stdint.h>

#include "sim/core/base/wide.h"
#include "sim/core/exec/run.h"

struct actor;
struct world;

struct tally {
    uint64_t commits, rollbacks, gave_up, waits;
    uint64_t aborts_by_reason[REASON_COUNT];
    double wait_sum_ns, response_sum_ns, admission_sum_ns;
    int64_t start_ns;
    int64_t cpu_useful_ns;
    uint64_t lock_upgrades_before, escalations_before;
    uint64_t partial_rollbacks, statements_kept;
    /* Numbers of transactions. A live one has been submitted and has not ended. An active one has a connection. */
    int64_t live, blocked, active, live_before;
    wide_int live_lacking, blocked_lacking, active_lacking; /* the area minus number x now, see tally.c */
    wide_int live_area, blocked_area, active_area;          /* updated only for a sample or the result */
    wide_int time_ns[TIME_CAUSES];                          /* the times in the system, by cause */
    double response_squares; /* the sum of the squared response times of commits and rollbacks */
};

/* A number of versions over time. */
struct version_gauge {
    uint64_t number, max;
    int64_t changed_ns;
    wide_int area; /* number x nanoseconds */
};
struct version_tally {
    struct version_gauge stored, dead; /* all old versions; old versions that no snapshot needs */
    uint64_t walked, rows;             /* versions skipped in lookups; number of lookups */
    uint64_t scan_walked, scan_rows;   /* `walked` and `rows`, counted for scans only */
    uint32_t passed_max;               /* most versions skipped in one lookup */
    uint64_t removed_before, vacuums_before;
};

void tally_start(struct world *world); /* resets the counts at the end of the warm-up */
void tally_live(struct world *world, int change);
void tally_blocked(struct world *world, const struct actor *actor, int change);
void tally_active(struct world *world, int change);
void tally_commit(struct world *world, struct actor *actor);
void tally_inner_commit(struct world *world, struct actor *actor); /* a commit with STEP_CONTINUES */
/* Call it before the abort for STEP_FROM_START. The work that the sequence has committed is wasted too. */
void tally_start_over(struct world *world, struct actor *actor);
void tally_abort(struct world *world, struct actor *actor, enum reason reason);
void tally_wait(struct world *world, struct actor *actor);
void tally_rollback(struct world *world, const struct actor *actor);
void tally_give_up(struct world *world, const struct actor *actor);
void tally_client_timeout(struct world *world, const struct actor *actor);
/* The digest encodes the end of an attempt as an abort reason or as one of these values. tally_abort shifts the higher
 * reasons past them, so adding a reason changes no digest. */
enum { OUTCOME_COMMIT = 14, OUTCOME_ROLLBACK };
void tally_outcome(struct world *world, const struct actor *actor, uint64_t outcome);
void tally_sample(struct world *world, struct run_samples *samples); /* appends the current counts */
void tally_sum_up(struct world *world); /* writes the sums of the window to the result. The run may go on */
void tally_finish(struct world *world);

/* ---- tally_versions.c ---- */
void tally_versions(struct world *world); /* call when the number of versions may have changed */
void tally_hops(struct world *world, uint32_t passed, bool is_scan);
void tally_versions_sample(struct world *world, struct run_sample *sample);
void tally_versions_start(struct world *world);
void tally_versions_finish(struct world *world);

/* ---- tally_sites.c ---- */
void tally_message(struct world *world); /* counts a message between different sites */
void tally_commit_time(struct world *world, const struct actor *coordinator, int64_t commit_ns);
void tally_rows_visited(struct world *world, uint64_t rows, bool is_remote);
void tally_branch_commit(struct world *world, const struct actor *branch); /* its CPU time was useful */
void tally_sites_start(struct world *world);
void tally_sites_finish(struct world *world);

/* ---- tally_hotspots.c: call the first three only if world->hotspots is set ---- */
void tally_hotspots_begin(struct world *world, struct actor *actor);      /* a wait begins */
void tally_hotspots_wait(struct world *world, const struct actor *actor); /* a wait ends */
void tally_hotspots_rename(struct world *world, struct actor *actor); /* a wait goes on, perhaps for something else */
void tally_hotspots_start(struct world *world);
void tally_hotspots_sample(struct world *world);
void tally_hotspots_finish(struct world *world);

#endif
