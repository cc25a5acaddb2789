/* plot.c - loads a results folder and draws its figures with drawing.h and picture.h. */
#include "sim/experiments/figure/plot.h"

#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <stdbool.h>
#include <string.h>
#include <strings.h>
#include <sys/file.h>
#include <unistd.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/config/finding.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/config/selection.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/figure/caption.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/experiments/figure/overlay.h"
#include "sim/experiments/figure/timeline.h"
#include "sim/experiments/results/ceiling.h"
#include "sim/experiments/results/manifest.h"
#include "sim/experiments/results/reload.h"
#include "sim/system/outfile.h"
#include "sim/system/picture/picture.h"

struct plot {
    const struct plot_request *request;
    struct manifest_figures manifest;
    struct experiment *experiment; /* the manifest's config with the request's --set; NULL if it cannot be loaded */
    VECTOR(char *) sets;           /* the --set arguments of `ccsim run`, then those of `ccsim plot` */
    VECTOR(char *) onlys;          /* the --only arguments of `ccsim run` */
    struct csv data[FIGURE_SOURCES];
    struct csv runs, prediction; /* each may have 0 rows */
    struct advice_point *judged; /* for each row of summary.csv: its point, and whether it starved */
    struct selection selection;  /* the rows of the figure that is being drawn */
    bool is_unreadable;          /* a CSV file could not be read, or --only does not fit it */
};

/* ---- What --set changed ---- */

/* The stored config holds only the resulting values, so the changes are read from the stored command. */
static void sets_collect(struct plot *plot) {
    struct text word = {0};
    for (const char *at = plot->manifest.command; at != NULL && *at != '\0';) {
        at = manifest_read_word(at, &word);
        if (strcmp(text_string(&word), "--set") == 0) {
            at = manifest_read_word(at, &word);
            vector_push(&plot->sets, mem_string(text_string(&word)));
        } else if (strcmp(text_string(&word), "--only") == 0) {
            at = manifest_read_word(at, &word);
            vector_push(&plot->onlys, mem_string(text_string(&word)));
        } else if (strcmp(text_string(&word), "--seed") == 0) {
            struct text set = {0};
            at = manifest_read_word(at, &word);
            text_add(&set, "experiment.seed=%s", text_string(&word));
            vector_push(&plot->sets, set.bytes);
        }
    }
    for (size_t i = 0; i < plot->request->set_count; i++) {
        vector_push(&plot->sets, mem_string(plot->request->sets[i]));
    }
    text_free(&word);
}

/* Returns true if both strings name the same key. Each is KEY or KEY=VALUE. `other` may be NULL. */
static bool same_key(const char *set, const char *other) {
    size_t length = strcspn(set, "= ");
    return other != NULL && strcspn(other, "= ") == length && strncasecmp(set, other, length) == 0;
}

static bool is_set_from(const struct plot *plot, size_t first, const char *key) {
    while (first < plot->sets.count && !same_key(plot->sets.items[first], key)) {
        first++;
    }
    return first < plot->sets.count;
}

static bool has_set(const struct plot *plot, const struct figure *figure, const char *key) {
    struct text full = {0};
    text_add(&full, "figure.%s.%s", figure->name, key);
    bool found = is_set_from(plot, 0, text_string(&full));
    text_free(&full);
    return found;
}

static bool is_plotted(const struct figure *figure, const char *set) {
    return same_key(set, figure->x) || same_key(set, figure->y) || same_key(set, figure->group);
}

/* Adds the run's --set, --seed and --only, except for keys that the figure plots. Adds nothing if the title
 * itself comes from --set. */
static void add_changes(const struct plot *plot, const struct figure *figure, struct text *out) {
    bool has_new_title = has_set(plot, figure, "title");
    for (size_t i = 0; !has_new_title && i < plot->sets.count; i++) {
        const char *set = plot->sets.items[i];
        if (!is_plotted(figure, set) && !is_set_from(plot, i + 1, set)) {
            caption_add_change(set, out);
        }
    }
    const char *before = out->length > 0 ? ". Only: " : "Only: ";
    for (size_t i = 0; !has_new_title && i < plot->onlys.count; i++) {
        if (!is_plotted(figure, plot->onlys.items[i])) {
            text_add(out, "%s%s", before, plot->onlys.items[i]);
            before = "; ";
        }
    }
}

/* ---- Selected rows and checked sentences ---- */

/* Warns that the figure is drawn without one of its keys, such as its note. There is no warning after the user has
 * changed the experiment, because the config is then not at fault. */
