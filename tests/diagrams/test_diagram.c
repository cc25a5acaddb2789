/* test_diagram.c - the rules of a play's picture: the fate of a lane, the worst event, the red arrows, and the refusal. */
#include "tests/support/harness.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/diagrams/diagram.h"
#include "sim/schedules/player/player.h"
#include "sim/sql/play/sql_play.h"

#define DEADLOCK_SQL                                                                                   \
    "A: BEGIN;\nB: BEGIN;\nA: UPDATE t SET v = 1 WHERE id = 1;\nB: UPDATE t SET v = 1 WHERE id = 2;\n" \
    "A: UPDATE t SET v = 1 WHERE id = 2;\nB: UPDATE t SET v = 1 WHERE id = 1;\nA: COMMIT;\nB: COMMIT;\n"
#define WRITE_SQL     "A: BEGIN;\nA: UPDATE t SET v = 1 WHERE id = 1;\n"
#define DUPLICATE_SQL "A: INSERT INTO t VALUES (1, 5);\n"

static void add_sql(struct diagram *diagram, const char *algorithm, const char *steps) {
    SCOPED_TEXT(file);
    text_add(&file, "CREATE TABLE t (id int PRIMARY KEY, v int);\nINSERT INTO t VALUES (1, 0), (2, 0);\n%s", steps);
    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {.script = &script, .algorithm = cc_find(algorithm)};
    assert_true(sql_script_read(&script, file.bytes, file.length, product_dialect(request.algorithm, NULL), &mistake));

    struct sql_play play;
    assert_true(sql_play_run(&play, &request, &mistake));
    diagram_add_sql_play(diagram, &play);
    sql_play_free(&play);
    sql_script_free(&script);
}

/* Steps with a semicolon are SQL. */
static void add_steps(struct diagram *diagram, const char *algorithm, const char *steps) {
    if (strchr(steps, ';') != NULL) {
        add_sql(diagram, algorithm, steps);
        return;
    }

    struct schedule_book book = {0};
    schedule_parse(&book, "test", steps, strlen(steps), NULL);
    assert_int_equal(book.count, 1);
    struct play play;
    play_record(&play, &book.schedules[0], cc_find(algorithm), NULL, 0);
    diagram_add_play(diagram, &play);
    play_free(&play);
    schedule_book_free(&book);
}

/* A lane has one letter for each line: c commits, r is rolled back, u never ends. A capital waits. */
static void a_lane_shows_the_fate_of_its_transaction(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *steps;
        int lane;
        const char *letters;
    } cases[] = {
        {"2pl", "w1(x) w2(x) c1 a2", 0, "ccc.."},
        {"2pl", "w1(x) w2(x) c1 a2", 1, ".RRrr"},
        {"2pl", "w1(x) w2(y) c2", 0, "uuu"},
        {"no-wait", "w1(x) w2(x) c2 c1", 1, ".r.."},
        {"mysql", WRITE_SQL "A: BEGIN;\nA: ROLLBACK;\n", 0, "cccrr"},
        {"mysql", WRITE_SQL "A: BEGIN;\n", 0, "cccu"},
        {"postgres", WRITE_SQL "A: BEGIN;\nA: ROLLBACK;\n", 0, "rrrr"},
        {"mysql", WRITE_SQL "B: BEGIN;\nB: SELECT * FROM t;\nA: ALTER TABLE t ADD w int;\n", 0, "cccccU"},
        {"mysql", WRITE_SQL DUPLICATE_SQL "A: COMMIT;\n", 0, "cccc"},
        {"postgres", WRITE_SQL DUPLICATE_SQL "A: COMMIT;\n", 0, "rrr."},
        {"mysql", DEADLOCK_SQL, 1, ".rrrrr..."},
        {"mysql", DUPLICATE_SQL "A: SELECT * FROM t;\n", 0, "rc"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct diagram diagram = {0};
        add_steps(&diagram, cases[i].algorithm, cases[i].steps);
        const struct diagram_panel *panel = &diagram.panels.items[0];
        SCOPED_TEXT(letters);
        for (size_t k = 0; k < panel->lines.count; k++) {
            struct diagram_state lane = diagram_state_at(panel, cases[i].lane, k);
            const char *alphabet = lane.waits ? "?CRU" : ".cru";
            text_add(&letters, "%c", alphabet[lane.fate]);
        }
        assert_string_equal(text_string(&letters), cases[i].letters);
        diagram_free(&diagram);
    }
}

