/* play.h - how a played schedule is shown: as a table, as JSON, as a graph. */
#ifndef CCSIM_LAB_PLAY_H
#define CCSIM_LAB_PLAY_H

#include <jansson.h>

#include "sim/base/text.h"
#include "sim/exec/player.h"

/* Adds a table with a column for each transaction and a line for each event. With `locks`, the lock table follows
 * each step. With `sql`, the transactions share one column, and the SQL stands beside it. The table fits the
 * width of standard output. */
void play_table(const struct play *play, bool locks, bool sql, struct text *out);
/* Adds a table with one line for each algorithm. It fits the width of standard output. */
void play_comparison(const struct play *plays, size_t count, struct text *out);
/* Adds a graph of all waits, for graphviz. */
void play_dot(const struct play *play, struct text *out);
json_t *play_json(const struct play *play, bool locks);
/* Adds the SQL and the engine's errors to the result of play_json. */
void play_json_add_sql(const struct play *play, json_t *object);
json_t *play_json_caveats(const struct caveats *caveats);

/* The lines below the table: the ends, the final state and the verdict, wrapped to `width` columns. */
void play_add_summary(const struct play *play, size_t width, struct text *out);
/* The answer to "serializable?": "yes, as T1 T2", "no: T1 -> T2 -> T1", "not judged", "assuming that ...". */
void play_add_serial(const struct play *play, struct text *out);

/* Adds the step as it was written, or "c1" for an implied commit of T1. */
void play_add_op(const struct play *play, uint32_t step, struct text *out);
/* Adds the final state, such as "x=1 y=2" or "no rows". */
void play_add_final(const struct play *play, struct text *out);
/* Adds the name of a locked granule, such as "page 3", "table u" or "the end". */
void play_add_granule(const struct play *play, const struct play_lock *lock, struct text *out);
/* Adds a lock table, such as "x: T1 X (queue: T2 X) | gap before y: T1". */
void play_add_locks(const struct play *play, const struct play_moment *moment, struct text *out);

#endif
