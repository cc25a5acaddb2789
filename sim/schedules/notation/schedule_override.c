#include "sim/schedules/notation/schedule_override.h"

#include <string.h>

#include "sim/schedules/notation/schedule_parser.h"

/* A line or an argument, with `at` on its first word. */
static struct schedule_parser first_word(const char *at, const char *end) {
    return (struct schedule_parser){.at = schedule_after_ordinal(schedule_after_blanks(at, end), end), .end = end};
}

static bool skip_keyword(struct schedule_parser *line, const char *keyword) {
    const char *end = line->at + schedule_name_length(line);
    bool found = schedule_word_is(line->at, end, keyword);
    if (found) {
        line->at = schedule_after_blanks(end, line->end);
    }
    return found;
}

/* Whether the line defines the same predicate as the argument of --pred. */
static bool defines_predicate(struct schedule_parser line, const char *argument) {
    struct schedule_parser given = first_word(argument, argument + strlen(argument));
    (void)skip_keyword(&line, "pred");
    size_t length = schedule_name_length(&line);
    const char *colon = schedule_after_blanks(line.at + length, line.end);
    if (length != schedule_name_length(&given) || memcmp(line.at, given.at, length) != 0 || *colon != ':') {
        return false;
    }
    line.at = schedule_after_blanks(colon + 1, line.end);
    return skip_keyword(&line, "v") || skip_keyword(&line, "id") || skip_keyword(&line, "true");
}

static bool is_overridden(struct schedule_parser line, const struct schedule_header *header) {
    for (size_t i = 0; i < header->predicate_count; i++) {
        if (defines_predicate(line, header->predicates[i])) {
            return true;
        }
    }
    return header->init_count > 0 && skip_keyword(&line, "init");
}

static void add_header(const struct schedule_header *header, struct text *out) {
    if (header->init_count > 0) {
        text_add(out, "init");
        for (size_t i = 0; i < header->init_count; i++) {
            text_add(out, " %.*s", (int)strcspn(header->inits[i], "#"), header->inits[i]);
        }
        text_add(out, "\n");
    }

    for (size_t i = 0; i < header->predicate_count; i++) {
        text_add(out, "pred %s\n", header->predicates[i]);
    }
}

void schedule_override_text(const struct schedule_book *book, const struct schedule_header *header, struct text *out) {
    bool has_header = false;
    const char *at = book->texts[0];
    for (uint32_t line_number = 1; *at != '\0'; line_number++) {
        size_t length = strcspn(at, "\n");
        struct schedule_parser line = first_word(at, at + strcspn(at, "#\r\n"));
        bool overridden = is_overridden(line, header);

        /* The new header goes before the first content. It also replaces each overridden line below the first
         * schedule: such a line separates two schedules, which must not merge. */
        bool is_replaced = overridden && line_number > book->schedules[0].line;
        bool is_first_content = !has_header && line.at < line.end;
        if (is_first_content || is_replaced) {
            add_header(header, out);
            has_header = true;
        }

        if (at[length] == '\n') {
            length++;
        }
        if (!overridden) {
            text_add_bytes(out, at, length);
        }
        at += length;
    }
}
