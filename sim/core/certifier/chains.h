/* chains.h - the versions that the certifier keeps of each row, in version order. Private to the certifier. */
#ifndef CCSIM_CORE_CERTIFIER_CHAINS_H
#define CCSIM_CORE_CERTIFIER_CHAINS_H

#include "sim/core/certifier/read_list.h"

/* A version that a transaction installs at its commit. */
struct install {
    int64_t key; /* the fields that a lookup compares come first */
    uint32_t number;
    uint16_t table;
    bool before_absent, after_absent;
    uint64_t writer_id;
    struct install *next_in_bucket;
    struct install *oldest;        /* in a row's newest version: the other end of the chain */
    struct install *older, *newer; /* the neighbours in the row's chain */
    uint64_t behind;               /* the writer of the previous version */
    struct node *writer;
    uint64_t writer_seq;
    union {
        uint64_t under;         /* before chains_link: the writer of the next committed version, or 0 */
        struct reader *readers; /* after chains_link: the nodes that read this version */
    };
    int64_t before, after;
    int64_t low, high; /* bound the values before and after this version and all older ones */
    /* The number of uncommitted versions beneath this one. Until their writers end, `before` can change. So it is
     * unknown whether this version took its row out of a predicate, and it has no such wr edge to a scan. */
    uint32_t undecided;
    uint32_t site;
    bool is_hashed;   /* the version is in the hash table chains.superseded */
    bool is_beneath;  /* inserted beneath another version; otherwise all newer versions have later commits */
    bool follows_gap; /* `older` exists, but is not the version that `behind` names */
};

static inline bool install_is_of(const struct install *install, uint32_t table, int64_t key) {
    return install->key == key && install->table == table;
}

/* A hash table with at least four buckets for each version. Most buckets are empty, so lookups are short and their
 * branches are predictable. */
struct chains_table {
    struct install **buckets;
    unsigned shift;          /* hash >> shift is the bucket's index */
    size_t count, count_max; /* the table doubles when count exceeds count_max */
};

struct chains {
    struct chains_table newest, superseded;
    size_t gaps; /* the number of versions with `follows_gap` */
    /* For each slot of rows, the latest commit that linked a version, or a later one. It is NULL until a node takes notes (notes.h). */
    uint64_t *linked_seq;
};

enum { CHAINS_SLOTS = 1 << 14 };

/* A slot from 1 on. Consecutive keys mostly have consecutive slots, so the rows of a range share cache lines. */
static inline size_t chains_slot(uint32_t table, int64_t key) {
    uint64_t block = ((uint64_t)key / CHAINS_SLOTS + ((uint64_t)table << 50)) * UINT64_C(0x9e3779b97f4a7c15);
    return 1 + (size_t)(((uint64_t)key + (block >> 50)) % CHAINS_SLOTS);
}

void chains_init(struct chains *chains);
void chains_free(struct chains *chains);

/* Inserts a version into its row's chain. If `behind` and `under` are both 0, it follows the newest version. Returns
 * false if the chain has newer versions. */
bool chains_link(struct chains *chains, struct install *install);
void chains_unlink(struct chains *chains, struct install *install);

/* Returns the version after the one that `access` read, or NULL if there is none. Sets *seen to the version read, or
 * to NULL if that was pruned. */
struct install *chains_after(struct chains *chains, const struct read *access, struct install **seen);

/* The newest version of the row that is kept, or NULL. */
struct install *chains_newest(const struct chains *chains, uint32_t table, int64_t key);
/* The version of the row that `writer` wrote, or NULL if it is not kept. */
struct install *chains_version(struct chains *chains, uint32_t table, int64_t key, uint64_t writer);
/* Whether `access` read a version newer than the one that `base` wrote. Pruned versions are older than all kept
 * versions. */
bool chains_is_above(struct chains *chains, const struct read *access, uint64_t base);

/* Returns the writer of the version beneath `under`'s version, or of the newest version if `under` is 0. Returns 0
 * for the initial load or a pruned version. */
uint64_t chains_writer_beneath(struct chains *chains, uint32_t table, int64_t key, uint64_t under);

#endif
