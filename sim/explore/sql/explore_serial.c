/* explore_serial.c - plays the serial orders of the transactions that a play has committed (explore_serial.h).
 *
 * A serial play is dropped at its first result that differs. Until then its clients know what they knew in the play. So
 * it takes their branches from the record, and also the variables that no committed statement has set.
 * Each statement sees the times that it saw in the play, so a time alone makes no difference. */
#include "sim/explore/sql/explore_serial.h"

#include <string.h>

#include "sim/base/digest.h"
#include "sim/play/sql/sql_player.h"

/* Statements of one session, from statements[first] to statements[last]. */
struct serial_part {
    size_t first, last;
    bool commits;
    bool has_turn; /* it has committed a query. Other parts run right before the session's next turn */
};

struct serial_session {
    VECTOR(struct serial_part) parts;
    size_t turns_left;
};

struct serial_search {
    const struct sql_play *play;
    struct explore_serial *known;
    struct sql_play_request request;
    struct serial_session sessions[SQL_SESSIONS_MAX];
    int *order; /* the session of each turn */
    size_t turn_count;
    uint64_t tables; /* the digest of the play's final rows */
};

/* ---- Results ---- */

static uint64_t digest_rows(const struct sql_play_rows *rows, bool is_ordered) {
    uint64_t digest = 0;
    for (size_t i = 0; i < rows->count; i++) {
        uint64_t row = is_ordered ? i : 0;
        for (size_t column = 0; column < rows->columns.count; column++) {
            row = digest_add(digest_add(row, column), (uint64_t)rows->values[i * rows->columns.count + column]);
        }
        digest += digest_add(row, 0);
    }
    return digest;
}

static uint64_t digest_result(const struct sql_play_statement *record) {
    const struct sql_query *query = record->statement->query;
    uint64_t digest = text_digest(record->outcome, record->code != NULL ? record->code : "");
    digest = digest_add(digest, record->has_count ? (uint64_t)record->count : 0);
    return digest_add(digest, digest_rows(&record->rows, query != NULL && query->order.count > 0));
}

static uint64_t digest_tables(const struct sql_play *play) {
    uint64_t digest = 0;
    for (size_t i = 0; i < play->tables.count; i++) {
        const struct sql_play_table *table = &play->tables.items[i];
        digest = digest_add(digest, table->is_cut ? table->digest : digest_rows(&table->rows, false));
    }
    return digest;
}

/* It does not depend on how the sessions were interleaved. */
static uint64_t digest_play(const struct sql_play *play) {
    uint64_t sessions[SQL_SESSIONS_MAX] = {0}, digest = digest_tables(play);
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        uint64_t *own = &sessions[record->statement->session];
        *own = digest_add(digest_add(*own, record->statement->place.line), record->rolls_back);
        *own = digest_add(*own, digest_result(record));
    }
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        digest = digest_add(digest, sessions[i]);
    }
    return digest;
}

/* ---- The transactions ---- */

static bool has_run(const struct sql_play_statement *record, int session) {
    return record->statement->session == session &&
           (record->outcome == SQL_PLAY_OK || record->outcome == SQL_PLAY_FAILED);
}

/* MySQL's SET @x may read a table. */
static bool reaches_server(const struct sql_statement *statement) {
    return statement->command < SQL_ASSIGN ||
           (statement->command == SQL_ASSIGN && strcasestr(statement->text, "select") != NULL);
}

static void end_part(struct serial_search *search, int session, struct serial_part *part, bool commits) {
    struct serial_session *own = &search->sessions[session];
    part->commits = part->commits && commits;
    part->has_turn = part->has_turn && part->commits;
    own->turns_left += part->has_turn;
    search->turn_count += part->has_turn;
    vector_push(&own->parts, *part);
    *part = (struct serial_part){.first = part->last + 1, .last = part->last, .commits = true};
}

static void find_parts(struct serial_search *search, int session) {
    const struct sql_play *play = search->play;
    struct serial_part part = {.commits = true};
    bool is_open = false;
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        enum sql_command command = record->statement->command;
        if (!has_run(record, session)) {
            continue;
        }
        if (is_open && command == SQL_BEGIN && sql_is_innodb(play->script->values.dialect)) {
            end_part(search, session, &part, true);
        }
        part.last = i;
        part.commits = part.commits && !record->rolls_back && command != SQL_ROLLBACK;
        part.has_turn =
            part.has_turn || command == SQL_QUERY || (command >= SQL_TRUNCATE && reaches_server(record->statement));
        is_open = record->stays_open;
        if (!is_open) {
            end_part(search, session, &part, record->failure.kind == SQL_NO_FAILURE); /* \gset fails after the commit */
        }
    }
}

static bool has_few_orders(const struct serial_search *search) {
    uint64_t orders = 1, turns = 0;
    for (size_t i = 0; i < search->play->script->sessions.count; i++) {
        for (size_t own = 1; own <= search->sessions[i].turns_left && orders <= EXPLORE_SERIAL_ORDERS_MAX; own++) {
            orders = orders * ++turns / own;
        }
    }
    return orders <= EXPLORE_SERIAL_ORDERS_MAX;
}

/* ---- One order ---- */

static void copy_variables(const struct sql_play_statement *record, struct sql_session *session) {
    const struct sql_statement *statement = record->statement;
    for (size_t i = 0; record->rows.count == 1 && i < statement->stores.count && i < record->rows.columns.count; i++) {
        session->variables[statement->stores.items[i]] = record->rows.values[i];
    }
}

