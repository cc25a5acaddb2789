/* The workload sql, as an experiment sees it: only through the registry and workload_ops. */
#include "sim/core/exec/run.h"
#include "sim/core/exec/spec/spec.h"
#include "tests/support/loaded_point.h"
#include "tests/support/runs.h"
#include "workloads/workload.h"

/* Closes the spec. */
static struct run_result simulate(struct spec *spec, struct text *sql) {
    SCOPED_TEXT(error);
    const struct workload_ops *workload = spec->run.workload;
    struct workload_source *source = mem_new(1, workload->files.source_size);
    workload->files.embed(source, "test.ini", 1, sql);
    assert_true(workload->files.attach(spec->workload_options, source, &spec->run, &error));

    struct run_result result;
    run_simulate(&spec->run, &result);
    workload->config.discard(spec->workload_options);
    spec_close(spec);
    workload->files.discard(source);
    mem_free(source);
    return result;
}

static struct run_result run_on_one_row(const char *algorithm, const char *script) {
    SCOPED_TEXT(error);
    struct spec spec;
    assert_true(spec_open(&spec, algorithm, "sql"));
    assert_true(spec_set(&spec, "system.terminals=4 cost.round_trip=1ms warmup=0s duration=200ms", &error));
    spec.run.certify = true;

    SCOPED_TEXT(sql);
    text_add(
        &sql,
        "CREATE TABLE t (id int PRIMARY KEY, k int UNIQUE, n int);\nINSERT INTO t VALUES (1, 1, 0);\n-- transaction a\n%s\n",
        script);
    return simulate(&spec, &sql);
}

