/* schedule.h - parses the written schedules for `ccsim check` and `ccsim play`.
 *
 * Each line of a text is a `# comment`, a header line (`init x=10 y=20`, `pred P: v>=10` or `P: v>=10`, `id x=7`,
 * `table u: k P`, `index v`, `site B: y`, `ts T1=150`, `tree Book: B4`) or a schedule. An indented line continues the schedule above it. A header line applies to
 * the schedules below it until another line of the same kind and name replaces it.
 *
 * Textbook spellings, tables and files with one step on each line are read too (docs/reference/schedules.md).
 *
 * Steps refer to rows, predicates, transactions and savepoints by index, in order of first appearance. The parser
 * collects all mistakes of a text. If there are any, the schedules must not be used. */
#ifndef CCSIM_SCHEDULES_NOTATION_SCHEDULE_H
#define CCSIM_SCHEDULES_NOTATION_SCHEDULE_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/condition.h"
#include "sim/core/base/lock_mode.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/table_mode.h"
#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/formula.h"

/* Limits of the input. Constants and steps are limited so that no sum of constants overflows int64_t. */
enum {
    SCHEDULE_STEPS_MAX = 1000000,
    SCHEDULE_NAME_MAX = 64,
    SCHEDULE_TABLES_MAX = 16, /* including the unnamed table */
    SCHEDULE_SITES_MAX = 16,  /* including site A */
    SCHEDULE_NUMBER_MAX = 999999999,
    SCHEDULE_MISTAKES_MAX = 1000
};
#define SCHEDULE_CONSTANT_MAX INT64_C(1000000000000)
#define SCHEDULE_NONE         UINT32_MAX /* no row, predicate or savepoint */
#define SCHEDULE_ARGUMENT     "schedule" /* the source name of a schedule that was typed on the command line */

enum schedule_kind {
    SCHEDULE_BEGIN,       /* b1 */
    SCHEDULE_READ,        /* r1(x,y) */
    SCHEDULE_WRITE,       /* w1(x,5) w1(P,5): update */
    SCHEDULE_UPDATE_LOCK, /* u1(x) u1(P): SELECT ... FOR UPDATE */
    SCHEDULE_SHARE_LOCK,  /* s1(x) s1(P): SELECT ... FOR SHARE */
    SCHEDULE_QUERY,       /* q1(P): SELECT ... WHERE P */
    SCHEDULE_INSERT,      /* i1(z,5) */
    SCHEDULE_DELETE,      /* d1(x) d1(P) */
    SCHEDULE_SAVEPOINT,   /* p1(s) */
    SCHEDULE_ROLLBACK_TO, /* f1(s) */
    SCHEDULE_COMMIT,      /* c1 */
    SCHEDULE_ROLLBACK,    /* a1 */
    SCHEDULE_LOCK_TABLE,  /* l1(a,AX) */
    SCHEDULE_VALIDATE,    /* v1 */
    SCHEDULE_LOCK_STEP,   /* xl1(x) unlock1(x) */
    SCHEDULE_KINDS
};

/* What a lock step does to its rows. */
enum schedule_lock {
    SCHEDULE_NO_LOCK,
    SCHEDULE_TAKE_SHARED,       /* sl1(x) */
    SCHEDULE_TAKE_UPDATE,       /* ul1(x), in a schedule that unlocks with u1(x) */
    SCHEDULE_TAKE_EXCLUSIVE,    /* xl1(x) l1(x) */
    SCHEDULE_TAKE_IS,           /* IS1(x) */
    SCHEDULE_TAKE_IX,           /* IX1(x) */
    SCHEDULE_TAKE_SIX,          /* SIX1(x) */
    SCHEDULE_UPGRADE,           /* upgrade1(x) */
    SCHEDULE_DOWNGRADE,         /* downgrade1(x) */
    SCHEDULE_RELEASE,           /* u1(x) */
    SCHEDULE_RELEASE_SHARED,    /* ru1(x) */
    SCHEDULE_RELEASE_EXCLUSIVE, /* wu1(x) */
    SCHEDULE_LOCKS
};
/* The mode that a lock step requests. It is MODE_NONE for an unlock or a downgrade. */
extern const enum lock_mode schedule_lock_modes[SCHEDULE_LOCKS];

