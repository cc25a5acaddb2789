/* test_sql_restart.c - a session that restarts after an abort keeps nothing of its transaction. */
#include "sim/sql/session/sql_session.h"
#include "tests/support/harness.h"

static void a_restart_empties_the_machine_but_keeps_its_memory(void **state) {
    (void)state;
    struct sql_script script = {0};
    sql_values_init(&script.values, SQL_POSTGRES);
    struct sql_schema schema = {.values = &script.values};
    struct sql_mistake mistake = {0};
    struct sql_server server = sql_server_without_tables(&script, &schema, &mistake);
    struct sql_session session;
    sql_session_init(&session, &server, /*number=*/3);

    struct sql_machine *machine = &session.machine;
    vector_push(&machine->deferred, (union sql_call_word){.argument = 1});
    vector_push(&machine->reads, (struct sql_column_reads){.used = 1});
    *sql_buffer_extend(&machine->result, 1) = 1;
    machine->matched = 1;
    session.transaction.in_block = true;
    sql_session_restart(&session);

    assert_int_equal(session.number, 3);
    assert_false(session.transaction.in_block);
    assert_int_equal(machine->deferred.count, 0);
    assert_int_equal(machine->reads.count, 0);
    assert_int_equal(machine->result.count, 0);
    assert_int_equal(machine->matched, 0);
    assert_true(machine->result.capacity > 0);

    sql_session_free(&session);
    sql_server_free(&server);
    sql_values_free(&script.values);
}

TEST_GROUP(sql_restart, cmocka_unit_test(a_restart_empties_the_machine_but_keeps_its_memory))
