/* judge_orders.c - lists the serial orders of the conflict graph, and tests an order or a cycle that a person has named
 * (judge.h). */
#include "sim/schedules/judge/judge.h"

/* Returns the index of a committed transaction in verdict->members, or verdict->committed. */
static size_t find_member(const struct verdict *verdict, int64_t number) {
    size_t low = 0, high = verdict->committed;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (verdict->members[middle] < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    bool found = low < verdict->committed && verdict->members[low] == number;
    return found ? low : verdict->committed;
}

/* Returns each member's place among the numbers, from 1, or 0 if it is missing. Returns NULL if a number is repeated or
 * is not a committed transaction. */
static size_t *find_places(const struct verdict *verdict, const int64_t *numbers, size_t count) {
    size_t *places = mem_new(verdict->committed + 1, sizeof *places);
    for (size_t i = 0; i < count; i++) {
        size_t member = find_member(verdict, numbers[i]);
        if (member == verdict->committed || places[member] != 0) {
            mem_free(places);
            return NULL;
        }
        places[member] = i + 1;
    }
    return places;
}

static bool follows_arrows(const struct verdict *verdict, const size_t *places) {
    for (size_t i = 0; i < verdict->arrows.count; i++) {
        const struct judge_arrow *arrow = &verdict->arrows.items[i];
        if (places[find_member(verdict, arrow->from)] >= places[find_member(verdict, arrow->to)]) {
            return false;
        }
    }
    return true;
}

bool verdict_has_order(const struct verdict *verdict, const int64_t *numbers, size_t count) {
    size_t *places = find_places(verdict, numbers, count);
    bool holds = places != NULL && count == verdict->committed && follows_arrows(verdict, places);
    mem_free(places);
    return holds;
}

/* Whether an arrow leads from each of these transactions to the next, and from the last to the first. */
bool verdict_has_cycle(const struct verdict *verdict, const int64_t *numbers, size_t count) {
    /* For each committed transaction: its place in `numbers`, from 1, or 0 if it is not named. */
    size_t *places = find_places(verdict, numbers, count);
    if (places == NULL) {
        return false;
    }

    size_t links = 0;
    bool *is_linked = mem_new(count + 1, sizeof *is_linked);
    for (size_t i = 0; i < verdict->arrows.count; i++) {
        size_t from = places[find_member(verdict, verdict->arrows.items[i].from)];
        bool is_named = from != 0;
        if (!is_named || is_linked[from]) {
            continue;
        }
        size_t index = from - 1;
        int64_t successor = numbers[(index + 1) % count];
        if (successor == verdict->arrows.items[i].to) {
            is_linked[from] = true;
            links++;
        }
    }

    mem_free(places);
    mem_free(is_linked);
    return count > 1 && links == count;
}

/* A serial order under construction. Members are indices into verdict->members. */
struct order_search {
    size_t *begin, *targets; /* member m precedes the targets from begin[m] up to, but excluding, begin[m + 1] */
    size_t *obstacles;       /* for each member: its arrows from unplaced members, plus 1 if it is placed itself */
};

/* Groups the arrows by their source. obstacles[m] counts the arrows that lead to member m. */
static struct order_search begin_search(const struct verdict *verdict) {
    size_t count = verdict->committed;
    struct order_search search = {.begin = mem_new(count + 1, sizeof *search.begin),
                                  .targets = mem_new(verdict->arrows.count, sizeof *search.targets),
                                  .obstacles = mem_new(count, sizeof *search.obstacles)};

    /* A counting sort: begin[m] first marks the end of m's targets, and moves to their start as they are entered. */
    for (size_t i = 0; i < verdict->arrows.count; i++) {
        search.begin[find_member(verdict, verdict->arrows.items[i].from)]++;
    }
    for (size_t member = 0; member < count; member++) {
        search.begin[member + 1] += search.begin[member];
    }
    for (size_t i = 0; i < verdict->arrows.count; i++) {
        size_t to = find_member(verdict, verdict->arrows.items[i].to);
        size_t from = find_member(verdict, verdict->arrows.items[i].from);
        search.begin[from]--;
        search.targets[search.begin[from]] = to;
        search.obstacles[to]++;
    }
    return search;
}

static void place_member(struct order_search *search, size_t member) {
    search->obstacles[member] = 1;
    for (size_t i = search->begin[member]; i < search->begin[member + 1]; i++) {
        search->obstacles[search->targets[i]]--;
    }
}

static void remove_member(struct order_search *search, size_t member) {
    search->obstacles[member] = 0;
    for (size_t i = search->begin[member]; i < search->begin[member + 1]; i++) {
        search->obstacles[search->targets[i]]++;
    }
}

/* Backtracks. Without a cycle every prefix can be completed, so each order takes at most quadratic time. */
void verdict_list_orders(const struct verdict *verdict, size_t count_max, struct judge_orders *orders) {
    size_t count = verdict->committed;
    *orders = (struct judge_orders){0};
    if (verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] != JUDGE_YES || count == 0) {
        return;
    }

    struct order_search search = begin_search(verdict);
    size_t *path = mem_new(count, sizeof *path);
    size_t depth = 0;
    size_t next = 0; /* the next member to try at this depth */
    while (next < count || depth > 0) {
        bool has_tried_all = next == count;
        if (has_tried_all) {
            depth--;
            remove_member(&search, path[depth]);
            next = path[depth] + 1;
            continue;
        }
        bool is_placed_or_blocked = search.obstacles[next] > 0;
        if (is_placed_or_blocked) {
            next++;
            continue;
        }

        place_member(&search, next);
        path[depth++] = next;
        next = 0;
        if (depth < count) {
            continue;
        }

        /* The path is a whole order. No member is left to place, so the next rounds backtrack. */
        if (orders->count == count_max) {
            orders->has_more = true;
            break;
        }
        for (size_t i = 0; i < count; i++) {
            vector_push(&orders->numbers, verdict->members[path[i]]);
        }
        orders->count++;
    }

    mem_free(path);
    mem_free(search.begin);
    mem_free(search.targets);
    mem_free(search.obstacles);
}
