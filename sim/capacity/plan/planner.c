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
static double most_whole(const struct planner *planner, const struct run_spec *spec, double terminals) {
    enum planner_variable vary = planner->request->vary;
    double current = planner_value_of(vary, spec);
    double usual = vary == PLANNER_CPUS ? (double)CPUS_TO : (double)TERMINALS_TO;
    if (vary == PLANNER_MPL && terminals > 0) {
        /* Enough connections for all clients at once. */
        return fmin(terminals * (double)spec->system.connections, SYSTEM_TERMINALS_MAX);
    }
    return fmin(fmax(usual, 2 * current), SYSTEM_TERMINALS_MAX);
}

static void make_rungs(struct planner *planner) {
    double below = planner_is_whole(planner) || planner->most < 2 * planner->least ? planner->most : .9 * planner->most;
    for (double rung = planner->least; rung < below && planner->rung_count < PLANNER_RUNGS_MAX - 1; rung *= 2) {
        planner->rungs[planner->rung_count++] = rung;
    }
    planner->rungs[planner->rung_count++] = planner->most;
}

void planner_set_range(struct planner *planner, double least, double most, double from, double to) {
    planner->least = from > 0 ? from : least;
    planner->most = to > 0 ? to : most;
    if (planner->least > planner->most && to == 0) {
        planner->most = fmax(planner->least, fmin(RANGE_MOVED * planner->least, SYSTEM_TERMINALS_MAX));
    } else if (planner->least > planner->most && from == 0) {
        planner->least = planner_is_whole(planner) ? ceil(to / RANGE_MOVED) : to / RANGE_MOVED;
    }
}

