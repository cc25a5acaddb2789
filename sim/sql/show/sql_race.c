/* sql_race.c - the note on waiters whose order a server does not fix (sql_words.h).
 *
 * The player runs woken statements one after another, but a server runs them at the same time. This file replays the
 * events, and looks for two statements that one step has woken and that need the same rows. */
#include <inttypes.h>

#include "sim/sql/caveat/sql_caveat.h"
#include "sim/sql/compile/sql_plan.h"
#include "sim/sql/show/sql_words.h"

/* A wait for each session, or NULL. */
struct sql_waiters {
    const struct sql_play_wait *of[SQL_SESSIONS_MAX];
};

static uint64_t blockers_of(const struct sql_play_wait *wait) {
    uint64_t sessions = 0;
    for (size_t i = 0; i < wait->blockers.count; i++) {
        if (wait->blockers.items[i].session >= 0) {
            sessions |= UINT64_C(1) << wait->blockers.items[i].session;
        }
    }
    return sessions;
}

static bool is_behind(const struct sql_play_wait *wait, const struct sql_play_wait *other) {
    return (blockers_of(wait) >> other->session & 1) != 0;
}

static bool is_same_key(const struct sql_play_wait *a, const struct sql_play_wait *b) {
    return a->lock.target.index == b->lock.target.index && a->lock.target.key == b->lock.target.key;
}

/* A table that a statement changes, directly or through foreign keys. */
struct sql_changed_table {
    const struct sql_relation *relation;
    enum sql_verb verb;
};

struct sql_cascade {
    VECTOR(struct sql_changed_table) tables;
};

/* Adds the change and all changes into which it cascades. Each is added once, because foreign keys can form a cycle. */
static void cascade_add(struct sql_cascade *cascade, const struct sql_relation *relation, enum sql_verb verb) {
    for (size_t i = 0; i < cascade->tables.count; i++) {
        if (cascade->tables.items[i].relation == relation && cascade->tables.items[i].verb == verb) {
            return;
        }
    }
    vector_push(&cascade->tables, ((struct sql_changed_table){relation, verb}));
    if (verb == SQL_INSERT) {
        return;
    }

    for (size_t i = 0; i < relation->children.count; i++) {
        const struct sql_reference *key = relation->children.items[i];
        enum sql_action action = verb == SQL_DELETE ? key->on_delete : key->on_update;
        if (sql_action_cascades(action)) {
            cascade_add(cascade, key->child, action == SQL_SET_NULL ? SQL_UPDATE : verb);
        }
    }
}

static bool query_changes(const struct sql_query *query, const struct sql_relation *relation) {
    if (query->target == NULL || query->target->relation == NULL) {
        return false;
    }

    struct sql_cascade cascade = {0};
    cascade_add(&cascade, query->target->relation, query->verb);
    bool is_changed = false;
    for (size_t i = 0; i < cascade.tables.count && !is_changed; i++) {
        is_changed = cascade.tables.items[i].relation == relation;
    }
    vector_free(&cascade.tables);
    return is_changed;
}

static bool changes(const struct sql_program *program, const struct sql_relation *relation) {
    for (size_t i = 0; i < program->query->changes.count; i++) {
        if (query_changes(program->query->changes.items[i], relation)) {
            return true;
        }
    }
    return query_changes(program->query, relation);
}

static bool locks_exclusively(const struct sql_program *program, const struct sql_relation *relation) {
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_source *source = program->loops.items[i]->source;
        if (source->relation == relation && sql_strength_is_exclusive(source->strength)) {
            return true;
        }
    }
    return changes(program, relation);
}

/* Whether a search of the program locks rows of the table. In InnoDB, a change also locks the rows that it reads. */
static bool locks_found_rows(const struct sql_program *program, const struct sql_relation *relation,
                             enum sql_dialect dialect) {
    bool locks_all = sql_is_innodb(dialect) && program->query->target != NULL;
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_source *source = program->loops.items[i]->source;
        if (source->relation == relation &&
            (locks_all || source->strength == SQL_FOR_SHARE || locks_exclusively(program, relation))) {
            return true;
        }
    }
    return false;
}

