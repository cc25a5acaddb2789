#include "sim/core/exec/measure/slices.h"

#include <math.h>
#include <sys/param.h>

#define SLICES_PER_LONG_BATCH 4
#define CHANCE_FACTOR         3 /* chance rarely makes an estimated variance this many times too high */

typedef double slice_total(const struct run_sample *sample);

static double ended_of(const struct run_sample *sample) { return (double)(sample->commits + sample->rollbacks); }
static double live_of(const struct run_sample *sample) { return sample->live_area_ns; }
static double blocked_of(const struct run_sample *sample) { return sample->blocked_area_ns; }

/* The variance of the window's total, estimated from batches of `size` slices. */
static double batch_variance(const struct run_samples *slices, slice_total *total_of, size_t size) {
    size_t batches = slices->count / size;
    if (batches < 2) {
        return 0;
    }

    double mean = total_of(&slices->items[batches * size - 1]) / (double)batches;
    double before = 0;
    double squares = 0;
    for (size_t batch = 1; batch <= batches; batch++) {
        double total = total_of(&slices->items[batch * size - 1]);
        double deviation = total - before - mean;
        squares += deviation * deviation;
        before = total;
    }
    return squares * (double)batches / (double)(batches - 1);
}

/* Short batches miss a slow change, and a few long batches can agree by chance. So the larger estimate counts. */
static double squared_error(const struct run_samples *slices, slice_total *total_of, double whole) {
    double of_short_batches = batch_variance(slices, total_of, 1);
    double of_long_batches = batch_variance(slices, total_of, SLICES_PER_LONG_BATCH);
    return whole > 0 ? MAX(of_short_batches, of_long_batches) / (whole * whole) : 0;
}

double slices_throughput_error(const struct run_samples *slices) {
    double ended = ended_of(&slices->items[slices->count - 1]);
    return sqrt(squared_error(slices, ended_of, ended)); /* lint: sqrt, IEEE 754 fixes its last bit */
}

double slices_fluctuation(const struct run_samples *slices) {
    const struct run_sample *all = &slices->items[slices->count - 1];
    if (all->live_area_ns <= 0) {
        return 0;
    }

    /* Many unhindered transactions can hide the queue for one row, so the blocked ones are judged separately. Their
     * number varies more, and counts half. One further transaction in the divisor keeps rare waits from counting. */
    double of_live = squared_error(slices, live_of, all->live_area_ns);
    double of_blocked = squared_error(slices, blocked_of, 2 * all->blocked_area_ns + (double)all->time_ns);

    /* If the transactions were independent, the variance of their total time would be the sum of their squares. */
    double of_independent = all->response_squares / (all->live_area_ns * all->live_area_ns);
    double excess = MAX(of_live, of_blocked) - CHANCE_FACTOR * of_independent;
    return sqrt(MAX(excess, 0)); /* lint: sqrt, IEEE 754 fixes its last bit */
}
