/* explore_story.h - tells the example of a finding in SQL briefly: the statements up to the fault, and its reason. */
#ifndef CCSIM_EXPLORE_SHOW_EXPLORE_STORY_H
#define CCSIM_EXPLORE_SHOW_EXPLORE_STORY_H

#include "sim/explore/search/explore.h"

/* The texts are safe for a terminal, and each may be empty. */
struct explore_story {
    struct text steps; /* a line for each statement */
    struct text why;   /* the reason for the fault, in sentences. A deadlock has a line for each wait */
    bool loses_update, is_syntax_error;
};

/* Plays the example under the algorithm and the options of `input`. */
void explore_story_tell(struct explore_story *story, const struct explore_input *input,
                        const struct explore_finding *finding, size_t width);
void explore_story_free(struct explore_story *story);

#endif
