/* What the certifier saves in large histories changes no verdict. Most tests apply the savings to small histories. */
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/certifier/certifier_private.h"
#include "tests/support/harness.h"
#include "tests/support/naive_certifier.h"

enum { HISTORIES = 2000, HISTORIES_LONG = 20000 };

static const int64_t now_ns = 0;
static const struct graph_thresholds never = {SIZE_MAX, SIZE_MAX, SIZE_MAX};

static struct certifier *play(uint64_t seed, struct graph_thresholds least) {
    enum certifier_level level = (enum certifier_level)(seed % CERTIFIER_LEVELS);
    struct certifier *certifier = certifier_new(level, &now_ns);
    struct certifier_counts truth;
    certifier->graph.thresholds = least;
    naive_play(certifier, level, (enum naive_kind)(seed / CERTIFIER_LEVELS % NAIVE_KINDS), seed, &truth);
    return certifier;
}

/* The struct has padding after its flag, so the counts before and after the flag are compared separately. */
static bool are_equal(const struct certifier_counts *one, const struct certifier_counts *other) {
    size_t flag = offsetof(struct certifier_counts, is_incomplete);
    size_t rest = offsetof(struct certifier_counts, broken);
    return one->is_incomplete == other->is_incomplete && memcmp(one, other, flag) == 0 &&
           memcmp((const char *)one + rest, (const char *)other + rest, sizeof *one - rest) == 0;
}

static void expect_no_change(struct graph_thresholds least) {
    for (uint64_t seed = test_seed(1); seed <= test_seed(test_long() ? HISTORIES_LONG : HISTORIES); seed++) {
        struct certifier *slow = play(seed, never), *fast = play(seed, least);
        if (!are_equal(&slow->counts, &fast->counts) || strcmp(certifier_witness(slow), certifier_witness(fast)) != 0) {
            fail_msg("seed %d:\n%s\n%s", (int)seed, certifier_witness(slow), certifier_witness(fast));
        }
        certifier_free(slow);
        certifier_free(fast);
    }
}

static void notes_change_no_count_and_no_witness(void **state) {
    (void)state;
    expect_no_change((struct graph_thresholds){.pause_steps = SIZE_MAX, .sweep_nodes = SIZE_MAX});
}

static void paused_walks_change_no_count_and_no_witness(void **state) {
    (void)state;
    expect_no_change((struct graph_thresholds){.notes_reads = SIZE_MAX, .sweep_nodes = SIZE_MAX});
}

static void sweeps_change_no_count_and_no_witness(void **state) {
    (void)state;
    expect_no_change((struct graph_thresholds){0});
}

static struct node *begin(struct certifier *certifier, uint64_t id) {
    struct node *txn = certifier_begin(certifier, id);
    certifier_statement(certifier, txn, 1);
    return txn;
}

static void commit_install(struct certifier *certifier, struct node *txn, struct certifier_install install) {
    certifier_install(certifier, txn, &install);
    certifier_commit(certifier, txn);
}

/* ---- A long history, played to a certifier with all savings and to one without ---- */

enum { LONG_ROWS = 16, LONG_LIVE = 6, LONG_COMMITS = 300, LONG_VALUES = 3 };

struct row_state {
    uint64_t writer;
    int64_t value;
};

struct long_attempt {
    uint64_t id;
    struct node *txns[2];
    struct row_state snapshot[LONG_ROWS];
};

/* Scans two rows of the snapshot for a value, and overwrites the newest version of a row. */
static void commit_long(struct certifier *pair[2], const struct long_attempt *attempt, struct row_state *rows,
                        struct stream *stream) {
    int64_t first = (int64_t)stream_below(stream, LONG_ROWS - 1), wanted = (int64_t)stream_below(stream, LONG_VALUES);
    struct certifier_scan scan = {first, first + 1, .condition = {.operator = CONDITION_EQ, .constant = wanted}};
    struct certifier_install install = {.key = (int64_t)stream_below(stream, LONG_ROWS)};
    install.after = (int64_t)stream_below(stream, LONG_VALUES);
    install.behind = rows[install.key].writer;
    install.before = rows[install.key].value;
    rows[install.key] = (struct row_state){attempt->id, install.after};
    for (int i = 0; i < 2; i++) {
        for (int64_t key = scan.first; key <= scan.last; key++) {
            struct certifier_read read = {.key = key, .writer = attempt->snapshot[key].writer};
            read.sight = attempt->snapshot[key].value == wanted ? SIGHT_ROW : SIGHT_NO_MATCH;
            certifier_read(pair[i], attempt->txns[i], 1, &read);
        }
        certifier_scan(pair[i], attempt->txns[i], 1, &scan);
        commit_install(pair[i], attempt->txns[i], install);
    }
}

static void note_reached(void *context, const struct edge *edge) { ((bool *)context)[edge->to->id] = true; }

