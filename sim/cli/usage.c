/* usage.c - usage errors, and the texts and small helpers that all commands share. */
#include "sim/cli/cli.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

[[noreturn]] void cli_bad_usage(const char *command, const char *format, ...) {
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
    char *text = text_format_new(format, arguments);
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
