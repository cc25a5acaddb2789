/* plan_operating_level.h - finds the rate that still meets the objectives with 50% more load, or with 50% higher costs.
 *
 * The plan itself covers the load, so the search begins at two thirds of it. It tests each rate in runs whose costs are
 * really higher. The usual runs cannot stand in for them, because timeouts and retry delays do not grow with the costs.
 *
 * A few short runs decide a rate that is far from the edge. Any other rate gets the plan's own check (plan_check.h),
 * so one unlucky run does not lower the level, and a few lucky runs do not raise it. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_OPERATING_LEVEL_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_OPERATING_LEVEL_H

#include "sim/capacity/plan/search/plan_probe.h"
#include "sim/experiments/analysis/check.h"

/* Sets answer->operating_level. Call it after the test of a stall. */
enum exit_code plan_operating_level_search(struct probe_runner *runner, struct answer *answer);

/* ---- The decisions of the search, which simulate nothing ---- */

enum { OPERATING_SHORT_RUNS = 4 };

/* What the short runs of one rate show. */
enum operating_finding {
    OPERATING_MET,
    OPERATING_OPEN,     /* only the check can decide */
    OPERATING_UNLIKELY, /* each run has failed, but chance or a limit of the simulator may be the cause */
    OPERATING_MISSED
};

/* Returns the first rate to test, or 0 if the plan names no operating level. */
double plan_operating_level_first_rate(const struct plan *plan, const struct answer *answer);
/* Takes the highest rate that has passed, or 0, and the lowest that has failed. Returns 0 if the search ends. */
double plan_operating_level_next_rate(double first, double passed, double failed);
/* `runs` has OPERATING_SHORT_RUNS entries, and `checks` has an entry for each objective. */
enum operating_finding plan_operating_level_judge(const struct plan *plan, const struct answer *answer,
                                                  const struct probe *runs, const struct check_answer *checks);

#endif
