/* play.c - ccsim play SCHEDULE|FILE: feeds written schedules to algorithms, step by step. */
#include "sim/lab/play.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/cc/cc.h"
#include "sim/cli/cli.h"
#include "sim/cli/schedule_input.h"
#include "sim/lab/lab.h"

enum {
    KEY_ALGORITHM = 'a',
    KEY_INIT = 'i',
    KEY_PRED = 'p',
    KEY_SET = 's',
    KEY_JSON = 256,
    KEY_LOCKS,
    KEY_SQL,
    KEY_DOT,
    KEY_SHOW_INPUT
};

struct request {
    const char *command, *source;
    struct cli_algorithms algorithms;
    VECTOR(const char *) inits;
    VECTOR(const char *) predicates;
    VECTOR(const char *) settings;
    bool json, locks, sql, dot, show_input;
};

/* ---- The algorithms' options ---- */

/* The option's name if `key` applies to this algorithm, else NULL. `2pl.victim` applies only to 2pl, and `victim` to
 * every algorithm. */
static const char *key_for(const struct cc_ops *algorithm, const char *key) {
    size_t length = strlen(algorithm->name);
    if (strncmp(key, algorithm->name, length) == 0 && key[length] == '.') {
        return key + length + 1;
    }
    return strchr(key, '.') == NULL ? key : NULL;
}

/* Applies KEY=VALUE to `values`. Returns false if the algorithm has no such option. */
static bool set_option(const struct request *request, const struct cc_ops *algorithm, const char *setting,
                       void *values) {
    char *key = mem_string(setting);
    size_t length = strcspn(key, "=");
    if (key[length] == '\0') {
        cli_bad_usage(request->command, "--set: `%s' has no `='", setting);
    }
    key[length] = '\0';
    const char *name = key_for(algorithm, text_trim(key));
    const struct option *option = NULL;
    if (name != NULL && algorithm->options != NULL) {
        option = option_find(algorithm->options, name);
    }
    struct text error = {0};
    if (option != NULL && !option_parse(option, text_trim(&key[length + 1]), values, &error)) {
        cli_bad_usage(request->command, "--set %s: %s", setting, text_string(&error));
    }
    mem_free(key);
    return option != NULL;
}

static void *options_of(const struct request *request, const struct cc_ops *algorithm) {
    if (algorithm->options == NULL) {
        return NULL;
    }
    void *values = mem_new(1, algorithm->options->size);
    options_default(algorithm->options, values);
    for (size_t i = 0; i < request->settings.count; i++) {
        (void)set_option(request, algorithm, request->settings.items[i], values);
    }
    return values;
}

static void check_settings(const struct request *request) {
    for (size_t i = 0; i < request->settings.count; i++) {
        bool known = false;
        for (size_t k = 0; k < request->algorithms.count; k++) {
            const struct cc_ops *algorithm = request->algorithms.items[k];
            void *values = mem_new(1, algorithm->options != NULL ? algorithm->options->size : 1);
            known = set_option(request, algorithm, request->settings.items[i], values) || known;
            mem_free(values);
        }
        if (!known) {
            cli_bad_usage(request->command, "--set %s: none of the algorithms has such an option",
                          request->settings.items[i]);
        }
    }
}

/* ---- The schedules ---- */

/* Whether the argument is itself a schedule. An existing file of that name takes precedence. */
static bool is_written(const char *source) { return access(source, F_OK) != 0 && schedule_looks_like(source); }

static bool read_stream(FILE *stream, struct text *out) {
    char buffer[4096];
    size_t count;
    while ((count = fread(buffer, 1, sizeof buffer, stream)) > 0) {
        text_add_bytes(out, buffer, count);
    }
    return ferror(stream) == 0;
}

static void read_source(const struct request *request, struct text *out) {
    const char *source = request->source;
    if (strcmp(source, "-") == 0) {
        if (!read_stream(stdin, out)) {
            cli_bad_usage(request->command, "cannot read standard input: %s", strerror(errno));
        }
        return;
    }
    FILE *file = is_written(source) ? NULL : fopen(source, "r");
    if (file != NULL) {
        bool good = read_stream(file, out);
        int problem = errno;
        fclose(file);
        if (!good) {
            cli_bad_usage(request->command, "cannot read %s: %s", source, strerror(problem));
        }
    } else if (is_written(source)) {
        text_add(out, "%s", source);
    } else {
        cli_bad_usage(request->command, "%s: %s (a schedule has steps such as r1(x))", source, strerror(errno));
    }
}

