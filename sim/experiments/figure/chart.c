/* chart.c - reads the curves of a chart from the cells of a CSV file.
 *
 * A group consists of the rows that agree in every varying axis except x. A sweep with more axes than the figure
 * shows therefore gives more curves, and unrelated points are never joined. */
#include "sim/experiments/figure/chart.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/experiments/config/label.h"
#include "sim/experiments/csv/rows.h"

static bool same_cell(const struct chart *chart, size_t column, size_t row, size_t other) {
    return strcmp(cells_at(chart->data, row, column), cells_at(chart->data, other, column)) == 0;
}

/* Collects the values of x. Words have no order and get bars. Numbers and "unlimited" get lines. */
static void form_choose(struct chart *chart) {
    const struct figure *figure = chart->figure;
    bool has_words = false, has_unlimited = false;
    for (size_t r = 1; figure->source == FIGURE_SUMMARY && r < chart->data->rows; r++) {
        if (chart->x_places[r] == chart->x_rows.count) {
            double x = cells_number(chart->data, r, chart->x_column);
            vector_push(&chart->x_rows, r);
            has_words = has_words || (isnan(x) && cells_at(chart->data, r, chart->x_column)[0] != '\0');
            has_unlimited = has_unlimited || isinf(x);
        }
    }
    if (figure_is_stacked(figure->kind)) {
        chart->form = CHART_STACKS;
    } else if (has_words || figure->kind == FIGURE_BARS) {
        chart->form = figure->log_y || chart->overlay != NULL ? CHART_DOTS : CHART_BARS;
    } else if (chart->overlay != NULL && chart->x_rows.count == 1 && chart->x_column < cells_keys(chart->data)) {
        chart->form = CHART_DOTS; /* a line through one predicted value would be invisible */
    }
    chart->is_numbered = has_unlimited || chart->form != CHART_LINES;
}

/* Whether rows with the same x also agree in `column`, as they do if the two axes are zipped. */
static bool follows_x(const struct chart *chart, size_t column) {
    for (size_t r = 2; r < chart->data->rows; r++) {
        if (!same_cell(chart, column, r, chart->x_rows.items[chart->x_places[r]])) {
            return false;
        }
    }
    return true;
}

/* Chooses the figure's group, then the other axes that vary independently of x. */
static void keys_choose(struct chart *chart) {
    const struct cells *data = chart->data;
    bool is_summary = chart->figure->source == FIGURE_SUMMARY;
    size_t axes_end = cells_column(data, is_summary ? "replications" : "replication");
    size_t group = chart->figure->group != NULL ? cells_column(data, chart->figure->group) : data->width;
    if (group < data->width && group != chart->x_column) {
        vector_push(&chart->keys, group);
    }
    for (size_t i = 0; i < axes_end; i++) {
        /* If x is a metric, the innermost axis varies along each curve. */
        bool is_along = is_summary && (chart->x_column < axes_end ? follows_x(chart, i) : i + 1 == axes_end);
        if (i != group && !is_along && drawing_varies(data, i)) {
            vector_push(&chart->keys, i);
        }
    }
}

static void groups_find(struct chart *chart) {
    chart->group_places = cells_number_values(chart->data, chart->keys.items, chart->keys.count);
    for (size_t r = 1; r < chart->data->rows; r++) {
        if (chart->group_places[r] == chart->groups.count) {
            vector_push(&chart->groups, r);
        }
    }
    size_t most = chart->form == CHART_STACKS ? CHART_CURVES_MAX : CHART_CURVES_MAX / chart->metrics.count;
    most = most > 0 ? most : 1;
    chart->groups_omitted = chart->groups.count > most ? chart->groups.count - most : 0;
    chart->groups.count -= chart->groups_omitted;
}

/* Removes the layers of a stack that are empty in every bar. If all are empty, the last one stays. */
static void layers_choose(struct chart *chart) {
    size_t kept = 0;
    for (size_t m = 0; m < chart->metrics.count; m++) {
        size_t column = cells_column(chart->data, chart->metrics.items[m]);
        bool is_used = kept == 0 && m + 1 == chart->metrics.count;
        for (size_t r = 1; !is_used && r < chart->data->rows; r++) {
            is_used = cells_number(chart->data, r, column) > 0;
        }
        if (is_used) {
            chart->metrics.items[kept++] = chart->metrics.items[m];
        }
    }
    chart->metrics.count = kept;
}

