/* player_cause_rows.c - puts conflicts between reads and writes into words: timestamps, validation, write conflicts,
 * cascades, duplicate keys, SSI and SSN. The history tells how and when each transaction used a row. */
#include "sim/schedules/player/player_cause_private.h"

#define NAME(life) (cause_name(player, life).text)
#define ROW(row)   ((row) != PLAY_NONE ? player->schedule->rows[row].name : "a row")

/* ---- Searching the history ---- */

/* The first event of this kind, or NULL. A row of PLAY_NONE matches every row. */
static const struct history_event *find_event(const struct player *player, enum history_kind kind, uint32_t life,
                                              uint32_t row) {
    const struct history_event *found = NULL;
    if (life >= player->lives.count) {
        return NULL;
    }

    /* The links lead backwards, so the last match is the first event. */
    size_t i = row == PLAY_NONE ? player->lives.items[life].latest : player_latest_on_row(player, life, row);
    while (i != HISTORY_NO_EVENT) {
        const struct history_event *event = &player->history.items[i];
        if (event->kind == kind) {
            found = event;
        }
        i = row == PLAY_NONE ? event->earlier : event->earlier_on_row;
    }
    return found;
}

/* The first read of the row. It may be a read of the transaction's own version. */
static const struct history_event *find_read(const struct player *player, uint32_t life, uint32_t row) {
    const struct history_event *read = find_event(player, HISTORY_READ, life, row);
    return read != NULL ? read : find_event(player, HISTORY_OWN, life, row);
}

/* The latest committed change of the row, or NULL. With `of_presence`, updates do not count. Sets *verb to the word
 * for that change. */
static const struct history_event *find_change(const struct player *player, uint32_t row, bool of_presence,
                                               const char **verb) {
    const struct history_event *found = NULL;
    bool was_absent = !player->schedule->rows[row].present;
    for (size_t i = player_first_install(player, row); i != HISTORY_NO_EVENT;
         i = player->history.items[i].next_install) {
        const struct history_event *event = &player->history.items[i];
        bool keeps_presence = event->absent == was_absent;
        if (of_presence && keeps_presence) {
            continue;
        }

        if (event->absent) {
            *verb = "deleted";
        } else {
            *verb = was_absent ? "inserted" : "wrote";
        }
        was_absent = event->absent;
        found = event;
    }
    return found;
}

/* The position of the life's commit in the history, or HISTORY_NO_EVENT. */
static size_t commit_of(const struct player *player, uint32_t life) {
    if (!player->lives.items[life].committed) {
        return HISTORY_NO_EVENT;
    }
    return (size_t)(find_event(player, HISTORY_END, life, PLAY_NONE) - player->history.items);
}

/* `number` counts the commits from 1. That commit must have happened. */
static uint32_t life_of_commit(const struct player *player, uint64_t number) {
    uint64_t commits = 0;
    for (const struct history_event *event = player->history.items;; event++) {
        if (event->kind == HISTORY_END && event->committed) {
            commits++;
            if (commits == number) {
                return event->life;
            }
        }
    }
}

/* ---- Verbs ---- */

static bool is_ending(const struct player *player, uint32_t life) {
    uint32_t step = player->txns[player->lives.items[life].txn].current;
    return step >= player->schedule->step_count || player->schedule->steps[step].kind == SCHEDULE_COMMIT;
}

/* What the current step does with its row. */
static const char *verb_of_step(const struct player *player, uint32_t life) {
    uint32_t number = player->lives.items[life].txn;
    uint32_t step = player->txns[number].current;
    const struct cause_txn *notes = &player->causes->txns[number];
    /* A commit has no row of its own, so the row is one of an earlier step. */
    if (is_ending(player, life)) {
        return "used";
    }
    if (notes->at_source && notes->step == step) { /* it is at the y of w1(x,@y) */
        return "wants to read";
    }
    if (player->schedule->steps[step].predicate != SCHEDULE_NONE) {
        return "scans rows and reaches";
    }

    switch (player->schedule->steps[step].kind) {
    case SCHEDULE_WRITE: return "wants to write";
    case SCHEDULE_INSERT: return "wants to insert";
    case SCHEDULE_DELETE: return "wants to delete";
    case SCHEDULE_UPDATE_LOCK:
    case SCHEDULE_SHARE_LOCK: return "wants to lock";
    case SCHEDULE_READ: return "wants to read";
    default: return "used";
    }
}

