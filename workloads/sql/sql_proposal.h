/* sql_proposal.h - writes the line `-- queue` that some claims suggest (sql_queue.h). */
#ifndef CCSIM_WORKLOADS_SQL_SQL_PROPOSAL_H
#define CCSIM_WORKLOADS_SQL_SQL_PROPOSAL_H

#include "workloads/sql/sql_claim.h"

/* The claims have one table, and are at least one. A row waits if it passes the tests of any of them. */
struct sql_queue sql_proposal_make(struct sql_clauses *clauses, const struct sql_changes *changes,
                                   const struct sql_claims *claims);
/* Adds the line without a line break. */
void sql_proposal_add_line(const struct sql_queue *queue, struct text *out);

#endif
