/* bottleneck_cause.c - names the one cause that limits the throughput of a point. The first rule that applies decides:
 *
 * 1. An open system that keeps up with its arrivals has no limit.
 * 2. A saturated station caps the throughput, whatever else transactions wait for. So does a serial log.
 * 3. The largest loss to conflicts is the limit if it takes a large share of a client's time. A row with a long
 *    queue is saturated, so it is the limit even if the clients pause for most of their time.
 * 4. With small losses and idle stations, only the pool or the number of clients is left.
 *
 * A scan that takes most of the time then replaces the CPUs or the clients as the cause.
 *
 * tests/cli/experiments/limits.bats relieves each named cause and checks that the throughput rises. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/experiments/analysis/bottleneck.h"
#include "sim/experiments/analysis/mark.h"
#include "sim/experiments/analysis/stuck.h"
#include "workloads/workload.h"

#define SATURATED_FROM      .9  /* a station is saturated if it is busy for this share of the time */
#define LARGE_FROM          .25 /* one loss is large if it takes this share of the time */
#define SMALL_BELOW         .2  /* the losses are small if together they take less than this share of the time */
#define MAJORITY            .5
#define HOT_FROM            .1   /* a row is hot if it causes this share of the waits for rows */
#define ALONE_FROM          .75  /* one row is named alone if it causes this share of the waits for hot rows */
#define LONG_QUEUE_FROM     4    /* with this mean number of waiters, a row is about 90% busy (M/D/1) */
#define CROWDED_FROM        1.75 /* running attempts for each CPU, from which they clearly slow each other down */
#define FLAT_BELOW          .25  /* a curve is flat if limit_evidence.growth is below this value */
#define BACKLOG_BELOW       .01  /* the share of the arrivals that may remain unserved */
#define NO_SHARE            0    /* for a cause whose sentence has no percentage */
#define COMMITS_MIN         20
#define COLLAPSE_ABORTS_MIN (100 * COMMITS_MIN)

#define OF_THE_TIME " of the time"
const struct limit_words limit_words[LIMIT_CAUSES] = {
    [CAUSE_UNCLEAR] = {"unclear", "no clear cause", "", NULL},
    [CAUSE_CLIENTS] = {"none", "nothing", "More clients would commit more", NULL},
    [CAUSE_ARRIVALS] = {"none", "nothing", "The system keeps up with the arrivals", NULL},
    [CAUSE_POOL] = {"pool", "the pool", "Transactions queue for a connection ", OF_THE_TIME},
    [CAUSE_HOT_ROW] = {"hot_row", "the hot row", "Waits for it take ", OF_THE_TIME},
    [CAUSE_HOT_ROWS] = {"hot_row", "a few hot rows", "Waits for them take ", OF_THE_TIME},
    [CAUSE_MANY_ROWS] = {"lock_waits", "lock waits (no fixed hot row)", "They take ", OF_THE_TIME},
    [CAUSE_LOCKS] = {"lock_waits", "lock waits", "They take ", OF_THE_TIME},
    [CAUSE_DEADLOCKS] = {"deadlocks", "deadlocks", "Waits for the timer that ends them take ", OF_THE_TIME},
    [CAUSE_OTHER_WAITS] = {"waits", "waits for other transactions", "They take ", OF_THE_TIME},
    [CAUSE_VALIDATION] = {"validation", "validation", "It takes ", OF_THE_TIME},
    [CAUSE_WASTED_TIME] = {"wasted_work", "retries", "Aborted attempts and retry delays take ", OF_THE_TIME},
    [CAUSE_WASTED_CPU] = {"wasted_work", "wasted work", "Aborted attempts take ", " of the CPU time"},
    [CAUSE_COLLAPSE] = {"wasted_work", "wasted work", "Aborts end ", " of the attempts"},
    [CAUSE_DEADLOCK_COLLAPSE] = {"deadlocks", "deadlocks", "Aborts end ", " of the attempts"},
    [CAUSE_CPUS_AND_WASTE] = {"wasted_work", "the CPUs and wasted work", "Aborted attempts take ", " of the CPU time"},
    [CAUSE_ONE_WRITER] = {"waits", "the lock on the database", "Refused attempts and their delays take ", OF_THE_TIME},
    [CAUSE_SERIAL_LOG] = {"log", "the log", "One transaction commits for each log flush, and the log is ", " busy"},
    [CAUSE_CPUS] = {"cpus", "the CPUs", "They are ", " busy"},
    [CAUSE_DISKS] = {"disks", "the disks", "They are ", " busy"},
    [CAUSE_LOG] = {"log", "the log", "It is ", " busy"},
    [CAUSE_LATCH] = {"latch", "the latch of the lock table", "It is ", " busy"},
    [CAUSE_SCAN] = {"scan", "a scan", "It takes ", OF_THE_TIME},
    [CAUSE_CPUS_BY_SCAN] = {"cpus", "the CPUs", "They are ", " busy"},
};

