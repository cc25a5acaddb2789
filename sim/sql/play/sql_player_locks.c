/* sql_player_locks.c - records locks, waits, deadlocks and the causes of refusals.
 *
 * An algorithm does not know the statements of a play. So each client's locks are listed whenever one of its statements
 * ends or waits, and a lock belongs to the statement after which it was first seen. */
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/attempt_id.h"
#include "sim/core/kit/lock/lock.h"
#include "sim/sql/key/sql_key_name.h"
#include "sim/sql/play/sql_player.h"

static struct sql_attempt *attempt_of(const struct sql_player *player, uint64_t id) {
    uint64_t serial = attempt_serial(id);
    return serial > 0 && serial <= player->attempts.count ? &player->attempts.items[serial - 1] : NULL;
}

static int session_of(const struct sql_player *player, uint64_t id) {
    return attempt_of(player, id) != NULL ? attempt_of(player, id)->session : -1;
}

/* The statement of the play that contains the attempt's statement or part `number`. */
static uint32_t statement_of(const struct sql_player *player, uint64_t id, uint32_t number) {
    const struct sql_attempt *attempt = attempt_of(player, id);
    if (attempt == NULL || number == 0) {
        return SQL_PLAY_NONE;
    }

    for (size_t i = attempt->spans.count; i-- > 0;) {
        if (attempt->spans.items[i].first <= number) {
            return attempt->spans.items[i].statement;
        }
    }
    return SQL_PLAY_NONE;
}

static const struct row *row_at(const struct sql_client *client, const struct sql_held *place) {
    bool is_key = client->actor != NULL && place->scope == SQL_PLAY_ON_KEY && place->table != NULL;
    return is_key ? txn_find_row(&client->actor->txn, place->table, place->key) : NULL;
}

/* ---- The locks of a client ---- */

static int by_place(const struct sql_held *a, const struct sql_held *b) {
    int left = a->table != NULL ? a->table->index : -1;
    int right = b->table != NULL ? b->table->index : -1;
    if (left != right) {
        return left - right;
    }
    if (a->scope != b->scope) {
        return (int)b->scope - (int)a->scope;
    }
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    return 0;
}

static int by_lock(const void *left, const void *right) {
    const struct sql_held *a = left, *b = right;
    int order = by_place(a, b);
    if (order != 0) {
        return order;
    }
    if (a->waits != b->waits) {
        return a->waits ? 1 : -1;
    }
    if (a->gap != b->gap) {
        return a->gap ? 1 : -1;
    }
    return strcmp(a->mode, b->mode);
}

struct listing {
    const struct sql_player *player;
    const struct txn *txn;
    const struct row *row; /* the row whose locks are being listed */
    struct sql_helds locks;
};

static void take_engine_lock(void *context, const struct engine_lock *lock) {
    struct listing *listing = context;
    struct sql_held held = {.table = lock->table, .mode = lock->mode, .gap = lock->gap, .waits = lock->waits};
    if (lock->table == NULL) {
        held.scope = SQL_PLAY_ON_DATABASE;
    } else if (lock->whole_table) {
        held.scope = SQL_PLAY_ON_TABLE;
    } else {
        held.scope = SQL_PLAY_ON_KEY;
        held.key = lock->key;
    }

    if (lock->table == NULL || sql_index_of(listing->player->play->schema, lock->table) != NULL) {
        vector_push(&listing->locks, held);
    }
}

static void take_lock(void *context, const struct lock *lock) {
    const struct listing *listing = context;
    if (lock->owner == listing->txn) {
        const struct row *row = listing->row;
        take_engine_lock(context, &(struct engine_lock){.table = row->table,
                                                        .key = row->key,
                                                        .mode = lock_mode_names[lock->mode],
                                                        .gap = lock->gap,
                                                        .waits = lock->waits});
    }
}

static struct sql_helds collect_sorted_locks(struct sql_player *player, const struct txn *txn) {
    struct world *world = &player->driver.world;
    struct listing listing = {.player = player, .txn = txn};
    if (world->engine.each_lock != NULL) {
        world->engine.each_lock(&world->cc, txn, take_engine_lock, &listing);
    }

