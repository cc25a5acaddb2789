/* sql_compile.c - opens and closes the programs of a statement and of its routines.
 *
 * A statement is bound, checked for wrong types, and then emitted as one loop over its result. The check of the
 * types is emitted first, because PostgreSQL reports such an error before it locks any row. Jumps name labels until
 * the program is closed, because most of them lead forwards.
 *
 * A *routine* is a program that enforces one foreign key. It is registered before its code is emitted. Otherwise a
 * cascade that leads back to its own table would be compiled forever. */
#include "sim/sql/compile/sql_compile.h"

#include "sim/core/base/assertion.h"
#include "sim/sql/compile/sql_assigned.h"
#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/compile/sql_select.h"
#include "sim/sql/compile/sql_typing.h"

struct sql_compiled {
    sql_routine *emit;
    const void *subject;
    int variant;
    struct sql_program *program;
};

struct sql_routines {
    SQL_LIST(struct sql_compiled);
};

static struct sql_unit open_unit(struct sql_arena *arena, const struct sql_context *context,
                                 struct sql_routines *routines, struct sql_mistake *mistake) {
    struct sql_program *program = sql_arena_new(arena, 1, sizeof *program);
    program->registers = 1; /* register 0 and buffer 0 mean none */
    program->buffers = 1;
    return (struct sql_unit){.arena = arena,
                             .context = context,
                             .values = context->schema->values,
                             .dialect = context->schema->values->dialect,
                             .mistake = mistake,
                             .program = program,
                             .routines = routines};
}

/* The first instruction from `address` on that is no jump. A circle of jumps is never reached. */
static int behind_jumps(const struct sql_program *program, int address) {
    for (size_t i = 0; i < program->code.count && program->code.items[address].code == SQL_OP_JUMP; i++) {
        address = program->code.items[address].target;
    }
    return address;
}

/* The machine trusts its program, so the operands are checked here, once for each compilation. */
static void check_operands(const struct sql_program *program, const struct sql_op *op) {
    CHECK(op->expr == NULL || op->code == SQL_OP_ASK || !op->expr->waits);
    CHECK(op->code != SQL_OP_SET || (op->a > 0 && op->a < program->registers));
    CHECK(op->code != SQL_OP_COPY || (op->a + op->c <= program->registers && op->b + op->c <= program->registers));
    CHECK(op->code != SQL_OP_APPEND || (op->a > 0 && op->a < program->buffers && op->b + op->c <= program->registers));
    CHECK(op->code != SQL_OP_NEXT || (op->a > 0 && op->a < program->buffers && op->d + op->c <= program->registers));
}

/* Replaces the labels by addresses. An instruction that leads to a jump then leads straight to that jump's target. */
static void close_unit(struct sql_unit *unit) {
    CHECK(unit->ignore == 0); /* INSERT IGNORE has reset its label for failures */
    struct sql_program *program = unit->program;
    int end = (int)program->code.count;
    sql_emit(unit, (struct sql_op){.code = SQL_OP_END});
    if (unit->mistake->found) {
        return;
    }

    for (int i = 0; i < end; i++) {
        struct sql_op *op = &program->code.items[i];
        int label = op->target; /* labels count from 1, and 0 means none */
        op->target = label == 0 ? i + 1 : unit->labels.items[label - 1];
        CHECK(op->target >= 0); /* the label has been placed */
        check_operands(program, op);
    }

    for (int i = end; i-- > 0;) {
        struct sql_op *op = &program->code.items[i];
        op->target = behind_jumps(program, op->target);
        op->next = behind_jumps(program, i + 1);
    }
}

static struct sql_program *routine_of(struct sql_unit *caller, struct sql_compiled wanted, int count) {
    struct sql_routines *routines = caller->routines;
    for (size_t i = 0; i < routines->count; i++) {
        const struct sql_compiled *known = &routines->items[i];
        if (known->emit == wanted.emit && known->subject == wanted.subject && known->variant == wanted.variant) {
            return known->program;
        }
    }

    struct sql_unit unit = open_unit(caller->arena, caller->context, routines, caller->mistake);
    wanted.program = unit.program;
    sql_push(caller->arena, routines, wanted);
    sql_registers(&unit, count);
    wanted.emit(&unit, wanted.subject, wanted.variant);
    close_unit(&unit);
    return unit.program;
}

void sql_call(struct sql_unit *unit, enum sql_moment moment, sql_routine *emit, const void *subject, int variant,
              int arguments, int count) {
    struct sql_program *program =
        routine_of(unit, (struct sql_compiled){.emit = emit, .subject = subject, .variant = variant}, count);
    sql_emit(unit,
             (struct sql_op){.code = SQL_OP_CALL, .a = (int)moment, .b = arguments, .c = count, .subject = program});
}

static struct sql_program *compile_query(struct sql_arena *arena, const struct sql_context *context,
                                         const struct sql_query *query, struct sql_mistake *mistake) {
    struct sql_routines routines = {0};
    struct sql_unit unit = open_unit(arena, context, &routines, mistake);
    struct sql_query *top = sql_bind(&unit, query);
    if (mistake->found) {
        return NULL;
    }

    unit.top = top;
    unit.program->query = top;
    sql_typing_check(&unit, top);
    if (context->executor->start != NULL) {
        context->executor->start(&unit);
    }

    int done_label = sql_label(&unit);
    int next_label = sql_select(&unit, top, done_label);
    bool returns_rows = top->items.count > 0;
    if (returns_rows) {
        /* Return the row: c registers, from register b on. */
        sql_emit(&unit, (struct sql_op){.code = SQL_OP_RESULT, .b = top->row, .c = (int)top->items.count});
    }
    sql_jump(&unit, next_label);
    sql_place(&unit, done_label);

    /* The changes in WITH that nothing has read run last, in reverse order. */
    for (size_t i = top->changes.count; i-- > 0;) {
        sql_materialize(&unit, top->changes.items[i], /*max_rows=*/0);
    }
    sql_assigned_list_reads(&unit);
    close_unit(&unit);
    return mistake->found ? NULL : unit.program;
}

struct sql_program *sql_compile(struct sql_arena *arena, const struct sql_context *context,
                                const struct sql_query *query, struct sql_mistake *mistake) {
    struct sql_values *values = context->schema->values;
    enum sql_liveness use = values->use;
    values->use = SQL_PERMANENT; /* no collection may free the program's constants */
    struct sql_program *program = compile_query(arena, context, query, mistake);
    values->use = use;
    return program;
}
