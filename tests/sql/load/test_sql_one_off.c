/* test_sql_one_off.c - a migration under load: its stall, its timeouts, its costs, and the length of its run.
 *
 * The stalls behind a report were measured on PostgreSQL 15, MySQL 8.4 and MariaDB 10.11 (tests/live/migration.bats). */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/experiments/analysis/one_off.h"
#include "sim/experiments/analysis/shortfall.h"
#include "tests/support/loaded_point.h"

#define ALTER    "ALTER TABLE t ADD COLUMN note text"
#define INDEX    "CREATE INDEX by_n ON t (n)"
#define WRITES   "\\set id random(1, 3)\nUPDATE t SET n = n + 1 WHERE id = :id;\n"
#define READS    "SELECT n FROM t WHERE id = 1;\n"
#define REPORT   "-- transaction report, at 1s\nBEGIN; SELECT count(*) FROM t;\n\\sleep 3 s\nCOMMIT;\n"
#define MIGRATE  "-- transaction migrate, at 2s\n"
#define CLIENTS  "[system]\nterminals = 4\nthink_time = 10ms\n"
#define ARRIVALS "[system]\narrival_rate = 200/s\n"
#define SIX_S    "warmup = 0\nduration = 6s\n"

static const char *const products[] = {"postgres", "mysql", "mariadb"};
constexpr size_t PRODUCTS = sizeof products / sizeof *products;

/* `settings` begin in the section [experiment]. The result is valid until the next call. */
static const char *config_of(const char *algorithm, const char *settings, const char *traffic, const char *one_offs) {
    static char config[2000];
    snprintf(
        config, sizeof config,
        "defaults = none\n[experiment]\nalgorithm = %s\n%s\n[workload]\nname = sql\n"
        "[cost]\ncpu_access = 10us\nround_trip = 100us\n[sql]\n"
        "CREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (1, 0), (2, 0), (3, 0);\n"
        "CREATE TABLE u (id int PRIMARY KEY, n int);\nINSERT INTO u VALUES (1, 0);\n-- transaction traffic\n%s%s\n",
        algorithm, settings, traffic, one_offs);
    return config;
}

static double stall_s(const struct run_result *result) { return one_off_seconds(&result->blames, /*runs=*/1); }

static const char *cause_of(const struct run_result *result) {
    return blames_next_of(&result->blames, NULL, BLAME_STALL)->words[BLAME_TEXT];
}

static const struct run_result *migration_of(const struct run_result *result) {
    return &result->types[result->type_count - 1];
}

static void assert_stall(const char *config, double seconds, uint64_t commits) {
    struct run_result result = loaded_point_run(config);
    if (!(fabs(stall_s(&result) - seconds) < 0.05) || migration_of(&result)->commits != commits) {
        fail_msg("a stall of %g s and %d commits in:\n%s", stall_s(&result), (int)migration_of(&result)->commits,
                 config);
    }
    run_result_free(&result);
}

/* Returns the messages about the config, which are valid until the next call. */
static const char *refusal_of(const char *config) {
    static const char *const files[] = {"test.ini"};
    static char messages[1000];
    SCOPED_TEXT(errors);
    struct experiment *experiment =
        experiment_load(&(struct experiment_request){.files = files, .file_count = 1, .text = config}, &errors);
    if (experiment != NULL) {
        experiment_free(experiment);
    }
    snprintf(messages, sizeof messages, "%s", text_string(&errors));
    return messages;
}

static void the_traffic_stalls_behind_ddl_that_waits_for_a_report(void **state) {
    (void)state;
    static const char *const loads[] = {SIX_S CLIENTS, SIX_S ARRIVALS, SIX_S ARRIVALS "mpl = 2\n",
                                        SIX_S "[clients]\ntraffic = 2\n[system]\nthink_time = 10ms\n"};
    for (size_t i = 0; i < PRODUCTS; i++) {
        for (size_t load = 0; load < sizeof loads / sizeof *loads; load++) {
            struct run_result result =
                loaded_point_run(config_of(products[i], loads[load], READS, REPORT MIGRATE ALTER ";"));
            assert_near(stall_s(&result), 2, 0.03);
            assert_string_equal(cause_of(&result), ALTER);
            assert_int_equal(migration_of(&result)->commits, 1);

            const struct blame_entry *holder = blames_next_of(&result.blames, NULL, BLAME_HOLDER);
            assert_string_equal(holder->words[BLAME_TEXT], "SELECT count(*) FROM t");
            run_result_free(&result);
        }
    }
}

