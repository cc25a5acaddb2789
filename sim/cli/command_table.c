/* command_table.c - the table of commands. */
#include "sim/cli/cli.h"

#include "sim/cli/manual/manual.h"
#include "sim/core/base/text/spelling.h"

const struct cli_command cli_commands[] = {
    {"run", cli_run, &cli_run_parser, "run a workload, an experiment or SQL: table, CSV files, figures",
     "Compare algorithms under load"},
    {"plot", cli_plot, &cli_plot_parser, "draw the figures of a results folder again", NULL},
    {"report", cli_report, &cli_report_parser, "write an HTML report of a results folder, or print its table", NULL},
    {"trace", cli_trace, &cli_trace_parser, "draw the timeline and the wait-for graph of one short run", NULL},
    {"merge", cli_merge, &cli_merge_parser, "join the shards of one experiment", NULL},
    {"storm", cli_storm, &cli_storm_parser, "test the algorithms in small random simulations", NULL},
    {"play", cli_play, &cli_play_parser, "play SQL sessions or a written schedule, step by step",
     "Ask what can go wrong in your SQL"},
    {"explore", cli_explore, &cli_explore_parser, "search all orders of some transactions for what can go wrong", NULL},
    {"plan", cli_plan, &cli_plan_parser, "capacity planning: find the highest load that meets an objective",
     "Ask how much load your SQL carries"},
    {"calibrate", cli_calibrate, &cli_calibrate_parser, "measure your database, and make a config with its costs",
     NULL},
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
        if (spelling_same_name(word, cli_commands[i].name)) {
            return &cli_commands[i];
        }
    }
    return NULL;
}
