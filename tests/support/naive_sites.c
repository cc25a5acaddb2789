#include "tests/support/naive_sites.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/random/random.h"

enum { SITES = 3, ROWS_MAX = 24, LIVE_MAX = 6, VALUES = 4, TXNS = NAIVE_SITES_ATTEMPTS_MAX + 1 };

struct version {
    int writer;
    int64_t value;
    bool absent;
    bool forgotten; /* the store had discarded the deleted row when the next version was written */
};

struct read {
    int reader, row, version;
    bool passed_over, visited; /* passed_over: a scan did not return the row */
    struct condition condition;
};

struct row {
    VECTOR(struct version) versions; /* in order of decision */
    VECTOR(struct read) reads;
    int published; /* the newest version that the row's site shows */
};

struct txn {
    struct node *node, *branches[SITES];
    int64_t begin_ns, answer_ns, end_ns; /* INT64_MAX: not yet */
    bool past, committed;
    uint32_t statement;
    unsigned scanning, unpublished; /* bit sets of sites */
    int cursors[SITES];
    struct condition condition;
    VECTOR(int) edges[2]; /* successors, predecessors */
};

struct play {
    struct certifier *certifier;
    struct certifier_counts *truth;
    struct stream stream;
    int64_t now_ns, lookback_ns;
    int row_count, begun, live[LIVE_MAX];
    struct row rows[ROWS_MAX];
    struct txn txns[TXNS]; /* number 0 is the initial load */
};

static int below(struct play *play, int bound) { return (int)stream_below(&play->stream, (uint64_t)bound); }

/* ---- The definitions ---- */

static bool precedes(const struct play *play, int earlier, int later) {
    return play->txns[earlier].answer_ns < play->txns[later].begin_ns && !play->txns[later].past;
}

static bool matches(const struct play *play, const struct read *read, int at) {
    const struct version *version = &play->rows[read->row].versions.items[at];
    return !version->absent && condition_holds(&read->condition, read->row, version->value);
}

static bool matters(const struct play *play, const struct read *read, int at) {
    return !read->passed_over || matches(play, read, at) != matches(play, read, at - 1);
}

static void add_edge(struct play *play, int from, int to) {
    if (from != to && from != 0) {
        vector_push(&play->txns[from].edges[0], to);
        vector_push(&play->txns[to].edges[1], from);
    }
}

/* Adds the edges between a read and the commit of `number`. Returns true for a stale read by `number`. */
static bool judge_read(struct play *play, const struct read *read, int number) {
    const struct row *row = &play->rows[read->row];
    bool own = read->reader == number, stale = false, is_first = true;
    for (int at = read->version; own && at > 0; at--) {
        if (matters(play, read, at)) {
            add_edge(play, row->versions.items[at].writer, number);
            break;
        }
    }
    for (int at = read->version + 1; at < (int)row->versions.count && (own || is_first); at++) {
        int writer = row->versions.items[at].writer;
        if (matters(play, read, at) && is_first && (own || writer == number)) {
            add_edge(play, read->reader, writer);
        }
        is_first &= !matters(play, read, at);
        bool is_missed = read->visited && read->passed_over ? matches(play, read, at) : matters(play, read, at);
        stale |= own && is_missed && precedes(play, writer, number);
    }
    return stale;
}

static void reach(const struct play *play, int from, int direction, bool *reached) {
    int stack[TXNS + 1], count = 0;
    for (stack[count++] = from; count > 0;) {
        const struct txn *txn = &play->txns[stack[--count]];
        for (size_t i = 0; i < txn->edges[direction].count; i++) {
            int next = txn->edges[direction].items[i];
            if (!reached[next]) {
                reached[next] = true;
                stack[count++] = next;
            }
        }
    }
}

static void judge(struct play *play, int number) {
    bool stale = false, reversed = false, after[TXNS] = {0}, before[TXNS] = {0};
    for (const struct row *row = play->rows; row < play->rows + play->row_count; row++) {
        bool wrote = row->versions.items[row->versions.count - 1].writer == number;
        for (size_t i = 0; i < row->reads.count; i++) {
            const struct read *read = &row->reads.items[i];
            if (read->reader == number || (wrote && play->txns[read->reader].committed)) {
                stale |= judge_read(play, read, number);
            }
        }
    }
    reach(play, number, 0, after);
    reach(play, number, 1, before);
    before[number] = true;
    for (int x = 1; x <= play->begun; x++) {
        for (int y = x; after[x] && !reversed && y <= play->begun; y++) {
            reversed = before[y] && precedes(play, x, y);
        }
    }
    play->truth->commits++;
    play->truth->anomalies += after[number];
    play->truth->stale_reads += stale;
    play->truth->causal_reverses += reversed && !stale;
}

