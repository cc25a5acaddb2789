/* judge_sweep.c - one pass over the operations finds P0 to P3, G1a and G1b. It also decides whether the schedule is
 * recoverable, cascadeless, strict and rigorous.
 *
 * Each row and predicate has two lists of unfinished transactions: its writers and its readers. An undone write no
 * longer counts. A step conflicts with the first other transaction in a list. Each transaction is listed at most
 * once, so only the first two entries need a test.
 *
 * In a sentence, each placeholder takes the index of an operation: %T prints its transaction, %R its row, %S its step
 * and %P its predicate. A *life* is one attempt of a transaction.
 * A *touch* stands for all accesses of one life to one row or predicate. */
#include "sim/schedules/judge/judge_private.h"

struct judge_link {
    uint32_t before, after; /* the neighbouring touches in the list */
    bool in;
};

struct judge_mark {
    struct judge_link reading, writing;
    uint32_t first_read, first_write; /* indices of operations; first_write ignores undone writes */
    uint32_t writes;                  /* the number of writes that have not been undone */
};

struct object {
    uint32_t readers, writers; /* the first touch of each list */
};

struct sweep {
    const struct operations *history;
    struct verdict *verdict;
    struct judge_mark *marks; /* indexed like history->touches */
    struct object *objects;   /* rows, then predicates */
    uint32_t *scanned;        /* the predicates that the schedule scans */
    size_t scanned_count;
};

enum sweep_list { SWEEP_READERS, SWEEP_WRITERS };

static inline struct judge_link *link_of(const struct sweep *sweep, uint32_t touch, enum sweep_list list) {
    return list == SWEEP_WRITERS ? &sweep->marks[touch].writing : &sweep->marks[touch].reading;
}

static void push(struct sweep *sweep, uint32_t *head, uint32_t touch, enum sweep_list list) {
    struct judge_link *link = link_of(sweep, touch, list);
    if (link->in) {
        return;
    }

    *link = (struct judge_link){.before = OPERATIONS_NONE, .after = *head, .in = true};
    if (*head != OPERATIONS_NONE) {
        link_of(sweep, *head, list)->before = touch;
    }
    *head = touch;
}

static void drop(struct sweep *sweep, uint32_t *head, uint32_t touch, enum sweep_list list) {
    struct judge_link *link = link_of(sweep, touch, list);
    if (!link->in) {
        return;
    }

    link->in = false;
    if (link->after != OPERATIONS_NONE) {
        link_of(sweep, link->after, list)->before = link->before;
    }
    if (link->before == OPERATIONS_NONE) {
        *head = link->after;
    } else {
        link_of(sweep, link->before, list)->after = link->after;
    }
}

/* Returns a touch of another life from the list, or OPERATIONS_NONE. */
static uint32_t find_other(const struct sweep *sweep, uint32_t head, uint32_t life, enum sweep_list list) {
    if (head == OPERATIONS_NONE || sweep->history->touches[head].life != life) {
        return head;
    }
    return link_of(sweep, head, list)->after;
}

/* Records the first breach of a property. `a` to `d` are the operations for the placeholders of judge_say. */
static void record_breach(struct sweep *sweep, enum judge_property property, const char *format, uint32_t a, uint32_t b,
                          uint32_t c, uint32_t d) {
    struct verdict *verdict = sweep->verdict;
    if (verdict->properties[property] != JUDGE_NO) {
        verdict->properties[property] = JUDGE_NO;
        judge_say(sweep->history, &verdict->reasons[property], format, a, b, c, d, a, b);
    }
}

/* --- reads --- */

/* Checks how and when the writer of the value that was read ends. This decides cascadeless, recoverable and G1a. In
 * the messages, %T, %R and %S each take an operation, and print its transaction, row and step. */
