/* live_url.h - the parts of SCHEME://USER:PASSWORD@HOST:PORT/DATABASE?NAME=VALUE&NAME=VALUE. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_URL_H
#define CCSIM_SERVERS_DRIVER_LIVE_URL_H

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

#define LIVE_URL_PASSWORD_ADVICE \
    "other users can see a password on the command line. Put it into ~/.pgpass or ~/.my.cnf, or put the connection string into a variable and name it, as in --on env:NAME"

struct live_parameter {
    const char *written; /* NAME=VALUE, not decoded */
    const char *name;
    const char *value;     /* NULL without an equals sign */
    size_t position;       /* from 1 */
    bool follows_password; /* it may be the rest of a password that contains & */
};

/* The parts are percent-decoded. A part that is absent is NULL. */
struct live_url {
    char *user, *password, *host, *port, *database;
    VECTOR(struct live_parameter) parameters;
    char *bytes, *decoded_query; /* these hold the parts */
};

struct live_url live_url_split(const char *text);
void live_url_free(struct live_url *url);
/* Returns the value of the last parameter with this name, or NULL. */
const char *live_url_parameter(const struct live_url *url, const char *name);
/* Refuses a URL whose parts are unclear. A piece of its password could pass for another part, and be printed. */
bool live_url_check(const char *text, struct text *error);

/* Compares without regard to case, dashes and underscores: ssl-mode, ssl_mode and sslMode are one name. */
bool live_url_same_name(const char *name, const char *other);
/* Whether the parameter is empty, or configures only an application's own driver or pool. */
bool live_url_is_ignored(const struct live_parameter *parameter);
/* Names the parameter in a message. */
void live_url_describe(const struct live_parameter *parameter, struct text *out);

/* Whether any text, not only a valid URL, seems to contain a password. */
bool live_url_has_password(const char *text);

#endif