static double layers_sum(const struct chart *chart, size_t row, size_t count) {
    double sum = 0;
    for (size_t m = 0; m < count; m++) {
        double value = cells_number(chart->data, row, cells_column(chart->data, chart->metrics.items[m]));
        sum += isfinite(value) ? value : 0;
    }
    return sum;
}

/* Returns NaN if the layer has no value. */
static double layer_top(const struct chart *chart, size_t row, size_t metric) {
    if (isnan(cells_number(chart->data, row, cells_column(chart->data, chart->metrics.items[metric])))) {
        return (double)NAN;
    }
    double whole = chart->figure->kind == FIGURE_SHARES ? layers_sum(chart, row, chart->metrics.count) : 1;
    return whole > 0 ? layers_sum(chart, row, metric + 1) / whole : 0;
}

double chart_x_at(const struct chart *chart, const struct chart_curve *curve, const struct cells *file, size_t row) {
    return chart->is_numbered ? (double)chart->x_places[row] + 1 + chart_offset(chart, curve)
                              : rows_value(cells_named(file, row, drawing_x_column(chart->figure)));
}

static void points_read(const struct chart *chart, struct chart_curve *curve) {
    const struct cells *data = chart->data;
    bool is_histogram = chart->figure->source == FIGURE_HISTOGRAMS, is_stack = chart->form == CHART_STACKS;
    SCOPED_TEXT(interval);
    text_add(&interval, "%s_ci95", chart->metrics.items[curve->metric]);
    size_t y = cells_column(data, is_histogram ? "count" : chart->metrics.items[curve->metric]);
    size_t half = cells_column(data, text_string(&interval)), measured = cells_column(data, "metric");
    for (size_t r = 1; r < data->rows; r++) {
        if (chart->group_places[r] != curve->group ||
            (measured < data->width && strcmp(cells_at(data, r, measured), chart->figure->x) != 0)) {
            continue;
        }
        struct chart_point point = {.x = chart_x_at(chart, curve, data, r),
                                    .y =
                                        is_stack ? layer_top(chart, r, curve->metric) : cells_number(chart->data, r, y),
                                    .row = r};
        point.below = point.above =
            isfinite(cells_number(chart->data, r, half)) && !is_stack ? cells_number(chart->data, r, half) : 0;
        if (isfinite(point.x) && isfinite(point.y)) {
            vector_push(&curve->points, point);
        }
    }
}

static int by_x(const void *left, const void *right) {
    const struct chart_point *a = left, *b = right;
    return a->x != b->x ? (a->x > b->x) - (a->x < b->x) : (a->row > b->row) - (a->row < b->row);
}

/* Combines the replications as gnuplot does: to the mean at each x, or to the cumulative share of the counts. */
static void points_pool(struct chart_curve *curve, bool is_cumulative) {
    struct chart_point *points = curve->points.items;
    qsort(points, curve->points.count, sizeof *points, by_x);
    size_t kept = 0;
    double total = 0;
    for (size_t first = 0, end = 0; first < curve->points.count; first = end) {
        double sum = 0;
        while (end < curve->points.count && points[end].x == points[first].x) {
            sum += points[end++].y;
        }
        total += sum;
        points[kept] = points[first];
        points[kept++].y = is_cumulative ? total : sum / (double)(end - first);
    }
    curve->points.count = kept;
    for (size_t i = 0; is_cumulative && total > 0 && i < kept; i++) {
        points[i].y /= total;
    }
}

/* Drops the points that a logarithmic axis cannot show, and records what the caption must explain. */
static void points_check(struct chart *chart, struct chart_curve *curve) {
    size_t kept = 0;
    for (size_t i = 0; i < curve->points.count; i++) {
        struct chart_point point = curve->points.items[i];
        chart->has_points = true;
        if (chart->figure->log_y && point.y <= 0) {
            chart->has_zeros = curve->has_zeros = true;
            continue;
        }
        chart->has_wide_intervals |= chart->figure->log_y && point.below >= CHART_WIDE_INTERVAL * point.y;
        curve->points.items[kept++] = point;
    }
    curve->points.count = kept;
}

