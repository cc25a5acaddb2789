#include "sim/core/exec/client_timeout.h"

#include "sim/core/exec/world.h"

struct client_deadline {
    struct client_deadline *next;
    int64_t due_ns;
    struct actor *actor;
    uint64_t terminal, number; /* of the request. After the answer, the actor may carry another one */
};

void client_timeout_open(struct world *world) {
    pool_init(&world->client_timeout.deadlines, sizeof(struct client_deadline));
}

void client_timeout_close(struct world *world) { pool_free(&world->client_timeout.deadlines); }

static bool is_answered(const struct client_deadline *deadline) {
    const struct actor *actor = deadline->actor;
    return !actor->live || actor->terminal != deadline->terminal || actor->number != deadline->number;
}

static void drop_first(struct client_timeout *timeout) {
    struct client_deadline *first = timeout->first;
    timeout->first = first->next;
    pool_put(&timeout->deadlines, first);
}

/* An answer leaves its deadline in the queue, so that the end of a transaction has no work to do. */
static void drop_answered(struct client_timeout *timeout) {
    while (timeout->first != NULL && is_answered(timeout->first)) {
        drop_first(timeout);
    }
}

static void set_timer(struct world *world) {
    const struct client_deadline *first = world->client_timeout.first;
    bool is_set = world->timer_due_ns[TIMER_CLIENT] != INT64_MAX;
    if (first != NULL && !is_set) {
        txn_timer(&world->cc, /*txn=*/NULL, first->due_ns - world->agenda.now_ns, TIMER_CLIENT);
    }
}

void client_timeout_start(struct world *world, struct actor *actor) {
    struct client_timeout *timeout = &world->client_timeout;
    int64_t delay_ns = world->spec->system.client_timeout_ns + 1; /* an answer exactly at the timeout is in time */
    actor->submitted_ns -= actor->resends * delay_ns;

    drop_answered(timeout);
    struct client_deadline *deadline = pool_get(&timeout->deadlines);
    *deadline = (struct client_deadline){.due_ns = world->agenda.now_ns + delay_ns,
                                         .actor = actor,
                                         .terminal = actor->terminal,
                                         .number = actor->number};
    if (timeout->first == NULL) {
        timeout->first = deadline;
    } else {
        timeout->last->next = deadline;
    }
    timeout->last = deadline;
    set_timer(world);
}

static void abandon(struct world *world, struct actor *actor) {
    tally_client_timeout(world, actor);
    if (actor->resends < world->spec->system.client_resends) {
        traffic_resend(world, actor);
    } else {
        tally_give_up(world, actor);
        traffic_skip_request(world, actor);
    }
    actor->is_abandoned = true;
}

/* Each event starts at most one resend, so that the transactions which the resend dooms abort before the next. */
void client_timeout_expire(struct world *world) {
    struct client_timeout *timeout = &world->client_timeout;
    drop_answered(timeout);
    if (timeout->first != NULL && timeout->first->due_ns == world->agenda.now_ns) {
        struct actor *actor = timeout->first->actor;
        drop_first(timeout);
        abandon(world, actor);
    }
    set_timer(world);
}
