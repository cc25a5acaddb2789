/* timeline_dot.c - lays out the wait-for graph of a trace, as a script for dot. */
#include <math.h>
#include <string.h>

#include "sim/experiments/config/figure.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/experiments/figure/timeline.h"

/* The wait-for graph is that of the first panel with a deadlock, or else of the first panel with a wait. */
const struct timeline_panel *timeline_graph_panel(const struct timeline_view *view) {
    for (size_t i = 0; i < view->panel_count; i++) {
        if (view->panels[i].has_deadlock) {
            return &view->panels[i];
        }
    }
    for (size_t i = 0; i < view->panel_count; i++) {
        if (view->panels[i].graph[0] != '\0') {
            return &view->panels[i];
        }
    }
    return &view->panels[0];
}

enum { GRAPH_FONT = 16, GRAPH_TITLE_FONT = 24, GRAPH_TITLE_WIDTH = 760 };

static void add_dot_html(const char *words, struct text *out) {
    for (const char *at = words; *at != '\0'; at++) {
        if (*at == '\n') {
            text_add(out, "<br/>");
        } else if (*at == '\\') {
            text_add(out, "\\\\");
        } else if (strchr("<>&[]\"", *at) != NULL) {
            text_add(out, "&#%d;", *at);
        } else {
            bool is_control = (unsigned char)*at < ' ';
            text_add(out, "%c", is_control ? ' ' : *at);
        }
    }
}

/* Adds a row to the heading, which is a table in dot's HTML. */
static void add_heading(const char *names, const char *words, int font, struct text *out) {
    SCOPED_TEXT(shown);
    figure_add_renamed(names, words, &shown);
    SCOPED_TEXT(lines);
    if (canvas_wrap(text_string(&shown), font, GRAPH_TITLE_WIDTH, &lines) == 0) {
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
    const struct timeline_panel *panel = timeline_graph_panel(view);
    double scale = view->to_ms - view->from_ms >= 10 ? 10 : 1e6; /* a long trace needs only tenths of a millisecond */
    SCOPED_TEXT(words);
    text_add(&words, "Wait-for graph of %s at %.10g ms", panel->algorithm, round(panel->at_ms * scale) / scale);
    if (panel->graph[0] == '\0') {
        text_add(&words, ": no transaction waits");
    } else if (panel->has_deadlock) {
        text_add(&words, ". The thick arrows are a deadlock.");
    }
    add_heading(view->names, text_string(&words), GRAPH_FONT, out);
}

/* Adds the stored nodes and edges, and renames the words of their labels. */
static void add_graph(const struct timeline_view *view, struct text *out) {
    SCOPED_TEXT(names);
    add_dot_html(view->names != NULL ? view->names : "", &names);

    const char *rest = timeline_graph_panel(view)->graph;
    for (const char *label = strstr(rest, "label="); label != NULL; label = strstr(rest, "label=")) {
        const char *start = label + strcspn(label, "\">"); /* the words follow label=" or label=<<b> */
        start += strspn(start, "\">");
        text_add_bytes(out, rest, (size_t)(start - rest));

        SCOPED_TEXT(words);
        text_add_bytes(&words, start, strcspn(start, "\"<"));
        figure_add_renamed(text_string(&names), text_string(&words), out);
        rest = start + words.length;
    }
    text_add(out, "%s", rest);
}

void timeline_graph_script(const struct timeline_view *view, struct text *out) {
    const struct canvas *canvas = &view->canvas;
    bool is_empty = timeline_graph_panel(view)->graph[0] == '\0';
    text_add(out, "digraph waits {\n  label=<<table border=\"0\">");
    if (canvas->has_title) {
        add_heading(view->names, view->words.title, GRAPH_TITLE_FONT, out);
    }
    if (canvas->has_caption) {
        SCOPED_TEXT(line);
        timeline_add_subtitle(view, &line);
        add_heading(/* names */ NULL, text_string(&line), GRAPH_FONT, out);
    }
    /* An empty graph always gets this heading, which then says that no transaction waits. */
    if ((canvas->has_title && canvas->has_caption) || is_empty) {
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
             "  edge [fontname=Helvetica, style=dashed, penwidth=2, len=2.1];\n",
             GRAPH_FONT);
    add_graph(view, out);
    text_add(out, "}\n");
}
