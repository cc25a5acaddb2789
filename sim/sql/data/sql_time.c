/* sql_time.c - reads, computes and prints dates, timestamps and intervals (sql_time.h).
 *
 * An interval keeps its months, days and microseconds apart, because months differ in length. Adding it to a date
 * adds the months first, and moves a day that the month lacks to the month's last day. The days and the time follow.
 * So January 31 plus one month is the end of February. */
#include "sim/sql/data/sql_time.h"

#include <inttypes.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_object.h"

/* The bounds of an interval's members keep all sums within an int64. */
enum { YEAR_MAX = 9999, MONTHS_MAX = 12 * 20000, DAYS_MAX = 366 * 20000 };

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

static int64_t size_of(int64_t number) { return number < 0 ? -number : number; }

static int64_t month_length(int64_t year, int64_t month) {
    if (month == 2) {
        return 28 + (year % 4 == 0 && (year % 100 != 0 || year % 400 == 0));
    }
    return 30 + (month + month / 8) % 2;
}

int64_t sql_time_start_of(struct sql_day day) {
    int64_t years = day.year - 1, days = years * 365 + years / 4 - years / 100 + years / 400 + day.day - 1;
    for (int64_t month = 1; month < day.month; month++) {
        days += month_length(day.year, month);
    }
    return days * DAY_US;
}

