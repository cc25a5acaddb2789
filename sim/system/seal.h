/* seal.h - a digest at the end of a file. It proves that ccsim wrote the file and that nothing has changed it since.
 * The seal is a comment of the file's format, so other programs ignore it. */
#ifndef CCSIM_SYSTEM_SEAL_H
#define CCSIM_SYSTEM_SEAL_H

#include "sim/core/base/text/text.h"

/* Seals the complete content of a file. `format` is svg, png, pdf, html, ini, sql or txt. */
void seal_add(struct text *content, const char *format);

/* Whether `path` leads to a regular file whose seal matches its content. */
bool seal_is_intact(const char *path);

#endif
