/* exercise.h - exercises for a class: a question about a schedule, its solution, and how both are drawn.
 *
 * Every question is answered by yes or no, and most answers need evidence, such as a serial order. The judge and the
 * player supply the solutions.
 *
 * Invariants of an exercise
 *  1. No step occurs twice, so the text of a step identifies it.
 *  2. Transactions are numbered from 1 to EXERCISE_TXNS_MAX. An item is one letter. */
#ifndef CCSIM_SCHEDULES_HOMEWORK_EXERCISE_H
#define CCSIM_SCHEDULES_HOMEWORK_EXERCISE_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"

enum {
    EXERCISE_TXNS_MAX = 6,
    EXERCISE_ACCESSES_MIN = 2, /* the fewest reads and writes of one transaction */
    EXERCISE_ACCESSES_MAX = 4,
    EXERCISE_STEPS_MAX = 3 * EXERCISE_ACCESSES_MAX * EXERCISE_TXNS_MAX, /* each access with a lock and an unlock */
    EXERCISE_COUNT_MAX = 1000
};

/* ---- Questions (exercise_question.c) ---- */

enum exercise_topic {
    EXERCISE_SERIALIZABILITY,
    EXERCISE_RECOVERABILITY,
    EXERCISE_LOCKING,
    EXERCISE_DEADLOCKS,
    EXERCISE_TIMESTAMPS,
    EXERCISE_VALIDATION,
    EXERCISE_SNAPSHOTS,
    EXERCISE_WAIT_DIE,
    EXERCISE_WOUND_WAIT,
    EXERCISE_INTENTION,
    EXERCISE_TOPICS
};
/* The bit set for `--topic all'. It never grows, because a command must keep writing the same exercises. */
enum { EXERCISE_DEFAULT_TOPICS = (1 << EXERCISE_WAIT_DIE) - 1 };
struct exercise_topic_text {
    const char *name, *title, *conventions;
};
extern const struct exercise_topic_text exercise_topics[EXERCISE_TOPICS];

enum exercise_evidence {
    EVIDENCE_NONE,
    EVIDENCE_ORDER,   /* any order of all transactions that follows the edges */
    EVIDENCE_CYCLE,   /* any cycle of the edges */
    EVIDENCE_STEP,    /* the first step that breaks the rule */
    EVIDENCE_COMMITS, /* all transactions, in the order of their commits */
    EVIDENCE_ABORTED  /* the aborted transactions, in any order */
};

enum exercise_kind {
    ASK_SERIALIZABLE,
    ASK_RECOVERABLE,
    ASK_CASCADELESS,
    ASK_STRICT,
    ASK_TWO_PHASE,
    ASK_DEADLOCK,
    ASK_TIMESTAMPS,
    ASK_VALIDATION,
    ASK_FIRST_COMMITTER,
    ASK_WRITE_SKEW,
    ASK_WAIT_DIE,
    ASK_WOUND_WAIT,
    ASK_INTENTION,
    ASK_KINDS
};
struct exercise_question {
    /* Identifies the question when answers are marked. It must not change, because saved sheets contain it. */
    const char *label;
    const char *words;
    enum exercise_topic topic;
    enum exercise_evidence if_yes, if_no;
    bool has_commits;
};
extern const struct exercise_question exercise_questions[ASK_KINDS];

/* ---- Schedules (exercise.c) ---- */

/* From ACT_S on, a step is a lock request, which may wait. It is written in capitals: IX1(A). */
enum exercise_action {
    ACT_READ,
    ACT_WRITE,
    ACT_COMMIT,
    ACT_SHARE,
    ACT_EXCLUDE,
    ACT_UNLOCK,
    ACT_S,
    ACT_X,
    ACT_IS,
    ACT_IX,
    ACT_SIX
};
struct exercise_step {
    uint8_t action; /* enum exercise_action */
    uint8_t txn;
    char item; /* 0 for a commit */
};
struct exercise {
    enum exercise_kind kind;
    int number; /* the exercise's number on the sheet */
    int count;
    struct exercise_step steps[EXERCISE_STEPS_MAX];
};
struct exercise_sheet {
    struct exercise *items;
    size_t count, capacity;
};

void exercise_add_step(struct exercise_step step, struct text *out);
/* Adds the first `count` steps, with blanks between them. */
void exercise_add_steps(const struct exercise *exercise, int count, struct text *out);
/* Reads a step such as r1(x), r1[x], c2 or X1(A). Returns its length, or 0 if `text` starts with no step. */
size_t exercise_read_step(const char *text, struct exercise_step *step);
/* Returns the index of the step, or -1. */
int exercise_find_step(const struct exercise *exercise, struct exercise_step step);
/* Returns the index of the transaction's first step, or -1. */
int exercise_start_of(const struct exercise *exercise, int txn);
/* Has the bit 1 << n for each transaction n. */
unsigned exercise_txn_set(const struct exercise *exercise);
/* Whether the question is about lock requests, without reads and writes. */
static inline bool exercise_has_requests(const struct exercise *exercise) { return exercise->kind >= ASK_WAIT_DIE; }

/* ---- Solutions (exercise_solve.c) ---- */

struct exercise_txns {
    int count;
    int items[EXERCISE_STEPS_MAX];
};
struct exercise_solution {
    bool yes;
    bool is_unfit; /* the conventions leave the answer open, or the schedule does not suit the question */
    bool has_wait;
    enum exercise_evidence evidence;
    struct exercise_txns txns; /* one valid list; a cycle does not repeat its first transaction */
    int step;                  /* for EVIDENCE_STEP: the index of the step */
    /* The precedence graph or the wait-for graph. An edge holds its cause, and is empty if it does not exist. */
    char edges[EXERCISE_TXNS_MAX + 1][EXERCISE_TXNS_MAX + 1][32];
    struct text reason;
};

/* Only the yes or no, which takes less time than the whole solution. */
bool exercise_is_yes(const struct exercise *exercise);
/* Whether the conventions that the sheet states allow only one answer. */
bool exercise_is_fit(const struct exercise *exercise);
/* Records all states of the play. Returns the number of begin steps that it adds. Free the play, and then the book. */
struct schedule_book;
struct play;
int exercise_play(const struct exercise *exercise, struct schedule_book *book, struct play *play);
/* Free solution->reason afterwards. */
void exercise_solve(const struct exercise *exercise, struct exercise_solution *solution);
/* Adds the answer as a student should write it: "no, T1 -> T2 -> T1". */
void exercise_add_answer(const struct exercise *exercise, const struct exercise_solution *solution, struct text *out);
/* Adds the answer without its yes or no. */
void exercise_add_evidence(const struct exercise *exercise, const struct exercise_solution *solution, struct text *out);

/* ---- Drawing (exercise_draw.c) ---- */

struct exercise_request {
    uint64_t seed;
    unsigned topics; /* bit set of enum exercise_topic, not empty */
    int count, txns;
    int accesses; /* reads and writes, or lock requests, of all transactions together */
};
/* Fills the empty sheet. Returns false with a message if it finds too few different exercises. */
bool exercise_draw(const struct exercise_request *request, struct exercise_sheet *sheet, struct text *error);

#endif