static void judge_source(struct sweep *sweep, uint32_t read) {
    const struct operations *history = sweep->history;
    const struct operation *op = &history->ops[read];
    if (op->seen == OPERATIONS_NONE || history->ops[op->seen].life == op->life) {
        return;
    }

    const struct operation *write = &history->ops[op->seen];
    const struct operations_life *reader = &history->lives[op->life];
    const struct operations_life *writer = &history->lives[write->life];
    bool is_dirty_read = writer->end > read;
    if (is_dirty_read) {
        record_breach(sweep, JUDGE_CASCADELESS, "%T read %R from %T, which had not committed (%S)", read, read,
                      op->seen, read);
    }

    if (reader->state != OPERATIONS_COMMITTED) {
        return;
    }
    bool was_undone = write->gone != OPERATIONS_NONE;
    if (was_undone) {
        bool is_full_rollback = history->ops[write->gone].kind == OPERATION_END;
        record_breach(sweep, JUDGE_RECOVERABLE,
                      is_full_rollback ? "%T read %R from %T and committed, but %T was rolled back"
                                       : "%T read %R from %T and committed, but %T undid that write",
                      read, read, op->seen, op->seen);
        judge_found(history, sweep->verdict, ANOMALY_G1A,
                    "%T committed after reading %R (%S) as written by %T (%S), a write that was rolled back", read,
                    read, read, op->seen, op->seen);
    } else if (writer->state == OPERATIONS_ACTIVE) {
        record_breach(sweep, JUDGE_RECOVERABLE, "%T read %R from %T and committed, but %T never did", read, read,
                      op->seen, op->seen);
        judge_found(history, sweep->verdict, ANOMALY_G1A,
                    "%T committed after reading %R (%S) as written by %T (%S), which never ended and is taken as "
                    "rolled back",
                    read, read, read, op->seen, op->seen);
    } else if (writer->end > reader->end) {
        record_breach(sweep, JUDGE_RECOVERABLE, "%T read %R from %T and committed before %T did", read, read, op->seen,
                      op->seen);
    }
}

static void judge_read(struct sweep *sweep, uint32_t index) {
    const struct operation *op = &sweep->history->ops[index];
    struct object *object = &sweep->objects[op->row];
    uint32_t writer = find_other(sweep, object->writers, op->life, SWEEP_WRITERS);
    if (writer != OPERATIONS_NONE) {
        uint32_t write = sweep->marks[writer].first_write;
        judge_found(sweep->history, sweep->verdict, ANOMALY_P1,
                    "%T read %R (%S) while %T, which had written it (%S), was unfinished", index, index, index, write,
                    write);
        record_breach(sweep, JUDGE_STRICT, "%T read %R, which %T had written and not yet committed (%S)", index, index,
                      write, index);
    }

    if (!sweep->marks[op->touch].reading.in) {
        sweep->marks[op->touch].first_read = index;
    }
    push(sweep, &object->readers, op->touch, SWEEP_READERS);
    judge_source(sweep, index);
}

static void judge_miss(struct sweep *sweep, uint32_t index) {
    const struct operation *op = &sweep->history->ops[index];
    judge_found(sweep->history, sweep->verdict, ANOMALY_P1,
                "%T did not find %R (%S) while %T, which had changed it (%S), was unfinished", index, index, index,
                op->seen, op->seen);
    record_breach(sweep, JUDGE_STRICT, "%T did not find %R because of an uncommitted write of %T (%S)", index, index,
                  op->seen, index);
    judge_source(sweep, index);
}

static void judge_scan(struct sweep *sweep, uint32_t index) {
    uint32_t touch = sweep->history->ops[index].touch;
    struct object *object = &sweep->objects[sweep->history->touches[touch].object];
    if (!sweep->marks[touch].reading.in) {
        sweep->marks[touch].first_read = index;
    }
    push(sweep, &object->readers, touch, SWEEP_READERS);
}

/* --- writes --- */

