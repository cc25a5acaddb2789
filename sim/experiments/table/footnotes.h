/* footnotes.h - explains the marks of a table's points (mark.h), with one line for each curve and reason. */
#ifndef CCSIM_EXPERIMENTS_TABLE_FOOTNOTES_H
#define CCSIM_EXPERIMENTS_TABLE_FOOTNOTES_H

#include "sim/core/base/memory.h"
#include "sim/experiments/analysis/mark.h"

struct footnote {
    VECTOR(char *) curves;
    struct text reason; /* the mark's words, as if it held in all replications */
    const struct mark *mark;
    bool is_mixed; /* it holds in all replications of one point, and only in some of another */
};

struct footnotes {
    struct footnote *items;
    size_t count, capacity;
    bool joins_curves; /* curves with the same reason share a line */
};

/* The mark must outlive the footnotes. */
void footnotes_put(struct footnotes *footnotes, const char *curve, const struct mark *mark);
/* Adds the lines to `out`, and frees the footnotes. */
void footnotes_end(struct footnotes *footnotes, struct text *out);

#endif
