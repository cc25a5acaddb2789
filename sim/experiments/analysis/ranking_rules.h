/* ranking_rules.h - finds the rules of the model that can decide a ranking of some points, for their premises (premises.h).
 *
 * A rule is named only where the results show that it matters, because a long line hides its point. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_RANKING_RULES_H
#define CCSIM_EXPERIMENTS_ANALYSIS_RANKING_RULES_H

#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/sweep/experiment.h"

/* Some algorithms with a property. */
struct ranking_group {
    const char *first; /* NULL: there is none */
    bool has_more;
};

enum { RANKING_COSTS = 2 };  /* cpu_lock and cpu_validate */
enum { RANKING_DELAYS = 3 }; /* the named values of restart.delay: adaptive, brief and 0 */

/* It is {0} before the first point. */
struct ranking_rules {
    struct ranking_group early; /* they release their rows before the log flush, by their own rule */
    struct ranking_group late;  /* they release them after it, and that slows them */
    struct ranking_group paying[RANKING_COSTS], exempt[RANKING_COSTS];
    struct ranking_group delayed[RANKING_DELAYS]; /* they have this delay, and it is their default */
    bool has_many_retries;
    bool retries_fill_pool; /* many attempts abort and pause, while other transactions queue for a connection */
};

/* `means` has the metrics of the point. */
void ranking_rules_see(struct ranking_rules *rules, const struct experiment *experiment, size_t number,
                       metric_reader *read, const void *means);
/* Adds "calvin releases rows before the log flush, and 2pl after it", if the points have both orders. */
void ranking_rules_add_release(const struct ranking_rules *rules, struct text *out);
/* Adds "sqlite retries with backoff, and postgres at once", if the points have different defaults. */
void ranking_rules_add_delays(const struct ranking_rules *rules, struct text *out);
/* Adds "to pays no CPU time for locks", if other algorithms do. */
void ranking_rules_add_costs(const struct ranking_rules *rules, struct text *out);

#endif
