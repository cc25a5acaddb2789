/* real_rocksdb.c - RocksDB's optimistic and pessimistic transactions, without a log. */
#include <err.h>
#include <rocksdb/c.h>
#include <string.h>

#include "tests/engines/real_engine.h"

enum { DEADLOCK_DEPTH = 10000 }; /* RocksDB would take a longer chain of waits for a deadlock */

static rocksdb_optimistictransactiondb_t *optimistic;
static rocksdb_transactiondb_t *pessimistic;
static rocksdb_readoptions_t *reading;
static rocksdb_writeoptions_t *writing;

static void expect_success(const char *error) {
    if (error != NULL) {
        errx(1, "RocksDB: %s", error);
    }
}

static bool is_conflict(char *error) {
    if (error != NULL && strstr(error, "Resource busy") != NULL) {
        rocksdb_free(error);
        return true;
    }
    expect_success(error);
    return false;
}

static rocksdb_options_t *create_options(void) {
    reading = rocksdb_readoptions_create();
    writing = rocksdb_writeoptions_create();
    rocksdb_writeoptions_disable_WAL(writing, true);

    rocksdb_options_t *options = rocksdb_options_create();
    rocksdb_options_set_create_if_missing(options, true);
    rocksdb_options_set_env(options, rocksdb_create_mem_env());
    return options;
}

static void open_optimistic(void) {
    char *error = NULL;
    optimistic = rocksdb_optimistictransactiondb_open(create_options(), "/db", &error);
    expect_success(error);
}

static void open_pessimistic(void) {
    const int64_t no_timeout = -1;
    rocksdb_transactiondb_options_t *locks = rocksdb_transactiondb_options_create();
    rocksdb_transactiondb_options_set_transaction_lock_timeout(locks, no_timeout);

    char *error = NULL;
    pessimistic = rocksdb_transactiondb_open(create_options(), locks, "/db", &error);
    expect_success(error);
}

static void *begin_optimistic(const struct real_engine *engine) {
    rocksdb_optimistictransaction_options_t *options = rocksdb_optimistictransaction_options_create();
    rocksdb_optimistictransaction_options_set_set_snapshot(options, engine->takes_snapshot);
    void *txn = rocksdb_optimistictransaction_begin(optimistic, writing, options, /*old_txn=*/NULL);
    rocksdb_optimistictransaction_options_destroy(options);
    return txn;
}

static void *begin_pessimistic(const struct real_engine *engine) {
    rocksdb_transaction_options_t *options = rocksdb_transaction_options_create();
    rocksdb_transaction_options_set_set_snapshot(options, engine->takes_snapshot);
    rocksdb_transaction_options_set_deadlock_detect(options, true);
    rocksdb_transaction_options_set_deadlock_detect_depth(options, DEADLOCK_DEPTH);
    void *txn = rocksdb_transaction_begin(pessimistic, writing, options, /*old_txn=*/NULL);
    rocksdb_transaction_options_destroy(options);
    return txn;
}

/* Every read is a GetForUpdate, because RocksDB neither locks nor validates a plain Get. */
static enum real_status access_row(void *txn, enum real_access access, uint32_t row, int32_t *value) {
    const char *key = (const char *)&row;
    char *error = NULL;
    enum real_status status = REAL_OK;
    if (access == REAL_WRITE) {
        rocksdb_transaction_put(txn, key, sizeof row, (const char *)value, sizeof *value, &error);
    } else if (access == REAL_DELETE) {
        rocksdb_transaction_delete(txn, key, sizeof row, &error);
    } else {
        size_t size;
        bool is_exclusive = access == REAL_READ_FOR_UPDATE;
        char *found = rocksdb_transaction_get_for_update(txn, reading, key, sizeof row, &size, is_exclusive, &error);
        if (found != NULL) {
            memcpy(value, found, sizeof *value);
        } else {
            status = REAL_MISSING;
        }
        rocksdb_free(found);
    }
    return is_conflict(error) ? REAL_CONFLICT : status;
}

static bool commit(void *txn) {
    char *error = NULL;
    rocksdb_transaction_commit(txn, &error);
    rocksdb_transaction_destroy(txn);
    return !is_conflict(error);
}

static void roll_back(void *txn) {
    char *error = NULL;
    rocksdb_transaction_rollback(txn, &error);
    rocksdb_transaction_destroy(txn);
    expect_success(error);
}

#define COMMON      .access = access_row, .commit = commit, .abort = roll_back
#define OPTIMISTIC  .open = open_optimistic, .begin = begin_optimistic, COMMON
#define PESSIMISTIC .open = open_pessimistic, .begin = begin_pessimistic, COMMON

const struct real_engine real_rocksdb_occ = {.name = "rocksdb-occ", .takes_snapshot = true, OPTIMISTIC};
const struct real_engine real_rocksdb_version = {.name = "rocksdb-version", OPTIMISTIC};
const struct real_engine real_rocksdb_2pl = {.name = "rocksdb-2pl", PESSIMISTIC};
const struct real_engine real_rocksdb_si = {.name = "rocksdb-si", .takes_snapshot = true, PESSIMISTIC};
