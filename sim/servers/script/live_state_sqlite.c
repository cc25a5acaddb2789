/* live_state_sqlite.c - the PRAGMAs of an SQLite connection (live_state.h). */
#include "sim/servers/script/live_state.h"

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

static bool read_pragma(struct live_link *link, const char *query, const char *name, struct live_state *state) {
    if (!live_ask(link, query, name)) {
        return false;
    }
    if (live_rows(&link->answer) == 0) { /* this build of SQLite lacks the PRAGMA */
        return true;
    }

    const char *value = live_cell(&link->answer, 1, 0);
    SCOPED_TEXT(sql);
    text_add(&sql, "PRAGMA %s = %s", name, value);
    live_state_add(state, name, value, sql.bytes);
    return true;
}

static bool read_pragmas(struct live_link *link, struct live_state *state) {
    for (size_t i = 0; i < sizeof pragmas / sizeof *pragmas; i++) {
        if (!read_pragma(link, "PRAGMA @", pragmas[i], state)) {
            return false;
        }
    }

    /* This PRAGMA does not report its value. */
    return read_pragma(link, "SELECT 'a' NOT LIKE 'A'", "case_sensitive_like", state);
}

static bool read_changes(struct live_link *link, const struct sql_script *script, const struct live_state *start,
                         struct live_state *changes) {
    (void)script;
    struct live_state end = {0};
    bool good = read_pragmas(link, &end);
    live_state_add_changes(changes, start, &end);
    live_state_free(&end);
    return good;
}

const struct live_state_reader live_state_sqlite = {read_pragmas, read_changes};
