/* schedule_step.c - parses one step, such as `w12(x,+=5,if=3)`. Each mistake is reported with its column. Blanks are
 * allowed inside the brackets. Every name is entered as a row here; schedule_names.c separates the predicates later. */
#include "sim/schedules/notation/schedule_parser.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/text.h"

/* The parts that a kind of step accepts in its brackets. */
enum {
    ROWS = 1,       /* names of rows */
    ONE_ROW = 2,    /* at most one name */
    PREDICATE = 4,  /* a predicate instead of rows */
    VALUE = 8,      /* a value */
    CONDITION = 16, /* +=, if= */
    SAVEPOINT = 32,
    TABLE = 64 /* a table and a lock mode */
};

static const unsigned grammar[SCHEDULE_KINDS] = {
    [SCHEDULE_BEGIN] = 0,
    [SCHEDULE_READ] = ROWS,
    [SCHEDULE_WRITE] = ROWS | ONE_ROW | PREDICATE | VALUE | CONDITION,
    [SCHEDULE_UPDATE_LOCK] = ROWS | PREDICATE,
    [SCHEDULE_SHARE_LOCK] = ROWS | PREDICATE,
    [SCHEDULE_QUERY] = ONE_ROW | PREDICATE,
    [SCHEDULE_INSERT] = ROWS | ONE_ROW | VALUE,
    [SCHEDULE_DELETE] = ROWS | ONE_ROW | PREDICATE,
    [SCHEDULE_SAVEPOINT] = SAVEPOINT,
    [SCHEDULE_ROLLBACK_TO] = SAVEPOINT,
    [SCHEDULE_COMMIT] = 0,
    [SCHEDULE_ROLLBACK] = 0,
    [SCHEDULE_LOCK_TABLE] = TABLE,
};

/* The step being read. */
struct reading {
    struct schedule_parser *parser;
    struct schedule_step *step;
    char letter;
    unsigned takes;
    bool says_read_only;
    bool names_txn_last;             /* as `read A in T1` does */
    bool may_name_variable;          /* as READ(A,t) and WRITE(A,t) do */
    const char *inside, *inside_end; /* the text in the brackets */
};

static bool at_char(const struct schedule_parser *parser, char c) {
    return parser->at < parser->end && *parser->at == c;
}

/* Skips blanks. If `c` follows, skips it and further blanks and returns true. */
static bool take_char(struct schedule_parser *parser, char c) {
    schedule_skip_blanks(parser);
    if (!at_char(parser, c)) {
        return false;
    }
    parser->at++;
    schedule_skip_blanks(parser);
    return true;
}

/* Reads a name and stores its number in *number. `what` describes the name in messages. */
static bool take_name(struct schedule_parser *parser, const char *what, struct names *names, uint32_t *number) {
    size_t length = schedule_row_length(parser);
    if (length == 0) {
        return schedule_fail(parser, parser->at, "expected %s", what);
    }
    if (length > SCHEDULE_NAME_MAX) {
        return schedule_fail(parser, parser->at, "names have at most %d bytes", SCHEDULE_NAME_MAX);
    }
    *number = names_add(names, parser->at, length);
    parser->at += length;
    return true;
}

static bool take_row(struct schedule_parser *parser, uint32_t *row) {
    return take_name(parser, "a row", &parser->rows, row);
}

/* Reads the optional +N or -N after `$y` or `@y`. */
static bool take_sum(struct schedule_parser *parser, int64_t *constant) {
    schedule_skip_blanks(parser);
    if (!at_char(parser, '+') && !at_char(parser, '-')) {
        return true;
    }
    return schedule_integer(parser, "the amount to add", constant);
}

static bool take_reference(struct schedule_parser *parser, enum schedule_form form, struct schedule_value *value) {
    parser->at++;
    value->form = form;
    return take_row(parser, &value->row) && take_sum(parser, &value->constant);
}

