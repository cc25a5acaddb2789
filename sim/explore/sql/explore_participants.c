#include "sim/explore/sql/explore_participants.h"

#include <string.h>

#include "sim/explore/sql/explore_plan.h"

/* ---- Turns ---- */

bool explore_participants_reaches_server(const struct sql_statement *statement) {
    bool is_set_with_query = !statement->is_meta && statement->contains.subquery;
    return !sql_command_is_client(statement->command) || is_set_with_query;
}

static bool goes_with_next(const struct sql_statement *statement) {
    enum sql_command command = statement->command;
    return command == SQL_NOTHING || command == SQL_BEGIN || !explore_participants_reaches_server(statement) ||
           sql_command_is_setting(command);
}

static void add_line(struct explore_participants *participants, struct sql_statement *const *statements, size_t count) {
    struct explore_line line = {.step = {statements, count}};
    for (size_t i = 0; i < count; i++) {
        line.ends_turn |= !goes_with_next(statements[i]);
    }
    if (count > 0) {
        vector_push(&participants->roles[statements[0]->session].lines, line);
    }
}

/* Client commands after the session's last statement, such as \endif, belong to the turn of that statement. */
static void close_turns(struct explore_role *role) {
    size_t count = role->lines.count;
    if (count == 0) {
        return;
    }
    while (count > 1 && !explore_participants_reaches_server(role->lines.items[count - 1].step.statements[0])) {
        count--;
    }
    role->lines.items[count - 1].ends_turn = false;
    role->lines.items[role->lines.count - 1].ends_turn = true;
}

/* ---- Further sessions ---- */

static bool is_migration(const struct explore_role *role) {
    for (size_t i = 0; i < role->lines.count; i++) {
        if (role->lines.items[i].step.statements[0]->command == SQL_DEFINE) {
            return true;
        }
    }
    return false;
}

static bool has_session(const struct sql_script *script, const char *name) {
    for (size_t i = 0; i < script->sessions.count; i++) {
        if (sql_same_name(script->sessions.items[i].name, name)) {
            return true;
        }
    }
    return false;
}

/* NAME_2, or the next such name that no session has. */
static const char *new_name(struct sql_script *script, int original) {
    for (size_t number = 2;; number++) {
        SCOPED_TEXT(name);
        text_add(&name, "%s_%zu", script->sessions.items[original].name, number);
        if (!has_session(script, name.bytes)) {
            return sql_arena_string(&script->arena, name.bytes, name.length);
        }
    }
}

static struct explore_lines copy_lines(struct sql_script *script, const struct explore_lines *lines, int session) {
    struct explore_lines copy = {0};
    struct sql_statement **statements = sql_arena_new(&script->arena, lines->count + 1, sizeof(struct sql_statement *));
    for (size_t i = 0; i < lines->count; i++) {
        statements[i] = sql_arena_copy(&script->arena, lines->items[i].step.statements[0], sizeof *statements[i]);
        statements[i]->session = session;

        struct explore_line line = lines->items[i];
        line.step = (struct sql_play_step){&statements[i], 1};
        if (line.hinted != NULL) {
            line.hinted = sql_arena_copy(&script->arena, line.hinted, sizeof *line.hinted);
            line.hinted->session = session;
        }
        vector_push(&copy, line);
    }
    return copy;
}

static void add_twin(struct explore_participants *participants, struct sql_script *script, int type,
                     struct sql_mistake *mistake) {
    struct explore_role *role = &participants->roles[type];
    role->twin = -1;
    if (is_migration(role)) {
        return;
    }
    if (script->sessions.count == SQL_SESSIONS_MAX) {
        sql_refuse(mistake, (struct sql_place){1, 1}, "a search has at most %d sessions, and each type counts twice",
                   SQL_SESSIONS_MAX);
        return;
    }

    struct sql_script_session twin = script->sessions.items[type];
    twin.name = new_name(script, type);
    role->twin = (int)script->sessions.count;
    sql_push(&script->arena, &script->sessions, twin);
    participants->roles[role->twin].lines = copy_lines(script, &role->lines, role->twin);
}

static const char *gset_of(const struct sql_statement *statement) {
    return statement->gset != NULL ? statement->gset : "";
}

static bool has_same_lines(const struct explore_role *a, const struct explore_role *b) {
    if (a->lines.count != b->lines.count) {
        return false;
    }
    for (size_t i = 0; i < a->lines.count; i++) {
        const struct sql_statement *left = a->lines.items[i].step.statements[0];
        const struct sql_statement *right = b->lines.items[i].step.statements[0];
        if (strcmp(left->text, right->text) != 0 || strcmp(gset_of(left), gset_of(right)) != 0) {
            return false;
        }
    }
    return true;
}

static bool is_named(const struct explore_participants *participants, int session) {
    return (participants->sessions >> session & 1) != 0;
}

/* Returns the nearest earlier session with the same lines, or -1. The sessions of an isolation spec never count as
 * equal, because each also has its own set-up. */
