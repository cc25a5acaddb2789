/* test_sql_fixture.c - a play on a fixture gives the record of a play without one, whatever has played before it. */
#include "sim/sql/play/sql_fixture.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/store/key_order.h"
#include "sim/sql/play/sql_player.h"
#include "sim/sql/show/sql_show.h"
#include "sim/storm/storm_sql.h"
#include "tests/support/harness.h"
#include "tests/support/measured.h"

struct fixture {
    const char *file;
    struct sql_script script;
    struct sql_play_request request;
    struct sql_play_step *steps;
    struct sql_fixture *fixture;
    struct stream stream;
};

static void open_file(struct fixture *f, const struct cc_ops *algorithm, const char *file) {
    struct sql_mistake mistake = {0};
    *f = (struct fixture){.file = file, .fixture = sql_fixture_new()};
    sql_script_read(&f->script, file, strlen(file), product_dialect(algorithm, NULL), &mistake);
    assert_string_equal(text_string(&mistake.message), "");
    f->steps = mem_new(f->script.steps.count, sizeof *f->steps);
    for (size_t i = 0; i < f->script.steps.count; i++) {
        f->steps[i] = (struct sql_play_step){&f->script.steps.items[i], 1};
    }
    f->request = (struct sql_play_request){
        .script = &f->script, .algorithm = algorithm, .steps = f->steps, .step_count = f->script.steps.count};
    stream_open(&f->stream, &(struct stream_key){.seed = strlen(file), .purpose = STREAM_TEST});
}

static void close_file(struct fixture *f) {
    sql_fixture_free(f->fixture);
    sql_script_free(&f->script);
    mem_free(f->steps);
}

/* Each session keeps the order of its steps. */
static void reorder(struct fixture *f) {
    size_t count = f->request.step_count;
    for (size_t i = 0; count > 1 && i < 4 * count * count; i++) {
        struct sql_play_step *pair = &f->steps[stream_below(&f->stream, count - 1)], first = pair[0];
        if (first.statements[0]->session != pair[1].statements[0]->session) {
            pair[0] = pair[1];
            pair[1] = first;
        }
    }
}

static void add_rows(const struct sql_play *play, const struct sql_play_rows *rows, struct text *out) {
    for (size_t i = 0; i < rows->count * rows->columns.count; i++) {
        sql_literal_add(&play->script->values, rows->values[i], SQL_UNKNOWN, out);
        text_add(out, (i + 1) % rows->columns.count == 0 ? ";" : ",");
    }
}

/* What a brief record has too. */
static void add_outline(const struct sql_play *play, struct text *out) {
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *step = &play->statements.items[i];
        text_add(out, "\n%d %s %d %" PRId64 " ", step->outcome, step->code != NULL ? step->code : "",
                 step->failure.kind, step->count);
        add_rows(play, &step->rows, out);
    }
    for (size_t i = 0; i < play->events.count; i++) {
        text_add(out, " e%d/%d", play->events.items[i].kind, play->events.items[i].session);
    }
    for (size_t i = 0; i < play->causes.count; i++) {
        const struct sql_play_cause *cause = &play->causes.items[i];
        text_add(out, " c%d/%d/%d", cause->kind, cause->session, cause->other);
    }
    for (size_t i = 0; i < play->tables.count; i++) {
        if (!play->tables.items[i].is_cut && play->tables.items[i].rows.count <= 200) {
            add_rows(play, &play->tables.items[i].rows, out);
        }
    }
    text_add(out, "\n%d %u %s %s", play->serializable, play->flaws, text_string(&play->audit),
             text_string(&play->lost_wake));
}

static void add_details(const struct sql_play *play, struct text *out) {
    struct sql_show_view view = {.play = play, .as_story = true, .width = 120};
    sql_show_start(&view, out);
    for (size_t i = 0; i < play->events.count; i++) {
        sql_show_event(&view, i, out);
    }
    sql_show_end(&view, out);
    for (size_t i = 0; i < play->locks.count; i++) {
        text_add(out, " %" PRId64, play->locks.items[i].target.key);
    }
}

