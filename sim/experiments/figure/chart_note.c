/* chart_note.c - a figure's note: a ring around a point, and a line from the ring to the text.
 *
 * The text takes the nearest place that covers no curve. If the graph has no good place, its y axis grows. */
#include <math.h>
#include <string.h>

#include "sim/experiments/config/selection.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/chart.h"

static const double NOTE_FONT = 0.95;                       /* relative to the canvas's font */
static const double LINE = 1.35, RING = 0.64, LEADER = 2.4; /* in units of the note's font */
static const double WIDTH_MIN = 9;                          /* a short note stays on one line */
/* Penalties for covering a curve and for extending the y axis, as distances in font sizes. */
static const double CROSSING_COST = 15, COVERING_COST = 100, GROWTH_COST = 2.5;

struct note {
    double x, y;                   /* the ring's centre */
    double font, wrap;             /* `wrap` is the width at which lines break */
    struct chart_box box;          /* the box around the note's text */
    double end_x, end_y, distance; /* where the line meets the box */
    double cost;
};

/* In a series or a distribution, the last value of note_at is x, and the nearest point counts. */
const struct chart_point *chart_note_point(const struct chart *chart) {
    if (chart->figure->note == NULL || chart->figure->note_at == NULL) {
        return NULL;
    }
    char *words = mem_string(chart->figure->note_at);
    double x = (double)NAN;
    if (chart->figure->source != FIGURE_SUMMARY) {
        char *last = words + strlen(words);
        while (last > words && strchr(", ", last[-1]) == NULL) {
            last--;
        }
        x = rows_value(last);
        *last = '\0';
    }
    struct selection selection = {0};
    SCOPED_TEXT(unused);
    const struct chart_point *found = NULL;
    bool good = selection_add(&selection, chart->data, words, &unused);
    for (size_t c = 0; good && c < chart->curves.count; c++) {
        const struct chart_curve *curve = &chart->curves.items[c];
        for (size_t i = 0; i < curve->points.count; i++) {
            const struct chart_point *point = &curve->points.items[i];
            if (selection_has(&selection, chart->data, point->row) &&
                (found == NULL || chart->form == CHART_STACKS || fabs(point->x - x) < fabs(found->x - x))) {
                found = point;
            }
        }
    }
    vector_free(&selection.terms);
    mem_free(words);
    return found;
}

static bool line_is_free(const struct chart *chart, const struct note *note) {
    double step = 0.4 * note->font;
    for (int i = 3; i * step < note->distance; i++) {
        double fraction = i * step / note->distance;
        double x = note->x + fraction * (note->end_x - note->x), y = note->y + fraction * (note->end_y - note->y);
        if (!chart_is_free(chart, (struct chart_box){x - step / 2, x + step / 2, y - step / 2, y + step / 2})) {
            return false;
        }
    }
    return true;
}

/* Makes the note `best` if its box is a better place. A level or upright line is preferred. */
static void place_try(const struct chart *chart, struct note note, struct note *best) {
    struct chart_box box = note.box;
    double font = note.font, middle = (box.bottom + box.top) / 2;
    bool is_beside = note.x < box.left || note.x > box.right;
    note.end_x = fmin(fmax(note.x, box.left), box.right);
    note.end_y = !is_beside ? (note.y > middle ? box.top : box.bottom)
                            : fmin(fmax(note.y, box.bottom + font / 2), box.top - font / 2);
    note.distance = hypot(note.end_x - note.x, note.end_y - note.y);
    note.cost += (note.distance + fmin(fabs(note.end_x - note.x), fabs(note.end_y - note.y))) / font;
    note.cost += is_beside ? 0.3 * fabs(note.end_y - middle) / font : 0.5;
    bool covers_ring = !is_beside && note.y > box.bottom && note.y < box.top;
    if (note.cost >= best->cost || covers_ring || note.distance < (is_beside ? LEADER : 0.7 * LEADER) * font) {
        return;
    }
    double pad = 0.45 * font;
    if (!chart_is_free(chart, (struct chart_box){box.left - pad, box.right + pad, box.bottom - pad, box.top + pad})) {
        note.cost += COVERING_COST;
    } else if (!line_is_free(chart, &note)) {
        note.cost += CROSSING_COST;
    }
    *best = note.cost < best->cost ? note : *best;
}

/* Sets `wrap` for about `lines` lines of equal length, and gives the box its size. */
static void shape(const char *words, int lines, struct note *note) {
    SCOPED_TEXT(wrapped);
    note->wrap = fmax(canvas_text_width(words, note->font) / lines, WIDTH_MIN * note->font);
    while (canvas_wrap(words, note->font, note->wrap, &wrapped) > lines) {
        text_clear(&wrapped);
        note->wrap += note->font / 2;
    }
    note->box = (struct chart_box){.top = LINE * note->font * (double)chart_line_count(&wrapped)};
    for (char *rest = wrapped.bytes; rest != NULL;) {
        note->box.right = fmax(note->box.right, canvas_text_width(strsep(&rest, "\n"), note->font));
    }
}

