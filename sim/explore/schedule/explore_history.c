#include "sim/explore/schedule/explore_history.h"

#include "sim/core/base/digest.h"
#include "sim/core/base/option/option.h"
#include "sim/core/cc/cc.h"
#include "sim/core/cc/engine.h"

/* Whether steps on different rows can meet at a gap, an index or a table. */
static bool has_ranges(const struct schedule *schedule) {
    for (size_t i = 0; i < schedule->row_count; i++) {
        if (!schedule->rows[i].present) {
            return true;
        }
    }
    for (size_t i = 0; i < schedule->step_count; i++) {
        enum schedule_kind kind = schedule->steps[i].kind;
        if (kind == SCHEDULE_INSERT || kind == SCHEDULE_DELETE || kind == SCHEDULE_LOCK_TABLE) {
            return true;
        }
    }
    return schedule->has_value_index || schedule->predicate_count > 0;
}

enum explore_merging explore_history_merging(const struct schedule *schedule, const struct cc_ops *algorithm,
                                             const void *options) {
    const struct option_table *table = algorithm->options;
    /* A partial rollback postpones old steps again, in the order in which they were sent. */
    if (table != NULL && option_find(table, "rollback") != NULL && option_is(table, options, "rollback", "partial")) {
        return EXPLORE_MERGES_NOTHING;
    }
    if (algorithm->engine != NULL && algorithm->engine->polls) { /* it also polls after a postponed step */
        return EXPLORE_MERGES_NOTHING;
    }
    /* The steps of a distributed database read a clock, which all rows share. */
    return algorithm->distributed != NULL || has_ranges(schedule) ? EXPLORE_MERGES_UNSEEN : EXPLORE_MERGES_PRIVATE;
}

struct history {
    const struct explore_order *order;
    const struct play *play;
    size_t next_event;
    uint64_t events;            /* a hash of the events before the current run of private steps */
    uint64_t private_steps;     /* a hash of the set of steps in that run */
    uint64_t sent;              /* a hash of the set of all steps so far */
    uint64_t *users;            /* for each row: the bit set of the transactions that have named it */
    VECTOR(uint32_t) postponed; /* the postponed steps, in order */
};

static uint64_t hash_of_step(const struct history *history, uint32_t step) {
    return step == PLAY_NONE ? 0 : digest_add(digest_add(0, history->order->origins[step]), 0);
}

/* Notes that the step names its rows. Returns whether it has rows, and no other transaction has named one of them. */
static bool claim_rows(struct history *history, const struct schedule_step *step) {
    uint64_t own = UINT64_C(1) << step->txn;
    uint64_t users = 0;
    for (uint32_t i = 0; i < step->row_count; i++) {
        size_t row = history->order->schedule.row_list[step->first_row + i];
        history->users[row] |= own;
        users |= history->users[row];
    }

    if (step->value.form == SCHEDULE_INSIDE) {
        history->users[step->value.row] |= own;
        users |= history->users[step->value.row];
    }
    return users == own;
}

static void update_queue(struct history *history, const struct play_event *event) {
    size_t kept = 0;
    for (size_t i = 0; i < history->postponed.count; i++) {
        if (history->postponed.items[i] != event->step) {
            history->postponed.items[kept++] = history->postponed.items[i];
        }
    }
    history->postponed.count = kept;
    if (event->kind == PLAY_PUT_OFF) {
        vector_push(&history->postponed, event->step);
    }
}

/* Adds the events that followed the sending of the step to the hashes of the state. */
static void take_step(struct history *history, uint32_t step, enum explore_merging merging) {
    const struct play *play = history->play;
    uint64_t step_hash = hash_of_step(history, step);
    /* This becomes history->events if the order of the step matters. It absorbs the private steps so far. */
    uint64_t extended_hash = digest_add(history->events + history->private_steps, step_hash);

    /* A private step finishes at once, on rows that no other transaction has named. The order of such steps does not
     * matter, so their hashes are summed. */
    bool has_only_own_rows = claim_rows(history, &play->schedule->steps[step]);
    bool is_private = has_only_own_rows && !play->steps[step].begins;
    bool reaches_algorithm = false; /* a postponed or skipped step does not */

    for (; history->next_event < play->events.count; history->next_event++) {
        const struct play_event *event = &play->events.items[history->next_event];
        if (event->during != step) {
            break;
        }
        update_queue(history, event);
        if (event->kind != PLAY_PUT_OFF && event->outcome != PLAY_SKIP) {
            extended_hash = digest_add(digest_add(extended_hash, hash_of_step(history, event->step)), event->kind);
            if (event->kind != PLAY_DONE || event->outcome != PLAY_OK) {
                is_private = false;
            }
            reaches_algorithm = true;
        }
    }

    history->sent += step_hash;
    if (reaches_algorithm && is_private && merging == EXPLORE_MERGES_PRIVATE) {
        history->private_steps += step_hash;
    } else if (reaches_algorithm) {
        history->events = extended_hash;
        history->private_steps = 0;
    }
}

/* Sets states[i + 1] to a hash of the state after step i. The caller sets states[0]. Within the first `merged_steps`
 * steps, equivalent orders get the same hash. */
void explore_history_states(const struct explore_order *order, const struct play *play, enum explore_merging merging,
                            uint32_t merged_steps, uint64_t *states) {
    struct history history = {.order = order, .play = play, .events = states[0]};
    history.users = mem_new(order->schedule.row_count, sizeof *history.users);

    for (uint32_t step = 0; step < play->step_count; step++) {
        if (step >= merged_steps || merging == EXPLORE_MERGES_NOTHING) {
            /* This hash depends on the exact order of the steps from here on. */
            states[step + 1] = digest_add(states[step], hash_of_step(&history, step));
            continue;
        }

        take_step(&history, step, merging);
        uint64_t state = digest_add(history.events + history.private_steps, history.sent);
        for (size_t i = 0; i < history.postponed.count; i++) {
            state = digest_add(state, hash_of_step(&history, history.postponed.items[i]));
        }
        states[step + 1] = state;
    }

    mem_free(history.users);
    vector_free(&history.postponed);
}
