/* sites_statement.c - sends the fragments of a statement to the sites of its rows, and merges the replies.
 *
 *   one key, or a list of keys   all sites at once; the rows keep the order of the list
 *   a scan                       all sites at once; the rows are merged in the order of keys
 *   a scan with a limit          placed by range: one site after another, until the limit is reached. Otherwise all sites
 *                                at once, because any of them may have the first rows. An UPDATE or DELETE then finds its
 *                                rows with a SELECT FOR UPDATE, and changes them by key
 *   w(x,@y) over two sites       a statement of its own reads y first
 *
 * If a fragment fails or must be repeated, one more round undoes the other fragments. */
#include <sys/param.h>

#include "sim/core/exec/charge_cpu.h"
#include "sim/core/exec/sites/sites_private.h"
#include "sim/core/exec/walker/access.h"
#include "sim/core/kernel/net.h"

static phase_function take_replies;

/* ---- The branch ---- */

static bool execute(struct world *world, struct actor *branch) {
    (void)world;
    branch->txn.statement = branch->member->statement;
    branch->phase = branch->step.kind == STEP_ROLLBACK_TO ? PHASE_ROLLBACK_TO : PHASE_STATEMENT;
    return true;
}

static bool must_repeat(const struct actor *branch) { return branch->txn.statement != branch->member->statement; }

/* Whether the branch can repeat the statement without its coordinator. */
static bool repeats_locally(struct world *world, struct actor *branch) {
    const struct distributed *ops = &world->distributed;
    const struct attempt *attempt = attempt_of(branch);
    if (attempt->fragments > 1 || attempt->source_is_read) {
        return false;
    }
    return ops->retries_here != NULL && ops->retries_here(&world->cc, &branch->txn);
}

static bool begin_fragment(struct world *world, struct actor *branch) {
    if (must_repeat(branch)) {
        if (!repeats_locally(world, branch)) {
            sites_reply(world, branch);
            return false;
        }
        branch->member->statement = branch->txn.statement;
    }
    return statement_begin(world, branch);
}

static bool undo_fragment(struct world *world, struct actor *branch) {
    branch->txn.in_statement = true;
    statement_undo(world, branch);
    sites_reply(world, branch);
    return false;
}

/* A branch has finished a request. */
static void answer(struct world *world, struct actor *branch) {
    struct attempt *attempt = attempt_of(branch);
    if (attempt->family.recorder == NULL && branch->txn.writes.count > 0) {
        attempt->family.recorder = &branch->txn;
        bool is_only_branch = attempt->fragments == 1 && next_branch(first_branch(branch)) == NULL;
        bool is_remote = branch->machine != attempt->family.gateway;
        attempt->carries_commit = attempt->autocommit && is_only_branch && is_remote;
    }
    sites_reply(world, branch);

    for (struct txn *other = attempt->family.branches; attempt->waiting > 0 && other != NULL; other = other->sibling) {
        if (other->state == TXN_WAITING && !attempt->family.doomed && world->cc.reconsider != NULL) {
            world->cc.reconsider(&world->cc, other);
        }
    }
}

void sites_next_step(void *state, const void *arguments, void *registers, const struct reply *reply,
                     struct step *step) {
    struct actor *actor = (struct actor *)(void *)((char *)step - offsetof(struct actor, step));
    struct attempt *attempt = attempt_of(actor);
    if (txn_is_branch(&actor->txn)) {
        answer(attempt->world, actor);
        step->kind = STEP_HOLD;
    } else if (attempt->has_next_step) {
        attempt->has_next_step = false;
        *step = attempt->step;
    } else {
        attempt->world->spec->workload->next(state, arguments, registers, reply, step);
    }
}

/* ---- Splitting ---- */

static bool has_keys(const struct step *step) { return step->extra != NULL && step->extra->keys != NULL; }

/* Gives the branch at a site its copy of the statement. The program's own copy may be gone before the branch ends. */
static struct actor *add_fragment(struct world *world, struct actor *actor, uint32_t site) {
    struct attempt *attempt = attempt_of(actor);
    struct actor *branch = sites_branch(world, actor, site);
    if (branch == NULL || branch->member->in_round) {
        return branch;
    }

    struct member *member = branch->member;
    member->in_statement = true;
    member->in_round = true;
    member->statement = actor->txn.statement;
    member->merged = 0;
    member->keys.count = 0;

