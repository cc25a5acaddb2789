/* planner_probe.c - computes the planner's runs in parallel batches. */
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/wait.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/encoding.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/pilot.h"
#include "sim/system/workers.h"
#include "workloads/workload.h"

enum { MESSAGES_MAX = 20, PILE_MIN = 20, ROUGH_ARRIVALS = 10000, ROUGH_SECONDS = 2, ROUGH_THINK_TIMES = 5 };

const char *const planner_keys[PLANNER_OTHER] = {"system.arrival_rate", "system.terminals", "system.mpl",
                                                 "system.cpus"};

void plan_put(enum planner_variable vary, double value, struct run_spec *spec) {
    struct system_settings *system = &spec->system;
    switch (vary) {
    case PLANNER_ARRIVAL_RATE:
        system->arrival_rate.count = 1;
        system->arrival_rate.period[0].per_second = value;
        return;
    case PLANNER_TERMINALS: system->terminals = (int64_t)value; return;
    case PLANNER_MPL: system->mpl = (int64_t)value; return;
    case PLANNER_CPUS: system->cpus = (int64_t)value; return;
    case PLANNER_OTHER: break;
    }
    CHECK_MSG(false, "no such variable");
}

static double number_or_none(int64_t value) { return value == OPTION_UNLIMITED ? 0 : (double)value; }

double plan_value_of(enum planner_variable vary, const struct run_spec *spec) {
    const struct system_settings *system = &spec->system;
    switch (vary) {
    case PLANNER_ARRIVAL_RATE: return system->arrival_rate.count == 1 ? system->arrival_rate.period[0].per_second : 0;
    case PLANNER_TERMINALS: return number_or_none(system->terminals);
    case PLANNER_MPL: return number_or_none(system->mpl);
    case PLANNER_CPUS: return number_or_none(system->cpus);
    case PLANNER_OTHER: break;
    }
    return 0;
}

static bool is_plain(const struct probe *probe) { return probe->raised == 0 && !probe->is_long; }

const struct probe *plan_find(const struct plan *plan, size_t point, uint64_t replication, double value) {
    for (size_t i = plan->probes.count; i-- > 0;) {
        const struct probe *probe = &plan->probes.items[i];
        if (probe->point == point && probe->replication == replication && probe->value == value && is_plain(probe)) {
            return probe;
        }
    }
    return NULL;
}

void plan_ask(struct plan *plan, size_t point, uint64_t replication, double value) {
    if (plan_find(plan, point, replication, value) == NULL) {
        struct probe probe = {.point = point, .replication = replication, .value = value};
        vector_push(&plan->probes, probe);
    }
}

void plan_ask_all(struct plan *plan, size_t point, double value) {
    for (uint64_t r = 1; r <= (uint64_t)plan->facts->replications; r++) {
        plan_ask(plan, point, r, value);
    }
}

bool plan_is_tried(const struct plan *plan, size_t point, const struct probe *probe) {
    bool all = probe->point == point && probe->replication == 1 && is_plain(probe);
    for (uint64_t r = 2; all && r <= (uint64_t)plan->facts->replications; r++) {
        all = plan_find(plan, point, r, probe->value) != NULL;
    }
    return all;
}

/* --- in a worker --- */

static double rate_of(const struct run_spec *spec) {
    return plan_value_of(PLANNER_ARRIVAL_RATE, spec) + demand_of(spec).own_per_second;
}

/* Returns the multiple of a response time limit beyond which the objective is almost certainly missed. With
 * exponential response times, 2 in 10^9 exceed 20 times the mean, and 1 in 10^10 exceeds 5 times the 99th
 * percentile. */
static double hopeless_factor(const char *metric) {
    bool is_tail = strcmp(metric, "response_p99_ms") == 0 || strcmp(metric, "response_max_ms") == 0;
    return is_tail ? 5 : 20;
}

static bool limits_response(const struct objective *objective) {
    return objective->below && strncmp(metric_at(objective->of.metric)->name, "response_", 9) == 0;
}

