/* sql_player_pace.c - a paced play (sql_play.h): pauses statements between their steps, and lets them go on.
 *
 * A *move* of a client begins when it starts a statement or goes on with one. A pause enters the record only when
 * another client moves next, so a search may pause a client just to ask what comes next. */
#include "sim/sql/play/sql_player.h"

#include "sim/core/base/assertion.h"
#include "sim/core/kit/version/snapshot.h"

void sql_player_become_paced(struct sql_player *player) {
    player->is_paced = true;
    player->driver.holds_woken = true;
}

/* ---- The steps of a client ---- */

static bool wants_pause(const struct sql_player *player, struct sql_client *client) {
    const struct sql_watcher *watcher = &player->watcher;
    return watcher->pauses != NULL ? watcher->pauses(watcher->context, client) : client->steps == client->steps_max;
}

static void note_accesses(struct sql_play *play, const struct sql_client *client, const struct reply *reply) {
    const struct step *step = &client->session.step;
    bool has_rows = step_accesses_rows(step) && step->kind != STEP_INSERT && reply->status == REPLY_OK;
    if (!has_rows || step->table->owner != NULL || reply->rows == NULL) {
        return;
    }
    for (int64_t i = 0; i < reply->count; i++) {
        struct sql_play_access access = {.statement = client->current,
                                         .table = step->table->index,
                                         .key = reply->rows[i].key,
                                         .writes = step->kind != STEP_SELECT};
        sql_push(&play->arena, &play->accesses, access);
    }
}

/* Passes the reply to the client's session, and fills in its next step. That is STEP_HOLD if the client must pause,
 * or if the session has no step for the engine. */
void sql_player_next_step(struct sql_player *player, struct sql_client *client, const struct reply *reply,
                          struct step *step) {
    const struct sql_watcher *watcher = &player->watcher;
    bool has_reply = client->awaits_reply;
    if (has_reply) {
        client->steps++;
        if (!player->request->is_brief) {
            note_accesses(player->play, client, reply);
        }
        if (watcher->replies != NULL) {
            watcher->replies(watcher->context, client, reply);
        }
    }

    /* After a pause, the step that was held back is still in session.step. */
    if (client->holds_step) {
        client->yield = SQL_YIELD_STEP;
    } else {
        client->yield = sql_session_next(&client->session, reply, step);
    }

    client->holds_step = false;
    if (player->is_paced && has_reply && client->yield == SQL_YIELD_STEP) {
        if (wants_pause(player, client)) {
            player->pausing = client;
        }
        /* A doomed transaction must abort before this client takes another step. */
        bool has_doomed = player->driver.doomed.count > player->driver.next_doomed;
        client->holds_step = player->pausing == client || has_doomed;
    }

    client->awaits_reply = client->yield == SQL_YIELD_STEP && !client->holds_step;
    *step = client->session.step;
    if (!client->awaits_reply) {
        *step = (struct step){.kind = STEP_HOLD};
    } else if (watcher->steps != NULL) {
        watcher->steps(watcher->context, client);
    }
}

/* ---- Moves ---- */

/* The list stays sorted by position. */
static void add_pace(struct sql_play *play, struct sql_pace pace) {
    size_t at = play->paces.count;
    sql_push(&play->arena, &play->paces, pace);
    for (; at > 0 && play->paces.items[at - 1].position > pace.position; at--) {
        play->paces.items[at] = play->paces.items[at - 1];
    }
    play->paces.items[at] = pace;
}

void sql_player_note_pause(struct sql_player *player) {
    struct sql_client *client = player->pausing;
    struct sql_play *play = player->play;
    if (client == NULL) {
        return;
    }

    player->pausing = NULL;
    client->has_paused = true;
    struct sql_play_event *event = sql_player_note(player, SQL_PLAY_PAUSES, client->session.number, client->current);
    event->first = sql_player_describe_pause(player, client);

    if (client->has_gone_on) {
        play->paces.items[play->paces.count - 1].steps = client->steps;
    } else {
        add_pace(play, (struct sql_pace){
                           .position = client->current, .session = client->session.number, .steps = client->steps});
    }
}

void sql_player_begin_move(struct sql_player *player, struct sql_client *client) {
    sql_player_note_pause(player);
    client->steps = 0;
    client->steps_max = 0;
    client->has_gone_on = false;
    for (size_t i = 0; i < player->prescribed_paces.count; i++) {
        const struct sql_pace *pace = &player->prescribed_paces.items[i];
        bool is_due = pace->position <= client->current && client->previous_end <= pace->position;
        if (!pace->goes_on && pace->session == client->session.number && is_due) {
            client->steps_max = pace->steps;
        }
    }
    client->previous_end = client->current + 1;
}

