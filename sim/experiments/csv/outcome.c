/* outcome.c - encodes an outcome as `ok|broken|refused LENGTH ... LENGTH:`, followed by the tables and the message. */
#include "sim/experiments/csv/outcome.h"

#include <stdlib.h>
#include <string.h>

/* Another version may have stored fewer or more tables. The message is always the last part of an outcome. */
enum { SECTIONS_MAX = 32 };

void outcome_add(const struct outcome *outcome, struct text *out) {
    text_add(out, "%s", outcome->refused ? "refused" : outcome->broken ? "broken" : "ok");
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
    bool found = (size_t)(end - *at) > length && memcmp(*at, word, length) == 0;
    *at += found ? length : 0;
    return found;
}

static bool take_length(const char **at, const char *end, size_t *length) {
    const char *digits = *at;
    *length = 0;
    while (*at < end && **at >= '0' && **at <= '9' && *at - digits < 18) {
        *length = *length * 10 + (size_t)(*(*at)++ - '0');
    }
    return *at > digits;
}

bool outcome_read(const char *bytes, size_t length, struct outcome *outcome) {
    const char *at = bytes, *end = bytes + length;
    *outcome = (struct outcome){0};
    outcome->refused = take_word(&at, end, "refused");
    outcome->broken = !outcome->refused && take_word(&at, end, "broken");
    if (!outcome->refused && !outcome->broken && !take_word(&at, end, "ok")) {
        return false;
    }
    size_t lengths[SECTIONS_MAX], count = 0;
    while (count < SECTIONS_MAX && take_word(&at, end, " ")) {
        if (!take_length(&at, end, &lengths[count++])) {
            return false;
        }
    }
    if (count == 0 || at == end || *at++ != ':') {
        return false;
    }
    for (size_t i = 0; i < OUTCOME_TABLES; i++) {
        outcome->tables[i].bytes = at;
    }
    for (size_t i = 0; i < count; i++) {
        if ((size_t)(end - at) < lengths[i]) {
            return false;
        }
        if (i + 1 == count) {
            outcome->sentence = (struct outcome_section){at, lengths[i]};
        } else if (i < OUTCOME_TABLES) {
            outcome->tables[i] = (struct outcome_section){at, lengths[i]};
        }
        at += lengths[i];
    }
    return at == end;
}
