/* table_fill.c - invents rows. Their keys are those that the scripts ask for. Each other column gets a value that
 * passes the scripts' first test of that column: if a script tests `state = 'new'`, the rows have that state. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/table_setup.h"

static bool tests(const struct column_use *use, const char *column) {
    return use->kind >= USE_TEST && sql_same_name(use->column, column);
}

/* Returns the range of values that the scripts look for in a column. A constant bound, as in n > 0, does not count. */
static struct script_value sought(const struct table_use *table, const char *column) {
    struct script_value all = {0};
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (tests(use, column) && use->op != SQL_NE && (use->op == SQL_EQ || use->value.literal == NULL)) {
            script_value_include(&all, &use->value);
        }
    }
    return all;
}

static double count_of(const struct script_value *range) { return floor(range->high - range->low) + 1; }

static const struct sql_column *column_of(const struct sql_index *index, size_t place) {
    return &index->relation->columns.items[index->columns.items[place]];
}

/* The primary key, or else the first unique index, or else an index in which the scripts look for numbers. */
static const struct sql_index *key_of(const struct table_use *table) {
    const struct sql_index *key = NULL;
    int best = 0;
    for (size_t i = 0; i < table->relation->indexes.count; i++) {
        const struct sql_index *index = table->relation->indexes.items[i];
        if (!index->is_internal && index->where == NULL && !column_of(index, 0)->is_internal) {
            struct script_value range = sought(table, column_of(index, 0)->name);
            int rank = index->primary ? 3 : index->unique ? 2 : range.is_bounded && range.literal == NULL;
            key = rank > best ? index : key;
            best = rank > best ? rank : best;
        }
    }
    return key;
}

/* ---- The size ---- */

static bool is_read(const struct table_use *table) {
    bool found = false;
    for (size_t i = 0; i < table->uses.count; i++) {
        enum use_kind kind = table->uses.items[i].kind;
        found |= kind == USE_SEARCH || (kind >= USE_TEST && table->uses.items[i].command != NULL);
    }
    return found;
}

/* Returns how many keys are needed to cover all keys that the scripts draw, or -1 if that is unknown. A key of one
 * column starts at 1 or lower. */
static double count_keys(const struct table_use *table, const struct sql_index *key) {
    double count = key != NULL ? 1 : -1;
    for (size_t i = 0; key != NULL && i < key->declared; i++) {
        struct script_value range = sought(table, column_of(key, i)->name);
        if (!range.is_bounded) {
            return -1;
        }
        range.low = key->declared == 1 ? fmin(range.low, 1) : range.low;
        count *= count_of(&range);
    }
    return count;
}

bool table_folds(const struct table_use *table, const struct column_use *use) {
    return table->folded_key != NULL && tests(use, table->folded_key) && use->value.is_bounded &&
           (use->value.scales || use->value.high >= (double)(table->first_key + TABLE_FOLDED_ROWS));
}

static bool can_fold(const struct table_use *table) {
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        bool has_key = use->kind != USE_SEARCH;
        for (size_t k = 0; k < table->uses.count; k++) {
            const struct column_use *other = &table->uses.items[k];
            has_key |= other->source == use->source && tests(other, table->folded_key) && other->op == SQL_EQ;
        }
        if (!has_key || (table_folds(table, use) && (use->op != SQL_EQ || use->value.variable == NULL))) {
            return false;
        }
    }
    return true;
}

/* Sets the first key, and folds the table if it can. Adds the number of rows as SQL. */
static void add_size(struct table_use *table, const struct sql_index *key, int64_t scale, struct text *size) {
    const char *column = key != NULL && key->declared == 1 ? column_of(key, 0)->name : NULL;
    struct script_value range = column != NULL ? sought(table, column) : (struct script_value){0};
    bool starts_at_low = range.is_bounded && (range.low < 1 || range.high > (double)table->rows);
    bool scales = range.scales && range.high == (double)table->rows && range.low == 1 && table->rows % scale == 0;
    table->first_key = starts_at_low ? (int64_t)range.low : 1;
    table->folded_key = range.is_bounded && table->rows + scales > TABLE_FOLDED_ROWS ? column : NULL;
    table->folded_key = table->folded_key != NULL && can_fold(table) ? column : NULL;
    text_add(size, "%s%" PRId64 "%s%s", table->folded_key != NULL ? "least(" : "", table->rows / (scales ? scale : 1),
             scales ? " * :scale" : "", table->folded_key != NULL ? ", :rows_most)" : "");
}

