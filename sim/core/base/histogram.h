/* histogram.h - a histogram of durations with 1,024 bins per power of two (HDR style). A quantile is within 0.1% of
 * a recorded value, and exact below 2,048 ns. Memory grows with the range of the values, not with their number. */
#ifndef CCSIM_CORE_BASE_HISTOGRAM_H
#define CCSIM_CORE_BASE_HISTOGRAM_H

#include <stdint.h>

enum { HISTOGRAM_BLOCKS = 64, HISTOGRAM_BINS = 1024 };

struct histogram {
    uint64_t *counts[HISTOGRAM_BLOCKS]; /* one block of bins per power of two, allocated on first use */
    uint64_t *owed;                     /* the bin of the latest value, which does not count that value yet; or NULL */
    uint64_t count;
    int64_t max_ns;
};

void histogram_clear(struct histogram *histogram); /* keeps the memory */
void histogram_free(struct histogram *histogram);
void histogram_record(struct histogram *histogram, int64_t value_ns); /* value_ns must not be negative */

/* Returns a quantile (0..1) by the nearest-rank method, or -1 if the histogram is empty. The result is the middle of
 * a bin, but at most the largest value. */
int64_t histogram_quantile_ns(const struct histogram *histogram, double quantile);
/* The quantile of the values that were recorded after `earlier` was copied from this histogram. */
int64_t histogram_quantile_since_ns(const struct histogram *histogram, const struct histogram *earlier,
                                    double quantile);

struct histogram_bin {
    int64_t value_ns; /* the middle of the bin. The last bin has the largest value instead */
    uint64_t count;
};

/* Visits the bins that have values, in rising order. Start with *position = 0. Returns false after the last bin. */
bool histogram_next_bin(const struct histogram *histogram, int *position, struct histogram_bin *bin);
/* Records the bin's value `count` times. */
void histogram_add_bin(struct histogram *histogram, struct histogram_bin bin);
void histogram_copy(struct histogram *copy, const struct histogram *original); /* reuses the memory of `copy` */
void histogram_merge(struct histogram *sum, const struct histogram *part);

/* Plots use coarser bins, called steps: 16 per power of two, and 1 ns wide up to 32 ns. histogram_below stores the
 * upper edge of `step` (counted from 0) in *edge_ns and returns the number of values below that edge. */
enum { HISTOGRAM_STEPS = 16 * 58 };
uint64_t histogram_below(const struct histogram *histogram, int step, int64_t *edge_ns);

#endif
