#include "sim/servers/measure/server_prediction.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/experiments/analysis/warning.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/results/calibration_folder.h"
#include "sim/experiments/sweep/sweep_fitted.h"
#include "sim/servers/measure/server_fit.h"

/* What a fit adds to the simulated experiment. */
struct model_additions {
    const struct sweep_fitted *fitted; /* may be NULL */
    const char *set;                   /* may be NULL */
    bool has_succeeded;
    bool is_for_fit; /* the points must be those of the measurement */
};

/* Loads the experiment for the simulator. Returns NULL, and stores the reason, if the model refuses the SQL. */
static struct experiment *load_model(struct server_prediction *prediction, struct model_additions additions) {
    struct experiment_request request = additions.fitted != NULL ? additions.fitted->request : *prediction->experiment;
    request.is_on_server = false; /* the model must accept the SQL */
    request.has_server = true;    /* its refusal must not suggest --on */
    request.may_add_plans = !additions.is_for_fit;
    VECTOR(const char *) sets = {0};
    for (size_t i = 0; i < request.set_count; i++) {
        vector_push(&sets, request.sets[i]);
    }
    if (additions.set != NULL) {
        vector_push(&sets, additions.set);
    }
    request.sets = sets.items;
    request.set_count = sets.count;

    SCOPED_TEXT(errors);
    struct experiment *experiment = experiment_load(&request, &errors);
    if (experiment == NULL) {
        text_clear(&prediction->failure);
        text_add_bytes(&prediction->failure, text_string(&errors), strcspn(text_string(&errors), "\n"));
    }
    vector_free(&sets);
    return experiment;
}

static void add_set(const char *set, struct text *command) {
    if (set != NULL) {
        text_add(command, " --set ");
        text_add_shell_word(command, set);
    }
}

static bool has_fitted_cpu_times(const struct experiment *model, struct model_additions additions) {
    const struct experiment_facts *facts = experiment_facts(model);
    if (additions.fitted != NULL) {
        return additions.has_succeeded && facts->fit_cost == FIT_COST_CPU_ACCESS;
    }
    return facts->fitted_to[0] != '\0' && !facts->has_unfitted_sql && !warning_calibration_failed(facts);
}

/* A measurement has one point for both plans of a small table. So the summary keeps the rows of the scan, without the
 * column of the plan, and a sentence gives the throughput with the index. */
static void keep_scans(struct text *summary, struct text *sentence) {
    struct csv csv = {0};
    CHECK(csv_parse(&csv, summary->bytes, "the prediction"));
    const struct cells *cells = &csv.cells;
    size_t plan = cells_column(cells, EXPERIMENT_PLAN_KEY);
    double lowest = (double)NAN, highest = (double)NAN;

    text_clear(summary);
    for (size_t row = 0; row < cells->rows; row++) {
        if (strcmp(cells_at(cells, row, plan), "index") == 0) {
            lowest = fmin(lowest, cells_value(cells, row, "throughput_tps"));
            highest = fmax(highest, cells_value(cells, row, "throughput_tps"));
            continue;
        }
        for (size_t column = 0; column < cells->width; column++) {
            if (column != plan) {
                rows_quoted(summary, cells_at(cells, row, column));
                text_add(summary, column + 1 < cells->width ? "," : "\n");
            }
        }
    }
    csv_free(&csv);

    text_add(sentence, "The prediction assumes a scan of small tables. With their indexes, it is %.0f", lowest);
    if (round(highest) > round(lowest)) {
        text_add(sentence, " to %.0f", highest);
    }
    text_add(sentence, " commits/s.");
}

/* Simulates the experiment, and stores its summary or the reason why there is none. Returns the exit code. */
static enum exit_code predict(struct server_prediction *prediction, struct model_additions additions) {
    struct experiment *experiment = load_model(prediction, additions);
    if (experiment == NULL) {
        return EXIT_CODE_DONE;
    }

