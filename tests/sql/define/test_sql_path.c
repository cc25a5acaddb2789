/* test_sql_path.c - the object that a name means under a search path and after migrations, and the settings that
 * keep a connection. */
#include <string.h>

#include "sim/core/store/store.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/session/sql_session.h"
#include "tests/support/harness.h"
#include "workloads/sql/sql_pooling.h"

#define TENANTS                                                                                           \
    "CREATE SCHEMA a; CREATE SCHEMA b; CREATE SCHEMA c;\n"                                                \
    "CREATE TABLE a.t (id serial PRIMARY KEY, n int); CREATE TABLE b.t (id serial PRIMARY KEY, n int);\n" \
    "CREATE TABLE t (id serial PRIMARY KEY, n int);\n"
#define TYPE    "\n-- transaction x\n"
#define A       "SET search_path = a;\n"
#define B       "SET search_path = b;\n"
#define LOCAL_B "SET LOCAL search_path = b;\n"
#define READ    "SELECT * FROM t;"
#define UNSURE  "depends on what ran before"
#define UNKNOWN "is not known"
#define INDEXES "CREATE UNIQUE INDEX i ON t (n); CREATE UNIQUE INDEX i ON a.t (n); CREATE UNIQUE INDEX i ON b.t (n);"
#define HOLDS(condition) "\n-- invariant: SELECT " condition "\nT1: SELECT 1;"

struct path_case {
    const char *sql, *expected;
};

/* Adds the mistake. Without one, it adds the result of the invariant, or else the schema of the last step's table. */
static void add_outcome(const char *sql, enum sql_dialect dialect, struct text *out) {
    struct sql_script script;
    struct sql_schema schema = {0};
    struct sql_mistake mistake = {0};
    struct sql_server server = {.script = &script, .schema = &schema, .mistake = &mistake};
    struct store store;
    store_init(&store, 0, NULL);
    if (sql_script_read(&script, sql, strlen(sql), dialect, &mistake) && sql_define(&schema, &script, &mistake)) {
        sql_server_load(&server, &store);
    }

    if (mistake.found) {
        text_add(out, "%s", text_string(&mistake.message));
        text_add(out, "%s", mistake.kind == SQL_MISTAKE_WRONG ? " <wrong>" : " <other>");
    } else if (script.invariants.count > 0) {
        text_add(out, "%s", sql_server_holds(&server, script.invariants.items) ? "<true>" : "<false>");
    } else {
        const struct sql_statement *last = script.steps.items[script.steps.count - 1];
        const char *found;
        if (last->query != NULL) {
            found = last->query->sources.items[0]->schema;
        } else if (last->definition != NULL) {
            found = sql_define_target(&schema, last)->schema;
        } else {
            found = last->tables.items[0].schema;
        }
        text_add(out, "<%s>", found != NULL ? found : "public");
    }

    sql_server_free(&server);
    store_free(&store);
    sql_define_free(&schema);
    sql_script_free(&script);
    text_free(&mistake.message);
}

static void check_cases(const struct path_case *cases, size_t count, enum sql_dialect dialect) {
    SCOPED_TEXT(wrong);
    for (size_t i = 0; i < count; i++) {
        SCOPED_TEXT(sql);
        SCOPED_TEXT(outcome);
        text_add(&sql, TENANTS "%s\n", cases[i].sql);
        add_outcome(sql.bytes, dialect, &outcome);
        if (strstr(outcome.bytes, cases[i].expected) == NULL) {
            text_add(&wrong, "%s\n=> %s\n", cases[i].sql, outcome.bytes);
        }
    }
    assert_string_equal(text_string(&wrong), "");
}

