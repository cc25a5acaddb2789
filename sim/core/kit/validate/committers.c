#include "sim/core/kit/validate/committers.h"

#include "sim/core/kit/validate/overlap.h"
#include "sim/core/kit/version/snapshot.h"

struct txn *committers_first(const struct cc *cc) {
    const struct active_state *state = cc->state;
    return state->live.first;
}

struct committers_conflict committers_find_conflict(const struct cc *cc, struct txn *txn) {
    if (committers_first(cc) == NULL) {
        return (struct committers_conflict){0};
    }

    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        bool was_read = row->read_statement != 0;
        bool depends_on_presence = row->note != 0;
        bool is_accessed = was_read || depends_on_presence || row->own != NULL;
        if (is_accessed && active_head(row->record)->installer != NULL) {
            return (struct committers_conflict){active_head(row->record)->installer, row, SCOPE_ROW};
        }
    }

    for (size_t i = 0; i < txn->scans.count; i++) {
        const struct scan *scan = &txn->scans.items[i];
        for (struct txn *other = committers_first(cc); other != NULL; other = roster_next(other)) {
            txn->work.validated++;
            const struct row *written = overlap_write(other, scan->table, scan->first, scan->last);
            if (written != NULL) {
                return (struct committers_conflict){other, written, SCOPE_RANGE};
            }
        }
    }
    return (struct committers_conflict){0};
}

void committers_join(struct cc *cc, struct txn *txn) {
    struct active_state *state = cc->state;
    roster_join(&state->live, txn);
    active_seal(state, txn);
}

void committers_commit(struct cc *cc, struct txn *txn) {
    active_commit(cc, txn);
    snapshot_close(cc, txn);
}
