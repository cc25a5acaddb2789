/* diagram_sql.c - turns the play of SQL sessions into a panel of a diagram. */
#include <string.h>

#include "sim/diagrams/diagram.h"
#include "sim/sql/data/sql_value.h"
#include "sim/sql/show/sql_words.h"

/* `is_open` says whether the session was in a transaction before the event. */
static enum diagram_kind kind_of_event(const struct sql_play_event *event, const struct sql_play_statement *record,
                                       bool is_open) {
    if (event->kind == SQL_PLAY_WAITS) {
        return DIAGRAM_WAITS;
    }
    if (event->kind == SQL_PLAY_PAUSES) {
        return DIAGRAM_RUNS;
    }
    bool is_ignored = record->outcome == SQL_PLAY_SKIPPED || record->failure.reason == REASON_EARLIER_ERROR;
    if (event->kind == SQL_PLAY_POSTPONED || is_ignored) {
        return DIAGRAM_IDLE;
    }

    if (record->outcome == SQL_PLAY_FAILED) {
        bool survives = record->stays_open && !record->rolls_back;
        return survives ? DIAGRAM_RUNS : DIAGRAM_ROLLS_BACK;
    }

    /* After an abort, MySQL answers a COMMIT with "ok", although nothing is left to commit. */
    enum sql_command command = record->statement->command;
    bool needs_transaction = command == SQL_COMMIT || command == SQL_ROLLBACK || record->statement->is_meta;
    if (needs_transaction && !is_open) {
        return DIAGRAM_IDLE;
    }
    if (record->rolls_back || command == SQL_ROLLBACK) {
        return DIAGRAM_ROLLS_BACK;
    }
    return record->stays_open ? DIAGRAM_RUNS : DIAGRAM_COMMITS;
}

/* In MySQL, BEGIN, LOCK TABLES and DDL commit the open transaction before they do their own work. Such a commit gets its
 * own line, because the statement may then wait, fail, or begin the next transaction. */
static bool commits_first(const struct sql_play *play, const struct sql_play_event *event) {
    enum sql_command command = sql_words_statement(play, event->statement)->statement->command;
    if (!event->has_committed || command == SQL_COMMIT || command == SQL_RELEASE) {
        return false;
    }
    for (const struct sql_play_event *earlier = play->events.items; earlier < event; earlier++) {
        bool has_line = earlier->kind == SQL_PLAY_WAITS || earlier->kind == SQL_PLAY_PAUSES;
        if (has_line && earlier->statement == event->statement && earlier->has_committed) {
            return false;
        }
    }
    return true;
}

static void add_failure(const struct sql_play *play, uint32_t statement, struct diagram_line *line) {
    const struct sql_failure *failure = &sql_words_statement(play, statement)->failure;
    line->is_error = true;
    if (failure->kind == SQL_FAILS_IN_ENGINE) {
        diagram_add_reason((enum reason)failure->reason, &line->result);
        line->is_victim = failure->reason == REASON_DEADLOCK;
    }

    SCOPED_TEXT(cause);
    sql_why_add_failure(play, statement, &cause);
    SCOPED_TEXT(plain);
    encoding_add_plain(text_string(&cause), &plain);
    diagram_add_cause(line, &plain);
}

/* Adds "(1, 'alice', 100)". A long row is cut short. */
static void add_row(const struct sql_play *play, const struct sql_play_rows *rows, size_t row, struct text *out) {
    enum { ROW_BYTES_MAX = 60 };
    SCOPED_TEXT(values);
    size_t width = rows->columns.count;
    for (size_t i = 0; i < width; i++) {
        text_add(&values, "%s", i > 0 ? ", " : "");
        sql_literal_add(&play->script->values, rows->values[row * width + i], rows->columns.items[i].type.kind,
                        &values);
    }
    text_add(out, "(");
    encoding_add_short(text_string(&values), ROW_BYTES_MAX, out);
    text_add(out, ")");
}

static void add_rows(const struct sql_play *play, const struct sql_play_statement *record, struct diagram_line *line) {
    enum { ROWS_MAX = 4 };
    SCOPED_TEXT(count);
    sql_words_add_result(record, &count);
    if (strcmp(text_string(&count), text_string(&line->result)) != 0) {
        return; /* the result is the only row */
    }

    const struct sql_play_rows *rows = &record->rows;
    const char *separator = rows->columns.count > 1 ? "\n" : " ";
    for (size_t row = 0; row < rows->count && row < ROWS_MAX; row++) {
        text_add(&line->rows, "%s", row > 0 ? separator : "");
        add_row(play, rows, row, &line->rows);
    }
    if (rows->count > ROWS_MAX) {
        text_add(&line->rows, "%sand %zu more", separator, rows->count - ROWS_MAX);
    }
}

