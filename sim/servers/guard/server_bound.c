#include "sim/servers/guard/server_bound.h"

#include <string.h>
#include <strings.h>

enum { NESTING_MAX = 32 };

/* A search for rows of one table. */
struct bound_search {
    const struct server_catalog *catalog;
    const struct server_words *statement;
    const char *table, *alias;
    bool has_join;
};

static bool contains(const struct server_words *words, const char *const *phrases) {
    for (size_t at = 0; at < words->count; at++) {
        if (server_words_match(words, at, phrases) > 0) {
            return true;
        }
    }
    return false;
}

static bool has_word(const struct server_words *words, const char *name) {
    for (size_t at = 0; at < words->count; at++) {
        if (server_words_is_name(words, at) && strcasecmp(server_words_text(words, at), name) == 0) {
            return true;
        }
    }
    return false;
}

/* Outside brackets. */
static bool has_clause(const struct server_words *words, const char *const *phrases) {
    return server_words_find(words, 0, phrases) < words->count;
}

static bool is_in_brackets(const struct server_words *words) {
    return SERVER_HAS(words, 0, "(") && SERVER_FIND(words, 1, ")") == words->count - 1;
}

/* The words inside the bracket at this position. */
static struct server_words inside(const struct server_words *words, size_t at) {
    return server_words_slice(words, at + 1, SERVER_FIND(words, at + 1, ")"));
}

/* ---- Queries with few rows ---- */

static bool has_limit(const struct server_words *query) {
    size_t at = SERVER_FIND(query, 0, "limit", "fetch first", "fetch next");
    return at < query->count && !SERVER_HAS(query, at + 1, "all", "null");
}

/* Whether the name is that of a query with a LIMIT, in WITH or in FROM. A write in WITH is judged by itself. */
static bool names_few_rows(const struct server_words *statement, const char *name) {
    for (size_t at = 0; at < statement->count; at++) {
        if (!SERVER_HAS(statement, at, "( select", "( insert", "( update", "( delete")) {
            continue;
        }

        struct server_words query = inside(statement, at);
        size_t own_name = SERVER_SKIP(statement, at + query.count + 2, "as");
        if (SERVER_HAS(statement, at - 1, "as", "materialized")) {
            own_name = SERVER_HAS(statement, at - 1, "as") ? at - 2 : at - 3;
        }
        if (strcasecmp(server_words_text(statement, own_name), name) == 0) {
            return has_limit(&query) || !SERVER_HAS(&query, 0, "select");
        }
    }
    return false;
}

/* Whether the query has a LIMIT, or only reads a query that has one. */
static bool is_limited(const struct server_words *statement, const struct server_words *query) {
    size_t source = SERVER_FIND(query, 0, "from") + 1;
    if (has_limit(query)) {
        return true;
    }
    if (source >= query->count ||
        SERVER_FIND(query, source, "join", ",", "union") < SERVER_FIND(query, source, "order by", "on")) {
        return false;
    }

    if (SERVER_HAS(query, source, "(")) {
        struct server_words derived = inside(query, source);
        return has_limit(&derived);
    }
    return names_few_rows(statement, server_words_text(query, source));
}

/* Whether the subquery reads the row of the outer search, so that its result differs from row to row. */
static bool is_correlated(const struct bound_search *search, const struct server_words *query) {
    bool has_qualifier = false;
    for (size_t at = 0; at < query->count; at++) {
        if (strcasecmp(server_words_text(query, at), search->alias) != 0) {
            continue;
        }
        if (SERVER_HAS(query, at + 1, "where", "order", "limit", "for", "join")) {
            return false; /* it has a table of that name itself */
        }
        has_qualifier |= SERVER_HAS(query, at + 1, ".");
    }
    return has_qualifier;
}

/* ---- Conditions ---- */

static bool is_column(const struct bound_search *search, const char *name) {
    SCOPED_TEXT(member);
    text_add(&member, "%s.%s", search->table, name);
    return server_names_has(&search->catalog->objects, member.bytes);
}

