/* sql_why.c - the sentences that explain waits and failures (sql_words.h).
 *
 * A wait has two halves: what the waiter's statement was doing (struct sql_access), and what each blocker has done. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/store/reason.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/show/sql_words.h"

#define NAME(session) sql_words_session(play, session)

/* ---- The waiter ---- */

static void add_contested(const struct sql_play *play, const struct sql_play_wait *wait, struct text *out) {
    if (wait->has_target || wait->lock.mode != NULL) {
        sql_words_add_target(play, &wait->lock.target, wait->lock.gap, out);
    } else {
        text_add(out, "a row of %s", wait->access->index->relation->name);
    }
}

/* Adds words such as "its insert of num = 40 must check the unique index by_num". */
static void add_new_key(const struct sql_play *play, const struct sql_play_wait *wait, struct text *out) {
    const struct sql_access *access = wait->access;
    const struct sql_query *query = sql_words_statement(play, wait->statement)->statement->query;
    bool updates = query != NULL && query->verb == SQL_UPDATE;
    text_add(out, updates ? "its update to " : "its insert of ");

    /* During a check of uniqueness, wait->row is not filled yet. The contested record has the same key. */
    const struct sql_play_target *target = &wait->lock.target;
    bool is_on_gap = target->scope == SQL_PLAY_ON_KEY && wait->lock.gap;
    bool is_on_record = target->scope == SQL_PLAY_ON_KEY && !wait->lock.gap;
    bool has_same_key = is_on_record && target->row != SQL_NULL && target->index == access->index;
    sql_words_add_key(play, access->index, has_same_key ? target->row : wait->row, out);

    bool checks_unique = is_on_record && access->index->unique && !access->index->is_internal;
    if (!checks_unique) {
        text_add(out, is_on_gap ? " goes into " : " needs ");
        add_contested(play, wait, out);
    } else if (access->index->primary) {
        text_add(out, " must check the primary key of %s", access->index->relation->name);
    } else {
        text_add(out, " must check the unique index %s", access->index->name);
    }
}

static const char *task_of_foreign_key(enum sql_purpose purpose) {
    switch (purpose) {
    case SQL_TO_CHECK_PARENT: return "check";
    case SQL_TO_CHECK_CHILDREN: return "look for child rows, and reaches";
    default: return "cascade to";
    }
}

static void add_access(const struct sql_play *play, const struct sql_play_wait *wait, struct text *out) {
    const struct sql_access *access = wait->access;
    if (access->purpose == SQL_TO_INSERT || access->purpose == SQL_TO_CHECK_UNIQUE) {
        add_new_key(play, wait, out);
        return;
    }

    if (access->reference != NULL) {
        text_add(out, "the foreign key %s must %s ", access->reference->name, task_of_foreign_key(access->purpose));
    } else if (access->purpose == SQL_TO_CHANGE) {
        text_add(out, "it must %s ", access->form.kind == STEP_DELETE ? "delete" : "change");
    } else if (access->purpose != SQL_TO_SEARCH) {
        text_add(out, "it must lock ");
    } else if (access->loop != NULL && access->loop->way == SQL_BY_KEY) {
        text_add(out, "it needs ");
    } else if (access->loop != NULL && access->loop->way == SQL_BY_ALL) {
        text_add(out, "its scan of the whole table reaches ");
    } else {
        text_add(out, "its search reaches ");
    }
    add_contested(play, wait, out);
}

static void add_need(const struct sql_play *play, const struct sql_play_wait *wait, struct text *out) {
    if (wait->access != NULL) {
        add_access(play, wait, out);
    } else if (wait->has_target || wait->lock.mode != NULL) {
        text_add(out, "it needs ");
        sql_words_add_mode(play, &wait->lock, out);
        text_add(out, " on ");
        sql_words_add_target(play, &wait->lock.target, wait->lock.gap, out);
    } else if (wait->blockers.count == 0) {
        text_add(out, "the algorithm decides when its transaction may go on");
    } else if (sql_words_statement(play, wait->statement)->statement->command == SQL_COMMIT) {
        text_add(out, "its commit depends on other transactions");
    } else {
        text_add(out, "its statement depends on how other transactions end");
    }
}

