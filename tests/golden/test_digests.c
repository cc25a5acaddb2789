/* test_digests.c - no outcome changes unnoticed.
 *
 * The cases are short runs, generated from the registries and the option tables. digests.txt begins with the columns
 * that its digests cover, so new columns change no outcome. After an empty line, each line is `CASE: DIGEST`.
 * With CCSIM_GOLDEN set, the test writes the file again. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/experiments/old_formats/old_columns.h"
#include "sim/experiments/run/runner_private.h"
#include "sim/system/picture/picture.h"
#include "tests/support/harness.h"
#include "tests/support/samples.h"
#include "workloads/workload.h"

#define COUNT(array) (sizeof(array) / sizeof(array)[0])

static const char common_config[] =
    "defaults = none\n[experiment]\nreplications = 1\nwarmup = 10ms\nduration = 150ms\nseries = 75ms\n"
    "[system]\nterminals = 8\ncpus = 4\nthink_time = exp(1ms)\n"
    "[restart]\ndelay = exp(2ms)\n";

/* Small tables make conflicts frequent. Workloads that are not listed run with their defaults. */
static const char *const workload_configs[][2] = {
    {"hot_row", "rows = 60\naccesses = 4\nwrite_fraction = 30%\n"},
    {"bank", "rows = 12\naudit_fraction = 5%\n"},
    {"acl87", "rows = 60\n"},
    {"ycsb", "rows = 60\nrequests = 4\nscan_length = 5\n"},
    {"job_queue", "jobs = 10\nproducers = 2\nwork_time = 2ms\n"},
    {"edit_form", "rows = 6\nediting = exp(5ms)\n"},
    {"seats", "seats = 20\n"},
    {"smallbank", "customers = 30\nhot_customers = 5\n"},
    {"report", "rows = 20\nchunk = 5\n"},
    {"tpcc", "scale = 1%\n"},
    {"mix", "[table t]\nrows = 8\n[transaction add]\nweight = 4\nlet a = uniform(t)\nlet b = uniform(t) not a\n"
            "steps = r(t a) u(t b) w(t a, $a+1) w(t b, +=1)\n[transaction sum]\nsteps = q(t *)\n"},
    {"sql", "[cost]\ncpu_access = exp(200us)\n[sql]\nCREATE TABLE t (id int PRIMARY KEY, n int, k int);\n"
            "CREATE INDEX by_k ON t (k);\nINSERT INTO t VALUES (1, 9, 1), (2, 9, 2), (3, 9, 3);\n"
            "-- transaction take\n\\set id random(1, 3)\nBEGIN;\nSELECT n FROM t WHERE id = :id \\gset\n"
            "UPDATE t SET n = :n + 1, k = 2 WHERE id = :id AND n > 0;\nCOMMIT;\n"
            "-- transaction renew\n\\set id random(4, 9)\nBEGIN;\nDELETE FROM t WHERE id = :id;\n"
            "INSERT INTO t VALUES (:id, 0, :id);\nSELECT count(*) FROM t WHERE k > 1;\nCOMMIT;\n"},
};

/* Settings that samples_add does not produce, or that have an effect only together. */
static const char *const combinations[] = {
    "system.arrival_rate=400/s",
    "cost.cpu_lock=50us cost.latch=yes",
    "cost.io_access=exp(1ms) cost.io_write=1ms system.disks=2 system.io_miss=50%",
    "cost.io_access=exp(1ms) system.disks=2 system.disk_queues=shared",
    "cost.log_force=2ms system.log_devices=1",
    "cost.log_force=2ms system.log_devices=1 system.log_group=yes",
    "system.tick=4ms system.cpus=2 cost.cpu_client=exp(100us) cost.cpu_move=50us cost.wake=20us cost.cpu_wake=40us",
    "system.cpus=2 system.keeps_cpu=yes system.shares_cpu_after=1ms",
    "system.mpl=3 restart.keeps_slot=no",
    "cost.cpu_access=uniform(1ms,2ms)",
    "experiment.certify=no",
    "experiment.warmup=auto",
    "experiment.batches=10",
};

/* Layouts for the algorithms that run at several sites. */
static const char *const layouts[] = {
    "sites.count=2 sites.place=s1 sites.clients=s1",
    "sites.count=3 sites.round_trip=0 sites.inside=0 sites.one_phase=no",
    "sites.count=3 sites.round_trip=exp(2ms) sites.place=range cost.cpu_access=exp(300us)",
    "sites.count=3 sites.round_trip=2ms sites.replicas=3 sites.replicas_at=others cost.log_force=1ms",
    "sites.count=4 sites.round_trip=2ms sites.clock_offset=uniform(-2ms,2ms) sites.clock_drift=200 sites.oracle=s2",
    "sites.count=2 sites.round_trip=2ms system.arrival_rate=400/s cost.io_write=1ms cost.cpu_abort=300us",
};

