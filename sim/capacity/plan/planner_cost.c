/* planner_cost.c - the costs on which an answer rests: lists them, raises them, and measures their effect.
 *
 * A cost is a time that a transaction spends: a key of [cost], the application's time inside a transaction, the
 * costs or the pauses in the steps of a mix or in SQL, or the network of [sites].
 * Think times between transactions and timeouts are not costs. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/capacity/plan/planner_private.h"
#include "sim/core/base/memory.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"
#include "sim/experiments/stats/symptom.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "workloads/mix/mix.h"

#define RAISE 1.1 /* the factor on one cost that measures its effect */

/* sites.round_trip and sites.links count as one cost. */
#define TRIPS "the mean round trip between sites"
/* The SQL is parsed only when a run starts, so the planner does not know the means of these costs. */
#define SQL_COSTS  "the `-- cost:` comments"
#define SQL_SLEEPS "the sleeps inside transactions"

/* One cost of a point, with its name. Several steps of a mix may have the same name. */
struct plan_cost {
    char name[PLAN_NAME_SIZE];
    struct distribution *time;
};
struct plan_costs {
    struct plan_cost *items;
    size_t count, capacity;
};

static void add_cost(struct plan_costs *costs, const char *prefix, const char *name, struct distribution *time) {
    struct plan_cost cost = {.time = time};
    snprintf(cost.name, sizeof cost.name, "%s%s", prefix, name);
    if (!distribution_is_zero(time)) {
        vector_push(costs, cost);
    }
}

static void add_option(struct plan_costs *costs, const char *prefix, const struct option *option, void *values) {
    if (option != NULL && option->type == OPTION_DISTRIBUTION) {
        add_cost(costs, prefix, option->name, (void *)((char *)values + option->offset));
    }
}

static void add_steps(struct plan_costs *costs, const struct mix *mix) {
    for (size_t t = 0; mix != NULL && t < mix->types.count; t++) {
        const struct mix_type *type = &mix->types.items[t];
        for (size_t i = 0; i < type->program.count; i++) {
            struct mix_instruction *step = &type->program.items[i];
            add_cost(costs, step->code == MIX_THINK ? "the pauses of " : "the statements of ", type->name,
                     &step->think);
        }
    }
}

static struct plan_costs costs_of(struct point *point) {
    static const char *const application[] = {"app_time", "work_time", "pause", "think"};
    const struct workload_ops *workload = point->spec.workload;
    struct plan_costs costs = {0};
    for (size_t i = 0; i < cost_options.count; i++) {
        add_option(&costs, "cost.", &cost_options.options[i], &point->spec.cost);
    }
    for (size_t i = 0; workload->options != NULL && i < sizeof application / sizeof application[0]; i++) {
        add_option(&costs, "workload.", option_find(workload->options, application[i]), point->workload_options);
    }
    if (workload == workload_find("mix")) {
        add_steps(&costs, ((struct mix_options *)point->workload_options)->mix);
    }
    if (geography_count(&point->spec) > 1) {
        add_cost(&costs, "sites.", "inside", &point->spec.sites.inside);
    }
    return costs;
}

static double factor_of(const struct plan *plan, const char *raised, const char *name) {
    return (raised != NULL && strcmp(raised, name) == 0 ? RAISE : 1) / (1 - plan->facts->price_error);
}

void plan_raise_costs(const struct plan *plan, const char *raised, struct point *point) {
    struct plan_costs costs = costs_of(point);
    for (size_t i = 0; i < costs.count; i++) {
        double factor = factor_of(plan, raised, costs.items[i].name);
        if (factor != 1) {
            *costs.items[i].time = distribution_scaled(costs.items[i].time, factor);
        }
    }
    point->spec.sites.trip_surcharge = factor_of(plan, raised, TRIPS) - 1;
    if (point->spec.workload->files.raise_costs != NULL) {
        point->spec.workload->files.raise_costs(point->workload_options, factor_of(plan, raised, SQL_COSTS) - 1,
                                                factor_of(plan, raised, SQL_SLEEPS) - 1);
    }
    vector_free(&costs);
}

static double read_answer(const void *answer, const char *column) { return answer_metric(answer, column); }

bool plan_is_unmeasured(const struct plan *plan, const struct answer *answer) {
    const struct experiment_facts *facts = plan->facts;
    if (!answer->found || (facts->measured_clients == 0 && facts->measured_cpus == 0)) {
        return false;
    }
    struct point point;
    bool outside = plan_point(plan, answer->point, answer->value, &point) &&
                   symptom_unmeasured(symptom_clients(read_answer, answer, &point.spec), point.spec.system.cpus,
                                      facts->measured_clients, facts->measured_cpus);
    point_free(&point);
    return outside;
}

