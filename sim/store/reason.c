#include "sim/store/reason.h"

const struct reason_text reason_texts[REASON_COUNT] = {
    [REASON_NONE] = {"none", "the attempt was not aborted"},
    [REASON_DEADLOCK] = {"deadlock",
                         "was chosen as the victim of a deadlock: a cycle of transactions that wait for each other"},
    [REASON_TIMEOUT] = {"timeout", "waited for a lock longer than lock_timeout"},
    [REASON_NOWAIT] = {"nowait",
                       "needed a row that another transaction held, and was not allowed to wait (no-wait, or NOWAIT)"},
    [REASON_WAIT_DIE] = {"wait_die", "would have waited for an older transaction (wait-die)"},
    [REASON_WOUNDED] = {"wounded", "blocked an older transaction (wound-wait)"},
    [REASON_TS_LATE] = {"ts_late", "a transaction with a later timestamp had already read or written the same data"},
    [REASON_VALIDATION] =
        {"validation",
         "failed optimistic validation: its reads or writes conflicted with those of a concurrent transaction"},
    [REASON_WRITE_CONFLICT] =
        {"write_conflict", "tried to change or lock a row that a concurrent transaction had changed or locked first"},
    [REASON_SSI_PIVOT] = {"ssi_pivot",
                          "was part of two consecutive read-write conflicts that may belong to a cycle (ssi)"},
    [REASON_CASCADE] = {"cascade", "had read or overwritten data that was rolled back later"},
    [REASON_BUSY] = {"busy", "found the whole database locked. No built-in algorithm aborts for this reason"},
    [REASON_DEPTH] = {"depth", "was part of a chain of waiting transactions that became too long (wait-depth)"},
    [REASON_DUPLICATE] = {"duplicate", "tried to insert a key that already exists"},
    [REASON_EXCLUSION] = {"exclusion", "the serial safety net (ssn) found no consistent place in the serial order"},
};
