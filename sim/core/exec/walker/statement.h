/* statement.h - the phase functions of a statement. walker.c shows their order. Private to exec. */
#ifndef CCSIM_CORE_EXEC_WALKER_STATEMENT_H
#define CCSIM_CORE_EXEC_WALKER_STATEMENT_H

#include <stdint.h>

#include "sim/core/exec/actor.h"

/* Asks the program for its next step, and starts the step unless a delay comes first. */
bool statement_next(struct world *world, struct actor *actor);
bool statement_begin(struct world *world, struct actor *actor);
bool statement_source(struct world *world, struct actor *actor);
bool statement_locate(struct world *world, struct actor *actor);
bool statement_range(struct world *world, struct actor *actor);
bool statement_read(struct world *world, struct actor *actor);
bool statement_claim(struct world *world, struct actor *actor);
bool statement_index(struct world *world, struct actor *actor);
bool statement_latch(struct world *world, struct actor *actor);
bool statement_disk(struct world *world, struct actor *actor);
bool statement_pay(struct world *world, struct actor *actor); /* the CPU part of the current row's cost */
bool statement_row_done(struct world *world, struct actor *actor);
bool statement_end(struct world *world, struct actor *actor);

/* Returns the row as it would be after the current statement has changed `base` (harness.change_result). */
struct image statement_result(void *world, const struct txn *txn, const struct row *row, const struct version *base);
/* Undoes the writes of the current statement, and withdraws its reads. */
void statement_undo(struct world *world, struct actor *actor);
/* Undoes the current statement and gives the program an error reply. */
void statement_fail(struct world *world, struct actor *actor);
/* Gives the program the error txn.reason. The statement must be undone already. */
void statement_reply_error(struct actor *actor);
/* Returns the first record from `from` on that a scan visits, and sets *key. The record is NULL for a private insert, and
 * table->end if there is none. */
struct record *statement_next_record(struct world *world, struct actor *actor, int64_t from, int64_t *key);
/* Undoes the current statement and starts it again: CC_AGAIN. A part gets REPLY_AGAIN instead. */
void statement_restart(struct world *world, struct actor *actor);
/* The table of the source row, whose value the statement adds to its operand: y in w(x,@y). */
struct table *statement_source_table(const struct step *step);
/* Describes the current statement to the algorithm (harness.describe). */
void statement_describe(const struct txn *txn, struct current_statement *out);

#endif
