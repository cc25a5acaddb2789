/* test_lock.c - the lock table against a naive one: a matrix of modes and plain arrays for the queues, in which every
 * question is answered by looking at everything. After each random operation both must agree on who holds what, who
 * waits in which order and for whom, and who was woken, in which order. Some transactions begin with thin locks, of which
 * the naive table knows nothing. */
#include "sim/core/kit/lock/lock.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/random/random.h"
#include "tests/support/gray.h"
#include "tests/support/harness.h"

enum { TXNS = 6, KEYS = 4, STEPS = 4000, SEEDS = 20, WAKES_MAX = 100 };

/* ---- The naive lock table ---- */

struct request {
    int txn;
    enum lock_mode mode;
};
struct naive_record {
    enum lock_mode held[TXNS];
    struct request queue[TXNS]; /* upgrades: those whose transaction holds a lock already */
    int queued;
    uint32_t gap[TXNS]; /* the statement that took it, 0: not held */
    int inserts[TXNS];  /* who waits for the gap */
    int insert_count;
    uint32_t since[TXNS][MODE_COUNT];
    uint64_t taken[TXNS], gap_taken[TXNS]; /* order of taking, the lock of the record and that of the gap */
};
struct wakes {
    int txns[WAKES_MAX], count;
};
struct naive {
    struct naive_record records[KEYS];
    int waits_at[TXNS]; /* record, or -1 */
    bool waits_for_gap[TXNS];
    struct wakes wakes; /* since the latest comparison */
    uint64_t taken;     /* locks so far */
};

struct fixture {
    struct store store;
    struct table *table;
    struct harness harness;
    struct cc cc;
    struct txn txns[TXNS];
    struct wakes wakes;
    struct naive naive;
    struct stream stream;
    bool coarse; /* all modes, else those of records */
};

static void note_wake(struct wakes *wakes, int txn) {
    assert_true(wakes->count < WAKES_MAX);
    wakes->txns[wakes->count++] = txn;
}

static struct txn *in_slot(void *world, uint32_t slot) {
    return &((struct fixture *)world)->txns[(slot - 1) % LOCK_SLOT_MAX];
}

static void on_wake(void *world, struct txn *txn) {
    struct fixture *fixture = world;
    note_wake(&fixture->wakes, (int)(txn - fixture->txns));
}

static bool naive_fits(const struct naive_record *record, int txn, enum lock_mode mode) {
    for (int other = 0; other < TXNS; other++) {
        if (other != txn && !gray_beside(mode, record->held[other])) {
            return false;
        }
    }
    return true;
}

static void naive_hold(struct fixture *f, struct naive_record *record, int txn, enum lock_mode mode) {
    record->taken[txn] = record->held[txn] == MODE_NONE ? ++f->naive.taken : record->taken[txn];
    record->held[txn] = mode;
    record->since[txn][mode] = f->txns[txn].statement;
}

static bool naive_acquire(struct fixture *f, int txn, int key, enum lock_mode mode) {
    struct naive_record *record = &f->naive.records[key];
    if (gray_covers(record->held[txn], mode)) {
        return true;
    }
    mode = gray_join(record->held[txn], mode);
    bool first_is_upgrade = record->queued > 0 && record->held[record->queue[0].txn] != MODE_NONE;
    bool line = record->held[txn] != MODE_NONE ? first_is_upgrade : record->queued > 0;
    if (line || !naive_fits(record, txn, mode)) {
        return false;
    }
    naive_hold(f, record, txn, mode);
    return true;
}

static void naive_enqueue(struct fixture *f, int txn, int key, enum lock_mode mode) {
    struct naive_record *record = &f->naive.records[key];
    int at = record->queued;
    if (record->held[txn] != MODE_NONE) {
        at = 0;
        while (at < record->queued && record->held[record->queue[at].txn] != MODE_NONE) {
            at++;
        }
    }
    memmove(&record->queue[at + 1], &record->queue[at], (size_t)(record->queued - at) * sizeof record->queue[0]);
    record->queue[at] = (struct request){txn, gray_join(record->held[txn], mode)};
    record->queued++;
    f->naive.waits_at[txn] = key;
    f->naive.waits_for_gap[txn] = false;
}

