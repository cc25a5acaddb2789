#include "workloads/sql/sql_rare_pause.h"

#include <math.h>

#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/read/sql_autocommit.h"
#include "sim/sql/read/sql_flow.h"
#include "sim/sql/read/sql_grammar.h"
#include "sim/sql/read/sql_mention.h"

/* What the text shows about a value. */
struct pause_value {
    double low, high; /* of a CASE, the bounds of its largest arm */
    bool is_drawn, needs_rows, is_given;
    bool is_chosen; /* a draw chooses between the arms of a CASE, or between several assignments */
    bool is_set;    /* of a variable */
};

static const struct pause_value unknown_value = {.high = (double)INFINITY};

/* The current branch of an open \if. */
struct pause_branch {
    uint32_t if_line, first_line;
    bool is_drawn;
    size_t earlier_pauses;
};

enum { IN_BLOCK = 1, IS_MANUAL = 2 }; /* the facts of sql_flow */

struct pause_walk {
    const struct sql_script *script;
    struct source_pauses *pauses;
    struct sql_arena arena;
    struct pause_value *variables;
    struct sql_flow flow;
    VECTOR(struct pause_branch) branches;
    bool uses_given;
};

/* ---- Values ---- */

static bool calls_random(const struct sql_expr *expr) {
    if (expr->op != SQL_FUNCTION) {
        return false;
    }
    SCOPED_TEXT(call);
    text_add(&call, "%s()", expr->name);
    return sql_mentions_random(call.bytes);
}

static struct pause_value constant_of(const struct sql_values *values, int64_t constant) {
    if (sql_is_integer(constant)) {
        return (struct pause_value){.low = (double)constant, .high = (double)constant};
    }
    if (constant != SQL_NULL && sql_kind_of(values, constant) == SQL_DECIMAL) {
        double estimate = sql_decimal_estimate(values, constant);
        return (struct pause_value){.low = estimate, .high = estimate};
    }
    return unknown_value;
}

static void take_origins(struct pause_value *value, const struct pause_value *part) {
    value->is_drawn |= part->is_drawn;
    value->needs_rows |= part->needs_rows;
    value->is_given |= part->is_given;
    value->is_chosen |= part->is_chosen;
}

static void set_bounds(struct pause_value *value, double low, double high) {
    value->low = isnan(low) ? 0 : low;
    value->high = isnan(high) ? (double)INFINITY : high;
}

/* The lengths of pauses have no negative parts. */
static void apply_operator(enum sql_operator op, struct pause_value a, struct pause_value b, struct pause_value *out) {
    switch (op) {
    case SQL_ADD: set_bounds(out, a.low + b.low, a.high + b.high); break;
    case SQL_SUBTRACT: set_bounds(out, a.low - b.high, a.high - b.low); break;
    case SQL_MULTIPLY: set_bounds(out, a.low * b.low, a.high * b.high); break;
    case SQL_DIVIDE: set_bounds(out, floor(a.low / b.high), a.high / b.low); break;
    case SQL_REMAINDER: set_bounds(out, 0, b.high); break;
    default: break;
    }
}

static struct pause_value value_of(const struct pause_walk *walk, const struct sql_expr *expr) {
    if (expr->op == SQL_VALUE) {
        return constant_of(&walk->script->values, expr->value);
    }
    if (expr->op == SQL_VARIABLE) {
        return walk->variables[expr->value];
    }

    struct pause_value value = unknown_value;
    value.is_drawn = calls_random(expr);
    value.needs_rows = expr->op == SQL_COLUMN || expr->query != NULL;
    struct pause_value first[2] = {{0}, {.low = 1, .high = 1}}; /* random() has these bounds */
    struct pause_value largest_arm = {0};
    for (size_t i = 0; i < expr->args.count; i++) {
        struct pause_value part = value_of(walk, expr->args.items[i]);
        take_origins(&value, &part);
        if (i < 2) {
            first[i] = part;
        }

        bool is_when = i % 2 == 0 && i + 1 < expr->args.count;
        if (expr->op == SQL_CASE && is_when) {
            value.is_chosen |= part.is_drawn && !part.needs_rows;
        } else if (part.high > largest_arm.high) {
            largest_arm = part;
        }
    }

    if (calls_random(expr)) {
        set_bounds(&value, first[0].low, first[1].high);
    } else if (expr->op == SQL_CASE || expr->op == SQL_CAST) {
        set_bounds(&value, largest_arm.low, largest_arm.high);
    } else {
        apply_operator(expr->op, first[0], first[1], &value);
    }
    return value;
}

