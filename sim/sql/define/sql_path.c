/* sql_path.c - finds the search paths under which each statement may run (sql_path.h).
 *
 * A rollback undoes SET, and any end of a transaction undoes SET LOCAL. Where the text does not tell which of two
 * paths holds, both count as possible. */
#include "sim/sql/define/sql_path.h"

#include <string.h>

/* {0} is the state of a place that no execution reaches. */
struct sql_path_state {
    struct sql_path_set now, after_commit, after_rollback;
    struct sql_path_set saved, saved_after_commit; /* at any savepoint of the transaction */
    bool may_be_outside;                           /* of a transaction block */
};

/* An open \if. */
struct sql_path_branch {
    struct sql_path_state untaken; /* if no condition has been true so far */
    struct sql_path_state taken;   /* at the ends of the earlier branches */
};

struct sql_path_session {
    struct sql_path_state state;
    struct {
        SQL_LIST(struct sql_path_branch);
    } branches;
    bool goes_on_after_errors;
};

static const struct sql_search_path default_path = {0};
static const struct sql_search_path unknown_path = {.is_unknown = true};

/* Sets share their items, so this copies the set before it grows. */
static struct sql_path_set with(struct sql_arena *arena, struct sql_path_set set, const struct sql_search_path *path) {
    for (size_t i = 0; i < set.count; i++) {
        if (set.items[i] == path) {
            return set;
        }
    }
    set.capacity = set.count;
    sql_push(arena, &set, path);
    return set;
}

static struct sql_path_set only(struct sql_arena *arena, const struct sql_search_path *path) {
    return with(arena, (struct sql_path_set){0}, path);
}

static struct sql_path_set unite(struct sql_arena *arena, struct sql_path_set a, struct sql_path_set b) {
    for (size_t i = 0; i < b.count; i++) {
        a = with(arena, a, b.items[i]);
    }
    return a;
}

static struct sql_path_state either(struct sql_arena *arena, struct sql_path_state a, struct sql_path_state b) {
    return (struct sql_path_state){.now = unite(arena, a.now, b.now),
                                   .after_commit = unite(arena, a.after_commit, b.after_commit),
                                   .after_rollback = unite(arena, a.after_rollback, b.after_rollback),
                                   .saved = unite(arena, a.saved, b.saved),
                                   .saved_after_commit = unite(arena, a.saved_after_commit, b.saved_after_commit),
                                   .may_be_outside = a.may_be_outside || b.may_be_outside};
}

static struct sql_path_state outside(struct sql_path_set paths) {
    return (struct sql_path_state){
        .now = paths, .after_commit = paths, .after_rollback = paths, .may_be_outside = true};
}

static bool sets_path(const struct sql_statements *statements) {
    for (size_t i = 0; i < statements->count; i++) {
        if (statements->items[i]->search_path != NULL) {
            return true;
        }
    }
    return false;
}

static bool has_path(const struct sql_script *script) { return sets_path(&script->setup) || sets_path(&script->steps); }

struct sql_path_walk sql_path_begin(struct sql_draft *draft, struct sql_script *script) {
    struct sql_path_walk walk = {.draft = draft,
                                 .script = script,
                                 .is_active = draft->dialect == SQL_POSTGRES || has_path(script),
                                 .setup = sql_arena_new(draft->arena, 1, sizeof *walk.setup),
                                 .sessions =
                                     sql_arena_new(draft->arena, script->sessions.count, sizeof *walk.sessions)};
    walk.setup->state = outside(only(draft->arena, &default_path));
    if (walk.is_active) {
        sql_push(draft->arena, &walk.spellings, "public");
    }
    return walk;
}

void sql_path_start_sessions(struct sql_path_walk *walk) {
    const struct sql_script *script = walk->script;
    struct sql_arena *arena = walk->draft->arena;
    struct sql_path_set inherited = walk->setup->state.after_commit;

    /* A connection runs one transaction type after another. A type that fails never reaches its own RESET. */
    struct sql_path_set leaked = inherited;
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *step = script->steps.items[i];
        if (step->search_path != NULL && !step->is_local) {
            leaked = with(arena, leaked, step->search_path);
        }
        if (step->command == SQL_USE) {
            walk->database = NULL;
        }
    }

    for (size_t i = 0; i < script->sessions.count; i++) {
        bool is_type = script->sessions.items[i].is_type;
        walk->sessions[i].state = outside(is_type ? leaked : inherited);
        walk->sessions[i].goes_on_after_errors = !is_type;
    }
}

static struct sql_path_session *session_of(const struct sql_path_walk *walk, int session) {
    return session == SQL_NO_SESSION ? walk->setup : &walk->sessions[session];
}

struct sql_path_set sql_path_current(const struct sql_path_walk *walk, int session) {
    /* The steps of a spec run in any order. */
    if (walk->script->is_spec && session != SQL_NO_SESSION && sets_path(&walk->script->steps)) {
        return only(walk->draft->arena, &unknown_path);
    }

    struct sql_path_set paths = session_of(walk, session)->state.now;
    for (size_t i = 0; i < paths.count && walk->log_in != NULL; i++) {
        if (paths.items[i]->schemas.count == 0) {
            return with(walk->draft->arena, paths, walk->log_in);
        }
    }
    return paths;
}

static void set_path(struct sql_arena *arena, struct sql_path_state *state, const struct sql_search_path *path,
                     bool is_local) {
    /* Outside a block, SET LOCAL has an effect only if a driver or a migration tool has begun a transaction. */
    if (is_local && state->may_be_outside) {
        state->now = with(arena, state->now, path);
        return;
    }

    state->now = only(arena, path);
    if (!is_local) {
        state->after_commit = state->now;
    }
    if (state->may_be_outside) {
        state->after_rollback = with(arena, state->after_rollback, path);
    }
}

