/* play_table.c - a played schedule as a table, with a column for each transaction and a line for each event. A colon
 * marks a waiting transaction. Steps are numbered from 1.
 *
 * If the columns do not fit, the table is a list that names the transaction on each line. With SQL, the columns
 * are the step's number, its outcome and its SQL. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/core/base/text/terminal.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/show/play.h"
#include "sim/schedules/show/play_columns.h"
#include "sim/schedules/show/play_statements.h"

void play_add_op(const struct play *play, uint32_t step, struct text *out) {
    if (step >= play->written_count) {
        text_add(out, "c%" PRId64, play->schedule->txns[play->step_txns[step]]);
    } else {
        text_add_bytes(out, play->schedule->steps[step].text, play->schedule->steps[step].length);
    }
}

void play_add_final(const struct play *play, struct text *out) {
    bool any = false;
    for (size_t i = 0; i < play->schedule->row_count; i++) {
        if (play->final[i].present) {
            text_add(out, "%s%s=%" PRId64, any ? " " : "", play->schedule->rows[i].name, play->final[i].value);
            any = true;
        }
    }
    if (!any) {
        text_add(out, "no rows");
    }
}

/* ---- The text of a step ---- */

static void add_rows(const struct play *play, const struct play_step *step, struct text *out) {
    for (size_t i = 0; i < step->rows.count; i++) {
        const struct play_row *row = &step->rows.items[i];
        text_add(out, "%s%s=%" PRId64, i > 0 ? " " : "", play->schedule->rows[row->row].name, row->value);
    }
    if (step->rows.count == 0) {
        text_add(out, "no row");
    }
}

static void add_done(const struct play *play, uint32_t index, struct text *out) {
    const struct play_step *step = &play->steps[index];
    if (step->has_rows) {
        add_rows(play, step, out);
    } else if (step->has_count) {
        text_add(out, "%" PRId64 " row%s", step->count, step->count == 1 ? "" : "s");
    } else {
        text_add(out, "%s", play_step_result(play, index, "ok"));
    }
}

static void add_outcome(const struct play *play, uint32_t index, struct text *out) {
    const struct play_step *step = &play->steps[index];
    switch ((enum play_outcome)step->outcome) {
    case PLAY_OK: add_done(play, index, out); break;
    case PLAY_ABORT: text_add(out, "ABORTED (%s)", reason_texts[step->reason].name); break;
    case PLAY_ERROR: text_add(out, "fails (%s)", reason_texts[step->reason].name); break;
    case PLAY_SKIP: text_add(out, "skipped"); break;
    case PLAY_WAIT:
    case PLAY_OUTCOMES: break;
    }
}

/* Adds the written values, unless the step itself spells them out. */
static void add_written(const struct play *play, const struct play_event *event, struct text *out) {
    if (play_event_writes(play, event) && event->rows.count > 0 &&
        !play_step_names_values(&play->schedule->steps[event->step])) {
        text_add(out, ": ");
        play_add_values(play, event, "=", out);
    }
}

/* Adds the text for the event's cell in the transaction's column. */
static void add_cell(const struct play *play, const struct play_event *event, struct text *out) {
    if (event->kind == PLAY_KILLED) {
        text_add(out, "ABORTED (%s)", reason_texts[event->reason].name);
        return;
    }
    text_add(out, "%s", event->kind == PLAY_BACK ? "BACK to " : "");
    play_add_op(play, event->step, out);
    if (event->kind == PLAY_BACK || event->undone) {
        text_add(out, "%s", event->undone ? " (undone)" : "");
        return;
    }
    switch (event->kind) {
    case PLAY_RESUMED: text_add(out, " resumes"); break;
    case PLAY_LATE:
    case PLAY_LATE_WAITS: text_add(out, " now"); break;
    default: break;
    }
    text_add(out, " -> ");
    if (event->kind == PLAY_WAITS || event->kind == PLAY_LATE_WAITS) {
        const struct play_numbers *blockers = &event->waits_for;
        text_add(out, "%s%s", play_add_wounds(event, out) ? "waits" : "", blockers->count > 0 ? " for " : "");
        if (blockers->count > 0) {
            play_add_numbers(blockers, out);
        }
    } else if (event->kind == PLAY_PUT_OFF) {
        text_add(out, "put off");
    } else {
        add_outcome(play, event->step, out);
        add_written(play, event, out);
        text_add(out, play_event_writes(play, event) && play_step_commits(play, event->step) ? ", committed" : "");
    }
}

