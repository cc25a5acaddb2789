#include "sim/core/exec/rare_deadlock.h"

#include <sys/param.h>

#include "sim/core/base/random/random.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/core/exec/walker/walker.h"
#include "sim/core/exec/world.h"
#include "sim/core/store/part.h"

enum { LOCKS_MAX = 16, GATES_MAX = 4, IMITATIONS_MAX = 200 };
#define CROSSINGS_ENOUGH 300
#define SAMPLING_WORK    5e5
#define WORK_MAX         2e6   /* no imitation begins after it. The last one gets as much again to drain */
#define GAP_MAX_S        36000 /* rarer deadlocks do not count */
#define JAM_BLOCKED      2000  /* deadlock searches among more waiters are slow */

/* The first exclusive locks that an attempt has asked for. */
struct lock_sequence {
    uint64_t attempt, names[LOCKS_MAX];
    int64_t asked_ns[LOCKS_MAX];
    int count;
};

struct rare_deadlock {
    struct cc_ops hooked_ops;
    const struct cc_ops *own_ops;
    VECTOR(struct lock_sequence) sequences; /* by the transaction's slot */

    /* the samples */
    struct id_map spans_ns; /* the sum of the spans of each ordered pair of locks */
    double crossings, crossed_ns, sampled_ns;
    int64_t latest_sample_ns;
    int64_t samples, live_sum, blocked_sum;

    /* the imitations */
    int imitations;
    double crossed_since_ns;         /* like crossed_ns, since the last imitation */
    int64_t release_ns;              /* when the imitated deadlock ends; 0 once its backlog has drained */
    int64_t calm_live, calm_blocked; /* its backlog has drained at these numbers of transactions */
};

/* ---- The order of locks ---- */

static struct lock_sequence *sequence_of(struct rare_deadlock *state, const struct txn *txn) {
    while (state->sequences.count <= txn->slot) {
        vector_push(&state->sequences, (struct lock_sequence){0});
    }

    struct lock_sequence *locks = &state->sequences.items[txn->slot];
    if (locks->attempt != txn->id) {
        locks->attempt = txn->id;
        locks->count = 0;
    }
    return locks;
}

static uint64_t pair_of(uint64_t first, uint64_t second) { return random_mix(random_mix(first + 1) + second) | 1; }

static void note_lock(struct world *world, const struct txn *txn, uint64_t name) {
    struct lock_sequence *locks = sequence_of(world->rare_deadlock, txn);
    for (int i = 0; i < locks->count; i++) {
        if (locks->names[i] == name) {
            return;
        }
    }
    if (locks->count < LOCKS_MAX) {
        locks->names[locks->count] = name;
        locks->asked_ns[locks->count++] = world->agenda.now_ns;
    }
}

static void note_row(struct world *world, const struct txn *txn, const struct row *row, bool is_shared,
                     enum patience patience) {
    bool is_index_entry = row->table->owner != NULL;
    if (is_shared) {
        world->result->rare_deadlocks.has_shared_locks = true;
    } else if (patience == BLOCK && !is_index_entry) {
        note_lock(world, txn, pair_of((uint64_t)row->table->index, (uint64_t)row->key));
    }
}

/* Many algorithms lock a row when they read it, and then get no claim. */
static enum cc_status read_row(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                               enum patience patience, struct version **seen) {
    struct world *world = cc->harness->world;
    enum cc_status status = world->rare_deadlock->own_ops->read(cc, txn, row, intent, patience, seen);
    if (intent != SEE && row->claimed != CLAIMED_NOT) {
        note_row(world, txn, row, intent == SEE_SHARE, patience);
    }
    return status;
}

static enum cc_status claim(struct cc *cc, struct txn *txn, struct row *row, enum change change, enum patience patience,
                            struct version **base) {
    struct world *world = cc->harness->world;
    note_row(world, txn, row, change == LOCK_SHARE, patience);
    return world->rare_deadlock->own_ops->claim(cc, txn, row, change, patience, base);
}

