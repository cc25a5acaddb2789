/* test_server_copy.c - the rules of --existing-tables and --in-place that need no server. */
#include <string.h>

#include "sim/servers/copy/server_definition.h"
#include "sim/servers/copy/server_dumper.h"
#include "sim/servers/target/server_order.h"
#include "sim/servers/target/server_source.h"
#include "tests/support/harness.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))

/* ---- Reading a dump ---- */

/* Expects a line TYPE|NAME|SQL|ROWS for each entry. Data has a star before it. */
static void expect_entries(enum sql_dialect dialect, const char *dump, const char *expected) {
    struct server_entry entry = {.file = fmemopen((char *)dump, strlen(dump), "r"), .dialect = dialect};
    SCOPED_TEXT(found);
    while (server_entry_read(&entry)) {
        text_add(&found, "%s%s|%s|%s|%s\n", entry.is_data ? "*" : "", text_string(&entry.type),
                 text_string(&entry.name), text_trim(entry.sql.bytes), text_string(&entry.rows));
    }
    assert_string_equal(text_string(&found), expected);
    fclose(entry.file);
    server_entry_free(&entry);
}

static void a_definition_of_postgres_ends_at_the_next_heading(void **state) {
    (void)state;
    expect_entries(SQL_POSTGRES,
                   "--\n\\restrict key\n\nSET a = 0;\nSET b = 0;\n"
                   "-- Name: f(); Type: FUNCTION; Schema: public; Owner: -\n--\n\n"
                   "CREATE FUNCTION f() AS $$ x;\n-- Name: y\n\nz; $$;\n"
                   "-- Data for Name: t; Type: TABLE DATA; Schema: public; Owner: -\n"
                   "COPY t FROM stdin;\n-- a;\n\n\\.\n\n"
                   "-- Name: t_pkey; Type: INDEX; Schema: public; Owner: -\nCREATE INDEX;\n\\unrestrict key\n",
                   "||SET a = 0;|\n||SET b = 0;|\n"
                   "FUNCTION|f()|CREATE FUNCTION f() AS $$ x;\n-- Name: y\n\nz; $$;|\n"
                   "*TABLE DATA|t|COPY t FROM stdin;|-- a;\n\n\n"
                   "INDEX|t_pkey|CREATE INDEX;|\n");
}

static void a_table_of_mysql_has_its_rows_and_triggers(void **state) {
    (void)state;
    expect_entries(SQL_MARIADB,
                   "/*M!999999\\- enable the sandbox mode */ \n-- MariaDB dump\nSET a = 0;\n"
                   "-- Sequence structure for `s`\nCREATE SEQUENCE `s`;\n"
                   "-- Table structure for table `t`\nCREATE TABLE `t` (\n);\nINSERT INTO `t` VALUES\n(1),\n(2);\n"
                   "DELIMITER ;;\nCREATE TRIGGER a;\n-- Table structure for table `x`\nEND ;;\nDELIMITER ;\n"
                   "-- Temporary view structure for view `v`\nCREATE VIEW `v`;\n"
                   "-- Table structure for table `u`\n-- Dumping routines for database 'shop'\nSET b = 0;\n",
                   "||SET a = 0|\nTABLE|`s`|CREATE SEQUENCE `s`|\nTABLE|`t`|CREATE TABLE `t` (\n)|\n"
                   "*TABLE|`t`|INSERT INTO `t` VALUES\n(1),\n(2)|\n"
                   "TABLE|`t`|CREATE TRIGGER a;\n-- Table structure for table `x`\nEND|\n"
                   "OTHER||CREATE VIEW `v`|\nOTHER||SET b = 0|\n");
}

static void a_trigger_of_mysql_may_have_comments(void **state) {
    (void)state;
    expect_entries(SQL_MYSQL,
                   "DELIMITER ;;\n/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`b`*/ /*!50003 TRIGGER t /* c */ DO 1 */;;\n",
                   "||CREATE TRIGGER t /* c */ DO 1|\n");
}

