/* test_sql_dumps.c - the rows of a dump arrive as the server had them. */
#include "tests/support/loaded_point.h"

#define KEEP_ZEROS "/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;\n"
#define SERIAL     "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, n int);\n"
#define TEXTS      "CREATE TABLE t (n int, body text);\n"

static void a_dump_keeps_its_values(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *dump, *condition;
    } cases[] = {
        {"mysql", KEEP_ZEROS SERIAL "INSERT INTO t VALUES (5,0);\nINSERT INTO t VALUES (0,0);\n", "id = 0"},
        {"mysql", KEEP_ZEROS SERIAL "INSERT INTO t VALUES (NULL,0);\n", "id = 1"},
        {"mysql",
         KEEP_ZEROS SERIAL "INSERT INTO t VALUES (0,0);\n/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;\n"
                           "INSERT INTO t VALUES (0,0);\n",
         "id = 1"},
        {"sqlite", TEXTS "INSERT INTO t VALUES(0,unistr('a\\\\b\\u000ac'));\n", "body = 'a\\b\nc'"},
        {"sqlite", TEXTS "INSERT INTO t VALUES(0,replace('a\\nb','\\n',char(10)));\n", "body = 'a\nb'"},
        {"sqlite", "CREATE TABLE t (a int, b int AS (2 * a) STORED, n int);\nINSERT INTO t VALUES(4,0);\n", "b = 8"},
        {"postgres",
         TEXTS "COPY t (n, body) FROM stdin;\n"
               "0\tDETAIL:  Process 41 waits for ShareLock on transaction 900; blocked by process 42.\n\\.\n",
         "body IS NOT NULL"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(config);
        text_add(&config,
                 "[experiment]\nalgorithm = %s\nwarmup = 0\nduration = 1s\n[system]\nterminals = 1\n"
                 "[workload]\nname = sql\n[sql]\n%s-- transaction find\nUPDATE t SET n = n + 1 WHERE %s;\n",
                 cases[i].algorithm, cases[i].dump, cases[i].condition);
        struct run_result result = loaded_point_run(config.bytes);
        if (result.effects[EFFECT_CHANGE] == 0) {
            fail_msg("no row has %s after\n%s", cases[i].condition, cases[i].dump);
        }
        run_result_free(&result);
    }
}

TEST_GROUP(sql_dumps, cmocka_unit_test(a_dump_keeps_its_values))
