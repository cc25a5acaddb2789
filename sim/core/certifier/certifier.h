/* certifier.h - checks during a run whether the history satisfies the isolation level that the algorithm promises.
 *
 * The caller reports the events of each attempt in order: the begin, the start of each statement, each read with the
 * version it saw, each complete scan, the installed versions, and the commit or abort. The first statement fixes the
 * snapshot. The certifier keeps the part of the serialization graph that can still join a cycle (graph.h). At each
 * commit it searches for cycles and counts the anomalies by name (flaw.h). The levels forbid:
 *   RU   G0
 *   RC   G0, G1a, G1b and G1c
 *   RR   the same as RC, and cycles whose anti-dependencies (rw edges) are all on rows
 *   SI   the same as RC, cycles without two consecutive rw edges, and reading or overwriting a version that was
 *        committed after the snapshot
 *   SER  the same as RC, and all cycles, including those through predicates
 * RR, SI and SER also forbid reading a version that was superseded before the reader began.
 *
 * If levels are mixed, each transaction is owed only the level that it requested (Adya 1999, mixing-correctness). A
 * level is broken if these edges form a cycle:
 * - all ww edges,
 * - wr edges to readers at RC or above,
 * - rw edges from readers at RR (rows only) or SER (rows and predicates).
 * For mixed levels, an algorithm may lower its promise to SI. Then no cycle may consist of SER transactions alone,
 * and every cycle must have two consecutive rw edges. The rw edges from transactions below SI are ignored.
 *
 * certifier_sites.h has the different rules for distributed runs.
 *
 * The certifier does not depend on algorithms or on the store. Attempt ids rise from 1. Id 0 is the initial load. */
#ifndef CCSIM_CORE_CERTIFIER_CERTIFIER_H
#define CCSIM_CORE_CERTIFIER_CERTIFIER_H

#include <stdint.h>
#include <stdio.h>

#include "sim/core/base/condition.h"
#include "sim/core/base/fast_path.h"
#include "sim/core/base/text/text.h"
#include "sim/core/certifier/flaw.h"

/* The order matches the other enums of isolation levels. */
enum certifier_level { CERTIFIER_RU, CERTIFIER_RC, CERTIFIER_RR, CERTIFIER_SI, CERTIFIER_SER, CERTIFIER_LEVELS };
extern const char *const certifier_level_names[CERTIFIER_LEVELS];

struct certifier;
struct node; /* a running attempt, from certifier_begin; valid until its commit or abort */

/* The kinds of reads. */
enum certifier_sight {
    SIGHT_ROW,        /* a row that was read by key or that matched a scan */
    SIGHT_NO_ROW,     /* a key that was not found */
    SIGHT_NO_MATCH,   /* a row that a scan visited and that did not match */
    SIGHT_OWN_VERSION /* a scan visited the reader's own version; such reads by key are not reported */
};

struct certifier_read {
    int64_t key;
    uint64_t writer; /* the attempt that wrote the version */
    /* Set if the row is absent and its deleter is unknown, because the store has purged the deleted row. The
     * certifier then looks up the version that was read: it is the version before the one that attempt `under`
     * wrote, or the newest version if `under` is 0. */
    bool anew;
    uint64_t under;
    uint32_t number; /* rises with each version that the writer makes of the row; see certifier_install.number */
    uint16_t table;
    uint8_t sight; /* enum certifier_sight */
    bool dirty;    /* the writer is another attempt and has not committed */
    bool dead;     /* a newer version was committed before the reader began */
    bool kept;     /* the read found a duplicate key, so it counts even if its statement fails */
};

struct certifier_scan {
    int64_t first, last;
    struct condition condition;
    /* An engine's own scan visits the rows in any order, and may omit rows that do not match. In a history file, only
     * such a scan has a second condition. */
    bool unordered;
    bool snapshot;  /* an unordered scan that passed all unvisited rows when its statement began */
    bool stepwise;  /* an unordered scan that found its rows one by one, and not all before its first read */
    bool backwards; /* the scan visits the keys in descending order */
    struct condition also;
    uint16_t table;
    /* If not 0, the scan reads index entries, whose values are keys of rows, and the next statement reads the row that
     * it has found. The scans of one search have the same number (certifier_withdraw). */
    uint32_t search;
    /* The scan reads index entries, and `also` tests their rows in the table `owner`. An entry matters only if its row
     * passes that test at some time while it has the entry. */
    bool tests_rows;
    uint16_t owner;
    bool is_sorted; /* certifier_cut may narrow it */
};

