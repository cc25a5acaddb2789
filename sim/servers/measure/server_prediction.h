/* server_prediction.h - simulates the experiment that a server measures. The results go to the folder above `measured`. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_PREDICTION_H
#define CCSIM_SERVERS_MEASURE_SERVER_PREDICTION_H

#include "sim/experiments/run/runner.h"

struct server_prediction {
    /* The caller sets these three. */
    const struct experiment_request *experiment;
    const struct runner_request *runner;
    const char *choice; /* a set of `experiment` that the runner's command lacks, or NULL */

    struct text summary; /* the simulated summary.csv, or empty */
    struct text failure; /* why `summary` is empty */
    struct text plans;   /* a sentence if both plans of a small table were simulated */
    struct text fit;     /* the sentence of server_fit, or empty */
    struct notes notes;  /* on the input and the prediction */
    json_t *alone;       /* as in runner_server */
    bool has_written_costs;
};

/* Simulates with the experiment's own costs. Returns the exit code of the simulation. */
enum exit_code server_prediction_make(struct server_prediction *prediction);
/* Fits one cost to the finished runs, writes it to the folder `calibration`, and simulates with it. A later call replaces the
 * prediction. Returns the exit code of the simulation. */
enum exit_code server_prediction_fit(struct server_prediction *prediction, struct results *measured, bool is_confined);
void server_prediction_free(struct server_prediction *prediction);

#endif
