/* schedule_assembly.c - opens a schedule, and assembles it from what the parser has collected when it closes. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/sort.h"
#include "sim/core/base/text/text.h"
#include "sim/schedules/notation/schedule_parser.h"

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
