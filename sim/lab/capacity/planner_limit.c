/* planner_limit.c - ranks the bottlenecks of an answer by the time that they cost per commit.
 *
 * The times are the metrics of time by cause. The toll adds the hottest row and the queues at the stations. A queue is a
 * part of the work or of the log's time, so it may overlap with the aborts. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/assertion.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"
#include "sim/lab/capacity/planner_parts.h"
#include "sim/lab/stats/metrics.h"

#define NAMED_FROM .2  /* name a row if it causes at least this share of the waits for rows */
#define SHOWN_FROM .01 /* omit bottlenecks below this share of the mean response time */

/* The lost time at the answer's value, summed over the replications. */
struct losses {
    struct toll toll;
    const char *hot_row; /* of the first probe that names one */
    double hot_row_ns;
    double commits, response_ms;
};

static double metric_at(const struct probe *probe, const char *name) {
    size_t count;
    const struct metric *all = metrics_all(&count);
    return probe->outcome.metrics[metric_find(name) - all];
}

static double defined(double value) { return isnan(value) ? 0 : value; }

static void add_up(struct losses *losses, const struct probe *probe) {
    toll_merge(&losses->toll, &probe->outcome.toll);
    const char *hot_row = probe->outcome.hot_row;
    if (hot_row[0] != '\0' && (losses->hot_row == NULL || strcmp(hot_row, losses->hot_row) == 0)) {
        losses->hot_row = hot_row;
        losses->hot_row_ns += probe->outcome.hot_row_ns;
    }
    double commits = metric_at(probe, "commits");
    losses->commits += commits;
    losses->response_ms += defined(metric_at(probe, "response_mean_ms")) * commits;
}

static double ms_per_commit(const struct losses *losses, double lost_ns) { return lost_ns / 1e6 / losses->commits; }

static struct limit *add_limit(const struct losses *losses, struct answer *answer, enum limit_kind kind, double ms) {
    CHECK(answer->limit_count < PLANNER_LIMITS_MAX);
    struct limit *limit = &answer->limits[answer->limit_count];
    *limit = (struct limit){.kind = kind, .ms = ms, .utilization = (double)NAN};
    double least_ms = fmax(SHOWN_FROM * losses->response_ms / losses->commits, 1e-3);
    answer->limit_count += limit->ms >= least_ms;
    return limit->ms >= least_ms ? limit : NULL;
}

static void add_named(const struct losses *losses, struct answer *answer, enum limit_kind kind, double ms,
                      const char *name) {
    struct limit *limit = add_limit(losses, answer, kind, ms);
    if (limit != NULL) {
        snprintf(limit->name, sizeof limit->name, "%s", name);
    }
}

/* Divides the lock wait into waits for rows and other waits. */
static void add_lock_waits(const struct losses *losses, struct answer *answer) {
    double rows_ns = 0;
    for (int i = 0; i < losses->toll.row_count; i++) {
        rows_ns += (double)losses->toll.rows[i].waited_ns;
    }
    double wait_ms = answer_metric(answer, "time_lock_wait_ms");
    double rows_ms = rows_ns > 0 ? wait_ms * (rows_ns / (rows_ns + (double)losses->toll.elsewhere_ns)) : 0;
    add_named(losses, answer, LIMIT_ELSEWHERE, wait_ms - rows_ms, "wait for other transactions, not for a row");
    struct limit *limit = add_limit(losses, answer, LIMIT_ROWS, rows_ms);
    const struct toll_row *row = toll_worst_row(&losses->toll);
    if (limit == NULL) {
        return;
    }
    double share = (double)(row->waited_ns - row->error_ns) / rows_ns;
    double sql_share = losses->hot_row_ns / (rows_ns + (double)losses->toll.elsewhere_ns);
    if (sql_share >= NAMED_FROM) {
        snprintf(limit->name, sizeof limit->name, "wait for %s (%.0f%% of all waits)", losses->hot_row,
                 100 * fmin(sql_share, 1));
    } else if (share >= NAMED_FROM && losses->hot_row == NULL) {
        snprintf(limit->name, sizeof limit->name, "wait for row %lld of %s (%.0f%% of all waits for rows)",
                 (long long)row->key, row->table, 100 * share);
    } else {
        snprintf(limit->name, sizeof limit->name, "wait for rows (no single hot row)");
    }
}

