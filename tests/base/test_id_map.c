/* test_id_map.c - the map against an array. */
#include "sim/core/base/id_map.h"
#include "sim/core/base/random/random.h"
#include "tests/support/harness.h"

enum { IDS_MAX = 1000 };

static void an_empty_map_has_no_entry(void **state) {
    (void)state;
    struct id_map map = {0};
    assert_null(id_map_find(&map, 1));

    struct id_entry *entry = id_map_find_or_add(&map, 1);
    assert_null(id_map_find(&map, 0));
    id_map_remove(&map, entry);
    assert_null(id_map_find(&map, 1));
    id_map_free(&map);
}

static void compare_with_array(uint64_t id_count) {
    struct stream stream;
    stream_open(&stream, &(struct stream_key){.seed = id_count, .purpose = STREAM_TEST});
    struct id_map map = {0};
    int64_t counts[IDS_MAX] = {0};

    for (int step = 0; step < 10000; step++) {
        uint64_t number = stream_below(&stream, id_count);
        uint64_t id = random_mix(id_count * IDS_MAX + number);
        struct id_entry *entry = id_map_find(&map, id);
        assert_int_equal(entry != NULL ? entry->count : 0, counts[number]);

        if (entry != NULL && stream_below(&stream, 2) == 0) {
            id_map_remove(&map, entry);
            counts[number] = 0;
        } else {
            id_map_find_or_add(&map, id)->count++;
            counts[number]++;
        }
    }

    assert_true(map.capacity <= 4 * id_count);
    id_map_free(&map);
}

/* In the small maps, probes often wrap around the end. */
static void random_changes_agree_with_an_array(void **state) {
    (void)state;
    for (uint64_t id_count = 20; id_count <= 60; id_count++) {
        compare_with_array(id_count);
    }
    compare_with_array(IDS_MAX);
}

TEST_GROUP(id_map, cmocka_unit_test(an_empty_map_has_no_entry), cmocka_unit_test(random_changes_agree_with_an_array))
