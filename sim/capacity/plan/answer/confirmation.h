/* confirmation.h - the settings, runs and result of the search on a real server. server/confirm.h explains the search. */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_CONFIRMATION_H
#define CCSIM_CAPACITY_PLAN_ANSWER_CONFIRMATION_H

#include "sim/core/base/memory.h"

/* Which of the values that meet the objectives is the answer. GOAL_BEST: the value with the best throughput. */
enum plan_goal { GOAL_MAX, GOAL_MIN, GOAL_BEST };

enum confirm_verdict {
    CONFIRM_MISSED,
    CONFIRM_UNDECIDED, /* no objective was missed, but the run is too short to confirm the value */
    CONFIRM_MET
};

struct confirm_run {
    double value, warmup_s, duration_s;
    bool is_check;
    bool continues;   /* the run continues the check before it, and its verdict covers both */
    double judged_s;  /* the time that the verdict covers */
    double longest_s; /* the longest of the runs that the verdict covers */
    /* confirm_server.measure sets the fields from here on. */
    enum confirm_verdict verdict;
    bool keeps_up; /* false: an overload that is too clear to be chance */
    /* The run had too much load for the objectives, or with GOAL_MIN too few resources. */
    bool is_beyond;
    bool is_cold; /* even the fastest transaction took longer than the warm-up, which looks like an overload */
    double throughput;
    double served_share; /* the share of the value that the server can serve at most; 1 if that is unknown */
    double response_s;   /* the median response time; NaN without commits */
    double min_s;        /* the time in which this value gives enough transactions for a check */
    double more_s;       /* if undecided: the length of a further run that should decide; may be infinite */
};

struct confirmation {
    enum plan_goal goal;
    bool is_whole;
    double min, max, budget_s;
    double predicted; /* 0: there is no prediction */
    double cycles_s;  /* the shortest check that the clients' think time allows */

    VECTOR(struct confirm_run) runs; /* the caller frees them */
    double value;                    /* 0: no value has passed a check */
    size_t check;                    /* the index in `runs` of the check that gave `value` or `needed_s` */
    double missed;                   /* the nearest value beyond `value` that failed a check, or 0 */
    double needed_s;                 /* if only time was lacking for a `value`: the budget to try next. Otherwise 0 */
    double same_from, same_to;       /* the pools that commit as much as the best, within the noise */
    bool is_noisy;                   /* the noise could hide a difference of 10% between two pools */
    bool is_erratic;                 /* one check failed, and a check with more load passed */
    bool is_late, has_failed;        /* the time ran out; a run failed */
    double spent_s;
};

#endif
