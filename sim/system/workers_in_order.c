#include "sim/system/workers_in_order.h"

#include "sim/core/base/memory.h"

/* A result that waits for those of earlier jobs. */
struct early_result {
    size_t job;
    bool is_lost;
    int wait_status;
    struct text answer;
};

struct result_sorter {
    const struct workers_order *order;
    size_t next_job;
    bool is_stopped;
    VECTOR(struct early_result) early;
};

/* Returns false if the next job has no result yet. */
static bool deliver_next(struct result_sorter *sorter) {
    const struct workers_order *order = sorter->order;
    for (size_t i = 0; i < sorter->early.count; i++) {
        struct early_result result = sorter->early.items[i];
        if (result.job != sorter->next_job) {
            continue;
        }

        sorter->early.count--;
        sorter->early.items[i] = sorter->early.items[sorter->early.count];
        sorter->next_job++;
        if (result.is_lost) {
            order->lost(order->context, result.job, result.wait_status);
        } else {
            sorter->is_stopped =
                !order->done(order->context, result.job, text_string(&result.answer), result.answer.length);
        }
        text_free(&result.answer);
        return true;
    }
    return false;
}

static void add_result(struct result_sorter *sorter, struct early_result result) {
    vector_push(&sorter->early, result);
    bool may_deliver = result.job == sorter->next_job;
    while (may_deliver && !sorter->is_stopped) {
        may_deliver = deliver_next(sorter);
    }
}

static void run_job(void *context, size_t job, struct text *answer) {
    const struct result_sorter *sorter = context;
    sorter->order->run(sorter->order->context, job, answer);
}

static bool take_answer(void *context, size_t job, const char *answer, size_t length) {
    struct result_sorter *sorter = context;
    struct early_result result = {.job = job};
    text_add_bytes(&result.answer, answer, length);
    add_result(sorter, result);
    return !sorter->is_stopped;
}

static void take_loss(void *context, size_t job, int wait_status) {
    add_result(context, (struct early_result){.job = job, .is_lost = true, .wait_status = wait_status});
}

static void tick(void *context) {
    const struct result_sorter *sorter = context;
    if (sorter->order->tick != NULL) {
        sorter->order->tick(sorter->order->context);
    }
}

enum workers_end workers_run_in_order(const struct workers_order *order) {
    struct result_sorter sorter = {.order = order};
    struct workers_order unordered = {.jobs = order->jobs,
                                      .workers = order->workers,
                                      .context = &sorter,
                                      .run = run_job,
                                      .done = take_answer,
                                      .lost = take_loss,
                                      .tick = tick};
    enum workers_end end = workers_run(&unordered);

    for (size_t i = 0; i < sorter.early.count; i++) {
        text_free(&sorter.early.items[i].answer);
    }
    vector_free(&sorter.early);
    return end;
}
