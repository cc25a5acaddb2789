/* release.h - the version and the exit codes. */
#ifndef CCSIM_SYSTEM_RELEASE_H
#define CCSIM_SYSTEM_RELEASE_H

#include "sim/core/base/text/text.h"

extern const char release_version[];

/* Adds the words for a program with another source, such as "version 3.1.0". `version` is "" if it is unknown. */
void release_add_other(const char *version, struct text *out);

/* The program's exit codes (see `ccsim --help`). If several apply, the first of these wins: interrupted, incomplete,
 * broken, usage. */
enum [[nodiscard]] exit_code {
    EXIT_CODE_DONE = 0,
    EXIT_CODE_BROKEN = 1,
    EXIT_CODE_USAGE = 2,
    EXIT_CODE_INCOMPLETE = 3,
    EXIT_CODE_INTERRUPTED = 130
};

#endif