/* What a write or insert puts into its row. */
enum schedule_form {
    SCHEDULE_ANY,       /* w1(x): the result of `formula`, or else an unspecified value */
    SCHEDULE_CONSTANT,  /* w1(x,5): constant */
    SCHEDULE_ADD,       /* w1(x,+=5) w1(x,-=5): the row's current value + constant, in one statement */
    SCHEDULE_LAST_READ, /* w1(x,$y+1): the value of `row` that the transaction last read, + constant */
    SCHEDULE_INSIDE,    /* w1(x,@y+1): the value of `row`, read within the statement, + constant */
};

struct schedule_value {
    enum schedule_form form;
    uint32_t row; /* set for SCHEDULE_LAST_READ and SCHEDULE_INSIDE, otherwise SCHEDULE_NONE */
    int64_t constant;
    uint32_t formula; /* index into values.formulas, or FORMULA_UNKNOWN */
};

struct schedule_step {
    enum schedule_kind kind;
    uint32_t txn;                          /* index into txns */
    uint32_t first_row, row_count;         /* the step's range in row_list; empty if the step has a predicate */
    uint32_t predicate;                    /* index into predicates, or SCHEDULE_NONE */
    struct schedule_value value;           /* set for writes and inserts */
    bool conditional;                      /* the step has a test such as if=3 or if>=1 */
    struct condition condition;            /* that test of the current value, or else `true` */
    bool nowait, skip;                     /* u and s: NOWAIT, SKIP LOCKED */
    uint32_t limit;                        /* q, u, s with a predicate: LIMIT; 0: none */
    bool read_only, deferrable, immediate; /* flags of a begin step; deferrable implies read_only */
    bool snapshot;                         /* a begin step has the flag for MySQL's WITH CONSISTENT SNAPSHOT */
    bool is_end;                           /* a commit that was written as e1 or end(T1) */
    /* is_validated: the write follows its transaction's validation. commits: this write also commits. */
    bool is_validated, commits;
    bool weak_lock;     /* s1(x):key, u1(x):nokey */
    bool holds_range;   /* :range, SQL Server's HOLDLOCK */
    uint8_t table;      /* index into tables: the table that the step accesses or locks */
    uint8_t table_mode; /* for an l step: enum table_mode */
    uint8_t level;      /* for a begin step: the requested enum certifier_level + 1, or 0 */
    uint8_t site;       /* for a begin step: the index into sites + 1, or 0 if it names no site */
    uint8_t lock;       /* enum schedule_lock */
    uint32_t number;    /* the place among all steps, including lock steps, from 1 */
    uint32_t place;     /* the number of steps that were read before it; prints refer to it */
    uint32_t savepoint; /* for p and f steps: index into savepoints */
    uint32_t target;    /* for an f step: the index of the p step that set its savepoint */
    const char *text;   /* in the standard notation, `length` bytes, not terminated */
    uint32_t length;
    uint32_t line, column; /* from 1; a column is a byte */
};

struct schedule_row {
    char *name;
    uint8_t table, site;
    int64_t id;   /* unique within the table */
    bool present; /* the row exists at the start; without `init`, all rows exist with value 0 */
    int64_t value;
    uint32_t parent; /* from a `tree` line: an index into rows, or SCHEDULE_NONE */
    bool has_children;
};

struct schedule_predicate {
    char *name;
    bool declared; /* an undeclared predicate matches every row */
    uint8_t table;
    int64_t first, last;              /* the range that the bounds on the id leave */
    struct condition condition, also; /* the first two tests; bounds on the id come last */
};

#define SCHEDULE_ALL_ROWS ((struct schedule_predicate){.first = INT64_MIN, .last = INT64_MAX - 1})

/* Whether the row is in the predicate's table and range of ids. */
static inline bool schedule_in_range(const struct schedule_predicate *predicate, const struct schedule_row *row) {
    return row->table == predicate->table && row->id >= predicate->first && row->id <= predicate->last;
}
/* Whether the row matches the predicate if it has this value. */
static inline bool schedule_matches(const struct schedule_predicate *predicate, const struct schedule_row *row,
                                    int64_t value) {
    return schedule_in_range(predicate, row) && condition_holds(&predicate->condition, row->id, value) &&
           condition_holds(&predicate->also, row->id, value);
}
/* Whether a range of ids cannot express the test. */
static inline bool schedule_is_filter(const struct condition *test) {
    if (test->operator== CONDITION_TRUE) {
        return false;
    }
    return !test->of_id || test->modulus > 0 || test->operator== CONDITION_NE;
}

