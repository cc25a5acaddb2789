/* test_lock_thin.c - what a thin lock remembers when it becomes an object: when it was taken, and what its owner held before.
 * (That nobody can tell it from another one otherwise is for test_lock.c.) And what a statement that failed leaves. */
#include "sim/core/kit/lock/lock.h"

#include "sim/core/base/random/random.h"
#include "tests/support/harness.h"

enum { KEYS = 40, OWNER = KEYS }; /* of the transactions, one for each key may wait for it */

struct fixture {
    struct store store;
    struct table *table;
    struct harness harness;
    struct cc cc;
    struct txn txns[KEYS + 1];
    int woken[KEYS], woken_count;
};

static struct txn *in_slot(void *world, uint32_t slot) {
    struct txn *txns = ((struct fixture *)world)->txns;
    int txn = 0;
    while (txn < OWNER && txns[txn].slot != slot) {
        txn++;
    }
    assert_int_equal(txns[txn].slot, slot);
    return &txns[txn];
}

static void on_wake(void *world, struct txn *txn) {
    struct fixture *f = world;
    f->woken[f->woken_count++] = (int)(txn - f->txns);
}

static void open_fixture(struct fixture *f) {
    *f = (struct fixture){0};
    f->harness = (struct harness){.world = f, .wake = on_wake, .in_slot = in_slot};
    store_init(&f->store, sizeof(struct lock_head), &f->harness);
    f->table = store_add_table(&f->store, "locks", 0, KEYS, 0, false);
    f->cc = (struct cc){.store = &f->store, .harness = &f->harness};
    lock_table_start(&f->cc);
    for (int txn = 0; txn <= KEYS; txn++) {
        f->txns[txn].id = f->txns[txn].age = (uint64_t)txn + 1;
        f->txns[txn].slot = LOCK_SLOT_MAX - (uint32_t)txn;
        f->txns[txn].statement = 1;
        f->txns[txn].locks.start_thin = true;
    }
}

static void close_fixture(struct fixture *f) {
    for (int txn = 0; txn <= KEYS; txn++) {
        lock_cancel(&f->cc, &f->txns[txn]);
        lock_release_all(&f->cc, &f->txns[txn]);
        txn_clear(&f->txns[txn], &f->store);
        txn_free(&f->txns[txn]);
    }
    for (int key = 0; key < KEYS; key++) {
        assert_int_equal(lock_head_of(store_record(&f->store, f->table, key))->word, 0);
    }
    lock_table_stop(&f->cc);
    store_free(&f->store);
}

static struct row *row_at(struct fixture *f, int txn, int key) {
    return txn_row(&f->txns[txn], &f->store, f->table, key);
}

static bool acquire(struct fixture *f, int txn, int key, enum lock_mode mode) {
    return lock_acquire(&f->cc, &f->txns[txn], row_at(f, txn, key), mode);
}

static void shuffle(int *items, struct stream *stream) {
    for (int i = 0; i < KEYS; i++) {
        int j = (int)stream_below(stream, (uint64_t)i + 1);
        items[i] = items[j];
        items[j] = i;
    }
}

static void give_back_all(struct fixture *f) { lock_release_all(&f->cc, &f->txns[OWNER]); }
static void roll_back_all(struct fixture *f) { lock_rollback(&f->cc, &f->txns[OWNER], 1, false); }

/* In whatever order rows were met and waiters came. */
static void who_waits_for_the_newest_is_woken_first(void **state) {
    (void)state;
    static void (*const ends[])(struct fixture *) = {give_back_all, roll_back_all};
    for (uint64_t seed = 0; seed < 40; seed++) {
        struct fixture f;
        struct stream stream;
        int taken[KEYS] = {0}, wanted[KEYS] = {0};
        open_fixture(&f);
        stream_open(&stream, &(struct stream_key){.seed = seed, .purpose = STREAM_TEST});
        shuffle(taken, &stream);
        shuffle(wanted, &stream);
        for (int key = 0; key < KEYS / 2; key++) {
            row_at(&f, OWNER, key);
        }
        for (int i = 0; i < KEYS; i++) {
            assert_true(acquire(&f, OWNER, taken[i], MODE_X));
            assert_true(lock_is_thin(lock_head_of(row_at(&f, OWNER, taken[i])->record)));
        }
        int waiters = (int)stream_below(&stream, KEYS) + 1;
        bool waits[KEYS] = {false};
        for (int i = 0; i < waiters; i++) {
            assert_false(acquire(&f, wanted[i], wanted[i], MODE_S));
            lock_enqueue(&f.cc, &f.txns[wanted[i]], row_at(&f, wanted[i], wanted[i]), MODE_S);
            waits[wanted[i]] = true;
        }
        ends[seed % 2](&f);
        assert_int_equal(f.woken_count, waiters);
        for (int i = KEYS - 1, woken = 0; i >= 0; i--) {
            if (waits[taken[i]]) {
                assert_int_equal(f.woken[woken++], taken[i]);
            }
        }
        close_fixture(&f);
    }
}

