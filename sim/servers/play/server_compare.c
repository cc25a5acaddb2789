/* server_compare.c - finds the differences between a measured and a predicted play (server_compare.h).
 *
 * The two records have different stores of values, so values are compared as texts in a normal form. */
#include "sim/servers/play/server_compare.h"

#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/store/reason.h"
#include "sim/sql/data/sql_function.h"
#include "sim/sql/read/sql_token.h"
#include "sim/sql/show/sql_words.h"
#include "sim/system/jsonout.h"

/* The sources of values that no model can predict. */
enum { CHANCE_CLOCK = 1, CHANCE_UUID = 2, CHANCE_RANDOM = 4 };
enum { ROWS_SHOWN = 3, UUID_LENGTH = 36 };

struct server_comparison {
    struct sql_play *measured;
    const struct sql_play *predicted;
    struct sql_remarks *remarks;
    unsigned chances;
    bool has_waits; /* the waits are compared too, not only the results */
    bool is_cut;    /* the model went on after a timeout for which the player did not wait */
};

static void add_remark(struct sql_play *measured, struct sql_remarks *remarks, struct sql_remark remark,
                       struct text *words) {
    remark.words = sql_arena_string(&measured->arena, text_string(words), words->length);
    sql_push(&measured->arena, remarks, remark);
    remarks->differences += !remark.is_plan;
    text_free(words);
}

void server_compare_remark(struct sql_play *measured, struct sql_remarks *remarks, uint32_t step, bool is_plan,
                           struct text *words) {
    uint32_t last = SQL_PLAY_NONE;
    for (uint32_t i = 0; i < measured->events.count && step != SQL_PLAY_NONE; i++) {
        const struct sql_play_event *event = &measured->events.items[i];
        last = event->statement == step && event->kind != SQL_PLAY_BROKEN ? i : last;
    }
    if (words->length > 0) {
        add_remark(measured, remarks, (struct sql_remark){.is_plan = is_plan, .event = last}, words);
    }
    text_free(words);
}

/* ---- Values ---- */

static unsigned chance_of(const struct sql_token *token, bool is_call) {
    static const struct {
        const char *name;
        unsigned chance;
        bool needs_call;
    } functions[] = {{"current_timestamp", CHANCE_CLOCK, false},
                     {"current_date", CHANCE_CLOCK, false},
                     {"localtimestamp", CHANCE_CLOCK, false},
                     {"now", CHANCE_CLOCK, true},
                     {"sysdate", CHANCE_CLOCK, true},
                     {"curdate", CHANCE_CLOCK, true},
                     {"utc_date", CHANCE_CLOCK, false},
                     {"utc_timestamp", CHANCE_CLOCK, false},
                     {"clock_timestamp", CHANCE_CLOCK, true},
                     {"statement_timestamp", CHANCE_CLOCK, true},
                     {"transaction_timestamp", CHANCE_CLOCK, true},
                     {"uuid", CHANCE_UUID, true},
                     {"gen_random_uuid", CHANCE_UUID, true},
                     {"uuid_generate_v4", CHANCE_UUID, true},
                     {"rand", CHANCE_RANDOM, true},
                     {"random", CHANCE_RANDOM, true}};
    for (size_t i = 0; i < sizeof functions / sizeof functions[0]; i++) {
        if ((is_call || !functions[i].needs_call) && sql_token_is(token, functions[i].name)) {
            return functions[i].chance;
        }
    }
    return 0;
}

