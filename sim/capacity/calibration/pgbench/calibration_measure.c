/* calibration_measure.c - the sequence of pgbench runs on the user's database.
 *
 * Two runs of each script with one client give the costs. A run with 16 clients shows how much each waiter slows the lock holder
 * down, and two runs with 8 clients test the prediction. If every script uses autocommit, a further run measures the round trip.
 * If COMMIT takes over 1 ms, runs in which each client locks its own row show whether commits share a log flush. */
#include <math.h>
#include <stdio.h>

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/capacity/calibration/pgbench/server_time.h"

enum { FIT_CLIENTS = 16, TEST_CLIENTS = 8 };

/* Finds the server's main process through one of its background processes. These have no database user, and run as
 * long as the server does. */
static bool find_server(struct calibration *calibration, struct pgbench_process *process) {
    int64_t member;
    if (!pgbench_process_ask(
            process,
            "SELECT coalesce(min(pid), 0) FROM pg_stat_activity WHERE usesysid IS NULL AND datid IS NULL "
            "AND inet_server_addr() IS NOT DISTINCT FROM inet_client_addr()",
            &member, &calibration->errors)) {
        return false;
    }

    calibration->server = server_time_find(member);
    if (calibration->server == 0) {
        text_add(&calibration->errors,
                 "ccsim: --cpus: the server's processes are not visible on this machine, so their "
                 "CPU time cannot be measured; use saved reports with --busy\n");
    }
    return calibration->server != 0;
}

/* Also measures the server's CPU use, if the server's process is known. */
static bool measure(struct calibration *calibration, struct pgbench_process *process, const struct pgbench_job *job,
                    struct pgbench_report *report) {
    bool knows_server_process = calibration->server != 0;
    if (!knows_server_process) {
        return pgbench_process_measure(process, job, report, &calibration->errors);
    }

    double before = server_time_seconds(calibration->server);
    if (!pgbench_process_measure(process, job, report, &calibration->errors)) {
        return false;
    }
    double cpu_seconds = fmax(1e-3, server_time_seconds(calibration->server) - before);

    /* The run has lasted processed / tps seconds. */
    report->busy = cpu_seconds * report->tps / report->processed / (double)calibration->cpus;
    fprintf(stderr, "  %.2f busy CPUs\n", report->busy * (double)calibration->cpus);
    bool clearly_exceeds_cpus = report->busy > 1.2;
    if (clearly_exceeds_cpus) {
        text_add(&calibration->errors, "ccsim: --cpus: the server used more CPUs than this number\n");
        return false;
    }
    return true;
}

/* Returns the throughput of a job of one statement, or 0 after a failure. */
static double measure_tps(struct pgbench_process *process, const struct pgbench_job *job, struct text *errors) {
    struct pgbench_report report;
    bool has_run = pgbench_process_measure(process, job, &report, errors);
    double tps = has_run ? report.tps : 0;
    pgbench_report_free(&report);
    return tps;
}

static bool has_begin(const struct pgbench_scripts *scripts) {
    for (size_t s = 0; s < scripts->count; s++) {
        for (size_t i = 0; i < scripts->items[s].commands.count; i++) {
            if (scripts->items[s].commands.items[i].inside) {
                return true;
            }
        }
    }
    return false;
}

/* Measures the round trip with SELECT 1. The latency of a BEGIN would show it too, but any other statement may take
 * much longer than a round trip. */
static bool measure_ping(struct calibration *calibration, struct pgbench_process *process) {
    if (!calibration_models_cpu(calibration) && has_begin(&calibration->sources)) {
        return true;
    }

    struct pgbench_job job = {.title = "the round trip", .clients = 1, .seconds = 1, .sql = "SELECT 1;\n"};
    double tps = measure_tps(process, &job, &calibration->errors);
    calibration->ping_ms = tps > 0 ? 1e3 / tps : 0;
    return tps > 0;
}