static void add_statement(struct diagram_panel *panel, const struct sql_play *play, size_t number) {
    const struct sql_play_event *event = &play->events.items[number];
    if (diagram_is_open(panel, event->session) && commits_first(play, event)) {
        struct diagram_line *commit = diagram_add_line(panel, event->during, event->session);
        commit->kind = DIAGRAM_COMMITS;
        text_add(&commit->result, "committed implicitly");
        panel->closing[event->session] = commit->in_cycle; /* the statement closes the cycle, not this commit */
        commit->in_cycle = 0;
    }

    const struct sql_play_statement *record = sql_words_statement(play, event->statement);
    enum diagram_kind kind = kind_of_event(event, record, diagram_is_open(panel, event->session));
    struct diagram_line *line = diagram_add_line(panel, event->during, event->session);
    line->kind = kind;
    sql_show_add_cells(play, number, &line->action, &line->result);

    if (kind == DIAGRAM_WAITS) {
        const struct sql_play_wait *wait = &play->waits.items[event->first];
        for (size_t i = 0; i < wait->blockers.count; i++) {
            if (wait->blockers.items[i].session >= 0) {
                line->blockers |= 1U << wait->blockers.items[i].session;
            }
        }
    }

    bool has_ended = event->kind == SQL_PLAY_DONE || event->kind == SQL_PLAY_RESUMED;
    if (has_ended && record->outcome == SQL_PLAY_FAILED && kind != DIAGRAM_IDLE) {
        add_failure(play, event->statement, line);
    } else if (has_ended && record->outcome == SQL_PLAY_OK) {
        add_rows(play, record, line);
    }
}

static void add_event(const struct diagram *diagram, struct diagram_panel *panel, const struct sql_play *play,
                      size_t number) {
    const struct sql_play_event *event = &play->events.items[number];
    if (event->kind == SQL_PLAY_DEADLOCK) {
        const struct sql_play_wait *cycle = &play->waits.items[event->first];
        for (uint32_t i = 0; i < event->count; i++) {
            int blocker = cycle[(i + 1) % event->count].session;
            diagram_add_deadlock_edge(diagram, panel, event->during, cycle[i].session, blocker);
        }
    } else if (event->kind == SQL_PLAY_KILLED) {
        struct diagram_line *line = diagram_add_line(panel, event->during, event->session);
        line->kind = DIAGRAM_ROLLS_BACK;
        line->is_error = true;
        text_add(&line->result, "aborted");
    } else if (event->kind != SQL_PLAY_TIMER && event->kind != SQL_PLAY_BROKEN) {
        add_statement(panel, play, number);
    }
}

static void add_outcome(const struct sql_play *play, struct diagram_panel *panel) {
    SCOPED_TEXT(answer);
    sql_words_add_verdict(play, &answer);
    diagram_add_verdict(panel, &answer);
    SCOPED_TEXT(unfinished);
    sql_words_add_unfinished(play, &unfinished);
    diagram_add_sentence("Only commits are judged: ", &unfinished, &panel->verdict);
    if (play->judged && !play->serializable) {
        sql_anomaly_add_name(play, &panel->anomaly);
        if (panel->anomaly.length == 0) {
            text_add(&panel->anomaly, "an anomaly");
        }
    }

    for (size_t i = 0; i < play->script->invariants.count; i++) {
        SCOPED_TEXT(invariant);
        sql_words_add_invariant(play, i, &invariant);
        diagram_add_sentence("Invariant ", &invariant, &panel->verdict);
        if (sql_words_breaker(play, i) != SQL_PLAY_NONE && panel->anomaly.length == 0) {
            text_add(&panel->anomaly, "a broken invariant");
        }
    }

    SCOPED_TEXT(rows);
    sql_show_add_final(play, &rows);
    diagram_add_fact(panel, "At the end", &rows);
}

void diagram_add_sql_play(struct diagram *diagram, const struct sql_play *play) {
    size_t sessions = play->script->sessions.count;
    struct diagram_panel *panel =
        diagram_add_panel(diagram, play->algorithm, &play->heading, sessions, play->step_count);
    if (panel == NULL) {
        return;
    }
    for (size_t i = 0; diagram->panels.count == 1 && i < sessions; i++) {
        encoding_add_plain(sql_words_session(play, (int)i), &diagram->lanes[i]);
    }

    for (size_t i = 0; i < play->events.count; i++) {
        add_event(diagram, panel, play, i);
    }
    add_outcome(play, panel);
}