void play_add_sql(const struct play *play, const struct play_event *event, const char *gap, struct text *out) {
    if (!event->undone && (event->kind == PLAY_DONE || event->kind == PLAY_WAITS || event->kind == PLAY_LATE ||
                           event->kind == PLAY_LATE_WAITS)) {
        text_add(out, "%s", play->steps[event->step].outcome == PLAY_SKIP ? "-- not sent: " : "");
        play_sql_add_step(play, event->step, out);
    }
    if (event->outcome == PLAY_ABORT && event->step != PLAY_NONE && play_sql_after(play, event->step) != NULL) {
        text_add(out, "%s%s", out->length > 0 ? gap : "", play_sql_after(play, event->step));
    }
    const struct engine_error *error = play_sql_error(play, event->step, event->reason);
    if (error != NULL) {
        text_add(out, "%s-- %s: %s", out->length > 0 ? gap : "", error->code, error->text);
    }
}

/* ---- Locks ---- */

void play_add_granule(const struct play *play, const struct play_lock *lock, struct text *out) {
    static const char *const levels[] = {"the end", "page", "table", "database"};
    text_add(out, "%s", levels[lock->level]);
    if (lock->level == 1) {
        text_add(out, " %" PRId64, lock->page);
    }
    if (lock->table > 0 && lock->level < 3) {
        text_add(out, " %s%s", lock->level < 2 ? "of " : "", play->schedule->tables[lock->table]);
    }
}

void play_add_resource(const struct play *play, const struct play_lock *lock, struct text *out) {
    text_add(out, "%s", lock->gap ? "gap before " : "");
    if (lock->level > 0 || lock->row == PLAY_NONE) {
        play_add_granule(play, lock, out);
    } else {
        text_add(out, "%s", play->schedule->rows[lock->row].name);
    }
    if (play->has_sites) {
        text_add(out, " at %s", play->schedule->sites[lock->site]);
    }
}

/* Adds one lock or request to the line of a lock table. `last` is the previous entry, or NULL. */
static void add_lock(const struct play *play, const struct play_lock *lock, const struct play_lock *last,
                     struct text *out) {
    bool same = last != NULL && last->row == lock->row && last->gap == lock->gap && last->level == lock->level &&
                last->table == lock->table && last->site == lock->site;
    bool queue = lock->waits && (!same || !last->waits);
    if (last != NULL && last->waits && (!same || !lock->waits)) {
        text_add(out, ")");
    }
    if (!same) {
        text_add(out, "%s", last != NULL ? " | " : "");
        play_add_resource(play, lock, out);
        text_add(out, ":");
    }
    text_add(out, "%s T%" PRId64, queue ? " (queue:" : same ? "," : "", play->schedule->txns[lock->txn]);
    if (!lock->gap || play->algorithm->engine != NULL) {
        text_add(out, " %s", lock->mode);
    }
}

void play_add_locks(const struct play *play, const struct play_moment *moment, struct text *out) {
    const struct play_lock *last = NULL;
    for (size_t i = moment->first_lock; i < moment->first_lock + moment->lock_count; i++) {
        add_lock(play, &play->locks.items[i], last, out);
        last = &play->locks.items[i];
    }
    text_add(out, "%s", last == NULL ? "no locks" : last->waits ? ")" : "");
}

