#include "sim/core/exec/walker/checkpoint.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/exec/charge_cpu.h"
#include "sim/core/exec/walker/certify.h"
#include "sim/core/exec/walker/walker.h"
#include "sim/core/exec/world.h"

static char *registers_of(const struct world *world, const struct actor *actor, size_t index) {
    return actor->checkpoints.registers + index * world->actors.registers_size;
}

void checkpoint_take(struct world *world, struct actor *actor) {
    size_t index = actor->checkpoints.count;
    size_t capacity = actor->checkpoints.capacity;
    struct checkpoint taken = {.statement = actor->txn.statement,
                               .rows = (uint32_t)actor->txn.rows.count,
                               .fold = actor->fold,
                               .step = actor->step};
    memcpy(taken.savepoints, actor->savepoints, sizeof taken.savepoints);
    vector_push(&actor->checkpoints, taken);

    if (actor->checkpoints.capacity != capacity) {
        size_t size = world->actors.registers_size;
        actor->checkpoints.registers = mem_resize(actor->checkpoints.registers, actor->checkpoints.capacity, size);
    }
    memcpy(registers_of(world, actor, index), actor->registers, world->actors.registers_size);
}

void checkpoint_free(struct actor *actor) {
    vector_free(&actor->checkpoints);
    mem_free(actor->checkpoints.registers);
}

/* Forgets the reads, scans and first visits of the statements from `mark` on. */
static void forget(struct txn *txn, uint32_t mark, uint32_t rows) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (row->read_statement >= mark) {
            row->read_statement = 0;
            row->kept = false;
        }
        if (i >= rows) {
            row->visited = false;
        }
    }

    while (txn->scans.count > 0 && txn->scans.items[txn->scans.count - 1].statement >= mark) {
        txn->scans.count--;
    }
}

static void restore(struct world *world, struct actor *actor, size_t index) {
    const struct checkpoint *to = &actor->checkpoints.items[index];
    const struct workload_ops *workload = world->spec->workload;
    memcpy(actor->registers, registers_of(world, actor, index), world->actors.registers_size);
    memcpy(actor->savepoints, to->savepoints, sizeof actor->savepoints);
    actor->fold = to->fold;
    actor->step = to->step;
    actor->reply = (struct reply){0};
    actor->at_source = false;
    actor->checkpoints.count = index;

    if (workload->events.restored != NULL) {
        workload->events.restored(world->workload_state, actor->arguments, actor->registers, &actor->step);
    }
}

/* Rolls the attempt back to the start of statement txn->back_to. That statement has a checkpoint, because it was
 * started and not undone. Always returns false: the actor does not continue in this call. */
bool checkpoint_go_back(struct world *world, struct actor *actor) {
    struct txn *txn = &actor->txn;
    uint32_t target_statement = txn->back_to;
    size_t index = actor->checkpoints.count;
    while (index > 0 && actor->checkpoints.items[index - 1].statement >= target_statement) {
        index--;
    }
    CHECK(index < actor->checkpoints.count && actor->checkpoints.items[index].statement == target_statement);

    uint32_t writes_before = txn->writes.count;
    walker_end_wait(world, actor);
    world->ops->back(&world->cc, txn, target_statement);
    certify_back(world, actor, target_statement);
    txn_undo(txn, &world->store, target_statement, world_is_private(world));
    forget(txn, target_statement, actor->checkpoints.items[index].rows);
    world->tally.partial_rollbacks++;
    world->tally.statements_kept += index; /* each earlier checkpoint stands for one statement */

    restore(world, actor, index);
    txn->doomed = false;
    txn->back_to = 0;
    txn->backs++;
    txn->reason = REASON_NONE;
    if (actor->step.kind == STEP_HOLD) { /* the restored program pauses instead of repeating the statement */
        actor->phase = PHASE_NEXT;
        return false;
    }

    /* The repeated statement gets a new number, and so a new checkpoint. */
    txn->statement++;
    checkpoint_take(world, actor);
    actor->phase = PHASE_STATEMENT;
    int64_t service_ns = charge_undo(world, actor, writes_before - txn->writes.count);
    bool takes_no_time = charge_cpu(world, actor, service_ns);
    if (takes_no_time) {
        /* Schedule an event even without a cost, so that the transactions woken by the rollback run first. */
        agenda_schedule(&world->agenda, txn->slot, world->agenda.now_ns);
    }
    return false;
}
