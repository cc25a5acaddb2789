/* test_sql_uncomputed.c - values that ccsim does not compute, unnest() of written arrays, and the fields of JSON. */
#include "tests/support/harness.h"
#include "tests/support/played.h"

/* The cases begin in line 3. */
#define TABLES                                                                                \
    "CREATE TABLE t (id int PRIMARY KEY, n int, s text, doc json NOT NULL DEFAULT ('{}'));\n" \
    "INSERT INTO t (id, n, s) VALUES (1, 0, 'a'), (2, 0, 'b');\n"
#define CHECK_ALL(cases) played_check(TABLES, cases, sizeof(cases) / sizeof *(cases))

#define HIDDEN       "ascii('a')"
#define MAY_BE_NULL  "array_length('{}'::int[], 1)"
#define STORES       "A: UPDATE t SET n = " HIDDEN " WHERE id = 1;\n"
#define NEEDS_STORED " needs the result of ascii() in line 3, which ccsim does not compute"

static void a_refusal_names_the_clause_and_the_line_that_made_the_value(void **state) {
    (void)state;
    static const struct played_answer cases[] = {
        {"postgres", STORES "A: DELETE FROM t WHERE n = 97;", "4: WHERE" NEEDS_STORED},
        {"mysql", "A: INSERT INTO t (id, n) VALUES (3, " HIDDEN ");\nA: DELETE FROM t WHERE n = 97;",
         "4: WHERE" NEEDS_STORED},
        {"postgres", STORES "A: UPDATE t SET n = n + 1;\nA: DELETE FROM t WHERE n = 97;", "5: WHERE" NEEDS_STORED},
        {"postgres", STORES "A: SELECT 1 FROM t WHERE\n" HIDDEN " = 97;",
         "4: WHERE needs the result of ascii() in line 5"},
        {"postgres", STORES "A: SELECT 1 FROM t a JOIN t b ON a.n = b.n;", "4: the condition of a join" NEEDS_STORED},
        {"postgres", STORES "A: SELECT id FROM t ORDER BY n;", "4: ORDER BY" NEEDS_STORED},
        {"postgres", STORES "A: SELECT n FROM t GROUP BY n;", "4: GROUP BY" NEEDS_STORED},
        {"postgres", STORES "A: SELECT sum(n) FROM t HAVING sum(n) > 1;", "4: HAVING" NEEDS_STORED},
        {"postgres", STORES "A: SELECT DISTINCT n FROM t;", "4: DISTINCT or UNION" NEEDS_STORED},
        {"postgres", "A: SELECT id FROM t LIMIT " HIDDEN ";", "3: LIMIT" NEEDS_STORED},
        {"postgres", "A: SELECT id FROM t OFFSET " HIDDEN ";", "3: OFFSET" NEEDS_STORED},
        {"postgres", "A: SELECT n FROM t WHERE id = " HIDDEN ";", "3: the search of the index t_pkey" NEEDS_STORED},
        {"postgres", "A: INSERT INTO t (id) VALUES (" HIDDEN ");", "3: the key of the index t_pkey" NEEDS_STORED},
        {"postgres", "A: SELECT pg_advisory_lock(" HIDDEN ");", "3: the call of pg_advisory_lock()" NEEDS_STORED},
        {"postgres", "A: SELECT " HIDDEN " > 1 AS x \\gset\nA: \\if :x\nA: \\endif", "4: \\if" NEEDS_STORED},
        {"postgres", "A: SELECT " HIDDEN " AS x \\gset\nA: \\sleep :x ms", "4: \\sleep" NEEDS_STORED},
        {"postgres", STORES "-- invariant small: SELECT max(n) < 5 FROM t", "4: the invariant" NEEDS_STORED},
        {"postgres", "A: UPDATE t SET doc = doc #> '{a}';", "3: NOT NULL of t.doc needs the result of the operator #>"},
        {"postgres", "ALTER TABLE t ADD CONSTRAINT small CHECK (n < 5);\n" STORES, "4: the CHECK small needs"},
        {"mysql", STORES, "3: the test whether the statement changes a row or a key" NEEDS_STORED},
        {"mysql", "A: UPDATE t SET n = 1, s = reverse(s);", "3: InnoDB's test whether the row changes its size"},
    };
    CHECK_ALL(cases);
}