static void naive_remove(struct naive_record *record, int at) {
    record->queued--;
    memmove(&record->queue[at], &record->queue[at + 1], (size_t)(record->queued - at) * sizeof record->queue[0]);
}

static void naive_grant(struct fixture *f, int key) {
    struct naive_record *record = &f->naive.records[key];
    while (record->queued > 0 && naive_fits(record, record->queue[0].txn, record->queue[0].mode)) {
        struct request first = record->queue[0];
        naive_remove(record, 0);
        naive_hold(f, record, first.txn, first.mode);
        f->naive.waits_at[first.txn] = -1;
        note_wake(&f->naive.wakes, first.txn);
    }
}

static void naive_cancel(struct fixture *f, int txn) {
    int key = f->naive.waits_at[txn];
    if (key < 0) {
        return;
    }
    struct naive_record *record = &f->naive.records[key];
    f->naive.waits_at[txn] = -1;
    if (f->naive.waits_for_gap[txn]) {
        int at = 0;
        while (record->inserts[at] != txn) {
            at++;
        }
        record->insert_count--;
        memmove(&record->inserts[at], &record->inserts[at + 1], (size_t)(record->insert_count - at) * sizeof(int));
        return;
    }
    int at = 0;
    while (record->queue[at].txn != txn) {
        at++;
    }
    naive_remove(record, at);
    naive_grant(f, key);
}

static void naive_weaken(struct fixture *f, int txn, int key, enum lock_mode mode) {
    struct naive_record *record = &f->naive.records[key];
    record->held[txn] = mode;
    for (int above = (int)mode + 1; above < MODE_COUNT; above++) {
        record->since[txn][above] = 0;
    }
    naive_grant(f, key);
}

static void naive_wake_inserts(struct fixture *f, int key, int but) {
    const struct naive_record *record = &f->naive.records[key];
    for (int i = 0; i < record->insert_count; i++) {
        if (record->inserts[i] != but) {
            note_wake(&f->naive.wakes, record->inserts[i]);
        }
    }
}

static void naive_release_gap(struct fixture *f, int txn, int key) {
    f->naive.records[key].gap[txn] = 0;
    naive_wake_inserts(f, key, -1);
}

/* The newest lock that the transaction took before `limit`: when it was taken; 0: there is none. */
static uint64_t naive_newest(const struct fixture *f, int txn, uint64_t limit, int *key, bool *gap) {
    uint64_t newest = 0;
    for (int i = 0; i < 2 * KEYS; i++) {
        const struct naive_record *record = &f->naive.records[i / 2];
        bool held = i % 2 == 0 ? record->held[txn] != MODE_NONE : record->gap[txn] != 0;
        uint64_t taken = i % 2 == 0 ? record->taken[txn] : record->gap_taken[txn];
        if (held && taken < limit && taken > newest) {
            newest = taken;
            *key = i / 2;
            *gap = i % 2 != 0;
        }
    }
    return newest;
}

/* What is left of the lock of the record. */
static enum lock_mode naive_before(struct naive_record *record, int txn, uint32_t mark, bool keeps) {
    enum lock_mode before = MODE_NONE;
    uint32_t first = UINT32_MAX; /* statement that took it */
    for (int mode = MODE_S; mode < MODE_COUNT; mode++) {
        uint32_t since = record->since[txn][mode];
        first = since != 0 && since < first ? since : first;
        if (since != 0 && since < mark) {
            before = (enum lock_mode)mode;
        }
    }
    if (keeps && before == MODE_NONE) {
        before = MODE_S;
        record->since[txn][MODE_S] = first;
    }
    return before;
}

