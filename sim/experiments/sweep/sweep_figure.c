/* sweep_figure.c - validates the [figure NAME] sections and builds the figures' descriptions. */
#include "sim/experiments/sweep/sweep_figure.h"

#include <fnmatch.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/config/finding.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/metric_name.h"

enum { SUGGESTION_BYTES = 160 };

/* The columns that a figure's x, y, group or value may name. */
struct column_kind {
    bool axes, metrics, pieces; /* allow sweep axes, metrics, columns of series.csv except time_s */
    const char *const *others;  /* further allowed names, NULL-terminated; may be NULL */
    const char *what;
};

static const char *const measured[] = {"response", "wait", NULL}, *const time_only[] = {"time_s", NULL};
static const struct column_kind abscissae[] = {
    [FIGURE_SUMMARY] = {true, true, false, NULL, "neither an axis of the sweep nor a metric"},
    [FIGURE_SERIES] = {false, false, false, time_only, "not allowed: the x axis of a series is time_s"},
    [FIGURE_HISTOGRAMS] = {false, false, false, measured, "neither response nor wait: only they have histograms"}};
static const struct column_kind ordinates[] = {
    [FIGURE_SUMMARY] = {false, true, false, NULL, "not a metric"},
    [FIGURE_SERIES] = {false, false, true, NULL, "not a column of series.csv"},
    [FIGURE_HISTOGRAMS] = {false, false, false, NULL,
                           "not allowed: the y axis of a histogram is the share of transactions"}};
static const struct column_kind value_of_map = {false, true, false, NULL, "not a metric"};
static const struct column_kind an_axis = {true, false, false, NULL, "not an axis of the sweep"};

static void add_columns(const struct experiment *experiment, const struct column_kind *kind,
                        struct catalog_names *names) {
    size_t count = 0;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; kind->axes && i < experiment->axes.count; i++) {
        vector_push(names, experiment->axes.items[i].key);
    }
    if (kind->axes && experiment->workload_names.count > 1) {
        vector_push(names, "workload");
    }
    for (size_t i = 0; kind->metrics && i < count; i++) {
        vector_push(names, metrics[i].name);
    }
    for (size_t i = 1; kind->pieces && rows_series_column(i) != NULL; i++) {
        vector_push(names, rows_series_column(i));
    }
    for (const char *const *other = kind->others; other != NULL && *other != NULL; other++) {
        vector_push(names, *other);
    }
}

/* Checks whether `name` is a column of this kind. Aliases such as experiment.algorithm are accepted. */
static bool is_column(const struct experiment *experiment, const struct column_kind *kind, const char *name) {
    struct catalog_names names = {0};
    bool is_one = kind->axes && (strcmp(name, "workload") == 0 || sweep_find_axis(experiment, name) != NULL);
    add_columns(experiment, kind, &names);
    for (size_t i = 0; i < names.count; i++) {
        is_one = is_one || strcmp(names.items[i], name) == 0;
    }
    catalog_names_free(&names);
    return is_one;
}

/* Returns the metric of this kind for which a short name such as `p99` stands. Returns any other name unchanged. */
static const char *full_name(const struct experiment *experiment, const struct column_kind *kind, const char *name) {
    if (is_column(experiment, kind, name)) {
        return name;
    }
    /* A figure shows the wait of the table. In an objective, `wait` is the wait of the committed transactions. */
    if (strcmp(name, "wait") == 0 && kind->metrics) {
        return METRIC_WAIT_PER_COMMIT;
    }

    struct metric_name parsed;
    SCOPED_TEXT(unused);
    bool is_metric = metric_name_parse(name, &parsed, &unused) && parsed.type[0] == '\0';
    if (is_metric && is_column(experiment, kind, metric_at(parsed.metric)->name)) {
        return metric_at(parsed.metric)->name;
    }
    return name;
}

/* Returns the end of the message on an unknown column. `suggestion` names a similar column, or is empty. */
static const char *column_advice(const struct column_kind *kind, const char *name, const char *suggestion) {
    bool is_time = strcmp(name, "time") == 0 || strcmp(name, "time_s") == 0;
    if (is_time && kind == &abscissae[FIGURE_SUMMARY]) {
        return ". To draw over time, run with --series 1s. Then plot with --x time_s --set figure.NAME.source=series";
    }
    if (suggestion[0] == '\0' && kind->metrics && !kind->axes) {
        return ". Common metrics are throughput, abort_rate, wait, p50 and p99. `ccsim list metrics` shows all";
    }
    return suggestion;
}

