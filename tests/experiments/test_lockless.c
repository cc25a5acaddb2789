/* test_lockless.c - which transaction types must have run before a limit on deadlocks is met. */
#include "sim/experiments/analysis/check.h"
#include "tests/support/loaded_point.h"

#define READ      "SELECT n FROM t WHERE id = 1"
#define WRITE     "UPDATE t SET n = 1 WHERE id = 1"
#define AT(level) "SET TRANSACTION ISOLATION LEVEL " level "; BEGIN; " READ "; COMMIT"

/* Judges a run without deadlocks, in which only the SQL `frequent` ran. */
static bool is_met(const char *words, const char *algorithm, const char *frequent, const char *rare) {
    SCOPED_TEXT(config);
    text_add(&config,
             "[experiment]\nalgorithm = %s\n[workload]\nname = sql\n[system]\nterminals = 1\n[sql]\n"
             "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0);\n"
             "-- transaction frequent\n%s;\n-- transaction rare\n%s;\n",
             algorithm, frequent, rare);
    struct loaded_point loaded;
    loaded_point_open(&loaded, config.bytes);
    struct objective objective;
    SCOPED_TEXT(reason);
    assert_true(objective_parse(words, &objective, &reason));

    struct evidence *evidence = mem_new(1, sizeof *evidence);
    vector_push(&evidence->runs, ((struct evidence_run){.seconds = 100}));
    vector_push(&evidence->types, ((struct evidence_type){.attempts = 1000, .ended = 1000}));
    vector_push(&evidence->types, ((struct evidence_type){0}));
    struct check_question question = {.objective = &objective, .evidence = evidence, .spec = &loaded.point.spec};
    bool met = check_judge(&question, &reason).result == VERDICT_MET;
    assert_int_equal(check_rare_type(&question) == NULL, met);

    evidence_free(evidence, 1);
    objective_free(&objective);
    loaded_point_close(&loaded);
    return met;
}

static void only_a_type_that_locks_must_have_run(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *sql;
        bool locks;
    } cases[] = {
        {"postgres", READ, false},
        {"postgres-ser", "\\set k random(1, 9)\nBEGIN; SELECT sum(n), 'for update' FROM t; COMMIT", false},
        {"postgres", WRITE, true},
        {"postgres", READ " FOR UPDATE", true},
        {"postgres", "SELECT (" READ " FOR SHARE)", true},
        {"postgres", "WITH u AS (" WRITE " RETURNING n) SELECT n FROM u", true},
        {"postgres", "SELECT pg_advisory_xact_lock(1)", true},
        {"postgres", "BEGIN; LOCK TABLE t; " READ "; COMMIT", true},
        {"mysql", READ, false},
        {"mysql", AT("SERIALIZABLE"), true},
        {"mysql", "SELECT GET_LOCK('a', 1); SELECT RELEASE_LOCK('a')", true},
        {"mysql", "SET @n = (" READ "); " READ, true},
        {"innodb-ser", "BEGIN; " READ "; COMMIT", true},
        {"sqlserver", READ, true},
        {"sqlserver-rc", READ, true},
        {"sqlserver-rcsi", READ, false},
        {"sqlserver-rcsi", "SELECT n FROM t WITH (UPDLOCK)", true},
        {"2pl", READ, true},
        {"si", READ, false},
        {"occ", READ, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (is_met("deadlocks < 1", cases[i].algorithm, WRITE, cases[i].sql) == cases[i].locks) {
            fail_msg("%s: %s", cases[i].algorithm, cases[i].sql);
        }
    }
}

static void other_types_matter_only_by_their_table_locks(void **state) {
    (void)state;
    assert_true(is_met("deadlocks < 1", "mysql", AT("SERIALIZABLE"), READ));
    assert_false(is_met("deadlocks < 1", "postgres", "BEGIN; LOCK TABLE t; " WRITE "; COMMIT", READ));
}

static void other_limits_need_every_type(void **state) {
    (void)state;
    assert_true(is_met("aborts_deadlock < 1", "postgres", WRITE, READ));
    assert_false(is_met("aborts < 1", "postgres", WRITE, READ));
}

TEST_GROUP(lockless, cmocka_unit_test(only_a_type_that_locks_must_have_run),
           cmocka_unit_test(other_types_matter_only_by_their_table_locks),
           cmocka_unit_test(other_limits_need_every_type))
