/* exercise_graph.c - draws a graph. The transactions stand clockwise on a regular polygon, so no edge crosses a node. Lengths are
 * in points, and y grows downwards. LaTeX needs no drawing package: an edge is a rotated rule (exercise_sheet.c). */
#include <string.h>

#include "sim/schedules/homework/exercise_figure.h"

#define NODE_RADIUS    12
#define MARGIN         20
#define LABEL_DISTANCE 8
#define HEAD_LENGTH    6 /* of an arrow, as in the SVG path of add_edge */
#define PAIR_DISTANCE  4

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
    if (solution->evidence != EVIDENCE_CYCLE) {
        return false;
    }

    const struct exercise_txns *cycle = &solution->txns;
    for (int i = 0; i < cycle->count; i++) {
        if (cycle->items[i] == from && cycle->items[(i + 1) % cycle->count] == to) {
            return true;
        }
    }
    return false;
}

/* A cause names steps such as r1(x), or only an item. */
static const char *item_in(const char *cause) {
    const char *bracket = strchr(cause, '(');
    return bracket != NULL ? bracket + 1 : cause;
}

/* Draws an arrow with its label. The transactions stand at the corners of a regular polygon. */
static void add_edge(const struct exercise_solution *solution, int from, int to, int txns, bool is_svg,
                     struct text *out) {
    /* For 2 to 6 corners: the distances from a corner to the following ones. */
    static const double lengths[][EXERCISE_TXNS_MAX] = {
        {80}, {80, 80}, {80, 113, 80}, {80, 129, 129, 80}, {80, 139, 160, 139, 80}};
    int ahead = (to - from + txns) % txns; /* the corners from `from` to `to`, clockwise */
    double length = lengths[txns - 2][ahead - 1];
    struct graph_point start = place_of(from, txns);
    struct graph_point end = place_of(to, txns);
    double dx = end.x - start.x, dy = end.y - start.y;

    /* The edge from T1 to T2 is horizontal. Moving one end of an edge to the next corner turns it by 180 / txns
     * degrees. To get this edge, both ends move by from - 1 corners, and the head by ahead - 1 more. */
    int advances = 2 * (from - 1) + (ahead - 1);
    double degrees = 180.0 * advances / txns;
    double half_length = length / 2 - NODE_RADIUS - 1;
    double stroke_width = is_in_cycle(solution, from, to) ? 1.8 : 0.6;

    /* Opposite edges run side by side. (dy, -dx) points to the left of the edge. */
    bool is_pair = solution->edges[to][from][0] != '\0';
    double shift = is_pair ? PAIR_DISTANCE / length : 0;
    struct graph_point middle = {start.x + dx / 2 + dy * shift, start.y + dy / 2 - dx * shift};

    /* A label stands on the outer side, and avoids the middle of a square, where the diagonals cross. */
    bool is_diagonal = ahead != 1 && ahead != txns - 1;
    bool is_left_outside = is_pair || 2 * ahead <= txns;
    int distance = is_left_outside ? LABEL_DISTANCE : -LABEL_DISTANCE;
    double label_aside = shift + distance / length;
    double label_along = is_diagonal && txns == 4 ? 0.28 : 0.5;
    struct graph_point label = {start.x + dx * label_along + dy * label_aside,
                                start.y + dy * label_along - dx * label_aside};
    const char *item = item_in(solution->edges[from][to]);
    if (is_diagonal && txns > 5) {
        item = " "; /* there is no room, and the table names the item */
    }

    if (is_svg) {
        text_add(
            out,
            "<path transform=\"translate(%.1f %.1f) rotate(%.1f)\" stroke-width=\"%.1f\" d=\"M%.1f 0H%.1fm0 -2l6 2l-6 2z\"/>"
            "<text x=\"%.1f\" y=\"%.1f\" font-style=\"italic\">%c</text>\n",
            middle.x, middle.y, degrees, stroke_width, -half_length, half_length - HEAD_LENGTH - stroke_width, label.x,
            label.y + 3, *item);
    } else {
        text_add(out, "\\at{%.1f}{%.1f}{\\edge{%.1f}{%.1f}{%.1f}}\\at{%.1f}{%.1f}{$%c$}\n", middle.x, middle.y,
                 -degrees, 2 * half_length, stroke_width, label.x, label.y, *item);
    }
}

void exercise_graph_add(const struct exercise *exercise, const struct exercise_solution *solution,
                        enum exercise_format format, struct text *out) {
    int txns = __builtin_popcount(exercise_txn_set(exercise));
    bool is_svg = format == EXERCISE_HTML;
    int bottom_txn = (txns + 3) / 2; /* halfway round the polygon from its top side, T1 to T2 */
    double width = place_of(1, txns).x + place_of(2, txns).x; /* T1 and T2 are equally far from the middle */
    double height = place_of(bottom_txn, txns).y + MARGIN;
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
            bool has_edge = solution->edges[from][to][0] != '\0';
            if (has_edge) {
                add_edge(solution, from, to, txns, is_svg, out);
            }
        }
    }

    text_add(out, is_svg ? "</svg>\n" : "}\n");
}
