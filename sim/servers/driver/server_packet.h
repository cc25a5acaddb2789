/* server_packet.h - reads an error of MySQL or MariaDB from the server's own packet.
 *
 * SIGNAL may choose any number. The client library reserves some numbers from 2001 and from 5001 on for its own errors,
 * and reports a packet with such a number as malformed, although the connection is intact. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_PACKET_H
#define CCSIM_SERVERS_DRIVER_SERVER_PACKET_H

struct server_packet_error {
    unsigned code;
    const char *state; /* the five characters of the SQLSTATE. No zero byte needs to follow */
    const char *message;
    bool is_from_server; /* otherwise the library has made the error */
};

/* Returns whether the packet is an error, and then fills `error`, which points into it. The library puts a zero byte
 * behind each packet. */
[[nodiscard]] bool server_packet_read_error(const unsigned char *packet, struct server_packet_error *error);
/* Whether the SQLSTATE is of the class of user-defined exceptions. */
bool server_packet_is_raised(const struct server_packet_error *error);
bool server_packet_ends_connection(const struct server_packet_error *error);

#endif
