/* player_moment.c - records the blockers of a waiting transaction, the lock table after a step, and the final rows. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/core/kit/lock/lock.h"
#include "sim/core/kit/locking/age_lock.h"
#include "sim/schedules/player/player_private.h"

static int by_number(const void *a, const void *b) {
    uint32_t left = *(const uint32_t *)a, right = *(const uint32_t *)b;
    return (left > right) - (left < right);
}

static void drop_repeats(struct play_numbers *sorted) {
    size_t kept = 0;
    for (size_t i = 0; i < sorted->count; i++) {
        if (kept == 0 || sorted->items[i] != sorted->items[kept - 1]) {
            sorted->items[kept++] = sorted->items[i];
        }
    }
    sorted->count = kept;
}

void player_list_blockers(struct player *player, const struct txn *waiting, bool is_brief, struct play_numbers *out) {
    struct txn_list list = {0}; /* a deadlock search may be using cc.search */
    for (const struct txn *branch = family_first(waiting); branch != NULL; branch = branch->sibling) {
        if (branch->state == TXN_WAITING) {
            /* A brief list asks for one more blocker, which shows whether the list is cut. */
            cc_blockers(player->driver.world.ops, &player->driver.world.cc, branch, &list,
                        is_brief ? PLAY_FEW_BLOCKERS + 1 : SIZE_MAX);
        }
    }

    out->is_cut = is_brief && list.count > PLAY_FEW_BLOCKERS;
    for (size_t i = 0; i < list.count; i++) {
        vector_push(out, (uint32_t)player->schedule->txns[player_number(actor_of(list.items[i]))]);
    }
    vector_free(&list);

    if (out->count > 0) {
        qsort(out->items, out->count, sizeof *out->items, by_number);
    }
    if (player->play->has_sites) {
        drop_repeats(out); /* a transaction can block at several sites */
    }
}

void play_add_numbers(const struct play_numbers *numbers, struct text *out) {
    enum { NAMED_MAX = 8 };
    for (size_t i = 0; i < numbers->count && i < NAMED_MAX; i++) {
        text_add(out, "%sT%" PRIu32, i > 0 ? ", " : "", numbers->items[i]);
    }
    if (numbers->count > NAMED_MAX) {
        text_add(out, " and %s%zu more", numbers->is_cut ? "at least " : "", numbers->count - NAMED_MAX);
    } else if (numbers->count == 0) {
        text_add(out, "no transaction");
    }
}

/* ---- Locks and waits ---- */

struct lock_view {
    struct player *player;
    struct play_lock shown; /* the fields that the caller knows */
    size_t first;           /* for an engine: where the current lock table begins in play->locks */
};

static void show_lock(void *context, const struct lock *lock) {
    struct lock_view *view = context;
    view->shown.txn = player_number(actor_of(lock->owner));
    view->shown.mode = lock_mode_names[lock->mode];
    view->shown.site = (uint8_t)lock->owner->site;
    view->shown.waits = lock->waits;
    view->shown.gap = lock->gap;
    vector_push(&view->player->play->locks, view->shown);
}

/* Records the locks on the database, each table and each page, in this order. */
static void note_granules(struct player *player, uint32_t site) {
    for (uint8_t level = PLAY_ON_DATABASE; level > PLAY_ON_ROW; level--) {
        const struct record *last = NULL;
        struct lock_view view = {.player = player};
        for (size_t i = 0; i < player->schedule->row_count; i++) {
            const struct schedule_row *row = &player->schedule->rows[player->play->by_id[i]];
            if (player_site(player, player->play->by_id[i]) != site) {
                continue;
            }

            view.shown = (struct play_lock){.row = player->play->by_id[i], .table = row->table, .level = level};
            const struct record *record = player->ops.granule(&player->driver.world.cc, player->tables[row->table],
                                                              row->id, level, &view.shown.page);
            /* Neighbouring rows share a granule, which is listed once. */
            if (record != NULL && record != last) {
                lock_each(&player->driver.world.cc, record, show_lock, &view);
            }
            last = record;
        }
    }
}

static void note_row_locks(struct player *player, struct table *table) {
    struct lock_view view = {.player = player, .shown = {.table = (uint8_t)table->index}};
    size_t end = player_position(player, table, INT64_MAX);
    for (size_t i = player_position(player, table, INT64_MIN); i < end; i++) {
        int64_t id = player->schedule->rows[player->play->by_id[i]].id;
        view.shown.row = player->play->by_id[i];
        struct record *record = store_record(&player->driver.world.store, table, id);
        lock_each(&player->driver.world.cc, record, show_lock, &view);
        store_release(&player->driver.world.store, table, id, record);
    }

    view.shown.row = PLAY_NONE;
    for (uint32_t site = 0; site < player->driver.world.cc.sites; site++) {
        lock_each(&player->driver.world.cc, place_end(table, site), show_lock, &view);
    }
}

/* The order of display: coarse locks first, then by table and id, a row before its gap, holders before waiters. */
static bool is_before(const struct schedule *schedule, const struct play_lock *a, const struct play_lock *b) {
    if (a->level != b->level) {
        return a->level > b->level;
    }
    if (a->table != b->table) {
        return a->table < b->table;
    }
    if (a->row != b->row) {
        if (a->row == PLAY_NONE || b->row == PLAY_NONE) { /* the end of the table comes last */
            return b->row == PLAY_NONE;
        }
        return schedule->rows[a->row].id < schedule->rows[b->row].id;
    }
    if (a->gap != b->gap) {
        return b->gap;
    }
    return b->waits && !a->waits;
}

