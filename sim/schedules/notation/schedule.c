/* schedule.c - builds the schedules of a book; see schedule.h. schedule_lines.c decides what each line is,
 * schedule_header.c reads a header line, and schedule_step.c reads a step. After a mistake, reading continues at the
 * next blank, so that all mistakes are reported at once. */
#include "sim/schedules/notation/schedule.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/sort.h"
#include "sim/core/base/text/encoding.h"
#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule_parser.h"

/* --- mistakes --- */

static char *new_sentence(const char *format, va_list arguments) {
    va_list again;
    va_copy(again, arguments);
    int length = vsnprintf(NULL, 0, format, arguments);
    CHECK(length >= 0);
    char *sentence = mem_new((size_t)length + 1, 1);
    vsnprintf(sentence, (size_t)length + 1, format, again);
    va_end(again);
    return sentence;
}

static void add_mistake(struct schedule_book *book, struct schedule_mistake mistake, const char *format,
                        va_list arguments) {
    if (book->mistake_count == SCHEDULE_MISTAKES_MAX) {
        return;
    }
    mistake.sentence = new_sentence(format, arguments);
    if (book->mistake_count == book->mistake_capacity) {
        book->mistakes = mem_vector_grow(book->mistakes, &book->mistake_capacity, sizeof *book->mistakes);
    }
    book->mistakes[book->mistake_count++] = mistake;
}

void schedule_mistake(struct schedule_book *book, const char *source, uint32_t line, uint32_t column,
                      const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    add_mistake(book, (struct schedule_mistake){.source = source, .line = line, .column = column}, format, arguments);
    va_end(arguments);
}

void schedule_mistake_at(struct schedule_parser *parser, const char *at, const char *format, ...) {
    struct schedule_mistake mistake = {
        .source = parser->source, .line = parser->line, .column = schedule_column_of(parser, at)};
    va_list arguments;
    va_start(arguments, format);
    add_mistake(parser->book, mistake, format, arguments);
    va_end(arguments);
}

void schedule_warn(struct schedule_parser *parser, enum schedule_warning kind, uint32_t line, uint32_t column,
                   const char *format, ...) {
    if (parser->warned[kind]) {
        return;
    }
    parser->warned[kind] = true;

    va_list arguments;
    va_start(arguments, format);
    struct schedule_mistake warning = {
        .source = parser->source, .line = line, .column = column, .sentence = new_sentence(format, arguments)};
    va_end(arguments);
    vector_push(&parser->book->warnings, warning);
}

/* --- one schedule --- */

void schedule_open(struct schedule_parser *parser) {
    parser->open = true;
    parser->first_line = parser->line;
    parser->unused_ts_line = 0;
    for (size_t i = 0; i < parser->inits.count; i++) { /* rows and inits have the same numbers */
        const char *name = parser->inits.items[i].name;
        names_add(&parser->rows, name, strlen(name));
    }
}

struct given_id {
    int64_t id;
    uint8_t table;
    const struct schedule_setting *setting; /* the entry of the `id` line; NULL for the default id of x, y or z */
    const char *name;
};

static int by_id(const void *a, const void *b) {
    const struct given_id *left = a, *right = b;
    if (left->id != right->id) {
        return left->id < right->id ? -1 : 1;
    }
    if (left->table != right->table) {
        return left->table - right->table;
    }

    /* A default id comes first, so the second of two equal ids has a line to report. */
    int left_rank = left->setting == NULL ? 0 : 1;
    int right_rank = right->setting == NULL ? 0 : 1;
    return left_rank - right_rank;
}

/* Finds the row's id from an id line, or the default id of x, y or z. Returns false if it has neither. */
static bool find_given(const struct schedule_parser *parser, const char *name, struct given_id *given) {
    uint32_t number = names_find(&parser->setting_names, name, strlen(name));
    *given = (struct given_id){.name = name, .table = schedule_home_of(parser, name)};
    if (number < parser->ids.count && parser->ids.items[number].name != NULL) {
        given->setting = &parser->ids.items[number];
        given->id = given->setting->value;
        return true;
    }

    given->id = name[0] - 'x' + 1;
    return name[0] >= 'x' && name[0] <= 'z' && name[1] == '\0';
}

