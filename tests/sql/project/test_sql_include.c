/* test_sql_include.c - which files are SQL, where a file ends, what it includes, and who may read its copy. */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/sql/project/sql_project.h"
#include "tests/support/harness.h"

/* The text of db/main.sql, and its excerpts or a part of the error. A bar ends each excerpt, and a tilde marks a missing semicolon. */
static const char *const readings[][2] = {
    {"a;\nb", "a;\nb~|"},
    {"a;\n\\i x.sql\nb;", "a;\n|outer;|b;|"},
    {"\\ir x.sql -- why", "|inner~||"},
    {"\\include_relative 'x.sql';", "|inner~||"},
    {"\\ir /x.sql", "|root;||"},
    {"/*\n\\i x.sql\n*/", "/*\n\\i x.sql\n*/|"},
    /* \q ends the file, unless it depends on a condition or is part of a pasted transcript. */
    {"a; \\q\nb;", "a; |"},
    {"a\n\\quit\nb;", "a\n~|"},
    {"db=> \\q\nb;", "db=> \\q\nb;|"},
    {"\\if :x\n\\q\n\\endif\n\\q\nb;", "\\if :x\n\\q\n\\endif\n|"},
    {"\\echo it's\n\\q\n'", "\\echo it's\n|"},
    /* Only COPY FROM stdin has rows below it. */
    {"COPY t FROM stdin;\n\\q\n\\.\na;\n\\q\n\\.\n", "COPY t FROM stdin;\n\\q\n\\.\na;\n|"},
    {"COPY t FROM 'f';\n\\q\n\\.\n", "COPY t FROM 'f';\n|"},
    {"SELECT copy FROM stdin;\n\\q\n\\.\n", "SELECT copy FROM stdin;\n|"},
    /* Mistakes */
    {"\\i", "needs the name of one file"},
    {"\\i :name", "needs the name of one file"},
    {"a;\n\\i x.sql y.sql", "db/main.sql:2:1: this command needs"},
    {"\\ir main.sql", "Does db/main.sql include itself?"},
    {"\\i absent.sql", "\\i starts at the current folder"},
};

static void a_file_is_read_as_psql_reads_it(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof readings / sizeof *readings; i++) {
        struct sql_copies copies = {0};
        text_add(sql_copies_find(&copies, "db/main.sql"), "%s", readings[i][0]);
        text_add(sql_copies_find(&copies, "db/x.sql"), "inner");
        text_add(sql_copies_find(&copies, "x.sql"), "outer;");
        text_add(sql_copies_find(&copies, "/x.sql"), "root;");

        struct sql_excerpts excerpts = {0};
        SCOPED_TEXT(found);
        if (sql_include_read("db/main.sql", "db/main.sql", &copies, &excerpts, &found)) {
            for (size_t k = 0; k < excerpts.count; k++) {
                const struct sql_excerpt *excerpt = &excerpts.items[k];
                text_add(&found, "%s%s|", text_string(&excerpt->text), excerpt->lacks_semicolon ? "~" : "");
            }
            assert_string_equal(text_string(&found), readings[i][1]);
        } else {
            assert_contains(text_string(&found), readings[i][1]);
        }
        sql_excerpts_free(&excerpts);
        sql_copies_free(&copies);
    }
}

static FILE *create(const char *name, struct text *path) {
    text_add(path, "%s/%s", test_directory(), name);
    FILE *stream = fopen(path->bytes, "w");
    assert_non_null(stream);
    return stream;
}

static void a_file_is_sql_by_its_name_or_its_first_statement(void **state) {
    (void)state;
    static const struct {
        const char *name, *content;
        bool is_sql;
    } cases[] = {
        {"a.SQL", "", true},
        {"a.pgbench", "", true},
        {"a@12", "", true},
        {"a@setup", "", true},
        {"a@Set-up", "", true},
        {"a@", "", false},
        {"a@1b", "", false},
        {"a", "CREATE TABLE t (n int);", true},
        {"a", "\\set n 1", true},
        {"a", "-- tables", true},
        {"a", "/* tables */", true},
        {"a", "# tables\nSELECT 1;", true},
        {"a", "# a config\n[system]", false},
        {"a.ini", "SELECT 1;", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(path);
        FILE *stream = create(cases[i].name, &path);
        fputs(cases[i].content, stream);
        fclose(stream);
        if (sql_project_is_file(path.bytes) != cases[i].is_sql) {
            fail_msg("%s: %s", cases[i].name, cases[i].content);
        }
    }
    assert_false(sql_project_is_file(test_directory()));
    assert_false(sql_project_is_file("absent"));
}

static void a_copy_is_as_private_as_its_file(void **state) {
    (void)state;
    static const struct {
        mode_t file, copy;
    } cases[] = {{0644, 0664}, {0640, 0660}, {0600, 0600}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(path);
        FILE *stream = create("private.sql", &path);
        struct sql_copies copies = {0};
        assert_int_equal(chmod(path.bytes, cases[i].file), 0);
        sql_copies_restrict(&copies, path.bytes);
        sql_copies_restrict(&copies, test_directory()); /* only regular files count */

        struct stat status;
        assert_int_equal(chmod(path.bytes, 0664), 0);
        sql_copies_protect(&copies, fileno(stream));
        fclose(stream);
        assert_int_equal(stat(path.bytes, &status), 0);
        assert_int_equal(status.st_mode & 0777, cases[i].copy);
    }
}

TEST_GROUP(sql_include, cmocka_unit_test(a_file_is_read_as_psql_reads_it),
           cmocka_unit_test(a_file_is_sql_by_its_name_or_its_first_statement),
           cmocka_unit_test(a_copy_is_as_private_as_its_file))
