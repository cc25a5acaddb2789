/* sweep_list.c - decides whether a comma separates the values of a list or is a decimal comma.
 *
 * Both readings are tried against the option. If only the decimal number is valid, the value is refused. If both are
 * valid, the value is a list and a note says so. A lone `0,5ms` is always refused. */
#include <ctype.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/spelling.h"
#include "sim/experiments/sweep/sweep.h"

bool sweep_list_fits(const struct option *option, const char *text) {
    SCOPED_TEXT(error);
    struct axis_values values = {0};
    char *standard = option_spelling(option, text);
    bool fits = axis_parse(standard, &values, &error);
    for (size_t i = 0; i < values.count && fits; i++) {
        fits = sweep_value_fits(option, values.items[i], &error);
    }
    mem_free(standard);
    axis_free(&values);
    return fits;
}

/* Returns true if the text has a word like `0,5ms` outside brackets: digits, a single comma, digits and a unit. */
static bool has_comma_before_unit(const char *text) {
    int depth = 0;
    for (const char *at = text; *at != '\0'; at++) {
        depth += (*at == '(') - (*at == ')');
        size_t whole = depth == 0 && (at == text || isspace((unsigned char)at[-1])) ? strspn(at, "0123456789") : 0;
        if (whole == 0 || at[whole] != ',' || !isdigit((unsigned char)at[whole + 1])) {
            continue;
        }
        const char *unit = at + whole + 1 + strspn(at + whole + 1, "0123456789");
        const char *end = unit + strcspn(unit, " \t,");
        if (end > unit && strchr(".eE", *unit) == NULL && !(*end == ',' && isalnum((unsigned char)end[1]))) {
            return true;
        }
    }
    return false;
}

bool sweep_commas_fit(const struct option *option, const char *text, struct text *error) {
    if (option == NULL || option->type == OPTION_TEXT) {
        return true;
    }
    char *standard = option_spelling(option, text), *pointed = spelling_with_points(standard);
    bool fits = !spelling_has_digit_groups(standard, error);
    if (fits && pointed != NULL &&
        (has_comma_before_unit(standard) || (sweep_list_fits(option, pointed) && !sweep_list_fits(option, standard)))) {
        spelling_refuse_comma(standard, error);
        fits = false;
    }
    mem_free(standard);
    mem_free(pointed);
    return fits;
}

/* Whether several commas without a blank separate values, as in `1ms,2ms,4ms`. */
static bool is_tight_list(const char *text) {
    size_t commas = 0;
    for (const char *at = strchr(text, ','); at != NULL; at = strchr(at + 1, ',')) {
        commas++;
    }
    return commas > 1 && strpbrk(text, " (") == NULL;
}

void sweep_note_commas(struct experiment *experiment, const struct option *option, const char *text,
                       struct place place) {
    SCOPED_TEXT(error);
    char *pointed = spelling_with_points(text);
    if (pointed != NULL && !is_tight_list(text) && sweep_commas_fit(option, text, &error) &&
        sweep_list_fits(option, pointed)) {
        mistakes_add(&experiment->notes, place,
                     "note: `%s` is read as a list. For a decimal number, write `%s`. For a list without this note, "
                     "put a blank after the comma",
                     text, pointed);
    }
    mem_free(pointed);
}

/* Returns true if the words form one profile of arrival rates rather than a list. A profile's second word is a
 * duration. */
static bool is_profile(const struct option *option, const struct axis_values *words) {
    int64_t duration_ns;
    return option->type == OPTION_PROFILE && text_parse_duration(words->items[1], &duration_ns);
}

/* OPTION_WORDS accepts any text, but a single value with several words begins with a name. */
static bool is_one_value(const struct option *option, const char *text, struct text *error) {
    if (option->type == OPTION_WORDS) {
        return isalpha((unsigned char)text[0]) && text[strcspn(text, "( ,:=")] != '(';
    }
    return sweep_value_fits(option, text, error);
}

bool sweep_is_list(const struct option *option, const char *text) {
    SCOPED_TEXT(error);
    struct axis_values values = {0};
    char *standard = option_spelling(option, text);
    bool is_list = !is_one_value(option, standard, &error) &&
                   (strstr(standard, "..") != NULL ||
                    (axis_parse(standard, &values, &error) && values.total > 1 && !is_profile(option, &values)));
    mem_free(standard);
    axis_free(&values);
    return is_list;
}