static bool take_change(struct reading *reading, struct schedule_value *value) {
    struct schedule_parser *parser = reading->parser;
    int64_t sign = *parser->at == '-' ? -1 : 1;
    if ((reading->takes & CONDITION) == 0) {
        return schedule_fail(parser, parser->at, "a row that is inserted has no value to add to");
    }

    parser->at += strlen("+=");
    value->form = SCHEDULE_ADD;
    schedule_skip_blanks(parser);
    bool good = schedule_integer(parser, "the amount to add", &value->constant);
    value->constant *= sign;
    return good;
}

static bool take_value(struct reading *reading, struct schedule_value *value) {
    struct schedule_parser *parser = reading->parser;
    if (at_char(parser, '$')) {
        return take_reference(parser, SCHEDULE_LAST_READ, value);
    }
    if (at_char(parser, '@')) {
        return take_reference(parser, SCHEDULE_INSIDE, value);
    }
    if (schedule_begins_with(parser->at, parser->end, "+-") && schedule_begins_with(parser->at + 1, parser->end, "=")) {
        return take_change(reading, value);
    }

    if (schedule_begins_with(parser->at, parser->end, "+,)]")) {
        const char *advice = *parser->at == '+' ? ". To add to the row, write +=1. Write a constant without `+'" : "";
        return schedule_fail(
            parser, parser->at,
            "a value is missing before `%c'. In double quotes, the shell removes a name such as $x. Put the schedule in single quotes%s",
            *parser->at, advice);
    }

    size_t length = schedule_name_length(parser);
    if (length > 0) {
        int shown = (int)encoding_prefix_length(parser->at, length, SCHEDULE_NAME_MAX);
        const char *advice = parser->in_cell ? ". A table can also compute: read(A), A := A + 1, write(A)" : "";
        return schedule_fail(
            parser, parser->at,
            "expected a value, but %.*s is a name. Write $%.*s for the value last read, or @%.*s for the current value%s",
            shown, parser->at, shown, parser->at, shown, parser->at, advice);
    }

    value->form = SCHEDULE_CONSTANT;
    return schedule_integer(parser, "a value", &value->constant);
}

static bool at_condition(const struct schedule_parser *parser) {
    const char *at = parser->at;
    if (parser->end - at < 2 || at[0] != 'i' || at[1] != 'f') {
        return false;
    }
    at = schedule_after_blanks(at + strlen("if"), parser->end);
    enum condition_operator sign;
    return condition_read_sign(at, (size_t)(parser->end - at), &sign) > 0;
}

static bool take_condition(struct reading *reading) {
    struct schedule_parser *parser = reading->parser;
    if ((reading->takes & CONDITION) == 0) {
        return schedule_fail(parser, parser->at, "only writes, `w', have a condition");
    }
    struct condition *condition = &reading->step->condition;
    parser->at = schedule_after_blanks(parser->at + strlen("if"), parser->end);
    parser->at += condition_read_sign(parser->at, (size_t)(parser->end - parser->at), &condition->operator);
    schedule_skip_blanks(parser);
    reading->step->conditional = true;
    return schedule_integer(parser, "the value that if= compares with", &condition->constant);
}

/* Reads the optional `,value` and `,if=value` after the row of a write or insert. */
static bool take_values(struct reading *reading) {
    struct schedule_parser *parser = reading->parser;
    if (!take_char(parser, ',') && !take_char(parser, '=')) {
        return true;
    }
    if (!at_condition(parser)) {
        if (!take_value(reading, &reading->step->value)) {
            return false;
        }
        if (!take_char(parser, ',')) {
            return true;
        }
    }
    if (at_condition(parser)) {
        return take_condition(reading);
    }

    if (parser->at < parser->end && schedule_digit(*parser->at)) {
        return schedule_fail(parser, parser->at, "a value has a comma. Write a whole number without commas");
    }
    if ((reading->takes & CONDITION) != 0) {
        return schedule_fail(parser, parser->at, "expected if= and a value, or `)'");
    }
    return schedule_fail(parser, parser->at, "expected `)' after the value");
}

