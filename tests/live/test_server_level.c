/* test_server_level.c - statements that return a session to the default isolation level. */
#include "sim/servers/script/server_level.h"

#include "tests/support/harness.h"

static void assert_sent(enum level level, enum sql_dialect dialect, const char *written, const char *sent) {
    SCOPED_TEXT(sql);
    text_add(&sql, "%s", written);
    server_level_replace_default(level, dialect, &sql);
    assert_string_equal(text_string(&sql), sent);
}

static void each_spelling_gets_the_level_of_the_run(void **state) {
    (void)state;
    static const struct {
        enum sql_dialect dialect;
        const char *written, *sent;
    } cases[] = {
        {SQL_MARIADB, "SET tx_isolation = DEFAULT", "SET tx_isolation = 'READ-COMMITTED'"},
        {SQL_MARIADB, "/* pool */ set local `TX_ISOLATION`:=default",
         "/* pool */ set local `TX_ISOLATION`:='READ-COMMITTED'"},
        {SQL_MARIADB, "/*!50000 SET @@tx_isolation=DEFAULT */", "/*!50000 SET @@tx_isolation='READ-COMMITTED' */"},
        {SQL_MYSQL, "SET @@SESSION.transaction_isolation = DEFAULT",
         "SET @@SESSION.transaction_isolation = 'READ-COMMITTED'"},
        {SQL_MYSQL, "SET a = f(1, 2), transaction_isolation = DEFAULT, b = DEFAULT",
         "SET a = f(1, 2), transaction_isolation = 'READ-COMMITTED', b = DEFAULT"},
        {SQL_MYSQL, "SET GLOBAL a = 1, SESSION transaction_isolation = DEFAULT",
         "SET GLOBAL a = 1, SESSION transaction_isolation = 'READ-COMMITTED'"},
        {SQL_MYSQL, "SET GLOBAL a = 1, @@transaction_isolation = DEFAULT",
         "SET GLOBAL a = 1, @@transaction_isolation = 'READ-COMMITTED'"},
        {SQL_POSTGRES, "SET LOCAL \"default_transaction_isolation\" TO DEFAULT",
         "SET LOCAL \"default_transaction_isolation\" TO 'READ COMMITTED'"},
        {SQL_POSTGRES, "RESET default_transaction_isolation",
         "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ COMMITTED"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_sent(LEVEL_RC, cases[i].dialect, cases[i].written, cases[i].sent);
    }
    assert_sent(LEVEL_SI, SQL_MARIADB, "SET tx_isolation = DEFAULT", "SET tx_isolation = 'REPEATABLE-READ'");
    assert_sent(LEVEL_SER, SQL_MARIADB, "SET tx_isolation = DEFAULT", "SET tx_isolation = 'SERIALIZABLE'");
}

static void other_statements_stay_as_they_are(void **state) {
    (void)state;
    static const struct {
        enum sql_dialect dialect;
        const char *sql;
    } cases[] = {
        {SQL_MARIADB, "SET GLOBAL tx_isolation = DEFAULT"},
        {SQL_MARIADB, "SET @@global.tx_isolation = DEFAULT"},
        {SQL_MYSQL, "SET PERSIST a = 1, transaction_isolation = DEFAULT"},
        {SQL_MARIADB, "SET innodb_snapshot_isolation = DEFAULT"},
        {SQL_MARIADB, "SET tx_isolation = 'SERIALIZABLE', a = 'tx_isolation = DEFAULT',"},
        {SQL_MARIADB, "UPDATE t SET a = 1, tx_isolation = DEFAULT"},
        {SQL_POSTGRES, "SET app.default_transaction_isolation TO DEFAULT"},
        {SQL_POSTGRES, "ALTER ROLE ann RESET default_transaction_isolation"},
        {SQL_POSTGRES, "RESET app_isolation"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_sent(LEVEL_RC, cases[i].dialect, cases[i].sql, cases[i].sql);
    }
}

TEST_GROUP(server_level, cmocka_unit_test(each_spelling_gets_the_level_of_the_run),
           cmocka_unit_test(other_statements_stay_as_they_are))
