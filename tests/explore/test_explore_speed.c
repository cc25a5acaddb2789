/* test_explore_speed.c - the throughput of files whose time follows by hand from constant costs. */
#include "sim/explore/cure/explore_speed.h"

#include <math.h>
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/spec.h"
#include "tests/support/harness.h"

#define TABLE             "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 1);\n"
#define BOTH(a, b)        TABLE "-- session a\n" a "-- session b\n" b
#define BUMP(id)          "UPDATE t SET v = v + 1 WHERE id = " #id ";\n"
#define BLOCK(statements) "BEGIN;\n" statements "COMMIT;\n"
#define SALE(clause) \
    BLOCK("SELECT v FROM t WHERE id = 1" clause " \\gset\n\\if :v > 0\nUPDATE t SET v = 0 WHERE id = 1;\n\\endif\n")
#define FORCE "cost.log_force=10ms"

static struct explore_speed measure_with(const char *algorithm, const char *settings, const char *file,
                                         const char *config_sql) {
    struct spec spec;
    struct text error = {0};
    assert_true(spec_open(&spec, algorithm, "idle") && spec_set(&spec, "cost.cpu_access=0", &error) &&
                spec_set(&spec, settings, &error));
    struct explore_costs costs = {.spec = spec.run};
    struct explore_speed speed;
    text_add(&costs.sql, "%s", config_sql);
    explore_speed_measure(
        &(struct explore_input){file, strlen(file), spec.run.algorithm, spec.algorithm_options, 0, NULL}, &costs, false,
        &speed);
    text_free(&costs.sql);
    spec_close(&spec);
    return speed;
}

static struct explore_speed measure(const char *algorithm, const char *settings, const char *file) {
    return measure_with(algorithm, settings, file, "");
}

static void expect_round(struct explore_speed speed, double ms, double retry_share) {
    assert_string_equal(text_string(&speed.missing), "");
    double measured_ms = 1000 * speed.clients * (1 - speed.failure_share) / speed.per_second;
    if (fabs(measured_ms - ms) > ms / 100 || fabs(speed.retry_share - retry_share) > 1e-9) {
        fail_msg("a round takes %g ms instead of %g, with %g of retries", measured_ms, ms, speed.retry_share);
    }
    text_free(&speed.missing);
}

static void a_table_lock_serializes_what_row_locks_do_not(void **state) {
    (void)state;
    expect_round(measure("postgres", FORCE, BOTH(BLOCK(BUMP(1)), BLOCK(BUMP(2)))), 10, 0);
    expect_round(measure("postgres", FORCE, BOTH(BLOCK(BUMP(1)), BLOCK(BUMP(1)))), 20, 0);
    expect_round(measure("postgres", FORCE, BOTH(BLOCK("LOCK TABLE t;\n" BUMP(1)), BLOCK("LOCK TABLE t;\n" BUMP(2)))),
                 20, 0);
#define LOCKED(id) "SET autocommit = 0;\nLOCK TABLES t WRITE;\n" BUMP(id) "COMMIT;\nUNLOCK TABLES;\n"
    expect_round(measure("mysql", FORCE, BOTH(LOCKED(1), LOCKED(2))), 20, 0);
    expect_round(measure("mysql", FORCE, BOTH(BLOCK(BUMP(1)), LOCKED(2))), 20, 0);
    expect_round(measure("postgres", FORCE, TABLE "-- transaction bump\n" BUMP(1)), 80, 0);
}

/* Three trips and the force follow the later of two starts, whose mean is 2/3 of a trip. */
static void the_clients_start_within_a_round_trip(void **state) {
    (void)state;
    expect_round(measure("postgres", FORCE " cost.round_trip=3ms", BOTH(BLOCK(BUMP(1)), BLOCK(BUMP(2)))), 21, 0);
}

/* If the seat stayed sold, the later rounds would neither write nor retry. */
static void each_round_sells_the_seat_again(void **state) {
    (void)state;
    expect_round(measure("mysql", FORCE, BOTH(SALE(" FOR UPDATE"), SALE(" FOR UPDATE"))), 10, 0);
    expect_round(measure("postgres", FORCE " algorithm.level=serializable", BOTH(SALE(""), SALE(""))), 10, 1.0 / 3);
    struct explore_speed speed =
        measure("postgres", FORCE, BOTH("INSERT INTO t VALUES (3, 0);\n", "INSERT INTO t VALUES (3, 0);\n"));
    assert_true(speed.failure_share == 0.5);
    expect_round(speed, 10, 0);
}

static void a_changed_statement_keeps_its_calibrated_cost(void **state) {
    (void)state;
    static const char config[] = TABLE "-- transaction sale\n\\set id 1\nselect v from t where id = :id; -- cost: 7ms\n"
                                       "SELECT id FROM t WHERE id = :id; -- cost: 1s\n";
    expect_round(measure_with("postgres", FORCE, BOTH(SALE(" FOR UPDATE"), SALE(" FOR NO KEY UPDATE")), config),
                 2 * (7 + 10), 0);
    expect_round(measure("postgres", FORCE, BOTH(BUMP(1), "SELECT 1 FROM t; -- cost: 30ms\n")), 30, 0);
}

static void expect_missing(const char *settings, const char *file, const char *reason) {
    struct explore_speed speed = measure("postgres", settings, file);
    assert_int_equal(speed.rounds, 0);
    assert_non_null(strstr(text_string(&speed.missing), reason));
    text_free(&speed.missing);
}

static void a_missing_figure_has_a_reason(void **state) {
    (void)state;
    expect_missing(FORCE, BOTH(BUMP(1), "ALTER TABLE t ADD w int;\n"), "DDL");
    expect_missing(FORCE, BOTH(BUMP(1), "BEGIN;\n" BUMP(1)), "open transaction");
    expect_missing(FORCE, BOTH("INSERT INTO t VALUES (1, 0);\n", "INSERT INTO t VALUES (2, 0);\n"),
                   "every session fails");
    expect_missing(FORCE, BOTH(BUMP(1), "SET transaction_timeout = 500;\n" BUMP(1)), "transaction_timeout");
    expect_missing("", BOTH(BUMP(1), BUMP(2)), "no time");

    struct explore_speed speed = measure("sqlite", FORCE, BOTH(BUMP(1), BUMP(2)));
    assert_int_equal(speed.rounds, 0);
    assert_non_null(strstr(text_string(&speed.missing), "steady load"));
    text_free(&speed.missing);
}

TEST_GROUP(explore_speed, cmocka_unit_test(a_table_lock_serializes_what_row_locks_do_not),
           cmocka_unit_test(the_clients_start_within_a_round_trip), cmocka_unit_test(each_round_sells_the_seat_again),
           cmocka_unit_test(a_changed_statement_keeps_its_calibrated_cost),
           cmocka_unit_test(a_missing_figure_has_a_reason))
