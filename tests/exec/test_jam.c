/* test_jam.c - the signs of a jam behind a deadlock, and the rush that tests them. */
#include <string.h>

#include "sim/core/exec/jam.h"
#include "sim/core/exec/length.h"
#include "sim/core/exec/world.h"
#include "sim/experiments/results/revision.h"
#include "tests/support/runs.h"

static void open_bank(struct spec *spec, const char *settings) {
    SCOPED_TEXT(error);
    assert_true(spec_open(spec, "2pl", "bank"));
    spec_set(spec, "algorithm.detect=after(1s) workload.rows=50 warmup=1s duration=20s", &error);
    spec_set(spec, settings, &error);
    assert_string_equal(text_string(&error), "");
}

/* Statement 1 has read row 5. Statement 2 then waits for a lower row, and later for a higher one. */
static void only_locked_rows_of_the_same_tables_cross(void **state) {
    (void)state;
    static const struct {
        bool has_read_waited;
        int lower_table, higher_table;
        double crossings;
    } cases[] = {{true, 1, 1, 2}, {false, 1, 1, 0}, {true, 0, 2, 0}};
    struct table tables[] = {{.index = 0}, {.index = 1}, {.index = 2}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct row rows[2] = {{.table = &tables[1], .key = 5, .read_statement = 1}};
        struct actor actor = {.phase = PHASE_READ, .txn = {.statement = 1, .rows = {.items = rows, .count = 1}}};
        struct wait_order order = {0};
        wait_order_note(&order, &actor, /*type=*/cases[i].has_read_waited ? 0 : 1);

        actor.row = 1;
        actor.txn.rows.count = 2;
        actor.txn.statement = 2;
        rows[1] = (struct row){.table = &tables[cases[i].lower_table], .key = 1};
        wait_order_note(&order, &actor, /*type=*/0);
        rows[1] = (struct row){.table = &tables[cases[i].higher_table], .key = 9};
        wait_order_note(&order, &actor, /*type=*/0);
        assert_near(wait_order_crossings(&order), cases[i].crossings, 0);
    }
}

static void a_second_lock_without_an_order_may_cross(void **state) {
    (void)state;
    static const struct {
        uint32_t statement;
        bool is_entry, continues;
        double crossings;
    } waits[] = {{4, false, false, 0}, {2, false, false, 0}, {2, true, false, 0},
                 {3, true, true, 0},   {4, false, false, 1}, {4, true, false, 2}};
    struct table table = {0}, index = {.index = 1, .owner = &table};
    struct row entry = {.table = &index};
    struct wait_order order = {0};
    for (size_t i = 0; i < sizeof waits / sizeof *waits; i++) {
        struct actor actor = {.phase = waits[i].is_entry ? PHASE_READ : PHASE_LOCK_TABLE,
                              .txn = {.statement = waits[i].statement, .rows = {.items = &entry, .count = 1}}};
        actor.txn.current.continues = waits[i].continues;
        wait_order_note(&order, &actor, /*type=*/0);
        assert_near(wait_order_crossings(&order), waits[i].crossings, 0);
    }
}

/* The waits add up. The last one closes a cycle of three tables, in which the waits for table 3 have no part. */
static void waits_cross_in_a_cycle_of_tables(void **state) {
    (void)state;
    static const struct {
        int held, awaited;
        double crossings;
    } waits[] = {{0, 1, 0}, {1, 2, 0}, {2, 3, 0}, {0, 3, 0}, {2, 0, 3}};
    struct table tables[] = {{.index = 64}, {.index = 16}, {.index = 0}, {.index = 32}};
    struct wait_order order = {.waiting_statements = {UINT64_MAX}};
    for (size_t i = 0; i < sizeof waits / sizeof *waits; i++) {
        struct row rows[] = {{.table = &tables[waits[i].held], .read_statement = 1},
                             {.table = &tables[waits[i].awaited]}};
        struct actor actor = {
            .phase = PHASE_READ, .row = 1, .txn = {.statement = 2, .rows = {.items = rows, .count = 2}}};
        wait_order_note(&order, &actor, /*type=*/0);
        assert_near(wait_order_crossings(&order), waits[i].crossings, 0);
        assert_int_equal(order.second_waits, i + 1);
        assert_true(order.has_second_wait[0]);
    }
}

