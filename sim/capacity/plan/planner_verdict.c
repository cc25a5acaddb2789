/* planner_verdict.c - the answer of a real server, in words. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

#define AGREES     1.5 /* the simulation explains the limit only if its answer is within this ratio */
#define LOCK_BOUND .25 /* the share of the time in lock waits from which they count as the limit */

/* Returns the latest run at this value, or else the latest of all. */
static size_t run_at(const struct confirm *search, double value) {
    for (size_t i = search->runs.count; i-- > 0;) {
        if (search->runs.items[i].value == value) {
            return i;
        }
    }
    return search->runs.count - 1;
}

/* Returns the run that shows the bottleneck: the nearest run that missed the objectives, or else the run at the
 * answer. */
static size_t limited_run(const struct confirm *search) {
    if (search->missed > 0) {
        return run_at(search, search->missed);
    }
    if (search->goal != GOAL_MAX || search->value == 0) {
        return run_at(search, search->value);
    }

    size_t nearest = search->check;
    for (size_t i = 0; i < search->runs.count; i++) {
        const struct confirm_run *run = &search->runs.items[i];
        bool is_nearer = nearest == search->check || run->value < search->runs.items[nearest].value;
        if (run->is_beyond && run->value > search->value && is_nearer) {
            nearest = i;
        }
    }
    return nearest;
}

static bool simulation_agrees(const struct planner *planner) {
    const struct confirm *search = &planner->confirm;
    const struct answer *best = planner_best(planner);
    if (best == NULL || search->value == 0) {
        return false;
    }
    double ratio = planner_is_rate(planner)
                       ? best->value / search->value
                       : answer_metric(best, "throughput_tps") / search->runs.items[search->check].throughput;
    return ratio < AGREES && ratio > 1 / AGREES;
}

static void add_number(const struct planner *planner, struct text *out) {
    const struct confirm *search = &planner->confirm;
    const char *server = planner->request->server->facts.server;
    if (search->value == 0) {
        text_add(out, "On %s, no value passed a check of ", server);
    } else {
        static const char *const verbs[][2] = {[GOAL_MAX] = {"carries at least", "carries"},
                                               [GOAL_MIN] = {"needs no more than", "needs"},
                                               [GOAL_BEST] = {"does well with", "does well with"}};
        text_add(out, "%s %s ", server, verbs[search->goal][search->missed > 0]);
        planner_add_value(planner, search->value, out);
        if (search->goal == GOAL_BEST) {
            text_add(out, " (%.0f commits a second)", search->runs.items[search->check].throughput);
        }
        text_add(out, " with ");
    }
    planner_add_objectives(planner, out);
    if (search->same_from < search->same_to) {
        text_add(out,
                 search->is_noisy ? "; the runs were too noisy to choose among %g to %g connections"
                                  : "; %g to %g connections give the same throughput, within the noise",
                 search->same_from, search->same_to);
    }
    text_add(out, ".");
}

static bool is_smallest_pool(const struct planner *planner) {
    const struct confirm *search = &planner->confirm;
    return planner->request->vary == PLANNER_MPL && search->goal == GOAL_MIN && search->value > 0 && search->missed > 0;
}

static void add_limit(const struct planner *planner, struct text *out) {
    const struct confirm *search = &planner->confirm;
    const struct planner_reading *reading = &planner->readings.items[limited_run(search)];
    if (search->goal != GOAL_BEST && search->value > 0 && limited_run(search) == search->check) {
        text_add(out, "The search did not reach the limit.");
        return;
    }
    if (isnan(reading->blocked_share)) {
        text_add(out, "The server did not show its lock waits.");
    } else {
        if (reading->blocked_share >= LOCK_BOUND) {
            text_add(out, "The limit is lock waits, mostly at %s (", reading->statement);
        } else {
            text_add(out, "%s (lock waits take only ",
                     is_smallest_pool(planner) ? "The limit is the pool" : "The server shows no clear limit");
        }
        text_add(out, "%.0f%% of the time in transactions at %g).", 100 * fmin(reading->blocked_share, 1),
                 search->runs.items[limited_run(search)].value);
    }
    if (simulation_agrees(planner)) {
        text_add(out, " In the simulation at %g, ", search->predicted);
        planner_add_limit(planner_best(planner), out);
        text_add(out, ".");
    }
}

bool planner_has_met(const struct planner *planner, size_t number) {
    const struct confirm_run *run = &planner->confirm.runs.items[number];
    if (run->is_check || run->verdict != CONFIRM_UNDECIDED) {
        return run->verdict == CONFIRM_MET;
    }
    return !run->is_beyond && planner_meets(planner, &planner->readings.items[number].outcome);
}

const char *planner_verdict_of(const struct planner *planner, size_t number) {
    const struct confirm_run *run = &planner->confirm.runs.items[number];
    if (run->verdict == CONFIRM_MISSED) {
        return planner->readings.items[number].is_served ? "missed" : "overload";
    }
    return planner_has_met(planner, number) ? "met" : "too short";
}

