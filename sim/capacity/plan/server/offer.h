/* offer.h - makes sure that a server has served a rate before that rate is confirmed.
 *
 * Arrivals are random, so a run may get fewer than its rate promises. And a healthy server has a small backlog at the end
 * of a run. So a run with n arrivals may leave sqrt(n) of them unserved, and a check gets that many more than its rate. */
#ifndef CCSIM_CAPACITY_PLAN_SERVER_OFFER_H
#define CCSIM_CAPACITY_PLAN_SERVER_OFFER_H

#include "sim/core/exec/run.h"

/* Raises spec->replication until its random numbers give the right number of arrivals. If the run has several rates,
 * this applies to the rate that `key` names, or else to the highest one. */
void offer_choose_arrivals(struct run_spec *spec, const char *key, bool is_check);

/* Whether the server has served each of the run's rates. */
bool offer_is_served(const struct run_spec *spec, const struct run_result *result);

#endif
