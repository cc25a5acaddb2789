#include "sim/capacity/plan/server/confirm.h"

#include <gsl/gsl_statistics_double.h>
#include <math.h>

#include "sim/experiments/stats/statistics.h"

/* Durations, as shares of the time for the whole search. */
#define WARMUP     .005
#define WARMUP_MAX .05
#define POOL_RUN   .015
#define SHORT_RUN  .025
#define CHECK_MIN  .05
#define CHECK_RUN  .18
#define BRACKETING .45 /* after this share of the time, the short runs stop if they have found a value to check */
/* After this share of the time, the comparison of pool sizes stops. It needs only one check afterwards. */
#define COMPARING .75

/* Ratios of two values. */
#define NARROW    1.07 /* the bisection stops at this ratio, because repeated runs differ as much */
#define RESERVE   1.16 /* the safety margin: the estimated limit divided by the answer */
#define NEIGHBOUR 1.25 /* this multiple of the answer's load is expected to miss the objectives */
#define STEP_MAX  4

/* After short runs with n commits, the reserve rises to RESERVE_BASE + RESERVE_ERRORS / sqrt(n). */
#define RESERVE_BASE   1.1
#define RESERVE_ERRORS 2.5
#define RESERVE_MAX    1.35

#define SPARE      1.15 /* a run is this much longer than the estimate of the time that it needs */
#define GROWTH_MAX 10   /* a check says little about runs that are more than this many times as long */

#define KEEP_SHARE .75 /* a pool with this share of the best throughput stays for the next round */
#define NOISY      .1  /* noise above this share of the best throughput makes the comparison unreliable */
#define EQUAL      .97 /* a throughput of this share of the best counts as equally good */

#define CHECKS_RESERVED 3 /* the short runs leave time for this many of the shortest checks */
#define POOL_RUNS_MIN   2 /* a pool gets this many runs before it can be dropped */

#define ROUNDS          5
#define SIZES_MAX       32
#define FIRST_RATE      200
#define FIRST_COUNT     8
#define ENOUGH_ARRIVALS 400

/* ---- Runs and their lengths ---- */

/* Commits reach their full rate only after one response time. The fastest run shows that time without its queues. */
static double warmup_s(const struct confirmation *search) {
    double response_s = (double)NAN;
    for (size_t i = 0; i < search->runs.count; i++) {
        response_s = fmin(response_s, search->runs.items[i].response_s);
    }
    return fmin(fmax(response_s, WARMUP * search->budget_s), WARMUP_MAX * search->budget_s);
}

static double left_s(const struct confirmation *search) {
    return search->budget_s - search->spent_s - warmup_s(search);
}

static bool goes_on(const struct confirmation *search) { return !search->is_late && !search->has_failed; }

static bool has_spent(const struct confirmation *search, double share) {
    return search->spent_s > share * search->budget_s;
}

/* Measures one value on the server, for at most the time that is left. Returns NULL if the search must end. The
 * result is valid until the next call. */
static const struct confirm_run *measure(struct confirmation *search, const struct confirm_server *server,
                                         struct confirm_run run) {
    search->is_late = left_s(search) < CHECK_MIN * search->budget_s;
    if (!goes_on(search)) {
        return NULL;
    }

    run.warmup_s = warmup_s(search);
    run.duration_s = fmin(run.duration_s, left_s(search));
    run.judged_s = run.duration_s;
    run.longest_s = run.duration_s;
    /* Consecutive checks of one value get one verdict together. */
    if (run.is_check && search->runs.count > 0) {
        const struct confirm_run *latest = &search->runs.items[search->runs.count - 1];
        run.continues = latest->is_check && latest->value == run.value;
        if (run.continues) {
            run.judged_s += latest->judged_s;
            run.longest_s = fmax(run.longest_s, latest->longest_s);
        }
    }

    if (!server->measure(server->context, &run)) {
        search->has_failed = true;
        return NULL;
    }
    search->spent_s += run.warmup_s + run.duration_s;
    vector_push(&search->runs, run);
    return &search->runs.items[search->runs.count - 1];
}

/* A few arrivals build no queue, even in an overload. So a low rate or a long think time lengthens the run. */
static const struct confirm_run *measure_briefly(struct confirmation *search, const struct confirm_server *server,
                                                 double value, double share) {
    double wanted_s = search->cycles_s;
    if (!search->is_whole) {
        wanted_s = fmax(wanted_s, ENOUGH_ARRIVALS / value);
    }
    double duration_s = fmax(share * search->budget_s, fmin(wanted_s, CHECK_MIN * search->budget_s));
    return measure(search, server, (struct confirm_run){.value = value, .duration_s = duration_s});
}

