/* real_berkeley.c - Berkeley DB's two-phase locking. The table is a queue, because the other kinds lock whole pages. */
#include <db.h>
#include <err.h>

#include "tests/engines/real_engine.h"

enum { LOG_BYTES = 16 << 20, CACHE_BYTES = 8 << 20 };

static DB_ENV *environment;
static DB *table;

static void expect_success(int error) {
    if (error != 0) {
        errx(1, "Berkeley DB: %s", db_strerror(error));
    }
}

static void open_table(void) {
    uint32_t parts = DB_INIT_LOCK | DB_INIT_LOG | DB_INIT_MPOOL | DB_INIT_TXN;
    expect_success(db_env_create(&environment, 0));
    expect_success(environment->set_lk_detect(environment, DB_LOCK_YOUNGEST));
    expect_success(environment->log_set_config(environment, DB_LOG_IN_MEMORY, true));
    expect_success(environment->set_lg_bsize(environment, LOG_BYTES));
    expect_success(environment->set_cachesize(environment, 0, CACHE_BYTES, 1));
    expect_success(environment->open(environment, NULL, DB_CREATE | DB_PRIVATE | DB_THREAD | parts, 0));

    expect_success(db_create(&table, environment, 0));
    expect_success(table->set_re_len(table, sizeof(int32_t)));
    expect_success(table->open(table, NULL, NULL, NULL, DB_QUEUE, DB_CREATE | DB_THREAD | DB_AUTO_COMMIT, 0));
}

static void *begin(const struct real_engine *engine) {
    (void)engine;
    DB_TXN *txn;
    expect_success(environment->txn_begin(environment, NULL, &txn, 0));
    return txn;
}

static enum real_status access_row(void *txn, enum real_access access, uint32_t row, int32_t *value) {
    DBT key = {.data = &row, .size = sizeof row, .ulen = sizeof row, .flags = DB_DBT_USERMEM};
    DBT content = {.data = value, .size = sizeof *value, .ulen = sizeof *value, .flags = DB_DBT_USERMEM};
    int error = 0;
    switch (access) {
    case REAL_READ: error = table->get(table, txn, &key, &content, 0); break;
    case REAL_READ_FOR_UPDATE: error = table->get(table, txn, &key, &content, DB_RMW); break;
    case REAL_WRITE: error = table->put(table, txn, &key, &content, 0); break;
    case REAL_DELETE: error = table->del(table, txn, &key, 0); break;
    case REAL_CONSUME: error = table->get(table, txn, &key, &content, DB_CONSUME); break;
    case REAL_APPEND: error = table->put(table, txn, &key, &content, DB_APPEND); break;
    }

    if (error == DB_LOCK_DEADLOCK) {
        return REAL_CONFLICT;
    }
    if (error == DB_NOTFOUND || error == DB_KEYEMPTY) {
        return REAL_MISSING;
    }
    expect_success(error);
    return REAL_OK;
}

static bool commit(void *txn) {
    expect_success(((DB_TXN *)txn)->commit(txn, 0));
    return true;
}

static void roll_back(void *txn) { expect_success(((DB_TXN *)txn)->abort(txn)); }

const struct real_engine real_berkeley_2pl = {.name = "berkeley-2pl",
                                              .can_consume = true,
                                              .open = open_table,
                                              .begin = begin,
                                              .access = access_row,
                                              .commit = commit,
                                              .abort = roll_back};