static void add_repeat(struct calibration *calibration, size_t script, const struct pgbench_report *repeat) {
    struct pgbench_report *first = &calibration->one_client_runs.items[script];
    double drift = fabs(repeat->tps / first->tps - 1);
    if (drift > .05) {
        text_add(&calibration->notes,
                 "One client of %s got %.1f a second at the start and %.1f at the end, a difference of %.0f%%. "
                 "Measure again when the machine is quiet.\n",
                 calibration->sources.items[script].name, first->tps, repeat->tps, 100 * drift);
    }

    calibration->drift = fmax(calibration->drift, drift);
    first->busy = (first->busy + repeat->busy) / 2;
    pgbench_report_average(first, repeat);
}

static bool measure_one_client(struct calibration *calibration, struct pgbench_process *process,
                               const struct pgbench_job *job, struct pgbench_report *report) {
    if (!measure(calibration, process, job, report) || !calibration_check_one(calibration, report)) {
        return false;
    }
    return pgbench_report_matches(report, 0, &job->scripts[0], &calibration->errors);
}

/* Measures each script with one client. The second call averages its results with those of the first. */
static bool measure_costs(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    bool is_repeat = calibration->one_client_runs.count > 0;
    for (size_t i = 0; i < calibration->sources.count; i++) {
        const struct pgbench_script *script = &calibration->sources.items[i];
        SCOPED_TEXT(title);
        text_add(&title, "the costs of %s", script->name);
        if (is_repeat) {
            text_add(&title, ", again");
        }

        struct pgbench_job job = {
            .title = title.bytes, .clients = 1, .seconds = seconds, .scripts = script, .script_count = 1};
        struct pgbench_report report;
        if (!measure_one_client(calibration, process, &job, &report)) {
            pgbench_report_free(&report);
            return false;
        }

        if (is_repeat) {
            add_repeat(calibration, i, &report);
            pgbench_report_free(&report);
        } else {
            vector_push(&calibration->one_client_runs, report);
        }
    }
    return true;
}

/* The number of clients that keeps the CPUs busy. A later run has four times as many, which must stay within
 * PostgreSQL's default of 100 connections. */
static int loaded_clients(const struct calibration *calibration) {
    return calibration->cpus > 2 ? 24 : 8 * (int)calibration->cpus;
}

static int divide_up(int seconds, int parts) { return (seconds + parts - 1) / parts; }

static bool measure_load(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    int clients = loaded_clients(calibration);
    struct pgbench_job ping = {.title = "the CPU time of SELECT 1",
                               .clients = clients,
                               .seconds = divide_up(seconds, 6),
                               .sql = "SELECT 1;\n"};
    if (!measure(calibration, process, &ping, vector_add(&calibration->pings))) {
        return false;
    }

    for (size_t i = 0; i < calibration->sources.count; i++) {
        struct pgbench_job job = {.title = "the CPU time of a script",
                                  .clients = clients,
                                  .seconds = divide_up(seconds, 2),
                                  .scripts = &calibration->sources.items[i],
                                  .script_count = 1};
        if (!measure(calibration, process, &job, vector_add(&calibration->loaded))) {
            return false;
        }
    }
    return true;
}

/* Measures one run for the fit, and tests with another number of clients. The test runs twice, before and after the
 * fit's run, so that the difference shows the noise of the measurement. */
static bool measure_concurrency(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    struct pgbench_job fit = {.title = "the cost of a waiter",
                              .clients = FIT_CLIENTS,
                              .seconds = divide_up(seconds, 2),
                              .scripts = calibration->sources.items,
                              .script_count = calibration->sources.count};
    struct pgbench_job test = fit;
    test.title = "the test";
    test.clients = TEST_CLIENTS;
    test.seconds = divide_up(seconds, 4);
    if (calibration_models_cpu(calibration)) {
        fit.title = "the CPU time that many clients add";
        fit.clients = 4 * loaded_clients(calibration);
        test.clients = 2 * loaded_clients(calibration);
    }

    struct text *errors = &calibration->errors;
    if (!pgbench_process_measure(process, &test, vector_add(&calibration->tests), errors)) {
        return false;
    }
    if (!pgbench_process_measure(process, &fit, &calibration->many, errors)) {
        return false;
    }
    return pgbench_process_measure(process, &test, vector_add(&calibration->tests), errors);
}

