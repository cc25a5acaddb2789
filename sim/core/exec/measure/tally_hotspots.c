/* tally_hotspots.c - records where transactions lose time (hotspots.h), if the run asks for it. */
#include <stdio.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/services.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/core/exec/waits.h"
#include "sim/core/exec/world.h"

/* The part of the time since `from_ns` that lies in the measured window. */
static int64_t measured_ns(const struct world *world, int64_t from_ns) {
    return world->agenda.now_ns - MAX(from_ns, world->tally.start_ns);
}

void tally_hotspots_begin(struct world *world, struct actor *actor) {
    actor->counted_wait = services_awaited_row(actor, services_awaited(world, actor));
    actor->counted_since_ns = world->agenda.now_ns;
}

void tally_hotspots_wait(struct world *world, const struct actor *actor) {
    struct hotspots *hotspots = world->hotspots;
    const struct awaited *awaited = &actor->counted_wait;
    int64_t waited_ns = measured_ns(world, actor->counted_since_ns);
    bool is_lock_wait = world->sites != NULL || actor->account.cause == TIME_LOCK_WAIT;

    struct hot_rows *rows = is_lock_wait ? &hotspots->locks : &hotspots->validations;
    hot_rows_add(rows, awaited->table != NULL ? awaited->table->name : NULL, awaited->key, waited_ns);
    hotspots->waited_ns[awaited->kind] += (double)waited_ns;
}

void tally_hotspots_rename(struct world *world, struct actor *actor) {
    struct awaited now = services_awaited_row(actor, services_awaited(world, actor));
    const struct awaited *before = &actor->counted_wait;
    if (now.kind != before->kind || now.table != before->table || now.key != before->key) {
        tally_hotspots_wait(world, actor);
        tally_hotspots_begin(world, actor);
    }
}

void tally_hotspots_start(struct world *world) {
    if (world->hotspots != NULL) {
        *world->hotspots = (struct hotspots){0};
    }
}

void tally_hotspots_sample(struct world *world) {
    if (world->hotspots == NULL) {
        return;
    }
    for (const struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        world->hotspots->waiters++;
    }
    world->hotspots->deadlocked += waits_count_deadlocked(world);
}

static void add_station(struct hotspots_queue *queue, struct station *station, double window_ns) {
    station_settle(station);
    queue->busy_ns += wide_to_double(station->busy_ns);
    if (station->servers != STATION_UNLIMITED) {
        queue->limited = true;
        queue->queued_ns += wide_to_double(station->queue_ns);
        queue->capacity_ns += (double)station->servers * window_ns;
    }
}

static void add_site(struct world *world, uint32_t site) {
    struct machine *machine = world_machine(world, site);
    struct hotspots_queue here[HOTSPOTS_STATIONS] = {{0}};
    double window_ns = (double)(world->agenda.now_ns - world->tally.start_ns);

    add_station(&here[HOTSPOTS_CPU], &machine->cpu, window_ns);
    add_station(&here[HOTSPOTS_LATCH], &machine->latch, window_ns);
    bool queues_at_log = !world->spec->system.log_group || world->spec->system.log_devices == OPTION_UNLIMITED;
    if (queues_at_log) {
        add_station(&here[HOTSPOTS_LOG], &machine->log, window_ns);
    }
    for (uint64_t i = 0; i < machine->disk_count; i++) {
        add_station(&here[HOTSPOTS_DISK], &machine->disks[i], window_ns);
    }

    /* Each station shows the load of its busiest site, and the queues of all sites. */
    for (int i = 0; i < HOTSPOTS_STATIONS; i++) {
        struct hotspots_queue *queue = &world->hotspots->stations[i];
        double queued_ns = queue->queued_ns + here[i].queued_ns;
        if (site == 0 || here[i].busy_ns > queue->busy_ns) {
            *queue = here[i];
            if (world->cc.sites > 1) {
                snprintf(queue->site, sizeof queue->site, "%.*s", HOTSPOTS_NAME_SIZE - 1,
                         geography_name(world->spec, site).text);
            }
        }
        queue->queued_ns = queued_ns;
    }
}

/* Checks that the recorded waits add up to the total lock wait. */
static void check_sum(const struct world *world) {
    const struct hot_rows *locks = &world->hotspots->locks;
    wide_int sum = (wide_int)locks->elsewhere;
    for (int i = 0; i < locks->count; i++) {
        sum += (uint64_t)locks->items[i].weight;
    }

    wide_int wait_ns = world->tally.time_ns[TIME_LOCK_WAIT];
    bool waits_overlap = world->cc.sites > 1 && wait_ns < sum; /* several branches can wait at once */
    CHECK_MSG(sum == wait_ns || waits_overlap, "the waits do not add up to the lock wait");
}

void tally_hotspots_finish(struct world *world) {
    struct hotspots *hotspots = world->hotspots;
    if (hotspots == NULL) {
        return;
    }

    for (const struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        tally_hotspots_wait(world, actor_seen(txn));
    }
    check_sum(world);
    for (uint32_t site = 0; site < world->cc.sites; site++) {
        add_site(world, site);
    }
}
