#include "sim/storm/storm_twin.h"

#include <inttypes.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/cc/distributed.h"
#include "sim/core/exec/spec/geography.h"
#include "workloads/program.h"

static void run_at(struct run_spec spec, int sites, struct run_result *result) {
    spec.sites = (struct sites_settings){0};
    options_default(&sites_options, &spec.sites);
    if (sites > 1) {
        storm_set_valid(&sites_options, "count=2 place=s1 clients=s1 inside=0", &spec.sites);
    }

    spec.certify = false;
    run_simulate(&spec, result);
}

/* Checks that the CPUs work only for running transactions. Two uses of a CPU are left out: a wake-up counts as lock
 * wait, and the client's ROLLBACK counts as restart delay. */
static void check_work(struct run_spec spec, struct text *wrong) {
    struct run_result twin;
    spec.cost.cpu_wake = distribution_constant(0);
    spec.cost.begin_trip = false;
    run_at(spec, 2, &twin);

    double running_ns = twin.time_ns[TIME_USEFUL] + twin.time_ns[TIME_ABORTED] + twin.time_ns[TIME_VALIDATION];
    if (twin.cpu_busy_ns > running_ns) {
        text_add(wrong, "with an unused second site, uses %.0f ns of CPU while its transactions run for %.0f ns\n",
                 twin.cpu_busy_ns, running_ns);
    }
    run_result_free(&twin);
}

/* ---- What both runs leave out ---- */

static void make_constant(const struct option_table *table, void *values) {
    for (size_t i = 0; i < table->count; i++) {
        if (table->options[i].type == OPTION_DISTRIBUTION) {
            struct distribution *value = (struct distribution *)(void *)((char *)values + table->options[i].offset);
            *value = distribution_constant(value->mean_ns);
        }
    }
}

/* The pauses of a mix are in its steps, not in its options. */
static void next_of_mix(void *state, const void *arguments, void *registers, const struct reply *reply,
                        struct step *step) {
    static const struct distribution pause = {.kind = DISTRIBUTION_CONSTANT, .takes_time = true, .mean_ns = 700000};
    workload_find("mix")->next(state, arguments, registers, reply, step);
    if (step->kind == STEP_THINK) {
        step_think(step, &pause);
    }
}

/* Makes the costs constant. A transaction's branch at a site has its own random numbers, so random costs would differ
 * between the two runs. */
static void remove_draws(struct run_spec *spec, struct workload_ops *workload, void *workload_options) {
    make_constant(workload->options, workload_options);
    make_constant(&cost_options, &spec->cost);
    spec->system.io_miss = 1;
    spec->system.disk_queues = DISK_QUEUES_SHARED;
    if (strcmp(workload->name, "mix") == 0) {
        workload->next = next_of_mix;
    }
}

/* Lets each transaction, restart and wake-up take a little time, because simultaneous events have another order with
 * several sites. Victims learn of their aborts in another order, and a client that rolls back continues before its
 * branch has released its locks.
 *
 * A wake-up takes much longer than the shortest random pauses. Otherwise both would often end in the same nanosecond. */
static void separate_instants(struct run_spec *spec) {
    spec->cost.round_trip = distribution_constant(spec->cost.round_trip.mean_ns + 1);
    spec->cost.wake = distribution_constant(spec->cost.wake.mean_ns + 20013);
    spec->cost.begin_trip = true;
    spec->system.think_time = distribution_exponential(spec->system.think_time.mean_ns + 1000);
    spec->restart.delay =
        (struct option_call){.choice = RESTART_DISTRIBUTION,
                             .distribution = distribution_exponential(spec->restart.delay.distribution.mean_ns + 1000)};

    /* Drawn costs are whole microseconds, so such a timeout could end together with a CPU service. */
    if (spec->system.client_timeout_ns > 0) {
        spec->system.client_timeout_ns += 500;
    }
}

/* Without parallel commits, CockroachDB flushes its log twice. TiDB's oracle limits the rate of timestamps. One site has
 * neither rule. A random victim depends on the slot of a transaction, which a branch does not share. */
