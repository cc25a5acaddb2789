/* warning_mark.c - the warning and the remedy for each kind of marked point (mark.h). */
#include <math.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/analysis/warning.h"
#include "workloads/workload.h"

/* The mean of the configured arrival rate over the measured time. */
static double arrival_rate(const struct run_spec *spec, double warmup_s) {
    const struct option_profile *profile = &spec->system.arrival_rate;
    double window_s = (double)spec->duration_ns / 1e9;
    double arrivals = 0;
    double from_s = 0;
    for (int i = 0; i < profile->count; i++) {
        double to_s = (double)INFINITY;
        if (i + 1 < profile->count) {
            to_s = from_s + (double)profile->period[i].duration_ns / 1e9;
        }

        double overlap_s = fmin(to_s, warmup_s + window_s) - fmax(from_s, warmup_s);
        arrivals += profile->period[i].per_second * fmax(overlap_s, 0);
        from_s = to_s;
    }
    return arrivals / window_s + demand_of(spec).own_per_second;
}

static const char *remedy_of_cause(const struct mark *mark) {
    switch (mark->cause) {
    case MARK_ABORTED:
        if (mark->kind == MARK_ONE_CLIENT) {
            return "Set system.think_time, or a longer one, so that the winning client pauses between transactions.";
        }
        return "Set restart.delay to adaptive or to a longer random time, or set a smaller --pool.";
    case MARK_ROLLED_BACK: return "Check the options and steps of the workload that roll transactions back.";
    case MARK_BLOCKED: return "Run `ccsim trace' to see what they wait for, or set a longer --duration.";
    case MARK_UNFINISHED:
        return "Set a longer --duration, or check the units of the costs. If a transaction needs several connections, "
               "raise --pool or set system.connection_timeout.";
    case MARK_IDLE: break;
    }
    return "Set a longer --duration, a shorter system.think_time or a higher --rate.";
}

void advice_add_longer_runs(const struct experiment *experiment, size_t number, struct text *out) {
    const struct experiment_facts *facts = experiment_facts(experiment);
    struct point point;
    experiment_point(experiment, number, &point);
    point.spec.finds_length = !facts->is_on_server && !facts->ignores_run_length;
    bool can_be_automatic = length_is_automatic(&point.spec);
    point_free(&point);

    if (!can_be_automatic) {
        text_add(out, "Set a longer --duration.");
    } else if (facts->finds_length) {
        text_add(out, "Set a longer --duration and --warmup than the automatic ones, which runs.csv lists.");
    } else {
        text_add(out, "Set a longer --duration, or --run-length auto.");
    }
}

/* finding->worst depends on the kind: an age in seconds, the growth of the backlog, the number of a burst's unfinished
 * transactions, or a share. */
static void add_evidence(const struct advice_finding *finding, const struct run_spec *spec, struct text *out) {
    double worst = finding->worst;
    switch (finding->mark.kind) {
    case MARK_POOL:
        text_add(
            out,
            ": transactions hold all connections and queue for further ones. They had hung for %.9g s when the run "
            "ended, and the response times omit them",
            statistics_round(worst, 3));
        break;
    case MARK_OVERLOAD:
        if (demand_of(spec).is_open) {
            text_add(out, ": %.9g transactions arrive per second",
                     statistics_round(arrival_rate(spec, finding->warmup_s), 4));
        } else {
            text_add(out, ": the clients abandon their requests");
        }
        text_add(out,
                 ", and the backlog grows by %.9g per second. The response time there depends on the length of the run",
                 statistics_round(worst, 3));
        break;
    case MARK_BURST:
        text_add(out, ": only %.9g transactions ended, and burst_s omits such runs",
                 (double)spec->system.terminals - worst);
        break;
    case MARK_STUCK:
        text_add(out, ": the unfinished ones were at least %.9g s old on average, far older than any that ended",
                 statistics_round(worst, 3));
        break;
    case MARK_GAVE_UP: text_add(out, ": the response times omit %.3g%% of the transactions", 100 * worst); break;
    case MARK_SHORT:
        text_add(out, ": the throughput or the times may be wrong by %.2g%% or more", 100 * fmin(worst, 0.99));
        break;
    case MARK_SHORT_TIMES:
        text_add(out, ": the times may be wrong by %.2g%% or more, but the throughput is steady",
                 100 * fmin(worst, 0.99));
        break;
    default: break;
    }
}

