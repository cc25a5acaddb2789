/* sweep_shorten.c - shortens the default duration of SQL without a config, if the runs would take long.
 *
 * A *probe* simulates the start of a point, and counts its *work*: the events and the steps of the SQL. If the runs would
 * exceed LONG_WORK, the duration becomes the longest round one at which they stay within SHORT_WORK. No clock is read,
 * so each machine chooses the same duration.
 * The probes ignore --only, so a replay and a shard have the duration of the whole experiment. */
#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/preload/preload.h"
#include "sim/experiments/sweep/sweep.h"
#include "sim/experiments/sweep/sweep_sql.h"

#define LONG_WORK        4000000 /* of the average run. It takes about a second */
#define SHORT_WORK       1200000
#define DEFAULT_RUNS     21     /* a smaller experiment may use the work of this many runs */
#define PROBE_WORK       100000 /* a probe stops after this work, unless it has seen too little of the transactions */
#define PROBE_GROWTH     4      /* a probe that was too short is repeated with this many times the work */
#define PROBE_DIVISOR    3  /* a probe is long enough if it covers a third of the shortest duration that it suggests */
#define PROBES_MAX       21 /* a larger grid is sampled */
#define WINDOW_RESPONSES 10 /* the duration stays above this many mean response times of each point */
#define WARMUP_DIVISOR   5  /* the default warm-up keeps its share of the duration */
#define MS               1000000

static const int64_t durations_ms[] = {3000, 2000, 1000, 500, 300, 200, 100, 50, 30, 20};

struct sweep_probe {
    double work_per_ns;
    double duration_min_ns; /* the shortest duration that still shows the steady state */
};

static bool can_shorten(struct sweep_probe probe) { return probe.duration_min_ns <= (double)(durations_ms[0] * MS); }

static struct sweep_probe evaluate_probe(const struct run_result *result, int64_t slowest_type_ns) {
    double simulated_ns = result->sim_seconds * 1e9;
    double ended = (double)(result->commits + result->rollbacks + result->gave_up);
    double mean_response_ns = ended > 0 ? result->live_area_ns / ended : simulated_ns;
    double longest_ns = fmax((double)run_longest_ns(result), (double)slowest_type_ns);
    return (struct sweep_probe){
        .work_per_ns = (double)(result->events + result->program_work) / simulated_ns,
        .duration_min_ns = fmax(WINDOW_RESPONSES * fmin(mean_response_ns, simulated_ns), WARMUP_DIVISOR * longest_ns),
    };
}

/* Simulates the start of a run, to find its work per simulated time and the shortest duration that is enough. */
static struct sweep_probe probe(struct run_spec spec) {
    /* The warm-up must outlast the longest transaction. The start of a run may lack a rare type, so first run each
     * type once. */
    struct run_result trial = sweep_sql_try(&spec, /* rounds */ 1, /* miss */ NULL, /* context */ NULL);
    int64_t slowest_type_ns = run_longest_ns(&trial);
    run_result_free(&trial);

    /* The probe measures the run from its start. */
    if (spec.warmup_ns > 0) {
        spec.duration_ns += spec.warmup_ns;
    }
    spec.warmup_ns = 0;
    spec.batches = 0;
    spec.series_ns = MS;
    spec.certify = false;
    spec.work_max = PROBE_WORK;

    struct sweep_probe found = {.duration_min_ns = WARMUP_DIVISOR * (double)slowest_type_ns};
    /* Repeat with a higher limit of work, until the probe covers enough of the duration that it suggests. */
    while (can_shorten(found)) {
        struct run_result result;
        preload_simulate(&spec, &result);
        bool was_cut_off = result.status == RUN_WORK_DONE;
        if (result.status == RUN_OK || was_cut_off) { /* the real runs will report a failure */
            found = evaluate_probe(&result, slowest_type_ns);
        }
        double simulated_ns = result.sim_seconds * 1e9;
        run_result_free(&result);

        bool is_long_enough = PROBE_DIVISOR * simulated_ns >= found.duration_min_ns;
        if (!was_cut_off || is_long_enough) {
            break;
        }
        spec.work_max *= PROBE_GROWTH;
    }
    return found;
}

/* These settings are about given instants, which a shorter run would lose. */
static bool depends_on_fixed_times(const struct run_spec *spec) {
    const struct system_settings *system = &spec->system;
    return system_is_burst(system) || system->arrival_rate.count > 1 || system->start_within_ns > 0 ||
           spec->series_ns > 0;
}

/* Without a config, no axes are zipped. */
static uint64_t grid_size(const struct experiment *experiment) {
    uint64_t size = 1;
    for (size_t i = 0; i < experiment->axes.count && size <= EXPERIMENT_POINTS_MAX; i++) {
        size *= experiment->axes.items[i].values.count;
    }
    return size;
}

