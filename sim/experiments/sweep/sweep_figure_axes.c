/* sweep_figure_axes.c - lets the axes of a figure follow the command line.
 *
 * A label and a logarithmic scale belong to the axis for which they were written. These functions change the settings
 * themselves, so the stored config describes the figure that was drawn. */
#include <string.h>

#include "sim/experiments/sweep/sweep_figure.h"

/* ---- The settings that vary ---- */

static const struct dimension *dimension_with(const struct experiment *sweep, const struct axis *axis) {
    for (size_t i = 0; i < sweep->dimensions.count; i++) {
        const struct dimension *dimension = &sweep->dimensions.items[i];
        for (size_t k = 0; k < dimension->axes.count; k++) {
            if (&sweep->axes.items[dimension->axes.items[k]] == axis) {
                return dimension;
            }
        }
    }
    return NULL;
}

struct figure_x sweep_describe_x(const struct experiment *sweep, const char *key) {
    if (strcmp(key, "workload") == 0) {
        return (struct figure_x){.key = "workload", .values = sweep->workload_names.count, .has_words = true};
    }
    const struct axis *axis = sweep_find_axis(sweep, key);
    const struct dimension *dimension = dimension_with(sweep, axis);
    if (axis == NULL || dimension == NULL) {
        return (struct figure_x){.key = key};
    }
    if (axis->target.option == NULL || strcmp(axis->key, "algorithm") == 0) {
        return (struct figure_x){.key = axis->key, .values = dimension->kept.count, .has_words = true};
    }

    struct figure_x x = {.key = axis->key};
    SCOPED_TEXT(cell);
    for (size_t i = 0; i < dimension->kept.count; i++) {
        text_clear(&cell);
        option_column(axis->target.option, axis->values.items[dimension->kept.items[i]], &cell);
        figure_x_add(&x, text_string(&cell));
    }
    return x;
}

struct figure_x sweep_choose_x(const struct experiment *sweep) {
    struct figure_x best = sweep_describe_x(sweep, sweep->workload_names.count > 1 ? "workload" : "algorithm");
    for (size_t i = 0; i < sweep->axes.count; i++) {
        struct figure_x x = sweep_describe_x(sweep, sweep->axes.items[i].key);
        if (figure_x_is_preferred(&x, &best)) {
            best = x;
        }
    }
    return best;
}

/* ---- Changing a section ---- */

static bool is_from_file(const struct experiment *sweep, const struct setting *setting) {
    return setting != NULL && setting->place.source < sweep->file_count;
}

/* Removes the key, unless the command line gave it. */
static void forget(struct experiment *sweep, const char *section, const char *key) {
    struct setting *setting = sweep_find(sweep, section, key);
    if (is_from_file(sweep, setting)) {
        sweep_drop(sweep, setting);
    }
}

/* Whether a later file or the command line has set `axis`, after a file set `key`. */
static bool is_outdated(const struct experiment *sweep, const char *section, const char *key, const char *axis) {
    const struct setting *setting = sweep_find(sweep, section, key);
    const struct setting *change = sweep_find(sweep, section, axis);
    return is_from_file(sweep, setting) && change != NULL && change->place.source > setting->place.source;
}

struct scales {
    bool is_log_x, is_log_y;
};

static struct scales scales_of(const struct experiment *sweep, const char *section) {
    struct figure_settings *settings = sweep_figure_settings(sweep, section);
    struct scales scales = {.is_log_x = settings->log == FIGURE_LOG_X || settings->log == FIGURE_LOG_XY,
                            .is_log_y = settings->log == FIGURE_LOG_Y || settings->log == FIGURE_LOG_XY};
    mem_free(settings);
    return scales;
}

/* Sets the key `log`, unless the command line gave it. */
static void scales_put(struct experiment *sweep, const char *section, struct scales scales) {
    const struct setting *log = sweep_find(sweep, section, "log");
    if (log != NULL && !is_from_file(sweep, log)) {
        return;
    }
    if (scales.is_log_x) {
        sweep_put(sweep, section, "log", scales.is_log_y ? "xy" : "x", sweep_whole());
    } else {
        sweep_put(sweep, section, "log", scales.is_log_y ? "y" : "none", sweep_whole());
    }
}

static void forget_outdated(struct experiment *sweep, const char *section) {
    if (is_outdated(sweep, section, "x_label", "x")) {
        forget(sweep, section, "x_label");
    }
    if (is_outdated(sweep, section, "y_label", "y")) {
        forget(sweep, section, "y_label");
    }

    bool has_new_x = is_outdated(sweep, section, "log", "x");
    bool has_new_y = is_outdated(sweep, section, "log", "y");
    if (!has_new_x && !has_new_y) {
        return;
    }
    struct scales scales = scales_of(sweep, section);
    if (has_new_x) {
        struct figure_x x = sweep_describe_x(sweep, sweep_find(sweep, section, "x")->value);
        scales.is_log_x = figure_x_is_wide(&x);
    }
    if (has_new_y) {
        scales.is_log_y = false;
    }
    scales_put(sweep, section, scales);
}

bool sweep_names_lost_axis(const struct experiment *sweep, const char *section, const char *key) {
    const struct setting *setting = sweep_find(sweep, section, key);
    return is_from_file(sweep, setting) && sweep->alternative != NULL &&
           strcmp(setting->value, sweep->alternative) == 0;
}

static bool needs_other_x(const struct experiment *sweep, const char *section, const struct figure_settings *settings) {
    if (settings->source != FIGURE_SUMMARY || settings->kind == FIGURE_MAP) {
        return false;
    }
    if (sweep_names_lost_axis(sweep, section, "x")) {
        return true;
    }
    if (settings->kind != FIGURE_CURVES || !is_from_file(sweep, sweep_find(sweep, section, "x"))) {
        return false;
    }
    return sweep_describe_x(sweep, settings->x).values == 1 && sweep_choose_x(sweep).values > 1;
}

static void replace_x(struct experiment *sweep, const char *section) {
    static const char *const about_old_x[] = {"x_label", "finding", "note", "note_at", "caption", "limits"};
    for (size_t i = 0; i < sizeof about_old_x / sizeof about_old_x[0]; i++) {
        forget(sweep, section, about_old_x[i]);
    }

    struct figure_x x = sweep_choose_x(sweep);
    sweep_put(sweep, section, "x", x.key, sweep_whole());

    /* Words get bars, and a bar needs an axis that starts at zero. */
    bool is_log_y = scales_of(sweep, section).is_log_y && !x.has_words;
    scales_put(sweep, section, (struct scales){.is_log_x = figure_x_is_wide(&x), .is_log_y = is_log_y});
}

void sweep_update_axes(struct experiment *sweep, const char *section) {
    if (sweep->mistakes.count > 0) {
        return; /* the axes may have invalid values */
    }
    forget_outdated(sweep, section);

    struct figure_settings *settings = sweep_figure_settings(sweep, section);
    if (needs_other_x(sweep, section, settings)) {
        replace_x(sweep, section);
    }
    if (settings->kind != FIGURE_MAP && sweep_names_lost_axis(sweep, section, "group")) {
        forget(sweep, section, "group");
    }
    mem_free(settings);
}
