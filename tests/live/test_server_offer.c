/* test_server_offer.c - for which SQL a message may offer a real server. */
#include <string.h>

#include "sim/servers/guard/server_offer.h"
#include "tests/support/harness.h"

static void only_sql_that_a_temporary_server_takes_is_offered(void **state) {
    (void)state;
    static const struct {
        const struct server_driver *driver;
        const char *sql;
        bool is_valid;
    } cases[] = {
        {&server_postgres, "T1: SET statement_timeout = '1s';", true},
        {&server_postgres, "SET idle_in_transaction_session_timeout = 0;\nT1: SELECT 1;", true},
        {&server_postgres, "CREATE ROLE app;\nGRANT ALL ON t TO app;\nT1: SELECT 1;", true},
        {&server_postgres, "T1: SELECT transaction_timeout, 1 FROM t;", true},
        {&server_mysql, "CREATE DATABASE shop;\nUSE shop;\nT1: SELECT 1;", true},
        {&server_postgres, "T1: DISCARD ALL;", false},
        {&server_postgres, "ALTER SYSTEM SET fsync = off;\nT1: SELECT 1;", false},
        {&server_postgres, "T1: SET LOCAL idle_in_transaction_session_timeout TO '1s';", false},
        {&server_postgres, "T1: SELECT set_config('transaction_timeout', '1s', false);", false},
        {&server_mysql, "SET GLOBAL innodb_deadlock_detect = OFF;\nT1: SELECT 1;", false},
        {&server_mariadb, "T1: SET @@session.wait_timeout = 1;", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_script script;
        struct sql_mistake mistake = {0};
        const char *sql = cases[i].sql;
        assert_true(sql_script_read_verbatim(&script, sql, strlen(sql), cases[i].driver->dialect, NULL, &mistake));
        if (server_offer_is_valid(cases[i].driver, &script) != cases[i].is_valid) {
            fail_msg("%s", sql);
        }
        sql_script_free(&script);
    }
}

TEST_GROUP(server_offer, cmocka_unit_test(only_sql_that_a_temporary_server_takes_is_offered))
