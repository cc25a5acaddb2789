#include "sim/explore/schedule/explore_order.h"

#include <inttypes.h>
#include <stdio.h>

static void add_commit(struct explore_order *order, uint32_t txn) {
    int length = snprintf(order->commits[txn], sizeof order->commits[txn], "c%" PRId64, order->written->txns[txn]);
    struct schedule_step commit = {.kind = SCHEDULE_COMMIT,
                                   .txn = txn,
                                   .predicate = SCHEDULE_NONE,
                                   .value.row = SCHEDULE_NONE,
                                   .savepoint = SCHEDULE_NONE,
                                   .text = order->commits[txn],
                                   .length = (uint32_t)length};
    vector_push(&order->steps, commit);
}

static bool has_commit_or_rollback(const struct schedule *schedule) {
    for (size_t i = 0; i < schedule->step_count; i++) {
        if (schedule->steps[i].kind == SCHEDULE_COMMIT || schedule->steps[i].kind == SCHEDULE_ROLLBACK) {
            return true;
        }
    }
    return false;
}

static void group_steps_by_txn(struct explore_order *order) {
    const struct schedule *written = order->written;
    bool needs_commits = !has_commit_or_rollback(written);
    uint32_t *new_index = mem_new(written->step_count, sizeof *new_index);

    for (uint32_t txn = 0; txn < written->txn_count; txn++) {
        for (size_t i = 0; i < written->step_count; i++) {
            struct schedule_step step = written->steps[i];
            if (step.txn != txn) {
                continue;
            }
            new_index[i] = (uint32_t)order->steps.count;
            if (step.kind == SCHEDULE_ROLLBACK_TO) {
                step.target = new_index[step.target]; /* the savepoint's step has moved too */
            }
            vector_push(&order->steps, step);
        }

        if (needs_commits) {
            add_commit(order, txn);
        }
        order->firsts[txn + 1] = (uint32_t)order->steps.count;
    }
    mem_free(new_index);
}

void explore_order_open(struct explore_order *order, const struct schedule *written) {
    *order = (struct explore_order){.schedule = *written, .written = written};
    group_steps_by_txn(order);

    order->schedule.steps = mem_new(order->steps.count, sizeof *order->schedule.steps);
    order->schedule.txns = mem_new(written->txn_count, sizeof *order->schedule.txns);
    order->origins = mem_new(order->steps.count, sizeof *order->origins);
    order->places = mem_new(order->steps.count, sizeof *order->places);
}

void explore_order_close(struct explore_order *order) {
    mem_free(order->schedule.steps);
    mem_free(order->schedule.txns);
    mem_free(order->origins);
    mem_free(order->places);
    vector_free(&order->steps);
    vector_free(&order->forks);
}

static void append(struct explore_order *order, uint32_t origin) {
    struct schedule *schedule = &order->schedule;
    struct schedule_step step = order->steps.items[origin];
    uint32_t first = order->firsts[step.txn];
    if (origin == first) {
        schedule->txns[schedule->txn_count] = order->written->txns[step.txn];
        step.txn = (uint32_t)schedule->txn_count++;
    } else {
        step.txn = schedule->steps[order->places[first]].txn;
    }
    if (step.kind == SCHEDULE_ROLLBACK_TO) {
        step.target = order->places[step.target];
    }

    order->places[origin] = (uint32_t)schedule->step_count;
    order->origins[schedule->step_count] = origin;
    schedule->steps[schedule->step_count++] = step;
}

/* Appends the transaction's next turn, and counts its steps in `sent`. Returns whether that was its last turn. */
static bool append_turn(struct explore_order *order, int txn, uint32_t *sent) {
    for (;;) {
        uint32_t origin = order->firsts[txn] + sent[txn];
        append(order, origin);
        sent[txn]++;

        bool is_last = origin + 1 == order->firsts[txn + 1];
        if (is_last || order->steps.items[origin].kind != SCHEDULE_BEGIN) {
            return is_last;
        }
    }
}

void explore_order_follow(struct explore_order *order, const uint8_t *path, size_t path_count) {
    order->schedule.step_count = 0;
    order->schedule.txn_count = 0;
    order->forks.count = 0;

    uint32_t sent[EXPLORE_ORDER_TXNS_MAX] = {0};
    uint64_t unfinished = UINT64_MAX >> (64 - order->written->txn_count); /* a bit for each transaction */
    int txn = 0;
    while (unfinished != 0) {
        /* Unless the path chooses, a transaction runs until it finishes. Then the lowest unfinished one follows. */
        bool can_continue = (unfinished >> txn & 1) != 0;
        if (!can_continue) {
            txn = __builtin_ctzll(unfinished);
        }

        /* If more than one bit is set, there is a choice: a fork. path[i] is the transaction that runs at fork i. */
        bool has_several = (unfinished & (unfinished - 1)) != 0;
        if (has_several) {
            if (order->forks.count < path_count) {
                txn = path[order->forks.count];
            }
            struct explore_fork fork = {
                .step = (uint32_t)order->schedule.step_count, .options = unfinished, .choice = txn};
            vector_push(&order->forks, fork);
        }

        bool has_finished = append_turn(order, txn, sent);
        if (has_finished) {
            unfinished &= ~(UINT64_C(1) << txn);
        }
    }
}
