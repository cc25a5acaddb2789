#include "sim/servers/explore/server_values.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/sort.h"
#include "sim/explore/sql/explore_range.h"
#include "sim/servers/play/server_record.h"

void server_values_read_keys(struct server_values *values, struct server_script *instance) {
    struct sql_play play = {.script = &instance->script};
    server_record_tables(&play, instance);
    for (size_t i = 0; i < play.tables.count; i++) {
        const struct sql_play_rows *rows = &play.tables.items[i].rows;
        for (size_t k = 0; k < rows->count; k++) {
            int64_t first_cell = rows->values[k * rows->columns.count];
            if (sql_is_integer(first_cell)) {
                vector_push(&values->keys, first_cell);
            }
        }
    }

    if (values->keys.count > 1) {
        qsort(values->keys.items, values->keys.count, sizeof(int64_t), sort_by_int64);
    }
    sql_play_free(&play);
}

/* Whether arithmetic or a comparison by size stands before this position. `=` and `<>` do not count. */
static bool follows_amount_operator(const char *text, size_t at) {
    while (at > 0 && strchr(" =", text[at - 1]) != NULL) {
        at--;
    }
    return at > 1 && strchr("+-*<>", text[at - 1]) != NULL && text[at - 2] != '<';
}

static bool is_amount(const struct sql_script *script, const char *variable) {
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *step = script->steps.items[i];
        for (size_t k = 0; k < step->splices.count; k++) {
            const struct sql_splice *splice = &step->splices.items[k];
            if (script->variables.items[splice->variable] == variable &&
                follows_amount_operator(step->text, splice->at)) {
                return true;
            }
        }
    }
    return false;
}

/* Adds the value unless the list has it. Returns the new count. */
static int add_new(int64_t *list, int count, int64_t value) {
    for (int i = 0; i < count; i++) {
        if (list[i] == value) {
            return count;
        }
    }
    list[count] = value;
    return count + 1;
}

static void describe(struct server_values *values, const char *variable, const int64_t *list, int count) {
    SCOPED_TEXT(words);
    text_add(&words, "; %s is ", variable);
    for (int i = 0; i < count; i++) {
        text_add(&words, "%s%" PRId64, text_separator((size_t)i, (size_t)count, " or "), list[i]);
    }
    if (strstr(text_string(&values->words), words.bytes) == NULL) {
        text_add(&values->words, "%s", words.bytes);
    }
}

/* Lists the values that a variable can take, and returns their number. */
static int list_candidates(const struct server_values *values, bool is_key, int64_t low, int64_t high,
                           int64_t list[EXPLORE_VALUES_MAX]) {
    int count_max = MIN(values->count, EXPLORE_VALUES_MAX);
    int count = 0;

    /* A key takes the lowest values that the tables have, so that the sessions meet at existing rows. */
    if (is_key) {
        for (size_t i = 0; i < values->keys.count && count < count_max; i++) {
            int64_t key = values->keys.items[i];
            if (low <= key && key <= high) {
                count = add_new(list, count, key);
            }
        }
    }
    if (count == 0) {
        count = add_new(list, count, low);
    }

    /* Fill up from both ends of the range: high, low, high - 1, low + 1, and so on. */
    for (int i = 0; i <= high - low && count < count_max; i++) {
        int distance = i / 2;
        int64_t value = i % 2 == 0 ? high - distance : low + distance;
        count = add_new(list, count, value);
    }
    return count;
}

/* Replaces a session's random function: it picks one of a few candidates between `low` and `high`. */
int64_t server_values_draw(struct sql_session *session, int64_t low, int64_t high) {
    struct server_values *values = session->host;
    const struct sql_script *script = session->server->script;
    const char *variable = "a random number";
    bool is_key = false;
    if (session->statement->command == SQL_ASSIGN) {
        variable = script->variables.items[session->statement->stores.items[0]];
        is_key = !is_amount(script, variable);
    }

    int64_t list[EXPLORE_VALUES_MAX] = {0};
    int count = list_candidates(values, is_key, low, high, list);
    describe(values, variable, list, count);

    /* `digits` encodes all choices of this play. This draw uses up its lowest digit in base `count`, and leaves the
     * rest to later draws. */
    int64_t value = list[values->digits % (uint64_t)count];
    values->digits /= (uint64_t)count;
    values->combinations = MIN(values->combinations * (uint64_t)count, UINT32_MAX);
    return value;
}
