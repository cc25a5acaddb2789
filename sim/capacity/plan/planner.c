/* planner.c - sets the bounds of a capacity search, runs the search and prints the answer. */
#include "sim/capacity/plan/planner.h"

#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/terminal.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/run/verdict.h"
#include "sim/experiments/stats/statistics.h"

enum {
    TERMINALS_TO = 128,
    CPUS_TO = 64,
    RANGE_MOVED = 8,       /* ratio of the bounds if a given bound lies beyond the default of the other */
    COMMITS_MAX = 2000000, /* commits per run at the default highest rate */
    COMMITS_MIN = 100      /* measured commits at the default lowest rate */
};

/* --- what is searched --- */

/* Returns the default upper bound for an integer key: twice the config's value, but at least CPUS_TO or
 * TERMINALS_TO. */
static double default_whole_max(const struct plan *plan, const struct run_spec *spec, double terminals) {
    enum planner_variable vary = plan->request->vary;
    double current = plan_value_of(vary, spec);
    double usual = vary == PLANNER_CPUS ? (double)CPUS_TO : (double)TERMINALS_TO;
    if (vary == PLANNER_MPL && terminals > 0) {
        /* Enough connections for all clients at once. */
        return fmin(terminals * (double)spec->system.connections, SYSTEM_TERMINALS_MAX);
    }
    return fmin(fmax(usual, 2 * current), SYSTEM_TERMINALS_MAX);
}

static void choose_sweep_values(struct plan *plan) {
    double below = plan_is_whole(plan) || plan->max < 2 * plan->min ? plan->max : .9 * plan->max;
    for (double summary = plan->min; summary < below && plan->sweep_count < PLAN_SWEEP_MAX - 1; summary *= 2) {
        plan->sweep_values[plan->sweep_count++] = summary;
    }
    plan->sweep_values[plan->sweep_count++] = plan->max;
}

void plan_set_range(struct plan *plan, double min, double max, double from, double to) {
    plan->min = from > 0 ? from : min;
    plan->max = to > 0 ? to : max;
    if (plan->min > plan->max && to == 0) {
        plan->max = fmax(plan->min, fmin(RANGE_MOVED * plan->min, SYSTEM_TERMINALS_MAX));
    } else if (plan->min > plan->max && from == 0) {
        plan->min = plan_is_whole(plan) ? ceil(to / RANGE_MOVED) : to / RANGE_MOVED;
    }
}

static enum plan_goal choose_goal(const struct planner_request *request) {
    bool needs_throughput = false;
    for (size_t i = 0; i < request->objective_count; i++) {
        needs_throughput = needs_throughput || objective_needs_throughput(&request->objectives[i]);
    }
    switch (request->vary) {
    case PLANNER_CPUS: return GOAL_MIN;
    case PLANNER_TERMINALS: return needs_throughput ? GOAL_MIN : GOAL_MAX;
    case PLANNER_MPL: return needs_throughput ? GOAL_MIN : GOAL_BEST;
    case PLANNER_OTHER:
        return needs_throughput && strncasecmp(request->key, "clients.", strlen("clients.")) == 0 ? GOAL_MIN : GOAL_MAX;
    default: return GOAL_MAX;
    }
}

/* For PLANNER_OTHER, only the search shows whether high or low values miss the objectives. If both or neither do, a
 * whole number is treated as a resource to minimize, and any other key as a cost to maximize. */
static void learn_goal(struct plan *plan) {
    int64_t lower_edges = 0, upper_edges = 0;
    for (size_t i = 0; i < plan->searches.count; i++) {
        const struct edge_search *search = &plan->searches.items[i];
        lower_edges += search->found && edge_search_edge(search, false).outside > 0;
        upper_edges += search->found && edge_search_edge(search, true).outside > 0;
    }
    bool min = lower_edges != upper_edges ? lower_edges > upper_edges : plan_is_whole(plan);
    plan->goal = min ? GOAL_MIN : GOAL_MAX;
    plan->nothing_beyond = min && plan_is_whole(plan) && plan->min == 1;
}

