/* planner_csv.c - the plan as CSV files: the answer of each point, the curve around each answer, and the runs on a server.
 *
 * All begin with the columns of summary.csv. The varied key is the last axis. */
#include <math.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/csv/rows.h"
#include "workloads/workload.h"

/* --- the values on a curve --- */

/* Keeps the values sorted and distinct. */
static void insert_value(struct planner_curve *curve, double value) {
    size_t at = 0;
    while (at < curve->count && curve->values[at] < value) {
        at++;
    }
    if (at < curve->count && curve->values[at] == value) {
        return;
    }

    memmove(&curve->values[at + 1], &curve->values[at], (curve->count - at) * sizeof value);
    curve->values[at] = value;
    curve->count++;
}

struct planner_curve planner_curve_of(const struct planner *planner, const struct answer *answer) {
    static const double shares[] = {.2, .4, .6, .75, .9, 1.1, 1.2};
    struct planner_curve curve = {0};
    insert_value(&curve, planner->least);
    insert_value(&curve, answer->value);

    if (planner_is_whole(planner)) {
        for (size_t i = 0; i < planner->rung_count; i++) {
            insert_value(&curve, planner->rungs[i]);
        }
        return curve;
    }

    double center = answer->collapsed_at > 0 ? answer->estimate : answer->value;
    for (size_t i = 0; i < sizeof shares / sizeof shares[0]; i++) {
        double value = statistics_round(shares[i] * center, 4);
        insert_value(&curve, fmin(fmax(value, planner->least), planner->most));
    }
    return curve;
}

/* --- the columns that all files have --- */

static bool is_other_axis(const struct planner *planner, size_t axis) {
    return strcmp(experiment_axis(planner->experiment, axis), planner->key) != 0;
}

static bool has_type_column(const struct planner *planner, size_t objective) {
    const struct objective *own = &planner->request->objectives[objective];
    size_t columns;
    metrics_all(&columns);
    return own->slot >= columns && !planner_repeats_metric(planner, objective);
}

static void add_header(const struct planner *planner, const char *own_columns, struct text *out) {
    text_add(out, "algorithm,workload");
    for (size_t i = 0; i < planner->facts->axes; i++) {
        if (is_other_axis(planner, i)) {
            rows_cell(out, experiment_axis(planner->experiment, i));
        }
    }
    rows_cell(out, planner->key);
    text_add(out, ",replications,%s", own_columns);

    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        rows_cell(out, metrics[i].name);
    }
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        if (has_type_column(planner, i)) {
            rows_cell(out, planner->request->objectives[i].name);
        }
    }
    if (planner->request->server == NULL) {
        rows_cell(out, "starvation");
    }
    text_add(out, "\n");
}

static void begin_row(const struct planner *planner, size_t number, double value, struct text *out) {
    struct point point;
    SCOPED_TEXT(line);
    struct csv axes = {0};
    experiment_point(planner->experiment, number, &point);
    text_add(&line, "%s,\n", text_string(&point.columns));
    CHECK(csv_parse(&axes, line.bytes, PLANNER_CURVE));

    rows_quoted(out, point.algorithm);
    rows_cell(out, point.spec.workload->name);
    for (size_t i = 0; i < planner->facts->axes; i++) {
        if (is_other_axis(planner, i)) {
            rows_cell(out, cells_at(&axes.cells, 0, i));
        }
    }
    rows_cell_number(out, value);
    int64_t replications = planner->request->server != NULL ? 1 : planner->facts->replications;
    rows_cell_number(out, (double)replications);

    csv_free(&axes);
    point_free(&point);
}

/* The mean of only those replications that were not overloaded would look too good, so the cell then stays empty. */
static void add_mean(const struct planner *planner, size_t point, double value, size_t slot, struct text *out) {
    for (uint64_t r = 1; r <= (uint64_t)planner->facts->replications; r++) {
        if (planner_find(planner, point, r, value)->outcome.end != PROBE_OK) {
            rows_cell(out, "");
            return;
        }
    }
    rows_cell_number(out, planner_mean(planner, point, value, slot));
}