/* Adds the time lost to aborts and restart delays, labelled with the most frequent abort reason. */
static void add_aborts(const struct losses *losses, struct answer *answer) {
    double lost_ms = answer_metric(answer, "time_aborted_ms") + answer_metric(answer, "time_restart_ms");
    struct limit *limit = add_limit(losses, answer, LIMIT_ABORTS, lost_ms);
    if (limit == NULL) {
        return;
    }
    static const char prefix[] = "aborts_";
    size_t count;
    const struct metric *all = metrics_all(&count);
    const char *reason = "";
    double most = 0;
    for (size_t i = 0; i < count; i++) {
        if (strncmp(all[i].name, prefix, sizeof prefix - 1) == 0 && answer->metrics[i] > most) {
            most = answer->metrics[i];
            reason = all[i].name + sizeof prefix - 1;
        }
    }
    snprintf(limit->name, sizeof limit->name, "aborts of %s (%s)", answer->algorithm, reason);
}

static void add_stations(const struct losses *losses, struct answer *answer) {
    for (int i = 0; i < TOLL_STATIONS; i++) {
        const struct toll_queue *queue = &losses->toll.stations[i];
        struct limit *limit =
            queue->limited ? add_limit(losses, answer, LIMIT_STATION, ms_per_commit(losses, queue->queued_ns)) : NULL;
        if (limit != NULL) {
            limit->utilization = queue->busy_ns / queue->capacity_ns;
            snprintf(limit->name, sizeof limit->name, "queue at the %s (%.0f%% busy%s%s)", toll_station_names[i],
                     100 * limit->utilization, queue->site[0] != '\0' ? " at " : "",
                     queue->site_varies ? "the busiest site" : queue->site);
        }
    }
}

static void add_delays(const struct losses *losses, struct answer *answer) {
    bool has_oracle = answer_metric(answer, "timestamps_per_commit") > 0;
    const struct {
        enum limit_kind kind;
        const char *metric, *name;
    } delays[] = {
        {LIMIT_ELSEWHERE, "time_validation_ms", "wait for validation"},
        {LIMIT_ADMISSION, "time_admission_ms", "queue for admission (mpl)"},
        {LIMIT_NETWORK, "time_messages_ms", "messages between sites"},
        {LIMIT_NETWORK, "time_replicas_ms", "wait for the replicas of the log"},
        {has_oracle ? LIMIT_NETWORK : LIMIT_CLOCK, "time_timestamps_ms",
         has_oracle ? "wait for the timestamp oracle" : "commit wait for the uncertainty of the clocks"},
    };
    for (size_t i = 0; i < sizeof delays / sizeof delays[0]; i++) {
        add_named(losses, answer, delays[i].kind, answer_metric(answer, delays[i].metric), delays[i].name);
    }
}

static bool is_fixed_delay(const struct limit *limit) {
    return limit->kind == LIMIT_NETWORK || limit->kind == LIMIT_CLOCK;
}

/* Fixed delays come last: they do not grow with the load, so they do not limit it. */
static int by_loss(const void *left, const void *right) {
    if (is_fixed_delay(left) != is_fixed_delay(right)) {
        return is_fixed_delay(left) ? 1 : -1;
    }
    double a = ((const struct limit *)left)->ms, b = ((const struct limit *)right)->ms;
    return (a < b) - (a > b);
}

/* Moves the admission queue to the end of the list. If mpl is varied, waiting there is intended. */
static void put_admission_last(struct answer *answer) {
    for (size_t i = 0; i + 1 < answer->limit_count; i++) {
        if (answer->limits[i].kind == LIMIT_ADMISSION) {
            struct limit admission = answer->limits[i];
            answer->limits[i] = answer->limits[i + 1];
            answer->limits[i + 1] = admission;
        }
    }
}

void planner_find_limits(const struct planner *planner, struct answer *answer) {
    struct losses losses = {0};
    for (uint64_t r = 1; r <= (uint64_t)planner->facts->replications; r++) {
        const struct probe *probe = planner_find(planner, answer->point, r, answer->value);
        if (probe->outcome.end == PROBE_OK) {
            add_up(&losses, probe);
        }
    }
    if (losses.commits <= 0) {
        return;
    }
    add_lock_waits(&losses, answer);
    add_stations(&losses, answer);
    add_delays(&losses, answer);
    add_aborts(&losses, answer);
    sort_stable(answer->limits, answer->limit_count, sizeof answer->limits[0], by_loss);
    if (planner->request->vary == PLANNER_MPL) {
        put_admission_last(answer);
    }
}