static void a_failing_statement_is_a_mistake_of_the_workload(void **state) {
    (void)state;
    static const struct {
        const char *script, *message;
    } cases[] = {
        {"SELECT 1 / n FROM t;", "test.ini:5:1: this statement fails: division by zero"},
        {"SELECT n FROM t WHERE n > 0 \\gset", "write \\aset"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_on_one_row("postgres", cases[i].script);
        assert_int_equal(result.status, RUN_WORKLOAD_MISTAKE);
        assert_contains(text_string(&result.message), cases[i].message);
        run_result_free(&result);
    }
}

#define UPSERT(key, value) "INSERT INTO t VALUES (1, 1, 1) ON CONFLICT (" key ") DO UPDATE SET n = " value "; COMMIT;"

static void an_upsert_reads_only_the_version_that_it_locks(void **state) {
    (void)state;
    static const struct {
        const char *script;
        bool has_anomalies;
    } cases[] = {
        {"BEGIN;" UPSERT("id", "t.n + 1"), false},
        {"BEGIN;" UPSERT("k", "t.n + 1"), false},
        {"BEGIN; SELECT n FROM t WHERE id = 1 \\gset\n" UPSERT("id", ":n + 1"), true},
        {"BEGIN;" UPSERT("id", "(SELECT n + 1 FROM t WHERE id = 1)"), true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_on_one_row("postgres", cases[i].script);
        assert_true(result.commits > 20);
        assert_int_equal(result.anomalies > 0, cases[i].has_anomalies);
        run_result_free(&result);
    }
}

static struct run_result run_statement(const char *statement, const char *settings, bool finds_length) {
    SCOPED_TEXT(sql);
    SCOPED_TEXT(error);
    struct spec spec;
    assert_true(spec_open(&spec, "postgres", "sql"));
    assert_true(spec_set(&spec, "system.keeps_cpu=yes system.shares_cpu_after=1ms cost.cpu_access=1us", &error));
    assert_true(spec_set(&spec, settings, &error));
    spec.run.finds_length = finds_length;
    spec.run.certify = false;

    text_add(&sql,
             "CREATE TABLE t (n int);\nINSERT INTO t SELECT g FROM generate_series(1, 1000) g;\n"
             "-- transaction report\n%s;\n",
             statement);
    return simulate(&spec, &sql);
}

static void a_write_inside_with_is_judged_by_its_own_rows(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        bool is_empty;
    } cases[] = {
        {"WITH u AS (UPDATE t SET n = n WHERE n = 0 RETURNING n) SELECT count(*) FROM u", true},
        {"WITH u AS (UPDATE t SET n = n WHERE n = 1 RETURNING n) SELECT n FROM u WHERE n = 0", false},
        {"WITH u AS (DELETE FROM t WHERE n = 0) INSERT INTO t VALUES (1)", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result =
            run_statement(cases[i].sql, "system.terminals=1 cost.round_trip=1ms warmup=0s duration=200ms", false);
        assert_true(result.commits > 0);
        assert_int_equal(result.effects[EFFECT_EMPTY] > 0, cases[i].is_empty);
        run_result_free(&result);
    }
}

#define KEYS "\\set hit 1\n\\set miss 0\n"
#define HIT  "UPDATE t SET n = n WHERE n = :hit"
#define MISS "UPDATE t SET n = n WHERE n = :miss"

static void another_write_of_the_statement_hides_no_miss(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        bool misses;
    } cases[] = {
        {KEYS "WITH u AS (" MISS ") " HIT, true},
        {KEYS "WITH u AS (" HIT " AND n > 0) " MISS, true},
        {KEYS "WITH s AS (SELECT 1), u AS (" HIT "), v AS (" MISS ") SELECT 1", true},
        {KEYS "WITH u AS (" HIT
              " RETURNING n) UPDATE t SET n = 1 FROM (SELECT 1 FROM u WHERE n > 5) f WHERE t.n = :hit",
         false},
        {KEYS "WITH u AS (DELETE FROM t WHERE n = :miss) " HIT, false},
        {KEYS "WITH u AS (" HIT ") DELETE FROM t WHERE n = :miss", false},
        {KEYS "WITH u AS (" MISS " RETURNING n) INSERT INTO t SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM u)", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result =
            run_statement(cases[i].sql, "system.terminals=1 cost.round_trip=1ms warmup=0s duration=200ms", false);
        const struct blame_entry *partial = blames_next_of(&result.blames, NULL, BLAME_PARTIAL);
        assert_true(result.commits > 0);
        assert_int_equal(partial != NULL && partial->words[BLAME_CAUSE] == NULL, cases[i].misses);
        run_result_free(&result);
    }
}

static void each_miss_of_a_commit_counts(void **state) {
    (void)state;
    struct run_result result = run_statement(KEYS "BEGIN;\n" MISS ";\n" HIT ";\n" MISS ";\n" MISS ";\nCOMMIT",
                                             "system.terminals=1 cost.round_trip=1ms warmup=0s duration=200ms", false);
    double entries[BLAME_KINDS] = {0};
    for (const struct blame_entry *entry = blames_next(&result.blames, NULL); entry != NULL;
         entry = blames_next(&result.blames, entry)) {
        entries[entry->kind] += entry->count / (double)result.commits;
    }
    assert_near(entries[BLAME_PARTIAL], 3, 0.2);
    assert_near(entries[BLAME_FURTHER_MISS], 2, 0.2);
    run_result_free(&result);
}

/* Each client sums 1,000 rows. Scanning a row and adding it each cost one cpu_scan. */
static struct run_result run_sums(const char *settings, bool finds_length) {
    return run_statement("SELECT sum(n) FROM t", settings, finds_length);
}

/* Each sum takes 100 ms. If one added its rows without sharing the CPU, it would end after 150 ms. */
static void two_long_sums_on_one_cpu_end_together(void **state) {
    (void)state;
    struct run_result result =
        run_sums("system.terminals=2 system.cpus=1 cost.cpu_scan=50us warmup=0 duration=250ms", /*finds_length=*/false);
    assert_int_equal(result.commits, 2);
    assert_near(result.response_sum_ns * 1e-6 / 2, 200, 3);
    run_result_free(&result);
}

/* By the utilisation law, 8 CPUs serve 8 sums in 3 ms. The limit on work allows only a few waves of 250 sums. */
static void an_automatic_run_of_few_waves_finds_the_capacity(void **state) {
    (void)state;
    struct run_result result = run_sums("system.terminals=250 system.cpus=8 cost.cpu_scan=1500ns warmup=1s duration=5s",
                                        /*finds_length=*/true);
    assert_true(result.ending.has_whole_cycles);
    runs_assert_within(runs_tps(&result), 8 / 3e-3, 0.03, "throughput");
    run_result_free(&result);
}

static void each_further_table_of_a_statement_costs_cpu_join(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        double joins;
    } cases[] = {
        {"SELECT n FROM t LIMIT 1", 0},
        {"SELECT a.n FROM t a JOIN t b ON b.n = a.n LIMIT 1", 1},
        {"SELECT a.n FROM t a, t b WHERE EXISTS (SELECT 1 FROM t c WHERE c.n = a.n) LIMIT 1", 2},
        {"BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT 1 FROM t a, t b LIMIT 1; COMMIT", 1},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_statement(
            cases[i].sql, "system.terminals=1 cost.round_trip=200us cost.cpu_join=10ms warmup=0 duration=30ms",
            /*finds_length=*/false);
        assert_near(result.response_sum_ns * 1e-6 / (double)result.commits, 10 * cases[i].joins, 3);
        run_result_free(&result);
    }
}

/* Each visited row takes 1 ms. */
static double response_ms_of(const char *algorithm, const char *columns, const char *script) {
    SCOPED_TEXT(config);
    text_add(
        &config,
        "defaults = none\n"
        "[experiment]\nalgorithm = %s\nwarmup = 0\nduration = 2s\n[workload]\nname = sql\n[system]\nterminals = 1\n"
        "[cost]\ncpu_access = 1ms\n[sql]\nCREATE TABLE t (%s, n int);\n-- transaction a\nINSERT INTO t (n) VALUES (0);\n%s\n",
        algorithm, columns, script);
    struct run_result result = loaded_point_run(config.bytes);
    assert_int_equal(result.status, RUN_OK);
    double ms = result.response_sum_ns / 1e6 / (double)result.commits;
    run_result_free(&result);
    return ms;
}

static void only_postgres_scans_for_the_last_key(void **state) {
    (void)state;
    assert_true(response_ms_of("mysql", "id int AUTO_INCREMENT PRIMARY KEY",
                               "UPDATE t SET n = 1 WHERE id = LAST_INSERT_ID();") < 10);
    assert_true(
        response_ms_of("sqlite", "id INTEGER PRIMARY KEY", "UPDATE t SET n = 1 WHERE id = last_insert_rowid();") < 10);
    assert_true(response_ms_of("postgres", "id serial PRIMARY KEY", "UPDATE t SET n = 1 WHERE id = lastval();") > 10);
    assert_true(
        response_ms_of("postgres", "id serial PRIMARY KEY", "UPDATE t SET n = 1 WHERE id = currval('t_id_seq');") > 10);
    assert_true(
        response_ms_of("postgres", "id serial PRIMARY KEY", "UPDATE t SET n = 1 WHERE id = (SELECT lastval());") < 10);
}

static void a_default_may_name_the_user_or_utc(void **state) {
    (void)state;
    const char *columns = "a text DEFAULT CURRENT_USER, b text DEFAULT (SESSION_USER)::text, c text DEFAULT USER, "
                          "d text DEFAULT CURRENT_ROLE, e timestamp DEFAULT timezone('utc'::text, now())";
    assert_true(
        response_ms_of("postgres", columns, "SELECT n FROM t WHERE a = b AND c = d AND e <= now() LIMIT 1 \\gset") > 0);
    assert_true(response_ms_of("mysql", "a varchar(40) NOT NULL DEFAULT (current_user())", "") > 0);
}

TEST_GROUP(sql_load, cmocka_unit_test(an_upsert_reads_only_the_version_that_it_locks),
           cmocka_unit_test(each_miss_of_a_commit_counts),
           cmocka_unit_test(another_write_of_the_statement_hides_no_miss),
           cmocka_unit_test(a_write_inside_with_is_judged_by_its_own_rows),
           cmocka_unit_test(an_automatic_run_of_few_waves_finds_the_capacity),
           cmocka_unit_test(each_further_table_of_a_statement_costs_cpu_join),
           cmocka_unit_test(two_long_sums_on_one_cpu_end_together),
           cmocka_unit_test(a_failing_statement_is_a_mistake_of_the_workload),
           cmocka_unit_test(only_postgres_scans_for_the_last_key), cmocka_unit_test(a_default_may_name_the_user_or_utc))
