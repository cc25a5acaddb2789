/* sql_refusal.h - tells the user why the SQL of a timed run is refused. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_REFUSAL_H
#define CCSIM_WORKLOADS_SQL_SQL_REFUSAL_H

#include "workloads/sql/sql_load.h"

/* Adds the mistake, the other statements that the model refuses, and what may help. Adds nothing without a mistake. */
void sql_refusal_tell(const struct sql_load_options *options, const struct run_spec *spec,
                      const struct sql_mistake *mistake, struct text *out);

#endif
