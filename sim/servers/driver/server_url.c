#include "sim/servers/driver/server_url.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static const char *behind_scheme(const char *text) {
    const char *mark = strstr(text, "://");
    return mark != NULL ? mark + 3 : text;
}

/* Decodes %XX in place. NULL is allowed. */
static char *decode(char *text) {
    if (text == NULL) {
        return NULL;
    }

    char *to = text;
    for (const char *from = text; *from != '\0'; from++) {
        if (*from == '%' && isxdigit((unsigned char)from[1]) && isxdigit((unsigned char)from[2])) {
            *to++ = (char)strtol((char[]){from[1], from[2], '\0'}, NULL, 16);
            from += 2;
        } else {
            *to++ = *from;
        }
    }
    *to = '\0';
    return text;
}

/* ---- Passwords ---- */

/* Whether an equals sign follows the key anywhere in the text. */
static bool assigns_key(const char *text, const char *key) {
    const char *found = strcasestr(text, key);
    while (found != NULL) {
        const char *rest = found + strlen(key);
        rest += strspn(rest, " ");
        if (*rest == '=') {
            return true;
        }
        found = strcasestr(rest, key);
    }
    return false;
}

/* Whether the text contains `password=` or the like. NULL is allowed. */
static bool assigns_password(const char *text) {
    static const char *const keys[] = {"password",      "passwd",     "passphrase", "pwd",
                                       "client_secret", "client_key", "server_key"};
    if (text == NULL) {
        return false;
    }

    SCOPED_TEXT(copy);
    text_add_bytes(&copy, text, strlen(text));
    const char *plain = decode(copy.bytes);
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (assigns_key(plain, keys[i])) {
            return true;
        }
    }
    return false;
}

bool server_url_has_password(const char *text) {
    const char *user = behind_scheme(text);
    const char *at = strrchr(user, '@');
    bool follows_user = at != NULL && memchr(user, ':', (size_t)(at - user)) != NULL;
    return follows_user || assigns_password(text);
}

/* ---- The parts ---- */

/* Ends the text at the first `mark`, and returns the rest or NULL. */
static char *cut(char *text, char mark) {
    char *at = text != NULL ? strchr(text, mark) : NULL;
    if (at != NULL) {
        *at++ = '\0';
    }
    return at;
}

static char *component(char *text) {
    if (text == NULL || *text == '\0') {
        return NULL;
    }
    return decode(text);
}

static void split_query(struct server_url *url, char *query) {
    url->decoded_query = mem_string(query);
    char *copy = url->decoded_query;
    struct server_parameter parameter = {0};
    while (query != NULL) {
        char *name = strsep(&copy, "&");
        parameter.written = strsep(&query, "&");
        parameter.value = decode(cut(name, '='));
        parameter.name = decode(name);
        parameter.position++;
        vector_push(&url->parameters, parameter);

        if (assigns_password(parameter.written)) {
            parameter.follows_password = true;
        }
    }
}

/* Splits a copy of USER:PASSWORD@HOST:PORT/DATABASE?QUERY, beginning with the query. `cut` ends its text at the
 * given character, and returns what stood behind it, or NULL. So url.bytes gets shorter with each cut. */
struct server_url server_url_split(const char *text) {
    struct server_url url = {.bytes = mem_string(behind_scheme(text))};
    char *query = cut(url.bytes, '?');
    if (query != NULL) {
        split_query(&url, query);
    }
    url.database = component(cut(url.bytes, '/'));

    char *host = cut(url.bytes, '@');
    if (host != NULL) {
        url.password = decode(cut(url.bytes, ':'));
        url.user = component(url.bytes);
    } else {
        host = url.bytes;
    }

    char *rest = host;
    bool is_ipv6 = *host == '[' && strchr(host, ']') != NULL;
    if (is_ipv6) {
        host++;
        rest = cut(host, ']');
    }
    url.port = component(cut(rest, ':'));
    url.host = component(host);
    return url;
}

void server_url_free(struct server_url *url) {
    vector_free(&url->parameters);
    mem_free(url->decoded_query);
    mem_free(url->bytes);
}

