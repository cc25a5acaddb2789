/* test_sql_pages.c - the pages of SQL under load at PostgreSQL's SERIALIZABLE, and the aborts that they cause. */
#include "sim/core/store/pages.h"
#include "sim/experiments/analysis/coarse_lock.h"
#include "tests/support/loaded_point.h"
#include "workloads/sql/sql_load.h"

#define TABLE(type)       "CREATE TABLE t (k " type ");\n"
#define INDEX             "CREATE INDEX by_k ON t (k);\n"
#define ROWS(key, count)  "INSERT INTO t SELECT " key " FROM generate_series(1, " #count ") g;\n"
#define TYPE(name)        "-- transaction " name "\n\\set k random(1, 1000000)\n\\set j random(1, 1000000)\n"
#define SERIALIZABLE(sql) "BEGIN ISOLATION LEVEL SERIALIZABLE;\n" sql ";\nCOMMIT;\n"
#define FIND(condition)   "SELECT k FROM t WHERE " condition ";\n"
#define ADD(key)          "\\sleep 5 ms\nINSERT INTO t VALUES (" key ")"
#define READER            TYPE("read") SERIALIZABLE("SELECT k FROM t ORDER BY k LIMIT 1")
#define WIDE(number)      "rpad((1000000 + " number ")::text, 1500, 'x')" /* a leaf holds five such keys */

static struct {
    int64_t leaves, entries, rows_in_page;
} at_end;

static void look_at_pages(const void *state, const struct store *store, struct workload_audit *result) {
    const struct table *index = &store->tables[store->table_count - 1];
    at_end.leaves = table_has_leaves(index) ? (int64_t)index->pages->leaves.count : 0;
    at_end.rows_in_page = table_has_leaves(index) ? index->owner->pages->rows_in_page : 0;
    at_end.entries = index->committed_rows;
    workload_sql.audit(state, store, result);
}

static struct run_result run_load(const char *sql, int ms, enum sql_collecting collects) {
    SCOPED_TEXT(config);
    text_add(&config,
             "defaults = none\n"
             "[experiment]\nalgorithm = postgres\ncertify = yes\nwarmup = 0\nduration = %dms\n[system]\nterminals = 8\n"
             "[cost]\ncpu_access = 10us\nround_trip = exp(1ms)\n[workload]\nname = sql\n[sql]\n%s",
             ms, sql);
    struct loaded_point loaded;
    loaded_point_open(&loaded, config.bytes);
    ((struct sql_load_options *)loaded.point.workload_options)->collects = collects;
    struct workload_ops workload = workload_sql;
    workload.audit = look_at_pages;
    struct run_spec spec = loaded.point.spec;
    spec.workload = &workload;
    spec.replication = 1;

    struct run_result result;
    run_simulate(&spec, &result);
    assert_string_equal(text_string(&result.message), "");
    loaded_point_close(&loaded);
    return result;
}

/* A page has 8,152 bytes. An entry takes 12 and a row 28, plus the value, which is padded to a multiple of 8. */
static void the_data_decide_the_size_of_a_page(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        double leaves;
        int64_t rows_in_page;
    } cases[] = {
        {TABLE("int PRIMARY KEY") ROWS("g", 3660) READER, 10, 226},
        {TABLE("uuid") ROWS("md5(g::text)::uuid", 5240) INDEX READER, 20, 185},
        {TABLE("uuid") INDEX ROWS("md5(g::text)::uuid", 5240) READER, 26, 185},
        {TABLE("text") INDEX ROWS("lpad(g::text, 100, '0')", 630) READER, 10, 61},
        {TABLE("int") INDEX ROWS("7", 3600) READER, 3, 226}, /* a duplicate takes 6 bytes */
        {TABLE("int") INDEX ROWS("g", 1000) TYPE("plain") FIND("k = 1"), 0, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_load(cases[i].sql, 20, SQL_COLLECTS_WHEN_DUE);
        assert_near((double)at_end.leaves, cases[i].leaves, cases[i].leaves / 25);
        assert_int_equal(at_end.rows_in_page, cases[i].rows_in_page);
        run_result_free(&result);
    }
}

static void inserts_at_a_lower_level_split_leaves(void **state) {
    (void)state;
    struct run_result result =
        run_load(TABLE("text") INDEX READER TYPE("add") ADD(WIDE(":k")) ";\n", 300, SQL_COLLECTS_WHEN_DUE);
    assert_true(at_end.entries > 100);
    assert_true(at_end.leaves >= at_end.entries / 5);
    assert_int_equal(at_end.rows_in_page, 5);
    run_result_free(&result);
}

