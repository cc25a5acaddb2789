/* one_off.h - says how long the traffic stalled behind the types that run once, such as a migration.
 *
 * The times come from the entries BLAME_STALL of waits.csv (workloads/sql/sql_stall.h). Each algorithm or version gets one
 * answer, from its point with the longest stall. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_ONE_OFF_H
#define CCSIM_EXPERIMENTS_ANALYSIS_ONE_OFF_H

#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/analysis/percentile.h"

struct one_off_stall {
    size_t row;      /* of the summary; 0 if no run has looked for stalls, or the runs end before a one-off starts */
    double seconds;  /* the mean over the runs of that point */
    double least_s;  /* the same mean at the algorithm's point with the shortest stall */
    bool is_partial; /* much of the traffic went on meanwhile */
    struct blames waits; /* of that point. Free them with blames_free */
};

/* Whether any run has looked for stalls. */
bool one_off_is_in(const struct analysis *analysis);
/* Like percentile_doubt, but without the doubts that a longer run cannot remove. It would only dilute a stall, and a
 * one-off would still run once. */
enum percentile_doubt one_off_percentile_doubt(const struct analysis *analysis, const struct cells *table, size_t row,
                                               size_t column);
/* `rows` are rows of the summary, and `first` is one of them. Finds nothing unless it is the first of its algorithm. */
struct one_off_stall one_off_find(const struct analysis *analysis, const struct cells *rows, size_t first);
/* The time of all stalls in this list, which sums up this many runs. NaN if they have not looked for stalls. */
double one_off_seconds(const struct blames *blames, double runs);

/* Adds a time such as "4.0 s" or "30 ms". */
void one_off_add_time(double seconds, struct text *out);
/* Adds "The traffic ", or "With mysql, part of the traffic ". `algorithm` may be NULL. */
void one_off_add_subject(const struct one_off_stall *stall, const char *algorithm, struct text *out);
/* Adds "stalled for 4.0 s", or "did not stall". */
void one_off_add_length(const struct analysis *analysis, const struct one_off_stall *stall, struct text *out);
/* Adds ", and migrate gave up" or the like, if a one-off has not succeeded. */
void one_off_add_fate(const struct analysis *analysis, const struct one_off_stall *stall, struct text *out);
/* Describes the first one-off that has given up, has failed or has not ended. Adds nothing if there is none. */
void one_off_add_failure(const struct analysis *analysis, const struct one_off_stall *stall, struct text *out);
/* Adds a sentence without a full stop, or nothing if the rows have no one-off. */
void one_off_add_title(const struct analysis *analysis, const struct cells *rows, struct text *out);

#endif