static void warn_left_out(const struct plot *plot, const struct figure *figure, const char *key, struct text *reason) {
    bool is_changed = plot->onlys.count > 0 || plot->request->only_count > 0 || manifest_is_measured(&plot->manifest);
    for (size_t i = 0; i < plot->sets.count; i++) {
        is_changed |= strncasecmp(plot->sets.items[i], "figure.", strlen("figure.")) != 0;
    }
    if (reason->length > 0 && !is_changed) {
        fprintf(stderr, "ccsim: warning: [figure %s] %s: %s. The figure is drawn without it\n", figure->name, key,
                text_string(reason));
    }
    text_free(reason);
}

/* The algorithms that --set names are all drawn, unless --set also gives the figure's `only`. */
static bool draws_all_algorithms(const struct plot *plot, const struct figure *figure) {
    bool is_set = false;
    for (size_t i = 0; i < plot->sets.count; i++) {
        const char *key = plot->sets.items[i];
        key += strncasecmp(key, "experiment.", strlen("experiment.")) == 0 ? strlen("experiment.") : 0;
        is_set |= strcspn(key, " =") == strlen("algorithm") && strncasecmp(key, "algorithm", strlen("algorithm")) == 0;
    }
    return is_set && !has_set(plot, figure, "only");
}

static bool selection_choose(struct plot *plot, const struct figure *figure) {
    const struct cells *summary = &plot->data[FIGURE_SUMMARY].cells;
    struct selection own = {0}, given = {0};
    struct text error = {0};
    bool good = true;
    plot->selection.terms.count = 0;
    for (size_t i = 0; good && i < plot->request->only_count; i++) {
        good = selection_add(&plot->selection, summary, plot->request->onlys[i], &error);
    }
    if (!good) {
        fprintf(stderr, "ccsim: --only: %s\n", text_string(&error));
        text_free(&error);
    } else if (figure->only != NULL) {
        selection_add(&own, summary, figure->only, &error);
        warn_left_out(plot, figure, "only", &error);
    }
    for (size_t i = 0; i < own.terms.count; i++) {
        size_t column = own.terms.items[i].column;
        if (!selection_mentions(&plot->selection, column) &&
            !(column == cells_column(summary, "algorithm") && draws_all_algorithms(plot, figure))) {
            vector_push(&given.terms, own.terms.items[i]);
        }
    }
    for (size_t i = 0; i < given.terms.count; i++) {
        vector_push(&plot->selection.terms, given.terms.items[i]);
    }
    vector_free(&own.terms);
    vector_free(&given.terms);
    return good;
}

/* Returns the header and the selected rows, or no rows at all if none is selected. Free `cells` with mem_free. */
static struct cells rows_selected(const struct plot *plot, const struct cells *all) {
    struct cells data = {.cells = mem_new(all->rows * all->width + 1, sizeof *data.cells), .width = all->width};
    for (size_t row = 0; row < all->rows; row++) {
        if (row == 0 || selection_has(&plot->selection, all, row)) {
            memcpy(&data.cells[data.rows++ * data.width], &all->cells[row * all->width],
                   all->width * sizeof *data.cells);
        }
    }
    data.rows = data.rows == 1 && all->rows > 1 ? 0 : data.rows;
    return data;
}

/* Returns the sentence if it holds, else NULL. The config's sentences do not describe a figure whose axes --set has
 * replaced. Only a caption may speak of rows that are not drawn. */
static char *sentence_fill(const struct plot *plot, const struct figure *figure, const char *key, const char *pattern) {
    bool is_replaced = has_set(plot, figure, "x") || has_set(plot, figure, "y") || has_set(plot, figure, "value") ||
                       (strcmp(key, "finding") == 0 && has_set(plot, figure, "title"));
    if (pattern == NULL || (is_replaced && !has_set(plot, figure, key))) {
        return NULL;
    }
    struct cells drawn = rows_selected(plot, &plot->data[FIGURE_SUMMARY].cells);
    struct text reason = {0};
    char *sentence = drawn.rows > 0 ? finding_fill(pattern, &drawn, &reason) : NULL;
    if (sentence == NULL && strcmp(key, "caption") == 0) {
        text_clear(&reason);
        sentence = finding_fill(pattern, &plot->data[FIGURE_SUMMARY].cells, &reason);
    }
    warn_left_out(plot, figure, key, &reason);
    mem_free(drawn.cells);
    return sentence;
}