/* Keeps play->locks in the order of display from index `first` on. */
static void insert_sorted(struct play *play, size_t first, struct play_lock lock) {
    size_t at = play->locks.count;
    vector_push(&play->locks, lock);
    for (; at > first && is_before(play->schedule, &lock, &play->locks.items[at - 1]); at--) {
        play->locks.items[at] = play->locks.items[at - 1];
    }
    play->locks.items[at] = lock;
}

/* Inserts the lock into the current lock table if it is of the wanted kind: held or awaited. */
static void show_engine_lock(void *context, const struct engine_lock *lock) {
    const struct lock_view *view = context;
    struct play *play = view->player->play;
    struct play_lock shown = view->shown;
    if (lock->waits != shown.waits) {
        return;
    }

    shown.mode = lock->mode;
    shown.gap = lock->gap;
    shown.row = PLAY_NONE;
    if (lock->table == NULL) {
        shown.level = PLAY_ON_DATABASE;
    } else {
        shown.level = lock->whole_table ? PLAY_ON_TABLE : PLAY_ON_ROW;
        shown.table = (uint8_t)lock->table->index;
        bool is_end_of_table = lock->key == INT64_MAX;
        if (!lock->whole_table && !is_end_of_table) {
            shown.row = player_row(view->player, lock->table, lock->key);
        }
    }
    insert_sorted(play, view->first, shown);
}

/* Waiters are listed in the order in which they began to wait. */
static void note_engine_locks(struct player *player, size_t first) {
    struct world *world = &player->driver.world;
    for (uint32_t i = 0; i < player->schedule->txn_count; i++) {
        if (player->txns[i].state == PLAYER_LIVE) {
            struct lock_view view = {player, {.txn = i}, first};
            world->engine.each_lock(&world->cc, &player->txns[i].actor->txn, show_engine_lock, &view);
        }
    }

    for (struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        struct lock_view view = {player, {.txn = player_number(actor_of(txn)), .waits = true}, first};
        world->engine.each_lock(&world->cc, txn, show_engine_lock, &view);
    }
}

static void show_age_lock(struct player *player, size_t first, const struct txn *txn, const struct row *row,
                          const char *mode, bool waits) {
    struct lock_view view = {player, {.txn = player_number(actor_seen(txn)), .waits = waits}, first};
    show_engine_lock(&view, &(struct engine_lock){.table = row->table, .key = row->key, .mode = mode, .waits = waits});
}

/* `row` has the first entry of its list. */
static void note_age_list(struct player *player, size_t first, const struct row *row) {
    for (const struct age_entry *entry = row->entry; entry != NULL; entry = entry->next) {
        const char *mode = "S";
        if (entry->owns) {
            mode = "X";
        } else if (entry->owned != 0) {
            mode = "retired";
        }
        show_age_lock(player, first, entry->txn, row, mode, /*waits=*/false);
    }

    for (const struct txn *waiter = row->entry->lock->last->queue.first; waiter != NULL;) {
        const struct age_lock_txn *request = waiter->tail;
        show_age_lock(player, first, waiter, row, request->wants_to_own ? "X" : "S", /*waits=*/true);
        waiter = request->next;
    }
}

static void note_age_locks(struct player *player, size_t first) {
    for (uint32_t i = 0; i < player->schedule->txn_count; i++) {
        if (player->txns[i].state != PLAYER_LIVE) {
            continue;
        }

        const struct txn *txn = &player->txns[i].actor->txn;
        for (size_t k = 0; k < txn->rows.count; k++) {
            const struct row *row = &txn->rows.items[k];
            if (row->entry != NULL && row->entry->previous == NULL) {
                note_age_list(player, first, row);
            }
        }
    }
}

static bool has_age_locks(const struct player *player) { return player->ops.blockers == age_lock_blockers; }
static bool has_fifo_locks(const struct player *player) { return player->driver.world.cc.locks.size > 0; }

bool player_has_lock_table(const struct player *player) { return has_fifo_locks(player) || has_age_locks(player); }

void player_list_locks(struct player *player) {
    size_t first = player->play->locks.count;
    if (player->ops.granule != NULL) {
        for (uint32_t site = 0; site < player->driver.world.cc.sites; site++) {
            note_granules(player, site);
        }
    }
    if (has_fifo_locks(player)) {
        for (size_t i = 0; i < player->schedule->table_count; i++) {
            note_row_locks(player, player->tables[i]);
        }
    }
    if (has_age_locks(player)) {
        note_age_locks(player, first);
    }
    if (player->driver.world.engine.each_lock != NULL) {
        note_engine_locks(player, first);
    }
}

void player_moment(struct player *player) {
    struct play *play = player->play;
    struct play_moment *moment = &play->moments[player->now];
    moment->first_lock = play->locks.count;
    player_list_locks(player);
    moment->lock_count = play->locks.count - moment->first_lock;
}

/* ---- The final rows ---- */

void player_final(struct player *player) {
    struct play *play = player->play;
    struct store *store = &player->driver.world.store;
    play->final = mem_new(player->schedule->row_count, sizeof *play->final);
    for (size_t i = 0; i < player->schedule->row_count; i++) {
        int64_t id = player->schedule->rows[i].id;
        struct table *table = player->tables[player->schedule->rows[i].table];
        struct record *record = store_record(store, table, id);
        const struct version *version = store_committed(store, table, id, record);
        play->final[i] = (struct play_final){.present = !version->absent, .value = version->value};
        store_release(store, table, id, record);
    }
}
