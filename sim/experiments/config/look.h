/* look.h - the name and the colour of each algorithm, and the colour of each cause of time, for the figures
 * and the web page.
 *
 * Algorithms that are often compared have different colours. No colour is red, which marks a broken rule. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_LOOK_H
#define CCSIM_EXPERIMENTS_CONFIG_LOOK_H

#include <stddef.h>

struct cc_ops;
struct text;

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

/* Adds the algorithm's entry in a legend: "Locking (2pl)", or only "Wait-die" if the title spells the name. */
void look_add_legend(const struct cc_ops *algorithm, struct text *out);
/* The length of the longest title at the start of a list of names, or 0. A title can have several words. */
size_t look_title_length(const char *list);
/* If the word is a title, such as `optimistic`, adds "; did you mean occ?" and returns true. */
[[nodiscard]] bool look_suggest(const char *word, struct text *out);

/* The settings with which an application chooses locking or optimistic control. Their curves get those colours. */
struct look_setting {
    const char *column, *value;
    enum look_hue hue;
};
extern const struct look_setting look_settings[]; /* ends with {0} */

/* The colour of a cause of time, such as the metric time_useful_ms. Returns LOOK_HUES for any other metric. */
enum look_hue look_of_cause(const char *metric);

#endif
