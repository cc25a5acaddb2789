#include "sim/experiments/analysis/bottleneck_curve.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/analysis/long_scan.h"
#include "sim/experiments/analysis/warning.h"
#include "sim/experiments/config/own_file.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/results/reload.h"
#include "sim/experiments/results/results.h"
#include "sim/experiments/stats/pilot.h"
#include "sim/experiments/sweep/sweep_cost.h"
#include "sim/experiments/sweep/sweep_stand_in.h"
#include "sim/system/jsonout.h"

/* A sample is a short run that finds the hotspots. It covers SAMPLE_ATTEMPTS attempts, and SAMPLE_ATTEMPTS_EACH more
 * for each running transaction. 2,000 attempts give a share to about 1%. The other limits bound the time. */
#define SAMPLE_ATTEMPTS      2000
#define SAMPLE_ATTEMPTS_EACH 8
#define SAMPLE_DEADLOCKS     25    /* their cost is then known to a fifth */
#define WHOLE_ATTEMPTS_MAX   30000 /* a longer run is never repeated as a whole */
#define SAMPLED_RUNS_MAX     5
#define SAMPLED_CURVES_MAX   100

/* ---- The bottleneck of one point ---- */

static double attempts_of(const struct bottleneck_evidence *evidence) {
    return bottleneck_metric(evidence, "commits") + bottleneck_metric(evidence, "aborts") +
           bottleneck_metric(evidence, "rollbacks");
}

static struct run_spec shortened(const struct bottleneck_evidence *evidence, struct run_spec spec) {
    double wanted_attempts = SAMPLE_ATTEMPTS + SAMPLE_ATTEMPTS_EACH * bottleneck_metric(evidence, "active_mean");
    double victims = bottleneck_deadlock_victims(evidence);
    if (victims > 0) {
        wanted_attempts =
            fmax(wanted_attempts, fmin(SAMPLE_DEADLOCKS * attempts_of(evidence) / victims, WHOLE_ATTEMPTS_MAX));
    }
    double share_of_run = fmin(wanted_attempts / attempts_of(evidence), .5);

    if (length_is_automatic(&spec)) {
        spec.duration_ns = (int64_t)(1e9 * evidence->read(evidence->row, "sim_seconds"));
    }
    spec.finds_length = false;
    spec.duration_ns = (int64_t)((double)spec.duration_ns * share_of_run) + 1; /* never 0 */
    /* A burst is measured from its start. Any other sample gets a short warm-up. */
    spec.warmup_ns = spec.system.burst ? 0 : spec.duration_ns / 3;
    return spec;
}

/* Under arrivals, the transactions that retry have piled up over a whole run. A stall gives a sample as many at once. */
static void start_with_backlog(const struct bottleneck_evidence *evidence, struct run_spec *spec) {
    bool is_overloaded = demand_of(spec).is_open && mark_is_overloaded(evidence->read, evidence->row, spec);
    bool is_by_aborts = bottleneck_words[bottleneck_judge(evidence, spec).cause].is_by_aborts;
    if (is_overloaded && is_by_aborts && length_has_constant_load(spec)) {
        spec->system.stall_at_ns = 0;
        spec->system.stall_ns = (int64_t)(1e9 * bottleneck_metric(evidence, "active_mean") / demand_last_rate(spec));
        spec->warmup_ns += spec->system.stall_ns;
    }
}

/* Deadlocks may be rare and last for seconds, so the start of a run does not show what they cost. */
static bool repeats_whole_run(const struct bottleneck_evidence *evidence) {
    return bottleneck_may_have_deadlocks(evidence) && attempts_of(evidence) <= WHOLE_ATTEMPTS_MAX;
}

/* Simulates a replication again and counts its hotspots. Returns false if that sample is unlike the stored runs. */
static bool sample(const struct bottleneck_evidence *evidence, struct run_spec spec, uint64_t replication,
                   struct run_result *result) {
    if (preload_has_stand_in(&spec)) {
        return false;
    }

    if (repeats_whole_run(evidence)) {
        spec.warmup_ns = pilot_warmup_ns(&spec);
    } else {
        spec = shortened(evidence, spec);
        start_with_backlog(evidence, &spec);
    }
    spec.series_ns = 0;
    spec.batches = 0;
    spec.replication = replication;
    spec.certify = false;
    spec.asks_hotspots = true;
    preload_simulate(&spec, result);

    double blocked = result->blocked_area_ns / (result->sim_seconds * 1e9);
    double attempts = (double)result->commits;
    for (int reason = 0; reason < REASON_COUNT; reason++) {
        attempts += (double)result->aborts_by_reason[reason];
    }
    return result->status == RUN_OK &&
           bottleneck_is_typical(evidence, result->hotspots, attempts / result->sim_seconds, blocked);
}

