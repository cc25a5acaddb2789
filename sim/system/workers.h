/* workers.h - runs jobs in parallel processes.
 *
 * The caller forks the workers and sends them batches of jobs over pipes. Results come back in the order in which
 * they finish. If a worker dies, only its current job is lost: the rest of its batch is reassigned and a new worker
 * starts. SIGINT, SIGTERM and SIGHUP end the workers; finished results are still delivered. */
#ifndef CCSIM_SYSTEM_WORKERS_H
#define CCSIM_SYSTEM_WORKERS_H

#include <stddef.h>

#include "sim/core/base/text/text.h"

struct workers_order {
    size_t jobs; /* the number of jobs; they are numbered from 0 */
    int workers; /* the number of processes, at least 1 */
    void *context;
    void (*run)(void *context, size_t job, struct text *answer); /* called in a worker process */
    bool (*done)(void *context, size_t job, const char *answer,
                 size_t length);                              /* called in the parent; returning false stops all jobs */
    void (*lost)(void *context, size_t job, int wait_status); /* called in the parent if the worker died */
    void (*tick)(void *context); /* called in the parent after answers and several times a second; may be NULL */
};

enum workers_end {
    WORKERS_DONE, /* each job was either done or lost */
    WORKERS_INTERRUPTED,
    WORKERS_STOPPED,   /* `done` returned false */
    WORKERS_NO_PROCESS /* not even one worker could be started: errno says why */
};

enum workers_end workers_run(const struct workers_order *order);

/* The number of processors this process may use. */
int workers_default(void);

#endif
