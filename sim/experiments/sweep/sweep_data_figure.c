/* sweep_data_figure.c - the standard figures that follow from what a run records, such as a series or several types.
 *
 * They show only rates, times and shares, because the runs may have different lengths. A section can change their look,
 * but not their data. */
#include <string.h>
#include <sys/param.h>

#include "sim/experiments/stats/load_change.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/sweep/sweep_figure.h"
#include "sim/experiments/sweep/sweep_sql.h"

enum { STACKS_MAX = 48 }; /* more bars would be too thin to read */

bool sweep_is_data_figure(const char *name) {
    static const char *const names[] = {"over_time",          "types",      "ratio", FIGURE_DISTRIBUTION,
                                        FIGURE_TIME_BY_CAUSE, FIGURE_WINNER};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strcmp(name, names[i]) == 0) {
            return true;
        }
    }
    return strncmp(name, "watch_", strlen("watch_")) == 0;
}

static size_t count_points(const struct experiment *experiment) {
    return experiment->points * experiment->workload_names.count;
}

/* Gives the curves the names and the colours that they have in the first figure. */
static void copy_look(const struct figure *first, struct figure *figure) {
    if (first->names != NULL) {
        figure->names = mem_string(first->names);
    }
    figure->variant_count = first->variant_count;
    figure->variants = mem_new(first->variant_count + 1, sizeof *figure->variants);
    for (size_t i = 0; i < first->variant_count; i++) {
        figure->variants[i] = first->variants[i];
    }
}

/* Returns NULL if the config has a figure of this name. */
static struct figure *add_figure(struct experiment *experiment, const char *name, enum figure_source source,
                                 const char *x, const char *y) {
    for (size_t i = 0; i < experiment->figures.count; i++) {
        if (strcmp(experiment->figures.items[i].name, name) == 0) {
            return NULL;
        }
    }

    struct figure figure = {.name = mem_string(name),
                            .title = mem_string(experiment->title),
                            .source = source,
                            .x = mem_string(x),
                            .y = mem_string(y),
                            .is_standard = true,
                            .follows_data = true};
    if (source == FIGURE_SERIES || source == FIGURE_WATCHES) {
        figure.x_label = mem_string("time (s)");
    }
    if (strchr(y, ' ') != NULL) {
        figure.y_label = mem_string(""); /* each graph then takes its label from its metrics */
    }
    if (sweep_describe_x(experiment, "algorithm").values > 1) {
        figure.group = mem_string("algorithm");
    }
    if (experiment->figures.count > 0) {
        copy_look(&experiment->figures.items[0], &figure);
    }
    vector_push(&experiment->figures, figure);
    return &experiment->figures.items[experiment->figures.count - 1];
}

static bool has_figure_of(const struct experiment *experiment, enum figure_source source) {
    for (size_t i = 0; i < experiment->figures.count; i++) {
        if (experiment->figures.items[i].source == source) {
            return true;
        }
    }
    return false;
}

static void add_over_time(struct experiment *experiment) {
    if (experiment->is_over_time) {
        add_figure(experiment, "over_time", FIGURE_SERIES, "time_s", "throughput_tps backlog_mean response_p99_ms");
    } else if (experiment->is_on_server) {
        add_figure(experiment, "over_time", FIGURE_SERIES, "time_s", "throughput_tps abort_rate response_p99_ms");
    } else if (!has_figure_of(experiment, FIGURE_SERIES)) {
        add_figure(experiment, "over_time", FIGURE_SERIES, "time_s", "throughput_tps response_p99_ms");
    }
}

static void add_distribution(struct experiment *experiment) {
    struct figure_settings *settings = mem_new(1, sizeof *settings);
    settings->source = FIGURE_HISTOGRAMS;
    sweep_figure_source_defaults(settings);

    struct figure *figure = add_figure(experiment, FIGURE_DISTRIBUTION, FIGURE_HISTOGRAMS, settings->x, settings->y);
    if (figure != NULL) {
        figure->x_label = mem_string(settings->x_label);
        figure->y_label = mem_string(settings->y_label);
        figure->log_x = true;
    }
    mem_free(settings);
}

