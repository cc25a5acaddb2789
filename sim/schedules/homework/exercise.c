/* exercise.c - writes and reads the steps of an exercise. */
#include "sim/schedules/homework/exercise.h"

#include <string.h>

/* The first ACT_KINDS entries are the printed names, in the order of enum exercise_action. */
static const struct {
    const char *name;
    enum exercise_action action;
} spellings[] = {{"r", ACT_READ},     {"w", ACT_WRITE},      {"c", ACT_COMMIT},    {"sl", ACT_SHARE},
                 {"xl", ACT_EXCLUDE}, {"u", ACT_UNLOCK},     {"S", ACT_S},         {"X", ACT_X},
                 {"IS", ACT_IS},      {"IX", ACT_IX},        {"SIX", ACT_SIX},     {"SL", ACT_S},
                 {"XL", ACT_X},       {"read", ACT_READ},    {"write", ACT_WRITE}, {"rl", ACT_SHARE},
                 {"wl", ACT_EXCLUDE}, {"commit", ACT_COMMIT}};

void exercise_add_step(struct exercise_step step, struct text *out) {
    const char *name = spellings[step.action].name;
    const char rest[] = {(char)('0' + step.txn), '(', step.item, ')'};
    text_add_bytes(out, name, strlen(name));
    text_add_bytes(out, rest, step.action == ACT_COMMIT ? 1 : sizeof rest);
}

void exercise_add_steps(const struct exercise *exercise, int count, struct text *out) {
    for (int i = 0; i < count; i++) {
        text_add_bytes(out, " ", i > 0);
        exercise_add_step(exercise->steps[i], out);
    }
}

size_t exercise_read_step(const char *text, struct exercise_step *step) {
    for (size_t i = 0; i < sizeof spellings / sizeof spellings[0]; i++) {
        size_t length = strlen(spellings[i].name);
        if (strncmp(text, spellings[i].name, length) != 0 || text[length] < '1' ||
            text[length] > '0' + EXERCISE_TXNS_MAX) {
            continue;
        }
        *step = (struct exercise_step){(uint8_t)spellings[i].action, (uint8_t)(text[length] - '0'), 0};
        const char *at = text + length + 1;
        if (step->action == ACT_COMMIT) {
            return *at >= '0' && *at <= '9' ? 0 : length + 1;
        }
        at += strspn(at, " ");
        bool is_item =
            at[0] != '\0' && (step->action >= ACT_S ? at[1] >= 'A' && at[1] <= 'Z' : at[1] >= 'a' && at[1] <= 'z');
        if ((at[0] == '(' || at[0] == '[') && is_item && (at[2] == ')' || at[2] == ']')) {
            step->item = at[1];
            return (size_t)(at + 3 - text);
        }
    }
    return 0;
}

int exercise_find_step(const struct exercise *exercise, struct exercise_step step) {
    for (int i = 0; i < exercise->count; i++) {
        const struct exercise_step *other = &exercise->steps[i];
        if (other->action == step.action && other->txn == step.txn && other->item == step.item) {
            return i;
        }
    }
    return -1;
}

unsigned exercise_txn_set(const struct exercise *exercise) {
    unsigned set = 0;
    for (int i = 0; i < exercise->count; i++) {
        set |= 1U << exercise->steps[i].txn;
    }
    return set;
}

int exercise_start_of(const struct exercise *exercise, int txn) {
    for (int i = 0; i < exercise->count; i++) {
        if (exercise->steps[i].txn == txn) {
            return i;
        }
    }
    return -1;
}
