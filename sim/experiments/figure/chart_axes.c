/* chart_axes.c - the ranges, tics and labels of a chart's axes. */
#include <math.h>
#include <string.h>

#include "sim/experiments/config/label.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/chart.h"
#include "sim/experiments/stats/metrics.h"

static const double TIC_FONT = 0.9,
                    TIC_DROP = 1.24; /* size, and distance below the axis, relative to the canvas's font */

void chart_add_position(const struct chart *chart, double x, double y, struct text *out) {
    text_add(out, "screen %.4f, %.4f", x / chart->data->canvas.width, y / chart->data->canvas.height);
}

static void add_label_start(const struct chart *chart, const char *words, double x, double y, struct text *out) {
    text_add(out, "set label ");
    drawing_add_quoted(out, words);
    text_add(out, " at ");
    chart_add_position(chart, x, y, out);
}

void chart_add_label(const struct chart *chart, const char *words, double x, double y, double font, struct text *out) {
    add_label_start(chart, words, x, y, out);
    text_add(out, " front font ',%.1f'", font);
}

void chart_add_bold_label(const struct chart *chart, const char *words, double x, double y, double font,
                          struct text *out) {
    add_label_start(chart, words, x, y, out);
    text_add(out, " front font bold . ',%.1f'", font);
}

double chart_fraction(const struct chart_axis *axis, double value) {
    return axis->log_base > 0 ? log(value / axis->from) / log(axis->to / axis->from)
                              : (value - axis->from) / (axis->to - axis->from);
}

double chart_x(const struct chart *chart, double value) {
    return chart->graph.left + (chart->graph.right - chart->graph.left) * chart_fraction(&chart->x, value);
}

double chart_y(const struct chart *chart, double value) {
    return chart->graph.bottom + (chart->graph.top - chart->graph.bottom) * chart_fraction(&chart->y, value);
}

/* ---- Ranges ---- */

/* 2 if all values of x are powers of two, else 10. */
static int log_base_of_x(const struct chart *chart) {
    for (size_t i = 0; i < chart->x_rows.count; i++) {
        int exponent;
        if (frexp(rows_value(cells_at(chart->data, chart->x_rows.items[i], chart->x_column)), &exponent) != 0.5) {
            return 10;
        }
    }
    return chart->x_rows.count > 0 ? 2 : 10;
}

/* Returns the extreme values of all points and error bars. */
static struct chart_box extremes(const struct chart *chart) {
    struct chart_box box = {HUGE_VAL, -HUGE_VAL, HUGE_VAL, -HUGE_VAL};
    for (size_t c = 0; c < chart->curves.count; c++) {
        const struct chart_curve *curve = &chart->curves.items[c];
        for (size_t i = 0, count = curve->points.count; i < count + curve->predicted.count; i++) {
            struct chart_point p = i < count ? curve->points.items[i] : curve->predicted.items[i - count];
            double low = p.below < CHART_WIDE_INTERVAL * fabs(p.y) ? p.y - p.below : p.y;
            box = (struct chart_box){fmin(box.left, p.x), fmax(box.right, p.x), fmin(box.bottom, low),
                                     fmax(box.top, p.y + p.above)};
        }
    }
    for (size_t i = 0; !chart->is_numbered && i < chart->x_rows.count; i++) {
        double x = rows_value(cells_at(chart->data, chart->x_rows.items[i], chart->x_column));
        box.left = fmin(box.left, x);
        box.right = fmax(box.right, x);
    }
    if (box.left > box.right) {
        box.left = box.right = 1;
    }
    return box;
}

static struct chart_axis x_range(const struct chart *chart, double low, double high) {
    if (chart->is_numbered) {
        size_t end = (chart->x_rows.count + 1) * (chart->form == CHART_STACKS ? chart->groups.count : 1);
        double margin = chart->form != CHART_LINES ? 0.65 : chart->overlay != NULL ? 0.03 * (double)end : 0.1;
        return (struct chart_axis){.from = 1 - margin, .to = (double)end - 1 + margin};
    }
    if (chart->figure->log_x && low > 0) {
        double factor = high > low ? pow(high / low, 0.025) : 1.5;
        return (struct chart_axis){.from = low / factor, .to = high * factor, .log_base = log_base_of_x(chart)};
    }
    low = low > 0 && low < 0.15 * high ? 0 : low;
    double margin = high > low ? 0.025 * (high - low) : 0.5;
    return (struct chart_axis){.from = low - margin, .to = high + margin};
}

