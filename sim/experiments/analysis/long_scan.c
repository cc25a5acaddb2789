#include "sim/experiments/analysis/long_scan.h"

#include <math.h>
#include <stdio.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/experiments/sweep/sweep_stand_in.h"
#include "sim/system/jsonout.h"

#define ROWS_MIN       100  /* convention: fewer rows fill about one page, so an index would not help */
#define TRIAL_ROWS_MAX 1e5  /* bounds the time of the trial */
#define ROUNDS_MAX     32   /* a branch of every tenth transaction then runs in 97% of the trials */
#define SLEEPS_NS      60e9 /* the trial has this much time for the sleeps of the scripts */
#define SCAN_ROWS_MAX  1e7  /* and time for this many rows */

enum { NAME_BYTES_MAX = 50 };

/* Only rows take time in this trial. */
static struct run_result count_rows(struct run_spec spec, size_t rounds) {
    spec.cost = (struct cost_settings){.cpu_access = spec.cost.cpu_access, .cpu_scan = spec.cost.cpu_scan};
    spec.system.think_time = distribution_constant(0);
    spec.system.start_within_ns = 0;
    spec.system.stall_ns = 0;
    spec.system.burst = false;
    double row_ns = (double)(spec.cost.cpu_access.mean_ns + spec.cost.cpu_scan.mean_ns);
    spec.duration_ns = (int64_t)fmin(SLEEPS_NS + SCAN_ROWS_MAX * row_ns, 1e17);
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

static struct long_scan scan_of(const struct blame_entry *entry, double rounds) {
    struct long_scan scan = {.ms = entry->wait_ns / rounds / 1e6};
    SCOPED_TEXT(words);
    encoding_add_short(entry->words[BLAME_PLACE], NAME_BYTES_MAX, &words);
    text_add(&words, " scans about ");
    label_add_number(statistics_round(entry->count / rounds, 2), &words);
    text_add(&words, " rows of ");
    encoding_add_short(entry->words[BLAME_CAUSE], NAME_BYTES_MAX, &words);
    snprintf(scan.words, sizeof scan.words, "%s", words.bytes);
    return scan;
}

struct long_scan long_scan_find(const struct run_spec *spec) {
    struct long_scan costliest = {0};
    bool rows_take_time = spec->cost.cpu_access.takes_time || spec->cost.cpu_scan.takes_time;
    if (!rows_take_time || spec->workload->files.make_trial == NULL || preload_has_stand_in(spec)) {
        return costliest;
    }

    struct run_result trial = run_trial(spec);
    double types = (double)spec->workload->types.count(spec->workload_options);
    double rounds = fmax((double)(trial.commits + trial.rollbacks) / types, 1);
    for (const struct blame_entry *entry = blames_next_of(&trial.blames, NULL, BLAME_STATEMENT); entry != NULL;
         entry = blames_next_of(&trial.blames, entry, BLAME_STATEMENT)) {
        if (entry->count < ROWS_MIN * rounds || entry->words[BLAME_CAUSE] == NULL) {
            continue;
        }

        struct long_scan scan = scan_of(entry, rounds);
        if (scan.ms > costliest.ms) {
            costliest = scan;
        }
    }
    run_result_free(&trial);
    return costliest;
}

struct long_scan long_scan_of_model(const struct experiment *experiment, const char *model,
                                    const struct run_spec *spec) {
    json_t *scans = sweep_stand_in_trials(experiment, SWEEP_TRIALS_SCANS);
    struct long_scan scan = {0};
    const char *words = "";
    if (json_unpack(json_object_get(scans, model), "[sF]", &words, &scan.ms) == 0) {
        snprintf(scan.words, sizeof scan.words, "%s", words);
        return scan;
    }

    scan = long_scan_find(spec);
    if (scans != NULL) {
        json_object_set_new(scans, model, json_pack("[of]", jsonout_string(scan.words), scan.ms));
    }
    return scan;
}
