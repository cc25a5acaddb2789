/* schedule_header.c - the header lines of schedules: `init x=10 y=20`, `id x=7`, `pred P: v%3=0`, `ts T1=150`. */
#include "sim/schedules/notation/schedule_parser.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/text.h"

enum { DECLARED_MAX = 1000 };

void schedule_skip_blanks(struct schedule_parser *parser) {
    parser->at = schedule_after_blanks(parser->at, parser->end);
}

static const char *after_name_characters(const char *at, const char *end) {
    while (at < end) {
        bool ascii = schedule_letter(*at) || schedule_digit(*at) || *at == '_';
        size_t length = ascii ? 1 : encoding_letter_length(at, (size_t)(end - at));
        if (length == 0) {
            break;
        }
        at += length;
    }
    return at;
}

const char *schedule_after_name(const char *start, const char *end) {
    if (start >= end || schedule_digit(*start) || *start == '_') {
        return start;
    }
    return after_name_characters(start, end);
}

const char *schedule_after_long_name(const char *start, const char *end) {
    const char *at = schedule_after_name(start, end);
    if (at == start) {
        return start;
    }

    while (schedule_begins_with(at, end, ".: ")) {
        const char *part_end = after_name_characters(at + 1, end);
        if (part_end == at + 1) {
            break;
        }
        at = part_end;
    }
    return at;
}

size_t schedule_name_length(const struct schedule_parser *parser) {
    return (size_t)(schedule_after_name(parser->at, parser->end) - parser->at);
}

size_t schedule_row_length(const struct schedule_parser *parser) {
    if (!parser->has_lock_words) {
        return schedule_name_length(parser);
    }
    return (size_t)(schedule_after_long_name(parser->at, parser->end) - parser->at);
}

bool schedule_integer(struct schedule_parser *parser, const char *what, int64_t *value) {
    const char *start = parser->at;
    const char *at = start;
    bool negative = at < parser->end && *at == '-';
    if (schedule_begins_with(at, parser->end, "+-")) {
        at++;
    }
    if (at == parser->end || !schedule_digit(*at)) {
        return schedule_fail(parser, start, "expected %s, a whole number", what);
    }

    int64_t sum = 0;
    for (; at < parser->end && schedule_digit(*at); at++) {
        sum = sum * 10 + (*at - '0');
        if (sum > SCHEDULE_CONSTANT_MAX) {
            return schedule_fail(parser, start, "%s must be between -%" PRId64 " and %" PRId64, what,
                                 SCHEDULE_CONSTANT_MAX, SCHEDULE_CONSTANT_MAX);
        }
    }
    parser->at = at;
    *value = negative ? -sum : sum;
    return true;
}

static bool end_of_header(struct schedule_parser *parser) {
    schedule_skip_blanks(parser);
    return parser->at == parser->end || *parser->at == '#';
}

/* Reads a pair such as `x=10`. `what` names the number in messages. */
static bool read_setting(struct schedule_parser *parser, const char *what, struct schedule_setting *setting) {
    const char *start = parser->at;
    size_t length = schedule_row_length(parser);
    if (length == 0) {
        return schedule_fail(parser, start, "expected a row and its %s, such as x=10", what);
    }
    if (length > SCHEDULE_NAME_MAX) {
        return schedule_fail(parser, start, "names have at most %d bytes", SCHEDULE_NAME_MAX);
    }

    uint32_t number = names_add(&parser->setting_names, start, length);
    *setting = (struct schedule_setting){
        .name = parser->setting_names.items[number], .line = parser->line, .column = schedule_column_of(parser, start)};
    parser->at += length;
    schedule_skip_blanks(parser);

    if (parser->at == parser->end || *parser->at != '=') {
        return schedule_fail(parser, parser->at, "expected `=' and the %s of %s", what, setting->name);
    }
    parser->at++;
    schedule_skip_blanks(parser);

    const char *with_article = strcmp(what, "id") == 0 ? "an id" : "a value";
    if (!schedule_integer(parser, with_article, &setting->value)) {
        return false;
    }
    if (parser->at < parser->end && !schedule_one_of(*parser->at, ",# \t\r")) {
        return schedule_fail(parser, parser->at, "expected a blank or `,' after the %s of %s", what, setting->name);
    }
    return true;
}

