/* finding_arrivals.c - the findings about an open system: where it keeps up, and how fast it answers. */
#include <math.h>

#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/analysis/finding_graph.h"
#include "sim/experiments/config/sentence.h"

#define CLEAR_FACTOR 1.2 /* convention: a p99 varies more than a throughput, so closer ones count as equal */

static bool is_open(const struct finding_graph *graph, const struct finding_dot *dot) {
    return !isnan(cells_value(graph->summary, dot->row, "backlog_growth_tps"));
}

static bool has_only_arrivals(const struct finding_graph *graph) {
    for (size_t i = 0; i < graph->dots.count; i++) {
        const struct finding_dot *dot = &graph->dots.items[i];
        if (!is_open(graph, dot) || dot->mark->point == SIZE_MAX) {
            return false;
        }
    }

    struct point point;
    experiment_point(graph->experiment, graph->dots.items[0].mark->point, &point);
    bool has_clients = demand_of(&point.spec).clients > 0;
    point_free(&point);
    return !has_clients;
}

/* A point with another mark neither keeps up nor fails for sure. */
static bool keeps_up(const struct finding_dot *dot) {
    return dot->may_lead && (dot->mark->kind == MARK_NONE || dot->mark->kind == MARK_SHORT_TIMES);
}

static bool fails(const struct finding_dot *dot) {
    return mark_has(dot->mark, MARK_OVERLOAD) || mark_has(dot->mark, MARK_GAVE_UP) || mark_has(dot->mark, MARK_POOL);
}

/* ---- An overload ---- */

/* The first two neighbours on a curve of which only one keeps up. If there are none, one member is NULL. */
struct finding_border {
    const struct finding_dot *good, *bad;
    size_t good_count, bad_count, count;
};

static struct finding_border border_of(const struct finding_graph *graph, size_t curve) {
    struct finding_border border = {0};
    for (size_t i = 0; i < graph->dots.count; i++) {
        const struct finding_dot *dot = &graph->dots.items[i];
        if (dot->curve != curve) {
            continue;
        }

        bool is_found = border.good != NULL && border.bad != NULL;
        border.count++;
        if (keeps_up(dot)) {
            border.good_count++;
            if (!is_found) {
                border.good = dot;
            }
        } else if (fails(dot)) {
            border.bad_count++;
            if (!is_found) {
                border.bad = dot;
            }
        }
    }
    return border;
}

static void add_border(const struct finding_graph *graph, struct finding_border border, struct text *out) {
    finding_add_curve(graph, border.good != NULL ? border.good : border.bad, out);
    if (border.good == NULL && !graph->has_x) {
        text_add(out, " does not keep up");
    } else if (border.bad_count == border.count) {
        text_add(out, " never keeps up");
    } else if (border.good_count == border.count) {
        text_add(out, " %skeeps up", graph->has_x ? "always " : "");
    } else if (border.good == NULL) {
        text_add(out, " does not keep up at ");
        finding_add_range(graph, border.bad, border.bad, out);
    } else {
        text_add(out, " keeps up at ");
        finding_add_range(graph, border.good, border.good, out);
    }
}

/* Names the curve that keeps up at the fewest points, and the curve that keeps up at the most. */
void finding_add_overload(const struct finding_graph *graph, struct text *out) {
    if (!has_only_arrivals(graph)) {
        return;
    }
    struct finding_border weakest = {0}, strongest = {0};
    bool all_fail = true;
    for (size_t i = 0; i < graph->dots.count; i++) {
        struct finding_border border = border_of(graph, graph->dots.items[i].curve);
        all_fail &= border.bad_count == border.count;
        if (border.bad_count > weakest.bad_count) {
            weakest = border;
        }
        if (border.good_count > strongest.good_count) {
            strongest = border;
        }
    }
    if (all_fail) {
        text_add(out, "No point keeps up with its arrivals");
    }
    if (weakest.bad == NULL || strongest.good == NULL) {
        return;
    }

    struct finding_border first = weakest.good != NULL ? weakest : strongest;
    add_border(graph, first, out);
    if (first.bad != NULL) {
        text_add(out, ", but not at ");
        finding_add_range(graph, first.bad, first.bad, out);
    }

    /* The weakest curve may also keep up at its doubtful points. */
    if (strongest.good_count > weakest.count - weakest.bad_count) {
        text_add(out, "; ");
        add_border(graph, weakest.good != NULL ? strongest : weakest, out);
    } else if (graph->name_columns.count > 0 && strongest.good_count == weakest.good_count) {
        text_add(out, "; no curve does better");
    }
}

/* ---- The response time ---- */

static double p99_of(const struct finding_graph *graph, const struct finding_dot *dot) {
    return cells_value(graph->summary, dot->row, "response_p99_ms");
}

static bool is_slower(const struct finding_graph *graph, const struct finding_dot *dot,
                      const struct finding_dot *other) {
    const char *spread = "response_p99_ms" SUMMARY_SPREAD;
    return p99_of(graph, dot) > CLEAR_FACTOR * p99_of(graph, other) &&
           !sentence_is_noise(p99_of(graph, dot) - p99_of(graph, other), cells_value(graph->summary, dot->row, spread),
                              cells_value(graph->summary, other->row, spread));
}

/* Names the widest clear gap between two curves at one x, or else between two points of one curve. */
static bool add_gap(const struct finding_graph *graph, bool compares_curves, struct text *out) {
    const struct finding_dot *slow = NULL, *quick = NULL;
    double widest = 0;
    for (size_t i = 0; i < graph->dots.count; i++) {
        for (size_t k = 0; k < graph->dots.count; k++) {
            const struct finding_dot *dot = &graph->dots.items[i], *other = &graph->dots.items[k];
            bool are_pair = compares_curves ? dot->x == other->x : dot->curve == other->curve;
            if (are_pair && p99_of(graph, dot) - p99_of(graph, other) > widest && is_slower(graph, dot, other)) {
                widest = p99_of(graph, dot) - p99_of(graph, other);
                slow = dot;
                quick = other;
            }
        }
    }
    if (slow == NULL) {
        return false;
    }

    finding_add_subject(graph, slow, out);
    text_add(out, " has a p99 of ");
    finding_add_number(p99_of(graph, slow), out);
    text_add(out, " ms, against ");
    finding_add_number(p99_of(graph, quick), out);
    text_add(out, " ms %s ", compares_curves ? "for" : "at");
    if (compares_curves) {
        finding_add_curve(graph, quick, out);
    } else {
        finding_add_range(graph, quick, quick, out);
    }
    return true;
}

void finding_add_response(const struct finding_graph *graph, struct text *out) {
    double highest = 0;
    bool has_sound_times = true;
    for (size_t i = 0; i < graph->dots.count; i++) {
        const struct finding_dot *dot = &graph->dots.items[i];
        if (!keeps_up(dot)) {
            return;
        }
        has_sound_times &= !mark_spoils_times(dot->mark);
        highest = fmax(highest, p99_of(graph, dot));
    }
    if (!has_only_arrivals(graph)) {
        return;
    }

    /* A sweep of the rate compares its curves. Another sweep asks what its setting does. */
    bool is_over_rate = graph->x_column == cells_column(graph->summary, "system.arrival_rate");
    if (has_sound_times && (add_gap(graph, is_over_rate, out) || add_gap(graph, !is_over_rate, out))) {
        return;
    }
    text_add(out, "All points keep up with their arrivals");
    if (has_sound_times) {
        text_add(out, ", with a p99 of up to ");
        finding_add_number(highest, out);
        text_add(out, " ms");
    }
}
