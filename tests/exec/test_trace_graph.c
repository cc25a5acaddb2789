/* test_trace_graph.c - the graph of a deadlock, and the attempts that outlast a trace. */
#include "sim/core/exec/measure/trace.h"
#include "tests/support/loaded_point.h"
#include "tests/support/script.h"

#define MS INT64_C(1000000)

static void the_graph_has_each_wait_once(void **state) {
    (void)state;
    static const struct {
        int64_t at_ms;
        size_t edges;
    } cases[] = {{2, 0}, {4, 2}, {5, 3} /* T2 closes the cycle, and aborts at once */, {6, 1}};
    static const struct {
        uint64_t blocker;
        int64_t key;
    } waits[] = {[1] = {2, 2}, [2] = {1, 1}, [3] = {1, 3}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct script script;
        struct trace trace = {.at_ns = cases[i].at_ms * MS, .spans_max = 1000};
        script_open(&script, "2pl", NULL, "w1(x,1) w1(z,1) w2(y,2) w3(z,3) w1(y,1) w2(x,2) +2 c1 c3");
        script.spec.trace = &trace;
        script_run(&script);
        assert_int_equal(trace.deadlock_ns, 5 * MS);
        assert_int_equal(trace.edges.count, cases[i].edges);

        bool has_edge[4] = {0};
        for (size_t k = 0; k < trace.edges.count; k++) {
            const struct trace_edge *edge = &trace.edges.items[k];
            assert_false(has_edge[edge->from.terminal]);
            has_edge[edge->from.terminal] = true;
            assert_int_equal(edge->to.terminal, waits[edge->from.terminal].blocker);
            assert_int_equal(edge->key, waits[edge->from.terminal].key);
        }
        trace_free(&trace);
        script_close(&script);
    }
}

/* Returns whether following the first wait of each transaction leads from `terminal` back to it. */
static bool is_deadlocked(const struct trace *trace, uint64_t terminal) {
    uint64_t at = terminal;
    for (size_t step = 0; step < trace->edges.count; step++) {
        for (size_t i = 0; i < trace->edges.count; i++) {
            if (trace->edges.items[i].from.terminal == at) {
                at = trace->edges.items[i].to.terminal;
                if (at == terminal) {
                    return true;
                }
                break;
            }
        }
    }
    return false;
}

/* The first waiter starts the search after 20 ms, so the detector's cycle passes it even if it is a bystander. */
static void a_deadlock_has_only_the_members_that_it_needs(void **state) {
    (void)state;
    static const struct {
        const char *schedule, *members;
        int64_t first_wait_ms;
    } cases[] = {
        {"w1(1,1) w2(2,1) w1(2,1) w2(1,1)", "12", 2},
        {"w1(1,1) w2(2,1) w3(3,1) w1(2,1) w2(3,1) w3(1,1)", "123", 3},
        {"w1(1,1) w2(2,1) w3(3,1) w4(4,1) w1(2,1) w2(3,1) w3(4,1) w4(1,1)", "1234", 4},
        {"w1(1,1) w2(2,1) w3(1,1) w1(2,1) w2(1,1)", "12", 2},
        {"w1(1,1) w2(2,1) w3(1,1) w4(1,1) w1(2,1) w2(1,1)", "12", 2},
        {"w1(1,1) w2(2,1) w3(3,1) w4(1,1) w1(2,1) w2(3,1) w3(1,1)", "123", 3},
        {"w1(1,1) w2(2,1) w3(3,1) w4(4,1) w5(1,1) w1(2,1) w2(3,1) w3(4,1) w4(1,1)", "1234", 4},
        /* T3 only queues, but T2 could share the row with T1 without it. */
        {"r1(1) w2(2,1) w3(1,1) w1(2,1) r2(1)", "123", 2},
        /* T2 waits for the readers T1 and T3. The way back through T3 and T4 is a detour. */
        {"r1(1) r3(1) w1(3,1) w2(2,1) w4(4,1) w3(4,1) w4(3,1) w1(2,1) w2(1,1)", "12", 5},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct script script;
        struct trace trace = {.at_ns = (cases[i].first_wait_ms + 20) * MS, .spans_max = 1000};
        script_open(&script, "2pl", "detect=after(20ms)", cases[i].schedule);
        script.spec.trace = &trace;
        script_run(&script);
        assert_int_equal(trace.deadlock_ns, trace.at_ns);

        SCOPED_TEXT(members);
        for (int terminal = 1; terminal <= 5; terminal++) {
            if (is_deadlocked(&trace, (uint64_t)terminal)) {
                text_add(&members, "%d", terminal);
            }
        }
        assert_string_equal(text_string(&members), cases[i].members);
        trace_free(&trace);
        script_close(&script);
    }
}

/* Both clients update one row. Each holds it for 10 ms, and then flushes for 50 ms. */
static void a_trace_of_sql_names_the_row_the_flush_and_the_later_ends(void **state) {
    (void)state;
    struct loaded_point loaded;
    loaded_point_open(
        &loaded,
        "defaults = none\n[experiment]\nalgorithm = mariadb\nwarmup = 0\nduration = 30ms\n[workload]\nname = sql\n"
        "[system]\nterminals = 2\n[cost]\ncpu_access = 1us\nround_trip = 10us\nlog_force = 50ms\n[sql]\n"
        "CREATE TABLE stock (id int PRIMARY KEY, n int); INSERT INTO stock VALUES (1, 0);\n"
        "-- transaction add\nBEGIN; UPDATE stock SET n = n + 1 WHERE id = 1;\n\\sleep 10 ms\nCOMMIT;\n");
    struct trace trace = {.at_ns = 5 * MS, .spans_max = 1000, .runs_on = true};
    struct run_result result;
    loaded.point.spec.trace = &trace;
    run_simulate(&loaded.point.spec, &result);

    assert_int_equal(trace.edges.count, 1);
    assert_non_null(trace.edges.items[0].table);
    assert_contains(trace.edges.items[0].table, "stock");
    assert_int_equal(trace.spans.items[trace.spans.count - 1].what, TRACE_LOG);
    assert_int_equal(trace.later_ends.count, 2);
    assert_int_equal(trace.later_ends.items[0].to_ns / MS, 60);
    trace_free(&trace);
    run_result_free(&result);
    loaded_point_close(&loaded);
}

TEST_GROUP(trace_graph, cmocka_unit_test(the_graph_has_each_wait_once),
           cmocka_unit_test(a_deadlock_has_only_the_members_that_it_needs),
           cmocka_unit_test(a_trace_of_sql_names_the_row_the_flush_and_the_later_ends))
