#include "sim/capacity/calibration/rate_fit.h"

#include <gsl/gsl_blas.h>
#include <gsl/gsl_multifit.h>
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/experiments/preload/preload.h"
#include "sim/system/workers.h"
#include "workloads/sql/sql_load.h"

enum { ITERATIONS = 4, VALUE_BYTES = 64 };
/* The simulations of a fit are short, because it needs hundreds of them. */
#define FIT_COMMITS            400
#define FIT_COMMITS_PER_CLIENT 4
#define SLOW_COMMITS           100
#define RUN_MIN_MS             30
#define RUN_MS                 600
enum { PREDICTED_COMMITS = 150, PREDICTED_MAX_MS = 10000 };

static const char *const names[RATE_COSTS] = {"round_trip", "statement", "cpu_client", "cpu_message", "cpu_statement",
                                              "cpu_abort",  "cpu_wake",  "cpu_resume", "deadlock",    "log_force",
                                              "wake",       "cpu_move",  "cpu_crowd",  "cpu_waiter",  "cpu_access",
                                              "cpu_write",  "oversleep", "cpu_scan"};

static const char *format_cost(char *buffer, const struct rate_fit *fit, enum rate_cost cost) {
    double us = fmin(fit->us[cost], 1e7);
    bool is_constant = cost >= RATE_WAKE || us < .001;
    if (is_constant) {
        snprintf(buffer, VALUE_BYTES, "%.3fus", us);
    } else {
        snprintf(buffer, VALUE_BYTES, "lognormal(%.3fus, 0.5)", us);
    }
    return buffer;
}

void rate_fit_write(const struct rate_fit *fit, struct text *out) {
    text_add(out, RATE_SYSTEM "cpus = %" PRId64 "\n", fit->cpus.count);
    int64_t drivers = fit->probes->setting.spec.system.drivers;
    if (drivers > 1) {
        text_add(out, "drivers = %" PRId64 "\n", drivers);
    }
    if (fit->us[RATE_LOG_FORCE] > 0) {
        text_add(out, RATE_LOG);
    }

    char value[VALUE_BYTES];
    text_add(out, "\n[cost]\n");
    for (enum rate_cost cost = 0; cost < RATE_COSTS; cost++) {
        text_add(out, "%-13s = %s\n", names[cost], format_cost(value, fit, cost));
    }
}

/* ---- Simulations ---- */

struct rate_run {
    const struct rate_curve *curve;
    struct rate_point *point;
    double ms;
};

/* One or two costs that the fit scales by the same factor. */
struct rate_group {
    enum rate_cost cost, partner;
    double freedom; /* a larger value gives the factor longer steps and a weaker pull */
};

struct rate_problem {
    struct rate_fit *fit;
    VECTOR(struct rate_run) runs;
    VECTOR(struct rate_group) groups;
    double start_us[RATE_COSTS], pull;
};

static double ms_for(double commits, double rate) { return 1e3 * commits / fmax(1, rate); }

static void add_curve(struct rate_problem *problem, struct rate_curve *curve) {
    for (size_t i = 0; i < curve->points.count; i++) {
        struct rate_point *point = &curve->points.items[i];
        double commits = fmax(FIT_COMMITS, FIT_COMMITS_PER_CLIENT * (double)point->clients);
        double ms = fmax(RUN_MIN_MS, ms_for(commits, point->measured));

        /* A slow transaction needs a longer run. */
        double max_ms = fmax(RUN_MS, ms_for(SLOW_COMMITS, curve->points.items[0].measured));
        vector_push(&problem->runs, ((struct rate_run){curve, point, fmin(max_ms, ms)}));
    }
}

