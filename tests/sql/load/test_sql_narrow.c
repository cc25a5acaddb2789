/* test_sql_narrow.c - under load, a clearly narrower search goes first, and finds the same rows. */
#include <string.h>

#include "sim/core/base/random/random.h"
#include "tests/support/loaded_point.h"

/* Each table has duplicates and NULLs in `link`, about 3 rows for each `tag`, and `kind` 1 in all but 5 rows. */
static void add_table(const char *name, int rows, struct text *sql) {
    text_add(sql, "CREATE TABLE %s (id int PRIMARY KEY, kind int, link int, tag int, team int, n int);\n", name);
    static const char *const indexed[] = {"kind", "team", "link", "tag"};
    for (size_t i = 0; i < sizeof indexed / sizeof *indexed; i++) {
        text_add(sql, "CREATE INDEX %s_%s ON %s (%s);\n", name, indexed[i], name, indexed[i]);
    }
    text_add(sql,
             "INSERT INTO %s SELECT g, CASE WHEN g > 995 THEN 2 ELSE 1 END, CASE WHEN g %% 5 > 0 THEN g * 7 %% 401 END,"
             " CASE WHEN g %% 11 < 5 THEN g %% 151 END, g %% 20, 0 FROM generate_series(1, %d) g;\n",
             name, rows);
}

static void open_load(struct loaded_point *loaded, const char *algorithm, int rows, const char *sql) {
    SCOPED_TEXT(config);
    text_add(&config,
             "defaults = none\n"
             "[experiment]\nalgorithm = %s\nwarmup = 0\nduration = 100s\ncertify = no\n[system]\nterminals = 1\n"
             "[cost]\ncpu_access = 1us\n[workload]\nname = sql\n[sql]\n",
             algorithm);
    add_table("a", rows, &config);
    add_table("b", rows, &config);
    text_add(&config, "%s", sql);
    loaded_point_open(loaded, config.bytes);
    loaded->point.spec.replication = 1;
    loaded->point.spec.transactions_max = 1;
}

/* Only rows and index entries take time. */
static double rows_read(const struct run_result *result) { return result->response_sum_ns / 1000; }

#define JOIN        "SELECT a.n FROM a JOIN b ON b.id = a.link WHERE "
#define ONE         "SELECT n FROM a WHERE "
#define HAS_B(rest) ONE "EXISTS (SELECT 1 FROM b WHERE b.link = a.id AND " rest ")"
enum { NARROW = 40, WIDE = 900 };

static void the_narrower_search_goes_first(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *query;
        bool is_wide, has_note, is_small;
    } cases[] = {
        {"postgres", JOIN "b.tag = :k", .is_wide = false},
        {"postgres", JOIN "b.tag = :k", .is_wide = true, .has_note = true, .is_small = true},
        {"postgres", JOIN "b.tag IN (:k, 8)", .is_wide = false},
        {"postgres", JOIN "b.n = 5", .is_wide = true, .has_note = true},
        {"postgres", "SELECT count(*) FROM a JOIN b ON b.id = a.link", .is_wide = true},
        {"postgres", JOIN "b.kind = 2 ORDER BY a.id LIMIT 5", .is_wide = false},
        {"postgres", JOIN "b.kind = 2 ORDER BY a.id LIMIT 5 FOR UPDATE", .is_wide = true, .has_note = true},
        {"postgres", "SELECT a.n FROM a LEFT JOIN b ON b.id = a.link WHERE b.tag = :k", .is_wide = false},
        {"postgres", "SELECT a.n FROM a JOIN b ON b.kind = a.kind WHERE a.tag < 3 AND b.id = 1", .is_wide = false},
        {"postgres", "SELECT team, count(*) FROM a GROUP BY team ORDER BY team LIMIT 2", .is_wide = true,
         .has_note = true},
        {"postgres", "SELECT team, count(*) FROM a GROUP BY team ORDER BY 2 LIMIT 2", .is_wide = true},
        {"postgres", HAS_B("b.tag = :k LIMIT 1"), .is_wide = false},
        {"mysql", HAS_B("b.tag = :k"), .is_wide = false},
        {"postgres", HAS_B("b.kind = 1") " AND tag = :k", .is_wide = false},
        {"mysql", JOIN "b.tag = :k FOR UPDATE", .is_wide = false},
        {"mysql", "SELECT a.n FROM a STRAIGHT_JOIN b ON b.id = a.link WHERE b.tag = :k", .is_wide = true},
        {"mysql", "SELECT STRAIGHT_JOIN a.n FROM a, b WHERE b.id = a.link AND b.tag = :k", .is_wide = true},
        {"mysql", "SELECT a.n FROM a USE INDEX () JOIN b ON b.id = a.link WHERE b.tag = :k", .is_wide = true},
        {"postgres", ONE "kind = 1 AND tag = :k", .is_wide = false},
        {"postgres", ONE "kind = 1 AND tag IN (1, 2, 3)", .is_wide = false},
        {"postgres", ONE "team = :k AND tag = :k", .is_wide = false}, /* the NULLs do not count */
        {"postgres", ONE "kind = 2 AND team = :k", .is_wide = false}, /* a rare value */
        {"postgres", ONE "kind = 3 AND team = :k", .is_wide = false}, /* a queue without ready jobs */
        {"postgres", ONE "kind = 1 AND team = 99", .is_wide = false},
        {"postgres", ONE "tag = :k ORDER BY id LIMIT 1", .is_wide = false},
        {"mysql", "UPDATE a SET n = 1 WHERE kind = 1 AND tag = :k", .is_wide = true, .has_note = true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(sql);
        text_add(&sql, "-- transaction call\n\\set k 7\n%s;\n", cases[i].query);
        struct loaded_point loaded;
        open_load(&loaded, cases[i].algorithm, cases[i].is_small ? 999 : 1000, sql.bytes);
        struct run_result trial = sweep_sql_try(&loaded.point.spec, 1, NULL, NULL);

        bool has_width = cases[i].is_wide ? rows_read(&trial) > (double)WIDE : rows_read(&trial) < (double)NARROW;
        bool has_note = strstr(text_string(&trial.audit_message), "in line") != NULL;
        if (trial.commits != 1 || !has_width || has_note != cases[i].has_note) {
            fail_msg("%s reads %g rows: %s", cases[i].query, rows_read(&trial), text_string(&trial.audit_message));
        }
        run_result_free(&trial);
        loaded_point_close(&loaded);
    }
}

