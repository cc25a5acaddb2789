/* stuck.c - finds stuck transactions.
 *
 * The time_ metrics cover all transactions, and the response times only those that ended. The difference is the age of
 * the unfinished transactions. In a system that makes progress, their mean age is below the longest response time. */
#include "sim/experiments/analysis/stuck.h"

#include <math.h>

#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/demand.h"
#include "workloads/workload.h"

#define STUCK_FACTOR \
    3 /* times the slowest transaction that ended. Progress gives at most 1, and the rest is a margin */
#define STUCK_SHARE 0.1 /* of the measured time. By convention, a shorter stall may just lie at the end of the run */
#define STUCK_SHARE_POOL 0.01 /* a deadlock of the pool never ends, so a smaller share is enough */

static double window_ms(metric_reader *read, const void *row) { return 1e3 * read(row, "sim_seconds"); }

static double or_zero(double value) { return isnan(value) ? 0 : value; }

/* An upper bound on the number of transactions in the system at the end. `ended_ms` is the total time of the
 * transactions that ended. */
static double unfinished_count(metric_reader *read, const void *row, const struct run_spec *spec, double ended_ms) {
    struct demand demand = demand_of(spec);
    if (!demand.is_open) {
        return (double)demand.clients;
    }

    double usual_in_system = ended_ms / window_ms(read, row); /* Little's law */
    double backlog = fmax(read(row, "backlog_growth_tps"), 0) * window_ms(read, row) / 1e3;
    return (double)demand.clients + 1 + usual_in_system + backlog;
}

/* The size of the smallest pool from which a transaction takes several connections. */
static double smallest_pool_at_risk(const struct run_spec *spec) {
    const struct system_settings *system = &spec->system;
    const struct workload_types *types = &spec->workload->types;
    if (types->rules == NULL) {
        return system->connections > 1 ? (double)system->mpl : (double)OPTION_UNLIMITED;
    }

    double smallest = (double)OPTION_UNLIMITED;
    for (size_t type = 0; type < types->count(spec->workload_options); type++) {
        const struct type_rules *rules = types->rules(spec->workload_options, type);
        int64_t connections = rules->connections > 0 ? rules->connections : system->connections;
        int64_t pool_size = rules->mpl > 0 ? rules->mpl : system->mpl;
        if (connections > 1) {
            smallest = fmin(smallest, (double)pool_size);
        }
    }
    return smallest;
}

/* Without a commit the time_ metrics have no value. A pool is deadlocked if no attempt ends, and each connection has
 * another holder. */
static struct stuck stuck_without_commits(metric_reader *read, const void *row, const struct run_spec *spec) {
    double size = smallest_pool_at_risk(spec);
    double active = read(row, "active_mean");
    bool is_pool_full = active > size - 0.5;
    bool no_attempt_ends = read(row, "rollbacks") + read(row, "aborts") + or_zero(read(row, "late_commits")) == 0;

    if (spec->system.connection_timeout_ns == 0 && no_attempt_ends && is_pool_full) {
        return (struct stuck){.age_s = fmin(active / size, 1) * window_ms(read, row) / 1e3, .in_pool = true};
    }
    return (struct stuck){0};
}

struct stuck stuck_find(metric_reader *read, const void *row, const struct run_spec *spec) {
    double commits = read(row, "commits");
    if (commits == 0) {
        return stuck_without_commits(read, row, spec);
    }
    if (read(row, "client_timeouts") > 0) { /* the time of abandoned transactions would count as unfinished */
        return (struct stuck){0};
    }

    double rollbacks = read(row, "rollbacks");
    double gave_up = read(row, "gave_up");
    double all_ms = commits * read(row, "in_system_ms");
    double queued_ms = commits * read(row, "time_admission_ms");
    double ended_ms = commits * read(row, "response_mean_ms") + rollbacks * or_zero(read(row, "rollback_mean_ms"));

    /* No metric has the time of the transactions that gave up. If any gave up, only the queue for a connection is
     * judged. */
    double unfinished_ms = all_ms - ended_ms;
    if (gave_up > 0) {
        /* admission_mean_ms covers only commits. Assume that the other ended transactions queued twice as long. */
        double ended_queued_ms = (commits + 2 * (rollbacks + gave_up)) * read(row, "admission_mean_ms");
        unfinished_ms = queued_ms - ended_queued_ms;
    }
    double age_ms = unfinished_ms / unfinished_count(read, row, spec, ended_ms);

    /* A transaction that holds one connection and queues for another counts both as active and as queued. So the
     * time of such transactions is the active time minus the time outside the queue. */
    double queued_holders_ms = read(row, "active_mean") * window_ms(read, row) - (all_ms - queued_ms);
    bool queues_forever = spec->system.connection_timeout_ns == 0;
    bool in_pool = queues_forever && queued_holders_ms > age_ms / 2;
    if (gave_up != 0 && !in_pool) {
        return (struct stuck){0};
    }

    double slowest_ms = fmax(read(row, "response_max_ms"), read(row, "rollback_p99_ms"));
    double share_min = in_pool ? STUCK_SHARE_POOL : STUCK_SHARE;
    if (age_ms > STUCK_FACTOR * slowest_ms && age_ms > share_min * window_ms(read, row)) {
        return (struct stuck){.age_s = age_ms / 1e3, .in_pool = in_pool};
    }
    return (struct stuck){0};
}
