/* pgbench_report.h - reads what pgbench measured: its report (standard output) and its transaction logs (-l).
 *
 * On failure, the functions add "FILE:LINE: message" to `errors` and return false. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_TOOL_PGBENCH_REPORT_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_TOOL_PGBENCH_REPORT_H

#include "sim/capacity/calibration/pgbench/tool/pgbench_file.h"

struct pgbench_latency {
    double mean_ms;
    size_t line;
    char text[128]; /* the start of the command */
};

/* The measurements of one script. */
struct pgbench_timing {
    size_t line;
    double cycle_ms; /* the mean time of one run of the script */
    VECTOR(struct pgbench_latency) latencies;
    VECTOR(double) logged_us;
};

struct pgbench_weight {
    int64_t weight;
    size_t line;
};

struct pgbench_report {
    const char *name; /* the name of the report in messages */
    int64_t clients, scale;
    int64_t tries; /* 0: unlimited */
    size_t clients_line, mode_line;
    double tps, processed, failed;
    double busy;                           /* set by the caller: the busy share of the server's CPUs; 0: unknown */
    bool has_log;                          /* a log was given, even an empty one */
    char mode[16];                         /* pgbench -M */
    VECTOR(struct pgbench_timing) timings; /* empty without pgbench -r */
    VECTOR(struct pgbench_weight) weights; /* empty for one script */
};

/* Free the report also after a failure. */
bool pgbench_report_read(struct pgbench_report *report, const char *path, const char *name, struct text *errors);
bool pgbench_report_add_log(struct pgbench_report *report, const char *path, struct text *errors);
/* Checks that the timing with this index lists the commands of the script. */
bool pgbench_report_matches(const struct pgbench_report *report, size_t index, const struct pgbench_script *script,
                            struct text *errors);
/* Averages the report with a repeat of the same run. Both must match the same scripts. */
void pgbench_report_average(struct pgbench_report *report, const struct pgbench_report *repeat);
/* Replaces the throughput, and scales the times with it. */
void pgbench_report_set_tps(struct pgbench_report *report, double tps);
void pgbench_report_free(struct pgbench_report *report);

/* Sorts the logged times. Returns their coefficient of variation without the slowest 1%, or 0 without a log. */
double pgbench_timing_spread(struct pgbench_timing *timing);

#endif
