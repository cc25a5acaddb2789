/* machine.h - the resources of one site. The options of [system] apply to each site. */
#ifndef CCSIM_CORE_EXEC_MACHINE_H
#define CCSIM_CORE_EXEC_MACHINE_H

#include <stdint.h>

#include "sim/core/exec/spec/settings.h"
#include "sim/core/kernel/station.h"

/* The state of group commit. */
struct log_group {
    struct actor *first, *last; /* the transactions that wait for the next flush */
    int64_t forces;             /* number of flushes in progress */
};

struct machine {
    struct station cpu, latch, log;
    struct station *disks;
    uint64_t disk_count; /* length of `disks`: 1 if all disks share a queue */
    struct log_group log_group;
    bool is_used; /* the site has had a branch */
};

void machine_init(struct machine *machine, struct agenda *agenda, const struct system_settings *system);
void machine_free(struct machine *machine);
/* Resets the statistics of all stations. */
void machine_reset(struct machine *machine);

#endif
