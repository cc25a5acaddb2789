/* player.h - plays a written schedule: passes its steps to an algorithm one by one, without simulated time.
 *
 * The walker and the algorithm are the same as in timed runs. Only the harness differs. Steps cost nothing, so each
 * step either finishes at once or waits. The rules:
 *   - A transaction begins with its first step. While it waits, its further steps are postponed ("put off").
 *   - Timestamps follow the order of begins, unless the schedule gives them (sim/core/cc/display.h).
 *   - After each step, the unblocked transactions resume in the order in which they began to wait. Then their
 *     postponed steps run in the written order. Then the next step is issued.
 *   - If the algorithm rolls a transaction back to an earlier step, the undone steps are postponed and run again.
 *     The result shows the last outcome of each step.
 *   - An aborted transaction skips its steps until a `b` step restarts it. It keeps its age. After its own commit or
 *     rollback, a transaction skips all steps.
 *   - last_lock, uses_again and remaining look ahead in the schedule. The first two stop at the transaction's next c
 *     or a. Every scan or insert is assumed to need a new lock.
 *   - With several sites, messages take no time. All of them are delivered before another transaction runs.
 *   - If the engine polls, every waiting call is retried after each step.
 *   - Timers (lock timeouts, delayed deadlock detection) fire only when no further step can run.
 *   - If the schedule has no commit and no rollback, a commit step is appended for each transaction, in the order of
 *     their last steps. A schedule with only lock steps gets none.
 *   - With lock steps, reads and writes take no locks (player_locks.c), and timers fire only after the last step.
 *   - A validation first makes the writes that follow it, and then runs `prepare`. Their own steps only report them.
 *
 * A write without a value, such as w1(x), writes its formula, or else 100 times the transaction's number plus a counter: 101, 102, ... $y
 * is 0 if the transaction has not read y. @y is 0 if y is absent. */
#ifndef CCSIM_SCHEDULES_PLAYER_PLAYER_H
#define CCSIM_SCHEDULES_PLAYER_PLAYER_H

#include <stdint.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"
#include "sim/core/store/level.h"
#include "sim/core/store/reason.h"
#include "sim/schedules/judge/judge.h"
#include "sim/schedules/notation/schedule.h"

struct cc_ops;

#define PLAY_NONE UINT32_MAX

enum play_outcome {
    PLAY_OK,
    PLAY_ABORT,
    PLAY_ERROR, /* the statement failed, but the transaction continues */
    PLAY_WAIT,  /* the step still waits, or is postponed behind a step that waits */
    PLAY_SKIP,
    PLAY_OUTCOMES
};
extern const char *const play_outcome_names[PLAY_OUTCOMES];

struct play_row {
    uint32_t row;   /* index into schedule->rows */
    bool absent;    /* a write deleted the row */
    bool is_change; /* `value` is the amount of a commuting increment, whose result is unknown until the commit */
    int64_t value;
};

/* Numbers of transactions, in ascending order. */
struct play_numbers {
    uint32_t *items;
    size_t count, capacity;
    bool is_cut; /* the list is incomplete, because of PLAY_RECORD_FEW_BLOCKERS */
};
/* Adds "T1, T2". A long list is cut short with "and 40 more", or with "and at least 200 more" if it is incomplete. */
void play_add_numbers(const struct play_numbers *numbers, struct text *out);

struct play_step {
    uint8_t outcome; /* enum play_outcome */
    uint8_t reason;  /* enum reason, for PLAY_ABORT and PLAY_ERROR */
    bool waited, has_rows, has_count;
    bool partial; /* the step skipped a locked row or stopped at its limit */
    struct play_numbers waits_for;
    uint32_t resumed_after;       /* step during which the wait ended, or PLAY_NONE */
    uint32_t ran_after;           /* for a postponed step: the step after which it ran; otherwise PLAY_NONE */
    VECTOR(struct play_row) rows; /* with has_rows: the rows that it returned. With has_count: the rows that it wrote */
    int64_t count;
    bool begins, restarts; /* the step began an attempt; that attempt follows an abort */
    bool in_savepoint;     /* for PLAY_ABORT: the statement ran after a savepoint */
    bool by_index;         /* the engine chose the index on the value */
    bool has_released;     /* an unlock or a downgrade found its lock */
    bool is_obsolete;      /* Thomas's write rule skipped the write */
    bool has_operand;
    int64_t operand;   /* the constant of a write that was issued, including its $y */
    int64_t any_value; /* the value chosen for a write without a value */
};

enum play_end_kind { PLAY_COMMIT, PLAY_ROLLBACK, PLAY_ABORTED };
extern const char *const play_end_names[], *const play_end_verbs[];
struct play_end {
    uint32_t txn;
    enum play_end_kind kind;
};

/* A transaction that was aborted between two of its steps. */
struct play_kill {
    uint32_t txn, step;
    enum reason reason;
};

