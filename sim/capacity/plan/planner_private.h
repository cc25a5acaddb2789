/* planner_private.h - the state shared by the planner*.c files.
 *
 * - A probe is one run, for one point, replication and value of the varied key.
 * - A lane is the search for one point and replication.
 * - An answer combines the lanes of one point. */
#ifndef CCSIM_CAPACITY_PLAN_PLANNER_PRIVATE_H
#define CCSIM_CAPACITY_PLAN_PLANNER_PRIVATE_H

#include "sim/capacity/plan/confirm.h"
#include "sim/capacity/plan/planner.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/stats/latency.h"
#include "sim/experiments/stats/limit.h"
#include "sim/experiments/stats/starvation.h"
#include "sim/experiments/stats/usl.h"
#include "sim/system/progress.h"

#define PLAN_SIMULATION_S 25 /* the time limit of the simulation, if a search on a real server follows */

/* The names of the files, without their endings. */
#define PLAN_NAME   "plan"
#define PLAN_SERVER "plan_server"
#define PLAN_CURVE  "plan_curve"

enum { PLAN_METRICS_MAX = 160, PLAN_SWEEP_MAX = 24, PLAN_POINTS_MAX = 500 };

enum { PLAN_NAME_SIZE = 128, PLAN_LONG_FACTOR = 10 };

enum plan_unit { UNIT_NONE, UNIT_WHOLE, UNIT_NUMBER, UNIT_MS, UNIT_RATE };

enum probe_end {
    PROBE_OK,
    PROBE_SATURATED, /* an open system whose backlog grew without end */
    PROBE_REFUSED,   /* the simulator stopped the run */
    PROBE_INVALID,   /* the config does not allow this value; it counts as missing the objectives */
    PROBE_LOST       /* the worker process died */
};

/* The transaction type that misses a limit on the response time by the most, judged on its own. */
struct slow_type {
    char name[64]; /* empty: every type meets the limits */
    size_t objective;
    double value, margin;
};

/* The result of a probe. A worker is a fork of this process, so it sends the struct as raw bytes. */
struct probe_outcome {
    enum probe_end end;
    bool broken;          /* the run violated a promised isolation level or invariant */
    bool fails_audit;     /* the run violated an invariant, whether the algorithm promises it or not */
    bool keeps_up;        /* the backlog did not grow, and few transactions gave up */
    unsigned differences; /* bit set of enum difference */
    /* The metrics of metrics_all, followed by the metrics of single transaction types. */
    double metrics[PLAN_METRICS_MAX];
    struct hotspots hotspots;
    char hot_row[56]; /* SQL's name of the row with the most waiting time, or empty */
    double hot_row_ns;
    char mix[160]; /* the shares of the types in the commits, such as "work 50%, post 50%"; empty for one type */
    struct slow_type slow_type;
    bool piles_up; /* the backlog of an open system has clearly grown, even if `keeps_up` tolerates that */
    /* The highest share of rollbacks, either of all types together, or of a type with its own load or objective. */
    double rollback_share;
};

struct probe {
    size_t point;
    uint64_t replication;
    double value;
    size_t raised; /* 1 + the index in `effects` of the cost that is 10% higher; 0: none */
    bool is_long;  /* the run lasts PLAN_LONG_FACTOR times the duration */
    struct probe_outcome outcome;
};

/* Why a run cannot confirm its value, although it missed no objective. */
enum plan_doubt { DOUBT_NONE, DOUBT_FEW, DOUBT_CLOSE, DOUBT_UNFINISHED, DOUBT_THINK_TIME };

/* The result of a run on a server. It is sent as raw bytes too. */
struct plan_reading {
    struct probe_outcome outcome;
    uint64_t replication;
    bool is_served; /* see offer.h */
    double think_s;
    double fastest_s;        /* the lowest response time. Without commits, the age of the oldest transaction */
    double ended_per_second; /* commits and rollbacks */
    uint64_t unfinished;
    uint64_t overdue; /* the unfinished transactions that were older than a limit */
    enum plan_doubt doubt;
    size_t doubted;       /* the objective to which the doubt applies */
    double blocked_share; /* the share of their time that transactions with a connection were blocked; NaN: unknown */
    char statement[256];  /* the statement with the most waiting time */
    char settings[RUNNER_SETTINGS_SIZE]; /* as in struct runner_remarks */
    char message[1024];                  /* why the run failed, or lines of warnings */
};