static void refuse_equal_ids(struct schedule_parser *parser, const struct given_id *sorted, size_t count) {
    for (size_t i = 1; i < count; i++) {
        const struct given_id *first = &sorted[i - 1];
        const struct given_id *second = &sorted[i];
        if (first->id == second->id && first->table == second->table) {
            schedule_mistake(parser->book, parser->source, second->setting->line, second->setting->column,
                             "%s and %s have the same id", first->name, second->name);
        }
    }
}

/* Assigns the row ids. An id line takes precedence. Otherwise x, y and z get 1, 2 and 3, and the other rows get the
 * free ids from 4 upwards, in order of appearance. */
static void give_ids(struct schedule_parser *parser, struct schedule *schedule) {
    VECTOR(struct given_id) givens = {0};
    struct given_id given;
    for (size_t i = 0; i < schedule->row_count; i++) {
        if (find_given(parser, schedule->rows[i].name, &given)) {
            vector_push(&givens, given);
        }
    }
    if (givens.count > 0) {
        sort_stable(givens.items, givens.count, sizeof *givens.items, by_id);
    }
    refuse_equal_ids(parser, givens.items, givens.count);

    int64_t free_id = 4; /* the first id after those of x, y and z */
    size_t at = 0;
    for (size_t i = 0; i < schedule->row_count; i++) {
        struct schedule_row *row = &schedule->rows[i];
        if (find_given(parser, row->name, &given)) {
            row->id = given.id;
            continue;
        }

        /* Skip the ids that are taken. */
        for (; at < givens.count && givens.items[at].id <= free_id; at++) {
            if (givens.items[at].id == free_id) {
                free_id++;
            }
        }
        row->id = free_id++;
    }
    vector_free(&givens);
}

static void make_rows(struct schedule_parser *parser, struct schedule *schedule) {
    schedule->row_count = parser->rows.count;
    schedule->rows = mem_new(schedule->row_count, sizeof *schedule->rows);
    for (size_t i = 0; i < schedule->row_count; i++) {
        bool listed = i < parser->inits.count;
        schedule->rows[i] = (struct schedule_row){.name = parser->rows.items[i],
                                                  .table = schedule_home_of(parser, parser->rows.items[i]),
                                                  .parent = SCHEDULE_NONE,
                                                  .present = listed || !parser->with_init,
                                                  .value = listed ? parser->inits.items[i].value : 0};
    }
    give_ids(parser, schedule);
}

static void make_predicates(struct schedule_parser *parser, struct schedule *schedule) {
    schedule->predicate_count = parser->predicates.count;
    schedule->predicates = mem_new(schedule->predicate_count, sizeof *schedule->predicates);
    for (size_t i = 0; i < schedule->predicate_count; i++) {
        struct schedule_predicate *predicate = &schedule->predicates[i];
        char *name = parser->predicates.items[i];
        const struct schedule_predicate *declared = schedule_declared(parser, name);
        *predicate = declared != NULL ? *declared : SCHEDULE_ALL_ROWS;
        predicate->name = name;
        predicate->declared = declared != NULL;
        predicate->table = schedule_home_of(parser, name);
    }
}

/* Empties a table of names and returns its strings, which the caller then owns. */
static char **take_names(struct names *names, size_t *count) {
    char **items = names->items;
    *count = names->count;
    names->items = NULL;
    names->count = names->capacity = 0;
    names_free(names);
    return items;
}

static void free_names(char **items, size_t count) {
    for (size_t i = 0; i < count; i++) {
        mem_free(items[i]);
    }
    mem_free(items);
}

static void make_txns(struct schedule_parser *parser, struct schedule *schedule) {
    schedule->txn_count = parser->txns.count;
    schedule->txns = mem_new(schedule->txn_count, sizeof *schedule->txns);
    for (size_t i = 0; i < schedule->txn_count; i++) {
        bool number = text_parse_integer(parser->txns.items[i], &schedule->txns[i]);
        CHECK(number);
    }
}

