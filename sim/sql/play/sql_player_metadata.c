/* sql_player_metadata.c - resumes the sessions that wait for metadata locks, and records these waits. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/play/sql_player.h"

struct sql_client *sql_player_next_ready(struct sql_player *player) {
    struct sql_metadata *metadata = &player->server.metadata;
    if (metadata->ready.count == 0) {
        return NULL;
    }
    int number = metadata->ready.items[0]->number;
    metadata->ready.count--;
    memmove(metadata->ready.items, metadata->ready.items + 1, metadata->ready.count * sizeof(struct sql_session *));
    return &player->clients[number];
}

static struct sql_play_lock lock_of(const struct sql_player *player, const struct sql_ticket *ticket) {
    struct sql_play_lock lock = {.target = {.scope = SQL_PLAY_ON_NAME, .row = ticket->name},
                                 .mode = sql_metadata_mode_name(ticket->mode),
                                 .waits = ticket->state != SQL_TICKET_GRANTED,
                                 .session = ticket->session->number,
                                 .statement = SQL_PLAY_NONE};

    if (ticket->is_advisory) {
        lock.mode = ticket->mode == SQL_METADATA_READ ? "S" : "X";
        lock.target.key = ticket->name;
    }
    if (ticket->relation != NULL) {
        lock.target = (struct sql_play_target){.scope = SQL_PLAY_ON_TABLE, .index = sql_rows_of(ticket->relation)};
    }

    /* Find the latest run of the statement that asked for the lock. */
    for (uint32_t i = (uint32_t)player->play->statements.count; i-- > 0;) {
        if (player->play->statements.items[i].statement == ticket->statement) {
            lock.statement = i;
            break;
        }
    }
    return lock;
}

struct sql_play_wait sql_player_describe_ticket(struct sql_player *player, const struct sql_ticket *request,
                                                const struct sql_session *only_blocker) {
    const struct sql_metadata *metadata = &player->server.metadata;
    struct sql_play *play = player->play;
    struct sql_client *client = &player->clients[request->session->number];
    struct sql_play_wait wait = {.session = request->session->number,
                                 .statement = client->current,
                                 .row = SQL_NULL,
                                 .lock = lock_of(player, request),
                                 .has_target = true};

    uint64_t listed_sessions = 0;
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *other = &metadata->tickets.items[i];
        uint64_t bit = UINT64_C(1) << other->session->number;
        bool is_wanted = only_blocker == NULL || other->session == only_blocker;
        bool is_listed = (listed_sessions & bit) != 0;
        if (is_wanted && !is_listed && sql_metadata_blocks(other, request)) {
            struct sql_play_blocker blocker = {.session = other->session->number, .lock = lock_of(player, other)};
            sql_push(&play->arena, &wait.blockers, blocker);
            listed_sessions |= bit;
        }
    }
    return wait;
}

static void note_request(struct sql_player *player, const struct sql_ticket *request,
                         const struct sql_session *only_blocker) {
    CHECK(request != NULL && request->session != only_blocker); /* a session never blocks itself */
    struct sql_play *play = player->play;
    struct sql_play_wait wait = sql_player_describe_ticket(player, request, only_blocker);
    player->clients[request->session->number].wait = (uint32_t)play->waits.count;
    sql_push(&play->arena, &play->waits, wait);
}

void sql_player_note_metadata_wait(struct sql_player *player, const struct sql_client *client) {
    note_request(player, sql_metadata_newest(&player->server.metadata, &client->session), NULL);
}

static bool is_contested(const struct sql_metadata *metadata, const struct sql_ticket *ticket) {
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *other = &metadata->tickets.items[i];
        if (sql_metadata_blocks(other, ticket) || sql_metadata_blocks(ticket, other)) {
            return true;
        }
    }
    return false;
}

void sql_player_list_metadata(struct sql_player *player) {
    const struct sql_metadata *metadata = &player->server.metadata;
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *ticket = &metadata->tickets.items[i];
        /* The usual lock of each statement would only add noise. */
        bool is_usual = sql_metadata_is_for_query(ticket->mode) || ticket->mode == SQL_METADATA_SOME_ROWS;
        if (ticket->is_advisory || !is_usual || is_contested(metadata, ticket)) {
            sql_push(&player->play->arena, &player->play->locks, lock_of(player, ticket));
        }
    }
}

void sql_player_on_metadata_deadlock(void *host, const struct sql_ticket *const *cycle, size_t count) {
    struct sql_player *player = host;
    uint32_t first = (uint32_t)player->play->waits.count;
    for (size_t i = 0; i < count; i++) {
        note_request(player, cycle[i], cycle[(i + 1) % count]->session);
    }
    sql_player_note_deadlock(player, first);
}
