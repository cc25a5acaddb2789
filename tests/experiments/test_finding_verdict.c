/* test_finding_verdict.c - the one line that stands for a stored verdict. */
#include "sim/experiments/analysis/finding.h"

#include "tests/support/harness.h"

#define GOAL(point, result) "{\"requirement\": \"R\", \"point\": \"" point "\", \"result\": \"" result "\"}"
#define OF_OLD_VERSION      "{\"result\": \"missed\", \"counts\": false}"
#define CHANGE(word, work)  "{\"sentence\": \"It is " word "\", \"verdict\": \"" word "\", \"work\": {" work "}}"
#define FASTER(work)        CHANGE("faster", work)
#define RACE                "\"result\": \"race\""
#define DIFFERS             "\"result\": \"differs\""
#define PARTIAL             "\"result\": \"same\", \"partial\": true"
#define VERSION(name, word, metric, change)                                                                   \
    "{\"version\": \"" name "\", \"verdict\": \"" word "\", \"metric\": \"" metric "\", \"change\": " #change \
    ", \"point\": \"algorithm=2pl clients=1\"}"
#define TPS(name, word, change) VERSION(name, word, "throughput_tps", change)
#define STATED(sentence, low)                                                                               \
    "{\"version\": \"occ\", \"verdict\": \"faster\", \"metric\": \"response_mean_ms\", \"change\": -0.25, " \
    "\"point\": \"algorithm=2pl clients=1\", \"low\": " #low ", \"sentence\": \"" sentence "\"}"

/* The figure shows clients=1, and hides clients=2. */
static const struct {
    const char *requirements, *differences, *line;
} cases[] = {
    {"", "", ""},
    {GOAL("a", "met") "," OF_OLD_VERSION, "", "R is met"},
    {GOAL("a", "met") "," GOAL("b", "met"), "", "The requirements are met in all 2 checks"},
    {GOAL("a", "met") "," GOAL("b", "undecided"), "", "R is undecided at b (1 of 2 checks undecided)"},
    {GOAL("a", "undecided") "," GOAL("b", "missed") "," GOAL("c", "missed"), "",
     "R is missed at b (2 of 3 checks missed)"},
    {GOAL("algorithm=2pl clients=1", "met") "," GOAL("algorithm=2pl clients=2", "missed"), "", "R is met"},
    {"", FASTER(""), "It is faster"},
    {"", STATED("-25.0%, between -30.0% and -20.0%", -0.3),
     "occ against 2pl with 1 client: faster (mean response time -25.0%)"},
    {"", STATED("-25.0%, but one pair gives no interval", null), "-25.0%, but one pair gives no interval"},
    {"", STATED("exactly the same runs", 0), "exactly the same runs"},
    {"", FASTER("") "," CHANGE("slower", "") "," FASTER(""), "The new version: faster at 2, slower at 1 of 3 points"},
    {GOAL("a", "met"), FASTER(PARTIAL), "The work may differ. R is met. It is faster"},
    {"", FASTER(DIFFERS) "," FASTER(PARTIAL), "The work differs. The new version: faster at 2 of 2 points"},
    {"", FASTER(RACE) "," FASTER(DIFFERS), "The new version has a race. The new version: faster at 2 of 2 points"},
    {"", TPS("a", "slower", -0.65) "," TPS("b", "faster", 0.6) "," TPS("c", "faster", 3.1),
     "Faster than 2pl: c by 310%, b by 60%. Slower: a by 65%"},
    {"", TPS("a", "faster", 0.6) "," VERSION("b", "faster", "response_mean_ms", -0.5),
     "Faster than 2pl: b by 50%, a by 60%"},
    {"", TPS("a", "not comparable", 9) "," TPS("b", "no difference shown", 0.01),
     "No difference shown from 2pl: b. Not comparable: a"},
    {"", TPS("a", "slower", null) "," TPS("b", "slower", -0.004), "Slower than 2pl: b by 0.4%, a"},
    {"", TPS("a", "slower", -0.1) "," TPS("a", "faster", 0.1) "," TPS("b", "faster", 0.2) "," TPS("b", "faster", 0.3),
     "Faster than 2pl with 1 client: b by 30%, a by 10%"},
};

static void the_line_names_the_worst_result_that_is_shown(void **state) {
    (void)state;
    const char *name = "test.ini";
    struct experiment_request request = {
        .files = &name,
        .file_count = 1,
        .text = "[experiment]\nalgorithm = 2pl occ\ncompare = 2pl\nduration = 1s\n[sweep]\nsystem.terminals = 1, 2\n"
                "[workload]\nname = hot_row\n[cost]\ncpu_access = 1ms\n"};
    SCOPED_TEXT(errors);
    struct experiment *experiment = experiment_load(&request, &errors);
    assert_string_equal(text_string(&errors), "");

    /* The config has no point for the last row. */
    struct mark marks[] = {[1].point = 0, [2].point = 1, [3].point = SIZE_MAX};
    struct analysis analysis = {.experiment = experiment, .marks = marks};
    assert_true(csv_parse(&analysis.summary,
                          "algorithm,workload,system.terminals,replications\n"
                          "2pl,hot_row,1,3\n2pl,hot_row,2,3\n2pl,hot_row,3,3\n",
                          "summary.csv"));
    struct cells shown = analysis.summary.cells;
    shown.rows = 2;

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(json);
        text_add(&json, "{\"requirements\": [%s], \"differences\": [%s]}", cases[i].requirements, cases[i].differences);
        json_t *verdict = json_loads(json.bytes, 0, NULL);
        analysis.manifest.verdict = verdict;
        SCOPED_TEXT(line);
        finding_add_verdict(&analysis, &shown, &line);
        assert_string_equal(text_string(&line), cases[i].line);
        json_decref(verdict);
    }
    csv_free(&analysis.summary);
    experiment_free(experiment);
}

TEST_GROUP(finding_verdict, cmocka_unit_test(the_line_names_the_worst_result_that_is_shown))
