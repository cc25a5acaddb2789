/* test_explore_schedule.c - the search of schedules in the short notation: known counts, and `play` as an oracle. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/explore/schedule/explore_schedule.h"
#include "sim/explore/search/explore.h"
#include "sim/schedules/show/play.h"
#include "sim/schedules/show/play_statements.h"
#include "tests/support/harness.h"
#include "tests/support/selection.h"
#include "tests/support/trial.h"

/* `algorithm` may have options, as in struct trial. */
static struct explore_subject *subject_of(const char *algorithm, const char *text) {
    struct trial_play trial;
    trial_open(&trial, algorithm, "c1");
    struct explore_subject *subject = explore_schedule_new(&(struct explore_input){
        .bytes = text, .length = strlen(text), .algorithm = trial.play.algorithm, .options = trial.play.options});
    trial_close(&trial);
    return subject;
}

static struct explore_answer search(const char *algorithm, const char *text, bool is_plain) {
    struct explore_subject *subject = subject_of(algorithm, text);
    assert_string_equal(text_string(&subject->mistake), "");
    struct explore *explore = explore_new(subject, (struct explore_request){.is_plain = is_plain});
    struct explore_answer answer;
    assert_int_equal(explore_advance(explore, UINT64_MAX), EXPLORE_IS_DONE);
    explore_conclude(explore, &answer);
    explore_free(explore);
    subject->free(subject);
    return answer;
}

static const struct explore_finding *find(const struct explore_answer *answer, enum explore_kind kind,
                                          const char *name) {
    for (size_t i = 0; i < answer->findings.count; i++) {
        if (answer->findings.items[i].kind == kind && strcmp(answer->findings.items[i].name, name) == 0) {
            return &answer->findings.items[i];
        }
    }
    return NULL;
}

/* ---- Known answers ---- */

#define UPDATES "r1(x) w1(x) c1 r2(x) w2(x) c2"
#define CROSSED "w1(x) w1(y) c1 w2(y) w2(x) c2"

static void counts_are_those_worked_out_by_hand(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *text;
        uint64_t orders;
        enum explore_kind kind;
        const char *name;
        uint64_t count;
    } cases[] = {
        /* Two transactions of three steps have 20 orders. In 4, T1's second step precedes T2's first one. In 4 others it
         * is the reverse. In the remaining 12, both first steps come first. */
        {"none", UPDATES, 20, EXPLORE_UNSERIAL, "", 12},
        {"none", "r2(x) r1(x) w2(x) w1(x)", 20, EXPLORE_UNSERIAL, "", 12},
        {"none", "b1 r1(x) w1(x) c1 b2 r2(x) w2(x) c2", 20, EXPLORE_UNSERIAL, "", 12},
        {"none", UPDATES, 20, EXPLORE_FINAL, "{\"t\":[[\"x\",101]]}", 10},
        {"2pl", UPDATES, 20, EXPLORE_DEADLOCK, "", 12},
        {"postgres-rc", CROSSED, 20, EXPLORE_CODE, "40P01", 12},
        {"2pl-timeout", CROSSED, 20, EXPLORE_ERROR, "timeout", 12},
        {"calvin", CROSSED, 20, EXPLORE_DEADLOCK, "", 0},
        /* Only the 2 serial orders have no overlap. */
        {"postgres-rr", UPDATES, 20, EXPLORE_RETRY, "40001", 18},
        {"no-wait", "w1(x) w2(x)", 6, EXPLORE_RETRY, "nowait", 4},
        {"2pl", "u1(x):nowait u2(x):nowait", 6, EXPLORE_ERROR, "nowait", 4},
        {"postgres-rc", "init\ni1(x) i2(x)", 6, EXPLORE_ERROR, "23505", 6},
        /* T1 never ends, so T2 hangs if T1 comes first. */
        {"2pl", "w1(x) w2(x) c2", 3, EXPLORE_HANG, "", 1},
        /* T2 reads the value that is rolled back: w1 r2 a1 c2, or w1 r2 c2 a1. */
        {"lock-ru", "w1(x) a1 r2(x) c2", 6, EXPLORE_UNSERIAL, "", 2},
        {"none", "r1(x)", 1, EXPLORE_FINAL, "{\"t\":[[\"x\",0]]}", 1},
        {"2pl", "table u: k\nw1(k,5) d2(x)", 6, EXPLORE_FINAL, "{\"t\":[],\"u\":[[\"k\",5]]}", 6},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct explore_answer answer = search(cases[i].algorithm, cases[i].text, false);
        const struct explore_finding *finding = find(&answer, cases[i].kind, cases[i].name);
        uint64_t count = finding != NULL ? finding->orders : 0;
        if (answer.orders != cases[i].orders || count != cases[i].count) {
            fail_msg("%s on %s: %" PRIu64 " of %" PRIu64, cases[i].algorithm, cases[i].text, count, answer.orders);
        }
        explore_answer_free(&answer);
    }
}

