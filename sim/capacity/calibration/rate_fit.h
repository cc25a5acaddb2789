/* rate_fit.h - finds the costs with which simulations give the measured curves.
 *
 * The probes give the costs of the server. A second step scales these costs by a few factors, to match the user's
 * SQL. Both steps are least squares on the logarithms of the throughputs. A weak pull keeps a factor near 1 if no
 * point needs it. The number of iterations is fixed, so the same measurements always give the same costs. */
#ifndef CCSIM_CAPACITY_CALIBRATION_RATE_FIT_H
#define CCSIM_CAPACITY_CALIBRATION_RATE_FIT_H

#include "sim/capacity/calibration/rate_cpus.h"

enum rate_cost {
    RATE_ROUND_TRIP,
    RATE_STATEMENT, /* always 0, which replaces the value of an earlier config */
    RATE_CPU_CLIENT,
    RATE_CPU_MESSAGE,
    RATE_CPU_STATEMENT,
    RATE_CPU_ABORT,
    RATE_CPU_WAKE,
    RATE_CPU_RESUME,
    RATE_DEADLOCK,
    RATE_LOG_FORCE,
    RATE_WAKE, /* the costs from here on are constant, and the others lognormal */
    RATE_CPU_MOVE,
    RATE_CPU_CROWD,
    RATE_CPU_WAITER,
    RATE_CPU_ACCESS,
    RATE_CPU_WRITE,
    RATE_OVERSLEEP,
    RATE_CPU_SCAN,
    RATE_COSTS
};

struct rate_fit {
    struct rate_curve *probes;
    struct rate_cpus cpus; /* rate_fit_server counts them, unless the caller has set a count */
    int64_t clients_max;   /* the probes were limited to this number of clients; 0: no limit */
    double us[RATE_COSTS];
    enum exit_code end; /* after a failure, the functions do nothing */
    struct text *errors;
};

/* These two functions fit the costs, and store the resulting simulated throughputs in the curves. */
void rate_fit_server(struct rate_fit *fit);
void rate_fit_workload(struct rate_fit *fit, struct rate_curve *curve);
/* Simulates the curve's points without looking at their measurements. */
void rate_fit_predict(struct rate_fit *fit, struct rate_curve *curve);
/* Adds the sections [system] and [cost]. */
void rate_fit_write(const struct rate_fit *fit, struct text *out);

#endif