static void add_run(const struct planner *planner, size_t number, struct text *out) {
    static const char *const verbs[] = {[CONFIRM_MISSED] = "missed the objective",
                                        [CONFIRM_UNDECIDED] = "stayed undecided",
                                        [CONFIRM_MET] = "met the objective"};
    const struct confirm_run *run = &planner->confirm.runs.items[number];
    const struct planner_reading *reading = &planner->readings.items[number];
    bool is_overload = run->verdict == CONFIRM_MISSED && !reading->is_served;
    const char *verb = is_overload ? "was an overload" : verbs[run->verdict];
    const char *runs = run->continues ? "runs of altogether" : "a run of";
    text_add(out, "%g %s in %s %g s", run->value, verb, runs, statistics_round(run->judged_s, 3));

    planner_add_metrics(planner, reading->outcome.metrics, out);
    if (reading->overdue > 0) {
        text_add(out, ", counting %" PRIu64 " unfinished transaction%s", reading->overdue,
                 reading->overdue == 1 ? "" : "s");
    }
}

static void add_needed_time(const struct planner *planner, struct text *out) {
    const struct confirm *search = &planner->confirm;
    const struct planner_reading *reading = &planner->readings.items[search->check];
    const char *label = planner->request->objectives[reading->doubted].label;
    bool is_undecided = search->runs.items[search->check].verdict == CONFIRM_UNDECIDED;
    switch (is_undecided ? reading->doubt : DOUBT_NONE) {
    case DOUBT_FEW: text_add(out, " The check had too few transactions to judge %s.", label); break;
    case DOUBT_CLOSE: text_add(out, " So near the limit, the %s of so few transactions may be luck.", label); break;
    case DOUBT_UNFINISHED: text_add(out, " The check ended before its slowest transactions did."); break;
    case DOUBT_THINK_TIME: text_add(out, " The check was too short for the clients to settle."); break;
    case DOUBT_NONE: text_add(out, " No time was left to check another value."); break;
    }
    text_add(out, " Plan again with --search-time %.0fs.", search->needed_s);
}

static void add_certainty(const struct planner *planner, struct text *out) {
    const struct confirm *search = &planner->confirm;
    bool has_check = search->value > 0 || search->needed_s > 0;
    text_add(out, "%s on the server: ", search->value > 0 ? "Confirmed" : "Not confirmed");
    add_run(planner, has_check ? search->check : search->runs.count - 1, out);
    if (search->value > 0 && search->missed > 0) {
        text_add(out, ", and ");
        add_run(planner, limited_run(search), out);
    }
    text_add(out, ".");

    if (search->needed_s > 0) {
        add_needed_time(planner, out);
    }
    if (search->needed_s > 0 && search->cycles_s > 0) {
        text_add(out, " With this think time, a check takes at least %g s.", statistics_round(search->cycles_s, 3));
    }

    if (search->predicted > 0) {
        text_add(out, " The simulation had predicted %g.", search->predicted);
    } else if (planner->no_prediction.length == 0) {
        text_add(out, " The simulation had found no value that meets the objective.");
    }
    text_add(out, " The plan took %.0f s.", planner->took_s);
}

static void add_warnings(const struct planner *planner, size_t run, struct text *out) {
    for (const char *line = planner->readings.items[run].message; *line != '\0'; line += strspn(line, "\n")) {
        size_t length = strcspn(line, "\n");
        text_add(out, " Warning: at %g, %.*s", planner->confirm.runs.items[run].value, (int)length, line);
        line += length;
    }
}

static void add_doubts(const struct planner *planner, struct text *out) {
    const struct confirm *search = &planner->confirm;
    const struct probe_outcome *checked = &planner->readings.items[search->check].outcome;
    if (is_smallest_pool(planner)) {
        text_add(out, " This is the smallest pool that passed, so add a few connections as a reserve.");
    }
    if (search->is_erratic) {
        text_add(out,
                 " Warning: the server is erratic, because %g failed its check and a harder value passed. Plan "
                 "again when the machine is quiet.",
                 search->missed);
    }

    double bound = planner_wants_least(planner) ? search->least : search->most;
    if (search->value == bound && search->value != 1 && !planner->nothing_beyond) {
        text_add(out, " The range ends there: extend it with %s.", planner_wants_least(planner) ? "--from" : "--to");
    }

    planner_add_rollbacks(checked, out);
    planner_add_slow_type(planner, &checked->slow_type, out);
    add_warnings(planner, search->check, out);
    if (search->predicted > 0 && !simulation_agrees(planner)) {
        text_add(out, " Warning: the simulation is far from the server here, so trust only the measured figures.");
    }
}

void planner_word_verdict(const struct planner *planner, struct planner_words *words) {
    const struct confirm *search = &planner->confirm;
    add_number(planner, &words->number);
    add_limit(planner, &words->limit);
    add_certainty(planner, &words->certainty);
    planner_add_broken_invariant(planner, &words->certainty);

    if (search->is_late && search->needed_s == 0) {
        text_add(&words->notes, " The search was cut short to fit into %g s. Raise --search-time.", search->budget_s);
    }
    if (search->value > 0) {
        add_doubts(planner, &words->certainty);
    }
    if (search->value == 0 || search->missed > 0) {
        add_warnings(planner, limited_run(search), &words->notes);
    }
    if (planner->request->server->facts.has_existing_tables) {
        text_add(&words->notes, " The runs used existing tables, with seed %" PRIu64 ".", planner->facts->seed);
    }
    if (planner->no_prediction.length > 0) {
        text_add(&words->notes, " The whole search ran on the server, because %s.", planner->no_prediction.bytes);
    } else if (planner->request->calibration[0] != '\0') {
        text_add(&words->notes, " %s", planner->request->calibration);
    } else if (planner->facts->price_error >= .5) {
        text_add(&words->notes, " Warning: the calibration of the simulated costs failed its test.");
    }
}
