/* server_tls.h - the modes of TLS, and the words with which URLs and option files ask for them. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_TLS_H
#define CCSIM_SERVERS_DRIVER_SERVER_TLS_H

/* Each mode is stricter than the one before it. */
enum server_tls_mode {
    SERVER_TLS_UNSET,
    SERVER_TLS_DISABLED,
    SERVER_TLS_PREFERRED,
    SERVER_TLS_REQUIRED,
    SERVER_TLS_VERIFY_CA,
    SERVER_TLS_VERIFY_IDENTITY
};

/* Whether an option with this name chooses a mode. */
bool server_tls_is_switch(const char *name);
/* Reads the value of such an option. NULL means yes. Returns false if the value is unknown. */
bool server_tls_read(const char *name, const char *value, enum server_tls_mode *mode);

#endif
