#include "sim/capacity/plan/show/plan_slide.h"

#include <math.h>

#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/capacity/plan/show/plan_csv.h"
#include "sim/capacity/plan/show/plan_notes.h"
#include "sim/capacity/plan/show/plan_number.h"
#include "sim/capacity/plan/show/plan_recovery.h"
#include "sim/capacity/plan/show/plan_sentence.h"
#include "sim/core/base/assertion.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/system/picture/picture.h"

#define LINEAR_RANGE 8    /* values that differ by a larger factor need a logarithmic axis */
#define MARK_WIDTH   .008 /* as a share of the x axis */

/* Returns NULL for the best pool, which the throughput decides. */
static const struct objective *deciding_objective(const struct plan *plan) {
    const struct answer *best = plan_best(plan);
    if (best == NULL) {
        return &plan->request->objectives[plan->answers.items[0].binding];
    }
    if (plan->goal == GOAL_BEST) {
        return NULL;
    }
    return &plan->request->objectives[best->binding];
}

static bool needs_log_x(const struct plan *plan) {
    double lowest = HUGE_VAL;
    double highest = 0;
    for (size_t i = 0; i < plan->answers.count; i++) {
        lowest = fmin(lowest, plan->answers.items[i].value);
        highest = fmax(highest, plan->answers.items[i].value);
    }
    return plan_is_whole(plan) || highest > LINEAR_RANGE * lowest;
}

/* Chooses the scale of the y axis, and draws the limit if it lies on that axis. */
static void show_objective(const struct objective *objective, struct figure *figure, struct cells *data,
                           struct text *caption) {
    double lowest = HUGE_VAL;
    double highest = 0;
    for (size_t row = 1; row < data->rows; row++) {
        double value = cells_number(data, row, cells_column(data, objective->name));
        lowest = fmin(lowest, value);
        highest = fmax(highest, value);
    }

    figure->y = objective->name;
    figure->log_y = lowest > 0 && lowest < objective->limit && highest > LINEAR_RANGE * objective->limit;
    if (objective->limit > 0 && objective->limit <= highest) {
        data->rule = objective->limit;
        text_add(caption, " Dotted line: the objective.");
    }
}

static void explain_gaps(const struct cells *data, struct text *caption) {
    for (size_t row = 1; row < data->rows; row++) {
        if (cells_named(data, row, "commits")[0] == '\0') {
            text_add(caption, " Overloaded runs have no point.");
            return;
        }
    }
}

/* Draws a narrow band at the answer. It has no label, because that could cover the curve. */
static void mark_answer(const struct plan *plan, const struct cells *data, struct figure *figure,
                        struct text *caption) {
    const struct answer *best = plan_best(plan);
    if (best == NULL || plan->answers.count > 1) {
        return;
    }

    size_t column = cells_column(data, plan->key);
    double first = cells_number(data, 1, column);
    double last = cells_number(data, data->rows - 1, column);
    double value = plan_round(plan, best).value;
    double half_width = MARK_WIDTH / 2 * (figure->log_x ? value * log(last / first) : last - first);

    text_add(caption, " Grey line: the answer");
    plan_add_reserve(plan, best, caption);
    text_add(caption, ".");
    figure->band = "";
    figure->band_from = value - half_width;
    figure->band_to = value + half_width;
}

static void show_recovery(const struct plan *plan, struct cells *data, struct text *caption) {
    data->shaded_from = plan_recovery_border(plan);
    SCOPED_TEXT(finding);
    plan_recovery_add_finding(plan, &finding);
    if (finding.length > 0) {
        text_add(caption, " %s%s", data->shaded_from > 0 ? "Shaded: " : "", finding.bytes);
    }
}

/* Returns a flag for each row. Free the array with mem_free. */
static bool *mark_starved(const struct cells *data, const char *metric, struct text *caption) {
    bool *marks = mem_new(data->rows, sizeof *marks);
    if (!mark_distorts(metric)) {
        return marks;
    }

    bool has_mark = false;
    for (size_t row = 1; row < data->rows; row++) {
        bool starves = cells_named(data, row, "starvation")[0] != '\0';
        if (starves && cells_named(data, row, metric)[0] != '\0') {
            marks[row] = true;
            has_mark = true;
        }
    }

    if (has_mark) {
        text_add(caption, " Hollow points omit unfinished work.");
    }
    return marks;
}

static void add_warnings(const struct plan *plan, struct text *lines) {
    struct notes notes = {0};
    plan_notes_add_simulated(plan, &notes);
    for (size_t i = 0; i < notes.count; i++) {
        if (notes.items[i].severity != NOTE_INFO) {
            text_add(lines, "Warning: %s\n", text_string(&notes.items[i].sentence));
        }
    }
    notes_free(&notes);
}

void plan_add_slide(const struct plan *plan, const char *curve_csv, struct text *script) {
    static char name[] = PLAN_NAME;
    static char throughput[] = "throughput_tps";
    struct csv csv = {0};
    CHECK(csv_parse(&csv, curve_csv, PLAN_CURVE));
    struct cells data = csv.cells;
    data.file = PLAN_CURVE;
    data.canvas = picture_canvas(&(struct picture_style){.size = "slide"});
    data.changes = plan->facts->title;

    struct figure figure = {.name = name, .x = plan->key, .y = throughput, .log_x = needs_log_x(plan)};
    SCOPED_TEXT(caption);
    SCOPED_TEXT(y_label);
    const char *metric = throughput;
    const struct objective *objective = deciding_objective(plan);
    text_add(&caption, "Simulated.");
    if (objective != NULL) {
        show_objective(objective, &figure, &data, &caption);
        metric = metric_at(objective->of.metric)->name;
    }

    mark_answer(plan, &data, &figure, &caption);
    explain_gaps(&data, &caption);
    bool *marks = mark_starved(&data, metric, &caption);
    data.misleading = marks;
    plan_add_mix(plan, &caption);
    show_recovery(plan, &data, &caption);
    SCOPED_TEXT(warnings);
    add_warnings(plan, &warnings);
    data.caption = warnings.bytes;

    SCOPED_TEXT(title);
    SCOPED_TEXT(x_label);
    plan_add_finding(plan, &title);
    plan_add_key_label(plan, &x_label);
    plan_add_metric_label(objective, &y_label);
    figure.title = title.bytes;
    figure.x_label = x_label.bytes;
    figure.y_label = y_label.bytes;
    figure.caption = caption.bytes;

    struct text error = {0};
    CHECK_MSG(drawing_script(&figure, &data, script, &error), "%s", error.bytes);
    mem_free(marks);
    csv_free(&csv);
}