static struct text describe(const struct sql_play_request *request, bool in_detail) {
    struct sql_play play;
    struct sql_mistake mistake = {0};
    struct text out = {0};
    if (sql_play_run(&play, request, &mistake)) {
        add_outline(&play, &out);
        if (in_detail) {
            add_details(&play, &out);
        }
    }
    text_add(&out, "%s", text_string(&mistake.message));
    text_free(&mistake.message);
    sql_play_free(&play);
    return out;
}

/* A file that ccsim refuses would give the same message in each play, and test nothing. */
static void assert_plays(struct fixture *f) {
    struct sql_play play;
    struct sql_mistake mistake = {0};
    (void)sql_play_run(&play, &f->request, &mistake);
    assert_string_equal(text_string(&mistake.message), "");
    sql_play_free(&play);
}

static void compare(struct fixture *f, bool is_brief) {
    struct sql_play_request request = f->request;
    request.records_locks = !is_brief;
    struct text wanted = describe(&request, !is_brief);
    request.fixture = f->fixture;
    request.is_brief = is_brief;
    struct text got = describe(&request, !is_brief);
    if (strcmp(text_string(&wanted), text_string(&got)) != 0) {
        printf("%s:\n%s\nalone:%s\non the ground:%s\n", request.algorithm->name, f->file, wanted.bytes, got.bytes);
        fail();
    }
    text_free(&wanted);
    text_free(&got);
}

static void break_off(struct fixture *f) {
    struct sql_play_request request = f->request;
    struct sql_mistake mistake = {0};
    struct sql_player player;
    struct sql_play play;
    request.fixture = f->fixture;
    (void)sql_player_begin(&player, &play, &request, &mistake);
    for (size_t i = 0, count = stream_below(&f->stream, request.step_count + 1); i < count && !mistake.found; i++) {
        sql_player_send(&player, f->steps[i]);
    }
    sql_player_end(&player, false);
    sql_play_free(&play);
    text_free(&mistake.message);
}

static void check_file(const struct cc_ops *algorithm, const char *file) {
    struct fixture f;
    open_file(&f, algorithm, file);
    compare(&f, true);
    compare(&f, false);
    for (int round = 0; round < 2; round++) {
        f.request.purges = round == 0;
        break_off(&f);
        reorder(&f);
        compare(&f, round == 0);
    }
    close_file(&f);
}

static void check_measured(json_t *measured, void *context) {
    (void)context;
    SCOPED_TEXT(file);
    measured_add_file(measured, &file);
    check_file(measured_algorithm(measured), text_string(&file));
}

static void measured_cases_play_alike(void **state) {
    (void)state;
    measured_visit(/*stride=*/24, check_measured, NULL);
}

static void random_files_play_alike_under_each_algorithm(void **state) {
    (void)state;
    for (size_t i = 0; i < cc_registry_count; i++) {
        for (uint64_t number = 1; number <= (test_long() ? 8 : 2) && storm_sql_admits(cc_registry[i]); number++) {
            struct text file = {0};
            storm_sql_tell(&(struct storm_subject){.algorithm = cc_registry[i], .seed = i, .number = number}, &file);
            check_file(cc_registry[i], strchr(text_string(&file), '\n'));
            text_free(&file);
        }
    }
}

static void a_key_forgets_the_spelling_of_an_earlier_play(void **state) {
    (void)state;
    struct fixture f;
    open_file(&f, cc_find("mysql"),
              "CREATE TABLE t (name varchar(9) PRIMARY KEY); DELETE FROM t WHERE name = 'aDa';\n"
              "INSERT INTO t VALUES ('ada'); -- T1\nINSERT INTO t VALUES ('ADA'); -- T2\n");
    assert_plays(&f);
    for (int i = 0; i < 8; i++) {
        compare(&f, false);
        reorder(&f);
    }
    close_file(&f);
}

