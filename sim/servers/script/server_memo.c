#include "sim/servers/script/server_memo.h"

#include <string.h>

#include "sim/core/base/assertion.h"

/* The cells and their bytes follow. */
struct server_memo_head {
    int64_t count;
    size_t columns, cells, bytes;
};

static const char *take(struct server_memo *memo, size_t length) {
    CHECK(length <= memo->bytes.length - memo->position);
    const char *start = memo->bytes.bytes + memo->position;
    memo->position += length;
    return start;
}

static const char *take_string(struct server_memo *memo) {
    return take(memo, strlen(memo->bytes.bytes + memo->position) + 1);
}

void server_memo_write_answer(struct server_memo *memo, const struct server_answer *answer) {
    struct server_memo_head head = {answer->count, answer->columns, answer->cells.count, answer->bytes.length};
    text_add_bytes(&memo->bytes, (const char *)&head, sizeof head);
    for (size_t i = 0; i < head.cells; i++) {
        text_add_bytes(&memo->bytes, (const char *)&answer->cells.items[i], sizeof answer->cells.items[i]);
    }
    text_add_bytes(&memo->bytes, text_string(&answer->bytes), head.bytes);
}

void server_memo_read_answer(struct server_memo *memo, struct server_answer *answer) {
    struct server_memo_head head;
    memcpy(&head, take(memo, sizeof head), sizeof head);
    server_answer_clear(answer);
    answer->count = head.count;
    answer->columns = head.columns;

    for (size_t i = 0; i < head.cells; i++) {
        struct server_cell cell;
        memcpy(&cell, take(memo, sizeof cell), sizeof cell);
        vector_push(&answer->cells, cell);
    }
    text_add_bytes(&answer->bytes, take(memo, head.bytes), head.bytes);
}

void server_memo_write_settings(struct server_memo *memo, const struct server_state *settings) {
    for (size_t i = 0; i < settings->count; i++) {
        const struct server_setting *setting = &settings->items[i];
        text_add(&memo->bytes, "%s%c%s%c%s%c", setting->name, '\0', setting->value, '\0', setting->sql, '\0');
    }
}

void server_memo_read_settings(struct server_memo *memo, struct server_state *settings) {
    while (memo->position < memo->bytes.length) {
        const char *name = take_string(memo);
        const char *value = take_string(memo);
        const char *sql = take_string(memo);
        server_state_add(settings, name, value, sql);
    }
}