static void refuse_column(struct experiment *experiment, const struct setting *setting, const char *key,
                          const char *name, const struct column_kind *kind) {
    struct catalog_names names = {0};
    char suggestion[SUGGESTION_BYTES];
    const char *meant = name;
    add_columns(experiment, kind, &names);
    for (size_t i = 0; i < names.count; i++) {
        meant = strcmp(label_heading(names.items[i]), name) == 0 ? names.items[i] : meant;
    }
    text_suggestion(suggestion, sizeof suggestion, meant, names.items, names.count);
    mistakes_add(&experiment->mistakes, setting->place, "%s: `%s` is %s%s", key, name, kind->what,
                 column_advice(kind, name, suggestion));
    catalog_names_free(&names);
}

static void check_column(struct experiment *experiment, const char *section, const char *key,
                         const struct column_kind *kind) {
    const struct setting *setting = sweep_find(experiment, section, key);
    if (setting != NULL && !is_column(experiment, kind, full_name(experiment, kind, setting->value))) {
        refuse_column(experiment, setting, key, setting->value, kind);
    }
}

static void add_once(struct catalog_names *names, const char *name) {
    for (size_t i = 0; i < names->count; i++) {
        if (strcmp(names->items[i], name) == 0) {
            return;
        }
    }
    vector_push(names, name);
}

/* Finds the metrics that the setting lists. A word may be a pattern such as aborts_*. */
static void metrics_find(struct experiment *experiment, const struct setting *setting, const struct column_kind *kind,
                         struct catalog_names *found) {
    struct catalog_names known = {0};
    add_columns(experiment, kind, &known);
    char *words = mem_string(setting->value), *rest = NULL, *word = strtok_r(words, " \t\n,", &rest);
    if (word == NULL) {
        refuse_column(experiment, setting, "y", setting->value, kind);
    }
    for (; word != NULL; word = strtok_r(NULL, " \t\n,", &rest)) {
        const char *pattern = full_name(experiment, kind, word);
        bool matches = false;
        for (size_t i = 0; i < known.count; i++) {
            if (fnmatch(pattern, known.items[i], 0) == 0) {
                add_once(found, known.items[i]);
                matches = true;
            }
        }
        if (!matches) {
            refuse_column(experiment, setting, "y", word, kind);
        }
    }
    mem_free(words);
    catalog_names_free(&known);
}

/* Checks the metrics in y, and returns their names, separated by blanks. Returns NULL if there are none. */
static char *metrics_of(struct experiment *experiment, const char *section, const struct figure_settings *settings) {
    const struct setting *setting = sweep_find(experiment, section, "y");
    if (setting == NULL) {
        return settings->y[0] != '\0' ? mem_string(settings->y) : NULL;
    }
    struct catalog_names metrics = {0}, units = {0};
    struct text list = {0};
    metrics_find(experiment, setting, &ordinates[settings->source], &metrics);
    for (size_t i = 0; i < metrics.count; i++) {
        text_add(&list, "%s%s", i > 0 ? " " : "", metrics.items[i]);
        add_once(&units, label_unit(metrics.items[i], NULL));
    }
    if (units.count > 1 && figure_is_stacked((enum figure_kind)settings->kind)) {
        mistakes_add(&experiment->mistakes, setting->place,
                     "y: metrics with different units cannot be stacked. Set kind = bars, or list fewer metrics");
    } else if (units.count > FIGURE_UNITS_MAX) {
        mistakes_add(&experiment->mistakes, setting->place,
                     "y: the metrics have %zu units, and a figure shows at most %d. Move some to another figure",
                     units.count, FIGURE_UNITS_MAX);
    }
    catalog_names_free(&metrics);
    catalog_names_free(&units);
    return list.bytes;
}

static char *text_or_null(const char *text) { return text[0] != '\0' ? mem_string(text) : NULL; }

/* Returns a copy of the column's name, with an alias resolved. Returns NULL for an empty name. */
static char *column_name(const struct experiment *experiment, const char *name) {
    const struct axis *axis = sweep_find_axis(experiment, name);
    return text_or_null(axis != NULL ? axis->key : full_name(experiment, &abscissae[FIGURE_SUMMARY], name));
}

struct figure_settings *sweep_figure_settings(const struct experiment *experiment, const char *section) {
    struct figure_settings *settings = mem_new(1, sizeof *settings);
    options_default(&figure_options, settings);
    for (size_t i = 0; i < figure_options.count; i++) {
        const struct setting *setting = sweep_find(experiment, section, figure_options.options[i].name);
        SCOPED_TEXT(error);
        if (setting != NULL) {
            option_parse(&figure_options.options[i], setting->value, settings, &error);
        }
    }
    return settings;
}

