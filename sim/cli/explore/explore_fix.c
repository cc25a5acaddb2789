#include "sim/cli/explore/explore_fix.h"

#include "sim/explore/schedule/explore_schedule.h"
#include "sim/explore/sql/explore_sql.h"

/* The number of cures is not known in advance, so a cure may use this share of the remaining time. */
#define CURE_SHARE 0.25

struct explore_fixer {
    const struct explore_arguments *arguments;
    struct explore_runner *runner;
};

/* After the time limit, a cure keeps the empty answer, which is not complete. */
static bool search_cure(void *context, const struct explore_input *input, struct explore_request request,
                        struct explore_answer *answer) {
    const struct explore_fixer *fixer = context;
    double now = explore_runner_now(fixer->runner), left = fixer->arguments->limit_seconds - now;
    *answer = (struct explore_answer){0};
    if (left <= 0 || explore_runner_is_interrupted()) {
        return true;
    }
    struct explore_result result = {.label = "a cure", .input = *input, .request = request};
    result.subject = fixer->arguments->is_sql ? explore_sql_new(input) : explore_schedule_new(input);
    explore_runner_run(fixer->runner, &result, 1, now + left * CURE_SHARE);
    bool is_accepted = !explore_show_is_refused(&result);
    *answer = result.answer;
    result.subject->free(result.subject);
    return is_accepted;
}

void explore_fix(const struct explore_arguments *arguments, struct explore_runner *runner,
                 const struct explore_result *result, const struct explore_config *config,
                 struct explore_cures *cures) {
    struct explore_fixer fixer = {arguments, runner};
    explore_cures_find(&result->input, arguments->is_sql, result->request, &result->answer, search_cure, &fixer, cures);
    if (arguments->is_sql && !explore_runner_is_interrupted()) {
        struct explore_input input = result->input;
        input.options = config->options;
        explore_cures_measure(&input, &config->costs, cures);
    }
}
