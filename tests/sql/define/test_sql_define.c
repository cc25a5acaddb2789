/* test_sql_define.c - the shape and the names of a schema in each dialect, and DDL that is hidden until it has run. */
#include "sim/sql/define/sql_define.h"

#include <string.h>

#include "sim/core/store/store.h"
#include "tests/support/harness.h"

struct fixture {
    struct sql_script script;
    struct sql_schema schema;
    struct sql_mistake mistake;
    struct text text;
};

static void open_file(struct fixture *f, enum sql_dialect dialect, const char *file) {
    *f = (struct fixture){0};
    sql_script_read(&f->script, file, strlen(file), dialect, &f->mistake);
    assert_string_equal(text_string(&f->mistake.message), "");
    sql_define(&f->schema, &f->script, &f->mistake);
}

static void close_file(struct fixture *f) {
    sql_define_free(&f->schema);
    sql_script_free(&f->script);
    text_free(&f->mistake.message);
    text_free(&f->text);
}

/* The visible columns, the indexes with their columns, the checks and the foreign keys of t. */
static const char *describe(struct fixture *f) {
    assert_string_equal(text_string(&f->mistake.message), "");
    const struct sql_relation *t = sql_relation_find(&f->schema, NULL, "t");
    text_clear(&f->text);
    for (size_t i = 0; i < t->shown.count; i++) {
        text_add(&f->text, "%s ", t->columns.items[t->shown.items[i]].name);
    }
    text_add(&f->text, "|");
    for (size_t i = 0; i < t->indexes.count; i++) {
        const struct sql_index *index = t->indexes.items[i];
        text_add(&f->text, " %s%s", index->is_pending ? "?" : "", index->name);
        for (size_t k = 0; k < index->columns.count; k++) {
            text_add(&f->text, "%c%d", k == 0 ? ':' : ',', index->columns.items[k]);
        }
    }
    for (size_t i = 0; i < t->checks.count; i++) {
        text_add(&f->text, " %s", t->checks.items[i].name);
    }
    for (size_t i = 0; i < t->parents.count; i++) {
        text_add(&f->text, " %s", t->parents.items[i]->name);
    }
    return text_string(&f->text);
}

static void each_product_orders_and_names_its_indexes(void **state) {
    (void)state;
    static const char common[] = "create table t (a int unique, b int not null unique, c int primary key check (c > 0),"
                                 " d int references t (c));";
    static const struct {
        enum sql_dialect dialect;
        const char *file, *expected;
    } examples[] = {
        {SQL_POSTGRES, common, "a b c d | t:4 t_pkey:2,5 t_a_key:0,5 t_b_key:1,5 t_c_check t_d_fkey"},
        {SQL_MYSQL, common, "a b c d | PRIMARY:2 b:1,2 a:0,2 t_chk_1"},
        {SQL_MARIADB, common, "a b c d | PRIMARY:2 b:1,2 a:0,2 d:3,2 t.c t_ibfk_1"},
        {SQL_SQLITE, common,
         "a b c d | t:4 t_pkey:2,4 sqlite_autoindex_t_2:1,4 sqlite_autoindex_t_1:0,4 t_c_check t_d_fkey"},
        {SQL_MYSQL, "create table t (a int, b int not null, key (a), key (a, b), unique (b));",
         "a b | b:1 a:0,1 a_2:0,1"},
        {SQL_MYSQL, "create table t (a int unique, b int);", "a b | GEN_CLUST_INDEX:2 a:0,2"},
        {SQL_MYSQL,
         "create table t (a int primary key, b int, constraint f foreign key (b) references t (a), key k (b, a));",
         "a b | PRIMARY:0 k:1,0 f"},
        {SQL_POSTGRES, "create table t (a text); create unique index on t (lower(a)); create index on t (lower(a));",
         "a | t:1 t_lower_idx:3,2 t_lower_idx1:4,2"},
        {SQL_STANDARD,
         "create table t (a int, b int unique); alter table t drop constraint t_b_key, add primary key (b), drop a;",
         "b | t_pkey:1"},
    };
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        struct fixture f;
        open_file(&f, examples[i].dialect, examples[i].file);
        assert_string_equal(describe(&f), examples[i].expected);
        close_file(&f);
    }
}

static void later_ddl_is_hidden_until_it_has_run(void **state) {
    (void)state;
    struct fixture f;
    open_file(&f, SQL_POSTGRES,
              "create table t (a serial primary key); insert into t values (7);\n"
              "alter table t add foreign key (a) references t; select setval('public.t_a_seq', 7);\n"
              "alter table t add b int; create index i on t (b); -- T1");
    const struct sql_sequence *sequence = sql_sequence_find(&f.schema, NULL, "t_a_seq");
    assert_string_equal(describe(&f), "a | t:2 t_pkey:0,3 ?i:1,3");
    assert_int_equal(sequence->next, 1);
    sql_define_reveal(&f.schema, f.script.setup.items[2], 0);
    sql_define_reveal(&f.schema, f.script.setup.items[3], 0);
    assert_int_equal(sequence->next, 8);
    for (int repeat = 0; repeat < 2; repeat++) {
        sql_define_reveal(&f.schema, f.script.steps.items[0], 5);
        sql_define_reveal(&f.schema, f.script.steps.items[1], 5);
    }
    assert_string_equal(describe(&f), "a b | t:2 t_pkey:0,3 i:1,3 t_a_fkey");
    sql_define_hide(&f.schema, f.script.steps.items[1]);
    sql_define_hide(&f.schema, f.script.steps.items[0]);
    assert_string_equal(describe(&f), "a | t:2 t_pkey:0,3 ?i:1,3 t_a_fkey");
    close_file(&f);
}