static void free_marks(struct schedule_parser *parser) {
    for (size_t i = 0; i < parser->marks.count; i++) {
        vector_free(&parser->marks.items[i]);
    }
    vector_free(&parser->marks);
}

/* Prepares the parser for the next schedule. The closed schedule owns the steps and the row list. */
static void reset_schedule_state(struct schedule_parser *parser) {
    names_free(&parser->txns);
    free_marks(parser);
    parser->row_list.items = NULL;
    parser->row_list.count = parser->row_list.capacity = 0;
    parser->steps.items = NULL;
    parser->steps.count = parser->steps.capacity = 0;

    parser->open = false;
    parser->adjoins_previous = false;
    parser->has_txn_prefix = false;
    parser->is_across_table = false;
    parser->has_e_steps = false;
    parser->has_lock_steps = false;
    parser->has_validation = false;
}

void schedule_close(struct schedule_parser *parser) {
    if (!parser->open) {
        return;
    }
    struct schedule_book *book = parser->book;
    struct schedule schedule = {
        .with_init = parser->with_init, .has_validation = parser->has_validation, .line = parser->first_line};

    schedule_table_close(parser);
    schedule_merge_ends(parser);
    schedule_resolve_names(parser);
    schedule_add_ancestors(parser);
    make_rows(parser, &schedule);
    schedule_assign_parents(parser, &schedule);
    make_predicates(parser, &schedule);
    make_txns(parser, &schedule);

    /* The schedule takes over the names and the steps. */
    size_t row_count, predicate_count;
    mem_free(take_names(&parser->rows, &row_count)); /* the strings belong to the rows now */
    mem_free(take_names(&parser->predicates, &predicate_count));
    schedule.savepoints = take_names(&parser->savepoints, &schedule.savepoint_count);
    schedule.row_list = parser->row_list.items;
    schedule.steps = parser->steps.items;
    schedule.step_count = parser->steps.count;

    schedule_assign_values(parser, &schedule);
    schedule_separate_locks(parser, &schedule);
    if (parser->has_validation && !parser->is_judged) {
        schedule_follow_validations(parser, &schedule);
    }
    if (book->mistake_count == 0) {
        schedule_assign_tables(parser, &schedule);
        schedule_assign_sites(parser, &schedule);
        schedule_assign_timestamps(parser, &schedule);
        schedule_raise_doubts(parser, &schedule);
    }

    reset_schedule_state(parser);
    if (book->count == book->capacity) {
        book->schedules = mem_vector_grow(book->schedules, &book->capacity, sizeof *book->schedules);
    }
    book->schedules[book->count++] = schedule;
}

bool schedule_has_running_txn(const struct schedule_parser *parser) {
    bool *ended = mem_new(parser->txns.count, sizeof *ended);
    for (size_t i = 0; i < parser->steps.count; i++) {
        const struct schedule_step *step = &parser->steps.items[i];
        if (step->lock == SCHEDULE_NO_LOCK) {
            ended[step->txn] = step->kind == SCHEDULE_COMMIT || step->kind == SCHEDULE_ROLLBACK;
        }
    }

    bool runs = false;
    for (size_t i = 0; i < parser->txns.count; i++) {
        runs |= !ended[i];
    }
    mem_free(ended);
    return runs;
}

/* --- savepoints --- */

static struct schedule_marks *marks_of(struct schedule_parser *parser, uint32_t txn) {
    while (parser->marks.count <= txn) {
        vector_push(&parser->marks, ((struct schedule_marks){0}));
    }
    return &parser->marks.items[txn];
}