/* ---- Reads ---- */

static struct node *branch_of(struct play *play, struct txn *txn, int site) {
    if (txn->branches[site] == NULL) {
        txn->branches[site] = certifier_branch(play->certifier, txn->node, (uint32_t)site);
    }
    return txn->branches[site];
}

static bool must_see(const struct play *play, int reader, const struct version *version) {
    return version->writer == 0 ||
           play->txns[version->writer].end_ns <= play->txns[reader].begin_ns - play->lookback_ns;
}

/* Whether a store would have discarded the deleted row. */
static bool is_purged(const struct play *play, const struct row *row) {
    const struct version *version = &row->versions.items[row->published];
    bool purged = version->absent;
    for (int i = 0; i < LIVE_MAX; i++) {
        purged &= play->live[i] == 0 || must_see(play, play->live[i], version);
    }
    return purged;
}

/* Returns false if a scan does not visit the row. */
static bool read_row(struct play *play, int number, int key, bool scans) {
    struct txn *txn = &play->txns[number];
    struct row *row = &play->rows[key];
    bool purged = is_purged(play, row);
    struct read read = {.reader = number,
                        .row = key,
                        .version = row->published,
                        .visited = !(scans && purged),
                        .condition = txn->condition};
    while (!must_see(play, number, &row->versions.items[read.version]) && below(play, txn->past ? 2 : 8) == 0) {
        read.version--;
    }
    read.passed_over = scans && !matches(play, &read, read.version);
    vector_push(&row->reads, read);
    const struct version *seen = &row->versions.items[read.version];
    enum certifier_sight sight = read.passed_over ? SIGHT_NO_MATCH : seen->absent ? SIGHT_NO_ROW : SIGHT_ROW;
    struct certifier_read report = {
        .key = key, .writer = purged ? 0 : (uint64_t)seen->writer, .anew = purged, .sight = (uint8_t)sight};
    if (seen->forgotten && read.version < row->published) {
        report.anew = true;
        report.writer = 0;
        report.under = (uint64_t)seen[1].writer;
    }
    if (read.visited) {
        certifier_read(play->certifier, txn->branches[key % SITES], txn->statement, &report);
    }
    return read.visited;
}

static void start_scan(struct play *play, struct txn *txn) {
    txn->statement++;
    txn->scanning = (1u << SITES) - 1;
    txn->condition.operator = (enum condition_operator)below(play, CONDITION_GE + 1);
    txn->condition.constant = below(play, VALUES);
    for (int site = 0; site < SITES; site++) {
        txn->cursors[site] = site;
    }
}

static void advance_scan(struct play *play, int number, int site) {
    struct txn *txn = &play->txns[number];
    if (txn->cursors[site] == site) {
        certifier_statement(play->certifier, branch_of(play, txn, site), txn->statement);
    }
    for (int key = txn->cursors[site]; key < play->row_count; key += SITES) {
        if (read_row(play, number, key, true)) {
            txn->cursors[site] = key + SITES;
            return;
        }
    }
    struct certifier_scan scan = {.last = play->row_count - 1, .condition = txn->condition};
    certifier_scan(play->certifier, txn->branches[site], txn->statement, &scan);
    txn->scanning &= ~(1u << site);
}

/* ---- Commits ---- */

static void write_row(struct play *play, int number, int key) {
    struct txn *txn = &play->txns[number];
    struct row *row = &play->rows[key];
    struct version shown = row->versions.items[row->published], own = {.writer = number};
    int previous = row->versions.items[row->versions.count - 1].writer;
    if (previous == number) {
        return;
    }
    row->versions.items[row->published].forgotten |= is_purged(play, row);
    own.absent = below(play, 3) == 0 && previous == shown.writer; /* a delete cannot find an unpublished row */
    own.value = own.absent ? 0 : below(play, VALUES);
    struct certifier_install install = {.key = key,
                                        .behind = is_purged(play, row) ? 0 : (uint64_t)shown.writer,
                                        .before = shown.value,
                                        .before_absent = shown.absent,
                                        .after = own.value,
                                        .after_absent = own.absent};
    certifier_install(play->certifier, branch_of(play, txn, key % SITES), &install);
    vector_push(&row->versions, own);
    add_edge(play, previous, number);
    txn->unpublished |= 1u << key % SITES;
}

