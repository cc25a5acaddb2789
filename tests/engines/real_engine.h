/* real_engine.h - one table of integers in a storage engine, with transactions. A process opens one table, in memory. */
#ifndef CCSIM_TESTS_ENGINES_REAL_ENGINE_H
#define CCSIM_TESTS_ENGINES_REAL_ENGINE_H

#include <stdint.h>

enum real_access {
    REAL_READ,
    REAL_READ_FOR_UPDATE,
    REAL_WRITE,
    REAL_DELETE,
    REAL_CONSUME, /* deletes the first row that is not locked */
    REAL_APPEND   /* writes a row with the next free number. The engine needs `can_consume` */
};
enum real_status { REAL_OK, REAL_MISSING, REAL_CONFLICT };

/* Any error other than a conflict ends the process. */
struct real_engine {
    const char *name;
    bool takes_snapshot; /* a transaction conflicts with each write since its start, and not only since its read */
    bool can_consume;
    void (*open)(void);
    void *(*begin)(const struct real_engine *engine);
    enum real_status (*access)(void *txn, enum real_access access, uint32_t row, int32_t *value);
    /* Both free the transaction. A commit returns false after a conflict. */
    bool (*commit)(void *txn);
    void (*abort)(void *txn);
};

extern const struct real_engine real_rocksdb_occ, real_rocksdb_version, real_rocksdb_2pl, real_rocksdb_si,
    real_berkeley_2pl;

#endif
