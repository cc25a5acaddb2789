/* schedule_values.c - reads the assignments and prints of a transaction, and gives each write its formula (formula.h).
 *
 * A read sets the variable that is named like its row, and a write without a value stores that variable. A formula with
 * an unknown name is unknown, and its write keeps an unspecified value. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule_cells.h"

enum { FORMULA_SIZE_MAX = 1000, BRACKETS_MAX = 32, PRINTS_MAX = 100 };

struct formula_reader {
    struct schedule_parser *parser;
    const char *at, *end;
    int depth;
    bool failed;         /* the text is no formula */
    struct cell unknown; /* a name without a value */
};

/* Returns the place of a variable of a transaction. It is valid until the next call. */
static uint32_t *variable_of(struct schedule_parser *parser, int64_t txn, struct cell name) {
    SCOPED_TEXT(key);
    text_add(&key, "%" PRId64 " %.*s", txn, (int)(name.end - name.at), name.at);
    uint32_t number = names_add(&parser->variable_names, key.bytes, key.length);
    if (number == parser->variables.count) {
        vector_push(&parser->variables, FORMULA_UNKNOWN);
    }
    return &parser->variables.items[number];
}

static uint32_t add_formula(struct schedule_parser *parser, struct formula formula) {
    if (parser->values.formulas.count == FORMULA_UNKNOWN) {
        vector_push(&parser->values.formulas, ((struct formula){0}));
    }
    vector_push(&parser->values.formulas, formula);
    return (uint32_t)parser->values.formulas.count - 1;
}

static uint32_t add_constant(struct schedule_parser *parser, struct fraction constant) {
    return add_formula(parser, (struct formula){.operation = FORMULA_CONSTANT, .constant = constant});
}

static uint32_t combine(struct schedule_parser *parser, char operation, uint32_t left, uint32_t right) {
    if (left == FORMULA_UNKNOWN || right == FORMULA_UNKNOWN) {
        return FORMULA_UNKNOWN;
    }
    uint32_t size = 1 + parser->values.formulas.items[left].size + parser->values.formulas.items[right].size;
    struct formula formula = {.operation = operation, .left = left, .right = right, .size = size};
    if (size > FORMULA_SIZE_MAX) {
        return FORMULA_UNKNOWN;
    }
    return add_formula(parser, formula);
}

/* --- expressions --- */

/* Takes one of the signs, and returns it. Returns 0 if none follows. */
static char take_sign(struct formula_reader *reader, const char *signs) {
    reader->at = schedule_after_blanks(reader->at, reader->end);
    if (!schedule_begins_with(reader->at, reader->end, signs)) {
        return 0;
    }
    return *reader->at++;
}

static struct cell take_name(struct formula_reader *reader) {
    const char *start = reader->at;
    reader->at = schedule_after_name(start, reader->end);
    return (struct cell){start, reader->at};
}

static uint32_t take_decimal(struct formula_reader *reader) {
    struct fraction value = {0, 1};
    const char *start = reader->at;
    bool has_point = false;
    for (; reader->at < reader->end && !reader->failed; reader->at++) {
        if (schedule_digit(*reader->at)) {
            value.numerator = value.numerator * 10 + (*reader->at - '0');
            if (has_point) {
                value.denominator *= 10;
            }
            reader->failed = value.numerator > SCHEDULE_CONSTANT_MAX || value.denominator > SCHEDULE_CONSTANT_MAX;
        } else if (*reader->at == '.' && !has_point && schedule_digit(reader->at[1])) {
            has_point = true;
        } else {
            break;
        }
    }
    reader->failed |= reader->at == start;
    return add_constant(reader->parser, value);
}

static uint32_t take_sum(struct formula_reader *reader);

/* Takes the rest of a sum in brackets. */
static uint32_t take_bracketed(struct formula_reader *reader) {
    reader->depth++;
    reader->failed |= reader->depth > BRACKETS_MAX;

    uint32_t sum = FORMULA_UNKNOWN;
    if (!reader->failed) {
        sum = take_sum(reader);
    }
    if (take_sign(reader, ")") == 0) {
        reader->failed = true;
    }
    reader->depth--;
    return sum;
}

