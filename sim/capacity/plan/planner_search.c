/* planner_search.c - searches for the values at which the objectives stop being met. Each point and replication has
 * its own search (lane).
 *
 * 1. Except for a rate, try all rungs: values that double from the lower bound. The scalability law is fitted to
 *    them. For a rate, halve the start value until the objectives are met.
 * 2. If no trial meets them, a value between two trials still may. The margin of the worst objective has a single
 *    peak, provided that each objective's margin has. So bisect on both sides of the trial with the best margin.
 * 3. Once a trial meets them, double or halve until a value fails. Then bisect. For a rate, interpolate the
 *    margins instead, but try only rates that a bisection to a width of 0.5% could reach (the grid). Find the
 *    requested end of the range first, then the other end.
 *
 * The lanes of the first replication finish before the others start, so no value depends on the number of workers.
 * If such a lane meets the objectives, it is the guide of the point's other lanes. They start at the guide's edge
 * and move outwards through its trials, whose distances grow. They use the same grid as an unguided search, so both
 * find the same edge if there is only one.
 *
 * Invariant: if `found` is set, the trials `first` to `last` meet the objectives, and their neighbours do not. */
#include <math.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/stats/statistics.h"

enum { RATE_DIGITS = 4, AROUND = 2 };
#define RATE_WIDTH      .005 /* relative width at which the bisection of a rate stops */
#define SHARE_MIN       .2   /* each trial removes about this share of the gap or more, even if the estimate is bad */
#define IMPROVEMENT_MAX 2    /* safety factor on how much the margin can improve between trials; see may_meet_between */

/* Returns the finished search of the point's first replication, from whose result this lane starts, or NULL. */
static const struct edge_search *guide_of(const struct plan *plan, const struct edge_search *search) {
    return search->replication > 1 && plan->searches.items[search->point].found ? &plan->searches.items[search->point]
                                                                                : NULL;
}

void edge_searches_open(struct plan *plan, uint64_t first, uint64_t last) {
    for (uint64_t replication = first; replication <= last; replication++) {
        for (size_t point = 0; point < plan->facts->points; point++) {
            struct edge_search search = {.point = point, .replication = replication};
            const struct edge_search *guide = guide_of(plan, &search);
            search.next = guide != NULL && plan->sweep_count == 0 ? edge_search_edge(guide, true).inside : plan->start;
            vector_push(&plan->searches, search);
            for (size_t i = 0; i < plan->sweep_count; i++) {
                plan_ask(plan, point, replication, plan->sweep_values[i]);
            }
        }
    }
}

bool edge_searches_ask(struct plan *plan) {
    bool any = false;
    for (size_t i = 0; i < plan->searches.count; i++) {
        const struct edge_search *search = &plan->searches.items[i];
        if (search->next > 0) {
            plan_ask(plan, search->point, search->replication, search->next);
            any = true;
        }
    }
    return any;
}

/* --- what was tried --- */

struct plan_edge edge_search_edge(const struct edge_search *search, bool upper) {
    const struct trial *tried = search->tried.items;
    if (upper) {
        bool is_last = search->last + 1 == search->tried.count;
        return (struct plan_edge){tried[search->last].value, is_last ? 0 : tried[search->last + 1].value};
    }
    return (struct plan_edge){tried[search->first].value, search->first == 0 ? 0 : tried[search->first - 1].value};
}

/* Returns the trial with the best margin. A tie goes to the lower load or to more CPUs. */
static size_t closest_of(const struct plan *plan, const struct edge_search *search) {
    const struct trial *tried = search->tried.items;
    size_t best = 0;
    for (size_t i = 1; i < search->tried.count; i++) {
        bool is_equal = tried[i].margin == tried[best].margin;
        best = tried[i].margin > tried[best].margin || (is_equal && plan_wants_min(plan)) ? i : best;
    }
    return best;
}

/* Sets `first` and `last` to the lowest range of consecutive trials that meet the objectives. */
static void find_met_range(const struct plan *plan, struct edge_search *search) {
    const struct trial *tried = search->tried.items;
    size_t count = search->tried.count, i = 0;
    while (i < count && !tried[i].met) {
        i++;
    }
    search->found = i < count;
    search->first = search->last = search->found ? i : closest_of(plan, search);
    while (search->found && search->last + 1 < count && tried[search->last + 1].met) {
        search->last++;
    }
}

