/* sql_time.c - reads, computes and prints dates, timestamps and intervals (sql_time.h).
 *
 * An interval keeps its months, days and microseconds apart, because months differ in length. Adding it to a date
 * adds the months first, and moves a day that the month lacks to the month's last day. The days and the time follow.
 * So January 31 plus one month is the end of February. */
#include "sim/sql/data/sql_time.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_object.h"

/* The bounds of an interval's members keep all sums within an int64. */
enum { YEAR_MAX = 9999, MONTHS_MAX = 12 * 20000, DAYS_MAX = 366 * 20000 };

#define MYSQL_TIME_END_US (839 * HOUR_US) /* MySQL's TIME is shorter than this */

/* The worth of the last digit of a second, for each scale. */
static const int64_t last_digit_us[SQL_TIME_SCALE_MAX + 1] = {1000000, 100000, 10000, 1000, 100, 10, 1};

static const struct sql_time_unit {
    const char *names[4];
    struct sql_span span;
} units[] = {
    {{"microsecond", "us", "usec"}, {0, 0, 1}},
    {{"millisecond", "ms", "msec"}, {0, 0, 1000}},
    {{"second", "s", "sec"}, {0, 0, SECOND_US}},
    {{"minute", "m", "min"}, {0, 0, MINUTE_US}},
    {{"hour", "h", "hr"}, {0, 0, HOUR_US}},
    {{"day", "d"}, {0, 1, 0}},
    {{"week", "w"}, {0, 7, 0}},
    {{"month", "mon"}, {1, 0, 0}},
    {{"quarter"}, {3, 0, 0}},
    {{"year", "y", "yr"}, {12, 0, 0}},
};

static int64_t magnitude_of(int64_t number) { return number < 0 ? -number : number; }

static bool is_leap_year(int64_t year) { return year % 100 == 0 ? year % 400 == 0 : year % 4 == 0; }

static int64_t month_length(int64_t year, int64_t month) {
    static const uint8_t lengths[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    if (month == 2 && is_leap_year(year)) {
        return 29;
    }
    return lengths[month - 1];
}

int64_t sql_time_start_of(struct sql_day day) {
    int64_t years = day.year - 1;
    int64_t leap_days = years / 4 - years / 100 + years / 400;
    int64_t days = years * 365 + leap_days + day.day - 1;
    for (int64_t month = 1; month < day.month; month++) {
        days += month_length(day.year, month);
    }
    return days * DAY_US;
}

struct sql_day sql_time_day_of(int64_t us) {
    /* No year has more than 366 days, so the first guess is never too late. */
    struct sql_day day = {.year = us / DAY_US / 366 + 1, .month = 1, .day = 1};
    while (sql_time_start_of((struct sql_day){day.year + 1, 1, 1}) <= us) {
        day.year++;
    }

    day.day += (us - sql_time_start_of(day)) / DAY_US;
    while (day.day > month_length(day.year, day.month)) {
        day.day -= month_length(day.year, day.month);
        day.month++;
    }
    return day;
}

static struct sql_span span_of(const struct sql_values *values, int64_t value) {
    return *(const struct sql_span *)sql_object_of(values, value)->bytes;
}

static int64_t out_of_range(struct sql_values *values) {
    return sql_value_limit(values, "ccsim models the years 1 to 9999, and intervals of up to 20000 years");
}

/* Only MySQL and MariaDB print zeros at the end of a fraction, so only their timestamps have a scale. */
int64_t sql_time_moment(struct sql_values *values, enum sql_kind kind, int64_t us, int scale) {
    if (us < 0 || us >= sql_time_start_of((struct sql_day){YEAR_MAX + 1, 1, 1})) {
        return out_of_range(values);
    }
    struct sql_span span = {.us = kind == SQL_DATE ? us - us % DAY_US : us};
    bool has_scale = kind == SQL_TIMESTAMP && sql_is_innodb(values->dialect);
    return sql_object_intern(values, kind, has_scale ? scale : 0, &span, sizeof span);
}

static bool is_in_range(struct sql_span span) {
    return magnitude_of(span.months) <= MONTHS_MAX && magnitude_of(span.days) <= DAYS_MAX &&
           magnitude_of(span.us) <= DAYS_MAX * DAY_US;
}

static int64_t new_interval(struct sql_values *values, struct sql_span span) {
    if (!is_in_range(span)) {
        return out_of_range(values);
    }
    return sql_object_intern(values, SQL_INTERVAL, 0, &span, sizeof span);
}

/* ---- The clock ---- */

static int64_t clock_start_us(const struct sql_values *values) {
    if (values->start_us != 0) {
        return values->start_us;
    }
    return sql_time_start_of((struct sql_day){.year = 2026, .month = 12, .day = 1}) + 12 * HOUR_US; /* SQL_TIME_START */
}

static int64_t clock_us(const struct sql_values *values, enum sql_instant instant) {
    int64_t passed_ns = values->clock.statement_ns;
    if (instant == SQL_PRESENT) {
        passed_ns = values->clock.present_ns;
    } else if (instant == SQL_BY_PRODUCT && sql_has_postgres_values(values->dialect)) {
        passed_ns = values->clock.transaction_ns;
    }
    return clock_start_us(values) + passed_ns / 1000;
}

/* PostgreSQL rounds. The other products cut the fraction off. */
int64_t sql_time_now(struct sql_values *values, enum sql_instant instant, enum sql_kind kind, int scale) {
    CHECK(scale >= 0 && scale <= SQL_TIME_SCALE_MAX);
    int64_t us = clock_us(values, instant);
    if (sql_has_postgres_values(values->dialect)) {
        us += last_digit_us[scale] / 2;
    }
    return sql_time_moment(values, kind, us - us % last_digit_us[scale], scale);
}

static bool has_call(const char *text, const char *name) {
    for (const char *at = strcasestr(text, name); at != NULL; at = strcasestr(at, name)) {
        at += strlen(name);
        if (at[strspn(at, " \t\r\n")] == '(') {
            return true;
        }
    }
    return false;
}

bool sql_time_is_read(const char *text) {
    static const char *const signs[] = {"'now'",   "current_date", "current_time", "utc_",    "localtime",
                                        "curdate", "sysdate",      "systimestamp", "getdate", "getutc",
                                        "'today'", "'tomorrow'",   "'yesterday'"};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        if (strcasestr(text, signs[i]) != NULL) {
            return true;
        }
    }
    return has_call(text, "now") || has_call(text, "_timestamp") || has_call(text, "unixepoch");
}

