/* storm.c - `ccsim storm`: tests the algorithms in small random simulations, called worlds. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "sim/cli/cli.h"
#include "sim/cli/manual/manual.h"
#include "sim/cli/shipped.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/text/spelling.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/run/runner.h"
#include "sim/experiments/sweep/sweep_sql.h"
#include "sim/storm/storm.h"
#include "sim/storm/storm_sql.h"
#include "sim/storm/storm_world.h"

enum {
    KEY_SECONDS = 256,
    KEY_SEED,
    KEY_WORLD,
    KEY_WORLDS,
    KEY_SET,
    KEY_SITES,
    KEY_JSON,
    KEY_WORKLOAD,
    KEY_SQL,
    CLOCK_SEEDS = 1000000
};
enum { SECONDS_DEFAULT = 10, WORLDS_MAX = 1000000000 };

struct arguments {
    const char *command;
    struct cli_algorithms algorithms;
    struct text settings;
    struct storm_workload workload;
    int sites; /* enum storm_sites */
    bool has_seed, json, sql;
    int64_t seed, world, worlds, workers;
    double seconds; /* 0: not given */
};

/* Parses --seconds: a number of seconds, or a duration with a unit. */
static double duration(const struct arguments *arguments, const char *text) {
    double seconds = 0;
    int64_t ns = 0;
    if (text_parse_duration(text, &ns)) {
        seconds = (double)ns / 1e9;
    } else if (!text_parse_number(text, &seconds) || seconds > 1e9) {
        seconds = 0;
    }
    if (!(seconds > 0)) {
        cli_bad_usage(arguments->command, "--seconds: `%s' is not a positive duration. Give a value such as 30", text);
    }
    return seconds;
}

static void take_setting(struct arguments *arguments, const char *setting) {
    if (strchr(setting, '=') == NULL || strpbrk(setting, " \t\n") != NULL) {
        cli_bad_usage(arguments->command, "--set: `%s' is not KEY=VALUE, without blanks", setting);
    }
    text_add(&arguments->settings, "%s%s", arguments->settings.length > 0 ? " " : "", setting);
}

static void take_sites(struct arguments *arguments, const char *text) {
    static const char *const choices[] = {"never", "some", "only", NULL};
    struct text error = {0};
    if (!option_parse(&(struct option){.type = OPTION_CHOICE, .choices = choices}, text, &arguments->sites, &error)) {
        cli_bad_usage(arguments->command, "--sites: %s", text_string(&error));
    }
}

