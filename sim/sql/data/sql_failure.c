/* sql_failure.c - records the first mistake of a file, and offers a real server for what ccsim does not model
 * (sql_failure.h). Later mistakes are dropped, because most of them only follow from the first. */
#include "sim/sql/data/sql_failure.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void sql_refuse(struct sql_mistake *mistake, struct sql_place place, const char *format, ...) {
    if (mistake->found) {
        return;
    }
    char message[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    mistake->found = true;
    mistake->place = place;
    text_add(&mistake->message, "%s", message);
}

static const char offer[] = ". A real server can run it";

void sql_mistake_add_offer(const struct sql_mistake *mistake, const char *command, const char *files,
                           struct text *out) {
    static const char *const things[] = {"statement uses", "function",  "procedur", "trigger",  "rules",
                                         "view",           "partition", "array",    "operator", "DO block"};
    const char *message = text_string(&mistake->message);
    for (size_t i = 0; mistake->server != NULL && i < sizeof things / sizeof *things; i++) {
        if (strstr(message, things[i]) != NULL && strstr(message, "not model") != NULL) {
            text_add(out, "%s: ccsim %s %s --on %s", offer, command, files, mistake->server);
            return;
        }
    }
}

int sql_mistake_reason_length(const char *lines) {
    size_t length = strcspn(lines, "\n");
    const char *found = strstr(lines, offer);
    if (found != NULL && found < lines + length) {
        return (int)(found - lines);
    }
    return (int)length;
}
