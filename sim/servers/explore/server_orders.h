/* server_orders.h - the orders of whole statements that a server plays, and their sequence.
 *
 * A *turn* is a statement with the BEGIN, SET and commands of the client before it. All named sessions take part in each
 * order. Transaction types join them in pairs, also a type with itself, and three different ones at a time.
 *
 * Most faults need only one switch away from an unfinished session, so those orders come first. An order is played once
 * for each combination of its random values. The sequence depends only on the file.
 *
 * The search of sim/explore cannot list these orders. It needs parsed statements, and it skips orders by comparing the
 * simulator's states. Here the SQL is sent unparsed, and the server's state is hidden. */
#ifndef CCSIM_SERVERS_EXPLORE_SERVER_ORDERS_H
#define CCSIM_SERVERS_EXPLORE_SERVER_ORDERS_H

#include "sim/core/base/memory.h"
#include "sim/sql/read/sql_script.h"

enum { SERVER_ROLES_MAX = 2 * SQL_SESSIONS_MAX };

struct server_interleaving {
    size_t first, count; /* the order's range in server_orders.turns */
    uint32_t switches;   /* how often the order switches away from an unfinished session */
    uint64_t weight;     /* the lower it is, the earlier and the more often the order is played */
    uint64_t seed;
    /* How often the order was played, and how many combinations of random values it has. The caller updates both. */
    uint64_t plays, combinations;
};

struct server_orders {
    struct sql_script *script;
    /* A role is a session with its statements. The sessions of the script come first. A twin of each follows, so that a
     * transaction type can meet itself. The twin of a named session, or of a type with DDL, stays empty. */
    struct server_role {
        struct sql_script_session session;
        struct sql_statements statements;
        struct {
            SQL_LIST(size_t);
        } ends; /* where each turn ends in `statements` */
    } roles[SERVER_ROLES_MAX];
    VECTOR(uint8_t) types, turns; /* indices into `roles`: the transaction types, and the turns of all listed orders */
    VECTOR(struct server_interleaving) list;
    bool has_ddl;
    bool is_cut; /* the list lacks some orders */
};

/* Lists orders until the list has more than `orders_max`, or no order is left. The script must be read verbatim. */
void server_orders_init(struct server_orders *orders, struct sql_script *script, size_t orders_max);
void server_orders_free(struct server_orders *orders);
/* Returns the order to play next, or NULL if each order was played with all its combinations of values. */
struct server_interleaving *server_orders_next(const struct server_orders *orders);
/* Replaces the script's sessions and steps by those of the order. They live in `arena`. */
void server_orders_arrange(const struct server_orders *orders, const struct server_interleaving *order,
                           struct sql_arena *arena);

#endif
