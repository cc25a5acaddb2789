/* check.c - `ccsim check SCHEDULE|FILE|-`: judges written schedules (sim/schedules/judge/judge.h). Prints the verdict as text,
 * as JSON or as a graph for graphviz. */
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/cli/cli.h"
#include "sim/cli/commands/check_history.h"
#include "sim/cli/commands/check_text.h"
#include "sim/cli/schedule_input.h"
#include "sim/cli/shipped.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/run/runner.h"
#include "sim/schedules/judge/judge.h"
#include "sim/schedules/judge/operations.h"
#include "sim/schedules/locks/lock_steps.h"
#include "sim/schedules/show/play.h"

enum {
    KEY_JSON = 256,
    KEY_DOT,
    KEY_BRIEF,
    KEY_ALL,
    KEY_REQUIRE,
    KEY_INIT,
    KEY_PRED,
    KEY_SHOW_INPUT,
    SUGGESTION_BYTES = 64,
    STEPS_SHOWN = 200
};

struct check {
    const char *command, *argument;
    bool as_json, as_dot, is_brief, shows_all, show_input;
    int required; /* enum judge_level, or CHECK_NO_LEVEL */
    VECTOR(const char *) inits;
    VECTOR(const char *) predicates;
};

static bool satisfied(const struct check *check, const struct verdict *verdict) {
    return check->required == CHECK_NO_LEVEL ||
           check_level_answer(verdict, (enum judge_level)check->required) == JUDGE_YES;
}

/* --- JSON and graphviz --- */

static json_t *numbers_json(const int64_t *numbers, size_t count) {
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, json_integer(numbers[i]));
    }
    return list;
}

static void add_pair_json(int64_t from, int64_t to, const char *steps, void *user) {
    (void)steps;
    int64_t pair[] = {from, to};
    json_array_append_new(user, numbers_json(pair, 2));
}

static json_t *levels_json(const struct verdict *verdict, check_level_test *test, enum judge_answer answer) {
    json_t *list = json_array();
    for (enum judge_level level = 0; level < JUDGE_LEVELS; level++) {
        if (test(verdict, level) == answer) {
            json_array_append_new(list, json_string(judge_level_names[level]));
        }
    }
    return list;
}

static void set_orders(json_t *object, const struct verdict *verdict) {
    struct judge_orders orders;
    bool is_listed = check_list_orders(verdict, &orders);
    json_t *list = is_listed ? json_array() : json_null();
    for (size_t i = 0; i < orders.count; i++) {
        json_array_append_new(list, numbers_json(&orders.numbers.items[i * verdict->committed], verdict->committed));
    }
    json_object_set_new(object, "equivalent_orders", list);
    json_object_set_new(object, "more_orders", is_listed ? json_boolean(orders.has_more) : json_null());
    vector_free(&orders.numbers);
}

static json_t *locks_json(const struct schedule *schedule) {
    struct lock_verdict locks;
    json_t *object = json_object();
    lock_steps_judge(&locks, schedule);
    for (int rule = 0; rule < LOCK_RULES; rule++) {
        uint32_t step = locks.broken_at[rule];
        json_object_set_new(object, lock_rule_keys[rule],
                            json_pack("{sb so ss}", "holds", step == 0, "step",
                                      step == 0 ? json_null() : json_integer(step), "reason",
                                      text_string(&locks.reasons[rule])));
    }
    json_object_set_new(object, "not_two_phase", numbers_json(locks.not_two_phase.items, locks.not_two_phase.count));
    lock_verdict_free(&locks);
    return object;
}

static void print_json(const struct check *check, const struct schedule_book *book, const struct schedule *schedule,
                       const char *written, const struct verdict *verdict) {
    json_t *object = json_object();
    json_object_set_new(object, "schedule", json_string(written));

    json_t *reasons = json_object();
    for (enum judge_property property = 0; property < JUDGE_PROPERTIES; property++) {
        const char *key = judge_property_keys[property];
        json_object_set_new(object, key, play_json_answer(verdict_answer(verdict, property)));
        json_object_set_new(reasons, key, json_string(check_reason(verdict, property)));
        if (property == JUDGE_CONFLICT_SERIALIZABLE) {
            const char *order_key = verdict->properties[property] == JUDGE_YES ? "serial_order" : "cycle";
            json_object_set_new(object, order_key, numbers_json(verdict->order, verdict->order_count));
        }
    }
    json_t *witnesses = play_json_add_findings(verdict, object);

    json_object_set_new(object, "levels", levels_json(verdict, check_level_answer, JUDGE_YES));
    json_object_set_new(object, "levels_not_judged", levels_json(verdict, check_level_answer, JUDGE_OPEN));
    if (check->required != CHECK_NO_LEVEL) {
        json_object_set_new(object, "required", json_string(judge_level_names[check->required]));
        json_object_set_new(object, "satisfied", json_boolean(satisfied(check, verdict)));
    }
    json_object_set_new(object, "levels_by_locks", levels_json(verdict, check_lock_answer, JUDGE_YES));

    json_t *conflicts = json_array();
    judge_each_conflict(schedule, add_pair_json, conflicts);
    json_object_set_new(object, "conflicts", conflicts);
    json_object_set_new(object, "reasons", reasons);
    json_object_set_new(object, "witnesses", witnesses);
    json_object_set_new(object, "caveats", play_json_caveats(&verdict->caveats));
    json_object_set_new(object, "warnings", schedule_input_warnings(book));
    set_orders(object, verdict);
    if (schedule->lock_count > 0) {
        json_object_set_new(object, "locking", locks_json(schedule));
    }

    json_dumpf(object, stdout, 0);
    putchar('\n');
    json_decref(object);
}

