#include "sim/core/store/version_index.h"

#include "sim/core/base/assertion.h"
#include "sim/core/base/inline.h"
#include "sim/core/store/key_order.h"

enum { FEW_HOPS = 8 }; /* a search in the index costs about as much as this many hops */

struct indexed_commit {
    uint64_t stamp;
    struct version *version;
};

/* The record of a row in the index. */
struct indexed_row {
    VECTOR(struct indexed_commit) commits; /* oldest first */
};

/* A position is the number of entries that store->dead has had before an entry. */
struct version_index {
    struct key_order *rows[2 * STORE_TABLES_MAX]; /* each table may have a hidden index */
    VECTOR(int) used;                             /* the items of `rows` that are not NULL */
    uint64_t first, end;                          /* the index covers the positions first .. end - 1 */
    uint64_t credit;                              /* hops of long walks; each pays for adding one entry */
};

static void empty(struct version_index *index) {
    while (index->used.count > 0) {
        int i = index->used.items[--index->used.count];
        for (struct key_node *node = key_order_from(index->rows[i], INT64_MIN); node != NULL; node = node->links.next) {
            struct indexed_row *row = key_node_record(node);
            vector_free(&row->commits);
        }
        key_order_free(index->rows[i]);
        index->rows[i] = NULL;
    }
}

void version_index_free(struct version_index *index) {
    if (index != NULL) {
        empty(index);
        vector_free(&index->used);
        mem_free(index);
    }
}

static void add(struct version_index *index, const struct dead *entry) {
    struct key_order **rows = &index->rows[entry->table->index];
    if (*rows == NULL) {
        *rows = key_order_new(sizeof(struct indexed_row));
        vector_push(&index->used, entry->table->index);
    }

    struct key_node *node = key_order_find(*rows, entry->key);
    if (node == NULL) {
        node = key_order_insert(*rows, entry->key);
    }
    struct indexed_row *row = key_node_record(node);
    struct indexed_commit commit = {entry->stamp, entry->version};
    vector_push(&row->commits, commit);
}

/* Adds the new entries of store->dead to the index, for one unit of credit each. Returns false, without a change,
 * if the credit is too low. The index starts afresh when no snapshot needs most of its entries. A position counts
 * all entries that the ring store->dead has ever had, including those taken out. */
static bool try_catch_up(struct store *store) {
    struct version_index *index = store->version_index;
    uint64_t first_needed = store->dead.taken + store->retired; /* the first position that a snapshot may need */
    uint64_t end = store->dead.taken + store->dead.count;
    bool is_mostly_useless = first_needed - index->first > end - first_needed;
    bool restarts = first_needed > index->end || is_mostly_useless;
    uint64_t from = restarts ? first_needed : index->end;
    if (end - from > index->credit) {
        return false;
    }

    index->credit -= end - from;
    if (restarts) {
        empty(index);
        index->first = first_needed;
    }

    for (; from < end; from++) {
        size_t ring_mask = store->dead.capacity - 1;
        size_t at = store->dead.first + (size_t)(from - store->dead.taken);
        add(index, &store->dead.items[at & ring_mask]);
    }
    index->end = end;
    return true;
}

/* The row must have a commit after `stamp`. The result does not count uncommitted versions. */
static struct sighting look_up(const struct version_index *index, const struct table *table, int64_t key,
                               uint64_t stamp) {
    const struct indexed_row *row = key_node_record(key_order_find(index->rows[table->index], key));
    size_t low = 0, high = row->commits.count - 1;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (row->commits.items[middle].stamp > stamp) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }

    struct version *above = row->commits.items[low].version;
    return (struct sighting){.version = above->older, .above = above, .passed = (uint32_t)(row->commits.count - low)};
}

static bool is_seen(const struct sighting *at, uint64_t stamp) {
    return at->version->stamp != 0 && at->version->stamp <= stamp;
}

/* Walks down until the snapshot sees the version, or until `passed_max` versions are passed in all. A call would
 * return the struct through memory, where its next load stalls. */
ALWAYS_INLINE struct sighting descend(struct sighting at, uint64_t stamp, uint32_t passed_max) {
    while (at.passed < passed_max && !is_seen(&at, stamp)) {
        at = (struct sighting){.version = at.version->older, .above = at.version, .passed = at.passed + 1};
        CHECK(at.version != NULL);
    }
    return at;
}

static bool are_equal(struct sighting a, struct sighting b) {
    return a.version == b.version && a.above == b.above && a.passed == b.passed;
}

/* Finds the version that a snapshot at `stamp` sees, and counts the newer versions. `descend` walks towards that
 * version until the count reaches its last argument. */
struct sighting version_index_search(struct store *store, const struct table *table, int64_t key,
                                     struct version *newest, uint64_t stamp) {
    const uint32_t no_limit = UINT32_MAX;
    struct sighting at = {.version = newest};
    while (at.version->stamp == 0) { /* passes the uncommitted versions, one at a time */
        at = descend(at, stamp, at.passed + 1);
    }

    /* A short walk is cheaper than the index. A store that is out of order cannot use the index at all. */
    uint32_t uncommitted = at.passed;
    at = descend(at, stamp, store->is_out_of_order ? no_limit : uncommitted + FEW_HOPS);
    if (is_seen(&at, stamp)) {
        return at;
    }

    if (store->version_index == NULL) {
        store->version_index = mem_new(1, sizeof *store->version_index);
    }
    struct sighting found;
    if (try_catch_up(store)) {
        found = look_up(store->version_index, table, key, stamp);
        found.passed += uncommitted;
        CHECK_SLOW(are_equal(found, descend(at, stamp, no_limit)));
    } else {
        found = descend(at, stamp, no_limit);
    }
    /* Long searches earn the credit that try_catch_up spends: one unit for each version beyond the short walk. So
     * the index never gets more entries than plain walks would have taken hops. */
    store->version_index->credit += found.passed - at.passed;
    return found;
}
