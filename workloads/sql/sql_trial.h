/* sql_trial.h - what the trial before a timed run sees of each statement. The notes on the run's answer come from it. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_TRIAL_H
#define CCSIM_WORKLOADS_SQL_SQL_TRIAL_H

#include "sim/core/exec/spec/run_spec.h"
#include "sim/sql/caveat/sql_caveat.h"
#include "workloads/sql/sql_bundle.h"
#include "workloads/workload.h"

/* Returns a sample for each of the script's steps. The caller frees the array. */
struct sql_sample *sql_trial_new(const struct sql_script *script, const struct sql_bundle *bundle);
/* Records the statement that the session has just run. */
void sql_trial_record(struct sql_sample *samples, const struct sql_session *session,
                      const struct sql_statement *statement, int64_t rows_read);
void sql_trial_add_notes(const struct sql_sample *samples, struct sql_server *server, const struct run_spec *spec,
                         struct workload_audit *audit);

#endif
