/* mark.h - finds the points whose numbers omit starved or unfinished transactions.
 *
 * Response times cover committed transactions only. At such a point they are missing, or they look excellent although
 * many clients never get an answer. Tables, summary.csv, warnings, figures and the web page all take their mark from here.
 * The judgement needs only columns of the result files, so stored and measured runs get it too. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_MARK_H
#define CCSIM_EXPERIMENTS_ANALYSIS_MARK_H

#include <stdbool.h>

#include "sim/core/base/text/text.h"
#include "sim/core/exec/spec/run_spec.h"

/* A measured run warns with these words, because it cannot know whether its point will get a mark. */
#define MARK_WARNING \
    "the response and wait times are too low, because they omit the transactions that were unfinished at the end."

/* A point gets the first kind that applies. Causes come before their effects. */
enum mark_kind {
    MARK_NONE,
    MARK_POOL,        /* the pool of connections is deadlocked */
    MARK_OVERLOAD,    /* an open system cannot keep up with its arrivals */
    MARK_NO_COMMITS,  /* nothing committed */
    MARK_BURST,       /* the duration ended before a burst did */
    MARK_SHORTFALL,   /* a type fails, changes no row or runs dry (shortfall.h) */
    MARK_ONE_CLIENT,  /* one client made nearly all commits */
    MARK_TYPE,        /* the transactions of one type do not end */
    MARK_STUCK,       /* unfinished transactions are far older than any that ended */
    MARK_SOME,        /* many clients hardly commit, or the response times contradict Little's law */
    MARK_GAVE_UP,     /* many transactions gave up */
    MARK_SHORT,       /* the runs are too short for their transactions, so even the throughput may be wrong */
    MARK_SHORT_TIMES, /* the runs are too short for the response times, but the throughput is steady */
    MARK_KINDS
};

static inline bool mark_is_short(enum mark_kind kind) { return kind == MARK_SHORT || kind == MARK_SHORT_TIMES; }

enum mark_cause {
    MARK_ABORTED,     /* transactions abort again and again */
    MARK_ROLLED_BACK, /* the programs roll their transactions back */
    MARK_BLOCKED,     /* transactions wait for other transactions */
    MARK_UNFINISHED,  /* transactions take longer than the measured time */
    MARK_IDLE,        /* no transaction was running */
};

struct mark {
    enum mark_kind kind;
    enum mark_cause cause;
    const char *abort_reason; /* the most frequent reason, such as "deadlock"; NULL if nothing aborted */
    bool mostly_aborts;       /* more attempts aborted than committed */
    bool partial;             /* found only in some replications */
    char type[64];            /* the name of the starved transaction type, or "" */
    /* Ranks the points of one kind. For an overload, it is the growth of the backlog per second. For stuck transactions
     * and a deadlocked pool, it is the age in seconds. For a burst, it is the number of unfinished transactions. */
    double severity;
};

/* Returns the value of a column of summary.csv in `row`, or not-a-number if the cell is empty or missing. */
typedef double metric_reader(const void *row, const char *column);

/* The counts of one transaction type, as means over the replications. */
struct mark_type {
    const char *name;
    double ended; /* commits and rollbacks */
    double aborts;
    double waits;
};

struct mark_evidence {
    const struct run_spec *spec; /* NULL if the point's settings are unknown. Some kinds cannot be found then */
    metric_reader *read;
    const void *means;       /* the point's row of summary.csv */
    const void *const *runs; /* its rows of runs.csv. Means can hide a starved run */
    size_t run_count;
    const struct mark_type *types;
    size_t type_count;
    bool has_shortfall;
};

struct mark mark_judge(const struct mark_evidence *evidence);
/* In the next two functions, `cells` is one run, or the means of a point. */
bool mark_is_overloaded(metric_reader *read, const void *cells, const struct run_spec *spec);
/* Whether unfinished transactions have spent much of the time in the system, so that the response times are too low. */
bool mark_omits_times(metric_reader *read, const void *cells, const struct run_spec *spec);
/* Judges one run of the planner, and finds only MARK_NO_COMMITS and MARK_ONE_CLIENT. The planner has its own
 * tests for backlogs and hidden delays. */
struct mark mark_judge_run(metric_reader *read, const void *row, double terminals);

/* A few words for a caption, such as "nothing committed" or "the system is overloaded". */
const char *mark_fact(enum mark_kind kind);
/* Adds the words that follow the fact: " in some replications, because transactions stayed blocked". They may be empty. */
void mark_add_details(const struct mark *mark, struct text *out);
/* Adds the fact and its details, without a capital or a full stop. Adds nothing for MARK_NONE. */
void mark_add_sentence(const struct mark *mark, struct text *out);

/* Whether the column is a time per committed transaction, which is misleading at a marked point. */
bool mark_distorts(const char *column);

#endif
