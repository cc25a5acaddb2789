#include "sim/core/exec/run_jobs.h"

#include "sim/core/exec/run.h"

static void add_taken(struct run_stage *stage, struct job_role role, uint64_t count) {
    if (count == 0) {
        return;
    }
    if (stage->taken == 0) {
        stage->role = role;
    }
    stage->role.may_race |= role.may_race;
    stage->taken += count;
}

static void add_ties(struct job_ties *sum, struct job_ties part) {
    sum->later |= part.later;
    sum->same_jobs |= part.same_jobs;
    sum->unknown |= part.unknown;
}

/* Reports taken jobs to the other types whose backlogs held them. A claim that may race could count a job twice, so it
 * is omitted. */
static void tell_rivals(struct run_result *total, const struct job_rows *rows, struct job_ties ties) {
    for (size_t type = 0; type < total->type_count && !rows->role.may_race; type++) {
        if (job_ties_have(ties.served, type)) {
            total->types[type].jobs.taken_by_rivals += rows->count;
        }
    }
}

void run_jobs_count(struct run_result *total, struct run_result *own, const struct job_list *list) {
    for (size_t i = 0; i < list->count; i++) {
        const struct job_rows *rows = &list->items[i];
        if (!rows->role.posts) {
            add_taken(&own->jobs.stages[rows->role.stage], rows->role, rows->count);
            add_ties(&own->jobs.ties, list->ties);
            tell_rivals(total, rows, list->ties);
            continue;
        }
        for (size_t type = 0; type < total->type_count; type++) {
            total->types[type].jobs.posted[rows->role.table] += rows->count;
        }
    }
}

void run_jobs_add(struct run_jobs *sum, const struct run_jobs *part) {
    for (size_t stage = 0; stage < JOB_STAGES; stage++) {
        add_taken(&sum->stages[stage], part->stages[stage].role, part->stages[stage].taken);
    }
    for (size_t table = 0; table < JOB_TABLES; table++) {
        sum->posted[table] += part->posted[table];
    }
    sum->taken_by_rivals += part->taken_by_rivals;
    add_ties(&sum->ties, part->ties);
}