/* `terminals` is the number that all points share. It is 0 if they differ or the system is open. */
static void set_bounds(struct plan *plan, const struct run_spec *spec, double terminals) {
    const struct planner_request *request = plan->request;
    if (plan_is_whole(plan)) {
        plan_set_range(plan, 1, default_whole_max(plan, spec, terminals), request->from, request->to);
        plan->start = plan->min;
        plan->nothing_beyond = plan_wants_min(plan) ? plan->min == 1
                                                    : request->vary == PLANNER_MPL &&
                                                          plan->max == terminals * (double)spec->system.connections;
    } else {
        plan_set_rates(plan, plan_value_of(PLANNER_ARRIVAL_RATE, spec), request->from, request->to);
    }
}

void plan_set_rates(struct plan *plan, double current, double from, double to) {
    bool is_auto = plan->facts->warmup_ns == OPTION_AUTO; /* assume a warm-up as long as the duration */
    double window_s = (double)plan->facts->duration_ns / 1e9,
           whole_s = window_s + (is_auto ? window_s : (double)plan->facts->warmup_ns / 1e9);
    double max = statistics_round(COMMITS_MAX / whole_s, 2);
    if (plan->facts->plan_rate_max > 0) {
        max = (double)plan->facts->plan_rate_max;
    }

    plan_set_range(plan, statistics_round(COMMITS_MIN / window_s, 2), max, from, to);
    plan->start = fmin(fmax(current > 0 ? current : plan->min, plan->min), plan->max);
}

static bool bounds_are_sound(const struct plan *plan) {
    const char *key = short_key_shown(plan->key);
    if (plan->min > plan->max) {
        fprintf(stderr, "ccsim: %s: the range from %g to %g is empty. Change --from or --to\n", key, plan->min,
                plan->max);
        return false;
    }
    return true;
}

/* --- the experiment, with the key set to a value --- */

/* Returns the key that the varied key replaces, or NULL. A system has either clients or arrivals. */
static const char *replaced_key(const struct plan *plan) {
    enum planner_variable vary = plan->request->vary;
    return vary == PLANNER_TERMINALS      ? planner_keys[PLANNER_ARRIVAL_RATE]
           : vary == PLANNER_ARRIVAL_RATE ? planner_keys[PLANNER_TERMINALS]
                                          : NULL;
}

static bool sets_agree(const struct plan *plan) {
    const struct experiment_request *request = plan->request->experiment;
    for (size_t i = 0; i < request->set_count; i++) {
        if (short_key_names(request->sets[i], replaced_key(plan))) {
            const struct experiment_flag *flag = experiment_flag_of(request, request->sets[i]);
            bool varies_rate = plan->request->vary == PLANNER_ARRIVAL_RATE;
            fprintf(stderr,
                    "ccsim: %s: plan varies the %s, and a system has either a number of clients or an arrival rate. "
                    "Remove the flag, or use %s\n",
                    flag != NULL ? flag->typed : request->sets[i], varies_rate ? "rate" : "clients",
                    varies_rate ? "--pool or --vary clients" : "--vary pool");
            return false;
        }
    }
    return true;
}

/* Prints the mistakes. The planner made the setting `set` from --vary, so the messages name --vary instead of --set. */
static void print_mistakes(const struct plan *plan, const char *set, const char *lines) {
    SCOPED_TEXT(own);
    text_add(&own, "--set %s:", set != NULL ? set : "");
    for (const char *at; set != NULL && (at = strstr(lines, own.bytes)) != NULL; lines = at + own.length) {
        fprintf(stderr, "%.*s--vary %s:", (int)(at - lines), lines, plan->key);
    }
    fputs(lines, stderr);
}

/* Loads the configs. `set` is NULL or a KEY=VALUE of the varied key, which then replaces any --only of that key.
 * The mistakes are printed if `errors` is NULL. */
static struct experiment *load(const struct plan *plan, const char *set, struct text *errors) {
    struct experiment_request request = *plan->request->experiment;
    VECTOR(const char *) sets = {0}, onlys = {0};
    for (size_t i = 0; i < request.set_count + (set != NULL); i++) {
        vector_push(&sets, i < request.set_count ? request.sets[i] : set);
    }
    for (size_t i = 0; i < request.only_count; i++) {
        const char *only = request.onlys[i];
        if (set == NULL || !(short_key_names(only, plan->key) || short_key_names(only, replaced_key(plan)))) {
            vector_push(&onlys, only);
        }
    }
    request.varied = plan->key;
    request.sets = sets.items;
    request.set_count = sets.count;
    request.onlys = onlys.items;
    request.only_count = onlys.count;
    request.is_live = plan->is_live;
    request.has_server = plan->request->experiment->is_live;
    SCOPED_TEXT(printed);
    struct experiment *experiment = experiment_load(&request, errors != NULL ? errors : &printed);
    print_mistakes(plan, set, text_string(&printed));
    vector_free(&sets);
    vector_free(&onlys);
    return experiment;
}