struct sql_day sql_time_day_of(int64_t us) {
    struct sql_day day = {us / DAY_US / 366 + 1, 1, 1};
    while (sql_time_start_of((struct sql_day){day.year + 1, 1, 1}) <= us) {
        day.year++;
    }
    day.day += (us - sql_time_start_of(day)) / DAY_US;
    while (day.day > month_length(day.year, day.month)) {
        day.day -= month_length(day.year, day.month++);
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
    return size_of(span.months) <= MONTHS_MAX && size_of(span.days) <= DAYS_MAX &&
           size_of(span.us) <= DAYS_MAX * DAY_US;
}

static int64_t new_interval(struct sql_values *values, struct sql_span span) {
    return is_in_range(span) ? sql_object_intern(values, SQL_INTERVAL, 0, &span, sizeof span) : out_of_range(values);
}

/* ---- The clock ---- */

static int64_t clock_start_us(const struct sql_values *values) {
    return values->start_us != 0 ? values->start_us : sql_time_start_of((struct sql_day){2026, 12, 1}) + 12 * HOUR_US;
}

static int64_t clock_us(const struct sql_values *values, enum sql_instant instant) {
    bool is_of_transaction = instant == SQL_BY_PRODUCT && sql_has_postgres_values(values->dialect);
    int64_t passed_ns = instant == SQL_PRESENT ? values->clock.present_ns
                        : is_of_transaction    ? values->clock.transaction_ns
                                               : values->clock.statement_ns;
    return clock_start_us(values) + passed_ns / 1000;
}

/* PostgreSQL rounds. The other products cut the fraction off. */
int64_t sql_time_now(struct sql_values *values, enum sql_instant instant, enum sql_kind kind, int scale) {
    CHECK(scale >= 0 && scale <= 6);
    static const int64_t units_us[] = {1000000, 100000, 10000, 1000, 100, 10, 1};
    int64_t us = clock_us(values, instant) + (sql_has_postgres_values(values->dialect) ? units_us[scale] / 2 : 0);
    return sql_time_moment(values, kind, us - us % units_us[scale], scale);
}

static bool has_call(const char *text, const char *name) {
    while ((text = strcasestr(text, name)) != NULL) {
        text += strlen(name);
        if (text[strspn(text, " \t\r\n")] == '(') {
            return true;
        }
    }
    return false;
}

bool sql_time_is_read(const char *text) {
    static const char *const signs[] = {"'now'",   "current_date", "current_time", "utc_",    "localtime",
                                        "curdate", "sysdate",      "systimestamp", "getdate", "getutc",
                                        "'today'", "'tomorrow'",   "'yesterday'"};
    bool found = has_call(text, "now") || has_call(text, "_timestamp") || has_call(text, "unixepoch");
    for (size_t i = 0; i < sizeof signs / sizeof *signs && !found; i++) {
        found = strcasestr(text, signs[i]) != NULL;
    }
    return found;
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
    bool is_mysql = sql_is_innodb(values->dialect);
    span = (struct sql_span){.us = is_mysql ? span.us + span.days * DAY_US : span.us};
    if (is_mysql && size_of(span.us) >= 839 * HOUR_US) {
        return sql_value_limit(values, "ccsim does not model a TIME of 839 hours or more");
    }
    return sql_object_intern(values, SQL_INTERVAL, 1 + (is_mysql ? scale : 0), &span, sizeof span);
}

static int64_t wrapped(int64_t us) { return (us % DAY_US + DAY_US) % DAY_US; }

/* ---- Arithmetic ---- */

static int64_t refuse_operands(struct sql_values *values) {
    return sql_value_limit(values, "ccsim does not model this operator for these types of dates and times");
}

/* `a` is an interval or a time, and so is `b`. */
static int64_t sum_of(struct sql_values *values, int64_t a, int64_t b, struct sql_span sum) {
    int first = sql_object_of(values, a)->detail, second = sql_object_of(values, b)->detail;
    if (first > 0 && second > 0 && sql_is_innodb(values->dialect)) {
        return refuse_operands(values);
    }
    sum.us = (first > 0) != (second > 0) && !sql_is_innodb(values->dialect) ? wrapped(sum.us) : sum.us;
    return (first > 0) != (second > 0) ? new_time(values, sum, first + second - 1) : new_interval(values, sum);
}

static struct sql_span span_sum(struct sql_span a, struct sql_span b, int64_t sign) {
    return (struct sql_span){a.months + sign * b.months, a.days + sign * b.days, a.us + sign * b.us};
}

/* Multiplies or divides by a number. The fraction of a month becomes days, and that of a day becomes time. */
static bool span_scale(struct sql_values *values, struct sql_span *span, enum sql_operator op, int64_t number) {
    int64_t *members[] = {&span->months, &span->days, &span->us}, carry = 0;
    const int64_t factors[] = {30, DAY_US, 0};
    for (int i = 0; i < 3; i++) {
        int64_t exact = sql_decimal_apply(values, op, *members[i], number);
        exact = exact == SQL_NULL ? exact : sql_decimal_apply(values, SQL_ADD, exact, carry);
        exact = exact == SQL_NULL ? exact : sql_decimal_round(values, exact, 14, SQL_HALF_AWAY);
        int64_t whole =
            exact == SQL_NULL ? exact : sql_decimal_whole(values, exact, i < 2 ? SQL_TOWARDS_ZERO : SQL_HALF_AWAY);
        if (!sql_is_integer(whole)) {
            return false;
        }
        *members[i] = whole;
        carry = sql_decimal_apply(values, SQL_SUBTRACT, exact, whole);
        carry = sql_decimal_apply(values, SQL_MULTIPLY, carry, factors[i]);
        carry = sql_decimal_round(values, carry, 6, SQL_HALF_AWAY);
    }
    return is_in_range(*span);
}

static int64_t move(struct sql_values *values, int64_t moment, struct sql_span by, bool keeps_date) {
    const struct sql_object *object = sql_object_of(values, moment);
    int64_t us = span_of(values, moment).us;
    struct sql_day day = sql_time_day_of(us);
    int64_t months = day.year * 12 + day.month - 1 + by.months;
    if (months < 12) {
        return out_of_range(values);
    }
    day.year = months / 12;
    day.month = months % 12 + 1;
    if (day.day > month_length(day.year, day.month)) {
        day.day = month_length(day.year, day.month);
    }
    return sql_time_moment(values, keeps_date && by.us == 0 ? object->kind : SQL_TIMESTAMP,
                           sql_time_start_of(day) + us % DAY_US + by.days * DAY_US + by.us, object->detail);
}

static int64_t apply_to_moment(struct sql_values *values, int64_t moment, int64_t sign, int64_t b) {
    enum sql_kind kind = sql_kind_of(values, b);
    struct sql_span none = {0};
    if (kind == SQL_INTERVAL) {
        return move(values, moment, span_sum(none, span_of(values, b), sign), sql_is_innodb(values->dialect));
    }
    if (sql_is_innodb(values->dialect)) {
        return sql_value_limit(values, "ccsim does not model MySQL's use of a date as a number; write INTERVAL");
    }
    if (sql_kind_is_number(kind) && (values->dialect != SQL_POSTGRES || sql_kind_of(values, moment) == SQL_DATE)) {
        struct sql_span days = {.days = sign};
        return span_scale(values, &days, SQL_MULTIPLY, b) ? move(values, moment, days, true) : out_of_range(values);
    }
    if (!sql_kind_is_moment(kind) || sign > 0) {
        return refuse_operands(values);
    }
    int64_t us = span_of(values, moment).us - span_of(values, b).us;
    if (kind == SQL_DATE && sql_kind_of(values, moment) == SQL_DATE) {
        return us / DAY_US;
    }
    return new_interval(values, (struct sql_span){0, us / DAY_US, us % DAY_US});
}

/* Gives a text the kind that the operator needs beside `other`. */
static int64_t operand(struct sql_values *values, enum sql_operator op, int64_t value, int64_t other, bool is_first) {
    if (sql_kind_of(values, value) != SQL_TEXT) {
        return value;
    }
    if (op != SQL_ADD && op != SQL_SUBTRACT) {
        return sql_value_adapt(values, value, SQL_DECIMAL);
    }
    const char *text = sql_skip_blanks(sql_text_of(values, value));
    bool is_moment = strspn(text, "0123456789") == 4 && text[4] == '-';
    bool is_date = is_moment && strlen(text) <= 10 && (is_first || sql_kind_of(values, other) == SQL_DATE);
    return sql_time_convert(values, value,
                            (struct sql_type){.kind = is_date     ? SQL_DATE
                                                      : is_moment ? SQL_TIMESTAMP
                                                                  : SQL_INTERVAL});
}

int64_t sql_time_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    a = operand(values, op, a, b, true);
    b = operand(values, op, b, a, false);
    if (a == SQL_NULL || b == SQL_NULL) {
        return SQL_NULL;
    }
    if ((op == SQL_ADD && sql_kind_is_moment(sql_kind_of(values, b))) ||
        (op == SQL_MULTIPLY && sql_kind_of(values, b) == SQL_INTERVAL)) {
        int64_t first = b;
        b = a;
        a = first;
    }
    enum sql_kind left = sql_kind_of(values, a), right = sql_kind_of(values, b);
    int64_t sign = op == SQL_ADD ? 1 : op == SQL_SUBTRACT ? -1 : 0;
    if (sign != 0 && sql_kind_is_moment(left)) {
        return apply_to_moment(values, a, sign, b);
    }
    /* The parser writes -x as 0 - x. */
    if (sign != 0 && (left == SQL_INTERVAL || a == 0) && right == SQL_INTERVAL) {
        return a == 0 ? new_interval(values, span_sum((struct sql_span){0}, span_of(values, b), sign))
                      : sum_of(values, a, b, span_sum(span_of(values, a), span_of(values, b), sign));
    }
    if ((op == SQL_MULTIPLY || op == SQL_DIVIDE) && left == SQL_INTERVAL && sql_kind_is_number(right)) {
        if (op == SQL_DIVIDE && sql_decimal_compare(values, b, 0) == 0) {
            return sql_value_fail(values, SQL_FAILS_DIVISION, 0);
        }
        struct sql_span span = span_of(values, a);
        return span_scale(values, &span, op, b) ? new_interval(values, span) : out_of_range(values);
    }
    return refuse_operands(values);
}