    branch->step = attempt->step;
    if (branch->step.limit > 0) {
        branch->step.limit -= (int32_t)actor->reply.count; /* the rows that earlier sites have returned */
    }
    if (branch->step.extra != NULL) {
        member->extra = *branch->step.extra;
        if (attempt->source_is_read) {
            member->extra.reads_source = false;
        }
        branch->step.extra = &member->extra;
    }

    /* The first fragment pays the statement's CPU time. */
    branch->owed_cpu_ns += actor->owed_cpu_ns;
    actor->owed_cpu_ns = 0;
    attempt->fragments_sent++;
    return branch;
}

static void split_keys(struct world *world, struct actor *actor, const struct step *step) {
    for (int64_t i = 0; i < step->extra->key_count; i++) {
        int64_t key = step->extra->keys[i];
        struct actor *branch = add_fragment(world, actor, place_site(step->table, key));
        if (branch != NULL) {
            struct member *member = branch->member;
            vector_push(&member->keys, key);
            member->extra.keys = member->keys.items;
            member->extra.key_count = (int64_t)member->keys.count;
            branch->step.first = branch->step.last = member->keys.items[0];
        }
    }
    attempt_of(actor)->fragments = attempt_of(actor)->fragments_sent;
}

static void split_range(struct world *world, struct actor *actor, const struct step *step) {
    struct attempt *attempt = attempt_of(actor);
    bool in_sequence = step->limit > 0 && step->table->place == PLACE_RANGE;
    uint32_t first = place_site(step->table, step->first);
    attempt->fragments = step->scan ? place_span(step->table, step->first, step->last) : 1;

    do {
        add_fragment(world, actor, (first + attempt->fragments_sent) % world->cc.sites);
    } while (!in_sequence && attempt->fragments_sent < attempt->fragments && !world->stopped);
}

static enum route route_of(struct world *world, const struct actor *actor, struct actor *branch) {
    const struct step *step = &branch->step;
    if (world->distributed.route == NULL) {
        return ROUTE_LEADER;
    }

    bool has_source = step_reads_source(step);
    bool one_row = !step->scan && !has_source && branch->member->keys.count <= 1;
    const struct row *known = one_row ? txn_find_row(&branch->txn, step->table, step->first) : NULL;
    return world->distributed.route(&world->cc, &actor->txn, known, is_blind(step) && !has_source);
}

static bool send_fragments(struct world *world, struct actor *actor) {
    const struct step *step = &attempt_of(actor)->step;
    if (has_keys(step)) {
        split_keys(world, actor, step);
    } else {
        split_range(world, actor, step);
    }

    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        if (branch->member->in_round) {
            sites_request(world, branch, route_of(world, actor, branch), execute);
        }
    }
    sites_continue(actor, take_replies);
    return false;
}

/* Starts the statement in attempt.step. */
static bool send_statement(struct world *world, struct actor *actor) {
    struct step *step = &attempt_of(actor)->step;

    /* Each site applies the limit by itself, so together they could change too many rows. Such a write only locks
     * its rows here. change_found_rows changes them after the merge. */
    bool is_limited_scan = step->scan && step->limit > 0;
    bool may_overshoot =
        is_limited_scan && step->table->place != PLACE_RANGE && place_span(step->table, step->first, step->last) > 1;
    if (may_overshoot && step->kind != STEP_SELECT) {
        step->kind = STEP_SELECT;
        step->locking = LOCKING_UPDATE;
    }

    attempt_of(actor)->fragments_sent = 0;
    actor->txn.intent = (uint8_t)intent_of(step, KNOWN_NOTHING);
    actor->reply = (struct reply){0};
    actor->reply_rows.count = 0;
    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        branch->member->in_statement = false;
        branch->member->in_round = false;
    }
    return send_fragments(world, actor);
}

/* Whether the statement's source row may be at another site than a row that it writes. */
static bool has_distant_source(const struct step *step) {
    if (!step_reads_source(step)) {
        return false;
    }

    uint32_t site = place_site(statement_source_table(step), step->extra->source);
    int64_t key_count = has_keys(step) ? step->extra->key_count : 0;
    for (int64_t i = 0; i < key_count; i++) {
        if (place_site(step->table, step->extra->keys[i]) != site) {
            return true;
        }
    }

    if (place_site(step->table, step->first) != site) {
        return true;
    }
    return step->scan && place_span(step->table, step->first, step->last) > 1;
}

/* Starts a statement at a coordinator, or its fragment at a branch. Returns true if the actor continues in the same
 * instant. */
