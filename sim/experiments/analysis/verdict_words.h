/* verdict_words.h - the answers of a verdict, and the words that stand for them in its JSON.
 *
 * Stored manifests have these words, so they never change. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_WORDS_H
#define CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_WORDS_H

#include <jansson.h>

#include "sim/experiments/analysis/check.h"

/* How a version compares with its baseline, in the order of a ranking. */
enum verdict_speed {
    SPEED_FASTER,
    SPEED_NO_DIFFERENCE,
    SPEED_SLOWER,
    SPEED_NOT_COMPARABLE,
    SPEED_NOT_MEASURED,
    SPEED_COUNT
};

/* Whether two versions of SQL leave the same rows. */
enum verdict_rows { ROWS_UNCHECKED, ROWS_SAME, ROWS_DIFFER, ROWS_RACE };

const char *verdict_result_word(enum verdict_result result);
const char *verdict_speed_word(enum verdict_speed speed);
const char *verdict_rows_word(enum verdict_rows rows);

/* These read an entry of a stored verdict. A missing or unknown word counts as undecided, not measured or unchecked. */
enum verdict_result verdict_result_of(const json_t *requirement);
enum verdict_speed verdict_speed_of(const json_t *difference);
enum verdict_rows verdict_rows_of(const json_t *work);

#endif
