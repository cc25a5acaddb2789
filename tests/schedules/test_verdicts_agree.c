/* test_verdicts_agree.c - on random schedules, `play` agrees with `check` and with the certifier of timed runs. */
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/core/cc/engine.h"
#include "sim/core/certifier/flaw.h"
#include "sim/schedules/judge/operations.h"
#include "tests/support/harness.h"
#include "tests/support/selection.h"
#include "tests/support/trial.h"

enum { TXNS_MAX = 4, SHOWN_MAX = 20 };

static const char header[] = "init x=0 y=1 z=2\npred P: v>=2\npred Q: v%2=0\npred R: id>=3\n";

/* In a form, # is the transaction, ? a row that exists, ! any row, * a predicate and % a value. */
static const char *const forms[] = {"r#(?)", "r#(!)", "r#(x,y)", "w#(?,%)", "w#(?,+=1)", "w#(?,@?+1)",
                                    "r#(x) w#(?,$x+1)", "u#(?)", "s#(?)", "q#(*)", "u#(*)", "q#(*):1", "q#(*):2",
                                    "w#(*,%)", "w#(*,+=1)", "w#(?,%,if=%)", "p#(s) w#(?,+=1) f#(s)", "i#(t,%)", "d#(!)",
                                    "d#(*)", "i#(!,%)",
                                    /* `check` takes these as written, but `none` has no locks and chooses values. */
                                    "w#(!)", "u#(?):skip", "u#(*):skip", "u#(*):skip:1", "s#(*):nowait",
                                    "u#(y,x):nowait", "w#(*,@?+1)", "w#(*,%,if=%)", "i#(!,@?+1)"};
/* The first forms are reads and writes by key. Plain scans follow them. */
enum { TEXTBOOK_FORMS = 11, FORMS_FOR_CHECK = 21, FORMS = sizeof forms / sizeof forms[0] };

static void add_form(struct stream *stream, const char *form, unsigned txn, struct text *out) {
    for (; *form != '\0'; form++) {
        switch (*form) {
        case '#': text_add(out, "%u", txn + 1); break;
        case '?': text_add(out, "%c", "xyz"[stream_below(stream, 3)]); break;
        case '!': text_add(out, "%c", "xyzt"[stream_below(stream, 4)]); break;
        case '*': text_add(out, "%c", "PQR"[stream_below(stream, 3)]); break;
        case '%': text_add(out, "%c", "0123"[stream_below(stream, 4)]); break;
        default: text_add_bytes(out, form, 1);
        }
    }
    text_add(out, " ");
}

/* Two to four transactions of one to three forms each. Most commit; some roll back or never end. */
static void draw_schedule(uint64_t seed, size_t form_count, struct text *out) {
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = seed});
    uint64_t txns = 2 + stream_below(&stream, TXNS_MAX - 1), left[TXNS_MAX] = {0};
    bool has_ends = stream_below(&stream, 10) > 0;
    for (size_t i = 0; i < txns; i++) {
        left[i] = 2 + stream_below(&stream, 3);
    }
    text_clear(out);
    text_add(out, "%s", header);
    for (uint64_t live = txns; live > 0;) {
        unsigned txn = (unsigned)stream_below(&stream, txns);
        if (left[txn] == 0) {
            continue;
        }
        if (--left[txn] > 0) {
            add_form(&stream, forms[stream_below(&stream, form_count)], txn, out);
            continue;
        }
        uint64_t end = stream_below(&stream, 16);
        if (has_ends && end > 0) {
            add_form(&stream, end == 1 ? "a#" : "c#", txn, out);
        }
        live--;
    }
}

struct tally {
    size_t compared, cycles, differences;
};

static bool has_cycle(const struct verdict *verdict) {
    return verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO;
}