static void the_title_names_the_worst_event(void **state) {
    (void)state;
    static const struct {
        const char *algorithms[3], *steps, *title, *explanation;
    } cases[] = {
        {{"2pl"}, "w1(x) c1 w2(x) c2", "No wait under 2pl", ""},
        {{"2pl", "no-wait", "wound-wait"},
         "w1(x) w2(x) c1 c2",
         "A wait under 2pl, wound-wait; an abort under no-wait",
         ""},
        {{"si", "2pl"}, "r1(a,b) r2(a,b) w1(a) w2(b) c1 c2", "Write skew under si; a deadlock under 2pl", "Write skew"},
        {{"lock-rr", "postgres", "2pl"},
         "init x=10 y=5\npred P: v>=10\nq1(P) i2(z,15) c2 q1(P) c1",
         "Phantom under lock-rr, postgres; a wait under 2pl",
         "Phantom (G-single): T1 scanned"},
        {{"lock-rc", "si"},
         "r1(x) w2(x) c2 w1(y) r1(x) c1",
         "Non-repeatable read under lock-rc; no wait under si",
         "Non-repeatable read (G-single)"},
        {{"lock-rc"}, "r1(x) w2(x) c2 c1", "No wait under lock-rc", ""},
        {{"lock-rc"}, "r1(x) w2(x) w1(x) c2 c1", "Lost update under lock-rc", "Lost update"},
        {{"lock-rc"},
         "r1(x,z) w2(x) w2(y) c2 w1(y) w1(z) r1(z) c1",
         "Cycle with a single overwritten read under lock-rc",
         "Cycle"},
        {{"lock-ru", "2pl"}, "w1(x) r2(x) c1 c2", "A dirty read under lock-ru; a wait under 2pl", "Dirty read (P1)"},
        {{"none"}, "w1(x) w2(x) c1 c2", "A dirty write under none", "Dirty write (P0)"},
        {{"none"}, "w1(x) r2(x) w2(x) c1 c2", "A dirty write under none", "Dirty write (P0)"},
        {{"mysql"}, WRITE_SQL DUPLICATE_SQL, "An error under mysql", "id = 1"},
        {{"mysql"}, WRITE_SQL DUPLICATE_SQL "A: COMMIT;\n" DUPLICATE_SQL, "An abort under mysql", "id = 1"},
        {{"mysql"}, DUPLICATE_SQL DEADLOCK_SQL, "A deadlock under mysql", "deadlock"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct diagram diagram = {0};
        for (size_t k = 0; k < 3 && cases[i].algorithms[k] != NULL; k++) {
            add_steps(&diagram, cases[i].algorithms[k], cases[i].steps);
        }
        SCOPED_TEXT(title);
        diagram_add_finding(&diagram, &title);
        assert_string_equal(text_string(&title), cases[i].title);
        assert_contains(diagram_explanation(&diagram.panels.items[0]), cases[i].explanation);
        diagram_free(&diagram);
    }
}

#define READ_X  "A: SELECT v FROM t WHERE id = 1;\n"
#define READ_Y  "A: SELECT v FROM t WHERE id = 2;\n"
#define READ_XY "A: SELECT v FROM t WHERE id IN (1, 2);\n"
#define SCAN    "A: SELECT * FROM t WHERE v < 5;\n"
#define COUNT   "A: SELECT count(*) FROM t WHERE v < 5;\n"
#define SUM     "A: SELECT sum(v) FROM t WHERE v < 5;\n"
#define START   "init x=0 y=0\npred P: v<5\n"

static void assert_name(const char *algorithm, const char *steps, const char *name) {
    struct diagram diagram = {0};
    add_steps(&diagram, algorithm, steps);
    const struct diagram_panel *panel = &diagram.panels.items[0];
    assert_string_equal(text_string(&panel->anomaly), name);

    /* These are the words of the play's text: its verdict for SQL, and its first finding for a schedule. */
    const struct text *words = strchr(steps, ';') != NULL ? &panel->verdict : &panel->witness;
    assert_contains(text_string(words), name + 1);
    diagram_free(&diagram);
}

static void a_play_has_one_name_in_both_notations(void **state) {
    (void)state;
    static const struct {
        const char *name, *schedule, *sql;
    } cases[] = {
        {"non-repeatable read", "r1(x) w2(x,1) c2 r1(x) c1", READ_X "B: UPDATE t SET v = 1 WHERE id = 1;\n" READ_X},
        {"non-repeatable read", "r1(x) w2(x,1) c2 q1(P) c1", READ_X "B: UPDATE t SET v = 1 WHERE id = 1;\n" SCAN},
        {"phantom", "q1(P) i2(z,1) c2 q1(P) c1", SCAN "B: INSERT INTO t VALUES (3, 1);\n" SCAN},
        {"phantom", "q1(P) d2(x) c2 q1(P) c1", SCAN "B: DELETE FROM t WHERE id = 1;\n" SCAN},
        {"phantom", "q1(P) w2(x,9) c2 q1(P) c1", SCAN "B: UPDATE t SET v = 9 WHERE id = 1;\n" SCAN},
        {"phantom", "q1(P) q2(P) i2(z,1) c2 i1(u,1) c1",
         SCAN "B: BEGIN;\nB: SELECT * FROM t WHERE v < 5;\nB: INSERT INTO t VALUES (3, 1);\nB: COMMIT;\n"
              "A: INSERT INTO t VALUES (4, 1);\n"},
        {"non-repeatable read", "q1(P) w2(x,1) w2(y,1) c2 q1(P) c1", SCAN "B: UPDATE t SET v = 1;\n" SCAN},
        {"phantom", "q1(P) d2(x) c2 q1(P) c1", COUNT "B: DELETE FROM t WHERE id = 1;\n" COUNT},
        {"phantom", "q1(P) w2(x,9) c2 q1(P) c1", COUNT "B: UPDATE t SET v = 9 WHERE id = 1;\n" COUNT},
        {"non-repeatable read", "q1(P) w2(x,1) c2 q1(P) c1", SUM "B: UPDATE t SET v = 1 WHERE id = 1;\n" SUM},
        {"non-repeatable read", "r1(x) d2(x) c2 r1(x) c1", READ_X "B: DELETE FROM t WHERE id = 1;\n" READ_X},
        {"non-repeatable read", "r1(x,y) d2(x) c2 r1(x,y) c1", READ_XY "B: DELETE FROM t WHERE id = 1;\n" READ_XY},
        {"read skew", "r1(x) w2(x,1) w2(y,1) c2 r1(y) c1", READ_X "B: UPDATE t SET v = 1;\n" READ_Y},
        {"lost update", "r1(x) w2(x,1) c2 w1(x,2) c1",
         READ_X "B: UPDATE t SET v = 1 WHERE id = 1;\nA: UPDATE t SET v = 2 WHERE id = 1;\n"},
        {"update after a stale read", "r1(x) w2(x,1) c2 w1(x,+=2) c1",
         READ_X "B: UPDATE t SET v = 1 WHERE id = 1;\nA: UPDATE t SET v = v + 2 WHERE id = 1;\n"},
        {"write skew", "r1(x) r2(y) w2(x,1) c2 w1(y,1) c1",
         READ_X "B: BEGIN;\nB: SELECT v FROM t WHERE id = 2;\nB: UPDATE t SET v = 1 WHERE id = 1;\nB: COMMIT;\n"
                "A: UPDATE t SET v = 1 WHERE id = 2;\n"},
    };
    static const char *const algorithms[] = {"postgres-rc", "innodb-rc"};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(schedule);
        SCOPED_TEXT(sql);
        text_add(&schedule, START "%s", cases[i].schedule);
        text_add(&sql, "A: BEGIN;\n%sA: COMMIT;\n", cases[i].sql);
        assert_name("lock-rc", schedule.bytes, cases[i].name);
        for (size_t k = 0; k < sizeof algorithms / sizeof algorithms[0]; k++) {
            assert_name(algorithms[k], schedule.bytes, cases[i].name);
            assert_name(algorithms[k], sql.bytes, cases[i].name);
        }
    }
}