static void mistakes_have_a_place(void **state) {
    (void)state;
    static const struct {
        const char *text, *words;
        uint32_t line, column;
    } cases[] = {{"r1(x) c1\nr2(x) c2", "a second schedule", 2, 1}, {"", "no schedule", 1, 1},
                 {"init x=1\nr1(x) f1(s)", "no savepoint s", 2, 7}, {"r1(x) b2:rc", "b2:rc asks for", 1, 7},
                 {"table u: k\nr1(k) l2(u,X)", "LOCK TABLE", 2, 7}, {"site B: y\nr1(x) r2(y)", "sites", 2, 1},
                 {"ts T1=2 T2=1\nr1(x) w2(x)", "`ts' line", 2, 1}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct explore_subject *subject = subject_of("mvto", cases[i].text);
        assert_non_null(strstr(text_string(&subject->mistake), cases[i].words));
        assert_int_equal(subject->line, cases[i].line);
        assert_int_equal(subject->column, cases[i].column);
        subject->free(subject);
    }
}

static void the_bounds_name_steps_over_several_rows(void **state) {
    (void)state;
    struct explore_subject *simple = subject_of("2pl", UPDATES), *scan = subject_of("2pl", "b1:rc u1(x,y) w2(P,1)");
    assert_true(simple->bounds.length == 0 && !simple->sets_level);
    assert_true(scan->bounds.length > 0 && scan->sets_level);
    simple->free(simple);
    scan->free(scan);
}

static void the_example_keeps_the_header(void **state) {
    (void)state;
    static const char header[] = "init a=1 b=2\nid a=4 b=5 c=9\npred P: v%2=0 & v<7 & id>=2 & id<=8\ntable u: b P\n"
                                 "site B: a\nindex v\n";
    struct text text = {0};
    text_add(&text, "%sw1(a) w1(P) i1(c) w2(b) w2(a)", header);
    struct explore_answer answer = search("2pl", text_string(&text), false);
    const struct explore_finding *finding = find(&answer, EXPLORE_DEADLOCK, "");
    assert_non_null(finding);
    assert_memory_equal(text_string(&finding->example), header, strlen(header));
    explore_answer_free(&answer);
    text_free(&text);
}

static void orders_that_cannot_differ_are_played_once(void **state) {
    (void)state;
    static const char *const texts[] = {"w1(x) w1(x) w1(x) w2(x) w2(x) w2(x)", "r1(a) r1(b) r1(c) r2(d) r2(e) r2(f)"};
    for (size_t i = 0; i < 2; i++) {
        struct explore_answer answer = search("2pl", texts[i], false);
        assert_int_equal(answer.orders, 70);
        assert_in_range(answer.playouts, 1, 60);
        explore_answer_free(&answer);
    }
}

static void a_finding_can_need_another_time_of_purge(void **state) {
    (void)state;
    struct explore_answer answer = search("innodb-rr", "init x=1 y=2\nu1(x) i1(x,1) c1 i2(y,2) a2 d3(P) c3", false);
    const struct explore_finding *finding = find(&answer, EXPLORE_DEADLOCK, "");
    assert_true(finding != NULL && finding->orders == 0 && finding->rules.purges);
    assert_non_null(strstr(text_string(&finding->example), "# This finding needs a purge that runs before"));
    explore_answer_free(&answer);
}