/* Runs in a worker process. It replies with the throughput, followed by a message if the run failed. */
static void simulate_run(void *context, size_t job, struct text *answer) {
    const struct rate_problem *problem = context;
    const struct rate_run *run = &problem->runs.items[job];
    struct run_spec spec =
        rate_curve_spec(run->curve, problem->fit->probes, run->point->clients, (int64_t)run->ms * 1000000);
    /* Set each cost by parsing it as the text of a config. */
    char value[VALUE_BYTES];
    for (enum rate_cost cost = 0; cost < RATE_COSTS; cost++) {
        bool parses = option_parse(option_find(&cost_options, names[cost]), format_cost(value, problem->fit, cost),
                                   &spec.cost, answer);
        CHECK(parses);
    }
    spec.system.cpus = problem->fit->cpus.count;

    struct run_result result;
    preload_simulate(&spec, &result);
    double rate = 1e9 * (double)result.commits / (double)spec.duration_ns;
    text_add_bytes(answer, (const char *)&rate, sizeof rate);
    if (result.status != RUN_OK) {
        text_add(answer, "%s", text_string(&result.message));
    }
    run_result_free(&result);
}

static bool take_run(void *context, size_t job, const char *answer, size_t length) {
    struct rate_problem *problem = context;
    memcpy(&problem->runs.items[job].point->simulated, answer, sizeof(double));
    if (length > sizeof(double) && problem->fit->end == EXIT_CODE_DONE) {
        text_add(problem->fit->errors, "%.*s\n", (int)(length - sizeof(double)), answer + sizeof(double));
        problem->fit->end = EXIT_CODE_USAGE;
    }
    return problem->fit->end == EXIT_CODE_DONE;
}

static void lose_run(void *context, size_t job, int wait_status) {
    struct rate_problem *problem = context;
    text_add(problem->fit->errors, "the process that simulates `%s` failed with status %d\n",
             problem->runs.items[job].curve->name, wait_status);
    problem->fit->end = EXIT_CODE_INCOMPLETE;
}

static void simulate(struct rate_problem *problem) {
    if (problem->fit->end != EXIT_CODE_DONE) {
        return;
    }

    struct workers_order order = {.jobs = problem->runs.count,
                                  .workers = workers_default(),
                                  .context = problem,
                                  .run = simulate_run,
                                  .done = take_run,
                                  .lost = lose_run};
    enum workers_end end = workers_run(&order);
    if (end == WORKERS_INTERRUPTED) {
        problem->fit->end = EXIT_CODE_INTERRUPTED;
    } else if (end == WORKERS_NO_PROCESS) {
        lose_run(problem, 0, -1);
    }
}

void rate_fit_predict(struct rate_fit *fit, struct rate_curve *curve) {
    struct rate_problem problem = {.fit = fit};
    for (size_t i = 0; i < curve->points.count; i++) {
        vector_push(&problem.runs, ((struct rate_run){curve, &curve->points.items[i], RUN_MS}));
    }
    simulate(&problem);

    /* A collapsed point has too few commits, so it runs again for longer. */
    problem.runs.count = 0;
    for (size_t i = 0; i < curve->points.count; i++) {
        struct rate_point *point = &curve->points.items[i];
        double ms = fmin(PREDICTED_MAX_MS, ms_for(PREDICTED_COMMITS, point->simulated));
        if (ms > RUN_MS) {
            vector_push(&problem.runs, ((struct rate_run){curve, point, ms}));
        }
    }
    if (problem.runs.count > 0) {
        simulate(&problem);
    }
    vector_free(&problem.runs);
}

/* ---- Least squares ---- */

/* Simulates the points and computes their errors. `x` has the logarithm of the factor for each group of costs. */
static void find_errors(struct rate_problem *problem, const gsl_vector *x, gsl_vector *errors) {
    for (size_t i = 0; i < problem->groups.count; i++) {
        const struct rate_group *group = &problem->groups.items[i];
        double factor = exp(group->freedom * gsl_vector_get(x, i));
        problem->fit->us[group->cost] = problem->start_us[group->cost] * factor;
        problem->fit->us[group->partner] = problem->start_us[group->partner] * factor;

        /* After the errors of the runs, each group has one that pulls its factor towards 1. */
        gsl_vector_set(errors, problem->runs.count + i, problem->pull / group->freedom * gsl_vector_get(x, i));
    }

    simulate(problem);
    for (size_t i = 0; i < problem->runs.count; i++) {
        const struct rate_point *point = problem->runs.items[i].point;
        gsl_vector_set(errors, i, log(fmax(1, point->simulated) / fmax(1, point->measured)));
    }
}

