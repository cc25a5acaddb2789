/* finding_throughput.c - a sentence about the throughputs, by the first rule that applies:
 *
 * 1. At the highest load, a curve has fallen below half of its peak.
 * 2. The leader changes along the x axis.
 * 3. One setting, such as the algorithm, makes a difference. The sentence gives the largest factor.
 * 4. All curves are close together.
 * 5. There is only one curve. The sentence gives its highest throughput.
 *
 * If the curves differ in several settings, the sentence names no leader. */
#include "sim/experiments/analysis/finding.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/sort.h"
#include "sim/experiments/config/figure_x.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/config/sentence.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/results/results.h"
#include "sim/experiments/stats/statistics.h"

/* The factors are conventions. A ratio is printed with two digits, so one below 1.05 would read as 1. */
#define CLEAR_FACTOR    1.05  /* closer throughputs count as equal, however precise they are */
#define DISTANT_FACTOR  1.2   /* more distant throughputs never count as equal, however noisy they are */
#define TPS_MIN         1e-12 /* stands for 0 in a divisor */
#define COLLAPSE_FACTOR 2

/* ---- The points ---- */

struct curve_dot {
    size_t row;
    size_t curve;
    double x;
    double tps, half_width;
    bool may_lead, is_short;
    bool is_unmeasured; /* the runs ended before any attempt did */
};

struct curve_graph {
    const struct figure *figure; /* names the curves; may be NULL */
    const struct cells *summary;
    bool has_x;
    size_t x_column;
    VECTOR(size_t) name_columns;   /* the columns in which the curves differ */
    VECTOR(struct curve_dot) dots; /* sorted by x */
};

static bool is_unmeasured(const struct cells_row *row) {
    bool has_ended = cells_read_value(row, "commits") > 0 || cells_read_value(row, "late_commits") > 0 ||
                     cells_read_value(row, "aborts") > 0 || cells_read_value(row, "rollbacks") > 0;
    return !has_ended && cells_read_value(row, "active_mean") > cells_read_value(row, "blocked_mean");
}

static int by_x(const void *left, const void *right) {
    const struct curve_dot *a = left, *b = right;
    if (a->x == b->x) {
        return 0;
    }
    return a->x < b->x ? -1 : 1;
}

static struct curve_graph graph_of(const struct analysis *analysis, const struct cells *summary, const char *x) {
    struct curve_graph graph = {.summary = summary, .x_column = cells_column(summary, x)};
    for (size_t column = 0; column < cells_keys(summary); column++) {
        struct figure_x values = figure_x_of_column(summary, column);
        if (values.values > 1 && column == graph.x_column && !values.has_words) {
            graph.has_x = true;
        } else if (values.values > 1) {
            vector_push(&graph.name_columns, column);
        }
    }

    size_t *curves = cells_number_values(summary, graph.name_columns.items, graph.name_columns.count);
    for (size_t row = 1; row < summary->rows; row++) {
        const struct mark *mark = analysis_mark(analysis, summary, row);
        struct cells_row cells = {summary, row};
        struct curve_dot dot = {.row = row,
                                .curve = curves[row],
                                .x = graph.has_x ? cells_number(summary, row, graph.x_column) : 0,
                                .tps = cells_read_value(&cells, "throughput_tps"),
                                .half_width = cells_read_value(&cells, "throughput_tps_ci95"),
                                .may_lead = mark_may_lead(mark),
                                .is_short = mark_has(mark, MARK_SHORT)};
        dot.is_unmeasured = is_unmeasured(&cells);
        dot.may_lead &= !dot.is_unmeasured;
        if (!isnan(dot.x) && !isnan(dot.tps)) {
            vector_push(&graph.dots, dot);
        }
    }
    mem_free(curves);
    sort_stable(graph.dots.items, graph.dots.count, sizeof(struct curve_dot), by_x);
    return graph;
}

static bool is_above(const struct curve_dot *dot, const struct curve_dot *other) {
    return !other->is_unmeasured && dot->tps > CLEAR_FACTOR * other->tps &&
           !sentence_is_noise(dot->tps - other->tps, dot->half_width, other->half_width);
}