/* The first pass plays each order at most once. Only an engine lets two waiters race. */
static void only_races_are_played_again(void **state) {
    (void)state;
    static const char text[] = "init y=1\ni1(x) a1 i2(x) c2 i3(x) c3";
    struct explore_answer racing = search("innodb-rr", text, false), calm = search("2pl", text, false);
    assert_true(racing.playouts > 2 * racing.orders && calm.playouts <= calm.orders + 1);
    explore_answer_free(&racing);
    explore_answer_free(&calm);
}

/* ---- Random schedules ---- */

enum { TXNS_MAX = 3, TURNS_MAX = 4, SAMPLES = 1 };

struct sample {
    const char *algorithm, *header;
    struct text turns[TXNS_MAX][TURNS_MAX];
    size_t counts[TXNS_MAX];
    struct text text;
};

/* In a form, # is the transaction and ? a row. The first forms use only keys of rows that exist. */
static const char *const forms[] = {"r#(?)", "r#(?)",   "w#(?)",      "w#(?)",        "w#(?,+=1)", "u#(?)",
                                    "s#(?)", "r#(x,y)", "w#(?,@?+1)", "w#(?,$x+1)",   "q#(P)",     "w#(P,+=1)",
                                    "d#(?)", "i#(k,2)", "i#(?,3)",    "u#(?):nowait", "u#(P):skip"};
enum { KEY_FORMS = 10, FORMS = sizeof forms / sizeof forms[0] };

static void add_form(struct stream *stream, const char *form, size_t txn, struct text *out) {
    for (; *form != '\0'; form++) {
        int letter = *form == '#' ? '1' + (int)txn : *form == '?' ? "xyz"[stream_below(stream, 3)] : *form;
        text_add(out, "%c", letter);
    }
    text_add(out, " ");
}

/* Two transactions of four turns, or three shorter ones. Most commit. Some restart, roll back or never end. */
static void draw(struct sample *sample, const struct cc_ops *algorithm, uint64_t seed) {
    static const size_t shapes[][TXNS_MAX] = {{4, 4, 0}, {3, 2, 2}, {2, 3, 3}};
    static const char *const headers[] = {"init x=0 y=1 z=2\npred P: v>=2\n",
                                          "init x=0 y=1 z=2\npred P: v>=2\nindex v\n"};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = seed});
    bool has_keys_only = stream_below(&stream, 2) == 0;
    sample->header = headers[!has_keys_only && stream_below(&stream, 3) == 0];
    if (algorithm->distributed != NULL && stream_below(&stream, 2) == 0) {
        sample->header = "init x=0 y=1 z=2\npred P: v>=2\nsite B: y\n";
    }
    memcpy(sample->counts, shapes[stream_below(&stream, 3)], sizeof sample->counts);
    text_add(&sample->text, "%s", sample->header);
    for (size_t txn = 0; txn < TXNS_MAX; txn++) {
        for (size_t i = 0; i < sample->counts[txn]; i++) {
            struct text *turn = &sample->turns[txn][i];
            uint64_t luck = stream_below(&stream, 10);
            if (luck == 0) {
                add_form(&stream, "b#", txn, turn);
            }
            if (i + 1 < sample->counts[txn] || (luck == 1 && txn > 0)) {
                add_form(&stream, forms[stream_below(&stream, has_keys_only ? KEY_FORMS : FORMS)], txn, turn);
            } else {
                add_form(&stream, luck == 2 ? "a#" : "c#", txn, turn);
            }
            text_add(&sample->text, "%s", text_string(turn));
        }
    }
}

static void sample_free(struct sample *sample) {
    for (size_t i = 0; i < (size_t)TXNS_MAX * TURNS_MAX; i++) {
        text_free(&sample->turns[i / TURNS_MAX][i % TURNS_MAX]);
    }
    text_free(&sample->text);
}