bool plan_has_busy_innodb_locks(const struct plan *plan, const struct answer *answer) {
    struct point point;
    bool is_busy = plan_point(plan, answer->point, answer->value, &point) &&
                   symptom_busy_innodb_locks(read_answer, answer, &point.spec);
    point_free(&point);
    return is_busy;
}

/* --- the effect of each cost --- */

static void list_effects(struct plan *plan, struct point *point) {
    struct plan_costs costs = costs_of(point);
    for (size_t i = 0; i < costs.count; i++) {
        size_t k = 0;
        while (k < plan->effects.count && strcmp(plan->effects.items[k].name, costs.items[i].name) != 0) {
            k++;
        }
        if (k == plan->effects.count) {
            struct effect effect = {.met = true};
            memcpy(effect.name, costs.items[i].name, sizeof effect.name);
            vector_push(&plan->effects, effect);
        }
        plan->effects.items[k].cost_ms += (double)costs.items[i].time->mean_ns / 1e6;
    }
    struct effect trips = {.name = TRIPS, .met = true, .cost_ms = geography_mean_trip_ns(&point->spec) / 1e6};
    if (trips.cost_ms > 0) {
        vector_push(&plan->effects, trips);
    }
    if (sweep_sql_facts(&point->spec).has_costs) {
        vector_push(&plan->effects, ((struct effect){.name = SQL_COSTS, .met = true, .cost_ms = (double)NAN}));
    }
    if (sweep_sql_facts(&point->spec).has_sleeps) {
        vector_push(&plan->effects, ((struct effect){.name = SQL_SLEEPS, .met = true, .cost_ms = (double)NAN}));
    }
    vector_free(&costs);
}

static double change_of(const struct effect *effect, double base) {
    return effect->is_noise ? 0 : isnan(effect->value) ? (double)INFINITY : fabs(effect->value - base);
}

/* Sorts the largest change first. Equal changes keep their order. */
static void sort_effects(struct effect *effects, size_t count, double base) {
    for (size_t i = 1; i < count; i++) {
        struct effect moved = effects[i];
        for (size_t k = i; k > 0 && change_of(&effects[k - 1], base) < change_of(&moved, base); k--) {
            effects[k] = effects[k - 1];
            effects[k - 1] = moved;
        }
    }
}

/* Whether raising a cost changed the metric by no more than the noise. The paired t test uses relative changes,
 * because near overload the spread of a metric grows with its value. */
static bool is_noise(const struct plan *plan, const struct probe *raised) {
    size_t count = (size_t)plan->facts->replications, slot = plan->effect_metric;
    double *changes = mem_new(count, sizeof *changes);
    for (size_t i = 0; i < count; i++) {
        double after = raised[i].outcome.metrics[slot];
        double before = plan_find(plan, raised->point, i + 1, raised->value)->outcome.metrics[slot];
        changes[i] = after == before ? 0 : (after - before) / (fabs(after) + fabs(before));
    }
    bool is_within = fabs(statistics_mean(changes, count)) <= statistics_half_width95(changes, count);
    mem_free(changes);
    return is_within;
}

enum exit_code plan_measure_effects(struct plan *plan, const struct answer *answer) {
    struct point point;
    if (plan_point(plan, answer->point, answer->value, &point)) {
        list_effects(plan, &point);
    }
    point_free(&point);
    const struct objective *binding = &plan->request->objectives[answer->binding];
    plan->effect_metric = plan->goal == GOAL_BEST ? metric_number("throughput_tps") : binding->slot;
    plan->effect_name = plan->goal == GOAL_BEST ? "throughput_tps" : binding->name;
    size_t first = plan->probes.count;
    for (size_t i = 0; i < plan->effects.count; i++) {
        for (uint64_t r = 1; r <= (uint64_t)plan->facts->replications; r++) {
            struct probe probe = {.point = answer->point, .replication = r, .value = answer->value, .raised = i + 1};
            vector_push(&plan->probes, probe);
        }
    }
    enum exit_code end = plan_compute(plan);
    for (size_t i = first; i < plan->probes.count; i++) {
        const struct probe_outcome *outcome = &plan->probes.items[i].outcome;
        struct effect *effect = &plan->effects.items[plan->probes.items[i].raised - 1];
        bool keeps_up = outcome->end == PROBE_OK && outcome->keeps_up;
        effect->value +=
            keeps_up ? outcome->metrics[plan->effect_metric] / (double)plan->facts->replications : (double)NAN;
        effect->met = effect->met && plan_meets(plan, outcome);
    }
    for (size_t i = 0; i < plan->effects.count; i++) {
        plan->effects.items[i].is_noise =
            !isnan(plan->effects.items[i].value) &&
            is_noise(plan, &plan->probes.items[first + i * (size_t)plan->facts->replications]);
    }
    sort_effects(plan->effects.items, plan->effects.count, answer->metrics[plan->effect_metric]);
    return end;
}

