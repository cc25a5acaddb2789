#include "page/wasm/page_locks.h"

#include <string.h>

#include "page/wasm/page.h"
#include "page/wasm/page_ledger.h"
#include "sim/core/kit/txn/family.h"
#include "sim/sql/key/sql_key_name.h"
#include "sim/sql/show/sql_words.h"

/* ---- The wait-for graph ---- */

static void add_edges(const struct sql_play *play, const struct sql_play_wait *wait, json_t *edges) {
    for (size_t i = 0; i < wait->blockers.count; i++) {
        const struct sql_play_blocker *blocker = &wait->blockers.items[i];
        struct text target = {0};
        if (wait->has_target || wait->lock.mode != NULL) {
            sql_words_add_target(play, &wait->lock.target, wait->lock.gap, &target);
        }
        json_array_append_new(edges, json_pack("{si si si so sb}", "step", (int)wait->statement, "session",
                                               wait->session, "blocker", blocker->session, "on", page_string(&target),
                                               "isQueued", blocker->lock.waits));
    }
}

/* A transaction that is woken or doomed keeps the state of a waiter until it runs. A poll wakes every waiter. */
static bool is_blocked(const struct sql_player *player, const struct sql_client *client) {
    if (!sql_client_waits(client)) {
        return false;
    }
    bool is_woken = client->actor->wait_event == EVENT_WAKE && !player->driver.world.engine.polls;
    return !is_woken && !family_is_doomed(&client->actor->txn);
}

/* `closer` is the session whose request closes a cycle, or -1. It may not have the state of a waiter yet. */
static json_t *list_waits(struct sql_player *player, int closer) {
    json_t *edges = json_array();
    for (size_t i = 0; i < player->client_count; i++) {
        struct sql_client *client = &player->clients[i];
        const struct sql_ticket *ticket = sql_metadata_newest(&player->server.metadata, &client->session);
        struct sql_play_wait wait = {0};
        if (ticket != NULL && ticket->state == SQL_TICKET_WAITS) {
            wait = sql_player_describe_ticket(player, ticket, NULL);
        } else if (client->session.number == closer || is_blocked(player, client)) {
            wait = sql_player_describe_wait(player, client, NULL);
        }
        add_edges(player->play, &wait, edges);
    }
    return edges;
}

json_t *page_locks_waits(struct sql_player *player) { return list_waits(player, -1); }

json_t *page_locks_deadlock(struct sql_player *player, const struct sql_play_event *deadlock) {
    json_t *cycle = json_array();
    for (uint32_t i = 0; i < deadlock->count; i++) {
        add_edges(player->play, &player->play->waits.items[deadlock->first + i], cycle);
    }
    return json_pack("{so so}", "cycle", cycle, "waits", list_waits(player, deadlock->session));
}

/* ---- The index ---- */

/* Whether the picture of the index shows this lock. It omits a granted insert intention, which blocks nothing. */
static bool is_drawn(const struct sql_play_lock *lock) {
    if (lock->target.scope != SQL_PLAY_ON_KEY) {
        return false;
    }
    return lock->waits || strcmp(lock->mode, "insert") != 0;
}

/* The values of the index's columns in `row`, or their names if `row` is NULL. The first column replaces a row id. */
static json_t *key_json(const struct sql_play *play, const struct sql_index *index, const int64_t *row) {
    json_t *list = json_array();
    size_t count = index->is_internal ? 1 : index->declared;
    for (size_t i = 0; i < count; i++) {
        int number = index->is_internal ? 0 : index->columns.items[i];
        const struct sql_column *column = &index->relation->columns.items[number];
        if (row != NULL) {
            json_array_append_new(list, page_ledger_value(&play->script->values, row[number], column->type.kind));
        } else {
            json_array_append_new(list, sql_show_string(column->name));
        }
    }
    return list;
}

static json_t *entry_json(struct sql_player *player, const struct sql_index *index, int64_t key) {
    int64_t row[SQL_COLUMNS_MAX + 2 * SQL_KEY_COLUMNS_MAX];
    sql_key_name_unpack(player->server.store, &player->play->script->values, index, key, row);
    return key_json(player->play, index, row);
}

/* The key that a request for a gap wants to insert, or null. */
static json_t *new_key_json(const struct sql_player *player, const struct sql_play_lock *lock) {
    const struct sql_play *play = player->play;
    uint32_t number = player->clients[lock->session].wait;
    if (!lock->waits || number == SQL_PLAY_NONE) {
        return json_null();
    }

    const struct sql_play_wait *wait = &play->waits.items[number];
    if (!wait->lock.gap || wait->kind != STEP_INSERT || wait->row == SQL_NULL) {
        return json_null();
    }
    size_t width;
    return key_json(play, lock->target.index, sql_tuple_of(&play->script->values, wait->row, &width));
}

/* `keys` has the keys of all entries, and then INT64_MAX. */
static json_t *list_locks(struct sql_player *player, const struct sql_index *index, const int64_t *keys) {
    json_t *list = json_array();
    size_t place = 0;
    for (size_t i = 0; i < player->play->locks.count; i++) {
        const struct sql_play_lock *lock = &player->play->locks.items[i];
        if (!is_drawn(lock) || lock->target.index != index) {
            continue;
        }

        /* The locks of each session are sorted by key, so the search can usually go on from the last place. */
        if (keys[place] > lock->target.key) {
            place = 0;
        }
        while (keys[place] < lock->target.key) {
            place++;
        }

        if (lock->gap || keys[place] == lock->target.key) {
            size_t previous = place > 0 ? place - 1 : 0;
            json_t *object = json_pack("{si si sb sb}", "session", lock->session, "place", (int)place, "gap", lock->gap,
                                       "waits", lock->waits);
            json_object_set_new(object, "entry", entry_json(player, index, keys[place]));
            json_object_set_new(object, "before", entry_json(player, index, keys[previous]));
            json_object_set_new(object, "inserts", new_key_json(player, lock));
            json_array_append_new(list, object);
        }
    }
    return list;
}

json_t *page_locks_index(struct sql_player *player) {
    const struct sql_play *play = player->play;
    const struct sql_index *index = NULL;
    for (size_t i = 0; i < play->locks.count; i++) {
        const struct sql_play_lock *lock = &play->locks.items[i];
        bool is_preferred = index == NULL || lock->waits;
        if (lock->gap && is_drawn(lock) && is_preferred) {
            index = lock->target.index;
        }
    }
    if (index == NULL) {
        return json_null();
    }

    VECTOR(int64_t) keys = {0};
    int64_t key = INT64_MIN;
    do {
        (void)store_next(player->server.store, index->table, key + 1, player->driver.world.ops->bounds_gap, &key);
        vector_push(&keys, key);
    } while (key != INT64_MAX);

    json_t *columns = index->is_internal ? json_array() : key_json(play, index, NULL);
    json_t *object = json_pack("{so so si so}", "table", sql_show_string(index->relation->name), "columns", columns,
                               "size", (int)keys.count - 1, "locks", list_locks(player, index, keys.items));
    vector_free(&keys);
    return object;
}
