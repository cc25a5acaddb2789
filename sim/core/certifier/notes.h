/* notes.h - spares the searches most lookups of the reads of a large transaction. Private to the certifier.
 *
 * The commit looks up every read, and keeps the result in a *note* of two bytes. A note holds the slot of the row
 * (chains_slot), and tells whether the version that was read is in the graph. A later lookup can find something new
 * only if a version has been linked in that slot since. So notes err only towards a lookup, and change no edge. */
#ifndef CCSIM_CORE_CERTIFIER_NOTES_H
#define CCSIM_CORE_CERTIFIER_NOTES_H

#include <string.h>

#include "sim/core/certifier/graph.h"

enum { NOTE_HAS_SOURCE = 1, NOTE_SLOT_SHIFT = 1 };

/* Decides whether the committing node takes notes. A read without a note has slot 0, which always counts as changed. */
static inline void notes_start(struct graph *graph, struct node *node) {
    node->has_notes = node->accesses.count >= graph->thresholds.notes_reads;
    if (!node->has_notes) {
        return;
    }

    if (graph->chains.linked_seq == NULL) {
        graph->chains.linked_seq = mem_new(CHAINS_SLOTS + 1, sizeof *graph->chains.linked_seq);
        graph->chains.linked_seq[0] = UINT64_MAX;
        for (size_t slot = 1; slot <= CHAINS_SLOTS; slot++) {
            graph->chains.linked_seq[slot] = node->seq - 1;
        }
    }

    read_list_reserve(&node->notes, node->accesses.capacity);
    memset(node->notes.items, 0, node->accesses.count * sizeof *node->notes.items);
}

/* chains_after for a read of the committing node. It takes the note, unless a newer version has overtaken the read. */
static inline struct install *notes_look_up(struct graph *graph, struct node *node, const struct read *access,
                                            struct install **seen) {
    size_t slot = chains_slot(access->table, access->key);
    struct install *after = NULL;
    *seen = NULL;
    bool may_have_chain = graph->kept > 0 && graph->chains.linked_seq[slot] >= graph->committed.first->seq;
    if (may_have_chain) {
        after = chains_after(&graph->chains, access, seen);
    }

    if (after == NULL && graph->chains.gaps == 0) {
        size_t note = slot << NOTE_SLOT_SHIFT;
        if (*seen != NULL) {
            note |= NOTE_HAS_SOURCE;
        }
        node->notes.items[access - node->accesses.items] = (uint16_t)note;
    }
    return after;
}

/* The first read from `from` on that a commit from `since` on, or one before the node's, may have overtaken. Returns
 * `to` if there is none before it. */
static inline size_t notes_next_overtaken(const struct graph *graph, const struct node *node, size_t from, size_t to,
                                          uint64_t since) {
    if (!node->has_notes) {
        return from;
    }

    for (; from < to; from++) {
        size_t slot = node->notes.items[from] >> NOTE_SLOT_SHIFT;
        if (graph->chains.linked_seq[slot] >= since) {
            break;
        }
    }
    return from;
}

/* Whether the graph may have the version that read `number` saw. */
static inline bool notes_may_have_source(const struct graph *graph, const struct node *node, size_t number) {
    if (!node->has_notes) {
        return true;
    }

    uint16_t note = node->notes.items[number];
    bool slot_has_changed = graph->chains.linked_seq[note >> NOTE_SLOT_SHIFT] >= node->seq;
    return slot_has_changed || (note & NOTE_HAS_SOURCE) != 0;
}

#endif
