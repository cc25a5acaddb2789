/* net.c - see net.h. Only net_open takes time that depends on the number of sites.
 *
 * The messages under way are in a sorted ring or in a binary heap. The ring takes each message that belongs at one of
 * its ends, in constant time. That is usual: a message within a site arrives first, and with one constant latency any
 * other message arrives last. */
#include "sim/core/kernel/net.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/wide.h"
#include "sim/core/kernel/net_shape.h"

enum { RING_FIRST = 16 };

struct posting {
    wide_int order; /* the arrival time, then the number of the posting */
    void *message;
};

/* One direction between two sites. */
struct channel {
    size_t round_trip; /* index in net.round_trips */
    int64_t last_arrival_ns;
};

struct net {
    uint32_t sites;
    uint32_t followers;       /* replicas of a log besides the leader */
    uint32_t *follower_sites; /* `followers` entries for each site */
    struct distribution inside;
    struct distribution *round_trips; /* the default, then one for each link */
    struct channel *channels;         /* sites x sites */
    struct stream stream;
    uint64_t posted;
    struct posting *ring;
    size_t mask;       /* size of the ring - 1; the size is a power of two */
    size_t head, tail; /* the places head .. tail - 1 are in use; both wrap around */
    VECTOR(struct posting) heap;
};

static struct channel *channel_of(const struct net *net, uint32_t from, uint32_t to) {
    CHECK(from < net->sites && to < net->sites);
    return &net->channels[(size_t)from * net->sites + to];
}

static const struct distribution *round_trip(const struct net *net, uint32_t from, uint32_t to) {
    return &net->round_trips[channel_of(net, from, to)->round_trip];
}

/* Chooses the other sites with the shortest mean round trip. A tie goes to the lower number. */
static void choose_nearest(const struct net *net, uint32_t site, uint32_t *chosen) {
    uint32_t nearest[NET_REPLICAS_MAX] = {0}; /* sorted, with one spare item for the site that drops out */
    uint32_t count = 0;
    for (uint32_t other = 0; other < net->sites; other++) {
        if (other == site) {
            continue;
        }

        int64_t trip_ns = round_trip(net, site, other)->mean_ns;
        uint32_t at = count;
        for (; at > 0 && round_trip(net, site, nearest[at - 1])->mean_ns > trip_ns; at--) {
            nearest[at] = nearest[at - 1];
        }
        nearest[at] = other;
        count = MIN(count + 1, net->followers);
    }

    CHECK(count == net->followers);
    for (uint32_t i = 0; i < count; i++) {
        chosen[i] = nearest[i];
    }
}

struct net *net_open(const struct net_shape *shape, const struct stream_key *key) {
    CHECK(shape->replicas >= 1 && shape->replicas <= NET_REPLICAS_MAX);
    struct net *net = mem_new(1, sizeof *net);
    *net = (struct net){.sites = shape->sites, .followers = shape->replicas - 1, .inside = shape->inside};
    stream_open(&net->stream, key);
    net->ring = mem_new(RING_FIRST, sizeof *net->ring);
    net->mask = RING_FIRST - 1;

    net->channels = mem_new((size_t)net->sites * net->sites, sizeof *net->channels);
    /* A channel's round_trip is an index into this array. Link i has the index i + 1. */
    net->round_trips = mem_new(shape->link_count + 1, sizeof *net->round_trips);
    net->round_trips[0] = shape->round_trip; /* the default, to which the zeroed channels refer */
    for (size_t i = 0; i < shape->link_count; i++) {
        const struct net_link *link = &shape->links[i];
        net->round_trips[i + 1] = link->round_trip;
        channel_of(net, link->a, link->b)->round_trip = i + 1;
        channel_of(net, link->b, link->a)->round_trip = i + 1;
    }

    if (shape->replicas_elsewhere && net->followers > 0) {
        net->follower_sites = mem_new((size_t)net->sites * net->followers, sizeof *net->follower_sites);
        for (uint32_t site = 0; site < net->sites; site++) {
            choose_nearest(net, site, &net->follower_sites[(size_t)site * net->followers]);
        }
    }
    return net;
}

void net_close(struct net *net) {
    if (net != NULL) {
        mem_free(net->follower_sites);
        mem_free(net->round_trips);
        mem_free(net->channels);
        mem_free(net->ring);
        vector_free(&net->heap);
        mem_free(net);
    }
}

