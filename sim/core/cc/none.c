/* none - no concurrency control. It falsely promises serializability, to test that the audits and the certifier
 * notice.
 *
 * A read sees the newest version, committed or not, and a write replaces it. No transaction waits or aborts.
 * Paper: none. The histories do not even reach level PL-1 of Adya (1999). */
#include "sim/core/cc/cc.h"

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

static void none_commit(struct cc *cc, struct txn *txn) { txn_publish(txn, cc->store, /* private_writes */ false); }

const struct cc_ops cc_none = {
    .name = "none",
    .family = CC_FAMILY_NONE,
    .summary = "no concurrency control: allows every access, so anomalies occur",
    .paper = "none",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_NO_CERTIFICATE | CC_SITES,
    .read = none_read,
    .claim = none_claim,
    .commit = none_commit,
};
