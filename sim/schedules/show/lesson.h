/* lesson.h - what the comments of a schedule file contain: a question, an explanation and `# expect` lines
 * (docs/reference/schedules.md). */
#ifndef CCSIM_SCHEDULES_SHOW_LESSON_H
#define CCSIM_SCHEDULES_SHOW_LESSON_H

#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule.h"

struct lesson_expectation {
    uint32_t line;
    size_t schedule; /* the schedule above the line, or the first one */
    char *words;     /* "2pl victim=oldest: 4 waits for T1; final x=1" */
};

/* The texts of a schedule file's comments. In each text, a paragraph is one long line. */
struct lesson {
    const struct schedule_book *book;
    struct text question;    /* in a lesson, it includes the situation and the choices */
    struct text explanation; /* in a lesson, it includes the answer */
    struct text algorithms;  /* a lesson's list of algorithms */
    uint32_t algorithms_line;
    struct text *remarks; /* for each schedule: the comment above it */
    VECTOR(struct lesson_expectation) expectations;
};

/* The book must come from one text, have no mistakes, and outlive the lesson. */
void lesson_read(struct lesson *lesson, const struct schedule_book *book);
void lesson_free(struct lesson *lesson);

struct lesson_score {
    size_t held, failed; /* the numbers of expected facts that were true and false */
    size_t unusable;     /* the number of `# expect` lines that could not be checked */
};
/* Plays each expectation with the algorithm and options that it names. Adds a line to `problems` for each failed fact
 * and each unusable line. */
struct lesson_score lesson_check(const struct lesson *lesson, const char *source, struct text *problems);

#endif