/* Warns if the note cannot be drawn, because its point is missing. */
static void note_check(const struct plot *plot, const struct figure *figure, const struct cells *data) {
    struct selection point = {0};
    struct text reason = {0};
    if (figure->note != NULL && figure->note_at != NULL && figure->source == FIGURE_SUMMARY) {
        selection_add(&point, data, figure->note_at, &reason);
    }
    warn_left_out(plot, figure, "note_at", &reason);
    vector_free(&point.terms);
}

/* Adds the starved points among the selected rows. */
static void add_starved(const struct plot *plot, const struct figure *figure, struct text *caption) {
    const struct cells *summary = &plot->data[FIGURE_SUMMARY].cells;
    struct advice_point *judged = mem_new(summary->rows + 1, sizeof *judged);
    for (size_t row = 1; row < summary->rows; row++) {
        if (selection_has(&plot->selection, summary, row)) {
            judged[row] = plot->judged[row];
        }
    }
    caption_add(figure, summary, judged, caption);
    mem_free(judged);
}

/* ---- Drawing ---- */

static void add_command(const struct plot_request *request, struct text *out) {
    text_add(out, "ccsim plot %s", request->folder[0] == '-' ? "./" : "");
    text_add_shell_word(out, request->folder);
    picture_add_flags(&request->style, out);
    for (size_t i = 0; i < request->set_count; i++) {
        text_add(out, " --set ");
        text_add_shell_word(out, request->sets[i]);
    }
    for (size_t i = 0; i < request->only_count; i++) {
        text_add(out, " --only ");
        text_add_shell_word(out, request->onlys[i]);
    }
}

/* gnuplot joins the points in the order of the rows. A curve follows x, or the innermost axis if x is a metric. Returns
 * the cells sorted by that axis, or NULL if they are in order or the axis has words. */
static char **rows_along(const struct figure *figure, const struct cells *data) {
    if (figure->source != FIGURE_SUMMARY || figure->kind != FIGURE_CURVES) {
        return NULL;
    }
    size_t end = cells_keys(data), x = cells_column(data, figure->x), along = x < end ? x : end - 1;
    struct csv_rank *ranks = mem_new(data->rows, sizeof *ranks);
    bool has_words = false, is_sorted = true;
    double start = (double)NAN, previous = (double)NAN;
    for (size_t row = 1; row < data->rows; row++) {
        double value = rows_value(cells_at(data, row, along));
        has_words |= isnan(value) && cells_at(data, row, along)[0] != '\0';
        ranks[row - 1] = (struct csv_rank){.first = isnan(value) ? -(double)INFINITY : value, .row = row};
        if (!isnan(value)) {
            start = isnan(start) ? value : start;
            is_sorted = is_sorted && (value >= previous || value == start); /* the next curve starts again */
            previous = value;
        }
    }
    char **sorted = has_words || is_sorted ? NULL : csv_sorted(data, ranks);
    mem_free(ranks);
    return sorted;
}

/* Returns cells.limits for the rows of `data`. Free each string and the array. */
static char **limits_find(const struct plot *plot, const struct figure *figure, const struct cells *data) {
    char **limits = mem_new(data->rows + 1, sizeof *limits);
    struct reload_source from = {plot->request->folder, &plot->manifest, plot->experiment};
    struct csv waits = {0};
    if (figure->limits && data->overlay == NULL && data->rows > 0 &&
        reload_optional(&waits, &from, "waits") == LAB_DONE) {
        struct cells drawn = rows_selected(plot, &plot->data[FIGURE_SUMMARY].cells);
        struct ceilings ceilings =
            ceilings_find(&(struct ceiling_source){plot->experiment, &drawn, &waits.cells}, figure->x);
        for (size_t i = 0; i < ceilings.curves.count; i++) {
            const struct ceiling *curve = &ceilings.curves.items[i];
            for (size_t row = 1; row < data->rows; row++) {
                if (limits[row] == NULL && cells_same_point(data, row, &drawn, curve->row, cells_keys(data))) {
                    limits[row] = ceiling_label(&curve->verdict);
                }
            }
        }
        ceilings_free(&ceilings);
        mem_free(drawn.cells);
    }
    csv_free(&waits);
    return limits;
}

