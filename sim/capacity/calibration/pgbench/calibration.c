/* calibration.c - reads the scripts and pairs them with their measurements. */
#include "sim/capacity/calibration/pgbench/calibration.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/define/sql_define.h"

/* Costs vary by at least this share. With constant times, the same client would win every race for a row. */
static const double spread_min = .03;
/* The coefficient of variation of CPU times. The constants of cpu_fit.c were fitted with this value. */
static const double cpu_spread = .3;

static bool accesses_table(const struct pgbench_script *script) {
    for (size_t i = 0; i < script->commands.count; i++) {
        if (script->commands.items[i].has_table) {
            return true;
        }
    }
    return false;
}

bool calibration_read(struct calibration *calibration) {
    struct text *errors = &calibration->errors;
    for (size_t i = 0; i < calibration->arguments.count; i++) {
        pgbench_file_add(&calibration->sources, calibration->arguments.items[i], &calibration->defines, errors);
    }
    if (calibration->schema_path != NULL &&
        pgbench_file_load(calibration->schema_path, &calibration->schema_files, &calibration->ddl, errors)) {
        text_add(&calibration->ddl, "\n;\n"); /* the last statement may lack its semicolon */
    }
    if (errors->length > 0) {
        return false;
    }

    /* This sets has_table in each command, which accesses_table reads. */
    script_use_find_without_schema(&calibration->uses, &calibration->sources, &calibration->defines);
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        if (!accesses_table(script)) {
            text_add(errors, "%s:1: the script accesses no table; write a SELECT, UPDATE, DELETE or INSERT\n",
                     script->path);
        }
    }
    return errors->length == 0;
}

bool calibration_has_nowait(const struct calibration *calibration, const char *advice, struct text *out) {
    const struct pgbench_script *script = calibration->uses.nowait_script;
    if (script != NULL) {
        text_add(
            out,
            "%s:%zu: pgbench cannot run NOWAIT under contention, because it ends each client that finds the row locked. %s\n",
            script->path, calibration->uses.nowait_line, advice);
    }
    return script != NULL;
}

bool calibration_check_one(struct calibration *calibration, const struct pgbench_report *report) {
    if (report->clients != 1) {
        text_add(&calibration->errors,
                 "%s:%zu: the latencies of %" PRId64 " clients include waits, which would count twice; "
                 "measure with -c 1, and give this report as --many\n",
                 report->name, report->clients_line, report->clients);
        return false;
    }
    if (report->timings.count == 0) {
        text_add(&calibration->errors, "%s:1: the report has no statement latencies; run pgbench with -r\n",
                 report->name);
        return false;
    }
    return true;
}

/* Adds a note if pgbench's log and its report count different numbers of transactions. This is no error, because the
 * log may hold only a sample. */
static void compare_log(struct calibration *calibration, const struct pgbench_report *report, size_t number) {
    size_t logged = 0;
    for (size_t i = 0; i < report->timings.count; i++) {
        logged += report->timings.items[i].logged_us.count;
    }

    if (report->has_log && (double)logged != report->processed) {
        text_add(&calibration->notes,
                 "Report %zu with one client has %.0f transactions, but its log has %zu. "
                 "Check that the log is complete and from the same run.\n",
                 number, report->processed, logged);
    }
}

static void add_measured_script(struct calibration *calibration, struct pgbench_timing *timing) {
    struct calibration_script script = {.timing = timing, .spread = cpu_spread};
    if (!calibration_models_cpu(calibration)) {
        script.spread = fmax(spread_min, pgbench_timing_spread(timing));
    }
    vector_push(&calibration->scripts, script);
}

/* Pairs the scripts with the timings of the runs with one client. A report may cover several scripts. */
static void match_one_client_runs(struct calibration *calibration) {
    size_t wanted = calibration->sources.count;
    size_t count = 0;
    for (size_t r = 0; r < calibration->one_client_runs.count; r++) {
        struct pgbench_report *report = &calibration->one_client_runs.items[r];
        compare_log(calibration, report, r + 1);
        for (size_t t = 0; t < report->timings.count; t++) {
            if (count < wanted) {
                /* A mismatch adds an error. */
                pgbench_report_matches(report, t, &calibration->sources.items[count], &calibration->errors);
                add_measured_script(calibration, &report->timings.items[t]);
            }
            count++;
        }
    }

    if (count != wanted) {
        text_add(&calibration->errors,
                 "--one: the number of measured scripts is %zu instead of %zu; "
                 "give one report for each script, in the same order\n",
                 count, wanted);
    }
}

