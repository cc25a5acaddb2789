/* planner_answer.c - combines the searches of a point's replications into one answer and collects its metrics. */
#include <math.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

#define RETREAT .01 /* the first step back from a value that fails the final check. Each further step doubles */

#define LIMIT_FROM .05 /* a loss can be the limit if it takes this share of the mean response time */

/* Estimates the highest rate as the mean of the limits that the replications (lanes) found, with a t interval. A
 * lane that reached the upper bound of the search contributes that bound. */
static void estimate_rate(const double *edges, size_t count, struct answer *answer) {
    double half_width = count > 1 ? statistics_half_width95(edges, count) : 0;
    answer->estimate = statistics_mean(edges, count);
    answer->low = fmax(answer->estimate - half_width, 0);
    answer->high = answer->estimate + half_width;
}

/* For an integer key, the interval reaches from the lowest to the highest limit that a replication found. */
static void estimate_whole(const double *edges, size_t count, struct answer *answer) {
    answer->low = answer->high = edges[0];
    for (size_t i = 1; i < count; i++) {
        answer->low = fmin(answer->low, edges[i]);
        answer->high = fmax(answer->high, edges[i]);
    }
    answer->estimate = answer->value;
}

/* Returns true if `first` means less load or more CPUs than `second`. */
static bool is_safer(const struct planner *planner, double first, double second) {
    return planner_wants_least(planner) ? first > second : first < second;
}

static bool ends_in_overload(const struct planner *planner, const struct lane *lane) {
    double missed = lane_edge(lane, true).outside;
    if (!planner_is_rate(planner) || !lane->found || missed == 0) {
        return false;
    }

    const struct probe_outcome *outcome = &planner_find(planner, lane->point, lane->replication, missed)->outcome;
    return outcome->end == PROBE_SATURATED || (outcome->piles_up && !outcome->keeps_up);
}

static bool ends_in_deadlocks(const struct planner *planner, const struct lane *lane) {
    if (!ends_in_overload(planner, lane)) {
        return false;
    }

    double missed = lane_edge(lane, true).outside;
    const double *metrics = planner_find(planner, lane->point, lane->replication, missed)->outcome.metrics;
    return metrics[metric_number("deadlocks")] > 0; /* the run is stopped early, so it counts only the first few */
}

/* Merges the result of one replication (lane) into the answer. Returns the limit that this replication found. */
static double join(const struct planner *planner, const struct lane *lane, bool is_first, struct answer *answer) {
    bool least = planner_wants_least(planner);
    struct planner_edge edge = lane_edge(lane, !least), other = lane_edge(lane, least);
    answer->found = (is_first || answer->found) && lane->found;
    answer->is_near_overload = answer->is_near_overload || ends_in_overload(planner, lane);
    answer->overload_has_deadlocks = answer->overload_has_deadlocks || ends_in_deadlocks(planner, lane);
    answer->found_once = answer->found_once || lane->found;
    answer->open_end = answer->open_end || (lane->found && edge.outside == 0 && !planner->nothing_beyond);
    if (is_first || is_safer(planner, edge.inside, answer->value)) {
        answer->value = edge.inside; /* the most cautious limit of all replications */
    }
    if (other.outside > 0 && (answer->other_end == 0 || is_safer(planner, answer->other_end, other.inside))) {
        answer->other_end = other.inside;
    }
    bool is_between = !planner_is_whole(planner) && edge.outside > 0;
    return is_between ? sqrt(edge.inside * edge.outside) : edge.inside;
}

