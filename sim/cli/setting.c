#include "sim/cli/setting.h"

#include <string.h>
#include <strings.h>

#include "sim/cli/unknown_flag.h"
#include "sim/core/base/text/spelling.h"
#include "sim/experiments/config/axis.h"
#include "sim/experiments/config/short_key.h"

const char *setting_key(const char *word) {
    struct text fixed = {0};
    char *key = cli_keep("%s", short_key_fixed(word, &fixed) ? fixed.bytes : word);
    text_free(&fixed);

    /* The hyphens in wound-wait.queue and in weights.new-order are parts of names. */
    if (unknown_flag_option(key) != NULL) {
        char *dot = strrchr(key, '.');
        for (char *at = strchr(dot != NULL ? dot : key, '-'); at != NULL; at = strchr(at, '-')) {
            *at = '_';
        }
    }
    return key;
}

/* Adds the values of a list or a range, each with the unit. Returns false unless all are bare numbers. */
static bool add_with_unit(const char *list, const char *unit, struct text *out) {
    struct axis_values values = {0};
    struct text ignored = {0};
    char *standard = spelling_standard(list);
    bool is_bare = !spelling_has_digit_groups(standard, &ignored) && axis_parse(standard, &values, &ignored) &&
                   values.count == values.total;
    for (size_t i = 0; is_bare && i < values.count; i++) {
        double number;
        is_bare = text_parse_number(values.items[i], &number);
        text_add(out, "%s%s%s", i > 0 ? "," : "", values.items[i], unit);
    }

    mem_free(standard);
    text_free(&ignored);
    axis_free(&values);
    return is_bare;
}

const char *setting_value(const char *key, const char *value) {
    bool is_time = strcasecmp(key, "experiment.duration") == 0 || strcasecmp(key, "experiment.warmup") == 0;
    bool is_rate = strcasecmp(key, "system.arrival_rate") == 0 || strncasecmp(key, "rates.", strlen("rates.")) == 0;
    bool may_have_decimal_comma = is_time && strchr(value, ',') != NULL; /* these times take no list */
    if ((!is_time && !is_rate) || may_have_decimal_comma || strcmp(value, "0") == 0) {
        return value;
    }

    struct text with_unit = {0};
    if (add_with_unit(value, is_time ? "s" : "/s", &with_unit)) {
        value = cli_keep("%s", text_string(&with_unit));
    }
    text_free(&with_unit);
    return value;
}
