/* release.h - the version and the exit codes. */
#ifndef CCSIM_SYSTEM_RELEASE_H
#define CCSIM_SYSTEM_RELEASE_H

extern const char release_version[];

/* The program's exit codes (see `ccsim --help`). If several apply, the first of these wins: interrupted, incomplete,
 * broken, usage. */
enum exit_code {
    EXIT_CODE_DONE = 0,
    EXIT_CODE_BROKEN = 1,
    EXIT_CODE_USAGE = 2,
    EXIT_CODE_INCOMPLETE = 3,
    EXIT_CODE_INTERRUPTED = 130
};

#endif
