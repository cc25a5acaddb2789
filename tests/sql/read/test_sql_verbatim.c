/* test_sql_verbatim.c - how a file is split for a real server, and where its variables are found. */
#include <string.h>

#include "sim/sql/read/sql_script.h"
#include "tests/support/harness.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))

struct example {
    enum sql_dialect dialect;
    const char *file, *expected;
};

/* SESSION[TEXT]<DATA>, with each variable in braces behind the letter of its form. */
static void add_statements(const struct sql_script *script, const struct sql_statements *list, struct text *out) {
    for (size_t i = 0; i < list->count; i++) {
        const struct sql_statement *statement = list->items[i];
        size_t done = 0;
        text_add(out, "%s[", statement->session < 0 ? "" : script->sessions.items[statement->session].name);
        for (size_t k = 0; k < statement->splices.count; k++) {
            const struct sql_splice *splice = &statement->splices.items[k];
            text_add(out, "%.*s{%c %s}", (int)(splice->at - done), statement->text + done, "vtusec"[splice->form],
                     script->variables.items[splice->variable]);
            done = splice->at + splice->length;
        }
        text_add(out, "%s]", statement->text + done);
        if (statement->setting != NULL) {
            text_add(out, "<%s>", statement->setting);
        }
    }
}

static bool has_line(const struct sql_pgbench *pgbench, uint32_t line) {
    (void)pgbench, (void)line;
    return false;
}

static bool defines(const struct sql_pgbench *pgbench, const char *name) {
    (void)pgbench;
    return strcmp(name, "scale") == 0;
}

static void describe(const char *file, enum sql_dialect dialect, struct text *out) {
    const struct sql_pgbench pgbench = {.has_line = has_line, .defines = defines};
    struct sql_script script;
    struct sql_mistake mistake = {0};
    text_clear(out);
    if (sql_script_read_verbatim(&script, file, strlen(file), dialect, &pgbench, &mistake)) {
        sql_script_divide_variables(&script, &mistake);
    }
    if (mistake.found) {
        text_add(out, "%u:%u: %s", mistake.place.line, mistake.place.column, text_string(&mistake.message));
    } else {
        add_statements(&script, &script.setup, out);
        add_statements(&script, &script.steps, out);
    }
    text_free(&mistake.message);
    sql_script_free(&script);
}

/* Each file must also give the same when Windows has saved it. */
static void try_all(const struct example *examples, size_t count) {
    struct text got = {0}, saved = {0};
    for (size_t i = 0; i < count; i++) {
        describe(examples[i].file, examples[i].dialect, &got);
        assert_string_equal(text_string(&got), examples[i].expected);
        text_clear(&saved);
        text_add(&saved, "\xef\xbb\xbf");
        for (const char *at = examples[i].file; *at != '\0'; at++) {
            text_add(&saved, "%s%c", *at == '\n' ? "\r" : "", *at);
        }
        describe(text_string(&saved), examples[i].dialect, &got);
        assert_string_equal(text_string(&got), examples[i].expected);
    }
    text_free(&got);
    text_free(&saved);
}

