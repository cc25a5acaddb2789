/* test_sql_parse.c - statements against their plain spellings, refusals, limits, and random and damaged input. */
#include "sim/sql/read/sql_parse.h"

#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/read/sql_tokens.h"
#include "tests/support/harness.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))

struct parsed {
    struct sql_arena arena;
    struct sql_values values;
    struct sql_names variables;
    struct sql_mistake mistake;
    struct sql_statement *statement;
};

static struct sql_statement *parse(struct parsed *p, enum sql_dialect dialect, const char *text) {
    *p = (struct parsed){0};
    sql_values_init(&p->values, dialect);
    /* The copy has no terminator, so a sanitizer sees any read behind the range. */
    size_t length = strlen(text);
    char *bytes = mem_new(1, length + (length == 0));
    for (size_t i = 0; i < length; i++) {
        bytes[i] = text[i];
    }
    struct sql_parse file = {
        .arena = &p->arena, .values = &p->values, .variables = &p->variables, .mistake = &p->mistake};
    p->statement = sql_parse_statement(
        &file, (struct sql_lexer){.at = bytes, .end = bytes + length, .place = {1, 1}, .dialect = dialect});
    mem_free(bytes);
    assert_true((p->statement == NULL) == p->mistake.found);
    return p->statement;
}

static void parsed_free(struct parsed *p) {
    text_free(&p->mistake.message);
    sql_values_free(&p->values);
    sql_arena_free(&p->arena);
}

/* ---- Printing: expressions as SQL with all brackets, and queries with each member that is set ---- */

static const char *const symbols[SQL_OPERATORS] = {
    [SQL_AND] = " AND ",    [SQL_OR] = " OR ",      [SQL_EQ] = " = ",        [SQL_NE] = " <> ",
    [SQL_LT] = " < ",       [SQL_LE] = " <= ",      [SQL_GT] = " > ",        [SQL_GE] = " >= ",
    [SQL_SAME] = " <=> ",   [SQL_LIKE] = " LIKE ",  [SQL_ILIKE] = " ILIKE ", [SQL_ADD] = " + ",
    [SQL_SUBTRACT] = " - ", [SQL_MULTIPLY] = " * ", [SQL_DIVIDE] = " / ",    [SQL_REMAINDER] = " % ",
    [SQL_CONCAT] = " || "};

static const char *or_empty(const char *text) { return text == NULL ? "" : text; }
static void print_query(const struct parsed *p, const struct sql_query *query, struct text *out);

static void print(const struct parsed *p, const struct sql_expr *expr, struct text *out) {
    if (expr == NULL) {
        text_add(out, "-");
    } else if (expr->op == SQL_VALUE) {
        sql_literal_add(&p->values, expr->value, expr->type.kind, out);
    } else if (expr->op == SQL_COLUMN) {
        text_add(out, "%s%s%s", or_empty(expr->table), expr->table != NULL ? "." : "", expr->name);
    } else {
        if (symbols[expr->op] == NULL) {
            text_add(out, "%s_%d_%d_%d", or_empty(expr->name), expr->op, expr->type.kind, (int)expr->value);
        }
        text_add(out, "(");
        for (size_t i = 0; i < expr->args.count; i++) {
            text_add(out, "%s", i == 0 ? "" : symbols[expr->op] != NULL ? symbols[expr->op] : ", ");
            print(p, expr->args.items[i], out);
        }
        print_query(p, expr->query, out);
        text_add(out, ")");
    }
}

