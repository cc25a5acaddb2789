#include "sim/explore/sql/explore_blind_spots.h"

#include <inttypes.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/explore/sql/explore_ddl.h"
#include "sim/explore/sql/explore_unit.h"
#include "sim/sql/compile/sql_plan.h"

static void begin_clause(struct text *out) {
    if (out->length > 0) {
        text_add(out, "; ");
    }
}

/* ---- Statements without BEGIN ---- */

/* The table that the statement changes, or NULL. */
static const struct sql_relation *target_of(const struct sql_play_statement *record) {
    if (record->program == NULL || !sql_query_changes(record->program->query)) {
        return NULL;
    }
    return record->program->query->target->relation;
}

static bool changes_table_of(const struct sql_play_statement *write, const struct sql_play_statement *other) {
    const struct sql_relation *target = target_of(write);
    if (target == NULL || other->program == NULL) {
        return false;
    }

    for (size_t i = 0; i < other->program->loops.count; i++) {
        if (other->program->loops.items[i]->source->relation == target) {
            return true;
        }
    }
    return target_of(other) == target;
}

static bool has_conflict(const struct sql_play *play, const struct sql_play_statement *record) {
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *other = &play->statements.items[i];
        bool conflicts = changes_table_of(record, other) || changes_table_of(other, record);
        if (conflicts && other->statement->session != record->statement->session) {
            return true;
        }
    }
    return false;
}

/* The session's next write, or NULL. */
static const struct sql_play_statement *next_write(const struct sql_play *play, size_t after) {
    for (size_t i = after + 1; i < play->statements.count; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        if (record->statement->session == play->statements.items[after].statement->session &&
            target_of(record) != NULL) {
            return record;
        }
    }
    return NULL;
}

/* Warns of the first autocommit statement that its session follows with a write, although no write visibly depends on
 * it. The application may still rely on the two running together, which the search cannot know. */
static void add_separate_statements(const struct sql_play *play, struct text *out) {
    struct explore_dependency *dependencies = explore_unit_dependencies(play);
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *first = &play->statements.items[i];
        bool has_dependent_write = dependencies[i].write > 0;
        if (first->stays_open || has_dependent_write || first->program == NULL) {
            continue;
        }
        const struct sql_play_statement *write = next_write(play, i);
        if (write == NULL) {
            continue;
        }

        uint32_t line = first->statement->place.line;
        bool may_conflict = has_conflict(play, first) || has_conflict(play, write);
        bool is_write = target_of(first) != NULL;
        if (is_write && may_conflict) {
            begin_clause(out);
            text_add(out,
                     "only an invariant shows whether another session can do harm between the write in line %" PRIu32
                     " and the next write",
                     line);
            break;
        }
        bool sets_no_variable = first->statement->stores.count == 0;
        if (sets_no_variable && has_conflict(play, first)) {
            begin_clause(out);
            text_add(out,
                     "if the application acts on the result of line %" PRIu32
                     ", write that with \\gset and \\if, or add an invariant",
                     line);
            break;
        }
    }
    mem_free(dependencies);
}

/* Whether the branches of the \if at `start` insert a row and fetch a value, and a write follows them. */
static bool creates_row_for_write(const struct sql_play *play, size_t start) {
    bool inserts = false;
    bool fetches = false;
    int depth = 0;
    for (size_t i = start; i < play->statements.count; i++) {
        const struct sql_statement *statement = play->statements.items[i].statement;
        if (statement->session != play->statements.items[start].statement->session) {
            continue;
        }

        if (statement->command == SQL_IF) {
            depth++;
        } else if (statement->command == SQL_ENDIF) {
            depth--;
        }
        if (depth == 0) {
            return inserts && fetches && next_write(play, i) != NULL;
        }
        inserts |= statement->query != NULL && statement->query->verb == SQL_INSERT;
        fetches |= statement->stores.count > 0;
    }
    return false;
}

/* Warns of the first \if that inserts a row and fetches a value. The search assumes that an existing row would have
 * given the same value. */
static void add_created_row(const struct sql_play *play, struct text *out) {
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *record = &play->statements.items[i];
        if (record->statement->command == SQL_IF && !record->stays_open && creates_row_for_write(play, i)) {
            begin_clause(out);
            text_add(out,
                     "ccsim assumes that the \\if in line %" PRIu32
                     " only creates a missing row and fetches its id. If it chooses another value, add an invariant",
                     record->statement->place.line);
            return;
        }
    }
}

/* ---- Timeouts ---- */

static bool runs_ddl(const struct sql_script *script, int session) {
    for (size_t i = 0; i < script->steps.count; i++) {
        if (script->steps.items[i]->session == session && explore_ddl_is_migration(script, script->steps.items[i])) {
            return true;
        }
    }
    return false;
}

/* The timeout of a migration does not count, because it only causes a retry. */
static bool sets_timeout(const struct sql_script *script, const struct sql_statements *statements) {
    static const char *const names[] = {"lock_timeout", "statement_timeout", "innodb_lock_wait_timeout",
                                        "lock_wait_timeout", "busy_timeout"};
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *statement = statements->items[i];
        if (statement->command != SQL_SETTING || statement->setting == NULL ||
            strpbrk(statement->setting, "123456789") == NULL) {
            continue;
        }

        for (size_t k = 0; k < sizeof names / sizeof *names; k++) {
            if (sql_same_name(statement->name, names[k]) && !runs_ddl(script, statement->session)) {
                return true;
            }
        }
    }
    return false;
}

void explore_blind_spots_add(const struct sql_play *play, struct text *out) {
    const struct sql_script *script = play->script;
    if (script->invariants.count == 0) {
        add_separate_statements(play, out);
        add_created_row(play, out);
    }

    if (sets_timeout(script, &script->setup) || sets_timeout(script, &script->steps)) {
        begin_clause(out);
        text_add(out,
                 "statements take no time in the search, so add a \\sleep where a transaction may outlast a timeout");
    }
}
