/* test_server_login.c - the login from ~/.my.cnf. The expected values are those of `mariadb --print-defaults`. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/servers/driver/server_login.h"
#include "tests/support/harness.h"

static struct server_login login_of(const char *url, const char *options) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/.my.cnf", test_directory());
    FILE *file = fopen(path.bytes, "w");
    assert_non_null(file);
    fprintf(file, "[client]\n%s\n", options);
    fclose(file);
    setenv("HOME", test_directory(), 1);

    struct server_login login;
    SCOPED_TEXT(error);
    assert_true(server_login_read(&login, url, /*reads_files=*/true, &error));
    return login;
}

static void comments_quotes_and_escapes_follow_the_client(void **state) {
    (void)state;
    static const struct {
        const char *line, *password;
    } cases[] = {
        {"password = sesame # staging", "sesame"},
        {"password=se#same", "se"},
        {"password = \"se#same\" # staging", "se#same"},
        {"password='se\\'#same'", "se'#same"},
        {"password=\"se\"same\"", "se\"same"},
        {"password=se;same=1", "se;same=1"},
        {"password=a\\sb\\\\c\\d", "a b\\c\\d"},
        {"password=old\npassword=new\n[mysqldump]\npassword=other", "new"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct server_login login = login_of("mysql://ann@/shop", cases[i].line);
        assert_string_equal(login.values[SERVER_LOGIN_PASSWORD], cases[i].password);
        server_login_free(&login);
    }
}

static void the_file_gives_what_the_url_lacks(void **state) {
    (void)state;
    static const char options[] = "user=bob # he\nhost=db\nport=3307\ndatabase=till\nprotocol=TCP\nssl-mode=REQUIRED";
    struct server_login login = login_of("mysql://", options);
    assert_string_equal(login.values[SERVER_LOGIN_USER], "bob");
    assert_string_equal(login.host, "db");
    assert_string_equal(login.database, "till");
    assert_int_equal(login.port, 3307);
    assert_true(login.uses_tcp);
    assert_int_equal(login.mode, SERVER_TLS_REQUIRED);
    server_login_free(&login);

    login = login_of("mysql://ann@/shop?socket=/tmp/socket", options);
    assert_string_equal(login.values[SERVER_LOGIN_USER], "ann");
    assert_string_equal(login.host, "localhost");
    assert_string_equal(login.database, "shop");
    assert_false(login.uses_tcp);
    server_login_free(&login);

    login = login_of("mysql://localhost:3308?ssl-mode=DISABLED", options);
    assert_string_equal(login.values[SERVER_LOGIN_USER], "bob");
    assert_int_equal(login.port, 3308);
    assert_int_equal(login.mode, SERVER_TLS_DISABLED);
    server_login_free(&login);
}

TEST_GROUP(server_login, cmocka_unit_test(comments_quotes_and_escapes_follow_the_client),
           cmocka_unit_test(the_file_gives_what_the_url_lacks))