void planner_estimate(struct planner *planner, struct answer *answer) {
    size_t count = 0, replications = (size_t)planner->facts->replications;
    double *edges = mem_new(replications, sizeof *edges);
    for (size_t i = 0; i < planner->lanes.count; i++) {
        const struct lane *lane = &planner->lanes.items[i];
        if (lane->point == answer->point) {
            CHECK(lane->next == 0 && count < replications);
            edges[count] = join(planner, lane, count == 0, answer);
            count++;
        }
    }
    if (answer->other_end > 0 && is_safer(planner, answer->value, answer->other_end)) {
        answer->found = false; /* the replications' ranges do not overlap */
    }
    /* If all objectives are upper limits, a low rate misses them only by chance, so no lowest rate is reported. */
    bool is_noise = planner_is_rate(planner) && !planner_asks_for_more(planner);
    answer->other_end = answer->found && !is_noise ? answer->other_end : 0;
    if (answer->found && planner_is_whole(planner)) {
        estimate_whole(edges, count, answer);
    } else if (answer->found) {
        estimate_rate(edges, count, answer);
    }
    planner_ask_all(planner, answer->point, answer->value);
    mem_free(edges);
}

/* A percentile does not rise steadily with the load, so a replication can miss the objectives at a load below the
 * limit that it found. */
bool planner_retreat(struct planner *planner, struct answer *answer, int round) {
    if (planner_rung(planner, answer->point, answer->value).met) {
        return false;
    }
    double factor = 1 + ldexp(RETREAT, round), value = answer->value;
    if (planner_wants_least(planner)) {
        value = planner_is_whole(planner) ? ceil(value * factor) : statistics_round(value * factor, 4);
        value = fmin(value, answer->other_end > 0 ? answer->other_end : planner->most);
    } else {
        value = planner_is_whole(planner) ? floor(value / factor) : statistics_round(value / factor, 4);
        value = fmax(value, fmax(answer->other_end, planner->least));
    }
    answer->found = value != answer->value;
    answer->open_end = false;
    answer->value = value;
    planner_ask_all(planner, answer->point, value);
    return answer->found;
}

double planner_mean(const struct planner *planner, size_t point, double value, size_t slot) {
    size_t count = 0, replications = (size_t)planner->facts->replications;
    double *values = mem_new(replications, sizeof *values);
    for (size_t r = 1; r <= replications; r++) {
        const struct probe *probe = planner_find(planner, point, r, value);
        if (probe->outcome.end == PROBE_OK && !isnan(probe->outcome.metrics[slot])) {
            values[count++] = probe->outcome.metrics[slot];
        }
    }
    double mean = statistics_mean(values, count);
    mem_free(values);
    return mean;
}

static void find_binding(const struct planner *planner, struct answer *answer) {
    double least = (double)INFINITY;
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        const struct objective *objective = &planner->request->objectives[i];
        double margin = objective_margin(objective, answer->metrics[objective->slot]);
        if (margin < least) {
            least = margin;
            answer->binding = i;
        }
    }
}

static bool has_failed(const struct probe *probe) {
    return probe->outcome.end == PROBE_LOST || probe->outcome.end == PROBE_REFUSED;
}

/* Records the point's crashed or stopped runs. The search treats such a run as missing the objectives, so its result
 * may only show where the failures begin. */
void planner_find_failures(const struct planner *planner, struct answer *answer) {
    answer->failed_runs = 0;
    for (size_t i = 0; i < planner->probes.count; i++) {
        const struct probe *probe = &planner->probes.items[i];
        if (probe->point == answer->point && has_failed(probe)) {
            answer->failed_runs++;
            answer->failed = answer->failed == NULL || probe->value < answer->failed->value ? probe : answer->failed;
        }
    }
    if (answer->failed != NULL) {
        answer->found = answer->open_end = answer->fitted = false;
        answer->other_end = 0;
    }
}

static double read_metric(const void *metrics, const char *name) {
    return metric_find(name) != NULL ? ((const double *)metrics)[metric_number(name)] : (double)NAN;
}