/* Estimates how each error changes with each element of `x`, by moving that element by `difference`. */
static void find_slopes(struct rate_problem *problem, double difference, const gsl_vector *x, const gsl_vector *errors,
                        gsl_matrix *slopes) {
    gsl_vector *moved = gsl_vector_alloc(x->size);
    gsl_vector *column = gsl_vector_alloc(errors->size);
    for (size_t i = 0; i < x->size; i++) {
        gsl_vector_memcpy(moved, x);
        gsl_vector_set(moved, i, gsl_vector_get(x, i) + difference);
        find_errors(problem, moved, column);

        gsl_vector_sub(column, errors);
        gsl_vector_scale(column, 1 / difference);
        gsl_matrix_set_col(slopes, i, column);
    }
    gsl_vector_free(moved);
    gsl_vector_free(column);
}

/* Subtracts `step` from `x` if that lowers the errors, and then returns true. No element moves by more than 1. */
static bool try_step(struct rate_problem *problem, const gsl_vector *step, gsl_vector *x, gsl_vector *errors) {
    gsl_vector *trial = gsl_vector_alloc(x->size);
    for (size_t i = 0; i < x->size; i++) {
        double bounded = fmax(-1, fmin(1, gsl_vector_get(step, i)));
        gsl_vector_set(trial, i, gsl_vector_get(x, i) - bounded);
    }

    gsl_vector *trial_errors = gsl_vector_alloc(errors->size);
    find_errors(problem, trial, trial_errors);
    bool is_better = gsl_blas_dnrm2(trial_errors) < gsl_blas_dnrm2(errors);
    if (is_better) {
        gsl_vector_memcpy(x, trial);
        gsl_vector_memcpy(errors, trial_errors);
    }

    gsl_vector_free(trial);
    gsl_vector_free(trial_errors);
    return is_better;
}

/* Makes one step of Levenberg's method. GSL solves only the linear problem of the step. Its nonlinear solver is not
 * used, because simulations are noisy: the slopes must be measured over a wide `difference`, and the length of a
 * step must be limited. */
static void improve(struct rate_problem *problem, double difference, gsl_vector *x, gsl_vector *errors) {
    gsl_matrix *slopes = gsl_matrix_alloc(errors->size, x->size);
    gsl_multifit_linear_workspace *work = gsl_multifit_linear_alloc(errors->size, x->size);
    find_slopes(problem, difference, x, errors, slopes);
    gsl_multifit_linear_svd(slopes, work);

    /* More damping gives a shorter step. */
    static const double dampings[] = {.045, .17, .55};
    gsl_vector *step = gsl_vector_alloc(x->size);
    for (size_t i = 0; i < sizeof dampings / sizeof *dampings; i++) {
        double residual, length;
        gsl_multifit_linear_solve(dampings[i], slopes, errors, step, &residual, &length, work);
        if (try_step(problem, step, x, errors)) {
            break;
        }
    }

    gsl_vector_free(step);
    gsl_multifit_linear_free(work);
    gsl_matrix_free(slopes);
}

/* Fits the factors, and then frees the problem. */
static void solve(struct rate_problem *problem) {
    gsl_vector *x = gsl_vector_calloc(problem->groups.count);
    gsl_vector *errors = gsl_vector_alloc(problem->runs.count + x->size);
    memcpy(problem->start_us, problem->fit->us, sizeof problem->start_us);
    find_errors(problem, x, errors);
    for (int i = 0; i < ITERATIONS; i++) {
        double difference = i % 2 == 0 ? .3 : -.3;
        improve(problem, difference, x, errors);
    }

    /* The last trial may have been rejected, so set the costs and the simulated throughputs from `x` again. */
    find_errors(problem, x, errors);

    gsl_vector_free(x);
    gsl_vector_free(errors);
    vector_free(&problem->runs);
    vector_free(&problem->groups);
}

