/* calibration_config.c - divides the measured latencies into costs, and writes the config.
 *
 * The round trip and the log flush are common to all scripts, so each is the smallest time that was measured for it.
 * The rest of a latency becomes the cost of its statement. The costs of a script therefore add up to its latencies. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/calibration.h"

enum { COST_BYTES = 64 };

/* pgbench's latencies omit its own work between commands. This much missing time can be attributed to that work. */
static const double overhead_max_ms = .05;
static const double sleep_spread = .03, overrun_spread_max = 2;

static char *format_cost(char *buffer, double mean_ms, double spread) {
    if (mean_ms < 1e-4) {
        snprintf(buffer, COST_BYTES, "0");
    } else {
        snprintf(buffer, COST_BYTES, "lognormal(%.5g%s, %.3f)", mean_ms < 1 ? 1e3 * mean_ms : mean_ms,
                 mean_ms < 1 ? "us" : "ms", spread);
    }
    return buffer;
}

/* Whether the simulator flushes the log at this command. A transaction that has only locked rows needs no flush. */
static bool forces_log(const struct pgbench_script *script, size_t index) {
    const struct pgbench_command *commands = script->commands.items;
    if (commands[index].statement->command != SQL_COMMIT) {
        return !commands[index].inside && commands[index].changes_rows;
    }
    while (index > 0 && commands[index].statement->command != SQL_BEGIN && !commands[index].changes_rows) {
        index--;
    }
    return commands[index].changes_rows;
}

/* Whether the simulator charges CPU time for the command. */
static bool is_message(const struct pgbench_command *command) {
    enum sql_command kind = command->statement->command;
    return command->has_table || kind == SQL_BEGIN || kind == SQL_COMMIT || kind == SQL_ROLLBACK;
}

/* pgbench reports 0 for a command in a branch that never ran. */
static bool was_sent(const struct pgbench_command *command, double latency_ms) {
    return pgbench_is_sql(command) && latency_ms > 0;
}

static double asleep_ms(const struct pgbench_command *command, double latency_ms) {
    return isnan(command->sleep_ms) ? latency_ms : command->sleep_ms;
}

static void set_common_costs(struct calibration *calibration) {
    double plain_ms = calibration->ping_ms > 0 ? calibration->ping_ms : INFINITY, forcing_ms = INFINITY;
    for (size_t s = 0; s < calibration->scripts.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        for (size_t i = 0; i < script->commands.count; i++) {
            double latency_ms = calibration->scripts.items[s].timing->latencies.items[i].mean_ms;
            if (was_sent(&script->commands.items[i], latency_ms) && script->commands.items[i].sleep_ms == 0) {
                double *min = forces_log(script, i) ? &forcing_ms : &plain_ms;
                *min = fmin(*min, latency_ms);
            }
        }
    }
    /* Some disks answer more slowly after a pause. Commits queue only when the disk is busy, so use its latency in
     * that state. */
    if (calibration->busy_commit_ms > 0) {
        forcing_ms = fmin(forcing_ms, calibration->busy_commit_ms);
    }
    /* If every statement flushes the log, the round trip cannot be told apart, and is set to 0. Its time then counts
     * as time with locks held, which errs on the side of less capacity. */
    calibration->trip_ms = isinf(plain_ms) ? 0 : fmin(plain_ms, forcing_ms);
    calibration->force_ms = isinf(forcing_ms) ? 0 : forcing_ms - calibration->trip_ms;
}

/* If the config has CPU times, a statement gets its costs from [cost] and needs no comment. The cost of a sleep is
 * the time by which it lasted longer than requested. */
void calibration_add_cost(const struct calibration *calibration, size_t script, size_t index, struct text *out) {
    const struct pgbench_script *source = &calibration->sources.items[script];
    const struct pgbench_command *command = &source->commands.items[index];
    const struct calibration_script *measured = &calibration->scripts.items[script];
    bool has_cpus = calibration->cpus > 0, is_sleep = command->statement->command == SQL_SLEEP;
    if (command->think_time || !(is_sleep || pgbench_is_sql(command)) || (has_cpus && is_message(command))) {
        return;
    }
    double latency_ms = measured->timing->latencies.items[index].mean_ms;
    double cost_ms = latency_ms - asleep_ms(command, latency_ms);
    if (!is_sleep) {
        cost_ms -= has_cpus ? calibration->costs.trip_ms : calibration->trip_ms;
        cost_ms -= forces_log(source, index) ? calibration->force_ms : 0;
    }
    if (cost_ms >= 1e-4) {
        /* The requested time of a sleep is constant, so all its variation goes into the extra cost. */
        double spread = has_cpus && is_sleep ? sleep_spread : measured->spread;
        char cost[COST_BYTES];
        spread = fmax(spread, fmin(overrun_spread_max, spread * (cost_ms + command->sleep_ms) / cost_ms));
        text_add(out, " -- cost: %s", format_cost(cost, cost_ms, spread));
    }
}