static void naive_rollback(struct fixture *f, int txn, uint32_t mark, bool keeps_reads, const bool *read) {
    int key;
    bool gap;
    for (uint64_t taken = UINT64_MAX; (taken = naive_newest(f, txn, taken, &key, &gap)) != 0;) {
        struct naive_record *record = &f->naive.records[key];
        enum lock_mode held = record->held[txn];
        if (gap) {
            if (!keeps_reads && record->gap[txn] >= mark) {
                naive_release_gap(f, txn, key);
            }
            continue;
        }
        enum lock_mode before = naive_before(record, txn, mark, keeps_reads && (read[key] || held == MODE_S));
        if (before < held) {
            naive_weaken(f, txn, key, before);
        }
    }
}

/* Bit set of whom the transaction waits for. */
static unsigned naive_blockers(const struct fixture *f, int txn, bool line_only) {
    int key = f->naive.waits_at[txn];
    unsigned set = 0;
    if (key < 0) {
        return 0;
    }
    const struct naive_record *record = &f->naive.records[key];
    if (f->naive.waits_for_gap[txn]) {
        for (int other = 0; other < TXNS; other++) {
            set |= other != txn && record->gap[other] != 0 ? 1u << other : 0;
        }
        return set;
    }
    int at = 0;
    while (record->queue[at].txn != txn) {
        set |= 1u << record->queue[at++].txn;
    }
    for (int other = 0; other < TXNS && (!line_only || at == 0); other++) {
        set |= other != txn && !gray_beside(record->queue[at].mode, record->held[other]) ? 1u << other : 0;
    }
    return set;
}

/* ---- Comparing ---- */

static unsigned set_of(const struct fixture *f, const struct txn_list *list) {
    unsigned set = 0;
    for (size_t i = 0; i < list->count; i++) {
        unsigned bit = 1u << (list->items[i] - f->txns);
        assert_false(set & bit); /* nobody is named twice */
        set |= bit;
    }
    return set;
}

static struct lock_head *head_of(struct fixture *f, int key) {
    return lock_head_of(store_record(&f->store, f->table, key));
}

struct granted {
    const struct fixture *fixture;
    const struct naive_record *record;
    enum lock_mode last;
    unsigned holders;
};

static void compare_granted(void *context, const struct lock *lock) {
    struct granted *granted = context;
    if (lock->waits || lock->gap) {
        return;
    }
    int txn = (int)(lock->owner - granted->fixture->txns);
    assert_int_equal(lock->mode, granted->record->held[txn]);
    assert_true(granted->holders == 0 || gray_covers(granted->last, (enum lock_mode)lock->mode)); /* invariant 1 */
    granted->last = (enum lock_mode)lock->mode;
    granted->holders |= 1u << txn;
}

static void compare_holders(struct fixture *f, int key) {
    const struct naive_record *record = &f->naive.records[key];
    struct granted granted = {.fixture = f, .record = record};
    lock_each(&f->cc, store_record(&f->store, f->table, key), compare_granted, &granted);
    for (int txn = 0; txn < TXNS; txn++) {
        assert_int_equal((granted.holders >> txn) & 1, record->held[txn] != MODE_NONE);
        const struct row *row = txn_find_row(&f->txns[txn], f->table, key);
        assert_int_equal(row != NULL && row->gap != NULL, record->gap[txn] != 0);
        assert_int_equal(row != NULL ? lock_held(&f->txns[txn], row) : MODE_NONE, record->held[txn]);
        bool free = true;
        for (int other = 0; other < TXNS; other++) {
            free = free && (other == txn || record->gap[other] == 0);
        }
        assert_int_equal(lock_gap_is_free(&f->txns[txn], txn_row(&f->txns[txn], &f->store, f->table, key)), free);
    }
}

