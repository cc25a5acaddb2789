/* canvas.h - the size of a picture, and the room that text needs on it.
 *
 * Layouts measure lengths, font sizes and line widths in one unit. picture.c scales this unit for each file format,
 * so SVG, PNG and PDF have the same proportions. */
#ifndef CCSIM_SYSTEM_PICTURE_CANVAS_H
#define CCSIM_SYSTEM_PICTURE_CANVAS_H

#include "sim/core/base/text/text.h"

struct canvas {
    double width, height, font;
    double svg_pixels, png_pixels, pdf_inches; /* the length of one unit */
    bool is_elastic;                           /* an SVG file takes the size of the viewer's window */
    bool is_slide;                             /* the caption leaves out what has no room */
    bool has_title, has_caption;
};
extern const struct canvas canvas_default;

#define CANVAS_LINE 1.5  /* gnuplot's distance between lines of text, in font sizes */
#define CANVAS_BOLD 1.13 /* the width of bold text, relative to normal text */

/* Parses `slide`, `paper`, or a size such as 1600x900 or 12x8cm. Returns false with a message. */
bool canvas_parse(const char *size, struct canvas *canvas, struct text *error);

/* ---- canvas_text.c ---- */

/* Estimates the width of the widest line. The viewer chooses the font, so the estimate assumes a wide one. */
double canvas_text_width(const char *text, double font);
/* Adds `words` with line breaks that keep them within `width`, and returns the number of lines. If the text runs from
 * right to left, each line gets Unicode's controls for that direction. */
int canvas_wrap(const char *words, double font, double width, struct text *out);

#endif
