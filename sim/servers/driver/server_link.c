#include "sim/servers/driver/server_link.h"

#include <arpa/inet.h>
#include <math.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "sim/core/base/digest.h"
#include "sim/servers/driver/server_error.h"

enum { CONNECT_SECONDS = 20 };

struct server_link *server_link_open(const struct server_driver *driver, const struct server_address *address,
                                     struct server_deadline deadline, struct text *error) {
    struct server_link *link = mem_new(1, sizeof *link);
    link->driver = driver;
    link->deadline = (struct server_deadline){.until_ns = server_now_ns() + CONNECT_SECONDS * SERVER_SECOND_NS,
                                              .cleans_up = deadline.cleans_up};
    signal(SIGPIPE, SIG_IGN); /* otherwise a broken connection would kill a worker process */

    driver->open(link, address);
    link->deadline = deadline;
    if (server_answer_is_error(&link->answer)) {
        text_add(error, "cannot connect: %s", text_string(&link->answer.message));
        server_disconnect(link);
        return NULL;
    }
    return link;
}

void server_disconnect(struct server_link *link) {
    if (link == NULL) {
        return;
    }
    if (link->handle != NULL) {
        link->driver->close(link);
    }
    server_answer_free(&link->answer);
    vector_free(&link->prepared);
    mem_free(link);
}

bool server_send(struct server_link *link, const char *sql) {
    if (link->answer.is_lost) {
        return true;
    }
    server_answer_clear(&link->answer);
    return link->driver->send(link, sql);
}

bool server_send_call(struct server_link *link, const struct server_call *call) {
    if (link->answer.is_lost) {
        return true;
    }
    server_answer_clear(&link->answer);
    return link->driver->call(link, call);
}

bool server_link_wait(struct server_link *link) {
    if (server_wait(link->descriptor, link->events, link->deadline)) {
        return true;
    }
    bool is_interrupted = !link->deadline.cleans_up && server_interrupted();
    server_lose(&link->answer, "ccsim", is_interrupted ? "interrupted" : "the server does not answer");
    return false;
}

bool server_run(struct server_link *link, const char *sql) {
    bool done = server_send(link, sql);
    while (!done && server_link_wait(link)) {
        done = link->driver->resume(link);
    }
    return !server_answer_is_error(&link->answer);
}

bool server_ask(struct server_link *link, const char *pattern, const char *word) {
    SCOPED_TEXT(sql);
    for (const char *at = pattern; *at != '\0'; at++) {
        bool follows_at_sign = at > pattern && at[-1] == '@';
        bool is_placeholder = *at == '@' && at[1] != '@' && !follows_at_sign;
        if (is_placeholder) {
            text_add(&sql, "%s", word);
        } else {
            text_add_bytes(&sql, at, 1);
        }
    }
    return server_run(link, text_string(&sql));
}

unsigned server_link_port(const struct server_link *link) {
    return link->port != 0 ? link->port : link->driver->usual_port;
}

bool server_link_has_shortage(const struct server_link *link) {
    return server_error_is_shortage(link->answer.code, text_string(&link->answer.message));
}

bool server_link_blames_system(const struct server_link *link) {
    return link->answer.is_lost || server_link_has_shortage(link);
}

void server_add_cell(struct server_answer *answer, const char *value, bool is_number) {
    struct server_cell cell = {.at = SIZE_MAX, .is_number = is_number};
    if (value != NULL) {
        cell.at = answer->bytes.length;
        text_add_bytes(&answer->bytes, value, strlen(value) + 1);
    }
    vector_push(&answer->cells, cell);
}

void server_add_float(struct server_answer *answer, const char *value, double exact, bool is_rounded) {
    server_add_cell(answer, value, /* is_number */ true);
    struct server_cell *cell = &answer->cells.items[answer->cells.count - 1];
    cell->exact = exact;
    cell->is_rounded = is_rounded;
}

void server_add_binary(struct server_answer *answer, const unsigned char *bytes, size_t length) {
    static const char digits[] = "0123456789abcdef";

    /* The cell's text has the form \x00ff. */
    vector_push(&answer->cells, ((struct server_cell){.at = answer->bytes.length, .is_binary = true}));
    text_add_bytes(&answer->bytes, "\\x", 2);
    for (size_t i = 0; i < length; i++) {
        text_add_bytes(&answer->bytes, (char[]){digits[bytes[i] / 16], digits[bytes[i] % 16]}, 2);
    }
    text_add_bytes(&answer->bytes, "", 1);
}