static void print_query(const struct parsed *p, const struct sql_query *query, struct text *out) {
    if (query == NULL) {
        return;
    }
    text_add(out, "[%d %d %d %d %d", query->verb, query->distinct, query->conflict, query->locking.strength,
             query->locking.patience);
    for (size_t i = 0; i < query->sources.count; i++) {
        const struct sql_source *source = query->sources.items[i];
        text_add(out, " from %s %s %d %d %s ", or_empty(source->name), source->alias, source == query->target,
                 source->left, source->index_hint != NULL ? source->index_hint : "-");
        print_query(p, source->query, out);
        print(p, source->on, out);
    }
    for (size_t i = 0; i < query->items.count; i++) {
        text_add(out, " item %s ", or_empty(query->items.items[i].name));
        print(p, query->items.items[i].expr, out);
    }
    for (size_t i = 0; i < query->assignments.count; i++) {
        text_add(out, " set %s ", query->assignments.items[i].name);
        print(p, query->assignments.items[i].expr, out);
    }
    for (size_t i = 0; i < query->rows.count; i++) {
        print(p, &(struct sql_expr){.op = SQL_FUNCTION, .args = query->rows.items[i]}, out);
    }
    for (size_t i = 0; i < query->arms.count; i++) {
        print_query(p, query->arms.items[i], out);
    }
    print_query(p, query->input, out);
    print(p, query->where, out);
    print(p, query->limit, out);
    print(p, query->offset, out);
    text_add(out, "]");
}

static void assert_same_tree(enum sql_dialect dialect, const char *a, const char *b) {
    struct text printed[2] = {{0}};
    for (size_t i = 0; i < 2; i++) {
        struct parsed p;
        parse(&p, dialect, i == 0 ? a : b);
        assert_string_equal(text_string(&p.mistake.message), "");
        const struct sql_traits *traits = &p.statement->traits;
        text_add(&printed[i], "%d %d %d ", p.statement->command, traits->level, traits->read_only);
        print_query(&p, p.statement->query, &printed[i]);
        parsed_free(&p);
    }
    assert_string_equal(printed[0].bytes, printed[1].bytes);
    text_free(&printed[0]);
    text_free(&printed[1]);
}

/* ---- Examples ---- */

struct example {
    enum sql_dialect dialect;
    const char *text, *other;
};

static const struct example spellings[] = {
    {SQL_POSTGRES, "SELECT (1) AS \"a\" FROM \"t\" WHERE \"t\".\"key\" = 1 FETCH FIRST 1 ROWS ONLY",
     "select 1 a from T where t.key = 1 limit 1"},
    {SQL_POSTGRES, "SELECT a BETWEEN 1 AND 2 AND NOT b = -c", "SELECT a >= 1 AND a <= 2 AND (NOT (b = (0 - c)))"},
    {SQL_POSTGRES, "SELECT a = 1 OR a = 2 OR a IN (3), a = ANY (ARRAY[1, 2]), a <> ALL ('{x}')",
     "SELECT a IN (1, 2, 3), a IN (1, 2), NOT a IN ('x')"},
    {SQL_POSTGRES, "SELECT (a, b) >= (1, 2), (a, b) IN ((1, 2), (3, 4))",
     "SELECT a >= 1 AND (a > 1 OR b >= 2), a = 1 AND b = 2 OR a = 3 AND b = 4"},
    {SQL_POSTGRES, "SELECT CASE a WHEN 1 THEN 2 END, DATE '2020-01-01', current_timestamp",
     "SELECT CASE WHEN a = 1 THEN 2 ELSE NULL END, '2020-01-01'::date, now()"},
    {SQL_POSTGRES,
     "SELECT\xc2\xa0\xe2\x80\x98"
     "a\xe2\x80\x99, E'it\\'s', $x$\\$x$ /* a /* b */ c */",
     "SELECT 'a', 'it''s', '\\'"},
    {SQL_POSTGRES, "/*+ IndexScan(t i) SeqScan(u) */ SELECT * FROM t, u",
     "SELECT * FROM t INDEXED BY i, u NOT INDEXED"},
    {SQL_POSTGRES, "SELECT generate_series(1, 3)", "SELECT generate_series.generate_series FROM generate_series(1, 3)"},
    {SQL_POSTGRES, "SELECT 1 UNION SELECT 2 LIMIT 1", "SELECT DISTINCT * FROM (SELECT 1 UNION ALL SELECT 2) LIMIT 1"},
    {SQL_POSTGRES, "UPDATE t SET (value, year) = (1, 2)", "UPDATE t SET value = 1, year = 2"},
    {SQL_MYSQL, "SELECT \"a\\\"\" || `b`, ifnull(a, 1) FROM t LIMIT 2, 3 LOCK IN SHARE MODE # c",
     "SELECT 'a\"' OR b, coalesce(a, 1) FROM t LIMIT 3 OFFSET 2 FOR SHARE"},
    {SQL_MYSQL, "SELECT d + INTERVAL n SECOND, a DIV 2 FROM DUAL",
     "SELECT d + n * CAST('1 second' AS interval), div(a, 2)"},
    {SQL_MYSQL, "INSERT t SET a = 1 AS new ON DUPLICATE KEY UPDATE a = new.a + (VALUES(a))",
     "INSERT INTO t (a) VALUES (1) ON CONFLICT DO UPDATE SET a = excluded.a + excluded.a"},
    {SQL_MYSQL, "DELETE b.* FROM t a LEFT JOIN u b ON a.x = b.x",
     "DELETE FROM b USING t AS a LEFT OUTER JOIN u AS b ON a.x = b.x"},
    {SQL_MYSQL, "SET SESSION tx_isolation = 'READ-COMMITTED'",
     "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED"},
    {SQL_MYSQL, "/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE */", "GRANT ALL ON t TO u"},
    {SQL_POSTGRES, "SELECT pg_catalog.set_config('search_path', '', false)", "ALTER TABLE public.t OWNER TO u"},
    {SQL_SQLSERVER, "SELECT TOP 1 [a] FROM [dbo].[t] WITH (INDEX(i)) WHERE b = N'x'",
     "SELECT a FROM t FORCE INDEX (i) WHERE b = 'x' LIMIT 1"},
    {SQL_MYSQL, "SELECT a--1 --b", "SELECT a - (-1)"},
    {SQL_SQLITE, "INSERT OR REPLACE INTO t VALUES (1)", "REPLACE t VALUE (1)"}};

