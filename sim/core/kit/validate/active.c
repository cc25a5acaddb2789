#include "sim/core/kit/validate/active.h"

#include "sim/core/base/assertion.h"

enum cc_status active_begin(struct cc *cc, struct txn *txn) {
    struct active_state *state = cc->state;
    roster_join(&state->live, txn);
    state->active++;
    return CC_OK;
}

enum cc_status active_await_writers(struct txn *txn) {
    struct txn *installer = NULL;
    for (size_t i = 0; i < txn->writes.count; i++) {
        installer = active_head(txn_written_row(txn, i)->record)->installer;
        if (installer != NULL) {
            txn_name_wait(txn, AWAITS_COMMIT, txn_written_row(txn, i));
            break;
        }
    }
    return active_await(txn, installer, BLOCK);
}

void active_withdraw(struct active_state *state, struct txn *txn) {
    if (active_tail(txn)->withdrawn) {
        return;
    }

    active_tail(txn)->withdrawn = true;
    state->active--;
    if (active_tail(txn)->scans) {
        state->scanners--;
    }

    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if ((row->note & ACTIVE_COUNTED) != 0) {
            CHECK(active_head(row->record)->dependents > 0);
            active_head(row->record)->dependents--;
        }
    }
}

uint64_t active_contested(const struct txn *txn) {
    uint64_t bits = 0;
    for (size_t i = 0; i < txn->writes.count; i++) {
        const struct row *row = txn_written_row(txn, i);
        if (active_head(row->record)->dependents > 0) {
            bits |= UINT64_C(1) << txn_filter_place(row->table, row->key);
        }
    }
    return bits;
}

static void set_installer(const struct txn *txn, struct txn *installer) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        active_head(txn_written_row(txn, i)->record)->installer = installer;
    }
}

void active_seal(struct active_state *state, struct txn *txn) {
    set_installer(txn, txn);
    state->sealed++;
}

static void leave(struct cc *cc, const struct txn *txn) {
    struct active_state *state = cc->state;
    roster_leave(&state->live, txn);
    if (state->live.first == NULL) {
        CHECK(state->active == 0 && state->scanners == 0 && state->sealed == 0);
    }
}

void active_commit(struct cc *cc, struct txn *txn) {
    ((struct active_state *)cc->state)->sealed--;
    set_installer(txn, NULL);
    txn_publish(txn, cc->store, /* private_writes */ true);
    leave(cc, txn);

    for (struct txn *waiter = cc->waiting_first; waiter != NULL; waiter = waiter->wait_next) {
        if (active_tail(waiter)->awaited == txn) {
            txn_wake(cc, waiter);
        }
    }
}

void active_abort(struct cc *cc, struct txn *txn) {
    active_withdraw(cc->state, txn);
    leave(cc, txn);
}

void active_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    (void)cc;
    if (active_tail(waiting)->awaited != NULL && max_count > 0) {
        vector_push(out, active_tail(waiting)->awaited);
    }
}
