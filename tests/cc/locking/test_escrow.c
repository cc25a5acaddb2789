/* test_escrow.c - which increments commute, and that the certifier accepts nothing else. */
#include <string.h>

#include "sim/core/kit/txn/increment.h"
#include "sim/experiments/run/runner_private.h"
#include "tests/support/runs.h"
#include "tests/support/script.h"
#include "tests/support/sections.h"

#define EXPECT(schedule, expected) script_expect("escrow", NULL, (schedule), (expected))
#define LOAD                       "system.terminals=16 cost.cpu_access=exp(1ms) duration=1s certify=yes "

static void only_increments_pass_each_other(void **state) {
    (void)state;
    EXPECT("w1(x,+=1) w2(x,+=2) c2 c1 r3(x) c3", "w1(x,+=1) w2(x,+=2) c2 c1 r3(x)=3 c3");
    EXPECT("w1(x,+=1) w2(x,+=2) a1 c2 r3(x) c3", "w1(x,+=1) w2(x,+=2) a1 c2 r3(x)=2 c3");
    EXPECT("w1(x,+=1) r2(x) c1 c2", "w1(x,+=1) r2(x)?1 c1 r2(x)!=1 c2");
    EXPECT("r1(x) w2(x,+=1) c1 c2", "r1(x)=0 w2(x,+=1)?1 c1 w2(x,+=1)! c2");
    EXPECT("w1(x,+=1) w2(x,5) c1 c2", "w1(x,+=1) w2(x,5)?1 c1 w2(x,5)!=1 c2");
    EXPECT("w1(x,+=1) w2(x,+=1):nowait c1 c2", "w1(x,+=1) w2(x,+=1):nowait#nowait c1 c2");
    EXPECT("w1(9,+=1) w2(9,+=1) c1 c2", "w1(9,+=1)=- w2(9,+=1)?1 c1 w2(9,+=1)!=- c2");
}

static void a_later_statement_gets_the_exact_value(void **state) {
    (void)state;
    EXPECT("w1(x,+=1) w2(x,+=2) r1(x) c2 c1", "w1(x,+=1) w2(x,+=2) r1(x)?2 c2 r1(x)!=3 c1");
    EXPECT("w1(x,+=1) w2(x,+=2) c2 w1(x,7) c1 r3(x) c3", "w1(x,+=1) w2(x,+=2) c2 w1(x,7)=3 c1 r3(x)=7 c3");
    EXPECT("w1(x,+=1) w2(x,+=2) c2 w1(x,+=4) c1 r3(x) c3", "w1(x,+=1) w2(x,+=2) c2 w1(x,+=4)=3 c1 r3(x)=7 c3");
}

static void all_bounds_hold_in_the_worst_case(void **state) {
    (void)state;
    EXPECT("w1(x,+=-1,if>-2) w2(x,+=-1,if>-2) c2 c1", "w1(x,+=-1,if>-2) w2(x,+=-1,if>-2) c2 c1");
    EXPECT("w1(x,+=1,if<2) w2(x,+=1,if<2) c2 c1", "w1(x,+=1,if<2) w2(x,+=1,if<2) c2 c1");
    EXPECT("w1(x,+=-1) w2(x,+=-1,if>=0) c1 c2", "w1(x,+=-1) w2(x,+=-1,if>=0)?1 c1 w2(x,+=-1,if>=0)!=- c2");
    EXPECT("w1(x,+=-1) w2(x,+=-1,if>=0) a1 c2", "w1(x,+=-1) w2(x,+=-1,if>=0)?1 a1 w2(x,+=-1,if>=0)!=0 c2");
    EXPECT("w1(x,+=1) w2(x,+=1,if<1) c1 c2", "w1(x,+=1) w2(x,+=1,if<1)?1 c1 w2(x,+=1,if<1)!=- c2");
    EXPECT("w1(x,+=5) w2(x,+=-1,if>0) c1 c2", "w1(x,+=5) w2(x,+=-1,if>0)?1 c1 w2(x,+=-1,if>0)!=5 c2");

    /* The last increment has no bound, but could break that of a running one. */
    EXPECT("w1(x,+=0) w2(x,+=1,if<5) w3(x,+=0) w4(x,+=5) c1 c2 c3 c4",
           "w1(x,+=0) w2(x,+=1,if<5) w3(x,+=0) w4(x,+=5)?1,2,3 c1 c2 c3 w4(x,+=5)!=1 c4");
}