bool sql_time_set_start(struct sql_values *values, const char *text) {
    int64_t start =
        sql_time_convert(values, sql_text(values, text, strlen(text)), (struct sql_type){.kind = SQL_TIMESTAMP});
    values->failure = (struct sql_failure){0};
    values->start_us = start != SQL_NULL ? span_of(values, start).us : 0;
    return values->start_us != 0;
}

/* PostgreSQL's time of day wraps at midnight. MySQL's is a duration of less than 839 hours. */
static int64_t new_time(struct sql_values *values, struct sql_span span, int scale) {
    struct sql_span duration = {.us = span.us};
    int detail = 1; /* see struct sql_object */
    if (sql_is_innodb(values->dialect)) {
        duration.us += span.days * DAY_US;
        detail += scale;
        if (magnitude_of(duration.us) >= MYSQL_TIME_END_US) {
            return sql_value_limit(values, "ccsim does not model a TIME of 839 hours or more");
        }
    }
    return sql_object_intern(values, SQL_INTERVAL, detail, &duration, sizeof duration);
}

static int64_t time_of_day_us(int64_t us) { return (us % DAY_US + DAY_US) % DAY_US; }

/* ---- Arithmetic ---- */

static int64_t refuse_operands(struct sql_values *values) {
    return sql_value_limit(values, "ccsim does not model this operator for these types of dates and times");
}

static bool is_time_of_day(const struct sql_values *values, int64_t value) {
    const struct sql_object *object = sql_object_of(values, value);
    return object->kind == SQL_INTERVAL && object->detail > 0;
}

/* Makes a value of the sum or difference of `a` and `b`. Each of them is an interval or a time of day. */
static int64_t sum_of(struct sql_values *values, int64_t a, int64_t b, struct sql_span sum) {
    bool a_is_time = is_time_of_day(values, a), b_is_time = is_time_of_day(values, b);
    bool are_times = a_is_time && b_is_time;
    bool are_intervals = !a_is_time && !b_is_time;
    if (are_times && sql_is_innodb(values->dialect)) {
        return refuse_operands(values);
    }
    if (are_times || are_intervals) {
        return new_interval(values, sum);
    }

    if (!sql_is_innodb(values->dialect)) {
        sum.us = time_of_day_us(sum.us);
    }
    int scale = sql_object_of(values, a_is_time ? a : b)->detail - 1;
    return new_time(values, sum, scale);
}

