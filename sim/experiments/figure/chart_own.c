/* chart_own.c - draws the user's own points (own_points.h) as large hollow symbols.
 *
 * A point that belongs to one curve gets its colour. The script has only the positions, so gnuplot never reads the
 * user's file. */
#include <math.h>
#include <string.h>

#include "sim/experiments/figure/chart.h"
#include "sim/experiments/figure/own_points.h"

enum { LINE_POINTS_MIN = 20 }; /* this many points in the order of x are the values of a formula, and get a line */
static const size_t hollow_symbols[] = {6, 5, 7, 8, 9}; /* in the order of the filled symbols of the same shape */
enum { SHAPES = sizeof hollow_symbols / sizeof hollow_symbols[0] };

static bool is_symbol_used(const struct chart *chart, size_t symbol) {
    for (size_t i = 0; i < chart->own.count; i++) {
        if (chart->own.items[i].symbol == symbol) {
            return true;
        }
    }
    return false;
}

/* The shape of the partner comes first, so that the two belong together in grey print too. */
static size_t choose_symbol(const struct chart *chart, const struct chart_curve *partner) {
    size_t first = partner != NULL ? partner->symbol % SHAPES : 0;
    for (size_t i = 0; i < SHAPES; i++) {
        size_t symbol = hollow_symbols[(first + i) % SHAPES];
        bool is_of_partner = partner != NULL && symbol == partner->symbol;
        if (!is_of_partner && !is_symbol_used(chart, symbol)) {
            return symbol;
        }
    }
    return hollow_symbols[chart->own.count % SHAPES];
}

/* Returns the own curve of this name, which is new if need be. `partner` is NULL unless it belongs to one curve. */
static struct chart_curve *curve_named(struct chart *chart, const char *given, const struct chart_curve *partner) {
    struct chart_curve added = {.is_own = true, .look.hue = LOOK_INK};
    text_add(&added.name, "%s", given);
    if (partner != NULL && chart->curves.count > 1) {
        text_add(&added.name, ": %s", text_string(&partner->name));
        added.look = partner->look;
        added.is_hidden = partner->is_hidden;
    }

    for (size_t i = 0; i < chart->own.count; i++) {
        if (strcmp(text_string(&chart->own.items[i].name), text_string(&added.name)) == 0) {
            text_free(&added.name);
            return &chart->own.items[i];
        }
    }
    added.shown_name = added.name;
    added.symbol = choose_symbol(chart, partner);
    vector_push(&chart->own, added);
    return &chart->own.items[chart->own.count - 1];
}

/* A point may lie between the simulated values of x, unless these stand at 1, 2, 3, ... */
static bool belongs_to_row(const struct chart *chart, struct cells_row point, size_t row) {
    const char *ignored = chart->is_numbered ? "" : cells_at(chart->data, 0, chart->curve_axis);
    return chart->group_places[row] < chart->groups.count &&
           own_points_match(point, (struct cells_row){chart->data, row}, ignored);
}

static void point_read(struct chart *chart, struct cells_row point, size_t metric) {
    VECTOR(size_t) rows = {0};
    bool has_one_group = true;
    for (size_t row = 1; row < chart->data->rows; row++) {
        if (belongs_to_row(chart, point, row)) {
            vector_push(&rows, row);
            has_one_group &= chart->group_places[row] == chart->group_places[rows.items[0]];
        }
    }

    double y = cells_value(point.file, point.row, chart->metrics.items[metric]);
    bool fits_y_axis = isfinite(y) && (y > 0 || !chart->figure->log_y);
    bool is_in_panel[PANELS_MAX] = {0};
    for (size_t i = 0; i < rows.count; i++) {
        /* The point is drawn once in each of its panels. On a numbered axis, each row gives it another place. */
        size_t panel = chart->panels.places[rows.items[i]];
        if (is_in_panel[panel] && !chart->is_numbered) {
            continue;
        }
        is_in_panel[panel] = true;

        size_t group = chart->group_places[rows.items[i]];
        const struct chart_curve *partner = &chart->curves.items[group * chart->metrics.count + metric];
        size_t x_row = chart->is_numbered ? rows.items[i] : point.row;
        double x = chart_x_at(chart, partner, point.file, x_row);

        /* Charts in a row share their legend and their x axis, so each one gets the point, if need be without a height. */
        if (isfinite(x) && (fits_y_axis || chart->is_in_row)) {
            struct chart_curve *own =
                curve_named(chart, cells_at(point.file, point.row, 0), has_one_group ? partner : NULL);
            vector_push(&own->points,
                        ((struct chart_point){.x = x, .y = fits_y_axis ? y : (double)NAN, .row = rows.items[i]}));
        }
    }
    vector_free(&rows);
}

