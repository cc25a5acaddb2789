#include "sim/servers/play/server_seats.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "sim/servers/driver/server_innodb.h"

#define MILLISECOND_NS INT64_C(1000000)

enum { LOOK_MS = 4, WAKE_MS = 25, CYCLE_MS = 500, SLICE_MS = 50 };

static bool goes_on(const struct server_seats *seats) { return server_script_goes_on(seats->live); }

/* ---- Connections ---- */

static const char *needed_privilege(enum sql_dialect dialect) {
    switch (dialect) {
    case SQL_POSTGRES: return "EXECUTE on pg_blocking_pids";
    case SQL_MYSQL: return "the privilege PROCESS, or SELECT on performance_schema with performance_schema = ON";
    default: return "the privilege PROCESS";
    }
}

/* Runs a query about the waits of a session. The answer is left in live->link. */
static bool ask_server(struct server_script *live, const char *query, const struct server_link *waiter) {
    const struct server_answer *answer = &live->link->answer;
    bool reads_innodb_trx = waiter->driver == &server_mariadb || query == server_mysql.waiters;
    if (reads_innodb_trx && !server_innodb_refresh(live->link)) {
        live->is_lost = true;
        sql_refuse(&live->mistake, (struct sql_place){0}, "cannot see which session waits: " SERVER_STALE_WAITS);
        return false;
    }

    if (server_ask(live->link, query, waiter->id)) {
        return true;
    }

    if (!server_link_blames_system(live->link) && !live->mistake.found) {
        live->is_lost = true;
        sql_refuse(&live->mistake, (struct sql_place){0},
                   "ccsim cannot see which session waits. The user needs %s. The server says: %s %s",
                   needed_privilege(waiter->driver->dialect), answer->code, text_string(&answer->message));
    }
    server_script_take_error(live, live->link, (struct sql_place){0});
    return false;
}

/* MySQL's performance_schema gives empty answers if it is switched off, or has no room for a connection. */
static bool watches_all(const struct server_seats *seats) {
    struct server_link *link = seats->live->link;
    for (size_t i = 0; i < seats->count; i++) {
        if (!server_ask(link, link->driver->is_watched, seats->items[i].link->id) || server_rows(&link->answer) == 0) {
            return false;
        }
    }
    return server_ask(link, link->driver->blockers, link->id);
}

/* Tries the query for waits, so that a missing privilege shows before the first step. */
static void choose_query(struct server_seats *seats) {
    static bool has_noted;
    struct server_script *live = seats->live;
    const struct server_driver *driver = live->link->driver;
    if (driver->is_watched == NULL) {
        (void)ask_server(live, driver->blockers, live->link);
        return;
    }

    seats->hides_blockers = !watches_all(seats);
    if (!seats->hides_blockers) {
        return;
    }

    bool shows_waiters = ask_server(live, driver->waiters, live->link);
    if (shows_waiters && !has_noted) {
        has_noted = true;
        fputs("ccsim: note: waits are shown without their blockers, because performance_schema is off or denied\n",
              stderr);
    }
}

/* Tries to shorten PostgreSQL's deadlock_timeout. Only a superuser may do that. For other users, the play waits for the
 * whole timeout. */
static void shorten_search(struct server_seats *seats, struct server_link *link) {
    (void)server_run(link, "SET deadlock_timeout = 1");
    if (server_run(link, "SELECT setting FROM pg_catalog.pg_settings WHERE name = 'deadlock_timeout'")) {
        seats->search_ns = (strtoll(server_cell(&link->answer, 1, 0), NULL, 10) + WAKE_MS) * MILLISECOND_NS;
    }
}

