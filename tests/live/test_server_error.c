/* test_server_error.c - what the errors of servers and of libpq mean. */
#include "sim/servers/driver/server_error.h"

#include "tests/support/harness.h"

#define AT(address) "connection to server at \"localhost\" (" address "), port 5432 failed: "
#define REFUSED AT("::1") "Connection refused\n\tIs the server running on that host and accepting TCP/IP connections?\n"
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

static void a_conflict_keeps_its_reason_in_another_language(void **state) {
    (void)state;
    static const struct {
        const char *code, *message, *source;
        enum server_verdict verdict;
        enum reason reason;
    } cases[] = {
        {"40001", "konnte Zugriff nicht serialisieren", "predicate.c", SERVER_CONFLICT, REASON_SSI_PIVOT},
        {"40001", "konnte Zugriff nicht serialisieren", "nodeModifyTable.c", SERVER_CONFLICT, REASON_WRITE_CONFLICT},
        {"40001", "storniere Anfrage wegen Konflikt", "postgres.c", SERVER_CONFLICT, REASON_WRITE_CONFLICT},
        {"55P03", "storniere Anfrage wegen Zeitüberschreitung", "postgres.c", SERVER_CONFLICT, REASON_TIMEOUT},
        {"55P03", "konnte Sperre nicht setzen", "heapam.c", SERVER_CONFLICT, REASON_NOWAIT},
        {"57014", "storniere Anfrage wegen Zeitüberschreitung", "postgres.c", SERVER_CONFLICT, REASON_TIMEOUT},
        {"57014", "canceling statement due to user request", "postgres.c", SERVER_MISTAKE, REASON_NONE},
        {"57014", "canceling statement due to statement timeout", NULL, SERVER_CONFLICT, REASON_TIMEOUT},
        {"53200", "Shared Memory aufgebraucht", "predicate.c", SERVER_MISTAKE, REASON_NONE},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        enum reason reason;
        assert_int_equal(server_error_judge(cases[i].code, cases[i].message, cases[i].source, &reason),
                         cases[i].verdict);
        assert_int_equal(reason, cases[i].reason);
    }
}

TEST_GROUP(server_error, cmocka_unit_test(a_conflict_keeps_its_reason_in_another_language),
           cmocka_unit_test(the_cause_comes_from_an_address_with_a_server))
