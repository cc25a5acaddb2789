/* test_server_error.c - what the errors of servers and of libpq mean. */
#include "sim/servers/driver/server_error.h"

#include "tests/support/harness.h"

#define AT(address) "connection to server at \"localhost\" (" address "), port 5432 failed: "
#define REFUSED     AT("::1") "Connection refused\n\tIs the server running on that host and accepting TCP/IP connections?\n"
#define NO_SOCKET \
    "connection to server on socket \"/s\" failed: No such file or directory\n\tIs the server running locally and accepting connections on that socket?\n"
#define NO_HOST     "could not translate host name \"db\" to address: Name or service not known\n"
#define NO_PASSWORD AT("127.0.0.1") "fe_sendauth: no password supplied\n"
#define STARTING    AT("127.0.0.1") "FATAL:  the database system is starting up\n"
#define CLOSED      \
    AT("127.0.0.1") \
    "server closed the connection unexpectedly\n\tThis probably means the server terminated abnormally\n"
#define REFUSED_IN_LIBPQ_13 \
    "could not connect to server: Connection refused\n\tIs the server running on host \"localhost\" (::1) and accepting\n\tTCP/IP connections on port 5432?\n"

static void the_cause_comes_from_an_address_with_a_server(void **state) {
    (void)state;
    static const struct {
        const char *message, *from_cause;
    } cases[] = {
        {REFUSED NO_PASSWORD, NO_PASSWORD},
        {STARTING REFUSED, STARTING REFUSED},
        {REFUSED STARTING REFUSED, STARTING REFUSED},
        {NO_SOCKET NO_HOST REFUSED NO_PASSWORD, NO_PASSWORD},
        {CLOSED REFUSED, CLOSED REFUSED},
        {REFUSED CLOSED, CLOSED},
        {REFUSED_IN_LIBPQ_13 "fe_sendauth: no password supplied", "fe_sendauth: no password supplied"},
        {NO_HOST REFUSED, NO_HOST REFUSED},
        {REFUSED NO_SOCKET, REFUSED NO_SOCKET},
        {"", ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_string_equal(server_error_find_cause(cases[i].message), cases[i].from_cause);
    }
}

TEST_GROUP(server_error, cmocka_unit_test(the_cause_comes_from_an_address_with_a_server))
