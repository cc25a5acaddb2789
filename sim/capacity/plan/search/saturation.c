#include "sim/capacity/plan/search/saturation.h"

#include <math.h>
#include <sys/param.h>

#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/analysis/evidence.h"
#include "workloads/workload.h"

/* Both are about half of what a lock shows at its capacity. */
#define DRIFT_MAX .33
#define LOAD_MAX  .5

#define LONG_WAIT_SHARE .05 /* of the mean wait, if each wait is weighted by its length */
#define STANDING_SHARE  .1  /* of the mean length of the queue */
#define IDLE_DEVIATIONS 2.5 /* at the capacity, the mean idle time is about one standard deviation */
#define CPUS_BUSY_FROM  .7
enum { RUNS_MAX = 16 };

/* ---- One run ---- */

static double sum_of_squares(const struct histogram *times) {
    double sum = 0;
    struct histogram_bin bin;
    for (int at = 0; histogram_next_bin(times, &at, &bin);) {
        sum += (double)bin.count * (double)bin.value_ns * (double)bin.value_ns;
    }
    return sum;
}

static uint64_t count_up_to(const struct histogram *times, double limit_ns) {
    uint64_t count = 0;
    struct histogram_bin bin;
    for (int at = 0; histogram_next_bin(times, &at, &bin) && (double)bin.value_ns <= limit_ns;) {
        count += bin.count;
    }
    return count;
}

static double sum_without_shortest(const struct histogram *times, uint64_t to_skip) {
    double sum_ns = 0;
    struct histogram_bin bin;
    for (int at = 0; histogram_next_bin(times, &at, &bin);) {
        uint64_t skipped = MIN(to_skip, bin.count);
        to_skip -= skipped;
        sum_ns += (double)(bin.count - skipped) * (double)bin.value_ns;
    }
    return sum_ns;
}

/* An upper bound on the time for which the commits with long waits ran. It gives them the longest response times. */
static double running_ns(const struct run_result *own) {
    double long_ns = LONG_WAIT_SHARE * sum_of_squares(&own->wait) / fmax(own->wait_sum_ns, 1);
    uint64_t others = count_up_to(&own->wait, long_ns);
    return fmax(sum_without_shortest(&own->response, others) - sum_without_shortest(&own->wait, others), 0);
}

/* Only a commit records its wait. The other transactions get equal parts of the remaining time. */
static double wait_squares(const struct run_result *own, double blocked_at_end) {
    double remaining_ns = fmax(own->blocked_area_ns - own->wait_sum_ns, 0);
    double others = blocked_at_end + (double)(own->rollbacks + own->gave_up);
    return sum_of_squares(&own->wait) + remaining_ns * remaining_ns / fmax(others, 1);
}

/* A lower bound on the waiting time at the lock with the longest queue. */
static double worst_lock_ns(const struct hotspots *hotspots) {
    const struct hot_rows *locks = &hotspots->locks;
    int64_t worst_ns = locks->elsewhere;
    for (int i = 0; i < locks->count; i++) {
        worst_ns = MAX(worst_ns, locks->items[i].weight - locks->items[i].error);
    }
    return (double)worst_ns;
}

static bool has_arrivals(const struct run_spec *spec, size_t type) {
    struct type_load load = {0};
    if (spec->workload->types.load != NULL) {
        load = spec->workload->types.load(spec->workload_options, type);
    }
    return load.is_own ? load.per_second > 0 : spec->system.terminals == 0;
}

/* Only the result of a type counts its blocked transactions. For a single type, the backlog is an upper bound. */
static double blocked_at_end(const struct run_result *result, size_t type) {
    return (double)(result->type_count > 0 ? result->types[type].blocked : result->live_after);
}

/* Clients slow down with the CPUs, and transactions that give up leave the queue. */
static double cpu_share(const struct run_spec *spec, const struct run_result *result) {
    if (!result->cpus_limited || demand_of(spec).clients > 0 || result->gave_up > 0) {
        return 0;
    }
    return result->cpu_busy_ns / result->cpu_capacity_ns;
}

static double growth_before_pool(const struct run_spec *spec, const struct run_result *result) {
    int64_t pool = spec->system.mpl;
    if (pool == OPTION_UNLIMITED || !demand_of(spec).is_open) {
        return 0;
    }
    return (double)(MAX(result->live_after, pool) - MAX(result->live_after - result->live_change, pool));
}

struct saturation_signs saturation_signs_of(const struct run_spec *spec, const struct run_result *result) {
    struct saturation_signs signs = {0};
    if (result->status != RUN_OK || result->hotspots == NULL || !length_has_constant_load(spec)) {
        return signs;
    }

