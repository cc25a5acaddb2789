/* sql_tester_output.c - the output of PostgreSQL's isolation tester, from the record of a play (sql_tester.h).
 *
 * The tester sends a step, and reports it as complete or as waiting. It then looks at the earlier waiting steps, oldest
 * first. Before it sends a step to a waiting session, and after the last step, it waits for the server's timers. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/show/sql_tester.h"
#include "sim/sql/show/sql_words.h"

#define NEVER_ENDS SIZE_MAX

struct tester_step {
    size_t first, count; /* its statements */
    size_t end;          /* the event with which it ends, or NEVER_ENDS */
    bool waited, is_active;
};

struct tester {
    const struct sql_tester_run *run;
    const struct sql_play *play;
    struct tester_step *steps;
    VECTOR(size_t) waiting;
    size_t now; /* the events before this one have happened */
    struct text *out;
    struct sql_mistake *mistake;
};

/* ---- Results ---- */

/* The rule by which libpq aligns a column to the right. */
static bool looks_numeric(const struct text *cell) {
    if (cell->length == 0) {
        return true;
    }

    const char *words = text_string(cell);
    bool has_numeric_characters = strspn(words, "0123456789.Ee -") == cell->length;
    bool starts_with_exponent = strchr("Ee", words[0]) != NULL;
    bool ends_with_digit = strchr("0123456789", words[cell->length - 1]) != NULL;
    return has_numeric_characters && !starts_with_exponent && ends_with_digit;
}

/* PostgreSQL's test suite runs the tester with the DateStyle "Postgres, MDY". */
static void add_cell(const struct tester *tester, int64_t value, enum sql_kind kind, struct sql_place place,
                     struct text *cell) {
    const struct sql_values *values = &tester->play->script->values;
    enum sql_kind actual = sql_kind_of(values, value);
    SCOPED_TEXT(usual);
    sql_value_add(values, value, kind, &usual);
    const char *words = text_string(&usual);
    const char *dash = strchr(words, '-');
    if (actual == SQL_DATE && dash != NULL && dash > words) {
        text_add(cell, "%s-%.*s", dash + 1, (int)(dash - words), words);
    } else if (actual == SQL_TIMESTAMP || actual == SQL_INTERVAL) {
        sql_refuse(tester->mistake, place, "the tester's form of timestamps and intervals is not modelled");
    } else {
        text_add(cell, "%s", words);
    }
}

struct tester_column {
    size_t width;
    bool is_text;
};

static void add_line(const struct tester_column *columns, const struct text *cells, size_t count, struct text *out) {
    for (size_t i = 0; i < count; i++) {
        if (columns[i].is_text) {
            text_add(out, "%-*s", (int)columns[i].width, text_string(&cells[i]));
        } else {
            text_add(out, "%*s", (int)columns[i].width, text_string(&cells[i]));
        }
        text_add(out, i + 1 == count ? "\n" : "|");
    }
}

static void add_rule(const struct tester_column *columns, size_t count, struct text *out) {
    for (size_t i = 0; i < count; i++) {
        for (size_t dash = 0; dash < columns[i].width; dash++) {
            text_add_bytes(out, "-", 1);
        }
        text_add(out, i + 1 == count ? "\n" : "+");
    }
}

static void add_rows(const struct tester *tester, const struct sql_play_statement *statement) {
    const struct sql_play_rows *rows = &statement->rows;
    size_t column_count = rows->columns.count;
    size_t cell_count = (rows->count + 1) * column_count; /* the first line has the names */
    struct text *cells = mem_new(cell_count, sizeof *cells);
    struct tester_column *columns = mem_new(column_count, sizeof *columns);
    for (size_t i = 0; i < column_count; i++) {
        text_add(&cells[i], "%s", rows->columns.items[i].name);
        columns[i].width = cells[i].length;
    }

    struct text *body = cells + column_count;
    for (size_t row = 0; row < rows->count; row++) {
        for (size_t i = 0; i < column_count; i++) {
            size_t at = row * column_count + i;
            add_cell(tester, rows->values[at], rows->columns.items[i].type.kind, statement->statement->place,
                     &body[at]);
            columns[i].is_text |= !looks_numeric(&body[at]);
            columns[i].width = MAX(columns[i].width, body[at].length);
        }
    }

    add_line(columns, cells, column_count, tester->out);
    add_rule(columns, column_count, tester->out);
    for (size_t row = 0; row < rows->count; row++) {
        add_line(columns, &body[row * column_count], column_count, tester->out);
    }
    text_add(tester->out, "(%zu row%s)\n\n", rows->count, text_plural(rows->count));

    for (size_t i = 0; i < cell_count; i++) {
        text_free(&cells[i]);
    }
    mem_free(columns);
    mem_free(cells);
}

