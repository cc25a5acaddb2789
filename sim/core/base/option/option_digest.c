/* option_digest.c - hashes and compares the values of options. Structs are hashed member by member, because their
 * padding bytes are undefined. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/option/option.h"

static uint64_t add_number(uint64_t digest, double number) {
    uint64_t bits;
    memcpy(&bits, &number, sizeof bits);
    return digest_add(digest, bits);
}

static uint64_t add_distribution(uint64_t digest, const struct distribution *time) {
    digest = digest_add(digest, (uint64_t)time->kind);
    digest = digest_add(digest, (uint64_t)time->stages);
    digest = digest_add(digest, (uint64_t)time->mean_ns);
    digest = digest_add(digest, (uint64_t)time->low_ns);
    digest = digest_add(digest, (uint64_t)time->high_ns);
    digest = add_number(digest, time->mu);
    return add_number(digest, time->sigma);
}

static uint64_t add_call(uint64_t digest, const struct option_call *call) {
    digest = digest_add(digest, (uint64_t)call->choice);
    for (int i = 0; i < OPTION_CALL_ARGUMENTS; i++) {
        digest = add_number(digest_add(digest, (uint64_t)call->integer[i]), call->number[i]);
    }
    return add_distribution(digest, &call->distribution);
}

static uint64_t add_profile(uint64_t digest, const struct option_profile *profile) {
    digest = digest_add(digest, (uint64_t)profile->count);
    for (int i = 0; i < profile->count; i++) {
        digest = digest_add(digest, (uint64_t)profile->period[i].duration_ns);
        digest = add_number(digest, profile->period[i].per_second);
    }
    return digest;
}

static uint64_t add_field(uint64_t digest, enum option_type type, const void *field) {
    switch (type) {
    case OPTION_BOOL: return digest_add(digest, *(const bool *)field);
    case OPTION_COUNT:
    case OPTION_SIZE:
    case OPTION_DURATION: return digest_add(digest, (uint64_t)*(const int64_t *)field);
    case OPTION_NUMBER:
    case OPTION_SHARE: return add_number(digest, *(const double *)field);
    case OPTION_CHOICE: return digest_add(digest, (uint64_t)*(const int *)field);
    case OPTION_DISTRIBUTION: return add_distribution(digest, field);
    case OPTION_NAME:
    case OPTION_WORDS:
    case OPTION_TEXT: return text_digest(digest, field);
    case OPTION_CALL: return add_call(digest, field);
    case OPTION_PROFILE: return add_profile(digest, field);
    }
    CHECK_MSG(false, "an option of unknown type");
    return digest;
}

static uint64_t field_digest(const struct option *option, const void *values) {
    return add_field(0, option->type, (const char *)values + option->offset);
}

/* Whether the option equals the parsed `text`. If `text` is NULL, compares with the value of an unset option. */
static bool has_value(const struct option_table *table, const void *values, const struct option *option,
                      const char *text) {
    void *other = mem_new(1, table->size);
    if (text != NULL) {
        SCOPED_TEXT(error);
        bool is_valid = option_parse(option, text, other, &error);
        CHECK_MSG(is_valid, "%s: %s", option->name, text_string(&error));
    }

    bool same = field_digest(option, values) == field_digest(option, other);
    mem_free(other);
    return same;
}

static bool is_left_out(const struct option_table *table, const void *values, const struct option *option) {
    bool has_default = (option->flags & (OPTION_REQUIRED | OPTION_OPTIONAL)) == 0;
    return (option->flags & OPTION_ADDED) != 0 &&
           has_value(table, values, option, has_default ? option->fallback : NULL);
}

uint64_t option_digest(const struct option_table *table, const void *values, uint64_t digest) {
    if (table == NULL) {
        return digest;
    }

    for (size_t i = 0; i < table->count; i++) {
        const struct option *option = &table->options[i];
        if (!is_left_out(table, values, option)) {
            digest = add_field(text_digest(digest, option->name), option->type, (const char *)values + option->offset);
        }
    }
    return digest;
}

bool option_is(const struct option_table *table, const void *values, const char *name, const char *text) {
    const struct option *option = option_find(table, name);
    CHECK_MSG(option != NULL, "there is no option %s", name);
    return has_value(table, values, option, text);
}
