/* chart_note.c - a figure's note: a ring around a point, and a line from the ring to the text.
 *
 * The text takes the nearest place that covers no curve. If the graph has no good place, its y axis grows. */
#include <math.h>
#include <string.h>

#include "sim/experiments/config/selection.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/chart.h"

static const double NOTE_FONT = 0.95; /* relative to the canvas's font */

/* Lengths in units of the note's font. */
static const double LINE = 1.35;   /* the height of a line of text */
static const double RING = 0.64;   /* the ring's radius */
static const double LEADER = 2.4;  /* the shortest line from the ring to the text beside it */
static const double WIDTH_MIN = 9; /* a short note stays on one line */

/* Penalties, as distances in font sizes. */
static const double CROSSING_COST = 15;  /* the line crosses a curve */
static const double COVERING_COST = 100; /* the text covers a curve */
static const double GROWTH_COST = 2.5;   /* the y axis grows by one step */

struct chart_note {
    double x, y;                   /* the ring's centre */
    double font, wrap;             /* `wrap` is the width at which lines break */
    struct chart_box box;          /* the box around the note's text */
    double end_x, end_y, distance; /* where the line meets the box */
    double cost;
};

static double cut_last_value(char *words) {
    char *last = words + strlen(words);
    while (last > words && last[-1] != ',' && last[-1] != ' ') {
        last--;
    }
    double value = rows_value(last);
    *last = '\0';
    return value;
}

/* Returns the selected point that is nearest to x, or the first one if x is NaN. In a stack, returns the last one,
 * which belongs to the top layer. */
static const struct chart_point *selected_point(const struct chart *chart, const struct selection *selection,
                                                double x) {
    const struct chart_point *found = NULL;
    for (size_t c = 0; c < chart->curves.count; c++) {
        const struct chart_curve *curve = &chart->curves.items[c];
        for (size_t i = 0; i < curve->points.count; i++) {
            const struct chart_point *point = &curve->points.items[i];
            if (!selection_has(selection, chart->data, point->row)) {
                continue;
            }
            bool is_nearest = found == NULL || fabs(point->x - x) < fabs(found->x - x);
            if (is_nearest || chart->form == CHART_STACKS) {
                found = point;
            }
        }
    }
    return found;
}

/* Returns the point that the figure's note refers to, or NULL. note_at selects it by a list of values. In a series
 * or a distribution, the last value is an x, and the point nearest to it is chosen. */
const struct chart_point *chart_note_point(const struct chart *chart) {
    if (chart->figure->note == NULL || chart->figure->note_at == NULL) {
        return NULL;
    }

    char *words = mem_string(chart->figure->note_at);
    double x = (double)NAN;
    if (chart->figure->source != FIGURE_SUMMARY) {
        x = cut_last_value(words);
    }

    struct selection selection = {0};
    SCOPED_TEXT(ignored_error);
    const struct chart_point *found = NULL;
    if (selection_add(&selection, chart->data, words, &ignored_error)) {
        found = selected_point(chart, &selection, x);
    }
    vector_free(&selection.terms);
    mem_free(words);
    return found;
}

static struct chart_box padded(struct chart_box box, double pad) {
    return (struct chart_box){
        .left = box.left - pad, .right = box.right + pad, .bottom = box.bottom - pad, .top = box.top + pad};
}

/* Tests small squares along the line. The first ones are skipped, because the line starts on a curve. */
static bool line_is_free(const struct chart *chart, const struct chart_note *note) {
    double step = 0.4 * note->font;
    for (int i = 3; i * step < note->distance; i++) {
        double fraction = i * step / note->distance;
        double x = note->x + fraction * (note->end_x - note->x);
        double y = note->y + fraction * (note->end_y - note->y);
        struct chart_box spot = {.left = x, .right = x, .bottom = y, .top = y};
        if (!chart_is_free(chart, padded(spot, step / 2))) {
            return false;
        }
    }
    return true;
}

/* Chooses where the line from the data point (note->x, note->y) meets the note's box, and adds the line's penalty
 * to note->cost. `is_beside`: the point is left or right of the box. The best line is short, level or upright, and
 * meets the middle of the left or right side. */
