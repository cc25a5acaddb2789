/* test_display.c - given timestamps, R-TS and W-TS against the rules of the textbooks, on random schedules. A
 * transaction reads, writes one row and commits at once, so that no step waits and no write is rolled back. */
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/player/player.h"
#include "tests/support/harness.h"

enum { TXNS = 5, ROWS = 3 };
enum rules { BASIC, THOMAS, MULTIVERSION };

/* The versions of a row in order of creation. Without MULTIVERSION there is one. */
struct naive_row {
    struct play_stamps versions[1 + TXNS];
    int count;
};

static struct play_stamps *visible(struct naive_row *row, int64_t timestamp) {
    struct play_stamps *best = row->versions;
    for (int i = 1; i < row->count; i++) {
        best = row->versions[i].write <= timestamp && row->versions[i].write > best->write ? &row->versions[i] : best;
    }
    return best;
}

/* Returns false if the transaction aborts. */
static bool apply(enum rules rules, struct naive_row *row, bool writes, int64_t timestamp, bool *is_skipped) {
    struct play_stamps *version = visible(row, timestamp);
    if (!writes) {
        version->read = version->write <= timestamp && version->read < timestamp ? timestamp : version->read;
        return version->write <= timestamp;
    }
    if (version->read > timestamp) {
        return false;
    }
    if (version->write > timestamp) {
        return *is_skipped = rules == THOMAS;
    }
    if (rules == MULTIVERSION) {
        row->versions[row->count++] = (struct play_stamps){.read = timestamp, .write = timestamp};
    } else {
        version->write = timestamp;
    }
    return true;
}

static void draw(struct stream *stream, struct text *text) {
    bool has_ended[TXNS] = {0};
    text_add(text, "ts");
    for (int i = 0; i < TXNS; i++) {
        text_add(text, " T%d=%d", i, 10 * (1 + (int)stream_below(stream, 9)) + i);
    }
    for (int left = TXNS; left > 0;) {
        int txn = (int)stream_below(stream, TXNS), row = 'A' + (int)stream_below(stream, ROWS);
        if (!has_ended[txn] && stream_below(stream, 2) == 0) {
            text_add(text, " r%d(%c)", txn, row);
        } else if (!has_ended[txn]) {
            text_add(text, " w%d(%c) c%d", txn, row, txn);
            has_ended[txn] = true;
            left--;
        }
    }
}

static size_t compare(enum rules rules, const struct play *play, const char *text) {
    const struct schedule *schedule = play->schedule;
    struct naive_row rows[ROWS] = {{.count = 1}, {.count = 1}, {.count = 1}};
    bool is_dead[TXNS] = {0};
    size_t remarks = 0;
    assert_int_equal(play->events.count, schedule->step_count);
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        const struct play_event *event = &play->events.items[i];
        enum play_outcome outcome = is_dead[step->txn] ? PLAY_SKIP : PLAY_OK;
        bool is_skipped = false;
        if (outcome == PLAY_OK && step->row_count > 0 &&
            !apply(rules, &rows[schedule->row_list[step->first_row]], step->kind == SCHEDULE_WRITE,
                   schedule->timestamps[step->txn], &is_skipped)) {
            outcome = PLAY_ABORT;
            is_dead[step->txn] = true;
        }
        const char *said = text_string(&event->remarks);
        bool agrees = event->outcome == outcome && event->stamp_count >= schedule->row_count &&
                      (strstr(said, "Thomas") != NULL) == is_skipped &&
                      (strstr(said, "too late") != NULL) == (outcome == PLAY_ABORT);
        for (uint32_t k = 0; k < event->stamp_count; k++) {
            const struct play_stamps *shown = &play->stamps.items[event->first_stamp + k];
            const struct play_stamps *wanted = visible(&rows[shown->row], shown->write);
            agrees = agrees && shown->read == wanted->read && shown->write == wanted->write;
        }
        if (!agrees) {
            fail_msg("%s under %s: step %zu", text, play->algorithm->name, i + 1);
        }
        remarks += said[0] != '\0';
    }
    return remarks;
}

static void stamps_follow_the_textbook(void **state) {
    (void)state;
    static const char *const names[] = {"to", "to-thomas", "mvto"};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = test_seed(1), .purpose = STREAM_TEST, .owner = 1});
    size_t count = test_long() ? 10000 : 300, remarks = 0;
    for (size_t i = 0; i < count; i++) {
        struct text text = {0};
        struct schedule_book book = {0};
        draw(&stream, &text);
        schedule_parse(&book, "test", text.bytes, text.length, NULL);
        assert_int_equal(book.mistake_count, 0);
        for (enum rules rules = BASIC; rules <= MULTIVERSION; rules++) {
            struct play play;
            play_record(&play, &book.schedules[0], cc_find(names[rules]), NULL, PLAY_RECORD_DISPLAY);
            remarks += compare(rules, &play, text.bytes);
            play_free(&play);
        }
        schedule_book_free(&book);
        text_free(&text);
    }
    assert_true(remarks > count);
}

TEST_GROUP(display, cmocka_unit_test(stamps_follow_the_textbook))
