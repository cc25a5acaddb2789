/* rate_curve.h - the throughput of one piece of SQL for several numbers of clients, and the standard probes.
 *
 * The clients of a curve never think, and each has a connection. The server and the simulator run the same text. */
#ifndef CCSIM_CAPACITY_CALIBRATION_RATE_CURVE_H
#define CCSIM_CAPACITY_CALIBRATION_RATE_CURVE_H

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/sweep/experiment.h"

#define RATE_HEADER "server,variant,clients,commits_s,rollbacks_s,remote,drivers"
#define RATE_SYSTEM "[system]\ntick = 4ms\nstart_within = 1ms\n"
#define RATE_LOG    "log_devices = 1\nlog_group = yes\n"

/* The curves of a calibration: the probes, then the user's SQL. */
enum rate_kind { RATE_PING, RATE_COLD, RATE_UNDO, RATE_HOT, RATE_NAP, RATE_CLASH, RATE_BURN, RATE_OWN, RATE_KINDS };
#define RATE_NAP_US 1000

struct rate_point {
    int64_t clients;
    double measured, simulated; /* transactions a second. `measured` is the median of the repeats */
};

struct rate_curve {
    const char *name;
    struct experiment *experiment;
    struct point setting;
    bool is_remote;                   /* the clients did not use the server's CPUs */
    VECTOR(struct rate_point) points; /* by rising number of clients */
};

/* Adds the points of this kind of curve, with at most `clients_max` clients. */
void rate_curve_plan(struct rate_curve *curve, enum rate_kind kind, int64_t clients_max);
/* Loads and plans curves[0 .. RATE_OWN - 1]. `server` is postgres, mysql or mariadb. */
void rate_curve_load_probes(struct rate_curve *curves, const char *server, int64_t clients_max, bool is_on_server);
/* Takes the request's first point whose algorithm models the same product as `probe`. Returns false with a message. */
bool rate_curve_load(struct rate_curve *curve, const struct experiment_request *request, const struct rate_curve *probe,
                     struct text *errors);
/* Returns the settings for one run of the curve, with the simulated system of `probe`. */
struct run_spec rate_curve_spec(const struct rate_curve *curve, const struct rate_curve *probe, int64_t clients,
                                int64_t duration_ns);
/* Replaces the points by those in `runs`, which has the columns of RATE_HEADER. */
void rate_curve_read(struct rate_curve *curve, const struct cells *runs, const char *server);
/* Returns 0 if the curve lacks this point. */
double rate_curve_at(const struct rate_curve *curve, int64_t clients);
/* Draws RATE_KINDS curves into FOLDER/fit.svg. */
void rate_curve_draw(const struct rate_curve *curves, const char *folder);
void rate_curve_free(struct rate_curve *curve);

#endif
