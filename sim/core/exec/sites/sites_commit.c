/* sites_commit.c - the commit protocols of sim/core/cc/distributed.h. All have the same stages, at different members:
 *
 *   stage                     TWO_PHASE     RECORDER_COUNTS   RECORDER_FORCES   EARLY_ANSWER
 *   prepare, flush, vote      branches      branches          branches          branches
 *   decide                    coordinator   recorder          coordinator       coordinator
 *   flush, commit point       coordinator   recorder          recorder          coordinator, without a flush
 *   answer the client         coordinator   coordinator       coordinator       coordinator
 *   publish, release          branches      branches          branches          branches
 *
 * The functions stand in the opposite order. */
#include "sim/core/exec/charge_cpu.h"
#include "sim/core/exec/sites/sites_private.h"
#include "sim/core/exec/walker/certify.h"
#include "sim/core/kernel/net.h"

static struct actor *recorder_of(const struct actor *actor) { return actor_or_null(actor->txn.family->recorder); }

static struct actor *counter_of(const struct actor *actor) {
    return attempt_of(actor)->protocol == PROTOCOL_RECORDER_COUNTS ? recorder_of(actor) : coordinator_of(actor);
}

static bool recorder_resolves(const struct world *world, const struct attempt *attempt) {
    return attempt->protocol == PROTOCOL_RECORDER_COUNTS || world->distributed.recorder_resolves;
}

/* ---- A log flush: the site's own log, then the round trip to a majority of the replicas ---- */

static bool replicate(struct world *world, struct actor *actor) {
    sites_count_in(world, actor, NULL);
    sites_continue(actor, actor->member->after_force);
    actor->member->after_force = NULL; /* the trace shows a log flush while it is set */
    return sites_delay(world, actor, net_quorum(world->cc.net, actor->txn.site), TRACE_REPLICAS);
}

static bool force_if(struct world *world, struct actor *actor, bool is_needed, phase_function *next) {
    if (!is_needed) {
        return sites_continue(actor, next);
    }
    sites_count_in(world, actor, &attempt_of(actor)->forcing);
    actor->member->after_force = next;
    sites_continue(actor, replicate);
    return charge_log(world, actor);
}

/* ---- After the commit point ---- */

static bool publish(struct world *world, struct actor *actor) {
    world->ops->commit(&world->cc, &actor->txn);
    actor->member->published = true;
    if (actor->txn.writes.count > 0 && !distribution_is_zero(&world->spec->cost.io_write)) {
        sites_hold_up_client(actor);
    }
    actor->deferred = 0;
    actor->phase = PHASE_DEFERRED;
    return true;
}

static bool force_and_publish(struct world *world, struct actor *branch) {
    return force_if(world, branch, branch->txn.writes.count > 0, publish);
}

static void send_decision(struct world *world, struct actor *from, phase_function *next) {
    for (struct actor *branch = first_branch(from); branch != NULL; branch = next_branch(branch)) {
        if (branch != from && branch->member->votes && !branch->member->published) {
            sites_send(world, from, branch, MESSAGE_COMMIT, ROUTE_LEADER, next);
        }
    }
}

static bool resolve(struct world *world, struct actor *recorder) {
    if (recorder_resolves(world, attempt_of(recorder))) {
        send_decision(world, recorder, force_and_publish);
    }
    return publish(world, recorder);
}

static bool force_and_resolve(struct world *world, struct actor *recorder) {
    return force_if(world, recorder, attempt_of(recorder)->has_writes, resolve);
}

static bool answer_client(struct world *world, struct actor *actor) {
    const struct attempt *attempt = attempt_of(actor);
    struct actor *recorder = recorder_of(actor);
    if (!recorder_resolves(world, attempt)) {
        send_decision(world, actor, publish);
    } else if (recorder != NULL && !recorder->member->published) {
        sites_send(world, actor, recorder, MESSAGE_COMMIT, ROUTE_LEADER, force_and_resolve);
    }

    certify_answer(world, actor);
    tally_commit_time(world, actor, world->agenda.now_ns - attempt->commit_start_ns);
    return publish(world, actor);
}

/* ---- The decision ---- */

/* Runs at the coordinator or at the recorder, depending on the protocol. Returns true if the actor continues in the
 * same instant. */
static bool pass_commit_point(struct world *world, struct actor *actor) {
    if (!sites_coordinate(world, actor, MOMENT_FORCED)) {
        return false;
    }

    struct actor *coordinator = coordinator_of(actor);
    actor->txn.family->committed = true;
    certify_decision(world, coordinator);
    if (world->spec->workload->events.committed != NULL) {
        world->spec->workload->events.committed(world->workload_state, coordinator->arguments, coordinator->registers);
    }

    /* The voters get the decision from answer_client or resolve. The other branches get it here. */
    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        if (!branch->member->votes) {
            sites_send(world, actor, branch, MESSAGE_COMMIT, ROUTE_BUFFERED, publish);
        }
    }

    if (actor == coordinator) {
        return answer_client(world, actor);
    }
    sites_send(world, actor, coordinator, MESSAGE_COMMIT, ROUTE_LEADER, answer_client);
    return resolve(world, actor);
}

