/* lock_steps.h - judges the lock and unlock steps of a written schedule. Parse it with schedule_header.is_judged.
 *
 * Every lock step counts as granted where it stands. A commit or rollback releases the transaction's locks, except
 * those that a later step unlocks. A lock that is still held when the schedule ends breaks no rule.
 * docs/lookup/verdicts.md has the definitions. */
#ifndef CCSIM_SCHEDULES_LOCKS_LOCK_STEPS_H
#define CCSIM_SCHEDULES_LOCKS_LOCK_STEPS_H

#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule.h"

enum lock_rule {
    LOCK_RULE_WELL_FORMED, /* each access has its lock, no lock is taken twice, and only held locks are released */
    LOCK_RULE_NO_CONFLICT, /* no transaction gets a lock that conflicts with another transaction's */
    LOCK_RULE_LEGAL,       /* both of the above */
    LOCK_RULE_TWO_PHASE,   /* no transaction takes a lock after it has released one */
    LOCK_RULE_STRICT,      /* two-phase, and exclusive locks are held until the commit or rollback */
    LOCK_RULE_RIGOROUS,    /* two-phase, and all locks are held until the commit or rollback */
    LOCK_RULE_HIERARCHY,   /* each lock is announced on its parent, from its request until its release */
    LOCK_RULES
};
extern const char *const lock_rule_keys[LOCK_RULES];  /* for JSON: "well_formed", ... */
extern const char *const lock_rule_names[LOCK_RULES]; /* for people: "well-formed", ... */

struct lock_verdict {
    uint32_t broken_at[LOCK_RULES];  /* the number of the first offending step, or 0 if the rule holds */
    struct text reasons[LOCK_RULES]; /* explains each answer, without a full stop */
    VECTOR(int64_t) not_two_phase;   /* transaction numbers, in the order of their first offence */
};

void lock_steps_judge(struct lock_verdict *verdict, const struct schedule *schedule);
void lock_verdict_free(struct lock_verdict *verdict);

#endif
