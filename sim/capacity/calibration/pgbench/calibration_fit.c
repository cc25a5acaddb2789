/* calibration_fit.c - compares simulations with the measurements. Every simulation loads the text of the config, so
 * the checks cover what the user gets. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/sweep/sweep_sql.h"

#define BISECTIONS                  10
#define MARGIN_UNTESTED_PERCENT     10
#define MARGIN_UNTESTED_CPU_PERCENT 15
#define MARGIN_MAX_PERCENT          50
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
    return load(calibration, config.bytes);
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
    for (size_t i = 0; i < calibration->sources.count; i++) {
        if (calibration->sources.items[i].rolls_back) {
            return true;
        }
    }
    return false;
}

static void check_run(struct calibration *calibration, const char *config, const struct run_result *result) {
    bool has_many_rollbacks = result->rollbacks > result->commits / 20;
    if (result->status != RUN_OK) {
        calibration_report_error(calibration, config, text_string(&result->message), result->statement_failed);
    } else if (has_many_rollbacks && !rolls_back(calibration)) {
        text_add(&calibration->errors,
                 "ccsim: many simulated transactions violate a constraint; give tables and rows with --schema\n");
    }
}

/* Repeats the config's run until `wanted` transactions have ended. It repeats the run instead of lengthening it,
 * because a long run could empty a job queue. Rollbacks count too, as they do in pgbench. Also sets failed_share and
 * busy_share of the calibration. */
