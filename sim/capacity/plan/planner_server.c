/* planner_server.c - gives the search of confirm.h its runs on a real server. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/core/base/text/encoding.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/system/workers.h"

#define RATE_MOST 1e6

enum { STATEMENT_BYTES = 60 };

struct planner_visit {
    struct planner *planner;
    const struct confirm_run *run;
    struct planner_reading reading;
    enum lab_exit end;
};

bool planner_suits_server(const struct planner *planner) {
    const struct experiment *sweep = planner->experiment;
    const struct planner_request *request = planner->request;
    if (request->vary == PLANNER_CPUS || (request->vary == PLANNER_OTHER && !planner->varies_type)) {
        fprintf(stderr, "ccsim: --on cannot vary %s. Vary a rate, a number of clients or the pool\n", planner->key);
        return false;
    }
    for (size_t i = 0; i < sweep->dimensions.count; i++) {
        const struct dimension *dimension = &sweep->dimensions.items[i];
        if (dimension->kept.count > 1 && dimension->axes.items[0] != sweep->algorithm_axis) {
            const char *key = sweep->axes.items[dimension->axes.items[0]].key;
            fprintf(stderr, "ccsim: --on confirms one point, but %s has several values. Add --set %s=VALUE\n",
                    short_key_shown(key), short_key_shown(key));
            return false;
        }
    }
    return true;
}

static void name_statement(const struct run_result *result, struct planner_reading *reading) {
    const struct blame_entry *blame = blames_next_of(&result->blames, NULL, BLAME_STATEMENT);
    reading->blocked_share = result->blocked_area_ns / result->active_area_ns;
    if (blame != NULL) {
        struct text name = {0};
        text_add(&name, "%s, `", blame->words[BLAME_PLACE]);
        encoding_add_short(blame->words[BLAME_TEXT], STATEMENT_BYTES, &name);
        text_add(&name, "`");
        planner_copy_name(reading->statement, sizeof reading->statement, name.bytes);
        text_free(&name);
    }
}

/* Runs in a worker. Each run draws other transactions. */
static void run_on_server(void *context, size_t job, struct text *out) {
    const struct planner_visit *visit = context;
    const struct planner *planner = visit->planner;
    const struct lab_server *server = planner->request->server;
    struct planner_reading reading = {.outcome.end = PROBE_REFUSED, .message = "the config does not allow this value"};
    struct point point;
    if (planner_point(planner, job, visit->run->value, &point)) {
        struct run_result result = {0};
        struct lab_remarks remarks = {0};
        point.spec.replication = planner->readings.count + 1;
        point.spec.warmup_ns = (int64_t)(visit->run->warmup_s * 1e9);
        point.spec.duration_ns = (int64_t)(visit->run->duration_s * 1e9);
        server->measure(server->context, &point.spec, &result, &remarks);
        planner_summarize(planner, &point.spec, &result, &reading.outcome);
        name_statement(&result, &reading);
        reading.outcome.end = remarks.is_lost ? PROBE_LOST : reading.outcome.end;
        planner_copy_name(reading.message, sizeof reading.message,
                          text_string(result.status == RUN_OK ? &remarks.warnings : &result.message));
        text_free(&remarks.warnings);
        run_result_free(&result);
    }
    text_add_bytes(out, (const char *)&reading, sizeof reading);
    point_free(&point);
}

static bool done(void *context, size_t job, const char *answer, size_t length) {
    struct planner_visit *visit = context;
    CHECK(job == 0 && length == sizeof visit->reading);
    memcpy(&visit->reading, answer, length);
    return true;
}

/* Called if the worker dies. There is nothing to do, because a run counts as lost until its result arrives. */
static void lost(void *context, size_t job, int wait_status) { (void)context, (void)job, (void)wait_status; }

/* Whether the run missed an objective because it had too much load or too few resources. A miss of a throughput
 * objective calls for more load or more resources. Any other miss calls for less load. */
