/* random.c - opening streams, the rarer draws, and logarithm and exponential without libm.
 *
 * Only +, -, *, / and sqrt are used on floating-point numbers: IEEE 754 fixes the last bit of each, and so of every
 * draw. */
#include "sim/core/base/random/random.h"

#include <float.h>
#include <math.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/few.h"
#include "sim/core/base/memory.h"

#if defined(__i386__) && FLT_EVAL_METHOD != 0
#error "x87 arithmetic changes the results. Compile with -msse2 -mfpmath=sse."
#endif

static const uint64_t GOLDEN = UINT64_C(0x9e3779b97f4a7c15);

/* Mixes after each word of the key, so that swapping two words changes the result. */
uint64_t stream_family(const struct stream_key *key) {
    uint64_t hash = random_mix(key->seed + GOLDEN);
    hash = random_mix((hash ^ key->replication) + GOLDEN);
    hash = random_mix((hash ^ (uint64_t)key->purpose) + GOLDEN);
    return random_mix((hash ^ key->owner) + GOLDEN);
}

void stream_open_one(struct stream *stream, uint64_t family, uint64_t number) {
    uint64_t hash = random_mix((family ^ number) + GOLDEN);
    /* xoshiro needs a state that is not all zero. At most one of these words is 0, because random_mix is a
     * bijection. */
    stream->state[0] = random_mix(hash + GOLDEN);
    stream->state[1] = random_mix(hash + 2 * GOLDEN);
    stream->state[2] = random_mix(hash + 3 * GOLDEN);
    stream->state[3] = random_mix(hash + 4 * GOLDEN);
}

void stream_open(struct stream *stream, const struct stream_key *key) {
    stream_open_one(stream, stream_family(key), key->number);
}

/* The slow path of the ziggurat, for a point that may lie above the curve. In layer 0 it draws from the tail, which
 * is a shifted exponential distribution. In other layers it tests the point against the curve. */
double random_exponential_edge(struct stream *stream, unsigned layer, uint64_t position) {
    static const double tail = 7.69711747013104972;
    if (layer == 0) {
        return tail + stream_exponential(stream);
    }

    double x = (double)position * random_layers[layer].width;
    double low = random_heights[layer], high = random_heights[layer + 1];
    if (low + stream_unit(stream) * (high - low) < exact_exp(-x)) {
        return x;
    }
    return stream_exponential(stream);
}

double stream_normal(struct stream *stream) {
    double x, square;
    do {
        x = 2 * stream_unit(stream) - 1;
        double y = 2 * stream_unit(stream) - 1;
        square = x * x + y * y;
    } while (square >= 1 || square <= 0);
    return x * sqrt(-2 * exact_log(square) / square); /* lint: sqrt, IEEE 754 fixes its last bit */
}

static void shuffle(struct stream *stream, uint64_t *numbers, uint64_t count) {
    for (uint64_t i = count; i > 1; i--) {
        uint64_t j = stream_below(stream, i);
        uint64_t other = numbers[j];
        numbers[j] = numbers[i - 1];
        numbers[i - 1] = other;
    }
}

/* Sorts uniformly drawn numbers below `bound` in linear expected time. Their leading bits choose one of at most `count`
 * buckets, and an insertion sort orders the few numbers within each bucket. */
static void sort_uniform(uint64_t *numbers, size_t count, uint64_t bound) {
    int shift = 0;
    while (((bound - 1) >> shift) >= count) {
        shift++;
    }

    /* A counting sort by bucket. One allocation holds both arrays. */
    uint64_t *by_bucket = mem_new(count, 2 * sizeof *by_bucket);
    uint64_t *ends = by_bucket + count; /* first the size of each bucket, then the index behind its free part */
    for (size_t i = 0; i < count; i++) {
        ends[numbers[i] >> shift]++;
    }
    for (size_t i = 1; i < count; i++) {
        ends[i] += ends[i - 1];
    }
    for (size_t i = 0; i < count; i++) {
        uint64_t bucket = numbers[i] >> shift;
        ends[bucket]--;
        by_bucket[ends[bucket]] = numbers[i];
    }

    /* The insertion sort copies the numbers back. */
    for (size_t i = 0; i < count; i++) {
        size_t at = i;
        for (; at > 0 && numbers[at - 1] > by_bucket[i]; at--) {
            numbers[at] = numbers[at - 1];
        }
        numbers[at] = by_bucket[i];
    }
    mem_free(by_bucket);
}

/* Sorts the numbers, removes duplicates and returns the new count. */
static uint64_t sort_unique(uint64_t *numbers, uint64_t count, uint64_t bound) {
    sort_uniform(numbers, (size_t)count, bound);
    uint64_t kept = 0;
    for (uint64_t i = 0; i < count; i++) {
        if (kept == 0 || numbers[i] != numbers[kept - 1]) {
            numbers[kept++] = numbers[i];
        }
    }
    return kept;
}

/* Uses a local copy of the stream, which the compiler can keep in registers. */
static void draw_few(struct stream *stream, uint64_t bound, uint64_t *out, uint64_t count) {
    struct stream local = *stream;
    struct few few = {0};
    while (few.count < count) {
        few_add(&few, out, stream_below(&local, bound));
    }
    *stream = local;
}

/* The slow path of stream_distinct, for more than 64 numbers or more than half of the range. */
static __attribute__((noinline)) void draw_many(struct stream *stream, uint64_t bound, uint64_t *out, uint64_t count) {
    uint64_t taken = 0;
    if (count > bound / 2) {
        for (uint64_t number = 0; taken < count; number++) {
            if (stream_below(stream, bound - number) < count - taken) {
                out[taken++] = number;
            }
        }
    }

    while (taken < count) {
        for (uint64_t i = taken; i < count; i++) {
            out[i] = stream_below(stream, bound);
        }
        taken = sort_unique(out, count, bound);
    }
    shuffle(stream, out, count);
}

