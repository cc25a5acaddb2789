/* report_folder.c - rebuilds the summary table and its notes from the files of a results folder. Columns are found by
 * name, because another version may have written the files. */
#include "sim/experiments/report/report_folder.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/experiments/analysis/finding.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/caption.h"
#include "sim/experiments/results/own_file.h"
#include "sim/experiments/results/reload.h"
#include "sim/experiments/results/summary_rows.h"
#include "sim/experiments/table/method.h"
#include "sim/experiments/table/recovery_table.h"

static void table_add_points(const struct report_folder *folder, const struct cells *runs, struct summary_rows *table) {
    const struct cells *summary = &folder->summary.cells;
    const struct cells *compare = &folder->compare.cells;
    size_t keys = cells_keys(summary);
    size_t stored_points = summary->rows - 1; /* without the header */
    bool has_all_points = folder->experiment != NULL && experiment_facts(folder->experiment)->points == stored_points;
    struct advice_point *points = caption_judge(summary, runs, &folder->types.cells, folder->experiment);

    /* compare.csv has the order of summary.csv, without the baseline's rows. This is its first unused row. */
    struct cells_row comparison = {.file = compare, .row = 1};
    for (size_t row = 1; row < summary->rows; row++) {
        bool is_unknown_point = points[row].number == SIZE_MAX;
        if (is_unknown_point && has_all_points) {
            /* The user may have renamed the row's algorithm. No row is missing, so its position identifies the
             * point. */
            points[row].number = row - 1;
        }

        if (comparison.row < compare->rows && cells_same_point(compare, comparison.row, summary, row, keys)) {
            summary_rows_add(table, &points[row], &comparison);
            comparison.row++;
        } else {
            summary_rows_add(table, &points[row], /* comparison */ NULL);
        }
    }
    mem_free(points);
}

/* Builds folder->table, and folder->notes. If the manifest stores no notes, they come from the table's rows. */
static void table_make(struct report_folder *folder, const struct cells *runs) {
    struct advice advice = {0};
    struct summary_rows table = {.advice = &advice};
    size_t stored_axes = cells_keys(&folder->summary.cells) - CELLS_FIRST_AXIS;
    if (folder->experiment != NULL && experiment_facts(folder->experiment)->axes == stored_axes) {
        table.experiment = folder->experiment;
    }
    bool has_comparison = folder->compare.cells.rows > 0;
    bool is_in_verdict = json_array_size(json_object_get(folder->manifest.verdict, "differences")) > 0;
    if (has_comparison && !is_in_verdict) {
        /* Each row names the baseline, so the first row after the header is used. */
        table.baseline = cells_named(&folder->compare.cells, 1, "compared_to");
    }
    bool has_prediction = folder->prediction.cells.rows > 0;
    if (has_prediction) {
        table.prediction = &folder->prediction.cells;
    }

    struct advice_point header = {.means = {.file = &folder->summary.cells, .row = 0}};
    summary_rows_add(&table, &header, /* comparison */ NULL);
    table_add_points(folder, runs, &table);
    csv_take(&folder->table, &table.content, table.count);

    if (folder->manifest.notes != NULL) {
        notes_read(&folder->notes, folder->manifest.notes);
    } else if (folder->experiment != NULL) {
        advice_add_notes(&advice, folder->experiment, &folder->notes);
    }
    notes_add_lines(&folder->notes, NOTE_KIND_MEASUREMENT, NOTE_WARNING, text_string(&folder->manifest.measured.notes));
    advice_free(&advice);
}

/* Builds the sentences about how the numbers were obtained: "Each point has 5 replications of ...". */
static void method_make(struct report_folder *folder) {
    const struct cells *summary = &folder->summary.cells;
    double replications_min = (double)INFINITY;
    double replications_max = 0;
    for (size_t row = 1; row < summary->rows; row++) {
        double replications = rows_value(cells_named(summary, row, "replications"));
        replications_min = fmin(replications_min, replications);
        replications_max = fmax(replications_max, replications);
    }

    struct text *out = &folder->method;
    if (manifest_is_measured(&folder->manifest)) {
        text_add(out, "Measured on %s. ", text_string(&folder->manifest.measured.place));
    }
    if (folder->manifest.measured.method.length > 0) {
        text_add(out, "%s ", folder->manifest.measured.method.bytes);
    }
    if (folder->manifest.measured.fit.length > 0) {
        text_add(out, "%s ", folder->manifest.measured.fit.bytes);
    }
    text_add(out, "Each point has ");
    method_add(folder->experiment != NULL ? experiment_facts(folder->experiment) : NULL, summary, replications_min,
               replications_max, out);
    text_add(out, ".");
    if (folder->manifest.runs_finished < folder->manifest.runs) {
        text_add(out, " Only %zu of %zu runs finished.", folder->manifest.runs_finished, folder->manifest.runs);
    }
}

