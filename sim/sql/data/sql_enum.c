/* sql_enum.c - the values of enums (sql_object.h).
 *
 * The type of an enum is a text with `labels`. Its values have the kind SQL_ENUM, and sort by their position. Each value
 * knows all labels, so a text that meets it can be converted without the type. */
#include "sim/core/base/assertion.h"
#include "sim/sql/data/sql_object.h"

/* The bytes of an object. */
struct sql_member {
    int64_t labels, position;
};

static const struct sql_member *member_of(const struct sql_values *values, int64_t value) {
    return sql_object_of(values, value)->bytes;
}

int64_t sql_enum_position(const struct sql_values *values, int64_t value) { return member_of(values, value)->position; }

const char *sql_enum_label(const struct sql_values *values, int64_t value) {
    const struct sql_member *member = member_of(values, value);
    return sql_text_of(values, sql_tuple_of(values, member->labels, NULL)[member->position - 1]);
}

/* MySQL compares by the collation, and ignores blanks at the end. Returns 0 if the text is no label. */
static int64_t find_label(const struct sql_values *values, int64_t text, int64_t labels, int collation) {
    size_t count;
    const int64_t *items = sql_tuple_of(values, labels, &count);
    struct sql_object wanted = *sql_object_of(values, text);
    wanted.detail = (int16_t)collation;
    if (sql_is_innodb(values->dialect)) {
        wanted.size = (uint32_t)sql_collation_unpadded(&wanted);
    }

    for (size_t i = 0; i < count; i++) {
        if (items[i] == text || sql_collation_compare(values, &wanted, sql_object_of(values, items[i])) == 0) {
            return (int64_t)i + 1;
        }
    }
    return 0;
}

int64_t sql_enum_find(struct sql_values *values, int64_t value, struct sql_type type) {
    CHECK(type.labels != 0);
    int collation = sql_collation_of(values->dialect, type);
    bool is_position = sql_is_integer(value) && sql_is_innodb(values->dialect);
    struct sql_member member = {.labels = type.labels, .position = value};
    if (!is_position) {
        member.position = find_label(values, sql_value_spell(values, value), type.labels, collation);
    }

    size_t count;
    sql_tuple_of(values, type.labels, &count);
    if (member.position < 1 || member.position > (int64_t)count) {
        return SQL_NULL;
    }
    return sql_object_intern(values, SQL_ENUM, collation, &member, sizeof member);
}

int64_t sql_enum_convert(struct sql_values *values, int64_t value, struct sql_type type) {
    if (sql_kind_of(values, value) == SQL_ENUM && member_of(values, value)->labels == type.labels) {
        return value;
    }

    int64_t found = sql_enum_find(values, value, type);
    if (found == SQL_NULL && sql_kind_of(values, value) == SQL_TEXT) { /* the text may spell a position */
        int64_t position;
        if (text_parse_integer(sql_text_of(values, value), &position) && position > 0) {
            found = sql_enum_find(values, position, type);
        }
    }

    if (found == SQL_NULL) {
        return sql_value_fail(values, SQL_FAILS_BAD_LABEL, value);
    }
    return found;
}

/* What `value` counts as in a comparison with `other`. At least one of them is an enum. */
int64_t sql_enum_adapt(struct sql_values *values, int64_t value, int64_t other) {
    enum sql_kind kind = sql_kind_of(values, value);
    enum sql_kind other_kind = sql_kind_of(values, other);
    bool text_becomes_enum = !sql_is_innodb(values->dialect);
    if (kind == SQL_TEXT && text_becomes_enum) {
        struct sql_type type = {.kind = SQL_TEXT, .labels = member_of(values, other)->labels};
        return sql_enum_convert(values, value, type);
    }
    if (kind != SQL_ENUM) {
        return value;
    }

    bool has_same_type = other_kind == SQL_ENUM && member_of(values, value)->labels == member_of(values, other)->labels;
    bool other_is_converted = other_kind == SQL_TEXT && text_becomes_enum;
    if (has_same_type || other_is_converted) {
        return value;
    }
    if (sql_kind_is_number(other_kind)) {
        return sql_enum_position(values, value);
    }
    return sql_value_spell(values, value);
}