/* Whether an error bar would reach beyond the symbol of its point. */
static bool has_visible_intervals(const struct chart *chart) {
    double least = chart->form == CHART_BARS || chart->overlay != NULL ? 0 : 0.02;
    for (size_t c = 0; c < chart->curves.count; c++) {
        for (size_t i = 0; i < chart->curves.items[c].points.count; i++) {
            struct chart_point p = chart->curves.items[c].points.items[i];
            if (chart_fraction(&chart->y, p.y + p.above) - chart_fraction(&chart->y, p.y) > least) {
                return true;
            }
        }
    }
    return false;
}

void chart_choose_ranges(struct chart *chart) {
    const struct figure *figure = chart->figure;
    struct chart_box box = extremes(chart);
    chart->x = x_range(chart, box.left, box.right);
    if (figure->log_y && box.top > 0) {
        chart->y = (struct chart_axis){.from = box.bottom / 1.3, .to = box.top * 1.3, .log_base = 10};
    } else {
        chart->y.to = box.top > 0 && figure->kind != FIGURE_SHARES ? 1.05 * box.top : 1;
        chart->y.from = fmin(0, 1.05 * box.bottom);
    }
    chart->has_intervals = has_visible_intervals(chart);
    chart->has_wide_intervals &= chart->has_intervals;
    chart->x.is_percent = label_is_share(figure->x, cells_at(chart->data, 1, 1));
    chart->y.is_percent = figure->kind == FIGURE_SHARES || figure->source == FIGURE_HISTOGRAMS ||
                          label_is_share(chart->metrics.items[0], NULL);
}

/* ---- Tics ---- */

static void add_number(const struct chart_axis *axis, double value, struct text *out) {
    label_add_number(axis->is_percent ? 100 * value : value, out);
    text_add(out, "%s", axis->is_percent ? "%" : "");
}

static void tic_add(struct chart_axis *axis, double value) {
    if (value >= axis->from && value <= axis->to) {
        struct chart_tic tic = {.value = value};
        add_number(axis, value, &tic.label);
        vector_push(&axis->tics, tic);
    }
}

static void tics_free(struct chart_axis *axis) {
    for (size_t i = 0; i < axis->tics.count; i++) {
        text_free(&axis->tics.items[i].label);
    }
    vector_free(&axis->tics);
}

static double linear_step(const struct chart_axis *axis, double most) {
    double least = (axis->to - axis->from) / most, power = pow(10, floor(log10(least)));
    return power * (least <= power ? 1 : least <= 2 * power ? 2 : least <= 5 * power ? 5 : 10);
}

static void linear_tics(struct chart_axis *axis, double most) {
    double step = linear_step(axis, most);
    for (int i = 0; i <= (int)most + 1; i++) {
        tic_add(axis, (floor(axis->from / step) + i) * step);
    }
}

/* Chooses at most about `most` tics. A logarithmic axis gets the powers of its base, and 2 and 5, or 3, if there is room. */
static void numeric_tics(struct chart_axis *axis, double most) {
    most = fmin(fmax(most, 3), axis->log_base > 0 ? 12 : 9);
    if (axis->log_base == 0 || (axis->log_base == 10 && axis->to < 6 * axis->from)) {
        linear_tics(axis, most);
        return;
    }
    double low = log(axis->from) / log(axis->log_base), high = log(axis->to) / log(axis->log_base);
    bool has_digits = axis->log_base == 10 && high - low < fmax(fmin(most / 3.5, 3), 1.5);
    int stride = 1 + (int)((high - low) / most);
    for (int power = (int)ceil(low) - stride; power <= (int)floor(high); power += stride) {
        tic_add(axis, pow(axis->log_base, power));
        if (has_digits) {
            tic_add(axis, 2 * pow(10, power));
            tic_add(axis, 5 * pow(10, power));
        } else if (axis->log_base == 10 && high - low < most / 2) {
            tic_add(axis, 3 * pow(10, power));
        }
    }
}