static void a_large_table_comes_in_batches(void **state) {
    (void)state;
    SCOPED_TEXT(dump);
    text_add(&dump, "-- Data for Name: t; Type: TABLE DATA; Schema: public; Owner: -\nCOPY t FROM stdin;\n");
    size_t start = dump.length;
    while (dump.length < start + 2 * SERVER_ENTRY_BATCH_BYTES + 1) {
        text_add(&dump, "%0999d\n", 1);
    }
    size_t row_bytes = dump.length - start;
    text_add(&dump, "\\.\n");

    struct server_entry entry = {.file = fmemopen(dump.bytes, dump.length, "r"), .dialect = SQL_POSTGRES};
    while (server_entry_read(&entry)) {
        assert_string_equal(entry.sql.bytes, "COPY t FROM stdin;\n");
        assert_true(entry.rows.length < SERVER_ENTRY_BATCH_BYTES + 1000);
        row_bytes -= entry.rows.length;
    }
    assert_int_equal(row_bytes, 0);
    fclose(entry.file);
    server_entry_free(&entry);
}

/* ---- Definitions ---- */

static void nothing_in_a_copy_leads_back(void **state) {
    (void)state;
    static const struct {
        const struct server_driver *driver;
        const char *type, *name, *sql;
        enum server_need need;
        bool may_lead_back;
    } cases[] = {
        {&server_postgres, "EXTENSION", "dblink", "", SERVER_OPTIONAL, true},
        {&server_postgres, "EXTENSION", "citext", "", SERVER_OPTIONAL, false},
        {&server_postgres, "USER MAPPING", "USER MAPPING a SERVER b", "", SERVER_OPTIONAL, true},
        {&server_postgres, "TRIGGER", "dblink", "", SERVER_NEEDED, false},
        {&server_postgres, "ACL", "TABLE item", "", SERVER_UNUSED, false},
        {&server_postgres, "", "", "SET transaction_timeout = 0", SERVER_UNUSED, false},
        {&server_mysql, "", "", "CREATE DEFINER=`a`@`b` PROCEDURE p() DELETE FROM shop.item", SERVER_OPTIONAL, false},
        {&server_mysql, "", "", "CREATE PROCEDURE p() BEGIN PREPARE s FROM @q; END", SERVER_OPTIONAL, true},
        {&server_mysql, "", "", "CREATE VIEW v AS SELECT * FROM audit.log", SERVER_OPTIONAL, true},
        {&server_mysql, "", "", "CREATE TRIGGER t AFTER DELETE ON a FOR EACH ROW DELETE FROM audit.log", SERVER_NEEDED,
         true},
        {&server_mysql, "", "", "CREATE TABLE t (a int) ENGINE=FEDERATED", SERVER_NEEDED, true},
        {&server_mysql, "", "", "ALTER DATABASE `shop` CHARACTER SET latin1", SERVER_NEEDED, false},
    };
    struct server_source source = {.name = {.bytes = (char[]){"shop"}}};
    char *others[] = {(char[]){"shop"}, (char[]){"audit"}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct server_target target = {
            .driver = cases[i].driver, .source = &source, .others = {.items = others, .count = COUNT(others)}};
        struct server_entry entry = {0};
        text_add(&entry.type, "%s", cases[i].type);
        text_add(&entry.name, "%s", cases[i].name);
        text_add(&entry.sql, "%s", cases[i].sql);

        struct server_definition definition = server_definition_adapt(&target, &entry);
        if (definition.need != cases[i].need || definition.may_lead_back != cases[i].may_lead_back) {
            fail_msg("%s %s %s", cases[i].type, cases[i].name, cases[i].sql);
        }
        assert_null(strstr(text_string(&entry.sql), "shop"));
        assert_null(strstr(text_string(&entry.sql), "DEFINER"));
        text_free(&definition.name);
        server_entry_free(&entry);
    }
}

/* ---- The source ---- */

