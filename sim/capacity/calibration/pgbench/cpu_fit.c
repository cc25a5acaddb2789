#include "sim/capacity/calibration/pgbench/cpu_fit.h"

#include <math.h>

enum { ROUNDS = 2, BISECTIONS = 6 };

/* Costs as multiples of the CPU time of SELECT 1. hop_units comes from reads of a row with up to 1,500 old versions.
 * The others were fitted to PostgreSQL 18 on one CPU (docs/reference/accuracy.md). */
static const double wake_units = .8, crowd_units = .028, hop_units = .002, abort_units = 2;
static const double crowd_max_units = .16;
static const double saturated = .9; /* from this busy share on, the CPUs limit the throughput */

double cpu_run_time_ms(const struct cpu_run *run, int64_t cpus) { return 1e3 * run->busy * (double)cpus / run->tps; }

/* One client's time outside of pauses. */
static double active_ms(const struct cpu_script *script) { return 1e3 / script->one.tps - script->pause_ms; }

/* Sets the first guess of the fit. The time in which one client uses no CPU counts as round trips. If it is clearly
 * more than the round trips can explain, the excess counts as waiting at the server. */
static void start(const struct cpu_fit *fit, struct cpu_script *script) {
    double idle_ms = fmax(0, active_ms(script) - cpu_run_time_ms(&script->one, fit->cpus));
    double excess_ms = idle_ms - script->messages * fmax(0, script->plain_ms - fit->unit_ms);
    script->cpu_ms = cpu_run_time_ms(&script->loaded, fit->cpus);
    script->waits_ms = excess_ms > fmax(fit->unit_ms, .1 * active_ms(script)) ? excess_ms : 0;
    script->trips_ms = idle_ms - script->waits_ms;
}

/* The CPU time is divided among the messages by their latencies. */
static double cheapest_message_ms(const struct cpu_fit *fit, const struct cpu_script *script) {
    double share =
        (script->fastest_ms - script->trips_ms / script->messages) / cpu_run_time_ms(&script->one, fit->cpus);
    return script->cpu_ms * fmin(1 / script->messages, fmax(0, share));
}

/* A config has one cost for each kind of work, so several scripts get their mean. `crowd` and the constants *_units
 * are multiples of fit->unit_ms, the CPU time of SELECT 1. */
static struct cpu_costs costs_of(const struct cpu_fit *fit, size_t first, size_t count, double crowd) {
    struct cpu_script sum = {0};
    double message_ms = fit->unit_ms;
    double forces_ms = 0;
    for (size_t i = first; i < first + count; i++) {
        const struct cpu_script *script = &fit->scripts[i];
        double weight = count > 1 ? script->weight : 1;
        if (weight > 0) {
            message_ms = fmin(message_ms, cheapest_message_ms(fit, script));
        }

        sum.messages += weight * script->messages;
        sum.statements += weight * script->statements;
        sum.forces += weight * script->forces;
        sum.cpu_ms += weight * script->cpu_ms;
        sum.trips_ms += weight * script->trips_ms;
        sum.waits_ms += weight * script->waits_ms;

        /* The log flushes explain a part of the waiting, and the statements get the rest. */
        if (script->forces > 0) {
            double force_ms = fmax(0, script->forcing_ms - script->plain_ms);
            forces_ms += weight * fmin(script->waits_ms, script->forces * force_ms);
        }
    }

    struct cpu_costs costs = {.trip_ms = sum.trips_ms / sum.messages,
                              .force_ms = sum.forces > 0 ? forces_ms / sum.forces : 0,
                              .statement_ms = (sum.waits_ms - forces_ms) / sum.statements,
                              .cpu_message_ms = message_ms,
                              .cpu_statement_ms = fmax(0, sum.cpu_ms - message_ms * sum.messages) / sum.statements,
                              .cpu_wake_ms = wake_units * fit->unit_ms,
                              .cpu_abort_ms = abort_units * fit->unit_ms};
    /* The scans of a queue pass dead index entries, which cost far less than hops to old versions. */
    if (!fit->is_queue) {
        costs.cpu_hop_ms = hop_units * fit->unit_ms;
    }

    /* Divide by the CPUs, because only the transactions on the same CPU slow a transaction down. */
    costs.cpu_crowd_ms = crowd * fit->unit_ms / (double)fit->cpus;
    return costs;
}

/* Simulates one script alone and under load, and corrects its times towards the measurements. */
static void improve(const struct cpu_fit *fit, size_t index, double crowd) {
    struct cpu_script *script = &fit->scripts[index];
    enum { ONE_SCRIPT = 1, ONE_CLIENT = 1 };
    struct cpu_costs costs = costs_of(fit, index, ONE_SCRIPT, crowd);
    struct cpu_run one = fit->simulate(fit->context, &costs, index, ONE_SCRIPT, ONE_CLIENT);
    struct cpu_run loaded = fit->simulate(fit->context, &costs, index, ONE_SCRIPT, script->loaded.clients);
    bool has_results = one.tps > 0 && loaded.tps > 0;
    if (!has_results) {
        return;
    }

    /* The run under load corrects the CPU time. `script->loaded` is measured, and `loaded` is simulated. If both
     * saturate the CPUs, the CPU time is inversely proportional to the throughput. */
    double factor;
    if (script->loaded.busy >= saturated && loaded.busy >= saturated) {
        factor = loaded.tps / script->loaded.tps;
    } else {
        factor = cpu_run_time_ms(&script->loaded, fit->cpus) / cpu_run_time_ms(&loaded, fit->cpus);
    }
    double added_cpu_ms = (factor - 1) * script->cpu_ms;
    script->cpu_ms *= factor;

    /* With one client, the measured and the simulated transaction may still differ in length. That gap is time
     * without a CPU. It goes into the waits at the server if there are any, or else into the round trips. */
    double gap_ms = 1e3 / script->one.tps - 1e3 / one.tps - added_cpu_ms;
    if (script->waits_ms > 0) {
        script->waits_ms = fmax(0, script->waits_ms + gap_ms);
    } else {
        script->trips_ms = fmax(0, script->trips_ms + gap_ms);
    }
}

static struct cpu_costs fit_with(const struct cpu_fit *fit, double crowd) {
    for (size_t i = 0; i < fit->count; i++) {
        start(fit, &fit->scripts[i]);
        for (int round = 0; round < ROUNDS; round++) {
            improve(fit, i, crowd);
        }
    }
    return costs_of(fit, 0, fit->count, crowd);
}

struct cpu_costs cpu_fit_costs(const struct cpu_fit *fit) {
    if (fit->crowded.clients == 0) {
        return fit_with(fit, crowd_units);
    }

    double low = 0, high = crowd_max_units;
    for (int i = 0; i < BISECTIONS; i++) {
        double middle = (low + high) / 2;
        struct cpu_costs costs = fit_with(fit, middle);
        if (fit->simulate(fit->context, &costs, 0, fit->count, fit->crowded.clients).tps > fit->crowded.tps) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return fit_with(fit, (low + high) / 2);
}
