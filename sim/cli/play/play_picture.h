/* play_picture.h - the picture of `ccsim play`: its flags and its files. sim/diagrams has its content. */
#ifndef CCSIM_CLI_PLAY_PLAY_PICTURE_H
#define CCSIM_CLI_PLAY_PLAY_PICTURE_H

#include "sim/cli/play/play_request.h"

struct sql_play;

#define PLAY_PICTURE_FOLDER "results/play"

/* Completes request->style. A flag that excludes a picture is a usage error. */
void play_picture_check_flags(struct play_request *request);
/* Call play_picture_check_flags first. */
static inline bool play_picture_is_wanted(const struct play_request *request) { return request->style.formats != 0; }

/* Both draw the plays side by side, and print the names of the files. They return false after a message. `number` counts
 * the schedules of a file from 0. */
bool play_picture_of_schedule(const struct play_request *request, const struct play *plays, size_t count,
                              size_t number);
bool play_picture_of_sql(const struct play_request *request, const struct sql_play *const *plays, size_t count);

#endif
