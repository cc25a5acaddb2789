/* lockless.h - finds the transaction types that take no locks, and so cannot be part of a deadlock. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_LOCKLESS_H
#define CCSIM_EXPERIMENTS_ANALYSIS_LOCKLESS_H

struct run_spec;

/* Returns false if in doubt: for a workload without SQL, and for SQL that a real server runs. */
bool lockless_has_type(const struct run_spec *spec, const char *name);

#endif
