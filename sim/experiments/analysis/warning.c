/* warning.c - decides on the warnings and words them. An effect gets a warning only if it is both statistically
 * significant and large enough to matter. */
#include "sim/experiments/analysis/warning.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/experiments/analysis/bottleneck.h"
#include "sim/experiments/analysis/percentile.h"
#include "sim/experiments/analysis/stuck.h"
#include "sim/experiments/stats/load_change.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/experiments/table/summary_table.h"
#include "workloads/workload.h"

#define WIDE_SHARE          0.1  /* tolerated relative half-width if `precision` is not set */
#define DRIFT_SHARE         0.05 /* tolerated difference between the two halves of a run */
#define DELAYS_MATTER_ABOVE 0.25 /* the abort rate above which unequal restart delays get a note */
#define EFFORT_FACTOR_MAX   100  /* no advice asks for more than this multiple of the present effort */

/* The largest half-width that meets `precision`, as a share of the estimated mean. */
static double share_of_precision(double precision) { return precision / (1 + precision); }

static double replications_for_share(double mean, double half_width, size_t replications, double share) {
    double wanted = share * fabs(mean);
    double factor = half_width / wanted;
    return wanted > 0 ? ceil((double)replications * factor * factor) : (double)INFINITY;
}

bool advice_is_precise(double mean, double half_width, double precision) {
    return half_width <= share_of_precision(precision) * fabs(mean);
}

double advice_replications(double mean, double half_width, size_t replications, double precision) {
    return replications_for_share(mean, half_width, replications, share_of_precision(precision));
}

/* Counts a point. `found` describes it, and replaces the worst point if it is worse. */
static void count_point(struct advice_finding *finding, struct advice_finding found) {
    struct note_points points = finding->points;
    /* Pilots end in any order, so a tie goes to the first point. */
    bool wins_tie = found.worst == finding->worst && found.worst_point < finding->worst_point;
    if (points.count == 0 || found.worst > finding->worst || wins_tie) {
        *finding = found;
    }
    note_points_add(&points, found.worst_point);
    finding->points = points;
}

static void note(struct advice *advice, enum advice_kind kind, size_t point, double severity) {
    count_point(&advice->kinds[kind], (struct advice_finding){.worst_point = point, .worst = severity});
}

static void note_mark(struct advice *advice, const struct advice_point *point) {
    struct advice_finding found = {.worst_point = point->number,
                                   .worst = point->mark.severity,
                                   .warmup_s = cells_read_value(&point->means, "warmup_s"),
                                   .mark = point->mark};
    count_point(&advice->marks[point->mark.kind], found);
}

void advice_unsettled(struct advice *advice, size_t point, double pilot_seconds) {
    note(advice, ADVICE_UNSETTLED, point, pilot_seconds);
}

struct estimate {
    double mean, half_width;
};

static struct estimate estimate_of(const struct cells_row *row, const char *metric) {
    char spread[128];
    snprintf(spread, sizeof spread, "%s" SUMMARY_SPREAD, metric);
    return (struct estimate){cells_read_value(row, metric), cells_read_value(row, spread)};
}

/* Student's quantile falls as replications are added: from 12.7 for two replications to about 2 for many. */
/* Estimates the replications that narrow the half-width to `share` of the mean, with Student's factor for that number. */
static double replications_to_narrow(double mean, double half_width, size_t replications, double share) {
    double with_same_quantile = replications_for_share(mean, half_width, replications, share);
    if (replications < 2 || !isfinite(with_same_quantile)) {
        return with_same_quantile;
    }

    double quantile = statistics_t95(replications - 1);
    for (size_t count = replications + 1;; count += 1 + count / 20) {
        double ratio = statistics_t95(count - 1) / quantile;
        if ((double)count >= with_same_quantile * ratio * ratio || count > EFFORT_FACTOR_MAX * replications) {
            return (double)count;
        }
    }
}

