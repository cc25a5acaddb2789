/* mix_variable.c - parses `let NAME = ...`: the variables that get their values before a transaction's first step. */
#include "workloads/mix/mix.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/option/option_value.h"

enum { SUGGESTION_BYTES = 160 };

int mix_find_variable(const struct mix_type *type, const char *name) {
    for (size_t i = 0; i < type->variables.count; i++) {
        if (strcmp(type->variables.items[i].name, name) == 0) {
            return (int)i;
        }
    }
    return -1;
}

struct mix_variable *mix_add_variable(struct mix_reader *reader, struct mix_type *type, const char *at,
                                      const char *name) {
    static const char *const reserved[] = {"v",  "id",   "count", "sum", "number", "round",
                                           "if", "else", "as",    "not", "each"};
    for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++) {
        if (strcmp(name, reserved[i]) == 0) {
            mix_fail(reader, at, "`%s` is a reserved word; choose another name", name);
            return NULL;
        }
    }
    if (mix_find_variable(type, name) >= 0) {
        mix_fail(reader, at, "`%s` is already defined", name);
        return NULL;
    }

    vector_push(&type->variables, ((struct mix_variable){.name = mem_string(name), .table = -1}));
    return &type->variables.items[type->variables.count - 1];
}

/* ---- The ids that rows are drawn from ---- */

static bool read_bound(struct mix_reader *reader, struct mix_variable *variable) {
    struct condition bound = {.of_id = true};
    if (!mix_take_word(reader, "id")) {
        return mix_fail(reader, reader->at, "expected a test on the id, such as id<=10");
    }

    const char *at = reader->at;
    if (!mix_read_operator(reader, &bound.operator) || !mix_read_integer(reader, "an id", &bound.constant)) {
        return false;
    }
    if (!condition_narrow(&bound, &variable->low, &variable->high)) {
        return mix_fail(reader, at, "expected one of = < <= > >=");
    }
    return true;
}

/* Parses a table with optional bounds: `T` or `T id>5 & id<=10`. */
static bool read_rows(struct mix_reader *reader, struct mix_variable *variable) {
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_table_name(reader, &variable->table)) {
        return false;
    }

    const struct mix_table *table = &reader->mix->tables.items[variable->table];
    variable->low = PROGRAM_FIRST_KEY;
    variable->high = table->rows;
    bool has_bounds = !mix_sees(reader, ",") && !mix_sees(reader, ")");
    if (has_bounds) {
        do {
            if (!read_bound(reader, variable)) {
                return false;
            }
        } while (mix_take(reader, "&"));
    }

    if (variable->low > variable->high) {
        return mix_fail(reader, at, "no row of %s to draw from: it begins with %" PRId64 " rows", table->name,
                        table->rows);
    }
    return true;
}

static int64_t rows_of(const struct mix_variable *variable) { return variable->high - variable->low + 1; }

/* ---- One parser for each kind of draw. Each starts after the opening bracket ---- */

static bool read_uniform(struct mix_reader *reader, struct mix_variable *variable) {
    mix_skip_blanks(reader);
    if (mix_name_length(reader->at) > 0) {
        variable->source = MIX_ROW;
        return read_rows(reader, variable);
    }

    variable->source = MIX_BETWEEN;
    const char *at = reader->at;
    if (!mix_read_integer(reader, "a table, or the smallest number", &variable->low) || !mix_expect(reader, ",") ||
        !mix_read_integer(reader, "the largest number", &variable->high)) {
        return false;
    }
    if (variable->low > variable->high) {
        return mix_fail(reader, at, "the first number is larger than the second");
    }
    return true;
}

static bool read_zipf(struct mix_reader *reader, struct mix_variable *variable) {
    char text[64];
    double theta;
    variable->source = MIX_ZIPF;
    if (!read_rows(reader, variable) || !mix_expect(reader, ",")) {
        return false;
    }

    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_until_bracket(reader, text, sizeof text)) {
        return false;
    }
    if (!mix_parse_option(reader, at, &(struct option){.type = OPTION_NUMBER, .max = ZIPF_THETA_MAX}, text, &theta)) {
        return false;
    }

    zipf_init(&variable->zipf, (uint64_t)rows_of(variable), theta);
    return true;
}

