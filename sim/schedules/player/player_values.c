/* player_values.c - computes the values that a table's transactions write and print (sim/schedules/notation/formula.h). */
#include <inttypes.h>

#include "sim/core/base/sort.h"
#include "sim/schedules/player/player_private.h"

void player_note_read(struct player *player, uint32_t index) {
    const struct schedule_step *written = &player->schedule->steps[index];
    const struct play_step *step = &player->play->steps[index];
    for (uint32_t entry = written->first_row; entry < written->first_row + written->row_count; entry++) {
        player->reads[entry] = 0; /* for an absent row */
        for (size_t i = 0; i < step->rows.count; i++) {
            if (step->rows.items[i].row == player->schedule->row_list[entry]) {
                player->reads[entry] = step->rows.items[i].value;
            }
        }
    }
}

void play_add_fraction(struct fraction value, struct text *out) {
    if (value.numerator < 0) {
        text_add(out, "-");
    }
    int64_t numerator = imaxabs(value.numerator);

    /* The decimal digits end if the denominator divides a power of ten, which SCHEDULE_CONSTANT_MAX is. */
    bool has_short_decimal_form = SCHEDULE_CONSTANT_MAX % value.denominator == 0;
    if (!has_short_decimal_form) {
        text_add(out, "%" PRId64 "/%" PRId64, numerator, value.denominator);
        return;
    }

    text_add(out, "%" PRId64, numerator / value.denominator);
    if (value.denominator > 1) {
        text_add(out, ".");
    }
    int64_t rest = numerator % value.denominator;
    while (rest != 0) {
        rest *= 10;
        /* cppcheck-suppress zerodivcond ; the divisor is not `rest` */
        text_add(out, "%" PRId64, rest / value.denominator);
        rest %= value.denominator;
    }
}

static void describe_bad_write(const struct schedule_step *step, const char *problem, struct fraction value,
                               struct text *out) {
    text_add(out, "the value of %.*s ", (int)step->length, step->text);
    if (problem != NULL) {
        text_add(out, "%s", problem);
    } else {
        text_add(out, "is ");
        play_add_fraction(value, out);
        text_add(out, ", but a row holds %s", value.denominator > 1 ? "no fraction" : "at most 10^12");
    }
    text_add(out, ". The step writes an arbitrary value instead, so all values that follow from it are arbitrary too");
}

bool player_compute_write(struct player *player, const struct schedule_step *step, int64_t *value) {
    struct fraction result = {0, 1};
    const char *problem =
        formula_compute(player->schedule->values.formulas.items, step->value.formula, player->reads, &result);
    if (problem == NULL && result.denominator == 1 && imaxabs(result.numerator) <= SCHEDULE_CONSTANT_MAX) {
        *value = result.numerator;
        return true;
    }

    if (player->play->bad_value.length == 0) {
        describe_bad_write(step, problem, result, &player->play->bad_value);
    }
    return false;
}

static bool precedes(const struct play *play, uint32_t step, const struct schedule_print *print) {
    /* A commit that was not written has no number. */
    return step < play->written_count && play->schedule->steps[step].number > 0 &&
           play->schedule->steps[step].place < print->place;
}

/* Whether a step above the print in its column has never finished. */
static bool waits_before(const struct play *play, const struct schedule_print *print) {
    for (uint32_t i = 0; i < play->written_count; i++) {
        bool is_own = play->schedule->txns[play->step_txns[i]] == print->txn;
        if (is_own && precedes(play, i, print) && play->steps[i].outcome == PLAY_WAIT) {
            return true;
        }
    }
    return false;
}

/* Returns the event after which a print runs, or PLAY_NONE if its transaction never gets there. A print runs where the
 * schedule has it. If its transaction's previous step still waits then, it runs after that step. */
static uint32_t event_of(const struct play *play, const struct schedule_print *print) {
    uint32_t last_before = 0;
    bool is_reached = true;
    for (uint32_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        bool is_own = event->txn != PLAY_NONE && play->schedule->txns[event->txn] == print->txn;
        if (is_own && precedes(play, event->step, print)) {
            uint8_t outcome = play->steps[event->step].outcome;
            /* An unlock after the commit is skipped, but the print still runs. */
            bool is_late_unlock = outcome == PLAY_SKIP && play->schedule->steps[event->step].kind == SCHEDULE_LOCK_STEP;
            if (!is_late_unlock) {
                is_reached = outcome == PLAY_OK || outcome == PLAY_ERROR;
            }
            last_before = i;
        } else if (i == last_before + 1 && precedes(play, event->during, print)) {
            /* This event comes directly next, and happened while a step above the print was the latest. So it precedes
             * the print too. */
            if (is_own && event->kind == PLAY_KILLED) {
                is_reached = false;
            }
            last_before = i;
        }
    }

    if (!is_reached || waits_before(play, print)) {
        return PLAY_NONE;
    }
    return last_before;
}

static int by_event(const void *a, const void *b) {
    const struct play_print *left = a, *right = b;
    return (left->event > right->event) - (left->event < right->event);
}

void player_list_prints(struct player *player) {
    struct play *play = player->play;
    const struct schedule_values *values = &player->schedule->values;
    for (size_t i = 0; i < values->prints.count; i++) {
        const struct schedule_print *written = &values->prints.items[i];
        struct play_print print = {.written = written, .event = event_of(play, written)};
        if (print.event == PLAY_NONE) {
            continue;
        }

        const char *problem = formula_compute(values->formulas.items, written->formula, player->reads, &print.value);
        if (problem == NULL) {
            vector_push(&play->printed, print);
        } else if (play->bad_value.length == 0) { /* only the first problem is reported */
            text_add(&play->bad_value, "%s %s, so it prints nothing", written->text, problem);
        }
    }

    if (play->printed.count > 1) {
        sort_stable(play->printed.items, play->printed.count, sizeof *play->printed.items, by_event);
    }
}
