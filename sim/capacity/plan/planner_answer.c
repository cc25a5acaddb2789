/* planner_answer.c - combines the searches of a point's replications into one answer and collects its metrics. */
#include <math.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

#define BACK_OFF .01 /* the first step back from a value that fails the final check. Each further step doubles */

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
static bool is_safer(const struct plan *plan, double first, double second) {
    return plan_wants_min(plan) ? first > second : first < second;
}

static bool ends_in_overload(const struct plan *plan, const struct edge_search *search) {
    double missed = edge_search_edge(search, true).outside;
    if (!plan_is_rate(plan) || !search->found || missed == 0) {
        return false;
    }

    const struct probe_outcome *outcome = &plan_find(plan, search->point, search->replication, missed)->outcome;
    return outcome->end == PROBE_SATURATED || (outcome->piles_up && !outcome->keeps_up);
}

static bool ends_in_deadlocks(const struct plan *plan, const struct edge_search *search) {
    if (!ends_in_overload(plan, search)) {
        return false;
    }

    double missed = edge_search_edge(search, true).outside;
    const double *metrics = plan_find(plan, search->point, search->replication, missed)->outcome.metrics;
    return metrics[metric_number("deadlocks")] > 0; /* the run is stopped early, so it counts only the first few */
}

/* Merges the result of one replication (lane) into the answer. Returns the limit that this replication found. */
static double join(const struct plan *plan, const struct edge_search *search, bool is_first, struct answer *answer) {
    bool min = plan_wants_min(plan);
    struct plan_edge edge = edge_search_edge(search, !min), other = edge_search_edge(search, min);
    answer->found = (is_first || answer->found) && search->found;
    answer->is_near_overload = answer->is_near_overload || ends_in_overload(plan, search);
    answer->overload_has_deadlocks = answer->overload_has_deadlocks || ends_in_deadlocks(plan, search);
    answer->found_once = answer->found_once || search->found;
    answer->open_end = answer->open_end || (search->found && edge.outside == 0 && !plan->nothing_beyond);
    if (is_first || is_safer(plan, edge.inside, answer->value)) {
        answer->value = edge.inside; /* the most cautious limit of all replications */
    }
    if (other.outside > 0 && (answer->other_end == 0 || is_safer(plan, answer->other_end, other.inside))) {
        answer->other_end = other.inside;
    }
    bool is_between = !plan_is_whole(plan) && edge.outside > 0;
    return is_between ? sqrt(edge.inside * edge.outside) : edge.inside;
}

void plan_estimate(struct plan *plan, struct answer *answer) {
    size_t count = 0, replications = (size_t)plan->facts->replications;
    double *edges = mem_new(replications, sizeof *edges);
    for (size_t i = 0; i < plan->searches.count; i++) {
        const struct edge_search *search = &plan->searches.items[i];
        if (search->point == answer->point) {
            CHECK(search->next == 0 && count < replications);
            edges[count] = join(plan, search, count == 0, answer);
            count++;
        }
    }
    if (answer->other_end > 0 && is_safer(plan, answer->value, answer->other_end)) {
        answer->found = false; /* the replications' ranges do not overlap */
    }
    /* If all objectives are upper limits, a low rate misses them only by chance, so no lowest rate is reported. */
    bool is_noise = plan_is_rate(plan) && !plan_asks_for_more(plan);
    answer->other_end = answer->found && !is_noise ? answer->other_end : 0;
    if (answer->found && plan_is_whole(plan)) {
        estimate_whole(edges, count, answer);
    } else if (answer->found) {
        estimate_rate(edges, count, answer);
    }
    plan_ask_all(plan, answer->point, answer->value);
    mem_free(edges);
}

/* A percentile does not rise steadily with the load, so a replication can miss the objectives at a load below the
 * limit that it found. */