/* A client rests between two transactions, and must hold no metadata lock meanwhile. */
static void a_transaction_releases_its_table_when_it_ends(void **state) {
    (void)state;
    static const char *const scripts[] = {WRITES, "BEGIN;\n" WRITES "COMMIT;\n", "BEGIN;\n" WRITES "ROLLBACK;\n",
                                          "INSERT INTO t (id) VALUES (1);\n"};
    for (size_t i = 0; i < PRODUCTS; i++) {
        for (size_t k = 0; k < sizeof scripts / sizeof *scripts; k++) {
            const char *load = SIX_S "[system]\nterminals = 4\nthink_time = exp(1s)\n";
            struct run_result result = loaded_point_run(config_of(products[i], load, scripts[k], MIGRATE ALTER ";"));
            assert_int_equal(migration_of(&result)->commits, 1);
            assert_true(migration_of(&result)->response_sum_ns < 5e6);
            run_result_free(&result);
        }
    }
}

static void waits_among_the_traffic_are_no_stall(void **state) {
    (void)state;
    const char *hot_row = "BEGIN; UPDATE u SET n = n + 1 WHERE id = 1;\n\\sleep 200 ms\nCOMMIT;\n";
    for (size_t i = 0; i < PRODUCTS; i++) {
        assert_stall(config_of(products[i], SIX_S CLIENTS, hot_row, REPORT MIGRATE ALTER ";"), 0, 1);
    }
}

static void row_locks_of_a_backfill_stall_the_traffic_too(void **state) {
    (void)state;
    for (size_t i = 0; i < PRODUCTS; i++) {
        struct run_result result = loaded_point_run(config_of(
            products[i], SIX_S ARRIVALS, WRITES, MIGRATE "BEGIN; UPDATE t SET n = 0; " READS "\\sleep 1 s\nCOMMIT;"));
        assert_near(stall_s(&result), 1, 0.03);
        assert_string_equal(cause_of(&result), "UPDATE t SET n = 0");
        run_result_free(&result);
    }
}

static void a_migration_that_times_out_gives_up(void **state) {
    (void)state;
    assert_stall(config_of("postgres", SIX_S CLIENTS, WRITES, REPORT MIGRATE "SET lock_timeout = 300;" ALTER ";"), 0.3,
                 0);
    assert_stall(config_of("postgres", SIX_S CLIENTS, WRITES, REPORT MIGRATE "SET statement_timeout = 300;" ALTER ";"),
                 0.3, 0);
    assert_stall(config_of("mysql", SIX_S CLIENTS, WRITES, REPORT MIGRATE "SET lock_wait_timeout = 1;" ALTER ";"), 1,
                 0);
}

static void retry_allows_further_attempts(void **state) {
    (void)state;
    const char *load = SIX_S CLIENTS "[restart]\ndelay = 1500ms\n";
    assert_stall(config_of("postgres", load, WRITES, REPORT MIGRATE "SET lock_timeout = 300;" ALTER ";\n\\retry"), 0.5,
                 1);
    assert_stall(config_of("mysql", load, WRITES, REPORT MIGRATE "SET lock_wait_timeout = 1;" ALTER ";\n\\retry"), 1,
                 1);
}

/* The last type copies a row, which fails if the source has got a further column. */
static void an_abort_undoes_the_ddl_at_once(void **state) {
    (void)state;
    const char *one_offs = REPORT MIGRATE "BEGIN; SET lock_timeout = 100; ALTER TABLE u ADD COLUMN x int;" ALTER
                                          "; COMMIT;\n-- transaction copy, at 5s\n"
                                          "INSERT INTO t SELECT * FROM u ON CONFLICT DO NOTHING;";
    assert_stall(config_of("postgres", SIX_S CLIENTS, WRITES, one_offs), 0.1, 1);
}