static const struct confirm_run *nearest_run(const struct confirmation *search, double value) {
    const struct confirm_run *nearest = &search->runs.items[0];
    for (size_t i = 1; i < search->runs.count; i++) {
        if (fabs(search->runs.items[i].value - value) <= fabs(nearest->value - value)) {
            nearest = &search->runs.items[i];
        }
    }
    return nearest;
}

/* Estimates the shortest check that can confirm the value. */
static double shortest_check_s(const struct confirmation *search, double value) {
    const struct confirm_run *nearest = nearest_run(search, value);
    return fmax(search->cycles_s, nearest->min_s * fmax(1, nearest->value / value));
}

static const struct confirm_run *measure_check(struct confirmation *search, const struct confirm_server *server,
                                               double value, double duration_s) {
    return measure(search, server, (struct confirm_run){.value = value, .duration_s = duration_s, .is_check = true});
}

/* An undecided check goes on if the time that is left should decide it, or if no other check fits into that time. */
static bool should_continue(const struct confirmation *search, const struct confirm_run *run) {
    if (run->verdict != CONFIRM_UNDECIDED) {
        return false;
    }
    if (run->more_s <= left_s(search)) {
        return true;
    }

    double shortest_s = shortest_check_s(search, run->value);
    double other_check_s = fmax(CHECK_RUN * search->budget_s, RESERVE * shortest_s);
    bool is_last_chance = search->value == 0 && other_check_s > left_s(search);
    bool can_get_enough = shortest_s <= run->judged_s + left_s(search);
    return is_last_chance && can_get_enough;
}

/* Checks a value for at least this share of the budget, and goes on while the time that is left can decide. */
static const struct confirm_run *check(struct confirmation *search, const struct confirm_server *server, double value,
                                       double share) {
    double duration_s = share * search->budget_s;
    double shortest_s = shortest_check_s(search, value);
    if (shortest_s <= left_s(search)) {
        duration_s = fmax(duration_s, SPARE * shortest_s);
    }

    const struct confirm_run *run = measure_check(search, server, value, duration_s);
    while (run != NULL && should_continue(search, run)) {
        double more_s = SPARE * run->more_s;
        run = measure_check(search, server, value, fmax(more_s, CHECK_MIN * search->budget_s));
    }
    return run;
}

/* Rounds the value, and keeps it within the bounds. */
static double nearest_allowed(const struct confirmation *search, double value) {
    double rounded = search->is_whole ? round(value) : statistics_round(value, 3);
    return fmin(fmax(rounded, search->min), search->max);
}

static void accept_latest(struct confirmation *search) {
    search->check = search->runs.count - 1;
    search->value = search->runs.items[search->check].value;
}

/* ---- An edge ---- */

/* Returns the next value to try. A factor above 1 means more load or fewer resources. The result equals `value` only
 * at a bound of the search. */
static double step(const struct confirmation *search, double value, double factor) {
    if (search->goal == GOAL_MIN) {
        factor = 1 / factor;
    }

    double next = nearest_allowed(search, value * factor);
    if (next == value && search->is_whole) {
        return nearest_allowed(search, factor > 1 ? value + 1 : value - 1);
    }
    return next;
}

static bool is_harder(const struct confirmation *search, double value, double than) {
    return search->goal == GOAL_MIN ? value < than : value > than;
}

/* One stall of the machine can spoil the percentile of a short run, so such a miss counts only if it occurs in two runs
 * of three. A lengthened run takes too much of the budget to be repeated. */
static bool overloads_server(struct confirmation *search, const struct confirm_server *server, double value) {
    const struct confirm_run *run = measure_briefly(search, server, value, SHORT_RUN);
    /* A warm-up that was too short looks like an overload. Repeat the run if it now gets a longer one. */
    if (run != NULL && run->is_cold && warmup_s(search) > run->warmup_s) {
        run = measure_briefly(search, server, value, SHORT_RUN);
    }
    if (run == NULL) {
        return true; /* the search has ended, and an unmeasured value must not pass */
    }

    bool may_repeat = run->duration_s < CHECK_MIN * search->budget_s && !has_spent(search, BRACKETING);
    /* is_beyond means that the run missed because of too much load or too few resources. */
    bool may_be_stall = run->is_beyond && run->keeps_up;
    if (!may_be_stall || !may_repeat) {
        return run->is_beyond;
    }

    /* The first run has missed, so both further runs must pass. */
    for (int i = 0; i < 2; i++) {
        run = measure_briefly(search, server, value, SHORT_RUN);
        if (run == NULL || run->is_beyond) {
            return true;
        }
    }
    return false;
}

