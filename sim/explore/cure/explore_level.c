#include "sim/explore/cure/explore_level.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"

/* The siblings by their levels. The name at SERIALIZABLE is no fixed name, unless it has a product. */
static const char *const families[][LEVEL_COUNT] = {
    {[LEVEL_RU] = "lock-ru", [LEVEL_RC] = "lock-rc", [LEVEL_RR] = "lock-rr", [LEVEL_SER] = "2pl"},
    {[LEVEL_RC] = "cockroachdb-rc", [LEVEL_SER] = "cockroachdb"},
    /* The product sqlserver would need a further option to equal sqlserver-rcsi. */
    {"sqlserver-ru", "sqlserver-rcsi", "sqlserver-rr", "sqlserver-snapshot", "sqlserver-ser"},
};

/* Returns false if the algorithm's name does not end with a level. */
static bool parse_suffix(const struct cc_ops *algorithm, enum level *level) {
    const char *suffix = strrchr(algorithm->name, '-');
    return algorithm->engine != NULL && suffix != NULL && level_parse(suffix + 1, level);
}

/* The algorithm that takes the input's level as an option, or NULL. */
static const struct cc_ops *product_of(const struct explore_input *input) {
    if (input->algorithm->product != NULL) {
        return input->algorithm;
    }
    enum level level;
    if (!parse_suffix(input->algorithm, &level)) {
        return NULL;
    }

    enum sql_dialect dialect = product_dialect(input->algorithm, input->options);
    for (size_t i = 0; i < cc_registry_count; i++) {
        if (cc_registry[i]->product != NULL && product_dialect(cc_registry[i], NULL) == dialect) {
            return cc_registry[i];
        }
    }
    return NULL;
}

/* The input's row of `families`, or NULL. */
static const char *const *siblings_of(const struct explore_input *input) {
    if (product_of(input) != NULL) {
        return NULL;
    }
    for (size_t i = 0; i < sizeof families / sizeof *families; i++) {
        for (enum level level = 0; level < LEVEL_SER; level++) {
            if (families[i][level] != NULL && cc_find(families[i][level]) == input->algorithm) {
                return families[i];
            }
        }
    }
    return NULL;
}

bool explore_level_has_siblings(const struct explore_input *input) { return siblings_of(input) != NULL; }

enum level explore_level_default(const struct explore_input *input) {
    enum level level;
    if (parse_suffix(input->algorithm, &level)) {
        return level;
    }
    return product_default_level(input->algorithm, input->options);
}

unsigned explore_level_all(const struct explore_input *input) {
    const struct cc_ops *product = product_of(input);
    if (product != NULL) {
        return product->levels;
    }
    const char *const *siblings = siblings_of(input);
    if (siblings == NULL) {
        return cc_levels(input->algorithm, input->options);
    }

    unsigned levels = 0;
    for (enum level level = 0; level < LEVEL_COUNT; level++) {
        if (siblings[level] != NULL) {
            levels |= 1u << level;
        }
    }
    return levels;
}

unsigned explore_level_others(const struct explore_input *input, const struct explore_subject *subject) {
    bool has_default = product_of(input) != NULL || explore_level_has_siblings(input);
    if (!has_default || subject->mistake.length > 0 || subject->sets_level) {
        return 0;
    }
    unsigned levels = explore_level_all(input) & ~(1u << explore_level_default(input));
    /* PostgreSQL's READ UNCOMMITTED equals READ COMMITTED. */
    return product_dialect(input->algorithm, NULL) == SQL_POSTGRES ? levels & ~(1u << LEVEL_RU) : levels;
}

/* The value of the product's option `level` for this level. */
static const char *choice_for(const struct cc_ops *product, enum level level) {
    const char *const *choice = option_find(product->options, "level")->choices;
    enum level named = LEVEL_COUNT;
    while (*choice != NULL && !(level_parse(*choice, &named) && named == level)) {
        choice++;
    }
    CHECK(*choice != NULL);
    return *choice;
}

struct explore_level_flags explore_level_flags_for(const struct explore_input *input, enum level level) {
    const struct cc_ops *product = product_of(input);
    const char *const *siblings = siblings_of(input);
    struct explore_level_flags flags = {0};
    if (product != NULL) {
        flags = (struct explore_level_flags){.algorithm = product, .level = choice_for(product, level)};
    } else if (siblings != NULL) {
        flags.algorithm = cc_find(siblings[level]);
    }

    if (flags.algorithm == input->algorithm) {
        flags.algorithm = NULL;
    }
    return flags;
}

/* 0 for the types of options that no two of these algorithms share. */
static size_t size_of(enum option_type type) {
    switch (type) {
    case OPTION_BOOL: return sizeof(bool);
    case OPTION_CHOICE: return sizeof(int);
    case OPTION_COUNT:
    case OPTION_SIZE:
    case OPTION_DURATION: return sizeof(int64_t);
    case OPTION_NUMBER:
    case OPTION_SHARE: return sizeof(double);
    case OPTION_DISTRIBUTION: return sizeof(struct distribution);
    case OPTION_CALL: return sizeof(struct option_call);
    default: return 0;
    }
}

/* The options of `algorithm`. Each option that the input's algorithm has too keeps the input's value. */
static void *carry_options(const struct explore_input *input, const struct cc_ops *algorithm) {
    const struct option_table *table = input->algorithm->options;
    char *old = options_new(table, input->options);
    char *options = options_new(algorithm->options, NULL);
    for (size_t i = 0; i < table->count; i++) {
        const struct option *from = &table->options[i];
        const struct option *to = option_find(algorithm->options, from->name);
        if (to != NULL) {
            CHECK(to->type == from->type && size_of(to->type) > 0);
            memcpy(options + to->offset, old + from->offset, size_of(to->type));
        }
    }
    mem_free(old);
    return options;
}

void *explore_level_apply(struct explore_input *input, struct explore_level_flags flags) {
    void *options;
    if (flags.algorithm != NULL) {
        options = carry_options(input, flags.algorithm);
        input->algorithm = flags.algorithm;
    } else {
        options = options_new(input->algorithm->options, input->options);
    }
    input->options = options;

    if (flags.level != NULL) {
        SCOPED_TEXT(error);
        bool is_parsed = option_parse(option_find(input->algorithm->options, "level"), flags.level, options, &error);
        CHECK(is_parsed);
    }
    return options;
}
