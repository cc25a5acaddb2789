/* drawing_text.c - text in gnuplot scripts: quoting, titles, captions and the labels of axes. */
#include <math.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/figure/drawing.h"
#include "sim/experiments/figure/overlay.h"
#include "sim/system/picture/picture.h"

/* gnuplot substitutes nothing inside single quotes. It misreads a doubled quote at the start of a string, so each
 * quote becomes a string of its own. It is written in octal: after an odd number of quotes, gnuplot expands @name. */
void drawing_add_quoted(struct text *out, const char *words) {
    text_add(out, "'");
    for (const char *p = words; *p != '\0'; p++) {
        if (*p == '\'') {
            text_add(out, "' . \"\\047\" . '");
        } else {
            text_add_bytes(out, *p == '\n' ? " " : p, 1);
        }
    }
    text_add(out, "'");
}

void drawing_add_tic(struct text *out, const char *label) {
    SCOPED_TEXT(format);
    for (; *label != '\0'; label++) {
        if (*label == '\n') {
            drawing_add_quoted(out, text_string(&format));
            text_add(out, " . \"\\n\" . ");
            text_clear(&format);
        } else {
            text_add(&format, "%c%s", *label, *label == '%' ? "%" : "");
        }
    }
    drawing_add_quoted(out, text_string(&format));
}

int drawing_add_lines(const char *words, double font, double width, struct text *out) {
    SCOPED_TEXT(wrapped);
    canvas_wrap(words, font, width, &wrapped);
    int count = 0;
    char *rest = wrapped.bytes;
    while (rest != NULL && *rest != '\0') {
        text_add(out, count++ > 0 ? " . \"\\n\" . " : "");
        drawing_add_quoted(out, strsep(&rest, "\n"));
    }
    text_add(out, count == 0 ? "''" : "");
    return count;
}

/* The width between the margins. The right margin is narrower, because text is seldom as wide as its estimate. */
static double text_room(const struct canvas *canvas) { return (1 - 1.5 * DRAWING_MARGIN) * canvas->width; }

/* The smallest font for notes: 6 points, or less on a picture so small that its axes have less than 8 points. */
static double note_font_least(const struct canvas *canvas) {
    return ceil(fmin(6 / (72 * canvas->pdf_inches), 0.75 * canvas->font) - 1e-6);
}

static double note_height_least(const struct canvas *canvas, const char *words) {
    SCOPED_TEXT(unused);
    double font = note_font_least(canvas);
    int lines = canvas_wrap(words, font, text_room(canvas), &unused);
    return lines * CANVAS_LINE * font;
}

/* Text across the picture. `font` and `share` are relative to the canvas's font and height. */
struct block {
    const char *words;
    double font, share;
    bool is_title;
};

/* Adds a label at the left margin, which starts at `y` and runs down, or ends there if `is_above`. Returns its height.
 * The font shrinks to avoid a second line, or to fit the share. The text takes up to twice its share before it shrinks
 * below note_font_least. */
static double add_block(const struct canvas *canvas, struct block block, double y, bool is_above, struct text *out) {
    enum { FONT_MIN = 6 };
    double least = note_font_least(canvas), width = text_room(canvas) / (block.is_title ? CANVAS_BOLD : 1);
    double share = block.share * canvas->height,
           height = fmin(fmax(share, note_height_least(canvas, block.words)), 2 * share);
    double font = fmax(round(block.font * canvas->font), least),
           one_line = floor(width / fmax(canvas_text_width(block.words, 1), 1));
    if (one_line < font && one_line >= fmax((block.is_title ? 0.72 : 0.8) * font, least)) {
        font = one_line;
    }
    SCOPED_TEXT(lines);
    while (font > FONT_MIN && canvas_wrap(block.words, font, width, &lines) * CANVAS_LINE * font > height) {
        text_clear(&lines);
        font--;
    }
    text_add(out, "set label ");
    height = fmin(height, drawing_add_lines(block.words, font, width, out) * CANVAS_LINE * font);
    text_add(out, " at screen %g, %.3f left font %s',%g' textcolor rgb '%s'\n", DRAWING_MARGIN,
             (y + (is_above ? height : 0) - CANVAS_LINE / 2 * font) / canvas->height, block.is_title ? "bold . " : "",
             font, block.is_title ? DRAWING_INK : DRAWING_SOFT);
    return height;
}

double drawing_add_title(const struct canvas *canvas, const char *title, const char *changes, struct text *out) {
    const struct block blocks[] = {{canvas->has_title ? title : NULL, 1.4, 0.14, true}, {changes, 0.72, 0.1, false}};
    double used = (canvas->has_title ? 0.9 : 0.3) * canvas->font;
    for (size_t i = 0; i < sizeof blocks / sizeof blocks[0]; i++) {
        if (blocks[i].words != NULL && blocks[i].words[0] != '\0') {
            used += add_block(canvas, blocks[i], canvas->height - used, false, out);
        }
    }
    return used + 0.5 * canvas->font;
}

double drawing_add_unit(const struct canvas *canvas, const char *label, double top, struct text *out) {
    return add_block(canvas, (struct block){label, 0.9, 0.08, false}, top, false, out) + 0.6 * canvas->font;
}

double drawing_add_x_label(const struct canvas *canvas, const char *label, double right, double bottom,
                           struct text *out) {
    double room = right - DRAWING_MARGIN * canvas->width;
    text_add(out, "set label ");
    drawing_add_quoted(out, label);
    text_add(out, " at screen %.4f, %.4f right font ',%.1f' textcolor rgb '" DRAWING_SOFT "'\n", right / canvas->width,
             (bottom + 0.7 * canvas->font) / canvas->height,
             fmin(0.9 * canvas->font, room / fmax(canvas_text_width(label, 1), 1)));
    return 1.2 * canvas->font;
}