/* Returns the factor by which the load must at least fall after this run, because the server served no more. */
static double served_share(const struct confirm_run *run) {
    return fmax(run->served_share, 1. / (STEP_MAX * STEP_MAX));
}

/* `inside` is the hardest value that did not overload the server: the most load, or the fewest resources. `outside` is
 * the nearest value that did. Each is 0 until it is known. */
struct bracket {
    double inside;
    double outside;
};

/* Returns the ratio of the two ends, which must be known. */
static double width_of(struct bracket edge) { return fmax(edge.inside / edge.outside, edge.outside / edge.inside); }

/* A run with few commits rarely sees the long queues of its load, so it overestimates the edge. */
static double reserve(const struct confirmation *search, double value) {
    const struct confirm_run *run = nearest_run(search, value);
    double commits = fmax(1, run->throughput * run->duration_s);
    return fmin(fmax(RESERVE_BASE + RESERVE_ERRORS / sqrt(commits), RESERVE), RESERVE_MAX);
}

/* Returns the value for a check, which keeps a reserve below the edge. */
static double value_to_check(const struct confirmation *search, struct bracket edge) {
    if (edge.inside == 0) {
        return 0;
    }
    bool is_at_bound = step(search, edge.inside, NEIGHBOUR) == edge.inside;
    if (is_at_bound) {
        return edge.inside;
    }

    double middle = step(search, edge.inside, NARROW);
    if (edge.outside > 0) {
        middle = sqrt(edge.inside * edge.outside);
    }
    double factor = reserve(search, edge.inside);
    double value = nearest_allowed(search, search->goal == GOAL_MIN ? middle * factor : middle / factor);
    return is_harder(search, value, edge.inside) ? edge.inside : value;
}

/* Whether the short runs must stop, to leave time for the checks. */
static bool is_time_to_check(const struct confirmation *search, struct bracket edge) {
    if (edge.inside == 0) {
        return false;
    }
    if (has_spent(search, BRACKETING)) {
        return true;
    }

    bool is_roughly_known = edge.outside > 0 && width_of(edge) < NEIGHBOUR;
    return is_roughly_known &&
           left_s(search) < CHECKS_RESERVED * shortest_check_s(search, value_to_check(search, edge));
}

/* Returns the value for the short run after `latest`. It is the same value if no other is worth a run. */
static double next_in_bracket(const struct confirmation *search, struct bracket edge, const struct confirm_run *latest,
                              double factor) {
    if (edge.outside == 0) {
        return step(search, latest->value, factor);
    }
    if (edge.inside == 0) {
        return step(search, latest->value, fmin(1 / factor, served_share(latest)));
    }
    if (width_of(edge) > NARROW) {
        return nearest_allowed(search, sqrt(edge.inside * edge.outside));
    }
    return latest->value;
}

/* Narrows the bracket with short runs, starting at `value`. Until both ends are known, the steps grow from `factor`.
 * `edge.inside` has passed, and `edge.outside` overloads the server. An unknown end is 0. */
static struct bracket narrow_bracket(struct confirmation *search, const struct confirm_server *server,
                                     struct bracket edge, double value, double factor) {
    while (goes_on(search)) {
        bool is_known = value == edge.inside || value == edge.outside;
        if (is_known || is_time_to_check(search, edge)) {
            break;
        }

        if (overloads_server(search, server, value)) {
            edge.outside = value;
        } else {
            edge.inside = value;
        }
        if (!goes_on(search)) {
            break;
        }

        /* An overloaded server shows how much it can serve. A clearly higher load counts as too high without a run. */
        const struct confirm_run *latest = &search->runs.items[search->runs.count - 1];
        double too_high = nearest_allowed(search, NEIGHBOUR * value * served_share(latest));
        bool is_between = edge.inside > 0 && edge.inside < too_high && too_high < value;
        if (!latest->keeps_up && is_between) {
            edge.outside = too_high;
        }

        value = next_in_bracket(search, edge, latest, factor);
        factor = fmin(factor * factor, STEP_MAX);
    }
    return edge;
}

