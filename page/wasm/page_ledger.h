/* page_ledger.h - watches a play of SQL, and keeps every version of the rows that it uses, with their readers.
 *
 * The store frees old versions, but the page shows them. The ledger changes nothing in the play. */
#ifndef CCSIM_PAGE_WASM_PAGE_LEDGER_H
#define CCSIM_PAGE_WASM_PAGE_LEDGER_H

#include <jansson.h>

#include "sim/sql/play/sql_player.h"

/* A statement of the play in one transaction. Transaction 0 is the set-up. */
struct page_actor {
    uint64_t txn;
    uint32_t statement;
};

struct page_version {
    struct page_actor writer;
    int64_t value;
    bool absent;
    VECTOR(struct page_actor) readers;
};

struct page_entry {
    struct table *table;
    int64_t key;
    VECTOR(struct page_version) versions; /* the committed ones in the order of their commits, then the others */
    size_t committed;
};

struct page_search {
    struct page_actor reader;
    const struct table *table;
    int64_t first, last;
};

struct page_ledger {
    struct sql_player *player;
    VECTOR(struct page_entry) rows; /* sorted by table and key */
    VECTOR(struct page_search) searches;
    /* The caller owns this list. It gets the writes that are rolled back, or overwritten before their commit. */
    json_t *undone;
    json_t *deadlocks; /* the caller owns and fills this list */
};

/* A value as a string, so that JavaScript does not round it. */
json_t *page_ledger_value(const struct sql_values *values, int64_t value, enum sql_kind kind);

struct sql_watcher page_ledger_watcher(struct page_ledger *ledger);
/* The tables with their rows and play->locks. `locks` gets those that belong to no row. Call it before sql_player_end. */
json_t *page_ledger_tables(struct page_ledger *ledger, json_t *locks);
/* The pairs of statements whose transactions must have this order in any serial run. */
json_t *page_ledger_conflicts(const struct page_ledger *ledger);
void page_ledger_free(struct page_ledger *ledger);

#endif
