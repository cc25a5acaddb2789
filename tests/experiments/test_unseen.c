/* test_unseen.c - a check is undecided if its runs have not seen what it depends on. */
#include <string.h>

#include "sim/experiments/analysis/check.h"
#include "tests/support/loaded_point.h"
#include "tests/support/rewrites.h"

#define TABLES                                                                                             \
    "CREATE TABLE t (id int PRIMARY KEY, n int, v int, s varchar(9), at timestamp);\n"                     \
    "CREATE TABLE u (id int PRIMARY KEY, n int);\nINSERT INTO t (id, n, v) VALUES (1, 0, 0), (2, 0, 0);\n" \
    "INSERT INTO u VALUES (1, 1), (2, 2);\n"
#define ADD "-- transaction add\n\\set k random(1, 2)\nUPDATE t SET n = n + 1 WHERE id = :k;\n"

static void a_miss_stays_and_a_pass_becomes_undecided(void **state) {
    (void)state;
    struct unseen unseen = unseen_of(UNSEEN_OBJECT, "%s is skipped", "x");
    enum verdict_result missed = VERDICT_MISSED, met = VERDICT_MET;
    SCOPED_TEXT(reason);
    assert_false(unseen_overrule(&unseen, &missed, &reason));
    assert_false(unseen_overrule(&(struct unseen){0}, &met, &reason));
    assert_true(missed == VERDICT_MISSED && met == VERDICT_MET);

    text_add(&reason, "there is no loss");
    assert_true(unseen_overrule(&unseen, &met, &reason));
    assert_int_equal(met, VERDICT_UNDECIDED);
    assert_string_equal(reason.bytes, "there is no loss, but x is skipped. Measure it with --on");
}

/* ---- Two versions ---- */

static void check_fact(const struct unseen *unseen, const char *words, const char *input) {
    bool fits = words == NULL ? unseen->kind == UNSEEN_NOTHING : strstr(unseen->fact, words) != NULL;
    if (!fits) {
        fail_msg("%s\ngives `%s'", input, unseen->fact);
    }
}

#define GIN     "CREATE INDEX g ON t USING gin (s);\n"
#define FILL(n) "ALTER TABLE t SET (fillfactor = " #n ");\n"
#define TESTED  "ALTER TABLE t ADD CONSTRAINT c CHECK (own_function(s));\n"
#define STAMP                                                                                                \
    "CREATE FUNCTION f() RETURNS trigger AS $$ BEGIN NEW.at = now(); RETURN NEW; END $$ LANGUAGE plpgsql;\n" \
    "CREATE TRIGGER stamp BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION f();\n"

static void a_skipped_object_of_one_version_is_named(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *old, *new, *words;
    } cases[] = {
        {"postgres", "", GIN, "the index g of t in the new"},
        {"postgres", GIN, GIN "DROP INDEX g;\n", "the index g of t in the old"},
        {"postgres", "", GIN "DROP INDEX g;\n", NULL},
        {"postgres", GIN, "create index h on public.t using GIN (s);\n", NULL},
        {"postgres", "", "CREATE INDEX ON u USING brin (n);\n", NULL},
        {"postgres", "", "CREATE INDEX ON t (v);\n", NULL},
        {"postgres", FILL(70), FILL(70) FILL(50), "fillfactor of t in the new"},
        {"postgres", "", FILL(70) "ALTER TABLE t RESET (fillfactor);\n", NULL},
        {"postgres", "", "CREATE INDEX i ON t (v);\nALTER INDEX i SET (fillfactor = 50);\n", "fillfactor of i"},
        {"postgres", "", TESTED, "the check c"},
        {"postgres", "", TESTED "ALTER TABLE t DROP CONSTRAINT c;\n", NULL},
        {"postgres", "", STAMP, "the trigger stamp"},
        {"postgres", STAMP, STAMP, NULL},
        {"mysql", "", "ALTER TABLE t ADD FULLTEXT KEY f (s);\n", "the index f"},
        {"mysql", "", "ALTER TABLE t ADD FULLTEXT KEY f (s);\nALTER TABLE t DROP KEY f;\n", NULL},
        {"mysql", "", "ALTER TABLE t ROW_FORMAT = COMPRESSED;\n", "row_format"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(pair);
        text_add(&pair, "%s== old\n%s" ADD "== new\n%s" ADD, TABLES, cases[i].old, cases[i].new);
        struct likeness found = rewrites_compare(cases[i].algorithm, pair.bytes);
        check_fact(&found.object, cases[i].words, pair.bytes);
        assert_int_equal(found.kind, LIKENESS_SAME);
        text_free(&found.sentence);
    }
}

#define VERSION                                                 \
    "BEGIN;\nSELECT v FROM t WHERE id = :k FOR UPDATE \\gset\n" \
    "UPDATE t SET v = :v + 1 WHERE id = :k AND v = :v;\nCOMMIT;\n"

