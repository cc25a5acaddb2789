#include "sim/servers/measure/server_fit.h"

#include <inttypes.h>
#include <math.h>

#include "sim/experiments/config/catalog.h"
#include "sim/experiments/csv/median.h"
#include "sim/experiments/preload/preload.h"
#include "sim/system/workers.h"

/* A delay shows in the response time of one client. CPU time shows in the throughput of a row that is always locked. */
static const struct fit_method {
    const char *sentence;
    int64_t clients_min, clients_max;
    int64_t low_ns, high_ns; /* two trial values, around those of usual servers */
} methods[] = {
    [FIT_COST_ROUND_TRIP] = {"The simulated round trip was fitted to the points with one client.", 1, 1, 50000, 200000},
    [FIT_COST_CPU_ACCESS] = {"The simulated CPU time of a row was fitted to the points without aborts, with 16 to 64 "
                             "clients.",
                             16, 64, 4000, 16000},
};

const char *server_fit_sentence(enum fit_cost cost) { return methods[cost].sentence; }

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

/* Without aborts, the time of a commit is a straight line in the cost. Two simulations give that line. */
static double find_cost_ns(const struct experiment *model, struct results *measured, bool is_confined,
                           uint64_t rounds) {
    enum fit_cost cost = experiment_facts(model)->fit_cost;
    const struct fit_method *method = &methods[cost];
    double real_ms = 0, low_ms = 0, high_ms = 0;
    for (size_t i = 0; i < experiment_facts(model)->points; i++) {
        struct point point;
        experiment_point(model, i, &point);
        if (!is_confined) {
            point.spec.system.cpus = workers_default();
        }
        if (has_suitable_clients(cost, &point.spec) && measured_median(measured, i, "abort_rate") == 0) {
            real_ms += measured_ms(cost, measured, i);
            low_ms += simulated_ms(cost, point.spec, method->low_ns, rounds);
            high_ms += simulated_ms(cost, point.spec, method->high_ns, rounds);
        }
        point_free(&point);
    }

    if (!(high_ms > low_ms)) {
        return (double)NAN;
    }
    double share = (real_ms - low_ms) / (high_ms - low_ms);
    return (double)method->low_ns + share * (double)(method->high_ns - method->low_ns);
}

bool server_fit_add_config(const struct experiment *model, struct results *measured, bool is_confined,
                           struct text *config) {
    const struct experiment_facts *facts = experiment_facts(model);
    uint64_t rounds = (measured->finished + facts->points - 1) / facts->points;
    double cost_ns = find_cost_ns(model, measured, is_confined, rounds);
    if (!isfinite(cost_ns)) {
        return false;
    }

    const struct fit_method *method = &methods[facts->fit_cost];
    text_add(config, "; %s\n; This is no calibration. Do not plan with these costs.\n\n", method->sentence);
    /* Simulated runs are cheap, so the lines get twice as many as the points. */
    text_add(config, "[experiment]\nreplications = %" PRIu64 "\n\n", 2 * rounds);
    if (!is_confined) {
        text_add(config, "[system]\ncpus = %d\n\n", workers_default());
    }
    text_add(config, "[cost]\n%s = %.0fns\n", fit_cost_keys[facts->fit_cost], fmax(cost_ns, 0));
    return true;
}
