/* objective_flags.h - the flags with which `run` and `plan` take objectives. */
#ifndef CCSIM_CLI_OBJECTIVE_FLAGS_H
#define CCSIM_CLI_OBJECTIVE_FLAGS_H

enum {
    OBJECTIVE_KEY_SLO = 2576,
    OBJECTIVE_KEY_P50,
    OBJECTIVE_KEY_P95,
    OBJECTIVE_KEY_P99,
    OBJECTIVE_KEY_MAX_ABORT_RATE
};

/* clang-format off */
#define OBJECTIVE_FLAGS                                                                                           \
    {"p50", OBJECTIVE_KEY_P50, "TIME", 0, "the same as --slo 'p50 < TIME'", 0},                                   \
    {"p95", OBJECTIVE_KEY_P95, "TIME", 0, "the same as --slo 'p95 < TIME'", 0},                                   \
    {"p99", OBJECTIVE_KEY_P99, "TIME", 0, "the same as --slo 'p99 < TIME'", 0},                                   \
    {"slo", OBJECTIVE_KEY_SLO, "OBJECTIVE", 0,                                                                    \
     "an objective such as 'p99 < 50ms', or 'order.p99 < 200ms' for one type: a metric, one of < <= > >=, and a " \
     "value. Repeat the flag to require several objectives", 0},                                                  \
    {"max-abort-rate", OBJECTIVE_KEY_MAX_ABORT_RATE, "SHARE", 0, "the same as --slo 'abort_rate <= SHARE'", 0}
/* clang-format on */

struct objective_flag {
    const char *name;  /* for messages: "--p99" */
    const char *words; /* for objective_parse; NULL: the key belongs to another flag */
};

struct objective_flag objective_flags_read(const char *command, int key, const char *text);

#endif