/* A value of the varied key that the search of one replication has tried. */
struct trial {
    double value, margin; /* see plan_margin */
    bool met;
};

struct edge_search {
    size_t point;
    uint64_t replication;
    VECTOR(struct trial) tried; /* from the lowest value to the highest */
    bool found;                 /* some trial meets the objectives */
    size_t first, last;         /* range of trials that meet the objectives; if none does, the closest trial */
    double next;                /* the next value to try; 0: the search is finished */
};

/* One end of the range that meets the objectives: the last value inside, and the nearest tried value outside (0 if
 * none). */
struct plan_edge {
    double inside, outside;
};

/* A value of the varied key that all replications have tried, and its results. */
struct value_summary {
    double value;
    bool met;    /* the objectives were met in every replication */
    bool failed; /* a run crashed or was stopped */
    double throughput, response_ms;
    double error; /* the standard error of `throughput`; 0 with one replication */
};

struct answer {
    size_t point;
    char *algorithm;
    struct text place;                /* the point in JSON: `2pl system.terminals=4` */
    struct text label;                /* the point in sentences and tables: `2pl clients=4` */
    bool found;                       /* some value meets the objectives in every replication */
    bool found_once;                  /* some value meets them in at least one replication */
    bool open_end;                    /* the search reached its bound without finding the edge */
    double estimate, low, high;       /* the estimated edge and its interval; low = high if there is no interval */
    double value;                     /* the recommended value, at which `metrics` were measured */
    double other_end;                 /* lowest value that meets the objectives (GOAL_MIN: highest), or 0 */
    double current;                   /* the value in the config; 0 if there is none or several */
    double metrics[PLAN_METRICS_MAX]; /* means over the replications */
    size_t binding;                   /* the objective with the least margin */
    struct limits limits;
    struct value_summary
        sweep[PLAN_SWEEP_MAX]; /* the results at doubling values; unused if the arrival rate is varied */
    /* peak: index of the rung with the highest throughput; knee: with the highest throughput / response time */
    size_t sweep_count, peak, knee;
    /* The range of values with the same throughput as the peak, or 0. With such a range, no peak or knee is
     * reported. */
    double flat_from, flat_to;
    struct usl_point usl_points[PLAN_SWEEP_MAX]; /* the rungs as input for usl_fit */
    bool fitted;
    struct usl usl;
    size_t failed_runs;           /* runs that crashed or were stopped; with any of them, `found` is false */
    const struct probe *failed;   /* the failed run with the lowest value, or NULL */
    struct starvation starvation; /* from the first replication that starves at `value` */
    /* The slow transaction type at its worst; empty unless every replication has a slow type. */
    struct slow_type slow_type;
    bool piles_up; /* the backlog has clearly grown in every replication */
    /* A replication went from meeting the objectives straight into overload. Near such a rate, a burst of arrivals can
     * start thrashing, and the other runs may just have had no such burst. */
    bool is_near_overload;
    double collapsed_at;         /* the lowest rate that met the objectives, but collapsed in a long run; or 0 */
    bool overload_has_deadlocks; /* such an overloaded run had a deadlock */
};

/* The result at the recommended value when one cost is 10% higher. */
struct effect {
    char name[PLAN_NAME_SIZE];
    double cost_ms; /* the mean in the config; for a mix, the sum over the steps; NaN in SQL */
    double value;   /* the mean of planner.effect_metric; NaN: overloaded */
    bool met;
    bool is_noise; /* the replications do not show that the metric has changed */
};

/* A key that is not a number, with its values at two points. */
struct plan_choice {
    const char *key, *first, *second;
};

