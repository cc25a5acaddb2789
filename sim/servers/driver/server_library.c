#include "sim/servers/driver/server_library.h"

#include <dlfcn.h>
#include <string.h>

#include "sim/system/platform.h"

bool server_library_load(const struct server_library *library, struct text *error) {
    bool is_driver_left_out = library->names == NULL;
    if (is_driver_left_out) {
        text_add(error,
                 "this ccsim was built without the driver for %s. Run `" PLATFORM_INSTALL " %s', and build again",
                 library->file, library->header_package);
        return false;
    }

    void *handle = dlopen(library->file, RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) {
        const char *reason = dlerror();
        text_add(error, "%s", reason);
        bool blames_library_file = strstr(reason, library->file) != NULL;
        if (blames_library_file) {
            text_add(error, ". Install it: " PLATFORM_INSTALL " %s", library->package);
        }
        return false;
    }

    /* The driver's struct has one function pointer for each name, in the same order. */
    char *pointers = library->pointers;
    for (size_t i = 0; library->names[i] != NULL; i++) {
        const char *name = library->names[i];
        void *function = dlsym(handle, name);
        if (function == NULL) {
            text_add(error, "%s is too old: it lacks %s", library->file, name);
            return false;
        }
        memcpy(pointers + i * sizeof function, &function, sizeof function);
    }
    return true;
}
