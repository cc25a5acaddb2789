/* test_server_packet.c - the errors of MySQL and MariaDB, as the server sends them. */
#include "sim/servers/driver/server_packet.h"

#include "tests/support/harness.h"

static bool read_error(const char *packet, struct server_packet_error *error) {
    return server_packet_read_error((const unsigned char *)packet, error);
}

static void an_error_keeps_its_number_and_message(void **state) {
    (void)state;
    struct server_packet_error error;
    assert_true(read_error("\xff\x89\x13#45000out of stock", &error));
    assert_int_equal(error.code, 5001);
    assert_string_equal(error.message, "out of stock");
    assert_true(server_packet_is_raised(&error));

    assert_true(read_error("\xff\x26\x04#23000", &error));
    assert_int_equal(error.code, 1062);
    assert_false(server_packet_is_raised(&error));
}

static void other_packets_are_no_errors(void **state) {
    (void)state;
    struct server_packet_error error;
    assert_false(read_error(NULL, &error));
    assert_false(read_error("\x09\x89\x13#45000", &error));            /* a row */
    assert_false(read_error("\xff\x01\x00\x00\x03SELECT", &error));    /* the head of a query */
    assert_false(read_error("\xff\xff\xff\x01\x01\x02stage", &error)); /* a report of progress */
    assert_false(read_error("\xff\x89\x13#450", &error));
}

static void signal_ends_no_connection(void **state) {
    (void)state;
    static const struct {
        unsigned code;
        const char *state;
        bool is_from_server, ends;
    } cases[] = {
        {5001, "45000", true, false}, {2013, "45000", true, false}, {2500, "23000", true, false},
        {1053, "45000", true, false}, {1205, "HY000", true, false}, {1053, "08S01", true, true},
        {1927, "70100", true, true},  {4031, "HY000", true, true},  {2013, "HY000", true, true}, /* from a proxy */
        {2013, "HY000", false, true}, {1153, "00000", false, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct server_packet_error error = {
            .code = cases[i].code, .state = cases[i].state, .is_from_server = cases[i].is_from_server};
        assert_int_equal(server_packet_ends_connection(&error), cases[i].ends);
    }
}

TEST_GROUP(server_packet, cmocka_unit_test(an_error_keeps_its_number_and_message),
           cmocka_unit_test(other_packets_are_no_errors), cmocka_unit_test(signal_ends_no_connection))
