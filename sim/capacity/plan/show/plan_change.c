#include "sim/capacity/plan/show/plan_change.h"

#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/answer/plan_objective.h"
#include "sim/capacity/plan/show/plan_number.h"

static void add_scope(const struct answer *answer, struct text *out) {
    text_add(out, "objective counts the whole run of ");
    plan_add_time(1e3 * answer->metrics[PLAN_SECONDS_SLOT], out);
    text_add(out, ", calm periods included.");
}

void plan_change_add_worst(const struct plan *plan, const struct answer *answer, struct text *out) {
    const struct worst_moment *worst = &answer->worst_moment;
    const struct objective *objective = &plan->request->objectives[worst->objective];
    text_add(out, "the ");
    add_scope(answer, out);
    text_add(out, " In the slowest ");
    plan_add_time((double)worst->length_ns / 1e6, out);
    text_add(out, ", %s is ", objective->label);
    plan_add_amount(objective->of.metric, worst->value, out);
    text_add(out, ".");
}

void plan_change_word(const struct plan *plan, const struct answer *answer, struct plan_words *words) {
    struct load_change change = plan_load_change(plan, answer->point);
    if (change.kind == LOAD_CONSTANT) {
        return;
    }

    if (change.kind != LOAD_BURST && answer->worst_moment.length_ns == 0) {
        text_add(&words->change, "%sThe ", words->change.length > 0 ? " " : "");
        add_scope(answer, &words->change);
    }
    if (words->command.length == 0) {
        words->shown_by_command = change.noun;
        plan_add_command(plan, answer, &words->command);
        plan_add_slo_flags(plan, &words->command);
    }
}
