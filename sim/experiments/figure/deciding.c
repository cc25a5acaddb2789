#include "sim/experiments/figure/deciding.h"

#include <string.h>

#include "sim/experiments/config/label.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/results/reload.h"
#include "workloads/workload.h"

/* Adds nothing for 0. */
static void add_count(int64_t count, const char *noun, struct text *out) {
    if (count == OPTION_UNLIMITED) {
        text_add(out, "unlimited %ss", noun);
    } else if (count > 0) {
        label_add_number((double)count, out);
        text_add(out, " %s%s", noun, count == 1 ? "" : "s");
    }
}

static void add_mean(const char *before, const struct distribution *time, struct text *out) {
    text_add(out, "%s", before);
    label_add_number(time->mean / 1e6, out);
    text_add(out, " ms");
}

static int64_t workload_count(const struct run_spec *spec, const char *name) {
    const struct option_table *table = spec->workload->options;
    const struct option *option = table != NULL ? option_find(table, name) : NULL;
    int64_t count = 0;
    if (option != NULL && option->type == OPTION_COUNT) {
        memcpy(&count, (const char *)spec->workload_options + option->offset, sizeof count);
    }
    return count;
}

static void add_hot_rows(const struct run_spec *spec, struct text *out) {
    add_count(workload_count(spec, "hot_rows"), "hot row", out);
}

static void add_rows(const struct run_spec *spec, struct text *out) {
    add_count(workload_count(spec, "rows"), "row", out);
}

static void add_clients(const struct run_spec *spec, struct text *out) {
    add_count(spec->system.terminals, "client", out);
}

static void add_cpus(const struct run_spec *spec, struct text *out) { add_count(spec->system.cpus, "CPU", out); }

static void add_lock_cost(const struct run_spec *spec, struct text *out) {
    if (distribution_is_zero(&spec->cost.cpu_lock)) {
        text_add(out, "free locks");
    } else {
        add_mean("a lock costs ", &spec->cost.cpu_lock, out);
    }
}

static void add_retry(const struct run_spec *spec, struct text *out) {
    const struct option_call *delay = &spec->restart.delay;
    if (spec->restart.max_attempts == 1) {
        text_add(out, "no retries");
    } else if (delay->choice != RESTART_DISTRIBUTION) {
        text_add(out, "retries with backoff");
    } else if (distribution_is_zero(&delay->distribution)) {
        text_add(out, "retries at once");
    } else {
        add_mean("retries after ", &delay->distribution, out);
    }
}

static const struct deciding_setting {
    void (*add)(const struct run_spec *spec, struct text *out);
    const char *key; /* NULL if the words omit details, so a change must still be listed */
    bool reaches_server;
} settings[] = {
    {add_hot_rows, "workload.hot_rows", false}, {add_rows, "workload.rows", false},
    {add_clients, "system.terminals", true},    {add_cpus, "system.cpus", false},
    {add_lock_cost, "cost.cpu_lock", false},    {add_retry, NULL, true},
};
enum { SETTINGS = sizeof settings / sizeof settings[0] };

/* Sets `words` to the setting's words, or leaves them empty if the rows differ. */
static void find_common_words(const struct experiment *experiment, const struct cells *summary,
                              const struct deciding_setting *setting, struct text *words) {
    size_t next_point = 0;
    for (size_t row = 1; row < summary->rows; row++) {
        SCOPED_TEXT(own);
        struct point point;
        if (reload_find_point(summary, row, experiment, &next_point, &point)) {
            setting->add(&point.spec, &own);
            point_free(&point);
        }

        if (row == 1) {
            text_add(words, "%s", text_string(&own));
        } else if (strcmp(text_string(&own), text_string(words)) != 0) {
            text_clear(words);
            return;
        }
    }
}

unsigned deciding_add(const struct experiment *experiment, const struct cells *summary, bool is_measured,
                      struct text *out) {
    unsigned named = 0;
    for (size_t i = 0; i < SETTINGS; i++) {
        SCOPED_TEXT(words);
        if (settings[i].reaches_server || !is_measured) {
            find_common_words(experiment, summary, &settings[i], &words);
        }
        if (words.length > 0) {
            text_add(out, "%s%s", named != 0 ? ", " : "", words.bytes);
            named |= 1u << i;
        }
    }
    return named;
}

bool deciding_replaces(const char *set, unsigned named) {
    for (size_t i = 0; i < SETTINGS; i++) {
        if (short_key_describes(set, settings[i].key)) {
            return (named & 1u << i) != 0;
        }
    }
    return short_key_describes(set, "experiment.duration") || short_key_describes(set, "experiment.warmup") ||
           short_key_describes(set, "experiment.replications");
}