static bool is_listed(const struct reading *reading, uint32_t row) {
    const struct schedule_parser *parser = reading->parser;
    for (uint32_t i = 0; i < reading->step->row_count; i++) {
        if (parser->row_list.items[reading->step->first_row + i] == row) {
            return true;
        }
    }
    return false;
}

enum { ROWS_OF_STEP_MAX = 100 };

/* Whether another row follows in a write set such as W1(A,B). Only a schedule with validations has write sets. */
static bool continues_write_set(const struct reading *reading) {
    const struct schedule_parser *parser = reading->parser;
    if (!parser->has_validation || reading->step->kind != SCHEDULE_WRITE || !at_char(parser, ',')) {
        return false;
    }
    const char *name = schedule_after_blanks(parser->at + 1, parser->end);
    const char *end = schedule_after_name(name, parser->end);
    return end > name && !schedule_word_is(name, end, "if");
}

static bool take_rows(struct reading *reading) {
    struct schedule_parser *parser = reading->parser;
    do {
        const char *start = parser->at;
        uint32_t row;
        if (!take_row(parser, &row)) {
            return false;
        }
        if (is_listed(reading, row)) {
            return schedule_fail(parser, start, "%s is listed twice", parser->rows.items[row]);
        }
        if (reading->step->row_count == ROWS_OF_STEP_MAX) {
            return schedule_fail(parser, start, "a step has at most %d rows", ROWS_OF_STEP_MAX);
        }

        vector_push(&parser->row_list, row);
        reading->step->row_count++;
        if ((reading->takes & ONE_ROW) != 0 && !continues_write_set(reading)) {
            break;
        }
    } while (take_char(parser, ','));
    return true;
}

/* Reads what the step acts on: a table, a savepoint, rows or a predicate. */
static bool take_object(struct reading *reading) {
    struct schedule_parser *parser = reading->parser;
    if ((reading->takes & TABLE) != 0) {
        return schedule_take_table_lock(parser, reading->step);
    }
    if ((reading->takes & SAVEPOINT) != 0) {
        return take_name(parser, "the savepoint's name", &parser->savepoints, &reading->step->savepoint);
    }

    size_t length = schedule_name_length(parser);
    bool may_be_predicate = length > 0 && schedule_upper(*parser->at);
    if ((reading->takes & ROWS) != 0 || may_be_predicate) {
        return take_rows(reading);
    }
    if (length == 0) {
        return schedule_fail(parser, parser->at, "expected a predicate, in upper case");
    }
    int shown = (int)encoding_prefix_length(parser->at, length, SCHEDULE_NAME_MAX);
    return schedule_fail(parser, parser->at, "%.*s is a row, and q needs a predicate; did you mean r%s(%.*s)?", shown,
                         parser->at, parser->txns.items[reading->step->txn], shown, parser->at);
}

/* Takes the row of `r1x`. It has one letter, so that `r1xw1x` is not taken for a read of the row xw1x. */
static bool take_bare_row(struct reading *reading) {
    struct schedule_parser *parser = reading->parser;
    const char *start = parser->at;
    schedule_skip_blanks(parser);
    if (schedule_name_length(parser) != 1) {
        parser->at = start;
        return schedule_fail(parser, start, "expected `(' after %c%s", reading->letter,
                             parser->txns.items[reading->step->txn]);
    }

    reading->takes |= ONE_ROW;
    reading->inside = parser->at;
    reading->inside_end = parser->at + 1;

    /* A long name may contain blanks, so it would include the `in T1`. */
    const char *line_end = parser->end;
    if (reading->names_txn_last) {
        parser->end = reading->inside_end;
    }
    bool good = take_object(reading);
    parser->end = line_end;
    return good;
}

/* Skips the value in `r1[x=50]`. */
static bool skip_read_value(struct schedule_parser *parser, const struct schedule_step *step) {
    int64_t value;
    if (step->kind != SCHEDULE_READ || !take_char(parser, '=')) {
        return true;
    }
    schedule_warn(parser, SCHEDULE_WARN_READ_VALUE, step->line, step->column,
                  "the values in the reads were ignored. In `check', a read sees the latest write. In `play', the "
                  "algorithm decides. Set initial values with --init.");
    bool good = schedule_integer(parser, "the value that was read", &value);
    schedule_skip_blanks(parser);
    return good;
}

