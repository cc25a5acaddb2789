/* test_same_meaning.c - a key has one meaning, as a flag and as a line of a config, and it changes only itself.
 *
 * The first tests walk the option tables, so a new option cannot break these rules. */
#include <stdio.h>
#include <string.h>

#include "sim/experiments/config/catalog.h"
#include "sim/experiments/sweep/sweep.h"
#include "tests/support/harness.h"
#include "tests/support/samples.h"

#define SQL                                                                                                      \
    "[workload]\nname = sql\n[sql]\nCREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (1, 0);\n" \
    "-- transaction add\nUPDATE t SET n = n + 1 WHERE id = 1;\n-- transaction look\nSELECT n FROM t;\n"
#define MIX                                                                                              \
    "[workload]\nname = mix\n[table t]\nrows = 9\n[transaction a]\nlet k = uniform(t)\nsteps = r(t k)\n" \
    "[transaction b]\nlet k = uniform(t)\nsteps = r(t k)\n"

static struct text errors;

/* `lines` stand above `config`. `flag` is a KEY=VALUE, or NULL. Returns NULL after a mistake. */
static struct experiment *load(const char *lines, const char *config, const char *flag) {
    static const char *const name = "same.ini";
    SCOPED_TEXT(text);
    text_add(&text, "%s\n[experiment]\n%s", lines, config);
    struct experiment_request request = {.files = &name,
                                         .file_count = 1,
                                         .text = text.bytes,
                                         .sets = &flag,
                                         .set_count = flag != NULL ? 1 : 0,
                                         .only_reads_results = true};
    text_clear(&errors);
    return experiment_load(&request, &errors);
}

/* Adds the effective config, or "refused". Frees the experiment. */
static void add_echo(struct experiment *experiment, struct text *out) {
    if (experiment == NULL) {
        text_add(out, "refused");
        return;
    }
    experiment_echo(experiment, out);
    experiment_free(experiment);
}

static void assert_same(const char *config, const char *flag, const char *lines) {
    SCOPED_TEXT(by_flag);
    SCOPED_TEXT(by_line);
    add_echo(load("", config, flag), &by_flag);
    add_echo(load(lines, config, NULL), &by_line);
    if (strcmp(by_flag.bytes, by_line.bytes) != 0) {
        fail_msg("%s differs from the line\n%s\n%s", flag, lines, text_string(&errors));
    }
}

/* ---- The walk ---- */

/* Keys that state one choice together. docs/reference/configs.md has the same table. */
static const char *const ties[][2] = {{"experiment.duration", "experiment.run_length"},
                                      {"experiment.warmup", "experiment.run_length"},
                                      {"experiment.series", "experiment.run_length"},
                                      {"experiment.batches", "experiment.run_length"},
                                      {"system.burst", "experiment."},
                                      {"cost.round_trip", "cost.wake"},
                                      {"postgres.lock_timeout", "workload.setup_timeout"},
                                      {"postgres.detect", "workload.setup_detect"}};

static bool may_change(const char *key, const char *other) {
    bool chooses_defaults = strcmp(key, "experiment.defaults") == 0 || strcmp(key, "experiment.measured_clients") == 0;
    for (size_t i = 0; i < sizeof ties / sizeof *ties; i++) {
        if (strcmp(ties[i][0], key) == 0 && strncmp(ties[i][1], other, strlen(ties[i][1])) == 0) {
            return true;
        }
    }
    return chooses_defaults || strcmp(key, other) == 0;
}

enum { AREAS = 7 };
struct area_values {
    const char *section;
    const struct option_table *table;
    const void *values;
};