static void a_second_read_may_precede_the_commit(void **state) {
    (void)state;
    assert_name("none", "r1(x) w2(x) r1(x) c1 c2", "non-repeatable read");
    assert_name("none", START "q1(P) d2(x) q1(P) c1 c2", "phantom");
    assert_name("none",
                "A: BEGIN;\n" READ_X "B: BEGIN;\nB: UPDATE t SET v = 1 WHERE id = 1;\n" READ_X
                "A: COMMIT;\nB: COMMIT;\n",
                "non-repeatable read");
}

static void a_row_and_its_index_entry_are_no_read_skew(void **state) {
    (void)state;
    assert_name("postgres-rc", "A: BEGIN;\n" SCAN "B: DELETE FROM t WHERE id = 1;\n" READ_X "A: COMMIT;\n",
                "cycle with a single overwritten read");
}

static void a_correct_result_is_no_anomaly(void **state) {
    (void)state;
    struct diagram diagram = {0};
    add_steps(&diagram, "lock-ru", "w1(x) r2(x) c1 c2");
    assert_int_equal(diagram.panels.items[0].anomaly.length, 0);
    diagram_free(&diagram);
}

static void every_reason_has_words(void **state) {
    (void)state;
    for (enum reason reason = REASON_NONE + 1; reason < REASON_TEXTS; reason++) {
        SCOPED_TEXT(words);
        diagram_add_reason(reason, &words);
        assert_true(words.length > strlen(": "));
    }
}

