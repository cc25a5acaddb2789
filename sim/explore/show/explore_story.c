#include "sim/explore/show/explore_story.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/terminal.h"
#include "sim/core/certifier/flaw.h"
#include "sim/explore/sql/explore_ddl.h"
#include "sim/explore/sql/explore_unit.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/play/sql_player.h"
#include "sim/sql/show/sql_words.h"

enum { LINES_MAX = 14, LINE_WIDTH = 120, RESULT_WIDTH = 28, GAPS_WIDTH = 7 };

struct explore_teller {
    struct sql_script script;
    struct sql_play_request request;
    struct sql_play play;
    struct text *written; /* for each statement: the values that it has assigned */
    size_t end;           /* the index of the first event after the fault */
};

/* ---- The steps ---- */

static void note_write(void *context, struct sql_client *client, const struct reply *reply) {
    struct explore_teller *teller = context;
    const struct step *step = &client->session.step;
    const struct sql_program *program = client->session.result.program;
    if (step->kind != STEP_UPDATE || reply->count != 1 || program == NULL || program->query->target == NULL ||
        step->table != sql_rows_of(program->query->target->relation)->table) {
        return;
    }
    const struct sql_relation *relation = program->query->target->relation;
    struct text *out = &teller->written[client->current];
    int64_t row[SQL_COLUMNS_MAX + 2 * SQL_KEY_COLUMNS_MAX];
    sql_row_unpack(&teller->script.values, relation, step->first, step->operand, row);
    text_clear(out);
    for (size_t i = 0; i < program->query->assignments.count; i++) {
        int column = program->query->assignments.items[i].column;
        text_add(out, "%s", i > 0 ? ", " : "writes ");
        sql_literal_add(&teller->script.values, row[column], relation->columns.items[column].type.kind, out);
    }
}

static void add_result(const struct explore_teller *teller, const struct sql_play_event *event, struct text *out) {
    const struct sql_play_statement *record = sql_words_statement(&teller->play, event->statement);
    if (event->kind == SQL_PLAY_WAITS) {
        text_add(out, "waits for ");
        sql_words_add_blockers(&teller->play, &teller->play.waits.items[event->first], out);
    } else if (event->kind == SQL_PLAY_PAUSES) {
        text_add(out, "is under way");
    } else if (record->count == 1 && teller->written[event->statement].length > 0) {
        text_add(out, "%s", teller->written[event->statement].bytes);
    } else if (record->has_count && record->count == 0 && record->matched > 0) {
        text_add(out, "writes the same value");
    } else if (record->rows.count == 1 && !record->has_count && record->program->loops.count > 0) {
        for (size_t i = 0; i < record->rows.columns.count; i++) {
            text_add(out, "%s", i > 0 ? ", " : "reads ");
            sql_literal_add(&teller->script.values, record->rows.values[i], record->rows.columns.items[i].type.kind,
                            out);
        }
    } else if (record->outcome == SQL_PLAY_FAILED || record->statement->command == SQL_QUERY) {
        sql_words_add_result(record, out);
    }
}

static bool is_told(const struct sql_play *play, const struct sql_play_event *event) {
    if (event->kind != SQL_PLAY_DONE) {
        return event->kind == SQL_PLAY_WAITS || event->kind == SQL_PLAY_RESUMED || event->kind == SQL_PLAY_PAUSES;
    }
    const struct sql_play_statement *record = sql_words_statement(play, event->statement);
    enum sql_command command = record->statement->command;
    bool is_minor = sql_command_branches(command) || command == SQL_NOTHING || sql_command_is_setting(command);
    return record->outcome == SQL_PLAY_FAILED || (record->outcome == SQL_PLAY_OK && !is_minor);
}

/* The session, the statement and its result. */
struct explore_cells {
    struct text texts[3];
};