void play_add_locks_after(const struct play *play, int32_t event, struct text *out) {
    const struct play_spans *spans = &play->spans[PLAY_TOPIC_LOCKS];
    const struct play_lock *last = NULL;
    for (size_t i = 0; i < spans->count; i++) {
        if (play_span_holds(&spans->items[i], event)) {
            add_lock(play, &spans->items[i].lock, last, out);
            last = &spans->items[i].lock;
        }
    }
    text_add(out, "%s", last != NULL && last->waits ? ")" : "");
}

/* ---- The table ---- */

enum { TXN_COLUMNS_MAX = 12, SQL_COLUMNS = 3, NOTE_INDENT = 8 };

struct play_chart {
    const struct play *play;
    struct play_column columns[1 + TXN_COLUMNS_MAX]; /* the step's number, then the transactions */
    bool is_list, sql;
    int step_width, txn_width;
    size_t width;
    bool *waiting;
    struct text *out;
};

/* Fills the cells of an event's row with SQL, except the step's number. */
static void fill_sql_row(const struct play *play, const struct play_event *event, struct text *cells) {
    if (event->kind == PLAY_KILLED) {
        text_add(&cells[1], "T%" PRId64 " ", play->schedule->txns[event->txn]);
    }
    add_cell(play, event, &cells[1]);
    play_add_sql(play, event, "\n", &cells[2]);
}

static void measure_sql(struct play_chart *chart) {
    const struct play *play = chart->play;
    for (size_t i = 0; i < play->events.count; i++) {
        struct text cells[SQL_COLUMNS] = {0};
        if (play->events.items[i].txn != PLAY_NONE) {
            fill_sql_row(play, &play->events.items[i], cells);
        }
        for (size_t k = 1; k < SQL_COLUMNS; k++) {
            play_column_measure(&chart->columns[k], text_string(&cells[k]));
            text_free(&cells[k]);
        }
    }
    chart->is_list = !play_columns_fit(chart->columns, SQL_COLUMNS, chart->width);
}

static void add_sql_row(const struct play_chart *chart, const char *head, const struct play_event *event) {
    struct text cells[SQL_COLUMNS] = {0};
    text_add(&cells[0], "%*s", chart->step_width, head);
    fill_sql_row(chart->play, event, cells);
    if (chart->is_list) {
        text_add(chart->out, "%s  %s%s%s\n", text_string(&cells[0]), text_string(&cells[1]),
                 cells[2].length > 0 ? ": " : "", text_string(&cells[2]));
    } else {
        play_columns_add_row(chart->columns, cells, SQL_COLUMNS, chart->out);
    }
    for (size_t i = 0; i < SQL_COLUMNS; i++) {
        text_free(&cells[i]);
    }
}

/* The columns stand in the order of the transactions' numbers. */
static size_t column_of(const struct schedule *schedule, uint32_t txn) {
    size_t column = 1;
    for (size_t i = 0; i < schedule->txn_count; i++) {
        column += schedule->txns[i] < schedule->txns[txn];
    }
    return column;
}

static void measure(struct play_chart *chart) {
    const struct play *play = chart->play;
    size_t count = play->schedule->txn_count;
    SCOPED_TEXT(cell);
    chart->step_width = snprintf(NULL, 0, "%4zu", play->step_count);
    chart->columns[0].least = (size_t)chart->step_width;
    if (chart->sql) {
        measure_sql(chart);
        return;
    }
    for (size_t i = 0; i < count; i++) {
        int length = snprintf(NULL, 0, "T%" PRId64, play->schedule->txns[i]);
        chart->txn_width = length > chart->txn_width ? length : chart->txn_width;
    }
    for (size_t i = 0; i < play->events.count && count <= TXN_COLUMNS_MAX; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->txn != PLAY_NONE) {
            text_clear(&cell);
            add_cell(play, event, &cell);
            play_column_measure(&chart->columns[column_of(play->schedule, event->txn)], text_string(&cell));
        }
    }
    chart->is_list = count > TXN_COLUMNS_MAX || !play_columns_fit(chart->columns, 1 + count, chart->width);
}

