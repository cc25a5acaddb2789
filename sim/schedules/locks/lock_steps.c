/* lock_steps.c - replays the lock steps of a schedule on a lock table (lock_steps.h).
 *
 * The update lock is that of Garcia-Molina, Ullman and Widom: it is granted beside shared locks, and then blocks every
 * request except IS. */
#include "sim/schedules/locks/lock_steps.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/core/base/assertion.h"
#include "sim/schedules/notation/names.h"

const char *const lock_rule_keys[LOCK_RULES] = {"well_formed", "no_conflict", "legal",    "two_phase",
                                                "strict",      "rigorous",    "hierarchy"};
const char *const lock_rule_names[LOCK_RULES] = {"well-formed",      "no conflicting locks", "legal",    "two-phase",
                                                 "strict two-phase", "rigorous two-phase",   "hierarchy"};

static const char *const mode_names[MODE_COUNT] = {[MODE_S] = "a shared",     [MODE_U] = "an update",
                                                   [MODE_X] = "an exclusive", [MODE_IS] = "an IS",
                                                   [MODE_IX] = "an IX",       [MODE_SIX] = "a SIX"};

/* The locks of one attempt of a transaction on one row. */
struct lock_claim {
    uint32_t txn, row;
    const struct schedule_step *held[MODE_COUNT]; /* the step that took the lock, or NULL */
    uint32_t parent;                              /* the index of the claim on the parent row, or SCHEDULE_NONE */
    uint32_t children[MODE_COUNT];                /* the number of locks on children that need IS or IX here */
    uint32_t last_release, last_shared_release;   /* step numbers, or 0; known before the replay */
};

struct lock_owner {
    uint32_t attempt;
    bool has_ended, is_listed;
    const struct schedule_step *first_release;
    /* For each rule: the transaction has released a lock that the rule requires until the end. */
    bool has_released[LOCK_RULES];
    VECTOR(uint32_t) claims;
};

struct lock_replay {
    const struct schedule *schedule;
    struct lock_verdict *verdict;
    const struct schedule_step *step;
    struct names keys; /* gives each claim (an attempt and a row) its index */
    VECTOR(struct lock_claim) claims;
    struct lock_owner *owners;
    uint32_t (*holders)[MODE_COUNT]; /* for each row and mode: the number of holders */
    bool has_ends;
    /* For each rule: whether a transaction has further steps after it has released a lock too early. The rule is then
     * broken wherever the commits are placed. */
    bool works_after_release[LOCK_RULES];
};

static struct lock_claim *claim_of(struct lock_replay *replay, uint32_t row) {
    uint32_t txn = replay->step->txn;
    struct lock_owner *owner = &replay->owners[txn];
    char key[40];
    int length = snprintf(key, sizeof key, "%" PRIu32 " %" PRIu32 " %" PRIu32, txn, owner->attempt, row);
    uint32_t number = names_add(&replay->keys, key, (size_t)length);

    if (number == replay->claims.count) {
        vector_push(&replay->claims, ((struct lock_claim){.txn = txn, .row = row, .parent = SCHEDULE_NONE}));
        if (replay->schedule->rows[row].parent != SCHEDULE_NONE) {
            const struct lock_claim *parent = claim_of(replay, replay->schedule->rows[row].parent);
            replay->claims.items[number].parent = (uint32_t)(parent - replay->claims.items);
        }
    }
    return &replay->claims.items[number];
}

/* Returns the weakest mode that covers all locks of the claim. */
static enum lock_mode mode_of(const struct lock_claim *claim) {
    enum lock_mode joined = MODE_NONE;
    for (enum lock_mode mode = MODE_S; mode < MODE_COUNT; mode++) {
        if (claim->held[mode] != NULL) {
            joined = lock_join(joined, mode);
        }
    }
    return joined;
}

static struct lock_claim *parent_of(const struct lock_replay *replay, const struct lock_claim *claim) {
    return claim->parent != SCHEDULE_NONE ? &replay->claims.items[claim->parent] : NULL;
}

static void set_held(struct lock_replay *replay, struct lock_claim *claim, enum lock_mode mode,
                     const struct schedule_step *step) {
    struct lock_claim *parent = parent_of(replay, claim);
    if (claim->held[mode] != NULL) {
        replay->holders[claim->row][mode]--;
        if (parent != NULL) {
            parent->children[lock_intention(mode)]--;
        }
    }

    if (step != NULL) {
        replay->holders[claim->row][mode]++;
        if (parent != NULL) {
            parent->children[lock_intention(mode)]++;
        }
    }
    claim->held[mode] = step;
}