static void a_value_that_the_run_adds_does_not_replace_a_narrow_index(void **state) {
    (void)state;
    struct loaded_point loaded;
    open_load(&loaded, "postgres", 1000,
              "-- transaction fill\nUPDATE a SET tag = 999;\n-- transaction find\n" ONE "team = 7 AND tag = 999;\n");
    struct run_result trial = sweep_sql_try(&loaded.point.spec, 1, NULL, NULL);
    assert_near(rows_read(&trial.types[1]), 100, 2);
    run_result_free(&trial);
    loaded_point_close(&loaded);
}

/* The binary column decides, so only `user1` has a partner. The script fails if it counts another number. */
static void a_subquery_under_another_collation_finds_the_same_rows(void **state) {
    (void)state;
    static const char *const tests[] = {"EXISTS (SELECT 1 FROM login l WHERE l.name = u.name AND l.day = 1)",
                                        "u.name IN (SELECT name FROM login WHERE day = 1)"};
    for (size_t i = 0; i < sizeof tests / sizeof *tests; i++) {
        SCOPED_TEXT(sql);
        text_add(&sql,
                 "CREATE TABLE users (id int PRIMARY KEY, name varchar(30) UNIQUE);\n"
                 "CREATE TABLE login (id int PRIMARY KEY, day int, name varchar(30) COLLATE utf8mb4_bin, KEY (day));\n"
                 "INSERT INTO users SELECT id, concat('user', id) FROM a;\n"
                 "INSERT INTO login VALUES (1, 1, 'user1'), (2, 1, 'User1'), (3, 1, 'USER2');\n"
                 "-- transaction count\nSELECT count(*) AS n FROM users u WHERE %s \\gset\n"
                 "\\if :n != 1\n\\set wrong 1 / (:n - :n)\n\\endif\n",
                 tests[i]);
        struct loaded_point loaded;
        open_load(&loaded, "mysql", 1200, sql.bytes);
        struct run_result trial = sweep_sql_try(&loaded.point.spec, 1, NULL, NULL);
        assert_int_equal(trial.status, RUN_OK);
        assert_int_equal(trial.commits, 1);
        run_result_free(&trial);
        loaded_point_close(&loaded);
    }
}

/* ---- Random joins ---- */

#define PICK(choices) (choices)[stream_below(stream, sizeof(choices) / sizeof *(choices))]

static void add_link(struct stream *stream, int table, struct text *out) {
    static const char *const columns[] = {"id", "link"};
    text_add(out, "t%d.%s = ", table, PICK(columns));
    text_add(out, "t%d.", (int)stream_below(stream, (uint64_t)table));
    text_add(out, "%s", PICK(columns));
}

static void add_filter(struct stream *stream, int table, struct text *out) {
    static const char *const tests[] = {"tag = 7",     "tag = 12", "tag IN (3, 3, NULL, 9)", "kind = 2", "id < 6",
                                        "tag IS NULL", "kind = 1"};
    text_add(out, " AND t%d.%s", table, PICK(tests));
}