struct plan {
    char *key;           /* the varied key */
    enum plan_unit unit; /* only for PLANNER_OTHER */
    bool varies_type;    /* the key is the rate or the clients of one transaction type */
    enum plan_goal goal;
    double current;                /* the key's value in the config; 0 if there is none or several */
    bool is_closed;                /* some of the load comes from clients that wait for their answers */
    VECTOR(struct effect) effects; /* the effect of each cost on the best answer, the largest first */
    size_t effect_metric;
    const char *effect_name;
    const struct planner_request *request;
    const struct experiment *experiment; /* with the varied key at `start` */
    const struct experiment_facts *facts;
    double start, min, max; /* the first value and the bounds of the search */
    bool nothing_beyond; /* the bound cannot be extended: one CPU, or a pool with enough connections for all clients */
    double sweep_values[PLAN_SWEEP_MAX];
    size_t sweep_count;
    struct {
        struct probe *items;
        size_t count, capacity;
    } probes;
    struct {
        struct edge_search *items;
        size_t count, capacity;
    } searches;
    struct {
        struct answer *items;
        size_t count, capacity;
    } answers;
    size_t first_new, settled; /* the probes from `first_new` on are being computed */
    struct progress progress;
    bool broken, refused, lost;
    size_t messages;

    bool is_live;                         /* the configs are loaded for a server, so the model need not accept them */
    struct experiment *modelled;          /* the same experiment as the model reads it, or NULL */
    struct confirmation confirm;          /* the search on the server */
    VECTOR(struct plan_reading) readings; /* one entry for each run on the server */
    struct text no_prediction;            /* why there are no answers of the simulation, or empty */
    struct timespec simulation_began;
    double took_s;
};

/* The three lines of the answer, and further sentences, each with a blank before it. */
struct plan_words {
    struct text number, limit, certainty, notes;
};

static inline bool plan_is_whole(const struct plan *plan) {
    enum planner_variable vary = plan->request->vary;
    return vary == PLANNER_OTHER ? plan->unit == UNIT_WHOLE : vary != PLANNER_ARRIVAL_RATE;
}

static inline bool plan_is_rate(const struct plan *plan) {
    return plan->request->vary == PLANNER_ARRIVAL_RATE || plan->unit == UNIT_RATE;
}

/* Returns true if the search seeks the lowest value that meets the objectives, as it does for CPUs. */
static inline bool plan_wants_min(const struct plan *plan) { return plan->goal == GOAL_MIN; }

static inline bool answer_starves(const struct answer *answer) { return answer->starvation.kind != STARVATION_NONE; }

/* --- planner.c --- */

/* Sets the bounds to `from` and `to`. For a bound of 0 it takes the default, `least` or `most`, and moves it if the
 * range would be empty. */
void plan_set_range(struct plan *plan, double min, double max, double from, double to);
/* Like plan_set_range, for a rate, whose default bounds depend on the length of the runs. It also sets `start`. */
void plan_set_rates(struct plan *plan, double current, double from, double to);

/* --- planner_key.c --- */

bool plan_is_type_key(const char *key); /* rates.TYPE or clients.TYPE */
/* For PLANNER_OTHER: sets the unit, the current value and the bounds. If the config sweeps the key, `set` receives a
 * KEY=VALUE that leaves one value. Returns false with a message if the key cannot be varied. */
bool plan_open_key(struct plan *plan, const struct experiment *experiment, struct text *set);
/* Adds the value as a config would have it. */
void plan_add_setting(const struct plan *plan, size_t point, double value, struct text *out);
/* Builds a point with the varied key at `value`. Returns false if that is invalid. Free the point in both cases. */
bool plan_point(const struct plan *plan, size_t number, double value, struct point *point);
/* Returns true if two points differ in one choice and in nothing else. */
bool plan_differ_in_choice(const struct plan *plan, size_t first, size_t second, struct plan_choice *choice);

/* --- planner_pool.c --- */

/* Sets the answer's value to the best size so far. Returns true if it has requested further probes. */
bool plan_size_pool(struct plan *plan, struct answer *answer);

/* Whether the throughput at `rung` equals the peak throughput, within the noise. */
bool value_summary_equals_peak(const struct value_summary *summary, const struct value_summary *peak);

/* --- planner_collapse.c --- */

/* Lowers a rate next to an overload until it survives long runs, and requests the usual probes at that rate. */
enum exit_code plan_avoid_collapse(struct plan *plan, struct answer *answer);

/* --- planner_server.c --- */

/* Returns false with a message if a server cannot answer the question. */
bool plan_suits_server(const struct plan *plan);
/* Fills planner->confirm and planner->readings. If the result is not EXIT_CODE_DONE, a message has been printed. */
enum exit_code plan_confirm(struct plan *plan);

/* --- planner_judge.c --- */