static bool has_stray_password(const struct server_url *url) {
    for (size_t i = 0; i < url->parameters.count; i++) {
        const struct server_parameter *parameter = &url->parameters.items[i];
        if (assigns_password(parameter->name) || assigns_password(parameter->value)) {
            return true;
        }
    }
    return assigns_password(url->user) || assigns_password(url->host) || assigns_password(url->port) ||
           assigns_password(url->database);
}

/* PostgreSQL allows further hosts after a comma. */
static bool is_port(const char *text) {
    char *end;
    long port = strtol(text, &end, 10);
    bool is_number = *end == '\0' || *end == ',';
    return is_number && port >= 1 && port <= UINT16_MAX;
}

bool server_url_check(const char *text, struct text *error) {
    const char *rest = behind_scheme(text);
    const char *last_at = strrchr(rest, '@');
    struct server_url url = server_url_split(text);

    /* There may be only one @, and it must come before the first / or ?. */
    bool has_misplaced_at = last_at != NULL && last_at != rest + strcspn(rest, "@/?");
    size_t length_before = error->length;

    if (strpbrk(text, "\r\n") != NULL) {
        text_add(error, "the URL has a line break in it");
    } else if (has_misplaced_at) {
        text_add(error, "the URL is ambiguous. In a name or a password, write @ as %%40, / as %%2F and ? as %%3F");
    } else if (has_stray_password(&url)) {
        text_add(
            error,
            "the password stands inside another part of the URL. Write ? before the first parameter, and & between two");
    } else if (url.port != NULL && !is_port(url.port)) {
        text_add(error, "the port of the URL is not a number from 1 to 65535");
    }
    server_url_free(&url);
    bool has_added_error = error->length != length_before;
    return !has_added_error;
}

/* ---- Parameters ---- */

bool server_url_same_name(const char *name, const char *other) {
    for (;; name++, other++) {
        name += strspn(name, "-_ ");
        other += strspn(other, "-_ ");
        if (tolower((unsigned char)*name) != tolower((unsigned char)*other)) {
            return false;
        }
        if (*name == '\0') {
            return true;
        }
    }
}

const char *server_url_parameter(const struct server_url *url, const char *name) {
    const char *value = NULL;
    for (size_t i = 0; i < url->parameters.count; i++) {
        if (server_url_same_name(url->parameters.items[i].name, name)) {
            value = url->parameters.items[i].value;
        }
    }
    return value;
}

/* clang-format off */
static const char *const ignored_names[] = {
    /* ccsim has its own pool, and recognises a pooler by itself. */
    "pool", "pool_size", "pool_timeout", "pool_max_conns", "pool_min_conns", "connection_limit", "checkout_timeout",
    "reaping_frequency", "conn_max_age", "conn_health_checks", "reconnect", "autoReconnect", "pgbouncer", "supa",
    /* It has its own time limits, encoding and name. */
    "timeout", "connect_timeout", "socket_timeout", "read_timeout", "write_timeout", "loginTimeout", "tcpKeepAlive",
    "charset", "encoding", "characterEncoding", "useUnicode", "application_name",
    /* It sends each statement as text, and converts no results. */
    "prepared_statements", "statement_cache_size", "prepared_statement_cache_size", "prepareThreshold",
    "cachePrepStmts", "useServerPrepStmts", "rewriteBatchedStatements", "reWriteBatchedInserts", "interpolateParams",
    "multiStatements", "allowMultiQueries", "parseTime", "loc", "serverTimezone", "zeroDateTimeBehavior",
    /* The client library finds these out from the server. */
    "serverVersion", "allowPublicKeyRetrieval", "allowNativePasswords"};
/* clang-format on */

bool server_url_is_ignored(const struct server_parameter *parameter) {
    for (size_t i = 0; i < sizeof ignored_names / sizeof *ignored_names; i++) {
        if (server_url_same_name(parameter->name, ignored_names[i])) {
            return true;
        }
    }
    return parameter->written[0] == '\0';
}

void server_url_describe(const struct server_parameter *parameter, struct text *out) {
    if (parameter->follows_password) {
        text_add(out, "the URL's parameter number %zu (after the password, in which & must be %%26)",
                 parameter->position);
    } else {
        text_add(out, "the URL's parameter \"%.*s\"", (int)strcspn(parameter->name, ": "), parameter->name);
    }
}
