/* reason.h - the reasons for which an attempt is aborted. Each has a name, used in the column aborts_<name>, and a
 * help text. */
#ifndef CCSIM_STORE_REASON_H
#define CCSIM_STORE_REASON_H

enum reason {
    REASON_NONE,
    REASON_DEADLOCK,
    REASON_TIMEOUT,
    REASON_NOWAIT,
    REASON_WAIT_DIE,
    REASON_WOUNDED,
    REASON_TS_LATE,
    REASON_VALIDATION,
    REASON_WRITE_CONFLICT,
    REASON_SSI_PIVOT,
    REASON_CASCADE,
    REASON_BUSY,
    REASON_DEPTH,     /* wait-depth limit */
    REASON_DUPLICATE, /* an insert found its key in use, and the program retries */
    REASON_EXCLUSION, /* serial safety net */
    REASON_COUNT
};

struct reason_text {
    const char *name, *sentence;
};

/* Indexed by enum reason; entry 0 is "none". */
extern const struct reason_text reason_texts[REASON_COUNT];

#endif