/* The events of a play. They become the lines of the printed table. */
enum play_event_kind {
    PLAY_DONE,    /* a step finished at once */
    PLAY_WAITS,   /* a step began to wait */
    PLAY_PUT_OFF, /* a step was postponed because its transaction waits */
    PLAY_RESUMED, /* a step finished after a wait */
    PLAY_LATE,    /* a postponed step finished */
    PLAY_LATE_WAITS,
    PLAY_KILLED,
    PLAY_BACK,     /* the transaction was rolled back to the start of `step` */
    PLAY_DEADLOCK, /* a cycle of waiting transactions was found */
    PLAY_TIMER     /* a timer fired because no further step could run */
};

/* What led to a refusal, for a caller that words the refusal itself. */
struct play_grounds {
    size_t length; /* of the part of the cause before its conclusion, such as "T1 is refused" */
    /* For REASON_TS_LATE: the number of the transaction that has accessed the row first, if it is known. */
    int64_t rival;
    bool rival_wrote;
};

struct play_event {
    enum play_event_kind kind;
    uint32_t during;       /* the most recently issued step */
    uint32_t step;         /* the affected step, or PLAY_NONE */
    uint32_t txn;          /* the affected transaction, or PLAY_NONE */
    uint32_t reason;       /* an enum reason, for an abort or a failed statement */
    uint32_t first, count; /* for PLAY_DEADLOCK: the range of its transactions in play->cycles */
    uint32_t closing;      /* for PLAY_DEADLOCK: the step that closed the cycle before it began to wait, or PLAY_NONE */
    bool undone;           /* a later PLAY_BACK undid this run of the step */
    /* A step can run several times, so each event keeps its own results. */
    enum play_outcome outcome;
    VECTOR(struct play_row) rows; /* the rows that the step returned or wrote */
    struct play_numbers waits_for;
    struct play_numbers wounds; /* the blockers that the request has wounded; they are not in its waits_for */
    struct text cause;          /* the sentences that explain `reason`, or a wait for increments */
    struct play_grounds grounds;
    /* The next fields are set only with PLAY_RECORD_DISPLAY. */
    struct text remarks;               /* each is a sentence that ends in a line break */
    uint32_t first_stamp, stamp_count; /* the range in play->stamps that holds after the event */
};

struct play_timestamp {
    uint32_t txn, event; /* the transaction, and the event from which its timestamp is known */
    int64_t value;
    bool restarts;
};
/* The R-TS and W-TS of a row, or of one version of it. */
struct play_stamps {
    uint32_t row;
    int64_t read, write;
};

/* What a lock covers. The numbers are the levels of cc_ops.granule. */
enum play_granule { PLAY_ON_ROW, PLAY_ON_PAGE, PLAY_ON_TABLE, PLAY_ON_DATABASE };

/* One line of the lock table after a step. */
struct play_lock {
    uint32_t row; /* index into schedule->rows, or PLAY_NONE for the gap after the last row */
    uint32_t txn;
    const char *mode; /* S, U or X; for a page, table or database also IS, IX or SIX; or an engine's mode */
    bool waits, gap;
    uint8_t level; /* enum play_granule */
    uint8_t table; /* index into schedule->tables */
    uint8_t site;  /* index into schedule->sites */
    int64_t page;
};
struct play_moment {
    size_t first_lock, lock_count;
};

struct play_wait {
    uint32_t waiter, blocker; /* numbers of transactions */
};

enum play_version_state { PLAY_COMMITTED, PLAY_UNCOMMITTED, PLAY_PRIVATE };
struct play_version {
    struct play_row content;
    uint32_t txn; /* the writer, or PLAY_NONE for the initial row */
    enum play_version_state state;
};

/* A wait, lock or version that exists after the events `from` to `until` - 1. Event -1 is the start. */
enum play_topic { PLAY_TOPIC_WAITS, PLAY_TOPIC_LOCKS, PLAY_TOPIC_VERSIONS, PLAY_TOPICS };
struct play_span {
    int32_t from, until;
    union {
        struct play_wait wait;
        struct play_lock lock;
        struct play_version version;
    };
};
struct play_spans {
    struct play_span *items;
    size_t count, capacity;
};
static inline bool play_span_holds(const struct play_span *span, int32_t event) {
    return span->from <= event && event < span->until;
}

struct play_print {
    const struct schedule_print *written;
    uint32_t event; /* the print follows this event */
    struct fraction value;
};
/* Adds 75, 37.5 or 1/3. */
void play_add_fraction(struct fraction value, struct text *out);

/* Why a schedule cannot be played. */
struct play_refusal {
    uint32_t line, column;
    struct text sentence; /* the reason; empty if the schedule can be played */
};

struct play_final {
    bool present;
    int64_t value;
};

/* A *chance* is something that a schedule leaves open but that can change its outcome, such as the time between
 * steps. */
enum play_chance { PLAY_PACE, PLAY_PURGE, PLAY_WAKE_ORDER, PLAY_CHANCES };
extern const char *const play_chance_names[PLAY_CHANCES]; /* the names of the chances in JSON */
extern const char *const play_chance_titles[PLAY_CHANCES];

