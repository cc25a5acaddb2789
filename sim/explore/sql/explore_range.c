#include "sim/explore/sql/explore_range.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/sort.h"
#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/session/sql_audit.h"

const struct explore_range *explore_ranges_find(const struct explore_ranges *ranges,
                                                const struct sql_statement *statement, int64_t low, int64_t high) {
    for (size_t i = 0; i < ranges->count; i++) {
        const struct explore_range *range = &ranges->items[i];
        if (range->low == low && range->high == high && range->statement->query == statement->query) {
            return range;
        }
    }
    return NULL;
}

void explore_ranges_add(struct explore_ranges *ranges, const struct sql_script *script,
                        const struct sql_statement *statement, int64_t low, int64_t high) {
    struct explore_range range = {.statement = statement, .low = low, .high = high};
    range.variable = statement->command == SQL_ASSIGN ? script->variables.items[statement->stores.items[0]] : NULL;
    if (explore_ranges_find(ranges, statement, low, high) == NULL) {
        vector_push(ranges, range);
    }
}

void explore_ranges_free(struct explore_ranges *ranges) {
    for (size_t i = 0; i < ranges->count; i++) {
        vector_free(&ranges->items[i].keys);
    }
    vector_free(ranges);
}

/* ---- The keys of the rows ---- */

struct explore_finder {
    struct sql_player *player;
    struct explore_range *range;
    const struct sql_query *query; /* the query whose expressions are being visited */
};

static bool has_key(const struct sql_buffer *keys, int64_t key) {
    return keys->count > 0 && bsearch(&key, keys->items, keys->count, sizeof key, sort_by_int64) != NULL;
}

/* The values of a column that lie in the range, sorted. */
static struct sql_buffer read_column(const struct explore_finder *finder, const struct sql_relation *relation,
                                     int column) {
    struct table *table = sql_rows_of(relation)->table;
    struct sql_buffer keys = {0};
    int64_t row[SQL_COLUMNS_MAX + 2 * SQL_KEY_COLUMNS_MAX], value;
    for (int64_t key = INT64_MIN + 1;
         table != NULL && sql_audit_next(finder->player->server.store, table, &key, &value); key++) {
        sql_row_unpack(&finder->player->play->script->values, relation, key, value, row);
        if (sql_is_integer(row[column]) && finder->range->low <= row[column] && row[column] <= finder->range->high) {
            vector_push(&keys, row[column]);
        }
    }
    if (keys.count > 1) {
        qsort(keys.items, keys.count, sizeof *keys.items, sort_by_int64);
    }
    return keys;
}

/* Takes the variable's keys from a column. If the variable names rows of several tables, it takes the keys that the
 * tables share, provided that they share at least two. */
static void take_column(const struct explore_finder *finder, const struct sql_relation *relation, int column) {
    struct explore_range *range = finder->range;
    struct sql_buffer all = read_column(finder, relation, column), own = {0}, shared = {0};
    for (size_t i = 0; i < all.count; i++) {
        if (i == 0 || all.items[i] != all.items[i - 1]) {
            vector_push(&own, all.items[i]);
            if (has_key(&range->keys, all.items[i])) {
                vector_push(&shared, all.items[i]);
            }
        }
    }
    const struct sql_buffer *best = shared.count >= 2 ? &shared : own.count > range->keys.count ? &own : NULL;
    if (best != NULL) {
        range->keys.count = 0;
        sql_buffer_add(&range->keys, best->items, best->count);
    }
    range->is_key = true;
    vector_free(&all);
    vector_free(&own);
    vector_free(&shared);
}

static bool is_drawn(const struct explore_finder *finder, const struct sql_expr *expr) {
    return expr->op == SQL_CAST
               ? is_drawn(finder, expr->args.items[0])
               : expr->op == SQL_VARIABLE && (size_t)expr->value == finder->range->statement->stores.items[0];
}

static const struct sql_relation *relation_of(const struct explore_finder *finder, const struct sql_source *source) {
    return source->query == NULL ? sql_relation_find(finder->player->play->schema, source->schema, source->name) : NULL;
}

static void find_in_query(struct explore_finder finder, const struct sql_query *query);

/* Finds `column = :variable` and `column IN (.., :variable)`. */
static void find_in_expr(void *context, struct sql_expr *expr) {
    const struct explore_finder *finder = context;
    const struct sql_expr *name = NULL;
    bool compares = false;
    for (size_t i = 0; i < expr->args.count; i++) {
        name = expr->args.items[i]->op == SQL_COLUMN ? expr->args.items[i] : name;
        compares |= (expr->op == SQL_EQ || expr->op == SQL_IN) && is_drawn(finder, expr->args.items[i]);
        find_in_expr(context, expr->args.items[i]);
    }
    for (size_t i = 0; compares && name != NULL && i < finder->query->sources.count; i++) {
        const struct sql_source *source = finder->query->sources.items[i];
        const struct sql_relation *relation = relation_of(finder, source);
        int column = relation != NULL ? sql_column_find(relation, name->name) : -1;
        if (column >= 0 && (name->table == NULL || sql_same_name(name->table, source->alias))) {
            take_column(finder, relation, column);
        }
    }
    find_in_query(*finder, expr->query);
}

/* Finds the variable as the value of a foreign key. */
static void find_in_row(const struct explore_finder *finder, const struct sql_exprs *row) {
    const struct sql_query *insert = finder->query;
    const struct sql_relation *relation = relation_of(finder, insert->target);
    for (size_t i = 0; relation != NULL && i < row->count && i < relation->shown.count; i++) {
        int column =
            i < insert->columns.count ? sql_column_find(relation, insert->columns.items[i]) : relation->shown.items[i];
        for (size_t k = 0; k < relation->parents.count && is_drawn(finder, row->items[i]); k++) {
            const struct sql_reference *reference = relation->parents.items[k];
            if (reference->columns.items[0] == column) {
                take_column(finder, reference->parent, reference->parent_columns.items[0]);
            }
        }
    }
}

