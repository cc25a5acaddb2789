#include "sim/experiments/results/long_scan.h"

#include <math.h>
#include <stdio.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/results/own_file.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/sweep/sweep_sql.h"

#define ROWS_MIN       100 /* with the default costs, a shorter scan takes less than half a round trip */
#define TRIAL_ROWS_MAX 1e5
#define ROUNDS_MAX     32
#define TRIAL_NS       60000000000 /* leaves time for the sleeps of the scripts */

enum { NAME_BYTES_MAX = 50 };

/* Only rows take time in this trial, 1 ns each. So the times that it charges to statements are numbers of rows. */
static struct run_result count_rows(struct run_spec spec, size_t rounds) {
    spec.cost = (struct cost_settings){.cpu_access = distribution_constant(1)};
    spec.system.think_time = distribution_constant(0);
    spec.system.start_within_ns = 0;
    spec.system.stall_ns = 0;
    spec.system.burst = false;
    spec.duration_ns = TRIAL_NS;
    spec.certify = false;
    spec.asks_hotspots = true;
    return sweep_sql_try(&spec, rounds, /* miss */ NULL, /* context */ NULL);
}

/* Several rounds take more of the scripts' branches. Long scans allow only few. */
static struct run_result run_trial(const struct run_spec *spec) {
    struct run_result first = count_rows(*spec, /* rounds */ 1);
    double rows = 1;
    for (const struct blame_entry *entry = blames_next_of(&first.blames, NULL, BLAME_STATEMENT); entry != NULL;
         entry = blames_next_of(&first.blames, entry, BLAME_STATEMENT)) {
        rows += entry->count;
    }

    size_t rounds = (size_t)fmin(TRIAL_ROWS_MAX / rows, ROUNDS_MAX);
    if (rounds <= 1) {
        return first;
    }
    run_result_free(&first);
    return count_rows(*spec, rounds);
}

static struct long_scan scan_of(const struct blame_entry *entry, double rounds, const struct run_spec *spec) {
    struct long_scan scan = {.rows = entry->count / rounds,
                             .ms = entry->wait_ns / rounds * (double)spec->cost.cpu_access.mean_ns / 1e6};
    SCOPED_TEXT(words);
    encoding_add_short(entry->words[BLAME_PLACE], NAME_BYTES_MAX, &words);
    text_add(&words, " scans about ");
    label_add_number(statistics_round(scan.rows, 2), &words);
    text_add(&words, " rows of ");
    encoding_add_short(entry->words[BLAME_CAUSE], NAME_BYTES_MAX, &words);
    snprintf(scan.words, sizeof scan.words, "%s", words.bytes);
    return scan;
}

struct long_scans long_scans_find(const struct run_spec *spec) {
    struct long_scans scans = {0};
    if (spec->workload->files.make_trial == NULL || own_file_is_stand_in(spec->algorithm)) {
        return scans;
    }

    struct run_result trial = run_trial(spec);
    double types = (double)spec->workload->types.count(spec->workload_options);
    double rounds = fmax((double)(trial.commits + trial.rollbacks) / types, 1);
    for (const struct blame_entry *entry = blames_next_of(&trial.blames, NULL, BLAME_STATEMENT); entry != NULL;
         entry = blames_next_of(&trial.blames, entry, BLAME_STATEMENT)) {
        if (entry->count < ROWS_MIN * rounds || entry->words[BLAME_CAUSE] == NULL) {
            continue;
        }

        struct long_scan scan = scan_of(entry, rounds, spec);
        if (scan.rows > scans.longest.rows) {
            scans.longest = scan;
        }
        if (scan.ms > scans.costliest.ms) {
            scans.costliest = scan;
        }
    }
    run_result_free(&trial);
    return scans;
}