/* Returns a bit for each session that can go on: it has paused, has been woken, or waits no longer for a metadata
 * lock. */
uint64_t sql_player_movable(const struct sql_player *player) {
    if (!player->is_paced) {
        return 0;
    }

    uint64_t movable = 0;
    for (size_t i = 0; i < player->client_count; i++) {
        const struct sql_client *client = &player->clients[i];
        bool is_woken = client->actor != NULL && driver_is_woken(&client->actor->txn);
        if (client->holds_step || is_woken) {
            movable |= UINT64_C(1) << i;
        }
    }

    const struct sql_metadata *metadata = &player->server.metadata;
    for (size_t i = 0; i < metadata->ready.count; i++) {
        movable |= UINT64_C(1) << metadata->ready.items[i]->number;
    }
    return movable;
}

static void take_off_ready(struct sql_metadata *metadata, const struct sql_session *session) {
    size_t kept = 0;
    for (size_t i = 0; i < metadata->ready.count; i++) {
        if (metadata->ready.items[i] != session) {
            metadata->ready.items[kept++] = metadata->ready.items[i];
        }
    }
    metadata->ready.count = kept;
}

void sql_player_move(struct sql_player *player, int session, uint32_t steps) {
    CHECK(player->is_paced && (size_t)session < player->client_count);
    struct sql_client *client = &player->clients[session];
    if (player->pausing != client) {
        sql_player_note_pause(player);
        add_pace(player->play,
                 (struct sql_pace){.position = player->play->statements.count, .session = session, .goes_on = true});
        client->has_gone_on = true;
        client->steps = 0;
    }

    player->pausing = NULL;
    client->steps_max = steps > 0 ? client->steps + steps : 0;
    take_off_ready(&player->server.metadata, &client->session);
    sql_player_advance(player, client);
    sql_player_settle(player);
    sql_player_run_issued(player);
}

void sql_player_purge(struct sql_player *player) {
    sql_player_note_pause(player);
    add_pace(player->play,
             (struct sql_pace){.position = player->play->statements.count, .session = SQL_PACE_PURGE, .goes_on = true});
    if (player->keeper.snapshot.stamp != 0) {
        snapshot_close(&player->driver.world.cc, &player->keeper);
        snapshot_open(&player->driver.world.cc, &player->keeper);
        sql_player_settle(player);
    }
}

/* ---- The paces of a file ---- */

/* Fires timers while the client waits and no session can run. `explore` follows the same rule, so its files replay. */
static void let_time_pass_for(struct sql_player *player, const struct sql_client *client) {
    bool has_fired = true;
    while (has_fired) {
        has_fired = sql_player_let_time_pass(player, client);
    }
}

/* Applies the lines `-- pace: T1 goes on` and `-- pace: purge catches up` that follow the first `position` steps. */
void sql_player_obey_paces(struct sql_player *player, size_t position) {
    const struct sql_statements *steps = &player->play->script->steps;
    for (size_t i = 0; i < player->prescribed_paces.count && !player->mistake->found; i++) {
        const struct sql_pace *pace = &player->prescribed_paces.items[i];
        if (pace->position != position || !pace->goes_on) {
            continue;
        }
        if (pace->session == SQL_PACE_PURGE) {
            sql_player_purge(player);
            continue;
        }

        let_time_pass_for(player, &player->clients[pace->session]);
        bool is_movable = (sql_player_movable(player) & (UINT64_C(1) << pace->session)) != 0;
        if (is_movable) {
            sql_player_move(player, pace->session, pace->steps);
        }
    }

    /* The session of the next statement may still wait for a timer. */
    bool file_has_paces = player->prescribed_paces.count > 0;
    if (file_has_paces && position < steps->count) {
        let_time_pass_for(player, &player->clients[steps->items[position]->session]);
    }
}

void sql_player_finish_paces(struct sql_player *player) {
    while (!player->mistake->found) {
        uint64_t movable = sql_player_movable(player);
        if (movable != 0) {
            sql_player_move(player, __builtin_ctzll(movable), 0);
        } else if (!sql_player_let_time_pass(player, NULL)) {
            return;
        }
    }
}
