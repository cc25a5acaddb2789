/* rows_limit.c - refuses tables that are too large for a browser.
 *
 * Only a workload knows how many rows its options mean. The linker's --wrap therefore sends every call of
 * store_add_table here, before the table is allocated. instance.ts shows the message of the exit code EXIT_CODE_USAGE. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/core/store/store.h"
#include "sim/experiments/run/runner.h"

enum { ROWS_MAX = 10000000 };

typeof(store_add_table) __real_store_add_table, __wrap_store_add_table;

struct table *__wrap_store_add_table(struct store *store, const char *name, int64_t first_key, int64_t rows,
                                     int64_t initial_value, bool absent) {
    int64_t room = ROWS_MAX;
    for (int i = 0; i < store->table_count; i++) {
        room -= store->tables[i].rows;
    }
    if (rows > room) {
        fprintf(stderr,
                "The table %s has %" PRId64 " rows. The page holds at most %d rows in all tables together. "
                "Use fewer rows, or download the config and run it with `ccsim run`.\n",
                name, rows, ROWS_MAX);
        exit(EXIT_CODE_USAGE);
    }
    return __real_store_add_table(store, name, first_key, rows, initial_value, absent);
}