static const struct example refusals[] = {
    {SQL_POSTGRES, "SELEC 1", "1:1: expected a statement, but found 'SELEC'; did you mean SELECT?"},
    {SQL_POSTGRES, "Alice: SELEC 1", "1:8: expected a statement, but found 'SELEC'; did you mean SELECT?"},
    {SQL_POSTGRES, "INSER INTO t SELECT 1", "did you mean INSERT?"},
    {SQL_MYSQL, "User Load (0.4ms)  SELECT 1", "1:1: expected a statement, but found 'User'; name a session"},
    {SQL_POSTGRES, "(0.001) SELECT 1", "1:1: expected a statement, but found '('; name a session"},
    {SQL_POSTGRES, "2024-05-01 12:00:00.123 UTC LOG:  statement: BEGIN", "keep only the SQL"},
    {SQL_POSTGRES, "T2 BEGIN", "write a colon after it: `T2: BEGIN`"},
    {SQL_MYSQL, "Bob SET autocommit = 0", "write a colon after it: `Bob: SET`"},
    {SQL_MYSQL, "*** 1. row ***\nTable: a\nCreate Table: CREATE TABLE a (b int)", "keep only the SQL"},
    {SQL_MYSQL, "SHOW CREATE TABLE a", "keep only the CREATE TABLE"},
    {SQL_POSTGRES, "CREATE TABLE t (a mood)", "the type mood; write a common type"},
    {SQL_POSTGRES, "CREATE DOMAIN d AS int", "domains; remove this one"},
    {SQL_POSTGRES, "SELECT a FORM t", "1:10: unexpected 'FORM'; did you mean FROM?"},
    {SQL_POSTGRES, "SELECT '\xc3\xa9' FROM t\n WHER a = 1", "2:2: unexpected 'WHER'; did you mean WHERE?"},
    {SQL_POSTGRES, "SELECT '\xc3\xa9', $1", "1:13: $1 is a placeholder; write the value"},
    {SQL_POSTGRES, "UPDATE t SET a = %s", "placeholder"},
    {SQL_POSTGRES, "UPDATE t SET a = 1\nCOMMIT", "2:1: a semicolon is missing"},
    {SQL_POSTGRES, "SELECT 'a", "1:8: this quote is never closed"},
    {SQL_POSTGRES, "CREATE TABLE t (a integr)", "did you mean integer?"},
    {SQL_POSTGRES, "CREATE OR REPLACE FUNCTION f() RETURNS trigger AS $$ $$", "functions"},
    {SQL_MYSQL, "/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`b`*/ /*!50003 TRIGGER x */", "triggers"},
    {SQL_MYSQL, "CREATE TABLE t (a int) /*!50100 PARTITION BY HASH (a) */", "partitions"},
    {SQL_MYSQL, "CREATE TABLE t (a int) ENGINE=MyISAM", "MyISAM"},
    {SQL_POSTGRES, "CREATE TABLE t (a int) INHERITS (u)", "inheritance"},
    {SQL_POSTGRES, "CREATE TABLE t (a int UNIQUE DEFERRABLE)", "deferrable unique"},
    {SQL_POSTGRES, "ALTER TABLE t ADD EXCLUDE USING gist (a WITH &&)", "exclusion constraints"},
    {SQL_POSTGRES, "CREATE MATERIALIZED VIEW v AS SELECT 1", "views"},
    {SQL_POSTGRES, "DO $$ BEGIN END $$", "DO blocks"},
    {SQL_MYSQL, "SET foreign_key_checks = 0, autocommit = 0", "several settings"},
    {SQL_POSTGRES, "MERGE INTO t", "MERGE"},
    {SQL_POSTGRES, "SELECT rank() OVER ()", "window functions"},
    {SQL_POSTGRES, "WITH RECURSIVE a AS (SELECT 1 UNION SELECT 2) SELECT 1", "RECURSIVE"},
    {SQL_POSTGRES, "SELECT 1 FROM a RIGHT JOIN b ON true", "RIGHT JOIN"},
    {SQL_POSTGRES, "SELECT 1 FROM a, LATERAL (SELECT 1) b", "LATERAL"},
    {SQL_POSTGRES, "/*+ SeqScan(u) */ SELECT 1 FROM t", "no such table"},
    {SQL_POSTGRES, "SELECT (1, 2)", "rows"}};

