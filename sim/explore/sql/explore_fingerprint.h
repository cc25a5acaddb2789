/* explore_fingerprint.h - a digest of what the sessions of a playout have done, which ignores the order of independent actions.
 *
 * An *action* touches ranges of keys in *places*. Two actions of different sessions depend on each other if their ranges
 * overlap, unless one of the modes allows it. Two playouts get the same digest if each session has made the same actions
 * with the same labels, and all dependent actions have the same order. Such playouts are one trace (Mazurkiewicz, "Trace
 * theory", 1987), and so end in the same state.
 *
 * A read of a snapshot depends only on the commits in its *view*, and nothing depends on it. A view is part of the
 * digest only while it is open. So it does not matter later on which side of an unrelated commit it was taken.
 *
 * Both actions of a contest get their marks. A switch before an unmarked step shows nothing new, because that step
 * commutes with all steps of other sessions. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_FINGERPRINT_H
#define CCSIM_EXPLORE_SQL_EXPLORE_FINGERPRINT_H

#include "sim/core/base/memory.h"
#include "sim/explore/search/explore_subject.h"

enum { EXPLORE_SESSIONS_MAX = 64 };

/* How an action uses a range of keys. Two overlapping touches *contest* if one of them writes. Two touches with
 * EXPLORE_SHARES do not contest, but their order is kept, because it may decide the victim of a deadlock. */
enum explore_mode { EXPLORE_READS, EXPLORE_SHARES, EXPLORE_WRITES };

struct explore_touch {
    int place;
    enum explore_mode mode;
    int64_t first, last;
    bool is_loose;   /* the touch can contest others, but its order is not part of the digest */
    uint32_t action; /* the number of the touch's action within its session, from 1 */
    uint64_t mark;   /* the mark to set if this touch is contested; 0 after it was set */
};
struct explore_touches {
    struct explore_touch *items;
    size_t count, capacity;
};

struct explore_past {
    struct explore_touches touches;
    /* For each block of touches: one range that covers them all, so that a search can skip the block. */
    struct explore_touches hulls;
    uint32_t actions;
    /* The number of the session's touches when it last ended a transaction and released some of them. */
    uint32_t published;
    bool has_view;
    uint32_t view[EXPLORE_SESSIONS_MAX]; /* `published` of each session when the view was opened */
    uint64_t digest;
};

struct explore_fingerprint {
    struct explore_playout *playout;
    size_t count; /* the number of sessions */
    struct explore_past *pasts;
    struct explore_touches next; /* the touches of the action that is added next */
    uint64_t barriers;
};

void explore_fingerprint_init(struct explore_fingerprint *fingerprint, struct explore_playout *playout, size_t count);
/* Adds a range to the next action. */
void explore_fingerprint_touch(struct explore_fingerprint *fingerprint, int place, enum explore_mode mode,
                               int64_t first, int64_t last);
/* Lets the next action touch again what the session has shared or written, as a commit does when it releases locks.
 * Only touches from index `since` on count, and only places below `places`. */
void explore_fingerprint_release(struct explore_fingerprint *fingerprint, int session, size_t since, int places);
/* If the next action contests actions of other sessions, sets the marks of both sides. Returns whether there is such a
 * contest in a place below `places`. */
bool explore_fingerprint_contest(struct explore_fingerprint *fingerprint, int session, uint64_t mark, int places);
/* Adds the next action. */
void explore_fingerprint_add(struct explore_fingerprint *fingerprint, int session, uint64_t label);
void explore_fingerprint_open_view(struct explore_fingerprint *fingerprint, int session);
/* Records that the session reads these keys from its snapshot. */
void explore_fingerprint_see(struct explore_fingerprint *fingerprint, int session, struct explore_touch keys);
/* Makes all actions so far precede all later ones. */
void explore_fingerprint_add_barrier(struct explore_fingerprint *fingerprint);
uint64_t explore_fingerprint_digest(const struct explore_fingerprint *fingerprint);
void explore_fingerprint_free(struct explore_fingerprint *fingerprint);

#endif
