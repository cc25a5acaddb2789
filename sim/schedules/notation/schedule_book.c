/* schedule_book.c - keeps the mistakes, warnings and texts of a book, and frees it. It calls no other file of this folder. */
#include <stdarg.h>
#include <string.h>

#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule_parser.h"

static void add_mistake(struct schedule_book *book, struct schedule_mistake mistake, const char *format,
                        va_list arguments) {
    if (book->mistake_count == SCHEDULE_MISTAKES_MAX) {
        return;
    }
    mistake.sentence = text_format_new(format, arguments);
    if (book->mistake_count == book->mistake_capacity) {
        book->mistakes = mem_vector_grow(book->mistakes, &book->mistake_capacity, sizeof *book->mistakes);
    }
    book->mistakes[book->mistake_count++] = mistake;
}

void schedule_mistake(struct schedule_book *book, const char *source, uint32_t line, uint32_t column,
                      const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    add_mistake(book, (struct schedule_mistake){.source = source, .line = line, .column = column}, format, arguments);
    va_end(arguments);
}

void schedule_mistake_at(struct schedule_parser *parser, const char *at, const char *format, ...) {
    struct schedule_mistake mistake = {
        .source = parser->source, .line = parser->line, .column = schedule_column_of(parser, at)};
    va_list arguments;
    va_start(arguments, format);
    add_mistake(parser->book, mistake, format, arguments);
    va_end(arguments);
}

void schedule_warn(struct schedule_parser *parser, enum schedule_warning kind, uint32_t line, uint32_t column,
                   const char *format, ...) {
    if (parser->warned[kind]) {
        return;
    }
    parser->warned[kind] = true;

    va_list arguments;
    va_start(arguments, format);
    struct schedule_mistake warning = {
        .source = parser->source, .line = line, .column = column, .sentence = text_format_new(format, arguments)};
    va_end(arguments);
    vector_push(&parser->book->warnings, warning);
}

char *schedule_keep(struct schedule_book *book, const char *text, size_t size) {
    char *copy = mem_new(size + 1, 1);
    memcpy(copy, text, size);
    if (book->text_count == book->text_capacity) {
        book->texts = mem_vector_grow(book->texts, &book->text_capacity, sizeof *book->texts);
    }
    book->texts[book->text_count++] = copy;
    return copy;
}

static void free_names(char **items, size_t count) {
    for (size_t i = 0; i < count; i++) {
        mem_free(items[i]);
    }
    mem_free(items);
}

void schedule_book_free(struct schedule_book *book) {
    for (size_t i = 0; i < book->count; i++) {
        struct schedule *schedule = &book->schedules[i];
        for (size_t k = 0; k < schedule->row_count; k++) {
            mem_free(schedule->rows[k].name);
        }
        for (size_t k = 0; k < schedule->predicate_count; k++) {
            mem_free(schedule->predicates[k].name);
        }
        free_names(schedule->savepoints, schedule->savepoint_count);
        mem_free(schedule->rows);
        mem_free(schedule->predicates);
        mem_free(schedule->txns);
        mem_free(schedule->row_list);
        mem_free(schedule->steps);
        mem_free(schedule->locks);
        vector_free(&schedule->values.formulas);
        vector_free(&schedule->values.prints);
        mem_free(schedule->timestamps);
    }

    for (size_t i = 0; i < book->mistake_count; i++) {
        mem_free(book->mistakes[i].sentence);
    }
    for (size_t i = 0; i < book->warnings.count; i++) {
        mem_free(book->warnings.items[i].sentence);
    }
    vector_free(&book->warnings);

    free_names(book->texts, book->text_count);
    mem_free(book->schedules);
    mem_free(book->mistakes);
    *book = (struct schedule_book){0};
}
