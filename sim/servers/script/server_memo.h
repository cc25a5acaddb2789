/* server_memo.h - what the server has told the set-up: the answers to its statements, and the settings that it changed.
 *
 * A run that starts from a template replays the set-up with these answers, and sends nothing. So it gets the same
 * variables and branches. A memo is read in the order in which it was written. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_MEMO_H
#define CCSIM_SERVERS_SCRIPT_SERVER_MEMO_H

#include "sim/servers/script/server_state.h"

struct server_memo {
    struct text bytes;
    size_t position; /* of the next byte to read */
    bool replays;
};

void server_memo_write_answer(struct server_memo *memo, const struct server_answer *answer);
void server_memo_read_answer(struct server_memo *memo, struct server_answer *answer);
/* The settings come last. */
void server_memo_write_settings(struct server_memo *memo, const struct server_state *settings);
void server_memo_read_settings(struct server_memo *memo, struct server_state *settings);

#endif