/* Parses a share that ends before any of the characters in `ends`. */
static bool read_share(struct mix_reader *reader, const char *ends, double *share) {
    char text[64];
    mix_skip_blanks(reader);
    size_t length = strcspn(reader->at, ends);
    snprintf(text, sizeof text, "%.*s", (int)length, reader->at);
    if (!mix_parse_option(reader, reader->at, &(struct option){.type = OPTION_SHARE, .max = 1}, text, share)) {
        return false;
    }
    reader->at += length;
    return true;
}

/* Parses the arguments of hot(T, 90%, 1%): 90% of the draws go to the first 1% of the rows. */
static bool read_hot(struct mix_reader *reader, struct mix_variable *variable) {
    variable->source = MIX_HOT;
    if (!read_rows(reader, variable) || !mix_expect(reader, ",")) {
        return false;
    }
    if (!read_share(reader, /* ends at one of */ ",)", &variable->share) || !mix_expect(reader, ",")) {
        return false;
    }

    mix_skip_blanks(reader);
    const char *at = reader->at;
    double share_of_rows;
    if (!read_share(reader, ")", &share_of_rows)) {
        return false;
    }

    int64_t rows = rows_of(variable);
    int64_t hot = (int64_t)(share_of_rows * (double)rows + 0.5);
    variable->last_hot = variable->low + hot - 1;
    if (hot < 1 || hot >= rows) {
        return mix_fail(reader, at,
                        "of %" PRId64 " rows this share selects %" PRId64 ": at least one row must be hot and one cold",
                        rows, hot);
    }
    return true;
}

static bool read_chance(struct mix_reader *reader, struct mix_variable *variable) {
    variable->source = MIX_CHANCE;
    return read_share(reader, ")", &variable->share);
}

static bool read_sequence(struct mix_reader *reader, struct mix_variable *variable) {
    variable->source = MIX_SEQUENCE;
    return mix_read_table_name(reader, &variable->table);
}

static bool read_last(struct mix_reader *reader, struct mix_variable *variable) {
    variable->source = MIX_LAST;
    return mix_read_table_name(reader, &variable->table);
}

static const struct {
    const char *word;
    bool (*read)(struct mix_reader *reader, struct mix_variable *variable);
} sources[] = {{"uniform", read_uniform}, {"zipf", read_zipf},         {"hot", read_hot},
               {"chance", read_chance},   {"sequence", read_sequence}, {"last", read_last}};
enum { SOURCES = sizeof sources / sizeof sources[0] };

static bool read_source(struct mix_reader *reader, struct mix_variable *variable) {
    char word[MIX_NAME_MAX + 1], suggestion[SUGGESTION_BYTES];
    const char *words[SOURCES];
    mix_skip_blanks(reader);
    const char *at = reader->at;
    bool is_number = mix_name_length(at) == 0;
    if (is_number) {
        variable->source = MIX_CONSTANT;
        return mix_read_integer(reader,
                                "uniform(..), zipf(..), hot(..), chance(..), sequence(..), last(..), or a whole number",
                                &variable->low);
    }

    if (!mix_read_name(reader, "a draw", word)) {
        return false;
    }
    for (size_t i = 0; i < SOURCES; i++) {
        words[i] = sources[i].word; /* for the suggestion below */
        if (strcasecmp(word, sources[i].word) == 0) {
            return mix_expect(reader, "(") && sources[i].read(reader, variable) && mix_expect(reader, ")");
        }
    }
    return mix_fail(reader, at, "unknown draw `%s`%s", word,
                    text_suggestion(suggestion, sizeof suggestion, word, words, SOURCES));
}

/* ---- `not a b`, `sorted` ---- */

static bool can_exclude(const struct mix_variable *variable, const struct mix_variable *other) {
    bool is_single_row = mix_is_row_draw(other) && other->count == 0;
    return other != variable && is_single_row && other->table == variable->table;
}

static bool read_excluded(struct mix_reader *reader, const struct mix_type *type, struct mix_variable *variable) {
    char name[MIX_NAME_MAX + 1];
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "a variable to exclude", name)) {
        return false;
    }

    int other = mix_find_variable(type, name);
    if (other < 0 || !can_exclude(variable, &type->variables.items[other])) {
        return mix_fail(reader, at, "`%s` must be a single row of the same table, drawn by an earlier `let`", name);
    }

    if (variable->excluded_count == MIX_EXCLUDED_MAX) {
        return mix_fail(reader, at, "at most %d variables can be excluded", MIX_EXCLUDED_MAX);
    }
    variable->excluded[variable->excluded_count++] = type->variables.items[other].slot;
    return true;
}

