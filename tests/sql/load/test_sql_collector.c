/* test_sql_collector.c - timed runs of SQL: their dense tables, and the collection of their values and labels. */
#include <stdlib.h>
#if defined __GLIBC__ && __GLIBC_MINOR__ >= 33
#include <malloc.h>
#define HEAP_BYTES() (mallinfo2().uordblks + mallinfo2().hblkhd)
#else
#define HEAP_BYTES() 0
#endif

#include "sim/core/cc/cc.h"
#include "sim/core/exec/run.h"
#include "tests/support/runs.h"
#include "workloads/sql/sql_load.h"

/* The values that it reads choose its rows, so a wrong value changes the course of the run. */
static const char shop[] =
    "CREATE TABLE item (id int PRIMARY KEY, name varchar(40) NOT NULL UNIQUE, price decimal(9,2), stock int,"
    " code bigint);\n"
    "CREATE INDEX by_stock ON item (stock);\n"
    "CREATE TABLE note (id int PRIMARY KEY, body varchar(40));\n"
    "CREATE TABLE tag (word varchar(40) PRIMARY KEY, item int REFERENCES item (id), weight int);\n"
    "CREATE INDEX by_weight ON tag (weight);\n"
    "INSERT INTO item SELECT g, concat('n', g), 1.25, g, g % 2 * 9000000000000 FROM generate_series(1, 12) AS g;\n"
    "INSERT INTO note SELECT g, concat('b', g) FROM generate_series(1, 12) AS g;\n"
    "SELECT concat('w', 7) AS last \\gset\n"
    "-- transaction sell, weight 4\n"
    "\\set id random(1, 12)\n\\set n random(1, 500)\n"
    "BEGIN;\n"
    "SELECT price, length(name) AS size FROM item WHERE id = :id \\gset\n"
    "UPDATE item SET price = :price + 0.25, stock = (stock + :n) % 50, name = concat(:id, '-', :n) WHERE id = :id;\n"
    "UPDATE note SET body = concat('b', :n) WHERE id = :size;\n"
    "COMMIT;\n"
    "-- transaction copy, weight 2\n"
    "\\set id random(1, 12)\n"
    "SELECT body FROM note WHERE id = :id \\gset\n"
    "\\sleep 3 ms\n"
    "BEGIN;\n"
    "UPDATE note SET body = :body WHERE id = 1 + (:id + length(:body)) % 12;\n"
    "\\sleep 2 ms\n"
    "COMMIT;\n"
    "\\set body 0\n"
    "-- transaction label, weight 4\n"
    "\\set n random(1, 40)\n\\set weight random(1, 1000)\n"
    "BEGIN;\n"
    "DELETE FROM tag WHERE word = :last OR word = 'w1';\n"
    "DELETE FROM tag WHERE weight BETWEEN :weight AND :weight + 100;\n"
    "INSERT INTO tag VALUES (concat('w', :n), 1 + :n % 12, :weight);\n"
    "SELECT concat('w', :n + 1) AS last \\gset\n"
    "COMMIT;\n"
    "-- transaction report\n"
    "\\set n random(1, 50)\n"
    "BEGIN;\n"
    "SELECT count(*) AS cheap FROM item WHERE price < :n * 1.5 AND name <> concat('x', :n) \\gset\n"
    "\\sleep 4 ms\n"
    "SELECT count(*) FROM tag WHERE word > concat('w', :cheap) AND weight > :n;\n"
    "UPDATE item SET price = 1.25 WHERE stock = :n AND price <> '7.777';\n"
    "COMMIT;\n"
    "-- invariant notes stay: SELECT count(*) = 12 FROM note WHERE body LIKE 'b%'\n";

static const char updates[] = "CREATE TABLE account (id int PRIMARY KEY, owner varchar(20), balance bigint);\n"
                              "CREATE INDEX by_balance ON account (balance);\n"
                              "INSERT INTO account SELECT g, concat('u', g), 0 FROM generate_series(1, 50) AS g;\n"
                              "-- transaction pay\n"
                              "\\set id random(1, 50)\n\\set n random(1, 1000000)\n"
                              "UPDATE account SET balance = :n * :n, owner = concat('u', :n) WHERE id = :id;\n";

