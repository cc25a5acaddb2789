/* server_fit.h - fits one or two costs (experiment.fit_cost) to the finished runs of a measurement in short rounds.
 *
 * A machine's speed drifts, so a calibration that ran earlier can miss it. The fitted points run in every round, and so
 * meet the same machine as the other points.
 *
 * So few costs cannot describe a server whose CPUs are full for another reason. The written config does not claim to be a
 * calibration, and a plan treats its costs as assumed. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_FIT_H
#define CCSIM_SERVERS_MEASURE_SERVER_FIT_H

#include "sim/experiments/results/results.h"

/* Whether the experiment names a cost, and has a number of clients at which that cost can be fitted. */
bool server_fit_is_possible(const struct experiment *experiment);

/* Adds a config with the fitted costs, and a sentence that says what was fitted to which points. `model` is the simulated
 * form of the experiment of `measured`. A server that is not confined has this machine's CPUs. The config stays empty if no
 * finished point is suitable. Returns whether the fit has succeeded. */
bool server_fit(const struct experiment *model, struct results *measured, bool is_confined, struct text *config,
                struct text *sentence);

#endif