static void look_at_width(struct advice *advice, const struct experiment_facts *facts, size_t point,
                          const struct cells_row *row, size_t replications) {
    struct estimate estimate = estimate_of(row, metric_at(facts->precision_metric)->name);
    double share = facts->precision > 0 ? share_of_precision(facts->precision) : WIDE_SHARE;

    struct advice_finding found = {.worst_point = point, .replications = replications};
    if (isnan(estimate.half_width) && facts->precision > 0) {
        found.worst = (double)INFINITY;
        found.replications_needed = (double)NAN;
        count_point(&advice->kinds[ADVICE_WIDE], found);
    } else if (estimate.half_width > share * fabs(estimate.mean)) {
        found.worst = estimate.half_width / fabs(estimate.mean);
        found.replications_needed = replications_to_narrow(estimate.mean, estimate.half_width, replications, share);
        count_point(&advice->kinds[ADVICE_WIDE], found);
    }
}

/* Notes a warning if the two halves of the runs differ significantly. With one replication, the
 * drift has no confidence interval, so twice the throughput's relative half-width is used. Halving the run widens
 * the interval by sqrt(2), and so does subtracting the halves. */
static void look_at_drift(struct advice *advice, size_t point, const struct cells_row *row, size_t replications) {
    struct estimate drift = estimate_of(row, "drift");
    struct estimate throughput = estimate_of(row, "throughput_tps");
    double half_width = replications > 1 ? drift.half_width : 2 * throughput.half_width / throughput.mean;
    /* Clients with equal response times run in step, so one half can have one more transaction of each client. */
    double step_ms = 1.1 * cells_read_value(row, "response_mean_ms");
    bool are_in_step = cells_read_value(row, "response_max_ms") < step_ms;
    if (are_in_step) {
        half_width += 2 * step_ms / (1e3 * cells_read_value(row, "sim_seconds"));
    }

    bool drifts = fabs(drift.mean) > DRIFT_SHARE && fabs(drift.mean) > half_width;
    if (drifts) {
        note(advice, ADVICE_DRIFT, point, fabs(drift.mean));
    }
}

static void look_at_tail(struct advice *advice, size_t point, const struct cells_row *row) {
    enum percentile_doubt doubt = percentile_doubt(row->file, row->row, cells_column(row->file, "response_p99_ms"));
    if (doubt == PERCENTILE_FLUCTUATING) {
        note(advice, ADVICE_FLUCTUATING, point, cells_read_value(row, "fluctuation"));
    } else if (doubt == PERCENTILE_LONG) {
        note(advice, ADVICE_LONG_TAIL, point, cells_read_value(row, "response_p99_ms"));
    }
}

/* The latest start time of a transaction type, or -1 if no type has one. */
static int64_t last_start_ns(const struct run_spec *spec) {
    const struct workload_types *types = &spec->workload->types;
    if (types->rules == NULL) {
        return -1;
    }

    int64_t last_ns = -1;
    for (size_t type = 0; type < types->count(spec->workload_options); type++) {
        const struct type_rules *rules = types->rules(spec->workload_options, type);
        if (rules->has_start && rules->start_ns > last_ns) {
            last_ns = rules->start_ns;
        }
    }
    return last_ns;
}

void advice_look_at_model(struct advice *advice, const struct experiment_facts *facts, size_t point,
                          const struct mark_evidence *evidence) {
    metric_reader *read = evidence->read;
    const void *row = evidence->means;
    if (symptom_free_aborts(read, row, evidence->spec)) {
        note(advice, ADVICE_FREE_ABORTS, point, read(row, "abort_rate"));
    }
    if (symptom_free_polls(read, row, evidence->spec)) {
        note(advice, ADVICE_FREE_POLLS, point, read(row, "throughput_tps"));
    }
    if (symptom_shortened_work(read, row, evidence->spec)) {
        note(advice, ADVICE_SHORTENED, point, read(row, "abort_rate"));
    }
    if (facts->fit_warning[0] != '\0') {
        note(advice, ADVICE_DISTURBED, point, /* severity */ 0);
    }
    if (facts->measured_cpus > 0 && symptom_sliced_collapse(read, row, evidence->spec)) {
        note(advice, ADVICE_COLLAPSE, point, read(row, "abort_rate"));
    }
}

