/* calibration_fit.c - compares simulations with the measurements. Every simulation loads the text of the config, so
 * the checks cover what the user gets. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/sweep/sweep_sql.h"

enum { BISECTIONS = 10, MARGIN_UNTESTED_PERCENT = 10, MARGIN_UNTESTED_CPU_PERCENT = 15, MARGIN_MAX_PERCENT = 50 };
static const double waiter_typical_ms = .025, waiter_max_ms = 1;

static struct experiment *load(struct calibration *calibration, const char *config) {
    const char *name = CALIBRATION_CONFIG;
    bool statement_failed = false;
    struct experiment_request request = {
        .files = &name, .file_count = 1, .text = config, .statement_failed = &statement_failed};
    SCOPED_TEXT(errors);
    struct experiment *experiment = experiment_load(&request, &errors);
    if (experiment == NULL) {
        calibration_report_error(calibration, config, text_string(&errors), statement_failed);
    }
    return experiment;
}

/* Warns of a write that finds no row. Such a write takes no lock, so the config would predict too little contention. */
static void note_miss(void *context, size_t line) {
    struct calibration *calibration = context;
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        for (size_t i = 0; i < script->commands.count; i++) {
            const struct pgbench_command *command = &script->commands.items[i];
            if (command->config_line == line && command->changes_rows) {
                text_add(&calibration->notes,
                         "%s:%zu: this statement changes no row in the simulation, so it takes no row locks. "
                         "If it changes rows on your server, give tables and rows with --schema.\n",
                         script->path, command->line);
            }
        }
    }
}

/* Loads all scripts with the default costs. */
static struct experiment *load_scripts(struct calibration *calibration) {
    SCOPED_TEXT(config);
    text_add(&config, "[experiment]\nalgorithm = %s\n[system]\nterminals = 1\n", calibration_algorithm(calibration));
    calibration_write_sql(calibration, 0, calibration->sources.count, &config);
    struct experiment *experiment = load(calibration, config.bytes);
    return experiment;
}

bool calibration_try(struct calibration *calibration) {
    struct experiment *experiment = load_scripts(calibration);
    bool loads = experiment != NULL;
    experiment_free(experiment);
    return loads;
}

static bool check_writes(struct calibration *calibration) {
    struct experiment *experiment = load_scripts(calibration);
    if (experiment == NULL) {
        return false;
    }
    struct point point;
    experiment_point(experiment, 0, &point);
    enum { ROUNDS = 100 };
    struct run_result trial = sweep_sql_try(&point.spec, ROUNDS, note_miss, calibration);
    run_result_free(&trial);
    point_free(&point);
    experiment_free(experiment);
    return true;
}

static bool rolls_back(const struct calibration *calibration) {
    bool found = false;
    for (size_t i = 0; i < calibration->sources.count; i++) {
        found |= calibration->sources.items[i].rolls_back;
    }
    return found;
}

/* Repeats the config's run until it has enough transactions. One longer run could empty a job queue. pgbench counts a
 * script that rolls back as a transaction. */
static double mean_throughput(struct calibration *calibration, const char *config, struct run_spec *spec,
                              double wanted) {
    enum { REPLICATIONS_MAX = 50 };
    double ended = 0, failed = 0, seconds = 0, busy_ns = 0;
    for (spec->replication = 1;
         ended < wanted && spec->replication <= REPLICATIONS_MAX && calibration->errors.length == 0;
         spec->replication++) {
        struct run_result result;
        preload_simulate(spec, &result);
        if (result.status != RUN_OK) {
            calibration_report_error(calibration, config, text_string(&result.message), result.statement_failed);
        } else if (result.rollbacks > result.commits / 20 && !rolls_back(calibration)) {
            text_add(&calibration->errors,
                     "ccsim: many simulated transactions violate a constraint; give tables and rows with --schema\n");
        }
        ended += (double)(result.commits + result.rollbacks);
        failed += (double)result.gave_up;
        busy_ns += result.cpu_busy_ns;
        seconds += result.sim_seconds;
        run_result_free(&result);
    }
    calibration->failed_share = failed / fmax(1, ended + failed);
    calibration->busy_share = busy_ns / (1e9 * seconds * (double)spec->system.cpus);
    return ended / seconds;
}