/* Whether the play shows the finding. It reads the steps, where the search reads the events. */
static bool shows(const struct play *play, const struct explore_finding *finding) {
    struct text words = {0};
    bool found = false;
    if (finding->kind == EXPLORE_FINAL) {
        text_add(&words, "{\"t\":[");
        for (size_t i = 0, count = 0; i < play->schedule->row_count; i++) {
            uint32_t row = play->by_id[i];
            if (play->final[row].present) {
                text_add(&words, "%s[\"%s\",%" PRId64 "]", count++ > 0 ? "," : "", play->schedule->rows[row].name,
                         play->final[row].value);
            }
        }
        text_add(&words, "]}");
        found = strcmp(text_string(&words), finding->name) == 0;
    } else if (finding->kind == EXPLORE_UNSERIAL) {
        play_add_serial(play, &words);
        found = strstr(text_string(&words), "no:") != NULL && strstr(text_string(&words), "but view") == NULL;
        found |= play->verdict.anomalies[ANOMALY_G1A].found || play->verdict.anomalies[ANOMALY_G1B].found;
    } else if (finding->kind == EXPLORE_CAVEAT) {
        for (size_t i = 0; i < play->verdict.caveats.count; i++) {
            found |= strcmp(text_string(&play->verdict.caveats.items[i].sentence), finding->name) == 0;
        }
    }
    for (size_t i = 0; i < play->step_count + play->killed.count; i++) {
        bool is_step = i < play->step_count;
        unsigned reason = is_step ? play->steps[i].reason : play->killed.items[i - play->step_count].reason;
        const struct engine_error *error = play_sql_error(play, PLAY_NONE, reason);
        found |= strcmp(error != NULL ? error->code : reason_texts[reason].name, finding->name) == 0;
        found |= finding->kind == EXPLORE_DEADLOCK && (reason == REASON_DEADLOCK || play->cycles.count > 0);
        found |= finding->kind == EXPLORE_HANG && is_step && play->steps[i].outcome == PLAY_WAIT;
    }
    text_free(&words);
    return found;
}

struct oracle {
    const struct sample *sample;
    VECTOR(struct explore_finding) findings; /* what to count */
    size_t sent[TXNS_MAX];
    struct text text;
    uint64_t orders;
};

/* Plays every order that continues oracle->text. */
static void play_all(struct oracle *oracle) {
    size_t length = oracle->text.length;
    bool is_whole = true;
    for (size_t txn = 0; txn < TXNS_MAX; txn++) {
        if (oracle->sent[txn] < oracle->sample->counts[txn]) {
            is_whole = false;
            text_add(&oracle->text, "%s", text_string(&oracle->sample->turns[txn][oracle->sent[txn]++]));
            play_all(oracle);
            oracle->sent[txn]--;
            oracle->text.bytes[oracle->text.length = length] = '\0';
        }
    }
    if (is_whole) {
        struct trial_play trial;
        trial_open(&trial, oracle->sample->algorithm, text_string(&oracle->text));
        oracle->orders++;
        for (size_t i = 0; i < oracle->findings.count; i++) {
            oracle->findings.items[i].orders += shows(&trial.play, &oracle->findings.items[i]);
        }
        trial_close(&trial);
    }
}

static void expect(const struct sample *sample, bool holds, const char *what, const struct explore_finding *finding) {
    if (!holds) {
        fail_msg("%s: %s (kind %d, `%s') on\n%s", sample->algorithm, what, finding->kind, finding->name,
                 text_string(&sample->text));
    }
}

static void compare_with_play(const struct sample *sample, const struct explore_answer *answer) {
    struct oracle oracle = {.sample = sample};
    static const enum explore_kind unnamed[] = {EXPLORE_DEADLOCK, EXPLORE_HANG, EXPLORE_UNSERIAL};
    char no_name[] = "";
    for (size_t i = 0; i < 3; i++) {
        vector_push(&oracle.findings, ((struct explore_finding){.kind = unnamed[i], .name = no_name}));
    }
    for (size_t i = 0; i < answer->findings.count; i++) {
        const struct explore_finding *finding = &answer->findings.items[i];
        if (finding->kind >= EXPLORE_CODE) {
            vector_push(&oracle.findings, ((struct explore_finding){.kind = finding->kind, .name = finding->name}));
        } else if (finding->orders > 0) {
            struct trial_play trial;
            trial_open(&trial, sample->algorithm, text_string(&finding->example));
            expect(sample, shows(&trial.play, finding), "the example lacks the finding", finding);
            trial_close(&trial);
        }
    }
    text_add(&oracle.text, "%s", sample->header);
    play_all(&oracle);
    assert_int_equal(answer->orders, oracle.orders);
    for (size_t i = 0; i < oracle.findings.count; i++) {
        const struct explore_finding *wanted = &oracle.findings.items[i],
                                     *got = find(answer, wanted->kind, wanted->name);
        expect(sample, wanted->orders == (got != NULL ? got->orders : 0), "`play' counts otherwise", wanted);
    }
    vector_free(&oracle.findings);
    text_free(&oracle.text);
}