static void ddl_sequences_and_timeouts_come_back(void **state) {
    (void)state;
    static const char *const files[][2] = {
        {"postgres", "CREATE TABLE p (id int PRIMARY KEY); CREATE SEQUENCE s; INSERT INTO p VALUES (1);\n"
                     "CREATE TABLE t (id serial PRIMARY KEY, v int); INSERT INTO t (v) VALUES (1);\n"
                     "-- invariant few: SELECT count(*) < 3 FROM t\n"
                     "INSERT INTO t (v) VALUES (nextval('s')); -- T1\nSELECT * FROM t; -- T1\n"
                     "BEGIN; -- T2\nALTER TABLE t ADD COLUMN w int; -- T2\nSELECT * FROM t; -- T2\nCOMMIT; -- T2\n"
                     "INSERT INTO t (v) VALUES (7); -- T3\nTRUNCATE t; -- T3\nINSERT INTO t (v) VALUES (8); -- T3\n"},
        {"mysql", "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, v int); INSERT INTO t (v) VALUES (1), (2);\n"
                  "-- invariant few: SELECT count(*) = 2 FROM t\n"
                  "INSERT INTO t (v) VALUES (3); -- T1\nCREATE INDEX i ON t (v); -- T1\n"
                  "TRUNCATE t; -- T2\nINSERT INTO t (v) VALUES (4); -- T2\n"
                  "BEGIN; -- T3\nSELECT * FROM t WHERE v = 2 FOR UPDATE; -- T3\nCOMMIT; -- T3\n"},
        {"postgres", "CREATE TABLE t (v int); INSERT INTO t VALUES (0);\n"
                     "BEGIN; -- T1\nUPDATE t SET v = 1; -- T1\nUPDATE t SET v = 2; -- T2\n"
                     "SET lock_timeout = '1s'; -- T3\nUPDATE t SET v = 3; -- T3\n"}};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        struct fixture f;
        open_file(&f, cc_find(files[i][0]), files[i][1]);
        assert_plays(&f);
        for (int round = 0; round < 40; round++) {
            compare(&f, round % 2 == 0);
            reorder(&f);
            break_off(&f);
        }
        close_file(&f);
    }
}

static void a_statement_has_a_program_for_each_context(void **state) {
    (void)state;
    static const char *const openings[] = {"LOCK TABLES t WRITE",
                                           "SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE"};
    for (size_t i = 0; i < sizeof openings / sizeof *openings; i++) {
        struct fixture f;
        struct text file = {0};
        text_add(&file,
                 "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1);\n%s; -- T1\n"
                 "SET autocommit = 0; -- T1\nSELECT * FROM t; -- T1\nSELECT * FROM t LOCK IN SHARE MODE; -- T1\n",
                 openings[i]);
        open_file(&f, cc_find("mysql"), text_string(&file));
        assert_plays(&f);
        for (; f.request.step_count > 0; f.request.step_count--, f.request.steps++) {
            compare(&f, false);
        }
        close_file(&f);
        text_free(&file);
    }
}

static void each_play_reports_a_mistake_of_the_set_up(void **state) {
    (void)state;
    check_file(cc_find("postgres"), "CREATE TABLE t (a int PRIMARY KEY); INSERT INTO t VALUES (1), (1);\n"
                                    "SELECT 1; -- T1\n");
    check_file(cc_find("postgres"), "CREATE TABLE t (a int, a int);\nSELECT 1; -- T1\n");
}

static const char large[] = "CREATE TABLE t (id int PRIMARY KEY, v int); CREATE INDEX ON t (v);\n"
                            "INSERT INTO t SELECT i, 0 FROM generate_series(1, 1000) i;\n"
                            "-- invariant small: SELECT sum(v) < 5 FROM t\n"
                            "UPDATE t SET v = 5 WHERE id = 7; -- T1\n"
                            "UPDATE t SET v = 0 WHERE id = 7; -- T2\n"
                            "DELETE FROM t WHERE id = 9; -- T3\n"
                            "INSERT INTO t VALUES (9, 0); -- T4\n";

