#include "sim/experiments/figure/panels.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/experiments/config/selection.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/results/results.h"
#include "workloads/workload.h"

enum { DEFAULT_PANELS_MAX = 4 };

struct panels panels_find(const struct figure *figure, const struct cells *data) {
    struct panels panels = {0};
    size_t key = figure_has_panels(figure) ? cells_column(data, figure->panel) : data->width;
    if (cells_vary(data, key)) {
        for (size_t column = 0; column < drawing_axes_end(figure, data); column++) {
            if (cells_vary(data, column) && cells_follow(data, column, key)) {
                vector_push(&panels.keys, column);
            }
        }
    }

    panels.places = cells_number_values(data, panels.keys.items, panels.keys.count);
    for (size_t row = 1; row < data->rows; row++) {
        bool is_new_panel = panels.places[row] == panels.rows.count;
        if (is_new_panel) {
            vector_push(&panels.rows, row);
        }
    }
    return panels;
}

void panels_free(struct panels *panels) {
    vector_free(&panels->keys);
    vector_free(&panels->rows);
    mem_free(panels->places);
}

size_t panels_count(const struct figure *figure, const struct cells *data) {
    struct panels panels = panels_find(figure, data);
    size_t count = panels.rows.count;
    panels_free(&panels);
    return count;
}

bool panels_have_key(const struct panels *panels, size_t column) {
    for (size_t i = 0; i < panels->keys.count; i++) {
        if (panels->keys.items[i] == column) {
            return true;
        }
    }
    return false;
}

size_t panels_curve_axis(const struct figure *figure, const struct cells *summary) {
    size_t x = cells_column(summary, figure->x);
    if (x < cells_keys(summary)) {
        return x;
    }

    struct panels panels = panels_find(figure, summary);
    size_t axis = cells_keys(summary) - 1;
    while (axis > 0 && panels_have_key(&panels, axis)) {
        axis--;
    }
    panels_free(&panels);
    return axis;
}

static bool may_take_default(const struct figure *figure, const struct cells *summary) {
    bool is_single_metric = figure->is_standard && !figure_is_overview(figure) && strchr(figure->y, ' ') == NULL;
    bool has_curves_or_bars = figure->kind == FIGURE_CURVES || figure->kind == FIGURE_BARS;
    if (!is_single_metric || !has_curves_or_bars || figure->source != FIGURE_SUMMARY || summary->rows == 0) {
        return false;
    }

    bool is_by_algorithm = figure->group == NULL || strcmp(figure->group, "algorithm") == 0;
    size_t x = cells_column(summary, figure->x);
    bool x_is_setting = x != DRAWING_ALGORITHM_COLUMN && x < cells_keys(summary);
    return is_by_algorithm && x_is_setting && cells_vary(summary, x) && cells_vary(summary, DRAWING_ALGORITHM_COLUMN) &&
           !drawing_needs_wide_chart(figure);
}

/* Whether the column is neither x nor the algorithm, nor zipped with one of them. A constant column follows both. */
static bool is_further_setting(const struct cells *summary, size_t column, size_t x) {
    return !cells_follow(summary, column, x) && !cells_follow(summary, column, DRAWING_ALGORITHM_COLUMN);
}

char *panels_default_key(const struct figure *figure, const struct cells *summary) {
    if (figure->panel != NULL || !may_take_default(figure, summary)) {
        return NULL;
    }

    size_t x = cells_column(summary, figure->x);
    size_t key = 0;
    while (key < cells_keys(summary) && !is_further_setting(summary, key, x)) {
        key++;
    }
    if (key == cells_keys(summary) || figure_x_of_column(summary, key).values > DEFAULT_PANELS_MAX) {
        return NULL;
    }

    for (size_t other = key + 1; other < cells_keys(summary); other++) {
        if (is_further_setting(summary, other, x) && !cells_follow(summary, other, key)) {
            return NULL;
        }
    }
    return summary->cells[key];
}

struct figure_x panels_choose_x(const struct figure *figure, const struct cells *summary) {
    struct panels panels = panels_find(figure, summary);
    struct figure_x best = {0};
    for (size_t column = 0; column < cells_keys(summary); column++) {
        struct figure_x x = figure_x_of_column(summary, column);
        if (!panels_have_key(&panels, column) && figure_x_is_preferred(&x, &best)) {
            best = x;
        }
    }
    panels_free(&panels);
    return best;
}

bool panels_take_x(const struct figure *figure, const struct cells *data) {
    struct panels panels = panels_find(figure, data);
    bool takes_x = panels_have_key(&panels, cells_column(data, figure->x));
    panels_free(&panels);
    return takes_x;
}

static bool check_count(const struct figure *figure, const struct cells *data, struct text *error) {
    size_t count = panels_count(figure, data);
    if (count > PANELS_MAX) {
        text_add(error,
                 "[figure %s]: `%s` has %zu values, and a figure holds at most %d panels. Choose some with --only",
                 figure->name, short_key_usual(figure->panel), count, PANELS_MAX);
        return false;
    }
    return true;
}

bool panels_check(const struct figure *figure, const struct cells *data, struct text *error) {
    if (panels_take_x(figure, data)) {
        text_add(error, "[figure %s]: each panel of `%s` would have only one value of x. Choose another x or panel",
                 figure->name, short_key_usual(figure->panel));
        return false;
    }
    return check_count(figure, data, error);
}

/* Returns the first columns of the summary that the runs will give. */
static struct csv planned_points(const struct experiment *experiment) {
    SCOPED_TEXT(lines);
    results_add_header(experiment, rows_point_header, &lines);
    text_add(&lines, ",replications,seed\n");
    for (size_t i = 0; i < experiment_facts(experiment)->points; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        struct rows_place place = {.algorithm = point.algorithm,
                                   .workload = point.spec.workload->name,
                                   .columns = text_string(&point.columns)};
        SCOPED_TEXT(line);
        rows_place_cells(&place, &line);
        text_add(&lines, "%s\n", line.bytes);
        point_free(&point);
    }

    struct csv points = {0};
    CHECK(csv_parse(&points, lines.bytes, "the points"));
    return points;
}

static bool check_planned_figure(struct figure figure, const struct cells *points, struct text *error) {
    struct selection only = {0};
    SCOPED_TEXT(unused); /* the drawing warns of a mistake in `only` */
    if (figure.only != NULL) {
        selection_add(&only, points, figure.only, &unused);
    }

    struct cells drawn = selection_rows(&only, points);
    figure.source = FIGURE_SUMMARY;
    bool fits = drawn.rows == 0 || check_count(&figure, &drawn, error);
    mem_free(drawn.cells);
    vector_free(&only.terms);
    return fits;
}

bool panels_check_planned(const struct experiment *experiment, struct text *error) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    bool fits = true;
    for (size_t i = 0; i < facts->figure_count && fits; i++) {
        if (figure_has_panels(&facts->figures[i])) {
            struct csv points = planned_points(experiment);
            fits = check_planned_figure(facts->figures[i], &points.cells, error);
            csv_free(&points);
        }
    }
    return fits;
}

bool panels_need_two_rows(size_t count, const struct canvas *canvas) {
    size_t row_max = drawing_is_narrow(canvas) ? 3 : 4;
    return count > row_max;
}