static void a_large_database_needs_keep_copy(void **state) {
    (void)state;
    SCOPED_TEXT(error);
    const struct server_source large = {.size_mb = 1001};
    assert_true(server_source_admit_size(&(struct server_source){.size_mb = 1000}, &(struct server_order){0}, &error));
    assert_true(server_source_admit_size(&large, &(struct server_order){.keeps_copy = true}, &error));
    assert_false(server_source_admit_size(&large, &(struct server_order){.yes = true}, &error));
    assert_non_null(strstr(error.bytes, "--keep-copy"));
}

static void only_a_grant_on_the_whole_database_shows_its_triggers(void **state) {
    (void)state;
    static const struct {
        const char *line;
        bool grants;
    } cases[] = {{"GRANT ALL PRIVILEGES ON *.* TO `a`@`%`", true},
                 {"GRANT SELECT, TRIGGER ON `my_shop`.* TO `a`@`%`", true},
                 {"GRANT TRIGGER ON `my\\_s%`.* TO `a`@`%`", true},
                 {"GRANT TRIGGER ON `m__shop`.* TO `a`@`%`", true},
                 {"GRANT TRIGGER ON `m\\__shop`.* TO `a`@`%`", false},
                 {"GRANT SELECT ON `my_shop`.* TO `TRIGGER`@`%`", false},
                 {"GRANT ALL PRIVILEGES ON `ccsim\\_scratch\\_%`.* TO `a`@`%`", false},
                 {"GRANT TRIGGER ON `my_shop`.`item` TO `a`@`%`", false},
                 {"REVOKE TRIGGER ON `my_shop`.* FROM `a`@`%`", false},
                 {"GRANT `role` TO `a`@`%`", false}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        if (server_source_grants_triggers(cases[i].line, "my_shop") != cases[i].grants) {
            fail_msg("%s", cases[i].line);
        }
    }
}

static void in_place_must_name_the_host_and_the_database(void **state) {
    (void)state;
    static const struct {
        const char *host;
        unsigned port;
        const char *value;
        bool confirms;
    } cases[] = {{"/run/postgresql", 0, "shop", true},
                 {"/run/postgresql", 0, "test/shop", false},
                 {"test", 0, "test/shop", true},
                 {"test", 0, "test:5432/shop", true},
                 {"test", 0, "shop", false},
                 {"real", 0, "test/shop", false},
                 {"test", 0, "test/shop_test", false},
                 {"test", 6000, "test/shop", false},
                 {"test", 6000, "test:6000/shop", true},
                 {"test", 6000, "test:5432/shop", false}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        SCOPED_TEXT(error);
        struct server_link link = {.driver = &server_postgres, .host = cases[i].host, .port = cases[i].port};
        struct server_order order = {.in_place = cases[i].value};
        if (server_order_confirms(&order, &link, "shop", &error) != cases[i].confirms) {
            fail_msg("%s for %s:%u", cases[i].value, cases[i].host, cases[i].port);
        }
    }
}

/* ---- The dump program ---- */