/* ---- Values ---- */

/* Adds the SQL expression first + (n - 1) / stride % count, for row number n. A count of 0 means no modulo. */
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

/* Turns distinct numbers into distinct values. The first rows get the texts that the scripts name. */
static void add_distinct(const struct table_use *table, const struct sql_column *column, const char *number,
                         struct text *out) {
    const char *prefix = sought(table, column->name).prefix;
    struct text cases = {0};
    size_t named = 0;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (tests(use, column->name) && use->op == SQL_EQ && use->value.kind == SQL_TEXT &&
            use->value.literal != NULL && strstr(text_string(&cases), use->value.literal) == NULL) {
            text_add(&cases, " WHEN %zu THEN %s", ++named, use->value.literal);
        }
    }
    if (named > 0) {
        text_add(out, "CASE %s%s ELSE ", number, cases.bytes);
    }
    switch (column->type.kind) {
    case SQL_TEXT: text_add(out, "%s || (%s)", prefix != NULL ? prefix : "''", number); break;
    case SQL_UUID: text_add(out, "gen_random_uuid()"); break;
    case SQL_DATE:
    case SQL_TIMESTAMP:
        text_add(out, "now() - (%s) * interval '1 %s'", number, column->type.kind == SQL_DATE ? "day" : "second");
        break;
    default: text_add(out, "%s", number);
    }
    text_add(out, "%s", named > 0 ? " END" : "");
    text_free(&cases);
}

/* Adds the expression for one column of a composite key. From row to row, the columns advance like the digits of a
 * counter. The last column whose range is unknown is the highest digit, and has no upper bound. */
static void add_key_number(const struct table_use *table, const struct sql_index *key, size_t place, struct text *out) {
    size_t open = 0;
    for (size_t i = 0; i < key->declared; i++) {
        open = sought(table, column_of(key, i)->name).is_bounded ? open : i;
    }
    double stride = 1;
    for (size_t i = key->declared; i-- > 0;) {
        struct script_value range = sought(table, column_of(key, i)->name);
        stride *= i != open && (place == open || i > place) && range.is_bounded ? count_of(&range) : 1;
    }
    struct script_value range = sought(table, column_of(key, place)->name);
    double first = key->declared == 1 ? (double)table->first_key : range.is_bounded ? range.low : 1;
    add_number(first, stride, place == open ? 0 : range.is_bounded ? count_of(&range) : 1, out);
}

static bool is_unique(const struct sql_relation *relation, const struct sql_column *column) {
    bool found = false;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        for (size_t k = 0; index->unique && k < index->declared; k++) {
            const struct sql_column *own = column_of(index, k);
            /* An index on an expression, such as lower(email), has the column as its argument. */
            const struct sql_expr *expr = own->generated;
            while (expr != NULL && expr->args.count > 0) {
                expr = expr->args.items[0];
            }
            found |= (own == column && k + 1 == index->declared) ||
                     (expr != NULL && sql_same_name(expr->name, column->name));
        }
    }
    return found;
}

