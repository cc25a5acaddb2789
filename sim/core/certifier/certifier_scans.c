/* certifier_scans.c - receives the end of a scan: sorts its reads, and stores its range. */
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#include "sim/core/certifier/certifier_private.h"
#include "sim/core/certifier/certifier_search.h"

/* Returns the index of the first read of the scan that has just ended. Searches backwards through the statement's
 * reads as long as they are in `table` and in key order. */
static size_t scan_from(const struct node *txn, unsigned table) {
    const struct read *accesses = txn->accesses.items;
    size_t from = txn->accesses.count;
    for (; from > txn->statement_from; from--) {
        const struct read *earlier = &accesses[from - 1];
        bool breaks_order = from < txn->accesses.count && earlier->key > accesses[from].key;
        if (earlier->table != table || breaks_order) {
            break;
        }
    }
    return from;
}

static int by_key(const void *left, const void *right) {
    const struct read *a = left, *b = right;
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    if (a->seq != b->seq) {
        return a->seq < b->seq ? -1 : 1;
    }
    return (int)a->kind - (int)b->kind;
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
    size_t stray_count = certifier->strays.count;
    if (stray_count == 0) {
        return;
    }
    qsort(strays, stray_count, sizeof *strays, by_key);

    /* The merge runs from the end, where the strays have left room. */
    while (stray_count > 0) {
        struct read *target = &reads[ordered + stray_count - 1];
        if (ordered > 0 && by_key(&reads[ordered - 1], &strays[stray_count - 1]) > 0) {
            *target = reads[--ordered];
        } else {
            *target = strays[--stray_count];
        }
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

static inline bool has_peeks(const struct node *txn, size_t from) {
    for (size_t i = from; i < txn->accesses.count; i++) {
        if (txn->accesses.items[i].kind == READ_PEEK) {
            return true;
        }
    }
    return false;
}

static inline bool uses_index(const struct certifier_scan *scan) { return scan->unordered && !scan->snapshot; }

static inline bool has_same_predicate(const struct graph_scan *previous, const struct certifier_scan *scan) {
    return previous->uses_index == uses_index(scan) && condition_equals(&previous->condition, &scan->condition) &&
           condition_equals(&previous->also, &scan->also);
}

/* Merges a covered scan (graph.h) into the previous scan, if that is covered too and differs only in an adjoining range. */
static bool extend_covered(struct node *txn, uint32_t statement, const struct certifier_scan *scan) {
    if (txn->scans.count == 0) {
        return false;
    }

    struct graph_scan *previous = &txn->scans.items[txn->scans.count - 1];
    if (!graph_scan_is_covered(previous) || previous->is_sorted || previous->search != 0 || scan->search != 0) {
        return false;
    }
    if (!graph_scan_adjoins(previous, scan->table, scan->first, scan->last) || !has_same_predicate(previous, scan)) {
        return false;
    }

    previous->first = MIN(previous->first, scan->first);
    previous->last = MAX(previous->last, scan->last);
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

/* The latest commit at the end of the scan, whose reads are from .. to - 1. */
static inline uint64_t end_seq_of(const struct certifier *certifier, const struct node *txn,
                                  const struct certifier_scan *scan, size_t from, size_t to) {
    if (scan->snapshot) {
        return txn->statement_seq;
    }

    uint64_t seq = certifier->seq;
    bool ended_before_first_read = uses_index(scan) && !scan->stepwise;
    if (ended_before_first_read) {
        for (size_t i = from; i < to; i++) {
            seq = MIN(seq, txn->accesses.items[i].seq);
        }
    }
    return seq;
}

void certifier_scan(struct certifier *certifier, struct node *txn, uint32_t statement,
                    const struct certifier_scan *scan) {
    if (certifier->record != NULL) {
        recording_scan(certifier, txn, statement, scan);
    }

    bool may_be_unsorted = scan->unordered || scan->backwards;
    bool has_several_reads = txn->accesses.count > txn->statement_from + 1;
    if (has_several_reads && may_be_unsorted) {
        sort_reads(certifier, txn, scan->table);
    }

    size_t from = scan_from(txn, scan->table);
    bool unvisited = has_unvisited(txn, scan, from);
    bool peeks = has_peeks(txn, from);

    /* A covered scan has returned every key of its range, so its reads alone give all its edges. */
    bool is_covered = !unvisited && !peeks && !scan->is_sorted;
    if (is_covered && extend_covered(txn, statement, scan)) {
        return;
    }

    size_t to = is_covered ? from : txn->accesses.count; /* a covered scan lists no reads */
    uint64_t end_seq = end_seq_of(certifier, txn, scan, from, to);
    struct graph_scan *entry = vector_add(&txn->scans);
    *entry = (struct graph_scan){.first = scan->first,
                                 .last = scan->last,
                                 .condition = scan->condition,
                                 .also = scan->also,
                                 .unordered = scan->unordered,
                                 .backwards = scan->backwards,
                                 .uses_index = uses_index(scan),
                                 .has_unvisited = unvisited,
                                 .has_peeks = peeks,
                                 .start_seq = txn->statement_seq,
                                 .published_seq = certifier->distributed ? txn->published_seq : txn->statement_seq,
                                 .site = txn->site,
                                 .distributed = certifier->distributed,
                                 .end_seq = end_seq,
                                 .from = from,
                                 .to = to,
                                 .rereads = &txn->rereads,
                                 .search = scan->search,
                                 .statement = statement,
                                 .table = scan->table,
                                 .is_sorted = scan->is_sorted,
                                 .row_chains = scan->tests_rows ? &certifier->graph.chains : NULL,
                                 .owner = scan->owner};
}

static int compare_keys(const void *left, const void *right) {
    int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    if (a == b) {
        return 0;
    }
    return a < b ? -1 : 1;
}

void certifier_cut(struct node *txn, uint32_t from, struct condition test, int64_t *keys, size_t count) {
    qsort(keys, count, sizeof *keys, compare_keys);
    for (size_t i = txn->scans.count; i > 0 && txn->scans.items[i - 1].statement >= from; i--) {
        struct graph_scan *scan = &txn->scans.items[i - 1];
        if (!scan->is_sorted) {
            continue;
        }

        scan->also = test;
        for (size_t j = scan->from; j < scan->to; j++) {
            struct read *read = &txn->accesses.items[j];
            if (read->kind == READ_VERSION && bsearch(&read->key, keys, count, sizeof *keys, compare_keys) == NULL) {
                read->kind = READ_PEEK;
                scan->has_peeks = true;
            }
        }
    }
}