static void a_name_means_the_first_table_on_the_path(void **state) {
    (void)state;
    static const struct path_case cases[] = {
        {TYPE READ, "<public>"},
        {B TYPE READ, "<b>"},
        {TYPE "SET search_path TO \"$user\", c, 'b', a;" READ, "<b>"},
        {TYPE "SET search_path = public, a;" READ, "<public>"},
        {TYPE "SET SCHEMA 'b';" READ, "<b>"},
        {TYPE "SET search_path = B;" READ, "<b>"},
        {TYPE B "SELECT * FROM a.t;", "<a>"},
        {TYPE B "RESET search_path;" READ, "<public>"},
        {TYPE B "SET search_path TO DEFAULT;" READ, "<public>"},
        {B "SET search_path = '';" TYPE READ, "<public>"},
        {TYPE "SELECT set_config('search_path', 'c, \"b\"', false);" READ, "<b>"},
        {TYPE "BEGIN; SELECT set_config('search_path', 'b', true); COMMIT;" READ, "<public>"},
        {"T1: " B "T2: " A "T1: ALTER TABLE t ADD x int;", "<b>"},
        {"T1: " B "T1: TRUNCATE t;", "<b>"},
        {"T1: " B "T2: " READ, "<public>"},
        {"DROP TABLE t;" TYPE "USE b;" READ, "<public>"}, /* the session applies USE */
        {"DROP TABLE t;" TYPE READ, "names none"},
        {TYPE "SET search_path = c;" READ, "names none"},
        {TYPE "SET search_path = :x;" READ, UNKNOWN},
        {TYPE "SET search_path = a:x;" READ, UNKNOWN},
        {TYPE "SET search_path = 'a:x', public;" READ, UNKNOWN},
        {TYPE "SELECT set_config('search_path', lower('B'), false);" READ, UNKNOWN},
        {TYPE "SELECT set_config('search_path', 'b', 't');" READ, UNKNOWN},
        {"DO $$ BEGIN PERFORM set_config('search_path', 'b', false); END $$;" TYPE READ, UNKNOWN},
        {"ALTER ROLE r SET search_path = b;" TYPE READ, "the role"},
        {"ALTER DATABASE d SET search_path = c, public;" TYPE READ, "<public>"},
        {"ALTER ROLE r SET search_path = b;" TYPE A READ, "<a>"},
        {"CREATE TABLE a.u (n int);" TYPE B "SELECT * FROM u;", "<a>"},
        {"CREATE TABLE a.u (n int);" TYPE "WITH u AS (SELECT 1) SELECT * FROM u;", "<public>"},
        {TYPE B "WITH t AS (SELECT * FROM t) " READ, "Rename the query"},
        {"SET search_path = c, a; CREATE VIEW t AS SELECT 1;" TYPE READ, "view"},
        {"SET search_path = c, a; CREATE VIEW t AS SELECT 1;" TYPE B READ, "<b>"},
        {B "CREATE TRIGGER g AFTER DELETE ON t FOR EACH ROW EXECUTE FUNCTION f();" TYPE "DELETE FROM t;", "trigger"},
        {B "CREATE TRIGGER g AFTER DELETE ON t FOR EACH ROW EXECUTE FUNCTION f();" TYPE A "DELETE FROM t;", "<a>"},
    };
    check_cases(cases, sizeof cases / sizeof *cases, SQL_POSTGRES);
}

static void the_path_follows_transactions_and_branches(void **state) {
    (void)state;
    static const struct path_case cases[] = {
        {B TYPE READ, "<b>"},
        {TYPE "BEGIN;" LOCAL_B READ, "<b>"},
        {TYPE A "BEGIN;" LOCAL_B "COMMIT;" READ, "<a>"},
        {TYPE A "BEGIN;" B "COMMIT;" READ, "<b>"},
        {TYPE A "BEGIN;" B "ROLLBACK;" READ, "<a>"},
        {"T1: BEGIN;\nT1: " B "T1: COMMIT;\nT1: " READ, UNSURE},
        {TYPE A "BEGIN; SAVEPOINT s;" B "ROLLBACK TO s;" READ, "<a>"},
        {TYPE A "BEGIN; SAVEPOINT s;" B "ROLLBACK TO s; COMMIT;" READ, "<a>"},
        {TYPE LOCAL_B READ, UNSURE},
        {TYPE B "-- transaction y\n" READ, UNSURE},
        {TYPE "BEGIN;" LOCAL_B "COMMIT;\n-- transaction y\n" READ, "<public>"},
        {TYPE A "\\if 1\n" B "\\endif\n" READ, UNSURE},
        {TYPE A "\\if 1\n" B "\\else\n" B "\\endif\n" READ, "<b>"},
        {TYPE A "\\if 1\n" B "\\elif 1\n" B "\\endif\n" READ, UNSURE},
        {TYPE "BEGIN;" LOCAL_B "\\if 1\nROLLBACK;\n\\retry\n\\endif\n" READ, "<b>"},
        {TYPE "BEGIN;\n\\if 1\nCOMMIT;\n\\endif\n" LOCAL_B READ, UNSURE},
        {TYPE "\\if 1\nBEGIN;\n\\endif\n" LOCAL_B READ, UNSURE},
    };
    check_cases(cases, sizeof cases / sizeof *cases, SQL_POSTGRES);
    check_cases(cases, sizeof cases / sizeof *cases, SQL_STANDARD);
}

