/* version_index.h - finds the version that a snapshot sees, and counts the newer versions, without a long walk.
 *
 * store->dead lists the commits that open snapshots may not see. The index sorts these entries by row, so a binary
 * search among a row's entries replaces the walk along its chain. A run without long chains must not pay for this. So
 * the index takes in new entries only when the long walks so far would have cost more.
 *
 * Invariants
 *  1. The index is used only while every version has been linked at the top of its chain and committed directly above a
 *     committed one. Then a row's entries after a stamp are exactly its committed versions after that stamp.
 *  2. An entry may point to a freed version. Its stamp is then not after any open snapshot, so no search follows it. */
#ifndef CCSIM_CORE_STORE_VERSION_INDEX_H
#define CCSIM_CORE_STORE_VERSION_INDEX_H

#include "sim/core/store/store.h"

/* What a snapshot sees of a row. */
struct sighting {
    struct version *version; /* the newest version that was committed at or before the snapshot's stamp */
    struct version *above;   /* the next newer version, or NULL */
    uint32_t passed;         /* number of newer versions, committed or not */
};

/* version_index_find for a row whose newest version is not in the snapshot. */
struct sighting version_index_search(struct store *store, const struct table *table, int64_t key,
                                     struct version *newest, uint64_t stamp);

/* `newest` is the row's newest version, and `stamp` is at least store->purged. Takes amortised logarithmic time, plus
 * the number of uncommitted versions. */
static inline struct sighting version_index_find(struct store *store, const struct table *table, int64_t key,
                                                 struct version *newest, uint64_t stamp) {
    if (newest->stamp != 0 && newest->stamp <= stamp) {
        return (struct sighting){.version = newest};
    }
    return version_index_search(store, table, key, newest, stamp);
}

void version_index_free(struct version_index *index); /* `index` may be NULL */

#endif