/* ---- The blockers ---- */

/* Whether the statement names the table. */
static bool mentions(const struct sql_program *program, const struct sql_relation *relation) {
    const struct sql_source *target = program->query->target;
    bool is_target = target != NULL && target->relation == relation;
    if (is_target || program->query->changes.count > 0) {
        return true;
    }

    for (size_t i = 0; i < program->loops.count; i++) {
        if (program->loops.items[i]->source->relation == relation) {
            return true;
        }
    }
    return false;
}

/* Counts the foreign keys by which a change reaches a table that it does not mention. Sets *name to the last one. */
static size_t count_foreign_keys(const struct sql_program *program, const struct sql_relation *reached,
                                 const char **name) {
    if (program == NULL || program->query->target == NULL || mentions(program, reached)) {
        return 0;
    }

    const struct sql_relation *changed = program->query->target->relation;
    const struct sql_references *sides[] = {&changed->parents, &changed->children};
    size_t count = 0;
    for (size_t side = 0; side < 2; side++) {
        for (size_t i = 0; i < sides[side]->count; i++) {
            const struct sql_reference *reference = sides[side]->items[i];
            if (reference->parent == reached || reference->child == reached) {
                *name = reference->name;
                count++;
            }
        }
    }
    return count;
}

static void add_foreign_key(const struct sql_play *play, uint32_t statement, const struct sql_relation *reached,
                            struct text *out) {
    const struct sql_program *program = sql_words_statement(play, statement)->program;
    if (program == NULL || program->query->target == NULL || mentions(program, reached)) {
        return;
    }

    const char *name = NULL;
    if (count_foreign_keys(program, reached, &name) == 1) {
        text_add(out, " for the foreign key %s", name);
    } else {
        text_add(out, " for a foreign key");
    }
}

static void add_uncommitted_change(const struct sql_play *play, const struct sql_play_blocker *blocker,
                                   struct text *out) {
    const char *change = "update";
    if (blocker->deleted) {
        change = "delete";
    } else if (blocker->inserted) {
        change = "insert";
    }
    text_add(out, "%s's %s of ", NAME(blocker->session), change);

    const struct sql_play_lock *lock = &blocker->lock;
    if (lock->target.index != NULL && lock->target.row != SQL_NULL) {
        sql_words_add_key(play, lock->target.index, lock->target.row, out);
    } else {
        text_add(out, "that row");
    }
    sql_words_add_step(play, blocker->writer, out);
    text_add(out, " is not committed");
}

static void add_blocking_lock(const struct sql_play *play, const struct sql_play_wait *wait,
                              const struct sql_play_blocker *blocker, struct text *out) {
    const struct sql_play_lock *lock = &blocker->lock;
    text_add(out, "%s %s ", NAME(blocker->session), lock->waits ? "is ahead in the queue for" : "holds");
    sql_words_add_mode(play, lock, out);
    if (lock->target.scope == wait->lock.target.scope) {
        text_add(out, " on %s", wait->lock.gap ? "that gap" : "it");
    } else {
        text_add(out, " on ");
        sql_words_add_target(play, &lock->target, lock->gap, out);
    }

    if (lock->statement != SQL_PLAY_NONE && lock->target.scope == SQL_PLAY_ON_KEY && lock->target.index != NULL) {
        add_foreign_key(play, lock->statement, lock->target.index->relation, out);
    }
    sql_words_add_step(play, lock->statement, out);
}

static void add_blocker(const struct sql_play *play, const struct sql_play_wait *wait,
                        const struct sql_play_blocker *blocker, struct text *out) {
    const struct sql_play_lock *lock = &blocker->lock;
    bool on_key = lock->target.scope == SQL_PLAY_ON_KEY && !wait->lock.gap;
    bool has_changed = blocker->wrote || blocker->inserted || blocker->deleted;
    if (on_key && !lock->waits && has_changed) {
        add_uncommitted_change(play, blocker, out);
    } else if (lock->mode != NULL) {
        add_blocking_lock(play, wait, blocker, out);
    } else if (lock->statement != SQL_PLAY_NONE) {
        text_add(out, "%s has used it", NAME(blocker->session));
        sql_words_add_step(play, lock->statement, out);
    } else {
        text_add(out, "%s has not ended", NAME(blocker->session));
    }
}

