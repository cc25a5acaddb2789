/* played.h - tests the rows, the notes or the refusal of short plays of SQL. */
#ifndef CCSIM_TESTS_SUPPORT_PLAYED_H
#define CCSIM_TESTS_SUPPORT_PLAYED_H

#include <stddef.h>

struct played_answer {
    const char *algorithm, *sql;
    const char
        *expected; /* a part of "LINE: refusal", or of "rows: <1><2> notes: [..]" with the last statement's rows */
};

/* Plays each case below the set-up `tables`. */
void played_check(const char *tables, const struct played_answer *cases, size_t count);

#endif
