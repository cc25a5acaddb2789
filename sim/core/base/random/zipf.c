/* zipf.c - draws by rejection-inversion: Hormann and Derflinger, "Rejection-inversion to generate variates from
 * monotone discrete distributions" (1996). In this file ranks count from 1.
 *
 * Let h(x) = x^-theta, and let H be its integral from 1. For a uniform u in the range of H, x = H^-1(u) has a
 * density proportional to h. x is rounded to the rank k, which is accepted if u >= H(k+1/2) - h(k). Since h is
 * convex, H(k+1/2) - H(k-1/2) >= h(k), so k gets exactly the weight h(k). Few draws are rejected.
 *
 * With q = 1 - theta, H(x) = (x^q - 1) / q, which loses all precision near q = 0. So H and its inverse use
 * expm1(t)/t and log1p(t)/t, which are smooth at 0. Both are computed by Kahan's method: the rounding error of w = 1
 * + t cancels in log(w) / (w - 1).
 *
 * Most draws take a shortcut. The range of H is cut into equal segments, and in each segment a cubic polynomial
 * approximates x with a known error bound. If that error cannot change the rank or its acceptance, the exact
 * computation is skipped. So the shortcut never changes a result. */
#include "sim/core/base/random/zipf.h"

#include <math.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/few.h"

/* log(1 + t) / t */
static double log1p_by(double t) {
    double w = 1 + t;
    double d = w - 1;
    return d == 0 ? 1 : exact_log(w) / d;
}

/* (exp(t) - 1) / t */
static double expm1_by(double t) {
    double w = exact_exp(t);
    double d = w - 1;
    if (d == 0) {
        return 1;
    }
    if (d > -0.5 && d < 1) {
        return d / exact_log(w);
    }
    return d / t;
}

static double weight(double theta, double x) { return exact_exp(-theta * exact_log(x)); }

static double integral(double theta, double x) {
    double log_x = exact_log(x);
    return log_x * expm1_by((1 - theta) * log_x);
}

/* The inverse of H. For theta > 1, H is bounded. Returns infinity if rounding has put u at or beyond that bound. */
static inline double integral_inverse(double theta, double u) {
    double t = (1 - theta) * u;
    return t <= -1 ? HUGE_VAL : exact_exp(u * log1p_by(t));
}

static double smaller(double a, double b) { return a < b ? a : b; }

/* The acceptance test for a point u that was rounded to `rank`. */
static bool is_within(const struct zipf *zipf, double u, double rank) {
    return u >= integral(zipf->theta, rank + 0.5) - weight(zipf->theta, rank);
}

static double point_of(const struct zipf *zipf, double unit) { return zipf->last + unit * zipf->range; }

/* Maps 53 random bits to a rank from 1. Returns 0 if the draw is rejected. */
static __attribute__((noinline)) uint64_t exact_rank(const struct zipf *zipf, uint64_t whole) {
    double u = point_of(zipf, (double)whole * 0x1p-53);
    double x = smaller(integral_inverse(zipf->theta, u), (double)(int64_t)zipf->n);
    int64_t k = (int64_t)(x + 0.5);
    if (k < 1) {
        k = 1;
    }

    double rank = (double)k;
    bool is_accepted = rank - x <= zipf->sure || is_within(zipf, u, rank);
    return is_accepted ? (uint64_t)k : 0;
}

/* ---- The polynomial shortcut ---- */

/* The high bits of a 53-bit draw select the segment. The low PLACE_BITS bits are the position in it. */
enum { PLACE_BITS = 53 - ZIPF_SEGMENT_BITS };
#define PLACES (UINT64_C(1) << PLACE_BITS)

/* An error bound for a segment's polynomial: twice the sum of three errors. (1) Interpolation through four points at
 * distance `third` is off by at most third^4 / 24 times the fourth derivative. Since x' = x^theta, that derivative
 * is theta (2 theta - 1) (3 theta - 2) x^(4 theta - 3), and largest at an end of the segment. (2) Rounding changes u by
 * less than 2^-50 of its terms, and x by x' times that. (3) The logarithm and the polynomial lose less than 1e-11 of
 * x. */
static double segment_error(const struct zipf *zipf, double far, double near) {
    double theta = zipf->theta;
    double third = zipf->range / ZIPF_SEGMENTS / 3;
    double power = 3 - 4 * theta;
    double constant = theta * (2 * theta - 1) * (3 * theta - 2);
    double steepest = fabs(constant) * (weight(power, far) + weight(power, near));
    double rounding = (1 + fabs(zipf->last) + fabs(zipf->range)) * 0x1p-50;
    return 2 * (steepest * third * third * third * third / 24 + rounding * weight(-theta, far) + 1e-11 * far);
}

/* Fits the polynomial of a segment, from high ranks to low ones. If x grows too steeply for a good fit, `certain` is
 * negative, and all draws in the segment use exact_rank. */
static struct zipf_segment make_segment(const struct zipf *zipf, int number) {
    struct zipf_segment segment = {.certain = -1};
    /* The exact x at both ends of the segment and at its thirds. The negated tests also reject NaN. */
    double x[4];
    for (int i = 0; i < 4; i++) {
        double u = point_of(zipf, (number + i / 3.0) / ZIPF_SEGMENTS);
        x[i] = integral_inverse(zipf->theta, u);
        if (!(x[i] > 0.25 && x[i] < 0x1p40)) {
            return segment;
        }
    }

    /* An approximate x within this distance of a rank surely rounds to that rank, and is surely accepted. */
    double certain = smaller(zipf->sure, 0.5) - segment_error(zipf, x[0], x[3]);
    if (!(certain > 0)) {
        return segment;
    }

