#include "sim/servers/measure/server_fit.h"

#include <gsl/gsl_errno.h>
#include <gsl/gsl_roots.h>
#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#include "sim/experiments/config/catalog.h"
#include "sim/experiments/csv/median.h"
#include "sim/experiments/preload/preload.h"
#include "sim/system/workers.h"

#define TOLERANCE     0.01 /* of the fitted cost */
#define FAILED_FROM   0.1  /* the remaining error of the response time */
#define COST_LIMIT_NS 1e9
enum { STEPS_MAX = 12 };

/* A delay shows in the response time of one client. CPU time shows best where clients queue for a row. */
static const struct fit_method {
    const char *words;
    int64_t clients_min, clients_max;
    double usual_ns; /* the first trial value */
} methods[] = {
    [FIT_COST_ROUND_TRIP] = {"round trip", 1, 1, 200000},
    [FIT_COST_CPU_ACCESS] = {"CPU time of a row", 16, 64, 4000},
};

static bool has_suitable_clients(enum fit_cost cost, const struct run_spec *spec) {
    int64_t clients = spec->system.terminals;
    return clients >= methods[cost].clients_min && clients <= methods[cost].clients_max;
}

bool server_fit_is_possible(const struct experiment *experiment) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    if (facts->fit_cost == FIT_COST_NONE || facts->is_over_time) {
        return false;
    }

    bool is_possible = false;
    for (size_t i = 0; i < facts->points && !is_possible; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        is_possible = has_suitable_clients(facts->fit_cost, &point.spec);
        point_free(&point);
    }
    return is_possible;
}

static double measured_median(struct results *measured, size_t point, const char *metric) {
    char **rows = mem_new(measured->jobs / measured->points, sizeof *rows);
    size_t count = results_rows_of_point(measured, OUTCOME_RUNS, point, rows);
    struct csv runs = results_split(measured->experiment, results_table_headers[OUTCOME_RUNS], rows, count);
    double median = median_of_column(&runs.cells, metric);

    csv_free(&runs);
    for (size_t i = 0; i < count; i++) {
        mem_free(rows[i]);
    }
    mem_free(rows);
    return median;
}

struct fit_point {
    struct point point;
    double measured_ms; /* the mean response time */
};

/* The points to which the cost is fitted. */
struct fit_points {
    enum fit_cost cost;
    uint64_t rounds;
    VECTOR(struct fit_point) all;
    int64_t clients_min, clients_max;
};

static struct fit_points collect_points(const struct experiment *model, struct results *measured, bool is_confined) {
    struct fit_points points = {
        .cost = experiment_facts(model)->fit_cost, .rounds = results_rounds(measured), .clients_min = INT64_MAX};
    for (size_t i = 0; i < experiment_facts(model)->points; i++) {
        struct fit_point fitted = {.measured_ms = measured_median(measured, i, "response_mean_ms")};
        experiment_point(model, i, &fitted.point);
        struct system_settings *system = &fitted.point.spec.system;
        bool is_suitable = has_suitable_clients(points.cost, &fitted.point.spec) && fitted.measured_ms > 0 &&
                           measured_median(measured, i, "abort_rate") == 0;
        if (!is_suitable) {
            point_free(&fitted.point);
            continue;
        }

        if (!is_confined) {
            system->cpus = workers_default();
        }
        points.clients_min = MIN(points.clients_min, system->terminals);
        points.clients_max = MAX(points.clients_max, system->terminals);
        vector_push(&points.all, fitted);
    }
    return points;
}

static void free_points(struct fit_points *points) {
    for (size_t i = 0; i < points->all.count; i++) {
        point_free(&points->all.items[i].point);
    }
    vector_free(&points->all);
}