static void each_schema_has_its_own_objects(void **state) {
    (void)state;
    static const struct path_case cases[] = {
        {"SELECT setval('\"a\".t_id_seq', 70); INSERT INTO a.t (n) VALUES (0);" HOLDS("id = 71 FROM a.t"), "<true>"},
        {B "ALTER SEQUENCE t_id_seq RESTART 9;" HOLDS(
             "nextval('t_id_seq'::regclass) = 9, currval('t_id_seq') = 9, nextval('a.t_id_seq') = 1"),
         "<true>"},
        {"INSERT INTO t VALUES (nextval(lower('t_id_seq')));" TYPE READ, "with its schema"},
        {A "CREATE SEQUENCE s START 5;" B "CREATE SEQUENCE IF NOT EXISTS s START 8; CREATE SEQUENCE IF NOT EXISTS s;"
           "CREATE TABLE u (x int DEFAULT nextval('s'), n int);" A
           "INSERT INTO b.u (n) VALUES (0);" HOLDS("x = 8 FROM b.u"),
         "<true>"},
        {"CREATE SEQUENCE a.s START 5; CREATE TABLE u (x int DEFAULT nextval('b.s'));" HOLDS("nextval('b.s') = 1"),
         "<true>"},
        {"CREATE SEQUENCE a.s START 5; CREATE TABLE u (x int DEFAULT nextval('a.s'));" HOLDS("nextval('a.s') = 5"),
         "<true>"},
        {"CREATE SEQUENCE s START 5; CREATE TABLE u (x int DEFAULT nextval('own.s'));" HOLDS("nextval('own.s') = 5"),
         "<true>"},
        {"CREATE SEQUENCE s START 5; DROP SEQUENCE s; CREATE SEQUENCE s START 8;" HOLDS("nextval('s') = 8"), "<true>"},
        {"CREATE SEQUENCE s START 5;" HOLDS("nextval(lower('S')) = 5"), "<true>"},
        {"ALTER TABLE IF EXISTS a.t ADD x int;" HOLDS("count(x) = 0 FROM a.t"), "<true>"},
        {"SET search_path = missing, c, a; CREATE TABLE u (n int);" TYPE "SELECT * FROM u;", "<c>"},
        {"SET search_path = missing, public; CREATE TABLE u (n int);" TYPE "SELECT * FROM u;", "<public>"},
        {"SET search_path = \"$user\", own; CREATE TABLE u (n int);" TYPE "SELECT * FROM u;", "<own>"},
        {INDEXES "DROP INDEX b.i; INSERT INTO b.t (n) VALUES (1), (1);" TYPE READ, "<public>"},
        {INDEXES B "DROP INDEX i; INSERT INTO t (n) VALUES (1), (1);" TYPE READ, "<b>"},
        {INDEXES "DROP INDEX i; INSERT INTO t (n) VALUES (1), (1);" TYPE READ, "<public>"},
        {INDEXES "DROP INDEX c.i;" TYPE READ, "no index i"},
        {"CREATE TABLE a.u (n int);" B "DROP TABLE IF EXISTS u;" TYPE "SELECT * FROM u;", "<a>"},
        {"ALTER TABLE IF EXISTS c.t DROP n;" HOLDS("count(n) = 0 FROM t"), "<true>"},
        {"INSERT INTO b.t VALUES (4); SET search_path = c, b; CREATE TABLE u (n int REFERENCES t);"
         "INSERT INTO u VALUES (4);" TYPE READ,
         "<b>"},
        {"SET search_path = c, b; CREATE TABLE t (id int PRIMARY KEY, up int REFERENCES t);"
         "INSERT INTO t VALUES (4, 4);" TYPE READ,
         "<c>"},
    };
    check_cases(cases, sizeof cases / sizeof *cases, SQL_POSTGRES);
}

