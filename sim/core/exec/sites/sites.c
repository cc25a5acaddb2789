/* sites.c - the members of an attempt: how they begin, wait, abort and end. */
#include "sim/core/exec/sites/sites.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/charge_cpu.h"
#include "sim/core/exec/measure/tally_time.h"
#include "sim/core/exec/sites/sites_private.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/core/exec/walker/certify.h"

/* ---- Joining ---- */

static void join(struct attempt *attempt, struct actor *actor, uint32_t site) {
    if (actor->member == NULL) {
        actor->member = mem_new(1, sizeof *actor->member);
    }
    *actor->member = (struct member){.keys = actor->member->keys, .paying = actor->member->paying};
    actor->txn.family = &attempt->family;
    actor->txn.sibling = NULL;
    actor->txn.site = site;
    actor->machine = site;
    attempt->references++;
}

static uint32_t client_site(const struct world *world, const struct actor *actor) {
    const struct workload_ops *workload = world->spec->workload;
    int site;
    if (workload->sites.client != NULL) {
        site = workload->sites.client(world->workload_state, actor->arguments);
    } else {
        ptrdiff_t type = actor->type != NULL ? actor->type - world->result->types : 0;
        site = world->sites->type_sites[type];
    }
    if (site >= 0) {
        return (uint32_t)site;
    }

    uint64_t number = actor->terminal > 0 ? actor->terminal : actor->number;
    return world->sites->client_sites[(number - 1) % world->cc.sites];
}

static void open_attempt(struct world *world, struct actor *actor) {
    const struct workload_ops *workload = world->spec->workload;
    struct attempt *attempt = pool_get(&world->sites->attempts);
    *attempt = (struct attempt){.family = {.coordinator = &actor->txn, .gateway = client_site(world, actor)},
                                .world = world,
                                .client = actor,
                                .coordinator_slot = actor->txn.slot,
                                .reported = actor->reported};

    bool allows_autocommit = world->distributed.commits_with_statement && world->spec->sites.one_phase;
    if (allows_autocommit && workload->requests.declares != NULL) {
        enum declaration said = workload->requests.declares(world->workload_state, actor->arguments);
        attempt->autocommit = (said & DECLARES_NO_BEGIN_TRIP) != 0;
    }

    join(attempt, actor, attempt->family.gateway);
    actor->account.delayed_until_ns = attempt->delayed_until_ns;
}

static bool finish_begin(struct world *world, struct actor *actor) {
    if (!sites_coordinate(world, actor, MOMENT_BEGIN)) {
        return false;
    }
    actor->phase = PHASE_NEXT;
    if (!actor->begin_trip) {
        return true;
    }
    charge_expect_message(world, actor);
    return charge_delay(world, actor, charge_draw(actor, &world->spec->cost.round_trip));
}

static bool phase_begin(struct world *world, struct actor *actor) {
    if (actor->txn.family == NULL) {
        open_attempt(world, actor);
    }
    if (!walker_passes(world, actor, cc_begin(world->ops, &world->cc, &actor->txn))) {
        return walker_goes_on(actor);
    }
    return sites_continue(actor, txn_is_branch(&actor->txn) ? actor->member->next : finish_begin);
}

struct actor *sites_find_branch(const struct actor *coordinator, uint32_t site) {
    struct actor *branch = first_branch(coordinator);
    while (branch != NULL && branch->txn.site != site) {
        branch = next_branch(branch);
    }
    return branch;
}

static void inherit(struct world *world, struct actor *branch, const struct actor *coordinator) {
    struct txn *txn = &branch->txn;
    const struct txn *parent = &coordinator->txn;
    CHECK(txn->state == TXN_IDLE && txn->rows.count == 0);

    txn->id = attempt_id(attempt_serial(parent->id), txn->slot);
    txn->age = parent->age;
    txn->attempts = parent->attempts;
    txn->declared = parent->declared;
    txn->lock_timeout_ns = parent->lock_timeout_ns;
    txn->search.victim_count = parent->search.victim_count;

    txn->doomed = false;
    txn->last_lock = false;
    txn->in_statement = false;
    txn->reason = REASON_NONE;
    txn->statement = 0;
    txn->work = (struct work){0};
    world_set_level(world, txn, (enum level)parent->asked);
    memset(txn->tail, 0, world->ops->txn_size);
    by_table_zero(&txn->tables);

    branch->terminal = coordinator->terminal;
    branch->number = coordinator->number;
    branch->attempts = coordinator->attempts;
    branch->type = coordinator->type;
    branch->attempt_start_ns = coordinator->attempt_start_ns;
    branch->cpu_ns = branch->owed_cpu_ns = 0;
    branch->fold = 0;
}