static bool may_be_above(const struct curve_dot *dot, const struct curve_dot *other) {
    return is_above(dot, other) || dot->tps > DISTANT_FACTOR * other->tps;
}

/* If the curves differ in several settings, none leads, because a reader would credit its algorithm. */
static bool leads(const struct curve_graph *graph, const struct curve_dot *dot) {
    size_t rivals = 0;
    for (size_t i = 0; i < graph->dots.count; i++) {
        const struct curve_dot *other = &graph->dots.items[i];
        if (other->x != dot->x || other == dot) {
            continue;
        }
        if (!is_above(dot, other)) {
            return false;
        }
        rivals++;
    }
    return dot->may_lead && rivals > 0 && graph->name_columns.count == 1;
}

/* Returns the point that is clearly above all others at `x`, or NULL. */
static const struct curve_dot *leader_at(const struct curve_graph *graph, double x) {
    for (size_t i = 0; i < graph->dots.count; i++) {
        if (graph->dots.items[i].x == x && leads(graph, &graph->dots.items[i])) {
            return &graph->dots.items[i];
        }
    }
    return NULL;
}

static const struct curve_dot *peak_of_curve(const struct curve_graph *graph, const struct curve_dot *member) {
    const struct curve_dot *peak = member;
    for (size_t i = 0; i < graph->dots.count; i++) {
        const struct curve_dot *dot = &graph->dots.items[i];
        if (dot->curve == member->curve && dot->tps > peak->tps) {
            peak = dot;
        }
    }
    return peak;
}

static const struct curve_dot *last_dot(const struct curve_graph *graph) {
    return &graph->dots.items[graph->dots.count - 1];
}

/* Two points, of which the first has the higher throughput. */
struct gap {
    const struct curve_dot *high, *low;
};

static double factor_of(struct gap gap) { return gap.high->tps / fmax(gap.low->tps, TPS_MIN); }

/* Keeps the clear gap with the larger factor. */
static void keep_wider(struct gap *widest, const struct curve_dot *high, const struct curve_dot *low) {
    bool is_wider = widest->high == NULL || factor_of((struct gap){high, low}) >= factor_of(*widest);
    if (is_wider && high->may_lead && is_above(high, low) && !low->is_short) {
        *widest = (struct gap){high, low};
    }
}

/* ---- The words ---- */

static void add_number(double value, struct text *out) {
    label_add_number(statistics_round(value, value < 100 ? 2 : 3), out);
}

static const char *key_of(const struct curve_graph *graph, size_t column) {
    return label_distinct(cells_at(graph->summary, 0, column), graph->summary->cells, cells_keys(graph->summary));
}

static void add_value(const struct curve_graph *graph, const struct curve_dot *dot, size_t column, struct text *out) {
    const struct cells *summary = graph->summary;
    const char *workload = cells_named(summary, dot->row, "workload");
    label_add_value(cells_at(summary, 0, column), workload, cells_at(summary, dot->row, column), out);
}

/* Adds `2pl`, or `2pl (cpus=4)`. The figure's names replace these words. If they alone tell the curves apart, the
 * algorithm is left out, as in the legend. */
static void add_curve(const struct curve_graph *graph, const struct curve_dot *dot, struct text *out) {
    SCOPED_TEXT(settings);
    bool needs_algorithm = graph->name_columns.count == 0;
    for (size_t i = 0; i < graph->name_columns.count; i++) {
        size_t column = graph->name_columns.items[i];
        const char *cell = cells_at(graph->summary, dot->row, column);
        if (column == cells_column(graph->summary, "algorithm") || cell[0] == '\0') {
            needs_algorithm = true;
            continue;
        }

        text_add(&settings, "%s", settings.length > 0 ? ", " : "");
        if (!figure_add_given_name(graph->figure, cells_at(graph->summary, 0, column), cell, &settings)) {
            text_add(&settings, "%s=", key_of(graph, column));
            add_value(graph, dot, column, &settings);
            needs_algorithm = true;
        }
    }
    if (!needs_algorithm) {
        text_add(out, "%s", text_string(&settings));
        return;
    }

    const char *algorithm = cells_named(graph->summary, dot->row, "algorithm");
    if (!figure_add_given_name(graph->figure, "algorithm", algorithm, out)) {
        text_add(out, "%s", algorithm);
    }
    if (settings.length > 0) {
        text_add(out, " (%s)", settings.bytes);
    }
}

