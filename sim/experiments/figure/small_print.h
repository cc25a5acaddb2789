/* small_print.h - chooses the sentences that ccsim prints under a figure. They take at most two lines.
 *
 * A figure is read at a glance, and the table and the report have every caveat in full. So the sentences come in the order
 * of their importance, and those without room are left out. Only three are never left out, even if they need a further
 * line: the first warning, the name of a server, and the points to which a drawn prediction was fitted. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_SMALL_PRINT_H
#define CCSIM_EXPERIMENTS_FIGURE_SMALL_PRINT_H

#include "sim/system/picture/canvas.h"

enum { SMALL_PRINT_LINES = 2 };
constexpr double SMALL_PRINT_FONT = 0.75; /* relative to the font of the canvas */

/* In the order of the print. */
enum small_print_part {
    SMALL_PRINT_SERVER,
    SMALL_PRINT_WARNINGS,
    SMALL_PRINT_METHOD, /* of a measurement */
    SMALL_PRINT_FIT,
    SMALL_PRINT_EXPLANATION, /* how to read the symbols */
    SMALL_PRINT_PARTS
};

struct small_print_request {
    const char *parts[SMALL_PRINT_PARTS]; /* each has whole sentences, or is NULL */
    int explanation_lines; /* the explanation is added only while the print has at most this many lines */
};

struct small_print {
    struct text words; /* one paragraph. The caller frees it */
    int lines;
    double font;
};

struct small_print small_print_choose(const struct canvas *canvas, const struct small_print_request *request);
/* Returns the number of lines that the words take in the smallest font. */
int small_print_count_lines(const struct canvas *canvas, const char *words);

#endif
