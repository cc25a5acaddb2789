/* page_play.c - plays schedules for the page, as `ccsim play --json --sql` does. */
#include <stdlib.h>
#include <string.h>

#include "page/wasm/page.h"
#include "sim/core/base/memory.h"
#include "sim/core/cc/cc.h"
#include "sim/core/cc/product.h"
#include "sim/experiments/config/look.h"
#include "sim/schedules/show/play.h"
#include "sim/schedules/show/play_refusal.h"

/* The page plays after each edit and cannot react meanwhile. The time grows faster than the size of a schedule. */
enum { STEPS_MAX = 500, TXNS_MAX = 50, ALL_STEPS_MAX = 2000 };

/* The values of the option `level`. READ UNCOMMITTED is left out where it is another name of READ COMMITTED. */
static json_t *list_levels(const struct cc_ops *ops) {
    const struct option *option = ops->product != NULL ? option_find(ops->options, "level") : NULL;
    json_t *list = json_array();
    if (option == NULL) {
        return list;
    }

    for (size_t i = 0; option->choices[i] != NULL; i++) {
        bool is_alias = strcmp(option->choices[i], "read_uncommitted") == 0 &&
                        product_promise(ops, NULL, LEVEL_RU) == product_promise(ops, NULL, LEVEL_RC);
        if (!is_alias) {
            json_array_append_new(list, json_string(option->choices[i]));
        }
    }
    return list;
}

static json_t *list_options(const struct cc_ops *ops) {
    json_t *list = json_array();
    if (ops->options == NULL) {
        return list;
    }
    for (size_t i = 0; i < ops->options->count; i++) {
        json_array_append_new(list, json_string(ops->options->options[i].name));
    }
    return list;
}

char *page_algorithms(void) {
    json_t *list = json_array();
    for (size_t i = 0; i < cc_registry_count; i++) {
        const struct cc_ops *ops = cc_registry[i];
        struct look look = look_of(ops);
        const struct look_colour *colour = &look_colours[look.hue];
        SCOPED_TEXT(legend);
        look_add_legend(ops, &legend);
        json_array_append_new(list, json_pack("{s:s, s:s, s:b, s:s, s:s, s:s, s:s, s:s, s:o, s:o}", "name", ops->name,
                                              "summary", ops->summary, "engine",
                                              ops->engine != NULL || ops->distributed != NULL, "title", look.title,
                                              "legend", text_string(&legend), "colour", colour->light, "colourText",
                                              colour->text, "colourDark", colour->dark, "levels", list_levels(ops),
                                              "options", list_options(ops)));
    }
    return page_answer(list);
}

static void choose_algorithm(struct page_request *request, char *name) {
    struct page_choice choice = {.algorithm = cc_find(name)};
    if (choice.algorithm == NULL) {
        const char **names = mem_new(cc_registry_count, sizeof *names);
        char hint[64];
        for (size_t i = 0; i < cc_registry_count; i++) {
            names[i] = cc_registry[i]->name;
        }
        text_add(&request->error, "there is no algorithm `%s`%s", name,
                 text_suggestion(hint, sizeof hint, name, names, cc_registry_count));
        mem_free(names);
        return;
    }

    choice.options = options_new(choice.algorithm->options, NULL);
    vector_push(&request->choices, choice);
}

/* Applies `KEY=VALUE` to every algorithm that has the option, or `ALGORITHM.KEY=VALUE` to one. */
static void set_option(struct page_request *request, char *setting) {
    SCOPED_TEXT(problem);
    bool known = false;
    for (size_t i = 0; i < request->choices.count && problem.length == 0; i++) {
        const struct cc_ops *algorithm = request->choices.items[i].algorithm;
        void *values = request->choices.items[i].options;
        if (option_assign(algorithm->options, algorithm->name, setting, values, &problem) == OPTION_ASSIGNED) {
            known = true;
        }
    }

    const char *key = text_trim(strsep(&setting, "="));
    const char *dot = strchr(key, '.');
    if (setting == NULL) {
        text_add(&request->error, "the option `%s` has no value. Write KEY=VALUE", key);
    } else if (problem.length > 0) {
        text_add(&request->error, "option %s: %s", dot != NULL ? dot + 1 : key, text_string(&problem));
    } else if (!known) {
        text_add(&request->error, "the option `%s` applies to none of the chosen algorithms", key);
    }
}

static void take_lines(struct page_request *request, char *lines, void (*take)(struct page_request *, char *)) {
    while (lines != NULL && request->error.length == 0) {
        char *line = text_trim(strsep(&lines, "\n"));
        if (*line != '\0') {
            take(request, line);
        }
    }
}