static void schemas_must_differ_in_more_than_case(void **state) {
    (void)state;
    static const struct path_case postgres[] = {
        {"CREATE SCHEMA \"A\";" TYPE READ, "\"a\" and \"A\" differ only in case"},
        {"CREATE SCHEMA \"Public\";" TYPE READ, "only in case"},
        {TYPE "SET search_path = c, \"A\", b;" READ, "only in case"},
        {TYPE "SET search_path = 'A';" READ, "only in case"},
        {"SET search_path = Shop; CREATE SCHEMA \"Shop\";" TYPE A READ, "only in case"},
        {TYPE "SELECT * FROM \"A\".t;", "only in case"},
        {"CREATE TABLE \"A\".u (n int);" TYPE READ, "only in case"},
        {"CREATE TABLE u (n int REFERENCES \"A\".t);" TYPE READ, "only in case"},
        {"CREATE TABLE \"PUBLIC\".u (n int);" TYPE READ, "alike <wrong>"},
        {"CREATE SCHEMA \"B\";" TYPE READ, "alike <other>"},
        {"DROP TABLE IF EXISTS \"A\".t;" TYPE READ, "only in case"},
        {"DROP TABLE IF EXISTS \"C\".t;" TYPE READ, "<public>"},
        {"ALTER SCHEMA A RENAME TO \"A\";" TYPE "SELECT * FROM \"A\".t;", "<A>"},
        {"ALTER SCHEMA b RENAME TO \"A\";" TYPE "SELECT * FROM \"A\".t;", "only in case"},
        {"DROP SCHEMA c; CREATE SCHEMA \"C\";" TYPE READ, "<public>"},
        {"CREATE SCHEMA [D]; CREATE TABLE [D].t (n int);" TYPE "SELECT * FROM d.t;", "<d>"},
        {TYPE "SELECT * FROM A.t;", "<a>"},
        {TYPE "SELECT TOP 1 * FROM [A].[t] WITH (UPDLOCK);", "<A>"},
        {"CREATE VIEW A.v AS SELECT 1; CREATE DATABASE \"A\";" TYPE A READ, "<a>"},
        {"CREATE SCHEMA IF NOT EXISTS A;" TYPE A READ, "<a>"},
        {TYPE "SELECT set_config('search_path', 'A', false);" READ, "<a>"},
        {"CREATE SCHEMA \"Shop\"; SET search_path = \"Shop\"; CREATE TABLE t (n int);" TYPE READ, "<Shop>"},
    };
    check_cases(postgres, sizeof postgres / sizeof *postgres, SQL_POSTGRES);

    static const struct path_case mariadb[] = {
        {"CREATE SCHEMA A;" TYPE READ, "only in case"},
        {"CREATE SCHEMA Public;" TYPE READ, "<public>"},
        {"CREATE SCHEMA Shop; SET search_path = Shop, b;" TYPE READ, "<b>"},
    };
    check_cases(mariadb, sizeof mariadb / sizeof *mariadb, SQL_MARIADB);

    SCOPED_TEXT(outcome);
    add_outcome("CREATE DATABASE shop; CREATE DATABASE IF NOT EXISTS Shop; CREATE TABLE t (n int);" TYPE READ,
                SQL_MYSQL, &outcome);
    assert_non_null(strstr(outcome.bytes, "only in case"));
}

#define TWO_DATABASES "USE c; CREATE TABLE u (n int); USE b; DROP TABLE IF EXISTS u; CREATE TABLE u (m int);"