/* --- in words --- */

static void add_system(const struct run_spec *spec, uint32_t sites, struct text *out) {
    const struct system_settings *system = &spec->system;
    struct demand demand = demand_of(spec);
    if (demand.has_own && demand.clients > 0) {
        text_add(out, "%" PRId64 " client%s%s", demand.clients, demand.clients == 1 ? "" : "s",
                 demand.is_open ? " beside Poisson arrivals" : "");
    } else if (system->terminals > 0) {
        text_add(out, "%" PRId64 " client%s with ", system->terminals, system->terminals == 1 ? "" : "s");
        plan_add_number((double)system->think_time.mean_ns / 1e6, out);
        text_add(out, " ms of think time");
    } else {
        text_add(out, "Poisson arrivals");
    }
    if (system->cpus == OPTION_UNLIMITED) {
        text_add(out, ", unlimited CPUs");
    } else {
        text_add(out, ", %" PRId64 " CPU%s", system->cpus, system->cpus == 1 ? "" : "s");
    }
    if (sites > 1) {
        text_add(out, " at each of %" PRIu32 " sites", sites);
    }
    if (system->mpl != OPTION_UNLIMITED) {
        text_add(out, ", a pool of %" PRId64, system->mpl);
    }
}

void plan_add_assumptions(const struct plan *plan, const struct answer *answer, struct text *out) {
    struct point point;
    if (plan_point(plan, answer->point, answer->value, &point)) {
        add_system(&point.spec, geography_count(&point.spec), out);
    }
    for (size_t i = 0; i < plan->effects.count; i++) {
        const struct effect *effect = &plan->effects.items[i];
        text_add(out, "%s%s", i == 0 ? "; " : ", ", effect->name);
        if (!isnan(effect->cost_ms)) {
            text_add(out, " ");
            plan_add_number(effect->cost_ms, out);
            text_add(out, " ms");
        }
    }
    text_add(out, "; all other keys of [cost] are 0");
    if (plan->request->vary == PLANNER_MPL && distribution_is_zero(&point.spec.cost.cpu_switch) &&
        distribution_is_zero(&point.spec.cost.cpu_crowd)) {
        text_add(out, ", so a large pool loses no time to context switches (cost.cpu_switch)");
    }
    text_add(out, ".");
    if (plan->facts->price_error > 0) {
        text_add(out, " To assume %g%% less capacity (price_error), all runs had these costs raised by %.3g%%.",
                 100 * plan->facts->price_error, 100 * (factor_of(plan, NULL, "") - 1));
    }
    point_free(&point);
}

/* A large change can vary so much that it fails the t test, while a tiny change passes. It must not look harmless. */
static void add_noisy_effect(const struct plan *plan, size_t metric, double base, struct text *out) {
    const struct effect *largest = plan->effects.items;
    for (size_t i = 1; i < plan->effects.count; i++) {
        const struct effect *effect = &plan->effects.items[i];
        largest = fabs(effect->value - base) > fabs(largest->value - base) ? effect : largest;
    }
    if (largest->is_noise) {
        text_add(out, ". But the noise may hide a larger effect of %s, whose runs averaged ", largest->name);
        objective_add_amount(metric, largest->value, out);
    }
}

void plan_add_effects(const struct plan *plan, const struct answer *answer, struct text *out) {
    const struct objective *binding = &plan->request->objectives[answer->binding];
    const char *label = plan->goal == GOAL_BEST ? "throughput" : binding->label;
    size_t metric = plan->goal == GOAL_BEST ? plan->effect_metric : binding->of.metric;

    size_t shown = 0;
    text_add(out, "raising one cost by %.0f%% ", 100 * (RAISE - 1));
    for (size_t i = 0; i < plan->effects.count; i++) {
        const struct effect *effect = &plan->effects.items[i];
        if (effect->is_noise) {
            continue;
        }
        if (shown++ == 0) {
            text_add(out, "takes %s from ", label);
            objective_add_amount(metric, answer->metrics[plan->effect_metric], out);
        }
        text_add(out, "%s to ", shown > 1 ? "," : "");
        if (isnan(effect->value)) {
            text_add(out, "overload");
        } else {
            objective_add_amount(metric, effect->value, out);
        }
        text_add(out, " (%s%s)", effect->name, effect->met ? "" : ": a replication misses the objective");
    }
    if (shown == 0) {
        text_add(out, "changes %s by no more than the noise. More replications would show smaller changes", label);
    } else if (shown < plan->effects.count) {
        text_add(out, ". The other costs change it by no more than the noise");
        add_noisy_effect(plan, metric, answer->metrics[plan->effect_metric], out);
    }
    text_add(out, ".%s",
             plan->facts->replications == 1 ? " One replication cannot tell these changes from noise." : "");
}
