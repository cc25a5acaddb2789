/* test_sql_series.c - the order and the roles of migrations and seeds, and the advice to dump them. The layouts are
 * model-labelled. */
#include <string.h>

#include "tests/support/harness.h"
#include "workloads/sql/sql_bundle.h"

#define TABLE  "CREATE TABLE t (n int);\n"
#define UPDATE "UPDATE t SET n = 1;\n"
#define RANDOM "INSERT INTO t VALUES (random());\n"
#define DRAW   "\\set n random(1, 9)\n"
#define UNDO   "DELETE FROM undone WHERE n = 1;\n"

static const char *const contents[] = {
    ['T'] = TABLE,
    ['A'] = "ALTER TABLE t ADD m int;\n",
    ['U'] = UPDATE,
    ['I'] = "INSERT INTO t VALUES (1);\n",
    ['R'] = RANDOM,
    ['W'] = (RANDOM UPDATE),
    ['Q'] = (RANDOM "SELECT n FROM t FOR UPDATE;\n"),
    ['P'] = "INSERT INTO t VALUES (1) ON CONFLICT (n) DO UPDATE SET n = t.n + 1;\n",
    ['C'] = (DRAW RANDOM),
    ['S'] = "SET @id = uuid();\n",
    ['K'] = (DRAW TABLE),
    ['L'] = ("-- transaction pay\n" UPDATE),
    ['E'] = "BEGIN; COMMIT;\n",
    ['D'] = "DO $$ BEGIN FOR i IN 1..9 LOOP INSERT INTO t VALUES (i); END LOOP; END $$;\n",
    ['O'] = "DO $$ BEGIN PERFORM 1; END $$;\n",
    ['F'] = "CALL fill();\n",
    ['N'] = "ALTER TABLE t RENAME TO u;\n",
    ['X'] = "UPDATE t SET SET;\n",
    ['Z'] = "TRUNCATE t;\n",
};

static void add_file(struct sql_project *project, const char *word, const char *sql) {
    struct sql_copies copies = {0};
    SCOPED_TEXT(error);
    SCOPED_TEXT(name);
    text_add_bytes(&name, word, strstr(word, "@setup") != NULL ? sql_project_path_length(word) : strlen(word));
    text_add(sql_copies_find(&copies, name.bytes), "%s", sql);
    assert_true(sql_project_add(project, word, &copies, &error));
    sql_copies_free(&copies);
}

/* `U:buy@1` stands for buy.sql@1 with contents['U']. */
static void add_files(struct sql_project *project, const char *list) {
    for (const char *at = list; *at != '\0'; at += strspn(at, " ")) {
        int stem = (int)strcspn(at, "@ "), length = (int)strcspn(at, " ");
        SCOPED_TEXT(word);
        text_add(&word, "%.*s.sql%.*s", stem - 2, at + 2, length - stem, at + stem);
        add_file(project, word.bytes, contents[(int)*at]);
        at += length;
    }
}

static struct sql_project divided(const char *list) {
    struct sql_project project = {0};
    SCOPED_TEXT(error);
    add_files(&project, list);
    if (!sql_project_divide(&project, &error)) {
        fail_msg("%s: %s", list, error.bytes);
    }
    return project;
}

