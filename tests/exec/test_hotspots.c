/* test_hotspots.c - where time was lost: the sketch of rows against exact counts, and what runs report against closed forms
 * and against their own metrics. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/spec.h"
#include "tests/support/runs.h"

/* Few rows: every counter is exact. */
static void few_rows_are_exact(void **state) {
    (void)state;
    struct hot_rows rows = {0};
    for (int64_t i = 0; i < 1000; i++) {
        hot_rows_add(&rows, i % 2 ? "odd" : "even", i % 10, i);
    }
    hot_rows_add(&rows, NULL, 7, 5);
    assert_int_equal(rows.count, 10);
    for (int i = 0; i < 10; i++) {
        const struct hot_row *row = &rows.items[i];
        assert_int_equal(row->events, 100);
        assert_int_equal(row->weight, 100 * row->key + 10 * 99 * 100 / 2);
        assert_int_equal(row->error, 0);
        assert_string_equal(row->table, row->key % 2 ? "odd" : "even");
    }
    assert_int_equal(rows.elsewhere, 5);
    assert_int_equal(hot_rows_worst(&rows)->key, 9);
}

/* Many rows, with a skew: bounds hold for all that is kept, the sum is exact, and who had more than its share is there. */
static void many_rows_are_bounded(void **state) {
    (void)state;
    enum { KEYS = 500, WAITS = 20000 };
    static int64_t exact[KEYS];
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = 5, .purpose = STREAM_PROGRAM});
    struct hot_rows rows = {0};
    int64_t sum = 0, kept = 0;
    for (int i = 0; i < WAITS; i++) {
        uint64_t key = stream_below(&stream, 1 + stream_below(&stream, KEYS)); /* the low ones more often */
        int64_t waited_ns = (int64_t)stream_below(&stream, 1000) + (key == 3 ? 20000 : 0);
        exact[key] += waited_ns;
        sum += waited_ns;
        hot_rows_add(&rows, "t", (int64_t)key, waited_ns);
    }
    assert_int_equal(rows.count, HOTSPOTS_ROWS);
    bool seen[KEYS] = {false};
    for (int i = 0; i < HOTSPOTS_ROWS; i++) {
        const struct hot_row *row = &rows.items[i];
        assert_true(!seen[row->key]);
        seen[row->key] = true;
        assert_true(row->weight >= exact[row->key] && row->weight - row->error <= exact[row->key]);
        kept += row->weight;
    }
    assert_int_equal(kept, sum);
    for (int key = 0; key < KEYS; key++) {
        assert_true(exact[key] <= sum / HOTSPOTS_ROWS || seen[key]);
    }
    assert_int_equal(hot_rows_worst(&rows)->key, 3);
}

/* Two halves put together bound the same sums. */
static void halves_add_up(void **state) {
    (void)state;
    enum { KEYS = 200, WAITS = 10000 };
    static int64_t exact[KEYS];
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = 6, .purpose = STREAM_PROGRAM});
    struct hotspots halves[2] = {{.locks.elsewhere = 1}, {.locks.elsewhere = 2}};
    int64_t sum = 0, kept = 0;
    for (int i = 0; i < WAITS; i++) {
        uint64_t key = stream_below(&stream, 1 + stream_below(&stream, KEYS));
        int64_t waited_ns = (int64_t)stream_below(&stream, 1000);
        exact[key] += waited_ns;
        sum += waited_ns;
        hot_rows_add(&halves[i % 2].locks, "t", (int64_t)key, waited_ns);
    }
    hotspots_merge(&halves[0], &halves[1]);
    assert_true(halves[0].locks.elsewhere == 3);
    for (int i = 0; i < halves[0].locks.count; i++) {
        const struct hot_row *row = &halves[0].locks.items[i];
        assert_true(row->weight - row->error <= exact[row->key]);
        kept += row->weight;
    }
    assert_int_equal(kept, sum);
}

static struct run_result asked(const char *algorithm, const char *settings) {
    struct spec spec;
    struct text error = {0};
    assert_true(spec_open(&spec, algorithm, "hot_row"));
    if (!spec_set(&spec, settings, &error)) {
        fail_msg("%s", text_string(&error));
    }
    spec.run.asks_hotspots = true;
    struct run_result result;
    run_simulate(&spec.run, &result);
    spec_close(&spec);
    text_free(&error);
    return result;
}