static bool script_make(const struct plot *plot, const struct figure *figure, struct cells data, struct text *script) {
    const struct cells *summary = &plot->data[FIGURE_SUMMARY].cells;
    struct text changes = {0}, caption = {0}, error = {0};
    bool *misleading = caption_misleading_rows(figure, &data, summary, plot->judged);
    add_changes(plot, figure, &changes);
    if (data.overlay != NULL) {
        const struct text *reason = &plot->manifest.measured.no_prediction;
        text_add(&changes, "%s%s", changes.length > 0 && reason->length > 0 ? "\n" : "", text_string(reason));
    } else {
        caption_add_missing_times(figure, summary, &caption);
    }
    if (plot->experiment != NULL && experiment_facts(plot->experiment)->fitted_to[0] != '\0') {
        text_add(&caption, "Costs fitted to %s.\n", experiment_facts(plot->experiment)->fitted_to);
    }
    add_starved(plot, figure, &caption);
    struct figure filled = *figure;
    filled.finding = sentence_fill(plot, figure, "finding", figure->finding);
    filled.note = sentence_fill(plot, figure, "note", figure->note);
    filled.caption = sentence_fill(plot, figure, "caption", figure->caption);
    note_check(plot, &filled, &data);
    data.canvas = picture_canvas(&plot->request->style);
    char **limits = limits_find(plot, figure, &data);
    data.limits = limits;
    data.misleading = misleading;
    data.changes = changes.bytes;
    data.caption = caption.bytes;
    bool good = drawing_script(&filled, &data, script, &error);
    if (!good) {
        fprintf(stderr, "ccsim: %s\n", text_string(&error));
    }
    mem_free(filled.finding);
    mem_free(filled.note);
    mem_free(filled.caption);
    for (size_t row = 0; row < data.rows; row++) {
        mem_free(limits[row]);
    }
    mem_free(limits);
    mem_free(misleading);
    text_free(&changes);
    text_free(&caption);
    text_free(&error);
    return good;
}

/* Checks each point for starvation. Without runs.csv, only the means in summary.csv are checked. */
static enum lab_exit points_judge(struct plot *plot, const struct reload_source *from) {
    enum lab_exit end = reload_optional(&plot->runs, from, "runs");
    struct csv types = {0};
    if (end == LAB_DONE) {
        end = reload_optional(&types, from, "types");
    }
    if (end == LAB_DONE) {
        plot->judged =
            caption_judge(&plot->data[FIGURE_SUMMARY].cells, &plot->runs.cells, &types.cells, plot->experiment);
    }
    csv_free(&types);
    return end;
}

/* Loads the summary and the source. If nothing committed, the run wrote no histograms, and their data stay empty. */
static enum lab_exit sources_load(struct plot *plot, enum figure_source source) {
    struct reload_source from = {plot->request->folder, &plot->manifest, plot->experiment};
    struct csv *summary = &plot->data[FIGURE_SUMMARY];
    enum lab_exit end = reload_table(summary, &from, figure_sources[FIGURE_SUMMARY]);
    if (end == LAB_DONE && plot->judged == NULL) {
        end = points_judge(plot, &from);
    }
    if (end != LAB_DONE) {
        return end;
    }
    if (manifest_is_measured(&plot->manifest)) {
        return source == FIGURE_SUMMARY ? reload_optional(&plot->prediction, &from, "prediction")
                                        : reload_optional(&plot->data[source], &from, figure_sources[source]);
    }
    bool is_empty = source == FIGURE_HISTOGRAMS;
    for (size_t row = 1; is_empty && row < summary->cells.rows; row++) {
        is_empty = cells_read_value(&plot->judged[row].means, "commits") == 0;
    }
    return is_empty ? LAB_DONE : reload_table(&plot->data[source], &from, figure_sources[source]);
}

static bool files_write(const struct plot_request *request, const struct figure *figure, const struct cells *data,
                        struct text *script) {
    struct text content = {0}, script_name = {0}, again = {0};
    csv_add(data, &content);
    text_add(&script_name, "%s.gp", figure->name);
    add_command(request, &again);
    bool good = picture_write_data(request->folder, figure->name, figure_sources[figure->source], &content) &&
                picture_write_script(request->folder, text_string(&script_name), script);
    unsigned formats = picture_figure_formats(&request->style);
    for (unsigned i = 0; good && i < PICTURE_FORMATS; i++) {
        good = (formats >> i & 1) == 0 || picture_draw(PICTURE_GNUPLOT, request->folder, figure->name,
                                                       picture_formats[i], text_string(&again), request->list);
    }
    text_free(&content);
    text_free(&script_name);
    text_free(&again);
    return good;
}

