#include "sim/core/exec/run_watch.h"

#include <string.h>

void run_watch_drop(struct run_watches *watched, const char *name) {
    size_t kept = 0;
    for (size_t i = 0; i < watched->count; i++) {
        if (strcmp(watched->items[i].name, name) != 0) {
            watched->items[kept++] = watched->items[i];
        }
    }
    watched->count = kept;
}

void run_watch_mark_nulls(struct run_watches *watched, const char *name) {
    for (size_t i = 0; i < watched->count; i++) {
        if (strcmp(watched->items[i].name, name) == 0) {
            watched->items[i].has_nulls = true;
        }
    }
}
