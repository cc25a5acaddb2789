/* no_stand_in.c - the page has no files of SQL and reads no stored results, so nothing in it is a stand-in. */
#include "sim/core/base/assertion.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/sweep/sweep_stand_in.h"
#include "workloads/sql/sql_stand_in.h"

bool preload_has_stand_in(const struct run_spec *) { return false; }
void sweep_stand_in_take(struct experiment *, const json_t *description) { CHECK(description == NULL); }
json_t *sweep_stand_in_trials(const struct experiment *, const char *) { return NULL; }

/* Only an experiment with a stand-in calls the rest. */
void sweep_stand_in_recall(const struct experiment *, const char *, struct workload_source *) {}
uint64_t sweep_stand_in_key(const struct experiment *, const char *, uint64_t) { return 0; }
uint64_t sweep_stand_in_text_digest(const struct experiment *) { return 0; }
uint64_t sweep_stand_in_fit_digest(const struct experiment *) { return 0; }
json_t *sql_stand_in_describe(const struct workload_source *) { return NULL; }
void sql_stand_in_recall(struct workload_source *, const json_t *) {}
