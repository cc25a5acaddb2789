/* certifier_search.h - the reports that connect index entries with their rows. */
#ifndef CCSIM_CORE_CERTIFIER_CERTIFIER_SEARCH_H
#define CCSIM_CORE_CERTIFIER_CERTIFIER_SEARCH_H

#include "sim/core/certifier/certifier.h"

/* The entries of the row with this key no longer match any scan of the search (certifier_scan.search). */
void certifier_search_omit(struct certifier *certifier, struct node *txn, uint32_t search, int64_t key);
/* The values in `table` are keys of `owner`. A stale read of such an entry can lose an update of its row. */
void certifier_index(struct certifier *certifier, uint16_t table, uint16_t owner);

#endif