static void add_steps(const struct explore_teller *teller, size_t width, struct text *out) {
    const struct sql_play *play = &teller->play;
    struct explore_cells lines[LINES_MAX] = {0};
    size_t count = 0, widths[3] = {0};
    width = width < LINE_WIDTH ? width : LINE_WIDTH;
    for (size_t i = teller->end; i-- > 0;) {
        const struct sql_play_event *event = &play->events.items[i];
        if (is_told(play, event) && count++ < LINES_MAX) {
            struct text *texts = lines[count - 1].texts, result = {0};
            add_result(teller, event, &result);
            encoding_add_short(sql_words_session(play, event->session), width / 5, &texts[0]);
            text_add(&texts[1], "%s%s", event->kind == SQL_PLAY_RESUMED ? "goes on: " : "",
                     sql_words_statement(play, event->statement)->statement->text);
            encoding_add_short(text_string(&result), width / 4 < RESULT_WIDTH ? width / 4 : RESULT_WIDTH, &texts[2]);
            text_free(&result);
            for (size_t k = 0; k < 3; k++) {
                size_t own = terminal_text_width(text_string(&texts[k]));
                widths[k] = own > widths[k] ? own : widths[k];
            }
        }
    }
    if (count > LINES_MAX) {
        text_add(out, "  (%zu earlier step%s)\n", count - LINES_MAX, text_plural(count - LINES_MAX));
    }
    size_t room = width - widths[0] - widths[2] - GAPS_WIDTH, column = widths[1] < room ? widths[1] : room;
    for (size_t i = count < LINES_MAX ? count : LINES_MAX; i-- > 0;) {
        struct text *texts = lines[i].texts, sql = {0};
        encoding_add_short(texts[1].bytes, texts[1].length > room ? room - strlen("...") : room, &sql);
        int gap = texts[2].length > 0 ? (int)column + 3 - (int)terminal_text_width(text_string(&sql)) : 0;
        text_add(out, "  %s%*s  %s%*s%s\n", text_string(&texts[0]),
                 (int)(widths[0] - terminal_text_width(text_string(&texts[0]))), "", text_string(&sql), gap, "",
                 text_string(&texts[2]));
        text_free(&sql);
        for (size_t k = 0; k < 3; k++) {
            text_free(&texts[k]);
        }
    }
}

/* ---- The reason ---- */

/* Adds the words as a sentence, and clears them. */
static void add_sentence(struct text *words, const char *separator, struct text *out) {
    if (words->length > 0) {
        text_add(out, "%s", out->length > 0 ? separator : "");
        encoding_add_plain(words->bytes, out);
        text_add(out, ".");
    }
    text_free(words);
}

static bool has_row(const struct sql_play_rows *rows, const int64_t *row, size_t likely) {
    for (size_t i = 0; i < rows->count; i++) {
        if (memcmp(&rows->values[(likely + i) % rows->count * rows->columns.count], row,
                   rows->columns.count * sizeof *row) == 0) {
            return true;
        }
    }
    return false;
}

/* Whether the column belongs to the primary key. Without such a key, the first column names a row. */
static bool names_row(const struct sql_play_table *table, size_t column) {
    const struct sql_relation *relation = table->relation;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (!index->primary || index->is_internal) {
            continue;
        }

        for (size_t k = 0; k < index->declared; k++) {
            if (sql_same_name(relation->columns.items[index->columns.items[k]].name,
                              table->rows.columns.items[column].name)) {
                return true;
            }
        }
        return false;
    }
    return column == 0;
}

static void add_row_name(const struct sql_play *play, const struct sql_play_table *table, const int64_t *row,
                         struct text *out) {
    text_add(out, ", in the row ");
    const char *separator = "";
    for (size_t i = 0; i < table->rows.columns.count; i++) {
        const struct sql_play_column *column = &table->rows.columns.items[i];
        if (names_row(table, i)) {
            text_add(out, "%s%s = ", separator, column->name);
            sql_literal_add(&play->script->values, row[i], column->type.kind, out);
            separator = ", ";
        }
    }
    text_add(out, " of %s", table->relation->name);
}

/* The number of the row of `others` with the same key, or others->count. */
static size_t find_namesake(const struct sql_play_table *table, const int64_t *row,
                            const struct sql_play_rows *others) {
    size_t width = others->columns.count;
    for (size_t i = 0; i < others->count; i++) {
        const int64_t *other = &others->values[i * width];
        size_t column = 0;
        while (column < width && (row[column] == other[column] || !names_row(table, column))) {
            column++;
        }
        if (column == width) {
            return i;
        }
    }
    return others->count;
}

