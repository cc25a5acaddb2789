#include "sim/experiments/config/short_value.h"

#include <string.h>
#include <strings.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/spelling.h"
#include "sim/experiments/config/axis.h"
#include "sim/experiments/config/short_key.h"

#define RANGE_PARTS      3
#define SINGLE_STEPS_MAX 10

/* --- units --- */

/* Parses a list or a range. Returns false unless all its values are numbers without a unit. */
static bool parse_bare_numbers(const char *list, struct axis_values *values) {
    SCOPED_TEXT(ignored);
    if (spelling_has_digit_groups(list, &ignored) || !axis_parse(list, values, &ignored)) {
        return false;
    }

    for (size_t i = 0; i < values->count; i++) {
        double number;
        if (!text_parse_number(values->items[i], &number)) {
            return false;
        }
    }
    return values->count == values->total;
}

/* Adds the values of a list or a range, each with the unit. Returns false unless all are bare numbers. */
static bool add_with_unit(const char *list, const char *unit, struct text *out) {
    struct axis_values values = {0};
    char *standard = spelling_standard(list);
    bool is_bare = parse_bare_numbers(standard, &values);
    if (is_bare) {
        for (size_t i = 0; i < values.count; i++) {
            if (i > 0) {
                text_add(out, ",");
            }
            text_add(out, "%s%s", values.items[i], unit);
        }
    }

    mem_free(standard);
    axis_free(&values);
    return is_bare;
}

static char *with_unit(const char *value, const char *unit) {
    struct text expanded = {0};
    if (add_with_unit(value, unit, &expanded)) {
        return expanded.bytes;
    }
    text_free(&expanded);
    return mem_string(value);
}

char *short_value_in_seconds(const char *value) {
    bool may_have_decimal_comma = strchr(value, ',') != NULL; /* these times take no list */
    if (may_have_decimal_comma || strcmp(value, "0") == 0) {
        return mem_string(value);
    }
    return with_unit(value, "s");
}

char *short_value_with_unit(const char *key, const char *value) {
    static const char *const times[] = {"experiment.duration", "experiment.warmup", "experiment.series",
                                        "experiment.compare_time"};
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        if (strcasecmp(key, times[i]) == 0) {
            return short_value_in_seconds(value);
        }
    }

    bool is_rate_of_type = strncasecmp(key, "rates.", strlen("rates.")) == 0 && strcmp(value, "0") != 0;
    bool is_rate = strcasestr(key, "system.arrival_rate") != NULL; /* also that of one algorithm */
    if (is_rate_of_type || is_rate) {
        return with_unit(value, "/s");
    }
    return mem_string(value);
}

/* --- ranges --- */

/* Reads bare numbers that are separated by `..`, `-` or `:`. Returns their count, or 0 for any other text. */
static size_t read_range(const char *value, double numbers[RANGE_PARTS]) {
    char *copy = mem_string(value);
    char *dots = strstr(copy, "..");
    if (dots != NULL && dots[2] != '.') { /* `1..8` becomes `1 :8`, so that each separator is one character */
        dots[0] = ' ';
        dots[1] = ':';
    }

    char *en_dash = strstr(copy, "–");
    if (en_dash != NULL) {
        memset(en_dash, ' ', strlen("–"));
        en_dash[0] = '-';
    }

    size_t count = 0;
    for (char *rest = copy; rest != NULL; count++) {
        const char *part = text_trim(strsep(&rest, ":-"));
        if (count == RANGE_PARTS || !text_parse_number(part, &numbers[count])) {
            count = 0;
            break;
        }
    }
    mem_free(copy);
    return count;
}

static bool is_reached_by_doubling(double from, double to) {
    while (from > 0 && from < to) {
        from *= 2;
    }
    return from == to;
}

/* Adds the range as FROM..TO with a step, which it guesses if `numbers` has none. Returns false if no step is
 * obvious. The text then serves only as an example in the error message. */
static bool add_range(const struct option *option, const double *numbers, size_t count, struct text *out) {
    double from = numbers[0];
    double to = numbers[1];
    if (count == RANGE_PARTS) {
        /* Python writes FROM:TO:STEP, and MATLAB writes FROM:STEP:TO. The step is the smaller number. */
        double step = numbers[2];
        if (step > to) {
            step = numbers[1];
            to = numbers[2];
        }
        text_add(out, "%.15g..%.15g+%.15g", from, to, step);
        return true;
    }

    bool is_count = option->type == OPTION_COUNT;
    text_add(out, "%.15g..%.15g", from, to);
    if (is_count && to - from <= SINGLE_STEPS_MAX) {
        text_add(out, "+1");
        return true;
    }
    if (is_count && from > 0) {
        text_add(out, "*2");
        return is_reached_by_doubling(from, to);
    }
    const double example_steps = 4;
    text_add(out, "+%g", (to - from) / example_steps);
    return false;
}

static bool takes_bare_numbers(const struct option *option) {
    return option->type == OPTION_COUNT || option->type == OPTION_NUMBER || option->type == OPTION_SHARE ||
           option->type == OPTION_PROFILE;
}