static void caveats_make(struct report_folder *folder) {
    bool has_simulated_numbers = !manifest_is_measured(&folder->manifest) || folder->prediction.cells.rows > 0;
    if (folder->experiment != NULL && has_simulated_numbers) {
        advice_add_failed_test(experiment_facts(folder->experiment), &folder->caveats);
    }
}

/* A config that no longer loads is no error. The experiment is then NULL. */
static void config_load(struct report_folder *folder) {
    const struct stored_manifest *manifest = &folder->manifest;
    struct experiment_request request = {.files = &folder->path,
                                         .file_count = 1,
                                         .text = manifest->config,
                                         .only_reads_results = true,
                                         .is_on_server = manifest_is_measured(manifest)};
    own_file_register_stand_ins(manifest->own_algorithms);
    /* The user's own SQL files come first, because only they can show a change. */
    folder->experiment = experiment_load(&request, &folder->config_error);
    folder->has_other_sql = manifest_sql_has_changed(manifest, folder->experiment);
    if (folder->has_other_sql) {
        text_add(
            &folder->caveats,
            "The SQL files have changed since the run, or a file that was load now counts as set-up. These numbers belong to the old SQL, and the same command now gives others.\n");
    }

    bool needs_copies = folder->experiment == NULL || folder->has_other_sql;
    if (needs_copies && manifest->sql_files.count > 0) {
        experiment_free(folder->experiment);
        text_clear(&folder->config_error);
        request.copies = &manifest->sql_files;
        folder->experiment = experiment_load(&request, &folder->config_error);
        folder->has_other_sql = false;
    }
}

static void command_read(struct report_folder *folder) {
    SCOPED_TEXT(word);
    for (const char *at = folder->manifest.command; *at != '\0';) {
        bool is_setting = strcmp(text_string(&word), "--set") == 0;
        at = manifest_read_word(at, &word);
        vector_push(&folder->command, mem_string(text_string(&word)));
        if (is_setting) {
            caption_add_change(text_string(&word), &folder->changes);
        }
    }
}

static bool manifest_open(struct report_folder *folder) {
    struct stored_manifest *manifest = &folder->manifest;
    SCOPED_TEXT(error);
    if (!stored_manifest_read(folder->path, manifest, &error)) {
        fprintf(stderr, "ccsim: %s\n", text_string(&error));
        return false;
    }

    bool has_config = manifest->config != NULL && manifest->config[0] != '\0';
    if (manifest->title == NULL || manifest->command == NULL || !has_config) {
        fprintf(stderr,
                "ccsim: %s/manifest.json lacks the title, the command or the config. Run the experiment again\n",
                folder->path);
        return false;
    }

    config_load(folder);
    return true;
}

static enum exit_code tables_load(struct report_folder *folder, struct csv *runs) {
    struct reload_source source = {folder->path, &folder->manifest, folder->experiment};
    enum exit_code status = reload_table(&folder->summary, &source, "summary");
    if (status != EXIT_CODE_DONE) {
        return status;
    }

    const struct {
        const char *name;
        struct csv *csv;
        bool is_wanted;
    } optional[] = {
        {"runs", runs, true},
        {"compare", &folder->compare, true},
        {"waits", &folder->waits, true},
        {"types", &folder->types, folder->manifest.has_types},
        {"watches", &folder->watches, folder->manifest.has_watches},
        {"recovery", &folder->recovery,
         folder->experiment != NULL && experiment_facts(folder->experiment)->is_over_time},
        {"prediction", &folder->prediction, manifest_is_measured(&folder->manifest)},
    };
    for (size_t i = 0; i < sizeof optional / sizeof optional[0]; i++) {
        if (!optional[i].is_wanted) {
            continue;
        }
        status = reload_optional(optional[i].csv, &source, optional[i].name);
        if (status != EXIT_CODE_DONE) {
            return status;
        }
    }
    return EXIT_CODE_DONE;
}

