#include "sim/servers/driver/server_packet.h"

#include <string.h>

constexpr size_t STATE_LENGTH = 5;

/* The packet has the byte 255, two bytes of the number, a #, the SQLSTATE and the message. */
bool server_packet_read_error(const unsigned char *packet, struct server_packet_error *error) {
    if (packet == NULL || packet[0] != 255 || packet[3] != '#') {
        return false;
    }
    const char *state = (const char *)packet + 4;
    if (strnlen(state, STATE_LENGTH) < STATE_LENGTH) {
        return false;
    }

    *error = (struct server_packet_error){
        .code = packet[1] + 256U * packet[2], .state = state, .message = state + STATE_LENGTH, .is_from_server = true};
    return true;
}

static bool has_state(const struct server_packet_error *error, const char *start) {
    return strncmp(error->state, start, strlen(start)) == 0;
}

bool server_packet_is_raised(const struct server_packet_error *error) { return has_state(error, "45"); }

bool server_packet_ends_connection(const struct server_packet_error *error) {
    /* A server or a proxy ends a connection with one of these states. With another one, SIGNAL has chosen the number. */
    bool has_state_of_end = has_state(error, "08") || has_state(error, "70100") || has_state(error, "HY000");
    if (error->is_from_server && !has_state_of_end) {
        return false;
    }

    enum { SHUTTING_DOWN = 1053, PACKET_TOO_LARGE = 1153, CONNECTION_KILLED = 1927, IDLE_TIMEOUT = 4031 };
    enum { LIBRARY_ERROR_MIN = 2000, LIBRARY_ERROR_MAX = 2999 };
    switch (error->code) {
    case SHUTTING_DOWN:
    case PACKET_TOO_LARGE:
    case CONNECTION_KILLED:
    case IDLE_TIMEOUT: return true;
    default: return error->code >= LIBRARY_ERROR_MIN && error->code <= LIBRARY_ERROR_MAX;
    }
}