static enum lab_exit figure_draw(struct plot *plot, const struct figure *figure) {
    const struct plot_request *request = plot->request;
    enum lab_exit end = sources_load(plot, figure->source);
    end = end == LAB_DONE && !selection_choose(plot, figure) ? LAB_USAGE : end;
    if (end != LAB_DONE) {
        plot->is_unreadable = true;
        return end;
    }
    struct cells data = rows_selected(plot, &plot->data[figure->source].cells);
    char **selected = data.cells, **sorted = data.rows > 0 ? rows_along(figure, &data) : NULL;
    data.cells = sorted != NULL ? sorted : data.cells;
    struct text script = {0};
    struct overlay overlay = {.measured = &plot->manifest.measured};
    data.overlay = manifest_is_measured(&plot->manifest) ? &overlay : NULL;
    end = LAB_USAGE;
    if (data.overlay != NULL &&
        !overlay_make(&overlay, request->folder, figure, &data, &plot->prediction.cells, &plot->runs.cells)) {
        end = LAB_INCOMPLETE;
    } else if (picture_may_draw(request->folder, figure->name, picture_figure_formats(&request->style)) &&
               script_make(plot, figure, data, &script)) {
        end = files_write(request, figure, &data, &script) ? LAB_DONE : LAB_INCOMPLETE;
    }
    overlay_free(&overlay);
    text_free(&script);
    mem_free(sorted);
    mem_free(selected);
    return end;
}

/* Draws a figure of the reloaded config. Unlike a figure of the manifest, it may lack its title and labels. */
static enum lab_exit figure_complete_and_draw(struct plot *plot, struct figure figure) {
    struct text x_label = {0}, y_label = {0};
    label_add(figure.x, experiment_workload(plot->experiment, 0), &x_label);
    label_add(figure.y, experiment_workload(plot->experiment, 0), &y_label);
    figure.x_label = figure.x_label != NULL ? figure.x_label : x_label.bytes;
    figure.y_label = figure.y_label != NULL ? figure.y_label : y_label.bytes;
    if (plot->manifest.title != NULL && strcmp(figure.title, experiment_facts(plot->experiment)->stem) == 0) {
        figure.title = plot->manifest.title;
    }
    enum lab_exit end = figure_draw(plot, &figure);
    text_free(&x_label);
    text_free(&y_label);
    return end;
}

/* Labels that the config does not set are made again, because they must match the units that this build draws. */
static enum lab_exit stored_figure_draw(struct plot *plot, size_t index) {
    struct figure figure = plot->manifest.figures[index];
    const struct experiment_facts *facts = plot->experiment != NULL ? experiment_facts(plot->experiment) : NULL;
    if (facts == NULL || index >= facts->figure_count || strcmp(facts->figures[index].name, figure.name) != 0) {
        return figure_draw(plot, &figure);
    }
    const struct figure *loaded = &facts->figures[index];
    figure.x_label = loaded->x_label;
    figure.y_label = loaded->y_label;
    figure.only = loaded->only;
    figure.names = loaded->names;
    figure.finding = loaded->finding;
    figure.note = loaded->note;
    figure.note_at = loaded->note_at;
    figure.caption = loaded->caption;
    figure.limits = loaded->limits;
    figure.variants = loaded->variants;
    figure.variant_count = loaded->variant_count;
    return figure_complete_and_draw(plot, figure);
}

static enum lab_exit figures_draw(struct plot *plot) {
    const struct experiment_facts *changed = plot->request->set_count > 0 ? experiment_facts(plot->experiment) : NULL;
    size_t count = changed != NULL ? changed->figure_count : plot->manifest.count;
    enum lab_exit end = LAB_DONE;
    for (size_t i = 0; end != LAB_INCOMPLETE && !plot->is_unreadable && i < count; i++) {
        enum lab_exit its_end =
            changed != NULL ? figure_complete_and_draw(plot, changed->figures[i]) : stored_figure_draw(plot, i);
        end = its_end > end ? its_end : end;
    }
    return end;
}

/* Loads the manifest's config. A failure is an error only with --set, so that this build can still draw the results
 * of an algorithm that it lacks. */
static bool config_load(struct plot *plot, struct text *errors) {
    const char *name = "the config in manifest.json";
    struct experiment_request request = {.files = &name,
                                         .file_count = 1,
                                         .text = plot->manifest.config != NULL ? plot->manifest.config : "\n",
                                         .sets = plot->request->sets,
                                         .set_count = plot->request->set_count,
                                         .is_live = manifest_is_measured(&plot->manifest)};
    plot->experiment = experiment_load(&request, errors);
    return plot->experiment != NULL || request.set_count == 0;
}

