/* server_record.h - turns the answers of a server into the results and the rows of a record (sql_play.h). */
#ifndef CCSIM_SERVERS_PLAY_SERVER_RECORD_H
#define CCSIM_SERVERS_PLAY_SERVER_RECORD_H

#include "sim/servers/play/server_play.h"

void server_record_answer(struct sql_play *play, struct sql_play_statement *step, const struct server_answer *answer);
/* Reads all tables of the scratch database. */
void server_record_tables(struct sql_play *play, struct server_script *instance);

#endif
