/* test_topic.c - which included experiments the list shows, and which lead to --workload. */
#include "sim/cli/topic.h"
#include "tests/support/harness.h"

static void only_repetitions_of_a_workload_are_hidden(void **state) {
    (void)state;
    static const char *const hidden[] = {"hot_row",         "bank",         "workload_any",
                                         "lecture_hot_row", "lecture_bank", "lecture_job_queue"};
    for (size_t i = 0; i < sizeof hidden / sizeof hidden[0]; i++) {
        assert_true(topic_hides(hidden[i]));
    }
    for (size_t i = 0; i < topic_count; i++) {
        for (const char *const *name = topics[i].experiments; *name != NULL; name++) {
            assert_false(topic_hides(*name));
        }
    }
}

static void the_demo_has_three_workloads(void **state) {
    (void)state;
    assert_true(topic_is_demo_workload("hot_row"));
    assert_true(topic_is_demo_workload("bank"));
    assert_true(topic_is_demo_workload("job_queue"));
    assert_false(topic_is_demo_workload("tpcc"));
    assert_false(topic_is_demo_workload("workload_bank"));
}

TEST_GROUP(topic, cmocka_unit_test(only_repetitions_of_a_workload_are_hidden),
           cmocka_unit_test(the_demo_has_three_workloads))
