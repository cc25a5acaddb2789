/* cpu_fit.h - derives costs from throughputs and from the server's CPU use.
 *
 * The CPU time of SELECT 1 is the unit. Each message costs one unit, and the statements share the rest of a script's
 * CPU time. Simulations then scale the CPU time until the loaded run matches, and set the time without a CPU until the
 * run with one client matches. The fit knows only counts and times of a script. The caller simulates it. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_CPU_FIT_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_CPU_FIT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A measured or simulated run. */
struct cpu_run {
    int64_t clients;
    double tps;
    double busy; /* the busy share of all CPUs */
};

struct cpu_script {
    double weight;
    struct cpu_run one, loaded;
    double messages, statements, forces; /* how many of each occur in one run of the script */
    double pause_ms;                     /* the time that the config spends in pauses */
    double fastest_ms;                   /* the lowest latency of a message */
    double plain_ms, forcing_ms; /* the lowest latency without and with a log flush; infinite: no such message */
    /* The results, for one run of the script. */
    double cpu_ms, trips_ms, waits_ms; /* waits_ms: time at the server that uses no CPU */
};

/* The means of the keys of [cost]. */
struct cpu_costs {
    double trip_ms, force_ms, statement_ms;
    double cpu_message_ms, cpu_statement_ms, cpu_wake_ms, cpu_crowd_ms, cpu_hop_ms, cpu_abort_ms;
};

struct cpu_fit {
    int64_t cpus;
    double unit_ms; /* the CPU time of SELECT 1 under load */
    bool is_queue;  /* scans pass dead index entries, which cost far less than old versions */
    struct cpu_script *scripts;
    size_t count;
    struct cpu_run crowded; /* a run of all scripts with more clients than `loaded`; 0 clients: none */
    /* Simulates `count` scripts from `first` on. The result is NaN after a failure. */
    struct cpu_run (*simulate)(void *context, const struct cpu_costs *costs, size_t first, size_t count,
                               int64_t clients);
    void *context;
};

/* The CPU time of one transaction. */
double cpu_run_time_ms(const struct cpu_run *run, int64_t cpus);
/* Fits each script, and returns the costs for all scripts together. */
struct cpu_costs cpu_fit_costs(const struct cpu_fit *fit);

#endif