/* Gives the verdict on a run that is not yet in planner->readings. `samples` has an entry for each objective, with the
 * times of all runs of this check. The objectives' metrics in `reading` become those of the whole check. */
void plan_judge(const struct plan *plan, const struct latency_sample *samples, struct plan_reading *reading,
                struct confirm_run *run);
/* Returns the lowest value at which a run broke an invariant, or 0. Only the server's runs count, or without a server
 * the runs of the recommended point. */
double plan_broken_at(const struct plan *plan);

/* --- planner_cost.c --- */

/* Whether the answer lies outside the range in which the costs were measured. */
bool plan_is_unmeasured(const struct plan *plan, const struct answer *answer);
/* Applies symptom_busy_innodb_locks to an answer that was found. */
bool plan_has_busy_innodb_locks(const struct plan *plan, const struct answer *answer);
/* Applies experiment.price_error to all costs, and adds 10% to the cost named `raised`, which may be NULL. */
void plan_raise_costs(const struct plan *plan, const char *raised, struct point *point);
/* Fills planner->effects. Returns what plan_compute returns. */
enum exit_code plan_measure_effects(struct plan *plan, const struct answer *answer);
void plan_add_assumptions(const struct plan *plan, const struct answer *answer, struct text *out);
void plan_add_effects(const struct plan *plan, const struct answer *answer, struct text *out);

/* --- planner_probe.c --- */

/* Whether an objective sets its own limit on gave_up. */
bool plan_allows_giving_up(const struct plan *plan);
/* Sets one of planner_keys. */
void plan_put(enum planner_variable vary, double value, struct run_spec *spec);
/* Returns the value of the varied key in `spec`, or 0 if it is unset or a profile of rates. */
double plan_value_of(enum planner_variable vary, const struct run_spec *spec);
/* Adds the --only arguments that select the point, leaving out the varied key. */
void plan_add_selection(const struct plan *plan, size_t point, struct text *out);
/* Requests a probe, unless the same probe exists already. */
void plan_ask(struct plan *plan, size_t point, uint64_t replication, double value);
/* Computes the requested probes. Returns EXIT_CODE_DONE, EXIT_CODE_INTERRUPTED or EXIT_CODE_INCOMPLETE. */
enum exit_code plan_compute(struct plan *plan);
const struct probe *plan_find(const struct plan *plan, size_t point, uint64_t replication, double value);
/* Returns true for exactly one probe of each value that all replications of the point have tried. So a loop over the
 * probes can visit each such value once. */
bool plan_is_tried(const struct plan *plan, size_t point, const struct probe *probe);
/* Requests a probe of the value in every replication. */
void plan_ask_all(struct plan *plan, size_t point, double value);
void plan_summarize(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                    struct probe_outcome *outcome);
void plan_copy_name(char *buffer, size_t size, const char *name); /* a long name ends with ... */

/* --- planner_objective.c --- */

/* Returns false with a message if an objective's metric is undefined in a run with commits, and so can never be met. */
bool plan_objectives_are_defined(const struct plan *plan, const struct probe_outcome *outcome, const char *where);
bool objective_needs_throughput(const struct objective *objective);
bool plan_meets(const struct plan *plan, const struct probe_outcome *outcome);
/* Returns the smallest objective_margin of the run, or minus infinity if the system did not keep up. */
double plan_margin(const struct plan *plan, const struct probe_outcome *outcome);
/* Is there an objective with > or >=? */
bool plan_asks_for_more(const struct plan *plan);

/* --- planner_search.c --- */

/* Opens the lanes of the replications `first` to `last`. Replication 1 must finish before another one opens. */
void edge_searches_open(struct plan *plan, uint64_t first, uint64_t last);
/* Requests the next probe of each lane. Returns false if all lanes are finished. */
bool edge_searches_ask(struct plan *plan);
/* Records the computed probes in their lanes and chooses the next values. */
void edge_searches_advance(struct plan *plan);
struct plan_edge edge_search_edge(const struct edge_search *search, bool upper);

/* --- planner_answer.c --- */