/* Notes the symptoms of symptom.h, unequal restart delays, and a type that starts too late. */
static void look_for_symptoms(struct advice *advice, const struct experiment *experiment,
                              const struct advice_point *results, const struct run_spec *spec) {
    const struct cells_row *row = &results->means;
    size_t point = results->number;
    struct mark_evidence evidence = {.spec = spec, .read = cells_read_value, .means = row};
    advice_look_at_model(advice, experiment_facts(experiment), point, &evidence);
    if (symptom_busy_innodb_locks(cells_read_value, row, spec)) {
        note(advice, ADVICE_INNODB_LOCKS, point, cells_read_value(row, "blocked_mean"));
    }

    SCOPED_TEXT(delays);
    experiment_add_unequal_delays(experiment, &delays);
    bool has_unequal_delays = delays.length > 0;
    if (has_unequal_delays && cells_read_value(row, "abort_rate") > DELAYS_MATTER_ABOVE) {
        note(advice, ADVICE_DELAYS, point, cells_read_value(row, "abort_rate"));
    }

    int64_t start_ns = last_start_ns(spec);
    double warmup_s = cells_read_value(row, "warmup_s");
    /* The run ends at warm-up + duration. The last type's start counts from the beginning of the warm-up. */
    bool starts_after_end = (double)(start_ns - spec->duration_ns) / 1e9 >= warmup_s;
    if (starts_after_end) {
        double end_s = warmup_s + (double)spec->duration_ns / 1e9;
        struct advice_finding found = {.worst_point = point, .worst = (double)start_ns / 1e9, .end_s = end_s};
        count_point(&advice->kinds[ADVICE_LATE_START], found);
    }
}

bool advice_has_range(const struct experiment_facts *facts) {
    return !facts->is_on_server && (facts->measured_clients > 0 || facts->measured_cpus > 0);
}

/* Notes how the point differs from the calibration. Returns its cell in the table's column `range`. */
static const char *look_at_calibration(struct advice *advice, const struct experiment_facts *facts,
                                       const struct advice_point *point, const struct run_spec *spec) {
    const double no_severity = 0;
    if (facts->has_remote_clients) {
        note(advice, ADVICE_REMOTE_CLIENTS, point->number, no_severity);
    }
    if (facts->has_unfitted_sql) {
        note(advice, ADVICE_UNFITTED_SQL, point->number, no_severity);
    }

    bool has_calibrated_cpus = facts->measured_cpus > 0;
    bool has_time_slices = spec->system.tick_ns > 0;
    bool clients_take_time = spec->cost.cpu_client.takes_time || spec->cost.round_trip.takes_time;
    if (has_calibrated_cpus && has_time_slices && !clients_take_time) {
        note(advice, ADVICE_NO_CLIENT_TIME, point->number, no_severity);
    }

    double clients = symptom_clients(cells_read_value, &point->means, spec);
    bool is_outside_range =
        symptom_unmeasured(clients, spec->system.cpus, facts->measured_clients, facts->measured_cpus);
    if (is_outside_range) {
        note(advice, ADVICE_UNMEASURED, point->number, clients);
    }

    if (is_outside_range || facts->has_unfitted_sql) {
        return "untested";
    }
    return advice_test_has_failed(facts) ? "failed" : "calibrated";
}