static enum planner_goal choose_goal(const struct planner_request *request) {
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
static void learn_goal(struct planner *planner) {
    int64_t lower_edges = 0, upper_edges = 0;
    for (size_t i = 0; i < planner->lanes.count; i++) {
        const struct lane *lane = &planner->lanes.items[i];
        lower_edges += lane->found && lane_edge(lane, false).outside > 0;
        upper_edges += lane->found && lane_edge(lane, true).outside > 0;
    }
    bool least = lower_edges != upper_edges ? lower_edges > upper_edges : planner_is_whole(planner);
    planner->goal = least ? GOAL_MIN : GOAL_MAX;
    planner->nothing_beyond = least && planner_is_whole(planner) && planner->least == 1;
}

/* `terminals` is the number that all points share. It is 0 if they differ or the system is open. */
static void set_bounds(struct planner *planner, const struct run_spec *spec, double terminals) {
    const struct planner_request *request = planner->request;
    if (planner_is_whole(planner)) {
        planner_set_range(planner, 1, most_whole(planner, spec, terminals), request->from, request->to);
        planner->start = planner->least;
        planner->nothing_beyond =
            planner_wants_least(planner)
                ? planner->least == 1
                : request->vary == PLANNER_MPL && planner->most == terminals * (double)spec->system.connections;
    } else {
        planner_set_rates(planner, planner_value_of(PLANNER_ARRIVAL_RATE, spec), request->from, request->to);
    }
}

void planner_set_rates(struct planner *planner, double current, double from, double to) {
    bool is_auto = planner->facts->warmup_ns == OPTION_AUTO; /* assume a warm-up as long as the duration */
    double window_s = (double)planner->facts->duration_ns / 1e9,
           whole_s = window_s + (is_auto ? window_s : (double)planner->facts->warmup_ns / 1e9);
    double most = statistics_round(COMMITS_MAX / whole_s, 2);
    if (planner->facts->plan_rate_max > 0) {
        most = (double)planner->facts->plan_rate_max;
    }

    planner_set_range(planner, statistics_round(COMMITS_MIN / window_s, 2), most, from, to);
    planner->start = fmin(fmax(current > 0 ? current : planner->least, planner->least), planner->most);
}

static bool bounds_are_sound(const struct planner *planner) {
    const char *key = short_key_shown(planner->key);
    if (planner->least > planner->most) {
        fprintf(stderr, "ccsim: %s: the range from %g to %g is empty. Change --from or --to\n", key, planner->least,
                planner->most);
        return false;
    }
    return true;
}

/* --- the experiment, with the key set to a value --- */

/* Returns the key that the varied key replaces, or NULL. A system has either clients or arrivals. */
static const char *replaced_key(const struct planner *planner) {
    enum planner_variable vary = planner->request->vary;
    return vary == PLANNER_TERMINALS      ? planner_keys[PLANNER_ARRIVAL_RATE]
           : vary == PLANNER_ARRIVAL_RATE ? planner_keys[PLANNER_TERMINALS]
                                          : NULL;
}

static bool sets_agree(const struct planner *planner) {
    const struct experiment_request *request = planner->request->experiment;
    for (size_t i = 0; i < request->set_count; i++) {
        if (short_key_names(request->sets[i], replaced_key(planner))) {
            const struct experiment_flag *flag = experiment_flag_of(request, request->sets[i]);
            bool varies_rate = planner->request->vary == PLANNER_ARRIVAL_RATE;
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
static void print_mistakes(const struct planner *planner, const char *set, const char *lines) {
    SCOPED_TEXT(own);
    text_add(&own, "--set %s:", set != NULL ? set : "");
    for (const char *at; set != NULL && (at = strstr(lines, own.bytes)) != NULL; lines = at + own.length) {
        fprintf(stderr, "%.*s--vary %s:", (int)(at - lines), lines, planner->key);
    }
    fputs(lines, stderr);
}

/* Loads the configs. `set` is NULL or a KEY=VALUE of the varied key, which then replaces any --only of that key.
 * The mistakes are printed if `errors` is NULL. */
static struct experiment *load(const struct planner *planner, const char *set, struct text *errors) {
    struct experiment_request request = *planner->request->experiment;
    VECTOR(const char *) sets = {0}, onlys = {0};
    for (size_t i = 0; i < request.set_count + (set != NULL); i++) {
        vector_push(&sets, i < request.set_count ? request.sets[i] : set);
    }
    for (size_t i = 0; i < request.only_count; i++) {
        const char *only = request.onlys[i];
        if (set == NULL || !(short_key_names(only, planner->key) || short_key_names(only, replaced_key(planner)))) {
            vector_push(&onlys, only);
        }
    }
    request.varied = planner->key;
    request.sets = sets.items;
    request.set_count = sets.count;
    request.onlys = onlys.items;
    request.only_count = onlys.count;
    request.is_live = planner->is_live;
    request.has_server = planner->request->experiment->is_live;
    SCOPED_TEXT(printed);
    struct experiment *experiment = experiment_load(&request, errors != NULL ? errors : &printed);
    print_mistakes(planner, set, text_string(&printed));
    vector_free(&sets);
    vector_free(&onlys);
    return experiment;
}

/* Returns false with a message if no point has a CPU cost that every transaction pays. */
static bool has_cpu_time(const struct experiment *experiment) {
    bool any = false;
    for (size_t i = 0; i < experiment_facts(experiment)->points && i <= PLANNER_POINTS_MAX && !any; i++) {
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
    for (size_t i = 0; i < experiment_facts(experiment)->points && i < PLANNER_POINTS_MAX; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        double value = planner_value_of(vary, &point.spec);
        point_free(&point);
        if (i > 0 && value != current) {
            return 0;
        }
        current = value;
    }
    return current;
}

/* Sets the answer's place and label. */
static void name_answer(const struct planner *planner, struct answer *answer) {
    static const char only[] = " --only ", algorithm[] = "algorithm=";
    SCOPED_TEXT(selection);
    planner_add_selection(planner, answer->point, &selection);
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
static bool open_answers(struct planner *planner) {
    for (size_t i = 0; i < planner->facts->points; i++) {
        struct point point;
        experiment_point(planner->experiment, i, &point);
        bool varies = planner->request->vary == PLANNER_OTHER ||
                      is_printed_alike(planner_value_of(planner->request->vary, &point.spec), planner->start);
        struct answer answer = {.point = i, .algorithm = mem_string(point.algorithm), .current = planner->current};
        name_answer(planner, &answer);
        point_free(&point);
        vector_push(&planner->answers, answer);
        if (!varies) {
            fprintf(stderr, "ccsim: %s has a value of its own at %s: it cannot be varied there\n", planner->key,
                    text_string(&answer.place));
            return false;
        }
    }
    return true;
}

/* --- the search --- */

static bool objectives_are_defined(const struct planner *planner) {
    bool all = true;
    for (size_t i = 0; i < planner->probes.count && all; i++) {
        all = planner_objectives_are_defined(planner, &planner->probes.items[i].outcome, "here");
    }
    return all;
}

/* Computes the requested probes. Goes on until every pool has its size, and every value meets the objectives. */
static enum exit_code settle_values(struct planner *planner) {
    enum exit_code end = planner_compute(planner);
    bool more = true;
    for (int round = 0; more && end == EXIT_CODE_DONE; round++) {
        more = false;
        for (size_t i = 0; i < planner->answers.count; i++) {
            struct answer *answer = &planner->answers.items[i];
            more |= answer->found && ((planner->goal == GOAL_BEST && planner_size_pool(planner, answer)) ||
                                      planner_retreat(planner, answer, round));
        }
        end = planner_compute(planner);
    }
    return end;
}

/* With a server, the simulation gives only the first rate to try. */
static enum exit_code settle_lasting_values(struct planner *planner) {
    enum exit_code end = settle_values(planner);
    if (planner->request->server != NULL || !planner_is_rate(planner) || planner->goal != GOAL_MAX) {
        return end;
    }

    for (size_t i = 0; i < planner->answers.count && end == EXIT_CODE_DONE; i++) {
        end = planner_avoid_collapse(planner, &planner->answers.items[i]);
    }
    if (end != EXIT_CODE_DONE) {
        return end;
    }
    return settle_values(planner);
}

/* Runs further values for the figures. The search itself tries few rates that are far from the answer. */
static enum exit_code fill_curves(struct planner *planner) {
    for (size_t i = 0; i < planner->answers.count; i++) {
        const struct answer *answer = &planner->answers.items[i];
        struct planner_curve curve = planner_curve_of(planner, answer);
        for (size_t k = 0; k < curve.count; k++) {
            planner_ask_all(planner, answer->point, curve.values[k]);
        }
    }
    return planner_compute(planner);
}

static enum exit_code search_replications(struct planner *planner, uint64_t first, uint64_t last) {
    planner_open_lanes(planner, first, last);
    while (planner_ask_lanes(planner)) {
        enum exit_code end = planner_compute(planner);
        if (end != EXIT_CODE_DONE || !objectives_are_defined(planner)) {
            return end != EXIT_CODE_DONE ? end : EXIT_CODE_USAGE;
        }
        planner_advance_lanes(planner);
    }
    return EXIT_CODE_DONE;
}

static enum exit_code search(struct planner *planner) {
    enum exit_code end = search_replications(planner, 1, 1);
    if (end == EXIT_CODE_DONE) {
        end = search_replications(planner, 2, (uint64_t)planner->facts->replications);
    }
    if (end != EXIT_CODE_DONE) {
        return end;
    }
    if (planner->request->vary == PLANNER_OTHER && !planner->varies_type) {
        learn_goal(planner);
    }
    for (size_t i = 0; i < planner->answers.count; i++) {
        planner_estimate(planner, &planner->answers.items[i]);
    }

    end = settle_lasting_values(planner);
    for (size_t i = 0; i < planner->answers.count && end == EXIT_CODE_DONE; i++) {
        planner_measure(planner, &planner->answers.items[i]);
    }
    const struct answer *best = end == EXIT_CODE_DONE ? planner_best(planner) : NULL;
    if (best != NULL && planner->request->server == NULL) {
        end = planner_weigh_costs(planner, best);
    }
    if (end == EXIT_CODE_DONE && planner->request->folder != NULL) {
        end = fill_curves(planner);
    }

    for (size_t i = 0; i < planner->answers.count && end == EXIT_CODE_DONE; i++) {
        planner_find_failures(planner, &planner->answers.items[i]);
    }
    return end;
}

static enum exit_code exit_code(const struct planner *planner) {
    if (planner->broken) {
        return EXIT_CODE_BROKEN;
    }
    if (planner->refused) {
        return EXIT_CODE_USAGE;
    }

    bool is_met = planner_result(planner) > 0 && planner_broken_at(planner) == 0;
    if (planner->request->requires_met && !is_met) {
        return EXIT_CODE_BROKEN;
    }
    return EXIT_CODE_DONE;
}

static enum exit_code tell(const struct planner *planner) {
    SCOPED_TEXT(out);
    if (planner->request->json) {
        planner_add_json(planner, &out);
    } else {
        planner_add_report(planner, terminal_width(stdout), &out);
    }
    fputs(text_string(&out), stdout);
    if (fflush(stdout) != 0 && errno != EPIPE) {
        fprintf(stderr, "ccsim: standard output: %s\n", strerror(errno));
        return EXIT_CODE_INCOMPLETE;
    }
    if ((planner->request->folder != NULL && !planner_write_folder(planner)) || planner->lost) {
        return EXIT_CODE_INCOMPLETE;
    }
    return exit_code(planner);
}

static void free_members(struct planner *planner) {
    for (size_t i = 0; i < planner->answers.count; i++) {
        mem_free(planner->answers.items[i].algorithm);
        text_free(&planner->answers.items[i].place);
        text_free(&planner->answers.items[i].label);
    }
    for (size_t i = 0; i < planner->lanes.count; i++) {
        vector_free(&planner->lanes.items[i].tried);
    }
    vector_free(&planner->answers);
    vector_free(&planner->lanes);
    vector_free(&planner->probes);
    vector_free(&planner->effects);
}

/* Searches in the simulation, and then on the server. The second search works without a prediction, so it runs even
 * if the simulation fails. */
static enum exit_code search_both(struct planner *planner) {
    clock_gettime(CLOCK_MONOTONIC, &planner->simulation_began);
    const struct experiment *live = planner->experiment;
    planner->experiment = planner->modelled;
    enum exit_code end = planner->modelled != NULL ? search(planner) : EXIT_CODE_INCOMPLETE;
    planner->experiment = live;
    if (end == EXIT_CODE_INTERRUPTED || end == EXIT_CODE_USAGE) {
        return end;
    }
    if (end != EXIT_CODE_DONE || !planner_is_complete(planner)) {
        text_add(&planner->no_prediction, "%s", planner->no_prediction.length == 0 ? "the simulation failed" : "");
        planner->lost = planner->refused = false;
        free_members(planner);
    }
    return planner_confirm(planner);
}

static enum exit_code search_and_tell(struct planner *planner) {
    enum exit_code end = EXIT_CODE_USAGE;
    if (planner->facts->points > PLANNER_POINTS_MAX) {
        fprintf(stderr, "ccsim: the sweep has %zu points, and a plan can compare at most %d. Pick some with --only\n",
                planner->facts->points, PLANNER_POINTS_MAX);
    } else if (open_answers(planner) && planner_open_folder(planner->request->folder)) {
        if (planner->varies_type &&
            strstr(text_string(&planner->answers.items[0].place), "system.terminals=") != NULL &&
            current_value(planner->experiment, PLANNER_TERMINALS) == 0) {
            fputs(
                "ccsim: the other types have no load of their own, so ccsim repeats the search for each number of clients. "
                "For one quick answer, give each of them a load with --set rates.TYPE=100/s or --set clients.TYPE=4\n",
                stderr);
        }
        end = planner->request->server != NULL ? search_both(planner) : search(planner);
        end = end == EXIT_CODE_DONE ? tell(planner) : end;
    }
    free_members(planner);
    vector_free(&planner->confirm.runs);
    vector_free(&planner->readings);
    text_free(&planner->no_prediction);
    return end;
}

/* Like planner_open_key, for one of planner_keys. `set` receives the first value of the search. */
static bool open_system_key(struct planner *planner, const struct experiment *plain, struct text *set) {
    struct point point;
    experiment_point(plain, 0, &point);
    planner->current = current_value(plain, planner->request->vary);
    planner->is_closed = !demand_of(&point.spec).is_open || demand_of(&point.spec).clients > 0;
    if (planner->goal == GOAL_BEST && !planner->is_closed) {
        planner->goal = GOAL_MIN; /* in an open system, all pools that keep up have the same throughput */
    }
    set_bounds(planner, &point.spec, demand_of(&point.spec).has_own ? 0 : current_value(plain, PLANNER_TERMINALS));
    point_free(&point);
    text_add(set, "%s=", planner->key);
    planner_add_setting(planner, 0, planner->start, set);
    return planner->request->vary != PLANNER_CPUS || has_cpu_time(plain);
}

static bool types_run(const struct planner *planner, const struct experiment *experiment) {
    const struct planner_request *request = planner->request;
    struct point point;
    SCOPED_TEXT(error);
    bool all = true;
    experiment_point(experiment, 0, &point);
    for (size_t i = 0; i < request->objective_count && all; i++) {
        const struct objective *objective = &request->objectives[i];
        all = metric_name_check(&objective->of, &point.spec, &error);

        /* A key such as rates.order gets its value only in the search. */
        bool is_varied = request->vary == PLANNER_OTHER && strcasestr(planner->key, objective->of.type) != NULL;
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
static struct experiment *load_for_model(struct planner *planner, const char *set) {
    if (planner_watches(planner->request)) {
        text_add(&planner->no_prediction, "the model has no watches");
        return NULL;
    }
    if (planner->request->skips_simulation) {
        text_add(&planner->no_prediction, "--skip-simulation was given");
        return NULL;
    }
    SCOPED_TEXT(errors);
    planner->is_live = false;
    struct experiment *experiment = load(planner, set, &errors);
    if (experiment == NULL) {
        text_add(&planner->no_prediction, "the model refuses the SQL (%.*s)", (int)strcspn(text_string(&errors), "\n"),
                 text_string(&errors));
    }
    return experiment;
}

/* Sets the bounds from the configs, and returns the experiment to search. Returns NULL after a message. */
static struct experiment *prepare(struct planner *planner) {
    enum planner_variable vary = planner->request->vary;
    bool sets_load = replaced_key(planner) != NULL || planner->varies_type;
    SCOPED_TEXT(ignored);
    struct experiment *plain = load(planner, NULL, sets_load ? &ignored : NULL);
    bool lacks_load = plain == NULL && sets_load;
    if (lacks_load) {
        SCOPED_TEXT(any);
        text_add(&any, "%s=1%s", planner->key,
                 vary == PLANNER_ARRIVAL_RATE || strncasecmp(planner->key, "rates.", strlen("rates.")) == 0 ? "/s"
                                                                                                            : "");
        plain = load(planner, any.bytes, NULL);
    }
    if (plain == NULL) {
        return NULL;
    }
    SCOPED_TEXT(set);
    planner->facts = experiment_facts(plain);
    bool sound = vary == PLANNER_OTHER ? planner_open_key(planner, plain, &set) : open_system_key(planner, plain, &set);
    planner->current = lacks_load ? 0 : planner->current;
    planner->nothing_beyond |= planner->varies_type && planner_wants_least(planner) && planner->least == 1;
    sound = sound && types_run(planner, plain);
    experiment_free(plain);
    struct experiment *experiment = sound && bounds_are_sound(planner) ? load(planner, set.bytes, NULL) : NULL;
    planner->modelled =
        experiment != NULL && planner->request->server != NULL ? load_for_model(planner, set.bytes) : NULL;
    return experiment;
}

static struct planner planner_of(const struct planner_request *request) {
    return (struct planner){
        .request = request,
        .goal = choose_goal(request),
        .varies_type = request->vary == PLANNER_OTHER && planner_is_type_key(request->key),
        .is_live = request->experiment->is_live,
        .key = mem_string(request->vary == PLANNER_OTHER ? request->key : planner_keys[request->vary])};
}

struct experiment *planner_preview(const struct planner_request *request) {
    struct planner planner = planner_of(request);
    struct experiment *first = sets_agree(&planner) ? prepare(&planner) : NULL, *last = NULL;
    planner.experiment = first;
    if (first != NULL && planner_suits_server(&planner) && planner_open_folder(request->folder)) {
        SCOPED_TEXT(set);
        text_add(&set, "%s=", planner.key);
        planner_add_setting(&planner, 0, planner.most, &set);
        last = load(&planner, set.bytes, NULL);
    }
    experiment_free(first);
    mem_free(planner.key);
    return last;
}

enum exit_code planner_run(const struct planner_request *request) {
    struct planner planner = planner_of(request);
    struct experiment *experiment = sets_agree(&planner) ? prepare(&planner) : NULL;
    enum exit_code end = EXIT_CODE_USAGE;
    if (experiment != NULL) {
        if (!planner_is_rate(&planner)) {
            make_rungs(&planner);
        }
        planner.experiment = experiment;
        planner.facts = experiment_facts(experiment);
        end = search_and_tell(&planner);
    }
    experiment_free(experiment);
    experiment_free(planner.modelled);
    mem_free(planner.key);
    return end;
}