/* Returns the transactions a second. The result is meaningless once the calibration has an error. */
static double simulate(struct calibration *calibration, const struct calibration_group *group, int64_t clients) {
    if (calibration->errors.length > 0) {
        return NAN;
    }
    SCOPED_TEXT(config);
    calibration_write(calibration, group, &config);
    struct experiment *experiment = load(calibration, config.bytes);
    double tps = NAN;
    if (experiment != NULL) {
        struct point point;
        experiment_point(experiment, 0, &point);
        point.spec.system.terminals = clients;
        /* The check with one client needs a standard error of 0.4%. */
        tps =
            mean_throughput(calibration, config.bytes, &point.spec, clients == 1 ? pow(group->spread / .004, 2) : 3000);
        point_free(&point);
        experiment_free(experiment);
    }
    return tps;
}

static enum exit_code check_one_client(struct calibration *calibration) {
    for (size_t i = 0; i < calibration->scripts.count; i++) {
        struct calibration_group group = calibration_group(calibration, i, 1);
        double simulated = simulate(calibration, &group, 1), measured = 1e3 / group.cycle_ms;
        if (calibration->errors.length > 0) {
            return EXIT_CODE_USAGE;
        }
        /* Allow a larger error, because a short run takes each branch only a few times. */
        int max = calibration->sources.items[i].branches ? 10 : 2;
        if (100 * fabs(simulated / measured - 1) > max) {
            text_add(&calibration->errors,
                     "%s: one simulated client gets %.1f a second, but %.1f were measured. "
                     "The difference exceeds %d%%, so no config was written. Check that every statement finds its row, "
                     "and measure again on a quiet machine.\n",
                     calibration->sources.items[i].path, simulated, measured, max);
            return EXIT_CODE_BROKEN;
        }
    }
    return EXIT_CODE_DONE;
}

/* Compares the simulated and the measured share of failed transactions. They reveal a wrong isolation level even if
 * the throughput matches. Call it after simulating this run. */
static void compare_failures(struct calibration *calibration, const struct pgbench_report *report) {
    double measured = report->failed / fmax(1, report->processed + report->failed);
    if (fabs(calibration->failed_share - measured) > .1) {
        text_add(&calibration->notes,
                 "With %" PRId64
                 " clients, %.0f%% of the simulated transactions fail, but %.0f%% of the measured ones. "
                 "Check the isolation level and pgbench's --max-tries.\n",
                 report->clients, 100 * calibration->failed_share, 100 * measured);
    }
}

/* The locks of a trigger are missing from the model, so they are the likeliest cause of a prediction that is too high. */
static const char *suspect(const struct calibration *calibration, bool is_too_high, const char *otherwise) {
    return is_too_high && strstr(text_string(&calibration->ddl), CALIBRATION_TRIGGERS) != NULL
               ? "A trigger may be the cause, because ccsim does not simulate the locks of triggers. `ccsim plan "
                 "--on` measures with triggers."
               : otherwise;
}

static double try_waiter(struct calibration *calibration, const struct calibration_group *all, double waiter_ms) {
    calibration->waiter_ms = waiter_ms;
    return simulate(calibration, all, calibration->many.clients);
}

/* Fits cost.cpu_waiter, and returns the relative error that remains. If the clients hardly wait, a typical value is
 * kept: a fit would attribute unrelated slowdowns to the few waiters. */
