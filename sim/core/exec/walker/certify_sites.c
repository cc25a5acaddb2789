/* certify_sites.c - reports the families of a run with several sites to the certifier (sim/core/certifier/certifier_sites.h). */
#include "sim/core/certifier/certifier_sites.h"
#include "sim/core/exec/walker/certify.h"
#include "sim/core/kernel/clock.h"

static_assert((int)REAL_TIME_NONE == (int)CERTIFIER_ANY_TIME && (int)REAL_TIME_FRESH == (int)CERTIFIER_FRESH &&
                  (int)REAL_TIME_STRICT == (int)CERTIFIER_STRICT,
              "algorithms and certifier number the promises alike");

/* Covers the distance of a timestamp from its clock: logical ticks, uncertainty, and the steps of an oracle. */
enum { LOOKBACK_MARGIN_NS = 1000000000 };

/* An algorithm without timestamps reads the newest version, and holds its locks beyond the decision. */
static enum real_time promise_of(struct world *world) {
    if (world->ops->distributed == NULL) {
        return world->level == LEVEL_SER ? REAL_TIME_STRICT : REAL_TIME_FRESH;
    }
    return world->distributed.real_time != NULL ? world->distributed.real_time(&world->cc) : REAL_TIME_NONE;
}

void certify_distribute(struct world *world) {
    enum real_time promise = promise_of(world);
    int64_t lookback_ns = 0;
    bool may_read_past = promise == REAL_TIME_NONE || world->cc.staleness_max_ns > 0;
    if (world->ops->distributed != NULL && may_read_past) {
        lookback_ns = world->cc.staleness_max_ns + 2 * clock_error_max(world->cc.clocks) + LOOKBACK_MARGIN_NS;
    }
    certifier_distribute(world->certifier, (enum certifier_real_time)promise, lookback_ns);
}

void certify_branch(struct world *world, struct actor *branch, const struct actor *coordinator) {
    if (world->certifier != NULL) {
        branch->reported = certifier_branch(world->certifier, coordinator->reported, branch->txn.site);
        branch->begin_stamp = coordinator->begin_stamp;
    }
}

/* Whether the version is committed, or is the final version of another attempt whose commit is decided. */
static bool is_decided(struct world *world, const struct txn *txn, const struct row *row,
                       const struct version *version) {
    if (version->stamp != 0) {
        return true;
    }
    if (version->writer == txn->id) {
        return false;
    }

    struct txn *writer = txn_find(&world->cc, version->writer);
    return writer != NULL && writer->family->committed && txn_find_row(writer, row->table, row->key)->own == version;
}

/* The writer of the nearest decided version above the attempt's linked version, or 0. */
static uint64_t writer_above(struct world *world, const struct txn *txn, const struct row *row) {
    uint64_t writer = 0;
    for (const struct version *above = row->record->newest; above != row->own; above = above->older) {
        if (is_decided(world, txn, row, above)) {
            writer = certify_writer(row, above);
        }
    }
    return writer;
}

static void install(struct world *world, struct actor *branch, const struct row *row, const struct write *write) {
    bool is_linked = !world_is_private(world);
    const struct version *base;
    if (is_linked) {
        base = row->own->older;
    } else {
        base = store_committed(&world->store, row->table, row->key, row->record);
    }

    const struct version *behind = base;
    while (!is_decided(world, &branch->txn, row, behind)) {
        behind = behind->older;
    }
    uint64_t under = is_linked ? writer_above(world, &branch->txn, row) : 0;
    certify_install(world, branch, write, base, behind, under);
}

void certify_decision(struct world *world, struct actor *coordinator) {
    if (world->certifier == NULL) {
        return;
    }

    for (struct txn *txn = coordinator->txn.family->branches; txn != NULL; txn = txn->sibling) {
        for (size_t i = 0; i < txn->writes.count; i++) {
            const struct write *write = &txn->writes.items[i];
            const struct row *row = &txn->rows.items[write->row];
            if (write_is_last(row, write)) {
                install(world, actor_of(txn), row, write);
            }
        }
    }
    certifier_commit(world->certifier, coordinator->reported);
}

void certify_answer(struct world *world, struct actor *coordinator) {
    if (world->certifier != NULL) {
        certifier_answer(world->certifier, coordinator->reported);
    }
}

void certify_family_end(struct world *world, struct node *node, bool committed) {
    if (world->certifier == NULL) {
        return;
    }
    if (committed) {
        certifier_end(world->certifier, node);
    } else {
        certifier_abort(world->certifier, node);
    }
}
