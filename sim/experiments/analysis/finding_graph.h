/* finding_graph.h - the rows of a summary as curves, and the words that name their points. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_FINDING_GRAPH_H
#define CCSIM_EXPERIMENTS_ANALYSIS_FINDING_GRAPH_H

#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/config/figure.h"

struct finding_dot {
    size_t row;
    size_t curve;
    double x;
    double tps, half_width;
    const struct mark *mark;
    bool may_lead;
    bool is_unmeasured; /* the runs ended before any attempt did */
};

struct finding_graph {
    const struct experiment *experiment; /* may be NULL */
    const struct figure *figure;         /* names the curves; may be NULL */
    const struct cells *summary;
    bool has_x, is_over_load;
    size_t x_column;
    VECTOR(size_t) name_columns;     /* the columns in which the curves differ */
    VECTOR(struct finding_dot) dots; /* sorted by x */
};

/* The caller frees both vectors. */
struct finding_graph finding_graph_of(const struct analysis *analysis, const struct cells *summary, const char *x);
void finding_add_number(double value, struct text *out);
/* Adds `2pl`, or `2pl (cpus 4)`. The figure's names replace these words. If they alone tell the curves apart, the
 * algorithm is left out, as in the legend. */
void finding_add_curve(const struct finding_graph *graph, const struct finding_dot *dot, struct text *out);
/* Adds `64 clients`, or `theta 0 to 0.4`. */
void finding_add_range(const struct finding_graph *graph, const struct finding_dot *from, const struct finding_dot *to,
                       struct text *out);
/* Adds `At 64 clients, occ`. */
void finding_add_subject(const struct finding_graph *graph, const struct finding_dot *dot, struct text *out);

/* ---- finding_arrivals.c: the rules for an open system, whose throughput only repeats its rate ---- */

void finding_add_overload(const struct finding_graph *graph, struct text *out);
void finding_add_response(const struct finding_graph *graph, struct text *out);

#endif