static uint32_t take_operand(struct formula_reader *reader) {
    if (take_sign(reader, "(") != 0) {
        return take_bracketed(reader);
    }
    struct cell name = take_name(reader);
    if (name.at == name.end) {
        return take_decimal(reader);
    }

    uint32_t formula = *variable_of(reader->parser, reader->parser->implied_txn, name);
    if (formula == FORMULA_UNKNOWN) {
        reader->unknown = name;
    }
    return formula;
}

static uint32_t take_factor(struct formula_reader *reader) {
    bool is_negative = take_sign(reader, "+-") == '-';
    uint32_t operand = take_operand(reader);
    if (!is_negative) {
        return operand;
    }
    uint32_t zero = add_constant(reader->parser, (struct fraction){0, 1});
    return combine(reader->parser, '-', zero, operand);
}

static uint32_t take_product(struct formula_reader *reader) {
    uint32_t product = take_factor(reader);
    for (char sign = take_sign(reader, "*/"); sign != 0; sign = take_sign(reader, "*/")) {
        product = combine(reader->parser, sign, product, take_factor(reader));
    }
    return product;
}

static uint32_t take_sum(struct formula_reader *reader) {
    uint32_t sum = take_product(reader);
    for (char sign = take_sign(reader, "+-"); sign != 0; sign = take_sign(reader, "+-")) {
        sum = combine(reader->parser, sign, sum, take_product(reader));
    }
    return sum;
}

/* --- assignments and prints --- */

static bool is_print(struct cell name) {
    return schedule_word_is(name.at, name.end, "print") || schedule_word_is(name.at, name.end, "display");
}

/* Takes `:=` or `=`. */
static bool take_assignment_sign(struct formula_reader *reader) {
    (void)take_sign(reader, ":");
    return take_sign(reader, "=") != 0;
}

/* Takes a formula that the end of the cell or a semicolon follows. */
static uint32_t take_formula(struct formula_reader *reader) {
    uint32_t formula = take_sum(reader);
    bool ends = schedule_after_separators(reader->at, reader->end) == reader->end || *reader->at == ';';
    reader->failed |= !ends;
    return reader->failed ? FORMULA_UNKNOWN : formula;
}

bool schedule_is_assignment(struct schedule_parser *parser, const char *at, const char *end) {
    struct formula_reader reader = {.parser = parser, .at = at, .end = end};
    struct cell name = take_name(&reader);
    if (name.at == name.end || !take_assignment_sign(&reader)) {
        return false;
    }
    (void)take_formula(&reader);
    return !reader.failed;
}

static void warn_of_unknown(struct schedule_parser *parser, struct cell name) {
    bool has_name = name.at < name.end && name.end - name.at <= SCHEDULE_NAME_MAX;
    SCOPED_TEXT(reason);
    if (has_name) {
        text_add(&reason, "%.*s has no value in this transaction. Read it or assign it first",
                 (int)(name.end - name.at), name.at);
    } else {
        text_add(&reason, "ccsim computes only formulas with brackets and up to 1000 of the operations + - * /");
    }

    schedule_warn(parser, SCHEDULE_WARN_ASSIGNMENT, parser->line, schedule_column_of(parser, parser->at),
                  "assignments in the table were skipped, because %s. Their writes get unspecified values.",
                  text_string(&reason));
}

static void add_print(struct schedule_parser *parser, uint32_t formula, struct cell text) {
    if (parser->values.prints.count == PRINTS_MAX) {
        schedule_mistake_at(parser, parser->at, "a schedule has at most %d prints", PRINTS_MAX);
        return;
    }
    struct schedule_print print = {.txn = parser->implied_txn,
                                   .formula = formula,
                                   .place = (uint32_t)parser->steps.count,
                                   .text = schedule_keep(parser->book, text.at, (size_t)(text.end - text.at))};
    vector_push(&parser->values.prints, print);
}