static void add_ratio(struct experiment *experiment) {
    struct figure_x x = sweep_choose_x(experiment);
    struct figure *figure = add_figure(experiment, "ratio", FIGURE_COMPARE, x.key, FIGURE_RATIO_COLUMN);
    if (figure != NULL) {
        struct text label = {0};
        text_add(&label, "throughput, divided by that of %s", experiment->own.compare);
        figure->y_label = label.bytes;
        figure->log_x = figure_x_is_wide(&x);
    }
}

static void add_time_by_cause(struct experiment *experiment) {
    struct figure_x x = sweep_choose_x(experiment);
    size_t points = count_points(experiment);
    if (experiment->is_on_server || points > STACKS_MAX || !figure_x_fits_slide(&x, points)) {
        return;
    }

    SCOPED_TEXT(causes);
    size_t count = 0;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        if (strncmp(metrics[i].name, "time_", strlen("time_")) == 0) {
            text_add(&causes, "%s%s", causes.length > 0 ? " " : "", metrics[i].name);
        }
    }

    struct figure *figure = add_figure(experiment, FIGURE_TIME_BY_CAUSE, FIGURE_SUMMARY, x.key, text_string(&causes));
    if (figure != NULL) {
        figure->kind = FIGURE_SHARES;
    }
}

static void add_winner(struct experiment *experiment) {
    const char *x = NULL, *y = NULL;
    if (sweep_describe_x(experiment, "algorithm").values < 2 || !experiment_map_axes(experiment, &x, &y)) {
        return;
    }

    struct figure *figure = add_figure(experiment, FIGURE_WINNER, FIGURE_SUMMARY, x, y);
    if (figure != NULL) {
        figure->kind = FIGURE_MAP;
        figure->value = mem_string("throughput_tps");
    }
}

static void add_types(struct experiment *experiment, const struct point *point) {
    const struct workload_types *types = &experiment->workload->types;
    size_t type_count = types->count != NULL ? types->count(point->workload_options) : 1;
    bool is_sql = sweep_sql_is_used(experiment);
    bool is_wanted = is_sql || (!experiment->has_own_figures && experiment->workload_names.count == 1);
    if (type_count < 2 || !is_wanted) {
        return;
    }

    struct figure_x x = sweep_choose_x(experiment);
    bool has_room = is_sql || figure_x_fits_slide(&x, type_count * count_points(experiment));
    bool has_curves = x.values > 1 && !x.has_words && has_room;
    struct figure *figure =
        add_figure(experiment, "types", FIGURE_TYPES, has_curves ? x.key : "type", "throughput_tps response_p99_ms");
    if (figure != NULL) {
        figure->log_x = has_curves && figure_x_is_wide(&x);
    }
}

/* A name with other characters would not suit a file, so its digest stands for it. */
static void add_watch_figure(struct experiment *experiment, const char *watch) {
    SCOPED_TEXT(name);
    bool suits_file = watch[strspn(watch, "abcdefghijklmnopqrstuvwxyz0123456789_")] == '\0';
    if (suits_file) {
        text_add(&name, "watch_%s", watch);
    } else {
        text_add(&name, "watch_%08x", (unsigned)text_digest(0, watch));
    }

    struct figure *figure = add_figure(experiment, name.bytes, FIGURE_WATCHES, "time_s", "value");
    if (figure != NULL) {
        figure->watch = mem_string(watch);
        figure->y_label = mem_string(watch);
    }
}

static void add_types_and_watches(struct experiment *experiment, size_t number) {
    struct point point;
    experiment_point(experiment, number, &point);
    add_types(experiment, &point);

    struct source_facts source = sweep_sql_facts(&point.spec);
    for (size_t i = 0; i < source.watch_count; i++) {
        add_watch_figure(experiment, source.watches[i]);
    }
    point_free(&point);
}

static void apply_sections(struct experiment *experiment) {
    for (size_t i = 0; i < experiment->figures.count; i++) {
        struct figure *figure = &experiment->figures.items[i];
        if (figure->follows_data) {
            SCOPED_TEXT(header);
            text_add(&header, "figure %s", figure->name);
            sweep_restyle_figure(experiment, header.bytes, figure);
        }
    }
}

/* Drops a sentence that a config has written for the overview of a steady load. */
static void drop_sentence(const struct experiment *experiment, const char *key, char **sentence) {
    const struct setting *setting = sweep_find(experiment, "figure " FIGURE_OVERVIEW, key);
    if (setting == NULL || setting->place.origin != FROM_FLAG) {
        mem_free(*sentence);
        *sentence = NULL;
    }
}

