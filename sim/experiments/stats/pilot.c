/* pilot.c - pilot runs. A journal stores their result as `WARMUP LENGTH settled|unsettled`, with times in
 * nanoseconds. */
#include "sim/experiments/stats/pilot.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/stats/statistics.h"

/* Sums over the pilot's runs for each time interval. `intervals` is the number of intervals in the shortest run. */
struct sums {
    double commits[PILOT_INTERVALS], live[PILOT_INTERVALS];
    size_t intervals;
};

static void add_run(struct sums *sums, const struct run_samples *samples) {
    struct run_sample before = {0};
    sums->intervals = MIN(sums->intervals, samples->count);
    for (size_t i = 0; i < sums->intervals; i++) {
        const struct run_sample *sample = &samples->items[i];
        sums->commits[i] += (double)(sample->commits - before.commits);
        sums->live[i] += sample->live_area_ns - before.live_area_ns;
        before = *sample;
    }
}

static size_t intervals_to_cut(const struct sums *sums) {
    size_t commits_cut = statistics_mser(sums->commits, sums->intervals, PILOT_BATCH);
    size_t live_cut = statistics_mser(sums->live, sums->intervals, PILOT_BATCH);
    return MAX(commits_cut, live_cut);
}

/* Simulates the PILOT_RUNS runs and adds up their samples. Returns false if the simulator stops a run. */
static bool simulate_pilot(const struct run_spec *spec, int64_t length_ns, int64_t interval_ns, struct sums *sums) {
    struct run_spec run = *spec;
    run.warmup_ns = 0;
    run.duration_ns = length_ns;
    run.series_ns = interval_ns;
    run.batches = 0;
    run.certify = false;
    run.history = NULL;
    run.asks_hotspots = false;

    *sums = (struct sums){.intervals = PILOT_INTERVALS};
    for (int i = 0; i < PILOT_RUNS; i++) {
        struct run_result result;
        run.replication = i == 0 ? 0 : UINT64_MAX - (uint64_t)i; /* numbers that no experiment uses */
        preload_simulate(&run, &result);
        add_run(sums, &result.samples);

        bool was_stopped = result.status != RUN_OK;
        run_result_free(&result);
        if (was_stopped) {
            return false;
        }
    }
    return true;
}

void pilot_run(const struct run_spec *spec, struct pilot *pilot) {
    int64_t interval_ns = MAX(spec->duration_ns / PILOT_INTERVALS, 1);
    struct sums *sums = mem_new(1, sizeof *sums);
    *pilot = (struct pilot){0};

    for (int tries = 0; tries < PILOT_LENGTHS; tries++) {
        pilot->length_ns = interval_ns * PILOT_INTERVALS;
        if (!simulate_pilot(spec, pilot->length_ns, interval_ns, sums)) {
            pilot->warmup_ns = 0; /* the real runs will report the failure */
            break;
        }

        size_t warmup_intervals = intervals_to_cut(sums);
        bool settles_in_first_half = warmup_intervals <= sums->intervals / 2;
        if (settles_in_first_half) {
            pilot->settled = true;
            pilot->warmup_ns = (int64_t)warmup_intervals * interval_ns;
            break;
        }

        pilot->warmup_ns = pilot->length_ns / 2; /* applies if this was the last try */
        interval_ns *= 2;
    }

    mem_free(sums);
}

int64_t pilot_warmup_ns(const struct run_spec *spec) {
    struct pilot pilot = {.warmup_ns = spec->warmup_ns};
    if (spec->warmup_ns == OPTION_AUTO) {
        pilot_run(spec, &pilot);
    }
    return pilot.warmup_ns;
}

void pilot_add(const struct pilot *pilot, struct text *out) {
    text_add(out, "%" PRId64 " %" PRId64 " %s", pilot->warmup_ns, pilot->length_ns,
             pilot->settled ? "settled" : "unsettled");
}

bool pilot_read(const char *bytes, size_t length, struct pilot *pilot) {
    SCOPED_TEXT(copy);
    char word[16];
    text_add_bytes(&copy, bytes, length);
    *pilot = (struct pilot){0};
    if (sscanf(text_string(&copy), "%" SCNd64 " %" SCNd64 " %15s", &pilot->warmup_ns, &pilot->length_ns, word) != 3) {
        return false;
    }

    pilot->settled = strcmp(word, "settled") == 0;
    bool is_known_word = pilot->settled || strcmp(word, "unsettled") == 0;
    return is_known_word && pilot->warmup_ns >= 0 && pilot->warmup_ns <= pilot->length_ns;
}