static void spellings_give_the_same_tree(void **state) {
    (void)state;
    for (size_t i = 0; i < COUNT(spellings); i++) {
        assert_same_tree(spellings[i].dialect, spellings[i].text, spellings[i].other);
    }
}

static void assert_refused(enum sql_dialect dialect, const char *text, const char *part) {
    struct parsed p;
    struct text message = {0};
    parse(&p, dialect, text);
    text_add(&message, "%u:%u: %s", p.mistake.place.line, p.mistake.place.column, text_string(&p.mistake.message));
    assert_contains(message.bytes, part);
    text_free(&message);
    parsed_free(&p);
}

static void refusals_name_their_cause(void **state) {
    (void)state;
    for (size_t i = 0; i < COUNT(refusals); i++) {
        assert_refused(refusals[i].dialect, refusals[i].text, refusals[i].other);
    }
}

static const char dumped_table[] =
    "CREATE TABLE `t` (`id` bigint unsigned NOT NULL AUTO_INCREMENT, key varchar(9) DEFAULT 'a' NOT NULL UNIQUE, "
    "`n` decimal(10,2), PRIMARY KEY (`id`), KEY `p` (`key`(3), n DESC) USING BTREE, FULLTEXT KEY f (`key`), "
    "CONSTRAINT `c` FOREIGN KEY (`n`) REFERENCES `u` (`m`) ON DELETE CASCADE) AUTO_INCREMENT=7 COLLATE=utf8mb4_bin";

