/* innodb_show.c - lists the locks of a transaction for display. */
#include "sim/core/cc/innodb/innodb_lock.h"

static const char *mode_name(unsigned type, bool is_entry) {
    if (innodb_is_insert(type)) {
        return is_entry ? "index-insert" : "insert";
    }
    if ((type & INNODB_X) != 0) {
        return is_entry ? "index-X" : "X";
    }
    return is_entry ? "index-S" : "S";
}

/* A next-key lock is shown as two locks, on the record and on the gap. */
static void show_lock(const struct innodb_lock *lock, bool waits, engine_show *show, void *context) {
    struct innodb_place place = innodb_shown_place(&lock->place);
    bool is_entry = place.table != lock->place.table;
    struct engine_lock shown = {
        .table = place.table, .key = place.key, .mode = mode_name(lock->type, is_entry), .waits = waits};
    if (place.is_counter) {
        shown = (struct engine_lock){.table = shown.table, .whole_table = true, .mode = "AUTO-INC", .waits = waits};
    }

    if ((lock->type & INNODB_RECORD) != 0) {
        show(context, &shown);
    }
    if ((lock->type & INNODB_GAP) != 0 || innodb_is_insert(lock->type)) {
        shown.gap = true;
        show(context, &shown);
    }
}

void innodb_each_lock(struct cc *cc, const struct txn *txn, engine_show *show, void *context) {
    const struct innodb_owner *owner = innodb_owner(txn);
    for (int i = 0; i < cc->store->table_count; i++) {
        const uint8_t *held = by_table_find(&txn->tables, i, sizeof *held);
        if (held != NULL && *held != 0) {
            const char *mode = *held == 1 + INNODB_X ? "IX" : "IS";
            show(context, &(struct engine_lock){.table = &cc->store->tables[i], .whole_table = true, .mode = mode});
        }
    }

    for (const struct innodb_lock *lock = owner->held; lock != NULL; lock = lock->held_next) {
        bool waits = false;
        show_lock(lock, waits, show, context);
    }
    innodb_each_request(cc, txn, show, context);
}

void innodb_each_request(struct cc *cc, const struct txn *txn, engine_show *show, void *context) {
    (void)cc;
    if (innodb_owner(txn)->request != NULL) {
        bool waits = true;
        show_lock(innodb_owner(txn)->request, waits, show, context);
    }
}
