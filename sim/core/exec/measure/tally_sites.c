/* tally_sites.c - counts what only several sites and distributed databases have. */
#include "sim/core/exec/world.h"

void tally_message(struct world *world) { world->result->sites.messages++; }

static void record_commit_time(struct run_sites *sites, int64_t commit_ns) {
    sites->commit_sum_ns += (double)commit_ns;
    histogram_record(&sites->commit, commit_ns);
}

void tally_commit_time(struct world *world, const struct actor *coordinator, int64_t commit_ns) {
    record_commit_time(&world->result->sites, commit_ns);
    if (coordinator->type != NULL) {
        record_commit_time(&coordinator->type->sites, commit_ns);
    }
}

void tally_rows_visited(struct world *world, uint64_t rows, bool is_remote) {
    world->result->sites.rows += rows;
    if (is_remote) {
        world->result->sites.remote_rows += rows;
    }
}

void tally_branch_commit(struct world *world, const struct actor *branch) {
    world->tally.cpu_useful_ns += branch->cpu_ns;
}

void tally_sites_start(struct world *world) {
    struct run_sites *sites = &world->result->sites;
    histogram_free(&sites->commit);
    *sites = (struct run_sites){0};
    world->cc.counts = (struct distributed_counts){0};
}

void tally_sites_finish(struct world *world) {
    struct run_sites *sites = &world->result->sites;
    const struct distributed_counts *counts = &world->cc.counts;
    sites->several = world->cc.sites > 1;
    sites->distributed = world->ops->distributed != NULL;
    sites->commit_wait_ns = counts->commit_wait_ns;
    sites->timestamps = counts->timestamps;
    sites->timestamp_ns = counts->timestamp_ns;
    sites->uncertain_reads = counts->uncertain_reads;
    sites->refreshes = counts->refreshes;
    sites->statement_retries = counts->statement_retries;
}
