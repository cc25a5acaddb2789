/* test_label.c - the words and units of result columns. */
#include "sim/experiments/config/catalog.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/stats/metrics.h"
#include "tests/support/harness.h"

static void columns_become_words_with_units(void **state) {
    (void)state;
    static const struct {
        const char *column, *workload, *cell, *expected;
    } rows[] = {
        {"response_mean_ms", "bank", "2", "mean response time (ms): 2 ms"},
        {"abort_rate", "bank", "0.07", "abort rate: 7%"},
        {"deadlocks", "bank", "3", "deadlock victims: 3"},
        {"algorithm", "bank", "2pl", "algorithm: 2pl"},
        {"system.mpl", "bank", "inf", "connections: unlimited"},
        {"workload.rows", "bank", "5", "accounts: 5"},
        {"workload.rows", "ycsb", "5", "rows: 5"},
        {"workload.read_fraction", "ycsb", "0.995", "share of reads: 99.5%"},
        {"patient.lock_timeout", "bank", "50", "lock timeout (ms): 50 ms"},
        {"2pl.restart.delay", "bank", "adaptive", "retry delay (ms): adaptive"},
        {"transaction.pay.rollback", "mix", "0.5", "share of rollbacks of pay: 50%"},
        {"transaction.batch.let size", "mix", "4", "size of batch: 4"},
        {"table.system.rows", "mix", "4", "rows of system: 4"},
        {"system.lock_release", "bank", "before_flush", "lock release: before flush"},
        {"variables.order", "sql", "by_id", "order: by_id"},
        {"mine.new_option", "unknown", "4", "new option: 4"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct text label = {0};
        label_add(rows[i].column, rows[i].workload, &label);
        text_add(&label, ": ");
        label_add_value(rows[i].column, rows[i].workload, rows[i].cell, &label);
        assert_string_equal(text_string(&label), rows[i].expected);
        text_free(&label);
    }
}

static void values_get_their_words(void **state) {
    (void)state;
    static const struct {
        const char *key, *value, *words;
    } rows[] = {
        {"disk_queues", "shared", "one queue for all disks"},
        {"delay", "backoff", "exponential backoff"},
        {"delay", "back", "none"},
        {"delay", "0", "immediate retries"},
        {"detect", "monitor", "a deadlock monitor"}, /* the first algorithms with this key lack the choice */
        {"hot_access", "for_update", "FOR UPDATE"},
        {"begin", "snapshot", "a snapshot at BEGIN"},
        {"level", "snapshot", "SNAPSHOT"},
        {"isolation", "rc", "READ COMMITTED"},
        {"isolation", "own", "the algorithm's own level"},
        {"phantoms", "none", "none"},
        {"log", "x", "none"}, /* a list without labels */
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const char *words = label_choice(rows[i].key, rows[i].value);
        assert_string_equal(words != NULL ? words : "none", rows[i].words);
    }
}

static void only_a_flagged_list_has_labels(void **state) {
    (void)state;
    static const char *const choices[] = {OPTION_LABEL("every(duration)", "a pause every "), NULL};
    struct option option = {.type = OPTION_CALL, .choices = choices};
    assert_string_equal(choices[0], "every(duration)");
    assert_null(option_label(&option, "every"));

    option.flags = OPTION_HAS_LABELS;
    assert_string_equal(option_label(&option, "every"), "a pause every ");
}

/* A sentence needs words for a choice. The choices of a figure and of the method are never those of a curve. */
static void find_missing_choices(const char *owner, const struct option *option, struct text *missing) {
    bool is_of_model = strcmp(owner, "figure") != 0 && strcmp(owner, "experiment") != 0;
    for (size_t i = 0; is_of_model && option->choices != NULL && option->choices[i] != NULL; i++) {
        SCOPED_TEXT(choice);
        text_add(&choice, "%.*s", (int)strcspn(option->choices[i], "("), option->choices[i]);
        bool has_general_words = strcmp(choice.bytes, "none") == 0 || strcmp(choice.bytes, "distribution") == 0;
        if (!has_general_words && label_choice(option->name, choice.bytes) == NULL) {
            text_add(missing, " %s.%s=%s", owner, option->name, choice.bytes);
        }

        const char *own = option_label(option, choice.bytes);
        if (own != NULL) { /* options with the same key must agree */
            assert_string_equal(own, label_choice(option->name, choice.bytes));
        }
    }
}

static void find_missing(const char *owner, const char *kind, const struct option_table *table, struct text *missing) {
    for (size_t i = 0; table != NULL && i < table->count; i++) {
        const char *name = table->options[i].name;
        if (table->options[i].type != OPTION_TEXT && !label_words(owner, name) && !label_words(kind, name)) {
            text_add(missing, " %s.%s", owner, name);
        }
        find_missing_choices(owner, &table->options[i], missing);
    }
}

static void every_metric_and_option_has_words(void **state) {
    (void)state;
    struct text missing = {0};
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        if (label_words("metric", metrics[i].name) == NULL) {
            text_add(&missing, " %s", metrics[i].name);
        }
    }
    for (size_t i = 0; i < catalog_section_count; i++) {
        find_missing(catalog_sections[i].name, "", catalog_sections[i].options, &missing);
    }
    for (size_t i = 0; i < cc_registry_count; i++) {
        find_missing("algorithm", "", cc_registry[i]->draft ? NULL : cc_registry[i]->options, &missing);
    }
    for (size_t i = 0; i < workload_standalone_count; i++) {
        const struct workload_ops *workload = workload_registry[i];
        find_missing(workload->name, "workload", workload->draft ? NULL : workload->options, &missing);
        for (const struct workload_section *at = workload->config.sections; at != NULL && at->name != NULL; at++) {
            find_missing(at->name, "", at->options, &missing);
        }
    }
    if (missing.length > 0) {
        fail_msg("no words for:%s. Add them to label_words.c, or as an OPTION_LABEL to the list of choices.",
                 text_string(&missing));
    }
}

TEST_GROUP(label, cmocka_unit_test(columns_become_words_with_units), cmocka_unit_test(values_get_their_words),
           cmocka_unit_test(only_a_flagged_list_has_labels), cmocka_unit_test(every_metric_and_option_has_words))
