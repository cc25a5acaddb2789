/* test_experiment_keys.c - the keys of a config, as the controls of the web page get them. */
#include <string.h>

#include "sim/experiments/sweep/experiment_keys.h"
#include "tests/support/harness.h"

struct search {
    const char *name;
    struct text *found;
};

static void describe_if_wanted(const struct experiment_key *key, void *user) {
    const struct search *search = user;
    if (strcmp(key->name, search->name) == 0) {
        text_add(search->found, "%zu: %s %s %s", key->line, key->word, key->varies ? "in" : "=", key->value);
    }
}

static void each_key_has_its_line_its_word_and_its_value(void **state) {
    (void)state;
    static const char brief[] = "workload = hot_row\nalgorithm = 2pl, occ\nclients = 8, 32\n";
    static const struct {
        const char *config, *name, *expected;
    } cases[] = {
        {brief, "workload.name", "1: workload = hot_row"},
        {brief, "experiment.algorithm", "2: algorithm in 2pl, occ"},
        {brief, "system.terminals", "3: clients in 8, 32"},
        {brief, "system.cpus", "0: cpus = 4"},
        {brief, "system.mpl", "0: pool = unlimited"},
        {brief, "workload.hot_rows", "0: hot_rows = 1"},
        {brief, "system.arrival_rate", ""},
        {"workload = bank\nrate = 100", "system.terminals", ""},
        {"workload = bank\nclients = 32", "system.terminals", "2: clients = 32"},
        {"workload = bank ycsb", "workload.name", "1: workload = bank ycsb"},
        {"workload = job_queue", "algorithm.skip-locked.type", "0: algorithm.skip-locked.type = 2pl"},
        {"workload = bank\n[system]\ncpus = 1\n[sweep]\nsystem.cpus = 2 4", "system.cpus", "5: cpus in 2 4"},
        {"[workload]\nname = bank\n[workload bank]\nrows = 7", "workload.rows", "4: rows = 7"},
        {"workload = bank\nno value\ncpus = 3", "system.cpus", "3: cpus = 3"},
        {"algorithm = mysql\n[workload]\nname = sql", "cost.cpu_access", "0: cpu_access = 3us"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(found);
        experiment_keys_visit(cases[i].config, describe_if_wanted, &(struct search){cases[i].name, &found});
        assert_string_equal(text_string(&found), cases[i].expected);
    }
}

TEST_GROUP(experiment_keys, cmocka_unit_test(each_key_has_its_line_its_word_and_its_value))