bool plan_back_off(struct plan *plan, struct answer *answer, int round) {
    if (plan_summary_at(plan, answer->point, answer->value).met) {
        return false;
    }
    double factor = 1 + ldexp(BACK_OFF, round), value = answer->value;
    if (plan_wants_min(plan)) {
        value = plan_is_whole(plan) ? ceil(value * factor) : statistics_round(value * factor, 4);
        value = fmin(value, answer->other_end > 0 ? answer->other_end : plan->max);
    } else {
        value = plan_is_whole(plan) ? floor(value / factor) : statistics_round(value / factor, 4);
        value = fmax(value, fmax(answer->other_end, plan->min));
    }
    answer->found = value != answer->value;
    answer->open_end = false;
    answer->value = value;
    plan_ask_all(plan, answer->point, value);
    return answer->found;
}

double plan_mean(const struct plan *plan, size_t point, double value, size_t slot) {
    size_t count = 0, replications = (size_t)plan->facts->replications;
    double *values = mem_new(replications, sizeof *values);
    for (size_t r = 1; r <= replications; r++) {
        const struct probe *probe = plan_find(plan, point, r, value);
        if (probe->outcome.end == PROBE_OK && !isnan(probe->outcome.metrics[slot])) {
            values[count++] = probe->outcome.metrics[slot];
        }
    }
    double mean = statistics_mean(values, count);
    mem_free(values);
    return mean;
}

static void find_binding(const struct plan *plan, struct answer *answer) {
    double min = (double)INFINITY;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        double margin = objective_margin(objective, answer->metrics[objective->slot]);
        if (margin < min) {
            min = margin;
            answer->binding = i;
        }
    }
}

static bool has_failed(const struct probe *probe) {
    return probe->outcome.end == PROBE_LOST || probe->outcome.end == PROBE_REFUSED;
}

/* Records the point's crashed or stopped runs. The search treats such a run as missing the objectives, so its result
 * may only show where the failures begin. */