/* Commands of the client draw the same numbers in both plays, so only statements for the server count. */
static unsigned chances_of(const struct sql_statements *statements, enum sql_dialect dialect) {
    unsigned found = 0;
    for (size_t i = 0; i < statements->count; i++) {
        const char *text = statements->items[i]->command == SQL_NOTHING ? statements->items[i]->text : "";
        struct sql_lexer lexer = {text, text + strlen(text), {0}, dialect};
        for (struct sql_token token; (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END;) {
            found |= chance_of(&token, *lexer.at == '(');
        }
    }
    return found;
}

/* Returns the length of a timestamp without its time zone and without the zeros at the end of its fraction. */
static size_t moment_length(const char *text) {
    size_t day = strlen("2000-01-01"), length = day + strspn(text + day, " 0123456789:.");
    bool has_fraction = memchr(text, '.', length) != NULL;
    while (has_fraction && text[length - 1] == '0') {
        length--;
    }
    return length - (text[length - 1] == '.');
}

static void add_normal(const struct server_comparison *comparison, const struct sql_values *values, int64_t value,
                       struct text *out) {
    SCOPED_TEXT(plain);
    sql_value_add(values, value, SQL_UNKNOWN, &plain);
    const char *text = text_string(&plain);
    bool is_moment = fnmatch("[0-9][0-9][0-9][0-9]-[01][0-9]-[0-3][0-9]*", text, 0) == 0 &&
                     text[strspn(text, "-+:. 0123456789")] == '\0';
    bool is_uuid = plain.length == UUID_LENGTH && strspn(text, "-0123456789abcdef") == UUID_LENGTH;
    json_t *document = *text == '{' || *text == '[' ? json_loads(text, 0, NULL) : NULL;
    if ((comparison->chances & (CHANCE_RANDOM | (is_moment ? CHANCE_CLOCK : 0) | (is_uuid ? CHANCE_UUID : 0))) != 0) {
        text_add(out, "any,");
    } else if (value == SQL_NULL) {
        text_add(out, "null,");
    } else if (document != NULL) { /* the server changes the blanks of JSON, and the order of its keys */
        jsonout_add(document, JSON_COMPACT | JSON_SORT_KEYS, out);
    } else if (sql_kind_of(values, value) == SQL_DECIMAL && strchr(text, '.') != NULL) {
        text_add(out, "'%.15g',", strtod(text, NULL)); /* the server rounds floats in binary */
    } else {
        text_add(out, "'%.*s',", (int)(is_moment ? moment_length(text) : plain.length), text);
    }
    json_decref(document);
}

/* Adds the bytes of a binary string as hexadecimal digits. The model keeps the spelling of the user's literal. */
static void add_bytes(const struct sql_values *values, const char *text, struct text *out) {
    if (strncmp(text, "\\x", 2) == 0) {
        for (const char *at = text + 2; *at != '\0'; at++) {
            if (*at != ' ') {
                text_add(out, "%c", tolower((unsigned char)*at));
            }
        }
        return;
    }

    for (const char *at = text; *at != '\0'; at++) {
        unsigned long byte = (unsigned char)*at;
        bool is_escape = *at == '\\' && values->dialect == SQL_POSTGRES;
        if (is_escape && strspn(at + 1, "01234567") >= 3) {
            byte = strtoul((char[]){at[1], at[2], at[3], '\0'}, NULL, 8);
            at += 3;
        } else if (is_escape && at[1] == '\\') {
            at++;
        }
        text_add(out, "%02lx", byte);
    }
}

/* ---- Rows ---- */

static bool is_binary_column(const struct sql_values *values, const struct sql_play_rows *real, size_t column) {
    for (size_t row = 0; row < real->count && column < real->columns.count; row++) {
        int64_t value = real->values[row * real->columns.count + column];
        if (sql_kind_of(values, value) == SQL_TEXT && sql_bits_is_hex(sql_text_of(values, value))) {
            return true;
        }
    }
    return false;
}

struct server_row {
    struct text normal;
    size_t number;
};

static int by_text(const void *a, const void *b) {
    return strcmp(text_string(&((const struct server_row *)a)->normal),
                  text_string(&((const struct server_row *)b)->normal));
}

static struct server_row *normal_rows(const struct server_comparison *comparison, const struct sql_play *play,
                                      const struct sql_play_rows *rows, const struct sql_play_rows *real) {
    const struct sql_values *values = &play->script->values;
    struct server_row *list = mem_new(rows->count + 1, sizeof *list);
    for (size_t column = 0; column < rows->columns.count; column++) {
        bool is_binary = (comparison->chances & CHANCE_RANDOM) == 0 &&
                         is_binary_column(&comparison->measured->script->values, real, column);
        for (size_t i = 0; i < rows->count; i++) {
            int64_t value = rows->values[i * rows->columns.count + column];
            list[i].number = i;
            if (is_binary && sql_kind_of(values, value) == SQL_TEXT) {
                add_bytes(values, sql_text_of(values, value), &list[i].normal);
                text_add(&list[i].normal, ",");
            } else {
                add_normal(comparison, values, value, &list[i].normal);
            }
        }
    }
    return list;
}

static void free_rows(struct server_row *list, size_t count) {
    for (size_t i = 0; i < count; i++) {
        text_free(&list[i].normal);
    }
    mem_free(list);
}

/* Adds nothing if the rows agree. Otherwise it adds the predicted count, and the first rows that the server lacks. */
static void add_row_difference(const struct server_comparison *comparison, const struct sql_play_rows *real,
                               const struct sql_play_rows *model, bool is_ordered, struct text *out) {
    struct server_row *seen = normal_rows(comparison, comparison->measured, real, real);
    struct server_row *wanted = normal_rows(comparison, comparison->predicted, model, real);
    bool has_same_order = true;
    for (size_t i = 0; i < real->count && i < model->count; i++) {
        has_same_order &= by_text(&seen[i], &wanted[i]) == 0;
    }
    qsort(seen, real->count, sizeof *seen, by_text);
    qsort(wanted, model->count, sizeof *wanted, by_text);
    SCOPED_TEXT(missing);
    for (size_t i = 0, k = 0, lacks = 0; i < model->count; i++) {
        while (k < real->count && by_text(&seen[k], &wanted[i]) < 0) {
            k++;
        }
        if (k < real->count && by_text(&seen[k], &wanted[i]) == 0) {
            k++;
        } else if (lacks++ < ROWS_SHOWN) {
            text_add(&missing, "%s", lacks > 1 ? "; " : ", with ");
            sql_words_add_row(comparison->predicted, model, wanted[i].number, &missing);
        }
    }
    if (missing.length > 0 || real->count != model->count) {
        text_add(out, "%zu row%s%s", model->count, text_plural(model->count), text_string(&missing));
    } else if (is_ordered && !has_same_order) {
        text_add(out, "these rows in another order");
    }
    free_rows(seen, real->count);
    free_rows(wanted, model->count);
}

/* ---- Steps ---- */

/* The first event in which the step waits, or SQL_PLAY_NONE. */
static uint32_t first_wait(const struct sql_play *play, uint32_t step) {
    for (uint32_t i = 0; i < play->events.count; i++) {
        if (play->events.items[i].kind == SQL_PLAY_WAITS && play->events.items[i].statement == step) {
            return i;
        }
    }
    return SQL_PLAY_NONE;
}

static const struct sql_play_wait *wait_of(const struct sql_play *play, uint32_t event) {
    return event != SQL_PLAY_NONE ? &play->waits.items[play->events.items[event].first] : NULL;
}

/* Servers list different parts of a queue, and some name no blocker. So one common blocker is enough. */
static bool share_blocker(const struct sql_play_wait *real, const struct sql_play_wait *model) {
    bool found = real->blockers.count == 0 || model->blockers.count == 0;
    for (size_t i = 0; i < real->blockers.count; i++) {
        for (size_t k = 0; k < model->blockers.count; k++) {
            found |= real->blockers.items[i].session == model->blockers.items[k].session;
        }
    }
    return found;
}

static void compare_waits(struct server_comparison *comparison, uint32_t step) {
    struct sql_play *measured = comparison->measured;
    const struct sql_play *predicted = comparison->predicted;
    uint32_t event = first_wait(measured, step), resumed_after = sql_words_statement(predicted, step)->resumed_after;
    const struct sql_play_wait *real = wait_of(measured, event);
    const struct sql_play_wait *model = wait_of(predicted, first_wait(predicted, step));
    struct text words = {0};
    if (model == NULL) {
        text_add(&words, "%s", real != NULL ? "no wait" : "");
    } else if (real == NULL || !share_blocker(real, model)) {
        text_add(&words, "waits for ");
        sql_words_add_blockers(predicted, model, &words);
    }
    if (real != NULL && words.length > 0) {
        add_remark(measured, comparison->remarks, (struct sql_remark){.event = event}, &words);
    }
    uint32_t real_after = sql_words_statement(measured, step)->resumed_after;
    if (real_after != SQL_PLAY_NONE && resumed_after != SQL_PLAY_NONE && real_after != resumed_after) {
        text_add(&words, "resumes after step %" PRIu32, resumed_after + 1);
    }
    server_compare_remark(measured, comparison->remarks, step, false, &words);
}

static bool has_ended(const struct sql_play_statement *step) {
    return step->outcome != SQL_PLAY_HANGS && step->outcome != SQL_PLAY_NOT_RUN;
}

static void compare_step(struct server_comparison *comparison, uint32_t step) {
    const struct sql_play_statement *real = sql_words_statement(comparison->measured, step);
    const struct sql_play_statement *model = sql_words_statement(comparison->predicted, step);
    if (comparison->is_cut && !has_ended(real)) {
        return;
    }
    bool is_same = real->outcome == model->outcome && (real->code == NULL || strcmp(real->code, model->code) == 0);
    /* The moment of a timeout depends on the speed of the machine. */
    if (comparison->has_waits && (!is_same || model->failure.reason != REASON_TIMEOUT)) {
        compare_waits(comparison, step);
    }
    struct text words = {0};
    if (!is_same || (real->has_count && model->has_count && real->count != model->count) ||
        (model->statement->command == SQL_COMMIT && real->code == NULL && real->rolls_back != model->rolls_back)) {
        sql_words_add_result(model, &words);
    } else if (real->rows.columns.count > 0 && model->rows.columns.count > 0) {
        bool is_ordered = model->program != NULL && model->program->query->order.count > 0;
        add_row_difference(comparison, &real->rows, &model->rows, is_ordered, &words);
    }
    server_compare_remark(comparison->measured, comparison->remarks, step, false, &words);
}

/* ---- The end ---- */

static const struct sql_play_table *find_table(const struct sql_play *play, const struct sql_relation *relation) {
    const struct sql_play_table *found = NULL;
    for (const struct sql_play_table *table = play->tables.items; table < play->tables.items + play->tables.count;
         table++) {
        const char *schema = relation->schema != NULL ? relation->schema : "public";
        if (sql_same_name(table->relation->name, relation->name) &&
            (found == NULL || sql_same_name(table->relation->schema, schema))) {
            found = table;
        }
    }
    return found;
}

static void compare_end(struct server_comparison *comparison) {
    const struct sql_play *predicted = comparison->predicted;
    struct text words = {0}, rows = {0};
    for (size_t i = 0; i < predicted->tables.count; i++) {
        const struct sql_play_table *model = &predicted->tables.items[i];
        const struct sql_play_table *real = find_table(comparison->measured, model->relation);
        /* The model does not load a table that no statement needs. */
        if (real != NULL && sql_rows_of(model->relation)->table != NULL) {
            add_row_difference(comparison, &real->rows, &model->rows, false, &rows);
        }
        if (rows.length > 0) {
            text_add(&words, "%s has %s", model->relation->name, text_string(&rows));
        }
        server_compare_remark(comparison->measured, comparison->remarks, SQL_PLAY_NONE, false, &words);
        text_free(&rows);
    }
    for (size_t i = 0; i < predicted->script->invariants.count; i++) {
        bool holds = sql_words_breaker(predicted, i) == SQL_PLAY_NONE;
        if (holds != (sql_words_breaker(comparison->measured, i) == SQL_PLAY_NONE)) {
            text_add(&words, "\"%s\" %s", predicted->script->invariants.items[i].name, holds ? "holds" : "is broken");
        }
        server_compare_remark(comparison->measured, comparison->remarks, SQL_PLAY_NONE, false, &words);
    }
}

/* Whether a timer of the model ends a wait after the last step, while the statement still waits on the server. */
static bool is_cut(const struct sql_play *measured, const struct sql_play *predicted) {
    bool has_timer = false, found = false;
    for (size_t i = 0; i < predicted->events.count; i++) {
        const struct sql_play_event *event = &predicted->events.items[i];
        has_timer |= event->kind == SQL_PLAY_TIMER && event->during + 1 == predicted->step_count;
        found |= has_timer && event->kind == SQL_PLAY_RESUMED && event->statement < measured->statements.count &&
                 sql_words_statement(measured, event->statement)->outcome == SQL_PLAY_HANGS;
    }
    return found;
}

static void compare(struct sql_play *measured, const struct sql_play *predicted, bool has_waits,
                    struct sql_remarks *remarks) {
    const struct sql_script *script = measured->script;
    struct server_comparison comparison = {
        .measured = measured, .predicted = predicted, .remarks = remarks, .has_waits = has_waits};
    comparison.chances =
        chances_of(&script->setup, script->values.dialect) | chances_of(&script->steps, script->values.dialect);
    comparison.is_cut = is_cut(measured, predicted);
    for (uint32_t step = 0; step < measured->statements.count; step++) {
        compare_step(&comparison, step);
    }
    remarks->has_prediction = true;
    if (comparison.is_cut) {
        remarks->note = "the model goes on after a timeout. ccsim did not wait for it, so the end is not compared";
        return;
    }
    compare_end(&comparison);
    if (comparison.chances != 0) {
        remarks->note = (comparison.chances & CHANCE_RANDOM) != 0
                            ? "the file draws random numbers, so ccsim compares the number of rows, but no values"
                            : "values of the clock and new UUIDs are not compared";
    }
}

void server_compare(struct sql_play *measured, const struct sql_play *predicted, struct sql_remarks *remarks) {
    compare(measured, predicted, true, remarks);
}

bool server_compare_results(struct sql_play *measured, const struct sql_play *predicted) {
    struct sql_remarks remarks = {0};
    compare(measured, predicted, false, &remarks);
    return remarks.differences == 0;
}