/* Returns false with a message if no point has a CPU cost that every transaction pays. */
static bool has_cpu_time(const struct experiment *experiment) {
    bool any = false;
    for (size_t i = 0; i < experiment_facts(experiment)->points && i <= PLAN_POINTS_MAX && !any; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        const struct cost_settings *cost = &point.spec.cost;
        any = cost->cpu_access.takes_time || cost->cpu_statement.takes_time || cost->cpu_write.takes_time ||
              cost->cpu_lock.takes_time || cost->cpu_validate.takes_time || cost->cpu_message.takes_time;
        point_free(&point);
    }
    if (!any) {
        fputs("ccsim: cannot say how many CPUs are needed, because the config has no CPU time for statements or rows. "
              "A latency does not show how much of it is CPU time. Calibrate with --cpus, or move the server's CPU "
              "time for one statement from the statements' costs to cost.cpu_statement\n",
              stderr);
    }
    return any;
}

/* Returns the config's value of the varied key, or 0 if it is unset or differs between points. */
static double current_value(const struct experiment *experiment, enum planner_variable vary) {
    double current = 0;
    for (size_t i = 0; i < experiment_facts(experiment)->points && i < PLAN_POINTS_MAX; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        double value = plan_value_of(vary, &point.spec);
        point_free(&point);
        if (i > 0 && value != current) {
            return 0;
        }
        current = value;
    }
    return current;
}

/* Sets the answer's place and label. */
static void name_answer(const struct plan *plan, struct answer *answer) {
    static const char only[] = " --only ", algorithm[] = "algorithm=";
    SCOPED_TEXT(selection);
    plan_add_selection(plan, answer->point, &selection);
    const char *rest = text_string(&selection);
    while (*rest != '\0') {
        CHECK(strncmp(rest, only, sizeof only - 1) == 0);
        rest += sizeof only - 1;
        rest += strncmp(rest, algorithm, sizeof algorithm - 1) == 0 ? sizeof algorithm - 1 : 0;
        const char *next = strstr(rest, only);
        size_t length = next != NULL ? (size_t)(next - rest) : strlen(rest);
        const char *blank = answer->place.length > 0 ? " " : "";
        text_add(&answer->place, "%s%.*s", blank, (int)length, rest);

        SCOPED_TEXT(key);
        text_add_bytes(&key, rest, strcspn(rest, "= "));
        text_add(&answer->label, "%s%s%.*s", blank, short_key_shown(text_string(&key)), (int)(length - key.length),
                 rest + key.length);
        rest += length;
    }
}

/* Compares two values as they are printed. The search passes its first value to the config as text, which rounds a
 * rate such as 100/min. */
static bool is_printed_alike(double a, double b) {
    char first[32], second[32];
    return strcmp(text_number(first, a), text_number(second, b)) == 0;
}

/* Creates an answer for each point. Returns false with a message if a point overrides the varied key. */
static bool open_answers(struct plan *plan) {
    for (size_t i = 0; i < plan->facts->points; i++) {
        struct point point;
        experiment_point(plan->experiment, i, &point);
        bool varies = plan->request->vary == PLANNER_OTHER ||
                      is_printed_alike(plan_value_of(plan->request->vary, &point.spec), plan->start);
        struct answer answer = {.point = i, .algorithm = mem_string(point.algorithm), .current = plan->current};
        name_answer(plan, &answer);
        point_free(&point);
        vector_push(&plan->answers, answer);
        if (!varies) {
            fprintf(stderr, "ccsim: %s has a value of its own at %s: it cannot be varied there\n", plan->key,
                    text_string(&answer.place));
            return false;
        }
    }
    return true;
}

/* --- the search --- */

static bool objectives_are_defined(const struct plan *plan) {
    bool all = true;
    for (size_t i = 0; i < plan->probes.count && all; i++) {
        all = plan_objectives_are_defined(plan, &plan->probes.items[i].outcome, "here");
    }
    return all;
}