static void compare_waiters(struct fixture *f, int key) {
    const struct naive_record *record = &f->naive.records[key];
    const struct lock *previous = NULL;
    for (int i = 0; i < record->queued; i++) {
        const struct lock *request = f->txns[record->queue[i].txn].locks.queued;
        assert_non_null(request);
        assert_ptr_equal(request->previous, previous);
        assert_int_equal(request->mode, record->queue[i].mode);
        assert_int_equal(request->upgrades != NULL, record->held[record->queue[i].txn] != MODE_NONE);
        previous = request;
    }
    assert_true(previous == NULL || previous->next == NULL);
}

static void compare_waits(struct fixture *f) {
    struct txn_list list = {0};
    unsigned waited_for = 0;
    for (int txn = 0; txn < TXNS; txn++) {
        assert_int_equal(f->txns[txn].locks.queued != NULL, f->naive.waits_at[txn] >= 0);
        for (int line_only = 0; line_only < 2; line_only++) {
            list.count = 0;
            lock_blockers(&f->txns[txn], &list, SIZE_MAX, line_only);
            assert_int_equal(set_of(f, &list), naive_blockers(f, txn, line_only));
            size_t all = list.count;
            list.count = 0;
            lock_blockers(&f->txns[txn], &list, 1, line_only);
            assert_int_equal(list.count, all > 0);
        }
        if (f->txns[txn].locks.queued != NULL) {
            list.count = 0;
            lock_holders(&f->txns[txn], &list);
            assert_int_equal(lock_older_holds(&f->txns[txn]), (set_of(f, &list) & ((1u << txn) - 1)) != 0);
        }
        waited_for |= naive_blockers(f, txn, false);
    }
    for (int txn = 0; txn < TXNS; txn++) { /* never overlooks a waiter */
        assert_true(lock_is_waited_for(&f->txns[txn]) || !((waited_for >> txn) & 1));
    }
    mem_free(list.items);
}

static const struct txn *first_txn;
static unsigned visited;

static bool note_visit(struct cc *cc, const struct txn *txn, struct txn *other) {
    (void)cc;
    assert_true(other != txn);
    visited |= 1u << (other - first_txn);
    return false;
}

static bool stop_at_once(struct cc *cc, const struct txn *txn, struct txn *other) {
    note_visit(cc, txn, other);
    return true;
}

static unsigned holders_of(struct fixture *f, int txn, lock_visit *visit) {
    visited = 0;
    bool ended = lock_visit_holders(&f->cc, &f->txns[txn], visit);
    assert_int_equal(ended, visit == stop_at_once && visited != 0);
    return visited;
}

/* Visits find those who are listed, and a waiter's holders find it. */
static void compare_visits(struct fixture *f) {
    unsigned holders[TXNS] = {0};
    struct txn_list list = {0};
    first_txn = f->txns;
    for (int txn = 0; txn < TXNS; txn++) {
        if (f->txns[txn].locks.queued != NULL) {
            list.count = 0;
            lock_holders(&f->txns[txn], &list);
            holders[txn] = holders_of(f, txn, note_visit);
            assert_int_equal(holders[txn], set_of(f, &list));
            unsigned stopped = holders_of(f, txn, stop_at_once);
            assert_int_equal(stopped, list.count > 0 ? 1u << (list.items[0] - f->txns) : 0);
            visited = 0;
            assert_false(lock_visit_blockers(&f->cc, &f->txns[txn], note_visit));
            assert_int_equal(visited, naive_blockers(f, txn, false));
        }
    }
    for (int holder = 0; holder < TXNS; holder++) {
        visited = 0;
        assert_false(lock_visit_waiters(&f->cc, &f->txns[holder], note_visit));
        for (int txn = 0; txn < TXNS; txn++) {
            assert_int_equal(visited >> txn & 1, holders[txn] >> holder & 1);
        }
    }
    mem_free(list.items);
}