/* Whether all arrivals are of this type. Otherwise its objective says nothing about the backlog. */
static bool is_only_rate(const struct run_spec *spec, const char *type) {
    const struct workload_types *types = &spec->workload->types;
    bool found = false;
    for (size_t t = 0; types->load != NULL && t < types->count(spec->workload_options); t++) {
        found |= strcmp(types->name(spec->workload_options, t), type) == 0 &&
                 types->load(spec->workload_options, t).per_second == rate_of(spec);
    }
    return found;
}

/* Returns the number of live transactions at which an open system is stopped as overloaded. By Little's law, it is
 * the arrival rate times the longest plausible response time (at most 10 s), plus a reserve. */
static uint64_t live_max(const struct plan *plan, const struct run_spec *spec) {
    double response_max_ms = 10e3;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        if (limits_response(objective) && (objective->of.type[0] == '\0' || is_only_rate(spec, objective->of.type))) {
            response_max_ms =
                fmin(response_max_ms, hopeless_factor(metric_at(objective->of.metric)->name) * objective->limit);
        }
    }
    double rate = rate_of(spec);
    return (uint64_t)fmin(200 + (double)demand_of(spec).clients + rate * response_max_ms / 1e3, 1e6);
}

bool plan_allows_giving_up(const struct plan *plan) {
    return objectives_allow_giving_up(plan->request->objectives, plan->request->objective_count);
}

static double ended_of(const struct run_result *result) {
    return (double)(result->commits + result->rollbacks + result->gave_up);
}

static bool gives_up(const struct plan *plan, const struct run_result *result) {
    return (double)result->gave_up > OBJECTIVE_GIVE_UP_MAX * ended_of(result) && !plan_allows_giving_up(plan);
}

/* Checks the implicit objectives. At most 1% of the transactions may give up, unless an objective names gave_up.
 * Neither the backlog nor a watched value with a limit may keep growing. */
static bool keeps_up(const struct plan *plan, const struct run_spec *spec, const struct run_result *result) {
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        if (objective_watch_grows(&plan->request->objectives[i], result)) {
            return false;
        }
    }
    return !gives_up(plan, result) && !objective_backlog_grows(spec, result, rate_of(spec) * result->sim_seconds);
}

static bool has_objective(const struct plan *plan, const char *type) {
    bool found = false;
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        found |= strcasecmp(plan->request->objectives[i].of.type, type) == 0;
    }
    return found;
}

/* A frequent type hides a rare one in the totals. So a type with its own load or objective is also judged alone. Only
 * the expected number of its arrivals is known, so its backlog gets a wider allowance. */
static void judge_types(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                        struct probe_outcome *outcome) {
    const struct workload_types *types = &spec->workload->types;
    outcome->rollback_share = (double)result->rollbacks / fmax(1, ended_of(result));
    for (size_t t = 0; t < result->type_count; t++) {
        const struct run_result *own = &result->types[t];
        struct type_load load = types->load != NULL ? types->load(spec->workload_options, t) : (struct type_load){0};
        bool is_named = has_objective(plan, types->name(spec->workload_options, t));
        if (load.is_own || is_named) {
            double arrivals = load.per_second * result->sim_seconds;
            outcome->keeps_up &= !gives_up(plan, own) && ended_of(own) >= .99 * arrivals - 4 * sqrt(arrivals) - 10;
            outcome->rollback_share = fmax(outcome->rollback_share, (double)own->rollbacks / fmax(1, ended_of(own)));
        }
    }
}

void plan_add_selection(const struct plan *plan, size_t point, struct text *out) {
    SCOPED_TEXT(all);
    SCOPED_TEXT(varied);
    experiment_select(plan->experiment, point, &all);
    text_add(&varied, " --only '%s=", plan->key);
    if (strstr(text_string(&all), varied.bytes) == NULL) {
        text_clear(&varied);
        text_add(&varied, " --only %s=", plan->key);
    }
    const char *bytes = text_string(&all), *own = strstr(bytes, text_string(&varied));
    const char *behind = own != NULL ? strstr(own + 1, " --only ") : NULL;
    text_add(out, "%.*s%s", (int)(own != NULL ? own - bytes : (ptrdiff_t)all.length), bytes,
             behind != NULL ? behind : "");
}

