/* judge_skew.c - finds lost update (P4), read skew (A5A) and write skew (A5B). See Berenson et al. 1995 and
 * docs/lookup/verdicts.md.
 *
 * P4 is found row by row: T2 writes the row between T1's first read and a write of T1 that replaces the
 * value. A write such as w1(x,+=1) builds on the value instead, and w1(x,$x+1) builds on T1's latest read.
 *
 * The skews compare pairs of transactions. To save time, a pair is compared only if this happened while T1 ran:
 * - A5A: T2 wrote a row that T1 had read.
 * - A5B: T2 read a row that T1 wrote later. T1 is the transaction that read first.
 *
 * In a sentence, each placeholder takes the index of an operation: %T prints its transaction, %R its row, %S its step
 * and %P its predicate. A *life* is one attempt of a transaction.
 * A *touch* stands for all accesses of one life to one row or predicate. */
#include <string.h>
#include <sys/param.h>

#include "sim/schedules/judge/judge_private.h"

/* The operations of one life on one row, or OPERATIONS_NONE. Writes undone by a rollback to a savepoint do not count. */
struct skew_span {
    uint32_t first_read, last_read, last_write;
};

/* Operations grouped by row. Those of row r start at ops[begin[r]]. */
struct rows {
    uint32_t *ops;
    size_t *begin;
};

struct skew {
    const struct operations *history;
    struct verdict *verdict;
    struct skew_span *spans;
    struct rows all_writes;    /* used to find lost updates */
    struct rows reads, writes; /* only the operations that can be part of a skew */
    bool *is_read;             /* for each row: whether any transaction reads it */
    uint32_t *overwrites;      /* for each life: how many rows with is_read it writes */
    uint32_t *touch_of;        /* for each row: the touch of the selected life, or OPERATIONS_NONE */
    uint32_t *met;             /* for each life: 1 + the last life that was compared with it */
};

static bool is_kept(const struct operations *history, const struct operation *op) {
    return op->gone == OPERATIONS_NONE || history->ops[op->gone].kind == OPERATION_END;
}

static bool committed(const struct operations *history, uint32_t life) {
    return history->lives[life].state == OPERATIONS_COMMITTED;
}

/* Whether the operation can be part of a skew. Its transaction must commit. For a write (read skew), it must write
 * two rows that are read. For a read (write skew), it must write another row that is read. */
static bool can_skew(const struct skew *skew, const struct operation *op) {
    uint32_t rows = skew->overwrites[op->life];
    bool writes_it = skew->is_read[op->row] && skew->spans[op->touch].last_write != OPERATIONS_NONE;
    uint32_t rows_min = op->kind == OPERATION_WRITE || writes_it ? 2 : 1;
    return committed(skew->history, op->life) && rows >= rows_min;
}

enum skew_filter { SKEW_ALL, SKEW_CANDIDATES };

static bool is_listed(const struct skew *skew, const struct operation *op, enum operation_kind kind,
                      enum skew_filter filter) {
    if (op->kind != kind || !is_kept(skew->history, op)) {
        return false;
    }
    return filter == SKEW_ALL || can_skew(skew, op);
}

/* Groups the operations by row with a counting sort. In the end, row r has the entries from begin[r] up to begin[r +
 * 1]. */
static void collect(const struct skew *skew, enum operation_kind kind, enum skew_filter filter, struct rows *rows) {
    const struct operations *history = skew->history;
    size_t count = history->schedule->row_count;
    rows->begin = mem_new(count + 2, sizeof *rows->begin);
    /* Count row r in begin[r + 2]. The running sums then leave the start of row r in begin[r + 1]. */
    for (size_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (is_listed(skew, op, kind, filter)) {
            rows->begin[op->row + 2]++;
        }
    }
    for (size_t i = 2; i < count + 2; i++) {
        rows->begin[i] += rows->begin[i - 1];
    }

    /* Entering the operations advances begin[r + 1] to the end of row r, which is the start of row r + 1. */
    rows->ops = mem_new(rows->begin[count + 1], sizeof *rows->ops);
    for (uint32_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (is_listed(skew, op, kind, filter)) {
            size_t place = rows->begin[op->row + 1]++;
            rows->ops[place] = i;
        }
    }
}

