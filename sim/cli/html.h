/* html.h - --html: writes a copy of the web page that opens with given SQL, a schedule or an experiment.
 *
 * The page has one empty slot, which receives the content as JSON. The html_write functions print their errors and
 * return the exit code. */
#ifndef CCSIM_CLI_HTML_H
#define CCSIM_CLI_HTML_H

#include "sim/cli/cli.h"
#include "sim/schedules/notation/schedule.h"

/* Returns the argument of `flag`. A name that does not end in .html is a usage error, so that a misplaced argument
 * cannot overwrite a schedule or a config. */
const char *html_require_extension(const char *command, const char *flag, const char *path);

struct html_schedule {
    const char *source; /* names the text in messages */
    const char *sql;    /* NULL: `book` has the text */
    const struct schedule_book *book;
    struct schedule_header header;
    const struct cli_algorithms *algorithms; /* NULL: the page chooses */
    const char *const *settings;             /* the arguments of --set */
    size_t setting_count;
};
int html_write_schedule(const char *path, const struct html_schedule *schedule);

/* A single config file is copied as it is. Several files and overrides are merged into one config. */
int html_write_experiment(const char *path, const struct cli_config *config, const struct experiment *experiment);

#endif
