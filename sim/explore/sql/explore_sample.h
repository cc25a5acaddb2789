/* explore_sample.h - plays one sample of the random load (explore_load.h).
 *
 * A *sample* is a list of calls. It is played in rounds, in which each client makes one call of its transaction type.
 * A call's values and timing depend only on its number. So the other calls stay the same if one is left out.
 *
 * After an error or \retry, the client rolls back and skips the rest of its call. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_SAMPLE_H
#define CCSIM_EXPLORE_SQL_EXPLORE_SAMPLE_H

#include "sim/explore/sql/explore_scenario.h"
#include "sim/explore/sql/explore_serial.h"

enum { EXPLORE_CALLS = 24 * EXPLORE_CLIENTS };

/* How a call takes part, the simplest way first. */
enum explore_pace { EXPLORE_LEFT_OUT, EXPLORE_AT_ONCE, EXPLORE_IN_STATEMENTS, EXPLORE_IN_STEPS };

/* Any other fault is the number of a broken invariant. */
enum { EXPLORE_FAULT_NONE = -3, EXPLORE_FAULT_UNSERIAL, EXPLORE_FAULT_DEADLOCK };

struct explore_sample {
    /* The caller sets these. */
    struct explore_scenario scenario;
    const struct sql_play_request *request;
    struct explore_serial *serial;
    size_t number;
    uint8_t paces[EXPLORE_CALLS];
    uint64_t ignored; /* the invariants that do not count, by explore_sample_bit */
    int orders;       /* the most serial orders that a play is compared with. The first is that of its commits */
    /* The results of the latest play. The caller frees `play`. */
    struct sql_play play;
    size_t reached;   /* the calls in the rounds that were played */
    size_t completed; /* those that have run to their end */
    uint64_t work;    /* of all plays, in steps */
};

/* Invariants from the 64th on share bits. */
static inline uint64_t explore_sample_bit(size_t invariant) { return UINT64_C(1) << invariant % 64; }

/* The script's session whose transaction type the client runs. */
int explore_sample_type(const struct explore_sample *sample, int client);
/* Plays up to `count` calls, and returns their first fault. */
int explore_sample_play(struct explore_sample *sample, size_t count);

#endif