enum exit_code report_folder_open(struct report_folder *folder, const char *path) {
    *folder = (struct report_folder){.path = path};
    if (!manifest_open(folder)) {
        return EXIT_CODE_INCOMPLETE;
    }

    struct csv runs = {0};
    enum exit_code end = tables_load(folder, &runs);
    if (end == EXIT_CODE_DONE) {
        command_read(folder);
        table_make(folder, &runs.cells);
        method_make(folder);
        caveats_make(folder);
    }
    csv_free(&runs);
    return end;
}

void report_folder_close(struct report_folder *folder) {
    for (size_t i = 0; i < folder->command.count; i++) {
        mem_free(folder->command.items[i]);
    }
    vector_free(&folder->command);
    csv_free(&folder->table);
    text_free(&folder->method);
    text_free(&folder->changes);
    text_free(&folder->caveats);
    notes_free(&folder->notes);
    text_free(&folder->config_error);
    csv_free(&folder->summary);
    csv_free(&folder->compare);
    csv_free(&folder->waits);
    csv_free(&folder->types);
    csv_free(&folder->watches);
    csv_free(&folder->recovery);
    csv_free(&folder->prediction);
    experiment_free(folder->experiment);
    stored_manifest_free(&folder->manifest);
}

void report_folder_add_finding(const struct report_folder *folder, struct text *out) {
    if (folder->recovery.cells.rows > 0) {
        recovery_table_add_finding(&folder->recovery.cells, out);
    } else {
        finding_add(folder->experiment, &folder->summary.cells, out);
    }
}

const char *report_folder_verdict(const struct report_folder *folder) {
    const char *lines = json_string_value(json_object_get(folder->manifest.verdict, "text"));
    return lines != NULL ? lines : "";
}

bool report_folder_choose(const struct report_folder *folder, const char *name, struct summary_columns *columns) {
    const struct cells *summary = &folder->summary.cells;
    size_t column = cells_column(summary, name);
    if (column == summary->width || column < cells_keys(summary)) {
        return false;
    }
    for (size_t i = 0; i < columns->count; i++) {
        if (strcmp(columns->items[i], name) == 0) {
            return true;
        }
    }

    /* A column of half-widths is kept even if it is empty, because the table puts the prediction after it. */
    if (!manifest_is_measured(&folder->manifest) || strstr(name, SUMMARY_SPREAD) != NULL ||
        !cells_are_empty(summary, name)) {
        vector_push(columns, cells_at(summary, 0, column));
    }
    return true;
}

static bool has_nonzero(const struct cells *summary, const char *metric) {
    for (size_t row = 1; row < summary->rows; row++) {
        if (fabs(rows_value(cells_named(summary, row, metric))) > 0) {
            return true;
        }
    }
    return false;
}

bool report_folder_has_only_zeros(const struct report_folder *folder, const char *metric) {
    const struct cells *summary = &folder->summary.cells;
    bool is_metric = cells_column(summary, metric) < summary->width;
    return is_metric && !has_nonzero(summary, metric) && !has_nonzero(&folder->prediction.cells, metric);
}

/* Whether the table shows the figure's metrics. A standard figure of details must not widen it. */
static bool adds_columns(const struct report_folder *folder, const struct figure *figure) {
    bool is_simulated_series = figure->source == FIGURE_SERIES && !manifest_is_measured(&folder->manifest);
    bool shows_details = is_simulated_series || strcmp(figure->name, FIGURE_TIME_BY_CAUSE) == 0;
    return !figure->is_standard || !shows_details || figure_is_overview(figure);
}

void report_folder_choose_plotted(const struct report_folder *folder, struct summary_columns *columns) {
    for (size_t i = 0; i < folder->manifest.count; i++) {
        const struct figure *figure = &folder->manifest.figures[i];
        if (!adds_columns(folder, figure)) {
            continue;
        }

        char *metrics = mem_string(figure->value != NULL ? figure->value : figure->y);
        bool is_list = strchr(metrics, ' ') != NULL;
        for (char *rest = metrics; rest != NULL;) {
            const char *metric = strsep(&rest, " ");
            if (!is_list || has_nonzero(&folder->summary.cells, metric)) {
                report_folder_choose(folder, metric, columns);
            }
        }
        mem_free(metrics);
    }
}
