/* edge_search.h - searches for the values at which the objectives stop being met. Each point and replication has
 * its own search.
 *
 * 1. Except for a rate, try the sweep: values that double from the lower bound. The scalability law is fitted to
 *    them. For a rate, halve the start value until the objectives are met.
 * 2. If no trial meets them, a value between two trials still may. The margin of the worst objective has a single
 *    peak, provided that each objective's margin has. So bisect on both sides of the trial with the best margin.
 * 3. Once a trial meets them, double or halve until a value fails. Then bisect. For a rate, interpolate the
 *    margins instead, but try only rates that a bisection to a width of 1.5% could reach (the grid). Find the
 *    requested end of the range first, then the other end.
 *
 * The searches of the first replication finish before the others start, so no value depends on the number of workers.
 * If such a search meets the objectives, it is the guide of the point's other searches. They start at the guide's edge
 * and move outwards through its trials, whose distances grow. They use the same grid as an unguided search, so both
 * find the same edge if there is only one.
 *
 * Invariant: if `found` is set, the trials `first` to `last` meet the objectives, and their neighbours do not. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_EDGE_SEARCH_H
#define CCSIM_CAPACITY_PLAN_SEARCH_EDGE_SEARCH_H

#include "sim/capacity/plan/answer/plan.h"

/* A value of the varied key that the search of one replication has tried. */
struct trial {
    double value, margin; /* see plan_margin */
    bool met, is_unlimited;
};

struct edge_search {
    size_t point;
    uint64_t replication;
    VECTOR(struct trial) tried; /* from the lowest value to the highest */
    bool found;                 /* some trial meets the objectives */
    size_t first, last;         /* range of trials that meet the objectives; if none does, the closest trial */
    double next;                /* the next value to try; 0: the search is finished */
};

/* One end of the range that meets the objectives: the last value inside, and the nearest tried value outside (0 if
 * none). */
struct plan_edge {
    double inside, outside;
};

/* The searches of all points, replication by replication. */
struct edge_searches {
    struct edge_search *items;
    size_t count, capacity;
};

enum edge_side { EDGE_LOWER, EDGE_UPPER };

/* Returns the end of the range at which the answer lies. */
static inline enum edge_side edge_wanted_side(const struct plan *plan) {
    return plan_wants_min(plan) ? EDGE_LOWER : EDGE_UPPER;
}

static inline enum edge_side edge_other_side(const struct plan *plan) {
    return plan_wants_min(plan) ? EDGE_UPPER : EDGE_LOWER;
}

/* Opens the searches of the replications `first` to `last`. Replication 1 must finish before another one opens. */
void edge_searches_open(struct plan *plan, struct edge_searches *searches, uint64_t first, uint64_t last);

void edge_searches_free(struct edge_searches *searches);
/* Requests the next probe of each search. Returns false if all searches are finished. */
bool edge_searches_ask(struct plan *plan, const struct edge_searches *searches);

struct plan_edge edge_search_edge(const struct edge_search *search, enum edge_side side);
/* Records the computed probes in their searches, and chooses the next values. */
void edge_searches_advance(const struct plan *plan, struct edge_searches *searches);

#endif
