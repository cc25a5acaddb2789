/* sql_player_time.c - notes the waits of a play, and lets time pass for sleeps, timeouts and delayed deadlock
 * searches. */
#include <sys/param.h>

#include "sim/sql/play/sql_player.h"

static int64_t table_timeout_ns(const struct sql_client *client) {
    if (client->yield == SQL_YIELD_WAIT) {
        return client->session.mysql_locks.timeout_ns;
    }
    return client->timeout_ns > 0 ? client->timeout_ns : INT64_MAX;
}

static void note_wait(struct sql_player *player, const struct sql_client *client) {
    player->play->statements.items[client->current].waited = true;
    player->play->statements.items[client->current].table_timeout_ns = table_timeout_ns(client);
    struct sql_play_event *event = sql_player_note(player, SQL_PLAY_WAITS, client->session.number, client->current);
    event->first = client->wait;
    event->count = 1;
}

static void note_waits(struct sql_player *player) {
    for (struct sql_client *client = player->clients; client < player->clients + player->client_count; client++) {
        if (client->yield == SQL_YIELD_WAIT && client->has_moved) {
            sql_player_note_metadata_wait(player, client);
            note_wait(player, client);
            client->has_moved = false;
        }
    }

    for (struct txn *txn = player->driver.world.cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        struct sql_client *client = sql_client_of(txn);
        if (client->has_moved && sql_player_note_wait(player, client)) {
            note_wait(player, client);
        }
        client->has_moved = false;
    }
}

/* Removes the waiters that wait for no waiter, until only cycles and their dependants are left. */
static bool has_deadlock(struct sql_player *player) {
    static_assert(SQL_SESSIONS_MAX <= 64, "a set of sessions is one word");
    struct world *world = &player->driver.world;
    uint64_t blockers[SQL_SESSIONS_MAX] = {0};
    uint64_t waiters = 0;
    struct txn_list list = {0};
    for (struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        int number = sql_client_of(txn)->session.number;
        list.count = 0;
        cc_blockers(world->ops, &world->cc, txn, &list, SIZE_MAX);
        for (size_t i = 0; i < list.count; i++) {
            blockers[number] |= UINT64_C(1) << sql_client_of(list.items[i])->session.number;
        }
        waiters |= UINT64_C(1) << number;
    }
    vector_free(&list);

    uint64_t previous_waiters = 0;
    while (previous_waiters != waiters) {
        previous_waiters = waiters;
        for (size_t i = 0; i < player->client_count; i++) {
            if ((blockers[i] & waiters) == 0) {
                waiters &= ~(UINT64_C(1) << i);
            }
        }
    }
    return waiters != 0;
}

static bool can_expire(const struct sql_client *client) {
    if (client->yield != SQL_YIELD_WAIT || client->session.mysql_locks.timeout_ns == INT64_MAX) {
        return false;
    }

    /* In a paced play, a client whose wait has ended does not go on at once. */
    return sql_metadata_newest(&client->session.server->metadata, &client->session)->state == SQL_TICKET_WAITS;
}

/* The client whose wait for a metadata lock times out first, if that is by `until_ns`. Otherwise NULL. */
static struct sql_client *first_expiring(const struct sql_player *player, int64_t until_ns) {
    struct sql_client *first = NULL;
    for (struct sql_client *client = player->clients; client < player->clients + player->client_count; client++) {
        if (!can_expire(client) || client->wakes_ns > until_ns) {
            continue;
        }
        if (first == NULL || client->wakes_ns < first->wakes_ns) {
            first = client;
        }
    }
    return first;
}

static void move_clock(struct sql_player *player, int64_t to_ns) {
    struct agenda *agenda = &player->driver.world.agenda;
    int64_t timer_ns = agenda_first_ns(agenda);
    agenda->now_ns = MIN(timer_ns, to_ns); /* no timer may lie in the past */
}

