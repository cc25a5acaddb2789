/* probe_calibration.h - measures small standard transactions (probes) and the user's SQL on a real server, and fits
 * the model's costs to the results. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PROBE_CALIBRATION_H
#define CCSIM_CAPACITY_CALIBRATION_PROBE_CALIBRATION_H

#include "sim/experiments/run/runner.h"
#include "sim/experiments/sweep/sweep_fitted.h"
#include "sim/servers/target/server_target.h"

enum {
    PROBE_CALIBRATION_CLIENTS = 128, /* the largest number of clients. It is lowered if the server accepts fewer */
    PROBE_CALIBRATION_CLIENTS_MIN = 16,
    PROBE_CALIBRATION_SECONDS = 90,      /* the default time for measuring */
    PROBE_CALIBRATION_SMALL_SECONDS = 20 /* the default below PROBE_CALIBRATION_CLIENTS_MIN clients */
};

struct probe_calibration_order {
    const struct server_target *target;   /* the server, which the caller has opened */
    struct experiment_request experiment; /* the user's files and --set. The first point is calibrated */
    const char *folder;  /* the results folder. The calibration is stored in its subfolder `calibration` */
    int64_t seconds;     /* the time for measuring; 0: the default */
    int64_t clients_max; /* the server gets no more clients than this; 0: no limit */
    bool fresh, quiet;   /* ignore a stored calibration; print no progress */
    bool skips_figure;
    const char *skipping_flag; /* the flag with which the command does not calibrate, or NULL */
};

struct probe_calibration {
    struct sweep_fitted fitted; /* the caller's request with the fitted costs, or unchanged if there is no fit */
    struct text path;           /* the path of the config with the fitted costs; empty if there is no fit */
    struct text sentence;       /* names the fitted points and the error of the fit, or says why there is no fit */
    bool is_refused;            /* the model does not accept the SQL, so nothing was measured */
};

/* Calibrates, or reuses the stored calibration of the same server and SQL. Returns EXIT_CODE_DONE also if there can be no
 * fit, as for SQLite or SQL that the model refuses. Any other exit code follows a message. Free the result in each case. */
enum exit_code probe_calibrate(const struct probe_calibration_order *order, struct probe_calibration *calibration);
void probe_calibration_free(struct probe_calibration *calibration);

#endif