/* A star marks load. */
static const char *const layouts[][2] = {
    /* Flyway */
    {"A:V10__a T:V1__a U:V2__a U:buy", "V1__a V2__a V10__a *buy"},
    {"U:V1.10__a U:V1.1__a U:V1_2__a T:V1__9 U:V01.3__a C:buy", "V1__9 V1.1__a V1_2__a V01.3__a V1.10__a *buy"},
    {"U:V100000000000000000001__a T:V99999999999999999999__a C:b",
     "V99999999999999999999__a V100000000000000000001__a *b"},
    {"I:R__10_a U:R__1_a U:U1__a U:U2__drop T:V1__a U:V2__a C:buy", "V1__a V2__a R__1_a R__10_a *buy"},
    {"T:B1__a T:B2__a U:V10__a T:V1__a A:V2__a C:buy", "B2__a V10__a *buy"},
    {"T:a/V1__a T:b/B1__a C:buy", "b/B1__a *buy"},
    {"T:B2__a T:V2.0__a U:V2.0.1__a C:buy", "B2__a V2.0.1__a *buy"},
    {"S:V2__a T:V1__a S:001 U:buy", "V1__a V2__a *001 *buy"},
    {"U:afterMigrate E:beforeMigrate T:V1__a C:buy", "beforeMigrate V1__a afterMigrate *buy"},
    {"U:R__a T:V1__a U:afterEachMigrate__a U:afterMigrate U:afterMigrateApplied U:afterVersioned U:buy",
     "V1__a afterVersioned R__a afterEachMigrate__a afterMigrateApplied afterMigrate *buy"},
    {"T:V1__a U:afterClean U:afterMigrateError S:beforeEachMigrate S:beforeMigrate S:createSchema U:buy",
     "createSchema beforeMigrate beforeEachMigrate V1__a *buy"},
    {"T:B1__a U:beforeUndo__a U:afterMigrate_a U:afterSale", "B1__a *afterMigrate_a *afterSale"},
    {"T:createSchema U:afterConnect U:buy", "createSchema *afterConnect *buy"},
    {"T:a/V1__a A:a/V3__a U:b/V2__a C:buy", "a/V1__a b/V2__a a/V3__a *buy"},
    {"A:a/V2__a T:a/V1__a T:b/V1__a T:b/B2__a C:buy", "a/V1__a a/V2__a b/B2__a *buy"},
    {"C:buy U:V2__a K:V1__a T:V0__a", "*buy V0__a V1__a V2__a"},
    {"T:s U:V2_buy U:View__a C:V4__a U:V3__a@1", "s *V2_buy *View__a *V4__a *V3__a"},
    {"T:s U:U1__a L:R__a", "s U1__a *R__a"},
    {"T:V2__a@setup U:V1__a U:U1__a@setup C:buy", "V2__a V1__a U1__a *buy"},
    {"A:V3__a A:v10__a T:v1__a U:v2__a U:u2__a U:v2_buy", "v1__a v2__a V3__a v10__a *v2_buy"},
    {"U:a/v3__a.down A:a/v3__a.up T:b/v1__a U:buy", "b/v1__a a/v3__a.up *buy"},
    /* golang-migrate and sqlx, Diesel, Prisma, Supabase, Drizzle, db-migrate, yoyo, Postgrator, Sqitch */
    {"U:10_a.down U:10_a.up U:1_a.down T:1_a.up C:2_a.up U:buy", "1_a.up 2_a.up 10_a.up *buy"},
    {"U:2026-01-02-120000_a/down U:2026-01-02-120000_a/up T:2025-01-01-120000_a/up U:buy",
     "2025-01-01-120000_a/up 2026-01-02-120000_a/up *buy"},
    {"T:m/0_a/migration U:m/10_a/migration U:m/9_a/migration U:buy",
     "m/0_a/migration m/9_a/migration m/10_a/migration *buy"},
    {"T:20250101_a U:20260101_10 U:20260101_9 R:seed U:buy", "20250101_a 20260101_9 20260101_10 seed *buy"},
    {"T:0000_a U:0001_2fa U:0001_b U:0001a_c I:buy", "0000_a 0001_2fa 0001_b 0001a_c *buy"},
    {"U:1000000 U:999999 U:21 T:20 U:buy", "20 21 999999 1000000 *buy"},
    {"T:01 U:100 U:99 U:buy", "01 99 100 *buy"},
    {"T:1_a/migration U:2_a/down A:2_a/migration U:buy", "1_a/migration 2_a/migration *buy"},
    {"U:1-a-down T:1-a-up U:2_a_down U:2_a_up U:buy", "1-a-up 2_a_up *buy"},
    {"U:0001.a.rollback T:0001.a U:2.do.a U:2.undo.a U:3.down U:3 U:buy", "0001.a 2.do.a 3 *buy"},
    {"T:1_a.up U:1_a_down U:2_a.down U:2_a-up U:3_a U:3_a_ROLLBACK U:buy", "1_a.up 2_a-up 3_a *buy"},
    {"T:2_cool.up U:3_cool_down U:4_cool_down.up U:4_cool_down_down U:buy",
     "2_cool.up 3_cool_down 4_cool_down.up *buy"},
    {"T:1_mark U:1_markdown U:2_a_down U:2_a_b_up U:3_set_up U:3_set_up.down U:buy",
     "1_mark 1_markdown 2_a_down 2_a_b_up 3_set_up *buy"},
    {"T:deploy/b U:deploy/a U:revert/a U:verify/b U:buy", "deploy/b deploy/a *buy"},
    {"U:m/down/1 T:m/up/1 U:n/down/1 U:buy", "m/up/1 *n/down/1 *buy"},
    {"T:a/2 A:b/1 A:b/c/0 U:buy", "a/2 b/1 b/c/0 *buy"},
    {"T:s U:1000 U:999 U:buy", "s 999 1000 *buy"},
    {"A:10 T:1 U:11_buy", "1 10 *11_buy"},
    /* Two numberings keep the given order */
    {"T:001 A:100 A:99 U:buy", "001 100 99 *buy"},
    {"T:001 A:0021 A:003 U:buy", "001 0021 003 *buy"},
    {"T:001 A:003 A:0021 U:buy", "001 003 0021 *buy"},
    {"T:20240101120000_a A:20240101_b U:buy", "20240101120000_a 20240101_b *buy"},
    {"T:2024-01-01_a U:999 U:buy", "2024-01-01_a 999 *buy"},
    /* Scripts with such names */
    {"T:s U:3_counter U:buy", "s *3_counter *buy"},
    {"T:s U:10_b U:9_a U:100rows U:buy", "s *10_b *9_a *100rows *buy"},
    {"T:m/1 U:load/2 U:buy", "m/1 *load/2 *buy"},
    {"T:001 U:002 C:003", "001 *002 *003"},
    {"T:001 U:002 A:index I:seed U:a@setup U:V1__a", "001 *002 index seed a V1__a"},
    {"T:001 U:002 Z:clear@1", "001 002 *clear"},
    {"T:s C:001 U:002 U:buy", "s *001 *002 *buy"},
    {"T:100_accounts U:2_pay", "100_accounts *2_pay"},
    {"T:s U:vote_down U:vote_up U:pay U:pay.rollback", "s *vote_down *vote_up *pay *pay.rollback"},
    {"T:s U:down U:up@1", "s *down *up"},
    /* Seeds */
    {"T:s R:seeds/10 R:seeds/9 R:dev-Seed2 U:1_buy", "s seeds/9 seeds/10 dev-Seed2 *1_buy"},
    {"T:s U:buy R:seed", "s *buy *seed"},
    {"T:s R:seed@1 C:seed1 U:buy", "s *seed *seed1 *buy"},
    {"T:s W:seed1 Q:seed2 P:seed3 E:seed4 U:buy", "s *seed1 *seed2 *seed3 *seed4 *buy"},
    {"T:s R:seedling R:seeds/load/a U:buy", "s *seedling *seeds/load/a *buy"},
};

