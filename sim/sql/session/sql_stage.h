/* sql_stage.h - what the files of a session share.
 *
 * A statement runs as a chain of *stages*. Each stage is a function that ends by returning the result of one of the
 * functions below, which name the next stage.
 *
 * A statement may wait at any step, and the simulator has no threads. So a stage cannot keep local variables across
 * a wait: it stores its progress in the session, and returns to the host. */
#ifndef CCSIM_SQL_SESSION_SQL_STAGE_H
#define CCSIM_SQL_SESSION_SQL_STAGE_H

#include "sim/sql/session/sql_session.h"

/* The value of a variable that was never set. No other value is a handle this high. */
#define SQL_UNSET (INT64_MIN + (INT64_C(1) << 32) - 1)

static inline struct sql_values *sql_values_of(const struct sql_session *session) {
    return &session->server->script->values;
}

static inline enum sql_dialect sql_dialect_of(const struct sql_session *session) {
    return sql_values_of(session)->dialect;
}

/* False in the set-up and in an invariant, which work directly on the committed rows. */
static inline bool sql_has_host(const struct sql_session *session) { return session->number >= 0; }

/* Whether errors abort, and the other rules of PostgreSQL's transactions hold. */
static inline bool sql_is_like_postgres(const struct sql_session *session) {
    return sql_has_postgres_values(sql_dialect_of(session));
}

/* ---- sql_session.c ---- */

