/* plan_server.h - gives the search of confirm.h its runs on a real server. */
#ifndef CCSIM_CAPACITY_PLAN_SERVER_PLAN_SERVER_H
#define CCSIM_CAPACITY_PLAN_SERVER_PLAN_SERVER_H

#include "sim/capacity/plan/answer/plan.h"

/* Returns false with a message if a server cannot answer the question. */
bool plan_suits_server(const struct plan *plan);
/* Fills plan->confirm and plan->readings. If the result is not EXIT_CODE_DONE, a message has been printed. */
enum exit_code plan_confirm(struct plan *plan);

#endif