/* The second scan makes the key a bound, so the waiting insert no longer enters the gap of the first scan. */
static void an_insert_that_stops_waiting_leaves_the_queue(void **state) {
    (void)state;
    EXPECT(
        "i1(9,1) d1(9) r2(10..20) r4(10..20) i1(9,2) r3(8..9) c4 r1(x) c1 c2 c3",
        "i1(9,1)=0 d1(9)=1 r2(10..20)=- r4(10..20)=- i1(9,2)?2,4 r3(8..9)?1 c4 i1(9,2)!=0 r1(x)=0 c1 r3(8..9)!=9:2 c2 c3");
}

/* ---- Runs ---- */

static struct run_result run_mix(const struct cc_ops *algorithm, const char *types) {
    SCOPED_TEXT(text);
    text_add(&text, "[table stock]\nrows = 2\nvalue = 40\n[transaction first]\nsteps = %s\n", types);

    struct spec spec;
    spec_init(&spec, algorithm, workload_find("mix"));
    sections_compile(spec.run.workload, spec.workload_options, text_string(&text));
    assert_true(spec_set(&spec, LOAD, &text));

    struct run_result result;
    run_simulate(&spec.run, &result);
    assert_int_equal(result.status, RUN_OK);
    spec.run.workload->config.discard(spec.workload_options);
    spec_close(&spec);
    return result;
}

/* Orders with different bounds take from one stock, deliveries add to it, and a few of these read it back. */
static const char stock[] = "w(stock 1, -=1, if>=20) think(5ms)\nweight = 4\n"
                            "[transaction wholesale]\nweight = 2\nsteps = w(stock 1, -=10, if>=10) think(2ms)\n"
                            "[transaction delivery]\nweight = 3\nsteps = w(stock 1, +=8) think(3ms)\n"
                            "[transaction receipt]\nweight = 0.1\nsteps = w(stock 1, +=1) think(3ms) r(stock 1)";

static void mixes_commute_where_they_can(void **state) {
    (void)state;
    static const struct {
        const char *steps;
        bool commutes;
    } cases[] = {
        {stock, true},
        {"w(stock 1, +=1) p(s) w(stock 1, 0) f(s)", true},
        {"w(stock 1, +=1) q(stock v>50)", true},
        {"w(stock 1, +=1) then w(stock 1, -=1)", true},
        {"p(s) w(stock 1, +=1) f(s)", false},
        {"r(stock 1) w(stock 1, +=1)", false},
        {"w(stock 1, +=1) w(stock 2, sum)", false},
        {"w(stock 1, +=1, if!=7)", false},
        {"w(stock 1, 5, if>=1)", false},
        {"w(stock 1, @2+1)", false},
        {"w(stock id>=1, +=1)", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_mix(cc_find("escrow"), cases[i].steps);
        if (result.has_commuted != cases[i].commutes || result.promise_broken || result.commits == 0) {
            fail_msg("%s: commuted %d. %s", cases[i].steps, result.has_commuted, text_string(&result.witness));
        }
        run_result_free(&result);
    }
}

static enum cc_status careless_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                     enum patience patience, struct version **base) {
    (void)txn;
    (void)change;
    (void)patience;
    *base = row->own != NULL ? row->own : store_committed(cc->store, row->table, row->key, row->record);
    return CC_OK;
}

static enum cc_status careless_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                    enum patience patience, struct version **seen) {
    (void)intent;
    (void)careless_claim(cc, txn, row, PUT_UPDATE, patience, seen);
    struct increment increment;
    if (increment_of_statement(cc, txn, &increment)) {
        increment_begin(cc, txn, row, increment, *seen);
    }
    return CC_OK;
}