struct starvation planner_starvation(const struct planner *planner, size_t number, double value) {
    struct starvation starvation = {.kind = STARVATION_NONE};
    struct point point;
    planner_point(planner, number, value, &point);
    for (size_t r = 1; r <= (size_t)planner->facts->replications && starvation.kind == STARVATION_NONE; r++) {
        const struct probe_outcome *outcome = &planner_find(planner, number, r, value)->outcome;
        if (outcome->end == PROBE_OK) {
            starvation = starvation_judge(read_metric, outcome->metrics, (double)point.spec.system.terminals);
        }
    }
    point_free(&point);
    return starvation;
}

/* Looks for delays that a percentile of all transactions hides: a slow but rare transaction type, or a growing queue
 * at a row that few transactions need. */
static void find_hidden_delays(const struct planner *planner, struct answer *answer) {
    bool is_slow = answer->piles_up = answer->found;
    struct slow_type slowest = {0};
    for (size_t r = 1; r <= (size_t)planner->facts->replications; r++) {
        const struct probe_outcome *outcome = &planner_find(planner, answer->point, r, answer->value)->outcome;
        answer->piles_up = answer->piles_up && outcome->piles_up;
        is_slow = is_slow && outcome->slow_type.name[0] != '\0';
        slowest = outcome->slow_type.margin < slowest.margin ? outcome->slow_type : slowest;
    }
    if (is_slow) {
        answer->slow_type = slowest;
    }
}

struct rung planner_rung(const struct planner *planner, size_t point, double value) {
    struct rung rung = {.value = value, .met = true};
    double *throughputs = mem_new((size_t)planner->facts->replications, sizeof *throughputs);
    size_t throughput = metric_number("throughput_tps"), response = metric_number("response_mean_ms"), count = 0;
    for (size_t r = 1; r <= (size_t)planner->facts->replications; r++) {
        const struct probe *probe = planner_find(planner, point, r, value);
        rung.failed = rung.failed || has_failed(probe);
        rung.met = rung.met && planner_meets(planner, &probe->outcome);
        if (probe->outcome.end == PROBE_OK) {
            rung.throughput += probe->outcome.metrics[throughput];
            rung.response_ms += probe->outcome.metrics[response];
            throughputs[count++] = probe->outcome.metrics[throughput];
        }
    }
    rung.error = count > 1 ? statistics_sd(throughputs, count) / sqrt((double)count) : 0;
    mem_free(throughputs);
    rung.throughput = count > 0 ? rung.throughput / (double)count : (double)NAN;
    rung.response_ms = count > 0 ? rung.response_ms / (double)count : (double)NAN;
    return rung;
}

static double power(const struct rung *rung) { return rung->throughput / rung->response_ms; }

/* Returns value > than. NaN, which an overloaded system gives, is less than any number. */
static bool is_more(double value, double than) { return value > than || (isnan(than) && !isnan(value)); }

/* Finds the range of tried values that have the same throughput as the peak. A closed system needs three such
 * values, because a higher peak may lie between two. */
static void find_plateau(const struct planner *planner, struct answer *answer) {
    const struct rung *peak = &answer->rungs[answer->peak], *first = peak, *last = peak;
    while (first > answer->rungs && rung_equals_peak(first - 1, peak)) {
        first--;
    }
    while (last + 1 < answer->rungs + answer->rung_count && rung_equals_peak(last + 1, peak)) {
        last++;
    }
    if (last - first >= (planner->is_closed || planner->request->vary == PLANNER_TERMINALS ? 2 : 1)) {
        answer->flat_from = first->value;
        answer->flat_to = last->value;
    }
}

static void measure_rungs(const struct planner *planner, struct answer *answer) {
    answer->rung_count = planner->rung_count;
    for (size_t i = 0; i < planner->rung_count; i++) {
        struct rung *rungs = answer->rungs;
        rungs[i] = planner_rung(planner, answer->point, planner->rungs[i]);
        answer->sweep[i] = (struct usl_point){rungs[i].value, rungs[i].throughput};
        answer->peak = is_more(rungs[i].throughput, rungs[answer->peak].throughput) ? i : answer->peak;
        answer->knee = is_more(power(&rungs[i]), power(&rungs[answer->knee])) ? i : answer->knee;
    }
    find_plateau(planner, answer);
    answer->fitted = planner->request->vary != PLANNER_OTHER && planner->rung_count > 0 &&
                     usl_fit(answer->sweep, planner->rung_count, &answer->usl);
}