static bool force_decision(struct world *world, struct actor *actor) {
    const struct attempt *attempt = attempt_of(actor);
    bool needs_flush = attempt->has_writes && attempt->protocol != PROTOCOL_EARLY_ANSWER;
    return force_if(world, actor, needs_flush, pass_commit_point);
}

static bool decide(struct world *world, struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    if (attempt->family.doomed) {
        return false; /* the abort is under way */
    }

    attempt->decided = true;
    attempt->family.coordinator->state = TXN_SEALED;
    if (!sites_coordinate(world, actor, MOMENT_DECIDE)) {
        return false;
    }

    if (attempt->protocol != PROTOCOL_RECORDER_FORCES) {
        return force_decision(world, actor);
    }
    sites_send(world, actor, recorder_of(actor), MESSAGE_COMMIT, ROUTE_LEADER, force_decision);
    return false;
}

void sites_appeal(void *world, struct txn *sealed, int reason) {
    if (!sealed->family->doomed && !sealed->family->committed) {
        sites_send_abort(world, actor_of(sealed), counter_of(actor_of(sealed)), (enum reason)reason);
    }
}

/* ---- The votes ---- */

static bool vote(struct world *world, struct actor *branch) {
    sites_send(world, branch, counter_of(branch), MESSAGE_VOTE, ROUTE_LEADER, decide);
    return false;
}

static bool force_and_vote(struct world *world, struct actor *branch) {
    sites_count_in(world, branch, NULL);
    bool needs_flush = branch->txn.writes.count > 0 && branch != counter_of(branch);
    return force_if(world, branch, needs_flush, vote);
}

static bool prepare(struct world *world, struct actor *branch) {
    branch->phase = PHASE_PREPARE;
    branch->machine = branch->txn.site;
    if (!walker_passes(world, branch, cc_prepare(world->ops, &world->cc, &branch->txn))) {
        return walker_goes_on(branch);
    }

    branch->txn.state = TXN_SEALED;
    sites_count_in(world, branch, &attempt_of(branch)->validating);
    sites_continue(branch, force_and_vote);
    return charge_cpu(world, branch, charge_work(world, branch));
}

/* A branch that has aborted counts as a voter, so that the votes never become complete. */
static bool must_vote(struct world *world, struct actor *branch) {
    if (branch->member->ended || branch->txn.doomed) {
        return true;
    }
    return world->distributed.votes == NULL || world->distributed.votes(&world->cc, &branch->txn);
}

/* Chooses the branches that vote, and makes one of them the recorder. */
static void choose_voters(struct world *world, struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    struct txn *first_voter = NULL;
    uint32_t voters = 0;
    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        struct txn *txn = &branch->txn;
        branch->member->votes = must_vote(world, branch);
        if (txn->writes.count > 0) {
            attempt->has_writes = true;
        }
        if (branch->member->votes) {
            voters++;
            if (first_voter == NULL) {
                first_voter = txn;
            }
        }
    }

    /* So far, the recorder is the first branch that wrote. */
    if (attempt->family.recorder == NULL || !recorder_of(actor)->member->votes) {
        attempt->family.recorder = first_voter;
    }
    attempt->family.one_phase = voters == 1 && world->spec->sites.one_phase;
}

static enum protocol choose_protocol(struct world *world, struct actor *actor) {
    bool one_phase = actor->txn.family->one_phase;
    if (recorder_of(actor) != NULL && world->distributed.protocol != NULL) {
        return world->distributed.protocol(&world->cc, &actor->txn, one_phase);
    }
    return one_phase ? PROTOCOL_RECORDER_COUNTS : PROTOCOL_TWO_PHASE;
}

/* Sends PREPARE to the voters. Returns true if the coordinator continues in the same instant. */
static bool ask_for_votes(struct world *world, struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    if (!sites_coordinate(world, actor, MOMENT_COMMIT)) {
        return false;
    }

    attempt->protocol = choose_protocol(world, actor);
    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        if (branch->member->votes) {
            sites_pass_stream(actor, branch); /* seeds the branch's random service times */
            sites_send(world, actor, branch, MESSAGE_PREPARE, ROUTE_LEADER, prepare);
            attempt->pending++;
        } else if (!attempt->family.doomed) {
            branch->txn.state = TXN_SEALED;
        }
    }

    attempt->carries_commit = false; /* only the messages up to the prepare travel with the statement's */
    sites_continue(actor, decide);
    return attempt->pending == 0; /* without voters, it decides at once */
}

bool sites_commit(struct world *world, struct actor *actor) {
    if (txn_is_branch(&actor->txn)) {
        return prepare(world, actor); /* after a wait */
    }
    attempt_of(actor)->commit_start_ns = world->agenda.now_ns;
    choose_voters(world, actor);
    return sites_continue(actor, ask_for_votes);
}
