/* test_lock_steps.c - lock steps and the list of serial orders. The naive checker keeps no lock table: it searches the
 * steps for each question. The naive list tries all permutations. */
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/schedules/judge/judge.h"
#include "sim/schedules/locks/lock_steps.h"
#include "tests/support/harness.h"

enum { STEPS_MAX = 40, TXNS_MAX = 5, ROWS = 3 };

/* Kinds: S, U and X lock, u unlocks, d downgrades; r, w, c and a as in the notation. */
struct naive {
    struct naive_step {
        char kind;
        int txn, row;
    } steps[STEPS_MAX];
    int count;
};

static bool is_one_of(char kind, const char *kinds) { return strchr(kinds, kind) != NULL; }

/* Whether a step from `from` up to, but excluding, `to` has one of the kinds. Row -1 stands for any row. */
static bool occurs(const struct naive *naive, int from, int to, const char *kinds, int txn, int row) {
    for (int i = from; i < to; i++) {
        const struct naive_step *step = &naive->steps[i];
        if (is_one_of(step->kind, kinds) && step->txn == txn && (row < 0 || step->row == row)) {
            return true;
        }
    }
    return false;
}

/* Whether the transaction holds a lock of one of the modes just before step `at`. */
static bool holds(const struct naive *naive, int at, const char *modes, int txn, int row) {
    for (int i = 0; i < at; i++) {
        const struct naive_step *step = &naive->steps[i];
        char mode = (char)(step->kind == 'd' ? 'S' : step->kind);
        if (step->txn != txn || step->row != row || !is_one_of(mode, modes)) {
            continue;
        }
        bool is_over = occurs(naive, i, at, "ca", txn, -1) && !occurs(naive, i, naive->count, "u", txn, row);
        if (!is_over && !occurs(naive, i, at, mode == 'S' ? "u" : "ud", txn, row)) {
            return true;
        }
    }
    return false;
}

static bool has_released(const struct naive *naive, int at, int txn) {
    for (int i = 0; i < at; i++) {
        const struct naive_step *step = &naive->steps[i];
        if (step->txn == txn && is_one_of(step->kind, "ud") && holds(naive, i, "SUX", txn, step->row)) {
            return true;
        }
    }
    return false;
}

static bool breaks(const struct naive *naive, int at, int rule) {
    char kind = naive->steps[at].kind, mode[] = {kind, '\0'};
    int txn = naive->steps[at].txn, row = naive->steps[at].row;
    bool locks = is_one_of(kind, "SUX"), has_ended = occurs(naive, 0, at, "ca", txn, -1), is_blocked = false;
    switch (rule) {
    case LOCK_RULE_WELL_FORMED:
        return locks ? has_ended || holds(naive, at, mode, txn, row)
                     : !is_one_of(kind, "ca") && !holds(naive, at, kind == 'w' ? "X" : "SUX", txn, row);
    case LOCK_RULE_NO_CONFLICT:
        for (int other = 1; other <= TXNS_MAX; other++) {
            is_blocked |= other != txn && holds(naive, at, kind == 'X' ? "SUX" : "UX", other, row);
        }
        return locks && is_blocked;
    case LOCK_RULE_LEGAL: return breaks(naive, at, LOCK_RULE_WELL_FORMED) || breaks(naive, at, LOCK_RULE_NO_CONFLICT);
    case LOCK_RULE_TWO_PHASE: return locks && has_released(naive, at, txn);
    default:
        return breaks(naive, at, LOCK_RULE_TWO_PHASE) ||
               (is_one_of(kind, "ud") && !has_ended &&
                holds(naive, at, rule == LOCK_RULE_STRICT ? "X" : "SUX", txn, row));
    }
}

static int below(struct stream *stream, int bound) { return (int)stream_below(stream, (uint64_t)bound); }

