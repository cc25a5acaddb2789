#include "sim/play/show/play_refusal.h"

#include "sim/cc/cc.h"

/* The first step that asks for a level outside the bit set `levels`, or for a LOCK TABLE that the algorithm lacks. */
static const struct schedule_step *first_refused(const struct schedule *schedule, const struct cc_ops *algorithm,
                                                 unsigned levels) {
    bool locks_tables = algorithm->engine != NULL && algorithm->engine->lock_table != NULL;
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        if ((step->level != 0 && (levels & 1u << (step->level - 1)) == 0) ||
            (step->kind == SCHEDULE_LOCK_TABLE && !locks_tables)) {
            return step;
        }
    }
    return NULL;
}

struct play_refusal play_refusal_of(const struct schedule *schedule, const struct cc_ops *algorithm,
                                    const void *options) {
    struct play_refusal refusal = {.line = schedule->line, .column = 1};
    struct text *out = &refusal.sentence;
    unsigned levels = cc_levels(algorithm, options);
    const struct schedule_step *step = first_refused(schedule, algorithm, levels);
    if (!play_admits_sites(schedule, algorithm, options, out) || step == NULL) {
        return refusal;
    }
    refusal.line = step->line;
    refusal.column = step->column;
    text_add(out, "%.*s asks for ", (int)step->length, step->text);
    if (step->kind == SCHEDULE_LOCK_TABLE) {
        text_add(out, "LOCK TABLE, which %s does not have. Choose postgres-rc, postgres-rr or postgres-ser",
                 algorithm->name);
    } else {
        product_add_levels(algorithm, 1u << (step->level - 1), out);
        text_add(out, ", which %s cannot run; it can run ", algorithm->name);
        product_add_levels(algorithm, levels, out);
    }
    return refusal;
}
