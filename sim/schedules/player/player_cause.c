/* player_cause.c - collects the causes of refusals, and assembles their sentences (player_cause.h). */
#include "sim/schedules/player/player_cause.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/schedules/player/player_cause_private.h"

struct cause_name cause_name(const struct player *player, uint32_t life) {
    const struct history_life *named = &player->lives.items[life];
    struct cause_name name;
    snprintf(name.text, sizeof name.text, "T%" PRId64 "%s", player->schedule->txns[named->txn],
             named->attempt < player->txns[named->txn].attempts ? " (before its restart)" : "");
    return name;
}

static struct cause_txn *notes_of(const struct player *player, uint64_t id) {
    return &player->causes->txns[player->lives.items[player_life_of(id)].txn];
}

/* ---- The calls of the algorithm ---- */

/* Whether the transaction is reading the y of w1(x,@y). At another site, that read is a SELECT of its own. */
static bool is_reading_source(const struct player *player, const struct txn *txn) {
    const struct actor *actor = actor_seen(txn);
    if (actor->phase == PHASE_SOURCE) {
        return true;
    }
    uint32_t step = player_current_step(player, txn);
    return actor->step.kind == STEP_SELECT && player->schedule->steps[step].value.form == SCHEDULE_INSIDE;
}

static struct cause_txn *note_access(struct player *player, const struct txn *txn, const struct row *row) {
    struct cause_txn *notes = notes_of(player, txn->id);
    if (txn->family != NULL && txn->family->doomed) {
        return notes; /* keeps the access at the site that refused */
    }

    notes->step = player_current_step(player, txn);
    notes->row = player_find_row(player, row->table, row->key);
    notes->at_source = is_reading_source(player, txn);

    const struct version *version = row->record->newest;
    while (version != NULL && version->stamp == 0) {
        version = version->older;
    }
    notes->is_outdated = version != NULL && txn->snapshot.stamp != 0 && version->stamp > txn->snapshot.stamp;
    return notes;
}

static enum cc_status on_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                              enum patience patience, struct version **seen) {
    struct player *player = cc->harness->world;
    struct cause_txn *notes = note_access(player, txn, row);
    enum cc_status status = player->causes->ops.read(cc, txn, row, intent, patience, seen);
    notes->writer = status == CC_OK ? player_life_of((*seen)->writer) : PLAY_NONE;
    return status;
}

static enum cc_status on_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                               enum patience patience, struct version **base) {
    struct player *player = cc->harness->world;
    struct cause_txn *notes = note_access(player, txn, row);
    enum cc_status status = player->causes->ops.claim(cc, txn, row, change, patience, base);
    notes->writer = status == CC_OK ? player_life_of((*base)->writer) : PLAY_NONE;
    return status;
}

/* An engine may withdraw a request at its timeout, and fail the statement later. */
static void on_timer(struct cc *cc, struct txn *txn, int tag) {
    struct player *player = cc->harness->world;
    if (txn != NULL && !player->driver.world.engine.polls) {
        struct text *wait = &notes_of(player, txn->id)->wait;
        text_clear(wait);
        cause_add_waits(player, txn, REASON_TIMEOUT, wait);
    }
    player->causes->ops.timer(cc, txn, tag);
}

/* ---- The harness ---- */

static bool can_be_refused(const struct txn *txn) {
    if (txn == NULL || family_is_doomed(txn)) {
        return false;
    }
    return txn->state == TXN_ACTIVE || txn->state == TXN_WAITING;
}

static void note_waits(struct player *player, const struct txn *victim, enum reason reason) {
    struct cause_txn *notes = notes_of(player, victim->id);
    bool has_cycle = reason == REASON_DEADLOCK && notes->cycle.length > 0;
    if (notes->locks.length == 0 && !has_cycle) {
        cause_add_waits(player, victim, reason, &notes->locks);
    }
}

static bool on_doom(void *context, struct txn *txn, int reason) {
    struct player *player = context;
    if (can_be_refused(txn)) {
        note_waits(player, txn, (enum reason)reason);
    }
    return player->causes->harness.doom(context, txn, reason);
}

static void on_appeal(void *context, struct txn *sealed, int reason) {
    struct player *player = context;
    note_waits(player, sealed, (enum reason)reason);
    player->causes->harness.appeal(context, sealed, reason);
}

static void on_deadlock(void *context, struct txn *const *cycle, size_t count) {
    struct player *player = context;
    SCOPED_TEXT(clauses);
    cause_add_cycle(player, cycle, count, &clauses);
    for (size_t i = 0; i < count; i++) {
        struct text *known = &notes_of(player, cycle[i]->id)->cycle;
        text_clear(known);
        text_add(known, "%s", text_string(&clauses));
    }
    player->causes->harness.deadlock(context, cycle, count);
}

static struct diagnosis diagnosis_of(const struct player *player, const struct cause *cause) {
    struct diagnosis diagnosis = {.kind = cause->kind,
                                  .scope = cause->scope,
                                  .life = player_life_of(cause->txn),
                                  .other = player_life_of(cause->other),
                                  .pivot = player_life_of(cause->pivot),
                                  .out = player_life_of(cause->out),
                                  .commit = cause->commit};

    if (cause->row != NULL) {
        diagnosis.row = player_find_row(player, cause->row->table, cause->row->key);
    } else if (cause->table != NULL) {
        diagnosis.row = player_find_row(player, cause->table, cause->key);
    } else {
        uint64_t accessor = cause->kind == CAUSE_EDGE ? cause->other : cause->txn;
        diagnosis.row = notes_of(player, accessor)->row;
    }
    return diagnosis;
}

