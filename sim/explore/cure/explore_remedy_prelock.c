/* explore_remedy_prelock.c - a transaction first locks the rows that it names by key, in the order of that key.
 *
 * Rows that a condition selects are left out. Further rows can begin to match after the locking SELECT, and the write
 * would lock them out of order. */
#include <string.h>

#include "sim/explore/cure/explore_remedy.h"

/* Whether the values of the statement's key are known at the start of the block. */
static bool is_known(struct explore_draft *draft, const struct explore_block *block,
                     const struct explore_passage *passage) {
    const struct sql_index *key = passage->outline->key;
    for (size_t i = 0; i < key->declared; i++) {
        const struct explore_term *test = explore_terms_find(&passage->outline->tests, key->columns.items[i]);
        if (!explore_term_is_known(draft, passage, test, block->first)) {
            return false;
        }
    }
    return true;
}

/* Adds the values of a key with one column, or the condition on a longer key. */
static void add_rows(struct explore_draft *draft, const struct explore_passage *passage, struct sql_names *rows) {
    const struct sql_index *key = passage->outline->key;
    const char *words = NULL;
    for (size_t i = 0; i < key->declared; i++) {
        const struct explore_term *test = explore_terms_find(&passage->outline->tests, key->columns.items[i]);
        if (key->declared == 1) {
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

static const char *select_of(struct explore_draft *draft, const struct explore_block *block,
                             const struct sql_index *key, const struct sql_names *rows, bool is_one) {
    bool has_one_column = key->declared == 1;
    const char *list = NULL;
    for (size_t i = 0; i < rows->count; i++) {
        list = explore_draft_join(draft, list, has_one_column ? ", " : ") OR (", rows->items[i]);
    }

    const char *columns = explore_draft_columns(draft, key);
    const char *where = list;
    if (has_one_column && is_one) {
        where = explore_draft_format(draft, "%s = %s", columns, list);
    } else if (has_one_column) {
        where = explore_draft_format(draft, "%s IN (%s)", columns, list);
    } else if (rows->count > 1) {
        where = explore_draft_format(draft, "(%s)", list);
    }

    if (!is_one) {
        where = explore_draft_join(draft, where, " ORDER BY ", columns);
    }
    return explore_remedy_lock_select(draft, block, key->relation, columns, where);
}

/* Returns the block's first statement that locks rows of the table by a known key, or NULL. Collects the rows of all
 * statements that use the same index. */
static const struct explore_passage *find_rows(struct explore_draft *draft, const struct explore_block *block,
                                               const struct sql_relation *relation, struct sql_names *rows) {
    const struct explore_passage *first = NULL;
    for (const struct explore_passage *passage = block->first; passage <= block->last; passage++) {
        const struct sql_index *key = passage->outline->key;
        bool locks_by_key = key != NULL && key->relation == relation && explore_passage_locks_rows(passage);
        if (!locks_by_key || !is_known(draft, block, passage)) {
            continue;
        }

        if (first == NULL) {
            first = passage;
        }
        if (key == first->outline->key) {
            add_rows(draft, passage, rows);
        }
    }
    return first;
}

static void lock_rows(struct explore_draft *draft, const struct explore_block *block, struct explore_edits *edits) {
    struct explore_edits locks = {0};
    const struct explore_passage *next = block->first;
    bool is_needed = false;
    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        struct sql_names rows = {0};
        const struct explore_passage *first = find_rows(draft, block, *relation, &rows);
        if (first == NULL) {
            continue;
        }

        bool is_one = rows.count == 1 && first->outline->is_one_row;
        explore_edits_insert(draft, &locks, block->first, EXPLORE_SPOT_LOCK,
                             select_of(draft, block, first->outline->key, &rows, is_one));

        /* A block that begins by locking these rows in this order needs no further statement. */
        if (!is_one || first != next) {
            is_needed = true;
        }
        next++;
    }

    if (is_needed) {
        explore_edits_add_all(draft, edits, &locks);
    }
}

void explore_remedy_prelock(struct explore_draft *draft, struct explore_remedies *out) {
    if (draft->dialect == SQL_SQLITE) {
        return;
    }

    struct explore_remedy remedy = {.kinds = EXPLORE_CURE_PRELOCK, .title = "lock the rows first, in a fixed order"};
    for (size_t i = 0; i < draft->blocks.count; i++) {
        if (draft->blocks.items[i].writes && !draft->blocks.items[i].is_loose) {
            lock_rows(draft, &draft->blocks.items[i], &remedy.edits);
        }
    }
    explore_remedies_add(draft, out, remedy);
}