/* Most steps that would be illegal are drawn again, so that all answers occur. */
static void draw(struct stream *stream, struct naive *naive) {
    *naive = (struct naive){{{'X', 1, 0}, {'w', 1, 0}}, 2};
    for (int length = 4 + below(stream, 14), tries = 0; naive->count < length && tries < 200; tries++) {
        int at = naive->count;
        struct naive_step step = {"SSUXXuuudrrwwca"[below(stream, 15)], 1 + below(stream, 3), below(stream, ROWS)};
        naive->steps[naive->count++] = step;
        if ((step.kind != 'u' && occurs(naive, 0, at, "ca", step.txn, -1)) ||
            (step.kind == 'd' && !holds(naive, at, "X", step.txn, step.row)) ||
            (breaks(naive, at, LOCK_RULE_LEGAL) && below(stream, 16) > 0)) {
            naive->count--;
        }
    }
    naive->steps[naive->count++] = (struct naive_step){'X', 4, ROWS};
    naive->steps[naive->count++] = (struct naive_step){'c', 4, ROWS};
    naive->steps[naive->count++] = (struct naive_step){'u', 4, ROWS}; /* makes ul an update lock */
}

static void parse(struct schedule_book *book, const char *text) {
    *book = (struct schedule_book){0};
    schedule_parse(book, "test", text, strlen(text), &(struct schedule_header){.is_judged = true});
    if (book->mistake_count > 0) {
        fail_msg("%s: %s", text, book->mistakes[0].sentence);
    }
}

static void parse_naive(struct schedule_book *book, const struct naive *naive, struct text *text) {
    static const char kinds[] = "SUXudrwca", *const words[] = {"sl", "ul", "xl", "u", "downgrade", "r", "w", "c", "a"};
    for (int i = 0; i < naive->count; i++) {
        const struct naive_step *step = &naive->steps[i];
        text_add(text, "%s%d", words[strchr(kinds, step->kind) - kinds], step->txn);
        text_add(text, is_one_of(step->kind, "ca") ? " " : "(%c) ", 'A' + step->row);
    }
    parse(book, text_string(text));
}

static void random_lock_steps_agree(void **state) {
    (void)state;
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = test_seed(1), .purpose = STREAM_TEST, .owner = 1});
    size_t count = test_long() ? 100000 : 3000, kept[LOCK_RULES] = {0};
    for (size_t i = 0; i < count; i++) {
        struct naive naive;
        struct schedule_book book;
        struct text text = {0};
        struct lock_verdict locks;
        struct verdict verdict;
        draw(&stream, &naive);
        parse_naive(&book, &naive, &text);
        lock_steps_judge(&locks, &book.schedules[0]);
        for (int rule = 0; rule <= LOCK_RULE_RIGOROUS; rule++) {
            int at = 0;
            while (at < naive.count && !breaks(&naive, at, rule)) {
                at++;
            }
            if ((int)locks.broken_at[rule] != (at < naive.count ? at + 1 : 0)) {
                fail_msg("%s: %s: %s", text.bytes, lock_rule_names[rule], text_string(&locks.reasons[rule]));
            }
            kept[rule] += at == naive.count;
        }
        assert_true(judge(&verdict, &book.schedules[0]));
        if (locks.broken_at[LOCK_RULE_LEGAL] == 0) { /* the theorems of two-phase locking */
            assert_true(locks.broken_at[LOCK_RULE_TWO_PHASE] != 0 || verdict.properties[JUDGE_CONFLICT_SERIALIZABLE]);
            assert_true(locks.broken_at[LOCK_RULE_STRICT] != 0 || verdict.properties[JUDGE_STRICT]);
            assert_true(locks.broken_at[LOCK_RULE_RIGOROUS] != 0 || verdict.properties[JUDGE_RIGOROUS]);
        }
        verdict_free(&verdict);
        lock_verdict_free(&locks);
        schedule_book_free(&book);
        text_free(&text);
    }
    for (int rule = 0; rule <= LOCK_RULE_RIGOROUS; rule++) {
        assert_in_range(kept[rule], count / 20, count - count / 20);
    }
}

