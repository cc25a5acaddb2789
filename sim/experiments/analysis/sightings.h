/* sightings.h - whether the runs of a load have seen its rare pauses and its jobs. `run` and `plan` both ask here. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_SIGHTINGS_H
#define CCSIM_EXPERIMENTS_ANALYSIS_SIGHTINGS_H

#include "sim/core/base/verdict/unseen.h"
#include "sim/experiments/stats/objective.h"

/* Bit sets. It has no pointers, because it is sent between processes. */
struct sightings {
    uint64_t drawn_pauses; /* as in struct pause_marks */
    uint64_t seen_pauses;  /* the pause has run, and the measured window has a transaction of its length */
    unsigned idle_queues;  /* no worker has taken a job */
    unsigned served_queues;
    unsigned loaded_queues; /* the workers have got their whole load, also the delayed jobs */
};

struct sightings sightings_of(const struct run_spec *spec, const struct run_result *result);
void sightings_add(struct sightings *sum, struct sightings run);
/* Returns what the objective depends on, but the runs lack. */
struct unseen sightings_find_unseen(struct sightings sightings, const struct objective *objective,
                                    const struct run_spec *spec);
/* The part of that rule which needs no objective. It covers the workers with clients of their own. A type with a rate or
 * a weight may be a customer, so it counts only with `is_about_jobs`. */
struct unseen sightings_find_idle_workers(struct sightings sightings, const struct run_spec *spec, bool is_about_jobs);
/* For a limit on the loss: returns a long pause that exceeds the longest transaction of the runs. It counts even if the
 * old version has it too, because an edit can make it more likely, or move it behind a lock. */
struct unseen sightings_find_long_pause(const struct run_spec *spec, double longest_ms);
/* Returns the time up to which a transaction cannot alone make another one miss the objective. */
double sightings_short_ms(const struct objective *objective);

#endif
