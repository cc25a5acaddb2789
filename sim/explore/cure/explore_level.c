#include "sim/explore/cure/explore_level.h"

#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"

unsigned explore_level_others(const struct explore_input *input, const struct explore_subject *subject) {
    const struct cc_ops *algorithm = input->algorithm;
    if (algorithm->product == NULL || subject->mistake.length > 0 || subject->sets_level) {
        return 0;
    }
    unsigned levels = algorithm->levels & ~(1u << product_default_level(algorithm, input->options));
    /* PostgreSQL's READ UNCOMMITTED equals READ COMMITTED. */
    return product_dialect(algorithm, NULL) == SQL_POSTGRES ? levels & ~(1u << LEVEL_RU) : levels;
}

void *explore_level_options(const struct explore_input *input, const char *level) {
    const struct option_table *table = input->algorithm->options;
    void *options = options_new(table, input->options);
    if (level != NULL) {
        SCOPED_TEXT(error);
        bool is_parsed = option_parse(option_find(table, "level"), level, options, &error);
        CHECK(is_parsed);
    }
    return options;
}
