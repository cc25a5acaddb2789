/* flags.c - the standard spelling of flag values. Values of flags that the table does not list, such as file names,
 * stay as they were typed. The config loader converts --set and --only, because only it knows the names that the
 * user defined. */
#include "sim/cli/flags.h"

#include <string.h>

#include "sim/cli/cli.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/spelling.h"
#include "sim/experiments/sweep/sweep.h"

static char *spell_names(const char *text) { return sweep_fold_names(NULL, text); }

/* Quotes inside the text stay, because they may belong to a value. */
static char *spell_pasted(const char *text) {
    char *ascii = spelling_ascii(text);
    char *unquoted = spelling_unquoted(ascii);
    mem_free(ascii);
    return unquoted;
}

static char *spell_quantity(const char *text) {
    char *standard = spelling_standard(text);
    spelling_lower(standard, strlen(standard));
    return standard;
}

/* A bare number means seconds. */
static char *spell_time(const char *text) {
    char *standard = spell_quantity(text);
    struct text time = {0};
    double seconds;
    text_add(&time, "%s", standard);
    if (text_parse_number(standard, &seconds)) {
        text_add(&time, "s");
    }
    mem_free(standard);
    return time.bytes;
}

/* Returns an algorithm's KEY=VALUE setting in the standard spelling. */
static char *spell_setting(const char *text) {
    char *key = spelling_standard(text);
    char *equals = strchr(key, '=');
    if (equals == NULL) {
        return key;
    }

    struct text setting = {0};
    *equals = '\0';
    sweep_fold_key(NULL, "", key, equals + 1);
    text_add(&setting, "%s=%s", text_trim(key), text_trim(equals + 1));
    mem_free(key);
    return setting.bytes;
}

static const struct flag {
    const char *name;
    char *(*spell)(const char *text);
    const char *command; /* NULL: in every command */
} flags[] = {
    {"algorithm", spell_names, NULL},
    {"at", spell_time, NULL},
    {"for", spell_time, NULL},
    {"format", spell_names, NULL},
    {"from", spell_quantity, "ccsim plan"},
    {"jobs", spell_quantity, NULL},
    {"level", spelling_plain, NULL},
    {"max-abort-rate", spell_quantity, NULL},
    {"only", spell_pasted, "ccsim plot"},
    {"p50", spell_quantity, NULL},
    {"p95", spell_quantity, NULL},
    {"p99", spell_quantity, NULL},
    {"require", spell_names, NULL},
    {"require", spell_quantity, "ccsim run"},
    {"seconds", spell_quantity, NULL},
    {"seed", spell_quantity, NULL},
    {"set", spell_setting, "ccsim play"},
    {"set", spell_setting, "ccsim storm"},
    {"shard", spell_quantity, NULL},
    {"size", spell_quantity, NULL},
    {"slo", spell_quantity, NULL},
    {"set", spell_setting, "ccsim explore"},
    {"switch", spell_names, NULL},
    {"table", spell_names, NULL},
    {"time-limit", spell_time, NULL},
    {"to", spell_quantity, NULL},
    {"vary", spelling_plain, NULL},
    {"world", spell_quantity, NULL},
    {"worlds", spell_quantity, NULL},
    {"from", spell_time, "ccsim trace"},
};

static void refuse_commas(const char *command, const char *flag, const char *text) {
    bool is_list = strchr(text, ',') != NULL || strstr(text, "..") != NULL;
    if (is_list && strcmp(flag, "seed") == 0 && strcmp(command, "ccsim run") == 0) {
        cli_bad_usage(command, "--seed takes one number. For five runs with different random numbers, write --runs 5");
    }

    struct text error = {0};
    char *pointed = spelling_with_points(text);
    if (!spelling_has_digit_groups(text, &error) && pointed != NULL) {
        spelling_refuse_comma(text, &error);
    }
    mem_free(pointed);
    if (error.length > 0) {
        cli_bad_usage(command, "--%s: %s", flag, error.bytes);
    }
}

char *flags_spelling(const char *command, const char *flag, char *text) {
    static VECTOR(char *) kept; /* commands keep pointers to the values, as they do with argv */
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++) {
        const struct flag *row = &flags[i];
        bool fits_command = row->command == NULL || strcmp(row->command, command) == 0;
        if (!fits_command || strcmp(row->name, flag) != 0) {
            continue;
        }

        text = row->spell(text);
        vector_push(&kept, text);
        if (row->spell == spell_quantity || row->spell == spell_time) {
            refuse_commas(command, flag, text);
        }
    }
    return text;
}