/* Returns the place of t if `A,t)` follows, or NULL. A name that a header line lists is a row, and no variable. */
static const char *find_variable(const struct schedule_parser *parser) {
    const char *comma = schedule_after_blanks(parser->at + schedule_name_length(parser), parser->end);
    if (!schedule_upper(*parser->at) || comma == parser->end || *comma != ',') {
        return NULL;
    }

    const char *name = schedule_after_blanks(comma + 1, parser->end);
    const char *name_end = schedule_after_name(name, parser->end);
    const char *next = schedule_after_blanks(name_end, parser->end);
    bool is_last = name_end > name && next < parser->end && *next == ')';
    bool is_row = names_find(&parser->setting_names, name, (size_t)(name_end - name)) != NAMES_NONE;
    return is_last && !is_row && !schedule_upper(*name) ? name : NULL;
}

static bool take_row_and_variable(struct reading *reading) {
    struct schedule_parser *parser = reading->parser;
    uint32_t row;
    if (!take_row(parser, &row)) {
        return false;
    }

    vector_push(&parser->row_list, row);
    reading->step->row_count = 1;
    reading->inside_end = parser->at;
    parser->at = strchr(parser->step_variable, ')') + 1;
    return true;
}

/* Reads a part such as `(x,5)`. `opened`: the head has taken the opening bracket, as in `read(T1,`. */
static bool take_brackets(struct reading *reading, bool opened) {
    struct schedule_parser *parser = reading->parser;
    char closing = ')';
    if (!opened) {
        const char *at = schedule_after_blanks(parser->at, parser->end);
        if (!schedule_begins_with(at, parser->end, "([")) {
            return take_bare_row(reading);
        }
        closing = *at == '[' ? ']' : ')';
        parser->at = at + 1;
    }
    /* respell copies the text from `inside` to `inside_end` into the step's standard spelling. */
    reading->inside = opened ? schedule_after_blanks(parser->at, parser->end) : parser->at;
    schedule_skip_blanks(parser);

    if (reading->may_name_variable) { /* the t of READ(A,t) */
        parser->step_variable = find_variable(parser);
    }
    if (parser->step_variable != NULL) {
        return take_row_and_variable(reading);
    }

    if (!take_object(reading)) {
        return false;
    }
    if ((reading->takes & VALUE) != 0 && !take_values(reading)) {
        return false;
    }
    schedule_skip_blanks(parser);
    reading->inside_end = parser->at;
    if (!skip_read_value(parser, reading->step)) {
        return false;
    }

    if (reading->step->lock != SCHEDULE_NO_LOCK && at_char(parser, ',')) {
        return schedule_fail(parser, parser->at,
                             "this lock step takes one row and no mode. Write sl1(x) for a shared lock, and xl1(x) for "
                             "an exclusive lock. For LOCK TABLE, declare the table in a line such as `table a:'");
    }
    if (!at_char(parser, closing)) {
        bool row_may_follow = reading->step->row_count > 0 && (reading->takes & ONE_ROW) == 0;
        bool value_may_follow = (reading->takes & VALUE) != 0 && reading->step->value.form == SCHEDULE_ANY;
        if (row_may_follow || value_may_follow) {
            return schedule_fail(parser, parser->at, "expected `,' or `%c'", closing);
        }
        return schedule_fail(parser, parser->at, "expected `%c'", closing);
    }
    parser->at++;
    return true;
}

/* --- the whole step --- */

static bool refuse_operation(struct schedule_parser *parser, const struct schedule_head *head) {
    const char *at = head->word;
    int length = (int)MIN(head->end - at, SCHEDULE_NAME_MAX);
    parser->at = at;

    if (at == parser->end) {
        return schedule_fail(parser, at, "expected a step after the transaction, as in T1:R(A)");
    }
    if (*at <= ' ' || *at > '~') {
        return schedule_fail(parser, at, "no step begins with this byte, 0x%02x", (unsigned)(unsigned char)*at);
    }
    return schedule_fail(parser, at, "`%.*s' is not a step. A step begins with one of b r w u s q i d p f c a v",
                         MAX(length, 1), at);
}

