/* sql_metadata.c - grants and queues metadata locks, and breaks their deadlocks (sql_metadata.h).
 *
 * All locks and requests are *tickets* in one list, in the order of their arrival. A session waits for at most one
 * ticket, which is its newest. So the search for a deadlock goes from a blocking ticket to the newest ticket of the
 * same session.
 *
 * A new request may close several cycles, so the search repeats until none is left or the request itself is the
 * victim. A victim is only marked here. Its session releases the tickets when it runs again. */
#include "sim/sql/session/sql_metadata.h"

#include "sim/core/base/assertion.h"
#include "sim/sql/session/sql_session.h"

enum {
    READ = 1 << SQL_METADATA_READ,
    WRITE = 1 << SQL_METADATA_WRITE,
    ALTER = 1 << SQL_METADATA_ALTER,
    LOCK_READ = 1 << SQL_METADATA_LOCK_READ,
    LOCK_WRITE = 1 << SQL_METADATA_LOCK_WRITE,
    EXCLUSIVE = 1 << SQL_METADATA_EXCLUSIVE,
    DEFINITION = 1 << SQL_METADATA_DEFINITION,
    SOME_ROWS = 1 << SQL_METADATA_SOME_ROWS,
    ALL_ROWS = 1 << SQL_METADATA_ALL_ROWS,
    NO_WRITE = 1 << SQL_METADATA_NO_WRITE,
    STRONG = LOCK_WRITE | EXCLUSIVE
};

/* For each mode: the granted modes that it waits for, and the waiting modes that it lets go first. The names are those
 * of performance_schema.metadata_locks. */
static const struct {
    const char *name;
    unsigned granted, waiting;
} modes[] = {
    [SQL_METADATA_READ] = {"SHARED_READ", STRONG, STRONG},
    [SQL_METADATA_WRITE] = {"SHARED_WRITE", LOCK_READ | NO_WRITE | STRONG, NO_WRITE | STRONG},
    [SQL_METADATA_ALTER] = {"SHARED_UPGRADABLE", ALTER | NO_WRITE | STRONG, EXCLUSIVE},
    [SQL_METADATA_LOCK_READ] = {"SHARED_READ_ONLY", WRITE | STRONG, WRITE | STRONG},
    [SQL_METADATA_LOCK_WRITE] = {"SHARED_NO_READ_WRITE", READ | WRITE | ALTER | LOCK_READ | NO_WRITE | STRONG,
                                 EXCLUSIVE},
    [SQL_METADATA_EXCLUSIVE] = {"EXCLUSIVE", READ | WRITE | ALTER | LOCK_READ | NO_WRITE | STRONG | DEFINITION, 0},
    [SQL_METADATA_DEFINITION] = {"SHARED", EXCLUSIVE, EXCLUSIVE},
    [SQL_METADATA_SOME_ROWS] = {"IX", ALL_ROWS, ALL_ROWS},
    [SQL_METADATA_ALL_ROWS] = {"X", SOME_ROWS | ALL_ROWS, 0},
    [SQL_METADATA_NO_WRITE] = {"SHARED_NO_WRITE", WRITE | ALTER | NO_WRITE | STRONG, EXCLUSIVE}};

const char *sql_metadata_mode_name(enum sql_metadata_mode mode) { return modes[mode].name; }

static bool has_same_target(const struct sql_ticket *a, const struct sql_ticket *b) {
    return a->relation == b->relation && a->name == b->name;
}

bool sql_metadata_blocks(const struct sql_ticket *other, const struct sql_ticket *request) {
    if (other->session == request->session || !has_same_target(other, request)) {
        return false;
    }

    unsigned other_mode = 1u << other->mode;
    switch (other->state) {
    case SQL_TICKET_GRANTED: return (modes[request->mode].granted & other_mode) != 0;
    case SQL_TICKET_WAITS: return (modes[request->mode].waiting & other_mode) != 0;
    default: return false;
    }
}