static void the_dump_program_gets_the_tls_of_the_url(void **state) {
    (void)state;
    static const struct {
        enum sql_dialect dialect;
        const char *parameters, *expected;
    } cases[] = {
        {SQL_MYSQL, "ssl-mode=REQUIRED", " --ssl-mode=REQUIRED"},
        {SQL_MYSQL, "ssl-ca=/dev/null", " --ssl-ca=/dev/null --ssl-mode=VERIFY_CA"},
        {SQL_MYSQL, "ssl-mode=DISABLED&ssl-ca=/dev/null", " --ssl-mode=DISABLED"},
        {SQL_MARIADB, "ssl-mode=DISABLED", " --ssl=0 --ssl-verify-server-cert=0"},
        {SQL_MARIADB, "ssl-mode=REQUIRED", " --ssl=1 --ssl-verify-server-cert=0"},
        {SQL_MARIADB, "ssl-ca=/dev/null", " --ssl-ca=/dev/null --ssl=1 --ssl-verify-server-cert=1"},
        {SQL_MARIADB, "ssl-fp=ab", "ccsim cannot pass ssl-fp in the URL on to the dump program"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        SCOPED_TEXT(url);
        SCOPED_TEXT(found);
        text_add(&url, "mysql://test/shop?%s", cases[i].parameters);
        struct server_login login;
        assert_true(server_login_read(&login, url.bytes, /* reads_files */ false, &found));

        struct server_names words = {0};
        if (server_dumper_add_tls(cases[i].dialect, &login, &words, &found)) {
            for (size_t k = 0; k < words.count; k++) {
                text_add(&found, " %s", words.items[k]);
            }
        }
        assert_string_equal(strsep(&(char *){found.bytes}, "."), cases[i].expected);
        server_names_free(&words);
        server_login_free(&login);
    }
}

static void a_failure_names_the_right_or_the_room(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"pg_dump failed: pg_dump: error: query failed: ERROR:  permission denied for table t", "right SELECT"},
        {"pg_dump failed: query would be affected by row-level security policy", "BYPASSRLS"},
        {"pg_dump failed: pg_dump: error: could not write to file: No space left on device", "TMPDIR"},
        {"mysqldump failed: mysqldump: app has insufficient privileges to SHOW CREATE PROCEDURE `p`!", "SHOW_ROUTINE"},
        {"mariadb-dump failed: mariadb-dump: Got errno 28 on write", "TMPDIR"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_non_null(strstr(server_dumper_advice(cases[i][0]), cases[i][1]));
    }
    assert_string_equal(server_dumper_advice("the server says: 42501 permission denied for language c"), "");
}

/* ---- Checksums ---- */

static void run_on(const struct server_target *target, const char *sql) {
    SCOPED_TEXT(error);
    struct server_link *link = server_connect_untimed(target, &error);
    assert_non_null(link);
    assert_true(server_run(link, sql));
    server_disconnect(link);
}

static void only_a_write_changes_the_checksum_of_sqlite(void **state) {
    (void)state;
    SCOPED_TEXT(error);
    if (!server_library_load(server_sqlite.library, &error)) {
        skip();
    }

    struct server_target target;
    assert_true(server_open(&target, &(struct server_order){.word = "sqlite"}, &error));
    run_on(&target, "CREATE TABLE t (n int); INSERT INTO t VALUES (1)");
    static const struct {
        const char *sql;
        bool is_same;
    } cases[] = {{"PRAGMA journal_mode = wal; SELECT * FROM t", true},
                 {"PRAGMA journal_mode = wal; UPDATE t SET n = 2", false},
                 {"PRAGMA user_version = 3", false}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct server_checksums checksums = server_checksums_take(&target);
        run_on(&target, cases[i].sql);
        assert_int_equal(server_checksums_compare(&checksums, &target, &(struct server_names){0}), cases[i].is_same);
        server_checksums_free(&checksums);
    }
    assert_false(server_checksums_compare(&(struct server_checksums){0}, &target, &(struct server_names){0}));
    server_close(&target);
}

TEST_GROUP(server_copy, cmocka_unit_test(a_definition_of_postgres_ends_at_the_next_heading),
           cmocka_unit_test(a_table_of_mysql_has_its_rows_and_triggers),
           cmocka_unit_test(a_trigger_of_mysql_may_have_comments), cmocka_unit_test(a_large_table_comes_in_batches),
           cmocka_unit_test(nothing_in_a_copy_leads_back), cmocka_unit_test(a_large_database_needs_keep_copy),
           cmocka_unit_test(only_a_grant_on_the_whole_database_shows_its_triggers),
           cmocka_unit_test(in_place_must_name_the_host_and_the_database),
           cmocka_unit_test(the_dump_program_gets_the_tls_of_the_url),
           cmocka_unit_test(a_failure_names_the_right_or_the_room),
           cmocka_unit_test(only_a_write_changes_the_checksum_of_sqlite))