#define CYCLE_STYLE "color=\"#c62828\", fontcolor=\"#c62828\", penwidth=2"

/* The arrows of the verdict's cycle, sorted by their source. */
struct check_cycle {
    struct judge_arrow *arrows;
    size_t count;
};

static int by_source(const void *a, const void *b) {
    const struct judge_arrow *left = a, *right = b;
    if (left->from == right->from) {
        return 0;
    }
    return left->from < right->from ? -1 : 1;
}

static const struct judge_arrow *find_arrow(const struct check_cycle *cycle, int64_t from) {
    return bsearch(&(struct judge_arrow){.from = from}, cycle->arrows, cycle->count, sizeof *cycle->arrows, by_source);
}

static void print_edge(int64_t from, int64_t to, const char *rows, void *cycle) {
    const struct judge_arrow *arrow = find_arrow(cycle, from);
    printf("  T%" PRId64 " -> T%" PRId64 " [label=\"%s\"", from, to, rows);
    if (arrow != NULL && arrow->to == to) {
        printf(", " CYCLE_STYLE);
    }
    puts("];");
}

/* The cycle is empty if the verdict has none. Free its arrows in either case. */
static struct check_cycle cycle_of(const struct verdict *verdict) {
    struct check_cycle cycle = {0};
    if (verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] == JUDGE_NO) {
        cycle.count = verdict->order_count;
    }

    cycle.arrows = mem_new(cycle.count + 1, sizeof *cycle.arrows);
    for (size_t i = 0; i < cycle.count; i++) {
        size_t next = (i + 1) % cycle.count;
        cycle.arrows[i] = (struct judge_arrow){.from = verdict->order[i], .to = verdict->order[next]};
    }
    qsort(cycle.arrows, cycle.count, sizeof *cycle.arrows, by_source);
    return cycle;
}

static void print_dot(const struct schedule *schedule, size_t number, const struct verdict *verdict) {
    printf(
        "digraph schedule_%zu {\n  rankdir=LR;\n  nodesep=0.45;\n  pad=0.2;\n  node [shape=circle, fontname=Helvetica];\n"
        "  edge [fontname=Helvetica, arrowhead=vee];\n",
        number + 1);

    struct check_cycle cycle = cycle_of(verdict);
    for (size_t i = 0; i < verdict->committed; i++) {
        printf("  T%" PRId64, verdict->members[i]);
        if (find_arrow(&cycle, verdict->members[i]) != NULL) {
            printf(" [" CYCLE_STYLE "]");
        }
        puts(";");
    }

    for (size_t i = 0; i < verdict->caveats.count; i++) {
        printf("  // %s\n", text_string(&verdict->caveats.items[i].sentence));
    }
    judge_each_arrow(schedule, print_edge, &cycle);
    puts("}");
    mem_free(cycle.arrows);
}

/* --- reading --- */

/* Reads the input from standard input, a file or the argument itself. Sets *source to its name for messages. */
static bool read_argument(const char *argument, const char **source, struct text *out) {
    if (schedule_input_is_written(argument)) {
        *source = SCHEDULE_ARGUMENT;
        text_add(out, "%s", argument);
        return true;
    }

    *source = argument;
    FILE *file = stdin;
    if (strcmp(argument, "-") != 0) {
        file = fopen(argument, "rb");
    }
    if (file == NULL) {
        fprintf(stderr, "%s: cannot be opened: %s\n", argument, strerror(errno));
        return false;
    }

    bool is_read = schedule_input_read(file, out);
    if (!is_read) {
        fprintf(stderr, "%s: cannot be read: %s\n", argument, strerror(errno));
    }
    if (file != stdin) {
        fclose(file);
    }
    return is_read;
}

