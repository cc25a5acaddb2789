/* live_login.h - what a URL and the option files ask of a connection to MySQL or MariaDB.
 *
 * The strictest demand for TLS wins, wherever it stands. The one exception is a URL that switches TLS off: it overrides
 * the option files. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_LOGIN_H
#define CCSIM_SERVERS_DRIVER_LIVE_LOGIN_H

#include "sim/servers/driver/live_cnf.h"
#include "sim/servers/driver/live_tls.h"
#include "sim/servers/driver/live_url.h"

enum live_login_field {
    LIVE_LOGIN_USER,
    LIVE_LOGIN_PASSWORD,
    LIVE_LOGIN_SOCKET,
    LIVE_LOGIN_CA, /* this field and all later ones belong to TLS */
    LIVE_LOGIN_CA_FOLDER,
    LIVE_LOGIN_CRL,
    LIVE_LOGIN_CRL_FOLDER,
    LIVE_LOGIN_CERTIFICATE,
    LIVE_LOGIN_KEY,
    LIVE_LOGIN_PASSPHRASE,
    LIVE_LOGIN_FINGERPRINT,
    LIVE_LOGIN_FINGERPRINT_LIST,
    LIVE_LOGIN_CIPHER,
    LIVE_LOGIN_TLS_VERSION,
    LIVE_LOGIN_FIELDS
};

struct live_login {
    struct live_url url;
    struct live_cnf cnf;
    unsigned port;                         /* 0 if the URL has none */
    const char *values[LIVE_LOGIN_FIELDS]; /* NULL if not given. Only those of TLS can come from an option file */
    const char *places[LIVE_LOGIN_FIELDS]; /* where each value stands, for messages */
    enum live_tls_mode mode;
    const char *mode_place;    /* the option that chose the mode; NULL for the default */
    VECTOR(struct text) names; /* holds the places of the URL's parameters */
};

/* live_login_free must follow in either case. */
bool live_login_read(struct live_login *login, const char *url, bool reads_files, struct text *error);
void live_login_free(struct live_login *login);
bool live_login_has_ca(const struct live_login *login);

#endif