/* One message serves the whole text, because each further word would give another one. */
static bool refuse_misplaced_txn(struct schedule_parser *parser, const struct schedule_head *head) {
    if (!parser->has_misplaced_txn) {
        schedule_mistake_at(
            parser, head->word,
            "this step names no transaction. Write each step as in r1(A), T1: read(A) or read(A) in T1");
    }
    parser->has_misplaced_txn = true;
    parser->at = parser->end;
    return false;
}

/* Sets the step's transaction from its own number, its column, or the latest `T1:` of the line. */
static bool assign_txn(struct reading *reading, const struct schedule_head *head) {
    struct schedule_parser *parser = reading->parser;
    int64_t listed_under = parser->in_cell ? parser->implied_txn : head->prefix;
    if (head->prefix != SCHEDULE_NO_TXN) {
        parser->implied_txn = head->prefix;
        parser->has_txn_prefix = true;
    }

    int64_t number = head->number != SCHEDULE_NO_TXN ? head->number : parser->implied_txn;
    if (number == SCHEDULE_NO_TXN && schedule_txn_follows(head, parser->end)) {
        return refuse_misplaced_txn(parser, head);
    }
    if (number == SCHEDULE_NO_TXN) {
        return schedule_fail(parser, head->word_end, "expected the number of a transaction after `%.*s'",
                             (int)(head->word_end - head->word), head->word);
    }
    if (number > SCHEDULE_NUMBER_MAX) {
        return schedule_fail(parser, head->word_end, "a transaction's number is at most %d", SCHEDULE_NUMBER_MAX);
    }
    if (listed_under != SCHEDULE_NO_TXN && listed_under != number) {
        return schedule_fail(parser, head->word, "this step of T%" PRId64 " is listed under T%" PRId64, number,
                             listed_under);
    }

    char digits[32];
    size_t length = (size_t)snprintf(digits, sizeof digits, "%" PRId64, number);
    reading->step->txn = names_add(&parser->txns, digits, length);
    return true;
}

static bool take_head(struct reading *reading, const struct schedule_head *head) {
    struct schedule_parser *parser = reading->parser;
    if (head->letter == 0) {
        return refuse_operation(parser, head);
    }
    parser->at = head->end;
    if (!assign_txn(reading, head)) {
        return false;
    }

    /* SCHEDULE_LETTERS has the order of enum schedule_kind. */
    reading->step->kind = (enum schedule_kind)(strchr(SCHEDULE_LETTERS, head->letter) - SCHEDULE_LETTERS);
    reading->letter = head->letter;
    reading->names_txn_last = head->suffix_end != NULL;
    reading->step->is_end = schedule_one_of(*head->word, "eE"); /* e1 or end(T1) */
    parser->has_validation |= reading->step->kind == SCHEDULE_VALIDATE;
    parser->has_e_steps |= reading->step->is_end;

    /* beginRO, of the RepCRec notation, starts a read-only transaction. No other word for a begin ends in O. */
    reading->says_read_only = head->letter == 'b' && schedule_one_of(head->word_end[-1], "oO");
    reading->step->read_only = reading->says_read_only;

    bool is_word = head->word_end - head->word > 1;
    reading->may_name_variable =
        is_word && schedule_one_of(head->letter, "rw") && parser->implied_txn != SCHEDULE_NO_TXN;
    reading->takes = grammar[reading->step->kind];
    if (head->letter == SCHEDULE_LOCKING && !schedule_locks_table(parser, head)) {
        bool has_no_mode =
            schedule_word_is(head->word, head->word_end, "l") || schedule_word_is(head->word, head->word_end, "lock");
        reading->step->lock = (uint8_t)head->lock;
        parser->has_lock_steps = true;
        reading->takes = has_no_mode ? ROWS | ONE_ROW : ROWS; /* l1(x,S) must not lock a row S */
    }
    return true;
}

