/* play_show.h - prints plays and a schedule file's comments in the form that the flags of `ccsim play` select. */
#ifndef CCSIM_CLI_PLAY_PLAY_SHOW_H
#define CCSIM_CLI_PLAY_PLAY_SHOW_H

#include "sim/schedules/player/player.h"
#include "sim/schedules/show/lesson.h"

struct play_show {
    bool json, dot, locks, sql, events;
    bool step; /* wait for a key before each event */
    bool quit; /* the user pressed q */
};

static inline bool play_show_is_text(const struct play_show *show) { return !show->json && !show->dot && !show->quit; }
/* The PLAY_RECORD bits that the output needs. */
unsigned play_show_records(const struct play_show *show);
void play_show(struct play_show *show, const struct schedule_book *book, const struct play *play);
/* Prints and clears the text, then waits for a key if --step is on. Sets `quit` if the user quits. */
void play_show_chunk(struct play_show *show, struct text *text);
/* Prints a comment between `before` and `after`, unless it is empty or the output is not text. */
void play_show_comment(const struct play_show *show, const char *before, const struct text *comment, const char *after);
/* Checks the `# expect` lines, and prints the problems on stderr. Returns the exit code for --expect. `only_expectations` means
 * that no play was printed before. */
int play_show_expectations(const struct play_show *show, const struct lesson *lesson, const char *source,
                           bool only_expectations);

#endif
