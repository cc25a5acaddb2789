/* planner_page.c - the plan as one HTML page: the answer, a figure for each objective, and the details. */
#include <math.h>
#include <stdlib.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/experiments/report/markup.h"
#include "sim/experiments/stats/metrics.h"

enum { LEFT = 70, RIGHT = 780, TOP = 30, BOTTOM = 290, TICKS = 6, DETAILS_WIDTH = 120 };
#define ABOVE_LIMIT 2.5 /* the y axis ends at this multiple of an upper limit */

static const char style[] =
    "body { font: 1rem/1.45 system-ui, sans-serif; color: #111; background: #fff; max-width: 58rem;\n"
    "  margin: 2rem auto; padding: 0 1rem; overflow-wrap: break-word }\n"
    "h1 { font-size: 1.5em } h2 { font-size: 1.2em } figure { margin: 1em 0; break-inside: avoid }\n"
    "pre { font-size: .75em; overflow-x: auto; background: #f4f4f4; padding: .6em } figcaption { font-size: .85em }\n"
    "svg { width: 100%; font-size: 13px } path { fill: none; stroke: #ddd } text { text-anchor: middle }\n"
    ".y { text-anchor: end } .start { text-anchor: start } .curve { stroke: #0072b2; stroke-width: 2 }\n"
    ".mark { stroke: #111; stroke-dasharray: 5 4 } .met { fill: #007a59 }\n"
    ".short { fill: #aaa } .missed { fill: #fff; stroke: #c2410c; stroke-width: 2 }\n";

struct dot {
    double x, y;
};

struct sketch {
    VECTOR(struct dot) curve;
    double x_min, x_max, y_max; /* the x axis is logarithmic unless x_least is 0 */
};

static double x_of(const struct sketch *sketch, double x) {
    double min = sketch->x_min;
    return LEFT + (RIGHT - LEFT) * (min > 0 ? log(x / min) / log(sketch->x_max / min) : x / sketch->x_max);
}

/* An overload has no value, and stands at the top like any value that is too large. */
static double y_of(const struct sketch *sketch, double y) {
    return BOTTOM - (BOTTOM - TOP) * fmax(fmin(y / sketch->y_max, 1), 0);
}

static int by_x(const void *left, const void *right) {
    double a = ((const struct dot *)left)->x, b = ((const struct dot *)right)->x;
    return (a > b) - (a < b);
}

static struct sketch sketch_of(const struct plan *plan, const struct answer *answer, size_t slot) {
    struct sketch sketch = {.x_min = plan_is_whole(plan) ? plan->min : 0, .x_max = 2 * plan->min};
    for (size_t i = 0; answer != NULL && i < plan->probes.count; i++) {
        const struct probe *probe = &plan->probes.items[i];
        double y = plan_is_tried(plan, answer->point, probe) ? plan_mean(plan, answer->point, probe->value, slot)
                                                             : (double)NAN;
        if (!isnan(y) && (plan_is_whole(plan) || probe->value <= 2 * answer->value)) {
            vector_push(&sketch.curve, ((struct dot){probe->value, y}));
            sketch.x_max = fmax(sketch.x_max, probe->value);
            sketch.y_max = fmax(sketch.y_max, y);
        }
    }
    for (size_t i = 0; i < plan->readings.count; i++) {
        sketch.x_max = fmax(sketch.x_max, plan->confirm.runs.items[i].value);
        sketch.y_max = fmax(sketch.y_max, plan->readings.items[i].outcome.metrics[slot]);
    }
    if (sketch.curve.count > 1) {
        qsort(sketch.curve.items, sketch.curve.count, sizeof *sketch.curve.items, by_x);
    }
    return sketch;
}

static double tick_of(double max) {
    double power = pow(10, floor(log10(max / TICKS))), ratio = max / TICKS / power;
    return power * (ratio > 5 ? 10 : ratio > 2 ? 5 : 2);
}

static void add_axes(const struct sketch *sketch, struct text *out) {
    for (int i = 0; i * tick_of(sketch->y_max) <= sketch->y_max; i++) {
        double y = i * tick_of(sketch->y_max);
        text_add(out, "<path d=\"M%d %.1fH%d\"/><text class=\"y\" x=\"%d\" y=\"%.1f\">%g</text>\n", LEFT,
                 y_of(sketch, y), RIGHT, LEFT - 10, y_of(sketch, y) + 4, y);
    }
    for (double x = sketch->x_min; x <= sketch->x_max; x += sketch->x_min > 0 ? x : tick_of(sketch->x_max)) {
        text_add(out, "<text x=\"%.1f\" y=\"%d\">%g</text>\n", x_of(sketch, x), BOTTOM + 20, x);
    }
}

static const char *class_of(const struct plan *plan, size_t run) {
    if (plan_has_met(plan, run)) {
        return "met";
    }
    return plan->confirm.runs.items[run].verdict == CONFIRM_MISSED ? "missed" : "short";
}