static void add_conflict(const struct sql_play *play, const struct sql_play_wait *wait, struct text *out) {
    enum { BLOCKERS_EXPLAINED = 3 };
    add_need(play, wait, out);
    for (size_t i = 0; i < wait->blockers.count && i < BLOCKERS_EXPLAINED; i++) {
        text_add(out, ", and ");
        add_blocker(play, wait, &wait->blockers.items[i], out);
    }
}

static void add_wait(const struct sql_play *play, const struct sql_play_wait *wait, struct text *out) {
    text_add(out, "%s waits for ", NAME(wait->session));
    sql_words_add_blockers(play, wait, out);
    if (!sql_is_real_play(play)) {
        text_add(out, ": ");
        add_conflict(play, wait, out);
    }
}

uint32_t sql_why_add_edge(const struct sql_play *play, const struct sql_play_event *deadlock, uint32_t edge,
                          struct text *out) {
    CHECK(deadlock->kind == SQL_PLAY_DEADLOCK && edge < deadlock->count);
    const struct sql_play_wait *wait = &play->waits.items[deadlock->first + edge];
    const struct sql_play_wait *next = &play->waits.items[deadlock->first + (edge + 1) % deadlock->count];
    text_add(out, "%s", NAME(wait->session));
    sql_words_add_step(play, wait->statement, out);
    text_add(out, " waits for %s: ", NAME(next->session));

    /* If two holders of a table lock both ask for a stronger mode, PostgreSQL fails the second request without
     * queueing it. That wait has no target, so take the table from the other wait. */
    if (!wait->has_target && deadlock->count == 2 && sql_target_is_whole(&next->lock.target)) {
        text_add(out, "it needs a stronger lock on ");
        sql_words_add_target(play, &next->lock.target, /*gap=*/false, out);
        text_add(out, ", and %s holds a lock on it too", NAME(next->session));
        return SQL_PLAY_NONE;
    }

    add_need(play, wait, out);
    for (size_t i = 0; i < wait->blockers.count; i++) {
        const struct sql_play_blocker *blocker = &wait->blockers.items[i];
        if (blocker->session == next->session) {
            text_add(out, ", and ");
            add_blocker(play, wait, blocker, out);
            return blocker->lock.statement; /* the statement that asked for the blocking lock */
        }
    }
    return SQL_PLAY_NONE;
}

/* ---- Refusals by the algorithm ---- */

static void add_subject(const struct sql_play *play, const struct sql_play_cause *cause, struct text *out) {
    if (cause->has_target) {
        sql_words_add_target(play, &cause->target, /*gap=*/false, out);
    } else {
        text_add(out, "data");
    }
}

/* The statement with which the reader of an edge checked a foreign key in the edge's table. Returns SQL_PLAY_NONE if
 * its transaction may have searched that table itself. */
static uint32_t find_key_check(const struct sql_play *play, const struct sql_play_cause *edge) {
    if (edge->target.index == NULL) {
        return SQL_PLAY_NONE;
    }

    const struct sql_relation *relation = edge->target.index->relation;
    uint32_t found = SQL_PLAY_NONE;
    for (uint32_t i = edge->statement; i != SQL_PLAY_NONE; i = sql_words_previous_in_txn(play, i)) {
        const struct sql_program *program = sql_words_statement(play, i)->program;
        if (program == NULL) {
            continue;
        }

        const struct sql_query *query = program->query;
        /* A plain INSERT mentions its table, but does not search it. */
        bool only_inserts =
            query->verb == SQL_INSERT && program->loops.count == 0 && query->conflict == SQL_CONFLICT_FAILS;
        if (!only_inserts && mentions(program, relation)) {
            return SQL_PLAY_NONE;
        }
        const char *unused_name;
        if (count_foreign_keys(program, relation, &unused_name) > 0) {
            found = i;
        }
    }
    return found;
}

