/* stuck.c - finds stuck transactions, and work that costs nothing.
 *
 * The time_ metrics cover all transactions, and the response times only those that ended. The difference is the age of
 * the unfinished transactions. In a system that makes progress, their mean age is below the longest response time. */
#include "sim/experiments/analysis/stuck.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/core/exec/spec/geography.h"
#include "workloads/workload.h"

#define STUCK_FACTOR     3    /* a stuck transaction is this many times older than the slowest one that ended */
#define STUCK_SHARE      0.1  /* a stuck transaction has also waited for this share of the measured time */
#define STUCK_SHARE_POOL 0.01 /* a deadlock of the pool never ends, so a smaller share is enough */
#define FREE_ABORT_SHARE 0.1  /* a free abort pays less than this share of one access, on average */
#define SHORTENED_SHARE  0.7  /* shortened work takes less than this share of its usual time */
#define SAMPLE_MIN       100  /* in a smaller sample, random costs can have a low mean by chance */

static double window_ms(metric_reader *read, const void *row) { return 1e3 * read(row, "sim_seconds"); }

static double mean_ms(const struct distribution *cost) { return (double)cost->mean_ns / 1e6; }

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

/* The CPU time of `count` attempts. It is exact with limited CPUs, of which they used the share `cpu_share`. Otherwise
 * it is their time by the metric `time`, less one round trip for each. */
static double cpu_ms(metric_reader *read, const void *row, const struct run_spec *spec, double cpu_share,
                     const char *time, double count) {
    if (spec->system.cpus != OPTION_UNLIMITED) {
        return cpu_share * (double)spec->system.cpus * geography_count(spec) * window_ms(read, row);
    }
    double trips = spec->cost.begin_trip ? 2 * count : count;
    return read(row, "commits") * read(row, time) - trips * mean_ms(&spec->cost.round_trip);
}

bool symptom_free_aborts(metric_reader *read, const void *row, const struct run_spec *spec) {
    const struct cost_settings *cost = &spec->cost;
    bool are_requests_free = distribution_is_zero(&cost->cpu_statement) && distribution_is_zero(&cost->cpu_message) &&
                             distribution_is_zero(&cost->cpu_lock);
    bool only_accesses_cost =
        are_requests_free && distribution_is_zero(&cost->cpu_abort) && !distribution_is_zero(&cost->cpu_access);
    double aborts = read(row, "aborts");
    bool mostly_aborts = aborts >= SAMPLE_MIN && aborts > read(row, "commits") + read(row, "rollbacks");
    if (!only_accesses_cost || !mostly_aborts) {
        return false;
    }

    double wasted_share = read(row, "cpu_utilization") - read(row, "cpu_useful");
    double wasted_ms = cpu_ms(read, row, spec, wasted_share, "time_aborted_ms", aborts);
    return wasted_ms < FREE_ABORT_SHARE * aborts * mean_ms(&cost->cpu_access);
}

/* Each transaction that sends a statement pays for one access or more. */
bool symptom_free_polls(metric_reader *read, const void *row, const struct run_spec *spec) {
    if (strcmp(spec->workload->name, "mix") != 0 || distribution_is_zero(&spec->cost.cpu_access)) {
        return false;
    }

    double ended = read(row, "commits") + read(row, "rollbacks");
    double paid_ms = cpu_ms(read, row, spec, read(row, "cpu_utilization"), "time_useful_ms", ended);
    return ended >= SAMPLE_MIN && paid_ms < ended * mean_ms(&spec->cost.cpu_access) / 2;
}

static const struct distribution *pause_of(const struct run_spec *spec, const struct option *option) {
    return (const void *)((const char *)spec->workload_options + option->offset);
}

const struct option *symptom_random_pause(const struct run_spec *spec) {
    static const char *const names[] = {"app_time", "work_time", "editing"};
    if (spec->workload->options == NULL) {
        return NULL;
    }

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const struct option *option = option_find(spec->workload->options, names[i]);
        bool is_pause = option != NULL && option->type == OPTION_DISTRIBUTION;
        if (is_pause && pause_of(spec, option)->kind != DISTRIBUTION_CONSTANT) {
            return option;
        }
    }
    return NULL;
}