static void a_hierarchy_has_its_own_rules(void **state) {
    (void)state;
    static const struct {
        const char *steps;
        uint32_t well_formed, no_conflict, hierarchy; /* the offending steps */
    } cases[] = {
        {"IX1(db) SIX1(Table A) X1(a1) r1(a2) w1(a1) u1(a1) u1(Table A) u1(db)", 0, 0, 0},
        {"X1(db) w1(Row 7)", 0, 0, 0},
        {"SIX1(db) w1(a1)", 2, 0, 0},
        {"IX1(db) IX1(Table A) r1(a1)", 3, 0, 0},
        {"IX1(db) X1(Table A) r1(Row 7)", 3, 0, 0},
        {"IX1(db) X1(a1)", 0, 0, 2},
        {"S1(db) IX1(Table A)", 0, 0, 2},
        {"S1(db) IX1(db) X1(Table A) IS2(db) IX3(db)", 0, 5, 0},
        {"IX1(db) IS2(Table A)", 0, 0, 2},
        {"IS1(db) S1(Table A) S1(Table B) u1(Table A) u1(db)", 0, 0, 5},
        {"X1(db) X1(Table A) downgrade1(db)", 0, 0, 3},
        {"IX1(db) a1 b1 X1(Table B)", 0, 0, 4},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct schedule_book book;
        struct lock_verdict locks;
        struct text text = {0};
        text_add(&text, "tree db: Table A, Table B\ntree Table A: a1 a2\ntree Table B: Row 7\n%s", cases[i].steps);
        parse(&book, text.bytes);
        lock_steps_judge(&locks, &book.schedules[0]);
        if (locks.broken_at[LOCK_RULE_WELL_FORMED] != cases[i].well_formed ||
            locks.broken_at[LOCK_RULE_NO_CONFLICT] != cases[i].no_conflict ||
            locks.broken_at[LOCK_RULE_HIERARCHY] != cases[i].hierarchy) {
            fail_msg("%s: %s; %s", cases[i].steps, locks.reasons[LOCK_RULE_LEGAL].bytes,
                     locks.reasons[LOCK_RULE_HIERARCHY].bytes);
        }
        lock_verdict_free(&locks);
        schedule_book_free(&book);
        text_free(&text);
    }
}