    bool has_lock_table = world->cc.locks.size > 0;
    if (has_lock_table) {
        for (size_t i = 0; i < txn->rows.count; i++) {
            const struct row *row = &txn->rows.items[i];
            if (row->table != NULL && sql_index_of(player->play->schema, row->table) != NULL) {
                listing.row = row;
                lock_each(&world->cc, row->record, take_lock, &listing);
            }
        }
    }

    if (listing.locks.count > 1) {
        qsort(listing.locks.items, listing.locks.count, sizeof *listing.locks.items, by_lock);
    }
    return listing.locks;
}

/* The statement with which a running transaction has written the row, or else read it. */
static uint32_t statement_that_used(const struct sql_player *player, const struct txn *txn, const struct row *row) {
    if (row == NULL) {
        return SQL_PLAY_NONE;
    }
    uint32_t number = row->own != NULL ? (uint32_t)row->own->statement : row->read_statement;
    return statement_of(player, txn->id, number);
}

/* A new lock may be older than `statement`: InnoDB's lock on a written row appears only when another transaction meets
 * the row, and a client with many locks is listed only on demand. */
static uint32_t statement_that_took(const struct sql_player *player, const struct sql_client *client,
                                    const struct sql_held *lock, uint32_t statement) {
    if (lock->waits) {
        return statement;
    }

    const struct row *row = lock->gap ? NULL : row_at(client, lock);
    bool is_written = row != NULL && row->own != NULL;
    bool is_listed_late = client->locks.count >= SQL_LISTED_LOCKS_MAX && !player->request->records_locks;
    if (is_written || is_listed_late) {
        return statement_that_used(player, &client->actor->txn, row);
    }
    return statement;
}

static bool omits_locks(const struct sql_player *player) {
    return player->request->is_brief && !player->request->records_locks;
}

/* Refreshes client->locks. A lock that was listed before keeps the statement that took it. */
static void list_locks(struct sql_player *player, struct sql_client *client, uint32_t statement) {
    /* A single client has no waits to explain. */
    bool needs_locks = player->client_count != 1 || player->request->records_locks;
    if (client->actor == NULL || !needs_locks) {
        return;
    }

    /* Both lists are sorted, so one pass finds the locks that were listed before. */
    struct sql_helds before = client->locks;
    struct sql_helds now = collect_sorted_locks(player, &client->actor->txn);
    size_t old = 0, kept = 0;
    for (size_t i = 0; i < now.count; i++) {
        struct sql_held lock = now.items[i];
        while (old < before.count && by_lock(&before.items[old], &lock) < 0) {
            old++;
        }
        bool is_known = old < before.count && by_lock(&before.items[old], &lock) == 0;
        lock.statement = is_known ? before.items[old].statement : statement_that_took(player, client, &lock, statement);

        bool is_duplicate = kept > 0 && by_lock(&now.items[kept - 1], &lock) == 0;
        if (!is_duplicate) {
            now.items[kept++] = lock;
        }
    }

    now.count = kept;
    client->locks = now;
    vector_free(&before);
}

void sql_player_list_locks(struct sql_player *player, struct sql_client *client, uint32_t statement) {
    if (!omits_locks(player)) {
        list_locks(player, client, statement);
    }
}

/* ---- Locks in the record ---- */

static struct sql_play_target target_of(struct sql_player *player, const struct sql_held *place) {
    struct sql_values *values = &player->play->script->values;
    const struct sql_index *index = place->table != NULL ? sql_index_of(player->play->schema, place->table) : NULL;
    struct sql_play_target target = {.scope = place->scope, .index = index, .key = place->key, .row = SQL_NULL};
    if (index == NULL) {
        target.scope = SQL_PLAY_ON_DATABASE;
    } else if (place->scope == SQL_PLAY_ON_KEY && place->key != INT64_MAX && !omits_locks(player)) {
        size_t count = index->relation->columns.count;
        int64_t *row = mem_new(count, sizeof *row);
        sql_key_name_unpack(&player->driver.world.store, values, index, place->key, row);
        target.row = sql_tuple(values, row, count);
        mem_free(row);
    }
    return target;
}

