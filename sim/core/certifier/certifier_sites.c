/* certifier_sites.c - keeps the branches of attempts, and follows each commit to its end (certifier_sites.h). */
#include "sim/core/certifier/certifier_sites.h"

#include "sim/core/certifier/certifier_private.h"

const char *const certifier_real_time_names[CERTIFIER_REAL_TIMES] = {"none", "fresh", "strict"};

void certifier_distribute(struct certifier *certifier, enum certifier_real_time promise, int64_t lookback_ns) {
    certifier->distributed = true;
    certifier->real_time = promise;
    certifier->lookback_ns = lookback_ns;
    certifier->graph.keeps_sources = lookback_ns > 0;
    certifier->graph.has_ranks = lookback_ns > 0;
}

const char *certifier_real_time_witness(const struct certifier *certifier) {
    return text_string(&certifier->real_time_witness.text);
}

static void record(struct certifier *certifier, const char *event, const struct node *txn) {
    if (certifier->record != NULL) {
        recording_line(certifier, "%s %s", event, recording_name(certifier, txn));
    }
}

/* ---- Running attempts ---- */

uint64_t certifier_settled_seq(struct certifier *certifier) {
    struct node *node = certifier->unsettled;
    while (node != NULL && node->has_ended && *certifier->now_ns - node->ended_ns >= certifier->lookback_ns) {
        node = node->next;
    }
    certifier->unsettled = node;
    return node != NULL ? node->seq - 1 : certifier->seq;
}

void certifier_begin_distributed(struct certifier *certifier, struct node *txn) {
    txn->begin_seq = certifier_settled_seq(certifier);
    txn->snapshot_id = txn->answer_id = UINT64_MAX;
    txn->reads_past = false;
    txn->has_ended = false;
}

void certifier_read_past(struct certifier *certifier, struct node *txn) {
    txn->reads_past = true;
    record(certifier, "past", txn);
}

struct node *certifier_branch(struct certifier *certifier, struct node *txn, uint32_t site) {
    struct node *branch = graph_node(&certifier->graph);
    branch->id = txn->id;
    branch->level = txn->level;
    branch->site = site;
    branch->whole = txn;
    branch->next_branch = txn->next_branch;
    txn->next_branch = branch;
    record(certifier, "branch", branch);
    return branch;
}

void certifier_statement_distributed(struct certifier *certifier, struct node *txn) {
    struct node *whole = node_whole(txn);
    if (whole->snapshot_id == UINT64_MAX) {
        whole->snapshot_id = certifier->latest_id;
    }

    const struct node *unpublished = certifier->unpublished.first;
    txn->published_seq = unpublished != NULL ? unpublished->whole->seq - 1 : certifier->seq;
}

static inline bool is_unpublished(const struct install *install) {
    for (const struct node *branch = install->writer->next_branch; branch != NULL; branch = branch->next_branch) {
        if (branch->site == install->site && branch->is_unpublished) {
            return true;
        }
    }
    return false;
}

uint64_t certifier_first_unpublished(const struct certifier *certifier, uint16_t table, int64_t key) {
    uint64_t writer = 0;
    const struct install *install = chains_newest(&certifier->graph.chains, table, key);
    for (; install != NULL && is_unpublished(install); install = install->older) {
        writer = install->writer->id;
    }
    return writer;
}

/* ---- From the decision to the end ---- */

static void merge(struct node *txn, const struct node *branch) {
    for (size_t i = 0; i < branch->scans.count; i++) {
        struct graph_scan scan = branch->scans.items[i];
        scan.from += txn->accesses.count;
        scan.to += txn->accesses.count;
        vector_push(&txn->scans, scan);
    }

    for (size_t i = 0; i < branch->accesses.count; i++) {
        vector_push(&txn->accesses, branch->accesses.items[i]);
    }
    txn->reads_dirty |= branch->reads_dirty;
    txn->reads_dead |= branch->reads_dead;
}

/* The store does not show a version that is decided but still private. So the graph names the predecessors. */
static void follow_newest(struct graph *graph, struct node *txn) {
    graph_link_all(graph);
    for (size_t i = 0; i < txn->installs.count; i++) {
        struct install *install = &txn->installs.items[i];
        const struct install *newest = chains_newest(&graph->chains, install->table, install->key);
        if (install->under == 0 && newest != NULL) {
            install->behind = newest->writer->id;
            install->before = newest->after;
            install->before_absent = newest->after_absent;
        }
    }
}

void certifier_commit_distributed(struct certifier *certifier, struct node *txn) {
    for (struct node *branch = txn->next_branch; branch != NULL; branch = branch->next_branch) {
        merge(txn, branch);
        if (branch->has_installs) {
            branch->is_unpublished = true;
            node_list_append(&certifier->unpublished, branch);
        }
    }

    if (txn->next_branch != NULL) {
        follow_newest(&certifier->graph, txn);
    }
    rank_start(&certifier->graph, txn);
    if (certifier->unsettled == NULL) {
        certifier->unsettled = txn;
    }
}

static void publish(struct certifier *certifier, struct node *branch) {
    if (branch->is_unpublished) {
        branch->is_unpublished = false;
        node_list_remove(&certifier->unpublished, branch);
    }
}

void certifier_publish(struct certifier *certifier, struct node *branch) {
    if (branch->is_unpublished) {
        record(certifier, "visible", branch);
    }
    publish(certifier, branch);
}

void certifier_answer(struct certifier *certifier, struct node *txn) {
    txn->answer_id = certifier->latest_id;
    txn->answer_ns = *certifier->now_ns;
    record(certifier, "answer", txn);
}

void certifier_free_branches(struct certifier *certifier, struct node *txn) {
    while (txn->next_branch != NULL) {
        struct node *branch = txn->next_branch;
        publish(certifier, branch);
        txn->next_branch = branch->next_branch;
        branch->whole = branch->next_branch = NULL;
        branch->site = 0;
        branch->has_installs = false;
        graph_recycle(&certifier->graph, branch);
    }
}

void certifier_end(struct certifier *certifier, struct node *txn) {
    certifier_free_branches(certifier, txn);
    txn->has_ended = true;
    txn->ended_ns = *certifier->now_ns;
    record(certifier, "end", txn);
}