static const char queue[] = "CREATE TABLE job (id serial PRIMARY KEY, token varchar(20) UNIQUE, tries int);\n"
                            "-- transaction work\n"
                            "\\set n random(1, 1000000000)\n"
                            "INSERT INTO job (token, tries) VALUES (concat('t', :n), :n);\n"
                            "DELETE FROM job WHERE token = concat('t', :n);\n";

static size_t heap_max;
static bool invariants_held;

static void note_audit(const void *state, const struct store *store, struct workload_audit *result) {
    workload_sql.audit(state, store, result);
    invariants_held = result->verdict == AUDIT_OK;
}

static void weigh_heap(void *state, const void *arguments, const void *registers) {
    static unsigned commits;
    size_t bytes = commits++ % 64 == 0 ? HEAP_BYTES() : 0;
    heap_max = bytes > heap_max ? bytes : heap_max;
    workload_sql.events.committed(state, arguments, registers);
}

/* Adds the outcome of a run. Returns the most bytes that it has had on the heap. */
static size_t run_sql(const char *algorithm, const char *sql, const char *settings, enum sql_collecting collects,
                      struct text *outcome) {
    struct text source = {0}, error = {0};
    struct sql_bundle bundle = {0};
    struct sql_load_options options = {.collects = collects};
    struct workload_ops workload = workload_sql;
    struct spec spec;
    text_add(&source, "%s", sql);
    sql_bundle_embed(&bundle.source, "test", 1, &source);
    assert_true(spec_open(&spec, algorithm, "bank"));
    if (!spec_set(&spec, settings, &error) || !spec_set(&spec, runs_prompt(algorithm), &error) ||
        !workload_sql.files.attach(&options, &bundle.source, &spec.run, &error)) {
        fail_msg("%s: %s", algorithm, text_string(&error));
    }
    struct run_spec run = spec.run;
    workload.events.committed = weigh_heap;
    workload.audit = note_audit;
    invariants_held = false;
    run.workload = &workload;
    run.workload_options = &options;
    size_t before = heap_max = HEAP_BYTES();
    runs_outcome(&run, outcome);
    if (strncmp(text_string(outcome), "0 ", 2) != 0) {
        struct run_result result;
        run_simulate(&run, &result);
        fail_msg("%s stops: %s %s", algorithm, text_string(outcome), text_string(&result.message));
    }
    workload_sql.config.discard(&options);
    spec_close(&spec);
    sql_bundle_free(&bundle.source);
    text_free(&source);
    text_free(&error);
    return heap_max - before;
}

static bool paces_agree(const char *algorithm, const char *settings) {
    struct text never = {0}, always = {0};
    run_sql(algorithm, shop, settings, SQL_COLLECTS_NEVER, &never);
    run_sql(algorithm, shop, settings, SQL_COLLECTS_ALWAYS, &always);
    bool agree = strcmp(text_string(&never), text_string(&always)) == 0;
    if (!agree) {
        print_error("%s, %s:\nnever  %s\nalways %s\n", algorithm, settings, text_string(&never), text_string(&always));
    }
    text_free(&never);
    text_free(&always);
    return agree;
}

static void collections_change_no_result(void **state) {
    (void)state;
    static const char *const systems[] = {"system.terminals=5 system.think_time=exp(3ms)",
                                          "system.arrival_rate=200/s system.mpl=4 cost.log_force=1ms"};
    bool agree = true;
    for (size_t i = 0; i < cc_registry_count; i++) {
        for (size_t seed = 0; seed < (test_long() ? 3U : 1U) && (cc_registry[i]->flags & CC_NEEDS_FOOTPRINT) == 0;
             seed++) {
            struct text settings = {0};
            text_add(
                &settings,
                "%s cost.cpu_access=10us cost.round_trip=exp(0.2ms) restart.delay=exp(2ms) certify=yes duration=%s seed=%zu",
                systems[(i + seed) % 2], test_long() ? "2s" : "600ms", seed + 1);
            agree &= paces_agree(cc_registry[i]->name, text_string(&settings));
            text_free(&settings);
        }
    }
    assert_true(agree);
}

