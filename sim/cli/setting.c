#include "sim/cli/setting.h"

#include <string.h>

#include "sim/cli/unknown_flag.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/config/short_value.h"

const char *setting_key(const char *word) {
    SCOPED_TEXT(fixed);
    bool is_fixed = short_key_fixed(word, &fixed);
    char *key = cli_keep("%s", is_fixed ? fixed.bytes : word);

    /* The hyphens in wound-wait.queue and in weights.new-order are parts of names. */
    if (unknown_flag_option(key) != NULL) {
        char *dot = strrchr(key, '.');
        char *name = dot != NULL ? dot + 1 : key;
        for (char *at = strchr(name, '-'); at != NULL; at = strchr(at, '-')) {
            *at = '_';
        }
    }
    return key;
}

const char *setting_value(const char *key, const char *value) {
    char *with_unit = short_value_with_unit(key, value);
    const char *kept = cli_keep("%s", with_unit);
    mem_free(with_unit);
    return kept;
}
