/* sql_player.h - the state of a play, which the files of the SQL player share. The player runs one client at a time.
 * It calls the walker for the client's transaction, and the walker asks the player for each step, because the player
 * is also the workload. Simulated time passes only for sleeps and timers. */
#ifndef CCSIM_SQL_PLAY_SQL_PLAYER_H
#define CCSIM_SQL_PLAY_SQL_PLAYER_H

#include "sim/schedules/driver/driver.h"
#include "sim/sql/play/sql_play.h"
#include "sim/sql/session/sql_session.h"

/* A lock as the algorithm names it. */
struct sql_held {
    const struct table *table;
    int64_t key;
    const char *mode;
    enum sql_play_scope scope;
    bool gap, waits;
    uint32_t statement;
};
struct sql_helds {
    struct sql_held *items;
    size_t count, capacity;
};

/* Listing more locks than this after each statement would take quadratic time. */
enum { SQL_LISTED_LOCKS_MAX = 500 };

/* A session and its place in the play. */
struct sql_client {
    struct sql_session session;
    struct actor *actor;  /* runs the client's transaction. NULL if none is open */
    enum sql_yield yield; /* why the session has paused, unless it waits */
    bool sleeps;
    int64_t wakes_ns;       /* when the client's sleep ends, or its wait for a metadata lock times out */
    int64_t timeout_ns;     /* for txn.lock_timeout_ns */
    uint32_t current;       /* the statement that runs, or SQL_PLAY_NONE */
    uint32_t latest;        /* the statement that started last */
    uint32_t next;          /* the first statement that has not started, or SQL_PLAY_NONE */
    bool skips_step;        /* an earlier statement of the step of `next` has failed */
    bool has_moved;         /* the client has run since the player last examined its wait */
    uint64_t moved_at;      /* the value of player.moves when it ran last */
    uint32_t wait;          /* the latest wait or refused request of the current statement, or SQL_PLAY_NONE */
    uint32_t cause;         /* the latest report on its transaction, or SQL_PLAY_NONE */
    struct sql_helds locks; /* sorted */
    uint32_t last;          /* the statement that was issued last */
    bool was_in_block;      /* the current statement runs in a transaction block, or begins one */
    bool has_given_up;      /* the client has given its transaction up (sql_play_request.gives_up) */
    bool lacks_ddl;         /* with `gives_up`: the client's DDL has timed out, so it skips its further changes */
    bool awaits_reply;      /* the walker has got session.step, and has not replied yet */
    /* In a paced play. */
    bool holds_step;  /* it is paused before session.step */
    bool has_paused;  /* the record has a pause of the current statement */
    bool has_gone_on; /* the client's current move (sql_player_pace.c) continues a statement instead of starting one */
    /* the steps of the current move so far. The client pauses after steps_max steps, unless that is 0 */
    uint32_t steps, steps_max;
    size_t previous_end; /* the position behind the statement that started last */
};

/* Maps the walker's statement numbers to the play: the numbers from `first` on belong to the play's `statement`. */
struct sql_attempt_span {
    uint32_t first, statement;
};
struct sql_attempt {
    int session;
    VECTOR(struct sql_attempt_span) spans;
};

/* Lets a search see each step of a play. Each function may be NULL. */
struct sql_watcher {
    void *context;
    /* The client begins to run, or stops because its statement ends, waits, sleeps or pauses. */
    void (*runs)(void *context, struct sql_client *client);
    void (*stops)(void *context, struct sql_client *client);
    /* In a paced play: whether the client pauses before the step session.step. The first step of a statement never pauses. */
    bool (*pauses)(void *context, struct sql_client *client);
    /* The walker is about to run session.step, or has answered it. */
    void (*steps)(void *context, struct sql_client *client);
    void (*replies)(void *context, struct sql_client *client, const struct reply *reply);
    void (*fires)(void *context); /* a timer has fired */
    /* The deadlock has been recorded, and its victim is not yet aborted. */
    void (*deadlocks)(void *context, const struct sql_play_event *event);
    /* Replaces the random functions with two bounds. Returns a number from `low` to `high`. */
    int64_t (*draws)(void *context, struct sql_client *client, int64_t low, int64_t high);
};

