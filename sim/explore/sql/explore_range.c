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
    struct sql_buffer in_range = {0};
    if (table == NULL) {
        return in_range;
    }

    int64_t row[SQL_COLUMNS_MAX + 2 * SQL_KEY_COLUMNS_MAX];
    int64_t packed_row;
    /* sql_audit_next advances `key` to the next committed row. */
    for (int64_t key = STORE_KEY_BEFORE_ROWS; sql_audit_next(finder->player->server.store, table, &key, &packed_row);
         key++) {
        sql_row_unpack(&finder->player->play->script->values, relation, key, packed_row, row);
        if (sql_is_integer(row[column]) && finder->range->low <= row[column] && row[column] <= finder->range->high) {
            vector_push(&in_range, row[column]);
        }
    }

    if (in_range.count > 1) {
        qsort(in_range.items, in_range.count, sizeof *in_range.items, sort_by_int64);
    }
    return in_range;
}

/* Takes the variable's keys from a column. If the variable names rows of several tables, it takes the keys that the
 * tables share, provided that they share at least two. Otherwise it takes the longer list: this column's values, or
 * the keys found so far. */
static void take_column(const struct explore_finder *finder, const struct sql_relation *relation, int column) {
    struct explore_range *range = finder->range;
    struct sql_buffer all = read_column(finder, relation, column);
    struct sql_buffer distinct = {0}, shared = {0};
    for (size_t i = 0; i < all.count; i++) {
        bool is_new_value = i == 0 || all.items[i] != all.items[i - 1];
        if (is_new_value) {
            vector_push(&distinct, all.items[i]);
            if (has_key(&range->keys, all.items[i])) {
                vector_push(&shared, all.items[i]);
            }
        }
    }

    const struct sql_buffer *best = NULL;
    if (shared.count >= 2) {
        best = &shared;
    } else if (distinct.count > range->keys.count) {
        best = &distinct;
    }
    if (best != NULL) {
        range->keys.count = 0;
        sql_buffer_add(&range->keys, best->items, best->count);
    }
    range->is_key = true;

    vector_free(&all);
    vector_free(&distinct);
    vector_free(&shared);
}

static bool is_drawn(const struct explore_finder *finder, const struct sql_expr *expr) {
    while (expr->op == SQL_CAST) {
        expr = expr->args.items[0];
    }
    return expr->op == SQL_VARIABLE && (size_t)expr->value == finder->range->statement->stores.items[0];
}

static const struct sql_relation *relation_of(const struct explore_finder *finder, const struct sql_source *source) {
    return source->query == NULL ? sql_relation_find(finder->player->play->schema, source->schema, source->name) : NULL;
}

static void find_in_query(struct explore_finder finder, const struct sql_query *query);

static void take_named_column(const struct explore_finder *finder, const struct sql_expr *name) {
    for (size_t i = 0; i < finder->query->sources.count; i++) {
        const struct sql_source *source = finder->query->sources.items[i];
        const struct sql_relation *relation = relation_of(finder, source);
        int column = relation != NULL ? sql_column_find(relation, name->name) : -1;
        if (column < 0) {
            continue;
        }
        if (name->table == NULL || sql_same_name(name->table, source->alias)) {
            take_column(finder, relation, column);
        }
    }
}

/* Finds `column = :variable` and `column IN (.., :variable)`. */
static void find_in_expr(void *context, struct sql_expr *expr) {
    const struct explore_finder *finder = context;
    bool is_equality = expr->op == SQL_EQ || expr->op == SQL_IN;
    const struct sql_expr *column = NULL;
    bool compares_variable = false;
    for (size_t i = 0; i < expr->args.count; i++) {
        struct sql_expr *argument = expr->args.items[i];
        if (argument->op == SQL_COLUMN) {
            column = argument;
        }
        if (is_equality && is_drawn(finder, argument)) {
            compares_variable = true;
        }
        find_in_expr(context, argument);
    }

    if (compares_variable && column != NULL) {
        take_named_column(finder, column);
    }
    find_in_query(*finder, expr->query);
}

