/* plot_figure.h - draws one figure of a results folder. The CSV files are read when the first figure needs them. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_PLOT_FIGURE_H
#define CCSIM_EXPERIMENTS_FIGURE_PLOT_FIGURE_H

#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/config/selection.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/figure/changes.h"
#include "sim/experiments/figure/plot.h"
#include "sim/experiments/results/manifest.h"

struct plot {
    const struct plot_request *request;
    struct analysis analysis;           /* its experiment has the request's --set */
    VECTOR(struct experiment *) loaded; /* owns that experiment and its earlier forms, into which figures may point */
    struct changes changes;
    size_t first_own_set;                 /* the sets from this number on come from `ccsim plot` */
    VECTOR(struct experiment_flag) flags; /* how the user typed the sets that come from flags such as --y */
    struct csv data[FIGURE_SOURCES];      /* except for the summary, which the analysis has */
    struct selection selection;           /* the rows of the figure that is being drawn */
    bool is_unreadable;                   /* a CSV file could not be read, or --only does not fit it */
};

/* The figure's labels may be NULL. Returns the codes of plot_draw. */
enum exit_code plot_draw_figure(struct plot *plot, struct figure figure);

/* Adds the command that repeats the request. */
void plot_add_command(const struct plot_request *request, struct text *out);

/* Whether --set gave this key of the figure. */
bool plot_has_set(const struct plot *plot, const struct figure *figure, const char *key);
/* Returns the header and the selected rows, or no rows at all if none is selected. Free `cells` with mem_free. */
struct cells plot_selected_rows(const struct plot *plot, const struct cells *all);

/* ---- plot_script.c ---- */

/* Returns false after a message. */
bool plot_script_make(const struct plot *plot, const struct figure *figure, struct cells data, struct text *script);
/* Warns that the figure is drawn without one of its keys, such as its note. There is no warning after the user has
 * changed the experiment, because the config is then not at fault. */
void plot_warn_left_out(const struct plot *plot, const struct figure *figure, const char *key,
                        const struct text *reason);

#endif