void page_request_read(struct page_request *request, char *algorithms, char *options) {
    take_lines(request, algorithms, choose_algorithm);
    take_lines(request, options, set_option);
}

void page_request_free(struct page_request *request) {
    for (size_t i = 0; i < request->choices.count; i++) {
        mem_free(request->choices.items[i].options);
    }
    vector_free(&request->choices);
    text_free(&request->error);
}

json_t *page_victim_rule(const struct page_choice *choice) {
    const struct option *option = choice->options != NULL ? option_find(choice->algorithm->options, "victim") : NULL;
    if (option == NULL) {
        return json_null();
    }

    for (size_t i = 0; option->choices[i] != NULL; i++) {
        if (option_is(choice->algorithm->options, choice->options, "victim", option->choices[i])) {
            return json_string(option->choices[i]);
        }
    }
    return json_null();
}

bool page_next_number(const char **list, size_t *number) {
    char *rest;
    *number = strtoul(*list, &rest, 10);
    bool found = rest != *list;
    *list = rest;
    return found;
}

static void check_size(struct page_request *request, const struct schedule_book *book) {
    size_t steps = 0;
    for (size_t i = 0; i < book->count && request->error.length == 0; i++) {
        const struct schedule *schedule = &book->schedules[i];
        steps += schedule->step_count;
        if (schedule->step_count > STEPS_MAX || schedule->txn_count > TXNS_MAX || steps > ALL_STEPS_MAX) {
            text_add(&request->error,
                     "the text is too long for the page. The limits are %d steps and %d transactions in a schedule, "
                     "and %d steps in all schedules. Shorten it, or use `ccsim play`",
                     STEPS_MAX, TXNS_MAX, ALL_STEPS_MAX);
        }
    }
}

json_t *page_mistake(uint32_t line, uint32_t column, json_t *sentence) {
    return json_pack("{s:i, s:i, s:o}", "line", (int)line, "column", (int)column, "sentence", sentence);
}

static json_t *list_mistakes(const struct schedule_mistake *items, size_t count) {
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, page_mistake(items[i].line, items[i].column, json_string(items[i].sentence)));
    }
    return list;
}

/* Whether the player must choose the value that the step writes. */
static bool invents_value(const struct schedule *schedule, const struct schedule_step *step) {
    bool writes_value = step->kind == SCHEDULE_INSERT || step->kind == SCHEDULE_WRITE;
    bool is_computed = schedule->values.are_computed && step->value.formula != FORMULA_UNKNOWN;
    return writes_value && step->value.form == SCHEDULE_ANY && !is_computed;
}

static bool depends_on_values(const struct schedule *schedule, const struct schedule_step *step) {
    if (step->conditional || step->predicate != SCHEDULE_NONE) {
        return true;
    }
    if (step->kind == SCHEDULE_WRITE) {
        return !invents_value(schedule, step);
    }
    return step->kind == SCHEDULE_INSERT || step->kind == SCHEDULE_DELETE || step->kind == SCHEDULE_ROLLBACK_TO;
}

static json_t *outline_step(const struct schedule *schedule, const struct schedule_step *step) {
    const char *level = step->level != 0 ? level_sql_names[step->level - 1] : NULL;
    const char *row = step->row_count == 1 ? schedule->rows[schedule->row_list[step->first_row]].name : NULL;
    enum lock_mode mode = schedule_lock_modes[step->lock];
    const char *mode_name = mode != MODE_NONE ? lock_mode_names[mode] : NULL;
    return json_pack("{ss? sb sb ss? ss?}", "level", level, "invents", invents_value(schedule, step), "inserts",
                     step->kind == SCHEDULE_INSERT, "row", row, "mode", mode_name);
}

/* Returns the facts about the schedule that the pictures need and that `ccsim play --json` lacks. */
static json_t *outline_of(const struct schedule *schedule) {
    json_t *rows = json_array();
    json_t *steps = json_array();
    bool has_values = schedule->values.are_computed;
    for (size_t i = 0; i < schedule->row_count; i++) {
        const struct schedule_row *row = &schedule->rows[i];
        json_array_append_new(rows,
                              json_pack("{ss sI ss? ss ss?}", "name", row->name, "id", (json_int_t)row->id, "table",
                                        schedule->tables[row->table], "site", schedule->sites[row->site], "parent",
                                        row->parent != SCHEDULE_NONE ? schedule->rows[row->parent].name : NULL));
    }

    for (size_t i = 0; i < schedule->step_count; i++) {
        const struct schedule_step *step = &schedule->steps[i];
        has_values |= depends_on_values(schedule, step);
        json_array_append_new(steps, outline_step(schedule, step));
    }

    return json_pack("{so so sb sb sb}", "rows", rows, "steps", steps, "hasValues", has_values, "hasLocks",
                     schedule->has_lock_steps, "hasValidation", schedule->has_validation);
}