/* Adds a tic for each value of x, and repeats them for each group of stacks. Returns whether all are numbers. */
static bool numbered_tics(struct chart *chart, bool is_brief) {
    bool are_numbers = true;
    for (size_t g = 0; g < (chart->form == CHART_STACKS ? chart->groups.count : 1); g++) {
        for (size_t i = 0; i < chart->x_rows.count; i++) {
            const char *cell = cells_at(chart->data, chart->x_rows.items[i], chart->x_column);
            struct chart_tic tic = {.value = (double)(g * (chart->x_rows.count + 1) + i + 1)};
            if (!is_brief &&
                (chart->x_column == 0 || drawing_add_given_name(chart->figure, chart->figure->x, cell, &tic.label))) {
                text_clear(&tic.label);
                drawing_add_label(chart->figure, chart->data, &chart->x_column, 1, chart->x_rows.items[i], false,
                                  &tic.label);
                char *blank = strstr(text_string(&tic.label), " (");
                if (blank != NULL) {
                    *blank = '\n';
                }
                are_numbers = false;
            } else if (isfinite(rows_value(cell))) {
                add_number(&chart->x, rows_value(cell), &tic.label);
            } else if (chart->is_in_row && isinf(rows_value(cell))) {
                text_add(&tic.label, "∞");
            } else {
                text_add(&tic.label, "%s", drawing_shown(cell));
                are_numbers = false;
            }
            vector_push(&chart->x.tics, tic);
        }
    }
    return are_numbers;
}

static double widest_tic(const struct chart_axis *axis, double font) {
    double width = 0;
    for (size_t i = 0; i < axis->tics.count; i++) {
        char *label = mem_string(text_string(&axis->tics.items[i].label));
        for (char *rest = label; rest != NULL;) {
            width = fmax(width, canvas_text_width(strsep(&rest, "\n"), font));
        }
        mem_free(label);
    }
    return width;
}

static void add_axis(const struct chart_axis *axis, char name, const char *style, double font, struct text *out) {
    char number[32], to[32];
    text_add(out, "set %crange [%s:%s]\n", name, text_number(number, axis->from), text_number(to, axis->to));
    if (axis->log_base > 0) {
        text_add(out, "set logscale %c %d\n", name, axis->log_base);
    }
    text_add(out, "set %ctics scale 0 %s font ',%.1f' (", name, style, font);
    for (size_t i = 0; i < axis->tics.count; i++) {
        text_add(out, i > 0 ? ", " : "");
        drawing_add_tic(out, text_string(&axis->tics.items[i].label));
        text_add(out, " %s", text_number(number, axis->tics.items[i].value));
    }
    text_add(out, ")\n");
}

/* ---- Labels ---- */

double chart_fitting_font(const char *words, double font, double width) {
    return font * fmin(1, width / fmax(canvas_text_width(words, font), 1));
}

static void y_tics(struct chart *chart) {
    double height = chart->graph.top - chart->graph.bottom;
    double most = fmax(3, fmin(height / (1.9 * chart->data->canvas.font), chart->y.log_base > 0 ? 7 : 5.5));
    double step = linear_step(&chart->y, most);
    double next = ceil(chart->y.to / step) * step;
    if (chart->y.log_base == 0 && next < 1.08 * chart->y.to) { /* a peak is easier to read below a grid line */
        chart->y.to = fmax(chart->y.to, next);
    }
    numeric_tics(&chart->y, most);
}

/* Aborts or waits below this value hardly matter. An axis that ended lower would make their noise look like a finding. */
static double negligible_value(const struct chart *chart) {
    const double share = 0.01;
    if (strcmp(chart->metrics.items[0], "abort_rate") == 0) {
        return share;
    }
    if (strcmp(chart->metrics.items[0], METRIC_WAIT_PER_COMMIT) != 0) {
        return 0;
    }

    size_t response = cells_column(chart->data, "response_mean_ms");
    double shortest_ms = (double)NAN;
    for (size_t row = 1; row < chart->data->rows; row++) {
        shortest_ms = fmin(shortest_ms, cells_number(chart->data, row, response));
    }
    return isnan(shortest_ms) ? 0 : share * shortest_ms;
}

