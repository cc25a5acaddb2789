/* probe_survey.h - measures the curves of a calibration within a given time.
 *
 * Each round runs every point once, so a disturbance of the machine spoils only one repeat of a point. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PROBE_SURVEY_H
#define CCSIM_CAPACITY_CALIBRATION_PROBE_SURVEY_H

#include "sim/capacity/calibration/rate_curve.h"
#include "sim/servers/target/server_target.h"

/* Measures RATE_KINDS curves, and adds the runs as CSV to `probes` and `own`. The first round and the rounds that count
 * the CPUs are completed even if the time is up. A failure prints a message, and leaves the finished runs in the
 * texts. `settings` gets the recorded settings of the clients that run the user's SQL. `warning` names the most
 * frequent disturbance, if there was one. */
enum exit_code probe_survey(const struct server_target *target, const struct rate_curve *curves, int64_t seconds,
                            struct text *probes, struct text *own, struct text *settings, struct text *warning);

#endif
