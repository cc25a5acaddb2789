#include "sim/servers/measure/server_jobs.h"

#include <math.h>

#include "sim/core/cc/product.h"
#include "sim/experiments/stats/backlog.h"
#include "sim/sql/host/sql_host.h"
#include "workloads/sql/sql_load.h"

#define ERROR_MAX    0.03 /* between two counts that agree */
#define TRANSACTIONS 1e4  /* the simulation has about this many, */
#define SECONDS_MIN  2    /* within these limits */
#define SECONDS_MAX  120

/* Returns false if the model cannot run the SQL. */
static bool simulate(const struct run_spec *spec, const struct run_result *measured, struct run_result *result) {
    struct sql_load_options options = *(const struct sql_load_options *)spec->workload_options;
    struct sql_bundle bundle = *options.bundle;
    struct sql_mistake mistake = {0};
    bundle.source.is_verbatim = false;
    bundle.outlines = NULL;
    options.bundle = &bundle;
    options.outline = sql_outline_find(&bundle, product_dialect(spec->algorithm, spec->algorithm_options),
                                       &options.variables, &mistake);

    bool can_run = !mistake.found && !cc_is_stand_in(spec->algorithm);
    if (can_run) {
        double seconds = TRANSACTIONS * measured->sim_seconds / (double)(measured->commits + 1);
        void *modes = options_new(spec->algorithm->options, spec->algorithm_options);
        if (sql_host_has_modes(spec->algorithm)) { /* a server takes them from the SQL itself */
            sql_bundle_take_modes(&bundle.source, spec->algorithm, modes);
        }
        struct run_spec copy = *spec;
        copy.algorithm_options = modes;
        copy.workload_options = &options;
        copy.duration_ns = (int64_t)(1e9 * fmin(fmax(seconds, SECONDS_MIN), SECONDS_MAX));
        copy.warmup_ns = copy.duration_ns / 4;
        copy.series_ns = copy.batches = 0;
        copy.finds_length = copy.certify = copy.asks_hotspots = false;
        copy.skips_index_audit = true;
        run_simulate(&copy, result); /* lint: run_simulate, the bundle is a copy that ends with this function */
        mem_free(modes);
    }

    sql_outline_free(bundle.outlines);
    text_free(&mistake.message);
    return can_run && result->status == RUN_OK;
}

/* The inserts come first, because a lost race or a retry, which may be more frequent on a server, does not add to them. */
static double count_like_model(const struct run_result *measured, const struct run_result *model, size_t queue) {
    const struct run_backlog *exact = &model->jobs.queues[queue];
    for (enum job_method method = 0; method < JOB_METHODS && exact->is_known; method++) {
        double jobs = backlog_estimate(measured, queue, method);
        double error = fabs(backlog_estimate(model, queue, method) - exact->count.taken);
        bool is_tested = exact->count.taken > 0 || jobs == 0;
        if (is_tested && error <= ERROR_MAX * exact->count.taken && !isnan(jobs)) {
            return jobs;
        }
    }
    return (double)NAN;
}

/* If the workers claim as many rows as are inserted, each of these is one job. A lane can show that for its table. */
static double count_twice(const struct run_result *measured, const struct sql_queues *queues,
                          const struct job_queue *queue) {
    double inserted = backlog_estimate(measured, queue->number, JOB_BY_INSERTS);
    for (size_t other = 0; other < queues->count; other++) {
        double claimed = backlog_estimate(measured, other, JOB_BY_CLAIMS);
        bool is_part = other == queue->number || (queue->lanes >> other & 1) != 0;
        if (is_part && queues->items[other].is_claimed && fabs(claimed - inserted) <= ERROR_MAX * inserted) {
            return fmin(claimed, inserted);
        }
    }
    return (double)NAN;
}

void server_jobs_count(const struct sql_queues *queues, const struct run_spec *spec, struct run_result *result,
                       struct text *warnings) {
    struct run_result model = {0};
    bool has_tried = false, has_model = false;
    const char *unknown = NULL;
    for (const struct sql_queue *queue = queues->items; queue < queues->items + queues->count; queue++) {
        struct job_count count = {(double)NAN, (double)NAN, (double)NAN};
        run_jobs_set_count(result, queue->job, count); /* an estimate needs the lanes */

        count.taken = backlog_estimate(result, queue->job->number, JOB_BY_CLAIMS);
        if (!queue->is_deleted || count.taken == 0) {
            has_model = has_tried ? has_model : simulate(spec, result, &model);
            has_tried = true;
            count.taken = has_model ? count_like_model(result, &model, queue->job->number)
                                    : count_twice(result, queues, queue->job);
        }
        run_jobs_set_count(result, queue->job, count);
        unknown = isnan(count.taken) ? queue->table : unknown;
    }

    if (unknown != NULL) {
        text_add(warnings, "the jobs of the table `%s` and their wait are unknown on a server, because %s.\n", unknown,
                 has_model ? "the model shows that neither the inserted nor the claimed rows are its jobs"
                           : "the model cannot run the SQL, and the row counts alone do not show which rows are jobs");
    }
    run_result_free(&model);
}
