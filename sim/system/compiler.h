/* compiler.h - compiles a C file with the user's compiler, and loads it into this process.
 *
 * The compiler is $CC, or else cc. Its messages go to standard error. No temporary file stays behind. */
#ifndef CCSIM_SYSTEM_COMPILER_H
#define CCSIM_SYSTEM_COMPILER_H

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

struct compiled {
    void *library;          /* for dlsym; it stays loaded */
    VECTOR(char *) headers; /* the included files, except those of the system */
};

/* `include` is a folder of headers. On failure, returns false and adds the cause to `error`. */
bool compiler_load(const char *source, const char *include, struct compiled *compiled, struct text *error);
void compiled_free(struct compiled *compiled);

#endif
