#include "sim/explore/show/explore_story.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/terminal.h"
#include "sim/core/certifier/flaw.h"
#include "sim/explore/sql/explore_ddl.h"
#include "sim/explore/sql/explore_unit.h"
#include "sim/sql/key/sql_key.h"
#include "sim/sql/play/sql_player.h"
#include "sim/sql/show/sql_words.h"

enum { LINES_MAX = 14, LINE_WIDTH = 120, RESULT_WIDTH = 28, RESULT_GAP = 3, GAPS_WIDTH = 7 };

struct explore_story_replay {
    struct sql_script script;
    struct sql_play_request request;
    struct sql_play play;
    struct text *written; /* for each statement: the values that it has assigned */
    size_t end;           /* the index of the first event after the fault */
};

/* ---- The steps ---- */

/* Keeps the values that a statement assigns, such as "writes 90", for the table of steps. */
static void note_write(void *context, struct sql_client *client, const struct reply *reply) {
    struct explore_story_replay *replay = context;
    const struct step *step = &client->session.step;
    const struct sql_program *program = client->session.result.program;
    bool has_updated_row = step->kind == STEP_UPDATE && reply->count == 1;
    if (!has_updated_row || program == NULL || program->query->target == NULL) {
        return;
    }
    const struct sql_relation *relation = program->query->target->relation;
    bool writes_other_index = step->table != sql_rows_of(relation)->table;
    if (writes_other_index) {
        return;
    }

    struct text *out = &replay->written[client->current];
    int64_t row[SQL_COLUMNS_MAX + 2 * SQL_KEY_COLUMNS_MAX];
    /* The step has the row's key in `first`, and its new packed value in `operand`. */
    sql_row_unpack(&replay->script.values, relation, step->first, step->operand, row);
    text_clear(out);
    for (size_t i = 0; i < program->query->assignments.count; i++) {
        int column = program->query->assignments.items[i].column;
        text_add(out, "%s", i > 0 ? ", " : "writes ");
        sql_literal_add(&replay->script.values, row[column], relation->columns.items[column].type.kind, out);
    }
}

static bool has_read_one_row(const struct sql_play_statement *record) {
    bool is_write = record->has_count;
    if (is_write || record->rows.count != 1) {
        return false;
    }
    bool has_from = record->program->loops.count > 0;
    return has_from;
}

static void add_result(const struct explore_story_replay *replay, const struct sql_play_event *event,
                       struct text *out) {
    const struct sql_play_statement *record = sql_words_statement(&replay->play, event->statement);
    if (event->kind == SQL_PLAY_WAITS) {
        text_add(out, "waits for ");
        sql_words_add_blockers(&replay->play, &replay->play.waits.items[event->first], out);
    } else if (event->kind == SQL_PLAY_PAUSES) {
        text_add(out, "is under way");
    } else if (record->count == 1 && replay->written[event->statement].length > 0) {
        text_add(out, "%s", replay->written[event->statement].bytes);
    } else if (record->has_count && record->count == 0 && record->matched > 0) {
        /* InnoDB's UPDATE has found rows, but counts only those that it changes. */
        text_add(out, "writes the same value");
    } else if (has_read_one_row(record)) {
        for (size_t i = 0; i < record->rows.columns.count; i++) {
            text_add(out, "%s", i > 0 ? ", " : "reads ");
            sql_literal_add(&replay->script.values, record->rows.values[i], record->rows.columns.items[i].type.kind,
                            out);
        }
    } else if (record->outcome == SQL_PLAY_FAILED || record->statement->command == SQL_QUERY) {
        sql_words_add_result(record, out);
    }
}

static bool is_shown(const struct sql_play *play, const struct sql_play_event *event) {
    if (event->kind != SQL_PLAY_DONE) {
        return event->kind == SQL_PLAY_WAITS || event->kind == SQL_PLAY_RESUMED || event->kind == SQL_PLAY_PAUSES;
    }
    const struct sql_play_statement *record = sql_words_statement(play, event->statement);
    enum sql_command command = record->statement->command;
    bool is_minor = sql_command_branches(command) || command == SQL_NOTHING || sql_command_is_setting(command);
    return record->outcome == SQL_PLAY_FAILED || (record->outcome == SQL_PLAY_OK && !is_minor);
}

