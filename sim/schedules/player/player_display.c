/* player_display.c - applies the timestamps that a schedule gives, and records the state that textbooks show: the
 * timestamps, R-TS and W-TS, and the sets of a validation (sim/core/cc/display.h).
 *
 * An algorithm only compares timestamps. So the player arranges ids or ages in the given order, and translates them
 * back for display. */
#include <inttypes.h>

#include "sim/core/exec/walker/access.h"
#include "sim/schedules/player/player_private.h"

/* A set of rows is a bit set, so it needs a bit for each row. */
static_assert(PLAY_DISPLAY_ROWS_MAX <= 32, "a set of rows must fit in uint32_t");

struct display_txn {
    struct text remarks; /* for the transaction's next event */
    uint32_t write_set;  /* the transaction's write set at its latest validation */
};

struct player_display {
    struct display_txn *txns;
    size_t noted; /* the number of completed events */
};

static int64_t number_of(const struct player *player, uint32_t txn) { return player->schedule->txns[txn]; }

/* ---- Timestamps ---- */

/* Returns the number of given timestamps that are smaller than the transaction's. */
static uint32_t rank_of(const struct schedule *schedule, uint32_t txn) {
    uint32_t rank = 0;
    for (size_t i = 0; i < schedule->txn_count; i++) {
        if (schedule->timestamps[i] < schedule->timestamps[txn]) {
            rank++;
        }
    }
    return rank;
}

/* The attempts get their ids in the given order. They also keep the versions that an older transaction needs later. */
static void begin_all(struct player *player) {
    size_t count = player->schedule->txn_count;
    uint32_t *order = mem_new(count, sizeof *order);
    for (uint32_t i = 0; i < count; i++) {
        order[rank_of(player->schedule, i)] = i;
    }

    for (size_t i = 0; i < count; i++) {
        struct actor *actor = driver_new_actor(&player->driver);
        player->txns[order[i]].actor = actor;
        actor->number = order[i];
        walker_run(&player->driver.world, actor);
    }
    mem_free(order);
}

static void add_timestamp(struct player *player, uint32_t txn, bool restarts) {
    struct play *play = player->play;
    size_t at = play->timestamps.count;
    struct play_timestamp timestamp = {.txn = txn, .restarts = restarts};
    if (player->schedule->timestamps != NULL && !restarts) {
        timestamp.value = player->schedule->timestamps[txn];
    } else {
        int64_t largest = at > 0 ? play->timestamps.items[at - 1].value : 0;
        timestamp.value = largest + 1;
        timestamp.event = (uint32_t)play->events.count;
    }

    /* The list stays sorted by value. */
    vector_push(&play->timestamps, timestamp);
    for (; at > 0 && play->timestamps.items[at - 1].value > timestamp.value; at--) {
        play->timestamps.items[at] = play->timestamps.items[at - 1];
    }
    play->timestamps.items[at] = timestamp;
}

void player_display_begin(struct player *player, struct txn *txn) {
    enum display_timestamp kind = player->ops.display != NULL ? player->ops.display->timestamp : DISPLAY_NO_TIMESTAMP;
    uint32_t number = player_number(actor_seen(txn));
    bool is_given = player->schedule->timestamps != NULL;
    if (kind == DISPLAY_AGE && is_given) {
        txn->age = 1 + rank_of(player->schedule, number);
    }
    if (player->display == NULL || kind == DISPLAY_NO_TIMESTAMP || txn_is_branch(txn)) {
        return;
    }

    /* The given timestamps are listed already, and a restart keeps its age. */
    bool restarts = player->txns[number].attempts > 1;
    bool needs_first = !restarts && !is_given;
    bool needs_another = restarts && kind == DISPLAY_ATTEMPT;
    if (needs_first || needs_another) {
        add_timestamp(player, number, restarts);
    }
}

/* Translates the id of an attempt, under DISPLAY_ATTEMPT. */
static int64_t timestamp_of(const struct player *player, uint64_t id) {
    return id == 0 ? 0 : player->play->timestamps.items[attempt_serial(id) - 1].value;
}

/* ---- R-TS and W-TS ---- */

static bool shows_each_version(const struct player *player) { return (player->ops.flags & CC_KEEPS_VERSIONS) != 0; }

static void reverse_stamps(struct play_stamps *stamps, size_t first, size_t end) {
    for (; first + 1 < end; first++, end--) {
        struct play_stamps swapped = stamps[first];
        stamps[first] = stamps[end - 1];
        stamps[end - 1] = swapped;
    }
}

