/* page.h - the functions that the web page calls in the WebAssembly module.
 *
 * Each returns JSON, which the caller frees with page_free. simulator.ts and runner.ts declare its types. A function
 * may overwrite its text arguments. No answer depends on an earlier call, so the page can replace a failed instance
 * at any time. */
#ifndef CCSIM_PAGE_WASM_PAGE_H
#define CCSIM_PAGE_WASM_PAGE_H

#include <jansson.h>
#include <stdint.h>

#include "sim/base/text/text.h"

#ifdef __wasm__
#define PAGE_EXPORT(name) __attribute__((export_name(#name))) name
#else
#define PAGE_EXPORT(name) name
#endif

void *PAGE_EXPORT(page_allocate)(size_t bytes);
void PAGE_EXPORT(page_free)(void *block);

/* These two free their argument. */
char *page_answer(json_t *value);
json_t *page_string(struct text *text);

/* --- page_play.c --- */

char *PAGE_EXPORT(page_algorithms)(void);
/* Each line of `algorithms` is a name, and each line of `options` is KEY=VALUE. */
char *PAGE_EXPORT(page_play)(const char *text, char *algorithms, char *options);

/* --- page_live.c --- */

/* Both simulate the first replication of a config. Each line of `sets` is KEY=VALUE, and together they leave one point.
 * page_trace records the measured window. */
char *PAGE_EXPORT(page_rates)(const char *config, char *sets);
char *PAGE_EXPORT(page_trace)(const char *config, char *sets);

/* --- page_experiment.c --- */

char *PAGE_EXPORT(page_open)(const char *config);
char *PAGE_EXPORT(page_label)(const char *column, const char *workload);
/* Simulates one run of point `number`. `warmup_ns` is negative if no earlier run of the point has reported it. */
char *PAGE_EXPORT(page_run)(const char *config, uint32_t number, uint32_t replication, int64_t warmup_ns);
/* Summarises a point that has `planned` replications from its rows of runs.csv and batches.csv. */
char *PAGE_EXPORT(page_summary)(const char *config, uint32_t number, uint32_t planned, char *runs, char *batches);

#endif