/* Returns the attempt's branch at the site, and creates it if it is missing. Returns NULL if the run stops. */
struct actor *sites_branch(struct world *world, struct actor *coordinator, uint32_t site) {
    struct txn **link = &coordinator->txn.family->branches;
    for (; *link != NULL; link = &(*link)->sibling) {
        if ((*link)->site == site) {
            return actor_of(*link);
        }
    }

    struct actor *branch = actor_acquire(world);
    if (branch == NULL) {
        world_stop(world, RUN_TOO_MANY_LIVE,
                   "run stopped: the transactions and their branches at the sites number more than a million. Lower "
                   "system.terminals or system.arrival_rate.");
        return NULL;
    }

    inherit(world, branch, coordinator);
    join(attempt_of(coordinator), branch, site);
    *link = &branch->txn;

    struct machine *machine = world_machine(world, site);
    if (!machine->is_used) {
        machine->is_used = true;
        world->sites_used++;
    }
    certify_branch(world, branch, coordinator);
    return branch;
}

/* ---- Time by cause: members work in parallel, so the attempt takes the first cause that any member has ---- */

static enum time_cause cause_of(const struct attempt *attempt) {
    if (attempt->waiting > 0) {
        return TIME_LOCK_WAIT;
    }
    if (attempt->forcing > 0) {
        return TIME_LOG;
    }
    return attempt->validating > 0 ? TIME_VALIDATION : TIME_USEFUL;
}

static void update_cause(struct world *world, const struct attempt *attempt) {
    struct actor *coordinator = actor_or_null(attempt->family.coordinator);
    if (coordinator != NULL) {
        tally_time_settle(world, coordinator);
        coordinator->account.cause = cause_of(attempt);
    }
}

void sites_count_in(struct world *world, struct actor *actor, uint32_t *count) {
    if (actor->member->counted_in != NULL) {
        --*actor->member->counted_in;
    }
    if (count != NULL) {
        ++*count;
    }
    actor->member->counted_in = count;
    update_cause(world, attempt_of(actor));
}

/* ---- Waiting ---- */

void sites_wait_begins(struct world *world, struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    if (coordinator_of(actor) == NULL) {
        return;
    }

    attempt->waiting++;
    if (attempt->waiting == 1) {
        attempt->waiting_since_ns = world->agenda.now_ns;
        tally_wait(world, actor);
        tally_blocked(world, coordinator_of(actor), 1);
        update_cause(world, attempt);
    }
}

void sites_wait_ends(struct world *world, const struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    if (attempt->waiting == 0) {
        return;
    }

    attempt->waiting--;
    if (attempt->waiting == 0) {
        coordinator_of(actor)->wait_ns += world->agenda.now_ns - attempt->waiting_since_ns;
        tally_blocked(world, coordinator_of(actor), -1);
        update_cause(world, attempt);
    }
}

/* ---- Work that outlasts the coordinator: invariant 4 ---- */

void sites_hold_up_client(struct actor *branch) {
    struct actor *client = attempt_of(branch)->client;
    /* In an open system or after a client timeout, the actor may carry another request by now. */
    bool is_same_transaction = client->live && client->number == branch->number;
    bool keeps_actor = branch->terminal > 0 && !client->is_abandoned;
    if (client->terminal == branch->terminal && (keeps_actor || is_same_transaction)) {
        branch->member->holds_up = client;
        client->member->paying++;
    }
}

static void let_client_go(struct world *world, struct actor *branch) {
    struct actor *client = branch->member->holds_up;
    if (client == NULL) {
        return;
    }

    client->member->paying--;
    if (client->member->paying == 0 && client->member->awaits_paying) {
        client->member->awaits_paying = false;
        agenda_schedule_urgent(&world->agenda, client->txn.slot);
    }
}

/* If this returns false, the client pauses, and its current phase runs again. */
static bool branches_have_paid(struct actor *client) {
    client->member->awaits_paying = client->member->paying > 0;
    return !client->member->awaits_paying;
}

/* PHASE_RESTART and PHASE_ROLLED_BACK. */
static bool phase_after_undo(struct world *world, struct actor *actor) {
    if (!branches_have_paid(actor)) {
        return false;
    }
    return walker_phases[actor->phase](world, actor);
}