bool sites_statement(struct world *world, struct actor *actor) {
    if (txn_is_branch(&actor->txn)) {
        return begin_fragment(world, actor);
    }

    struct attempt *attempt = attempt_of(actor);
    const struct step *step = &actor->step;
    actor->txn.intent = (uint8_t)intent_of(step, KNOWN_NOTHING);
    if (!sites_coordinate(world, actor, MOMENT_STATEMENT)) {
        return false;
    }

    attempt->source_is_read = false;
    attempt->step = *step;
    if (has_distant_source(step)) { /* read the source row first; finish_statement then sends the statement */
        int64_t key = step->extra->source;
        attempt->step =
            (struct step){.kind = STEP_SELECT, .table = statement_source_table(step), .first = key, .last = key};
    }
    return send_statement(world, actor);
}

/* ---- Merging ---- */

/* The first row of the branch's reply that is not merged yet, or NULL. */
static const struct reply_row *next_row(const struct actor *branch) {
    const struct member *member = branch->member;
    if (!member->in_round || member->merged >= branch->reply.count) {
        return NULL;
    }
    return &branch->reply.rows[member->merged];
}

static void take_row(struct actor *actor, const struct actor *branch) {
    vector_push(&actor->reply_rows, branch->reply.rows[branch->member->merged++]);
    actor->reply.count++;
}

static bool is_at_limit(const struct actor *actor, const struct step *step) {
    return step->limit > 0 && actor->reply.count >= step->limit;
}

static void merge_keys(struct actor *actor, const struct step *step) {
    for (int64_t i = 0; i < step->extra->key_count; i++) {
        int64_t key = step->extra->keys[i];
        const struct actor *branch = sites_find_branch(actor, place_site(step->table, key));
        const struct reply_row *row = next_row(branch);
        if (row != NULL && row->key == key) {
            take_row(actor, branch);
        }
    }
}

static void merge_range(struct actor *actor, const struct step *step) {
    while (!is_at_limit(actor, step)) {
        const struct actor *lowest = NULL;
        int64_t lowest_key = 0;
        for (const struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
            const struct reply_row *row = next_row(branch);
            if (row == NULL) {
                continue;
            }
            if (lowest == NULL || row->key < lowest_key) {
                lowest = branch;
                lowest_key = row->key;
            }
        }

        if (lowest == NULL) {
            return;
        }
        take_row(actor, lowest);
    }
}

static bool has_failed(const struct actor *branch) {
    return must_repeat(branch) || branch->reply.status == REPLY_ERROR;
}

/* The statement has changed no row, so the read of its distant source had no effect. */
static void withdraw_source(struct world *world, struct actor *actor) {
    const struct attempt *attempt = attempt_of(actor);
    if (world->certifier == NULL || !attempt->source_is_read) {
        return;
    }

    const struct table *table = statement_source_table(&actor->step);
    int64_t key = actor->step.extra->source;
    const struct actor *reader = sites_find_branch(actor, place_site(table, key));
    certifier_withdraw(world->certifier, reader->reported, attempt->source_statement, attempt->source_statement + 1,
                       (uint16_t)table->index, key);
}

/* Undoes the fragments that succeeded. Then the program gets the error of `failed`, or the statement starts again. */
static bool undo_fragments(struct world *world, struct actor *actor, const struct actor *failed) {
    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        if (branch->member->in_statement && !has_failed(branch)) {
            sites_request(world, branch, branch->member->route, undo_fragment);
        }
    }

    withdraw_source(world, actor);
    actor->reply = (struct reply){.status = REPLY_ERROR, .reason = failed->reply.reason};
    actor->phase = must_repeat(failed) ? PHASE_STATEMENT : PHASE_NEXT;
    return attempt_of(actor)->pending == 0;
}

/* The reply came without a delay, because the statement may have carried the COMMIT. If it has not, the reply takes its
 * time here. */
static bool look_for_commit(struct world *world, struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    struct step *step = &attempt->step;
    world->spec->workload->next(world->workload_state, actor->arguments, actor->registers, &actor->reply, step);
    attempt->has_next_step = true;
    attempt->carries_commit = step->kind == STEP_COMMIT;
    if (attempt->carries_commit) {
        return true;
    }

    tally_message(world);
    return sites_delay(world, actor, net_delay(world->cc.net, attempt->family.recorder->site, actor->txn.site),
                       TRACE_REMOTE);
}