static void ddl_that_is_wrong_or_not_modelled_is_refused(void **state) {
    (void)state;
    static const char *const examples[][2] = {
        {"create table t (b int);", "exists already"},
        {"create index on t (z);", "has no column z"},
        {"create table u (a int references v);", "refers to the table v"},
        {"create table u (a int references t (a));", "no unique key that matches"},
        {"create table u (a int primary key, b text references u);", "u.b and u.a of the foreign key u_b_fkey"},
        {"insert into t values (1); drop table t;", "which has rows"},
        {"create unique index on t (a); -- T1", "adding a unique index is not modelled in a session"},
        {"alter table t alter a type text; -- T1", "changing the type"},
        {"alter table t add b int not null; -- T1", "without a DEFAULT"},
    };
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        struct text file = {0};
        text_add(&file, "create table t (a int);\n%s", examples[i][0]);
        struct fixture f;
        open_file(&f, SQL_POSTGRES, file.bytes);
        assert_contains(text_string(&f.mistake.message), examples[i][1]);
        assert_int_equal(f.mistake.place.line, 2);
        close_file(&f);
        text_free(&file);
    }
}

/* The number of the store's tables for a statement on a parent with 70 children, or -1 after a refusal. */
static int tables_for(const char *statement) {
    struct text file = {0};
    text_add(&file, "create table t (a int primary key, b int unique, c int);\n");
    for (int i = 0; i < 70; i++) {
        text_add(&file, "create table c%d (a int references t);\n", i);
    }
    text_add(&file, "%s; -- T1", statement);
    struct fixture f;
    open_file(&f, SQL_STANDARD, file.bytes);
    struct harness harness = {0};
    struct store store;
    store_init(&store, 0, &harness);
    int count = sql_define_tables(&f.schema, &f.script, &store, &f.mistake) ? store.table_count : -1;
    const struct sql_relation *t = sql_relation_find(&f.schema, NULL, "t");
    assert_ptr_equal(t->indexes.items[1]->table->owner, t->indexes.items[0]->table);
    store_free(&store);
    close_file(&f);
    text_free(&file);
    return count;
}

static void only_reachable_relations_get_tables(void **state) {
    (void)state;
    assert_int_equal(tables_for("update t set c = 1"), 2);
    assert_int_equal(tables_for("insert into c5 values (1)"), 3);
    assert_int_equal(tables_for("select (select 1 from c1), 2 from t where exists (select 1 from c2)"), 4);
    assert_int_equal(tables_for("delete from t"), 72);
}

static void like_copies_the_parts_that_the_product_copies(void **state) {
    (void)state;
#define SOURCE                                                                                        \
    "create table s (x int, a int unique, c int primary key, d int, constraint pos check (c > 0),"    \
    " foreign key (d) references s (c)); create unique index by_a on s (a, d); alter table s drop x;" \
    " alter table s rename column a to b;"
    static const struct {
        enum sql_dialect dialect;
        const char *file, *expected;
    } examples[] = {
        {SQL_POSTGRES, SOURCE "create table t (like s);", "b c d | t:3"},
        {SQL_POSTGRES, SOURCE "create table t (like s including all);",
         "b c d | t:3 t_pkey:1,4 t_a_key:0,4 t_a_d_idx:0,2,4 pos"},
        {SQL_POSTGRES, SOURCE "create table t (like s including all excluding indexes);", "b c d | t:3 pos"},
        {SQL_POSTGRES, SOURCE "create table t (y int, like s including indexes, z int unique);",
         "y b c d z | t:5 t_z_key:4,6 t_pkey:2,6 t_a_key:1,6 t_a_d_idx:1,3,6"},
        {SQL_POSTGRES, SOURCE "create table t (like s); alter table s add e int;", "b c d | t:3"},
        {SQL_POSTGRES,
         "create schema a; create schema b; create table a.s (x int); create table b.s (y int);"
         " set search_path = b; create table public.t (like s);",
         "y | t:1"},
        {SQL_MYSQL, SOURCE "create table t like s;", "b c d | PRIMARY:1 a:0,1 by_a:0,2,1 d:2,1 t_chk_1"},
        {SQL_MARIADB, SOURCE "create table t (like s);", "b c d | PRIMARY:1 a:0,1 by_a:0,2,1 d:2,1 pos"},
    };
    for (size_t i = 0; i < sizeof examples / sizeof *examples; i++) {
        struct fixture f;
        open_file(&f, examples[i].dialect, examples[i].file);
        assert_string_equal(describe(&f), examples[i].expected);
        close_file(&f);
    }
}

TEST_GROUP(sql_define, cmocka_unit_test(each_product_orders_and_names_its_indexes),
           cmocka_unit_test(later_ddl_is_hidden_until_it_has_run),
           cmocka_unit_test(ddl_that_is_wrong_or_not_modelled_is_refused),
           cmocka_unit_test(only_reachable_relations_get_tables),
           cmocka_unit_test(like_copies_the_parts_that_the_product_copies))