static void end_row(const struct planner *planner, size_t point, double value, struct text *out) {
    size_t count;
    metrics_all(&count);
    for (size_t slot = 0; slot < count; slot++) {
        add_mean(planner, point, value, slot, out);
    }
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        if (has_type_column(planner, i)) {
            add_mean(planner, point, value, planner->request->objectives[i].slot, out);
        }
    }

    struct starvation starvation = planner_starvation(planner, point, value);
    SCOPED_TEXT(sentence);
    if (starvation.kind != STARVATION_NONE) {
        starvation_add_sentence(&starvation, &sentence);
    }
    rows_cell(out, text_string(&sentence));
    text_add(out, "\n");
}

static void add_truth(bool holds, struct text *out) { rows_cell(out, holds ? "yes" : "no"); }

/* --- the files --- */

void planner_add_answers_csv(const struct planner *planner, struct text *out) {
    add_header(planner, "met,search_ended,near_overload,edge,low,high", out);
    for (size_t i = 0; i < planner->answers.count; i++) {
        const struct answer *answer = &planner->answers.items[i];
        bool has_edge = answer->found && !answer->open_end;
        bool has_interval = has_edge && planner->facts->replications > 1;

        begin_row(planner, answer->point, answer->value, out);
        add_truth(answer->found, out);
        add_truth(answer->open_end, out);
        add_truth(answer->is_near_overload, out);
        rows_cell_number(out, has_edge ? answer->estimate : (double)NAN);
        rows_cell_number(out, has_interval ? answer->low : (double)NAN);
        rows_cell_number(out, has_interval ? answer->high : (double)NAN);
        end_row(planner, answer->point, answer->value, out);
    }
}

void planner_add_curve_csv(const struct planner *planner, struct text *out) {
    add_header(planner, "met", out);
    for (size_t i = 0; i < planner->answers.count; i++) {
        size_t point = planner->answers.items[i].point;
        struct planner_curve curve = planner_curve_of(planner, &planner->answers.items[i]);
        for (size_t k = 0; k < curve.count; k++) {
            begin_row(planner, point, curve.values[k], out);
            add_truth(planner_rung(planner, point, curve.values[k]).met, out);
            end_row(planner, point, curve.values[k], out);
        }
    }
}

static void add_measured_metrics(const struct planner *planner, const double *metrics, struct text *out) {
    size_t count;
    metrics_all(&count);
    for (size_t slot = 0; slot < count; slot++) {
        rows_cell_number(out, metrics[slot]);
    }
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        if (has_type_column(planner, i)) {
            rows_cell_number(out, metrics[planner->request->objectives[i].slot]);
        }
    }
}

void planner_add_server_csv(const struct planner *planner, struct text *out) {
    const struct confirm *search = &planner->confirm;
    add_header(planner, "met,verdict,check,confirmed,search_time_needed_s,invariant_broken,seconds,overdue", out);
    for (size_t i = 0; i < search->runs.count; i++) {
        const struct confirm_run *run = &search->runs.items[i];
        const struct planner_reading *reading = &planner->readings.items[i];

        begin_row(planner, 0, run->value, out);
        add_truth(planner_has_met(planner, i), out);
        rows_cell(out, planner_verdict_of(planner, i));
        add_truth(run->is_check, out);
        add_truth(search->value > 0 && i == search->check, out);
        rows_cell_number(out, search->needed_s > 0 ? search->needed_s : (double)NAN);
        add_truth(reading->outcome.fails_audit, out);
        rows_cell_number(out, run->duration_s);
        rows_cell_number(out, (double)reading->overdue);
        add_measured_metrics(planner, reading->outcome.metrics, out);
        text_add(out, "\n");
    }
}
