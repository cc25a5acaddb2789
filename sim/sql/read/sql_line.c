/* sql_line.c - finds the ends of lines. */
#include <string.h>

#include "sim/sql/read/sql_reader.h"

const char *sql_line_end(const char *at, const char *end) {
    const char *found = memchr(at, '\n', (size_t)(end - at));
    return found != NULL ? found : end;
}

const char *sql_next_line(const char *at, const char *end) {
    const char *stop = sql_line_end(at, end);
    return stop < end ? stop + 1 : end;
}

const char *sql_line_behind_copy(const char *at, const char *end) {
    for (const char *line = sql_next_line(at, end); line < end; line = sql_next_line(line, end)) {
        ptrdiff_t length = sql_line_end(line, end) - line;
        bool has_two_bytes = length == 2 || (length == 3 && line[2] == '\r');
        if (has_two_bytes && memcmp(line, "\\.", 2) == 0) {
            return line;
        }
    }
    return NULL;
}