/* The table of recoveries reports a collapse after a stall or a spike. The run's mean growth would contradict it. */
static bool is_reported_collapse(const struct experiment *experiment, const struct advice_point *point) {
    if (point->mark.kind != MARK_OVERLOAD || !experiment_facts(experiment)->is_over_time) {
        return false;
    }
    struct point settings;
    experiment_point(experiment, point->number, &settings);
    enum load_change_kind kind = load_change_of(&settings.spec.system).kind;
    point_free(&settings);
    return kind == LOAD_STALL || kind == LOAD_SPIKE;
}

/* Notes the point's warnings in `advice`. Returns its cell in the table's column `range`, such as "calibrated". */
const char *advice_look(struct advice *advice, const struct experiment *experiment, const struct advice_point *point) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    const struct cells_row *row = &point->means;
    size_t replications = (size_t)strtoull(cells_named(row->file, row->row, "replications"), NULL, 10);
    enum mark_kind starvation = point->mark.kind;
    if (starvation != MARK_NONE && !is_reported_collapse(experiment, point)) {
        note_mark(advice, point);
    }

    /* Starvation itself causes noise and drift, which more replications do not remove. So a starved point usually
     * gets no warning about them. */
    bool can_be_steady = !facts->is_over_time && (starvation == MARK_NONE || starvation == MARK_GAVE_UP);
    bool must_meet_precision = facts->precision > 0 && starvation != MARK_OVERLOAD;
    if (can_be_steady || must_meet_precision || mark_is_short(starvation)) {
        look_at_width(advice, facts, point->number, row, replications);
    }
    if (can_be_steady) {
        look_at_drift(advice, point->number, row, replications);
        look_at_tail(advice, point->number, row);
    }

    /* The correlation of n independent batches has a standard error of about 1 / sqrt(n). */
    if (point->batches != NULL && point->batches->lag1 > 2 / sqrt((double)point->batches->count)) {
        note(advice, ADVICE_CORRELATED, point->number, point->batches->lag1);
    }

    struct point settings;
    experiment_point(experiment, point->number, &settings);
    const char *range_cell = "";
    if (!facts->is_on_server) {
        look_for_symptoms(advice, experiment, point, &settings.spec);
        range_cell = look_at_calibration(advice, facts, point, &settings.spec);
    } else if (bottleneck_pool_remedy(&settings.spec) != NULL && symptom_full_pool(cells_read_value, row)) {
        /* A measurement has no line on its limit, which would name this remedy. */
        note(advice, ADVICE_POOL_MODE, point->number, cells_read_value(row, "admission_mean_ms"));
    }
    point_free(&settings);
    return range_cell;
}

bool advice_add_failed_test(const struct experiment_facts *facts, struct text *out) {
    if (!advice_test_has_failed(facts)) {
        return false;
    }
    text_add(
        out,
        "The calibration failed its test (price_error = %g%%), so the simulated numbers can be many times off. Measure with --on before you rely on them.\n",
        100 * facts->price_error);
    return true;
}

void advice_add_start(const struct advice_finding *finding, const struct experiment *experiment, const char *what,
                      struct text *out) {
    size_t points = experiment_facts(experiment)->points;
    size_t count = finding->points.count;
    text_add(out, "%s at %zu of %zu point%s", what, count, points, text_plural(points));
    if (points > 1) {
        SCOPED_TEXT(words);
        experiment_tell(experiment, finding->worst_point, &words);
        const char *place = text_string(&words);
        text_add(out, count > 1 ? " (worst: %s)" : " (%s)", place + strspn(place, " "));
    }
}

static void add_start(const struct advice *advice, enum advice_kind kind, const struct experiment *experiment,
                      const char *what, struct text *out) {
    advice_add_start(&advice->kinds[kind], experiment, what, out);
}

static bool asks_precision(const struct experiment_facts *facts) { return facts->precision > 0; }

static bool uses_batches(const struct experiment_facts *facts) { return facts->batches != 0; }

