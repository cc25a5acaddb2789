/* settled.h - an optimisation that omits versions where the algorithm does not look at them.
 *
 * It is used only for an algorithm that sets cc_ops.ignores_versions. With every other algorithm, each write has a
 * version, each version names its writer, and nothing in this file matters.
 *
 * Settled record: a dense record whose row exists and has only one, committed, version may hold the value in place of
 * the pointer to that version. An access then touches one place in memory instead of two. store_newest and
 * store_committed give the record a version again.
 *
 * Noted write: if no other transaction can look at the record before the commit, txn_update (sim/core/kit/txn/txn.h) keeps only the
 * new value. The commit passes it to store_settle. If the attempt may return to the row, txn_begin_statement creates
 * the version first.
 *
 * An algorithm that sets ignores_versions gives up three things:
 *  1. A settled value looks like initial data: writer 0, statement 0, stamp STORE_STAMP_LOADER.
 *  2. record->newest may not be a pointer, and the version that a read returns is valid only until the next read.
 *  3. For a noted write, write->version and row->own are NULL.
 *
 * Certifying changes none of this. The certifier needs the true writer, so in a certified run each record also has a
 * signature at the end of its tail. Only the functions for the certifier read it. */
#ifndef CCSIM_CORE_STORE_SETTLED_H
#define CCSIM_CORE_STORE_SETTLED_H

#include "sim/core/base/attempt_id.h"
#include "sim/core/store/layout.h"

/* ---- The encoding, private to the store: record->settled is value << 1 | 1 ---- */

static inline bool record_is_settled(const struct record *record) { return (record->settled & 1) != 0; }
static inline int64_t settled_value(const struct record *record) { return (int64_t)record->settled >> 1; }
static inline bool settled_fits(int64_t value) { return value >= INT64_MIN / 2 && value <= INT64_MAX / 2; }

/* A signature is the id of the attempt that last settled the record, with the statement in place of the slot. */
static inline uint64_t *settled_signature(const struct table *table, struct record *record) {
    return (uint64_t *)(void *)((char *)record + table->stride - sizeof(uint64_t));
}

static inline void settled_put(const struct table *table, struct record *record, uint64_t writer, uint32_t statement,
                               int64_t value) {
    record->settled = (uint64_t)value << 1 | 1;
    if (table->signs) {
        *settled_signature(table, record) = attempt_id(attempt_serial(writer), statement & VERSION_STATEMENT_MAX);
    }
}

struct version *store_see_unsettled(struct store *store, struct table *table, int64_t key, struct record *record);
void store_settle_slowly(struct store *store, struct table *table, struct record *record, uint64_t writer,
                         uint32_t statement, int64_t value);

/* ---- The interface: each function accepts settled and other records alike ---- */

/* Turns the optimisation on, in a store that keeps no old versions and has no table yet. `signs`: store_origin will be
 * called. */
void store_settle_records(struct store *store, bool signs);

/* Like store_newest, but leaves a settled record settled. The result is valid until the next call. */
static inline struct version *store_see(struct store *store, struct table *table, int64_t key, struct record *record) {
    if (!record_is_settled(record)) {
        return store_see_unsettled(store, table, key, record);
    }
    store->seen.value = settled_value(record);
    return &store->seen;
}

/* Gets the newest committed value without changing the record. Returns false if the row is absent. */
bool store_committed_value(const struct table *table, const struct record *record, int64_t key, int64_t *value);

/* Commits a new value for a dense row that exists and has no uncommitted version. */
static inline void store_settle(struct store *store, struct table *table, struct record *record, uint64_t writer,
                                uint32_t statement, int64_t value) {
    if (!record_is_settled(record) || !settled_fits(value)) {
        store_settle_slowly(store, table, record, writer, statement, value);
        return;
    }
    table_add_to_sum(table, settled_value(record), value);
    settled_put(table, record, writer, statement, value);
}

struct version_origin {
    uint64_t serial; /* the serial number of the attempt; 0: initial data */
    uint32_t statement;
};

/* For the certifier: the attempt and the statement that wrote a version of `record`. */
static inline struct version_origin store_origin(const struct table *table, struct record *record,
                                                 const struct version *version) {
    if (table->signs && version->writer == 0) {
        uint64_t signature = *settled_signature(table, record);
        return (struct version_origin){.serial = attempt_serial(signature), .statement = attempt_slot(signature)};
    }
    return (struct version_origin){.serial = attempt_serial(version->writer),
                                   .statement = (uint32_t)version->statement};
}

/* For the certifier: gets the serial number of the writer of `seen`. Returns false unless `seen` is the record's newest
 * version, is committed, and has a row that exists. */
static inline bool store_current_writer(const struct store *store, const struct table *table, struct record *record,
                                        const struct version *seen, uint64_t *serial) {
    if (seen == &store->seen) {
        *serial = attempt_serial(*settled_signature(table, record));
        return true;
    }
    *serial = store_origin(table, record, seen).serial;
    return record->newest == seen && version_is_live(seen);
}

/* For the certifier: a faster store_see and store_origin. Returns false if the record is not settled. */
static inline bool store_peek(const struct table *table, struct record *record, int64_t *value, uint64_t *serial) {
    if (!record_is_settled(record)) {
        return false;
    }
    *value = settled_value(record);
    *serial = attempt_serial(*settled_signature(table, record));
    return true;
}

#endif
