#include "sim/cli/abbreviation.h"

#include <string.h>

enum { FLAGS_MAX = 32 };

struct abbreviation {
    const char *shortest, *flag;
};

/* This table is complete. Do not add new flags to it. */
/* clang-format off */
static const struct {
    const char *command;
    struct abbreviation flags[FLAGS_MAX];
} commands[] = {
    {"ccsim", {
        {"h", "help"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim calibrate", {
        {"b", "busy"}, {"c", "cpus"}, {"d", "define"}, {"f", "from"}, {"h", "help"}, {"i", "isolation"},
        {"j", "json"}, {"loa", "loaded"}, {"l", "log"}, {"m", "many"}, {"on", "on"}, {"one", "one"},
        {"ou", "output"}, {"p", "ping"}, {"r", "rows"}, {"sc", "schema"}, {"s", "seconds"}, {"t", "test"},
        {"tp", "tps"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim check", {
        {"a", "all"}, {"b", "brief"}, {"d", "dot"}, {"h", "help"}, {"i", "init"}, {"j", "json"}, {"p", "pred"},
        {"r", "require"}, {"s", "show-input"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim copy", {
        {"h", "help"}, {"j", "json"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim exercises", {
        {"c", "count"}, {"f", "format"}, {"h", "help"}, {"j", "json"}, {"m", "mark"}, {"o", "output"},
        {"se", "seed"}, {"st", "steps"}, {"to", "topic"}, {"tr", "transactions"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim explore", {
        {"a", "algorithm"}, {"c", "costs"}, {"e", "example"}, {"exi", "existing-tables"}, {"f", "fix"},
        {"h", "help"}, {"j", "jobs"}, {"js", "json"}, {"l", "level"}, {"o", "on"}, {"q", "quiet"}, {"r", "require"},
        {"sa", "save"}, {"se", "set"}, {"sw", "switch"}, {"t", "time-limit"}, {"u", "usage"}, {"va", "values"},
        {"ve", "version"}}},
    {"ccsim help", {
        {"c", "complete"}, {"f", "functions-markdown"}, {"h", "help"}, {"j", "json"}, {"ma", "man"},
        {"m", "metrics-markdown"}, {"o", "options-markdown"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim list", {
        {"h", "help"}, {"j", "json"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim merge", {
        {"f", "format"}, {"h", "help"}, {"j", "json"}, {"m", "metrics"}, {"no-c", "no-caption"}, {"n", "no-plot"},
        {"no-t", "no-title"}, {"o", "output"}, {"q", "quiet"}, {"s", "size"}, {"t", "table"}, {"u", "usage"},
        {"v", "version"}}},
    {"ccsim plan", {
        {"e", "existing-tables"}, {"f", "from"}, {"h", "help"}, {"j", "jobs"}, {"js", "json"}, {"l", "level"},
        {"m", "max-abort-rate"}, {"on", "on"}, {"o", "only"}, {"ou", "output"}, {"q", "quiet"},
        {"rec", "recalibrate"}, {"req", "require"}, {"sea", "search-time"}, {"see", "seed"}, {"set", "set"},
        {"sk", "skip-simulation"}, {"sl", "slo"}, {"t", "to"}, {"u", "usage"}, {"va", "vary"}, {"ve", "version"},
        {"y", "yes"}}},
    {"ccsim play", {
        {"a", "algorithm"}, {"d", "dot"}, {"ev", "events"}, {"exi", "existing-tables"}, {"ex", "expect"},
        {"expo", "export"}, {"h", "help"}, {"ht", "html"}, {"i", "init"}, {"is", "isolationtester"}, {"j", "json"},
        {"le", "level"}, {"l", "locks"}, {"o", "on"}, {"p", "pred"}, {"s", "set"}, {"sh", "show-input"},
        {"sq", "sql"}, {"st", "step"}, {"u", "usage"}, {"v", "version"}, {"y", "yes"}}},
    {"ccsim plot", {
        {"f", "format"}, {"h", "help"}, {"j", "json"}, {"no-c", "no-caption"}, {"n", "no-title"}, {"o", "only"},
        {"s", "set"}, {"si", "size"}, {"u", "usage"}, {"v", "version"}}},
    {"ccsim report", {
        {"h", "help"}, {"j", "json"}, {"m", "metrics"}, {"o", "output"}, {"t", "table"}, {"u", "usage"},
        {"v", "version"}}},
    {"ccsim run", {
        {"c", "calibrate"}, {"d", "dry-run"}, {"e", "existing-tables"}, {"fo", "format"}, {"f", "fresh"},
        {"he", "help"}, {"hi", "history"}, {"ht", "html"}, {"j", "jobs"}, {"js", "json"}, {"l", "level"},
        {"m", "metrics"}, {"no-c", "no-caption"}, {"n", "no-plot"}, {"no-t", "no-title"}, {"on", "on"},
        {"onl", "only"}, {"ou", "output"}, {"q", "quiet"}, {"see", "seed"}, {"set", "set"}, {"sh", "shard"},
        {"si", "size"}, {"sk", "skip-simulation"}, {"t", "table"}, {"u", "usage"}, {"v", "version"}, {"y", "yes"}}},
    {"ccsim storm", {
        {"a", "algorithm"}, {"h", "help"}, {"j", "jobs"}, {"js", "json"}, {"sec", "seconds"}, {"see", "seed"},
        {"set", "set"}, {"si", "sites"}, {"sq", "sql"}, {"u", "usage"}, {"v", "version"}, {"work", "workload"},
        {"world", "world"}, {"worlds", "worlds"}}},
    {"ccsim trace", {
        {"a", "at"}, {"fo", "for"}, {"form", "format"}, {"fr", "from"}, {"h", "help"}, {"j", "json"}, {"l", "level"},
        {"no-c", "no-caption"}, {"n", "no-plot"}, {"no-t", "no-title"}, {"on", "only"}, {"ou", "output"},
        {"s", "set"}, {"si", "size"}, {"u", "usage"}, {"v", "version"}}},
};
/* clang-format on */

static bool starts_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

static const struct abbreviation *flags_of(const char *command) {
    static const struct abbreviation none = {0};
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        if (strcmp(commands[i].command, command) == 0) {
            return commands[i].flags;
        }
    }
    return &none;
}

const char *abbreviation_expand(const char *command, const char *word) {
    const char *meant = word;
    for (const struct abbreviation *row = flags_of(command); row->flag != NULL; row++) {
        if (strcmp(row->flag, word) == 0) {
            return word;
        }
        if (starts_with(row->flag, word) && starts_with(word, row->shortest)) {
            meant = row->flag;
        }
    }
    return meant;
}

void abbreviation_add_choices(const char *command, const char *word, struct text *out) {
    for (const struct abbreviation *row = flags_of(command); row->flag != NULL; row++) {
        if (starts_with(row->flag, word)) {
            text_add(out, "%s--%s", out->length > 0 ? " or " : "", row->flag);
        }
    }
}
