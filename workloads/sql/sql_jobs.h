/* sql_jobs.h - follows each row of a queue through a simulated run, and so counts and times its jobs (sql_queue.h).
 *
 * A row gets a *stamp* when a commit first writes it. The stamp says whether the committed row waits, and since when.
 * It is brought up to date just before and just after each commit that writes the row, and at the end of the run.
 *
 * The clock changes the answer without a commit, as in run_at <= now(). A search then finds the instant. It relies on
 * at most one such change between two writes of the row.
 *
 * Rows cannot be followed if the condition has a subquery, or if an UPDATE sets their key. Such a backlog is counted before
 * and after each commit of a worker, and the drop is its jobs. Each attempt then counts, and there is no percentile. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_JOBS_H
#define CCSIM_WORKLOADS_SQL_SQL_JOBS_H

#include "sim/sql/session/sql_session.h"
#include "workloads/runtime.h"

struct sql_jobs;

/* Hands the queues to the run. Returns NULL if there is none. */
struct sql_jobs *sql_jobs_new(struct sql_server *server, struct runtime *run);
void sql_jobs_free(struct sql_jobs *jobs); /* only this function accepts NULL */

/* A measured window starts, and replaces any earlier one. */
void sql_jobs_start(struct sql_jobs *jobs);
/* These follow one attempt of a client. Unless it is aborted, the last is called just before and after its commit. */
void sql_jobs_begin(struct sql_jobs *jobs, const struct sql_session *client, size_t type);
void sql_jobs_note_step(struct sql_jobs *jobs, const struct sql_session *client, const struct step *step);
void sql_jobs_note_commit(struct sql_jobs *jobs, const struct sql_session *client, bool is_done);
/* As workload_watch.defers_load and counts_jobs. */
bool sql_jobs_defers_load(const struct sql_jobs *jobs, size_t number);
struct job_count sql_jobs_count(struct sql_jobs *jobs, size_t number);

#endif
