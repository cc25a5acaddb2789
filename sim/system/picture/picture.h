/* picture.h - draws pictures by running gnuplot or graphviz's dot in the folder of the script. A picture gets its
 * final name only when it is complete. */
#ifndef CCSIM_SYSTEM_PICTURE_PICTURE_H
#define CCSIM_SYSTEM_PICTURE_PICTURE_H

#include <stdio.h>

#include "sim/core/base/text/text.h"
#include "sim/system/picture/canvas.h"

enum { PICTURE_SVG, PICTURE_PNG, PICTURE_PDF, PICTURE_FORMATS };
extern const char *const picture_formats[PICTURE_FORMATS];

/* The user's choices for all pictures of a command. {0} selects the defaults. */
struct picture_style {
    unsigned formats; /* bit i selects picture_formats[i] */
    const char *size; /* valid for canvas_parse, or NULL */
    bool no_title, no_caption;
};
/* The formats of an experiment's figures. */
static inline unsigned picture_figure_formats(const struct picture_style *style) {
    return style->formats != 0 ? style->formats : 1U << PICTURE_SVG;
}
struct canvas picture_canvas(const struct picture_style *style);
/* Adds the flags that select the style, with a blank before each. */
void picture_add_flags(const struct picture_style *style, struct text *out);

enum picture_program { PICTURE_GNUPLOT, PICTURE_DOT };

/* gnuplot needs the rows in order, with commas and decimal points. If a CSV file differs from the cells that a figure
 * is made from, the script reads this copy instead. The argument is the figure's name. */
#define PICTURE_DATA_NAME ".%s.ccsim.csv"
/* Writes the copy, or deletes it if SOURCE.csv has this content. Returns false with a message on stderr. */
bool picture_write_data(const char *folder, const char *name, const char *source, const struct text *content);

/* The further files that the script of a measured figure may read. The arguments are the figure's name and the table. */
#define PICTURE_TABLE_NAME ".%s.%s.ccsim.csv"
#define PICTURE_PREDICTION "prediction"
#define PICTURE_RANGES     "ranges"

/* Whether a picture may be drawn under this name. picture_draw replaces a sealed picture (seal.h). A picture without
 * an intact seal is set aside if it stands beside ccsim's files. For any other file, adds a message to `error`. */
bool picture_allows(const char *folder, const char *file_name, struct text *error);
/* Like picture_allows for each format, with the message on stderr. */
bool picture_may_draw(const char *folder, const char *name, unsigned formats);
/* Whether the script and the pictures of a figure would neither replace nor move a file of the user. Prints a note if
 * they would. */
bool picture_name_is_free(const char *folder, const char *name, unsigned formats);
/* Whether the file has content without an intact seal, so that it may hold a user's work. */
bool picture_is_unsealed(const char *path);

/* Adds the first lines of a gnuplot script that reads the file `data`, which is SOURCE.csv or its copy, and draws NAME.svg. The gnuplot variable `picture`
 * can name another output file, whose extension selects the format. `source` is NULL if the script reads no file. */
void picture_head(const struct canvas *canvas, const char *name, const char *source, struct text *out);

/* Writes a file atomically. Returns false with a message on stderr. */
bool picture_write(const char *folder, const char *file_name, const struct text *content);
/* Writes a script with a digest in its last line. If the user has edited the existing script, keeps it and prints a
 * note. */
bool picture_write_script(const char *folder, const char *file_name, struct text *script);
/* Whether the script exists and no longer matches the digest in its last line. */
bool picture_is_edited(const char *path);

struct picture_job {
    enum picture_program program;
    const char *folder, *name, *format;
    const char *output; /* the file to write; NULL: FOLDER/NAME.FORMAT */
    const char *again;  /* the command that a message suggests after a failure */
    FILE *list;         /* receives the path of the picture; may be NULL */
    bool has_no_data;   /* the command writes no CSV files */
};

/* Draws a picture from NAME.gp or NAME.dot. Returns false after a message. PNG and PDF fail if the installed fonts do not
 * cover the text. */
bool picture_draw(const struct picture_job *job);

/* XML forbids ]]> in a text, but gnuplot does not escape its >. picture_draw calls this function for each SVG file. */
void picture_escape_svg(struct text *svg);

#endif