static struct sql_span span_sum(struct sql_span a, struct sql_span b, int64_t sign) {
    return (struct sql_span){a.months + sign * b.months, a.days + sign * b.days, a.us + sign * b.us};
}

/* Returns (member op number) + carry as a decimal, or SQL_NULL if it has too many digits. */
static int64_t scale_member(struct sql_values *values, int64_t member, enum sql_operator op, int64_t number,
                            int64_t carry) {
    enum { KEPT_SCALE = 14 };
    int64_t scaled = sql_decimal_apply(values, op, member, number);
    if (scaled == SQL_NULL) {
        return SQL_NULL;
    }
    int64_t sum = sql_decimal_apply(values, SQL_ADD, scaled, carry);
    if (sum == SQL_NULL) {
        return SQL_NULL;
    }
    return sql_decimal_round(values, sum, KEPT_SCALE, SQL_HALF_AWAY);
}

/* Multiplies or divides by a number. The fraction of a month becomes days, and that of a day becomes time. Returns
 * false if the result is out of range. */
static bool span_scale(struct sql_values *values, struct sql_span *span, enum sql_operator op, int64_t number) {
    const struct {
        int64_t *count;
        int64_t in_next_unit;
        enum sql_rounding rounding;
    } members[] = {
        {&span->months, 30, SQL_TOWARDS_ZERO},
        {&span->days, DAY_US, SQL_TOWARDS_ZERO},
        {&span->us, 0, SQL_HALF_AWAY},
    };

    int64_t carry = 0;
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        int64_t exact = scale_member(values, *members[i].count, op, number, carry);
        if (exact == SQL_NULL) {
            return false;
        }
        int64_t whole = sql_decimal_whole(values, exact, members[i].rounding);
        if (!sql_is_integer(whole)) {
            return false;
        }
        *members[i].count = whole;

        int64_t fraction = sql_decimal_apply(values, SQL_SUBTRACT, exact, whole);
        carry = sql_decimal_apply(values, SQL_MULTIPLY, fraction, members[i].in_next_unit);
        carry = sql_decimal_round(values, carry, SQL_TIME_SCALE_MAX, SQL_HALF_AWAY);
    }
    return is_in_range(*span);
}

/* Adds a span to a moment. With `keeps_date`, a date stays a date if the span has only whole days. */
static int64_t move(struct sql_values *values, int64_t moment, struct sql_span by, bool keeps_date) {
    const struct sql_object *object = sql_object_of(values, moment);
    int64_t us = span_of(values, moment).us;
    struct sql_day day = sql_time_day_of(us);

    int64_t months = day.year * 12 + day.month - 1 + by.months;
    if (months < 12) { /* before the year 1 */
        return out_of_range(values);
    }
    day.year = months / 12;
    day.month = months % 12 + 1;
    if (day.day > month_length(day.year, day.month)) {
        day.day = month_length(day.year, day.month);
    }

    int64_t moved_us = sql_time_start_of(day) + us % DAY_US + by.days * DAY_US + by.us;
    enum sql_kind kind = keeps_date && by.us == 0 ? (enum sql_kind)object->kind : SQL_TIMESTAMP;
    return sql_time_moment(values, kind, moved_us, object->detail);
}

/* moment + sign * b, where `b` is an interval, a number of days or another moment. */
static int64_t apply_to_moment(struct sql_values *values, int64_t moment, int64_t sign, int64_t b) {
    enum sql_kind kind = sql_kind_of(values, b);
    if (kind == SQL_INTERVAL) {
        struct sql_span by = span_sum((struct sql_span){0}, span_of(values, b), sign); /* sign * b */
        bool keeps_date = sql_is_innodb(values->dialect);
        return move(values, moment, by, keeps_date);
    }
    if (sql_is_innodb(values->dialect)) {
        return sql_value_limit(values, "ccsim does not model MySQL's use of a date as a number; write INTERVAL");
    }

    bool number_counts_days = values->dialect != SQL_POSTGRES || sql_kind_of(values, moment) == SQL_DATE;
    if (sql_kind_is_number(kind) && number_counts_days) {
        struct sql_span days = {.days = sign};
        if (!span_scale(values, &days, SQL_MULTIPLY, b)) {
            return out_of_range(values);
        }
        const bool keeps_date = true;
        return move(values, moment, days, keeps_date);
    }

    /* Only the difference of two moments remains. */
    if (!sql_kind_is_moment(kind) || sign > 0) {
        return refuse_operands(values);
    }
    int64_t us = span_of(values, moment).us - span_of(values, b).us;
    if (kind == SQL_DATE && sql_kind_of(values, moment) == SQL_DATE) {
        return us / DAY_US;
    }
    return new_interval(values, (struct sql_span){.days = us / DAY_US, .us = us % DAY_US});
}

