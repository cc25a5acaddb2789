/* test_trace.c - a traced run is the same run, and its spans add up to what the run counted: in random worlds, under
 * every algorithm. */
#include <string.h>

#include "sim/core/exec/measure/trace.h"
#include "tests/support/runs.h"
#include "tests/support/selection.h"
#include "tests/support/wild.h"

enum { SEEDS = 4, SPANS_MAX = 2000000 };

static struct run_result run_traced(const struct cc_ops *ops, uint64_t seed, struct trace *trace) {
    struct wild_world world;
    struct run_result result;
    wild_world_draw(&world, ops, seed, NULL);
    world.spec.trace = trace;
    wild_world_run(&world, &result);
    wild_world_free(&world);
    return result;
}

/* A lane's spans follow each other; a terminal is always somewhere. */
static void check_lanes(const struct trace *trace, bool is_closed) {
    int64_t *ends_ns = mem_new(trace->lanes + 1, sizeof *ends_ns);
    for (uint32_t lane = 0; lane <= trace->lanes; lane++) {
        ends_ns[lane] = trace->from_ns;
    }
    for (size_t i = 0; i < trace->spans.count; i++) {
        const struct trace_span *span = &trace->spans.items[i];
        if (span->who.is_branch || span->what == TRACE_MESSAGE) {
            continue;
        }
        int64_t *end_ns = &ends_ns[span->who.lane];
        bool is_mark = span->what >= TRACE_COMMIT;
        assert_true(is_mark ? span->from_ns == span->to_ns : span->from_ns < span->to_ns);
        assert_true(is_closed ? span->from_ns == *end_ns : span->from_ns >= *end_ns);
        assert_true(span->to_ns <= trace->to_ns);
        *end_ns = span->to_ns;
    }
    for (uint32_t lane = 1; is_closed && lane <= trace->lanes; lane++) {
        assert_true(ends_ns[lane] == trace->to_ns ||
                    (trace->sites.count > 0 && trace->owners.items[lane - 1].is_branch));
    }
    mem_free(ends_ns);
}

static uint64_t marks(const struct trace *trace, enum trace_what what) {
    uint64_t count = 0;
    for (size_t i = 0; i < trace->spans.count; i++) {
        count += trace->spans.items[i].what == what;
    }
    return count;
}

static double length_ns(const struct trace *trace, enum trace_what what) {
    double sum_ns = 0;
    for (size_t i = 0; i < trace->spans.count; i++) {
        const struct trace_span *span = &trace->spans.items[i];
        sum_ns += span->what == what ? (double)(span->to_ns - span->from_ns) : 0;
    }
    return sum_ns;
}

static void check_sums(const struct trace *trace, const struct run_result *result) {
    uint64_t aborts = 0;
    for (int reason = 0; reason < REASON_COUNT; reason++) {
        aborts += result->aborts_by_reason[reason];
    }
    assert_true(marks(trace, TRACE_COMMIT) == result->commits);
    assert_true(marks(trace, TRACE_ROLLBACK) == result->rollbacks);
    assert_true(marks(trace, TRACE_ABORT) == aborts);
    double waited_ns = length_ns(trace, TRACE_WAIT); /* two branches of a transaction may wait at once */
    assert_true(result->sites.several ? waited_ns >= result->blocked_area_ns : waited_ns == result->blocked_area_ns);
}

static void a_traced_run_is_the_same_run(void **state) {
    (void)state;
    uint64_t waits = 0;
    SELECTION_EACH (i) {
        for (uint64_t seed = 1; seed <= SEEDS; seed++) {
            struct trace trace = {.at_ns = -1, .spans_max = SPANS_MAX};
            struct run_result plain = run_traced(cc_registry[i], seed, NULL);
            struct run_result traced = run_traced(cc_registry[i], seed, &trace);
            assert_int_equal(plain.status, traced.status);
            assert_true(plain.digest == traced.digest && plain.events == traced.events);
            if (traced.status == RUN_OK) {
                check_lanes(&trace, traced.terminals > 0);
                check_sums(&trace, &traced);
            }
            waits += marks(&trace, TRACE_WAIT);
            trace_free(&trace);
            run_result_free(&plain);
            run_result_free(&traced);
        }
    }
    assert_true(selection_is_partial() || waits > 1000);
}

/* Each message between sites is one arrow, and a lane has the branches of one terminal at one site. */
static void check_branches(const struct trace *trace, const struct run_result *result) {
    uint64_t messages = 0;
    for (size_t i = 0; i < trace->spans.count; i++) {
        const struct trace_span *span = &trace->spans.items[i];
        messages += span->message != NULL && trace->names.items[span->first].site != span->who.site;
        const struct trace_name *owner = &trace->owners.items[span->who.lane - 1];
        assert_true(owner->is_branch == span->who.is_branch && owner->terminal == span->who.terminal);
        assert_true(!owner->is_branch || owner->site == span->who.site);
    }
    assert_true(messages > 100);
    assert_int_equal(messages, result->sites.messages);
}

static void trace_three_sites(const char *algorithm, const char *load) {
    struct spec spec;
    struct text error = {0};
    struct run_result plain, traced;
    struct trace trace = {.at_ns = 500000000, .spans_max = SPANS_MAX};
    assert_true(spec_open(&spec, algorithm, "bank") && spec_set(&spec, load, &error));
    assert_true(spec_set(
        &spec,
        "sites.count=3 sites.round_trip=exp(4ms) sites.replicas=3 system.cpus=1 system.log_devices=1 "
        "system.log_group=yes cost.cpu_access=exp(1ms) cost.cpu_abort=1ms cost.log_force=2ms restart.delay=adaptive workload.rows=20 warmup=100ms",
        &error));
    run_simulate(&spec.run, &plain);
    spec.run.trace = &trace;
    spec.run.asks_hotspots = true;
    run_simulate(&spec.run, &traced);
    assert_true(traced.status == RUN_OK && plain.digest == traced.digest && plain.events == traced.events);
    check_lanes(&trace, traced.terminals > 0);
    check_sums(&trace, &traced);
    check_branches(&trace, &traced);
    trace_free(&trace);
    run_result_free(&plain);
    run_result_free(&traced);
    spec_close(&spec);
}

static void a_trace_has_all_branches_and_messages(void **state) {
    (void)state;
    SELECTION_EACH (i) {
        if ((cc_registry[i]->flags & CC_SITES) != 0) {
            trace_three_sites(cc_registry[i]->name, "system.terminals=8");
            trace_three_sites(cc_registry[i]->name, "system.arrival_rate=100/s");
        }
    }
}

TEST_GROUP(trace, cmocka_unit_test(a_trace_has_all_branches_and_messages),
           cmocka_unit_test(a_traced_run_is_the_same_run))
