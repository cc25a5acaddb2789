#include "sim/servers/script/server_state.h"

#include <string.h>

const struct server_state_reader *server_state_reader_of(const struct server_link *link) {
    switch (link->driver->dialect) {
    case SQL_POSTGRES: return &server_state_postgres;
    case SQL_SQLITE: return &server_state_sqlite;
    default: return &server_state_mysql;
    }
}

void server_state_add(struct server_state *state, const char *name, const char *value, const char *sql) {
    struct server_setting setting = {mem_string(name), mem_string(value), mem_string(sql)};
    vector_push(state, setting);
}

void server_state_add_rows(struct server_state *state, const struct server_answer *answer) {
    for (size_t row = 1; row <= server_rows(answer); row++) {
        const char *value = server_cell(answer, row, 1);
        server_state_add(state, server_cell(answer, row, 0), value != NULL ? value : "", server_cell(answer, row, 2));
    }
}

void server_state_add_changes(struct server_state *changes, const struct server_state *start,
                              const struct server_state *end) {
    for (size_t i = 0; i < end->count; i++) {
        const struct server_setting *setting = &end->items[i];
        if (!server_state_has(start, setting)) {
            server_state_add(changes, setting->name, setting->value, setting->sql);
        }
    }
}

const char *server_state_value(const struct server_state *state, const char *name) {
    for (size_t i = 0; i < state->count; i++) {
        if (strcmp(state->items[i].name, name) == 0) {
            return state->items[i].value;
        }
    }
    return NULL;
}

bool server_state_has(const struct server_state *state, const struct server_setting *setting) {
    const char *value = server_state_value(state, setting->name);
    return value != NULL && strcmp(value, setting->value) == 0;
}

void server_state_free(struct server_state *state) {
    for (size_t i = 0; i < state->count; i++) {
        mem_free(state->items[i].name);
        mem_free(state->items[i].value);
        mem_free(state->items[i].sql);
    }
    vector_free(state);
}

/* `number` counts through the set-up, the steps, the invariants and the watches. */
const char *server_state_script_text(const struct sql_script *script, size_t number) {
    if (number < script->setup.count) {
        return script->setup.items[number]->text;
    }

    number -= script->setup.count;
    if (number < script->steps.count) {
        return script->steps.items[number]->text;
    }

    number -= script->steps.count;
    if (number < script->invariants.count) {
        return script->invariants.items[number].statement->text;
    }

    number -= script->invariants.count;
    if (number < script->watches.count) {
        return script->watches.items[number].statement->text;
    }
    return NULL;
}
