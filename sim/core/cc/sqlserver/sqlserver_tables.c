/* sqlserver_tables.c - SQL Server's locks on tables: intention locks, escalation and TABLOCK.
 *
 * Intention locks conflict only with locks on the whole table, which are rare. So an intention lock is usually just a
 * bit in its transaction. The first request for the whole table enters all these locks into the lock table.
 *
 * Invariant: while a table has table_lockers, all its intention locks are in the lock table. */
#include "sim/core/base/assertion.h"
#include "sim/core/cc/sqlserver/sqlserver.h"

enum cc_status sqlserver_begin(struct cc *cc, struct txn *txn) {
    struct sqlserver *server = sqlserver_of(cc);
    sqlserver_txn_of(txn)->next = server->live;
    if (server->live != NULL) {
        sqlserver_txn_of(server->live)->previous = txn;
    }
    server->live = txn;
    return CC_OK;
}

static struct row *entry_of(struct cc *cc, struct txn *txn, const struct table *table) {
    uint32_t number = granule_of_table(cc, &sqlserver_of(cc)->granules, txn, table);
    return &txn->rows.items[number];
}

/* The sets with the table `index`, or NULL if the transaction has used none of the tables from there on. */
ALWAYS_INLINE struct sqlserver_sets *find_sets(const struct txn *txn, int index) {
    if (index < SQLSERVER_SET_TABLES) {
        return &sqlserver_txn_of(txn)->sets;
    }
    if (txn->tables.bytes == 0) {
        return NULL;
    }
    return by_table_find(&txn->tables, index / SQLSERVER_SET_TABLES - 1, sizeof(struct sqlserver_sets));
}

static enum lock_mode held_mode(const struct txn *txn, const struct table *table) {
    const struct sqlserver_sets *own = find_sets(txn, table->index);
    if (own == NULL) {
        return MODE_NONE;
    }

    uint64_t bit = sqlserver_bit(table);
    enum lock_mode intention = MODE_NONE;
    if ((own->with_ix & bit) != 0) {
        intention = MODE_IX;
    } else if ((own->with_is & bit) != 0) {
        intention = MODE_IS;
    }

    enum lock_mode whole = MODE_NONE;
    if ((own->with_x & bit) != 0) {
        whole = MODE_X;
    } else if ((own->with_s & bit) != 0) {
        whole = MODE_S;
    }
    return lock_join(intention, whole);
}

static void note_mode(struct txn *txn, const struct table *table, enum lock_mode mode) {
    struct sqlserver_sets *own = sqlserver_sets_of(txn, table);
    uint64_t bit = sqlserver_bit(table);

    own->with_is |= bit;
    if (lock_covers(mode, MODE_IX)) {
        own->with_ix |= bit;
    }
    if (lock_covers(mode, MODE_S)) {
        own->with_s |= bit;
    }
    if (mode == MODE_X) {
        own->with_x |= bit;
    }
    if (mode != MODE_IS) {
        own->lasting |= bit;
    }
}

static enum cc_status take(struct cc *cc, struct txn *txn, const struct table *table, enum lock_mode mode,
                           enum patience patience) {
    enum cc_status status = CC_OK;
    if (sqlserver_of(cc)->table_lockers[table->index] > 0) {
        status = sqlserver_request(cc, txn, txn_row_number(txn, entry_of(cc, txn, table)), mode, patience);
    } else if (txn->state != TXN_WAITING) { /* a request that waited is already counted */
        txn->work.locks++;
    }

    if (status == CC_OK) {
        note_mode(txn, table, mode);
    }
    return status;
}

/* READPAST does not skip a locked table. */
enum cc_status sqlserver_lock_intention(struct cc *cc, struct txn *txn, const struct table *table, enum lock_mode mode,
                                        enum patience patience) {
    const struct sqlserver_sets *own = sqlserver_sets_of(txn, table);
    uint64_t announced = mode == MODE_S ? own->with_is : own->with_ix;
    if ((announced & sqlserver_bit(table)) != 0) {
        return CC_OK;
    }
    return take(cc, txn, table, lock_intention(mode), patience == NOWAIT ? NOWAIT : BLOCK);
}

/* Enters all intention locks on the table into the lock table. Call it before requesting a lock on the whole table. */
static void enter_intentions(struct cc *cc, struct txn *txn, const struct table *table) {
    struct sqlserver *server = sqlserver_of(cc);
    struct sqlserver_sets *own = sqlserver_sets_of(txn, table);
    bool is_first = server->table_lockers[table->index] == 0;
    if ((own->requested & sqlserver_bit(table)) == 0) {
        own->requested |= sqlserver_bit(table);
        server->table_lockers[table->index]++;
    }
    if (!is_first) {
        return;
    }

    for (struct txn *holder = server->live; holder != NULL; holder = sqlserver_txn_of(holder)->next) {
        enum lock_mode mode = held_mode(holder, table);
        if (mode != MODE_NONE) {
            bool entered = lock_acquire(cc, holder, entry_of(cc, holder, table), mode);
            CHECK(entered);
        }
    }
}

