#include "sim/core/cc/postgres/postgres_blame.h"

#include "sim/core/store/pages.h"

/* Each conflict walks the reader's searches. A reader with more of them counts as having searched every key. */
enum { SEARCHES_MAX = 100 };

void postgres_blame_search(struct postgres_blame *reader, struct pool *pool, struct index_search search) {
    if (reader->search_count < SEARCHES_MAX) {
        search.next = reader->searches;
        reader->searches = pool_get(pool);
        *reader->searches = search;
        reader->search_count++;
    }
}

static bool has_searched(const struct postgres_blame *reader, const struct table *index, int64_t key) {
    if (reader->search_count == SEARCHES_MAX) {
        return true;
    }

    for (const struct index_search *search = reader->searches; search != NULL; search = search->next) {
        if (search->index == index && key >= search->first && key <= search->last) {
            return true;
        }
    }
    return false;
}

void postgres_blame_conflict(struct postgres_blame *reader, struct postgres_blame *writer, struct table *table,
                             int64_t key, enum mark_size size) {
    bool is_exact = table_has_leaves(table) ? has_searched(reader, table, key) : size != MARK_RELATION;
    if (is_exact) {
        reader->has_exact_out = writer->has_exact_in = true;
        return;
    }

    reader->table = writer->table = table;
    reader->key = writer->key = key;
    reader->is_whole = writer->is_whole = size == MARK_RELATION;
}

void postgres_blame_abort(const struct postgres_blame *victim, struct cc *cc, struct txn *txn) {
    bool is_true_pivot = victim->has_exact_in && victim->has_exact_out;
    if (victim->table == NULL || is_true_pivot || cc->harness->coarse_abort == NULL) {
        return;
    }

    enum blame_kind kind = BLAME_WHOLE_TABLE;
    if (!victim->is_whole) {
        kind = pages_is_at_end(cc->store, victim->table, victim->key) ? BLAME_LAST_PAGE : BLAME_INDEX_PAGE;
    }
    cc->harness->coarse_abort(cc->harness->world, txn, victim->table, kind);
}
