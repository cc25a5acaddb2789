/* sql_stand_in.h - the outlines of a bundle as JSON, for results that do not store the set-up.
 *
 * A bundle that is filled from this JSON is a *stand-in*. It has no text, so it cannot be simulated or measured. Its
 * outlines have only what the readers of results ask for. The JSON is a stored format, so a missing field counts as 0. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_STAND_IN_H
#define CCSIM_WORKLOADS_SQL_SQL_STAND_IN_H

#include "workloads/sql/sql_outline.h"

/* For workload_ops.files.describe and workload_ops.files.recall. */
struct json_t *sql_stand_in_describe(const struct workload_source *source);
void sql_stand_in_recall(struct workload_source *source, const struct json_t *description);

#endif