/* A statement draws the random values that it drew in the play. */
static int64_t draw_again(void *context, struct sql_client *client, int64_t low, int64_t high) {
    struct explore_serial *known = context;
    struct sql_place place = client->session.statement->place;
    for (size_t i = 0; i < known->draws.count; i++) {
        struct explore_draw *draw = &known->draws.items[i];
        if (!draw->is_used && draw->session == client->session.number && draw->place.line == place.line &&
            draw->place.column == place.column && low <= draw->value && draw->value <= high) {
            draw->is_used = true;
            return draw->value;
        }
    }
    return low;
}

/* The record of the statement, or NULL if it waits. */
static const struct sql_play_statement *send_one(struct sql_player *player, const struct sql_statement *statement) {
    struct sql_statement *sent = sql_arena_copy(&player->play->arena, statement, sizeof *statement);
    sql_player_send(player, (struct sql_play_step){.statements = &sent, .count = 1});
    bool has_ended = !player->mistake->found && player->clients[statement->session].current == SQL_PLAY_NONE;
    return has_ended ? &player->play->statements.items[player->play->statements.count - 1] : NULL;
}

/* Whether the part gives the same results again. A statement that failed for a lock has had no effect. */
static bool repeats(struct sql_player *player, const struct sql_play *play, int number,
                    const struct serial_part *part) {
    struct sql_session *session = &player->clients[number].session;
    for (size_t i = part->first; i <= part->last; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        if (!has_run(record, number) || record->failure.kind == SQL_FAILS_IN_ENGINE) {
            continue;
        }
        if (!part->commits || !reaches_server(record->statement)) {
            copy_variables(record, session);
            continue;
        }
        /* A step of a spec with several statements is one transaction. */
        if (record->stays_open && !session->transaction.in_block && record->statement->command != SQL_BEGIN &&
            play->script->is_spec) {
            struct sql_statement begin = {
                .command = SQL_BEGIN, .text = "BEGIN", .session = number, .traits = {.level = LEVEL_OWN}};
            (void)send_one(player, &begin);
        }
        session->clock = record->clock;
        session->keeps_clock = true;
        const struct sql_play_statement *again = send_one(player, record->statement);
        if (again == NULL || digest_result(again) != digest_result(record)) {
            return false;
        }
    }
    struct sql_statement commit = {.command = SQL_COMMIT, .text = "COMMIT", .session = number};
    return !part->commits || !session->transaction.in_block || send_one(player, &commit) != NULL;
}

/* Returns the number of turns that give the play's results, and one more if the final rows are the same too. */
static size_t play_order(const struct serial_search *search) {
    struct sql_player player;
    struct sql_play serial;
    struct sql_mistake mistake = {0};
    size_t next[SQL_SESSIONS_MAX] = {0}, turn = 0;
    for (size_t i = 0; i < search->known->draws.count; i++) {
        search->known->draws.items[i].is_used = false;
    }
    bool is_same = sql_player_begin(&player, &serial, &search->request, &mistake);
    while (is_same && turn < search->turn_count) {
        int session = search->order[turn];
        const struct serial_part *part = &search->sessions[session].parts.items[next[session]++];
        is_same = repeats(&player, search->play, session, part);
        turn += is_same && part->has_turn;
    }
    sql_player_end(&player, is_same);
    turn += is_same && digest_tables(&serial) == search->tables;
    sql_play_free(&serial);
    text_free(&mistake.message);
    return turn;
}

/* Tries the orders that begin with the first `depth` turns, until one fits or one of these turns differs. Returns as
 * play_order does. */
static size_t try_orders(struct serial_search *search, size_t depth) {
    if (depth == search->turn_count) {
        return play_order(search);
    }
    for (size_t i = 0; i < search->play->script->sessions.count; i++) {
        if (search->sessions[i].turns_left > 0) {
            search->order[depth] = (int)i;
            search->sessions[i].turns_left--;
            size_t reached = try_orders(search, depth + 1);
            search->sessions[i].turns_left++;
            if (reached < depth || reached > search->turn_count) {
                return reached;
            }
        }
    }
    return depth;
}

static bool is_given(struct explore_serial *known, const struct sql_play *play,
                     const struct sql_play_request *request) {
    struct serial_search search = {.play = play, .known = known, .request = *request, .tables = digest_tables(play)};
    struct sql_watcher watcher = {.context = known, .draws = draw_again};
    search.request.watcher = known->draws.count > 0 ? &watcher : NULL;
    search.request.gives_up = search.request.records_locks = false;
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        find_parts(&search, (int)i);
    }
    search.order = mem_new(search.turn_count + 1, sizeof *search.order);
    bool found = has_few_orders(&search) && try_orders(&search, 0) > search.turn_count;
    mem_free(search.order);
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        vector_free(&search.sessions[i].parts);
    }
    return found;
}

bool explore_serial_gives(struct explore_serial *known, const struct sql_play *play,
                          const struct sql_play_request *request) {
    struct explore_serial_answer answer = {.digest = digest_play(play)};
    for (size_t i = 0; i < known->draws.count; i++) { /* the order of the sessions' draws does not matter */
        const struct explore_draw *draw = &known->draws.items[i];
        answer.digest +=
            digest_add(digest_add(digest_add(0, (uint64_t)draw->session), draw->place.line), (uint64_t)draw->value);
    }
    for (size_t i = 0; i < known->answers.count; i++) {
        if (known->answers.items[i].digest == answer.digest) {
            return known->answers.items[i].is_given;
        }
    }
    answer.is_given = is_given(known, play, request);
    vector_push(&known->answers, answer);
    return answer.is_given;
}

void explore_serial_free(struct explore_serial *known) {
    vector_free(&known->answers);
    vector_free(&known->draws);
}
