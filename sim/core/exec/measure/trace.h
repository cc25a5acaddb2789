/* trace.h - records the timeline of a short run, and the waits-for graph at one instant. Tracing does not change the
 * run.
 *
 * An actor's time is divided into spans, each in one state. The end of an attempt is a mark: a span of length 0.
 * Each actor has a lane. In an open system, a lane is reused after its transaction has ended.
 *
 * With several sites, each coordinator's lane is followed by a lane for its branches at each site that it has visited.
 * A message is a span in the sender's lane.
 *
 * Invariants
 *  1. The spans of a lane are ordered and do not overlap. In a closed system they cover the whole measured window.
 *     Messages are exceptions, and so are branches, which may outlive their transaction.
 *  2. Times count from the start of the run. Spans, except messages, are cut off at the ends of the window. */
#ifndef CCSIM_CORE_EXEC_MEASURE_TRACE_H
#define CCSIM_CORE_EXEC_MEASURE_TRACE_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/memory.h"

enum trace_what {
    TRACE_THINK,     /* a client between two transactions */
    TRACE_ADMISSION, /* queued for a connection */
    TRACE_RUN,       /* at a CPU or a disk */
    TRACE_QUEUE,     /* queued for a CPU or a disk */
    TRACE_WAIT,      /* waits for another transaction */
    TRACE_CLIENT,    /* think time inside a transaction, or a round trip */
    TRACE_LOG,       /* waits for the log flush */
    TRACE_DELAY,     /* restart delay */
    TRACE_REMOTE,    /* a coordinator waits for a message */
    TRACE_OPEN,      /* a branch between two requests */
    TRACE_PREPARED,  /* a branch waits for the decision */
    TRACE_REPLICAS,  /* waits for a majority of the log's replicas */
    TRACE_TIMESTAMP, /* the algorithm waits for its oracle or its clock */
    TRACE_COMMIT,    /* marks: the ends of attempts */
    TRACE_ROLLBACK,
    TRACE_ABORT,
    TRACE_RELEASE, /* the end of a branch */
    TRACE_MESSAGE,
    TRACE_WHAT_COUNT
};

/* The largest number of blockers that is recorded for one wait. */
enum { TRACE_BLOCKERS_MAX = 64 };

/* With this key, the member `table` is the workload's whole name for what a transaction waits for. */
#define TRACE_NO_KEY INT64_MIN

/* The names of the states in output files. */
extern const char *const trace_words[TRACE_WHAT_COUNT];

/* Stands in place of a row in the mark of an abort that also wastes what its sequence has committed. */
#define TRACE_SEQUENCE "sequence"

/* A transaction of a run. */
struct trace_name {
    uint64_t terminal, number; /* terminal 0: the number-th arrival of an open system */
    uint32_t lane;             /* from 1 */
    uint32_t site;
    bool is_branch;
};

struct trace_span {
    struct trace_name who;
    enum trace_what what;
    uint64_t attempt; /* from 1; 0: between two transactions */
    int64_t from_ns, to_ns;
    const char *reason; /* name of the abort reason, or NULL */
    const char *table;  /* with `key`, the row that is waited for; or NULL */
    int64_t key;
    int64_t first_key, latest_key; /* the keys of the attempt's first and latest row, or TRACE_NO_KEY */
    size_t first, count;           /* the blockers at the start of a wait, as a range of trace.names */
    const char *message;           /* the kind of a message, or NULL. Its receiver is trace.names[first] */
};

/* An edge of the waits-for graph: `from` waits for `to`. With several sites, their lanes only tell attempts apart. */
struct trace_edge {
    struct trace_name from, to;
    const char *table;
    int64_t key;
};

/* The unfinished span of a lane. Private to trace.c. */
struct trace_open {
    struct trace_span span;
    bool open, queued;
    bool awaits_end;             /* the attempt has outlasted the window, and has not ended yet */
    struct trace_name committer; /* of the lane's latest commit */
};

struct trace {
    int64_t at_ns;    /* input: when to record `edges`; negative: never */
    size_t spans_max; /* input: further spans are dropped, and `full` is set */
    bool runs_on; /* input: the run continues after the window to fill `later_ends`. Its result is then meaningless */
    bool full;
    bool has_graph, has_deadlock;
    int64_t deadlock_ns;    /* when the algorithm found the window's first deadlock */
    bool is_over;           /* the window has ended */
    size_t later_pauses;    /* the number of pauses after the window */
    int64_t from_ns, to_ns; /* the time that was traced */
    uint32_t lanes;
    VECTOR(struct trace_span) spans;      /* in order of their ends */
    VECTOR(struct trace_span) later_ends; /* the marks of the attempts that outlast the window */
    VECTOR(struct trace_name) names;
    VECTOR(struct trace_edge) edges;  /* a reported cycle, then the other waits, oldest first */
    VECTOR(char *) tables;            /* names that outlive the run */
    VECTOR(struct trace_open) open;   /* by actor */
    VECTOR(char *) sites;             /* the names of the sites; empty with one site */
    VECTOR(struct trace_name) owners; /* with several sites: a user of each lane */
};

void trace_free(struct trace *trace);

struct world;
struct actor;
struct txn;

/* Starts tracing. This function and the following ones are private to exec. */
void trace_start(struct world *world);
/* Called before an actor resumes, and after it pauses. */
void trace_goes_on(struct world *world, struct actor *actor);
void trace_pauses(struct world *world, struct actor *actor);
/* Marks the end of an attempt: TRACE_COMMIT, TRACE_ROLLBACK, or TRACE_ABORT with the reason's name. */
void trace_ends(struct world *world, const struct actor *actor, enum trace_what what, const char *reason);
void trace_message(struct world *world, const struct actor *from, const struct actor *to, const char *kind,
                   int64_t arrival_ns);
/* Records the waits-for graph. Call it after all events at trace.at_ns. */
void trace_graph(struct world *world);
/* Called before a victim is chosen. At trace.at_ns, it records the graph, because the cycle may not outlast the instant.
 * Each transaction of `cycle` waits for the previous one. */
void trace_deadlock(struct world *world, struct txn *const *cycle, size_t count);
/* Closes the open spans at the end of the window. */
void trace_finish(struct world *world);
/* Whether the run should continue after trace_finish, because `later_ends` is incomplete. */
bool trace_awaits_ends(const struct trace *trace);

/* ---- trace_sites.c ---- */
void trace_sites_start(struct world *world);
void trace_sites_name(const struct actor *member, struct trace_name *name);
/* The state of a coordinator or a branch. `otherwise` is the state that it would have with one site. */
enum trace_what trace_sites_state(const struct world *world, const struct actor *actor, enum trace_what otherwise);
void trace_sites_finish(struct trace *trace);

#endif
