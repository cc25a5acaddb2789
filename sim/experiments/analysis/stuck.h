/* stuck.h - finds work that is stuck, and work that costs nothing, in the metrics of a run or a point.
 *
 * The judgements need only columns of the result files, so stored and merged runs get them too. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_STUCK_H
#define CCSIM_EXPERIMENTS_ANALYSIS_STUCK_H

#include "sim/core/exec/spec/run_spec.h"
#include "sim/experiments/analysis/mark.h"

struct stuck {
    double age_s; /* mean time that the unfinished transactions have spent in the measured window; 0: not stuck */
    bool in_pool; /* the holders of the connections queue for further connections */
};

/* In a run without commits, only a deadlocked pool counts as stuck. mark.h reports the other cases. */
struct stuck stuck_find(metric_reader *read, const void *row, const struct run_spec *spec);

/* Whether most attempts were aborted, and nearly all of these before they used any CPU time. */
bool symptom_free_aborts(metric_reader *read, const void *row, const struct run_spec *spec);
/* Whether most transactions of a mix ended without paying for any row. */
bool symptom_free_polls(metric_reader *read, const void *row, const struct run_spec *spec);

/* The workload's option for a pause inside a transaction, if that pause is random. Otherwise NULL. */
const struct option *symptom_random_pause(const struct run_spec *spec);
/* Whether mainly the attempts that drew a short pause or cost committed, so that retries shortened the work. */
bool symptom_shortened_work(metric_reader *read, const void *row, const struct run_spec *spec);

/* Whether SQL on MySQL or MariaDB waits for locks so often that the work of InnoDB's lock manager matters. The model
 * lacks much of that work: see docs/explanation/accuracy.md. */
bool symptom_busy_innodb_locks(metric_reader *read, const void *row, const struct run_spec *spec);

/* Whether failing attempts fill CPUs that are shared in time slices. Details of the scheduler then decide who commits. */
bool symptom_sliced_collapse(metric_reader *read, const void *row, const struct run_spec *spec);

/* The clients that a point has at the server. In an open system, these are the transactions that run on average. */
double symptom_clients(metric_reader *read, const void *row, const struct run_spec *spec);
/* Whether a point lies outside the range in which the costs were measured. A bound of 0 is not stated. Costs
 * that were measured without a number of CPUs model the server as unlimited CPUs or as one fast CPU. They say
 * nothing about several CPUs. */
bool symptom_unmeasured(double clients, int64_t cpus, int64_t measured_clients, int64_t measured_cpus);
/* Adds such words as `up to 8 clients on 1 CPU`. */
void symptom_add_range(int64_t measured_clients, int64_t measured_cpus, struct text *out);
/* Whether transactions spend much of their time in the queue for a connection, and not because of lock waits. */
bool symptom_full_pool(metric_reader *read, const void *row);

#endif