static struct sql_play_lock lock_of(struct sql_player *player, const struct sql_client *client,
                                    const struct sql_held *held) {
    return (struct sql_play_lock){.target = target_of(player, held),
                                  .mode = held->mode,
                                  .gap = held->gap,
                                  .waits = held->waits,
                                  .session = client->session.number,
                                  .statement = held->statement};
}

static void take_kept_lock(void *context, const struct engine_lock *lock) {
    struct sql_player *player = context;
    struct listing listing = {.player = player};
    take_engine_lock(&listing, lock);
    if (listing.locks.count > 0 && session_of(player, lock->owner) >= 0) {
        listing.locks.items[0].statement = SQL_PLAY_NONE;
        struct sql_play_lock kept =
            lock_of(player, &player->clients[session_of(player, lock->owner)], listing.locks.items);
        sql_push(&player->play->arena, &player->play->locks, kept);
    }
    vector_free(&listing.locks);
}

void sql_player_note_moment(struct sql_player *player) {
    struct sql_play *play = player->play;
    size_t first = play->locks.count;
    for (struct sql_client *client = player->clients; client < player->clients + player->client_count; client++) {
        sql_player_list_locks(player, client, client->current);
        for (size_t i = 0; i < client->locks.count; i++) {
            struct sql_play_lock lock = lock_of(player, client, &client->locks.items[i]);
            sql_push(&play->arena, &play->locks, lock);
        }
    }

    if (player->driver.world.engine.each_kept_lock != NULL) {
        player->driver.world.engine.each_kept_lock(&player->driver.world.cc, take_kept_lock, player);
    }
    sql_player_list_metadata(player);
    play->moments[player->now] = (struct sql_play_moment){first, play->locks.count - first};
}

/* ---- Waits ---- */

/* Finds what the client asks for. A next-key lock is listed as two locks, and the one on the record comes first. */
static bool find_request(const struct sql_client *client, struct sql_held *request) {
    for (size_t i = 0; i < client->locks.count; i++) {
        if (client->locks.items[i].waits) {
            *request = client->locks.items[i];
            return true;
        }
    }

    *request = (struct sql_held){.waits = true, .statement = client->current};
    const struct row *row = actor_awaited_row(client->actor);
    if (row == NULL) {
        return false;
    }
    request->table = row->table;
    request->key = row->key;
    return true;
}

static bool explains_better(const struct sql_held *lock, const struct sql_held *other, const struct sql_held *request) {
    if (lock->gap != other->gap) {
        return lock->gap == request->gap;
    }
    if (lock->waits != other->waits) {
        return !lock->waits;
    }
    return lock->statement > other->statement;
}

/* The client's lock that explains best why it blocks the request, or NULL: of the same kind, granted, and the
 * latest. */
static const struct sql_held *find_obstacle(const struct sql_client *client, const struct sql_held *request) {
    const struct sql_held *best = NULL;
    for (size_t i = 0; i < client->locks.count; i++) {
        const struct sql_held *lock = &client->locks.items[i];
        /* PostgreSQL's SIREAD locks only record a read, and block nothing. */
        bool is_mark = lock->mode != NULL && strncmp(lock->mode, "SIREAD", strlen("SIREAD")) == 0;
        if (is_mark || by_place(lock, request) != 0) {
            continue;
        }

        if (best == NULL || explains_better(lock, best, request)) {
            best = lock;
        }
    }
    return best;
}

/* Adds `client` to the blockers of the wait, unless it is listed already. */
static void add_blocker(struct sql_player *player, struct sql_play_wait *wait, const struct sql_held *request,
                        struct sql_client *client) {
    for (size_t i = 0; i < wait->blockers.count; i++) {
        if (wait->blockers.items[i].session == client->session.number) {
            return;
        }
    }

    sql_player_list_locks(player, client, client->current);
    const struct sql_held *held = wait->has_target ? find_obstacle(client, request) : NULL;
    const struct row *row = row_at(client, request);
    struct sql_play_blocker blocker = {.session = client->session.number};
    if (held != NULL) {
        blocker.lock = lock_of(player, client, held);
    } else {
        /* No conflicting lock is known, so name the statement that used the row. */
        blocker.lock = (struct sql_play_lock){.target = wait->lock.target,
                                              .session = blocker.session,
                                              .statement = statement_that_used(player, &client->actor->txn, row)};
    }

    bool has_written_row = row != NULL && row->own != NULL;
    if (has_written_row) {
        blocker.wrote = true;
        blocker.writer = statement_that_used(player, &client->actor->txn, row);
        blocker.deleted = row->own->absent;
        blocker.inserted =
            !blocker.deleted && store_committed(&player->driver.world.store, row->table, row->key, row->record)->absent;
    }
    sql_push(&player->play->arena, &wait->blockers, blocker);
}