/* Returns false if the picture is refused. */
static bool draw(const char *algorithm, const char *steps, const char *size, struct text *script) {
    struct canvas canvas;
    assert_true(canvas_parse(size, &canvas, script));
    struct diagram diagram = {0};
    add_steps(&diagram, algorithm, steps);
    bool fits = diagram_script(&diagram, &canvas, "Title", script);
    diagram_free(&diagram);
    return fits;
}

static int count_parts(const struct text *script, const char *part) {
    int count = 0;
    for (const char *at = strstr(script->bytes, part); at != NULL; at = strstr(at + 1, part)) {
        count++;
    }
    return count;
}

static void only_the_waits_of_a_deadlock_are_red(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *steps;
        int arrows, red;
    } cases[] = {
        {"2pl", "w1(x) w2(x) c1 c2", 1, 0},
        {"2pl", "w1(a) w2(b) w3(c) w1(b) w2(c) w3(a) c1 c2 c3", 3, 3},
        {"2pl", "w1(x) w1(z) w2(y) w3(z) w1(y) w2(x) c1 c2 c3", 3, 2},
        {"wait-die", "w1(x) w2(y) w1(y) w2(x) c1 c2", 1, 0},
        {"postgres", DEADLOCK_SQL, 2, 2},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(script);
        assert_true(draw(cases[i].algorithm, cases[i].steps, "slide", &script));
        assert_int_equal(count_parts(&script, "set arrow"), cases[i].arrows);
        assert_int_equal(count_parts(&script, "linecolor rgb '#B00020'"), cases[i].red);
    }
}

