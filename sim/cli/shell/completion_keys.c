/* completion_keys.c - completes algorithms, metrics, and the keys of configs with their values. If the command line
 * names a valid config, the candidates include its own variants, figures, tables and transactions. */
#include <string.h>
#include <sys/stat.h>

#include "sim/cli/preset.h"
#include "sim/cli/setting.h"
#include "sim/cli/shell/completion.h"
#include "sim/cli/shipped.h"
#include "sim/core/base/option/option_value.h"
#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/sweep/sweep.h"

enum { VALUES_MAX = 1000 }; /* the largest number of values to offer for one axis of the sweep */

struct keys {
    struct completion *completion;
    const struct experiment *experiment; /* may be NULL */
    char *finished_key;                  /* the key before =; NULL while the key itself is being typed */
    bool is_flag;                        /* the key is written --KEY */
    bool is_for_vary;                    /* the flag takes a numeric key without a value */
};

void completion_offer_algorithms(struct completion *completion) {
    for (size_t i = 0; i < cc_registry_count; i++) {
        completion_offer(completion, cc_registry[i]->name, cc_registry[i]->summary);
    }
}

void completion_offer_workloads(struct completion *completion) {
    for (size_t i = 0; i < workload_registry_count; i++) {
        completion_offer(completion, workload_registry[i]->name, workload_registry[i]->summary);
    }
}

void completion_offer_metrics(struct completion *completion) {
    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        completion_offer(completion, metrics[i].name, metrics[i].help);
    }
}

/* --- values --- */

/* Offers all algorithms, all metrics or all workloads, depending on which of these `example` names. `example` is the
 * option's default. */
static void offer_names_like(const struct keys *keys, const char *example) {
    if (cc_find(example) != NULL) {
        completion_offer_algorithms(keys->completion);
        for (size_t i = 0; keys->experiment != NULL && i < keys->experiment->variants.count; i++) {
            completion_offer(keys->completion, keys->experiment->variants.items[i].name, "");
        }
    } else if (metric_find(example) != NULL) {
        completion_offer_metrics(keys->completion);
    } else if (workload_find(example) != NULL) {
        completion_offer_workloads(keys->completion);
    }
}

static void offer_if_valid(const struct keys *keys, const struct option *option, const char *value) {
    SCOPED_TEXT(error);
    if (sweep_value_fits(option, value, &error)) {
        completion_offer(keys->completion, value, "");
    }
}

static void offer_values(const struct keys *keys, const struct option *option) {
    if (option->type == OPTION_TEXT) {
        /* The default shows what the text names: an algorithm, a metric or a workload. */
        offer_names_like(keys, option->fallback);
    } else if (option->type == OPTION_BOOL) {
        completion_offer(keys->completion, "yes", "");
        completion_offer(keys->completion, "no", "");
    } else if (option_special_word(option) != NULL) {
        completion_offer(keys->completion, option_special_word(option), "");
    }

    for (const char *const *choice = option->choices; choice != NULL && *choice != NULL; choice++) {
        char *start = mem_string(*choice);
        char *bracket = strchr(start, '(');
        if (bracket != NULL) {
            bracket[1] = '\0'; /* the user writes the arguments */
            completion_offer(keys->completion, start, *choice);
        } else {
            offer_if_valid(keys, option, start); /* the choice `distribution` is only a placeholder */
        }
        mem_free(start);
    }
}

/* --- keys --- */

static bool is_numeric(const struct option *option) {
    bool is_text = option->type == OPTION_TEXT || option->type == OPTION_NAME || option->type == OPTION_WORDS;
    return !is_text && option->type != OPTION_BOOL && option->choices == NULL;
}

/* Offers the key's section, the key or its values, depending on how much has been typed. `header` may be "". */
static void offer_option(const struct keys *keys, const char *header, const struct option *option) {
    SCOPED_TEXT(key);
    text_add(&key, "%s", header);
    if (*header != '\0') {
        text_add(&key, ".");
    }
    /* The section [figure NAME] is written figure.NAME in a key. */
    for (char *blank = strchr(key.bytes, ' '); blank != NULL; blank = strchr(blank, ' ')) {
        *blank = '.';
    }

    bool is_typing_section = strlen(keys->completion->typed) < key.length;

    /* finished_key is the KEY of a typed KEY=, whose value is being completed. */
    if (keys->finished_key != NULL) {
        text_add(&key, "%s", option->name);
        if (strcmp(key.bytes, keys->finished_key) == 0) {
            offer_values(keys, option);
        }
    } else if (is_typing_section) {
        completion_offer(keys->completion, key.bytes, "");
    } else {
        text_add(&key, "%s", option->name);
        if (!keys->is_for_vary) {
            text_add(&key, "=");
        }
        completion_offer(keys->completion, key.bytes, option->help);
    }
}

static void offer_section(const struct keys *keys, const char *header, const struct option_table *table) {
    for (size_t i = 0; table != NULL && i < table->count; i++) {
        const struct option *option = &table->options[i];
        bool is_placeholder = strstr(option->name, "NAME") != NULL;
        bool suits_flag = !keys->is_for_vary || is_numeric(option);
        if (suits_flag && !is_placeholder) {
            offer_option(keys, header, option);
        }
    }
}