struct sql_player {
    struct driver driver; /* must come first */
    struct cc_ops ops;    /* the algorithm, with a wrapper around its timer */
    void *options;        /* the algorithm's options, which the fixture owns */
    const struct sql_play_request *request;
    struct sql_play *play;
    struct sql_mistake *mistake;
    struct sql_server server;
    struct sql_client *clients;
    size_t client_count;
    struct sql_client *beginning;        /* the client whose transaction is about to begin */
    VECTOR(struct sql_attempt) attempts; /* by serial number - 1 */
    VECTOR(uint32_t) next_in_session;    /* for each statement: the next one of its session, or SQL_PLAY_NONE */
    uint32_t now;                        /* the latest step issued */
    struct sql_watcher watcher;
    bool is_paced;
    struct sql_paces prescribed_paces; /* the pauses and resumptions that the file prescribes */
    struct sql_client *pausing;        /* the client that has just paused. NULL once another client has moved */
    uint64_t moves;                    /* counts how often a client has run */
    uint64_t tested_stamp;             /* the commit after which the invariants were tested last */
    struct txn keeper;                 /* a dummy transaction, whose snapshot keeps InnoDB from purging deleted rows */
};

static inline struct sql_client *sql_client_of(const struct txn *txn) {
    return *(struct sql_client *const *)actor_seen(txn)->arguments;
}
/* The advisory lock that the client asks for, or NULL. */
static inline const struct sql_ticket *sql_client_advisory(const struct sql_client *client) {
    const struct sql_ticket *ticket = sql_metadata_newest(&client->session.server->metadata, &client->session);
    return ticket != NULL && ticket->is_advisory && ticket->state == SQL_TICKET_WAITS ? ticket : NULL;
}
static inline bool sql_client_waits(const struct sql_client *client) {
    return client->actor != NULL && client->actor->txn.state == TXN_WAITING;
}

/* sql_play.c: a play step by step, for callers that choose the order on the way. request->steps is not used.
 * sql_player_begin returns false after a mistake. Call sql_player_end in either case, and then sql_play_free. */
bool sql_player_begin(struct sql_player *player, struct sql_play *play, const struct sql_play_request *request,
                      struct sql_mistake *mistake);
/* Issues a step, and runs until every session is idle or waits. */
void sql_player_send(struct sql_player *player, struct sql_play_step step);
/* Records the final rows and the verdict. With `concludes`, the paused sessions go on and the timers fire first. */
void sql_player_end(struct sql_player *player, bool concludes);

extern const struct driver_ops sql_player_driver_ops;
struct sql_play_event *sql_player_note(struct sql_player *player, enum sql_play_event_kind kind, int session,
                                       uint32_t statement);
/* Runs the client's current statement until it ends, waits, sleeps or pauses. */
void sql_player_advance(struct sql_player *player, struct sql_client *client);
/* Runs the issued statements of the idle sessions, the earliest first. */
void sql_player_run_issued(struct sql_player *player);

/* sql_player_time.c */
/* Runs until every session is idle, waits or is paused. */
void sql_player_settle(struct sql_player *player);
/* Fires timers until one has an effect, and runs what it sets free. Returns false if no timer has an effect. */
bool sql_player_await_timer(struct sql_player *player);
/* Fires timers while the client waits, or with NULL while any client waits. In a paced play, it does
 * nothing while a session is movable, and returns true after the first timer that has an effect. */
bool sql_player_let_time_pass(struct sql_player *player, const struct sql_client *client);
/* Whether the client waits under a timeout that its session has set. */
bool sql_player_times_out(const struct sql_player *player, const struct sql_client *client);

