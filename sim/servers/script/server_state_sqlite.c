/* server_state_sqlite.c - the PRAGMAs of an SQLite connection (server_state.h). */
#include "sim/servers/script/server_state.h"

/* The other PRAGMAs are commands, end with the transaction, or are stored in the database file. */
/* clang-format off */
static const char *const pragmas[] = {
    "analysis_limit", "automatic_index", "busy_timeout", "cache_size", "cache_spill", "cell_size_check",
    "checkpoint_fullfsync", "count_changes", "foreign_keys", "full_column_names", "fullfsync",
    "ignore_check_constraints", "journal_mode", "journal_size_limit", "legacy_alter_table", "locking_mode",
    "max_page_count", "mmap_size", "query_only", "read_uncommitted", "recursive_triggers",
    "reverse_unordered_selects", "secure_delete", "short_column_names", "synchronous", "temp_store", "threads",
    "trusted_schema", "wal_autocheckpoint", "writable_schema"};
/* clang-format on */

static bool read_pragma(struct server_link *link, const char *query, const char *name, struct server_state *state) {
    if (!server_ask(link, query, name)) {
        return false;
    }
    if (server_rows(&link->answer) == 0) { /* this build of SQLite lacks the PRAGMA */
        return true;
    }

    const char *value = server_first_value(&link->answer);
    SCOPED_TEXT(sql);
    text_add(&sql, "PRAGMA %s = %s", name, value);
    server_state_add(state, name, value, sql.bytes);
    return true;
}

static bool read_pragmas(struct server_link *link, struct server_state *state) {
    for (size_t i = 0; i < sizeof pragmas / sizeof *pragmas; i++) {
        if (!read_pragma(link, "PRAGMA @", pragmas[i], state)) {
            return false;
        }
    }

    /* This PRAGMA does not report its value. */
    return read_pragma(link, "SELECT 'a' NOT LIKE 'A'", "case_sensitive_like", state);
}

static bool read_changes(struct server_link *link, const struct sql_script *script, const struct server_state *start,
                         struct server_state *changes) {
    (void)script;
    struct server_state end = {0};
    bool good = read_pragmas(link, &end);
    server_state_add_changes(changes, start, &end);
    server_state_free(&end);
    return good;
}

const struct server_state_reader server_state_sqlite = {read_pragmas, read_changes};