/* Adds a value that passes the test for a long time, such as a stock that no run uses up. */
static void add_passing(const struct sql_column *column, const struct column_use *test, struct text *out) {
    const struct sql_type *type = &column->type;
    bool is_upper = test->op == SQL_LT || test->op == SQL_LE;
    double plenty = type->bits == 16   ? 1e4
                    : type->length > 0 ? fmin(1e9, pow(10, (double)type->length - type->scale) / 2)
                                       : 1e9;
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

static void add_tested(const struct table_use *table, const struct sql_column *column, struct text *out) {
    const struct column_use *first = NULL;
    struct script_value limits = {0};
    bool has_lower = false, has_upper = false;
    for (size_t i = 0; i < table->uses.count; i++) {
        const struct column_use *use = &table->uses.items[i];
        if (tests(use, column->name) && (use->op != SQL_EQ || use->value.literal != NULL || use->value.is_bounded)) {
            first = first != NULL ? first : use;
            has_lower |= use->value.is_bounded && (use->op == SQL_GT || use->op == SQL_GE);
            has_upper |= use->value.is_bounded && (use->op == SQL_LT || use->op == SQL_LE);
            script_value_include(&limits, &use->value);
        }
    }
    if (first != NULL && ((first->op == SQL_EQ && first->value.literal == NULL) || (has_lower && has_upper))) {
        SCOPED_TEXT(number);
        add_number(ceil(limits.low), 1, count_of(&limits), &number);
        add_distinct(table, column, number.bytes, out);
    } else if (first != NULL) {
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
        for (size_t t = 0; is_own && t < uses->tables.count; t++) {
            const struct table_use *parent = &uses->tables.items[t];
            if (parent->relation == reference->parent) {
                return parent->folded_key != NULL ? TABLE_FOLDED_ROWS : parent->rows;
            }
        }
    }
    return 0;
}

/* Adds the expression that fills a column. Adds nothing if the column's default is good enough. */
static void add_value(const struct script_uses *uses, const struct table_use *table, size_t number, struct text *out) {
    const struct sql_column *column = &table->relation->columns.items[number];
    const struct sql_index *key = key_of(table);
    SCOPED_TEXT(digits);
    for (size_t i = 0; key != NULL && i < key->declared; i++) {
        if (column_of(key, i) == column) {
            add_key_number(table, key, i, &digits);
        }
    }
    if (digits.length == 0 && is_unique(table->relation, column)) {
        text_add(&digits, "n");
    } else if (digits.length == 0) {
        add_tested(table, column, out);
    }
    if (digits.length + out->length == 0 && count_parents(uses, table->relation, number) > 0) {
        add_number(1, 1, (double)count_parents(uses, table->relation, number), &digits);
    }
    if (digits.length > 0 && (column->sequence == NULL || strcmp(digits.bytes, "n") != 0)) {
        add_distinct(table, column, digits.bytes, out);
    } else if (out->length == 0 && column->sequence == NULL && column->fallback == NULL) {
        text_add(out, "%s", plain_value(column));
    }
}

bool table_size(struct table_use *table, int64_t scale) {
    const struct sql_index *key = key_of(table);
    double keys = count_keys(table, key);
    bool is_estimate = table->is_estimate && fabs((double)table->rows / keys - 1) < .05;
    if (!is_read(table)) {
        table->rows = 0;
    } else if (table->rows < 0 || is_estimate) {
        table->rows = (int64_t)fmin(keys, 1e18);
    }
    add_size(table, key, scale, &table->size);
    return table->rows >= 0 && (table->rows <= TABLE_ROWS_MAX || table->folded_key != NULL);
}

void table_fill(const struct script_uses *uses, const struct table_use *table, struct text *out) {
    const struct sql_relation *relation = table->relation;
    SCOPED_TEXT(names);
    SCOPED_TEXT(values);
    SCOPED_TEXT(value);
    for (size_t i = 0; i < relation->columns.count && table->rows > 0; i++) {
        const struct sql_column *column = &relation->columns.items[i];
        text_clear(&value);
        if (!column->is_internal && column->generated == NULL) {
            add_value(uses, table, i, &value);
        }
        if (value.length > 0) {
            text_add(&names, ", ");
            table_add_name(NULL, column->name, &names);
            text_add(&values, ", %s", value.bytes);
        }
    }
    if (table->rows > 0 && names.length == 0) {
        const struct sql_column *first = relation->columns.items;
        while (first->sequence == NULL && first + 1 < relation->columns.items + relation->columns.count &&
               !first[1].is_internal) {
            first++;
        }
        text_add(&names, ", ");
        table_add_name(NULL, first->name, &names);
        if (first->sequence != NULL) {
            text_add(&values, ", nextval('%s')", first->sequence->name);
        } else {
            text_add(&values, ", NULL");
        }
    }
    if (table->rows > 0) {
        text_add(out, "INSERT INTO ");
        table_add_name(relation->schema, relation->name, out);
        text_add(out, " (%s)\n    SELECT %s FROM generate_series(1, %s) AS n;\n", names.bytes + 2, values.bytes + 2,
                 table->size.bytes);
    }
}
