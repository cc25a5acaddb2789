/* explore_cure.h - tries the usual cures on transactions that are unsafe, and searches each result again.
 *
 * A *cure* is a changed text of the user's file, another default level, or both. It keeps what the
 * serial orders do, and changes equal code alike. docs/reference/explore.md has the order in which cures are tried. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_CURE_H
#define CCSIM_EXPLORE_CURE_EXPLORE_CURE_H

#include "sim/explore/cure/explore_level.h"
#include "sim/explore/cure/explore_speed.h"
#include "sim/explore/search/explore.h"

/* The caller's way to search a file, with its cores and its limit of time. Returns false if the file is refused, and
 * then leaves `answer` empty. It reports no mistake to the user. */
typedef bool explore_searcher(void *context, const struct explore_input *input, struct explore_request request,
                              struct explore_answer *answer);

/* The kinds of cures, as bits. A lower bit is preferred. */
enum explore_cure_kind {
    EXPLORE_CURE_COMMIT = 1 << 0,
    EXPLORE_CURE_IMMEDIATE = 1 << 1,
    EXPLORE_CURE_SKIP_LOCKED = 1 << 2,
    EXPLORE_CURE_ARITHMETIC = 1 << 3,
    EXPLORE_CURE_RECHECK = 1 << 4,
    EXPLORE_CURE_UPSERT = 1 << 5,
    EXPLORE_CURE_FOR_UPDATE = 1 << 6,
    EXPLORE_CURE_INDEX = 1 << 7,
    EXPLORE_CURE_ORDER = 1 << 8,
    EXPLORE_CURE_PRELOCK = 1 << 9,
    EXPLORE_CURE_LOWER_LEVEL = 1 << 10,
    EXPLORE_CURE_ADVISORY_LOCK = 1 << 11,
    EXPLORE_CURE_RAISE_LEVEL = 1 << 12,
    EXPLORE_CURE_LOCK_TABLES = 1 << 13
};

/* A line that a cure removes or adds. A changed statement is listed with all its lines. */
struct explore_cure_line {
    /* the line number in the user's file. An added line has the number of the line that it replaces or precedes */
    uint32_t number;
    bool is_added;
    bool is_repeated; /* an earlier session with equal code shows the change */
    /* These two are 0 except on the last line of a run. */
    uint32_t follows;    /* for new statements: the line of the user's file before them */
    uint32_t moved_from; /* for a statement that moves elsewhere: its first line */
    char *text;
};
struct explore_cure_lines {
    struct explore_cure_line *items;
    size_t count, capacity;
};

struct explore_cure {
    struct text title;  /* "read train with FOR UPDATE" */
    struct text advice; /* sentences on what else the user must know; may be empty */
    unsigned kinds;
    bool only_reads_differ;           /* its only fault: a read returns what no serial order gives */
    struct text source;               /* the whole changed file */
    struct explore_level_flags flags; /* with which the changed file runs */
    struct explore_cure_lines change;
    /* the result of searching the changed file. For an unsafe cure, the search ends early */
    struct explore_answer answer;
    bool *is_new;               /* for each finding: whether the user's file lacks it */
    struct explore_speed speed; /* explore_cures_measure sets it for a safe cure */
};

static inline bool explore_cure_has_fault(const struct explore_cure *cure) {
    return explore_is_unsafe(&cure->answer) || cure->answer.warnings.count > 0;
}

struct explore_cures {
    /* Up to three safe cures (explore_is_cured), then those whose search ended too early, then the unsafe ones. In each
     * group the preferred cure comes first. */
    VECTOR(struct explore_cure) list;
    /* The names of the sessions that leave a transaction open, as in "T1 and T2". Every cure adds their COMMIT. */
    struct text unfinished;
    bool has_fault;                 /* the user's file is unsafe as it is written */
    struct explore_speed unchanged; /* the speed of the user's file. explore_cures_measure sets it */
};

/* `base` is the answer for `input`, and `request` is that of its search. `is_sql` is false for the short notation, for
 * which only FOR UPDATE and levels are tried. Free `cures` afterwards. */
void explore_cures_find(const struct explore_input *input, bool is_sql, struct explore_request request,
                        const struct explore_answer *base, explore_searcher *searcher, void *context,
                        struct explore_cures *cures);
/* Applies the cure to a copy of the user's input. Returns the new options, for mem_free. */
[[nodiscard]] void *explore_cure_apply(const struct explore_cure *cure, struct explore_input *input);
/* Measures the user's SQL file and its safe cures, if there are any. */
void explore_cures_measure(const struct explore_input *input, const struct explore_costs *costs,
                           struct explore_cures *cures);
void explore_cures_free(struct explore_cures *cures);

#endif