void plan_find_failures(const struct plan *plan, struct answer *answer) {
    answer->failed_runs = 0;
    for (size_t i = 0; i < plan->probes.count; i++) {
        const struct probe *probe = &plan->probes.items[i];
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

struct starvation plan_starvation(const struct plan *plan, size_t number, double value) {
    struct starvation starvation = {.kind = STARVATION_NONE};
    struct point point;
    plan_point(plan, number, value, &point);
    for (size_t r = 1; r <= (size_t)plan->facts->replications && starvation.kind == STARVATION_NONE; r++) {
        const struct probe_outcome *outcome = &plan_find(plan, number, r, value)->outcome;
        if (outcome->end == PROBE_OK) {
            starvation = starvation_judge(read_metric, outcome->metrics, (double)point.spec.system.terminals);
        }
    }
    point_free(&point);
    return starvation;
}

/* Looks for delays that a percentile of all transactions hides: a slow but rare transaction type, or a growing queue
 * at a row that few transactions need. */
static void find_hidden_delays(const struct plan *plan, struct answer *answer) {
    bool is_slow = answer->piles_up = answer->found;
    struct slow_type slowest = {0};
    for (size_t r = 1; r <= (size_t)plan->facts->replications; r++) {
        const struct probe_outcome *outcome = &plan_find(plan, answer->point, r, answer->value)->outcome;
        answer->piles_up = answer->piles_up && outcome->piles_up;
        is_slow = is_slow && outcome->slow_type.name[0] != '\0';
        slowest = outcome->slow_type.margin < slowest.margin ? outcome->slow_type : slowest;
    }
    if (is_slow) {
        answer->slow_type = slowest;
    }
}

struct value_summary plan_summary_at(const struct plan *plan, size_t point, double value) {
    struct value_summary summary = {.value = value, .met = true};
    double *throughputs = mem_new((size_t)plan->facts->replications, sizeof *throughputs);
    size_t throughput = metric_number("throughput_tps"), response = metric_number("response_mean_ms"), count = 0;
    for (size_t r = 1; r <= (size_t)plan->facts->replications; r++) {
        const struct probe *probe = plan_find(plan, point, r, value);
        summary.failed = summary.failed || has_failed(probe);
        summary.met = summary.met && plan_meets(plan, &probe->outcome);
        if (probe->outcome.end == PROBE_OK) {
            summary.throughput += probe->outcome.metrics[throughput];
            summary.response_ms += probe->outcome.metrics[response];
            throughputs[count++] = probe->outcome.metrics[throughput];
        }
    }
    summary.error = count > 1 ? statistics_sd(throughputs, count) / sqrt((double)count) : 0;
    mem_free(throughputs);
    summary.throughput = count > 0 ? summary.throughput / (double)count : (double)NAN;
    summary.response_ms = count > 0 ? summary.response_ms / (double)count : (double)NAN;
    return summary;
}

static double power(const struct value_summary *summary) { return summary->throughput / summary->response_ms; }

/* Returns value > than. NaN, which an overloaded system gives, is less than any number. */
static bool is_more(double value, double than) { return value > than || (isnan(than) && !isnan(value)); }

/* Finds the range of tried values that have the same throughput as the peak. A closed system needs three such
 * values, because a higher peak may lie between two. */
static void find_plateau(const struct plan *plan, struct answer *answer) {
    const struct value_summary *peak = &answer->sweep[answer->peak], *first = peak, *last = peak;
    while (first > answer->sweep && value_summary_equals_peak(first - 1, peak)) {
        first--;
    }
    while (last + 1 < answer->sweep + answer->sweep_count && value_summary_equals_peak(last + 1, peak)) {
        last++;
    }
    if (last - first >= (plan->is_closed || plan->request->vary == PLANNER_TERMINALS ? 2 : 1)) {
        answer->flat_from = first->value;
        answer->flat_to = last->value;
    }
}

static void measure_sweep(const struct plan *plan, struct answer *answer) {
    answer->sweep_count = plan->sweep_count;
    for (size_t i = 0; i < plan->sweep_count; i++) {
        struct value_summary *sweep = answer->sweep;
        sweep[i] = plan_summary_at(plan, answer->point, plan->sweep_values[i]);
        answer->usl_points[i] = (struct usl_point){sweep[i].value, sweep[i].throughput};
        answer->peak = is_more(sweep[i].throughput, sweep[answer->peak].throughput) ? i : answer->peak;
        answer->knee = is_more(power(&sweep[i]), power(&sweep[answer->knee])) ? i : answer->knee;
    }
    find_plateau(plan, answer);
    answer->fitted = plan->request->vary != PLANNER_OTHER && plan->sweep_count > 0 &&
                     usl_fit(answer->usl_points, plan->sweep_count, &answer->usl);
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
static void find_limits(const struct plan *plan, struct answer *answer) {
    struct hotspots hotspots = {0};
    struct limit_evidence evidence = {
        .read = read_metric, .row = answer->metrics, .algorithm = answer->algorithm, .hotspots = &hotspots};
    double sql_row_ns = 0;
    for (uint64_t r = 1; r <= (uint64_t)plan->facts->replications; r++) {
        const struct probe_outcome *outcome = &plan_find(plan, answer->point, r, answer->value)->outcome;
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
    if (plan->request->vary == PLANNER_MPL || conflicts_ms > admitted_ms / 2) {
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

void plan_measure(struct plan *plan, struct answer *answer) {
    for (size_t slot = 0; slot < PLAN_METRICS_MAX; slot++) {
        answer->metrics[slot] = plan_mean(plan, answer->point, answer->value, slot);
    }
    find_binding(plan, answer);
    measure_sweep(plan, answer);
    find_limits(plan, answer);
    plan_find_failures(plan, answer);
    answer->starvation = plan_starvation(plan, answer->point, answer->value);
    find_hidden_delays(plan, answer);
}
