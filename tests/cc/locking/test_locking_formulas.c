/* The locking formulas: uniform access, exclusive locks, k a transaction, N transactions always active, D rows, equal
 * steps, unlimited CPUs. Each constant below is a closed form that holds for light contention, or a property of the
 * thrashing point (Tay, Goodman, Suri 1985; Thomasian 1991). */
#include <stdio.h>
#include <string.h>

#include "tests/support/runs.h"

static struct run_result uniform(int terminals, int accesses, int rows, const char *more) {
    return run_of("2pl", "hot_row",
                  "system.terminals=%d workload.accesses=%d workload.rows=%d workload.hot_rows=0 "
                  "workload.write_fraction=1 cost.cpu_access=exp(50ms) warmup=100s %s",
                  terminals, accesses, rows, more);
}

/* A request meets a held row with probability (N-1) (k+1)/(2D) on average, k times a transaction. k^2 N/D <= .7 */
static void blocks_per_transaction(void **state) {
    (void)state;
    static const struct {
        int n, k, d;
    } cases[] = {{10, 8, 2000}, {20, 8, 2000}, {20, 4, 1000}, {40, 10, 6000}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        double n = cases[i].n, k = cases[i].k, d = cases[i].d;
        struct run_result result = uniform(cases[i].n, cases[i].k, cases[i].d, "duration=1500s");
        char what[64];
        snprintf(what, sizeof what, "blocks, N=%g k=%g D=%g", n, k, d);
        runs_assert_within((double)result.waits / (double)result.commits, (n - 1) * k * (k + 1) / (2 * d), .05, what);
        run_result_free(&result);
    }
}

/* Cycles of two: (N-1) k^4 / (12 D^2) to leading order in k; Gray's constant of 1/4 is about three times too high.
 * k^2 N/D <= .5, and k >= 8, because the terms left out are of order 1/k. */
static void deadlocks_per_transaction(void **state) {
    (void)state;
    static const struct {
        int n, k, d;
    } cases[] = {{10, 8, 1400}, {8, 10, 1700}, {5, 16, 4000}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        double n = cases[i].n, k = cases[i].k, d = cases[i].d;
        struct run_result result = uniform(cases[i].n, cases[i].k, cases[i].d, "duration=40000s");
        char what[64];
        snprintf(what, sizeof what, "deadlocks, N=%g k=%g D=%g", n, k, d);
        runs_assert_within(runs_aborts(&result) / (double)result.commits, (n - 1) * k * k * k * k / (12 * d * d), .10,
                           what);
        run_result_free(&result);
    }
}

/* k = 8, D = 2000: the peak lies where k^2 N/D is between 1.2 and 1.6, with .33 to .46 of the transactions blocked. The
 * throughputs are those of an independent simulation of the same model, whose victim rule is not known: 5%. */
static void thrashing(void **state) {
    (void)state;
    static const struct {
        int n;
        double tps;
    } cases[] = {{10, 23.4}, {20, 43.0}, {30, 58.0}, {40, 66.9}, {45, 68.2}, {50, 67.9}, {60, 60.7}, {80, 42.6}};
    double best_tps = 0, best_load = 0, best_blocked = 0;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct run_result result = uniform(cases[i].n, 8, 2000, "duration=1500s");
        double tps = runs_tps(&result), n = cases[i].n;
        char what[64];
        snprintf(what, sizeof what, "thrashing, N=%g", n);
        runs_assert_within(tps, cases[i].tps, .05, what);
        if (tps > best_tps) {
            best_tps = tps;
            best_load = 64 * n / 2000;
            best_blocked = result.blocked_area_ns / 1e9 / result.sim_seconds / n;
        }
        run_result_free(&result);
    }
    assert_true(best_load >= 1.2 && best_load <= 1.6);
    assert_true(best_blocked >= .33 && best_blocked <= .46);
}

/* One hot row, one access a, then a log force f: the row is held a + f by 2pl and 2pl-strict; by 2pl-basic a, but the
 * commits, each after the one whose row it overwrote, are f apart: one per max(a, f). */
static void early_release(void **state) {
    (void)state;
    static const struct {
        const char *algorithm;
        double access_ms, force_ms, tps;
    } cases[] = {{"2pl", 3, 1, 250},
                 {"2pl-strict", 3, 1, 250},
                 {"2pl-basic", 3, 1, 1000.0 / 3},
                 {"2pl-basic", 1, 4, 250},
                 {"2pl-basic recoverable", 1, 4, 1000}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        bool waits = strchr(cases[i].algorithm, ' ') == NULL;
        struct run_result result =
            run_of(waits ? cases[i].algorithm : "2pl-basic", "hot_row",
                   "system.terminals=16 workload.accesses=1 cost.cpu_access=%gms "
                   "cost.log_force=%gms warmup=1s duration=20s %s",
                   cases[i].access_ms, cases[i].force_ms, waits ? "" : "algorithm.recoverable=no");
        runs_assert_within(runs_tps(&result), cases[i].tps, .005, cases[i].algorithm);
        run_result_free(&result);
    }
}

TEST_GROUP(locking_formulas, cmocka_unit_test(early_release), cmocka_unit_test(blocks_per_transaction),
           cmocka_unit_test(deadlocks_per_transaction), cmocka_unit_test(thrashing))
