/* certifier_search.h - the reports that connect index entries with their rows. */
#ifndef CCSIM_CORE_CERTIFIER_CERTIFIER_SEARCH_H
#define CCSIM_CORE_CERTIFIER_CERTIFIER_SEARCH_H

#include "sim/core/certifier/certifier.h"

/* The entries of the row with this key no longer match any scan of the search (certifier_scan.search). */
void certifier_search_omit(struct certifier *certifier, struct node *txn, uint32_t search, int64_t key);
/* Narrows the sorted scans of statement `from` and later ones to the rows that pass `test`. Only the rows with one of the
 * `keys` still count as read. Sorts the keys. */
void certifier_cut(struct node *txn, uint32_t from, struct condition test, int64_t *keys, size_t count);
/* The values in `table` are keys of `owner`. A stale read of such an entry can lose an update of its row. */
void certifier_index(struct certifier *certifier, uint16_t table, uint16_t owner);

#endif
