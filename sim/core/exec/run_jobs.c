#include "sim/core/exec/run_jobs.h"

#include "sim/core/base/memory.h"
#include "sim/core/exec/run.h"

void run_jobs_count(struct run_result *total, const struct job_list *list) {
    for (const struct job_rows *rows = list->items; rows < list->items + list->count; rows++) {
        for (unsigned rest = rows->queues; rest != 0; rest &= rest - 1) {
            total->jobs.queues[__builtin_ctz(rest)].rows[rows->method] += rows->count;
        }
    }
}

void run_jobs_add(struct run_jobs *sum, const struct run_jobs *part) {
    for (size_t queue = 0; queue < JOB_QUEUES; queue++) {
        for (size_t method = 0; method < JOB_METHODS; method++) {
            sum->queues[queue].rows[method] += part->queues[queue].rows[method];
        }
    }
}

static bool is_worker(const struct job_queue *queue, size_t type) { return (queue->workers >> type & 1) != 0; }

void run_jobs_record(struct run_result *total, const struct job_queue *queue, struct run_watched value) {
    value.queue = queue->number;
    for (size_t type = 0; type < total->type_count; type++) {
        if (is_worker(queue, type)) {
            vector_push(&total->types[type].watched, value);
        }
    }
}

static void copy_to_workers(struct run_result *total, const struct job_queue *queue) {
    for (size_t type = 0; type < total->type_count; type++) {
        if (is_worker(queue, type)) {
            total->types[type].jobs.queues[queue->number] = total->jobs.queues[queue->number];
        }
    }
}

void run_jobs_end_watch(struct run_result *total, const struct job_queue *queue, double seeded, bool has_gap) {
    struct run_backlog *own = &total->jobs.queues[queue->number];
    own->is_watched = true;
    own->has_gap = has_gap;
    own->seeded = seeded;
    copy_to_workers(total, queue);
}

void run_jobs_set_count(struct run_result *total, const struct job_queue *queue, struct job_count count) {
    struct run_backlog *own = &total->jobs.queues[queue->number];
    own->is_known = true;
    own->source = queue->source;
    own->lanes = queue->lanes;
    own->count = count;
    copy_to_workers(total, queue);
}
