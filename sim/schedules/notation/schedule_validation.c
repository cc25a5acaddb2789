/* schedule_validation.c - the steps that follow a validation, in a schedule that is played.
 *
 * A validated transaction can only finish. In `R1(A) V1 W1(B)`, the writes after the validation name its write set. The
 * last of them commits, unless a commit follows (Garcia-Molina, Ullman and Widom). */
#include "sim/schedules/notation/schedule_parser.h"

void schedule_follow_validations(struct schedule_parser *parser, struct schedule *schedule) {
    /* For each transaction: its previous step, if that is a validation or a write after one. */
    struct schedule_step **previous = mem_new(schedule->txn_count, sizeof(struct schedule_step *));
    for (size_t i = 0; i < schedule->step_count; i++) {
        struct schedule_step *step = &schedule->steps[i];
        struct schedule_step *before = previous[step->txn];
        previous[step->txn] = step->kind == SCHEDULE_VALIDATE ? step : NULL;
        if (before == NULL) {
            continue;
        }
        bool begins_again = step->kind == SCHEDULE_BEGIN && before->commits;
        if (begins_again) {
            continue;
        }

        /* The last write after a validation also commits the transaction. So each write gets `commits`, and loses it
         * here when another step follows. */
        before->commits = false;
        if (step->kind == SCHEDULE_WRITE && step->predicate == SCHEDULE_NONE) {
            step->is_validated = true;
            step->commits = true;
            previous[step->txn] = step;
        } else if (step->kind != SCHEDULE_COMMIT) {
            schedule_mistake(parser->book, parser->source, step->line, step->column,
                             "%.*s follows a validation, but only writes of rows and a commit may follow one. The "
                             "algorithm aborts a transaction whose validation fails",
                             (int)step->length, step->text);
        }
    }
    mem_free(previous);
}
