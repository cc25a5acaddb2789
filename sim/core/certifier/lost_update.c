/* lost_update.c - decides whether a cycle has really lost an update.
 *
 * In the cycle of a lost update, a transaction reads a row, other transactions update the row, and the reader then writes
 * it. The updates survive if that write starts from their result, as SET n = n + 1 does, or if it sets other columns.
 *
 * InnoDB makes no version for a write of the value that the row has already. Such a write can lose an update too, but its
 * cycle has a wr edge in place of the last ww edge. */
#include <inttypes.h>

#include "sim/core/certifier/certifier_private.h"
#include "sim/core/certifier/certifier_search.h"

void certifier_expect_assignments(struct certifier *certifier) {
    certifier->knows_assignments = true;
    if (certifier->record != NULL) {
        fputs("assignments\n", certifier->record);
    }
}

void certifier_assign(struct certifier *certifier, struct node *txn, const struct certifier_assignment *assignment) {
    vector_push(&node_whole(txn)->assignments, *assignment);
    if (certifier->record != NULL) {
        recording_line(certifier, "set %s %" PRIu32 " %u %" PRId64 " %" PRIu32 " %" PRIu32 " %" PRIu32,
                       recording_name(certifier, txn), assignment->statement, (unsigned)assignment->table,
                       assignment->key, assignment->changed, assignment->replaced, assignment->informed_before);
    }
}

static bool is_index_of(const struct certifier *certifier, uint16_t table, uint16_t owner) {
    return table < certifier->owners.count && certifier->owners.items[table] == owner;
}

void certifier_index(struct certifier *certifier, uint16_t table, uint16_t owner) {
    if (certifier->record != NULL && !is_index_of(certifier, table, owner)) {
        recording_line(certifier, "index %u %u", (unsigned)table, (unsigned)owner);
    }
    while (certifier->owners.count <= table) {
        vector_push(&certifier->owners, -1);
    }
    certifier->owners.items[table] = owner;
}

/* The columns of the edge's row that its source has written. */
static uint32_t changed_columns(const struct edge *edge) {
    uint32_t columns = 0;
    for (size_t i = 0; i < edge->from->assignments.count; i++) {
        const struct certifier_assignment *assignment = &edge->from->assignments.items[i];
        if (assignment->table == edge->table && assignment->key == edge->key) {
            columns |= assignment->changed;
        }
    }
    return columns != 0 ? columns : UINT32_MAX;
}

/* The target's first read that returned the source's version, or NULL. */
static const struct read *first_read(const struct edge *edge) {
    for (size_t i = 0; i < edge->to->accesses.count; i++) {
        const struct read *read = &edge->to->accesses.items[i];
        if (read->kind <= READ_ABSENT && read_is_of(read, edge->table, edge->key, edge->from->id)) {
            return read;
        }
    }
    return NULL;
}

/* Whether the edge's target has discarded one of these columns of the source's version. */
static bool discards(const struct edge *edge, uint32_t columns) {
    const struct node *writer = edge->to;
    const struct read *read = first_read(edge);
    if (read == NULL) {
        return edge->kind == EDGE_WW;
    }

    for (size_t i = 0; i < writer->assignments.count; i++) {
        const struct certifier_assignment *assignment = &writer->assignments.items[i];
        bool is_of_row = assignment->table == edge->table && assignment->key == edge->key;
        bool is_informed = read->statement < assignment->informed_before;
        if (is_of_row && !is_informed && (assignment->replaced & columns) != 0) {
            return true;
        }
    }
    return false;
}

static bool loses_update(const struct cycle *cycle) {
    const struct edge *edges = cycle->edges.items;
    size_t count = cycle->edges.count;
    const struct edge *into_reader = NULL;
    uint32_t updated = 0;

    for (size_t i = 0; i < count; i++) {
        if (edges[i].table != edges[0].table || edges[i].key != edges[0].key) {
            return false;
        }
        if (edges[i].kind == EDGE_RW) {
            into_reader = &edges[(i + count - 1) % count];
        } else {
            updated |= changed_columns(&edges[i]);
        }
    }
    return into_reader != NULL && discards(into_reader, updated);
}

/* Returns the transaction that has removed an index entry of the row, after `reader` read that entry. Returns NULL if there
 * is none, or if the reader saw a newer entry before its first write of the row. */
static struct node *remover_of_entry(struct certifier *certifier, const struct node *reader, uint16_t table,
                                     int64_t key) {
    const struct certifier_assignment *first = reader->assignments.items;
    while (first->table != table || first->key != key) {
        first++;
    }

    struct node *remover = NULL;
    size_t end = read_list_since(&reader->accesses, first->informed_before);
    for (size_t i = 0; i < end; i++) {
        const struct read *read = &reader->accesses.items[i];
        if (read->kind != READ_VERSION || !read_gives_edges(read) || !is_index_of(certifier, read->table, table)) {
            continue;
        }

        struct install *seen;
        const struct install *next = chains_after(&certifier->graph.chains, read, &seen);
        bool is_of_row = seen != NULL && seen->after == key;
        if (is_of_row && remover != NULL && seen->writer_seq >= remover->seq) {
            remover = NULL;
        }
        bool is_stale = next != NULL && next->before == key && next->writer != reader;
        if (is_stale && remover == NULL) {
            remover = next->writer;
        }
    }
    return remover;
}

void certifier_prefer_lost_update(struct certifier *certifier, struct node *writer) {
    enum { SEARCHES_MAX = 32 }; /* each search visits all edges of the writer, which may have updated a whole table */
    bool is_phantom = cycle_nickname(&certifier->cycle) == FLAW_PHANTOM;
    int searches = 0;
    for (size_t i = 0; i < writer->assignments.count && searches < SEARCHES_MAX; i++) {
        const struct certifier_assignment *set = &writer->assignments.items[i];
        bool replaces_columns = set->replaced != 0 && set->changed != UINT32_MAX; /* an index entry has no columns */
        if (replaces_columns) {
            searches++;
            struct edge row = {.from = writer, .kind = EDGE_RW, .table = set->table, .key = set->key};
            row.to = remover_of_entry(certifier, writer, set->table, set->key);
            if (cycle_find_on_row(&certifier->graph, &row, &certifier->cycle) && loses_update(&certifier->cycle)) {
                return;
            }
        }
    }

    /* Only a lost update takes the place of a phantom. */
    if (is_phantom && cycle_nickname(&certifier->cycle) != FLAW_PHANTOM) {
        cycle_find(&certifier->graph, writer, CYCLE_SINGLE, &certifier->cycle);
    }
}

enum flaw certifier_nickname(const struct certifier *certifier) {
    enum flaw nickname = cycle_nickname(&certifier->cycle);
    if (!certifier->knows_assignments || nickname == FLAW_PHANTOM || cycle_flaw(&certifier->cycle) != FLAW_G_SINGLE) {
        return nickname;
    }
    return loses_update(&certifier->cycle) ? FLAW_LOST_UPDATE : FLAW_COUNT;
}
