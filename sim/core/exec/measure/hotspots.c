#include "sim/core/exec/measure/hotspots.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/assertion.h"

const char *const hotspots_station_names[HOTSPOTS_STATIONS] = {"CPUs", "disks", "log", "latch"};

static struct hot_row *find(struct hot_rows *rows, const char *table, int64_t key) {
    for (int i = 0; i < rows->count; i++) {
        struct hot_row *row = &rows->items[i];
        if (row->key == key && strncmp(row->table, table, HOTSPOTS_NAME_SIZE - 1) == 0) {
            return row;
        }
    }
    return NULL;
}

/* Takes an unused counter, or else the smallest one. Its old weight becomes the new row's error bound. */
static struct hot_row *take_over(struct hot_rows *rows, const char *table, int64_t key) {
    struct hot_row *taken = &rows->items[0];
    if (rows->count < HOTSPOTS_ROWS) {
        taken = &rows->items[rows->count++];
    }
    for (int i = 0; i < rows->count; i++) {
        if (rows->items[i].weight < taken->weight) {
            taken = &rows->items[i];
        }
    }

    *taken = (struct hot_row){.key = key, .weight = taken->weight, .error = taken->weight};
    snprintf(taken->table, sizeof taken->table, "%s", table);
    return taken;
}

static struct hot_row *counter_of(struct hot_rows *rows, const char *table, int64_t key) {
    struct hot_row *row = find(rows, table, key);
    if (row == NULL) {
        row = take_over(rows, table, key);
    }
    return row;
}

void hot_rows_add(struct hot_rows *rows, const char *table, int64_t key, int64_t weight) {
    CHECK(weight >= 0);
    if (table == NULL) {
        rows->elsewhere += weight;
        return;
    }
    struct hot_row *row = counter_of(rows, table, key);
    row->events++;
    row->weight += weight;
}

double hot_rows_weight(const struct hot_rows *rows) {
    double sum = 0;
    for (int i = 0; i < rows->count; i++) {
        sum += (double)rows->items[i].weight;
    }
    return sum;
}

const struct hot_row *hot_rows_worst(const struct hot_rows *rows) {
    const struct hot_row *worst = NULL;
    for (int i = 0; i < rows->count; i++) {
        if (worst == NULL || rows->items[i].weight > worst->weight) {
            worst = &rows->items[i];
        }
    }
    return worst;
}

static void merge_rows(struct hot_rows *rows, const struct hot_rows *other) {
    for (int i = 0; i < other->count; i++) {
        const struct hot_row *from = &other->items[i];
        struct hot_row *row = counter_of(rows, from->table, from->key);
        row->events += from->events;
        row->weight += from->weight;
        row->error += from->error;
    }
    rows->elsewhere += other->elsewhere;
}

void hotspots_merge(struct hotspots *hotspots, const struct hotspots *other) {
    merge_rows(&hotspots->locks, &other->locks);
    merge_rows(&hotspots->validations, &other->validations);
    merge_rows(&hotspots->aborts, &other->aborts);
    for (int kind = 0; kind < AWAITS_KINDS; kind++) {
        hotspots->waited_ns[kind] += other->waited_ns[kind];
    }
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

double hotspots_waited_ns(const struct hotspots *hotspots) {
    double sum_ns = 0;
    for (int kind = 0; kind < AWAITS_KINDS; kind++) {
        sum_ns += hotspots->waited_ns[kind];
    }
    return sum_ns;
}
