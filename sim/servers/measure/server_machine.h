/* server_machine.h - finds out what else used this machine's CPUs during a run, from two readings of /proc. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_MACHINE_H
#define CCSIM_SERVERS_MEASURE_SERVER_MACHINE_H

#include "sim/experiments/run/disturbance.h"

/* CPU times since the machine started, in clock ticks. All are 0 without /proc. */
struct server_machine {
    double allowed, idle, stolen; /* of the CPUs that this process may use: their whole time, and two parts of it */
    double other_programs; /* the time of the processes that are not this ccsim, a database server or the kernel */
    double busy, visible;  /* the time of all processes on the allowed CPUs, and of the processes that /proc lists */
    bool sees_kernel, sees_server;     /* a container hides the kernel's threads, like all other processes outside it */
    double periods, throttled_periods; /* of the CPU quotas that apply to this process. These are counts */
};

/* The folders are those of platform_facts, except in tests. They may be NULL. */
struct server_machine server_machine_read(const char *proc, const char *cgroups);
struct disturbances server_machine_judge(const struct server_machine *before, const struct server_machine *after,
                                         bool is_server_local);

#endif