static const struct sql_play_statement *statement_of(const struct tester *tester, size_t step, size_t number) {
    return &tester->play->statements.items[tester->steps[step].first + number];
}

static void add_warnings(const struct tester *tester, size_t step) {
    for (size_t i = 0; i < tester->steps[step].count; i++) {
        const struct sql_play_statement *statement = statement_of(tester, step, i);
        if (statement->warning != NULL) {
            text_add(tester->out, "%s: WARNING:  %s\n", sql_words_session(tester->play, statement->statement->session),
                     statement->warning);
        }
    }
}

/* Of a set-up or a teardown, the tester prints only the last result. */
static void add_setup_or_teardown(const struct tester *tester, size_t step) {
    add_warnings(tester, step);
    for (size_t i = 0; i < tester->steps[step].count; i++) {
        const struct sql_play_statement *statement = statement_of(tester, step, i);
        if (statement->outcome != SQL_PLAY_OK || statement->waited) {
            struct sql_place place = statement->statement->place;
            if (statement->message != NULL) {
                sql_refuse(tester->mistake, place, "this statement of a setup or teardown fails: %s",
                           statement->message);
            } else {
                sql_refuse(tester->mistake, place, "this statement of a setup or teardown waits");
            }
        } else if (i + 1 == tester->steps[step].count && sql_record_has_result(statement)) {
            add_rows(tester, statement);
        }
    }
}

/* ---- Steps ---- */

static size_t spec_step_of(const struct tester *tester, size_t step) {
    CHECK(step >= tester->run->first && step - tester->run->first < tester->run->permutation->count);
    return tester->run->permutation->items[step - tester->run->first];
}

static const struct sql_spec_step *spec_of(const struct tester *tester, size_t step) {
    return &tester->play->script->spec_steps.items[spec_step_of(tester, step)];
}

/* A marker makes the tester report a step as waiting: (*) at the first look, and (STEP) while that step is active.
 * For example, `a(*)` is shown as waiting when it is sent, and `a(b)` until b has completed. */
static bool is_held_back(const struct tester *tester, size_t step, bool is_retry) {
    const struct sql_permutation *permutation = tester->run->permutation;
    for (size_t i = 0; i < permutation->markers.count; i++) {
        const struct sql_marker *marker = &permutation->markers.items[i];
        /* `step` counts the sessions' set-ups too, but a position counts only within the permutation. */
        if (marker->position + tester->run->first != step) {
            continue;
        }
        if (marker->is_star) {
            if (!is_retry) {
                return true;
            }
            continue;
        }

        for (size_t k = 0; k < permutation->count; k++) {
            if (permutation->items[k] == marker->step && tester->steps[tester->run->first + k].is_active) {
                return true;
            }
        }
    }
    return false;
}

/* Reports the step if it is complete. Returns whether it is. */
static bool try_step(struct tester *tester, size_t step, bool is_retry) {
    const struct sql_spec_step *spec = spec_of(tester, step);
    /* `end` is the index of the step's last event. Only the events before the index `now` have happened. */
    bool is_unfinished = tester->steps[step].end >= tester->now;
    if (is_unfinished || is_held_back(tester, step, is_retry)) {
        if (!is_retry) {
            text_add(tester->out, "step %s: %s <waiting ...>\n", spec->name, spec->text);
        }
        return false;
    }

    add_warnings(tester, step);
    text_add(tester->out, "step %s: %s\n", spec->name, is_retry ? "<... completed>" : spec->text);
    for (size_t i = 0; i < tester->steps[step].count; i++) {
        const struct sql_play_statement *statement = statement_of(tester, step, i);
        if (statement->outcome == SQL_PLAY_FAILED) {
            text_add(tester->out, "ERROR:  %s\n", statement->message);
        } else if (sql_record_has_result(statement)) {
            add_rows(tester, statement);
        }
    }
    tester->steps[step].is_active = false;
    return true;
}

