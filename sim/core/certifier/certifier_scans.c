/* certifier_scans.c - receives the end of a scan: sorts its reads, and stores its range. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/core/certifier/certifier_private.h"

/* Returns the index of the first read of the scan that has just ended. Searches backwards through the statement's
 * reads as long as they are in `table` and in key order. */
static size_t scan_from(const struct node *txn, unsigned table) {
    const struct read *accesses = txn->accesses.items;
    size_t from = txn->accesses.count;
    while (from > txn->statement_from && accesses[from - 1].table == table &&
           (from == txn->accesses.count || accesses[from - 1].key <= accesses[from].key)) {
        from--;
    }
    return from;
}

static int by_key(const void *left, const void *right) {
    const struct read *a = left, *b = right;
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    return a->seq != b->seq ? (a->seq < b->seq ? -1 : 1) : (int)a->kind - (int)b->kind;
}

/* The rows of a heap are mostly in key order. So it sorts only the pairs that break the order, and merges them in. */
static void sort_by_key(struct certifier *certifier, struct read *reads, size_t count) {
    size_t ordered = 0;
    certifier->strays.count = 0;
    for (size_t i = 0; i < count; i++) {
        if (ordered > 0 && by_key(&reads[ordered - 1], &reads[i]) > 0) {
            vector_push(&certifier->strays, reads[ordered - 1]);
            vector_push(&certifier->strays, reads[i]);
            ordered--;
        } else {
            reads[ordered++] = reads[i];
        }
    }
    struct read *strays = certifier->strays.items;
    if (ordered < count) {
        qsort(strays, count - ordered, sizeof *strays, by_key);
    }
    while (ordered < count) {
        const struct read *stray = &strays[count - ordered - 1];
        reads[--count] = ordered > 0 && by_key(&reads[ordered - 1], stray) > 0 ? reads[--ordered] : *stray;
    }
}

/* Sorts the statement's reads. A read of a source row in another table stays in front. */
static void sort_reads(struct certifier *certifier, struct node *txn, unsigned table) {
    size_t from = txn->statement_from;
    while (from < txn->accesses.count && txn->accesses.items[from].table != table) {
        from++;
    }
    if (scan_from(txn, table) > from) {
        sort_by_key(certifier, txn->accesses.items + from, txn->accesses.count - from);
    }
}

static bool has_unvisited(const struct node *txn, const struct certifier_scan *scan, size_t from) {
    int64_t next = scan->first;
    for (size_t i = from; i < txn->accesses.count; i++) {
        if (txn->accesses.items[i].key == next) {
            if (next == scan->last) {
                return false;
            }
            next++;
        }
    }
    return true;
}

/* Merges a covered scan (graph.h) into the previous scan, if that is covered too and differs only in an adjoining range. */
static bool extend_covered(struct node *txn, uint32_t statement, const struct certifier_scan *scan) {
    struct graph_scan *previous = txn->scans.count > 0 ? &txn->scans.items[txn->scans.count - 1] : NULL;
    if (previous == NULL || previous->has_unvisited || previous->has_peeks || (previous->search | scan->search) != 0 ||
        !graph_scan_adjoins(previous, scan->table, scan->first, scan->last) ||
        previous->uses_index != (scan->unordered && !scan->snapshot) ||
        !condition_equals(&previous->condition, &scan->condition) || !condition_equals(&previous->also, &scan->also)) {
        return false;
    }
    previous->first = scan->first < previous->first ? scan->first : previous->first;
    previous->last = scan->last > previous->last ? scan->last : previous->last;
    previous->statement = statement;
    return true;
}

/* The reads of a scan must be adjacent, so the earlier reads are copied. The scan began with the first of them. */
void certifier_resume_scan(struct certifier *certifier, struct node *txn, uint32_t from, uint32_t statement,
                           uint16_t table) {
    size_t end = read_list_since(&txn->accesses, statement);
    for (size_t i = read_list_since(&txn->accesses, from); i < end; i++) {
        struct read copy = txn->accesses.items[i];
        if (copy.table != table) {
            continue;
        }
        copy.statement = statement;
        vector_push(&txn->accesses, copy);
        if (copy.seq < txn->statement_seq) {
            txn->statement_seq = copy.seq;
        }
    }
    if (certifier->record != NULL) {
        recording_line(certifier, "resumed %s %" PRIu32 " %" PRIu32 " %u", recording_name(certifier, txn), statement,
                       from, (unsigned)table);
    }
}

void certifier_scan(struct certifier *certifier, struct node *txn, uint32_t statement,
                    const struct certifier_scan *scan) {
    if (certifier->record != NULL) {
        recording_scan(certifier, txn, statement, scan);
    }
    if (txn->accesses.count > txn->statement_from + 1 && (scan->unordered || scan->backwards || scan->has_late_reads)) {
        sort_reads(certifier, txn, scan->table);
    }
    size_t from = scan_from(txn, scan->table);
    bool unvisited = has_unvisited(txn, scan, from), peeks = false;
    for (size_t i = from; !peeks && i < txn->accesses.count; i++) {
        peeks = txn->accesses.items[i].kind == READ_PEEK;
    }
    if (!unvisited && !peeks && extend_covered(txn, statement, scan)) {
        return;
    }
    struct graph_scan *entry = vector_add(&txn->scans);
    *entry = (struct graph_scan){.first = scan->first,
                                 .last = scan->last,
                                 .condition = scan->condition,
                                 .also = scan->also,
                                 .unordered = scan->unordered,
                                 .backwards = scan->backwards,
                                 .uses_index = scan->unordered && !scan->snapshot,
                                 .has_unvisited = unvisited,
                                 .has_peeks = peeks,
                                 .start_seq = txn->statement_seq,
                                 .published_seq = certifier->distributed ? txn->published_seq : txn->statement_seq,
                                 .site = txn->site,
                                 .distributed = certifier->distributed,
                                 .end_seq = scan->snapshot ? txn->statement_seq : certifier->seq,
                                 .from = from,
                                 .to = unvisited || peeks ? txn->accesses.count : from,
                                 .rereads = &txn->rereads,
                                 .search = scan->search,
                                 .statement = statement,
                                 .table = scan->table};
    bool searched_first = entry->uses_index && !scan->stepwise; /* the search ended before the first read */
    for (size_t i = from; searched_first && i < entry->to; i++) {
        entry->end_seq = txn->accesses.items[i].seq < entry->end_seq ? txn->accesses.items[i].seq : entry->end_seq;
    }
}
