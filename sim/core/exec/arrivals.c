#include "sim/core/exec/arrivals.h"

#include "sim/core/exec/spec/demand.h"

void arrivals_open(struct arrivals *arrivals, const struct run_spec *spec) {
    const struct option_profile *profile = &spec->system.arrival_rate;
    *arrivals = (struct arrivals){.spec = spec,
                                  .own_per_second = demand_of(spec).own_per_second,
                                  .period_end_ns = profile->period[0].duration_ns};
    struct stream_key key = {.seed = spec->seed, .replication = spec->replication, .purpose = STREAM_ARRIVAL};
    stream_open(&arrivals->stream, &key);
}

/* Returns INT64_MAX if the rate is 0, or if the time would overflow. */
static int64_t draw_time_ns(struct stream *stream, int64_t from_ns, double per_second) {
    const double gap_max_ns = 9e18;
    if (per_second > 0) {
        double gap_ns = stream_exponential(stream) * 1e9 / per_second;
        if (gap_ns < gap_max_ns) {
            return from_ns + (int64_t)(gap_ns + 0.5);
        }
    }
    return INT64_MAX;
}

/* If the rate changes before the next arrival, the time is drawn again at the new rate. This is exact, because a
 * Poisson process has no memory. */
static int64_t draw_next_ns(struct arrivals *arrivals, int64_t from_ns) {
    const struct option_profile *profile = &arrivals->spec->system.arrival_rate;
    bool is_open_system = arrivals->spec->system.terminals == 0;
    int periods = is_open_system ? profile->count : 0;
    for (;;) {
        double shared_rate = periods > 0 ? profile->period[arrivals->period].per_second : 0;
        double rate = arrivals->own_per_second + shared_rate;
        int64_t at_ns = draw_time_ns(&arrivals->stream, from_ns, rate * (1 + arrivals->spec->extra_rate));

        bool is_last_period = arrivals->period >= periods - 1;
        if (is_last_period || at_ns <= arrivals->period_end_ns) {
            bool some_type_has_own_rate = arrivals->own_per_second > 0;
            if (some_type_has_own_rate) {
                /* A uniform point in the total rate chooses the type. */
                arrivals->only_type = demand_type_of_arrival(arrivals->spec, stream_unit(&arrivals->stream) * rate);
            }
            return at_ns;
        }

        from_ns = arrivals->period_end_ns;
        arrivals->period++;
        arrivals->period_end_ns += profile->period[arrivals->period].duration_ns;
    }
}

int64_t arrivals_next_ns(struct arrivals *arrivals, int64_t from_ns) {
    const struct system_settings *system = &arrivals->spec->system;
    int64_t drawn_ns = draw_next_ns(arrivals, from_ns - arrivals->held_ns);
    int64_t stall_end_ns = system->stall_at_ns + system->stall_ns;
    bool is_held = drawn_ns >= system->stall_at_ns && drawn_ns < stall_end_ns;
    arrivals->held_ns = is_held ? stall_end_ns - drawn_ns : 0;
    return drawn_ns + arrivals->held_ns;
}