/* Checks that the server cannot carry much more than the accepted value. If it can, returns a harder value to check,
 * and otherwise 0. */
static double check_neighbour(struct confirmation *search, const struct confirm_server *server) {
    /* NEIGHBOUR, RESERVE and NARROW are factors by which `step` makes a value harder. search->missed is a value that
     * failed its check, or 0. */
    double next = step(search, search->value, NEIGHBOUR);
    bool is_at_bound = next == search->value;
    if (is_at_bound || next == search->missed) {
        return 0;
    }
    const struct confirm_run *run = measure_check(search, server, next, CHECK_RUN / 2 * search->budget_s);
    if (run == NULL) {
        return 0;
    }

    bool has_missed_check = search->missed > 0;
    if (has_missed_check && is_harder(search, next, search->missed)) {
        /* An easier value has failed, so a steady server would fail here too. */
        search->is_erratic = run->verdict == CONFIRM_MET;
        return 0;
    }
    if (run->verdict == CONFIRM_MISSED) {
        search->missed = next;
        return 0;
    }

    double promising = run->verdict == CONFIRM_MET ? next : 0;
    if (has_missed_check) {
        return promising;
    }

    /* No check has failed yet, so the edge lies further out than the short runs showed. */
    struct bracket edge = {.inside = next};
    edge = narrow_bracket(search, server, edge, step(search, next, RESERVE), NEIGHBOUR);
    double value = value_to_check(search, edge);
    bool is_clear_gain = is_harder(search, value, step(search, search->value, NARROW));
    return is_clear_gain ? value : promising;
}

/* Returns an easier value than that of a check which has not passed, or 0 if no such value is worth a check. */
static double easier_value(const struct confirmation *search, const struct confirm_run *run, int failures) {
    double factor = 1 / RESERVE;
    if (failures > 1) { /* a second overload is no accident, so the next rate lies below what the server has served */
        factor = served_share(run) / (RESERVE * RESERVE);
    }

    double value = step(search, run->value, factor);
    bool gains = search->value == 0 || is_harder(search, value, search->value);
    bool lacks_time = run->verdict == CONFIRM_UNDECIDED && shortest_check_s(search, value) > left_s(search);
    if (value == run->value || !gains || lacks_time) {
        return 0;
    }
    return value;
}

static void search_edge(struct confirmation *search, const struct confirm_server *server, double start) {
    bool has_prediction = search->predicted > 0;
    double factor = has_prediction ? NEIGHBOUR : STEP_MAX;
    struct bracket edge = narrow_bracket(search, server, (struct bracket){0}, start, factor);
    double value = value_to_check(search, edge);
    int failures = 0;

    /* The value 0 means that nothing is left to check. */
    while (value > 0) {
        /* Do not start a shortened check. It could fall between two stalls of the server, and pass by luck. */
        if (left_s(search) < CHECK_RUN * search->budget_s) {
            search->is_late = true;
            return;
        }
        const struct confirm_run *run = check(search, server, value, CHECK_RUN);
        if (run == NULL) {
            return;
        }

        if (run->verdict == CONFIRM_MET) {
            accept_latest(search);
            value = check_neighbour(search, server);
        } else if (run->verdict == CONFIRM_UNDECIDED) {
            failures++;
            value = easier_value(search, run, failures);
        } else if (run->is_beyond) { /* missed with too much load, or too few resources */
            search->missed = value;
            failures++;
            value = easier_value(search, run, failures);
        } else if (failures == 0 && is_harder(search, edge.inside, value)) {
            value = edge.inside; /* the reserve has made the load too low for an objective */
        } else {
            return;
        }
    }
}

/* ---- The best pool ---- */

struct pool_candidate {
    double size, throughputs[ROUNDS], median;
    size_t runs, misses;
    bool is_rejected; /* this pool size failed its check */
};

struct pool_candidates {
    struct pool_candidate items[SIZES_MAX];
    size_t count;
};

static void add_pool(struct pool_candidates *pools, double size) {
    for (size_t i = 0; i < pools->count; i++) {
        if (pools->items[i].size == size) {
            return;
        }
    }
    if (pools->count < SIZES_MAX) {
        pools->items[pools->count++] = (struct pool_candidate){.size = size};
    }
}

