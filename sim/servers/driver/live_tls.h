/* live_tls.h - the modes of TLS, and the words with which URLs and option files ask for them. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_TLS_H
#define CCSIM_SERVERS_DRIVER_LIVE_TLS_H

#include <stdbool.h>

/* Each mode is stricter than the one before it. */
enum live_tls_mode {
    LIVE_TLS_UNSET,
    LIVE_TLS_DISABLED,
    LIVE_TLS_PREFERRED,
    LIVE_TLS_REQUIRED,
    LIVE_TLS_VERIFY_CA,
    LIVE_TLS_VERIFY_IDENTITY
};

/* Whether an option with this name chooses a mode. */
bool live_tls_is_switch(const char *name);
/* Reads the value of such an option. NULL means yes. Returns false if the value is unknown. */
bool live_tls_read(const char *name, const char *value, enum live_tls_mode *mode);

#endif