static const char *raised_by(const struct plan *plan, const struct probe *probe) {
    return probe->raised > 0 ? plan->effects.items[probe->raised - 1].name : NULL;
}

static void add_replay(const struct plan *plan, const struct probe *probe, struct text *out) {
    SCOPED_TEXT(set);
    text_add(&set, "%s=", plan->key);
    plan_add_setting(plan, probe->point, probe->value, &set);
    text_add(out, "%s --set ", plan->request->command);
    text_add_shell_word(out, set.bytes);
    plan_add_selection(plan, probe->point, out);
    text_add(out, " --only replication=%" PRIu64, probe->replication);
    if (plan->facts->ignores_longer_above) {
        text_add(out, " --longer-above 0");
    }
    if (plan->facts->has_remote_clients) {
        text_add(out, " --remote-clients yes");
    }
    if (probe->is_long) {
        text_add(out, " --duration %.9gs", PLAN_LONG_FACTOR * (double)plan->facts->duration_ns / 1e9);
    }
    if (plan->facts->price_error > 0 && plan->request->server == NULL) {
        text_add(out, " # and divide all costs by %g", 1 - plan->facts->price_error);
    }
    if (probe->raised > 0) {
        text_add(out, " # and add 10%% to %s", plan->effects.items[probe->raised - 1].name);
    }
}

void plan_copy_name(char *buffer, size_t size, const char *name) {
    size_t length = encoding_prefix_length(name, strlen(name), size - sizeof "...");
    snprintf(buffer, size, "%.*s%s", (int)length, name, name[length] != '\0' ? "..." : "");
}

static void name_hot_row(const struct blames *blames, struct probe_outcome *outcome) {
    const struct blame_entry *row = blames_next_of(blames, NULL, BLAME_ROW);
    if (row != NULL) {
        plan_copy_name(outcome->hot_row, sizeof outcome->hot_row, row->words[BLAME_CAUSE]);
        outcome->hot_row_ns = row->wait_ns;
    }
}

static struct slow_type find_slow_type(const struct plan *plan, const struct run_spec *spec,
                                       const struct run_result *result) {
    struct slow_type slow = {0};
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        const struct metric *metric = metric_at(objective->of.metric);
        for (size_t t = 0; t < result->type_count && limits_response(objective) && objective->of.type[0] == '\0'; t++) {
            double value = metric->get(&result->types[t], metric->argument);
            if (!isnan(value) && objective_margin(objective, value) < slow.margin) {
                slow = (struct slow_type){.objective = i, .value = value, .margin = objective_margin(objective, value)};
                plan_copy_name(slow.name, sizeof slow.name, spec->workload->types.name(spec->workload_options, t));
            }
        }
    }
    return slow;
}

static void describe_mix(const struct run_spec *spec, const struct run_result *result, struct probe_outcome *outcome) {
    SCOPED_TEXT(mix);
    for (size_t t = 0; t < result->type_count; t++) {
        uint64_t commits = result->types[t].commits;
        if (commits > 0 && commits < result->commits) {
            text_add(&mix, "%s%s %.0f%%", mix.length > 0 ? ", " : "",
                     spec->workload->types.name(spec->workload_options, t),
                     100 * (double)commits / (double)result->commits);
        }
    }
    plan_copy_name(outcome->mix, sizeof outcome->mix, text_string(&mix));
}

static enum probe_end end_of(const struct run_result *result) {
    if (result->status == RUN_OK) {
        return PROBE_OK;
    }
    return result->status == RUN_TOO_MANY_LIVE ? PROBE_SATURATED : PROBE_REFUSED;
}