static void a_change_of_one_version_is_named(void **state) {
    (void)state;
    static const struct {
        const char *old, *new, *words;
    } cases[] = {
        {"", "UPDATE u SET n = 0 WHERE id = :k;\n", "the new version updates u.n"},
        {"", "DELETE FROM u WHERE id = :k;\n", "the new version deletes from u"},
        {"", "INSERT INTO u VALUES (:k, 0) ON CONFLICT (id) DO UPDATE SET n = 0;\n", "the new version inserts into u"},
        {"UPDATE u SET n = 0;\n", "UPDATE t SET at = now() WHERE id = :k;\n", "the old version updates u.n"},
        {"", "\\if :k = 3\nDELETE FROM u;\n\\endif\n", "deletes from u"},
        {"", "-- transaction purge\nDELETE FROM u;\n", "deletes from u"},
        {"", "UPDATE t SET v = v + 1 WHERE id = :k;\n", "updates t.v"},
        {"", "UPDATE t SET at = now() + interval '1 day' WHERE id = :k;\n", "updates t.at"},
        {"", "UPDATE t SET at = now() WHERE id = :k;\n", NULL},
        {"", VERSION, NULL},
        {VERSION, "", NULL},
        {"", "UPDATE u SET n = n WHERE id = :k;\n", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(pair);
        text_add(&pair, "%s== old\n%s== new\n%s", TABLES ADD, cases[i].old, cases[i].new);
        struct likeness found = rewrites_compare("postgres", pair.bytes);
        check_fact(&found.change, cases[i].words, pair.bytes);
        assert_int_equal(found.kind, LIKENESS_SAME);
        text_free(&found.sentence);
    }
}

/* ---- One load ---- */

/* Judges `p50 < 100ms` by one run. With `words`, it must be undecided, and otherwise met. */
static void check_load(const char *demand, const char *sql, const char *words) {
    SCOPED_TEXT(config);
    text_add(&config, "[experiment]\nalgorithm = postgres\nwarmup = 0\nduration = 20s\n%s\n", demand);
    text_add(&config, "[workload]\nname = sql\n[sql]\n%s%s", TABLES, sql);
    struct loaded_point loaded;
    loaded_point_open(&loaded, config.bytes);
    const struct run_spec *spec = &loaded.point.spec;
    struct run_result result;
    run_simulate(spec, &result);

    struct objective objective = {.of.metric = metric_number("response_p50_ms"), .below = true, .limit = 100};
    SCOPED_TEXT(packed);
    evidence_pack(&objective, 1, spec, &result, /*imitation=*/NULL, &packed);
    struct evidence *evidence = mem_new(1, sizeof *evidence);
    evidence_take(evidence, 1, packed.bytes);
    SCOPED_TEXT(reason);
    struct check_question question = {.objective = &objective, .evidence = evidence, .spec = spec};
    enum verdict_result expected = words != NULL ? VERDICT_UNDECIDED : VERDICT_MET;
    if (check_judge(&question, &reason).result != expected || (words != NULL && strstr(reason.bytes, words) == NULL)) {
        fail_msg("%s\ngives `%s'", config.bytes, reason.bytes);
    }

    evidence_free(evidence, 1);
    run_result_free(&result);
    loaded_point_close(&loaded);
}

#define IF(condition, lines) "\\if " condition "\n" lines "\\endif\n"
#define RARELY(lines)        IF(":luck = 1", lines)
#define LONG                 "\\sleep 200 ms\n"

static void a_long_pause_behind_a_draw_must_have_run(void **state) {
    (void)state;
    static const struct {
        const char *lines;
        bool is_unseen;
    } cases[] = {
        {RARELY(LONG), true},
        {RARELY("SELECT pg_sleep(0.2);\n"), true},
        {RARELY("UPDATE u SET n = 0; -- cost: 200ms\n"), true},
        {RARELY("\\set d random(1, 900)\n\\sleep :d ms\n"), true},
        {IF(":luck > 1", "SELECT 1;\n\\else\n" LONG), true},
        {IF(":ROW_COUNT > 0", RARELY(LONG)), true},
        {"\\set d CASE WHEN :luck = 1 THEN 200 ELSE 1 END\n\\sleep :d ms\n", true},
        {RARELY("\\sleep 50 ms\n"), false},
        {IF(":luck % 50 = 1", LONG), false},
        {RARELY(LONG "\\retry\n"), false},
        {IF(":ROW_COUNT = 0", LONG), false},
        {IF(":ROW_COUNT = 0", IF(":luck > 1", LONG)), false},
        {"COMMIT;\n" RARELY(LONG) "BEGIN;\n", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(sql);
        text_add(&sql, "-- transaction add\n\\set luck random(1, 1000000000)\nBEGIN;\n");
        text_add(&sql, "UPDATE t SET n = n + 1 WHERE id = 1;\n%sCOMMIT;\n", cases[i].lines);
        check_load("[system]\narrival_rate = 20/s", sql.bytes, cases[i].is_unseen ? "the rare pause at" : NULL);
    }
}

static void open_order(struct loaded_point *loaded, const char *lines) {
    SCOPED_TEXT(config);
    text_add(&config, "[experiment]\nalgorithm = postgres\n[workload]\nname = sql\n[sql]\n%s", TABLES);
    text_add(&config, "-- transaction add\n\\set luck random(1, 1000000000)\nBEGIN;\n");
    text_add(&config, "UPDATE t SET n = n + 1 WHERE id = 1;\n%sCOMMIT;\n", lines);
    loaded_point_open(loaded, config.bytes);
}

static void a_rare_pause_also_hides_a_loss_and_a_low_throughput(void **state) {
    (void)state;
    struct loaded_point plain, pausing;
    open_order(&plain, "");
    open_order(&pausing, RARELY("\\sleep 60 s\n"));
    const struct run_spec *old = &plain.point.spec, *new = &pausing.point.spec;
    assert_int_equal(sightings_find_long_pause(new, /*longest_ms=*/5).kind, UNSEEN_PAUSE);
    assert_int_equal(sightings_find_long_pause(new, /*longest_ms=*/60005).kind, UNSEEN_NOTHING);
    assert_int_equal(sightings_find_long_pause(old, /*longest_ms=*/5).kind, UNSEEN_NOTHING);

    struct objective throughput = {.of.metric = metric_number("throughput_tps"), .limit = 600};
    struct sightings drawn = {.drawn_pauses = UINT64_MAX};
    assert_int_equal(sightings_find_unseen(drawn, &throughput, new).kind, UNSEEN_PAUSE);
    loaded_point_close(&pausing);
    loaded_point_close(&plain);
}

#define QUEUE(delay) SEEDED_QUEUE("", delay)
#define SEEDED_QUEUE(seed, delay)                                                                 \
    "CREATE TABLE job (id serial PRIMARY KEY, due timestamp);\nCREATE INDEX ON job (due);\n" seed \
    "-- queue job: due <= now()\n"                                                                \
    "-- transaction post\nINSERT INTO job (due) VALUES (now() + interval '" delay "');\n"         \
    "-- transaction work\nUPDATE u SET n = n + 1 WHERE id = 1;\n"                                 \
    "DELETE FROM job WHERE id = (SELECT id FROM job WHERE due <= now() ORDER BY due LIMIT 1);\n\\sleep 20 ms\n"

static void workers_must_have_taken_a_job(void **state) {
    (void)state;
    const char *demand = "[rates]\npost = 10/s\n[clients]\nwork = 1";
    check_load(demand, QUEUE("1 day"), "the workers of work never took a job");
    check_load("[clients]\npost = 1\nwork = 1\n[system]\nthink_time = 100ms", QUEUE("1 day"), "never took a job");
    check_load(demand, QUEUE("1 second"), NULL);
    check_load(demand, QUEUE("1 day") "-- idle work\n", NULL);
}

#define JOB_AT_ONCE "-- transaction urgent\nINSERT INTO job (due) VALUES (now());\n"
#define DUE_EACH_TENTH_OF_A_SECOND \
    "INSERT INTO job (due) SELECT now() + g * interval '100 milliseconds' FROM generate_series(1, 600) g;\n"

static void delayed_jobs_must_have_become_due(void **state) {
    (void)state;
    const char *demand = "[rates]\npost = 10/s\nurgent = 30/s\n[clients]\nwork = 1";
    check_load(demand, QUEUE("1 minute") JOB_AT_ONCE, "many jobs of work are due only after the runs");
    check_load(demand, QUEUE("4 seconds") JOB_AT_ONCE, NULL);
    check_load(demand, QUEUE("1 hour") JOB_AT_ONCE, NULL);
    check_load(demand, SEEDED_QUEUE(DUE_EACH_TENTH_OF_A_SECOND, "1 minute") JOB_AT_ONCE, NULL);
}

static double automatic_warmup_s(const char *sql) {
    SCOPED_TEXT(config);
    text_add(&config,
             "[experiment]\nalgorithm = postgres\n[rates]\npost = 100/s\nurgent = 100/s\n[clients]\nwork = 8\n");
    text_add(&config, "[workload]\nname = sql\n[sql]\n%s%s", TABLES, sql);
    struct run_result result = loaded_point_run(config.bytes);
    double warmup_s = result.warmup_seconds;
    run_result_free(&result);
    return warmup_s;
}

static void an_automatic_length_outlasts_the_delay_of_jobs(void **state) {
    (void)state;
    assert_true(automatic_warmup_s(QUEUE("20 seconds") JOB_AT_ONCE) >= 20);
    assert_true(automatic_warmup_s(QUEUE("20 seconds") JOB_AT_ONCE "-- idle work\n") < 20);
}

TEST_GROUP(unseen, cmocka_unit_test(a_miss_stays_and_a_pass_becomes_undecided),
           cmocka_unit_test(a_skipped_object_of_one_version_is_named),
           cmocka_unit_test(a_change_of_one_version_is_named),
           cmocka_unit_test(a_long_pause_behind_a_draw_must_have_run),
           cmocka_unit_test(a_rare_pause_also_hides_a_loss_and_a_low_throughput),
           cmocka_unit_test(workers_must_have_taken_a_job), cmocka_unit_test(delayed_jobs_must_have_become_due),
           cmocka_unit_test(an_automatic_length_outlasts_the_delay_of_jobs))
