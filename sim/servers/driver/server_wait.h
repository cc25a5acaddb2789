/* server_wait.h - the wall clock, and waits that end at Ctrl-C.
 *
 * While a target is open, SIGINT, SIGTERM and SIGHUP are blocked, so that the process lives to clean up. Every wait
 * looks for a pending signal. A worker process ignores these signals, because its parent kills it. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_WAIT_H
#define CCSIM_SERVERS_DRIVER_SERVER_WAIT_H

#include <stdint.h>

#define SERVER_SECOND_NS INT64_C(1000000000)

/* Limits a wait. {0} waits until an interruption. */
struct server_deadline {
    int64_t until_ns; /* the deadline on the clock of server_now_ns; 0: no limit */
    bool cleans_up;   /* an interruption does not end the wait */
};

int64_t server_now_ns(void);
void server_hold_signals(void);
void server_release_signals(void); /* discards the pending signals */
/* Whether one of the signals has arrived. The answer stays valid after server_release_signals. It costs a system call. */
bool server_interrupted(void);
/* The next two functions return false if the deadline has passed, or if an interruption has ended the wait. */
bool server_wait(int descriptor, short events, struct server_deadline deadline);
bool server_pause(int milliseconds, struct server_deadline deadline);

/* For a forked process that starts another program: undoes all calls of server_hold_signals. */
void server_restore_signals(void);

#endif
