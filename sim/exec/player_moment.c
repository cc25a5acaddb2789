/* player_moment.c - records the blockers of a waiting transaction, the lock table after a step, and the final rows. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/exec/player_parts.h"
#include "sim/kit/lock.h"

static int by_number(const void *a, const void *b) {
    uint32_t left = *(const uint32_t *)a, right = *(const uint32_t *)b;
    return (left > right) - (left < right);
}

void player_list_blockers(struct player *player, const struct txn *waiting, struct play_numbers *out) {
    struct txn_list *list = &player->world.cc.search;
    list->count = 0;
    cc_blockers(player->world.ops, &player->world.cc, waiting, list, SIZE_MAX);
    for (size_t i = 0; i < list->count; i++) {
        vector_push(out, (uint32_t)player->schedule->txns[player_number(actor_of(list->items[i]))]);
    }
    if (out->count > 0) {
        qsort(out->items, out->count, sizeof *out->items, by_number);
    }
}

void play_add_numbers(const struct play_numbers *numbers, struct text *out) {
    enum { NAMED_MAX = 8 };
    for (size_t i = 0; i < numbers->count && i < NAMED_MAX; i++) {
        text_add(out, "%sT%" PRIu32, i > 0 ? ", " : "", numbers->items[i]);
    }
    if (numbers->count > NAMED_MAX) {
        text_add(out, " and %zu more", numbers->count - NAMED_MAX);
    } else if (numbers->count == 0) {
        text_add(out, "no transaction");
    }
}

/* ---- Locks and waits ---- */

struct lock_view {
    struct player *player;
    uint32_t row;
    int level;
    int64_t page;
};

static void show_lock(void *context, const struct lock *lock) {
    struct lock_view *view = context;
    struct play_lock shown = {.row = view->row,
                              .txn = player_number(actor_of(lock->owner)),
                              .mode = lock_mode_names[lock->mode],
                              .waits = lock->waits,
                              .gap = lock->gap,
                              .level = (uint8_t)view->level,
                              .page = view->page};
    vector_push(&view->player->play->locks, shown);
}

/* Records the locks on the database, the table and each page, in this order. */
static void note_granules(struct player *player, struct lock_view *view) {
    for (view->level = 3; view->level > 0; view->level--) {
        const struct record *last = NULL;
        for (size_t i = 0; i < player->schedule->row_count; i++) {
            view->row = player->by_id[i];
            int64_t id = player->schedule->rows[view->row].id;
            const struct record *record =
                player->ops.granule(&player->world.cc, player->table, id, view->level, &view->page);
            if (record != NULL && record != last) {
                lock_each(record, show_lock, view);
            }
            last = record;
        }
    }
}

static void note_locks(struct player *player) {
    struct lock_view view = {.player = player};
    if (player->ops.granule != NULL) {
        note_granules(player, &view);
    }
    for (size_t i = 0; i < player->schedule->row_count; i++) {
        int64_t id = player->schedule->rows[player->by_id[i]].id;
        view.row = player->by_id[i];
        struct record *record = store_record(&player->world.store, player->table, id);
        lock_each(record, show_lock, &view);
        store_release(&player->world.store, player->table, id, record);
    }
    view.row = PLAY_NONE;
    lock_each(player->table->end, show_lock, &view);
}

void player_moment(struct player *player) {
    struct play *play = player->play;
    struct play_moment *moment = &play->moments[player->now];
    moment->first_lock = play->locks.count;
    note_locks(player);
    moment->lock_count = play->locks.count - moment->first_lock;
}

/* ---- The final rows ---- */

void player_final(struct player *player) {
    struct play *play = player->play;
    struct store *store = &player->world.store;
    play->final = mem_new(player->schedule->row_count, sizeof *play->final);
    for (size_t i = 0; i < player->schedule->row_count; i++) {
        int64_t id = player->schedule->rows[i].id;
        struct record *record = store_record(store, player->table, id);
        const struct version *version = store_committed(store, player->table, id, record);
        play->final[i] = (struct play_final){.present = !version->absent, .value = version->value};
        store_release(store, player->table, id, record);
    }
}
