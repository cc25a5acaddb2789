/* geography.c - see geography.h. */
#include "sim/core/exec/spec/geography.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/base/text/spelling.h"
#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/geography_private.h"
#include "sim/core/kernel/clock.h"
#include "workloads/workload.h"

/* --- checks --- */

/* Whether the value is one of the option's fixed words, is empty, or names a site. With one site, any value passes. */
bool geography_accepts(const struct run_spec *spec, const struct option *option, const char *value,
                       struct text *error) {
    static const char *const no_choices[] = {NULL};
    const char *const *choices = option->choices != NULL ? option->choices : no_choices;
    for (const char *const *word = choices; *word != NULL; word++) {
        if (strcmp(*word, value) == 0) {
            return true;
        }
    }
    if (*value == '\0' || geography_count(spec) == 1 || geography_find(spec, value, error) >= 0) {
        return true;
    }

    /* Continues the message of geography_find, which lists the sites. */
    const char *separator = ". Other values: ";
    for (const char *const *word = choices; *word != NULL; word++) {
        text_add(error, "%s%s", separator, *word);
        separator = ", ";
    }
    return false;
}

bool geography_has_replica(const struct run_spec *spec) {
    const struct engine *engine = spec->algorithm->engine;
    return engine != NULL && engine->has_replica && spec->sites.replicas > 1;
}

/* Returns the name of an invalid option of [sites], or NULL. */
const char *geography_check(const struct run_spec *spec, struct text *error) {
    const struct sites_settings *sites = &spec->sites;
    struct geography geography;
    const char *invalid_option = geography_read(spec, &geography, error);
    geography_free(&geography); /* geography.sites is only their number, and stays valid */
    if (invalid_option != NULL || geography.sites == 1) {
        return invalid_option;
    }

    for (size_t i = 0; i < sites_options.count; i++) {
        const struct option *option = &sites_options.options[i];
        if (option->type != OPTION_NAME) {
            continue;
        }
        const char *site_name = (const char *)sites + option->offset;
        if (!geography_accepts(spec, option, site_name, error)) {
            return option->name;
        }
    }

    if (sites->replicas_at == REPLICAS_OTHERS && sites->replicas > geography.sites) {
        text_add(error, "%d replicas do not fit on %u sites. Set fewer replicas, or sites.replicas_at = inside",
                 (int)sites->replicas, (unsigned)geography.sites);
        return "replicas";
    }
    return NULL;
}

/* --- clients and rows --- */

static int known_site(const struct run_spec *spec, const char *name) {
    if (geography_count(spec) == 1) {
        return 0;
    }

    SCOPED_TEXT(error);
    int site = geography_find(spec, name, &error);
    CHECK_MSG(site >= 0, "%s", text_string(&error));
    return site;
}

uint32_t geography_client_site(const struct run_spec *spec, uint64_t ordinal) {
    if (strcmp(spec->sites.clients, "everywhere") == 0) {
        return (uint32_t)(ordinal % geography_count(spec));
    }
    return (uint32_t)known_site(spec, spec->sites.clients);
}

int geography_type_site(const struct run_spec *spec, size_t type) {
    if (spec->workload->sites.type_client == NULL) {
        return -1;
    }
    const char *name = spec->workload->sites.type_client(spec->workload_options, type);
    return name != NULL ? known_site(spec, name) : -1;
}

int geography_place(const struct run_spec *spec, int table) {
    const char *place = NULL;
    if (spec->workload->sites.place != NULL) {
        place = spec->workload->sites.place(spec->workload_options, table);
    }
    if (place == NULL) {
        place = spec->sites.place;
    }

    if (strcmp(place, "hash") == 0) {
        return GEOGRAPHY_HASH;
    }
    if (strcmp(place, "range") == 0) {
        return GEOGRAPHY_RANGE;
    }
    return known_site(spec, place);
}

/* --- the network and the clocks --- */

static void read_valid(const struct run_spec *spec, struct geography *geography) {
    struct text error = {0};
    const char *wrong = geography_read(spec, geography, &error);
    CHECK_MSG(wrong == NULL, "sites.%s: %s", wrong, text_string(&error));
}

/* Each site has a stream of its own, so its clock does not depend on the settings of the other sites. */
static struct clocks *draw_clocks(const struct run_spec *spec, const struct geography *geography) {
    struct clock *each = mem_new(geography->sites, sizeof *each);
    int64_t drift_ppb = distribution_rounded(spec->sites.clock_drift * 1000); /* the setting is in parts per million */
    for (uint32_t site = 0; site < geography->sites; site++) {
        struct offset_range range = geography->offsets[site];
        struct stream stream;
        struct stream_key key = {
            .seed = spec->seed, .replication = spec->replication, .purpose = STREAM_CLOCK, .owner = site};
        stream_open(&stream, &key);

        bool runs_fast = stream_below(&stream, 2) == 0;
        each[site].drift_ppb = runs_fast ? drift_ppb : -drift_ppb;
        each[site].offset_ns =
            range.low_ns + (int64_t)stream_below(&stream, (uint64_t)(range.high_ns - range.low_ns) + 1);
    }

