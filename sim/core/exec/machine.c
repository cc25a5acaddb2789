#include "sim/core/exec/machine.h"

void machine_init(struct machine *machine, struct agenda *agenda, const struct system_settings *system) {
    station_init(&machine->cpu, agenda, system->cpus);
    station_init(&machine->latch, agenda, 1);
    station_init(&machine->log, agenda, system->log_devices);

    bool own_queues = system->disks != OPTION_UNLIMITED && system->disk_queues == DISK_QUEUES_OWN;
    machine->disk_count = own_queues ? (uint64_t)system->disks : 1;
    machine->disks = mem_new((size_t)machine->disk_count, sizeof *machine->disks);
    for (uint64_t i = 0; i < machine->disk_count; i++) {
        station_init(&machine->disks[i], agenda, own_queues ? 1 : system->disks);
    }
}

static void each_station(struct machine *machine, void (*visit)(struct station *)) {
    visit(&machine->cpu);
    visit(&machine->latch);
    visit(&machine->log);
    for (uint64_t i = 0; i < machine->disk_count; i++) {
        visit(&machine->disks[i]);
    }
}

void machine_free(struct machine *machine) {
    each_station(machine, station_free);
    mem_free(machine->disks);
}

void machine_reset(struct machine *machine) { each_station(machine, station_reset); }
