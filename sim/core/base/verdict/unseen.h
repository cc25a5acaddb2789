/* unseen.h - the rule of all checks: if ccsim has not seen what an answer depends on, that answer is undecided.
 *
 * The code that can notice a gap describes it as a struct unseen. `run`, `plan` and `explore` all apply it with
 * unseen_overrule. A miss needs no further evidence, so it stays a miss. */
#ifndef CCSIM_CORE_BASE_VERDICT_UNSEEN_H
#define CCSIM_CORE_BASE_VERDICT_UNSEEN_H

#include "sim/core/base/text/text.h"

/* The worse result has the higher number. */
enum verdict_result { VERDICT_MET, VERDICT_UNDECIDED, VERDICT_MISSED };

enum unseen_kind {
    UNSEEN_NOTHING,
    UNSEEN_TYPE,   /* a transaction type hardly ran */
    UNSEEN_PAUSE,  /* a long pause behind a random draw never ran */
    UNSEEN_JOBS,   /* the workers of a queue never took a job */
    UNSEEN_DELAY,  /* many jobs were not yet due */
    UNSEEN_RETRY,  /* no order and no call got past a \retry */
    UNSEEN_OBJECT, /* only one version has an object that the model skips */
    UNSEEN_CHANGE, /* only one version changes a column that both have */
    UNSEEN_KINDS
};

/* {0} means that nothing is missing. */
struct unseen {
    enum unseen_kind kind;
    char fact[256]; /* a clause, such as "report never ran" */
};

/* A long fact is shortened. */
[[nodiscard, gnu::format(printf, 2, 3)]] struct unseen unseen_of(enum unseen_kind kind, const char *format, ...);
/* Makes the result undecided, unless it is a miss or nothing is missing. Returns whether it has done so. It then adds
 * the fact and its remedy to `reason`, behind ", but" unless `reason` is empty. */
bool unseen_overrule(const struct unseen *unseen, enum verdict_result *result, struct text *reason);

#endif