static const char *rate_flag(const struct run_spec *spec) {
    if (demand_of(spec).own_per_second > 0) {
        return "the rates of the types";
    }

    const struct option_table *options = spec->workload->options;
    bool counts_jobs = options != NULL && option_find(options, "rate_counts") != NULL &&
                       option_is(options, spec->workload_options, "rate_counts", "jobs");
    return counts_jobs ? "--job-rate" : "--rate";
}

static void add_remedy(const struct advice_finding *finding, const struct experiment *experiment,
                       const struct run_spec *spec, struct text *out) {
    const struct mark *mark = &finding->mark;
    switch (mark->kind) {
    case MARK_POOL:
        text_add(out, "Raise --pool or the type's own pool (its key mpl), or set system.connection_timeout.");
        break;
    case MARK_OVERLOAD:
        if (demand_of(spec).is_open) {
            text_add(out, "Lower %s, or remove the bottleneck.", rate_flag(spec));
        } else {
            text_add(out, "Set a longer --client-timeout, or remove the bottleneck.");
        }
        if (spec->system.mpl == OPTION_UNLIMITED) {
            text_add(out, " Without --pool, a longer backlog can also lower the throughput.");
        }
        break;
    case MARK_NO_COMMITS:
    case MARK_ONE_CLIENT: text_add(out, "%s", remedy_of_cause(mark)); break;
    case MARK_BURST: text_add(out, "Set a longer --duration."); break;
    case MARK_SHORTFALL: text_add(out, "Check the keys, the constraints and the rows of the set-up."); break;
    case MARK_TYPE: text_add(out, "See types.csv."); break;
    case MARK_STUCK: text_add(out, "Run `ccsim trace' to see what they wait for, or set a longer --duration."); break;
    case MARK_SOME:
        if (mark->mostly_aborts) {
            text_add(out, "Most attempts abort there, and some transactions lose again and again.");
        } else {
            text_add(out, "A longer --duration may let them finish.");
        }
        if (!experiment_facts(experiment)->is_on_server) {
            text_add(out, " The metric in_system_ms includes them.");
        }
        break;
    case MARK_GAVE_UP:
        text_add(out, "See restart.max_attempts, system.connection_timeout and system.client_timeout.");
        break;
    case MARK_SHORT:
    case MARK_SHORT_TIMES: advice_add_longer_runs(experiment, finding->worst_point, out); break;
    case MARK_NONE:
    case MARK_KINDS: break;
    }
}

void advice_add_mark(const struct advice_finding *finding, const struct experiment *experiment, struct notes *notes) {
    static const char *const names[MARK_KINDS] = {
        [MARK_POOL] = "pool_deadlock",     [MARK_OVERLOAD] = "overload",   [MARK_NO_COMMITS] = "no_commits",
        [MARK_BURST] = "unfinished_burst", [MARK_SHORTFALL] = "shortfall", [MARK_ONE_CLIENT] = "one_client",
        [MARK_TYPE] = "starved_type",      [MARK_STUCK] = "stuck",         [MARK_SOME] = "starvation",
        [MARK_GAVE_UP] = "gave_up",        [MARK_SHORT] = "short_runs",    [MARK_SHORT_TIMES] = "short_runs"};
    const struct mark *mark = &finding->mark;
    CHECK(mark->kind > MARK_NONE && mark->kind < MARK_KINDS);

    struct point point;
    experiment_point(experiment, finding->worst_point, &point);
    SCOPED_TEXT(remedy);
    add_remedy(finding, experiment, &point.spec, &remedy);

    struct note *note = notes_add(notes, names[mark->kind], NOTE_MARKED, &finding->points);
    advice_add_start(finding, experiment, mark_fact(mark->kind), &note->sentence);
    mark_add_details(mark, &note->sentence);
    add_evidence(finding, &point.spec, &note->sentence);
    text_add(&note->sentence, ". %s", text_string(&remedy));
    text_add(&note->footnote, "For *: %s", text_string(&remedy));
    point_free(&point);
}
