#include "page/wasm/page_ledger.h"

#include <string.h>

#include "page/wasm/page.h"
#include "sim/core/base/attempt_id.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/session/sql_audit.h"
#include "sim/sql/show/sql_words.h"

/* The ledger has the first rows of each table, and the rows that statements use, up to a limit. */
enum { FIRST_ROWS = 6, ROWS_MAX = 400 };

/* ---- Versions ---- */

json_t *page_ledger_value(const struct sql_values *values, int64_t value, enum sql_kind kind) {
    SCOPED_TEXT(words);
    if (value == SQL_NULL || kind == SQL_BOOLEAN) {
        sql_literal_add(values, value, kind, &words);
    } else {
        sql_value_add(values, value, kind, &words);
    }
    return sql_show_string(text_string(&words));
}

/* The relation whose rows are in the table. NULL for an index, and for a dropped table. */
static const struct sql_relation *relation_of(const struct page_ledger *ledger, const struct table *table) {
    const struct sql_index *index = sql_index_of(ledger->player->play->schema, table);
    bool is_primary = index != NULL && index == index->relation->indexes.items[0];
    return is_primary ? index->relation : NULL;
}

static json_t *cells_of(const struct page_ledger *ledger, const struct page_entry *row,
                        const struct page_version *version) {
    const struct sql_relation *relation = relation_of(ledger, row->table);
    const struct sql_values *values = &ledger->player->play->script->values;
    if (version->absent) {
        return json_null();
    }

    int64_t columns[SQL_COLUMNS_MAX + 2 * SQL_KEY_COLUMNS_MAX];
    json_t *cells = json_array();
    sql_row_unpack(values, relation, row->key, version->value, columns);
    for (size_t i = 0; i < relation->shown.count; i++) {
        int column = relation->shown.items[i];
        json_array_append_new(cells,
                              page_ledger_value(values, columns[column], relation->columns.items[column].type.kind));
    }
    return cells;
}

static void drop_version(struct page_entry *row, size_t number) {
    struct page_version *version = &row->versions.items[number];
    vector_free(&version->readers);
    row->versions.count--;
    memmove(version, version + 1, (row->versions.count - number) * sizeof *version);
}

static bool is_same(const struct page_version *known, const struct version *version) {
    return version != NULL && known->writer.txn == attempt_serial(version->writer) && known->value == version->value &&
           known->absent == version->absent;
}

/* Whether the row has a newer version than `known`. Two absent versions count as equal, because the store forgets the
 * writer of an absent row when it frees the record. */
static bool is_replaced(const struct page_version *known, const struct version *newest) {
    return !(known->absent && newest->absent) && !is_same(known, newest);
}

/* `txn` is the serial number of an attempt, from 1. */
static const struct sql_client *client_of(const struct sql_player *player, uint64_t txn) {
    return &player->clients[player->attempts.items[txn - 1].session];
}

/* Returns the version's index in the row's list. Appends the version unless the list has it at index `first` or
 * later. */
static size_t keep_version(struct page_ledger *ledger, struct page_entry *row, size_t first,
                           const struct version *version) {
    for (size_t i = first; i < row->versions.count; i++) {
        if (is_same(&row->versions.items[i], version)) {
            return i;
        }
    }

    struct page_actor writer = {attempt_serial(version->writer), SQL_PLAY_NONE};
    if (writer.txn > 0) {
        writer.statement = client_of(ledger->player, writer.txn)->latest;
    }
    struct page_version kept = {.writer = writer, .value = version->value, .absent = version->absent};
    vector_push(&row->versions, kept);
    return row->versions.count - 1;
}

static const struct version *own_version(const struct sql_client *client, const struct page_entry *row) {
    const struct row *met = client->actor != NULL ? txn_find_row(&client->actor->txn, row->table, row->key) : NULL;
    return met != NULL ? met->own : NULL;
}

static void note_undone(struct page_ledger *ledger, const struct page_entry *row, const struct page_version *draft) {
    const struct sql_relation *relation = relation_of(ledger, row->table);
    if (relation != NULL) {
        json_array_append_new(ledger->undone,
                              json_pack("{so si so so}", "table", sql_show_string(relation->name), "writer",
                                        (int)draft->writer.statement, "cells", cells_of(ledger, row, draft), "before",
                                        cells_of(ledger, row, &row->versions.items[row->committed - 1])));
    }
}