static void skip_separator(struct schedule_parser *parser) {
    schedule_skip_blanks(parser);
    if (schedule_begins_with(parser->at, parser->end, ",")) {
        parser->at++;
    }
}

/* Reads `x=10 y=20`. With `add`, the earlier values stay. After --init, the line is only checked. */
void schedule_init_line(struct schedule_parser *parser, bool add) {
    struct names seen = {0};
    if (add) {
        for (size_t i = 0; i < parser->inits.count; i++) {
            names_add(&seen, parser->inits.items[i].name, strlen(parser->inits.items[i].name));
        }
    } else if (!parser->has_init_argument) {
        parser->inits.count = 0;
    }
    parser->with_init = true;

    while (!end_of_header(parser)) {
        struct schedule_setting setting;
        const char *start = parser->at;
        if (!read_setting(parser, "value", &setting)) {
            break;
        }

        size_t before = seen.count;
        names_add(&seen, setting.name, strlen(setting.name));
        bool is_repeated = seen.count == before;
        if (is_repeated) {
            schedule_mistake_at(parser, start, "%s has a value already", setting.name);
        } else if (!parser->has_init_argument) {
            vector_push(&parser->inits, setting);
        }
        skip_separator(parser);
    }
    names_free(&seen);
}

void schedule_id_line(struct schedule_parser *parser) {
    while (!end_of_header(parser)) {
        struct schedule_setting setting;
        if (!read_setting(parser, "id", &setting)) {
            return;
        }

        uint32_t number = names_find(&parser->setting_names, setting.name, strlen(setting.name));
        while (parser->ids.count <= number) {
            vector_push(&parser->ids, ((struct schedule_setting){0}));
        }
        parser->ids.items[number] = setting;
        skip_separator(parser);
    }
}

/* Schedules also accept C's `==` and SQL's `<>`. */
static bool read_operator(struct schedule_parser *parser, struct condition *condition) {
    size_t left = (size_t)(parser->end - parser->at);
    size_t length = condition_read_sign(parser->at, left, &condition->operator);
    if (left >= 2 && memcmp(parser->at, "==", 2) == 0) {
        condition->operator = CONDITION_EQ;
        length = 2;
    } else if (left >= 2 && memcmp(parser->at, "<>", 2) == 0) {
        condition->operator = CONDITION_NE;
        length = 2;
    }

    if (length == 0) {
        return schedule_fail(parser, parser->at, "expected a comparison: = != < <= > >=");
    }
    parser->at += length;
    return true;
}

/* Reads `true`, or a comparison such as `v >= 10` or `id % 3 = 0`. */
static bool read_condition(struct schedule_parser *parser, struct condition *condition) {
    static const char *const subjects[] = {"v", "id", "true"};
    const char *start = parser->at;
    size_t length = schedule_name_length(parser);
    SCOPED_TEXT(word);
    text_add_bytes(&word, start, length);
    parser->at += length;

    const char *subject = text_string(&word);
    *condition = (struct condition){.operator = CONDITION_TRUE, .of_id = strcmp(subject, "id") == 0};
    if (strcmp(subject, "true") == 0) {
        return true;
    }
    if (!condition->of_id && strcmp(subject, "v") != 0) {
        char suggestion[64] = "";
        if (length > 0) {
            text_suggestion(suggestion, sizeof suggestion, subject, subjects, sizeof subjects / sizeof subjects[0]);
        }
        return schedule_fail(parser, start, "expected v (the value), id or true%s", suggestion);
    }

    schedule_skip_blanks(parser);
    if (parser->at < parser->end && *parser->at == '%') {
        parser->at++;
        schedule_skip_blanks(parser);
        start = parser->at;
        if (!schedule_integer(parser, "the divisor", &condition->modulus)) {
            return false;
        }
        if (condition->modulus < 1) {
            return schedule_fail(parser, start, "the divisor must be at least 1");
        }
        schedule_skip_blanks(parser);
    }

    if (!read_operator(parser, condition)) {
        return false;
    }
    schedule_skip_blanks(parser);
    return schedule_integer(parser, "the constant to compare with", &condition->constant);
}