/* Computes the requested probes. Goes on until every pool has its size, and every value meets the objectives. */
static enum exit_code settle_values(struct plan *plan) {
    enum exit_code end = plan_compute(plan);
    bool more = true;
    for (int round = 0; more && end == EXIT_CODE_DONE; round++) {
        more = false;
        for (size_t i = 0; i < plan->answers.count; i++) {
            struct answer *answer = &plan->answers.items[i];
            more |= answer->found &&
                    ((plan->goal == GOAL_BEST && plan_size_pool(plan, answer)) || plan_back_off(plan, answer, round));
        }
        end = plan_compute(plan);
    }
    return end;
}

/* With a server, the simulation gives only the first rate to try. */
static enum exit_code settle_lasting_values(struct plan *plan) {
    enum exit_code end = settle_values(plan);
    if (plan->request->server != NULL || !plan_is_rate(plan) || plan->goal != GOAL_MAX) {
        return end;
    }

    for (size_t i = 0; i < plan->answers.count && end == EXIT_CODE_DONE; i++) {
        end = plan_avoid_collapse(plan, &plan->answers.items[i]);
    }
    if (end != EXIT_CODE_DONE) {
        return end;
    }
    return settle_values(plan);
}

/* Runs further values for the figures. The search itself tries few rates that are far from the answer. */
static enum exit_code fill_curves(struct plan *plan) {
    for (size_t i = 0; i < plan->answers.count; i++) {
        const struct answer *answer = &plan->answers.items[i];
        struct plan_curve curve = plan_curve_of(plan, answer);
        for (size_t k = 0; k < curve.count; k++) {
            plan_ask_all(plan, answer->point, curve.values[k]);
        }
    }
    return plan_compute(plan);
}

static enum exit_code search_replications(struct plan *plan, uint64_t first, uint64_t last) {
    edge_searches_open(plan, first, last);
    while (edge_searches_ask(plan)) {
        enum exit_code end = plan_compute(plan);
        if (end != EXIT_CODE_DONE || !objectives_are_defined(plan)) {
            return end != EXIT_CODE_DONE ? end : EXIT_CODE_USAGE;
        }
        edge_searches_advance(plan);
    }
    return EXIT_CODE_DONE;
}

static enum exit_code simulate(struct plan *plan) {
    enum exit_code end = search_replications(plan, 1, 1);
    if (end == EXIT_CODE_DONE) {
        end = search_replications(plan, 2, (uint64_t)plan->facts->replications);
    }
    if (end != EXIT_CODE_DONE) {
        return end;
    }
    if (plan->request->vary == PLANNER_OTHER && !plan->varies_type) {
        learn_goal(plan);
    }
    for (size_t i = 0; i < plan->answers.count; i++) {
        plan_estimate(plan, &plan->answers.items[i]);
    }

    end = settle_lasting_values(plan);
    for (size_t i = 0; i < plan->answers.count && end == EXIT_CODE_DONE; i++) {
        plan_measure(plan, &plan->answers.items[i]);
    }
    const struct answer *best = end == EXIT_CODE_DONE ? plan_best(plan) : NULL;
    if (best != NULL && plan->request->server == NULL) {
        end = plan_measure_effects(plan, best);
    }
    if (end == EXIT_CODE_DONE && plan->request->folder != NULL) {
        end = fill_curves(plan);
    }

    for (size_t i = 0; i < plan->answers.count && end == EXIT_CODE_DONE; i++) {
        plan_find_failures(plan, &plan->answers.items[i]);
    }
    return end;
}

static enum exit_code exit_code(const struct plan *plan) {
    if (plan->broken) {
        return EXIT_CODE_BROKEN;
    }
    if (plan->refused) {
        return EXIT_CODE_USAGE;
    }

    bool is_met = plan_result(plan) > 0 && plan_broken_at(plan) == 0;
    if (plan->request->requires_met && !is_met) {
        return EXIT_CODE_BROKEN;
    }
    return EXIT_CODE_DONE;
}

static enum exit_code print_answer(const struct plan *plan) {
    SCOPED_TEXT(out);
    if (plan->request->json) {
        plan_add_json(plan, &out);
    } else {
        plan_add_report(plan, terminal_width(stdout), &out);
    }
    fputs(text_string(&out), stdout);
    if (fflush(stdout) != 0 && errno != EPIPE) {
        fprintf(stderr, "ccsim: standard output: %s\n", strerror(errno));
        return EXIT_CODE_INCOMPLETE;
    }
    if ((plan->request->folder != NULL && !plan_write_folder(plan)) || plan->lost) {
        return EXIT_CODE_INCOMPLETE;
    }
    return exit_code(plan);
}