static enum shortfall_kind shortfall_of(const char *config) {
    struct loaded_point loaded;
    struct run_result result = {0};
    loaded_point_open(&loaded, config);
    run_simulate(&loaded.point.spec, &result);
    struct shortfall_evidence evidence = shortfall_evidence_of_run(&loaded.point.spec, &result);
    enum shortfall_kind kind = shortfall_judge(&evidence, /*base=*/NULL).kind;
    vector_free(&evidence.types);
    run_result_free(&result);
    loaded_point_close(&loaded);
    return kind;
}

static void a_one_off_must_succeed(void **state) {
    (void)state;
    const char *gives_up = REPORT MIGRATE "SET lock_timeout = 300;" ALTER ";";
    const char *too_short = "warmup = 0\nduration = 3s\n" CLIENTS;
    assert_int_equal(shortfall_of(config_of("postgres", SIX_S CLIENTS, WRITES, REPORT MIGRATE ALTER ";")),
                     SHORTFALL_NONE);
    assert_int_equal(shortfall_of(config_of("postgres", SIX_S CLIENTS, WRITES, gives_up)), SHORTFALL_ONE_OFF);
    assert_int_equal(shortfall_of(config_of("postgres", too_short, WRITES, REPORT MIGRATE ALTER ";")),
                     SHORTFALL_ONE_OFF);
    assert_int_equal(shortfall_of(config_of("postgres", SIX_S CLIENTS, WRITES, MIGRATE "INSERT INTO t VALUES (1, 0);")),
                     SHORTFALL_ONE_OFF);
}

static void a_stall_lasts_to_the_end_of_a_short_run(void **state) {
    (void)state;
    for (size_t i = 0; i < PRODUCTS; i++) {
        assert_stall(config_of(products[i], "warmup = 0\nduration = 3s\n" CLIENTS, WRITES, REPORT MIGRATE ALTER ";"), 1,
                     0);
    }
}

static void the_start_counts_from_the_end_of_the_warm_up(void **state) {
    (void)state;
    assert_stall(config_of("postgres", "warmup = 9s\nduration = 6s\n" CLIENTS, WRITES, REPORT MIGRATE ALTER ";"), 2, 1);
}

static void the_default_run_outlasts_the_migration(void **state) {
    (void)state;
    const char *load = "[system]\nterminals = 1\nthink_time = 30ms\n";
    assert_stall(config_of("postgres", load, WRITES, "-- transaction migrate, at 70s\n" INDEX "; -- cost: 90s"), 90, 1);
    /* Only a trial shows the length of this sleep. */
    assert_stall(config_of("postgres", load, WRITES, MIGRATE "\\set s 200\nBEGIN;" ALTER ";\n\\sleep :s s\nCOMMIT;"),
                 200, 1);
}

