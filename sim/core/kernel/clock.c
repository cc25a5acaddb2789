/* clock.c - see clock.h. */
#include "sim/core/kernel/clock.h"

#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"

#define SECOND_NS INT64_C(1000000000)

struct clocks {
    int64_t sync_ns;
    int64_t ahead_ns, behind_ns; /* the largest value of clock - now, and of now - clock */
    struct clock each[];
};

/* Whole seconds are multiplied separately, so that the product cannot overflow. */
static int64_t gain(const struct clock *clock, int64_t elapsed_ns) {
    return elapsed_ns / SECOND_NS * clock->drift_ppb + elapsed_ns % SECOND_NS * clock->drift_ppb / SECOND_NS;
}

struct clocks *clock_open(const struct clock *each, uint32_t sites, int64_t sync_ns) {
    CHECK(sites > 0 && sync_ns > 0);
    struct clocks *clocks = mem_new(1, sizeof *clocks + sites * sizeof *each);
    clocks->sync_ns = sync_ns;
    clocks->ahead_ns = clocks->behind_ns = INT64_MIN;
    for (uint32_t site = 0; site < sites; site++) {
        int64_t gain_ns = gain(&each[site], sync_ns);
        clocks->each[site] = each[site];
        clocks->ahead_ns = MAX(clocks->ahead_ns, MAX(gain_ns, 0) + each[site].offset_ns);
        clocks->behind_ns = MAX(clocks->behind_ns, MAX(-gain_ns, 0) - each[site].offset_ns);
    }
    return clocks;
}

void clock_close(struct clocks *clocks) { mem_free(clocks); }

int64_t clock_read(const struct clocks *clocks, uint32_t site, int64_t now_ns) {
    if (clocks == NULL) {
        return now_ns;
    }
    const struct clock *clock = &clocks->each[site];
    if (clock->drift_ppb == 0) {
        return now_ns + clock->offset_ns;
    }

    int64_t since_ns = now_ns % clocks->sync_ns;
    int64_t synced_ns = now_ns - since_ns;
    int64_t drifted_ns = now_ns + gain(clock, since_ns);

    /* A fast clock keeps the reading that it had just before the synchronization, until the time has caught up. */
    int64_t held_ns = synced_ns > 0 ? synced_ns + gain(clock, clocks->sync_ns) : 0;
    return MAX(drifted_ns, held_ns) + clock->offset_ns;
}

int64_t clock_error_max(const struct clocks *clocks) {
    return clocks != NULL ? MAX(clocks->ahead_ns, clocks->behind_ns) : 0;
}

int64_t clock_spread_max(const struct clocks *clocks) {
    return clocks != NULL ? clocks->ahead_ns + clocks->behind_ns : 0;
}

int64_t clock_since_sync(const struct clocks *clocks, int64_t now_ns) {
    return now_ns % (clocks != NULL ? clocks->sync_ns : 30 * SECOND_NS);
}