    /* forward differences of the four points */
    double first = x[1] - x[0];
    double second = x[2] - x[1] - first;
    double third = x[3] - x[2] - (x[2] - x[1]) - second;

    double scale = 3.0 / (double)PLACES; /* converts a position to thirds of the segment */
    /* Newton's forward formula, ordered by the powers of the position. */
    segment.term[0] = x[0];
    segment.term[1] = (first - second / 2 + third / 3) * scale;
    segment.term[2] = (second - third) / 2 * scale * scale;
    segment.term[3] = third / 6 * scale * scale * scale;
    segment.certain = certain;
    return segment;
}

static void make_segments(struct zipf *zipf) {
    for (int i = 0; i < ZIPF_SEGMENTS; i++) {
        zipf->segments[i] = make_segment(zipf, i);
    }
}

/* Computes the rank with the polynomial. Returns false if the result might differ from exact_rank. */
static inline bool find_rank(const struct zipf *zipf, uint64_t whole, uint64_t *rank) {
    const struct zipf_segment *segment = &zipf->segments[whole >> PLACE_BITS];
    double place = (double)(int64_t)(whole % PLACES);
    double x = segment->term[0] + place * (segment->term[1] + place * (segment->term[2] + place * segment->term[3]));
    int64_t k = (int64_t)(x + 0.5);
    *rank = (uint64_t)k;
    return fabs((double)k - x) <= segment->certain;
}

/* Draws a rank counted from 0. Needs theta > 0. */
static inline uint64_t draw_skewed(const struct zipf *zipf, struct stream *stream) {
    for (;;) {
        uint64_t whole = stream_bits(stream) >> 11;
        uint64_t rank;
        if (__builtin_expect(find_rank(zipf, whole, &rank), 1)) {
            return rank - 1;
        }
        rank = exact_rank(zipf, whole);
        if (rank > 0) {
            return rank - 1;
        }
    }
}

uint64_t zipf_draw(const struct zipf *zipf, struct stream *stream) {
    if (zipf->theta > 0) {
        return draw_skewed(zipf, stream);
    }
    return stream_below(stream, zipf->n);
}

void zipf_init(struct zipf *zipf, uint64_t n, double theta) {
    CHECK(n > 0 && n <= UINT64_C(1) << 52);
    CHECK(theta >= 0 && theta <= ZIPF_THETA_MAX);

    double last = integral(theta, (double)n + 0.5);
    *zipf = (struct zipf){
        .n = n,
        .theta = theta,
        .last = last,
        .range = integral(theta, 1.5) - 1 - last,
        .sure = 2 - smaller(integral_inverse(theta, integral(theta, 2.5) - weight(theta, 2)), 3),
    };
    if (theta > 0) {
        make_segments(zipf);
    }
}

/* ---- Distinct ranks ---- */

enum { FEW = 16, SLOTS = 2 * ZIPF_DISTINCT_MAX, UNLUCKY_DRAWS_MAX = 1000 };

/* Whether UNLUCKY_DRAWS_MAX draws in a row were duplicates, which happens with extreme skew. The caller then takes
 * the most likely remaining rank, which further draws would nearly always find. */
static inline bool is_hopeless(int *unlucky, bool found) {
    *unlucky = found ? 0 : *unlucky + 1;
    return __builtin_expect(*unlucky == UNLUCKY_DRAWS_MAX, 0);
}

/* Draws a few distinct ranks. Needs theta > 0. */
static void draw_few(const struct zipf *zipf, struct stream *stream, uint64_t *ranks, size_t count) {
    struct stream local = *stream; /* a local copy can stay in CPU registers */
    struct few few = {0};
    int unlucky = 0;
    while (few.count < count) {
        bool found = few_add(&few, ranks, draw_skewed(zipf, &local));
        if (is_hopeless(&unlucky, found)) {
            uint64_t rank = 0;
            while (!few_add(&few, ranks, rank)) {
                rank++;
            }
            unlucky = 0;
        }
    }
    *stream = local;
}

/* The ranks drawn so far, in a list and in an open hash table. */
struct rank_set {
    uint64_t *ranks;
    size_t count;
    uint64_t slots[SLOTS]; /* each slot holds a rank + 1, or 0 if it is free */
};

/* Returns false if the rank is there already. */
static bool rank_add(struct rank_set *set, uint64_t rank) {
    size_t slot = random_mix(rank) % SLOTS;
    while (set->slots[slot] != 0) {
        if (set->slots[slot] == rank + 1) {
            return false;
        }
        slot = (slot + 1) % SLOTS;
    }
    set->slots[slot] = rank + 1;
    set->ranks[set->count++] = rank;
    return true;
}

static void draw_many(const struct zipf *zipf, struct stream *stream, uint64_t *ranks, size_t count) {
    struct rank_set set = {.ranks = ranks};
    int unlucky = 0;
    while (set.count < count) {
        bool found = rank_add(&set, zipf_draw(zipf, stream));
        if (is_hopeless(&unlucky, found)) {
            uint64_t rank = 0;
            while (!rank_add(&set, rank)) {
                rank++;
            }
            unlucky = 0;
        }
    }
}

void zipf_distinct(const struct zipf *zipf, struct stream *stream, uint64_t *ranks, size_t count) {
    CHECK(count <= ZIPF_DISTINCT_MAX && count <= zipf->n);
    if (count <= FEW && zipf->theta > 0) {
        draw_few(zipf, stream, ranks, count);
    } else {
        draw_many(zipf, stream, ranks, count);
    }
}
