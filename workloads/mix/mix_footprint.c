/* mix_footprint.c - lists the accesses of a mix transaction before it begins. This is possible only if all rows and
 * ranges follow from drawn values, and none from a statement's result or a sequence. Both sides of a branch are
 * listed. It also looks ahead in a running transaction, for further writes of a row. */
#include "workloads/mix/mix_run.h"

#include <sys/param.h>

static bool is_drawn_term(const struct mix_term *term) {
    switch (term->kind) {
    case MIX_TERM_CONSTANT:
    case MIX_TERM_DRAWN:
    case MIX_TERM_DRAWN_OF_SET:
    case MIX_TERM_ROUND: return true;
    default: return false;
    }
}

/* Whether the sum depends only on constants, drawn values and the loop's round. */
static bool is_drawn(const struct mix_type *type, struct mix_sum sum) {
    for (uint32_t i = 0; i < sum.count; i++) {
        if (!is_drawn_term(&type->terms.items[sum.first + i])) {
            return false;
        }
    }
    return true;
}

bool mix_is_plannable(const struct mix_type *type) {
    for (size_t at = 0; at < type->program.count; at++) {
        const struct mix_instruction *instruction = &type->program.items[at];
        for (size_t k = 0; k < instruction->row_count; k++) {
            if (!is_drawn(type, instruction->rows[k])) {
                return false;
            }
        }
        if (!is_drawn(type, instruction->source) || !is_drawn(type, instruction->low) ||
            !is_drawn(type, instruction->high)) {
            return false;
        }
    }
    return true;
}

struct footprint_builder {
    const struct mix *mix;
    const struct mix_type *type;
    struct table *const *tables;
    const int64_t *values;
    const struct mix_registers *registers; /* NULL before the transaction begins */
    uint32_t round;
    struct footprint footprint;
};

/* The term must be drawn or held. */
static inline int64_t term_value(const struct footprint_builder *builder, const struct mix_term *term) {
    switch (term->kind) {
    case MIX_TERM_DRAWN: return builder->values[term->slot];
    case MIX_TERM_DRAWN_OF_SET: return builder->values[term->slot + builder->round];
    case MIX_TERM_ROUND: return builder->round + INT64_C(1);
    case MIX_TERM_HELD: CHECK(builder->registers != NULL); return builder->registers->held[term->slot];
    default: return term->constant;
    }
}

static int64_t value_of(const struct footprint_builder *builder, struct mix_sum sum) {
    uint64_t total = 0;
    for (uint32_t i = 0; i < sum.count; i++) {
        const struct mix_term *term = &builder->type->terms.items[sum.first + i];
        uint64_t value = (uint64_t)term_value(builder, term);
        total = term->sign > 0 ? total + value : total - value;
    }
    return (int64_t)total;
}

static enum footprint_use use_of(const struct step *form) {
    if (form->kind == STEP_SELECT) {
        return form->locking == LOCKING_UPDATE ? FOOTPRINT_LOCK : FOOTPRINT_READ;
    }
    return form->kind == STEP_INSERT ? FOOTPRINT_INSERT : FOOTPRINT_WRITE;
}

/* Adds a row to the footprint. Ignores ids below 1, because the running transaction skips them too. */
static void add_row(struct footprint_builder *builder, const struct mix_instruction *instruction, struct mix_sum row,
                    enum footprint_use use) {
    int64_t key = value_of(builder, row);
    if (key >= PROGRAM_FIRST_KEY) {
        footprint_add_row(&builder->footprint, builder->tables[instruction->table], key, use);
    }
}

/* Keeps the scan's condition only if it is a single test with a known value. Otherwise the whole range is listed. */
static void add_range(struct footprint_builder *builder, const struct mix_instruction *instruction) {
    struct footprint_item range = {
        .table = builder->tables[instruction->table], .use = use_of(&instruction->form), .scan = true};
    const struct mix_table *table = &builder->mix->tables.items[instruction->table];
    int64_t low = mix_is_given(instruction->low) ? value_of(builder, instruction->low) : PROGRAM_FIRST_KEY;
    range.key = MAX(low, PROGRAM_FIRST_KEY);
    range.last = mix_is_given(instruction->high) ? value_of(builder, instruction->high) : mix_last_id(table);

    if (instruction->tests.count == 1 && is_drawn(builder->type, instruction->tests.items[0].right)) {
        const struct mix_test *test = &instruction->tests.items[0];
        range.condition = (struct condition){.operator = test->operator,
                                             .of_id = test->of_id,
                                             .modulus = test->modulus,
                                             .constant = value_of(builder, test->right)};
    }

    if (range.key <= range.last) {
        footprint_add(&builder->footprint, range);
    }
}

static void add_statement(struct footprint_builder *builder, const struct mix_instruction *instruction) {
    if (instruction->source.count > 0) {
        add_row(builder, instruction, instruction->source, FOOTPRINT_READ);
    }
    for (size_t k = 0; k < instruction->row_count; k++) {
        add_row(builder, instruction, instruction->rows[k], use_of(&instruction->form));
    }
    if (instruction->form.scan) {
        add_range(builder, instruction);
    }
}

