/* completion.c - splits the command line, and completes commands, flags and arguments. */
#include "sim/cli/shell/completion.h"

#include <stdio.h>
#include <string.h>

#include "sim/cli/manual/manual.h"
#include "sim/cli/shipped.h"
#include "sim/schedules/homework/exercise.h"

void completion_offer(struct completion *completion, const char *candidate, const char *summary) {
    /* A candidate may come from a config. Skip it if a shell could interpret it inside quotes. */
    if (strncmp(candidate, completion->typed, strlen(completion->typed)) != 0 ||
        strpbrk(candidate, "\t\n'\"`$\\!") != NULL) {
        return;
    }
    SCOPED_TEXT(start);
    text_add(&start, "\n%.*s%s\t", (int)(completion->typed - completion->word), completion->word, candidate);
    if (strstr(completion->lines.bytes, start.bytes) == NULL) {
        text_add(&completion->lines, "%s%.*s\n", start.bytes + 1, (int)strcspn(summary, "\t\n"), summary);
    }
}

void completion_skip_items(struct completion *completion) {
    for (const char *at = completion->typed; *at != '\0'; at++) {
        if (*at == ',' || *at == ' ') {
            completion->typed = at + 1;
        }
    }
}

/* --- candidates --- */

static void offer_commands(struct completion *completion) {
    for (size_t i = 0; i < cli_command_count; i++) {
        completion_offer(completion, cli_commands[i].name, cli_commands[i].summary);
    }
}

static void offer_flags(struct completion *completion, const struct argp_option *flag) {
    for (; flag != NULL && !cli_is_table_end(flag); flag++) {
        if (flag->name == NULL || flag->key == CLI_KEY) {
            continue;
        }
        SCOPED_TEXT(name);
        text_add(&name, "--%s", flag->name);
        completion_offer(completion, name.bytes, flag->doc);
    }
}

/* Reads a placeholder of --help, such as `slide|paper|WxH` or `FILE`. Its alternatives in lower case are literal. */
static void offer_placeholder(struct completion *completion, const char *placeholder) {
    static const char *const paths[] = {"CONFIG", "DIR", "FILE", "REPORT"};
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
        completion->wants_files = completion->wants_files || strstr(placeholder, paths[i]) != NULL;
    }
    if (strchr(placeholder, ',') != NULL) {
        completion_skip_items(completion);
    }
    char *copy = mem_string(placeholder), *rest = NULL;
    for (char *word = strtok_r(copy, "[|,]", &rest); word != NULL; word = strtok_r(NULL, "[|,]", &rest)) {
        if (word[strspn(word, "abcdefghijklmnopqrstuvwxyz")] == '\0') {
            completion_offer(completion, word, "");
        }
    }
    mem_free(copy);
}

static void offer_topics(struct completion *completion) {
    for (size_t i = 0; i < EXERCISE_TOPICS; i++) {
        completion_offer(completion, exercise_topics[i].name, exercise_topics[i].title);
    }
}

static void offer_value(struct completion *completion, const struct argp_option *flag) {
    static const struct {
        const char *flag;
        void (*offer)(struct completion *completion);
    } sources[] = {
        {"algorithm", completion_offer_algorithms},
        {"metrics", completion_offer_metrics},
        {"only", completion_offer_axes},
        {"set", completion_offer_settings},
        {"slo", completion_offer_metrics},
        {"topic", offer_topics},
        {"vary", completion_offer_numeric_keys},
        {"workload", completion_offer_workloads},
    };
    offer_placeholder(completion, flag->arg);
    for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++) {
        if (strcmp(sources[i].flag, flag->name) == 0) {
            sources[i].offer(completion);
        }
    }
}

static void offer_shipped(struct completion *completion, unsigned kinds) {
    struct shipped_list list = shipped_list(kinds);
    for (size_t i = 0; i < list.count; i++) {
        completion_offer(completion, list.items[i].name, list.items[i].question);
    }
    shipped_list_free(&list);
}

static void offer_entries(struct completion *completion) {
    struct catalog_names names = {0};
    offer_commands(completion);
    completion_offer_algorithms(completion);
    completion_offer_metrics(completion);
    completion_offer(completion, "glossary", "");
    manual_names(&names);
    for (size_t i = 0; i < names.count; i++) {
        completion_offer(completion, names.items[i], "");
    }
    catalog_names_free(&names);
}