static void follow_branch(struct sql_arena *arena, struct sql_path_session *session, enum sql_command command) {
    if (command == SQL_IF) {
        sql_push(arena, &session->branches, (struct sql_path_branch){.untaken = session->state});
        return;
    }
    if (session->branches.count == 0) {
        return; /* the session reports this mistake */
    }

    struct sql_path_branch *branch = &session->branches.items[session->branches.count - 1];
    branch->taken = either(arena, branch->taken, session->state);
    session->state = branch->untaken;
    if (command == SQL_ELSE) {
        branch->untaken = (struct sql_path_state){0};
    } else if (command == SQL_ENDIF) {
        session->state = either(arena, branch->taken, branch->untaken);
        session->branches.count--;
    }
}

static void follow_transaction(struct sql_arena *arena, struct sql_path_session *session, enum sql_command command) {
    struct sql_path_state *state = &session->state;
    switch (command) {
    case SQL_BEGIN:
        if (state->may_be_outside) {
            state->after_rollback = state->after_commit;
        }
        state->may_be_outside = false;
        break;
    case SQL_COMMIT:
        if (session->goes_on_after_errors) { /* after an error, COMMIT rolls back */
            state->after_commit = unite(arena, state->after_commit, state->after_rollback);
        }
        *state = outside(state->after_commit);
        break;
    case SQL_ROLLBACK: *state = outside(state->after_rollback); break;
    case SQL_SAVEPOINT:
        state->saved = unite(arena, state->saved, state->now);
        state->saved_after_commit = unite(arena, state->saved_after_commit, state->after_commit);
        break;
    case SQL_ROLLBACK_TO:
        if (state->saved.count > 0) {
            state->now = state->saved;
            state->after_commit = state->saved_after_commit;
        }
        break;
    case SQL_RETRY: *state = (struct sql_path_state){0}; break;
    default: break;
    }
}

/* Whether the statement runs code that ccsim skips, such as a DO block, and that code may set the path. */
static bool may_hide_path(const struct sql_statement *statement) {
    bool runs_code = statement->skips.count > 0 && statement->skips.items[0].action == SQL_SKIP_RUNS;
    return runs_code && strcasestr(statement->text, "search_path") != NULL;
}

/* ccsim compares names without their case, so it would take two such schemas for one. */
void sql_path_check_spelling(struct sql_path_walk *walk, const char *name, const struct sql_statement *statement) {
    SCOPED_TEXT(bracketed); /* unlike double quotes, brackets do not make the case count */
    text_add(&bracketed, "[%s]", name);
    if (strstr(statement->text, bracketed.bytes) != NULL) {
        return;
    }
    for (size_t i = 0; i < walk->spellings.count; i++) {
        const char *known = walk->spellings.items[i];
        if (strcmp(known, name) == 0) {
            return;
        }
        if (sql_same_name(known, name)) {
            bool runs_on_server = statement->created_schema != NULL || statement->search_path != NULL;
            sql_refuse_as(
                walk->draft->mistake, runs_on_server ? SQL_MISTAKE_UNMODELLED : SQL_MISTAKE_WRONG, statement->place,
                "the schemas \"%s\" and \"%s\" differ only in case. Rename one, or spell them alike", known, name);
            return;
        }
    }
    sql_push(walk->draft->arena, &walk->spellings, name);
}

static void check_spellings(struct sql_path_walk *walk, const struct sql_statement *statement) {
    if (statement->created_schema != NULL) {
        sql_path_check_spelling(walk, statement->created_schema, statement);
    }

    /* A path folds its words to lower case, but MySQL's CREATE SCHEMA does not. */
    const struct sql_search_path *path = statement->search_path;
    if (path == NULL || sql_is_innodb(walk->draft->dialect)) {
        return;
    }
    for (size_t i = 0; i < path->schemas.count; i++) {
        sql_path_check_spelling(walk, path->schemas.items[i], statement);
    }
}

static void follow_use(struct sql_path_walk *walk, const char *database) {
    struct sql_draft *draft = walk->draft;
    walk->is_active = has_path(walk->script); /* without a path, the file was written for another product */
    bool qualifiers_are_schemas = walk->is_active || sql_draft_written(draft) == SQL_SQLSERVER;
    walk->database = qualifiers_are_schemas || draft->is_in_session ? NULL : database;

    /* The tables before the first USE may belong to its database, unless the files have created that database. */
    bool may_own_tables = draft->home == NULL && !sql_names_have(&walk->created_schemas, database);
    if (may_own_tables || draft->schema->relations.count == 0) {
        draft->home = walk->database;
    }
}

void sql_path_follow(struct sql_path_walk *walk, const struct sql_statement *statement) {
    check_spellings(walk, statement);

    struct sql_arena *arena = walk->draft->arena;
    struct sql_path_session *session = session_of(walk, statement->session);
    const struct sql_search_path *path = may_hide_path(statement) ? &unknown_path : statement->search_path;
    if (statement->created_schema != NULL) {
        sql_push(arena, &walk->created_schemas, statement->created_schema);
    } else if (path != NULL && path->is_for_log_ins) {
        walk->log_in = walk->log_in == NULL ? path : &unknown_path;
    } else if (path != NULL) {
        set_path(arena, &session->state, path, statement->is_local);
    } else if (statement->command == SQL_USE) {
        follow_use(walk, statement->name);
    } else if (sql_command_branches(statement->command)) {
        follow_branch(arena, session, statement->command);
    } else {
        follow_transaction(arena, session, statement->command);
    }
}
