/* test_passed_rows.c - whether an abort was needless depends on when a scan passed an absent row. */
#include "sim/core/certifier/certifier.h"
#include "tests/support/harness.h"

static struct node *begin(struct certifier *certifier, uint64_t id) {
    struct node *txn = certifier_begin(certifier, id);
    certifier_statement(certifier, txn, 1);
    return txn;
}

/* The scanner reads two rows. In between, another transaction inserts row 5 and a third one deletes it. The refused
 * attempt would have inserted row 5 before them, and misses the scanner's write of row 20. So it closes a cycle if the
 * scan passed row 5 before those two commits. */
static uint64_t false_positives(struct certifier_scan scan, int64_t first_key, int64_t second_key) {
    const int64_t now_ns = 0;
    struct certifier *certifier = certifier_new(CERTIFIER_SER, &now_ns);
    struct node *scanner = begin(certifier, 1);
    struct node *refused = begin(certifier, 2);
    struct certifier_install insert = {.key = 5, .before_absent = true, .number = 1};
    certifier_read(certifier, scanner, 1, &(struct certifier_read){.key = first_key});
    certifier_read(certifier, refused, 1, &(struct certifier_read){.key = 20});
    certifier_would_install(certifier, refused, &insert);
    certifier_refuse(certifier, refused);

    struct node *inserter = begin(certifier, 3);
    certifier_install(certifier, inserter, &insert);
    certifier_commit(certifier, inserter);
    struct node *deleter = begin(certifier, 4);
    certifier_install(certifier, deleter,
                      &(struct certifier_install){.key = 5, .behind = 3, .after_absent = true, .number = 1});
    certifier_commit(certifier, deleter);

    certifier_read(certifier, scanner, 1, &(struct certifier_read){.key = second_key});
    certifier_scan(certifier, scanner, 1, &scan);
    certifier_install(certifier, scanner, &(struct certifier_install){.key = 20, .after = 1, .number = 1});
    certifier_commit(certifier, scanner);

    certifier_finish(certifier);
    uint64_t count = certifier_counts(certifier)->false_positives;
    certifier_free(certifier);
    return count;
}

static void a_backward_scan_mirrors_a_forward_scan(void **state) {
    (void)state;
    assert_int_equal(false_positives((struct certifier_scan){.last = 9}, 6, 7), 0);
    assert_int_equal(false_positives((struct certifier_scan){.last = 9, .backwards = true}, 4, 3), 0);
}

static void a_scan_of_a_snapshot_passes_all_rows_at_its_start(void **state) {
    (void)state;
    struct certifier_scan scan = {.last = 9, .snapshot = true, .unordered = true};
    assert_int_equal(false_positives(scan, 4, 6), 0);
}

TEST_GROUP(passed_rows, cmocka_unit_test(a_backward_scan_mirrors_a_forward_scan),
           cmocka_unit_test(a_scan_of_a_snapshot_passes_all_rows_at_its_start))
