/* exercises_command.c - `ccsim exercises`: writes a sheet and its solutions, or marks answers. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "sim/cli/cli.h"
#include "sim/cli/exercises/exercises_marks.h"
#include "sim/cli/manual/manual.h"
#include "sim/core/base/text/spelling.h"
#include "sim/schedules/homework/exercise_sheet.h"
#include "sim/system/jsonout.h"
#include "sim/system/outfile.h"
#include "sim/system/ownership.h"
#include "sim/system/seal.h"

enum { KEY_TOPIC = 256, KEY_TXNS, KEY_STEPS, KEY_SEED, KEY_FORMAT, KEY_MARK, KEY_JSON };

struct exercises_arguments {
    const char *command, *folder, *sheet;
    struct exercise_request request;
    enum exercise_format format;
    VECTOR(const char *) answer_files;
    bool json, has_sheet_flag;
};

static const struct argp_option options[] = {
    {.doc = "Exercises:"},
    {"topic", KEY_TOPIC, "TOPIC,...", 0,
     "serializability, recoverability, locking (two-phase), deadlocks, timestamps, validation, snapshots, or all "
     "of these seven (all, the default). Further topics: wait-die, wound-wait, intention-locks",
     0},
    {"count", 'n', "N", 0, "the number of exercises (default: 14)", 0},
    {"transactions", KEY_TXNS, "N", 0, "transactions in a schedule, from 2 to 6 (default: 3)", 0},
    {"steps", KEY_STEPS, "N", 0,
     "reads and writes, or lock requests, in a schedule, 2 to 4 for each transaction (default: 2 for each, and 2 more)",
     0},
    {"seed", KEY_SEED, "N", 0, "another seed gives other exercises (default: 1)", 0},
    {.doc = "Output:"},
    {"format", KEY_FORMAT, "html|latex|markdown", 0, "the format of both sheets (default: html)", 0},
    {"output", 'o', "DIR", 0, "the folder for both sheets (default: the current folder)", 0},
    {"json", KEY_JSON, NULL, 0, "print the names of the sheets, or the marks, as one JSON object", 0},
    {.doc = "Marking:"},
    {"mark", KEY_MARK, "FILE", 0, "mark the ANSWERS to the exercises on this saved sheet", 0},
    {0}};

static unsigned topic_named(const char *command, const char *word) {
    static const char *const others[EXERCISE_TOPICS] = {
        "serialisability", "recovery", "2pl", "deadlock", "to", "occ", "si", "waitdie", "woundwait", "intention"};
    const char *names[EXERCISE_TOPICS];
    for (unsigned i = 0; i < EXERCISE_TOPICS; i++) {
        names[i] = exercise_topics[i].name;
        if (spelling_same_name(word, names[i]) || spelling_same_name(word, exercise_topics[i].title) ||
            spelling_same_name(word, others[i])) {
            return 1U << i;
        }
    }

    if (!spelling_same_name(word, "all")) {
        char suggestion[64];
        cli_bad_usage(command, "--topic: there is no topic `%s'%s", word,
                      text_suggestion(suggestion, sizeof suggestion, word, names, EXERCISE_TOPICS));
    }
    return EXERCISE_DEFAULT_TOPICS;
}

static enum exercise_format format_named(const char *command, const char *word) {
    for (int i = 0; i < EXERCISE_FORMATS; i++) {
        if (spelling_same_name(word, exercise_format_names[i]) ||
            spelling_same_name(word, exercise_format_endings[i])) {
            return (enum exercise_format)i;
        }
    }
    cli_bad_usage(
        command, "--format: `%s' is not html, latex or markdown%s", word,
        spelling_same_name(word, "pdf") ? ". For a PDF, print the HTML sheet, or run pdflatex on the LaTeX sheet" : "");
}

static error_t parse(int key, char *text, struct argp_state *state) {
    struct exercises_arguments *arguments = state->input;
    struct exercise_request *request = &arguments->request;
    const char *command = arguments->command;
    switch (key) {
    case KEY_JSON: arguments->json = true; return 0;
    case KEY_MARK: arguments->sheet = cli_require_name(command, "--mark: the sheet's", text); return 0;
    case ARGP_KEY_ARG: vector_push(&arguments->answer_files, text); return 0;
    case KEY_TOPIC:
        while (text != NULL) {
            request->topics |= topic_named(command, text_trim(strsep(&text, ",")));
        }
        break;
    case 'n': request->count = (int)cli_whole(command, "--count", text, 1, EXERCISE_COUNT_MAX); break;
    case KEY_TXNS: request->txns = (int)cli_whole(command, "--transactions", text, 2, EXERCISE_TXNS_MAX); break;
    case KEY_STEPS: request->accesses = (int)cli_whole(command, "--steps", text, 1, 1000); break;
    case KEY_SEED: request->seed = (uint64_t)cli_whole(command, "--seed", text, 0, INT64_MAX); break;
    case KEY_FORMAT: arguments->format = format_named(command, text); break;
    case 'o': arguments->folder = cli_require_name(command, "-o: the folder's", text); break;
    default: return ARGP_ERR_UNKNOWN;
    }
    arguments->has_sheet_flag = true; /* the cases that also suit --mark have returned above */
    return 0;
}

