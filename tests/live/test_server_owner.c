/* test_server_owner.c - which connection takes over the role of the set-up. */
#include "sim/servers/script/server_owner.h"

#include <string.h>

#include "tests/support/harness.h"

/* The set-up has set work_mem, and then one setting about its role, unless `name` is NULL. */
static void list(const char *name, const char *role, bool has_owner, bool is_session, struct text *sql) {
    struct server_state inherited = {0};
    server_state_add(&inherited, "work_mem", "7MB", "MEMORY");
    if (name != NULL) {
        server_state_add(&inherited, name, role, "SWITCH");
    }

    struct server_names statements = server_owner_list_settings(&inherited, has_owner, is_session);
    text_clear(sql);
    for (size_t i = 0; i < statements.count; i++) {
        text_add(sql, "%s;", statements.items[i]);
    }
    server_names_free(&statements);
    server_state_free(&inherited);
}

static void on_an_existing_server_each_connection_takes_the_role(void **state) {
    (void)state;
    SCOPED_TEXT(sql);
    list("role", "web", /* has_owner */ false, /* is_session */ true, &sql);
    assert_string_equal(sql.bytes, "MEMORY;SWITCH;");
    list("session_authorization", "web", /* has_owner */ false, /* is_session */ false, &sql);
    assert_string_equal(sql.bytes, "MEMORY;SWITCH;");
}

static void a_session_takes_the_role_without_the_rights_of_a_superuser(void **state) {
    (void)state;
    SCOPED_TEXT(sql);
    list(NULL, NULL, /* has_owner */ true, /* is_session */ true, &sql);
    assert_string_equal(sql.bytes, "MEMORY;");
    list("role", "web", /* has_owner */ true, /* is_session */ true, &sql);
    assert_string_equal(sql.bytes, "MEMORY;SELECT set_config('role', $role$web$role$, false);");
    list("session_authorization", "web", /* has_owner */ true, /* is_session */ true, &sql);
    assert_string_equal(sql.bytes, "MEMORY;SELECT set_config('role', $role$web$role$, false);");
}

static void an_invariant_keeps_its_rights(void **state) {
    (void)state;
    SCOPED_TEXT(sql);
    list("role", "web", /* has_owner */ true, /* is_session */ false, &sql);
    assert_non_null(strstr(sql.bytes, "MEMORY;SET row_security = off"));
    assert_null(strstr(sql.bytes, "'role'"));
}

TEST_GROUP(server_owner, cmocka_unit_test(on_an_existing_server_each_connection_takes_the_role),
           cmocka_unit_test(a_session_takes_the_role_without_the_rights_of_a_superuser),
           cmocka_unit_test(an_invariant_keeps_its_rights))
