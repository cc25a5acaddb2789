#include "workloads/sql/sql_levels.h"

#include "sim/core/store/level.h"
#include "workloads/workload.h"

/* The levels that are possible at one place of the script, as bit sets. */
struct possible_levels {
    unsigned of_session;
    unsigned of_transaction; /* 0 between transactions */
    int open_branches;
};

static unsigned current_levels(const struct possible_levels *levels) {
    return levels->of_transaction != 0 ? levels->of_transaction : levels->of_session;
}

/* A statement inside a branch may be skipped, so the earlier levels stay possible. */
static unsigned levels_after(const struct possible_levels *levels, unsigned earlier, unsigned chosen) {
    if (levels->open_branches > 0) {
        return earlier | chosen;
    }
    return chosen;
}

static void take_named_level(struct possible_levels *levels, const struct sql_statement *statement,
                             enum sql_dialect dialect) {
    unsigned named = 1u << statement->traits.level;
    if (statement->command == SQL_BEGIN) {
        levels->of_transaction = levels_after(levels, levels->of_transaction, named);
        return;
    }
    if (statement->command == SQL_SET_SESSION || dialect == SQL_SQLSERVER) {
        levels->of_session = levels_after(levels, levels->of_session, named);
    }

    /* PostgreSQL ignores a SET TRANSACTION before the BEGIN. */
    bool is_ignored = dialect == SQL_POSTGRES && levels->of_transaction == 0;
    if (statement->command == SQL_SET_TRANSACTION && !is_ignored) {
        levels->of_transaction = levels_after(levels, current_levels(levels), named);
    }
}

static void take_statement(struct possible_levels *levels, const struct sql_statement *statement,
                           enum sql_dialect dialect) {
    enum sql_command command = statement->command;
    bool has_traits = command == SQL_BEGIN || command == SQL_SET_TRANSACTION || command == SQL_SET_SESSION;
    if (has_traits && statement->traits.level != LEVEL_OWN) {
        take_named_level(levels, statement, dialect);
        return;
    }

    switch (command) {
    case SQL_IF: levels->open_branches++; break;
    case SQL_ENDIF: levels->open_branches--; break;
    case SQL_SET_SESSION:
        if (statement->traits.resets_level) {
            levels->of_session = levels_after(levels, levels->of_session, SOURCE_DEFAULT_LEVEL);
        }
        break;
    case SQL_BEGIN:
        if (levels->of_transaction == 0 || levels->open_branches > 0) {
            levels->of_transaction |= levels->of_session;
        }
        break;
    case SQL_COMMIT:
    case SQL_ROLLBACK: levels->of_transaction = levels_after(levels, levels->of_transaction, 0); break;
    default: break;
    }
}

unsigned sql_levels_find(const struct sql_script *script, int type) {
    enum sql_dialect dialect = script->values.dialect;
    struct possible_levels set_up = {.of_session = SOURCE_DEFAULT_LEVEL};
    for (size_t i = 0; i < script->setup.count; i++) {
        take_statement(&set_up, script->setup.items[i], dialect);
    }

    struct possible_levels levels = {.of_session = set_up.of_session};
    unsigned used = 0;
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *statement = script->steps.items[i];
        if (statement->session != type) {
            continue;
        }
        take_statement(&levels, statement, dialect);
        if (statement->command == SQL_QUERY) {
            used |= current_levels(&levels);
        }
    }
    return used;
}
