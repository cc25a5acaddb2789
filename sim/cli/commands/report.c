/* report.c - ccsim report DIR: writes the report of a results folder, or prints its table. */
#include <stdio.h>
#include <sys/stat.h>

#include "sim/cli/html.h"
#include "sim/cli/shipped.h"
#include "sim/cli/table_flags.h"
#include "sim/experiments/figure/plot.h"
#include "sim/experiments/report/report_page.h"
#include "sim/experiments/results/measured.h"
#include "sim/experiments/run/runner.h"
#include "sim/system/ownership.h"

static const struct argp_option options[] = {
    {"output", 'o', "FILE", 0, "write the report to FILE (default: DIR/" REPORT_PAGE_NAME ")", 0}, TABLE_FLAGS, {0}};

struct report_command {
    const char *command, *folder, *output;
    struct export_request table;
};

static error_t parse(int key, char *text, struct argp_state *state) {
    struct report_command *arguments = state->input;
    switch (key) {
    case 'o': arguments->output = html_require_extension(arguments->command, "-o", text); break;
    case TABLE_KEY_FORMAT:
    case TABLE_KEY_JSON:
    case TABLE_KEY_METRICS: table_flags_take(arguments->command, key, text, &arguments->table); break;
    case ARGP_KEY_ARG:
        if (arguments->folder != NULL) {
            cli_bad_usage(arguments->command, "one folder at a time: %s or %s", arguments->folder, text);
        }
        arguments->folder = shipped_results(cli_require_name(arguments->command, "the folder's", text));
        break;
    case ARGP_KEY_NO_ARGS: cli_bad_usage(arguments->command, "no results folder given");
    default: return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

const struct argp cli_report_parser = {
    .options = options,
    .parser = parse,
    .args_doc = "DIR",
    .doc = "Writes one HTML file about the results in DIR, or prints their table.\n\n"
           "  ccsim report results/workload_hot_row\n"
           "  ccsim report results/workload_hot_row --table latex\v"
           "The report has the question, the expected outcome, the figures, the table and the command that repeats "
           "the experiment. The file has no scripts and needs no other file. DIR/measured gets a report of its own."};

static int page_write(const struct report_command *arguments, const char *folder) {
    SCOPED_TEXT(page);
    SCOPED_TEXT(path);
    text_add(&path, "%s/" REPORT_PAGE_NAME, folder);
    const char *target = arguments->output != NULL ? arguments->output : text_string(&path);

    int end = (int)report_page_add(folder, &page);
    if (end == EXIT_CODE_DONE) {
        end = (int)ownership_save(target, OWNERSHIP_PAGE, &page);
    }
    if (end == EXIT_CODE_DONE) {
        puts(target);
    }
    return end;
}

int cli_report(int argc, char **argv) {
    struct report_command arguments = {.command = argv[0], .table.warns = true};
    cli_parse(&cli_report_parser, argc, argv, &arguments);
    table_flags_check(arguments.command, &arguments.table);

    struct stat file;
    if (stat(arguments.folder, &file) == 0 && S_ISREG(file.st_mode)) {
        cli_bad_usage(arguments.command, "%s is a file. Give the folder that `ccsim run' wrote, such as results/NAME",
                      arguments.folder);
    }
    bool is_table = arguments.table.format != EXPORT_NONE;
    if (is_table && arguments.output != NULL) {
        cli_bad_usage(arguments.command, "%s prints to standard output. Use > FILE instead of -o",
                      arguments.table.format == EXPORT_JSON ? "--json" : "--table");
    }

    runner_recover(arguments.folder); /* writes the result files of a killed measurement */
    /* At most two: the named folder, and then its subfolder `measured`. */
    struct measured_folders folders = measured_folders(arguments.folder);
    bool has_one_output = is_table || arguments.output != NULL;
    if (folders.count > 1 && has_one_output) {
        const char *measured = folders.items[folders.count - 1];
        fprintf(stderr, "ccsim: note: these results are simulated. The measured results are in %s\n", measured);
        folders.count--;
    }

    int end = EXIT_CODE_DONE;
    for (size_t i = 0; i < folders.count; i++) {
        if (is_table) {
            end = (int)report_export(folders.items[i], &arguments.table);
        } else {
            end = page_write(&arguments, folders.items[i]);
        }
        if (end == EXIT_CODE_DONE) {
            end = (int)plot_completeness(folders.items[i]); /* reports missing runs */
        }
        if (end != EXIT_CODE_DONE) {
            break;
        }
    }
    text_free(&folders.inner);
    return end;
}
