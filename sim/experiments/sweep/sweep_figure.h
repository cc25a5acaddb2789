/* sweep_figure.h - what the files that turn [figure NAME] sections into figures share. The axes of the sweep must be
 * made. */
#ifndef CCSIM_EXPERIMENTS_SWEEP_SWEEP_FIGURE_H
#define CCSIM_EXPERIMENTS_SWEEP_SWEEP_FIGURE_H

#include "sim/experiments/config/figure_x.h"
#include "sim/experiments/sweep/sweep.h"

/* --- sweep_figure.c --- */

/* Returns the parsed keys of a section. Free the result with mem_free. */
struct figure_settings *sweep_figure_settings(const struct experiment *experiment, const char *section);
/* Sets a text of figure_settings to `otherwise` if it is empty. `otherwise` may be NULL. */
void sweep_figure_default(char *value, const char *otherwise);
/* Fills in the axes and the labels of a series or a distribution. */
void sweep_figure_source_defaults(struct figure_settings *settings);
/* Checks the section, and appends its figure to experiment->figures. */
struct figure *sweep_make_figure(struct experiment *experiment, const struct sweep_section *section,
                                 struct figure_settings *settings);
/* Applies a section to a figure whose data are fixed. A key that would change the data is a mistake. */
void sweep_restyle_figure(struct experiment *experiment, const char *section, struct figure *figure);

/* --- sweep_figure_axes.c --- */

/* The result has no values if the key is not an axis of the sweep. */
struct figure_x sweep_describe_x(const struct experiment *experiment, const char *key);
/* Returns the best x axis. If nothing varies, that is the algorithm. */
struct figure_x sweep_choose_x(const struct experiment *experiment);
/* Whether the key of the section names the load that --set removed when it switched between clients and a rate. */
bool sweep_names_lost_axis(const struct experiment *experiment, const char *section, const char *key);
/* Replaces an x that does not vary, and removes the keys that described a replaced x or y. */
void sweep_update_axes(struct experiment *experiment, const char *section);

/* --- sweep_standard_figure.c --- */

void sweep_make_standard_figures(struct experiment *experiment);

#endif