/* Returns the replication of the first typical sample, or 0. Under arrivals, deadlocks may stop only some of the runs. */
static uint64_t find_sample(const struct bottleneck_evidence *evidence, const struct run_spec *spec,
                            struct run_result *result) {
    uint64_t tries = 1;
    if (repeats_whole_run(evidence)) {
        tries = (uint64_t)fmin(bottleneck_metric(evidence, "replications"), SAMPLED_RUNS_MAX);
    }

    for (uint64_t replication = 1; replication <= tries; replication++) {
        if (sample(evidence, *spec, replication, result)) {
            return replication;
        }

        bool was_spared = (double)result->commits > bottleneck_metric(evidence, "commits");
        run_result_free(result);
        *result = (struct run_result){0};
        if (!was_spared) {
            break;
        }
    }
    return 0;
}

static bool same_cell(const struct cells *summary, size_t column, size_t row, size_t other) {
    return strcmp(cells_at(summary, row, column), cells_at(summary, other, column)) == 0;
}

static bool are_on_one_curve(const struct cells *summary, size_t axis, size_t row, size_t other) {
    size_t keys = cells_keys(summary);
    for (size_t column = 0; column < keys; column++) {
        if (column != axis && !same_cell(summary, column, row, other)) {
            return false;
        }
    }
    return true;
}

/* How strongly the throughput has grown with the clients since the curve's previous point (bottleneck_evidence.growth). 1
 * means in proportion to the clients, and 0 not at all. NaN means that there is no previous point. */
static double growth_of(const struct cells *summary, size_t own_row) {
    size_t axis = cells_column(summary, "system.terminals");
    /* The swept keys are the first columns. A missing column has a number beyond them. */
    bool has_fixed_terminals = axis >= cells_keys(summary);
    if (has_fixed_terminals) {
        return (double)NAN;
    }

    double terminals = rows_value(cells_at(summary, own_row, axis));
    double previous_terminals = 0;
    size_t previous = 0;
    for (size_t row = 1; row < summary->rows; row++) {
        double other = rows_value(cells_at(summary, row, axis));
        bool is_closer = other < terminals && other > previous_terminals;
        if (is_closer && are_on_one_curve(summary, axis, row, own_row)) {
            previous = row;
            previous_terminals = other;
        }
    }
    bool is_first_of_curve = previous == 0;
    if (is_first_of_curve) {
        return (double)NAN;
    }

    double tps = rows_value(cells_named(summary, own_row, "throughput_tps"));
    double previous_tps = rows_value(cells_named(summary, previous, "throughput_tps"));
    return (tps / previous_tps - 1) / (terminals / previous_terminals - 1);
}

static struct bottleneck judge_with_samples(const struct experiment *experiment, struct bottleneck_evidence evidence,
                                            const struct run_spec *spec, bool may_sample) {
    struct run_result first = {0}, second = {0};
    uint64_t replication = 0;
    struct bottleneck bottleneck = bottleneck_judge(&evidence, spec);
    if (may_sample && bottleneck_needs_hotspots(&evidence, spec)) {
        replication = find_sample(&evidence, spec, &first);
        evidence.hotspots = first.hotspots;
        evidence.hotspots_commits = (double)first.commits;
    }

    /* The rows of a jam are only its symptom, so its sample counts only if it shows a timer. */
    if (bottleneck.cause != CAUSE_DEADLOCK_JAM || bottleneck_deadlock_share(&evidence) > 0) {
        bottleneck = bottleneck_judge(&evidence, spec);
    }

    /* Transactions can pile up at any row by chance. A hot row is hot in a second replication too. */
    bool has_row_of_aborts = bottleneck_words[bottleneck.cause].is_by_aborts && bottleneck.place[0] != '\0';
    bool names_hot_rows = bottleneck.cause == CAUSE_HOT_ROW || bottleneck.cause == CAUSE_HOT_ROWS || has_row_of_aborts;
    bool rows_come_from_sample = evidence.sql_row == NULL;
    if (names_hot_rows && rows_come_from_sample) {
        bool is_typical = sample(&evidence, *spec, replication + 1, &second);
        evidence.rows_change = is_typical && !bottleneck_same_rows(first.hotspots, second.hotspots, bottleneck.loss);
        bottleneck = bottleneck_judge(&evidence, spec);
    }

    if (may_sample && bottleneck_may_be_scan(&bottleneck)) {
        SCOPED_TEXT(model);
        alone_trials_add_model(*(const struct cells_row *)evidence.row, &model);
        struct long_scan scan = long_scan_of_model(experiment, text_string(&model), spec);
        bottleneck_name_scan(&evidence, spec, scan.words, scan.ms, &bottleneck);
    }

    run_result_free(&second);
    run_result_free(&first);
    return bottleneck;
}

