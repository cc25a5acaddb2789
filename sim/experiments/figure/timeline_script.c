/* timeline_script.c - lays out the timeline and the wait-for graph. The gnuplot script selects columns by name, and
 * users can edit it and run it again. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/experiments/figure/drawing.h"
#include "sim/experiments/figure/timeline.h"

enum { MESSAGES_NAMED = 30, LANES_NAMED = 12, MARKS_FIRST = TRACE_COMMIT };

/* ---- The timeline ---- */

/* The style of each state's bars, in colours like those of look.h. The heights differ too, for print and for colour-blind
 * readers. */
static const struct {
    const char *title, *colour;
    double half_height;
} looks[] = {
    [TRACE_THINK] = {"idle", "#DDDDDD", 0.03},
    [TRACE_ADMISSION] = {"queued for a connection", "#999999", 0.10},
    [TRACE_RUN] = {"runs", "#0072B2", 0.36},
    [TRACE_QUEUE] = {"queued for CPU or disk", "#56B4E9", 0.22},
    [TRACE_WAIT] = {"blocked", "#EE9A00", 0.14},
    [TRACE_CLIENT] = {"application's time", "#8A5A33", 0.28},
    [TRACE_LOG] = {"writes the log", "#009E73", 0.36},
    [TRACE_DELAY] = {"waits to retry", "#CC79A7", 0.06},
    [TRACE_REMOTE] = {"waits for a message", "#BBBBBB", 0.06},
    [TRACE_OPEN] = {"keeps its locks", "#C6DBEF", 0.10},
    [TRACE_PREPARED] = {"voted, keeps its locks", "#F0E442", 0.18},
    [TRACE_REPLICAS] = {"replication", "#7FCEB9", 0.26},
    [TRACE_TIMESTAMP] = {"oracle or commit wait", "#882255", 0.18},
    [TRACE_RELEASE] = {"releases its locks", "pointtype 12 pointsize 1.1 linewidth 2 linecolor rgb '#000000'", 0},
    [TRACE_COMMIT] = {"commit", "pointtype 7 pointsize 0.55 linecolor rgb '#009E73'", 0},
    [TRACE_ROLLBACK] = {"rollback", "pointtype 6 pointsize 0.7 linewidth 2 linecolor rgb '#000000'", 0},
    [TRACE_ABORT] = {"abort", "pointtype 2 pointsize 0.9 linewidth 2.5 linecolor rgb '#000000'", 0}};

static double small_font(const struct timeline_view *view) { return round(0.75 * view->canvas.font); }

/* The place of the next legend entry, in canvas units from the lower left corner. */
struct timeline_legend {
    double x, y;
};

/* Entries follow each other like words. gnuplot's own columns are too wide for a small picture. */
static void add_entry(const struct timeline_view *view, struct timeline_legend *legend, const char *title,
                      struct text *out) {
    double font = small_font(view), sample = 3.1 * font, width = sample + canvas_text_width(title, font);
    if (legend->x + width > view->canvas.width) {
        *legend = (struct timeline_legend){0, legend->y - CANVAS_LINE * font};
    }
    text_add(out, " title ");
    drawing_add_quoted(out, title);
    text_add(out, " at screen %.3f, %.3f", (legend->x + sample) / view->canvas.width, legend->y / view->canvas.height);
    legend->x += width;
}