/* "(0)" marks a curve of zeros on a logarithmic axis. "*" marks a curve with misleading times (caption.h). */
static void curve_name(const struct chart *chart, struct chart_curve *curve) {
    size_t row = chart->groups.items[curve->group];
    if (chart->form != CHART_STACKS && (chart->groups.count > 1 || chart->metrics.count == 1)) {
        bool has_long_names = chart->is_in_row && chart->keys.count > 1;
        bool is_brief = has_long_names || chart->groups.count * chart->metrics.count > CHART_CURVES_FEW;
        static const size_t algorithm[] = {0}; /* names the only curve of a chart */
        bool is_alone = chart->keys.count == 0 && chart->form == CHART_LINES;
        drawing_add_label(chart->figure, chart->data, is_alone ? algorithm : chart->keys.items,
                          is_alone ? 1 : chart->keys.count, row, is_brief, &curve->name);
    }
    if (chart->form == CHART_STACKS || chart->metrics.count > 1) {
        text_add(&curve->name, "%s", curve->name.length > 0 ? ": " : "");
        if (!drawing_add_given_name(chart->figure, "", chart->metrics.items[curve->metric], &curve->name)) {
            label_add_words(chart->metrics.items[curve->metric], NULL, &curve->name);
        }
    }
    if (chart->data->limits != NULL && curve->points.count > 0) {
        curve->limit = chart->data->limits[curve->points.items[curve->points.count - 1].row];
    }
    bool is_marked = chart->figure->source != FIGURE_SUMMARY && drawing_misleads(chart->data, row);
    text_add(&curve->name, "%s%s", curve->has_zeros && curve->points.count == 0 ? " (0)" : "", is_marked ? " *" : "");
}

/* The curves of one group share a colour. If there is only one group, or a stack, each metric has a colour instead. */
static void looks_choose(struct chart *chart) {
    size_t metrics = chart->metrics.count;
    bool by_metric = chart->form == CHART_STACKS || (chart->groups.count == 1 && metrics > 1);
    bool by_algorithm = false;
    for (size_t g = 1; g < chart->groups.count; g++) {
        by_algorithm |= chart->x_column != 0 && !same_cell(chart, 0, chart->groups.items[g], chart->groups.items[0]);
    }
    by_algorithm = !by_metric && (by_algorithm || chart->groups.count == 1);
    struct drawing_look *looks = drawing_looks(chart->figure, chart->data, chart->groups.items,
                                               by_metric ? metrics : chart->groups.count, by_algorithm);
    for (size_t i = 0; i < chart->curves.count; i++) {
        struct chart_curve *curve = &chart->curves.items[i];
        curve->look = looks[by_metric ? curve->metric : curve->group];
        curve->look.repeat = by_metric ? curve->look.repeat : curve->look.repeat * metrics + curve->metric;
    }
    mem_free(looks);
}

static bool looks_like_earlier_curve(const struct chart *chart, const struct chart_curve *curve) {
    for (const struct chart_curve *earlier = chart->curves.items; earlier < curve; earlier++) {
        if (earlier->symbol == curve->symbol && earlier->dashes == curve->dashes) {
            return true;
        }
    }
    return false;
}

/* Gives each curve its own pair of symbol and dashes, for grey print and for colour-blind readers. */
static void marks_choose(struct chart *chart) {
    bool repeats_colours = false;
    for (size_t i = 0; i < chart->curves.count; i++) {
        repeats_colours |= chart->curves.items[i].look.repeat > 0;
    }

    /* Dashes normally tell the curves of one colour apart. A row of charts does not merge curves that coincide, so
     * there the dashes let the lower curve show through. */
    bool has_symbols = chart->figure->source == FIGURE_SUMMARY;
    bool has_own_dashes = !has_symbols || (chart->is_in_row && !repeats_colours);
    bool has_own_symbol = chart->groups.count == 1 || chart->form == CHART_DOTS;
    for (size_t i = 0; i < chart->curves.count; i++) {
        struct chart_curve *curve = &chart->curves.items[i];
        curve->symbol = (has_own_symbol ? i : curve->group) % CHART_SYMBOLS;
        curve->dashes = (has_own_dashes ? i : curve->look.repeat) % CHART_DASHES;
        for (int tries = 1; tries < CHART_DASHES && looks_like_earlier_curve(chart, curve); tries++) {
            curve->dashes = (curve->dashes + 1) % CHART_DASHES;
        }
    }
}

