#include "sim/servers/driver/live_tls.h"

#include "sim/servers/driver/live_url.h"

struct live_tls_switch {
    const char *name;
    enum live_tls_mode if_yes, if_no;
};

static const struct live_tls_switch switches[] = {
    {"ssl-mode", LIVE_TLS_REQUIRED, LIVE_TLS_DISABLED},
    {"ssl", LIVE_TLS_REQUIRED, LIVE_TLS_DISABLED},
    /* MariaDB */
    {"ssl-enforce", LIVE_TLS_REQUIRED, LIVE_TLS_UNSET},
    {"tls-enforce", LIVE_TLS_REQUIRED, LIVE_TLS_UNSET},
    {"ssl-verify-server-cert", LIVE_TLS_VERIFY_IDENTITY, LIVE_TLS_UNSET},
    {"tls-verify-peer", LIVE_TLS_VERIFY_IDENTITY, LIVE_TLS_UNSET},
    /* JDBC */
    {"useSSL", LIVE_TLS_REQUIRED, LIVE_TLS_DISABLED},
    {"requireSSL", LIVE_TLS_REQUIRED, LIVE_TLS_UNSET},
    {"verifyServerCertificate", LIVE_TLS_VERIFY_CA, LIVE_TLS_UNSET},
    {"trustServerCertificate", LIVE_TLS_UNSET, LIVE_TLS_VERIFY_IDENTITY},
    /* Python */
    {"ssl_disabled", LIVE_TLS_DISABLED, LIVE_TLS_UNSET},
    {"ssl_verify_cert", LIVE_TLS_VERIFY_CA, LIVE_TLS_UNSET},
    {"ssl_verify_identity", LIVE_TLS_VERIFY_IDENTITY, LIVE_TLS_UNSET},
    {"ssl_check_hostname", LIVE_TLS_VERIFY_IDENTITY, LIVE_TLS_UNSET},
    /* Go, Rails and Prisma */
    {"tls", LIVE_TLS_VERIFY_IDENTITY, LIVE_TLS_DISABLED},
    {"sslverify", LIVE_TLS_VERIFY_IDENTITY, LIVE_TLS_UNSET},
    {"sslaccept", LIVE_TLS_VERIFY_IDENTITY, LIVE_TLS_UNSET},
};

enum { WORDS_MOST = 7 };

static const char *const yes_words[WORDS_MOST] = {"1", "true", "yes", "on"};
static const char *const no_words[WORDS_MOST] = {"0", "false", "no", "off"};
static const char *const mode_words[][WORDS_MOST] = {
    [LIVE_TLS_UNSET] = {"accept_invalid_certs"},
    [LIVE_TLS_DISABLED] = {"disabled", "disable", "none"},
    [LIVE_TLS_PREFERRED] = {"preferred", "prefer"},
    [LIVE_TLS_REQUIRED] = {"required", "require", "skip-verify", "no-verify", "trust",
                           "{\"rejectUnauthorized\":false}"},
    [LIVE_TLS_VERIFY_CA] = {"verify_ca"},
    [LIVE_TLS_VERIFY_IDENTITY] = {"verify_identity", "verify-full", "strict", "{\"rejectUnauthorized\":true}"},
};

static bool is_among(const char *value, const char *const *words) {
    for (size_t i = 0; i < WORDS_MOST && words[i] != NULL; i++) {
        if (live_url_same_name(value, words[i])) {
            return true;
        }
    }
    return false;
}

static const struct live_tls_switch *switch_named(const char *name) {
    for (size_t i = 0; i < sizeof switches / sizeof *switches; i++) {
        if (live_url_same_name(name, switches[i].name)) {
            return &switches[i];
        }
    }
    return NULL;
}

bool live_tls_is_switch(const char *name) { return switch_named(name) != NULL; }

bool live_tls_read(const char *name, const char *value, enum live_tls_mode *mode) {
    const struct live_tls_switch *option = switch_named(name);
    if (option == NULL) {
        return false;
    }
    if (value == NULL || is_among(value, yes_words)) {
        *mode = option->if_yes;
        return true;
    }
    if (is_among(value, no_words)) {
        *mode = option->if_no;
        return true;
    }

    for (size_t i = 0; i < sizeof mode_words / sizeof *mode_words; i++) {
        if (is_among(value, mode_words[i])) {
            *mode = (enum live_tls_mode)i;
            return true;
        }
    }
    return false;
}