/* Graphs that stand side by side all end at a grid line, so they look equally high. */
static void y_tics_in_row(struct chart *chart) {
    enum { STEPS_MAX = 6 };
    struct chart_axis *axis = &chart->y;
    double highest = fmax(extremes(chart).top, negligible_value(chart));
    axis->to = highest > 0 ? highest : 1;
    if (strcmp(chart->metrics.items[0], "abort_rate") == 0) {
        axis->to = fmin(axis->to, 1); /* an error bar may reach beyond 100% */
    }

    double steps_that_fit = (chart->graph.top - chart->graph.bottom) / (2.5 * chart->data->canvas.font);
    double step = linear_step(axis, fmax(fmin(steps_that_fit, STEPS_MAX), 2));
    int last = (int)ceil(axis->to / step - 1e-9);
    double room_for_values = chart->form == CHART_BARS ? 1.06 : 1.01;
    axis->to = last * step * room_for_values;
    for (int i = (int)ceil(axis->from / step); i <= last; i++) {
        tic_add(axis, i * step);
    }
}

double chart_add_y_axis(struct chart *chart, struct text *out) {
    if (chart->is_in_row && chart->y.log_base == 0) {
        y_tics_in_row(chart);
    } else {
        y_tics(chart);
    }

    double font = chart->data->canvas.font;
    add_axis(&chart->y, 'y', "offset 0.2, 0", TIC_FONT * font, out);
    double margin = DRAWING_MARGIN * chart->data->canvas.width + 0.6 * font + widest_tic(&chart->y, TIC_FONT * font);
    tics_free(&chart->y);
    return margin;
}

/* Adds the name of each group of stacks, starting at graph.bottom. Long names alternate between two lines. */
static void add_group_names(struct chart *chart, struct text *out) {
    double font = chart->data->canvas.font, width = chart->graph.right - chart->graph.left, size = 2 * font;
    struct text *names = mem_new(chart->groups.count, sizeof *names);
    for (size_t g = 0; g < chart->groups.count; g++) {
        drawing_add_label(chart->figure, chart->data, chart->keys.items, chart->keys.count, chart->groups.items[g],
                          chart->groups.count > 4, &names[g]);
        size = chart_fitting_font(text_string(&names[g]), size, width / (double)chart->groups.count);
    }
    size_t lines = size < 0.65 * font ? 2 : 1;
    size = fmin(lines == 2 ? 1.7 * size : size, TIC_FONT * font);
    for (size_t g = 0; g < chart->groups.count; g++) {
        double x = width * chart_fraction(&chart->x, ((double)g + 0.5) * (double)(chart->x_rows.count + 1));
        double y = chart->graph.bottom + 1.2 * size * ((double)(lines - g % lines) - 0.4);
        x = fmin(x, width + font / 2 - canvas_text_width(text_string(&names[g]), size) / 2);
        chart_add_label(chart, text_string(&names[g]), chart->graph.left + x, y, size, out);
        text_add(out, " center\n");
        text_free(&names[g]);
    }
    chart->graph.bottom += 1.2 * size * (double)lines;
    mem_free(names);
}

/* Breaks each name of one line after its first word. */
static void tics_break(struct chart_axis *axis) {
    for (size_t i = 0; i < axis->tics.count; i++) {
        struct text *label = &axis->tics.items[i].label;
        size_t length = strcspn(text_string(label), " _-");
        if (length > 0 && length < label->length && chart_line_count(label) == 1) {
            label->bytes[length] = '\n';
        }
    }
}

/* gnuplot measures the offset in the picture's font, which is larger than the font of a chart in a row. */
static const char *level_tics(const struct chart *chart) {
    return chart->is_in_row ? "norotate offset 0, 0.33" : "norotate offset 0, 0.1";
}