/* Lets time pass until the next timer. Returns false if none is left. */
static bool fire_timer(struct sql_player *player, int64_t until_ns) {
    struct sql_play *play = player->play;
    size_t events_before = play->events.count;
    /* The timer's event must precede its effects. It is removed below if there are none. */
    sql_player_note(player, SQL_PLAY_TIMER, /*session=*/-1, SQL_PLAY_NONE);

    /* A wait for a metadata lock has no timer in the driver. It expires here, unless a timer is due before it. */
    struct sql_client *expiring = first_expiring(player, until_ns);
    bool fired = driver_fire_timer(&player->driver, expiring != NULL ? expiring->wakes_ns : until_ns);
    if (!fired && expiring != NULL) {
        move_clock(player, expiring->wakes_ns);
        sql_metadata_expire(&player->server.metadata, &expiring->session);
        fired = true;
    }

    if (fired && player->watcher.fires != NULL) {
        player->watcher.fires(player->watcher.context);
    }
    if (driver_has_next(&player->driver) || player->server.metadata.ready.count > 0) {
        driver_settle(&player->driver);
        note_waits(player);
    }

    bool has_only_timer_event = play->events.count == events_before + 1;
    if (has_only_timer_event && sql_player_movable(player) == 0) { /* the timer changed nothing */
        play->events.count = events_before;
    }
    return fired;
}

static int64_t end_of_patience_ns(const struct sql_player *player) {
    return player->driver.world.agenda.now_ns + DRIVER_PATIENCE_NS;
}

/* Wakes the client whose sleep ends first, or fires a timer that is due by then. Returns false if no client sleeps. */
static bool end_first_sleep(struct sql_player *player) {
    struct agenda *agenda = &player->driver.world.agenda;
    struct sql_client *first = NULL;
    for (struct sql_client *client = player->clients; client < player->clients + player->client_count; client++) {
        if (!client->sleeps) {
            continue;
        }
        if (first == NULL || client->wakes_ns < first->wakes_ns) {
            first = client;
        }
    }
    if (first == NULL) {
        return false;
    }

    bool has_timer = agenda_first_ns(agenda) <= first->wakes_ns && player->driver.world.cc.waiting_first != NULL;
    if (has_timer || first_expiring(player, first->wakes_ns) != NULL) {
        (void)fire_timer(player, first->wakes_ns);
    } else {
        move_clock(player, first->wakes_ns);
        sql_player_advance(player, first);
    }
    return true;
}

/* An engine's delayed deadlock search runs before the next step, as it would if a person typed the statements.
 * InnoDB has no delayed search, so it may find a cycle only after a later step. */
void sql_player_settle(struct sql_player *player) {
    bool searches_late = !sql_is_innodb(player->play->script->values.dialect);
    while (player->pausing == NULL) {
        driver_settle(&player->driver);
        note_waits(player);

        int64_t until_ns = end_of_patience_ns(player);
        while (searches_late && !driver_has_next(&player->driver) && has_deadlock(player)) {
            if (!fire_timer(player, until_ns)) {
                break;
            }
        }

        if (!end_first_sleep(player)) {
            return;
        }
    }
}

/* Whether the client waits for a table under a lock_wait_timeout that its session has set. */
static bool gives_up_table(const struct sql_player *player, const struct sql_client *client) {
    return can_expire(client) && client->session.mysql_locks.timeout_ns <= SQL_SHORT_TIMEOUT_NS &&
           sql_metadata_newest(&player->server.metadata, &client->session)->relation != NULL;
}

bool sql_player_await_timer(struct sql_player *player) {
    int64_t until_ns = end_of_patience_ns(player);
    bool fired = true;
    while (fired && !player->mistake->found && sql_player_movable(player) == 0) {
        size_t events_before = player->play->events.count;
        fired = fire_timer(player, until_ns);
        bool had_effect = player->play->events.count > events_before;
        if (had_effect) {
            sql_player_settle(player);
            sql_player_run_issued(player);
            return true;
        }
    }
    return false;
}

/* Fires timers while `client` waits, or with NULL while any client waits. Returns true only in a paced play, which
 * stops after the first timer that has an effect. */
bool sql_player_let_time_pass(struct sql_player *player, const struct sql_client *client) {
    while (client == NULL || sql_client_waits(client) || gives_up_table(player, client)) {
        if (!sql_player_await_timer(player)) {
            break;
        }
        if (player->is_paced) {
            return true;
        }
    }
    return false;
}

bool sql_player_times_out(const struct sql_player *player, const struct sql_client *client) {
    bool is_table = gives_up_table(player, client);
    bool has_lock_timeout = sql_client_waits(client) && sql_player_has_timeout(player, client);
    if (!is_table && !has_lock_timeout) {
        return false;
    }

    int64_t timeout_ns = is_table ? client->session.mysql_locks.timeout_ns : client->timeout_ns;
    bool waits_on = player->request->is_patient && timeout_ns >= INT64_C(1000000000);
    player->play->was_patient |= waits_on && !player->is_paced;
    return !waits_on;
}