static void assert_roles(const struct sql_project *project, const char *expected) {
    SCOPED_TEXT(roles);
    for (size_t i = 0; i < project->count; i++) {
        const struct sql_project_file *file = &project->items[i];
        text_add(&roles, " %s%.*s", file->load.count > 0 ? "*" : "", (int)(strlen(file->path) - strlen(".sql")),
                 file->path);
    }
    assert_string_equal(roles.bytes + 1, expected);
}

static void names_give_the_order_and_the_roles(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof layouts / sizeof *layouts; i++) {
        struct sql_project project = divided(layouts[i][0]), stored = {0};
        assert_roles(&project, layouts[i][1]);

        SCOPED_TEXT(error);
        for (size_t k = 0; k < project.count; k++) {
            const struct sql_project_file *file = &project.items[k];
            add_file(&stored, file->word, (file->load.count > 0 ? file->load : file->setup).items[0].text.bytes);
        }
        assert_true(sql_project_divide(&stored, &error));
        assert_roles(&stored, layouts[i][1]);
        sql_project_free(&project);
        sql_project_free(&stored);
    }
}

static void the_note_names_what_is_sorted_and_skipped(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"T:V1__a U:V2__a U:b", "V2__a.sql; load: b.sql. Write"},
        {"T:V1__a U:U1__a U:b", "V1__a.sql; load: b.sql; skipped: U1__a.sql. Write"},
        {"U:V2__a T:V1__a U:U1__a U:U2__a U:b", "sorted by version; load: b.sql; skipped: U1__a.sql and 1 more."}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_project project = divided(cases[i][0]);
        SCOPED_TEXT(note);
        sql_project_describe(&project, &note);
        assert_non_null(strstr(text_string(&note), cases[i][1]));
        sql_project_free(&project);
    }
}

