/* schedule_sequence.c - reads the steps of a line or a cell, and follows their savepoints. After a mistake, reading
 * continues at the next blank, so that all mistakes are reported at once. */
#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule_parser.h"

/* --- savepoints --- */

static struct schedule_marks *marks_of(struct schedule_parser *parser, uint32_t txn) {
    while (parser->marks.count <= txn) {
        vector_push(&parser->marks, ((struct schedule_marks){0}));
    }
    return &parser->marks.items[txn];
}

/* Resolves a rollback to the newest savepoint with the step's name, and discards later savepoints. */
static void resolve_rollback(struct schedule_parser *parser, struct schedule_marks *own_savepoints,
                             struct schedule_step *step) {
    for (size_t i = own_savepoints->count; i-- > 0;) {
        if (own_savepoints->items[i].name == step->savepoint) {
            step->target = own_savepoints->items[i].step;
            own_savepoints->count = i + 1;
            return;
        }
    }

    /* No savepoint has this name. */
    VECTOR(const char *) candidates = {0};
    char suggestion[SCHEDULE_NAME_MAX + 32];
    const char *name = parser->savepoints.items[step->savepoint];
    for (size_t i = 0; i < own_savepoints->count; i++) {
        vector_push(&candidates, parser->savepoints.items[own_savepoints->items[i].name]);
    }
    text_suggestion(suggestion, sizeof suggestion, name, candidates.items, candidates.count);
    schedule_mistake(parser->book, parser->source, step->line, step->column, "T%s has no savepoint %s here%s",
                     parser->txns.items[step->txn], name, suggestion);
    vector_free(&candidates);
}

/* Savepoints live until their transaction ends, or begins again. */
static void follow_savepoints(struct schedule_parser *parser, uint32_t index) {
    struct schedule_step *step = &parser->steps.items[index];
    struct schedule_marks *marks = marks_of(parser, step->txn);
    switch (step->kind) {
    case SCHEDULE_BEGIN:
    case SCHEDULE_COMMIT:
    case SCHEDULE_ROLLBACK: marks->count = 0; break;
    case SCHEDULE_SAVEPOINT:
        vector_push(marks, ((struct schedule_mark){.name = step->savepoint, .step = index}));
        break;
    case SCHEDULE_ROLLBACK_TO: resolve_rollback(parser, marks, step); break;
    default: break;
    }
}

/* --- steps --- */

/* After a mistake, reading continues at the next blank. */
static void add_step(struct schedule_parser *parser) {
    if (!schedule_read_step(parser)) {
        while (parser->at < parser->end && !schedule_blank(*parser->at)) {
            parser->at++;
        }
        return;
    }

    follow_savepoints(parser, (uint32_t)parser->steps.count - 1);
    if (parser->in_cell || parser->has_txn_prefix) {
        schedule_follow_variables(parser, &parser->steps.items[parser->steps.count - 1]);
    }
}

void schedule_read_steps(struct schedule_parser *parser) {
    parser->at = schedule_after_separators(parser->at, parser->end);
    for (bool first = true; parser->at < parser->end; first = false) {
        bool allows_only_one_step = parser->joins_lines && !parser->is_script && !parser->in_cell;
        if (!first && allows_only_one_step) {
            /* has_one_step_per_line parses the text on trial, with joins_lines set. This flag gives it the answer
             * no. */
            parser->has_line_of_several_steps = true;
            return;
        }
        if (parser->steps.count == SCHEDULE_STEPS_MAX) {
            schedule_mistake_at(parser, parser->at, "a schedule has at most %d steps", SCHEDULE_STEPS_MAX);
            parser->book->is_too_large = true;
            return;
        }

        if (!schedule_read_formula(parser)) {
            add_step(parser);
        }
        parser->at = schedule_after_separators(parser->at, parser->end);
    }
}