/* If the history has no read of the row, the scope of the read mark decides. */
static const char *verb_of_read(const struct history_event *read, enum cause_scope scope) {
    static const char *const verbs[] = {[SCOPE_ROW] = "looked for",
                                        [SCOPE_RANGE] = "scanned a range that includes",
                                        [SCOPE_PAGE] = "left a read mark on the whole page of",
                                        [SCOPE_TABLE] = "left a read mark on the whole table of",
                                        [SCOPE_INDEX_PAGE] = "left a read mark on the whole index page for",
                                        [SCOPE_INDEX] = "left a read mark on the whole index for"};
    if (read == NULL) {
        return verbs[scope];
    }
    if (read->matched) {
        return "read";
    }
    return verbs[read->scan ? SCOPE_RANGE : SCOPE_ROW];
}

static const char *verb_of_write(const struct player *player, uint32_t life, uint32_t row) {
    const struct history_event *write = find_event(player, HISTORY_WRITE, life, row);
    if (write == NULL) {
        return "tried to write";
    }
    switch (player->schedule->steps[write->step].kind) {
    case SCHEDULE_INSERT: return "inserted";
    case SCHEDULE_DELETE: return "deleted";
    default: return "wrote";
    }
}

/* Adds "T1 read x, which T2 wrote", and leaves the clause open. */
static void add_pair(const struct player *player, uint32_t reader, uint32_t writer, const struct diagnosis *at,
                     struct text *out) {
    text_add(out, "%s %s %s, which %s %s", NAME(reader), verb_of_read(find_read(player, reader, at->row), at->scope),
             ROW(at->row), NAME(writer), verb_of_write(player, writer, at->row));
}

/* ---- SSI and SSN ---- */

/* Finds an edge between two attempts. PLAY_NONE matches every attempt. Of several writers, the first to commit is
 * chosen. Returns NULL if there is no edge. */
static const struct diagnosis *find_edge(const struct player *player, uint32_t reader, uint32_t writer) {
    const struct diagnosis *found = NULL;
    for (size_t i = 0; i < player->causes->edges.count; i++) {
        const struct diagnosis *edge = &player->causes->edges.items[i];
        bool has_reader = reader == PLAY_NONE || edge->life == reader;
        bool has_writer = writer == PLAY_NONE || edge->other == writer;
        if (!has_reader || !has_writer) {
            continue;
        }
        if (found == NULL || commit_of(player, edge->other) < commit_of(player, found->other)) {
            found = edge;
        }
    }
    return found;
}

/* An edge leads from the reader edge->life to the writer edge->other. */
static void add_edge(const struct player *player, const struct diagnosis *edge, struct text *out) {
    add_pair(player, edge->life, edge->other, edge, out);
    text_add(out, "; ");
}

/* Explains the dangerous structure of SSI: reader -rw-> pivot -rw-> writer. */
static void add_pivot(const struct player *player, const struct diagnosis *diagnosis, struct text *out) {
    uint32_t pivot = diagnosis->pivot;
    const struct diagnosis *incoming = find_edge(player, diagnosis->other, pivot);
    const struct diagnosis *outgoing = find_edge(player, pivot, diagnosis->out);
    if (incoming == NULL || outgoing == NULL) {
        return;
    }
    add_edge(player, incoming, out);
    add_edge(player, outgoing, out);

    uint32_t reader = incoming->life;
    uint32_t writer = outgoing->other;
    text_add(out, "neither reader saw the change, so a serial order needs %s before %s and %s before %s", NAME(reader),
             NAME(pivot), NAME(pivot), NAME(writer));
    if (reader == writer) {
        text_add(out, ", which is impossible");
    }
    text_add(out, "; ");

    /* A transaction without a commit compares as the latest. The <= covers a reader that is the writer itself. */
    size_t commit = commit_of(player, writer);
    bool writer_committed_first = commit < commit_of(player, pivot) && commit <= commit_of(player, reader);
    if (writer_committed_first) {
        text_add(out, "%s committed first; ", NAME(writer));
    }
    if (reader != writer) {
        text_add(out, "that order is impossible if %s depends on %s, and the algorithm does not take this risk; ",
                 NAME(reader), NAME(writer));
    }
}

/* Adds the chain of edges from `start`, up to `goal` at most, and returns the attempt at its end. Under SSN a transaction
 * reports at most one edge, which leads to an earlier commit. */
