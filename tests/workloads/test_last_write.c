/* test_last_write.c - compares the answers of workload_ops.future.writes_again with what the programs do afterwards. */
#include "sim/core/cc/cc.h"
#include "tests/support/runs.h"
#include "tests/support/sections.h"

/* Second writes that were announced, that were not announced, and that were announced but did not come. */
static struct answers {
    uint64_t right, unannounced, missing;
} answers;

static void ask(struct cc *cc, struct txn *txn, bool failed) {
    (void)failed;
    for (size_t i = txn->writes.count; i-- > 0 && txn->writes.items[i].statement == txn->statement;) {
        const struct write *write = &txn->writes.items[i];
        struct row *row = &txn->rows.items[write->row];
        answers.right += write->before != NULL && row->note;
        answers.unannounced += write->before != NULL && !row->note;
        row->note = cc->harness->writes_again(cc->harness->world, txn, row);
    }
}

static enum cc_status count_missing(struct cc *cc, struct txn *txn) {
    (void)cc;
    for (size_t i = 0; i < txn->rows.count; i++) {
        answers.missing += txn->rows.items[i].note;
    }
    return CC_OK;
}

/* `mix` is NULL, or the sections of a mix. Returns whether some row was written twice. */
static bool expect_exact(const char *workload, const char *settings, const char *mix) {
    struct spec spec;
    struct text error = {0};
    assert_true(spec_open(&spec, "none", workload));
    assert_true(spec_set(&spec, "system.terminals=4 system.think_time=1ms warmup=0s duration=1s", &error));
    assert_true(spec_set(&spec, settings, &error));
    if (mix != NULL) {
        sections_compile(spec.run.workload, spec.workload_options, mix);
    }
    struct cc_ops asking = *spec.run.algorithm;
    asking.statement_end = ask;
    asking.prepare = count_missing;
    asking.ignores_versions = false;
    spec.run.algorithm = &asking;
    answers = (struct answers){0};
    struct run_result result;
    run_simulate(&spec.run, &result);
    assert_int_equal(result.status, RUN_OK);
    if (answers.unannounced + answers.missing > 0) {
        fail_msg("%s %s: %d unannounced, %d missing", workload, mix != NULL ? mix : settings, (int)answers.unannounced,
                 (int)answers.missing);
    }
    if (mix != NULL) {
        spec.run.workload->config.discard(spec.workload_options);
    }
    run_result_free(&result);
    spec_close(&spec);
    return answers.right > 0;
}

/* The answers of `wild` are inexact on purpose. */
static void the_built_in_workloads_know_their_last_writes(void **state) {
    (void)state;
    for (size_t i = 0; i < workload_standalone_count; i++) {
        if (workload_registry[i] != workload_find("wild")) {
            expect_exact(workload_registry[i]->name, "", NULL);
        }
    }
    assert_true(expect_exact("ycsb", "workload.rows=20 workload.distinct=no", NULL));
    assert_true(expect_exact("tpcc", "workload.scale=1% system.terminals=1 duration=5s", NULL));
    assert_true(expect_exact("job_queue", "workload.claim=update_returning", NULL));
    assert_true(expect_exact("job_queue", "workload.claim=optimistic", NULL));
}

#define MIX(steps)          \
    expect_exact("mix", "", \
                 "[table t]\nrows = 6\n[transaction p]\nlet a = uniform(t)\nlet c[3] = uniform(t)\nsteps = " steps)

static void a_mix_follows_its_loops_and_branches(void **state) {
    (void)state;
    assert_true(MIX("w(t a, +=1) each c (w(t c, +=1))"));
    assert_true(MIX("each c (w(t c, +=1) w(t a, +=1)) r(t a)"));
    assert_true(MIX("w(t a, +=1) if(a<1) rollback w(t id<=3, +=1)"));
    assert_false(MIX("if(a<3) (w(t a, +=1)) else (w(t a, +=2))"));
    assert_false(MIX("w(t a, +=1) else (i(t a, 1))"));
    assert_false(MIX("w(t a, +=1) then w(t a, +=1)"));
}

TEST_GROUP(last_write, cmocka_unit_test(the_built_in_workloads_know_their_last_writes),
           cmocka_unit_test(a_mix_follows_its_loops_and_branches))