static void list_areas(const struct experiment *experiment, const struct run_spec *spec,
                       struct area_values areas[AREAS]) {
    const struct area_values all[AREAS] = {{"experiment", &experiment_options, &experiment->own},
                                           {"system", &system_options, &spec->system},
                                           {"cost", &cost_options, &spec->cost},
                                           {"restart", &restart_options, &spec->restart},
                                           {"sites", &sites_options, &spec->sites},
                                           {"workload", spec->workload->options, spec->workload_options},
                                           {spec->algorithm->name, spec->algorithm->options, spec->algorithm_options}};
    memcpy(areas, all, sizeof all);
}

static uint64_t value_digest(struct area_values area, size_t row) {
    struct option_table single = {.options = &area.table->options[row], .count = 1, .size = area.table->size};
    return option_digest(&single, area.values, 0);
}

static void assert_changes_only_itself(const struct area_values before[AREAS], const char *config, const char *key,
                                       const char *flag) {
    struct experiment *changed = load("", config, flag);
    if (changed == NULL) {
        return; /* the sample does not suit this option */
    }
    struct point point;
    struct area_values after[AREAS];
    experiment_point(changed, 0, &point);
    list_areas(changed, &point.spec, after);

    for (size_t i = 0; i < AREAS; i++) {
        for (size_t row = 0; row < before[i].table->count; row++) {
            SCOPED_TEXT(other);
            text_add(&other, "%s.%s", before[i].section, before[i].table->options[row].name);
            if (value_digest(before[i], row) != value_digest(after[i], row) && !may_change(key, other.bytes)) {
                fail_msg("%s also changes %s", flag, other.bytes);
            }
        }
    }
    point_free(&point);
    experiment_free(changed);
}

static void walk_option(const struct area_values before[AREAS], const char *config, const char *section,
                        const struct option *option) {
    SCOPED_TEXT(key);
    SCOPED_TEXT(values);
    text_add(&key, "%s.%s", section, option->name);
    samples_add(option, &values);

    char *rest;
    for (char *value = strtok_r(values.bytes, " ", &rest); value != NULL; value = strtok_r(NULL, " ", &rest)) {
        SCOPED_TEXT(flag);
        SCOPED_TEXT(in_section);
        SCOPED_TEXT(short_flag);
        text_add(&flag, "%s=%s", key.bytes, value);
        text_add(&in_section, "[%s]\n%s = %s", section, option->name, value);
        text_add(&short_flag, "%s=%s", option->name, value);
        assert_same(config, flag.bytes, in_section.bytes);
        assert_same(config, short_flag.bytes, short_flag.bytes);
        assert_changes_only_itself(before, config, key.bytes, flag.bytes);
    }
}

static void walk(const char *config) {
    struct experiment *base = load("", config, NULL);
    assert_non_null(base);
    struct point point;
    struct area_values areas[AREAS];
    experiment_point(base, 0, &point);
    list_areas(base, &point.spec, areas);

    for (size_t i = 0; i < AREAS; i++) {
        for (size_t row = 0; row < areas[i].table->count; row++) {
            walk_option(areas, config, areas[i].section, &areas[i].table->options[row]);
        }
    }
    point_free(&point);
    experiment_free(base);
}

static void each_key_of_a_workload_has_one_meaning(void **state) {
    (void)state;
    walk("workload = bank\nalgorithm = 2pl\n");
}

static void each_key_of_sql_has_one_meaning(void **state) {
    (void)state;
    walk("algorithm = postgres\n" SQL);
}

/* ---- Short forms ---- */

