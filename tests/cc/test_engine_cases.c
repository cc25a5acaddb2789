/* test_engine_cases.c - plays every case in tests/cc/engines, and compares each step with the real engine's. */
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/schedules/show/play.h"
#include "sim/schedules/show/play_statements.h"
#include "tests/support/harness.h"
#include "tests/support/twin.h"

static const char *string_at(const json_t *object, const char *key) {
    return json_string_value(json_object_get(object, key));
}

static void add_numbers(const char *keyword, json_t *numbers, struct text *out) {
    const char *name;
    json_t *value;
    text_add(out, "%s", keyword);
    json_object_foreach(numbers, name, value) { text_add(out, " %s=%lld", name, (long long)json_integer_value(value)); }
    text_add(out, "\n");
}

static void parse(const json_t *wanted, const char *sites, struct schedule_book *book) {
    json_t *tables = json_object_get(wanted, "tables"), *predicates = json_object_get(wanted, "pred"), *value;
    const char *name, *index = string_at(wanted, "index");
    struct text text = {0};
    add_numbers("init", json_object_get(wanted, "init"), &text);
    add_numbers("id", json_object_get(wanted, "ids"), &text);
    json_object_foreach(tables, name, value) {
        text_add(&text, "table %s:", name);
        for (size_t i = 0; i < json_array_size(value); i++) {
            text_add(&text, " %s", json_string_value(json_array_get(value, i)));
        }
        text_add(&text, "\n");
    }
    json_object_foreach(predicates, name, value) { text_add(&text, "pred %s: %s\n", name, json_string_value(value)); }
    text_add(&text, "%sindex %s\n%s\n", sites, index != NULL ? index : "", string_at(wanted, "schedule"));
    schedule_parse(book, "case", text.bytes, text.length, NULL);
    text_free(&text);
    assert_int_equal(book->mistake_count, 0);
}

static void open_spec(const json_t *wanted, bool has_sites, struct spec *spec) {
    json_t *options = json_object_get(wanted, "options"), *value;
    const char *name;
    struct text settings = {0}, error = {0};
    json_object_foreach(options, name, value) {
        text_add(&settings, "algorithm.%s=%s ", name, json_string_value(value));
    }
    if (has_sites && strcmp(string_at(wanted, "algorithm"), "cockroachdb") == 0) {
        text_add(&settings, "algorithm.max_offset=0"); /* the cases have no uncertain reads */
    }
    assert_true(spec_open(spec, string_at(wanted, "algorithm"), "idle"));
    assert_true(spec_set(spec, text_string(&settings), &error));
    text_free(&settings);
}

/* Lists are compared in any order. */
static bool agree(const json_t *wanted, const json_t *got, const char *key) {
    const json_t *left = json_object_get(wanted, key), *right = json_object_get(got, key);
    if (!json_is_array(left) || !json_is_array(right)) {
        return left == right || json_equal(left, right);
    }
    size_t count = json_array_size(left), found = 0;
    for (size_t i = 0; i < count; i++) {
        size_t k = 0;
        while (k < count && !json_equal(json_array_get(left, i), json_array_get(right, k))) {
            k++;
        }
        found += k < count;
    }
    return found == count && json_array_size(right) == count;
}

/* A measurement cannot distinguish a wait that ends within its own step from no wait. */
static size_t end_of(const json_t *step, size_t index) {
    const json_t *resumed = json_object_get(step, "resumed_after");
    return resumed != NULL ? (size_t)json_integer_value(resumed) : index;
}

static bool steps_agree(const json_t *wanted, const json_t *got, size_t index, bool names_blockers) {
    return agree(wanted, got, "outcome") && agree(wanted, got, "reason") && agree(wanted, got, "rows") &&
           (json_object_get(wanted, "count") == NULL || agree(wanted, got, "count")) &&
           end_of(wanted, index) == end_of(got, index) && (!names_blockers || agree(wanted, got, "waits_for"));
}

static bool has_partial_verdict(const struct play *play) {
    for (size_t i = 0; i < play->verdict.caveats.count; i++) {
        if (play->verdict.caveats.items[i].kind != CAVEAT_MODEL_DIFFERENCE) {
            return true;
        }
    }
    return false;
}

