#include "sim/servers/guard/server_database.h"

#include <string.h>

#include "sim/servers/guard/server_fence.h"

#define SEPARATORS "; \t\r"

/* Whether the rest of a \connect is empty or only a user. A host or a port may lead to another server. */
static bool stays_on_server(const char *rest) {
    const char *user = rest + strspn(rest, SEPARATORS);
    const char *host = user + strcspn(user, SEPARATORS);
    bool is_behind_name = user > rest || *rest == '\0';
    return is_behind_name && host[strspn(host, SEPARATORS)] == '\0';
}

static bool connects_to(const char *arguments, const char *database) {
    static const struct {
        const char *before, *behind;
    } forms[] = {{"", ""}, {"\"", "\""}, {"'", "'"}, {"-reuse-previous=on \"dbname='", "'\""} /* pg_dump */};

    arguments += strspn(arguments, SEPARATORS);
    bool keeps_database = *arguments == '\0' || (*arguments == '-' && stays_on_server(arguments + 1));
    if (keeps_database) {
        return true;
    }

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        SCOPED_TEXT(form);
        text_add(&form, "%s%s%s", forms[i].before, database, forms[i].behind);
        if (strncmp(arguments, form.bytes, form.length) == 0 && stays_on_server(arguments + form.length)) {
            return true;
        }
    }
    return false;
}

/* The message does not quote the line, because a \connect may have a password. */
static void refuse_choice(const struct server_consent *consent, struct sql_place place, const char *database) {
    sql_refuse(consent->mistake, place,
               "this line may choose another database than %s, which the URL names, so nothing was run. Correct the "
               "URL, or remove the line",
               database);
}

/* Whether the word is the database of a table, as in UPDATE shop.item, or in PostgreSQL UPDATE shop.public.item. */
static bool qualifies_table(const struct server_words *words, size_t at) {
    if (!SERVER_HAS(words, at + 1, ".") || (words->dialect == SQL_POSTGRES && !SERVER_HAS(words, at + 3, "."))) {
        return false;
    }
    if (SERVER_HAS(words, at - 1, "from")) { /* in brackets, it may belong to a function such as EXTRACT */
        return SERVER_FIND(words, 0, "from") == at - 1 && !SERVER_HAS(words, at - 2, "distinct");
    }
    return SERVER_HAS(words, at - 1, "update", "into", "join") && !SERVER_HAS(words, at - 2, "key");
}

/* The fence knows only the databases that the user can see. With any other, this statement would fail, but the
 * statements around it would change the tables. */
static void check_tables(const struct server_consent *consent, const struct server_words *words, const char *database) {
    for (size_t at = 0; at < words->count; at++) {
        if (!qualifies_table(words, at) ||
            server_words_is_among(words, at,
                                  SERVER_PHRASES(database, "information_schema", "performance_schema", "sys"))) {
            continue;
        }
        sql_refuse(consent->mistake, words->items[at].place,
                   "`%s' is another database than %s, which the URL names, so nothing was run. Correct the URL, or "
                   "remove the name",
                   server_words_text(words, at), database);
    }
}

void server_database_check(const struct server_consent *consent, const char *database) {
    struct sql_script *script = consent->script;
    for (size_t i = 0; i < script->connects.count; i++) {
        if (!connects_to(script->connects.items[i]->name, database)) {
            refuse_choice(consent, script->connects.items[i]->place, database);
        }
    }

    /* The fence has refused each USE of a session. */
    for (size_t i = 0; i < script->setup.count; i++) {
        struct sql_arena arena = {0};
        struct server_words words = server_consent_words(consent, script->setup.items[i], &arena);
        if (SERVER_HAS(&words, 0, "use", "connect") && strcmp(server_words_text(&words, 1), database) != 0) {
            refuse_choice(consent, script->setup.items[i]->place, database);
        }
        sql_arena_free(&arena);
    }

    struct sql_arena arena = {0};
    struct sql_statements sent = server_fence_sent(consent->target, script);
    for (size_t i = 0; i < sent.count; i++) {
        struct server_words words = server_consent_words(consent, sent.items[i], &arena);
        check_tables(consent, &words, database);
    }
    sql_arena_free(&arena);
}