#define ARRIVALS "system.arrival_rate=150/s cost.round_trip=1ms "
#define THINKERS "system.terminals=100 system.think_time=exp(5s) "

static void a_run_goes_on_if_a_deadlock_can_jam_it(void **state) {
    (void)state;
    static const struct {
        const char *settings;
        bool goes_on;
    } cases[] = {
        {ARRIVALS, true}, {ARRIVALS "workload.order=by_id", false}, {ARRIVALS "algorithm.detect=after(10ms)", false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct spec spec;
        open_bank(&spec, cases[i].settings);
        spec.run.finds_length = true;

        struct run_result result;
        run_simulate(&spec.run, &result);
        assert_int_equal(result.warmup_seconds > 1, cases[i].goes_on);
        run_result_free(&result);
        spec_close(&spec);
    }
}

static void a_jam_ends_a_lengthened_run(void **state) {
    (void)state;
    static const struct {
        int64_t start_s, backlog;
        uint64_t deadlocks;
        bool ends;
    } cases[] = {{21, 2000, 1, true}, {1, 2000, 1, false}, {21, 500, 1, false}, {21, 2000, 0, false}};
    struct spec spec;
    open_bank(&spec, ARRIVALS);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = {0};
        struct world world = {.spec = &spec.run,
                              .result = &result,
                              .watches_jam = true,
                              .tally = {.start_ns = cases[i].start_s * 1000000000, .live = cases[i].backlog},
                              .wait_order = {.unordered = 1, .deadlocks = cases[i].deadlocks}};
        assert_int_equal(length_is_overdue(&world), cases[i].ends);
    }
    spec_close(&spec);
}

static void few_waits_or_few_deadlocks_leave_a_suspicion(void **state) {
    (void)state;
    static const struct {
        uint64_t waits, crossings, deadlocks;
        bool is_suspected;
    } cases[] = {{0, 0, 0, false}, {3, 0, 0, true}, {100, 0, 0, false}, {100, 100, 4, true}, {100, 100, 5, false}};
    struct spec spec;
    open_bank(&spec, ARRIVALS);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = {0};
        struct world world = {.spec = &spec.run,
                              .result = &result,
                              .watches_jam = true,
                              .serial = 1000,
                              .agenda.now_ns = 1000,
                              .cc.deadlock_delay_ns = 1000,
                              .wait_order = {.second_waits = cases[i].waits,
                                             .unordered = cases[i].crossings,
                                             .deadlocks = cases[i].deadlocks}};
        assert_int_equal(jam_suspect(&world).timer_ns > 0, cases[i].is_suspected);
    }
    spec_close(&spec);
}

/* In 10 s, the first type has 1,000 transactions of 1 ms, and 4 of them cross. The second type only reads. */
static void the_risk_depends_on_the_transactions_that_can_pile_up(void **state) {
    (void)state;
    static const struct {
        const char *settings;
        uint64_t reads, timeouts;
        int64_t rush_transactions;
    } cases[] = {{ARRIVALS, 0, 0, 400},
                 {ARRIVALS, 99000, 0, 30000},
                 {ARRIVALS, 0, 5, 0},
                 {THINKERS, 0, 0, 400},
                 {THINKERS "system.terminals=2", 0, 0, 0}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct spec spec;
        open_bank(&spec, cases[i].settings);
        struct run_result types[] = {{.commits = 1000}, {.commits = cases[i].reads}};
        histogram_record(&types[0].response, 1000000);

        struct run_result result = {.types = types, .type_count = 2};
        struct world world = {.spec = &spec.run,
                              .result = &result,
                              .watches_jam = true,
                              .serial = 1000 + cases[i].reads,
                              .agenda.now_ns = 10000000000,
                              .cc.deadlock_delay_ns = 1000000000,
                              .wait_order = {.unordered = 4, .has_second_wait = {true}}};
        world.tally.commits = world.serial;
        world.tally.aborts_by_reason[REASON_TIMEOUT] = cases[i].timeouts;
        assert_int_equal(jam_suspect(&world).rush_transactions, cases[i].rush_transactions);
        histogram_free(&types[0].response);
        spec_close(&spec);
    }
}

