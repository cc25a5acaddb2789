/* none - no concurrency control. It falsely promises serializability, to test that the audits and the checker
 * notice.
 *
 * A read sees the newest version, committed or not, and a write replaces it. No transaction waits or aborts.
 * Paper: none. The histories do not even reach level PL-1 of Adya (1999). */
#include "sim/cc/cc.h"

static enum cc_status grant(struct cc *cc, struct txn *txn) {
    (void)cc;
    (void)txn;
    return CC_OK;
}

static enum cc_status none_statement(struct cc *cc, struct txn *txn, enum intent intent) {
    (void)intent;
    return grant(cc, txn);
}

static enum cc_status none_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                enum patience patience, struct version **seen) {
    (void)txn;
    (void)intent;
    (void)patience;
    *seen = row->own != NULL ? row->own : store_newest(cc->store, row->table, row->key, row->record);
    return CC_OK;
}

static enum cc_status none_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                 enum patience patience, struct version **base) {
    (void)txn;
    (void)change;
    (void)patience;
    *base = store_newest(cc->store, row->table, row->key, row->record);
    return CC_OK;
}

static void none_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    (void)cc;
    (void)txn;
    (void)mark;
}

static void none_commit(struct cc *cc, struct txn *txn) { txn_publish(txn, cc->store, false); }

static void none_abort(struct cc *cc, struct txn *txn) {
    (void)cc;
    (void)txn;
}

static void none_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t most) {
    (void)cc;
    (void)waiting;
    (void)out;
    (void)most;
}

const struct cc_ops cc_none = {
    .name = "none",
    .summary = "no concurrency control: allows every access, so anomalies occur",
    .paper = "none",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_NO_CERTIFICATE,
    .begin = grant,
    .statement = none_statement,
    .read = none_read,
    .claim = none_claim,
    .rollback = none_rollback,
    .prepare = grant,
    .commit = none_commit,
    .abort = none_abort,
    .blockers = none_blockers,
};
