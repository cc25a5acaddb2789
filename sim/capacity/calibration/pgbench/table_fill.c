/* table_fill.c - invents rows. Their keys are those that the scripts ask for. Each other column gets a value that
 * passes the scripts' first test of that column: if a script tests `state = 'new'`, the rows have that state. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/table_setup.h"

static bool is_test(const struct column_use *use) { return use->kind == USE_TEST || use->kind == USE_ARBITER; }

static bool tests(const struct column_use *use, const char *column) {
    return is_test(use) && sql_same_name(use->column, column);
}

/* Returns the range of values that the scripts look for in a column. A constant bound, as in n > 0, does not count. */
static struct script_value sought_range(const struct table_use *table, const char *column) {
    struct script_value all = {0};
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool is_constant_bound = use->op != SQL_EQ && use->value.literal != NULL;
        if (tests(use, column) && use->op != SQL_NE && !is_constant_bound) {
            script_value_include(&all, &use->value);
        }
    }
    return all;
}

static double count_of(const struct script_value *range) { return floor(range->high - range->low) + 1; }

static const struct sql_column *column_of(const struct sql_index *index, size_t place) {
    return &index->relation->columns.items[index->columns.items[place]];
}

/* How well an index serves as the key of the generated rows, from worst to best. */
enum index_fitness { FITNESS_NONE, FITNESS_SEARCHED, FITNESS_UNIQUE, FITNESS_PRIMARY };

static enum index_fitness fitness_of(const struct table_use *table, const struct sql_index *index) {
    if (index->is_internal || index->where != NULL || column_of(index, 0)->is_internal) {
        return FITNESS_NONE;
    }
    if (index->primary) {
        return FITNESS_PRIMARY;
    }
    if (index->unique) {
        return FITNESS_UNIQUE;
    }

    struct script_value range = sought_range(table, column_of(index, 0)->name);
    return range.is_bounded && range.literal == NULL ? FITNESS_SEARCHED : FITNESS_NONE;
}

/* The primary key, or else the first unique index, or else an index in which the scripts look for numbers. */
static const struct sql_index *key_of(const struct table_use *table) {
    const struct sql_index *key = NULL;
    enum index_fitness best = FITNESS_NONE;
    for (size_t i = 0; i < table->relation->indexes.count; i++) {
        const struct sql_index *index = table->relation->indexes.items[i];
        enum index_fitness fitness = fitness_of(table, index);
        if (fitness > best) {
            key = index;
            best = fitness;
        }
    }
    return key;
}

/* ---- The size ---- */

static bool is_read(const struct table_use *table) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool is_test_in_script = is_test(use) && use->command != NULL; /* a CHECK has no command */
        if (use->kind == USE_SEARCH || is_test_in_script) {
            return true;
        }
    }
    return false;
}

/* Returns how many keys are needed to cover all keys that the scripts draw, or -1 if that is unknown. A key of one
 * column starts at 1 or lower. */
static double count_keys(const struct table_use *table, const struct sql_index *key) {
    if (key == NULL) {
        return -1;
    }

    double count = 1;
    for (size_t i = 0; i < key->declared; i++) {
        struct script_value range = sought_range(table, column_of(key, i)->name);
        if (!range.is_bounded) {
            return -1;
        }
        if (key->declared == 1) {
            range.low = fmin(range.low, 1);
        }
        count *= count_of(&range);
    }
    return count;
}

bool table_folds(const struct table_use *table, const struct column_use *use) {
    if (table->folded_key == NULL || !tests(use, table->folded_key) || !use->value.is_bounded) {
        return false;
    }
    return use->value.scales || use->value.high >= (double)(table->first_key + TABLE_FOLDED_ROWS);
}

static bool searches_by_key(const struct table_use *table, const struct sql_source *search) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (use->source == search && tests(use, table->folded_key) && use->op == SQL_EQ) {
            return true;
        }
    }
    return false;
}

/* Each search must use the folded key. A key that may be too large must be a variable, so that a \set can reduce it. */
static bool can_fold(const struct table_use *table) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (use->kind == USE_SEARCH && !searches_by_key(table, use->source)) {
            return false;
        }

        bool equals_variable = use->op == SQL_EQ && use->value.variable != NULL;
        if (table_folds(table, use) && !equals_variable) {
            return false;
        }
    }
    return true;
}

/* Sets the first key, and folds the table if it is large enough and can be folded. `range` holds the keys that the
 * scripts look for in `column`. */