static void align_options(const struct option_table *table, void *values) {
    storm_set_valid(table, "parallel_commits=yes timestamps_per_tick=1000000000", values);

    bool has_victim = table != NULL && option_find(table, "victim") != NULL;
    if (has_victim && option_is(table, values, "victim", "random")) {
        storm_set_valid(table, "victim=youngest", values);
    }
}

/* ---- The comparison ---- */

static void describe(const struct run_spec *spec, int sites, struct text *out) {
    struct run_result result;
    run_at(*spec, sites, &result);

    text_add(out, "%" PRIu64 " commits, %" PRIu64 " rollbacks, ", result.commits, result.rollbacks);
    for (int i = 0; i < REASON_COUNT; i++) {
        if (result.aborts_by_reason[i] > 0) {
            text_add(out, "%" PRIu64 " aborts (%s), ", result.aborts_by_reason[i], reason_texts[i].name);
        }
    }
    text_add(out, "%" PRIu64 " waits, %.0f ns of CPU and %.0f ns in the system", result.waits, result.cpu_busy_ns,
             result.live_area_ns);
    run_result_free(&result);
}

static void compare(const struct run_spec *spec, const char *manner, struct text *wrong) {
    SCOPED_TEXT(one);
    SCOPED_TEXT(two);
    describe(spec, 1, &one);
    describe(spec, 2, &two);
    if (strcmp(text_string(&one), text_string(&two)) != 0) {
        text_add(wrong, "with constant costs and %s, has %s, but with an unused second site %s\n", manner,
                 text_string(&one), text_string(&two));
    }
}

/* Compares the two runs with one transaction at a time. Commits keep their costs here. Stale reads are switched off,
 * because they would notice TiDB's earlier commit timestamps. */
static void compare_serial(struct run_spec spec, struct text *wrong) {
    struct workload_ops workload = *spec.workload;
    workload.requests.staleness = NULL;
    workload.requests.staleness_max = NULL;
    spec.workload = &workload;
    spec.system.mpl = 1;
    compare(&spec, "one transaction at a time", wrong);
}

/* With several sites, other transactions can meet the stages of a distributed database's commit, so these take no time
 * here. A prepared branch of Spanner can still be wounded. TiDB fixes its commit timestamp before the log flush, and with
 * one site after it.
 *
 * CockroachDB is left out, because its messages carry a hybrid clock. They move timestamps by a logical tick, which decides
 * the order of two transactions in about one world of a hundred. */
static void compare_concurrent(struct run_spec spec, struct text *wrong) {
    const struct distributed *distributed = spec.algorithm->distributed;
    if (distributed != NULL) {
        spec.cost.log_force = distribution_constant(0);
        spec.cost.cpu_lock = distribution_constant(0);
        spec.cost.cpu_validate = distribution_constant(0);
    }

    bool messages_carry_clock = distributed != NULL && distributed->tell != NULL;
    if (!messages_carry_clock) {
        compare(&spec, "concurrent transactions", wrong);
    }
}

static void check_equal(struct run_spec spec, struct text *wrong) {
    struct workload_ops workload = *spec.workload;
    void *workload_options = options_new(workload.options, spec.workload_options);
    void *algorithm_options = options_new(spec.algorithm->options, spec.algorithm_options);
    spec.workload = &workload;
    spec.workload_options = workload_options;
    spec.algorithm_options = algorithm_options;

    remove_draws(&spec, &workload, workload_options);
    separate_instants(&spec);
    align_options(spec.algorithm->options, algorithm_options);

    compare_serial(spec, wrong);
    compare_concurrent(spec, wrong);

    mem_free(workload_options);
    mem_free(algorithm_options);
}

void storm_twin_check(const struct storm_world *world, struct text *wrong) {
    struct run_spec spec = world->spec;
    if (world->point != NULL || geography_count(&spec) == 1) {
        return;
    }

    /* Worlds draw no costs for whole statements, so these borrow the draws of other costs. */
    spec.cost.cpu_statement = spec.cost.cpu_write;
    spec.cost.statement = spec.cost.wake;
    check_work(spec, wrong);
    check_equal(spec, wrong);
}
