/* test_sql_audit.c - the audit finds each wrong write to an index or to its table. */
#include "sim/sql/session/sql_audit.h"

#include <string.h>

#include "sim/sql/define/sql_define.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/session/sql_session.h"
#include "tests/support/harness.h"

/* The entry of the row with the id VICTIM is not in the sample of a large table. */
enum { SMALL = 10, LARGE = 3 * SQL_AUDIT_SAMPLE, VICTIM = 3 };
enum damage { NO_DAMAGE, CHANGED_ROW, DELETED_ROW, DELETED_ENTRY, MISLED_ENTRY, EXTRA_ENTRY, MISLOADED_ENTRY };

static const char labelled[] = "CREATE INDEX by_n ON t (n)", dense[] = "CREATE UNIQUE INDEX by_n ON t (n)",
                  partial[] = "CREATE INDEX by_n ON t (n) WHERE id > 0";

struct audited {
    struct sql_script script;
    struct sql_schema schema;
    struct sql_server server;
    struct sql_mistake mistake;
    struct store store;
};

static void load(struct audited *a, int rows, const char *index) {
    struct text sql = {0};
    text_add(&sql,
             "CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL);\n%s;\n"
             "INSERT INTO t SELECT g, g FROM generate_series(1, %d) AS g;\nSELECT * FROM t; -- T1\n",
             index, rows);
    *a = (struct audited){.server = {.script = &a->script, .schema = &a->schema, .mistake = &a->mistake}};
    a->server.is_timed = true;
    store_init(&a->store, 0, NULL);
    assert_true(sql_script_read(&a->script, sql.bytes, sql.length, SQL_STANDARD, &a->mistake));
    assert_true(sql_define(&a->schema, &a->script, &a->mistake));
    sql_server_load(&a->server, &a->store);
    assert_string_equal(text_string(&a->mistake.message), "");
    text_free(&sql);
}

static void commit(struct store *store, struct table *table, int64_t key, int64_t value, bool absent) {
    struct record *record = store_record(store, table, key);
    struct version *version = store_new_version(store, 1, 0, value, absent);
    store_link(store, record, version, store_newest(store, table, key, record));
    store_install(store, table, key, record, version, ++store->stamp);
    store_release(store, table, key, record);
}

static void damage(struct audited *a, const struct sql_relation *relation, enum damage kind) {
    struct table *rows = sql_rows_of(relation)->table, *entries = relation->indexes.items[1]->table;
    int64_t row[SQL_COLUMNS_MAX] = {VICTIM, VICTIM}, other[SQL_COLUMNS_MAX] = {VICTIM, -1};
    int64_t key = sql_key_of(a->schema.values, relation->indexes.items[1], row);
    int64_t other_key = sql_key_of(a->schema.values, relation->indexes.items[1], other);
    switch (kind) {
    case NO_DAMAGE: commit(&a->store, rows, VICTIM, sql_row_pack(a->schema.values, relation, row), false); break;
    case CHANGED_ROW: commit(&a->store, rows, VICTIM, sql_row_pack(a->schema.values, relation, other), false); break;
    case DELETED_ROW: commit(&a->store, rows, VICTIM, 0, true); break;
    case DELETED_ENTRY: commit(&a->store, entries, key, 0, true); break;
    case MISLED_ENTRY: commit(&a->store, entries, key, VICTIM + 1, false); break;
    case EXTRA_ENTRY: commit(&a->store, entries, other_key, VICTIM, false); break;
    case MISLOADED_ENTRY: store_set_initial(&a->store, entries, key, VICTIM + 1, false); break;
    }
}

static bool passes(int rows, const char *index, enum damage kind) {
    static struct audited a;
    struct text message = {0};
    load(&a, rows, index);
    damage(&a, a.schema.relations.items[0], kind);
    bool is_right = sql_audit_indexes(&a.schema, a.schema.relations.items[0], &message);
    assert_int_equal(strstr(text_string(&message), "the index by_n has") == NULL, is_right);
    text_free(&message);
    sql_server_free(&a.server);
    sql_define_free(&a.schema);
    sql_script_free(&a.script);
    store_free(&a.store);
    return is_right;
}

static void a_wrong_write_is_found_in_a_large_table(void **state) {
    (void)state;
    for (enum damage kind = NO_DAMAGE; kind <= EXTRA_ENTRY; kind++) {
        assert_int_equal(passes(LARGE, labelled, kind), kind == NO_DAMAGE);
        assert_int_equal(passes(LARGE, dense, kind), kind == NO_DAMAGE);
        assert_int_equal(passes(LARGE, partial, kind), kind == NO_DAMAGE || kind == DELETED_ENTRY);
    }
}

static void a_small_table_is_checked_in_full(void **state) {
    (void)state;
    for (enum damage kind = NO_DAMAGE; kind <= MISLOADED_ENTRY; kind++) {
        assert_int_equal(passes(SMALL, labelled, kind), kind == NO_DAMAGE);
    }
}

TEST_GROUP(sql_audit, cmocka_unit_test(a_wrong_write_is_found_in_a_large_table),
           cmocka_unit_test(a_small_table_is_checked_in_full))