/* Whether the side of an = or an IN has few values, which are the same for all rows. */
static bool has_few_values(const struct bound_search *search, const struct server_words *side, bool is_list) {
    for (size_t at = 0; at < side->count; at++) {
        if (SERVER_HAS(side, at, "( select", "( with")) {
            struct server_words query = inside(side, at);
            bool is_scalar = !is_list && !SERVER_HAS(side, 0, "any", "some");
            return !is_correlated(search, &query) && (is_scalar || is_limited(search->statement, &query));
        }

        bool is_keyword = SERVER_HAS(side, at - 1, "::") || SERVER_HAS(side, at, "true", "false", "current_date");
        if (!server_words_is_name(side, at) || server_words_is_call(side, at) || is_keyword) {
            continue;
        }
        if (search->has_join) {
            return names_few_rows(search->statement, server_words_text(side, at));
        }
        if (is_column(search, server_words_text(side, at))) {
            return false;
        }
    }
    return true;
}

/* Whether the side is only the column, or a row with that column. */
static bool is_only(const struct server_words *side, const char *column) {
    size_t last = server_words_skip_qualifiers(side, 0);
    if (last + 1 == side->count) {
        return server_words_is_name(side, last) && strcasecmp(server_words_text(side, last), column) == 0;
    }
    return is_in_brackets(side) && SERVER_FIND(side, 1, ",") < side->count && has_word(side, column);
}

/* Whether the comparison allows only a few values of the column. NULL stands for any column that is compared with a
 * query with a LIMIT. */
static bool comparison_pins(const struct bound_search *search, const struct server_words *comparison,
                            const char *column) {
    size_t sign = SERVER_FIND(comparison, 0, "=", "in");
    if (sign == 0 || sign + 1 >= comparison->count) {
        return false;
    }

    struct server_words left = server_words_slice(comparison, 0, sign);
    struct server_words right = server_words_slice(comparison, sign + 1, comparison->count);
    bool is_list = SERVER_HAS(comparison, sign, "in");
    if (column == NULL) {
        bool has_query = search->has_join || contains(&right, SERVER_PHRASES("select"));
        column = server_words_text(&left, left.count - 1);
        return has_query && has_word(&right, column) && is_only(&left, column) &&
               has_few_values(search, &right, /*is_list=*/true);
    }
    return (is_only(&left, column) && has_few_values(search, &right, is_list)) ||
           (is_only(&right, column) && has_few_values(search, &left, is_list));
}

static bool pins(const struct bound_search *search, struct server_words condition, const char *column, int depth) {
    if (depth > NESTING_MAX) {
        return false;
    }
    if (is_in_brackets(&condition)) {
        return pins(search, server_words_slice(&condition, 1, condition.count - 1), column, depth + 1);
    }

    size_t joint = SERVER_FIND(&condition, 0, "or", "xor");
    bool is_choice = joint < condition.count;
    if (!is_choice) {
        joint = SERVER_FIND(&condition, 0, "and");
    }
    if (joint == condition.count) {
        return comparison_pins(search, &condition, column);
    }

    bool first_pins = pins(search, server_words_slice(&condition, 0, joint), column, depth + 1);
    bool rest_pins = pins(search, server_words_slice(&condition, joint + 1, condition.count), column, depth + 1);
    return is_choice ? first_pins && rest_pins : first_pins || rest_pins;
}

static bool pins_key(const struct bound_search *search, struct server_words condition) {
    const struct server_catalog *catalog = search->catalog;
    for (size_t i = 0; i < catalog->key_names.count;) {
        const char *key = catalog->key_names.items[i];
        bool is_pinned = strcasecmp(catalog->key_tables.items[i], search->table) == 0;
        for (; i < catalog->key_names.count && strcmp(catalog->key_names.items[i], key) == 0; i++) {
            is_pinned = is_pinned && pins(search, condition, catalog->key_columns.items[i], /*depth=*/0);
        }
        if (is_pinned) {
            return true;
        }
    }
    return false;
}

/* ---- Writes ---- */