static void add_step(const struct schedule_step *step, struct text *out) {
    text_add(out, " (%.*s, step %" PRIu32 ")", (int)step->length, step->text, step->number);
}

/* Records the first offence against a rule as "T1 VERB ROW (step)REST". Returns the sentence, or NULL if an earlier
 * step broke the rule. */
static struct text *record_offence(struct lock_replay *replay, enum lock_rule rule, const char *verb, uint32_t row,
                                   const char *rest) {
    struct text *reason = &replay->verdict->reasons[rule];
    if (replay->verdict->broken_at[rule] != 0) {
        return NULL;
    }

    replay->verdict->broken_at[rule] = replay->step->number;
    text_add(reason, "T%" PRId64 " %s %s", replay->schedule->txns[replay->step->txn], verb,
             replay->schedule->rows[row].name);
    add_step(replay->step, reason);
    text_add(reason, " %s", rest);
    return reason;
}

static bool blocks(enum lock_mode held, enum lock_mode wanted) {
    return lock_conflict(held, wanted) || (held == MODE_U && wanted == MODE_S);
}

static bool is_blocked(const struct lock_replay *replay, const struct lock_claim *claim, enum lock_mode wanted) {
    for (enum lock_mode mode = MODE_S; mode < MODE_COUNT; mode++) {
        uint32_t own_locks = claim->held[mode] != NULL ? 1 : 0;
        if (blocks(mode, wanted) && replay->holders[claim->row][mode] > own_locks) {
            return true;
        }
    }
    return false;
}

static void check_conflict(struct lock_replay *replay, const struct lock_claim *claim, enum lock_mode wanted) {
    if (!is_blocked(replay, claim, wanted)) {
        return;
    }
    struct text *reason = record_offence(replay, LOCK_RULE_NO_CONFLICT, "locks", claim->row, "while");
    if (reason == NULL) { /* an earlier step has broken the rule */
        return;
    }

    /* Complete the sentence with a holder that blocks the request. */
    for (size_t i = 0; i < replay->claims.count; i++) {
        const struct lock_claim *other = &replay->claims.items[i];
        if (other == claim || other->row != claim->row) {
            continue;
        }
        for (enum lock_mode mode = MODE_COUNT - 1; mode != MODE_NONE; mode--) {
            if (other->held[mode] != NULL && blocks(mode, wanted)) {
                text_add(reason, " T%" PRId64 " holds %s lock on it", replay->schedule->txns[other->txn],
                         mode_names[mode]);
                add_step(other->held[mode], reason);
                return;
            }
        }
    }
}

static void check_parent(struct lock_replay *replay, const struct lock_claim *claim, enum lock_mode wanted) {
    const struct lock_claim *parent = parent_of(replay, claim);
    bool is_announced = parent == NULL || lock_covers(mode_of(parent), lock_intention(wanted));
    if (is_announced) {
        return;
    }

    struct text *reason = record_offence(replay, LOCK_RULE_HIERARCHY, "locks", claim->row, "without");
    if (reason != NULL) {
        text_add(reason, " %s on its parent %s", lock_intention(wanted) == MODE_IS ? "a lock" : "IX, SIX or X",
                 replay->schedule->rows[parent->row].name);
    }
}

static void check_phase(struct lock_replay *replay, struct lock_owner *owner, const struct lock_claim *claim) {
    if (owner->first_release == NULL) {
        return;
    }

    struct text *reason =
        record_offence(replay, LOCK_RULE_TWO_PHASE, "locks", claim->row, "after it has released a lock");
    if (reason != NULL) {
        add_step(owner->first_release, reason);
    }
    if (!owner->is_listed) {
        owner->is_listed = true;
        vector_push(&replay->verdict->not_two_phase, replay->schedule->txns[claim->txn]);
    }
}

