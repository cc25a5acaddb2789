/* dense.h - extends the dense keys of a table while it is loaded. Only store_set_initial uses it. */
#ifndef CCSIM_STORE_DENSE_H
#define CCSIM_STORE_DENSE_H

#include "sim/store/store.h"

/* Makes `key` the last dense key. It must follow the dense keys, if there are any. */
void dense_append(struct table *table, int64_t key, int64_t value);

#endif
