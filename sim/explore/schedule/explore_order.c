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

void explore_order_open(struct explore_order *order, const struct schedule *written) {
    *order = (struct explore_order){.schedule = *written, .written = written};
    bool has_ends = false;
    for (size_t i = 0; i < written->step_count; i++) {
        has_ends |= written->steps[i].kind == SCHEDULE_COMMIT || written->steps[i].kind == SCHEDULE_ROLLBACK;
    }
    uint32_t *moved = mem_new(written->step_count, sizeof *moved);
    for (uint32_t txn = 0; txn < written->txn_count; txn++) {
        for (size_t i = 0; i < written->step_count; i++) {
            struct schedule_step step = written->steps[i];
            if (step.txn == txn) {
                moved[i] = (uint32_t)order->steps.count;
                step.target = step.kind == SCHEDULE_ROLLBACK_TO ? moved[step.target] : step.target;
                vector_push(&order->steps, step);
            }
        }
        if (!has_ends) {
            add_commit(order, txn);
        }
        order->firsts[txn + 1] = (uint32_t)order->steps.count;
    }
    mem_free(moved);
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
    step.target = step.kind == SCHEDULE_ROLLBACK_TO ? order->places[step.target] : step.target;
    order->places[origin] = (uint32_t)schedule->step_count;
    order->origins[schedule->step_count] = origin;
    schedule->steps[schedule->step_count++] = step;
}

void explore_order_follow(struct explore_order *order, const uint8_t *path, size_t path_count) {
    uint32_t sent[EXPLORE_ORDER_TXNS_MAX] = {0};
    uint64_t options = UINT64_MAX >> (64 - order->written->txn_count);
    order->schedule.step_count = order->schedule.txn_count = order->forks.count = 0;
    for (int txn = 0; options != 0;) {
        if ((options >> txn & 1) == 0) {
            txn = __builtin_ctzll(options);
        }
        if ((options & (options - 1)) != 0) {
            txn = order->forks.count < path_count ? path[order->forks.count] : txn;
            struct explore_fork fork = {(uint32_t)order->schedule.step_count, options, txn};
            vector_push(&order->forks, fork);
        }
        for (bool continues = true; continues;) {
            uint32_t origin = order->firsts[txn] + sent[txn]++;
            bool is_last = origin + 1 == order->firsts[txn + 1];
            append(order, origin);
            options &= ~((uint64_t)is_last << txn);
            continues = !is_last && order->steps.items[origin].kind == SCHEDULE_BEGIN;
        }
    }
}
