/* planner_parts.h - the state shared by the planner*.c files.
 *
 * - A probe is one run, for one point, replication and value of the varied key.
 * - A lane is the search for one point and replication.
 * - An answer combines the lanes of one point. */
#ifndef CCSIM_LAB_PLANNER_PARTS_H
#define CCSIM_LAB_PLANNER_PARTS_H

#include "sim/exec/toll.h"
#include "sim/lab/planner.h"
#include "sim/lab/progress.h"
#include "sim/lab/starvation.h"
#include "sim/lab/usl.h"

enum { PLANNER_METRICS_MAX = 128, PLANNER_LIMITS_MAX = 8, PLANNER_RUNGS_MAX = 24, PLANNER_POINTS_MAX = 500 };

enum probe_end {
    PROBE_OK,
    PROBE_SATURATED, /* an open system whose backlog grew without end */
    PROBE_REFUSED,   /* the simulator stopped the run */
    PROBE_LOST       /* its worker died */
};

/* The result of a probe. A worker is a fork of this process, so it sends the struct as raw bytes. */
struct probe_outcome {
    enum probe_end end;
    bool broken;                         /* the run violated a promised isolation level or invariant */
    bool keeps_up;                       /* the backlog did not grow, and few transactions gave up */
    double metrics[PLANNER_METRICS_MAX]; /* in the order of metrics_all */
    struct toll toll;
};

struct probe {
    size_t point;
    uint64_t replication;
    double value;
    struct probe_outcome outcome;
};

/* A value that a lane has tried. */
struct trial {
    double value, margin; /* see planner_margin */
    bool met;
};

struct lane {
    size_t point;
    uint64_t replication;
    VECTOR(struct trial) tried; /* from the lowest value to the highest */
    bool found;                 /* some trial meets the objectives */
    size_t first, last;         /* range of trials that meet the objectives; if none does, the closest trial */
    double next;                /* the next value to try; 0: the search is finished */
};

/* One end of the range that meets the objectives: the last value inside, and the nearest tried value outside (0 if
 * none). */
struct edge {
    double inside, outside;
};

/* A bottleneck, with the time that it costs per committed transaction. */
enum limit_kind { LIMIT_ROWS, LIMIT_ELSEWHERE, LIMIT_STATION, LIMIT_ADMISSION, LIMIT_ABORTS };
struct limit {
    enum limit_kind kind;
    double ms;          /* per commit */
    double utilization; /* NaN unless the bottleneck is a station, such as the CPUs */
    char name[96];      /* "row hot 1 (97% of the waits for rows)", "CPUs", "aborts (validation)" */
};

/* A value at which every replication was tried. */
struct rung {
    double value;
    bool met;    /* the objectives were met in every replication */
    bool failed; /* a run crashed or was stopped */
    double throughput, response_ms;
};

struct answer {
    size_t point;
    char *algorithm;
    struct text place;                   /* the point's label, such as `2pl workload.hot_rows=4` */
    bool found;                          /* some value meets the objectives in every replication */
    bool found_once;                     /* some value meets them in at least one replication */
    bool open_end;                       /* the search reached its bound without finding the edge */
    double estimate, low, high;          /* the estimated edge and its interval; low = high if there is no interval */
    double value;                        /* the recommended value, at which `metrics` were measured */
    double other_end;                    /* lowest value that meets the objectives (CPUs: highest); 0: no such limit */
    double current;                      /* the value in the config; 0 if there is none or several */
    double metrics[PLANNER_METRICS_MAX]; /* means over the replications */
    size_t binding;                      /* the objective with the least margin */
    struct limit limits[PLANNER_LIMITS_MAX];
    size_t limit_count;
    struct rung rungs[PLANNER_RUNGS_MAX]; /* only if the varied key is an integer */
    /* peak: index of the rung with the highest throughput; knee: with the highest throughput / response time */
    size_t rung_count, peak, knee;
    struct usl_point sweep[PLANNER_RUNGS_MAX]; /* the rungs as input for usl_fit */
    bool fitted;
    struct usl usl;
    size_t failed_runs;           /* runs that crashed or were stopped; with any of them, `found` is false */
    const struct probe *failed;   /* the failed run with the lowest value, or NULL */
    struct starvation starvation; /* from the first replication that starves at `value` */
};