/* Offers the config's sections of one kind: AREA_FIGURE, AREA_VARIANT or AREA_PROGRAM. */
static void offer_named_sections(const struct keys *keys, enum area area) {
    if (keys->experiment == NULL) {
        return;
    }

    for (size_t i = 0; i < keys->experiment->sections.count; i++) {
        const char *header = keys->experiment->sections.items[i].header;
        const char *name;
        const struct workload_section *section;
        if (catalog_area(header, &name) != area) {
            continue;
        }

        if (area == AREA_FIGURE) {
            offer_section(keys, header, &figure_options);
        } else if (area == AREA_VARIANT) {
            offer_section(keys, name, sweep_variant(keys->experiment, name)->ops->options);
        } else if (catalog_program(header, &section) != NULL) {
            offer_section(keys, header, section->options);
        }
    }
}

/* Returns the config's experiment, or else one that has only the fixed keys. */
static const struct experiment *experiment_of(const struct keys *keys) {
    static struct experiment empty;
    return keys->experiment != NULL ? keys->experiment : &empty;
}

/* Returns the option that a word without a section means, or NULL. */
static const struct option *option_of(const struct keys *keys, const char *word) {
    if (short_key_names(word, "level")) {
        return option_find(cc_find("postgres")->options, "level");
    }

    struct catalog_names meant = {0};
    SCOPED_TEXT(ignored);
    struct target target = {0};
    bool is_known = sweep_resolve(experiment_of(keys), word, NULL, &meant, &ignored) &&
                    sweep_key(experiment_of(keys), meant.items[0], &target, &ignored);
    catalog_names_free(&meant);
    return is_known ? target.option : NULL;
}

/* Returns --KEY with hyphens, unless the user has typed an underscore. */
static const char *flag_for(const char *key, const char *typed) {
    char *flag = cli_keep("--%s", key);
    if (strchr(typed, '_') == NULL) {
        for (char *at = strchr(flag, '_'); at != NULL; at = strchr(at, '_')) {
            *at = '-';
        }
    }
    return flag;
}

static bool is_of_experiment_section(const struct option *option) {
    return option_find(&experiment_options, option->name) == option;
}

/* Offers the keys without a section, as flags or as the start of a flag's value. */
static void offer_short_keys(const struct keys *keys) {
    struct catalog_names words = {0};
    sweep_add_short_keys(experiment_of(keys), &words);
    for (size_t i = 0; i < words.count; i++) {
        const char *word = words.items[i];
        const struct option *option = option_of(keys, word);
        const char *full_key = short_key_alias(word);
        bool is_synonym = full_key != NULL && strcmp(word, short_key_usual(full_key)) != 0;
        if (option == NULL || is_synonym) {
            continue;
        }

        if (keys->is_flag) {
            completion_offer(keys->completion, flag_for(word, keys->completion->typed), option->help);
        } else if (!keys->is_for_vary) {
            completion_offer(keys->completion, cli_keep("%s=", word), option->help);
        } else if (is_numeric(option) && !is_of_experiment_section(option)) {
            completion_offer(keys->completion, word, option->help);
        }
    }
    catalog_names_free(&words);
}

/* Offers all keys. If the user has typed a whole key (finished_key), offers its values instead. */
static void offer_config_keys(const struct keys *keys) {
    if (keys->finished_key == NULL) {
        offer_short_keys(keys);
    } else if (option_of(keys, keys->finished_key) != NULL) {
        offer_values(keys, option_of(keys, keys->finished_key));
    }

    for (size_t i = 0; i < catalog_section_count; i++) {
        bool cannot_be_varied = keys->is_for_vary && catalog_sections[i].area == AREA_EXPERIMENT;
        if (!cannot_be_varied) {
            offer_section(keys, catalog_sections[i].name, catalog_sections[i].options);
        }
    }
    for (size_t i = 0; i < workload_registry_count; i++) {
        if (keys->experiment == NULL || keys->experiment->workload == workload_registry[i]) {
            offer_section(keys, "workload", workload_registry[i]->options);
        }
    }
    for (size_t i = 0; i < cc_registry_count; i++) {
        offer_section(keys, cc_registry[i]->name, cc_registry[i]->options);
    }

    offer_named_sections(keys, AREA_VARIANT);
    offer_named_sections(keys, AREA_PROGRAM);
    offer_named_sections(keys, AREA_FIGURE);
}

/* Offers the keys that the config sweeps. If the user has typed a whole key (finished_key), offers its values
 * instead. */
