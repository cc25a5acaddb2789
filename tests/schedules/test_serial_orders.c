/* test_serial_orders.c - the verdict of `play` agrees with running the committed transactions one after the other.
 *
 * An order *fits* if every step returns the same rows, row count or duplicate-key error, and the final rows are the same.
 * This test knows no locks, versions or dependencies. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/player/player.h"
#include "tests/support/harness.h"
#include "tests/support/selection.h"

enum { ROWS = 3, TXNS_MAX = 3, STATEMENTS_MAX = 3 };

/* ---- Random schedules ---- */

/* In a form, # is the transaction, ? a row, * a predicate, % a new value and ~ an initial value. */
static const char *const forms[] = {
    "r#(?)",      "r#(?)",        "r#(?)",           "q#(*)",   "q#(*)",      "q#(*):1",        "u#(?)",
    "s#(?)",      "u#(*)",        "s#(*):1",         "w#(?,%)", "w#(?,%)",    "w#(?,%)",        "w#(?,+=%)",
    "w#(?,@?+%)", "w#(?,%,if=~)", "w#(?,@?+%,if=~)", "w#(*,%)", "w#(*,@?+%)", "w#(*,+=%,if=~)", "i#(?,%)",
    "i#(?,%)",    "i#(?,%)",      "d#(?)",           "d#(?)",   "d#(?)",      "d#(*)"};

struct program {
    const char *forms[STATEMENTS_MAX + 3];
    size_t count, next;
};

static struct program draw_program(struct stream *stream) {
    struct program program = {0};
    uint64_t statements = 1 + stream_below(stream, STATEMENTS_MAX);
    uint64_t first_undone = stream_below(stream, statements);
    uint64_t last_undone = first_undone + stream_below(stream, statements - first_undone);
    bool has_savepoint = stream_unit(stream) < 0.15;

    for (uint64_t i = 0; i < statements; i++) {
        if (has_savepoint && i == first_undone) {
            program.forms[program.count++] = "p#(s)";
        }
        program.forms[program.count++] = forms[stream_below(stream, sizeof forms / sizeof forms[0])];
        if (has_savepoint && i == last_undone) {
            program.forms[program.count++] = "f#(s)";
        }
    }
    program.forms[program.count++] = stream_unit(stream) < 0.08 ? "a#" : "c#";
    return program;
}

static void add_form(struct stream *stream, const char *form, uint64_t txn, struct text *out) {
    for (; *form != '\0'; form++) {
        switch (*form) {
        case '#': text_add(out, "%" PRIu64, txn + 1); break;
        case '?': text_add(out, "%c", "xyz"[stream_below(stream, ROWS)]); break;
        case '*': text_add(out, "%c", "PQR"[stream_below(stream, 3)]); break;
        case '%': text_add(out, "%" PRIu64, 1 + stream_below(stream, 999)); break;
        case '~': text_add(out, "%s", stream_unit(stream) < 0.5 ? "0" : "1000"); break;
        default: text_add_bytes(out, form, 1);
        }
    }
    text_add(out, " ");
}

static void draw_schedule(uint64_t seed, struct text *out) {
    static const char *const starts[] = {"x=0", "y=1000", "x=1000 y=0", "x=0 z=0", "y=0 z=1000", "x=0 y=1000 z=1000"};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = seed});
    text_clear(out);
    text_add(out, "init %s\n", starts[stream_below(&stream, sizeof starts / sizeof starts[0])]);
    text_add(out, "pred P: v>=500\npred Q: v<500\npred R: id>=2\n%s", seed % 3 == 0 ? "index v\n" : "");

    struct program programs[TXNS_MAX] = {0};
    uint64_t txns = 2 + stream_below(&stream, TXNS_MAX - 1);
    size_t left = 0;
    for (uint64_t i = 0; i < txns; i++) {
        programs[i] = draw_program(&stream);
        left += programs[i].count;
    }
    while (left > 0) {
        uint64_t txn = stream_below(&stream, txns);
        if (programs[txn].next < programs[txn].count) {
            add_form(&stream, programs[txn].forms[programs[txn].next++], txn, out);
            left--;
        }
    }
}

/* ---- Serial runs ---- */

struct database {
    struct play_final rows[ROWS]; /* an absent row has the value 0 */
};

static bool finds(const struct schedule *schedule, const struct schedule_step *step, const struct database *database,
                  uint32_t row) {
    struct play_final now = database->rows[row];
    if (!now.present || !condition_holds(&step->condition, 0, now.value)) {
        return false;
    }
    if (step->predicate == SCHEDULE_NONE) {
        return row == schedule->row_list[step->first_row];
    }
    return schedule_matches(&schedule->predicates[step->predicate], &schedule->rows[row], now.value);
}