static void count(struct tally *tally, const struct play *play, bool agrees, const char *algorithm,
                  const char *schedule) {
    tally->compared++;
    tally->cycles += has_cycle(&play->verdict);
    if (!agrees && tally->differences++ < SHOWN_MAX) {
        print_error("%s differs (cycle %d, flaws %#x) on\n%s\n", algorithm, has_cycle(&play->verdict), play->flaws,
                    schedule);
    }
}

/* Whether `check` and `none` can see different values. That is so if a value is computed from an absent row: `check` does
 * not know it. It is also so if a transaction returns to a row that it wrote and that another transaction has overwritten. `none` then reads
 * the transaction's own version, while `check` has one version of the row. */
static bool can_see_other_values(const struct schedule *schedule) {
    struct operations history;
    unsigned written[TXNS_MAX] = {0}, overwritten[TXNS_MAX] = {0};
    bool found = false;
    assert_true(operations_build(&history, schedule));
    for (size_t step = 0, i = 0; step < schedule->step_count; step++) {
        uint32_t txn = schedule->steps[step].txn;
        found = found || (schedule->steps[step].predicate != SCHEDULE_NONE && overwritten[txn] != 0);
        for (; i < history.op_count && history.ops[i].step == step; i++) {
            const struct operation *op = &history.ops[i];
            unsigned row = op->kind <= OPERATION_WRITE ? 1u << op->row : 0;
            found = found || (overwritten[txn] & row) != 0 || (op->kind == OPERATION_WRITE && !op->after.known);
            for (size_t other = 0; other < TXNS_MAX && op->kind == OPERATION_WRITE; other++) {
                overwritten[other] |= other != txn ? written[other] & row : 0;
                written[txn] |= row;
            }
        }
    }
    operations_free(&history);
    return found;
}

/* Whether a write follows another transaction's insert or delete that never commits. `play` counts such a write as a
 * read of that change, while it is a blind write for `check`. */
static bool relies_on_lost_change(const struct schedule *schedule) {
    struct operations history;
    bool found = false;
    assert_true(operations_build(&history, schedule));
    for (size_t i = 0; i < history.op_count; i++) {
        const struct operation *write = &history.ops[i];
        if (write->kind != OPERATION_WRITE) {
            continue;
        }
        for (uint32_t at = write->seen; at != OPERATIONS_NONE; at = history.ops[at].seen) {
            const struct operation *earlier = &history.ops[at];
            bool was_present = operations_image_of(&history, earlier->row, earlier->seen).present;
            bool is_lost = earlier->life != write->life && !operations_counts(&history, earlier);
            if (is_lost && earlier->after.present != was_present) {
                found = true;
            }
        }
    }
    operations_free(&history);
    return found;
}

/* ---- play and check ---- */

/* `check` assumes that every step succeeds. In `play`, an insert can fail and a write can find no row. */
static bool ran_as_written(const struct play *play) {
    for (size_t i = 0; i < play->written_count; i++) {
        const struct play_step *step = &play->steps[i];
        const struct schedule_step *written = &play->schedule->steps[i];
        bool is_idle = step->has_count && step->count == 0 && written->row_count > 0 && !written->conditional;
        if (step->outcome != PLAY_OK || is_idle) {
            return false;
        }
    }
    return !can_see_other_values(play->schedule) && !relies_on_lost_change(play->schedule);
}

/* Only `check` has the note on increments (docs/lookup/verdicts.md). */
static size_t count_shared_caveats(const struct verdict *verdict) {
    size_t shared = 0;
    for (size_t i = 0; i < verdict->caveats.count; i++) {
        if (verdict->caveats.items[i].kind != CAVEAT_INCREMENTS) {
            shared++;
        }
    }
    return shared;
}