static void offer_swept_keys(const struct keys *keys) {
    if (keys->experiment == NULL) {
        offer_config_keys(keys);
        return;
    }

    for (size_t i = 0; i < keys->experiment->axes.count; i++) {
        const struct axis *axis = &keys->experiment->axes.items[i];
        if (keys->finished_key == NULL) {
            offer_option(keys, "", &(struct option){.name = axis->key, .help = axis->text});
            /* Once a letter is typed, also offer the short name, such as `clients`, if it means this axis. */
            const char *word = short_key_usual(axis->key);
            if (keys->completion->typed[0] != '\0' && sweep_find_axis(keys->experiment, word) == axis) {
                offer_option(keys, "", &(struct option){.name = word, .help = axis->text});
            }
        } else if (sweep_find_axis(keys->experiment, keys->finished_key) == axis) {
            for (size_t k = 0; k < axis->values.count && k < VALUES_MAX; k++) {
                completion_offer(keys->completion, axis->values.items[k], "");
            }
        }
    }
}

/* --- the flags --- */

/* Returns NULL unless the arguments are valid configs. Never opens a pipe or a terminal, which could block the shell. */
static struct experiment *load_configs(const struct completion *completion) {
    struct cli_config config = {.command = "ccsim"};
    const char *workload = completion->workload != NULL ? preset_workload(completion->workload) : NULL;
    for (size_t i = 0; i < completion->arguments.count; i++) {
        const char *word = completion->arguments.items[i];
        if (preset_meant(word) != NULL) {
            workload = preset_meant(word);
        } else {
            vector_push(&config.names, word);
        }
    }

    /* A workload that compiles programs needs a config that contains them. */
    bool runs_without_config = workload != NULL && workload_find(workload)->config.compile == NULL;
    if (runs_without_config) {
        vector_push(&config.sets, cli_keep("workload.name=%s", workload));
        if (config.names.count == 0) {
            vector_push(&config.names, preset_simulated(config.command, workload).config);
        }
    }
    if (completion->algorithms != NULL) {
        vector_push(&config.sets, cli_keep("algorithm=%s", completion->algorithms));
    }

    bool readable = config.names.count > 0;
    for (size_t i = 0; i < config.names.count; i++) {
        const char *path = config.names.items[i];
        if (shipped_has_experiment(path)) {
            path = shipped_resolve(config.command, SHIPPED_EXPERIMENT, path);
        }
        struct stat status;
        if (stat(path, &status) != 0 || !S_ISREG(status.st_mode)) {
            readable = false;
        }
        vector_push(&config.files, path);
    }

    struct experiment_request request = cli_request(&config);
    SCOPED_TEXT(errors);
    struct experiment *experiment = NULL;
    if (readable) {
        experiment = experiment_load(&request, &errors);
    }
    cli_config_free(&config);
    return experiment;
}

static void offer_with_configs(struct keys keys, void (*offer)(const struct keys *keys)) {
    struct experiment *experiment = load_configs(keys.completion);
    keys.experiment = experiment;
    offer(&keys);
    experiment_free(experiment);
}

static void offer_stored_figures(struct keys keys, const char *path) {
    struct analysis analysis;
    bool is_open = analysis_open(&analysis, path) == EXIT_CODE_DONE;
    keys.experiment = is_open ? analysis.loaded : NULL;
    offer_named_sections(&keys, AREA_FIGURE);
    analysis_close(&analysis);
}

/* If the word has a =, returns a copy of the key and moves `typed` to the last value. */
static char *take_key(struct completion *completion) {
    size_t length = strcspn(completion->typed, "=");
    if (completion->typed[length] == '\0') {
        return NULL;
    }
    char *key = mem_string(completion->typed);
    key[length] = '\0';
    completion->typed += length + 1;
    completion_skip_items(completion);
    return key;
}

void completion_offer_settings(struct completion *completion) {
    const struct cli_command *command = completion->command;
    struct keys keys = {.completion = completion, .finished_key = take_key(completion)};
    if (command->run == cli_play || command->run == cli_explore || command->run == cli_storm) {
        for (size_t i = 0; i < cc_registry_count; i++) {
            offer_section(&keys, "", cc_registry[i]->options);
            if (command->run != cli_storm) {
                offer_section(&keys, cc_registry[i]->name, cc_registry[i]->options);
            }
        }
    } else if (command->run != cli_plot) {
        offer_with_configs(keys, offer_config_keys);
    } else if (completion->arguments.count > 0) {
        offer_stored_figures(keys, completion->arguments.items[0]);
    }
    mem_free(keys.finished_key);
}

void completion_offer_key_flags(struct completion *completion) {
    offer_with_configs((struct keys){.completion = completion, .is_flag = true}, offer_short_keys);
}

void completion_offer_key_values(struct completion *completion, const char *key) {
    completion_skip_items(completion);
    offer_with_configs((struct keys){.completion = completion, .finished_key = cli_keep("%s", setting_key(key))},
                       offer_config_keys);
}

void completion_offer_axes(struct completion *completion) {
    struct keys keys = {.completion = completion, .finished_key = take_key(completion)};
    offer_with_configs(keys, offer_swept_keys);
    mem_free(keys.finished_key);
}

void completion_offer_numeric_keys(struct completion *completion) {
    offer_with_configs((struct keys){.completion = completion, .is_for_vary = true}, offer_config_keys);
}
