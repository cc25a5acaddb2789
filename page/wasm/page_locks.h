/* page_locks.h - the facts for the pictures of a play of SQL: its waits, and an index with a locked gap. */
#ifndef CCSIM_PAGE_WASM_PAGE_LOCKS_H
#define CCSIM_PAGE_WASM_PAGE_LOCKS_H

#include <jansson.h>

#include "sim/sql/play/sql_player.h"

/* Lists the edges of the wait-for graph at this moment. */
json_t *page_locks_waits(struct sql_player *player);
/* The cycle of a deadlock that has just been found, and all edges of the wait-for graph. */
json_t *page_locks_deadlock(struct sql_player *player, const struct sql_play_event *deadlock);
/* An index with its locks from play->locks, or null if no gap is locked. A gap with a waiter is preferred. */
json_t *page_locks_index(struct sql_player *player);

#endif
