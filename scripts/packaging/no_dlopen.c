/* no_dlopen.c - the linker puts these functions in the place of dlopen and dlerror in the static program. A shared
 * library would bring a second C library into the process, so that program has no drivers for --on. */
#include <stddef.h>

void *__wrap_dlopen(const char *file, int flags);
const char *__wrap_dlerror(void);

void *__wrap_dlopen(const char *file, int flags) {
    (void)file, (void)flags;
    return NULL;
}

const char *__wrap_dlerror(void) {
    return "this static ccsim has no drivers for databases. Install the Debian or conda package, or build from source";
}