/* Says how to narrow a confidence interval. wide->worst is its half-width, as a share of the mean. */
static void add_wide_remedy(const struct advice_finding *wide, const struct experiment_facts *facts, bool names_key,
                            struct text *out) {
    double tolerated_share = asks_precision(facts) ? share_of_precision(facts->precision) : WIDE_SHARE;
    double excess = wide->worst / tolerated_share;
    /* The half-width falls with the root of the duration. The factor is rounded up to a tenth. */
    double duration_factor = ceil(10 * excess * excess) / 10;
    bool duration_helps = duration_factor <= EFFORT_FACTOR_MAX;
    bool replications_help =
        !uses_batches(facts) && wide->replications_needed <= EFFORT_FACTOR_MAX * (double)wide->replications;
    const char *flag = asks_precision(facts) ? "--replications-max" : "--replications";

    if (replications_help && duration_helps) {
        text_add(out, "Set %s %.0f, or a --duration %.9g times as long.", flag, wide->replications_needed,
                 duration_factor);
    } else if (replications_help) {
        text_add(out, "Set %s %.0f.", flag, wide->replications_needed);
    } else if (duration_helps) {
        text_add(out, "Set a --duration %.9g times as long.", duration_factor);
    } else if (asks_precision(facts)) {
        text_add(out, "Set a coarser --precision, or a much longer --duration.");
    } else {
        text_add(out, "Compare the runs in runs.csv, and set a much longer --duration.");
    }

    if (names_key && replications_help && !asks_precision(facts)) {
        text_add(out, " In a config, write replications = %.0f.", wide->replications_needed);
    }
}

static void add_wide_interval(const struct advice *advice, const struct experiment *experiment, struct text *out) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    double replications_needed = advice->kinds[ADVICE_WIDE].replications_needed;
    char what[160], asked[32];
    snprintf(what, sizeof what, "%s is not precise enough", metric_at(facts->precision_metric)->name);
    add_start(advice, ADVICE_WIDE, experiment, what, out);
    /* No number of replications is enough: it is NaN if the metric has no value, and infinite if its mean is 0. */
    if (!isfinite(replications_needed)) {
        text_add(out, ": %s there. Set experiment.precision_of to another metric.",
                 isnan(replications_needed) ? "it has no value" : "its mean is 0");
        return;
    }

    double relative_half_width = advice->kinds[ADVICE_WIDE].worst;
    if (relative_half_width > 1) {
        text_add(out, ": its confidence interval includes 0. ");
    } else if (asks_precision(facts)) {
        text_add(out,
                 ": it has +-%.3g%%, and a precision of %s%% of the true mean needs +-%.3g%% of the estimated mean. ",
                 100 * relative_half_width, text_number(asked, 100 * facts->precision),
                 100 * share_of_precision(facts->precision));
    } else {
        text_add(out, ": it has +-%.3g%%, which is more than +-%.3g%%. ", 100 * relative_half_width, 100 * WIDE_SHARE);
    }
    add_wide_remedy(&advice->kinds[ADVICE_WIDE], facts, /*names_key=*/true, out);
    if (!uses_batches(facts) && asks_precision(facts)) {
        text_add(out, " The limit was replications_max = %" PRId64 ".", facts->replications_max);
    }
}

static bool is_listed(int64_t value, const int64_t *values, size_t count) {
    for (size_t i = 0; i < count; i++) {
        if (values[i] == value) {
            return true;
        }
    }
    return false;
}

/* Adds such words as `, and not on 4 or 8 CPUs`. */
static void add_unmeasured_cpus(const struct experiment *experiment, struct text *out) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    if (facts->measured_cpus == 0) {
        text_add(out, ", and say nothing about the number of CPUs");
        return;
    }

    VECTOR(int64_t) counts = {0};
    for (size_t i = 0; i < facts->points; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        int64_t cpus = point.spec.system.cpus;
        point_free(&point);

        bool is_unmeasured = cpus != facts->measured_cpus && cpus != OPTION_UNLIMITED;
        if (is_unmeasured && !is_listed(cpus, counts.items, counts.count)) {
            vector_push(&counts, cpus);
        }
    }

    if (counts.count > 0) {
        text_add(out, ", and not on ");
        for (size_t i = 0; i < counts.count; i++) {
            text_add(out, "%s%" PRId64, text_separator(i, counts.count, " or "), counts.items[i]);
        }
        text_add(out, " %s", counts.items[counts.count - 1] == 1 ? "CPU" : "CPUs");
    }
    vector_free(&counts);
}