static struct limit_verdict verdict_of(enum limit_cause cause, double share) {
    return (struct limit_verdict){.cause = cause,
                                  .share = limit_words[cause].after != NULL ? fmin(share, 1) : (double)NAN};
}

/* Whether the point has a station whose busy share is in no metric. */
static bool has_hidden_station(const struct run_spec *spec) {
    const struct system_settings *system = &spec->system;
    const struct cost_settings *cost = &spec->cost;
    bool uses_disks = !distribution_is_zero(&cost->io_access) || !distribution_is_zero(&cost->io_write);
    bool flushes_singly = !system->log_group && !distribution_is_zero(&cost->log_force);

    bool has_cpus_at_sites = system->cpus != OPTION_UNLIMITED && geography_count(spec) > 1;
    bool has_disk_queue = system->disks != OPTION_UNLIMITED && uses_disks;
    bool has_log_queue = system->log_devices != OPTION_UNLIMITED && flushes_singly;
    return cost->latch || has_cpus_at_sites || has_disk_queue || has_log_queue;
}

static struct limit_verdict busiest_station(const struct limit_evidence *evidence) {
    struct limit_verdict busiest = verdict_of(CAUSE_CPUS, limit_metric(evidence, "cpu_utilization"));
    if (evidence->hotspots == NULL) {
        return busiest;
    }

    for (int i = 0; i < HOTSPOTS_STATIONS; i++) {
        const struct hotspots_queue *queue = &evidence->hotspots->stations[i];
        bool has_metric = i == HOTSPOTS_CPU && queue->site[0] == '\0';
        if (queue->limited && !has_metric && queue->busy_ns > busiest.share * queue->capacity_ns) {
            busiest = verdict_of((enum limit_cause)(CAUSE_CPUS + i), queue->busy_ns / queue->capacity_ns);
            if (queue->site[0] != '\0') {
                snprintf(busiest.place, sizeof busiest.place, "at %s", queue->site);
            }
        }
    }
    return busiest;
}

static struct limit_verdict limit_by_retries(const struct limit_evidence *evidence) {
    double lost_ms = limit_metric(evidence, "time_aborted_ms") + limit_metric(evidence, "time_restart_ms");
    double admitted_ms = limit_metric(evidence, "in_system_ms") - limit_metric(evidence, "time_admission_ms");
    return verdict_of(CAUSE_WASTED_TIME, lost_ms / admitted_ms);
}

static bool are_cpus_crowded(const struct limit_evidence *evidence, const struct run_spec *spec) {
    double running_ms = limit_metric(evidence, "time_useful_ms") + limit_metric(evidence, "time_aborted_ms");
    double running = running_ms * limit_metric(evidence, "throughput_tps") / 1e3; /* by Little's law */
    return running >= CROWDED_FROM * (double)spec->system.cpus;
}

static bool has_growing_backlog(const struct limit_evidence *evidence) {
    return limit_metric(evidence, "backlog_growth_tps") >= BACKLOG_BELOW * limit_metric(evidence, "throughput_tps");
}