/* Finds the variable as the value of a foreign key. */
static void find_in_row(const struct explore_finder *finder, const struct sql_exprs *row) {
    const struct sql_query *insert = finder->query;
    const struct sql_relation *relation = relation_of(finder, insert->target);
    if (relation == NULL) {
        return;
    }

    for (size_t i = 0; i < row->count && i < relation->shown.count; i++) {
        if (!is_drawn(finder, row->items[i])) {
            continue;
        }
        /* Without a list of columns, the values have the order of SELECT *. */
        int column = relation->shown.items[i];
        if (i < insert->columns.count) {
            column = sql_column_find(relation, insert->columns.items[i]);
        }

        for (size_t k = 0; k < relation->parents.count; k++) {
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
    /* sql_query_visit does not visit `where`. */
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

    if (query->verb == SQL_INSERT) {
        for (size_t i = 0; i < query->input->rows.count; i++) {
            find_in_row(&finder, &query->input->rows.items[i]);
        }
    }
    find_in_query(finder, query->input);
}

static void read_keys(struct explore_range *range, struct sql_player *player) {
    const struct sql_statements *steps = &player->play->script->steps;
    for (size_t i = 0; i < steps->count; i++) {
        if (steps->items[i]->session == range->statement->session) {
            find_in_query((struct explore_finder){.player = player, .range = range}, steps->items[i]->query);
        }
    }

    if (range->is_key && range->statement->query->items.items[0].expr->op != SQL_FUNCTION) {
        range->keys.count = 0; /* the key is computed from the random number */
    }
}

void explore_ranges_read_keys(struct explore_ranges *ranges, struct sql_player *player) {
    for (size_t i = 0; i < ranges->count; i++) {
        struct explore_range *range = &ranges->items[i];
        if (range->variable != NULL) {
            read_keys(range, player);
        }

        range->absent = range->low;
        while (range->absent < range->high && has_key(&range->keys, range->absent)) {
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
    bool is_known = at < count && values[at] == value;
    if (is_known || count == EXPLORE_VALUES_MAX) {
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
static int64_t value_from_ends(const struct explore_range *range, size_t number) {
    size_t inward = number / 2;
    if (range->keys.count > 0) {
        return range->keys.items[number % 2 == 0 ? inward : range->keys.count - 1 - inward];
    }
    return number % 2 == 0 ? range->low + (int64_t)inward : range->high - (int64_t)inward;
}

static bool may_take(const struct explore_range *range, int64_t value) {
    if (range->keys.count > 0) {
        return has_key(&range->keys, value);
    }
    return range->low <= value && value <= range->high;
}

/* Adds to `values` some values that both random variables can take, so that their sessions can use the same row.
 * Returns the new count. */
static int add_shared_values(const struct explore_range *range, const struct explore_range *other, int64_t *values,
                             int count) {
    enum { LOWEST, HIGHEST };
    int64_t other_low = value_from_ends(other, LOWEST);
    int64_t other_high = value_from_ends(other, HIGHEST);
    bool are_keys = range->is_key && other->is_key;
    bool has_same_high = other_high == value_from_ends(range, HIGHEST);

    /* Two variables need one common value, and equal upper ends already give one. Two keys need both ends of their
     * overlap, because a deadlock takes two rows. */
    bool needs_low = are_keys || !has_same_high;
    if (needs_low && may_take(range, other_low)) {
        count = add_value(values, count, other_low);
    }
    bool needs_high = are_keys && !has_same_high;
    if (needs_high && may_take(range, other_high)) {
        count = add_value(values, count, other_high);
    }

    /* `absent` is a key that no row has. One transaction type may insert it while another searches for it. */
    bool has_same_bounds = other->low == range->low && other->high == range->high;
    if (other->has_absent && range->keys.count == 0 && has_same_bounds) {
        count = add_value(values, count, other->absent);
    }
    return count;
}

int explore_ranges_values(const struct explore_ranges *ranges, const struct explore_range *range,
                          int64_t values[EXPLORE_VALUES_MAX]) {
    int count = 0;
    if (range->has_absent) {
        count = add_value(values, count, range->absent);
    }

    uint64_t last_index = (uint64_t)range->high - (uint64_t)range->low;
    if (range->keys.count > 0) {
        last_index = range->keys.count - 1;
    }
    /* Take the lowest value, the highest, the second lowest, and so on. */
    size_t wanted_count = (size_t)ranges->values;
    for (size_t i = 0; i < wanted_count && i <= last_index; i++) {
        count = add_value(values, count, value_from_ends(range, i));
    }

    for (size_t i = 0; i < ranges->count; i++) {
        count = add_shared_values(range, &ranges->items[i], values, count);
    }
    return count;
}

/* Adds a clause such as " id is 1 or 2;". */
static void add_clause(const struct explore_ranges *ranges, const struct explore_range *range, struct text *out) {
    int64_t values[EXPLORE_VALUES_MAX];
    size_t count = (size_t)explore_ranges_values(ranges, range, values);
    text_add(out, " %s is ", range->variable != NULL ? range->variable : "a random number");
    for (size_t i = 0; i < count; i++) {
        text_add(out, "%s%" PRId64, text_separator(i, count, " or "), values[i]);
        if (range->has_absent && values[i] == range->absent) {
            text_add(out, " (no row)");
        }
    }

    if (range->fails_if_absent) {
        text_add(out, " (%" PRId64 " has no row, and fails even alone)", range->absent);
    }
    text_add(out, ";");
}

void explore_ranges_add_bounds(const struct explore_ranges *ranges, struct text *out) {
    SCOPED_TEXT(clauses);
    for (size_t i = 0; i < ranges->count; i++) {
        SCOPED_TEXT(clause);
        add_clause(ranges, &ranges->items[i], &clause);
        if (strstr(text_string(&clauses), clause.bytes) == NULL) {
            text_add(&clauses, "%s", clause.bytes);
        }
    }
    if (clauses.length == 0) {
        return;
    }

    if (out->length > 0) {
        text_add(out, " ");
    }
    text_add(out, "Values:%.*s.", (int)(clauses.length - strlen(";")), clauses.bytes);
}