static void add_symptom(const struct advice *advice, enum advice_kind kind, const struct experiment *experiment,
                        struct text *out) {
    double worst = advice->kinds[kind].worst;
    if (kind == ADVICE_UNMEASURED) {
        const struct experiment_facts *facts = experiment_facts(experiment);
        add_start(advice, kind, experiment, "the prediction is untested", out);
        text_add(out, ": the costs were measured only with ");
        symptom_add_range(facts->measured_clients, facts->measured_cpus, out);
        add_unmeasured_cpus(experiment, out);
        text_add(out,
                 ". Outside this range, the error can be far larger than price_error. Measure these points with --on.");
    } else if (kind == ADVICE_LATE_START) {
        add_start(advice, kind, experiment, "a transaction type starts too late", out);
        text_add(out, ": its `at' is %.9g s, but the run ends at %.9g s. Set a longer --duration.", worst,
                 advice->kinds[kind].end_s);
    } else if (kind == ADVICE_FREE_ABORTS) {
        add_start(advice, kind, experiment, "refused attempts cost no CPU time", out);
        text_add(out,
                 ", although they are %.3g%% of all attempts. On a real server they cost work. Set cost.cpu_abort.",
                 100 * worst);
    } else { /* ADVICE_FREE_POLLS */
        add_start(advice, kind, experiment, "most transactions cost no CPU time", out);
        text_add(
            out,
            ": a statement that can name no row is skipped, such as a poll of an empty table into which no step inserts. To charge cost.cpu_access for each poll, give the table a row that does not match.");
    }
}

static void add_shortened(const struct advice *advice, const struct experiment *experiment, struct text *out) {
    struct point point;
    experiment_point(experiment, advice->kinds[ADVICE_SHORTENED].worst_point, &point);
    const struct option *pause = symptom_random_pause(&point.spec);
    point_free(&point);

    if (pause == NULL) {
        add_start(advice, ADVICE_SHORTENED, experiment, "mainly short attempts commit", out);
        text_add(out, ": a retry draws the random costs and pauses again, which raises the throughput. "
                      "Use fixed times to compare the algorithms.");
        return;
    }

    add_start(advice, ADVICE_SHORTENED, experiment, "retries shorten the work", out);
    text_add(out,
             ": each attempt draws workload.%s again, and the short attempts commit. This raises the throughput. "
             "Set a fixed time to compare the algorithms.",
             pause->name);
}

static void add_tail(const struct advice *advice, enum advice_kind kind, const struct experiment *experiment,
                     struct text *out) {
    add_start(advice, kind, experiment, "p99 has not settled", out);
    if (kind == ADVICE_FLUCTUATING) {
        text_add(out, ": long queues or stalls are rare, and each run saw too few of them. ");
    } else {
        text_add(out, ": the slowest transactions take a large part of a run. ");
    }
    advice_add_longer_runs(experiment, advice->kinds[kind].worst_point, out);
}

