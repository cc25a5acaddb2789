/* test_exam_steps.c - lock steps and validation steps on random schedules. The judge of lock steps and the rules of the
 * textbooks are the oracles. */
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/locks/lock_steps.h"
#include "sim/schedules/show/play.h"
#include "tests/support/harness.h"

enum { TXNS = 4 };

static int below(struct stream *stream, int bound) { return (int)stream_below(stream, (uint64_t)bound); }

static const struct schedule *parse(struct schedule_book *book, const struct text *text, bool is_judged) {
    *book = (struct schedule_book){0};
    schedule_parse(book, "test", text->bytes, text->length, &(struct schedule_header){.is_judged = is_judged});
    if (book->mistake_count > 0) {
        fail_msg("%s: %s", text->bytes, book->mistakes[0].sentence);
    }
    return &book->schedules[0];
}

/* ---- Lock steps ---- */

static void draw_requests(struct stream *stream, struct text *text) {
    static const char *const words[] = {"IS", "IS", "IS", "IX", "IX", "sl", "sl", "SIX", "xl", "unlock", "downgrade"};
    text_add(text, "ts T1=1 T2=2 T3=3 T4=4");
    for (int count = 4 + below(stream, 12); count > 0; count--) {
        const char *word = words[below(stream, sizeof words / sizeof words[0])];
        int txn = 1 + below(stream, TXNS);
        text_add(text, " %s%d(%c)", word, txn, 'A' + below(stream, 2));
    }
    text_add(text, " c3 c1 c4 c2");
}

/* Whether `check` finds conflicting locks in the steps, in the order in which they finished. */
static bool grants_conflict(const struct play *play) {
    struct text text = {0};
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->outcome == PLAY_ABORT) {
            text_add(&text, "a%d ", (int)play->schedule->txns[event->txn]);
        } else if (event->step != PLAY_NONE && event->outcome == PLAY_OK) {
            play_add_op(play, event->step, &text);
            text_add(&text, " ");
        }
    }
    struct schedule_book book;
    struct lock_verdict verdict;
    lock_steps_judge(&verdict, parse(&book, &text, true));
    bool conflicts = verdict.broken_at[LOCK_RULE_NO_CONFLICT] != 0;
    lock_verdict_free(&verdict);
    schedule_book_free(&book);
    text_free(&text);
    return conflicts;
}

/* Counts the waits that outlast a step: those for a younger transaction, and those for an older one. */
static void count_waits(const struct play *play, size_t counts[2]) {
    const struct play_spans *waits = &play->spans[PLAY_TOPIC_WAITS];
    for (size_t event = 0; event + 1 < play->events.count; event++) {
        for (size_t i = 0; i < waits->count && play->events.items[event].during != play->events.items[event + 1].during;
             i++) {
            const struct play_span *span = &waits->items[i];
            counts[span->wait.blocker < span->wait.waiter] += play_span_holds(span, (int32_t)event);
        }
    }
}

static void requests_obey_each_rule_and_all_transactions_end(void **state) {
    (void)state;
    static const struct {
        const char *name;
        bool waits_for_younger, waits_for_older;
    } rules[] = {
        {"2pl", true, true}, {"no-wait", false, false}, {"wait-die", true, false}, {"wound-wait", false, true}};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = test_seed(1), .purpose = STREAM_TEST});
    for (size_t k = 0; k < sizeof rules / sizeof rules[0]; k++) {
        size_t waits[2] = {0};
        for (int left = test_long() ? 10000 : 1000; left > 0; left--) {
            struct text text = {0};
            struct schedule_book book;
            struct play play;
            draw_requests(&stream, &text);
            play_record(&play, parse(&book, &text, false), cc_find(rules[k].name), NULL, PLAY_RECORD_STORY);
            count_waits(&play, waits);
            if (play.ends.count != TXNS || play.lost_wake.length > 0 || grants_conflict(&play) ||
                (waits[0] > 0 && !rules[k].waits_for_younger) || (waits[1] > 0 && !rules[k].waits_for_older)) {
                fail_msg("%s: %s", rules[k].name, text.bytes);
            }
            play_free(&play);
            schedule_book_free(&book);
            text_free(&text);
        }
        assert_true((waits[0] > 0) == rules[k].waits_for_younger && (waits[1] > 0) == rules[k].waits_for_older);
    }
}

/* ---- Validation ---- */

/* A transaction reads one row, validates, and writes two rows. The times are the indices of these steps. */
struct phased_txn {
    unsigned reads, writes;
    int times[4], sent;
    bool passes;
};

static void draw_phases(struct stream *stream, struct phased_txn *txns, struct text *text) {
    for (int time = 0; time < 4 * TXNS;) {
        int number = below(stream, TXNS), row = below(stream, 7);
        struct phased_txn *txn = &txns[number];
        if (txn->sent == 4) {
            continue;
        }
        text_add(text, " %c%d", "RVWW"[txn->sent], number);
        if (txn->sent != 1) {
            text_add(text, "(%c)", 'A' + row);
            *(txn->sent == 0 ? &txn->reads : &txn->writes) |= 1u << row;
        }
        txn->times[txn->sent++] = time++;
    }
}

/* The two rules of Garcia-Molina, Ullman and Widom. Call it in the order of the validations. */
static bool passes(const struct phased_txn *txns, const struct phased_txn *txn) {
    for (const struct phased_txn *other = txns; other < txns + TXNS; other++) {
        unsigned rows =
            (other->times[3] > txn->times[0] ? txn->reads : 0) | (other->times[3] > txn->times[1] ? txn->writes : 0);
        if (other->passes && (other->writes & rows) != 0) {
            return false;
        }
    }
    return true;
}

static void validations_agree_with_the_textbook(void **state) {
    (void)state;
    static const char *const names[] = {"occ-parallel", "occ", "occ-forward"};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = test_seed(2), .purpose = STREAM_TEST});
    for (int round = 0; round < (test_long() ? 15000 : 1500); round++) {
        struct phased_txn txns[TXNS] = {0};
        struct text text = {0};
        struct schedule_book book;
        struct play play;
        draw_phases(&stream, txns, &text);
        const struct schedule *schedule = parse(&book, &text, false);
        play_record(&play, schedule, cc_find(names[round % 3]), NULL, PLAY_RECORD_STORY);
        bool agrees = play.ends.count == TXNS && play.step_count == play.written_count && !play.promise_broken &&
                      play.verdict.properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_YES;
        for (size_t i = 0; i < schedule->step_count && round % 3 == 0; i++) {
            struct phased_txn *txn = &txns[schedule->txns[schedule->steps[i].txn]];
            if (schedule->steps[i].kind == SCHEDULE_VALIDATE) {
                txn->passes = passes(txns, txn);
                agrees &= play.steps[i].outcome == (txn->passes ? PLAY_OK : PLAY_ABORT);
            }
        }
        if (!agrees) {
            fail_msg("%s: %s", names[round % 3], text.bytes);
        }
        play_free(&play);
        schedule_book_free(&book);
        text_free(&text);
    }
}

TEST_GROUP(exam_steps, cmocka_unit_test(requests_obey_each_rule_and_all_transactions_end),
           cmocka_unit_test(validations_agree_with_the_textbook))