static int equal_of(const struct explore_participants *participants, const struct sql_script *script, int session) {
    if (script->is_spec) {
        return -1;
    }

    for (int i = session - 1; i >= 0; i--) {
        bool are_named = is_named(participants, i) && is_named(participants, session);
        bool is_same = are_named && has_same_lines(&participants->roles[i], &participants->roles[session]);
        bool is_twin = script->sessions.items[i].is_type && participants->roles[i].twin == session;
        if (is_same || is_twin) {
            return i;
        }
    }
    return -1;
}

/* Whether the search also tries a second copy of the session. Among sessions with equal lines, only the last gets a
 * copy. Three equal sessions need no further copy. */
static bool needs_copy(const struct explore_participants *participants, int session) {
    const struct explore_role *role = &participants->roles[session];
    for (int i = session + 1; i < participants->spare; i++) {
        if (participants->roles[i].equal == session) {
            return false;
        }
    }

    bool is_third = role->equal >= 0 && participants->roles[role->equal].equal >= 0;
    return is_named(participants, session) && !is_migration(role) && !is_third;
}

/* The script keeps room for the spare session, but counts it only in the playouts that use it. */
static void add_spare(struct explore_participants *participants, struct sql_script *script) {
    for (int i = 0; i < participants->spare; i++) {
        struct explore_role *role = &participants->roles[i];
        role->spare_lines = copy_lines(script, &role->lines, participants->spare);
        bool is_twin = script->sessions.items[i].is_type && role->equal >= 0;
        role->spare_name = new_name(script, is_twin ? role->equal : i);
        if (needs_copy(participants, i)) {
            vector_push(&participants->originals, i);
        }
    }
    sql_push(&script->arena, &script->sessions, (struct sql_script_session){0});
    script->sessions.count--;
}

/* ---- The participants ---- */

static void add_hint(struct explore_participants *participants, struct sql_script *script, struct explore_line *line) {
    struct explore_hint hint = {.statement = line->step.statements[0]};
    while (line->hint < participants->hints.count &&
           strcmp(participants->hints.items[line->hint].statement->text, hint.statement->text) != 0) {
        line->hint++;
    }

    if (line->step.count == 1 && line->hint < EXPLORE_HINTS_MAX) {
        line->hinted = explore_plan_other(script, hint.statement, &hint.words);
    }
    if (line->hinted != NULL && line->hint == participants->hints.count) {
        vector_push(&participants->hints, hint);
    }
}

void explore_participants_init(struct explore_participants *participants, struct sql_script *script,
                               struct sql_mistake *mistake) {
    for (size_t i = 0; i < script->spec_steps.count; i++) {
        add_line(participants, script->spec_steps.items[i].statements.items,
                 script->spec_steps.items[i].statements.count);
    }
    if (!script->is_spec) {
        for (size_t i = 0; i < script->steps.count; i++) {
            add_line(participants, &script->steps.items[i], /*count=*/1);
        }
    }

    /* A transaction type gets a twin: a second session with the same lines, so that it can run against itself. */
    int written_sessions = (int)script->sessions.count; /* add_twin appends further ones */
    for (int i = 0; i < written_sessions; i++) {
        if (script->sessions.items[i].is_type) {
            vector_push(&participants->types, i);
            add_twin(participants, script, i, mistake);
        } else {
            participants->sessions |= UINT64_C(1) << i;
        }
    }

    for (size_t i = 0; i < script->sessions.count; i++) {
        close_turns(&participants->roles[i]);
        participants->roles[i].equal = equal_of(participants, script, (int)i);
        for (size_t k = 0; k < participants->roles[i].lines.count; k++) {
            add_hint(participants, script, &participants->roles[i].lines.items[k]);
        }
    }

    participants->numbers_clients = sql_script_client_id(script) != SIZE_MAX;
    /* The spare session follows all others. It runs a type for the third time, or a copy of a named session. */
    participants->spare = (int)script->sessions.count;
    if (!script->is_spec && participants->spare < SQL_SESSIONS_MAX) {
        add_spare(participants, script);
    }
}

void explore_participants_free(struct explore_participants *participants) {
    for (size_t i = 0; i < SQL_SESSIONS_MAX; i++) {
        vector_free(&participants->roles[i].lines);
        vector_free(&participants->roles[i].spare_lines);
    }
    vector_free(&participants->types);
    vector_free(&participants->originals);
    vector_free(&participants->hints);
    explore_ranges_free(&participants->ranges);
}

const struct sql_statement *explore_participants_turn(const struct explore_role *role, size_t line) {
    for (;; line++) {
        const struct explore_line *own = &role->lines.items[line];
        for (size_t i = 0; i < own->step.count; i++) {
            bool is_last = own->ends_turn && i + 1 == own->step.count;
            if (is_last || !goes_with_next(own->step.statements[i])) {
                return own->step.statements[i];
            }
        }
    }
}

void explore_participants_add_bounds(const struct explore_participants *participants, const struct sql_script *script,
                                     struct text *out) {
    if (participants->types.count == 1) {
        text_add(out, "Two sessions run %s.", script->sessions.items[participants->types.items[0]].name);
    } else if (participants->types.count > 1) {
        text_add(out, "Two sessions run each pair of the %zu types, also a type with itself.",
                 participants->types.count);
    }
    explore_ranges_add_bounds(&participants->ranges, out);
}