/* A LIMIT may return any matching rows. */
static bool repeat_read(const struct play *play, size_t index, const struct database *database) {
    const struct schedule_step *step = &play->schedule->steps[index];
    const struct play_step *seen = &play->steps[index];
    for (size_t i = 0; i < seen->rows.count; i++) {
        struct play_row row = seen->rows.items[i];
        if (!finds(play->schedule, step, database, row.row) || database->rows[row.row].value != row.value) {
            return false;
        }
    }

    size_t found = 0;
    for (uint32_t row = 0; row < play->schedule->row_count; row++) {
        if (finds(play->schedule, step, database, row) && (step->limit == 0 || found < step->limit)) {
            found++;
        }
    }
    return found == seen->rows.count;
}

static bool repeat_insert(const struct play *play, size_t index, struct database *database) {
    const struct schedule_step *step = &play->schedule->steps[index];
    struct play_final *row = &database->rows[play->schedule->row_list[step->first_row]];
    if (row->present) {
        return play->steps[index].outcome != PLAY_OK;
    }
    *row = (struct play_final){.present = true, .value = step->value.constant};
    return play->steps[index].outcome == PLAY_OK;
}

/* Spanner's blind write creates a missing row. */
static bool creates(const struct play *play, const struct schedule_step *step, uint32_t row) {
    bool is_blind = step->kind == SCHEDULE_WRITE && step->predicate == SCHEDULE_NONE && !step->conditional &&
                    step->value.form != SCHEDULE_ADD;
    return is_blind && row == play->schedule->row_list[step->first_row] &&
           strcmp(play->algorithm->name, "spanner") == 0;
}

static bool repeat_change(const struct play *play, size_t index, struct database *database) {
    const struct schedule_step *step = &play->schedule->steps[index];
    const struct database before = *database;
    int64_t found = 0;
    int64_t changed = 0; /* the count of InnoDB */
    for (uint32_t row = 0; row < play->schedule->row_count; row++) {
        if (!finds(play->schedule, step, &before, row) && !creates(play, step, row)) {
            continue;
        }
        struct play_final after = {.present = true, .value = step->value.constant};
        if (step->kind == SCHEDULE_DELETE) {
            after = (struct play_final){0};
        } else if (step->value.form == SCHEDULE_ADD) {
            after.value += before.rows[row].value;
        } else if (step->value.form == SCHEDULE_INSIDE) {
            after.value += before.rows[step->value.row].value;
        }
        database->rows[row] = after;
        found++;
        if (!after.present || after.value != before.rows[row].value) {
            changed++;
        }
    }

    const struct play_step *seen = &play->steps[index];
    return seen->count == found || seen->count == changed || seen->is_obsolete;
}

/* Runs one transaction alone. Returns whether each step gives what it gave in the play. */
static bool repeat_txn(const struct play *play, int64_t txn, struct database *database) {
    struct database saved = *database;
    bool agrees = true;
    for (size_t i = 0; agrees && i < play->written_count; i++) {
        const struct schedule_step *step = &play->schedule->steps[i];
        bool has_result = play->steps[i].outcome == PLAY_OK || play->steps[i].reason == REASON_DUPLICATE;
        if (play->schedule->txns[step->txn] != txn || !has_result) {
            continue;
        }
        switch (step->kind) {
        case SCHEDULE_COMMIT: break;
        case SCHEDULE_SAVEPOINT: saved = *database; break;
        case SCHEDULE_ROLLBACK_TO: *database = saved; break;
        case SCHEDULE_INSERT: agrees = repeat_insert(play, i, database); break;
        case SCHEDULE_WRITE:
        case SCHEDULE_DELETE: agrees = repeat_change(play, i, database); break;
        default: agrees = repeat_read(play, i, database);
        }
    }
    return agrees;
}

static bool has_committed(const struct play *play, int64_t txn) {
    for (size_t i = 0; i < play->ends.count; i++) {
        if (play->schedule->txns[play->ends.items[i].txn] == txn && play->ends.items[i].kind == PLAY_COMMIT) {
            return true;
        }
    }
    return false;
}

static bool fits(const struct play *play, const int64_t *order, size_t count) {
    const struct schedule *schedule = play->schedule;
    struct database database = {0};
    for (size_t i = 0; i < schedule->row_count; i++) {
        if (schedule->rows[i].present) {
            database.rows[i] = (struct play_final){.present = true, .value = schedule->rows[i].value};
        }
    }

    for (size_t i = 0; i < count; i++) {
        if (has_committed(play, order[i]) && !repeat_txn(play, order[i], &database)) {
            return false;
        }
    }

    for (size_t i = 0; i < schedule->row_count; i++) {
        struct play_final row = database.rows[i];
        if (row.present != play->final[i].present || (row.present && row.value != play->final[i].value)) {
            return false;
        }
    }
    return true;
}

