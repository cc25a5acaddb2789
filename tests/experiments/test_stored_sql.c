/* test_stored_sql.c - which files of SQL results store whole, and the stand-in that replaces the others. */
#include <string.h>

#include "sim/experiments/preload/preload.h"
#include "sim/experiments/results/stored_sql.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/experiments/sweep/sweep_stand_in.h"
#include "tests/support/harness.h"
#include "workloads/workload.h"

#define DUMP                                                                                               \
    "CREATE TABLE job (id serial PRIMARY KEY, token text);\nINSERT INTO job (token) VALUES ('private');\n" \
    "-- watch size: SELECT count(*) FROM job\n"
#define POST "INSERT INTO job (token) VALUES ('new'); -- cost: 2ms\n\\sleep 1 ms\n"
#define WORK "DELETE FROM job WHERE id = (SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED);\n"

/* `names` ends with NULL. `stored` may be NULL. */
static struct experiment *load(const char *const *names, const struct stored_sql *stored) {
    SCOPED_TEXT(config);
    text_add(&config, "[experiment]\nalgorithm = postgres mysql\n[system]\nterminals = 2\n[cost]\nround_trip = 1ms\n"
                      "[workload]\nname = sql\nfile =");
    for (size_t i = 0; names[i] != NULL; i++) {
        text_add(&config, "\n  %s/%s", test_directory(), names[i]);
    }
    text_add(&config, "\n");

    const char *name = "shop";
    struct experiment_request request = {.files = &name,
                                         .file_count = 1,
                                         .text = config.bytes,
                                         .only_reads_results = true,
                                         .copies = stored != NULL ? &stored->files : NULL,
                                         .stand_in = stored != NULL ? stored->stand_in : NULL};
    SCOPED_TEXT(errors);
    struct experiment *experiment = experiment_load(&request, &errors);
    assert_string_equal(text_string(&errors), "");
    return experiment;
}

static struct stored_sql store(const struct experiment *experiment) {
    json_t *files = stored_sql_files_json(experiment);
    json_t *stand_in = sweep_stand_in_is_needed(experiment) ? sweep_stand_in_describe(experiment) : NULL;
    struct stored_sql stored = stored_sql_read(files, stand_in);
    json_decref(files);
    json_decref(stand_in);
    return stored;
}

static void write_project(void) {
    test_write_file("dump.sql", DUMP);
    test_write_file("post.sql", POST);
    test_write_file("work.sql", WORK);
}

static void only_a_file_with_load_is_stored_whole(void **state) {
    (void)state;
    static const struct {
        const char *names[4];
        const char *whole; /* for each file that is read: whether it is stored whole */
    } cases[] = {
        {{"dump.sql", "work.sql"}, "ny"},
        {{"dump.sql", "work.sql@3"}, "ny"},
        {{"dump.sql", "work.sql@setup", "post.sql@1"}, "nny"},
        {{"dump.sql", "undo.down.sql", "work.sql"}, "nny"},
        {{"both.sql"}, "y"},
        {{"includes.sql"}, "yny"},
    };
    write_project();
    test_write_file("undo.down.sql", "DROP TABLE job;\n");
    test_write_file("both.sql", DUMP "-- transaction work\n" WORK);
    test_write_file("includes.sql", "\\ir dump.sql\n-- transaction work\n\\ir work.sql\n");

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment *experiment = load(cases[i].names, NULL);
        struct stored_sql stored = store(experiment);
        SCOPED_TEXT(whole);
        for (size_t k = 0; k < stored.files.count; k++) {
            text_add(&whole, stored.files.items[k].content.length > 0 ? "y" : "n");
        }
        assert_string_equal(whole.bytes, cases[i].whole);
        assert_int_equal(stored.stand_in != NULL, strchr(cases[i].whole, 'n') != NULL);
        stored_sql_free(&stored);
        experiment_free(experiment);
    }
}

