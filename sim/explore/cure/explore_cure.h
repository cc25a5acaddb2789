/* explore_cure.h - tries the usual cures on transactions that are unsafe, and searches each result again.
 *
 * A *cure* is a changed text of the user's file, another default level, or both. Single cures come first. Pairs are
 * tried only if no single cure is safe. A cure that only adds to a safe one is left out. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_CURE_H
#define CCSIM_EXPLORE_CURE_EXPLORE_CURE_H

#include "sim/explore/cure/explore_speed.h"
#include "sim/explore/search/explore.h"

/* The caller's way to search a file, with its cores and its limit of time. Returns false if the file is refused, and
 * then leaves `answer` empty. It reports no mistake to the user. */
typedef bool explore_searcher(void *context, const struct explore_input *input, struct explore_request request,
                              struct explore_answer *answer);

/* A line that a cure removes or adds. */
struct explore_cure_line {
    uint32_t number; /* in the user's file. An added line has the number of the line that it replaces or precedes */
    bool is_added;
    char *text;
};
struct explore_cure_lines {
    struct explore_cure_line *items;
    size_t count, capacity;
};

struct explore_cure {
    struct text title;  /* "read train with FOR UPDATE" */
    struct text source; /* the whole changed file */
    const char *level;  /* the value of the algorithm's option `level`, or NULL if the cure keeps it */
    struct explore_cure_lines change;
    struct explore_answer answer; /* the search of an unsafe cure ends early */
    bool *is_new;                 /* for each finding: whether the user's file lacks it */
    struct explore_speed speed;   /* of a safe cure, after explore_cures_measure */
};

struct explore_cures {
    /* The safe cures, then those whose search is not complete, then the unsafe ones. In each group the least invasive
     * cure comes first. */
    VECTOR(struct explore_cure) list;
    /* The names of the sessions that leave a transaction open, as in "T1 and T2". Every cure adds their COMMIT. */
    struct text unfinished;
    struct explore_speed unchanged; /* of the user's file, after explore_cures_measure */
};

/* `base` is the answer for `input`, and `request` is that of its search. `is_sql` is false for the short notation, for
 * which only levels are tried. Free `cures` afterwards. */
void explore_cures_find(const struct explore_input *input, bool is_sql, struct explore_request request,
                        const struct explore_answer *base, explore_searcher *searcher, void *context,
                        struct explore_cures *cures);
/* Measures the user's SQL file and its safe cures, if there are any. */
void explore_cures_measure(const struct explore_input *input, const struct explore_costs *costs,
                           struct explore_cures *cures);
void explore_cures_free(struct explore_cures *cures);

#endif
