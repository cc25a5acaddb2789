/* timeline_folder.c - writes and reads trace.json, and draws the pictures of a trace folder. */
#include <jansson.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/figure/timeline.h"
#include "sim/experiments/results/file_set.h"
#include "sim/system/jsonout.h"
#include "sim/system/outfile.h"

enum { TABLE_SPANS, TABLE_VIEW };

static const struct file_set_layout trace_files = {.name = "trace",
                                                   .tables = {[TABLE_SPANS] = {"trace.csv", OWNERSHIP_TRACE_TABLE},
                                                              [TABLE_VIEW] = {"trace.json", OWNERSHIP_TRACE_VIEW}},
                                                   .figures = {{"timeline", "timeline.gp"}, {"waits", "waits.dot"}},
                                                   .can_be_plotted = true};

static json_t *lane_name(const struct trace *trace, const struct trace_name *owner) {
    if (owner->is_branch) {
        return json_sprintf("at %s", trace->sites.items[owner->site]);
    }
    if (owner->terminal > 0) {
        return json_sprintf("coordinator %zu", (size_t)owner->terminal);
    }
    return json_string("coordinator");
}

static json_t *lane_names(const struct trace *trace) {
    json_t *names = json_array();
    for (size_t i = 0; i < trace->owners.count && i < TIMELINE_LANES; i++) {
        json_array_append_new(names, lane_name(trace, &trace->owners.items[i]));
    }
    return names;
}

static json_t *span_counts(const struct trace *trace) {
    json_int_t counts[TRACE_WHAT_COUNT] = {0};
    for (size_t i = 0; i < trace->spans.count; i++) {
        counts[trace->spans.items[i].what]++;
    }
    json_t *object = json_object();
    for (int what = 0; what < TRACE_WHAT_COUNT; what++) {
        json_object_set_new(object, trace_words[what], json_integer(counts[what]));
    }
    return object;
}

/* A title that comes from a file's name may be invalid UTF-8, which JSON cannot hold. It is left out. */
static json_t *string_of(const char *words) {
    json_t *string = json_string(words);
    return string != NULL ? string : json_string("");
}

static json_t *later_ends(const struct trace *trace) {
    json_t *ends = json_array();
    for (size_t i = 0; i < trace->later_ends.count; i++) {
        const struct trace_span *mark = &trace->later_ends.items[i];
        json_array_append_new(ends, json_pack("{s:i, s:I, s:b}", "lane", (int)mark->who.lane, "attempt",
                                              (json_int_t)mark->attempt, "aborts", mark->what == TRACE_ABORT));
    }
    return ends;
}

static json_t *deadlocked_waits(const struct trace *trace) {
    json_t *waits = json_array();
    bool *is_on_cycle = timeline_find_cycles(trace);
    for (size_t i = 0; i < trace->edges.count; i++) {
        const struct trace_edge *edge = &trace->edges.items[i];
        if (is_on_cycle[i]) {
            json_array_append_new(waits,
                                  json_pack("{s:i, s:i}", "lane", (int)edge->from.lane, "blocker", (int)edge->to.lane));
        }
    }
    mem_free(is_on_cycle);
    return waits;
}

static void panel_store(const struct timeline_run *run, json_t *object) {
    const struct trace *trace = run->trace;
    SCOPED_TEXT(graph);
    timeline_graph(trace, &graph);
    /* Only in a closed system do transactions belong to terminals, which count from 1. */
    bool is_closed = trace->spans.count > 0 && trace->spans.items[0].who.terminal > 0;

    json_object_set_new(object, "algorithm", json_string(run->algorithm));
    json_object_set_new(object, "graph", json_string(text_string(&graph)));
    json_object_set_new(object, "at_ms", json_real((double)trace->at_ns / 1e6));
    json_object_set_new(object, "lanes", json_integer((int)trace->lanes));
    json_object_set_new(object, "closed", json_boolean(is_closed));
    json_object_set_new(object, "lane_names", lane_names(trace));
    json_object_set_new(object, "spans", span_counts(trace));
    json_object_set_new(object, "later_ends", later_ends(trace));
    json_object_set_new(object, "deadlocked", deadlocked_waits(trace));
}

