/* sql_uncomputed.c - makes and reports the values that ccsim does not compute (sql_uncomputed.h).
 *
 * A digest covers the contents of the operands, not their handles, because a collection reuses handles, and because
 * two versions of a file are compared. */
#include "sim/sql/data/sql_uncomputed.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/digest.h"
#include "sim/sql/data/sql_object.h"

constexpr size_t DIGITS = 16;
constexpr size_t SHOWN_DIGITS = 8;

/* The length of the function's name, which begins behind the first character of the spelling. */
static size_t name_length(const char *spelling) { return strlen(spelling) - strlen("< #>") - DIGITS; }

struct sql_derivation sql_derivation_of_call(const char *function, struct sql_place place) {
    return (struct sql_derivation){.function = function,
                                   .function_length = strlen(function),
                                   .line = place.line,
                                   .digest = text_digest(0, function)};
}

struct sql_derivation sql_derivation_of_operator(enum sql_operator op, uint64_t variant) {
    return (struct sql_derivation){.digest = digest_add(digest_add(0, op), variant)};
}

void sql_derivation_add(const struct sql_values *values, struct sql_derivation *derivation, int64_t operand) {
    derivation->may_have_null |= sql_may_be_null(values, operand);
    if (sql_is_uncomputed(values, operand)) {
        const char *spelling = sql_uncomputed_spelling(values, operand);
        derivation->digest = text_digest(digest_add(derivation->digest, UINT64_MAX), spelling);
        if (derivation->function == NULL) {
            derivation->function = spelling + 1;
            derivation->function_length = name_length(spelling);
            derivation->line = sql_uncomputed_line(values, operand);
        }
        return;
    }

    SCOPED_TEXT(printed);
    sql_value_add(values, operand, SQL_UNKNOWN, &printed);
    uint64_t header = (uint64_t)printed.length << 8 | sql_kind_of(values, operand);
    derivation->digest = text_digest(digest_add(derivation->digest, header), text_string(&printed));
}

int64_t sql_derivation_end(struct sql_values *values, const struct sql_derivation *derivation, bool may_be_null) {
    SCOPED_TEXT(spelling);
    text_add(&spelling, "<%.*s #%016" PRIx64 ">", (int)derivation->function_length, derivation->function,
             digest_add(derivation->digest, 0));
    enum sql_certainty certainty = may_be_null ? SQL_UNCOMPUTED_OR_NULL : SQL_UNCOMPUTED;
    int64_t value = sql_object_intern(values, SQL_TEXT, certainty, spelling.bytes, spelling.length);
    if (value != SQL_NULL) {
        sql_uncomputed_set_line(values, value, derivation->line);
    }
    return value;
}

int64_t sql_derive(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b, bool may_be_null) {
    struct sql_derivation derivation = sql_derivation_of_operator(op, 0);
    sql_derivation_add(values, &derivation, a);
    sql_derivation_add(values, &derivation, b);
    return sql_derivation_end(values, &derivation, may_be_null);
}

bool sql_uncomputed_is_among(const struct sql_values *values, const int64_t *items, size_t count) {
    for (size_t i = 0; i < count && values->may_be_uncomputed; i++) {
        if (sql_is_uncomputed(values, items[i])) {
            return true;
        }
    }
    return false;
}

void sql_need_open(const struct sql_values *values, int64_t value) {
    if (!sql_is_uncomputed(values, value) || sql_need_of(values)->is_open) {
        return;
    }

    struct sql_need *need = sql_need_of(values);
    const char *spelling = sql_uncomputed_spelling(values, value);
    *need = (struct sql_need){.is_open = true, .line = sql_uncomputed_line(values, value), .clause = values->clause};
    snprintf(need->function, sizeof need->function, "%.*s", (int)name_length(spelling), spelling + 1);
}

bool sql_need_place(const struct sql_values *values, struct sql_place place, const char *clause) {
    struct sql_need *need = sql_need_of(values);
    if (need->is_open && need->place.line == 0 && need->clause == NULL) {
        need->place = place;
        need->clause = clause;
    }
    return need->is_open;
}

void sql_uncomputed_add(const struct sql_values *values, int64_t value, struct text *out) {
    const char *spelling = sql_uncomputed_spelling(values, value);
    text_add(out, "%.*s>", (int)(strlen("< #") + name_length(spelling) + SHOWN_DIGITS), spelling);
}