static void find_in_query(struct explore_finder finder, const struct sql_query *query) {
    if (query == NULL) {
        return;
    }
    finder.query = query;
    if (query->where != NULL) {
        find_in_expr(&finder, query->where);
    }
    sql_query_visit(query, find_in_expr, &finder);
    for (size_t i = 0; i < query->with.count; i++) {
        find_in_query(finder, query->with.items[i].query);
    }
    for (size_t i = 0; i < query->sources.count; i++) {
        find_in_query(finder, query->sources.items[i]->query);
    }
    for (size_t i = 0; i < query->arms.count; i++) {
        find_in_query(finder, query->arms.items[i]);
    }
    for (size_t i = 0; query->verb == SQL_INSERT && i < query->input->rows.count; i++) {
        find_in_row(&finder, &query->input->rows.items[i]);
    }
    find_in_query(finder, query->input);
}

void explore_ranges_read_keys(struct explore_ranges *ranges, struct sql_player *player) {
    const struct sql_statements *steps = &player->play->script->steps;
    for (size_t i = 0; i < ranges->count; i++) {
        struct explore_range *range = &ranges->items[i];
        for (size_t k = 0; k < steps->count && range->variable != NULL; k++) {
            if (steps->items[k]->session == range->statement->session) {
                find_in_query((struct explore_finder){player, range, NULL}, steps->items[k]->query);
            }
        }
        if (range->is_key && range->statement->query->items.items[0].expr->op != SQL_FUNCTION) {
            range->keys.count = 0; /* the key is computed from the random number */
        }
        for (range->absent = range->low; range->absent < range->high && has_key(&range->keys, range->absent);) {
            range->absent++;
        }
        range->has_absent = range->keys.count > 0 && !has_key(&range->keys, range->absent) && ranges->values > 1;
    }
}

/* ---- The values ---- */

/* Inserts the value into the sorted list, unless the list has it or is full. Returns the new count. */
static int add_value(int64_t *values, int count, int64_t value) {
    int at = 0;
    while (at < count && values[at] < value) {
        at++;
    }
    if (count == EXPLORE_VALUES_MAX || (at < count && values[at] == value)) {
        return count;
    }
    for (int i = count; i > at; i--) {
        values[i] = values[i - 1];
    }
    values[at] = value;
    return count + 1;
}

/* Returns a value from the ends of the range. Number 0 is the lowest value, 1 the highest, 2 the second lowest, and so
 * on. */
static int64_t end_of(const struct explore_range *range, size_t number) {
    size_t inward = number / 2;
    if (range->keys.count > 0) {
        return range->keys.items[number % 2 == 0 ? inward : range->keys.count - 1 - inward];
    }
    return number % 2 == 0 ? range->low + (int64_t)inward : range->high - (int64_t)inward;
}

static bool may_take(const struct explore_range *range, int64_t value) {
    return range->keys.count > 0 ? has_key(&range->keys, value) : range->low <= value && value <= range->high;
}

int explore_ranges_values(const struct explore_ranges *ranges, const struct explore_range *range,
                          int64_t values[EXPLORE_VALUES_MAX]) {
    int count = range->has_absent ? add_value(values, 0, range->absent) : 0;
    uint64_t last = range->keys.count > 0 ? range->keys.count - 1 : (uint64_t)range->high - (uint64_t)range->low;
    for (size_t i = 0; i < (size_t)ranges->values && i <= last; i++) {
        count = add_value(values, count, end_of(range, i));
    }
    for (size_t i = 0; i < ranges->count; i++) {
        const struct explore_range *other = &ranges->items[i];
        bool are_keys = range->is_key && other->is_key, ends_alike = end_of(other, 1) == end_of(range, 1);
        if (may_take(range, end_of(other, 0)) && (!ends_alike || are_keys)) {
            count = add_value(values, count, end_of(other, 0));
        }
        if (may_take(range, end_of(other, 1)) && !ends_alike && are_keys) {
            count = add_value(values, count, end_of(other, 1));
        }
        if (other->has_absent && range->keys.count == 0 && other->low == range->low && other->high == range->high) {
            count = add_value(values, count, other->absent); /* one type may insert the key that another searches */
        }
    }
    return count;
}

void explore_ranges_add_bounds(const struct explore_ranges *ranges, struct text *out) {
    SCOPED_TEXT(all);
    SCOPED_TEXT(one);
    for (size_t i = 0; i < ranges->count; i++, text_clear(&one)) {
        const struct explore_range *range = &ranges->items[i];
        int64_t values[EXPLORE_VALUES_MAX];
        int count = explore_ranges_values(ranges, range, values);
        text_add(&one, " %s is ", range->variable != NULL ? range->variable : "a random number");
        for (int k = 0; k < count; k++) {
            text_add(&one, "%s%" PRId64 "%s", text_separator((size_t)k, (size_t)count, " or "), values[k],
                     range->has_absent && values[k] == range->absent ? " (no row)" : "");
        }
        if (range->fails_if_absent) {
            text_add(&one, " (%" PRId64 " has no row, and fails even alone)", range->absent);
        }
        text_add(&one, ";");
        text_add(&all, "%s", strstr(text_string(&all), one.bytes) == NULL ? one.bytes : "");
    }
    if (all.length > 0) {
        text_add(out, "%sValues:%.*s.", out->length > 0 ? " " : "", (int)all.length - 1, all.bytes);
    }
}