/* Gives a text the kind that the operator needs. */
static int64_t operand(struct sql_values *values, enum sql_operator op, int64_t value, bool may_be_date) {
    if (sql_kind_of(values, value) != SQL_TEXT) {
        return value;
    }
    if (op != SQL_ADD && op != SQL_SUBTRACT) {
        return sql_value_adapt(values, value, SQL_DECIMAL);
    }

    const char *text = sql_skip_blanks(sql_text_of(values, value));
    bool begins_with_year = strspn(text, "0123456789") == 4 && text[4] == '-';
    struct sql_type type = {.kind = SQL_INTERVAL};
    if (begins_with_year) {
        bool is_date = may_be_date && strlen(text) <= strlen("2024-05-31");
        type.kind = is_date ? SQL_DATE : SQL_TIMESTAMP;
    }
    return sql_time_convert(values, value, type);
}

/* a + sign * b */
static int64_t add_or_subtract(struct sql_values *values, int64_t a, int64_t sign, int64_t b) {
    enum sql_kind left = sql_kind_of(values, a), right = sql_kind_of(values, b);
    if (sql_kind_is_moment(left)) {
        return apply_to_moment(values, a, sign, b);
    }
    if (a == 0 && right == SQL_INTERVAL) { /* the parser writes -x as 0 - x */
        return new_interval(values, span_sum((struct sql_span){0}, span_of(values, b), sign));
    }
    if (left == SQL_INTERVAL && right == SQL_INTERVAL) {
        return sum_of(values, a, b, span_sum(span_of(values, a), span_of(values, b), sign));
    }
    return refuse_operands(values);
}

static int64_t multiply_or_divide(struct sql_values *values, int64_t interval, enum sql_operator op, int64_t number) {
    if (sql_kind_of(values, interval) != SQL_INTERVAL || !sql_kind_is_number(sql_kind_of(values, number))) {
        return refuse_operands(values);
    }
    if (op == SQL_DIVIDE && sql_decimal_compare(values, number, 0) == 0) {
        return sql_value_fail(values, SQL_FAILS_DIVISION, 0);
    }

    struct sql_span span = span_of(values, interval);
    if (!span_scale(values, &span, op, number)) {
        return out_of_range(values);
    }
    return new_interval(values, span);
}

int64_t sql_time_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    const bool a_may_be_date = true;
    a = operand(values, op, a, a_may_be_date);
    bool b_may_be_date = sql_kind_of(values, a) == SQL_DATE;
    b = operand(values, op, b, b_may_be_date);
    if (a == SQL_NULL || b == SQL_NULL) {
        return SQL_NULL;
    }

    /* The moment of a sum and the interval of a product may stand on either side. */
    if (op == SQL_ADD && sql_kind_is_moment(sql_kind_of(values, b))) {
        return add_or_subtract(values, b, /*sign=*/1, a);
    }
    if (op == SQL_MULTIPLY && sql_kind_of(values, b) == SQL_INTERVAL) {
        return multiply_or_divide(values, b, op, a);
    }

    switch (op) {
    case SQL_ADD: return add_or_subtract(values, a, /*sign=*/1, b);
    case SQL_SUBTRACT: return add_or_subtract(values, a, /*sign=*/-1, b);
    case SQL_MULTIPLY:
    case SQL_DIVIDE: return multiply_or_divide(values, a, op, b);
    default: return refuse_operands(values);
    }
}

int64_t sql_time_distance_us(const struct sql_values *values, int64_t a, int64_t b) {
    struct sql_span gap = span_sum(span_of(values, a), span_of(values, b), -1);
    return (gap.months * 30 + gap.days) * DAY_US + gap.us;
}

int sql_time_compare(const struct sql_values *values, int64_t a, int64_t b) {
    int64_t us = sql_time_distance_us(values, a, b);
    return sql_integer_order(us, 0);
}

/* ---- Reading. A function that returns false may have moved *at ---- */

static bool accept(const char **at, const char *word) {
    size_t length = 0;
    for (; word[length] != 0; length++) {
        if (sql_char_lower((*at)[length]) != word[length]) {
            return false;
        }
    }
    *at += length;
    return true;
}

