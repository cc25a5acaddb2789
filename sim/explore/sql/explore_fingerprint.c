#include "sim/explore/sql/explore_fingerprint.h"

#include <sys/param.h>

#include "sim/core/base/digest.h"

enum { BLOCK = 32, ANY_PLACE = -1 };

/* Whether one mode writes, or both share. The modes are 0, 1 and 2, so their sum tells that without a branch. */
static inline bool modes_conflict(enum explore_mode a, enum explore_mode b) {
    return (int)a + (int)b >= EXPLORE_WRITES;
}

static inline bool depends(const struct explore_touch *a, const struct explore_touch *b) {
    if (!modes_conflict(a->mode, b->mode)) {
        return false;
    }
    if (b->place == ANY_PLACE) {
        return true;
    }
    return a->place == b->place && a->first <= b->last && b->first <= a->last;
}

void explore_fingerprint_init(struct explore_fingerprint *fingerprint, struct explore_playout *playout, size_t count) {
    *fingerprint = (struct explore_fingerprint){
        .playout = playout, .count = count, .pasts = mem_new(count + 1, sizeof *fingerprint->pasts)};
}

void explore_fingerprint_touch(struct explore_fingerprint *fingerprint, int place, enum explore_mode mode,
                               int64_t first, int64_t last) {
    struct explore_touches *next = &fingerprint->next;
    if (next->count > 0) {
        struct explore_touch *latest = &next->items[next->count - 1];
        bool adjoins = latest->first <= first && (first == INT64_MIN || first - 1 <= latest->last);
        bool is_alike = latest->place == place && latest->mode == mode && !latest->is_loose;
        if (adjoins && is_alike) {
            latest->last = MAX(latest->last, last);
            return;
        }
    }
    vector_push(next, ((struct explore_touch){.place = place, .mode = mode, .first = first, .last = last}));
}

void explore_fingerprint_release(struct explore_fingerprint *fingerprint, int session, size_t since, int places) {
    const struct explore_touches *touches = &fingerprint->pasts[session].touches;
    for (size_t i = since; i < touches->count; i++) {
        const struct explore_touch *touch = &touches->items[i];
        if (touch->mode != EXPLORE_READS && touch->place < places) {
            explore_fingerprint_touch(fingerprint, touch->place, touch->mode, touch->first, touch->last);
        }
    }
}

static void remember(struct explore_past *past, struct explore_touch touch) {
    if (past->touches.count % BLOCK == 0) {
        vector_push(&past->hulls, touch);
    }
    struct explore_touch *hull = &past->hulls.items[past->hulls.count - 1];
    if (hull->place != touch.place) {
        hull->place = ANY_PLACE;
    }
    hull->mode = MAX(hull->mode, touch.mode);
    hull->first = MIN(hull->first, touch.first);
    hull->last = MAX(hull->last, touch.last);
    vector_push(&past->touches, touch);
}

/* Returns the latest touch before index `end` on which `touch` depends, or NULL. */
static struct explore_touch *find_before(const struct explore_past *past, const struct explore_touch *touch,
                                         size_t end) {
    for (size_t i = end; i-- > 0;) {
        if (!depends(touch, &past->hulls.items[i / BLOCK])) {
            i -= i % BLOCK; /* skip the rest of the block */
        } else if (depends(touch, &past->touches.items[i])) {
            return &past->touches.items[i];
        }
    }
    return NULL;
}

static struct explore_touch *find_next(const struct explore_past *past, const struct explore_touch *touch,
                                       const struct explore_touch *found) {
    return find_before(past, touch, found != NULL ? (size_t)(found - past->touches.items) : past->touches.count);
}

/* Sets the marks of the session's touches that contest `touch`. Returns whether there are any. */
static inline bool mark_contested(struct explore_playout *playout, const struct explore_past *past,
                                  const struct explore_touch *touch) {
    bool is_contested = false;
    for (struct explore_touch *found = find_next(past, touch, NULL); found != NULL;
         found = find_next(past, touch, found)) {
        if (touch->mode != EXPLORE_WRITES && found->mode != EXPLORE_WRITES) {
            continue;
        }

        is_contested = true;
        if (found->mark != 0) {
            explore_mark(playout, found->mark);
            found->mark = 0; /* the mark need not be set again */
        }
    }
    return is_contested;
}