static double mean_throughput(struct calibration *calibration, const char *config, struct run_spec *spec,
                              double wanted) {
    enum { REPLICATIONS_MAX = 50 };
    double ended = 0, failed = 0;
    double seconds = 0, busy_ns = 0;
    for (uint64_t replication = 1; replication <= REPLICATIONS_MAX; replication++) {
        if (ended >= wanted || calibration->errors.length > 0) {
            break;
        }

        struct run_result result;
        spec->replication = replication;
        preload_simulate(spec, &result);
        check_run(calibration, config, &result);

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
    if (experiment == NULL) {
        return NAN;
    }

    double transactions = 3000;
    if (clients == 1) {
        /* The standard error of a mean of n times is spread / sqrt(n). */
        const double standard_error = .004;
        transactions = pow(group->spread / standard_error, 2);
    }

    struct point point;
    experiment_point(experiment, 0, &point);
    point.spec.system.terminals = clients;
    double tps = mean_throughput(calibration, config.bytes, &point.spec, transactions);
    point_free(&point);
    experiment_free(experiment);
    return tps;
}

static enum exit_code check_one_client(struct calibration *calibration) {
    for (size_t i = 0; i < calibration->scripts.count; i++) {
        enum { ONE_SCRIPT = 1, ONE_CLIENT = 1 };
        struct calibration_group group = calibration_group(calibration, i, ONE_SCRIPT);
        double simulated = simulate(calibration, &group, ONE_CLIENT);
        double measured = 1e3 / group.cycle_ms;
        if (calibration->errors.length > 0) {
            return EXIT_CODE_USAGE;
        }

        /* A script with \if may have a larger error, because a short run takes each branch only a few times. */
        int max_percent = calibration->sources.items[i].branches ? 10 : 2;
        if (100 * fabs(simulated / measured - 1) > max_percent) {
            text_add(&calibration->errors,
                     "%s: one simulated client gets %.1f a second, but %.1f were measured. "
                     "The difference exceeds %d%%, so no config was written. Check that every statement finds its row, "
                     "and measure again on a quiet machine.\n",
                     calibration->sources.items[i].path, simulated, measured, max_percent);
            text_add(&calibration->errors, "%s", text_string(&calibration->notes));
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
static const char trigger_hint[] = "A trigger may be the cause, because ccsim does not simulate the locks of triggers. "
                                   "`ccsim plan --on` measures with triggers.";

static bool has_triggers(const struct calibration *calibration) {
    return strstr(text_string(&calibration->ddl), CALIBRATION_TRIGGERS) != NULL;
}

/* Returns the relative error of the latest simulation. A large error gets a note that ends with `hint`. */
static double compare_throughput(struct calibration *calibration, const struct pgbench_report *report, double simulated,
                                 const char *hint) {
    if (simulated > report->tps && has_triggers(calibration)) {
        hint = trigger_hint;
    }

    double error = fabs(simulated / report->tps - 1);
    if (error > .1) {
        text_add(&calibration->notes,
                 "The config gives %" PRId64 " client%s %.1f a second, but %.1f were measured. %s\n", report->clients,
                 text_plural((uint64_t)report->clients), simulated, report->tps, hint);
    }
    return error;
}

static double tps_with_waiter_cost(struct calibration *calibration, const struct calibration_group *all,
                                   double waiter_ms) {
    calibration->waiter_ms = waiter_ms;
    return simulate(calibration, all, calibration->many.clients);
}

/* Returns the cost of a waiter that gives the measured throughput. If the clients hardly wait, a typical value is
 * kept: a fit would attribute unrelated slowdowns to the few waiters. */
static double choose_waiter_ms(struct calibration *calibration, const struct calibration_group *all) {
    const struct pgbench_report *many = &calibration->many;
    double tps_without_cost = tps_with_waiter_cost(calibration, all, 0);
    double tps_without_waits = 1e3 * (double)many->clients / all->cycle_ms;
    bool clients_wait = tps_without_cost < .9 * tps_without_waits;
    if (!clients_wait) {
        return waiter_typical_ms;
    }
    /* If the simulation is too fast even with the highest cost, the server lost its throughput for another reason. */
    bool can_explain_loss = tps_with_waiter_cost(calibration, all, waiter_max_ms) < many->tps;
    if (!can_explain_loss) {
        return waiter_typical_ms;
    }

    calibration->waiter_fitted = true;
    if (tps_without_cost <= many->tps) {
        return 0;
    }

    double low = 0, high = waiter_max_ms;
    for (int i = 0; i < BISECTIONS; i++) {
        double middle = (low + high) / 2;
        if (tps_with_waiter_cost(calibration, all, middle) > many->tps) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return (low + high) / 2;
}

/* Fits cost.cpu_waiter, and returns the relative error that remains. */
static double fit_waiter(struct calibration *calibration, const struct calibration_group *all) {
    const struct pgbench_report *many = &calibration->many;
    double waiter_ms = choose_waiter_ms(calibration, all);
    double simulated = tps_with_waiter_cost(calibration, all, waiter_ms);
    compare_failures(calibration, many);

    const char *hint = "The run with one client may have been disturbed.";
    if (simulated > many->tps) {
        hint = "Locks do not explain the loss. Check whether the CPUs were the limit.";
    }
    return compare_throughput(calibration, many, simulated, hint);
}

static struct cpu_run try_costs(void *context, const struct cpu_costs *costs, size_t first, size_t count,
                                int64_t clients) {
    struct calibration *calibration = context;
    struct calibration_group group = calibration_group(calibration, first, count);
    calibration->costs = *costs;
    double tps = simulate(calibration, &group, clients);
    return (struct cpu_run){.clients = clients, .tps = tps, .busy = calibration->busy_share};
}

/* Returns the relative error of the present costs for a run that the fit has used. */
static double compare_run(struct calibration *calibration, const struct pgbench_report *report) {
    struct calibration_group all = calibration_group(calibration, 0, calibration->scripts.count);
    double simulated = simulate(calibration, &all, report->clients);
    compare_failures(calibration, report);
    return compare_throughput(calibration, report, simulated,
                              "Check --cpus, and whether the clients' machine was the limit.");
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

/* Sets calibration->costs, unless a script cannot be fitted. */
static void fit_cpu_costs(struct calibration *calibration) {
    size_t count = calibration->scripts.count;
    struct cpu_script *scripts = mem_new(count, sizeof *scripts);
    for (size_t i = 0; i < count; i++) {
        scripts[i] = calibration_cpu_script(calibration, i);
        if (!can_fit(calibration, &scripts[i], calibration->sources.items[i].path)) {
            mem_free(scripts);
            return;
        }
    }

    const struct pgbench_report *ping = calibration_loaded_ping(calibration);
    struct cpu_run ping_run = {.clients = ping->clients, .tps = ping->tps, .busy = ping->busy};
    struct cpu_fit fit = {.cpus = calibration->cpus,
                          .unit_ms = cpu_run_time_ms(&ping_run, calibration->cpus),
                          .is_queue = calibration->uses.has_queue,
                          .scripts = scripts,
                          .count = count,
                          .crowded = {.clients = calibration->many.clients, .tps = calibration->many.tps},
                          .simulate = try_costs,
                          .context = calibration};
    calibration->costs = cpu_fit_costs(&fit);
    mem_free(scripts);
}

/* Fits the CPU times, and returns the relative error that remains. */
static double fit_cpu_time(struct calibration *calibration) {
    fit_cpu_costs(calibration);

    double error = 0;
    if (calibration_has_many_run(calibration)) {
        error = compare_run(calibration, &calibration->many);
    }
    /* compare_run simulates all scripts together, but these two runs measured one script alone. */
    if (calibration->scripts.count == 1) {
        error = fmax(error, compare_run(calibration, &calibration->one_client_runs.items[0]));
        error = fmax(error, compare_run(calibration, &calibration->loaded.items[0]));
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

/* The simulation of a test run, and its relative error. */
struct test_prediction {
    int64_t clients;
    double tps, error;
};

static struct test_prediction worst_prediction(struct calibration *calibration, const struct calibration_group *all) {
    struct test_prediction worst = {0};
    for (size_t i = 0; i < calibration->tests.count; i++) {
        const struct pgbench_report *test = &calibration->tests.items[i];
        double tps = worst.tps; /* a repeat with the same clients needs no new simulation */
        if (test->clients != worst.clients) {
            tps = simulate(calibration, all, test->clients);
            compare_failures(calibration, test);
        }

        double error = fabs(tps / test->tps - 1);
        if (error >= worst.error) {
            worst = (struct test_prediction){.clients = test->clients, .tps = tps, .error = error};
        }
    }
    return worst;
}

/* Starts the sentence on the accuracy with the test run that was predicted worst. Returns that run's error in
 * percent. */
static double describe_tests(struct calibration *calibration, const struct calibration_group *all) {
    struct test_prediction worst = worst_prediction(calibration, all);
    double lowest = INFINITY, highest = 0;
    for (size_t i = 0; i < calibration->tests.count; i++) {
        const struct pgbench_report *test = &calibration->tests.items[i];
        if (test->clients == worst.clients) {
            lowest = fmin(lowest, test->tps);
            highest = fmax(highest, test->tps);
        }
    }

    bool is_too_high = worst.tps > 1.1 * highest;
    bool has_hint = strstr(text_string(&calibration->notes), trigger_hint) != NULL;
    if (is_too_high && has_triggers(calibration) && !has_hint) {
        text_add(&calibration->notes, "The prediction is too high. %s\n", trigger_hint);
    }

    struct text *out = &calibration->sentence;
    double percent = fmax(1, round(100 * worst.error));
    text_add(out, "is off by %.0f%% with %" PRId64 " clients", percent, worst.clients);
    text_add(out, " (predicted %.*f a second, measured %.*f", decimals(worst.tps), worst.tps, decimals(lowest), lowest);
    double last_digit = pow(10, -decimals(lowest));
    bool repeats_differ_visibly = highest - lowest >= last_digit;
    if (repeats_differ_visibly) {
        text_add(out, " to %.*f", decimals(highest), highest);
    }
    text_add(out, ")");
    return percent;
}

/* Starts the sentence on the accuracy. Returns the safety margin that the tests call for, in percent. */
static double describe_accuracy(struct calibration *calibration, const struct calibration_group *all) {
    if (calibration->tests.count > 0) {
        return 2 * describe_tests(calibration, all);
    }
    if (calibration_models_cpu(calibration)) {
        text_add(&calibration->sentence, "is fitted to all runs, and no measurement has tested it (add --test)");
        return MARGIN_UNTESTED_CPU_PERCENT;
    }

    double predicted = simulate(calibration, all, 8);
    text_add(&calibration->sentence,
             "predicts %.*f a second for 8 clients, which no measurement has tested (add --test)", decimals(predicted),
             predicted);
    return MARGIN_UNTESTED_PERCENT;
}

enum exit_code calibration_fit(struct calibration *calibration) {
    calibration->waiter_ms = waiter_typical_ms;
    if (!check_writes(calibration)) {
        return EXIT_CODE_USAGE;
    }
    if (!calibration_models_cpu(calibration)) {
        enum exit_code end = check_one_client(calibration);
        if (end != EXIT_CODE_DONE) {
            return end;
        }
    }

    struct calibration_group all = calibration_group(calibration, 0, calibration->scripts.count);
    double misfit = 0;
    if (calibration_models_cpu(calibration)) {
        misfit = fit_cpu_time(calibration);
        text_add(&calibration->notes, "The CPU times hold only for tables of this size. "
                                      "At another scale, predictions can be off by a third.\n");
    } else if (calibration_has_many_run(calibration)) {
        misfit = fit_waiter(calibration, &all);
    }

    /* The margin also covers the error of the fit itself, and the drift of the machine. */
    double margin = describe_accuracy(calibration, &all);
    margin = fmax(margin, ceil(100 * fmax(misfit, calibration->drift)));
    calibration->margin_percent = (int)fmin(margin, MARGIN_MAX_PERCENT);
    if (margin > MARGIN_MAX_PERCENT) {
        text_add(&calibration->sentence, "; it is too uncertain for planning");
    } else {
        text_add(&calibration->sentence, "; plan with %d%% less capacity", calibration->margin_percent);
    }
    return calibration->errors.length > 0 ? EXIT_CODE_USAGE : EXIT_CODE_DONE;
}