/* One line of the table of steps. */
struct explore_cells {
    struct text session, statement, result;
};

static struct explore_cells cells_of(const struct explore_story_replay *replay, const struct sql_play_event *event,
                                     size_t width) {
    const struct sql_play *play = &replay->play;
    struct explore_cells cells = {0};
    encoding_add_short(sql_words_session(play, event->session), width / 5, &cells.session);

    if (event->kind == SQL_PLAY_RESUMED) {
        text_add(&cells.statement, "goes on: ");
    }
    text_add(&cells.statement, "%s", sql_words_statement(play, event->statement)->statement->text);

    SCOPED_TEXT(result);
    add_result(replay, event, &result);
    encoding_add_short(text_string(&result), MIN(width / 4, RESULT_WIDTH), &cells.result);
    return cells;
}

static void widen_column(size_t *column, const struct text *cell) {
    size_t width = terminal_text_width(text_string(cell));
    *column = MAX(*column, width);
}

static void add_padding(const struct text *cell, size_t column, struct text *out) {
    text_add(out, "%*s", (int)column - (int)terminal_text_width(text_string(cell)), "");
}

/* Adds the lines in aligned columns, and cuts long statements. `lines` has the latest step first, so it is read
 * backwards. */
static void add_table(const struct explore_cells *lines, size_t count, size_t width, struct text *out) {
    size_t session_width = 0;
    size_t statement_width = 0;
    size_t result_width = 0;
    for (size_t i = 0; i < count; i++) {
        widen_column(&session_width, &lines[i].session);
        widen_column(&statement_width, &lines[i].statement);
        widen_column(&result_width, &lines[i].result);
    }
    size_t room = width - session_width - result_width - GAPS_WIDTH;
    statement_width = MIN(statement_width, room);

    for (size_t i = count; i-- > 0;) {
        const struct explore_cells *line = &lines[i];
        text_add(out, "  %s", text_string(&line->session));
        add_padding(&line->session, session_width, out);

        SCOPED_TEXT(sql);
        size_t kept = line->statement.length > room ? room - strlen("...") : room;
        encoding_add_short(line->statement.bytes, kept, &sql);
        text_add(out, "  %s", text_string(&sql));

        if (line->result.length > 0) {
            add_padding(&sql, statement_width + RESULT_GAP, out);
        }
        text_add(out, "%s\n", text_string(&line->result));
    }
}

/* Adds the last LINES_MAX steps up to the fault. */
static void add_steps(const struct explore_story_replay *replay, size_t width, struct text *out) {
    width = MIN(width, LINE_WIDTH);
    struct explore_cells lines[LINES_MAX] = {0};
    size_t count = 0, omitted = 0;
    for (size_t i = replay->end; i-- > 0;) {
        const struct sql_play_event *event = &replay->play.events.items[i];
        if (!is_shown(&replay->play, event)) {
            continue;
        }
        if (count < LINES_MAX) {
            lines[count++] = cells_of(replay, event, width);
        } else {
            omitted++;
        }
    }

    if (omitted > 0) {
        text_add(out, "  (%zu earlier step%s)\n", omitted, text_plural(omitted));
    }
    add_table(lines, count, width, out);

    for (size_t i = 0; i < count; i++) {
        text_free(&lines[i].session);
        text_free(&lines[i].statement);
        text_free(&lines[i].result);
    }
}

/* ---- The reason ---- */

/* Adds the words as a sentence, and clears them. */
static void add_sentence(struct text *words, const char *separator, struct text *out) {
    if (words->length > 0) {
        if (out->length > 0) {
            text_add(out, "%s", separator);
        }
        encoding_add_plain(words->bytes, out);
        text_add(out, ".");
    }
    text_free(words);
}