void chart_read_own(struct chart *chart) {
    const struct cells *points = chart->data->own_points;
    if (points == NULL || chart->form == CHART_STACKS) {
        return;
    }
    for (size_t row = 1; row < points->rows; row++) {
        for (size_t metric = 0; metric < chart->metrics.count; metric++) {
            point_read(chart, (struct cells_row){points, row}, metric);
        }
    }
}

static bool is_line_in_panel(const struct chart *chart, const struct chart_curve *own, size_t panel) {
    size_t count = 0;
    double previous_x = -HUGE_VAL;
    for (size_t i = 0; i < own->points.count; i++) {
        const struct chart_point *point = &own->points.items[i];
        if (chart->panels.places[point->row] != panel) {
            continue;
        }
        if (point->x <= previous_x) {
            return false;
        }
        previous_x = point->x;
        count++;
    }
    return count >= LINE_POINTS_MIN;
}

/* The panels share one legend, so the curve has the same form in all of them. */
static bool is_line(const struct chart *chart, const struct chart_curve *own) {
    return is_line_in_panel(chart, own, chart->panels.places[own->points.items[0].row]);
}

static void add_line(const struct chart *chart, const struct chart_curve *own, struct chart_point from,
                     struct chart_point to, struct text *out) {
    text_add(out, "set arrow from ");
    chart_add_position(chart, from.x, from.y, out);
    text_add(out, " to ");
    chart_add_position(chart, to.x, to.y, out);
    text_add(out, " front nohead linewidth 2 linecolor rgb '%s'\n", look_colours[own->look.hue].text);
}

/* All lines look alike in grey print, so each one of several ends in its symbol. */
static bool has_symbol(const struct chart *chart, const struct chart_curve *own) {
    return !is_line(chart, own) || chart->own.count > 1;
}

void chart_add_own_sample(const struct chart *chart, const struct chart_curve *own, double x, double y, double width,
                          struct text *out) {
    if (is_line(chart, own)) {
        add_line(chart, own, (struct chart_point){.x = x, .y = y}, (struct chart_point){.x = x + width, .y = y}, out);
    }
    if (has_symbol(chart, own)) {
        chart_add_symbol(chart, own, x + width / 2, y, out);
    }
}

static void add_own_curve(const struct chart *chart, const struct chart_curve *own, struct text *out) {
    bool is_joined = is_line(chart, own);
    bool has_previous = false;
    struct chart_point previous = {.y = (double)NAN};
    for (size_t i = 0; i < own->points.count; i++) {
        const struct chart_point *point = &own->points.items[i];
        if (!chart_is_in_panel(chart, point->row)) {
            continue;
        }
        bool is_visible = point->y >= chart->y.from && point->y <= chart->y.to;
        if (is_visible) {
            struct chart_point place = {.x = chart_x(chart, point->x), .y = chart_y(chart, point->y)};
            if (!is_joined) {
                chart_add_symbol(chart, own, place.x, place.y, out);
            } else if (has_previous) {
                add_line(chart, own, previous, place, out);
            }
            previous = place;
        }
        has_previous = is_visible;
    }
    if (is_joined && has_symbol(chart, own) && !isnan(previous.y)) {
        chart_add_symbol(chart, own, previous.x, previous.y, out);
    }
}

void chart_add_own(const struct chart *chart, struct text *out) {
    for (size_t i = 0; i < chart->own.count; i++) {
        if (!chart->own.items[i].is_hidden) {
            add_own_curve(chart, &chart->own.items[i], out);
        }
    }
}
