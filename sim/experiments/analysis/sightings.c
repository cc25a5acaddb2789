#include "sim/experiments/analysis/sightings.h"

#include <string.h>
#include <sys/param.h>

#include "sim/experiments/analysis/jobs.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "workloads/workload.h"

constexpr double SHORT_MS =
    1000; /* convention: a transaction is short up to this time, if the objective gives no time */

static double longest_s(const struct run_result *result, size_t type) {
    const struct run_result *own = type < result->type_count ? &result->types[type] : result;
    return (double)MAX(own->response.max_ns, own->rollback_response.max_ns) / 1e9;
}

/* A server cannot always count the jobs. But if some have waited, the judgement of the backlog covers the workers. */
static bool has_waiting_jobs(const struct run_result *result, size_t queue) {
    for (size_t type = 0; type < result->type_count; type++) {
        const struct run_watches *backlogs = &result->types[type].watched;
        for (size_t i = 0; i < backlogs->count; i++) {
            if (backlogs->items[i].queue == queue && backlogs->items[i].value > 0) {
                return true;
            }
        }
    }
    return false;
}

struct sightings sightings_of(const struct run_spec *spec, const struct run_result *result) {
    /* A server does not report its branches, so only the length of a transaction can show a pause there. */
    struct pause_marks marks = result->pause_marks;
    if (result->is_measured) {
        marks = (struct pause_marks){.drawn = UINT64_MAX, .entered = UINT64_MAX};
    }

    struct sightings sightings = {.drawn_pauses = marks.drawn};
    struct source_pauses pauses = sweep_sql_facts(spec).rare_pauses;
    for (size_t i = 0; i < pauses.count; i++) {
        if (longest_s(result, pauses.items[i].type) >= pauses.items[i].shortest_s) {
            sightings.seen_pauses |= marks.entered & pause_marks_bit(i);
        }
    }

    for (size_t i = 0; i < JOB_QUEUES; i++) {
        const struct run_backlog *queue = &result->jobs.queues[i];
        if (queue->count.taken > 0 || queue->rows[JOB_BY_CLAIMS] > 0 ||
            (result->is_measured && has_waiting_jobs(result, i))) {
            sightings.served_queues |= 1u << i;
        } else if (queue->is_known || queue->is_watched) {
            sightings.idle_queues |= 1u << i;
        }
        if (!queue->count.defers_load) {
            sightings.loaded_queues |= 1u << i;
        }
    }
    return sightings;
}

void sightings_add(struct sightings *sum, struct sightings run) {
    sum->drawn_pauses |= run.drawn_pauses;
    sum->seen_pauses |= run.seen_pauses;
    sum->idle_queues |= run.idle_queues;
    sum->served_queues |= run.served_queues;
    sum->loaded_queues |= run.loaded_queues;
}

double sightings_short_ms(const struct objective *objective) {
    struct latency_limit limit = {.ms = SHORT_MS};
    objective_limits_latency(objective, &limit);
    return limit.ms;
}

static struct unseen unseen_pause(const struct source_pause *pause) {
    return unseen_of(UNSEEN_PAUSE, "the rare pause at %s never ran to its end", pause->place);
}

static bool is_off(const struct run_spec *spec, const struct source_pause *pause) {
    return spec->workload->types.is_off(spec->workload_options, pause->type);
}

/* A pause holds locks and a connection, so it can break any objective. */
static struct unseen find_pause(struct sightings sightings, const struct objective *objective,
                                const struct run_spec *spec) {
    bool is_on_time = !objective->of.is_watch && strcmp(metric_at(objective->of.metric)->unit, "ms") == 0;
    double limit_ms = is_on_time ? objective->limit : sightings_short_ms(objective);
    uint64_t missed = sightings.drawn_pauses & ~sightings.seen_pauses;

    struct source_pauses pauses = sweep_sql_facts(spec).rare_pauses;
    for (size_t i = 0; i < pauses.count; i++) {
        const struct source_pause *pause = &pauses.items[i];
        if ((missed & pause_marks_bit(i)) != 0 && 1e3 * pause->longest_s > limit_ms && !is_off(spec, pause)) {
            return unseen_pause(pause);
        }
    }
    return (struct unseen){0};
}

struct unseen sightings_find_long_pause(const struct run_spec *spec, double longest_ms) {
    struct source_pauses pauses = sweep_sql_facts(spec).rare_pauses;
    for (size_t i = 0; i < pauses.count; i++) {
        const struct source_pause *pause = &pauses.items[i];
        if (1e3 * pause->longest_s > SHORT_MS && 1e3 * pause->shortest_s > longest_ms && !is_off(spec, pause)) {
            return unseen_pause(pause);
        }
    }
    return (struct unseen){0};
}

struct unseen sightings_find_idle_workers(struct sightings sightings, const struct run_spec *spec, bool is_about_jobs) {
    if ((sightings.idle_queues | sightings.served_queues) == 0 || sweep_sql_facts(spec).workers == NULL) {
        return (struct unseen){0};
    }

    const struct workload_types *types = &spec->workload->types;
    for (size_t type = 0; type < types->count(spec->workload_options); type++) {
        struct source_worker worker = jobs_worker(spec, type);
        bool has_no_job =
            (worker.queues & sightings.idle_queues) != 0 && (worker.queues & sightings.served_queues) == 0;
        bool has_clients = types->load(spec->workload_options, type).clients > 0;
        bool is_judged = has_clients || is_about_jobs;
        if (!is_judged || worker.may_idle) {
            continue;
        }

        const char *name = types->name(spec->workload_options, type);
        if (has_no_job) {
            return unseen_of(UNSEEN_JOBS, "the workers of %s never took a job", name);
        }
        if ((worker.queues & ~sightings.loaded_queues) != 0) {
            return unseen_of(UNSEEN_DELAY, "many jobs of %s are due only after the runs", name);
        }
    }
    return (struct unseen){0};
}

struct unseen sightings_find_unseen(struct sightings sightings, const struct objective *objective,
                                    const struct run_spec *spec) {
    struct unseen workers = sightings_find_idle_workers(sightings, spec, objective_is_on_jobs(objective));
    if (workers.kind != UNSEEN_NOTHING) {
        return workers;
    }
    return find_pause(sightings, objective, spec);
}