static void compare(struct fixture *f) {
    for (int key = 0; key < KEYS; key++) {
        compare_holders(f, key);
        compare_waiters(f, key);
        bool has_gaps = false;
        for (int txn = 0; txn < TXNS; txn++) {
            has_gaps = has_gaps || f->naive.records[key].gap[txn] != 0;
        }
        assert_int_equal(lock_bounds_gap(store_record(&f->store, f->table, key)), has_gaps);
    }
    compare_waits(f);
    compare_visits(f);
    for (int txn = 0; txn < TXNS; txn++) {
        int count = 0, listed = 0, thin = 0;
        for (int key = 0; key < KEYS; key++) {
            count += (f->naive.records[key].held[txn] != MODE_NONE) + (f->naive.records[key].gap[txn] != 0);
            thin += lock_is_thin_of(&f->txns[txn], head_of(f, key));
        }
        for (const struct lock *lock = f->txns[txn].locks.held; lock != NULL; lock = lock->held_next) {
            listed++;
        }
        assert_int_equal(txn_lock_count(&f->txns[txn]), count);
        assert_int_equal(listed + thin, count);
    }
    assert_int_equal(f->wakes.count, f->naive.wakes.count);
    assert_memory_equal(f->wakes.txns, f->naive.wakes.txns, (size_t)f->wakes.count * sizeof(int));
    f->wakes.count = f->naive.wakes.count = 0;
}

/* ---- Random operations ---- */

static struct row *row_at(struct fixture *f, int txn, int key) {
    return txn_row(&f->txns[txn], &f->store, f->table, key);
}

static void try_lock(struct fixture *f, int txn, int key) {
    enum lock_mode mode = (enum lock_mode)(1 + stream_below(&f->stream, f->coarse ? MODE_COUNT - 1 : MODE_X));
    bool queues = stream_below(&f->stream, 4) > 0;
    bool expected = naive_acquire(f, txn, key, mode);
    assert_int_equal(lock_acquire(&f->cc, &f->txns[txn], row_at(f, txn, key), mode), expected);
    if (expected || !queues) {
        return;
    }
    lock_enqueue(&f->cc, &f->txns[txn], row_at(f, txn, key), mode);
    const struct naive_record *record = &f->naive.records[key];
    unsigned overtaken = 0;
    for (int i = 0; i < record->queued; i++) {
        overtaken |= record->held[txn] != MODE_NONE && record->held[record->queue[i].txn] == MODE_NONE
                         ? 1u << record->queue[i].txn
                         : 0;
    }
    naive_enqueue(f, txn, key, mode);
    struct txn_list list = {0};
    lock_overtaken(&f->txns[txn], &list);
    assert_int_equal(set_of(f, &list), overtaken);
    mem_free(list.items);
}

static void try_gap(struct fixture *f, int txn, int key) {
    struct row *row = row_at(f, txn, key);
    struct naive_record *record = &f->naive.records[key];
    if (stream_below(&f->stream, 2) == 0) {
        lock_gap(&f->cc, &f->txns[txn], row);
        if (record->gap[txn] == 0) {
            record->gap[txn] = f->txns[txn].statement;
            record->gap_taken[txn] = ++f->naive.taken;
            naive_wake_inserts(f, key, txn);
        }
    } else if (!lock_gap_is_free(&f->txns[txn], row)) {
        lock_gap_enqueue(&f->cc, &f->txns[txn], row);
        record->inserts[record->insert_count++] = txn;
        f->naive.waits_at[txn] = key;
        f->naive.waits_for_gap[txn] = true;
    }
}

static void end_txn(struct fixture *f, int txn) {
    naive_cancel(f, txn);
    lock_cancel(&f->cc, &f->txns[txn]);
    int key;
    bool gap;
    while (naive_newest(f, txn, UINT64_MAX, &key, &gap) != 0) {
        if (gap) {
            naive_release_gap(f, txn, key);
        } else {
            naive_weaken(f, txn, key, MODE_NONE);
        }
    }
    lock_release_all(&f->cc, &f->txns[txn]);
    txn_clear(&f->txns[txn], &f->store);
    f->txns[txn].statement = 1;
}

