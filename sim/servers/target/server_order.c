#include "sim/servers/target/server_order.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/servers/driver/server_url.h"

enum { SCHEMES_MAX = 6 };

static const struct server_schemes {
    const struct server_driver *driver;
    const char *schemes[SCHEMES_MAX]; /* the driver gets the first. ORMs use the others */
} products[] = {
    {&server_postgres, {"postgresql", "postgres", "postgis", "pgsql", "psql", "pgx"}},
    {&server_mysql, {"mysql", "mysql2", "trilogy", "mysqlgis", "mysql-connector"}},
    {&server_mariadb, {"mariadb"}},
};

static bool starts(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

/* ---- The forms of a target ---- */

/* Returns the length of a scheme such as postgresql+psycopg2 or jdbc:mysql, or 0 if the word is no URL. */
static size_t scheme_length(const char *word) {
    for (size_t i = 0; word[i] != '\0'; i++) {
        if (starts(word + i, "://")) {
            return i;
        }
        if (!isalnum((unsigned char)word[i]) && strchr("+-_:", word[i]) == NULL) {
            break;
        }
    }
    return 0;
}

static const struct server_schemes *product_of_url(const char *url) {
    if (starts(url, "jdbc:")) {
        url += strlen("jdbc:");
    }

    size_t length = strcspn(url, "+:");
    for (size_t i = 0; i < sizeof products / sizeof *products; i++) {
        for (size_t k = 0; k < SCHEMES_MAX && products[i].schemes[k] != NULL; k++) {
            const char *scheme = products[i].schemes[k];
            if (strlen(scheme) == length && strncasecmp(url, scheme, length) == 0) {
                return &products[i];
            }
        }
    }
    return NULL;
}

/* Returns the FILE of sqlite:FILE, or NULL. */
static const char *file_of(const char *word) {
    return starts(word, "sqlite:") && !starts(word, "sqlite://") ? word + strlen("sqlite:") : NULL;
}

static const struct server_driver *driver_of(const char *word) {
    static const struct {
        const char *name;
        const struct server_driver *driver;
    } temporary[] = {{"postgres", &server_postgres},
                     {"postgresql", &server_postgres},
                     {"mysql", &server_mysql},
                     {"mariadb", &server_mariadb},
                     {"sqlite", &server_sqlite}};
    if (file_of(word) != NULL) {
        return &server_sqlite;
    }

    bool is_url = scheme_length(word) > 0;
    if (is_url) {
        const struct server_schemes *product = product_of_url(word);
        return product != NULL ? product->driver : NULL;
    }

    for (size_t i = 0; i < sizeof temporary / sizeof *temporary; i++) {
        if (strcmp(word, temporary[i].name) == 0) {
            return temporary[i].driver;
        }
    }
    return NULL;
}

bool server_is_target(const char *word) {
    return scheme_length(word) > 0 || starts(word, "env:") || driver_of(word) != NULL;
}

static bool is_quoted(const char *word, size_t length) {
    return length >= 2 && strchr("'\"`", word[0]) != NULL && word[length - 1] == word[0];
}

/* Returns a copy of the target without the blanks and quotes that pasting adds, or NULL if its variable is not set. */
static char *resolve(const struct server_order *order) {
    const char *word = order->word;
    if (starts(word, "env:")) {
        word = getenv(word + strlen("env:"));
    }
    if (word == NULL) {
        return NULL;
    }

    size_t length = strlen(word);
    while (length > 0) {
        if (isspace((unsigned char)word[length - 1])) {
            length--;
        } else if (isspace((unsigned char)word[0])) {
            word++;
            length--;
        } else if (is_quoted(word, length)) {
            word++;
            length -= 2;
        } else {
            break;
        }
    }

    char *copy = mem_string(word);
    copy[length] = '\0';
    return copy;
}

/* ---- The check ---- */

static void explain_unknown_target(const char *word, struct text *error) {
    bool begins_with_assignment = word[strcspn(word, "=@?")] == '=';
    if (starts(word, "sqlite") || starts(word, "jdbc:sqlite") || starts(word, "file:")) {
        text_add(error,
                 "write sqlite without a file, or sqlite:FILE with --existing-tables. ccsim works in a temporary file");
    } else if (scheme_length(word) > 0) {
        /* Show the scheme up to its first colon, not counting the colon of "jdbc:". */
        size_t prefix = starts(word, "jdbc:") ? strlen("jdbc:") : 0;
        size_t length = prefix + strcspn(word + prefix, ":");
        text_add(error, "the URL's scheme \"%.*s\" is unknown. Write postgresql://... or mysql://...", (int)length,
                 word);
    } else if (strstr(word, "://") != NULL) {
        text_add(error, "remove the text before the URL's scheme, such as psql, DATABASE_URL= or a quote");
    } else if (begins_with_assignment) {
        text_add(error,
                 "a list of KEY=VALUE is no target. Write a URL: postgresql://USER@HOST:PORT/DATABASE or mysql://...");
    } else if (strchr(word, '@') != NULL) {
        text_add(error, "the URL has no scheme. Begin it with postgresql:// or mysql://");
    } else {
        text_add(error, "this is no target. Write " SERVER_TARGETS);
    }
}

static bool check_target(const char *word, struct text *error) {
    if (strstr(word, "@tcp(") != NULL) {
        text_add(error, "Go's tcp(HOST:PORT) is no part of a URL. Write mysql://USER@HOST:PORT/DATABASE");
        return false;
    }
    if (strstr(word, "@unix(") != NULL) {
        text_add(error, "Go's unix(PATH) is no part of a URL. Write mysql://USER@/DATABASE?socket=PATH");
        return false;
    }
    if (driver_of(word) == NULL) {
        explain_unknown_target(word, error);
        return false;
    }
    return server_url_check(word, error);
}

static bool check_existing_tables(const struct server_order *order, const char *word, struct text *error) {
    if (!order->existing_tables) {
        return true;
    }

    struct server_url url = server_url_split(word);
    bool names_database = url.database != NULL || server_url_parameter(&url, "dbname") != NULL;
    server_url_free(&url);
    if (!names_database) {
        text_add(error, server_is_in_place(order)
                            ? "--in-place needs a URL that names a database"
                            : "--existing-tables needs a URL that names a database, or sqlite:FILE");
        return false;
    }
    return true;
}

bool server_order_check(const struct server_order *order, struct text *error) {
    if (server_url_has_password(order->word)) {
        text_add(error, SERVER_URL_PASSWORD_ADVICE);
        return false;
    }
    char *word = resolve(order);
    if (word == NULL) {
        text_add(error, "the variable %s is not set", order->word + strlen("env:"));
        return false;
    }

    bool good = false;
    if (file_of(word) == NULL) {
        good = check_target(word, error) && check_existing_tables(order, word, error);
    } else if (server_is_copy(order) && *file_of(word) != '\0') {
        good = true;
    } else if (server_is_in_place(order)) {
        text_add(error, "--in-place does not change a file of SQLite. Write --existing-tables, which works on a copy");
    } else {
        explain_unknown_target(word, error);
    }
    mem_free(word);
    return good;
}

/* ---- What a checked order names ---- */

const struct server_driver *server_order_driver(const struct server_order *order) {
    char *word = resolve(order);
    CHECK(word != NULL);
    const struct server_driver *driver = driver_of(word);
    mem_free(word);
    return driver;
}

enum sql_dialect server_order_dialect(const struct server_order *order) { return server_order_driver(order)->dialect; }

bool server_order_url(const struct server_order *order, struct text *url) {
    char *word = resolve(order);
    CHECK(word != NULL);
    size_t length = scheme_length(word);
    if (length > 0) {
        text_add(url, "%s%s", product_of_url(word)->schemes[0], word + length);
    }

    /* JDBC's driver verifies the server with ssl=true. libpq reads the same words as encryption only. */
    if (starts(word, "jdbc:postgresql:") && strstr(word, "ssl=true") != NULL && strstr(word, "sslmode=") == NULL) {
        text_add(url, "&sslmode=verify-full");
    }
    mem_free(word);
    return length > 0;
}

void server_order_file(const struct server_order *order, struct text *path) {
    char *word = resolve(order);
    CHECK(word != NULL && file_of(word) != NULL);
    text_add(path, "%s", file_of(word));
    mem_free(word);
}

/* A test database often has the name of the real one. So the user must also name the host, unless it is a socket. */
bool server_order_confirms(const struct server_order *order, const struct server_link *link, const char *database,
                           struct text *error) {
    bool is_socket = link->host[0] == '/' || link->host[0] == '@';
    SCOPED_TEXT(full_name);
    text_add(&full_name, "%s:%u/%s", link->host, server_link_port(link), database);

    SCOPED_TEXT(name);
    if (is_socket) {
        text_add(&name, "%s", database);
    } else if (link->port == 0) {
        text_add(&name, "%s/%s", link->host, database);
    } else {
        text_add(&name, "%s", full_name.bytes);
    }

    if (strcmp(order->in_place, text_string(&name)) == 0 || strcmp(order->in_place, full_name.bytes) == 0) {
        return true;
    }
    text_add(error, "the URL leads to the database %s%s, but --in-place names another one, so nothing was run",
             text_string(&name), is_socket ? " (through a socket, so it has no host)" : "");
    return false;
}

bool server_order_starts_server(const struct server_order *order) {
    SCOPED_TEXT(url);
    return !server_order_url(order, &url) && server_order_dialect(order) != SQL_SQLITE;
}