static size_t heap_after(const char *algorithm, const char *sql, int duration_ms, enum sql_collecting collects) {
    struct text settings = {0}, outcome = {0};
    text_add(&settings, "system.terminals=4 cost.cpu_access=0 cost.round_trip=0.2ms certify=yes duration=%dms",
             duration_ms);
    size_t bytes = run_sql(algorithm, sql, text_string(&settings), collects, &outcome);
    text_free(&settings);
    text_free(&outcome);
    return bytes;
}

static void a_longer_run_needs_no_more_memory(void **state) {
    (void)state;
    enum { SHORT_MS = 400, NOISE_BYTES = 128 << 10 };
    static const char *const algorithms[] = {"2pl", "si", "postgres-rc", "innodb-rr"};
    if (heap_after("2pl", updates, 50, SQL_COLLECTS_NEVER) == 0) {
        skip(); /* this allocator does not count */
    }
    for (size_t i = 0; i < 2 * sizeof algorithms / sizeof *algorithms; i++) {
        const char *algorithm = algorithms[i / 2], *sql = i % 2 == 0 ? updates : queue;
        size_t first = heap_after(algorithm, sql, SHORT_MS, SQL_COLLECTS_WHEN_DUE);
        size_t later = heap_after(algorithm, sql, 4 * SHORT_MS, SQL_COLLECTS_WHEN_DUE);
        if (later > first + NOISE_BYTES) {
            fail_msg("%s, script %zu: the heap grows from %zu to %zu bytes", algorithm, i % 2, first, later);
        }
    }
}

/* The set-up appends, changes, deletes and scans, and leaves gaps between its keys. */
static void a_dense_table_has_the_rows_of_its_set_up(void **state) {
    (void)state;
    static const char sql[] =
        "CREATE TABLE t (id int PRIMARY KEY, v int);\n"
        "INSERT INTO t SELECT g, g FROM generate_series(-3, 20) AS g;\n"
        "INSERT INTO t VALUES (30, 30), (-9, -9);\n"
        "UPDATE t SET v = v + 100 WHERE id = 2;\n"
        "DELETE FROM t WHERE id BETWEEN 5 AND 20;\n"
        "SELECT count(*) FROM t;\n"
        "INSERT INTO t SELECT g, g FROM generate_series(21, 29) AS g;\n"
        "INSERT INTO t SELECT g, g FROM generate_series(31, 200) AS g;\n"
        "INSERT INTO t VALUES (7, 7);\n"
        "-- transaction move\n"
        "\\set id random(21, 200)\n"
        "BEGIN;\nUPDATE t SET v = v + 1 WHERE id = :id;\nUPDATE t SET v = v - 1 WHERE id = 2;\nCOMMIT;\n"
        "-- invariant all: SELECT count(*) = 190 AND sum(id) = 19892 AND sum(v) = 19992 FROM t\n";
    static const char *const algorithms[] = {"2pl", "postgres-rc", "innodb-rr"};
    for (size_t i = 0; i < sizeof algorithms / sizeof *algorithms; i++) {
        struct text outcome = {0};
        run_sql(algorithms[i], sql, "system.terminals=2 cost.cpu_access=100us duration=50ms", SQL_COLLECTS_WHEN_DUE,
                &outcome);
        assert_true(invariants_held);
        text_free(&outcome);
    }
}

TEST_GROUP(sql_collector, cmocka_unit_test(collections_change_no_result),
           cmocka_unit_test(a_longer_run_needs_no_more_memory),
           cmocka_unit_test(a_dense_table_has_the_rows_of_its_set_up))
