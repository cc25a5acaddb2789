/* option.c - parses the text of an option into its field, checks its bounds, and describes its type. option_value.c
 * parses the single values. */
#include "sim/core/base/option/option.h"

#include <inttypes.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/option/option_value.h"
#include "sim/core/base/text/spelling.h"

static void add_bound(const struct option *option, double bound, struct text *out) {
    char buffer[32];
    switch (option->type) {
    case OPTION_DURATION:
    case OPTION_CALL:
    case OPTION_DISTRIBUTION: option_value_duration_text(bound, out); break;
    case OPTION_NUMBER: text_add(out, "%s", text_number(buffer, bound)); break;
    default: text_add(out, "%.0f", bound); break;
    }
}

/* An option has no bounds if min and max are both 0. If max < min, it has only a lower bound. */
static bool is_bounded(const struct option *option) {
    if (option->type == OPTION_TEXT) {
        return false;
    }
    return option->min != 0 || option->max != 0;
}

static bool is_open(const struct option *option) { return option->max < option->min; }

void option_bounds(const struct option *option, struct text *out) {
    if (!is_bounded(option)) {
        return;
    }
    add_bound(option, option->min, out);
    if (is_open(option)) {
        text_add(out, " or more");
    } else {
        text_add(out, " .. ");
        add_bound(option, option->max, out);
    }
}

static bool within_bounds(const struct option *option, const char *text, double value, struct text *error) {
    if (!is_bounded(option)) {
        return true;
    }
    bool meets_max = is_open(option) || value <= option->max;
    if (value >= option->min && meets_max) {
        return true;
    }

    text_add(error, "`%s` is out of bounds (", text);
    option_bounds(option, error);
    text_add(error, ")");
    return false;
}

static bool parse_bool(const char *text, void *field, struct text *error) {
    bool yes = strcmp(text, "yes") == 0;
    if (!yes && strcmp(text, "no") != 0) {
        text_add(error, "`%s` is neither yes nor no", text);
        return false;
    }
    *(bool *)field = yes;
    return true;
}

/* The special word that the option accepts (`never`, `unlimited` or `auto`), or NULL. */
const char *option_special_word(const struct option *option) {
    if ((option->flags & OPTION_MAY_BE_NEVER) != 0) {
        return "never";
    }
    if ((option->flags & OPTION_MAY_BE_AUTO) != 0) {
        return "auto";
    }
    return (option->flags & OPTION_MAY_BE_UNLIMITED) != 0 ? "unlimited" : NULL;
}

/* Checks the bounds before the sign, because a message with the bounds helps more than "is negative". */
static bool parse_count(const struct option *option, const char *text, void *field, struct text *error) {
    int64_t value;
    const char *no_limit = option_special_word(option);
    if (no_limit != NULL && strcmp(text, no_limit) == 0) {
        *(int64_t *)field = OPTION_UNLIMITED;
        return true;
    }

    if (text_parse_integer(text, &value) && !within_bounds(option, text, (double)value, error)) {
        return false;
    }
    if (!option_value_count(text, &value, error)) {
        double number;
        if (no_limit != NULL && !text_parse_number(text, &number)) {
            /* This continues the message that option_value_count has added. */
            text_add(error, ", nor `%s`", no_limit);
        }
        return false;
    }

    *(int64_t *)field = value;
    return true;
}

/* Parses a value of the form name(argument, ...). If the first argument is a duration, it must be within the
 * option's bounds. */
static bool parse_call(const struct option *option, const char *text, void *field, struct text *error) {
    struct option_call call;
    if (!option_value_call(text, option->choices, &call, error)) {
        return false;
    }
    bool has_duration = strstr(option->choices[call.choice], "(duration") != NULL;
    if (has_duration && !within_bounds(option, text, (double)call.integer[0] / 1e9, error)) {
        return false;
    }
    *(struct option_call *)field = call;
    return true;
}

static bool parse_number(const struct option *option, const char *text, void *field, struct text *error) {
    double value;
    if (!option_value_number(text, &value, error) || !within_bounds(option, text, value, error)) {
        return false;
    }
    *(double *)field = value;
    return true;
}

static bool parse_size(const struct option *option, const char *text, void *field, struct text *error) {
    int64_t value;
    if (!option_value_size(text, &value, error) || !within_bounds(option, text, (double)value, error)) {
        return false;
    }
    *(int64_t *)field = value;
    return true;
}