struct survey {
    char *recorded; /* the content of digests.txt */
    struct text recorded_columns, columns, next;
    size_t differences;
    bool rewrites;
};

static bool find_record(const struct survey *survey, const char *name, uint64_t *digest) {
    SCOPED_TEXT(start);
    text_add(&start, "\n%s: ", name);
    const char *line = strstr(survey->recorded, text_string(&start));
    if (line != NULL) {
        *digest = strtoull(line + start.length, NULL, 16);
    }
    return line != NULL;
}

/* The wording of a message is not part of the digest. */
static uint64_t digest_in(const struct survey *survey, const struct text *bytes, const struct text *columns) {
    struct outcome outcome;
    struct text converted = {0};
    assert_true(outcome_read(bytes->bytes, bytes->length, &outcome));
    outcome.sentence.length = 0;
    assert_true(old_columns_convert(&outcome, text_string(&survey->columns), text_string(columns), &converted));
    uint64_t digest = text_digest(outcome.broken, strchr(text_string(&converted), ':'));
    text_free(&converted);
    return digest;
}

static void run_case(struct survey *survey, const char *name, const struct experiment *experiment) {
    enum { MESSAGES_MAX = 20 };
    struct point point;
    struct run_result result;
    SCOPED_TEXT(outcome);
    experiment_point(experiment, 0, &point);
    point.spec.replay = name;
    point.spec.warmup_ns = pilot_warmup_ns(&point.spec);
    run_simulate(&point.spec, &result);
    runner_add_outcome(&point, &result, true, &outcome);

    uint64_t recorded;
    bool is_recorded = find_record(survey, name, &recorded);
    bool is_same = is_recorded && recorded == digest_in(survey, &outcome, &survey->recorded_columns);
    if (!is_same && !survey->rewrites && survey->differences++ < MESSAGES_MAX) {
        print_error("%s: %s. If that is intended, run `make golden`.\n", name,
                    is_recorded ? "the outcome has changed" : "the case is new");
    }
    text_add(&survey->next, "%s: %016" PRIx64 "\n", name, digest_in(survey, &outcome, &survey->columns));
    run_result_free(&result);
    point_free(&point);
}

static struct experiment *load(const char *algorithm, const char *workload, const char *settings, struct text *errors) {
    struct text config = {0};
    text_add(&config, "%s[sweep]\nalgorithm = %s\n[workload]\nname = %s\n", common_config, algorithm, workload);
    for (size_t i = 0; i < COUNT(workload_configs); i++) {
        text_add(&config, "%s", strcmp(workload_configs[i][0], workload) == 0 ? workload_configs[i][1] : "");
    }
    const char *sets[8];
    struct experiment_request request = {.files = &workload, .file_count = 1, .text = config.bytes, .sets = sets};
    char *words = mem_string(settings), *rest;
    for (char *word = strtok_r(words, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest)) {
        assert_true(request.set_count < COUNT(sets));
        sets[request.set_count++] = word;
    }
    struct experiment *experiment = experiment_load(&request, errors);
    mem_free(words);
    text_free(&config);
    return experiment;
}

/* Skips drafts and invalid configs, and returns false for the latter. A recorded case must stay valid. */
static bool try_case(struct survey *survey, const char *algorithm, const char *workload, const char *settings) {
    if (cc_find(algorithm)->draft || workload_find(workload)->draft) {
        return true;
    }
    struct text name = {0}, errors = {0};
    uint64_t record;
    text_add(&name, "%s %s%s%s", algorithm, workload, settings[0] != '\0' ? " " : "", settings);
    struct experiment *experiment = load(algorithm, workload, settings, &errors);
    bool valid = experiment != NULL;
    if (valid) {
        run_case(survey, name.bytes, experiment);
    } else if (find_record(survey, name.bytes, &record)) {
        fail_msg("%s is refused: %s", name.bytes, text_string(&errors));
    }
    experiment_free(experiment);
    text_free(&name);
    text_free(&errors);
    return valid;
}