/* sql_player_pace.c */
void sql_player_become_paced(struct sql_player *player);
/* The set of the sessions that are paused or woken. It is empty unless the play is paced. */
uint64_t sql_player_movable(const struct sql_player *player);
/* Lets a movable session go on. Without watcher.pauses, it pauses after `steps` steps, unless that is 0. */
void sql_player_move(struct sql_player *player, int session, uint32_t steps);
/* Lets InnoDB's purge catch up once, in a paced play. */
void sql_player_purge(struct sql_player *player);
/* For the workload: the client's next step, or STEP_HOLD. */
void sql_player_next_step(struct sql_player *player, struct sql_client *client, const struct reply *reply,
                          struct step *step);
/* Call it when the client starts a statement. */
void sql_player_begin_move(struct sql_player *player, struct sql_client *client);
/* Records the pause of player->pausing, if there is one. */
void sql_player_note_pause(struct sql_player *player);
/* Lets those sessions go on that the file names before the statement `position`. */
void sql_player_obey_paces(struct sql_player *player, size_t position);
/* Runs the movable sessions and fires the timers until nothing is left. */
void sql_player_finish_paces(struct sql_player *player);

/* sql_player_world.c: the algorithm and the workload. */
void sql_player_open(struct sql_player *player);
void sql_player_close(struct sql_player *player);
/* Gives the client's transaction the lock timeout of its session. */
void sql_client_use_timeout(struct sql_client *client);
/* Whether the session has set a timeout that ends its wait. */
bool sql_player_has_timeout(const struct sql_player *player, const struct sql_client *client);
/* Notes that the transaction's next steps belong to the client's current statement. */
void sql_player_note_span(struct sql_player *player, const struct sql_client *client);

/* sql_player_locks.c */
/* Brings client->locks up to date. New locks count as taken by `statement`. */
void sql_player_list_locks(struct sql_player *player, struct sql_client *client, uint32_t statement);
void sql_player_note_moment(struct sql_player *player);
/* The wait of a client whose request is queued. With `only_blocker`, it lists no other blocker. */
struct sql_play_wait sql_player_describe_wait(struct sql_player *player, struct sql_client *client,
                                              const struct txn *only_blocker);
/* Records a deadlock, whose cycle consists of play->waits from `first` on. The first of them closed the cycle. */
void sql_player_note_deadlock(struct sql_player *player, uint32_t first);
/* Records the client's wait as client->wait. Returns false if that is the same wait as before. */
bool sql_player_note_wait(struct sql_player *player, struct sql_client *client);
/* Records the next step of a paused client, and returns its index in play->waits. */
uint32_t sql_player_describe_pause(struct sql_player *player, const struct sql_client *client);
/* Adds the cause of a failure that the algorithm has not explained. */
void sql_player_explain(struct sql_player *player, struct sql_client *client);
/* The callbacks harness.deadlock and harness.cause. */
void sql_player_on_deadlock(void *context, struct txn *const *cycle, size_t count);
void sql_player_on_cause(void *context, const struct cause *cause);

/* sql_player_metadata.c */
/* Takes the first client whose wait for a metadata lock has ended, or returns NULL. */
struct sql_client *sql_player_next_ready(struct sql_player *player);
/* The request with its blockers, or only with `only_blocker`. Each session counts once. */
struct sql_play_wait sql_player_describe_ticket(struct sql_player *player, const struct sql_ticket *request,
                                                const struct sql_session *only_blocker);
/* Records the client's wait as client->wait. */
void sql_player_note_metadata_wait(struct sql_player *player, const struct sql_client *client);
/* Appends the metadata locks that matter to play->locks. */
void sql_player_list_metadata(struct sql_player *player);
void sql_player_on_metadata_deadlock(void *host, const struct sql_ticket *const *cycle, size_t count);

/* sql_player_results.c */
/* Copies the session's result into the record of its current statement. */
void sql_player_take_result(struct sql_player *player, struct sql_client *client);
/* Records the final rows, the audit and the verdict. */
void sql_player_conclude(struct sql_player *player);

#endif
