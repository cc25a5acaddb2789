/* runner_trials.c - keeps the results of trials in a journal, for a merge without the set-up (sweep_stand_in.h).
 *
 * The conclusion of an experiment simulates a little more: one client alone, the tests for a race, and the search for a
 * long scan. A shard has no conclusion, so the first shard runs these trials for all points. Every merge needs that
 * shard, because it has the first run. */
#include <string.h>

#include "sim/experiments/analysis/long_scan.h"
#include "sim/experiments/results/reload.h"
#include "sim/experiments/run/runner_private.h"
#include "sim/experiments/sweep/sweep_stand_in.h"
#include "sim/system/jsonout.h"

uint64_t runner_trials_key(const struct journal_header *header) {
    return text_digest(text_digest(header->sweep, "trials"), header->sql_files);
}

static void prepare_scans(const struct experiment *experiment, const struct alone_trials *models) {
    for (size_t i = 0; i < models->count; i++) {
        struct point point;
        experiment_point(experiment, models->items[i].point, &point);
        long_scan_of_model(experiment, models->items[i].model, &point.spec);
        point_free(&point);
    }
}

bool runner_prepare_trials(struct runner *runner) {
    if (runner->request->shard.number != 1 || !sweep_stand_in_is_needed(runner->experiment)) {
        return true;
    }

    if (runner->facts->points <= RESULTS_REPORT_POINTS) {
        struct csv points = reload_empty_summary(runner->experiment);
        struct alone_trials models = alone_trials_plan(runner->experiment, &points.cells);
        bool is_done = runner_prepare_alone(runner, &models);
        if (is_done) {
            prepare_scans(runner->experiment, &models);
        }
        alone_trials_free(&models);
        csv_free(&points);
        if (!is_done) {
            return false;
        }
    }
    return runner_prepare_races(runner);
}

bool runner_keep_trials(struct runner *runner) {
    bool has_own_journal = runner->journal.descriptor >= 0 && !runner_is_measuring(runner);
    if (!has_own_journal || json_object_size(runner->experiment->trials) == 0) {
        return true;
    }

    SCOPED_TEXT(record);
    jsonout_add(runner->experiment->trials, JSON_COMPACT, &record);
    char *known = journal_latest(&runner->journal, runner->trials_key);
    bool is_known = known != NULL && strcmp(known, record.bytes) == 0;
    mem_free(known);
    return is_known || runner_keep(runner, runner->trials_key, record.bytes, record.length);
}

json_t *runner_stored_trials(const struct journals *journals) {
    json_t *trials = NULL;
    for (size_t i = 0; i < journals->count && trials == NULL; i++) {
        const struct journal *journal = &journals->items[i];
        char *record = journal_latest(journal, runner_trials_key(&journal->header));
        if (record != NULL) {
            trials = json_loads(record, /*flags=*/0, /*error=*/NULL);
        }
        mem_free(record);
    }
    return trials;
}