static void record_trial(const struct plan *plan, struct edge_search *search, double value) {
    const struct probe *probe = plan_find(plan, search->point, search->replication, value);
    CHECK(probe != NULL);
    struct trial trial = {value, plan_margin(plan, &probe->outcome), plan_meets(plan, &probe->outcome)};
    vector_push(&search->tried, trial);
    for (size_t i = search->tried.count - 1; i > 0 && search->tried.items[i - 1].value > value; i--) {
        search->tried.items[i] = search->tried.items[i - 1];
        search->tried.items[i - 1] = trial;
    }
    find_met_range(plan, search);
}

/* --- choosing the next value; 0 means that there is none --- */

static double round_rate(double rate) { return statistics_round(rate, RATE_DIGITS); }

static double between(const struct plan *plan, double a, double b) {
    double low = fmin(a, b), high = fmax(a, b);
    if (plan_is_whole(plan)) {
        return high - low > 1 ? floor((low + high) / 2) : 0;
    }
    double middle = round_rate(sqrt(low * high));
    return high / low > 1 + RATE_WIDTH && middle > low && middle < high ? middle : 0;
}

static double outwards(const struct plan *plan, double value, bool up) {
    if (plan->sweep_count > 0) {
        return 0; /* both bounds have been tried already */
    }
    double next = up ? fmin(round_rate(value * 2), plan->max) : fmax(round_rate(value / 2), plan->min);
    return next != value ? next : 0;
}

/* Returns the two neighbouring rates around `target` at which doubling, halving and bisection would end. */
static struct plan_edge grid_around(const struct plan *plan, double target) {
    bool up = target > plan->start;
    struct plan_edge cell = {plan->start, outwards(plan, plan->start, up)};
    while (cell.outside > 0 && (target > cell.outside) == up) {
        cell = (struct plan_edge){cell.outside, outwards(plan, cell.outside, up)};
    }
    for (double middle; cell.outside > 0 && (middle = between(plan, cell.inside, cell.outside)) > 0;) {
        *((target > middle) == up ? &cell.inside : &cell.outside) = middle;
    }
    return cell;
}

/* Estimates the rate between two trials at which the margin is 0. A response time grows without bound near overload, so a
 * miss counts relative to the measured value and not to the limit. */
static double estimate_edge(const struct trial *inside, const struct trial *outside) {
    if (inside->margin <= 0 || outside->margin >= 0 || isinf(inside->margin) || isinf(outside->margin)) {
        return sqrt(inside->value * outside->value);
    }
    double miss = -outside->margin / (1 - outside->margin), share = inside->margin / (inside->margin + miss);
    return inside->value + (outside->value - inside->value) * fmin(fmax(share, SHARE_MIN), 1 - SHARE_MIN);
}

static bool is_within(struct plan_edge gap, double value) {
    return value > fmin(gap.inside, gap.outside) && value < fmax(gap.inside, gap.outside);
}

/* Returns the untried rate of the grid that is nearest to the estimate of the lane's upper or lower edge. */
static double interpolate(const struct plan *plan, const struct edge_search *search, bool up) {
    const struct trial *inside = &search->tried.items[up ? search->last : search->first];
    double target = estimate_edge(inside, up ? inside + 1 : inside - 1);
    struct plan_edge gap = edge_search_edge(search, up), cell = grid_around(plan, target);
    double a = is_within(gap, cell.inside) ? cell.inside : 0, b = is_within(gap, cell.outside) ? cell.outside : 0;
    return fabs(a - target) < fabs(b - target) ? a : b;
}

/* A lane with a large margin is far from its edge, so it takes long steps. With a lower limit among the objectives, a long
 * step could jump over the whole range that meets them. */
static double stride_from(const struct plan *plan, const struct trial *trial) {
    return plan->sweep_count > 0 || plan_asks_for_more(plan) || isinf(trial->margin) ? 0 : fabs(trial->margin);
}

/* Returns the guide's trial that lies within `gap` and is nearest to the guide's upper or lower edge. The gap leads up
 * or down from gap.inside, and has no end if gap.outside is 0. Skips the trials whose absolute margin is below
 * `stride`, except the lowest and the highest trial. */