static void free_members(struct plan *plan) {
    for (size_t i = 0; i < plan->answers.count; i++) {
        mem_free(plan->answers.items[i].algorithm);
        text_free(&plan->answers.items[i].place);
        text_free(&plan->answers.items[i].label);
    }
    for (size_t i = 0; i < plan->searches.count; i++) {
        vector_free(&plan->searches.items[i].tried);
    }
    vector_free(&plan->answers);
    vector_free(&plan->searches);
    vector_free(&plan->probes);
    vector_free(&plan->effects);
}

/* Searches in the simulation, and then on the server. The second search works without a prediction, so it runs even
 * if the simulation fails. */
static enum exit_code search_both(struct plan *plan) {
    clock_gettime(CLOCK_MONOTONIC, &plan->simulation_began);
    const struct experiment *live = plan->experiment;
    plan->experiment = plan->modelled;
    enum exit_code end = plan->modelled != NULL ? simulate(plan) : EXIT_CODE_INCOMPLETE;
    plan->experiment = live;
    if (end == EXIT_CODE_INTERRUPTED || end == EXIT_CODE_USAGE) {
        return end;
    }
    if (end != EXIT_CODE_DONE || !plan_is_complete(plan)) {
        text_add(&plan->no_prediction, "%s", plan->no_prediction.length == 0 ? "the simulation failed" : "");
        plan->lost = plan->refused = false;
        free_members(plan);
    }
    return plan_confirm(plan);
}

static enum exit_code search_and_print(struct plan *plan) {
    enum exit_code end = EXIT_CODE_USAGE;
    if (plan->facts->points > PLAN_POINTS_MAX) {
        fprintf(stderr, "ccsim: the sweep has %zu points, and a plan can compare at most %d. Pick some with --only\n",
                plan->facts->points, PLAN_POINTS_MAX);
    } else if (open_answers(plan) && plan_open_folder(plan->request->folder)) {
        if (plan->varies_type && strstr(text_string(&plan->answers.items[0].place), "system.terminals=") != NULL &&
            current_value(plan->experiment, PLANNER_TERMINALS) == 0) {
            fputs(
                "ccsim: the other types have no load of their own, so ccsim repeats the search for each number of clients. "
                "For one quick answer, give each of them a load with --set rates.TYPE=100/s or --set clients.TYPE=4\n",
                stderr);
        }
        end = plan->request->server != NULL ? search_both(plan) : simulate(plan);
        end = end == EXIT_CODE_DONE ? print_answer(plan) : end;
    }
    free_members(plan);
    vector_free(&plan->confirm.runs);
    vector_free(&plan->readings);
    text_free(&plan->no_prediction);
    return end;
}

/* Like plan_open_key, for one of planner_keys. `set` receives the first value of the search. */
static bool open_system_key(struct plan *plan, const struct experiment *plain, struct text *set) {
    struct point point;
    experiment_point(plain, 0, &point);
    plan->current = current_value(plain, plan->request->vary);
    plan->is_closed = !demand_of(&point.spec).is_open || demand_of(&point.spec).clients > 0;
    if (plan->goal == GOAL_BEST && !plan->is_closed) {
        plan->goal = GOAL_MIN; /* in an open system, all pools that keep up have the same throughput */
    }
    set_bounds(plan, &point.spec, demand_of(&point.spec).has_own ? 0 : current_value(plain, PLANNER_TERMINALS));
    point_free(&point);
    text_add(set, "%s=", plan->key);
    plan_add_setting(plan, 0, plan->start, set);
    return plan->request->vary != PLANNER_CPUS || has_cpu_time(plain);
}

static bool types_run(const struct plan *plan, const struct experiment *experiment) {
    const struct planner_request *request = plan->request;
    struct point point;
    SCOPED_TEXT(error);
    bool all = true;
    experiment_point(experiment, 0, &point);
    for (size_t i = 0; i < request->objective_count && all; i++) {
        const struct objective *objective = &request->objectives[i];
        all = metric_name_check(&objective->of, &point.spec, &error);

        /* A key such as rates.order gets its value only in the search. */
        bool is_varied = request->vary == PLANNER_OTHER && strcasestr(plan->key, objective->of.type) != NULL;
        if (all && !is_varied) {
            all = verdict_type_runs(objective, experiment, &error);
        }
    }

    if (!all) {
        fprintf(stderr, "ccsim: --slo: %s\n", error.bytes);
    }
    point_free(&point);
    return all;
}