static void a_body_keeps_its_semicolons_and_hides_its_marks(void **state) {
    (void)state;
    static const struct {
        enum sql_dialect dialect;
        const char *statement;
    } examples[] = {
        {SQL_POSTGRES,
         "create function f(int) returns int as $f$ begin\n-- T2\nreturn $1; $$;$$ end $f$ language plpgsql"},
        {SQL_POSTGRES,
         "create function f() returns int begin atomic\n-- T2\nselect case when a then 1 end; select 2; end"},
        {SQL_POSTGRES, "create procedure p() begin atomic end"},
        {SQL_POSTGRES, "create trigger g after update of begin on t execute function f()"},
        {SQL_POSTGRES, "create rule r as on insert to t do also (insert into a values (1); delete from b)"},
        {SQL_POSTGRES, "select a # b, j #> '{a}', j #>> '{a}', j #- '{a}', j ? 'a', j @> k, f(a => 1, b := 2)::int"},
        {SQL_POSTGRES, "select array [a, ']'], a[1:n], 'a\\', e'\\';', '“;” \xc2\xa0' /* /* ; */ “a” */ from t"},
        {SQL_POSTGRES, "/*+ Leading(a b) */ select 1"},
        {SQL_POSTGRES, "copy t from '/tmp/t.csv'"},
        {SQL_SQLITE, "create trigger g after update of begin on t begin\nupdate t set begin = 1, e = new.end; -- T2\n"
                     "select case when 1 then raise(abort, 'a;') end; end"},
        {SQL_MYSQL, "create procedure p() begin declare exit handler for sqlexception begin end;\nT2: loop\n"
                    "if a then leave T2; end if; case a when 1 then do 1; end case; end loop T2;\n"
                    "repeat do 1; until a end repeat; b: begin do 1; end b; end"},
        {SQL_MYSQL, "select 'a\\';', \"b\\\";\" # ;\nfrom t"},
        {SQL_MYSQL, "/*!50003 set a = '\xc2\xa0', b = '*/' */"},
        {SQL_MARIADB, "/*M!100100 set a = 1 */"},
        {SQL_MARIADB, "begin not atomic select 1; begin select 2; end; end"},
    };
    struct text file = {0}, expected = {0};
    for (size_t i = 0; i < COUNT(examples); i++) {
        text_clear(&file);
        text_clear(&expected);
        text_add(&file, "%s;\nselect 9; -- T1\n", examples[i].statement);
        text_add(&expected, "[%s]T1[select 9]", examples[i].statement);
        try_all(&(struct example){examples[i].dialect, file.bytes, expected.bytes}, 1);
    }
    text_free(&file);
    text_free(&expected);
}

static void the_lines_of_dumps_are_read(void **state) {
    (void)state;
    static const struct example examples[] = {
        {SQL_MYSQL,
         "DELIMITER $$\ncreate procedure p() if a then\n-- T1\nselect '$$'; end if$$\n$$\ndelimiter ;\ndo 1;do 2",
         "[create procedure p() if a then\n-- T1\nselect '$$'; end if][do 1][do 2]"},
        {SQL_MARIADB,
         "/*M!999999\\- enable the sandbox mode */\n-- a\nDELIMITER ;;\n/*!50003 CREATE*/ /*!50003 TRIGGER g "
         "BEGIN /* a */ do 1; END */;;\nDELIMITER //\ndo 2 // -- T1",
         "[/*!50003 CREATE*/ /*!50003 TRIGGER g BEGIN /* a */ do 1; END */]T1[do 2]"},
        {SQL_POSTGRES,
         "\\restrict a1\nCOPY t (a) FROM stdin;\nit's\t-- T1\n\\.5\n\\.\nCOPY u FROM stdin;\n\\.\n\\unrestrict a1\n",
         "[COPY t (a) FROM stdin]<it's\t-- T1\n\\.5\n>[COPY u FROM stdin]<>"},
        {SQL_POSTGRES, "copy t from STDIN with (format csv);\n“a”,\xc2\xa0\n\\.",
         "[copy t from STDIN with (format csv)]<“a”,\xc2\xa0\n>"},
    };
    try_all(examples, COUNT(examples));
}

static void variables_are_found_where_pgbench_finds_them(void **state) {
    (void)state;
    static const struct example examples[] = {
        {SQL_POSTGRES, "select :a, :'a', b::a, ':scale' /* :a */, @a",
         "[select {v a}, {t a}, b::a, ':scale' /* :a */, @a]"},
        {SQL_POSTGRES,
         "-- transaction t\nselect 'k:scale:b::scale', e':scale\\:scale', $$:scale$$, a[1:scale] from t:scale",
         "t[select 'k{s scale}:b::scale', e'{e scale}\\:scale', $${c scale}$$, a[1:scale] from t{c scale}]"},
        {SQL_POSTGRES, "-- transaction t\nselect ':id' \\gset\nselect ':id', '10:30'",
         "t[select ':id']t[select '{s id}', '10:30']"},
        {SQL_MYSQL, "set @a = @b, @c = 1; select @a, @@b, u@b, @d := 1 into @e, @f; do @c + @d + @f",
         "[set @a = {u b}, @c = 1][select @a, @@b, u@b, @d := 1 into @e, @f][do @c + @d + @f]"},
    };
    try_all(examples, COUNT(examples));
}

