/* picture.h - pictures through programs of their own: gnuplot for figures, graphviz's dot for graphs. A program runs in
 * the folder, where its script stays, and draws under a temporary name: the picture appears whole or not at all. */
#ifndef CCSIM_LAB_PICTURE_H
#define CCSIM_LAB_PICTURE_H

#include <stdbool.h>
#include <stdio.h>

#include "sim/base/text.h"

enum picture_program { PICTURE_GNUPLOT, PICTURE_DOT };

/* Adds the first lines of a gnuplot script that reads SOURCE.csv: it draws NAME.svg or, if the variable `picture` is set, the
 * file that it names, in the format that this ends with. */
void picture_head(const char *name, const char *source, struct text *out);

/* The file, whole or not at all; false with a message on stderr. */
bool picture_write(const char *folder, const char *file_name, const struct text *content);
/* The same for a script, which people may edit: one that they have edited since it was written stays, as stderr then says. Its
 * last line, a comment that is added here, tells. */
bool picture_write_script(const char *folder, const char *file_name, struct text *script);
/* Whether the script exists and no longer matches the digest in its last line. */
bool picture_is_edited(const char *path);

/* Draws NAME.format from NAME.gp or NAME.dot; says so on `list` (NULL: does not). False with a message on stderr that ends
 * with the command `again`. A PNG or PDF is not drawn if the installed fonts do not cover its text. */
bool picture_draw(enum picture_program program, const char *folder, const char *name, const char *format,
                  const char *again, FILE *list);

#endif
