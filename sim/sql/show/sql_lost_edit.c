/* sql_lost_edit.c - finds an edit that a session may have overwritten, although the play is serializable (sql_words.h).
 *
 * The certifier judges transactions. It sees nothing wrong if a session reads a row in one, and writes it in another. */
#include "sim/core/base/digest.h"
#include "sim/core/base/id_map.h"
#include "sim/core/base/memory.h"
#include "sim/sql/show/sql_words.h"

struct edit_search {
    const struct sql_play *play;
    uint32_t *commits;                       /* for each statement: the statement that committed it, or SQL_PLAY_NONE */
    const struct sql_play_access **previous; /* for each access: the access to its row before it, or NULL */
};

static void find_commits(struct edit_search *search) {
    uint32_t next[SQL_SESSIONS_MAX];
    for (size_t i = 0; i < SQL_SESSIONS_MAX; i++) {
        next[i] = SQL_PLAY_NONE;
    }

    for (uint32_t i = (uint32_t)search->play->statements.count; i-- > 0;) {
        const struct sql_play_statement *record = &search->play->statements.items[i];
        bool is_ok = record->outcome == SQL_PLAY_OK;
        uint32_t *commit = &next[record->statement->session];
        if (record->rolls_back || (is_ok && record->statement->command == SQL_ROLLBACK)) {
            *commit = SQL_PLAY_NONE;
        } else if (is_ok && !record->stays_open) {
            *commit = i;
        }
        search->commits[i] = is_ok ? *commit : SQL_PLAY_NONE;
    }
}

static const struct sql_play_statement *record_of(const struct sql_play *play, const struct sql_play_access *access) {
    return &play->statements.items[access->statement];
}

/* Returns the row's latest earlier access that is a write, or that is a read by the same session. Or NULL. */
static const struct sql_play_access *find_before(const struct edit_search *search, const struct sql_play_access *access,
                                                 bool wants_write) {
    const struct sql_play *play = search->play;
    int session = record_of(play, access)->statement->session;
    while ((access = search->previous[access - play->accesses.items]) != NULL) {
        bool is_own = record_of(play, access)->statement->session == session;
        if (access->writes == wants_write && (wants_write || is_own)) {
            break;
        }
    }
    return access;
}

static bool add_if_lost(const struct edit_search *search, const struct sql_play_access *write, struct text *out) {
    const struct sql_play *play = search->play;
    int session = record_of(play, write)->statement->session;
    const struct sql_play_access *other = find_before(search, write, /*wants_write=*/true);
    if (other == NULL || record_of(play, other)->statement->session == session) {
        return false;
    }
    const struct sql_play_access *read = find_before(search, write, /*wants_write=*/false);
    if (read == NULL || search->commits[read->statement] == search->commits[write->statement]) {
        return false;
    }
    bool has_seen_it =
        other < read && (search->commits[other->statement] < read->statement || record_of(play, read)->waited);
    if (has_seen_it) {
        return false;
    }

    text_add(out, "%s read a row", sql_words_session(play, session));
    sql_words_add_step(play, read->statement, out);
    text_add(out, " and wrote it");
    sql_words_add_step(play, write->statement, out);
    text_add(out, " in separate transactions, so the change that %s made in between",
             sql_words_session(play, record_of(play, other)->statement->session));
    sql_words_add_step(play, other->statement, out);
    text_add(out, " may be lost");
    return true;
}

void sql_lost_edit_add(const struct sql_play *play, struct text *out) {
    struct edit_search search = {.play = play,
                                 .commits = mem_new(play->statements.count, sizeof(uint32_t)),
                                 .previous = mem_new(play->accesses.count, sizeof(void *))};
    find_commits(&search);

    struct id_map latest = {0};
    for (size_t i = 0; i < play->accesses.count; i++) {
        struct sql_play_access *access = &play->accesses.items[i];
        const struct sql_play_statement *record = record_of(play, access);
        bool is_shown_read = !access->writes && !sql_record_is_change(record) && record->rows.count > 0;
        if (search.commits[access->statement] == SQL_PLAY_NONE || (!access->writes && !is_shown_read)) {
            continue;
        }

        uint64_t row = digest_add(digest_add(0, (uint64_t)access->table), (uint64_t)access->key) | 1;
        struct id_entry *entry = id_map_find_or_add(&latest, row);
        search.previous[i] = entry->item;
        entry->item = access;
        if (access->writes && add_if_lost(&search, access, out)) {
            break;
        }
    }

    id_map_free(&latest);
    mem_free(search.previous);
    mem_free(search.commits);
}