/* Appends R-TS and W-TS of the row, or of each of its versions from the oldest on. */
static void list_stamps(struct player *player, uint32_t index) {
    struct play *play = player->play;
    struct store *store = &player->driver.world.store;
    const struct schedule_row *row = &player->schedule->rows[index];
    struct table *table = player->tables[row->table];
    struct record *record = store_record(store, table, row->id);

    size_t first = play->stamps.count;
    for (struct version *version = store_newest(store, table, row->id, record); version != NULL;
         version = version->older) {
        struct play_stamps stamps = {.row = index,
                                     .read = timestamp_of(player, player->ops.display->read_stamp(record, version)),
                                     .write = timestamp_of(player, version->writer)};
        /* A transaction can write a row twice. */
        size_t count = play->stamps.count;
        bool repeats_writer = count > first && play->stamps.items[count - 1].write == stamps.write;
        if (!repeats_writer) {
            vector_push(&play->stamps, stamps);
        }
        if (!shows_each_version(player)) {
            break;
        }
    }

    store_release(store, table, row->id, record);
    reverse_stamps(play->stamps.items, first, play->stamps.count);
}

static void add_comparison(const struct player *player, const struct txn *txn, const char *stamp, const char *row,
                           const struct version *version, uint64_t id, struct text *out) {
    text_add(out, "TS(T%" PRId64 ")=%" PRId64 " < %s(%s", number_of(player, player_number(actor_seen(txn))),
             timestamp_of(player, txn->id), stamp, row);
    if (shows_each_version(player)) {
        text_add(out, "@%" PRId64, timestamp_of(player, version->writer));
    }
    text_add(out, ")=%" PRId64, timestamp_of(player, id));
}

static void add_obsolete(const struct player *player, const struct txn *txn, const char *row,
                         const struct version *newest, bool is_final, struct text *out) {
    text_add(out, "Thomas's write rule skips the write of %s, because ", row);
    add_comparison(player, txn, "W-TS", row, newest, newest->writer, out);
    text_add(out, is_final ? ".\n" : ". It counts again if the younger writes are rolled back.\n");
}

/* Adds a remark if timestamp ordering refuses or skips the access. The ids of attempts serve as their timestamps. */
void player_display_access(struct player *player, const struct txn *txn, const struct row *row, bool writes,
                           enum cc_status status) {
    if (player->display == NULL || player->ops.display->read_stamp == NULL) {
        return;
    }

    struct text *out = &player->display->txns[player_number(actor_seen(txn))].remarks;
    const char *name = player->schedule->rows[player_row(player, row->table, row->key)].name;
    struct version *newest = store_newest(&player->driver.world.store, row->table, row->key, row->record);
    /* With several versions, the access concerns the newest one that is not younger than the transaction. */
    struct version *base = newest;
    while (shows_each_version(player) && base->writer > txn->id) {
        base = base->older;
    }
    uint64_t read_stamp = player->ops.display->read_stamp(row->record, base);

    if (status == CC_ABORT) {
        if (writes && read_stamp > txn->id) {
            text_add(out, "The write comes too late: ");
            add_comparison(player, txn, "R-TS", name, base, read_stamp, out);
            text_add(out, ".\n");
        } else if (base->writer > txn->id) {
            text_add(out, "The %s comes too late: ", writes ? "write" : "read");
            add_comparison(player, txn, "W-TS", name, base, base->writer, out);
            text_add(out, ".\n");
        }
    } else if (writes) {
        bool is_accepted = status == CC_OK || status == CC_SKIP;
        bool has_thomas_rule = (player->ops.flags & CC_SKIPS_OBSOLETE) != 0;
        if (is_accepted && has_thomas_rule && newest->writer > txn->id) {
            bool is_final = status == CC_SKIP;
            add_obsolete(player, txn, name, newest, is_final, out);
        }
    } else if (status == CC_OK && row->own != NULL && read_stamp < txn->id) {
        text_add(out, "A read of the transaction's own write does not change R-TS(%s).\n", name);
    }
}

/* ---- Validation ---- */

enum row_set { READ_SET, WRITE_SET };

static uint32_t set_of(const struct player *player, const struct txn *txn, enum row_set kind) {
    uint32_t set = 0;
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        uint32_t index = player_find_row(player, row->table, row->key);
        bool is_member = kind == WRITE_SET ? row->own != NULL : row->read_statement != 0;
        if (index != PLAY_NONE && is_member) {
            set |= 1u << index;
        }
    }
    return set;
}

static void add_rows(const struct player *player, uint32_t set, struct text *out) {
    const char *separator = "";
    text_add(out, "{");
    for (uint32_t i = 0; i < player->schedule->row_count; i++) {
        if ((set & 1u << i) != 0) {
            text_add(out, "%s%s", separator, player->schedule->rows[i].name);
            separator = ", ";
        }
    }
    text_add(out, "}");
}

static void add_set(const struct player *player, const char *name, uint32_t txn, uint32_t set, struct text *out) {
    text_add(out, "%s(T%" PRId64 ")=", name, number_of(player, txn));
    add_rows(player, set, out);
}

/* Ends a sentence about another transaction's set. `shared` is its overlap with the set `name` of `txn`. */
static void add_overlap(const struct player *player, const char *name, uint32_t txn, uint32_t shared,
                        struct text *out) {
    text_add(out, " and %s(T%" PRId64 ") ", name, number_of(player, txn));
    if (shared != 0) {
        text_add(out, "share ");
        add_rows(player, shared, out);
    } else {
        text_add(out, "are disjoint");
    }
    text_add(out, ".\n");
}