void chart_read(struct chart *chart) {
    chart->x_column = cells_column(chart->data, drawing_x_column(chart->figure));
    chart->x_places = cells_number_values(chart->data, &chart->x_column, chart->figure->source == FIGURE_SUMMARY);
    form_choose(chart);
    if (chart->form == CHART_STACKS) {
        layers_choose(chart);
    }
    keys_choose(chart);
    groups_find(chart);
    for (size_t i = 0; i < chart->groups.count * chart->metrics.count; i++) {
        struct chart_curve curve = {.group = i / chart->metrics.count, .metric = i % chart->metrics.count};
        curve.leader = chart->form == CHART_STACKS ? curve.metric : i;
        points_read(chart, &curve);
        if (chart->figure->source != FIGURE_SUMMARY && curve.points.count > 0) {
            points_pool(&curve, chart->figure->source == FIGURE_HISTOGRAMS);
        }
        if (chart->overlay != NULL) {
            chart_read_measured(chart, &curve);
        }
        points_check(chart, &curve);
        curve_name(chart, &curve);
        vector_push(&chart->curves, curve);
    }
    looks_choose(chart);
    marks_choose(chart);
}

bool chart_has_algorithm_bars(const struct chart *chart) {
    return chart->form == CHART_BARS && chart->x_column == 0 && chart->curves.count == 1;
}

double chart_bar_width(const struct chart *chart) {
    return chart->form == CHART_STACKS ? 0.8 : 0.75 / (double)(chart->groups.count * chart->metrics.count);
}

double chart_offset(const struct chart *chart, const struct chart_curve *curve) {
    if (chart->form == CHART_STACKS) {
        return (double)(curve->group * (chart->x_rows.count + 1));
    }
    double middle = (double)(chart->groups.count * chart->metrics.count - 1) / 2;
    double place = (double)(curve->group * chart->metrics.count + curve->metric);
    return chart->form == CHART_LINES ? 0 : (place - middle) * chart_bar_width(chart);
}

static bool is_close(const struct chart_axis *axis, double a, double b) {
    return fabs(chart_fraction(axis, a) - chart_fraction(axis, b)) < 0.01;
}

static double peak_of(const struct chart_curve *curve) {
    double peak = 0;
    for (size_t i = 0; i < curve->points.count; i++) {
        peak = fmax(peak, fabs(curve->points.items[i].y));
    }
    return peak;
}

/* Whether each point of the distribution `a` lies on `b`. Their bins may differ. */
static bool lies_on(const struct chart *chart, const struct chart_curve *a, const struct chart_curve *b) {
    double height = 0;
    for (size_t i = 0, k = 0; i < a->points.count; i++) {
        while (k < b->points.count && b->points.items[k].x <= a->points.items[i].x) {
            height = chart_fraction(&chart->y, b->points.items[k++].y);
        }
        if (fabs(chart_fraction(&chart->y, a->points.items[i].y) - height) >= 0.01) {
            return false;
        }
    }
    return true;
}

static bool coincide(const struct chart *chart, const struct chart_curve *a, const struct chart_curve *b) {
    if (chart->figure->source == FIGURE_HISTOGRAMS) {
        return lies_on(chart, a, b) && lies_on(chart, b, a);
    }
    /* Curves whose peaks differ by more than 10% stay separate, even if both lie near zero. A few anomalies must not
     * look the same as none. */
    bool same = strcmp(a->limit != NULL ? a->limit : "", b->limit != NULL ? b->limit : "") == 0 &&
                a->points.count == b->points.count && fabs(peak_of(a) - peak_of(b)) <= 0.1 * peak_of(a);
    for (size_t i = 0; same && i < a->points.count; i++) {
        const struct chart_point *p = &a->points.items[i], *q = &b->points.items[i];
        same = is_close(&chart->x, p->x, q->x) && is_close(&chart->y, p->y, q->y) &&
               drawing_misleads(chart->data, p->row) == drawing_misleads(chart->data, q->row);
    }
    return same;
}

void chart_merge(struct chart *chart) {
    for (size_t i = 0; chart->form == CHART_LINES && i < chart->curves.count; i++) {
        struct chart_curve *curve = &chart->curves.items[i];
        for (size_t k = 0; k < i && curve->leader == i && curve->points.count > 0; k++) {
            struct chart_curve *leader = &chart->curves.items[k];
            if (leader->leader == k && coincide(chart, leader, curve)) {
                curve->leader = k;
                text_add(&leader->name, "\n%s", text_string(&curve->name));
                chart->has_merged = true;
            }
        }
    }
}

void chart_free(struct chart *chart) {
    for (size_t i = 0; i < chart->curves.count; i++) {
        text_free(&chart->curves.items[i].name);
        vector_free(&chart->curves.items[i].points);
        vector_free(&chart->curves.items[i].predicted);
    }
    vector_free(&chart->curves);
    vector_free(&chart->metrics);
    vector_free(&chart->keys);
    vector_free(&chart->groups);
    mem_free(chart->x_places);
    mem_free(chart->group_places);
    vector_free(&chart->x_rows);
}