static void acquire(struct lock_replay *replay, struct lock_claim *claim, enum lock_mode mode) {
    struct lock_owner *owner = &replay->owners[claim->txn];
    if (owner->has_ended) {
        record_offence(replay, LOCK_RULE_WELL_FORMED, "locks", claim->row, "after it has ended");
    } else if (claim->held[mode] != NULL) {
        record_offence(replay, LOCK_RULE_WELL_FORMED, "locks", claim->row, "although it already holds that lock");
    } else if (replay->step->lock == SCHEDULE_UPGRADE && mode_of(claim) == MODE_NONE) {
        record_offence(replay, LOCK_RULE_WELL_FORMED, "upgrades", claim->row, "without holding a lock on it");
    }

    check_conflict(replay, claim, mode);
    check_parent(replay, claim, mode);
    check_phase(replay, owner, claim);
    set_held(replay, claim, mode, replay->step);
    vector_push(&owner->claims, (uint32_t)(claim - replay->claims.items));
}

/* Releases the modes of a bit set. */
static void release(struct lock_replay *replay, struct lock_claim *claim, unsigned modes) {
    struct lock_owner *owner = &replay->owners[claim->txn];
    for (enum lock_mode mode = MODE_S; mode < MODE_COUNT; mode++) {
        if (claim->held[mode] == NULL || (modes & 1u << mode) == 0) {
            continue;
        }

        set_held(replay, claim, mode, /*step=*/NULL);
        if (owner->first_release == NULL) {
            owner->first_release = replay->step;
        }

        if (!owner->has_ended) {
            record_offence(replay, LOCK_RULE_RIGOROUS, "releases its lock on", claim->row, "before it ends");
            owner->has_released[LOCK_RULE_RIGOROUS] = true;
        }
        if (!owner->has_ended && mode == MODE_X) {
            record_offence(replay, LOCK_RULE_STRICT, "releases its exclusive lock on", claim->row, "before it ends");
            owner->has_released[LOCK_RULE_STRICT] = true;
        }
    }
}

/* Returns the words for the lock that an unlock or a downgrade lacks, or NULL if the lock is held. */
static const char *missing_lock(const struct lock_claim *claim, enum schedule_lock lock) {
    switch (lock) {
    case SCHEDULE_RELEASE: return mode_of(claim) == MODE_NONE ? "without holding a lock on it" : NULL;
    case SCHEDULE_RELEASE_SHARED: return claim->held[MODE_S] == NULL ? "without holding a shared lock on it" : NULL;
    default: return claim->held[MODE_X] == NULL ? "without holding an exclusive lock on it" : NULL;
    }
}

/* Returns the bit set of the modes that an unlock or a downgrade releases. */
static unsigned released_modes(const struct lock_claim *claim, const struct schedule_step *step) {
    const unsigned shared = 1u << MODE_S;
    const unsigned all = ~0u;
    if (step->lock == SCHEDULE_RELEASE_SHARED) {
        return shared;
    }

    /* After an upgrade, wu1(x) also releases the shared lock, unless ru1(x) follows. */
    bool releases_shared_later = step->lock == SCHEDULE_RELEASE_EXCLUSIVE && claim->last_shared_release > step->number;
    if (step->lock == SCHEDULE_DOWNGRADE || releases_shared_later) {
        return all & ~shared;
    }
    return all;
}

static void unlock(struct lock_replay *replay, struct lock_claim *claim) {
    enum schedule_lock lock = (enum schedule_lock)replay->step->lock;
    const char *missing = missing_lock(claim, lock);
    if (missing != NULL) {
        const char *verb = lock == SCHEDULE_DOWNGRADE ? "downgrades" : "unlocks";
        record_offence(replay, LOCK_RULE_WELL_FORMED, verb, claim->row, missing);
        return;
    }

    release(replay, claim, released_modes(claim, replay->step));
    if (lock == SCHEDULE_DOWNGRADE) {
        set_held(replay, claim, MODE_S, replay->step);
    }

    enum lock_mode needed_by_children = MODE_NONE;
    if (claim->children[MODE_IX] > 0) {
        needed_by_children = MODE_IX;
    } else if (claim->children[MODE_IS] > 0) {
        needed_by_children = MODE_IS;
    }
    if (!lock_covers(mode_of(claim), needed_by_children)) {
        record_offence(replay, LOCK_RULE_HIERARCHY, "releases its lock on", claim->row,
                       "before it unlocks the children");
    }
}

