/* subtitle.h - the line under a figure's title: the premises, and the changed settings that nothing else states. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_SUBTITLE_H
#define CCSIM_EXPERIMENTS_FIGURE_SUBTITLE_H

#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/figure/changes.h"

struct subtitle_source {
    const struct analysis *analysis;
    const struct changes *changes;
    const struct figure *figure; /* with its filled finding */
    const struct cells *drawn;   /* the rows of the summary that the figure draws */
    struct canvas canvas;
    bool has_key; /* a key tells measured points from simulated lines */
};

/* Adds a line such as `Bank transfers, simulated: 100 rows, 4 CPUs. Changed: order=by_id. Only: theta=0`. */
void subtitle_add(const struct subtitle_source *source, struct text *out);

#endif