/* Describes the latest read-write conflict among the causes before `before`. A negative reader or writer
 * matches any session. Returns false if the algorithm has reported no such conflict. */
static bool add_missed_write(const struct sql_play *play, uint32_t before, int reader, int writer, struct text *out) {
    static const char *const extents[] = {[SCOPE_ROW] = "read a row",
                                          [SCOPE_RANGE] = "searched a range",
                                          [SCOPE_PAGE] = "read a page",
                                          [SCOPE_TABLE] = "read the whole table",
                                          [SCOPE_INDEX_PAGE] = "searched a page of an index",
                                          [SCOPE_INDEX] = "searched an index"};
    for (uint32_t i = before; i-- > 0;) {
        const struct sql_play_cause *edge = &play->causes.items[i];
        bool reader_matches = reader < 0 || edge->session == reader;
        bool writer_matches = writer < 0 || edge->other == writer;
        if (edge->kind != CAUSE_EDGE || !reader_matches || !writer_matches) {
            continue;
        }

        uint32_t check = find_key_check(play, edge);
        text_add(out, "%s %s", NAME(edge->session), extents[edge->scope]);
        if (check != SQL_PLAY_NONE) {
            text_add(out, " of %s", edge->target.index->relation->name);
            add_foreign_key(play, check, edge->target.index->relation, out);
            sql_words_add_step(play, check, out);
        }

        text_add(out, ", and did not see %s's write of ", NAME(edge->other));
        add_subject(play, edge, out);
        sql_words_add_step(play, edge->other_statement, out);
        text_add(out, "; ");
        return true;
    }
    return false;
}

static void add_pivot(const struct sql_play *play, uint32_t number, struct text *out) {
    const struct sql_play_cause *cause = &play->causes.items[number];
    bool has_in = add_missed_write(play, number, cause->other, cause->pivot, out);
    bool has_out = add_missed_write(play, number, cause->pivot, cause->out, out);
    text_add(out, has_in && has_out ? "a serial order needs each reader before its writer, which may be impossible"
                                    : "two read-write conflicts in a row may leave no serial order");
}

/* What the other transaction did, as in "T1 needs the row, which T2 ...". */
static const char *action_of_other(enum cause_kind kind) {
    switch (kind) {
    case CAUSE_READ:
    case CAUSE_BOUND_READER:
    case CAUSE_AFTER_READER: return "has read";
    case CAUSE_SCANNED: return "has searched for";
    case CAUSE_LOCKED:
    case CAUSE_REQUEST:
    case CAUSE_QUEUED: return "has locked";
    case CAUSE_CHANGED:
    case CAUSE_OUTDATED:
    case CAUSE_REFRESH: return "has changed and committed in the meantime";
    case CAUSE_PRESENCE: return "has inserted or deleted in the meantime";
    case CAUSE_GAP_WANTED:
    case CAUSE_WOUND: return "needs too";
    case CAUSE_DIRTY_READ:
    case CAUSE_DIRTY_WRITE: return "changed and then rolled back";
    case CAUSE_COMMITTER: return "changes with its commit";
    case CAUSE_ACTIVE_READER: return "still relies on";
    case CAUSE_PRIORITY: return "has reserved";
    case CAUSE_BOUND_TABLE:
    case CAUSE_AFTER_UNKNOWN: return "may have used";
    default: return "has changed";
    }
}

/* A write conflict at the end of a wait. */
static void add_outdated(const struct sql_play *play, const struct sql_play_wait *wait,
                         const struct sql_play_cause *cause, struct text *out) {
    const struct sql_play_blocker *blocker = wait->blockers.count == 1 ? &wait->blockers.items[0] : NULL;
    text_add(out, "%s has an outdated snapshot: ", NAME(wait->session));
    add_need(play, wait, out);
    text_add(out, ", but ");
    sql_words_add_blockers(play, wait, out);
    text_add(out, " changed it");

    if (blocker != NULL && blocker->wrote) {
        sql_words_add_step(play, blocker->writer, out);
    } else if (blocker != NULL && cause != NULL && cause->other == blocker->session) { /* it had only locked the row */
        sql_words_add_step(play, cause->other_statement, out);
    }
    text_add(out, " and committed");
}