/* ---- The two steps ---- */

/* The time from one transaction's end to the next. */
static double cycle_us(struct rate_fit *fit, const struct rate_curve *curve, int clients) {
    double rate = rate_curve_at(curve, clients);
    if (rate < 1 && fit->end == EXIT_CODE_DONE) {
        text_add(fit->errors, "the fit needs at least one transaction a second from the curve `%s` with %d client%s\n",
                 curve->name, clients, text_plural((uint64_t)clients));
        fit->end = EXIT_CODE_BROKEN;
    }
    return 1e6 / fmax(1, rate);
}

#define PROBE_MESSAGES 3 /* BEGIN, the update, and COMMIT or ROLLBACK */

/* The CPU time of one message is at most its latency, and at most what all CPUs had for it in any run. */
static double guess_message_us(struct rate_fit *fit) {
    const struct rate_curve *ping = &fit->probes[RATE_PING];
    const struct rate_curve *cold = &fit->probes[RATE_COLD];
    double cpus = (double)fit->cpus.count;
    double us = cycle_us(fit, ping, 1);
    if (fit->clients_max == 0 || fit->clients_max >= 8) {
        us = fmin(us, cpus * cycle_us(fit, ping, 8));
    }
    for (size_t i = 0; i < cold->points.count; i++) {
        us = fmin(us, cpus * 1e6 / fmax(1, PROBE_MESSAGES * cold->points.items[i].measured));
    }
    return us;
}

/* Makes a first guess of the costs, in proportions that are typical of PostgreSQL and MySQL. */
static void guess_costs(struct rate_fit *fit) {
    const struct rate_curve *probes = fit->probes;
    /* The times of one client: SELECT 1, an update that commits, and an update that rolls back. */
    double ping = cycle_us(fit, &probes[RATE_PING], 1);
    double cold = cycle_us(fit, &probes[RATE_COLD], 1);
    double undo = cycle_us(fit, &probes[RATE_UNDO], 1);
    double message_us = guess_message_us(fit);

    double *us = fit->us;
    if (probes[RATE_PING].is_remote) {
        us[RATE_ROUND_TRIP] = ping - .7 * message_us;
    } else {
        us[RATE_CPU_CLIENT] = .3 * message_us;
    }
    us[RATE_CPU_MESSAGE] = .55 * message_us;
    us[RATE_CPU_WAKE] = .55 * message_us;
    us[RATE_WAKE] = .3 * message_us;
    us[RATE_CPU_MOVE] = message_us;
    us[RATE_CPU_RESUME] = message_us;
    us[RATE_CPU_ABORT] = .2 * message_us;
    us[RATE_CPU_CROWD] = .015 * message_us;
    us[RATE_CPU_WAITER] = .03 * message_us;
    us[RATE_CPU_SCAN] = .003 * message_us;
    us[RATE_CPU_ACCESS] = .04 * message_us;
    us[RATE_CPU_WRITE] = .2 * message_us;

    us[RATE_CPU_STATEMENT] = fmax(message_us, undo - PROBE_MESSAGES * ping);
    bool has_deadlock_probe = probes[RATE_CLASH].points.count > 0;
    us[RATE_DEADLOCK] = has_deadlock_probe ? 200 : 0;
    bool commits_wait_for_disk = cold > 1.5 * undo;
    us[RATE_LOG_FORCE] = commits_wait_for_disk ? cold - undo : 0;
    double oversleep = cycle_us(fit, &probes[RATE_NAP], 1) - cold - RATE_NAP_US;
    us[RATE_OVERSLEEP] = fmin(300, fmax(0, oversleep));
}

/* Adds a group of costs that the fit scales together. Scaling cannot change a cost of 0, so it needs no factor. */
static void add_group(struct rate_problem *problem, enum rate_cost cost, enum rate_cost partner) {
    if (problem->fit->us[cost] > 0) {
        vector_push(&problem->groups, ((struct rate_group){.cost = cost, .partner = partner, .freedom = 1}));
    }
}

