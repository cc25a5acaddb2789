/* manual_search.c - finds the entries whose text mentions a word (manual.h). */
#include <ctype.h>
#include <string.h>

#include "sim/cli/manual/manual.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/spelling.h"

enum { QUERY_BYTES_MIN = 3 }; /* the leading blank and two letters */

/* Lower case, with one blank before each word and no punctuation. */
static struct text words_of(const char *text) {
    struct text words = {0};
    bool is_in_word = false;
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        bool is_letter = isalnum(*at) || !isascii(*at);
        if (is_letter && !is_in_word) {
            text_add(&words, " ");
        }
        if (is_letter) {
            text_add(&words, "%c", tolower(*at));
        }
        is_in_word = is_letter;
    }
    return words;
}

static bool is_listed(const struct catalog_names *names, const char *name) {
    for (size_t i = 0; i < names->count; i++) {
        if (spelling_same_name(names->items[i], name)) {
            return true;
        }
    }
    return false;
}

/* Whether the help for `name` contains the query. Only its first paragraph is searched, because the options that
 * follow an algorithm or a section are searched under their own names. */
static bool mentions(const char *name, const char *query) {
    SCOPED_TEXT(entry);
    manual_entry(name, &entry);
    char *end = entry.length > 0 ? strstr(entry.bytes, "\n\n") : NULL;
    if (end != NULL) {
        *end = '\0';
    }
    struct text words = words_of(text_string(&entry));
    bool found = strstr(text_string(&words), query) != NULL;
    text_free(&words);
    return found;
}

/* Lists the titles of the entries that mention the word. Returns whether there is any. */
bool manual_search(const char *word, struct text *out) {
    struct text query = words_of(word);
    if (query.length < QUERY_BYTES_MIN) {
        text_free(&query);
        return false;
    }

    struct catalog_names names = {0}, found = {0};
    SCOPED_TEXT(list);
    manual_titles(&names);
    for (size_t i = 0; i < names.count; i++) {
        if (!is_listed(&found, names.items[i]) && mentions(names.items[i], query.bytes)) {
            text_add(&list, "%s%s", found.count > 0 ? ", " : "", names.items[i]);
            vector_push(&found, names.items[i]);
        }
    }

    bool any = found.count > 0;
    if (any) {
        manual_add_paragraph(list.bytes, out);
    }

    text_free(&query);
    catalog_names_free(&found);
    catalog_names_free(&names);
    return any;
}