static void compare_backward(const struct player *player, const struct txn *txn, uint32_t reads) {
    uint32_t number = player_number(actor_seen(txn));
    struct text *out = &player->display->txns[number].remarks;

    bool has_started = false;
    for (size_t i = 0; i < player->history.count; i++) {
        const struct history_event *event = &player->history.items[i];
        uint32_t other = player->lives.items[event->life].txn;
        if (event->life == player_life_of(txn->id)) {
            has_started = true;
        }
        if (has_started && event->kind == HISTORY_END && event->committed) {
            uint32_t writes = player->display->txns[other].write_set;
            text_add(out, "T%" PRId64 " committed meanwhile: ", number_of(player, other));
            add_set(player, "WS", other, writes, out);
            add_overlap(player, "RS", number, reads & writes, out);
        }
    }
}

static void compare_forward(const struct player *player, uint32_t number, uint32_t writes) {
    if (writes == 0) {
        return;
    }

    struct text *out = &player->display->txns[number].remarks;
    for (uint32_t i = 0; i < player->schedule->txn_count; i++) {
        if (i != number && player->txns[i].state == PLAYER_LIVE && player->txns[i].actor->txn.state != TXN_SEALED) {
            uint32_t reads = set_of(player, &player->txns[i].actor->txn, READ_SET);
            text_add(out, "T%" PRId64 " is running: ", number_of(player, i));
            add_set(player, "RS", i, reads, out);
            add_overlap(player, "WS", number, reads & writes, out);
        }
    }
}

void player_display_validation(struct player *player, const struct txn *txn) {
    if (player->display == NULL || player->ops.display->validation == NULL) {
        return;
    }

    uint32_t number = player_number(actor_seen(txn));
    uint32_t reads = set_of(player, txn, READ_SET);
    struct display_txn *own = &player->display->txns[number];
    own->write_set = set_of(player, txn, WRITE_SET);

    text_add(&own->remarks, "T%" PRId64 " is validated with ", number_of(player, number));
    add_set(player, "RS", number, reads, &own->remarks);
    text_add(&own->remarks, " and ");
    add_set(player, "WS", number, own->write_set, &own->remarks);
    text_add(&own->remarks, ".\n");

    switch (player->ops.display->validation(player->driver.world.cc.options)) {
    case DISPLAY_BACKWARD: compare_backward(player, txn, reads); break;
    case DISPLAY_FORWARD: compare_forward(player, number, own->write_set); break;
    case DISPLAY_OWN_SETS: break;
    }
}

/* ---- The record ---- */

/* Gives the events since the last call their remarks, and the current R-TS and W-TS. */
void player_display_note(struct player *player) {
    struct play *play = player->play;
    struct player_display *display = player->display;
    if (display == NULL || display->noted >= play->events.count) {
        return;
    }

    uint32_t first = (uint32_t)play->stamps.count;
    bool shows_stamps = player->ops.display->read_stamp != NULL;
    if (shows_stamps) {
        for (uint32_t i = 0; i < player->schedule->row_count; i++) {
            list_stamps(player, i);
        }
    }

    for (; display->noted < play->events.count; display->noted++) {
        struct play_event *event = &play->events.items[display->noted];
        event->first_stamp = first;
        event->stamp_count = (uint32_t)play->stamps.count - first;
        if (event->txn != PLAY_NONE) {
            event->remarks = display->txns[event->txn].remarks;
            display->txns[event->txn].remarks = (struct text){0};
        }
    }
}

void player_display_open(struct player *player, bool is_wanted) {
    const struct schedule *schedule = player->schedule;
    const struct display *display = player->ops.display;
    if (display == NULL) {
        return;
    }

    bool is_too_large = schedule->step_count > PLAY_DISPLAY_STEPS_MAX || schedule->row_count > PLAY_DISPLAY_ROWS_MAX;
    player->play->is_too_large_to_display = is_wanted && is_too_large;
    if (is_wanted && !is_too_large) {
        player->display = mem_new(1, sizeof *player->display);
        player->display->txns = mem_new(schedule->txn_count, sizeof *player->display->txns);
        if (schedule->timestamps != NULL && display->timestamp != DISPLAY_NO_TIMESTAMP) {
            for (uint32_t i = 0; i < schedule->txn_count; i++) {
                add_timestamp(player, i, /*restarts=*/false);
            }
        }
    }

    /* Here the id of an attempt is its timestamp. So all transactions begin now, in the order of the given timestamps,
     * even if nothing is displayed. */
    if (schedule->timestamps != NULL && display->timestamp == DISPLAY_ATTEMPT) {
        begin_all(player);
    }
}

void player_display_close(struct player *player) {
    if (player->display != NULL) {
        for (size_t i = 0; i < player->schedule->txn_count; i++) {
            text_free(&player->display->txns[i].remarks);
        }
        mem_free(player->display->txns);
        mem_free(player->display);
    }
}
