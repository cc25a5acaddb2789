/* schedule_foreign.c - shortens the mistakes of a text that is no schedule, and names its format if it is known. */
#include "sim/schedules/notation/schedule_parser.h"

#include <string.h>

enum { MISTAKES_SHOWN = 3, MISTAKES_HIDDEN_MIN = 3, MISTAKES_PER_STEP = 3 };

/* A text has the format if it contains both marks. The first match counts. */
static const struct {
    const char *mark, *also, *name;
} formats[] = {
    {":invoke", "", "a history of Elle or Jepsen (EDN)"},
    {":type", ":value", "a history of Elle or Jepsen (EDN)"},
    {":process", ":value", "a history of Elle or Jepsen (EDN)"},
    {"\"type\"", "\"invoke\"", "a history of Elle or Jepsen (JSON)"},
    {"\"process\"", "\"value\"", "a history of Elle or Jepsen (JSON)"},
    {"\"ok\"", "\"append\"", "a history of Elle or Jepsen (JSON)"},
    {"\"variable\"", "", "a history of dbcop (JSON)"},
    {"\"n_variable\"", "", "a history of dbcop (JSON)"},
};

/* Whether the line begins with a transaction of dbcop, such as [x:=1 y==2]. */
static bool is_dbcop_line(const char *at, const char *end) {
    if (at == end || *at != '[') {
        return false;
    }

    at++;
    while (at < end && (schedule_letter(*at) || schedule_digit(*at) || schedule_one_of(*at, "_ "))) {
        at++;
    }
    return end - at > 2 && schedule_one_of(*at, ":=") && at[1] == '=';
}

static uint32_t line_number_of(const char *text, const char *place) {
    uint32_t number = 1;
    for (const char *at = text; at < place; at++) {
        if (*at == '\n') {
            number++;
        }
    }
    return number;
}

/* Returns the name of the text's format, or NULL. Sets *number to the first line that shows it. */
static const char *format_of(const char *text, uint32_t *line_number) {
    /* Each of these formats is recognized by two strings that must both occur. */
    for (size_t i = 0; i < sizeof formats / sizeof formats[0]; i++) {
        const char *mark = strstr(text, formats[i].mark);
        if (mark != NULL && strstr(text, formats[i].also) != NULL) {
            *line_number = line_number_of(text, mark);
            return formats[i].name;
        }
    }

    bool is_first = true;
    struct schedule_line line = schedule_before_lines(text, strlen(text));
    while (schedule_next_line(&line)) {
        const char *at = schedule_after_blanks(line.start, line.end);
        *line_number = line.number;
        if (is_dbcop_line(at, line.end)) {
            return "a history in dbcop's text format";
        }
        /* JSON begins with a bracket, and has a key such as "name": somewhere. */
        if (is_first && schedule_begins_with(at, line.end, "{[") && strstr(at, "\":") != NULL) {
            return "JSON";
        }
        if (at < line.end) {
            is_first = false;
        }
    }
    return NULL;
}

static void keep_mistakes(struct schedule_book *book, size_t count) {
    while (book->mistake_count > count) {
        mem_free(book->mistakes[--book->mistake_count].sentence);
    }
}

/* A text with more mistakes than steps may be no schedule at all. Replaces its mistakes with the name of its format,
 * or keeps only the first few. */
void schedule_sum_up_foreign(struct schedule_book *book, const char *source, const char *text, size_t first_mistake,
                             size_t steps) {
    size_t count = book->mistake_count - first_mistake;
    if (count <= steps) {
        return;
    }

    uint32_t line = 1;
    const char *format = format_of(text, &line);
    if (format != NULL) {
        keep_mistakes(book, first_mistake);
        schedule_mistake(book, source, line, /*column=*/1, "this is %s, not a schedule", format);
    } else if (count >= MISTAKES_SHOWN + MISTAKES_HIDDEN_MIN && count > MISTAKES_PER_STEP * steps) {
        struct schedule_mistake next = book->mistakes[first_mistake + MISTAKES_SHOWN];
        keep_mistakes(book, first_mistake + MISTAKES_SHOWN);
        schedule_mistake(book, next.source, next.line, next.column,
                         "further mistakes are not shown, because most of this text is not a schedule. A schedule "
                         "looks like r1(x) w2(x) c1 c2");
    }
}