/* schedule_predicate.c: adds a text such as "v>0 & id<=3", or "true". */
void schedule_add_tests(const struct schedule_predicate *predicate, struct text *out);

/* print(A + B) or display(A + B) in a table. It is no step. */
struct schedule_print {
    int64_t txn; /* the written number */
    uint32_t formula;
    uint32_t place; /* the number of steps that were read before it */
    const char *text;
};

struct schedule_values {
    bool are_computed; /* the table has an assignment or a print whose value is known */
    VECTOR(struct formula) formulas;
    VECTOR(struct schedule_print) prints;
};

struct schedule {
    struct schedule_row *rows;
    size_t row_count;
    struct schedule_predicate *predicates;
    size_t predicate_count;
    int64_t *txns; /* the written number of each transaction: 12 for r12(x) */
    size_t txn_count;
    char **savepoints;
    size_t savepoint_count;
    uint32_t *row_list;
    struct schedule_step *steps;
    size_t step_count;
    struct schedule_step *locks; /* the lock steps, if schedule_header.is_judged has moved them out of `steps` */
    size_t lock_count;
    bool has_lock_steps, has_validation, has_tree;
    bool has_only_locks; /* the schedule has lock steps, but neither reads nor writes */
    struct schedule_values values;
    int64_t *timestamps; /* the timestamp of each transaction, from a `ts` line; NULL without such a line */
    const char *tables[SCHEDULE_TABLES_MAX]; /* their names; tables[0] is NULL, the unnamed table */
    size_t table_count;
    const char *sites[SCHEDULE_SITES_MAX]; /* their names; sites[0] is A, the default */
    size_t site_count;                     /* 1 if all rows and clients are at A */
    bool has_value_index;                  /* the header line `index v` has declared an index on the value */
    bool with_init;                        /* an init line or --init lists the initial rows */
    uint32_t line;                         /* the schedule's first line in the text */
};

struct schedule_mistake {
    const char *source;
    uint32_t line, column;
    char *sentence;
};

/* The schedules, mistakes and warnings of one or more texts. {0} is an empty book. */
struct schedule_book {
    struct schedule *schedules; /* in order; not to be used while there are mistakes */
    size_t count, capacity;
    struct schedule_mistake *mistakes;
    size_t mistake_count, mistake_capacity;
    bool is_too_large;                        /* a text exceeds the limit on steps or predicates */
    VECTOR(struct schedule_mistake) warnings; /* at most one of each kind per text */
    char **texts;                             /* copies of what was parsed: the steps point into them */
    size_t text_count, text_capacity;
};

/* Header lines from the command line. They override the texts' init lines, and predicates of the same name. */
struct schedule_header {
    const char *const *inits; /* "x=10,y=20" */
    size_t init_count;
    const char *const *predicates; /* "P: v%3=0" */
    size_t predicate_count;
    bool is_judged;      /* the schedule is judged, not played: its lock steps move to schedule.locks */
    bool has_long_names; /* names may contain dots, colons and blanks, even without a lock step */
};

/* Parses a copy of `size` bytes and adds the schedules or mistakes to the book. `source` names the text in messages
 * and must outlive the book. `header` may be NULL. Its mistakes are reported with the source `--init` or `--pred`. */
void schedule_parse(struct schedule_book *book, const char *source, const char *text, size_t size,
                    const struct schedule_header *header);
void schedule_book_free(struct schedule_book *book);

/* Visits the steps and the lock steps in their written order. Begin with {0}. Returns NULL after the last step. In a
 * schedule without reads and writes, a lock step is followed by the access that it implies, which has the same number. */
struct schedule_cursor {
    size_t step, lock;
};
const struct schedule_step *schedule_next_step(const struct schedule *schedule, struct schedule_cursor *cursor);

/* Adds a mistake at the given position, unless the book already has SCHEDULE_MISTAKES_MAX mistakes. */
void schedule_mistake(struct schedule_book *book, const char *source, uint32_t line, uint32_t column,
                      const char *format, ...) __attribute__((format(printf, 5, 6)));

/* Whether an argument is a schedule rather than a file name: it is empty, contains a bracket, semicolon or blank, or
 * begins like a step (c1, b1:ro). */
bool schedule_looks_like(const char *text);

#endif