/* The former lock of a committed transaction does not count. */
static bool is_lock_conflict(const struct player *player, const struct cause *cause) {
    if (cause->kind == CAUSE_LOCKED) {
        uint32_t holder = player_life_of(cause->other);
        return holder == PLAY_NONE || !player->lives.items[holder].committed;
    }
    return cause->kind == CAUSE_REQUEST || cause->kind == CAUSE_GAP_WANTED || cause->kind == CAUSE_WOUND;
}

/* Keeps a report of the algorithm for the sentence about a later refusal. */
static void on_cause(void *context, const struct cause *cause) {
    struct player *player = context;
    if (cause->kind == CAUSE_EDGE) {
        vector_push(&player->causes->edges, diagnosis_of(player, cause));
        return;
    }

    if (cause->kind == CAUSE_AWAITED) {
        note_access(player, txn_find(&player->driver.world.cc, cause->txn), cause->row);
        return;
    }

    const struct txn *victim = txn_find(&player->driver.world.cc, cause->txn);
    if (!can_be_refused(victim)) {
        return;
    }

    struct cause_txn *notes = notes_of(player, cause->txn);
    if (cause->kind == CAUSE_QUEUED) {
        note_waits(player, victim, (enum reason)victim->reason);
    } else if (is_lock_conflict(player, cause)) {
        cause_add_request(player, cause, &notes->locks);
    } else {
        notes->diagnosis = diagnosis_of(player, cause);
        notes->has_diagnosis = true;
    }
}

/* ---- The sentence ---- */

static void add_locks(const struct text *facts, enum reason reason, const char *name, struct text *out) {
    text_add(out, "%s", text_string(facts));
    if (reason == REASON_NOWAIT) {
        text_add(out, "%s is not allowed to wait; ", name);
    } else if (reason == REASON_TIMEOUT) {
        text_add(out, "the lock timeout of %s expires; ", name);
    }
}

struct play_grounds player_cause_add(struct player *player, uint32_t number, enum reason reason, bool aborted,
                                     struct text *out) {
    struct cause_txn *notes = &player->causes->txns[number];
    uint32_t life = player_life_of(player->txns[number].actor->txn.id);
    struct cause_name name = cause_name(player, life);
    size_t start = out->length;

    /* SSI marks a pivot long before it refuses it. Other errors can come between. */
    bool is_pivot = notes->has_diagnosis && notes->diagnosis.kind == CAUSE_PIVOT;
    bool explains_later_error = is_pivot && reason != REASON_SSI_PIVOT;
    if (notes->has_diagnosis && !explains_later_error) {
        cause_add_diagnosis(player, &notes->diagnosis, reason, out);
    } else if (notes->locks.length > 0) {
        add_locks(&notes->locks, reason, name.text, out);
    } else if (reason == REASON_DEADLOCK) {
        add_locks(&notes->cycle, reason, name.text, out);
    } else if (reason == REASON_TIMEOUT && notes->wait.length > 0) {
        add_locks(&notes->wait, reason, name.text, out);
    }
    bool is_unexplained = out->length == start;
    if (is_unexplained) {
        cause_add_access(player, life, reason, out);
    }

    /* The grounds are the text so far, without the conclusion that is added below. */
    struct play_grounds grounds = {.length = out->length};
    bool knows_rival = notes->diagnosis.other < player->lives.count;
    if (reason == REASON_TS_LATE && notes->has_diagnosis && knows_rival) {
        grounds.rival = player->schedule->txns[player->lives.items[notes->diagnosis.other].txn];
        grounds.rival_wrote = notes->diagnosis.kind == CAUSE_WROTE;
    }

    text_add(out, aborted ? "%s is refused" : "the statement of %s fails", name.text);

    /* The notes are used up, except the mark of a pivot that keeps running. */
    notes->has_diagnosis = is_pivot && !aborted;
    text_clear(&notes->locks);
    text_clear(&notes->cycle);
    text_clear(&notes->wait);
    return grounds;
}

/* ---- Opening and closing ---- */

void player_cause_open(struct player *player) {
    struct player_causes *causes = mem_new(1, sizeof *causes);
    player->causes = causes;
    causes->txns = mem_new(player->schedule->txn_count, sizeof *causes->txns);
    for (size_t i = 0; i < player->schedule->txn_count; i++) {
        causes->txns[i].step = PLAY_NONE;
        causes->txns[i].row = PLAY_NONE;
    }

    causes->ops = player->ops;
    player->ops.read = on_read;
    player->ops.claim = on_claim;
    if (player->ops.timer != NULL) {
        player->ops.timer = on_timer;
    }
}

void player_cause_listen(struct player *player) {
    struct harness *harness = &player->driver.world.harness;
    player->causes->harness = *harness;
    harness->doom = on_doom;
    harness->deadlock = on_deadlock;
    harness->appeal = on_appeal;
    harness->cause = on_cause;
}

void player_cause_close(struct player *player) {
    struct player_causes *causes = player->causes;
    player->driver.world.harness = causes->harness;
    for (size_t i = 0; i < player->schedule->txn_count; i++) {
        text_free(&causes->txns[i].locks);
        text_free(&causes->txns[i].cycle);
        text_free(&causes->txns[i].wait);
    }
    vector_free(&causes->edges);
    mem_free(causes->txns);
    mem_free(causes);
}
