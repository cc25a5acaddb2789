/* ini_stream.c - replaces libinih for sim/experiments/config/ini.c. That file handles comments, sections and values itself, so it
 * needs only the keys and the continuation lines. */
#include <ini.h>
#include <string.h>

#include "sim/core/base/text/text.h"

int ini_parse_stream(ini_reader reader, void *stream, ini_handler handler, void *user) {
    char line[INI_MAX_LINE];
    bool has_key = false;
    while (reader(line, sizeof line, stream) != NULL) {
        char *text = text_trim(line);
        char *separator = strpbrk(text, "=:");
        if (*text == '\0') {
            continue;
        }

        bool is_indented = text > line;
        if (is_indented && has_key) {
            handler(user, "", "", text);
        } else if (*text == '[') {
            has_key = false;
        } else if (separator != NULL) {
            *separator = '\0';
            has_key = *text != '\0';
            handler(user, "", text_trim(text), separator + 1);
        }
    }
    return 0;
}