struct planner {
    const struct planner_request *request;
    const struct experiment *experiment; /* with the varied key at `start` */
    const struct experiment_facts *facts;
    double start, least, most; /* the first value and the bounds of the search */
    bool nothing_beyond;       /* the bound cannot be extended: one CPU, or an mpl that admits all terminals */
    double rungs[PLANNER_RUNGS_MAX];
    size_t rung_count;
    struct {
        struct probe *items;
        size_t count, capacity;
    } probes;
    struct {
        struct lane *items;
        size_t count, capacity;
    } lanes;
    struct {
        struct answer *items;
        size_t count, capacity;
    } answers;
    size_t first_new, settled; /* the probes from `first_new` on are being computed */
    struct progress progress;
    bool broken, refused, lost;
    size_t messages;
};

static inline bool planner_is_whole(const struct planner *planner) {
    return planner->request->vary != PLANNER_ARRIVAL_RATE;
}

/* Returns true if the search seeks the lowest value that meets the objectives, as it does for CPUs. */
static inline bool planner_wants_least(const struct planner *planner) { return planner->request->vary == PLANNER_CPUS; }

/* --- planner_probe.c --- */

/* Sets the varied key. */
void planner_put(enum planner_variable vary, double value, struct run_spec *spec);
/* Returns the value of the varied key in `spec`, or 0 if it is unset or a profile of rates. */
double planner_value_of(enum planner_variable vary, const struct run_spec *spec);
/* Adds the --only arguments that select the point, leaving out the varied key. */
void planner_add_selection(const struct planner *planner, size_t point, struct text *out);
/* Requests a probe, unless the same probe exists already. */
void planner_ask(struct planner *planner, size_t point, uint64_t replication, double value);
/* Computes the requested probes. Returns LAB_DONE, LAB_INTERRUPTED or LAB_INCOMPLETE. */
enum lab_exit planner_compute(struct planner *planner);
const struct probe *planner_find(const struct planner *planner, size_t point, uint64_t replication, double value);

/* --- planner_objective.c --- */

bool planner_meets(const struct planner *planner, const struct probe_outcome *outcome);
/* Returns the smallest objective_margin of the run, or minus infinity if the system did not keep up. */
double planner_margin(const struct planner *planner, const struct probe_outcome *outcome);
/* Is there an objective with > or >=? */
bool planner_asks_for_more(const struct planner *planner);
bool objective_holds(const struct planner_objective *objective, double value);
/* Returns the relative distance of `value` from the limit: negative if it violates the limit, minus infinity if it
 * is undefined. */
double objective_margin(const struct planner_objective *objective, double value);

/* --- planner_search.c --- */

void planner_open_lanes(struct planner *planner);
/* Requests the next probe of each lane. Returns false if all lanes are finished. */
bool planner_ask_lanes(struct planner *planner);
/* Records the computed probes in their lanes and chooses the next values. */
void planner_advance_lanes(struct planner *planner);
struct edge lane_edge(const struct lane *lane, bool upper);

/* --- planner_answer.c --- */

void planner_estimate(struct planner *planner,
                      struct answer *answer); /* combines the lanes; requests probes at the result */
void planner_measure(struct planner *planner, struct answer *answer);

/* --- planner_limit.c --- */

/* Finds the bottlenecks at the answer's value, the largest first. */
void planner_find_limits(const struct planner *planner, struct answer *answer);

/* --- planner_report.c, planner_json.c --- */

const struct answer *
planner_best(const struct planner *planner);             /* NULL: nothing meets the objectives, or a run failed */
bool planner_is_complete(const struct planner *planner); /* no run crashed or was stopped */
void planner_add_value(const struct planner *planner, double value, struct text *out); /* "98.2/s", "12 CPUs" */
/* NAN without an answer or a configured value */
double planner_headroom(const struct planner *planner, const struct answer *answer);
void planner_add_sentence(const struct planner *planner, struct text *out);
void planner_add_report(const struct planner *planner, size_t width, struct text *out);
void planner_add_json(const struct planner *planner, struct text *out);

#endif