int64_t sql_time_distance_us(const struct sql_values *values, int64_t a, int64_t b) {
    struct sql_span gap = span_sum(span_of(values, a), span_of(values, b), -1);
    return (gap.months * 30 + gap.days) * DAY_US + gap.us;
}

int sql_time_compare(const struct sql_values *values, int64_t a, int64_t b) {
    int64_t us = sql_time_distance_us(values, a, b);
    return (us > 0) - (us < 0);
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

static bool read_digits(const char **at, int most, int64_t *number) {
    int count = 0;
    for (*number = 0; count < most && sql_char_is_digit(**at); count++) {
        *number = *number * 10 + (*(*at)++ - '0');
    }
    return count > 0;
}

#define BAD_CLOCK (INT64_MAX / 2)

/* hours:minutes[:seconds[.fraction]]. A field out of range gives BAD_CLOCK. */
static bool read_clock(const struct sql_values *values, const char **at, int64_t *us) {
    int64_t hours, minutes, seconds = 0, tenths_of_us = 0;
    if (!read_digits(at, 8, &hours) || !accept(at, ":") || !read_digits(at, 2, &minutes)) {
        return false;
    }
    bool has_seconds = accept(at, ":");
    if (has_seconds && !read_digits(at, 2, &seconds)) {
        return false;
    }
    if (has_seconds && accept(at, ".")) {
        for (int64_t worth = SECOND_US; sql_char_is_digit(**at); worth /= 10) {
            tenths_of_us += worth * (*(*at)++ - '0');
        }
    }
    *us = hours * HOUR_US + minutes * MINUTE_US + seconds * SECOND_US + (tenths_of_us + 5) / 10;
    int64_t last_second = sql_is_innodb(values->dialect) ? 59 : 60;
    if (minutes >= 60 || seconds > last_second) {
        *us = BAD_CLOCK;
    }
    return **at != '.'; /* the products disagree about 10:30.5 */
}

static bool read_zone(const char **at, int64_t *us) {
    int64_t sign = accept(at, "+") ? 1 : accept(at, "-") ? -1 : 0, hours = 0, minutes = 0;
    if (sign == 0) {
        (void)(accept(at, "z") || accept(at, "utc") || accept(at, "gmt"));
    } else if (read_digits(at, 2, &hours)) {
        accept(at, ":");
        read_digits(at, 2, &minutes);
    } else {
        return false;
    }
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
    if (sql_is_innodb(values->dialect) && (strncmp(at, "0000", 4) == 0 || strstr(at, "-00") != NULL)) {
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
    if ((accept(&at, "t") || sql_char_is_digit(*at)) && !read_clock(values, &at, us)) {
        return UNREAD;
    }
    const char *zone = at = sql_skip_blanks(at);
    if (!read_zone(&at, zone_us) || *sql_skip_blanks(at) != 0) {
        return UNREAD;
    }
    bool rejects_zone =
        values->strictness == SQL_STRICT && *zone != 0 && (strchr(zone, ':') == NULL || values->dialect == SQL_MARIADB);
    return *us > DAY_US - sql_is_innodb(values->dialect) || rejects_zone ? BAD_FIELD : READ;
}

/* A date ignores the time and the zone. */
static enum reading read_moment(const struct sql_values *values, const char *at, struct sql_type type, int64_t *us) {
    struct sql_day day;
    if (strspn(at, "0123456789") < 4 || !read_digits(&at, 4, &day.year)) {
        return UNREAD;
    }
    const char *mark = accept(&at, "-") ? "-" : accept(&at, "/") ? "/" : "";
    if (!read_digits(&at, 2, &day.month) || !accept(&at, mark) || !read_digits(&at, 2, &day.day) ||
        sql_char_is_digit(*at)) {
        return UNREAD;
    }
    int64_t time_us = 0, zone_us = 0;
    enum reading reading = read_rest(values, sql_skip_blanks(at), &time_us, &zone_us);
    if (reading != READ || day.year < 1 || day.month < 1 || day.month > 12 || day.day < 1 ||
        day.day > month_length(day.year, day.month)) {
        return reading != READ ? reading : BAD_FIELD;
    }
    *us =
        sql_time_start_of(day) + (type.kind == SQL_DATE ? 0 : time_us - (type.form == SQL_FORM_ZONELESS ? 0 : zone_us));
    return READ;
}

static enum reading read_time(const struct sql_values *values, const char *at, int64_t *us) {
    int64_t zone_us;
    if (!sql_is_innodb(values->dialect)) {
        return sql_char_is_digit(*at) ? read_rest(values, at, us, &zone_us) : UNREAD;
    }
    if (*at == 0 && values->dialect == SQL_MYSQL && values->strictness == SQL_STRICT) {
        *us = 0;
        return READ;
    }
    int64_t sign = accept(&at, "-") ? -1 : 1;
    if (!read_clock(values, &at, us) || *at != 0) {
        return UNREAD;
    }
    *us *= sign;
    return size_of(*us) < 839 * HOUR_US ? READ : BAD_FIELD;
}

/* PostgreSQL's names of moments. SQLite knows 'now'. */
static const char *moment_names[] = {"yesterday", "today", "tomorrow", "epoch", "now"};

bool sql_time_is_named(const char *text) { return sql_names_have(&(struct sql_names){moment_names, 5, 5}, text); }

static bool read_name(struct sql_values *values, const char *text, int64_t *us) {
    for (int i = 0; i < 5 && !sql_is_innodb(values->dialect); i++) {
        if (sql_same_name(text, moment_names[i])) {
            int64_t now = clock_us(values, SQL_BY_PRODUCT);
            now -= values->dialect == SQL_SQLITE ? now % SECOND_US : 0;
            *us = i == 4 ? now : i == 3 ? EPOCH_US : now - now % DAY_US + (i - 1) * DAY_US;
            return true;
        }
    }
    return false;
}

static const struct sql_span *read_unit(const char **at) {
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        for (const char *const *name = units[i].names; *name != NULL; name++) {
            const char *end = *at;
            if (accept(&end, *name) && ((*name)[1] == 0 || accept(&end, "s") || !sql_char_is_letter(*end)) &&
                !sql_char_is_letter(*end)) {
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

/* One term of an interval: 5 minutes, 01:30:00, or a number of seconds. `seen` has a bit for each earlier unit. */
static bool read_term(struct sql_values *values, const char **at, struct sql_span *term, unsigned *seen) {
    const char *start = *at;
    int64_t number = sql_decimal_read(values, start, at);
    bool has_exponent = start + strcspn(start, "eE") < *at;
    if (*at == start || number == SQL_NULL || has_exponent) {
        return false;
    }
    if (**at == ':') {
        *at = start + (*start == '-' || *start == '+');
        *term = (struct sql_span){0};
        bool is_valid = read_clock(values, at, &term->us) && term->us != BAD_CLOCK;
        term->us *= *start == '-' ? -1 : 1;
        return is_valid;
    }
    *at = sql_skip_blanks(*at);
    static const struct sql_span second = {.us = SECOND_US};
    const struct sql_span *unit = **at == 0 ? &second : read_unit(at);
    if (unit == NULL || unit->months == 3) { /* an interval has no quarters */
        return false;
    }
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        unsigned bit = unit == &units[i].span ? 1u << i : 0;
        if ((*seen & bit) != 0) {
            return false;
        }
        *seen |= bit;
    }

    *term = *unit;
    bool is_in_bounds = span_scale(values, term, SQL_MULTIPLY, number);
    bool needs_rounding = unit->months == 12 && (term->days != 0 || term->us != 0); /* to whole months */
    return is_in_bounds && !needs_rounding;
}

static int64_t read_interval(struct sql_values *values, int64_t text) {
    const char *at = sql_skip_blanks(sql_text_of(values, text));
    struct sql_span sum = {0}, term;
    unsigned seen = 0;
    do {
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

int64_t sql_time_convert(struct sql_values *values, int64_t value, struct sql_type type) {
    enum sql_kind kind = sql_kind_of(values, value);
    bool is_time = type.form == SQL_FORM_TIME;
    if (type.kind == SQL_INTERVAL && !is_time && (kind == SQL_INTERVAL || kind == SQL_TEXT)) {
        return kind == SQL_TEXT ? read_interval(values, value) : new_interval(values, span_of(values, value));
    }
    int64_t us = 0;
    if (kind == SQL_TEXT) {
        const char *text = sql_skip_blanks(sql_text_of(values, value));
        bool knows_only_now = is_time || values->dialect == SQL_SQLITE;
        bool is_named = (!knows_only_now || sql_same_name(text, "now")) && read_name(values, text, &us);
        enum reading reading = is_named  ? READ
                               : is_time ? read_time(values, text, &us)
                                         : read_moment(values, text, type, &us);
        if (reading != READ) {
            return reject(values, value, reading);
        }
        if (!is_named && us > clock_start_us(values)) {
            sql_values_guess(values, SQL_GUESSES_START);
        }
        us = is_named && is_time ? wrapped(us) : us;
    } else if (is_time ? kind == SQL_INTERVAL || sql_kind_is_moment(kind)
                       : sql_kind_is_moment(kind) && type.kind != SQL_INTERVAL) {
        us = span_of(values, value).us;
        us = is_time && (kind != SQL_INTERVAL || sql_object_of(values, value)->detail == 0) ? wrapped(us) : us;
    } else {
        return sql_value_limit(values, "ccsim does not model this conversion to a date or a time; write it in quotes");
    }
    int scale = type.has_scale && type.scale < 6 && type.kind != SQL_DATE ? type.scale : 6;
    int64_t unit_us = 1;
    for (int i = scale; i < 6; i++) {
        unit_us *= 10;
    }
    us += values->dialect == SQL_MARIADB ? 0 : us < 0 ? -unit_us / 2 : unit_us / 2;
    if (is_time) {
        return new_time(values, (struct sql_span){.us = us - us % unit_us}, type.has_scale ? scale : 0);
    }
    return sql_time_moment(values, type.kind, us - us % unit_us, type.has_scale ? scale : 0);
}

/* ---- Printing ---- */

static void add_clock(int64_t us, int least_digits, struct text *out) {
    text_add(out, "%02" PRId64 ":%02d:%02d", us / HOUR_US, (int)(us / MINUTE_US % 60), (int)(us / SECOND_US % 60));
    int fraction = (int)(us % SECOND_US), digits = 6;
    for (; digits > least_digits && fraction % 10 == 0; digits--) {
        fraction /= 10;
    }
    if (digits > 0) {
        text_add(out, ".%0*d", digits, fraction);
    }
}

static void add_interval(struct sql_span span, int digits, struct text *out) {
    const int64_t counts[] = {span.months / 12, span.months % 12, span.days};
    const char *const names[] = {"year", "mon", "day"};
    const char *blank = "", *plus = "";
    for (int i = 0; i < 3; i++) {
        if (counts[i] != 0) {
            text_add(out, "%s%s%" PRId64 " %s%s", blank, counts[i] > 0 ? plus : "", counts[i], names[i],
                     counts[i] == 1 ? "" : "s");
            blank = " ";
            plus = counts[i] < 0 ? "+" : "";
        }
    }
    if (span.us != 0 || *blank == 0) {
        text_add(out, "%s%s", blank, span.us < 0 ? "-" : plus);
        add_clock(size_of(span.us), digits, out);
    }
}

void sql_time_add(const struct sql_values *values, int64_t value, struct text *out) {
    const struct sql_object *object = sql_object_of(values, value);
    struct sql_span span = span_of(values, value);
    if (object->kind == SQL_INTERVAL) {
        add_interval(span, object->detail > 0 ? object->detail - 1 : 0, out);
        return;
    }
    struct sql_day day = sql_time_day_of(span.us);
    text_add(out, "%04d-%02d-%02d", (int)day.year, (int)day.month, (int)day.day);
    if (object->kind == SQL_TIMESTAMP) {
        text_add(out, " ");
        add_clock(span.us % DAY_US, object->detail, out);
    }
}