static void add_facts(const struct experiment *experiment, size_t number, struct text *out) {
    struct point point;
    experiment_point(experiment, number, &point);
    const struct workload_types *types = &point.spec.workload->types;
    struct source_facts facts = sweep_sql_facts(&point.spec);
    text_add(out, "key %llu, digests %llu %llu %llu, costs %d %d, sleeps %d %d, levels %u, written watches %zu",
             (unsigned long long)experiment_run_key(experiment, number, 1),
             (unsigned long long)sweep_sql_text_digest(experiment),
             (unsigned long long)experiment_sql_digest(experiment), (unsigned long long)facts.statements_digest,
             facts.has_costs, facts.has_cpu_costs, facts.has_sleeps, facts.sleeps_between, facts.levels,
             facts.written_watch_count);
    for (size_t i = 0; i < facts.watch_count; i++) {
        text_add(out, "\nwatch %s", facts.watches[i]);
    }
    for (size_t i = 0; i < types->count(point.workload_options); i++) {
        const struct source_worker *worker = &facts.workers[i];
        text_add(out, "\ntype %s, weight %g, cost %g, queues %u %s, %d %d %d", types->name(point.workload_options, i),
                 types->load(point.workload_options, i).weight, facts.query_costs_s[i], worker->queues,
                 worker->inferred != NULL ? worker->inferred : "none", worker->may_work, worker->may_idle,
                 worker->finishes_later);
    }
    point_free(&point);
}

static void a_stand_in_has_the_facts_and_the_keys_of_its_files(void **state) {
    (void)state;
    static const char *const names[] = {"dump.sql", "post.sql@3", "work.sql", NULL};
    write_project();
    struct experiment *original = load(names, NULL);
    struct stored_sql stored = store(original);
    test_write_file("dump.sql", "no SQL");
    struct experiment *stand_in = load(names, &stored);

    for (size_t number = 0; number < experiment_facts(original)->points; number++) {
        SCOPED_TEXT(expected);
        SCOPED_TEXT(found);
        add_facts(original, number, &expected);
        add_facts(stand_in, number, &found);
        assert_non_null(strstr(expected.bytes, "watch work_backlog"));
        assert_string_equal(found.bytes, expected.bytes);
    }

    struct point point;
    experiment_point(stand_in, 0, &point);
    assert_true(preload_has_stand_in(&point.spec));
    point_free(&point);
    experiment_free(stand_in);
    experiment_free(original);
    stored_sql_free(&stored);
}

static void only_the_same_bytes_replace_a_stand_in(void **state) {
    (void)state;
    static const char *const names[] = {"dump.sql", "work.sql", NULL};
    write_project();
    struct experiment *experiment = load(names, NULL);
    char other[] = DUMP;
    other[0] = 'c';
    const char *const dumps[] = {DUMP, other, DUMP "\n"};

    for (size_t i = 0; i < sizeof dumps / sizeof *dumps; i++) {
        struct stored_sql stored = store(experiment);
        test_write_file("dump.sql", dumps[i]);
        stored_sql_find_setup(&stored);
        assert_int_equal(stored.stand_in == NULL, i == 0);
        assert_false(stored_sql_has_changed_script(&stored));
        stored_sql_free(&stored);
    }
    experiment_free(experiment);
}

static void the_whole_set_up_of_an_earlier_release_stays_whole(void **state) {
    (void)state;
    static const char *const names[] = {"old.sql", "work.sql", NULL};
    write_project();
    json_t *files = json_pack("[{so ss}]", "name", json_sprintf("%s/old.sql", test_directory()), "content", DUMP);
    struct stored_sql old = stored_sql_read(files, /*stand_in=*/NULL);
    struct experiment *experiment = load(names, &old);

    struct stored_sql merged = store(experiment);
    assert_null(merged.stand_in);
    assert_string_equal(text_string(&merged.files.items[0].content), DUMP);
    stored_sql_free(&merged);
    experiment_free(experiment);
    stored_sql_free(&old);
    json_decref(files);
}

TEST_GROUP(stored_sql, cmocka_unit_test(only_a_file_with_load_is_stored_whole),
           cmocka_unit_test(a_stand_in_has_the_facts_and_the_keys_of_its_files),
           cmocka_unit_test(only_the_same_bytes_replace_a_stand_in),
           cmocka_unit_test(the_whole_set_up_of_an_earlier_release_stays_whole))