static bool parse_duration(const struct option *option, const char *text, void *field, struct text *error) {
    int64_t value;
    const char *word = option_special_word(option);
    if (word != NULL && strcmp(text, word) == 0) {
        *(int64_t *)field = (option->flags & OPTION_MAY_BE_AUTO) != 0 ? OPTION_AUTO : OPTION_UNLIMITED;
        return true;
    }

    if (!option_value_duration(text, &value, error) || !within_bounds(option, text, (double)value / 1e9, error)) {
        int64_t ns;
        if (word != NULL && !text_parse_duration(text, &ns)) {
            text_add(error, ", nor `%s`", word);
        }
        return false;
    }
    *(int64_t *)field = value;
    return true;
}

static bool parse_distribution(const struct option *option, const char *text, void *field, struct text *error) {
    struct distribution value;
    if (!option_value_distribution(text, &value, error) ||
        !within_bounds(option, text, (double)value.mean_ns / 1e9, error)) {
        return false;
    }
    *(struct distribution *)field = value;
    return true;
}

/* An OPTION_TEXT with a larger field has the field's size as its `max`. */
static size_t text_size(const struct option *option) {
    return option->max > 0 ? (size_t)option->max : OPTION_TEXT_SIZE;
}

static bool parse_text(const char *text, void *field, size_t size, struct text *error) {
    size_t length = strlen(text);
    if (length >= size) {
        text_add(error, "the text has %zu bytes, more than %zu", length, size - 1);
        return false;
    }
    memset(field, 0, size); /* so that equal texts give equal bytes */
    memcpy(field, text, length);
    return true;
}

/* Parses one part of a rate profile: `rate` or `rate duration`. */
static bool parse_profile_period(char *text, struct option_profile *profile, struct text *error) {
    char *rate = text_trim(text);
    char *duration = rate + strcspn(rate, " \t\r\n");
    if (*duration != '\0') {
        *duration++ = '\0';
        duration = text_trim(duration);
    }

    if (profile->count == OPTION_PROFILE_PERIODS) {
        text_add(error, "a profile has at most %d rates. Use fewer, longer steps", OPTION_PROFILE_PERIODS);
        return false;
    }

    double per_second;
    int64_t duration_ns = 0;
    if (!option_value_rate(rate, &per_second, error)) {
        return false;
    }
    if (*duration != '\0') {
        if (!option_value_duration(duration, &duration_ns, error)) {
            return false;
        }
        if (duration_ns == 0) {
            text_add(error, "`%s %s` has a duration of 0. Use a longer one", rate, duration);
            return false;
        }
    }

    profile->period[profile->count].per_second = per_second;
    profile->period[profile->count].duration_ns = duration_ns;
    profile->count++;
    return true;
}

/* Parses the comma-separated parts of a rate profile. Splits `copy` in place. */
static bool parse_profile_periods(char *copy, struct option_profile *profile, struct text *error) {
    bool has_arrivals = false;
    char *next = copy;
    while (next != NULL) {
        char *period = strsep(&next, ",");

        if (!parse_profile_period(period, profile, error)) {
            return false;
        }
        bool lacks_duration = next != NULL && profile->period[profile->count - 1].duration_ns == 0;
        if (lacks_duration) {
            text_add(error, "`%s` needs a duration, because another rate follows (500/s 10s, 100/s)",
                     text_trim(period));
            return false;
        }
        if (profile->period[profile->count - 1].per_second > 0) {
            has_arrivals = true;
        }
    }

    if (!has_arrivals) {
        text_add(error, "no transaction arrives at a rate of 0. Set a higher rate");
    }
    return has_arrivals;
}

static bool parse_profile(const char *text, void *field, struct text *error) {
    struct option_profile *profile = mem_new(1, sizeof *profile);
    char *copy = mem_string(text);
    bool ok = parse_profile_periods(copy, profile, error);
    if (ok) {
        memcpy(field, profile, sizeof *profile);
    }
    mem_free(copy);
    mem_free(profile);
    return ok;
}