static void plot_free(struct plot *plot) {
    for (int source = 0; source < FIGURE_SOURCES; source++) {
        csv_free(&plot->data[source]);
    }
    for (size_t i = 0; i < plot->sets.count; i++) {
        mem_free(plot->sets.items[i]);
    }
    for (size_t i = 0; i < plot->onlys.count; i++) {
        mem_free(plot->onlys.items[i]);
    }
    csv_free(&plot->runs);
    csv_free(&plot->prediction);
    vector_free(&plot->selection.terms);
    vector_free(&plot->onlys);
    vector_free(&plot->sets);
    mem_free(plot->judged);
    experiment_free(plot->experiment);
    manifest_figures_free(&plot->manifest);
}

static enum lab_exit experiment_draw(const struct plot_request *request) {
    struct plot plot = {.request = request};
    struct text error = {0};
    enum lab_exit end = LAB_INCOMPLETE;
    if (!manifest_read_figures(request->folder, &plot.manifest, &error)) {
        fprintf(stderr, "ccsim: %s\n", text_string(&error));
    } else if (!config_load(&plot, &error)) {
        fputs(text_string(&error), stderr);
        end = LAB_USAGE;
    } else if (plot.manifest.count == 0 && !outfile_exists(request->folder, "trace.csv")) {
        fprintf(stderr,
                "ccsim: note: %s has no figures. Add a section [figure NAME] to the config, and run it again.\n",
                request->folder);
        end = LAB_DONE;
    } else {
        sets_collect(&plot);
        end = figures_draw(&plot);
    }
    plot_free(&plot);
    text_free(&error);
    return end;
}

/* `run` and `trace` have the same default folder, so a folder may hold the results of both. */
static enum lab_exit folder_draw(const struct plot_request *request) {
    bool has_trace = request->with_trace && outfile_exists(request->folder, "trace.csv");
    if (!has_trace || outfile_exists(request->folder, "manifest.json")) {
        enum lab_exit end = experiment_draw(request);
        if (!has_trace || end != LAB_DONE) {
            return end;
        }
    } else if (request->only_count > 0) {
        fprintf(stderr, "ccsim: --only %s: a trace has no curves to select.\n", request->onlys[0]);
        return LAB_USAGE;
    } else if (request->set_count > 0) {
        fprintf(stderr, "ccsim: --set %s: a trace has no [figure] sections. To change its title, edit %s/trace.json.\n",
                request->sets[0], request->folder);
        return LAB_USAGE;
    }
    enum lab_exit end =
        timeline_may_draw(request->folder, &request->style) ? timeline_reload(request->folder) : LAB_USAGE;
    if (end != LAB_DONE) {
        return end;
    }
    struct text again = {0};
    add_command(request, &again);
    bool good = timeline_write_scripts(request->folder, &request->style) &&
                timeline_draw(request->folder, &request->style, text_string(&again), request->list);
    text_free(&again);
    return good ? LAB_DONE : LAB_INCOMPLETE;
}

/* Commands that draw in one folder wait for each other, because they write the same scripts. They cannot use the lock
 * on the folder itself, which belongs to `ccsim run`. */
enum lab_exit plot_draw(const struct plot_request *request) {
    struct text path = {0};
    text_add(&path, "%s/%s", request->folder,
             outfile_exists(request->folder, "manifest.json") ? "manifest.json" : "trace.csv");
    int lock = open(text_string(&path), O_RDONLY | O_CLOEXEC);
    if (lock >= 0) {
        flock(lock, LOCK_EX);
    }
    enum lab_exit end = folder_draw(request);
    if (lock >= 0) {
        close(lock);
    }
    text_free(&path);
    return end;
}

enum lab_exit plot_completeness(const char *folder) {
    struct manifest_figures figures;
    struct text error = {0};
    bool missing =
        manifest_read_figures(folder, &figures, &error) && figures.runs_finished + figures.runs_refused < figures.runs;
    if (missing && manifest_is_measured(&figures)) {
        fprintf(stderr, "ccsim: %s holds %zu of %zu runs, because the measurement was not completed\n", folder,
                figures.runs_finished, figures.runs);
    } else if (missing) {
        fprintf(stderr, "ccsim: %s holds %zu of %zu runs; to compute them all: %s\n", folder, figures.runs_finished,
                figures.runs, figures.restore);
    }
    manifest_figures_free(&figures);
    text_free(&error);
    return missing ? LAB_INCOMPLETE : LAB_DONE;
}
