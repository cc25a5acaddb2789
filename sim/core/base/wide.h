/* wide.h - unsigned integers of 128 bits. All arithmetic is modulo 2^128.
 *
 * Compilers for 32-bit processors have no such type, so `wide_int` is a struct of two halves there. Use only these
 * functions on it, never operators or casts. CCSIM_NO_INT128 selects the struct on any processor. */
#ifndef CCSIM_CORE_BASE_WIDE_H
#define CCSIM_CORE_BASE_WIDE_H

#include <stdint.h>

#include "sim/core/base/inline.h"

#if defined(__SIZEOF_INT128__) && !defined(CCSIM_NO_INT128)

__extension__ typedef unsigned __int128 wide_int;

ALWAYS_INLINE wide_int wide_join(uint64_t high, uint64_t low) { return (wide_int)high << 64 | low; }
ALWAYS_INLINE wide_int wide_of(int64_t number) { return (wide_int)number; }
ALWAYS_INLINE uint64_t wide_high(wide_int a) { return (uint64_t)(a >> 64); }
ALWAYS_INLINE uint64_t wide_low(wide_int a) { return (uint64_t)a; }
ALWAYS_INLINE bool wide_equal(wide_int a, wide_int b) { return a == b; }
ALWAYS_INLINE bool wide_less(wide_int a, wide_int b) { return a < b; }
/* gcc compiles this form to conditional moves. In the event queue, a branch would often be mispredicted. */
ALWAYS_INLINE wide_int wide_min(wide_int a, wide_int b) { return a < b ? a : b; }
ALWAYS_INLINE wide_int wide_add(wide_int a, wide_int b) { return a + b; }
ALWAYS_INLINE wide_int wide_subtract(wide_int a, wide_int b) { return a - b; }
ALWAYS_INLINE wide_int wide_product(uint64_t a, uint64_t b) { return (wide_int)a * b; }
ALWAYS_INLINE wide_int wide_multiply(wide_int a, wide_int b) { return a * b; }
ALWAYS_INLINE wide_int wide_divide(wide_int a, uint32_t divisor) { return a / divisor; }
ALWAYS_INLINE double wide_to_double(wide_int a) { return (double)a; }

#else

typedef struct {
    uint64_t low, high;
} wide_int;

static inline wide_int wide_join(uint64_t high, uint64_t low) { return (wide_int){.low = low, .high = high}; }
static inline wide_int wide_of(int64_t number) { return wide_join(number < 0 ? UINT64_MAX : 0, (uint64_t)number); }
static inline uint64_t wide_high(wide_int a) { return a.high; }
static inline uint64_t wide_low(wide_int a) { return a.low; }
static inline bool wide_equal(wide_int a, wide_int b) { return a.high == b.high && a.low == b.low; }
static inline bool wide_less(wide_int a, wide_int b) { return a.high != b.high ? a.high < b.high : a.low < b.low; }
static inline wide_int wide_min(wide_int a, wide_int b) { return wide_less(a, b) ? a : b; }

static inline wide_int wide_add(wide_int a, wide_int b) {
    uint64_t low = a.low + b.low;
    uint64_t carry = low < a.low ? 1 : 0;
    return wide_join(a.high + b.high + carry, low);
}

static inline wide_int wide_subtract(wide_int a, wide_int b) {
    uint64_t borrow = a.low < b.low ? 1 : 0;
    return wide_join(a.high - b.high - borrow, a.low - b.low);
}

/* Long multiplication with digits of 32 bits. */
static inline wide_int wide_product(uint64_t a, uint64_t b) {
    uint64_t a_low = (uint32_t)a, a_high = a >> 32;
    uint64_t b_low = (uint32_t)b, b_high = b >> 32;
    uint64_t first = a_high * b_low + (a_low * b_low >> 32);
    uint64_t second = a_low * b_high + (uint32_t)first;
    return wide_join(a_high * b_high + (first >> 32) + (second >> 32), a * b);
}

static inline wide_int wide_multiply(wide_int a, wide_int b) {
    return wide_add(wide_product(a.low, b.low), wide_join(a.high * b.low + a.low * b.high, 0));
}

static inline wide_int wide_divide(wide_int a, uint32_t divisor) {
    uint64_t middle = (a.high % divisor) << 32 | a.low >> 32;
    uint64_t last = (middle % divisor) << 32 | (uint32_t)a.low;
    return wide_join(a.high / divisor, (middle / divisor) << 32 | last / divisor);
}

/* Rounds once, as the built-in conversion does. The lowest bit records whether any dropped bit was set. */
static inline double wide_to_double(wide_int a) {
    double scale = 1;
    while (a.high != 0) {
        a = wide_join(a.high >> 1, a.high << 63 | a.low >> 1 | (a.low & 1));
        scale *= 2;
    }
    return (double)a.low * scale;
}

#endif

ALWAYS_INLINE wide_int wide_signed_product(int64_t a, int64_t b) { return wide_multiply(wide_of(a), wide_of(b)); }
ALWAYS_INLINE void wide_increase(wide_int *sum, uint64_t amount) { *sum = wide_add(*sum, wide_join(0, amount)); }
ALWAYS_INLINE void wide_decrease(wide_int *sum, uint64_t amount) { *sum = wide_subtract(*sum, wide_join(0, amount)); }

#endif
