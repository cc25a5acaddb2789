/* finding.h - the one closing sentence. It ends the output of a run, titles the overview, and stands in the JSON and the report. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_FINDING_H
#define CCSIM_EXPERIMENTS_ANALYSIS_FINDING_H

#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/config/figure.h"

/* The first kind that has something to say gives the finding. */
enum finding_kind {
    FINDING_VERDICT, /* it answers the user's own question */
    FINDING_CONFIG,  /* the config's sentence (sentence.h), if the results bear it out */
    FINDING_STALL,
    FINDING_RECOVERY,
    FINDING_COMPUTED,
    FINDING_NONE
};

/* The part of the results that an output shows. {0} stands for all of them, as in a table. */
struct finding_view {
    const struct cells *rows;    /* some rows of the summary, or their medians */
    const struct figure *figure; /* gives the x axis and the names of the curves */
};

/* Puts the sentence, without a full stop, into the empty text `out`. */
enum finding_kind finding_add(const struct analysis *analysis, struct finding_view view, struct text *out);

/* For an overview that draws the throughput: its finding, or else a title such as `Throughput by clients and CPUs`. Both
 * members of `view` must be set. Adds nothing if there is no finding, and the x axis is no varied setting. */
void finding_add_title(const struct analysis *analysis, struct finding_view view, struct text *out);

enum finding_fall { FINDING_FALL_NONE, FINDING_FALL_DECLINE, FINDING_FALL_COLLAPSE, FINDING_FALL_UNCLEAR };

/* How a throughput stands against another, by the rules of a computed finding. */
struct finding_gap {
    bool beats;             /* it is clearly higher */
    bool may_beat;          /* it beats the other, or is too far above it for a tie */
    enum finding_fall fall; /* of a curve that peaks at it, and ends at the other */
};
struct finding_gap finding_gap_of(double value, double half_width, double other, double other_half_width);

/* ---- One file for each kind. Each adds nothing if it has nothing to say. ---- */

/* Words the part of the verdict that concerns these rows. */
void finding_add_verdict(const struct analysis *analysis, const struct cells *rows, struct text *out);
/* `rows` holds rows of recovery.csv. */
void finding_add_recovery(const struct cells *rows, struct text *out);
/* If such rows are measured and simulated, adds a line that says how often they agree. */
void finding_add_agreement(const struct cells *rows, struct text *out);
/* If the column `x` is no varied number, all rows are compared with each other. */
void finding_add_computed(const struct analysis *analysis, struct finding_view view, const char *x, struct text *out);

#endif