static void set_think_time(const struct calibration *calibration, const struct pgbench_script *script,
                           struct calibration_script *measured) {
    double gap_ms = measured->timing->cycle_ms, client_ms = 0;
    measured->think_ms = 0;
    for (size_t i = 0; i < script->commands.count; i++) {
        const struct pgbench_command *command = &script->commands.items[i];
        double latency_ms = measured->timing->latencies.items[i].mean_ms;
        gap_ms -= latency_ms;
        measured->think_ms += command->think_time ? latency_ms : 0;
        client_ms += pgbench_is_sql(command) || command->statement->command == SQL_SLEEP ? 0 : latency_ms;
    }
    if (calibration->cpus == 0 && !script->branches) {
        measured->think_ms =
            fmax(0, measured->think_ms + client_ms + fmax(-overhead_max_ms, fmin(gap_ms, overhead_max_ms)));
    }
}

struct cpu_script calibration_cpu_script(const struct calibration *calibration, size_t index) {
    const struct pgbench_script *script = &calibration->sources.items[index];
    const struct pgbench_report *one = &calibration->ones.items[index], *loaded = &calibration->loaded.items[index];
    struct cpu_script result = {.weight = (double)script->weight,
                                .one = {1, one->tps, one->busy},
                                .loaded = {loaded->clients, loaded->tps, loaded->busy},
                                .fastest_ms = INFINITY,
                                .plain_ms = calibration->ping_ms > 0 ? calibration->ping_ms : INFINITY,
                                .forcing_ms = INFINITY};
    for (size_t i = 0; i < script->commands.count; i++) {
        const struct pgbench_command *command = &script->commands.items[i];
        double latency_ms = calibration->scripts.items[index].timing->latencies.items[i].mean_ms;
        bool is_pause = command->statement->command == SQL_SLEEP || (pgbench_is_sql(command) && !is_message(command));
        result.pause_ms += is_pause ? latency_ms : asleep_ms(command, latency_ms);
        if (!was_sent(command, latency_ms)) {
            continue;
        }
        double *min = forces_log(script, i) ? &result.forcing_ms : &result.plain_ms;
        *min = fmin(*min, latency_ms);
        result.forces += forces_log(script, i);
        if (is_message(command)) {
            result.messages++;
            result.statements += command->has_table;
            result.fastest_ms = fmin(result.fastest_ms, latency_ms);
        }
    }
    return result;
}

void calibration_set_costs(struct calibration *calibration) {
    set_common_costs(calibration);
    for (size_t i = 0; i < calibration->scripts.count; i++) {
        set_think_time(calibration, &calibration->sources.items[i], &calibration->scripts.items[i]);
    }
}

struct calibration_group calibration_group(const struct calibration *calibration, size_t first, size_t count) {
    struct calibration_group group = {.first = first, .count = count};
    double total = 0;
    for (size_t i = first; i < first + count; i++) {
        total += (double)calibration->sources.items[i].weight;
    }
    for (size_t i = first; i < first + count; i++) {
        const struct calibration_script *script = &calibration->scripts.items[i];
        double share = total > 0 ? (double)calibration->sources.items[i].weight / total : 1;
        group.cycle_ms += share * script->timing->cycle_ms;
        group.think_ms += share * script->think_ms;
        group.spread += share * script->spread;
    }
    return group;
}

/* --- the config --- */