static void offer_argument(struct completion *completion) {
    const struct cli_command *command = completion->command;
    const char *placeholder = command->parser->args_doc;
    if (command->run == cli_copy && completion->arguments.count == 0) {
        offer_shipped(completion, SHIPPED_ANY);
        return;
    }
    offer_placeholder(completion, placeholder);
    if (command->run == cli_help) {
        offer_entries(completion);
    } else if (strstr(placeholder, "EXPERIMENT") != NULL) {
        offer_shipped(completion, SHIPPED_EXPERIMENT);
    } else if (strstr(placeholder, "SCHEDULE") != NULL) {
        offer_shipped(completion, SHIPPED_SCHEDULE | (command->run != cli_check ? SHIPPED_SQL : 0));
    }
}

/* --- the command line --- */

/* Removes the quotes and backslashes of the first word, in place. Returns the start of the next word, or NULL if the
 * line ends inside this one. */
static char *split_word(char *line) {
    char *out = line, *at = line, quote = '\0';
    for (; *at != '\0' && (quote != '\0' || strchr(" \t\n", *at) == NULL); at++) {
        if (*at == quote) {
            quote = '\0';
        } else if (quote == '\0' && (*at == '\'' || *at == '"')) {
            quote = *at;
        } else if (*at != '\\' || quote == '\'') {
            *out++ = *at;
        } else if (at[1] != '\0' && *++at != '\n') {
            *out++ = *at;
        }
    }
    char *next = *at != '\0' ? at + strspn(at, " \t\n") : NULL;
    *out = '\0';
    return next;
}

/* The workload and the algorithms decide which keys exist. `flag` may be NULL. */
static void remember_value(struct completion *completion, const struct argp_option *flag, const char *value) {
    if (flag != NULL && flag->key == CLI_WORKLOAD) {
        completion->workload = value;
    } else if (flag != NULL && flag->key == 'a') {
        completion->algorithms = value;
    }
}

/* `words` are the words between the command's name and the last word. */
static void offer_in_command(struct completion *completion, char *const *words, size_t count) {
    const struct argp *parser = completion->command->parser;
    const char *command = cli_keep("ccsim %s", completion->command->name);
    const struct argp_option *pending = NULL;
    for (size_t i = 0; i < count; i++) {
        if (pending != NULL && (pending->key != CLI_KEY || words[i][0] != '-')) {
            remember_value(completion, pending, words[i]);
            pending = NULL;
        } else if (strcmp(words[i], "--") == 0) {
            completion->wants_files = true;
            return;
        } else if (words[i][0] != '-') {
            vector_push(&completion->arguments, words[i]);
        } else if (strchr(words[i], '=') == NULL) {
            pending = cli_flag_with_value(parser, command, words[i]);
        } else {
            remember_value(completion, cli_flag_with_value(parser, command, words[i]), strchr(words[i], '=') + 1);
            pending = NULL;
        }
    }

    const char *flag = count > 0 ? words[count - 1] : "";
    const char *word = completion->word, *equals = strchr(word, '=');
    if (pending == NULL && equals != NULL && (pending = cli_flag_with_value(parser, command, word)) != NULL) {
        completion->typed = equals + 1;
        flag = word;
    }
    bool is_key = pending != NULL && pending->key == CLI_KEY;
    if (is_key && completion->typed[0] != '-') {
        completion_offer_key_values(completion, cli_keep("%.*s", (int)strcspn(flag + 2, "="), flag + 2));
    } else if (pending != NULL && !is_key) {
        offer_value(completion, pending);
    } else if (word[0] == '-') {
        offer_flags(completion, parser->options);
        offer_flags(completion, cli_common_options);
        /* The many keys would bury the flags, so they need a first letter. */
        if (cli_flag_of_key(parser, CLI_KEY) != NULL && strlen(word) > strlen("--")) {
            completion_offer_key_flags(completion);
        }
    } else {
        offer_argument(completion);
    }
}

void completion_print(const char *line) {
    VECTOR(char *) words = {0};
    char *copy = mem_string(line), *last = copy;
    for (char *next = split_word(last); next != NULL; next = split_word(last)) {
        if (*last != '\0') {
            vector_push(&words, last);
        }
        last = next;
    }
    struct completion completion = {.word = last, .typed = last};
    text_add(&completion.lines, "\n");
    if (words.count < 2) {
        offer_commands(&completion);
        offer_flags(&completion, *last == '-' ? cli_common_options : NULL);
    } else if ((completion.command = cli_find_command(words.items[1])) != NULL) {
        offer_in_command(&completion, words.items + 2, words.count - 2);
    }
    printf("%s\t%.*s%s", completion.wants_files ? "files" : "words", (int)strcspn(last, "\n"), last,
           completion.lines.bytes);
    text_free(&completion.lines);
    vector_free(&completion.arguments);
    vector_free(&words);
    mem_free(copy);
}
