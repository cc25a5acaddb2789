/* schedule.c - parses a text into the schedules of a book; see schedule.h. schedule_lines.c decides what each line is,
 * schedule_header.c reads a header line, and schedule_sequence.c reads the steps. */
#include "sim/schedules/notation/schedule.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/schedules/notation/schedule_parser.h"

/* Reads --init and --pred. They override the header lines of the text. */
static void read_arguments(struct schedule_parser *parser, const struct schedule_header *header) {
    const char *source = parser->source;
    parser->line = 1;

    for (size_t i = 0; i < header->init_count; i++) {
        parser->source = "--init";
        parser->line_start = parser->at = header->inits[i];
        parser->end = parser->at + strlen(parser->at);
        schedule_init_line(parser, /*add=*/true);
    }

    for (size_t i = 0; i < header->predicate_count; i++) {
        parser->source = "--pred";
        parser->line_start = parser->at = header->predicates[i];
        parser->end = parser->at + strlen(parser->at);
        schedule_predicate_line(parser);
    }

    parser->has_init_argument = header->init_count > 0;
    parser->pred_argument_count = parser->declared.count;
    parser->source = source;
}

static void read_text(struct schedule_parser *parser, const char *text, size_t size,
                      const struct schedule_header *header) {
    parser->site_names[parser->site_count++] = "A"; /* the default site */
    char *copy = schedule_keep(parser->book, text, size);
    if (header != NULL) {
        parser->is_judged = header->is_judged;
        read_arguments(parser, header);
    }

    schedule_read_lines(parser, copy, size);
    schedule_close(parser);
    bool has_unused_timestamps = parser->unused_ts_line != 0;
    if (has_unused_timestamps && parser->book->count > 0) {
        schedule_mistake(parser->book, parser->source, parser->unused_ts_line, /*column=*/1,
                         "no schedule follows these timestamps. Put them above their schedule");
    }

    names_free(&parser->tree_names);
    vector_free(&parser->parents);
    names_free(&parser->stamped);
    vector_free(&parser->timestamps);
    names_free(&parser->setting_names);
    names_free(&parser->earlier_txns);
    vector_free(&parser->unended);
    vector_free(&parser->inits);
    vector_free(&parser->ids);
    vector_free(&parser->places);
    vector_free(&parser->homes);
    vector_free(&parser->declared);
}

/* Parses the text on trial, and returns whether no line has a second step. */
static bool has_one_step_per_line(struct schedule_parser parser, const char *text, size_t size) {
    struct schedule_book scratch = {0};
    parser.book = &scratch;
    parser.joins_lines = true;
    read_text(&parser, text, size, NULL);
    schedule_book_free(&scratch);
    return !parser.has_line_of_several_steps;
}

/* The parser skips a zero byte in a comment. The reader of expectations would take it for the end of the text. */
static void refuse_zero_byte(struct schedule_book *book, const char *source, const char *text, size_t size) {
    uint32_t line = 1;
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '\0') {
            schedule_mistake(book, source, line, /*column=*/1, "this is not a text file: the line has the byte 0x00");
            return;
        }
        if (text[i] == '\n') {
            line++;
        }
    }
}

void schedule_parse(struct schedule_book *book, const char *source, const char *text, size_t size,
                    const struct schedule_header *header) {
    const char *problem = encoding_problem(text, size);
    if (problem != NULL) {
        schedule_mistake(book, source, /*line=*/1, /*column=*/1, "%s", problem);
        return;
    }

    struct schedule_parser parser = {.book = book, .source = source};
    bool wants_long_names = header != NULL && header->has_long_names;
    parser.has_lock_words = wants_long_names || schedule_has_lock_words(text, size);
    parser.joins_lines = has_one_step_per_line(parser, text, size);

    size_t schedules_before = book->count;
    size_t mistakes_before = book->mistake_count;
    size_t texts_before = book->text_count;
    read_text(&parser, text, size, header);
    if (book->mistake_count == mistakes_before) {
        refuse_zero_byte(book, source, text, size);
    }
    if (book->count == schedules_before && book->mistake_count == mistakes_before) {
        schedule_mistake(book, source, /*line=*/1, /*column=*/1, "there is no schedule here");
    }

    size_t steps = 0;
    for (size_t i = schedules_before; i < book->count; i++) {
        steps += book->schedules[i].step_count;
    }
    const char *kept_text = book->texts[texts_before]; /* the copy that read_text has made first */
    schedule_sum_up_foreign(book, source, kept_text, mistakes_before, steps);
}