/* The verdict for a saturated station, such as the CPUs. If it works mostly for aborted attempts, the aborts are the
 * real cause. */
static struct limit_verdict limit_by_station(const struct limit_evidence *evidence, const struct run_spec *spec,
                                             struct limit_verdict station) {
    double aborted_ms = limit_metric(evidence, "time_aborted_ms");
    double aborted_share = aborted_ms / (aborted_ms + limit_metric(evidence, "time_useful_ms"));

    if (station.cause == CAUSE_CPUS) {
        /* Uncommitted CPU time includes the rollbacks that a program asks for, and the unfinished work of a growing backlog
         * or a short run. These are no waste. If there are any, count at most the share of the time that aborted attempts took. */
        double uncommitted_cpu_share =
            1 - limit_metric(evidence, "cpu_useful") / limit_metric(evidence, "cpu_utilization");
        double ended = limit_metric(evidence, "commits") + limit_metric(evidence, "aborts");
        bool is_short = limit_metric(evidence, "active_mean") > SMALL_BELOW * ended;
        bool has_other_work = is_short || limit_metric(evidence, "rollbacks") > 0 || has_growing_backlog(evidence);
        double wasted_cpu = has_other_work ? fmin(aborted_share, uncommitted_cpu_share) : uncommitted_cpu_share;
        if (wasted_cpu >= MAJORITY && !are_cpus_crowded(evidence, spec)) {
            return limit_by_retries(evidence); /* more CPUs would hardly speed up the attempt that commits */
        }
        if (wasted_cpu >= MAJORITY) {
            return verdict_of(CAUSE_WASTED_CPU, wasted_cpu);
        }
        if (wasted_cpu >= LARGE_FROM) {
            return verdict_of(CAUSE_CPUS_AND_WASTE, wasted_cpu);
        }
    }

    if (station.cause == CAUSE_DISKS && aborted_share >= MAJORITY) {
        return limit_by_retries(evidence);
    }
    return station;
}

/* The time that the row has certainly cost, or 0 if the row is not hot. */
static double hot_ns_of(const struct hotspots *hotspots, const struct hotspots_row *row) {
    double sure_ns = (double)(row->waited_ns - row->error_ns);
    return sure_ns >= HOT_FROM * limit_rows_ns(hotspots) ? sure_ns : 0;
}

bool limit_same_rows(const struct hotspots *hotspots, const struct hotspots *other) {
    const struct hotspots_row *worst = hotspots_worst_row(other);
    if (worst == NULL) {
        return false;
    }

    for (int i = 0; i < hotspots->row_count; i++) {
        if (hotspots->rows[i].key == worst->key && strcmp(hotspots->rows[i].table, worst->table) == 0) {
            return hot_ns_of(hotspots, &hotspots->rows[i]) > 0;
        }
    }
    return false;
}

/* A name that is too long is cut, and ends with dots. */
static void set_place(struct limit_verdict *verdict, const char *name) {
    enum { NAME_BYTES_MAX = 60 };
    size_t length = encoding_prefix_length(name, strlen(name), NAME_BYTES_MAX);
    if (length < strlen(name)) {
        snprintf(verdict->place, sizeof verdict->place, "%.*s...", (int)length, name);
    } else {
        snprintf(verdict->place, sizeof verdict->place, "%s", name);
    }
}

/* `share` is the share of the time that the waits for rows take. */
static struct limit_verdict limit_by_rows(const struct limit_evidence *evidence, double share) {
    const struct hotspots *hotspots = evidence->hotspots;
    bool is_sql = evidence->sql_row != NULL; /* SQL names its own hottest row, so `hotspots` is not used */
    if (is_sql && evidence->sql_row_share >= MAJORITY) {
        struct limit_verdict verdict = verdict_of(CAUSE_HOT_ROW, share * evidence->sql_row_share);
        set_place(&verdict, evidence->sql_row);
        return verdict;
    }

    if (hotspots == NULL || is_sql) {
        return verdict_of(CAUSE_LOCKS, share);
    }

