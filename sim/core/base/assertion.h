/* assertion.h - assertions that are always on.
 *
 * A failed CHECK is a bug in ccsim, never a user's mistake. It prints the expression, the simulated time and the
 * command that replays the run, and aborts. Use CHECK_SLOW for a check that takes more than constant time. Only test
 * runs turn those on. */
#ifndef CCSIM_CORE_BASE_ASSERTION_H
#define CCSIM_CORE_BASE_ASSERTION_H

#include <stddef.h>
#include <stdint.h>

#define CHECK(condition) ((condition) ? (void)0 : assertion_failed(#condition, __FILE__, __LINE__, NULL))
#define CHECK_MSG(condition, ...) \
    ((condition) ? (void)0 : assertion_failed(#condition, __FILE__, __LINE__, __VA_ARGS__))
#define CHECK_SLOW(condition) \
    (!assertion_slow || (condition) ? (void)0 : assertion_failed(#condition, __FILE__, __LINE__, NULL))

extern bool assertion_slow; /* whether CHECK_SLOW is on; set by assertion_slow_enable */

void assertion_slow_enable(void);

/* Sets the clock and the replay command that a failed CHECK prints. Either may be NULL. At most 4,095 bytes of the
 * command are copied. Call it at the start of each run. */
void assertion_context(const int64_t *now_ns, const char *replay_command);

/* Reports a failed CHECK and aborts the process. `format` may be NULL. */
[[noreturn]] void assertion_failed(const char *expression, const char *file, int line, const char *format, ...)
    __attribute__((format(printf, 4, 5), cold));

#endif