/* Finds P3: before or after the write, the row matches a predicate that another unfinished transaction has scanned. */
static void judge_phantom(struct sweep *sweep, uint32_t index) {
    const struct operations *history = sweep->history;
    const struct operation *op = &history->ops[index];
    struct operations_image before = operations_image_of(history, op->row, op->seen);
    for (size_t i = 0; i < sweep->scanned_count && !sweep->verdict->anomalies[ANOMALY_P3].found; i++) {
        uint32_t predicate = sweep->scanned[i];
        /* In `objects`, the predicates follow the rows. */
        uint32_t head = sweep->objects[history->schedule->row_count + predicate].readers;
        uint32_t scanner = find_other(sweep, head, op->life, SWEEP_READERS);
        if (scanner == OPERATIONS_NONE) {
            continue;
        }

        if (operations_match(history, predicate, op->row, before) != OPERATIONS_NO ||
            operations_match(history, predicate, op->row, op->after) != OPERATIONS_NO) {
            uint32_t scan = sweep->marks[scanner].first_read;
            judge_found(
                history, sweep->verdict, ANOMALY_P3,
                "%T changed %R (%S), a row that matches %P, while %T, which had scanned %P (%S), was unfinished", index,
                index, index, scan, scan, scan, scan);
        }
    }
}

/* Checks a write against the other unfinished transactions that have written or read its row. */
static void judge_write(struct sweep *sweep, uint32_t index) {
    const struct operation *op = &sweep->history->ops[index];
    struct object *object = &sweep->objects[op->row];
    struct judge_mark *mark = &sweep->marks[op->touch];
    uint32_t writer = find_other(sweep, object->writers, op->life, SWEEP_WRITERS);
    uint32_t reader = find_other(sweep, object->readers, op->life, SWEEP_READERS);

    if (writer != OPERATIONS_NONE) {
        uint32_t write = sweep->marks[writer].first_write;
        judge_found(sweep->history, sweep->verdict, ANOMALY_P0,
                    "%T wrote %R (%S) while %T, which had written it (%S), was unfinished", index, index, index, write,
                    write);
        record_breach(sweep, JUDGE_STRICT, "%T overwrote %R, which %T had written and not yet committed (%S)", index,
                      index, write, index);
    }
    if (reader != OPERATIONS_NONE) {
        uint32_t read = sweep->marks[reader].first_read;
        judge_found(sweep->history, sweep->verdict, ANOMALY_P2,
                    "%T wrote %R (%S) while %T, which had read it (%S), was unfinished", index, index, index, read,
                    read);
        record_breach(sweep, JUDGE_RIGOROUS, "%T wrote %R, which the unfinished %T had read (%S)", index, index, read,
                      index);
    }
    judge_phantom(sweep, index);

    mark->writes++;
    if (mark->writes == 1) {
        mark->first_write = index;
        push(sweep, &object->writers, op->touch, SWEEP_WRITERS);
    }
}

/* --- ends --- */

static void end_life(struct sweep *sweep, uint32_t life) {
    const struct operations *history = sweep->history;
    for (uint32_t t = history->lives[life].touches; t != OPERATIONS_NONE; t = history->touches[t].next_of_life) {
        struct object *object = &sweep->objects[history->touches[t].object];
        drop(sweep, &object->readers, t, SWEEP_READERS);
        drop(sweep, &object->writers, t, SWEEP_WRITERS);
    }
}

static void undo(struct sweep *sweep, uint32_t index) {
    const struct operations *history = sweep->history;
    for (uint32_t w = history->ops[index].chain; w != OPERATIONS_NONE; w = history->ops[w].chain) {
        uint32_t touch = history->ops[w].touch;
        sweep->marks[touch].writes--;
        if (sweep->marks[touch].writes == 0) {
            drop(sweep, &sweep->objects[history->ops[w].row].writers, touch, SWEEP_WRITERS);
        }
    }
}

static void judge_op(struct sweep *sweep, uint32_t index) {
    const struct operation *op = &sweep->history->ops[index];
    switch ((enum operation_kind)op->kind) {
    case OPERATION_READ: judge_read(sweep, index); break;
    case OPERATION_WRITE: judge_write(sweep, index); break;
    case OPERATION_SCAN: judge_scan(sweep, index); break;
    case OPERATION_MISS: judge_miss(sweep, index); break;
    case OPERATION_UNDO: undo(sweep, index); break;
    case OPERATION_END: break;
    }
    if (sweep->history->lives[op->life].end == index) { /* judge_commits moves an end to an earlier operation */
        end_life(sweep, op->life);
    }
}