static void place_keys(struct table_use *table, const char *column, const struct script_value *range, bool scales) {
    table->first_key = 1;
    table->folded_key = NULL;
    if (!range->is_bounded) {
        return;
    }
    if (range->low < 1 || range->high > (double)table->rows) {
        table->first_key = (int64_t)range->low;
    }

    bool may_outgrow_limit = scales && table->rows == TABLE_FOLDED_ROWS;
    if (table->rows > TABLE_FOLDED_ROWS || may_outgrow_limit) {
        table->folded_key = column; /* can_fold tests this choice */
        if (!can_fold(table)) {
            table->folded_key = NULL;
        }
    }
}

/* Sets the table's first key, and adds its number of rows as SQL. A large table may be folded: it gets only
 * :rows_most rows, and the scripts' keys wrap around. */
static void add_size(struct table_use *table, const struct sql_index *key, int64_t scale, struct text *size) {
    const char *column = NULL;
    struct script_value range = {0};
    bool has_single_column_key = key != NULL && key->declared == 1;
    if (has_single_column_key) {
        column = column_of(key, 0)->name;
        range = sought_range(table, column);
    }
    bool covers_table = range.low == 1 && range.high == (double)table->rows;
    bool scales = range.scales && covers_table && table->rows % scale == 0;
    place_keys(table, column, &range, scales);

    SCOPED_TEXT(rows);
    if (scales) {
        text_add(&rows, "%" PRId64 " * :scale", table->rows / scale);
    } else {
        text_add(&rows, "%" PRId64, table->rows);
    }
    if (table->folded_key != NULL) {
        text_add(size, "least(%s, :rows_most)", rows.bytes);
    } else {
        text_add(size, "%s", rows.bytes);
    }
}

/* ---- Values ---- */

#define NO_MODULO 0

/* Adds the SQL expression first + (n - 1) / stride % count, for row number n. `count` may be NO_MODULO. */
static void add_number(double first, double stride, double count, struct text *out) {
    if (stride == 1 && count == 0) {
        text_add(out, "n");
        if (first != 1) {
            text_add(out, " %c %.0f", first > 1 ? '+' : '-', fabs(first - 1));
        }
        return;
    }

    text_add(out, "%.0f + (n - 1)", first);
    if (stride > 1) {
        text_add(out, " / %.0f", stride);
    }
    if (count > 0) {
        text_add(out, " %% %.0f", count);
    }
}

/* Adds " WHEN 1 THEN 'a' WHEN 2 THEN 'b'" for the texts that the scripts look for in the column. */
static void add_named_texts(const struct table_use *table, const struct sql_column *column, struct text *cases) {
    size_t count = 0;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool equals_text = use->op == SQL_EQ && use->value.kind == SQL_TEXT && use->value.literal != NULL;
        if (!tests(use, column->name) || !equals_text) {
            continue;
        }

        bool is_new = strstr(text_string(cases), use->value.literal) == NULL;
        if (is_new) {
            count++;
            text_add(cases, " WHEN %zu THEN %s", count, use->value.literal);
        }
    }
}

/* Turns distinct numbers into distinct values. The first rows get the texts that the scripts name. `number` is an
 * SQL expression, such as `n`. */
static void add_distinct(const struct table_use *table, const struct sql_column *column, const char *number,
                         struct text *out) {
    const char *prefix = sought_range(table, column->name).prefix;
    SCOPED_TEXT(value);
    switch (column->type.kind) {
    case SQL_TEXT: text_add(&value, "%s || (%s)", prefix != NULL ? prefix : "''", number); break;
    case SQL_UUID: text_add(&value, "gen_random_uuid()"); break;
    case SQL_DATE: text_add(&value, "now() - (%s) * interval '1 day'", number); break;
    case SQL_TIMESTAMP: text_add(&value, "now() - (%s) * interval '1 second'", number); break;
    default: text_add(&value, "%s", number);
    }

    SCOPED_TEXT(cases);
    add_named_texts(table, column, &cases);
    if (cases.length > 0) {
        text_add(out, "CASE %s%s ELSE %s END", number, cases.bytes, value.bytes);
    } else {
        text_add(out, "%s", value.bytes);
    }
}

/* Adds values that cycle through `count` numbers, from `first` on. */
static void add_cycle(const struct table_use *table, const struct sql_column *column, double first, double count,
                      struct text *out) {
    SCOPED_TEXT(number);
    add_number(first, 1, count, &number);
    add_distinct(table, column, number.bytes, out);
}

/* Returns the values of a column of the key. A column whose range is unknown has only the value 1. */
static struct script_value digit_range(const struct table_use *table, const struct sql_index *key, size_t place) {
    struct script_value range = sought_range(table, column_of(key, place)->name);
    return range.is_bounded ? range : script_value_between(1, 1);
}

/* Adds the expression for one column of a composite key. From row to row, the columns advance like the digits of a
 * counter. The last column whose range is unknown is the highest digit, and has no upper bound. */
