/* timeline_folder.c - writes and reads trace.json, and draws the pictures of a trace folder. */
#include <jansson.h>
#include <string.h>
#include <unistd.h>

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/figure/timeline.h"
#include "sim/system/jsonout.h"
#include "sim/system/ownership.h"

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

static void add_view_json(const struct trace *trace, const struct timeline_words *words, struct text *out) {
    SCOPED_TEXT(graph);
    timeline_graph(trace, &graph);
    /* Only in a closed system do transactions belong to terminals, which count from 1. */
    bool is_closed = trace->spans.count > 0 && trace->spans.items[0].who.terminal > 0;

    json_t *root = json_object();
    json_object_set_new(root, "title", string_of(words->title));
    json_object_set_new(root, "changes", string_of(words->changes));
    json_object_set_new(root, "algorithm", json_string(words->algorithm));
    json_object_set_new(root, "graph", json_string(text_string(&graph)));
    json_object_set_new(root, "from_ms", json_real((double)trace->from_ns / 1e6));
    json_object_set_new(root, "to_ms", json_real((double)trace->to_ns / 1e6));
    json_object_set_new(root, "at_ms", json_real((double)trace->at_ns / 1e6));
    json_object_set_new(root, "lanes", json_integer((int)trace->lanes));
    json_object_set_new(root, "closed", json_boolean(is_closed));
    json_object_set_new(root, "lane_names", lane_names(trace));
    json_object_set_new(root, "spans", span_counts(trace));

    jsonout_add(root, JSON_INDENT(2), out);
    text_add(out, "\n");
    json_decref(root);
}

bool timeline_store(const struct trace *trace, const struct timeline_words *words, const char *folder) {
    SCOPED_TEXT(csv);
    SCOPED_TEXT(json);
    timeline_csv(trace, &csv);
    add_view_json(trace, words, &json);
    return picture_write(folder, "trace.csv", &csv) && picture_write(folder, "trace.json", &json) &&
           picture_write_data(folder, "timeline", "trace", &csv);
}

/* The view's strings belong to `root`. */
static bool view_read(json_t *root, struct timeline_view *view, json_error_t *error) {
    json_t *names, *counts;
    int closed;
    /* Each `s:X` takes a key and a target. X is its type: s string, F number, i integer, b boolean, o any JSON
     * value. */
    if (json_unpack_ex(root, error, 0, "{s:s, s:s, s:s, s:s, s:F, s:F, s:F, s:i, s:b, s:o, s:o}", "title",
                       &view->words.title, "changes", &view->words.changes, "algorithm", &view->words.algorithm,
                       "graph", &view->graph, "from_ms", &view->from_ms, "to_ms", &view->to_ms, "at_ms", &view->at_ms,
                       "lanes", &view->lanes, "closed", &closed, "lane_names", &names, "spans", &counts) != 0) {
        return false;
    }

    view->is_closed = closed != 0;
    view->has_sites = json_array_size(names) > 0;
    for (size_t i = 0; i < TIMELINE_LANES; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        view->lane_names[i] = name != NULL ? name : "";
    }
    for (int what = 0; what < TRACE_WHAT_COUNT; what++) {
        view->spans[what] = (size_t)json_integer_value(json_object_get(counts, trace_words[what]));
    }
    return true;
}

static bool scripts_write(const char *folder, const struct timeline_view *view) {
    SCOPED_TEXT(script);
    SCOPED_TEXT(graph);
    timeline_script(view, &script);
    timeline_graph_script(view, &graph);
    return picture_write_script(folder, "timeline.gp", &script) && picture_write_script(folder, "waits.dot", &graph);
}

bool timeline_write_scripts(const char *folder, const struct picture_style *style) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/trace.json", folder);
    if (access(text_string(&path), F_OK) != 0) {
        if (style->size != NULL || style->no_title) {
            fprintf(stderr, "ccsim: %s is missing, and --size and --no-title need it. Run ccsim trace again.\n",
                    text_string(&path));
            return false;
        }
        return true; /* the folder keeps its scripts */
    }

    struct timeline_view view = {.canvas = picture_canvas(style), .has_size = style->size != NULL};
    json_error_t error;
    json_t *root = json_load_file(text_string(&path), 0, &error);
    if (root == NULL || !view_read(root, &view, &error)) {
        fprintf(stderr, "ccsim: %s: %s. Run ccsim trace again.\n", text_string(&path), error.text);
        json_decref(root);
        return false;
    }

    bool good = scripts_write(folder, &view);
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

/* Prepares trace.csv for gnuplot. A spreadsheet may have saved it in another form. */
enum exit_code timeline_reload(const char *folder) {
    enum { REQUIRED_COLUMNS = 9 }; /* from `lane` to `blocker` */
    SCOPED_TEXT(path);
    SCOPED_TEXT(content);
    struct csv csv;
    text_add(&path, "%s/trace.csv", folder);
    struct csv_layout layout = {.header = TIMELINE_COLUMNS TIMELINE_SITE_COLUMNS,
                                .required = REQUIRED_COLUMNS,
                                .type_of = type_of,
                                .restore = "run ccsim trace again",
                                .may_be_empty = true};

    enum exit_code status = csv_read(&csv, text_string(&path), &layout);
    if (status == EXIT_CODE_DONE) {
        csv_add(&csv.cells, &content);
        if (!picture_write_data(folder, "timeline", "trace", &content)) {
            status = EXIT_CODE_INCOMPLETE;
        }
    }
    csv_free(&csv);
    return status;
}

static unsigned formats_of(const struct picture_style *style) {
    return style->formats != 0 ? style->formats : 1U << PICTURE_SVG | 1U << PICTURE_PNG;
}

bool timeline_may_draw(const char *folder, const struct picture_style *style) {
    return picture_may_draw(folder, "timeline", formats_of(style)) &&
           picture_may_draw(folder, "waits", formats_of(style));
}

bool timeline_may_store(const char *folder) {
    return ownership_check(folder, "trace.csv", OWNERSHIP_TRACE_TABLE) &&
           ownership_check(folder, "trace.json", OWNERSHIP_TRACE_VIEW);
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
