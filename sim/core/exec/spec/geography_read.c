/* geography_read.c - parses the lists of [sites]: names, links and clock_offset.
 *
 * Besides blanks and commas, `:`, `=` and `/` separate words. So a list can be written as one value of a sweep:
 * us:3ms/eu:-4ms. */
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "sim/core/base/option/option_value.h"
#include "sim/core/base/text/spelling.h"
#include "sim/core/exec/spec/geography_private.h"

#define SEPARATORS    " \t,:=/"
#define OFFSET_MAX_NS INT64_C(86400000000000)

struct word {
    const char *start;
    int length; /* 0: the list has ended */
};

/* Returns the next word and advances *rest. Brackets belong to the word before them. */
static struct word next_word(const char **rest) {
    const char *start = *rest + strspn(*rest, SEPARATORS);
    const char *end = start + strcspn(start, SEPARATORS "(");
    if (end[strspn(end, " ")] == '(') {
        end += strcspn(end, ")");
        if (*end == ')') {
            end++;
        }
    }

    *rest = end;
    return (struct word){start, (int)(end - start)};
}

static struct word word_of(const char *text) { return (struct word){text, (int)strlen(text)}; }

static bool is_same(struct word a, struct word b) {
    return a.length == b.length && strncasecmp(a.start, b.start, (size_t)a.length) == 0;
}

/* --- names --- */

static uint32_t count_names(const struct run_spec *spec) {
    uint32_t count = 0;
    const char *rest = spec->sites.names;
    while (next_word(&rest).length > 0) {
        count++;
    }
    return count;
}

uint32_t geography_count(const struct run_spec *spec) {
    uint32_t count = spec->sites.count > 0 ? (uint32_t)spec->sites.count : count_names(spec);
    return count > 0 ? count : 1;
}

/* Takes the next name from *rest. A site beyond the list is named after its number. */
static struct site_name next_name(const char **rest, uint32_t site) {
    struct site_name name;
    struct word word = next_word(rest);
    if (word.length > 0) {
        snprintf(name.text, sizeof name.text, "%.*s", word.length, word.start);
    } else {
        snprintf(name.text, sizeof name.text, "s%u", (unsigned)site + 1);
    }
    return name;
}

struct site_name geography_name(const struct run_spec *spec, uint32_t site) {
    const char *rest = spec->sites.names;
    for (uint32_t i = 0; i < site && *rest != '\0'; i++) {
        next_word(&rest);
    }
    return next_name(&rest, site);
}

/* Returns the last site of that name, or -1. */
static int site_of(const struct run_spec *spec, struct word word) {
    const char *rest = spec->sites.names;
    int found = -1;
    uint32_t count = geography_count(spec);
    for (uint32_t site = 0; site < count; site++) {
        struct site_name name = next_name(&rest, site);
        if (is_same(word, word_of(name.text))) {
            found = (int)site;
        }
    }
    return found;
}

static void add_sites(const struct run_spec *spec, struct text *out) {
    enum { SHOWN = 8 };
    uint32_t count = geography_count(spec);
    text_add(out, "The sites are: %s", geography_name(spec, 0).text);
    for (uint32_t site = 1; site < count; site++) {
        if (site < SHOWN || site == count - 1) {
            const char *separator = site > SHOWN ? ", ..., " : ", ";
            text_add(out, "%s%s", separator, geography_name(spec, site).text);
        }
    }
}

static int find_word(const struct run_spec *spec, struct word word, struct text *error) {
    int site = site_of(spec, word);
    if (site < 0) {
        text_add(error, "there is no site `%.*s`. ", word.length, word.start);
        add_sites(spec, error);
    }
    return site;
}

int geography_find(const struct run_spec *spec, const char *name, struct text *error) {
    return find_word(spec, word_of(name), error);
}

static bool check_name(const struct run_spec *spec, struct word word, int site, struct text *error) {
    if (!option_value_name(word.start, (size_t)word.length, error)) {
        if (isdigit((unsigned char)*word.start)) {
            text_add(error, ". For a number of sites, set sites.count");
        }
        return false;
    }
    if (is_same(word, word_of("hash")) || is_same(word, word_of("range")) || is_same(word, word_of("everywhere"))) {
        text_add(error, "`%.*s` is a value of sites.place or sites.clients. Choose another name", word.length,
                 word.start);
        return false;
    }
    if (site_of(spec, word) != site) {
        text_add(error, "two sites are named `%.*s`. Rename one of them", word.length, word.start);
        return false;
    }
    return true;
}

