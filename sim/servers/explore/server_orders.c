#include "sim/servers/explore/server_orders.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/digest.h"
#include "sim/sql/read/sql_grammar.h"

enum { TURNS_MAX = 1 << 18 }; /* the most turns that are listed for one group of sessions and one number of switches */

/* ---- Roles ---- */

static bool begins_with(const struct sql_statement *statement, const char *words) {
    struct sql_lexer lexer = {.at = statement->text, .end = strchr(statement->text, '\0')};
    struct sql_token first = sql_token_next(&lexer);
    return sql_phrase_at(&first, words) > 0;
}

/* Whether the statement is the last one of a turn. A SET with brackets is, because MySQL's SET can run a query or a
 * function. */
static bool ends_turn(const struct sql_statement *statement) {
    return !sql_command_is_client(statement->command) && statement->command != SQL_BEGIN &&
           !(begins_with(statement, "set|pragma") && strchr(statement->text, '(') == NULL);
}

static void add_role(struct server_orders *orders, size_t number) {
    struct sql_script *script = orders->script;
    struct server_role *role = &orders->roles[number], *twin = role + script->sessions.count;
    bool has_ddl = false;
    role->session = script->sessions.items[number];
    for (size_t i = 0; i < script->steps.count; i++) {
        struct sql_statement *statement = script->steps.items[i];
        if (statement->session == (int)number) {
            has_ddl |= begins_with(statement, "create|alter|drop|rename");
            orders->has_ddl |= statement->inner.has_ddl;
            sql_push(&script->arena, &role->statements, statement);
            if (ends_turn(statement)) {
                sql_push(&script->arena, &role->ends, role->statements.count);
            }
        }
    }
    role->ends.count -= role->ends.count > 0; /* the last turn takes the rest, such as \endif */
    sql_push(&script->arena, &role->ends, role->statements.count);
    orders->has_ddl |= has_ddl;
    if (role->session.is_type) {
        vector_push(&orders->types, (uint8_t)number);
    }
    if (role->session.is_type && !has_ddl) {
        SCOPED_TEXT(name);
        text_add(&name, "%s_2", role->session.name);
        *twin = *role;
        twin->session.name = sql_arena_string(&script->arena, name.bytes, name.length);
    }
}

/* ---- Listing ---- */

/* The roles that take part in an order. */
struct server_group {
    size_t left[2 * SQL_SESSIONS_MAX]; /* for each role: the number of its turns that are not yet in `path` */
    uint8_t *path;
    struct server_interleaving order; /* the fields that all orders of the group share */
};

/* Lists the orders that begin with `length` turns of the path, and have exactly `switches` further switches. */
/* NOLINTNEXTLINE(misc-no-recursion): SQL_STEPS_MAX limits the depth */
static void extend(struct server_orders *orders, struct server_group *group, size_t length, uint32_t switches) {
    if (length == group->order.count && switches == 0) {
        struct server_interleaving order = group->order;
        order.first = orders->turns.count;
        order.seed = digest_add(digest_add(0, order.first), 0) >> 1;
        vector_push(&orders->list, order);
        for (size_t i = 0; i < length; i++) {
            vector_push(&orders->turns, group->path[i]);
        }
    }
    size_t roles = 2 * orders->script->sessions.count, possible = 0;
    bool is_unfinished = length > 0 && group->left[group->path[length - 1]] > 0;
    for (size_t i = 0; i < roles; i++) {
        possible += group->left[i] - (group->left[i] > 0);
    }
    for (size_t i = 0; i < roles && switches <= possible + is_unfinished; i++) {
        bool is_switch = is_unfinished && group->path[length - 1] != i;
        if (orders->turns.count - group->order.first > TURNS_MAX) {
            orders->is_cut = true;
        } else if (group->left[i] > 0 && (switches > 0 || !is_switch)) {
            group->path[length] = (uint8_t)i;
            group->left[i]--;
            extend(orders, group, length + 1, switches - is_switch);
            group->left[i]++;
        }
    }
}

/* Lists the orders of one group of transaction types. Each further switch makes an order eight times less often played,
 * and so does a third type. A serial order counts as two switches. */