static void add_warning(const struct advice *advice, enum advice_kind kind, const struct experiment *experiment,
                        struct text *out) {
    double worst = advice->kinds[kind].worst;
    switch (kind) {
    case ADVICE_UNMEASURED:
    case ADVICE_LATE_START:
    case ADVICE_FREE_ABORTS:
    case ADVICE_FREE_POLLS: add_symptom(advice, kind, experiment, out); break;
    case ADVICE_SHORTENED: add_shortened(advice, experiment, out); break;
    case ADVICE_UNFITTED_SQL: text_add(out, ADVICE_UNFITTED_SQL_TEXT); break;
    case ADVICE_DISTURBED: text_add(out, "%s", experiment_facts(experiment)->fit_warning); break;
    case ADVICE_REMOTE_CLIENTS: text_add(out, ADVICE_REMOTE_CLIENTS_TEXT); break;
    case ADVICE_INNODB_LOCKS:
        add_start(advice, kind, experiment, "the prediction is uncertain", out);
        text_add(out, ": " ADVICE_INNODB_LOCKS_TEXT);
        break;
    case ADVICE_POOL_MODE:
        add_start(advice, kind, experiment, "transactions queue for a connection", out);
        text_add(out, ". " BOTTLENECK_POOL_REMEDY ".");
        break;
    case ADVICE_COLLAPSE:
        add_start(advice, kind, experiment, "the depth of the collapse is uncertain", out);
        text_add(out,
                 ": it depends on the operating system's scheduler. A real server may commit several times as much.");
        break;
    case ADVICE_NO_CLIENT_TIME:
        text_add(out, "cost.cpu_client and cost.round_trip are both 0, so a transaction never gives up its CPU between "
                      "two statements. For clients on other machines, set --round-trip.");
        break;
    case ADVICE_WIDE: add_wide_interval(advice, experiment, out); break;
    case ADVICE_UNSETTLED:
        add_start(advice, kind, experiment, "the pilot run reached no steady state", out);
        text_add(out,
                 ": it lasted %.9g s, so %.9g s were used as the warm-up. Set experiment.series = 1s and look at "
                 "series.csv. Then set a longer --duration or a fixed --warmup.",
                 worst, worst / 2);
        break;
    case ADVICE_DRIFT:
        add_start(advice, kind, experiment, "the system was not in a steady state", out);
        text_add(out, ": the commits in the two halves of the measured time differ by %.3g%%. Set a longer --warmup",
                 100 * worst);
        if (!experiment_facts(experiment)->is_on_server) {
            text_add(out, ", or --warmup auto");
        }
        text_add(out, ". If the difference remains, set a longer --duration.");
        break;
    case ADVICE_FLUCTUATING:
    case ADVICE_LONG_TAIL: add_tail(advice, kind, experiment, out); break;
    case ADVICE_CORRELATED:
        add_start(advice, kind, experiment, "the batches are correlated", out);
        text_add(out,
                 ": neighbours have a correlation of %.2f, so the confidence intervals are too narrow. Set a longer "
                 "--duration or fewer batches, or use replications instead.",
                 worst);
        break;
    case ADVICE_DELAYS:
        experiment_add_unequal_delays(experiment, out);
        text_add(out, " Set restart.delay to compare the algorithms with the same delay.");
        break;
    case ADVICE_KINDS: break;
    }
}

static const struct {
    const char *name;
    enum note_severity severity;
} kinds[ADVICE_KINDS] = {
    [ADVICE_WIDE] = {"wide", NOTE_WARNING},
    [ADVICE_UNSETTLED] = {"unsettled", NOTE_WARNING},
    [ADVICE_DRIFT] = {"drift", NOTE_WARNING},
    [ADVICE_CORRELATED] = {"correlated", NOTE_WARNING},
    [ADVICE_UNMEASURED] = {"unmeasured", NOTE_WARNING},
    [ADVICE_UNFITTED_SQL] = {"unfitted_sql", NOTE_WARNING},
    [ADVICE_DISTURBED] = {"disturbed", NOTE_WARNING},
    [ADVICE_NO_CLIENT_TIME] = {"no_client_time", NOTE_WARNING},
    [ADVICE_FLUCTUATING] = {"fluctuating", NOTE_MARKED},
    [ADVICE_LONG_TAIL] = {NOTE_KIND_LONG_TAIL, NOTE_MARKED},
    [ADVICE_FREE_ABORTS] = {"free_aborts", NOTE_INFO},
    [ADVICE_FREE_POLLS] = {"free_polls", NOTE_INFO},
    [ADVICE_SHORTENED] = {"shortened", NOTE_INFO},
    [ADVICE_LATE_START] = {"late_start", NOTE_INFO},
    [ADVICE_DELAYS] = {"delays", NOTE_INFO},
    [ADVICE_INNODB_LOCKS] = {"innodb_locks", NOTE_INFO},
    [ADVICE_POOL_MODE] = {"pool_mode", NOTE_INFO},
    [ADVICE_COLLAPSE] = {"collapse", NOTE_INFO},
    [ADVICE_REMOTE_CLIENTS] = {"remote_clients", NOTE_INFO},
};

