/* chains.c - keeps the versions of each row in version order, and finds a version without walking its chain.
 *
 * One hash table has the newest version of each row. Most lookups end a few versions below it, or at the oldest version.
 * Any other lookup enters the row's superseded versions into a second hash table, by row and writer.
 *
 * Invariant: all versions beneath a hashed version are hashed. The newest version is not. */
#include "sim/core/certifier/chains.h"

#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/certifier/graph.h"

enum { BUCKET_BITS_FIRST = 10, BUCKETS_PER_VERSION = 4, HOPS_MAX = 4 };

/* ---- Hash tables ---- */

static size_t bucket_count(const struct chains_table *table) { return (size_t)1 << (64 - table->shift); }

static void table_init(struct chains_table *table, unsigned shift) {
    table->shift = shift;
    table->count_max = bucket_count(table) / BUCKETS_PER_VERSION;
    table->buckets = mem_new(bucket_count(table), sizeof(struct install *));
}

/* Fibonacci hashing (Knuth): the multiplication spreads consecutive keys evenly. `writer` is 0 for a newest version. */
static inline struct install **bucket_of(const struct chains_table *table, uint32_t table_index, int64_t key,
                                         uint64_t writer) {
    uint64_t word = (uint64_t)key + ((uint64_t)table_index << 48) + writer * UINT64_C(0xd6e8feb86659fd93);
    return &table->buckets[word * UINT64_C(0x9e3779b97f4a7c15) >> table->shift];
}

static inline void table_put(struct chains_table *table, struct install *install) {
    struct install **bucket =
        bucket_of(table, install->table, install->key, install->is_hashed ? install->writer_id : 0);
    install->next_in_bucket = *bucket;
    *bucket = install;
}

static void table_grow(struct chains_table *table) {
    size_t old_count = bucket_count(table);
    struct install **old = table->buckets;

    table_init(table, table->shift - 1);
    for (size_t i = 0; i < old_count; i++) {
        for (struct install *install = old[i], *next; install != NULL; install = next) {
            next = install->next_in_bucket;
            table_put(table, install);
        }
    }
    mem_free(old);
}

static inline void table_add(struct chains_table *table, struct install *install) {
    table_put(table, install);
    table->count++;
    if (table->count > table->count_max) {
        table_grow(table);
    }
}

/* Does nothing if the version is not in the table. */
static inline void table_remove(struct chains_table *table, const struct install *install, uint64_t writer) {
    struct install **place = bucket_of(table, install->table, install->key, writer);
    while (*place != install && *place != NULL) {
        place = &(*place)->next_in_bucket;
    }
    if (*place == install) {
        *place = install->next_in_bucket;
        table->count--;
    }
}

void chains_init(struct chains *chains) {
    *chains = (struct chains){0};
    table_init(&chains->newest, 64 - BUCKET_BITS_FIRST);
    table_init(&chains->superseded, 64 - BUCKET_BITS_FIRST);
}

void chains_free(struct chains *chains) {
    mem_free(chains->newest.buckets);
    mem_free(chains->superseded.buckets);
    mem_free(chains->linked_seq);
}

/* ---- Lookups ---- */

/* Returns the link that points to the row's newest version. The link is NULL if the row has no version. */
static inline struct install **place_of_row(const struct chains *chains, uint32_t table, int64_t key) {
    struct install **place = bucket_of(&chains->newest, table, key, 0);
    while (*place != NULL && !install_is_of(*place, table, key)) {
        place = &(*place)->next_in_bucket;
    }
    return place;
}

static void hash(struct chains *chains, struct install *install) {
    install->is_hashed = true;
    table_add(&chains->superseded, install);
}

static inline void unhash(struct chains *chains, struct install *install) {
    if (install->is_hashed) {
        install->is_hashed = false;
        table_remove(&chains->superseded, install, install->writer_id);
    }
}

/* Returns `writer`'s version at or beneath `install`, or NULL if it is not kept. The versions above `install` have
 * other writers. */
static struct install *hashed_version(struct chains *chains, struct install *install, uint64_t writer) {
    CHECK(install != NULL);
    for (struct install *older = install; older != NULL && !older->is_hashed; older = older->older) {
        hash(chains, older);
    }

    struct install *found = *bucket_of(&chains->superseded, install->table, install->key, writer);
    for (; found != NULL; found = found->next_in_bucket) {
        if (found->writer_id == writer && install_is_of(found, install->table, install->key)) {
            return found;
        }
    }
    return NULL;
}

/* Returns `writer`'s version in the chain of `newest`, or NULL if it is not kept. */
static struct install *version_of(struct chains *chains, struct install *newest, uint64_t writer) {
    struct install *install = newest;
    for (int steps = 0; install != NULL && install->writer_id != writer; steps++) {
        if (steps == HOPS_MAX) {
            return hashed_version(chains, install, writer);
        }
        install = install->older;
    }
    return install;
}

/* The version that install->behind names, or NULL if it is not kept. */
static inline struct install *kept_predecessor(const struct install *install) {
    struct install *older = install->older;
    bool is_other_version = older != NULL && install->follows_gap && older->writer_id != install->behind;
    return is_other_version ? NULL : older;
}

/* Returns the version after the one that `access` read, or NULL. Sets *seen to the version read, if it is kept. */
struct install *chains_after(struct chains *chains, const struct read *access, struct install **seen) {
    struct install *newest = *place_of_row(chains, access->table, access->key);
    *seen = NULL;
    if (newest == NULL) {
        return NULL;
    }

