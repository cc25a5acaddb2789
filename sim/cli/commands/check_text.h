/* check_text.h - the answers that `ccsim check` reports, and their text for a person. */
#ifndef CCSIM_CLI_COMMANDS_CHECK_TEXT_H
#define CCSIM_CLI_COMMANDS_CHECK_TEXT_H

#include "sim/schedules/judge/judge.h"

enum { CHECK_NO_LEVEL = -1 }; /* the required level if --require is not given */

/* Whether the level, defined by outcome, allows the schedule. Rows that a step passed over can hide only read-write dependencies, so they
 * leave the levels from REPEATABLE READ upwards open. */
enum judge_answer check_level_answer(const struct verdict *verdict, enum judge_level level);

/* Whether the level, defined by locks, allows the schedule. JUDGE_SI has no such definition, and gives JUDGE_NO. */
enum judge_answer check_lock_answer(const struct verdict *verdict, enum judge_level level);

typedef enum judge_answer check_level_test(const struct verdict *verdict, enum judge_level level);

/* The reason for verdict_answer(). */
const char *check_reason(const struct verdict *verdict, enum judge_property property);

/* Adds the whole report. `written` holds the steps. `required` is an enum judge_level, or -1. */
void check_text(const struct schedule *schedule, const char *written, const struct verdict *verdict, int required,
                struct text *out);
/* Fills `out` with the verdicts, the conflict graph and the anomalies, and with the reasons that fit into 14 lines. */
void check_summary(const struct schedule *schedule, const char *written, const struct verdict *verdict, int required,
                   struct text *out);

/* Adds three lines: serializability, rollbacks, and the lock steps or else the anomalies. */
void check_brief(const struct schedule *schedule, const struct verdict *verdict, struct text *out);
/* Lists the first equivalent serial orders. Returns false if they are not known, or there are too many transactions. */
bool check_list_orders(const struct verdict *verdict, struct judge_orders *orders);

#endif
