/* test_plot_choice.c - which axes `ccsim plot --kind map` chooses. */
#include "sim/experiments/figure/plot_choice.h"
#include "tests/support/made_up.h"
#include "tests/support/phrases.h"

#define TWO_AXES "system.terminals=1,2,3;system.cpus=1,2"

static void a_map_takes_the_varied_settings_that_the_user_leaves_open(void **state) {
    (void)state;
    static const struct {
        const char *rule, *settings, *key, *value;
        struct phrases phrases;
    } cases[] = {
        {"both are open", TWO_AXES, "title", "Map", HAS("=system.terminals", "=system.cpus", "group=algorithm")},
        {"x is the CPUs", TWO_AXES, "x", "cpus", HAS("y=system.terminals"), LACKS("x=system")},
        {"x is the clients", TWO_AXES, "x", "clients", HAS("y=system.cpus"), LACKS("x=system")},
        {"y is given", TWO_AXES, "y", "cpus", HAS("y=cpus"), LACKS("y=system")},
        {"one axis", "system.cpus=1,2", "title", "Map", HAS("needs two varied settings")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment *experiment = made_up_experiment(cases[i].settings);
        struct plot_key keys[] = {{"kind", "map", ""}, {cases[i].key, cases[i].value, ""}};
        struct plot_request request = {.keys = keys, .key_count = 2};
        struct plot plot = {.request = &request, .analysis.experiment = experiment};
        char name[] = "f", y[] = "throughput_tps";

        SCOPED_TEXT(answer);
        bool has_axes = plot_choice_set_keys(&plot, &(struct figure){.name = name, .y = y}, &answer);
        assert_int_equal(has_axes, answer.length == 0);
        for (size_t k = 0; k < plot.changes.sets.count; k++) {
            text_add(&answer, "%s\n", plot.changes.sets.items[k]);
        }
        phrases_check(cases[i].rule, &answer, &cases[i].phrases);
        changes_free(&plot.changes);
        vector_free(&plot.flags);
        experiment_free(experiment);
    }
}

static void panels_pass_over_the_overview(void **state) {
    (void)state;
    char overview[] = FIGURE_OVERVIEW, throughput[] = "throughput";
    struct figure both[] = {{.name = overview, .is_standard = true}, {.name = throughput, .is_standard = true}};
    struct figures figures = {.items = both, .count = 2};
    struct plot_request request = {.keys = &(struct plot_key){"panel", "cpus", ""}, .key_count = 1};
    assert_string_equal(plot_choice_base(&request, &figures)->name, throughput);
}

TEST_GROUP(plot_choice, cmocka_unit_test(panels_pass_over_the_overview),
           cmocka_unit_test(a_map_takes_the_varied_settings_that_the_user_leaves_open))
