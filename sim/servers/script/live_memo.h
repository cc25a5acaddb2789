/* live_memo.h - what the server has told the set-up: the answers to its statements, and the settings that it changed.
 *
 * A run that starts from a template replays the set-up with these answers, and sends nothing. So it gets the same
 * variables and branches. A memo is read in the order in which it was written. */
#ifndef CCSIM_SERVERS_SCRIPT_LIVE_MEMO_H
#define CCSIM_SERVERS_SCRIPT_LIVE_MEMO_H

#include "sim/servers/script/live_state.h"

struct live_memo {
    struct text bytes;
    size_t position; /* of the next byte to read */
    bool replays;
};

void live_memo_write_answer(struct live_memo *memo, const struct live_answer *answer);
void live_memo_read_answer(struct live_memo *memo, struct live_answer *answer);
/* The settings come last. */
void live_memo_write_settings(struct live_memo *memo, const struct live_state *settings);
void live_memo_read_settings(struct live_memo *memo, struct live_state *settings);

#endif