/* --- the command --- */

static int judge_one(const struct check *check, const struct schedule_book *book, size_t number, const char *source) {
    const struct schedule *schedule = &book->schedules[number];
    struct verdict verdict;
    if (!judge(&verdict, schedule)) {
        fprintf(stderr, "%s:%" PRIu32 ":1: too much to judge: its steps touch more than %d rows\n", source,
                schedule->line, OPERATIONS_MAX);
        return EXIT_CODE_USAGE;
    }

    SCOPED_TEXT(written);
    schedule_input_add_steps(schedule, check->as_json ? SIZE_MAX : STEPS_SHOWN, &written);
    if (check->as_json) {
        print_json(check, book, schedule, text_string(&written), &verdict);
    } else if (check->as_dot) {
        print_dot(schedule, number, &verdict);
    } else {
        if (book->count > 1) {
            bool is_file = strcmp(source, SCHEDULE_ARGUMENT) != 0 && strcmp(check->argument, "-") != 0;
            if (number > 0) {
                putchar('\n');
            }
            /* A file is named as the user typed it, and not by the path at which it was found. */
            printf("== %s:%" PRIu32 "\n", is_file ? check->argument : source, schedule->line);
        }

        SCOPED_TEXT(out);
        if (check->is_brief) {
            check_brief(schedule, &verdict, &out);
        } else if (check->shows_all) {
            check_text(schedule, text_string(&written), &verdict, check->required, &out);
        } else {
            check_summary(schedule, text_string(&written), &verdict, check->required, &out);
        }
        fputs(text_string(&out), stdout);
    }

    bool broken = !satisfied(check, &verdict);
    verdict_free(&verdict);
    return broken ? EXIT_CODE_BROKEN : EXIT_CODE_DONE;
}

static int judge_book(const struct check *check, const struct schedule_book *book, const char *source) {
    int result = EXIT_CODE_DONE;
    for (size_t i = 0; i < book->count; i++) {
        int one = judge_one(check, book, i, source);
        result = MAX(result, one);
    }

    bool is_full_text = !check->as_json && !check->as_dot && !check->is_brief;
    if (result == EXIT_CODE_USAGE || !is_full_text) {
        return result;
    }
    if (check->shows_all) {
        puts("\n`ccsim help WORD' explains a word or a code, such as cascadeless or P2.");
    } else {
        puts("--all adds reasons, phenomena and levels. `ccsim help WORD' explains a word.");
    }
    return result;
}

static int judge_all(const struct check *check, const char *source, const struct text *text) {
    if (check_is_history(text)) {
        if (check->show_input) {
            printf("# %s is a recorded history, not a schedule\n", source);
            return EXIT_CODE_DONE;
        }
        if (check->is_brief) {
            cli_bad_usage(check->command, "--brief needs a schedule, but %s is a recorded history", source);
        }
        return check_history(source, text, check->required, check->as_json);
    }

    struct schedule_book book = {0};
    struct schedule_header header = {.inits = check->inits.items,
                                     .init_count = check->inits.count,
                                     .predicates = check->predicates.items,
                                     .predicate_count = check->predicates.count,
                                     .is_judged = true};
    schedule_parse(&book, source, text_string(text), text->length, &header);
    if (!check->show_input) {
        for (size_t i = 0; i < book.count && book.mistake_count == 0; i++) {
            /* Records a mistake unless each transaction begins and ends in a valid order. */
            operations_order(&book, source, &book.schedules[i]);
        }
    }

    int result = EXIT_CODE_DONE;
    if (book.mistake_count > 0) {
        result = EXIT_CODE_USAGE;
    } else if (check->show_input) {
        schedule_input_show(&book);
    } else {
        result = judge_book(check, &book, source);
    }

    schedule_input_report(&book); /* the mistakes or warnings */
    schedule_book_free(&book);
    return result;
}

static void take_level(struct check *check, const char *word) {
    for (int level = 0; level < JUDGE_LEVELS; level++) {
        if (strcmp(judge_level_names[level], word) == 0) {
            check->required = level;
            return;
        }
    }
    char suggestion[SUGGESTION_BYTES];
    cli_bad_usage(check->command, "--require: `%s' is not one of ru, rc, rr, si, ser%s", word,
                  text_suggestion(suggestion, sizeof suggestion, word, judge_level_names, JUDGE_LEVELS));
}

