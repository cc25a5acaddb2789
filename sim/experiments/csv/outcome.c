/* outcome.c - encodes an outcome as `ok|broken|refused LENGTH ... LENGTH:`, followed by the tables and the message. */
#include "sim/experiments/csv/outcome.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* Another version may have stored fewer or more tables. The message is always the last part of an outcome. */
enum { SECTIONS_MAX = 32 };

void outcome_add(const struct outcome *outcome, struct text *out) {
    if (outcome->refused) {
        text_add(out, "refused");
    } else if (outcome->broken) {
        text_add(out, "broken");
    } else {
        text_add(out, "ok");
    }

    for (int i = 0; i < OUTCOME_TABLES; i++) {
        text_add(out, " %zu", outcome->tables[i].length);
    }
    text_add(out, " %zu:", outcome->sentence.length);

    for (int i = 0; i < OUTCOME_TABLES; i++) {
        text_add_bytes(out, outcome->tables[i].bytes, outcome->tables[i].length);
    }
    text_add_bytes(out, outcome->sentence.bytes, outcome->sentence.length);
}

/* If the text at `*at` starts with `word`, skips the word and returns true. */
static bool take_word(const char **at, const char *end, const char *word) {
    size_t length = strlen(word);
    if ((size_t)(end - *at) <= length || memcmp(*at, word, length) != 0) {
        return false;
    }
    *at += length;
    return true;
}

static bool take_length(const char **at, const char *end, size_t *length) {
    enum { DIGITS_MAX = 18 };
    const char *digits = *at;
    size_t room = MIN((size_t)(end - digits), DIGITS_MAX);

    size_t count = 0;
    *length = 0;
    while (count < room && digits[count] >= '0' && digits[count] <= '9') {
        *length = *length * 10 + (size_t)(digits[count] - '0');
        count++;
    }
    *at += count;
    return count > 0;
}

/* Parses a status word, the lengths of the sections, a colon and the sections, as in `ok 3 2:abcde`. The last
 * section is the sentence, and the others are tables. Returns false if the text is malformed. */
bool outcome_read(const char *bytes, size_t length, struct outcome *outcome) {
    const char *at = bytes;
    const char *end = bytes + length;
    *outcome = (struct outcome){0};
    if (take_word(&at, end, "refused")) {
        outcome->refused = true;
    } else if (take_word(&at, end, "broken")) {
        outcome->broken = true;
    } else if (!take_word(&at, end, "ok")) {
        return false;
    }

    size_t lengths[SECTIONS_MAX];
    size_t count = 0;
    while (count < SECTIONS_MAX && take_word(&at, end, " ")) {
        if (!take_length(&at, end, &lengths[count])) {
            return false;
        }
        count++;
    }
    if (count == 0 || at == end || *at != ':') {
        return false;
    }
    at++;

    /* A table that the text lacks is empty, but its pointer is valid. */
    for (size_t i = 0; i < OUTCOME_TABLES; i++) {
        outcome->tables[i].bytes = at;
    }
    for (size_t i = 0; i < count; i++) {
        if ((size_t)(end - at) < lengths[i]) {
            return false;
        }
        bool is_last = i + 1 == count;
        if (is_last) {
            outcome->sentence = (struct outcome_section){at, lengths[i]};
        } else if (i < OUTCOME_TABLES) {
            outcome->tables[i] = (struct outcome_section){at, lengths[i]};
        }
        at += lengths[i];
    }
    return at == end;
}
