/* footnotes.h - explains the marks of a table's points (mark.h), with one line for each reason, which names its curves. */
#ifndef CCSIM_EXPERIMENTS_TABLE_FOOTNOTES_H
#define CCSIM_EXPERIMENTS_TABLE_FOOTNOTES_H

#include "sim/core/base/memory.h"
#include "sim/experiments/analysis/mark.h"

struct footnote_words {
    char **items;
    size_t count, capacity;
};

struct footnote {
    const struct mark *mark; /* of the first point */
    enum mark_kind kind;
    struct text reason; /* the words that all its points share */
    struct footnote_words curves, abort_reasons;
    bool has_partial, has_whole; /* at some point, it holds only in some replications, or in all */
};

struct footnotes {
    struct footnote *items;
    size_t count, capacity;
};

/* The mark must outlive the footnotes. */
void footnotes_put(struct footnotes *footnotes, const char *curve, const struct mark *mark);
/* Adds the lines to `out`, and frees the footnotes. */
void footnotes_end(struct footnotes *footnotes, struct text *out);

#endif
