/* sites_private.h - what the files of sites.h share.
 *
 * Invariants
 *  1. An attempt keeps the actors of its branches until all members have ended and all its messages have arrived. So a
 *     late message finds its receiver ended, and never a stranger.
 *  2. The coordinator has one round under way at a time. So a request and its reply can stay in the branch's actor. They
 *     are read only after their message has arrived.
 *  3. An attempt is never both doomed and decided.
 *  4. A transaction neither restarts nor ends while one of its branches pays for an abort or for deferred writes. So a
 *     client cannot outrun its own work, and the number of branches stays bounded. */
#ifndef CCSIM_CORE_EXEC_SITES_SITES_PRIVATE_H
#define CCSIM_CORE_EXEC_SITES_SITES_PRIVATE_H

#include "sim/core/exec/sites/sites.h"
#include "sim/core/exec/walker/walker.h"
#include "sim/core/exec/world.h"

struct sites {
    struct pool attempts, messages;
    uint32_t *client_sites; /* the sites that the clients get in rotation */
    int *type_sites;        /* the client's site for each transaction type; negative: `client_sites` decides */
};

struct attempt {
    struct family family;
    struct world *world;
    struct actor *client;  /* the coordinator's actor, even after it has left */
    struct node *reported; /* for the certifier */
    uint32_t references;   /* members that have not ended, and messages under way */
    uint32_t pending;      /* replies or votes that have not arrived */
    uint32_t waiting;      /* members that wait */
    int64_t waiting_since_ns;
    uint32_t coordinator_slot; /* for the trace */

    /* time by cause */
    int64_t delayed_until_ns[TIME_DELAYS];
    uint32_t forcing, validating; /* members that flush their log; members that use a CPU to prepare */

    /* the statement */
    struct step step;                   /* what the branches execute */
    uint32_t fragments, fragments_sent; /* the sites that it may visit, and those that have got it */
    uint32_t source_statement;          /* with source_is_read: the number of that statement */
    bool source_is_read;                /* its source row was read by a statement of its own */
    bool autocommit;                    /* a statement may carry the COMMIT */
    bool carries_commit;                /* the messages up to the prepare are a part of the statement's message */
    bool has_next_step;                 /* `step` is the program's next step */

    /* the commit */
    enum protocol protocol;
    int64_t commit_start_ns;
    bool has_writes, decided;
};

struct member {
    phase_function *next;        /* runs in PHASE_SITES */
    phase_function *after_force; /* runs when its log flush has ended */
    int64_t delayed_until_ns;    /* for the trace: the latest sites_delay */
    enum trace_what delayed_by;
    uint32_t *counted_in; /* attempt.forcing, attempt.validating or NULL */
    uint32_t paying;      /* number of branches that hold up this client: invariant 4. It outlasts the attempt */
    bool awaits_paying;   /* the client has paused for them */
    /* The other fields are for branches. */
    struct actor *holds_up; /* the client that counts it in `paying`, or NULL */
    struct message *notice; /* the news of its abort, which leaves when the abort is paid for; or NULL */
    bool ended, votes, published;
    bool is_paid_for;   /* the coordinator has paid for its abort */
    bool in_statement;  /* it has a part of the current statement */
    bool in_round;      /* the coordinator has not taken its reply yet */
    enum route route;   /* how the current request reaches the branch */
    uint32_t statement; /* the number of the requested statement; txn.statement is higher after CC_AGAIN */
    int64_t merged;     /* rows of its reply that the coordinator has taken */
    struct step_extra extra;
    VECTOR(int64_t) keys;
};

enum message_kind {
    MESSAGE_REQUEST, /* a statement, a rollback to a savepoint, or a refresh */
    MESSAGE_REPLY,
    MESSAGE_PREPARE,
    MESSAGE_VOTE,
    MESSAGE_COMMIT,
    MESSAGE_ABORT
};

static inline struct attempt *attempt_of(const struct actor *actor) { return (struct attempt *)actor->txn.family; }
static inline struct actor *actor_or_null(struct txn *txn) { return txn != NULL ? actor_of(txn) : NULL; }
static inline struct actor *coordinator_of(const struct actor *actor) {
    return actor_or_null(actor->txn.family->coordinator);
}
static inline struct actor *first_branch(const struct actor *actor) {
    return actor_or_null(actor->txn.family->branches);
}
static inline struct actor *next_branch(const struct actor *branch) { return actor_or_null(branch->txn.sibling); }

/* Makes `next` the member's next phase. Returns true, so that a phase function can return the result. */
static inline bool sites_continue(struct actor *actor, phase_function *next) {
    actor->phase = PHASE_SITES;
    actor->member->next = next;
    return true;
}

/* ---- sites.c ---- */

/* The branch at a site, or NULL. */
struct actor *sites_find_branch(const struct actor *coordinator, uint32_t site);
/* Creates the branch if it is missing. Returns NULL and stops the run if there are too many actors. */
struct actor *sites_branch(struct world *world, struct actor *coordinator, uint32_t site);
/* Aborts a member at once, even a sealed one. Returns whether it continues in this instant. */
bool sites_abort(struct world *world, struct actor *actor, enum reason reason);
/* Moves the member to attempt.forcing, to attempt.validating, or with NULL to neither. */
void sites_count_in(struct world *world, struct actor *actor, uint32_t *count);
/* The branch starts work for which its client must wait: invariant 4. The work ends when the branch leaves. */
void sites_hold_up_client(struct actor *branch);
void sites_drop_reference(struct world *world, struct attempt *attempt);

/* ---- sites_message.c ---- */

void sites_messages_open(struct world *world);
/* Sends a message that makes the receiver run `next`. After a reply or a vote, it runs only when all have arrived, and a NULL
 * keeps the receiver's next phase. Does nothing if `to` is NULL. */
void sites_send(struct world *world, struct actor *from, struct actor *to, enum message_kind kind, enum route route,
                phase_function *next);
void sites_send_abort(struct world *world, struct actor *from, struct actor *to, enum reason reason);
/* sites_send_abort from a branch to its coordinator in two steps. The first writes member.notice. The second sends it, if
 * there is one. */
void sites_write_notice(struct world *world, struct actor *branch);
void sites_send_notice(struct world *world, struct actor *branch);
/* Adds a branch to the coordinator's round. */
void sites_request(struct world *world, struct actor *branch, enum route route, phase_function *work);
void sites_reply(struct world *world, struct actor *branch);
/* Gives a branch its own stream of costs, drawn from the coordinator's. */
void sites_pass_stream(struct actor *coordinator, struct actor *branch);
/* Like charge_delay. `cause` is TRACE_REMOTE, TRACE_REPLICAS or TRACE_TIMESTAMP. */
bool sites_delay(struct world *world, struct actor *actor, int64_t delay_ns, enum trace_what cause);
/* Calls distributed.coordinate. If it returns false, the member pauses, and its current phase runs again. */
bool sites_coordinate(struct world *world, struct actor *actor, enum moment moment);

/* ---- sites_statement.c ---- */

phase_function sites_statement, sites_rollback_to;
/* Replaces workload_ops.next. */
void sites_next_step(void *state, const void *arguments, void *registers, const struct reply *reply, struct step *step);

/* ---- sites_commit.c ---- */

phase_function sites_commit;
/* Implements harness.appeal: see family_appeal in sim/core/kit/txn/family.h. */
void sites_appeal(void *world, struct txn *sealed, int reason);

#endif