const struct argp cli_exercises_parser = {
    .options = options,
    .parser = parse,
    .args_doc = "[ANSWERS_FILE...]",
    .doc = "Writes a sheet of exercises and a sheet of solutions, or marks the answers.\n\n"
           "  ccsim exercises --topic serializability --count 6 --seed 7\n"
           "  ccsim exercises --topic deadlocks --format latex -o week3\v"
           "The sheets are exercises.html and solutions.html. About half of the answers are yes. With --mark, ccsim "
           "reads a saved sheet and marks one file of answers for each student. Every valid serial order or cycle is "
           "accepted."};

static void complete_request(const char *command, struct exercise_request *request) {
    /* `topics` has one bit for each topic, and is 0 without --topic. Snapshots are impossible with 2 transactions. A
     * request for all topics skips them, but naming them is an error. */
    unsigned impossible = request->txns == 2 ? 1U << EXERCISE_SNAPSHOTS : 0;
    unsigned all = EXERCISE_DEFAULT_TOPICS;
    bool wants_all = request->topics == 0 || (request->topics & all) == all;
    if (wants_all) {
        request->topics = (request->topics | all) & ~impossible;
    }
    if ((request->topics & impossible) != 0) {
        cli_bad_usage(command, "snapshots need at least 3 transactions. If only 2 overlap, the order of their steps "
                               "does not change the answer");
    }

    int steps_min = request->txns * EXERCISE_ACCESSES_MIN;
    int steps_max = request->txns * EXERCISE_ACCESSES_MAX;
    bool uses_default_steps = request->accesses == 0;
    if (uses_default_steps) {
        request->accesses = steps_min + 2;
    }
    if (request->accesses < steps_min || request->accesses > steps_max) {
        cli_bad_usage(command, "--steps: %d transactions need from %d to %d steps. --transactions changes their number",
                      request->txns, steps_min, steps_max);
    }
}

/* Adds the command in lines that fit a printed page. */
static void add_command(const struct exercise_request *request, struct text *out) {
    text_add(out, "ccsim exercises --seed %" PRIu64 " --count %d --transactions %d --steps %d", request->seed,
             request->count, request->txns, request->accesses);
    if (request->topics == EXERCISE_DEFAULT_TOPICS) {
        return;
    }

    enum { TOPICS_PER_LINE = 4 };
    int named = 0;
    for (int i = 0; i < EXERCISE_TOPICS; i++) {
        if ((request->topics & (1U << i)) != 0) {
            const char *separator = named % TOPICS_PER_LINE == 0 ? " \\\n  --topic " : ",";
            text_add(out, "%s%s", separator, exercise_topics[i].name);
            named++;
        }
    }
}

/* Marking needs the sheet that was handed out, and only its solutions record how to write it again. */
static void note_replaced(const char *solutions_path, const char *command) {
    char *content = outfile_load(solutions_path);
    const char *old = content != NULL ? strstr(content, "ccsim exercises --seed") : NULL;
    if (old != NULL) {
        /* The command ends at a tag, or with the first line that no backslash continues. */
        size_t length = strcspn(old, "<\n");
        while (old[length] == '\n' && old[length - 1] == '\\') {
            length += 1 + strcspn(old + length + 1, "<\n");
        }

        if (length != strlen(command) || strncmp(old, command, length) != 0) {
            fprintf(stderr, "ccsim: note: this replaces other exercises. To get them back: %.*s\n", (int)length, old);
        }
    }
    mem_free(content);
}

