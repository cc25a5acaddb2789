/* test_server_url.c - the parts of a URL, and passwords in it. */
#include "sim/servers/driver/server_url.h"

#include "tests/support/harness.h"

static void all_parts_are_found_and_decoded(void **state) {
    (void)state;
    struct server_url url = server_url_split("mysql://a%40b:p:%2F%25%zz@[::1]:3307/my%20db?socket=/a%26b");
    assert_string_equal(url.user, "a@b");
    assert_string_equal(url.password, "p:/%%zz");
    assert_string_equal(url.host, "::1");
    assert_string_equal(url.port, "3307");
    assert_string_equal(url.database, "my db");
    assert_string_equal(server_url_parameter(&url, "socket"), "/a&b");
    server_url_free(&url);
}

static void parts_may_be_absent(void **state) {
    (void)state;
    struct server_url url = server_url_split("mysql://[::1]/");
    assert_string_equal(url.host, "::1");
    assert_true(url.user == NULL && url.password == NULL && url.port == NULL && url.database == NULL);
    server_url_free(&url);
    url = server_url_split("mysql://root:@");
    assert_string_equal(url.password, ""); /* unlike an absent one, it overrides MYSQL_PWD */
    assert_null(url.host);
    server_url_free(&url);
}

static void a_port_or_a_file_is_no_password(void **state) {
    (void)state;
    assert_false(server_url_has_password("postgresql://ann@[::1]:5432/passwords?passfile=/a"));
    assert_true(server_url_has_password("postgresql://ann@[::1]:5432/passwords?PASSWORD%3dx"));
}

TEST_GROUP(server_url, cmocka_unit_test(all_parts_are_found_and_decoded), cmocka_unit_test(parts_may_be_absent),
           cmocka_unit_test(a_port_or_a_file_is_no_password))