/* The number of open nodes and of the nodes that they reach. */
static size_t count_needed(struct certifier *certifier) {
    bool reached[LONG_LIVE + LONG_COMMITS + 1] = {0};
    size_t count = 0, before;
    graph_index(&certifier->graph);
    do {
        before = count;
        count = 0;
        for (struct node *node = certifier->graph.committed.last; node != NULL; node = node->previous) {
            if (reached[node->id] || node->seq > certifier->active.first->begin_seq) {
                graph_edges(&certifier->graph, node, note_reached, reached);
                count++;
            }
        }
    } while (count > before);
    return count;
}

static void hash_edge(void *context, const struct edge *edge) {
    uint64_t *hash = context;
    *hash = random_mix(*hash + (edge->to->id * LONG_ROWS + (uint64_t)edge->key) * 4 + edge->kind);
}

static void expect_same_edges(struct certifier *slow, struct certifier *fast) {
    graph_index(&slow->graph);
    graph_index(&fast->graph);
    for (struct node *node = fast->graph.committed.last; node != NULL; node = node->previous) {
        uint64_t hashes[2] = {0};
        graph_edges(&slow->graph, find_in(&slow->graph.committed, node->id), hash_edge, &hashes[0]);
        graph_edges(&fast->graph, node, hash_edge, &hashes[1]);
        assert_int_equal(hashes[0], hashes[1]);
    }
}

static void play_long(uint64_t seed) {
    struct certifier *pair[2] = {certifier_new(CERTIFIER_RC, &now_ns), certifier_new(CERTIFIER_RC, &now_ns)};
    struct long_attempt live[LONG_LIVE];
    struct row_state rows[LONG_ROWS] = {{0}};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = seed, .purpose = STREAM_TEST});
    pair[0]->graph.thresholds = never;
    pair[1]->graph.thresholds = (struct graph_thresholds){0};
    for (uint64_t id = 1; id <= LONG_LIVE + LONG_COMMITS; id++) {
        struct long_attempt *attempt = &live[id <= LONG_LIVE ? id - 1 : stream_below(&stream, LONG_LIVE)];
        bool sweeps = id % 16 == 0;
        if (id > LONG_LIVE) {
            pair[1]->graph.sweep_at = sweeps ? 0 : SIZE_MAX;
            commit_long(pair, attempt, rows, &stream);
            assert_true(!sweeps || pair[1]->graph.kept == count_needed(pair[0]));
        }
        if (id % 48 == 0) {
            expect_same_edges(pair[0], pair[1]);
        }
        *attempt = (struct long_attempt){id, .txns = {begin(pair[0], id), begin(pair[1], id)}};
        memcpy(attempt->snapshot, rows, sizeof rows);
    }
    assert_memory_equal(&pair[0]->counts, &pair[1]->counts, sizeof pair[0]->counts);
    certifier_free(pair[0]);
    certifier_free(pair[1]);
}

static void long_histories_keep_the_needed_nodes_with_the_same_edges(void **state) {
    (void)state;
    for (uint64_t seed = test_seed(1); seed <= test_seed(test_long() ? 1000 : 100); seed++) {
        play_long(seed);
    }
}

/* ---- Single cases ---- */

static uint64_t tests_of_rows;

static bool is_zero(const struct row_test *test, int64_t constant, int64_t id, int64_t value) {
    (void)test, (void)constant, (void)id;
    tests_of_rows++;
    return value == 0;
}

/* T1 reads row 0 and stays open. T2 takes the row out of a predicate, and each later pair of transactions rejects the row
 * and updates it. Only the last scan reads what T1 then overwrites, so the shortest cycle needs its walk back to T2. */
static void walks_beside_an_open_reader_pause_until_a_search_needs_them(void **state) {
    (void)state;
    enum { PAIRS = 300 };
    static const struct row_test test = {is_zero};
    struct certifier_scan scan = {.condition = {.operator = CONDITION_CALL, .test = &test}};
    struct certifier *certifier = certifier_new(CERTIFIER_RC, &now_ns);
    struct node *open = begin(certifier, 1);
    certifier_read_row(certifier, open, 1, 0, 0, 0, 0);
    commit_install(certifier, begin(certifier, 2), (struct certifier_install){.after = 1});
    tests_of_rows = 0;
    for (uint64_t writer = 2; writer <= 2 * PAIRS; writer += 2) {
        struct node *scanner = begin(certifier, writer + 1);
        certifier_read(certifier, scanner, 1, &(struct certifier_read){.writer = writer, .sight = SIGHT_NO_MATCH});
        certifier_scan(certifier, scanner, 1, &scan);
        certifier_read_row(certifier, scanner, 2, 0, writer == 2 * PAIRS ? 1 : 2, 0, 0);
        certifier_commit(certifier, scanner);
        commit_install(certifier, begin(certifier, writer + 2),
                       (struct certifier_install){.behind = writer, .before = 1, .after = 1});
        graph_index(&certifier->graph);
    }
    assert_in_range(tests_of_rows, PAIRS, 30 * PAIRS);
    commit_install(certifier, open, (struct certifier_install){.key = 1, .after = 1});
    assert_non_null(strstr(certifier_witness(certifier), "T2 -wr-> T601"));
    certifier_free(certifier);
}