static void find_spans(struct skew *skew) {
    const struct operations *history = skew->history;
    for (size_t i = 0; i < history->touch_count; i++) {
        skew->spans[i] = (struct skew_span){OPERATIONS_NONE, OPERATIONS_NONE, OPERATIONS_NONE};
    }

    for (uint32_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (op->kind == OPERATION_READ) {
            struct skew_span *span = &skew->spans[op->touch];
            if (span->first_read == OPERATIONS_NONE) {
                span->first_read = i;
            }
            span->last_read = i;
        } else if (op->kind == OPERATION_WRITE && is_kept(history, op)) {
            skew->spans[op->touch].last_write = i;
        }
    }
}

static void find_overwrites(struct skew *skew) {
    const struct operations *history = skew->history;
    for (size_t t = 0; t < history->touch_count; t++) {
        if (skew->spans[t].first_read != OPERATIONS_NONE) {
            skew->is_read[history->touches[t].object] = true;
        }
    }
    for (size_t t = 0; t < history->touch_count; t++) {
        if (skew->spans[t].last_write != OPERATIONS_NONE && skew->is_read[history->touches[t].object]) {
            skew->overwrites[history->touches[t].life]++;
        }
    }
}

/* Returns the index in rows->ops of the row's first operation after `op`. */
static size_t place_after(const struct rows *rows, uint32_t row, uint32_t op) {
    size_t low = rows->begin[row];
    size_t high = rows->begin[row + 1];
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (rows->ops[middle] > op) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

/* --- P4 --- */

/* Returns the first write of another life to the row of `read`, after `read` and before `end`, or OPERATIONS_NONE.
 * `next` has, for each place in all_writes, the place of the next write of another life. */
static uint32_t write_between(const struct skew *skew, const size_t *next, uint32_t read, uint32_t end) {
    const struct operation *ops = skew->history->ops;
    const struct rows *writes = &skew->all_writes;
    size_t at = place_after(writes, ops[read].row, read);
    size_t limit = writes->begin[ops[read].row + 1];
    if (at < limit && ops[writes->ops[at]].life == ops[read].life) {
        at = next[at];
    }
    bool found = at < limit && writes->ops[at] < end;
    return found ? writes->ops[at] : OPERATIONS_NONE;
}

/* The reads of one life on one row that returned a value to the client, as 1 + their indices. 0: none so far. */
struct returned {
    uint32_t first, last;
};

/* Checks a write for a lost update or a stale read. `returned` has the first and the last read that gave this row to
 * the writer's client, each as its index + 1, or 0 if there is none. */
static void judge_update(struct skew *skew, const size_t *next_by_other, uint32_t write, struct returned returned) {
    const struct operations *history = skew->history;
    const struct operation *op = &history->ops[write];

    /* Find the read on which the new value rests. A write that reads within its statement loses no update. */
    enum schedule_form source = judge_source_of(&history->schedule->steps[op->step], op->row);
    uint32_t read = skew->spans[op->touch].first_read;
    if (source == SCHEDULE_LAST_READ && returned.last != 0) {
        read = returned.last - 1;
    } else if (source == SCHEDULE_ADD || source == SCHEDULE_INSIDE) {
        read = OPERATIONS_NONE;
    }

    uint32_t rival_write = OPERATIONS_NONE;
    bool rests_on_earlier_read = read < write; /* OPERATIONS_NONE exceeds every index */
    if (rests_on_earlier_read) {
        rival_write = write_between(skew, next_by_other, read, write);
    }
    if (rival_write != OPERATIONS_NONE) {
        judge_found_lost_update(history, skew->verdict, read, rival_write, write);
    } else if (returned.first != 0) {
        /* No update is lost, but the client may have seen a value that was stale by the time of its write. */
        uint32_t first_returned = returned.first - 1;
        rival_write = write_between(skew, next_by_other, first_returned, write);
        if (rival_write != OPERATIONS_NONE && committed(history, history->ops[rival_write].life)) {
            judge_found_stale_read(history, skew->verdict, first_returned, rival_write, write);
        }
    }
}

static void find_lost_updates(struct skew *skew) {
    const struct operations *history = skew->history;
    const struct rows *writes = &skew->all_writes;
    size_t rows = history->schedule->row_count;

    /* For each place in all_writes: the place of the row's next write by another life. */
    size_t *next_by_other = mem_new(writes->begin[rows], sizeof *next_by_other);
    for (size_t row = 0; row < rows; row++) {
        for (size_t at = writes->begin[row + 1]; at-- > writes->begin[row];) {
            bool is_last_of_row = at + 1 == writes->begin[row + 1];
            bool has_same_writer_next =
                !is_last_of_row && history->ops[writes->ops[at]].life == history->ops[writes->ops[at + 1]].life;
            next_by_other[at] = has_same_writer_next ? next_by_other[at + 1] : at + 1;
        }
    }

    /* For each attempt and row: the first and last read that the client saw, as index + 1. 0 means none. */
    struct returned *returned = mem_new(history->touch_count, sizeof *returned);
    for (uint32_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (op->kind == OPERATION_READ && judge_returns_rows(&history->schedule->steps[op->step])) {
            if (returned[op->touch].first == 0) {
                returned[op->touch].first = i + 1;
            }
            returned[op->touch].last = i + 1;
        } else if (op->kind == OPERATION_WRITE && operations_counts(history, op)) {
            judge_update(skew, next_by_other, i, returned[op->touch]);
        }
    }

    mem_free(returned);
    mem_free(next_by_other);
}

/* --- pairs --- */

/* Selects a life for comparison by entering its touches in touch_of. Removes them if `on` is false. */
static void select_life(struct skew *skew, uint32_t life, bool on) {
    const struct operations *history = skew->history;
    for (uint32_t t = history->lives[life].touches; t != OPERATIONS_NONE; t = history->touches[t].next_of_life) {
        if (history->touches[t].object < history->schedule->row_count) {
            skew->touch_of[history->touches[t].object] = on ? t : OPERATIONS_NONE;
        }
    }
}

/* Notes the pair, and returns whether it still has to be compared. */
static bool claim_pair(struct skew *skew, uint32_t life, uint32_t second) {
    bool is_new = skew->met[second] != life + 1;
    skew->met[second] = life + 1;
    return is_new && second != life && committed(skew->history, second);
}

/* Returns the selected life's span on the row of `touch`, or NULL if it never accessed that row. */
static const struct skew_span *selected_span(const struct skew *skew, uint32_t touch) {
    uint32_t object = skew->history->touches[touch].object;
    bool is_row = object < skew->history->schedule->row_count;
    if (!is_row || skew->touch_of[object] == OPERATIONS_NONE) {
        return NULL;
    }
    return &skew->spans[skew->touch_of[object]];
}

static bool both_exist(uint32_t a, uint32_t b) { return a != OPERATIONS_NONE && b != OPERATIONS_NONE; }

/* T1 is the selected attempt, and T2 is `second`. Among the rows that T2 wrote after T1 had read them, finds the two
 * that T1 read first. `earliest` receives T2's records for these rows (indices of history->touches), or
 * OPERATIONS_NONE. */
static void find_overwritten_reads(const struct skew *skew, uint32_t second, uint32_t earliest[2]) {
    const struct operations *history = skew->history;
    uint32_t reads[2] = {OPERATIONS_NONE, OPERATIONS_NONE}; /* OPERATIONS_NONE exceeds every time */
    earliest[0] = earliest[1] = OPERATIONS_NONE;

    for (uint32_t t = history->lives[second].touches; t != OPERATIONS_NONE; t = history->touches[t].next_of_life) {
        const struct skew_span *t1_span = selected_span(skew, t);
        uint32_t t2_write = skew->spans[t].last_write;
        if (t1_span == NULL || !both_exist(t1_span->first_read, t2_write) || t1_span->first_read >= t2_write) {
            continue;
        }

        if (t1_span->first_read < reads[0]) {
            earliest[1] = earliest[0];
            reads[1] = reads[0];
            earliest[0] = t;
            reads[0] = t1_span->first_read;
        } else if (t1_span->first_read < reads[1]) {
            earliest[1] = t;
            reads[1] = t1_span->first_read;
        }
    }
}

/* Looks for r1(x) w2(x) w2(y) c2 r1(y), where T1 is the selected attempt and T2 is `second`. For x it takes T1's
 * earliest read of a row other than y. Returns whether it has recorded a read skew. */
static bool record_read_skew(struct skew *skew, uint32_t second) {
    const struct operations *history = skew->history;
    uint32_t commit = history->lives[second].end;
    uint32_t earliest[2];
    find_overwritten_reads(skew, second, earliest);

    for (uint32_t y = history->lives[second].touches; y != OPERATIONS_NONE; y = history->touches[y].next_of_life) {
        const struct skew_span *t1_y = selected_span(skew, y);
        const struct skew_span *t2_y = &skew->spans[y];
        bool reads_after_commit =
            t1_y != NULL && both_exist(t1_y->last_read, t2_y->last_write) && t1_y->last_read >= commit;
        uint32_t x = earliest[0] == y ? earliest[1] : earliest[0];
        if (!reads_after_commit || x == OPERATIONS_NONE) {
            continue;
        }

        const struct skew_span *t1_x = selected_span(skew, x);
        if (t1_x->first_read < t2_y->last_write) {
            /* Each placeholder takes an operation: %T prints its transaction, %R its row and %S its step. */
            judge_found_pair(history, &skew->verdict->anomalies[ANOMALY_A5A], t1_x->first_read, t2_y->last_write,
                             "%T read %R (%S), then %T wrote it (%S) and %R (%S) and committed, then %T read that (%S)",
                             t1_x->first_read, t1_x->first_read, t1_x->first_read, skew->spans[x].last_write,
                             skew->spans[x].last_write, t2_y->last_write, t2_y->last_write, t1_y->last_read,
                             t1_y->last_read);
            return true;
        }
    }
    return false;
}

static void find_read_skews(struct skew *skew, uint32_t life) {
    const struct operations *history = skew->history;
    uint32_t last_read = 0, rows_read = 0;
    for (uint32_t t = history->lives[life].touches; t != OPERATIONS_NONE; t = history->touches[t].next_of_life) {
        if (skew->spans[t].last_read != OPERATIONS_NONE) {
            rows_read++;
            last_read = MAX(last_read, skew->spans[t].last_read);
        }
    }
    if (rows_read < 2) {
        return;
    }

    for (uint32_t t = history->lives[life].touches; t != OPERATIONS_NONE; t = history->touches[t].next_of_life) {
        uint32_t row = history->touches[t].object;
        uint32_t first_read = skew->spans[t].first_read;
        if (first_read == OPERATIONS_NONE) {
            continue;
        }

        /* Try the attempts that wrote the row between this read and the reader's last read. claim_pair accepts each
         * other committed attempt only once. */
        size_t end = skew->writes.begin[row + 1];
        for (size_t at = place_after(&skew->writes, row, first_read); at < end && skew->writes.ops[at] < last_read;
             at++) {
            uint32_t second = history->ops[skew->writes.ops[at]].life;
            bool ends_too_late = history->lives[second].end >= last_read;
            if (ends_too_late || !claim_pair(skew, life, second)) {
                continue;
            }
            if (record_read_skew(skew, second)) {
                return;
            }
        }
    }
}

/* Looks for r1(x) and r2(y), followed by w1(y) and w2(x). T1 is the selected life, T2 is `second`, and `y` is a
 * touch of T2. */
static bool record_write_skew_on(struct skew *skew, uint32_t second, uint32_t y) {
    const struct operations *history = skew->history;
    const struct skew_span *t1_y = selected_span(skew, y);
    const struct skew_span *t2_y = &skew->spans[y];
    if (t1_y == NULL || !both_exist(t1_y->last_write, t2_y->first_read) || t1_y->last_write < t2_y->first_read) {
        return false;
    }

    for (uint32_t x = history->lives[second].touches; x != OPERATIONS_NONE; x = history->touches[x].next_of_life) {
        const struct skew_span *t1_x = selected_span(skew, x);
        const struct skew_span *t2_x = &skew->spans[x];
        if (x == y || t1_x == NULL || !both_exist(t1_x->first_read, t2_x->last_write)) {
            continue;
        }

        uint32_t later_read = MAX(t1_x->first_read, t2_y->first_read);
        if (later_read < t1_y->last_write && later_read < t2_x->last_write) {
            /* Each placeholder takes an operation: %T prints its transaction, %R its row and %S its step. */
            judge_found_pair(history, &skew->verdict->anomalies[ANOMALY_A5B], t1_x->first_read, t2_x->last_write,
                             "%T read %R (%S) and %T read %R (%S), then %T wrote %R (%S) and %T wrote %R (%S)",
                             t1_x->first_read, t1_x->first_read, t1_x->first_read, t2_y->first_read, t2_y->first_read,
                             t2_y->first_read, t1_y->last_write, t1_y->last_write, t1_y->last_write, t2_x->last_write,
                             t2_x->last_write, t2_x->last_write);
            return true;
        }
    }
    return false;
}

static bool record_write_skew(struct skew *skew, uint32_t second) {
    const struct operations *history = skew->history;
    for (uint32_t t = history->lives[second].touches; t != OPERATIONS_NONE; t = history->touches[t].next_of_life) {
        if (record_write_skew_on(skew, second, t)) {
            return true;
        }
    }
    return false;
}

static void find_write_skews(struct skew *skew, uint32_t life) {
    const struct operations *history = skew->history;
    if (!committed(history, life)) {
        return;
    }

    for (uint32_t t = history->lives[life].touches; t != OPERATIONS_NONE; t = history->touches[t].next_of_life) {
        uint32_t row = history->touches[t].object;
        uint32_t last_write = skew->spans[t].last_write;
        if (last_write == OPERATIONS_NONE) {
            continue;
        }

        /* Try the attempts that read the row between the writer's start and this write. claim_pair accepts each other
         * committed attempt only once. */
        size_t begin = place_after(&skew->reads, row, history->lives[life].first);
        size_t end = skew->reads.begin[row + 1];
        for (size_t at = begin; at < end && skew->reads.ops[at] < last_write; at++) {
            uint32_t second = history->ops[skew->reads.ops[at]].life;
            if (!claim_pair(skew, life, second)) {
                continue;
            }
            if (record_write_skew(skew, second)) {
                return;
            }
        }
    }
}

static void each_life(struct skew *skew, enum anomaly_name name, void (*find)(struct skew *skew, uint32_t life)) {
    const struct operations *history = skew->history;
    memset(skew->met, 0, history->life_count * sizeof *skew->met);
    for (uint32_t life = 0; life < history->life_count && !skew->verdict->anomalies[name].found; life++) {
        select_life(skew, life, true);
        find(skew, life);
        select_life(skew, life, false);
    }
}

void judge_skews(const struct operations *history, struct verdict *verdict) {
    struct skew skew = {.history = history, .verdict = verdict};
    size_t rows = history->schedule->row_count;
    skew.spans = mem_new(history->touch_count, sizeof *skew.spans);
    skew.touch_of = mem_new(rows, sizeof *skew.touch_of);
    skew.met = mem_new(history->life_count, sizeof *skew.met);
    for (size_t i = 0; i < rows; i++) {
        skew.touch_of[i] = OPERATIONS_NONE;
    }
    skew.is_read = mem_new(rows, sizeof *skew.is_read);
    skew.overwrites = mem_new(history->life_count, sizeof *skew.overwrites);

    find_spans(&skew);
    find_overwrites(&skew);
    collect(&skew, OPERATION_WRITE, SKEW_ALL, &skew.all_writes);
    collect(&skew, OPERATION_READ, SKEW_CANDIDATES, &skew.reads);
    collect(&skew, OPERATION_WRITE, SKEW_CANDIDATES, &skew.writes);

    find_lost_updates(&skew);
    each_life(&skew, ANOMALY_A5A, find_read_skews);
    each_life(&skew, ANOMALY_A5B, find_write_skews);

    mem_free(skew.spans);
    mem_free(skew.touch_of);
    mem_free(skew.met);
    mem_free(skew.is_read);
    mem_free(skew.overwrites);
    mem_free(skew.all_writes.ops);
    mem_free(skew.all_writes.begin);
    mem_free(skew.reads.ops);
    mem_free(skew.reads.begin);
    mem_free(skew.writes.ops);
    mem_free(skew.writes.begin);
}