void sweep_figure_default(char *value, const char *otherwise) {
    if (value[0] == '\0' && otherwise != NULL) {
        snprintf(value, OPTION_TEXT_SIZE, "%s", otherwise);
    }
}

static void complete_all(struct figure_settings *settings) {
    bool of_wait = strcmp(settings->x, "wait") == 0;
    if (settings->source == FIGURE_SERIES) {
        sweep_figure_default(settings->x, "time_s");
        sweep_figure_default(settings->x_label, "time (s)");
    } else if (settings->source == FIGURE_HISTOGRAMS) {
        sweep_figure_default(settings->x, "response");
        sweep_figure_default(settings->y, "share_below");
        sweep_figure_default(settings->x_label,
                             of_wait ? "time blocked by concurrency control (ms)" : "response time (ms)");
        sweep_figure_default(settings->y_label, "cumulative share of transactions");
    }
}

/* The value of a full key as it was typed, or its default. NULL if the key is unknown or has no value. */
static const char *value_of(const struct experiment *experiment, const char *key) {
    const struct axis *axis = sweep_find_axis(experiment, key);
    if (axis != NULL) {
        return axis->text;
    }
    struct target target;
    SCOPED_TEXT(error);
    bool known = sweep_key(experiment, key, &target, &error) && target.option != NULL;
    if (!known || (target.scope != NULL && target.area != AREA_ALGORITHM)) {
        return NULL;
    }
    const struct catalog_section *fixed = catalog_section_of(target.area);
    const char *section = fixed != NULL ? fixed->name : target.scope != NULL ? target.scope : target.section;
    const struct setting *setting = section != NULL ? sweep_find(experiment, section, label_short(key)) : NULL;
    bool has_default = fixed != NULL && (target.option->flags & (OPTION_REQUIRED | OPTION_OPTIONAL)) == 0;
    return setting != NULL ? setting->value : has_default ? target.option->fallback : NULL;
}

