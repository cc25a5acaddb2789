/* mix_expression.c - parses the expressions inside a step's brackets: sums, tests and predicates. */
#include "workloads/mix/mix.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { SUGGESTION_BYTES = 160, TERMS_MAX = 8 };

/* ---- Variables ---- */

static bool unknown_variable(struct mix_scope *scope, const char *at, const char *name) {
    char suggestion[SUGGESTION_BYTES];
    struct mix_type *type = scope->type;
    const char **names = mem_new(type->variables.count + 1, sizeof *names);
    for (size_t i = 0; i < type->variables.count; i++) {
        names[i] = type->variables.items[i].name;
    }
    mix_fail(scope->reader, at, "unknown variable `%s`%s", name,
             text_suggestion(suggestion, sizeof suggestion, name, names, type->variables.count));
    mem_free(names);
    return false;
}

/* Parses the rest of `c[3]`, behind the bracket. The user counts from 1, and *element from 0. */
static bool read_index(struct mix_reader *reader, const struct mix_variable *set, int64_t *element) {
    const char *at = reader->at;
    int64_t index;
    if (!mix_read_integer(reader, "an index into the set", &index) || !mix_expect(reader, "]")) {
        return false;
    }
    if (index < 1 || index > (int64_t)set->count) {
        return mix_fail(reader, at, "`%s` has the indexes 1 .. %zu", set->name, set->count);
    }

    *element = index - 1;
    return true;
}

/* Parses `a` or `c[3]`. *element counts from 0. Inside `each`, a bare set name means the current element and sets
 * *of_set. */
static bool read_variable(struct mix_scope *scope, int *variable, int64_t *element, bool *of_set) {
    struct mix_reader *reader = scope->reader;
    char name[MIX_NAME_MAX + 1];
    mix_skip_blanks(reader);
    const char *at = reader->at;
    if (!mix_read_name(reader, "a variable", name)) {
        return false;
    }

    *variable = mix_find_variable(scope->type, name);
    *element = 0;
    *of_set = false;
    if (*variable < 0) {
        return unknown_variable(scope, at, name);
    }

    const struct mix_variable *found = &scope->type->variables.items[*variable];
    if (*reader->at == '[') {
        reader->at++;
        return read_index(reader, found, element);
    }

    /* A single value has the count 0. A set needs no index inside an `each` over any set of the same size. */
    *of_set = found->count > 0;
    bool matches_loop = found->count == scope->loop_count;
    if (*of_set && !matches_loop) {
        return mix_fail(reader, at, "`%s` is a set of %zu: name one, `%s[1]`, or go through all with `each %s (..)`",
                        name, found->count, name, name);
    }
    return true;
}

/* Returns the last remembered row of the variable, and counts all of them in *found. A negative `table` means any. */
static const struct mix_memory *find_memory(struct mix_scope *scope, int table, int variable, size_t *found) {
    const struct mix_memory *memory = NULL;
    *found = 0;
    for (size_t i = 0; i < scope->memory_count; i++) {
        const struct mix_memory *candidate = &scope->memories[i];
        bool is_in_table = table < 0 || candidate->table == table;
        if (candidate->variable == variable && is_in_table) {
            memory = candidate;
            ++*found;
        }
    }
    return memory;
}

/* Reports a `$` of a row that no step has read. */
static bool fail_unread(struct mix_scope *scope, const char *at, const char *name, int table) {
    struct mix_reader *reader = scope->reader;
    if (scope->has_skipped_step) {
        reader->failed = true; /* no message: this follows from an error that was already reported */
        return false;
    }
    if (table < 0) {
        return mix_fail(reader, at, "no step before this one reads `%s`", name);
    }
    return mix_fail(reader, at, "no step before this one reads `%s` in %s", name,
                    reader->mix->tables.items[table].name);
}

/* Parses `$a`, or `$account.a` if row `a` was read in several tables. */
static bool read_seen(struct mix_scope *scope, struct mix_term *term) {
    struct mix_reader *reader = scope->reader;
    const char *at = reader->at;
    int table = -1; /* any table */
    bool names_table = at[mix_name_length(at)] == '.';
    if (names_table) {
        if (!mix_read_table_name(reader, &table)) {
            return false;
        }
        reader->at++; /* the dot */
    }

    int variable;
    int64_t element;
    bool of_set;
    if (!read_variable(scope, &variable, &element, &of_set)) {
        return false;
    }

    size_t tables_read;
    const struct mix_memory *memory = find_memory(scope, table, variable, &tables_read);
    const char *name = scope->type->variables.items[variable].name;
    if (tables_read == 0) {
        return fail_unread(scope, at, name, table);
    }
    if (tables_read > 1) {
        return mix_fail(reader, at, "`%s` was read in several tables: write `$%s.%s`", name,
                        reader->mix->tables.items[memory->table].name, name);
    }

    term->kind = of_set ? MIX_TERM_SEEN_OF_SET : MIX_TERM_SEEN;
    term->slot = (uint16_t)(memory->slot + element);
    return true;
}

