/* exercise_table.c - the table of a solution. Locks and timestamps come from the player's record.
 * In its text, | separates cells, <...> is bold, [...] is a granted lock and {...} a waiting request. */
#include <string.h>
#include <sys/param.h>

#include "sim/schedules/homework/exercise_figure.h"
#include "sim/schedules/player/player.h"

static void add_edges(const struct exercise_solution *solution, struct text *out) {
    text_add(out, "edge|because\n");
    for (int from = 1; from <= EXERCISE_TXNS_MAX; from++) {
        for (int to = 1; to <= EXERCISE_TXNS_MAX; to++) {
            if (solution->edges[from][to][0] != '\0') {
                text_add(out, "T%d -> T%d|%s\n", from, to, solution->edges[from][to]);
            }
        }
    }
}

static char item_of(const struct play *play, uint32_t row) { return play->schedule->rows[row].name[0]; }

/* Adds the locks on the item after the event. */
static void add_locks(const struct play *play, size_t event, char item, struct text *out) {
    const struct play_spans *spans = &play->spans[PLAY_TOPIC_LOCKS];
    for (size_t i = 0; i < spans->count; i++) {
        const struct play_lock *lock = &spans->items[i].lock;
        if (play_span_holds(&spans->items[i], (int32_t)event) && item_of(play, lock->row) == item) {
            text_add(out, lock->waits ? "{T%d %s} " : "[T%d %s] ", (int)play->schedule->txns[lock->txn], lock->mode);
        }
    }
}

static int oldest_holder(const struct play *play, size_t event, char item) {
    const struct play_spans *spans = &play->spans[PLAY_TOPIC_LOCKS];
    int oldest = EXERCISE_TXNS_MAX;
    for (size_t i = 0; i < spans->count; i++) {
        int txn = (int)play->schedule->txns[spans->items[i].lock.txn];
        bool holds =
            play_span_holds(&spans->items[i], (int32_t)event) && item_of(play, spans->items[i].lock.row) == item;
        if (holds) {
            oldest = MIN(oldest, txn);
        }
    }
    return oldest;
}

static struct play_stamps stamps_of(const struct play *play, const struct play_event *event, char item) {
    for (uint32_t i = event->first_stamp; i < event->first_stamp + event->stamp_count; i++) {
        if (item_of(play, play->stamps.items[i].row) == item) {
            return play->stamps.items[i];
        }
    }
    return (struct play_stamps){0};
}

static void add_stamps(const struct play *play, const struct play_event *event, char item, struct text *out) {
    struct play_stamps now = stamps_of(play, event, item);
    struct play_stamps before = stamps_of(play, event - 1, item);
    if (now.read != before.read) {
        text_add(out, "<%d> / %d", (int)now.read, (int)now.write);
    } else if (now.write != before.write) {
        text_add(out, "%d / <%d>", (int)now.read, (int)now.write);
    } else {
        text_add(out, "%d / %d", (int)now.read, (int)now.write);
    }
}

static void add_wait(enum exercise_kind kind, const struct play_event *event, struct text *out) {
    struct play_numbers awaited = event->waits_for;
    struct play_numbers victims = event->wounds;
    if (victims.count > 0) {
        text_add(out, "<wounds> the younger ");
        play_add_numbers(&victims, out);
    }
    if (awaited.count == 0) {
        return;
    }

    if (victims.count > 0) {
        text_add(out, "; ");
    }
    switch (kind) {
    case ASK_TWO_PHASE: text_add(out, "<conflicts> with "); break;
    case ASK_WAIT_DIE: text_add(out, "<waits> for the younger "); break;
    case ASK_WOUND_WAIT: text_add(out, "<waits> for the older "); break;
    default: text_add(out, "<waits> for "); break;
    }
    play_add_numbers(&awaited, out);
}

static void add_outcome(enum exercise_kind kind, struct exercise_step step, const struct play *play, size_t index,
                        struct text *out) {
    const struct play_event *event = &play->events.items[index];
    if (event->kind == PLAY_PUT_OFF) {
        text_add(out, "postponed");
    } else if (event->outcome == PLAY_SKIP) {
        text_add(out, "skipped");
    } else if (event->outcome == PLAY_WAIT) {
        add_wait(kind, event, out);
    } else if (event->outcome == PLAY_ABORT && kind == ASK_TIMESTAMPS) {
        int timestamp = step.txn;
        text_add(out, "<rejected>: %d is less than %s", timestamp,
                 stamps_of(play, event, step.item).write > timestamp ? "W-TS" : "R-TS");
    } else if (event->outcome == PLAY_ABORT) {
        size_t previous_event = index - 1;
        text_add(out, "<dies>: T%d is younger than T%d", step.txn, oldest_holder(play, previous_event, step.item));
    } else if (step.action == ACT_COMMIT) {
        text_add(out, "commits");
    } else if (step.action == ACT_UNLOCK) {
        text_add(out, "released");
    } else {
        text_add(out, kind == ASK_TIMESTAMPS ? "accepted" : "granted");
    }
}