static void a_rush_tests_the_suspicion_of_a_fixed_length(void **state) {
    (void)state;
    static const struct {
        const char *settings;
        bool may_jam;
    } cases[] = {{ARRIVALS "duration=1s", true},
                 {ARRIVALS "duration=1s workload.order=by_id", false},
                 {THINKERS "workload.rows=15 cost.round_trip=1ms", true},

                 {THINKERS "workload.rows=15 cost.round_trip=1ms workload.order=by_id", false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct spec spec;
        open_bank(&spec, cases[i].settings);

        struct run_result result;
        run_simulate(&spec.run, &result);
        assert_true(result.jam_suspicion.timer_ns > 0 && !result.jam_suspicion.has_deadlocked);
        assert_int_equal(jam_may_be_missed(&spec.run, result.jam_suspicion, run_simulate), cases[i].may_jam);
        run_result_free(&result);
        spec_close(&spec);
    }
}

static void a_rush_finds_a_deadlock_that_a_timeout_ends(void **state) {
    (void)state;
    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, "2pl-timeout", "bank"));
    assert_true(spec_set(&spec, ARRIVALS "algorithm.lock_timeout=1s workload.rows=10", &error));
    struct run_jam_suspicion suspicion = {.timer_ns = 1000000000, .rush_transactions = 600};
    assert_true(jam_may_be_missed(&spec.run, suspicion, run_simulate));

    assert_true(spec_set(&spec, "workload.order=by_id", &error));
    assert_false(jam_may_be_missed(&spec.run, suspicion, run_simulate));
    spec_close(&spec);
}

static void expect_50_clients_at_once(const struct run_spec *spec, struct run_result *result) {
    assert_int_equal(spec->system.terminals, 50);
    assert_int_equal(spec->system.start_within_ns, 0);
    *result = (struct run_result){.aborts_by_reason[REASON_DEADLOCK] = 1};
}

static void a_rush_starts_only_some_of_many_clients(void **state) {
    (void)state;
    struct spec spec;
    open_bank(&spec, THINKERS "system.terminals=50000 system.start_within=20s");
    struct run_jam_suspicion suspicion = {.timer_ns = 1000000000, .rush_transactions = 50};
    assert_true(jam_may_be_missed(&spec.run, suspicion, expect_50_clients_at_once));
    spec_close(&spec);
}

static void only_stored_runs_that_may_go_on_are_repeated(void **state) {
    (void)state;
    static const struct {
        const char *settings;
        bool finds_length, is_repeated;
    } cases[] = {{ARRIVALS, true, true},
                 {THINKERS, true, true},
                 {ARRIVALS, false, false},
                 {ARRIVALS "algorithm.detect=wait", true, false},
                 {"system.terminals=8", true, false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct spec spec;
        open_bank(&spec, cases[i].settings);
        spec.run.finds_length = cases[i].finds_length;

        SCOPED_TEXT(revisions);
        revisions_add(&revisions_now, &spec.run, &revisions);
        assert_int_equal(strstr(text_string(&revisions), "deadlock_jam") != NULL, cases[i].is_repeated);
        spec_close(&spec);
    }
}

TEST_GROUP(jam, cmocka_unit_test(a_rush_starts_only_some_of_many_clients),
           cmocka_unit_test(a_rush_finds_a_deadlock_that_a_timeout_ends),
           cmocka_unit_test(the_risk_depends_on_the_transactions_that_can_pile_up),
           cmocka_unit_test(only_locked_rows_of_the_same_tables_cross),
           cmocka_unit_test(a_second_lock_without_an_order_may_cross),
           cmocka_unit_test(waits_cross_in_a_cycle_of_tables), cmocka_unit_test(a_run_goes_on_if_a_deadlock_can_jam_it),
           cmocka_unit_test(a_jam_ends_a_lengthened_run),
           cmocka_unit_test(few_waits_or_few_deadlocks_leave_a_suspicion),
           cmocka_unit_test(a_rush_tests_the_suspicion_of_a_fixed_length),
           cmocka_unit_test(only_stored_runs_that_may_go_on_are_repeated))
