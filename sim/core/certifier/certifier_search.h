/* certifier_search.h - the report of an index search that skips locked rows. */
#ifndef CCSIM_CORE_CERTIFIER_CERTIFIER_SEARCH_H
#define CCSIM_CORE_CERTIFIER_CERTIFIER_SEARCH_H

#include "sim/core/certifier/certifier.h"

/* The entries of the row with this key no longer match any scan of the search (certifier_scan.search). */
void certifier_search_omit(struct certifier *certifier, struct node *txn, uint32_t search, int64_t key);

#endif