/* Puts a newly committed version behind the row's other committed versions. */
static void note_committed(struct page_ledger *ledger, struct page_entry *row) {
    struct store *store = ledger->player->server.store;
    struct record *record = store_record(store, row->table, row->key);
    const struct version *newest = store_committed(store, row->table, row->key, record);
    if (row->committed == 0 || is_replaced(&row->versions.items[row->committed - 1], newest)) {
        size_t number = keep_version(ledger, row, row->committed, newest);
        struct page_version committed = row->versions.items[number];
        row->versions.items[number] = row->versions.items[row->committed];
        row->versions.items[row->committed++] = committed;
    }
    store_release(store, row->table, row->key, record);
}

static void update_row(struct page_ledger *ledger, struct page_entry *row) {
    struct sql_player *player = ledger->player;
    note_committed(ledger, row);

    /* An uncommitted version that its writer no longer has was rolled back or overwritten. */
    for (size_t i = row->versions.count; i-- > row->committed;) {
        const struct page_version *draft = &row->versions.items[i];
        const struct sql_client *writer = client_of(player, draft->writer.txn);
        if (!is_same(draft, own_version(writer, row))) {
            note_undone(ledger, row, draft);
            drop_version(row, i);
        }
    }

    for (size_t i = 0; i < player->client_count; i++) {
        const struct version *own = own_version(&player->clients[i], row);
        if (own != NULL && own->stamp == 0) {
            (void)keep_version(ledger, row, row->committed, own);
        }
    }
}

static bool is_before(const struct page_entry *row, const struct table *table, int64_t key) {
    if (row->table != table) {
        return row->table->index < table->index;
    }
    return row->key < key;
}

/* Returns the row in its present state, or NULL if the ledger is full. */
static struct page_entry *track_row(struct page_ledger *ledger, struct table *table, int64_t key) {
    size_t at = 0;
    const struct page_entry *rows = ledger->rows.items;
    while (at < ledger->rows.count && is_before(&rows[at], table, key)) {
        at++;
    }

    bool is_known = at < ledger->rows.count && rows[at].table == table && rows[at].key == key;
    if (!is_known) {
        if (ledger->rows.count == ROWS_MAX) {
            return NULL;
        }
        vector_push(&ledger->rows, (struct page_entry){0});
        memmove(&ledger->rows.items[at + 1], &ledger->rows.items[at], (ledger->rows.count - 1 - at) * sizeof *rows);
        ledger->rows.items[at] = (struct page_entry){.table = table, .key = key};
    }

    update_row(ledger, &ledger->rows.items[at]);
    return &ledger->rows.items[at];
}

/* ---- The watcher ---- */

static void on_step(void *context, struct sql_client *client) {
    const struct step *step = &client->session.step;
    bool writes = step->kind == STEP_UPDATE || step->kind == STEP_DELETE || step->kind == STEP_INSERT;
    if (writes && !step->scan) {
        (void)track_row(context, step->table, step->first);
    }
}

/* A statement may find a row first, and then lock or change it. Only its last access counts. `row` may be NULL. */
static void forget_read(struct page_entry *row, uint32_t statement) {
    if (row == NULL) {
        return;
    }

    for (size_t i = 0; i < row->versions.count; i++) {
        struct page_version *version = &row->versions.items[i];
        size_t kept = 0;
        for (size_t k = 0; k < version->readers.count; k++) {
            if (version->readers.items[k].statement != statement) {
                version->readers.items[kept++] = version->readers.items[k];
            }
        }
        version->readers.count = kept;
    }
}

/* Records which version a statement has read. The reply holds only the value. If several versions have that value, the
 * reader's own version is chosen, or else the newest committed one. */
static void note_read(struct page_entry *row, struct page_actor reader, int64_t value) {
    struct page_version *seen = NULL;
    for (size_t i = 0; i < row->versions.count; i++) {
        struct page_version *version = &row->versions.items[i];
        bool is_likelier = seen == NULL || i < row->committed || version->writer.txn == reader.txn;
        if (is_likelier && !version->absent && version->value == value) {
            seen = version;
        }
    }
    if (seen != NULL) {
        vector_push(&seen->readers, reader);
    }
}

