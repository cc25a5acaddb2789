/* usage.c - the table of commands, and usage errors. */
#include "sim/cli/cli.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/manual/manual.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/text.h"
#include "sim/experiments/run/runner.h"

const char *cli_program = "ccsim";
const char cli_about[] =
    "A deterministic simulator of database concurrency control. It compares algorithms under load. For your own SQL, "
    "it says what can go wrong and how much load the database carries.";
const char cli_exit_codes[] =
    "0 done; 1 an algorithm broke its promise or a check failed; 2 bad usage or config; "
    "3 not complete (disk full, no gnuplot, a worker crashed), and the message says how to finish; "
    "130 interrupted, finished runs are kept.";

const struct argp_option cli_common_options[] = {
    {.name = "help", .key = '?', .doc = "describe the arguments and flags"},
    {.name = "usage", .doc = "print a short usage message"},
    {.name = "version", .key = 'V', .doc = "print the program's version"},
    {0},
};

const struct cli_command cli_commands[] = {
    {"run", cli_run, &cli_run_parser, "run a workload or an experiment: table, CSV files, figures",
     "Compare algorithms under load"},
    {"plot", cli_plot, &cli_plot_parser, "draw the figures of a results folder again", NULL},
    {"report", cli_report, &cli_report_parser, "write an HTML report of a results folder, or print its table", NULL},
    {"trace", cli_trace, &cli_trace_parser, "draw the timeline and the wait-for graph of one short run", NULL},
    {"merge", cli_merge, &cli_merge_parser, "join the shards of one experiment", NULL},
    {"storm", cli_storm, &cli_storm_parser, "test the algorithms in small random simulations", NULL},
    {"play", cli_play, &cli_play_parser, "play SQL sessions or a written schedule, step by step",
     "Ask what can go wrong in your SQL"},
    {"explore", cli_explore, &cli_explore_parser, "search all orders of some transactions for what can go wrong", NULL},
    {"calibrate", cli_calibrate, &cli_calibrate_parser, "measure your database, and make a config with its costs",
     "Ask how much load your SQL carries (also `run FILE.sql')"},
    {"plan", cli_plan, &cli_plan_parser, "capacity planning: find the highest load that meets an objective", NULL},
    {"check", cli_check, &cli_check_parser, "judge a written schedule: serializability, recovery, anomalies",
     "Teach a class"},
    {"exercises", cli_exercises, &cli_exercises_parser, "write homework with solutions, and mark the answers", NULL},
    {"list", cli_list, &cli_list_parser, "list the experiments, algorithms, metrics, options and more",
     "Find examples and explanations"},
    {"copy", cli_copy, &cli_copy_parser, "copy an experiment, an example or the skeleton of an algorithm", NULL},
    {"help", cli_help, &cli_help_parser, "explain a command, key, algorithm, workload, metric or term", NULL},
};
const size_t cli_command_count = sizeof cli_commands / sizeof cli_commands[0];

const struct cli_command *cli_find_command(const char *word) {
    for (size_t i = 0; i < cli_command_count; i++) {
        if (manual_same_name(word, cli_commands[i].name)) {
            return &cli_commands[i];
        }
    }
    return NULL;
}

_Noreturn void cli_bad_usage(const char *command, const char *format, ...) {
    va_list arguments;
    fprintf(stderr, "%s: ", command);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fprintf(stderr, "\nTry `%s --help' for more information.\n", command);
    exit(EXIT_CODE_USAGE);
}

const char *cli_first_given(const struct cli_conflict *flags) {
    for (const struct cli_conflict *flag = flags; flag->name != NULL; flag++) {
        if (flag->is_given) {
            return flag->name;
        }
    }
    return NULL;
}

char *cli_keep(const char *format, ...) {
    static VECTOR(char *) kept;
    va_list arguments;
    va_start(arguments, format);
    size_t size = (size_t)vsnprintf(NULL, 0, format, arguments) + 1;
    va_end(arguments);

    char *text = mem_new(size, 1);
    va_start(arguments, format);
    vsnprintf(text, size, format, arguments);
    va_end(arguments);
    vector_push(&kept, text);
    return text;
}

int64_t cli_whole(const char *command, const char *option, const char *text, int64_t low, int64_t high) {
    int64_t value;
    if (!text_parse_integer(text, &value) || value < low || value > high) {
        cli_bad_usage(command, "%s: `%s' is not a whole number from %" PRId64 " to %" PRId64, option, text, low, high);
    }
    return value;
}
