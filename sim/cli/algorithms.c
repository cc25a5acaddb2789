/* algorithms.c - parses the value of --algorithm: a list of names, or `all`. */
#include <string.h>

#include "sim/cli/cli.h"
#include "sim/cli/manual/glossary.h"
#include "sim/cli/manual/manual.h"
#include "sim/cli/own_algorithm.h"
#include "sim/core/base/text/spelling.h"
#include "sim/core/cc/cc.h"
#include "sim/experiments/config/look.h"

static void add(struct cli_algorithms *algorithms, const struct cc_ops *algorithm) {
    for (size_t i = 0; i < algorithms->count; i++) {
        if (algorithms->items[i] == algorithm) {
            return;
        }
    }
    vector_push(algorithms, algorithm);
}

static bool has_name(const struct glossary_term *term, const char *word) {
    SCOPED_TEXT(names);
    text_add(&names, "%s", term->names);
    for (char *rest = names.bytes; rest != NULL;) {
        if (spelling_same_name(word, text_trim(strsep(&rest, ",")))) {
            return true;
        }
    }
    return false;
}

static const struct glossary_term *term_named(const char *word) {
    for (size_t i = 0; i < glossary_term_count; i++) {
        if (has_name(&glossary_terms[i], word)) {
            return &glossary_terms[i];
        }
    }
    return NULL;
}

/* If the unknown algorithm is a file or a term of the glossary, adds advice such as ". Try si", and returns true. */
bool cli_explain_algorithm(const char *word, struct text *out) {
    if (own_algorithm_is_file(word)) {
        text_add(out, ". Only the command line can name a source file, between commas: -a mine.c,2pl");
        return true;
    }

    const struct glossary_term *term = term_named(word);
    if (term == NULL) {
        return false;
    }
    bool names_product = cc_find(product_alias(word)) != NULL; /* such as mssql */
    if (names_product) {
        return false;
    }

    /* Look for algorithms among the term's synonyms and its "see also" list. For `snapshot`, this finds si. */
    char *names = cli_keep("%s", term->names);
    spelling_lower(names, strlen(names));
    struct cli_algorithms related = {0};
    for (char *rest = cli_keep("%s,%s", names, term->see); rest != NULL;) {
        const struct cc_ops *algorithm = cc_find(text_trim(strsep(&rest, ",")));
        if (algorithm != NULL) {
            add(&related, algorithm);
        }
    }

    if (related.count > 0) {
        text_add(out, ". Try ");
    }
    for (size_t i = 0; i < related.count; i++) {
        text_add(out, "%s%s", text_separator(i, related.count, " or "), related.items[i]->name);
    }
    text_add(out, ". `ccsim help %s' explains the term", word);
    vector_free(&related);
    return true;
}

static const struct cc_ops *find_or_exit(const char *command, const char *name) {
    const struct cc_ops *algorithm = cc_find(name);
    if (algorithm != NULL) {
        return algorithm;
    }

    SCOPED_TEXT(meaning);
    if (look_suggest(name, &meaning) || cli_explain_algorithm(name, &meaning)) {
        cli_bad_usage(command, "there is no algorithm `%s'%s", name, meaning.bytes);
    }

    const char **names = mem_new(cc_registry_count, sizeof *names);
    for (size_t i = 0; i < cc_registry_count; i++) {
        names[i] = cc_registry[i]->name;
    }
    char suggestion[64];
    text_suggestion(suggestion, sizeof suggestion, product_alias(name), names, cc_registry_count);
    mem_free(names);
    cli_bad_usage(command, "there is no algorithm `%s'%s", name, suggestion);
}

void cli_add_algorithms(const char *command, const char *list, struct cli_algorithms *algorithms) {
    if (strspn(list, ", ") == strlen(list)) {
        cli_bad_usage(command, "--algorithm: `%s' names no algorithm. `ccsim list algorithms' prints the names", list);
    }

    char *copy = cli_keep("%s", list);
    for (char *rest = copy; rest != NULL;) {
        size_t title_length = look_title_length(rest);
        const char *word = strsep(&rest, ", ");
        if (title_length > strlen(word) && cc_find(word) == NULL) {
            word = cli_keep("%.*s", (int)title_length, list + (word - copy)); /* all words of a legend's title */
        }

        if (strcmp(word, "all") == 0) {
            algorithms->all = true;
            for (size_t i = 0; i < cc_registry_count; i++) {
                add(algorithms, cc_registry[i]);
            }
        } else if (word[0] != '\0') {
            add(algorithms, find_or_exit(command, word));
        }
    }
}
