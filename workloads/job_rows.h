/* job_rows.h - what a workload reports of the rows that pass through its queues in tables (sql/sql_claim.h).
 *
 * A worker type has a queue for each table that it polls, and a job may pass several *stages* of its queue. The stages
 * of the type's n-th queue have the numbers from n * JOB_QUEUE_STAGES. */
#ifndef CCSIM_WORKLOADS_JOB_ROWS_H
#define CCSIM_WORKLOADS_JOB_ROWS_H

#include <stddef.h>
#include <stdint.h>

enum { JOB_QUEUE_STAGES = 6, JOB_STAGES = 4 * JOB_QUEUE_STAGES };
enum { JOB_TABLES = 16 }; /* the polled tables of a load have numbers from 1. Any further one gets 0 */
enum { JOB_TYPES = 64 };  /* the bits of a set of types */

/* How the jobs of a worker type relate to other types. Each field is a bit set of types. */
struct job_ties {
    uint64_t later;     /* they may get a job after this type */
    uint64_t same_jobs; /* they take its jobs too: earlier, later or independently */
    uint64_t served;    /* each job that it takes leaves their backlogs too */
    uint64_t unknown;   /* only a stored function of this type can tell whether they come later */
};

static inline uint64_t job_ties_bit(size_t type) { return UINT64_C(1) << type; }
static inline bool job_ties_have(uint64_t types, size_t type) { return (types & job_ties_bit(type)) != 0; }

/* What the rows of a statement mean for a queue. */
struct job_role {
    bool posts;    /* it inserts them. Otherwise it takes them */
    bool may_race; /* a rival may take the same rows, and both then report them */
    bool may_omit; /* it may take more rows than it reports */
    bool is_copy;  /* the worker has inserted them itself, perhaps several for one job */
    uint8_t table, stage;
};

struct job_rows {
    struct job_role role;
    uint32_t position; /* of the statement in its transaction */
    uint32_t count;
};

/* The rows of one transaction, in the order of its statements. */
struct job_list {
    struct job_rows items[JOB_STAGES];
    size_t count;
    struct job_ties ties; /* of its type, if it has rows */
};

#endif
