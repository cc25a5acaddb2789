#include "sim/servers/target/live_order.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/servers/driver/live_url.h"

static bool starts(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

static bool is_url(const char *word) {
    return starts(word + strspn(word, "abcdefghijklmnopqrstuvwxyz0123456789+"), "://");
}

static const struct live_driver *driver_of(const char *word) {
    static const struct {
        const char *name;
        const struct live_driver *driver;
    } names[] = {{"postgres", &live_postgres},
                 {"postgresql", &live_postgres},
                 {"mysql", &live_mysql},
                 {"mariadb", &live_mariadb},
                 {"sqlite", &live_sqlite}};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const char *rest = starts(word, names[i].name) ? word + strlen(names[i].name) : "?";
        if (*rest == '\0' || (starts(rest, "://") && names[i].driver != &live_sqlite)) {
            return names[i].driver;
        }
    }
    return NULL;
}

bool live_is_target(const char *word) { return is_url(word) || starts(word, "env:") || driver_of(word) != NULL; }

static const char *resolved(const char *word) { return starts(word, "env:") ? getenv(word + 4) : word; }

enum sql_dialect live_order_dialect(const struct live_order *order) {
    return driver_of(resolved(order->word))->dialect;
}

static bool names_database(const char *text) {
    struct live_url url = live_url_split(text);
    bool found = url.database != NULL || (url.query != NULL && strstr(url.query, "dbname=") != NULL);
    mem_free(url.bytes);
    return found;
}

bool live_order_check(const struct live_order *order, struct text *error) {
    const char *word = resolved(order->word);
    size_t length = error->length;
    if (live_url_has_password(order->word)) {
        text_add(error, "other users can see a password on the command line. Put it into ~/.pgpass or ~/.my.cnf, or "
                        "put the URL into a variable and write --on env:NAME");
    } else if (word == NULL) {
        text_add(error, "the variable %s is not set", order->word + 4);
    } else if (driver_of(word) == NULL && starts(word, "sqlite")) {
        text_add(error,
                 "write sqlite without a file. ccsim uses a temporary file, so that it overwrites none of yours");
    } else if (driver_of(word) == NULL) {
        text_add(error, "this is no target. Write " LIVE_TARGETS);
    } else if (live_url_is_ambiguous(word)) {
        text_add(error, "the URL is ambiguous. In a name or a password, write @ as %%40, / as %%2F and ? as %%3F");
    } else if (order->existing_tables && !names_database(word)) {
        text_add(error, "--existing-tables needs a URL that names a database");
    } else if (order->existing_tables && !order->yes && !isatty(STDIN_FILENO)) {
        text_add(error, "with --existing-tables, the changes to your tables stay. Without a terminal, add --yes");
    }
    return error->length == length;
}

const struct live_driver *live_order_driver(const struct live_order *order) { return driver_of(resolved(order->word)); }

bool live_order_url(const struct live_order *order, struct text *url) {
    const char *word = resolved(order->word);
    if (!is_url(word)) {
        return false;
    }
    text_add(url, "%s", word);
    return true;
}
