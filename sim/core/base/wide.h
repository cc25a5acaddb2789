/* wide.h - unsigned integers of 128 bits. All arithmetic is modulo 2^128. */
#ifndef CCSIM_CORE_BASE_WIDE_H
#define CCSIM_CORE_BASE_WIDE_H

#include <stdint.h>

#include "sim/core/base/inline.h"

/* GCC has _BitInt only on some processors, and no compiler has __int128 on i386. */
#ifdef __BITINT_MAXWIDTH__
typedef unsigned _BitInt(128) wide_int;
#else
__extension__ typedef unsigned __int128 wide_int;
#endif

ALWAYS_INLINE wide_int wide_join(uint64_t high, uint64_t low) { return (wide_int)high << 64 | low; }
ALWAYS_INLINE uint64_t wide_high(wide_int a) { return (uint64_t)(a >> 64); }

/* Use this instead of a cast, for which clang calls a library function that i386 lacks. It also rounds only once,
 * because the lowest bit records whether any dropped bit was set. */
static inline double wide_to_double(wide_int a) {
    double scale = 1;
    for (; wide_high(a) != 0; scale *= 2) {
        a = a >> 1 | (a & 1);
    }
    return (double)(uint64_t)a * scale;
}

#endif