    double run_ns = 1e9 * result->sim_seconds;
    double all_squares = 0;
    double most_squares = 0;
    for (size_t t = 0; t < MAX(result->type_count, 1); t++) {
        const struct run_result *own = result->type_count > 0 ? &result->types[t] : result;
        if (own->blocked_area_ns <= 0 || !has_arrivals(spec, t)) {
            continue;
        }

        /* The work of a waiter is known only if it has committed. */
        double load = running_ns(own) / run_ns;
        double unknown_share = fmax(1 - own->wait_sum_ns / own->blocked_area_ns, 0);
        signs.load = fmin(signs.load + load + unknown_share, 1);

        /* The waits may be spread over several locks. Each busy lock has one running holder. */
        double locks = fmin(load, own->blocked_area_ns / fmax(worst_lock_ns(result->hotspots), 1));
        double squares = wait_squares(own, blocked_at_end(result, t)) / fmax(locks, 1);
        all_squares += squares;
        if (squares > most_squares) {
            most_squares = squares;
            signs.type = t;
            signs.ends_with_queue = blocked_at_end(result, t) > STANDING_SHARE * own->blocked_area_ns / run_ns;
        }
    }
    signs.drift = sqrt(all_squares) / run_ns;
    signs.cpu_share = cpu_share(spec, result);
    signs.arrivals = demand_peak_rate(spec) * result->sim_seconds;
    signs.queued = growth_before_pool(spec, result);
    return signs;
}

bool saturation_suspects(const struct run_spec *spec, const struct run_result *result, size_t type) {
    const double overload_min = .05; /* it makes the last wait this share of the run */
    const struct run_result *own = &result->types[type];
    double mean_ns = result->response_sum_ns / (double)result->commits;
    bool is_slow = own->response_sum_ns > 3 * mean_ns * (double)own->commits;
    double longest_s = (double)MAX(own->response.max_ns, own->unfinished.max_ns) / 1e9;
    return has_arrivals(spec, type) && is_slow && longest_s > overload_min * result->sim_seconds;
}

/* ---- All runs ---- */

static struct saturation judge_locks(const struct probe *probes, size_t count) {
    struct saturation_signs worst = {0};
    double drift = 0;
    double load = 0;
    size_t queues = 0;
    for (size_t i = 0; i < count; i++) {
        const struct saturation_signs *signs = &probes[i].outcome.saturation;
        drift += signs->drift / (double)count;
        load += signs->load / (double)count;
        if (signs->ends_with_queue) {
            queues++;
        }
        if (signs->drift > worst.drift) {
            worst = *signs;
        }
    }

    struct saturation saturation = {.type = worst.type};
    if (drift > DRIFT_MAX && load > LOAD_MAX && 2 * queues >= count) {
        saturation.kind = SATURATION_LOCK;
        saturation.wants_runs = 4 * queues < 3 * count && count < RUNS_MAX;
    } else {
        saturation.wants_runs = drift > DRIFT_MAX / 2 && count < PLAN_CHECK_RUNS;
    }
    return saturation;
}

static struct saturation judge_cpus(const struct probe *probes, size_t count) {
    double mean = 0;
    for (size_t i = 0; i < count; i++) {
        mean += probes[i].outcome.saturation.cpu_share / (double)count;
    }
    if (mean < CPUS_BUSY_FROM) {
        return (struct saturation){0};
    }

    double variance = 0;
    for (size_t i = 0; i < count; i++) {
        double difference = probes[i].outcome.saturation.cpu_share - mean;
        variance += difference * difference / fmax((double)count - 1, 1);
    }

    const double full = .995;
    bool may_be_full = mean + IDLE_DEVIATIONS * sqrt(variance) > full;
    return (struct saturation){.kind = may_be_full ? SATURATION_CPUS : SATURATION_NONE,
                               .wants_runs = count < PLAN_CHECK_RUNS && mean < full};
}

static bool outgrows_pool(const struct probe *probes, size_t count) {
    double arrivals = 0, queued = 0;
    for (size_t i = 0; i < count; i++) {
        arrivals += probes[i].outcome.saturation.arrivals;
        queued += probes[i].outcome.saturation.queued;
    }
    return queued > evidence_tolerated_growth(arrivals);
}

struct saturation saturation_judge(const struct probe *probes, size_t count) {
    struct saturation locks = judge_locks(probes, count);
    if (locks.kind != SATURATION_NONE) {
        return locks;
    }

    struct saturation saturation = judge_cpus(probes, count);
    saturation.wants_runs |= locks.wants_runs;
    saturation.outgrows_pool = outgrows_pool(probes, count);
    return saturation;
}