static void play_briefly(struct fixture *f, const char *order, struct sql_play *play) {
    struct sql_play_request request = f->request;
    struct sql_play_step steps[4];
    struct sql_mistake mistake = {0};
    for (request.step_count = 0; order[request.step_count] != '\0'; request.step_count++) {
        steps[request.step_count] = f->steps[order[request.step_count] - '1'];
    }
    request.steps = steps;
    request.fixture = f->fixture;
    request.is_brief = true;
    assert_true(sql_play_run(play, &request, &mistake));
}

static size_t used_records(const struct sql_fixture *fixture) {
    size_t count = 0;
    for (size_t i = 0; i < fixture->undo.count; i++) {
        const struct key_node *noted = key_order_from(fixture->undo.tables[i].notes, INT64_MIN);
        for (; noted != NULL; noted = noted->links.next) {
            count++;
        }
    }
    return count;
}

static void a_brief_play_lists_only_the_changes_of_a_large_table(void **state) {
    (void)state;
    static const struct {
        const char *order, *rows;
        size_t same_as; /* the first play with the same final rows */
    } cases[] = {{"", "", 0},  {"12", "", 0}, {"34", "", 0},      {"21", "7,5;", 3},
                 {"3", "", 4}, {"43", "", 4}, {"341", "7,5;", 3}, {"13", "7,5;", 7}};
    enum { COUNT = sizeof cases / sizeof *cases };
    struct fixture f;
    struct sql_play plays[COUNT];
    open_file(&f, cc_find("postgres"), large);
    for (size_t i = 0; i < COUNT; i++) {
        play_briefly(&f, cases[i].order, &plays[i]);
    }
    for (size_t i = 0; i < COUNT; i++) {
        const struct sql_play_table *table = &plays[i].tables.items[0];
        struct text rows = {0};
        size_t first = 0;
        add_rows(&plays[i], &table->rows, &rows);
        assert_true(table->is_cut);
        assert_string_equal(text_string(&rows), cases[i].rows);
        while (plays[first].tables.items[0].digest != table->digest) {
            first++;
        }
        assert_int_equal(first, cases[i].same_as);
        text_free(&rows);
    }
    for (size_t i = 0; i < COUNT; i++) {
        sql_play_free(&plays[i]);
    }
    close_file(&f);
}

static void a_replay_scans_compiles_and_keeps_nothing_new(void **state) {
    (void)state;
    struct fixture f;
    const char *end_of_programs = NULL;
    open_file(&f, cc_find("postgres"), large);
    for (int round = 0; round < 3; round++) {
        struct sql_play play;
        play_briefly(&f, "1234", &play);
        assert_int_equal(play.events.items[1].kind, SQL_PLAY_BROKEN);
        assert_int_equal(play.events.count, 5);
        assert_true(round == 0 ? used_records(f.fixture) > 1000 : used_records(f.fixture) < 20);
        assert_true(round == 0 || f.fixture->schema.arena.next == end_of_programs);
        end_of_programs = f.fixture->schema.arena.next;
        sql_play_free(&play);
    }
    close_file(&f);
}

TEST_GROUP(sql_fixture, cmocka_unit_test(measured_cases_play_alike),
           cmocka_unit_test(random_files_play_alike_under_each_algorithm),
           cmocka_unit_test(a_key_forgets_the_spelling_of_an_earlier_play),
           cmocka_unit_test(ddl_sequences_and_timeouts_come_back),
           cmocka_unit_test(a_statement_has_a_program_for_each_context),
           cmocka_unit_test(each_play_reports_a_mistake_of_the_set_up),
           cmocka_unit_test(a_brief_play_lists_only_the_changes_of_a_large_table),
           cmocka_unit_test(a_replay_scans_compiles_and_keeps_nothing_new))
