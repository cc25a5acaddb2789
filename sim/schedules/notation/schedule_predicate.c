/* schedule_predicate.c - writes a predicate in the notation that schedule_header.c reads. */
#include <inttypes.h>

#include "sim/schedules/notation/schedule.h"

static void add_test(const struct condition *test, struct text *out) {
    if (test->operator == CONDITION_TRUE) {
        text_add(out, "true");
        return;
    }
    text_add(out, test->of_id ? "id" : "v");
    if (test->modulus > 0) {
        text_add(out, "%%%" PRId64, test->modulus);
    }
    text_add(out, "%s%" PRId64, condition_signs[test->operator], test->constant);
}

void schedule_add_tests(const struct schedule_predicate *predicate, struct text *out) {
    const struct condition *tests[] = {&predicate->condition, &predicate->also};
    struct schedule_predicate implied = SCHEDULE_ALL_ROWS;

    bool has_second_test = predicate->also.operator != CONDITION_TRUE;
    size_t count = has_second_test ? 2 : 1;
    for (size_t i = 0; i < count; i++) {
        if (i > 0) {
            text_add(out, " & ");
        }
        add_test(tests[i], out);
        if (tests[i]->of_id) {
            (void)condition_narrow(tests[i], &implied.first, &implied.last);
        }
    }

    /* Add the bounds of the ids that these tests do not imply. */
    if (predicate->first != implied.first) {
        text_add(out, " & id>=%" PRId64, predicate->first);
    }
    if (predicate->last != implied.last) {
        text_add(out, " & id<=%" PRId64, predicate->last);
    }
}