static void on_reply(void *context, struct sql_client *client, const struct reply *reply) {
    struct page_ledger *ledger = context;
    const struct step *step = &client->session.step;
    bool accesses_rows = step->kind <= STEP_INSERT;
    if (!accesses_rows || reply->status != REPLY_OK) {
        return;
    }

    struct page_actor reader = {attempt_serial(client->actor->txn.id), client->current};
    if (!step->scan) {
        forget_read(track_row(ledger, step->table, step->first), reader.statement);
    }

    bool has_rows = step->kind != STEP_INSERT && reply->rows != NULL;
    int64_t count = has_rows ? reply->count : 0;
    for (int64_t i = 0; i < count; i++) {
        struct page_entry *row = track_row(ledger, step->table, reply->rows[i].key);
        forget_read(row, reader.statement);
        if (row != NULL && step->kind == STEP_SELECT) {
            note_read(row, reader, reply->rows[i].value);
        }
    }

    if (step->kind == STEP_SELECT) {
        vector_push(&ledger->searches, ((struct page_search){reader, step->table, step->first, step->last}));
    }
}

static void on_stop(void *context, struct sql_client *client) {
    struct page_ledger *ledger = context;
    (void)client;
    for (size_t i = 0; i < ledger->rows.count; i++) {
        update_row(ledger, &ledger->rows.items[i]);
    }
}

struct sql_watcher page_ledger_watcher(struct page_ledger *ledger) {
    return (struct sql_watcher){.context = ledger, .steps = on_step, .replies = on_reply, .stops = on_stop};
}

void page_ledger_free(struct page_ledger *ledger) {
    for (struct page_entry *row = ledger->rows.items; row < ledger->rows.items + ledger->rows.count; row++) {
        while (row->versions.count > 0) {
            drop_version(row, row->versions.count - 1);
        }
        vector_free(&row->versions);
    }
    vector_free(&ledger->rows);
    vector_free(&ledger->searches);
}

/* ---- Tables ---- */

static json_t *statement_json(uint32_t statement) {
    return statement != SQL_PLAY_NONE ? json_integer(statement) : json_null();
}

static json_t *lock_json(const struct sql_play *play, const struct sql_play_lock *lock) {
    struct text mode = {0}, target = {0};
    sql_words_add_mode(play, lock, &mode);
    sql_words_add_target(play, &lock->target, lock->gap, &target);
    return json_pack("{si so so sb}", "session", lock->session, "mode", page_string(&mode), "on", page_string(&target),
                     "waits", lock->waits);
}

/* The absence of a row before its insert is not shown as a version. */
static size_t first_shown_version(const struct page_entry *row) { return row->versions.items[0].absent ? 1 : 0; }

/* Takes the locks on the row out of play->locks, by clearing their sessions. */
static json_t *row_json(const struct page_ledger *ledger, const struct page_entry *row) {
    struct sql_play *play = ledger->player->play;
    json_t *versions = json_array();
    json_t *locks = json_array();
    for (size_t i = first_shown_version(row); i < row->versions.count; i++) {
        const struct page_version *version = &row->versions.items[i];
        json_t *readers = json_array();
        for (size_t k = 0; k < version->readers.count; k++) {
            json_array_append_new(readers, statement_json(version->readers.items[k].statement));
        }
        json_array_append_new(versions, json_pack("{so so sb so}", "cells", cells_of(ledger, row, version), "writer",
                                                  statement_json(version->writer.statement), "committed",
                                                  i < row->committed, "readers", readers));
    }

    for (struct sql_play_lock *lock = play->locks.items; lock < play->locks.items + play->locks.count; lock++) {
        const struct sql_play_target *target = &lock->target;
        bool is_row_lock = target->scope == SQL_PLAY_ON_KEY && !lock->gap;
        if (is_row_lock && target->index->table == row->table && target->key == row->key) {
            json_array_append_new(locks, lock_json(play, lock));
            lock->session = -1;
        }
    }
    return json_pack("{so so}", "versions", versions, "locks", locks);
}