static bool has_spread_times(const struct run_spec *spec) {
    const struct distribution *costs[] = {&spec->cost.cpu_access, &spec->cost.cpu_write,   &spec->cost.cpu_statement,
                                          &spec->cost.cpu_client, &spec->cost.cpu_message, &spec->cost.io_access,
                                          &spec->cost.round_trip, &spec->cost.statement};
    for (size_t i = 0; i < sizeof costs / sizeof *costs; i++) {
        if (distribution_is_spread(costs[i])) {
            return true;
        }
    }

    const struct workload_requests *requests = &spec->workload->requests;
    return requests->has_spread_times != NULL && requests->has_spread_times(spec->workload_options);
}

bool symptom_shortened_work(metric_reader *read, const void *row, const struct run_spec *spec) {
    if (read(row, "aborts") < SAMPLE_MIN) {
        return false;
    }

    double committed_ms = read(row, "time_useful_ms");
    double aborted_ms = read(row, "time_aborted_ms") / read(row, "restarts_per_commit");
    const struct option *option = symptom_random_pause(spec);
    if (option == NULL) {
        bool mostly_aborts = read(row, "abort_rate") > 0.5;
        return mostly_aborts && has_spread_times(spec) && committed_ms < SHORTENED_SHARE * aborted_ms;
    }

    /* Some settings put the pause between two transactions. The aborted attempts are then short too. */
    double pause_ms = mean_ms(pause_of(spec, option));
    bool is_pause_inside = aborted_ms > SHORTENED_SHARE * pause_ms;
    return is_pause_inside && committed_ms < SHORTENED_SHARE * fmin(pause_ms, aborted_ms);
}

bool symptom_busy_innodb_locks(metric_reader *read, const void *row, const struct run_spec *spec) {
    const int WAITS_PER_SECOND_MIN = 100;
    const int WAITERS_MIN = 2;
    enum sql_dialect dialect = product_dialect(spec->algorithm, spec->algorithm_options);
    bool is_innodb = dialect == SQL_MYSQL || dialect == SQL_MARIADB;
    if (spec->workload != workload_find("sql") || !is_innodb) {
        return false;
    }
    return read(row, "waits") >= WAITS_PER_SECOND_MIN * read(row, "sim_seconds") &&
           read(row, "blocked_mean") >= WAITERS_MIN;
}

bool symptom_sliced_collapse(metric_reader *read, const void *row, const struct run_spec *spec) {
    return spec->system.tick_ns > 0 && read(row, "abort_rate") > 0.9 && read(row, "cpu_utilization") > 0.9;
}

double symptom_clients(metric_reader *read, const void *row, const struct run_spec *spec) {
    struct demand demand = demand_of(spec);
    if (demand.is_open) {
        return read(row, "active_mean");
    }
    return fmin((double)demand.clients, (double)spec->system.mpl);
}

bool symptom_unmeasured(double clients, int64_t cpus, int64_t measured_clients, int64_t measured_cpus) {
    if (measured_clients > 0 && clients > (double)measured_clients) {
        return true;
    }
    if (measured_cpus > 0) {
        return cpus != measured_cpus;
    }
    bool has_several_cpus = cpus > 1 && cpus != OPTION_UNLIMITED;
    return measured_clients > 0 && has_several_cpus;
}

void symptom_add_range(int64_t measured_clients, int64_t measured_cpus, struct text *out) {
    if (measured_clients == 1) {
        text_add(out, "1 client");
    } else if (measured_clients > 1) {
        text_add(out, "up to %" PRId64 " clients", measured_clients);
    }

    if (measured_clients > 0 && measured_cpus > 0) {
        text_add(out, " on ");
    }
    if (measured_cpus > 0) {
        text_add(out, "%" PRId64 " CPU%s", measured_cpus, text_plural((uint64_t)measured_cpus));
    }
}

bool symptom_full_pool(metric_reader *read, const void *row) {
    const double SHARE_MIN = 0.25;
    bool waits_for_locks = read(row, "blocked_mean") > SHARE_MIN * read(row, "active_mean");
    return read(row, "admission_mean_ms") > SHARE_MIN * read(row, "response_mean_ms") && !waits_for_locks;
}