/* For a server: returns the experiment as the model reads it, or NULL with the reason in no_prediction. */
static struct experiment *load_for_model(struct plan *plan, const char *set) {
    if (planner_watches(plan->request)) {
        text_add(&plan->no_prediction, "the model has no watches");
        return NULL;
    }
    if (plan->request->skips_simulation) {
        text_add(&plan->no_prediction, "--skip-simulation was given");
        return NULL;
    }
    SCOPED_TEXT(errors);
    plan->is_live = false;
    struct experiment *experiment = load(plan, set, &errors);
    if (experiment == NULL) {
        text_add(&plan->no_prediction, "the model refuses the SQL (%.*s)", (int)strcspn(text_string(&errors), "\n"),
                 text_string(&errors));
    }
    return experiment;
}

/* Sets the bounds from the configs, and returns the experiment to search. Returns NULL after a message. */
static struct experiment *prepare(struct plan *plan) {
    enum planner_variable vary = plan->request->vary;
    bool sets_load = replaced_key(plan) != NULL || plan->varies_type;
    SCOPED_TEXT(ignored);
    struct experiment *plain = load(plan, NULL, sets_load ? &ignored : NULL);
    bool lacks_load = plain == NULL && sets_load;
    if (lacks_load) {
        SCOPED_TEXT(any);
        text_add(&any, "%s=1%s", plan->key,
                 vary == PLANNER_ARRIVAL_RATE || strncasecmp(plan->key, "rates.", strlen("rates.")) == 0 ? "/s" : "");
        plain = load(plan, any.bytes, NULL);
    }
    if (plain == NULL) {
        return NULL;
    }
    SCOPED_TEXT(set);
    plan->facts = experiment_facts(plain);
    bool sound = vary == PLANNER_OTHER ? plan_open_key(plan, plain, &set) : open_system_key(plan, plain, &set);
    plan->current = lacks_load ? 0 : plan->current;
    plan->nothing_beyond |= plan->varies_type && plan_wants_min(plan) && plan->min == 1;
    sound = sound && types_run(plan, plain);
    experiment_free(plain);
    struct experiment *experiment = sound && bounds_are_sound(plan) ? load(plan, set.bytes, NULL) : NULL;
    plan->modelled = experiment != NULL && plan->request->server != NULL ? load_for_model(plan, set.bytes) : NULL;
    return experiment;
}

static struct plan plan_of(const struct planner_request *request) {
    return (struct plan){.request = request,
                         .goal = choose_goal(request),
                         .varies_type = request->vary == PLANNER_OTHER && plan_is_type_key(request->key),
                         .is_live = request->experiment->is_live,
                         .key =
                             mem_string(request->vary == PLANNER_OTHER ? request->key : planner_keys[request->vary])};
}

struct experiment *planner_preview(const struct planner_request *request) {
    struct plan plan = plan_of(request);
    struct experiment *first = sets_agree(&plan) ? prepare(&plan) : NULL, *last = NULL;
    plan.experiment = first;
    if (first != NULL && plan_suits_server(&plan) && plan_open_folder(request->folder)) {
        SCOPED_TEXT(set);
        text_add(&set, "%s=", plan.key);
        plan_add_setting(&plan, 0, plan.max, &set);
        last = load(&plan, set.bytes, NULL);
    }
    experiment_free(first);
    mem_free(plan.key);
    return last;
}

enum exit_code planner_run(const struct planner_request *request) {
    struct plan plan = plan_of(request);
    struct experiment *experiment = sets_agree(&plan) ? prepare(&plan) : NULL;
    enum exit_code end = EXIT_CODE_USAGE;
    if (experiment != NULL) {
        if (!plan_is_rate(&plan)) {
            choose_sweep_values(&plan);
        }
        plan.experiment = experiment;
        plan.facts = experiment_facts(experiment);
        end = search_and_print(&plan);
    }
    experiment_free(experiment);
    experiment_free(plan.modelled);
    mem_free(plan.key);
    return end;
}
