/* sql_time.h - dates, timestamps and intervals. All times are in UTC. A *moment* is a date or a timestamp.
 * A time of day is an interval since midnight. */
#ifndef CCSIM_SQL_DATA_SQL_TIME_H
#define CCSIM_SQL_DATA_SQL_TIME_H

#include "sim/sql/data/sql_syntax.h"

#define SECOND_US INT64_C(1000000)
#define MINUTE_US (60 * SECOND_US)
#define HOUR_US   (60 * MINUTE_US)
#define DAY_US    (24 * HOUR_US)
#define EPOCH_US  (719162 * DAY_US) /* 1970-01-01 */

enum { SQL_TIME_SCALE_MAX = 6 }; /* the digits behind the point of a second */

/* The bytes of an object. A moment has only `us`, which counts from the start of the year 1. */
struct sql_span {
    int64_t months, days, us;
};

struct sql_day {
    int64_t year, month, day;
};

struct sql_day sql_time_day_of(int64_t us);
int64_t sql_time_start_of(struct sql_day day);
int64_t sql_time_moment(struct sql_values *values, enum sql_kind kind, int64_t us, int scale);
const struct sql_span *sql_time_unit(const char *name); /* such as 'day' or 'mins'; NULL if there is none */

/* The clock starts at a fixed time, so results do not depend on the day of the run. */
#define SQL_TIME_START "2026-12-01 12:00"
/* Returns false if the text is no date or timestamp. */
bool sql_time_set_start(struct sql_values *values, const char *text);
/* PostgreSQL's now() is the start of the transaction. In the other products, it is the start of the statement. */
enum sql_instant { SQL_BY_PRODUCT, SQL_STATEMENT_START, SQL_PRESENT };
/* Reads values->clock. `scale` is the number of digits behind the point, from 0 to 6. */
int64_t sql_time_now(struct sql_values *values, enum sql_instant instant, enum sql_kind kind, int scale);
/* Whether a text of SQL may read the clock. */
bool sql_time_is_read(const char *text);
/* Converts a text or a moment to a type of the kind SQL_DATE or SQL_TIMESTAMP, or a text to SQL_INTERVAL. */
int64_t sql_time_convert(struct sql_values *values, int64_t value, struct sql_type type);
/* Whether a text names a moment, as 'now' and 'today' do. */
bool sql_time_is_named(const char *text);
void sql_time_add(const struct sql_values *values, int64_t value, struct text *out);
/* Compares two moments or two intervals. A month counts as 30 days. */
int sql_time_compare(const struct sql_values *values, int64_t a, int64_t b);
/* a - b in the same way. */
int64_t sql_time_distance_us(const struct sql_values *values, int64_t a, int64_t b);
/* `op` is an arithmetic operator. One argument is a moment or an interval, and none is NULL. */
int64_t sql_time_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b);

#endif
