#include "sim/sql/session/sql_sieve.h"

#include "sim/sql/compile/sql_row.h"
#include "sim/sql/data/sql_evaluate.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/session/sql_stage.h"

static bool reads_clock(const struct sql_values *values, const struct sql_expr *expr) {
    bool reads = sql_expr_is_clock(values, expr);
    for (size_t i = 0; i < expr->args.count; i++) {
        reads |= reads_clock(values, expr->args.items[i]);
    }
    return reads;
}

struct sql_sieve sql_sieve_new(struct sql_server *server, const struct sql_statement *query, struct sql_arena *arena) {
    struct sql_session session;
    struct sql_mistake ignored = {0};
    sql_session_init(&session, server, SQL_NO_SESSION);
    const struct sql_program *program = sql_query_compile(&session, query->query, arena, &ignored);
    sql_session_free(&session);
    text_free(&ignored.message);

    const struct sql_sources *sources = program != NULL ? &program->query->sources : NULL;
    if (sources == NULL || sources->count != 1 || sources->items[0]->relation == NULL) {
        return (struct sql_sieve){0};
    }

    struct sql_sieve sieve = {.values = &server->script->values,
                              .query = program->query,
                              .registers = sql_arena_new(arena, (size_t)program->registers + 1, sizeof(int64_t)),
                              .table = sql_rows_of(sources->items[0]->relation)->table};
    for (size_t i = 0; i < program->inputs.count; i++) {
        sieve.registers[program->inputs.items[i].into] = server->variables[program->inputs.items[i].variable];
    }
    for (size_t i = 0; i < sieve.query->conditions.count; i++) {
        sieve.needs_others |= sieve.query->conditions.items[i]->waits;
        sieve.reads_clock |= reads_clock(sieve.values, sieve.query->conditions.items[i]);
    }
    return sieve;
}

bool sql_sieve_passes(const struct sql_sieve *sieve, int64_t key, int64_t value, int64_t at_ns) {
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

    values->failure = failure;
    values->clock = clock;
    return passes;
}

int64_t sql_sieve_now_ns(const struct sql_server *server) { return sql_server_now_ns(server); }