static struct sql_play_wait wait_of(struct sql_player *player, const struct sql_client *client,
                                    const struct sql_held *request, bool has_target) {
    const int64_t *registers = NULL;
    struct sql_play_wait wait = {.session = client->session.number,
                                 .statement = client->current,
                                 .row = SQL_NULL,
                                 .lock = lock_of(player, client, request),
                                 .has_target = has_target};

    /* A paused client has not handed its step to the actor yet. */
    const struct step *step = client->holds_step ? &client->session.step : &client->actor->step;
    wait.kind = step->kind;
    if (step_accesses_rows(step) && (step->flags & STEP_PART) != 0) {
        wait.access = sql_machine_access(&client->session.machine, &registers);
    }
    bool has_row_registers = wait.access != NULL && wait.access->row != 0;
    if (has_row_registers && !omits_locks(player)) {
        wait.row = sql_tuple(&player->play->script->values, registers + wait.access->row,
                             wait.access->index->relation->columns.count);
    }
    return wait;
}

struct sql_play_wait sql_player_describe_wait(struct sql_player *player, struct sql_client *client,
                                              const struct txn *only_blocker) {
    struct world *world = &player->driver.world;
    struct sql_held request;
    if (sql_client_advisory(client) != NULL) {
        return sql_player_describe_ticket(player, sql_client_advisory(client),
                                          only_blocker != NULL ? &sql_client_of(only_blocker)->session : NULL);
    }

    /* find_request searches the list of locks. So even a play that omits locks builds it, and then drops it. */
    list_locks(player, client, client->current);
    bool has_target = find_request(client, &request);
    if (omits_locks(player)) {
        client->locks.count = 0;
    }
    struct sql_play_wait wait = wait_of(player, client, &request, has_target);
    if (only_blocker != NULL) {
        add_blocker(player, &wait, &request, sql_client_of(only_blocker));
        return wait;
    }

    /* The blockers are recorded in the order of the sessions. */
    struct txn_list list = {0};
    cc_blockers(world->ops, &world->cc, &client->actor->txn, &list, SIZE_MAX);
    for (struct sql_client *other = player->clients; other < player->clients + player->client_count; other++) {
        for (size_t i = 0; i < list.count; i++) {
            if (sql_client_of(list.items[i]) == other) {
                add_blocker(player, &wait, &request, other);
            }
        }
    }
    vector_free(&list);
    return wait;
}

static uint32_t add_wait(struct sql_player *player, struct sql_play_wait wait) {
    sql_push(&player->play->arena, &player->play->waits, wait);
    return (uint32_t)player->play->waits.count - 1;
}

bool sql_player_note_wait(struct sql_player *player, struct sql_client *client) {
    CHECK(client->actor != NULL);
    struct sql_play_wait wait = sql_player_describe_wait(player, client, /*only_blocker=*/NULL);
    if (client->wait != SQL_PLAY_NONE && player->play->statements.items[client->current].waited) {
        const struct sql_play_target *a = &player->play->waits.items[client->wait].lock.target;
        const struct sql_play_target *b = &wait.lock.target;
        if (a->scope == b->scope && a->index == b->index && a->key == b->key) {
            return false;
        }
    }
    client->wait = add_wait(player, wait);
    return true;
}

