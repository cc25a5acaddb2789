/* trace_sites.c - the part of a trace that only several sites have: branches, messages and the order of lanes. */
#include <stdlib.h>

#include "sim/core/base/sort.h"
#include "sim/core/exec/sites/sites_private.h"
#include "sim/core/exec/spec/geography.h"

void trace_sites_start(struct world *world) {
    for (uint32_t site = 0; site < world->cc.sites; site++) {
        vector_push(&world->trace->sites, mem_string(geography_name(world->spec, site).text));
    }
}

void trace_sites_name(const struct actor *member, struct trace_name *name) {
    name->lane = attempt_of(member)->coordinator_slot - SLOT_ACTORS + 1;
    name->is_branch = txn_is_branch(&member->txn);
}

/* Refines the state that a coordinator or branch would have at a single site. There, TRACE_CLIENT stands for any
 * pause without another cause. */
enum trace_what trace_sites_state(const struct world *world, const struct actor *actor, enum trace_what otherwise) {
    const struct member *member = actor->member;
    if (member->ended) {
        return otherwise;
    }
    if (world->agenda.now_ns < member->delayed_until_ns) {
        return member->delayed_by;
    }
    bool is_flushing_log = member->after_force != NULL;
    if (is_flushing_log) {
        return TRACE_LOG;
    }
    if (otherwise != TRACE_CLIENT) {
        return otherwise;
    }
    if (txn_is_branch(&actor->txn)) {
        return actor->txn.state == TXN_SEALED ? TRACE_PREPARED : TRACE_OPEN;
    }

    bool awaits_message = attempt_of(actor)->pending > 0 || actor->phase == PHASE_SITES;
    return awaits_message ? TRACE_REMOTE : TRACE_CLIENT;
}

static uint64_t rank_of(const struct trace_name *name) {
    uint32_t within_lane = name->is_branch ? name->site + 1 : 0;
    return ((uint64_t)name->lane << 32) | within_lane;
}

static int by_rank(const void *left, const void *right) {
    uint64_t a = rank_of(*(struct trace_name *const *)left);
    uint64_t b = rank_of(*(struct trace_name *const *)right);
    if (a == b) {
        return 0;
    }
    return a < b ? -1 : 1;
}

/* Gives each branch a lane of its own, after its coordinator's lane, which it has shared until here. */
void trace_sites_finish(struct trace *trace) {
    size_t count = trace->spans.count + trace->names.count;
    struct trace_name **names = mem_new(count + 1, sizeof *names);
    for (size_t i = 0; i < trace->spans.count; i++) {
        names[i] = &trace->spans.items[i].who;
    }
    for (size_t i = 0; i < trace->names.count; i++) {
        names[trace->spans.count + i] = &trace->names.items[i];
    }
    sort_stable(names, count, sizeof *names, by_rank);

    /* Names of equal rank share a lane. Lanes count from 1, so no name has rank 0. */
    uint64_t rank = 0;
    for (size_t i = 0; i < count; i++) {
        if (rank_of(names[i]) != rank) {
            rank = rank_of(names[i]);
            vector_push(&trace->owners, *names[i]);
        }
        names[i]->lane = (uint32_t)trace->owners.count;
    }
    trace->lanes = (uint32_t)trace->owners.count;
    mem_free(names);
}
