/* released_names.h - names from released headers, which a user's own algorithm or workload may use.
 * The code of ccsim does not use them. */
#ifndef CCSIM_CORE_BASE_RELEASED_NAMES_H
#define CCSIM_CORE_BASE_RELEASED_NAMES_H

#include "sim/core/base/fast_path.h"

#define mem_expect              mem_prefetch
#define key_order_expect        key_order_prefetch
#define store_expect            store_prefetch
#define store_expect_dense      store_prefetch_dense
#define store_expect_next       store_prefetch_next
#define store_expect_next_dense store_prefetch_next_dense
#define store_expect_record     store_prefetch_record
#define store_expect_row        store_prefetch_row
#define store_expect_version    store_prefetch_version
#define LOCK_OWNERS_MOST        LOCK_OWNERS_MAX
#define LOCK_SLOT_MOST          LOCK_SLOT_MAX
#define STORE_STAMP_MOST        STORE_STAMP_MAX
#define VERSION_STATEMENT_MOST  VERSION_STATEMENT_MAX

/* The model follows this rule, so it is no difference. */
#define DIFFERENCE_LONG_WAITER 0

/* The hooks of fast paths that ccsim does not have. An algorithm that calls them takes its general path. */
#define FAST_DEFERRED    FAST_PATH_COUNT
#define FAST_FOOTPRINT   FAST_PATH_COUNT
#define FAST_FRESH       FAST_PATH_COUNT
#define FAST_UNCONTENDED FAST_PATH_COUNT

#define siread_flush(table, serial)                    ((void)(table), (void)(serial))
#define siread_try_update(table, serial, row)          ((void)(table), (void)(serial), (void)(row), false)
#define validation_claim_plain(txn, row, intent, seen) ((void)(txn), (void)(row), (void)(intent), (void)(seen))
#define writelock_is_fresh(txn, row)                   ((void)(txn), (void)(row), false)
#define writelock_take_free(txn)                       ((void)writelock_take(txn))

#endif
