/* calibration_measure.c - the sequence of pgbench runs on the user's database. */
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
    double before = calibration->server != 0 ? server_time_seconds(calibration->server) : 0;
    bool measured = pgbench_process_measure(process, job, report, &calibration->errors);
    if (measured && calibration->server != 0) {
        double seconds = fmax(1e-3, server_time_seconds(calibration->server) - before);
        report->busy = seconds * report->tps / report->processed / (double)calibration->cpus;
        fprintf(stderr, "  %.2f busy CPUs\n", report->busy * (double)calibration->cpus);
        if (report->busy > 1.2) {
            text_add(&calibration->errors, "ccsim: --cpus: the server used more CPUs than this number\n");
            return false;
        }
    }
    return measured;
}

/* Returns the throughput of a job of one statement, or 0 after a failure. */
static double probe(struct pgbench_process *process, const struct pgbench_job *job, struct text *errors) {
    struct pgbench_report report;
    double tps = pgbench_process_measure(process, job, &report, errors) ? report.tps : 0;
    pgbench_report_free(&report);
    return tps;
}

/* Measures the round trip with SELECT 1. The latency of a BEGIN would show it too, but any other statement may take
 * much longer than a round trip. */
static bool measure_ping(struct calibration *calibration, struct pgbench_process *process) {
    for (size_t s = 0; calibration->cpus == 0 && s < calibration->sources.count; s++) {
        for (size_t i = 0; i < calibration->sources.items[s].commands.count; i++) {
            if (calibration->sources.items[s].commands.items[i].inside) {
                return true;
            }
        }
    }
    struct pgbench_job job = {.title = "the round trip", .clients = 1, .seconds = 1, .sql = "SELECT 1;\n"};
    double tps = probe(process, &job, &calibration->errors);
    calibration->ping_ms = tps > 0 ? 1e3 / tps : 0;
    return tps > 0;
}