/* The keys of the first panel are at the top level. */
static void add_view_json(const struct timeline_run *runs, size_t count, const struct timeline_words *words,
                          struct text *out) {
    json_t *root = json_object();
    json_object_set_new(root, "title", string_of(words->title));
    if (words->premises != NULL) {
        json_object_set_new(root, "premises", string_of(words->premises));
    }
    json_object_set_new(root, "changes", string_of(words->changes));
    json_object_set_new(root, "from_ms", json_real((double)runs[0].trace->from_ns / 1e6));
    json_object_set_new(root, "to_ms", json_real((double)runs[0].trace->to_ns / 1e6));
    panel_store(&runs[0], root);

    json_t *further = json_array();
    for (size_t i = 1; i < count; i++) {
        json_t *panel = json_object();
        panel_store(&runs[i], panel);
        json_array_append_new(further, panel);
    }
    json_object_set_new(root, "further_panels", further);
    json_object_set_new(root, "version", json_string(release_version));

    jsonout_add(root, JSON_INDENT(2), out);
    text_add(out, "\n");
    json_decref(root);
}

static unsigned formats_of(const struct picture_style *style) {
    return style->formats != 0 ? style->formats : 1U << PICTURE_SVG | 1U << PICTURE_PNG;
}

bool timeline_store(const struct timeline_run *runs, size_t count, const struct timeline_words *words,
                    const struct timeline_target *target) {
    SCOPED_TEXT(csv);
    SCOPED_TEXT(json);
    timeline_csv(runs, count, &csv);
    add_view_json(runs, count, words, &json);
    return file_set_write(&(struct file_set){.layout = &trace_files,
                                             .folder = target->folder,
                                             .config = target->config,
                                             .contents = {[TABLE_SPANS] = &csv, [TABLE_VIEW] = &json},
                                             .formats = target->style != NULL ? formats_of(target->style) : 0});
}

/* Returns NULL if the array has no such item. The file of an earlier release may lack the whole array. */
static json_t *item_of_lane(const json_t *array, size_t lane) {
    for (size_t i = 0; i < json_array_size(array); i++) {
        json_t *item = json_array_get(array, i);
        if (json_integer_value(json_object_get(item, "lane")) == (json_int_t)lane) {
            return item;
        }
    }
    return NULL;
}

static bool panel_read(json_t *object, struct timeline_panel *panel, json_error_t *error) {
    json_t *names, *counts;
    int closed;
    /* Each `s:X` takes a key and a target. X is its type: s string, F number, i integer, b boolean, o any JSON
     * value. */
    if (json_unpack_ex(object, error, 0, "{s:s, s:s, s:F, s:i, s:b, s:o, s:o}", "algorithm", &panel->algorithm, "graph",
                       &panel->graph, "at_ms", &panel->at_ms, "lanes", &panel->lanes, "closed", &closed, "lane_names",
                       &names, "spans", &counts) != 0) {
        return false;
    }

    const json_t *deadlocked = json_object_get(object, "deadlocked");
    panel->has_deadlock = json_array_size(deadlocked) > 0;
    panel->is_closed = closed != 0;
    panel->has_sites = json_array_size(names) > 0;
    for (size_t i = 0; i < TIMELINE_LANES; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        panel->lane_names[i] = name != NULL ? name : "";
        panel->next_in_deadlock[i] =
            (int)json_integer_value(json_object_get(item_of_lane(deadlocked, i + 1), "blocker"));

        const json_t *end = item_of_lane(json_object_get(object, "later_ends"), i + 1);
        panel->work.later_ends[i].attempt = json_number_value(json_object_get(end, "attempt"));
        panel->work.later_ends[i].is_abort = json_object_get(end, "aborts") == json_true();
    }
    for (int what = 0; what < TRACE_WHAT_COUNT; what++) {
        panel->spans[what] = (size_t)json_integer_value(json_object_get(counts, trace_words[what]));
    }
    return true;
}

/* The view's strings belong to `root`. */
static bool view_read(json_t *root, struct timeline_view *view, json_error_t *error) {
    view->words.premises = json_string_value(json_object_get(root, "premises"));
    if (json_unpack_ex(root, error, 0, "{s:s, s:s, s:F, s:F}", "title", &view->words.title, "changes",
                       &view->words.changes, "from_ms", &view->from_ms, "to_ms", &view->to_ms) != 0) {
        return false;
    }

    const json_t *further = json_object_get(root, "further_panels");
    view->panel_count = MIN(1 + json_array_size(further), TIMELINE_PANELS);
    for (size_t i = 0; i < view->panel_count; i++) {
        json_t *object = i == 0 ? root : json_array_get(further, i - 1);
        if (!panel_read(object, &view->panels[i], error)) {
            return false;
        }
    }
    return true;
}