static uint32_t add_edge_chain(const struct player *player, uint32_t start, uint32_t goal, struct text *out) {
    uint32_t end = start;
    size_t length = 0;
    while (end != goal) {
        const struct diagnosis *edge = find_edge(player, end, PLAY_NONE); /* to any writer */
        if (edge == NULL) {
            break;
        }
        if (length < CAUSE_CLAUSES_MAX) {
            add_edge(player, edge, out);
        }
        length++;
        end = edge->other;
    }

    if (length > CAUSE_CLAUSES_MAX) {
        text_add(out, "the readers did not see these and further changes");
    } else if (length > 1) {
        text_add(out, "the readers did not see these changes");
    } else {
        text_add(out, "%s did not see that change", NAME(start));
    }
    text_add(out, ", so %s must come before %s; ", NAME(start), NAME(end));
    return end;
}

/* SSN has found no place for the transaction between its predecessor `before` and its successor `after`. */
static void add_exclusion(const struct player *player, const struct diagnosis *diagnosis, struct text *out) {
    uint32_t before = life_of_commit(player, diagnosis->commit);
    uint32_t after = add_edge_chain(player, diagnosis->life, before, out);

    if (diagnosis->kind == CAUSE_AFTER_WRITER) {
        text_add(out, "%s saw the change of %s by %s", NAME(diagnosis->life), ROW(diagnosis->row), NAME(before));
    } else if (diagnosis->kind == CAUSE_AFTER_READER) {
        add_pair(player, before, diagnosis->life, diagnosis, out);
    } else {
        text_add(out, "SSN no longer knows which rows %s searched or deleted", NAME(before));
    }
    text_add(out, ", so %s must come after %s; ", NAME(diagnosis->life), NAME(before));

    if (after != before) {
        text_add(out, "%s committed before %s, so there may be no serial order; ", NAME(after), NAME(before));
    }
}

/* ---- Batches and ranges of timestamps ---- */

static void add_batch(const struct player *player, const struct diagnosis *diagnosis, struct text *out) {
    if (diagnosis->kind == CAUSE_BATCH_WRITE) {
        text_add(out, "%s wrote %s, which %s wrote too", NAME(diagnosis->life), ROW(diagnosis->row),
                 NAME(diagnosis->other));
    } else {
        add_pair(player, diagnosis->life, diagnosis->other, diagnosis, out);
    }
    text_add(out, "; %s comes before %s in the batch; ", NAME(diagnosis->other), NAME(diagnosis->life));

    if (diagnosis->out != PLAY_NONE) {
        add_pair(player, diagnosis->out, diagnosis->life, find_edge(player, diagnosis->out, diagnosis->life), out);
        text_add(out, "; that read keeps %s from moving to the front of the batch; ", NAME(diagnosis->life));
    }
}

static void add_bounds(const struct player *player, const struct diagnosis *diagnosis, struct text *out) {
    add_pair(player, diagnosis->life, diagnosis->out, find_edge(player, diagnosis->life, diagnosis->out), out);
    text_add(out, "; %s did not see that change, so %s must come before %s; ", NAME(diagnosis->life),
             NAME(diagnosis->life), NAME(diagnosis->out));

    if (diagnosis->other != PLAY_NONE) {
        if (diagnosis->kind == CAUSE_BOUND_WRITER) {
            text_add(out, "%s needs %s, which %s wrote", NAME(diagnosis->life), ROW(diagnosis->row),
                     NAME(diagnosis->other));
        } else if (diagnosis->kind == CAUSE_BOUND_READER) {
            add_pair(player, diagnosis->other, diagnosis->life, diagnosis, out);
        } else {
            text_add(out, "the algorithm does not record which rows %s searched or deleted", NAME(diagnosis->other));
        }
        text_add(out, ", so %s must come after %s; ", NAME(diagnosis->life), NAME(diagnosis->other));
    }

    text_add(out, "no commit timestamp is left for %s; ", NAME(diagnosis->life));
}

/* ---- Conflicts on one row ---- */

