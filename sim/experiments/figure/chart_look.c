/* chart_look.c - chooses the colour, the symbol and the dashes of each curve of a chart. */
#include <string.h>

#include "sim/experiments/figure/chart.h"

static bool groups_differ_in_algorithm(const struct chart *chart) {
    if (chart_spans_algorithms(chart)) {
        return false;
    }
    const char *first = cells_at(chart->data, chart->groups.items[0], DRAWING_ALGORITHM_COLUMN);
    for (size_t g = 1; g < chart->groups.count; g++) {
        if (strcmp(cells_at(chart->data, chart->groups.items[g], DRAWING_ALGORITHM_COLUMN), first) != 0) {
            return true;
        }
    }
    return false;
}

/* Gives each cause of time its own colour. A metric that had this colour gets the cause's previous one. */
static void colour_causes(const struct chart *chart, struct drawing_look *looks) {
    for (size_t i = 0; i < chart->metrics.count; i++) {
        enum look_hue hue = look_of_cause(chart->metrics.items[i]);
        if (hue == LOOK_HUES) {
            continue;
        }

        for (size_t other = 0; other < chart->metrics.count; other++) {
            if (looks[other].hue == hue && looks[other].repeat == 0) {
                looks[other] = looks[i];
            }
        }
        looks[i] = (struct drawing_look){.hue = hue};
    }
}

/* The curves of one group share a colour. If there is only one group, or a stack, each metric has a colour instead. */
static void looks_choose(struct chart *chart) {
    size_t metrics = chart->metrics.count;
    bool only_metrics_differ = chart->groups.count == 1 && metrics > 1;
    bool by_metric = chart->form == CHART_STACKS || only_metrics_differ;
    bool is_one_algorithm = chart->groups.count == 1 && !panels_have_key(&chart->panels, DRAWING_ALGORITHM_COLUMN);
    bool groups_are_algorithms = is_one_algorithm || groups_differ_in_algorithm(chart);
    bool by_algorithm = !by_metric && groups_are_algorithms;
    size_t look_count = by_metric ? metrics : chart->groups.count;
    const size_t *rows = by_metric ? NULL : chart->groups.items;
    struct drawing_look *looks = drawing_looks(chart->figure, chart->data, rows, look_count, by_algorithm);
    if (by_metric) {
        colour_causes(chart, looks);
    }

    for (size_t i = 0; i < chart->curves.count; i++) {
        struct chart_curve *curve = &chart->curves.items[i];
        if (by_metric) {
            curve->look = looks[curve->metric];
        } else {
            /* `repeat` counts the earlier uses of the colour, and is converted here from groups to curves. With 3
             * metrics, the curves of the second group of a colour get 3, 4 and 5. */
            curve->look = looks[curve->group];
            curve->look.repeat = curve->look.repeat * metrics + curve->metric;
        }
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

/* An algorithm's colour decides its symbol, so both stay from figure to figure. Hollow symbols need dark colours. */
static const size_t symbols_of_hues[LOOK_HUES] = {
    [LOOK_BLUE] = 0, [LOOK_AMBER] = 1,  [LOOK_GREEN] = 2, [LOOK_SKY] = 3,   [LOOK_PINK] = 4,
    [LOOK_INK] = 5,  [LOOK_VIOLET] = 6, [LOOK_OLIVE] = 7, [LOOK_BROWN] = 8, [LOOK_GREY] = 9};

/* Gives each curve its own pair of symbol and dashes, for grey print and for colour-blind readers. */
static void marks_choose(struct chart *chart) {
    bool repeats_colours = false;
    for (size_t i = 0; i < chart->curves.count; i++) {
        repeats_colours |= chart->curves.items[i].look.repeat > 0;
    }

    /* Dashes normally tell the curves of one colour apart. A row of charts does not merge curves that coincide, so
     * there the dashes let the lower curve show through. */
    bool has_symbols = chart->figure->source == FIGURE_SUMMARY;
    bool dashes_by_curve = !has_symbols || (chart->is_in_row && !repeats_colours);
    bool symbol_by_curve = chart->groups.count == 1 || chart->form == CHART_DOTS;
    bool are_algorithms = chart->curves.count == 1 || groups_differ_in_algorithm(chart);
    for (size_t i = 0; i < chart->curves.count; i++) {
        struct chart_curve *curve = &chart->curves.items[i];
        curve->symbol = (symbol_by_curve ? i : curve->group) % CHART_SYMBOLS;
        if (are_algorithms && !repeats_colours) {
            curve->symbol = symbols_of_hues[curve->look.hue];
        }
        curve->dashes = (dashes_by_curve ? i : curve->look.repeat) % CHART_DASHES;
        for (int tries = 1; tries < CHART_DASHES && looks_like_earlier_curve(chart, curve); tries++) {
            curve->dashes = (curve->dashes + 1) % CHART_DASHES;
        }
    }
}

void chart_choose_looks(struct chart *chart) {
    looks_choose(chart);
    marks_choose(chart);
}
