/* page_live.c - simulates one run for the animation: its metrics as in `ccsim run`, or its spans as in `ccsim trace`. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "page/wasm/page.h"
#include "sim/core/base/assertion.h"
#include "sim/core/exec/measure/trace.h"
#include "sim/core/exec/run.h"
#include "sim/experiments/analysis/finding.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/sweep/experiment.h"

enum { LIVE_SPANS_MAX = 400000 };

/* `trace` may be NULL. Returns false and fills `problem` if the config or the run is refused. */
static bool simulate(const char *config, char *lines, struct trace *trace, struct run_result *result,
                     struct text *problem) {
    static const char *const files[] = {"experiment.ini"};
    VECTOR(const char *) sets = {0};
    while (lines != NULL) {
        vector_push(&sets, strsep(&lines, "\n"));
    }
    struct experiment_request request = {
        .files = files, .file_count = 1, .text = config, .sets = sets.items, .set_count = sets.count};
    struct experiment *experiment = experiment_load(&request, problem);

    if (experiment != NULL) {
        struct point point;
        CHECK(experiment_facts(experiment)->points == 1);
        experiment_point(experiment, 0, &point);
        point.spec.replication = 1;
        point.spec.trace = trace;
        run_simulate(&point.spec, result);
        if (result->status != RUN_OK) {
            text_add(problem, "%s", text_string(&result->message));
        }
        point_free(&point);
        experiment_free(experiment);
    }

    vector_free(&sets);
    return problem->length == 0;
}

static char *refuse(const struct text *problem) {
    return page_answer(json_pack("{s:s}", "problem", text_string(problem)));
}

/* A metric of `ccsim run`. It is 0 where the program leaves its cell empty. */
static json_t *metric_json(const struct run_result *result, const char *name) {
    double value = metric_of_result(result, name);
    return json_real(isnan(value) ? 0 : value);
}

/* The half-width of the throughput's confidence interval, from the run's batches. */
static double half_width_of(const struct run_result *result) {
    SCOPED_TEXT(lines);
    struct rows_batches batches = {0};
    rows_series_cells(&result->batches, &lines);
    rows_batches_read(text_string(&lines), lines.length, &batches);
    CHECK(batches.count > 1);
    return rows_batches_half_width(&batches, "throughput_tps");
}

static json_t *rates_json(const struct run_result *result) {
    static const struct {
        const char *key, *metric;
    } metrics[] = {{"throughput", "throughput_tps"}, {"commits", "commits"},     {"aborts", "aborts"},
                   {"abortRate", "abort_rate"},      {"victims", "deadlocks"},   {"blocked", "blocked_mean"},
                   {"cpuBusy", "cpu_utilization"},   {"cpuUseful", "cpu_useful"}};

    json_t *rates = json_pack("{s:f, s:f, s:b}", "seconds", result->sim_seconds, "halfWidth", half_width_of(result),
                              "isBroken", result->audit == RUN_AUDIT_BROKEN);
    for (size_t i = 0; i < sizeof metrics / sizeof *metrics; i++) {
        json_object_set_new(rates, metrics[i].key, metric_json(result, metrics[i].metric));
    }
    return rates;
}

char *page_rates(const char *config, char *sets) {
    struct run_result result = {0};
    SCOPED_TEXT(problem);
    char *answer;
    if (simulate(config, sets, NULL, &result, &problem)) {
        answer = page_answer(rates_json(&result));
    } else {
        answer = refuse(&problem);
    }
    run_result_free(&result);
    return answer;
}

char *page_gap(double throughput, double half_width, double other, double other_half_width) {
    static const char *const falls[] = {[FINDING_FALL_NONE] = "none",
                                        [FINDING_FALL_DECLINE] = "decline",
                                        [FINDING_FALL_COLLAPSE] = "collapse",
                                        [FINDING_FALL_UNCLEAR] = "unclear"};
    struct finding_gap gap = finding_gap_of(throughput, half_width, other, other_half_width);
    return page_answer(
        json_pack("{s:b, s:b, s:s}", "beats", gap.beats, "mayBeat", gap.may_beat, "fall", falls[gap.fall]));
}

/* A span is seven numbers (runtime/live.ts). They are written as text, because a trace has up to millions of them. */
static void add_spans(const struct trace *trace, struct text *out) {
    text_add(out, "{\"states\":[");
    for (int what = 0; what < TRACE_WHAT_COUNT; what++) {
        text_add(out, "%s\"%s\"", what > 0 ? "," : "", trace_words[what]);
    }

    text_add(out, "],\"numbers\":[");
    for (size_t i = 0; i < trace->spans.count; i++) {
        const struct trace_span *span = &trace->spans.items[i];
        bool waits_without_row = span->what == TRACE_WAIT && span->table == NULL;
        bool has_row = span->latest_key != TRACE_NO_KEY && !waits_without_row;
        int64_t latest_key = has_row ? span->latest_key : -1;
        int64_t first_key = has_row ? span->first_key : -1;
        bool is_victim = span->reason != NULL && strcmp(span->reason, reason_texts[REASON_DEADLOCK].name) == 0;

        if (i > 0) {
            text_add_bytes(out, ",", 1);
        }
        text_add(out, "%" PRIu32 ",%d,%" PRId64 ",%" PRId64 ",%" PRId64 ",%" PRId64 ",%d", span->who.lane,
                 (int)span->what, span->from_ns - trace->from_ns, span->to_ns - trace->from_ns, latest_key, first_key,
                 is_victim);
    }
    text_add(out, "]}");
}

/* Adds the spans to `out`, or fills `problem`. If there are too many, it returns a duration whose spans fit, else 0. */
static int64_t try_trace(const char *config, char *sets, struct text *out, struct text *problem) {
    struct trace trace = {.at_ns = -1, .spans_max = LIVE_SPANS_MAX};
    struct run_result result = {0};
    int64_t fitting_ns = 0;
    if (simulate(config, sets, &trace, &result, problem) && !trace.full) {
        add_spans(&trace, out);
    } else if (trace.full) {
        fitting_ns = trace.spans.items[LIVE_SPANS_MAX * 9 / 10].to_ns - trace.from_ns;
        text_add(problem, "The run has more than %d spans of time, which is too many to draw.", LIVE_SPANS_MAX);
    }
    run_result_free(&result);
    trace_free(&trace);
    return fitting_ns;
}

/* A run with too many spans is repeated for a shorter time, because a full trace lacks the spans that are still open. */
char *page_trace(const char *config, char *sets) {
    SCOPED_TEXT(problem);
    struct text out = {0};
    SCOPED_TEXT(shorter);
    text_add(&shorter, "%s", sets);

    int64_t fitting_ns = try_trace(config, sets, &out, &problem);
    if (fitting_ns > 0) {
        text_clear(&problem);
        text_add(&shorter, "\nexperiment.duration=%" PRId64 "ns", fitting_ns);
        (void)try_trace(config, shorter.bytes, &out, &problem);
    }

    if (out.bytes == NULL) {
        return refuse(&problem);
    }
    return out.bytes;
}