static bool read_digits(const char **at, int max_digits, int64_t *number) {
    const char *digits = *at;
    int count = 0;
    *number = 0;
    while (count < max_digits && sql_char_is_digit(digits[count])) {
        *number = *number * 10 + (digits[count] - '0');
        count++;
    }
    *at += count;
    return count > 0;
}

/* Reads the digits behind the point of a second, and rounds them. */
static int64_t read_fraction_us(const char **at) {
    int64_t tenths_of_us = 0;
    for (int64_t worth = SECOND_US; sql_char_is_digit(**at); worth /= 10) {
        tenths_of_us += worth * (**at - '0');
        *at += 1;
    }
    return (tenths_of_us + 5) / 10;
}

#define BAD_CLOCK (INT64_MAX / 2)

/* Reads hours:minutes[:seconds[.fraction]], or returns false for another spelling. A field out of range still counts
 * as read, but sets *us to BAD_CLOCK. */
static bool read_clock(const struct sql_values *values, const char **at, int64_t *us) {
    int64_t hours, minutes;
    if (!read_digits(at, /*max_digits=*/8, &hours) || !accept(at, ":") || !read_digits(at, 2, &minutes)) {
        return false;
    }

    int64_t seconds = 0, fraction_us = 0;
    if (accept(at, ":")) {
        if (!read_digits(at, 2, &seconds)) {
            return false;
        }
        if (accept(at, ".")) {
            fraction_us = read_fraction_us(at);
        }
    }

    *us = hours * HOUR_US + minutes * MINUTE_US + seconds * SECOND_US + fraction_us;
    int64_t last_second = sql_is_innodb(values->dialect) ? 59 : 60; /* 60 is a leap second */
    if (minutes >= 60 || seconds > last_second) {
        *us = BAD_CLOCK;
    }
    return **at != '.'; /* the products disagree about 10:30.5 */
}

/* Reads a name of UTC, or an offset such as +02 or -03:30. A missing zone is UTC too. Returns false for an invalid
 * offset. */
static bool read_zone(const char **at, int64_t *us) {
    *us = 0;
    if (accept(at, "z") || accept(at, "utc") || accept(at, "gmt")) {
        return true;
    }
    if (**at != '+' && **at != '-') {
        return true;
    }

    int64_t sign = **at == '-' ? -1 : 1;
    *at += 1;
    int64_t hours, minutes;
    if (!read_digits(at, 2, &hours)) {
        return false;
    }
    accept(at, ":");
    read_digits(at, 2, &minutes); /* 0 if they are missing */

    *us = sign * (hours * HOUR_US + minutes * MINUTE_US);
    return hours < 16 && minutes < 60;
}

/* The servers read many more spellings than ccsim, so UNREAD does not mean that a text is wrong. */
enum reading { READ, UNREAD, BAD_FIELD };

/* Handles a text that ccsim cannot read as a time. It reports the server's error only if the server is sure to fail
 * too. Otherwise it reports a limit of ccsim. For example, MySQL may return NULL or a warning in a SELECT. */
static int64_t reject(struct sql_values *values, int64_t text, enum reading reading) {
    const char *at = sql_skip_blanks(sql_text_of(values, text));
    if (strstr(at, "infinity") != NULL || strstr(at, "Infinity") != NULL) {
        return sql_value_limit(values, "ccsim does not model the time 'infinity'; write a date such as '9999-12-31'");
    }
    bool has_zero_field = strncmp(at, "0000", 4) == 0 || strstr(at, "-00") != NULL;
    if (sql_is_innodb(values->dialect) && has_zero_field) {
        return sql_value_limit(values,
                               "ccsim does not model zero dates such as '0000-00-00', which depend on sql_mode");
    }

    if (reading == UNREAD && sql_spelling_may_be_time(values->dialect, at)) {
        return sql_value_limit(values, "ccsim does not model this spelling of a time, or time zones by name; write "
                                       "'2024-05-31 10:00:00+02:00', '10:00:00' or '3 days'");
    }
    if (!sql_has_postgres_values(values->dialect) && values->strictness != SQL_STRICT) {
        return sql_value_limit(values, "ccsim does not model what the server makes of this invalid date or time");
    }

    return sql_value_fail(values, reading == UNREAD ? SQL_FAILS_BAD_TIME : SQL_FAILS_TIME_FIELD, text);
}