    double all_ns = limit_rows_ns(hotspots);
    double hot_ns = 0;
    for (int i = 0; i < hotspots->row_count; i++) {
        hot_ns += hot_ns_of(hotspots, &hotspots->rows[i]);
    }

    const struct hotspots_row *worst = hotspots_worst_row(hotspots);
    double worst_ns = hot_ns_of(hotspots, worst);
    if (hot_ns < MAJORITY * all_ns || evidence->rows_change) { /* no rows dominate, or not the same in each run */
        return verdict_of(CAUSE_MANY_ROWS, share);
    }
    bool has_several_hot_rows = worst_ns < ALONE_FROM * hot_ns;
    if (has_several_hot_rows) {
        return verdict_of(CAUSE_HOT_ROWS, share * hot_ns / all_ns);
    }

    struct limit_verdict verdict = verdict_of(CAUSE_HOT_ROW, share * worst_ns / all_ns);
    snprintf(verdict.place, sizeof verdict.place, "row %lld of %s", (long long)worst->key, worst->table);
    return verdict;
}

static bool is_conflict(const struct limit *limit) {
    return limit->kind == LIMIT_ROWS || limit->kind == LIMIT_ELSEWHERE || limit->kind == LIMIT_VALIDATION ||
           limit->kind == LIMIT_ABORTS;
}

/* Whether more clients are known to have stopped raising the throughput. */
static bool is_flat(const struct limit_evidence *evidence) { return evidence->growth < FLAT_BELOW; }

static struct limit_verdict limit_by_conflict(const struct limit_evidence *evidence, const struct run_spec *spec,
                                              enum limit_kind kind, double share) {
    bool is_lock_wait = kind == LIMIT_ROWS || kind == LIMIT_ELSEWHERE;
    if (is_lock_wait && limit_deadlock_share(evidence) > 0) {
        return verdict_of(CAUSE_DEADLOCKS, share * limit_deadlock_share(evidence));
    }
    if (kind == LIMIT_ROWS) {
        return limit_by_rows(evidence, share);
    }
    if (kind == LIMIT_ABORTS) {
        double busy = limit_metric(evidence, "aborts_busy") + limit_metric(evidence, "aborts_busy_snapshot");
        bool is_mostly_busy = busy > MAJORITY * limit_metric(evidence, "aborts");
        return verdict_of(is_mostly_busy ? CAUSE_ONE_WRITER : CAUSE_WASTED_TIME, share);
    }

    /* The transactions may only be waiting for a timer, such as the end of an epoch, which does not limit the
     * throughput. So the verdict is unclear, unless more clients have stopped raising the throughput. */
    bool may_be_timer = spec->algorithm->timer != NULL && demand_of(spec).clients > 0 && !is_flat(evidence);
    if (may_be_timer) {
        return verdict_of(CAUSE_UNCLEAR, share);
    }
    return verdict_of(kind == LIMIT_VALIDATION ? CAUSE_VALIDATION : CAUSE_OTHER_WAITS, share);
}

static bool has_saturated_row(const struct limit_evidence *evidence) {
    double waiters = limit_metric(evidence, "blocked_mean");
    struct limit_verdict rows = limit_by_rows(evidence, /*share=*/1);
    return rows.cause == CAUSE_HOT_ROW && rows.share * waiters >= LONG_QUEUE_FROM;
}

/* The limit is the largest loss to conflicts, if that is large. With small losses and idle stations, it is the pool
 * or the number of clients. Shares refer to the time in which a transaction has a connection, because the queue for
 * a connection is only an effect of the limit. */
