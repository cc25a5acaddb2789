#include "sim/cli/job_rate.h"

#include <string.h>

#include "sim/experiments/config/short_key.h"

const char *job_rate_find_flag(const struct cli_config *config) {
    struct experiment_request request = cli_request(config);
    for (size_t i = 0; i < config->sets.count; i++) {
        const struct experiment_flag *flag = experiment_flag_of(&request, config->sets.items[i]);
        if (flag != NULL && short_key_is_name(flag->name, "job_rate")) {
            return flag->typed;
        }
    }
    return NULL;
}

static void replace_setting(const char **settings, size_t count, const char *old, const char *new) {
    for (size_t i = 0; i < count; i++) {
        if (settings[i] == old) {
            settings[i] = new;
        }
    }
}

static void change_key(struct cli_config *config, struct experiment_flag *flag, const char *key) {
    const char *setting = cli_keep("%s%s", key, strchr(flag->setting, '='));
    replace_setting(config->sets.items, config->sets.count, flag->setting, setting);
    replace_setting(config->onlys.items, config->onlys.count, flag->setting, setting);
    flag->setting = setting;
}

void job_rate_take_flags(struct cli_config *config) {
    if (config->uses_server) {
        cli_bad_usage(config->command, "%s works only in a simulation. Remove --on", config->job_rate);
    }

    for (size_t i = 0; i < config->flags.count; i++) {
        struct experiment_flag *flag = &config->flags.items[i];
        if (flag->setting == NULL) {
            continue;
        }

        const char *key = short_key_of_jobs(flag->name);
        if (key != NULL) {
            change_key(config, flag, key);
        } else if (short_key_names(flag->setting, "system.terminals")) {
            cli_bad_usage(config->command, "%s and %s: a job rate has no clients. Write --workers %s", flag->typed,
                          config->job_rate, flag->value);
        } else if (flag->is_key && short_key_describes(flag->setting, "system.arrival_rate")) {
            cli_bad_usage(config->command, "%s and %s: a rate counts either transactions or jobs. Remove one of them",
                          flag->typed, config->job_rate);
        }
    }
}

void job_rate_set_workload(struct cli_config *config) {
    struct experiment_request request = cli_request(config);
    SCOPED_TEXT(key);
    SCOPED_TEXT(ignored);
    bool has_several_workloads = config->workload != NULL && strchr(config->workload, ',') != NULL;
    if (has_several_workloads || !experiment_full_key(&request, "rate_counts", &key, &ignored)) {
        cli_bad_usage(config->command,
                      "%s needs the workload job_queue. For other workloads and SQL, use --rate and --pool",
                      config->job_rate);
    }

    struct experiment_flag flag = {.typed = config->job_rate, .setting = "workload.rate_counts=jobs"};
    vector_push(&config->flags, flag);
    vector_push(&config->sets, flag.setting);
}
