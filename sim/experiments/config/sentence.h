/* sentence.h - sentences about results, which are printed only if the results bear them out.
 *
 *     Skipping is {throughput_tps(skip, 64) / throughput_tps(wait, 64)} times as fast
 *     {if throughput_tps(skip, 64) > 2 * throughput_tps(wait, 64)}
 *
 * `metric(...)` is the mean at the one point that the brackets select (selection.h). Formulas have + - * / and
 * brackets. `{formula}` becomes a rounded number. `{if formula < formula}` becomes nothing; it compares with <, <=, >,
 * >= or =. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_SENTENCE_H
#define CCSIM_EXPERIMENTS_CONFIG_SENTENCE_H

#include "sim/experiments/csv/cells.h"

/* Whether the difference of two means lies within its 95% confidence interval. It does not if a half-width is NaN. */
static inline bool sentence_is_noise(double difference, double half_width, double other_half_width) {
    return difference * difference < half_width * half_width + other_half_width * other_half_width;
}

/* Checks the syntax and the names of the metrics. A claim must have a condition. Returns false with a message. */
bool sentence_check(const char *pattern, bool is_claim, struct text *error);

/* Returns the sentence, to be freed with mem_free. Returns NULL with the reason if a condition is false or a value is
 * missing from `summary`, which holds rows of summary.csv. */
char *sentence_fill(const char *pattern, const struct cells *summary, struct text *reason);

#endif
