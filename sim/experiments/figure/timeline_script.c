/* timeline_script.c - lays out the timeline and the wait-for graph. The gnuplot script selects columns by name, and
 * users can edit it and run it again. */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/experiments/figure/drawing.h"
#include "sim/experiments/figure/timeline.h"

enum { MESSAGES_NAMED = 30, LANES_NAMED = 12, MARKS_FIRST = TRACE_COMMIT };

/* ---- The timeline ---- */

/* The style of each state's bars, in colours like those of look.h. The heights differ too, for print and for colour-blind
 * readers. */
static const struct {
    const char *title;
    const char *colour; /* for a mark: its whole style */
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
    double font = small_font(view);
    double sample = 3.1 * font;
    double width = sample + canvas_text_width(title, font);
    if (legend->x + width > view->canvas.width) {
        legend->x = 0;
        legend->y -= CANVAS_LINE * font;
    }

    text_add(out, " title ");
    drawing_add_quoted(out, title);
    text_add(out, " at screen %.3f, %.3f", (legend->x + sample) / view->canvas.width, legend->y / view->canvas.height);
    legend->x += width;
}

/* A message's name stands just above the lower of the two lanes: left of a falling arrow, and right of a rising one. */
static void add_message_names(const struct timeline_view *view, struct text *out) {
    static const struct {
        const char *comparison; /* of the receiver's lane with the sender's */
        const char *part;       /* the name's place along the arrow */
        const char *alignment;
    } directions[] = {
        {"<", "-0.62 / down", "left offset 0.6, 0"},      /* rising */
        {">", "1 - 0.38 / down", "right offset -0.8, 0"}, /* falling */
    };

    /* In the script, `down` is the number of lanes by which the arrow falls, and is negative if it rises. The name
     * stands at the fraction `part` of the arrow: 0.62 lanes above the start of a rising arrow, or 0.38 lanes above
     * the end of a falling one. */
    double font = fmin(small_font(view), view->canvas.width / 55);
    for (size_t i = 0; i < sizeof directions / sizeof directions[0]; i++) {
        text_add(out,
                 ", \\\n    data using (is('message') && column('to_ms') > column('from_ms') && "
                 "column('receiver') %s column('lane') ? (down = column('receiver') - column('lane'), part = %s, "
                 "column('from_ms') + part * (column('to_ms') - column('from_ms'))) : (down = part = NaN)):"
                 "(column('lane') + part * down):(strcol('message')) with labels %s font ',%.0f' "
                 "textcolor rgb '#332288' notitle",
                 directions[i].comparison, directions[i].part, directions[i].alignment, font);
    }
}

static void add_messages(const struct timeline_view *view, struct timeline_legend *legend, struct text *out) {
    text_add(out, ", \\\n    data using (is('message') ? column('from_ms') : NaN):(column('lane')):"
                  "(column('to_ms') - column('from_ms')):(column('receiver') - column('lane')) "
                  "with vectors head size screen 0.009,20 fixed filled linecolor rgb '#332288' linewidth 1.2");
    add_entry(view, legend, "message", out);
    if (view->spans[TRACE_MESSAGE] <= MESSAGES_NAMED) {
        add_message_names(view, out);
    }
}

/* Adds an element of the plot command: bars for a state, or marks for an event. */
static void add_spans(const struct timeline_view *view, int what, struct text *out) {
    double scale = view->has_sites ? 0.5 : 1; /* leaves room for the messages */
    if (what < MARKS_FIRST) {
        double half_height = scale * looks[what].half_height;
        text_add(out,
                 "data using (is('%s') ? column('from_ms') : NaN):(column('lane')):"
                 "(column('from_ms')):(column('to_ms')):(column('lane') - %g):(column('lane') + %g) "
                 "with boxxyerror fillstyle solid noborder linecolor rgb '%s'",
                 trace_words[what], half_height, half_height, looks[what].colour);
        return;
    }

    double above_lane = what >= TRACE_ABORT ? 0 : scale * looks[TRACE_RUN].half_height;
    text_add(out, "data using (is('%s') ? column('to_ms') : NaN):(column('lane') - %g) with points %s",
             trace_words[what], above_lane, looks[what].colour);
}

