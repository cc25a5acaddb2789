/* zipf.h - the Zipf distribution over 0 .. n-1. The probability of k is proportional to 1 / (k+1)^theta, so 0 is the
 * most likely rank, and theta = 0 is uniform. Draws are exact. Time and memory do not depend on n. */
#ifndef CCSIM_CORE_BASE_RANDOM_ZIPF_H
#define CCSIM_CORE_BASE_RANDOM_ZIPF_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/random/random.h"

/* A polynomial that approximates the rank in one part of the range (zipf.c). Its result is used if it is within
 * `certain` of a whole number. */
#define ZIPF_SEGMENT_BITS 7
#define ZIPF_SEGMENTS     (1 << ZIPF_SEGMENT_BITS)
struct zipf_segment {
    double term[4];
    double certain;
};

struct zipf {
    uint64_t n;
    double theta;
    double last, range; /* the integral H at the highest rank, and the span from there to the lowest */
    double sure;        /* a point at most this far below its rank needs no acceptance test */
    struct zipf_segment segments[ZIPF_SEGMENTS]; /* set if theta is not 0 */
};

/* zipf_init needs 0 < n <= 2^52 and 0 <= theta <= ZIPF_THETA_MAX. */
#define ZIPF_THETA_MAX 10
void zipf_init(struct zipf *zipf, uint64_t n, double theta);

uint64_t zipf_draw(const struct zipf *zipf, struct stream *stream);

/* Draws `count` distinct ranks by redrawing duplicates. Needs count <= n and count <= ZIPF_DISTINCT_MAX. */
enum { ZIPF_DISTINCT_MAX = 512 };
void zipf_distinct(const struct zipf *zipf, struct stream *stream, uint64_t *ranks, size_t count);

#endif
