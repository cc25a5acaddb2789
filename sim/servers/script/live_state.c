#include "sim/servers/script/live_state.h"

#include <string.h>

const struct live_state_reader *live_state_reader_of(const struct live_link *link) {
    switch (link->driver->dialect) {
    case SQL_POSTGRES: return &live_state_postgres;
    case SQL_SQLITE: return &live_state_sqlite;
    default: return &live_state_mysql;
    }
}

void live_state_add(struct live_state *state, const char *name, const char *value, const char *sql) {
    struct live_setting setting = {mem_string(name), mem_string(value), mem_string(sql)};
    vector_push(state, setting);
}

void live_state_add_rows(struct live_state *state, const struct live_answer *answer) {
    for (size_t row = 1; row <= live_rows(answer); row++) {
        const char *value = live_cell(answer, row, 1);
        live_state_add(state, live_cell(answer, row, 0), value != NULL ? value : "", live_cell(answer, row, 2));
    }
}

void live_state_add_changes(struct live_state *changes, const struct live_state *start, const struct live_state *end) {
    for (size_t i = 0; i < end->count; i++) {
        const struct live_setting *setting = &end->items[i];
        if (!live_state_has(start, setting)) {
            live_state_add(changes, setting->name, setting->value, setting->sql);
        }
    }
}

const char *live_state_value(const struct live_state *state, const char *name) {
    for (size_t i = 0; i < state->count; i++) {
        if (strcmp(state->items[i].name, name) == 0) {
            return state->items[i].value;
        }
    }
    return NULL;
}

bool live_state_has(const struct live_state *state, const struct live_setting *setting) {
    const char *value = live_state_value(state, setting->name);
    return value != NULL && strcmp(value, setting->value) == 0;
}

void live_state_free(struct live_state *state) {
    for (size_t i = 0; i < state->count; i++) {
        mem_free(state->items[i].name);
        mem_free(state->items[i].value);
        mem_free(state->items[i].sql);
    }
    vector_free(state);
}

const char *live_state_script_text(const struct sql_script *script, size_t number) {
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