/* A message's name stands just above the lower of the two lanes: left of a falling arrow, and right of a rising one. */
static void add_messages(const struct timeline_view *view, struct timeline_legend *legend, struct text *out) {
    text_add(
        out,
        ", \\\n    data using (is('message') ? column('from_ms') : NaN):(column('lane')):"
        "(column('to_ms') - column('from_ms')):(column('receiver') - column('lane')) with vectors head size screen "
        "0.009,20 fixed filled linecolor rgb '#332288' linewidth 1.2");
    add_entry(view, legend, "message", out);
    for (int is_down = 0; is_down < 2 && view->spans[TRACE_MESSAGE] <= MESSAGES_NAMED; is_down++) {
        text_add(
            out,
            ", \\\n    data using (is('message') && column('to_ms') > column('from_ms') && "
            "column('receiver') %s column('lane') ? (down = column('receiver') - column('lane'), part = %s / down, "
            "column('from_ms') + part * (column('to_ms') - column('from_ms'))) : (down = part = NaN)):"
            "(column('lane') + part * down):(strcol('message')) with labels %s font ',%.0f' "
            "textcolor rgb '#332288' notitle",
            is_down ? ">" : "<", is_down ? "1 - 0.38" : "-0.62",
            is_down ? "right offset -0.8, 0" : "left offset 0.6, 0", fmin(small_font(view), view->canvas.width / 55));
    }
}

static void add_plots(const struct timeline_view *view, struct timeline_legend *legend, struct text *out) {
    const char *separator = "plot ";
    double scale = view->has_sites ? 0.5 : 1; /* leaves room for the messages */
    for (int what = 0; what < TRACE_MESSAGE; what++) {
        if (view->spans[what] == 0) {
            continue;
        }
        text_add(out, "%sdata using (is('%s') ? ", separator, trace_words[what]);
        if (what < MARKS_FIRST) {
            text_add(
                out,
                "column('from_ms') : NaN):(column('lane')):(column('from_ms')):(column('to_ms')):(column('lane') - "
                "%g):(column('lane') + %g) with boxxyerror fillstyle solid noborder linecolor rgb '%s'",
                scale * looks[what].half_height, scale * looks[what].half_height, looks[what].colour);
        } else {
            text_add(out, "column('to_ms') : NaN):(column('lane') - %g) with points %s",
                     what >= TRACE_ABORT ? 0 : scale * looks[TRACE_RUN].half_height, looks[what].colour);
        }
        add_entry(view, legend, looks[what].title, out);
        separator = ", \\\n    ";
    }
    if (view->spans[TRACE_WAIT] > 0) {
        text_add(out,
                 "%sdata using (is('wait') && strlen(strcol('blocker')) > 0 ? column('from_ms') : "
                 "NaN):(column('lane')):(0):(column('blocker') - column('lane')) with vectors head size screen "
                 "0.006,20 filled linecolor rgb '#777777' linewidth 0.8",
                 separator);
        add_entry(view, legend, "to the blocker", out);
    }
    if (view->spans[TRACE_MESSAGE] > 0) {
        add_messages(view, legend, out);
    }
    text_add(out, "\n");
}

/* Returns the y of the legend's first row, from a trial layout. */
static double legend_top(const struct timeline_view *view) {
    struct timeline_legend legend = {0};
    SCOPED_TEXT(unused);
    add_plots(view, &legend, &unused);
    return small_font(view) - legend.y;
}

/* Sets the y axis and returns the width of its text. */
static double add_lanes(const struct timeline_view *view, int lanes, double lane_height, struct text *out) {
    text_add(out, "set yrange [%d.6:0.4]\n", lanes);
    if (!view->has_sites) {
        double step = ceil(1.1 * view->canvas.font / lane_height);
        text_add(out, "set ytics %g scale 0 font ',%g'\n", step > 2 ? 5 * ceil(step / 5) : step,
                 round(0.9 * view->canvas.font));
        return 1.2 * view->canvas.font;
    }
    double font = ceil(fmin(small_font(view), 0.85 * lane_height)), width = 0;
    text_add(out, "set ytics scale 0 font ',%g' (", font);
    for (int i = 0; i < lanes; i++) {
        bool is_branch = strncmp(view->lane_names[i], "at ", 3) == 0; /* trace.json has "at us" */
        SCOPED_TEXT(name);
        text_add(&name, "%s%s", is_branch ? "site " : "", view->lane_names[i] + (is_branch ? 3 : 0));
        drawing_add_quoted(out, text_string(&name));
        text_add(out, " %d%s", i + 1, i + 1 < lanes ? ", " : ")\n");
        width = fmax(width, canvas_text_width(text_string(&name), font));
    }
    return fmin(width, view->canvas.width / 3);
}

