#include "sim/servers/measure/server_fit.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#include "sim/experiments/config/catalog.h"
#include "sim/experiments/csv/median.h"
#include "sim/experiments/preload/preload.h"
#include "sim/system/workers.h"

/* A delay shows in the response time of one client. CPU time shows in the throughput of a row that is always locked. */
static const struct fit_method {
    const char *words;
    int64_t clients_min, clients_max;
    int64_t low_ns, high_ns; /* two trial values, around those of usual servers */
} methods[] = {
    [FIT_COST_ROUND_TRIP] = {"round trip", 1, 1, 50000, 200000},
    [FIT_COST_CPU_ACCESS] = {"CPU time of a row", 16, 64, 4000, 16000},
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

/* Returns the time of one commit, in the form that reveals the cost. */
static double measured_ms(enum fit_cost cost, struct results *measured, size_t point) {
    if (cost == FIT_COST_ROUND_TRIP) {
        return measured_median(measured, point, "response_mean_ms");
    }
    return 1e3 / measured_median(measured, point, "throughput_tps");
}

/* Like measured_ms. The replications draw the same pauses as the measured rounds. */
static double simulated_ms(enum fit_cost cost, struct run_spec spec, int64_t cost_ns, uint64_t rounds) {
    if (cost == FIT_COST_ROUND_TRIP) {
        spec.cost.round_trip = distribution_constant(cost_ns);
    } else {
        spec.cost.cpu_access = distribution_constant(cost_ns);
    }
    spec.certify = false;

    double total_ns = 0, commits = 0;
    for (spec.replication = 1; spec.replication <= rounds; spec.replication++) {
        struct run_result result;
        preload_simulate(&spec, &result);
        total_ns += cost == FIT_COST_ROUND_TRIP ? result.response_sum_ns : (double)spec.duration_ns;
        commits += (double)result.commits;
        run_result_free(&result);
    }
    return total_ns / 1e6 / commits;
}

/* The points to which the cost is fitted. The times are sums over these points. */
struct fit_points {
    double measured_ms, low_ms, high_ms;
    int64_t clients_min, clients_max;
};

static struct fit_points collect_points(const struct experiment *model, struct results *measured, bool is_confined) {
    enum fit_cost cost = experiment_facts(model)->fit_cost;
    uint64_t rounds = results_rounds(measured);
    struct fit_points points = {.clients_min = INT64_MAX};
    for (size_t i = 0; i < experiment_facts(model)->points; i++) {
        struct point point;
        experiment_point(model, i, &point);
        if (!is_confined) {
            point.spec.system.cpus = workers_default();
        }
        if (has_suitable_clients(cost, &point.spec) && measured_median(measured, i, "abort_rate") == 0) {
            points.measured_ms += measured_ms(cost, measured, i);
            points.low_ms += simulated_ms(cost, point.spec, methods[cost].low_ns, rounds);
            points.high_ms += simulated_ms(cost, point.spec, methods[cost].high_ns, rounds);
            points.clients_min = MIN(points.clients_min, point.spec.system.terminals);
            points.clients_max = MAX(points.clients_max, point.spec.system.terminals);
        }
        point_free(&point);
    }
    return points;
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
    enum fit_cost cost = experiment_facts(model)->fit_cost;
    const struct fit_method *method = &methods[cost];
    struct fit_points points = collect_points(model, measured, is_confined);

    /* Without aborts, the time of a commit is a straight line in the cost. The two trial values give that line. */
    double ms_per_ns = (points.high_ms - points.low_ms) / (double)(method->high_ns - method->low_ns);
    double cost_ns = (double)method->low_ns + (points.measured_ms - points.low_ms) / ms_per_ns;
    if (ms_per_ns <= 0 || !isfinite(cost_ns)) {
        text_add(sentence, "The simulated costs are assumed, because no point was suitable for a fit.");
        return;
    }

    const double excess_share_max = 0.1;
    double excess_ms = -cost_ns * ms_per_ns; /* what remains if the cost is 0 */
    if (excess_ms > excess_share_max * points.measured_ms) {
        text_add(sentence, "The fit failed: even with a %s of 0, the simulation is slower than the points ",
                 method->words);
    } else {
        text_add(sentence, "The simulated %s was fitted to the points ", method->words);
    }
    add_clients(&points, sentence);
    text_add(sentence, ".");

    text_add(config, "; %s\n; This is no calibration. Do not plan with these costs.\n\n", sentence->bytes);
    if (!is_confined) {
        text_add(config, "[system]\ncpus = %d\n\n", workers_default());
    }
    text_add(config, "[cost]\n%s = %.0fns\n", fit_cost_keys[cost], fmax(cost_ns, 0));
}
