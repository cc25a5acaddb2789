/* live_play.h - plays the steps of a file on a real server. */
#ifndef CCSIM_LIVE_PLAY_LIVE_PLAY_H
#define CCSIM_LIVE_PLAY_LIVE_PLAY_H

#include "sim/live/target/live_target.h"

struct cc_ops;

/* Prints the steps as the server ran them, and marks what the algorithm predicts otherwise. Returns the exit code. */
int live_play(const struct live_target *target, const struct cc_ops *algorithm, const void *options, const char *source,
              const struct text *input);

#endif