static json_t *table_json(struct page_ledger *ledger, const struct sql_relation *relation) {
    struct table *table = relation->indexes.items[0]->table;
    json_t *columns = json_array();
    json_t *rows = json_array();
    for (size_t i = 0; i < relation->shown.count; i++) {
        json_array_append_new(columns, sql_show_string(relation->columns.items[relation->shown.items[i]].name));
    }

    int64_t key = INT64_MIN + 1;
    for (int i = 0; i < FIRST_ROWS; i++) {
        int64_t value;
        if (!sql_audit_next(ledger->player->server.store, table, &key, &value)) {
            break;
        }
        (void)track_row(ledger, table, key);
        key++;
    }

    int64_t omitted = table->committed_rows;
    for (const struct page_entry *row = ledger->rows.items; row < ledger->rows.items + ledger->rows.count; row++) {
        if (row->table == table && row->versions.count > first_shown_version(row)) {
            json_array_append_new(rows, row_json(ledger, row));
            const struct page_version *newest_committed = &row->versions.items[row->committed - 1];
            if (!newest_committed->absent) {
                omitted--;
            }
        }
    }
    return json_pack("{so so so sI}", "name", sql_show_string(relation->name), "columns", columns, "rows", rows,
                     "omitted", (json_int_t)omitted);
}

json_t *page_ledger_tables(struct page_ledger *ledger, json_t *locks) {
    struct sql_play *play = ledger->player->play;
    json_t *tables = json_array();
    for (size_t i = 0; i < play->schema->relations.count; i++) {
        if (play->schema->relations.items[i]->indexes.items[0]->table != NULL) {
            json_array_append_new(tables, table_json(ledger, play->schema->relations.items[i]));
        }
    }

    for (size_t i = 0; i < play->locks.count; i++) {
        if (play->locks.items[i].session >= 0) {
            json_array_append_new(locks, lock_json(play, &play->locks.items[i]));
        }
    }
    return tables;
}

/* ---- Conflicts ---- */

static void add_conflict(json_t *list, struct page_actor from, struct page_actor to, bool is_range) {
    if (from.txn != to.txn && from.statement != SQL_PLAY_NONE && to.statement != SQL_PLAY_NONE) {
        json_array_append_new(list, json_pack("{si si si si sb}", "from", (int)from.statement, "to", (int)to.statement,
                                              "first", (int)from.txn, "second", (int)to.txn, "range", is_range));
    }
}

static bool has_read(const struct page_entry *row, struct page_actor reader) {
    for (size_t i = 0; i < row->versions.count; i++) {
        for (size_t k = 0; k < row->versions.items[i].readers.count; k++) {
            if (row->versions.items[i].readers.items[k].statement == reader.statement) {
                return true;
            }
        }
    }
    return false;
}

/* A search that has missed a new row precedes the insert, if the row would have matched its condition. */
static void add_misses(const struct page_ledger *ledger, const struct page_entry *row, json_t *list) {
    bool is_inserted = row->versions.items[0].absent && row->versions.count > 1;
    if (!is_inserted) {
        return;
    }

    for (size_t i = 0; i < ledger->searches.count; i++) {
        const struct page_search *search = &ledger->searches.items[i];
        bool covers_row = search->table == row->table && search->first <= row->key && row->key <= search->last;
        if (covers_row && !has_read(row, search->reader)) {
            add_conflict(list, search->reader, row->versions.items[1].writer, /*is_range=*/true);
        }
    }
}

/* Adds the conflicts of the readers. If consecutive versions have the same value, a reader may have seen any of them.
 * The added conflicts hold whichever version it saw. */
static void add_readers(const struct page_entry *row, size_t number, json_t *list) {
    const struct page_version *versions = row->versions.items;
    const struct page_version *seen = &versions[number];
    size_t first = number, next = number + 1;
    while (first > 0 && !versions[first - 1].absent && versions[first - 1].value == seen->value) {
        first--;
    }
    while (next < row->versions.count && !versions[next].absent && versions[next].value == seen->value) {
        next++;
    }

    for (size_t i = 0; i < seen->readers.count; i++) {
        add_conflict(list, versions[first].writer, seen->readers.items[i], /*is_range=*/false);
        if (next < row->versions.count) {
            add_conflict(list, seen->readers.items[i], versions[next].writer, /*is_range=*/false);
        }
    }
}

json_t *page_ledger_conflicts(const struct page_ledger *ledger) {
    json_t *list = json_array();
    for (const struct page_entry *row = ledger->rows.items; row < ledger->rows.items + ledger->rows.count; row++) {
        add_misses(ledger, row, list);
        if (relation_of(ledger, row->table) == NULL) {
            continue;
        }

        for (size_t i = 0; i < row->versions.count; i++) {
            add_readers(row, i, list);
            if (i > 0) {
                add_conflict(list, row->versions.items[i - 1].writer, row->versions.items[i].writer,
                             /*is_range=*/false);
            }
        }
    }
    return list;
}
