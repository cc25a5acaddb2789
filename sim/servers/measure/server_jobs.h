/* server_jobs.h - counts the jobs of a measurement. A server shows no rows, so row counts must stand for the jobs.
 *
 * A wrong count could make a wait too short. So a method (enum job_method) is used only if it is sure to apply, or if it
 * gives the exact count in a short simulation of the same load. If the model cannot run the load or takes no job, as
 * without the set-up of existing tables, both methods must agree, and the claims must test the condition. Otherwise the
 * jobs and their wait are unknown. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_JOBS_H
#define CCSIM_SERVERS_MEASURE_SERVER_JOBS_H

#include "sim/core/exec/run.h"
#include "sim/servers/target/server_target.h"
#include "sim/sql/read/sql_script.h"

/* Call it after the run. Only the first run of a point simulates, and `job_tests` keeps what that has shown. It adds a line to
 * `warnings` if some jobs are unknown. */
void server_jobs_count(const struct sql_queues *queues, struct server_job_test *job_tests, const struct run_spec *spec,
                       struct run_result *result, struct text *warnings);

#endif
