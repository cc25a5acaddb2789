/* test_sql_buffer.c - the sorts against an insertion sort, and the sets against a linear search. */
#include <string.h>

#include "sim/core/base/digest.h"
#include "sim/core/base/memory.h"
#include "sim/sql/compile/sql_unit.h"
#include "sim/sql/data/sql_object.h"
#include "tests/support/harness.h"

/* A row is two keys and its number. */
enum { KEYS = 2, WIDTH = KEYS + 1, ROWS_MAX = 70, COLLATIONS = 8 };

static const enum sql_dialect dialects[] = {SQL_POSTGRES, SQL_MYSQL, SQL_MARIADB, SQL_SQLSERVER, SQL_SQLITE};
enum { DIALECTS = sizeof dialects / sizeof *dialects };

static uint64_t draw(uint64_t below) {
    static uint64_t count;
    return digest_add(digest_add(0, ++count), 1) / 7 % below;
}

static int64_t draw_text(struct sql_values *values, int collation) {
    static const char *const pieces[] = {"a", "A", "b", "_", " ", "\t", "é", "Ä", "ß", "abcdef"};
    struct text text = {0};
    for (uint64_t left = draw(4); left > 0; left--) {
        text_add(&text, "%s", pieces[draw(sizeof pieces / sizeof *pieces)]);
    }
    return sql_object_take(values, &text, collation);
}

/* One sort: its instructions, and the frame on which they run. */
struct sorter {
    struct sql_values values;
    struct sql_arena arena;
    struct sql_program program;
    struct sql_order keys[KEYS];
    int64_t registers[2 + WIDTH];
    struct sql_buffer buffers[3];
    struct sql_frame frame;
    int row;
};

static void open_sorter(struct sorter *s, enum sql_dialect dialect, bool is_loop) {
    *s = (struct sorter){.program = {.registers = 1, .buffers = 1}};
    sql_values_init(&s->values, dialect);
    s->frame = (struct sql_frame){.values = &s->values, .registers = s->registers, .buffers = s->buffers};
    for (int i = 0; i < KEYS; i++) {
        uint64_t nulls = draw(3);
        s->keys[i] = (struct sql_order){.descending = draw(2), .nulls_first = nulls == 1, .nulls_last = nulls == 2};
    }
    struct sql_unit unit = {.arena = &s->arena, .values = &s->values, .program = &s->program};
    struct sql_orders order = {s->keys, KEYS, KEYS};
    if (is_loop) {
        sql_each_sorted(&unit, sql_buffer_new(&unit), &s->row, WIDTH, &order, 0);
    } else {
        sql_sort(&unit, sql_buffer_new(&unit), WIDTH, &order);
    }
}

static bool run(struct sorter *s, size_t address) {
    return s->program.code.items[address].run(&s->frame, &s->program.code.items[address]);
}

static void close_sorter(struct sorter *s) {
    vector_free(&s->buffers[1]);
    vector_free(&s->buffers[2]);
    sql_arena_free(&s->arena);
    sql_values_free(&s->values);
}

static int compare_naively(struct sorter *s, const int64_t *a, const int64_t *b) {
    int sign = 0;
    for (int i = 0; i < KEYS && sign == 0; i++) {
        int nulls = (a[i] == SQL_NULL) - (b[i] == SQL_NULL);
        sign = sql_compare(&s->values, a[i], b[i]) * (s->keys[i].descending ? -1 : 1);
        sign = nulls != 0 && s->keys[i].nulls_last ? nulls : nulls != 0 && s->keys[i].nulls_first ? -nulls : sign;
    }
    return sign;
}

/* Fills the buffer with random rows, and `sorted` with the same rows in their order. */
static void fill(struct sorter *s, size_t count, int64_t (*sorted)[WIDTH]) {
    bool is_text[KEYS] = {draw(2), draw(4) == 0};
    int collation = (int)draw(COLLATIONS);
    s->buffers[1].count = 0;
    for (size_t i = 0; i < count; i++) {
        int64_t row[WIDTH] = {[KEYS] = (int64_t)i};
        for (int k = 0; k < KEYS; k++) {
            row[k] = draw(8) == 0 ? SQL_NULL : is_text[k] ? draw_text(&s->values, collation) : (int64_t)draw(5) - 2;
        }
        sql_buffer_add(&s->buffers[1], row, WIDTH);
        size_t at = i;
        for (; at > 0 && compare_naively(s, sorted[at - 1], row) > 0; at--) {
            memcpy(sorted[at], sorted[at - 1], sizeof row);
        }
        memcpy(sorted[at], row, sizeof row);
    }
}

