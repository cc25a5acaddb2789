#include "sim/servers/measure/server_jobs.h"

#include <math.h>
#include <sys/param.h>

#include "sim/core/base/digest.h"
#include "sim/core/cc/product.h"
#include "sim/experiments/stats/backlog.h"
#include "sim/experiments/sweep/sweep_key.h"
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
        copy.warmup_ns = MIN(spec->warmup_ns, copy.duration_ns / 4); /* a longer one would hide a slow start */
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

/* The runs of a point differ only in their seed and their length. */
static uint64_t key_of_point(const struct run_spec *spec) {
    const struct sql_load_options *options = spec->workload_options;
    uint64_t key = digest_add(sweep_key_of_algorithm(spec), options->outline->digest);
    const struct sql_givens *sections[] = {&options->variables, &options->weights, &options->clients, &options->rates};
    for (size_t section = 0; section < sizeof sections / sizeof *sections; section++) {
        for (size_t i = 0; i < sections[section]->count; i++) {
            key = text_digest(text_digest(key, sections[section]->items[i].name), sections[section]->items[i].value);
        }
    }
    return option_digest(&system_options, &spec->system, key);
}

static struct server_job_test test_methods(struct server_job_test *job_tests, const struct run_spec *spec,
                                           const struct run_result *measured) {
    struct server_job_test test = {.key = key_of_point(spec)}, *kept = &job_tests[test.key % SERVER_JOB_TESTS];
    if (kept->key == test.key) {
        return *kept;
    }

    struct run_result model = {0};
    bool has_run = simulate(spec, measured, &model);
    for (size_t queue = 0; queue < JOB_QUEUES && has_run; queue++) {
        double jobs = model.jobs.queues[queue].count.taken;
        uint16_t bit = (uint16_t)(1U << queue);
        test.direct_shares[queue] = (float)model.jobs.queues[queue].count.direct_share;
        test.with_jobs |= jobs > 0 ? bit : 0;
        test.unmatched |= backlog_is_unmatched(&model.jobs.queues[queue]) ? bit : 0;
        for (enum job_method method = 0; method < JOB_METHODS; method++) {
            test.exact[method] |= fabs(backlog_estimate(&model, queue, method) - jobs) <= ERROR_MAX * jobs ? bit : 0;
        }
    }
    run_result_free(&model);
    *kept = test;
    return test;
}

/* Of two methods, the lower count wins. A server may lose more races than the model, which adds claims, and its run may be
 * too short for delayed jobs, which adds inserts. */
static double count_like_model(const struct run_result *measured, struct server_job_test test, size_t queue) {
    double jobs = (double)NAN;
    for (enum job_method method = 0; method < JOB_METHODS; method++) {
        if ((test.exact[method] >> queue & 1) != 0) {
            jobs = fmin(jobs, backlog_estimate(measured, queue, method));
        }
    }
    return jobs;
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

void server_jobs_count(const struct sql_queues *queues, struct server_job_test *job_tests, const struct run_spec *spec,
                       struct run_result *result, struct text *warnings) {
    bool has_warned = false;
    for (size_t number = 0; number < queues->count; number++) {
        const struct sql_queue *queue = &queues->items[number];
        struct job_count count = {.taken = (double)NAN, .waiting_s = (double)NAN, .wait_p99_s = (double)NAN};
        run_jobs_set_count(result, queue->job, count); /* an estimate needs the lanes */

        bool is_tested = false;
        count.taken = backlog_estimate(result, number, JOB_BY_CLAIMS);
        if (!queue->is_deleted || count.taken == 0) {
            struct server_job_test test = test_methods(job_tests, spec, result);
            is_tested = (test.with_jobs >> number & 1) != 0;
            count.taken = count_like_model(result, test, number);
            if ((test.unmatched >> number & 1) != 0) {
                count.taken = count.waiting_s = 0;
            } else if (!is_tested && count.taken != 0) { /* an idle lane has no jobs in both */
                count.taken = count_twice(result, queues, queue->job);
            }
        }
        if (queue->job->source != 0) {
            count.direct_share = (double)test_methods(job_tests, spec, result).direct_shares[number];
        }
        run_jobs_set_count(result, queue->job, count);

        if (isnan(count.taken) && !has_warned) {
            text_add(
                warnings, "the jobs of the table `%s` and their wait are unknown on a server, because %s.\n",
                queue->table,
                is_tested
                    ? "the model shows that neither the inserted nor the claimed rows are its jobs"
                    : "the model cannot run the SQL or takes no job, and the row counts alone do not show which rows are jobs");
            has_warned = true;
        }
    }
}