static void add_key_number(const struct table_use *table, const struct sql_index *key, size_t digit, struct text *out) {
    size_t highest = 0;
    for (size_t i = 0; i < key->declared; i++) {
        if (!sought_range(table, column_of(key, i)->name).is_bounded) {
            highest = i;
        }
    }

    /* A digit advances once for all combinations of the lower digits. */
    double stride = 1;
    for (size_t i = key->declared; i-- > 0;) {
        if (i == highest) {
            continue;
        }
        bool is_lower_digit = digit == highest || i > digit;
        if (is_lower_digit) {
            struct script_value lower = digit_range(table, key, i);
            stride *= count_of(&lower);
        }
    }

    struct script_value range = digit_range(table, key, digit);
    double first = key->declared == 1 ? (double)table->first_key : range.low;
    double count = digit == highest ? NO_MODULO : count_of(&range);
    add_number(first, stride, count, out);
}

/* An index on an expression, such as lower(email), has the column as its innermost first argument. */
static bool is_computed_from(const struct sql_column *indexed, const struct sql_column *column) {
    const struct sql_expr *expr = indexed->generated;
    while (expr != NULL && expr->args.count > 0) {
        expr = expr->args.items[0];
    }
    return expr != NULL && sql_same_name(expr->name, column->name);
}

