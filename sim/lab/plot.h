/* plot.h - draws the figures of a results folder with gnuplot.
 *
 * manifest.json describes the figures, and the CSV files hold the numbers. Each figure's script is saved beside it.
 * The script selects columns by name, and users can edit it and run it again. */
#ifndef CCSIM_LAB_PLOT_H
#define CCSIM_LAB_PLOT_H

#include <stdio.h>

#include "sim/lab/lab.h"

extern const char *const plot_formats[]; /* NULL-terminated; the first is the default */

struct plot_request {
    const char *folder, *format;
    const char *const *sets; /* figure.NAME.KEY=VALUE */
    size_t set_count;
    FILE *list; /* receives the path of each picture; may be NULL */
};

/* Draws all figures. Messages go to stderr. LAB_USAGE if a setting is wrong or a
 * figure names a column that is not there; LAB_INCOMPLETE if a file cannot be read or written, or gnuplot fails. */
enum lab_exit plot_draw(const struct plot_request *request);
/* Draws the figures as the manifest describes them. */
enum lab_exit plot_folder(const char *folder, const char *format, FILE *list);

/* If runs are missing from the folder, prints the command that computes them and returns LAB_INCOMPLETE. */
enum lab_exit plot_completeness(const char *folder);

#endif