static bool is_draw(const struct pause_walk *walk, const struct sql_expr *condition) {
    if (!sql_operator_is_logical(condition->op) && condition->op != SQL_CAST) {
        struct pause_value value = value_of(walk, condition);
        return value.is_drawn && !value.needs_rows;
    }
    for (size_t i = 0; i < condition->args.count; i++) {
        if (is_draw(walk, condition->args.items[i])) {
            return true;
        }
    }
    return false;
}

static bool is_behind_draw(const struct pause_walk *walk) {
    for (size_t i = 0; i < walk->branches.count; i++) {
        if (walk->branches.items[i].is_drawn) {
            return true;
        }
    }
    return false;
}

/* Inside a branch, the variable may also keep its earlier value. */
static void store_values(struct pause_walk *walk, const struct sql_statement *statement) {
    for (size_t i = 0; i < statement->stores.count; i++) {
        struct pause_value value = {.high = (double)INFINITY, .needs_rows = true};
        if (statement->query != NULL && i < statement->query->items.count) {
            value = value_of(walk, statement->query->items.items[i].expr);
            value.needs_rows |= statement->query->sources.count > 0 && !value.is_drawn;
        }
        value.is_given |= statement->place.line == 0; /* see sql_givens_apply */

        struct pause_value *variable = &walk->variables[statement->stores.items[i]];
        if (walk->branches.count > 0 && variable->is_set) {
            take_origins(&value, variable);
            if (variable->high > value.high) {
                set_bounds(&value, variable->low, variable->high);
            }
        }
        value.is_drawn |= is_behind_draw(walk);
        value.is_chosen |= is_behind_draw(walk) && variable->is_set;
        value.is_set = true;
        *variable = value;
    }
}

/* ---- Pauses ---- */

static void add_pause(struct pause_walk *walk, const struct sql_statement *statement, struct pause_value seconds) {
    struct source_pause pause = {
        .type = (size_t)statement->session, .shortest_s = seconds.low, .longest_s = seconds.high};
    if (seconds.is_chosen) {
        pause.branch_line = statement->place.line;
    }

    /* From the inside out. If the rows decide further inside, the draw can succeed without the pause. */
    for (size_t i = walk->branches.count; i-- > 0;) {
        const struct pause_branch *branch = &walk->branches.items[i];
        if (branch->is_drawn) {
            pause.draw_line = branch->if_line;
        }
        if (pause.branch_line == 0 && branch->is_drawn) {
            pause.branch_line = branch->first_line;
        } else if (pause.branch_line == 0) {
            pause.shortest_s = 0;
        }
    }
    if (pause.branch_line == 0) {
        return;
    }

    if (pause.draw_line == 0) {
        pause.draw_line = statement->place.line;
    }
    SCOPED_TEXT(place);
    sql_script_add_place(walk->script, statement->place, &place);
    pause.place = mem_string(text_string(&place));
    vector_push(walk->pauses, pause);
    walk->uses_given |= seconds.is_given;
}

static struct pause_value scaled(struct pause_value value, double factor) {
    set_bounds(&value, factor * value.low, factor * value.high);
    return value;
}

/* `is_chosen`: a draw decides whether the statement evaluates the expression. */
static void add_sleep_calls(struct pause_walk *walk, const struct sql_statement *statement, const struct sql_expr *expr,
                            bool is_chosen) {
    if ((sql_is_call(expr, "pg_sleep") || sql_is_call(expr, "sleep")) && expr->args.count == 1) {
        struct pause_value seconds = value_of(walk, expr->args.items[0]);
        seconds.is_chosen |= is_chosen;
        add_pause(walk, statement, seconds);
        return;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        add_sleep_calls(walk, statement, expr->args.items[i], is_chosen);
        is_chosen |= expr->op == SQL_CASE && is_draw(walk, expr->args.items[i]);
    }
}

static void add_pauses(struct pause_walk *walk, const struct sql_statement *statement, const struct sql_cost *costs) {
    const struct sql_query *query = statement->query;
    if (statement->command == SQL_SLEEP && query != NULL) {
        add_pause(walk, statement, scaled(value_of(walk, query->items.items[0].expr), 1e-6));
    } else if (statement->contains.sleep && query != NULL) {
        bool is_chosen = query->sources.count == 0 && query->where != NULL && is_draw(walk, query->where);
        for (size_t i = 0; i < query->items.count; i++) {
            add_sleep_calls(walk, statement, query->items.items[i].expr, is_chosen);
        }
    }

    if (costs != NULL && costs[statement->place.line].statement == statement) {
        const struct distribution *time = &costs[statement->place.line].time;
        int64_t high_ns = time->kind == DISTRIBUTION_UNIFORM ? time->high_ns : time->mean_ns;
        add_pause(walk, statement,
                  (struct pause_value){.low = (double)time->mean_ns / 1e9, .high = (double)high_ns / 1e9});
    }
}

