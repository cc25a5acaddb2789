#include "sim/servers/target/server_outage.h"

#include "sim/servers/target/server_scratch.h"

enum { RETRY_MS = 200 };

static bool accepts_connection(const struct server_target *target) {
    SCOPED_TEXT(ignored);
    struct server_link *link = server_connect_aside(target, /* cleans_up */ false, &ignored);
    bool is_accepted = link != NULL;
    server_disconnect(link);
    return is_accepted;
}

bool server_outage_wait(const struct server_target *target, int seconds) {
    if (target->driver == &server_sqlite) {
        return true;
    }

    struct server_deadline deadline = {.until_ns = server_now_ns() + seconds * SERVER_SECOND_NS};
    while (!accepts_connection(target)) {
        if (!server_pause(RETRY_MS, deadline)) {
            return false;
        }
    }
    return true;
}
