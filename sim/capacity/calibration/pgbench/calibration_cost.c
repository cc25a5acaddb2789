/* calibration_cost.c - divides the measured latencies into costs.
 *
 * The round trip and the log flush are common to all scripts, so each is the smallest time that was measured for it.
 * The rest of a latency becomes the cost of its statement. The costs of a script therefore add up to its latencies. */
#include <math.h>
#include <stdio.h>

#include "sim/capacity/calibration/pgbench/calibration.h"

/* pgbench's latencies omit its own work between commands. This much missing time can be attributed to that work. */
static const double overhead_max_ms = .05;
static const double cost_min_ms = 1e-4; /* a smaller cost is written as 0 */
static const double overrun_spread_max = 2;

char *calibration_format_cost(char *buffer, double mean_ms, double spread) {
    if (mean_ms < cost_min_ms) {
        snprintf(buffer, CALIBRATION_COST_BYTES, "0");
    } else if (mean_ms < 1) {
        snprintf(buffer, CALIBRATION_COST_BYTES, "lognormal(%.5gus, %.3f)", 1e3 * mean_ms, spread);
    } else {
        snprintf(buffer, CALIBRATION_COST_BYTES, "lognormal(%.5gms, %.3f)", mean_ms, spread);
    }
    return buffer;
}

