#include "sim/experiments/analysis/verdict_words.h"

#include <string.h>

static const char *const result_words[] = {
    [VERDICT_MET] = "met", [VERDICT_UNDECIDED] = "undecided", [VERDICT_MISSED] = "missed", NULL};
static const char *const speed_words[] = {[SPEED_FASTER] = "faster",
                                          [SPEED_NO_DIFFERENCE] = "no difference shown",
                                          [SPEED_SLOWER] = "slower",
                                          [SPEED_NOT_COMPARABLE] = "not comparable",
                                          [SPEED_NOT_MEASURED] = "not measured",
                                          NULL};
static const char *const rows_words[] = {
    [ROWS_UNCHECKED] = "unchecked", [ROWS_SAME] = "same", [ROWS_DIFFER] = "differs", [ROWS_RACE] = "race", NULL};

const char *verdict_result_word(enum verdict_result result) { return result_words[result]; }

const char *verdict_speed_word(enum verdict_speed speed) { return speed_words[speed]; }

const char *verdict_rows_word(enum verdict_rows rows) { return rows_words[rows]; }

static int read_word(const json_t *entry, const char *key, const char *const *words, int fallback) {
    const char *stored = json_string_value(json_object_get(entry, key));
    for (int i = 0; stored != NULL && words[i] != NULL; i++) {
        if (strcmp(stored, words[i]) == 0) {
            return i;
        }
    }
    return fallback;
}

enum verdict_result verdict_result_of(const json_t *requirement) {
    return (enum verdict_result)read_word(requirement, "result", result_words, VERDICT_UNDECIDED);
}

enum verdict_speed verdict_speed_of(const json_t *difference) {
    return (enum verdict_speed)read_word(difference, "verdict", speed_words, SPEED_NOT_MEASURED);
}

enum verdict_rows verdict_rows_of(const json_t *work) {
    return (enum verdict_rows)read_word(work, "result", rows_words, ROWS_UNCHECKED);
}
