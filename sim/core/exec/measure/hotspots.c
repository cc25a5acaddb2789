#include "sim/core/exec/measure/hotspots.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"

const char *const hotspots_station_names[HOTSPOTS_STATIONS] = {"CPUs", "disks", "log", "latch"};

static struct hotspots_row *find(struct hotspots *hotspots, const char *table, int64_t key) {
    for (int i = 0; i < hotspots->row_count; i++) {
        struct hotspots_row *row = &hotspots->rows[i];
        if (row->key == key && strncmp(row->table, table, HOTSPOTS_NAME_SIZE - 1) == 0) {
            return row;
        }
    }
    return NULL;
}

/* Takes an unused counter, or else the smallest one. Its old count becomes the new row's error bound. */
static struct hotspots_row *take_over(struct hotspots *hotspots, const char *table, int64_t key) {
    struct hotspots_row *taken = &hotspots->rows[0];
    if (hotspots->row_count < HOTSPOTS_ROWS) {
        taken = &hotspots->rows[hotspots->row_count++];
    }
    for (int i = 0; i < hotspots->row_count; i++) {
        if (hotspots->rows[i].waited_ns < taken->waited_ns) {
            taken = &hotspots->rows[i];
        }
    }

    *taken = (struct hotspots_row){.key = key, .waited_ns = taken->waited_ns, .error_ns = taken->waited_ns};
    snprintf(taken->table, sizeof taken->table, "%s", table);
    return taken;
}

static struct hotspots_row *counter_of(struct hotspots *hotspots, const char *table, int64_t key) {
    struct hotspots_row *row = find(hotspots, table, key);
    if (row == NULL) {
        row = take_over(hotspots, table, key);
    }
    return row;
}

void hotspots_add(struct hotspots *hotspots, const char *table, int64_t key, int64_t waited_ns) {
    CHECK(waited_ns >= 0);
    if (table == NULL) {
        hotspots->elsewhere++;
        hotspots->elsewhere_ns += waited_ns;
        return;
    }
    struct hotspots_row *row = counter_of(hotspots, table, key);
    row->waits++;
    row->waited_ns += waited_ns;
}

void hotspots_merge(struct hotspots *hotspots, const struct hotspots *other) {
    for (int i = 0; i < other->row_count; i++) {
        const struct hotspots_row *from = &other->rows[i];
        struct hotspots_row *row = counter_of(hotspots, from->table, from->key);
        row->waits += from->waits;
        row->waited_ns += from->waited_ns;
        row->error_ns += from->error_ns;
    }
    hotspots->elsewhere += other->elsewhere;
    hotspots->elsewhere_ns += other->elsewhere_ns;
    hotspots->waiters += other->waiters;
    hotspots->deadlocked += other->deadlocked;

    for (int i = 0; i < HOTSPOTS_STATIONS; i++) {
        struct hotspots_queue *queue = &hotspots->stations[i];
        const struct hotspots_queue *more = &other->stations[i];

        /* `site` names the busiest site. It is empty with one site, and before the first merge. */
        bool is_other_site = queue->site[0] != '\0' && strcmp(queue->site, more->site) != 0;
        if (more->site_varies || is_other_site) {
            queue->site_varies = true;
        }
        memcpy(queue->site, more->site, sizeof queue->site);
        queue->limited = queue->limited || more->limited;
        queue->busy_ns += more->busy_ns;
        queue->queued_ns += more->queued_ns;
        queue->capacity_ns += more->capacity_ns;
    }
}

const struct hotspots_row *hotspots_worst_row(const struct hotspots *hotspots) {
    const struct hotspots_row *worst = NULL;
    for (int i = 0; i < hotspots->row_count; i++) {
        if (worst == NULL || hotspots->rows[i].waited_ns > worst->waited_ns) {
            worst = &hotspots->rows[i];
        }
    }
    return worst;
}