void plan_estimate(struct plan *plan, struct answer *answer); /* combines the lanes; requests probes at the result */
/* Moves the value to the safe side if it misses the objectives in a replication. Returns true if it has requested probes. */
bool plan_back_off(struct plan *plan, struct answer *answer, int round);
/* The mean over the replications in which the metric is defined. */
double plan_mean(const struct plan *plan, size_t point, double value, size_t slot);
void plan_measure(struct plan *plan, struct answer *answer);
struct value_summary plan_summary_at(const struct plan *plan, size_t point, double value);
void plan_find_failures(const struct plan *plan, struct answer *answer);
/* Returns the starvation of the first replication that has any. */
struct starvation plan_starvation(const struct plan *plan, size_t number, double value);
/* Returns the first of `limits`, or NULL if it is too small a part of the response time to be called the limit. */
const struct limit *answer_limit(const struct answer *answer);
/* Whether the waits for rows are the limit, and turn into an overload with deadlocks at a slightly higher rate. */
bool answer_ends_in_deadlocks(const struct answer *answer);
double answer_metric(const struct answer *answer, const char *name);

/* --- planner_folder.c, planner_csv.c, planner_slide.c --- */

/* Fails before the search if the page could not be written after it. `folder` may be NULL. */
bool plan_open_folder(const char *folder);
/* Needs the probes of each answer's curve. Returns false with a message. */
bool plan_write_folder(const struct plan *plan);

/* The values of the varied key on a curve, in rising order. All curves begin at the same value. */
struct plan_curve {
    double values[PLAN_SWEEP_MAX + 2];
    size_t count;
};
struct plan_curve plan_curve_of(const struct plan *plan, const struct answer *answer);
void plan_add_answers_csv(const struct plan *plan, struct text *out);
void plan_add_curve_csv(const struct plan *plan, struct text *out);
void plan_add_server_csv(const struct plan *plan, struct text *out);
void plan_add_slide(const struct plan *plan, const char *curve_csv, struct text *script);

/* --- planner_number.c --- */

void plan_add_number(double value, struct text *out);
/* The same fields of an answer, rounded to three digits towards the values that meet the objectives. */
struct plan_rounded {
    double value;
    double other_end;
};
struct plan_rounded plan_round(const struct plan *plan, const struct answer *answer);

/* --- planner_sentence.c, planner_verdict.c, planner_report.c, planner_page.c, planner_json.c --- */

/* Adds the main clause of the answer, without a full stop. */
void plan_add_finding(const struct plan *plan, struct text *out);
/* If the answer is the rate of several transaction types together, adds a blank and a sentence on their shares. */
void plan_add_mix(const struct plan *plan, struct text *out);
bool plan_repeats_metric(const struct plan *plan, size_t objective);
const struct answer *plan_best(const struct plan *plan); /* NULL: nothing meets the objectives, or a run failed */
bool plan_is_complete(const struct plan *plan);          /* no run crashed or was stopped */
void plan_add_value(const struct plan *plan, double value, struct text *out); /* "98.2/s", "12 CPUs" */
/* NAN without an answer or a configured value */
double plan_headroom(const struct plan *plan, const struct answer *answer);
/* Returns the recommended value, or 0. The answer of a real server overrides the simulation. */
double plan_result(const struct plan *plan);
void plan_add_objectives(const struct plan *plan, struct text *out);
/* Adds " (a = 1, b = 2)" for the objectives' metrics. */
void plan_add_metrics(const struct plan *plan, const double *metrics, struct text *out);
void plan_add_limit(const struct answer *answer, struct text *out);
void plan_add_broken_invariant(const struct plan *plan, struct text *out);
void plan_add_rollbacks(const struct probe_outcome *outcome, struct text *out);
void plan_add_slow_type(const struct plan *plan, const struct slow_type *slow, struct text *out);
/* Whether a run on the server met the objectives. Only a check must also be long enough. */
bool plan_has_met(const struct plan *plan, size_t number);
/* "met", "missed", "overload" or "too short", for the run on the server with this index. */
const char *plan_verdict_of(const struct plan *plan, size_t number);
void plan_word_verdict(const struct plan *plan, struct plan_words *words);
struct plan_words plan_words_new(const struct plan *plan);
void plan_words_free(struct plan_words *words);
void plan_add_details(const struct plan *plan, size_t width, struct text *out);
void plan_add_page(const struct plan *plan, struct text *out);
void plan_add_report(const struct plan *plan, size_t width, struct text *out);
void plan_add_json(const struct plan *plan, struct text *out);

#endif
