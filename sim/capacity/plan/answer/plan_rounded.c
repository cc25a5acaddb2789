#include "sim/capacity/plan/answer/plan_rounded.h"

#include <math.h>

#include "sim/experiments/stats/statistics.h"

#define ANSWER_DIGITS 3

/* Returns the place value of the last digit that an answer shows. */
static double last_digit_of(double value) { return pow(10, floor(log10(value)) + 1 - ANSWER_DIGITS); }

static double round_up(double value) {
    double nearest = statistics_round(value, ANSWER_DIGITS);
    if (nearest >= value) {
        return nearest;
    }
    return statistics_round(nearest + last_digit_of(value), ANSWER_DIGITS);
}

static double round_down(double value) {
    double nearest = statistics_round(value, ANSWER_DIGITS);
    if (nearest <= value) {
        return nearest;
    }
    return statistics_round(nearest - last_digit_of(value), ANSWER_DIGITS);
}

/* Rounds both ends towards the inside of the range that meets the objectives. */
struct plan_rounded plan_round(const struct plan *plan, const struct answer *answer) {
    struct plan_rounded exact = {.value = answer->value, .other_end = answer->other_end};
    if (plan_is_whole(plan)) {
        return exact;
    }

    struct plan_rounded rounded;
    bool ends_cross;
    if (plan_wants_min(plan)) {
        rounded.value = round_up(exact.value);
        rounded.other_end = round_down(exact.other_end);
        ends_cross = rounded.other_end < rounded.value;
    } else {
        rounded.value = round_down(exact.value);
        rounded.other_end = round_up(exact.other_end);
        ends_cross = rounded.other_end > rounded.value;
    }

    /* A narrow range may contain no number with three digits. */
    bool has_other_end = exact.other_end > 0;
    if (has_other_end && ends_cross) {
        return exact;
    }
    return rounded;
}