static const char *check_names(const struct run_spec *spec, struct text *error) {
    uint32_t count = count_names(spec);
    if (count > SITES_MAX) {
        text_add(error, "there are %u names. Use at most %d sites", (unsigned)count, SITES_MAX);
        return "names";
    }
    if (count > geography_count(spec)) {
        text_add(error, "sites.names has %u names. Set at least this count, or remove names", (unsigned)count);
        return "count";
    }

    const char *rest = spec->sites.names;
    for (int site = 0; site < (int)count; site++) {
        if (!check_name(spec, next_word(&rest), site, error)) {
            return "names";
        }
    }
    return NULL;
}

/* --- values --- */

static char *standard_value(const char *start, const char *end) {
    SCOPED_TEXT(typed);
    text_add(&typed, "%.*s", (int)(end - start), start);
    return option_spelling(&(struct option){.type = OPTION_DISTRIBUTION}, text_string(&typed));
}

/* Returns the next value in the standard spelling. Its unit may be a word of its own, unless that word is also the name
 * of a site and is followed by a number, as `us` is in `eu 0 us 3ms`. */
static char *next_value(const struct run_spec *spec, const char **rest) {
    const char *start = next_word(rest).start;
    if (**rest == ',' && isdigit((unsigned char)(*rest)[1])) {
        next_word(rest); /* keeps a decimal comma in the value, which is then refused */
    }

    /* Looks two words ahead, without consuming them. */
    const char *end = *rest;
    struct word maybe_unit = next_word(&end);
    const char *ahead = end;
    struct word after_unit = next_word(&ahead);
    /* An entry is the name of a site, followed by a word that names no site. */
    bool starts_next_entry = site_of(spec, maybe_unit) >= 0 && after_unit.length > 0 && site_of(spec, after_unit) < 0;

    char *with_unit = standard_value(start, end);
    int64_t ns;
    if (text_parse_duration(with_unit, &ns) && !starts_next_entry) {
        *rest = end;
        return with_unit;
    }
    mem_free(with_unit);
    return standard_value(start, *rest);
}

/* --- links --- */

/* A name may contain hyphens, so every hyphen is tried. */
static bool read_pair(const struct run_spec *spec, struct word pair, struct net_link *link, struct text *error) {
    int valid_splits = 0;
    for (int at = 0; at < pair.length; at++) {
        if (pair.start[at] != '-') {
            continue;
        }
        int a = site_of(spec, (struct word){pair.start, at});
        int b = site_of(spec, (struct word){pair.start + at + 1, pair.length - at - 1});
        if (a >= 0 && b >= 0 && a != b) {
            link->a = (uint32_t)MIN(a, b);
            link->b = (uint32_t)MAX(a, b);
            valid_splits++;
        }
    }

    if (valid_splits == 0) {
        text_add(error, "`%.*s` is not a pair of different sites, such as %s-%s. ", pair.length, pair.start,
                 geography_name(spec, 0).text, geography_name(spec, 1).text);
        add_sites(spec, error);
    } else if (valid_splits > 1) {
        text_add(error, "`%.*s` fits several pairs of sites. Use names without hyphens", pair.length, pair.start);
    }
    return valid_splits == 1;
}

static bool read_link(const struct run_spec *spec, struct word pair, const char **rest, struct geography *geography,
                      struct text *error) {
    struct net_link link = {0};
    if (!read_pair(spec, pair, &link, error)) {
        return false;
    }

    for (size_t i = 0; i < geography->links.count; i++) {
        if (geography->links.items[i].a == link.a && geography->links.items[i].b == link.b) {
            text_add(error, "the link `%.*s` is given twice. One entry covers both directions", pair.length,
                     pair.start);
            return false;
        }
    }

    /* The value has the syntax and the bounds of sites.round_trip. */
    struct option option = *option_find(&sites_options, "round_trip");
    option.offset = 0; /* option_parse then writes directly to link.round_trip */
    SCOPED_TEXT(reason);
    char *value = next_value(spec, rest);
    bool good = option_parse(&option, value, &link.round_trip, &reason);
    if (!good) {
        text_add(error, "round trip of %.*s: %s", pair.length, pair.start, text_string(&reason));
    }
    vector_push(&geography->links, link);
    mem_free(value);
    return good;
}