struct certifier_install {
    int64_t key;
    uint64_t behind; /* the writer of the previous version */
    uint64_t under;  /* the writer of the next committed version; 0: this version is the newest */
    int64_t before, after;
    uint32_t number;
    uint16_t table;
    bool before_absent, after_absent;
};

/* A write other than an increment of the row's only value. The columns are bit sets. */
struct certifier_assignment {
    int64_t key;
    uint32_t changed;  /* the columns that it writes */
    uint32_t replaced; /* those of them whose new value is not computed from the old one */
    uint32_t statement;
    uint32_t informed_before; /* the program may have computed the new value from its reads before this statement */
    uint16_t table;
};

struct certifier_counts {
    uint64_t commits;
    uint64_t anomalies; /* commits with at least one anomaly */
    uint64_t by_name[FLAW_COUNT];
    uint64_t named;           /* commits that count in by_name. The other anomalies only depart from a snapshot */
    uint64_t stale_updates;   /* commits with the cycle of a lost update, in which no update was lost */
    uint64_t undone_reads;    /* the reads that certifier_rollback has discarded */
    bool is_incomplete;       /* some dependencies are unknown, so the counts may be too low */
    uint64_t broken;          /* commits that violated the algorithm's promised isolation level */
    uint64_t broken_levels;   /* commits that broke a requested level; exceeds `broken` only with mixed levels */
    uint64_t false_positives; /* refused attempts that would have closed no cycle (needless.c) */
    uint64_t unrecoverable;   /* commits of attempts that read from a writer that is still running */
    /* Only in distributed runs. A commit with a stale read does not also count as a causal reverse. */
    uint64_t stale_reads, causal_reverses;
    uint64_t broken_real_time; /* commits that violated the promise about real time; not included in `broken` */
};

/* `now_ns` is the run's clock, for the times in the witness. It must outlive the certifier. */
struct certifier *certifier_new(enum certifier_level promise, const int64_t *now_ns);
void certifier_free(struct certifier *certifier);

/* Copies a table's name for use in messages. Table numbers range from 0 to 65,535. */
void certifier_table(struct certifier *certifier, int table, const char *name);
/* Reports that the keys of a named table mean nothing to a user. A witness then leaves them out. */
void certifier_hide_keys(struct certifier *certifier, int table);
/* Writes all reported events to a history file (docs/lookup/history-format.md). NULL turns this off. The caller closes the
 * file. */
void certifier_record(struct certifier *certifier, FILE *file);

/* After this call, reading a version that is rolled back later does not break the promise. */
void certifier_excuse_aborted_reads(struct certifier *certifier);

/* Returns the writer of the row's newest committed version, or UINT64_MAX if the row is absent or the writer unknown. */
typedef uint64_t certifier_newest_writer(void *context, uint16_t table, int64_t key);
/* Lets certifier_commit ask `newest_writer`, which saves most lookups in the graph and changes no verdict. The answers
 * must cover all earlier commits and no later one. NULL turns this off. */
void certifier_consult(struct certifier *certifier, certifier_newest_writer *newest_writer, void *context);
/* Makes the certifier use the masks of a run. `fast` must outlive it. */
void certifier_share_paths(struct certifier *certifier, struct fast_paths *fast);

struct node *certifier_begin(struct certifier *certifier, uint64_t id);
/* Reports that the attempt waits, has written nothing, and has no claim to a past state. If it has also read nothing, it
 * counts as beginning now, so the certifier need not keep the commits since its begin. Returns true in that case. A
 * history file does not hold this event. */
bool certifier_renew(struct certifier *certifier, struct node *txn);
/* Reports that the attempt requested a level other than the promised one. `holds` is the algorithm's promise for
 * mixed levels. Call it before the first statement. */
void certifier_level(struct certifier *certifier, struct node *txn, enum certifier_level level,
                     enum certifier_level holds);
/* Reports the start of a statement. Except for the first statement, the call can be omitted if the statement reads
 * by key through read_list_note. */
void certifier_statement(struct certifier *certifier, struct node *txn, uint32_t statement);
/* Reports that the current statement runs without a snapshot. The next statement must be reported, and takes it. */
void certifier_delay_snapshot(struct certifier *certifier, struct node *txn);
/* Reports that the current statement's reads so far are not a part of its scan. */
void certifier_start_scan(struct certifier *certifier, struct node *txn);
/* Reports that the last read is not a part of the scan that is under way. */
void certifier_set_aside(struct certifier *certifier, struct node *txn);
void certifier_read(struct certifier *certifier, struct node *txn, uint32_t statement,
                    const struct certifier_read *read);