/* This algorithm lets every increment commute, and protects nothing. */
static void the_certifier_excuses_only_true_increments(void **state) {
    (void)state;
    static const struct cc_ops careless = {.name = "careless",
                                           .levels = 1u << LEVEL_SER,
                                           .level = LEVEL_SER,
                                           .flags = CC_PRIVATE_WRITES | CC_INCREMENTS,
                                           .read = careless_read,
                                           .claim = careless_claim,
                                           .commit = increment_publish,
                                           .abort = increment_free_all};
    static const struct {
        const char *steps;
        bool is_caught;
    } cases[] = {
        {"w(stock 1, +=1) w(stock 2, -=1)", false},
        {"w(stock 1, +=1, if>=40)", false},
        {"w(stock 1, -=1, if>=1)", true},
        {"w(stock 1, +=1, if<90)", true},
        {"w(stock 1, +=1) r(stock 1)", true},
        {"w(stock 1, +=1) q(stock v<0)", true},
        {"w(stock 1, +=1) w(stock 2, @1)", true},
        {"w(stock 1, +=1) w(stock 1, +=1)", true},
        {"r(stock 1) w(stock 1, +=1)", true},
        {"p(s) w(stock 1, +=1)", true},
        {"w(stock 1, +=1)\n[transaction remove]\nsteps = d(stock 1)", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = run_mix(&careless, cases[i].steps);
        if (result.promise_broken != cases[i].is_caught) {
            fail_msg("%s: caught %d", cases[i].steps, result.promise_broken);
        }
        run_result_free(&result);
    }
}

static void an_unmarked_workload_keeps_its_values(void **state) {
    (void)state;
    struct workload_ops unmarked = workload_script;
    unmarked.requests.marks_returning = false;

    struct script script;
    script_open(&script, "escrow", NULL, "w1(x,+=1) w2(x,+=2) c1 c2");
    script.spec.workload = &unmarked;
    assert_string_equal(script_run(&script), "w1(x,+=1)=0 w2(x,+=2)?1 c1 w2(x,+=2)!=1 c2");
    script_close(&script);
}

static void a_run_without_commuting_gets_a_note(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *workload, *settings, *note;
    } cases[] = {
        {"2pl", "hot_row", LOAD, NULL},
        {"escrow", "hot_row", LOAD, "no increment commuted. Add to the row in one statement"},
        {"escrow", "seats", LOAD, "none can in the workload seats"},
        {"escrow", "hot_row", LOAD "workload.hot_access=increment", NULL},
        {"escrow", "bank", LOAD "workload.access=increment", NULL},
        {"escrow", "tpcc", LOAD "workload.access=returning", NULL},
        {"escrow", "smallbank", LOAD, NULL},
        {"escrow", "report", LOAD, NULL},
        {"escrow", "ycsb", LOAD, NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(outcome);
        struct spec spec;
        assert_true(spec_open(&spec, cases[i].algorithm, cases[i].workload));
        assert_true(spec_set(&spec, cases[i].settings, &outcome));

        struct run_result result;
        run_simulate(&spec.run, &result);
        assert_false(result.promise_broken || result.audit == RUN_AUDIT_BROKEN);
        struct point point = {.spec = spec.run, .workload_options = spec.workload_options};
        runner_add_outcome(&point, &result, /* histograms */ false, &outcome);
        if (cases[i].note == NULL) {
            assert_null(strstr(text_string(&outcome), "commuted"));
        } else {
            assert_non_null(strstr(text_string(&outcome), cases[i].note));
        }
        run_result_free(&result);
        spec_close(&spec);
    }
}

static void a_hot_row_reaches_the_limit_of_the_cpus(void **state) {
    (void)state;
    struct run_result result = run_of("escrow", "hot_row",
                                      "system.terminals=64 system.cpus=4 cost.cpu_access=exp(1ms) workload.accesses=8 "
                                      "workload.hot_access=increment warmup=1s duration=20s");
    runs_assert_within(runs_tps(&result), 4 / 0.008, 0.02, "throughput");
    assert_int_equal(result.waits, 0);
    run_result_free(&result);
}

TEST_GROUP(escrow, cmocka_unit_test(an_insert_that_stops_waiting_leaves_the_queue),
           cmocka_unit_test(only_increments_pass_each_other), cmocka_unit_test(a_later_statement_gets_the_exact_value),
           cmocka_unit_test(all_bounds_hold_in_the_worst_case), cmocka_unit_test(mixes_commute_where_they_can),
           cmocka_unit_test(the_certifier_excuses_only_true_increments),
           cmocka_unit_test(an_unmarked_workload_keeps_its_values),
           cmocka_unit_test(a_run_without_commuting_gets_a_note),
           cmocka_unit_test(a_hot_row_reaches_the_limit_of_the_cpus))
