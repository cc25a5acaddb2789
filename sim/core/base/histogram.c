/* histogram.c - each power of two has a block of bins, and the leading 11 bits of a value select its bin. Values
 * below 2,048 have a bin each, in blocks 0 and 1.
 *
 * A bin is rarely in the cache. So a value only prefetches its bin, and is counted there when the next value comes. */
#include "sim/core/base/histogram.h"

#include <stddef.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"

enum { BLOCKS = HISTOGRAM_BLOCKS, BINS = HISTOGRAM_BINS, BIN_BITS = 10 };

void histogram_clear(struct histogram *histogram) {
    for (int block = 0; block < BLOCKS; block++) {
        if (histogram->counts[block] != NULL) {
            memset(histogram->counts[block], 0, BINS * sizeof *histogram->counts[block]);
        }
    }
    histogram->owed = NULL;
    histogram->count = 0;
    histogram->max_ns = 0;
}

void histogram_free(struct histogram *histogram) {
    for (int block = 0; block < BLOCKS; block++) {
        mem_free(histogram->counts[block]);
    }
    *histogram = (struct histogram){0};
}

/* Allocates a block for its first value. Not inlined, so that histogram_record saves no registers. */
static __attribute__((cold, noinline)) void record_first(struct histogram *histogram, int block, int64_t value_ns) {
    histogram->counts[block] = mem_new(BINS, sizeof *histogram->counts[block]);
    histogram_record(histogram, value_ns);
}

void histogram_record(struct histogram *histogram, int64_t value_ns) {
    CHECK(value_ns >= 0);
    uint64_t value = (uint64_t)value_ns;
    int bits = 64 - __builtin_clzll(value | (BINS / 2)); /* at least BIN_BITS, so values below BINS go to block 0 */
    int block = bits - BIN_BITS;
    uint64_t *counts = histogram->counts[block];
    if (__builtin_expect(counts == NULL, 0)) {
        record_first(histogram, block, value_ns);
        return;
    }

    int shift = block > 0 ? block - 1 : 0; /* a bin of this block is 2^shift wide */

    /* Incrementing this value's bin now would wait for a cache miss. So the bin is only prefetched and remembered in
     * `owed`, and the next call increments it. */
    if (histogram->owed != NULL) {
        ++*histogram->owed;
    }
    histogram->owed = &counts[(value >> shift) % BINS];
    __builtin_prefetch(histogram->owed, 1); /* 1: for writing */

    histogram->count++;
    if (value_ns > histogram->max_ns) {
        histogram->max_ns = value_ns;
    }
}

static uint64_t bin_count(const struct histogram *histogram, const uint64_t *bin) {
    return bin == histogram->owed ? *bin + 1 : *bin;
}

static int64_t bin_middle(int block, int bin) {
    if (block == 0) {
        return bin;
    }
    int64_t width = INT64_C(1) << (block - 1);
    return (BINS + (int64_t)bin) * width + (width - 1) / 2;
}

static int64_t bin_end(int block, int bin) {
    if (block == 0) {
        return bin;
    }
    return bin_middle(block, bin) + (INT64_C(1) << (block - 1)) / 2;
}

bool histogram_next_bin(const struct histogram *histogram, int *position, struct histogram_bin *bin) {
    while (*position < BLOCKS * BINS) {
        int block = *position / BINS;
        int index = *position % BINS;
        if (histogram->counts[block] == NULL) {
            *position += BINS;
            continue;
        }

        ++*position;
        bin->count = bin_count(histogram, &histogram->counts[block][index]);
        if (bin->count > 0) {
            bool is_last = histogram->max_ns <= bin_end(block, index);
            bin->value_ns = is_last ? histogram->max_ns : bin_middle(block, index);
            return true;
        }
    }
    return false;
}

void histogram_add_bin(struct histogram *histogram, struct histogram_bin bin) {
    CHECK(bin.count > 0);
    histogram_record(histogram, bin.value_ns);
    *histogram->owed += bin.count - 1;
    histogram->count += bin.count - 1;
}