static struct limit_verdict judge_losses(const struct limit_evidence *evidence, const struct run_spec *spec,
                                         double utilization_max) {
    const struct system_settings *system = &spec->system;
    double all_ms = limit_metric(evidence, "in_system_ms");
    double queued_ms = limit_metric(evidence, "time_admission_ms");
    double admitted_ms = all_ms - queued_ms;

    /* A client's cycle is its time from one commit to the next, which includes its think time. */
    struct demand demand = demand_of(spec);
    bool has_cycles = !demand.is_open && !system->burst;
    double cycle_ms = all_ms;
    if (has_cycles) {
        cycle_ms = 1e3 * (double)demand.clients / limit_metric(evidence, "throughput_tps");
    }
    bool is_pool_full = queued_ms >= LARGE_FROM * cycle_ms;
    double reference_ms = is_pool_full ? admitted_ms : cycle_ms;

    struct limits limits = limit_rank(evidence);
    double lost_ms = 0;
    for (size_t i = 0; i < limits.count; i++) {
        const struct limit *limit = &limits.items[i];
        if (!is_conflict(limit)) {
            continue;
        }
        bool is_large = limit->ms >= LARGE_FROM * reference_ms;
        if (is_large || (limit->kind == LIMIT_ROWS && has_saturated_row(evidence))) {
            return limit_by_conflict(evidence, spec, limit->kind, limit->ms / admitted_ms);
        }
        lost_ms += limit->ms;
    }

    /* A serial run cannot show whether more clients would conflict. Many rollbacks can mean that the work has run
     * out. The verdict is unclear in these cases too. */
    bool may_have_other_limit = lost_ms >= SMALL_BELOW * admitted_ms || utilization_max >= LIMIT_IDLE_BELOW;
    bool is_serial = demand.clients == 1 || (system->mpl == 1 && !is_pool_full);
    bool has_many_rollbacks = limit_metric(evidence, "rollbacks") > SMALL_BELOW * limit_metric(evidence, "commits");
    if (may_have_other_limit || is_serial || has_many_rollbacks) {
        return verdict_of(CAUSE_UNCLEAR, NO_SHARE);
    }
    if (is_pool_full) {
        return verdict_of(CAUSE_POOL, queued_ms / all_ms);
    }

    bool has_only_shared_clients = has_cycles && !demand.has_own;
    bool has_short_queue = queued_ms < SMALL_BELOW * all_ms;
    bool may_rise = has_only_shared_clients && has_short_queue && !is_flat(evidence);
    return verdict_of(may_rise ? CAUSE_CLIENTS : CAUSE_UNCLEAR, NO_SHARE);
}

/* Returns true if the verdict follows without a look at the stations and rows. */
static bool judge_early(const struct limit_evidence *evidence, const struct run_spec *spec,
                        struct limit_verdict *verdict) {
    double commits = limit_metric(evidence, "commits");
    if (commits < COMMITS_MIN && limit_metric(evidence, "aborts") >= COLLAPSE_ABORTS_MIN) {
        bool is_by_deadlocks = limit_metric(evidence, "aborts_deadlock") > MAJORITY * limit_metric(evidence, "aborts");
        enum limit_cause cause = is_by_deadlocks ? CAUSE_DEADLOCK_COLLAPSE : CAUSE_COLLAPSE;
        *verdict = verdict_of(cause, limit_metric(evidence, "abort_rate"));
        return true;
    }

    /* The means of a run with several arrival rates describe none of its phases. */
    bool has_phases = spec->system.arrival_rate.count > 1 || spec->system.stall_ns > 0;
    bool lacks_data = commits < COMMITS_MIN || limit_metric(evidence, "in_system_ms") <= 0;
    if (lacks_data || has_phases || symptom_stuck(evidence->read, evidence->row, spec).in_pool) {
        *verdict = verdict_of(CAUSE_UNCLEAR, NO_SHARE);
        return true;
    }

    double tps = limit_metric(evidence, "throughput_tps");
    bool keeps_up = limit_metric(evidence, "backlog_growth_tps") < BACKLOG_BELOW * tps &&
                    limit_metric(evidence, "gave_up") < BACKLOG_BELOW * commits;
    bool has_only_arrivals = demand_of(spec).clients == 0;
    if (has_only_arrivals && keeps_up) {
        /* A rare transaction type can pile up, although the whole backlog hardly grows. */
        bool may_pile_up = starvation_omits_times(evidence->read, evidence->row, spec);
        *verdict = verdict_of(may_pile_up ? CAUSE_UNCLEAR : CAUSE_ARRIVALS, NO_SHARE);
        return true;
    }

    if (limit_log_is_serial(evidence)) {
        double log_utilization = limit_metric(evidence, "time_log_ms") * tps / 1e3;
        *verdict = verdict_of(CAUSE_SERIAL_LOG, log_utilization);
        return true;
    }
    return false;
}