static double guided(const struct edge_search *guide, struct plan_edge gap, double stride, bool up, bool upper_edge) {
    double low = up ? gap.inside : gap.outside, high = up ? gap.outside : gap.inside, best = 0;
    for (size_t i = 0; guide != NULL && i < guide->tried.count; i++) {
        double value = guide->tried.items[i].value;
        bool is_nearer = best == 0 || i <= (upper_edge ? guide->last : guide->first);
        bool is_far = fabs(guide->tried.items[i].margin) >= stride || i == 0 || i + 1 == guide->tried.count;
        best = value > low && (value < high || high == 0) && is_far && is_nearer ? value : best;
    }
    return best;
}

/* Returns a value between the edge and the next trial. Without such a trial, returns a value beyond the edge. */
static double beside(const struct plan *plan, const struct edge_search *search, bool up) {
    struct plan_edge edge = edge_search_edge(search, up);
    /* If all objectives are upper limits, assume that they also hold at lower rates, and do not search there. */
    if (edge.outside == 0 && !up && !plan_asks_for_more(plan)) {
        return 0;
    }
    if (edge.outside > 0 && plan->sweep_count == 0) {
        return interpolate(plan, search, up);
    }
    double stride = stride_from(plan, &search->tried.items[up ? search->last : search->first]);
    double next = guided(guide_of(plan, search), edge, stride, up, up);
    if (next > 0) {
        return next;
    }
    return edge.outside > 0 ? between(plan, edge.inside, edge.outside) : outwards(plan, edge.inside, up);
}

/* Returns true if a value between the best trial and `neighbour` might meet the objectives. Assumes that the margin
 * improves by at most IMPROVEMENT_MAX times its spread within AROUND trials of the best one. */
static bool may_meet_between(const struct edge_search *search, const struct trial *neighbour) {
    double margin = search->tried.items[search->first].margin, min = margin;
    for (size_t i = 0; i < search->tried.count; i++) {
        bool is_near = i + AROUND >= search->first && i <= search->first + AROUND;
        double other = search->tried.items[i].margin;
        min = is_near && !isinf(other) ? fmin(min, other) : min;
    }
    return isinf(neighbour->margin) || -margin <= IMPROVEMENT_MAX * (margin - min);
}

/* Chooses the next value while no trial meets the objectives. It goes down to the lower bound, then up while the
 * margin does not worsen. Then it bisects the wider gap next to the best trial. */
static double seek(const struct plan *plan, const struct edge_search *search) {
    const struct trial *lowest = search->tried.items, *highest = lowest + search->tried.count - 1;
    const struct trial *closest = lowest + search->first;
    double lower = outwards(plan, lowest->value, false);
    if (lower > 0 || isinf(closest->margin)) {
        return lower;
    }
    double higher = highest->margin == closest->margin ? outwards(plan, highest->value, true) : 0;
    if (higher > 0) {
        return higher;
    }
    double above = closest < highest && may_meet_between(search, closest + 1) ? beside(plan, search, true) : 0;
    double below = closest > lowest && may_meet_between(search, closest - 1) ? beside(plan, search, false) : 0;
    return below == 0 || above * below > closest->value * closest->value ? above : below;
}

/* Like seek, but first tries the values of the first replication (the guide) below those that this lane has tried.
 * If an objective is a lower limit, it then tries the guide's higher values. */
static double seek_guided(const struct plan *plan, const struct edge_search *search) {
    const struct edge_search *guide = guide_of(plan, search);
    struct plan_edge below = {search->tried.items[0].value, 0},
                     above = {search->tried.items[search->tried.count - 1].value, 0};
    double next = guided(guide, below, stride_from(plan, search->tried.items), false, true);
    next = next > 0 || !plan_asks_for_more(plan) ? next : guided(guide, above, 0, true, true);
    return next > 0 ? next : seek(plan, search);
}

static double next_value(const struct plan *plan, const struct edge_search *search) {
    if (search->tried.count < plan->sweep_count) {
        return plan->sweep_values[search->tried.count];
    }
    if (!search->found) {
        return seek_guided(plan, search);
    }
    bool up = !plan_wants_min(plan);
    double next = beside(plan, search, up);
    return next > 0 ? next : beside(plan, search, !up);
}

void edge_searches_advance(struct plan *plan) {
    for (size_t i = 0; i < plan->searches.count; i++) {
        struct edge_search *search = &plan->searches.items[i];
        if (search->next > 0) {
            record_trial(plan, search, search->next);
            search->next = next_value(plan, search);
        }
    }
}