static enum cc_status lock_table(struct cc *cc, struct txn *txn, struct table *table, enum table_mode mode) {
    struct world *world = cc->harness->world;
    const struct part *part = txn->current.part;
    if (part != NULL && part->advisory != PART_NO_ADVISORY) {
        note_lock(world, txn, (uint64_t)part->name);
    }
    return world->rare_deadlock->own_ops->engine->lock_table(cc, txn, table, mode);
}

/* ---- The gap between two deadlocks ---- */

/* Adds a span of the pair `own`, and returns the spans of the opposite pair so far. */
static int64_t match_span(struct id_map *spans, uint64_t own, uint64_t opposite, int64_t span_ns) {
    if (span_ns > 0) {
        id_map_find_or_add(spans, own)->count += span_ns;
    }
    const struct id_entry *entry = id_map_find(spans, opposite);
    return entry != NULL ? entry->count : 0;
}

/* The spans of the sampled transactions that cross this one. Two transactions cannot deadlock if both have first taken
 * the same lock, a *gate*. */
static double crossed_ns(struct rare_deadlock *state, const struct lock_sequence *locks, bool adds_sample) {
    const uint64_t *names = locks->names;
    int64_t sum_ns = 0;
    for (int x = 0; x < locks->count; x++) {
        for (int y = x + 1; y < locks->count; y++) {
            int64_t span_ns = adds_sample ? locks->asked_ns[y] - locks->asked_ns[x] : 0;
            uint64_t own = pair_of(names[x], names[y]), opposite = pair_of(names[y], names[x]);
            int64_t gated_ns = 0;
            for (int gate = 0; gate < MIN(x, GATES_MAX); gate++) {
                int64_t behind_ns =
                    match_span(&state->spans_ns, pair_of(names[gate], own), pair_of(names[gate], opposite), span_ns);
                gated_ns = MAX(gated_ns, behind_ns);
            }
            sum_ns += match_span(&state->spans_ns, own, opposite, span_ns) - gated_ns;
        }
    }
    return (double)sum_ns;
}

static double work_of(const struct world *world) {
    return (double)(world->agenda.handled + world->result->program_work);
}

static void sample(struct world *world, const struct actor *actor, const struct lock_sequence *locks) {
    struct rare_deadlock *state = world->rare_deadlock;
    struct rare_deadlock_estimate *estimate = &world->result->rare_deadlocks;
    bool is_behind_deadlock = 4 * actor->wait_ns > world->spec->imitated_deadlock_ns;
    if (!is_behind_deadlock) {
        double own_ns = crossed_ns(state, locks, /*adds_sample=*/true);
        state->sampled_ns += (double)(world->agenda.now_ns - state->latest_sample_ns);
        state->samples++;
        state->live_sum += world->tally.live;
        state->blocked_sum += world->tally.blocked;
        if (own_ns > 0) {
            state->crossed_ns += own_ns;
            state->crossings++;
            estimate->has_crossings = true;
        }
    }
    state->latest_sample_ns = world->agenda.now_ns;
    if (state->crossings < CROSSINGS_ENOUGH && work_of(world) < SAMPLING_WORK) {
        return;
    }

    /* Two spans at random times overlap with the chance (a + b) / time. The sum has only the earlier of the two. */
    if (estimate->has_crossings) {
        estimate->gap_s = state->sampled_ns * state->sampled_ns / (2 * state->crossed_ns) / 1e9;
    }
    if (!estimate->has_crossings || estimate->gap_s > GAP_MAX_S) {
        world_stop(world, RUN_OK, "");
    }
}

/* ---- The imitations ---- */