/* Finds the best place for the note's text. The cost of the place is infinite if the text fits nowhere in the graph. */
static struct note place_best(const struct chart *chart, const struct chart_point *point) {
    enum { STEPS = 60, LINES_MAX = 5 };
    const struct chart_box *graph = &chart->graph;
    struct note best = {.cost = HUGE_VAL};
    for (int i = 0; i < 2 * LINES_MAX; i++) {
        int lines = 1 + i / 2;
        struct note note = {.x = chart_x(chart, point->x),
                            .y = chart_y(chart, point->y),
                            .font = (i % 2 == 0 ? 1 : 0.85) * NOTE_FONT * chart->data->canvas.font,
                            .cost = 2 * fabs(lines - 2.0) + 3 * (i % 2)};
        shape(chart->figure->note, lines, &note);
        double width = note.box.right, height = note.box.top;
        double across = graph->right - graph->left - width, up = graph->top - graph->bottom - height;
        for (int k = 0; across > 0 && up > 0 && k < STEPS * STEPS; k++) {
            int column = k % STEPS, row = k / STEPS;
            double left = graph->left + across * column / (STEPS - 1);
            double bottom = graph->bottom + 0.2 * note.font + up * row / (STEPS - 1);
            note.box = (struct chart_box){left, left + width, bottom, bottom + height};
            place_try(chart, note, &best);
        }
    }
    return best;
}

void chart_make_room_for_note(struct chart *chart) {
    static const double growths[] = {0, 0.12, -0.12, 0.25, -0.25, 0.4, -0.4}; /* upwards, or downwards if negative */
    const struct chart_point *point = chart_note_point(chart);
    struct chart_axis first = chart->y, best = first;
    double least = HUGE_VAL;
    for (size_t i = 0; point != NULL && i < sizeof growths / sizeof growths[0]; i++) {
        chart->y = first;
        if (first.log_base > 0) {
            *(growths[i] > 0 ? &chart->y.to : &chart->y.from) *= pow(first.to / first.from, growths[i]);
        } else {
            chart->y.to += fmax(growths[i], 0) * (first.to - first.from);
        }
        double cost = place_best(chart, point).cost + GROWTH_COST * fabs(growths[i]) / 0.12;
        best = cost < least ? chart->y : best;
        least = fmin(least, cost);
    }
    chart->y = best;
}

void chart_add_note(const struct chart *chart, struct text *out) {
    const struct chart_point *point = chart_note_point(chart);
    if (point == NULL) {
        return;
    }
    struct note note = place_best(chart, point);
    if (isinf(note.cost)) {
        return;
    }
    double start = RING * note.font / note.distance, end = 1 - 0.25 * note.font / note.distance;
    double dx = note.end_x - note.x, dy = note.end_y - note.y;
    struct chart_box paper = note.box;
    paper.left -= 0.25 * note.font;
    paper.right += 0.25 * note.font;
    chart_add_paper(chart, paper, out);
    text_add(out, "set object circle at ");
    chart_add_position(chart, note.x, note.y, out);
    text_add(out,
             " size screen %.4f front noclip fillstyle empty border rgb '" DRAWING_INK "' linewidth 2\nset arrow from ",
             RING * note.font / chart->data->canvas.width);
    chart_add_position(chart, note.x + start * dx, note.y + start * dy, out);
    text_add(out, " to ");
    chart_add_position(chart, note.x + end * dx, note.y + end * dy, out);
    text_add(out, " front nohead linewidth 2 linecolor rgb '" DRAWING_INK "'\n");
    /* The viewer's font may be narrower than the estimate, so the text is aligned at the side of the line. */
    bool is_left = note.x > note.box.right, is_right = note.x < note.box.left + note.font;
    double x = is_left ? note.box.right : is_right ? note.box.left : (note.box.left + note.box.right) / 2;
    double y = note.box.top + LINE * note.font / 2;
    SCOPED_TEXT(wrapped);
    canvas_wrap(chart->figure->note, note.font, note.wrap, &wrapped);
    for (char *rest = wrapped.bytes; rest != NULL;) {
        y -= LINE * note.font;
        chart_add_label(chart, strsep(&rest, "\n"), x, y, note.font, out);
        text_add(out, " %s textcolor rgb '" DRAWING_INK "'\n", is_left ? "right" : is_right ? "left" : "center");
    }
}