/* A system that keeps up may have hardly any reserve. Returns a sentence that says so, or NULL. */
static const char *sign_of_near_limit(const struct bottleneck_evidence *evidence) {
    const double busy_from = .9;
    const double waiting_from = .8; /* of the time in the system, at a row that is about 90% busy (M/D/1) */
    if (bottleneck_metric(evidence, "cpu_utilization") >= busy_from) {
        return "But the CPUs are nearly saturated";
    }
    if (bottleneck_metric(evidence, "time_lock_wait_ms") >=
        waiting_from * bottleneck_metric(evidence, "in_system_ms")) {
        return "But lock waits take most of the time, so the limit may be near";
    }
    return NULL;
}

/* Like judge_with_samples. If the results will lack the algorithm's code or the set-up of the SQL, their readers cannot
 * take samples. Each bottleneck is then found once, and stored with the results. */
static struct bottleneck judge_once(const struct experiment *experiment, struct bottleneck_evidence evidence,
                                    const struct run_spec *spec, bool may_sample) {
    const struct own_file *own = spec->algorithm->file;
    json_t *limits = own != NULL ? own->limits : sweep_stand_in_trials(experiment, SWEEP_TRIALS_LIMITS);
    if (limits == NULL) {
        return judge_with_samples(experiment, evidence, spec, may_sample);
    }

    const struct cells_row *at = evidence.row;
    SCOPED_TEXT(key);
    for (size_t column = 0; column < cells_keys(at->file); column++) {
        text_add(&key, "%s%s", column > 0 ? "," : "", cells_at(at->file, at->row, column));
    }

    const char *cause = "", *place = "", *share = "";
    if (json_unpack(json_object_get(limits, key.bytes), "[sss]", &cause, &place, &share) == 0) {
        for (int i = 0; i < BOTTLENECK_CAUSES; i++) {
            /* Several causes share a key. Older versions did not store which one it is. */
            const json_t *number = json_array_get(json_object_get(limits, key.bytes), 3);
            if (strcmp(bottleneck_words[i].key, cause) == 0 && (number == NULL || json_integer_value(number) == i)) {
                struct bottleneck stored = {.cause = (enum bottleneck_cause)i, .share = rows_value(share)};
                snprintf(stored.place, sizeof stored.place, "%s", place);
                return stored;
            }
        }
    }

    struct bottleneck bottleneck = judge_with_samples(experiment, evidence, spec, may_sample);
    char digits[32];
    json_object_set_new(limits, key.bytes,
                        json_pack("[sosi]", bottleneck_words[bottleneck.cause].key, jsonout_string(bottleneck.place),
                                  text_number(digits, bottleneck.share), (int)bottleneck.cause));
    return bottleneck;
}

static struct bottleneck judge(const struct bottleneck_source *source, size_t row, const struct point *point,
                               bool may_sample) {
    struct cells_row at = {source->summary, row};
    struct bottleneck_evidence evidence = {
        .read = cells_read_value, .row = &at, .algorithm = point->algorithm, .growth = growth_of(source->summary, row)};

    struct blames blames = rows_waits_blames(source->summary, row, source->waits);
    bool has_sql_waits = blames_next(&blames, NULL) != NULL;
    if (has_sql_waits) {
        bottleneck_read_blames(&blames, &evidence);
    }
    struct bottleneck bottleneck = judge_once(source->experiment, evidence, &point->spec, may_sample);
    blames_free(&blames);

    /* After a failed calibration, do not promise that more load would help. The server may have a limit that the model
     * lacks. */
    bool lacks_load = bottleneck.cause == CAUSE_CLIENTS || bottleneck.cause == CAUSE_ARRIVALS;
    if (lacks_load && warning_calibration_failed(experiment_facts(source->experiment))) {
        bottleneck.cause = CAUSE_UNCLEAR;
    }
    bottleneck_count(&evidence, &point->spec, &bottleneck);
    bottleneck.remedy = bottleneck_remedy(bottleneck.cause, &point->spec);
    if (bottleneck.cause == CAUSE_ARRIVALS) {
        bottleneck.remedy = sign_of_near_limit(&evidence);
    }
    if (bottleneck.cause == CAUSE_CPUS && experiment_facts(source->experiment)->assumes_costs &&
        !sweep_cost_cpu_times(source->experiment, point).has_given &&
        product_dialect(point->spec.algorithm, point->spec.algorithm_options) != SQL_STANDARD) {
        bottleneck.remedy = "Their costs are assumed, so confirm this with --on";
    }
    return bottleneck;
}