static json_t *play_all(const struct page_request *request, const struct schedule *schedule) {
    json_t *plays = json_array();
    json_t *unsupported = json_array();
    for (size_t i = 0; i < request->choices.count; i++) {
        const struct page_choice *choice = &request->choices.items[i];
        struct play_refusal refusal = play_refusal_of(schedule, choice->algorithm, choice->options);
        if (refusal.sentence.length > 0) {
            json_t *mistake = page_mistake(refusal.line, refusal.column, page_string(&refusal.sentence));
            json_object_set_new(mistake, "algorithm", json_string(choice->algorithm->name));
            json_array_append_new(unsupported, mistake);
            continue;
        }

        struct play play;
        play_record(&play, schedule, choice->algorithm, choice->options, PLAY_RECORD_STORY | PLAY_RECORD_CHANCES);
        json_t *object = play_json(&play, /*locks=*/false);
        play_json_add_sql(&play, object);
        json_array_append_new(plays, object);
        play_free(&play);
    }

    return json_pack("{si so so so so}", "line", (int)schedule->line, "plays", plays, "unsupported", unsupported,
                     "outline", outline_of(schedule), "victimRule",
                     request->choices.count > 0 ? page_victim_rule(request->choices.items) : json_null());
}

/* Returns the index of the transaction with this number, or else that of the last transaction. */
static uint32_t find_txn(const struct schedule *schedule, size_t number) {
    uint32_t txn = 0;
    while (txn + 1 < schedule->txn_count && schedule->txns[txn] != (int64_t)number) {
        txn++;
    }
    return txn;
}

/* Returns the transaction's first step that has no place yet, and gives it `place`. Returns a commit if there is none. */
static struct schedule_step take_next_step(const struct schedule *written, uint32_t txn, uint32_t *places,
                                           uint32_t place) {
    for (size_t i = 0; i < written->step_count; i++) {
        if (written->steps[i].txn != txn || places[i] > 0) {
            continue;
        }

        struct schedule_step step = written->steps[i];
        if (step.kind == SCHEDULE_ROLLBACK_TO) {
            step.target = places[step.target] - 1; /* its savepoint has moved too */
        }
        places[i] = place;
        return step;
    }

    return (struct schedule_step){.kind = SCHEDULE_COMMIT,
                                  .txn = txn,
                                  .predicate = SCHEDULE_NONE,
                                  .text = "commit",
                                  .length = (uint32_t)strlen("commit"),
                                  .line = written->line};
}

/* `order` has the number of a transaction for each step. A transaction without a further step commits. */
static json_t *play_in_order(const struct page_request *request, const struct schedule *written, const char *order) {
    struct schedule schedule = *written;
    VECTOR(struct schedule_step) steps = {0};
    /* For each written step: its place in the new order, from 1. */
    uint32_t *places = mem_new(written->step_count + 1, sizeof *places);
    size_t number;
    while (page_next_number(&order, &number)) {
        uint32_t place = (uint32_t)steps.count + 1;
        struct schedule_step step = take_next_step(written, find_txn(written, number), places, place);
        vector_push(&steps, step);
    }

    schedule.steps = steps.items;
    schedule.step_count = steps.count;
    json_t *plays = play_all(request, steps.count > 0 ? &schedule : written);
    vector_free(&steps);
    mem_free(places);
    return plays;
}

char *page_play(const char *text, char *algorithms, char *options, int only, const char *order) {
    struct page_request request = {0};
    struct schedule_book book = {0};
    page_request_read(&request, algorithms, options);
    schedule_parse(&book, "editor", text, strlen(text), NULL);
    check_size(&request, &book);

    bool can_play = book.mistake_count == 0 && request.error.length == 0;
    json_t *mistakes = list_mistakes(book.mistakes, book.mistake_count);
    json_t *schedules = json_array();
    json_t *warnings = list_mistakes(book.warnings.items, can_play ? book.warnings.count : 0);
    if (request.error.length > 0) {
        json_array_append_new(mistakes, page_mistake(0, 0, page_string(&request.error)));
    }

    if (can_play) {
        for (size_t i = 0; i < book.count; i++) {
            if (only < 0 || i == (size_t)only) {
                json_array_append_new(schedules, play_in_order(&request, &book.schedules[i], order));
            }
        }
    }

    schedule_book_free(&book);
    page_request_free(&request);
    return page_answer(
        json_pack("{s:o, s:o, s:o}", "mistakes", mistakes, "warnings", warnings, "schedules", schedules));
}
