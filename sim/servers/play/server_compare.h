/* server_compare.h - compares the record of a real server with the model's prediction for the same steps. */
#ifndef CCSIM_SERVERS_PLAY_SERVER_COMPARE_H
#define CCSIM_SERVERS_PLAY_SERVER_COMPARE_H

#include "sim/sql/show/sql_show.h"

/* Adds a remark for each difference. The remarks live in the arena of `measured`. */
void server_compare(struct sql_play *measured, const struct sql_play *predicted, struct sql_remarks *remarks);
/* Whether the results of the steps and the final rows agree. Waits may differ. */
bool server_compare_results(struct sql_play *measured, const struct sql_play *predicted);
/* Adds a remark about a step's plan below its last event, unless `words` is empty. It counts as no difference. */
void server_compare_add_plan_remark(struct sql_play *measured, struct sql_remarks *remarks, uint32_t step,
                                    const struct text *words);

#endif
