#include "sim/experiments/sweep/sweep_cost.h"

#include <stdio.h>
#include <string.h>

#include "sim/experiments/sweep/sweep_sql.h"

#define DEFAULT_COSTS                                                                                            \
    "8 CPUs, 0.2 ms for a round trip, 1 ms for a log flush, and CPU times of 30 us for a statement, 1 us for a " \
    "row and 10 us for a write"
#define CONTENTION_COSTS                                                                                               \
    "Each waiter adds 5 us to a write in PostgreSQL and 1 us in InnoDB. In both, resuming after a wait takes 100 us. " \
    "A deadlock takes 100 us in MySQL"

static const struct assumed_setting {
    const char *section, *key, *value;
} assumed_settings[] = {
    {"system", "cpus", "8"},       {"cost", "round_trip", "0.2ms"},
    {"cost", "log_force", "1ms"},  {"cost", "cpu_statement", "exp(30us)"},
    {"cost", "cpu_access", "1us"}, {"cost", "cpu_write", "10us"},
};

const char *sweep_cost_words(void) { return DEFAULT_COSTS; }

const char *sweep_cost_of_engine(const struct cc_ops *algorithm, const struct option *cost) {
    static const struct {
        const char *family, *cost, *value;
    } assumed[] = {{"postgres", "cpu_waiter", "5us"},
                   {"innodb", "cpu_waiter", "1us"},
                   {"mysql", "cpu_waiter", "1us"},
                   {"mariadb", "cpu_waiter", "1us"},
                   {"postgres", "cpu_resume", "100us"},
                   {"innodb", "cpu_resume", "100us"},
                   {"mysql", "cpu_resume", "100us"},
                   {"mariadb", "cpu_resume", "100us"},
                   {"mysql", "deadlock", "lognormal(100us, 0.5)"}};

    for (size_t i = 0; i < sizeof assumed / sizeof *assumed; i++) {
        bool is_of_family = strncmp(algorithm->name, assumed[i].family, strlen(assumed[i].family)) == 0;
        if (is_of_family && cost == option_find(&cost_options, assumed[i].cost)) {
            return assumed[i].value;
        }
    }
    return NULL;
}

static bool is_cost(const struct experiment *experiment, const struct setting *setting) {
    bool may_have_full_key =
        setting->area == AREA_SWEEP || setting->area == AREA_ALGORITHM || setting->area == AREA_VARIANT;
    if (!may_have_full_key) {
        return setting->area == AREA_COST;
    }

    const struct option *option = sweep_option_of(experiment, setting);
    return option != NULL && option == option_find(&cost_options, option->name);
}

static const struct setting *first_cost(const struct experiment *experiment) {
    for (size_t i = 0; i < experiment->settings.count; i++) {
        if (is_cost(experiment, &experiment->settings.items[i])) {
            return &experiment->settings.items[i];
        }
    }
    return NULL;
}

/* Several workloads share one section [cost], so SQL cannot have its own costs among them. */
static bool runs_only_sql(const struct experiment *experiment) {
    return sweep_sql_is_used(experiment) && experiment->workload_names.count <= 1;
}

/* The description appears in the manifest and the report. */
static void describe_costs(struct experiment *experiment) {
    struct text description = {0};
    if (experiment->description[0] != '\0') {
        text_add(&description, "%s\n", experiment->description);
    }
    text_add(&description,
             SWEEP_COST_OPENING DEFAULT_COSTS ". " CONTENTION_COSTS ". A flag can replace each of them.\n");
    mem_free(experiment->description);
    experiment->description = description.bytes;
}

void sweep_cost_assume(struct experiment *experiment, const struct experiment_request *request) {
    bool is_for_sql = request->gives_costs_to_sql || runs_only_sql(experiment);
    if (!is_for_sql || first_cost(experiment) != NULL) {
        return;
    }

    experiment->assumes_costs = true;
    for (size_t i = 0; i < sizeof assumed_settings / sizeof *assumed_settings; i++) {
        const struct assumed_setting *assumed = &assumed_settings[i];
        if (sweep_find(experiment, assumed->section, assumed->key) == NULL) { /* a config may set the CPUs */
            struct setting *setting =
                sweep_put(experiment, assumed->section, assumed->key, assumed->value, sweep_default_place());
            setting->is_assumed = true;
        }
    }
    describe_costs(experiment);
}

/* ---- Notes ---- */

static bool is_given(const struct experiment *experiment, const struct option *cost) {
    for (size_t i = 0; i < experiment->candidates.count; i++) {
        if (sweep_origin_of(experiment, &experiment->candidates.items[i], AREA_COST, cost) != NULL) {
            return true;
        }
    }
    return false;
}

void sweep_cost_note_missing(struct experiment *experiment) {
    /* A reader expects a missing cost to be 0. But this one is then 1,000 times the assumed value. */
    const struct option *cpu_access = option_find(&cost_options, "cpu_access");
    const struct setting *own_cost = first_cost(experiment);
    if (runs_only_sql(experiment) && own_cost != NULL && !is_given(experiment, cpu_access)) {
        mistakes_add(&experiment->notes, own_cost->place,
                     "the config sets a cost, so the assumed costs of SQL do not apply. "
                     "Each row takes %s of CPU time unless you set cost.cpu_access",
                     cpu_access->fallback);
    }
}

void sweep_cost_print_note(const struct experiment *experiment) {
    if (experiment->assumes_costs && !experiment->is_on_server && !experiment->is_brief) {
        fflush(stdout);
        fputs("ccsim: note: the costs are defaults. `ccsim run --dry-run' shows them\n", stderr);
    }
}

/* ---- Stored runs ---- */

uint64_t sweep_cost_unassumed_key(const struct experiment *experiment, size_t point, uint64_t replication) {
    /* The copy owns only its two lists, and borrows all else. */
    struct experiment copy = *experiment;
    copy.assumes_costs = false;
    memset(&copy.settings, 0, sizeof copy.settings);
    memset(&copy.candidates, 0, sizeof copy.candidates);

    for (size_t i = 0; i < experiment->settings.count; i++) {
        if (!experiment->settings.items[i].is_assumed) {
            vector_push(&copy.settings, experiment->settings.items[i]);
        }
    }
    for (size_t i = 0; i < experiment->candidates.count; i++) {
        struct candidate candidate = experiment->candidates.items[i];
        sweep_fill_area(&copy, &candidate, AREA_SYSTEM);
        sweep_fill_area(&copy, &candidate, AREA_COST);
        vector_push(&copy.candidates, candidate);
    }

    uint64_t key = experiment_run_key(&copy, point, replication);
    vector_free(&copy.settings);
    vector_free(&copy.candidates);
    return key;
}
