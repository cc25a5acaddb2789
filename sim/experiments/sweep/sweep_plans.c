/* sweep_plans.c - adds an axis for the two plans by which PostgreSQL may read a small table at SERIALIZABLE.
 *
 * A scan conflicts with every writer of the table, and a lookup only with the writers of its row. The server's choice
 * depends on dead rows, so neither plan is right by itself. Only the trial of the SQL shows whether the plans can differ,
 * so such an experiment is loaded twice. A stored config lists the axis like any other. */
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/experiments/sweep/sweep_sql.h"

/* Whether the user has set or swept the key, for all algorithms or for one. */
static bool is_plan_chosen(const struct experiment *experiment) {
    const struct option *option = option_find(experiment->workload->options, "small_tables");
    for (size_t i = 0; i < experiment->settings.count; i++) {
        if (sweep_option_of(experiment, &experiment->settings.items[i]) == option) {
            return true;
        }
    }
    return false;
}

bool sweep_lacks_plans(const struct experiment *experiment, const struct experiment_request *request) {
    return request->may_add_plans && experiment->reads_small_table && experiment->workload_names.count <= 1 &&
           !is_plan_chosen(experiment);
}

static bool selects_plan(const struct experiment_request *request) {
    for (size_t i = 0; i < request->only_count; i++) {
        if (short_key_names(request->onlys[i], EXPERIMENT_PLAN_KEY)) {
            return true;
        }
    }
    return false;
}

void sweep_add_plans(struct experiment *experiment, const struct experiment_request *request, bool is_needed) {
    bool is_wanted = is_needed || selects_plan(request);
    if (!is_wanted || !sweep_sql_is_used(experiment) || is_plan_chosen(experiment)) {
        return;
    }

    sweep_put(experiment, "sweep", EXPERIMENT_PLAN_KEY, "index scan", sweep_default_place());
    experiment->has_both_plans = is_needed;
    if (is_needed) {
        sweep_sql_note(experiment, "at SERIALIZABLE, PostgreSQL may read a small table by its index or by a scan, so "
                                   "both plans are simulated. SET enable_seqscan = off keeps the server to the index");
    }
}

size_t experiment_other_plan(const struct experiment *experiment, size_t number) {
    const struct axis *axis = sweep_find_axis(experiment, EXPERIMENT_PLAN_KEY);
    if (axis == NULL || experiment->others.count > 0) {
        return number;
    }
    const struct dimension *plans = sweep_dimension_of(experiment, (size_t)(axis - experiment->axes.items));
    if (plans->axes.count > 1 || plans->kept.count < 2) {
        return number;
    }

    size_t stride = 1;
    for (size_t i = experiment->dimensions.count - 1; &experiment->dimensions.items[i] != plans; i--) {
        stride *= experiment->dimensions.items[i].kept.count;
    }
    bool is_first = number / stride % 2 == 0;
    return is_first ? number + stride : number - stride;
}
