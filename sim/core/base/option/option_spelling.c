/* option_spelling.c - the standard spelling of an option's value. spelling.c rewrites the numbers. This file rewrites
 * the words, which depend on the option. */
#include <string.h>
#include <strings.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/option/option.h"
#include "sim/core/base/option/option_value.h"
#include "sim/core/base/text/level_words.h"
#include "sim/core/base/text/spelling.h"

/* Returns the choice whose name is the word, ignoring case, or NULL. */
static const char *find_word(const char *const *choices, const char *word, size_t length) {
    if (choices == NULL) {
        return NULL;
    }

    for (; *choices != NULL; choices++) {
        if (strcspn(*choices, "(") == length && strncasecmp(*choices, word, length) == 0) {
            return *choices;
        }
    }
    return NULL;
}

/* Returns the option's own word for yes or no, if `word` is a synonym of it. */
static const char *find_synonym(const char *const *choices, const char *word, size_t length) {
    static const char *const synonyms[2][4] = {{"yes", "true", "on"}, {"no", "false", "off"}};
    for (size_t i = 0; i < 2; i++) {
        if (find_word(synonyms[i], word, length) == NULL) {
            continue;
        }
        for (const char *const *other = synonyms[i]; *other != NULL; other++) {
            const char *found = find_word(choices, *other, strlen(*other));
            if (found != NULL) {
                return found;
            }
        }
    }
    return NULL;
}

/* Returns the standard spelling of a keyword, such as "yes" for "TRUE", or NULL if the word is no keyword. */
static const char *standard_word(const struct option *option, const char *word, size_t length) {
    static const char *const yes_no[] = {"yes", "no", NULL};
    static const char *const special[] = {"unlimited", "never", "auto", NULL};
    static const char *const off[] = {"off", NULL};

    if ((option->flags & OPTION_MAY_BE_OFF) != 0 && find_synonym(off, word, length) != NULL) {
        return "0";
    }
    if (option->type == OPTION_WORDS && word[length] != '(') {
        return NULL; /* a name of the user's, such as a file or a text */
    }

    const char *const *choices = option->type == OPTION_BOOL ? yes_no : option->choices;
    const char *found = find_word(choices, word, length);
    if (found == NULL) {
        found = find_synonym(choices, word, length);
    }
    if (found == NULL) {
        found = find_word(special, word, length);
    }
    if (found == NULL) {
        found = find_word(option_distribution_forms, word, length);
    }
    return found;
}

/* Returns the choice that names the same level as the words at `text`, and sets *length to their length. Or NULL. */
static const char *find_level(const struct option *option, const char *text, size_t *length) {
    if ((option->flags & OPTION_LEVEL) == 0) {
        return NULL;
    }
    int level = level_words_find(text, length);
    if (level < 0) {
        return NULL;
    }

    for (const char *const *choice = option->choices; *choice != NULL; choice++) {
        size_t ignored;
        if (level_words_find(*choice, &ignored) == level) {
            return *choice;
        }
    }
    return NULL;
}

/* Numbers among names stay as they are: in `eu-1 us-2`, `us` is not a unit. */
static char *standard_numbers(const struct option *option, const char *text) {
    if (option->type == OPTION_CHOICE || option->type == OPTION_NAME) {
        return spelling_plain(text);
    }

    char *standard = spelling_standard(text);
    bool has_names = strspn(standard, "+-.0123456789") == 0 || strpbrk(standard, ":=") != NULL;
    if (option->type == OPTION_WORDS && has_names) {
        mem_free(standard);
        return spelling_plain(text);
    }
    return standard;
}

char *option_spelling(const struct option *option, const char *text) {
    static const char separators[] = " \t,()";
    if (option->type == OPTION_TEXT) {
        return mem_string(text);
    }

    struct text out = {0};
    char *standard = standard_numbers(option, text);
    const char *at = standard;
    do {
        size_t length = strcspn(at, separators);
        /* An isolation level may have several words, so find_level can extend `length`. */
        const char *word = find_level(option, at, &length);
        if (word == NULL) {
            word = standard_word(option, at, length);
        }
        if (word != NULL) {
            text_add_bytes(&out, word, strcspn(word, "(")); /* only the `exp` of `exp(duration)` */
        } else {
            text_add_bytes(&out, at, length);
        }

        size_t gap = strspn(at + length, separators);
        text_add_bytes(&out, at + length, gap);
        at += length + gap;
    } while (*at != '\0');

    mem_free(standard);
    return out.bytes;
}