/* Sets the step's text to the standard notation, such as r1(x) for `read(T1, x)`. Its flags are the text from `flags`
 * to parser->at. */
static void respell(const struct reading *reading, const struct schedule_head *head, const char *flags) {
    struct schedule_parser *parser = reading->parser;
    struct schedule_step *step = reading->step;
    const char *number = parser->txns.items[step->txn];
    SCOPED_TEXT(text);
    /* Beside lock steps, s1(x) and u1(x) can later become lock steps too. */
    bool may_lock = parser->has_lock_words && !parser->is_judged && schedule_one_of(reading->letter, "su");
    if (step->lock != SCHEDULE_NO_LOCK || may_lock) { /* lock steps have no standard spelling */
        text_add_bytes(&text, head->word, (size_t)(head->word_end - head->word));
    } else {
        text_add_bytes(&text, &reading->letter, 1);
    }
    text_add_bytes(&text, number, strlen(number));

    if (reading->inside != NULL) {
        text_add(&text, "(%.*s)", (int)(reading->inside_end - reading->inside), reading->inside);
        char *separator = strpbrk(text.bytes, ",=");
        if (separator != NULL) {
            *separator = ','; /* w1[x=5] is w1(x,5) */
        }
    }
    if (reading->says_read_only) {
        text_add(&text, ":ro");
    }
    text_add_bytes(&text, flags, (size_t)(parser->at - flags));

    /* A step in the standard notation needs no copy. */
    if (strncmp(step->text, text.bytes, text.length) != 0) {
        step->text = schedule_keep(parser->book, text.bytes, text.length);
    }
    step->length = (uint32_t)text.length;
}

/* Whether the line ends here, or a separator or the next step follows. */
static bool at_boundary(const struct schedule_parser *parser) {
    const char *at = parser->at;
    if (at == parser->end || schedule_after_separators(at, parser->end) != at) {
        return true;
    }
    bool is_word_after_bracket = schedule_letter(*at) && schedule_one_of(at[-1], ")]");
    return is_word_after_bracket || schedule_begins_step(at, parser->end);
}

bool schedule_read_step(struct schedule_parser *parser) {
    const char *start = parser->at;
    struct schedule_step step = {.first_row = (uint32_t)parser->row_list.count,
                                 .predicate = SCHEDULE_NONE,
                                 .value.row = SCHEDULE_NONE,
                                 .savepoint = SCHEDULE_NONE,
                                 .target = SCHEDULE_NONE,
                                 .place = (uint32_t)parser->steps.count,
                                 .text = start,
                                 .line = parser->line,
                                 .column = schedule_column_of(parser, start)};
    struct reading reading = {.parser = parser, .step = &step};
    bool has_implied_txn = parser->implied_txn != SCHEDULE_NO_TXN;
    struct schedule_head head = schedule_read_head(start, parser->end, has_implied_txn);

    parser->step_variable = NULL;
    if (!take_head(&reading, &head)) {
        return false;
    }
    bool has_brackets = (reading.takes & (ROWS | PREDICATE | SAVEPOINT | TABLE)) != 0;
    bool has_good_rows = !has_brackets || take_brackets(&reading, head.in_brackets);
    if (head.suffix_end != NULL) {
        parser->at = MAX(parser->at, head.suffix_end);
    }
    if (!has_good_rows) {
        return false;
    }

    /* The site may stand before or after the flags. */
    const char *flags = parser->at;
    if (!schedule_take_site(parser, &step) || !schedule_take_flags(parser, &step) ||
        !schedule_take_site(parser, &step)) {
        return false;
    }

    if (!at_boundary(parser)) {
        return schedule_fail(parser, parser->at, "expected a blank after %.*s",
                             (int)MIN(parser->at - start, SCHEDULE_NAME_MAX), start);
    }
    respell(&reading, &head, flags);
    vector_push(&parser->steps, step);
    return true;
}