static void line_choose(struct chart_note *note, bool is_beside) {
    struct chart_box box = note->box;
    double font = note->font;
    double middle = (box.bottom + box.top) / 2;
    double end_cost = 0.5; /* for a line that meets the top or the bottom */
    note->end_x = fmin(fmax(note->x, box.left), box.right);
    if (is_beside) {
        note->end_y = fmin(fmax(note->y, box.bottom + font / 2), box.top - font / 2);
        const double off_middle_weight = 0.3;
        end_cost = off_middle_weight * fabs(note->end_y - middle) / font;
    } else {
        note->end_y = note->y > middle ? box.top : box.bottom;
    }

    double dx = note->end_x - note->x;
    double dy = note->end_y - note->y;
    double slant = fmin(fabs(dx), fabs(dy));
    note->distance = hypot(dx, dy);
    note->cost += (note->distance + slant) / font;
    note->cost += end_cost;
}

/* Makes the note `best` if its box is a better place. */
static void place_try(const struct chart *chart, struct chart_note note, struct chart_note *best) {
    bool is_beside = note.x < note.box.left || note.x > note.box.right;
    line_choose(&note, is_beside);

    bool covers_ring = !is_beside && note.y > note.box.bottom && note.y < note.box.top;
    double distance_min = (is_beside ? LEADER : 0.7 * LEADER) * note.font;
    if (note.cost >= best->cost || covers_ring || note.distance < distance_min) {
        return;
    }

    if (!chart_is_free(chart, padded(note.box, 0.45 * note.font))) {
        note.cost += COVERING_COST;
    } else if (!line_is_free(chart, &note)) {
        note.cost += CROSSING_COST;
    }
    if (note.cost < best->cost) {
        *best = note;
    }
}

/* Sets `wrap` for about `lines` lines of equal length, and gives the box its size. */
static void shape(const char *words, int lines, struct chart_note *note) {
    SCOPED_TEXT(wrapped);
    note->wrap = fmax(canvas_text_width(words, note->font) / lines, WIDTH_MIN * note->font);
    while (canvas_wrap(words, note->font, note->wrap, &wrapped) > lines) {
        text_clear(&wrapped);
        note->wrap += note->font / 2;
    }
    note->box = (struct chart_box){.right = canvas_text_width(text_string(&wrapped), note->font),
                                   .top = LINE * note->font * (double)chart_line_count(&wrapped)};
}

/* Tries the note's box at each place of a grid over the graph. */
static void grid_try(const struct chart *chart, struct chart_note note, struct chart_note *best) {
    enum { STEPS = 60 };
    const struct chart_box *graph = &chart->graph;
    double width = note.box.right; /* shape() has put the box at the origin */
    double height = note.box.top;
    double spare_width = graph->right - graph->left - width;
    double spare_height = graph->top - graph->bottom - height;
    bool fits = spare_width > 0 && spare_height > 0;
    if (!fits) {
        return;
    }

    for (int row = 0; row < STEPS; row++) {
        for (int column = 0; column < STEPS; column++) {
            double left = graph->left + spare_width * column / (STEPS - 1);
            double gap_above_axis = 0.2 * note.font;
            double bottom = graph->bottom + gap_above_axis + spare_height * row / (STEPS - 1);
            note.box =
                (struct chart_box){.left = left, .right = left + width, .bottom = bottom, .top = bottom + height};
            place_try(chart, note, best);
        }
    }
}

/* Finds the best place for the note's text. The cost of the place is infinite if the text fits nowhere in the graph. */
static struct chart_note place_best(const struct chart *chart, const struct chart_point *point) {
    enum { LINES_MAX = 5 };
    static const struct {
        double scale, cost;
    } fonts[] = {{.scale = 1, .cost = 0}, {.scale = 0.85, .cost = 3}};
    const double preferred_lines = 2;

    struct chart_note best = {.cost = HUGE_VAL};
    for (int lines = 1; lines <= LINES_MAX; lines++) {
        for (size_t i = 0; i < sizeof fonts / sizeof fonts[0]; i++) {
            struct chart_note note = {.x = chart_x(chart, point->x),
                                      .y = chart_y(chart, point->y),
                                      .font = fonts[i].scale * NOTE_FONT * chart->data->canvas.font,
                                      .cost = 2 * fabs(lines - preferred_lines) + fonts[i].cost};
            shape(chart->figure->note, lines, &note);
            grid_try(chart, note, &best);
        }
    }
    return best;
}

/* Extends the axis by a share of its length: upwards, or downwards if `growth` is negative. A linear axis grows only
 * upwards. */
