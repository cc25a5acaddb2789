/* exercises_marks.h - `ccsim exercises --mark`. */
#ifndef CCSIM_CLI_EXERCISES_EXERCISES_MARKS_H
#define CCSIM_CLI_EXERCISES_EXERCISES_MARKS_H

#include <stddef.h>

#include "sim/system/release.h"

/* Prints the marks of each file. A file that cannot be read gives EXIT_CODE_USAGE, but the other files are still marked. */
enum exit_code exercises_mark(const char *sheet_path, const char *const *paths, size_t count, bool as_json);

#endif