static void a_sort_is_stable(void **state) {
    (void)state;
    for (size_t round = 0; round < 20 * ROWS_MAX; round++) {
        struct sorter s;
        int64_t sorted[ROWS_MAX][WIDTH];
        size_t count = 1 + round % ROWS_MAX;
        open_sorter(&s, dialects[draw(DIALECTS)], false);
        fill(&s, count, sorted);
        run(&s, 0);
        assert_int_equal(s.buffers[1].count, count * WIDTH);
        assert_memory_equal(s.buffers[1].items, sorted, count * sizeof *sorted);
        close_sorter(&s);
    }
}

/* A correlated subquery runs the same loop again, often after it has left the loop early. */
static void a_sorted_loop_can_stop_early_and_run_again(void **state) {
    (void)state;
    for (size_t round = 0; round < 300; round++) {
        struct sorter s;
        open_sorter(&s, dialects[draw(DIALECTS)], true);
        for (int yield = 0; yield < 5; yield++) {
            int64_t sorted[ROWS_MAX][WIDTH];
            size_t count = draw(draw(2) ? 4 : ROWS_MAX), wanted = draw(2) ? count + 1 : draw(count + 1);
            fill(&s, count, sorted);
            run(&s, 0);
            s.registers[s.program.code.items[1].a] = 0;
            for (size_t i = 0; i < wanted; i++) {
                assert_int_equal(run(&s, 2), i < count);
                assert_true(i == count || memcmp(s.registers + s.row, sorted[i], sizeof *sorted) == 0);
            }
        }
        close_sorter(&s);
    }
}

/* The least row is known without a comparison of the two texts that end in Cyrillic letters. */
static void a_guess_about_letters_does_not_depend_on_the_limit(void **state) {
    (void)state;
    static const char *const texts[] = {"m", "xж", "n", "xя"};
    struct sorter s;
    open_sorter(&s, SQL_MYSQL, true);
    ((struct sql_orders *)s.program.code.items[0].subject)->items[0].descending = false;
    for (size_t i = 0; i < 4; i++) {
        sql_buffer_add(&s.buffers[1], (int64_t[WIDTH]){sql_text(&s.values, texts[i], strlen(texts[i]))}, WIDTH);
    }
    run(&s, 0);
    assert_int_equal(sql_values_guesses(&s.values), SQL_GUESSES_LETTERS);
    close_sorter(&s);
}

static void abbreviations_have_the_order_of_their_texts(void **state) {
    (void)state;
    for (size_t i = 0; i < DIALECTS; i++) {
        struct sql_values values;
        int decided = 0;
        sql_values_init(&values, dialects[i]);
        for (int round = 0; round < 20000; round++) {
            int64_t a = draw_text(&values, (int)draw(4)), b = draw_text(&values, (int)draw(4));
            int64_t x = sql_abbreviate(&values, a), y = sql_abbreviate(&values, b);
            if (x != y && (x ^ y) >> SQL_ABBREVIATED_BITS == 0) {
                assert_true(x < y ? sql_compare(&values, a, b) < 0 : sql_compare(&values, a, b) > 0);
                decided++;
            }
        }
        assert_true(decided > 1000);
        sql_values_free(&values);
    }
}

static void a_set_has_each_row_once(void **state) {
    (void)state;
    enum { SIDE = 6 };
    struct sql_values values;
    sql_values_init(&values, SQL_POSTGRES);
    for (int round = 0; round < 50; round++) {
        struct sql_buffer set = {0};
        bool has[SIDE][SIDE] = {0};
        for (int i = 0; i < 40; i++) {
            int64_t row[2] = {(int64_t)draw(SIDE), (int64_t)draw(SIDE)};
            assert_int_equal(sql_set_add(&values, &set, row, 2), !has[row[0]][row[1]]);
            has[row[0]][row[1]] = true;
        }
        vector_free(&set);
    }
    sql_values_free(&values);
}

TEST_GROUP(sql_buffer, cmocka_unit_test(a_sort_is_stable), cmocka_unit_test(a_sorted_loop_can_stop_early_and_run_again),
           cmocka_unit_test(a_guess_about_letters_does_not_depend_on_the_limit),
           cmocka_unit_test(abbreviations_have_the_order_of_their_texts), cmocka_unit_test(a_set_has_each_row_once))
