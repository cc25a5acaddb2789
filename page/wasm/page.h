/* page.h - the functions that the web page calls in the WebAssembly module.
 *
 * Each returns JSON, which the caller frees with page_free. The files of page/runtime declare its types. A function
 * may overwrite its text arguments. No answer depends on an earlier call, so the page can replace a failed instance
 * at any time. */
#ifndef CCSIM_PAGE_WASM_PAGE_H
#define CCSIM_PAGE_WASM_PAGE_H

#include <jansson.h>
#include <stdint.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

#ifdef __wasm__
#define PAGE_EXPORT(name) __attribute__((export_name(#name))) name
#else
#define PAGE_EXPORT(name) name
#endif

void *PAGE_EXPORT(page_allocate)(size_t bytes);
void PAGE_EXPORT(page_free)(void *block);

/* page_answer and page_string free their argument. */
char *page_answer(json_t *value);
json_t *page_string(struct text *text);

/* --- page_play.c --- */

struct page_choice {
    const struct cc_ops *algorithm;
    void *options;
};

struct page_request {
    VECTOR(struct page_choice) choices;
    struct text error; /* the first mistake that has no line and column, such as an unknown algorithm */
};

/* Each line of `algorithms` is a name, and each line of `options` is KEY=VALUE. */
void page_request_read(struct page_request *request, char *algorithms, char *options);
void page_request_free(struct page_request *request);
/* The value of the option `victim`, or null if the algorithm has a fixed rule. */
json_t *page_victim_rule(const struct page_choice *choice);
/* Takes the first of a list of numbers with blanks between them. Returns false at its end. */
bool page_next_number(const char **list, size_t *number);
json_t *page_mistake(uint32_t line, uint32_t column, json_t *sentence);

char *PAGE_EXPORT(page_algorithms)(void);
/* Plays schedule number `only`, or all schedules if `only` is negative. An empty `order` keeps the written order of
 * steps. */
char *PAGE_EXPORT(page_play)(const char *text, char *algorithms, char *options, int only, const char *order);

/* --- page_sql.c --- */

/* The default algorithm for the text, or null if the text is not SQL. */
char *PAGE_EXPORT(page_sql_algorithm)(const char *text);
/* `order` has the number of a session for each click. */
char *PAGE_EXPORT(page_sql)(const char *text, char *algorithm, char *options, const char *order);

/* --- page_live.c --- */

/* Both simulate the first replication of a config. Each line of `sets` is KEY=VALUE, and together they leave one point.
 * page_rates needs `experiment.batches`. page_trace records the measured window. */
char *PAGE_EXPORT(page_rates)(const char *config, char *sets);
char *PAGE_EXPORT(page_trace)(const char *config, char *sets);
/* Compares two throughputs, as finding_gap_of does. */
char *PAGE_EXPORT(page_gap)(double throughput, double half_width, double other, double other_half_width);

/* --- page_experiment.c --- */

char *PAGE_EXPORT(page_open)(const char *config);
/* The keys of a config, as experiment_keys.h lists them. */
char *PAGE_EXPORT(page_keys)(const char *config);
char *PAGE_EXPORT(page_label)(const char *column, const char *workload);
char *PAGE_EXPORT(page_is_share)(const char *column, const char *workload);
/* Simulates one run of point `number`. `warmup_ns` is negative if no earlier run of the point has reported it. */
char *PAGE_EXPORT(page_run)(const char *config, uint32_t number, uint32_t replication, int64_t warmup_ns);
/* Applies a figure's keys `only` and `finding`. `summary` has the cells of summary.csv, one in each line. */
char *PAGE_EXPORT(page_select)(char *summary, uint32_t width, const char *only, const char *finding);
/* Summarises a point that has `planned` replications from its rows of runs.csv, types.csv and batches.csv. */
char *PAGE_EXPORT(page_summary)(const char *config, uint32_t number, uint32_t planned, char *runs, char *types,
                                char *batches);
/* The sentences of the overview, from all rows of four result files. It may simulate short runs (bottleneck_curve.h). */
char *PAGE_EXPORT(page_conclusions)(const char *config, char *summary, char *runs, char *types, char *waits);

/* --- page_orders.c --- */

/* The next two functions search the orders of SQL or of a schedule, under the first algorithm. A search ends after
 * `playouts` plays. page_orders returns the orders with their outcomes at each isolation level. page_cures returns the
 * answer of `ccsim explore --fix --json`. */
char *PAGE_EXPORT(page_orders)(const char *text, char *algorithms, char *options, uint32_t playouts);
char *PAGE_EXPORT(page_cures)(const char *text, char *algorithms, char *options, uint32_t playouts);

#endif