/* Reads an assignment or a print. Returns false, without advancing, if there is none. */
static bool read_formula(struct schedule_parser *parser) {
    struct formula_reader reader = {.parser = parser, .at = parser->at, .end = parser->end};
    struct cell rest = {parser->at, parser->end};
    struct cell name = take_name(&reader);
    bool assigns = take_assignment_sign(&reader);
    if (!assigns && !is_print(name)) {
        return false;
    }

    uint32_t formula = take_formula(&reader);
    if (reader.failed) { /* an assignment such as `A := A mod 2` is skipped, unless that could lose a step */
        bool has_second_statement = cell_end(rest.at, rest.end, ';') < rest.end - 1; /* text follows a `;` */
        bool could_lose_step = has_second_statement || cell_may_hold_step(rest) || cell_has_bracket(rest);
        if (!assigns || could_lose_step) {
            return false;
        }
        reader.at = rest.end;
    }

    if (formula == FORMULA_UNKNOWN) {
        warn_of_unknown(parser, reader.unknown);
    } else if (!assigns) {
        add_print(parser, formula, cell_trimmed(rest.at, reader.at));
    }
    if (assigns) {
        *variable_of(parser, parser->implied_txn, name) = formula;
    }
    parser->values.are_computed |= formula != FORMULA_UNKNOWN;
    parser->at = reader.at;
    return true;
}

/* Reads an assignment or a print, in a cell or after `T1:`. If there is none, it restores the position and returns
 * false. */
bool schedule_read_formula(struct schedule_parser *parser) {
    const char *start = parser->at;
    int64_t earlier_txn = parser->implied_txn;
    if (!parser->in_cell && schedule_one_of(*start, "tT")) {
        struct schedule_head head = schedule_read_head(start, parser->end, SCHEDULE_TXN_UNKNOWN);
        if (head.prefix != SCHEDULE_NO_TXN && schedule_after_name(head.word, parser->end) > head.word) {
            parser->at = head.word;
            parser->implied_txn = head.prefix;
        }
    }

    bool has_txn = parser->in_cell || parser->implied_txn != SCHEDULE_NO_TXN;
    if (has_txn && read_formula(parser)) {
        parser->has_txn_prefix |= !parser->in_cell;
        return true;
    }
    parser->at = start;
    parser->implied_txn = earlier_txn;
    return false;
}

/* --- steps --- */

/* Each transaction has a variable for each row, which holds a formula. A read sets the variable, and a write without a
 * value of its own writes it. */
void schedule_follow_variables(struct schedule_parser *parser, struct schedule_step *step) {
    /* Beside lock steps, u1(x) and s1(x) unlock and lock, and read nothing. */
    bool is_locking_read = step->kind == SCHEDULE_UPDATE_LOCK || step->kind == SCHEDULE_SHARE_LOCK;
    bool reads = step->kind == SCHEDULE_READ || (is_locking_read && !parser->has_lock_words);
    bool writes = step->kind == SCHEDULE_WRITE || step->kind == SCHEDULE_INSERT;
    int64_t txn = strtoll(parser->txns.items[step->txn], NULL, 10);

    for (uint32_t entry = step->first_row; entry < step->first_row + step->row_count; entry++) {
        const char *row = parser->rows.items[parser->row_list.items[entry]];
        struct cell name = {row, row + strlen(row)};
        if (parser->step_variable != NULL) { /* the t of READ(A,t) */
            name = (struct cell){parser->step_variable, schedule_after_name(parser->step_variable, parser->end)};
        }

        uint32_t *variable = variable_of(parser, txn, name);
        if (reads) {
            *variable = add_formula(parser, (struct formula){.operation = FORMULA_READ, .left = entry});
        } else if (writes && step->value.form == SCHEDULE_ANY) {
            step->value.formula = *variable;
            parser->values.are_computed |= parser->step_variable != NULL && *variable != FORMULA_UNKNOWN;
        }
    }
}

void schedule_assign_values(struct schedule_parser *parser, struct schedule *schedule) {
    schedule->values = parser->values;
    parser->values = (struct schedule_values){0};
    names_free(&parser->variable_names);
    vector_free(&parser->variables);

    for (size_t i = 0; i < schedule->step_count; i++) {
        struct schedule_step *step = &schedule->steps[i];
        if (!schedule->values.are_computed) {
            step->value.formula = FORMULA_UNKNOWN;
        } else if (step->kind == SCHEDULE_WRITE && step->row_count > 1) {
            schedule_mistake(parser->book, parser->source, step->line, step->column,
                             "%.*s writes several computed values. Write one step for each row", (int)step->length,
                             step->text);
        }
    }
}
