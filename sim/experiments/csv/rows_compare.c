/* rows_compare.c - the rows of compare.csv. Within a replication, all algorithms get the same random numbers.
 * Pairing their runs therefore cancels the noise that they share. */
#include <math.h>
#include <stdlib.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

static const char *const compared[] = {"throughput_tps",  "abort_rate",      "wait_mean_ms",        "response_mean_ms",
                                       "response_p95_ms", "response_p99_ms", METRIC_WAIT_PER_COMMIT};
static const char *const endings[] = {"difference", "difference_ci95", "ratio", "ratio_ci95", "narrower"};
enum { COMPARED = sizeof compared / sizeof compared[0], ENDINGS = sizeof endings / sizeof endings[0] };

void rows_compare_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_point_header(axes, axis_count, row);
    text_add(row, ",compared_to,pairs");
    for (size_t m = 0; m < COMPARED; m++) {
        for (size_t e = 0; e < ENDINGS; e++) {
            text_add(row, ",%s_%s", compared[m], endings[e]);
        }
    }
    text_add(row, "\n");
}

/* The runs of two points. runs[i] and base[i] have the same replication. */
struct paired_runs {
    struct rows_run *runs, *base;
    size_t count;
    double *values, *base_values;
};

static uint64_t replication_of(const struct rows_run *run) {
    return strtoull(run->cells[ROWS_RUN_REPLICATION], NULL, 10);
}

/* Pairs the runs by replication. Both lists must be sorted by replication. */
static void pairs_make(struct paired_runs *pairs, const char *const *runs, size_t count, const char *const *base_runs,
                       size_t base_count) {
    *pairs =
        (struct paired_runs){.runs = mem_new(count, sizeof *pairs->runs), .base = mem_new(count, sizeof *pairs->base)};

    size_t next = 0, base_next = 0;
    while (next < count && base_next < base_count) {
        struct rows_run run = rows_run_read(runs[next]);
        struct rows_run base = rows_run_read(base_runs[base_next]);
        if (replication_of(&run) == replication_of(&base)) {
            pairs->runs[pairs->count] = run;
            pairs->base[pairs->count] = base;
            pairs->count++;
            next++;
            base_next++;
            continue;
        }

        /* The run with the lower replication has no partner. */
        if (replication_of(&run) < replication_of(&base)) {
            next++;
        } else {
            base_next++;
        }
        rows_run_free(&run);
        rows_run_free(&base);
    }

    pairs->values = mem_new(pairs->count, sizeof *pairs->values);
    pairs->base_values = mem_new(pairs->count, sizeof *pairs->base_values);
}

static void pairs_free(struct paired_runs *pairs) {
    for (size_t i = 0; i < pairs->count; i++) {
        rows_run_free(&pairs->runs[i]);
        rows_run_free(&pairs->base[i]);
    }
    mem_free(pairs->runs);
    mem_free(pairs->base);
    mem_free(pairs->values);
    mem_free(pairs->base_values);
}

static void metric_cells(const struct paired_runs *pairs, const char *metric, struct text *row) {
    size_t cell = ROWS_RUN_METRICS + metric_number(metric);
    size_t defined = 0;
    for (size_t i = 0; i < pairs->count; i++) {
        double value = rows_value(pairs->runs[i].cells[cell]);
        double base = rows_value(pairs->base[i].cells[cell]);
        if (!isnan(value) && !isnan(base)) {
            pairs->values[defined] = value;
            pairs->base_values[defined] = base;
            defined++;
        }
    }

    struct statistics_pair pair = statistics_compare(pairs->values, pairs->base_values, defined);
    const double cells[ENDINGS] = {pair.difference, pair.difference_ci95, pair.ratio, pair.ratio_ci95, pair.narrower};
    for (size_t e = 0; e < ENDINGS; e++) {
        rows_cell_number(row, cells[e]);
    }
}

bool rows_compare_row(const char *const *runs, size_t count, const char *base, const char *const *base_runs,
                      size_t base_count, struct text *row) {
    struct paired_runs pairs;
    pairs_make(&pairs, runs, count, base_runs, base_count);

    bool any = pairs.count > 0;
    if (any) {
        text_add(row, "%s", pairs.runs[0].bytes);
        rows_cell(row, base);
        text_add(row, ",%zu", pairs.count);
        for (size_t m = 0; m < COMPARED; m++) {
            metric_cells(&pairs, compared[m], row);
        }
        text_add(row, "\n");
    }

    pairs_free(&pairs);
    return any;
}