/* Returns the mean response time. The replications draw the same pauses as the measured rounds. */
static double simulated_ms(const struct fit_points *points, struct run_spec spec, double cost_ns) {
    if (points->cost == FIT_COST_ROUND_TRIP) {
        spec.cost.round_trip = distribution_constant(llround(cost_ns));
    } else {
        spec.cost.cpu_access = distribution_constant(llround(cost_ns));
    }
    spec.certify = false;

    double total_ns = 0, commits = 0;
    for (spec.replication = 1; spec.replication <= points->rounds; spec.replication++) {
        struct run_result result;
        preload_simulate(&spec, &result);
        total_ns += result.response_sum_ns;
        commits += (double)result.commits;
        run_result_free(&result);
    }
    if (commits == 0) { /* a transaction outlasts the run */
        return (double)(spec.warmup_ns + spec.duration_ns) / 1e6;
    }
    return total_ns / 1e6 / commits;
}

/* Returns the mean share by which the simulated response times exceed the measured ones. */
static double excess_at(double cost_ns, void *context) {
    const struct fit_points *points = context;
    double sum = 0;
    for (size_t i = 0; i < points->all.count; i++) {
        const struct fit_point *fitted = &points->all.items[i];
        sum += simulated_ms(points, fitted->point.spec, cost_ns) / fitted->measured_ms - 1;
    }
    return sum / (double)points->all.count;
}

/* The response time bends where a queue begins, so no straight line through two trial values finds the cost. */
static double find_cost_ns(struct fit_points *points) {
    if (excess_at(0, points) >= 0) {
        return 0;
    }
    double high_ns = methods[points->cost].usual_ns;
    while (excess_at(high_ns, points) < 0) {
        if (high_ns > COST_LIMIT_NS) {
            return high_ns;
        }
        high_ns *= 2;
    }

    gsl_function function = {excess_at, points};
    gsl_root_fsolver *solver = gsl_root_fsolver_alloc(gsl_root_fsolver_brent);
    gsl_root_fsolver_set(solver, &function, 0, high_ns);
    for (int step = 0; step < STEPS_MAX; step++) {
        gsl_root_fsolver_iterate(solver);
        double low_ns = gsl_root_fsolver_x_lower(solver);
        if (gsl_root_test_interval(low_ns, gsl_root_fsolver_x_upper(solver), 1, TOLERANCE) == GSL_SUCCESS) {
            break;
        }
    }
    double cost_ns = gsl_root_fsolver_root(solver);
    gsl_root_fsolver_free(solver);
    return cost_ns;
}

static void add_clients(const struct fit_points *points, struct text *out) {
    if (points->clients_max == 1) {
        text_add(out, "with one client");
    } else if (points->clients_min == points->clients_max) {
        text_add(out, "without aborts, with %" PRId64 " clients", points->clients_max);
    } else {
        text_add(out, "without aborts, with %" PRId64 " to %" PRId64 " clients", points->clients_min,
                 points->clients_max);
    }
}

void server_fit(const struct experiment *model, struct results *measured, bool is_confined, struct text *config,
                struct text *sentence) {
    struct fit_points points = collect_points(model, measured, is_confined);
    if (points.all.count == 0) {
        text_add(sentence, "The simulated costs are assumed, because no point was suitable for a fit.");
        return;
    }

    const char *words = methods[points.cost].words;
    double cost_ns = find_cost_ns(&points);
    if (fabs(excess_at(cost_ns, &points)) > FAILED_FROM) {
        text_add(sentence, "The fit failed: no %s lets the simulation match the points ", words);
    } else {
        text_add(sentence, "The simulated %s was fitted to the points ", words);
    }
    add_clients(&points, sentence);
    text_add(sentence, ".");

    text_add(config, "; %s\n; This is no calibration. Do not plan with these costs.\n\n", sentence->bytes);
    if (!is_confined) {
        text_add(config, "[system]\ncpus = %d\n\n", workers_default());
    }
    text_add(config, "[cost]\n%s = %.0fns\n", fit_cost_keys[points.cost], cost_ns);
    free_points(&points);
}