/* Returns the name of the first part that is wrong, or NULL. */
static const char *difference(const json_t *wanted, const json_t *got, const struct play *play) {
    const json_t *steps = json_object_get(wanted, "steps"), *played = json_object_get(got, "steps");
    bool names_blockers = play->algorithm->engine != NULL && strcmp(play->algorithm->engine->name, "PostgreSQL") == 0;
    assert_int_equal(json_array_size(played), json_array_size(steps));
    for (size_t i = 0; i < json_array_size(steps); i++) {
        if (!steps_agree(json_array_get(steps, i), json_array_get(played, i), i, names_blockers)) {
            return string_at(json_array_get(steps, i), "op");
        }
        if (play->algorithm->engine != NULL && play->steps[i].reason != REASON_NONE &&
            play_sql_error(play, PLAY_NONE, play->steps[i].reason) == NULL) {
            return "the list of error codes";
        }
    }
    if (play->lost_wake.length > 0) {
        return "a wake-up";
    }
    /* The case is judged by values. A verdict by conflicts may be stricter, but never laxer. */
    if (json_is_false(json_object_get(wanted, "serializable")) && !has_partial_verdict(play) &&
        json_is_true(json_object_get(json_object_get(got, "verdict"), "serializable"))) {
        return "the verdict";
    }
    return agree(wanted, got, "ends") && agree(wanted, got, "final") ? NULL : "the final state";
}

/* In this case, c2 locks y while it waits for x at another site. T1 then reads y and wounds T2. */
static bool prepares_in_parallel(const json_t *wanted, const struct play *play) {
    return strcmp(play->algorithm->name, "spanner") == 0 &&
           strcmp(string_at(wanted, "schedule"), "b1 b2 r1(x) r2(x,y) w2(x,12) w2(y,18) c2 r1(y) c1") == 0 &&
           play->schedule->rows[0].site != play->schedule->rows[1].site;
}

/* The product that the algorithm stands for must give the same play, apart from its name. */
static bool product_agrees(const struct spec *spec, const struct schedule *schedule, const json_t *wanted) {
    void *options;
    const struct cc_ops *product = twin_of(spec->run.algorithm, spec->algorithm_options, &options);
    if (product == NULL) {
        return true;
    }
    struct play play;
    play_record(&play, schedule, product, options, PLAY_RECORD_MOMENTS | PLAY_RECORD_STORY);
    json_t *got = play_json(&play, false);
    json_object_set(got, "algorithm", json_object_get(wanted, "algorithm"));
    json_object_set_new(got, "level", json_null());
    bool same = json_equal(got, wanted) && !play.promise_broken;
    json_decref(got);
    play_free(&play);
    mem_free(options);
    return same;
}

static bool plays_right(const json_t *wanted, const char *sites, const char *path, size_t line) {
    struct schedule_book book = {0};
    struct spec spec;
    struct play play;
    parse(wanted, sites, &book);
    open_spec(wanted, *sites != '\0', &spec);
    play_record(&play, &book.schedules[0], spec.run.algorithm, spec.algorithm_options,
                PLAY_RECORD_MOMENTS | PLAY_RECORD_STORY);
    json_t *got = play_json(&play, false);
    const char *wrong = difference(wanted, got, &play);
    if (prepares_in_parallel(wanted, &play)) {
        wrong = play.steps[6].reason == REASON_WOUNDED && !play.promise_broken ? NULL : "c2";
    }
    if (wrong == NULL && !product_agrees(&spec, &book.schedules[0], got)) {
        wrong = "the play of the product";
    }
    if (wrong != NULL) {
        print_error("%s:%zu: %s is wrong under %s in %s%s\n", path, line, wrong, play.algorithm->name, sites,
                    string_at(wanted, "schedule"));
    }
    json_decref(got);
    play_free(&play);
    spec_close(&spec);
    schedule_book_free(&book);
    return wrong == NULL;
}

static size_t count_wrong(const char *path, const char *sites) {
    FILE *file = fopen(path, "r");
    char *line = NULL;
    size_t capacity = 0, cases = 0, wrong = 0;
    assert_non_null(file);
    while (getline(&line, &capacity, file) > 0) {
        json_t *wanted = json_loads(line, 0, NULL);
        assert_non_null(wanted);
        wrong += !plays_right(wanted, sites, path, ++cases);
        json_decref(wanted);
    }
    free(line);
    fclose(file);
    assert_true(cases > 0);
    return wrong;
}

static void every_case_plays_as_on_the_engine(void **state) {
    (void)state;
    glob_t files;
    size_t wrong = 0;
    assert_int_equal(glob("tests/cc/engines/*.jsonl", 0, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        wrong += count_wrong(files.gl_pathv[i], "");
    }
    globfree(&files);
    assert_int_equal(wrong, 0);
}

static void distributed_cases_play_at_several_sites(void **state) {
    (void)state;
    const char *path = "tests/cc/engines/play_sites.jsonl";
    assert_int_equal(count_wrong(path, "site B: x y z\n") + count_wrong(path, "site B: y\n") +
                         count_wrong(path, "site B: x\nsite C: y\n"),
                     0);
}

TEST_GROUP(engine_cases, cmocka_unit_test(distributed_cases_play_at_several_sites),
           cmocka_unit_test(every_case_plays_as_on_the_engine))