static void a_table_is_a_list_of_alterations(void **state) {
    (void)state;
    struct parsed p;
    assert_non_null(parse(&p, SQL_MYSQL, dumped_table));
    assert_int_equal(p.statement->definition->alterations.count, 8);
    const struct sql_alteration *a = p.statement->definition->alterations.items;
    assert_true(a[0].column.is_serial && a[0].column.type.is_unsigned && a[0].column.type.bits == 64);
    assert_true(a[1].column.not_null && a[1].column.type.keeps_case && a[1].column.type.length == 9);
    assert_true(a[2].constraint.kind == SQL_UNIQUE_KEY && a[2].constraint.is_inline);
    assert_true(a[3].column.type.scale == 2 && !a[3].column.not_null);
    assert_int_equal(a[4].constraint.kind, SQL_PRIMARY_KEY);
    assert_string_equal(a[5].constraint.keys.items[0]->name, "left");
    assert_true(a[6].constraint.on_delete == SQL_CASCADE && a[6].constraint.on_update == SQL_NO_ACTION);
    assert_true(a[7].kind == SQL_SET_COUNTER && a[7].column.start == 7);
    parsed_free(&p);
}

static void nesting_is_limited(void **state) {
    (void)state;
    static const struct {
        const char *before, *after, *part;
        int count;
    } shapes[] = {{"(", ")", "nested too deeply", 20000},        {"NOT ", "", "nested too deeply", 20000},
                  {"", " + 1", "nested too deeply", 20000},      {"", "::int", "nested too deeply", 20000},
                  {"(SELECT ", ")", "nested too deeply", 20000}, {"* FROM (SELECT ", ") a", "nested too deeply", 20000},
                  {"(", " BETWEEN 1 AND 2)", "too large", 60},   {"", " AND a", "0:0: ", 20000}};
    static const char *const clauses[][2] = {{"SELECT DISTINCT ON (a", ") a FROM t"},
                                             {"INSERT INTO t VALUES (1) ON CONFLICT (a) WHERE a", " > 0 DO NOTHING"}};
    for (size_t i = 0; i < COUNT(clauses); i++) {
        struct text text = {0};
        for (int j = 0; j <= 20000; j++) {
            text_add(&text, "%s", j == 0 ? clauses[i][0] : j < 20000 ? " + 1" : clauses[i][1]);
        }
        assert_refused(SQL_POSTGRES, text.bytes, "nested too deeply");
        text_free(&text);
    }
    for (size_t i = 0; i < COUNT(shapes); i++) {
        struct text text = {0};
        text_add(&text, "SELECT ");
        for (int j = -shapes[i].count; j <= shapes[i].count; j++) {
            text_add(&text, "%s", j < 0 ? shapes[i].before : j == 0 ? "a" : shapes[i].after);
        }
        assert_refused(SQL_POSTGRES, text.bytes, shapes[i].part);
        text_free(&text);
    }
}

/* ---- Random input ---- */

static size_t draw(uint64_t *seed, size_t count) {
    *seed = *seed * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (size_t)(*seed >> 33) % count;
}

/* Writes one random tree twice: with only the brackets that precedence needs, and as `print` does. */
static void random_tree(uint64_t *seed, int depth, int least, struct text *bare, struct text *full) {
    static const char *const leaves[] = {"a", "t.key", "value", "-3", "1.50", "'it''s'", "NULL"};
    static const struct {
        enum sql_operator op;
        int precedence;
    } operators[] = {{SQL_LT, 1},       {SQL_NE, 1},       {SQL_LIKE, 2},   {SQL_CONCAT, 3},   {SQL_ADD, 4},
                     {SQL_SUBTRACT, 4}, {SQL_MULTIPLY, 5}, {SQL_DIVIDE, 5}, {SQL_REMAINDER, 5}};
    if (depth == 0 || draw(seed, 5) == 0) {
        const char *leaf = leaves[draw(seed, COUNT(leaves))];
        text_add(bare, "%s", leaf);
        text_add(full, "%s", leaf);
        return;
    }
    size_t chosen = draw(seed, COUNT(operators));
    int precedence = operators[chosen].precedence;
    text_add(bare, "%s", precedence < least ? "(" : "");
    text_add(full, "(");
    random_tree(seed, depth - 1, precedence + (precedence <= 2), bare, full); /* comparisons form no chains */
    text_add(bare, "%s", symbols[operators[chosen].op]);
    text_add(full, "%s", symbols[operators[chosen].op]);
    random_tree(seed, depth - 1, precedence + 1, bare, full);
    text_add(bare, "%s", precedence < least ? ")" : "");
    text_add(full, ")");
}

