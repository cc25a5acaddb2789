#include "sim/core/store/place.h"

void place_table(struct table *table, uint32_t sites, int place) {
    table->sites = sites;
    table->place = table->listed_sites != NULL ? PLACE_LISTED : place;
    table->site_ends = mem_new(sites, table->stride);
}

uint32_t place_site(const struct table *table, int64_t key) {
    int64_t sites = table->sites;
    switch (table->place) {
    case PLACE_HASH: return (uint32_t)((key % sites + sites) % sites);
    case PLACE_LISTED: return table->listed_sites->site(table->listed_sites->context, table, key);
    case PLACE_RANGE:
        if (table_is_dense(table, key)) {
            return (uint32_t)((key - table->first_key) * sites / table->rows);
        }
        return key < table->first_key ? 0 : table->sites - 1;
    default: return (uint32_t)table->place;
    }
}

uint32_t place_span(const struct table *table, int64_t first, int64_t last) {
    if (table->place >= 0 || last <= first) {
        return 1;
    }
    if (table->place == PLACE_RANGE) {
        return place_site(table, last) - place_site(table, first) + 1;
    }
    uint64_t others = (uint64_t)last - (uint64_t)first;
    if (table->place == PLACE_HASH && others < table->sites) {
        return (uint32_t)others + 1;
    }
    return table->sites;
}

/* `key` is at another site. Returns the next key that may be at `site`, or INT64_MAX. */
static int64_t next_candidate(const struct table *table, uint32_t site, int64_t key) {
    int64_t sites = table->sites;
    int64_t site_of_key = place_site(table, key);
    switch (table->place) {
    case PLACE_HASH:
        if (key >= INT64_MAX - sites) {
            return key + 1; /* a longer step could overflow */
        }
        return key + (site - site_of_key + sites) % sites;
    case PLACE_LISTED: return key + 1;
    case PLACE_RANGE:
        if (site_of_key >= site) {
            return INT64_MAX;
        }
        return table->first_key + (site * table->rows + sites - 1) / sites; /* the first key of the site */
    default: return INT64_MAX;
    }
}

struct record *place_next(struct store *store, struct table *table, uint32_t site, int64_t key,
                          bool (*is_bound)(const struct record *), int64_t *found) {
    struct record *record = store_next(store, table, key, is_bound, found);
    while (table->sites > 0 && *found != INT64_MAX && place_site(table, *found) != site) {
        record = store_next(store, table, next_candidate(table, site, *found), is_bound, found);
    }
    return record == table->end ? place_end(table, site) : record;
}
