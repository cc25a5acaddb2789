/* test_server_info.c - the rows that an UPDATE has found, in each language of the server. */
#include "sim/servers/driver/server_info.h"

#include "tests/support/harness.h"

static void only_an_update_has_matched_rows(void **state) {
    (void)state;
    static const char updated[] = "Datensätze gefunden: 12  Geändert: 0  Warnungen: 1";
    static const char inserted[] = "Datensätze: 2  Duplikate: 2  Warnungen: 0";
    static const struct {
        const char *info, *sql;
        int64_t rows;
    } cases[] = {
        {updated, "UPDATE t SET v = 1", 12},
        {updated, " \n/* insert */ -- shop\n# 7\n update t SET v = replace(v, 1, 2)", 12},
        {updated, "WITH c AS (SELECT insert('a', 1, 1, 'b')) UPDATE t, c SET v = 1", 12},
        {updated, "SET STATEMENT max_statement_time = 1 FOR UPDATE t SET v = 1", 12},
        {"匹配行：3已更改：0警告：0", "UPDATE t SET v = 1", 3},
        {"Rows matched: 4  Changed: 0  Warnings: 0", "EXECUTE touch", 4},
        {inserted, "INSERT INTO t VALUES (1), (2) ON DUPLICATE KEY UPDATE v = v", 0},
        {inserted, "/* update */ INSERT IGNORE INTO t SELECT * FROM u FOR UPDATE", 0},
        {inserted, "ALTER TABLE t ADD at timestamp ON UPDATE now()", 0},
        {"Records: 2  Duplicates: 2  Warnings: 0", "EXECUTE fill", 0},
        {NULL, "UPDATE t SET v = 1", 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_int_equal(server_info_matched_rows(cases[i].info, cases[i].sql, SQL_MARIADB), cases[i].rows);
    }
}

TEST_GROUP(server_info, cmocka_unit_test(only_an_update_has_matched_rows))
