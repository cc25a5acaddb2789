/* job_rows.h - what a workload reports of its queues in tables (sql/sql_queue.h). */
#ifndef CCSIM_WORKLOADS_JOB_ROWS_H
#define CCSIM_WORKLOADS_JOB_ROWS_H

#include <stddef.h>
#include <stdint.h>

enum { JOB_QUEUES = 16 };     /* of a load */
enum { JOB_STATEMENTS = 16 }; /* of a transaction. The rows of a further one count for an earlier one like it */

/* The place of a queue in its load. A set of queues or types has a bit for each. */
struct job_queue {
    size_t number;
    unsigned source;  /* the queue from which its jobs come, or 0 */
    unsigned lanes;   /* if not 0, the queue only joins these, and has no workers and no watch */
    uint64_t workers; /* the types that have its figures */
};

/* What is known of the jobs of a queue in the measured time. NaN stands for the rest. */
struct job_count {
    double taken;
    double waiting_s; /* the time that all jobs together have waited */
    double wait_p99_s;
    double direct_share;   /* of a queue with a source: the share of its new rows that do not come from there */
    bool has_earlier_jobs; /* the workers have taken jobs before the measured time */
    bool defers_load;      /* jobs with a long delay pile up, so the workers have not yet got their whole load */
};

/* A server shows no rows, so the row counts of some statements must stand for the jobs. */
enum job_method {
    JOB_BY_INSERTS, /* the inserted rows, minus the rise of the backlog */
    JOB_BY_CLAIMS,  /* the rows of each worker's first change of the table */
    JOB_METHODS
};

struct job_rows {
    uint32_t position; /* of the statement in its transaction */
    uint32_t count;
    uint16_t queues;
    uint8_t method;
};

/* The rows of one transaction, in the order of its statements. */
struct job_list {
    struct job_rows items[JOB_STATEMENTS];
    size_t count;
};

#endif