static error_t take(int key, char *argument, struct argp_state *state) {
    struct check *check = state->input;
    switch (key) {
    case KEY_JSON: check->as_json = true; return 0;
    case KEY_SHOW_INPUT: check->show_input = true; return 0;
    case KEY_BRIEF: check->is_brief = true; return 0;
    case KEY_ALL: check->shows_all = true; return 0;
    case KEY_DOT: check->as_dot = true; return 0;
    case KEY_REQUIRE: take_level(check, argument); return 0;
    case KEY_INIT: vector_push(&check->inits, argument); return 0;
    case KEY_PRED: vector_push(&check->predicates, argument); return 0;
    case ARGP_KEY_ARG:
        if (check->argument != NULL) {
            cli_bad_usage(check->command,
                          "more than one schedule or file given. Put the steps of a schedule in quotes");
        }
        check->argument = argument;
        return 0;
    default: return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp_option check_options[] = {
    {.doc = "Input:"},
    {.name = "init",
     .key = KEY_INIT,
     .arg = "x=10,y=20",
     .doc = "the rows that exist at the start and their values (default: every row named, with 0)"},
    {.name = "pred", .key = KEY_PRED, .arg = "P:v%3=0", .doc = "the condition of predicate P (default: every row)"},
    {.name = "show-input", .key = KEY_SHOW_INPUT, .doc = SCHEDULE_INPUT_HELP},
    {.doc = "Output:"},
    {.name = "all",
     .key = KEY_ALL,
     .doc = "also print every reason, the serial orders, the phenomena and the isolation levels"},
    {.name = "brief", .key = KEY_BRIEF, .doc = "answer in three lines"},
    {.name = "json", .key = KEY_JSON, .doc = "print one line of JSON for each schedule"},
    {.name = "dot",
     .key = KEY_DOT,
     .doc = "print the conflict graph (precedence graph) for graphviz: | dot -Tsvg > graph.svg"},
    {.name = "require",
     .key = KEY_REQUIRE,
     .arg = "ru|rc|rr|si|ser",
     .doc =
         "exit with 1 unless this isolation level, defined by outcome, allows every schedule; \"not judged\" also exits with 1"},
    {0},
};
const struct argp cli_check_parser = {
    .options = check_options,
    .parser = take,
    .args_doc = "SCHEDULE|NAME|FILE|-",
    .doc = "Judges whether a written schedule is serializable, recoverable and strict, and names its anomalies.\n\n"
           "  ccsim check 'r1(x) r2(x) w1(x) w2(x) c1 c2'\n"
           "  ccsim check last_seat --all\v"
           "`-' reads standard input; a file holds one schedule on each line, one step on each line, or a table with "
           "one column per transaction. `ccsim list schedules' shows the names of the prepared schedules.\n\n"
           "Steps: r1(x) read, w1(x) w1(x,5) w1(x,+=5) write, c1 commit, a1 roll back, q1(P) read where predicate P "
           "holds, i1(z,5) d1(x) insert, delete, u1(x) s1(x) read for update, for share, p1(s) f1(s) savepoint and "
           "back to it; the number names the transaction. If a schedule has no c and no a, all transactions commit "
           "at the end. Textbook forms such as R1(A), r1[x] and T1:R(A) are accepted too. Lock steps such as sl1(x), "
           "xl1(x) and lock-S(A) are judged for two-phase locking. In a schedule with lock steps, u1(x) unlocks.",
};

static void check_flags(const struct check *check) {
    if (check->as_json && check->as_dot) {
        cli_bad_usage(check->command, "use --json or --dot, not both");
    }

    bool has_other_output = check->as_json || check->as_dot || check->show_input;
    if (check->is_brief && has_other_output) {
        cli_bad_usage(check->command, "use --brief without --json, --dot and --show-input");
    }
    if (check->is_brief && check->shows_all) {
        cli_bad_usage(check->command, "use --brief or --all, not both");
    }

    bool needs_verdict = check->as_json || check->as_dot || check->required != CHECK_NO_LEVEL;
    if (check->show_input && needs_verdict) {
        cli_bad_usage(check->command, "--show-input judges nothing. Use it without --json, --dot and --require");
    }
}

int cli_check(int argc, char **argv) {
    struct check check = {.command = argv[0], .required = CHECK_NO_LEVEL};
    cli_parse(&cli_check_parser, argc, argv, &check);
    if (check.argument == NULL) {
        cli_bad_usage(check.command, "no schedule given");
    }
    check_flags(&check);

    const char *input = shipped_resolve(check.command, SHIPPED_SCHEDULE, check.argument);
    const char *source = NULL;
    SCOPED_TEXT(text);
    int result = EXIT_CODE_USAGE;
    if (read_argument(input, &source, &text)) {
        result = judge_all(&check, source, &text);
    }

    vector_free(&check.inits);
    vector_free(&check.predicates);
    return result;
}