static void each_section_takes_short_values_and_lists(void **state) {
    (void)state;
    static const char *const cases[][3] = {
        {"workload = hot_row\n", "clients=1-4", "clients = 1-4"},
        {"workload = hot_row\n", "rate=50,100", "rate = 50, 100"},
        {"workload = hot_row\n", "duration=10", "[system]\nduration = 10"},
        {"algorithm = 2pl\n", "workload=hot_row", "workload = Hot row"},
        {"algorithm = 2pl\n", "workload=tpcc", "workload = TPC-C"},
        {SQL, "rates.add=100", "[rates]\nadd = 100"},
        {SQL, "clients.add=1-3", "[clients]\nadd = 1-3"},
        {SQL, "weights.add=1,9", "[weights]\nadd = 1,9"},
        {"algorithm = 2pl\nclients = 1\n" MIX, "transaction.a.mpl=1,inf", "[transaction a]\nmpl = 1,inf"},
        {"workload = bank\nrate = 9\n", "2pl.system.arrival_rate=10", "[2pl]\nsystem.arrival_rate = 10"},
        {"workload = job_queue\n", "skip-locked.restart.delay=none", "[algorithm skip-locked]\nrestart.delay = none"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment *by_flag = load("", cases[i][0], cases[i][1]);
        struct experiment *by_line = load(cases[i][2], cases[i][0], NULL);
        if (by_flag == NULL || by_line == NULL) {
            fail_msg("%s: %s", cases[i][2], text_string(&errors));
            return;
        }
        size_t last = experiment_facts(by_flag)->points - 1;
        assert_int_equal(experiment_facts(by_line)->points - 1, last);
        struct point one, other;
        experiment_point(by_flag, last, &one);
        experiment_point(by_line, last, &other);
        assert_string_equal(text_string(&one.columns), text_string(&other.columns));
        assert_int_equal(option_digest(&restart_options, &one.spec.restart, (uint64_t)one.spec.duration_ns),
                         option_digest(&restart_options, &other.spec.restart, (uint64_t)other.spec.duration_ns));
        assert_ptr_equal(one.spec.workload, other.spec.workload);
        point_free(&one);
        point_free(&other);
        experiment_free(by_flag);
        experiment_free(by_line);
    }
}

static void a_job_rate_turns_the_workers_into_the_pool(void **state) {
    (void)state;
    SCOPED_TEXT(short_form);
    SCOPED_TEXT(full_form);
    add_echo(load("workers = 4\njob_rate = 50", "workload = job_queue\n", NULL), &short_form);
    add_echo(load("pool = 4\nrate = 50\nrate_counts = jobs", "workload = job_queue\n", NULL), &full_form);
    assert_contains(full_form.bytes, "rate_counts    = jobs");
    assert_string_equal(short_form.bytes, full_form.bytes);

    assert_null(load("job_rate = 50", "workload = bank\n", NULL));
    assert_contains(errors.bytes, "same.ini:1: job_rate needs the workload job_queue");
}

static void save(const char *name, const char *config, struct text *path) {
    text_add(path, "%s/%s", test_directory(), name);
    FILE *file = fopen(path->bytes, "w");
    assert_non_null(file);
    fputs(config, file);
    assert_int_equal(fclose(file), 0);
}

/* Loads two configs, in this order. */
static struct experiment *load_both(const char *first, const char *second) {
    SCOPED_TEXT(first_path);
    SCOPED_TEXT(second_path);
    save("first.ini", first, &first_path);
    save("second.ini", second, &second_path);
    const char *names[] = {first_path.bytes, second_path.bytes};
    struct experiment_request request = {.files = names, .file_count = 2, .only_reads_results = true};
    text_clear(&errors);
    return experiment_load(&request, &errors);
}

static void a_later_config_acts_like_a_flag(void **state) {
    (void)state;
    static const char *const cases[][3] = {
        {SQL "[clients]\nadd = 2\n", "rates.add=10", "rates.add = 10"},
        {SQL "[rates]\nadd = 10\n", "clients.add=2", "clients.add = 2"},
        {"workload = hot_row\nrate = 9\n[figure own]\nx = algorithm\ny = throughput_tps\n", "stall=1s", "stall = 1s"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(by_flag);
        SCOPED_TEXT(by_config);
        add_echo(load("", cases[i][0], cases[i][1]), &by_flag);
        add_echo(load_both(cases[i][0], cases[i][2]), &by_config);
        assert_string_equal(text_string(&errors), "");
        assert_string_equal(by_config.bytes, by_flag.bytes);
    }

    assert_null(load_both("workload = job_queue\njob_rate = 50\n", "rate = 5\n"));
    assert_contains(errors.bytes, "second.ini:1: an earlier config has job_rate");
}

static void zip_takes_the_keys_of_a_sweep(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"cores = 1, 2\nusers = 4, 8\nzip = cores users", "workload = bank\nalgorithm = 2pl\n"},
        {"job_rate = 10, 20\nworkers = 1, 2\nzip = job_rate workers", "workload = job_queue\nalgorithm = 2pl\n"},
        {"[sweep]\ntransaction.a.let k = zipf(t, 0.2) zipf(t, 0.9)\ntransaction.b.let k = zipf(t, 0.2) zipf(t, 0.9)\n"
         "zip = transaction.a.let k transaction.b.let k",
         "algorithm = 2pl\nclients = 1\n" MIX},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment *experiment = load(cases[i][0], cases[i][1], NULL);
        assert_string_equal(text_string(&errors), "");
        assert_int_equal(experiment_facts(experiment)->points, 2);

        SCOPED_TEXT(stored);
        add_echo(experiment, &stored);
        const char *name = "stored.ini";
        struct experiment_request request = {
            .files = &name, .file_count = 1, .text = stored.bytes, .is_complete = true};
        experiment = experiment_load(&request, &errors);
        assert_string_equal(text_string(&errors), "");
        assert_int_equal(experiment_facts(experiment)->points, 2);
        experiment_free(experiment);
    }
}

