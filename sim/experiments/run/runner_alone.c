/* runner_alone.c - runs the trials with one client, for the line of premises.
 *
 * Workers run them, so a user's algorithm that crashes in a trial cannot destroy the results. */
#include <signal.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/experiments/analysis/alone.h"
#include "sim/experiments/analysis/redrawn.h"
#include "sim/experiments/results/reload.h"
#include "sim/experiments/run/runner_private.h"
#include "sim/experiments/sweep/sweep_stand_in.h"

struct alone_jobs {
    const struct experiment *experiment;
    struct alone_trials trials;
};

static void simulate(void *context, size_t job, struct text *answer) {
    const struct alone_jobs *jobs = context;
    struct alone alone = alone_simulate(jobs->experiment, jobs->trials.items[job].point);
    text_add_bytes(answer, (const char *)&alone, sizeof alone);
}

static bool keep(void *context, size_t job, const char *answer, size_t length) {
    struct alone_jobs *jobs = context;
    CHECK(length == sizeof(struct alone));
    memcpy(&jobs->trials.items[job].alone, answer, length);
    return true;
}

/* The trial keeps its empty result, so the line states no time. */
static void skip(void *context, size_t job, int wait_status) {
    (void)context;
    (void)job;
    (void)wait_status;
}

static void find_redrawn(const struct cells *summary, const struct alone_trials *trials, struct runner *runner) {
    size_t next = 0;
    for (struct cells_row row = {summary, 1}; row.row < summary->rows; row.row++) {
        struct point point;
        if (!reload_find_point(summary, row.row, runner->experiment, &next, &point)) {
            continue;
        }
        if (redrawn_matters_at(runner->experiment, point.number, row, alone_trials_find(trials, row))) {
            note_points_add(&runner->verdict.redrawn, point.number);
        }
        point_free(&point);
    }
}

static void recall(const json_t *known, struct alone_trials *trials) {
    struct alone_trials stored = alone_trials_read(json_object_get(known, "models"));
    for (size_t i = 0; i < trials->count; i++) {
        for (size_t k = 0; k < stored.count; k++) {
            if (strcmp(trials->items[i].model, stored.items[k].model) == 0) {
                trials->items[i].alone = stored.items[k].alone;
            }
        }
    }
    alone_trials_free(&stored);
}

bool runner_prepare_alone(struct runner *runner, struct alone_trials *trials) {
    json_t *known = sweep_stand_in_trials(runner->experiment, SWEEP_TRIALS_ALONE);
    if (runner->experiment->stand_in != NULL) {
        recall(known, trials);
        return true;
    }

    struct alone_jobs jobs = {runner->experiment, *trials};
    struct workers_order order = {.jobs = trials->count,
                                  .workers = MAX(runner_workers(runner), 1),
                                  .context = &jobs,
                                  .run = simulate,
                                  .done = keep,
                                  .lost = skip};
    if (order.jobs > 0 && workers_run(&order) == WORKERS_INTERRUPTED) {
        return false;
    }
    if (known != NULL) {
        json_object_set_new(known, "models", alone_trials_json(trials));
    }
    return true;
}

json_t *runner_try_alone(struct runner *runner) {
    if (runner_is_measuring(runner) || runner->facts->points > RESULTS_REPORT_POINTS) {
        return NULL;
    }
    struct csv summary = results_read(&runner->results.summary);
    struct alone_trials trials = alone_trials_plan(runner->experiment, &summary.cells);
    if (!runner_prepare_alone(runner, &trials)) {
        raise(SIGINT); /* it stays blocked until the finished runs are written */
    }

    find_redrawn(&summary.cells, &trials, runner);
    csv_free(&summary);

    json_t *stored = alone_trials_json(&trials);
    alone_trials_free(&trials);
    return stored;
}