static bool term_refers_to(const struct mix_term *term, const struct mix_variable *variable) {
    bool is_its_slot = term->slot >= variable->slot && term->slot < variable->slot + mix_slot_count(variable);
    switch (term->kind) {
    case MIX_TERM_DRAWN:
    case MIX_TERM_DRAWN_OF_SET: return is_its_slot && !mix_is_held(variable);
    case MIX_TERM_HELD: return is_its_slot && mix_is_held(variable);
    default: return false;
    }
}

/* Returns the index of the term's variable, or -1 if the term is no variable. */
static int variable_of_term(const struct mix_type *type, const struct mix_term *term) {
    for (int i = (int)type->variables.count - 1; i >= 0; i--) {
        if (term_refers_to(term, &type->variables.items[i])) {
            return i;
        }
    }
    return -1;
}

/* Returns NULL if the variable needs new slots, and too few are free. */
static const struct mix_memory *find_or_add_memory(struct mix_scope *scope, int table, int variable) {
    size_t found;
    const struct mix_memory *known = find_memory(scope, table, variable, &found);
    if (known != NULL) {
        return known;
    }

    struct mix_type *type = scope->type;
    size_t slots = mix_slot_count(&type->variables.items[variable]);
    if (type->seen_count + slots > MIX_SEEN_MAX) {
        return NULL;
    }

    struct mix_memory *added = &scope->memories[scope->memory_count++];
    *added = (struct mix_memory){.table = table, .variable = variable, .slot = (uint16_t)type->seen_count};
    type->seen_count += slots;
    return added;
}

void mix_remember(struct mix_scope *scope, int table, const struct mix_sum *row, int *slot, bool *of_set) {
    *slot = -1;
    *of_set = false;
    const struct mix_term *term = &scope->type->terms.items[row->first];
    int variable = variable_of_term(scope->type, term);
    if (row->count != 1 || variable < 0) {
        return;
    }

    const struct mix_memory *memory = find_or_add_memory(scope, table, variable);
    if (memory == NULL) {
        return; /* no slot is free, so `$` of this variable will be an error */
    }

    int element = term->slot - scope->type->variables.items[variable].slot;
    *slot = memory->slot + element;
    *of_set = term->kind == MIX_TERM_DRAWN_OF_SET;
}

/* ---- Sums ---- */

static bool read_variable_term(struct mix_scope *scope, struct mix_term *term) {
    int index;
    int64_t element;
    bool of_set;
    if (!read_variable(scope, &index, &element, &of_set)) {
        return false;
    }

    const struct mix_variable *variable = &scope->type->variables.items[index];
    if (mix_is_held(variable)) {
        term->kind = MIX_TERM_HELD;
    } else if (of_set) {
        term->kind = MIX_TERM_DRAWN_OF_SET;
    } else {
        term->kind = MIX_TERM_DRAWN;
    }
    term->slot = (uint16_t)(variable->slot + element);
    return true;
}

static bool read_term(struct mix_scope *scope, struct mix_term *term) {
    struct mix_reader *reader = scope->reader;
    mix_skip_blanks(reader);
    if (isdigit((unsigned char)*reader->at)) {
        term->kind = MIX_TERM_CONSTANT;
        return mix_read_integer(reader, "a whole number", &term->constant);
    }
    if (mix_take(reader, "$")) {
        return read_seen(scope, term);
    }

    if (mix_take_word(reader, "count")) {
        term->kind = MIX_TERM_COUNT;
        return true;
    }
    if (mix_take_word(reader, "sum")) {
        term->kind = MIX_TERM_SUM;
        scope->type->uses_sum = true;
        return true;
    }
    if (mix_sees_word(reader, "round")) {
        bool is_outside_loop = scope->loop_count == 0;
        if (is_outside_loop) {
            return mix_fail(reader, reader->at, "`round` is allowed only inside `each`");
        }
        mix_take_word(reader, "round");
        term->kind = MIX_TERM_ROUND;
        return true;
    }
    if (mix_take_word(reader, "number")) {
        term->kind = MIX_TERM_NUMBER;
        return true;
    }

    if (mix_name_length(reader->at) == 0) {
        return mix_fail(reader, reader->at,
                        "expected a number, a variable, or `$` and the variable of a row that was read");
    }
    return read_variable_term(scope, term);
}

/* Parses terms and appends them to `sum`. `sign` is the sign of the first term. */
static bool read_terms(struct mix_scope *scope, struct mix_sum *sum, int sign) {
    struct mix_reader *reader = scope->reader;
    for (;;) {
        struct mix_term term = {.sign = sign};
        if (!read_term(scope, &term)) {
            return false;
        }
        vector_push(&scope->type->terms, term);
        sum->count++;
        if (sum->count > TERMS_MAX) {
            return mix_fail(reader, reader->at, "a sum has at most %d terms", TERMS_MAX);
        }

        if (mix_take(reader, "+")) {
            sign = 1;
        } else if (mix_take(reader, "-")) {
            sign = -1;
        } else {
            return true;
        }
    }
}