static bool are_equal(const struct verdict *a, const struct verdict *b) {
    bool equal = a->order_count == b->order_count && count_shared_caveats(a) == count_shared_caveats(b);
    for (enum judge_property p = 0; p < JUDGE_PROPERTIES; p++) {
        equal = equal && verdict_answer(a, p) == verdict_answer(b, p);
    }
    for (size_t i = 0; i < ANOMALY_COUNT; i++) {
        equal = equal && a->anomalies[i].found == b->anomalies[i].found;
    }
    for (size_t i = 0; equal && i < a->order_count; i++) {
        equal = a->order[i] == b->order[i];
    }
    return equal;
}

static void none_agrees_with_check(void **state) {
    (void)state;
    struct tally tally = {0};
    struct text schedule = {0};
    for (uint64_t seed = test_seed(0); tally.compared < (test_long() ? 15000 : 1500); seed++) {
        struct trial_play trial;
        struct verdict checked;
        bool is_textbook = seed % 2 == 0;
        draw_schedule(seed, is_textbook ? TEXTBOOK_FORMS : FORMS_FOR_CHECK, &schedule);
        trial_open(&trial, "none", schedule.bytes);
        if (is_textbook || ran_as_written(&trial.play)) {
            assert_true(judge(&checked, trial.play.schedule));
            count(&tally, &trial.play, are_equal(&trial.play.verdict, &checked), "check", schedule.bytes);
            verdict_free(&checked);
        }
        trial_close(&trial);
    }
    text_free(&schedule);
    assert_int_equal(tally.differences, 0);
    assert_in_range(tally.cycles, tally.compared / 10, tally.compared * 9 / 10);
}

/* ---- play and the certifier ---- */

static bool agrees_with_certifier(const struct play *play) {
    const struct verdict *verdict = &play->verdict;
    unsigned reads = 1u << FLAW_G1A | 1u << FLAW_G1B;
    bool bad_read = verdict->anomalies[ANOMALY_G1A].found || verdict->anomalies[ANOMALY_G1B].found;
    if (has_cycle(verdict) != ((play->flaws & ~reads) != 0)) {
        return false;
    }
    /* The certifier judges a dirty read only when the writer ends. It also counts dirty rows that a limited scan
     * passed over, for which `play` prints a caveat. */
    return (play->flaws & reads) != 0 ? bad_read || caveats_leave_open(&verdict->caveats)
                                      : !bad_read || verdict->unfinished > 0;
}

/* `none` gets the verdict of `check`, which also counts conflicts with intermediate writes. Here a copy of it is judged by
 * versions like any other algorithm. */
static void compare_parsed(struct tally *tally, const struct cc_ops *ops, const void *options,
                           const struct schedule_book *book, const char *schedule) {
    bool is_none = strcmp(ops->name, "none") == 0;
    struct cc_ops copy = *ops;
    struct play play;
    copy.flags = CC_SHOWS_DIRTY | CC_SITES;
    play_record(&play, &book->schedules[0], is_none ? &copy : ops, options, 0);
    assert_string_equal(text_string(&play.lost_wake), "");
    if (play.judged) {
        bool is_broken = !is_none && play.has_sites && play.promise_broken;
        count(tally, &play, agrees_with_certifier(&play) && !is_broken, ops->name, schedule);
    }
    play_free(&play);
}

static void compare(struct tally *tally, const char *algorithm, const char *schedule) {
    struct trial_play trial;
    trial_open(&trial, algorithm, schedule);
    compare_parsed(tally, trial.play.algorithm, trial.options, &trial.book, schedule);
    trial_close(&trial);
}

static void compare_all(struct tally *tally, const char *schedule) {
    struct schedule_book book = {0};
    schedule_parse(&book, "random", schedule, strlen(schedule), NULL);
    SELECTION_EACH (i) {
        compare_parsed(tally, cc_registry[i], NULL, &book, schedule);
    }
    schedule_book_free(&book);
}

