/* explore_candidate_schedule.c - FOR UPDATE in the short notation: u1(x) in place of r1(x). */
#include <ctype.h>
#include <string.h>

#include "sim/explore/cure/explore_candidate.h"
#include "sim/schedules/notation/schedule.h"

/* Whether the transaction later changes a row of the read. */
static bool is_upgraded(const struct schedule *schedule, const struct schedule_step *read) {
    for (const struct schedule_step *step = read + 1; step < schedule->steps + schedule->step_count; step++) {
        bool writes = step->kind == SCHEDULE_WRITE || step->kind == SCHEDULE_DELETE;
        if (step->txn != read->txn || !writes || step->row_count == 0) {
            continue;
        }
        for (uint32_t i = 0; i < read->row_count; i++) {
            if (schedule->row_list[read->first_row + i] == schedule->row_list[step->first_row]) {
                return true;
            }
        }
    }
    return false;
}

static size_t offset_of(const struct text *file, const struct schedule_step *step) {
    size_t at = 0;
    for (uint32_t line = 1; line < step->line && at < file->length; line++) {
        at += strcspn(file->bytes + at, "\n") + 1;
    }
    return at + (step->column - 1);
}

void explore_candidate_schedule(struct explore_draft *draft, struct explore_candidates *out) {
    struct explore_candidate candidate = {.kinds = EXPLORE_CURE_FOR_UPDATE, .title = "read with FOR UPDATE"};
    struct schedule_book book = {0};
    const char *bytes = text_string(&draft->bytes);
    schedule_parse(&book, SCHEDULE_ARGUMENT, bytes, draft->bytes.length, /*header=*/NULL);

    size_t step_count = book.count > 0 ? book.schedules->step_count : 0;
    for (size_t i = 0; i < step_count; i++) {
        const struct schedule_step *step = &book.schedules->steps[i];
        bool is_read = step->kind == SCHEDULE_READ || step->kind == SCHEDULE_SHARE_LOCK;
        size_t at = offset_of(&draft->bytes, step);
        if (!is_read || at >= draft->bytes.length) {
            continue;
        }

        /* Only the forms r1(x) and s1(x) become u1(x) by the change of one letter. */
        bool has_one_letter = strchr("rRsS", bytes[at]) != NULL && isdigit((unsigned char)bytes[at + 1]);
        if (has_one_letter && is_upgraded(book.schedules, step)) {
            explore_edits_add(
                draft, &candidate.edits,
                (struct explore_edit){.spot = EXPLORE_SPOT_INSIDE, .from = at, .to = at + 1, .text = "u"});
        }
    }

    schedule_book_free(&book);
    explore_candidates_add(draft, out, candidate);
}