static bool parse_trimmed(const struct option *option, const char *text, void *field, struct text *error) {
    if (*text == '\0' && option->type != OPTION_TEXT) {
        text_add(error, "the value is missing");
        return false;
    }

    switch (option->type) {
    case OPTION_BOOL: return parse_bool(text, field, error);
    case OPTION_COUNT: return parse_count(option, text, field, error);
    case OPTION_NUMBER: return parse_number(option, text, field, error);
    case OPTION_SHARE: return option_value_share(text, field, error);
    case OPTION_SIZE: return parse_size(option, text, field, error);
    case OPTION_DURATION: return parse_duration(option, text, field, error);
    case OPTION_DISTRIBUTION: return parse_distribution(option, text, field, error);
    case OPTION_CHOICE: return option_value_choice(text, option->choices, field, error);
    case OPTION_TEXT: return parse_text(text, field, text_size(option), error);
    case OPTION_NAME:
        if (!option_value_name(text, strlen(text), error)) {
            return false;
        }
        return parse_text(text, field, OPTION_NAME_SIZE, error);
    case OPTION_WORDS: return parse_text(text, field, OPTION_WORDS_SIZE, error);
    case OPTION_CALL: return parse_call(option, text, field, error);
    case OPTION_PROFILE: return parse_profile(text, field, error);
    }
    CHECK_MSG(false, "option type %d", (int)option->type);
    return false;
}

/* Detects a decimal comma. Returns true and adds a message if replacing the commas in `text` by points gives a value
 * of the option's type. */
static bool has_decimal_comma(const struct option *option, const char *text, struct text *error) {
    union option_any *scratch = mem_new(1, sizeof *scratch);
    struct option unbounded = *option;
    unbounded.min = unbounded.max = 0;
    SCOPED_TEXT(ignored);
    char *pointed = spelling_with_points(text);

    bool has_one = pointed != NULL && parse_trimmed(&unbounded, pointed, scratch, &ignored);
    if (has_one) {
        spelling_refuse_comma(text, error);
    }
    mem_free(pointed);
    mem_free(scratch);
    return has_one;
}

/* A message about a separator in a number helps more than the parser's `reason`. */
static void explain_failure(const struct option *option, const char *text, const char *reason, struct text *error) {
    if (option->type != OPTION_TEXT) {
        if (spelling_has_digit_groups(text, error)) {
            return;
        }
        if (has_decimal_comma(option, text, error)) {
            return;
        }
    }
    text_add(error, "%s", reason);
}

bool option_parse(const struct option *option, const char *text, void *values, struct text *error) {
    SCOPED_TEXT(reason);
    char *standard = option_spelling(option, text);
    text = text_trim(standard);
    bool ok = parse_trimmed(option, text, (char *)values + option->offset, &reason);
    if (!ok) {
        explain_failure(option, text, text_string(&reason), error);
    }
    mem_free(standard);
    return ok;
}

void options_default(const struct option_table *table, void *values) {
    for (size_t i = 0; i < table->count; i++) {
        const struct option *option = &table->options[i];
        if ((option->flags & (OPTION_REQUIRED | OPTION_OPTIONAL)) != 0) {
            continue;
        }
        SCOPED_TEXT(error);
        CHECK_MSG(option->fallback != NULL, "%s has no default", option->name);
        bool ok = option_parse(option, option->fallback, values, &error);
        CHECK_MSG(ok, "default of %s: %s", option->name, text_string(&error));
    }
}

void *options_new(const struct option_table *table, const void *values) {
    if (table == NULL) {
        return NULL;
    }
    void *made = mem_new(1, table->size);
    if (values != NULL) {
        return memcpy(made, values, table->size);
    }
    options_default(table, made);
    return made;
}

/* Returns the option that KEY or OWNER.KEY names, or NULL. Splits `key` in place. */
static const struct option *find_qualified(const struct option_table *table, const char *owner, char *key) {
    if (strchr(key, '.') != NULL) {
        const char *prefix = strsep(&key, ".");
        if (owner == NULL || strcmp(prefix, owner) != 0) {
            return NULL;
        }
    }
    return table != NULL ? option_find(table, key) : NULL;
}

enum option_assignment option_assign(const struct option_table *table, const char *owner, const char *setting,
                                     void *values, struct text *error) {
    SCOPED_TEXT(copy);
    text_add(&copy, "%s", setting);
    char *value = copy.bytes;
    char *key = text_trim(strsep(&value, "="));
    if (value == NULL) {
        return OPTION_NO_VALUE;
    }

    const struct option *option = find_qualified(table, owner, key);
    if (option == NULL) {
        return OPTION_UNKNOWN_KEY;
    }
    if (!option_parse(option, text_trim(value), values, error)) {
        return OPTION_BAD_VALUE;
    }
    return OPTION_ASSIGNED;
}