uint32_t sql_player_describe_pause(struct sql_player *player, const struct sql_client *client) {
    const struct step *step = &client->session.step;
    struct sql_held next = {.scope = SQL_PLAY_ON_TABLE, .statement = client->current};
    if (step_accesses_rows(step) || step->kind == STEP_LOCK_TABLE) {
        next.table = step->table;
    }
    if (step_accesses_rows(step) && !step->scan) {
        next.scope = SQL_PLAY_ON_KEY;
        next.key = step->first;
    }
    return add_wait(player, wait_of(player, client, &next, next.table != NULL));
}

void sql_player_note_deadlock(struct sql_player *player, uint32_t first) {
    const struct sql_play_wait *closer = &player->play->waits.items[first];
    struct sql_play_event *event = sql_player_note(player, SQL_PLAY_DEADLOCK, closer->session, closer->statement);
    event->first = first;
    event->count = (uint32_t)player->play->waits.count - first;

    if (player->watcher.deadlocks != NULL) {
        player->watcher.deadlocks(player->watcher.context, event);
    }
}

/* In `cycle`, each transaction waits for the one before it. The record begins with the one that closed the cycle. */
void sql_player_on_deadlock(void *context, struct txn *const *cycle, size_t count) {
    struct sql_player *player = context;
    size_t closing = 0;
    for (size_t i = 0; i < count; i++) {
        if (sql_client_of(cycle[i])->moved_at > sql_client_of(cycle[closing])->moved_at) {
            closing = i;
        }
    }

    uint32_t first = (uint32_t)player->play->waits.count;
    size_t waiter = closing;
    for (size_t i = 0; i < count; i++) {
        size_t blocker = (waiter + count - 1) % count;
        struct sql_client *client = sql_client_of(cycle[waiter]);
        client->wait = add_wait(player, sql_player_describe_wait(player, client, cycle[blocker]));
        waiter = blocker;
    }
    sql_player_note_deadlock(player, first);
}

/* ---- Causes ---- */

/* Records a refused request like a wait. Its blocker is the session cause->other. If that is unknown, the blockers
 * are all clients that have a lock on the same key. */
static void note_refused_request(struct sql_player *player, struct sql_client *client, struct sql_held request,
                                 const struct sql_play_cause *cause) {
    request.waits = true;
    request.statement = client->current;
    /* A request without a mode is an insert into the gap before the row. */
    request.gap = cause->kind == CAUSE_REQUEST && cause->mode == MODE_NONE;
    bool has_mode = cause->kind == CAUSE_REQUEST && !request.gap;
    request.mode = has_mode ? lock_mode_names[cause->mode] : NULL;

    struct sql_play_wait wait = wait_of(player, client, &request, /*has_target=*/true);
    for (struct sql_client *other = player->clients; other < player->clients + player->client_count; other++) {
        if (other == client || other->actor == NULL) {
            continue;
        }

        sql_player_list_locks(player, other, other->current);
        bool blocks = other->session.number == cause->other;
        bool is_blocker_unknown = cause->other < 0;
        if (is_blocker_unknown) {
            blocks = find_obstacle(other, &request) != NULL;
        }
        if (blocks) {
            add_blocker(player, &wait, &request, other);
        }
    }
    client->wait = add_wait(player, wait);
}

/* Sets cause->other_statement to the statement with which the transaction `other_txn_id` used the row. If that id is 0
 * (unknown) and the row has changed, the latest committed writer is blamed. cause->other is a session, or negative
 * if unknown. */
static void find_other(struct sql_player *player, uint64_t other_txn_id, const struct sql_held *place,
                       struct sql_play_cause *cause) {
    struct store *store = &player->driver.world.store;
    struct table *table = cause->target.index->table;
    bool blames_latest_commit = other_txn_id == 0 && (cause->kind == CAUSE_CHANGED || cause->kind == CAUSE_PRESENCE);
    struct record *record = store_record(store, table, place->key);
    for (const struct version *version = store_newest(store, table, place->key, record); version != NULL;
         version = version->older) {
        bool is_committed = version->stamp != 0;
        bool is_by_other = version->writer == other_txn_id;
        bool is_sought = blames_latest_commit ? is_committed : is_by_other;
        if (is_sought) {
            cause->other = session_of(player, version->writer);
            cause->other_statement = statement_of(player, version->writer, version->statement);
            break;
        }
    }
    store_release(store, table, place->key, record);
    if (cause->other_statement != SQL_PLAY_NONE || cause->other < 0) {
        return;
    }

    /* No version names the statement, but the other transaction may still be running. */
    const struct sql_client *client = &player->clients[cause->other];
    if (client->actor != NULL && client->actor->txn.id == other_txn_id) {
        bool is_writing = cause->kind == CAUSE_EDGE && client->current != SQL_PLAY_NONE;
        cause->other_statement =
            is_writing ? client->current : statement_that_used(player, &client->actor->txn, row_at(client, place));
    }
}

