/* rare_deadlock.h - a run that estimates how often rare deadlocks occur, and how much each one delays the load.
 *
 * A deadlock that waits for a timer can delay a second of arrivals, and yet occur once in a million transactions.
 *
 * The run first estimates the mean *gap* between two deadlocks. Two transactions *cross* if one locks x and then y, and
 * the other y and then x. They deadlock if the *spans* between these two requests overlap. Any two transactions of the
 * run could have met, so n transactions give n * n / 2 samples.
 *
 * The run then *imitates* one deadlock after another: a crossing transaction keeps its locks for one timer. The next
 * imitation follows as soon as the backlog has drained, so each one stands for a whole gap. */
#ifndef CCSIM_CORE_EXEC_RARE_DEADLOCK_H
#define CCSIM_CORE_EXEC_RARE_DEADLOCK_H

struct world;

#define RARE_DEADLOCK_HORIZON_S \
    10800 /* convention: the imitations stand for three hours, and a later jam does not count */
#define RARE_DEADLOCK_JAM_TIMERS 15 /* convention: a backlog of the arrivals of this many timers is a jam */

struct rare_deadlock_estimate {
    double gap_s;     /* 0 if it is unknown, or if no transactions cross */
    double omitted_s; /* the sum of the gaps for which the imitations stand */
    bool has_crossings;
    bool has_shared_locks; /* they can deadlock too, but the estimate ignores them */
};

/* Adds the hooks to a complete world whose spec has imitated_deadlock_ns. A jam ends the run with RUN_TOO_MANY_LIVE. */
void rare_deadlock_start(struct world *world);
void rare_deadlock_finish(struct world *world);

#endif