/* Probes a point of the whole grid. Only the points that --only keeps are known to be valid. */
static struct sweep_probe probe_point(const struct experiment *experiment, uint64_t number) {
    /* Split the number into a position on each axis. The last axis changes fastest. */
    size_t *positions = mem_new(experiment->axes.count, sizeof *positions);
    for (size_t i = experiment->axes.count; i-- > 0;) {
        size_t values = experiment->axes.items[i].values.count;
        positions[i] = (size_t)(number % values);
        number /= values;
    }

    struct point point;
    SCOPED_TEXT(ignored);
    struct sweep_probe found = {0};
    if (sweep_point(experiment, positions, &point, &ignored) && sweep_sites_fit(experiment, positions, &point)) {
        if (depends_on_fixed_times(&point.spec)) {
            found.duration_min_ns = INFINITY; /* forbids a shorter run */
        } else {
            found = probe(point.spec);
        }
    }

    point_free(&point);
    mem_free(positions);
    return found;
}

static bool is_default(const struct experiment *experiment, const char *key) {
    return sweep_is_in_file(experiment, sweep_find(experiment, "experiment", key)->place);
}

static double work_of(double work_per_ns, int64_t duration_ns) {
    return work_per_ns * (double)duration_ns * (1 + 1.0 / WARMUP_DIVISOR);
}

/* `all` has the mean rate of work and the largest `duration_min_ns`. A warm-up from --set does not count as work. */
static int64_t choose_duration(const struct experiment *experiment, struct sweep_probe all) {
    double runs = (double)grid_size(experiment) * (double)experiment->own.replications;
    double work_per_ns = all.work_per_ns * fmin(runs / DEFAULT_RUNS, 1);
    int64_t duration_ns = experiment->own.duration_ns;
    bool is_long = work_of(work_per_ns, duration_ns) > LONG_WORK;
    if (!is_long) {
        return duration_ns;
    }

    for (size_t i = 0; i < sizeof durations_ms / sizeof *durations_ms; i++) {
        int64_t shorter_ns = durations_ms[i] * MS;
        if (work_of(work_per_ns, duration_ns) > SHORT_WORK && (double)shorter_ns >= all.duration_min_ns) {
            duration_ns = shorter_ns;
        }
    }
    return duration_ns;
}

static void put_time(struct experiment *experiment, const char *key, int64_t ns) {
    SCOPED_TEXT(value);
    text_add(&value, "%" PRId64 "ms", ns / MS);
    sweep_put(experiment, "experiment", key, value.bytes, sweep_default_place());
}

static void take_duration(struct experiment *experiment, int64_t duration_ns) {
    int64_t full_seconds = experiment->own.duration_ns / MS / 1000;
    mistakes_add(
        &experiment->notes, sweep_default_place(),
        "note: each run is shortened from %" PRId64 " s to %g s, because this SQL takes long to simulate. Short "
        "runs can miss rare events, such as deadlocks. For full runs, add --set experiment.duration=%" PRId64 "s",
        full_seconds, (double)duration_ns / 1e9, full_seconds);

    if (is_default(experiment, "warmup")) {
        experiment->own.warmup_ns = duration_ns / WARMUP_DIVISOR;
        put_time(experiment, "warmup", experiment->own.warmup_ns);
    }
    experiment->own.duration_ns = duration_ns;
    put_time(experiment, "duration", duration_ns);

    for (size_t i = 0; i < experiment->candidates.count; i++) {
        experiment->candidates.items[i].spec.warmup_ns = experiment->own.warmup_ns;
        experiment->candidates.items[i].spec.duration_ns = duration_ns;
    }
}

void sweep_shorten(struct experiment *experiment) {
    if (!is_default(experiment, "duration")) {
        return;
    }

    /* The probes are spread evenly from the first point to the last. */
    uint64_t grid_points = grid_size(experiment);
    uint64_t probes = MIN(grid_points, PROBES_MAX);
    struct sweep_probe all = {0};
    for (uint64_t i = 0; i < probes && can_shorten(all); i++) {
        uint64_t number = probes > 1 ? i * (grid_points - 1) / (probes - 1) : 0;
        struct sweep_probe one = probe_point(experiment, number);
        all.work_per_ns += one.work_per_ns / (double)probes;
        all.duration_min_ns = fmax(all.duration_min_ns, one.duration_min_ns);
        vector_push(&experiment->work, one.work_per_ns);
    }

    /* experiment->work is looked up by point, so it is kept only if every point was probed. */
    bool has_work_of_each_point = can_shorten(all) && probes == grid_points && probes == experiment->points;
    if (!has_work_of_each_point) {
        vector_free(&experiment->work);
    }

    int64_t duration_ns = choose_duration(experiment, all);
    if (duration_ns < experiment->own.duration_ns) {
        take_duration(experiment, duration_ns);
    }
}
