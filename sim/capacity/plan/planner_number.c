/* planner_number.c - rounds the numbers of an answer, and gives them their units. */
#include <math.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/experiments/stats/statistics.h"

enum { ANSWER_DIGITS = 3, DETAIL_DIGITS = 4 };

void plan_add_number(double value, struct text *out) {
    char number[32];
    text_add(out, "%s", isnan(value) ? "-" : text_number(number, statistics_round(value, DETAIL_DIGITS)));
}

/* `direction` is 1 to round up, and -1 to round down. */
static double round_towards(double value, double direction) {
    double nearest = statistics_round(value, ANSWER_DIGITS);
    if ((nearest - value) * direction >= 0) {
        return nearest;
    }

    double last_digit = pow(10, floor(log10(value)) + 1 - ANSWER_DIGITS);
    return statistics_round(nearest + direction * last_digit, ANSWER_DIGITS);
}

struct plan_rounded plan_round(const struct plan *plan, const struct answer *answer) {
    struct plan_rounded exact = {answer->value, answer->other_end};
    if (plan_is_whole(plan)) {
        return exact;
    }

    double safe = plan_wants_min(plan) ? 1 : -1;
    struct plan_rounded rounded = {round_towards(exact.value, safe), round_towards(exact.other_end, -safe)};

    /* A narrow range may contain no number with three digits. */
    bool is_empty = exact.other_end > 0 && (rounded.other_end - rounded.value) * safe < 0;
    return is_empty ? exact : rounded;
}
