/* sql_failure.c - records the first mistake of a file, and offers a real server for what ccsim does not model
 * (sql_failure.h). Later mistakes are dropped, because most of them only follow from the first. */
#include "sim/sql/data/sql_failure.h"

#include <stdio.h>
#include <string.h>

enum { OFFER_BYTES_MAX = 240 }; /* a longer list of files would bury the message */

void sql_mistake_record(struct sql_mistake *mistake, enum sql_mistake_kind kind, struct sql_place place,
                        const char *format, va_list arguments) {
    if (mistake->found) {
        return;
    }

    char message[1024];
    vsnprintf(message, sizeof message, format, arguments);
    mistake->found = true;
    mistake->kind = kind;
    mistake->place = place;
    text_add(&mistake->message, "%s", message);
}

void sql_refuse_as(struct sql_mistake *mistake, enum sql_mistake_kind kind, struct sql_place place, const char *format,
                   ...) {
    va_list arguments;
    va_start(arguments, format);
    sql_mistake_record(mistake, kind, place, format, arguments);
    va_end(arguments);
}

void sql_mistake_add_offer(const struct sql_mistake *mistake, const char *command, const char *files,
                           struct text *out) {
    if (mistake->server == NULL || mistake->kind == SQL_MISTAKE_WRONG || mistake->kind == SQL_MISTAKE_FAILED) {
        return;
    }

    bool ends_with_question = out->length > 0 && out->bytes[out->length - 1] == '?';
    if (!ends_with_question) {
        text_add(out, ".");
    }
    const char *subject = mistake->kind == SQL_MISTAKE_UNREAD ? "If the SQL is valid, a real server" : "A real server";
    if (strlen(files) > OFFER_BYTES_MAX) {
        text_add(out, " %s can run it: add --on %s", subject, mistake->server);
    } else {
        text_add(out, " %s can run it: ccsim %s %s --on %s", subject, command, files, mistake->server);
    }
}
