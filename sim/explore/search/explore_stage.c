/* explore_stage.c - decides which pass a search makes next, and how much work it may take.
 *
 * A pass that reaches its limit of work ends, and keeps its findings. Work is counted in steps, not in seconds, and a
 * pass with a limit runs in a single process. So the answer is the same on every machine. */
#include "sim/explore/search/explore_private.h"

/* A unit of work is a step of the engine, and takes about a microsecond. */
#define WORK UINT64_C(250000)

/* The passes in their order. A stage's limit is `work`, or `growth` times the work of the largest finished pass if that
 * is more. A stage with `work` 0 repeats an earlier stage that has reached its limit. */
static const struct explore_stage {
    struct explore_rules rules;
    uint64_t work, growth;
} stages[] = {
    /* To count the orders, a pass must also interleave the postponed statements of waiting sessions. So the count can
     * take far longer than the verdict. */
    {{.grain = EXPLORE_ORDERS}, WORK, 0},
    {{.grain = EXPLORE_WAKES}, 32 * WORK, 0},
    {{.grain = EXPLORE_ORDERS}, 0, 12},
    /* The pass without a bound comes first. Its states need not include the number of switches, so more playouts share
     * a state. Most inputs then need no pass with a bound. */
    {{.grain = EXPLORE_STEPS}, 2 * WORK, 16},
    {{.grain = EXPLORE_STEPS, .bound = 1}, 8 * WORK, 16},
    {{.grain = EXPLORE_STEPS, .bound = EXPLORE_BOUND_MAX}, 8 * WORK, 8},
    {{.grain = EXPLORE_STEPS, .bound = 1, .variant = EXPLORE_LATE_PURGE}, 2 * WORK, 2},
    {{.grain = EXPLORE_ORDERS, .variant = EXPLORE_OTHER_PLAN}, 2 * WORK, 2},
    {{.grain = EXPLORE_STEPS, .bound = 1, .variant = EXPLORE_OTHER_PLAN}, 2 * WORK, 2},
    {{.grain = EXPLORE_ORDERS, .variant = EXPLORE_THREES}, 4 * WORK, 2},
    {{.grain = EXPLORE_STEPS, .bound = 1, .variant = EXPLORE_THREES}, WORK, 1},
    {{.grain = EXPLORE_ORDERS, .variant = EXPLORE_COPY}, WORK, 1},
    {{.grain = EXPLORE_STEPS, .bound = 1, .variant = EXPLORE_COPY}, WORK, 1},
    {{.grain = EXPLORE_STEPS}, 0, 4},
};
enum { STAGES = sizeof stages / sizeof *stages };

static bool has_steps(const struct explore *search) {
    return search->subject->has_steps && !search->request.keeps_statements;
}

/* Whether the stage has no limit of work. That is so if the request needs a proof, the verdict "safe" depends on this
 * pass, and no later stage repeats it. */
static bool is_unlimited(const struct explore *search, const struct explore_stage *stage) {
    if (!search->request.needs_proof || search->request.is_bounded || explore_is_unsafe(&search->answer)) {
        return false;
    }
    switch (stage->rules.grain) {
    case EXPLORE_ORDERS: return stage->work == 0 && explore_has_mark(search, EXPLORE_MARK_PUT_OFF);
    case EXPLORE_WAKES: return true;
    default: return stage->work == 0;
    }
}

static uint64_t work_of(const struct explore *search, const struct explore_stage *stage) {
    if (search->request.is_plain || is_unlimited(search, stage)) {
        return UINT64_MAX;
    }
    /* After a fault, and in a variant, more work seldom changes the answer. */
    bool is_extra = stage->rules.variant != EXPLORE_AS_WRITTEN ||
                    (stage->rules.grain == EXPLORE_STEPS && explore_is_unsafe(&search->answer));
    uint64_t grown = stage->growth * search->largest_work, most = is_extra ? 8 * WORK : 48 * WORK;
    grown = grown < most ? grown : most;
    return grown > stage->work ? grown : stage->work;
}

