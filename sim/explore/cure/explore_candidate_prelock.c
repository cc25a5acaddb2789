/* explore_candidate_prelock.c - a transaction first locks the rows that it names by key, in the order of that key.
 *
 * Rows that a condition selects are left out. Further rows can begin to match after the locking SELECT, and the write
 * would lock them out of order. */
#include <string.h>

#include "sim/explore/cure/explore_candidate.h"

/* Whether the values of the statement's key are known at the start of the block. */
static bool is_known(struct explore_draft *draft, const struct explore_block *block,
                     const struct explore_statement *statement) {
    const struct sql_index *key = statement->outline->key;
    for (size_t i = 0; i < key->declared; i++) {
        const struct explore_term *test = explore_terms_find(&statement->outline->tests, key->columns.items[i]);
        if (!explore_term_is_known(draft, statement, test, block->first)) {
            return false;
        }
    }
    return true;
}

/* Adds the words that select the statement's rows to `rows`, unless they are listed already. They are like `1, 2`
 * for a key of one column, and like `a = 1 AND b = 2` for a longer key. */
static void add_rows(struct explore_draft *draft, const struct explore_statement *statement, struct sql_names *rows) {
    const struct sql_index *key = statement->outline->key;
    const char *words = NULL;
    for (size_t i = 0; i < key->declared; i++) {
        const struct explore_term *test = explore_terms_find(&statement->outline->tests, key->columns.items[i]);
        bool has_one_column = key->declared == 1;
        if (has_one_column) {
            struct explore_term values = explore_term_values(test);
            words = explore_draft_words(draft, values.from, values.to);
        } else {
            words = explore_draft_join(draft, words, " AND ",
                                       explore_draft_words(draft, explore_term_name(test), test->to));
        }
    }
    if (words == NULL) {
        return;
    }

    for (size_t i = 0; i < rows->count; i++) {
        if (strcmp(rows->items[i], words) == 0) {
            return;
        }
    }
    sql_push(&draft->arena, rows, words);
}

/* The locking SELECT. Its condition is like `id = 1`, `id IN (1, 2)` or `(a = 1 AND b = 2) OR (a = 3 AND b = 4)`. */
static const char *select_of(struct explore_draft *draft, const struct explore_block *block,
                             const struct sql_index *key, const struct sql_names *rows, bool is_one_row) {
    bool has_one_column = key->declared == 1;
    const char *list = NULL;
    for (size_t i = 0; i < rows->count; i++) {
        list = explore_draft_join(draft, list, has_one_column ? ", " : ") OR (", rows->items[i]);
    }

    const char *columns = explore_draft_columns(draft, key);
    const char *where = list;
    if (has_one_column && is_one_row) {
        where = explore_draft_format(draft, "%s = %s", columns, list);
    } else if (has_one_column) {
        where = explore_draft_format(draft, "%s IN (%s)", columns, list);
    } else if (rows->count > 1) {
        where = explore_draft_format(draft, "(%s)", list);
    }

    if (!is_one_row) {
        where = explore_draft_join(draft, where, " ORDER BY ", columns);
    }
    return explore_candidate_lock_select(draft, block, key->relation, columns, where);
}

/* Returns the block's first statement that locks rows of the table by a known key, or NULL. Collects the rows of all
 * statements that use the same index. */
static const struct explore_statement *find_rows(struct explore_draft *draft, const struct explore_block *block,
                                                 const struct sql_relation *relation, struct sql_names *rows) {
    const struct explore_statement *first = NULL;
    for (const struct explore_statement *statement = block->first; statement <= block->last; statement++) {
        const struct sql_index *key = statement->outline->key;
        bool locks_by_key = key != NULL && key->relation == relation && explore_statement_locks_rows(statement);
        if (!locks_by_key || !is_known(draft, block, statement)) {
            continue;
        }

        if (first == NULL) {
            first = statement;
        }
        if (key == first->outline->key) {
            add_rows(draft, statement, rows);
        }
    }
    return first;
}

/* Starts the block with one locking SELECT for each table, in the order of draft->relations. */
static void lock_rows(struct explore_draft *draft, const struct explore_block *block, struct explore_edits *edits) {
    struct explore_edits locks = {0};
    const struct explore_statement *expected = block->first;
    bool is_needed = false;
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct sql_names rows = {0};
        const struct explore_statement *first = find_rows(draft, block, *relation, &rows);
        if (first == NULL) {
            continue;
        }

        bool is_one_row = rows.count == 1 && first->outline->is_one_row;
        explore_edits_insert(draft, &locks, block->first, EXPLORE_SPOT_LOCK,
                             select_of(draft, block, first->outline->key, &rows, is_one_row));

        /* The SELECTs are needless if the block's first statement already locks the only row of the first table, its
         * second statement that of the second table, and so on. */
        if (!is_one_row || first != expected) {
            is_needed = true;
        }
        expected++;
    }

    if (is_needed) {
        explore_edits_add_all(draft, edits, &locks);
    }
}

void explore_candidate_prelock(struct explore_draft *draft, struct explore_candidates *out) {
    if (draft->dialect == SQL_SQLITE) {
        return;
    }

    struct explore_candidate candidate = {.kinds = EXPLORE_CURE_PRELOCK,
                                          .title = "lock the rows first, in a fixed order"};
    for (size_t i = 0; i < draft->blocks.count; i++) {
        if (draft->blocks.items[i].writes && !draft->blocks.items[i].is_autocommit) {
            lock_rows(draft, &draft->blocks.items[i], &candidate.edits);
        }
    }
    explore_candidates_add(draft, out, candidate);
}
