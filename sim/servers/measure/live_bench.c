/* live_bench.c - the life of a driver: it connects, waits for the start, runs its clients, and disconnects. */
#include "sim/servers/measure/live_bench.h"

#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>

size_t live_bench_share(const struct live_bench *bench, size_t total) {
    size_t drivers = live_bench_driver_count(bench);
    return (total + drivers - 1 - bench->driver) / drivers;
}

static void connect_all(struct live_bench *bench) {
    bench->connection_count = live_bench_share(bench, bench->drivers.connection_count);
    bench->connections = mem_new(bench->connection_count, sizeof *bench->connections);

    for (size_t i = 0; i < bench->connection_count; i++) {
        struct live_connection *connection = &bench->connections[i];
        connection->link = live_script_connect(&bench->live);
        if (connection->link == NULL) {
            return;
        }

        connection->shared = &bench->drivers.shared->connections[i * live_bench_driver_count(bench) + bench->driver];
        connection->shared->id = strtoll(connection->link->id, NULL, 10);
    }
}

/* The statements that still run must not commit during the audit. */
static void disconnect_all(struct live_bench *bench) {
    VECTOR(struct live_link *) links = {0};
    for (size_t i = 0; i < bench->connection_count; i++) {
        vector_push(&links, bench->connections[i].link);
    }
    live_end(bench->live.target, links.items, links.count);
    vector_free(&links);
    live_disconnect(bench->sampler.link);
}

void live_bench_await_wake_up(const struct live_bench *bench) {
    eventfd_t count;
    eventfd_read(bench->drivers.processes.items[bench->driver].wake_up, &count);
}

/* The process exits afterwards, which frees its memory and its descriptors. */
void live_bench_drive(void *context, size_t number) {
    struct live_bench *bench = context;
    bench->driver = number;
    prctl(PR_SET_TIMERSLACK, 1); /* the default of 50 us would lengthen every sleep */

    connect_all(bench);
    live_sampler_open(bench);
    live_loop_open(bench);
    live_tally_open(bench);

    if (!bench->live.mistake.found) {
        live_users_start(bench);
        live_tally_report_ready(bench);
        live_bench_await_wake_up(bench);
        bench->origin_ns = bench->drivers.shared->origin_ns;
        live_loop_run(bench);
    }

    if (bench->live.mistake.found) {
        live_drivers_stop(&bench->drivers);
    }
    live_tally_close(bench);
    disconnect_all(bench);
}