/* Adds the row with `cell` in the column of `txn`, or the titles if `txn` is PLAY_NONE. */
static void add_row(const struct play_chart *chart, const char *head, uint32_t txn, const char *cell) {
    const struct schedule *schedule = chart->play->schedule;
    struct text cells[1 + TXN_COLUMNS_MAX] = {0};
    text_add(&cells[0], "%*s", chart->step_width, head);
    for (uint32_t i = 0; i < schedule->txn_count; i++) {
        if (txn == PLAY_NONE) {
            text_add(&cells[column_of(schedule, i)], "T%" PRId64, schedule->txns[i]);
        } else {
            text_add(&cells[column_of(schedule, i)], "%s", i == txn ? cell : chart->waiting[i] ? ":" : "");
        }
    }
    play_columns_add_row(chart->columns, cells, 1 + schedule->txn_count, chart->out);
    for (size_t i = 0; i <= schedule->txn_count; i++) {
        text_free(&cells[i]);
    }
}

static void add_line(const struct play_chart *chart, const char *head, uint32_t txn, const char *cell) {
    if (chart->is_list) {
        text_add(chart->out, "%*s  T%-*" PRId64 " %s\n", chart->step_width, head, chart->txn_width,
                 chart->play->schedule->txns[txn], cell);
    } else {
        add_row(chart, head, txn, cell);
    }
}

static void add_deadlock(const struct play_chart *chart, const struct play_event *event) {
    const struct play *play = chart->play;
    text_add(chart->out, "%*s  deadlock:", chart->step_width, "");
    for (uint32_t i = 0; i < event->count; i++) {
        uint32_t from = play->cycles.items[event->first + i];
        uint32_t to = play->cycles.items[event->first + (i + 1) % event->count];
        text_add(chart->out, "%s T%" PRId64 " waits for T%" PRId64, i > 0 ? "," : "", play->schedule->txns[from],
                 play->schedule->txns[to]);
    }
    text_add(chart->out, "\n");
}

static void add_event(struct play_chart *chart, const struct play_event *event) {
    if (event->kind == PLAY_DEADLOCK) {
        add_deadlock(chart, event);
        return;
    }
    if (event->kind == PLAY_TIMER) {
        text_add(chart->out, "%*s  (no step can run: time passes)\n", chart->step_width, "");
        return;
    }
    char head[16] = "";
    bool given = event->kind == PLAY_DONE || event->kind == PLAY_WAITS || event->kind == PLAY_PUT_OFF || event->undone;
    SCOPED_TEXT(cell);
    if (given) {
        snprintf(head, sizeof head, "%" PRIu32, event->step + 1);
    } else if (event->kind == PLAY_BACK && chart->play->step_txns[event->during] == event->txn) {
        snprintf(head, sizeof head, "%" PRIu32, event->during + 1); /* the step that caused the rollback */
    }
    if (chart->sql) {
        add_sql_row(chart, head, event);
        return;
    }
    if (event->kind == PLAY_RESUMED || event->kind == PLAY_KILLED || event->kind == PLAY_BACK) {
        chart->waiting[event->txn] = false;
    }
    add_cell(chart->play, event, &cell);
    add_line(chart, head, event->txn, text_string(&cell));
    if (event->kind == PLAY_WAITS || event->kind == PLAY_LATE_WAITS) {
        chart->waiting[event->txn] = true;
    }
}

static void add_titles(const struct play_chart *chart) {
    if (chart->is_list) {
        text_add(chart->out, "%*s  transaction and outcome\n", chart->step_width, "step");
    } else if (chart->sql) {
        text_add(chart->out, "%*s  %-*s  SQL\n", chart->step_width, "step", (int)chart->columns[1].width, "outcome");
    } else {
        add_row(chart, "step", PLAY_NONE, "");
    }
}