static void a_value_that_decides_nothing_is_accepted(void **state) {
    (void)state;
    static const struct played_answer cases[] = {
        {"postgres", STORES "A: SELECT n FROM t;", "<<ascii #"},
        {"postgres", STORES "A: SELECT count(*) FROM t;", "assumes that they do not fail"},
        {"postgres", STORES "A: SELECT id FROM t WHERE n IS NOT NULL ORDER BY id;", "rows: <1><2> "},
        {"postgres", "A: SELECT id FROM t WHERE id = 1 AND (id = 1 OR " HIDDEN " = 2);", "rows: <1> "},
        {"postgres", "A: SELECT array_agg(id ORDER BY id DESC) FROM t;", "rows: <<array_agg #"},
        {"postgres", "A: SELECT string_agg(s, ',') FROM t WHERE id = 9;", "rows: <NULL> "},
        {"postgres", "A: UPDATE t SET doc = doc || '{}' RETURNING doc;", "rows: <<|| #"},
        {"mysql", "A: UPDATE t SET doc = JSON_SET(doc, '$.a', 1), n = 1;\nA: SELECT n FROM t;", "rows: <1><1> "},
    };
    CHECK_ALL(cases);
}

static void a_value_knows_whether_it_may_be_null(void **state) {
    (void)state;
    static const struct played_answer cases[] = {
        {"postgres", "A: SELECT 1 WHERE " MAY_BE_NULL " IS NULL;", "WHERE needs"},
        {"postgres", "A: SELECT 1 WHERE coalesce(" MAY_BE_NULL ", 0) IS NOT NULL;", "rows: <1> "},
        {"postgres", "A: SELECT 1 WHERE coalesce(" MAY_BE_NULL ", NULL) IS NULL;", "WHERE needs"},
        {"postgres", "A: SELECT ('{}'::jsonb #- '{a}') IS NULL;", "rows: <0> "},
        {"postgres", "A: SELECT jsonb_set('{}', '{a}', NULL), array_append(NULL, 1) IS NULL;", "rows: <NULL><0> "},
        {"postgres", "A: SELECT 1 WHERE to_char(now(), 'YYYY') IS NOT NULL;", "rows: <1> "},
        {"postgres", "A: SELECT 1 WHERE to_char(now(), '') IS NOT NULL;", "WHERE needs"},
        {"mysql", "A: SELECT 1 FROM t WHERE date_format(s, '%Y') IS NOT NULL;", "WHERE needs"},
        {"sqlite", "A: SELECT 1 WHERE hex(NULL) IS NULL;", "WHERE needs"}, /* MySQL's rule does not hold here */
    };
    CHECK_ALL(cases);
}

#define FUNCTION(name, traits) "CREATE FUNCTION " name "(k int) " traits " LANGUAGE sql AS $$ SELECT k $$;\n"

static void only_a_known_pure_function_is_accepted(void **state) {
    (void)state;
    static const struct played_answer cases[] = {
        {"postgres", FUNCTION("f", "RETURNS int IMMUTABLE") "A: SELECT f(1);", "rows: <<f #"},
        {"postgres", FUNCTION("f", "RETURNS int STABLE") "A: SELECT f(1);", "uses the function f"},
        {"postgres", FUNCTION("f", "RETURNS SETOF int IMMUTABLE") "A: SELECT f(1);", "uses the function f"},
        {"postgres", FUNCTION("chr", "RETURNS int") "A: SELECT chr(1);", "uses the function chr"},
        {"postgres", FUNCTION("abs", "RETURNS int IMMUTABLE") "A: SELECT abs(1);", "uses the function abs"},
        {"postgres", "A: SELECT f(1);", "the function f with 1 argument is not modelled"},
        {"postgres", "A: SELECT age(now());", "the function age with 1 argument is not modelled"},
        {"postgres", "A: SELECT jsonb_set(doc, '{a}') FROM t;", "jsonb_set with 2 arguments is not modelled"},
        {"postgres", "A: SELECT n[2] FROM t;", "does not apply [i] to a number"},
    };
    CHECK_ALL(cases);
}

#define PARTIAL(condition) "CREATE UNIQUE INDEX one ON t (s) WHERE " condition ";\n"
#define NESTED                                                                         \
    "CREATE TABLE u (id int PRIMARY KEY, j json); CREATE INDEX by_a ON u ((j->>'a'));" \
    "INSERT INTO u VALUES (1, '{\"a\": [1]}');\n"