/* Returns the path of a sheet. It stays valid until the program ends. */
static const char *path_of(const struct exercises_arguments *arguments, const char *name) {
    const char *folder = arguments->folder;
    const char *ending = exercise_format_endings[arguments->format];
    if (folder == NULL) {
        return cli_keep("%s.%s", name, ending);
    }
    const char *slash = folder[strlen(folder) - 1] == '/' ? "" : "/";
    return cli_keep("%s%s%s.%s", folder, slash, name, ending);
}

static enum exit_code save_sheet(const char *path, enum exercise_format format, struct text *content) {
    /* LaTeX gets the seal of a PDF, because % begins a comment in both. */
    seal_add(content, format == EXERCISE_LATEX ? "pdf" : "html");
    return ownership_save(path, OWNERSHIP_SHEET, content);
}

/* Writes neither file unless both may be written. */
static enum exit_code save(const struct exercises_arguments *arguments, const char *command, struct text *exercises,
                           struct text *solutions) {
    const char *exercises_path = path_of(arguments, "exercises");
    const char *solutions_path = path_of(arguments, "solutions");
    SCOPED_TEXT(error);
    if (!ownership_allows(exercises_path, OWNERSHIP_SHEET, &error) ||
        !ownership_allows(solutions_path, OWNERSHIP_SHEET, &error)) {
        fprintf(stderr, "ccsim: %s\n", error.bytes);
        return EXIT_CODE_USAGE;
    }

    bool created;
    if (arguments->folder != NULL && !outfile_make_folder(arguments->folder, &created)) {
        fprintf(stderr, "ccsim: cannot create the folder %s: %s\n", arguments->folder, strerror(errno));
        return EXIT_CODE_INCOMPLETE;
    }
    if (ownership_holds(solutions_path, OWNERSHIP_SHEET)) {
        note_replaced(solutions_path, command);
    }

    enum exit_code end = save_sheet(exercises_path, arguments->format, exercises);
    if (end == EXIT_CODE_DONE) {
        end = save_sheet(solutions_path, arguments->format, solutions);
    }
    if (end != EXIT_CODE_DONE) {
        return end;
    }

    struct jsonout_files files;
    jsonout_files_open(&files, arguments->json);
    fprintf(files.stream, "%s\n%s\n", exercises_path, solutions_path);
    jsonout_files_close(&files);
    return EXIT_CODE_DONE;
}

static enum exit_code write_sheets(const struct exercises_arguments *arguments) {
    struct exercise_sheet sheet = {0};
    SCOPED_TEXT(error);
    if (!exercise_draw(&arguments->request, &sheet, &error)) {
        fprintf(stderr, "ccsim: %s. Ask for fewer, or raise --steps or --transactions\n", error.bytes);
        vector_free(&sheet);
        return EXIT_CODE_USAGE;
    }

    SCOPED_TEXT(command);
    SCOPED_TEXT(exercises);
    SCOPED_TEXT(solutions);
    add_command(&arguments->request, &command);
    exercise_sheet_write(&sheet, arguments->format, &exercises);
    exercise_sheet_write_solutions(&sheet, arguments->format, command.bytes, &solutions);
    vector_free(&sheet);
    return save(arguments, command.bytes, &exercises, &solutions);
}

int cli_exercises(int argc, char **argv) {
    struct exercises_arguments arguments = {.command = argv[0], .request = {.seed = 1, .count = 14, .txns = 3}};
    cli_parse(&cli_exercises_parser, argc, argv, &arguments);

    bool marks_answers = arguments.sheet != NULL;
    if (!marks_answers && arguments.answer_files.count > 0) {
        cli_bad_usage(argv[0],
                      "unexpected argument `%s'. Choose a topic with --topic, or mark answers with --mark SHEET",
                      arguments.answer_files.items[0]);
    }
    if (!marks_answers) {
        complete_request(argv[0], &arguments.request);
        return (int)write_sheets(&arguments);
    }

    if (arguments.answer_files.count == 0) {
        cli_bad_usage(argv[0], "--mark needs the sheet and then the answers: --mark exercises.html answers.txt");
    }
    if (arguments.has_sheet_flag) {
        cli_bad_usage(argv[0], "--mark reads the exercises from the sheet, and takes no other flag but --json");
    }
    enum exit_code end =
        exercises_mark(arguments.sheet, arguments.answer_files.items, arguments.answer_files.count, arguments.json);
    vector_free(&arguments.answer_files);
    return (int)end;
}