    struct runner_request runner = *prediction->runner;
    SCOPED_TEXT(command);
    text_add(&command, "%s", runner.command);
    if (additions.fitted != NULL) {
        text_add(&command, "%s", additions.fitted->arguments.bytes);
    }
    add_set(prediction->choice, &command);
    add_set(additions.set, &command);
    runner.command = command.bytes;
    runner.verdict = (struct verdict_request){0}; /* only the measurement is judged */
    runner.fresh = runner.fresh && prediction->summary.length == 0;
    SCOPED_TEXT(summary);
    struct notes notes = {0};
    runner.summary = &summary;
    runner.prediction_notes = &notes;
    json_t *alone = NULL;
    runner.prediction_alone = has_fitted_cpu_times(experiment, additions) ? &alone : NULL;
    struct notes input = {0};
    notes_add_all(&input, runner.notes);
    runner_note_input(experiment, &input);
    runner.notes = &input;

    enum exit_code end = runner_run(experiment, &runner);
    notes_free(&input);
    if (summary.length > 0 && experiment_facts(experiment)->has_both_plans) {
        text_clear(&prediction->plans);
        keep_scans(&summary, &prediction->plans);
    }
    experiment_free(experiment);

    /* After a failure, the prediction from the first round stays. */
    text_clear(&prediction->failure);
    if (summary.length > 0) {
        text_clear(&prediction->summary);
        text_add(&prediction->summary, "%s", summary.bytes);
        notes_free(&prediction->notes);
        prediction->notes = notes;
        json_decref(prediction->alone);
        prediction->alone = alone;
        notes_add_all(&prediction->notes, prediction->runner->notes);
    } else {
        notes_free(&notes);
        json_decref(alone);
        text_add(&prediction->failure, "the simulation failed");
    }
    return end;
}

enum exit_code server_prediction_make(struct server_prediction *prediction) {
    return predict(prediction, (struct model_additions){0});
}

/* Writes the config with the fitted cost, and adds its path. Returns false after a message. */
static bool write_costs(struct server_prediction *prediction, const char *results, const struct text *config,
                        struct text *path) {
    calibration_folder_add(results, path);
    if (!prediction->has_written_costs && !calibration_folder_clear(path->bytes, prediction->runner->quiet)) {
        return false;
    }
    prediction->has_written_costs = true;
    bool is_written = picture_write(path->bytes, CALIBRATION_FOLDER_COSTS, config);
    text_add(path, "/" CALIBRATION_FOLDER_COSTS);
    return is_written;
}

static enum exit_code fit_and_predict(struct server_prediction *prediction, const struct experiment *model,
                                      struct results *measured, bool is_confined) {
    SCOPED_TEXT(config);
    text_clear(&prediction->fit);
    struct model_additions additions = {.has_succeeded =
                                            server_fit(model, measured, is_confined, &config, &prediction->fit)};

    struct sweep_fitted fitted = {.request = *prediction->experiment};
    if (config.length > 0) {
        SCOPED_TEXT(path);
        if (!write_costs(prediction, measured->folder, &config, &path)) {
            text_clear(&prediction->failure);
            text_add(&prediction->failure, "the fitted cost could not be written");
            return EXIT_CODE_INCOMPLETE;
        }
        sweep_fitted_add(&fitted, model, path.bytes);
        additions.fitted = &fitted;
    }

    /* Simulated runs are cheap, so the lines get twice as many as the points. */
    SCOPED_TEXT(set);
    bool has_precision = experiment_facts(model)->precision > 0;
    if (!has_precision && prediction->runner->only_replication == 0) {
        text_add(&set, "experiment.replications=%" PRIu64, 2 * results_rounds(measured));
        additions.set = set.bytes;
    }

    enum exit_code end = predict(prediction, additions);
    sweep_fitted_free(&fitted);
    return end;
}

enum exit_code server_prediction_fit(struct server_prediction *prediction, struct results *measured, bool is_confined) {
    struct experiment *model = load_model(prediction, (struct model_additions){.is_for_fit = true});
    if (model == NULL) {
        return EXIT_CODE_DONE;
    }
    enum exit_code end = fit_and_predict(prediction, model, measured, is_confined);
    experiment_free(model);
    return end;
}

void server_prediction_free(struct server_prediction *prediction) {
    text_free(&prediction->summary);
    text_free(&prediction->failure);
    text_free(&prediction->fit);
    text_free(&prediction->plans);
    json_decref(prediction->alone);
    notes_free(&prediction->notes);
}
