#include "sim/experiments/figure/chart_pin.h"

#include "sim/experiments/config/label.h"

#define LABEL_WIDTH .075 /* as a share of the graph */
enum { LABEL_ROWS = 9 };

static const char *colour_of(const struct chart *chart, const struct chart_pin *pin) {
    size_t curve = 0;
    while (curve + 1 < chart->curves.count && chart->curves.items[curve].group != chart->group_places[pin->row]) {
        curve++;
    }
    return look_colours[chart->curves.items[curve].look.hue].text;
}

static bool overlap(struct chart_box a, struct chart_box b) {
    return a.left < b.right && b.left < a.right && a.bottom < b.top && b.bottom < a.top;
}

/* Returns the highest box beside the line that covers no curve, no legend and no earlier label. */
static struct chart_box place_label(const struct chart *chart, double x, const struct chart_box *earlier,
                                    size_t count) {
    const struct chart_box *graph = &chart->graph;
    double width = LABEL_WIDTH * (graph->right - graph->left);
    double height = (graph->top - graph->bottom) / (double)LABEL_ROWS;
    struct chart_box box = {.left = x - width > graph->left ? x - width : x};
    box.right = box.left + width;

    for (int row = 0; row + 1 < LABEL_ROWS; row++) {
        box.top = graph->top - (row + .5) * height;
        box.bottom = box.top - .95 * height;
        bool is_free = chart_is_free(chart, box);
        for (size_t i = 0; i < count; i++) {
            is_free &= !overlap(box, earlier[i]);
        }
        if (is_free) {
            break;
        }
    }
    return box;
}

void chart_add_pins(const struct chart *chart, struct text *out) {
    struct chart_box *labels = mem_new(chart->data->pin_count + 1, sizeof *labels);
    for (size_t i = 0; i < chart->data->pin_count && chart->curves.count > 0; i++) {
        const struct chart_pin *pin = &chart->data->pins[i];
        const char *colour = colour_of(chart, pin);
        double x = chart_fraction(&chart->x, pin->x);
        if (x < 0 || x > 1) {
            continue;
        }
        if (pin->kind == PIN_CROSS) {
            text_add(
                out,
                "set label '' at graph %.4f, 1 front point pointtype 2 pointsize 1.3 linewidth 4 linecolor rgb '%s'\n",
                x, colour);
            continue;
        }

        const char *style = pin->kind == PIN_DASHED_LINE ? "linewidth 2 dashtype 2" : "linewidth 2.5 dashtype solid";
        text_add(out, "set arrow from graph %.4f, 0 to graph %.4f, 1 nohead back linecolor rgb '%s' %s\n", x, x, colour,
                 style);
        labels[i] = place_label(chart, chart_x(chart, pin->x), labels, i);
        text_add(out, "set label '");
        label_add_number(pin->x, out);
        text_add(out, "' at ");
        chart_add_position(chart, (labels[i].left + labels[i].right) / 2, (labels[i].bottom + labels[i].top) / 2, out);
        text_add(out, " center front textcolor rgb '%s'\n", colour);
    }
    mem_free(labels);
}