/* Compares the key ranges that the next action touches with those that other sessions have touched. Two ranges
 * *contest* if they overlap and one is written. Both actions are then marked, so that the search tries a switch of
 * sessions before them. Returns whether a contested range lies in a place (such as a table) whose number is below
 * `places`. */
bool explore_fingerprint_contest(struct explore_fingerprint *fingerprint, int session, uint64_t mark, int places) {
    bool is_contested = false;
    bool is_contested_in_places = false;
    for (size_t i = 0; i < fingerprint->next.count; i++) {
        struct explore_touch *touch = &fingerprint->next.items[i];
        for (int other = 0; other < (int)fingerprint->count; other++) {
            if (other == session) {
                continue;
            }
            if (mark_contested(fingerprint->playout, &fingerprint->pasts[other], touch)) {
                is_contested = true;
                is_contested_in_places |= touch->place < places;
            }
        }
        touch->mark = mark; /* for contests with later actions */
    }

    if (is_contested) {
        explore_mark(fingerprint->playout, mark);
    }
    return is_contested_in_places;
}

/* The session's latest action on which one of the touches depends, or 0. Loose touches do not count. */
static inline uint32_t latest_dependency(const struct explore_past *past, const struct explore_touches *touches) {
    uint32_t latest = 0;
    for (size_t i = 0; i < touches->count; i++) {
        const struct explore_touch *touch = &touches->items[i];
        if (touch->is_loose) {
            continue;
        }

        const struct explore_touch *found = NULL;
        do {
            found = find_next(past, touch, found);
        } while (found != NULL && found->is_loose);
        if (found != NULL) {
            latest = MAX(latest, found->action);
        }
    }
    return latest;
}

void explore_fingerprint_add(struct explore_fingerprint *fingerprint, int session, uint64_t label) {
    struct explore_past *own = &fingerprint->pasts[session];
    own->digest = digest_add(own->digest, label);
    own->actions++;
    for (const struct explore_past *past = fingerprint->pasts; past < fingerprint->pasts + fingerprint->count; past++) {
        uint32_t latest = past == own ? 0 : latest_dependency(past, &fingerprint->next);
        own->digest = digest_add(own->digest, latest);
    }

    for (size_t i = 0; i < fingerprint->next.count; i++) {
        fingerprint->next.items[i].action = own->actions;
        remember(own, fingerprint->next.items[i]);
    }
    fingerprint->next.count = 0;
}

void explore_fingerprint_open_view(struct explore_fingerprint *fingerprint, int session) {
    fingerprint->pasts[session].has_view = true;
    for (size_t i = 0; i < fingerprint->count; i++) {
        fingerprint->pasts[session].view[i] = fingerprint->pasts[i].published;
    }
}

void explore_fingerprint_see(struct explore_fingerprint *fingerprint, int session, struct explore_touch keys) {
    struct explore_past *own = &fingerprint->pasts[session];
    for (size_t i = 0; i < fingerprint->count; i++) {
        const struct explore_touch *found = find_before(&fingerprint->pasts[i], &keys, own->view[i]);
        own->digest = digest_add(own->digest, found != NULL ? found->action : 0);
    }
}

uint64_t explore_fingerprint_digest(const struct explore_fingerprint *fingerprint) {
    uint64_t digest = fingerprint->barriers;
    for (size_t i = 0; i < fingerprint->count; i++) {
        digest = digest_add(digest, fingerprint->pasts[i].digest);
        if (!fingerprint->pasts[i].has_view) {
            continue;
        }
        for (size_t k = 0; k < fingerprint->count; k++) {
            digest = digest_add(digest, fingerprint->pasts[i].view[k]);
        }
    }
    return digest;
}

void explore_fingerprint_add_barrier(struct explore_fingerprint *fingerprint) {
    fingerprint->barriers = explore_fingerprint_digest(fingerprint);
}

void explore_fingerprint_free(struct explore_fingerprint *fingerprint) {
    for (size_t i = 0; i < fingerprint->count; i++) {
        vector_free(&fingerprint->pasts[i].touches);
        vector_free(&fingerprint->pasts[i].hulls);
    }
    mem_free(fingerprint->pasts);
    vector_free(&fingerprint->next);
}