/* Whether the key describes the simulated machine, and so says nothing about a real server. */
static bool is_of_machine(const char *key) {
    static const char *const starts[] = {"cost.", "log.", "system.cpus", "system.disks", "system.tick"};
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++) {
        if (strncmp(key, starts[i], strlen(starts[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* Replaces each {section.key} by the key's value, or by `instead` unless that is NULL. Other text in braces stays. */
static char *keys_replace(const struct experiment *experiment, const char *pattern, const char *instead) {
    struct text title = {0};
    SCOPED_TEXT(key);
    for (const char *at = pattern; *at != '\0'; at++) {
        const char *end = *at == '{' ? strchr(at, '}') : NULL, *value = NULL;
        if (end != NULL) {
            text_clear(&key);
            text_add_bytes(&key, at + 1, (size_t)(end - at - 1));
            const char *name = text_string(&key);
            bool is_key = strchr(name, '.') != NULL && strpbrk(name, "{( ") == NULL;
            struct target target;
            SCOPED_TEXT(unused);
            value = instead == NULL                                           ? value_of(experiment, name)
                    : is_key && sweep_key(experiment, name, &target, &unused) ? instead
                                                                              : NULL;
        }
        if (value != NULL) {
            bool needs_mark = experiment->is_on_server && instead == NULL && is_of_machine(key.bytes);
            text_add(&title, "%s%s", value, needs_mark ? " (simulated)" : "");
            at = end;
        } else {
            text_add_bytes(&title, at, 1);
        }
    }
    return title.bytes != NULL ? title.bytes : mem_string("");
}

static char *title_of(const struct experiment *experiment, const char *pattern) {
    return keys_replace(experiment, pattern, NULL);
}

/* Returns the checked pattern (finding.h) with the values of keys filled in, or NULL if it is empty. */
static char *sentence_of(struct experiment *experiment, const char *section, const char *key, const char *pattern) {
    if (pattern[0] == '\0') {
        return NULL;
    }
    char *sentence = title_of(experiment, pattern);
    SCOPED_TEXT(error);
    /* --set can give a key a value that is not a number, so the check reads each {section.key} as 1. */
    char *neutral = keys_replace(experiment, pattern, "1");
    if (!finding_check(neutral, strcmp(key, "caption") != 0, &error)) {
        mistakes_add(&experiment->mistakes, sweep_find(experiment, section, key)->place, "%s: %s", key,
                     text_string(&error));
    }
    mem_free(neutral);
    return sentence;
}

/* Returns the VALUE of AXIS=VALUE, or else the whole key. */
static const char *value_named(const struct experiment *experiment, const char *key) {
    for (size_t i = 0; i < experiment->axes.count; i++) {
        const char *value = label_after_axis(experiment->axes.items[i].key, key);
        if (value != key) {
            return value;
        }
    }
    return key;
}

/* Checks one key of `names`. Numbers, algorithms and metrics may be absent from this figure. */
static void check_named(struct experiment *experiment, struct place place, const char *key) {
    static const char *const infinite[] = {"unlimited", NULL};
    static const struct column_kind metrics = {false, true, true, infinite, NULL};
    struct catalog_names known = {0};
    add_columns(experiment, &metrics, &known);
    for (size_t i = 0; i < experiment->axes.count; i++) {
        for (size_t k = 0; k < experiment->axes.items[i].values.count; k++) {
            vector_push(&known, experiment->axes.items[i].values.items[k]);
        }
    }
    for (size_t i = 0; i < experiment->variants.count; i++) {
        vector_push(&known, experiment->variants.items[i].name);
    }
    for (size_t i = 0; i < experiment->workload_names.count; i++) {
        vector_push(&known, experiment->workload_names.items[i]);
    }
    size_t count = known.count;
    add_once(&known, key);
    /* Another file or an argument may have replaced the values that the key refers to. The last source is --seed. */
    bool may_be_replaced = place.source + 2 < experiment->sources.count;
    if (known.count > count && !may_be_replaced && !isfinite(rows_value(key)) && cc_find(key) == NULL) {
        char suggestion[SUGGESTION_BYTES];
        text_suggestion(suggestion, sizeof suggestion, key, known.items, count);
        mistakes_add(&experiment->mistakes, place, "names: `%s` is neither a value of an axis nor a metric%s", key,
                     suggestion);
    }
    catalog_names_free(&known);
}

static void check_names(struct experiment *experiment, const char *section, const char *names) {
    const struct setting *setting = sweep_find(experiment, section, "names");
    if (setting == NULL || names[0] == '\0') {
        return;
    }

    char *entries = mem_string(names);
    for (char *rest = entries; rest != NULL;) {
        char *name = strsep(&rest, "|");
        char *key = strsep(&name, ":");
        if (name == NULL || name[strspn(name, " \t\n")] == '\0') {
            mistakes_add(&experiment->mistakes, setting->place,
                         "names: each entry needs a colon and a name, as in `2pl: Locks | occ: No locks`");
            break;
        }
        check_named(experiment, setting->place, value_named(experiment, text_trim(key)));
    }
    mem_free(entries);
}

static void add_words(struct experiment *experiment, const char *section, const struct figure_settings *settings,
                      struct figure *figure) {
    figure->only = text_or_null(settings->only);
    figure->names = text_or_null(settings->names);
    figure->finding = sentence_of(experiment, section, "finding", settings->finding);
    figure->note = sentence_of(experiment, section, "note", settings->note);
    figure->caption = sentence_of(experiment, section, "caption", settings->caption);
    figure->note_at = settings->note_at[0] != '\0' ? title_of(experiment, settings->note_at) : NULL;
    figure->limits = settings->limits;
    bool is_over_metric = figure->x != NULL && metric_find(figure->x) != NULL;
    if (settings->limits && (settings->kind != FIGURE_CURVES || settings->source != FIGURE_SUMMARY || is_over_metric)) {
        mistakes_add(&experiment->mistakes, sweep_find(experiment, section, "limits")->place,
                     "limits: needs kind = curves, source = summary, and an axis of the sweep as x");
    }
    figure->variant_count = experiment->variants.count;
    figure->variants = mem_new(figure->variant_count + 1, sizeof *figure->variants);
    for (size_t i = 0; i < figure->variant_count; i++) {
        figure->variants[i] =
            (struct figure_variant){experiment->variants.items[i].name, experiment->variants.items[i].ops};
    }
    check_names(experiment, section, settings->names);
    if (figure->note != NULL && figure->kind == FIGURE_MAP) {
        mistakes_add(&experiment->mistakes, sweep_find(experiment, section, "note")->place,
                     "note: a map takes no note. Use caption");
    }
}

static void add_figure(struct experiment *experiment, const char *section, const char *name,
                       const struct figure_settings *settings) {
    bool is_map = settings->kind == FIGURE_MAP;
    bool is_summary = settings->source == FIGURE_SUMMARY;
    struct figure figure = {
        .kind = (enum figure_kind)settings->kind,
        .name = mem_string(name),
        .title = title_of(experiment, settings->title[0] != '\0' ? settings->title : experiment->title),
        .source = (enum figure_source)settings->source,
        .x = is_summary ? column_name(experiment, settings->x) : text_or_null(settings->x),
        .y = is_map ? column_name(experiment, settings->y) : metrics_of(experiment, section, settings),
        .group = column_name(experiment, settings->group),
        .value = is_map ? mem_string(full_name(experiment, &value_of_map, settings->value)) : NULL,
        .lowest = is_map && settings->lowest,
        .log_x = settings->log == FIGURE_LOG_X || settings->log == FIGURE_LOG_XY,
        .log_y = settings->log == FIGURE_LOG_Y || settings->log == FIGURE_LOG_XY,
        .x_label = text_or_null(settings->x_label),
        .y_label = text_or_null(settings->y_label),
    };
    bool has_several = !is_map && figure.y != NULL && strchr(figure.y, ' ') != NULL;
    if (figure.y_label == NULL && (has_several || figure.kind == FIGURE_SHARES)) {
        figure.y_label = mem_string("");
    }
    add_words(experiment, section, settings, &figure);
    vector_push(&experiment->figures, figure);
}

static void check_given(struct experiment *experiment, const struct sweep_section *section, const char *key,
                        bool needs) {
    if (needs && !experiment->malformed && sweep_find(experiment, section->header, key) == NULL) {
        mistakes_add(&experiment->mistakes, section->place, "[%s] needs `%s`", section->header, key);
    }
}

/* Checks that the experiment writes the file from which the figure is drawn. */
static void check_source(struct experiment *experiment, const char *section, int source) {
    const struct setting *setting = sweep_find(experiment, section, "source");
    if ((source == FIGURE_SERIES && experiment->own.series_ns == 0) ||
        (source == FIGURE_HISTOGRAMS && !experiment->own.histograms)) {
        mistakes_add(&experiment->mistakes, setting->place, "source: there is no %s.csv without experiment.%s",
                     figure_sources[source], source == FIGURE_SERIES ? "series (such as 1s)" : "histograms = yes");
    }
}

struct figure *sweep_make_figure(struct experiment *experiment, const struct sweep_section *section,
                                 struct figure_settings *settings) {
    bool is_map = settings->kind == FIGURE_MAP, is_curves = settings->kind == FIGURE_CURVES;
    if (!is_curves && settings->source != FIGURE_SUMMARY) {
        mistakes_add(&experiment->mistakes, section->place, "[%s]: a %s is drawn from the summary", section->header,
                     is_map ? "map" : "bar chart");
    }
    if (figure_is_stacked((enum figure_kind)settings->kind) && settings->log >= FIGURE_LOG_Y) {
        mistakes_add(&experiment->mistakes, section->place, "[%s]: stacked bars need a linear y axis. Set log = none",
                     section->header);
    }

    bool has_default_axes = section->is_standard_figure && !is_map;
    check_given(experiment, section, "x", !has_default_axes && settings->source == FIGURE_SUMMARY);
    check_given(experiment, section, "y", !has_default_axes && settings->source != FIGURE_HISTOGRAMS);
    check_given(experiment, section, "group", is_map && !section->is_standard_figure);
    check_given(experiment, section, "note_at", settings->note[0] != '\0' && !is_map);
    check_column(experiment, section->header, "x", is_curves ? &abscissae[settings->source] : &an_axis);
    if (is_map) {
        check_column(experiment, section->header, "y", &an_axis);
    }
    check_column(experiment, section->header, "group", &an_axis);
    check_column(experiment, section->header, "value", &value_of_map);
    check_source(experiment, section->header, settings->source);

    const char *name;
    catalog_area(section->header, &name);
    complete_all(settings);
    add_figure(experiment, section->header, name, settings);
    struct figure *figure = &experiment->figures.items[experiment->figures.count - 1];
    figure->is_standard = section->is_standard_figure;
    return figure;
}

static void make_own_figure(struct experiment *experiment, const struct sweep_section *section) {
    sweep_update_axes(experiment, section->header);
    if (sweep_names_lost_axis(experiment, section->header, "x") ||
        sweep_names_lost_axis(experiment, section->header, "y")) {
        return; /* a map needs both of its axes */
    }
    struct figure_settings *settings = sweep_figure_settings(experiment, section->header);
    sweep_make_figure(experiment, section, settings);
    mem_free(settings);
}

void sweep_make_figures(struct experiment *experiment) {
    for (size_t i = 0; i < experiment->sections.count; i++) {
        const struct sweep_section *section = &experiment->sections.items[i];
        if (section->area == AREA_FIGURE && !section->is_standard_figure) {
            make_own_figure(experiment, section);
        }
    }
    sweep_make_standard_figures(experiment);
}