static inline enum sql_yield sql_then(struct sql_session *session, sql_stage *then) {
    session->stage = then;
    return SQL_YIELD_STAGE;
}
/* Runs a step, and first begins a transaction if none is open. An error of the step fails the statement. */
enum sql_yield sql_send(struct sql_session *session, struct step step, sql_stage *then);
/* Like sql_send for the step in session->step, but `then` also gets an error, in session->reply. */
enum sql_yield sql_try(struct sql_session *session, sql_stage *then);
/* Reads server->blank, the table without rows. This makes the engine take a snapshot or SQLite's lock. */
enum sql_yield sql_touch(struct sql_session *session, enum step_locking locking, sql_stage *then);
/* Like sql_send, for a part. Its answer is in session->part. */
enum sql_yield sql_send_part(struct sql_session *session, struct step step, struct part part, sql_stage *then);
/* Takes SQLite's write lock. `part` may set `excludes` or `defines`. */
enum sql_yield sql_lock_database(struct sql_session *session, struct part part, sql_stage *then);
/* Begins a transaction if none is open. */
enum sql_yield sql_begin(struct sql_session *session, sql_stage *then);
enum sql_yield sql_sleep(struct sql_session *session, int64_t duration_ns, sql_stage *then);
/* The last stage of a statement that has succeeded. Outside a transaction block, it commits. */
sql_stage sql_succeed;
/* Makes the innermost \if or \elif true. */
void sql_session_take_branch(struct sql_session *session);
/* The last stage of all. */
sql_stage sql_done;
/* These fail the statement, and undo what the dialect undoes. `code` must outlive the session. */
enum sql_yield sql_raise(struct sql_session *session, const char *code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
enum sql_yield sql_raise_with(struct sql_session *session, struct sql_failure failure);
enum sql_yield sql_raise_for(struct sql_session *session, enum reason reason);

/* ---- sql_server.c ---- */

static inline int64_t sql_server_now_ns(const struct sql_server *server) {
    int64_t now_ns = server->simulated_ns != NULL ? *server->simulated_ns + server->added_ns : 0;
    return now_ns > server->latest_ns ? now_ns : server->latest_ns;
}
/* No two transactions begin at the same time, because a key or an order may depend on that time. */
enum { SQL_TICK_NS = 1000 };

/* sql_define_reveal and sql_define_hide for the statement of a session. */
void sql_server_reveal(struct sql_server *server, const struct sql_statement *statement, uint64_t stamp);
void sql_server_hide(struct sql_server *server, const struct sql_statement *statement);

/* ---- sql_transaction.c ---- */

/* These end the transaction, and leave its block. They do nothing if there is no transaction. */
enum sql_yield sql_end_by_commit(struct sql_session *session, sql_stage *then);
enum sql_yield sql_end_by_rollback(struct sql_session *session, sql_stage *then);
/* Chooses the level and the access mode of the transaction, unless they are chosen already. Without autocommit, it
 * also opens a transaction block. */
void sql_transaction_enter(struct sql_session *session);
/* Call it when the client's transaction has ended. */
void sql_transaction_forget(struct sql_session *session, bool committed);
/* Refuses a level that the product lacks. */
void sql_transaction_check(struct sql_server *server, const struct sql_statement *statement);
/* The first stage of BEGIN, COMMIT, ROLLBACK, SET TRANSACTION and the statements on savepoints. */
sql_stage sql_transaction_command;
/* The stage after a failed statement has been undone. */
sql_stage sql_transaction_recover;

/* ---- sql_query.c ---- */

/* The first stage of a statement with a query. */
sql_stage sql_query_start;
/* Runs the checks that wait for the COMMIT, and then `then`. */
enum sql_yield sql_query_run_deferred(struct sql_session *session, sql_stage *then);
/* Deletes all rows of a table for TRUNCATE, without a look at foreign keys. */
enum sql_yield sql_query_delete_all(struct sql_session *session, struct sql_relation *relation, sql_stage *then);
/* Runs a query that the statement needs for itself. `then` finds the rows in machine.result. */
enum sql_yield sql_query_run_inner(struct sql_session *session, const struct sql_query *query, sql_stage *then);
/* Continues the query with the value of machine.question. */
enum sql_yield sql_answer(struct sql_session *session, int64_t value);
/* Returns NULL after a mistake. */
struct sql_program *sql_query_compile(struct sql_session *session, const struct sql_query *query,
                                      struct sql_arena *arena, struct sql_mistake *mistake);

/* ---- sql_uses.c ---- */

/* Appends the tables of a query that is not bound, in the order in which PostgreSQL locks them. */
void sql_uses_list(const struct sql_query *query, struct sql_uses *out);
/* NULL if there is no such table. */
struct sql_relation *sql_use_relation(const struct sql_session *session, struct sql_table_use *use);

/* ---- sql_settings.c, sql_functions.c, sql_errors.c ---- */

struct sql_settings sql_settings_default(enum sql_dialect dialect);
bool sql_settings_is_lock_timeout(const char *name);
bool sql_settings_is_sync(const struct sql_statement *statement); /* whether it sets sql_settings.sync */
/* Applies an SQL_SETTING, or refuses it. */
void sql_settings_apply(struct sql_settings *settings, const struct sql_server *server,
                        const struct sql_statement *statement);

bool sql_functions_have(struct sql_expr *call); /* as sql_context.answers */
/* The stage that answers machine.question. */
sql_stage sql_functions_call;
/* These note the values that an INSERT draws from a sequence. */
void sql_functions_note_start(struct sql_session *session);
void sql_functions_note_step(struct sql_session *session, const struct step *step);
/* The duration of `value` units, or 0 if it is no positive number. */
int64_t sql_functions_duration_ns(struct sql_session *session, int64_t value, int64_t unit_ns);
/* As \if tests it: also a text such as 'on', and any number but 0. */
bool sql_functions_is_true(struct sql_session *session, int64_t value);

/* sql_advisory.c: like sql_functions_have and sql_functions_call. */
void sql_advisory_add_names(struct text *out);
bool sql_advisory_have(const char *name, size_t count, struct sql_type *type);
sql_stage sql_advisory_call;
/* Takes the lock that PostgreSQL holds during the commit of each transaction that has run NOTIFY. */
enum sql_yield sql_advisory_lock_queue(struct sql_session *session, sql_stage *then);

/* Sets the code, the message and the detail of the result from its failure. */
void sql_errors_describe(struct sql_session *session);

/* ---- sql_tables.c: locks on tables and names, and the statements that need them ---- */

/* NULL if there is no such table. */
struct sql_relation *sql_tables_find(const struct sql_session *session, const struct sql_table_lock *named);
/* The table to which this alteration of the session's DDL adds a foreign key, or NULL. */
struct sql_relation *sql_tables_parent(const struct sql_session *session, size_t number);
/* sql_need.c: if some code has needed an uncomputed value, refuses the file at the statement, and returns true. `clause`
 * names that code, unless the need does so itself. */
bool sql_need_refuse(struct sql_server *server, const struct sql_statement *statement, const char *clause);

/* sql_validate.c: the last stage of ALTER TABLE. It starts at the alteration `next_use`. */
sql_stage sql_validate;
/* sql_truncate.c: the stage of PostgreSQL's TRUNCATE behind its locks. */
sql_stage sql_truncate;
void sql_truncate_in_set_up(struct sql_server *server, const struct sql_statement *statement);
/* Takes the table locks of session->uses, and refuses a write of a READ ONLY transaction. It continues with
 * sql_query_run, which compiles the query. */
sql_stage sql_tables_lock;
sql_stage sql_query_run;
/* The first stage of LOCK TABLES, UNLOCK TABLES, TRUNCATE and DDL among the steps. */
sql_stage sql_tables_command;
/* Refuses such a statement before the play if it is not modelled. */
void sql_tables_check(struct sql_server *server, const struct sql_statement *statement);
/* Call it after a rollback to the savepoint with this `mark`. */
void sql_tables_return(struct sql_session *session, size_t mark);
/* Call it when the client's transaction has ended, or a failure has rolled all of it back. */
void sql_tables_end(struct sql_session *session, bool committed);

#endif