/* A lock on an ancestor covers the access too. An intention covers no access. */
static void check_access(struct lock_replay *replay, uint32_t row, bool writes) {
    enum lock_mode mode = MODE_NONE;
    for (const struct lock_claim *claim = claim_of(replay, row); claim != NULL; claim = parent_of(replay, claim)) {
        mode = lock_join(mode, mode_of(claim));
    }

    if (writes && mode != MODE_X) {
        record_offence(replay, LOCK_RULE_WELL_FORMED, "writes", row, "without an exclusive lock on it");
    } else if (lock_direct(mode) == MODE_NONE) {
        record_offence(replay, LOCK_RULE_WELL_FORMED, "reads", row,
                       mode == MODE_NONE ? "without a lock on it" : "with only an intention lock");
    }

    for (int rule = LOCK_RULE_STRICT; rule < LOCK_RULES; rule++) {
        replay->works_after_release[rule] |= replay->owners[replay->step->txn].has_released[rule];
    }
}

static void replay_row(struct lock_replay *replay, uint32_t row) {
    enum schedule_kind kind = replay->step->kind;
    enum lock_mode mode = schedule_lock_modes[replay->step->lock];
    if (kind != SCHEDULE_LOCK_STEP) {
        check_access(replay, row, kind == SCHEDULE_WRITE || kind == SCHEDULE_INSERT || kind == SCHEDULE_DELETE);
    } else if (mode != MODE_NONE) {
        acquire(replay, claim_of(replay, row), mode);
    } else {
        unlock(replay, claim_of(replay, row));
    }
}

static void note_release(struct lock_replay *replay, uint32_t row) {
    const struct schedule_step *step = replay->step;
    if (step->lock >= SCHEDULE_RELEASE) {
        struct lock_claim *claim = claim_of(replay, row);
        claim->last_release = step->number;
        if (step->lock == SCHEDULE_RELEASE_SHARED) {
            claim->last_shared_release = step->number;
        }
    }
}

/* An end releases the owner's locks that no later step unlocks. A restart releases all its locks. */
static void release_rest(struct lock_replay *replay, struct lock_owner *owner) {
    bool restarts = replay->step->kind == SCHEDULE_BEGIN;
    for (size_t i = 0; i < owner->claims.count; i++) {
        CHECK(replay->claims.items != NULL);
        struct lock_claim *claim = &replay->claims.items[owner->claims.items[i]];
        bool is_unlocked_later = claim->last_release >= replay->step->number;
        if (is_unlocked_later && !restarts) {
            continue;
        }
        for (enum lock_mode mode = MODE_S; mode < MODE_COUNT; mode++) {
            set_held(replay, claim, mode, /*step=*/NULL);
        }
    }
}

/* Calls `visit` for each row of each step, and follows the begins and ends. */
static void visit_rows(struct lock_replay *replay, void (*visit)(struct lock_replay *replay, uint32_t row)) {
    const struct schedule *schedule = replay->schedule;
    struct schedule_cursor cursor = {0};
    replay->owners = mem_new(schedule->txn_count, sizeof *replay->owners);
    for (;;) {
        const struct schedule_step *step = schedule_next_step(schedule, &cursor);
        replay->step = step;
        if (step == NULL) {
            break;
        }

        struct lock_owner *owner = &replay->owners[step->txn];
        if (step->kind == SCHEDULE_BEGIN && owner->has_ended) {
            /* The transaction restarts. */
            release_rest(replay, owner);
            vector_free(&owner->claims);
            *owner = (struct lock_owner){.attempt = owner->attempt + 1, .is_listed = owner->is_listed};
        } else if (step->kind == SCHEDULE_COMMIT || step->kind == SCHEDULE_ROLLBACK) {
            owner->has_ended = true;
            replay->has_ends = true;
            release_rest(replay, owner);
        }

        /* w1(x,@y) also reads y, which is not among the step's rows. Only the pass with replay_row checks accesses. */
        bool value_reads_row = step->value.form == SCHEDULE_INSIDE;
        bool checks_rules = visit == replay_row;
        if (value_reads_row && checks_rules) {
            check_access(replay, step->value.row, /*writes=*/false);
        }
        for (uint32_t i = 0; i < step->row_count; i++) {
            visit(replay, schedule->row_list[step->first_row + i]);
        }
    }

    for (size_t i = 0; i < schedule->txn_count; i++) {
        vector_free(&replay->owners[i].claims);
    }
    mem_free(replay->owners);
}

