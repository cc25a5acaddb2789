#include "sim/servers/explore/server_values.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/sort.h"
#include "sim/explore/sql/explore_range.h"
#include "sim/servers/play/server_record.h"

void server_values_read_keys(struct server_values *values, struct server_script *live) {
    struct sql_play play = {.script = &live->script};
    server_record_tables(&play, live);
    for (size_t i = 0; i < play.tables.count; i++) {
        const struct sql_play_rows *rows = &play.tables.items[i].rows;
        for (size_t k = 0; k < rows->count; k++) {
            if (sql_is_integer(rows->values[k * rows->columns.count])) {
                vector_push(&values->keys, rows->values[k * rows->columns.count]);
            }
        }
    }
    if (values->keys.count > 1) {
        qsort(values->keys.items, values->keys.count, sizeof(int64_t), sort_by_int64);
    }
    sql_play_free(&play);
}

static bool is_amount(const struct sql_script *script, const char *variable) {
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *step = script->steps.items[i];
        for (size_t k = 0; k < step->splices.count; k++) {
            size_t at = step->splices.items[k].at;
            while (at > 0 && strchr(" =", step->text[at - 1]) != NULL) {
                at--;
            }
            if (script->variables.items[step->splices.items[k].variable] == variable && at > 1 &&
                strchr("+-*<>", step->text[at - 1]) != NULL && step->text[at - 2] != '<') {
                return true;
            }
        }
    }
    return false;
}

static int add_new(int64_t *list, int count, int64_t value) {
    int at = 0;
    for (list[count] = value; list[at] != value; at++) {}
    return count + (at == count);
}

static void describe(struct server_values *values, const char *variable, const int64_t *list, int count) {
    SCOPED_TEXT(words);
    text_add(&words, "; %s is ", variable);
    for (int i = 0; i < count; i++) {
        text_add(&words, "%s%" PRId64, text_separator((size_t)i, (size_t)count, " or "), list[i]);
    }
    text_add(&values->words, "%s", strstr(text_string(&values->words), words.bytes) == NULL ? words.bytes : "");
}

int64_t server_values_draw(struct sql_session *session, int64_t low, int64_t high) {
    struct server_values *values = session->host;
    const struct sql_script *script = session->server->script;
    const struct sql_statement *statement = session->statement;
    bool assigns = statement->command == SQL_ASSIGN;
    const char *variable = assigns ? script->variables.items[statement->stores.items[0]] : "a random number";
    bool is_key = assigns && !is_amount(script, variable);
    int64_t list[EXPLORE_VALUES_MAX] = {low};
    int count = 0, most = MIN(values->count, EXPLORE_VALUES_MAX);
    for (size_t i = 0; is_key && i < values->keys.count && count < most; i++) {
        int64_t key = values->keys.items[i];
        count = low <= key && key <= high ? add_new(list, count, key) : count;
    }
    count = MAX(count, 1);
    for (int i = 0; i <= high - low && count < most; i++) {
        count = add_new(list, count, i % 2 == 0 ? high - i / 2 : low + i / 2);
    }
    describe(values, variable, list, count);
    int64_t value = list[values->digits % (uint64_t)count];
    values->digits /= (uint64_t)count;
    values->combinations = MIN(values->combinations * (uint64_t)count, UINT32_MAX);
    return value;
}