static error_t take(int key, char *text, struct argp_state *state) {
    struct arguments *arguments = state->input;
    switch (key) {
    case 'a': cli_add_algorithms(arguments->command, text, &arguments->algorithms); return 0;
    case 'j': arguments->workers = cli_whole(arguments->command, "--jobs", text, 1, CLI_WORKERS_MAX); return 0;
    case KEY_SECONDS: arguments->seconds = duration(arguments, text); return 0;
    case KEY_SEED:
        arguments->seed = cli_whole(arguments->command, "--seed", text, 0, INT64_MAX);
        arguments->has_seed = true;
        return 0;
    case KEY_WORLD: arguments->world = cli_whole(arguments->command, "--world", text, 1, INT64_MAX / 2); return 0;
    case KEY_WORLDS: arguments->worlds = cli_whole(arguments->command, "--worlds", text, 1, WORLDS_MAX); return 0;
    case KEY_JSON: arguments->json = true; return 0;
    case KEY_SQL: arguments->sql = true; return 0;
    case KEY_SET: take_setting(arguments, text); return 0;
    case KEY_WORKLOAD:
        arguments->workload.name = cli_require_name(arguments->command, "--workload: the", text);
        return 0;
    case KEY_SITES: take_sites(arguments, text); return 0;
    case ARGP_KEY_ARG:
        cli_bad_usage(arguments->command, "unexpected argument `%s'. This command takes only flags", text);
    default: return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp_option storm_options[] = {
    {.doc = "What to test:"},
    {"algorithm", 'a', "NAME,...", 0,
     "the algorithms to test (default: all). FILE.c is your own: see `ccsim copy --help'", 0},
    {"set", KEY_SET, "KEY=VALUE", 0, "set this option in every world, for all algorithms that have it", 0},
    {"workload", KEY_WORKLOAD, "NAME|CONFIG", 0,
     "use only this workload: one of `ccsim list workloads' except sql, with random options, or the workload of a config with its options. Algorithms that cannot run it are skipped",
     0},
    {"sites", KEY_SITES, "some|only|never", 0,
     "which worlds have several sites: some (default), only or never. With only, algorithms that cannot run "
     "there are skipped",
     0},
    {"sql", KEY_SQL, NULL, 0,
     "only play random SQL files, and audit each index against its table. With --world, print the file", 0},
    {.doc = "Worlds:"},
    {"seconds", KEY_SECONDS, "N", 0, "stop after N seconds (default: 10, or no limit with --worlds)", 0},
    {"worlds", KEY_WORLDS, "N", 0, "stop after N random worlds", 0},
    {"seed", KEY_SEED, "N", 0, "the seed from which the worlds are drawn (default: taken from the clock)", 0},
    {"world", KEY_WORLD, "N", 0,
     "run only the N-th world of the seed, and print its settings and the statements of a cycle", 0},
    {"jobs", 'j', "N", 0, "use N worker processes (default: one per processor)", 0},
    {.doc = "Output:"},
    {"json", KEY_JSON, NULL, 0, "print the result as one JSON object", 0},
    {0},
};
const struct argp cli_storm_parser = {
    .options = storm_options,
    .parser = take,
    .args_doc = "",
    .doc = "Tests the algorithms in small random simulations, called worlds.\n\n"
           "  ccsim storm -a ssi --seconds 5\n"
           "  ccsim storm -a 2pl,occ --workload bank --worlds 100\v"
           "Each world has random resources, costs, retry rules and algorithm options, and a random workload. "
           "Every run is certified and audited. It must finish and release everything that it held. One run in eight "
           "is repeated and must give the same result.\n\n"
           "A violation is reported on standard error with a command that replays its world, and the exit code is 1. "
           "The algorithm `none' has no concurrency control and serves as a test of the checks: they must catch it "
           "in at least one world."};

/* Rejects --set unless all values are valid and at least one chosen algorithm has all the options. */
static void check_settings(const struct arguments *arguments) {
    if (arguments->settings.length == 0) {
        return;
    }

    size_t fewest_unknown = SIZE_MAX;
    for (size_t i = 0; i < arguments->algorithms.count; i++) {
        const struct option_table *table = arguments->algorithms.items[i]->options;
        void *scratch = mem_new(1, table != NULL ? table->size : 1);
        struct text error = {0};
        size_t unknown_options = 0;
        if (!storm_set(table, text_string(&arguments->settings), scratch, &unknown_options, &error)) {
            cli_bad_usage(arguments->command, "--set: %s", text_string(&error));
        }
        fewest_unknown = MIN(fewest_unknown, unknown_options);
        mem_free(scratch);
    }

    if (fewest_unknown > 0) {
        cli_bad_usage(arguments->command, "--set: none of the chosen algorithms has all the options in `%s'",
                      text_string(&arguments->settings));
    }
}

/* Removes the algorithms that cannot run at several sites. Exits if none is left. */
static void keep_fit_for_sites(struct arguments *arguments) {
    SCOPED_TEXT(error);
    size_t kept = 0;
    for (size_t i = 0; i < arguments->algorithms.count; i++) {
        const struct cc_ops *ops = arguments->algorithms.items[i];
        /* Check the settings of a sample run: the workload `wild` at two sites. */
        struct spec spec;
        spec_open(&spec, ops->name, "wild");
        spec.run.sites.count = 2;

        text_clear(&error);
        bool is_set = storm_set(ops->options, text_string(&arguments->settings), spec.algorithm_options, NULL, &error);
        if (is_set && spec_fits_sites(&spec.run, &error)) {
            arguments->algorithms.items[kept++] = ops;
        }
        spec_close(&spec);
    }

    if (kept == 0) {
        cli_bad_usage(arguments->command, "--sites only: %s", text_string(&error));
    }
    arguments->algorithms.count = kept;
}

static bool may_name_config(const char *word) {
    if (strpbrk(word, "./") != NULL || access(word, F_OK) == 0 || access(cli_keep("%s.ini", word), F_OK) == 0) {
        return true;
    }

    struct shipped_list shipped = shipped_list(SHIPPED_EXPERIMENT);
    bool is_shipped = shipped_find(&shipped, word) != NULL;
    shipped_list_free(&shipped);
    return is_shipped;
}

/* Returns the workload with this name, or NULL if `word` may name a config. Exits if it names neither. */
static const struct workload_ops *find_workload(const char *command, const char *word) {
    SCOPED_TEXT(names);
    const struct workload_ops *found = NULL;
    for (size_t i = 0; i < workload_standalone_count; i++) {
        if (spelling_same_name(word, workload_registry[i]->name)) {
            found = workload_registry[i];
        }
        text_add(&names, "%s%s", text_separator(i, workload_standalone_count, ", "), workload_registry[i]->name);
    }

    if (found == NULL && !may_name_config(word)) {
        cli_bad_usage(command, "--workload: there is no workload or config `%s'. Give a config file or one of: %s",
                      word, text_string(&names));
    }
    if (found != NULL && found->config.compile != NULL) {
        cli_bad_usage(command, "--workload: a %s is written in a config. Give the config file", found->name);
    }
    return found;
}

/* Returns false after printing the mistakes of a config. */
static bool load_workload(const char *command, struct storm_workload *workload) {
    workload->ops = find_workload(command, workload->name);
    if (workload->ops != NULL) {
        return true;
    }

    SCOPED_TEXT(errors);
    const char *file = shipped_resolve(command, SHIPPED_EXPERIMENT, workload->name);
    workload->config = experiment_load(&(struct experiment_request){.files = &file, .file_count = 1}, &errors);
    fputs(text_string(&errors), stderr);
    if (workload->config != NULL && sweep_sql_is_used(workload->config)) {
        cli_bad_usage(command, "--workload: a storm takes no file of SQL. Use --sql for random SQL");
    }
    return workload->config != NULL;
}

/* Removes the algorithms that cannot run the workload, and says why. Exits if none is left. */
static void keep_fit_for_workload(struct arguments *arguments) {
    size_t kept = 0;
    for (size_t i = 0; i < arguments->algorithms.count; i++) {
        const struct cc_ops *ops = arguments->algorithms.items[i];
        const char *obstacle = storm_workload_obstacle(&arguments->workload, ops);
        if (arguments->sql && !storm_sql_admits(ops)) {
            obstacle = "it must know all rows of a transaction in advance";
        }
        if (obstacle == NULL) {
            arguments->algorithms.items[kept++] = ops;
        } else {
            fprintf(stderr, "%s is skipped: %s\n", ops->name, obstacle);
        }
    }

    if (kept == 0) {
        if (arguments->sql) {
            cli_bad_usage(arguments->command, "--sql: none of the chosen algorithms can run `SQL'");
        }
        cli_bad_usage(arguments->command, "--workload: none of the chosen algorithms can run `%s'",
                      arguments->workload.name);
    }
    arguments->algorithms.count = kept;
}

static double seconds_of(const struct arguments *arguments) {
    if (arguments->seconds > 0) {
        return arguments->seconds;
    }
    if (arguments->world > 0 || arguments->worlds > 0) {
        return (double)INFINITY;
    }
    return SECONDS_DEFAULT;
}

int cli_storm(int argc, char **argv) {
    struct arguments arguments = {.command = argv[0], .sites = STORM_SITES_SOME};
    cli_parse(&cli_storm_parser, argc, argv, &arguments);
    bool replays_one_world = arguments.world > 0;
    if (replays_one_world && !arguments.has_seed) {
        cli_bad_usage(arguments.command, "--world needs --seed. Give the seed that the storm printed");
    }
    bool chooses_worlds = arguments.workload.name != NULL || arguments.sites == STORM_SITES_ONLY;
    if (arguments.sql && chooses_worlds) {
        cli_bad_usage(arguments.command,
                      "--sql draws its own workloads, at one site. Leave out --workload and --sites");
    }

    if (arguments.algorithms.count == 0) {
        cli_add_algorithms(arguments.command, "all", &arguments.algorithms);
    }
    check_settings(&arguments);
    if (arguments.sites == STORM_SITES_ONLY) {
        arguments.workload.needs_sites = true;
        keep_fit_for_sites(&arguments);
    }
    if (arguments.workload.name != NULL && !load_workload(arguments.command, &arguments.workload)) {
        cli_bad_usage(arguments.command, "--workload: the config cannot be used");
    }
    keep_fit_for_workload(&arguments);

    uint64_t seed = (uint64_t)arguments.seed;
    if (!arguments.has_seed) {
        seed = (uint64_t)time(NULL) % CLOCK_SEEDS;
    }
    struct storm_request request = {.program = cli_program,
                                    .algorithms = arguments.algorithms.items,
                                    .algorithm_count = arguments.algorithms.count,
                                    .settings = text_string(&arguments.settings),
                                    .workload = arguments.workload,
                                    .seed = seed,
                                    .world = (uint64_t)arguments.world,
                                    .worlds_max = (uint64_t)arguments.worlds,
                                    .seconds = seconds_of(&arguments),
                                    .sites = (enum storm_sites)arguments.sites,
                                    .sql = arguments.sql,
                                    .json = arguments.json,
                                    .workers = (int)arguments.workers};
    enum exit_code end = storm_run(&request);

    if (arguments.workload.config != NULL) {
        experiment_free(arguments.workload.config);
    }
    vector_free(&arguments.algorithms);
    text_free(&arguments.settings);
    return (int)end;
}