/* ---- Ending ---- */

void sites_drop_reference(struct world *world, struct attempt *attempt) {
    attempt->references--;
    if (attempt->references > 0) {
        return;
    }

    certify_family_end(world, attempt->reported, attempt->family.committed);
    for (struct txn *branch = attempt->family.branches; branch != NULL; branch = branch->sibling) {
        branch->family = NULL;
        actor_release(world, actor_of(branch));
    }
    pool_put(&world->sites->attempts, attempt);
}

/* Runs the walker's last phase of an attempt for the coordinator, which then leaves its family. */
static bool end_coordinator(struct world *world, struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    tally_time_settle(world, actor);
    actor->account.delayed_until_ns = NULL;
    bool continues = walker_phases[actor->phase](world, actor);
    attempt->family.coordinator = NULL;
    actor->txn.family = NULL;
    sites_drop_reference(world, attempt);
    return continues;
}

static bool leave(struct world *world, struct actor *branch) {
    sites_send_notice(world, branch);
    let_client_go(world, branch);
    sites_drop_reference(world, attempt_of(branch));
    return false;
}

static void end_branch(struct world *world, struct actor *branch) {
    bool is_remote = branch->machine != branch->txn.family->gateway;
    tally_rows_visited(world, branch->txn.rows.count - branch->txn.locks.granule_count, is_remote);
    if (world->trace != NULL) {
        trace_ends(world, branch, TRACE_RELEASE, NULL);
    }

    txn_clear(&branch->txn, &world->store);
    tally_versions(world);
    branch->txn.state = TXN_IDLE;
    branch->txn.doomed = false;
    branch->paid_deadlock = false;
    branch->member->ended = true;
    sites_continue(branch, leave);
}

static bool phase_release(struct world *world, struct actor *actor) {
    if (!txn_is_branch(&actor->txn)) {
        if (!branches_have_paid(actor)) {
            return false;
        }
        for (const struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
            actor->account.sequence.branch_cpu_ns += branch->cpu_ns;
        }
        return end_coordinator(world, actor);
    }

    if (world->ops->release != NULL) {
        world->ops->release(&world->cc, &actor->txn);
    }
    tally_branch_commit(world, actor);
    end_branch(world, actor);
    return true;
}

/* ---- Aborts: a branch releases its locks at once. The other branches follow when the coordinator has told them. ---- */

/* The coordinator and the branch at its site share their CPUs, so the coordinator pays for both in one service. */
static void pay_for_local_branch(struct world *world, struct actor *coordinator) {
    struct actor *branch = sites_find_branch(coordinator, coordinator->txn.site);
    if (branch != NULL && !branch->member->is_paid_for) {
        branch->member->is_paid_for = true;
        coordinator->owed_undo_ns += charge_undo(world, branch, branch->txn.writes.count);
    }
}

/* Rolls the branch back, and notifies its coordinator. Returns true if that takes no time. */
static bool abort_branch(struct world *world, struct actor *branch) {
    struct txn *txn = &branch->txn;
    struct actor *coordinator = coordinator_of(branch);
    if (coordinator != NULL && coordinator->txn.site == txn->site) {
        pay_for_local_branch(world, coordinator);
    }
    int64_t service_ns = 0;
    if (!branch->member->is_paid_for) {
        service_ns = charge_undo(world, branch, txn->writes.count);
    }

    /* The next attempt inherits from the coordinator how often the transaction was a deadlock victim. */
    if (coordinator != NULL && coordinator->txn.search.victim_count < txn->search.victim_count) {
        coordinator->txn.search.victim_count = txn->search.victim_count;
    }

    /* If the abort takes time, the message to the coordinator is only written here, and is sent after that time. */
    if (coordinator != NULL && service_ns > 0) {
        sites_write_notice(world, branch);
    } else {
        sites_send_abort(world, branch, coordinator, (enum reason)txn->reason);
    }

    walker_end_wait(world, branch);
    if (txn->state != TXN_IDLE) {
        cc_abort(world->ops, &world->cc, txn);
    }
    txn_undo(txn, &world->store, /*mark=*/0, world_is_private(world));
    end_branch(world, branch);

    charge_leave(world, branch);
    sites_count_in(world, branch, NULL); /* it no longer counts as flushing or validating */
    agenda_cancel(&world->agenda, txn->slot);
    service_ns += charge_work(world, branch); /* the work since the coordinator paid */
    if (service_ns > 0) {
        sites_hold_up_client(branch);
    }
    return charge_cpu(world, branch, service_ns);
}