const char *option_label(const struct option *option, const char *choice) {
    if ((option->flags & OPTION_HAS_LABELS) == 0) {
        return NULL;
    }

    size_t length = strlen(choice);
    for (const char *const *entry = option->choices; *entry != NULL; entry++) {
        if (strcspn(*entry, "(") == length && strncmp(*entry, choice, length) == 0) {
            const char *label = *entry + strlen(*entry) + 1;
            return label[0] == '=' && label[1] != '\0' ? label + 1 : NULL;
        }
    }
    return NULL;
}

const struct option *option_find(const struct option_table *table, const char *name) {
    for (size_t i = 0; i < table->count; i++) {
        if (strcmp(table->options[i].name, name) == 0) {
            return &table->options[i];
        }
    }
    return NULL;
}

/* Adds a constant duration as a number of milliseconds, so that a sweep over it can be plotted. Returns false for
 * any other text. */
static bool add_milliseconds(const char *text, struct text *out) {
    char buffer[32];
    int64_t ns;
    if (!text_parse_duration(text, &ns)) {
        return false;
    }
    text_add(out, "%s", text_number(buffer, (double)ns / 1e6));
    return true;
}

/* A number or a duration may have a sign. */
bool option_is_formula(const char *text) {
    double number;
    int64_t duration_ns;
    if (*text == '+' || *text == '-') {
        return !text_parse_number(text + 1, &number) && !text_parse_duration(text + 1, &duration_ns);
    }
    return *text == '=' || *text == '@';
}

/* Adds a valid value as a cell of a CSV file, as a plain number if possible: 2s gives 2000, and 25% gives 0.25. */
static void add_csv_cell(const struct option *option, const char *text, struct text *out) {
    char buffer[32];
    double share, per_second;
    int64_t bytes;

    switch (option->type) {
    case OPTION_DURATION:
    case OPTION_DISTRIBUTION:
    case OPTION_WORDS:
    case OPTION_CALL:
        if (add_milliseconds(text, out)) {
            return;
        }
        /* A duration that is no number is its special word. `never` and `unlimited` become inf, and `auto` stays. */
        CHECK(option->type != OPTION_DURATION || option_special_word(option) != NULL);
        if (option->type == OPTION_DURATION && (option->flags & OPTION_MAY_BE_AUTO) == 0) {
            text = "inf";
        }
        break;
    case OPTION_SHARE:
        CHECK(text_parse_share(text, &share));
        text_add(out, "%s", text_number(buffer, share));
        return;
    case OPTION_SIZE:
        CHECK(text_parse_size(text, &bytes));
        text_add(out, "%" PRId64, bytes);
        return;
    case OPTION_COUNT: {
        const char *no_limit = option_special_word(option);
        bool is_unlimited = no_limit != NULL && strcmp(text, no_limit) == 0;
        text_add(out, "%s", is_unlimited ? "inf" : text);
        return;
    }
    case OPTION_PROFILE: /* a constant rate becomes a number per second */
        if (text_parse_rate(text, &per_second)) {
            text = text_number(buffer, per_second);
        }
        break;
    default: break;
    }

    /* The quotes keep a spreadsheet from evaluating the cell. */
    if (option->type == OPTION_WORDS && option_is_formula(text)) {
        text_add(out, "'%s'", text);
    } else {
        text_add(out, "%s", text);
    }
}

void option_column(const struct option *option, const char *text, struct text *out) {
    char *copy = option_spelling(option, text);
    add_csv_cell(option, text_trim(copy), out);
    mem_free(copy);
}

void option_type_name(const struct option *option, struct text *out) {
    static const char *const names[] = {
        [OPTION_BOOL] = "yes or no",
        [OPTION_COUNT] = "whole number",
        [OPTION_NUMBER] = "number",
        [OPTION_SHARE] = "share",
        [OPTION_SIZE] = "size",
        [OPTION_DURATION] = "duration",
        [OPTION_DISTRIBUTION] = "duration or distribution",
        [OPTION_TEXT] = "text",
        [OPTION_PROFILE] = "rate or profile of rates",
        [OPTION_NAME] = "name of a site",
        [OPTION_WORDS] = "list",
    };

    if (option->type == OPTION_NAME && option->choices != NULL) {
        option_value_choices(option->choices, " | ", out);
        text_add(out, " | ");
    }
    if (option->type == OPTION_CHOICE || option->type == OPTION_CALL) {
        option_value_choices(option->choices, " | ", out);
        return;
    }

    text_add(out, "%s", names[option->type]);
    const char *special = option_special_word(option);
    if (special != NULL) {
        text_add(out, " or %s", special);
    }
}
