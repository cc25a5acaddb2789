#include "sim/core/store/settled.h"

#include "sim/core/base/assertion.h"
#include "sim/core/store/store.h"

void store_settle_records(struct store *store, bool signs) {
    CHECK(store->table_count == 0 && !store->is_heap && !store->keeps_versions);
    store->settles = true;
    store->signs = signs;
    if (signs) {
        store->record_tail += sizeof(int64_t);
    }
    store->seen = (struct version){.word = version_word(STORE_STAMP_LOADER, /*statement=*/0, /*absent=*/false)};
}

/* A record settles at its first read, if it can. */
struct version *store_see_unsettled(struct store *store, struct table *table, int64_t key, struct record *record) {
    bool may_settle = record->newest == NULL && store->settles && table_is_dense(table, key);
    if (!may_settle || table->initially_absent || !settled_fits(table_initial_value(table, key))) {
        return store_newest(store, table, key, record);
    }

    fast_path_take(&store->fast, FAST_SETTLED);
    settled_put(table, record, /*writer=*/0, /*statement=*/0, table_initial_value(table, key));
    return store_see(store, table, key, record);
}

/* The record has a version, which is freed, or the value has more than 63 bits and needs a version. */
void store_settle_slowly(struct store *store, struct table *table, struct record *record, uint64_t writer,
                         uint32_t statement, int64_t value) {
    size_t place = (size_t)((char *)record - table->dense) / table->stride;
    int64_t key = table->first_key + (int64_t)place;
    struct version *version = store_newest(store, table, key, record);
    CHECK(store->settles && version->stamp != 0 && version->older == NULL && !version->absent);

    table_add_to_sum(table, version->value, value);
    if (settled_fits(value)) {
        pool_put(&store->versions, version);
        settled_put(table, record, writer, statement, value);
    } else {
        version->value = value;
        version->writer = writer;
        version->word = version_word(store->stamp, statement, /*absent=*/false);
    }
}

/* Sets *value to the newest committed value, and returns whether the row exists. */
bool store_committed_value(const struct table *table, const struct record *record, int64_t key, int64_t *value) {
    if (record_is_settled(record)) {
        *value = settled_value(record);
        return true;
    }

    const struct version *version = record->newest;
    while (version != NULL && version->stamp == 0) { /* skips the uncommitted versions */
        version = version->older;
    }
    if (version != NULL) {
        *value = version->value;
        return !version->absent;
    }

    /* A record without a version still has its initial state. A sparse key starts absent. */
    if (table_is_dense(table, key)) {
        *value = table_initial_value(table, key);
        return !table->initially_absent;
    }
    *value = table->initial_value;
    return false;
}