static void ddl_that_works_through_a_table_needs_a_cost(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *ddl;
        bool needs_cost;
    } cases[] = {
        {"postgres", INDEX, true},
        {"postgres", "CREATE INDEX by_n ON t USING brin (n)", true},
        {"postgres", "ALTER TABLE t ADD FOREIGN KEY (id) REFERENCES t (id)", true},
        {"postgres", "ALTER TABLE t ADD COLUMN x float DEFAULT random()", true},
        {"postgres", "ALTER TABLE t ADD COLUMN x serial", true},
        {"postgres", "ALTER TABLE t ADD COLUMN x int GENERATED ALWAYS AS (n + 1) STORED", true},
        {"postgres", "ALTER TABLE t ADD COLUMN x int DEFAULT 1 REFERENCES u", true},
        {"postgres", "ALTER TABLE t ADD COLUMN x int REFERENCES u", false},
        {"postgres", "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES u (id) NOT VALID", false},
        {"postgres", "ALTER TABLE t ADD COLUMN x timestamptz NOT NULL DEFAULT now()", false},
        {"postgres", "ALTER TABLE t ALTER COLUMN n SET DEFAULT 1", false},
        {"postgres", "CREATE TABLE v (id int PRIMARY KEY, n int); CREATE INDEX by_n ON v (n)", false},
        {"mysql", INDEX, true},
        {"mysql", "ALTER TABLE t ADD INDEX (n)", true},
        {"mysql", "ALTER TABLE t ENGINE = InnoDB", true},
        {"mysql", ALTER ", ALGORITHM = COPY", true},
        {"mysql", ALTER ", ALGORITHM = INPLACE", true},
        {"mysql", ALTER ", ALGORITHM = INSTANT", false},
        {"mysql", "ALTER TABLE t COMMENT = 'items'", false},
        {"mariadb", "ALTER TABLE t ADD COLUMN x int NOT NULL DEFAULT 0 AFTER id", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(type);
        text_add(&type, MIGRATE "%s;", cases[i].ddl);
        const char *refusal = refusal_of(config_of(cases[i].algorithm, SIX_S CLIENTS, WRITES, type.bytes));
        bool is_right = cases[i].needs_cost ? strstr(refusal, "`-- cost: 2s`") != NULL : refusal[0] == '\0';
        if (!is_right) {
            fail_msg("%s: %s\n%s", cases[i].algorithm, cases[i].ddl, refusal);
        }

        text_add(&type, " -- cost: 1s");
        assert_string_equal(refusal_of(config_of(cases[i].algorithm, SIX_S CLIENTS, WRITES, type.bytes)), "");
    }
}

static void a_build_blocks_what_its_lock_blocks(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *ddl;
        double reads_s, writes_s;
    } cases[] = {
        {"postgres", INDEX, 0, 1},
        {"postgres", "ALTER TABLE t ADD COLUMN x float DEFAULT random()", 1, 1},
        {"postgres", "CREATE INDEX by_n ON t USING brin (n)", 0, 1},
        {"mysql", INDEX, 0, 0},
        {"mysql", "CREATE FULLTEXT INDEX by_n ON t (n)", 0, 1},
        {"mysql", "ALTER TABLE t ADD FULLTEXT INDEX by_n (n)", 0, 1},
        {"mysql", INDEX " LOCK = SHARED", 0, 1},
        {"mysql", INDEX " LOCK = EXCLUSIVE", 1, 1},
        {"mysql", ALTER ", ALGORITHM = COPY", 0, 1},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(type);
        text_add(&type, MIGRATE "%s; -- cost: 1s", cases[i].ddl);
        assert_stall(config_of(cases[i].algorithm, SIX_S CLIENTS, READS, type.bytes), cases[i].reads_s, 1);
        assert_stall(config_of(cases[i].algorithm, SIX_S CLIENTS, WRITES, type.bytes), cases[i].writes_s, 1);
    }
}

/* The report begins during the build, which ends at 2 s. */
static void an_online_build_needs_the_table_again_at_its_end(void **state) {
    (void)state;
    const char *one_offs = REPORT "-- transaction migrate, at 500ms\n" INDEX "; -- cost: 1500ms";
    assert_stall(config_of("mysql", SIX_S CLIENTS, WRITES, one_offs), 2, 1);
}

/* The transaction holds a shared lock, for which ALTER TABLE waits, and then asks for a stronger one. */
static void a_deadlock_of_metadata_locks_is_retried(void **state) {
    (void)state;
    const char *traffic = "BEGIN;\n" READS "\\sleep 100 ms\n" WRITES "COMMIT;\n";
    struct run_result result = loaded_point_run(config_of("mysql", SIX_S CLIENTS, traffic, MIGRATE ALTER ";"));
    assert_true(result.types[0].aborts_by_reason[REASON_DEADLOCK] > 0);
    assert_int_equal(migration_of(&result)->commits, 1);
    run_result_free(&result);
}

static void a_snapshot_from_before_the_ddl_fails_without_stopping_the_run(void **state) {
    (void)state;
    const char *traffic =
        "BEGIN; SELECT n FROM u WHERE id = 1;\n\\sleep 100 ms\nSELECT id FROM t WHERE n = 0; COMMIT;\n";
    const char *migration = MIGRATE ALTER ", ALGORITHM = COPY; -- cost: 1ms";
    struct run_result result = loaded_point_run(config_of("mysql", SIX_S CLIENTS, traffic, migration));
    assert_in_range(result.types[0].effects[EFFECT_ERROR], 1, 4);
    run_result_free(&result);
}