/* Reads the rest of a text: a clock and a zone. Strict MySQL takes only a zone such as +02:00, and MariaDB none. */
static enum reading read_rest(const struct sql_values *values, const char *at, int64_t *us, int64_t *zone_us) {
    bool has_clock = accept(&at, "t") || sql_char_is_digit(*at);
    if (has_clock && !read_clock(values, &at, us)) {
        return UNREAD;
    }

    at = sql_skip_blanks(at);
    const char *zone = at;
    if (!read_zone(&at, zone_us) || *sql_skip_blanks(at) != 0) {
        return UNREAD;
    }

    bool is_strict_zone = strchr(zone, ':') != NULL && values->dialect != SQL_MARIADB;
    if (values->strictness == SQL_STRICT && *zone != 0 && !is_strict_zone) {
        return BAD_FIELD;
    }
    int64_t max_us = sql_is_innodb(values->dialect) ? DAY_US - 1 : DAY_US; /* MySQL has no 24:00:00 */
    return *us > max_us ? BAD_FIELD : READ;
}

/* 2024-05-31, 2024/05/31 or 20240531 */
static bool read_day(const char **at, struct sql_day *day) {
    if (strspn(*at, "0123456789") < 4 || !read_digits(at, 4, &day->year)) {
        return false;
    }

    const char *separator = "";
    if (accept(at, "-")) {
        separator = "-";
    } else if (accept(at, "/")) {
        separator = "/";
    }

    if (!read_digits(at, 2, &day->month) || !accept(at, separator) || !read_digits(at, 2, &day->day)) {
        return false;
    }
    return !sql_char_is_digit(**at);
}

static bool day_exists(struct sql_day day) {
    if (day.year < 1 || day.month < 1 || day.month > 12) {
        return false;
    }
    return day.day >= 1 && day.day <= month_length(day.year, day.month);
}

/* A date ignores the time and the zone. */
static enum reading read_moment(const struct sql_values *values, const char *at, struct sql_type type, int64_t *us) {
    struct sql_day day;
    if (!read_day(&at, &day)) {
        return UNREAD;
    }

    int64_t time_us = 0, zone_us = 0;
    enum reading reading = read_rest(values, sql_skip_blanks(at), &time_us, &zone_us);
    if (reading != READ) {
        return reading;
    }
    if (!day_exists(day)) {
        return BAD_FIELD;
    }

    *us = sql_time_start_of(day);
    if (type.kind != SQL_DATE) {
        *us += type.form == SQL_FORM_ZONELESS ? time_us : time_us - zone_us;
    }
    return READ;
}

/* Reads a value of the type TIME. In MySQL and MariaDB, it is a duration and may be negative. */
static enum reading read_time(const struct sql_values *values, const char *at, int64_t *us) {
    int64_t zone_us; /* read, but ignored */
    if (!sql_is_innodb(values->dialect)) {
        if (!sql_char_is_digit(*at)) {
            return UNREAD;
        }
        return read_rest(values, at, us, &zone_us);
    }

    if (*at == 0 && values->dialect == SQL_MYSQL && values->strictness == SQL_STRICT) {
        /* MySQL stores the empty text as 00:00:00. */
        *us = 0;
        return READ;
    }

    int64_t sign = accept(&at, "-") ? -1 : 1;
    if (!read_clock(values, &at, us) || *at != 0) {
        return UNREAD;
    }
    *us *= sign;
    return magnitude_of(*us) < MYSQL_TIME_END_US ? READ : BAD_FIELD;
}

/* PostgreSQL's names of moments. SQLite knows 'now'. */
enum { NAME_YESTERDAY, NAME_TODAY, NAME_TOMORROW, NAME_EPOCH, NAME_NOW, NAME_COUNT };

/* Returns NAME_COUNT for any other text. */
static size_t find_name(const char *text) {
    static const char *names[NAME_COUNT] = {"yesterday", "today", "tomorrow", "epoch", "now"};
    return sql_names_find(&(struct sql_names){.items = names, .count = NAME_COUNT}, text);
}

bool sql_time_is_named(const char *text) { return find_name(text) < NAME_COUNT; }

/* Reads a named moment, such as 'now' or 'tomorrow'. Returns false if the product knows no such name. */
static bool read_name(struct sql_values *values, const char *text, int64_t *us) {
    if (sql_is_innodb(values->dialect) || !sql_time_is_named(text)) {
        return false;
    }

    int64_t now = clock_us(values, SQL_BY_PRODUCT);
    if (values->dialect == SQL_SQLITE) {
        now -= now % SECOND_US;
    }
    int64_t midnight = now - now % DAY_US;

    switch (find_name(text)) {
    case NAME_YESTERDAY: *us = midnight - DAY_US; break;
    case NAME_TODAY: *us = midnight; break;
    case NAME_TOMORROW: *us = midnight + DAY_US; break;
    case NAME_EPOCH: *us = EPOCH_US; break;
    default: *us = now;
    }
    return true;
}

