/* calibration.h - makes a config from pgbench's measurements (docs/reference/calibrate.md).
 *
 * The config holds the scripts as SQL, behind a schema and generated rows. Runs with one client give all costs
 * except that of a lock waiter, which is fitted to one run with many clients. Further runs only test the prediction.
 * If the number of CPUs is known, cpu_fit.h gives the costs instead. A function that fails adds its message to
 * `errors`. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_CALIBRATION_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_CALIBRATION_H

#include "sim/capacity/calibration/pgbench/cpu_fit.h"
#include "sim/capacity/calibration/pgbench/script_use.h"
#include "sim/capacity/calibration/pgbench/tool/pgbench_process.h"
#include "sim/core/store/level.h"
#include "sim/experiments/run/runner.h"

#define CALIBRATION_CONFIG          "the config" /* what messages call the generated config */
#define CALIBRATION_TRIGGERS        "ccsim does not model the triggers of"
#define CALIBRATION_CASCADES        "ccsim does not model the cascades into other tables"
#define CALIBRATION_UPDATE_CASCADES "ccsim does not model all cascades of an UPDATE of"

struct server_table {
    const char *schema, *name, *sql_name;
    int64_t rows;
};

struct calibration_script {
    struct pgbench_timing *timing; /* the script's measurements with one client; points into `one_client_runs` */
    double spread, think_ms;
};

struct calibration {
    /* What the user asked for. */
    VECTOR(const char *) arguments; /* the scripts, with their weights */
    VECTOR(const char *) rows;      /* NAME=VALUE */
    struct sql_names defines;       /* NAME=VALUE, in `arena` */
    const char *schema_path;        /* or NULL */
    int level;                      /* the database's default; LEVEL_OWN: unknown */
    int64_t cpus;                   /* the number of the server's CPUs; 0: the config gets no CPU time */
    int64_t drivers;                /* only with --on; 0: not given */

    /* The SQL. */
    struct sql_arena arena;
    struct pgbench_scripts sources;
    struct script_uses uses;
    struct text ddl, setup;
    struct sql_pieces schema_files; /* where the lines of `ddl` come from, with `schema_path` */
    size_t ddl_offset, ddl_line; /* where the schema starts: its offset in `setup`, and its line in the latest config */
    struct sql_script definition; /* the parsed form of `ddl` */
    struct sql_schema schema;

    /* The measurements. */
    VECTOR(struct server_table) server_tables;
    bool has_server_schema;
    int64_t deadlock_ms; /* 0: unknown */
    VECTOR(struct pgbench_report) one_client_runs, tests;
    VECTOR(struct pgbench_report) loaded, pings; /* only with `cpus`: each script alone under load, and SELECT 1 */
    int64_t server;                              /* the process whose CPU time is measured, or 0 */
    struct pgbench_report many;                  /* the run with many clients; 0 clients: not measured */
    double ping_ms;                              /* the latency of SELECT 1; 0: not measured */
    double drift;                                /* the relative difference between the repeats with one client */
    double busy_commit_ms; /* the latency of commits that follow each other without a pause; 0: not measured */
    /* The throughput of 8 clients on separate rows, divided by the throughput of one client; 0: not measured. */
    double commit_gain;

    /* The results. */
    VECTOR(struct calibration_script) scripts; /* one entry for each entry of `sources` */
    double trip_ms, force_ms, waiter_ms;
    bool waiter_fitted;
    struct cpu_costs costs; /* set only if `cpus` is known */
    double busy_share;      /* the CPU utilization in the latest simulation */
    double failed_share;    /* the share of the transactions that failed in the latest simulation */
    int margin_percent;
    struct text sentence, notes, errors; /* `notes` and `errors` hold whole lines */
};

/* Whether the config gets CPU times (--cpus). */
static inline bool calibration_models_cpu(const struct calibration *calibration) { return calibration->cpus > 0; }

/* Whether there is a run with many clients (--many). */
static inline bool calibration_has_many_run(const struct calibration *calibration) {
    return calibration->many.clients > 0;
}

/* --- calibration.c: the input --- */

/* Reads the scripts and the file of the schema. */
bool calibration_read(struct calibration *calibration);
/* pgbench ends a client whose NOWAIT fails. Adds a message that ends with `advice` if a script has NOWAIT. */
bool calibration_has_nowait(const struct calibration *calibration, const char *advice, struct text *out);
/* Checks that costs can be derived from a report: it must have one client and the latency of each statement. */
bool calibration_check_one(struct calibration *calibration, const struct pgbench_report *report);
/* Checks all reports against the scripts, and fills in `scripts`. */
bool calibration_match(struct calibration *calibration);
/* The report of SELECT 1 with the most clients. */
const struct pgbench_report *calibration_loaded_ping(const struct calibration *calibration);
void calibration_free(struct calibration *calibration);

/* --- calibration_setup.c --- */

/* Writes the SQL that creates and fills the tables into `setup`. If `ddl` has no schema, guesses one from the
 * scripts. */
bool calibration_set_up(struct calibration *calibration, int64_t scale);
void calibration_report_setup(struct calibration *calibration, const char *line, const char *message);
/* The start of a line of the text. */
const char *calibration_line(const char *text, size_t number);

/* --- calibration_sql.c --- */

/* Adds [workload] and [sql] with a range of the scripts. Measured scripts get their costs. */
void calibration_write_sql(struct calibration *calibration, size_t first, size_t count, struct text *out);
/* Reports an error of the latest config at its place in the user's files. */
void calibration_report_error(struct calibration *calibration, const char *config, const char *error,
                              bool statement_failed);

/* --- calibration_server.c and calibration_measure.c --- */

/* Asks the server for its isolation level, its deadlock timeout, the scripts' tables and pgbench's scale. */
bool calibration_ask_server(struct calibration *calibration, struct pgbench_process *process);
/* Sets up and measures the scripts, and sets the costs. A run with one client lasts `seconds`. */
enum exit_code calibration_measure(struct calibration *calibration, struct pgbench_process *process, int seconds);

/* --- calibration_cost.c --- */

#define CALIBRATION_SLEEP_SPREAD .03 /* the coefficient of variation of sleeps, in a config with CPU times */
enum { CALIBRATION_COST_BYTES = 64 };

/* Writes the distribution of a cost into `buffer`, which has CALIBRATION_COST_BYTES, and returns the buffer. */
char *calibration_format_cost(char *buffer, double mean_ms, double spread);

/* Some consecutive scripts, and the weighted means of their measurements. */
struct calibration_group {
    size_t first, count;
    double cycle_ms, think_ms, spread;
};
struct calibration_group calibration_group(const struct calibration *calibration, size_t first, size_t count);

void calibration_set_costs(struct calibration *calibration);
/* The counts and times of a script that the fit of CPU time needs. */
struct cpu_script calibration_cpu_script(const struct calibration *calibration, size_t index);
/* Adds the comment `-- cost:` if the command has a cost. */
void calibration_add_cost(const struct calibration *calibration, size_t script, size_t index, struct text *out);

/* --- calibration_config.c --- */

const char *calibration_algorithm(const struct calibration *calibration);
void calibration_write(struct calibration *calibration, const struct calibration_group *group, struct text *out);

/* --- calibration_fit.c --- */

/* Simulates the set-up and each script once. So SQL that ccsim refuses is reported before the long measurement
 * starts. */
bool calibration_try(struct calibration *calibration);
/* Fits the cost of a lock waiter, or the CPU times. Then sets the safety margin, and the sentence on the accuracy. */
enum exit_code calibration_fit(struct calibration *calibration);

#endif