/* Also runs for a rollback. */
static bool abort_coordinator(struct world *world, struct actor *actor) {
    actor->txn.family->doomed = true;
    actor->branches_undo = first_branch(actor) != NULL;
    pay_for_local_branch(world, actor);

    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        if (!branch->member->ended) {
            sites_send_abort(world, actor, branch, (enum reason)actor->txn.reason);
        }
    }

    while (attempt_of(actor)->waiting > 0) {
        sites_wait_ends(world, actor);
    }
    return end_coordinator(world, actor);
}

static bool phase_abort(struct world *world, struct actor *actor) {
    CHECK(!attempt_of(actor)->decided);
    actor->txn.family->doomed = true;
    if (!txn_is_branch(&actor->txn)) {
        actor->paid_deadlock = true; /* the victim's branch has paid */
        return abort_coordinator(world, actor);
    }

    if (!walker_pay_deadlock(world, actor)) {
        return false;
    }
    return abort_branch(world, actor);
}

bool sites_abort(struct world *world, struct actor *actor, enum reason reason) {
    if (!txn_is_branch(&actor->txn)) {
        txn_doom(&world->cc, &actor->txn, reason);
        return false;
    }
    actor->txn.reason = (uint8_t)reason;
    actor->txn.doomed = true;
    actor->txn.family->doomed = true;
    return sites_continue(actor, abort_branch);
}

/* ---- The run ---- */

static bool phase_sites(struct world *world, struct actor *actor) { return actor->member->next(world, actor); }

static void place_clients(struct world *world) {
    struct sites *sites = world->sites;
    sites->client_sites = mem_new(world->cc.sites, sizeof *sites->client_sites);
    for (uint32_t ordinal = 0; ordinal < world->cc.sites; ordinal++) {
        sites->client_sites[ordinal] = geography_client_site(world->spec, ordinal);
    }

    size_t types = MAX(world->result->type_count, 1);
    sites->type_sites = mem_new(types, sizeof *sites->type_sites);
    for (size_t type = 0; type < types; type++) {
        sites->type_sites[type] = geography_type_site(world->spec, type);
    }
}

void sites_open(struct world *world) {
    if (world->cc.sites == 1) {
        return;
    }

    /* spec_fits_sites refuses the other algorithms, and partial rollbacks (keeps_programs). */
    CHECK((world->ops->flags & CC_SITES) != 0 && !world->cc.keeps_programs);

    world->sites = mem_new(1, sizeof *world->sites);
    pool_init(&world->sites->attempts, sizeof(struct attempt));
    sites_messages_open(world);
    place_clients(world);
    for (int i = 0; i < world->store.table_count; i++) {
        place_table(&world->store.tables[i], world->cc.sites, geography_place(world->spec, i));
    }

    world->workload_next = sites_next_step;
    world->harness.appeal = sites_appeal;
    world->phases[PHASE_BEGIN] = phase_begin;
    world->phases[PHASE_STATEMENT] = sites_statement;
    world->phases[PHASE_ROLLBACK_TO] = sites_rollback_to;
    world->phases[PHASE_PREPARE] = sites_commit;
    world->phases[PHASE_RELEASE] = phase_release;
    world->phases[PHASE_ROLLBACK] = abort_coordinator;
    world->phases[PHASE_ABORT] = phase_abort;
    world->phases[PHASE_RESTART] = world->phases[PHASE_ROLLED_BACK] = phase_after_undo;
    world->phases[PHASE_SITES] = phase_sites;
}

void sites_settle(struct world *world) {
    world->harness.publishing = NULL;
    if (world->sites == NULL) {
        return;
    }

    for (size_t i = 0; i < world->actors.count; i++) {
        struct actor *actor = world->actors.items[i];
        if (txn_is_branch(&actor->txn) && actor->txn.family->committed && !actor->member->published) {
            txn_publish(&actor->txn, &world->store, world_is_private(world));
        }
    }
}

void sites_close(struct world *world) {
    if (world->sites == NULL) {
        return;
    }

    for (size_t i = 0; i < world->actors.count; i++) {
        struct member *member = world->actors.items[i]->member;
        if (member != NULL) {
            vector_free(&member->keys);
            mem_free(member);
        }
    }

    pool_free(&world->sites->attempts);
    pool_free(&world->sites->messages);
    mem_free(world->sites->client_sites);
    mem_free(world->sites->type_sites);
    mem_free(world->sites);
}