static void match_weights(struct calibration *calibration, const struct pgbench_report *report) {
    const struct pgbench_scripts *scripts = &calibration->sources;
    for (size_t i = 1; i < report->weights.count && i < scripts->count; i++) {
        const struct pgbench_weight *first = &report->weights.items[0];
        const struct pgbench_weight *own = &report->weights.items[i];
        bool has_same_ratio = own->weight * scripts->items[0].weight == first->weight * scripts->items[i].weight;
        if (!has_same_ratio) {
            text_add(&calibration->errors,
                     "%s:%zu: this run weighs %s and %s as %" PRId64 " to %" PRId64 ", but the arguments as %" PRId64
                     " to %" PRId64 "; give the same weights, as in a.sql@3\n",
                     report->name, own->line, scripts->items[0].path, scripts->items[i].path, first->weight,
                     own->weight, scripts->items[0].weight, scripts->items[i].weight);
            return;
        }
    }
}

static void match_concurrent(struct calibration *calibration, const struct pgbench_report *report) {
    if (report->clients == 1) {
        text_add(&calibration->errors, "%s:%zu: one client never waits; measure with several, such as -c 16\n",
                 report->name, report->clients_line);
    } else if (report->clients > 0 && strcmp(report->mode, calibration->one_client_runs.items[0].mode) != 0) {
        text_add(&calibration->errors,
                 "%s:%zu: the query mode differs from the run with one client; measure with -M %s\n", report->name,
                 report->mode_line, calibration->one_client_runs.items[0].mode);
    } else if (report->timings.count > 0 && report->timings.count != calibration->sources.count) {
        text_add(&calibration->errors, "%s:%zu: the run had another number of scripts; measure all scripts together\n",
                 report->name, report->timings.items[0].line);
    } else {
        match_weights(calibration, report);
        for (size_t i = 0; i < report->timings.count; i++) {
            pgbench_report_matches(report, i, &calibration->sources.items[i], &calibration->errors);
        }
    }
}

const struct pgbench_report *calibration_loaded_ping(const struct calibration *calibration) {
    const struct pgbench_report *max = calibration->pings.items;
    for (size_t i = 1; i < calibration->pings.count; i++) {
        if (calibration->pings.items[i].clients > max->clients) {
            max = &calibration->pings.items[i];
        }
    }
    return max;
}

/* Checks that the reported CPU use is possible. A client occupies at most one CPU. The server's own processes may
 * add a little. */
static void check_busy(struct calibration *calibration, const struct pgbench_report *report) {
    double busy_cpus = report->busy * (double)calibration->cpus;
    if (!(report->busy > 0)) {
        text_add(&calibration->errors,
                 "%s:1: the server's CPU use in this run is unknown; add --busy after the report\n", report->name);
    } else if (busy_cpus > 1.2 * (double)report->clients) {
        text_add(&calibration->errors,
                 "%s:%zu: the clients of this run cannot keep %.1f CPUs busy; --busy is the share of all CPUs, "
                 "without other load\n",
                 report->name, report->clients_line, busy_cpus);
    }
}

static void match_loaded(struct calibration *calibration, size_t index) {
    const struct pgbench_report *loaded = &calibration->loaded.items[index];
    const char *mode = calibration->one_client_runs.items[index].mode;
    struct text *errors = &calibration->errors;
    check_busy(calibration, &calibration->one_client_runs.items[index]);
    check_busy(calibration, loaded);

    if (loaded->clients == 1 || loaded->timings.count > 1 || strcmp(loaded->mode, mode) != 0) {
        text_add(errors, "%s:%zu: --loaded needs a run of one script with several clients and with -M %s\n",
                 loaded->name, loaded->clients_line, mode);
    } else if (loaded->timings.count == 1) {
        pgbench_report_matches(loaded, 0, &calibration->sources.items[index], errors);
    }

    if (calibration_has_many_run(calibration) && calibration->many.clients < 2 * loaded->clients) {
        text_add(errors, "%s:%zu: --many needs at least twice the clients of --loaded\n", calibration->many.name,
                 calibration->many.clients_line);
    }
}

/* A report without latencies does not show its statements, so it is trusted. */
static bool may_be_ping(const struct pgbench_report *report) {
    if (report->timings.count == 0) {
        return true;
    }

    const struct pgbench_timing *timing = &report->timings.items[0];
    bool has_one_statement = report->timings.count == 1 && timing->latencies.count == 1;
    return has_one_statement && strncasecmp(timing->latencies.items[0].text, "SELECT 1", strlen("SELECT 1")) == 0;
}