/* SQLite does not wait for the write lock in a transaction that has only read, because that could deadlock. */
static void add_earlier_read(const struct sql_play *play, const struct sql_play_wait *wait, struct text *out) {
    uint32_t read = SQL_PLAY_NONE;
    for (uint32_t i = sql_words_previous_in_txn(play, wait->statement); i != SQL_PLAY_NONE;
         i = sql_words_previous_in_txn(play, i)) {
        const struct sql_play_statement *earlier = sql_words_statement(play, i);
        if (sql_record_is_change(earlier)) {
            return;
        }
        if (earlier->outcome == SQL_PLAY_OK && earlier->program != NULL && earlier->program->loops.count > 0) {
            read = i;
        }
    }

    if (read != SQL_PLAY_NONE && sql_words_statement(play, wait->statement)->statement->command != SQL_COMMIT) {
        text_add(out, ". %s has already read in this transaction", NAME(wait->session));
        sql_words_add_step(play, read, out);
        text_add(out, ", so SQLite skips any busy_timeout");
    }
}

/* PostgreSQL takes the snapshot when the first query begins, so a lock that this query waits for comes too late. */
static void add_early_snapshot(const struct sql_play *play, uint32_t failed, struct text *out) {
    uint32_t first = failed;
    for (uint32_t at = failed; at != SQL_PLAY_NONE; at = sql_words_previous_in_txn(play, at)) {
        if (sql_words_statement(play, at)->statement->command == SQL_QUERY) {
            first = at;
        }
    }

    if (first != failed && sql_words_statement(play, first)->waited) {
        text_add(out, ". The snapshot began with the first query");
        sql_words_add_step(play, first, out);
        text_add(out, ", before that query waited for its lock");
    }
}

/* Explains why the algorithm has failed the statement. `wait` is the request that was refused or timed out,
 * and `cause` is the algorithm's latest report on the transaction. */
static void add_refusal(const struct sql_play *play, const struct sql_play_statement *statement, struct text *out) {
    enum reason reason = (enum reason)statement->failure.reason;
    const struct sql_play_cause *cause =
        statement->cause != SQL_PLAY_NONE ? &play->causes.items[statement->cause] : NULL;
    const char *name = NAME(statement->statement->session);

    const struct sql_play_wait *wait = statement->wait != SQL_PLAY_NONE ? &play->waits.items[statement->wait] : NULL;
    if (reason == REASON_DEADLOCK) {
        text_add(out, "%s is the victim of the deadlock", name);
    } else if (cause != NULL && cause->kind == CAUSE_PIVOT && reason == REASON_SSI_PIVOT) {
        add_pivot(play, statement->cause, out);
    } else if (wait != NULL && reason == REASON_WRITE_CONFLICT && statement->waited) {
        add_outdated(play, wait, cause, out);
    } else if (wait != NULL) {
        text_add(out, "%s %s: ", name, reason == REASON_TIMEOUT ? "has waited too long" : "may not wait");
        add_conflict(play, wait, out);
        if (reason == REASON_BUSY && !statement->waited) {
            add_earlier_read(play, wait, out);
        }
    } else if (cause != NULL && cause->kind == CAUSE_OUTDATED) {
        text_add(out, "%s has an outdated snapshot, so it may not write: %s has committed since", name,
                 NAME(cause->other));
    } else if (cause != NULL && cause->kind != CAUSE_PIVOT) {
        text_add(out, "%s relies on ", name);
        add_subject(play, cause, out);
        text_add(out, ", which %s %s", NAME(cause->other), action_of_other(cause->kind));
        sql_words_add_step(play, cause->other_statement, out);
    } else if (reason == REASON_WRITE_CONFLICT) {
        text_add(out, "%s met a row that a concurrent transaction has written", name);
    } else {
        text_add(out, "%s %s", name, reason_texts[reason].sentence);
    }
}

/* ---- Constraints ---- */