/* Returns false if the predicate has no room for the test. A bound needs none, because the range implies it. */
static bool add_test(struct schedule_predicate *predicate, struct condition test) {
    bool filters = schedule_is_filter(&test);
    if (!filters) {
        condition_narrow(&test, &predicate->first, &predicate->last);
    } else if (schedule_is_filter(&predicate->also)) {
        return false;
    }

    bool is_first_test = predicate->condition.operator == CONDITION_TRUE;
    bool is_first_filter = filters && !schedule_is_filter(&predicate->condition);
    if (is_first_test || is_first_filter) {
        predicate->also = predicate->condition;
        predicate->condition = test;
    } else if (filters || predicate->also.operator == CONDITION_TRUE) {
        predicate->also = test;
    }
    return true;
}

/* Reads tests that are joined by `&`, `&&` or `and`. */
static bool read_tests(struct schedule_parser *parser, struct schedule_predicate *predicate) {
    for (;;) {
        schedule_skip_blanks(parser);
        const char *start = parser->at;
        struct condition test;
        if (!read_condition(parser, &test)) {
            return false;
        }
        if (!add_test(predicate, test)) {
            return schedule_fail(parser, start, "a predicate has at most two tests besides the bounds on the id");
        }

        schedule_skip_blanks(parser);
        size_t conjunction_length = schedule_name_length(parser);
        if (!schedule_word_is(parser->at, parser->at + conjunction_length, "and")) {
            conjunction_length = strspn(parser->at, "&");
        }
        if (conjunction_length == 0) {
            return true;
        }
        parser->at += conjunction_length;
    }
}

/* Adds a predicate or replaces the one with the same name. A predicate from the command line is never replaced. */
static void declare(struct schedule_parser *parser, const struct schedule_predicate *predicate) {
    for (size_t i = 0; i < parser->declared.count; i++) {
        if (parser->declared.items[i].name == predicate->name) {
            if (i >= parser->pred_argument_count) {
                parser->declared.items[i] = *predicate;
            }
            return;
        }
    }

    if (parser->declared.count == DECLARED_MAX) {
        schedule_mistake_at(parser, parser->line_start, "at most %d predicates can be declared", DECLARED_MAX);
        parser->book->is_too_large = true;
        return;
    }
    vector_push(&parser->declared, *predicate);
}

void schedule_predicate_line(struct schedule_parser *parser) {
    schedule_skip_blanks(parser);
    const char *start = parser->at;
    size_t length = schedule_name_length(parser);
    struct schedule_predicate predicate = SCHEDULE_ALL_ROWS;
    if (length == 0 || !schedule_upper(*start)) {
        schedule_mistake_at(parser, start, "expected a predicate's name in upper case, such as P: v>=10");
        return;
    }
    if (length > SCHEDULE_NAME_MAX) {
        schedule_mistake_at(parser, start, "names have at most %d bytes", SCHEDULE_NAME_MAX);
        return;
    }

    uint32_t number = names_add(&parser->setting_names, start, length);
    predicate.name = parser->setting_names.items[number];
    parser->at += length;
    schedule_skip_blanks(parser);
    if (parser->at == parser->end || *parser->at != ':') {
        schedule_mistake_at(parser, parser->at, "expected `:' after the predicate's name");
        return;
    }
    parser->at++;

    if (!read_tests(parser, &predicate)) {
        return;
    }
    if (!end_of_header(parser)) {
        schedule_mistake_at(parser, parser->at, "nothing may follow the condition of %s", predicate.name);
        return;
    }
    declare(parser, &predicate);
}

/* --- timestamps --- */

static bool take_mark(const char **at, const char *end, char mark) {
    *at = schedule_after_blanks(*at, end);
    if (*at >= end || **at != mark) {
        return false;
    }
    *at = schedule_after_blanks(*at + 1, end);
    return true;
}

