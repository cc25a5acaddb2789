/* warning.h - warnings about unreliable results. Each kind of warning becomes one note (note.h), which names its
 * worst point. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_WARNING_H
#define CCSIM_EXPERIMENTS_ANALYSIS_WARNING_H

#include <stddef.h>
#include <stdio.h>

#include "sim/experiments/analysis/mark.h"
#include "sim/experiments/csv/cells.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/results/note.h"
#include "sim/experiments/sweep/experiment.h"

enum advice_kind {
    ADVICE_WIDE,           /* a confidence interval misses `precision`, or exceeds +-10% if that is not set */
    ADVICE_UNSETTLED,      /* a pilot did not find the end of the warm-up; the severity is its length in seconds */
    ADVICE_DRIFT,          /* the two halves of the measured time differ */
    ADVICE_FLUCTUATING,    /* the runs have seen too few long queues for p95 and p99 */
    ADVICE_CORRELATED,     /* batches are too short to be independent */
    ADVICE_UNMEASURED,     /* the clients or CPUs are outside the range in which the costs were measured */
    ADVICE_UNFITTED_SQL,   /* the SQL has changed since the calibration */
    ADVICE_NO_CLIENT_TIME, /* calibrated costs have lost both the driver and the round trip */
    ADVICE_FREE_ABORTS,    /* most attempts were refused at no cost. */
    ADVICE_FREE_POLLS,     /* most transactions sent no statement */
    ADVICE_SHORTENED,      /* mainly the attempts with a short random pause committed */
    ADVICE_LATE_START,     /* the run ended before the start time of a transaction type */
    ADVICE_DELAYS,         /* many attempts abort, and the algorithms have different defaults of restart.delay */
    ADVICE_INNODB_LOCKS,   /* see symptom_busy_innodb_locks */
    ADVICE_POOL_MODE,      /* see bottleneck_pool_remedy */
    ADVICE_DISTURBED,      /* the calibration was disturbed */
    ADVICE_COLLAPSE,       /* see symptom_sliced_collapse */
    ADVICE_REMOTE_CLIENTS, /* clients on other machines replace the calibration's driver */
    ADVICE_LONG_TAIL,      /* p99 is long compared with the runs. In a terminal, only the table says so */
    ADVICE_KINDS
};

/* `run` and `plan` give the same advice. */
#define ADVICE_INNODB_LOCKS_TEXT                                                           \
    "InnoDB handles many lock waits more slowly than its model. A real server may commit " \
    "half as much, or a tenth in a queue without SKIP LOCKED."
#define ADVICE_UNFITTED_SQL_TEXT \
    "the SQL has changed since the calibration, so the costs are untested for it. Calibrate again."
#define ADVICE_REMOTE_CLIENTS_TEXT                                                       \
    "the simulated clients run on other machines, so that no driver limits the server. " \
    "The network takes no time unless you set --round-trip."

/* The points that have one kind of warning. */
struct advice_finding {
    struct note_points points;
    size_t worst_point;
    double worst;               /* severity at the worst point; larger is worse */
    double replications_needed; /* at the worst point; only for ADVICE_WIDE */
    double end_s;               /* when the worst point's runs end; only for ADVICE_LATE_START */
    double warmup_s;            /* of the worst point; only in advice.marks */
    size_t replications;        /* number of replications at the worst point; only for ADVICE_WIDE */
    struct mark mark;           /* the mark of the worst point; only in advice.marks */
};

struct advice {
    struct advice_finding marks[MARK_KINDS];
    struct advice_finding kinds[ADVICE_KINDS];
};

/* The results of one point. */
struct advice_point {
    size_t number;                      /* the point's number in the experiment; SIZE_MAX if it is unknown */
    struct cells_row means;             /* the point's row of summary.csv */
    const struct rows_batches *batches; /* NULL unless the confidence intervals come from batches */
    struct mark mark;
};

/* Notes all warnings about the point, which mark_point has judged. Returns the point's cell in the column `range`. */
const char *advice_look(struct advice *advice, const struct experiment *experiment, const struct advice_point *point);
/* The part of advice_look that finds where the model distorts the throughput. It needs no result files. */
void advice_look_at_model(struct advice *advice, const struct experiment_facts *facts, size_t point,
                          const struct mark_evidence *evidence);
/* Whether the table has the column `range`: the points are simulated with costs that were measured in a stated range. */
bool advice_has_range(const struct experiment_facts *facts);
/* If the calibration of the costs failed its test, adds a warning of one line and returns true. Print it above every
 * table or answer that is simulated with these costs. */
bool advice_add_failed_test(const struct experiment_facts *facts, struct text *out);
static inline bool advice_test_has_failed(const struct experiment_facts *facts) { return facts->price_error >= 0.5; }
void advice_unsettled(struct advice *advice, size_t point, double pilot_seconds);

/* Adds the caveats of the experiment's model, and one note for each kind of warning that was found. */
void advice_add_notes(const struct advice *advice, const struct experiment *experiment, struct notes *notes);
void advice_free(struct advice *advice);

/* Returns true if the confidence interval is narrow enough for the relative precision g. The half-width may be at
 * most g / (1 + g) of the estimated mean. This limits the error to g of the true mean (Law, Simulation Modeling and
 * Analysis, 9.4). */
bool advice_is_precise(double mean, double half_width, double precision);
/* Estimates the number of replications needed to reach `precision`. Returns infinity if the mean is 0. */
double advice_replications(double mean, double half_width, size_t replications, double precision);

/* Adds `WHAT at 3 of 42 points (worst: algorithm=occ clients=8)`. */
void advice_add_start(const struct advice_finding *finding, const struct experiment *experiment, const char *what,
                      struct text *out);

/* --- advice_mark.c --- */

/* Adds a sentence that says how to get longer runs at this point. */
void advice_add_longer_runs(const struct experiment *experiment, size_t number, struct text *out);
/* Adds the note about the points that have one kind of mark. */
void advice_add_mark(const struct advice_finding *finding, const struct experiment *experiment, struct notes *notes);

#endif