/* Whether the lock conflicts with every mode that the request conflicts with. */
static inline bool covers(const struct sql_ticket *lock, const struct sql_ticket *request) {
    return has_same_target(lock, request) && (modes[request->mode].granted & ~modes[lock->mode].granted) == 0;
}

/* A request never waits if a lock of its own session covers it. */
static bool must_wait(const struct sql_metadata *metadata, const struct sql_ticket *request) {
    bool is_blocked = false;
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *other = &metadata->tickets.items[i];
        if (other != request && other->session == request->session && covers(other, request)) {
            return false;
        }
        is_blocked |= sql_metadata_blocks(other, request);
    }
    return is_blocked;
}

struct sql_ticket *sql_metadata_newest(const struct sql_metadata *metadata, const struct sql_session *session) {
    for (size_t i = metadata->tickets.count; i-- > 0;) {
        if (metadata->tickets.items[i].session == session) {
            return &metadata->tickets.items[i];
        }
    }
    return NULL;
}

size_t sql_metadata_count_lasting(const struct sql_metadata *metadata, const struct sql_session *session) {
    size_t count = 0;
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *ticket = &metadata->tickets.items[i];
        if (ticket->session == session && ticket->lasts && ticket->state == SQL_TICKET_GRANTED) {
            count++;
        }
    }
    return count;
}

/* ---- Deadlocks ---- */

struct sql_metadata_search {
    struct sql_ticket *path[SQL_SESSIONS_MAX];
    size_t length;
};

static bool find_cycle(const struct sql_metadata *metadata, struct sql_metadata_search *search);

/* Continues the search at each unvisited session whose ticket has this state and blocks the path's last request.
 * Returns true if it finds a cycle, which search->path then holds. */
static inline bool follow_blockers(const struct sql_metadata *metadata, struct sql_metadata_search *search,
                                   enum sql_ticket_state state) {
    const struct sql_ticket *last = search->path[search->length - 1];
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *blocker = &metadata->tickets.items[i];
        if (blocker->state != state || !sql_metadata_blocks(blocker, last)) {
            continue;
        }
        bool is_visited = blocker->session->mysql_locks.search == metadata->searches;
        if (is_visited) {
            continue;
        }

        /* If the blocking session waits too, it waits with its newest ticket. */
        struct sql_ticket *newest = sql_metadata_newest(metadata, blocker->session);
        search->path[search->length++] = newest;
        if (newest->state == SQL_TICKET_WAITS && find_cycle(metadata, search)) {
            return true;
        }
        search->length--;
    }
    return false;
}

/* Extends the path until its last request waits for the session of its first. */
static bool find_cycle(const struct sql_metadata *metadata, struct sql_metadata_search *search) {
    const struct sql_ticket *last = search->path[search->length - 1];
    const struct sql_ticket *all = metadata->tickets.items;
    last->session->mysql_locks.search = metadata->searches;
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        if (all[i].session == search->path[0]->session && sql_metadata_blocks(&all[i], last)) {
            return true;
        }
    }

    if (search->length >= SQL_SESSIONS_MAX) {
        return false;
    }
    if (follow_blockers(metadata, search, SQL_TICKET_GRANTED)) {
        return true;
    }
    return follow_blockers(metadata, search, SQL_TICKET_WAITS);
}

/* The request with the lowest weight in a cycle becomes the victim. */
static int weight_of(const struct sql_ticket *ticket) {
    enum { NAME_WEIGHT = 50, DDL_WEIGHT = 100 };
    bool is_weak = (1u << ticket->mode & (READ | WRITE | DEFINITION | SOME_ROWS)) != 0;
    if (ticket->session->server->script->values.dialect == SQL_MARIADB) {
        return (is_weak ? 0 : DDL_WEIGHT) + ticket->session->mysql_locks.losses;
    }

    if (is_weak || ticket->mode == SQL_METADATA_LOCK_READ) {
        return 0;
    }
    return ticket->relation == NULL ? NAME_WEIGHT : DDL_WEIGHT;
}

