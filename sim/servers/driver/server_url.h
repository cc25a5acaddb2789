/* server_url.h - the parts of SCHEME://USER:PASSWORD@HOST:PORT/DATABASE?NAME=VALUE&NAME=VALUE. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_URL_H
#define CCSIM_SERVERS_DRIVER_SERVER_URL_H

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

#define SERVER_URL_PASSWORD_ADVICE \
    "other users can see a password on the command line. Put it into ~/.pgpass or ~/.my.cnf, or put the connection string into a variable and name it, as in --on env:NAME"

struct server_parameter {
    const char *written; /* NAME=VALUE, not decoded */
    const char *name;
    const char *value;     /* NULL without an equals sign */
    size_t position;       /* from 1 */
    bool follows_password; /* it may be the rest of a password that contains & */
};

/* The parts are percent-decoded. A part that is absent is NULL. */
struct server_url {
    char *user, *password, *host, *port, *database;
    VECTOR(struct server_parameter) parameters;
    char *bytes, *decoded_query; /* these hold the parts */
};

struct server_url server_url_split(const char *text);
void server_url_free(struct server_url *url);
/* Returns the value of the last parameter with this name, or NULL. */
const char *server_url_parameter(const struct server_url *url, const char *name);
/* Refuses a URL whose parts are unclear. A piece of its password could pass for another part, and be printed. */
bool server_url_check(const char *text, struct text *error);

/* Compares without regard to case, dashes and underscores: ssl-mode, ssl_mode and sslMode are one name. */
bool server_url_same_name(const char *name, const char *other);
/* Whether the parameter is empty, or configures only an application's own driver or pool. */
bool server_url_is_ignored(const struct server_parameter *parameter);
/* Names the parameter in a message. */
void server_url_describe(const struct server_parameter *parameter, struct text *out);

/* Whether any text, not only a valid URL, seems to contain a password. */
bool server_url_has_password(const char *text);

#endif