static void spellings_and_special_cases(void **state) {
    (void)state;
    static const struct {
        const char *text;
        uint32_t legal, two_phase, strict, rigorous; /* the offending steps */
    } cases[] = {
        {"l1(x) r1(x) w1(x) u1(x) l2(x) r2(x) u2(x) u2(x)", 8, 0, 4, 4},
        {"rl1[x] r1[x] wl1[x] w1[x] wu1[x] wl2[x] w2[x] c2 c1", 0, 0, 5, 5},
        {"rl1[x] wl1[x] w1[x] wu1[x] wl2[x] ru1[x]", 5, 0, 4, 4},
        {"sl1(x) r1(x) ul1(x) xl1(y) w1(y) c1 ul1(y)", 0, 4, 4, 3},
        {"sl1(A) ul2(A) r2(A) sl3(A) u1(A)", 4, 0, 0, 5},
        {"T1: lock-S(A) read(A) upgrade(A) write(A) downgrade(A) T2: lock_S(A) read(A)", 0, 0, 5, 5},
        {"T1 | T2\nlock-X(B) |\nwrite(B) |\n | lock-S(B)\nunlock(B) |", 3, 0, 4, 4},
        {"S1(A) R1(A) X2(A) W2(A)", 3, 0, 0, 0},
        {"read_lock(T1,X); read_item(T1,X); write_item(T1,X); unlock(T1,X)", 3, 0, 0, 4},
        {"xl1(x) w1(x) a1 b1 w1(x) c1", 5, 0, 0, 0},
        {"xl1(x) w1(x) u1(x) a1 b1 xl1(x) w1(x) c1", 0, 0, 3, 3},
        {"xl1(x) w1(x,@y) c1", 2, 0, 0, 0},
        {"xl1(x) w1(x) c1 sl1(y)", 4, 0, 0, 0},
        {"xl1(x,y) p1(s) w1(y) f1(s) u1(x,y) upgrade2(x)", 6, 0, 5, 5},
        {"unlock1(x)", 1, 0, 0, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct schedule_book book;
        struct lock_verdict locks;
        struct verdict verdict;
        parse(&book, cases[i].text);
        lock_steps_judge(&locks, &book.schedules[0]);
        uint32_t wanted[] = {cases[i].legal, cases[i].two_phase, cases[i].strict, cases[i].rigorous};
        for (int rule = LOCK_RULE_LEGAL; rule <= LOCK_RULE_RIGOROUS; rule++) {
            if (locks.broken_at[rule] != wanted[rule - LOCK_RULE_LEGAL]) {
                fail_msg("%s: %s: %s", cases[i].text, lock_rule_names[rule], text_string(&locks.reasons[rule]));
            }
        }
        assert_true(judge(&verdict, &book.schedules[0]));
        verdict_free(&verdict);
        lock_verdict_free(&locks);
        schedule_book_free(&book);
    }
}

/* Reads `code` as the digits of an order of `txns` transactions. Returns whether it is an equivalent serial order. */
static bool is_equivalent(const struct naive *naive, int txns, int code, int64_t *order) {
    int places[TXNS_MAX + 1] = {0};
    for (int place = txns; place > 0; place--, code /= txns) {
        order[place - 1] = 1 + code % txns;
        if (places[order[place - 1]] != 0) {
            return false;
        }
        places[order[place - 1]] = place;
    }
    for (const struct naive_step *a = naive->steps, *end = a + naive->count; a < end; a++) {
        for (const struct naive_step *b = a + 1; b < end; b++) {
            if (a->row == b->row && (a->kind == 'w' || b->kind == 'w') && places[a->txn] > places[b->txn]) {
                return false;
            }
        }
    }
    return true;
}

static void serial_orders_are_the_equivalent_permutations(void **state) {
    (void)state;
    static const int codes[TXNS_MAX + 1] = {0, 1, 4, 27, 256, 3125};
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = test_seed(1), .purpose = STREAM_TEST, .owner = 2});
    size_t cut = 0, several = 0;
    for (int i = 0; i < 1000; i++) {
        int txns = 1 + below(&stream, TXNS_MAX), shift = below(&stream, txns);
        struct naive naive = {.count = txns + below(&stream, 5)};
        for (int k = 0; k < naive.count; k++) {
            int txn = k < txns ? (k + shift) % txns : below(&stream, txns);
            naive.steps[k] = (struct naive_step){"rw"[below(&stream, 2)], 1 + txn, below(&stream, ROWS)};
        }
        struct schedule_book book;
        struct text text = {0};
        struct verdict verdict;
        struct judge_orders orders;
        size_t most = 1 + (size_t)below(&stream, 30), found = 0;
        parse_naive(&book, &naive, &text);
        assert_true(judge(&verdict, &book.schedules[0]));
        verdict_list_orders(&verdict, most, &orders);
        for (int code = 0; code < codes[txns]; code++) {
            int64_t order[TXNS_MAX];
            if (is_equivalent(&naive, txns, code, order) && found++ < most) {
                assert_true(found <= orders.count);
                assert_memory_equal(order, &orders.numbers.items[(found - 1) * (size_t)txns],
                                    (size_t)txns * sizeof *order);
            }
        }
        assert_int_equal(orders.count, found < most ? found : most);
        assert_int_equal(orders.has_more, found > most);
        cut += orders.has_more;
        several += orders.count > 1;
        vector_free(&orders.numbers);
        verdict_free(&verdict);
        schedule_book_free(&book);
        text_free(&text);
    }
    assert_true(cut > 10 && several > 100);
}

TEST_GROUP(lock_steps, cmocka_unit_test(random_lock_steps_agree), cmocka_unit_test(a_hierarchy_has_its_own_rules),
           cmocka_unit_test(spellings_and_special_cases),
           cmocka_unit_test(serial_orders_are_the_equivalent_permutations))