/* Chooses one victim after another, until the request is in no cycle or is the victim itself. */
static void break_deadlocks(struct sql_metadata *metadata, struct sql_ticket *request) {
    while (request->state == SQL_TICKET_WAITS) {
        struct sql_metadata_search search = {.path = {request}, .length = 1};
        metadata->searches++; /* a new number makes all sessions unvisited */
        if (!find_cycle(metadata, &search)) {
            return;
        }

        struct sql_ticket *victim = request;
        for (size_t i = 1; i < search.length; i++) {
            if (weight_of(search.path[i]) < weight_of(victim)) {
                victim = search.path[i];
            }
        }
        CHECK(search.length >= 2 && victim->state == SQL_TICKET_WAITS); /* no session waits for itself */

        if (metadata->on_deadlock != NULL) {
            metadata->on_deadlock(metadata->host, (const struct sql_ticket *const *)search.path, search.length);
        }
        victim->state = SQL_TICKET_VICTIM;
        victim->session->mysql_locks.losses++;
        /* The requester is still running. Any other victim must be woken. */
        if (victim != request) {
            vector_push(&metadata->ready, victim->session);
        }
    }
}

/* ---- Requests and releases ---- */

enum sql_ticket_state sql_metadata_request(struct sql_metadata *metadata, struct sql_ticket request, bool may_wait) {
    request.state = must_wait(metadata, &request) ? SQL_TICKET_WAITS : SQL_TICKET_GRANTED;
    if (request.state == SQL_TICKET_WAITS && !may_wait) {
        return SQL_TICKET_EXPIRED;
    }

    request.serial = ++metadata->serial;
    struct sql_ticket *added = vector_add(&metadata->tickets);
    *added = request;
    break_deadlocks(metadata, added);
    return added->state;
}

/* Releases the session's tickets with a serial from `first` to `last`. `all` includes those that outlive a
 * transaction. */
void sql_metadata_release(struct sql_metadata *metadata, const struct sql_session *session, size_t first, size_t last,
                          bool all) {
    size_t kept = 0;
    unsigned freed_modes = 0; /* of the tickets that may have blocked a request, and no longer do */
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *ticket = &metadata->tickets.items[i];
        bool is_selected = ticket->session == session && first <= ticket->serial && ticket->serial <= last;
        bool is_released = is_selected && (all || !ticket->lasts);
        if (is_released || ticket->state == SQL_TICKET_VICTIM || ticket->state == SQL_TICKET_EXPIRED) {
            freed_modes |= 1u << ticket->mode;
        }
        if (!is_released) {
            metadata->tickets.items[kept++] = *ticket;
        }
    }
    metadata->tickets.count = kept;

    /* Grant the requests that are no longer blocked. The algorithm grants the advisory locks itself. Thousands of queries
     * may wait behind DDL, so those that no freed mode has blocked are not tested again. */
    for (size_t i = 0; i < kept; i++) {
        struct sql_ticket *ticket = &metadata->tickets.items[i];
        bool may_be_free = ((modes[ticket->mode].granted | modes[ticket->mode].waiting) & freed_modes) != 0;
        if (ticket->state == SQL_TICKET_WAITS && may_be_free && !ticket->is_advisory && !must_wait(metadata, ticket)) {
            ticket->state = SQL_TICKET_GRANTED;
            vector_push(&metadata->ready, ticket->session);
        }
    }
}

void sql_metadata_expire(struct sql_metadata *metadata, struct sql_session *session) {
    sql_metadata_newest(metadata, session)->state = SQL_TICKET_EXPIRED;
    vector_push(&metadata->ready, session);
}

void sql_metadata_free(struct sql_metadata *metadata) {
    vector_free(&metadata->tickets);
    vector_free(&metadata->ready);
}