/* `rule` implies `implied`. It takes over the offence against `implied` if that comes first. */
static void inherit(struct lock_verdict *verdict, enum lock_rule rule, enum lock_rule implied) {
    uint32_t step = verdict->broken_at[implied];
    if (step != 0 && (verdict->broken_at[rule] == 0 || step < verdict->broken_at[rule])) {
        verdict->broken_at[rule] = step;
        text_clear(&verdict->reasons[rule]);
        text_add(&verdict->reasons[rule], "%s", text_string(&verdict->reasons[implied]));
    }
}

/* Names the first lock that is still held when the schedule ends. */
static void add_assumed_unlock(const struct lock_replay *replay, struct text *out) {
    for (size_t i = 0; i < replay->claims.count; i++) {
        const struct lock_claim *claim = &replay->claims.items[i];
        if (mode_of(claim) != MODE_NONE) {
            text_add(out, "assuming that T%" PRId64 " unlocks %s later: ", replay->schedule->txns[claim->txn],
                     replay->schedule->rows[claim->row].name);
            return;
        }
    }
}

static bool holds_with_early_commits(const struct lock_replay *replay, int rule) {
    if (rule != LOCK_RULE_STRICT && rule != LOCK_RULE_RIGOROUS) {
        return false;
    }
    bool is_two_phase = replay->verdict->broken_at[LOCK_RULE_TWO_PHASE] == 0;
    return is_two_phase && !replay->has_ends && !replay->works_after_release[rule];
}

/* Completes the reason for each rule. broken_at is the first offending step, or 0 if the rule holds. */
static void explain(const struct lock_replay *replay) {
    static const char *const reasons_if_kept[LOCK_RULES] = {
        "each read and write has its lock, and only held locks are released",
        "no lock is taken while another transaction holds a conflicting one",
        "each read and write has its lock, and no locks conflict",
        "no transaction takes a lock after it has released one",
        "no transaction releases an exclusive lock before it ends",
        "no transaction releases a lock before it ends",
        "each lock is announced on its parent, and children are unlocked first"};

    struct lock_verdict *verdict = replay->verdict;
    bool is_well_formed = verdict->broken_at[LOCK_RULE_WELL_FORMED] == 0;
    if (is_well_formed) {
        /* This begins the reason. The loop below completes it, unless `inherit` replaces it with an offence. */
        add_assumed_unlock(replay, &verdict->reasons[LOCK_RULE_LEGAL]);
    }
    /* In each pair, an offence against the second rule also breaks the first. */
    inherit(verdict, LOCK_RULE_LEGAL, LOCK_RULE_WELL_FORMED);
    inherit(verdict, LOCK_RULE_LEGAL, LOCK_RULE_NO_CONFLICT);
    inherit(verdict, LOCK_RULE_STRICT, LOCK_RULE_TWO_PHASE);
    inherit(verdict, LOCK_RULE_RIGOROUS, LOCK_RULE_TWO_PHASE);

    for (int rule = 0; rule < LOCK_RULES; rule++) {
        if (rule == LOCK_RULE_HIERARCHY && !replay->schedule->has_tree) {
            text_add(&verdict->reasons[rule], "no `tree' line gives a hierarchy");
        } else if (verdict->broken_at[rule] == 0) {
            text_add(&verdict->reasons[rule], "%s", reasons_if_kept[rule]);
        } else if (holds_with_early_commits(replay, rule)) {
            text_add(&verdict->reasons[rule], "; yes if each transaction commits right after its last read or write");
        }
    }
}

void lock_steps_judge(struct lock_verdict *verdict, const struct schedule *schedule) {
    struct lock_replay replay = {.schedule = schedule, .verdict = verdict};
    *verdict = (struct lock_verdict){0};
    replay.holders = mem_new(schedule->row_count, sizeof *replay.holders);
    visit_rows(&replay, note_release);
    visit_rows(&replay, replay_row);
    explain(&replay);
    names_free(&replay.keys);
    vector_free(&replay.claims);
    mem_free(replay.holders);
}

void lock_verdict_free(struct lock_verdict *verdict) {
    for (int rule = 0; rule < LOCK_RULES; rule++) {
        text_free(&verdict->reasons[rule]);
    }
    vector_free(&verdict->not_two_phase);
}