static bool is_eligible(const struct pool_candidate *pool) {
    return pool->runs > 0 && 2 * pool->misses <= pool->runs && !pool->is_rejected;
}

/* Returns the smallest pool with the throughput `enough`, else the pool with the most, or NULL if none is eligible. */
static struct pool_candidate *pick_pool(struct pool_candidates *pools, double enough) {
    struct pool_candidate *best = NULL;
    for (size_t i = 0; i < pools->count; i++) {
        struct pool_candidate *pool = &pools->items[i];
        if (!is_eligible(pool)) {
            continue;
        }
        if (best == NULL) {
            best = pool;
            continue;
        }

        /* Throughput above `enough` does not count, so all pools that reach it tie. */
        double gain = fmin(pool->median, enough) - fmin(best->median, enough);
        bool is_smaller_tie = gain == 0 && pool->size < best->size;
        if (gain > 0 || is_smaller_tie) {
            best = pool;
        }
    }
    return best;
}

static struct pool_candidate *fastest(struct pool_candidates *pools) { return pick_pool(pools, (double)INFINITY); }

/* Measures each pool once more. After POOL_RUNS_MIN runs, a pool needs the throughput `enough` to take part. */
static void run_round(struct confirmation *search, const struct confirm_server *server, struct pool_candidates *pools,
                      double enough) {
    for (struct pool_candidate *pool = pools->items; pool < pools->items + pools->count; pool++) {
        bool is_promising = is_eligible(pool) && pool->median >= enough;
        bool gets_another_run = pool->runs < POOL_RUNS_MIN || is_promising;
        if (!gets_another_run || has_spent(search, COMPARING)) {
            continue;
        }
        const struct confirm_run *run = measure_briefly(search, server, pool->size, POOL_RUN);
        if (run == NULL) {
            return;
        }

        pool->throughputs[pool->runs++] = run->throughput;
        pool->median = gsl_stats_median(pool->throughputs, 1, pool->runs);
        if (run->verdict == CONFIRM_MISSED) {
            pool->misses++;
        }
    }
}

static double error_of(const struct pool_candidate *pool) {
    return pool->runs > 1 ? statistics_sd(pool->throughputs, pool->runs) / sqrt((double)pool->runs) : 0;
}

/* Finds the range of sizes whose throughput equals the best, within the noise. */
static void find_equal_pools(struct confirmation *search, const struct pool_candidates *pools,
                             const struct pool_candidate *best) {
    search->same_from = best->size;
    search->same_to = best->size;
    for (size_t i = 0; i < pools->count; i++) {
        const struct pool_candidate *pool = &pools->items[i];
        if (pool->runs < POOL_RUNS_MIN) {
            search->is_late = true; /* the time ran out before this pool had its runs */
        }

        /* The noise is two standard errors of the difference, but at most the gap at which run_round drops a pool. */
        double noise_max = (1 - KEEP_SHARE) * best->median;
        double noise = fmin(2 * hypot(error_of(pool), error_of(best)), noise_max);
        bool is_as_fast = pool->median >= fmin(EQUAL * best->median, best->median - noise);
        if (!is_eligible(pool) || !is_as_fast) {
            continue;
        }

        search->same_from = fmin(search->same_from, pool->size);
        search->same_to = fmax(search->same_to, pool->size);
        if (noise > NOISY * best->median) {
            search->is_noisy = true;
        }
    }
}

/* Measures the sizes in rounds of short runs. */
static void compare_pools(struct confirmation *search, const struct confirm_server *server,
                          struct pool_candidates *pools) {
    for (int round = 0; round < ROUNDS; round++) {
        const struct pool_candidate *best = fastest(pools);
        if (best == NULL) {
            double any_throughput = 0;
            run_round(search, server, pools, any_throughput);
            continue;
        }

        /* The first sizes differ by a factor of 2. Once the best is roughly known, add the half steps beside it. */
        if (round == POOL_RUNS_MIN && !has_spent(search, BRACKETING)) {
            add_pool(pools, nearest_allowed(search, best->size * M_SQRT2));
            add_pool(pools, nearest_allowed(search, best->size / M_SQRT2));
        }
        if (left_s(search) < CHECKS_RESERVED * shortest_check_s(search, best->size)) {
            return;
        }
        run_round(search, server, pools, KEEP_SHARE * best->median);
    }
}