/* Turns the SELECT FOR UPDATE that has found the rows back into the program's UPDATE or DELETE. */
static bool change_found_rows(struct world *world, struct actor *actor) {
    struct member *member = actor->member;
    struct step *step = &attempt_of(actor)->step;
    member->keys.count = 0;
    for (int64_t i = 0; i < actor->reply.count; i++) {
        vector_push(&member->keys, actor->reply.rows[i].key);
    }

    member->extra = (struct step_extra){.keys = member->keys.items, .key_count = actor->reply.count};
    *step = (struct step){.kind = actor->step.kind,
                          .value = step->value,
                          .table = step->table,
                          .operand = step->operand,
                          .extra = &member->extra};
    actor->txn.statement++;
    return send_statement(world, actor);
}

/* Runs after all replies are merged. The source is the row of a subquery. Returns true if the actor continues in the
 * same instant. */
static bool finish_statement(struct world *world, struct actor *actor) {
    struct attempt *attempt = attempt_of(actor);
    actor->reply.rows = actor->reply_rows.items;

    /* So far only the source row has been read. The program's own statement follows. */
    if (!attempt->source_is_read && has_distant_source(&actor->step)) {
        attempt->source_is_read = true;
        attempt->source_statement = actor->txn.statement;
        attempt->step = actor->step;
        int64_t source_value = actor->reply.count > 0 ? actor->reply.rows[0].value : 0;
        attempt->step.operand = wrap_add(actor->step.operand, source_value);
        actor->txn.statement++;
        return send_statement(world, actor);
    }

    /* send_statement may have turned a write with a limit into SELECT FOR UPDATE. */
    bool has_only_selected = attempt->step.kind != actor->step.kind;
    if (has_only_selected && actor->reply.count > 0) {
        return change_found_rows(world, actor);
    }

    if (actor->reply.count == 0) {
        withdraw_source(world, actor);
    }
    actor->phase = PHASE_NEXT;
    if (attempt->carries_commit) {
        return look_for_commit(world, actor);
    }
    return true;
}

/* Merges the replies of one round of fragments. Returns true if the coordinator continues in the same instant. */
static bool take_replies(struct world *world, struct actor *actor) {
    const struct attempt *attempt = attempt_of(actor);
    const struct step *step = &attempt->step;
    const struct actor *failed = NULL;
    for (const struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        if (!branch->member->in_round) {
            continue;
        }
        actor->fold = digest_add(actor->fold, branch->fold);

        /* A branch that repeats the statement has given it a higher number. */
        actor->txn.statement = MAX(actor->txn.statement, branch->txn.statement);

        /* A repetition takes precedence over an error. */
        bool is_first_failure = failed == NULL && has_failed(branch);
        if (is_first_failure || must_repeat(branch)) {
            failed = branch;
        }
    }
    if (failed != NULL) {
        return undo_fragments(world, actor, failed);
    }

    if (has_keys(step)) {
        merge_keys(actor, step);
    } else {
        merge_range(actor, step);
    }
    for (const struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        branch->member->in_round = false;
    }

    if (attempt->fragments_sent < attempt->fragments && !is_at_limit(actor, step)) {
        return send_fragments(world, actor);
    }
    return finish_statement(world, actor);
}

/* ---- Savepoints ---- */

/* Rolls back to a savepoint. Returns true if the actor continues in the same instant. */
bool sites_rollback_to(struct world *world, struct actor *actor) {
    if (txn_is_branch(&actor->txn)) {
        return walker_phases[PHASE_ROLLBACK_TO](world, actor);
    }

    uint32_t first_undone = actor->savepoints[actor->step.savepoint];
    for (struct actor *branch = first_branch(actor); branch != NULL; branch = next_branch(branch)) {
        bool has_run_since_savepoint = branch->member->statement >= first_undone;
        if (has_run_since_savepoint) {
            branch->step = actor->step;
            branch->savepoints[actor->step.savepoint] = first_undone;
            sites_request(world, branch, ROUTE_LEADER, execute);
        } else if (branch->txn.site == actor->txn.site && branch->txn.state == TXN_ACTIVE && !branch->txn.doomed) {
            /* The local branch has nothing to undo. To behave as in a run with one site, it still calls the algorithm,
             * which may recount its locks, and its work so far is charged. */
            if (world->ops->distributed == NULL) {
                cc_rollback(world->ops, &world->cc, &branch->txn, first_undone);
            }
            actor->owed_undo_ns += charge_work(world, branch);
        }
    }

    /* If branches got a request, they pay for the rollback, and the coordinator awaits their replies. */
    actor->branches_undo = attempt_of(actor)->pending > 0;
    sites_continue(actor, walker_phases[PHASE_ROLLBACK_TO]);
    return attempt_of(actor)->pending == 0;
}
