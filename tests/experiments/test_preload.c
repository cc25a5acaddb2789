/* test_preload.c - runs on tables that were filled once have the results of runs that fill their own. */
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/core/cc/cc.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/run/runner_private.h"
#include "tests/support/runs.h"
#include "workloads/sql/sql_load.h"

/* Only the set-up reads `rows`. Only the types read `hot` and `word`. */
static const char shop[] =
    "CREATE TABLE item (id int PRIMARY KEY, name varchar(40) NOT NULL UNIQUE, stock int CHECK (stock < 9));\n"
    "INSERT INTO item SELECT g, concat('n', g), 0 FROM generate_series(1, :rows) AS g;\n"
    "-- transaction sell, weight 3\n"
    "\\set hot 2\n\\set a random(1, :hot)\n\\set b random(1, 9)\n"
    "BEGIN;\n"
    "UPDATE item SET stock = stock + 1 WHERE id = :a; -- cost: 1ms\n"
    "UPDATE item SET stock = 0, name = concat(:word, id) WHERE id = :b;\n"
    "COMMIT;\n"
    "-- transaction look\n"
    "SELECT count(*) FROM item WHERE name > 'm';\n"
    "-- invariant named: SELECT count(*) = 0 FROM item WHERE name = 'late1'\n";

struct shop_run {
    const char *algorithm, *settings, *rows, *hot, *word;
    double surcharge;
};

static int fills;
static bool crashes;

static void count_fill(void *state, const struct run_spec *spec, struct store *store) {
    fills++;
    workload_sql.image.fill(state, spec, store);
}

static void audit(const void *state, const struct store *store, struct workload_audit *result) {
    if (crashes) {
        raise(SIGUSR1);
    }
    workload_sql.audit(state, store, result);
}

static void give(struct sql_load_options *options, const char *name, const char *value) {
    vector_push(&options->variables, ((struct sql_given){mem_string(name), mem_string(value)}));
}

/* Adds all that a journal would store, and the hotspots. `mark` makes the SQL differ from that of other tests. */
static void add_outcome(const char *mark, const struct shop_run *shop_run,
                        void (*simulate)(const struct run_spec *, struct run_result *), struct text *out) {
    struct text source = {0}, error = {0};
    struct sql_bundle bundle = {0};
    struct sql_load_options options = {.cost_surcharge = shop_run->surcharge};
    struct workload_ops workload = workload_sql;
    struct spec spec;
    text_add(&source, "/* %s */ %s", mark, shop);
    sql_bundle_embed(&bundle.source, "test", 1, &source);
    give(&options, "rows", shop_run->rows);
    give(&options, "hot", shop_run->hot);
    give(&options, "word", shop_run->word);
    assert_true(spec_open(&spec, shop_run->algorithm, "bank"));
    if (!spec_set(&spec, "system.terminals=5 cost.round_trip=exp(1ms) duration=200ms certify=yes", &error) ||
        !spec_set(&spec, runs_prompt(shop_run->algorithm), &error) || !spec_set(&spec, shop_run->settings, &error) ||
        !workload_sql.files.attach(&options, &bundle.source, &spec.run, &error)) {
        fail_msg("%s: %s", shop_run->algorithm, text_string(&error));
    }
    workload.image.fill = count_fill;
    workload.audit = audit;
    struct point point = {.spec = spec.run, .workload_options = &options};
    point.spec.workload = &workload;
    point.spec.workload_options = &options;
    point.spec.series_ns = 50000000;
    point.spec.batches = 2;
    point.spec.asks_hotspots = true;
    struct run_result result;
    simulate(&point.spec, &result);
    runner_add_outcome(&point, &result, true, out);
    text_add(out, " %s %d", text_string(&result.audit_message), result.hotspots->locks.count);
    run_result_free(&result);
    workload_sql.config.discard(&options);
    spec_close(&spec);
    sql_bundle_free(&bundle.source);
    text_free(&source);
    text_free(&error);
}

/* Returns how often the preloaded run has filled tables. */
static int compare(const char *mark, struct shop_run shop_run) {
    struct text alone = {0}, preloaded = {0};
    add_outcome(mark, &shop_run, run_simulate, &alone);
    fills = 0;
    add_outcome(mark, &shop_run, preload_simulate, &preloaded);
    if (alone.length != preloaded.length || memcmp(alone.bytes, preloaded.bytes, alone.length) != 0) {
        fail_msg("%s %s:\n%s\n%s", shop_run.algorithm, shop_run.settings, alone.bytes, preloaded.bytes);
    }
    text_free(&alone);
    text_free(&preloaded);
    return fills;
}

static void each_algorithm_has_its_own_results(void **state) {
    (void)state;
    size_t filled = 0;
    for (size_t i = 0; i < cc_registry_count; i++) {
        if ((cc_registry[i]->flags & CC_NEEDS_FOOTPRINT) == 0) {
            filled += (size_t)compare("all", (struct shop_run){cc_registry[i]->name, "", "20", "4", "w", 0});
        }
    }
    assert_in_range(filled, 5, cc_registry_count * 2 / 3);
}

static void the_tables_are_filled_again_only_if_they_differ(void **state) {
    (void)state;
    assert_int_equal(compare("once", (struct shop_run){"postgres", "", "20", "4", "w", 0}), 1);
    assert_int_equal(compare("once", (struct shop_run){"postgres", "system.terminals=9", "20", "4", "w", 0}), 0);
    assert_int_equal(compare("once", (struct shop_run){"postgres", "", "20", "1", "late", 0}), 0);
    assert_int_equal(compare("once", (struct shop_run){"postgres", "", "20", "4", "w", .5}), 0);
    assert_int_equal(compare("once", (struct shop_run){"postgres-rr", "", "20", "4", "w", 0}), 0);
    assert_int_equal(compare("once", (struct shop_run){"postgres", "", "3", "4", "w", 0}), 1);
    assert_int_equal(compare("once", (struct shop_run){"mysql", "", "20", "4", "w", 0}), 1);
    assert_int_equal(compare("once", (struct shop_run){"postgres", "", "20", "4", "w", 0}), 0);
    assert_int_equal(compare("other", (struct shop_run){"postgres", "", "20", "4", "w", 0}), 1);
}

static void a_crash_of_the_copy_ends_the_process_with_its_signal(void **state) {
    (void)state;
    fflush(NULL);
    pid_t process = fork();
    if (process == 0) {
        struct text outcome = {0};
        crashes = true;
        add_outcome("crash", &(struct shop_run){"postgres", "", "20", "4", "w", 0}, preload_simulate, &outcome);
        _exit(0);
    }
    int status = 0;
    assert_int_equal(waitpid(process, &status, 0), process);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGUSR1);
}

TEST_GROUP(preload, cmocka_unit_test(each_algorithm_has_its_own_results),
           cmocka_unit_test(the_tables_are_filled_again_only_if_they_differ),
           cmocka_unit_test(a_crash_of_the_copy_ends_the_process_with_its_signal))