/* Sets the x axis, with ticks at multiples of 1, 2 or 5 that leave room for their numbers. */
static void add_time_axis(const struct timeline_view *view, double left, double bottom, struct text *out) {
    const struct canvas *canvas = &view->canvas;
    double length = view->to_ms - view->from_ms;
    double digits = ceil(log10(view->to_ms + 2)) + (length < 10 ? 2 - floor(log10(length)) : 0);
    double number = 0.64 * canvas->font * (digits + 1), right = canvas->width - number / 2;
    double least = length / fmin(10, (right - left) / (number + canvas->font)), power = pow(10, floor(log10(least)));
    int factor = least <= power ? 1 : least <= 2 * power ? 2 : least <= 5 * power ? 5 : 10;
    text_add(out, "set lmargin at screen %.3f\nset rmargin at screen %.3f\n", left / canvas->width,
             right / canvas->width);
    drawing_add_x_label(canvas, "simulated time (ms)", right, bottom, out);
    text_add(out, "set xrange [%.6f:%.6f]\n", view->from_ms, view->to_ms);
    text_add(out, "set format x '%%.10g'\nset xtics %g font ',%g'\n", factor * power, round(0.9 * canvas->font));
}

/* Draws the instant of the wait-for graph. With one lane for each client, it marks the waiters on thick edges. */
static void add_instant(const struct timeline_view *view, int lanes, struct text *out) {
    bool is_late = view->at_ms > (view->from_ms + view->to_ms) / 2;
    const char *side = is_late ? "right" : "left";
    text_add(out, "set arrow from %.6f, graph 0 to %.6f, graph 1 nohead dashtype 2 linecolor rgb '#000000'\n",
             view->at_ms, view->at_ms);
    text_add(out, "set label 'time of the wait-for graph' at %.6f, graph 1 %s offset 0, 0.4 font ',%g'\n", view->at_ms,
             side, small_font(view));
    text_add(out, "set style textbox opaque noborder margins 0.3,0.3\n");
    char *graph = mem_string(view->is_closed && !view->has_sites ? view->graph : "");
    for (char *rest = graph; rest != NULL;) {
        const char *line = strsep(&rest, "\n"), *name = strchr(line, 'T');
        long lane = name != NULL && strstr(line, ", penwidth=4]") != NULL ? strtol(name + 1, NULL, 10) : 0;
        if (lane >= 1 && lane <= lanes) {
            text_add(out,
                     "set label '%s' at %.6f, %ld %s front point pointtype 7 pointsize 1.2 linecolor rgb '#B00020' "
                     "offset %d, 0 %s font bold . ',%g' textcolor rgb '#B00020'\n",
                     lanes <= LANES_NAMED ? "deadlocked" : "", view->at_ms, lane, side, is_late ? -1 : 1,
                     lanes <= LANES_NAMED ? "boxed" : "", small_font(view));
        }
    }
    mem_free(graph);
}