    /* `behind` is the writer of the previous version. If a chain lacks that version (a gap), the hash table cannot
     * find it. So while there are gaps, the walk has no limit. */
    struct install *install = newest;
    for (int steps = 0; steps < HOPS_MAX || chains->gaps > 0; steps++) {
        if (install->writer_id == access->writer) {
            *seen = install;
            return install->newer;
        }
        if (install->behind == access->writer) {
            *seen = kept_predecessor(install);
            return install;
        }
        if (install->older == NULL) {
            return install; /* the version read is older than the whole chain */
        }
        install = install->older;
    }

    /* The chain is long, so the hash table is asked, unless the version is known to lie just before the oldest one. A
     * version that is not found is older than the whole chain. */
    if (newest->oldest->behind != access->writer) {
        *seen = hashed_version(chains, install, access->writer);
    }
    return *seen != NULL ? (*seen)->newer : newest->oldest;
}

struct install *chains_newest(const struct chains *chains, uint32_t table, int64_t key) {
    return *place_of_row(chains, table, key);
}

struct install *chains_version(struct chains *chains, uint32_t table, int64_t key, uint64_t writer) {
    return version_of(chains, *place_of_row(chains, table, key), writer);
}

bool chains_is_above(struct chains *chains, const struct read *access, uint64_t base) {
    struct install *seen;
    chains_after(chains, access, &seen);
    if (seen == NULL || access->writer == base) {
        return false;
    }

    for (const struct install *above = seen->newer; above != NULL; above = above->newer) {
        if (above->writer_id == base) {
            return false;
        }
    }
    return true;
}

uint64_t chains_writer_beneath(struct chains *chains, uint32_t table, int64_t key, uint64_t under) {
    struct install *newest = *place_of_row(chains, table, key);
    if (newest == NULL) {
        return 0;
    }
    if (under == 0) {
        return newest->writer_id;
    }

    const struct install *above = version_of(chains, newest, under);
    return above != NULL ? above->behind : 0;
}

/* ---- Changes ---- */

/* Makes `older`, which may be NULL, the predecessor of `install`. */
static inline void set_predecessor(struct chains *chains, struct install *install, struct install *older) {
    install->older = older;
    if (install->follows_gap) {
        install->follows_gap = false;
        chains->gaps--;
    }
    if (older == NULL) {
        return;
    }

    older->newer = install;
    if (older->writer_id != install->behind || older->writer_id == install->writer_id) {
        install->follows_gap = true;
        chains->gaps++;
    }
}

/* Extends the bounds of `install` to include those of `older`. */
static inline void widen_value_bounds(struct install *install, const struct install *older) {
    install->low = MIN(install->low, older->low);
    install->high = MAX(install->high, older->high);
}

/* Inserts `install` directly beneath `above`, in the chain of `newest`. */
static void link_beneath(struct chains *chains, struct install *install, struct install *above,
                         struct install *newest) {
    install->is_beneath = true;
    set_predecessor(chains, install, above->older);
    above->behind = install->writer_id;
    set_predecessor(chains, above, install);

    if (install->older == NULL) {
        newest->oldest = install;
    } else {
        widen_value_bounds(install, install->older);
    }
    for (struct install *newer = above; newer != NULL; newer = newer->newer) {
        widen_value_bounds(newer, install);
    }

    /* All versions beneath a hashed version must be hashed. */
    if (above->is_hashed) {
        hash(chains, install);
    }
}

static inline void init_unlinked(struct install *install) {
    install->writer_id = install->writer->id;
    install->writer_seq = install->writer->seq;
    install->readers = NULL;
    install->older = install->newer = NULL;
    install->follows_gap = false;
    install->is_hashed = false;
    install->is_beneath = false;
    install->low = MIN(install->before, install->after);
    install->high = MAX(install->before, install->after);
}

/* Inserts a version into its row's chain. Returns whether it is the newest there. */
bool chains_link(struct chains *chains, struct install *install) {
    struct install **place = place_of_row(chains, install->table, install->key);
    struct install *newest = *place;
    if (chains->linked_seq != NULL) {
        chains->linked_seq[chains_slot(install->table, install->key)] = install->writer->seq;
    }
    uint64_t next_writer = install->under; /* it shares its memory with `readers` */
    init_unlinked(install);

    if (newest == NULL) {
        install->oldest = install;
        table_add(&chains->newest, install);
        return true;
    }

    if (next_writer != 0) {
        struct install *above = version_of(chains, newest, next_writer);
        if (above != NULL) {
            link_beneath(chains, install, above, newest);
            return false;
        }
    } else if (install->behind == 0) {
        install->behind = newest->writer_id; /* the previous writer was unknown */
    }

    /* The version replaces `newest` in the hash table. */
    set_predecessor(chains, install, newest);
    widen_value_bounds(install, newest);
    install->oldest = newest->oldest;
    install->next_in_bucket = newest->next_in_bucket;
    *place = install;
    return true;
}

void chains_unlink(struct chains *chains, struct install *install) {
    if (install->follows_gap) {
        chains->gaps--;
    }

    if (install->newer != NULL) {
        unhash(chains, install);
        set_predecessor(chains, install->newer, install->older);
        struct install *newest = *place_of_row(chains, install->table, install->key);
        if (newest != NULL && newest->oldest == install) {
            newest->oldest = install->newer;
        }
        return;
    }

    /* Older versions that were inserted beneath the newest one may remain, but lookups no longer find them. */
    table_remove(&chains->newest, install, /* writer */ 0);
    for (struct install *older = install->older; older != NULL; older = older->older) {
        unhash(chains, older);
    }
    if (install->older != NULL) {
        install->older->newer = NULL;
    }
}
