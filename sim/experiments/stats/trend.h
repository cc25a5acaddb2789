/* trend.h - what changes in the course of one measured run: its throughput, and the values that it watches. */
#ifndef CCSIM_EXPERIMENTS_STATS_TREND_H
#define CCSIM_EXPERIMENTS_STATS_TREND_H

#include "sim/core/exec/run.h"

enum trend_figure { TREND_FIRST, TREND_LAST, TREND_MIN, TREND_MAX, TREND_MEAN, TREND_FIGURES };

struct trend {
    double figures[TREND_FIGURES]; /* NaN without values */
    bool keeps_growing;
    bool has_long_gap; /* `keeps_growing` may take the rise in that gap for a single jump */
    bool is_sparse;    /* the values are few or have a long gap, so they may miss the lowest and the highest */
    bool has_nulls;    /* see struct run_watched */
};

struct trend trend_of_values(const double *values, size_t count);
/* The letter case of the name does not matter. */
struct trend trend_of_watch(const struct run_watches *watched, const char *name);
/* Returns NaN if the watch was read too rarely for an objective on this figure. */
double trend_sure_figure(const struct trend *trend, enum trend_figure figure);

/* The commits from the end of the warm-up to this time, estimated from a series that reaches that far. */
double trend_commits_until(const struct run_samples *series, int64_t time_ns);
/* Adds a line if the throughput has fallen under a constant load, and a line for each watch that keeps growing. */
void trend_add_warnings(const struct run_spec *spec, const struct run_result *result, struct text *warnings);

#endif