/* Advances past `T1=`, `TS(T1)=` or `ts T1=`, also after `Timestamps:` or `and`. */
static bool take_stamped_txn(struct schedule_parser *parser, int64_t *number) {
    const char *at = parser->at;
    const char *end = parser->end;
    const char *word_end = schedule_after_name(at, end);
    if (schedule_word_is(at, word_end, "timestamps") || schedule_word_is(at, word_end, "and")) {
        at = word_end;
        (void)take_mark(&at, end, ':');
    }
    if (end - at > 2 && schedule_word_is(at, at + 2, "ts")) {
        at += 2;
        (void)take_mark(&at, end, ':');
    }

    bool has_bracket = take_mark(&at, end, '(');
    if (!schedule_take_txn(&at, end, number)) {
        return false;
    }
    if (has_bracket && !take_mark(&at, end, ')')) {
        return false;
    }
    if (!take_mark(&at, end, '=')) {
        return false;
    }
    parser->at = at;
    return true;
}

bool schedule_at_timestamps(const struct schedule_parser *parser) {
    struct schedule_parser trial = {.at = parser->at, .end = parser->end};
    return schedule_word_is(trial.at, schedule_after_name(trial.at, trial.end), "timestamps") &&
           take_stamped_txn(&trial, &(int64_t){0});
}

static bool read_timestamp(struct schedule_parser *parser, int64_t txn_number) {
    const char *start = parser->at;
    char digits[32];
    int64_t value;
    if (!schedule_integer(parser, "a timestamp", &value)) {
        return false;
    }
    bool has_fraction = parser->end - parser->at > 1 && *parser->at == '.' && schedule_digit(parser->at[1]);
    if (value < 1 || has_fraction) {
        return schedule_fail(parser, start,
                             "a timestamp is a whole number from 1. The initial rows have the timestamp 0");
    }

    if (parser->timestamps.count == DECLARED_MAX) {
        return schedule_fail(parser, start, "at most %d timestamps can be given", DECLARED_MAX);
    }
    for (size_t i = 0; i < parser->timestamps.count; i++) {
        if (parser->timestamps.items[i] == value) {
            return schedule_fail(parser, start, "T%s has this timestamp already", parser->stamped.items[i]);
        }
    }

    size_t length = (size_t)snprintf(digits, sizeof digits, "%" PRId64, txn_number);
    uint32_t index = names_add(&parser->stamped, digits, length);
    bool is_repeated_txn = index < parser->timestamps.count;
    if (is_repeated_txn) {
        return schedule_fail(parser, start, "T%s has a timestamp already", digits);
    }
    vector_push(&parser->timestamps, value);
    return true;
}

/* Reads a line such as `ts T1=150 T2=200`. The first such line above a schedule discards the earlier timestamps, and
 * further lines add to it. So a bare `ts` removes the timestamps. */
void schedule_timestamp_line(struct schedule_parser *parser) {
    const char *start = parser->at;
    bool is_first_ts_line = parser->unused_ts_line == 0;
    if (is_first_ts_line) {
        names_free(&parser->stamped);
        parser->timestamps.count = 0;
    }
    parser->unused_ts_line = parser->line; /* reset to 0 when a schedule uses the timestamps */

    int64_t number;
    while (take_stamped_txn(parser, &number)) {
        if (read_timestamp(parser, number)) {
            parser->at = schedule_after_separators(parser->at, parser->end);
        } else {
            parser->at = parser->end; /* skip the rest of the line after a mistake */
        }
    }

    bool names_no_txn = parser->at == start;
    if (names_no_txn) {
        if (schedule_after_blanks(start + strlen("ts"), parser->end) != parser->end) {
            schedule_mistake_at(parser, start,
                                "expected timestamps such as `ts T1=150 T2=200' or `TS(T1)=150, TS(T2)=200'");
        }
        parser->at = parser->end;
    }
}

void schedule_assign_timestamps(struct schedule_parser *parser, struct schedule *schedule) {
    if (parser->timestamps.count == 0) {
        return;
    }

    schedule->timestamps = mem_new(schedule->txn_count, sizeof *schedule->timestamps);
    for (size_t i = 0; i < schedule->txn_count; i++) {
        const char *number = parser->txns.items[i];
        uint32_t index = names_find(&parser->stamped, number, strlen(number));
        if (index == NAMES_NONE) {
            schedule_mistake(parser->book, parser->source, schedule->line, /*column=*/1,
                             "T%s has no timestamp. Give one to every transaction, or to none", number);
            return;
        }
        schedule->timestamps[i] = parser->timestamps.items[index];
    }
}