/* A cost that is scaled alone is its own partner. */
static void add_single(struct rate_problem *problem, enum rate_cost cost) { add_group(problem, cost, cost); }

void rate_fit_server(struct rate_fit *fit) {
    static const enum rate_cost single_costs[] = {RATE_CPU_STATEMENT, RATE_CPU_CROWD, RATE_CPU_WAKE, RATE_CPU_WAITER,
                                                  RATE_CPU_RESUME,    RATE_CPU_MOVE,  RATE_DEADLOCK, RATE_LOG_FORCE};
    static const enum rate_kind curves[] = {RATE_PING, RATE_COLD, RATE_HOT, RATE_NAP, RATE_CLASH};

    bool lacks_stated_cpus = fit->cpus.count == 0;
    if (lacks_stated_cpus) {
        cycle_us(fit, &fit->probes[RATE_BURN], 1); /* fails if the probe that counts them never commits */
        fit->cpus = rate_cpus_count(fit->probes);
    }
    guess_costs(fit);

    /* The pull keeps a cost near its guess if no measurement calls for a change. */
    struct rate_problem problem = {.fit = fit, .pull = .1};
    add_group(&problem, RATE_CPU_MESSAGE, RATE_CPU_CLIENT);
    add_group(&problem, RATE_WAKE, RATE_ROUND_TRIP);
    for (size_t i = 0; i < sizeof single_costs / sizeof *single_costs; i++) {
        add_single(&problem, single_costs[i]);
    }

    for (size_t i = 0; i < sizeof curves / sizeof *curves; i++) {
        add_curve(&problem, &fit->probes[curves[i]]);
    }
    solve(&problem);
}

/* Gives the curve this plan for small tables. Returns how far its simulation then is from the measurements. */
static double try_plan(struct rate_fit *fit, struct rate_curve *curve, enum sql_small_tables plan) {
    struct sql_load_options *options = curve->setting.workload_options;
    options->small_tables = (int)plan;
    rate_fit_predict(fit, curve);

    double distance = 0;
    for (size_t i = 0; i < curve->points.count; i++) {
        const struct rate_point *point = &curve->points.items[i];
        distance += fabs(log(fmax(1, point->simulated) / fmax(1, point->measured)));
    }
    return distance;
}

/* Under the wrong plan, the fit would explain the aborts of the server's scans by CPU time. */
static void take_plan_of_server(struct rate_fit *fit, struct rate_curve *curve) {
    double with_index = try_plan(fit, curve, SQL_SMALL_TABLES_INDEX);
    double with_scan = try_plan(fit, curve, SQL_SMALL_TABLES_SCAN);
    if (with_index <= with_scan) {
        struct sql_load_options *options = curve->setting.workload_options;
        options->small_tables = SQL_SMALL_TABLES_INDEX;
    }
}

void rate_fit_workload(struct rate_fit *fit, struct rate_curve *curve) {
    cycle_us(fit, curve, 1); /* fails if the SQL never commits */
    if (experiment_facts(curve->experiment)->has_both_plans) {
        take_plan_of_server(fit, curve);
    }

    struct rate_problem problem = {.fit = fit, .pull = .3};
    add_single(&problem, RATE_CPU_STATEMENT);
    add_single(&problem, RATE_CPU_CROWD);
    add_group(&problem, RATE_CPU_WAKE, RATE_CPU_WAITER);
    add_group(&problem, RATE_WAKE, RATE_ROUND_TRIP);
    add_single(&problem, RATE_LOG_FORCE);
    add_group(&problem, RATE_CPU_ACCESS, RATE_CPU_WRITE);

    /* No probe shows how wide the user's rows are, or what a scan computes for each. */
    struct rate_group rows = {.cost = RATE_CPU_SCAN, .partner = RATE_CPU_SCAN, .freedom = 3};
    vector_push(&problem.groups, rows);

    add_curve(&problem, curve);
    solve(&problem);
}