/* Names the first value of a row that the example has left differently. */
static void add_row_difference(const struct sql_play *serial, const struct sql_play_table *table, size_t number,
                               const struct sql_play_rows *wrong, struct text *out) {
    size_t width = table->rows.columns.count;
    const int64_t *row = table->rows.values + number * width;
    size_t namesake = find_namesake(table, row, wrong);
    bool has_namesake = namesake < wrong->count;
    const int64_t *other = wrong->values + (has_namesake ? namesake : number) * width;

    for (size_t i = 0; i < width; i++) {
        const struct sql_play_column *column = &table->rows.columns.items[i];
        if (row[i] == other[i] || column->type.kind == SQL_TIMESTAMP) {
            continue;
        }

        text_add(out, "%s = ", column->name);
        sql_literal_add(&serial->script->values, row[i], column->type.kind, out);
        text_add(out, ", not ");
        sql_literal_add(&serial->script->values, other[i], column->type.kind, out);
        if (has_namesake && wrong->count > 1) {
            add_row_name(serial, table, row, out);
        }
        return;
    }
}

/* Names the first difference between the final rows of the serial play and those of the example. */
static void add_difference(const struct sql_play *serial, const struct sql_play_table *table,
                           const struct sql_play_rows *wrong, struct text *out) {
    const struct sql_play_rows *rows = &table->rows;
    size_t width = rows->columns.count;
    if (rows->count != wrong->count) {
        text_add(out, "%zu row%s in %s, not %zu", rows->count, text_plural(rows->count), table->relation->name,
                 wrong->count);
    }
    for (size_t i = 0; i < rows->count && out->length == 0 && width == wrong->columns.count; i++) {
        if (!has_row(wrong, &rows->values[i * width], i)) {
            add_row_difference(serial, table, i, wrong, out);
        }
    }
}

/* Plays the sessions one after the other, with the session `last` at the end. */
static void add_serial_result(struct explore_teller *teller, int last, struct text *out) {
    const struct sql_statements *statements = &teller->script.steps;
    VECTOR(struct sql_play_step) steps = {0};
    for (int i = 1, count = (int)teller->script.sessions.count; i <= count; i++) {
        for (size_t k = 0; k < statements->count; k++) {
            if (statements->items[k]->session == (last + i) % count) {
                vector_push(&steps, ((struct sql_play_step){&statements->items[k], 1}));
            }
        }
    }
    struct sql_play_request request = teller->request;
    struct sql_play serial;
    struct sql_mistake mistake = {0};
    SCOPED_TEXT(difference);
    request.steps = steps.items;
    request.step_count = steps.count;
    request.watcher = NULL;
    bool is_comparable = sql_play_run(&serial, &request, &mistake) && serial.tables.count == teller->play.tables.count;
    for (size_t i = 0; is_comparable && i < serial.tables.count && difference.length == 0; i++) {
        add_difference(&serial, &serial.tables.items[i], &teller->play.tables.items[i].rows, &difference);
    }
    if (difference.length > 0) {
        text_add(out, ". One after the other, they leave %s", difference.bytes);
    }
    sql_play_free(&serial);
    text_free(&mistake.message);
    vector_free(&steps);
}

/* The number of the event that ends a statement. */
static size_t end_of(const struct sql_play *play, size_t statement) {
    size_t at = 0;
    while (at < play->events.count &&
           (play->events.items[at].statement != statement ||
            (play->events.items[at].kind != SQL_PLAY_DONE && play->events.items[at].kind != SQL_PLAY_RESUMED))) {
        at++;
    }
    return at;
}

/* The number of the event that ends the statement's transaction. */
static size_t commit_of(const struct sql_play *play, size_t statement) {
    const struct sql_play_statement *records = play->statements.items;
    int session = records[statement].statement->session;
    while (statement < play->statements.count &&
           (records[statement].statement->session != session || records[statement].stays_open)) {
        statement++;
    }
    return end_of(play, statement);
}

/* Names a write that depends on a read which another session's change has outdated. Returns whether it loses an update. */
static bool add_stale_read(struct explore_teller *teller, struct text *out) {
    const struct sql_play *play = &teller->play;
    const struct sql_play_statement *records = play->statements.items;
    struct explore_tie *ties = explore_unit_ties(play);
    bool loses = false;
    for (size_t i = 0; i < play->statements.count; i++) {
        int session = records[i].statement->session;
        for (size_t k = 0; k < play->statements.count && ties[i].is_contested && out->length == 0; k++) {
            int other = records[k].statement->session;
            if (other != session && explore_unit_outdates(&records[k], &records[i], ties[i].needed) &&
                end_of(play, i) < commit_of(play, k) && commit_of(play, k) < commit_of(play, ties[i].write)) {
                loses = ties[i].is_overwritten && (play->flaws == 0 || (play->flaws >> FLAW_LOST_UPDATE & 1) != 0);
                text_add(out, "%s %s before %s's change", sql_words_session(play, session),
                         loses ? "writes a value that it chose" : "acts on a result that it read",
                         sql_words_session(play, other));
                add_serial_result(teller, session, out);
            }
        }
    }
    mem_free(ties);
    return loses;
}