static void add_data(const struct plan *plan, const struct sketch *sketch, size_t slot, struct text *out) {
    text_add(out, "<svg y=\"%d\" width=\"820\" height=\"300\" viewBox=\"0 %d 820 300\"><path class=\"curve\" d=\"", TOP,
             TOP);
    for (size_t i = 0; i < sketch->curve.count; i++) {
        const struct dot *dot = &sketch->curve.items[i];
        text_add(out, "%c%.1f %.1f", i == 0 ? 'M' : 'L', x_of(sketch, dot->x),
                 BOTTOM - (BOTTOM - TOP) * dot->y / sketch->y_max);
    }
    text_add(out, "\"/></svg>\n");
    for (size_t i = 0; i < plan->readings.count; i++) {
        const struct confirm_run *run = &plan->confirm.runs.items[i];
        text_add(out, "<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"%d\"/>\n", class_of(plan, i),
                 x_of(sketch, run->value), y_of(sketch, plan->readings.items[i].outcome.metrics[slot]),
                 run->is_check ? 7 : 4);
    }
    double value = plan_result(plan);
    if (value > 0 && plan->request->server == NULL) {
        value = plan_round(plan, plan_best(plan)).value;
    }
    if (value > 0) {
        text_add(out, "<path class=\"mark\" d=\"M%.1f %dV%d\"/><text x=\"%.1f\" y=\"%d\">plan with %g</text>\n",
                 x_of(sketch, value), TOP - 6, BOTTOM, x_of(sketch, value), TOP - 12, value);
    }
}

/* Without an objective, it draws the throughput. */
static void add_figure(const struct plan *plan, const struct objective *objective, struct text *out) {
    const struct answer *answer = plan_best(plan);
    answer = answer == NULL && plan->answers.count > 0 ? plan->answers.items : answer;
    size_t slot = objective != NULL ? objective->slot : metric_number("throughput_tps");
    const char *name = objective != NULL ? objective->name : "commits a second";
    struct sketch sketch = sketch_of(plan, answer, slot);
    double limit = objective != NULL ? objective->limit : 0;
    if (objective != NULL && limit > 0 && objective->below && plan_result(plan) > 0) {
        sketch.y_max = fmin(sketch.y_max, ABOVE_LIMIT * limit);
    }
    sketch.y_max = 1.1 * fmin(fmax(fmax(sketch.y_max, limit), 1e-3), 1e15);
    sketch.x_max *= 1.05;
    markup_add_html("<figure><svg viewBox=\"0 0 820 340\" role=\"img\" aria-label=\"", name, "\">\n", out);
    markup_add_html("<text transform=\"translate(14 160) rotate(-90)\">", name, "</text>\n", out);
    markup_add_html("<text x=\"425\" y=\"332\">", short_key_shown(plan->key), "</text>\n", out);
    add_axes(&sketch, out);
    if (objective != NULL) {
        text_add(out, "<path class=\"mark\" d=\"M%d %.1fH%d\"/><text class=\"start\" x=\"%d\" y=\"%.1f\">", LEFT,
                 y_of(&sketch, limit), RIGHT, LEFT + 6, y_of(&sketch, limit) - 6);
        markup_add_html("objective: ", objective->text, "</text>\n", out);
    }
    add_data(plan, &sketch, slot, out);
    text_add(out, "</svg>\n<figcaption>");
    if (answer != NULL) {
        markup_add_html("The blue line is the simulation of ", text_string(&answer->label), ". ", out);
    }
    if (plan->readings.count > 0) {
        text_add(out,
                 "Each circle is a run on the server. Green circles met the objectives, hollow ones missed them, and "
                 "grey ones were too short to decide. Large circles are the checks. Values above the scale stand "
                 "at its top.");
    } else {
        text_add(out, "No point was measured.");
    }
    text_add(out, "</figcaption></figure>\n");
    vector_free(&sketch.curve);
}

void plan_add_page(const struct plan *plan, struct text *out) {
    struct plan_words words = plan_words_new(plan);
    SCOPED_TEXT(details);
    text_add(out,
             "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
             "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<style>\n%s</style>\n",
             style);
    markup_add_html("<title>Capacity plan: ", plan->facts->title, "</title>\n</head>\n<body>\n<main>\n", out);
    markup_add_html("<h1>", text_string(&words.number), "</h1>\n", out);
    markup_add_lines(MARKUP_HTML, "<p>", text_string(&words.limit), "</p>\n", out);
    markup_add_lines(MARKUP_HTML, "<p>", text_string(&words.certainty), "</p>\n", out);
    markup_add_html("<p>The load and the settings are those of <code>", plan->request->command, "</code>.</p>\n", out);
    if (plan->goal == GOAL_BEST) {
        add_figure(plan, NULL, out);
    }
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        add_figure(plan, &plan->request->objectives[i], out);
    }
    text_add(out, "<h2>Details</h2>\n<p>The results come from ccsim %s.", release_version);
    markup_add_html("", text_string(&words.notes), "</p>\n", out);
    plan_add_details(plan, DETAILS_WIDTH, &details);
    markup_add_html("<pre>", text_string(&details), "</pre>\n", out);
    if (plan->request->server != NULL) {
        markup_add_html("<h2>The server's settings</h2>\n<pre>", plan->readings.items[0].settings, "</pre>\n", out);
    }
    text_add(out, "</main>\n</body>\n</html>\n");
    plan_words_free(&words);
}