/* Whether the words of the key are a plural that can follow a number. */
static bool counts_things(const char *key) {
    static const char *const keys[] = {"system.terminals", "system.cpus", "workload.rows", "workload.hot_rows"};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (strcmp(key, keys[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds `64 clients`, or `theta 0 to 0.4`. */
static void add_range(const struct curve_graph *graph, const struct curve_dot *from, const struct curve_dot *to,
                      struct text *out) {
    SCOPED_TEXT(values);
    if (from != to) {
        add_value(graph, from, graph->x_column, &values);
        text_add(&values, " to ");
    }
    add_value(graph, to, graph->x_column, &values);

    const char *key = cells_at(graph->summary, 0, graph->x_column);
    if (!counts_things(key)) {
        text_add(out, "%s %s", key_of(graph, graph->x_column), values.bytes);
        return;
    }
    SCOPED_TEXT(plural);
    label_add_words(key, cells_named(graph->summary, to->row, "workload"), &plural);
    bool drops_s = to->x == 1 && plural.bytes[plural.length - 1] == 's';
    text_add(out, "%s %.*s", values.bytes, (int)(drops_s ? plural.length - 1 : plural.length), plural.bytes);
}

/* Adds `At 64 clients, occ`. */
static void add_subject(const struct curve_graph *graph, const struct curve_dot *dot, struct text *out) {
    if (graph->has_x) {
        text_add(out, "At ");
        add_range(graph, dot, dot, out);
        text_add(out, ", ");
    }
    add_curve(graph, dot, out);
}

/* ---- The rules. Each adds nothing unless it applies. ---- */

static void add_collapse(const struct curve_graph *graph, struct text *out) {
    if (!graph->has_x || !figure_x_is_load(cells_at(graph->summary, 0, graph->x_column))) {
        return;
    }
    struct gap fall = {0};
    for (size_t i = 0; i < graph->dots.count; i++) {
        const struct curve_dot *dot = &graph->dots.items[i];
        if (dot->x == last_dot(graph)->x) {
            keep_wider(&fall, peak_of_curve(graph, dot), dot);
        }
    }
    if (fall.high == NULL || fall.high->tps <= COLLAPSE_FACTOR * fall.low->tps) {
        return;
    }

    add_subject(graph, fall.low, out);
    text_add(out, " falls from ");
    add_number(fall.high->tps, out);
    text_add(out, " to ");
    add_number(fall.low->tps, out);
    text_add(out, " commits/s");

    const struct curve_dot *leader = leader_at(graph, fall.low->x);
    if (leader != NULL && leader != fall.low) {
        text_add(out, ", and ");
        add_curve(graph, leader, out);
        text_add(out, " leads with ");
        add_number(leader->tps, out);
    }
}

/* Neighbouring values of x at which one curve leads. */
struct lead {
    const struct curve_dot *from, *to;
};

/* Names the last change of the leader. */
static void add_crossing(const struct curve_graph *graph, struct text *out) {
    struct lead former = {0}, latest = {0};
    for (size_t i = 0; i < graph->dots.count; i++) {
        const struct curve_dot *dots = graph->dots.items;
        bool is_new_x = i == 0 || dots[i].x != dots[i - 1].x;
        const struct curve_dot *leader = is_new_x ? leader_at(graph, dots[i].x) : NULL;
        if (leader == NULL) {
            continue;
        }

        bool is_same_curve = latest.to != NULL && latest.to->curve == leader->curve;
        if (!is_same_curve) {
            former = latest;
        }
        bool continues = is_same_curve && latest.to->x == dots[i - 1].x;
        latest = (struct lead){.from = continues ? latest.from : leader, .to = leader};
    }
    if (former.to == NULL) {
        return;
    }

    add_curve(graph, former.to, out);
    text_add(out, " leads at ");
    add_range(graph, former.from, former.to, out);
    text_add(out, ", and ");
    add_curve(graph, latest.to, out);
    text_add(out, " at ");
    add_range(graph, latest.from, latest.to, out);
}

static void add_gap(const struct curve_graph *graph, struct gap gap, struct text *out) {
    add_subject(graph, gap.high, out);
    if (gap.low->tps > 0) {
        text_add(out, " commits ");
        add_number(factor_of(gap), out);
        text_add(out, " times as much as ");
        add_curve(graph, gap.low, out);
    } else {
        text_add(out, " reaches ");
        add_number(gap.high->tps, out);
        text_add(out, " commits/s, and ");
        add_curve(graph, gap.low, out);
        text_add(out, " commits nothing");
    }
}

static bool differ_only_in(const struct curve_graph *graph, size_t column, size_t row, size_t other_row) {
    for (size_t i = 0; i < cells_keys(graph->summary); i++) {
        if (i != column && strcmp(cells_at(graph->summary, row, i), cells_at(graph->summary, other_row, i)) != 0) {
            return false;
        }
    }
    return true;
}

static struct gap widest_gap(const struct curve_graph *graph, size_t column) {
    struct gap widest = {0};
    for (size_t i = 0; i < graph->dots.count; i++) {
        for (size_t k = 0; k < graph->dots.count; k++) {
            const struct curve_dot *high = &graph->dots.items[i], *low = &graph->dots.items[k];
            if (differ_only_in(graph, column, high->row, low->row)) {
                keep_wider(&widest, high, low);
            }
        }
    }
    return widest;
}

/* Changes one setting at a time. The algorithm comes first. */
static void add_difference(const struct curve_graph *graph, struct text *out) {
    for (size_t i = 0; i < graph->name_columns.count; i++) {
        struct gap widest = widest_gap(graph, graph->name_columns.items[i]);
        if (widest.high != NULL) {
            add_gap(graph, widest, out);
            return;
        }
    }
}

static void add_tie(const struct curve_graph *graph, struct text *out) {
    bool has_rivals = false;
    for (size_t i = 0; i < graph->dots.count; i++) {
        for (size_t k = 0; k < graph->dots.count; k++) {
            const struct curve_dot *dot = &graph->dots.items[i], *other = &graph->dots.items[k];
            if (dot == other || dot->x != other->x) {
                continue;
            }
            if (!dot->may_lead || may_be_above(dot, other)) {
                return;
            }
            has_rivals = true;
        }
    }
    if (has_rivals) {
        text_add(out, "The %s show no clear difference in throughput", graph->has_x ? "curves" : "results");
    }
}

static void add_only_curve(const struct curve_graph *graph, struct text *out) {
    const struct curve_dot *peak = peak_of_curve(graph, last_dot(graph));
    if (graph->name_columns.count > 0 || !peak->may_lead || peak->tps <= 0) {
        return;
    }

    /* The top consists of the peak and of its neighbours that are not clearly lower. */
    const struct curve_dot *from = peak, *to = peak;
    while (from > graph->dots.items && !may_be_above(peak, from - 1)) {
        from--;
    }
    while (to < last_dot(graph) && !may_be_above(peak, to + 1)) {
        to++;
    }

    add_curve(graph, peak, out);
    text_add(out, " reaches %s", from != to ? "up to " : "");
    add_number(peak->tps, out);
    text_add(out, " commits/s at ");
    add_range(graph, from, to, out);
}

void finding_add_throughput(const struct analysis *analysis, struct finding_view view, const char *x,
                            struct text *out) {
    if (view.rows->rows - 1 > RESULTS_REPORT_POINTS) {
        return;
    }

    typedef void rule(const struct curve_graph *graph, struct text *out);
    static rule *const rules[] = {add_collapse, add_crossing, add_difference, add_tie, add_only_curve};
    struct curve_graph graph = graph_of(analysis, view.rows, x);
    graph.figure = view.figure;
    for (size_t i = 0; i < sizeof rules / sizeof rules[0] && graph.dots.count > 1 && out->length == 0; i++) {
        rules[i](&graph, out);
    }

    vector_free(&graph.dots);
    vector_free(&graph.name_columns);
}