#define HOT "system.terminals=16 system.cpus=8 cost.log_force=1ms warmup=1s duration=20s "

/* All that waits waits for the hot row, which the worst row's counter has to the nanosecond; to ask changes nothing. */
static void the_hot_row_is_named(void **state) {
    (void)state;
    struct run_result result = asked("2pl", HOT), plain = run_of("2pl", "hot_row", HOT);
    assert_true(result.digest == plain.digest);
    assert_null(plain.hotspots);
    const struct hot_row *row = hot_rows_worst(&result.hotspots->locks);
    assert_int_equal(row->key, 1);
    assert_int_equal(row->error, 0);
    assert_true((double)row->weight > .99 * result.blocked_area_ns);
    const struct hotspots_queue *cpu = &result.hotspots->stations[HOTSPOTS_CPU];
    assert_true(cpu->limited && cpu->busy_ns == result.cpu_busy_ns && cpu->capacity_ns == result.cpu_capacity_ns);
    assert_true(!result.hotspots->stations[HOTSPOTS_LOG].limited);
    /* a force of 1 ms per commit */
    assert_near(result.hotspots->stations[HOTSPOTS_LOG].busy_ns / (double)result.commits, 1e6, 2e3);
    run_result_free(&result);
    run_result_free(&plain);
}

/* A validation waits for the committer of the hot row, and then fails on that row. Without pauses, the aborted and the
 * committed attempts fill the time of all clients. */
static void optimists_lose_attempts(void **state) {
    (void)state;
    struct run_result result = asked("occ", HOT);
    const struct hotspots *hotspots = result.hotspots;
    assert_true(hotspots->locks.count == 0 && hotspots->locks.elsewhere == 0);
    assert_true(result.time_ns[TIME_VALIDATION] == result.blocked_area_ns);
    assert_true(hotspots->waited_ns[AWAITS_COMMIT] == result.blocked_area_ns);
    assert_int_equal(hot_rows_worst(&hotspots->validations)->key, 1);
    assert_int_equal(hot_rows_worst(&hotspots->aborts)->key, 1);
    double all_ns = 16 * 20e9, lost_ns = result.time_ns[TIME_ABORTED];
    assert_true(lost_ns > .5 * all_ns && lost_ns < result.active_area_ns);
    assert_near(result.response_sum_ns / all_ns, 1, .02); /* straddlers */
    run_result_free(&result);
}

/* One log device, a queue: its utilization is that of the force, X times S. */
static void stations_obey_the_utilization_law(void **state) {
    (void)state;
    struct run_result result = asked(
        "no-wait", "system.terminals=20 system.log_devices=1 system.disks=2 cost.io_access=1ms cost.log_force=5ms "
                   "restart.delay=10ms warmup=1s duration=20s workload.rows=1000 workload.hot_rows=0 "
                   "workload.write_fraction=1");
    const struct hotspots_queue *log = &result.hotspots->stations[HOTSPOTS_LOG],
                                *disks = &result.hotspots->stations[HOTSPOTS_DISK];
    assert_near(log->busy_ns / log->capacity_ns, runs_tps(&result) * 5e-3, .01);
    assert_true(log->limited && disks->limited && disks->capacity_ns == 2 * log->capacity_ns);
    run_result_free(&result);
}

/* Every algorithm names all its waits and the rows of its aborts. SQLite's aborts are about the whole database. */
static void waits_and_aborts_add_up_everywhere(void **state) {
    (void)state;
    SCOPED_TEXT(wrong);
    for (size_t i = 0; i < cc_registry_count; i++) {
        const char *name = cc_registry[i]->name;
        struct run_result result =
            asked(name, "system.terminals=12 system.cpus=4 cost.log_force=1ms restart.delay=2ms warmup=200ms "
                        "duration=2s workload.rows=40 workload.hot_rows=3 workload.write_fraction=0.5 "
                        "workload.accesses=4");
        assert_int_equal(result.status, RUN_OK);
        const struct hotspots *hotspots = result.hotspots;
        assert_true(hotspots_waited_ns(hotspots) == result.blocked_area_ns);

        double aborts = 0;
        for (int reason = 0; reason < REASON_COUNT; reason++) {
            aborts += (double)result.aborts_by_reason[reason];
        }
        double busy = (double)(result.aborts_by_reason[REASON_BUSY] + result.aborts_by_reason[REASON_BUSY_SNAPSHOT]);
        assert_true(hot_rows_weight(&hotspots->aborts) + (double)hotspots->aborts.elsewhere == aborts);
        if (hotspots->waited_ns[AWAITS_UNNAMED] > 0 || (double)hotspots->aborts.elsewhere != busy) {
            text_add(&wrong, "%s: %g ns and %lld aborts have no name\n", name, hotspots->waited_ns[AWAITS_UNNAMED],
                     (long long)hotspots->aborts.elsewhere);
        }
        run_result_free(&result);
    }
    assert_string_equal(text_string(&wrong), "");
}