/* ---- Each way to become an object ---- */

static void another_waits(struct fixture *f) {
    assert_false(acquire(f, 0, 0, MODE_S));
    lock_enqueue(&f->cc, &f->txns[0], row_at(f, 0, 0), MODE_S);
}
static void another_takes_the_gap(struct fixture *f) { lock_gap(&f->cc, &f->txns[0], row_at(f, 0, 0)); }
static void it_takes_the_gap(struct fixture *f) { lock_gap(&f->cc, &f->txns[OWNER], row_at(f, OWNER, 0)); }
static void all_are_asked_for(struct fixture *f) { assert_non_null(lock_all(&f->cc, &f->txns[OWNER])); }

static void nothing_is_forgotten(void **state) {
    (void)state;
    static void (*const ways[])(struct fixture *) = {another_waits, another_takes_the_gap, it_takes_the_gap,
                                                     all_are_asked_for};
    static const struct {
        enum lock_mode modes[3];
        uint32_t statements[3];
        bool thin; /* is it, with all of that? */
    } lives[] = {
        {{MODE_X}, {70000}, true},
        {{MODE_S, MODE_X}, {3, 5}, true},
        {{MODE_U, MODE_X}, {3, 65535}, true},
        {{MODE_S, MODE_X}, {3, 65536}, false},
        {{MODE_S, MODE_U, MODE_X}, {3, 4, 5}, false},
    };
    for (size_t i = 0; i < sizeof lives / sizeof lives[0] * 4; i++) {
        struct fixture f;
        uint32_t since[LOCK_DIRECT] = {0};
        open_fixture(&f);
        for (int step = 0; step < 3 && lives[i / 4].modes[step] != MODE_NONE; step++) {
            since[lives[i / 4].modes[step]] = f.txns[OWNER].statement = lives[i / 4].statements[step];
            assert_true(acquire(&f, OWNER, 0, lives[i / 4].modes[step]));
        }
        const struct row *row = row_at(&f, OWNER, 0);
        assert_int_equal(row->lock == NULL, lives[i / 4].thin);
        assert_int_equal(lock_held(&f.txns[OWNER], row), MODE_X);
        ways[i % 4](&f);
        const struct lock *lock = lock_granted(lock_head_of(row->record));
        assert_ptr_equal(row->lock, lock);
        assert_int_equal(lock->mode, MODE_X);
        assert_memory_equal(&lock->since[MODE_S], &since[MODE_S], 3 * sizeof since[0]);
        close_fixture(&f);
    }
}

/* One reader of a full head leaves and returns. The next reader converts all locks, which stay sorted newest first. */
static void readers_share_a_head_until_it_is_full(void **state) {
    (void)state;
    for (int returner = 0; returner < LOCK_OWNERS_MAX; returner++) {
        struct fixture f;
        open_fixture(&f);
        const struct lock_head *head = lock_head_of(row_at(&f, OWNER, 0)->record);
        for (int txn = 0; txn < LOCK_OWNERS_MAX; txn++) {
            f.txns[txn].statement = 10 + (uint32_t)txn;
            assert_true(acquire(&f, txn, 0, MODE_S));
        }
        lock_release_all(&f.cc, &f.txns[returner]);
        for (int txn = 0; txn < LOCK_OWNERS_MAX; txn++) {
            assert_int_equal(lock_is_thin_of(&f.txns[txn], head), txn != returner);
        }
        assert_true(acquire(&f, returner, 0, MODE_S));
        assert_true(lock_is_thin(head));
        assert_true(acquire(&f, OWNER, 0, MODE_S));
        const struct lock *lock = lock_granted(head)->next;
        assert_ptr_equal(lock->owner, &f.txns[returner]);
        for (int txn = LOCK_OWNERS_MAX - 1; txn >= 0; txn--) {
            if (txn != returner) {
                assert_true(lock->placed > lock->next->placed);
                lock = lock->next;
                assert_ptr_equal(lock->owner, &f.txns[txn]);
                assert_int_equal(lock->since[MODE_S], 10 + txn);
            }
        }
        assert_null(lock->next);
        close_fixture(&f);
    }
}