static void try_waiting(struct tester *tester) {
    bool again = true;
    while (again) {
        again = false;
        for (size_t i = 0; i < tester->waiting.count; i++) {
            size_t step = tester->waiting.items[i];
            if (tester->steps[step].is_active) {
                again |= try_step(tester, step, /*is_retry=*/true);
            }
        }
    }
}

/* Lets the events happen that follow without a timer or a further step. */
static void settle(struct tester *tester, size_t step) {
    const struct sql_play *play = tester->play;
    while (tester->now < play->events.count && play->events.items[tester->now].during <= step &&
           play->events.items[tester->now].kind != SQL_PLAY_TIMER) {
        tester->now++;
    }
}

/* Waits for a step that was sent before the step `next`. */
static void await(struct tester *tester, size_t step, size_t next) {
    size_t end = tester->steps[step].end;
    if (end != NEVER_ENDS && tester->play->events.items[end].during < next) {
        tester->now = MAX(tester->now, end + 1);
        settle(tester, next - 1);
        (void)try_step(tester, step, /*is_retry=*/true);
        try_waiting(tester);
    }

    if (tester->steps[step].is_active) {
        sql_refuse(tester->mistake, statement_of(tester, step, 0)->statement->place,
                   "the step %s still waits when the tester needs its session, so the tester would hang",
                   spec_of(tester, step)->name);
    }
}

/* Sends a step, after the earlier step of its session has completed. */
static void send(struct tester *tester, size_t step) {
    for (size_t i = 0; i < tester->waiting.count; i++) {
        size_t old = tester->waiting.items[i];
        if (tester->steps[old].is_active && spec_of(tester, old)->session == spec_of(tester, step)->session) {
            await(tester, old, step);
        }
    }

    /* A step that waits for no lock runs to its end, even if it sleeps and timers fire meanwhile. So move `now`, the
     * index of the next event, past the step's last event. */
    if (!tester->steps[step].waited && tester->steps[step].end != NEVER_ENDS) {
        tester->now = MAX(tester->now, tester->steps[step].end + 1);
    }
    settle(tester, step);

    tester->steps[step].is_active = true;
    bool is_complete = try_step(tester, step, /*is_retry=*/false);
    try_waiting(tester);
    if (!is_complete) {
        vector_push(&tester->waiting, step);
    }
}

/* ---- What depends on timing ---- */

static bool sets_deadlock_timeout(const struct sql_play *play, int session) {
    enum { TESTER_POLL_MS = 10 };
    bool is_short = false;
    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_statement *statement = play->statements.items[i].statement;
        if (statement->session == session && statement->command == SQL_SETTING &&
            strcmp(statement->name, "deadlock_timeout") == 0) {
            char *unit;
            long amount = strtol(statement->setting, &unit, 10);
            bool is_ms = unit[0] == '\0' || strcmp(unit + strspn(unit, " "), "ms") == 0;
            is_short = is_ms && amount <= TESTER_POLL_MS;
        }
    }
    return is_short;
}

/* PostgreSQL finds a deadlock of two sessions on one table or name at once. It finds any other when the first timer
 * fires, and the tester is faster than the default of one second. */
static void check_deadlock(const struct tester *tester, const struct sql_play_event *event) {
    const struct sql_play *play = tester->play;
    const struct sql_play_wait *cycle = &play->waits.items[event->first];
    const struct sql_play_target *a = &cycle[0].lock.target;
    const struct sql_play_target *b = &cycle[event->count - 1].lock.target;
    bool names_differ = a->scope == SQL_PLAY_ON_NAME && a->row != b->row;
    bool is_same = a->scope == b->scope && a->index == b->index && !names_differ;
    bool has_one_target = is_same || !cycle[0].has_target;
    bool is_immediate = event->count == 2 && sql_target_is_whole(b) && has_one_target;
    if (!is_immediate && !sets_deadlock_timeout(play, event->session)) {
        sql_refuse(tester->mistake, sql_words_statement(play, cycle[0].statement)->statement->place,
                   "under the tester, timing decides the victim of this deadlock. Add SET deadlock_timeout = '1ms' to "
                   "the setup of the session %s, or play the spec without --isolationtester",
                   sql_words_session(play, event->session));
    }
}