static const char *largest_table(const struct script_uses *uses) {
    const struct table_use *largest = &uses->tables.items[0];
    for (size_t i = 1; i < uses->tables.count; i++) {
        if (uses->tables.items[i].rows > largest->rows) {
            largest = &uses->tables.items[i];
        }
    }
    return largest->server_name != NULL ? largest->server_name : largest->name;
}

/* Each client locks a row of its own. A row lock changes no data, but its commit flushes the log. */
static void measure_group_commit(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    SCOPED_TEXT(sql);
    text_add(&sql, "SELECT 1 FROM %s LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;\n", largest_table(&calibration->uses));
    struct pgbench_job job = {
        .title = "group commit", .clients = 1, .seconds = divide_up(seconds, 6), .sql = sql.bytes};

    SCOPED_TEXT(errors);
    double alone_tps = measure_tps(process, &job, &errors);
    double together_tps = 0;
    if (alone_tps > 0) {
        job.clients = TEST_CLIENTS;
        together_tps = measure_tps(process, &job, &errors);
        calibration->busy_commit_ms = 1e3 / alone_tps;
        calibration->commit_gain = together_tps / alone_tps;
    }

    bool has_failed = together_tps == 0;
    if (has_failed) {
        fputs(text_string(&errors), stderr);
        text_add(&calibration->notes, "Group commit could not be measured. The config assumes that it works.\n");
    }
}

/* One client runs first and last. The difference shows whether the machine's speed has drifted. */
static bool measure_scripts(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    if (!measure_ping(calibration, process) || !measure_costs(calibration, process, seconds)) {
        return false;
    }
    if (calibration_models_cpu(calibration) && !measure_load(calibration, process, seconds)) {
        return false;
    }
    if (calibration->uses.nowait_script == NULL && !measure_concurrency(calibration, process, seconds)) {
        return false;
    }
    return measure_costs(calibration, process, seconds);
}

static enum exit_code measure_all(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    if (!pgbench_process_open(process, &calibration->errors) || !calibration_ask_server(calibration, process)) {
        return EXIT_CODE_INCOMPLETE;
    }
    if (calibration_models_cpu(calibration) && !find_server(calibration, process)) {
        return EXIT_CODE_INCOMPLETE;
    }
    if (!calibration_set_up(calibration, process->scale) || !calibration_try(calibration)) {
        return EXIT_CODE_USAGE;
    }

    if (!measure_scripts(calibration, process, seconds) || !calibration_match(calibration)) {
        return EXIT_CODE_INCOMPLETE;
    }
    calibration_set_costs(calibration);

    const double slow_commit_ms = 1;
    bool has_slow_commits = calibration->force_ms > 0 && calibration->trip_ms + calibration->force_ms > slow_commit_ms;
    if (has_slow_commits) {
        measure_group_commit(calibration, process, seconds);
        calibration_set_costs(calibration); /* again, now with busy_commit_ms */
    }
    return EXIT_CODE_DONE;
}

/* Each script has two full runs with one client, and with --cpus half a run under load. The fit and the test together
 * take one more run. */
static size_t expected_seconds(const struct calibration *calibration, int seconds) {
    size_t half_runs_per_script = calibration_models_cpu(calibration) ? 5 : 4;
    size_t half_runs = half_runs_per_script * calibration->sources.count;
    if (calibration->uses.nowait_script == NULL) {
        half_runs += 2;
    }
    return half_runs * (size_t)seconds / 2;
}

enum exit_code calibration_measure(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    if (calibration_models_cpu(calibration) &&
        calibration_has_nowait(calibration, "Omit --cpus.", &calibration->errors)) {
        return EXIT_CODE_USAGE;
    }

    SCOPED_TEXT(warning);
    calibration_has_nowait(calibration, "Only one client is measured.", &warning);
    fprintf(stderr, "%sRunning pgbench for about %zu s. The scripts' changes stay in the database.\n",
            text_string(&warning), expected_seconds(calibration, seconds));

    enum exit_code end = measure_all(calibration, process, seconds);
    if (pgbench_process_interrupted()) {
        text_clear(&calibration->errors);
        text_add(&calibration->errors, "ccsim: interrupted; no config was written\n");
        return EXIT_CODE_INTERRUPTED;
    }
    return end;
}
