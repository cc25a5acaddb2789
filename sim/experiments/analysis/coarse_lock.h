/* coarse_lock.h - finds the index or the table whose coarse SIREAD locks cause most aborts, and names a cure.
 *
 * At SERIALIZABLE, PostgreSQL locks whole pages and tables, so transactions can conflict although they share no row. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_COARSE_LOCK_H
#define CCSIM_EXPERIMENTS_ANALYSIS_COARSE_LOCK_H

#include "sim/core/base/text/text.h"
#include "sim/core/store/blame.h"

enum { COARSE_LOCK_NAME_SIZE = 80 };

/* It has no pointers, so a worker can send it as raw bytes. */
struct coarse_lock {
    bool is_found;
    enum blame_kind kind;
    char name[COARSE_LOCK_NAME_SIZE]; /* such as "the index line_pkey" */
    /* The table of that index if it has grown by half, or empty. Its aborts fall over time, so the load has no single answer. */
    char grown_table[COARSE_LOCK_NAME_SIZE];
};

struct coarse_lock coarse_lock_find(const struct blames *blames);
/* Whether the abort rate is high enough to report this lock as its cause. */
bool coarse_lock_matters(const struct coarse_lock *lock, double abort_rate);
/* Whether the answer depends on how far `grown_table` has grown. */
bool coarse_lock_growth_matters(const struct coarse_lock *lock, double abort_rate);
/* Adds the cause and the cure as sentences. */
void coarse_lock_add_cure(const struct coarse_lock *lock, struct text *out);
/* Asks for the real size of `grown_table`. The words begin in lower case, and lack the last full stop. */
void coarse_lock_add_growth(const struct coarse_lock *lock, struct text *out);

#endif