/* Uses one of three methods. For more than half of all numbers, it uses selection
 * sampling (Knuth's algorithm S) and shuffles. For a few numbers, it redraws each duplicate. Otherwise it finds
 * duplicates by sorting, redraws them and shuffles. */
void stream_distinct(struct stream *stream, uint64_t bound, uint64_t *out, uint64_t count) {
    CHECK(count <= bound);
    if (stream_repeats(bound, count)) {
        draw_few(stream, bound, out, count);
    } else {
        draw_many(stream, bound, out, count);
    }
}

/* Each constant is split in two. The high part has few digits, so its product with an exponent is exact. */
static const double LN2_HIGH = 0x1.62e42fefa0000p-1, LN2_LOW = 0x1.cf79abc9e3b3ap-40;
static const double LN2_16TH_HIGH = 0x1.62e42fefa0000p-5, LN2_16TH_LOW = 0x1.cf79abc9e3b3ap-44;
static const double SIXTEEN_BY_LN2 = 0x1.71547652b82fep+4;

/* Splits x into 2^e m, with m in [sqrt(1/2), sqrt(2)). Then log m = 2 (s + s^3/3 + s^5/5 + ...), where s =
 * (m-1)/(m+1). Since |s| < .1716, eleven terms give an accuracy of 2^-57. Even and odd terms have separate sums,
 * which the CPU computes in parallel. */
double exact_log(double x) {
    CHECK(x > 0 && x <= DBL_MAX);
    int64_t exponent = 0;
    if (x < DBL_MIN) { /* the steps below need a normal number */
        x *= 0x1p54;
        exponent = -54;
    }

    uint64_t bits;
    memcpy(&bits, &x, sizeof bits);
    /* Subtracting the bit pattern of sqrt(1/2) leaves the exponent of x = 2^e m in the top 12 bits. */
    uint64_t above = bits - UINT64_C(0x3fe6a09e667f3bcd);
    int64_t power = (int64_t)above >> 52;
    bits -= (uint64_t)power << 52; /* divides x by 2^power, which leaves m */
    exponent += power;
    double m;
    memcpy(&m, &bits, sizeof m);

    double f = m - 1;
    double s = f / (2 + f);
    double z = s * s;
    double zz = z * z;
    double even = 1.0 / 5 + zz * (1.0 / 9 + zz * (1.0 / 13 + zz * (1.0 / 17 + zz * (1.0 / 21))));
    double odd = 1.0 / 3 + zz * (1.0 / 7 + zz * (1.0 / 11 + zz * (1.0 / 15 + zz * (1.0 / 19))));
    double tail = s * z * (odd + z * even);
    double e = (double)exponent;

    /* log x = e log 2 + log m. For precision, log 2 has two parts, and the small terms are added first. */
    return e * LN2_HIGH + (2 * s + (2 * tail + e * LN2_LOW));
}

/* Returns 2^power. The result must be in the range of normal doubles. */
static double power_of_two(int64_t power) {
    uint64_t bits = (uint64_t)(1023 + power) << 52;
    double result;
    memcpy(&result, &bits, sizeof result);
    return result;
}

/* Splits exp(x) into 2^k and a factor between about 1 and 2. Sets *k and returns the factor. With x = (16 k + j)
 * log(2)/16 + r, the factor is 2^(j/16) exp(r). Since |r| < .0217, seven terms of the series of exp(r) give an
 * accuracy of 2^-59. */
static inline double exp_split(double x, int64_t *k) {
    static const double sixteenths[16] = {
        0x1.0000000000000p+0, 0x1.0b5586cf9890fp+0, 0x1.172b83c7d517bp+0, 0x1.2387a6e756238p+0,
        0x1.306fe0a31b715p+0, 0x1.3dea64c123422p+0, 0x1.4bfdad5362a27p+0, 0x1.5ab07dd485429p+0,
        0x1.6a09e667f3bcdp+0, 0x1.7a11473eb0187p+0, 0x1.8ace5422aa0dbp+0, 0x1.9c49182a3f090p+0,
        0x1.ae89f995ad3adp+0, 0x1.c199bdd85529cp+0, 0x1.d5818dcfba487p+0, 0x1.ea4afa2a490dap+0,
    };

    int64_t n = (int64_t)(x * SIXTEEN_BY_LN2 + (x < 0 ? -0.5 : 0.5)); /* 16 k + j, rounded to the nearest */
    double r = (x - (double)n * LN2_16TH_HIGH) - (double)n * LN2_16TH_LOW;
    double rr = r * r;

    /* exp(r) - 1. Each variable holds two terms of the series, and is named after the higher power. */
    double third = 0.5 + r * (1.0 / 6);
    double fifth = 1.0 / 24 + r * (1.0 / 120);
    double seventh = 1.0 / 720 + r * (1.0 / 5040);
    double series = r + rr * (third + rr * (fifth + rr * seventh));

    int64_t j = n & 15;
    double base = sixteenths[j];
    *k = n >> 4;
    return base + base * series;
}

/* exact_exp near overflow or underflow. 2^k may not fit into a double, so it is applied as two factors. */
static double exp_edge(double x) {
    CHECK(!isnan(x));
    if (x > 709.782712893384) {
        return HUGE_VAL;
    }
    if (x < -745.1332191019412) {
        return 0;
    }

    int64_t k;
    double result = exp_split(x, &k);
    return result * power_of_two(k / 2) * power_of_two(k - k / 2);
}

double exact_exp(double x) {
    if (!(x > -708 && x < 709)) {
        return exp_edge(x);
    }
    int64_t k;
    double result = exp_split(x, &k);
    return result * power_of_two(k);
}