/* Writes the copy of trace.csv that gnuplot reads, and counts the bars of each panel. */
static bool data_write(const char *folder, const struct cells *spans, struct timeline_view *view) {
    SCOPED_TEXT(content);
    csv_add(spans, &content);
    for (size_t i = 0; i < view->panel_count; i++) {
        struct timeline_panel *panel = &view->panels[i];
        panel->work.algorithm = view->panel_count > 1 ? panel->algorithm : "";
        if (!panel->has_sites) {
            timeline_work_add(&panel->work, spans, &content);
        }
    }
    return picture_write_data(folder, "timeline", "trace", &content);
}

static bool scripts_write(const char *folder, const struct timeline_view *view) {
    SCOPED_TEXT(script);
    SCOPED_TEXT(graph);
    timeline_script(view, &script);
    timeline_graph_script(view, &graph);
    return picture_write_script(folder, "timeline.gp", &script) && picture_write_script(folder, "waits.dot", &graph);
}

static bool view_write(const char *folder, const struct cells *spans, const struct picture_style *style,
                       const char *names) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/trace.json", folder);
    if (access(text_string(&path), F_OK) != 0) {
        if (style->size != NULL || style->no_title) {
            fprintf(stderr, "ccsim: %s is missing, and --size and --no-title need it. Run ccsim trace again.\n",
                    text_string(&path));
            return false;
        }

        /* The folder keeps its scripts, and the bars of work in its copy. */
        SCOPED_TEXT(copy);
        text_add(&copy, PICTURE_DATA_NAME, "timeline");
        return outfile_exists(folder, copy.bytes) || data_write(folder, spans, &(struct timeline_view){0});
    }

    struct timeline_view view = {.canvas = picture_canvas(style), .has_size = style->size != NULL, .names = names};
    json_error_t error;
    json_t *root = json_load_file(text_string(&path), 0, &error);
    if (root == NULL || !view_read(root, &view, &error)) {
        fprintf(stderr, "ccsim: %s: %s. Run ccsim trace again.\n", text_string(&path), error.text);
        json_decref(root);
        return false;
    }

    bool good = data_write(folder, spans, &view) && scripts_write(folder, &view);
    json_decref(root);
    return good;
}

static enum csv_type type_of(const char *name, size_t column, const void *context) {
    (void)column;
    (void)context;
    bool is_lane = strcmp(name, "lane") == 0 || strcmp(name, "blocker") == 0 || strcmp(name, "receiver") == 0;
    bool is_time = strstr(name, "_ms") != NULL;
    return is_lane || is_time ? CSV_NUMBER : CSV_TEXT;
}

/* A spreadsheet may have saved trace.csv in another form. */
enum exit_code timeline_write_scripts(const char *folder, const struct picture_style *style, const char *names) {
    enum { REQUIRED_COLUMNS = 9 }; /* from `lane` to `blocker` */
    SCOPED_TEXT(path);
    struct csv csv;
    text_add(&path, "%s/trace.csv", folder);
    struct csv_layout layout = {.header = TIMELINE_COLUMNS TIMELINE_SITE_COLUMNS TIMELINE_PANEL_COLUMN,
                                .required = REQUIRED_COLUMNS,
                                .type_of = type_of,
                                .restore = "run ccsim trace again",
                                .may_be_empty = true};

    enum exit_code status = csv_read(&csv, text_string(&path), &layout);
    if (status == EXIT_CODE_DONE && !view_write(folder, &csv.cells, style, names)) {
        status = EXIT_CODE_INCOMPLETE;
    }
    csv_free(&csv);
    return status;
}

bool timeline_may_draw(const char *folder, const struct picture_style *style) {
    return picture_may_draw(folder, "timeline", formats_of(style)) &&
           picture_may_draw(folder, "waits", formats_of(style));
}

bool timeline_may_store(const char *folder) {
    return file_set_may_write(&trace_files, folder, TABLE_SPANS) &&
           file_set_may_write(&trace_files, folder, TABLE_VIEW);
}

/* Draws the timeline and the wait-for graph in each wanted format. `again` is the command that redraws them. */
bool timeline_draw(const char *folder, const struct picture_style *style, const char *again, FILE *list) {
    bool all_drawn = true;
    for (unsigned i = 0; i < PICTURE_FORMATS; i++) {
        bool is_wanted = (formats_of(style) & (1U << i)) != 0;
        if (!is_wanted) {
            continue;
        }

        struct picture_job job = {.program = PICTURE_GNUPLOT,
                                  .folder = folder,
                                  .name = "timeline",
                                  .format = picture_formats[i],
                                  .again = again,
                                  .list = list};
        if (!picture_draw(&job)) {
            all_drawn = false;
        }

        job.program = PICTURE_DOT;
        job.name = "waits";
        if (!picture_draw(&job)) {
            all_drawn = false;
        }
    }
    return all_drawn;
}
