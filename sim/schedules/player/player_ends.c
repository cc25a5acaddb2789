/* player_ends.c - puts simultaneous ends of transactions in the order of their numbers. */
#include "sim/core/base/sort.h"
#include "sim/schedules/player/player_private.h"

struct ranked_end {
    int64_t number;
    struct play_end end;
};

static int by_number(const void *a, const void *b) {
    const struct ranked_end *left = a, *right = b;
    return sort_by_int64(&left->number, &right->number);
}

void player_sort_ends(struct player *player, size_t first, size_t end) {
    struct play_end *ends = player->play->ends.items;
    if (end - first < 2) {
        return;
    }

    struct ranked_end *ranked = mem_new(end - first, sizeof *ranked);
    for (size_t i = first; i < end; i++) {
        ranked[i - first] = (struct ranked_end){player->schedule->txns[ends[i].txn], ends[i]};
    }
    sort_stable(ranked, end - first, sizeof *ranked, by_number);
    for (size_t i = first; i < end; i++) {
        ends[i] = ranked[i - first].end;
    }
    mem_free(ranked);
}

void player_sort_aborts(struct player *player, size_t first) {
    const struct play_end *ends = player->play->ends.items;
    size_t count = player->play->ends.count;
    while (first < count) {
        size_t end = first;
        while (end < count && ends[end].kind == PLAY_ABORTED) {
            end++;
        }
        player_sort_ends(player, first, end);
        first = end + 1;
    }
}