static void hold_purge_back(struct server_seats *seats) {
    seats->keeper = server_script_connect_own(seats->live);
    if (seats->keeper == NULL) {
        return;
    }

    if (!server_run(seats->keeper, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ") ||
        !server_run(seats->keeper, "START TRANSACTION WITH CONSISTENT SNAPSHOT")) {
        server_script_take_error(seats->live, seats->keeper, (struct sql_place){0});
    }
}

void server_seats_open(struct server_seats *seats, struct server_script *live) {
    enum sql_dialect dialect = live->script.values.dialect;
    *seats = (struct server_seats){.live = live};
    while (seats->count < live->script.sessions.count && goes_on(seats)) {
        struct server_link *link = server_script_connect(live);
        seats->items[seats->count++].link = link;
        if (link != NULL && dialect == SQL_POSTGRES) {
            shorten_search(seats, link);
        }
    }

    if (goes_on(seats) && live->link->driver->blockers != NULL) {
        choose_query(seats);
    }
    if (sql_is_innodb(dialect) && !live->script.purges) {
        hold_purge_back(seats);
    }
}

static bool blocks_another(const struct server_seats *seats, size_t session) {
    for (size_t i = 0; i < seats->count; i++) {
        if (seats->items[i].is_running && server_seat_waits_for(&seats->items[i], session)) {
            return true;
        }
    }
    return false;
}

/* A running session that blocks no other, if there is such a session. NULL: none is running. The blockers may be
 * unknown, so a statement outside a transaction comes first: it would commit as soon as it had its lock. */
static struct server_seat *last_waiter(struct server_seats *seats) {
    struct server_seat *last = NULL;
    for (size_t i = 0; i < seats->count; i++) {
        struct server_seat *seat = &seats->items[i];
        if (!seat->is_running) {
            continue;
        }

        bool is_blocker = blocks_another(seats, i);
        if (!is_blocker && !seat->link->answer.in_block) {
            return seat;
        }
        if (last == NULL || !is_blocker) {
            last = seat;
        }
    }
    return last;
}

/* A server releases the locks of a closed connection a little later. By then, the next play may have tried to take them. */
static void release_locks(struct server_link *link) {
    if (link == NULL || link->answer.is_lost || link->driver == &server_sqlite) {
        return;
    }

    if (link->answer.in_block) {
        (void)server_run(link, "ROLLBACK");
    }
    (void)server_run(link, link->driver == &server_postgres ? "DISCARD ALL" : "DO release_all_locks()");
}

/* A waiter must end before its blocker. Otherwise it could go on, and commit. */
void server_seats_close(struct server_seats *seats) {
    for (struct server_seat *seat = last_waiter(seats); seat != NULL; seat = last_waiter(seats)) {
        server_end(seats->live->target, &seat->link, 1);
        seat->is_running = false;
    }

    for (size_t i = 0; i < seats->count; i++) {
        if (goes_on(seats)) {
            release_locks(seats->items[i].link);
        }
        server_disconnect(seats->items[i].link);
    }
    server_disconnect(seats->keeper);
}

/* ---- Waits ---- */

/* Waits for the server's bytes. Returns whether an answer has become complete. */
static bool take_answers(struct server_seats *seats, int timeout_ms) {
    struct pollfd descriptors[SQL_SESSIONS_MAX];
    for (size_t i = 0; i < seats->count; i++) {
        const struct server_seat *seat = &seats->items[i];
        descriptors[i] =
            (struct pollfd){.fd = seat->is_running ? seat->link->descriptor : -1, .events = seat->link->events};
    }
    if (poll(descriptors, seats->count, timeout_ms) <= 0) {
        return false;
    }

    bool has_answer = false;
    for (size_t i = 0; i < seats->count; i++) {
        struct server_seat *seat = &seats->items[i];
        if (descriptors[i].revents != 0 && seat->link->driver->resume(seat->link)) {
            *seat = (struct server_seat){.link = seat->link};
            has_answer = true;
        }
    }
    return has_answer;
}

static void ask_blockers(struct server_seats *seats, struct server_seat *seat) {
    const struct server_link *link = seats->live->link;
    seat->blockers = 0;
    if (link->driver->is_waiting != NULL) {
        /* The first try that was counted after the latest move may have begun before it, so two are needed. */
        seat->is_blocked = link->driver->is_waiting(seat->link) && link->driver->tries(seat->link) > seat->tries + 1;
        return;
    }

    if (seats->hides_blockers) {
        seat->is_blocked = ask_server(seats->live, link->driver->waiters, seat->link) &&
                           server_answer_lists(&link->answer, seat->link->id);
        return;
    }

    if (!ask_server(seats->live, link->driver->blockers, seat->link)) {
        return;
    }
    for (size_t i = 0; i < seats->count; i++) {
        if (&seats->items[i] != seat && server_answer_lists(&link->answer, seats->items[i].link->id)) {
            seat->blockers |= UINT64_C(1) << i;
        }
    }

    /* A statement that waits only for other users of the server is merely slow. The id 0 stands for an unknown one. */
    seat->is_blocked = seat->blockers != 0 || server_answer_lists(&link->answer, "0");
}

/* Removes the sessions that wait for no remaining session. Only cycles and their waiters are left. */
static bool has_cycle(const struct server_seats *seats) {
    uint64_t remaining = UINT64_MAX;
    while (true) {
        uint64_t waiters = 0;
        for (size_t i = 0; i < seats->count; i++) {
            if ((seats->items[i].blockers & remaining) != 0) {
                waiters |= UINT64_C(1) << i;
            }
        }

        if (waiters == remaining) {
            return remaining != 0;
        }
        remaining = waiters;
    }
}

/* Asks the server about each running session. Returns whether a wait has changed. */
static bool update_waits(struct server_seats *seats) {
    bool has_changed = false;
    for (size_t i = 0; i < seats->count; i++) {
        struct server_seat *seat = &seats->items[i];
        if (!seat->is_running) {
            continue;
        }

        struct server_seat before = *seat;
        ask_blockers(seats, seat);
        if (seat->is_blocked != before.is_blocked || seat->blockers != before.blockers) {
            has_changed = true;
        }
    }
    return has_changed;
}

/* Whether all running sessions wait, and have done so long enough. The header gives the reasons for the times. */
static bool looks_quiet(const struct server_seats *seats, int64_t moved_ns) {
    int64_t now_ns = server_now_ns();
    bool is_move_recent = now_ns - moved_ns < WAKE_MS * MILLISECOND_NS;
    for (size_t i = 0; i < seats->count; i++) {
        const struct server_seat *seat = &seats->items[i];
        if (!seat->is_running) {
            continue;
        }

        bool may_be_waking = seat->blockers == 0 && is_move_recent;
        if (!seat->is_blocked || may_be_waking) {
            return false;
        }
    }

    int64_t needed_ns = seats->search_ns;
    if (has_cycle(seats)) {
        needed_ns += CYCLE_MS * MILLISECOND_NS;
    }
    return now_ns - seats->changed_ns >= needed_ns;
}

/* Notes that a session may have released a lock just now. Returns the number of running sessions. */
static int note_move(struct server_seats *seats, int64_t *moved_ns) {
    int running = 0;
    for (size_t i = 0; i < seats->count; i++) {
        struct server_seat *seat = &seats->items[i];
        if (seat->link->driver->tries != NULL) {
            seat->tries = seat->link->driver->tries(seat->link);
        }
        if (seat->is_running) {
            running++;
        }
    }

    *moved_ns = server_now_ns();
    return running;
}

/* With several waiters, the server is asked twice. One waiter can wake another between the queries about them. */
void server_seats_settle(struct server_seats *seats) {
    int64_t moved_ns;
    int running = note_move(seats, &moved_ns);
    int quiet_looks = 0;
    while (quiet_looks < MIN(running, 2) && goes_on(seats)) {
        if (take_answers(seats, LOOK_MS)) {
            running = note_move(seats, &moved_ns);
            quiet_looks = 0;
            continue;
        }

        if (update_waits(seats)) {
            seats->changed_ns = server_now_ns();
            quiet_looks = 0;
        }
        if (looks_quiet(seats, moved_ns)) {
            quiet_looks++;
        } else {
            quiet_looks = 0;
        }
    }
}

bool server_seats_pause(struct server_seats *seats, int64_t duration_ns, bool until_answer) {
    int64_t start_ns = server_now_ns();
    int64_t left_ns = duration_ns;
    while (left_ns > 0 && goes_on(seats)) {
        int timeout_ms = (int)MIN(left_ns / MILLISECOND_NS + 1, SLICE_MS);
        bool has_answer = take_answers(seats, timeout_ms);
        if (has_answer && until_answer) {
            return true;
        }
        left_ns = duration_ns - (server_now_ns() - start_ns);
    }
    return false;
}