static void use_chooses_the_database_of_a_name(void **state) {
    (void)state;
    static const struct path_case cases[] = {
        {"USE c; CREATE TABLE u (n int); DROP TABLE IF EXISTS c.u;\nINSERT INTO u VALUES (1);" TYPE READ, "no table u"},
        {"USE c; CREATE TABLE c.u (n int); DROP TABLE u;\nINSERT INTO c.u VALUES (1);" TYPE READ, "no table u"},
        {"USE c; CREATE TABLE u (n int); CREATE TABLE c.u (n int);" TYPE READ, "exists already"},
        {"USE c; CREATE TABLE u (n int); DROP TABLE IF EXISTS b.u;" HOLDS("count(n) = 0 FROM u"), "<true>"},
        {"USE c; CREATE TABLE c.t (x int);" HOLDS("count(x) = 0 FROM c.t"), "<true>"},
        {"USE d; ALTER TABLE IF EXISTS d.t ADD x int;" HOLDS("count(x) = 0 FROM t"), "<true>"},
        {"DROP TABLE t; USE b; ALTER TABLE t ADD x int;" HOLDS("count(x) = 0 FROM b.t"), "<true>"},
        {TWO_DATABASES "INSERT INTO u (m) VALUES (1);" HOLDS("count(n) = 0 FROM c.u"), "<true>"},
        {TWO_DATABASES "\nT1: TRUNCATE u;", "<b>"},
        {TWO_DATABASES TYPE "USE c; SELECT * FROM u;", "<public>"}, /* the session applies USE */
    };
    check_cases(cases, sizeof cases / sizeof *cases, SQL_MARIADB);
    check_cases(cases, sizeof cases / sizeof *cases, SQL_POSTGRES);
}

static void a_dropped_table_must_name_its_database_as_its_definition_does(void **state) {
    (void)state;
    static const struct path_case cases[] = {
        {"DROP TABLE IF EXISTS shop.dbo.t;" TYPE READ, "everywhere or nowhere"},
        {"CREATE TABLE shop.dbo.u (n int); DROP TABLE u;" TYPE "SELECT * FROM u;", "everywhere or nowhere"},
        {"DROP TABLE IF EXISTS shop.dbo.u; CREATE TABLE u (n int);" HOLDS("count(n) = 0 FROM u"), "<true>"},
    };
    check_cases(cases, sizeof cases / sizeof *cases, SQL_SQLSERVER);
}

static void the_steps_of_a_spec_run_in_any_order(void **state) {
    (void)state;
    static const struct path_case cases[] = {{"step one { SELECT 1; }", "<b>"}, {"step one { " A " }", UNKNOWN}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(sql);
        SCOPED_TEXT(outcome);
        text_add(&sql, "setup { " TENANTS B " }\nsession s\n%s\nstep two { " READ " }\n", cases[i].sql);
        add_outcome(sql.bytes, SQL_POSTGRES, &outcome);
        assert_contains(outcome.bytes, cases[i].expected);
    }
}

#define OLD           "CREATE TABLE old (n int PRIMARY KEY);\n"
#define DROP          "\nDROP TABLE old;"
#define RENAME        "\nALTER TABLE old RENAME TO young;"
#define FILL          "INSERT INTO old VALUES (1);"
#define COPY(query)   "INSERT INTO t (n) " query "; CREATE INDEX ON t (n);"
#define TRIGGER(each) "CREATE TRIGGER g AFTER INSERT OR DELETE ON t FOR EACH " each " EXECUTE FUNCTION f();\n"

