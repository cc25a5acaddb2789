/* findings.h - the phenomena and anomalies of a verdict, as a person reads them.
 *
 * A verdict holds every definition that applies, so one cycle can have four names. This list states a cycle once, under
 * its most specific name. The words come first, and the codes follow in brackets: "lost update (P4, G-single)". */
#ifndef CCSIM_SCHEDULES_JUDGE_FINDINGS_H
#define CCSIM_SCHEDULES_JUDGE_FINDINGS_H

#include "sim/schedules/judge/judge.h"

/* Both functions add a line "name (codes): witness" for each finding. */

/* Adds the harm done to committed transactions. */
void findings_add_anomalies(const struct verdict *verdict, struct text *out);
/* Adds the other patterns of steps. */
void findings_add_phenomena(const struct verdict *verdict, struct text *out);

/* Adds "name (codes): witness" for an anomaly that was found, under the most specific name of its cycle. */
void findings_add_anomaly(const struct verdict *verdict, enum anomaly_name name, struct text *out);

/* Adds the first line of findings_add_anomalies to `line`, and its name without the codes to `name`. Adds nothing if no
 * harm was done. */
void findings_add_first_anomaly(const struct verdict *verdict, struct text *name, struct text *line);

/* Adds the name and codes of the anomaly that states the verdict's cycle. Returns false if there is none. */
bool findings_name_cycle(const struct verdict *verdict, struct text *out);

#endif