/* Finds G1b: a committed transaction read a version that its committed writer replaced later. */
static void judge_intermediate(struct sweep *sweep) {
    const struct operations *history = sweep->history;
    uint32_t *final_write = mem_new(history->touch_count, sizeof *final_write);
    for (uint32_t i = 0; i < history->op_count; i++) {
        if (history->ops[i].kind == OPERATION_WRITE && operations_counts(history, &history->ops[i])) {
            final_write[history->ops[i].touch] = i;
        }
    }

    for (uint32_t i = 0; i < history->op_count && !sweep->verdict->anomalies[ANOMALY_G1B].found; i++) {
        const struct operation *op = &history->ops[i];
        bool reads = op->kind == OPERATION_READ || op->kind == OPERATION_MISS;
        if (!reads || !operations_counts(history, op) || op->seen == OPERATIONS_NONE) {
            continue;
        }

        const struct operation *write = &history->ops[op->seen];
        if (write->life != op->life && operations_counts(history, write) && final_write[write->touch] != op->seen) {
            judge_found(history, sweep->verdict, ANOMALY_G1B,
                        "%T read %R (%S) from %T (%S), which wrote it again later (%S)", i, i, i, op->seen, op->seen,
                        final_write[write->touch]);
        }
    }
    mem_free(final_write);
}

static void find_scanned(struct sweep *sweep) {
    const struct operations *history = sweep->history;
    bool *seen = mem_new(history->schedule->predicate_count, sizeof *seen);
    sweep->scanned = mem_new(history->schedule->predicate_count, sizeof *sweep->scanned);
    for (size_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (op->kind == OPERATION_SCAN && !seen[op->predicate]) {
            seen[op->predicate] = true;
            sweep->scanned[sweep->scanned_count++] = op->predicate;
        }
    }
    mem_free(seen);
}

static void finish_properties(struct verdict *verdict) {
    struct text *reasons = verdict->reasons;
    if (verdict->properties[JUDGE_STRICT] == JUDGE_NO && verdict->properties[JUDGE_RIGOROUS] != JUDGE_NO) {
        verdict->properties[JUDGE_RIGOROUS] = JUDGE_NO;
        text_add(&reasons[JUDGE_RIGOROUS], "the schedule is not strict");
    }

    static const struct {
        enum judge_property property;
        const char *sentence;
    } reasons_for_yes[] = {
        {JUDGE_RECOVERABLE, "no transaction committed before a writer that it had read from"},
        {JUDGE_CASCADELESS, "no transaction read uncommitted data"},
        {JUDGE_STRICT, "no transaction read or overwrote uncommitted data"},
        {JUDGE_RIGOROUS, "the schedule is strict, and no row was written before its other readers had ended"},
    };
    for (size_t i = 0; i < sizeof reasons_for_yes / sizeof reasons_for_yes[0]; i++) {
        if (verdict->properties[reasons_for_yes[i].property] == JUDGE_YES) {
            text_add(&reasons[reasons_for_yes[i].property], "%s", reasons_for_yes[i].sentence);
        }
    }
}

void judge_sweep(const struct operations *history, struct verdict *verdict) {
    size_t objects = history->schedule->row_count + history->schedule->predicate_count;
    struct sweep sweep = {.history = history, .verdict = verdict};
    sweep.marks = mem_new(history->touch_count, sizeof *sweep.marks);
    sweep.objects = mem_new(objects, sizeof *sweep.objects);
    for (size_t i = 0; i < objects; i++) {
        sweep.objects[i] = (struct object){.readers = OPERATIONS_NONE, .writers = OPERATIONS_NONE};
    }
    find_scanned(&sweep);

    /* Recoverable, cascadeless, strict and rigorous hold until an operation breaks them. */
    for (enum judge_property p = JUDGE_RECOVERABLE; p <= JUDGE_RIGOROUS; p++) {
        verdict->properties[p] = JUDGE_YES;
    }
    for (uint32_t i = 0; i < history->op_count; i++) {
        judge_op(&sweep, i);
    }
    judge_intermediate(&sweep);
    finish_properties(verdict);

    mem_free(sweep.marks);
    mem_free(sweep.objects);
    mem_free(sweep.scanned);
}