struct limit_verdict limit_judge(const struct limit_evidence *evidence, const struct run_spec *spec) {
    struct limit_verdict verdict;
    if (judge_early(evidence, spec, &verdict)) {
        return verdict;
    }

    struct limit_verdict station = busiest_station(evidence);
    if (station.share >= SATURATED_FROM) {
        return limit_by_station(evidence, spec, station);
    }
    if (evidence->hotspots == NULL && has_hidden_station(spec)) {
        return verdict_of(CAUSE_UNCLEAR, NO_SHARE);
    }
    return judge_losses(evidence, spec, station.share);
}

bool limit_may_be_scan(const struct limit_verdict *verdict) {
    return verdict->cause == CAUSE_CLIENTS || verdict->cause == CAUSE_CPUS || verdict->cause == CAUSE_UNCLEAR;
}

void limit_name_scan(const struct limit_evidence *evidence, const struct run_spec *spec, const char *scan,
                     double scan_ms, struct limit_verdict *verdict) {
    /* Compare the mean number of running scans with that of the busy CPUs, or else with the clients. */
    bool is_by_cpus = verdict->cause == CAUSE_CPUS;
    double scanning = scan_ms * limit_metric(evidence, "throughput_tps") / 1e3; /* by Little's law */
    double busy_cpus = limit_metric(evidence, "cpu_utilization") * (double)spec->system.cpus;
    double all = is_by_cpus ? busy_cpus : (double)demand_of(spec).clients;
    if (all <= 0 || scanning < MAJORITY * all) {
        return;
    }

    double share = scanning / all;
    *verdict = is_by_cpus ? verdict_of(CAUSE_CPUS_BY_SCAN, verdict->share) : verdict_of(CAUSE_SCAN, share);
    snprintf(verdict->place, sizeof verdict->place, "%s", scan);
}

const char *limit_pool_remedy(const struct run_spec *spec) {
    const struct workload_files *files = &spec->workload->files;
    if (spec->system.pool_mode != POOL_MODE_SESSION || files->facts == NULL ||
        !files->facts(spec->workload_options).sleeps_between) {
        return NULL;
    }
    return LIMIT_POOL_REMEDY;
}

const char *limit_remedy(enum limit_cause cause, const struct run_spec *spec) {
    bool is_serial_commit = cause == CAUSE_SERIAL_LOG || cause == CAUSE_VALIDATION;
    if (is_serial_commit && spec->algorithm == cc_find("occ")) {
        return "Try occ-parallel, which commits several transactions at a time";
    }
    if (cause == CAUSE_POOL && limit_pool_remedy(spec) != NULL) {
        return limit_pool_remedy(spec);
    }
    if (cause == CAUSE_POOL && spec->system.mpl == 1) {
        return "More connections may conflict: compare them with --pool 1,2,4";
    }
    return NULL;
}

bool limit_needs_hotspots(const struct limit_evidence *evidence, const struct run_spec *spec) {
    struct limit_verdict verdict;
    if (judge_early(evidence, spec, &verdict) || busiest_station(evidence).share >= SATURATED_FROM) {
        return false;
    }
    if (has_hidden_station(spec)) {
        return true;
    }

    enum limit_cause cause = limit_judge(evidence, spec).cause;
    bool may_have_long_queue = cause == CAUSE_UNCLEAR && limit_metric(evidence, "blocked_mean") >= LONG_QUEUE_FROM;
    bool is_by_waits = cause == CAUSE_LOCKS || cause == CAUSE_HOT_ROW || may_have_long_queue;
    bool knows_rows = evidence->sql_row != NULL;
    return is_by_waits && (!knows_rows || limit_deadlock_victims(evidence) > 0);
}
