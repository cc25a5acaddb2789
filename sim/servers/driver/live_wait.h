/* live_wait.h - the wall clock, and waits that end at Ctrl-C.
 *
 * While a target is open, SIGINT, SIGTERM and SIGHUP are blocked, so that the process lives to clean up. Every wait
 * looks for a pending signal. A worker process ignores these signals, because its parent kills it. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_WAIT_H
#define CCSIM_SERVERS_DRIVER_LIVE_WAIT_H

#include <stdbool.h>
#include <stdint.h>

#define LIVE_SECOND_NS INT64_C(1000000000)

/* Limits a wait. {0} waits until an interruption. */
struct live_patience {
    int64_t until_ns; /* the deadline on the clock of live_now_ns; 0: no limit */
    bool cleans_up;   /* an interruption does not end the wait */
};

int64_t live_now_ns(void);
void live_hold_signals(void);
void live_release_signals(void); /* discards the pending signals */
/* Whether one of the signals has arrived. The answer stays valid after live_release_signals. It costs a system call. */
bool live_interrupted(void);
/* The next two functions return false if the deadline has passed, or if an interruption has ended the wait. */
bool live_wait(int descriptor, short events, struct live_patience patience);
bool live_pause(int milliseconds, struct live_patience patience);

/* For a forked process that starts another program: undoes all calls of live_hold_signals. */
void live_restore_signals(void);

#endif