const char *calibration_algorithm(const struct calibration *calibration) {
    return calibration->level == LEVEL_SER  ? "postgres-ser"
           : calibration->level == LEVEL_RR ? "postgres-rr"
                                            : "postgres-rc";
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
    char cost[COST_BYTES];
    text_add(out, "round_trip   = %s\n", format_cost(cost, calibration->trip_ms, group->spread));
    text_add(out, "log_force    = %s\n", format_cost(cost, calibration->force_ms, group->spread));
    text_add(out, "cpu_waiter   = %s ; ", format_cost(cost, calibration->waiter_ms, group->spread));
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
    char cost[COST_BYTES];
    text_add(out, "round_trip   = %s\n", format_cost(cost, costs->trip_ms, group->spread));
    text_add(out, "log_force    = %s\n", format_cost(cost, costs->force_ms, group->spread));
    text_add(out, "statement    = %s\n", format_cost(cost, costs->statement_ms, group->spread));
    text_add(out, "cpu_message  = %s\n", format_cost(cost, costs->cpu_message_ms, group->spread));
    text_add(out, "cpu_statement = %s\n", format_cost(cost, costs->cpu_statement_ms, group->spread));
    text_add(out, "cpu_crowd    = %.3fus%s\n", 1e3 * costs->cpu_crowd_ms,
             calibration->many.clients > 0 ? " ; fitted" : typical);
    text_add(out, "cpu_hop      = %.3fus%s\n", 1e3 * costs->cpu_hop_ms, typical);
    text_add(out, "cpu_abort    = %s%s\n", format_cost(cost, costs->cpu_abort_ms, group->spread), typical);
    text_add(out, "cpu_wake     = %s%s\n", format_cost(cost, costs->cpu_wake_ms, group->spread), typical);
    text_add(out, "wake         = 1us ; cpu_wake replaces the engine's default\n");
}

static int64_t clients_max(const struct calibration *calibration) {
    int64_t max = calibration->many.clients > 1 ? calibration->many.clients : 1;
    for (size_t i = 0; i < calibration->tests.count; i++) {
        max = calibration->tests.items[i].clients > max ? calibration->tests.items[i].clients : max;
    }
    for (size_t i = 0; i < calibration->loaded.count; i++) {
        max = calibration->loaded.items[i].clients > max ? calibration->loaded.items[i].clients : max;
    }
    return max;
}

static void write_system(const struct calibration *calibration, const struct calibration_group *group,
                         struct text *out) {
    char cost[COST_BYTES];
    if (calibration->cpus > 0) {
        text_add(out, "measured_cpus = %" PRId64 "\n", calibration->cpus);
        text_add(out, "\n[system]\ncpus         = %" PRId64 "\nkeeps_cpu    = yes\n", calibration->cpus);
    } else {
        text_add(out, "\n[system]\ncpus         = unlimited ; pgbench does not measure CPU time\n");
    }
    text_add(out, "start_within = %.0fms\n", ceil(group->cycle_ms));
    text_add(out, "think_time   = %s\n",
             format_cost(cost, group->think_ms, calibration->cpus > 0 ? sleep_spread : group->spread));
    /* If commits queue at one log device, 8 clients form two alternating groups, and commit 4 times as much as one
     * client. If commits do not queue, they commit 8 times as much. */
    double gain = calibration->commit_gain;
    if (gain > 6) {
        text_add(out, "log_devices  = unlimited ; the commits of 8 clients did not delay each other\n");
    } else if (calibration->cpus == 0 || calibration->costs.force_ms > 0) {
        text_add(out, "log_devices  = 1\nlog_group    = %s\n", gain > 0 && gain <= 1.3 ? "no" : "yes");
    }
    text_add(out, "\n[cost]\ncpu_access   = 0\n");
    (calibration->cpus > 0 ? write_cpu_costs : write_costs)(calibration, group, out);
    int64_t tries = calibration->many.clients > 0 ? calibration->many.tries : calibration->ones.items[0].tries;
    if (tries > 0) {
        text_add(out,
                 "\n[restart]\nmax_attempts = %" PRId64
                 " ; pgbench's --max-tries. Raise it if your application retries\n",
                 tries);
    }
}

void calibration_write(struct calibration *calibration, const struct calibration_group *group, struct text *out) {
    /* A run lasts 20 s. It is made longer or shorter if one client would not complete 200 to 5000 transactions in
     * it. */
    double seconds = ceil(fmax(.2 * group->cycle_ms, fmin(20, 5 * group->cycle_ms)));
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