/* No filter tests the first table, so the written order reads all its rows. */
static void add_join(struct stream *stream, struct text *out) {
    text_add(out, "t0.id, t1.link, t2.id FROM a t0");
    for (int table = 1; table <= 2; table++) {
        text_add(out, " %sJOIN b t%d ON ", stream_below(stream, 2) == 0 ? "LEFT " : "", table);
        add_link(stream, table, out);
        if (stream_below(stream, 4) == 0) {
            add_filter(stream, table, out);
        }
    }

    int filtered = 1 + (int)stream_below(stream, 3);
    text_add(out, " WHERE 1 = 1");
    if (filtered == 3) {
        text_add(out, " AND EXISTS (SELECT * FROM b t3 WHERE ");
        add_link(stream, filtered, out);
    }
    add_filter(stream, filtered, out);
    text_add(out, "%s", filtered == 3 ? ")" : "");
}

/* The set-up keeps the written order. It counts each of its rows as -1, and the transaction counts its own as 1. */
static void a_reordered_join_returns_the_same_rows(void **state) {
    (void)state;
    static const char *const algorithms[] = {"postgres", "mysql", "mariadb", "sqlite", "2pl"};
    uint64_t count = test_long() ? 400 : 60, reordered = 0;
    for (uint64_t number = 0; number < count; number++) {
        struct stream stream;
        stream_open(&stream, &(struct stream_key){.seed = test_seed(1), .purpose = STREAM_TEST, .number = number});
        SCOPED_TEXT(join);
        add_join(&stream, &join);
        SCOPED_TEXT(sql);
        text_add(
            &sql,
            "CREATE TABLE seen (n int, x int, y int, z int);\nINSERT INTO seen SELECT -1, %s;\n"
            "-- transaction call\nINSERT INTO seen SELECT 1, %s;\n"
            "-- invariant same: SELECT count(*) = 0 FROM (SELECT x FROM seen GROUP BY x, y, z HAVING sum(n) <> 0) d\n",
            join.bytes, join.bytes);

        const char *algorithm = algorithms[number % (sizeof algorithms / sizeof *algorithms)];
        struct loaded_point loaded;
        open_load(&loaded, algorithm, 1000, sql.bytes);
        struct run_result result;
        run_simulate(&loaded.point.spec, &result);
        if (result.commits != 1 || result.audit != RUN_AUDIT_OK) {
            fail_msg("%s, number %d: %s %s", algorithm, (int)number, join.bytes, text_string(&result.message));
        }
        if (rows_read(&result) < (double)WIDE) {
            reordered++;
        }
        run_result_free(&result);
        loaded_point_close(&loaded);
    }
    assert_true(reordered > count / 2);
}

static void a_reordered_update_changes_each_row_once(void **state) {
    (void)state;
#define MATCH "b.link = a.link AND c.id < 4 AND b.tag = 7"
    static const struct {
        const char *algorithm, *update;
    } cases[] = {{"postgres", "UPDATE a SET n = 1 - a.n FROM b, b c WHERE " MATCH " AND c.id > 1"},
                 {"sqlite", "UPDATE a SET n = 1 - a.n FROM b, b c WHERE " MATCH " AND c.id > 1"},
                 {"2pl", "UPDATE a SET n = 1 - a.n FROM b, b c WHERE " MATCH " AND c.id > 1"},
                 {"mysql", "UPDATE a, b, b c SET a.n = 1 - a.n WHERE " MATCH " AND c.id > 1"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(sql);
        text_add(&sql,
                 "UPDATE a SET n = 1 WHERE link IN (SELECT link FROM b WHERE tag = 7);\n-- transaction call\n%s;\n"
                 "-- invariant undone: SELECT max(n) = 0 FROM a\n",
                 cases[i].update);
        struct loaded_point loaded;
        open_load(&loaded, cases[i].algorithm, 1000, sql.bytes);
        struct run_result result;
        run_simulate(&loaded.point.spec, &result);
        assert_int_equal(result.audit, RUN_AUDIT_OK);
        assert_in_range((int)rows_read(&result), 1, WIDE);
        run_result_free(&result);
        loaded_point_close(&loaded);
    }
}

TEST_GROUP(sql_narrow, cmocka_unit_test(a_subquery_under_another_collation_finds_the_same_rows),
           cmocka_unit_test(the_narrower_search_goes_first),
           cmocka_unit_test(a_value_that_the_run_adds_does_not_replace_a_narrow_index),
           cmocka_unit_test(a_reordered_join_returns_the_same_rows),
           cmocka_unit_test(a_reordered_update_changes_each_row_once))
