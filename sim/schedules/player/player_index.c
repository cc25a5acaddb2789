/* player_index.c - links the events of the history by attempt and by row, so that a search passes no other events. */
#include "sim/core/base/hash_table.h"
#include "sim/schedules/player/player_private.h"

struct history_access {
    uint64_t key; /* the attempt and the row */
    size_t latest;
    UT_hash_handle hh;
};

struct history_installs {
    size_t first, last;
};

struct history_index {
    struct pool pool;
    struct history_access *accesses;
    struct history_installs *installs; /* the installed versions of each row */
};

void player_index_open(struct player *player) {
    struct history_index *index = mem_new(1, sizeof *index);
    player->history_index = index;
    pool_init(&index->pool, sizeof(struct history_access));
    index->installs = mem_new(player->schedule->row_count, sizeof *index->installs);
    for (size_t row = 0; row < player->schedule->row_count; row++) {
        index->installs[row].first = HISTORY_NO_EVENT;
    }
}

void player_index_close(struct player *player) {
    struct history_index *index = player->history_index;
    HASH_CLEAR(hh, index->accesses);
    pool_free(&index->pool);
    mem_free(index->installs);
    mem_free(index);
}

static uint64_t key_of(uint32_t life, uint32_t row) { return (uint64_t)life << 32 | row; }

static struct history_access *find_access(const struct history_index *index, uint64_t key) {
    struct history_access *access;
    HASH_FIND(hh, index->accesses, &key, sizeof key, access);
    return access;
}

static struct history_access *access_of(struct history_index *index, uint64_t key) {
    struct history_access *access = find_access(index, key);
    if (access == NULL) {
        access = pool_get(&index->pool);
        *access = (struct history_access){.key = key, .latest = HISTORY_NO_EVENT};
        HASH_ADD(hh, index->accesses, key, sizeof key, access);
    }
    return access;
}

void player_append(struct player *player, struct history_event event) {
    size_t at = player->history.count;
    event.earlier = player->lives.items[event.life].latest;
    event.earlier_on_row = HISTORY_NO_EVENT;
    event.next_install = HISTORY_NO_EVENT;
    player->lives.items[event.life].latest = at;

    if (history_is_read(&event) || event.kind == HISTORY_WRITE || event.kind == HISTORY_INSTALL) {
        struct history_access *access = access_of(player->history_index, key_of(event.life, event.row));
        event.earlier_on_row = access->latest;
        access->latest = at;
    }

    if (event.kind == HISTORY_INSTALL) {
        struct history_installs *installs = &player->history_index->installs[event.row];
        if (installs->first == HISTORY_NO_EVENT) {
            installs->first = at;
        } else {
            player->history.items[installs->last].next_install = at;
        }
        installs->last = at;
    }
    vector_push(&player->history, event);
}

size_t player_latest_on_row(const struct player *player, uint32_t life, uint32_t row) {
    const struct history_access *access = find_access(player->history_index, key_of(life, row));
    return access != NULL ? access->latest : HISTORY_NO_EVENT;
}

size_t player_first_install(const struct player *player, uint32_t row) {
    return player->history_index->installs[row].first;
}