/* Resolves a rollback to the newest savepoint with the step's name, and discards later savepoints. */
static void resolve_rollback(struct schedule_parser *parser, struct schedule_marks *own_savepoints,
                             struct schedule_step *step) {
    for (size_t i = own_savepoints->count; i-- > 0;) {
        if (own_savepoints->items[i].name == step->savepoint) {
            step->target = own_savepoints->items[i].step;
            own_savepoints->count = i + 1;
            return;
        }
    }

    /* No savepoint has this name. */
    VECTOR(const char *) candidates = {0};
    char suggestion[SCHEDULE_NAME_MAX + 32];
    const char *name = parser->savepoints.items[step->savepoint];
    for (size_t i = 0; i < own_savepoints->count; i++) {
        vector_push(&candidates, parser->savepoints.items[own_savepoints->items[i].name]);
    }
    text_suggestion(suggestion, sizeof suggestion, name, candidates.items, candidates.count);
    schedule_mistake(parser->book, parser->source, step->line, step->column, "T%s has no savepoint %s here%s",
                     parser->txns.items[step->txn], name, suggestion);
    vector_free(&candidates);
}

/* Savepoints live until their transaction ends, or begins again. */
static void follow_savepoints(struct schedule_parser *parser, uint32_t index) {
    struct schedule_step *step = &parser->steps.items[index];
    struct schedule_marks *marks = marks_of(parser, step->txn);
    switch (step->kind) {
    case SCHEDULE_BEGIN:
    case SCHEDULE_COMMIT:
    case SCHEDULE_ROLLBACK: marks->count = 0; break;
    case SCHEDULE_SAVEPOINT:
        vector_push(marks, ((struct schedule_mark){.name = step->savepoint, .step = index}));
        break;
    case SCHEDULE_ROLLBACK_TO: resolve_rollback(parser, marks, step); break;
    default: break;
    }
}

/* --- texts --- */

/* After a mistake, reading continues at the next blank. */
static void add_step(struct schedule_parser *parser) {
    if (!schedule_read_step(parser)) {
        while (parser->at < parser->end && !schedule_blank(*parser->at)) {
            parser->at++;
        }
        return;
    }

    follow_savepoints(parser, (uint32_t)parser->steps.count - 1);
    if (parser->in_cell || parser->has_txn_prefix) {
        schedule_follow_variables(parser, &parser->steps.items[parser->steps.count - 1]);
    }
}

void schedule_read_steps(struct schedule_parser *parser) {
    parser->at = schedule_after_separators(parser->at, parser->end);
    for (bool first = true; parser->at < parser->end; first = false) {
        bool allows_only_one_step = parser->joins_lines && !parser->is_script && !parser->in_cell;
        if (!first && allows_only_one_step) {
            /* has_one_step_per_line parses the text on trial, with joins_lines set. This flag gives it the answer
             * no. */
            parser->has_line_of_several_steps = true;
            return;
        }
        if (parser->steps.count == SCHEDULE_STEPS_MAX) {
            schedule_mistake_at(parser, parser->at, "a schedule has at most %d steps", SCHEDULE_STEPS_MAX);
            parser->book->is_too_large = true;
            return;
        }

        if (!schedule_read_formula(parser)) {
            add_step(parser);
        }
        parser->at = schedule_after_separators(parser->at, parser->end);
    }
}

/* Reads --init and --pred. They override the header lines of the text. */
static void read_arguments(struct schedule_parser *parser, const struct schedule_header *header) {
    const char *source = parser->source;
    parser->line = 1;

    for (size_t i = 0; i < header->init_count; i++) {
        parser->source = "--init";
        parser->line_start = parser->at = header->inits[i];
        parser->end = parser->at + strlen(parser->at);
        schedule_init_line(parser, /*add=*/true);
    }

    for (size_t i = 0; i < header->predicate_count; i++) {
        parser->source = "--pred";
        parser->line_start = parser->at = header->predicates[i];
        parser->end = parser->at + strlen(parser->at);
        schedule_predicate_line(parser);
    }

    parser->has_init_argument = header->init_count > 0;
    parser->pred_argument_count = parser->declared.count;
    parser->source = source;
}

char *schedule_keep(struct schedule_book *book, const char *text, size_t size) {
    char *copy = mem_new(size + 1, 1);
    memcpy(copy, text, size);
    if (book->text_count == book->text_capacity) {
        book->texts = mem_vector_grow(book->texts, &book->text_capacity, sizeof *book->texts);
    }
    book->texts[book->text_count++] = copy;
    return copy;
}

