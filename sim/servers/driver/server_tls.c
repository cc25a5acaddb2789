#include "sim/servers/driver/server_tls.h"

#include "sim/servers/driver/server_url.h"

struct server_tls_switch {
    const char *name;
    enum server_tls_mode if_yes, if_no;
};

static const struct server_tls_switch switches[] = {
    {"ssl-mode", SERVER_TLS_REQUIRED, SERVER_TLS_DISABLED},
    {"ssl", SERVER_TLS_REQUIRED, SERVER_TLS_DISABLED},
    /* MariaDB */
    {"ssl-enforce", SERVER_TLS_REQUIRED, SERVER_TLS_UNSET},
    {"tls-enforce", SERVER_TLS_REQUIRED, SERVER_TLS_UNSET},
    {"ssl-verify-server-cert", SERVER_TLS_VERIFY_IDENTITY, SERVER_TLS_UNSET},
    {"tls-verify-peer", SERVER_TLS_VERIFY_IDENTITY, SERVER_TLS_UNSET},
    /* JDBC */
    {"useSSL", SERVER_TLS_REQUIRED, SERVER_TLS_DISABLED},
    {"requireSSL", SERVER_TLS_REQUIRED, SERVER_TLS_UNSET},
    {"verifyServerCertificate", SERVER_TLS_VERIFY_CA, SERVER_TLS_UNSET},
    {"trustServerCertificate", SERVER_TLS_UNSET, SERVER_TLS_VERIFY_IDENTITY},
    /* Python */
    {"ssl_disabled", SERVER_TLS_DISABLED, SERVER_TLS_UNSET},
    {"ssl_verify_cert", SERVER_TLS_VERIFY_CA, SERVER_TLS_UNSET},
    {"ssl_verify_identity", SERVER_TLS_VERIFY_IDENTITY, SERVER_TLS_UNSET},
    {"ssl_check_hostname", SERVER_TLS_VERIFY_IDENTITY, SERVER_TLS_UNSET},
    /* Go, Rails and Prisma */
    {"tls", SERVER_TLS_VERIFY_IDENTITY, SERVER_TLS_DISABLED},
    {"sslverify", SERVER_TLS_VERIFY_IDENTITY, SERVER_TLS_UNSET},
    {"sslaccept", SERVER_TLS_VERIFY_IDENTITY, SERVER_TLS_UNSET},
};

enum { WORDS_MAX = 7 };

static const char *const yes_words[WORDS_MAX] = {"1", "true", "yes", "on"};
static const char *const no_words[WORDS_MAX] = {"0", "false", "no", "off"};
static const char *const mode_words[][WORDS_MAX] = {
    [SERVER_TLS_UNSET] = {"accept_invalid_certs"},
    [SERVER_TLS_DISABLED] = {"disabled", "disable", "none"},
    [SERVER_TLS_PREFERRED] = {"preferred", "prefer"},
    [SERVER_TLS_REQUIRED] = {"required", "require", "skip-verify", "no-verify", "trust",
                             "{\"rejectUnauthorized\":false}"},
    [SERVER_TLS_VERIFY_CA] = {"verify_ca"},
    [SERVER_TLS_VERIFY_IDENTITY] = {"verify_identity", "verify-full", "strict", "{\"rejectUnauthorized\":true}"},
};

static bool is_among(const char *value, const char *const *words) {
    for (size_t i = 0; i < WORDS_MAX && words[i] != NULL; i++) {
        if (server_url_same_name(value, words[i])) {
            return true;
        }
    }
    return false;
}

static const struct server_tls_switch *switch_named(const char *name) {
    for (size_t i = 0; i < sizeof switches / sizeof *switches; i++) {
        if (server_url_same_name(name, switches[i].name)) {
            return &switches[i];
        }
    }
    return NULL;
}

bool server_tls_is_switch(const char *name) { return switch_named(name) != NULL; }

/* Sets *mode from an option such as ssl-mode=REQUIRED. Returns false if the name or the value is unknown. */
bool server_tls_read(const char *name, const char *value, enum server_tls_mode *mode) {
    const struct server_tls_switch *option = switch_named(name);
    if (option == NULL) {
        return false;
    }
    bool is_bare_switch = value == NULL;
    if (is_bare_switch || is_among(value, yes_words)) {
        *mode = option->if_yes;
        return true;
    }
    if (is_among(value, no_words)) {
        *mode = option->if_no;
        return true;
    }

    for (size_t i = 0; i < sizeof mode_words / sizeof *mode_words; i++) {
        if (is_among(value, mode_words[i])) {
            *mode = (enum server_tls_mode)i;
            return true;
        }
    }
    return false;
}