/* ---- The starting point ---- */

static void the_first_naming_chooses_the_defaults(void **state) {
    (void)state;
    static const struct {
        const char *config;
        enum defaults defaults;
        int64_t cpus;
    } cases[] = {
        {"workload = hot_row\n", DEFAULTS_TEACHING, 4},
        {"workload = hot_row\nalgorithm = postgres\n", DEFAULTS_TEACHING, 4},
        {"defaults = server\nworkload = hot_row\n", DEFAULTS_SERVER, 8},
        {"algorithm = 2pl\nclients = 1\n[workload]\nname = hot_row\n", DEFAULTS_NONE, OPTION_UNLIMITED},
        {"defaults = teaching\n[workload]\nname = hot_row\n", DEFAULTS_TEACHING, 4},
        {"log_force = 2ms\n" SQL, DEFAULTS_SERVER, 8},
        {"defaults = none\nalgorithm = 2pl\nclients = 1\n" SQL, DEFAULTS_NONE, OPTION_UNLIMITED},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment *experiment = load("", cases[i].config, NULL);
        assert_string_equal(text_string(&errors), "");
        assert_int_equal(experiment->own.defaults, cases[i].defaults);
        assert_int_equal(experiment->candidates.items[0].spec.system.cpus, cases[i].cpus);
        experiment_free(experiment);
    }
}

static void an_algorithm_gets_the_access_that_it_needs_in_both_forms(void **state) {
    (void)state;
    static const char *const cases[][4] = {{"job_queue", "skip-locked", "claim", "skip_locked"},
                                           {"bank", "escrow", "access", "increment"}};
    static const char *const forms[] = {"workload = ", "[workload]\nname = "};
    for (size_t i = 0; i < 4; i++) {
        const char *const *test = cases[i / 2];
        SCOPED_TEXT(config);
        text_add(&config, "algorithm = %s\nclients = 2\n%s%s\n", test[1], forms[i % 2], test[0]);
        struct experiment *experiment = load("", config.bytes, NULL);
        assert_string_equal(text_string(&errors), "");
        const struct candidate *candidate = &experiment->candidates.items[0];
        assert_true(option_is(experiment->workload->options, candidate->workload_options, test[2], test[3]));
        experiment_free(experiment);
    }
}

static void ignore_notes(const char *lines) { (void)lines; }