static struct chart_axis axis_grown(struct chart_axis axis, double growth) {
    if (axis.log_base == 0) {
        axis.to += fmax(growth, 0) * (axis.to - axis.from);
    } else if (growth > 0) {
        axis.to *= pow(axis.to / axis.from, growth);
    } else {
        axis.from *= pow(axis.to / axis.from, growth);
    }
    return axis;
}

/* Extends the y axis if that gives the note a better place. Each extension has a cost, which the better place must
 * outweigh. */
void chart_make_room_for_note(struct chart *chart) {
    /* Shares of the axis's length. A negative one extends the axis downwards. */
    static const double growths[] = {0, 0.12, -0.12, 0.25, -0.25, 0.4, -0.4};
    const double growth_step = 0.12;
    const struct chart_point *point = chart_note_point(chart);
    if (point == NULL || chart->has_fixed_y) {
        return;
    }

    struct chart_axis original = chart->y;
    struct chart_axis best = original;
    double best_cost = HUGE_VAL;
    for (size_t i = 0; i < sizeof growths / sizeof growths[0]; i++) {
        chart->y = axis_grown(original, growths[i]);
        double cost = place_best(chart, point).cost + GROWTH_COST * fabs(growths[i]) / growth_step;
        if (cost < best_cost) {
            best = chart->y;
            best_cost = cost;
        }
    }
    chart->y = best;
}

static void add_ring_and_line(const struct chart *chart, const struct chart_note *note, struct text *out) {
    double radius = RING * note->font;
    text_add(out, "set object circle at ");
    chart_add_position(chart, note->x, note->y, out);
    text_add(out, " size screen %.4f front noclip fillstyle empty border rgb '" DRAWING_INK "' linewidth 2\n",
             radius / chart->data->canvas.width);

    /* The line starts on the ring and stops short of the text. Both ends are shares of the whole distance. */
    double start = radius / note->distance;
    double end = 1 - 0.25 * note->font / note->distance;
    double dx = note->end_x - note->x;
    double dy = note->end_y - note->y;
    text_add(out, "set arrow from ");
    chart_add_position(chart, note->x + start * dx, note->y + start * dy, out);
    text_add(out, " to ");
    chart_add_position(chart, note->x + end * dx, note->y + end * dy, out);
    text_add(out, " front nohead linewidth 2 linecolor rgb '" DRAWING_INK "'\n");
}

static void add_note_text(const struct chart *chart, const struct chart_note *note, struct text *out) {
    /* The text is aligned towards the data point (note->x). It then still touches the line to that point if the
     * viewer's font is narrower than estimated. */
    const char *alignment = "center";
    double x = (note->box.left + note->box.right) / 2;
    if (note->x > note->box.right) {
        alignment = "right";
        x = note->box.right;
    } else if (note->x < note->box.left + note->font) {
        alignment = "left";
        x = note->box.left;
    }

    SCOPED_TEXT(wrapped);
    canvas_wrap(chart->figure->note, note->font, note->wrap, &wrapped);
    double y = note->box.top + LINE * note->font / 2; /* one line above the middle of the first line */
    for (char *rest = wrapped.bytes; rest != NULL;) {
        y -= LINE * note->font;
        chart_add_label(chart, strsep(&rest, "\n"), x, y, note->font, out);
        text_add(out, " %s textcolor rgb '" DRAWING_INK "'\n", alignment);
    }
}

static bool is_shown(const struct chart *chart, const struct chart_point *point) {
    for (size_t c = 0; c < chart->curves.count; c++) {
        const struct chart_curve *curve = &chart->curves.items[c];
        for (size_t i = 0; i < curve->points.count; i++) {
            if (&curve->points.items[i] == point) {
                return chart_shows(chart, curve, point);
            }
        }
    }
    return false;
}

void chart_add_note(const struct chart *chart, struct text *out) {
    const struct chart_point *point = chart_note_point(chart);
    if (point == NULL || !is_shown(chart, point)) {
        return;
    }
    struct chart_note note = place_best(chart, point);
    if (isinf(note.cost)) {
        return;
    }

    struct chart_box paper = note.box;
    paper.left -= 0.25 * note.font;
    paper.right += 0.25 * note.font;
    chart_add_paper(chart, paper, out);
    add_ring_and_line(chart, &note, out);
    add_note_text(chart, &note, out);
}