static void keep_pauses(struct source_pauses *pauses, size_t count) {
    while (pauses->count > count) {
        pauses->count--;
        mem_free(pauses->items[pauses->count].place);
    }
}

/* ---- The walk ---- */

static void follow_branch(struct pause_walk *walk, const struct sql_statement *statement) {
    if (statement->command == SQL_IF) {
        vector_push(&walk->branches, ((struct pause_branch){.if_line = statement->place.line}));
    }
    if (walk->branches.count == 0) {
        return;
    }

    sql_flow_branch(&walk->flow, statement->command, &walk->arena);
    struct pause_branch *branch = &walk->branches.items[walk->branches.count - 1];
    branch->first_line = 0;
    branch->earlier_pauses = walk->pauses->count;
    if (statement->command == SQL_ENDIF) {
        walk->branches.count--;
    } else if (statement->query != NULL) {
        branch->is_drawn |= is_draw(walk, statement->query->items.items[0].expr);
    }
}

static void follow_transaction(struct pause_walk *walk, const struct sql_statement *statement) {
    bool is_manual = sql_flow_has(&walk->flow, IS_MANUAL);
    sql_flow_set(&walk->flow, IS_MANUAL,
                 sql_autocommit_is_off_after(statement, walk->script->values.dialect, is_manual));
    if (statement->command == SQL_BEGIN || (statement->command == SQL_QUERY && is_manual)) {
        sql_flow_set(&walk->flow, IN_BLOCK, true);
    } else if (statement->command == SQL_COMMIT || statement->command == SQL_ROLLBACK) {
        sql_flow_set(&walk->flow, IN_BLOCK, false);
    }
}

/* Outside a block, a statement on tables is a transaction by itself. */
static bool is_in_transaction(const struct pause_walk *walk, const struct sql_statement *statement) {
    const struct sql_query *query = statement->query;
    bool uses_tables = statement->command == SQL_QUERY && query != NULL && query->sources.count + query->with.count > 0;
    return sql_flow_has(&walk->flow, IN_BLOCK) || uses_tables || sql_command_is_on_tables(statement->command);
}

static void follow_step(struct pause_walk *walk, const struct sql_statement *statement, const struct sql_cost *costs) {
    struct pause_branch *branch = walk->branches.count > 0 ? &walk->branches.items[walk->branches.count - 1] : NULL;
    if (branch != NULL && branch->first_line == 0) {
        branch->first_line = statement->place.line;
    }

    if (sql_command_branches(statement->command)) {
        follow_branch(walk, statement);
    } else if (statement->command == SQL_RETRY && branch != NULL) {
        keep_pauses(walk->pauses, branch->earlier_pauses);
    } else if (is_in_transaction(walk, statement)) {
        add_pauses(walk, statement, costs);
    }
    follow_transaction(walk, statement);
    store_values(walk, statement);
}

static void follow_type(struct pause_walk *walk, int type, const struct sql_cost *costs) {
    const struct sql_script *script = walk->script;
    for (size_t i = 0; i < script->variables.count; i++) {
        walk->variables[i] = unknown_value;
        walk->variables[i].needs_rows = i == script->row_count;
    }

    walk->flow = (struct sql_flow){0};
    walk->branches.count = 0;
    for (size_t i = 0; i < script->setup.count; i++) {
        const struct sql_statement *statement = script->setup.items[i];
        store_values(walk, statement);
        if (sql_command_is_setting(statement->command)) {
            follow_transaction(walk, statement);
        }
    }

    for (size_t i = 0; i < script->steps.count; i++) {
        if (script->steps.items[i]->session == type) {
            follow_step(walk, script->steps.items[i], costs);
        }
    }
}

bool sql_rare_pause_find(const struct sql_script *script, const struct sql_cost *costs, struct source_pauses *pauses) {
    struct pause_walk walk = {.script = script, .pauses = pauses};
    walk.variables = sql_arena_new(&walk.arena, script->variables.count + 1, sizeof *walk.variables);
    for (size_t type = 0; type < script->sessions.count; type++) {
        follow_type(&walk, (int)type, costs);
    }
    vector_free(&walk.branches);
    sql_arena_free(&walk.arena);
    return walk.uses_given;
}

void sql_rare_pause_note(const struct source_pauses *pauses, uint32_t line, struct pause_marks *marks) {
    for (size_t i = 0; i < pauses->count; i++) {
        if (pauses->items[i].draw_line == line) {
            marks->drawn |= pause_marks_bit(i);
        }
        if (pauses->items[i].branch_line == line) {
            marks->entered |= pause_marks_bit(i);
        }
    }
}

void sql_rare_pause_free(struct source_pauses *pauses) {
    keep_pauses(pauses, 0);
    vector_free(pauses);
}
