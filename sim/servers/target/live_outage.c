#include "sim/servers/target/live_outage.h"

#include "sim/servers/target/live_scratch.h"

enum { RETRY_MS = 200 };

static bool accepts_connection(const struct live_target *target) {
    SCOPED_TEXT(ignored);
    struct live_link *link = live_connect_aside(target, false, &ignored);
    bool is_accepted = link != NULL;
    live_disconnect(link);
    return is_accepted;
}

bool live_outage_wait(const struct live_target *target, int seconds) {
    if (target->driver == &live_sqlite) {
        return true;
    }

    struct live_patience patience = {.until_ns = live_now_ns() + seconds * LIVE_SECOND_NS};
    while (!accepts_connection(target)) {
        if (!live_pause(RETRY_MS, patience)) {
            return false;
        }
    }
    return true;
}
