/* storm_sites.c - adds sites to a random world. The draws have a stream of their own, so the rest of the world is the
 * same with and without sites. */
#include <inttypes.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/sweep/experiment.h"
#include "sim/storm/storm_option.h"
#include "sim/storm/storm_world.h"
#include "workloads/testing/wild.h"

/* Adds a latency: zero, constant, or with jitter. */
static void add_latency(struct stream *stream, int64_t max_us, struct text *out) {
    int64_t mean_us = storm_between(stream, 1, max_us);
    if (storm_chance(stream, 0.1)) {
        text_add(out, "0");
        return;
    }

    switch (stream_below(stream, 3)) {
    case 0: text_add(out, "%" PRId64 "us", mean_us); break;
    case 1: text_add(out, "exp(%" PRId64 "us)", mean_us); break;
    default: text_add(out, "uniform(0,%" PRId64 "us)", 2 * mean_us); break;
    }
}

static void add_network(struct stream *stream, int64_t sites, struct text *out) {
    int64_t max_us = storm_chance(stream, 0.7) ? 2000 : 40000;
    text_add(out, " round_trip=");
    add_latency(stream, max_us, out);
    text_add(out, " inside=");
    add_latency(stream, 500, out);

    /* Sites 2 and 3 may get a link of their own to an earlier site, as in links=s1-s2:40us/s2-s3:0. */
    const char *separator = " links=";
    for (int64_t site = 2; site <= sites && site <= 3; site++) {
        if (storm_chance(stream, 0.4)) {
            text_add(out, "%ss%" PRId64 "-s%" PRId64 ":", separator, storm_between(stream, 1, site - 1), site);
            add_latency(stream, 4 * max_us, out);
            separator = "/";
        }
    }

    int64_t replicas = 1;
    if (storm_chance(stream, 0.5)) {
        replicas = storm_between(stream, 2, 5);
    }
    bool elsewhere = storm_chance(stream, 0.7) && replicas <= sites;
    text_add(out, " replicas=%" PRId64 " replicas_at=%s", replicas, elsewhere ? "others" : "inside");
    text_add(out, " one_phase=%s", storm_chance(stream, 0.7) ? "yes" : "no");
}

static void add_places(struct stream *stream, int64_t sites, struct text *out) {
    if (storm_chance(stream, 0.15)) {
        text_add(out, " place=s%" PRId64, storm_between(stream, 1, sites));
    } else if (storm_chance(stream, 0.5)) {
        text_add(out, " place=range");
    }

    if (storm_chance(stream, 0.2)) {
        text_add(out, " clients=s%" PRId64, storm_between(stream, 1, sites));
    }
    text_add(out, " oracle=s%" PRId64, storm_between(stream, 1, sites));
}

/* The errors range from far below to far above what the algorithms assume. */
static void add_clocks(struct stream *stream, struct text *out) {
    static const int64_t scales_us[] = {100, 1000, 10000, 1000000};
    int64_t max_us = scales_us[stream_below(stream, sizeof scales_us / sizeof *scales_us)];
    int64_t offset_us = storm_between(stream, 1, max_us);
    switch (stream_below(stream, 3)) {
    case 0: break;
    case 1: text_add(out, " clock_offset=%" PRId64 "us", offset_us); break;
    default: text_add(out, " clock_offset=uniform(-%" PRId64 "us,%" PRId64 "us)", offset_us, offset_us); break;
    }

    if (storm_chance(stream, 0.3)) {
        int64_t drift_max = storm_chance(stream, 0.5) ? 200 : 50000;
        text_add(out, " clock_drift=%" PRId64, storm_between(stream, 1, drift_max));
        text_add(out, " clock_sync=%" PRId64 "ms", storm_between(stream, 1, 100));
    }
}

static void draw_readers(struct storm_world *world, struct stream *stream) {
    if (world->point == NULL && world->spec.workload == &workload_wild && storm_chance(stream, 0.6)) {
        struct wild_options *options = world->workload_options;
        options->readers = 0.6 * stream_unit(stream);
        int64_t max_us = storm_chance(stream, 0.8) ? 50000 : 6000000;
        options->staleness_ns = 1000 * storm_between(stream, 1, max_us);
    }
}

/* Resets the drawn options that need a single site. Returns false if the user asked for one of them. */
static bool adapt_algorithm(struct storm_world *world, const char *settings) {
    const struct option_table *table = world->spec.algorithm->options;
    SCOPED_TEXT(error);
    if (!storm_set(table, "rollback=whole read_only=locks", world->algorithm_options, NULL, &error)) {
        return false;
    }
    if (!storm_set(table, settings, world->algorithm_options, NULL, &error)) {
        return false;
    }
    return spec_fits_sites(&world->spec, &error);
}

void storm_sites_draw(struct storm_world *world, const struct storm_subject *subject) {
    struct sites_settings *sites = &world->spec.sites;
    options_default(&sites_options, sites);
    bool needs_single_site = (subject->algorithm->flags & CC_SITES) == 0;
    if (subject->sites == STORM_SITES_NEVER || needs_single_site) {
        return;
    }

    struct stream stream;
    storm_stream_open(&stream, subject, STORM_STREAM_SITES);
    bool wanted = storm_chance(&stream, 0.33) || subject->sites == STORM_SITES_ONLY;
    /* The count is set first, because adapt_algorithm checks the spec with it. */
    int64_t count_max = storm_chance(&stream, 0.9) ? 5 : 30;
    sites->count = storm_between(&stream, 2, count_max);

    if (!wanted || !adapt_algorithm(world, subject->settings)) {
        sites->count = 0; /* the world is not distributed after all */
    } else if (world->point != NULL) {
        *sites = world->point->spec.sites; /* a config's workload may name sites, so they cannot be random */
    } else {
        SCOPED_TEXT(settings);
        add_network(&stream, sites->count, &settings);
        add_places(&stream, sites->count, &settings);
        add_clocks(&stream, &settings);
        storm_set_valid(&sites_options, text_string(&settings), sites);
    }

    bool is_distributed_database = subject->algorithm->distributed != NULL;
    if (sites->count > 0 || is_distributed_database) {
        draw_readers(world, &stream);
    }
}