/* The transaction is not woken between the two parts of its wait. */
static void a_wait_for_an_epoch_becomes_a_wait_for_a_row(void **state) {
    (void)state;
    struct run_result result = asked("calvin", HOT);
    const double *waited_ns = result.hotspots->waited_ns;
    assert_near(waited_ns[AWAITS_BATCH] / (double)result.commits, 5e6, 1e6); /* half an epoch */
    assert_true(waited_ns[AWAITS_ROW] > 10 * waited_ns[AWAITS_BATCH]);
    assert_int_equal(hot_rows_worst(&result.hotspots->locks)->key, 1);
    run_result_free(&result);
}

static enum cc_status prepare_without_names(struct cc *cc, struct txn *txn) {
    enum cc_status status = cc_find("silo")->prepare(cc, txn);
    txn->awaited = (struct awaited){0};
    return status;
}

static enum cc_status read_without_names(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                         enum patience patience, struct version **seen) {
    enum cc_status status = cc_find("silo")->read(cc, txn, row, intent, patience, seen);
    txn->awaited = (struct awaited){0};
    return status;
}

static void an_unnamed_wait_is_for_what_the_call_asks(void **state) {
    (void)state;
    struct cc_ops silent = *cc_find("silo");
    silent.prepare = prepare_without_names;
    silent.read = read_without_names;

    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, "silo", "hot_row") && spec_set(&spec, HOT, &error));
    spec.run.algorithm = &silent;
    spec.run.asks_hotspots = true;
    struct run_result result, named = asked("silo", HOT);
    run_simulate(&spec.run, &result);

    assert_memory_equal(result.hotspots->waited_ns, named.hotspots->waited_ns, sizeof named.hotspots->waited_ns);
    assert_memory_equal(result.time_ns, named.time_ns, sizeof named.time_ns);
    assert_true(result.hotspots->validations.elsewhere > 0);
    assert_int_equal(hot_rows_worst(&result.hotspots->locks)->key, 1);
    run_result_free(&result);
    run_result_free(&named);
    spec_close(&spec);
}

/* Beyond what the row carries the backlog grows until the run is given up; below it does not. */
static void a_backlog_ends_the_run(void **state) {
    (void)state;
    for (int i = 0; i < 2; i++) {
        struct spec spec;
        struct text error = {0};
        assert_true(spec_open(&spec, "2pl", "hot_row"));
        assert_true(spec_set(&spec,
                             i == 0 ? "system.arrival_rate=200/s warmup=1s duration=50s"
                                    : "system.arrival_rate=90/s warmup=1s duration=50s",
                             &error));
        spec.run.live_max = 500;
        struct run_result result;
        run_simulate(&spec.run, &result);
        assert_int_equal(result.status, i == 0 ? RUN_TOO_MANY_LIVE : RUN_OK);
        assert_true(i == 0 || (result.live_change > -200 && result.live_change < 200));
        run_result_free(&result);
        spec_close(&spec);
    }
}

TEST_GROUP(hotspots, cmocka_unit_test(few_rows_are_exact), cmocka_unit_test(many_rows_are_bounded),
           cmocka_unit_test(halves_add_up), cmocka_unit_test(the_hot_row_is_named),
           cmocka_unit_test(optimists_lose_attempts), cmocka_unit_test(stations_obey_the_utilization_law),
           cmocka_unit_test(waits_and_aborts_add_up_everywhere),
           cmocka_unit_test(a_wait_for_an_epoch_becomes_a_wait_for_a_row),
           cmocka_unit_test(an_unnamed_wait_is_for_what_the_call_asks), cmocka_unit_test(a_backlog_ends_the_run))