static void a_comparison_without_a_machine_must_choose_its_defaults(void **state) {
    (void)state;
    static const struct {
        const char *lines, *workload;
        bool is_refused;
    } cases[] = {{"algorithm = 2pl occ", "bank", true},
                 {"algorithm = 2pl", "bank", false},
                 {"algorithm = 2pl occ", "ycsb", false},
                 {"algorithm = 2pl occ\ncpus = 4", "bank", false},
                 {"algorithm = 2pl occ\nlog_force = 1ms", "bank", false},
                 {"algorithm = 2pl occ\ndefaults = none", "bank", false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        text_add(&config, "%s\nclients = 2\n[workload]\nname = %s\n", cases[i].lines, cases[i].workload);
        const char *name = "bare.ini";
        struct experiment_request request = {
            .files = &name, .file_count = 1, .text = config.bytes, .note = ignore_notes};
        text_clear(&errors);
        experiment_free(experiment_load(&request, &errors));
        assert_int_equal(errors.length > 0, cases[i].is_refused);
        assert_int_equal(strstr(text_string(&errors), "`defaults = teaching`") != NULL, cases[i].is_refused);
    }
}

static void the_effective_config_loads_as_itself(void **state) {
    (void)state;
    static const char *const configs[] = {"workload = job_queue\nalgorithm = 2pl\n",
                                          "workload = bank\nalgorithm = 2pl\nclients = 8\ntheta = 0, 0.4\n"};
    for (size_t i = 0; i < sizeof configs / sizeof *configs; i++) {
        SCOPED_TEXT(first);
        SCOPED_TEXT(second);
        add_echo(load("", configs[i], NULL), &first);
        add_echo(load(first.bytes, "", NULL), &second);
        assert_string_equal(second.bytes, first.bytes);
        assert_null(strstr(first.bytes, "[oracle]"));
        assert_null(strstr(first.bytes, "[algorithm wound-wait-fifo]"));
    }
}

static void the_words_of_pool_libraries_name_the_keys_of_the_pool(void **state) {
    (void)state;
    static const char bank[] = "workload = bank\nalgorithm = 2pl\nclients = 8\n";
    static const char *const cases[][2] = {{"pool_timeout = 1s", "connection_timeout = 1s"},
                                           {"checkoutTimeout = 1s", "connection_timeout = 1s"},
                                           {"maximum_pool_size = 4", "pool = 4"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(by_synonym);
        SCOPED_TEXT(by_key);
        add_echo(load(cases[i][0], bank, NULL), &by_synonym);
        add_echo(load(cases[i][1], bank, NULL), &by_key);
        assert_string_equal(text_string(&errors), "");
        assert_string_equal(by_synonym.bytes, by_key.bytes);
    }

    assert_null(load("", bank, "idle_timeout=1s"));
    assert_contains(errors.bytes, "connection_timeout limits the wait for a connection");
    assert_null(load("", bank, "2pl.pool_timeout=1s"));
    assert_contains(errors.bytes, "did you mean system.connection_timeout?");
}

TEST_GROUP(same_meaning, cmocka_unit_test(each_key_of_a_workload_has_one_meaning),
           cmocka_unit_test(each_key_of_sql_has_one_meaning),
           cmocka_unit_test(each_section_takes_short_values_and_lists),
           cmocka_unit_test(a_job_rate_turns_the_workers_into_the_pool),
           cmocka_unit_test(a_later_config_acts_like_a_flag), cmocka_unit_test(zip_takes_the_keys_of_a_sweep),
           cmocka_unit_test(the_first_naming_chooses_the_defaults),
           cmocka_unit_test(an_algorithm_gets_the_access_that_it_needs_in_both_forms),
           cmocka_unit_test(a_comparison_without_a_machine_must_choose_its_defaults),
           cmocka_unit_test(the_effective_config_loads_as_itself),
           cmocka_unit_test(the_words_of_pool_libraries_name_the_keys_of_the_pool))