/* Whether the column needs distinct values for a unique index. Distinct values in its last column are enough. */
static bool is_unique(const struct sql_relation *relation, const struct sql_column *column) {
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (!index->unique) {
            continue;
        }

        for (size_t place = 0; place < index->declared; place++) {
            const struct sql_column *indexed = column_of(index, place);
            bool is_last_column = indexed == column && place + 1 == index->declared;
            if (is_last_column || is_computed_from(indexed, column)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns a large number that still leaves room in the type. */
static double large_value(const struct sql_type *type) {
    if (type->bits == 16) {
        return 1e4;
    }
    if (type->length > 0) {
        double whole_digits = (double)type->length - type->scale;
        return fmin(1e9, pow(10, whole_digits) / 2);
    }
    return 1e9;
}

/* Adds a value that passes the test for a long time, such as a stock that no run uses up. */
static void add_passing(const struct sql_column *column, const struct column_use *test, struct text *out) {
    const struct sql_type *type = &column->type;
    bool is_upper = test->op == SQL_LT || test->op == SQL_LE;
    double plenty = large_value(type);

    if (test->op == SQL_EQ) {
        text_add(out, "%s", test->value.literal);
    } else if (type->kind == SQL_INTEGER || type->kind == SQL_DECIMAL) {
        text_add(out, "%.0f", floor(is_upper ? -plenty : plenty));
    } else if (type->kind == SQL_TIMESTAMP || type->kind == SQL_DATE) {
        text_add(out, "now() %c interval '1000 days'", is_upper ? '-' : '+');
    } else if (type->kind == SQL_TEXT) {
        text_add(out, "'%s'", is_upper ? "" : "x");
    }
}

/* Adds values that pass the tests of the column. Adds nothing if no test shows what they should be. */
static void add_tested(const struct table_use *table, const struct sql_column *column, struct text *out) {
    const struct column_use *first = NULL;
    struct script_value limits = {0};
    bool has_lower = false, has_upper = false;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool equals_unknown = use->op == SQL_EQ && use->value.literal == NULL && !use->value.is_bounded;
        if (!tests(use, column->name) || equals_unknown) {
            continue;
        }
        if (first == NULL) {
            first = use;
        }
        if (!use->value.is_bounded) {
            continue;
        }

        script_value_include(&limits, &use->value);
        if (use->op == SQL_GT || use->op == SQL_GE) {
            has_lower = true;
        } else if (use->op == SQL_LT || use->op == SQL_LE) {
            has_upper = true;
        }
    }
    if (first == NULL) {
        return;
    }

    bool equals_random = first->op == SQL_EQ && first->value.literal == NULL;
    bool is_range = has_lower && has_upper;
    if (equals_random || is_range) {
        add_cycle(table, column, ceil(limits.low), count_of(&limits), out);
    } else {
        add_passing(column, first, out);
    }
}

static const char *plain_value(const struct sql_column *column) {
    switch (column->type.kind) {
    case SQL_INTEGER:
    case SQL_DECIMAL: return "0";
    case SQL_BOOLEAN: return "false";
    case SQL_DATE:
    case SQL_TIMESTAMP: return "now()";
    case SQL_UUID: return column->not_null ? "gen_random_uuid()" : "";
    case SQL_INTERVAL: return column->not_null ? "interval '1 day'" : "";
    case SQL_TEXT: return column->not_null ? "''" : "";
    default: return column->not_null ? "'{}'" : "";
    }
}

/* Returns the number of rows to which a column refers, or 0. */
static int64_t count_parents(const struct script_uses *uses, const struct sql_relation *relation, size_t column) {
    for (size_t i = 0; i < relation->parents.count; i++) {
        const struct sql_reference *reference = relation->parents.items[i];
        bool is_own = reference->columns.count == 1 && reference->columns.items[0] == (int)column;
        if (!is_own) {
            continue;
        }

        for (size_t t = 0; t < uses->tables.count; t++) {
            const struct table_use *parent = &uses->tables.items[t];
            if (parent->relation == reference->parent) {
                return parent->folded_key != NULL ? TABLE_FOLDED_ROWS : parent->rows;
            }
        }
    }
    return 0;
}

/* If a key or a unique index needs distinct values in the column, adds the expression that numbers them. */
static void add_unique_number(const struct table_use *table, const struct sql_column *column, struct text *out) {
    const struct sql_index *key = key_of(table);
    size_t key_columns = key != NULL ? key->declared : 0;
    for (size_t i = 0; i < key_columns; i++) {
        if (column_of(key, i) == column) {
            add_key_number(table, key, i, out);
        }
    }

    if (out->length == 0 && is_unique(table->relation, column)) {
        text_add(out, "n");
    }
}

/* Writes the expression that fills a column into the empty text `out`. It stays empty if the default is good enough. */
static void add_value(const struct script_uses *uses, const struct table_use *table, size_t position,
                      struct text *out) {
    const struct sql_column *column = &table->relation->columns.items[position];
    SCOPED_TEXT(number);
    add_unique_number(table, column, &number);
    bool must_be_distinct = number.length > 0;
    if (must_be_distinct) {
        /* In the generated INSERT, `n` is the row's number: 1, 2, 3 and so on. */
        bool sequence_gives_same = column->sequence != NULL && strcmp(number.bytes, "n") == 0;
        if (!sequence_gives_same) {
            add_distinct(table, column, number.bytes, out);
        }
        return;
    }

    add_tested(table, column, out);
    if (out->length > 0) {
        return;
    }

    bool has_default = column->sequence != NULL || column->fallback != NULL;
    int64_t parents = count_parents(uses, table->relation, position);
    if (parents > 0) {
        /* A foreign key cycles through the keys 1 to `parents`. */
        add_cycle(table, column, 1, (double)parents, out);
    } else if (!has_default) {
        text_add(out, "%s", plain_value(column));
    }
}

bool table_size(struct table_use *table, int64_t scale) {
    const struct sql_index *key = key_of(table);
    double keys = count_keys(table, key);
    bool estimate_matches_keys = table->is_estimate && fabs((double)table->rows / keys - 1) < .05;
    if (!is_read(table)) {
        table->rows = 0;
    } else if (table->rows < 0 || estimate_matches_keys) {
        table->rows = (int64_t)fmin(keys, 1e18);
    }
    add_size(table, key, scale, &table->size);

    bool fits = table->rows <= TABLE_ROWS_MAX || table->folded_key != NULL;
    return table->rows >= 0 && fits;
}

/* INSERT ... SELECT needs a column even if all have their defaults. Takes the first one with a sequence, or else the
 * last one. */
static void add_any_column(const struct sql_relation *relation, struct text *names, struct text *values) {
    const struct sql_column *column = &relation->columns.items[0];
    for (size_t i = 1; i < relation->columns.count; i++) {
        if (column->sequence != NULL || relation->columns.items[i].is_internal) {
            break;
        }
        column = &relation->columns.items[i];
    }

    table_add_identifier(column->name, names);
    if (column->sequence != NULL) {
        text_add(values, "nextval('%s')", column->sequence->name);
    } else {
        text_add(values, "NULL");
    }
}

void table_fill(const struct script_uses *uses, const struct table_use *table, struct text *out) {
    if (table->rows <= 0) {
        return;
    }

    const struct sql_relation *relation = table->relation;
    SCOPED_TEXT(names);
    SCOPED_TEXT(values);
    for (size_t i = 0; i < relation->columns.count; i++) {
        const struct sql_column *column = &relation->columns.items[i];
        if (column->is_internal || column->generated != NULL) {
            continue;
        }
        SCOPED_TEXT(value);
        add_value(uses, table, i, &value);
        bool takes_default = value.length == 0;
        if (takes_default) {
            continue;
        }

        if (names.length > 0) {
            text_add(&names, ", ");
            text_add(&values, ", ");
        }
        table_add_identifier(column->name, &names);
        text_add(&values, "%s", value.bytes);
    }
    if (names.length == 0) {
        add_any_column(relation, &names, &values);
    }

    text_add(out, "INSERT INTO ");
    table_add_name(relation->schema, relation->name, out);
    text_add(out, " (%s)\n    SELECT %s FROM generate_series(1, %s) AS n;\n", names.bytes, values.bytes,
             table->size.bytes);
}