size_t mix_list_footprint(const struct mix *mix, const struct mix_type *type, struct table *const *tables,
                          const int64_t *values, struct footprint_item *out, size_t capacity) {
    struct footprint_builder builder = {.mix = mix, .type = type, .tables = tables, .values = values};
    builder.footprint = (struct footprint){.items = out, .capacity = capacity};
    if (!type->plannable) {
        return FOOTPRINT_UNKNOWN;
    }

    for (size_t at = 0; at < type->program.count; at++) {
        const struct mix_instruction *instruction = &type->program.items[at];
        if (instruction->code != MIX_STATEMENT) {
            continue;
        }
        uint32_t rounds = MAX(instruction->loop_count, 1); /* loop_count is 0 outside a loop */
        for (builder.round = 0; builder.round < rounds; builder.round++) {
            add_statement(&builder, instruction);
        }
    }
    return builder.footprint.count;
}

/* ---- Further writes of a row ---- */

/* Whether value_of can evaluate the sum in a running transaction. */
static bool is_known(const struct footprint_builder *builder, struct mix_sum sum) {
    for (uint32_t i = 0; i < sum.count; i++) {
        const struct mix_term *term = &builder->type->terms.items[sum.first + i];
        bool is_held = term->kind == MIX_TERM_HELD && mix_slot_has_value(builder->registers, term->slot);
        if (!is_held && !is_drawn_term(term)) {
            return false;
        }
    }
    return true;
}

/* Conditions are assumed to hold. A key or a range that depends on a value read is assumed to miss the row. Returns
 * true if the instruction writes the row `key` under these assumptions. */
static bool may_write(const struct footprint_builder *builder, const struct mix_instruction *instruction,
                      const struct table *table, int64_t key) {
    if (instruction->code != MIX_STATEMENT || instruction->form.kind == STEP_SELECT ||
        builder->tables[instruction->table] != table) {
        return false;
    }

    if (instruction->form.scan) {
        if (!is_known(builder, instruction->low) || !is_known(builder, instruction->high)) {
            return false;
        }
        /* An omitted lower bound has the value 0, which is below every key. */
        bool is_below = key < value_of(builder, instruction->low);
        bool is_above = mix_is_given(instruction->high) && key > value_of(builder, instruction->high);
        return !is_below && !is_above;
    }

    for (size_t k = 0; k < instruction->row_count; k++) {
        if (is_known(builder, instruction->rows[k]) && value_of(builder, instruction->rows[k]) == key) {
            return true;
        }
    }
    return false;
}

/* Returns the instruction that follows the end of a loop, which stands at `at`. */
static uint32_t pass_loop_end(struct footprint_builder *builder, const struct mix_instruction *again, uint32_t at) {
    builder->round++;
    if (builder->round < again->loop_count) {
        return again->target;
    }
    builder->round = 0;
    return at + 1;
}

static bool is_branch(enum mix_code code) { return code == MIX_IF || code == MIX_ELSE || code == MIX_JUMP; }

static bool ends_transaction(enum mix_code code) { return code >= MIX_THEN; }

/* Walks through the rest of the transaction, and through both sides of each later branch. Returns true if a
 * statement there may write the row. */
bool mix_writes_again(const void *raw_state, const void *raw_arguments, const void *raw_registers,
                      const struct table *table, int64_t key) {
    const struct mix_state *state = raw_state;
    const struct mix_arguments *arguments = raw_arguments;
    const struct mix_registers *registers = raw_registers;
    const struct mix_type *type = &state->mix->types.items[arguments->type];
    struct footprint_builder builder = {.type = type,
                                        .tables = state->tables,
                                        .values = arguments->values,
                                        .registers = registers,
                                        .round = registers->round};

    uint32_t at = registers->at;
    uint32_t skippable_until = 0; /* the instructions before this one may be skipped by a branch */
    while (at < type->program.count) {
        const struct mix_instruction *instruction = &type->program.items[at];
        if (may_write(&builder, instruction, table, key)) {
            return true;
        }

        bool is_certain = at >= skippable_until;
        if (is_certain && ends_transaction(instruction->code)) {
            return false;
        }

        /* An `else` runs only if its statement finds no row. The statement that has just run has written one, so
         * skip an `else` directly behind it. */
        bool is_own_else = instruction->code == MIX_ELSE && at == registers->at && builder.round == registers->round;
        bool is_certain_jump = instruction->code == MIX_JUMP && is_certain;
        if (is_own_else || is_certain_jump) {
            at = instruction->target;
        } else if (instruction->code == MIX_AGAIN) {
            at = pass_loop_end(&builder, instruction, at);
        } else {
            if (is_branch(instruction->code)) {
                skippable_until = MAX(skippable_until, instruction->target);
            }
            at++;
        }
    }
    return false;
}