/* The search begins at the row `likely`, and wraps around. */
static bool has_row(const struct sql_play_rows *rows, const int64_t *row, size_t likely) {
    size_t width = rows->columns.count;
    for (size_t i = 0; i < rows->count; i++) {
        size_t number = (likely + i) % rows->count;
        if (memcmp(&rows->values[number * width], row, width * sizeof *row) == 0) {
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
static size_t find_same_key(const struct sql_play_table *table, const int64_t *row,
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

/* Adds words such as `balance = 80, not 90` for the first column that differs. It compares row `number` of `table`,
 * from the serial play, with `wrong`, the rows that the faulty order has left. */
static void add_row_difference(const struct sql_play *serial, const struct sql_play_table *table, size_t number,
                               const struct sql_play_rows *wrong, struct text *out) {
    size_t width = table->rows.columns.count;
    const int64_t *row = table->rows.values + number * width;
    size_t match = find_same_key(table, row, wrong);
    bool has_match = match < wrong->count;
    /* Without a row of the same key, compare with the row at the same position. */
    const int64_t *other = wrong->values + (has_match ? match : number) * width;

    for (size_t i = 0; i < width; i++) {
        const struct sql_play_column *column = &table->rows.columns.items[i];
        if (row[i] == other[i] || column->type.kind == SQL_TIMESTAMP) {
            continue;
        }

        text_add(out, "%s = ", column->name);
        sql_literal_add(&serial->script->values, row[i], column->type.kind, out);
        text_add(out, ", not ");
        sql_literal_add(&serial->script->values, other[i], column->type.kind, out);
        if (has_match && wrong->count > 1) {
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
        return;
    }
    if (width != wrong->columns.count) {
        return;
    }

    for (size_t i = 0; i < rows->count && out->length == 0; i++) {
        if (!has_row(wrong, &rows->values[i * width], i)) {
            add_row_difference(serial, table, i, wrong, out);
        }
    }
}

/* Plays the sessions one after the other, with the session `last` at the end. Adds how the final rows differ. */
static void add_serial_result(struct explore_story_replay *replay, int last, struct text *out) {
    const struct sql_statements *statements = &replay->script.steps;
    VECTOR(struct sql_play_step) steps = {0};
    int count = (int)replay->script.sessions.count;
    for (int i = 1; i <= count; i++) {
        int session = (last + i) % count;
        for (size_t k = 0; k < statements->count; k++) {
            if (statements->items[k]->session == session) {
                vector_push(&steps, ((struct sql_play_step){.statements = &statements->items[k], .count = 1}));
            }
        }
    }

    struct sql_play_request request = replay->request;
    request.steps = steps.items;
    request.step_count = steps.count;
    request.watcher = NULL;
    struct sql_play serial;
    struct sql_mistake mistake = {0};
    bool has_run = sql_play_run(&serial, &request, &mistake);

    SCOPED_TEXT(difference);
    if (has_run && serial.tables.count == replay->play.tables.count) {
        for (size_t i = 0; i < serial.tables.count && difference.length == 0; i++) {
            add_difference(&serial, &serial.tables.items[i], &replay->play.tables.items[i].rows, &difference);
        }
    }
    if (difference.length > 0) {
        text_add(out, ". One after the other, they leave %s", difference.bytes);
    }

    sql_play_free(&serial);
    text_free(&mistake.message);
    vector_free(&steps);
}

static bool ends_statement(const struct sql_play_event *event) {
    return event->kind == SQL_PLAY_DONE || event->kind == SQL_PLAY_RESUMED;
}

/* The number of the event that ends a statement. */
static size_t end_of(const struct sql_play *play, size_t statement) {
    for (size_t i = 0; i < play->events.count; i++) {
        const struct sql_play_event *event = &play->events.items[i];
        if (event->statement == statement && ends_statement(event)) {
            return i;
        }
    }
    return play->events.count;
}

/* The number of the event that ends the statement's transaction. */
static size_t commit_of(const struct sql_play *play, size_t statement) {
    const struct sql_play_statement *records = play->statements.items;
    int session = records[statement].statement->session;
    for (size_t i = statement; i < play->statements.count; i++) {
        if (records[i].statement->session == session && !records[i].stays_open) {
            return end_of(play, i);
        }
    }
    return play->events.count;
}

/* Returns the session that makes the read stale, or -1. That session changes what was read, and commits after the
 * read but before the write that depends on the read commits. */
static int find_outdating_session(const struct sql_play *play, size_t read,
                                  const struct explore_dependency *dependency) {
    if (!dependency->is_contested) {
        return -1;
    }

    const struct sql_play_statement *records = play->statements.items;
    for (size_t i = 0; i < play->statements.count; i++) {
        int other = records[i].statement->session;
        if (other == records[read].statement->session ||
            !explore_unit_outdates(&records[i], &records[read], dependency->needed)) {
            continue;
        }
        size_t commit = commit_of(play, i);
        if (end_of(play, read) < commit && commit < commit_of(play, dependency->write)) {
            return other;
        }
    }
    return -1;
}

/* Whether a serial order leaves the same rows as the example. The search compares the final rows only for the finding
 * EXPLORE_UNSERIAL, and not in a load. */
static bool has_right_rows(const struct explore_finding *finding) {
    return finding->kind == EXPLORE_UNSERIAL && finding->rules.variant != EXPLORE_LOAD && !finding->has_wrong_rows;
}

/* Explains the first write that relies on a stale read: another session has changed the data in between. Returns
 * whether that write is a lost update. */
static bool add_stale_read(struct explore_story_replay *replay, const struct explore_finding *finding,
                           struct text *out) {
    const struct sql_play *play = &replay->play;
    struct explore_dependency *dependencies = explore_unit_dependencies(play);
    bool loses_update = false;
    for (size_t k = 0; k < play->statements.count; k++) {
        /* The early calls of a load only prepare the rows, so its example is searched from the end. */
        size_t i = finding->rules.variant == EXPLORE_LOAD ? play->statements.count - 1 - k : k;
        int other = find_outdating_session(play, i, &dependencies[i]);
        if (other < 0) {
            continue;
        }

        bool has_only_other_flaws = play->flaws != 0 && (play->flaws >> FLAW_LOST_UPDATE & 1) == 0;
        bool has_wrong_rows = finding->has_wrong_rows || finding->kind == EXPLORE_BROKEN;
        loses_update = has_wrong_rows && dependencies[i].is_overwritten && !has_only_other_flaws;

        int session = play->statements.items[i].statement->session;
        const char *action = loses_update ? "writes a value that it chose" : "acts on a result that it read";
        text_add(out, "%s %s before %s's change", sql_words_session(play, session), action,
                 sql_words_session(play, other));
        if (!has_right_rows(finding)) {
            add_serial_result(replay, session, out);
        }
        break;
    }
    mem_free(dependencies);
    return loses_update;
}

static int session_of(const struct sql_play *play, const struct sql_play_access *access) {
    return sql_words_statement(play, access->statement)->statement->session;
}

/* Whether the session writes a table that another session uses. */
static bool affects_others(const struct sql_play *play, int session) {
    for (size_t i = 0; i < play->accesses.count; i++) {
        const struct sql_play_access *write = &play->accesses.items[i];
        if (!write->writes || session_of(play, write) != session) {
            continue;
        }
        for (size_t k = 0; k < play->accesses.count; k++) {
            const struct sql_play_access *other = &play->accesses.items[k];
            if (other->table == write->table && session_of(play, other) != session) {
                return true;
            }
        }
    }
    return false;
}

/* Explains the read-only anomaly (Fekete, O'Neil, O'Neil 2004), and returns whether the play has it. A reader can only
 * be in a cycle if it has seen a change of its predecessor there, and has missed one of its successor. */
static bool add_read_only_anomaly(const struct sql_play *play, struct text *out) {
    size_t count = play->cycle.count;
    if (count < 3) {
        return false;
    }

    for (size_t i = 0; i < count; i++) {
        if (affects_others(play, play->cycle.items[i])) {
            continue;
        }
        const char *reader = sql_words_session(play, play->cycle.items[i]);
        const char *seen = sql_words_session(play, play->cycle.items[(i + count - 1) % count]);
        const char *missed = sql_words_session(play, play->cycle.items[(i + 1) % count]);
        text_add(out, "%s sees %s's change without %s's, although %s must come before %s in a serial order", reader,
                 seen, missed, missed, seen);
        return true;
    }
    return false;
}

static bool shows_finding(const struct sql_play *play, const struct sql_play_event *event,
                          const struct explore_finding *finding) {
    const struct sql_play_statement *record =
        event->statement != SQL_PLAY_NONE ? sql_words_statement(play, event->statement) : NULL;
    bool fails = ends_statement(event) && record != NULL && record->code != NULL;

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

/* Fills story->why, and moves replay->end behind the event that shows the finding. */
static void find_reason(struct explore_story_replay *replay, const struct explore_finding *finding,
                        struct explore_story *story) {
    const struct sql_play *play = &replay->play;
    const struct sql_play_event *fault = NULL, *cycle = NULL;
    while (replay->end < play->events.count) {
        const struct sql_play_event *event = &play->events.items[replay->end++];
        if (event->kind == SQL_PLAY_DEADLOCK) {
            cycle = event;
        }
        if (shows_finding(play, event, finding)) {
            fault = event;
            break;
        }
    }

    SCOPED_TEXT(words);
    if (finding->kind == EXPLORE_DEADLOCK && cycle != NULL) {
        for (uint32_t i = 0; i < cycle->count; i++) {
            (void)sql_why_add_edge(play, cycle, i, &words);
            add_sentence(&words, "\n     ", &story->why);
        }
    } else if (finding->kind == EXPLORE_UNSERIAL || finding->kind == EXPLORE_BROKEN) {
        bool blames_reader = has_right_rows(finding) && add_read_only_anomaly(play, &words);
        story->loses_update = !blames_reader && add_stale_read(replay, finding, &words);
    } else if (fault != NULL && fault->kind != SQL_PLAY_WAITS) {
        sql_why_add_failure(play, fault->statement, &words);
        story->is_syntax_error = sql_words_statement(play, fault->statement)->statement->rejected != NULL;
    }

    bool lacks_reason = words.length == 0 && story->why.length == 0;
    if (lacks_reason && fault != NULL) {
        sql_why_add_event(play, fault, &words);
    } else if (lacks_reason && finding->kind == EXPLORE_UNSERIAL) {
        SCOPED_TEXT(name);
        sql_anomaly_add_name(play, &name);
        text_add(&words, "each session would have to come before another one to get these results");
        if (name.length > 0) {
            text_add(&words, " (%s)", name.bytes);
        }
    }
    add_sentence(&words, " ", &story->why);
}

void explore_story_tell(struct explore_story *story, const struct explore_input *input,
                        const struct explore_finding *finding, size_t width) {
    struct explore_story_replay replay = {0};
    struct sql_mistake mistake = {0};
    struct sql_watcher watcher = {.context = &replay, .replies = note_write};
    *story = (struct explore_story){0};
    replay.request = (struct sql_play_request){
        .script = &replay.script, .algorithm = input->algorithm, .options = input->options, .watcher = &watcher};

    bool is_read = sql_script_read(&replay.script, text_string(&finding->example), finding->example.length,
                                   product_dialect(input->algorithm, input->options), &mistake);
    replay.written = mem_new(replay.script.steps.count + 1, sizeof *replay.written);
    if (is_read && sql_play_run(&replay.play, &replay.request, &mistake)) {
        replay.play.hides_step_numbers = true;
        find_reason(&replay, finding, story); /* sets replay.end for add_steps */
        add_steps(&replay, width, &story->steps);
    }

    for (size_t i = 0; i < replay.script.steps.count; i++) {
        text_free(&replay.written[i]);
    }
    mem_free(replay.written);
    sql_play_free(&replay.play);
    sql_script_free(&replay.script);
    text_free(&mistake.message);
}

void explore_story_free(struct explore_story *story) {
    text_free(&story->steps);
    text_free(&story->why);
}