static void replace_string(char **field, const char *value) {
    mem_free(*field);
    *field = mem_string(value);
}

/* The means of a changing load describe none of its parts. So the overview shows the series, and comes first. */
static void turn_overview_to_time(struct experiment *experiment) {
    static const char *const data_keys[] = {"x", "y", "source", "kind"};
    for (size_t i = 0; i < sizeof data_keys / sizeof *data_keys; i++) {
        if (sweep_find(experiment, "figure " FIGURE_OVERVIEW, data_keys[i]) != NULL) {
            return;
        }
    }

    struct figure *added = add_figure(experiment, FIGURE_OVERVIEW, FIGURE_SERIES, "time_s", "throughput_tps");
    if (added != NULL) {
        sweep_restyle_figure(experiment, "figure " FIGURE_OVERVIEW, added);
    }
    struct figure *figures = experiment->figures.items;
    size_t at = 0;
    while (strcmp(figures[at].name, FIGURE_OVERVIEW) != 0) {
        at++;
    }

    struct figure overview = figures[at];
    overview.source = FIGURE_SERIES;
    overview.kind = FIGURE_CURVES;
    overview.follows_data = true;
    overview.is_crowded = false;
    overview.log_x = false;
    replace_string(&overview.x, "time_s");
    replace_string(&overview.x_label, "time (s)");
    replace_string(&overview.y, "throughput_tps");
    replace_string(&overview.y_label, "commits per second");
    drop_sentence(experiment, "finding", &overview.finding);
    drop_sentence(experiment, "caption", &overview.caption);
    drop_sentence(experiment, "note", &overview.note);
    memmove(&figures[1], &figures[0], at * sizeof *figures);
    figures[0] = overview;
}

/* Shades the time in which the load of some point changes. If none does, marks the start of the last one-off. */
static void shade_change(struct experiment *experiment) {
    struct load_change all = {.start_ns = INT64_MAX};
    const char *one_off = NULL;
    int64_t one_off_ns = 0;
    for (size_t i = 0; i < experiment->points; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        struct load_change change = load_change_of(&point.spec.system);
        if (one_off == NULL) {
            one_off = load_change_last_one_off(&point.spec, &one_off_ns); /* the SQL owns the name */
        }
        point_free(&point);
        if (change.end_ns > 0) {
            all.noun = change.noun;
            all.start_ns = MIN(all.start_ns, change.start_ns);
            all.end_ns = MAX(all.end_ns, change.end_ns);
        }
    }

    int64_t warmup_ns = experiment->own.warmup_ns;
    for (size_t i = 0; i < experiment->figures.count && warmup_ns != OPTION_AUTO; i++) {
        struct figure *figure = &experiment->figures.items[i];
        if (figure->source == FIGURE_SERIES && all.noun == NULL && one_off != NULL) {
            figure->band = one_off;
            figure->band_from = (double)one_off_ns / 1e9;
            figure->band_to = figure->band_from;
            figure->band_is_start = true;
        } else if (figure->source == FIGURE_SERIES) {
            figure->band = all.noun;
            figure->band_from = (double)(all.start_ns - warmup_ns) / 1e9;
            figure->band_to = (double)(all.end_ns - warmup_ns) / 1e9;
        }
    }
}

void sweep_make_data_figures(struct experiment *experiment) {
    if (experiment->points == 0) {
        return;
    }
    if (experiment->own.series_ns > 0) {
        add_over_time(experiment);
    }
    if (experiment->own.histograms && !has_figure_of(experiment, FIGURE_HISTOGRAMS)) {
        add_distribution(experiment);
    }

    /* In a comparison of two files, the last point has the second file. */
    add_types_and_watches(experiment, 0);
    add_types_and_watches(experiment, experiment->points - 1);

    if (!experiment->has_own_figures) {
        add_time_by_cause(experiment);
        add_winner(experiment);
    }
    if (sweep_compares(experiment) && sweep_describe_x(experiment, "algorithm").values > 1) {
        add_ratio(experiment);
    }
    apply_sections(experiment);
    if (experiment->is_over_time) {
        turn_overview_to_time(experiment);
        shade_change(experiment);
    }
}
