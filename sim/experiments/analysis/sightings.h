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
};

struct sightings sightings_of(const struct run_spec *spec, const struct run_result *result);
void sightings_add(struct sightings *sum, struct sightings run);
/* Returns what the objective depends on, but the runs lack. `sizes_workers`: a plan varies the number of workers. */
struct unseen sightings_find_unseen(struct sightings sightings, const struct objective *objective,
                                    const struct run_spec *spec, bool sizes_workers);
/* The part of that rule which needs no objective. It covers the workers whose backlog jobs.h judges. */
struct unseen sightings_find_idle_workers(struct sightings sightings, const struct run_spec *spec, bool is_about_jobs,
                                          bool sizes_workers);
/* For a limit on the loss: returns a long pause that `base` lacks, and that exceeds the longest transaction of the runs. */
struct unseen sightings_find_new_pause(const struct run_spec *spec, const struct run_spec *base, double longest_ms);
/* Returns the time up to which a transaction cannot alone make another one miss the objective. */
double sightings_short_ms(const struct objective *objective);

#endif