static bool shows(const struct sql_play *play, const struct sql_play_event *event,
                  const struct explore_finding *finding) {
    const struct sql_play_statement *record =
        event->statement != SQL_PLAY_NONE ? sql_words_statement(play, event->statement) : NULL;
    bool fails =
        (event->kind == SQL_PLAY_DONE || event->kind == SQL_PLAY_RESUMED) && record != NULL && record->code != NULL;
    switch (finding->kind) {
    case EXPLORE_DEADLOCK: return fails && record->failure.reason == REASON_DEADLOCK;
    case EXPLORE_HANG: return event->kind == SQL_PLAY_WAITS && record != NULL && record->outcome == SQL_PLAY_HANGS;
    case EXPLORE_QUEUE: return explore_ddl_ahead(play, event) != NULL;
    case EXPLORE_BROKEN:
        return event->kind == SQL_PLAY_BROKEN &&
               strcmp(play->script->invariants.items[event->first].name, finding->name) == 0;
    default: return fails && strcmp(record->code, finding->name) == 0;
    }
}

static void find_reason(struct explore_teller *teller, const struct explore_finding *finding,
                        struct explore_story *story) {
    const struct sql_play *play = &teller->play;
    const struct sql_play_event *fault = NULL, *cycle = NULL;
    struct text words = {0};
    while (teller->end < play->events.count && fault == NULL) {
        const struct sql_play_event *event = &play->events.items[teller->end++];
        cycle = event->kind == SQL_PLAY_DEADLOCK ? event : cycle;
        fault = shows(play, event, finding) ? event : NULL;
    }
    if (finding->kind == EXPLORE_DEADLOCK && cycle != NULL) {
        for (uint32_t i = 0; i < cycle->count; i++) {
            (void)sql_why_add_edge(play, cycle, i, &words);
            add_sentence(&words, "\n     ", &story->why);
        }
    } else if (finding->kind == EXPLORE_UNSERIAL || finding->kind == EXPLORE_BROKEN) {
        story->loses_update = add_stale_read(teller, &words);
    } else if (fault != NULL && fault->kind != SQL_PLAY_WAITS) {
        sql_why_add_failure(play, fault->statement, &words);
    }
    if (words.length + story->why.length == 0 && fault != NULL) {
        sql_why_add_event(play, fault, &words);
    } else if (words.length + story->why.length == 0 && finding->kind == EXPLORE_UNSERIAL) {
        const char *name = sql_anomaly_name(play);
        text_add(&words, "each session would have to come before another one to get these results");
        text_add(&words, name != NULL ? " (%s)" : "%s", name != NULL ? name : "");
    }
    add_sentence(&words, " ", &story->why);
}

void explore_story_tell(struct explore_story *story, const struct explore_input *input,
                        const struct explore_finding *finding, size_t width) {
    struct explore_teller teller = {0};
    struct sql_mistake mistake = {0};
    struct sql_watcher watcher = {.context = &teller, .replies = note_write};
    *story = (struct explore_story){0};
    teller.request = (struct sql_play_request){
        .script = &teller.script, .algorithm = input->algorithm, .options = input->options, .watcher = &watcher};
    bool is_read = sql_script_read(&teller.script, text_string(&finding->example), finding->example.length,
                                   product_dialect(input->algorithm, input->options), &mistake);
    teller.written = mem_new(teller.script.steps.count + 1, sizeof *teller.written);
    if (is_read && sql_play_run(&teller.play, &teller.request, &mistake)) {
        teller.play.hides_step_numbers = true;
        find_reason(&teller, finding, story);
        add_steps(&teller, width, &story->steps);
    }
    for (size_t i = 0; i < teller.script.steps.count; i++) {
        text_free(&teller.written[i]);
    }
    mem_free(teller.written);
    sql_play_free(&teller.play);
    sql_script_free(&teller.script);
    text_free(&mistake.message);
}

void explore_story_free(struct explore_story *story) {
    text_free(&story->steps);
    text_free(&story->why);
}