static void add_moment(const struct play_chart *chart, uint32_t step) {
    const struct play *play = chart->play;
    if (!play->has_locks) {
        return;
    }
    text_add(chart->out, "%*s  [", chart->step_width, "");
    play_add_locks(play, &play->moments[step], chart->out);
    text_add(chart->out, "]\n");
}

static void add_initial_rows(const struct play *play, struct text *out) {
    bool any = false;
    text_add(out, "at the start: ");
    for (size_t i = 0; i < play->schedule->row_count; i++) {
        const struct schedule_row *row = &play->schedule->rows[i];
        if (row->present) {
            text_add(out, "%s%s=%" PRId64, any ? " " : "", row->name, row->value);
            any = true;
        }
    }
    text_add(out, "%s\n", any ? "" : "no rows");
    play_add_sites(play->schedule, "", out);
    text_add(out, "\n");
}

void play_add_sites(const struct schedule *schedule, const char *prefix, struct text *out) {
    for (size_t site = 0; site < schedule->site_count && schedule->site_count > 1; site++) {
        text_add(out, "%ssite %s:", prefix, schedule->sites[site]);
        size_t empty = out->length;
        for (size_t i = 0; i < schedule->row_count; i++) {
            if (schedule->rows[i].site == site) {
                text_add(out, " %s", schedule->rows[i].name);
            }
        }
        text_add(out, "%s\n", out->length == empty ? " no rows" : "");
    }
}

void play_add_start(const struct play *play, bool sql, size_t width, struct text *out) {
    SCOPED_TEXT(lines);
    if (play->schedule->has_lock_steps) {
        text_add(&lines, "%s: with the locks as written. `ccsim check` tests whether they are two-phase\n",
                 play->algorithm->name);
    } else {
        text_add(&lines, "%s\n", text_string(&play->heading));
    }

    if (play->schedule->has_only_locks) {
        text_add(&lines, "\n");
    } else {
        add_initial_rows(play, &lines);
    }
    if (sql) {
        play_sql_add_setup(play, &lines);
        text_add(&lines, "\n");
    }
    terminal_add_wrapped(out, text_string(&lines), NOTE_INDENT, width);
}

void play_table(const struct play *play, bool locks, bool sql, struct text *out) {
    size_t count = play->schedule->txn_count;
    SCOPED_TEXT(lines);
    struct play_chart chart = {.play = play,
                               .sql = sql,
                               .width = terminal_width(stdout),
                               .waiting = mem_new(count, sizeof *chart.waiting),
                               .out = &lines};
    play_add_start(play, sql, chart.width, out);
    measure(&chart);
    add_titles(&chart);
    const struct play_event *held = NULL; /* a deadlock is printed after the step during which it was found */
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        bool last = i + 1 == play->events.count || play->events.items[i + 1].during != event->during;
        if (event->kind == PLAY_DEADLOCK && held == NULL && !last && event->closing != PLAY_NONE) {
            held = event;
            continue;
        }
        add_event(&chart, event);
        if (held != NULL) {
            add_event(&chart, held);
            held = NULL;
        }
        for (const char *line = text_string(&event->remarks); *line != '\0'; line = strchr(line, '\n') + 1) {
            text_add(&lines, "%*s  %.*s\n", chart.step_width, "", (int)strcspn(line, "\n"), line);
        }
        if (event->cause.length > 0) {
            text_add(&lines, "%*s  why: %s\n", chart.step_width, "", text_string(&event->cause));
        }
        play_add_prints(play, i, "      ", "\n", &lines);
        if (locks && last) {
            add_moment(&chart, event->during);
        }
    }
    terminal_add_wrapped(out, text_string(&lines), NOTE_INDENT, chart.width);
    text_add(out, "\n");
    play_display_add_table(play, chart.width, out);
    play_add_summary(play, chart.width, out);
    mem_free(chart.waiting);
}