static bool is_variant_due(const struct explore *search, struct explore_rules rules) {
    const struct explore_answer *answer = &search->answer;
    if (explore_is_unsafe(answer) || answer->warnings.count > 0 || search->request.omits_variants ||
        (rules.grain == EXPLORE_STEPS && !has_steps(search))) {
        return false;
    }
    return answer->variants[rules.variant] != EXPLORE_INCOMPLETE &&
           explore_has_mark(search, EXPLORE_MARK_VARIANTS + rules.variant);
}

static bool is_due(const struct explore *search, const struct explore_stage *stage) {
    const struct explore_answer *answer = &search->answer;
    struct explore_rules rules = stage->rules;
    if (rules.variant != EXPLORE_AS_WRITTEN) {
        return is_variant_due(search, rules);
    }
    if (stage->work == 0 && work_of(search, stage) < 2 * search->spent_work) {
        return false;
    }
    if (rules.grain != EXPLORE_STEPS) {
        return !answer->has_all_orders || (rules.grain == EXPLORE_WAKES && !has_steps(search));
    }
    if (!has_steps(search) || search->has_all_switches) {
        return false;
    }
    if (search->request.is_plain || is_unlimited(search, stage)) {
        return rules.bound == 0;
    }
    return !search->has_given_up && !(stage->work == 0 && (search->request.is_bounded || explore_is_unsafe(answer)));
}

/* Notes in the answer what the pass has covered. */
static void note_reach(struct explore *search, bool is_whole) {
    struct explore_answer *answer = &search->answer;
    struct explore_rules rules = search->rules;
    if (rules.variant != EXPLORE_AS_WRITTEN) {
        enum explore_reach *reach = &answer->variants[rules.variant];
        if (is_whole) {
            *reach = rules.grain == EXPLORE_STEPS ? EXPLORE_ONE_SWITCH : EXPLORE_ALL_ORDERS;
        } else if (*reach == EXPLORE_NOT_TRIED) {
            *reach = EXPLORE_INCOMPLETE;
        }
        answer->has_further_session |= is_whole && rules.variant >= EXPLORE_THREES;
    } else if (rules.grain == EXPLORE_ORDERS) {
        answer->has_all_orders = is_whole;
    } else if (!is_whole) {
        search->has_given_up = rules.grain == EXPLORE_WAKES || rules.bound > 0;
    } else if (rules.grain == EXPLORE_STEPS || !has_steps(search)) {
        answer->bound = rules.bound > 0 ? rules.bound : answer->bound;
        search->has_all_switches = rules.bound == 0 || !explore_has_mark(search, EXPLORE_MARK_BOUNDS + rules.bound);
    } else {
        answer->has_all_wakes = true;
    }
}

void explore_stage_begin(struct explore *search) {
    search->rules = stages[search->stage].rules;
    search->rules.is_plain = search->request.is_plain;
    search->rules.judges_copy = search->request.judges_copy;
    search->work = 0;
    search->work_max = work_of(search, &stages[search->stage]);
}

bool explore_stage_end(struct explore *search, bool is_whole) {
    struct explore_rules *rules = &search->rules;
    bool is_plain_pass = is_whole && rules->variant == EXPLORE_AS_WRITTEN;
    bool stops = search->request.stops_when_unsafe && explore_is_unsafe(&search->answer);
    /* Only the work of a single process counts. Several processes repeat some of each other's work, so their total
     * would depend on -j. */
    if (is_plain_pass && search->work > search->largest_work) {
        search->largest_work = search->work < EXPLORE_WORK_ALONE ? search->work : EXPLORE_WORK_ALONE;
    }
    if (is_plain_pass && rules->grain != EXPLORE_ORDERS && !rules->purges &&
        explore_has_mark(search, EXPLORE_MARK_GARBAGE)) {
        explore_stage_begin(search);
        rules->purges = true;
        return !stops;
    }
    if (!is_whole && rules->variant == EXPLORE_AS_WRITTEN) {
        search->spent_work = search->work_max;
    }
    note_reach(search, is_whole);
    while (!stops && ++search->stage < STAGES) {
        if (is_due(search, &stages[search->stage])) {
            explore_stage_begin(search);
            return true;
        }
    }
    search->answer.is_complete = !stops && search->has_all_switches &&
                                 (search->answer.has_all_orders || !explore_has_mark(search, EXPLORE_MARK_PUT_OFF));
    search->answer.has_all_stages = !stops;
    return false;
}
