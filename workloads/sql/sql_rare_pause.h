/* sql_rare_pause.h - finds the pauses and costs inside transactions that only some random draws reach.
 *
 * Runs can miss such a pause, so a check asks whether it has run (sim/experiments/analysis/sightings.h). A condition is
 * a *draw* if it compares only random values and constants. A condition on the rows is none, so an idle poll does not
 * count. Neither does a pause in a branch that goes on to a \retry. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_RARE_PAUSE_H
#define CCSIM_WORKLOADS_SQL_SQL_RARE_PAUSE_H

#include "workloads/optional.h"
#include "workloads/pause_marks.h"
#include "workloads/sql/sql_cost.h"

/* `costs` may be NULL. Returns whether a length may depend on the values of the config's variables. */
bool sql_rare_pause_find(const struct sql_script *script, const struct sql_cost *costs, struct source_pauses *pauses);
/* Call it when a client starts a statement that no \if skips. */
void sql_rare_pause_note(const struct source_pauses *pauses, uint32_t line, struct pause_marks *marks);
void sql_rare_pause_free(struct source_pauses *pauses);

#endif