void server_fail(struct server_answer *answer, const char *code, const char *message) {
    if (!server_answer_is_error(answer)) {
        snprintf(answer->code, sizeof answer->code, "%s", code);
        text_add(&answer->message, "%.*s", (int)strcspn(message, "\n"), message);
    }
}

size_t server_rows(const struct server_answer *answer) {
    if (answer->columns == 0) {
        return 0;
    }
    return answer->cells.count / answer->columns - 1; /* the first row has the names */
}

const char *server_cell(const struct server_answer *answer, size_t row, size_t column) {
    size_t at = answer->cells.items[row * answer->columns + column].at;
    /* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): a cell that is not NULL has bytes */
    return at == SIZE_MAX ? NULL : answer->bytes.bytes + at;
}

uint64_t server_answer_digest(uint64_t digest, const struct server_answer *answer) {
    for (size_t i = 0; i < answer->cells.count; i++) {
        size_t at = answer->cells.items[i].at;
        digest = at == SIZE_MAX ? digest_add(digest, 0) : text_digest(digest, answer->bytes.bytes + at);
    }
    return digest;
}

const char *server_exact_cell(const struct server_answer *answer, size_t row, size_t column,
                              char digits[SERVER_DIGITS_SIZE]) {
    const char *text = server_cell(answer, row, column);
    double exact = answer->cells.items[row * answer->columns + column].exact;
    bool has_exact_value = exact != 0 && isfinite(exact);
    if (text == NULL || !has_exact_value || strtod(text, NULL) == exact) {
        return text;
    }
    snprintf(digits, SERVER_DIGITS_SIZE, "%.16e", exact);
    return digits;
}

bool server_answer_lists(const struct server_answer *answer, const char *value) {
    for (size_t row = 1; row <= server_rows(answer); row++) {
        const char *cell = server_cell(answer, row, 0);
        if (cell != NULL && strcmp(cell, value) == 0) {
            return true;
        }
    }
    return false;
}

void server_lose(struct server_answer *answer, const char *code, const char *message) {
    server_fail(answer, code, message);
    answer->is_lost = true;
    answer->in_block = false;
}

void server_answer_note_losses(const struct server_answer *answer) {
    static bool has_noted_text;
    static bool has_noted_results;
    static bool has_noted_bits;

    if (answer->has_guessed_bits && !has_noted_bits) {
        has_noted_bits = true;
        fputs(
            "ccsim: note: ccsim may misread an expression of the type BIT, because the server sends 1 and 49 alike. Add `+ 0' to it\n",
            stderr);
    }

    if (answer->has_cut_text && !has_noted_text) {
        has_noted_text = true;
        fputs("ccsim: note: a text has a zero byte, and ccsim drops the rest of it. Select it as a binary string\n",
              stderr);
    }

    if (answer->has_more_results && !has_noted_results) {
        has_noted_results = true;
        fputs("ccsim: note: a statement returns several results, and ccsim keeps only the last one\n", stderr);
    }
}

void server_answer_clear(struct server_answer *answer) {
    answer->code[0] = '\0';
    text_clear(&answer->message);
    text_clear(&answer->context);
    answer->source[0] = '\0';
    answer->rolled_back = false;
    answer->is_raised = false;
    answer->is_unprepared = false;

    answer->count = 0;
    answer->matched = 0;
    answer->columns = 0;
    answer->cells.count = 0;
    text_clear(&answer->bytes);
    answer->has_cut_text = false;
    answer->has_guessed_bits = false;
    answer->has_more_results = false;
}

void server_answer_free(struct server_answer *answer) {
    text_free(&answer->message);
    text_free(&answer->context);
    text_free(&answer->bytes);
    vector_free(&answer->cells);
}

bool server_is_remote(const struct server_link *link) {
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } own = {.v6 = {0}}, peer = {.v6 = {0}};
    getsockname(link->descriptor, &own.any, &(socklen_t){sizeof own});
    getpeername(link->descriptor, &peer.any, &(socklen_t){sizeof peer});

    /* A connection to one of this machine's addresses has that address at both ends. */
    if (peer.any.sa_family == AF_INET) {
        bool is_loopback = ntohl(peer.v4.sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
        return !is_loopback && peer.v4.sin_addr.s_addr != own.v4.sin_addr.s_addr;
    }
    if (peer.any.sa_family == AF_INET6) {
        return memcmp(&peer.v6.sin6_addr, &own.v6.sin6_addr, sizeof peer.v6.sin6_addr) != 0;
    }
    return false;
}