static void marks_survive_splits_empty_leaves_and_collections(void **state) {
    (void)state;
#define RANGE "k BETWEEN " WIDE(":k") " AND " WIDE(":k + 150000")
    static const char sql[] = TABLE("text") INDEX TYPE("up, weight 4") SERIALIZABLE(FIND(RANGE) ADD(WIDE(":j")))
        TYPE("down, weight 4") SERIALIZABLE(FIND(RANGE " ORDER BY k DESC LIMIT 4") ADD(WIDE(":j"))) TYPE("clear")
            SERIALIZABLE("DELETE FROM t WHERE " RANGE);
    struct run_result kept = run_load(sql, 6000, SQL_COLLECTS_NEVER);
    struct run_result collected = run_load(sql, 6000, SQL_COLLECTS_ALWAYS);
    assert_true(kept.certified && kept.commits > 1000 && at_end.leaves > 5);
    assert_int_equal(kept.anomalies, 0);
    assert_int_equal(kept.digest, collected.digest);
    run_result_free(&kept);
    run_result_free(&collected);
}

static void a_limit_spares_the_other_leaves(void **state) {
    (void)state;
#define SEARCH(order, key) \
    TABLE("int") INDEX ROWS("g", 1000) TYPE("call") SERIALIZABLE(FIND("k > 0 ORDER BY " order) ADD(key))
    static const struct {
        const char *sql;
        bool aborts;
    } cases[] = {{SEARCH("k LIMIT 1", "500"), false},
                 {SEARCH("k LIMIT 400", "500"), true},
                 {SEARCH("k DESC LIMIT 1", "500"), false},
                 {SEARCH("k DESC LIMIT 400", "500"), true}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_load(cases[i].sql, 50, SQL_COLLECTS_WHEN_DUE);
        assert_int_equal(result.aborts_by_reason[REASON_SSI_PIVOT] > 0, cases[i].aborts);
        run_result_free(&result);
    }
}

static void only_conflicts_of_different_keys_blame_an_index(void **state) {
    (void)state;
#define CHECK_AND_ADD(key) TYPE("call") SERIALIZABLE(FIND("k = " key) ADD(key))
    static const struct {
        const char *sql, *name, *grown_table;
        enum blame_kind kind;
    } cases[] = {
        {TABLE("int") INDEX ROWS("g * 500", 2000) CHECK_AND_ADD(":k"), "the index by_k", "", BLAME_INDEX_PAGE},
        {TABLE("int") INDEX CHECK_AND_ADD(":k"), "the index by_k", "the table t", BLAME_INDEX_PAGE},
        {TABLE("int") INDEX TYPE("two") SERIALIZABLE(FIND("k = 0") FIND("k = 2000000") ADD(":k")), "the index by_k",
         "the table t", BLAME_INDEX_PAGE},
        {"CREATE SEQUENCE s;\n" TABLE("int") INDEX TYPE("rise")
             SERIALIZABLE("SELECT nextval('s') AS k \\gset\n" FIND("k = :k") ADD(":k")),
         "the index by_k", "", BLAME_LAST_PAGE},
        {TABLE("int") CHECK_AND_ADD(":k"), "the table t", "", BLAME_WHOLE_TABLE},
        {TABLE("int") INDEX CHECK_AND_ADD(":k % 2"), "", "", 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_load(cases[i].sql, 500, SQL_COLLECTS_WHEN_DUE);
        struct coarse_lock lock = coarse_lock_find(&result.blames);
        assert_true(result.aborts_by_reason[REASON_SSI_PIVOT] > 50);
        assert_string_equal(lock.name, cases[i].name);
        assert_string_equal(lock.grown_table, cases[i].grown_table);
        assert_int_equal(lock.kind, cases[i].kind);
        run_result_free(&result);
    }
}

TEST_GROUP(sql_pages, cmocka_unit_test(the_data_decide_the_size_of_a_page),
           cmocka_unit_test(inserts_at_a_lower_level_split_leaves),
           cmocka_unit_test(marks_survive_splits_empty_leaves_and_collections),
           cmocka_unit_test(a_limit_spares_the_other_leaves),
           cmocka_unit_test(only_conflicts_of_different_keys_blame_an_index))