static bool read_links(const struct run_spec *spec, struct geography *geography, struct text *error) {
    const char *rest = spec->sites.links;
    for (struct word pair = next_word(&rest); pair.length > 0; pair = next_word(&rest)) {
        if (!read_link(spec, pair, &rest, geography, error)) {
            return false;
        }
    }
    return true;
}

/* --- clock offsets --- */

static bool parse_offset(const char *text, int64_t *ns) {
    return text_parse_duration(text, ns) && *ns >= -OFFSET_MAX_NS && *ns <= OFFSET_MAX_NS;
}

/* Parses `uniform(low, high)`, and overwrites `text`. */
static bool parse_uniform(char *text, struct offset_range *range) {
    char *name, *bounds[2];
    if (text_split_call(text, &name, bounds, 2) != 2 || strcmp(name, "uniform") != 0) {
        return false;
    }
    if (!parse_offset(bounds[0], &range->low_ns) || !parse_offset(bounds[1], &range->high_ns)) {
        return false;
    }
    return range->low_ns <= range->high_ns;
}

static bool parse_range(const char *text, struct offset_range *range, struct text *error) {
    if (parse_offset(text, &range->low_ns)) {
        range->high_ns = range->low_ns;
        return true;
    }

    char *copy = mem_string(text);
    bool good = parse_uniform(copy, range);
    if (!good) {
        text_add(error, "`%s` is not an offset between -24h and 24h. Write one like +2.5ms or uniform(-5ms, 5ms)",
                 text);
    }
    mem_free(copy);
    return good;
}

/* A duration alternates in sign, because clocks with the same offset would agree. */
static bool read_common_offset(const char *text, struct geography *geography, struct text *error) {
    struct offset_range range;
    char *value = standard_value(text, text + strlen(text));
    bool is_valid = parse_range(value, &range, error);
    bool alternates = strchr(value, '(') == NULL;
    mem_free(value);
    if (!is_valid) {
        return false;
    }

    struct offset_range opposite = {.low_ns = -range.low_ns, .high_ns = -range.low_ns};
    for (uint32_t site = 0; site < geography->sites; site++) {
        bool is_opposite = alternates && site % 2 == 1;
        geography->offsets[site] = is_opposite ? opposite : range;
    }
    return true;
}

/* Whether the word is a number or a call, and so names no site. */
static bool is_value(struct word word) {
    if (word.length == 0) {
        return false;
    }
    return strchr("+-.0123456789", word.start[0]) != NULL || word.start[word.length - 1] == ')';
}

/* Reads one offset for all sites, such as `5ms`, or a list such as `us 3ms eu -4ms`. */
static bool read_offsets(const struct run_spec *spec, struct geography *geography, struct text *error) {
    const char *rest = spec->sites.clock_offset;
    struct word word = next_word(&rest);
    if (is_value(word)) {
        return read_common_offset(word.start, geography, error);
    }

    bool given[SITES_MAX] = {false};
    for (; word.length > 0; word = next_word(&rest)) {
        int site = find_word(spec, word, error);
        if (site < 0) {
            text_add(error, ". For all sites, write an offset like 5ms or uniform(-5ms, 5ms)");
            return false;
        }

        char *value = next_value(spec, &rest);
        if (given[site] || *value == '\0') {
            text_add(error, "`%.*s` needs exactly one offset, such as +3ms", word.length, word.start);
            mem_free(value);
            return false;
        }

        bool is_valid = parse_range(value, &geography->offsets[site], error);
        mem_free(value);
        if (!is_valid) {
            return false;
        }
        given[site] = true;
    }
    return true;
}

const char *geography_read(const struct run_spec *spec, struct geography *geography, struct text *error) {
    *geography = (struct geography){.sites = geography_count(spec)};
    const char *wrong = check_names(spec, error);
    if (wrong != NULL || geography->sites == 1) {
        return wrong;
    }

    geography->offsets = mem_new(geography->sites, sizeof *geography->offsets);
    if (!read_links(spec, geography, error)) {
        return "links";
    }
    if (!read_offsets(spec, geography, error)) {
        return "clock_offset";
    }
    return NULL;
}

void geography_free(struct geography *geography) {
    vector_free(&geography->links);
    mem_free(geography->offsets);
}