static bool any_order_fits(const struct play *play) {
    static const int64_t orders[][TXNS_MAX] = {{1, 2, 3}, {1, 3, 2}, {2, 1, 3}, {2, 3, 1}, {3, 1, 2}, {3, 2, 1}};
    for (size_t i = 0; i < sizeof orders / sizeof orders[0]; i++) {
        if (fits(play, orders[i], TXNS_MAX)) {
            return true;
        }
    }
    return false;
}

/* ---- The comparison ---- */

/* Returns NULL if the verdict is right. */
static const char *find_fault(const struct play *play) {
    const struct verdict *verdict = &play->verdict;
    enum judge_answer answer = verdict_answer(verdict, JUDGE_CONFLICT_SERIALIZABLE);
    if (verdict->anomalies[ANOMALY_G1A].found || verdict->anomalies[ANOMALY_G1B].found) {
        answer = JUDGE_NO;
    }
    if (answer == JUDGE_YES && !fits(play, verdict->order, verdict->order_count)) {
        return any_order_fits(play) ? "names a wrong order" : "says yes, but no order fits";
    }

    const struct cc_ops *algorithm = play->algorithm;
    if (algorithm->level != LEVEL_SER || (algorithm->flags & CC_NO_CERTIFICATE) != 0 || play->promise_waived) {
        return NULL;
    }
    if (!any_order_fits(play)) {
        return "breaks its promise";
    }
    return answer == JUDGE_NO ? "says no, but an order fits" : NULL;
}

static size_t count_faults(const char *schedule) {
    struct schedule_book book = {0};
    schedule_parse(&book, "random", schedule, strlen(schedule), NULL);
    assert_int_equal(book.mistake_count, 0);

    size_t faults = 0;
    SELECTION_EACH (i) {
        struct play play;
        play_record(&play, &book.schedules[0], cc_registry[i], NULL, 0);
        const char *fault = play.judged ? find_fault(&play) : NULL;
        if (fault != NULL) {
            print_error("%s %s:\n%s\n", cc_registry[i]->name, fault, schedule);
            faults++;
        }
        play_free(&play);
    }
    schedule_book_free(&book);
    return faults;
}

static void random_schedules_get_the_verdict_of_their_serial_orders(void **state) {
    (void)state;
    struct text schedule = {0};
    size_t faults = 0;
    for (uint64_t seed = test_seed(0); seed < test_seed(test_long() ? 3000 : 300); seed++) {
        draw_schedule(seed, &schedule);
        faults += count_faults(schedule.bytes);
    }
    text_free(&schedule);
    assert_int_equal(faults, 0);
}

static void rare_schedules_get_the_verdict_of_their_serial_orders(void **state) {
    (void)state;
    static const char *const schedules[] = {
        "init x=0\nw1(y,5) i2(y,1) w2(x,1) c2 r1(x) c1",
        "init x=0 y=0\nd2(y) c2 w1(y,5) c1",
        "init x=1\nr1(x) w2(x,9) c2 d1(x) c1",
        "init x=1\nd1(x) i1(x,5) w2(x,+=1) c1 c2",
        "init x=1\nr2(x) i1(y,7) c1 r2(y) i2(y,8) c2",
        "init x=0 y=0 z=0\nw1(x,@y,if=1) r2(z) w2(y,5) c2 w1(z,5) c1",
        "init x=0\ni1(y,1) w2(y,2) a1 c2",
        "init x=0\np1(s) d1(x) i2(x,2) f1(s) c1 c2",
        "init x=0\nd2(x) c2 p1(s) i1(x,1) f1(s) c1",
        "init x=0 y=0\np1(s) w1(x,1) r1(x) f1(s) d2(x) w2(y,1) c2 r1(y) c1",
        "init x=0 y=0\nr2(y) w1(x,1) w2(x,2) c1 c2",
        "init x=1 z=7\nr1(z) r3(x) w2(z,4) w3(z,1) c2 c3 c1",
        "init x=0\npred P: v>=5\nw1(x,7) p1(s) d1(x) q2(P) c2 f1(s) c1",
        "init x=1 y=0\nr1(y) d2(x) c2 i1(x,2) d1(x) u1(x) c1",
        "init x=9 y=0\npred Q: v<5\nd2(x) i1(x,2) c2 d1(Q) u1(x) c1",
    };
    for (size_t i = 0; i < sizeof schedules / sizeof schedules[0]; i++) {
        assert_int_equal(count_faults(schedules[i]), 0);
    }
}

TEST_GROUP(serial_orders, cmocka_unit_test(rare_schedules_get_the_verdict_of_their_serial_orders),
           cmocka_unit_test(random_schedules_get_the_verdict_of_their_serial_orders))