void drawing_add_frame(struct text *out) {
    text_add(out, "set border 1 linewidth 1.4 linecolor rgb '" DRAWING_SOFT "'\n"
                  "set tics nomirror textcolor rgb '" DRAWING_SOFT "'\n");
}

/* Removes the reason from each line about starved points. */
static void reasons_remove(char *caption) {
    for (char *reason; (reason = strstr(caption, ", because ")) != NULL;) {
        const char *rest = strchrnul(reason, '\n');
        *reason = '.';
        memmove(reason + 1, rest, strlen(rest) + 1);
    }
}

/* A caption that would cover a quarter of the picture loses its reasons. Beyond a third, it loses its last lines. */
static void add_shortened(const struct canvas *canvas, const char *whole, struct text *out) {
    char *caption = mem_string(whole);
    if (note_height_least(canvas, caption) > canvas->height / 4) {
        reasons_remove(caption);
    }
    text_add(out, "%s", caption);
    for (char *end; note_height_least(canvas, text_string(out)) > canvas->height / 3 &&
                    (end = strrchr(text_trim(caption), '\n')) != NULL;) {
        *end = '\0';
        text_clear(out);
        text_add(out, "%s\nThe table marks all starved points.", caption);
    }
    mem_free(caption);
}

static const double CAPTION_FONT = 0.75;

/* Adds as many of the caption's sentences as fit on one line. The first sentence is cut if it is too long. */
static void add_one_line(const struct canvas *canvas, const char *whole, struct text *out) {
    double font = ceil(0.8 * round(CAPTION_FONT * canvas->font));
    char *caption = mem_string(whole);
    reasons_remove(caption);
    for (char *at = strchr(caption, '\n'); at != NULL; at = strchr(at, '\n')) {
        *at = ' ';
    }
    text_trim(caption);
    for (char *end = caption + strlen(caption); end > caption && canvas_text_width(caption, font) > text_room(canvas);
         end--) {
        if (end[-1] == '.' && end[0] == ' ') {
            *end = '\0';
        }
    }
    bool is_cut = canvas_text_width(caption, font) > text_room(canvas);
    canvas_wrap(caption, font, text_room(canvas) - (is_cut ? font : 0), out);
    if (is_cut) {
        out->length = strcspn(text_string(out), "\n");
        text_add(out, "...");
    }
    mem_free(caption);
}

/* Returns the caption's height. The server and the warnings come first on a slide, which has room for little else. */
static double add_caption(const struct figure *figure, const struct cells *data, const char *explanation,
                          struct text *out) {
    const struct canvas *canvas = &data->canvas;
    const char *own = figure->caption != NULL ? figure->caption : "",
               *warnings = data->caption != NULL ? data->caption : "";
    SCOPED_TEXT(whole);
    SCOPED_TEXT(shown);
    SCOPED_TEXT(origin);
    if (data->overlay != NULL) {
        text_add(&origin, "Measured on %s. %s", text_string(&data->overlay->measured->place), explanation);
        explanation = origin.bytes;
    }
    bool needs_own_line = origin.length > 0 || (figure_is_overview(figure) && own[0] != '\0');
    if (canvas->is_slide && needs_own_line && warnings[0] != '\0') {
        add_one_line(canvas, origin.length > 0 ? origin.bytes : own, &shown);
        add_one_line(canvas, warnings, &whole);
        text_add(&shown, "\n%s", text_string(&whole));
    } else if (canvas->is_slide) {
        text_add(&whole, "%s%s%s%s", text_string(&origin), warnings, own,
                 own[0] == '\0' && origin.length == 0 ? explanation : "");
        add_one_line(canvas, text_string(&whole), &shown);
    } else {
        text_add(&whole, "%s%s%s\n%s", own, own[0] != '\0' ? "\n" : "", explanation, warnings);
        add_shortened(canvas, text_string(&whole), &shown);
    }
    double height = 0.3 * canvas->font;
    if (canvas->has_caption && text_string(&shown)[strspn(text_string(&shown), "\n")] != '\0') {
        height = 0.6 * canvas->font;
        height += add_block(canvas, (struct block){shown.bytes, CAPTION_FONT, 0.2, false}, height, true, out) +
                  0.3 * canvas->font;
    }
    return height;
}

struct drawing_room drawing_head(const struct figure *figure, const struct cells *data, const char *explanation,
                                 struct text *out) {
    const struct canvas *canvas = &data->canvas;
    picture_head(canvas, figure->name, data->file != NULL ? data->file : figure_sources[figure->source], out);
    if (data->rule > 0) {
        text_add(out, "set arrow from graph 0, first %g to graph 1, first %g nohead dashtype 3 linewidth 3\n",
                 data->rule, data->rule);
    }
    text_add(out, "set key autotitle columnheader\n"); /* gnuplot 5.2 has no `set datafile columnheaders` */
    double top =
        drawing_add_title(canvas, figure->finding != NULL ? figure->finding : figure->title, data->changes, out);
    double bottom = add_caption(figure, data, explanation, out);
    drawing_add_frame(out);
    return (struct drawing_room){bottom / canvas->height, 1 - top / canvas->height};
}

void drawing_add_empty_plot(struct text *out) {
    text_add(out,
             "set label 'no values' at graph 0.5, 0.5 center\nunset tics\nunset border\nplot [0:1] [0:1] -1 notitle\n");
}