/* --- latencies --- */

uint32_t net_sites(const struct net *net) { return net->sites; }

int64_t net_delay(struct net *net, uint32_t from, uint32_t to) {
    if (from == to) {
        return distribution_draw(&net->inside, &net->stream);
    }
    return (distribution_draw(round_trip(net, from, to), &net->stream) + 1) / 2;
}

int64_t net_arrival(struct net *net, uint32_t from, uint32_t to, int64_t now_ns) {
    struct channel *channel = channel_of(net, from, to);
    int64_t arrival_ns = now_ns + net_delay(net, from, to);
    if (arrival_ns > channel->last_arrival_ns) {
        channel->last_arrival_ns = arrival_ns;
    }
    return channel->last_arrival_ns;
}

int64_t net_quorum(struct net *net, uint32_t site) {
    int64_t sorted_ns[NET_REPLICAS_MAX] = {0}; /* the leader comes first */
    for (uint32_t i = 0; i < net->followers; i++) {
        uint32_t other = net->follower_sites != NULL ? net->follower_sites[site * net->followers + i] : site;
        int64_t trip_ns = net_delay(net, site, other);
        trip_ns += net_delay(net, other, site);

        uint32_t at = i + 1;
        for (; at > 1 && sorted_ns[at - 1] > trip_ns; at--) {
            sorted_ns[at] = sorted_ns[at - 1];
        }
        sorted_ns[at] = trip_ns;
    }
    return sorted_ns[(net->followers + 1) / 2];
}

/* --- messages --- */

static bool precedes(const struct posting *a, const struct posting *b) { return a->order < b->order; }

static struct posting *ring_at(const struct net *net, size_t place) { return &net->ring[place & net->mask]; }

/* Doubles a full ring. With a copy of the ring in each half, every place keeps its posting. */
static void widen_ring(struct net *net) {
    size_t size = net->mask + 1;
    net->ring = mem_resize(net->ring, 2 * size, sizeof *net->ring);
    memcpy(net->ring + size, net->ring, size * sizeof *net->ring);
    net->mask += size;
}

static void heap_add(struct net *net, struct posting posting) {
    size_t at = net->heap.count;
    vector_push(&net->heap, posting);
    while (at > 0) {
        size_t parent = (at - 1) / 2;
        if (!precedes(&posting, &net->heap.items[parent])) {
            break;
        }
        net->heap.items[at] = net->heap.items[parent];
        at = parent;
    }
    net->heap.items[at] = posting;
}

static void heap_remove_first(struct net *net) {
    struct posting *heap = net->heap.items;
    net->heap.count--;
    size_t count = net->heap.count;
    const struct posting *last = &heap[count];

    size_t at = 0;
    for (size_t child = 1; child < count; child = 2 * at + 1) {
        if (child + 1 < count && precedes(&heap[child + 1], &heap[child])) {
            child++;
        }
        if (!precedes(&heap[child], last)) {
            break;
        }
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = *last;
}

void net_post(struct net *net, int64_t arrival_ns, void *message) {
    struct posting posting = {.order = wide_join((uint64_t)arrival_ns, net->posted), .message = message};
    net->posted++;
    if (net->tail - net->head > net->mask) {
        widen_ring(net);
    }

    if (net->head == net->tail || precedes(ring_at(net, net->tail - 1), &posting)) {
        *ring_at(net, net->tail++) = posting;
    } else if (precedes(&posting, ring_at(net, net->head))) {
        *ring_at(net, --net->head) = posting;
    } else {
        heap_add(net, posting);
    }
}

/* NULL if no message is under way. A posting in the heap precedes the last of the ring, so the ring empties last. */
static const struct posting *first_posting(const struct net *net) {
    if (net->head == net->tail) {
        return NULL;
    }
    const struct posting *first = ring_at(net, net->head);
    if (net->heap.count > 0 && precedes(&net->heap.items[0], first)) {
        return &net->heap.items[0];
    }
    return first;
}

int64_t net_due(const struct net *net) {
    const struct posting *first = first_posting(net);
    return first != NULL ? (int64_t)wide_high(first->order) : INT64_MAX;
}

void *net_take(struct net *net) {
    const struct posting *first = first_posting(net);
    CHECK(first != NULL);
    void *message = first->message;
    if (first == net->heap.items) {
        heap_remove_first(net);
    } else {
        net->head++;
    }
    return message;
}