static void what_cannot_be_sent_is_refused_with_its_place(void **state) {
    (void)state;
    static const struct example examples[] = {
        {SQL_POSTGRES, "select 1;\nselect $a$ b;", "2:8: this quote is never closed"},
        {SQL_SQLITE, "select 1;\ncreate trigger g after insert on t begin select 1;",
         "2:1: a BEGIN in this statement has no END"},
        {SQL_POSTGRES, "copy t from stdin;\n1\n", "1:1: the data of COPY must end with a line that holds only \\."},
        {SQL_POSTGRES, "copy t to stdout;", "1:1: COPY is supported only in the set-up, as COPY .. FROM stdin"},
        {SQL_POSTGRES, "T1: copy t from stdin;\n\\.",
         "1:5: COPY is supported only in the set-up, as COPY .. FROM stdin"},
        {SQL_POSTGRES, "\\set a (select 1)", "1:1: only the server can compute this value. Use SELECT and \\gset"},
        {SQL_MYSQL, "\\set a 1 + LAST_INSERT_ID()",
         "1:1: only the server can compute this value. Use SELECT and \\gset"},
        {SQL_MYSQL, "DELIMITER\n", "1:1: DELIMITER needs a word without quotes, as in DELIMITER //"},
        {SQL_MYSQL, "/*!80000 do 1 */; -- T1", "1:1: in a session, write this statement without the comment around it"},
        {SQL_MYSQL, "-- session a\nset @x = 1;\n\\if @x\n\\endif",
         "3:1: SQL assigns @x on the server, so the client cannot use it. Use \\set or \\gset with another name"},
    };
    try_all(examples, COUNT(examples));
}

static void both_readers_give_the_same_steps(void **state) {
    (void)state;
    static const char file[] = "-- T1, which begins\nselect 0;\nbegin; set transaction read only -- T1\n"
                               "-- T2\nstart transaction;\n# a remark\nsavepoint a; rollback work to a;\n"
                               "select 1 as a # T2\n\\gset\nT1=# select 1\nT1-# , 2;\n 1 | 2\nT1=# end;\nCOMMIT\n"
                               "T2: abort; /* a */ commit; rollback\n";
    struct sql_script parsed, verbatim;
    struct sql_mistake mistake = {0};
    assert_true(sql_script_read(&parsed, file, strlen(file), SQL_POSTGRES, &mistake));
    assert_true(sql_script_read_verbatim(&verbatim, file, strlen(file), SQL_POSTGRES, NULL, &mistake));
    assert_int_equal(parsed.steps.count, 12);
    assert_int_equal(verbatim.steps.count, parsed.steps.count);
    for (size_t i = 0; i < parsed.steps.count; i++) {
        const struct sql_statement *model = parsed.steps.items[i], *sent = verbatim.steps.items[i];
        bool is_other = model->command == SQL_QUERY || model->command == SQL_SAVEPOINT;
        assert_string_equal(sent->text, model->text);
        assert_int_equal(sent->session, model->session);
        assert_int_equal(sent->command, is_other ? SQL_NOTHING : model->command);
    }
    sql_script_free(&parsed);
    sql_script_free(&verbatim);
}

TEST_GROUP(sql_verbatim, cmocka_unit_test(a_body_keeps_its_semicolons_and_hides_its_marks),
           cmocka_unit_test(the_lines_of_dumps_are_read),
           cmocka_unit_test(variables_are_found_where_pgbench_finds_them),
           cmocka_unit_test(what_cannot_be_sent_is_refused_with_its_place),
           cmocka_unit_test(both_readers_give_the_same_steps))