/* Whether the simulator flushes the log at this command. A transaction that has only locked rows needs no flush. */
static bool forces_log(const struct pgbench_script *script, size_t index) {
    const struct pgbench_command *commands = script->commands.items;
    if (commands[index].statement->command != SQL_COMMIT) {
        return !commands[index].inside && commands[index].changes_rows;
    }

    /* Look for a write between the transaction's BEGIN and this COMMIT. */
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

/* Derives the round trip and the log flush from the lowest latencies without and with a flush. */
static void set_common_costs(struct calibration *calibration) {
    /* The latency of SELECT 1 counts too, if it was measured. */
    double plain_ms = calibration->ping_ms > 0 ? calibration->ping_ms : INFINITY;
    double forcing_ms = INFINITY;
    for (size_t s = 0; s < calibration->scripts.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        for (size_t i = 0; i < script->commands.count; i++) {
            double latency_ms = calibration->scripts.items[s].timing->latencies.items[i].mean_ms;
            const struct pgbench_command *command = &script->commands.items[i];
            bool sleeps = command->sleep_ms != 0;
            if (!was_sent(command, latency_ms) || sleeps) {
                continue;
            }
            if (forces_log(script, i)) {
                forcing_ms = fmin(forcing_ms, latency_ms);
            } else {
                plain_ms = fmin(plain_ms, latency_ms);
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

static bool is_sleep(const struct pgbench_command *command) { return command->statement->command == SQL_SLEEP; }

static bool has_own_cost(const struct calibration *calibration, const struct pgbench_command *command) {
    /* If the config has CPU times, a statement gets its costs from [cost]. */
    if (calibration_models_cpu(calibration) && is_message(command)) {
        return false;
    }
    if (command->think_time) {
        return false;
    }
    return is_sleep(command) || pgbench_is_sql(command);
}

/* Returns the part of a latency that the common costs do not explain. The cost of a sleep is the time by which it
 * lasted longer than requested. */
static double own_cost_ms(const struct calibration *calibration, const struct pgbench_script *script, size_t index,
                          double latency_ms) {
    const struct pgbench_command *command = &script->commands.items[index];
    double cost_ms = latency_ms - asleep_ms(command, latency_ms);
    if (is_sleep(command)) {
        return cost_ms;
    }

    cost_ms -= calibration_models_cpu(calibration) ? calibration->costs.trip_ms : calibration->trip_ms;
    if (forces_log(script, index)) {
        cost_ms -= calibration->force_ms;
    }
    return cost_ms;
}

void calibration_add_cost(const struct calibration *calibration, size_t script, size_t index, struct text *out) {
    const struct pgbench_script *source = &calibration->sources.items[script];
    const struct pgbench_command *command = &source->commands.items[index];
    if (!has_own_cost(calibration, command)) {
        return;
    }

    const struct calibration_script *measured = &calibration->scripts.items[script];
    double cost_ms = own_cost_ms(calibration, source, index, measured->timing->latencies.items[index].mean_ms);
    bool is_noticeable = cost_ms >= cost_min_ms;
    if (!is_noticeable) {
        return;
    }

    double spread = measured->spread;
    if (calibration_models_cpu(calibration) && is_sleep(command)) {
        spread = CALIBRATION_SLEEP_SPREAD;
    }

    /* A spread is a standard deviation divided by its mean. The requested time of a sleep is constant, so the extra
     * cost must vary enough for both. For example, 9 ms of sleep and 1 ms of cost need 10 times the spread. */
    double overrun_spread = fmin(overrun_spread_max, spread * (cost_ms + command->sleep_ms) / cost_ms);
    char cost[CALIBRATION_COST_BYTES];
    text_add(out, " -- cost: %s", calibration_format_cost(cost, cost_ms, fmax(spread, overrun_spread)));
}

static void set_think_time(const struct calibration *calibration, const struct pgbench_script *script,
                           struct calibration_script *measured) {
    double think_ms = 0;
    double client_ms = 0; /* commands such as \set, which pgbench runs itself */
    double unexplained_ms = measured->timing->cycle_ms;
    for (size_t i = 0; i < script->commands.count; i++) {
        const struct pgbench_command *command = &script->commands.items[i];
        double latency_ms = measured->timing->latencies.items[i].mean_ms;
        unexplained_ms -= latency_ms;
        if (command->think_time) {
            think_ms += latency_ms;
        }
        if (!pgbench_is_sql(command) && !is_sleep(command)) {
            client_ms += latency_ms;
        }
    }

    /* pgbench's own work counts as think time. With branches, the latencies do not add up to the cycle. */
    if (!calibration_models_cpu(calibration) && !script->branches) {
        double overhead_ms = fmax(-overhead_max_ms, fmin(unexplained_ms, overhead_max_ms));
        think_ms = fmax(0, think_ms + client_ms + overhead_ms);
    }
    measured->think_ms = think_ms;
}

/* Adds one command of the script to the counts and times in `totals`. */
static void count_command(const struct pgbench_script *script, size_t index, double latency_ms,
                          struct cpu_script *totals) {
    const struct pgbench_command *command = &script->commands.items[index];

    /* The whole latency counts as a pause if the command is charged no CPU time. Of any other command, only the time
     * in pg_sleep counts. */
    bool is_sql_without_cpu = pgbench_is_sql(command) && !is_message(command);
    if (is_sleep(command) || is_sql_without_cpu) {
        totals->pause_ms += latency_ms;
    } else {
        totals->pause_ms += asleep_ms(command, latency_ms);
    }
    if (!was_sent(command, latency_ms)) {
        return;
    }

    /* Keep the lowest latency with a log flush (forcing_ms), and the lowest without one (plain_ms). */
    if (forces_log(script, index)) {
        totals->forces++;
        totals->forcing_ms = fmin(totals->forcing_ms, latency_ms);
    } else {
        totals->plain_ms = fmin(totals->plain_ms, latency_ms);
    }

    if (is_message(command)) {
        totals->messages++;
        totals->fastest_ms = fmin(totals->fastest_ms, latency_ms);
    }
    if (command->has_table) {
        totals->statements++;
    }
}

struct cpu_script calibration_cpu_script(const struct calibration *calibration, size_t index) {
    const struct pgbench_script *script = &calibration->sources.items[index];
    const struct pgbench_report *one = &calibration->one_client_runs.items[index];
    const struct pgbench_report *loaded = &calibration->loaded.items[index];
    struct cpu_script result = {.weight = (double)script->weight,
                                .one = {.clients = 1, .tps = one->tps, .busy = one->busy},
                                .loaded = {.clients = loaded->clients, .tps = loaded->tps, .busy = loaded->busy},
                                .fastest_ms = INFINITY,
                                .plain_ms = calibration->ping_ms > 0 ? calibration->ping_ms : INFINITY,
                                .forcing_ms = INFINITY};

    const struct pgbench_timing *timing = calibration->scripts.items[index].timing;
    for (size_t i = 0; i < script->commands.count; i++) {
        count_command(script, i, timing->latencies.items[i].mean_ms, &result);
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