static void read_text(struct schedule_parser *parser, const char *text, size_t size,
                      const struct schedule_header *header) {
    parser->site_names[parser->site_count++] = "A"; /* the default site */
    char *copy = schedule_keep(parser->book, text, size);
    if (header != NULL) {
        parser->is_judged = header->is_judged;
        read_arguments(parser, header);
    }

    schedule_read_lines(parser, copy, size);
    schedule_close(parser);
    bool has_unused_timestamps = parser->unused_ts_line != 0;
    if (has_unused_timestamps && parser->book->count > 0) {
        schedule_mistake(parser->book, parser->source, parser->unused_ts_line, /*column=*/1,
                         "no schedule follows these timestamps. Put them above their schedule");
    }

    names_free(&parser->tree_names);
    vector_free(&parser->parents);
    names_free(&parser->stamped);
    vector_free(&parser->timestamps);
    names_free(&parser->setting_names);
    names_free(&parser->earlier_txns);
    vector_free(&parser->unended);
    vector_free(&parser->inits);
    vector_free(&parser->ids);
    vector_free(&parser->places);
    vector_free(&parser->homes);
    vector_free(&parser->declared);
}

/* Parses the text on trial, and returns whether no line has a second step. */
static bool has_one_step_per_line(struct schedule_parser parser, const char *text, size_t size) {
    struct schedule_book scratch = {0};
    parser.book = &scratch;
    parser.joins_lines = true;
    read_text(&parser, text, size, NULL);
    schedule_book_free(&scratch);
    return !parser.has_line_of_several_steps;
}

void schedule_parse(struct schedule_book *book, const char *source, const char *text, size_t size,
                    const struct schedule_header *header) {
    const char *problem = encoding_problem(text, size);
    if (problem != NULL) {
        schedule_mistake(book, source, /*line=*/1, /*column=*/1, "%s", problem);
        return;
    }

    struct schedule_parser parser = {.book = book, .source = source};
    bool wants_long_names = header != NULL && header->has_long_names;
    parser.has_lock_words = wants_long_names || schedule_has_lock_words(text, size);
    parser.joins_lines = has_one_step_per_line(parser, text, size);

    size_t schedules_before = book->count;
    size_t mistakes_before = book->mistake_count;
    size_t texts_before = book->text_count;
    read_text(&parser, text, size, header);
    if (book->count == schedules_before && book->mistake_count == mistakes_before) {
        schedule_mistake(book, source, /*line=*/1, /*column=*/1, "there is no schedule here");
    }

    size_t steps = 0;
    for (size_t i = schedules_before; i < book->count; i++) {
        steps += book->schedules[i].step_count;
    }
    const char *kept_text = book->texts[texts_before]; /* the copy that read_text has made first */
    schedule_sum_up_foreign(book, source, kept_text, mistakes_before, steps);
}

void schedule_book_free(struct schedule_book *book) {
    for (size_t i = 0; i < book->count; i++) {
        struct schedule *schedule = &book->schedules[i];
        for (size_t k = 0; k < schedule->row_count; k++) {
            mem_free(schedule->rows[k].name);
        }
        for (size_t k = 0; k < schedule->predicate_count; k++) {
            mem_free(schedule->predicates[k].name);
        }
        free_names(schedule->savepoints, schedule->savepoint_count);
        mem_free(schedule->rows);
        mem_free(schedule->predicates);
        mem_free(schedule->txns);
        mem_free(schedule->row_list);
        mem_free(schedule->steps);
        mem_free(schedule->locks);
        vector_free(&schedule->values.formulas);
        vector_free(&schedule->values.prints);
        mem_free(schedule->timestamps);
    }

    for (size_t i = 0; i < book->mistake_count; i++) {
        mem_free(book->mistakes[i].sentence);
    }
    for (size_t i = 0; i < book->warnings.count; i++) {
        mem_free(book->warnings.items[i].sentence);
    }
    vector_free(&book->warnings);

    free_names(book->texts, book->text_count);
    mem_free(book->schedules);
    mem_free(book->mistakes);
    *book = (struct schedule_book){0};
}