static void a_play_is_refused_if_it_cannot_be_read(void **state) {
    (void)state;
    static const struct {
        int transactions, reads;
        const char *size;
        bool fits;
    } cases[] = {{2, 12, "slide", true},   {4, 10, "slide", true}, {4, 40, "slide", false}, {17, 1, "slide", false},
                 {1, 300, "slide", false}, {8, 5, "paper", false}, {2, 4, "paper", true}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(steps);
        for (int k = 0; k < cases[i].transactions * cases[i].reads; k++) {
            text_add(&steps, "r%d(x) ", k % cases[i].transactions + 1);
        }
        SCOPED_TEXT(script);
        assert_int_equal(draw("2pl", steps.bytes, cases[i].size, &script), cases[i].fits);
    }
}

static void a_picture_has_its_premises_rows_and_sentences(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *steps, *part;
    } cases[] = {
        {"to", "ts T1=200 T2=150\nr2(y) r1(x) w2(x) c1 c2", "Timestamps: T1=200 T2=150"},
        {"to", "r1(x) r2(x) w1(x) c1 c2", "aborted: timestamp too old"},
        {"2pl", "pred P: v%3=0 & id>1\nq1(P) r1(x) c1", "P: v%3=0 & id>1"},
        {"2pl", "q1(P) r1(x) c1", "P: every row"},
        {"2pl", "w1(x) c1", "Serializable? Yes, as T1."},
        {"2pl", "w1(x) c1", "At the end: x=101."},
        {"mysql", DUPLICATE_SQL, "Cause of the abort: "},
        {"postgres", "A: BEGIN;\nA: SELECT v FROM t;\n", "A has not committed."},
        {"postgres", "A: SELECT id, v + 7 FROM t;\n", "(2, 7)"},
        {"postgres", "A: INSERT INTO t VALUES (3, 0), (4, 0), (5, 0), (6, 0);\nA: SELECT id FROM t;\n",
         "(1) (2) (3) (4) and 2 more"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(script);
        assert_true(draw(cases[i].algorithm, cases[i].steps, "slide", &script));
        assert_contains(script.bytes, cases[i].part);
    }
}

static void returned_rows_are_no_reason_to_refuse(void **state) {
    (void)state;
    SCOPED_TEXT(steps);
    text_add(&steps, "A: INSERT INTO t VALUES (3, 0), (4, 0), (5, 0);\n");
    for (int i = 0; i < 40; i++) {
        text_add(&steps, "A: SELECT * FROM t;\n");
    }
    SCOPED_TEXT(script);
    assert_true(draw("postgres", steps.bytes, "slide", &script));
    assert_int_equal(count_parts(&script, "and 1 more"), 0);
}

static void a_long_literal_is_no_reason_to_refuse(void **state) {
    (void)state;
    SCOPED_TEXT(steps);
    text_add(&steps, "A: SELECT '%0300d';\nB: SELECT 1;\n", 7);
    SCOPED_TEXT(script);
    assert_true(draw("postgres", steps.bytes, "slide", &script));
}

TEST_GROUP(diagram, cmocka_unit_test(a_lane_shows_the_fate_of_its_transaction),
           cmocka_unit_test(the_title_names_the_worst_event), cmocka_unit_test(only_the_waits_of_a_deadlock_are_red),
           cmocka_unit_test(a_play_is_refused_if_it_cannot_be_read), cmocka_unit_test(a_correct_result_is_no_anomaly),
           cmocka_unit_test(a_play_has_one_name_in_both_notations),
           cmocka_unit_test(a_second_read_may_precede_the_commit),
           cmocka_unit_test(a_row_and_its_index_entry_are_no_read_skew), cmocka_unit_test(every_reason_has_words),
           cmocka_unit_test(a_picture_has_its_premises_rows_and_sentences),
           cmocka_unit_test(returned_rows_are_no_reason_to_refuse),
           cmocka_unit_test(a_long_literal_is_no_reason_to_refuse))
