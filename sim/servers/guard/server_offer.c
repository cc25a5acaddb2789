#include "sim/servers/guard/server_offer.h"

#include "sim/servers/guard/server_dump.h"
#include "sim/servers/guard/server_fence.h"

/* These timeouts end a connection, and with it the command, because ccsim does not reconnect. */
static bool sets_fatal_timeout(const struct server_words *words) {
    static const char *const names[] = {"idle_in_transaction_session_timeout",
                                        "transaction_timeout",
                                        "idle_session_timeout",
                                        "wait_timeout",
                                        "@@wait_timeout",
                                        "idle_transaction_timeout",
                                        "idle_write_transaction_timeout",
                                        "idle_readonly_transaction_timeout",
                                        NULL};
    for (size_t at = 0; at < words->count; at++) {
        bool is_assigned = SERVER_HAS(words, 0, "set") || SERVER_HAS(words, at - 2, "set_config (");
        if (is_assigned && server_words_is_among(words, at, names) &&
            !SERVER_HAS(words, at + 2, "0", "'0'", "default")) {
            return true;
        }
    }
    return false;
}

static bool may_lose_connection(const struct server_target *target, struct sql_script *script) {
    struct sql_statements sent = server_fence_sent(target, script);
    bool may_lose = false;
    for (size_t i = 0; i < sent.count && !may_lose; i++) {
        struct sql_arena arena = {0};
        struct server_words words =
            server_words_split(&arena, sent.items[i]->text, sent.items[i]->place, target->driver->dialect);
        may_lose = sets_fatal_timeout(&words);
        sql_arena_free(&arena);
    }
    return may_lose;
}

bool server_offer_is_valid(const struct server_driver *driver, struct sql_script *script) {
    struct server_target target = {.driver = driver};
    text_add(&target.folder.path, "temporary"); /* only a temporary target has a folder */

    struct sql_mistake mistake = {0};
    server_dump_skip_database(&target, script);
    server_dump_adapt(&target, script, &mistake);
    server_fence_check(&target, script, &mistake);
    bool is_valid = !mistake.found && !may_lose_connection(&target, script);

    text_free(&target.folder.path);
    text_free(&mistake.message);
    return is_valid;
}