static void decide(struct play *play, int number) {
    struct txn *txn = &play->txns[number];
    for (int writes = txn->past ? 0 : below(play, 3); writes > 0; writes--) {
        write_row(play, number, below(play, play->row_count));
    }
    certifier_commit(play->certifier, txn->node);
    txn->committed = true;
    judge(play, number);
}

/* Publishes the versions at a site, unless an earlier version of one of the rows is still unpublished. */
static void publish(struct play *play, int number, int site) {
    for (int key = site; key < play->row_count; key += SITES) {
        const struct row *row = &play->rows[key];
        for (int at = row->published + 2; at < (int)row->versions.count; at++) {
            if (row->versions.items[at].writer == number) {
                return;
            }
        }
    }
    for (int key = site; key < play->row_count; key += SITES) {
        struct row *row = &play->rows[key];
        int next = row->published + 1;
        row->published += next < (int)row->versions.count && row->versions.items[next].writer == number;
    }
    certifier_publish(play->certifier, play->txns[number].branches[site]);
    play->txns[number].unpublished &= ~(1u << site);
}

static void finish(struct play *play, int number, int site) {
    struct txn *txn = &play->txns[number];
    if ((txn->unpublished >> site & 1) != 0) {
        publish(play, number, site);
    } else if (txn->answer_ns == INT64_MAX) {
        txn->answer_ns = play->now_ns;
        certifier_answer(play->certifier, txn->node);
    } else if (txn->unpublished == 0) {
        txn->end_ns = play->now_ns;
        certifier_end(play->certifier, txn->node);
    }
}

/* ---- The history ---- */

static int begin(struct play *play) {
    struct txn *txn = &play->txns[++play->begun];
    txn->node = certifier_begin(play->certifier, (uint64_t)play->begun);
    txn->begin_ns = play->now_ns;
    txn->answer_ns = txn->end_ns = INT64_MAX;
    txn->past = play->lookback_ns > 0 && below(play, 4) == 0;
    if (txn->past) {
        certifier_read_past(play->certifier, txn->node);
    }
    return play->begun;
}

static void act(struct play *play, int number) {
    struct txn *txn = &play->txns[number];
    int what = below(play, 30), key = below(play, play->row_count), site = key % SITES;
    if (txn->committed) {
        finish(play, number, site);
    } else if (what == 0) {
        certifier_abort(play->certifier, txn->node);
        txn->end_ns = play->now_ns;
    } else if (txn->scanning != 0) {
        advance_scan(play, number, (txn->scanning >> site & 1) != 0 ? site : __builtin_ctz(txn->scanning));
    } else if (what < 3) {
        start_scan(play, txn);
    } else if (what < 18) {
        certifier_statement(play->certifier, branch_of(play, txn, site), ++txn->statement);
        read_row(play, number, key, false);
    } else {
        decide(play, number);
    }
}

static void clear(struct play *play) {
    for (int i = 0; i < play->row_count; i++) {
        vector_free(&play->rows[i].versions);
        vector_free(&play->rows[i].reads);
    }
    for (int i = 1; i <= play->begun; i++) {
        vector_free(&play->txns[i].edges[0]);
        vector_free(&play->txns[i].edges[1]);
    }
    memset(play, 0, sizeof *play);
}

struct certifier *naive_sites_play(uint64_t seed, int attempts, FILE *record, struct certifier_counts *truth) {
    static struct play play; /* its clock must outlive the certifier */
    *truth = (struct certifier_counts){0};
    play.truth = truth;
    stream_open(&play.stream, &(struct stream_key){.seed = seed, .purpose = STREAM_TEST});
    play.lookback_ns = (int64_t)below(&play, 4) * 20;
    play.row_count = SITES + below(&play, ROWS_MAX - SITES + 1);
    for (int i = 0; i < play.row_count; i++) {
        struct version initial = {.absent = below(&play, 3) == 0};
        vector_push(&play.rows[i].versions, initial);
    }
    struct certifier *certifier = play.certifier = certifier_new(CERTIFIER_SER, &play.now_ns);
    certifier_distribute(certifier, CERTIFIER_STRICT, play.lookback_ns);
    certifier_record(certifier, record);
    for (int clients = 1 + below(&play, LIVE_MAX); play.begun < attempts; play.now_ns++) {
        int *live = &play.live[below(&play, clients)];
        if (*live == 0 || play.txns[*live].end_ns != INT64_MAX) {
            *live = begin(&play);
        } else {
            act(&play, *live);
        }
    }
    if (record != NULL) {
        certifier_finish(certifier);
    }
    clear(&play);
    return certifier;
}