static void a_clause_with_such_a_value_is_skipped_unless_a_session_uses_it(void **state) {
    (void)state;
    static const struct played_answer cases[] = {
        {"postgres", PARTIAL("doc @> '{}'") "A: SELECT n FROM t WHERE id = 1;", "rows: <0> "},
        {"postgres", PARTIAL("doc @> '{}'") "A: UPDATE t SET n = 1 WHERE id = 1 RETURNING n;", "rows: <1> "},
        {"postgres", PARTIAL("doc @> '{}'") "A: DELETE FROM t;", "2: the condition of the index one needs"},
        {"postgres", PARTIAL("n > 0 AND doc @> '{}'") "A: DELETE FROM t WHERE id = 1 RETURNING id;", "rows: <1> "},
        {"postgres", NESTED "A: SELECT id FROM u;", "rows: <1> "},
        {"postgres",
         "CREATE UNIQUE INDEX one ON t ((doc->>'a'));\nA: UPDATE t SET doc = '{\"a\": 1}';\nA: SELECT doc->>'a' FROM t;",
         "rows: <NULL><NULL> "},
        {"postgres", "CREATE INDEX one ON t (reverse(s));\nA: SELECT id FROM t WHERE reverse(s) = 'a';",
         "uses the index one"},
        {"postgres", "ALTER TABLE t ADD CHECK (n > 0 OR " HIDDEN " > 0);\nA: UPDATE t SET n = 1 RETURNING n;",
         "rows: <1><1> "},
        {"postgres",
         "CREATE TABLE u (id int, a int[] DEFAULT ARRAY[1]);\nA: INSERT INTO u (id) VALUES (1) RETURNING a;",
         "rows: <<array #"},
    };
    CHECK_ALL(cases);
}

/* The rows are those of PostgreSQL 18. */
static void unnest_gives_a_row_for_each_position(void **state) {
    (void)state;
    static const struct played_answer cases[] = {
        {"postgres", "A: SELECT * FROM unnest(ARRAY[7, 8]) WITH ORDINALITY AS u (a, i);", "rows: <7><1><8><2> "},
        {"postgres", "A: SELECT unnest('{1,2}'::int[]), unnest('{\"a,b\"}'::text[]);", "rows: <1><'a,b'><2><NULL> "},
        {"postgres", "A: SELECT count(*) FROM unnest('{}'::int[]);", "rows: <0> "},
        {"postgres", "A: SELECT id FROM t WHERE s = ANY ('{\"b\", NULL}');", "rows: <2> "},
        {"postgres", "A: SELECT * FROM unnest('{{1},{2}}'::int[]);", "does not model this array"},
        {"postgres", "A: SELECT * FROM unnest(ARRAY[ARRAY[1], ARRAY[2]]);", "does not model this array"},
        {"postgres", "A: SELECT to_jsonb(item) FROM t item;", "does not model the whole row item"},
        {"postgres", "A: SELECT ids FROM t ids;", "no column has that name; did you mean id"},
        {"postgres", "A: SELECT position('a' IN 'ba');", "does not model the function position"},
        {"postgres", "A: SELECT unnest(ARRAY[1]) FROM t;", "does not model unnest among the items"},
    };
    CHECK_ALL(cases);
}

#define DOCUMENT "'{\"a\": {\"b\": [5, \"x\"]}, \"z\": null}'"

static void postgres_computes_the_fields_of_a_document(void **state) {
    (void)state;
    static const struct played_answer cases[] = {
        {"postgres", "A: SELECT " DOCUMENT "::jsonb -> 'a' -> 'b' ->> 1;", "rows: <'x'> "},
        {"postgres", "A: SELECT " DOCUMENT "::jsonb ->> 'a';", "rows: <'{\"b\": [5, \"x\"]}'> "},
        {"postgres", "A: SELECT " DOCUMENT "::jsonb ->> 'z', " DOCUMENT "::jsonb -> 'z';", "rows: <NULL><'null'> "},
        {"postgres", "A: SELECT " DOCUMENT "::jsonb ->> 'q', " DOCUMENT "::jsonb ->> 0;", "rows: <NULL><NULL> "},
        {"postgres", "A: SELECT '7'::jsonb ->> 0, '7'::jsonb ->> 1, '7'::json ->> 0;", "rows: <'7'><NULL><NULL> "},
        {"postgres", "A: SELECT " DOCUMENT "::json ->> 'a';", "does not model the spelling"},
        {"postgres", "A: SELECT '[1]'::jsonb ->> -1;", "a position from 0 on"},
        {"mysql", "A: SELECT id FROM t WHERE doc ->> '$.a' = 'x';", "the operator JSON ->> in line 3"},
        {"2pl", "A: SELECT id FROM t WHERE doc ->> '$.a' = 'x';", "a key of PostgreSQL or a path of MySQL"},
    };
    CHECK_ALL(cases);
}

TEST_GROUP(sql_uncomputed, cmocka_unit_test(a_refusal_names_the_clause_and_the_line_that_made_the_value),
           cmocka_unit_test(a_value_that_decides_nothing_is_accepted),
           cmocka_unit_test(a_value_knows_whether_it_may_be_null),
           cmocka_unit_test(only_a_known_pure_function_is_accepted),
           cmocka_unit_test(a_clause_with_such_a_value_is_skipped_unless_a_session_uses_it),
           cmocka_unit_test(unnest_gives_a_row_for_each_position),
           cmocka_unit_test(postgres_computes_the_fields_of_a_document))