/* Only engines that choose the rows of a scan use an index. */
static void compare_with_index(struct tally *tally, const char *schedule) {
    struct text indexed = {0};
    text_add(&indexed, "index v\n%s", schedule);
    struct schedule_book book = {0};
    schedule_parse(&book, "random", indexed.bytes, indexed.length, NULL);
    SELECTION_EACH (i) {
        if (cc_registry[i]->engine != NULL && cc_registry[i]->engine->next_row != NULL) {
            compare_parsed(tally, cc_registry[i], NULL, &book, indexed.bytes);
        }
    }
    schedule_book_free(&book);
    text_free(&indexed);
}

static void every_algorithm_agrees_with_the_certifier(void **state) {
    (void)state;
    static const char *const variants[] = {"2pl rollback=partial", "2pl phantoms=none", "2pl phantoms=predicate"};
    struct tally tally = {0};
    struct text schedule = {0};
    for (uint64_t seed = test_seed(0); seed < test_seed(test_long() ? 3000 : 100); seed++) {
        draw_schedule(seed, FORMS, &schedule);
        compare_all(&tally, schedule.bytes);
        compare_with_index(&tally, schedule.bytes);
        compare(&tally, variants[seed % (sizeof variants / sizeof variants[0])], schedule.bytes);
    }
    text_free(&schedule);
    assert_int_equal(tally.differences, 0);
    assert_true(tally.cycles > tally.compared / 200);
}

static void verdicts_agree_at_several_sites(void **state) {
    (void)state;
    static const char *const places[] = {"site B: y t\n", "site B: x\nsite C: y z\n", "site B: x y z t\n"};
    struct tally tally = {0};
    struct text steps = {0}, schedule = {0};
    for (uint64_t seed = test_seed(0); seed < test_seed(test_long() ? 1000 : 60); seed++) {
        draw_schedule(seed, FORMS, &steps);
        text_clear(&schedule);
        text_add(&schedule, "%s%s%s%s", header, places[seed % 3], seed % 2 == 0 ? "b2@B:ro " : "",
                 steps.bytes + strlen(header));
        SELECTION_EACH (i) {
            if ((cc_registry[i]->flags & CC_SITES) != 0) {
                compare(&tally, cc_registry[i]->name, schedule.bytes);
            }
        }
    }
    /* Site C passes over an uncommitted row that lies beyond the scan's limit. */
    text_clear(&schedule);
    text_add(&schedule, "%ssite B: x\nsite C: y z\nu2(x):skip w3(y,@x+1) q1(Q):1 i3(t,3) c1 c2 i3(z,2) a3", header);
    compare(&tally, "none", schedule.bytes);
    text_free(&steps);
    text_free(&schedule);
    assert_int_equal(tally.differences, 0);
    assert_true(tally.cycles > tally.compared / 200);
}

static void both_find_cycles_through_rows_that_a_scan_rejects(void **state) {
    (void)state;
    static const char *const schedules[] = {"init z=2\npred P: v=2\nr2(z) w1(z,3) c1 w3(z,4) c3 q2(P) c2",
                                            "init z=2\npred P: v=2\nr2(z) w1(z,3) c1 d3(z) c3 q2(P) c2",
                                            "init x=0 z=2\npred P: v=2\nr2(x) w1(x,1) w1(z,3) c1 d3(z) c3 q2(P) c2",
                                            "init x=0 z=2\npred P: v>=2\nw1(P,5,if=3) w2(z,3) w2(x,1) c2 r1(x) c1"};
    struct tally tally = {0};
    for (size_t i = 0; i < sizeof schedules / sizeof schedules[0]; i++) {
        compare(&tally, "mvcc-rc", schedules[i]);
        assert_int_equal(tally.cycles, i + 1);
    }
    compare(&tally, "none", "init y=1\npred Q: v%2=0\nw2(y,0) w1(y,+=1) c1 u2(Q) c2");
    compare(&tally, "none", "init x=0 y=1\npred Q: v=0\nr3(x) w2(y,0) w1(y,1) w1(x,1) c1 q3(Q) c3 c2");
    compare(&tally, "none", "init x=5 y=1\npred Q: v=0\nr3(x) w2(y,0) w1(y,1) w1(x,1) c1 q3(Q) c3 c2");
    compare(&tally, "none", "init y=1 z=2\nw3(y,0) w1(z,1) d2(y) r2(z) c2 c3 r1(y) c1");
    compare(&tally, "sqlserver-rc", "init z=2\npred P: v>=2\nd3(z) c3 i1(t,0) w2(P,+=1) r2(z) c2 i1(z,3) c1");
    assert_int_equal(tally.cycles, tally.compared);
    compare(&tally, "sqlserver-ser", "init x=0 y=1 z=2\npred Q: v%2=0\nd1(x) w3(Q,@y+1) c1 c3");       /* no cycle */
    compare(&tally, "mvto", "init x=0 z=2\npred P: v>=2\nr1(z) d3(x) w1(x,3) c3 c1 w2(P,3) r2(x) c2"); /* no cycle */
    assert_int_equal(tally.differences, 0);
}