/* The row, table or database that a cause concerns. */
static struct sql_held place_of(const struct sql_player *player, const struct cause *cause) {
    struct sql_held place = {.table = cause->table, .key = cause->key};
    if (cause->row != NULL) {
        place = (struct sql_held){.table = cause->row->table, .key = cause->row->key};
    }

    int other = session_of(player, cause->other);
    bool other_runs = other >= 0 && player->clients[other].actor != NULL;
    bool is_table_or_database = place.table == NULL || cause->scope == SCOPE_TABLE;
    if (cause->kind == CAUSE_EDGE && place.table == NULL && other_runs) {
        const struct row *row = actor_awaited_row(player->clients[other].actor); /* the row that it is writing */
        if (row != NULL) {
            place = (struct sql_held){.table = row->table, .key = row->key};
        }
    } else if (cause->kind == CAUSE_LOCKED && cause->row == NULL && is_table_or_database) {
        place.scope = place.table != NULL ? SQL_PLAY_ON_TABLE : SQL_PLAY_ON_DATABASE;
        place.key = 0;
    }
    return place;
}

static void add_cause(struct sql_player *player, struct sql_client *client, const struct cause *cause) {
    struct sql_play *play = player->play;
    struct sql_held place = place_of(player, cause);
    struct sql_play_cause noted = {.kind = cause->kind,
                                   .session = client->session.number,
                                   .other = session_of(player, cause->other),
                                   .pivot = session_of(player, cause->pivot),
                                   .out = session_of(player, cause->out),
                                   .target = target_of(player, &place),
                                   .scope = cause->scope,
                                   .mode = cause->mode,
                                   .statement = client->latest,
                                   .other_statement = SQL_PLAY_NONE};
    noted.has_target = noted.target.index != NULL || place.scope == SQL_PLAY_ON_DATABASE;

    /* The key INT64_MAX stands for the gap at the end of the index. */
    bool is_on_record = noted.target.index != NULL && place.scope == SQL_PLAY_ON_KEY && place.key != INT64_MAX;
    if (is_on_record) {
        find_other(player, cause->other, &place, &noted);
    }
    sql_push(&play->arena, &play->causes, noted);
    /* An edge alone refuses nothing. It is recorded for a later CAUSE_PIVOT. */
    if (cause->kind != CAUSE_EDGE) {
        client->cause = (uint32_t)play->causes.count - 1;
    }

    if (client->actor == NULL || client->current == SQL_PLAY_NONE) {
        return;
    }
    if (cause->kind == CAUSE_QUEUED) {
        client->wait = add_wait(player, sql_player_describe_wait(player, client, /*only_blocker=*/NULL));
    } else if (cause->kind == CAUSE_REQUEST || cause->kind == CAUSE_LOCKED) {
        note_refused_request(player, client, place, &noted);
    }
}

void sql_player_on_cause(void *context, const struct cause *cause) {
    struct sql_player *player = context;
    if (cause->kind != CAUSE_AWAITED && session_of(player, cause->txn) >= 0) {
        add_cause(player, &player->clients[session_of(player, cause->txn)], cause);
    }
}

void sql_player_explain(struct sql_player *player, struct sql_client *client) {
    const struct step *step = &client->session.step;
    bool is_unexplained =
        client->cause == SQL_PLAY_NONE && client->session.result.failure.reason == REASON_WRITE_CONFLICT;
    if (is_unexplained && step_accesses_rows(step) && !step->scan) {
        add_cause(player, client, &(struct cause){.kind = CAUSE_CHANGED, .table = step->table, .key = step->first});
    }
}
