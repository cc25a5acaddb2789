/* postgres_blame.h - tells whether an abort at SERIALIZABLE comes from marks that cover more than the reads needed.
 *
 * A conflict is *exact* if the writer has changed what the reader searched for, and otherwise *coarse*. An abort is
 * charged to the victim's latest coarse conflict, unless exact conflicts alone make the victim a pivot. Only tables with
 * pages (sim/core/store/pages.h) count. Nothing here changes which transaction aborts. */
#ifndef CCSIM_CORE_CC_POSTGRES_POSTGRES_BLAME_H
#define CCSIM_CORE_CC_POSTGRES_POSTGRES_BLAME_H

#include "sim/core/cc/postgres/postgres_marks.h"

struct index_search {
    struct index_search *next;
    const struct table *index;
    int64_t first, last;
};

/* The conflicts of one attempt. It starts as {0}. */
struct postgres_blame {
    struct index_search *searches;
    struct table *table; /* of the latest coarse conflict, or NULL */
    int64_t key;         /* the new entry of that conflict */
    int search_count;
    bool is_whole; /* the mark of that conflict covers the whole table or index */
    bool has_exact_in, has_exact_out;
};

/* Remembers the keys that a search asks for. `pool` holds objects of struct index_search. */
void postgres_blame_search(struct postgres_blame *reader, struct pool *pool, struct index_search search);
/* Records a conflict at `key`. `size` is that of the reader's mark. */
void postgres_blame_conflict(struct postgres_blame *reader, struct postgres_blame *writer, struct table *table,
                             int64_t key, enum mark_size size);
/* Tells the harness if a coarse conflict explains the abort. */
void postgres_blame_abort(const struct postgres_blame *victim, struct cc *cc, struct txn *txn);

static inline void postgres_blame_release(struct postgres_blame *blame, struct pool *pool) {
    while (blame->searches != NULL) {
        struct index_search *search = blame->searches;
        blame->searches = search->next;
        pool_put(pool, search);
    }
}

#endif
