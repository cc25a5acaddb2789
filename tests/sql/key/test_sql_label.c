/* test_sql_label.c - many index entries that share their first value find labels. */
#include "sim/sql/key/sql_label.h"

#include "tests/support/harness.h"

/* As in InnoDB's index on an expiry or a customer's number, where a random primary key follows. */
static void random_keys_find_room_behind_a_large_number(void **state) {
    (void)state;
    for (int bits = 15; bits <= 30; bits += 15) {
        struct sql_values values;
        struct sql_labels *labels = NULL;
        sql_values_init(&values, SQL_MYSQL);
        uint64_t chance = 1;
        for (int n = 0; n < 80000; n++) {
            chance = chance * 6364136223846793005u + 1442695040888963407u;
            SCOPED_TEXT(key);
            text_add(&key, "%u", (unsigned)(chance >> 32));
            int64_t items[] = {(INT64_C(1) << bits) + n % 2, sql_text(&values, key.bytes, key.length)};
            sql_label_of(&values, &labels, items, 2, SQL_AT, /*is_row=*/true);
        }
        assert_int_equal(values.failure.kind, SQL_NO_FAILURE);
        sql_labels_free(labels);
        sql_values_free(&values);
    }
}

static void random_texts_find_room_behind_a_sorted_seed(void **state) {
    (void)state;
    for (int is_upper = 0; is_upper <= 1; is_upper++) {
        struct sql_values values;
        struct sql_labels *labels = NULL;
        sql_values_init(&values, SQL_POSTGRES);
        uint64_t chance = 1;
        for (unsigned n = 0; n < 150000; n++) {
            chance = chance * 6364136223846793005u + 1442695040888963407u;
            SCOPED_TEXT(key);
            bool is_seed = n < 20000;
            if (is_seed) {
                text_add(&key, "A%07u", n);
            } else {
                text_add(&key, is_upper ? "B%08X" : "B%08x", (unsigned)(chance >> 32));
            }

            int64_t items[] = {sql_text(&values, key.bytes, key.length), n};
            if (!is_seed) { /* the bounds of a search */
                sql_label_of(&values, &labels, items, 1, SQL_BEFORE, /*is_row=*/false);
                sql_label_of(&values, &labels, items, 1, SQL_BEHIND, /*is_row=*/false);
            }
            sql_label_of(&values, &labels, items, 2, SQL_AT, /*is_row=*/true);
        }
        assert_int_equal(values.failure.kind, SQL_NO_FAILURE);
        sql_labels_free(labels);
        sql_values_free(&values);
    }
}

TEST_GROUP(sql_label, cmocka_unit_test(random_keys_find_room_behind_a_large_number),
           cmocka_unit_test(random_texts_find_room_behind_a_sorted_seed))