/* --- words --- */

static const struct short_key_words bottleneck_words[] = {{{"inf", "infinite", "infinity"}, "unlimited"},
                                                          {{NULL}, NULL}};
static const struct short_key_words delay_words[] = {{{"none", "off", "immediate"}, "0"}, {{NULL}, NULL}};

/* These words name a policy, but not its times. */
static const struct short_key_words delay_examples[] = {
    {{"none", "off", "immediate"}, "0"},
    {{"exponential", "exp", "backoff", "jitter", "full_jitter", "on"}, "backoff(1ms,2,1s)"},
    {{"no_jitter"}, "no_jitter(1ms,2,1s)"},
    {{"equal_jitter"}, "equal_jitter(1ms,2,1s)"},
    {{"decorrelated"}, "decorrelated(1ms,1s)"},
    {{"fixed", "constant"}, "10ms"},
    {{"random", "uniform"}, "uniform(0ms,20ms)"},
    {{NULL}, NULL},
};

/* In a list that compares them with jitter, these words mean a backoff without jitter. */
static const struct short_key_words words_beside_jitter[] = {{{"exponential", "exp", "backoff"}, "no_jitter"},
                                                             {{NULL}, NULL}};

/* Adds the list, and replaces the words that the table has. */
static void add_replaced(const struct short_key_words *table, const char *list, struct text *out) {
    char *copy = mem_string(list);
    for (char *rest = copy; rest != NULL;) {
        const char *word = strsep(&rest, ",");
        const char *meant = short_key_look_up(table, word);
        text_add(out, "%s", meant != NULL ? meant : word);
        if (rest != NULL) {
            text_add(out, ",");
        }
    }
    mem_free(copy);
}

static void add_delay_examples(const char *list, struct text *out) {
    SCOPED_TEXT(policies);
    bool compares_with_jitter = strcasestr(list, "jitter") != NULL && strcasestr(list, "no_jitter") == NULL;
    if (compares_with_jitter) {
        add_replaced(words_beside_jitter, list, &policies);
        list = text_string(&policies);
    }
    add_replaced(delay_examples, list, out);
}

static bool add_delays(const char *list, struct text *out, struct text *message) {
    SCOPED_TEXT(example);
    add_replaced(delay_words, list, out);
    add_delay_examples(list, &example);
    bool is_clear = strcmp(text_string(out), text_string(&example)) == 0;
    if (!is_clear) {
        text_add(message, "a policy needs its times. Write, for example, --delay '%s' (ccsim help delay)",
                 example.bytes);
    }
    return is_clear;
}

/* --- the whole value --- */

static bool lacks_time_unit(const char *value, struct text *message) {
    SCOPED_TEXT(example);
    bool is_nonzero = strpbrk(value, "123456789") != NULL;
    if (!is_nonzero || !add_with_unit(value, "ms", &example)) {
        return false;
    }
    text_add(message, "`%s` has no unit (ns, us, ms, s, min, h). For milliseconds, write %s", value, example.bytes);
    return true;
}

/* Adds the value in its full form: `1-4` becomes `1..4+1`. Returns false with a message if it is
 * unclear. */
static bool add_expanded(const char *key, const struct option *option, const char *value, struct text *out,
                         struct text *message) {
    double numbers[RANGE_PARTS];
    size_t count = read_range(value, numbers);
    bool is_range = count > 1;
    if (is_range && takes_bare_numbers(option)) {
        if (!add_range(option, numbers, count, out)) {
            text_add(message, "the range needs a step. Write, for example, '%s'", out->bytes);
            return false;
        }
        text_add(message, "this is read as '%s'", out->bytes);
        return true;
    }

    bool is_delay = option->type == OPTION_CALL && strcmp(option->name, "delay") == 0;
    bool is_time = is_delay || option->type == OPTION_DURATION || option->type == OPTION_DISTRIBUTION;
    bool takes_list = strncmp(key, "experiment.", strlen("experiment.")) != 0;
    if (is_time && takes_list && lacks_time_unit(value, message)) {
        return false;
    }
    if (is_delay) {
        return add_delays(value, out, message);
    }

    if ((option->flags & OPTION_MAY_BE_UNLIMITED) != 0) {
        add_replaced(bottleneck_words, value, out);
    } else if (option->type == OPTION_DISTRIBUTION) {
        add_replaced(delay_words, value, out);
    } else {
        text_add(out, "%s", value);
    }
    return true;
}

char *short_value_expand(const char *key, const struct option *option, const char *value, struct text *message) {
    if (option == NULL) {
        return mem_string(value);
    }

    char *clean = takes_bare_numbers(option) ? spelling_plain(value) : mem_string(value);
    SCOPED_TEXT(expanded);
    bool is_clear = add_expanded(key, option, clean, &expanded, message);
    mem_free(clean);
    if (!is_clear) {
        return NULL;
    }
    return short_value_with_unit(key, text_string(&expanded));
}