static void compare_with_plain(const struct sample *sample, const struct explore_answer *answer) {
    struct explore_answer plain = search(sample->algorithm, text_string(&sample->text), true);
    for (size_t i = 0; i < plain.findings.count; i++) {
        const struct explore_finding *wanted = &plain.findings.items[i],
                                     *got = find(answer, wanted->kind, wanted->name);
        expect(sample, got != NULL && got->orders == wanted->orders, "the plain search counts otherwise", wanted);
    }
    assert_int_equal(answer->findings.count, plain.findings.count);
    assert_int_equal(answer->orders, plain.orders);
    explore_answer_free(&plain);
}

/* The final values depend on the order of a write and a dirty read, and on the order of two postponed writes. */
static void orders_that_can_differ_are_not_merged(void **state) {
    (void)state;
    static const char *const cases[][2] = {{"lock-ru", "r1(y) w1(x) r2(y) r2(z) r2(x) w2(z,$x)"},
                                           {"2pl", "w1(x) r2(x) w2(y) r3(x) r3(z) w3(y)"}};
    for (size_t i = 0; i < 2; i++) {
        struct sample sample = {.algorithm = cases[i][0]};
        text_add(&sample.text, "%s", cases[i][1]);
        struct explore_answer answer = search(cases[i][0], cases[i][1], false);
        compare_with_plain(&sample, &answer);
        explore_answer_free(&answer);
        sample_free(&sample);
    }
}

static void try_samples(const char *algorithm, uint64_t first_seed) {
    struct trial_play trial;
    trial_open(&trial, algorithm, "c1");
    const struct cc_ops *ops = trial.play.algorithm;
    bool is_serializable = cc_level(ops, trial.play.options) == LEVEL_SER && (ops->flags & CC_NO_CERTIFICATE) == 0 &&
                           !cc_is_unrecoverable(ops, trial.play.options);
    trial_close(&trial);
    for (uint64_t seed = first_seed; seed < first_seed + SAMPLES; seed++) {
        struct sample sample = {.algorithm = algorithm};
        draw(&sample, ops, seed);
        struct explore_answer answer = search(algorithm, text_string(&sample.text), false);
        compare_with_play(&sample, &answer);
        compare_with_plain(&sample, &answer);
        for (size_t i = 0; i < answer.findings.count; i++) {
            const struct explore_finding *finding = &answer.findings.items[i];
            expect(&sample, finding->kind != EXPLORE_BUG && (finding->kind != EXPLORE_UNSERIAL || !is_serializable),
                   "a promise is broken", finding);
        }
        explore_answer_free(&answer);
        sample_free(&sample);
    }
}

static void the_search_agrees_with_play_under_every_algorithm(void **state) {
    (void)state;
    SELECTION_EACH (i) {
        try_samples(cc_registry[i]->name, 1000 * i);
    }
    try_samples("2pl rollback=partial", 1);
    try_samples("2pl victim=random", 1);
}

TEST_GROUP(explore_schedule, cmocka_unit_test(counts_are_those_worked_out_by_hand),
           cmocka_unit_test(a_finding_can_need_another_time_of_purge), cmocka_unit_test(only_races_are_played_again),
           cmocka_unit_test(orders_that_can_differ_are_not_merged), cmocka_unit_test(mistakes_have_a_place),
           cmocka_unit_test(the_bounds_name_steps_over_several_rows), cmocka_unit_test(the_example_keeps_the_header),
           cmocka_unit_test(orders_that_cannot_differ_are_played_once),
           cmocka_unit_test(the_search_agrees_with_play_under_every_algorithm))
