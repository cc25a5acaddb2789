/* canvas_text.c - measures and wraps the text of a picture. The drawing program or the SVG viewer shapes the letters. */
#include <math.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/terminal.h"
#include "sim/system/picture/canvas.h"

struct character {
    unsigned code;
    char bytes[5];
    size_t columns; /* 0 for a combining mark, 2 for a Chinese character */
};

static struct character character_read(const char **at) {
    const char *start = *at;
    struct character character = {.code = encoding_take_character(at)};
    memcpy(character.bytes, start, (size_t)(*at - start));
    character.columns = terminal_text_width(character.bytes);
    return character;
}

static bool is_in(const struct character *character, const char *set) { return strstr(set, character->bytes) != NULL; }

static bool is_between(unsigned code, unsigned first, unsigned last) { return code >= first && code <= last; }

/* The width in font sizes, close to that in DejaVu Sans. */
static double character_width(const struct character *character) {
    if (character->columns != 1) { /* a combining mark has no width, and a Chinese character is about square */
        return 0.51 * (double)character->columns;
    }

    if (is_in(character, " iljI.,:;'|")) {
        return 0.3;
    }
    if (is_in(character, "frt()[]-/!")) {
        return 0.39;
    }
    if (is_in(character, "mwMW%@=+<>")) {
        return 0.92;
    }

    if (is_between(character->code, 'A', 'Z')) {
        return 0.7;
    }
    if (is_between(character->code, 0xB80, 0xDFF)) { /* Tamil to Sinhala */
        return 0.95;
    }
    if (character->code >= 0x370) { /* Greek, and all later scripts */
        return 0.66;
    }
    return 0.61;
}

double canvas_text_width(const char *text, double font) {
    double widest = 0, width = 0;
    while (*text != '\0') {
        if (*text == '\n') {
            width = 0;
            text++;
            continue;
        }
        struct character character = character_read(&text);
        width += character_width(&character);
        widest = fmax(widest, width);
    }
    return widest * font;
}

/* The blocks from Devanagari to Malayalam have their vowel signs and their virama, which joins consonants, at the same
 * offsets. */
static bool are_one_syllable(unsigned left, unsigned right) {
    enum { DEVANAGARI_FIRST = 0x900, MALAYALAM_LAST = 0xD7F, BLOCK_SIZE = 0x80, VIRAMA = 0x4D };
    if (!is_between(right, DEVANAGARI_FIRST, MALAYALAM_LAST)) {
        return false;
    }

    unsigned offset = right % BLOCK_SIZE;
    bool is_sign = offset <= 3 || is_between(offset, 0x3A, 0x57);
    return is_sign || left % BLOCK_SIZE == VIRAMA;
}

/* Whether two characters must stay on one line. */
static bool are_joined(const struct character *left, const struct character *right) {
    enum { ZERO_WIDTH_JOINER = 0x200D };
    bool cannot_end_line = left->code == ZERO_WIDTH_JOINER || is_in(left, "(（「『《【“เแโใไ");
    bool cannot_begin_line = right->columns == 0 || is_in(right, ",.:;!?)，。、：；！？）」』》】”ーะาำ");
    return cannot_end_line || cannot_begin_line || are_one_syllable(left->code, right->code);
}

/* Returns the end of the first line. Lines end at a blank or beside a Chinese or Japanese character. A word is split
 * only if it is wider than the line. */
static const char *line_end(const char *start, double width) {
    const char *between_words = NULL; /* these two are the latest places for a break */
    const char *in_word = NULL;
    const char *at = start;
    struct character left = character_read(&at);
    double used = character_width(&left);

    while (*at != '\0' && *at != '\n') {
        const char *here = at;
        struct character right = character_read(&at);
        if (right.code == ' ') {
            bool precedes_unit = is_between(left.code, '0', '9') && strncmp(at, "ms", strlen("ms")) == 0;
            bool opens_comment = here - start >= 3 && strncmp(here - 3, "`--", 3) == 0; /* as in `-- cost:` */
            if (!precedes_unit && !opens_comment) {
                between_words = here;
            }
        } else if (left.code != ' ' && !are_joined(&left, &right)) {
            in_word = here;
            bool is_beside_wide_character = left.columns == 2 || right.columns == 2;
            if (is_beside_wide_character) {
                between_words = here;
            }
        }

        used += character_width(&right);
        const char *best_break = between_words != NULL ? between_words : in_word;
        if (used > width && best_break != NULL) {
            return best_break;
        }
        left = right;
    }
    return at;
}

/* The scripts from Hebrew to Arabic, and their presentation forms. */
static bool is_right_to_left_letter(unsigned code) {
    return is_between(code, 0x590, 0x8FF) || is_between(code, 0xFB1D, 0xFDFF) || is_between(code, 0xFE70, 0xFEFC);
}

/* A rough test, which leaves out the large blocks of punctuation and symbols. */
static bool is_letter(unsigned code) {
    bool is_ascii_letter = is_between(code, 'a', 'z') || is_between(code, 'A', 'Z');
    return is_ascii_letter || is_between(code, 0xC0, 0x1FFF) || code >= 0x3040;
}

/* Whether the first letter or most letters run from right to left. An Arabic title may start with "2PL". */
static bool is_right_to_left(const char *words) {
    int right_to_left = 0, left_to_right = 0;
    while (*words != '\0') {
        unsigned code = encoding_take_character(&words);
        if (is_right_to_left_letter(code)) {
            if (left_to_right == 0) {
                return true;
            }
            right_to_left++;
        } else if (is_letter(code)) {
            left_to_right++;
        }
    }
    return right_to_left > left_to_right;
}

int canvas_wrap(const char *words, double font, double width, struct text *out) {
    /* U+202B and U+202C. Without them, SVG viewers order the parts of a mixed line from left to right. */
    static const char begin_right_to_left[] = {'\xE2', '\x80', '\xAB', 0};
    static const char end_right_to_left[] = {'\xE2', '\x80', '\xAC', 0};
    bool is_reversed = is_right_to_left(words);

    int lines = 0;
    words += strspn(words, "\n");
    while (*words != '\0') {
        if (lines > 0) {
            text_add(out, "\n");
        }
        lines++;

        double width_in_font_sizes = width / font;
        const char *end = line_end(words, width_in_font_sizes);
        int length = (int)(end - words);
        if (is_reversed) {
            text_add(out, "%s%.*s%s", begin_right_to_left, length, words, end_right_to_left);
        } else {
            text_add(out, "%.*s", length, words);
        }
        words = end + strspn(end, " \n");
    }
    return lines;
}