void plan_summarize(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                    struct probe_outcome *outcome) {
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    CHECK(count <= PLAN_METRICS_MAX);

    outcome->end = end_of(result);
    if (outcome->end == PROBE_OK) {
        outcome->fails_audit = result->audit == RUN_AUDIT_BROKEN;
        outcome->broken = (outcome->fails_audit && result->audit_promised) || result->promise_broken;
    }
    outcome->differences = result->differences;
    outcome->keeps_up = keeps_up(plan, spec, result);
    judge_types(plan, spec, result, outcome);

    for (size_t i = 0; i < count; i++) {
        outcome->metrics[i] = metrics[i].get(result, metrics[i].argument);
    }
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        outcome->metrics[objective->slot] = metric_name_value(&objective->of, spec, result);
    }

    if (result->hotspots != NULL) {
        outcome->hotspots = *result->hotspots;
    }
    describe_mix(spec, result, outcome);
    outcome->slow_type = find_slow_type(plan, spec, result);
    outcome->piles_up =
        demand_of(spec).is_open && result->live_change >= PILE_MIN && result->live_change > result->live_before;
}

/* The metrics cover only commits. If an objective fails once the overdue transactions count too, that value applies. */
static void count_overdue(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                          struct probe_outcome *outcome) {
    for (size_t i = 0; i < plan->request->objective_count; i++) {
        const struct objective *objective = &plan->request->objectives[i];
        const struct run_result *own = metric_name_result(&objective->of, spec, result);
        double *metric = &outcome->metrics[objective->slot];
        struct latency_limit limit;
        if (!objective_holds(objective, *metric) || !objective_limits_latency(objective, &limit)) {
            continue;
        }

        struct latency_sample sample = {0};
        latency_add_run(&sample, limit, own);
        double value_ms = latency_judge(&sample, limit).value_ms;
        if (sample.overdue > 0 && !objective_holds(objective, value_ms)) {
            *metric = value_ms;
        }
        latency_free(&sample);
    }
}

/* Shortens the simulated runs. A real server will check the answer, so a rough answer is enough. */
static void shorten(struct run_spec *spec) {
    double enough_ns = 1e9 * ROUGH_ARRIVALS / fmax(rate_of(spec), 1);
    double settled_ns = 0;
    if (demand_of(spec).clients > 0) {
        enough_ns = 1e9 * ROUGH_SECONDS;
        /* Simulated clients start together, and need a few think times to spread out. */
        settled_ns = ROUGH_THINK_TIMES * (double)spec->system.think_time.mean_ns;
    }

    spec->duration_ns = (int64_t)fmax(fmin((double)spec->duration_ns, enough_ns), settled_ns);
    spec->warmup_ns = (int64_t)fmax(fmin((double)spec->warmup_ns, enough_ns / 4), settled_ns);
}

/* Runs a probe. The reply is a struct probe_outcome, followed by a message if the run was stopped or broke a
 * promise. */
static void simulate(void *context, size_t job, struct text *out) {
    const struct plan *plan = context;
    const struct probe *probe = &plan->probes.items[plan->first_new + job];
    SCOPED_TEXT(replay);
    struct point point;
    struct probe_outcome outcome = {.end = PROBE_INVALID};
    if (!plan_point(plan, probe->point, probe->value, &point)) {
        text_add_bytes(out, (const char *)&outcome, sizeof outcome);
        point_free(&point);
        return;
    }

    add_replay(plan, probe, &replay);
    if (plan->request->server != NULL) {
        shorten(&point.spec);
    } else {
        plan_raise_costs(plan, raised_by(plan, probe), &point);
    }
    if (probe->is_long) {
        point.spec.duration_ns *= PLAN_LONG_FACTOR;
    }
    point.spec.replication = probe->replication;
    point.spec.replay = text_string(&replay);
    point.spec.asks_hotspots = true;
    point.spec.live_max = !demand_of(&point.spec).is_open ? 0 : live_max(plan, &point.spec);
    point.spec.warmup_ns = pilot_warmup_ns(&point.spec);

    struct run_result result;
    preload_simulate(&point.spec, &result);
    plan_summarize(plan, &point.spec, &result, &outcome);
    count_overdue(plan, &point.spec, &result, &outcome);
    name_hot_row(&result.blames, &outcome);
    if (probe->raised > 0 && outcome.end == PROBE_REFUSED) {
        outcome.end = PROBE_SATURATED; /* only the test of sensitivity raised this cost, so the answer stays valid */
    }
    text_add_bytes(out, (const char *)&outcome, sizeof outcome);
    if (outcome.end == PROBE_REFUSED) {
        text_add(out, "%s", text_string(&result.message));
    } else if (outcome.broken) {
        text_add(out, "%s", text_string(result.promise_broken ? &result.witness : &result.audit_message));
    }

    run_result_free(&result);
    point_free(&point);
}