double answer_metric(const struct answer *answer, const char *name) { return answer->metrics[metric_number(name)]; }

/* Moves the queue for a connection to the end of the bottlenecks. If the pool size is varied, waiting there is
 * intended. */
static void put_admission_last(struct limits *limits) {
    for (size_t i = 0; i + 1 < limits->count; i++) {
        if (limits->items[i].kind == LIMIT_ADMISSION) {
            struct limit admission = limits->items[i];
            limits->items[i] = limits->items[i + 1];
            limits->items[i + 1] = admission;
        }
    }
}

/* Ranks the bottlenecks at the answer's value, with the hotspots of all replications. */
static void find_limits(const struct planner *planner, struct answer *answer) {
    struct hotspots hotspots = {0};
    struct limit_evidence evidence = {
        .read = read_metric, .row = answer->metrics, .algorithm = answer->algorithm, .hotspots = &hotspots};
    double sql_row_ns = 0;
    for (uint64_t r = 1; r <= (uint64_t)planner->facts->replications; r++) {
        const struct probe_outcome *outcome = &planner_find(planner, answer->point, r, answer->value)->outcome;
        if (outcome->end != PROBE_OK) {
            continue;
        }
        hotspots_merge(&hotspots, &outcome->hotspots);
        evidence.hotspots_commits += outcome->metrics[metric_number("commits")];
        if (outcome->hot_row[0] != '\0' &&
            (evidence.sql_row == NULL || strcmp(outcome->hot_row, evidence.sql_row) == 0)) {
            evidence.sql_row = outcome->hot_row;
            sql_row_ns += outcome->hot_row_ns;
        }
    }
    if (evidence.hotspots_commits > 0) {
        evidence.sql_row_share = sql_row_ns / (limit_rows_ns(&hotspots) + (double)hotspots.elsewhere_ns);
        answer->limits = limit_rank(&evidence);
    }

    /* If conflicts keep the connections busy, the queue for the pool is only their effect. */
    double admitted_ms = answer_metric(answer, "in_system_ms") - answer_metric(answer, "time_admission_ms");
    double conflicts_ms = answer_metric(answer, "time_lock_wait_ms") + answer_metric(answer, "time_aborted_ms");
    if (planner->request->vary == PLANNER_MPL || conflicts_ms > admitted_ms / 2) {
        put_admission_last(&answer->limits);
    }
}

const struct limit *answer_limit(const struct answer *answer) {
    const struct limit *first = &answer->limits.items[0];
    if (answer->limits.count == 0 || first->ms < LIMIT_FROM * answer_metric(answer, "response_mean_ms")) {
        return NULL;
    }
    return first;
}

bool answer_ends_in_deadlocks(const struct answer *answer) {
    const struct limit *limit = answer_limit(answer);
    bool waits_for_rows = limit != NULL && limit->kind == LIMIT_ROWS;

    /* A rate that was lowered after a collapse may show no limit of its own. */
    return answer->overload_has_deadlocks && (waits_for_rows || (answer->collapsed_at > 0 && limit == NULL));
}

void planner_measure(struct planner *planner, struct answer *answer) {
    for (size_t slot = 0; slot < PLANNER_METRICS_MAX; slot++) {
        answer->metrics[slot] = planner_mean(planner, answer->point, answer->value, slot);
    }
    find_binding(planner, answer);
    measure_rungs(planner, answer);
    find_limits(planner, answer);
    planner_find_failures(planner, answer);
    answer->starvation = planner_starvation(planner, answer->point, answer->value);
    find_hidden_delays(planner, answer);
}
