/* player_future.c - looks ahead in the schedule: does a transaction use a row again, and which lock is its last? */
#include <stdlib.h>
#include <sys/param.h>

#include "sim/schedules/player/player_private.h"

enum use { USE_NONE, USE_READ, USE_FOR_UPDATE, USE_WRITE };

/* A step names a row. */
struct future_mention {
    uint32_t txn, row;
    bool writes; /* a write is listed twice: with and without this flag */
    uint32_t step;
};

/* The strongest use of a row so far. It is valid only during one look ahead. */
struct future_hold {
    uint64_t look;
    enum use use;
};

struct player_future {
    VECTOR(struct future_mention) mentions; /* sorted */
    uint32_t *ends;                         /* for each written step: its transaction's next c or a, or PLAY_NONE */
    struct future_hold *holds;              /* the strongest use of each row so far */
    uint64_t look;
};

static enum use use_of(const struct schedule_step *step) {
    static const enum use uses[SCHEDULE_KINDS] = {
        [SCHEDULE_READ] = USE_READ,   [SCHEDULE_SHARE_LOCK] = USE_READ, [SCHEDULE_UPDATE_LOCK] = USE_FOR_UPDATE,
        [SCHEDULE_WRITE] = USE_WRITE, [SCHEDULE_INSERT] = USE_WRITE,    [SCHEDULE_DELETE] = USE_WRITE};
    return uses[step->kind];
}

static bool is_statement(const struct schedule_step *step) {
    return use_of(step) != USE_NONE || step->kind == SCHEDULE_QUERY;
}

/* ---- Later uses of a row ---- */

static int by_mention(const void *a, const void *b) {
    const struct future_mention *left = a, *right = b;
    if (left->txn != right->txn) {
        return left->txn < right->txn ? -1 : 1;
    }
    if (left->row != right->row) {
        return left->row < right->row ? -1 : 1;
    }
    if (left->writes != right->writes) {
        return right->writes ? -1 : 1;
    }
    if (left->step != right->step) {
        return left->step < right->step ? -1 : 1;
    }
    return 0;
}

static void add_mentions(struct player *player, uint32_t index) {
    const struct schedule_step *step = &player->schedule->steps[index];
    struct future_mention mention = {.txn = step->txn, .row = step->value.row, .step = index};
    if (step->value.form == SCHEDULE_INSIDE) {
        vector_push(&player->future->mentions, mention);
    }

    for (uint32_t i = 0; i < step->row_count; i++) {
        mention.row = player->schedule->row_list[step->first_row + i];
        mention.writes = false;
        vector_push(&player->future->mentions, mention);
        if (use_of(step) == USE_WRITE) {
            mention.writes = true;
            vector_push(&player->future->mentions, mention);
        }
    }
}

void player_future_open(struct player *player) {
    const struct schedule *schedule = player->schedule;
    struct player_future *future = mem_new(1, sizeof *future);
    player->future = future;
    future->holds = mem_new(schedule->row_count, sizeof *future->holds);
    future->ends = mem_new(schedule->step_count, sizeof *future->ends);

    /* ends[i] is the next commit or rollback of step i's transaction. It follows from the entry of the transaction's
     * next step, so the loop runs backwards. */
    for (uint32_t i = (uint32_t)schedule->step_count; i-- > 0;) {
        uint32_t next = player->links[i].next;
        future->ends[i] = PLAY_NONE;
        if (next < schedule->step_count) {
            enum schedule_kind kind = schedule->steps[next].kind;
            bool next_is_end = kind == SCHEDULE_COMMIT || kind == SCHEDULE_ROLLBACK;
            future->ends[i] = next_is_end ? next : future->ends[next];
        }
        if (use_of(&schedule->steps[i]) != USE_NONE) {
            add_mentions(player, i);
        }
    }

    if (future->mentions.count > 0) {
        qsort(future->mentions.items, future->mentions.count, sizeof *future->mentions.items, by_mention);
    }
}