static void await_calm(struct world *world) {
    struct rare_deadlock *state = world->rare_deadlock;
    int64_t since_ns = world->agenda.now_ns - state->release_ns;
    bool lasts_too_long = since_ns > world->spec->imitated_deadlock_ns * 4 * RARE_DEADLOCK_JAM_TIMERS;
    if (since_ns > 0 && world->tally.live <= state->calm_live && world->tally.blocked <= state->calm_blocked) {
        state->release_ns = 0;
    } else if (lasts_too_long && !demand_of(world->spec).is_open) {
        world_stop(world, RUN_TOO_MANY_LIVE, ""); /* clients build no backlog, so their jam shows in its length */
    }
}

/* A transaction is chosen in proportion to its crossings, so hot rows stay locked as often as they deadlock. */
static bool is_chosen(struct rare_deadlock *state, const struct lock_sequence *locks) {
    state->crossed_since_ns += crossed_ns(state, locks, /*adds_sample=*/false);
    return state->crossed_since_ns > 3 * state->crossed_ns / state->crossings;
}

static bool imitate(struct world *world, struct actor *actor) {
    struct rare_deadlock *state = world->rare_deadlock;
    world->result->rare_deadlocks.omitted_s += world->result->rare_deadlocks.gap_s;
    state->imitations++;
    state->crossed_since_ns = 0;
    state->release_ns = world->agenda.now_ns + world->spec->imitated_deadlock_ns;
    state->calm_live = world->tally.live;
    state->calm_blocked = world->tally.blocked;

    /* This moment may be unusually calm. Clients count as jammed unless they calm down in time, so they need only
     * return to their means. */
    if (!demand_of(world->spec).is_open) {
        state->calm_live = MAX(state->calm_live, state->live_sum / state->samples);
        state->calm_blocked = MAX(state->calm_blocked, state->blocked_sum / state->samples);
    }
    return charge_delay(world, actor, world->spec->imitated_deadlock_ns);
}

static bool has_enough_imitations(const struct world *world) {
    return world->rare_deadlock->imitations == IMITATIONS_MAX ||
           world->result->rare_deadlocks.omitted_s > RARE_DEADLOCK_HORIZON_S || work_of(world) > WORK_MAX;
}

/* The transaction has all its locks when it asks to commit. */
static bool prepare(struct world *world, struct actor *actor) {
    struct rare_deadlock *state = world->rare_deadlock;
    struct lock_sequence *locks = sequence_of(state, &actor->txn);
    if (world->tally.blocked > JAM_BLOCKED) {
        world_stop(world, RUN_TOO_MANY_LIVE, "");
    } else if (world->result->rare_deadlocks.gap_s == 0) {
        sample(world, actor, locks);
    } else if (state->release_ns > 0 && work_of(world) < 2 * WORK_MAX) {
        await_calm(world);
    } else if (has_enough_imitations(world)) {
        world_stop(world, RUN_OK, "");
    } else if (is_chosen(state, locks)) {
        return imitate(world, actor);
    }

    locks->count = 0; /* a wait repeats this phase */
    return walker_phases[PHASE_PREPARE](world, actor);
}

void rare_deadlock_start(struct world *world) {
    struct rare_deadlock *state = mem_new(1, sizeof *state);
    state->own_ops = world->ops;
    state->hooked_ops = *world->ops;
    state->hooked_ops.read = read_row;
    state->hooked_ops.claim = claim;

    world->rare_deadlock = state;
    world->ops = &state->hooked_ops;
    world->phases[PHASE_PREPARE] = prepare;
    if (world->engine.lock_table != NULL) {
        world->engine.lock_table = lock_table;
    }
}

void rare_deadlock_finish(struct world *world) {
    struct rare_deadlock *state = world->rare_deadlock;
    world->result->rare_deadlocks.has_shared_locks |= world->cc.lock_upgrades > 0; /* a plain read has no claim */
    world->ops = state->own_ops;
    world->rare_deadlock = NULL;

    id_map_free(&state->spans_ns);
    vector_free(&state->sequences);
    mem_free(state);
}