static void a_migration_may_rebuild_only_an_empty_table(void **state) {
    (void)state;
    static const struct path_case cases[] = {
        {OLD "UPDATE old SET n = 1;" COPY("SELECT n FROM old") DROP HOLDS("count(*) = 0 FROM t"), "<true>"},
        {OLD FILL COPY("SELECT n FROM old") HOLDS("count(*) = 1 FROM t"), "<true>"},
        {OLD COPY("SELECT count(*) FROM old") HOLDS("count(*) = 1 FROM t"), "<true>"},
        {OLD COPY("SELECT bit_or(n) FROM old") TYPE READ, "bit_or"},
        {OLD COPY("WITH old AS (SELECT 1 AS n) SELECT n FROM old") HOLDS("count(*) = 1 FROM t"), "<true>"},
        {OLD "WITH old AS (SELECT 1 AS n) " COPY("SELECT n FROM old") HOLDS("count(*) = 1 FROM t"), "<true>"},
        {COPY("SELECT n FROM (SELECT 1 AS n) q") HOLDS("count(*) = 1 FROM t"), "<true>"},
        {OLD TRIGGER("ROW") "DELETE FROM t;" DROP TYPE READ, "<public>"},
        {OLD TRIGGER("STATEMENT") "DELETE FROM t;" DROP TYPE READ, "trigger"},
        {OLD TRIGGER("STATEMENT") COPY("SELECT n FROM old") TYPE READ, "trigger"},
        {OLD "CREATE TABLE u (n int REFERENCES old);" RENAME "INSERT INTO u VALUES (1);" TYPE READ, "23503"},
        {OLD "CREATE TRIGGER g AFTER DELETE ON old FOR EACH ROW EXECUTE FUNCTION f();" RENAME TYPE "DELETE FROM young;",
         "g of young"},
        {OLD FILL RENAME TYPE "SELECT * FROM young;", "renaming"},
        {OLD FILL RENAME OLD TYPE READ, "renaming"},
        {OLD OLD TYPE READ, "exists already"},
        {OLD "ALTER TABLE old RENAME TO t;" TYPE READ, "renaming"},
        {OLD COPY("SELECT max(n) FROM old") DROP TYPE READ, "later drops or renames"},
        {OLD COPY("SELECT max(n) FROM old") RENAME TYPE READ, "later drops or renames"},
        {OLD COPY("SELECT max(n) FROM older") DROP TYPE READ, "creates no table older"},
        {OLD DROP "\n" FILL TYPE READ, "creates no table old"},
        {COPY("SELECT 1 FROM pg_class") TYPE READ, "server's own tables"},
        {OLD "TRUNCATE t, old RESTART IDENTITY;" TYPE READ, "<public>"},
        {"CREATE TABLE u (id int PRIMARY KEY, up int REFERENCES u); TRUNCATE u CASCADE;" TYPE READ, "<public>"},
        {OLD "CREATE TABLE u (n int REFERENCES t);" RENAME
             "INSERT INTO t VALUES (1); INSERT INTO u VALUES (1);" TYPE READ,
         "<public>"},
        {OLD TRIGGER("ROW") RENAME TYPE "DELETE FROM t;", "g of t"},
        {OLD FILL "TRUNCATE old;" TYPE READ, "rows of old"},
        {COPY("VALUES (1)") "DELETE FROM t; TRUNCATE t;" HOLDS("nextval('t_id_seq') = 2"), "<true>"},
        {COPY("VALUES (1)") "DELETE FROM t; TRUNCATE t RESTART IDENTITY;" TYPE READ, "has moved"},
        {"CREATE TABLE u (n int REFERENCES t); INSERT INTO u VALUES (NULL); TRUNCATE t CASCADE;" TYPE READ,
         "rows of u"},
    };
    check_cases(cases, sizeof cases / sizeof *cases, SQL_POSTGRES);
}

static void the_flush_setting_of_innodb_names_its_flag(void **state) {
    (void)state;
    struct path_case flush = {"SET GLOBAL innodb_flush_log_at_trx_commit = 2;" TYPE READ, "--log-force"};
    check_cases(&flush, 1, SQL_MARIADB);
}

static void tracked_parameters_do_not_keep_the_connection(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        enum sql_dialect dialect;
        bool keeps, sets_format;
    } cases[] = {
        {TYPE "SET application_name = 'web';", SQL_POSTGRES, false, false},
        {TYPE "SET SESSION TIME ZONE 'UTC';", SQL_POSTGRES, false, true},
        {TYPE "set DateStyle to ISO, MDY;", SQL_POSTGRES, false, true},
        {TYPE "SET NAMES 'utf8';", SQL_POSTGRES, false, true},
        {TYPE "SET NAMES 'utf8';", SQL_MYSQL, true, false},
        {TYPE "SET search_path = timezone;", SQL_POSTGRES, true, false},
        {TYPE "SET timezone = 'UTC'; SET lock_timeout = 5;", SQL_POSTGRES, true, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_script script;
        struct sql_mistake mistake = {0};
        assert_true(sql_script_read(&script, cases[i].sql, strlen(cases[i].sql), cases[i].dialect, &mistake));
        assert_int_equal(sql_pooling_of(&script, 0).state_line != 0, cases[i].keeps);
        assert_int_equal(sql_pooling_of(&script, 0).format_line != 0, cases[i].sets_format);
        sql_script_free(&script);
    }
}