void player_future_close(struct player *player) {
    vector_free(&player->future->mentions);
    mem_free(player->future->ends);
    mem_free(player->future->holds);
    mem_free(player->future);
}

static size_t count_mentions_before(const struct player_future *future, const struct future_mention *bound) {
    size_t low = 0, high = future->mentions.count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (by_mention(&future->mentions.items[middle], bound) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

bool player_is_named_later(const struct player *player, uint32_t index, uint32_t row, bool writes) {
    const struct player_future *future = player->future;
    if (index >= player->schedule->step_count) {
        return false;
    }

    uint32_t txn = player->play->step_txns[index];
    struct future_mention from = {.txn = txn, .row = row, .writes = writes, .step = index + 1};
    struct future_mention until = {.txn = txn, .row = row, .writes = writes, .step = future->ends[index]};
    size_t next = count_mentions_before(future, &from);
    return next < future->mentions.count && by_mention(&future->mentions.items[next], &until) < 0;
}

/* ---- The lock point ---- */

/* Returns whether the use is stronger than the earlier uses of the row. SKIP LOCKED may leave the row unlocked. */
static bool take(struct player_future *future, const struct schedule_step *step, uint32_t row, enum use use) {
    struct future_hold *hold = &future->holds[row];
    enum use strongest = hold->look == future->look ? hold->use : USE_NONE;
    bool is_new = use > strongest;
    if (is_new && !step->skip) {
        *hold = (struct future_hold){future->look, use};
    }
    return is_new;
}

/* Returns whether the statement needs a new lock. */
static bool take_rows(struct player *player, const struct schedule_step *step) {
    bool is_new = step->predicate != SCHEDULE_NONE || step->kind == SCHEDULE_INSERT;
    for (uint32_t i = 0; i < step->row_count; i++) {
        is_new |= take(player->future, step, player->schedule->row_list[step->first_row + i], use_of(step));
    }
    if (step->value.form == SCHEDULE_INSIDE) {
        is_new |= take(player->future, step, step->value.row, USE_READ);
    }
    return is_new;
}

/* Finds the transaction's last step that needs a new lock, as seen from step `index`. A ROLLBACK TO may release any
 * lock. So the search starts at the previous ROLLBACK TO, and ends at the first statement after the next one, which
 * always needs a lock. A statement that READ ONLY forbids takes no lock. */
static struct player_outlook look_ahead(struct player *player, const struct player_txn *txn, uint32_t index) {
    const struct schedule_step *steps = player->schedule->steps;
    uint32_t at = index;
    uint32_t end = player->future->ends[index];
    while (at > txn->first_step && steps[at].kind != SCHEDULE_ROLLBACK_TO) {
        at = player->links[at].previous;
    }

    struct player_outlook outlook = {.from = index, .until = end};
    player->future->look++; /* forgets the locks that take_rows has noted in earlier calls */
    for (; at < end && at < player->schedule->step_count; at = player->links[at].next) {
        if (steps[at].kind == SCHEDULE_ROLLBACK_TO && at > index) {
            outlook.until = MIN(outlook.until, at);
        }
        if (!is_statement(&steps[at]) || player_breaks_read_only(player, txn, at)) {
            continue;
        }

        bool follows_rollback = at > outlook.until;
        if (follows_rollback) {
            outlook.last_lock = at;
            break;
        }
        bool needs_new_lock = take_rows(player, &steps[at]);
        if (needs_new_lock) {
            outlook.last_lock = at;
        }
    }
    return outlook;
}

bool player_is_last_lock(struct player *player, uint32_t index) {
    struct player_txn *txn = &player->txns[player->play->step_txns[index]];
    if (index < txn->outlook.from || index >= txn->outlook.until || txn->outlook.from < txn->first_step) {
        txn->outlook = look_ahead(player, txn, index);
    }
    return txn->outlook.last_lock <= index;
}