static bool is_beyond(const struct planner *planner, const struct probe_outcome *outcome) {
    bool wants_throughput = false, lacks_throughput = false, is_overloaded = !outcome->keeps_up;
    for (size_t i = 0; i < planner->request->objective_count; i++) {
        const struct planner_objective *objective = &planner->request->objectives[i];
        bool is_throughput = objective_needs_throughput(objective);
        wants_throughput |= is_throughput;
        *(is_throughput ? &lacks_throughput : &is_overloaded) |=
            !objective_holds(objective, outcome->metrics[objective->slot]);
    }
    if (planner->request->vary == PLANNER_ARRIVAL_RATE && outcome->keeps_up && outcome->fewest_commits == 0 &&
        outcome->metrics[metric_number("commits")] > 0) {
        return false; /* a rare type did not occur, and less load would make it rarer */
    }
    if (!planner_wants_least(planner)) {
        return is_overloaded;
    }
    return lacks_throughput || (is_overloaded && !(wants_throughput && planner->request->vary != PLANNER_MPL));
}

static bool measure(void *context, struct confirm_run *run) {
    struct planner_visit *visit = context;
    struct planner *planner = visit->planner;
    const struct probe_outcome *outcome = &visit->reading.outcome;
    visit->run = run;
    visit->reading =
        (struct planner_reading){.outcome.end = PROBE_LOST, .message = "a worker crashed or could not start"};
    progress_start(&planner->progress, 1, planner->request->quiet);
    if (planner->progress.on) {
        fprintf(stderr, "ccsim: %s %s=%g for %.2g s\n", run->is_check ? "checking" : "trying",
                short_key_shown(planner->key), run->value, run->duration_s);
    }
    struct workers_order order = {
        .jobs = 1, .workers = 1, .context = visit, .run = run_on_server, .done = done, .lost = lost};
    if (workers_run(&order) == WORKERS_INTERRUPTED) {
        fputs("ccsim: interrupted before the search had an answer\n", stderr);
        visit->end = LAB_INTERRUPTED;
    } else if (outcome->end != PROBE_OK) {
        fprintf(stderr, "%s\nccsim: the plan has no answer, because the run with %s=%g failed\n",
                visit->reading.message, short_key_shown(planner->key), run->value);
        visit->end = outcome->end == PROBE_LOST ? LAB_INCOMPLETE : LAB_USAGE;
    } else if (!planner_objectives_are_defined(planner, outcome, "on a server")) {
        visit->end = LAB_USAGE;
    }
    run->took_s = progress_seconds_since(&planner->progress.began);
    run->met = planner_meets(planner, outcome);
    run->keeps_up = outcome->keeps_up;
    run->is_beyond = is_beyond(planner, outcome);
    run->backlog_per_second = outcome->metrics[metric_number("backlog_growth_tps")];
    run->throughput = outcome->metrics[metric_number("throughput_tps")];
    vector_push(&planner->readings, visit->reading);
    return visit->end == LAB_DONE;
}

/* The default range of a rate depends on the length of the simulated runs, so the search on the server gets a wider
 * range. */
enum lab_exit planner_confirm(struct planner *planner) {
    const struct planner_request *request = planner->request;
    const struct answer *best = planner_best(planner);
    struct planner_visit visit = {.planner = planner};
    bool is_whole = planner_is_whole(planner);
    planner->confirm =
        (struct confirm){.goal = planner->goal,
                         .is_whole = is_whole,
                         .least = is_whole || request->from_text != NULL ? planner->least : fmin(planner->least, 1),
                         .most = is_whole || request->to_text != NULL ? planner->most : fmax(planner->most, RATE_MOST),
                         .budget_s = request->budget_s,
                         .predicted = best != NULL ? best->value : 0,
                         .context = &visit,
                         .measure = measure};
    confirm_search(&planner->confirm);
    planner->confirm.context = NULL;
    planner->took_s = progress_seconds_since(&request->began);
    return visit.end;
}
