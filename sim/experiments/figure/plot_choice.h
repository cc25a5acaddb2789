/* plot_choice.h - turns flags of `ccsim plot`, such as --y and --kind, into one figure.
 *
 * The flags become keys of one of the folder's figures, the base. If they give it another y, the result is a new figure
 * with its own title and files. Otherwise they only restyle the base. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_PLOT_CHOICE_H
#define CCSIM_EXPERIMENTS_FIGURE_PLOT_CHOICE_H

#include "sim/experiments/figure/plot_figure.h"

struct figures {
    struct figure *items; /* their strings belong to the manifest and the experiment */
    size_t count, capacity;
};

/* Returns NULL if no figure has the name. */
struct figure *figures_find(const struct figures *figures, const char *name);

/* `figures` must not be empty. */
const struct figure *plot_choice_base(const struct plot_request *request, const struct figures *figures);

/* Adds the request's keys to plot->changes, with the axes that its --kind needs. Returns false with a message if there
 * are no such axes. */
bool plot_choice_set_keys(struct plot *plot, const struct figure *base, struct text *errors);
/* Adds the key `log` for --logx and --logy. */
void plot_choice_set_scales(struct plot *plot, const struct figure *figure);

/* Returns false with a message if the changed figure would say nothing. */
bool plot_choice_check(const struct plot_request *request, const struct figure *figure, struct text *errors);

/* Gives a figure with a new y its title and its name, which `name` then holds. `figures` are the unchanged figures. */
void plot_choice_rename(struct plot *plot, const struct figures *figures, struct figure *figure, struct text *name);

#endif
