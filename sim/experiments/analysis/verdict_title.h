/* verdict_title.h - reads the answer to --against, --slo and --require, as the manifest stores it. `verdict` may be
 * NULL. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_TITLE_H
#define CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_TITLE_H

#include <jansson.h>
#include <stdbool.h>

/* Whether the user's question has its answer, so that more runs are not needed. */
bool verdict_is_answered(const json_t *verdict);
/* Returns the verdict in one line, or NULL if there is none. The caller frees it. */
char *verdict_title(const json_t *verdict);

#endif