/* Checks the runs that --cpus needs, and takes the latency of SELECT 1 from its run with one client. */
static void match_cpu_runs(struct calibration *calibration) {
    size_t count = calibration->sources.count;
    if (calibration->one_client_runs.count != count || calibration->loaded.count != count) {
        text_add(&calibration->errors, "--cpus: give one --one and one --loaded for each script, in the same order\n");
        return;
    }
    if (calibration->pings.count == 0 || calibration_loaded_ping(calibration)->clients == 1) {
        text_add(&calibration->errors, "--cpus: add --ping with a run of SELECT 1 that had several clients\n");
        return;
    }

    check_busy(calibration, calibration_loaded_ping(calibration));
    for (size_t i = 0; i < calibration->pings.count; i++) {
        const struct pgbench_report *ping = &calibration->pings.items[i];
        /* A report without timings passes this test, so items[0] exists below. */
        if (!may_be_ping(ping)) {
            text_add(&calibration->errors, "%s:%zu: --ping needs a run of SELECT 1\n", ping->name,
                     ping->timings.items[0].line);
        } else if (ping->clients == 1) {
            calibration->ping_ms = 1e3 / ping->tps;
        }
    }

    for (size_t i = 0; i < count; i++) {
        match_loaded(calibration, i);
    }
}

/* Checks that the reports belong to the scripts. Returns false if there is an error. */
bool calibration_match(struct calibration *calibration) {
    match_one_client_runs(calibration);
    if (calibration_models_cpu(calibration)) {
        match_cpu_runs(calibration);
    }

    /* `many` is the run of --many. Without that flag, it has 0 clients. */
    match_concurrent(calibration, &calibration->many);
    for (size_t i = 0; i < calibration->tests.count; i++) {
        const struct pgbench_report *test = &calibration->tests.items[i];
        match_concurrent(calibration, test);
        if (calibration->loaded.count == 1 && test->clients == calibration->loaded.items[0].clients) {
            text_add(&calibration->errors,
                     "%s:%zu: the fit (--loaded) has the same number of clients; test with another number\n",
                     test->name, test->clients_line);
        } else if (test->clients == calibration->many.clients) {
            text_add(&calibration->errors,
                     "%s:%zu: the fit (--many) has the same number of clients; test with another number\n", test->name,
                     test->clients_line);
        }
    }

    bool has_concurrent_run =
        calibration_has_many_run(calibration) || calibration->tests.count > 0 || calibration->loaded.count > 0;
    if (has_concurrent_run) {
        /* This adds an error if a script has NOWAIT. */
        calibration_has_nowait(calibration, "Give only reports of one client.", &calibration->errors);
    }
    return calibration->errors.length == 0;
}

void calibration_free(struct calibration *calibration) {
    for (size_t i = 0; i < calibration->one_client_runs.count; i++) {
        pgbench_report_free(&calibration->one_client_runs.items[i]);
    }
    for (size_t i = 0; i < calibration->tests.count; i++) {
        pgbench_report_free(&calibration->tests.items[i]);
    }
    for (size_t i = 0; i < calibration->loaded.count; i++) {
        pgbench_report_free(&calibration->loaded.items[i]);
    }
    for (size_t i = 0; i < calibration->pings.count; i++) {
        pgbench_report_free(&calibration->pings.items[i]);
    }
    vector_free(&calibration->loaded);
    vector_free(&calibration->pings);
    pgbench_report_free(&calibration->many);

    script_use_free(&calibration->uses);
    pgbench_file_free(&calibration->sources);
    sql_define_free(&calibration->schema);
    bool has_parsed_schema = calibration->definition.values.objects != NULL;
    if (has_parsed_schema) {
        sql_script_free(&calibration->definition);
    }
    sql_arena_free(&calibration->arena);
    text_free(&calibration->ddl);
    sql_pieces_free(&calibration->schema_files);
    text_free(&calibration->setup);

    vector_free(&calibration->server_tables);
    vector_free(&calibration->arguments);
    vector_free(&calibration->rows);
    vector_free(&calibration->one_client_runs);
    vector_free(&calibration->tests);
    vector_free(&calibration->scripts);
    text_free(&calibration->sentence);
    text_free(&calibration->notes);
    text_free(&calibration->errors);
}
