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
#define STARVATION_WARNING \
    "the response and wait times are too low, because they omit the transactions that were unfinished at the end."

/* A point gets the first kind that applies. Causes come before their effects. */
enum starvation_kind {
    STARVATION_NONE,
    STARVATION_POOL,         /* the pool of connections is deadlocked */
    STARVATION_OVERLOAD,     /* an open system cannot keep up with its arrivals */
    STARVATION_NO_COMMITS,   /* nothing committed */
    STARVATION_BURST,        /* the duration ended before a burst did */
    STARVATION_SHORTFALL,    /* a type fails, changes no row or runs dry (shortfall.h) */
    STARVATION_ONE_TERMINAL, /* one client made nearly all commits */
    STARVATION_TYPE,         /* the transactions of one type do not end */
    STARVATION_STUCK,        /* unfinished transactions are far older than any that ended */
    STARVATION_SOME,         /* many clients hardly commit, or the response times contradict Little's law */
    STARVATION_GAVE_UP,      /* many transactions gave up */
    STARVATION_SHORT,        /* the runs are too short for their transactions, so even the throughput may be wrong */
    STARVATION_SHORT_TIMES,  /* the runs are too short for the response times, but the throughput is steady */
    STARVATION_KINDS
};

static inline bool starvation_is_short(enum starvation_kind kind) {
    return kind == STARVATION_SHORT || kind == STARVATION_SHORT_TIMES;
}

enum starvation_cause {
    STARVATION_ABORTED,     /* transactions abort again and again */
    STARVATION_ROLLED_BACK, /* the programs roll their transactions back */
    STARVATION_BLOCKED,     /* transactions wait for other transactions */
    STARVATION_UNFINISHED,  /* transactions take longer than the measured time */
    STARVATION_IDLE,        /* no transaction was running */
};

struct starvation {
    enum starvation_kind kind;
    enum starvation_cause cause;
    const char *abort_reason; /* the most frequent reason, such as "deadlock"; NULL if nothing aborted */
    bool mostly_aborts;       /* more attempts aborted than committed */
    bool partial;             /* found only in some replications */
    char type[64];            /* the name of the starved transaction type, or "" */
    /* Ranks the points of one kind. For an overload, it is the growth of the backlog per second. For stuck transactions
     * and a deadlocked pool, it is the age in seconds. For a burst, it is the number of unfinished transactions. */
    double severity;
};

/* Returns the value of a column of summary.csv in `row`, or not-a-number if the cell is empty or missing. */
typedef double starvation_reader(const void *row, const char *column);

/* The counts of one transaction type, as means over the replications. */
struct starvation_type {
    const char *name;
    double ended; /* commits and rollbacks */
    double aborts;
    double waits;
};

struct starvation_evidence {
    const struct run_spec *spec; /* NULL if the point's settings are unknown. Some kinds cannot be found then */
    starvation_reader *read;
    const void *means;       /* the point's row of summary.csv */
    const void *const *runs; /* its rows of runs.csv. Means can hide a starved run */
    size_t run_count;
    const struct starvation_type *types;
    size_t type_count;
    bool has_shortfall;
};

struct starvation starvation_judge_point(const struct starvation_evidence *evidence);
/* In the next two functions, `cells` is one run, or the means of a point. */
bool starvation_is_overloaded(starvation_reader *read, const void *cells, const struct run_spec *spec);
/* Whether unfinished transactions have spent much of the time in the system, so that the response times are too low. */
bool starvation_omits_times(starvation_reader *read, const void *cells, const struct run_spec *spec);
/* Judges one run of the planner, and finds only STARVATION_NO_COMMITS and STARVATION_ONE_TERMINAL. The planner has its own
 * tests for backlogs and hidden delays. */
struct starvation starvation_judge(starvation_reader *read, const void *row, double terminals);

/* A few words for a caption, such as "nothing committed" or "the system is overloaded". */
const char *starvation_fact(enum starvation_kind kind);
/* Adds the words that follow the fact: " in some replications, because transactions stayed blocked". They may be empty. */
void starvation_add_details(const struct starvation *starvation, struct text *out);
/* Adds the fact and its details, without a capital or a full stop. Adds nothing for STARVATION_NONE. */
void starvation_add_sentence(const struct starvation *starvation, struct text *out);

/* Whether the column is a time per committed transaction, which is misleading at a marked point. */
bool starvation_distorts(const char *column);

#endif