struct play {
    const struct schedule *schedule;
    const struct cc_ops *algorithm;
    const char *product; /* such as "PostgreSQL", or NULL */
    enum level level;    /* the isolation level of a transaction that asks for none, as the algorithm names it */
    struct text heading; /* names the algorithm and its level, such as "postgres: PostgreSQL at READ COMMITTED" */
    /* The algorithm keeps several versions of a row, so strict, rigorous and P0 to P3 do not apply. */
    bool is_multiversion;
    void *options;           /* a copy of the algorithm's options, or NULL if it has none */
    uint32_t *by_id;         /* the schedule's rows in order of their tables and ids */
    bool has_sites;          /* the schedule ran at several sites */
    struct play_step *steps; /* the written steps, then the appended commits */
    size_t step_count, written_count;
    uint32_t *step_txns;          /* the transaction of each step */
    VECTOR(struct play_end) ends; /* in order of time; simultaneous ends by transaction number */
    VECTOR(struct play_kill) killed;
    VECTOR(struct play_event) events;
    VECTOR(uint32_t) cycles;
    struct text lost_wake;             /* describes the first wake-up that the algorithm lost; empty if it lost none */
    VECTOR(struct play_print) printed; /* the results of print(...), in order of time */
    struct text bad_value;             /* describes the first formula without a usable result; empty if there is none */
    VECTOR(struct play_lock) locks;
    struct play_moment *moments;          /* the lock table after each step, if has_locks is set */
    bool has_locks;                       /* lock tables were requested, and the algorithm uses the lock table */
    struct play_final *final;             /* the final content of each row */
    bool has_story;                       /* PLAY_RECORD_STORY was requested; it fills the next three fields */
    struct play_spans spans[PLAY_TOPICS]; /* the spans that hold after an event are in display order */
    size_t recorded_events;               /* the spans cover this many events; in a huge schedule, not all */
    struct judge_conflicts conflicts;
    /* The next fields are set only with PLAY_RECORD_DISPLAY, and only if the algorithm has a `display`. */
    bool is_too_large_to_display;
    VECTOR(struct play_timestamp) timestamps; /* the oldest first */
    VECTOR(struct play_stamps) stamps;        /* those of an event are sorted by row, then by W-TS */
    /* The executed steps as a schedule, in the order in which they took effect. Refused steps and lock steps are omitted. Writes
     * that the algorithm defers appear at the commit. It does not show which versions were read. */
    struct text ran;
    VECTOR(uint32_t) ran_steps; /* with lock steps: the written step behind each step of `ran` */
    struct verdict verdict;
    bool judged; /* false: no step ran, or there was too much to judge */
    /* The results of the certifier (sim/core/certifier/certifier.h): */
    bool mixed; /* a transaction requested a level other than the algorithm's default */
    bool promise_broken, levels_broken;
    bool promise_waived; /* the engine has used a rule by which the real database breaks its level */
    unsigned flaws;      /* bit set of enum flaw */
    uint64_t false_positives;
    struct text witness;
    /* With PLAY_RECORD_CHANCES: if the outcome depends on a chance, its name in words and both outcomes; else empty. */
    struct text depends_on[PLAY_CHANCES];
};

/* A queue of n transactions has n^2 / 2 waits. With PLAY_RECORD_FEW_BLOCKERS, a waiter lists only its first
 * PLAY_FEW_BLOCKERS blockers, which is enough for text. */
enum { PLAY_RECORD_MOMENTS = 1, PLAY_RECORD_STORY = 2, PLAY_RECORD_CHANCES = 4, PLAY_RECORD_FEW_BLOCKERS = 8 };
enum { PLAY_FEW_BLOCKERS = 207 };
/* PLAY_RECORD_DISPLAY records what the algorithm's `display` offers, such as R-TS and W-TS, unless the schedule exceeds
 * these limits. PLAY_RECORD_STORY implies it. */
enum { PLAY_RECORD_DISPLAY = 16, PLAY_DISPLAY_STEPS_MAX = 100, PLAY_DISPLAY_ROWS_MAX = 26 };

/* Plays the schedule. `options` holds the algorithm's options, or is NULL for the defaults. `records` is a set of
 * PLAY_RECORD bits. A level that the algorithm lacks is ignored, and such a LOCK TABLE is skipped. Lock steps and
 * validations need an algorithm that takes them: see play_refusal_of.
 * Free the result with play_free. */
void play_record(struct play *play, const struct schedule *schedule, const struct cc_ops *algorithm,
                 const void *options, unsigned records);
void play_free(struct play *play);
/* Adds a write that was given without a value, with the value that it got: "w1(x,101)". */
void play_add_chosen_write(const struct play *play, uint32_t index, struct text *out);

/* Returns false with a message if the schedule has several sites and the algorithm cannot run at them. play_record
 * then uses one site. `options` holds the algorithm's options. */
bool play_admits_sites(const struct schedule *schedule, const struct cc_ops *algorithm, const void *options,
                       struct text *error);

#endif