void sqlserver_escalate(struct cc *cc, struct txn *txn, const struct table *table) {
    enum lock_mode mode = lock_covers(held_mode(txn, table), MODE_IX) ? MODE_X : MODE_S;

    /* If this try fails, the next one comes after escalation_retry further key locks. */
    sqlserver_txn_of(txn)->until_escalation = sqlserver_options_of(cc)->escalation_retry;
    enter_intentions(cc, txn, table);
    txn->work.locks++;
    if (!lock_acquire_relaxed(cc, txn, entry_of(cc, txn, table), mode)) {
        return;
    }

    note_mode(txn, table, mode);
    cc->escalations++;

    /* The table lock replaces the transaction's locks on keys and gaps. */
    struct lock *next;
    for (struct lock *lock = txn->locks.held; lock != NULL; lock = next) {
        next = lock->held_next;
        if (lock_row(lock)->table == table) {
            lock_weaken(cc, lock, MODE_NONE);
        }
    }
}

enum cc_status sqlserver_lock_table(struct cc *cc, struct txn *txn, struct table *table, enum table_mode mode) {
    static const enum lock_mode nearest[TABLE_MODES] = {
        [TABLE_AS] = MODE_IS, [TABLE_RS] = MODE_IS,   [TABLE_RX] = MODE_IX, [TABLE_SUX] = MODE_IX,
        [TABLE_S] = MODE_S,   [TABLE_SRX] = MODE_SIX, [TABLE_X] = MODE_X,   [TABLE_AX] = MODE_X};
    enter_intentions(cc, txn, table);
    enum cc_status status = take(cc, txn, table, nearest[mode], BLOCK);
    if (status == CC_OK) {
        sqlserver_sets_of(txn, table)->lasting |= sqlserver_bit(table);
    }
    return status;
}

/* Removes the transaction's locks on a set of tables from the lock table. Bit 0 stands for the table `first`. */
static inline void unlock_tables(struct cc *cc, struct txn *txn, int first, uint64_t tables) {
    for (uint64_t rest = tables; rest != 0 && txn->locks.granule_count > 0; rest &= rest - 1) {
        struct row *entry = txn_find_row(txn, &sqlserver_of(cc)->granules.tables, first + __builtin_ctzll(rest));
        if (entry != NULL && entry->lock != NULL) {
            lock_weaken(cc, entry->lock, MODE_NONE);
        }
    }
}

void sqlserver_statement_end(struct cc *cc, struct txn *txn, bool failed) {
    (void)failed;
    bool keeps = txn->level != LEVEL_RC || txn->intent == SEE_SHARE || sqlserver_txn_of(txn)->holds_range;
    for (int first = 0;; first += SQLSERVER_SET_TABLES) {
        struct sqlserver_sets *own = find_sets(txn, first);
        if (own == NULL) {
            return;
        }

        if (keeps) {
            own->lasting = own->with_is;
        } else {
            unlock_tables(cc, txn, first, own->with_is & ~own->lasting);
            own->with_is = own->lasting;
        }
    }
}

void sqlserver_release(struct cc *cc, struct txn *txn) {
    struct sqlserver *server = sqlserver_of(cc);
    const struct sqlserver_txn *own = sqlserver_txn_of(txn);
    lock_release_all(cc, txn);

    /* Each bit of `requested` stands for a table among whose table_lockers the transaction is counted. */
    for (int first = 0; find_sets(txn, first) != NULL; first += SQLSERVER_SET_TABLES) {
        for (uint64_t rest = find_sets(txn, first)->requested; rest != 0; rest &= rest - 1) {
            server->table_lockers[first + __builtin_ctzll(rest)]--;
        }
    }

    if (own->previous != NULL) {
        sqlserver_txn_of(own->previous)->next = own->next;
    } else {
        server->live = own->next;
    }
    if (own->next != NULL) {
        sqlserver_txn_of(own->next)->previous = own->previous;
    }
}

void sqlserver_each_lock(struct cc *cc, const struct txn *txn, engine_show *show, void *context) {
    const struct lock *request = txn->locks.queued;
    bool wants_table = request != NULL && granule_level(lock_row(request)) == GRANULE_TABLE;

    for (int i = 0; i < cc->store->table_count; i++) {
        const struct table *table = &cc->store->tables[i];
        enum lock_mode mode = held_mode(txn, table);
        struct engine_lock lock = {.table = table, .whole_table = true, .mode = lock_mode_names[mode]};
        if (mode != MODE_NONE) {
            show(context, &lock);
        }
        if (wants_table && lock_row(request)->key == i) {
            lock.mode = lock_mode_names[request->mode];
            lock.waits = true;
            show(context, &lock);
        }
    }
}
