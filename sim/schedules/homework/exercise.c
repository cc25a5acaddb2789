/* exercise.c - writes and reads the steps of an exercise. */
#include "sim/schedules/homework/exercise.h"

#include <string.h>

/* The list begins with the printed name of each action, in the order of enum exercise_action. */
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
        if (i > 0) {
            text_add_bytes(out, " ", 1);
        }
        exercise_add_step(exercise->steps[i], out);
    }
}

/* Whether the text begins like (x) or [x]. The items of lock requests are capitals. */
static bool begins_with_item(const char *at, bool is_request) {
    if (at[0] != '(' && at[0] != '[') {
        return false;
    }
    char first = is_request ? 'A' : 'a';
    char last = is_request ? 'Z' : 'z';
    if (at[1] < first || at[1] > last) {
        return false;
    }
    return at[2] == ')' || at[2] == ']';
}

/* Reads a step such as r1(x), r1[x], c2 or X1(A). Returns its length, or 0. */
size_t exercise_read_step(const char *text, struct exercise_step *step) {
    for (size_t i = 0; i < sizeof spellings / sizeof spellings[0]; i++) {
        size_t length = strlen(spellings[i].name);
        if (strncmp(text, spellings[i].name, length) != 0) {
            continue;
        }
        int txn = text[length] - '0';
        if (txn < 1 || txn > EXERCISE_TXNS_MAX) {
            continue;
        }

        *step = (struct exercise_step){.action = (uint8_t)spellings[i].action, .txn = (uint8_t)txn};
        const char *at = text + length + 1;
        if (step->action == ACT_COMMIT) {
            bool has_second_digit = *at >= '0' && *at <= '9';
            return has_second_digit ? 0 : length + 1;
        }

        at += strspn(at, " ");
        bool is_request = step->action >= ACT_S;
        if (begins_with_item(at, is_request)) {
            step->item = at[1];
            return (size_t)(at - text) + strlen("(x)");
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