/* --- in the parent process --- */

static void print_with_replay(struct plan *plan, const struct probe *probe, const char *sentence, size_t length) {
    if (++plan->messages > MESSAGES_MAX) {
        return;
    }
    SCOPED_TEXT(replay);
    add_replay(plan, probe, &replay);
    progress_clear(&plan->progress);
    fprintf(stderr, "ccsim: %.*s\n  replay: %s\n", (int)length, sentence, text_string(&replay));
}

static bool done(void *context, size_t job, const char *answer, size_t length) {
    struct plan *plan = context;
    struct probe *probe = &plan->probes.items[plan->first_new + job];
    CHECK(length >= sizeof probe->outcome);
    memcpy(&probe->outcome, answer, sizeof probe->outcome);
    plan->broken = plan->broken || probe->outcome.broken;
    plan->refused = plan->refused || probe->outcome.end == PROBE_REFUSED;
    if (length > sizeof probe->outcome) {
        print_with_replay(plan, probe, answer + sizeof probe->outcome, length - sizeof probe->outcome);
    }
    plan->settled++;
    return plan->request->server == NULL || progress_seconds_since(&plan->simulation_began) < PLAN_SIMULATION_S;
}

static void lost(void *context, size_t job, int wait_status) {
    struct plan *plan = context;
    struct probe *probe = &plan->probes.items[plan->first_new + job];
    (void)wait_status;
    static const char sentence[] = "a worker crashed; the other runs go on";
    probe->outcome.end = PROBE_LOST;
    plan->lost = true;
    print_with_replay(plan, probe, sentence, sizeof sentence - 1);
    plan->settled++;
}

static void tick(void *context) {
    struct plan *plan = context;
    progress_show(&plan->progress, plan->settled);
}

enum exit_code plan_compute(struct plan *plan) {
    int workers = plan->request->workers > 0 ? plan->request->workers : workers_default();
    struct workers_order order = {.jobs = plan->probes.count - plan->first_new,
                                  .workers = workers,
                                  .context = plan,
                                  .run = simulate,
                                  .done = done,
                                  .lost = lost,
                                  .tick = tick};
    if (order.jobs == 0) {
        return EXIT_CODE_DONE;
    }
    plan->settled = 0;
    progress_start(&plan->progress, order.jobs, plan->request->quiet);
    enum workers_end end = workers_run(&order);
    int failure = errno;
    progress_clear(&plan->progress);
    plan->first_new = plan->probes.count;
    switch (end) {
    case WORKERS_DONE: return EXIT_CODE_DONE;
    case WORKERS_INTERRUPTED: break;
    case WORKERS_STOPPED:
        text_add(&plan->no_prediction, "the simulation took more than %d s", PLAN_SIMULATION_S);
        return EXIT_CODE_INCOMPLETE;
    case WORKERS_NO_PROCESS:
        fprintf(stderr, "ccsim: cannot start a worker process: %s\n", strerror(failure));
        return EXIT_CODE_INCOMPLETE;
    }
    fprintf(
        stderr,
        "ccsim: interrupted before the search had an answer. A lower --to or a shorter --duration makes it faster\n");
    return EXIT_CODE_INTERRUPTED;
}