static void printed_trees_parse_back(void **state) {
    (void)state;
    for (uint64_t i = 0; i < 500; i++) {
        uint64_t seed = i;
        struct text texts[2] = {{0}};
        text_add(&texts[0], "SELECT ");
        text_add(&texts[1], "SELECT ");
        random_tree(&seed, 5, 0, &texts[0], &texts[1]);
        for (size_t j = 0; j < 2; j++) {
            struct parsed p;
            struct text printed = {0};
            assert_non_null(parse(&p, SQL_POSTGRES, texts[j].bytes));
            text_add(&printed, "SELECT ");
            print(&p, p.statement->query->items.items[0].expr, &printed);
            assert_string_equal(printed.bytes, texts[1].bytes);
            text_free(&printed);
            parsed_free(&p);
        }
        text_free(&texts[0]);
        text_free(&texts[1]);
    }
}

static const char *random_example(uint64_t *seed) {
    size_t i = draw(seed, COUNT(spellings) + COUNT(refusals) + 4);
    if (i < COUNT(spellings)) {
        return spellings[i].text;
    }
    return i - COUNT(spellings) < COUNT(refusals) ? refusals[i - COUNT(spellings)].text : dumped_table;
}

static void damaged_statements_are_read_or_refused(void **state) {
    (void)state;
    for (uint64_t i = 0; i < 20000; i++) {
        uint64_t seed = i;
        struct text text = {0};
        const char *head = random_example(&seed), *tail = random_example(&seed);
        text_add(&text, "%.*s%s", (int)draw(&seed, strlen(head)) + 1, head, tail + draw(&seed, strlen(tail) + 1));
        if (draw(&seed, 2) == 0) {
            size_t at = draw(&seed, text.length);
            text.bytes[at] = (char)(draw(&seed, 255) + 1);
        }
        struct parsed p;
        if (parse(&p, (enum sql_dialect)draw(&seed, SQL_DIALECTS), text.bytes) == NULL) {
            assert_in_range(p.mistake.place.line, 1, text.length + 1);
            assert_in_range(p.mistake.place.column, 1, text.length + 1);
        }
        parsed_free(&p);
        text_free(&text);
    }
}

/* A routine's body has the place of its call, which may lie in the middle of a line. */
static void the_lexer_reads_nothing_before_its_text(void **state) {
    (void)state;
    const char *bytes = "a.5";
    struct sql_arena arena = {0};
    struct sql_tokens tokens = sql_tokens_read(&arena, bytes + 1, (struct sql_place){1, 9}, SQL_POSTGRES);
    assert_int_equal(tokens.items[0].kind, SQL_TOKEN_NUMBER);

    tokens = sql_tokens_read(&arena, bytes, (struct sql_place){0}, SQL_POSTGRES);
    assert_int_equal(tokens.items[1].kind, SQL_TOKEN_SYMBOL);
    sql_arena_free(&arena);
}

TEST_GROUP(sql_parse, cmocka_unit_test(the_lexer_reads_nothing_before_its_text),
           cmocka_unit_test(spellings_give_the_same_tree), cmocka_unit_test(refusals_name_their_cause),
           cmocka_unit_test(a_table_is_a_list_of_alterations), cmocka_unit_test(nesting_is_limited),
           cmocka_unit_test(printed_trees_parse_back), cmocka_unit_test(damaged_statements_are_read_or_refused))