/* ---- The curves ---- */

static bool is_numeric_axis(const struct cells *summary, size_t column) {
    if (column < CELLS_FIRST_AXIS || column >= cells_keys(summary)) {
        return false;
    }
    for (size_t row = 1; row < summary->rows; row++) {
        if (isnan(rows_value(cells_at(summary, row, column)))) {
            return false;
        }
    }
    return true;
}

static bool is_varied_axis(const struct cells *summary, size_t column) {
    return is_numeric_axis(summary, column) && cells_vary(summary, column);
}

typedef bool column_test(const struct cells *summary, size_t column);

static const char *first_load_key(const struct cells *summary, column_test *passes) {
    static const char *const loads[] = {"system.terminals", "system.arrival_rate", "system.mpl"};
    for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++) {
        if (passes(summary, cells_column(summary, loads[i]))) {
            return loads[i];
        }
    }
    return NULL;
}

const char *bottlenecks_load_key(const struct cells *summary) { return first_load_key(summary, is_numeric_axis); }

static size_t axis_of_figures(const struct bottleneck_source *source) {
    const struct experiment_facts *facts = experiment_facts(source->experiment);
    for (size_t i = 0; i < facts->figure_count; i++) {
        const char *x = facts->figures[i].x;
        if (x != NULL && is_varied_axis(source->summary, cells_column(source->summary, x))) {
            return cells_column(source->summary, x);
        }
    }
    return BOTTLENECK_NO_AXIS;
}

/* Returns the column along which the curves run, or BOTTLENECK_NO_AXIS. `*load` receives the column that measures the load. */
static size_t find_axis(const struct bottleneck_source *source, const char *wanted, size_t *load) {
    const struct cells *summary = source->summary;
    const char *key = wanted != NULL ? wanted : first_load_key(summary, is_varied_axis);

    /* If the load does not vary, the curves follow a figure's x, and the time per commit measures the load. */
    *load = cells_column(summary, "in_system_ms");
    bool has_time_per_commit = *load < summary->width;
    if (key == NULL && has_time_per_commit && axis_of_figures(source) != BOTTLENECK_NO_AXIS) {
        return axis_of_figures(source);
    }

    if (key == NULL) {
        key = bottlenecks_load_key(summary);
    }
    if (key == NULL) {
        return BOTTLENECK_NO_AXIS;
    }
    /* Under arrivals, a small pool can be the loaded one. */
    if (strcmp(key, "system.mpl") == 0 && has_time_per_commit && !cells_are_empty(summary, "backlog_growth_tps") &&
        is_varied_axis(summary, cells_column(summary, key))) {
        return cells_column(summary, key);
    }
    *load = cells_column(summary, key);
    return is_numeric_axis(summary, *load) ? *load : BOTTLENECK_NO_AXIS;
}

static size_t most_loaded_row(const struct cells *summary, size_t load) {
    size_t top = 1;
    for (size_t row = 1; row < summary->rows; row++) {
        double highest = rows_value(cells_at(summary, top, load));
        if (isnan(highest) || rows_value(cells_at(summary, row, load)) > highest) {
            top = row;
        }
    }
    return top;
}

/* Returns a row with the largest value of the axis, or with the smallest if the row `top` has the largest. */
static size_t far_row(const struct cells *summary, size_t axis, size_t top) {
    size_t largest = most_loaded_row(summary, axis);
    if (!same_cell(summary, axis, largest, top)) {
        return largest;
    }

    size_t smallest = top;
    for (size_t row = 1; row < summary->rows; row++) {
        if (cells_number(summary, row, axis) < cells_number(summary, smallest, axis)) {
            smallest = row;
        }
    }
    return smallest;
}

