/* mix_scan.c - reads the tokens of a mix: symbols, names, numbers and table names. It reports the first error of an
 * entry, with its byte offset. */
#include "workloads/mix/mix.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/text/spelling.h"

enum { SUGGESTION_BYTES = 160 };
#define INTEGER_MAX INT64_C(1000000000000000)

bool mix_fail(struct mix_reader *reader, const char *at, const char *format, ...) {
    if (reader->failed) {
        return false;
    }

    va_list arguments;
    char sentence[512];
    va_start(arguments, format);
    vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);

    reader->failed = true;
    reader->has_errors = true;
    size_t offset = at != NULL ? (size_t)(at - reader->text) : WORKLOAD_WHOLE;
    reader->faults->add(reader->faults->context, reader->entry, offset, sentence);
    return false;
}

void mix_skip_blanks(struct mix_reader *reader) {
    while (*reader->at == ' ' || *reader->at == '\t') {
        reader->at++;
    }
}

bool mix_sees(struct mix_reader *reader, const char *sign) {
    mix_skip_blanks(reader);
    return strncmp(reader->at, sign, strlen(sign)) == 0;
}

bool mix_take(struct mix_reader *reader, const char *sign) {
    if (!mix_sees(reader, sign)) {
        return false;
    }
    reader->at += strlen(sign);
    return true;
}

bool mix_sees_word(struct mix_reader *reader, const char *word) {
    mix_skip_blanks(reader);
    size_t length = strlen(word);
    return mix_name_length(reader->at) == length && strncmp(reader->at, word, length) == 0;
}

bool mix_take_word(struct mix_reader *reader, const char *word) {
    if (!mix_sees_word(reader, word)) {
        return false;
    }
    reader->at += strlen(word);
    return true;
}

bool mix_expect(struct mix_reader *reader, const char *sign) {
    if (!mix_take(reader, sign)) {
        return mix_fail(reader, reader->at, "expected `%s`", sign);
    }
    return true;
}

bool mix_is_at_end(struct mix_reader *reader) {
    mix_skip_blanks(reader);
    return *reader->at == '\0';
}

bool mix_expect_end(struct mix_reader *reader) {
    if (!mix_is_at_end(reader)) {
        return mix_fail(reader, reader->at, "expected nothing more here");
    }
    return true;
}

size_t mix_name_length(const char *at) {
    size_t length = 0;
    if (isalpha((unsigned char)*at) || *at == '_') {
        while (isalnum((unsigned char)at[length]) || at[length] == '_') {
            length++;
        }
    }
    return length;
}

bool mix_read_name(struct mix_reader *reader, const char *what, char name[MIX_NAME_MAX + 1]) {
    mix_skip_blanks(reader);
    size_t length = mix_name_length(reader->at);
    if (length == 0) {
        return mix_fail(reader, reader->at, "expected %s", what);
    }
    if (length > MIX_NAME_MAX) {
        return mix_fail(reader, reader->at, "names have at most %d letters", MIX_NAME_MAX);
    }

    memcpy(name, reader->at, length);
    name[length] = '\0';
    reader->at += length;
    return true;
}

/* Returns the end of an integer such as -5, 1_000 or 10k. Returns NULL if none begins at `at`. */
static const char *integer_end(const char *at) {
    if (*at == '-') {
        at++;
    }
    if (!isdigit((unsigned char)*at)) {
        return NULL;
    }

    at += strspn(at, "0123456789_");
    if (*at == 'k' || *at == 'K' || *at == 'M') {
        at++;
    }

    bool continues = *at == '.' || mix_name_length(at) > 0;
    return continues ? NULL : at;
}

bool mix_read_integer(struct mix_reader *reader, const char *what, int64_t *value) {
    mix_skip_blanks(reader);
    const char *end = integer_end(reader->at);
    if (end == NULL) {
        return mix_fail(reader, reader->at, "expected %s", what);
    }

    SCOPED_TEXT(typed);
    text_add(&typed, "%.*s", (int)(end - reader->at), reader->at);
    char *standard = spelling_standard(text_string(&typed));
    bool is_integer = text_parse_integer(standard, value);
    mem_free(standard);
    if (!is_integer || *value > INTEGER_MAX || *value < -INTEGER_MAX) {
        return mix_fail(reader, reader->at, "numbers must be within -10^15 .. 10^15");
    }
    reader->at = end;
    return true;
}

bool mix_parse_option(struct mix_reader *reader, const char *at, const struct option *option, const char *text,
                      void *value) {
    SCOPED_TEXT(error);
    if (!option_parse(option, text, value, &error)) {
        return mix_fail(reader, at, "%s", text_string(&error));
    }
    return true;
}

bool mix_read_operator(struct mix_reader *reader, enum condition_operator *operator) {
    mix_skip_blanks(reader);
    size_t length = condition_read_sign(reader->at, strlen(reader->at), operator);
    if (length == 0) {
        return mix_fail(reader, reader->at, "expected one of = != < <= > >=");
    }
    reader->at += length;
    return true;
}

bool mix_read_until_bracket(struct mix_reader *reader, char *buffer, size_t size) {
    size_t length = 0, depth = 0;
    while (depth > 0 || reader->at[length] != ')') {
        switch (reader->at[length]) {
        case '\0': return mix_fail(reader, reader->at + length, "expected `)`");
        case '(': depth++; break;
        case ')': depth--; break;
        default: break;
        }
        length++;
    }

    snprintf(buffer, size, "%.*s", (int)length, reader->at);
    reader->at += length;
    return true;
}

int mix_find_table(const struct mix *mix, const char *name) {
    for (size_t i = 0; i < mix->tables.count; i++) {
        if (strcmp(mix->tables.items[i].name, name) == 0) {
            return (int)i;
        }
    }
    return -1;
}

bool mix_read_table_name(struct mix_reader *reader, int *table) {
    char name[MIX_NAME_MAX + 1], suggestion[SUGGESTION_BYTES];
    const char *names[MIX_TABLES_MAX];
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "a table", name)) {
        return false;
    }

    *table = mix_find_table(reader->mix, name);
    if (*table >= 0) {
        return true;
    }

    for (size_t i = 0; i < reader->mix->tables.count; i++) {
        names[i] = reader->mix->tables.items[i].name;
    }
    text_suggestion(suggestion, sizeof suggestion, name, names, reader->mix->tables.count);
    return mix_fail(reader, at, "unknown table `%s`%s", name, suggestion);
}
