/* evidence.h - judges an objective from several runs of one load. `run --slo` and `plan` both decide in this way.
 *
 * Percentiles come from the merged histograms, which the rows of a run lack. So a worker packs what the objectives
 * need, and the parent takes it. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_EVIDENCE_H
#define CCSIM_EXPERIMENTS_ANALYSIS_EVIDENCE_H

#include "sim/core/base/memory.h"
#include "sim/experiments/stats/objective.h"

/* The worse result has the higher number. */
enum verdict_result { VERDICT_MET, VERDICT_UNDECIDED, VERDICT_MISSED };

/* What the runs show about one objective. Empty evidence is {0}. */
struct evidence {
    VECTOR(double) values; /* in rising order, so that no sum depends on the order in which the runs finished */
    bool is_overloaded, keeps_growing, lacks_value;
    bool is_outlasted; /* a run of an open system was short for its oldest unfinished transaction, of any type */
    size_t fluctuating_runs;
    struct latency_sample latency;
};

/* The transactions by which the backlog has grown during the run, without those of load_change_in_progress. */
double evidence_backlog_growth(const struct run_spec *spec, const struct run_result *result);
/* Every objective implies that the system keeps up with its arrivals, and with those of each type that has its own rate.
 * The backlog may grow by 1% of the arrivals, and by chance. */
bool evidence_keeps_up(const struct run_spec *spec, const struct run_result *result);

void evidence_pack(const struct objective *objectives, size_t count, const struct run_spec *spec,
                   const struct run_result *result, struct text *out);
/* `all` has an entry for each of the `count` objectives. Returns the number of bytes that it has read. */
size_t evidence_take(struct evidence *all, size_t count, const char *bytes);
/* Frees an array from mem_new, which may be NULL. */
void evidence_free(struct evidence *all, size_t count);

/* `shortfall` describes the work that the runs left undone (shortfall.h), or is NULL. */
enum verdict_result evidence_judge(const struct objective *objective, const struct evidence *evidence,
                                   const char *shortfall, struct text *reason);

#endif
