/* sql_calendar.c - the functions that take times apart, or count in their units (sql_function.h).
 *
 * Examples are date_trunc, extract and timestampdiff. sql_function.c has already converted the arguments, and none
 * of them is NULL. */
#include <sys/param.h>

#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_time.h"

static struct sql_span span_at(const struct sql_invocation *call, size_t i) {
    return *(const struct sql_span *)sql_object_of(call->values, call->args[i])->bytes;
}

static int64_t refuse(const struct sql_invocation *call) {
    return sql_value_limit(call->values, "ccsim does not model this unit or range of time");
}

static int64_t in_seconds(struct sql_values *values, int64_t us, int scale) {
    int64_t seconds = sql_decimal_apply(values, SQL_MULTIPLY, us, sql_number(values, "0.000001", 8));
    if (scale == 0) {
        return us / SECOND_US;
    }
    return sql_decimal_round(values, seconds, scale, SQL_TOWARDS_ZERO);
}

int64_t sql_calendar_truncate(const struct sql_invocation *call) {
    const struct sql_span *unit = sql_time_unit(sql_text_of(call->values, call->args[0]));
    if (unit == NULL) {
        return refuse(call);
    }

    int64_t us = span_at(call, 1).us;
    if (unit->months > 0) {
        struct sql_day day = sql_time_day_of(us);
        day.month -= (day.month - 1) % unit->months;
        day.day = 1;
        us = sql_time_start_of(day);
    } else {
        us -= us % (unit->days * DAY_US + unit->us); /* the year 1 starts on a Monday, as a week does */
    }
    return sql_time_moment(call->values, SQL_TIMESTAMP, us, 0);
}

/* The digits behind the point of extracted seconds. A float has no zeros at its end. */
static int scale_of_seconds(const struct sql_invocation *call, enum sql_kind kind, int64_t us) {
    if (sql_is_innodb(call->values->dialect) || kind == SQL_DATE) {
        return 0;
    }

    int scale = SQL_TIME_SCALE_MAX;
    if (call->variant == SQL_EXTRACT_FLOAT) {
        while (scale > 0 && us % 10 == 0) {
            us /= 10;
            scale--;
        }
    }
    return scale;
}

/* Computes extract(field FROM x), or a call such as year(x) whose name is the field. The epoch of an interval counts
 * 365.25 days in a year, and 30 in a month. */
int64_t sql_calendar_extract(const struct sql_invocation *call) {
    const char *field = call->count == 1 ? call->expr->name : sql_text_of(call->values, call->args[0]);
    enum sql_kind kind = sql_kind_of(call->values, call->args[call->count - 1]);
    struct sql_span span = span_at(call, call->count - 1);

    enum { HOURS_PER_YEAR = 8766 };
    /* Begin with the fields of an interval. A date or a timestamp has only span.us, and is corrected below. */
    struct sql_day day = {.year = span.months / 12, .month = span.months % 12, .day = span.days};
    int64_t epoch_us = span.us + day.year * HOURS_PER_YEAR * HOUR_US + (day.month * 30 + day.day) * DAY_US;
    if (kind != SQL_INTERVAL) {
        day = sql_time_day_of(span.us);
        epoch_us -= EPOCH_US;
        span.us %= DAY_US;
    }

    static const char *const names[] = {"year", "month", "day", "hour", "minute"};
    const int64_t numbers[] = {day.year, day.month, day.day, span.us / HOUR_US, span.us / MINUTE_US % 60};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (sql_time_unit(field) == sql_time_unit(names[i])) {
            return numbers[i];
        }
    }

    bool is_second = sql_time_unit(field) == sql_time_unit("second");
    if (!is_second && !sql_same_name(field, "epoch")) {
        return refuse(call);
    }
    int64_t us = is_second ? span.us % MINUTE_US : epoch_us;
    return in_seconds(call->values, us, scale_of_seconds(call, kind, us));
}

/* MySQL keeps the digits of a fraction. Before 1970, the products disagree. */
int64_t sql_calendar_to_epoch(const struct sql_invocation *call) {
    int64_t moment = call->count > 0 ? call->args[0] : sql_time_now(call->values, SQL_BY_PRODUCT, SQL_TIMESTAMP, 0);
    const struct sql_object *object = sql_object_of(call->values, moment);
    int64_t us = ((const struct sql_span *)object->bytes)->us - EPOCH_US;
    if (us < 0) {
        return refuse(call);
    }
    return in_seconds(call->values, us, object->detail);
}

int64_t sql_calendar_from_epoch(const struct sql_invocation *call) {
    int64_t us = sql_decimal_apply(call->values, SQL_MULTIPLY, call->args[0], SECOND_US);
    if (us != SQL_NULL) {
        us = sql_decimal_whole(call->values, us, SQL_HALF_AWAY);
    }
    if (us < 0 || us / SECOND_US > UINT32_MAX) {
        return refuse(call);
    }

    int scale = sql_is_integer(call->args[0]) ? 0 : sql_object_of(call->values, call->args[0])->detail;
    return sql_time_moment(call->values, SQL_TIMESTAMP, EPOCH_US + us, MIN(scale, SQL_TIME_SCALE_MAX));
}

/* timestampdiff(unit, from, to) counts whole units. datediff(to, from) counts midnights. */
int64_t sql_calendar_count(const struct sql_invocation *call) {
    if (call->count == 2) {
        return span_at(call, 0).us / DAY_US - span_at(call, 1).us / DAY_US;
    }

    const struct sql_span *unit = sql_time_unit(sql_text_of(call->values, call->args[0]));
    int64_t us = span_at(call, 2).us - span_at(call, 1).us;
    if (unit == NULL || unit->months > 0) {
        return refuse(call);
    }
    return us / (unit->days * DAY_US + unit->us);
}
