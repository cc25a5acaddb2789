/* judge.h - judges a written schedule. The steps run in the written order, on one version of each row.
 *
 * Serializability refers to the committed projection: uncommitted transactions and undone writes make no edges.
 * docs/lookup/verdicts.md has the definitions. View-serializability needs an exhaustive search and is not judged above
 * JUDGE_VIEW_MAX transactions. All other tests take nearly linear time in the number of steps. */
#ifndef CCSIM_SCHEDULES_JUDGE_JUDGE_H
#define CCSIM_SCHEDULES_JUDGE_JUDGE_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"
#include "sim/schedules/judge/anomaly.h"
#include "sim/schedules/judge/caveat.h"
#include "sim/schedules/notation/schedule.h"

enum { JUDGE_VIEW_MAX = 8 };

enum judge_property {
    JUDGE_CONFLICT_SERIALIZABLE,
    JUDGE_VIEW_SERIALIZABLE,
    JUDGE_RECOVERABLE,
    JUDGE_CASCADELESS,
    JUDGE_STRICT,
    JUDGE_RIGOROUS,
    JUDGE_PROPERTIES
};
extern const char *const judge_property_keys[JUDGE_PROPERTIES]; /* the names in JSON */

/* Isolation levels, weakest first. */
enum judge_level { JUDGE_RU, JUDGE_RC, JUDGE_RR, JUDGE_SI, JUDGE_SER, JUDGE_LEVELS };
extern const char *const judge_level_names[JUDGE_LEVELS]; /* "ru", ... */

enum judge_answer { JUDGE_NO, JUDGE_YES, JUDGE_OPEN };

struct judge_finding {
    bool found;
    struct text witness;  /* a sentence that names the steps involved */
    uint64_t members;     /* for a cycle, a lost update or a skew: a hash of the set of transactions; otherwise 0 */
    bool has_closer_name; /* the cycle also meets a narrower definition, as every G0 is a G1c */
    bool rereads;         /* in the cycle, a transaction reads one row before and after another's write */
    bool is_phantom;      /* in the cycle, a row enters a predicate after a scan, or leaves it between two scans */
    /* The finding disappears if each added commit directly follows its transaction's last step. */
    bool needs_late_commits;
};

/* An edge of the conflict graph, between transaction numbers. */
struct judge_arrow {
    int64_t from, to;
};

struct verdict {
    enum judge_answer properties[JUDGE_PROPERTIES];
    struct text reasons[JUDGE_PROPERTIES]; /* a sentence that explains each answer */
    struct judge_finding anomalies[ANOMALY_COUNT];
    /* If commits were added: how other commits would change the answer ("yes if T1 commits before T2"), or empty. */
    struct text otherwise[JUDGE_PROPERTIES];
    /* The steps of a lost update, except that the later write builds on the earlier one. */
    struct judge_finding stale_read;
    struct judge_finding broken[JUDGE_LEVELS]; /* `found` is set if the level forbids the schedule */
    int64_t *order;                            /* transaction numbers: a serial order, or else a cycle */
    size_t order_count;
    struct text view_order; /* " T3 T1 T2", if a written schedule is view-serializable */
    uint64_t cycle_members; /* as in judge_finding, if `order` is a cycle */
    VECTOR(struct judge_arrow) arrows;
    int64_t *members;                          /* the committed transactions, the smallest number first */
    size_t committed, rolled_back, unfinished; /* numbers of attempts */
    struct caveats caveats;                    /* what the fields above leave out or assume */
};

/* The answer to report. It is JUDGE_OPEN ("not judged") instead of a "yes" for serializability that leaves rows out. */
enum judge_answer verdict_answer(const struct verdict *verdict, enum judge_property property);

/* The first phenomenon that the level's locks would have prevented (Berenson et al.), or ANOMALY_COUNT. `level` is not
 * JUDGE_SI, which has no definition by locks. `early` moves each added commit to its transaction's last step. */
enum anomaly_name verdict_lock_breach(const struct verdict *verdict, enum judge_level level, bool early);

/* Whether the transaction numbers are an equivalent serial order, and whether they are a cycle of the conflict graph. */
bool verdict_has_order(const struct verdict *verdict, const int64_t *numbers, size_t count);
bool verdict_has_cycle(const struct verdict *verdict, const int64_t *numbers, size_t count);

/* Lists the first `count_max` equivalent serial orders, in lexicographic order. A schedule with a cycle has none. */
struct judge_orders {
    VECTOR(int64_t) numbers; /* order i begins at i * verdict.committed */
    size_t count;
    bool has_more;
};
void verdict_list_orders(const struct verdict *verdict, size_t count_max, struct judge_orders *orders);

/* Fills the verdict. Returns false if the schedule's predicates visit too many rows (OPERATIONS_MAX). */
bool judge(struct verdict *verdict, const struct schedule *schedule);
void verdict_free(struct verdict *verdict);

/* How the step's new value of `row` follows from an old value of that row. SCHEDULE_ANY if it does not. */
static inline enum schedule_form judge_source_of(const struct schedule_step *step, uint32_t row) {
    bool builds = step->kind == SCHEDULE_WRITE && (step->value.form == SCHEDULE_ADD || step->value.row == row);
    return builds ? step->value.form : SCHEDULE_ANY;
}
/* Whether the client receives what the step reads. */
static inline bool judge_returns_rows(const struct schedule_step *step) {
    return step->kind == SCHEDULE_READ || step->kind == SCHEDULE_QUERY || step->kind == SCHEDULE_UPDATE_LOCK ||
           step->kind == SCHEDULE_SHARE_LOCK;
}

/* An edge of the graph that gives the verdict. A list has at most one edge of each kind for a pair of transactions. */
struct judge_conflict {
    int64_t from, to; /* transaction numbers */
    const char *kind; /* "ww", "wr" or "rw" */
    uint32_t row;
    struct text ops[2], sentence;
};
struct judge_conflicts {
    struct judge_conflict *items;
    size_t count, capacity;
};
/* Like judge. It also lists the edges, unless `conflicts` is NULL. `commits_added` says that the caller has added
 * the schedule's commits. */
bool judge_with_conflicts(struct verdict *verdict, const struct schedule *schedule, bool commits_added,
                          struct judge_conflicts *conflicts);
void judge_conflicts_free(struct judge_conflicts *conflicts);

/* Calls `visit` once for each edge of the conflict graph, with the two transaction numbers and the conflicting
 * steps. Above JUDGE_PAIRS_MAX operations, it reports only direct conflicts. The others follow by transitivity. */
enum { JUDGE_PAIRS_MAX = 500 };
void judge_each_conflict(const struct schedule *schedule,
                         void (*visit)(int64_t from, int64_t to, const char *steps, void *user), void *user);
/* Like judge_each_conflict, but with the rows of the conflicts: "x, y". */
void judge_each_arrow(const struct schedule *schedule,
                      void (*visit)(int64_t from, int64_t to, const char *rows, void *user), void *user);

#endif