static void roll_back(struct fixture *f, int txn) {
    uint32_t mark = (uint32_t)(1 + stream_below(&f->stream, f->txns[txn].statement));
    bool keeps_reads = stream_below(&f->stream, 2) == 0;
    bool read[KEYS];
    for (int key = 0; key < KEYS; key++) {
        read[key] = stream_below(&f->stream, 2) == 0;
        row_at(f, txn, key)->read_statement = read[key];
    }
    naive_rollback(f, txn, mark, keeps_reads, read);
    lock_rollback(&f->cc, &f->txns[txn], mark, keeps_reads);
}

static void weaken(struct fixture *f, int txn, int key) {
    struct row *row = row_at(f, txn, key);
    lock_all(&f->cc, &f->txns[txn]);
    if (row->lock != NULL) {
        enum lock_mode mode = MODE_NONE, held = (enum lock_mode)row->lock->mode;
        do {
            mode = (enum lock_mode)stream_below(&f->stream, MODE_COUNT);
        } while (mode == held || !gray_covers(held, mode) || (!f->coarse && mode > MODE_X));
        naive_weaken(f, txn, key, mode);
        lock_weaken(&f->cc, row->lock, mode);
    }
}

static void random_step(struct fixture *f) {
    int txn = (int)stream_below(&f->stream, TXNS), key = (int)stream_below(&f->stream, KEYS);
    uint64_t what = stream_below(&f->stream, 100);
    if (f->naive.waits_at[txn] >= 0) {
        if (what < 15) {
            end_txn(f, txn);
        } else if (what < 30) {
            naive_cancel(f, txn);
            lock_cancel(&f->cc, &f->txns[txn]);
        }
        return;
    }
    f->txns[txn].statement++;
    if (what < 60) {
        try_lock(f, txn, key);
    } else if (what < 75) {
        try_gap(f, txn, key);
    } else if (what < 82) {
        weaken(f, txn, key);
    } else if (what < 90 && !f->coarse) {
        roll_back(f, txn);
    } else {
        end_txn(f, txn);
    }
}

static void open_fixture(struct fixture *f, uint64_t seed) {
    *f = (struct fixture){0};
    struct stream_key key = {.seed = seed, .purpose = STREAM_TEST};
    stream_open(&f->stream, &key);
    f->harness = (struct harness){.world = f, .wake = on_wake, .in_slot = in_slot};
    store_init(&f->store, sizeof(struct lock_head), &f->harness);
    f->table = store_add_table(&f->store, "locks", 0, KEYS, 0, false);
    f->cc = (struct cc){.store = &f->store, .harness = &f->harness};
    lock_table_start(&f->cc);
    for (int txn = 0; txn < TXNS; txn++) {
        f->txns[txn].id = f->txns[txn].age = (uint64_t)txn + 1;
        f->txns[txn].slot = (uint32_t)txn + 1 + (txn % 4 == 3 ? LOCK_SLOT_MAX : 0); /* some slots are wide */
        f->txns[txn].statement = 1;
        f->naive.waits_at[txn] = -1;
    }
}

static void close_fixture(struct fixture *f) {
    for (int txn = 0; txn < TXNS; txn++) {
        end_txn(f, txn);
    }
    for (int key = 0; key < KEYS; key++) {
        assert_int_equal(head_of(f, key)->word, 0);
    }
    for (int txn = 0; txn < TXNS; txn++) {
        txn_free(&f->txns[txn]);
    }
    lock_table_stop(&f->cc);
    store_free(&f->store);
}

static void agrees_with_the_naive_one(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct fixture f;
        open_fixture(&f, seed);
        f.coarse = seed % 2 == 0;
        for (int txn = 0; txn < TXNS; txn++) {
            f.txns[txn].locks.start_thin = !f.coarse && txn % 3 != 0;
        }
        for (int i = 0; i < STEPS; i++) {
            random_step(&f);
            compare(&f);
        }
        close_fixture(&f);
    }
}

TEST_GROUP(lock, cmocka_unit_test(agrees_with_the_naive_one))
