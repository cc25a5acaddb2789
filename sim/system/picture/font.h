/* font.h - checks that the installed fonts cover the text of a picture.
 *
 * gnuplot and dot report success even if a font is missing: they leave the text out or paint black shapes. The check
 * asks fontconfig's program fc-list, so ccsim links no font library. */
#ifndef CCSIM_SYSTEM_PICTURE_FONT_H
#define CCSIM_SYSTEM_PICTURE_FONT_H

#include "sim/core/base/text/text.h"

enum font_coverage { FONT_COVERED, FONT_MISSING, FONT_UNKNOWN /* fc-list could not be run */ };

/* Checks every character of a UTF-8 script, except in lines that start with `#`. With FONT_MISSING, `error` names the
 * characters and the packages to install. */
enum font_coverage font_check(const char *script, struct text *error);

#endif