static const char *source_name(const struct request *request) {
    if (strcmp(request->source, "-") == 0) {
        return "standard input";
    }
    return is_written(request->source) ? SCHEDULE_ARGUMENT : request->source;
}

static bool parse_schedules(const struct request *request, struct schedule_book *book) {
    struct text text = {0};
    struct schedule_header header = {.inits = request->inits.items,
                                     .init_count = request->inits.count,
                                     .predicates = request->predicates.items,
                                     .predicate_count = request->predicates.count};
    read_source(request, &text);
    schedule_parse(book, source_name(request), text_string(&text), text.length, &header);
    text_free(&text);
    return book->mistake_count == 0;
}

/* ---- Levels ---- */

static void refuse_step(const struct request *request, const struct schedule_step *step, const char *name,
                        unsigned levels) {
    fprintf(stderr, "%s:%" PRIu32 ":%" PRIu32 ": %.*s asks for ", source_name(request), step->line, step->column,
            (int)step->length, step->text);
    if (step->kind == SCHEDULE_LOCK_TABLE) {
        fprintf(stderr, "LOCK TABLE, which %s does not have. Choose postgres-rc, postgres-rr or postgres-ser\n", name);
        return;
    }
    struct text list = {0};
    level_list(levels, &list);
    fprintf(stderr, "%s, which %s cannot run; it can run %s\n", level_names[step->level - 1], name, text_string(&list));
    text_free(&list);
}

/* Removes the algorithms that lack an isolation level or a LOCK TABLE that the schedules request. This is an error
 * unless the user chose `all`. */
static bool check_levels(struct request *request, const struct schedule_book *book) {
    bool good = true;
    size_t kept = 0;
    for (size_t k = 0; k < request->algorithms.count; k++) {
        const struct cc_ops *algorithm = request->algorithms.items[k];
        const struct schedule_step *step = NULL;
        void *options = options_of(request, algorithm);
        unsigned levels = cc_levels(algorithm, options);
        mem_free(options);
        for (size_t i = 0; step == NULL && i < book->count; i++) {
            step = play_cannot_run(&book->schedules[i], algorithm, levels);
        }
        if (step == NULL) {
            request->algorithms.items[kept++] = algorithm;
        } else if (!request->algorithms.all) {
            refuse_step(request, step, algorithm->name, levels);
            good = false;
        }
    }
    request->algorithms.count = kept;
    return good;
}

/* ---- Playing ---- */

static void show(const struct request *request, const struct schedule_book *book, const struct play *play, bool first) {
    struct text out = {0};
    if (request->json) {
        json_t *object = play_json(play, request->locks);
        if (request->sql) {
            play_json_add_sql(play, object);
        }
        json_object_set_new(object, "warnings", schedule_input_warnings(book));
        json_dumpf(object, stdout, 0);
        putchar('\n');
        json_decref(object);
    } else if (request->dot) {
        play_dot(play, &out);
    } else {
        text_add(&out, "%s", first ? "" : "\n");
        play_table(play, request->locks, request->sql, &out);
    }
    fputs(text_string(&out), stdout);
    text_free(&out);
}

/* Returns false if an algorithm lost a wake-up. */
static bool play_one(const struct request *request, const struct schedule_book *book, size_t number) {
    const struct schedule *schedule = &book->schedules[number];
    size_t count = request->algorithms.count;
    bool table = !request->json && !request->dot;
    struct play *plays = mem_new(count, sizeof *plays);
    if (table && book->count > 1) {
        printf("%s== %s:%" PRIu32 "\n", number > 0 ? "\n" : "", source_name(request), schedule->line);
    }
    for (size_t i = 0; i < count; i++) {
        const struct cc_ops *algorithm = request->algorithms.items[i];
        void *options = options_of(request, algorithm);
        play_record(&plays[i], schedule, algorithm, options, (request->locks ? PLAY_RECORD_MOMENTS : 0u) | (request->json ? PLAY_RECORD_STORY : 0u));
        show(request, book, &plays[i], i == 0);
        mem_free(options);
    }
    if (count > 1 && table) {
        struct text out = {0};
        play_comparison(plays, count, &out);
        printf("\n%s", text_string(&out));
        text_free(&out);
    }
    bool sound = true;
    for (size_t i = 0; i < count; i++) {
        if (plays[i].lost_wake.length > 0) {
            fflush(stdout);
            fprintf(stderr, "ccsim play: %s\n", text_string(&plays[i].lost_wake));
            sound = false;
        }
        play_free(&plays[i]);
    }
    mem_free(plays);
    return sound;
}

