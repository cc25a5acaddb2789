/* player_postponed.c - finds the postponed step that runs next, without a walk over all waiters. An entry of the heap may
 * be outdated, and is tested when it is used. */
#include "sim/schedules/player/player_private.h"

struct player_postponed {
    VECTOR(uint32_t) ready; /* a min-heap: the first postponed step of each transaction that does not wait */
    uint32_t running;       /* the transaction that player_can_go_on found last */
};

void player_postponed_open(struct player *player) { player->postponed = mem_new(1, sizeof *player->postponed); }

void player_postponed_close(struct player *player) {
    vector_free(&player->postponed->ready);
    mem_free(player->postponed);
}

/* ---- Postponed steps ---- */

void player_note_ready(struct player *player, uint32_t number) {
    uint32_t step = player->txns[number].first_postponed;
    if (step == PLAY_NONE) {
        return;
    }

    size_t at = player->postponed->ready.count;
    vector_push(&player->postponed->ready, step);
    uint32_t *heap = player->postponed->ready.items;
    while (at > 0) {
        size_t parent = (at - 1) / 2;
        if (heap[parent] <= step) {
            break;
        }
        heap[at] = heap[parent];
        at = parent;
    }
    heap[at] = step;
}

static uint32_t pop_min(struct player_postponed *postponed) {
    uint32_t *heap = postponed->ready.items;
    uint32_t min = heap[0];
    size_t count = --postponed->ready.count;
    uint32_t last = heap[count];

    /* The last entry sinks from the root to its place. */
    size_t at = 0;
    while (2 * at + 1 < count) {
        size_t child = 2 * at + 1;
        if (child + 1 < count && heap[child + 1] < heap[child]) {
            child++;
        }
        if (heap[child] >= last) {
            break;
        }
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = last;
    return min;
}

uint32_t player_take_put_off(struct player *player) {
    while (player->postponed->ready.count > 0) {
        uint32_t step = pop_min(player->postponed);
        uint32_t number = player->play->step_txns[step];
        if (player->txns[number].first_postponed == step && !player_is_waiting(player, number)) {
            uint32_t next = player->links[step].next;
            player->txns[number].first_postponed = next <= player->now ? next : PLAY_NONE;
            player_note_ready(player, number);
            return step;
        }
    }
    return PLAY_NONE;
}

/* ---- Steps still to be issued ---- */

static bool has_step_to_run(const struct player *player, uint32_t number) {
    const struct player_txn *txn = &player->txns[number];
    uint32_t last = txn->state == PLAYER_DEAD ? txn->last_begin : txn->last_step;
    bool has_later_step = last != PLAY_NONE && last > player->now;
    return has_later_step && txn->state != PLAYER_OVER && !player_is_waiting(player, number);
}

bool player_can_go_on(struct player *player) {
    uint32_t next = player->now + 1;
    if (next < player->play->step_count && has_step_to_run(player, player->play->step_txns[next])) {
        return true;
    }

    uint32_t count = (uint32_t)player->schedule->txn_count;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t number = (player->postponed->running + i) % count;
        if (has_step_to_run(player, number)) {
            player->postponed->running = number;
            return true;
        }
    }
    return false;
}
