/* cycle.h - finds and classifies the shortest cycle through a node. Private to the certifier. */
#ifndef CCSIM_CORE_CERTIFIER_CYCLE_H
#define CCSIM_CORE_CERTIFIER_CYCLE_H

#include "sim/core/certifier/flaw.h"
#include "sim/core/certifier/graph.h"

/* Restrictions on the edges of a cycle. */
enum cycle_sort {
    CYCLE_ANY,
    CYCLE_WRITES, /* only write-write (ww) edges */
    CYCLE_FLOW,   /* only write-write and write-read (wr) edges */
    CYCLE_SINGLE, /* at most one read-write (rw) edge, on a row or a predicate */
    CYCLE_ITEMS,  /* no rw edge on a predicate */
    CYCLE_APART,  /* no two rw edges next to each other */
    /* For mixed isolation levels (certifier.h): */
    CYCLE_OWED,       /* only edges that count at the levels that the transactions requested */
    CYCLE_APART_OWED, /* like CYCLE_APART, with rw edges only from transactions at SI or SER */
    CYCLE_SERIAL      /* only edges between transactions at SER */
};

struct cycle {
    VECTOR(struct edge) edges;
};

/* Finds the shortest cycle of the given sort that starts and ends at `start`. Returns false if there is none. */
bool cycle_find(struct graph *graph, struct node *start, enum cycle_sort sort, struct cycle *cycle);
/* Finds a CYCLE_SINGLE through the source of the edge. All its edges are on the row of that edge. If the edge has a
 * target, the search follows it too, although the graph lacks it. */
bool cycle_find_on_row(struct graph *graph, const struct edge *edge, struct cycle *cycle);

/* Finds the simplest kind of cycle through `start`, stores it in `cycle`, and returns its Adya class. Returns
 * FLAW_COUNT if there is no cycle. */
enum flaw cycle_classify(struct graph *graph, struct node *start, struct cycle *cycle);

/* Returns the Adya class (G0 to G2) of the given cycle. */
enum flaw cycle_flaw(const struct cycle *cycle);

/* Returns the cycle's common name (lost update, write skew, phantom), or FLAW_COUNT if it has none. */
enum flaw cycle_nickname(const struct cycle *cycle);

struct flaw_split cycle_split(const struct cycle *cycle);

#endif