static void only_a_migration_ends_at_a_down_mark(void **state) {
    (void)state;
    static const struct {
        const char *word, *sql;
        bool is_cut;
    } cases[] = {
        {"a.sql", "-- +goose Up\n" UPDATE "-- +goose Down\n" UNDO, true},
        {"a.sql", "-- migrate:up\n" UPDATE "-- migrate:down\n" UNDO, true},
        {"a.sql", "-- migrate: up\n" UPDATE "-- migrate: down \n" UNDO, true},
        {"a.sql", "-- +migrate Up notransaction\n" UPDATE "-- +migrate Down\n" UNDO, true},
        {"a.sql", "-- Up Migration\r\n" UPDATE "---- down migration (lossy)\r\n" UNDO, true},
        {"001.sql", "-- Down Migration\n" UNDO "-- Up Migration\n" UPDATE, true},
        {"a.sql", UPDATE "---- create above / drop below ----\n" UNDO, true},
        {"a.sql", UPDATE "-- //@UNDO\n" UNDO, true},
        {"1.sql", "-- !Downs\n" UNDO "-- !Ups\n" UPDATE, true},
        {"001.sql", "-----\n-- Up\n-- Down\n" UNDO "-- Up\n" UPDATE, true},
        {"1.sql", "-- Up\n" TABLE UPDATE "-- Down\n" UNDO, true},
        {"001.sql", UPDATE "-- undo\n" UNDO, false},
        {"001.sql", UPDATE "-- down\n" UNDO, false},
        {"001.sql", UPDATE "-- Down Migration\n" UNDO, false},
        {"001.sql", UPDATE "-- migrate: down to one table\n" UNDO, false},
        {"001.sql", "BEGIN;\n-- up\n" UPDATE "-- down\n" UNDO, false},
        {"001.sql", DRAW "-- up\n" UPDATE "-- down\n" UNDO, false},
        {"001.sql@1", "-- up\n" UPDATE "-- down\n" UNDO, false},
        {"1.sql", "-- up\n" UPDATE "-- down\n" UNDO, false},
        {"a.sql", "-- up\n" TABLE UPDATE "-- down\n" UNDO, false},
        {"a.sql", TABLE "-- Up migration\n" UPDATE "-- Down migration\n" UNDO, false},
        {"001.sql", UPDATE "SELECT '\n-- //@UNDO\n';" UNDO, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_project project = {0};
        struct sql_pieces pieces = {0};
        SCOPED_TEXT(sql);
        add_file(&project, cases[i].word, cases[i].sql);
        sql_pieces_join(&pieces, &project, &sql);
        bool is_cut = strstr(sql.bytes, UNDO) == NULL;
        if (is_cut != cases[i].is_cut || project.items[0].is_migration != is_cut || strstr(sql.bytes, UPDATE) == NULL) {
            fail_msg("case %zu: %s", i, sql.bytes);
        }
        sql_pieces_free(&pieces);
        sql_project_free(&project);
    }
}

static void marks_of_two_tools_are_refused(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        bool is_refused;
    } cases[] = {
        {"-- migrate:up\n" UPDATE "-- Down Migration\n" UNDO, true},
        {"-- +goose Up\n" UPDATE "-- Down\n" UNDO "-- Down\n", true},
        {"-- Up Migration\n" UPDATE "-- Down\n" UNDO, true},
        {"-- +goose Up\n-- Down migration: none\n" UPDATE, false},
        {"-- +goose Up\n" UPDATE "-- Down migration: none\n", false},
        {"-- migrate:up\n" UPDATE "-- down\n" UPDATE "-- migrate:down\n" UNDO, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_project project = {0};
        struct sql_copies copies = {0};
        SCOPED_TEXT(error);
        text_add(sql_copies_find(&copies, "a.sql"), "%s", cases[i].sql);
        assert_int_equal(sql_project_add(&project, "a.sql", &copies, &error), !cases[i].is_refused);
        assert_int_equal(strstr(text_string(&error), "a.sql:3:1: ") != NULL, cases[i].is_refused);
        sql_copies_free(&copies);
        sql_project_free(&project);
    }
}

static void a_new_version_extends_the_series(void **state) {
    (void)state;
    static const char *const cases[][3] = {
        {"T:V1__a A:V2__a U:buy", "U:V3__a", "adds 2@setup, "},
        {"T:V1__a A:V2__a U:buy", "C:V3__a", "replaces 2, "},
        {"T:V1__a A:V2__a U:buy", "A:U2__a", "adds 2@setup, "},
        {"T:001 A:002 U:buy", "A:003", "adds 2, "},
        {"T:001 A:002 U:buy", "U:003", "adds 2@setup, "},
        {"T:001 A:20240101120000 U:buy", "U:20240102", "adds 2@setup, "},
        {"T:001 A:002 U:buy", "U:002_b", "replaces 2, "},
        {"T:001 U:002 U:buy", "U:load/2", "replaces 2, @setup"},
        {"T:001 U:002", "U:003", "replaces 1, "},
        {"T:01 I:02_seed U:buy", "I:big", "replaces 1, "},
        {"T:01 I:02_seed U:buy", "I:03_big_seed", "replaces 1, "},
        {"T:s I:rows U:buy", "R:seed2", "replaces 1, "},
        {"T:s R:seed U:buy", "I:rows", "replaces 1, @setup"},
        {"T:s I:rows U:buy", "C:seed2", "replaces 2, "},
        {"T:s U:buy", "R:seed", "replaces 1, "},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_project project = divided(cases[i][0]);
        add_files(&project, cases[i][1]);
        struct sql_version_change change = sql_version_place(&project);
        SCOPED_TEXT(found); /* the position and the suffix of the new file, and the suffix of the second file */
        text_add(&found, "%s %zu%s, %s", change.is_added ? "adds" : "replaces", change.position, change.suffix,
                 sql_version_suffix(&project, 1, change));
        if (strcmp(found.bytes, cases[i][2]) != 0) {
            fail_msg("case %zu: %s", i, found.bytes);
        }
        sql_project_free(&project);
    }
}

static void a_refused_migration_asks_for_a_dump(void **state) {
    (void)state;
    static const struct {
        const char *files, *words;
        enum sql_dialect dialect;
        bool has_advice;
    } cases[] = {
        {"T:001 X:002 U:buy", "`pg_dump ", SQL_POSTGRES, true},
        {"X:V1__a U:buy", "`mysqldump ", SQL_MYSQL, true},
        {"T:s X:a.up U:buy", "`mariadb-dump ", SQL_MARIADB, true},
        {"T:a X:b A:c U:buy", "`sqlite3 ", SQL_SQLITE, true},
        {"T:a A:b X:c@setup U:buy", "c.sql:1", SQL_POSTGRES, false},
        {"X:a T:b U:buy", "a.sql:1", SQL_POSTGRES, false},
        {"T:001 D:002 X:003", "003.sql:1", SQL_POSTGRES, false},
        {"X:001", "001.sql:1", SQL_POSTGRES, false},
        {"T:001 D:002 Z:buy@1", ". If a DO block", SQL_POSTGRES, true},
        {"T:001 N:002 Z:buy@1", ". If a DO block", SQL_POSTGRES, true},
        {"T:001 D:fill Z:buy@1", "TRUNCATE", SQL_POSTGRES, false},
        {"T:s D:fill U:buy", "fill.sql:1:1: t has no row unless", SQL_POSTGRES, false},
        {"T:001 F:002 U:buy", "002.sql:1:1: t has no row unless", SQL_POSTGRES, true},
        {"T:001 O:002 U:buy", "t never has a row", SQL_POSTGRES, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_project project = divided(cases[i].files);
        struct sql_bundle bundle = {0};
        struct sql_script script;
        struct sql_mistake mistake = {0};
        SCOPED_TEXT(message);
        sql_bundle_join(&bundle.source, &project);
        sql_bundle_read(&bundle, cases[i].dialect, &(struct sql_givens){0}, &script, &mistake);
        sql_bundle_tell(&bundle, &mistake, &message);

        bool has_advice = strstr(text_string(&message), ">dump.sql") != NULL;
        if (has_advice != cases[i].has_advice || strstr(text_string(&message), cases[i].words) == NULL) {
            fail_msg("case %zu: %s", i, text_string(&message));
        }
        text_free(&mistake.message);
        sql_script_free(&script);
        sql_bundle_free(&bundle.source);
        sql_project_free(&project);
    }
}

TEST_GROUP(sql_series, cmocka_unit_test(names_give_the_order_and_the_roles),
           cmocka_unit_test(the_note_names_what_is_sorted_and_skipped),
           cmocka_unit_test(only_a_migration_ends_at_a_down_mark), cmocka_unit_test(a_new_version_extends_the_series),
           cmocka_unit_test(marks_of_two_tools_are_refused), cmocka_unit_test(a_refused_migration_asks_for_a_dump))