static void a_name_that_may_find_another_table_gets_a_note(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        bool has_note;
    } cases[] = {
        {TENANTS "ALTER SCHEMA a RENAME TO d;" TYPE READ, true},
        {TENANTS "DROP SCHEMA IF EXISTS b CASCADE;" TYPE READ, true},
        {TENANTS "ALTER TABLE a.t SET SCHEMA c;" TYPE READ, true},
        {TENANTS "CREATE TABLE u (n int); ALTER TABLE u SET SCHEMA c;" TYPE READ, false},
        {TENANTS A "\\connect shop" TYPE READ, true},
        {TENANTS "RESET search_path; ALTER ROLE r SET search_path = public;\n\\connect shop" TYPE A READ, false},
        {TENANTS "CREATE TABLE a.u (n int);" TYPE B "SELECT * FROM u;", true},
        {TENANTS "CREATE TABLE a.u (n int);" TYPE "SET search_path = :x; SELECT * FROM u;", true},
        {TENANTS "CREATE TABLE a.u (n int);" TYPE A "SELECT * FROM u;", false},
        {TENANTS TYPE "SELECT * FROM c.t;", true},
        {TENANTS TYPE "SELECT * FROM a.t, own.t, c.missing;", false},
        {TENANTS "SET LOCAL search_path = c; CREATE TABLE IF NOT EXISTS t (n int);" TYPE A READ, true},
        {TENANTS "SET LOCAL search_path = c; CREATE TABLE u (n int);" TYPE A READ, false},
        {TENANTS "T1: SET search_path = c;\nT1: CREATE TABLE t (n int);", true},
        {TENANTS "SET search_path = c; CREATE TABLE t (n int);" TYPE READ, false},
        {TENANTS "SET search_path = :x; CREATE TABLE IF NOT EXISTS t (n int);" TYPE A READ, true},
        {TENANTS "T1: CREATE TABLE IF NOT EXISTS t (n int);", false},
        {TENANTS "DROP SCHEMA c;" TYPE READ, false},
        {TENANTS "ALTER SCHEMA a OWNER TO app;" TYPE READ, false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_script script;
        struct sql_schema schema = {0};
        struct sql_mistake mistake = {0};
        assert_true(sql_script_read(&script, cases[i].sql, strlen(cases[i].sql), SQL_POSTGRES, &mistake));
        assert_true(sql_define(&schema, &script, &mistake));
        bool has_note = sql_values_note_at(&script.values, 0) != NULL;
        if (has_note != cases[i].has_note) {
            fail_msg("%s", cases[i].sql);
        }
        sql_define_free(&schema);
        sql_script_free(&script);
    }
}

TEST_GROUP(sql_path, cmocka_unit_test(a_name_that_may_find_another_table_gets_a_note),
           cmocka_unit_test(a_name_means_the_first_table_on_the_path),
           cmocka_unit_test(the_path_follows_transactions_and_branches),
           cmocka_unit_test(a_migration_may_rebuild_only_an_empty_table),
           cmocka_unit_test(the_steps_of_a_spec_run_in_any_order), cmocka_unit_test(each_schema_has_its_own_objects),
           cmocka_unit_test(a_dropped_table_must_name_its_database_as_its_definition_does),
           cmocka_unit_test(use_chooses_the_database_of_a_name),
           cmocka_unit_test(schemas_must_differ_in_more_than_case),
           cmocka_unit_test(the_flush_setting_of_innodb_names_its_flag),
           cmocka_unit_test(tracked_parameters_do_not_keep_the_connection))