/* Adds the tics of a numbered axis. If they do not fit, names are brief, numbers are thinned out, and words are slanted. */
static void add_numbered_axis(struct chart *chart, double font, struct text *out) {
    bool is_named_in_legend = chart->is_in_row && chart->x_column == 0;
    bool are_numbers = numbered_tics(chart, is_named_in_legend);
    double pitch = (chart->graph.right - chart->graph.left) / (chart->x.to - chart->x.from);
    if (chart->is_in_row && widest_tic(&chart->x, font) > pitch) {
        tics_break(&chart->x);
    }
    double fitting = 0.92 * pitch / fmax(widest_tic(&chart->x, 1), 1);
    if (!are_numbers && fitting >= 0.62 * font) {
        bool has_two_lines = false;
        for (size_t i = 0; i < chart->x.tics.count; i++) {
            has_two_lines |= chart_line_count(&chart->x.tics.items[i].label) > 1;
        }
        chart->graph.bottom += has_two_lines ? CANVAS_LINE * fmin(font, fitting) : 0;
        add_axis(&chart->x, 'x', level_tics(chart), fmin(font, fitting), out);
        return;
    }
    tics_free(&chart->x);
    are_numbers = numbered_tics(chart, true);
    font *= widest_tic(&chart->x, font) + font / 2 > pitch ? 0.85 : 1;
    size_t stride = (size_t)ceil((widest_tic(&chart->x, font) + font / 2) / pitch), count = chart->x_rows.count;
    for (size_t i = 0; are_numbers && i < chart->x.tics.count; i++) {
        if ((count - 1 - i % count) % stride != 0) {
            text_clear(&chart->x.tics.items[i].label);
        }
    }
    bool is_slanted = !are_numbers && stride > 1;
    if (is_slanted) {
        double room = fmin((chart->graph.top - chart->graph.bottom) / 2, 1.4 * (chart->graph.left + pitch / 2));
        font = fmin(0.7 * pitch, font * fmin(1, room / widest_tic(&chart->x, font)));
        chart->graph.bottom += 0.7 * widest_tic(&chart->x, font) - 0.5 * font;
    }
    add_axis(&chart->x, 'x', is_slanted ? "rotate by 45 right offset 0, 0" : level_tics(chart), font, out);
}

static const double VALUE_TIC_FONT = 0.83;

/* Puts a tic at each value of x. Returns false, and adds none, if their labels would touch. */
static bool value_tics(struct chart *chart, double font) {
    enum { VALUES_MAX = 8 };
    if (chart->x_rows.count > VALUES_MAX || chart->x_column >= cells_keys(chart->data)) {
        return false;
    }
    for (size_t i = 0; i < chart->x_rows.count; i++) {
        tic_add(&chart->x, cells_number(chart->data, chart->x_rows.items[i], chart->x_column));
    }

    const struct chart_tic *tics = chart->x.tics.items;
    for (size_t i = 1; i < chart->x.tics.count; i++) {
        double widths = canvas_text_width(tics[i - 1].label.bytes, font) + canvas_text_width(tics[i].label.bytes, font);
        if (chart_x(chart, tics[i].value) - chart_x(chart, tics[i - 1].value) < widths / 2 + 0.4 * font) {
            tics_free(&chart->x);
            return false;
        }
    }
    return true;
}

void chart_add_x_axis(struct chart *chart, const char *label, struct text *out) {
    double font = chart->data->canvas.font, width = chart->graph.right - chart->graph.left;
    double beside = chart->graph.right + 1.3 * font;
    bool is_beside = label != NULL && !chart->is_numbered && chart->x.to < 1e4 &&
                     beside + canvas_text_width(label, TIC_FONT * font) < chart->data->canvas.width - font / 2;
    if (is_beside) {
        chart_add_label(chart, label, beside, chart->graph.bottom + (DRAWING_TICS_FONTS - TIC_DROP) * font,
                        TIC_FONT * font, out);
        text_add(out, " textcolor rgb '" DRAWING_SOFT "'\n");
    } else if (label != NULL) {
        chart->graph.bottom +=
            drawing_add_x_label(&chart->data->canvas, label, chart->graph.right, chart->graph.bottom, out);
        /* Without this gap, the axis label would look like a part of the last name. */
        chart->graph.bottom += chart->is_numbered ? 0.5 * font : 0;
    }
    if (chart->form == CHART_STACKS && chart->keys.count > 0) {
        add_group_names(chart, out);
    }
    if (chart->is_numbered) {
        add_numbered_axis(chart, TIC_FONT * font, out);
    } else if (chart->is_in_row && value_tics(chart, VALUE_TIC_FONT * font)) {
        add_axis(&chart->x, 'x', level_tics(chart), VALUE_TIC_FONT * font, out);
    } else {
        double size = fabs(chart->x.to),
               digits = size >= 1e6 ? 10 : fmax(3, ceil(fabs(log10(size)))) + (size >= 1e4) + chart->x.is_percent;
        numeric_tics(&chart->x, width / ((0.55 * digits + 0.4) * font));
        add_axis(&chart->x, 'x', level_tics(chart), TIC_FONT * font, out);
    }
    tics_free(&chart->x);
    chart->graph.bottom += DRAWING_TICS_FONTS * font;
}