static void add_repeat(struct calibration *calibration, size_t script, const struct pgbench_report *repeat) {
    struct pgbench_report *first = &calibration->ones.items[script];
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

/* Measures each script with one client. The second call averages its results with those of the first. */
static bool measure_costs(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    bool valid = true, is_repeat = calibration->ones.count > 0;
    for (size_t i = 0; valid && i < calibration->sources.count; i++) {
        const struct pgbench_script *script = &calibration->sources.items[i];
        SCOPED_TEXT(title);
        text_add(&title, "the costs of %s%s", script->name, is_repeat ? ", again" : "");
        struct pgbench_job job = {
            .title = title.bytes, .clients = 1, .seconds = seconds, .scripts = script, .script_count = 1};
        struct pgbench_report report;
        valid = measure(calibration, process, &job, &report) && calibration_check_one(calibration, &report) &&
                pgbench_report_matches(&report, 0, script, &calibration->errors);
        if (!is_repeat) {
            vector_push(&calibration->ones, report);
            continue;
        }
        if (valid) {
            add_repeat(calibration, i, &report);
        }
        pgbench_report_free(&report);
    }
    return valid;
}

/* The number of clients that keeps the CPUs busy. A later run has four times as many, which must stay within
 * PostgreSQL's default of 100 connections. */
static int loaded_clients(const struct calibration *calibration) {
    return calibration->cpus > 2 ? 24 : 8 * (int)calibration->cpus;
}

static bool measure_load(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    struct pgbench_job job = {.title = "the CPU time of SELECT 1",
                              .clients = loaded_clients(calibration),
                              .seconds = (seconds + 5) / 6,
                              .sql = "SELECT 1;\n"};
    bool valid = measure(calibration, process, &job, vector_add(&calibration->pings));
    job = (struct pgbench_job){
        .title = "the CPU time of a script", .clients = job.clients, .seconds = (seconds + 1) / 2, .script_count = 1};
    for (size_t i = 0; valid && i < calibration->sources.count; i++) {
        job.scripts = &calibration->sources.items[i];
        valid = measure(calibration, process, &job, vector_add(&calibration->loaded));
    }
    return valid;
}

/* The test runs in two halves, whose difference shows the noise of the measurement. */
static bool measure_concurrency(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    struct pgbench_job fit = {.title = "the cost of a waiter",
                              .clients = FIT_CLIENTS,
                              .seconds = (seconds + 1) / 2,
                              .scripts = calibration->sources.items,
                              .script_count = calibration->sources.count};
    struct pgbench_job test = fit;
    test.title = "the test";
    test.clients = TEST_CLIENTS;
    test.seconds = (seconds + 3) / 4;
    if (calibration->cpus > 0) {
        fit.title = "the CPU time that many clients add";
        fit.clients = 4 * loaded_clients(calibration);
        test.clients = 2 * loaded_clients(calibration);
    }
    return pgbench_process_measure(process, &test, vector_add(&calibration->tests), &calibration->errors) &&
           pgbench_process_measure(process, &fit, &calibration->many, &calibration->errors) &&
           pgbench_process_measure(process, &test, vector_add(&calibration->tests), &calibration->errors);
}

/* Each client locks a row of its own. A row lock changes no data, but its commit flushes the log. */
static void measure_group_commit(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    const struct table_use *tables = calibration->uses.tables.items, *largest = tables;
    for (size_t i = 1; i < calibration->uses.tables.count; i++) {
        largest = tables[i].rows > largest->rows ? &tables[i] : largest;
    }
    SCOPED_TEXT(sql);
    SCOPED_TEXT(errors);
    text_add(&sql, "SELECT 1 FROM %s LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;\n",
             largest->server_name != NULL ? largest->server_name : largest->name);
    struct pgbench_job job = {.title = "group commit", .clients = 1, .seconds = (seconds + 5) / 6, .sql = sql.bytes};
    double alone = probe(process, &job, &errors);
    job.clients = TEST_CLIENTS;
    double together = alone > 0 ? probe(process, &job, &errors) : 0;
    calibration->busy_commit_ms = alone > 0 ? 1e3 / alone : 0;
    calibration->commit_gain = together > 0 ? together / alone : 0;
    if (together == 0) {
        fputs(text_string(&errors), stderr);
        text_add(&calibration->notes, "Group commit could not be measured. The config assumes that it works.\n");
    }
}

static enum exit_code measure_all(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    if (!pgbench_process_open(process, &calibration->errors) || !calibration_ask_server(calibration, process) ||
        (calibration->cpus > 0 && !find_server(calibration, process))) {
        return EXIT_CODE_INCOMPLETE;
    }
    if (!calibration_set_up(calibration, process->scale) || !calibration_try(calibration)) {
        return EXIT_CODE_USAGE;
    }
    bool measured = measure_ping(calibration, process) && measure_costs(calibration, process, seconds) &&
                    (calibration->cpus == 0 || measure_load(calibration, process, seconds)) &&
                    (calibration->uses.nowait_script != NULL || measure_concurrency(calibration, process, seconds)) &&
                    measure_costs(calibration, process, seconds) && calibration_match(calibration);
    if (measured) {
        calibration_set_costs(calibration);
        if (calibration->force_ms > 0 && calibration->trip_ms + calibration->force_ms > 1) {
            measure_group_commit(calibration, process, seconds);
            calibration_set_costs(calibration);
        }
    }
    return measured ? EXIT_CODE_DONE : EXIT_CODE_INCOMPLETE;
}

enum exit_code calibration_measure(struct calibration *calibration, struct pgbench_process *process, int seconds) {
    if (calibration->cpus > 0 && calibration_has_nowait(calibration, "Omit --cpus.", &calibration->errors)) {
        return EXIT_CODE_USAGE;
    }
    SCOPED_TEXT(warning);
    size_t halves = (calibration->cpus > 0 ? 5 : 4) * calibration->sources.count + 2;
    halves -= calibration_has_nowait(calibration, "Only one client is measured.", &warning) ? 2 : 0;
    fprintf(stderr, "%sRunning pgbench for about %zu s. The scripts' changes stay in the database.\n",
            text_string(&warning), halves * (size_t)seconds / 2);
    enum exit_code end = measure_all(calibration, process, seconds);
    if (pgbench_process_interrupted()) {
        text_clear(&calibration->errors);
        text_add(&calibration->errors, "ccsim: interrupted; no config was written\n");
        return EXIT_CODE_INTERRUPTED;
    }
    return end;
}