static void add_group(struct server_orders *orders, const uint8_t *types, size_t count, uint32_t switches) {
    unsigned rank = (switches == 0 ? 2 : MIN(switches, 10)) + (count > 2);
    struct server_group group = {
        .order = {
            .first = orders->turns.count, .switches = switches, .weight = UINT64_C(1) << 3 * rank, .combinations = 1}};
    for (size_t i = 0; i < 2 * orders->script->sessions.count; i++) {
        if (!orders->roles[i].session.is_type || memchr(types, (int)i, count) != NULL) {
            group.left[i] = orders->roles[i].ends.count;
            group.order.count += group.left[i];
        }
    }
    group.path = mem_new(group.order.count + 1, 1);
    extend(orders, &group, 0, switches);
    mem_free(group.path);
}

static void add_groups(struct server_orders *orders, uint32_t switches, size_t most) {
    const uint8_t *types = orders->types.items;
    size_t count = orders->types.count;
    if (count == 0) {
        add_group(orders, (uint8_t[]){0}, 0, switches);
    }
    for (size_t a = 0; a < count; a++) {
        add_group(orders, (uint8_t[]){types[a], (uint8_t)(types[a] + orders->script->sessions.count)}, 2, switches);
        for (size_t b = a + 1; b < count; b++) {
            add_group(orders, (uint8_t[]){types[a], types[b]}, 2, switches);
            for (size_t c = b + 1; c < count && orders->list.count <= 8 * most; c++) {
                add_group(orders, (uint8_t[]){types[a], types[b], types[c]}, 3, switches);
            }
        }
    }
}

void server_orders_init(struct server_orders *orders, struct sql_script *script, size_t most) {
    *orders = (struct server_orders){.script = script};
    for (size_t i = 0; i < script->sessions.count; i++) {
        add_role(orders, i);
    }
    size_t before = SIZE_MAX;
    for (uint32_t switches = 0; orders->list.count != before && (switches < 2 || orders->list.count <= most);
         switches++) {
        before = orders->list.count;
        add_groups(orders, switches, most);
    }
    orders->is_cut |= orders->list.count > most;
}

void server_orders_free(struct server_orders *orders) {
    vector_free(&orders->types);
    vector_free(&orders->turns);
    vector_free(&orders->list);
}

/* ---- Playing ---- */

/* The very first order is a serial one, because it shows the mistakes of the file. */
struct server_interleaving *server_orders_next(const struct server_orders *orders) {
    struct server_interleaving *best = NULL;
    uint64_t lowest = 0;
    for (size_t i = 0; i < orders->list.count; i++) {
        struct server_interleaving *order = &orders->list.items[i];
        uint64_t cost = order->weight * (order->plays + (i > 0));
        if (order->plays < order->combinations &&
            (best == NULL || cost < lowest || (cost == lowest && order->seed < best->seed))) {
            best = order;
            lowest = cost;
        }
    }
    return best;
}

void server_orders_arrange(const struct server_orders *orders, const struct server_interleaving *order,
                           struct sql_arena *arena) {
    struct sql_script *script = orders->script;
    size_t turns[2 * SQL_SESSIONS_MAX] = {0};
    int sessions[2 * SQL_SESSIONS_MAX] = {0};
    memset(&script->sessions, 0, sizeof script->sessions);
    script->steps = (struct sql_statements){0};
    for (int i = 0; i < 2 * SQL_SESSIONS_MAX; i++) {
        if (memchr(&orders->turns.items[order->first], i, order->count) != NULL) {
            sessions[i] = (int)script->sessions.count;
            sql_push(arena, &script->sessions, orders->roles[i].session);
        }
    }
    for (size_t i = 0; i < order->count; i++) {
        size_t number = orders->turns.items[order->first + i], turn = turns[number]++;
        const struct server_role *role = &orders->roles[number];
        for (size_t k = turn > 0 ? role->ends.items[turn - 1] : 0; k < role->ends.items[turn]; k++) {
            struct sql_statement *copy = sql_arena_copy(arena, role->statements.items[k], sizeof *copy);
            copy->session = sessions[number];
            sql_push(arena, &script->steps, copy);
        }
    }
}