/* Reads the keys 10, 10 + stride, ... 29 with one scan for each row, as SQL does. */
static void scan_row_by_row(struct certifier *certifier, struct node *txn, int64_t stride, bool backwards) {
    for (uint32_t statement = 1; statement <= 20 / stride; statement++) {
        int64_t first = backwards ? 30 - stride * statement : 10 + stride * (statement - 1);
        certifier_statement(certifier, txn, statement);
        certifier_read_row(certifier, txn, statement, 0, first, 0, 0);
        certifier_scan(certifier, txn, statement,
                       &(struct certifier_scan){.first = first, .last = first + stride - 1, .backwards = backwards});
    }
}

/* T1 scans. T2 changes one key and reads what T1 then overwrites. That is a cycle if the key lies in the range. */
static void the_scans_of_one_range_act_as_one(void **state) {
    (void)state;
    for (int world = 0; world < 4 * 40; world++) {
        int64_t stride = 1 + world % 2, key = world / 4;
        struct certifier *certifier = certifier_new(CERTIFIER_SER, &now_ns);
        struct node *scanner = begin(certifier, 1), *writer = begin(certifier, 2);
        scan_row_by_row(certifier, scanner, stride, world / 2 % 2 != 0);
        assert_int_equal(scanner->scans.count, stride == 1 ? 1 : 10);
        assert_true(stride != 1 || (scanner->scans.items[0].first == 10 && scanner->scans.items[0].last == 29));
        certifier_read_row(certifier, writer, 1, 1, 0, 0, 0);
        commit_install(certifier, writer, (struct certifier_install){.key = key, .before_absent = key % stride != 0});
        begin(certifier, 3); /* keeps the scanner in the graph */
        commit_install(certifier, scanner, (struct certifier_install){.table = 1});
        assert_int_equal(scanner->spans.count, stride - 1);
        assert_int_equal(certifier->counts.broken, key >= 10 && key < 30);
        certifier_free(certifier);
    }
}

static void a_scan_that_rejects_a_row_is_not_merged(void **state) {
    (void)state;
    struct certifier *certifier = certifier_new(CERTIFIER_SER, &now_ns);
    struct node *txn = begin(certifier, 1);
    for (uint32_t key = 1; key <= 5; key++) {
        certifier_statement(certifier, txn, key);
        certifier_read(certifier, txn, key,
                       &(struct certifier_read){key, .sight = key == 3 ? SIGHT_NO_MATCH : SIGHT_ROW});
        certifier_scan(certifier, txn, key, &(struct certifier_scan){.first = key, .last = key});
    }
    assert_int_equal(txn->scans.count, 3);
    certifier_free(certifier);
}

static void the_reads_of_an_unordered_scan_are_sorted(void **state) {
    (void)state;
    enum { ROWS = 40 };
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = test_seed(1), .purpose = STREAM_TEST});
    for (int swaps = 0; swaps < 100; swaps++) {
        struct certifier *certifier = certifier_new(CERTIFIER_SER, &now_ns);
        struct node *txn = begin(certifier, 1);
        for (int key = 0; key < ROWS; key++) {
            certifier_read_row(certifier, txn, 1, 0, key, 0, 0);
        }
        struct read *reads = txn->accesses.items;
        for (int i = 0; i < swaps; i++) {
            struct read *a = &reads[stream_below(&stream, ROWS)], *b = &reads[stream_below(&stream, ROWS)], was = *a;
            *a = *b;
            *b = was;
        }
        certifier_scan(certifier, txn, 1, &(struct certifier_scan){.last = ROWS, .unordered = true});
        for (int key = 0; key < ROWS; key++) {
            assert_int_equal(reads[key].key, key);
        }
        certifier_free(certifier);
    }
}

TEST_GROUP(certifier_savings, cmocka_unit_test(notes_change_no_count_and_no_witness),
           cmocka_unit_test(paused_walks_change_no_count_and_no_witness),
           cmocka_unit_test(sweeps_change_no_count_and_no_witness),
           cmocka_unit_test(long_histories_keep_the_needed_nodes_with_the_same_edges),
           cmocka_unit_test(a_scan_that_rejects_a_row_is_not_merged),
           cmocka_unit_test(walks_beside_an_open_reader_pause_until_a_search_needs_them),
           cmocka_unit_test(the_scans_of_one_range_act_as_one),
           cmocka_unit_test(the_reads_of_an_unordered_scan_are_sorted))
