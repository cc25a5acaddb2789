/* real_client.h - a thread that spends time as a client of ccsim's model does, and sends its accesses to a real engine.
 *
 * After a conflict, the rest of the attempt takes no time and has no effect. */
#ifndef CCSIM_TESTS_ENGINES_REAL_CLIENT_H
#define CCSIM_TESTS_ENGINES_REAL_CLIENT_H

#include <pthread.h>

#include "tests/engines/real_engine.h"

enum { REAL_CPUS_MAX = 16, REAL_ACCESSES = 8 };

struct real_point {
    const struct real_engine *engine;
    const struct real_workload *workload;
    int clients;
    bool burns;   /* work on a row takes real CPU time. Otherwise the client sleeps */
    int cpus;     /* sleeping work queues for this many imaginary CPUs; 0: unlimited */
    double scale; /* multiplies all times of the workload */
    bool backs_off;
    double delay_ms; /* the mean pause before a retry, unless the client backs off */
    double warmup_s, duration_s;
    double from_ms, until_ms; /* the measured window, by real_now_ms */
};

struct real_client {
    const struct real_point *point;
    pthread_t thread;
    unsigned short rng[3];
    uint32_t rows[REAL_ACCESSES]; /* the same in each attempt */
    void *txn;
    bool has_conflict;
    double late_ms;       /* how late the last sleep ended */
    long commits, aborts; /* in the measured window */
    long all_commits;
    double wait_ms;
};

double real_now_ms(void);
/* These two draw a time, and scale it. */
double real_client_uniform(struct real_client *client, double low_ms, double high_ms);
double real_client_exponential(struct real_client *client, double mean_ms);

void real_client_sleep(struct real_client *client, double ms);
void real_client_work(struct real_client *client, double ms);

void real_client_begin(struct real_client *client);
enum real_status real_client_access(struct real_client *client, enum real_access access, uint32_t row, int32_t *value);
/* Ends the attempt, and returns whether it has committed. */
bool real_client_finish(struct real_client *client);

#endif