static void add_reference(const struct sql_play *play, const struct sql_failure *failure, struct text *out) {
    const struct sql_reference *reference = failure->reference;
    bool is_orphan = failure->kind == SQL_FAILS_NO_PARENT;
    const struct sql_relation *relation = is_orphan ? reference->child : reference->parent;
    const struct sql_numbers *columns = is_orphan ? &reference->columns : &reference->parent_columns;
    if (is_orphan) {
        text_add(out, "the foreign key %s finds no row of %s for ", reference->name, reference->parent->name);
    } else {
        text_add(out, "the foreign key %s finds a row of %s that still refers to ", reference->name,
                 reference->child->name);
    }

    sql_words_add_columns(play, relation, columns->items, columns->count,
                          failure->relation == relation ? failure->row : SQL_NULL, out);
    text_add(out, " of %s", relation->name);
}

static void add_earlier_error(const struct sql_play *play, uint32_t number, struct text *out) {
    int session = sql_words_statement(play, number)->statement->session;
    text_add(out, "an earlier statement of %s has failed", NAME(session));
    while (number-- > 0) {
        const struct sql_play_statement *earlier = sql_words_statement(play, number);
        if (earlier->statement->session == session && earlier->outcome == SQL_PLAY_FAILED &&
            earlier->failure.reason != REASON_EARLIER_ERROR) {
            sql_words_add_step(play, number, out);
            break;
        }
    }
    text_add(out, ", so the server ignores all statements until a ROLLBACK");
}

void sql_why_add_failure(const struct sql_play *play, uint32_t number, struct text *out) {
    const struct sql_play_statement *statement = sql_words_statement(play, number);
    const struct sql_failure *failure = &statement->failure;
    if (sql_is_real_play(play)) { /* a server gives only its message */
        return;
    }
    if (failure->reason == REASON_EARLIER_ERROR) {
        add_earlier_error(play, number, out);
        return;
    }

    if (failure->kind == SQL_FAILS_IN_ENGINE) {
        add_refusal(play, statement, out);
        if (failure->reason == REASON_WRITE_CONFLICT && play->script->values.dialect == SQL_POSTGRES) {
            add_early_snapshot(play, number, out);
        }
    } else if (failure->kind == SQL_FAILS_DUPLICATE && failure->index != NULL) {
        sql_words_add_index(failure->index, out);
        text_add(out, " of %s allows only one row with ", failure->index->relation->name);
        sql_words_add_key(play, failure->index, failure->row, out);
    } else if (failure->reference != NULL && failure->kind != SQL_FAILS_TOO_DEEP) {
        add_reference(play, failure, out);
    } else if (failure->kind == SQL_FAILS_CHECK && failure->name != NULL) {
        text_add(out, "the new row does not meet the constraint %s", failure->name);
    } else if (failure->kind == SQL_FAILS_NOT_NULL && failure->name != NULL) {
        text_add(out, "the new row has no value in the column %s, which is NOT NULL", failure->name);
    } else if (failure->kind == SQL_FAILS_TABLE_CHANGED) {
        text_add(out, "the table or its index was built after %s took its snapshot",
                 NAME(statement->statement->session));
    } else {
        /* Drop the message's full stop, because the sentence may get one below. */
        size_t length = strlen(statement->message);
        if (length > 0 && statement->message[length - 1] == '.') {
            length--;
        }
        text_add(out, "the server rejects the statement: %.*s", (int)length, statement->message);
    }

    if (statement->rolls_back && failure->kind != SQL_NO_FAILURE) {
        text_add(out, ". The transaction is rolled back");
    }
}

/* ---- Pauses ---- */

static const char *verb_of_access(const struct sql_play_wait *pause) {
    if (pause->kind == STEP_UPDATE) {
        return "changes";
    }
    if (pause->kind == STEP_DELETE) {
        return "deletes";
    }
    return pause->access->form.locking != LOCKING_NONE ? "locks" : "reads";
}

