/* lock_rollback.c - weakens or releases locks when statements are undone, or when a scan steps back. */
#include "sim/core/kit/lock/lock_private.h"

enum lock_mode lock_before(const struct lock *lock, uint32_t mark) {
    for (int mode = MODE_X; mode > MODE_NONE; mode--) {
        if (lock->since[mode] != 0 && lock->since[mode] < mark) {
            return (enum lock_mode)mode;
        }
    }
    return MODE_NONE;
}

enum lock_mode lock_left(struct lock *lock, uint32_t mark, bool read) {
    enum lock_mode mode = lock_before(lock, mark);
    if (!read || mode != MODE_NONE) {
        return mode;
    }

    /* S takes over the statement of the weakest mode, which was acquired first. */
    if (lock->since[MODE_S] == 0) {
        lock->since[MODE_S] = lock->since[MODE_U] != 0 ? lock->since[MODE_U] : lock->since[MODE_X];
    }
    return MODE_S;
}

void lock_rollback(struct cc *cc, struct txn *txn, uint32_t mark, bool keeps_reads) {
    struct lock *next;
    for (struct lock *lock = lock_all(cc, txn); lock != NULL; lock = next) {
        next = lock->held_next;
        if (lock->gap) {
            if (!keeps_reads && lock->since[MODE_S] >= mark) {
                lock_weaken(cc, lock, MODE_NONE);
            }
            continue;
        }

        bool read = lock_row(lock)->read_statement != 0 || lock->mode == MODE_S;
        enum lock_mode mode = lock_left(lock, mark, keeps_reads && read);
        if (mode != (enum lock_mode)lock->mode) {
            lock_weaken(cc, lock, mode);
        }
    }
}

void lock_forget_statement(struct cc *cc, struct txn *txn, uint32_t statement) {
    struct lock *next;
    for (struct lock *lock = lock_all(cc, txn); lock != NULL; lock = next) {
        next = lock->held_next;
        if (lock_before(lock, statement) == MODE_NONE && !lock_row(lock)->kept) {
            lock_weaken(cc, lock, MODE_NONE);
        }
    }
}

void lock_forget_row(struct cc *cc, struct txn *txn, struct row *row) {
    if (row->gap != NULL && row->gap->since[MODE_S] == txn->statement) {
        lock_weaken(cc, row->gap, MODE_NONE);
    }

    if (lock_is_thin_of(txn, lock_head_of(row->record))) {
        lock_inflate(cc, txn, row);
    }
    if (row->lock == NULL) {
        return;
    }

    /* The statement may have read the row before the scan, as the source of its value. */
    bool was_read = row->read_statement == txn->statement;
    enum lock_mode mode = lock_left(row->lock, txn->statement, was_read);
    if (mode != (enum lock_mode)row->lock->mode) {
        lock_weaken(cc, row->lock, mode);
    }
}