static void add_note(const struct advice *advice, enum advice_kind kind, const struct experiment *experiment,
                     struct notes *notes) {
    const struct advice_finding *finding = &advice->kinds[kind];
    struct note *added = notes_add(notes, kinds[kind].name, kinds[kind].severity, &finding->points);
    add_warning(advice, kind, experiment, &added->sentence);

    /* The column +- shows the interval of the throughput, but not that it misses a requested precision. */
    const struct experiment_facts *facts = experiment_facts(experiment);
    bool table_shows_width = !asks_precision(facts) && facts->precision_metric == metric_number("throughput_tps");
    if (kind == ADVICE_WIDE && table_shows_width) {
        added->severity = NOTE_MARKED;
        text_add(&added->footnote, "For +- below %g%%: ", 100 * WIDE_SHARE);
        add_wide_remedy(finding, facts, /*names_key=*/false, &added->footnote);
    } else if (kind == ADVICE_FLUCTUATING) {
        text_add(&added->footnote, "For " PERCENTILE_MARK ": ");
        advice_add_longer_runs(experiment, finding->worst_point, &added->footnote);
    }
}

static bool mark_asks_for_longer_runs(enum mark_kind kind) { return kind == MARK_STUCK || kind == MARK_SOME; }

static bool advice_asks_for_longer_runs(enum advice_kind kind) {
    return kind == ADVICE_WIDE || kind == ADVICE_DRIFT || kind == ADVICE_FLUCTUATING || kind == ADVICE_LONG_TAIL;
}

/* Short rounds show the shape of the curves, so they get no advice on precision and on response times. The table still
 * marks those times. */
void advice_add_notes(const struct advice *advice, const struct experiment *experiment, struct notes *notes) {
    bool has_short_rounds = experiment_facts(experiment)->has_short_rounds;
    for (enum mark_kind kind = 0; kind < MARK_KINDS; kind++) {
        bool is_intended = has_short_rounds && mark_asks_for_longer_runs(kind);
        if (advice->marks[kind].points.count > 0 && !is_intended) {
            advice_add_mark(&advice->marks[kind], experiment, notes);
        }
    }
    for (enum advice_kind kind = 0; kind < ADVICE_KINDS; kind++) {
        bool is_intended = has_short_rounds && advice_asks_for_longer_runs(kind);
        if (advice->kinds[kind].points.count > 0 && !is_intended) {
            add_note(advice, kind, experiment, notes);
        }
    }
    for (size_t i = 0; i < experiment_facts(experiment)->workloads; i++) {
        const struct mistakes *caveats = &sweep_of_workload(experiment, i)->caveats;
        for (size_t k = 0; k < caveats->count; k++) {
            notes_add_lines(notes, NOTE_KIND_MODEL, NOTE_INFO, caveats->items[k].sentence);
        }
    }
}

void advice_free(struct advice *advice) {
    for (int kind = 0; kind < MARK_KINDS; kind++) {
        vector_free(&advice->marks[kind].points);
    }
    for (int kind = 0; kind < ADVICE_KINDS; kind++) {
        vector_free(&advice->kinds[kind].points);
    }
}