/* Finds the statements and the last event of each step, and refuses a deadlock whose victim depends on
 * timing. */
static void find_steps(struct tester *tester) {
    const struct sql_play *play = tester->play;
    for (size_t i = 0; i < play->events.count; i++) {
        const struct sql_play_event *event = &play->events.items[i];
        if (event->kind == SQL_PLAY_DONE || event->kind == SQL_PLAY_RESUMED) {
            tester->steps[sql_words_statement(play, event->statement)->step].end = i;
        } else if (event->kind == SQL_PLAY_DEADLOCK) {
            check_deadlock(tester, event);
        }
    }

    for (size_t i = 0; i < play->statements.count; i++) {
        const struct sql_play_statement *statement = &play->statements.items[i];
        struct tester_step *step = &tester->steps[statement->step];
        if (step->count == 0) {
            step->first = i;
        }
        step->count++;
        step->waited |= statement->waited;
        if (statement->outcome == SQL_PLAY_HANGS || statement->outcome == SQL_PLAY_NOT_RUN) {
            step->end = NEVER_ENDS;
        }
    }
}

bool sql_tester_add_run(const struct sql_tester_run *run, struct text *out, struct sql_mistake *mistake) {
    struct tester tester = {.run = run, .play = &run->play, .out = out, .mistake = mistake};
    /* The play's steps are the set-ups, the permutation (from run->first on), and the teardowns. */
    size_t first_teardown = run->first + run->permutation->count;
    tester.steps = mem_new(run->play.step_count + 1, sizeof *tester.steps);
    find_steps(&tester);

    text_add(out, "\nstarting permutation:");
    sql_tester_add_names(run, out);
    text_add(out, "\n");
    for (size_t step = 0; step < run->first; step++) {
        add_setup_or_teardown(&tester, step);
    }
    for (size_t step = run->first; step < first_teardown && !mistake->found; step++) {
        send(&tester, step);
    }

    try_waiting(&tester);
    for (size_t i = 0; i < tester.waiting.count; i++) {
        if (tester.steps[tester.waiting.items[i]].is_active) {
            await(&tester, tester.waiting.items[i], first_teardown);
        }
    }

    for (size_t step = first_teardown; step < run->play.step_count; step++) {
        add_setup_or_teardown(&tester, step);
    }

    vector_free(&tester.waiting);
    mem_free(tester.steps);
    return !mistake->found;
}

/* ---- The first lines ---- */

static int compare_names(const void *left, const void *right) {
    return strcmp(*(const char *const *)left, *(const char *const *)right);
}

static void refuse_final_query(const struct sql_statements *block, struct sql_mistake *mistake) {
    const struct sql_statement *last = block->count > 0 ? block->items[block->count - 1] : NULL;
    if (last != NULL && last->command == SQL_QUERY && last->query->items.count > 0) {
        sql_refuse(mistake, last->place, "the rows of a query that ends the spec's setup or teardown are not modelled");
    }
}

bool sql_tester_add_start(const struct sql_script *script, struct text *out, struct sql_mistake *mistake) {
    bool *is_used = mem_new(script->spec_steps.count + 1, sizeof *is_used);
    VECTOR(const char *) unused = {0};
    for (size_t i = 0; i < script->permutations.count; i++) {
        for (size_t k = 0; k < script->permutations.items[i].count; k++) {
            is_used[script->permutations.items[i].items[k]] = true;
        }
    }

    for (size_t i = 0; i < script->spec_steps.count; i++) {
        if (!is_used[i]) {
            vector_push(&unused, script->spec_steps.items[i].name);
        }
    }
    if (unused.count > 0) {
        qsort(unused.items, unused.count, sizeof *unused.items, compare_names);
    }

    for (size_t i = 0; i < unused.count; i++) {
        text_add(out, "unused step name: %s\n", unused.items[i]);
    }
    text_add(out, "Parsed test spec with %zu sessions\n", script->sessions.count);
    vector_free(&unused);
    mem_free(is_used);

    refuse_final_query(&script->setup, mistake);
    refuse_final_query(&script->teardown, mistake);
    return !mistake->found;
}