static const struct sql_span *read_unit(const char **at) {
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        for (const char *const *name = units[i].names; *name != NULL; name++) {
            const char *end = *at;
            if (!accept(&end, *name)) {
                continue;
            }

            bool has_plural = strlen(*name) > 1;
            if (has_plural) {
                accept(&end, "s");
            }
            if (!sql_char_is_letter(*end)) {
                *at = end;
                return &units[i].span;
            }
        }
    }
    return NULL;
}

const struct sql_span *sql_time_unit(const char *name) {
    const struct sql_span *span = read_unit(&name);
    return *name == 0 ? span : NULL;
}

/* A term such as -01:30:00. */
static bool read_clock_term(const struct sql_values *values, const char **at, struct sql_span *term) {
    bool is_negative = **at == '-';
    *at = sql_skip_sign(*at);
    int64_t us;
    if (!read_clock(values, at, &us) || us == BAD_CLOCK) {
        return false;
    }
    *term = (struct sql_span){.us = is_negative ? -us : us};
    return true;
}

/* Each entry of `units` has its own bit. Any other span has none. */
static unsigned bit_of_unit(const struct sql_span *unit) {
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        if (unit == &units[i].span) {
            return 1u << i;
        }
    }
    return 0;
}

/* One term of an interval: 5 minutes, 01:30:00, or a number of seconds. `seen` has a bit for each earlier unit. */
static bool read_term(struct sql_values *values, const char **at, struct sql_span *term, unsigned *seen) {
    const char *start = *at;
    int64_t number = sql_decimal_read(values, start, at);
    bool has_exponent = start + strcspn(start, "eE") < *at;
    if (*at == start || number == SQL_NULL || has_exponent) {
        return false;
    }
    if (**at == ':') {
        *at = start;
        return read_clock_term(values, at, term);
    }

    *at = sql_skip_blanks(*at);
    static const struct sql_span second = {.us = SECOND_US};
    const struct sql_span *unit = &second;
    if (**at != '\0') {
        unit = read_unit(at);
    }
    if (unit == NULL || unit->months == 3) { /* an interval has no quarters */
        return false;
    }

    bool is_repeated = (*seen & bit_of_unit(unit)) != 0;
    if (is_repeated) {
        return false;
    }
    *seen |= bit_of_unit(unit);

    *term = *unit;
    bool is_in_bounds = span_scale(values, term, SQL_MULTIPLY, number);
    /* The server rounds a fraction of a year to whole months. ccsim refuses a term that needs this. */
    bool has_whole_months = term->days == 0 && term->us == 0;
    bool is_year = unit->months == 12;
    bool needs_rounding = is_year && !has_whole_months;
    return is_in_bounds && !needs_rounding;
}

static int64_t read_interval(struct sql_values *values, int64_t text) {
    const char *at = sql_skip_blanks(sql_text_of(values, text));
    struct sql_span sum = {0};
    unsigned seen = 0;
    do {
        struct sql_span term;
        if (!read_term(values, &at, &term, &seen) || !is_in_range(sum)) {
            return reject(values, text, UNREAD);
        }
        sum = span_sum(sum, term, 1);

        at = sql_skip_blanks(at);
        if (accept(&at, "ago")) {
            sum = span_sum((struct sql_span){0}, sum, -1);
        }
    } while (*at != 0);
    return new_interval(values, sum);
}

/* Makes a moment or a time of day with the scale of its type. MariaDB cuts the fraction off, and the others round. */
static int64_t fit_to_type(struct sql_values *values, int64_t us, struct sql_type type) {
    int scale = SQL_TIME_SCALE_MAX;
    if (type.has_scale && type.kind != SQL_DATE) {
        scale = MIN(type.scale, scale);
    }

    int64_t unit_us = last_digit_us[scale];
    if (values->dialect != SQL_MARIADB) {
        us += us < 0 ? -unit_us / 2 : unit_us / 2;
    }
    us -= us % unit_us;

    int printed_scale = type.has_scale ? scale : 0;
    if (type.form == SQL_FORM_TIME) {
        return new_time(values, (struct sql_span){.us = us}, printed_scale);
    }
    return sql_time_moment(values, type.kind, us, printed_scale);
}