static const struct {
    const char *algorithm;
    bool has_cycle;
    const char *steps;
} rare_cases[] = {
    /* A version commits above an uncommitted one. The lower writer's end decides which of them left the predicate. */
    {"none", false, "w3(Q,@z+1) q3(P):1 i3(z,1) w2(x,1) q4(Q):2 i4(t,2) d1(z) c4 r2(t) i1(t,2) c2 q1(Q) c3"},
    {"none", false, "w2(P,1) s1(P):nowait i3(t,1) w1(R,3) w1(P,1) d4(x) c1 w3(P,+=1) w4(Q,+=1) c3 c4 r2(y) d2(y) c2"},
    {"none", false, "w3(x,3) w2(x,1) q4(Q) w4(y,3) c4 r2(y) c2 c3"},
    {"none", true, "w3(x,2) w2(x,1) q4(Q) w4(y,3) c4 r2(y) c2 c3"},
    {"none", true, "w3(x,3) w2(x,1) q4(Q) w4(y,3) c4 r2(y) c2 a3"},
    {"none", true, "w3(x,3) w2(x,1) q4(Q) w4(y,3) c4 r2(y) c2"},
    /* The versions of a new row commit in reverse order. */
    {"none", false, "w1(y,+=1) w2(Q,1,if=3) i2(t,2) c1 w4(R,@z+1) r2(x,y) d3(R) c3 u4(x) c4 c2"},
    /* A row is deleted while a scan waits for it. */
    {"innodb-ru", true, "q1(P):2 r3(y) w4(P,+=1) r2(x,y) q3(R) w3(P,+=1) d4(R) w1(Q,+=1) u1(y,x):nowait c4 a2 c1 c3"},
    {"innodb-rc", true, "q2(Q):2 d2(Q) w2(t) q3(R) w1(z,+=1) d3(R) c2 c3 s1(P):nowait r1(x) c1"},
    {"innodb-rc", true, "q4(Q) d1(P) d3(Q) r4(z) w4(P,@y+1) r2(x) r2(z) r2(x) w2(y,$x+1)"},
    {"innodb-ser", true, "p2(s) w2(z,+=1) f2(s) d3(R) s2(R):nowait w1(z,+=1) d2(P) c2 c3 u1(z) c1"},
    /* A row is inserted and changed again behind a scan that waits. */
    {"innodb-rc", true, "d5(x) c5 u2(z) u1(P) i3(x,2) c3 w4(x,3) c4 c2 r1(x) c1"},
    {"postgres-rc", true, "d5(x) c5 u2(z) u1(P) i3(x,2) c3 d4(x) c4 c2 r1(x) c1"},
    {"postgres-rr", false, "d5(x) c5 u2(z) u1(P) i3(x,2) c3 d4(x) c4 c2 r1(x) c1"},
    /* An index scan omits the rows that fail its predicate or its if=. */
    {"innodb-ser", false, "index v\nw2(y,2) w3(P,0,if=3) r3(x) w3(y,$x+1) u3(x):skip c2 c3"},
    {"innodb-rc", true, "index v\nr1(z) w2(z,0) c2 u1(P) c1"},
    {"innodb-rc", true, "index v\nr1(z) d2(z) u1(P) c2 c1"},
    /* A row enters the predicate after the snapshot, and before a plain search of the index. */
    {"innodb-rr", true, "index v\nr1(y) r2(y) w2(x,3) c2 q1(P) w1(y,0) c1"},
    {"innodb-rr", true, "index v\nr1(y) r2(y) i2(t,3) c2 q1(P) w1(y,0) c1"},
    {"innodb-rr", true, "index v\nr1(y) r2(y) i2(t,3) c2 d3(t) c3 q1(P) w1(y,0) c1"},
    {"innodb-rr", false, "index v\nr1(y) w2(x,3) c2 w3(x,2) q1(P) c3 q1(P) c1"},
    /* A row enters and leaves the predicate while an index search waits. */
    {"innodb-rr", true, "index v\nw4(y) q3(Q):1 r1(x,y) r2(x) w2(y,$x+1) q2(Q):1 i3(z,0) d1(P) w1(R,3)"},
    {"innodb-ru", true, "index v\nw4(z) w4(y) r2(x,y) d3(Q) d3(x) q1(P):2 d2(P)"},
    /* A row matches throughout, but moves behind an index search that waits. */
    {"innodb-rc", true,
     "index v\nw3(z,@z+1) u1(x):skip w4(R,2) w1(P,3) c4 r2(x,y) i1(t,0) i2(t,2) c1 u3(y,x):nowait c3 c2"},
    {"innodb-rc", true, "index v\nw3(y,5) w3(z,7) c3 u2(y) u1(P) w2(z,3) c2 c1"},
    {"innodb-rc", false, "index v\nw3(y,5) w3(z,7) c3 u2(y) u1(P) w2(z,6) c2 c1"},
    /* A row enters and leaves behind a scan that does not use the index. */
    {"innodb-rc", false, "index v\nd5(x) c5 r1(x) u2(z) u1(Q) i3(x,2) c3 d4(x) c4 c2 c1"},
    /* A scan waits for a row that is deleted and inserted again. Its other rows still count. */
    {"postgres-rc", true, "w3(y,@z+1) d3(P) w1(x,+=1) q2(Q) i3(z,2) w2(Q,+=1) w1(Q,+=1) c2 c1 c3"},
    /* A read returns two rows with one key. */
    {"postgres-rr", true, "q1(R):1 c1 u2(y,x):nowait d2(x) i3(x,3) u3(P):skip r3(x,y) s2(R):nowait c3 c2"},
    {"postgres-rr", true, "r3(y) d2(x) c2 i3(x,3) q3(Q) c3"}};

static void both_judge_rare_schedules_correctly(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof rare_cases / sizeof rare_cases[0]; i++) {
        struct tally tally = {0};
        struct text schedule = {0};
        text_add(&schedule, "%s%s", header, rare_cases[i].steps);
        compare(&tally, rare_cases[i].algorithm, schedule.bytes);
        if (tally.compared != 1 || (tally.cycles > 0) != rare_cases[i].has_cycle) {
            fail_msg("%s has the wrong verdict on %s", rare_cases[i].algorithm, rare_cases[i].steps);
        }
        compare_all(&tally, schedule.bytes);
        text_free(&schedule);
        assert_int_equal(tally.differences, 0);
    }
}

TEST_GROUP(verdicts_agree, cmocka_unit_test(verdicts_agree_at_several_sites),
           cmocka_unit_test(both_judge_rare_schedules_correctly),
           cmocka_unit_test(both_find_cycles_through_rows_that_a_scan_rejects),
           cmocka_unit_test(none_agrees_with_check), cmocka_unit_test(every_algorithm_agrees_with_the_certifier))
