/* calibration_config.c - writes the config, with the costs of the calibration. */
#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "sim/capacity/calibration/pgbench/calibration.h"

const char *calibration_algorithm(const struct calibration *calibration) {
    switch (calibration->level) {
    case LEVEL_SER: return "postgres-ser";
    case LEVEL_RR: return "postgres-rr";
    default: return "postgres-rc";
    }
}

static void write_comments(const struct calibration *calibration, const struct calibration_group *group,
                           struct text *out) {
    text_add(out,
             "; Written by ccsim calibrate. How do throughput and response time depend on the number of clients?\n"
             "; One client got %.2f transactions a second.\n; This config %s.\n",
             1e3 / group->cycle_ms, text_string(&calibration->sentence));
    for (const char *line = text_string(&calibration->notes); *line != '\0'; line += strcspn(line, "\n") + 1) {
        text_add(out, "; %.*s\n", (int)strcspn(line, "\n"), line);
    }
}

static void write_costs(const struct calibration *calibration, const struct calibration_group *group,
                        struct text *out) {
    char cost[CALIBRATION_COST_BYTES];
    text_add(out, "round_trip   = %s\n", calibration_format_cost(cost, calibration->trip_ms, group->spread));
    text_add(out, "log_force    = %s\n", calibration_format_cost(cost, calibration->force_ms, group->spread));
    text_add(out, "cpu_waiter   = %s ; ", calibration_format_cost(cost, calibration->waiter_ms, group->spread));
    if (calibration->waiter_fitted) {
        text_add(out, "fitted to %" PRId64 " clients\n", calibration->many.clients);
    } else {
        text_add(out, "typical of PostgreSQL, not measured\n");
    }
}

static void write_cpu_costs(const struct calibration *calibration, const struct calibration_group *group,
                            struct text *out) {
    static const char typical[] = " ; typical of PostgreSQL, scaled by SELECT 1";
    const struct cpu_costs *costs = &calibration->costs;
    char cost[CALIBRATION_COST_BYTES];
    text_add(out, "round_trip   = %s\n", calibration_format_cost(cost, costs->trip_ms, group->spread));
    text_add(out, "log_force    = %s\n", calibration_format_cost(cost, costs->force_ms, group->spread));
    text_add(out, "statement    = %s\n", calibration_format_cost(cost, costs->statement_ms, group->spread));
    text_add(out, "cpu_message  = %s\n", calibration_format_cost(cost, costs->cpu_message_ms, group->spread));
    text_add(out, "cpu_statement = %s\n", calibration_format_cost(cost, costs->cpu_statement_ms, group->spread));

    text_add(out, "cpu_crowd    = %.3fus%s\n", 1e3 * costs->cpu_crowd_ms,
             calibration_has_many_run(calibration) ? " ; fitted" : typical);
    text_add(out, "cpu_hop      = %.3fus%s\n", 1e3 * costs->cpu_hop_ms, typical);
    text_add(out, "cpu_abort    = %s%s\n", calibration_format_cost(cost, costs->cpu_abort_ms, group->spread), typical);
    text_add(out, "cpu_wake     = %s%s\n", calibration_format_cost(cost, costs->cpu_wake_ms, group->spread), typical);
    text_add(out, "wake         = 1us ; cpu_wake replaces the engine's default\n");
}

static int64_t clients_max(const struct calibration *calibration) {
    int64_t max = MAX(calibration->many.clients, 1);
    for (size_t i = 0; i < calibration->tests.count; i++) {
        max = MAX(max, calibration->tests.items[i].clients);
    }
    for (size_t i = 0; i < calibration->loaded.count; i++) {
        max = MAX(max, calibration->loaded.items[i].clients);
    }
    return max;
}

/* If commits queue at one log device, 8 clients form two alternating groups, and commit 4 times as much as one client.
 * If commits do not queue, they commit 8 times as much. */
static void write_log(const struct calibration *calibration, struct text *out) {
    double gain = calibration->commit_gain;
    if (gain > 6) {
        text_add(out, "log_devices  = unlimited ; the commits of 8 clients did not delay each other\n");
    } else if (!calibration_models_cpu(calibration) || calibration->costs.force_ms > 0) {
        bool commits_one_by_one = gain > 0 && gain <= 1.3;
        text_add(out, "log_devices  = 1\nlog_group    = %s\n", commits_one_by_one ? "no" : "yes");
    }
}

/* Ends the section [experiment], which the caller has opened, and adds the sections from [system] to [restart]. */
static void write_system(const struct calibration *calibration, const struct calibration_group *group,
                         struct text *out) {
    char cost[CALIBRATION_COST_BYTES];
    if (calibration_models_cpu(calibration)) {
        text_add(out, "measured_cpus = %" PRId64 "\n", calibration->cpus);
        text_add(out, "\n[system]\ncpus         = %" PRId64 "\nkeeps_cpu    = yes\n", calibration->cpus);
    } else {
        text_add(out, "\n[system]\ncpus         = unlimited ; pgbench does not measure CPU time\n");
    }
    text_add(out, "start_within = %.0fms\n", ceil(group->cycle_ms));
    double think_spread = calibration_models_cpu(calibration) ? CALIBRATION_SLEEP_SPREAD : group->spread;
    text_add(out, "think_time   = %s\n", calibration_format_cost(cost, group->think_ms, think_spread));
    write_log(calibration, out);

    text_add(out, "\n[cost]\ncpu_access   = 0\n");
    if (calibration_models_cpu(calibration)) {
        write_cpu_costs(calibration, group, out);
    } else {
        write_costs(calibration, group, out);
    }

    int64_t tries =
        calibration_has_many_run(calibration) ? calibration->many.tries : calibration->one_client_runs.items[0].tries;
    bool limits_tries = tries > 0;
    if (limits_tries) {
        text_add(out,
                 "\n[restart]\nmax_attempts = %" PRId64
                 " ; pgbench's --max-tries. Raise it if your application retries\n",
                 tries);
    }
}

void calibration_write(struct calibration *calibration, const struct calibration_group *group, struct text *out) {
    /* A run lasts 20 s. It is made longer or shorter if one client would not complete 200 to 5000 transactions in
     * it. */
    double min_s = .2 * group->cycle_ms; /* 200 cycles */
    double max_s = 5 * group->cycle_ms;  /* 5000 cycles */
    double seconds = ceil(fmax(min_s, fmin(20, max_s)));

    write_comments(calibration, group, out);
    text_add(out, "\n[experiment]\nalgorithm    = %s\nwarmup       = %gs\nduration     = %.0fs\ncertify      = no\n",
             calibration_algorithm(calibration), seconds / 10, seconds);
    text_add(out, "price_error  = %d%%\n", calibration->margin_percent);
    text_add(out, "measured_clients = %" PRId64 "\n", clients_max(calibration));

    write_system(calibration, group, out);
    if (calibration->deadlock_ms > 0) {
        text_add(out, "\n[%s]\ndetect       = after(%" PRId64 "ms) ; the server's deadlock_timeout\n",
                 calibration_algorithm(calibration), calibration->deadlock_ms);
    }

    text_add(out, "\n[sweep]\nsystem.terminals = 1 2 4 8 16\n"
                  "\n[figure throughput]\nx = system.terminals\ny = throughput_tps\n"
                  "\n[figure response]\nx = system.terminals\ny = response_p95_ms\n");
    calibration_write_sql(calibration, group->first, group->count, out);
}
