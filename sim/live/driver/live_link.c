#include "sim/live/driver/live_link.h"

#include <dlfcn.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

bool live_library(const char *file, const char *package, const char *names, void *functions, struct text *error) {
    void *library = dlopen(file, RTLD_NOW | RTLD_LOCAL);
    if (library == NULL) {
        text_add(error, "%s is missing. Install it: sudo apt-get install %s", file, package);
        return false;
    }
    for (char *slot = functions; *names != '\0'; slot += sizeof(void *)) {
        char name[64];
        size_t length = strcspn(names, " ");
        snprintf(name, sizeof name, "%.*s", (int)length, names);
        void *function = dlsym(library, name);
        if (function == NULL) {
            text_add(error, "%s is too old: it lacks %s", file, name);
            return false;
        }
        memcpy(slot, &function, sizeof function);
        names += length + (names[length] == ' ');
    }
    return true;
}

struct live_link *live_connect(const struct live_target *target, bool in_scratch, struct text *error) {
    struct live_link *link = mem_new(1, sizeof *link);
    link->driver = target->driver;
    if (!link->driver->open(link, target, in_scratch, error)) {
        live_disconnect(link);
        return NULL;
    }
    if (in_scratch && target->is_schema && !live_ask(link, "SET search_path = @", target->scratch)) {
        text_add(error, "%s", text_string(&link->answer.message));
        live_disconnect(link);
        return NULL;
    }
    return link;
}

void live_disconnect(struct live_link *link) {
    if (link == NULL) {
        return;
    }
    if (link->handle != NULL) {
        link->driver->close(link);
    }
    text_free(&link->answer.message);
    text_free(&link->answer.bytes);
    vector_free(&link->answer.cells);
    mem_free(link);
}

bool live_send(struct live_link *link, const char *sql) {
    struct live_answer *answer = &link->answer;
    answer->code[0] = '\0';
    answer->count = 0;
    answer->columns = answer->cells.count = 0;
    answer->rolled_back = false;
    text_clear(&answer->message);
    text_clear(&answer->bytes);
    return link->driver->send(link, sql);
}

bool live_run(struct live_link *link, const char *sql) {
    for (bool done = live_send(link, sql); !done; done = link->driver->resume(link)) {
        poll(&(struct pollfd){.fd = link->descriptor, .events = link->events}, 1, -1);
    }
    return link->answer.code[0] == '\0';
}

bool live_ask(struct live_link *link, const char *pattern, const char *word) {
    struct text sql = {0};
    for (const char *at = pattern; *at != '\0'; at++) {
        text_add_bytes(&sql, *at == '@' ? word : at, *at == '@' ? strlen(word) : 1);
    }
    bool good = live_run(link, text_string(&sql));
    text_free(&sql);
    return good;
}

void live_add_cell(struct live_answer *answer, const char *value, bool is_number) {
    vector_push(&answer->cells, ((struct live_cell){value != NULL ? answer->bytes.length : SIZE_MAX, is_number}));
    if (value != NULL) {
        text_add_bytes(&answer->bytes, value, strlen(value) + 1);
    }
}

void live_fail(struct live_answer *answer, const char *code, const char *message) {
    if (answer->code[0] == '\0') {
        snprintf(answer->code, sizeof answer->code, "%s", code);
        text_add(&answer->message, "%.*s", (int)strcspn(message, "\n"), message);
    }
}

size_t live_rows(const struct live_answer *answer) {
    return answer->columns > 0 ? answer->cells.count / answer->columns - 1 : 0;
}

const char *live_cell(const struct live_answer *answer, size_t row, size_t column) {
    size_t at = answer->cells.items[row * answer->columns + column].at;
    return at == SIZE_MAX ? NULL : answer->bytes.bytes + at;
}

int64_t live_now_ns(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}
