#include "sim/schedules/show/play_refusal.h"

#include "sim/core/cc/cc.h"

/* Adds "Choose 2pl, ...": the algorithms with the flag. */
static void add_choices(enum cc_flag flag, struct text *out) {
    const char *before = ". Choose one of ";
    for (size_t i = 0; i < cc_registry_count; i++) {
        if ((cc_registry[i]->flags & flag) != 0) {
            text_add(out, "%s%s", before, cc_registry[i]->name);
            before = ", ";
        }
    }
}

/* Adds the obstacle to a lock step or a validation, which needs an algorithm with the flag. */
static void add_missing_flag(const struct cc_ops *algorithm, enum cc_flag flag, const char *kind, struct text *out) {
    text_add(out, "is a %s step, which %s does not take", kind, algorithm->name);
    if ((algorithm->flags & flag) != 0) {
        text_add(out, " with these options");
    }
    add_choices(flag, out);
}

static bool has_flag(const struct cc_ops *algorithm, const void *options, enum cc_flag flag) {
    return (cc_variant(algorithm, options)->flags & flag) != 0;
}

/* Adds the rest of a sentence about the step, if it cannot be played. */
static void add_obstacle(const struct schedule *schedule, const struct schedule_step *step,
                         const struct cc_ops *algorithm, const void *options, struct text *out) {
    bool asks_for_level = step->level != 0; /* the step holds its level + 1 */
    unsigned level_bit = asks_for_level ? 1u << (step->level - 1) : 0;
    bool has_table_locks = algorithm->engine != NULL && algorithm->engine->lock_table != NULL;
    bool takes_own_locks = step->kind == SCHEDULE_UPDATE_LOCK || step->kind == SCHEDULE_SHARE_LOCK || asks_for_level;

    if (asks_for_level && (cc_levels(algorithm, options) & level_bit) == 0) {
        text_add(out, "asks for ");
        product_add_levels(algorithm, level_bit, out);
        text_add(out, ", which %s cannot run; it can run ", algorithm->name);
        product_add_levels(algorithm, cc_levels(algorithm, options), out);
    } else if (step->kind == SCHEDULE_LOCK_TABLE && !has_table_locks) {
        text_add(out, "asks for LOCK TABLE, which %s does not have. Choose postgres-rc, postgres-rr or postgres-ser",
                 algorithm->name);
    } else if (step->kind == SCHEDULE_VALIDATE && !has_flag(algorithm, options, CC_VALIDATION_STEPS)) {
        add_missing_flag(algorithm, CC_VALIDATION_STEPS, "validation", out);
    } else if (step->kind == SCHEDULE_LOCK_STEP && !has_flag(algorithm, options, CC_LOCK_STEPS)) {
        add_missing_flag(algorithm, CC_LOCK_STEPS, "lock", out);
    } else if (step->kind == SCHEDULE_LOCK_STEP && schedule->site_count > 1) {
        text_add(out, "is a lock step, and lock steps run only at one site. Remove the sites");
    } else if (schedule->has_lock_steps && takes_own_locks) {
        text_add(out, "has a flag that cannot be used beside lock steps. Remove the flag");
    }
}

struct play_refusal play_refusal_of(const struct schedule *schedule, const struct cc_ops *algorithm,
                                    const void *options) {
    struct play_refusal refusal = {.line = schedule->line, .column = 1};
    if (!play_admits_sites(schedule, algorithm, options, &refusal.sentence)) {
        return refusal;
    }

    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        SCOPED_TEXT(obstacle);
        add_obstacle(schedule, step, algorithm, options, &obstacle);
        if (obstacle.length > 0) {
            refusal = (struct play_refusal){.line = step->line, .column = step->column};
            text_add(&refusal.sentence, "%.*s %s", (int)step->length, step->text, obstacle.bytes);
            return refusal;
        }
    }
    return refusal;
}