static double fit_waiter(struct calibration *calibration, const struct calibration_group *all) {
    const struct pgbench_report *many = &calibration->many;
    double without_cost = try_waiter(calibration, all, 0), without_waits = 1e3 * (double)many->clients / all->cycle_ms;
    calibration->waiter_fitted =
        without_cost < .9 * without_waits && try_waiter(calibration, all, waiter_max_ms) < many->tps;
    double low = 0, high = without_cost > many->tps ? waiter_max_ms : 0;
    for (int i = 0; calibration->waiter_fitted && high > 0 && i < BISECTIONS; i++) {
        double middle = (low + high) / 2;
        if (try_waiter(calibration, all, middle) > many->tps) {
            low = middle;
        } else {
            high = middle;
        }
    }
    double simulated = try_waiter(calibration, all, calibration->waiter_fitted ? (low + high) / 2 : waiter_typical_ms);
    compare_failures(calibration, many);
    double error = fabs(simulated / many->tps - 1);
    if (error > .1) {
        text_add(&calibration->notes,
                 "The config gives %" PRId64 " clients %.1f a second, but %.1f were measured. %s\n", many->clients,
                 simulated, many->tps,
                 suspect(calibration, simulated > many->tps,
                         simulated > many->tps ? "Locks do not explain the loss. Check whether the CPUs were the limit."
                                               : "The run with one client may have been disturbed."));
    }
    return error;
}

static struct cpu_run try_costs(void *context, const struct cpu_costs *costs, size_t first, size_t count,
                                int64_t clients) {
    struct calibration *calibration = context;
    struct calibration_group group = calibration_group(calibration, first, count);
    calibration->costs = *costs;
    double tps = simulate(calibration, &group, clients);
    return (struct cpu_run){clients, tps, calibration->busy_share};
}

/* Returns the relative error of the present costs for a run that the fit has used. */
static double compare_run(struct calibration *calibration, size_t first, size_t count,
                          const struct pgbench_report *report) {
    double simulated = try_costs(calibration, &calibration->costs, first, count, report->clients).tps;
    double error = fabs(simulated / report->tps - 1);
    compare_failures(calibration, report);
    if (error > .1) {
        text_add(&calibration->notes,
                 "The config gives %" PRId64 " client%s %.1f a second, but %.1f were measured. "
                 "%s\n",
                 report->clients, report->clients == 1 ? "" : "s", simulated, report->tps,
                 suspect(calibration, simulated > report->tps,
                         "Check --cpus, and whether the clients' machine was the limit."));
    }
    return error;
}

static bool can_fit(struct calibration *calibration, const struct cpu_script *script, const char *path) {
    if (script->statements == 0) {
        text_add(&calibration->errors, "%s:1: --cpus needs a statement on a table in each script\n", path);
    } else if (isinf(script->plain_ms)) {
        text_add(&calibration->errors,
                 "%s:1: every statement commits, so the round trip is unknown; "
                 "add --ping with a run of SELECT 1 that had one client\n",
                 path);
    }
    return calibration->errors.length == 0;
}

/* Fits the CPU times, and returns the relative error that remains. */
static double fit_cpu_time(struct calibration *calibration) {
    const struct pgbench_report *ping = calibration_loaded_ping(calibration), *many = &calibration->many;
    struct cpu_run unit = {ping->clients, ping->tps, ping->busy};
    struct cpu_fit fit = {.cpus = calibration->cpus,
                          .unit_ms = cpu_run_time_ms(&unit, calibration->cpus),
                          .is_queue = calibration->uses.has_queue,
                          .scripts = mem_new(calibration->scripts.count, sizeof *fit.scripts),
                          .count = calibration->scripts.count,
                          .crowded = {.clients = many->clients, .tps = many->tps},
                          .simulate = try_costs,
                          .context = calibration};
    bool valid = true;
    for (size_t i = 0; valid && i < fit.count; i++) {
        fit.scripts[i] = calibration_cpu_script(calibration, i);
        valid = can_fit(calibration, &fit.scripts[i], calibration->sources.items[i].path);
    }
    if (valid) {
        calibration->costs = cpu_fit_costs(&fit);
    }
    mem_free(fit.scripts);
    double error = many->clients > 0 ? compare_run(calibration, 0, fit.count, many) : 0;
    if (fit.count == 1) {
        error = fmax(error, compare_run(calibration, 0, 1, calibration->ones.items));
        error = fmax(error, compare_run(calibration, 0, 1, calibration->loaded.items));
    } else {
        text_add(&calibration->notes,
                 "The scripts share one mean CPU time for a statement. Calibrate again to change their weights.\n");
    }
    if (calibration->cpus > 1) {
        text_add(&calibration->notes,
                 "The model of CPU time fits servers with one CPU. With two CPUs, it predicted twice the "
                 "measured throughput of a hot row.\n");
    }
    return error;
}

