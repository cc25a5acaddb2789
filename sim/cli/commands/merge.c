/* merge.c - ccsim merge DIR...: joins the shards of one experiment. */
#include <string.h>

#include "sim/cli/cli.h"
#include "sim/cli/style_flags.h"
#include "sim/cli/table_flags.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/run/runner.h"

enum { KEY_NO_PLOT = 256 };

static const struct argp_option options[] = {
    {.doc = "Output:"},
    {"output", 'o', "DIR", 0,
     "write the result files to DIR (default: the input folder, or results/CONFIG if there are several)", 0},
    {"quiet", 'q', NULL, 0, "do not print the table", 0},
    TABLE_FLAGS,
    {.doc = "Figures:"},
    {"no-plot", KEY_NO_PLOT, NULL, 0, "draw no figures", 0},
    STYLE_FLAGS,
    {0}};

struct merge_arguments {
    struct picture_style style;
    struct export_request table;
    VECTOR(const char *) folders;
    const char *folder, *command;
    bool quiet, no_plot;
};

static error_t parse(int key, char *text, struct argp_state *state) {
    struct merge_arguments *arguments = state->input;
    if (style_flags_take(&arguments->style, arguments->command, key, text)) {
        return 0;
    }

    switch (key) {
    case 'o': arguments->folder = cli_require_name(arguments->command, "-o: the folder's", text); break;
    case TABLE_KEY_FORMAT:
    case TABLE_KEY_JSON:
    case TABLE_KEY_METRICS: table_flags_take(arguments->command, key, text, &arguments->table); break;
    case 'q': arguments->quiet = true; break;
    case KEY_NO_PLOT: arguments->no_plot = true; break;
    case ARGP_KEY_ARG: vector_push(&arguments->folders, text); break;
    case ARGP_KEY_NO_ARGS: cli_bad_usage(arguments->command, "no folder given");
    default: return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

const struct argp cli_merge_parser = {
    .options = options,
    .parser = parse,
    .args_doc = "DIR...",
    .doc = "Joins the shards of one experiment.\n\n"
           "  ccsim run hot_row_minimal --shard 1/2 -o part1\n"
           "  ccsim run hot_row_minimal --shard 2/2 -o part2\n"
           "  ccsim merge part1 part2 -o whole\v"
           "The result files are the same as those of a single `ccsim run'. If runs are missing, merge names the "
           "shard to compute and exits with 3."};

int cli_merge(int argc, char **argv) {
    struct merge_arguments arguments = {.command = argv[0]};
    cli_parse(&cli_merge_parser, argc, argv, &arguments);
    table_flags_check(arguments.command, &arguments.table);

    struct merge_request request = {.folders = arguments.folders.items,
                                    .folder_count = arguments.folders.count,
                                    .folder = arguments.folder,
                                    .quiet = arguments.quiet,
                                    .style = arguments.style,
                                    .table = arguments.table,
                                    .plot = !arguments.no_plot};
    enum exit_code end = runner_merge(&request);
    vector_free(&arguments.folders);
    return (int)end;
}
