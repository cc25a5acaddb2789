/* runner_history.h - the file of --history. It gets its name only when it is complete. A pipe or a device is written
 * directly. */
#ifndef CCSIM_EXPERIMENTS_RUN_RUNNER_HISTORY_H
#define CCSIM_EXPERIMENTS_RUN_RUNNER_HISTORY_H

#include <stdio.h>

#include "sim/system/outfile.h"

struct runner_history {
    const char *path;
    FILE *stream;
    struct outfile file; /* not open for a pipe or a device */
};

/* Returns false with a message if the history would replace a file that is not a recorded history. */
bool runner_history_allows(const char *path, struct text *error);

/* These two run in a worker, and end it after a message if the file cannot be written. Without a `path` there is no
 * stream. The history of a run that is not complete is dropped. */
FILE *runner_history_open(struct runner_history *history, const char *path);
void runner_history_close(struct runner_history *history, bool is_complete);

/* Adds the text of the file's comment `# note:` to `out`, if there is one (runner_write_history_note). */
void runner_history_read_note(const struct text *file, struct text *out);

/* Deletes the unfinished history of a worker that was killed. */
void runner_history_sweep(const char *path);

#endif