/* Returns quantile * count, rounded up. An excess that is only a rounding error is ignored. */
static uint64_t rank_of(double quantile, uint64_t count) {
    double exact = quantile * (double)count;
    uint64_t rank = (uint64_t)exact;
    if (exact - (double)rank > 1e-12 * exact) {
        rank++;
    }
    return rank == 0 ? 1 : MIN(rank, count);
}

int64_t histogram_quantile_ns(const struct histogram *histogram, double quantile) {
    static const struct histogram empty;
    return histogram_quantile_since_ns(histogram, &empty, quantile);
}

int64_t histogram_quantile_since_ns(const struct histogram *histogram, const struct histogram *earlier,
                                    double quantile) {
    CHECK(quantile >= 0 && quantile <= 1);
    if (histogram->count == earlier->count) {
        return -1;
    }

    uint64_t rank = rank_of(quantile, histogram->count - earlier->count);
    uint64_t values_so_far = 0;
    for (int block = 0; block < BLOCKS; block++) {
        if (histogram->counts[block] == NULL) {
            continue;
        }
        for (int bin = 0; bin < BINS; bin++) {
            values_so_far += bin_count(histogram, &histogram->counts[block][bin]);
            if (earlier->counts[block] != NULL) {
                values_so_far -= bin_count(earlier, &earlier->counts[block][bin]);
            }
            if (values_so_far >= rank) {
                int64_t middle = bin_middle(block, bin);
                return MIN(middle, histogram->max_ns);
            }
        }
    }
    CHECK_MSG(false, "the bins do not add up to the count");
    return -1;
}

/* The number of values in the first `bins` bins of a block. `counts` may be NULL. */
static uint64_t block_below(const struct histogram *histogram, const uint64_t *counts, int64_t bins) {
    if (counts == NULL) {
        return 0;
    }

    uint64_t sum = 0;
    for (int64_t bin = 0; bin < bins; bin++) {
        sum += bin_count(histogram, &counts[bin]);
    }
    return sum;
}

static int64_t upper_edge_ns(int step) {
    enum { PER_OCTAVE = 16 };
    CHECK(step >= 0 && step < HISTOGRAM_STEPS);
    int octave = step / PER_OCTAVE;
    if (octave == 0) {
        return step + 1;
    }

    /* The edge in sixteenths of the power of two at which its octave starts. */
    int64_t sixteenths = PER_OCTAVE + step % PER_OCTAVE + 1;
    return sixteenths << (octave - 1);
}

uint64_t histogram_below(const struct histogram *histogram, int step, int64_t *edge_ns) {
    *edge_ns = upper_edge_ns(step);

    uint64_t sum = 0;
    for (int block = 0; block < BLOCKS; block++) {
        int64_t width = INT64_C(1) << MAX(block - 1, 0);
        int64_t first = block > 0 ? BINS * width : 0;
        if (first >= *edge_ns) {
            break;
        }
        int64_t bins = (*edge_ns - first) / width;
        sum += block_below(histogram, histogram->counts[block], MIN(bins, BINS));
    }
    return sum;
}

void histogram_copy(struct histogram *copy, const struct histogram *original) {
    histogram_clear(copy);
    for (int block = 0; block < BLOCKS; block++) {
        if (original->counts[block] == NULL) {
            continue;
        }
        if (copy->counts[block] == NULL) {
            copy->counts[block] = mem_new(BINS, sizeof *copy->counts[block]);
        }
        for (int bin = 0; bin < BINS; bin++) {
            copy->counts[block][bin] = bin_count(original, &original->counts[block][bin]);
        }
    }
    copy->count = original->count;
    copy->max_ns = original->max_ns;
}

void histogram_merge(struct histogram *sum, const struct histogram *part) {
    struct histogram_bin bin;
    int position = 0;
    while (histogram_next_bin(part, &position, &bin)) {
        histogram_add_bin(sum, bin);
    }
}