/* Another transaction has committed a change of a row that the refused transaction used. */
static void add_change(const struct player *player, const struct diagnosis *diagnosis, enum reason reason,
                       struct text *out) {
    uint32_t life = diagnosis->life;
    uint32_t row = diagnosis->row;
    if (row == PLAY_NONE) {
        return;
    }
    bool of_presence = diagnosis->kind == CAUSE_PRESENCE;
    const char *verb = NULL;
    const struct history_event *change = find_change(player, row, of_presence, &verb);
    if (change == NULL) {
        return;
    }

    const char *use;
    SCOPED_TEXT(when);
    if (reason == REASON_WRITE_CONFLICT) {
        bool wrote = find_event(player, HISTORY_WRITE, life, row) != NULL;
        use = wrote ? verb_of_write(player, life, row) : verb_of_step(player, life);
        text_add(&when, "after %s took its snapshot", NAME(life));
    } else if (of_presence) {
        use = change->absent ? "relied on the existence of" : "relied on the absence of";
        text_add(&when, "after that");
    } else {
        const struct history_event *read = find_read(player, life, row);
        bool read_came_first = read != NULL && read < change;
        use = verb_of_read(read, diagnosis->scope);
        text_add(&when, read_came_first ? "after that" : "while both were running, which counts as a conflict");
    }

    text_add(out, "%s %s %s; ", NAME(life), use, ROW(row));
    text_add(out, "%s %s %s and committed %s; ", NAME(change->life), verb, ROW(row), text_string(&when));
    if (reason == REASON_VALIDATION) {
        text_add(out, "the validation of %s fails; ", NAME(life));
    }
}

/* What the other transaction did with the row. */
static const char *verb_of_other(const struct player *player, const struct diagnosis *diagnosis) {
    if (diagnosis->kind == CAUSE_WROTE) {
        return "wrote";
    }
    const struct history_event *read = find_read(player, diagnosis->other, diagnosis->row);
    return read != NULL && !read->absent ? "read" : "looked for";
}

/* Another transaction has accessed the row first. Adds both accesses, and then the rule that forbids the later one. */
static void add_earlier_access(const struct player *player, const struct diagnosis *diagnosis, enum reason reason,
                               struct text *out) {
    uint32_t life = diagnosis->life;
    uint32_t other = diagnosis->other;
    bool is_late_commit = reason == REASON_TS_LATE && is_ending(player, life);
    if (diagnosis->kind == CAUSE_SCANNED) {
        text_add(out, "%s wants to insert %s into a gap that %s scanned; ", NAME(life), ROW(diagnosis->row),
                 NAME(other));
    } else {
        const char *verb = is_late_commit ? "wants to commit its change of" : verb_of_step(player, life);
        text_add(out, "%s %s %s", NAME(life), verb, ROW(diagnosis->row));
        text_add(out, ", which %s %s; ", NAME(other), verb_of_other(player, diagnosis));
    }

    bool is_older = life < other; /* attempts are numbered in the order of their begins */
    if (reason == REASON_TS_LATE && is_older) {
        const char *precedes = player->schedule->timestamps != NULL ? "is older than" : "began before";
        const char *action = is_late_commit ? "commit" : "make this access";
        text_add(out, "%s %s %s, so it would have had to %s first; ", NAME(life), precedes, NAME(other), action);
    } else if (reason == REASON_WRITE_CONFLICT && !player->lives.items[other].committed) {
        text_add(out, "%s is still running, and the first writer wins; ", NAME(other));
    } else if (reason == REASON_WRITE_TOO_OLD || reason == REASON_RETRY_SERIALIZABLE) {
        text_add(out, "%s must move to a later timestamp, but cannot repeat its statement; ", NAME(life));
    } else if (reason == REASON_NOWAIT) {
        text_add(out, "%s is not allowed to wait for the end of %s; ", NAME(life), NAME(other));
    }
}

static void add_validated(const struct player *player, const struct diagnosis *diagnosis, struct text *out) {
    const char *use = "writes";
    if (diagnosis->scope == SCOPE_RANGE) {
        use = verb_of_read(NULL, SCOPE_RANGE);
    } else if (find_read(player, diagnosis->life, diagnosis->row) != NULL) {
        use = "read";
    }

    text_add(out, "%s %s %s, which %s writes; ", NAME(diagnosis->life), use, ROW(diagnosis->row),
             NAME(diagnosis->other));
    text_add(out, "%s has passed its validation, but has not finished its writes; ", NAME(diagnosis->other));
}

static void add_outdated(const struct player *player, const struct diagnosis *diagnosis, struct text *out) {
    const struct history_event *write = find_event(player, HISTORY_WRITE, diagnosis->other, PLAY_NONE);
    text_add(out, "%s wrote %s and committed after %s took its snapshot; ", NAME(diagnosis->other),
             write != NULL ? ROW(write->row) : "to the database", NAME(diagnosis->life));
    text_add(out, "a transaction with an outdated snapshot cannot get the write lock; ");
}

