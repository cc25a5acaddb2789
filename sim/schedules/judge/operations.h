/* operations.h - a schedule as a list of reads and writes of single rows. The steps run in the written order, on one
 * version of each row.
 *
 * A *life* is one attempt of a transaction. A restart after a rollback begins a new life with the same transaction
 * number.
 *
 * Each step becomes operations: first its reads, then its writes. A predicate becomes a scan and a read of each
 * matching row. An operation's index serves as its time. A row holds its newest write that has not been undone.
 * Values are tracked where the schedule gives them. An unknown value may match any predicate on values. */
#ifndef CCSIM_SCHEDULES_JUDGE_OPERATIONS_H
#define CCSIM_SCHEDULES_JUDGE_OPERATIONS_H

#include "sim/core/base/memory.h"
#include "sim/schedules/judge/caveat.h"
#include "sim/schedules/notation/schedule.h"

/* An index that refers to no operation. In `seen` it means the row's initial value. In `end` it means that the
 * attempt never ended. */
#define OPERATIONS_NONE UINT32_MAX

enum operation_kind {
    OPERATION_READ,  /* reads one row */
    OPERATION_WRITE, /* writes one row */
    OPERATION_SCAN,  /* evaluates a predicate; the reads of the matching rows follow */
    OPERATION_MISS,  /* a scan passed over a row that would match without an uncommitted write */
    OPERATION_UNDO,  /* rolls back to a savepoint */
    OPERATION_END    /* commit or rollback */
};

struct operations_image {
    int64_t value;
    bool present, known;
};

struct operation {
    uint8_t kind; /* enum operation_kind */
    uint32_t life;
    uint32_t row;       /* set for a read, write or miss */
    uint32_t predicate; /* the predicate that led to this operation, or SCHEDULE_NONE */
    uint32_t step;
    uint32_t seen; /* the write that this operation read or overwrote, or OPERATIONS_NONE */
    uint32_t gone; /* for a write: the operation that undid it, or OPERATIONS_NONE */
    /* Links writes into lists. A write points to the attempt's previous write. A rollback points to the first write
     * that it undid, and each undone write points to the next. */
    uint32_t chain;
    uint32_t touch;                /* for a read, write or scan: its index in history.touches */
    struct operations_image after; /* for a write: the new content of the row */
};

enum operations_state { OPERATIONS_ACTIVE, OPERATIONS_COMMITTED, OPERATIONS_ABORTED };

struct operations_life {
    uint32_t txn;
    unsigned attempt; /* counts the attempts of the transaction, from 1 */
    enum operations_state state;
    uint32_t first, end; /* indices of operations, or OPERATIONS_NONE if there is no such operation yet */
    uint32_t last_write; /* the newest write that has not been undone */
    uint32_t touches;    /* head of the attempt's list of operations_touch, linked by next_of_life */
    uint32_t last_step;
};

/* Records that an attempt accessed a row or a predicate. `object` is the row's index, or row_count plus the
 * predicate's index. */
struct operations_touch {
    uint32_t life, object, next_of_life;
    struct operations_image last_read; /* the last value that an r, u, s or q step returned; initially unknown */
};

/* A step that left out rows because of SKIP LOCKED or a limit. */
struct operations_omission {
    enum caveat_kind kind;
    uint32_t life, step;
};

struct operations {
    const struct schedule *schedule;
    struct operation *ops;
    size_t op_count, op_capacity;
    struct operations_life *lives;
    size_t life_count, life_capacity;
    struct operations_touch *touches;
    size_t touch_count, touch_capacity;
    VECTOR(struct operations_omission) omissions;
    struct operations_image *start; /* the initial content of each row */
    uint32_t *by_id;                /* the rows in order of their ids */
    bool commits_at_end;            /* the schedule has no commit or rollback, so commits were appended */
};

enum { OPERATIONS_MAX = 4000000 };

/* Checks that each transaction begins and ends in a valid order. If not, records the errors in `book` and returns
 * false. */
bool operations_order(struct schedule_book *book, const char *source, const struct schedule *schedule);

/* Returns false if the schedule has more than OPERATIONS_MAX operations, or its scans visit too many rows. */
bool operations_build(struct operations *history, const struct schedule *schedule);
void operations_free(struct operations *history);

enum operations_match { OPERATIONS_NO, OPERATIONS_YES, OPERATIONS_MAYBE };
enum operations_match operations_match(const struct operations *history, uint32_t predicate, uint32_t row,
                                       struct operations_image image);
/* Whether the change moves the row into or out of the predicate. True also if an unknown value leaves this open. */
bool operations_changes(const struct operations *history, uint32_t predicate, uint32_t row,
                        struct operations_image before, struct operations_image after);
/* Returns the row's content after `write`, or its initial content for OPERATIONS_NONE. */
struct operations_image operations_image_of(const struct operations *history, uint32_t row, uint32_t write);

/* Whether the operation is part of the committed history: its attempt committed, and it is not an undone write. */
static inline bool operations_counts(const struct operations *history, const struct operation *op) {
    return history->lives[op->life].state == OPERATIONS_COMMITTED &&
           (op->kind != OPERATION_WRITE || op->gone == OPERATIONS_NONE);
}

#endif