/* The wide slot has the same bits as the two small slots in one head. */
static void a_wide_slot_is_not_taken_for_two_readers(void **state) {
    (void)state;
    enum { FIRST, SECOND, WIDE };
    struct fixture f;
    open_fixture(&f);
    f.txns[FIRST].slot = 1;
    f.txns[SECOND].slot = 2;
    f.txns[WIDE].slot = 1 << LOCK_SLOT_BITS | 2;
    const struct lock_head *shared = lock_head_of(row_at(&f, WIDE, 0)->record);
    assert_true(acquire(&f, FIRST, 0, MODE_S) && acquire(&f, SECOND, 0, MODE_S));
    const struct lock_head *wide = lock_head_of(row_at(&f, SECOND, 1)->record);
    assert_true(acquire(&f, WIDE, 1, MODE_S));
    assert_true(lock_is_thin_of(&f.txns[WIDE], wide));
    assert_false(lock_is_thin_of(&f.txns[WIDE], shared) || lock_is_thin_of(&f.txns[SECOND], wide));

    lock_release_all(&f.cc, &f.txns[SECOND]);
    assert_int_equal(lock_held(&f.txns[WIDE], row_at(&f, WIDE, 1)), MODE_S);
    txn_clear(&f.txns[SECOND], &f.store);
    assert_true(acquire(&f, SECOND, 0, MODE_S));
    lock_release_all(&f.cc, &f.txns[WIDE]);
    assert_int_equal(wide->word, 0);
    assert_int_equal(lock_held(&f.txns[FIRST], row_at(&f, FIRST, 0)), MODE_S);
    assert_int_equal(lock_held(&f.txns[SECOND], row_at(&f, SECOND, 0)), MODE_S);
    close_fixture(&f);
}

static void a_wide_slot_shares_a_row_through_objects(void **state) {
    (void)state;
    enum { SMALL, WIDE };
    for (int first = SMALL; first <= WIDE; first++) {
        struct fixture f;
        open_fixture(&f);
        f.txns[WIDE].slot = (1 << ATTEMPT_SLOT_BITS) - 1;
        assert_true(acquire(&f, first, 0, MODE_S) && acquire(&f, !first, 0, MODE_S));
        const struct lock *newest = row_at(&f, !first, 0)->lock;
        assert_non_null(newest);
        assert_ptr_equal(newest->next->owner, &f.txns[first]);
        close_fixture(&f);
    }
}

/* ---- And back ---- */

/* Two wait; the first gets an object, since the second still waits for it; what the second gets is thin, and says when it was
 * taken, unless its owner's locks may go earlier. */
static void who_waited_last_has_a_thin_lock(void **state) {
    (void)state;
    for (int thinly = 0; thinly < 2; thinly++) {
        struct fixture f;
        open_fixture(&f);
        assert_true(acquire(&f, OWNER, 0, MODE_X));
        for (int txn = 0; txn < 2; txn++) {
            f.txns[txn].statement = 7;
            assert_false(acquire(&f, txn, 0, MODE_X));
            lock_enqueue(&f.cc, &f.txns[txn], row_at(&f, txn, 0), MODE_X);
        }
        f.txns[1].locks.start_thin = thinly != 0;
        const struct lock_head *head = lock_head_of(row_at(&f, 1, 0)->record);
        lock_release_all(&f.cc, &f.txns[OWNER]);
        assert_int_equal(f.woken_count, 1);
        assert_ptr_equal(lock_granted(head)->owner, &f.txns[0]);
        assert_false(lock_is_thin(head));
        lock_release_all(&f.cc, &f.txns[0]);
        assert_int_equal(f.woken_count, 2);
        assert_null(f.txns[1].locks.queued);
        assert_int_equal(lock_is_thin(head), thinly);
        assert_int_equal(lock_held(&f.txns[1], row_at(&f, 1, 0)), MODE_X);
        assert_int_equal(txn_lock_count(&f.txns[1]), 1);
        if (thinly != 0) {
            assert_int_equal(row_at(&f, 1, 0)->lock_statements, 7);
        }
        close_fixture(&f);
    }
}