/* Parses what may follow a draw, as in `uniform(T) not a b sorted`. Checks that the range has enough rows. */
static bool read_not_and_sorted(struct mix_reader *reader, const struct mix_type *type, struct mix_variable *variable) {
    const char *at = reader->at;
    while (mix_take_word(reader, "not")) {
        if (!mix_is_row_draw(variable)) {
            return mix_fail(reader, at, "`not` is allowed only after a draw of rows");
        }
        do {
            if (!read_excluded(reader, type, variable)) {
                return false;
            }
            mix_skip_blanks(reader);
        } while (mix_name_length(reader->at) > 0 && !mix_sees_word(reader, "sorted"));
    }

    if (mix_take_word(reader, "sorted")) {
        variable->sorted = true;
        bool is_single_value = variable->count == 0;
        if (is_single_value) {
            return mix_fail(reader, reader->at, "only a set can be sorted");
        }
    }

    if (mix_is_row_draw(variable)) {
        int64_t wanted = (int64_t)(mix_slot_count(variable) + variable->excluded_count);
        if (wanted > rows_of(variable)) {
            return mix_fail(reader, reader->text,
                            "%" PRId64 " different rows are needed, but the range has only %" PRId64, wanted,
                            rows_of(variable));
        }
    }
    return true;
}

static void assign_held_slot(struct mix_reader *reader, struct mix_type *type, struct mix_variable *variable) {
    if (variable->count > 0) {
        mix_fail(reader, reader->text, "a set cannot be taken from a sequence");
        return;
    }

    variable->slot = (uint16_t)type->held_count++;
    if (type->held_count > MIX_HELD_MAX) {
        mix_fail(reader, reader->text, "a transaction has at most %d sequences and found rows", MIX_HELD_MAX);
    }
}

static void assign_value_slots(struct mix_reader *reader, struct mix_type *type, struct mix_variable *variable) {
    variable->slot = (uint16_t)type->value_count;
    type->value_count += mix_slot_count(variable);
    if (type->value_count > MIX_VALUES_MAX) {
        mix_fail(reader, reader->text, "a transaction draws at most %d values", MIX_VALUES_MAX);
    }
}

/* Splits a key such as `a` or `c[7]` into the name and the set's size. Returns false if it has another form. */
static bool split_name(const char *key, char name[MIX_NAME_MAX + 1], size_t *count) {
    const char *start = key + strspn(key, " \t");
    size_t length = mix_name_length(start);
    if (length == 0 || length > MIX_NAME_MAX) {
        return false;
    }
    snprintf(name, MIX_NAME_MAX + 1, "%.*s", (int)length, start);

    const char *rest = start + length;
    if (*rest != '[') {
        *count = 0;
        return *rest == '\0';
    }

    char *end;
    int64_t size = strtoll(rest + 1, &end, 10);
    *count = (size_t)size;
    return strcmp(end, "]") == 0 && size >= 1 && size <= MIX_VALUES_MAX;
}

void mix_read_variable(struct mix_reader *reader, struct mix_type *type, const char *key) {
    char name[MIX_NAME_MAX + 1];
    size_t count;
    if (!split_name(key, name, &count)) {
        mix_fail(reader, NULL, "`let %s`: expected `let NAME`, or `let NAME[COUNT]` with a count of 1 .. %d", key,
                 MIX_VALUES_MAX);
        return;
    }
    struct mix_variable *variable = mix_add_variable(reader, type, NULL, name);
    if (variable == NULL) {
        return;
    }

    variable->count = count;
    if (read_source(reader, variable) && read_not_and_sorted(reader, type, variable)) {
        mix_expect_end(reader);
    }

    /* Assign a slot even after an error. Otherwise the variable would share another variable's slot. */
    if (mix_is_held(variable)) {
        assign_held_slot(reader, type, variable);
    } else {
        assign_value_slots(reader, type, variable);
    }
}
