/* operations_order.c - checks the order of begins and ends in a schedule (operations.h). */
#include "sim/schedules/judge/operations.h"

/* ORDER_REPORTED: only a transaction's first mistake is reported. */
enum order_state { ORDER_NEW, ORDER_RUNNING, ORDER_COMMITTED, ORDER_ROLLED_BACK, ORDER_REPORTED };

static enum order_state state_after(const struct schedule_step *step) {
    switch (step->kind) {
    case SCHEDULE_COMMIT: return ORDER_COMMITTED;
    case SCHEDULE_ROLLBACK: return ORDER_ROLLED_BACK;
    default: return ORDER_RUNNING;
    }
}

bool operations_order(struct schedule_book *book, const char *source, const struct schedule *schedule) {
    enum order_state *states = mem_new(schedule->txn_count, sizeof *states);
    size_t before = book->mistake_count;
    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        enum order_state *state = &states[step->txn];
        long long number = (long long)schedule->txns[step->txn];
        bool begins = step->kind == SCHEDULE_BEGIN;

        if (*state == ORDER_COMMITTED) {
            schedule_mistake(book, source, step->line, step->column,
                             "T%lld has committed. Use another transaction number for later steps", number);
            *state = ORDER_REPORTED;
        } else if (*state == ORDER_ROLLED_BACK && !begins) {
            schedule_mistake(book, source, step->line, step->column,
                             "T%lld has been rolled back. To restart it, write b%lld", number, number);
            *state = ORDER_REPORTED;
        } else if (*state == ORDER_RUNNING && begins) {
            schedule_mistake(book, source, step->line, step->column, "T%lld has begun already", number);
            *state = ORDER_REPORTED;
        } else if (*state != ORDER_REPORTED) {
            *state = state_after(step);
        }
    }

    mem_free(states);
    return book->mistake_count == before;
}