void cause_add_diagnosis(const struct player *player, const struct diagnosis *diagnosis, enum reason reason,
                         struct text *out) {
    switch (diagnosis->kind) {
    case CAUSE_CHANGED:
    case CAUSE_PRESENCE: add_change(player, diagnosis, reason, out); break;
    case CAUSE_DIRTY_READ:
    case CAUSE_DIRTY_WRITE:
        text_add(out, "%s %s the uncommitted change of %s by %s; that change is rolled back; ", NAME(diagnosis->life),
                 diagnosis->kind == CAUSE_DIRTY_READ ? "saw" : "overwrote", ROW(diagnosis->row),
                 NAME(diagnosis->other));
        break;
    case CAUSE_COMMITTER:
        add_pair(player, diagnosis->life, diagnosis->other, diagnosis, out);
        text_add(out, "; the commit of %s outdates what %s saw; ", NAME(diagnosis->other), NAME(diagnosis->life));
        break;
    case CAUSE_ACTIVE_READER:
        add_pair(player, diagnosis->other, diagnosis->life, diagnosis, out);
        text_add(out, "; %s is still running, and the commit would outdate what it saw; ", NAME(diagnosis->other));
        break;
    case CAUSE_VALIDATED: add_validated(player, diagnosis, out); break;
    case CAUSE_REFRESH:
        add_pair(player, diagnosis->life, diagnosis->other, diagnosis, out);
        text_add(out, "; %s must move to a later timestamp, at which that change is visible; ", NAME(diagnosis->life));
        break;
    case CAUSE_LOCKED:
        text_add(out, "%s used %s; %s locked that row and committed after %s took its snapshot; ",
                 NAME(diagnosis->life), ROW(diagnosis->row), NAME(diagnosis->other), NAME(diagnosis->life));
        break;
    case CAUSE_PRIORITY:
        text_add(out, "%s wants to write %s, which %s has reserved; ", NAME(diagnosis->life), ROW(diagnosis->row),
                 NAME(diagnosis->other));
        text_add(out, "%s has aborted more often, so it has a higher priority; ", NAME(diagnosis->other));
        break;
    case CAUSE_OUTDATED: add_outdated(player, diagnosis, out); break;
    case CAUSE_BATCH_WRITE:
    case CAUSE_BATCH_READ: add_batch(player, diagnosis, out); break;
    case CAUSE_BOUND_WRITER:
    case CAUSE_BOUND_READER:
    case CAUSE_BOUND_TABLE: add_bounds(player, diagnosis, out); break;
    case CAUSE_PIVOT: add_pivot(player, diagnosis, out); break;
    case CAUSE_AFTER_WRITER:
    case CAUSE_AFTER_READER:
    case CAUSE_AFTER_UNKNOWN: add_exclusion(player, diagnosis, out); break;
    default:
        if (diagnosis->other != PLAY_NONE) {
            add_earlier_access(player, diagnosis, reason, out);
        }
    }
}

/* ---- Refusals without a report ---- */

/* Names the latest other transaction that used the row. It need not be the cause. */
static void add_last_use(const struct player *player, uint32_t life, uint32_t row, struct text *out) {
    text_add(out, "%s %s %s", NAME(life), verb_of_step(player, life), ROW(row));
    for (size_t i = player->history.count; i-- > 0;) {
        const struct history_event *event = &player->history.items[i];
        bool is_access = event->kind == HISTORY_READ || event->kind == HISTORY_WRITE;
        if (is_access && event->row == row && event->life != life) {
            text_add(out, ", which %s %s", NAME(event->life), event->kind == HISTORY_READ ? "read" : "wrote");
            break;
        }
    }
    text_add(out, "; ");
}

void cause_add_access(const struct player *player, uint32_t life, enum reason reason, struct text *out) {
    uint32_t number = player->lives.items[life].txn;
    const struct cause_txn *notes = &player->causes->txns[number];
    bool has_row = notes->row != PLAY_NONE && notes->step == player->txns[number].current;

    size_t start = out->length;
    if (has_row && reason == REASON_DUPLICATE) {
        text_add(out, "%s wants to insert %s, but finds that it already exists; ", NAME(life), ROW(notes->row));
        if (notes->writer != PLAY_NONE) {
            text_add(out, "%s wrote %s; ", NAME(notes->writer), ROW(notes->row));
        }
    } else if (has_row && reason == REASON_WRITE_CONFLICT && notes->is_outdated) {
        struct diagnosis changed = {.kind = CAUSE_CHANGED, .life = life, .row = notes->row};
        add_change(player, &changed, reason, out);
    }
    bool is_explained = out->length > start;
    if (is_explained) {
        return;
    }

    if (has_row) {
        add_last_use(player, life, notes->row, out);
    }
    text_add(out, "%s %s; ", NAME(life), reason_texts[reason].sentence);
}