/* Completes the sentence "T1 pauses before it ...". */
static void add_next_access(const struct sql_play *play, const struct sql_play_wait *pause, struct text *out) {
    const struct sql_access *access = pause->access;
    const struct sql_index *index = access->index;
    const struct sql_play_target *target = &pause->lock.target;
    bool is_row = sql_holds_rows(index) || index->primary;
    const char *noun = is_row ? "row" : "entry";
    if (access->reference != NULL && pause->kind == STEP_SELECT) {
        text_add(out, "checks the foreign key %s in %s", access->reference->name, index->relation->name);
        return;
    }

    if (pause->kind == STEP_INSERT) {
        text_add(out, "inserts the %s ", noun);
        sql_words_add_key(play, index, pause->row, out);
        text_add(out, " into ");
    } else if (pause->kind == STEP_SELECT && access->purpose == SQL_TO_CHECK_UNIQUE && !index->is_internal) {
        /* Take the key from the target's row if that is known, or else from the row that is being written. */
        text_add(out, "looks for ");
        sql_words_add_key(play, index, target->row == SQL_NULL ? pause->row : target->row, out);
        text_add(out, " in ");
    } else if (target->scope == SQL_PLAY_ON_KEY) {
        text_add(out, "%s ", verb_of_access(pause));
        sql_words_add_target(play, target, /*gap=*/false, out);
        return;
    } else {
        text_add(out, "%s the next %s of ", verb_of_access(pause), noun);
    }

    if (is_row) {
        text_add(out, "%s", index->relation->name);
    } else {
        text_add(out, "the index %s", index->name);
    }
}

static void add_next_step(const struct sql_play *play, const struct sql_play_wait *pause, struct text *out) {
    if (pause->access != NULL) {
        add_next_access(play, pause, out);
    } else if (pause->kind == STEP_LOCK_TABLE) {
        text_add(out, "locks ");
        sql_words_add_target(play, &pause->lock.target, /*gap=*/false, out);
    } else if (pause->kind == STEP_COMMIT) {
        text_add(out, "commits");
    } else if (pause->kind == STEP_ROLLBACK || pause->kind == STEP_ROLLBACK_TO) {
        text_add(out, "rolls back");
    } else if (pause->kind == STEP_UNDO) {
        text_add(out, "undoes its changes");
    } else {
        text_add(out, "completes the statement");
    }
}

/* ---- Events ---- */

void sql_why_add_event(const struct sql_play *play, const struct sql_play_event *event, struct text *out) {
    const char *name = NAME(event->session);
    switch (event->kind) {
    case SQL_PLAY_DONE:
    case SQL_PLAY_RESUMED:
        text_add(out, "%s %s step %" PRIu32 ": ", name, event->kind == SQL_PLAY_DONE ? "runs" : "resumes",
                 event->statement + 1);
        sql_words_add_result(sql_words_statement(play, event->statement), out);
        break;
    case SQL_PLAY_WAITS: add_wait(play, &play->waits.items[event->first], out); break;
    case SQL_PLAY_POSTPONED:
        text_add(out, "%s still waits, so step %" PRIu32 " is put off", name, event->statement + 1);
        break;
    case SQL_PLAY_DEADLOCK:
        text_add(out, "deadlock: ");
        for (uint32_t i = 0; i < event->count; i++) {
            text_add(out, "%s -> ", NAME(play->waits.items[event->first + i].session));
        }
        if (event->count > 0) {
            text_add(out, "%s", NAME(play->waits.items[event->first].session));
        }
        break;
    case SQL_PLAY_TIMER: text_add(out, "time passes until a timer ends a wait"); break;
    case SQL_PLAY_KILLED:
        text_add(out, "the transaction of %s is aborted. Its next statement gets the error", name);
        break;
    case SQL_PLAY_PAUSES:
        text_add(out, "%s pauses before it ", name);
        add_next_step(play, &play->waits.items[event->first], out);
        break;
    case SQL_PLAY_BROKEN: {
        /* In this kind of event, `first` is the index of the invariant, not of a wait. */
        const char *invariant = play->script->invariants.items[event->first].name;
        if (play->truths[event->first].was_never_true) {
            text_add(out, "the set-up breaks the invariant \"%s\", and no commit has made it true", invariant);
        } else {
            text_add(out, "the commit of %s breaks the invariant \"%s\"", name, invariant);
        }
        break;
    }
    }
}