static void search_pool(struct confirmation *search, const struct confirm_server *server, double start) {
    struct pool_candidates pools = {0};
    /* Double and halve the size up to the bounds. add_pool ignores the repeats there. */
    for (int exponent = 0; exponent < SIZES_MAX; exponent++) {
        add_pool(&pools, nearest_allowed(search, ldexp(start, exponent)));
        add_pool(&pools, nearest_allowed(search, ldexp(start, -exponent)));
    }
    compare_pools(search, server, &pools);

    /* Check the smallest pool that is about as fast as the best, until one passes. */
    while (goes_on(search)) {
        const struct pool_candidate *best = fastest(&pools);
        if (best == NULL) {
            return;
        }

        struct pool_candidate *pool = pick_pool(&pools, EQUAL * best->median);
        const struct confirm_run *run = check(search, server, pool->size, CHECK_RUN / 2);
        if (run != NULL && run->verdict == CONFIRM_MET) {
            accept_latest(search);
            find_equal_pools(search, &pools, best);
            return;
        }
        pool->is_rejected = true;
    }
}

/* ---- The whole search ---- */

/* Whether a run with an easier value than the last run's did not miss the objectives. */
static bool has_unchecked_value(const struct confirmation *search) {
    for (size_t i = 0; i < search->runs.count; i++) {
        const struct confirm_run *run = &search->runs.items[i];
        if (run->verdict != CONFIRM_MISSED &&
            is_harder(search, search->runs.items[search->runs.count - 1].value, run->value)) {
            return true;
        }
    }
    return false;
}

/* Whether this run is the end of a check or of the whole search. */
static bool has_final_verdict(const struct confirmation *search, size_t index) {
    if (index + 1 == search->runs.count) {
        return true;
    }
    return search->runs.items[index].is_check && !search->runs.items[index + 1].continues;
}

/* Sets search->check to the undecided check that needs the least time. Returns that time, or infinity if there is no
 * such check. */
static double find_shortest_undecided(struct confirmation *search) {
    double check_s = (double)INFINITY;
    for (size_t i = 0; i < search->runs.count; i++) {
        const struct confirm_run *run = &search->runs.items[i];
        if (!has_final_verdict(search, i)) {
            continue;
        }
        if (run->verdict == CONFIRM_MISSED && search->goal != GOAL_BEST) {
            check_s = (double)INFINITY; /* the earlier checks had harder values, so time will not help them */
        }
        if (run->verdict != CONFIRM_UNDECIDED) {
            continue;
        }

        /* A check needs enough transactions (min_s), and enough cycles of think time (cycles_s). more_s estimates
         * the further time that would decide it. That estimate may be infinite, so it is capped. */
        double shortest_s = fmax(run->min_s, search->cycles_s);
        double longest_s = GROWTH_MAX * fmax(run->judged_s, shortest_s);
        double needed_s = fmin(run->judged_s + run->more_s, longest_s);
        if (needed_s < check_s) {
            check_s = needed_s;
            search->check = i;
        }
    }
    return check_s;
}

/* If only time was lacking, proposes a budget that leaves enough for a check after the short runs. */
static void estimate_budget(struct confirmation *search) {
    double check_s = find_shortest_undecided(search);

    /* The time may also have ended before an easier value had its check. Then the next budget has room for two more. */
    if (!isfinite(check_s) && search->is_late && has_unchecked_value(search)) {
        search->check = search->runs.count - 1;
        check_s = 3 * fmax(search->runs.items[search->check].judged_s, search->cycles_s);
    }
    if (!isfinite(check_s)) {
        return;
    }

    double short_runs_share = search->goal == GOAL_BEST ? COMPARING : BRACKETING;
    double check_share = 1 - short_runs_share - CHECK_MIN;
    double budget_s = fmax(SPARE * check_s / check_share, 2 * search->budget_s);
    search->needed_s = statistics_round(ceil(budget_s), 2);
}

static double first_value(const struct confirmation *search) {
    if (search->predicted > 0) {
        return search->predicted;
    }
    if (search->goal == GOAL_MIN) {
        return search->min; /* the fewest clients are sought from below, because more clients may commit less */
    }
    return search->is_whole ? FIRST_COUNT : FIRST_RATE;
}

void confirm_search(struct confirmation *search, const struct confirm_server *server) {
    double start = nearest_allowed(search, first_value(search));
    if (search->goal == GOAL_BEST) {
        search_pool(search, server, start);
    } else {
        search_edge(search, server, start);
    }

    if (search->value == 0) {
        estimate_budget(search);
    }
}