/* Judges each row that has the same value of the axis as the row `at`. Without an axis, each row is a curve. */
static struct bottleneck_list curves_judge(const struct bottleneck_source *source, size_t axis, size_t at) {
    struct bottleneck_list curves = {0};
    for (size_t row = 1; row < source->summary->rows; row++) {
        if (axis == BOTTLENECK_NO_AXIS || same_cell(source->summary, axis, row, at)) {
            vector_push(&curves, ((struct bottleneck_curve){.row = row, .bottleneck.share = (double)NAN}));
        }
    }

    bool may_sample = curves.count <= SAMPLED_CURVES_MAX;
    size_t next_point = 0;
    for (size_t i = 0; i < curves.count; i++) {
        struct bottleneck_curve *curve = &curves.items[i];
        struct point point;
        if (reload_find_point(source->summary, curve->row, source->experiment, &next_point, &point)) {
            curve->bottleneck = judge(source, curve->row, &point, may_sample);
            point_free(&point);
        }
    }
    return curves;
}

static bool has_other_limit_at_far_end(const struct bottlenecks *bottlenecks) {
    for (size_t i = 0; i < bottlenecks->far_end.count; i++) {
        const struct bottleneck_curve *far = &bottlenecks->far_end.items[i];
        bool is_limited = bottleneck_words[far->bottleneck.cause].after != NULL;
        for (size_t k = 0; is_limited && k < bottlenecks->curves.count; k++) {
            const struct bottleneck_curve *near = &bottlenecks->curves.items[k];
            if (near->bottleneck.cause != far->bottleneck.cause &&
                are_on_one_curve(bottlenecks->summary, bottlenecks->axis, near->row, far->row)) {
                return true;
            }
        }
    }
    return false;
}

struct bottlenecks bottlenecks_find(const struct bottleneck_source *source, const char *axis) {
    struct bottlenecks bottlenecks = {.experiment = source->experiment, .summary = source->summary};
    if (source->experiment == NULL) {
        return bottlenecks;
    }
    const struct experiment_facts *facts = experiment_facts(source->experiment);
    /* A bottleneck needs the metrics of a simulation, and a table that has all points. */
    if (facts->points == 0 || facts->points > RESULTS_REPORT_POINTS || facts->is_on_server) {
        return bottlenecks;
    }

    size_t load_column;
    bottlenecks.axis = find_axis(source, axis, &load_column);
    size_t top = bottlenecks.axis != BOTTLENECK_NO_AXIS ? most_loaded_row(source->summary, load_column) : 0;
    bottlenecks.curves = curves_judge(source, bottlenecks.axis, top);

    /* A low load has no limit, but another setting can have a different limit at each end. */
    if (bottlenecks.axis != BOTTLENECK_NO_AXIS && bottlenecks.axis != load_column) {
        bottlenecks.far_end = curves_judge(source, bottlenecks.axis, far_row(source->summary, bottlenecks.axis, top));
        if (!has_other_limit_at_far_end(&bottlenecks)) {
            bottlenecks.far_end.count = 0;
        }
    }
    return bottlenecks;
}

static void judge_along(const struct bottleneck_source *source, const char *axis) {
    struct bottlenecks bottlenecks = bottlenecks_find(source, axis);
    bottlenecks_free(&bottlenecks);
}

void bottlenecks_remember(const struct experiment *experiment, struct results *results) {
    struct csv summary = results_read(&results->summary);
    struct csv waits = results_read(&results->tables[OUTCOME_WAITS]);

    /* An earlier summary of the same experiment may have had fewer runs. */
    if (experiment->stand_in == NULL) {
        json_object_clear(sweep_stand_in_trials(experiment, SWEEP_TRIALS_LIMITS));
    }

    /* These are the axes that tables, --json and figures ask for. */
    if (summary.cells.rows > 1) {
        struct bottleneck_source source = {.experiment = experiment, .summary = &summary.cells, .waits = &waits.cells};
        judge_along(&source, NULL);
        judge_along(&source, bottlenecks_load_key(&summary.cells));
        size_t axis = axis_of_figures(&source);
        if (axis != BOTTLENECK_NO_AXIS) {
            judge_along(&source, cells_at(&summary.cells, 0, axis));
        }

        const struct experiment_facts *facts = experiment_facts(experiment);
        for (size_t i = 0; i < facts->figure_count; i++) {
            if (facts->figures[i].limits) {
                judge_along(&source, facts->figures[i].x);
            }
        }
    }
    csv_free(&summary);
    csv_free(&waits);
}

void bottlenecks_free(struct bottlenecks *bottlenecks) {
    vector_free(&bottlenecks->curves);
    vector_free(&bottlenecks->far_end);
}