/* Whether the statement of `wait` later waits for a lock that the statement of `other` has taken on the table. */
static bool waits_again(const struct sql_play *play, const struct sql_play_wait *wait,
                        const struct sql_play_wait *other, const struct sql_relation *relation) {
    for (const struct sql_play_wait *later = wait + 1; later < play->waits.items + play->waits.count; later++) {
        const struct sql_index *index = later->lock.target.index;
        if (later->statement != wait->statement || index == NULL || index->relation != relation) {
            continue;
        }
        for (size_t i = 0; i < later->blockers.count; i++) {
            if (later->blockers.items[i].lock.statement == other->statement) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the statement of `a` may need rows that the statement of `b` locks, in a table where they did not both wait. */
static bool meets_elsewhere(const struct sql_play *play, const struct sql_play_wait *a, const struct sql_play_wait *b) {
    const struct sql_play_statement *one = &play->statements.items[a->statement];
    const struct sql_play_statement *other = &play->statements.items[b->statement];
    bool may_meet_duplicate = one->outcome == SQL_PLAY_FAILED || one->program->query->conflict != SQL_CONFLICT_FAILS;

    for (size_t i = 0; i < play->tables.count; i++) {
        const struct sql_relation *relation = play->tables.items[i].relation;
        if (a->lock.target.index->relation == relation && b->lock.target.index->relation == relation) {
            continue;
        }

        bool needs_key = may_meet_duplicate && changes(one->program, relation);
        bool needs_rows = needs_key || locks_found_rows(one->program, relation, play->script->values.dialect);
        if ((needs_rows && locks_exclusively(other->program, relation)) || waits_again(play, a, b, relation)) {
            return true;
        }
    }
    return false;
}

/* In PostgreSQL, a committed update dissolves the row's queue behind its first waiter. */
static bool loses_place(const struct sql_play *play, const struct sql_waiters *woken,
                        const struct sql_play_wait *wait) {
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        const struct sql_play_wait *first = woken->of[i];
        if (first == NULL || !is_behind(wait, first)) {
            continue;
        }
        if (first->blockers.count > 0 && first->blockers.items[0].wrote) {
            return !first->blockers.items[0].deleted;
        }
    }
    return false;
}

/* Whether a server may resume the two woken waits in either order, and that order matters. */
static bool compete(const struct sql_play *play, const struct sql_waiters *woken, const struct sql_play_wait *a,
                    const struct sql_play_wait *b) {
    const struct sql_play_statement *one = &play->statements.items[a->statement];
    const struct sql_play_statement *other = &play->statements.items[b->statement];
    enum sql_dialect dialect = play->script->values.dialect;
    bool both_fail = one->outcome == SQL_PLAY_FAILED && other->outcome == SQL_PLAY_FAILED;
    bool share_blocker = (blockers_of(a) & blockers_of(b)) != 0;
    if (both_fail || !share_blocker) {
        return false;
    }
    if (dialect == SQL_SQLITE) { /* SQLite has no queue, so they race unless both are reads */
        return !sql_record_has_result(one) || !sql_record_has_result(other);
    }
    /* A compiled SELECT, INSERT, UPDATE or DELETE has a program. A lock on a name or the database has no index. */
    bool both_have_programs = one->program != NULL && other->program != NULL;
    bool both_targets_have_index = a->lock.target.index != NULL && b->lock.target.index != NULL;
    if (!both_have_programs || !both_targets_have_index) {
        return false;
    }

    const struct sql_relation *relation = a->lock.target.index->relation;
    bool is_queued = is_behind(a, b) || is_behind(b, a);
    if (!is_queued && (meets_elsewhere(play, a, b) || meets_elsewhere(play, b, a))) {
        return true;
    }
    if (!locks_exclusively(one->program, relation) && !locks_exclusively(other->program, relation)) {
        return false;
    }

    /* If one waits behind the other, the queue fixes their order. The exception is a row in PostgreSQL, whose queue
     * dissolves when an update of the row commits. */
    bool a_waits_for_key = a->lock.target.scope == SQL_PLAY_ON_KEY;
    if (is_queued) {
        bool has_change = changes(one->program, relation) || changes(other->program, relation);
        bool is_row_queue = dialect == SQL_POSTGRES && a_waits_for_key;
        bool both_lose_place = loses_place(play, woken, a) && loses_place(play, woken, b);
        return is_row_queue && has_change && both_lose_place;
    }
    if (!a_waits_for_key) { /* it waits for a page or a whole table */
        return b->lock.target.index->relation == relation;
    }
    if (!is_same_key(a, b)) { /* they may meet at a further row */
        bool both_change_several_rows = one->count > 1 && other->count > 1;
        return b->lock.target.index->relation == relation && both_change_several_rows;
    }

    /* Both wait for the same key, and neither is queued behind the other. In PostgreSQL, either may get the key
     * first. In InnoDB, only two INSERTs with different outcomes count as a race. */
    bool both_insert = one->program->query->verb == SQL_INSERT && other->program->query->verb == SQL_INSERT;
    bool one_insert_wins = both_insert && one->outcome != other->outcome;
    return dialect == SQL_POSTGRES || one_insert_wins;
}

static bool add_note_if_racing(const struct sql_play *play, const struct sql_waiters *woken, struct text *out) {
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        const struct sql_play_wait *a = woken->of[i];
        if (a == NULL) {
            continue;
        }

        for (size_t k = i + 1; k < play->script->sessions.count; k++) {
            const struct sql_play_wait *b = woken->of[k];
            if (b != NULL && compete(play, woken, a, b)) {
                sql_caveat_add_sentence("steps", out);
                text_add(out, " %" PRIu32 " and %" PRIu32 " race after their wait. On the server, either may go first",
                         a->statement + 1, b->statement + 1);
                return true;
            }
        }
    }
    return false;
}

/* `ended` may be NULL. In PostgreSQL, the queue behind it wakes too, but has no events if it must wait again. */
static void mark_woken(const struct sql_play *play, const struct sql_waiters *waiting,
                       const struct sql_play_wait *ended, struct sql_waiters *woken) {
    if (ended == NULL) {
        return;
    }

    bool wakes_queue = play->script->values.dialect == SQL_POSTGRES && ended->lock.target.scope == SQL_PLAY_ON_KEY;
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        const struct sql_play_wait *wait = waiting->of[i];
        if (wait == NULL || woken->of[i] != NULL) {
            continue;
        }
        bool wakes_too = wakes_queue && is_behind(wait, ended) && is_same_key(wait, ended);
        if (wait == ended || wakes_too) {
            woken->of[i] = wait;
        }
    }
}

void sql_race_add_note(const struct sql_play *play, struct text *out) {
    /* A textbook algorithm has no server, a dry run stands for all orders, and paces fix the order. */
    if (play->product == NULL || play->is_dry_run || play->paces.count > 0) {
        return;
    }

    struct sql_waiters waiting = {0}, woken = {0};
    for (size_t i = 0; i < play->events.count; i++) {
        const struct sql_play_event *event = &play->events.items[i];
        bool begins_step = i > 0 && event->during != play->events.items[i - 1].during;
        if (begins_step) {
            woken = (struct sql_waiters){0};
        }
        if (event->kind != SQL_PLAY_WAITS && event->kind != SQL_PLAY_RESUMED) {
            continue;
        }

        /* Both kinds of event end the session's previous wait, if it had one. */
        mark_woken(play, &waiting, waiting.of[event->session], &woken);
        if (add_note_if_racing(play, &woken, out)) {
            return;
        }

        if (event->kind == SQL_PLAY_RESUMED) {
            waiting.of[event->session] = NULL;
        } else {
            waiting.of[event->session] = &play->waits.items[event->first];
        }
    }
}
