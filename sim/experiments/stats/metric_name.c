#include "sim/experiments/stats/metric_name.h"

#include <math.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/stats/trend.h"
#include "workloads/workload.h"

static const char *const short_names[][2] = {
    {"commits/s", "throughput_tps"}, {"throughput", "throughput_tps"}, {"tps", "throughput_tps"},
    {"aborted", "abort_rate"},       {"wait", "wait_mean_ms"},         {"p50", "response_p50_ms"},
    {"p95", "response_p95_ms"},      {"p99", "response_p99_ms"},       {"fairness", "fairness_jain"},
    {"all_done_s", "burst_s"},       {"succeeded", "commits"}};

/* The unit of a time is optional. */
static bool is_spelled(const char *words, const char *name, const struct metric *metric) {
    size_t length = strlen(words) < strlen(name) ? strlen(words) : strlen(name);
    const char *rest = words[length] != '\0' ? words + length : name + length;
    return strncasecmp(words, name, length) == 0 &&
           (*rest == '\0' || (strcmp(metric->unit, "ms") == 0 && strcasecmp(rest, "_ms") == 0));
}

static const struct metric *find(const char *words, struct text *error) {
    size_t count, all;
    const struct metric *metrics = metrics_all(&count), *found = NULL;
    all = count + sizeof short_names / sizeof short_names[0];
    const char **names = mem_new(all, sizeof *names);
    char *joined = mem_string(words), suggestion[128];
    for (char *blank; (blank = strchr(joined, ' ')) != NULL;) {
        *blank = '_';
    }
    for (size_t i = 0; i < all && found == NULL; i++) {
        const struct metric *metric = i < count ? &metrics[i] : metric_find(short_names[i - count][1]);
        names[i] = i < count ? metric->name : short_names[i - count][0];
        found = is_spelled(joined, names[i], metric) ? metric : NULL;
    }
    if (found == NULL) {
        const char *hint = text_suggestion(suggestion, sizeof suggestion, words, names, count);
        text_add(error, "there is no metric `%s'%s", words,
                 hint[0] != '\0' ? hint : ". `ccsim list metrics' has the names, such as response_p95_ms");
    }
    mem_free(joined);
    mem_free(names);
    return found;
}

bool metric_name_parse(const char *words, struct metric_name *name, struct text *error) {
    const char *dot = strrchr(words, '.');
    size_t length = dot != NULL && (size_t)(dot - words) < sizeof name->type ? (size_t)(dot - words) : 0;
    const struct metric *metric = find(length > 0 ? dot + 1 : words, error);
    if (metric == NULL) {
        return false;
    }
    if (length > 0 && !metric->by_type) {
        text_add(error, "%s is not counted for each transaction type", metric->name);
        return false;
    }
    *name = (struct metric_name){.metric = metric_number(metric->name)};
    memcpy(name->type, words, length);
    return true;
}

/* Whether the words are ENDING or NAME.ENDING. If so, the NAME becomes the type. */
static bool ends_with(const char *words, const char *ending, struct metric_name *name) {
    if (strlen(words) < strlen(ending)) {
        return false;
    }
    size_t start = strlen(words) - strlen(ending);
    if (strcasecmp(words + start, ending) != 0 || (start > 0 && words[start - 1] != '.')) {
        return false;
    }
    snprintf(name->type, sizeof name->type, "%.*s", start > 0 ? (int)start - 1 : 0, words);
    return true;
}

bool metric_name_parse_for_objective(const char *words, struct metric_name *name, struct text *error) {
    size_t columns;
    metrics_all(&columns);
    for (size_t i = columns; i < metric_count_with_objectives(); i++) {
        *name = (struct metric_name){.metric = i, .is_watch = metric_at(i)->get == NULL};
        bool is_named = ends_with(words, metric_at(i)->name, name);
        if (name->is_watch) {
            is_named = is_named && name->type[0] != '\0';
        } else {
            is_named = is_named || ends_with(words, "p99.9", name) || ends_with(words, "p999", name);
        }
        if (is_named) {
            return true;
        }
    }

    const char *dot = strrchr(words, '.');
    if (dot != NULL && dot[1] >= '0' && dot[1] <= '9') {
        text_add(error, "the percentiles are p50, p95, p99 and p99.9");
        return false;
    }
    return metric_name_parse(words, name, error);
}

static bool check_watch(const char *name, const struct run_spec *spec, struct text *error) {
    const struct workload_files *files = &spec->workload->files;
    struct source_facts source = files->facts != NULL ? files->facts(spec->workload_options) : (struct source_facts){0};
    for (size_t i = 0; i < source.watch_count; i++) {
        if (strcasecmp(source.watches[i], name) == 0) {
            return true;
        }
    }
    text_add(error, "there is no watch `%s'. A watch needs --on, and a line `-- watch %s: SELECT ...' in the SQL", name,
             name);
    return false;
}

static size_t type_count(const struct run_spec *spec) {
    return spec->workload->types.count != NULL ? spec->workload->types.count(spec->workload_options) : 0;
}

/* Returns SIZE_MAX if there is no such type. The exact spelling takes precedence. */
static size_t type_of(const struct metric_name *name, const struct run_spec *spec) {
    size_t found = SIZE_MAX;
    for (size_t type = 0; type < type_count(spec); type++) {
        const char *own = spec->workload->types.name(spec->workload_options, type);
        found = (found == SIZE_MAX ? strcasecmp(own, name->type) : strcmp(own, name->type)) == 0 ? type : found;
    }
    return found;
}

bool metric_name_check(const struct metric_name *name, const struct run_spec *spec, struct text *error) {
    if (name->is_watch) {
        return check_watch(name->type, spec, error);
    }
    if (name->type[0] == '\0' || type_of(name, spec) != SIZE_MAX) {
        return true;
    }
    text_add(error, "there is no transaction type `%s'", name->type);
    for (size_t type = 0; type < type_count(spec); type++) {
        text_add(error, "%s%s", type == 0 ? ". The types are " : ", ",
                 spec->workload->types.name(spec->workload_options, type));
    }
    return false;
}

bool metric_name_never_runs(const struct metric_name *name, const struct run_spec *spec) {
    if (name->is_watch || name->type[0] == '\0' || spec->workload->types.is_off == NULL) {
        return false;
    }
    size_t type = type_of(name, spec);
    return type != SIZE_MAX && spec->workload->types.is_off(spec->workload_options, type);
}

const struct run_result *metric_name_result(const struct metric_name *name, const struct run_spec *spec,
                                            const struct run_result *result) {
    size_t type = type_of(name, spec);
    if (name->type[0] != '\0' && type == SIZE_MAX) {
        return NULL;
    }
    return type < result->type_count ? &result->types[type] : result;
}

double metric_name_value(const struct metric_name *name, const struct run_spec *spec, const struct run_result *result) {
    const struct metric *metric = metric_at(name->metric);
    if (name->is_watch) {
        return result->lacks_watched_values ? (double)NAN
                                            : trend_of_watch(result, name->type).figures[metric->argument];
    }

    const struct run_result *own = metric_name_result(name, spec, result);
    if (own == NULL) {
        return (double)NAN;
    }
    return metric->get(own, metric->argument);
}

void metric_name_add(const struct metric_name *name, struct text *out) {
    text_add(out, "%s%s%s", name->type, name->type[0] != '\0' ? "." : "", metric_at(name->metric)->name);
}