static void a_time_of_day_is_only_a_remark(void **state) {
    (void)state;
    struct run_result result = loaded_point_run(
        config_of("postgres", SIX_S CLIENTS, WRITES, "-- transaction nightly, at 3 in the morning\n" READS));
    assert_true(migration_of(&result)->commits > 100);
    run_result_free(&result);
}

static void the_start_has_the_usual_spellings(void **state) {
    (void)state;
    static const char *const times[] = {"2 s", "2000 ms", "2 sec", "2 seconds", "2s -- the deployment"};
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        SCOPED_TEXT(types);
        text_add(&types, REPORT "-- transaction migrate, at %s\n" ALTER ";", times[i]);
        assert_stall(config_of("postgres", SIX_S CLIENTS, WRITES, types.bytes), 2, 1);
    }
}

static void each_statement_without_a_cost_is_listed(void **state) {
    (void)state;
    const char *types = MIGRATE INDEX ";\nCREATE INDEX other ON u (n);";
    assert_contains(refusal_of(config_of("postgres", CLIENTS, WRITES, types)), "refuses these 2 statements");
}

static void mistakes_are_refused(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *settings, *type, *words;
    } cases[] = {
        {"postgres", CLIENTS, "-- transaction migrate, at 3\n" WRITES, "at 10s"},
        {"postgres", CLIENTS, "-- transaction migrate, at 25h\n" ALTER ";", "at most 24h"},
        {"postgres", CLIENTS, "-- transaction migrate\n" ALTER ";", "at 10s"},
        {"postgres", CLIENTS "[weights]\nmigrate = 2\n", MIGRATE ALTER ";", "runs only once"},
        {"postgres", CLIENTS "burst = yes\n", MIGRATE ALTER ";", "system.burst"},
        {"sqlite", CLIENTS, MIGRATE ALTER ";", "only in PostgreSQL, MySQL and MariaDB"},
        {"mysql", CLIENTS "pool_mode = transaction\n", MIGRATE ALTER ";", "pool_mode"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *refusal = refusal_of(config_of(cases[i].algorithm, cases[i].settings, WRITES, cases[i].type));
        if (strstr(refusal, cases[i].words) == NULL) {
            fail_msg("%s\n%s", cases[i].type, refusal);
        }
    }
}

TEST_GROUP(sql_one_off, cmocka_unit_test(the_start_has_the_usual_spellings),
           cmocka_unit_test(each_statement_without_a_cost_is_listed),
           cmocka_unit_test(the_traffic_stalls_behind_ddl_that_waits_for_a_report),
           cmocka_unit_test(a_transaction_releases_its_table_when_it_ends),
           cmocka_unit_test(waits_among_the_traffic_are_no_stall),
           cmocka_unit_test(row_locks_of_a_backfill_stall_the_traffic_too),
           cmocka_unit_test(a_migration_that_times_out_gives_up), cmocka_unit_test(retry_allows_further_attempts),
           cmocka_unit_test(an_abort_undoes_the_ddl_at_once), cmocka_unit_test(a_one_off_must_succeed),
           cmocka_unit_test(a_stall_lasts_to_the_end_of_a_short_run),
           cmocka_unit_test(the_start_counts_from_the_end_of_the_warm_up),
           cmocka_unit_test(the_default_run_outlasts_the_migration),
           cmocka_unit_test(ddl_that_works_through_a_table_needs_a_cost),
           cmocka_unit_test(a_build_blocks_what_its_lock_blocks),
           cmocka_unit_test(an_online_build_needs_the_table_again_at_its_end),
           cmocka_unit_test(a_deadlock_of_metadata_locks_is_retried),
           cmocka_unit_test(a_snapshot_from_before_the_ddl_fails_without_stopping_the_run),
           cmocka_unit_test(a_time_of_day_is_only_a_remark), cmocka_unit_test(mistakes_are_refused))