/* Adds the grants that follow from the event. Returns the last event that it caused. */
static size_t add_grants(const struct exercise *exercise, const struct play *play, size_t index, struct text *out) {
    for (; index + 1 < play->events.count; index++) {
        const struct play_event *next = &play->events.items[index + 1];
        if (next->kind == PLAY_RESUMED && next->outcome == PLAY_OK) {
            text_add(out, "; T%d gets %c", exercise->steps[next->step].txn, exercise->steps[next->step].item);
        } else if (next->kind != PLAY_RESUMED && next->kind != PLAY_KILLED) {
            break;
        }
    }
    return index;
}

/* Lists the items of the schedule in the order of ASCII, and returns their count. */
static int list_items(const struct play *play, char *items) {
    int count = 0;
    for (int item = 'A'; item <= 'z'; item++) {
        for (uint32_t row = 0; row < play->schedule->row_count; row++) {
            if (item_of(play, row) == item) {
                items[count++] = (char)item;
            }
        }
    }
    return count;
}

/* A row for each time that a step is tried, up to step `last_step`. `added_begins` begin steps stand before the exercise's. */
static void add_steps(const struct exercise *exercise, const struct play *play, int added_begins, int last_step,
                      struct exercise_table *table) {
    struct text *out = &table->rows;
    bool has_stamps = exercise->kind == ASK_TIMESTAMPS;
    char items['z' - 'A' + 1]; /* each item is one letter */
    table->items = list_items(play, items);

    bool has_short_titles = has_stamps || play->schedule->row_count > 4;
    text_add(out, "|request|answer");
    for (int k = 0; k < table->items; k++) {
        text_add(out, has_short_titles ? "|%c" : "|locks on %c", items[k]);
    }

    for (size_t i = (size_t)added_begins; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        int latest_issued = (int)event->during - added_begins;
        bool is_stuck = event->kind == PLAY_TIMER;
        if (is_stuck || latest_issued > last_step) {
            break;
        }
        int index = (int)event->step - added_begins;
        if (exercise->kind == ASK_TWO_PHASE && exercise->steps[index].action <= ACT_WRITE) { /* a read or a write */
            continue;
        }

        text_add(out, "\n%d|", index + 1);
        exercise_add_step(exercise->steps[index], out);
        text_add(out, "|");
        /* For this question, the table ends at the step that breaks a rule. If the play has granted that step's lock,
         * the fault is no conflict, but a lock after an unlock. */
        if (exercise->kind == ASK_TWO_PHASE && index == last_step && event->outcome == PLAY_OK) {
            text_add(out, "<too late>: after a release");
        } else {
            add_outcome(exercise->kind, exercise->steps[index], play, i, out);
        }
        i = add_grants(exercise, play, i, out); /* skips the events that share this row */

        for (int k = 0; k < table->items; k++) {
            text_add(out, "|");
            if (has_stamps) {
                add_stamps(play, event, items[k], out);
            } else {
                add_locks(play, i, items[k], out);
            }
        }
    }

    text_add(out, "\n");
    table->legend = has_stamps ? "Each line shows R-TS / W-TS after its step. A new value is bold."
                               : "[granted] {waiting} Each line shows the locks after its step.";
}

struct exercise_table exercise_table_of(const struct exercise *exercise, const struct exercise_solution *solution) {
    struct exercise_table table = {0};
    enum exercise_kind kind = exercise->kind;
    if (solution->evidence == EVIDENCE_ORDER || exercise_questions[kind].if_no == EVIDENCE_CYCLE) {
        add_edges(solution, &table.rows);
    } else if (kind == ASK_TWO_PHASE || kind == ASK_DEADLOCK || kind == ASK_TIMESTAMPS ||
               exercise_has_requests(exercise)) {
        struct schedule_book book = {0};
        struct play play;
        int added = exercise_play(exercise, &book, &play);
        int last = solution->evidence == EVIDENCE_STEP ? solution->step : exercise->count - 1;
        add_steps(exercise, &play, added, last, &table);
        play_free(&play);
        schedule_book_free(&book);
    }
    return table;
}