static void add_plots(const struct timeline_view *view, struct timeline_legend *legend, struct text *out) {
    const char *separator = "plot ";
    /* The kinds before TRACE_MESSAGE are the states and the events, which have an entry in `looks`. */
    for (int what = 0; what < TRACE_MESSAGE; what++) {
        if (view->spans[what] == 0) {
            continue;
        }
        text_add(out, "%s", separator);
        add_spans(view, what, out);
        add_entry(view, legend, looks[what].title, out);
        separator = ", \\\n    ";
    }

    if (view->spans[TRACE_WAIT] > 0) {
        text_add(out,
                 "%sdata using (is('wait') && strlen(strcol('blocker')) > 0 ? column('from_ms') : NaN):"
                 "(column('lane')):(0):(column('blocker') - column('lane')) "
                 "with vectors head size screen 0.006,20 filled linecolor rgb '#777777' linewidth 0.8",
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

/* trace.json calls a branch's lane "at us", and the picture calls it "site us". */
static void add_lane_name(const char *stored, struct text *out) {
    if (strncmp(stored, "at ", strlen("at ")) == 0) {
        text_add(out, "site %s", stored + strlen("at "));
    } else {
        text_add(out, "%s", stored);
    }
}

/* Sets the y axis and returns the width of its text. */
static double add_lanes(const struct timeline_view *view, int lanes, double lane_height, struct text *out) {
    /* Lane 1 is at the top. The range has a margin of 0.6 lanes at each end. */
    text_add(out, "set yrange [%d.6:0.4]\n", lanes);
    if (!view->has_sites) {
        double number_height = 1.1 * view->canvas.font;
        double lanes_per_tic = ceil(number_height / lane_height);
        if (lanes_per_tic > 2) {
            lanes_per_tic = 5 * ceil(lanes_per_tic / 5); /* rounds up to a multiple of 5 */
        }
        text_add(out, "set ytics %g scale 0 font ',%g'\n", lanes_per_tic, round(0.9 * view->canvas.font));
        double number_width = 1.2 * view->canvas.font;
        return number_width;
    }

    double font = ceil(fmin(small_font(view), 0.85 * lane_height));
    double width = 0;
    text_add(out, "set ytics scale 0 font ',%g' (", font);
    for (int i = 0; i < lanes; i++) {
        SCOPED_TEXT(name);
        add_lane_name(view->lane_names[i], &name);
        if (i > 0) {
            text_add(out, ", ");
        }
        drawing_add_quoted(out, text_string(&name));
        text_add(out, " %d", i + 1);
        width = fmax(width, canvas_text_width(text_string(&name), font));
    }
    text_add(out, ")\n");
    return fmin(width, view->canvas.width / 3);
}

/* Sets the x axis, with ticks at multiples of 1, 2 or 5 that leave room for their numbers. */
static void add_time_axis(const struct timeline_view *view, double left, double bottom, struct text *out) {
    const struct canvas *canvas = &view->canvas;
    double length_ms = view->to_ms - view->from_ms;
    double whole_digits = ceil(log10(view->to_ms + 2));
    double decimals = length_ms < 10 ? 2 - floor(log10(length_ms)) : 0;
    double number_width = 0.64 * canvas->font * (whole_digits + decimals + 1);

    double right = canvas->width - number_width / 2;
    double tics_max = fmin(10, (right - left) / (number_width + canvas->font));
    double step_ms = drawing_round_step(length_ms / tics_max);

    text_add(out, "set lmargin at screen %.3f\nset rmargin at screen %.3f\n", left / canvas->width,
             right / canvas->width);
    drawing_add_x_label(canvas, "simulated time (ms)", right, bottom, out);
    text_add(out, "set xrange [%.6f:%.6f]\n", view->from_ms, view->to_ms);
    text_add(out, "set format x '%%.10g'\nset xtics %g font ',%g'\n", step_ms, round(0.9 * canvas->font));
}

/* Whether these lines of the wait-for graph have a thick edge that starts at a waiter. */
static bool shows_deadlock(const char *graph) { return strstr(graph, ", penwidth=4]") != NULL; }

/* Marks the lanes of the deadlocked clients. It finds them in the Graphviz text view->graph, where the line of an
 * edge starts with its waiter, such as "T3.17" for client 3. */
static void add_deadlock_marks(const struct timeline_view *view, int lanes, bool is_in_right_half, struct text *out) {
    const char *words = lanes <= LANES_NAMED ? "deadlocked" : "";
    const char *box = lanes <= LANES_NAMED ? "boxed" : "";
    const char *alignment = is_in_right_half ? "right" : "left";
    int offset = is_in_right_half ? -1 : 1;

    char *graph = mem_string(view->graph);
    for (char *rest = graph; rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        const char *waiter = strchr(line, 'T');
        if (waiter == NULL || !shows_deadlock(line)) {
            continue;
        }

        long lane = strtol(waiter + 1, NULL, 10);
        if (lane >= 1 && lane <= lanes) {
            text_add(out,
                     "set label '%s' at %.6f, %ld %s front point pointtype 7 pointsize 1.2 linecolor rgb '#B00020' "
                     "offset %d, 0 %s font bold . ',%g' textcolor rgb '#B00020'\n",
                     words, view->at_ms, lane, alignment, offset, box, small_font(view));
        }
    }
    mem_free(graph);
}

/* Draws the instant of the wait-for graph. */
static void add_instant(const struct timeline_view *view, int lanes, struct text *out) {
    bool is_late = view->at_ms > (view->from_ms + view->to_ms) / 2;
    text_add(out, "set arrow from %.6f, graph 0 to %.6f, graph 1 nohead dashtype 2 linecolor rgb '#000000'\n",
             view->at_ms, view->at_ms);
    text_add(out, "set label 'time of the wait-for graph' at %.6f, graph 1 %s offset 0, 0.4 font ',%g'\n", view->at_ms,
             is_late ? "right" : "left", small_font(view));
    text_add(out, "set style textbox opaque noborder margins 0.3,0.3\n");

    bool has_lane_per_client = view->is_closed && !view->has_sites;
    if (has_lane_per_client) {
        add_deadlock_marks(view, lanes, is_late, out);
    }
}

static void add_line_under_title(const struct timeline_view *view, struct text *out) {
    if (view->canvas.is_slide) {
        text_add(out, "Simulated%s", view->words.changes[0] != '\0' ? ". " : "");
    }
    text_add(out, "%s", view->words.changes);
}

/* Adds all text above the lanes, and returns its height. */
static double add_top_text(const struct timeline_view *view, int lanes, struct text *out) {
    SCOPED_TEXT(title);
    text_add(&title, "%s: ", view->words.title);
    drawing_add_algorithm(view->words.algorithm, &title);

    SCOPED_TEXT(note);
    add_line_under_title(view, &note);
    if (lanes < view->lanes) {
        if (note.length > 0) {
            text_add(&note, " ");
        }
        text_add(&note, "(the first %d of %d lanes)", lanes, view->lanes);
    }

    const struct canvas *canvas = &view->canvas;
    double height = drawing_add_title(canvas, text_string(&title), text_string(&note), out);
    if (!view->has_sites) {
        const char *unit = view->is_closed ? "client" : "place";
        height += drawing_add_unit(canvas, unit, canvas->height - height, out) - canvas->font / 2;
    }
    return height;
}

void timeline_script(const struct timeline_view *view, struct text *out) {
    const struct canvas *canvas = &view->canvas;
    int lanes = MAX(1, MIN(view->lanes, TIMELINE_LANES));
    picture_head(canvas, "timeline", "trace", out);
    double top_margin = add_top_text(view, lanes, out);

    struct timeline_legend legend = {.y = legend_top(view)};
    double legend_height = legend.y + small_font(view);
    const double x_label_fonts = 1.2;
    double bottom_margin = legend_height + (x_label_fonts + DRAWING_TICS_FONTS) * canvas->font;
    double lane_height = (canvas->height - top_margin - bottom_margin) / lanes;
    double names_width = add_lanes(view, lanes, lane_height, out);
    double left_margin = DRAWING_MARGIN * canvas->width + 0.6 * canvas->font + names_width;
    add_time_axis(view, left_margin, legend_height, out);

    drawing_add_frame(out);
    text_add(out, "set tmargin at screen %.3f\n", 1 - top_margin / canvas->height);
    text_add(out, "set bmargin at screen %.3f\n", bottom_margin / canvas->height);
    text_add(out, "set key Left reverse samplen 1 font ',%g'\n", small_font(view));
    bool has_waits = view->graph[0] != '\0';
    if (!view->has_sites || has_waits) {
        add_instant(view, lanes, out);
    }

    text_add(out, "is(word) = strcol('what') eq word && column('lane') <= %d\n", lanes);
    size_t plot_start = out->length;
    add_plots(view, &legend, out);
    bool is_plot_empty = out->bytes[plot_start] == '\n'; /* add_plots has added only its line end */
    if (is_plot_empty) {
        drawing_add_empty_plot(out);
    }
}

/* ---- The wait-for graph ---- */

enum { GRAPH_FONT = 16, GRAPH_TITLE_FONT = 24, GRAPH_TITLE_WIDTH = 760 };

static void add_dot_html(const char *words, struct text *out) {
    for (const char *at = words; *at != '\0'; at++) {
        if (*at == '\n') {
            text_add(out, "<br/>");
        } else if (*at == '\\') {
            text_add(out, "\\\\");
        } else if (strchr("<>&[]", *at) != NULL) {
            text_add(out, "&#%d;", *at);
        } else {
            bool is_control = (unsigned char)*at < ' ';
            text_add(out, "%c", is_control ? ' ' : *at);
        }
    }
}

/* Adds a row to the heading, which is a table in dot's HTML. */
static void add_heading(const char *words, int font, struct text *out) {
    SCOPED_TEXT(lines);
    if (canvas_wrap(words, font, GRAPH_TITLE_WIDTH, &lines) == 0) {
        return;
    }

    SCOPED_TEXT(html);
    add_dot_html(text_string(&lines), &html);
    if (font == GRAPH_TITLE_FONT) {
        text_add(out, "<tr><td><font point-size=\"%d\"><b>%s</b></font></td></tr>", font, text_string(&html));
    } else {
        text_add(out, "<tr><td><font point-size=\"%d\" color=\"" DRAWING_SOFT "\">%s</font></td></tr>", font,
                 text_string(&html));
    }
}

static void add_instant_heading(const struct timeline_view *view, struct text *out) {
    double scale = view->to_ms - view->from_ms >= 10 ? 10 : 1e6; /* a long trace needs only tenths of a millisecond */
    SCOPED_TEXT(words);
    text_add(&words, "Wait-for graph of %s at %.10g ms", view->words.algorithm, round(view->at_ms * scale) / scale);
    if (view->graph[0] == '\0') {
        text_add(&words, ": no transaction waits");
    } else if (shows_deadlock(view->graph)) {
        text_add(&words, ". The thick arrows are a deadlock.");
    }
    add_heading(text_string(&words), GRAPH_FONT, out);
}

void timeline_graph_script(const struct timeline_view *view, struct text *out) {
    const struct canvas *canvas = &view->canvas;
    bool is_empty = view->graph[0] == '\0';
    text_add(out, "digraph waits {\n  label=<<table border=\"0\">");
    if (canvas->has_title) {
        add_heading(view->words.title, GRAPH_TITLE_FONT, out);
    }
    SCOPED_TEXT(line);
    add_line_under_title(view, &line);
    add_heading(text_string(&line), GRAPH_FONT, out);
    /* An empty graph always gets this heading, which then says that no transaction waits. */
    if (canvas->has_title || is_empty) {
        add_instant_heading(view, out);
    }
    text_add(out, "<tr><td height=\"12\"></td></tr></table>>;\n");

    bool is_narrow = canvas->width < 1.4 * canvas->height;
    text_add(out, "  labelloc=t; fontname=Helvetica; pad=0.2; rankdir=%s;\n", is_narrow ? "TB" : "LR");
    if (view->has_size) {
        text_add(out, "  size=\"%.3f,%.3f!\"; margin=0;\n", canvas->width * canvas->pdf_inches,
                 canvas->height * canvas->pdf_inches);
    }
    text_add(out,
             "  node [fontname=Helvetica, fontsize=%d, shape=box, style=rounded, penwidth=2.5, margin=0.14];\n"
             "  edge [fontname=Helvetica, style=dashed, penwidth=2, len=2.1];\n%s}\n",
             GRAPH_FONT, view->graph);
}
