/* toy_server.h - a database with one hot row, simulated transaction by transaction. It shares no code with the planner.
 *
 * Transactions hold the row in the order of their arrival. A rare type then does slow work without the row. The server's
 * speed changes every second, and the server may stall at irregular times. */
#ifndef CCSIM_TESTS_SUPPORT_TOY_SERVER_H
#define CCSIM_TESTS_SUPPORT_TOY_SERVER_H

#include "sim/experiments/run/runner.h"

enum { TOY_CLIENTS_MAX = 2000 };

struct toy_server {
    double hold_s;       /* the mean time for which a transaction holds the row */
    double random_share; /* this share of `hold_s` is exponential, and the rest is constant */
    double noise;        /* the speed varies by up to this share */
    double stall_s;      /* 0: no stalls */
    double stall_gap_s;  /* the mean time between two stalls */
    double slow_share;
    double slow_s;
    double think_s; /* the mean of an exponential time. 0: the load is an arrival rate */
};

/* For runner_server.measure. */
void toy_server_measure(const void *server, const struct run_spec *spec, struct run_result *result,
                        struct runner_remarks *remarks);

/* Whether a rate or a number of clients meets a limit in the long run. Every transaction is followed to its end.
 * The quantile 0 stands for the mean. */
bool toy_server_meets(const struct toy_server *server, double load, double quantile, double limit_s);

#endif
