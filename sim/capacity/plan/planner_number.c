/* planner_number.c - rounds the numbers of an answer, and gives them their units. */
#include <math.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/experiments/stats/statistics.h"

enum { ANSWER_DIGITS = 3, DETAIL_DIGITS = 4 };

void planner_add_number(double value, struct text *out) {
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

struct planner_rounded planner_round(const struct planner *planner, const struct answer *answer) {
    struct planner_rounded exact = {answer->value, answer->other_end};
    if (planner_is_whole(planner)) {
        return exact;
    }

    double safe = planner_wants_least(planner) ? 1 : -1;
    struct planner_rounded rounded = {round_towards(exact.value, safe), round_towards(exact.other_end, -safe)};

    /* A narrow range may contain no number with three digits. */
    bool is_empty = exact.other_end > 0 && (rounded.other_end - rounded.value) * safe < 0;
    return is_empty ? exact : rounded;
}