static int decimals(double tps) { return tps < 100 ? 1 : 0; }

/* Starts the sentence on the accuracy with the test run that was predicted worst. Returns that run's error in
 * percent. */
static double describe_tests(struct calibration *calibration, const struct calibration_group *all) {
    double worst = 0, predicted = 0, lowest = INFINITY, highest = 0;
    int64_t clients = 0;
    for (size_t i = 0; i < calibration->tests.count; i++) {
        const struct pgbench_report *test = &calibration->tests.items[i];
        double simulated = predicted;
        if (test->clients != clients) {
            simulated = simulate(calibration, all, test->clients);
            compare_failures(calibration, test);
        }
        double error = fabs(simulated / test->tps - 1);
        if (error >= worst) {
            worst = error;
            predicted = simulated;
            clients = test->clients;
        }
    }
    for (size_t i = 0; i < calibration->tests.count; i++) {
        if (calibration->tests.items[i].clients == clients) {
            lowest = fmin(lowest, calibration->tests.items[i].tps);
            highest = fmax(highest, calibration->tests.items[i].tps);
        }
    }
    const char *cause = suspect(calibration, predicted > 1.1 * highest, "");
    if (strstr(text_string(&calibration->notes), cause) == NULL) {
        text_add(&calibration->notes, "The prediction is too high. %s\n", cause);
    }
    double percent = fmax(1, round(100 * worst));
    text_add(&calibration->sentence,
             "is off by %.0f%% with %" PRId64 " clients (predicted %.*f a second, measured %.*f", percent, clients,
             decimals(predicted), predicted, decimals(lowest), lowest);
    if (highest - lowest >= pow(10, -decimals(lowest))) {
        text_add(&calibration->sentence, " to %.*f", decimals(highest), highest);
    }
    text_add(&calibration->sentence, ")");
    return percent;
}

enum exit_code calibration_fit(struct calibration *calibration) {
    calibration->waiter_ms = waiter_typical_ms;
    bool has_cpus = calibration->cpus > 0;
    enum exit_code end = !check_writes(calibration) ? EXIT_CODE_USAGE
                         : has_cpus                 ? EXIT_CODE_DONE
                                                    : check_one_client(calibration);
    if (end != EXIT_CODE_DONE) {
        text_add(&calibration->errors, "%s", end == EXIT_CODE_BROKEN ? text_string(&calibration->notes) : "");
        return end;
    }
    struct calibration_group all = calibration_group(calibration, 0, calibration->scripts.count);
    double misfit = has_cpus                        ? fit_cpu_time(calibration)
                    : calibration->many.clients > 0 ? fit_waiter(calibration, &all)
                                                    : 0;
    double margin = has_cpus ? MARGIN_UNTESTED_CPU_PERCENT : MARGIN_UNTESTED_PERCENT;
    if (calibration->tests.count > 0) {
        margin = 2 * describe_tests(calibration, &all);
    } else if (has_cpus) {
        text_add(&calibration->sentence, "is fitted to all runs, and no measurement has tested it (add --test)");
    } else {
        double predicted = simulate(calibration, &all, 8);
        text_add(&calibration->sentence,
                 "predicts %.*f a second for 8 clients, which no measurement has tested (add --test)",
                 decimals(predicted), predicted);
    }
    margin = fmax(margin, ceil(100 * fmax(misfit, calibration->drift)));
    calibration->margin_percent = (int)fmin(margin, MARGIN_MAX_PERCENT);
    if (margin > MARGIN_MAX_PERCENT) {
        text_add(&calibration->sentence, "; it is too uncertain for planning");
    } else {
        text_add(&calibration->sentence, "; plan with %d%% less capacity", calibration->margin_percent);
    }
    return calibration->errors.length > 0 ? EXIT_CODE_USAGE : EXIT_CODE_DONE;
}