/* `base` is empty, or settings that end with a blank. */
static void try_options_with(struct survey *survey, const char *algorithm, const char *workload, const char *base,
                             const char *section, const struct option_table *table) {
    for (size_t i = 0; table != NULL && i < table->count; i++) {
        const struct option *option = &table->options[i];
        struct text values = {0}, setting = {0};
        char *rest;
        samples_add(option, &values);
        for (char *value = strtok_r(values.bytes, " ", &rest); value != NULL; value = strtok_r(NULL, " ", &rest)) {
            text_clear(&setting);
            text_add(&setting, "%s%s.%s=%s", base, section, option->name, value);
            if (option->fallback == NULL || strcmp(value, option->fallback) != 0) {
                try_case(survey, algorithm, workload, setting.bytes);
            }
        }
        text_free(&values);
        text_free(&setting);
    }
}

static void try_options(struct survey *survey, const char *algorithm, const char *workload, const char *section,
                        const struct option_table *table) {
    try_options_with(survey, algorithm, workload, "", section, table);
}

static void try_sites(struct survey *survey, const struct cc_ops *algorithm) {
    static const char three_sites[] = "sites.count=3 sites.round_trip=2ms ";
    static const char *const workloads[] = {"wild", "bank", "tpcc", "mix"};
    for (size_t w = 0; w < COUNT(workloads); w++) {
        for (size_t i = 0; i < COUNT(layouts); i++) {
            assert_true(try_case(survey, algorithm->name, workloads[w], layouts[i]));
        }
    }
    try_options_with(survey, algorithm->name, "wild", three_sites, algorithm->name, algorithm->options);
    if (algorithm->distributed != NULL || strcmp(algorithm->name, "2pl") == 0) {
        try_options_with(survey, algorithm->name, "wild", three_sites, "cost", &cost_options);
        assert_true(try_case(survey, algorithm->name, "wild",
                             "sites.count=3 sites.round_trip=2ms workload.readers=30% workload.staleness=20ms"));
    }
}

static void try_all(struct survey *survey) {
    for (size_t a = 0; a < cc_registry_count; a++) {
        const char *algorithm = cc_registry[a]->name;
        for (size_t w = 0; w < workload_standalone_count; w++) {
            bool valid = try_case(survey, algorithm, workload_registry[w]->name, "");
            assert_true(valid || strcmp(algorithm, "2pl") != 0);
        }
        try_case(survey, algorithm, "sql", "");
        try_options(survey, algorithm, "wild", algorithm, cc_registry[a]->options);
        try_options(survey, algorithm, "wild", "cost", &cost_options);
    }
    static const char *const families[] = {"2pl", "occ", "ssi"};
    for (size_t a = 0; a < COUNT(families); a++) {
        try_options(survey, families[a], "hot_row", families[a], cc_find(families[a])->options);
        try_options(survey, families[a], "hot_row", "cost", &cost_options);
        try_options(survey, families[a], "hot_row", "system", &system_options);
        try_options(survey, families[a], "hot_row", "restart", &restart_options);
        for (size_t i = 0; i < COUNT(combinations); i++) {
            assert_true(try_case(survey, families[a], "hot_row", combinations[i]));
        }
    }
    for (size_t w = 0; w < workload_standalone_count; w++) {
        try_options(survey, "2pl", workload_registry[w]->name, "workload", workload_registry[w]->options);
    }
    for (size_t a = 0; a < cc_registry_count; a++) {
        if ((cc_registry[a]->flags & CC_SITES) != 0) {
            try_sites(survey, cc_registry[a]);
        }
    }
}

static void outcomes_have_their_recorded_digests(void **state) {
    (void)state;
    struct survey survey = {.recorded = outfile_load("tests/golden/digests.txt"),
                            .rewrites = getenv("CCSIM_GOLDEN") != NULL};
    assert_non_null(survey.recorded);
    const char *gap = strstr(survey.recorded, "\n\n");
    assert_non_null(gap);
    text_add_bytes(&survey.recorded_columns, survey.recorded, (size_t)(gap + 1 - survey.recorded));
    results_add_columns(&survey.columns);
    text_add(&survey.next, "%s\n", survey.columns.bytes);
    try_all(&survey);
    assert_int_equal(survey.differences, 0);
    assert_true(!survey.rewrites || picture_write("tests/golden", "digests.txt", &survey.next));
    mem_free(survey.recorded);
    text_free(&survey.recorded_columns);
    text_free(&survey.columns);
    text_free(&survey.next);
}

TEST_GROUP(digests, cmocka_unit_test(outcomes_have_their_recorded_digests))
