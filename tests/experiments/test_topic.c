/* test_topic.c - the names of the included experiments, and their topics in `ccsim list experiments`. */
#include <stdlib.h>
#include <string.h>

#include "sim/cli/manual/manual.h"
#include "sim/cli/shipped.h"
#include "sim/cli/topic.h"
#include "sim/core/base/text/spelling.h"
#include "sim/experiments/config/catalog.h"
#include "tests/support/harness.h"

static struct shipped_list included_experiments(void) {
    setenv("CCSIM_CONFIGS", "configs", 1);
    struct shipped_list list = shipped_list(SHIPPED_EXPERIMENT);
    unsetenv("CCSIM_CONFIGS");
    assert_true(list.count > 0);
    return list;
}

/* `ccsim run NAME` would run the workload, so the experiment could not be run by its name. */
static void no_experiment_has_the_name_of_a_workload(void **state) {
    (void)state;
    struct shipped_list list = included_experiments();
    for (size_t i = 0; i < list.count; i++) {
        for (size_t k = 0; k < workload_registry_count; k++) {
            if (spelling_same_name(list.items[i].name, workload_registry[k]->name)) {
                fail_msg("%s has the name of a workload", list.items[i].path);
            }
        }
    }
    shipped_list_free(&list);
}

static size_t count_topics_of(const char *experiment) {
    size_t count = 0;
    for (size_t i = 0; i < topic_count; i++) {
        for (const char *const *name = topics[i].experiments; *name != NULL; name++) {
            if (strcmp(*name, experiment) == 0) {
                count++;
            }
        }
    }
    return count;
}

static void each_experiment_has_one_topic(void **state) {
    (void)state;
    struct shipped_list list = included_experiments();
    for (size_t i = 0; i < list.count; i++) {
        size_t count = count_topics_of(list.items[i].name);
        if (!list.items[i].is_lesson && count != 1) {
            fail_msg("%s has %zu topics", list.items[i].path, count);
        }
    }
    shipped_list_free(&list);
}

TEST_GROUP(topic, cmocka_unit_test(no_experiment_has_the_name_of_a_workload),
           cmocka_unit_test(each_experiment_has_one_topic))
