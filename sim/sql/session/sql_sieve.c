#include "sim/sql/session/sql_sieve.h"

#include <stdlib.h>
#include <sys/param.h>

#include "sim/sql/compile/sql_row.h"
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/data/sql_time.h"
#include "sim/sql/data/sql_uncomputed.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/session/sql_stage.h"

/* Returns whether the tree reads the clock, and lists its comparisons of two moments that do. */
static bool find_deadlines(struct sql_sieve *sieve, struct sql_expr *expr, struct sql_arena *arena) {
    bool reads_clock = sql_expr_is_clock(sieve->values, expr);
    for (size_t i = 0; i < expr->args.count; i++) {
        reads_clock |= find_deadlines(sieve, expr->args.items[i], arena);
    }
    if (reads_clock && sql_operator_compares(expr->op) && sql_kind_is_moment(expr->args.items[0]->type.kind)) {
        sql_push(arena, &sieve->deadlines, expr);
    }
    return reads_clock;
}

struct sql_sieve sql_sieve_new(struct sql_server *server, const struct sql_statement *query, struct sql_arena *arena,
                               struct text *cause) {
    struct sql_session session;
    struct sql_mistake mistake = {0};
    sql_session_init(&session, server, SQL_NO_SESSION);
    const struct sql_program *program = sql_query_compile(&session, query->query, arena, &mistake);
    sql_session_free(&session);

    const struct sql_sources *sources = program != NULL ? &program->query->sources : NULL;
    if (sources == NULL || sources->count != 1 || sources->items[0]->relation == NULL) {
        text_add(cause, "%s", mistake.found ? text_string(&mistake.message) : "a queue must be a table");
        text_free(&mistake.message);
        return (struct sql_sieve){0};
    }

    struct sql_sieve sieve = {.values = &server->script->values,
                              .query = program->query,
                              .registers = sql_arena_new(arena, (size_t)program->registers + 1, sizeof(int64_t)),
                              .table = sql_rows_of(sources->items[0]->relation)->table};
    for (size_t i = 0; i < program->inputs.count; i++) {
        size_t variable = program->inputs.items[i].variable;
        if (server->variables[variable] == SQL_UNSET || server->variables[variable] == SQL_NULL) {
            text_add(cause, "the set-up gives the variable %s no value", server->script->variables.items[variable]);
            return (struct sql_sieve){0};
        }
        sieve.registers[program->inputs.items[i].into] = server->variables[variable];
    }
    for (size_t i = 0; i < sieve.query->conditions.count; i++) {
        sieve.needs_others |= sieve.query->conditions.items[i]->waits;
        sieve.reads_clock |= find_deadlines(&sieve, sieve.query->conditions.items[i], arena);
    }
    return sieve;
}

static int64_t nearest_deadline_ns(const struct sql_sieve *sieve, int64_t at_ns) {
    struct sql_values *values = sieve->values;
    int64_t nearest_us = at_ns / 1000;
    for (size_t i = 0; i < sieve->deadlines.count; i++) {
        int64_t left = sql_evaluate(values, sieve->deadlines.items[i]->args.items[0], sieve->registers);
        int64_t right = sql_evaluate(values, sieve->deadlines.items[i]->args.items[1], sieve->registers);
        if (sql_kind_is_moment(sql_kind_of(values, left)) && sql_kind_is_moment(sql_kind_of(values, right))) {
            int64_t distance_us = llabs(sql_time_distance_us(values, left, right));
            nearest_us = MIN(nearest_us, distance_us);
        }
    }
    return at_ns - 1000 * nearest_us;
}

bool sql_sieve_passes(const struct sql_sieve *sieve, int64_t key, int64_t value, int64_t at_ns, int64_t *deadline_ns) {
    struct sql_values *values = sieve->values;
    struct sql_failure failure = values->failure;
    struct sql_clock clock = values->clock;
    values->failure.kind = SQL_NO_FAILURE;
    values->clock = (struct sql_clock){at_ns, at_ns, at_ns};

    const struct sql_source *source = sieve->query->sources.items[0];
    sql_row_unpack(values, source->relation, key, value, sieve->registers + source->row);
    bool passes = true;
    for (size_t i = 0; passes && i < sieve->query->conditions.count; i++) {
        passes = sql_condition_holds(values, sieve->query->conditions.items[i], sieve->registers) &&
                 values->failure.kind == SQL_NO_FAILURE;
    }
    if (passes && deadline_ns != NULL) {
        *deadline_ns = nearest_deadline_ns(sieve, at_ns);
    }

    sql_need_place(values, sieve->query->place, "the condition of the queue");
    values->failure = failure;
    values->clock = clock;
    return passes;
}