void timeline_script(const struct timeline_view *view, struct text *out) {
    const struct canvas *canvas = &view->canvas;
    int lanes = view->lanes < 1 ? 1 : view->lanes < TIMELINE_LANES ? view->lanes : TIMELINE_LANES;
    SCOPED_TEXT(title);
    SCOPED_TEXT(note);
    text_add(&title, "%s: ", view->words.title);
    drawing_add_algorithm(view->words.algorithm, &title);
    text_add(&note, "%s", view->words.changes);
    if (lanes < view->lanes) {
        text_add(&note, "%s(the first %d of %d lanes)", note.length > 0 ? " " : "", lanes, view->lanes);
    }
    picture_head(canvas, "timeline", "trace", out);
    struct timeline_legend legend = {0, legend_top(view)};
    double top = drawing_add_title(canvas, text_string(&title), text_string(&note), out);
    if (!view->has_sites) {
        top += drawing_add_unit(canvas, view->is_closed ? "client" : "place", canvas->height - top, out) -
               canvas->font / 2;
    }
    double keys = legend.y + small_font(view), bottom = keys + (1.2 + DRAWING_TICS_FONTS) * canvas->font;
    double lanes_width = add_lanes(view, lanes, (canvas->height - top - bottom) / lanes, out);
    add_time_axis(view, DRAWING_MARGIN * canvas->width + 0.6 * canvas->font + lanes_width, keys, out);
    drawing_add_frame(out);
    text_add(out, "set tmargin at screen %.3f\nset bmargin at screen %.3f\nset key Left reverse samplen 1 font ',%g'\n",
             1 - top / canvas->height, bottom / canvas->height, small_font(view));
    if (!view->has_sites || view->graph[0] != '\0') {
        add_instant(view, lanes, out);
    }
    text_add(out, "is(word) = strcol('what') eq word && column('lane') <= %d\n", lanes);
    size_t before = out->length;
    add_plots(view, &legend, out);
    if (out->bytes[before] == '\n') {
        drawing_add_empty_plot(out);
    }
}

/* ---- The wait-for graph ---- */

enum { GRAPH_FONT = 16, GRAPH_TITLE_FONT = 24, GRAPH_TITLE_WIDTH = 760 };

/* Adds a row to the heading, which is a table in dot's HTML. */
static void add_heading(const char *words, bool is_title, struct text *out) {
    SCOPED_TEXT(lines);
    int font = is_title ? GRAPH_TITLE_FONT : GRAPH_FONT;
    if (canvas_wrap(words, font, GRAPH_TITLE_WIDTH, &lines) > 0) {
        text_add(out, "<tr><td><font point-size=\"%d\"%s", font, is_title ? "><b>" : " color=\"#565d69\">");
        for (const char *at = text_string(&lines); *at != '\0'; at++) {
            text_add(out,
                     *at == '\n'                    ? "<br/>"
                     : *at == '\\'                  ? "\\\\"
                     : strchr("<>&[]", *at) != NULL ? "&#%d;"
                                                    : "%c",
                     (unsigned char)*at < ' ' ? ' ' : *at);
        }
        text_add(out, "%s</font></td></tr>", is_title ? "</b>" : "");
    }
}

void timeline_graph_script(const struct timeline_view *view, struct text *out) {
    const struct canvas *canvas = &view->canvas;
    bool is_empty = view->graph[0] == '\0';
    double scale = view->to_ms - view->from_ms >= 10 ? 10 : 1e6; /* a long trace needs only tenths of a millisecond */
    SCOPED_TEXT(instant);
    text_add(&instant, "Wait-for graph of %s at %.10g ms%s", view->words.algorithm, round(view->at_ms * scale) / scale,
             is_empty ? ": no transaction waits" : "");
    text_add(&instant, strstr(view->graph, ", penwidth=4]") != NULL ? ". The thick arrows are a deadlock." : "");
    text_add(out, "digraph waits {\n  label=<<table border=\"0\">");
    add_heading(canvas->has_title ? view->words.title : "", true, out);
    add_heading(view->words.changes, false, out);
    add_heading(canvas->has_title || is_empty ? text_string(&instant) : "", false, out);
    text_add(out,
             "<tr><td height=\"12\"></td></tr></table>>;\n  labelloc=t; fontname=Helvetica; pad=0.2; rankdir=%s;\n",
             canvas->width < 1.4 * canvas->height ? "TB" : "LR");
    if (view->has_size) {
        text_add(out, "  size=\"%.3f,%.3f!\"; margin=0;\n", canvas->width * canvas->pdf_inches,
                 canvas->height * canvas->pdf_inches);
    }
    text_add(out,
             "  node [fontname=Helvetica, fontsize=%d, shape=box, style=rounded, penwidth=2.5, margin=0.14];\n"
             "  edge [fontname=Helvetica, style=dashed, penwidth=2, len=2.1];\n%s}\n",
             GRAPH_FONT, view->graph);
}