/* Converts a text to a moment or a time of day. */
static int64_t convert_text(struct sql_values *values, int64_t value, struct sql_type type) {
    const char *text = sql_skip_blanks(sql_text_of(values, value));
    bool wants_time = type.form == SQL_FORM_TIME;
    int64_t us = 0;

    bool knows_all_names = !wants_time && values->dialect != SQL_SQLITE;
    bool may_be_name = knows_all_names || sql_same_name(text, "now");
    if (may_be_name && read_name(values, text, &us)) {
        return fit_to_type(values, wants_time ? time_of_day_us(us) : us, type);
    }

    enum reading reading;
    if (wants_time) {
        reading = read_time(values, text, &us);
    } else {
        reading = read_moment(values, text, type, &us);
    }
    if (reading != READ) {
        return reject(values, value, reading);
    }

    /* The moment lies in the future of the simulated clock, so a result may depend on when that clock starts. */
    if (us > clock_start_us(values)) {
        sql_values_guess(values, SQL_GUESSES_START);
    }
    return fit_to_type(values, us, type);
}

int64_t sql_time_convert(struct sql_values *values, int64_t value, struct sql_type type) {
    enum sql_kind kind = sql_kind_of(values, value);
    bool wants_time = type.form == SQL_FORM_TIME;
    bool wants_interval = type.kind == SQL_INTERVAL && !wants_time;
    if (kind == SQL_TEXT && wants_interval) {
        return read_interval(values, value);
    }
    if (kind == SQL_TEXT) {
        return convert_text(values, value, type);
    }
    if (kind == SQL_INTERVAL && wants_interval) {
        return new_interval(values, span_of(values, value));
    }

    bool converts_moment = sql_kind_is_moment(kind) && !wants_interval;
    bool converts_interval = kind == SQL_INTERVAL && wants_time;
    if (!converts_moment && !converts_interval) {
        return sql_value_limit(values, "ccsim does not model this conversion to a date or a time; write it in quotes");
    }

    int64_t us = span_of(values, value).us;
    if (wants_time && !is_time_of_day(values, value)) {
        us = time_of_day_us(us);
    }
    return fit_to_type(values, us, type);
}

/* ---- Printing ---- */

static void add_clock(int64_t us, int min_digits, struct text *out) {
    text_add(out, "%02" PRId64 ":%02d:%02d", us / HOUR_US, (int)(us / MINUTE_US % 60), (int)(us / SECOND_US % 60));

    int fraction = (int)(us % SECOND_US);
    int digits = SQL_TIME_SCALE_MAX;
    for (; digits > min_digits && fraction % 10 == 0; digits--) {
        fraction /= 10;
    }
    if (digits > 0) {
        text_add(out, ".%0*d", digits, fraction);
    }
}

static void add_interval(struct sql_span span, int digits, struct text *out) {
    const int64_t counts[] = {span.months / 12, span.months % 12, span.days};
    const char *const names[] = {"year", "mon", "day"};
    size_t start = out->length;
    bool follows_negative = false; /* then a positive term gets a plus sign */
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        if (counts[i] == 0) {
            continue;
        }
        if (out->length > start) {
            text_add(out, " ");
        }
        if (counts[i] > 0 && follows_negative) {
            text_add(out, "+");
        }
        text_add(out, "%" PRId64 " %s%s", counts[i], names[i], text_plural((uint64_t)counts[i]));
        follows_negative = counts[i] < 0;
    }

    bool has_terms = out->length > start;
    if (has_terms && span.us == 0) {
        return;
    }

    if (has_terms) {
        text_add(out, " ");
    }
    if (span.us < 0) {
        text_add(out, "-");
    } else if (follows_negative) {
        text_add(out, "+");
    }
    add_clock(magnitude_of(span.us), digits, out);
}

void sql_time_add(const struct sql_values *values, int64_t value, struct text *out) {
    const struct sql_object *object = sql_object_of(values, value);
    struct sql_span span = span_of(values, value);
    if (object->kind == SQL_INTERVAL) {
        int scale = is_time_of_day(values, value) ? object->detail - 1 : 0;
        add_interval(span, scale, out);
        return;
    }

    struct sql_day day = sql_time_day_of(span.us);
    text_add(out, "%04d-%02d-%02d", (int)day.year, (int)day.month, (int)day.day);
    if (object->kind == SQL_TIMESTAMP) {
        text_add(out, " ");
        add_clock(span.us % DAY_US, object->detail, out);
    }
}