/* A lock whose owner waited stands in a list of its record's queue, which must not go before it. */
static void who_has_slept_leaves_nothing(void **state) {
    (void)state;
    struct fixture f;
    open_fixture(&f);
    assert_true(acquire(&f, OWNER, 0, MODE_S));
    assert_false(acquire(&f, 0, 0, MODE_X));
    lock_enqueue(&f.cc, &f.txns[0], row_at(&f, 0, 0), MODE_X);
    f.txns[OWNER].state = TXN_WAITING;
    lock_sleep(&f.cc, &f.txns[OWNER]);
    f.txns[OWNER].state = TXN_ACTIVE;
    lock_release_all(&f.cc, &f.txns[OWNER]);
    assert_int_equal(lock_held(&f.txns[0], row_at(&f, 0, 0)), MODE_X);
    close_fixture(&f);
}

static int mode_held(const struct row *row) { return row->lock != NULL ? row->lock->mode : MODE_NONE; }

/* A statement that failed leaves no lock that it took, but for the duplicate key it met. */
static void failed_statements_leave_nothing(void **state) {
    (void)state;
    struct fixture f;
    open_fixture(&f);
    struct txn *txn = &f.txns[0];
    txn->locks.start_thin = false;
    assert_true(lock_acquire(&f.cc, txn, row_at(&f, 0, 0), MODE_S));
    lock_gap(&f.cc, txn, row_at(&f, 0, 0));
    txn->statement = 2;
    assert_true(lock_acquire(&f.cc, txn, row_at(&f, 0, 0), MODE_X));
    assert_true(lock_acquire(&f.cc, txn, row_at(&f, 0, 1), MODE_X));
    assert_true(lock_acquire(&f.cc, txn, row_at(&f, 0, 2), MODE_X));
    lock_gap(&f.cc, txn, row_at(&f, 0, 1));
    row_at(&f, 0, 2)->kept = true;
    row_at(&f, 0, 2)->read_statement = 2;
    lock_rollback(&f.cc, txn, 2, true);
    lock_forget_statement(&f.cc, txn, 2);
    assert_int_equal(mode_held(row_at(&f, 0, 0)), MODE_S);
    assert_non_null(row_at(&f, 0, 0)->gap);
    assert_null(row_at(&f, 0, 1)->lock);
    assert_null(row_at(&f, 0, 1)->gap);
    assert_int_equal(mode_held(row_at(&f, 0, 2)), MODE_S);
    lock_release_all(&f.cc, txn);
    close_fixture(&f);
}

/* Who has left the line goes before those who leave it later, also when the last of them has gone. */
static void who_left_the_line_earlier_goes_first(void **state) {
    (void)state;
    static const int order[] = {3, 2, 5, 4};
    struct fixture f;
    open_fixture(&f);
    f.txns[0].locks.start_thin = false;
    assert_true(lock_acquire(&f.cc, &f.txns[0], row_at(&f, 0, 0), MODE_X));
    for (int txn = 1; txn <= 5; txn++) {
        if (txn == 4) {
            lock_step_aside(&f.cc, lock_head_of(store_record(&f.store, f.table, 0)));
            lock_cancel(&f.cc, &f.txns[1]);
        }
        lock_enqueue(&f.cc, &f.txns[txn], row_at(&f, txn, 0), MODE_X);
    }
    lock_step_aside(&f.cc, lock_head_of(store_record(&f.store, f.table, 0)));
    int holder = 0;
    for (size_t i = 0; i < sizeof order / sizeof order[0]; i++) {
        lock_release_all(&f.cc, &f.txns[holder]);
        holder = order[i];
        assert_int_equal(lock_held(&f.txns[holder], row_at(&f, holder, 0)), MODE_X);
    }
    lock_release_all(&f.cc, &f.txns[holder]);
    close_fixture(&f);
}

TEST_GROUP(lock_thin, cmocka_unit_test(who_left_the_line_earlier_goes_first),
           cmocka_unit_test(failed_statements_leave_nothing), cmocka_unit_test(who_waits_for_the_newest_is_woken_first),
           cmocka_unit_test(nothing_is_forgotten), cmocka_unit_test(who_waited_last_has_a_thin_lock),
           cmocka_unit_test(who_has_slept_leaves_nothing), cmocka_unit_test(readers_share_a_head_until_it_is_full),
           cmocka_unit_test(a_wide_slot_is_not_taken_for_two_readers),
           cmocka_unit_test(a_wide_slot_shares_a_row_through_objects))
