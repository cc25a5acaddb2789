/* player_cause.h - explains each abort and each failed statement in a sentence that names transactions and rows.
 *
 * A sentence is a list of clauses: the facts, the rule, the consequence. The facts come from the algorithm's reports
 * (sim/core/kit/txn/cause.h), the lock queues and the history. Private to player*.c. */
#ifndef CCSIM_SCHEDULES_PLAYER_PLAYER_CAUSE_H
#define CCSIM_SCHEDULES_PLAYER_PLAYER_CAUSE_H

#include "sim/schedules/player/player.h"

struct player;

/* Wraps functions of player->ops. Call it before the world is created. */
void player_cause_open(struct player *player);
/* Wraps functions of the harness. Call it when the harness is complete. */
void player_cause_listen(struct player *player);
void player_cause_close(struct player *player);

/* Adds the sentence, without a full stop. Call it once for each refusal, before the current step is closed. */
struct play_grounds player_cause_add(struct player *player, uint32_t number, enum reason reason, bool aborted,
                                     struct text *out);

#endif