    struct clocks *clocks = clock_open(each, geography->sites, spec->sites.clock_sync_ns);
    mem_free(each);
    return clocks;
}

double geography_mean_trip_ns(const struct run_spec *spec) {
    struct geography geography;
    read_valid(spec, &geography);
    double pairs = (double)geography.sites * (geography.sites - 1) / 2;
    double sum_ns = (pairs - (double)geography.links.count) * (double)spec->sites.round_trip.mean_ns;
    for (size_t i = 0; i < geography.links.count; i++) {
        sum_ns += (double)geography.links.items[i].round_trip.mean_ns;
    }
    geography_free(&geography);
    return pairs > 0 ? sum_ns / pairs : 0;
}

static struct distribution surcharged(const struct sites_settings *sites, const struct distribution *trip) {
    return sites->trip_surcharge != 0 ? distribution_scaled(trip, 1 + sites->trip_surcharge) : *trip;
}

void geography_open(const struct run_spec *spec, struct cc *cc) {
    const struct sites_settings *sites = &spec->sites;
    cc->sites = geography_count(spec);
    if (cc->sites == 1) {
        return;
    }

    struct geography geography;
    read_valid(spec, &geography);
    for (size_t i = 0; i < geography.links.count; i++) {
        geography.links.items[i].round_trip = surcharged(sites, &geography.links.items[i].round_trip);
    }

    struct net_shape shape = {.sites = geography.sites,
                              .round_trip = surcharged(sites, &sites->round_trip),
                              .inside = sites->inside,
                              .links = geography.links.items,
                              .link_count = geography.links.count,
                              .replicas = (uint32_t)sites->replicas,
                              .replicas_elsewhere = sites->replicas_at == REPLICAS_OTHERS};
    struct stream_key key = {.seed = spec->seed, .replication = spec->replication, .purpose = STREAM_NET};
    cc->net = net_open(&shape, &key);

    cc->clocks = draw_clocks(spec, &geography);
    bool names_oracle = sites->oracle[0] != '\0';
    cc->oracle_site = names_oracle ? (uint32_t)known_site(spec, sites->oracle) : 0;
    geography_free(&geography);
}

void geography_close(struct cc *cc) {
    net_close(cc->net);
    clock_close(cc->clocks);
    cc->net = NULL;
    cc->clocks = NULL;
}

/* --- the key of a run --- */

static uint64_t add_name(uint64_t digest, const char *name) {
    char *lower = mem_string(name);
    spelling_lower(lower, strlen(lower));
    digest = text_digest(digest, lower);
    mem_free(lower);
    return digest;
}

/* A sum, because the order of the links does not matter. */
static uint64_t links_digest(const struct geography *geography) {
    static const struct option row = {.name = "link", .type = OPTION_DISTRIBUTION};
    static const struct option_table table = {.options = &row, .count = 1, .size = sizeof(struct distribution)};
    uint64_t sum = 0;
    for (size_t i = 0; i < geography->links.count; i++) {
        const struct net_link *link = &geography->links.items[i];
        sum += random_mix(option_digest(&table, &link->round_trip, (uint64_t)link->a << 32 | link->b));
    }
    return sum;
}

static uint64_t add_option(uint64_t digest, const struct sites_settings *sites, const struct option *option) {
    struct option_table table = {.options = option, .count = 1, .size = sites_options.size};
    return option_digest(&table, sites, digest);
}

static uint64_t replica_digest(const struct sites_settings *sites, uint64_t digest) {
    digest = digest_add(digest, (uint64_t)sites->replicas);
    digest = digest_add(digest, (uint64_t)sites->release);
    return add_option(digest, sites, option_find(&sites_options, "inside"));
}

uint64_t geography_digest(const struct run_spec *spec, uint64_t digest) {
    if (geography_count(spec) == 1) {
        return geography_has_replica(spec) ? replica_digest(&spec->sites, digest) : digest;
    }

    struct geography geography;
    read_valid(spec, &geography);
    for (uint32_t site = 0; site < geography.sites; site++) {
        struct offset_range range = geography.offsets[site];
        digest = add_name(digest, geography_name(spec, site).text);
        digest = digest_add(digest_add(digest, (uint64_t)range.low_ns), (uint64_t)range.high_ns);
    }
    digest = digest_add(digest, links_digest(&geography));
    geography_free(&geography);

    /* Adds the remaining options. sites.count and the lists (OPTION_WORDS) were added above, in parsed form. */
    for (size_t i = 0; i < sites_options.count; i++) {
        const struct option *option = &sites_options.options[i];
        if (option->type == OPTION_NAME) {
            digest = add_name(digest, (const char *)&spec->sites + option->offset);
        } else if (option->type != OPTION_WORDS && strcmp(option->name, "count") != 0) {
            digest = add_option(digest, &spec->sites, option);
        }
    }
    return digest;
}