/* A faster certifier_read for SIGHT_ROW with no flag set. */
void certifier_read_row(struct certifier *certifier, struct node *txn, uint32_t statement, uint16_t table, int64_t key,
                        uint64_t writer, uint32_t number);
/* Discards the last read, which only located the row. The statement then skips the row or reports a newer version of
 * it. */
void certifier_unread(struct certifier *certifier, struct node *txn);
/* Discards the latest read of the row by the statements from .. to - 1, for the same reason. If a search has found the
 * row for that read, the row's entries no longer match any scan of that search. */
void certifier_withdraw(struct certifier *certifier, struct node *txn, uint32_t from, uint32_t to, uint16_t table,
                        int64_t key);
/* Discards the statement's first read. It gave the new value of a write that has then found no row. */
void certifier_drop_source(struct certifier *certifier, struct node *txn, uint32_t statement);
/* Reports that the scan of the current statement began in statement `from` or later, and includes those reads of `table`. */
void certifier_resume_scan(struct certifier *certifier, struct node *txn, uint32_t from, uint32_t statement,
                           uint16_t table);
/* Announces that all assignments are reported. Without this call, every write counts as replacing its whole row. */
void certifier_expect_assignments(struct certifier *certifier);
void certifier_assign(struct certifier *certifier, struct node *txn, const struct certifier_assignment *assignment);
/* Reports that the statement has visited a row, and that what it saw does not count. */
void certifier_pass(struct certifier *certifier, struct node *txn, uint32_t statement, uint16_t table, int64_t key);
/* Reports the end of a scan that skipped no rows. Its reads must have been reported since certifier_statement, in
 * ascending key order. */
void certifier_scan(struct certifier *certifier, struct node *txn, uint32_t statement,
                    const struct certifier_scan *scan);
/* Reports a write that Thomas's write rule skipped. It adds no edge. */
void certifier_skip(struct certifier *certifier, struct node *txn, int table, int64_t key);
/* Reports a failed statement, by its first part. Discards its reads, except those marked `kept`. */
void certifier_fail(struct certifier *certifier, struct node *txn, uint32_t statement);
/* Reports a rollback of statement `mark` and all later ones. Their reads still count if the transaction runs at SI
 * or SER. */
void certifier_rollback(struct certifier *certifier, struct node *txn, uint32_t mark);
/* Discards statement `mark` and all later ones with their reads, at every level. The transaction resumes from its
 * earlier state. */
void certifier_back(struct certifier *certifier, struct node *txn, uint32_t mark);
/* Reports the attempt's final version of a row, after its last statement and before its commit. All entries of
 * read_list.updates must come first. */
void certifier_install(struct certifier *certifier, struct node *txn, const struct certifier_install *install);
/* Reports that the version of the last certifier_install lies above an uncommitted version of attempt `writer`. */
void certifier_overwrite(struct certifier *certifier, struct node *txn, uint64_t writer);
void certifier_commit(struct certifier *certifier, struct node *txn);
void certifier_abort(struct certifier *certifier, struct node *txn);
/* certifier_refuse reports an abort that was meant to prevent a cycle. When all overlapping attempts have ended, the
 * certifier decides whether the cycle would have formed (needless.c). It skips attempts whose versions were read by
 * others.
 *
 * First call certifier_would_install once for each written row, with the writer of the newest committed version in
 * `behind`. */
void certifier_would_install(struct certifier *certifier, struct node *txn, const struct certifier_install *install);
void certifier_refuse(struct certifier *certifier, struct node *txn);

/* Call it after the last event. Judges the versions above uncommitted versions, assuming that those never commit. */
void certifier_finish(struct certifier *certifier);

const struct certifier_counts *certifier_counts(const struct certifier *certifier);
/* Describes, in several lines, the first commit that broke the promise, or else the first anomaly. Returns "" if
 * there was no anomaly. */
const char *certifier_witness(const struct certifier *certifier);
struct flaw_split certifier_witness_split(const struct certifier *certifier);
/* certifier_kept counts the attempts in memory, including running ones. certifier_dropped counts the commits that
 * were discarded to limit memory, although a long cycle might pass through them. */
size_t certifier_kept(const struct certifier *certifier);
uint64_t certifier_dropped(const struct certifier *certifier);
/* The earliest end of an attempt that is still in memory, or INT64_MAX. */
int64_t certifier_oldest_end_ns(const struct certifier *certifier);

#endif