/* `words` begin with the name of the table, and reach to the end of the query. */
static bool finds_few_rows(struct bound_search search, const struct server_words *words) {
    size_t start = SERVER_FIND(words, 0, "where");
    size_t joined = SERVER_FIND(words, 0, "join");
    search.has_join = SERVER_FIND(words, 0, "from", "using", "join") < start ||
                      SERVER_FIND(words, 0, ",") < SERVER_FIND(words, 0, "set", "where");
    if (SERVER_HAS(words, joined + 1, "(") && !SERVER_HAS(words, joined - 1, "left", "outer")) {
        start = SERVER_FIND(words, joined, "on");
    }
    if (has_limit(words) || start == words->count) {
        return has_limit(words);
    }

    size_t name = server_words_skip_qualifiers(words, 0);
    size_t alias = SERVER_SKIP(words, name + 1, "as");
    search.table = server_words_text(words, name);
    search.alias =
        SERVER_HAS(words, alias, "set", "where", "using", "join") ? search.table : server_words_text(words, alias);

    size_t end = SERVER_FIND(words, start + 1, "set", "order by", "group by", "for", "on");
    struct server_words condition = server_words_slice(words, start + 1, end);
    if (!server_names_has(&search.catalog->key_tables, search.table)) {
        return pins(&search, condition, /*column=*/NULL, /*depth=*/0);
    }
    return pins_key(&search, condition) || pins(&search, condition, "ctid", /*depth=*/0);
}

static bool reads_existing_table(const struct server_catalog *catalog, const struct server_words *words) {
    for (size_t at = 1; at < words->count; at++) {
        size_t name = server_words_skip_qualifiers(words, at);
        bool follows_from = SERVER_HAS(words, at - 1, "from", "join", "using", "table");
        if (follows_from && server_names_has(&catalog->objects, server_words_text(words, name))) {
            return true;
        }
    }
    return false;
}

static bool inserts_few_rows(struct bound_search search, const struct server_words *statement,
                             const struct server_words *insert) {
    if (SERVER_FIND(insert, 0, "values", "value", "set") < SERVER_FIND(insert, 0, "select", "on")) {
        return true;
    }
    if (!reads_existing_table(search.catalog, statement) || is_limited(statement, insert)) {
        return true;
    }
    if (has_clause(insert, SERVER_PHRASES("union"))) {
        return false;
    }
    size_t from = SERVER_FIND(insert, 0, "from");
    if (from == insert->count) {
        return has_clause(insert, SERVER_PHRASES("select"));
    }

    bool has_aggregate =
        SERVER_FIND(insert, 0, "count (", "sum (", "max (", "min (", "avg (", "coalesce ( max (") < from;
    if (has_aggregate && !contains(insert, SERVER_PHRASES("group by", "over"))) {
        return true;
    }
    struct server_words source = server_words_slice(insert, from + 1, insert->count);
    return SERVER_HAS(&source, 0, "dual") || finds_few_rows(search, &source);
}

static bool write_has_bound(struct bound_search search, const struct server_words *statement, size_t at) {
    struct server_words write = server_words_slice(statement, at, SERVER_FIND(statement, at, ")", "returning"));
    if (SERVER_HAS(&write, 0, "merge")) {
        return !reads_existing_table(search.catalog, statement) && !contains(&write, SERVER_PHRASES("by source"));
    }
    if (SERVER_HAS(&write, 0, "insert", "replace")) {
        return inserts_few_rows(search, statement, &write);
    }

    size_t table = SERVER_SKIP(&write, 1, "low_priority", "quick", "ignore", "from", "only");
    struct server_words target = server_words_slice(&write, table, write.count);
    return finds_few_rows(search, &target);
}

bool server_bound_exists(const struct server_catalog *catalog, const struct server_words *statement) {
    struct bound_search search = {.catalog = catalog, .statement = statement};
    for (size_t at = 0; at < statement->count; at++) {
        bool may_begin = at == 0 || SERVER_HAS(statement, at - 1, "(", ")", "analyze", "as");
        bool is_write = SERVER_HAS(statement, at, "insert", "replace", "update", "delete", "merge") &&
                        !server_words_is_call(statement, at);
        if (may_begin && is_write && !write_has_bound(search, statement, at)) {
            return false;
        }
    }
    return true;
}

bool server_bound_is_looped(const struct server_words *code) {
    const char *const *ends = SERVER_PHRASES("end loop", "end while", "end repeat", "end for");
    for (size_t at = 1; at < code->count && SERVER_HAS(code, 0, "do"); at++) {
        if (server_words_is_string(code, at)) {
            struct server_words body = server_words_in_string(code, at);
            if (contains(&body, ends)) {
                return true;
            }
        }
    }
    return contains(code, ends);
}
