/* page_live.c - simulates one run for the animation: its counts as in `ccsim run`, or its spans as in `ccsim trace`. */
#include <inttypes.h>
#include <string.h>

#include "page/wasm/page.h"
#include "sim/core/base/assertion.h"
#include "sim/core/exec/measure/trace.h"
#include "sim/core/exec/run.h"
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

/* Adds the mean of a number whose integral over the run is `area_ns`. */
static void add_mean(const struct run_result *result, const char *key, double area_ns, struct text *out) {
    text_add(out, ",\"%s\":%.17g", key, area_ns / 1e9 / result->sim_seconds);
}

static void add_rates(const struct run_result *result, struct text *out) {
    uint64_t failures = result->rollbacks;
    for (int reason = 0; reason < REASON_COUNT; reason++) {
        failures += result->aborts_by_reason[reason];
    }
    text_add(out, "{\"seconds\":%.17g", result->sim_seconds);
    text_add(out, ",\"commits\":%" PRIu64, result->commits);
    text_add(out, ",\"failures\":%" PRIu64, failures);
    text_add(out, ",\"victims\":%" PRIu64, result->aborts_by_reason[REASON_DEADLOCK]);

    add_mean(result, "active", result->active_area_ns, out);
    add_mean(result, "blocked", result->blocked_area_ns, out);
    add_mean(result, "busyCpus", result->cpu_busy_ns, out);
    add_mean(result, "usefulCpus", result->cpu_useful_ns, out);

    text_add(out, ",\"isBroken\":%s}", result->audit == RUN_AUDIT_BROKEN ? "true" : "false");
}

char *page_rates(const char *config, char *sets) {
    struct run_result result = {0};
    struct text out = {0};
    SCOPED_TEXT(problem);
    if (simulate(config, sets, NULL, &result, &problem)) {
        add_rates(&result, &out);
    }
    run_result_free(&result);

    if (out.bytes == NULL) {
        return refuse(&problem);
    }
    return out.bytes;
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