bool mix_read_sum(struct mix_scope *scope, struct mix_sum *sum) {
    *sum = (struct mix_sum){.first = (uint32_t)scope->type->terms.count};
    bool negative = mix_take(scope->reader, "-");
    return read_terms(scope, sum, negative ? -1 : 1);
}

/* Parses the value of a write. In `@b+1`, the statement itself reads row b: `source` gets b, and `sum` gets +1. */
bool mix_read_value(struct mix_scope *scope, struct mix_sum *sum, struct mix_sum *source) {
    *source = (struct mix_sum){0};
    if (!mix_take(scope->reader, "@")) {
        return mix_read_sum(scope, sum);
    }

    /* A sum is a slice of the type's terms. `source` gets the next term, and `sum` all that follow. */
    source->first = (uint32_t)scope->type->terms.count;
    struct mix_term row = {.sign = 1};
    if (!read_term(scope, &row)) {
        return false;
    }
    vector_push(&scope->type->terms, row);
    source->count = 1;

    *sum = (struct mix_sum){.first = (uint32_t)scope->type->terms.count};
    if (mix_take(scope->reader, "+")) {
        return read_terms(scope, sum, /* sign */ 1);
    }
    if (mix_take(scope->reader, "-")) {
        return read_terms(scope, sum, /* sign */ -1);
    }
    return true;
}

/* ---- Tests ---- */

static bool add_test(struct mix_reader *reader, struct mix_tests *tests, const struct mix_test *test) {
    if (tests->count == MIX_TESTS_MAX) {
        return mix_fail(reader, reader->at, "at most %d tests can be joined", MIX_TESTS_MAX);
    }
    tests->items[tests->count++] = *test;
    return true;
}

bool mix_read_tests(struct mix_scope *scope, struct mix_tests *tests) {
    struct mix_reader *reader = scope->reader;
    do {
        struct mix_test test = {0};
        bool is_read = mix_read_sum(scope, &test.left) && mix_read_operator(reader, &test.operator) &&
                       mix_read_sum(scope, &test.right);
        if (!is_read || !add_test(reader, tests, &test)) {
            return false;
        }
    } while (mix_take(reader, "&"));
    return true;
}

/* ---- Predicates ---- */

bool mix_sees_predicate(struct mix_reader *reader) {
    return mix_sees(reader, "*") || mix_sees_word(reader, "v") || mix_sees_word(reader, "id");
}

/* Turns a test on the id into a bound of the scan. */
static bool set_bound(struct mix_scope *scope, struct mix_instruction *statement, const struct mix_test *test,
                      const char *at) {
    struct mix_reader *reader = scope->reader;
    bool sets_low = test->operator == CONDITION_GE || test->operator == CONDITION_EQ;
    bool sets_high = test->operator == CONDITION_LE || test->operator == CONDITION_EQ;
    if (!sets_low && !sets_high) {
        return mix_fail(reader, at, "ids are tested with = <= >=, or by their remainder (id%%2=0)");
    }

    bool repeats_low = sets_low && mix_is_given(statement->low);
    bool repeats_high = sets_high && mix_is_given(statement->high);
    if (repeats_low || repeats_high) {
        return mix_fail(reader, at, "the ids are bounded on this side already");
    }

    if (sets_low) {
        statement->low = test->right;
    }
    if (sets_high) {
        statement->high = test->right;
    }
    return true;
}

/* Parses one test of a predicate, such as `v>0`, `id<=b` or `id%2=0`. */
static bool read_row_test(struct mix_scope *scope, struct mix_instruction *statement) {
    struct mix_reader *reader = scope->reader;
    struct mix_test test = {0};
    mix_skip_blanks(reader);
    const char *at = reader->at;
    test.of_id = mix_take_word(reader, "id");
    if (!test.of_id && !mix_take_word(reader, "v")) {
        return mix_fail(reader, at, "expected a test on the value v or the id of a row");
    }

    if (mix_take(reader, "%")) {
        const char *number = reader->at;
        if (!mix_read_integer(reader, "a divisor", &test.modulus)) {
            return false;
        }
        if (test.modulus < 1) {
            return mix_fail(reader, number, "a divisor must be 1 or more");
        }
    }
    if (!mix_read_operator(reader, &test.operator) || !mix_read_sum(scope, &test.right)) {
        return false;
    }

    bool is_id_bound = test.of_id && test.modulus == 0;
    if (is_id_bound) {
        return set_bound(scope, statement, &test, at);
    }
    if (statement->tests.count == MIX_ROW_TESTS_MAX) {
        return mix_fail(reader, at, "a statement has at most two tests besides bounds of the id");
    }
    return add_test(reader, &statement->tests, &test);
}

bool mix_read_predicate(struct mix_scope *scope, struct mix_instruction *statement) {
    struct mix_reader *reader = scope->reader;
    if (mix_take(reader, "*")) {
        return true;
    }
    do {
        if (!read_row_test(scope, statement)) {
            return false;
        }
    } while (mix_take(reader, "&"));
    return true;
}
