#include "sim/cli/unknown_flag.h"

#include <string.h>

#include "sim/cli/manual/manual.h"
#include "sim/experiments/config/short_key.h"

enum { SPELLINGS_MOST = 8, PREFIX_LEAST = 3 };

/* Flags of pgbench, sysbench, hyperfine and similar programs, for the commands that read configs. */
static const struct {
    const char *flags[SPELLINGS_MOST];
    const char *advice;
} foreign_flags[] = {
    {{"-t", "-n", "--transactions", "--txns", "--events"},
     "A run lasts for a simulated time, such as -T 10 for ten seconds. -c 8 gives eight clients"},
    {{"-d", "--seconds", "--max-time"}, "For a run of ten simulated seconds, write -T 10"},
    {{"-s", "--scale", "--table-size", "--records"}, "Most workloads take their size from --rows N"},
    {{"-w", "-W", "-b", "--builtin", "--benchmark", "--warmup-time"},
     "--workload NAME chooses the workload, and --warmup TIME the warm-up"},
    {{"-r", "--min-runs", "--max-runs", "--repeat", "--reps", "--iterations"},
     "--runs N sets the number of replications, and -R N the arrivals per second"},
    {{"--users", "--concurrency", "--num-threads", "--sessions"}, "For eight clients, write -c 8"},
    {{"--tps", "--qps", "--load"}, "For 100 arrivals per second, write --rate 100"},
    {{"--cores", "--processors"}, "For four simulated CPUs, write --cpus 4"},
    {{"--pool-size", "--max-connections"}, "For a pool of eight connections, write --pool 8"},
    {{"--skew", "--zipf", "--rand-type", "--contention"},
     "Most workloads take their skew from --theta, such as --theta 0.8"},
    {{"--cc", "--protocol", "--db", "--db-driver", "--database"},
     "Choose algorithms or databases with -a 2pl,postgres"},
    {{"--isolation-level"}, "For an isolation level, write -a postgres --level serializable"},
    {{"-D", "--define"}, "To set a variable of the SQL, write --NAME VALUE"},
    {{"-P", "-L", "--parameter-scan", "--parameter-list", "--sweep", "--vary"},
     "To vary a key, list its values: --cpus 1,2,4"},
    {{"--progress", "--report-interval"}, "--series 1s writes the metrics of each second to series.csv"},
    {{"--latency-limit", "--latency", "--percentile"},
     "To find the load for a response time, use ccsim plan --p99 100ms"},
    {{"--max-tries", "--retries"}, "To limit the attempts of a transaction, write --max-attempts N"},
    {{"--export-csv", "--export-json", "--export-markdown", "--markdown"},
     "ccsim run has --csv FILE, --json and --table md"},
    {{"--plot", "--graph", "--png", "--svg", "--pdf"},
     "ccsim run draws its figures by default. -f png chooses the format"},
    {{"-U", "-p", "--host", "--port", "--user", "--url"}, "For a real server, write --on postgres or --on URL"},
    {{"--config", "--experiment", "--sql", "--script"}, "Name a config or a file of SQL without a flag"},
};

struct option_search {
    const char *name;
    const struct option *found;
};

static void visit_option(const struct manual_option *entry, void *user) {
    struct option_search *search = user;
    bool is_open = search->found == NULL || search->found->type == OPTION_BOOL;
    if (is_open && short_key_is_name(search->name, entry->option->name)) {
        search->found = entry->option;
    }
}

const struct option *unknown_flag_option(const char *key) {
    const char *aliased = short_key_alias(key);
    struct text name = {0};
    short_key_add_name(aliased != NULL ? aliased : key, &name);
    struct option_search search = {.name = text_string(&name)};
    manual_each_option(visit_option, &search);
    text_free(&name);
    return search.found;
}

static const char *foreign_advice(const char *flag) {
    for (size_t i = 0; i < sizeof foreign_flags / sizeof foreign_flags[0]; i++) {
        for (const char *const *spelling = foreign_flags[i].flags; *spelling != NULL; spelling++) {
            if (strcmp(*spelling, flag) == 0) {
                return foreign_flags[i].advice;
            }
        }
    }
    return NULL;
}

/* Returns a flag that begins with the name, or else the most similar flag, or NULL. */
static const char *nearest_flag(const struct argp *argp, const char *name) {
    struct catalog_names names = {0};
    vector_push(&names, "help");
    vector_push(&names, "version");
    for (const struct argp_option *row = argp->options; !cli_is_table_end(row); row++) {
        if (row->name != NULL && row->key != CLI_KEY) {
            vector_push(&names, row->name);
        }
    }

    const char *nearest = text_nearest(name, names.items, names.count);
    for (size_t i = 0; i < names.count && strlen(name) >= PREFIX_LEAST; i++) {
        if (strncmp(names.items[i], name, strlen(name)) == 0) {
            nearest = names.items[i];
        }
    }
    catalog_names_free(&names);
    return nearest;
}

/* Returns the first command that has this flag, or NULL. */
static const char *owner_of(const char *name) {
    for (size_t i = 0; i < cli_command_count; i++) {
        if (cli_flag_named(cli_commands[i].parser, name) != NULL) {
            return cli_commands[i].name;
        }
    }
    return NULL;
}

const char *unknown_flag_hint(const struct argp *argp, const char *flag) {
    bool takes_keys = cli_flag_of_key(argp, CLI_KEY) != NULL;
    if (takes_keys && foreign_advice(flag) != NULL) {
        return cli_keep(". %s", foreign_advice(flag));
    }
    if (flag[1] != '-') {
        return NULL;
    }

    const char *name = flag + 2;
    bool is_key = strlen(name) > 1 && unknown_flag_option(name) != NULL; /* --x and --y are flags of plot */
    if (takes_keys && is_key) {
        return NULL; /* the experiment says which workload or algorithm has the key */
    }
    const char *nearest = nearest_flag(argp, name);
    if (nearest != NULL) {
        return cli_keep("; did you mean --%s?", nearest);
    }
    if (owner_of(name) != NULL) {
        return cli_keep(". It is a flag of ccsim %s", owner_of(name));
    }
    if (is_key && cli_flag_named(argp, "algorithm") != NULL) {
        return cli_keep(". For an option of an algorithm, write --set %s=VALUE", name);
    }
    return is_key ? ". Keys are flags only in ccsim run, plan and trace" : NULL;
}

_Noreturn void unknown_flag_refuse(const struct argp *argp, const char *command, const char *flag) {
    const char *hint = unknown_flag_hint(argp, flag);
    cli_bad_usage(command, "there is no option `%s'%s", flag, hint != NULL ? hint : "");
}
