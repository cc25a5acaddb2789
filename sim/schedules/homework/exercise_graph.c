/* exercise_graph.c - draws a graph. The transactions stand clockwise on a regular polygon, so no edge crosses a node. Lengths are
 * in points, and y grows downwards. LaTeX needs no drawing package: an edge is a rotated rule (exercise_sheet.c). */
#include <string.h>

#include "sim/schedules/homework/exercise_figure.h"

enum { NODE_RADIUS = 12, MARGIN = 20, LABEL_DISTANCE = 8, PAIR_DISTANCE = 4 };

struct graph_point {
    double x, y;
};

static struct graph_point place_of(int txn, int txns) {
    static const struct graph_point corners[][EXERCISE_TXNS_MAX] = {
        {{0, 0}, {80, 0}},
        {{0, 0}, {80, 0}, {40, 69}},
        {{0, 0}, {80, 0}, {80, 80}, {0, 80}},
        {{25, 0}, {105, 0}, {130, 76}, {65, 123}, {0, 76}},
        {{40, 0}, {120, 0}, {160, 69}, {120, 138}, {40, 138}, {0, 69}}};
    return (struct graph_point){MARGIN + corners[txns - 2][txn - 1].x, MARGIN + corners[txns - 2][txn - 1].y};
}

static bool is_in_cycle(const struct exercise_solution *solution, int from, int to) {
    const struct exercise_txns *cycle = &solution->txns;
    bool found = false;
    for (int i = 0; solution->evidence == EVIDENCE_CYCLE && i < cycle->count; i++) {
        found |= cycle->items[i] == from && cycle->items[(i + 1) % cycle->count] == to;
    }
    return found;
}

/* Opposite edges run side by side. A label stands on the outer side, and avoids the middle, where diagonals cross. */
static void add_edge(const struct exercise_solution *solution, int from, int to, int txns, bool is_svg,
                     struct text *out) {
    struct graph_point a = place_of(from, txns), b = place_of(to, txns);
    static const double lengths[][EXERCISE_TXNS_MAX] = {
        {80}, {80, 80}, {80, 113, 80}, {80, 129, 129, 80}, {80, 139, 160, 139, 80}};
    int ahead = (to - from + txns) % txns;
    double dx = b.x - a.x, dy = b.y - a.y, length = lengths[txns - 2][ahead - 1];
    bool is_diagonal = ahead != 1 && ahead != txns - 1;
    bool is_pair = solution->edges[to][from][0] != '\0', is_thick = is_in_cycle(solution, from, to);
    double shift = is_pair ? PAIR_DISTANCE / length : 0, along = is_diagonal && txns == 4 ? 0.28 : 0.5;
    double aside = shift + (is_pair || 2 * ahead <= txns ? LABEL_DISTANCE : -LABEL_DISTANCE) / length;
    struct graph_point middle = {a.x + dx / 2 + dy * shift, a.y + dy / 2 - dx * shift};
    struct graph_point label = {a.x + dx * along + dy * aside, a.y + dy * along - dx * aside};
    double half = length / 2 - NODE_RADIUS - 1, degrees = 180.0 * (2 * from + ahead - 3) / txns,
           width = is_thick ? 1.8 : 0.6;
    const char *cause = solution->edges[from][to], *item = strchr(cause, '(') != NULL ? strchr(cause, '(') + 1 : cause;
    item = is_diagonal && txns > 5 ? " " : item; /* there is no room, and the table names the item */
    if (is_svg) {
        text_add(
            out,
            "<path transform=\"translate(%.1f %.1f) rotate(%.1f)\" stroke-width=\"%.1f\" d=\"M%.1f 0H%.1fm0 -2l6 2l-6 2z\"/>"
            "<text x=\"%.1f\" y=\"%.1f\" font-style=\"italic\">%c</text>\n",
            middle.x, middle.y, degrees, width, -half, half - 6 - width, label.x, label.y + 3, *item);
    } else {
        text_add(out, "\\at{%.1f}{%.1f}{\\edge{%.1f}{%.1f}{%.1f}}\\at{%.1f}{%.1f}{$%c$}\n", middle.x, middle.y,
                 -degrees, 2 * half, width, label.x, label.y, *item);
    }
}

void exercise_graph_add(const struct exercise *exercise, const struct exercise_solution *solution,
                        enum exercise_format format, struct text *out) {
    int txns = __builtin_popcount(exercise_txn_set(exercise));
    bool is_svg = format == EXERCISE_HTML;
    double width = place_of(1, txns).x + place_of(2, txns).x, height = place_of((txns + 3) / 2, txns).y + MARGIN;
    if (is_svg) {
        text_add(out, "<svg role=\"img\" aria-label=\"The graph\" width=\"%.0fpt\" viewBox=\"0 0 %.0f %.0f\">\n", width,
                 width, height);
    } else {
        text_add(out, "\\graph{%.0f}{%.0f}{\n", width, height);
    }
    for (int from = 1; from <= txns; from++) {
        struct graph_point at = place_of(from, txns);
        if (is_svg) {
            text_add(
                out,
                "<g transform=\"translate(%.0f %.0f)\"><circle r=\"%d\"/><text y=\"3\">T<tspan dy=\"2\" font-size=\"8\">%d</tspan></text></g>\n",
                at.x, at.y, NODE_RADIUS, from);
        } else {
            text_add(out, "\\put(%.0f,-%.0f){\\circle{%d}}\\at{%.0f}{%.0f}{$T_%d$}\n", at.x, at.y, 2 * NODE_RADIUS,
                     at.x, at.y, from);
        }
        for (int to = 1; to <= txns; to++) {
            if (solution->edges[from][to][0] != '\0') {
                add_edge(solution, from, to, txns, is_svg, out);
            }
        }
    }
    text_add(out, is_svg ? "</svg>\n" : "}\n");
}
