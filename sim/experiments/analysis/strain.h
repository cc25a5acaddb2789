/* strain.h - how much of an objective's allowance the runs use together.
 *
 * Slow answers come in crowds, so a run is one observation, and a transaction is not. For p99 < 1 s, a run uses its late
 * transactions, and is allowed 1% of all. The quotient of the two sums is the *strain*. The objective holds if it is below 1. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_STRAIN_H
#define CCSIM_EXPERIMENTS_ANALYSIS_STRAIN_H

struct strain_sums {
    double used, allowed, used_squares, products, allowed_squares;
};

struct strain {
    double middle, low, high;
    double error; /* the standard error. It and `high` are infinite with fewer than two runs */
};

void strain_add(struct strain_sums *sums, double used, double allowed);
/* `counts_events` is false if the runs use time, as for a limit on a mean. */
struct strain strain_of(const struct strain_sums *sums, bool counts_events);
/* Whether one or two runs have nearly all of the strain. Its middle then says little about further runs. */
bool strain_rests_on_few_events(const struct strain *strain);

#endif
