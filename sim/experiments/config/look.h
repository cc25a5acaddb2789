/* look.h - the plain name and the colour of each algorithm, and the colour of each cause of time, for the figures
 * and the web page.
 *
 * Algorithms that are often compared have different colours. No colour is red, which marks a broken rule. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_LOOK_H
#define CCSIM_EXPERIMENTS_CONFIG_LOOK_H

#include <stddef.h>

struct cc_ops;

/* The colours, in the order in which a figure gives them to curves that are not algorithms. Blue and amber come last,
 * because readers take them for locking and optimistic control. */
enum look_hue {
    LOOK_INK,
    LOOK_GREEN,
    LOOK_PINK,
    LOOK_SKY,
    LOOK_VIOLET,
    LOOK_BROWN,
    LOOK_OLIVE,
    LOOK_GREY,
    LOOK_BLUE,
    LOOK_AMBER,
    LOOK_HUES
};

/* The shades of one colour, each written as #rrggbb. */
struct look_colour {
    const char *light, *text; /* for lines and for text on a light background */
    const char *dark;         /* for both lines and text on a dark background */
};
extern const struct look_colour look_colours[LOOK_HUES];
/* The shade for bars and areas. */
const char *look_fill(enum look_hue hue);

struct look {
    const char *title; /* the name that a figure shows, such as "Optimistic" */
    enum look_hue hue;
};

/* An algorithm without an entry in look.c gets the name and the colour of its family or engine. */
struct look look_of(const struct cc_ops *algorithm);
/* Of two algorithms with the same colour, the algorithm with the lower rank keeps it. */
size_t look_rank(const struct cc_ops *algorithm);

/* The settings with which an application chooses locking or optimistic control. Their curves get those colours. */
struct look_setting {
    const char *column, *value;
    enum look_hue hue;
};
extern const struct look_setting look_settings[]; /* ends with {0} */

/* The colour of a cause of time, such as the metric time_useful_ms. Returns LOOK_HUES for any other metric. */
enum look_hue look_of_cause(const char *metric);

#endif