/* ---- The command ---- */

static error_t take(int key, char *argument, struct argp_state *state) {
    struct request *request = state->input;
    switch (key) {
    case KEY_ALGORITHM: cli_add_algorithms(request->command, argument, &request->algorithms); return 0;
    case KEY_INIT: vector_push(&request->inits, argument); return 0;
    case KEY_PRED: vector_push(&request->predicates, argument); return 0;
    case KEY_SET: vector_push(&request->settings, argument); return 0;
    case KEY_JSON: request->json = true; return 0;
    case KEY_LOCKS: request->locks = true; return 0;
    case KEY_SHOW_INPUT: request->show_input = true; return 0;
    case KEY_SQL: request->sql = true; return 0;
    case KEY_DOT: request->dot = true; return 0;
    case ARGP_KEY_ARG:
        if (request->source != NULL) {
            cli_bad_usage(request->command, "unexpected argument `%s'. Give one schedule at a time, in quotes",
                          argument);
        }
        request->source = argument;
        return 0;
    case ARGP_KEY_NO_ARGS: cli_bad_usage(request->command, "no schedule given");
    default: return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp_option play_options[] = {
    {"algorithm", KEY_ALGORITHM, "NAME,...|all", 0,
     "the algorithms that run the schedule, one after another (default: 2pl)", 0},
    {"init", KEY_INIT, "x=10,y=20", 0, "the rows that exist at the start and their values. All other rows are absent",
     0},
    {"pred", KEY_PRED, "'P: v%3=0'", 0, "the condition of predicate P", 0},
    {"set", KEY_SET, "KEY=VALUE", 0, "set an option for all algorithms (victim=oldest) or for one (2pl.victim=oldest)",
     0},
    {"json", KEY_JSON, NULL, 0, "print one line of JSON for each algorithm", 0},
    {"locks", KEY_LOCKS, NULL, 0, "show the lock table after each step", 0},
    {"sql", KEY_SQL, NULL, 0, "show the SQL of each step, and the error messages of a real engine", 0},
    {"dot", KEY_DOT, NULL, 0, "print the wait-for graph for graphviz instead of the table", 0},
    {"show-input", KEY_SHOW_INPUT, NULL, 0, SCHEDULE_INPUT_HELP, 0},
    {0},
};
static const struct argp parser = {
    .options = play_options,
    .parser = take,
    .args_doc = "SCHEDULE|FILE|-",
    .doc = "Feeds a written schedule, such as 'r1(x) w2(x,5) c2 w1(x,$x+1) c1', to algorithms step by "
           "step. Shows the result of each step, the waits, the aborts with their reasons, and the final "
           "state."
           "\v"
           "While a transaction waits, its later steps are put off. An aborted transaction skips its steps "
           "until it begins again with a step such as b1. Writes without a value, such as w1(x), write "
           "101, 102, ... in T1 and 201, 202, ... in T2. Steps take no time. Timeouts fire only when no "
           "step can run."};

int cli_play(int argc, char **argv) {
    struct request request = {.command = argv[0]};
    struct schedule_book book = {0};
    cli_parse(&parser, argc, argv, &request);
    if (request.algorithms.count == 0) {
        cli_add_algorithms(request.command, "2pl", &request.algorithms);
    }
    check_settings(&request);
    if (request.json && request.dot) {
        cli_bad_usage(request.command, "use --json or --dot, not both");
    }
    if (request.sql && (request.dot || request.show_input)) {
        cli_bad_usage(request.command, "--dot and --show-input print no SQL. Use --sql without them");
    }
    if (request.show_input && (request.json || request.dot)) {
        cli_bad_usage(request.command, "--show-input plays nothing. Use it without --json and --dot");
    }
    bool good = parse_schedules(&request, &book) && check_levels(&request, &book);
    if (good && request.show_input) {
        schedule_input_show(&book);
    }
    bool sound = true;
    for (size_t i = 0; good && !request.show_input && i < book.count; i++) {
        sound = play_one(&request, &book, i) && sound;
    }
    schedule_input_report(&book);
    schedule_book_free(&book);
    vector_free(&request.algorithms);
    vector_free(&request.inits);
    vector_free(&request.predicates);
    vector_free(&request.settings);
    return !good ? LAB_USAGE : sound ? LAB_DONE : LAB_BROKEN;
}
